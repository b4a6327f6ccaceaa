"""Days, forms and broken promises show where they arise: in the curve, the animation and the stories."""

from __future__ import annotations

import polars as pl
import pytest

import journeysim
from journeysim.animation.people import _list_turns, build_record
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.report.drawing import build_slide
from journeysim.report.drawing.counting.tally import Part

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("short_market_warm_up"), pytest.mark.rough_npv]

DONE = {"next": [{"to": "leave", "outcome": "done"}]}


def step(length, **more):
    return {"service_time": {"constant": length}, **more}


def go(target, days=0, **more):
    delay = {"after": {"constant": f"{days} days"}} if days else {}
    return {"next": [{"to": target, **delay, **more}]}


DESK = step("8 min", served_by="clerks")
FILE = step("9 days", lane="back", without_customer=True)
ASKING = {"status_enquiries": {"to": "ask", "per_week": 0.5}}
WAITS = {
    "first of two waits": ({"a": DESK | go("b", 9), "b": DESK | go("z", 1)}, Part("delay", "b")),
    "second of two waits": ({"a": DESK | go("b", 1), "b": DESK | go("z", 9)}, Part("delay", "z")),
    "file between waits": ({"a": DESK | go("b", 1), "b": FILE | go("z", 1)}, Part("step", "b")),
    "enquiries": ({"a": DESK | go("z", 9, **ASKING), "ask": DESK | {"next": "leave"}}, Part("delay", "z")),
    "no last visit": ({"a": DESK | go("z", 9), "z": FILE | step("1 min") | DONE}, Part("delay", "z")),
}
FORMS = {
    "a": step("2 min", channel="app") | go("b"),
    "b": step("90 min", channel="app") | go("z"),
    "z": step("1 min", channel="app") | DONE,
}


def simulate(points, *, changes=None, market=None, need=None, **more):
    """Run a map without mood or indifferent staff, in which nine days cost more than its service earns."""
    points = points | {"z": points.get("z", DESK | DONE)}
    journey = {
        "journey": "Permit",
        "arrivals": "6 per day",
        "staff": {"clerks": 6} if "served_by" in points["a"] else {},
        "needs": {"permit": {"share": 1, "start": "a", **(need or {})}},
        "outcomes": {"done": {"kind": "success"}},
        "touchpoints": points,
    }
    behaviour = {
        "visits.mood_sd": 0.001,
        "visits.disposition_sd": 0.001,
        "encounters.attentive_share": 1,
        "effort.time": 0.4,
        **(changes or {}),
    }
    settings = {f"behaviour.{key}": value for key, value in behaviour.items()}
    scenario = {"scenario": "Permits", "journey": journey, "set": settings}
    scenario |= {"market": market} if market else {"days": 20}
    return journeysim.run(scenario, replications=1, jobs=1, progress=None, **more)


def check_only_fall(run, part):
    """Check that nearly everybody turns dissatisfied, and at one part."""
    slide = build_slide(run)
    (tally,) = slide.figures.tallies
    assert tally.falls[part] > 0.8
    assert slide.figures.worst == part
    return slide, tally


@pytest.mark.parametrize("rules", [None, OwnRules()])
@pytest.mark.parametrize("name", WAITS)
def test_days_fall_at_the_wait_that_takes_them(name, rules):
    points, part = WAITS[name]
    check_only_fall(simulate(points, rules=rules, steps=True), part)


@pytest.mark.parametrize("rules", [None, OwnRules()])
def test_work_in_an_app_falls_at_the_long_form(rules):
    run = simulate(FORMS, rules=rules, steps=True)
    check_only_fall(run, Part("step", "b"))
    blamed = [row["dissatisfied_fraction"].mean for row in run.baseline.by("need_step").values()]
    assert blamed == [0, 1, 0]


@pytest.mark.parametrize(("days", "place"), [(3, "b"), (7, "c")])
def test_broken_promise_falls_in_the_wait_in_which_its_day_passes(days, place):
    points = {"a": DESK | go("b", 4), "b": DESK | go("c", 4), "c": DESK | go("z")}
    need = {"promised_within": f"{days} days", "score_if_late": -1}
    check_only_fall(simulate(points, need=need, changes={"effort.time": 0.01}), Part("delay", place))


def test_nothing_falls_while_waiting_for_an_extra():
    points = {"a": step("20 s", served_by="clerks") | go("z", 9), "z": DESK | DONE | {"kano": "attractive"}}
    (tally,) = build_slide(simulate(points, changes={"visits.mood_sd": 0.5})).figures.tallies
    assert tally.falls.get(Part("delay", "z"), 0) == 0


def test_animated_people_turn_in_the_long_wait():
    points, part = WAITS["first of two waits"]
    slide, tally = check_only_fall(simulate(points), part)
    turns = _list_turns(tally, build_record(slide, tally))
    waits = tally.sample.ledger.filter(pl.col("day") >= 0, place="a -> b").drop_nulls("ended")
    turned = waits.join(turns, "case_id")
    assert turned.height > 0.8 * waits.height
    assert turned.select(pl.col("time").is_between("joined", "ended").all()).item()


@pytest.mark.parametrize(
    ("points", "place"),
    [
        (WAITS["first of two waits"][0], "b"),
        (WAITS["enquiries"][0], "z"),
        (WAITS["no last visit"][0], "z"),
        (FORMS, "b"),
        (FORMS | {"b": FORMS["b"] | go("z", 1)}, "b"),
    ],
)
def test_bad_stories_count_at_the_longest_wait_or_form(points, place):
    run = simulate(points, market={"customers": 300, "months": 2})
    stories = {name: row["bad_stories"].mean for name, row in run.baseline.by("source_touchpoint").items()}
    assert stories[place] > 0.8 * sum(stories.values())
    assert sum(stories.values()) == run.baseline.metrics["bad_stories"].mean
