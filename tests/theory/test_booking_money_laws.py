"""Bookings do not grow with the customers, and the missing ones are not unserved business."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import DESK, HALF_YEAR, make_bank, run_bank

SLOTS = {"per_day": 60, "taken": 0.5}
BOOKED = {
    "hours": {"mon": "09:00-17:00"},
    "arrivals": {"per_hour": 0.2, "appointments": SLOTS},
    "staff": {"tellers": 4},
}
BOOKED_SALES = BOOKED | {
    "arrivals": {"per_hour": 3, "appointments": SLOTS | {"need": "loan"}},
    "needs": {"cash": {"share": 1, "start": "desk"}, "loan": {"share": 0, "start": "advice"}},
    "outcomes": {"sold": {"kind": "success", "value": 40}},
    "touchpoints": {"desk": DESK, "advice": DESK | {"outcome": "sold"}},
}
TWO_CONTACTS = BOOKED | {
    "needs": {"cash": {"share": 1, "start": "form"}},
    "touchpoints": {"form": DESK | {"next": {"to": "desk", "after": "1 working day"}}, "desk": DESK},
}
MARKET = HALF_YEAR | {"customers": 240}
GROWTH = {"new_customers": 120}


@pytest.mark.slow
@pytest.mark.parametrize("journey", [BOOKED, BOOKED_SALES], ids=["margin", "outcome values"])
def test_more_or_fewer_customers_are_served_as_well(journey):
    result = run_bank({"More": GROWTH, "Fewer": {"margin_per_year": 900}}, journey, MARKET)
    for option, part in (("More", "npv_from_won"), ("Fewer", "npv_from_kept")):
        assert abs(result[option]["npv_from_served"]) < 0.05 * abs(result[option][part])


@pytest.mark.slow
@pytest.mark.parametrize("journey", [BOOKED, TWO_CONTACTS], ids=["one contact", "two contacts"])
def test_failures_forfeit_as_much_as_among_walk_ins(journey):
    options = {"Faulty": GROWTH | {"set": {"touchpoints.desk.failure_rate": 0.2}}}
    booked, walking_in = (
        run_bank(options, each, MARKET)["Faulty"]["npv_from_served"]
        for each in (journey, journey | {"arrivals": "3.95 per hour"})
    )
    assert 0 > booked == pytest.approx(walking_in, rel=0.15)


def test_visits_per_customer_include_the_appointments_that_are_kept():
    arrivals = {"per_hour": 0.1, "appointments": SLOTS | {"no_show": 0.1}}
    scenario = make_bank({}, BOOKED | {"hours": {"mon-fri": "09:00-17:00"}, "arrivals": arrivals})
    market = scenario.baseline_option.market
    assert market.banks[0].branches[0].count_annual_visits(market.start_date) == pytest.approx(
        260 * (0.8 + 27)
    )
    assert not scenario.warnings
