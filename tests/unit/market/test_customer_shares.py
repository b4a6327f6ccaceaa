"""Tests of segments whose share of the customers differs from their share of the arrivals."""

from __future__ import annotations

import pytest
from tests.support.market.small_markets import run_months

from journeysim import run
from journeysim.answer.estimates.results import MetricKey
from journeysim.cli.texts.read_back import read_back
from journeysim.errors import InputError
from journeysim.market.dynamics.people import count_customers_and_visits
from journeysim.scenario.loading.scenario_loader import parse_scenario

SCENARIO = """\
scenario: Shops
journey:
  journey: Branch
  hours: {mon-fri: 09:00-17:00}
  arrivals: {per_day: 50}
  margin_per_year: 100
  segments: {shop: {share: 40%, margin_per_year: 500}, young: {share: 20%}, old: {share: 40%}}
  staff: {tellers: {count: 2, cost_per_hour: 20}}
  touchpoints: {counter: {served_by: tellers, service_time: 4 min}}
market: {customers: 1000, months: 6, warm_up_months: 1}
"""
SHOPS = "market.customer_shares: {shop: 10%}"
BOOKED = "arrivals.appointments: {per_day: 5, segment: shop, no_show: 0}"
NO_WALK_INS = "segments.shop.share: 0, segments.young.share: 50%, segments.old.share: 50%"
NETWORK = "network: {file: ties.csv, nodes: {file: nodes.csv}}, rivals: {Rival: {share: 50%}}"
AGAIN = "[{to: counter, after: 1 day, probability: 20%, when: {segment: shop}}, leave]"
BRANCHES = "branches: {A: {customers: 600}, B: {customers: 400}}"


@pytest.fixture
def load(tmp_path):
    (tmp_path / "ties.csv").write_text("from,to\n" + "".join(f"{n},{n + 1}\n" for n in range(1999)))
    segments = ["shop", "young", "old", "old", "old"] * 400
    (tmp_path / "nodes.csv").write_text(
        "id,segment\n" + "".join(f"{n},{s}\n" for n, s in enumerate(segments))
    )

    def load(changes, market="", options=""):
        text = SCENARIO.replace("market: {", f"market: {{{market}, ") if market else SCENARIO
        return parse_scenario(f"{text}set: {{{changes}}}\noptions: {{Today: {{}}, {options}}}", "s", tmp_path)

    return load


def read_metric(result, metric):
    return [
        result.baseline.estimates[MetricKey("segment", name, metric)].mean
        for name in ("shop", "young", "old")
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "market", "customers", "visits_a_day"),
    [
        (SHOPS, "", [100, 300, 600], [20, 10, 20]),
        (f"{SHOPS}, {BOOKED}", "", [100, 300, 600], [25, 10, 20]),
        (f"{SHOPS}, {BOOKED}, {NO_WALK_INS}", "", [100, 450, 450], [5, 25, 25]),
        (f"{SHOPS}, {NO_WALK_INS}", "", [100, 450, 450], [0, 25, 25]),
        (f"{SHOPS}, segments.shop.day_factor: {{mon: 2}}", "", [100, 300, 600], [24, 10, 20]),
        (f"{SHOPS}, branches.B.arrivals.per_day: 25", BRANCHES, [100, 300, 600], [30, 15, 30]),
        (f"{SHOPS}, touchpoints.counter.next: {AGAIN}", "", [100, 300, 600], [25, 10, 20]),
        ("", NETWORK, [200, 200, 600], [10, 10, 30]),
        ("market.customer_shares: {shop: 20%, old: 60%}", NETWORK, [200, 200, 600], [20, 10, 20]),
        (f"{SHOPS}, {BOOKED}, {NO_WALK_INS}", NETWORK, [200, 200, 600], [5, 100 / 9, 100 / 3]),
    ],
)
@pytest.mark.rough_npv
def test_run_has_the_customers_and_visits_that_check_expects(load, changes, market, customers, visits_a_day):
    scenario = load(changes, market)
    expected, visits = count_customers_and_visits(scenario.baseline_option.market)
    assert expected.tolist() == customers
    assert visits / 260 == pytest.approx(visits_a_day)
    result = run(scenario, replications=2, jobs=1, steps=False)
    assert read_metric(result, "customers_end") == pytest.approx(customers, rel=0.1)
    assert read_metric(result, "visits_per_day") == pytest.approx(visits_a_day, rel=0.1)


@pytest.mark.slow
def test_entered_churn_is_that_of_the_customers_and_not_of_the_visitors(load):
    year = "market.customers: 4000, market.months: 12"  # entered churn is matched over the first year
    scenario = load(f"{SHOPS}, {year}", "churn_per_year: {shop: 40%, young: 10%, old: 10%}")
    result = run_months(scenario, replications=2)
    assert 1 - result.baseline.metrics["retained_fraction"].mean == pytest.approx(0.13, abs=0.015)


def test_check_reads_back_each_segment(load):
    scenario = load(SHOPS)
    assert [line.text for line in read_back(scenario.baseline_option.journey, scenario, ())["market"]] == [
        "1,000 customers, 13.0 visits each a year; months: 6; rivals: 2",
        "shop: 100 customers, 52.0 visits each a year",
        "young: 300 customers, 8.7 visits each a year",
        "old: 600 customers, 8.7 visits each a year",
    ]


def test_margin_of_customers_who_never_visit_counts(load):
    scenario = load(f"{SHOPS}, {NO_WALK_INS}", options="Dearer: {segments.shop.margin_per_year: 600}")
    assert not scenario.warnings


@pytest.mark.parametrize(
    ("shares", "message"),
    [
        ("{shops: 10%}", "no segment has this name"),
        ("{shop: 60%, old: 60%}", "must sum to 1"),
        ("{shop: 0, young: 0, old: 0}", "must sum to 1"),
        ("{shop: 0.01%}", "must have customers"),
        ("{shop: 40%, old: 60%}", "must have customers.*young"),
    ],
)
def test_impossible_shares_are_refused_once(load, shares, message):
    with pytest.raises(InputError, match=message) as error:
        load("", f"customer_shares: {shares}", "More: {staff.tellers.count: +1}")
    assert [problem.path for problem in error.value.problems] == ["market.customer_shares"]


def test_options_cannot_have_other_shares(load):
    with pytest.raises(InputError, match="use variants"):
        load("", options=f"Shops: {{{SHOPS}}}")


def test_a_segments_visits_per_year_lead_to_the_key(tmp_path):
    text = SCENARIO.replace("margin_per_year: 500", "visits_per_year: 50") + "options: {Today: {}}"
    with pytest.raises(InputError, match=r"market\.customer_shares"):
        parse_scenario(text, "s", tmp_path)
