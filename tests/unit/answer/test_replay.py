"""Tables that need a new simulation are refused only if it does not reproduce the run's metrics."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import polars as pl
import pytest

import journeysim
from journeysim import InputError
from journeysim.scenario import RESULTS

(EARLIER,) = Path("tests/kept/3/runs").resolve().glob("a-quarter-of-loans-*")
TABLES = ("cases", "timeline", "stories", "network", "customers")


@pytest.fixture(scope="module")
def earlier():
    run = journeysim.open_run(EARLIER)
    assert f"version 20, and a new run would use version {RESULTS}" in run.notes[0]
    return run


def scale(run, metric, factor):
    value = pl.when(metric=metric, option="Second adviser").then(pl.col("value") * factor).otherwise("value")
    return replace(run, metrics=run.metrics.with_columns(value=value))


@pytest.mark.slow
@pytest.mark.parametrize("table", TABLES)
def test_an_earlier_run_that_is_reproduced_has_every_table(earlier, table):
    assert getattr(earlier, table).height


@pytest.mark.slow
@pytest.mark.parametrize("table", TABLES)
def test_one_different_metric_refuses_every_table(earlier, table):
    with pytest.raises(InputError, match=r"gave different results.*RESULTS 20, now.*scenario\.yaml"):
        getattr(scale(earlier, "utilisation", 1.0001), table)


def test_rounding_errors_and_metrics_of_one_version_do_not_count(earlier):
    rounded = scale(earlier, "utilisation", 1 + 1e-10)
    renamed = rounded.metrics.with_columns(pl.col("metric").replace({"lost": "no_longer_defined"}))
    assert replace(rounded, metrics=renamed).stories.equals(earlier.stories)


def test_a_run_that_shares_no_metric_with_its_replay_is_refused(earlier):
    with pytest.raises(InputError, match="gave different results"):
        _ = replace(earlier, metrics=earlier.metrics.with_columns(pl.col("metric") + "_old")).stories


@pytest.mark.slow
def test_cases_of_a_market_can_be_chosen_by_replication(earlier):
    both = earlier.trace([0, 1])
    assert both.cases.filter(replication=0).equals(earlier.cases)
    assert set(both.timeline["replication"]) == {0, 1}


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:market. no segment has a margin")
def test_the_adjusted_copy_of_a_run_is_reproduced_too():
    options = {"Today": {}, "Closed early": {"hours.close": "11:00"}}
    scenario = journeysim.load_scenario(EARLIER / "scenario.yaml")
    question = {"scenario": "Hours", "market": {"customers": 300, "months": 1}}
    question |= {
        "journey": scenario.resolved["journey"],
        "options": {k: {"set": v} for k, v in options.items()},
    }
    run = journeysim.run(question, replications=1, jobs=1, steps=False)
    assert not run.on_equal_terms.metrics.equals(run.metrics)
    assert run.on_equal_terms.customers.equals(run.customers)
