"""The 36 months of the NPV give the same results from the scenario's warm-up as from one of their own."""

from dataclasses import replace

import numpy as np
import pytest
from tests.support.branch.days import changed
from tests.support.market.small_markets import SMALL, make_scenario

from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.projection.long_horizon import extend_horizon
from journeysim.market.projection.long_warm_up import lengthen_warm_up
from journeysim.market.projection.replication import warm_up_market
from journeysim.market.settings import MarketOption
from journeysim.running import tasks
from journeysim.running.caches import Archives
from journeysim.running.tasks import EarlierWork, MarketTask

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")]

OPTIONS = {
    "Today": {},
    "Short days": {"set": {"hours.close": "10:30"}, "period": {"from": "2027-11-01", "until": "2028-02-29"}},
}
MONTH_END = {"arrivals": {"per_hour": 16, "day_factor": {"wed-sun": 0, "last day": 2}}, "country": "IE"}
SHARED = {
    "plain": {},
    "longer": {"market": {"months": 14, "warm_up_months": 13}},
    "rival's map": {"market": {"rivals.Rival A.journey": changed(SMALL, MONTH_END)}},
    "branches": {"market": {"branches": {"North": {"customers": 150, "count": 2}}}},
    "entered churn": {"market": {"churn_per_year": 0.1, "tenures": [3, 20, 90]}},
    "churn by segment": {"market": {"churn_per_year": {"vip": 0.2}}},
    "factors": {"market": {"complaint_factor": 2, "cost_per_complaint": 5, "review_factor": {"good": 2}}},
    "closed dates": {"closed": ["2027-01-05", "2028-03-06"]},
    "kinds of day": {"plan": MONTH_END},
    "hazard ratio": {"behaviour": {"set": {"churn.hazard_ratio_per_minute": 1.01}}},
    **{
        model: {"market": {"word_of_mouth": {"model": model}}}
        for model in ("threshold", "well_mixed", "none")
    },
}
SEPARATE = {
    "under a year": {"market": {"months": 11}},
    "later contacts": {
        "plan": {
            "touchpoints.machine.next": [
                {"to": "counter", "after": "3 days", "probability": 0.2},
                {"to": "leave"},
            ]
        }
    },
    "new rival": {"market": {"rivals.New": {"opens": "2027-06-01"}}},
    "programme": {"market": {"programmes": {"Calls": {"win_back": 0.5, "cost_each": 3}}}},
    "fitted churn": {"behaviour": {"set": {"churn.annual_rate": "unknown", "churn.heterogeneity": 0.3}}},
}


def list_options(market=None, **keys):
    scenario = make_scenario(OPTIONS, {"months": 12} | (market or {}), start_date="2027-01-04", **keys)
    return tuple(MarketOption(each.name, each.market, each.behaviour) for each in scenario.options)


def make_task(options):
    return MarketTask(options, 0, seed=3, target_wait_min=10, keep_steps=False, sampling="random")


def list_metrics(task, earlier=None):
    return [each.metrics for each in task.run_replication(1, earlier)]


@pytest.fixture
def warm_ups(monkeypatch):
    """The horizons for which a task has simulated a warm-up."""
    horizons = []

    def note(baseline, *arguments):
        horizons.append(baseline.market.months)
        return warm_up_market(baseline, *arguments)

    monkeypatch.setattr(tasks, "warm_up_market", note)
    return horizons


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=[] if name in ("rival's map", "entered churn") else pytest.mark.claims)
        for name in SHARED
    ],
)
def test_shared_warm_up_gives_the_same_metrics(name, warm_ups, monkeypatch):
    task = make_task(list_options(**SHARED[name]))
    shared = list_metrics(task)
    assert 36 not in warm_ups
    monkeypatch.setattr(tasks, "lengthen_warm_up", lambda *_: None)
    np.testing.assert_equal(shared, list_metrics(task))
    assert 36 in warm_ups


def test_shared_warm_up_is_archived_for_later_options(warm_ups):
    task, archives = make_task(list_options()), Archives("baseline", {})
    _, first = list_metrics(task, EarlierWork(archives=archives))
    both = dict(archives.in_transit)
    assert len(both) == 2
    for stored in (both, {key: each for key, each in both.items() if key.endswith("-12")}):
        (later,) = list_metrics(task, EarlierWork(frozenset({"Today"}), Archives("baseline", dict(stored))))
        np.testing.assert_equal(later, first)
    assert warm_ups == [12]


@pytest.mark.parametrize("name", [*SEPARATE, "custom rules"])
def test_other_markets_have_their_own_warm_up(name):
    baseline, _ = list_options(**SEPARATE.get(name, {}))
    baseline = baseline if name in SEPARATE else replace(baseline, rules=OwnRules())
    warm = warm_up_market(baseline, RandomStreams(3, 1), 10)
    assert lengthen_warm_up(warm, extend_horizon([baseline], 0)[0]) is None


def test_the_warm_up_estimates_an_unknown_churn_rate_for_a_given_heterogeneity():
    baseline, _ = list_options(**SEPARATE["fitted churn"])
    churn = warm_up_market(baseline, RandomStreams(3, 1), 10).option_state.behaviour.churn
    assert churn.heterogeneity == 0.3
    assert churn.annual_rate == pytest.approx(0.210688, abs=1e-6)
