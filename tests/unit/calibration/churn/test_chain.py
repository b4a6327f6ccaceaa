"""`fit_churn` with a ticket log and a map, on a bank whose true hazard ratio is known."""

from __future__ import annotations

from datetime import date

import numpy as np
import polars as pl
import pytest
from tests.support.records.churning_bank import MAP, make_bank

import journeysim
from journeysim import InputError, fit_churn, report
from journeysim.utils.files import to_yaml


@pytest.fixture(scope="module")
def bank():
    """A small bank with very high churn, so that a fit is cheap."""
    return make_bank(1, 1.1, months=6, size=3000, monthly_churn=0.05)


@pytest.fixture(scope="module")
def fit(bank):
    return fit_churn(bank.customers, tickets=bank.tickets)


@pytest.fixture(scope="module")
def branch(tmp_path_factory):
    path = tmp_path_factory.mktemp("map") / "branch.yaml"
    path.write_text(to_yaml(MAP), encoding="utf-8")
    return path


@pytest.mark.slow
@pytest.mark.parametrize("ratio", [1.0, 1.1])
def test_congestion_recovers_the_ratio_despite_impatient_customers(ratio):
    bank = make_bank(2, ratio, monthly_churn=0.04)
    estimate = fit_churn(bank.customers, tickets=bank.tickets).wait_ratio
    assert estimate.low < ratio < estimate.high
    assert estimate.high - estimate.low < 0.06


def test_the_fit_holds_the_interval_its_source_and_todays_tenures(bank, fit):
    ratio = fit.wait_ratio
    assert ratio.low < 1.1 < ratio.high
    assert fit.parameters["churn.hazard_ratio_per_minute"] == f"{ratio.low:.3f} to {ratio.high:.3f}"
    assert fit.parameters["churn.hazard_ratio_source"] == "tickets"
    months = (
        date(2025, 6, 28) - bank.customers.filter(pl.col("left").is_null())["joined"]
    ).dt.total_days() / 30.44
    assert np.median(fit.scenario["market"]["tenures"]) == pytest.approx(months.median(), abs=1.5)
    assert "add map=" in repr(fit)


@pytest.mark.slow
def test_a_chinese_log_with_timestamps_and_padded_ids_gives_the_same_ratio(bank, fit, tmp_path):
    called = pl.col("arrival") + pl.duration(milliseconds=pl.col("wait_min") * 60_000)
    times = {"取号时间": pl.col("arrival"), "叫号时间": called, "办结时间": called + pl.duration(minutes=5)}
    bank.tickets.select(
        客户号=pl.col("customer_id").cast(pl.String).str.zfill(8),
        **{name: time.dt.to_string("%Y/%m/%d %H:%M:%S") for name, time in times.items()},
    ).write_csv(tmp_path / "log.csv")
    other = fit_churn(bank.customers, tickets=tmp_path / "log.csv")
    assert other.wait_ratio.value == pytest.approx(fit.wait_ratio.value, abs=0.003)


@pytest.mark.slow
def test_branches_have_queues_of_their_own(bank):
    quiet = bank.tickets.with_columns(customer_id=None, wait_min=0.0, branch=pl.lit("B"))
    both = pl.concat([bank.tickets.with_columns(branch=pl.lit("A")), quiet], how="vertical_relaxed")
    alone, together = (fit_churn(bank.customers, tickets=log).wait_ratio for log in (bank.tickets, both))
    assert together.value == pytest.approx(alone.value, abs=0.001)


@pytest.mark.slow
def test_the_hint_about_an_unknown_id_column_works(bank, fit):
    log = bank.tickets.rename({"customer_id": "who"})
    with pytest.raises(InputError, match=r'columns={"customer": "NAME"}'):
        fit_churn(bank.customers, tickets=log)
    assert fit_churn(bank.customers, tickets=log, columns={"customer": "who"}).parameters == fit.parameters


@pytest.mark.slow
def test_tickets_that_match_no_customer_are_refused(bank):
    with pytest.raises(InputError, match="no ticket belongs to a customer"):
        fit_churn(bank.customers, tickets=bank.tickets.with_columns(pl.col("customer_id") + 10**6))
    with pytest.raises(InputError, match="no ids"):
        fit_churn(bank.customers.drop("customer_id"), tickets=bank.tickets)


@pytest.mark.slow
def test_a_short_log_is_reported_as_too_little(bank):
    last_month = fit_churn(bank.customers, tickets=bank.tickets.filter(pl.col("arrival").dt.month() == 6))
    assert last_month.wait_ratio is None
    assert "was not estimated" in last_month.warnings[-1]
    fit = fit_churn(bank.customers, tickets=bank.tickets.tail(8000))
    assert "too few" in fit.warnings[-1]
    factor = float(fit.warnings[-1].split("about ")[1].split()[0])
    assert factor > 1
    assert factor * fit.wait_ratio.leavers >= 700


@pytest.mark.slow
@pytest.mark.parametrize("ratio", [1.0, 1.1])
def test_a_table_of_mean_waits_gives_the_ratio_with_a_warning(ratio):
    rng = np.random.default_rng(1)
    is_vip, seen = rng.random(6000) < 0.5, rng.uniform(1, 60, 6000)
    wait = rng.gamma(2, np.where(is_vip, 1, 3))
    life = rng.exponential(np.where(is_vip, 200, 50) / ratio**wait)
    columns = {
        "tenure_months": np.ceil(np.minimum(life, seen)),
        "churned": life < seen,
        "mean_wait_min": wait,
    }
    fit = fit_churn(pl.DataFrame(columns | {"segment": np.where(is_vip, "vip", "retail")}))
    assert fit.wait_ratio.value == pytest.approx(ratio, abs=0.012)
    assert any("confounding" in warning for warning in fit.warnings)


@pytest.mark.slow
def test_the_saved_scenario_reproduces_the_survey(bank, branch, tmp_path):
    fit = fit_churn(bank.customers, tickets=bank.tickets, map=branch)
    bands = fit.survey.bands.filter(pl.col("answers") > 300)
    assert bands["simulated"].to_list() == pytest.approx(bands["recorded"].to_list(), abs=0.05)
    scenario = journeysim.load_scenario(fit.save(tmp_path / "ours.yaml"))
    assert scenario.baseline_option.market.banks[0].branches[0].customers == pytest.approx(3000, rel=0.1)
    today = journeysim.run(scenario, replications=1, jobs=1, progress=None)["Today"]
    recorded = (bank.tickets["score"] >= 4).mean() * today["served_fraction"]
    assert today["good_visits_fraction"] == pytest.approx(recorded, abs=0.03)
    titles = [axes.get_title(loc="left") for axes in report.churn_and_satisfaction_by_wait(fit).axes]
    assert titles == ["Annual churn", "Satisfied visits"]


def test_the_figure_needs_a_map(fit):
    with pytest.raises(InputError, match="add map="):
        report.churn_and_satisfaction_by_wait(fit)


@pytest.mark.slow
@pytest.mark.parametrize("missing", [None, 0])
def test_abandoned_tickets_without_ids_get_a_warning(bank, missing):
    gave_up = pl.col("wait_min") > 8
    log = bank.tickets.tail(8000).with_columns(
        pl.col("customer_id") + 1,
        service_min=pl.when(~gave_up).then(5.0),
        status=pl.when(gave_up).then(pl.lit("abandoned")).otherwise(pl.lit("served")),
    )
    customers = bank.customers.with_columns(pl.col("customer_id") + 1)
    assert "abandoned tickets" not in repr(fit_churn(customers, tickets=log))
    log = log.with_columns(customer_id=pl.when(gave_up).then(missing).otherwise("customer_id"))
    assert any("abandoned tickets has a" in each for each in fit_churn(customers, tickets=log).warnings)
