"""A market's customers use a channel while the branch is closed."""

import numpy as np
import polars as pl
import pytest
from tests.support.market.small_markets import make_scenario

from journeysim.market.case_mix import SERVED
from journeysim.market.projection.option_changes import compute_visit_ratio
from journeysim.market.projection.records import sum_metric
from journeysim.market.projection.replication import project_options
from journeysim.market.settings import MarketOption

APP = {"hours": "00:00-24:00", "out_of_hours_per_hour": 0.5}
WITH_APP = {
    "needs.loan.start": "tap",
    "touchpoints.tap": {"stage": "Use", "channel": "app", "service_time": {"constant": "2 min"}},
}
"""Lets a quarter of the small branch's customers use an app, which keeps the branch's hours."""
DECIDED_LATER = {
    "outcomes": {"paid": {"kind": "success"}},
    "touchpoints.tap.next": [{"to": "decide"}],
    "touchpoints.decide": {
        "stage": "Use",
        "lane": "back",
        "without_customer": True,
        "service_time": {"constant": "30 h"},
        "next": [{"to": "sign"}],
    },
    "touchpoints.sign": {"stage": "Use", "channel": "app", "next": [{"to": "leave", "outcome": "paid"}]},
}


def project(options, plan=None, market=None, start="2027-03-01"):
    options = {"Today": {}} | options
    scenario = make_scenario(options, market, WITH_APP | (plan or {}), start_date=start)
    chosen = [MarketOption(option.name, option.market, option.behaviour) for option in scenario.options]
    projections = project_options(chosen, 0, seed=2, replication=0, target_wait_min=10, keep_steps=True)
    return dict(zip(options, projections, strict=True))


def list_night_visits(projection):
    moment = pl.col("date").cast(pl.Datetime) + pl.duration(seconds=pl.col("joined_min") * 60)
    steps = projection.build_steps_table().with_columns(moment=moment)
    return steps.filter(pl.col("touchpoint") == "tap", pl.col("joined_min") >= 11 * 60)


def count_cases_per_full_margin(projection):
    """Return each month's served cases relative to those at which customers earn their full margin."""
    served, customers = (
        np.array(
            [
                [month.values["segment", name, key] for name in ("regular", "vip")]
                for month in projection.months
            ]
        )
        for key in ("served_cases", "customers")
    )
    full = projection.baseline_cases[SERVED].sum(axis=0) * compute_visit_ratio(projection.option_state)
    return served.sum(axis=1) / (customers * full).sum(axis=1)


@pytest.fixture(scope="module")
def launch():
    options = {
        "App": {"set": {"channels.app": APP}},
        "Busier": {"set": {"channels.app": APP | {"out_of_hours_per_hour": 5}}},
        "From May": {
            "period": {"from": "2027-05-01"},
            "set": {"channels.app": APP | {"out_of_hours_per_hour": 5}},
        },
        "Hours only": {"set": {"channels.app": {"hours": "00:00-24:00"}}},
    }
    return project(options, {"arrivals.per_hour": 200, "staff.tellers.count": 40, "staff.machines.count": 9})


@pytest.mark.slow
def test_an_option_adds_the_expected_visits_by_our_customers(launch):
    assert list_night_visits(launch["Today"]).is_empty()
    visits = list_night_visits(launch["Busier"])
    # From 09:00 on Monday 1 March to 09:00 on Tuesday 1 June, of which 27 mornings of 2 h are open.
    assert visits.height == pytest.approx(5 * (92 * 24 - 54), rel=0.05)
    assert visits["customer_id"].null_count() == 0
    assert visits["customer_id"].n_unique() < 400  # of 857 people, 300 of them customers at any time
    assert list_night_visits(launch["From May"])["date"].min().isoformat() == "2027-05-03"


@pytest.mark.slow
def test_options_share_their_customers_at_night(launch):
    few, many = (list_night_visits(launch[name]).filter(pl.col("day") < 28) for name in ("App", "Busier"))
    assert few.height > 200
    assert few.join(many, on=["moment", "customer_id"], how="anti").is_empty()


@pytest.mark.slow
def test_hours_that_nobody_uses_change_nothing(launch):
    assert launch["Hours only"].months[-1].values == pytest.approx(
        launch["Today"].months[-1].values, nan_ok=True
    )


@pytest.mark.slow
@pytest.mark.parametrize("name", ["Busier", "From May"])
def test_more_visits_earn_no_more_margin_in_any_month(launch, name):
    usual, now = (count_cases_per_full_margin(launch[each]) for each in ("Today", name))
    assert now == pytest.approx(usual, rel=0.02)


@pytest.mark.slow
def test_the_rivals_customers_use_their_apps_as_often():
    def count_idle_months(plan):
        state = project({}, {"arrivals.per_hour": 2} | plan)["Today"].option_state.state
        return state.idle[state.bank == 0].mean(), state.idle[state.bank != 0].mean()

    (ours, theirs), (without, _) = count_idle_months({"channels": {"app": APP}}), count_idle_months({})
    assert theirs == pytest.approx(ours, abs=0.25)
    assert ours < without / 4


def test_visits_per_customer_include_the_channels():
    market = make_scenario(plan=WITH_APP | {"channels": {"app": APP}}).options[0].market
    assert market.banks[0].branches[0].count_annual_visits(market.start_date) == pytest.approx(52 * (64 + 82))


@pytest.mark.slow
def test_cases_survive_the_end_of_the_warm_up_closures_and_other_hours():
    options = {
        "Every day": {"remove": ["arrivals.day_of_week"]},
        "No app": {"remove": ["channels"]},
        "Refit": {"set": {"hours": {"every day": "09:00-11:00", "2027-05-20..2027-06-10": "closed"}}},
        "Merge": {"set": {"branches.South.arrivals.volume_factor": 0}},
    }
    market = {
        "months": 2,
        "customers": 300,
        "branches": {"North": {"customers": 200}, "South": {"customers": 100}},
    }
    found = project(
        options, DECIDED_LATER | {"channels": {"app": APP}}, market, start="2027-05-01"
    )  # a Saturday
    for name, projection in found.items():
        steps = projection.build_steps_table()
        assert steps.filter(touchpoint="tap").select("branch", "case_id").is_unique().all(), name
        assert sum_metric(projection.months, "lost") > 0
    moment = pl.col("date").cast(pl.Datetime) + pl.duration(seconds=pl.col("joined_min") * 60)
    steps = found["Today"].build_steps_table().with_columns(moment=moment)
    both = steps.filter(touchpoint="tap").join(steps.filter(touchpoint="sign"), on=["branch", "case_id"])
    took = (both["moment_right"] - both["moment"]).dt.total_seconds().to_numpy() / 60
    assert took.size > 1000
    assert took == pytest.approx(2 + 30 * 60, abs=0.02)
