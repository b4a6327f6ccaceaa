"""A three-year NPV does not depend on how many of its months the scenario simulates."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import DESK, make_bank, measure_npv_gain, run_bank

from journeysim.market.projection.long_horizon import needs_long_horizon
from journeysim.market.projection.metrics import NPV_PARTS
from journeysim.running.tasks import build_alternatives

YEAR = {"customers": 1000, "months": 12}
RIVALS = {"rivals": {"A": {"share": 0.4}, "B": {"share": 0.25}}}
TWO = {"staff.tellers.count": 2}
SLOW = {"touchpoints.desk.queue": {"extra_wait": "12 min"}}
TRIAL = {"from": "2027-07-01", "until": "2027-12-31"}
SALES = {
    "outcomes": {"sold": {"kind": "success", "value": 40}},
    "staff": {"tellers": {"count": 3, "cost_per_hour": 30}},
    "touchpoints": {"desk": DESK | {"outcome": "sold"}},
}
PLAIN = {
    "second teller": TWO,
    "longer wait": SLOW,
    "price rise": {"margin_per_year": 330},
    "failures": {"touchpoints.desk.failure_rate": 0.1},
    "shorter hours": {"hours": {"mon-fri": "09:00-15:00"}},
}
RETURNS = {"returns": {"touchpoints.desk.if_abandoned": {"to": "desk", "after": "1 day"}}}
IMPATIENT = {"patience": "3 min", "hours": {"mon-tue": "09:00-17:00"}}
UNSAFE = {
    "from November": {"set": TWO, "period": {"from": "2027-11-01"}},
    "from next year": {"set": TWO, "period": {"from": "2028-01-01"}},
    "trial": {"set": TWO, "period": TRIAL},
    "trial and complaints": {"set": TWO | {"market.complaint_factor": 1.01}, "period": TRIAL},
    "new customers": {"new_customers": 300},
    "step cost": SLOW | {"touchpoints.desk.cost": 20},
    "rival from November": {"market.rivals.New": {"opens": "2027-11-01", "score": {"mean": 0.6, "sd": 0.3}}},
    "programme": {"market.programmes.Call": {"win_back": 0.2}},
}


def make_peak(days):
    return {"arrivals": {"per_hour": 4, "day_factor": {days: 2}}}


def list_simulated(options, journey=None):
    today, *others = build_alternatives(make_bank(options, journey, YEAR | RIVALS).options, None, "auto")
    return [each.name for each in (today, *others) if needs_long_horizon(each, today)]


@pytest.mark.slow
def test_only_plain_changes_are_extrapolated():
    assert list_simulated(PLAIN | RETURNS | UNSAFE) == [*UNSAFE]


@pytest.mark.parametrize("days", ["2027-12-06..2027-12-10", "2028-12-04..2028-12-08"])
def test_one_special_week_beside_a_lasting_change_is_simulated(days):
    assert list_simulated({"Both": TWO | make_peak(days)}) == ["Both"]


@pytest.mark.parametrize(
    ("days", "simulated"),
    [("2027-12-06..2027-12-10", ["Two"]), ("2027-07-01..2027-12-31", ["Two"]), ("mon", [])],
)
def test_a_peak_in_the_baseline_is_extrapolated_only_if_it_recurs(days, simulated):
    assert list_simulated({"Two": TWO}, make_peak(days)) == simulated


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "journey", "replications"),
    [(PLAIN, None, 3), pytest.param(RETURNS, IMPATIENT, 1, marks=pytest.mark.claims)],
    ids=["plain", "returns"],
)
def test_an_extrapolated_npv_is_within_a_fifth_of_its_simulated_sources(options, journey, replications):
    short, full = (run_bank(options, journey, YEAR | {"months": months}, replications) for months in (12, 36))
    for name in options:
        error = 0.2 * sum(abs(full[name][part]) for part in NPV_PARTS)
        assert measure_npv_gain(short, name) == pytest.approx(measure_npv_gain(full, name), abs=error), name


def compare_horizons(options, journey=None):
    """Return the NPVs from a run of one year, after checking them against a run of three."""
    market = YEAR | RIVALS | {"warm_up_months": 2}
    runs = (run_bank(options, journey, market | {"months": months}) for months in (12, 36))
    short, full = ({name: measure_npv_gain(run, name) for name in options} for run in runs)
    assert short == pytest.approx(full)
    return short


@pytest.mark.slow
def test_a_late_start_keeps_its_benefit():
    faster = {"set": {"staff.tellers.time_factor": 0.6}, "period": {"from": "2027-11-01"}, "cost_once": 8000}
    assert compare_horizons({"Faster": faster})["Faster"] > 0


@pytest.mark.slow
def test_lost_customers_stop_buying():
    assert compare_horizons({"Cheaper": SLOW | {"staff.tellers.cost_per_hour": 20}}, SALES)["Cheaper"] < 0


@pytest.mark.claims
def test_every_other_npv_equals_that_of_three_years():
    compare_horizons(UNSAFE)
    compare_horizons({"Two": TWO}, make_peak("2027-07-01..2027-12-31"))
