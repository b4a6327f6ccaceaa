"""Customer states from the scenario to the answer: errors, warnings, sentences, tables and saved runs."""

import polars as pl
import pytest

import journeysim
from journeysim.answer.decision.decide import decide
from journeysim.answer.recommendation import collect_answer_notes
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.errors import InputError
from journeysim.language import use_language

JOURNEY = {
    "journey": "Loans",
    "hours": {"mon": "09:00-17:00"},
    "arrivals": "40 per day",
    "segments": {"all": {"share": 1, "margin_per_year": 100}},
    "outcomes": {"paid": {"kind": "success"}, "never": {"kind": "loss"}},
    "touchpoints": {
        "form": {"channel": "app", "service_time": "5 min", "next": [{"to": "sign", "after": "6 days"}]},
        "sign": {"channel": "app", "service_time": "5 min", "next": [{"to": "leave", "outcome": "paid"}]},
    },
}
HUNTER = {"joined_by": ["new_customers"], "churn_per_year": 0.4}


def build(options=None, **market):
    return {
        "scenario": "States",
        "journey": JOURNEY,
        "parameter_sampling": "none",
        "market": {"customers": 300, "warm_up_months": 2, **market},
        "options": {"Today": {}, **(options or {})},
    }


def with_state(state, **option):
    return {"set": {"market.states.S": state}, **option}


@pytest.fixture(scope="module")
def run(tmp_path_factory):
    """A run that is saved and opened again."""
    options = {
        "Count": with_state({"entering_per_year": 0.5}),
        "Bonus": with_state(HUNTER, new_customers=50),
        "Lock-in": with_state({"initial_share": 0.5, "months": 3, "churn_factor": 0.5}),
        "Rare": with_state({"initial_share": 1, "visit_factor": 0.5}),
        "Away": with_state({"initial_share": 1, "visit_factor": 0}),
    }
    out = tmp_path_factory.mktemp("runs")
    saved = journeysim.run(build(options, months=4), replications=2, jobs=1, out=out, progress=None)
    return journeysim.open_run(saved.folder)


def get_monthly(run, option, metric, scope="all"):
    rows = run.months.filter(option=option, replication=0, scope=scope, metric=metric)
    return rows.sort("month")["value"].to_list()


@pytest.mark.slow
class TestRun:
    def test_a_state_without_an_effect_changes_no_other_result(self, run):
        others = run.metrics.filter(pl.col("scope") != "state")
        today, count = (others.filter(option=name).drop("option") for name in ("Today", "Count"))
        assert today.equals(count)

    def test_a_state_ends_after_its_months(self, run):
        members = get_monthly(run, "Lock-in", "customers", "state")
        assert members[2] == pytest.approx(0.5 * get_monthly(run, "Today", "customer_months")[0], rel=0.03)
        assert members[3] == 0

    def test_customers_who_visit_less_finish_their_cases_and_bring_their_margin(self, run):
        assert run["Rare"]["visits_per_day"] < 0.65 * run["Today"]["visits_per_day"]
        assert run["Rare"]["success_fraction"] == pytest.approx(run["Today"]["success_fraction"], abs=0.02)
        for option in ("Rare", "Away"):
            assert run[option]["margin_per_year"] == pytest.approx(run["Today"]["margin_per_year"], rel=0.03)

    def test_the_table_of_customers_says_who_is_in_a_state_at_the_end(self, run):
        customers = run.customers
        assert (customers["in_S"].is_null() == customers["churned"]).all()
        assert not customers.filter(option="Today")["in_S"].any()
        hunters = customers.filter("in_S", option="Bonus", replication=0)
        assert 35 <= hunters.height <= 50
        assert (hunters["joined"] == 0).all()

    def test_the_answer_describes_states_as_assumptions(self, run):
        note = collect_answer_notes(run)[0]
        assert "your own assumptions" in note
        assert "with Lock-in, customers in the state S leave half as often for 3 months" in note
        assert "with Bonus, customers in the state S leave at a rate of 40% a year" in note
        with use_language("zh"):
            assert "流失减半" in collect_answer_notes(run)[0]

    def test_the_answer_gives_the_members_of_a_new_state(self, run):
        decision = decide(run)
        sentences = phrase_findings(decision.options["Bonus"].effects, decision.terms)
        assert f"At the end of month 4, {50 * 0.6 ** (4 / 12):.0f} customers are in the state S." in sentences
        assert "new state S" in sentences[0]


@pytest.mark.slow
def test_the_answer_notes_a_change_in_members_and_an_idle_referred_churn():
    token = {"market.programmes.R": {"referral_conversion_rate": 1e-6, "referred_churn": 0.8}}
    real = {"market.programmes.R": {"referral_conversion_rate": 0.01, "referred_churn": 0.8}}
    options = {"Token": {"set": token | {"market.states.S.initial_share": 0.5}}, "Real": {"set": real}}
    branches = {"North": {"customers": 200}, "South": {"customers": 100}}
    scenario = build(options, months=2, branches=branches, states={"S": {"initial_share": 0.1}})
    decision = decide(journeysim.run(scenario, replications=4, jobs=1, steps=False, progress=None))
    (members,) = (each.facts for each in decision.options["Token"].effects if each.kind == "members")
    assert members["n"] == pytest.approx(5 * members["before"], rel=0.01)
    (note,) = (each.facts for each in decision.notes if each.kind == "few_referred")
    assert note["options"] == ("Token",)
    assert "joined_by: [word_of_mouth], churn_factor: 0.8" in note["line"]


def list_warnings(scenario):
    return [each for each in map(str, journeysim.load_scenario(scenario).warnings) if "market.states" in each]


@pytest.mark.parametrize(
    ("state", "warning"),
    [
        ({"outcomes": ["paid"], "churn_factor": 0.5}, "baseline drifts"),
        ({"entering_per_year": 0.08, "margin_factor": 2}, "steady with initial_share: 0.5,"),
        ({"outcomes": ["never"]}, "nobody can enter"),
        ({"outcomes": ["paid"], "probability": 0}, "nobody can enter"),
        ({"joined_by": ["referral", "win_back", "new_customers"]}, "nobody can enter"),
        ({"outcomes": ["paid"], "months": 240}, "over 240 months"),
        ({"outcomes": ["paid"], "churn_factor": 0.5, "initial_share": 0}, ""),
        ({"outcomes": ["paid"], "churn_factor": 0.5, "months": 24}, ""),
        ({"bad_visits": 2}, ""),
    ],
)
def test_warnings_about_the_baselines_states(state, warning):
    found = list_warnings(build(states={"S": state}, churn_per_year=0.08))
    assert [warning in each for each in found] == [True] * bool(warning)


def test_a_state_needs_an_option_that_brings_its_members():
    assert not list_warnings(build({"Bonus": {"new_customers": 5}}, states={"S": HUNTER}))
    (warning,) = list_warnings(build({"Bonus": with_state(HUNTER)}))
    assert "nobody can enter" in warning


@pytest.mark.parametrize(
    ("option", "message"),
    [
        (with_state({"churn_factor": 2}), "one of outcomes"),
        (with_state({"outcomes": ["payd"]}), "did you mean paid"),
        (with_state({"initial_share": 0.1, "segments": ["vip"]}), "no segment has this name"),
        ({"set": {"market.programmes.P": {"churn_factor": 0.5, "states": ["S"]}}}, "no state has this name"),
        ({"set": {"market.states": {f"S{n}": {"bad_visits": 1} for n in range(21)}}}, "at most 20"),
        ({"set": {"outcomes.paid.churn_factor": 0.5}}, "market.states.Borrower"),
        ({"set": {"segments.all.becomes": {"family": 0.2}}}, "market.states.Family"),
        ({"set": {"market.programmes.P": {"referred_churn": 0.8}}}, "market.states.Recommended"),
        ({"set": {"market.word_of_mouth.reviews": {"posted": 0.05}}}, "market.review_factor"),
        ({"new_customers": {"count": 5, "churn_per_year": 0.4}}, "market.states.Bonus hunter"),
    ],
)
def test_errors_point_to_what_works(option, message):
    with pytest.raises(InputError, match=message):
        journeysim.load_scenario(build({"Change": option}))
