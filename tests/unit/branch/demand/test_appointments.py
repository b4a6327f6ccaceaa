"""Appointments of an option beside the baseline's, against numbers worked out by hand."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
from tests.support.branch.days import changed, journey_of
from tests.support.market.small_markets import SMALL

from journeysim.branch import compare_slots, compile_plan_with_bookings

WEEKS = [date(2027, 1, 4) + timedelta(days=day) for day in range(28)]
BOOKED = {"arrivals.appointments": {"every": "1 h", "taken": 0.5}}
"""Two tellers have four slots on Mondays and Tuesdays each, of which four a week are taken."""


def slots_of(changes: dict[str, Any], taken: float = 0.5):
    """Slots today and with changes, and the share taken of the plan's."""
    usual = changed(SMALL, BOOKED | {"arrivals.appointments.taken": taken})
    maps = journey_of(usual), journey_of(changed(usual, changes))
    slots, rule = compare_slots(*maps, WEEKS), compile_plan_with_bookings(*maps, WEEKS).appointments
    assert slots is not None
    assert rule is not None
    assert rule.taken == pytest.approx(slots[1].booked_share)
    return *slots, rule.taken


@pytest.mark.parametrize(
    ("changes", "taken", "lacking"),
    [
        ({}, 0.5, 0),
        # As many are wanted as before, whoever is there for them.
        ({"staff.tellers.count": 4}, 0.25, 0),
        ({"staff.tellers.count": 1}, 1.0, 0),
        ({"arrivals.appointments.every": "30 min"}, 0.25, 0),
        ({"arrivals.day_of_week.tue": 0}, 1.0, 0),
        ({"arrivals.day_of_week.tue": 0, "staff.tellers.count": 1}, 1.0, 4 * 2),
        # An option that says what is taken means it, but who wanted one still does.
        ({"arrivals.appointments.taken": 0.25}, 0.25, 0),
        ({"arrivals.appointments.taken": 0.75}, 0.75, 0),
        ({"arrivals.appointments.taken": 0.75, "staff.tellers.count": 4}, 0.75, 0),
        ({"arrivals.appointments.taken": 0.75, "staff.tellers.count": 1}, 1.0, 0),
    ],
)
def test_as_many_appointments_are_wanted_as_on_the_baseline(
    changes: dict[str, Any], taken: float, lacking: float
):
    _usual, now, in_plan = slots_of(changes)
    assert in_plan == pytest.approx(taken)
    assert now.lacking == pytest.approx(lacking)


def test_where_all_slots_are_taken_so_are_more_of_them():
    assert slots_of({"staff.tellers.count": 4}, taken=1)[-1] == 1
    assert slots_of({"staff.tellers.count": 1}, taken=1)[1].lacking == 4 * 4


def test_with_fewer_slots_one_is_free_later():
    # Who asks on a Monday comes the next day, on a Tuesday after six; without Tuesdays after 7 and 6.
    usual, now, _ = slots_of({"arrivals.day_of_week.tue": 0}, taken=0.4)
    assert (usual.compute_lead_days(), now.compute_lead_days()) == pytest.approx((3.5, 6.5), rel=0.05)


def test_without_slots_there_is_nothing_to_compare():
    without = journey_of(SMALL)
    assert compare_slots(without, without, WEEKS) is None
    assert compare_slots(journey_of(changed(SMALL, BOOKED)), without, WEEKS) is None
