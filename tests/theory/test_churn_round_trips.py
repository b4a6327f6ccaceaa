"""Records that are simulated from known churn give that churn back when they are fitted."""

from __future__ import annotations

import re
from datetime import date
from typing import NamedTuple

import numpy as np
import polars as pl
import pytest

import journeysim
from journeysim import fit_churn

EXPORT = np.datetime64("2024-07-01")
DEATH_AND_MOVING = 0.0065
RATE = "churn.annual_rate"


class Truth(NamedTuple):
    level: float
    newcomer: float = 1.0
    spread: float = 0.0

    def draw_years(self, rng, size):
        propensity = rng.gamma(self.spread**-2, self.spread**2, size) if self.spread else 1
        hazard = rng.exponential(size=size) / (self.level * propensity)
        years = np.where(hazard < self.newcomer, hazard / self.newcomer, hazard - self.newcomer + 1)
        return np.minimum(years, rng.exponential(1 / DEATH_AND_MOVING, size))

    def measure_long_run_churn(self):
        """Return the departures per customer-month in the first 60 years, as an annual rate."""
        months = np.ceil(12 * self.draw_years(np.random.default_rng(0), 400_000))
        return 1 - (1 - (months <= 720).sum() / np.minimum(months, 720).sum()) ** 12


CONSTANT, FIRST_YEAR, FALLING = Truth(0.1435), Truth(0.1, 2.5), Truth(0.3, 1.5, 1.2)


def list_customers(truth, seed, years=4, size=2000, joining_years=None):
    rng = np.random.default_rng(seed)
    ago = years - rng.uniform(0, joining_years or years, size)
    joined, left = (
        EXPORT + np.floor(365.25 * each).astype("timedelta64[D]")
        for each in (-ago, truth.draw_years(rng, size) - ago)
    )
    left[left >= EXPORT] = np.datetime64("NaT", "D")
    return pl.DataFrame({"joined": joined, "left": left})


def read_interval(fit):
    return [float(percent) / 100 for percent in re.findall(r"([\d.]+)% to ([\d.]+)%", fit.found[0].source)[0]]


@pytest.mark.parametrize(
    "lists", [pytest.param(10, marks=pytest.mark.slow), pytest.param(40, marks=pytest.mark.claims)]
)
@pytest.mark.parametrize(
    ("truth", "years", "tolerance"),
    [
        (CONSTANT, 2, 0.025),
        (CONSTANT, 4, 0.02),
        (CONSTANT, 15, 0.01),
        (FIRST_YEAR, 4, 0.02),
        (FALLING, 2, None),  # two years say too little about 60, which the interval must admit
        (FALLING, 4, None),
        (FALLING, 15, 0.02),
    ],
)
def test_nine_in_ten_lists_give_the_true_churn(truth, years, tolerance, lists):
    churn = truth.measure_long_run_churn()
    fits = [fit_churn(list_customers(truth, seed, years)) for seed in range(lists)]
    assert sum(low <= churn <= high for low, high in map(read_interval, fits)) >= int(0.9 * lists)
    if tolerance:
        assert sum(abs(fit.parameters[RATE] - churn) <= tolerance for fit in fits) >= int(0.9 * lists)
    assert not any("were taken to" in warning for fit in fits for warning in fit.warnings)


@pytest.mark.parametrize("truth", [CONSTANT, FALLING])
def test_the_recorded_churn_leads_and_only_a_curve_is_an_extrapolation(truth):
    fit = fit_churn(list_customers(truth, 1))
    assert str(fit).startswith(f"The recorded churn is {fit.recorded_churn:.1%}")
    assert str(fit).count("The recorded churn") == 1
    assert ("extrapolation" in str(fit)) == ("extrapolation" in fit.found[0].source) == (truth is FALLING)


@pytest.mark.parametrize(("truth", "years"), [(CONSTANT, 4), (CONSTANT, 8), (FALLING, 8)])
def test_shares_without_counts_get_a_spread_only_if_there_is_one(truth, years):
    for seed in range(4):
        lives = truth.draw_years(np.random.default_rng(seed), 1500)
        shares = [f"{np.mean(lives > year):.1%}" for year in range(years + 1)]
        fit = fit_churn(pl.DataFrame({"year": range(years + 1), "all": shares}))
        assert (fit.parameters["churn.heterogeneity"] > 0) == (truth is FALLING)


STRAYS = {
    "notices": ([(date(2023, 5, 9), date(2025, month, 28)) for month in (1, 4, 8)], "--until"),
    "notices for one day": ([(date(2022, 2, 1), date(2024, 12, 31))] * 8, "--until"),
    "a mistyped joining": ([(date(2042, 3, 1), None)], "--until"),
    "a mistyped leaving": ([(date(2021, 3, 1), date(2032, 1, 5))], "--until"),
    "old departures": ([(date(2016, 8, 1), date(year, 9, 1)) for year in (2016, 2018)], "--since"),
    "placeholders": ([(date(1971, 2, 3), None)] * 4, "was not fitted"),
}


@pytest.mark.parametrize("kind", STRAYS)
def test_stray_dates_are_reported_and_do_not_decide_the_result(kind):
    rows, said = STRAYS[kind]
    table = list_customers(CONSTANT, 2, years=8).filter(pl.col("left").dt.year().fill_null(2024) >= 2022)
    fit = fit_churn(pl.concat([table, pl.DataFrame(rows, table.schema, orient="row")]))
    assert fit.parameters == pytest.approx(fit_churn(table).parameters, abs=0.002)
    assert said in (fit.warnings[0] if said.startswith("--") else str(fit))


def test_a_given_end_is_kept_however_little_happens_before_it():
    fit = fit_churn(list_customers(CONSTANT, 2, size=500), until="2025-12-31")
    assert fit.records[0].until == date(2025, 12, 31)


def test_a_mistyped_export_date_is_stray():
    export = pl.Series("as_of", [date(2024, 6, 30)] * 499 + [date(2042, 6, 30)])
    fit = fit_churn(list_customers(CONSTANT, 2, size=500).with_columns(export))
    assert fit.records[0].until == date(2024, 6, 30)


def test_placeholder_tenures_do_not_decide_the_result():
    days = (pl.col("left").fill_null(EXPORT.item()) - pl.col("joined")).dt.total_days()
    table = list_customers(CONSTANT, 3).select(tenure_months=days // 30, churned=pl.col("left").is_not_null())
    fit = fit_churn(pl.concat([table, pl.DataFrame({"tenure_months": [999] * 4, "churned": False})]))
    assert fit.parameters == pytest.approx(fit_churn(table).parameters, abs=0.002)


@pytest.mark.parametrize("truth", [Truth(1.0), Truth(1.0, 2, 2)])
def test_a_cohorts_last_departures_are_not_stray(truth):
    table = list_customers(truth, 4, years=6, joining_years=0.1)
    assert fit_churn(table).records[0].until == table["left"].max()


def recover_ratio(ratio, seed, months):
    """Return the hazard ratio that is fitted to the records of a market in which ``ratio`` was entered."""
    branch = {
        "journey": "Kiosk",
        "arrivals": "26 per hour",
        "patience": "25 min",
        "staff": {"clerks": 2},
        "touchpoints": {"desk": {"served_by": "clerks", "service_time": "4 min"}},
    }
    scenario = journeysim.what_if(
        branch,
        behaviour={"set": {RATE: 0.4, "churn.hazard_ratio_per_minute": ratio}},
        market={
            "customers": 4000,
            "months": months,
            "rivals": {"Rival": {"share": 0.5}},
            "word_of_mouth": {"model": "none"},
        },
        start_date="2030-01-01",
        parameter_sampling="none",
        seed=seed,
    )
    run = journeysim.run(scenario, replications=1, steps=True, jobs=1, progress=None)
    wait = pl.coalesce("started_min", "ended_min") - pl.col("joined_min")
    tickets = run.steps.select("customer_id", "date", arrival_min="joined_min", wait_min=wait)
    dates = {name: pl.date(2029, 12, 31).dt.offset_by(pl.format("{}mo", name)) for name in ("joined", "left")}
    return fit_churn(run.customers.select(customer_id="person", **dates), tickets=tickets).wait_ratio


@pytest.mark.slow
@pytest.mark.parametrize(("ratio", "months"), [(1.0, 12), (1.2, 36)])
def test_an_entered_hazard_ratio_comes_back(ratio, months):
    fitted = recover_ratio(ratio, 1, months)
    assert fitted.low < ratio < fitted.high


@pytest.mark.claims
@pytest.mark.parametrize("ratio", [1.0, 1.05, 1.15])
def test_hazard_ratios_come_back_on_average(ratio):
    fitted = [recover_ratio(ratio, seed, 48).value for seed in range(6)]
    assert np.mean(fitted) == pytest.approx(ratio, abs=0.015)
