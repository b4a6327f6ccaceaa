"""Bookings grow with the customers, up to the slots on offer."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import DESK, HALF_YEAR, make_bank, run_bank

from journeysim.answer.decision.decide import decide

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


@pytest.mark.slow
@pytest.mark.rough_npv
@pytest.mark.parametrize(("taken", "least", "most"), [(0.5, 1.35, 1.55), (0.8, 1.18, 1.28), (1, 1, 1.05)])
def test_half_as_many_customers_again_book_more_while_there_are_slots(taken, least, most):
    arrivals = {"per_hour": 0, "appointments": SLOTS | {"taken": taken}}
    result = run_bank({"More": GROWTH}, BOOKED | {"arrivals": arrivals}, MARKET)
    assert least <= result["More"]["visits_per_day"] / result["Today"]["visits_per_day"] <= most


@pytest.mark.slow
@pytest.mark.rough_npv
def test_the_queue_at_opening_grows_with_the_customers():
    queues = {"desk": {"start_with": {"touchpoint": "desk", "count": 20}}}
    result = run_bank({"More": GROWTH}, BOOKED | {"arrivals": "0.1 per hour", "queues": queues}, MARKET)
    assert 1.35 <= result["More"]["visits_per_day"] / result["Today"]["visits_per_day"] <= 1.55


@pytest.mark.slow
def test_walk_ins_who_book_instead_are_not_said_to_lose_their_branch():
    fewer = {"arrivals.volume_factor": 0.75}
    options = {"Fewer": fewer, "Booked": fewer | {"arrivals.appointments": {"per_day": 8}}}
    decision = decide(run_bank(options, market=MARKET))
    kinds = {name: [each.kind for each in decision.options[name].side_effects] for name in options}
    assert "fewer_arrivals_in_market" in kinds["Fewer"]
    assert "fewer_arrivals_in_market" not in kinds["Booked"]


@pytest.mark.slow
def test_an_outcome_is_worth_as_much_over_a_lifetime_as_the_same_margin():
    sales = {
        "margin_per_year": 0,
        "segments": {"buyers": {"share": 0.5}, "others": {"share": 0.5}},
        "staff": {"tellers": 4},
        "outcomes": {"sold": {"kind": "success", "value": 50}, "helped": {"kind": "success"}},
    }
    routes = [
        {"to": "leave", "outcome": "sold", "when": {"segment": "buyers"}},
        {"to": "leave", "outcome": "helped"},
    ]
    sales["touchpoints"] = {"desk": DESK | {"next": routes}}
    money = {"set": {"money.retention_share": 0}}
    by_outcome, by_margin = (
        run_bank({}, sales | {"margin_per_year": margin}, behaviour=money).options[0].by("segment")
        for margin in (0, 50 * 32 * 261 / 1000)
    )
    value = "customer_lifetime_value"
    assert by_outcome["others"][value].mean == 0
    assert by_outcome["buyers"][value].mean == pytest.approx(by_margin["others"][value].mean, rel=0.1)


def test_visits_per_customer_include_the_appointments_that_are_kept():
    arrivals = {"per_hour": 0.1, "appointments": SLOTS | {"no_show": 0.1}}
    scenario = make_bank({}, BOOKED | {"hours": {"mon-fri": "09:00-17:00"}, "arrivals": arrivals})
    market = scenario.baseline_option.market
    assert market.banks[0].branches[0].count_annual_visits(market.start_date) == pytest.approx(
        260 * (0.8 + 27)
    )
    assert not scenario.warnings
