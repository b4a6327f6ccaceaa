"""Visits that move to self-service, or are no longer needed, leave the bank's praise as it was."""

from dataclasses import replace

import numpy as np
import pytest
from tests.support.market.findings import gain, simulate_market
from tests.support.market.price_laws import build_map, use_app
from tests.support.market.small_markets import make_visits

from journeysim.market.dynamics.talk_volume import CaseMix, weigh_talk

CUSTOMERS = 10


def make_cases(staffed=0, in_app=0, rude=0, failed_in_app=0, at_rival=0):
    """Return a month's cases, in the order of the arguments. The rival's are faultless uses of its app."""
    counts = (staffed, in_app, rude, failed_in_app, at_rival)
    kind = np.repeat(["staffed", "app", "rude", "failed", "rival"], counts)
    harm = np.zeros((3, kind.size))
    harm[0] = np.isin(kind, ["rude", "failed"])
    visits = make_visits(list(range(kind.size)), [0.5] * kind.size, (kind == "rival").tolist(), harm)
    is_routine = np.isin(kind, ["app", "rival"])
    return replace(visits, is_routine=is_routine, is_in_app=is_routine | (kind == "failed"))


def list_weights(option, baseline, frequency=1.0):
    mix, usual = (CaseMix.from_visits(visits, CUSTOMERS) for visits in (option, baseline))
    return weigh_talk(option, mix, usual, frequency).importance.tolist()


def test_mix_counts_our_cases_per_customer_by_importance():
    visits = make_cases(staffed=2, in_app=3, rude=1, failed_in_app=1, at_rival=5)
    assert CaseMix.from_visits(visits, CUSTOMERS) == CaseMix(0.3, 0.4)
    assert CaseMix.from_visits(replace(visits, importance=np.full(12, 2.0)), CUSTOMERS) == CaseMix(0.6, 0.8)


@pytest.mark.parametrize(
    ("option", "baseline", "frequency", "weights"),
    [
        pytest.param({"staffed": 2, "in_app": 2}, {"staffed": 4}, 1, [1, 1, 1, 1], id="moved to an app"),
        pytest.param({"staffed": 2, "in_app": 2}, {"staffed": 2}, 1, [1, 1, 0, 0], id="further errands"),
        pytest.param({"staffed": 1, "in_app": 2}, {"staffed": 2}, 1, [1, 0.5, 0.5], id="moved and further"),
        pytest.param({"staffed": 4}, {"staffed": 2, "in_app": 2}, 1, [0.5] * 4, id="the app closes"),
        pytest.param({"staffed": 2}, {"staffed": 4}, 0.5, [2, 2], id="half the visits"),
        pytest.param({"staffed": 4}, {"staffed": 2}, 2, [0.5] * 4, id="needless visits"),
        pytest.param({"staffed": 2}, {"staffed": 4}, 1, [1, 1], id="lost demand"),
        pytest.param({"staffed": 1}, {"staffed": 10}, 0.1, [4], id="at most four times"),
        pytest.param({"staffed": 1, "rude": 1}, {"staffed": 4}, 0.5, [2, 1], id="harm is not amplified"),
        pytest.param({"in_app": 2, "at_rival": 1}, {"staffed": 2}, 1, [1, 1, 0], id="rivals are unchanged"),
    ],
)
def test_weight_of_each_case(option, baseline, frequency, weights):
    assert list_weights(make_cases(**option), make_cases(**baseline), frequency) == pytest.approx(weights)


@pytest.mark.slow
def test_sparing_a_quiet_branch_half_of_its_visits_keeps_its_praise():
    counter = {"served_by": "tellers", "service_time": "6 min"}
    needs = {"cash": {"share": 1, "start": "counter"}}
    quiet = build_map(6, staff={"tellers": 4}, needs=needs, touchpoints={"counter": counter})
    app = {"needs.cash.share": 0.5, "needs.pay": {"share": 0.5, "start": "app"}, "touchpoints.app": use_app()}
    variants = {"app": app, "fewer": {"arrivals.visit_frequency": 0.5}}
    run = simulate_market(quiet, variants, 1, replications=2, parameter_sampling="central")
    for name in variants:
        assert 0.85 < run[name]["told_good"] / run["Today"]["told_good"] < 1.25
        assert run[name]["told_bad"] < 0.7 * run["Today"]["told_bad"]
        assert gain(run, name, "customers_by_word_of_mouth") > -2
