"""A customer is worth what their own branch earns, whatever the order of the branches."""

from __future__ import annotations

from functools import cache

import numpy as np
import pytest
from tests.support.market.money_laws import BRANCH, DESK, make_bank, measure_npv_gain, run_bank

from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.people import assign_population
from journeysim.scenario.loading.scenario_loader import load_scenario
from journeysim.search.ranking import earns_money
from journeysim.utils.files import to_yaml

SEGMENTS = {"segments": {"vip": {"share": 0.05, "margin_per_year": 2000}, "mass": {"share": 0.95}}}
RICH_A = {
    "branches.A.segments.vip.share": 0.5,
    "branches.A.segments.mass.share": 0.5,
    "branches.A.segments.vip.margin_per_year": 3000,
}
RISES = {name: {f"branches.{name}.margin_per_year": 330} for name in "AB"}
NO_MARGIN = {key: value for key, value in BRANCH.items() if key != "margin_per_year"}
ORDERS = ("AB", "BA")


def make_market(order="AB", **keys_by_branch):
    sizes = {"A": 400, "B": 600}
    branches = {name: {"customers": sizes[name]} | keys_by_branch.get(name, {}) for name in order}
    return {"months": 6, "warm_up_months": 2, "branches": branches}


def list_markets(*args, **settings):
    return [option.market for option in make_bank(*args, **settings).options]


@pytest.fixture(scope="module")
def in_both_orders():
    return [run_bank(RISES, SEGMENTS, make_market(order), set=RICH_A) for order in ORDERS]


@pytest.mark.slow
def test_the_margin_is_the_sum_over_the_branches(in_both_orders):
    by_hand = 200 * 3000 + 30 * 2000 + 770 * 300
    for result in in_both_orders:
        assert result["Today"]["margin_per_year"] == pytest.approx(by_hand, rel=0.03)


@pytest.mark.slow
@pytest.mark.parametrize("branch", RISES)
def test_a_price_rise_earns_the_same_in_either_order(in_both_orders, branch):
    first, second = (result[branch]["npv_from_prices"] for result in in_both_orders)
    assert 0 < first == pytest.approx(second, rel=0.05)


@pytest.mark.slow
def test_a_price_rise_at_one_of_two_equal_branches_earns_half():
    twins = make_market(A={"customers": 500}, B={"customers": 500})
    result = run_bank(RISES | {"Both": {"margin_per_year": 330}}, {"arrivals": "2 per hour"}, twins)
    for branch in RISES:
        assert 0.4 < measure_npv_gain(result, branch) / measure_npv_gain(result, "Both") < 0.6


def test_a_price_follows_its_period_without_a_warning():
    offer = {"set": RISES["B"], "period": {"from": "2027-03-01", "until": "2027-04-15"}}
    scenario = make_bank({"Offer": offer}, {"arrivals": "2 per hour"}, make_market())
    market = scenario.options[1].market
    assert [market.margins(month)[0] for month in range(1, 5)] == pytest.approx([300, 318, 309, 300])
    assert not scenario.warnings


def test_other_staff_or_another_mix_is_no_change_of_price():
    options = {
        "Staff": {"branches.B 2.staff.tellers.count": 2},
        "Mix": {"branches.B.segments.vip.share": 0.2, "branches.B.segments.mass.share": 0.8},
    }
    today, *others = list_markets(
        options, SEGMENTS, make_market(B={"count": 3, "customers": 333}), set=RICH_A
    )
    assert [market.prices_beside(today).tolist() for market in others] == [[1, 1], [1, 1]]


@pytest.mark.slow
def test_a_branch_without_a_margin_takes_that_of_the_others_also_when_it_is_sampled():
    guessed = {"assumed": ["margin_per_year"]}
    markets = make_market(), make_market(A={"journey": NO_MARGIN | guessed})
    both, one = (run_bank({}, guessed, market, parameter_sampling="random") for market in markets)
    assert one["Today"]["margin_per_year"] == pytest.approx(both["Today"]["margin_per_year"])


def test_branches_are_unequal_only_in_margins_prices_or_mixes():
    equal = {"Staff": {"branches.B.staff.tellers.count": 2}, "All prices": {"margin_per_year": 330}}
    unequal = {
        "Price": RISES["B"],
        "Sales": {"branches.B.segments.vip.sales_factor": 1.1},
        "Mix": {"branches.B.segments.vip.share": 0.2, "branches.B.segments.mass.share": 0.8},
    }
    markets = list_markets(equal | unequal, SEGMENTS, make_market())
    assert [market.has_unequal_branches for market in markets] == [False] * 3 + [True] * 3


def test_outcome_values_at_the_second_branch_are_income():
    sales = {
        "outcomes": {"sold": {"kind": "success", "value": 40}},
        "touchpoints": {"desk": DESK | {"outcome": "sold"}},
    }
    market = make_market(A={"journey": NO_MARGIN}, B={"journey": NO_MARGIN | sales})
    assert earns_money(make_bank({}, market=market).baseline_option)


def test_a_network_may_name_a_segment_that_only_the_second_branch_has(tmp_path):
    (tmp_path / "ties.csv").write_text("source,target\n1,2\n", encoding="utf-8")
    (tmp_path / "nodes.csv").write_text("id,segment\n1,vip\n2,mass\n", encoding="utf-8")
    network = {"file": "ties.csv", "nodes": {"file": "nodes.csv", "segment": "segment"}}
    no_vips = {"branches.A.segments.vip.share": 0, "branches.A.segments.mass.share": 1}
    data = {"scenario": "Ties", "journey": BRANCH | SEGMENTS, "set": no_vips}
    path = tmp_path / "scenario.yaml"
    path.write_text(to_yaml(data | {"market": make_market() | {"network": network}}), encoding="utf-8")
    scenario = load_scenario(path)
    assert "vip" in scenario.baseline_option.market.network.nodes.segments


@pytest.mark.slow
def test_the_hint_on_sales_keeps_the_differences_between_branches():
    key = "segments.customers.sales_factor"
    options = {"Dearer": {"margin_per_year": 330}, "As hinted": {key: "+10.0%"}}
    result = run_bank(options, market=make_market(), replications=2, set={f"branches.A.{key}": 2})
    assert f"{key}: +10.0%" in str(result.recommendation)
    _, dearer, hinted = (option.market.margins() for option in result.scenario.options)
    assert hinted == pytest.approx(dearer)


CHANGES = {
    "Teller": {"branches.A.staff.tellers.count": 3, "branches.A.staff.tellers.cost_per_hour": 10 / 3},
    "Dearer": {"branches.A.margin_per_year": "+10%"},
}
CLOSED = {"Closed": {"branches.A.arrivals.volume_factor": 0}}


@cache
def run_with_margin(margin, order="AB"):
    """Branch B earns 300 a customer, and has tellers to spare. Nobody talks, so A's changes stay at A."""
    market = make_market(order) | {"word_of_mouth": {"model": "none"}}
    both = {"branches.A.margin_per_year": margin, "branches.B.staff.tellers.count": 6}
    return run_bank(CHANGES | CLOSED, {"patience": "3 min"}, market, set=both)


def measure_gain(result, option, metric):
    return result[option][metric] - result["Today"][metric]


@pytest.mark.slow
@pytest.mark.parametrize("option", CHANGES)
@pytest.mark.parametrize("margin", [100, 900])
def test_a_change_earns_in_proportion_to_its_branchs_margin(option, margin):
    for metric in ("npv_3_years", "margin_per_year", "npv_from_kept"):
        found, at_300 = (measure_gain(run_with_margin(each), option, metric) for each in (margin, 300))
        assert found == pytest.approx(at_300 * margin / 300, rel=0.1), metric


@pytest.mark.slow
def test_a_tellers_lasting_value_is_in_proportion_too():
    for metric in ("customer_lifetime_value", "npv_with_terminal_value"):
        poor, at_300, rich = (
            measure_gain(run_with_margin(each), "Teller", metric) for each in (100, 300, 900)
        )
        assert poor == pytest.approx(at_300 / 3, rel=0.1), metric
        # Equal branches share one churn rate for life, which flatters the mending of the worse one.
        assert 2.5 < rich / at_300 < 3.3, metric


@pytest.mark.slow
def test_the_order_of_unequal_branches_changes_no_gain():
    for option in CHANGES:
        first, second = (measure_npv_gain(run_with_margin(900, order), option) for order in ORDERS)
        assert first == pytest.approx(second, rel=0.1)


@pytest.mark.slow
def test_customers_of_a_closed_branch_keep_their_margin():
    poor, rich = (run_with_margin(margin)["Closed"]["margin_per_year"] for margin in (100, 900))
    # Nearly all of the 400 stay in the first half year, and they are served no worse at B.
    assert rich - poor == pytest.approx(400 * 800, rel=0.1)


@pytest.mark.slow
def test_customers_react_to_the_price_of_their_own_branch():
    # The mean price stays at 300, so nobody would react to it.
    opposed = {"branches.A.margin_per_year": 480, "branches.B.margin_per_year": 180}
    result = run_bank({"Opposed": opposed, "All": {"margin_per_year": 480}}, market=make_market())
    at_a, everywhere = (option.by("reason")["price"]["lost"].mean for option in result.options[1:])
    assert at_a == pytest.approx(0.4 * everywhere, rel=0.25)
    assert get_scorecard(result).compute_max_price_rise(result.options[1]) == pytest.approx(0.6)


def test_each_branchs_customers_have_its_own_mix():
    (market,) = list_markets({}, SEGMENTS, make_market(), set=RICH_A)
    layout = assign_population(market, RandomStreams(0, 0))
    assert np.bincount(layout.group[layout.bank == OURS]) == pytest.approx([200, 200, 30, 570], abs=1)
