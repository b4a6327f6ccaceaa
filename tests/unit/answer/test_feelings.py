"""What the answer makes of promises, acceptable waits, scores, and changes that customers do not feel."""

import pytest
from tests.support.answers import check_short_answer
from tests.support.branch.days import changed

import journeysim
from journeysim import search
from journeysim.answer.decision.decide import decide
from journeysim.answer.estimates.scorecard import Exclusion, get_scorecard
from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.wording.bases import explain_bases
from journeysim.scenario.effects.values_in_effect import ChangedSetting
from journeysim.scenario.effects.yardsticks import only_changes_expectations, only_changes_scores
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.search.budget import _list_scenario_changes
from journeysim.utils.files import to_yaml

REQUEST = {
    "journey": "Request",
    "arrivals": "20 per day",
    "margin_per_year": 250,
    "staff": {"clerks": {"count": 6, "cost_per_hour": 20}},
    "outcomes": {"done": {"kind": "success"}, "declined": {"kind": "loss"}},
    "needs": {"request": {"share": 1, "start": "apply", "promised_within": "5 days"}},
    "touchpoints": {
        "apply": {
            "served_by": "clerks",
            "service_time": "15 min",
            "next": {"to": "collect", "after": "3-9 days"},
        },
        "collect": {
            "served_by": "clerks",
            "service_time": "15 min",
            "next": [
                {"name": "refuse", "to": "leave", "outcome": "declined", "probability": 0.3},
                {"to": "leave", "outcome": "done"},
            ],
        },
    },
}
PROMISE, LATE = "needs.request.promised_within", "needs.request.score_if_late"
LONGER = {PROMISE: "60 days"}
SOONER = {"touchpoints.apply.next.after": "1 day"}
FEWER_LOSSES = {"touchpoints.collect.next.refuse.probability": 0.1}
KINDER = {"outcomes.declined.score": 0.3}
FORMER = {"behaviour.effort.time": 0, "behaviour.waiting.late": 0}
MARKET = {
    "market": {"customers": 500, "months": 3},
    "set": {"hours": {"mon": "09:00-17:00"}},
    "replications": 2,
}
UNSCORED = 'The outcome "declined" does not lower satisfaction, because it has no score.'


def load(*options, journey=REQUEST, **settings):
    named = {"Today": {}} | dict(zip("ABC", options, strict=False))
    span = {} if "market" in settings else {"days": 15}
    scenario = {"scenario": "Requests", "journey": journey, "replications": 4, "options": named}
    return parse_scenario(to_yaml(scenario | span | settings))


def run(*options, **settings):
    return journeysim.run(load(*options, **settings), jobs=1, progress=None, steps=False)


def list_kinds(result):
    return [each.kind for each in decide(result).reasons]


@pytest.mark.parametrize(
    ("option", "expected"),
    [
        ({"set": LONGER}, (True, False)),
        ({"set": {PROMISE: "2 days"}, "cost_once": 900}, (True, False)),
        ({"remove": [PROMISE]}, (True, False)),
        ({"set": {"needs.request.promised_from": "apply"}}, (True, False)),
        ({"set": LONGER | KINDER, "cost_once": 900}, (True, False)),
        ({"set": {"touchpoints.apply.next.acceptable_wait": "9 days"}}, (True, False)),
        ({"set": {"segments.customers.acceptable_wait": "40 min"}}, (True, False)),
        ({"set": {"behaviour.waiting.acceptable.median": "40 min"}}, (True, False)),
        ({"set": KINDER}, (False, True)),
        ({"set": {LATE: 0}}, (False, True)),
        ({"set": {"behaviour.waiting.late": 0}}, (False, True)),
        ({"set": KINDER, "cost_per_year": 900}, (False, False)),
        ({"set": KINDER | {"outcomes.declined.value": -20}}, (False, False)),
        ({"set": LONGER | SOONER}, (False, False)),
        ({}, (False, False)),
    ],
)
def test_which_options_leave_the_service_as_it_is(option, expected):
    today, own = load(option, set={"staff.clerks.count": 5}).options
    assert (only_changes_expectations(own, today), only_changes_scores(own, today)) == expected
    assert (only_changes_expectations(today, own), only_changes_scores(today, own)) == expected


@pytest.mark.slow
@pytest.mark.parametrize("settings", [{}, MARKET])
@pytest.mark.parametrize(("changes", "reason"), [(LONGER, "only_expectations"), ({LATE: 0}, "only_scores")])
@pytest.mark.rough_npv
def test_such_an_option_is_shown_but_not_ranked(changes, reason, settings):
    result = run({"set": changes}, **settings)
    answer = build_short_answer(result)
    assert (decide(result).verdict, decide(result).options["A"].exclusion) == ("no_choice", reason)
    assert answer.verdict[0].startswith('"A" is not ranked, because')
    assert answer.shown == ("A",)
    check_short_answer(result)


@pytest.mark.slow
@pytest.mark.rough_npv
def test_a_longer_promise_at_one_branch_is_not_ranked():
    branches = {"North": {"customers": 1000}, "South": {"customers": 1000}}
    market = {"months": 3, "warm_up_months": 3, "branches": branches}
    result = run({"set": {f"branches.North.{PROMISE}": "60 days"}}, market=market, replications=1)
    assert get_scorecard(result).exclusions == {"A": Exclusion.ONLY_EXPECTATIONS}


@pytest.mark.slow
@pytest.mark.parametrize("settings", [{}, {"ask": ["cases closed in time at least 90%"]}])
def test_other_options_are_still_ranked(settings):
    result = run({"set": LONGER}, {"set": SOONER}, **settings)
    assert decide(result).option == "B"
    assert any(note.startswith('Not ranked: "A".') for note in build_short_answer(result).notes)


@pytest.mark.slow
@pytest.mark.parametrize("metric", [None, "closed_in_time_fraction"])
def test_best_never_selects_a_longer_promise(metric):
    result = search.best(load({"set": LONGER}), metric=metric, min_difference=0.01, jobs=1)
    assert result.best == "Today"
    assert "promising less would always win" in " ".join(str(result).split())


def test_a_budget_buys_compensation_but_no_promise():
    scenario = load({"set": LONGER}, {"set": KINDER}, {"set": KINDER, "cost_per_year": 900})
    assert [each.name for each in _list_scenario_changes(scenario, {})] == ["C"]


@pytest.mark.slow
def test_a_promise_that_changes_with_the_service_is_noted():
    result = run({"set": LONGER | SOONER})
    assert decide(result).option == "A"
    assert "a promise changes too" in build_short_answer(result).kept_notes[0]


def test_a_late_score_is_compared_with_its_default():
    scenario = load({"set": {LATE: 0}})
    assert not scenario.warnings
    (change,) = ChangedSetting(*scenario.options, LATE, 0).values
    assert (change.old, change.new) == (-0.3, 0)


def test_adding_to_an_unset_late_score_is_warned_of():
    (warning,) = load({"add": {LATE: -0.1}}).warnings
    assert "not to the default of -0.3" in str(warning)
    assert not load({"add": {LATE: -0.1}}, set={LATE: -0.3}).warnings
    assert not load({"add": {LATE: -0.1}}, set=FORMER).warnings


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "settings", "is_noted"),
    [
        ([{"set": FEWER_LOSSES}], {}, True),
        ([{"set": FEWER_LOSSES}], MARKET, True),
        ([{"set": FEWER_LOSSES}], {"set": {"outcomes.declined.score": 0}}, False),
        ([{"set": FEWER_LOSSES}], {"journey": changed(REQUEST, {"outcomes.declined.score": -0.3})}, False),
        ([{"set": {"arrivals.volume_factor": 1.5}}], {}, False),
        ([], {}, False),
        ([], {"ask": ["satisfaction by outcome"]}, True),
        ([], {"ask": ["churn by outcome"], **MARKET}, True),
        ([], {"ask": ["days by outcome"]}, False),
    ],
)
def test_a_loss_without_a_score_is_noted_where_it_matters(options, settings, is_noted):
    notes = build_short_answer(run(*options, **settings)).notes
    assert (f"{UNSCORED} To make it count, add score: -0.3 beside its kind: loss." in notes) == is_noted


@pytest.mark.slow
def test_a_new_loss_without_a_score_is_noted():
    changes = {"outcomes.lapsed": {"kind": "loss"}, "touchpoints.collect.next.refuse.outcome": "lapsed"}
    reasons = decide(run({"set": changes})).reasons
    (finding,) = (each for each in reasons if each.kind == "outcomes_not_felt")
    assert finding.facts["outcomes"] == ("declined", "lapsed")


def test_a_table_by_outcome_names_the_losses_without_a_score():
    assert "declined does not lower" in explain_bases(load(), ["churn_per_year"], "last_outcome")[0]
    assert explain_bases(load(), ["satisfied_cases_fraction"], "outcome")
    assert not explain_bases(load(), ["cases_per_day"], "outcome")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("shared", "changes", "kinds"),
    [
        ({}, SOONER, []),
        (FORMER, SOONER, ["lateness_not_felt", "delay_not_felt"]),
        (FORMER | {LATE: 0, "touchpoints.apply.next.acceptable_wait": "5 days"}, SOONER, []),
        ({}, {"touchpoints.collect.service_time": "9 min"}, ["service_time_not_felt"]),
        ({}, {"staff.clerks.time_factor": 0.5}, ["service_time_not_felt"]),
        ({"touchpoints.collect.channel": "web"}, {"touchpoints.collect.service_time": "9 min"}, []),
    ],
)
def test_the_answer_says_which_changes_of_time_are_not_felt(shared, changes, kinds):
    found = list_kinds(run({"set": changes}, set=shared))
    assert [kind for kind in found if kind.endswith("not_felt")] == kinds


@pytest.mark.slow
def test_a_free_delay_before_a_closing_message_gets_a_hint_that_works():
    shared = {"touchpoints.collect": {"outcome": "done"}, PROMISE: "60 days"}
    assert "delay_not_awaited" in list_kinds(run(SOONER, set=shared))
    followed = run(SOONER, set=shared | {"touchpoints.apply.next.acceptable_wait": {"constant": "30 days"}})
    assert "delay_not_awaited" not in list_kinds(followed)
    assert followed["A"]["good_cases_fraction"] > followed["Today"]["good_cases_fraction"]


@pytest.mark.slow
def test_a_longer_promise_beside_a_token_change_is_not_ranked():
    slower = {"touchpoints.collect.service_time": "16 min"}
    dropped = {"set": slower, "remove": [PROMISE]}
    result = run(LONGER | slower, dropped, LONGER | SOONER, days=30)
    assert get_scorecard(result).exclusions == dict.fromkeys("AB", Exclusion.PROMISES_LESS)
    assert "More promises are kept only because less is promised" in " ".join(str(result).split())
