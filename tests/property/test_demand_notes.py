"""Notes on those who come, move or stay away agree with the tables, in generated markets of two branches."""

from __future__ import annotations

import json
import random
from datetime import date, timedelta
from typing import Any

import pytest

from journeysim.answer.decision.decide import decide
from journeysim.answer.decision.findings.closed_visits import find_closed_visits
from journeysim.answer.finished_run import Run, run
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.scenario import Scenario

pytestmark = pytest.mark.rough_npv

START, END, MONTHS = date(2027, 3, 1), date(2027, 8, 31), 6
WALK_INS = 60
CLOSE_A = {"branches.A.arrivals.volume_factor": 0}
CHANGES = {
    "closed": ("hours", "closed", CLOSE_A),
    "shorter": ("hours", "09:00-11:00", {"branches.A.hours.mon-sun": "09:00-11:00"}),
    "unstaffed": ("staff.clerks.count", 0, {"branches.A.staff.clerks.count.mon-sun": 0}),
}
"""The path and value of each change by dates, and the same change for a period."""


def build(options: dict[str, Any], *, has_bookings: bool = False) -> Scenario:
    arrivals: dict[str, Any] = {"per_hour": WALK_INS / 4}
    if has_bookings:
        arrivals["appointments"] = {"every": "30 min", "taken": 0.6}
    branch = {
        "journey": "Branch",
        "hours": {"mon-sun": "09:00-13:00"},
        "arrivals": arrivals,
        "margin_per_year": 200,
        "staff": {"clerks": {"count": {"mon-sun": 4}}},
        "touchpoints": {"desk": {"served_by": "clerks", "service_time": "2 min"}},
    }
    market = {"months": MONTHS, "branches": {name: {"customers": 1000} for name in "AB"}, "rivals": {}}
    scenario = {
        "scenario": "Closures",
        "journey": branch,
        "start_date": str(START),
        "market": market,
        "parameter_sampling": "none",
        "replications": 2,
        "options": {"Today": {}, **options},
    }
    return parse_scenario(json.dumps(scenario))


def write_both_forms(change: str, first: date, last: date) -> dict[str, Any]:
    path, value, lasting = CHANGES[change]
    period = {"from": str(first), "until": str(last)}
    return {
        "Period": {"set": lasting, "period": period},
        "Dates": {"set": {f"branches.A.{path}.{first}..{last}": value}},
    }


def count_visits(found: Run, option: str) -> float:
    rows = found.months.filter(option=option, scope="all", metric_name="visits")
    return float(rows["value"].sum()) / rows["replication"].n_unique()


def count_stated_losses(found: Run, option: str, days: int) -> float:
    """Return the visits that an option's notes give up for lost, if it acts for some days."""
    total = 0.0
    for note in decide(found).options[option].side_effects:
        weeks = 1 if note.kind == "brief_closure" else days / 7
        total += weeks * (note.facts.get("lost", 0) + note.facts.get("lacking", 0))
    return total


def check_tables(found: Run, option: str, days: int) -> None:
    usual = count_visits(found, "Today")
    stated = count_stated_losses(found, option, days)
    changed_visits = usual * days / ((END - START).days + 1) / 2
    of_visitors, of_all = (
        next(each for each in tables.options if each.name == option).metrics["served_fraction"].mean
        for tables in (found, found.on_equal_terms)
    )
    served = of_visitors * count_visits(found, option)
    assert stated == pytest.approx(usual - served, abs=0.05 * changed_visits)
    assert 1 - of_all / of_visitors == pytest.approx(stated / usual, rel=0.05)


@pytest.mark.slow
@pytest.mark.parametrize("has_bookings", [False, True])
@pytest.mark.parametrize("change", CHANGES)
def test_notes_on_a_temporary_change_match_the_tables(change: str, has_bookings: bool):
    draw = random.Random(f"{change} {has_bookings}")
    first, days = START + timedelta(draw.randint(15, 45)), draw.randint(20, 120)
    options = write_both_forms(change, first, first + timedelta(days - 1))
    found = run(build(options, has_bookings=has_bookings), jobs=1, steps=False, out=None)
    decision = decide(found)
    if change != "unstaffed":  # some learn of that only by being turned away, as the limits page says
        for option in options:
            check_tables(found, option, days)
    if not (change == "closed" and has_bookings):  # a volume of 0 keeps the appointments
        assert decision.options["Period"].side_effects == decision.options["Dates"].side_effects
        assert count_visits(found, "Period") == count_visits(found, "Dates")


@pytest.mark.slow
@pytest.mark.parametrize("has_bookings", [False, True])
def test_customers_who_move_meet_their_new_branchs_closed_days(has_bookings: bool):
    closed = {f"branches.B.hours.{day}": "closed" for day in ("tue", "wed", "sat", "sun")}
    found = run(
        build({"Both": {"set": CLOSE_A | closed}}, has_bookings=has_bookings), jobs=1, steps=False, out=None
    )
    check_tables(found, "Both", (END - START).days + 1)
    decision = decide(found)
    notes = phrase_findings(decision.options["Both"].side_effects, decision.terms)
    # Of the 336 who would switch, a fifth of four sevenths stay away.
    assert notes[0].startswith("A: 420 customers a week lose their branch. Of these, 298 go to B")
    assert notes[1] == "Of those who stay away, 38 would switch, but find B closed too."
    assert notes[2].startswith("B: 240 customers a week would find the branch closed.")


@pytest.mark.parametrize(
    ("first", "last", "n", "moved"),
    [
        (date(2027, 5, 1), END, 420, 76),  # only 28 of the 123 days are near an open one
        (date(2027, 12, 27), date(2028, 1, 5), 600, 480),
        (date(2028, 6, 5), date(2028, 6, 18), 840, 672),
    ],
)
def test_note_covers_a_closure_that_ends_with_the_run_or_later(first: date, last: date, n: int, moved: int):
    today, *options = build(write_both_forms("closed", first, last)).options
    for option in options:
        (note,) = find_closed_visits(today, option)
        assert (note.facts["n"], note.facts["moved"]) == (n, moved)
