"""A comparison of word-of-mouth models answers a run's calls, and takes an analyst's own model."""

import pickle

import polars as pl
import pytest
from polars.testing import assert_frame_equal
from tests.support.market.small_town import simulate, town

import journeysim
from journeysim import Exposures, InputError, MarketRules

pytestmark = [pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning"), pytest.mark.rough_npv]

MODEL = "market.word_of_mouth.model"
OPTIONS = {"Today": {}, "Two": {"staff.tellers.count": 2}}
VARIANTS = {"cascade": {}, "threshold": {"set": {MODEL: "threshold"}}, "mine": {}}
QUICK = {"jobs": 1, "progress": None}


class Silence(MarketRules):
    def spread(self, month):
        return Exposures.none()


@pytest.fixture(scope="module")
def scenario():
    return town(OPTIONS, replications=2, settings={"set": {"staff.tellers.cost_per_hour": 9}})


@pytest.fixture(scope="module")
def comparison(scenario):
    return journeysim.compare(scenario, VARIANTS, rules={"mine": Silence()}, **QUICK)


@pytest.mark.slow
def test_own_model_applies_to_its_variant_alone(scenario, comparison):
    assert comparison["mine"].metrics.equals(simulate(scenario, rules=Silence()).metrics)
    assert comparison["cascade"].metrics.equals(simulate(scenario).metrics)
    assert comparison["mine"]["Today"]["told_bad"] == 0 < comparison["cascade"]["Today"]["told_bad"]
    assert "your own model" in " ".join(str(comparison["mine"]).split())
    assert "your own model" not in " ".join(str(comparison["cascade"]).split())


@pytest.mark.slow
@pytest.mark.parametrize("name", ["retention", "summary", "churn by segment"])
def test_a_table_stacks_those_of_the_variants(comparison, name):
    table = comparison.table(name)
    assert table.columns[0] == "variant"
    for variant, run in comparison.runs.items():
        assert table.filter(variant=variant).drop("variant").rows() == run.table(name).rows()
    assert set(comparison.table(name, option="Two")["option"]) == {"Two"}


@pytest.mark.slow
def test_npv_stacks_those_of_the_variants(comparison):
    assert comparison.npv.filter(variant="threshold").drop("variant").equals(comparison["threshold"].npv)


@pytest.mark.slow
def test_the_main_results_are_still_a_data_frame(comparison):
    table = comparison.table
    assert isinstance(table, pl.DataFrame)
    assert table.filter(variant="mine").height * 3 == len(table) == len(table.to_pandas())
    assert_frame_equal(pl.concat([table, table]).head(len(table)), table)
    assert type(pickle.loads(pickle.dumps(table))) is pl.DataFrame
    assert pickle.loads(pickle.dumps(comparison)).table("retention").equals(comparison.table("retention"))


@pytest.mark.slow
def test_saving_later_gives_the_folder_that_saving_at_once_does(scenario, comparison, tmp_path):
    rules = {"mine": Silence()}
    at_once = journeysim.compare(scenario, VARIANTS, rules=rules, out=tmp_path / "runs", **QUICK)
    (tmp_path / "later").mkdir()
    (tmp_path / "later" / "notes.txt").touch()
    later = comparison.save(tmp_path / "later")
    assert later.name == at_once.folder.name
    assert {each.name for each in later.iterdir()} == {each.name for each in at_once.folder.iterdir()}
    copy = journeysim.open_run(later).save(tmp_path / "copy")
    assert (copy, comparison.save(later)) == (tmp_path / "copy", later)
    reopened = journeysim.open_run(copy, rules=rules)
    assert reopened.metrics.equals(comparison.metrics)
    assert reopened.table("customers").equals(comparison.table("customers"))
    assert journeysim.open_run(copy, rules=Silence())["cascade"].stories.equals(comparison["cascade"].stories)


@pytest.mark.slow
def test_a_folder_is_not_shared_with_a_comparison_whose_rules_differ(scenario, comparison, tmp_path):
    assert comparison.save(tmp_path / "kept") == tmp_path / "kept"
    other = journeysim.compare(scenario, VARIANTS, rules={"cascade": Silence()}, **QUICK)
    with pytest.raises(InputError, match="contains another run"):
        other.save(tmp_path / "kept")
    assert journeysim.open_run(tmp_path / "kept").metrics.equals(comparison.metrics)


def test_a_variant_is_written_like_an_option():
    more = {"add": {"staff.tellers.count": 1}, "description": "A bigger branch"}
    variants = {"paths": {"staff.tellers.count": 5}, "set": {"set": {"staff.tellers.count": 5}}, "add": more}
    comparison = journeysim.compare("four-tellers", variants, days=1, replications=2, **QUICK)
    assert len({run["Today"]["wait_mean_min"] for run in comparison.runs.values()}) == 1
    assert comparison.changes["add"]["description"] == "A bigger branch"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "hint"),
    [
        ({"variants": {"a": {}, "mine": {MODEL: Silence()}}}, 'rules={"NAME": Silence()}'),
        ({"variants": {"a": {}, "mine": {"rules": Silence()}}}, 'rules={"NAME": Silence()}'),
        ({"grid": {MODEL: ["cascade", Silence()]}}, 'rules={"NAME": Silence()}'),
        ({"variants": {"a": {}, "mine": {}}, "rules": {"mien": Silence()}}, "mine"),
        ({"variants": ["cascade", "none"]}, f"""grid={{"{MODEL}": ['cascade', 'none']}}"""),
        ({"rules": {"mine": Silence()}}, 'variants={"usual": {}, "mine": {}}'),
    ],
)
def test_other_ways_to_give_a_model_lead_to_the_right_one(scenario, arguments, hint):
    with pytest.raises(InputError) as error:
        journeysim.run(scenario, **arguments, **QUICK)
    assert hint in str(error.value).partition("hint")[2]


@pytest.mark.slow
def test_a_run_shows_as_one_line_with_its_verdict(comparison):
    options = {"Today": {}, "Five": {"staff.tellers.count": 5}}
    alone = journeysim.run("four-tellers", days=1, replications=2, **QUICK)
    assert repr(alone) == "Run('What if': 1 option, 2 replications of 1 day, seed 1)"
    compared = journeysim.run("four-tellers", options=options, days=1, replications=1, **QUICK)
    assert repr(compared) == "Run('What if': Too few simulations to tell)"
    assert "\n" not in repr(comparison["cascade"])
