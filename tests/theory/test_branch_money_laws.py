"""Branches enter a bank's money by their customers, whatever their order."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import BRANCH, DESK, make_bank, measure_npv_gain, run_bank

from journeysim.scenario.scenario_loader import load_scenario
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
