"""What an analyst tries first in Python either works or says what to use."""

from __future__ import annotations

import copy
import inspect
import pickle
import random
import re
from abc import ABC

import networkx as nx
import polars as pl
import pytest
import yaml
from scipy import stats
from tests.support.smallest import MAP
from tools.python_reference import list_entries

import journeysim

pytestmark = pytest.mark.rough_npv

FEW = {"replications": 2, "jobs": 1, "progress": None}
OPTIONS = {"Today": {}, "=Three": {"staff.tellers.count": 3}}


@pytest.fixture(scope="module")
def branch():
    return journeysim.load_journey(yaml.safe_load(MAP.replace("10:00", '"10:00"')))


@pytest.fixture(scope="module")
def run(branch):
    return branch.run(options=OPTIONS, days=2, **FEW)


@pytest.fixture(scope="module")
def market(branch):
    town = {"customers": 900, "months": 12, "warm_up_months": 1}
    return journeysim.run(journeysim.what_if(branch, OPTIONS, market=town), **FEW)


def test_journey_runs_draws_and_returns_changed_copies(branch, run):
    assert run.metrics.equals(journeysim.run(branch, options=OPTIONS, days=2, **FEW).metrics)
    assert branch.set("staff.tellers.count", 3).staff["tellers"].count == 3
    assert branch.staff["tellers"].count == 2
    assert branch.draw().axes


def test_csv_holds_the_summary_with_formulas_escaped(run, tmp_path):
    run.to_csv(str(tmp_path / "summary.csv"))
    table = pl.read_csv(tmp_path / "summary.csv")
    assert table["mean"].equals(run.summary["mean"])
    assert (table.columns, set(table["option"])) == (run.summary.columns, {"Today", "'=Three"})


@pytest.mark.slow
def test_plot_shows_the_waits_without_a_market(branch, run):
    assert [line.get_label() for line in run.plot().axes[0].lines] == list(OPTIONS)
    without_steps = branch.run(options=OPTIONS, days=2, steps=False, **FEW)
    waits = [run[option]["wait_mean_min"] for option in run]
    assert list(without_steps.plot().axes[0].lines[0].get_xdata()) == pytest.approx(waits)


@pytest.mark.slow
@pytest.mark.parametrize("options", [OPTIONS, {"Today": {}}])
def test_months_sets_the_horizon_and_plot_shows_the_chain(branch, options):
    scenario = journeysim.what_if(
        branch, options, market={"customers": 900, "months": 1, "warm_up_months": 1}
    )
    result = journeysim.run(scenario, months=2, **FEW)
    assert result.summary["month"].max() == 2
    labels = " | ".join(axes.get_xlabel() for axes in result.plot().axes)
    assert re.search("wait.*satisfied.*ret", labels, re.DOTALL)


@pytest.mark.parametrize(
    ("guess", "hint"),
    [
        ("setattr(branch.staff['tellers'], 'count', 3)", "journey.patched("),
        ("branch.simulate()", "use journey.run()"),
        ("branch.staff['tellers'].cuont", "did you mean count?"),
        ("branch.run(months=3)", "needs a market"),
        ("run.survival()", "use run.customers"),
        ("run.sumary", "did you mean summary?"),
        ("run.scenario.run()", "use journeysim.run(scenario)"),
        ("journeysim.examples()", "list_shipped_names"),
        ("journeysim.load_jorney", "did you mean load_journey?"),
        ("journeysim.run(branch, n_jobs=1)", "use jobs"),
        ("branch.run(replicatons=1)", "did you mean replications?"),
        ("journeysim.load_scenario('lunch-hour', colour=1)", "it takes path, changes"),
    ],
)
def test_other_guesses_get_a_hint(branch, run, guess, hint):
    with pytest.raises((AttributeError, TypeError, ValueError, journeysim.InputError), match=re.escape(hint)):
        eval(guess, {"branch": branch, "run": run, "journeysim": journeysim})


def read_hint(guess, pattern, **names):
    """Return the groups of a pattern in the error that a guess raises."""
    with pytest.raises((AttributeError, TypeError, ValueError)) as caught:
        eval(guess, names)
    return re.search(pattern, str(caught.value)).groups()


def test_tables_are_plain_dataframes(run):
    comparison = journeysim.VariantComparison("", "", {"a": run})
    for result in (run, comparison):
        assert {type(result.summary), type(result.metrics), type(result.differences)} == {pl.DataFrame}


def test_tables_derived_from_a_comparisons_main_results_are_plain(run):
    main = journeysim.VariantComparison("", "", {"a": run}).table
    assert {type(each) for each in (main.head(), main[:2], main.clone(), copy.copy(main))} == {pl.DataFrame}
    assert main.join(run.summary, on="option").height == run.summary.join(main, on="option").height


def read_advice(owner, name):
    with pytest.raises(AttributeError, match=f"has no attribute '{name}'; ") as caught:
        getattr(owner, name)
    return str(caught.value).partition("; ")[2]


@pytest.mark.parametrize(
    "name",
    ["from_yaml", "load", "simulate", "df", "satisfied_so_far", "wait_mean_min", "to_networkx", "sumary"],
)
def test_a_class_gives_the_hint_of_its_instances(branch, run, name):
    comparison = journeysim.VariantComparison("", "", {"a": run})
    for each in (branch, branch.staff["tellers"], run, run.scenario, comparison):
        assert read_advice(type(each), name) == read_advice(each, name)


def test_every_public_class_with_hints_gives_them_without_an_instance():
    classes = [each.value for each in list_entries() if isinstance(each.value, type)]
    hinting = [each for each in classes if "__getattr__" in dir(each)]
    assert journeysim.Customers in hinting
    for each in hinting:
        assert read_advice(each, "months_").startswith(("did you mean", "dir()", "it is a"))


def test_a_class_says_that_a_field_needs_an_instance():
    for owner, name in ((journeysim.Journey, "staff"), (journeysim.Scenario, "options")):
        assert "only an instance" in read_advice(owner, name)


@pytest.mark.parametrize("base", [journeysim.Journey, journeysim.Run])
def test_a_class_with_hints_can_be_combined_with_an_abstract_base(base):
    class Own(base, ABC):
        pass

    assert issubclass(Own, base)


def test_hint_for_to_networkx_gives_the_graph_of_who_told_whom(market):
    told = market.stories.filter(option="Today").drop_nulls("sender")
    comparison = journeysim.VariantComparison("", "", {"a": market})
    names = {"run": market, "comparison": comparison, "name": "a", "networkx": nx}
    for guess in ("run.to_networkx()", "comparison.to_networkx()"):
        graph, ties = read_hint(guess, "use (.+); who knows whom is in (.+)", **names)
        assert set(eval(graph, names).edges) == set(zip(told["sender"], told["recipient"], strict=True))
        assert eval(ties, names).equals(market.network)
    assert told.height


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["kaplan_meier", "Kaplan-Meier", "survival"])
def test_hint_for_a_survival_plot_gives_survival_curves(market, kind):
    from lifelines import KaplanMeierFitter

    pattern = r"use (plot\(.+?\)), .+ rows of (\S+), with the columns (\w+), (\w+) and (\w+)"
    plot, table, *columns = read_hint(f"run.plot({kind!r})", pattern, run=market)
    assert eval(f"market.{plot}").axes
    rows = eval(table, {"run": market}).filter(option="Today")
    duration, churned, entry = (rows[name].to_numpy() for name in columns)
    assert 0 < KaplanMeierFitter().fit(duration, churned, entry=entry).predict(60) < 1


def test_hint_for_a_survival_plot_follows_the_language(run):
    for result in (run, journeysim.VariantComparison("", "", {"a": run})):
        with pytest.raises(ValueError, match=r"请用 plot.+ run\.customers"):
            result.plot("kaplan_meier", language="zh")


def test_hints_leave_the_usual_protocols_intact(branch, run):
    assert inspect.ismodule(journeysim.examples)
    assert "lunch-hour" in journeysim.examples.list_shipped_names("scenarios")
    assert not hasattr(run, "nothing")
    assert pickle.loads(pickle.dumps(journeysim.run)) is journeysim.run
    assert pickle.loads(pickle.dumps(run)).summary.equals(run.summary)
    assert copy.deepcopy(branch).to_dict() == branch.to_dict()


@pytest.mark.parametrize("load", [journeysim.load_journey, journeysim.load_scenario])
@pytest.mark.parametrize(
    ("text", "path", "cause"),
    [
        ("arrivals: {per_hour: {09:00: 24, 9:30: 37}}", "arrivals.per_hour.570", "reads 09:30 as 570"),
        ("arrivals: {per_hour: {9:00: 24}}", "arrivals.per_hour.540", "reads 09:00 as 540"),
        ("arrivals: {per_hour: {9: 24}}", "arrivals.per_hour.9", "write 09:00"),
        ("hours: {open: 09:00, close: 17:00}", "hours.close", "reads 17:00 as 1020"),
        ("country: NO", "country", "reads no as false"),
        ("description:", "description", ""),
    ],
)
def test_error_names_the_key_that_pyyaml_misread(branch, load, text, path, cause):
    with pytest.raises(journeysim.InputError) as caught:
        load(branch.to_dict() | yaml.safe_load(text))
    assert [(each.path, cause in each.hint) for each in caught.value.problems] == [(path, True)]


def test_dates_as_keys_are_accepted(branch):
    dated = yaml.safe_load("arrivals: {per_hour: 20, day_factor: {2027-01-15: 2}}")
    assert journeysim.load_journey(branch.to_dict() | dated).to_dict()["arrivals"]["day_factor"] == {
        "2027-01-15": 2
    }


@pytest.mark.slow
def test_hint_for_a_scipy_distribution_gives_repeatable_runs(branch):
    distribution = stats.lognorm(s=0.5, scale=5)
    with pytest.raises(journeysim.InputError) as caught:
        branch.set("touchpoints.counter.service_time", distribution)
    (advised,) = re.findall(r"distribution\.ppf\(.*\)\)", str(caught.value))

    class Advised(journeysim.OwnRules):
        def service_min(self, visit, touchpoint):
            return eval(advised, {"distribution": distribution, "visit": visit})

    options = {"Today": {}, "Wage": {"staff.tellers.cost_per_hour": 26}}
    runs = [branch.run(options=options, days=1, rules=Advised(), **FEW) for _ in range(2)]
    assert len({each[option]["wait_mean_min"] for each in runs for option in options}) == 1


@pytest.mark.parametrize("draw", [lambda: stats.uniform(1, 5).rvs(), lambda: 1 + random.random()])
def test_rule_that_uses_a_global_generator_gets_a_warning(branch, draw):
    class Sampled(journeysim.OwnRules):
        def service_min(self, visit, touchpoint):
            return draw()

    with pytest.warns(journeysim.InputWarning, match="visit.luck"):
        branch.run(days=1, rules=Sampled(), **FEW)
