"""A setting without effect is reported with its remedy, whether a map or an option has it."""

import pytest

from journeysim import load_journey, load_scenario, what_if
from journeysim.examples import SHIPPED_DIR, list_shipped_names
from journeysim.scenario.warnings.unused_settings import find_unused_settings

MAP = {
    "journey": "Mill Street",
    "arrivals": {"per_hour": {"mon-fri": {"09:00": 6}}},
    "segments": {"regular": {"share": 0.7}, "gold": {"share": 0.3}},
    "staff": {"clerks": {"count": 2}},
    "touchpoints": {
        "door": {"service_time": "1 min", "next": "desk"},
        "desk": {"served_by": "clerks", "service_time": "5 min"},
    },
}
DESK, GOLD_FIRST = "touchpoints.desk.", {"segments.gold.priority": 0}
BY_PRIORITY, SATURDAY = {"queues.desk.discipline": "priority"}, {"hours.sat": "09:00-12:00"}
FAILS, CLOSED = {DESK + "failure_rate": 0.1}, {"arrivals.day_factor": {"holiday": 0}}
FILES = {
    DESK + "lane": "back",
    DESK + "without_customer": True,
    DESK + "next": [{"to": "leave", "outcome": "done"}],
    "outcomes": {"done": {"kind": "success"}},
}
SHIFT = {"staff.clerks.shifts": {"day": {"people": 1, "on": "mon-fri"}}}


def route(**when):
    return [{"to": "leave", "when": when}, {"to": "desk"}]


CASES = [  # the rest of the map, the setting, its value, and a change that puts it to use
    ({}, DESK + "if_failed", "door", FAILS),
    ({}, DESK + "if_balked", "door", None),
    ({}, DESK + "if_rejected", "door", None),
    ({}, DESK + "if_abandoned", {"door": 0.2, "leave": 0.8}, {"patience": "9 min"}),
    ({}, "touchpoints.door.next", route(failed_before=True), FAILS | {DESK + "if_failed": "door"}),
    ({}, "touchpoints.door.next", route(waited_over="5 min"), {"touchpoints.door.served_by": "clerks"}),
    ({}, "segments.gold.priority", 0, BY_PRIORITY),
    ({}, "queues.desk.discipline", "priority", GOLD_FIRST),
    ({}, "queues.desk.discipline", "shortest_service", None),
    ({}, "staff.clerks.takes", "longest_wait", {"touchpoints.door.served_by": "clerks"}),
    ({}, "arrivals.per_hour.sat", 4, SATURDAY),
    ({}, "arrivals.per_hour.mon-fri", {"09:00": 6, "17:00": 4}, {"hours.thu": "09:00-19:00"}),
    ({}, "arrivals.day_factor", {"sat": 2}, SATURDAY | {"arrivals.per_hour.sat": 4}),
    ({}, "segments.gold.day_factor", {"sat": 2}, SATURDAY | {"arrivals.per_hour.sat": 4}),
    ({}, "staff.clerks.count", {"mon-fri": 2, "sat": 1}, None),
    ({}, "staff.clerks.more", {"sat": 1}, None),
    ({}, "queues.desk.tickets_per_day", {"sat": 10}, None),
    ({}, "country", "CN", CLOSED),
    ({}, "day_types", {"holiday": ["2027-01-05"]}, CLOSED),
    (FILES, "patience", "9 min", None),
    (FILES, "segments.gold.acceptable_wait", "9 min", None),
    (FILES, DESK + "moment_of_truth", True, None),
    (FILES, "staff.clerks.attentive_share", 0.5, None),
    (FILES, "staff.clerks.speeds_up", {"from_length": 2, "time_factor": 0.5}, None),
    ({DESK + "patience": "5 min"}, "patience", "9 min", None),
    ({DESK + "patience": "5 min"}, "segments.gold.patience", "9 min", None),
    ({f"segments.{name}.patience": "5 min" for name in MAP["segments"]}, "patience", "9 min", None),
    (SHIFT, "staff.clerks.shifts.day.between", "12:00-14:00", {"staff.clerks.shifts.day.break": "30 min"}),
    ({}, "staff.clerks.people", {"Anna": 30}, None),
    ({"staff.clerks.kind": "machine"}, "staff.clerks.attentive_share", 0.5, {"staff.clerks.kind": "person"}),
    ({}, "touchpoints.door.kano", "must_be", {"touchpoints.door.channel": "app"}),
    ({}, DESK + "blame", "product", FAILS),
    ({"arrivals.appointments": {"every": "1 h"}}, "arrivals.appointments.day", "mon", None),
]


def list_warned(scenario):
    texts = "no effect", "cannot affect"
    return [each.path for each in scenario.warnings if any(text in each.problem for text in texts)]


@pytest.mark.slow
@pytest.mark.parametrize(("rest", "path", "value", "remedy"), CASES, ids=[case[1] for case in CASES])
def test_an_unused_setting_is_reported_once_unless_an_option_uses_it(rest, path, value, remedy):
    plain = load_journey(MAP).patched(rest)
    journey = plain.patched({path: value})
    (in_map,) = list_warned(what_if(journey))
    (in_option,) = list_warned(what_if(plain, {"Today": {}, "Other": {path: value}}))
    assert in_map.startswith(path)
    assert path in in_option
    if remedy:
        assert not list_warned(what_if(journey, {"Today": {}, "Other": remedy}))


def test_the_default_priority_puts_nobody_first():
    scenario = load_scenario(MAP, changes=BY_PRIORITY | {"segments.gold.priority": 1})
    assert "priority: 0" in scenario.warnings[0].hint


def test_defaults_zeros_and_settings_for_a_market_are_not_reported():
    changes = {"queues.desk.discipline": "fifo", DESK + "blame": "staff", "arrivals.per_hour.sat": 0}
    assert not load_scenario(MAP, changes=changes | {"margin_per_year": 300}).warnings


def test_a_variant_can_put_a_setting_to_use():
    variants = {"In turn": {}, "By rank": {"set": BY_PRIORITY}}
    assert not list_warned(what_if(MAP, set=GOLD_FIRST, variants=variants))


def test_a_grid_of_unused_values_draws_one_warning():
    assert len(list_warned(what_if(MAP, grid={"arrivals.per_hour.sat": [3, 4]}))) == 1


def test_an_option_may_make_a_setting_idle():
    options = {"Today": {}, "Equal": {"segments.gold.priority": 1}}
    assert not list_warned(what_if(MAP, options, set=GOLD_FIRST | BY_PRIORITY))


def test_a_fitted_map_is_blamed_only_for_what_the_user_added():
    fitted = MAP | {"assumed": [], "country": "CN"}
    assert list_warned(load_scenario(fitted, changes=GOLD_FIRST)) == [*GOLD_FIRST]


def test_a_renamed_copy_of_a_bundled_map_is_blamed_only_for_what_the_user_added():
    copy = load_journey("city-branch").to_dict() | {"journey": "Ours", "day_types": {"fair": "3rd"}}
    del copy["arrivals"]["appointments"]
    scenario = load_scenario(copy)
    assert list_warned(scenario) == ["day_types.fair"]
    assert "segments.vip.priority" in [each.path for each in find_unused_settings(scenario)]


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["journeys", "scenarios"])
def test_bundled_files_draw_no_warning(kind):
    for name in list_shipped_names(kind):
        assert not list_warned(load_scenario(SHIPPED_DIR / kind / f"{name}.yaml")), name
