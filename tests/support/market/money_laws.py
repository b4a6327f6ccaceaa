"""A bank with one desk, small enough for its money to be worked out by hand."""

from __future__ import annotations

import warnings

import journeysim
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

DESK = {"served_by": "tellers", "service_time": "7 min"}
BRANCH = {
    "journey": "Branch",
    "arrivals": "4 per hour",
    "patience": "10-40 min",
    "margin_per_year": 300,
    "needs": {"cash": {"share": 1, "start": "desk"}},
    "staff": {"tellers": {"count": 1, "cost_per_hour": 10}},
    "touchpoints": {"desk": DESK},
}
HALF_YEAR = {"customers": 1000, "months": 6, "warm_up_months": 2}


def make_bank(options, journey=None, market=HALF_YEAR, **settings):
    """Return a scenario with "Today" and the options. ``journey`` replaces whole sections of `BRANCH`."""
    data = {
        "scenario": "Law",
        "parameter_sampling": "central",
        "start_date": "2027-01-01",
        "journey": BRANCH | (journey or {}),
        "market": market,
        "options": {"Today": {}} | options,
    }
    if market is None:
        del data["market"], data["parameter_sampling"]
    with warnings.catch_warnings(action="ignore"):
        return parse_scenario(to_yaml(data | settings))


def run_bank(options, journey=None, market=HALF_YEAR, replications=1, **settings):
    scenario = make_bank(options, journey, market, **settings)
    with warnings.catch_warnings(action="ignore"):
        return journeysim.run(scenario, replications=replications, jobs=1, steps=False, progress=None)


def measure_npv_gain(result, option):
    return result[option]["npv_3_years"] - result["Today"]["npv_3_years"]
