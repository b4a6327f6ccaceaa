"""Dates, routes and metrics are worked out no more often than needed, and with the same results."""

from collections import Counter
from datetime import date

import numpy as np
import pytest

import journeysim
from journeysim.branch.model.day_plan import compute_expected_arrivals, plan_day
from journeysim.cli import chinese_offer
from journeysim.journey.calendar.days import Calendar
from journeysim.journey.expected import enquiries, workload
from journeysim.journey.schema.model import Journey

BRANCH = {
    "journey": "Branch",
    "country": "IE",
    "hours": {"mon-fri": "09:00-17:00", "sat": "09:00-12:00", "holiday": "closed"},
    "arrivals": {"per_hour": {"09:00": 7, "11:30": 13}, "day_factor": {"mon": 1.1, "last day": 1.2}},
    "margin_per_year": 280,
    "staff": {"tellers": {"count": {"mon-sat": 2, "2027-03-01..2027-03-12": 3}}},
    "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
}


@pytest.fixture
def watch(monkeypatch):
    def list_calls(owner, name):
        calls, function = [], getattr(owner, name)
        monkeypatch.setattr(owner, name, lambda *values: calls.append(values) or function(*values))
        return calls

    return list_calls


def test_the_distinct_dates_stand_for_all_open_dates():
    journey = Journey(**BRANCH)

    def describe(day):
        return (
            day.weekday(),
            journey.hours_on(day),
            journey.per_hour_on(day),
            journey.roster_on("tellers", day),
        )

    counted = Counter(journey.distinct_open_dates).elements()
    assert Counter(map(describe, counted)) == Counter(map(describe, journey.open_dates))
    assert len(journey.distinct_open_dates) < 25


def test_a_date_is_looked_up_once_until_a_section_changes(watch):
    journey, monday = Journey(**BRANCH), date(2030, 1, 7)
    known = journey.hours_on(monday), journey.kind_of(monday)
    calls = watch(Calendar, "holds")
    assert (journey.hours_on(monday), journey.kind_of(monday)) == known
    assert not calls
    closed = journey.arrivals.model_copy(update={"day_factor": {"mon": 0}})
    assert journey.with_sections(arrivals=closed).hours_on(monday) is None


def test_a_whole_day_expects_the_arrivals_between_opening_and_closing():
    journey = Journey(**BRANCH)
    for day in journey.distinct_open_dates:
        plan = plan_day(journey, day)
        hours = np.array([[plan.opens, plan.closes]])
        assert compute_expected_arrivals(journey, day) == compute_expected_arrivals(journey, day, hours)


def test_the_routes_of_enquiries_are_solved_once_for_a_map(watch):
    journey = journeysim.load_journey("claims").with_sections()
    mix, calls = workload.compute_arrival_mix(journey), watch(enquiries, "_estimate_file_days")
    first, second = (workload.compute_work_by_touchpoint(journey, mix) for _ in range(2))
    assert first == second
    assert len(calls) == mix.size


def test_a_map_without_chinese_needs_no_translations(watch, tmp_path):
    calls = watch(chinese_offer, "guess_language")
    (tmp_path / "map.yaml").write_text("journey: Branch\n", encoding="utf-8")
    chinese_offer.offer_chinese([tmp_path / "map.yaml"])
    assert not calls
