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
        ({"country": "DE", "hours": {"mon": "08:00-12:00", "holiday": "closed"}}, "holiday closed Arrivals"),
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
