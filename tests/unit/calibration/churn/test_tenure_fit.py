"""`fit_customers` on cohorts and on one row per customer recovers the parameters that generated them."""

from __future__ import annotations

import numpy as np
import pandas as pd
import polars as pl
import pytest
from tests.support.market.small_town import town

from journeysim.calibration import fit_customers, write_behaviour
from journeysim.errors import InputError

DEATH_AND_MOVING = 0.0065


def cohort(level=0.3, newcomer=1.5, spread=1.2, years=7, size=5000):
    year = np.arange(years + 1)
    hazard = level * (year + (newcomer - 1) * (year > 0))
    survival = (1 + spread**2 * hazard) ** (-1 / spread**2) * np.exp(-DEATH_AND_MOVING * year)
    return pl.DataFrame({"year": year, "customers": size * survival})


def customers(count, seed=1):
    """Return customers with a level of 0.3, a newcomer factor of 1.5 and a spread of 1.2."""
    rng = np.random.default_rng(seed)
    hazard = rng.exponential(size=count) / (0.3 * rng.gamma(1 / 1.44, 1.44, count))
    years = np.minimum(
        np.where(hazard < 1.5, hazard / 1.5, hazard - 0.5), rng.exponential(1 / DEATH_AND_MOVING, count)
    )
    observed = rng.uniform(0, 10, count)
    return pl.DataFrame({"tenure_months": 12 * np.minimum(years, observed), "churned": years < observed})


def test_exact_cohort_recovers_its_parameters():
    fit = fit_customers(cohort())
    assert fit.parameters["churn.newcomer"] == pytest.approx(1.5, abs=0.002)
    assert fit.parameters["churn.heterogeneity"] == pytest.approx(1.2, abs=0.002)
    assert not fit.is_poor
    assert "95% confidence interval" in str(fit)


@pytest.mark.slow
def test_censored_customers_recover_their_parameters():
    fit = fit_customers(customers(20_000))
    assert fit.parameters == pytest.approx(fit_customers(cohort()).parameters, rel=0.1)
    assert not fit.is_poor


@pytest.mark.slow
def test_every_form_of_input_gives_the_same_fit_and_is_a_behaviour(tmp_path):
    table, path = cohort(), tmp_path / "c.csv"
    table.write_csv(path)
    frame = pd.DataFrame(table.to_dict(as_series=False))
    fits = [fit_customers(each) for each in (table, frame.set_index("year"), str(path), [str(path)])]
    assert all(fit.parameters == fits[0].parameters for fit in fits)
    direct = town(settings={"behaviour": fits[0]}).options[0].behaviour
    written = write_behaviour(fits[0], tmp_path / "behaviour.yaml").behaviour
    assert (direct.churn, direct.known) == (written.churn, written.known)
    assert "churn.annual_rate" in direct.known


@pytest.mark.parametrize(
    ("header", "yes", "no", "first"),
    [
        ("tenure,churned", "1", "0", 1),
        ("Tenure (years),Exited", "Yes", "No", 0),
        ("在网年限,是否流失", "是", "否", 1),
        ("duration_years,status", "closed", "active", 1),
    ],
)
def test_rows_in_whole_years_equal_their_cohort_table(tmp_path, header, yes, no, first):
    table = cohort(size=300).with_columns(pl.col("customers").round().cast(int))
    left = table["customers"].to_numpy()
    rows = [f"{year + first},{yes}" for year, lost in enumerate(-np.diff(left)) for _ in range(lost)]
    path = tmp_path / "rows.csv"
    path.write_text("\n".join([header, *rows, *[f"7,{no}"] * left[-1], f",{no}"]), encoding="utf-8")
    fit = fit_customers(path)
    assert fit.parameters == fit_customers(table).parameters
    assert "1 row without a tenure" in str(fit)
    assert ("was read as years" in str(fit)) == (header == "tenure,churned")


@pytest.mark.slow
def test_delayed_entry_is_taken_into_account():
    table = customers(30_000).with_columns(entry=np.random.default_rng(2).integers(0, 3, 30_000) * 12)
    fit = fit_customers(table.filter(pl.col("tenure_months") > pl.col("entry")))
    assert fit.parameters == pytest.approx(fit_customers(cohort()).parameters, rel=0.15)


@pytest.mark.parametrize(
    "table",
    [
        pl.DataFrame({"year": range(6), "all": [100, 95, 90, 55, 50, 47]}),
        cohort().with_columns(loyal=cohort(level=0.05)["customers"]),
    ],
    ids=["contracts end", "cohorts differ"],
)
def test_a_poor_fit_is_reported(table):
    fit = fit_customers(table)
    assert fit.is_poor
    assert "The fit is poor" in str(fit)


def test_sampling_noise_is_not_a_poor_fit():
    assert not fit_customers(customers(200)).is_poor


@pytest.mark.parametrize(("years", "estimated"), [(1, ["annual_rate"]), (2, ["annual_rate", "newcomer"])])
def test_short_tables_estimate_fewer_parameters(years, estimated):
    fit = fit_customers(cohort(years=years))
    assert [each.key for each in fit.found] == [f"churn.{name}" for name in estimated]
    assert "The spread was not estimated" in str(fit)


@pytest.mark.parametrize(
    ("columns", "message"),
    [
        ({"tenure": [3, -1, 5], "churned": [1, 0, 1]}, "row 3: a tenure of 0 or more"),
        (
            {"tenure": [3, 4, 5], "churned": ["yes", "no", "perhaps"]},
            "row 4: a value that says whether the customer left",
        ),
        ({"tenure": [3, 4000], "churned": [1, 0]}, "name the column tenure_days"),
        ({"tenure": [3, 4], "churned": [0, 0]}, "does not say how many customers leave"),
        ({"age": [3, 4]}, "tenure_months and churned"),
    ],
)
def test_impossible_tables_are_rejected(columns, message):
    with pytest.raises(InputError, match=message):
        fit_customers(pl.DataFrame(columns))
