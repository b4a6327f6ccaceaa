"""A run as analysts use it: iteration, pickles, metric names, NPS and warnings."""

from __future__ import annotations

import pickle
import shutil
import sys
import warnings
from dataclasses import replace

import pytest
from tests.support.market.small_town import BRANCH, simulate, town

import journeysim
from journeysim import InputError, InputWarning, JourneySimError, MarketRules, report, search
from journeysim.answer.metric_columns import build_column
from journeysim.catalogue.metric_table import list_metric_names, suggest_metric
from journeysim.roster.search import staff
from journeysim.roster.targets import Target
from journeysim.scenario.effects.detection import find_option_effect
from journeysim.search.branches import rank_branches
from journeysim.search.budget import spend
from journeysim.search.golden_point import golden
from journeysim.search.selection import select
from journeysim.search.texts.page import metric_column
from journeysim.search.texts.sensitivity import unit_text
from journeysim.utils.results import Result

pytestmark = pytest.mark.rough_npv

OPTIONS = {"Today": {}, "Two": {"staff.tellers.count": 2}}
SMALL = {"options": OPTIONS, "days": 1, "replications": 2}


@pytest.fixture(scope="module")
def run():
    return simulate(BRANCH, **SMALL, steps=True)


@pytest.fixture(scope="module")
def market():
    return simulate(town(OPTIONS, replications=2, settings={"set": {"staff.tellers.cost_per_hour": 9}}))


def test_a_run_iterates_over_the_names_of_its_options(run):
    assert list(run) == list(dict(run)) == run._ipython_key_completions_() == ["Today", "Two"]
    assert (len(run), "Two" in run, "Three" in run) == (2, True, False)
    with pytest.raises(TypeError, match="name of an option"):
        run[0]
    assert len(repr(run.options[0])) < 200


def test_the_wide_table_has_a_row_for_each_option(run):
    table = run.to_pandas()
    assert table["staff.tellers.count"].to_dict() == {"Today": 1, "Two": 2}
    assert table.loc["Two", "wait_mean_min"] == run["Two"]["wait_mean_min"]


@pytest.mark.slow
def test_a_run_can_be_pickled_also_after_use(run, market):
    for original in (run, market):
        document = original.to_json()
        assert pickle.loads(pickle.dumps(original)).to_json() == document
    assert pickle.loads(pickle.dumps(run)).visits.equals(run.visits)
    assert pickle.loads(pickle.dumps(market)).stories.equals(market.stories)


@pytest.mark.slow
def test_the_pickle_of_a_saved_run_outlives_its_folder(run, tmp_path):
    saved = simulate(BRANCH, **SMALL, steps=True, out=tmp_path)
    pickles = pickle.dumps(saved), pickle.dumps(journeysim.open_run(saved.folder))
    shutil.rmtree(saved.folder)
    assert all(pickle.loads(each).steps.equals(run.steps) for each in pickles)


def test_progress_can_be_true_or_false(monkeypatch, capsys):
    monkeypatch.setattr("sys.stderr.isatty", lambda: True)
    monkeypatch.setattr("journeysim.running.progress.BAR_DELAY_SECONDS", 0)
    simulate(BRANCH, **SMALL, progress=False)
    assert not capsys.readouterr().err
    simulate(BRANCH, **SMALL, progress=True)
    assert "─" in capsys.readouterr().err
    with pytest.raises(JourneySimError, match="progress: True, False"):
        simulate(BRANCH, **SMALL, progress="bar")


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("nps", "net_promoter_score"),
        ("NPS", "net_promoter_score"),
        ("abandon_rate", "abandonment_rate"),
        ("abandonment", "abandonment_rate"),
        ("utilization", "utilisation"),
        ("service level", "service_level"),
        ("avg_wait_time", "wait_mean_min"),
        ("wait_maen_min", "wait_mean_min"),
        ("churn_rate", "churn_per_year"),
        ("retension", "retained_fraction"),
        ("npv", "npv_3_years"),
    ],
)
def test_a_wrong_metric_name_suggests_the_right_one(market, name, meant):
    with pytest.raises(KeyError, match=rf"did you mean {meant}\?"):
        market["Today"][name]


def test_without_a_market_the_suggestion_is_a_metric_of_visits_or_asks_for_one():
    known = list_metric_names(in_market=False)
    assert suggest_metric("nps", known) == "did you mean visit_promoter_score?"
    assert suggest_metric("churn", known).startswith(
        "did you mean churn_per_year? That metric needs a market"
    )
    assert suggest_metric("zzz", known) == ""


@pytest.mark.parametrize(
    "use",
    [
        lambda run, name: run.baseline.metrics[name],
        lambda run, name: run.options[1].versus_baseline[name],
        lambda run, name: run.baseline.by("segment")["old"][name],
        lambda run, name: report.option_differences(run, [name]),
        lambda run, name: report.retention_against_staffing(run, metric=name),
        lambda run, name: report.retention_against_staffing(run, cost=name),
        lambda run, name: report.gains_by_world(run, name),
        lambda run, name: select(run.scenario, name, search.SelectionRule(lead=0.1)),
        lambda run, name: search.sensitivity(run.scenario, name),
        lambda _, name: metric_column(name),
        lambda _, name: town(replications={"until": {name: 0.1}}),
    ],
)
def test_metric_suggestion_appears_wherever_a_metric_is_named(market, use):
    with pytest.raises((KeyError, ValueError, InputError), match="did you mean net_promoter_score"):
        use(market, "nps")


def test_text_and_figures_show_nps_from_minus_100_to_100_and_tables_keep_the_fraction(market):
    nps = market["Two"]["net_promoter_score"]
    assert 0 < abs(nps) <= 1
    (axes,) = report.retention_against_staffing(market, metric="net_promoter_score").axes
    assert axes.get_ylabel() == "NPS, −100…100"
    assert axes.lines[-1].get_ydata()[0] == pytest.approx(100 * nps)
    for metric in ("net_promoter_score", "visit_promoter_score"):
        shown = build_column(metric)
        assert shown.factor == 100
        assert "%" not in shown.heading + unit_text(shown, difference=False)


@pytest.mark.parametrize(("written", "meant"), [(33, "0.33"), (-12.5, "-0.125")])
def test_an_nps_on_its_usual_scale_gets_a_hint_that_works(written, meant):
    path = "behaviour.survey.promoter_score"
    with pytest.raises(InputError, match=f"write {meant}$"):
        town(settings={"set": {path: written}})
    assert town(settings={"set": {path: float(meant)}}).baseline_option.behaviour.survey.promoter_score


@pytest.mark.parametrize(
    "call",
    [
        lambda scenario: select(scenario, "zzz", search.SelectionRule(lead=1)),
        lambda scenario: search.sensitivity(scenario, "zzz"),
        lambda scenario: golden(scenario, fresh=1),
        lambda scenario: spend(scenario, -1),
        lambda scenario: staff(scenario, [Target(0.8, 10, "nowhere")]),
    ],
)
def test_searches_warn_that_they_ignore_variants(call):
    """Each call also has a wrong argument, so that nothing is simulated."""
    variants = {"usual": {}, "busy": {"set": {"arrivals.volume_factor": 1.5}}}
    scenario = journeysim.what_if(BRANCH, OPTIONS, days=1, variants=variants)
    with (
        pytest.warns(InputWarning, match="ignores the scenario's variants") as caught,
        pytest.raises(InputError),
    ):
        call(scenario)
    assert caught[0].filename == __file__


def test_run_and_compare_use_variants_without_a_warning():
    with warnings.catch_warnings():
        warnings.simplefilter("error", InputWarning)
        scenario = journeysim.what_if(
            BRANCH, days=1, replications=2, variants={"a": {}, "b": ["arrivals.volume_factor=0.5"]}
        )
        comparison = journeysim.compare(scenario, jobs=1)
    assert list(pickle.loads(pickle.dumps(comparison))) == ["a", "b"]


class FirstHand(MarketRules):
    def spread(self, month):
        return month.first_hand()


@pytest.mark.slow
def test_telling_is_not_inert_where_a_custom_rule_replaces_the_model_none(tmp_path):
    options = {"Today": {}, "Talkative": {"behaviour.word_of_mouth.told_bad": 20}}
    scenario = town(options, word_of_mouth={"model": "none"})
    with pytest.warns(InputWarning, match="the model is none"):
        journeysim.run(scenario, jobs=1, steps=False)
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        run = journeysim.run(scenario, rules=FirstHand(), jobs=1, steps=False, out=tmp_path)
    assert not [each for each in caught if "the model is none" in str(each.message)]
    assert run["Talkative"]["told_bad"] > run["Today"]["told_bad"]
    for each in (run, journeysim.open_run(run.folder)):
        assert not find_option_effect(*reversed(each.scenario.options)).is_inert


def test_a_ranking_of_branches_warns_that_it_ignores_variants(tmp_path):
    (tmp_path / "north.yaml").write_text(journeysim.load_journey(BRANCH).to_yaml())
    question = tmp_path / "question.yaml"
    question.write_text(
        "scenario: Where\njourney: all branches\nvariants: {a: {}, b: [arrivals.volume_factor=0.5]}\n"
        "options: {Today: {}, Two: {set: {branches.north.staff.tellers.count: 2}}}\n"
    )
    with (
        pytest.warns(InputWarning, match="ignores the scenario's variants"),
        pytest.raises(InputError, match="budget"),
    ):
        rank_branches(question, budget=1000)


def test_runs_and_comparisons_are_compared_by_value(run, market):
    again, other = simulate(BRANCH, **SMALL, steps=True), replace(run, metrics=run.metrics.head(-1))
    assert [None, market, other, again].index(run) == 3
    assert pickle.loads(pickle.dumps(market)) == market
    first, second, third = (journeysim.VariantComparison("", "", {"a": each}) for each in (run, again, other))
    assert first == second != third


def test_python_has_no_name_from_which_to_derive_a_second_hint(run):
    for owner in (journeysim, run, run.scenario.baseline_option.journey):
        with pytest.raises(AttributeError, match="no attribute 'stats'; ") as caught:
            _ = owner.stats
        assert caught.value.name is None


def test_to_pandas_says_what_to_install(run, monkeypatch):
    monkeypatch.setitem(sys.modules, "pandas", None)
    for result in (run, journeysim.VariantComparison("", "", {"a": run}), Result()):
        with pytest.raises(ModuleNotFoundError, match="pip install pandas"):
            result.to_pandas()
