"""Tables that need a new simulation must reproduce the run, unless an earlier version saved it."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest import mock

import polars as pl
import pytest
from tests.support.combinations import write_scenario
from tests.support.commands import journeysim as command

import journeysim
from journeysim import InputError
from journeysim.running import tasks

(EARLIER,) = Path("tests/kept/3/runs").resolve().glob("a-quarter-of-loans-*")
TABLES = ("cases", "timeline", "stories", "network", "customers")


@pytest.fixture(scope="module")
def current():
    """Return a new run of the earlier scenario, without the 36 months that only its NPV needs."""
    return journeysim.run(journeysim.open_run(EARLIER).scenario, jobs=1, steps=False, progress=None)


def scale(run, metric, factor):
    value = pl.when(metric=metric, option="Second adviser").then(pl.col("value") * factor).otherwise("value")
    return replace(run, metrics=run.metrics.with_columns(value=value))


@pytest.mark.slow
@pytest.mark.parametrize("table", TABLES)
def test_tables_of_an_old_run_come_from_a_new_simulation_with_a_warning(current, table):
    old = scale(journeysim.open_run(EARLIER), "utilisation", 2)
    with pytest.warns(journeysim.InputWarning, match="wholly from a new simulation"):
        assert getattr(old, table).equals(getattr(current, table))


@pytest.mark.parametrize("table", TABLES)
def test_an_old_run_still_needs_its_custom_rules(table):
    with pytest.raises(InputError, match="needs its custom rules"):
        getattr(replace(journeysim.open_run(EARLIER), _has_custom_rules=True), table)


@pytest.mark.slow
@pytest.mark.parametrize("table", ["cases", "summary"])
def test_export_says_whether_a_table_is_simulated_anew(table, tmp_path):
    done = command("export", str(EARLIER), "--format", "csv", "--table", table, "-o", str(tmp_path / "t.csv"))
    assert (done.returncode, "new simulation" in done.stderr) == (0, table == "cases")


@pytest.mark.slow
@pytest.mark.parametrize("table", [name for name in TABLES if name != "network"])
def test_one_different_metric_refuses_every_simulated_table(current, table):
    with pytest.raises(InputError, match="gave different results"):
        getattr(scale(current, "utilisation", 1.0001), table)


@pytest.mark.slow
def test_rounding_errors_and_metrics_of_one_version_do_not_count(current):
    rounded = scale(current, "utilisation", 1 + 1e-10)
    renamed = rounded.metrics.with_columns(pl.col("metric").replace({"lost": "no_longer_defined"}))
    assert replace(rounded, metrics=renamed).stories.equals(current.stories)


@pytest.mark.slow
def test_a_run_that_shares_no_metric_with_its_replay_is_refused(current):
    with pytest.raises(InputError, match="gave different results"):
        _ = replace(current, metrics=current.metrics.with_columns(pl.col("metric") + "_old")).stories


@pytest.mark.slow
def test_cases_of_a_market_can_be_chosen_by_replication(current):
    both = current.trace([0, 1])
    assert both.cases.filter(replication=0).equals(current.cases)
    assert set(both.timeline["replication"]) == {0, 1}


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:market. no segment has a margin")
def test_the_adjusted_copy_of_a_run_is_reproduced_too():
    options = {"Today": {}, "Closed early": {"hours.close": "11:00"}}
    scenario = journeysim.load_scenario(EARLIER / "scenario.yaml")
    question = {"scenario": "Hours", "market": {"customers": 300, "months": 1}}
    question |= {
        "journey": scenario.settings["journey"],
        "options": {k: {"set": v} for k, v in options.items()},
    }
    run = journeysim.run(question, replications=1, jobs=1, steps=False)
    assert not run.on_equal_terms.metrics.equals(run.metrics)
    assert run.on_equal_terms.customers.equals(run.customers)


@pytest.mark.slow
def test_cases_are_replayed_without_the_months_that_only_the_npv_needs(tmp_path):
    file, _ = write_scenario(("programmes", "new customers"), tmp_path)
    with pytest.warns(journeysim.InputWarning):  # one option changes nothing
        run = journeysim.run(file, replications=1, jobs=1, progress=None)
    with mock.patch.object(tasks, "project_options", wraps=tasks.project_options) as project:
        assert set(run.cases["option"]) == {"Today", "Same", "Change"}
    assert project.call_args.kwargs["stop_after"] == run.scenario.baseline_option.market.months < 36
