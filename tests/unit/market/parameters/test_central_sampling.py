"""``parameter_sampling: central`` fixes each uncertain parameter at the mean of its sampled values."""

from __future__ import annotations

import numpy as np
import pytest
from tests.support.market.small_markets import run_months

import journeysim
from journeysim.market.parameters.presets import PRESETS, list_parameters
from journeysim.market.parameters.uncertainty import HYPERCUBE_SIZE, apply_parameter_sample
from journeysim.market.settings import MarketOption
from journeysim.scenario.loading.scenario_loader import parse_scenario

OFFICE = """\
scenario: Office
journey:
  journey: Office
  hours: {open: 09:00, close: 11:00}
  arrivals: 4 per hour
  margin_per_year: 300
  staff: {clerks: {count: 1, attentive_share: 0.7}}
  touchpoints: {desk: {served_by: clerks, service_time: 7 min}}
market: {customers: 300, months: 12, warm_up_months: 3}
parameter_sampling: central
options:
  Today: {}
  Training: {set: {staff.clerks.attentive_share: 0.95}}
"""


def load_office(changes=None):
    return parse_scenario(OFFICE, "office.yaml").patched(changes or {})


def list_values(scenario, method, replication=0, seed=1):
    today = scenario.baseline_option
    written = [MarketOption(today.name, today.market, today.behaviour)]
    (option,), _ = apply_parameter_sample(written, 0, seed, replication, method)
    values = {each.path: each.value for each in list_parameters(option.behaviour)}
    values |= {"margin": float(option.market.margins()[0])}
    values |= option.market.survey.figures if option.market.survey else {}
    return {path: value for path, value in values.items() if isinstance(value, float)}


@pytest.mark.parametrize("preset", PRESETS)
def test_values_are_the_means_of_a_hypercube(preset):
    own = {
        "market.survey": {"recommended_us": 0.1, "respondents": 40},
        "behaviour.churn.hazard_ratio_per_minute": "1.02 to 1.3",
    }
    scenario = parse_scenario(f"{OFFICE}behaviour: {preset}\n", "office.yaml").patched(own)
    rows = [list_values(scenario, "spread", number) for number in range(HYPERCUBE_SIZE)]
    means = {path: np.mean([row[path] for row in rows]) for path in rows[0]}
    assert list_values(scenario, "central") == pytest.approx(means, rel=1e-12)


def test_values_depend_on_neither_replication_nor_seed():
    scenario = load_office()
    assert list_values(scenario, "central") == list_values(scenario, "central", replication=5, seed=9)


def test_entered_value_wins_and_the_rest_of_its_group_stays_central():
    entered = list_values(load_office({"behaviour.churn.contagion": 0.1}), "central")
    assert entered == list_values(load_office(), "central") | {"churn.contagion": 0.1}


@pytest.mark.slow
def test_entered_churn_is_met_and_the_saved_run_reopens(tmp_path):
    scenario = load_office({"market.churn_per_year": 0.06})
    run = journeysim.run(scenario, replications=2, jobs=1, progress=None, out=tmp_path)
    assert run["Today"]["retained_fraction"] == pytest.approx(0.94, abs=0.005)
    saved = journeysim.open_run(run.folder)
    assert saved.scenario.parameter_sampling == "central"
    assert saved["Training"]["customers_end"] == run["Training"]["customers_end"]


@pytest.mark.slow
def test_gain_is_near_the_sampled_gain_unlike_that_of_none():
    gains = {}
    for method, replications in (("spread", HYPERCUBE_SIZE), ("central", 3), ("none", 3)):
        scenario = load_office({"parameter_sampling": method, "market.months": 6, "margin_per_year": 0})
        run = run_months(scenario, replications=replications)
        gains[method] = run["Training"]["customers_end"] - run["Today"]["customers_end"]
    assert gains["central"] == pytest.approx(gains["spread"], rel=0.2)
    assert gains["none"] > 1.5 * gains["spread"]
