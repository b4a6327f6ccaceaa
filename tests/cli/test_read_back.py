"""How ``check`` reads a map back, and which of its findings are warnings."""

import json

import pytest
from tests.support.commands import journeysim

DESK = {"served_by": "clerks", "service_time": "6 min"}
MAP = {"journey": "Office", "arrivals": "10 per hour", "staff": {"clerks": 2}, "touchpoints": {"desk": DESK}}


@pytest.fixture
def check(tmp_path):
    """Return a function that checks a changed `MAP`, and returns its output and warnings as single lines."""

    def call(*words, scenario=None, **changes):
        data = {"scenario": "S", "journey": MAP | changes, **scenario} if scenario else MAP | changes
        (tmp_path / "a.yaml").write_text(json.dumps(data), encoding="utf-8")
        done = journeysim("check", "a.yaml", *words, folder=tmp_path)
        assert done.returncode == 0, done.stderr
        return " ".join(done.stdout.split()), " ".join(done.stderr.split())

    return call


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, "desk: 80 a day; clerks; 6 min; first come, first served"),
        (
            {"hours": "08:00-12:00"},
            "Every day 08:00-12:00; open on public holidays too Arrivals 40 customers",
        ),
        ({"hours": "08:00-12:00", "arrivals": {"per_hour": 9, "day_factor": {"sun": 0}}}, "Mon to Sat 08:00"),
        (
            {"segments": {"old": {"share": 0.25, "day_factor": {"15th": 2}}, "young": {"share": 0.75}}},
            "80 customers a day old: 15th ×2 old 25%, young 75%",
        ),
        (
            {"country": "DE", "hours": {"mon": "08:00-12:00", "holiday": "closed"}},
            "closed; the calendar of DE",
        ),
        ({"staff": {"clerks": {"count": 3, "kind": "machine"}}}, "clerks: 3 machines; no cost"),
        ({"patience": "15 min"}, "15 min on average; 28% would give up within 5 min"),
        ({"patience": {"constant": "15 min"}}, "; 0% would give up"),
        (
            {"arrivals": {"per_hour": 5, "appointments": {"every": "1 h"}}},
            "56 customers a day, 16 of them by",
        ),
    ],
)
def test_map_is_read_back(check, changes, expected):
    assert expected in check(**changes)[0]


FILE = {"lane": "back", "without_customer": True, "service_time": "2 days"}
LOAN = {
    "arrivals": "4 per day",
    "needs": {"loan": {"share": 1, "start": "desk", "promised_within": "15 working days"}},
    "outcomes": {"signed": {"kind": "success"}},
    "touchpoints": {
        "desk": DESK | {"next": {"to": "review", "after": "1 day", "patience": "25-35 days"}},
        "review": FILE | {"in_parallel": ["valuation"], "next": "signing"},
        "valuation": FILE,
        "signing": DESK | {"outcome": "signed"},
    },
}


def test_rules_of_a_case_are_read_back(check):
    text = check(**LOAN)[0]
    assert "15 working days of the first contact, and the clock runs until the case ends at signing;" in text
    assert "valuation in parallel, and the case waits until all is done; then signing" in text
    assert "customers withdraw after 30 days on average (25 days to 35 days)" in text


def test_either_group_serves_unless_the_server_stays(check):
    steps = {
        "desk": DESK | {"next": {"to": "approval", "keep_server": True}},
        "approval": {"served_by": ["managers", "deputies"], "service_time": "2 min"},
    }
    text = check(touchpoints=steps)[0]
    assert "then approval (the server stays with the customer meanwhile)" in text
    assert "approval: 80 a day; managers or deputies; 2 min" in text


@pytest.mark.parametrize(
    ("minutes", "waiting", "expected"),
    [
        ([30], {}, "form 0: 50% of the time beyond 5 min"),
        ([4, 4], {}, "form 0, form 1: 50% of the time beyond 5 min"),
        ([4], {"own_work_free": "2 min", "own_work": 0.8}, "form 0: 80% of the time beyond 2 min"),
        ([4], {}, None),
        ([30], {"own_work": 0}, None),
    ],
)
def test_long_form_is_said_to_count_as_waiting(check, minutes, waiting, expected):
    forms = {f"form {n}": {"channel": "app", "service_time": f"{m} min"} for n, m in enumerate(minutes)}
    scenario = {"set": {f"behaviour.waiting.{key}": value for key, value in waiting.items()}}
    text = check(scenario=scenario, touchpoints=forms | {"desk": DESK})[0]
    if expected:
        assert f"Scoring {expected} a visit at forms and machines counts as waiting" in text
    else:
        assert "counts as waiting" not in text


def test_visits_a_year_are_reconciled_with_those_of_the_warning(check):
    redial = DESK | {"channel": "phone", "failure_rate": 0.2, "if_failed": {"to": "call", "after": "1 day"}}
    text, warnings = check(scenario={"market": {"customers": 400}}, touchpoints={"call": redial})
    assert "20,800 visits a year, or 52 per customer" in warnings
    assert "65.0 visits each a year (52.0 without later contacts about the same case)" in text


def test_plain_map_gets_no_line_about_what_it_does_not_use():
    (entry,) = json.loads(journeysim("check", "advisers-help", "--json").stdout)["files"]
    lengths = {key: len(lines) for key, lines in entry["read_back"].items()}
    assert [*lengths] == ["market", "hours", "arrivals", "staff", "steps", "patience", "cases", "options"]
    assert sum(lengths.values()) == 11


def test_share_is_named_if_the_next_steps_volume_does_not_show_it(check):
    steps = {"desk": DESK | {"next": {"advice": 0.25, "leave": 0.75}}, "advice": {"service_time": "1 min"}}
    assert "then" not in check(touchpoints=steps)[0]
    door = {"door": {"next": {"desk": 0.5, "advice": 0.5}}}
    assert "then advice (25%) or the end (75%)" in check(touchpoints=door | steps)[0]


def test_blame_is_either_in_the_scoring_or_not_used(check):
    text = check(touchpoints={"desk": DESK | {"blame": "product"}})[0]
    assert ("Not used touchpoints.desk.blame" in text, "blamed on the product" in text) == (True, False)
    text = check(touchpoints={"desk": DESK | {"blame": "product", "failure_rate": 0.1}})[0]
    assert ("Not used" in text, "blamed on the product" in text) == (False, True)


def test_priority_is_either_in_the_order_of_service_or_not_used(check):
    segments = {"gold": {"share": 0.2, "priority": 0}, "plain": {"share": 0.8}}
    text, warnings = check(segments=segments)
    assert "Not used segments.gold.priority" in text
    assert "a.yaml:1:" in warnings
    assert (
        "by priority, gold first" in check(segments=segments, queues={"desk": {"discipline": "priority"}})[0]
    )


def test_endings_allow_for_failures_and_later_visits(check):
    steps = {
        "desk": DESK
        | {
            "failure_rate": 0.2,
            "next": [{"to": "sign", "probability": 0.75, "after": "3 days"}, {"to": "leave"}],
        },
        "sign": DESK | {"next": [{"to": "leave", "outcome": "sold"}]},
    }
    text = check(touchpoints=steps, outcomes={"sold": {"kind": "success"}})[0]
    for part in ("sign after 3 days", "sign: 48 a day", "1.6 contacts", "60% sold", "20% failed"):
        assert part in text


@pytest.mark.parametrize(
    ("rates", "is_lasting"),
    [({"12:00": 30, "13:00": 5}, False), ({"16:00": 30}, True), ({"10:00": 22, "15:00": 5}, True)],
)
def test_only_a_lasting_overload_warns(check, rates, is_lasting):
    text, warnings = check(arrivals={"per_hour": {"09:00": 5} | rates})
    assert ("times capacity" in warnings, "times capacity" in text) == (is_lasting, not is_lasting)


def test_step_of_a_day_warns_unless_the_customer_is_away(check):
    wait = {"service_time": "1 day"}
    assert "a day or more" in check(touchpoints={"desk": DESK, "wait": wait})[1]
    away = wait | {"lane": "back", "without_customer": True, "next": [{"to": "leave", "outcome": "done"}]}
    assert (
        "a day or more"
        not in check(
            touchpoints={"desk": DESK | {"next": "wait"}, "wait": away},
            outcomes={"done": {"kind": "success"}},
        )[1]
    )


@pytest.mark.parametrize("order", [1, -1])
def test_warning_names_its_option_unless_the_map_has_it_too(check, order):
    options = dict([("Now", {}), ("Busy", {"arrivals.volume_factor": 3})][::order])
    scenario = {"options": options, "baseline": "Now"}
    assert "(in option Busy)" in check(scenario=scenario)[1]
    assert "in option" not in check(scenario=scenario, arrivals="30 per hour")[1]


def test_option_is_read_back_with_its_side_effect(check):
    scenario = {"options": {"Now": {}, "More": {"set": {"staff.clerks": {"count": 3}}}}}
    output = check("--json", scenario=scenario, staff={"clerks": {"count": 2, "cost_per_hour": 25}})[0]
    (entry,) = json.loads(output)["files"]
    assert entry["read_back"]["options"][1].startswith("More: clerks raised from 2 to 3; also ")
    assert [each["option"] for each in entry["unasked_changes"]] == ["More"]
    assert entry["summary"] == "S: 2 options, 1 segment, 1 need, 1 touchpoint, 1 staff group"


def test_large_grid_is_folded(check):
    text = check(scenario={"grid": {"staff.clerks.count": [*range(3, 16)]}})[0]
    assert text.count("raised from") == 9
    assert "see --json for 12 clerks" in text


def test_several_files_get_one_line_each(check):
    assert check("a.yaml")[0].split("a.yaml: ok, Office: 1 segment, 1 need, 1 touchpoint, 1 staff group") == [
        "",
        " ",
        "",
    ]
