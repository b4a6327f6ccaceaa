"""What `roster` says about hours, people, shrinkage and the worst hour."""

from __future__ import annotations

from dataclasses import replace

import pytest

import journeysim
from journeysim.errors import InputError
from journeysim.roster.search import _RosterSearch
from journeysim.roster.shifts import SHIFTS_FOUND
from journeysim.roster.summary import format_staffing
from journeysim.roster.workforce import parse_shrinkage

PHONE_LINE = {
    "journey": "Phone line",
    "currency": "GBP",
    "hours": {"mon-fri": "08:00-16:00"},
    "arrivals": {"per_hour": {"08:00": 10, "09:00": 60, "13:00": 15}},
    "patience": "3 min",
    "staff": {"agents": {"count": 5, "cost_per_hour": 20}},
    "touchpoints": {"call": {"channel": "phone", "served_by": "agents", "service_time": "5 min"}},
}


def plan(journey=PHONE_LINE, target="80% in 20 s"):
    scenario = journeysim.what_if(journeysim.load_journey(journey), {"Today": {}}, days=5)
    return journeysim.search.roster(scenario, target, replications=4, confirm_replications=8, jobs=1)


@pytest.fixture(scope="module")
def staffing():
    return plan()


def show(staffing, shrinkage=0.0):
    return " ".join(format_staffing(staffing, 37.5, shrinkage=shrinkage).split())


@pytest.mark.slow
def test_hours_and_equivalents_agree_with_the_cost(staffing):
    hours = staffing.cost_per_week(SHIFTS_FOUND) / 20
    assert f"{hours:g} paid hours a week, or {hours / 37.5:.1f} full-time equivalents" in show(staffing)
    assert staffing.people_needed(37.5)["agents"] > hours / 37.5 + 1


@pytest.mark.slow
@pytest.mark.parametrize(("sickness", "factor"), [(None, 1 / 0.7), (0.1, 0.9 / 0.7), (0.4, 1)])
def test_shrinkage_adds_only_what_the_shifts_do_not_allow_for(staffing, sickness, factor):
    agents = staffing.journey.staff["agents"].model_copy(update={"sickness_rate": sickness})
    staffing = replace(staffing, journey=staffing.journey.with_sections(staff={"agents": agents}))
    plain, full = (staffing.workforce(37.5, each)["agents"] for each in (0, "30%"))
    assert full.full_time_equivalents == pytest.approx(factor * plain.full_time_equivalents)
    assert 0 <= full.people - factor * plain.people < 1
    text = show(staffing, 0.3)
    assert f"{factor * plain.cost:,.0f} GBP a week" in text
    assert "breaks" in text
    assert ("not counted again" in text) is bool(sickness)


@pytest.mark.parametrize("typed", ["30", "100%", "-5%", "some", "nan"])
def test_shrinkage_must_be_a_share(typed):
    with pytest.raises(InputError, match="30%"):
        parse_shrinkage(typed)


@pytest.mark.slow
def test_the_answer_names_an_hour_that_gets_much_worse(staffing):
    assert "however, the service level at call falls from" in show(staffing)
    (row,) = staffing.document["touchpoints"]
    assert row["worst_hour"]["found"]["service_level"] < row["found"]["mean"] - 0.1
    assert f"at {row['worst_hour']['found']['from']}" in show(staffing)


@pytest.mark.slow
def test_an_equally_cheap_roster_with_a_better_worst_hour_is_preferred(monkeypatch):
    even = plan(target="90% in 20 s")
    monkeypatch.setattr(_RosterSearch, "_prefer_better_worst_hours", lambda *_: None)
    first = plan(target="90% in 20 s")
    assert even.cost_per_week(SHIFTS_FOUND) <= first.cost_per_week(SHIFTS_FOUND)
    better, worse = (each.find_worst_hour(SHIFTS_FOUND, "mon-fri", "call")[1] for each in (even, first))
    assert better > worse + 0.05
