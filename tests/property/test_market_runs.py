"""Invariance and conservation properties of runs with a market."""

from __future__ import annotations

from typing import Any

import polars as pl
import pytest
from numpy.testing import assert_allclose
from polars.testing import assert_frame_equal
from tests.support.market.small_markets import MARKET, make_scenario

from journeysim.answer.finished_run import Run, run
from journeysim.market.projection.records import format_flow_name

SILENT = {
    "behaviour.word_of_mouth.probability": 0,
    "behaviour.complaints.media_reach": 0,
    "behaviour.churn.contagion": 0,
}
OPTIONS: dict[str, Any] = {
    "Today": {},
    "More": {"set": {"staff.tellers.count": 3}},
    "Same": {},
    "Better rival": {"set": {"market.rivals.Rival B.score": {"mean": 0.6, "sd": 0.5}}},
}


def sorted_metrics(found: Run, *options: str) -> pl.DataFrame:
    """Return the metrics of the given options in a canonical order."""
    order = ["option", "replication", "scope", "name", "metric", "month"]
    wanted = options or tuple(option.name for option in found.options)
    return found.metrics.filter(pl.col("option").is_in(wanted)).sort(order)


@pytest.fixture(scope="module")
def plain() -> Run:
    return run(make_scenario(OPTIONS), jobs=1)


@pytest.mark.slow
def test_network_has_no_effect_without_word_of_mouth() -> None:
    tied, alone = (
        run(make_scenario(market={"network": network}, set=SILENT), jobs=1)
        for network in ({"small_world": {"ties": 8, "rewire": 0.25}}, "none")
    )
    assert_frame_equal(tied.metrics, alone.metrics, check_exact=True)
    assert_frame_equal(tied.steps, alone.steps, check_exact=True)
    assert tied.options[0].metrics["told_bad"].mean == 0


@pytest.mark.slow
def test_unchanged_option_differs_by_exactly_zero(plain: Run) -> None:
    same = plain.differences.filter(pl.col("option") == "Same")
    seen = same.filter(pl.col("n") > 1)
    assert seen.height > 200
    assert seen.select(pl.col("difference", "low", "high").abs().max()).row(0) == (0.0, 0.0, 0.0)
    more = plain.differences.filter(pl.col("option") == "More", pl.col("month") == 0)
    assert more.filter(pl.col("difference") != 0).height > 30


@pytest.mark.slow
def test_options_do_not_affect_each_other(plain: Run) -> None:
    fewer = dict(reversed(list(OPTIONS.items())[:2]))
    found = run(make_scenario(fewer, baseline="Today"), jobs=1)
    assert_frame_equal(sorted_metrics(found), sorted_metrics(plain, "Today", "More"), check_exact=True)


@pytest.mark.slow
def test_number_of_jobs_does_not_affect_results(plain: Run) -> None:
    found = run(make_scenario(OPTIONS), jobs=2)
    assert_frame_equal(found.metrics, plain.metrics, check_exact=True)
    assert_frame_equal(found.steps, plain.steps, check_exact=True)


@pytest.mark.slow
def test_rival_order_does_not_affect_results(plain: Run) -> None:
    turned = {"rivals": dict(reversed(list(MARKET["rivals"].items())))}
    one, other = sorted_metrics(plain), sorted_metrics(run(make_scenario(OPTIONS, turned), jobs=1))
    keys = ["option", "replication", "scope", "name", "metric", "month"]
    assert_frame_equal(one.select(keys), other.select(keys))
    # The match is not exact: sums over banks are reordered, and the warm-up calibrates to 1e-6.
    assert_frame_equal(one, other, check_exact=False, rel_tol=1e-6, abs_tol=1e-6)
    counts = pl.col("metric").is_in(["visits", "told_bad"])
    assert_frame_equal(one.filter(counts), other.filter(counts), check_exact=True)
    banks = [bank.name for bank in make_scenario(OPTIONS, turned).options[0].market.banks]  # type: ignore[union-attr]
    assert banks == ["", "Rival B", "Rival A"]


@pytest.mark.slow
def test_customers_and_people_are_conserved_every_month(plain: Run) -> None:
    def values(scope: str, metric: str) -> pl.DataFrame:
        found = plain.months.filter(pl.col("scope") == scope, pl.col("metric") == metric)
        return found.group_by("option", "replication", "month", maintain_order=True).agg(pl.col("value"))

    customers = values("all", "customers")["value"].list.first()
    before = values("all", "customer_months")["value"].list.first()
    lost = values("all", "lost")["value"].list.first()
    acquired = values("all", "acquired")["value"].list.first()
    assert_allclose(customers, before - lost + acquired)
    assert lost.sum() > 0
    for scope in ("segment", "rung"):
        assert_allclose(values(scope, "customers")["value"].list.sum(), customers)
    assert_allclose(values("reason", "lost")["value"].list.sum(), lost)
    people = plain.scenario.options[0].market
    assert people is not None
    assert_allclose(values("bank", "customers")["value"].list.sum(), people.people)
    assert_allclose(values("bank", "gained")["value"].list.sum(), values("bank", "lost")["value"].list.sum())


@pytest.mark.slow
def test_flows_between_banks_match_gains_and_losses(plain: Run) -> None:
    whole = plain.metrics.filter(pl.col("month") == 0)
    went, moves = whole.filter(pl.col("scope") == "flow"), whole.filter(pl.col("scope") == "bank")
    banks = moves["name"].unique(maintain_order=True).to_list()
    assert went["value"].sum() > 0
    for metric, end in (("lost", 0), ("gained", 1)):
        for bank in banks:
            others = [(bank, other)[:: 1 - 2 * end] for other in banks if other != bank]
            names = [format_flow_name(one, other) for one, other in others]
            of_bank = moves.filter(pl.col("name") == bank, pl.col("metric") == metric)["value"]
            by_pair = went.filter(pl.col("name").is_in(names))
            assert by_pair.height == of_bank.len() * len(names)
            assert by_pair["value"].sum() == pytest.approx(of_bank.sum())
