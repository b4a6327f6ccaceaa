"""The answer names the work that an option changes, and weighs the time that it frees."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

import polars as pl
import pytest
from tests.support.answers import (
    check_short_answer,
    explain_choice,
    read_table,
    read_values,
    read_verdict,
)

import journeysim
from journeysim.answer.decision.decide import decide
from journeysim.answer.decision.findings.staff_time import find_freed_time
from journeysim.answer.decision.records import Finding, Verdict
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.short.answer import build_short_answer
from journeysim.language import use_language
from journeysim.scenario.loading.scenario_loader import parse_scenario

pytestmark = [pytest.mark.filterwarnings("ignore::journeysim.InputWarning"), pytest.mark.rough_npv]

SCENARIO = """
scenario: Checks
journey:
  journey: Loan
  currency: EUR
  hours: {mon: 09:00-17:00}
  arrivals: 40 per day
  margin_per_year: 200
  staff:
    checkers: {count: 9, cost_per_hour: 40}
    clerks: {count: 6, cost_per_hour: 20}
    porters: 6
  touchpoints:
    form: {channel: app, service_time: {constant: 1 min}, next: check}
    check: {served_by: checkers, service_time: {constant: 12 min}, next: file, STEP}
    file: {served_by: clerks, service_time: {constant: 3 min}, next: post, STEP}
    post: {served_by: porters, service_time: {constant: 6 min}, next: END, STEP}
options:
  Today: {}
  Free: {set: {CHECK: 6 min}}
  Cheap: {cost_per_year: 4000, set: {CHECK: 6 min}}
  Dear: {cost_per_year: 12000, set: {CHECK: 6 min}}
  Slight: {set: {CHECK: 11.7 min}}
  Moved: {set: {CHECK: 6 min, touchpoints.file.service_time.constant: 9 min}}
  Partly: {set: {CHECK: 6 min, touchpoints.file.service_time.constant: 5 min}}
  No wage: {set: {touchpoints.post.service_time.constant: 3 min}}
  No wage but cost: {cost_per_year: 900, set: {touchpoints.post.service_time.constant: 3 min}}
  Faulty: {set: {CHECK: 6 min, touchpoints.form.failure_rate: 0.3, touchpoints.form.if_failed: form}}
  Slower: {cost_per_year: -4000, set: {CHECK: 18 min}}
  Slower but far cheaper: {cost_per_year: -12000, set: {CHECK: 18 min}}
  One wage: {set: {CHECK: 4 min, touchpoints.post.service_time.constant: 3 min}}
  Unpaid: {set: {staff.porters.cost_per_hour: 0, touchpoints.post.service_time.constant: 3 min}}
  More staff: {set: {staff.clerks.count: 8}}
""".replace("CHECK", "touchpoints.check.service_time.constant")
HOURS_PER_MIN = 40 * 365.25 / 7 / 60
"""The hours a year that one minute of work on each case adds up to."""


@cache
def simulate(setting):
    text = SCENARIO.replace("END", "leave").replace(", STEP", "")
    if "outcomes" in setting:
        text = SCENARIO.replace("END", "[{to: leave, outcome: paid}]")
        text = text.replace("STEP", "lane: back, without_customer: true")
        text = text.replace("  staff:", "  outcomes: {paid: {kind: success}}\n  staff:")
    if "market" in setting:
        text += "market: {customers: 600, warm_up_months: 1}\nparameter_sampling: none"
    scenario = parse_scenario(text)
    return journeysim.run(scenario, replications=4, jobs=1, steps=False, progress=None)


@pytest.fixture(
    params=[
        "visits",
        pytest.param("outcomes", marks=pytest.mark.slow),
        pytest.param("market", marks=pytest.mark.slow),
        pytest.param("market and outcomes", marks=pytest.mark.slow),
    ]
)
def compare(request):
    """Return a function that gives the run of the baseline and some of the options."""

    def select(*names):
        run, names = simulate(request.param), ("Today", *names)
        options = tuple(option for option in run.scenario.options if option.name in names)
        metrics = run.metrics.filter(pl.col("option").is_in(names))
        return replace(run, scenario=replace(run.scenario, options=options), metrics=metrics)

    return select


def index_facts(findings):
    """Return the facts of some findings, and of those within them, by kind."""
    nested = (fact for finding in findings for fact in (finding, *finding.iter_facts()))
    return {each.kind: each.facts for each in nested if isinstance(each, Finding)}


def approx(expected):
    return pytest.approx(expected, rel=0.1)


@pytest.mark.slow
def test_answer_names_the_step_with_its_volume_and_hours(compare):
    facts = index_facts(decide(compare("Free")).reasons)["step_changes_most"]
    assert facts["name"] == "check"
    assert facts["volume"].facts["n"] == approx((40, 40))
    assert facts["hours"] == approx((12 * HOURS_PER_MIN, 6 * HOURS_PER_MIN))


@pytest.mark.slow
def test_answer_names_the_group_whose_roster_changes(compare):
    decision = decide(compare("More staff"))
    facts = index_facts(decision.reasons)["group_changes_most"]
    assert (decision.option, decision.discussed, facts["name"]) == (None, "More staff", "clerks")
    assert facts["hours"].after == approx(3 * HOURS_PER_MIN)
    assert facts["utilisation"].after == approx(0.75 * facts["utilisation"].before)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("option", "verdict", "freed_min", "value_per_min"),
    [
        ("Free", Verdict.CHOOSE, 6, 6 * 40),
        ("Cheap", Verdict.CHOOSE, 6, 6 * 40),
        ("Dear", Verdict.KEEP, 6, 6 * 40),
        ("Partly", Verdict.CHOOSE, 4, 6 * 40 - 2 * 20),
        ("No wage", Verdict.CHOOSE, 3, None),
        ("No wage but cost", Verdict.TRADE_OFF, 3, None),
    ],
)
def test_freed_time_is_weighed_against_its_cost(compare, option, verdict, freed_min, value_per_min):
    decision = decide(compare(option))
    facts = index_facts(decision.reasons)
    assert (decision.verdict, decision.discussed) == (verdict, option)
    assert facts["freed_time"]["hours"] == approx(freed_min * HOURS_PER_MIN)
    values = [each["value"] for kind, each in facts.items() if kind.startswith("freed_value")]
    assert values == approx([value_per_min * HOURS_PER_MIN] if value_per_min else [])
    assert ("freed_without_wage" in facts) == (value_per_min is None)


def test_saving_is_weighed_against_the_work_that_it_adds(compare):
    decision = decide(compare("Slower"))
    assert (decision.verdict, decision.subject) == (Verdict.TRADE_OFF, "Slower")
    assert index_facts(decision.reasons)["adds_work"]["time"].facts["hours"] == approx(6 * HOURS_PER_MIN)
    hours = read_table(compare("Slower"))["hours of work added a year"][-1]
    assert f"but adds {hours} hours of work a year" in read_verdict(compare("Slower"))
    check_short_answer(compare("Slower"))
    assert decide(compare("Slower", "Cheap")).option == "Cheap"
    assert decide(compare("Slower", "Slower but far cheaper")).option == "Slower but far cheaper"


@pytest.mark.parametrize(("option", "key"), [("One wage", "staff.porters.cost_per_hour"), ("Unpaid", None)])
def test_only_a_missing_wage_is_asked_for(compare, option, key):
    facts = index_facts(decide(compare(option)).reasons)
    assert "porters" in facts["freed_time"]["team"]
    assert facts.get("freed_without_wage", {}).get("key") == key


@pytest.mark.parametrize("option", ["Slight", "Moved"])
def test_small_or_moved_work_is_not_freed(compare, option):
    decision = decide(compare(option))
    facts = index_facts(decision.reasons)
    assert decision.option is None
    assert "freed_time" not in facts
    assert ("work_moves" in facts) == (option == "Moved")


def test_first_sentence_gives_the_trade_off(compare):
    decision = decide(compare("Faulty"))
    first = index_facts(decision.reasons[:1])
    assert decision.verdict is Verdict.TRADE_OFF
    assert "freed_time" in first
    assert first["balance"]["opposite"]


def test_value_of_freed_time_enters_no_cost(compare):
    card = Scorecard(compare("Cheap"))
    option = card.get_result("Cheap")
    wages = card.get_comparison(option, "staff_cost_per_year").difference.difference  # less overtime
    assert -0.1 * 4000 < wages <= 0
    assert card.compute_extra_cost(option) * card.periods_per_year == pytest.approx(4000 + wages, rel=0.05)
    assert not card.has_market or card.get_mean_gain(option) < -2 * 4000


def test_most_valuable_freed_time_wins_and_is_in_the_table(compare):
    run = compare("Dear", "Cheap", "Free")
    assert build_short_answer(run).shown[:2] == ("Free", "Cheap")
    assert read_values(run)["hours freed a year (no cash saving)"][1] == approx(6 * HOURS_PER_MIN)
    by_staff = read_values(run.ask("staff hours by staff"))
    hours = next(values for label, values in by_staff.items() if "checkers" in label)
    assert hours[:2] == approx((12 * HOURS_PER_MIN, 6 * HOURS_PER_MIN))


def test_changed_workloads_are_only_those_that_change(compare):
    card = Scorecard(compare("Moved"))
    workloads = card.get_workloads(card.get_result("Moved"))
    changed = {(each.kind, each.name) for each in workloads if each.is_changed}
    assert changed == {("step", "check"), ("step", "file"), ("staff", "checkers"), ("staff", "clerks")}


@pytest.mark.slow
def test_every_sentence_on_staff_time_is_translated(compare):
    for option in ("Dear", "Partly", "No wage but cost", "Faulty", "Slower", "More staff"):
        with use_language("zh"):
            assert all(not text.isascii() for text in explain_choice(compare(option)).sentences)


@pytest.mark.slow
def test_work_that_added_staff_take_over_at_a_shared_queue_is_not_freed():
    journey = {
        "journey": "Counter",
        "arrivals": "24 per hour",
        "patience": "10 min",
        "staff": {"tellers": {"count": 1, "serves": ["line"]}, "advisers": {"count": 1, "serves": ["line"]}},
        "queues": {"line": {}},
        "touchpoints": {"counter": {"queue": "line", "service_time": "4 min"}},
    }
    options = {"Today": {}, "More": {"set": {"staff.tellers.count": 3}}}
    scenario = {"scenario": "Shared", "journey": journey, "days": 5, "options": options}
    card = Scorecard(journeysim.run(scenario, replications=6, jobs=1, progress=None))
    (option,) = card.others
    hours = {each.name: each.hours.change for each in card.get_workloads(option) if each.is_changed}
    assert hours["advisers"] < 0 < hours["tellers"]
    assert find_freed_time(card, option) is None


DONE = {"to": "leave", "outcome": "done"}


def compare_at_desk(changes, replications=4, **settings):
    """Return the scorecard and the only option of a branch with a counter and a rarer second visit."""
    routes = [{"to": "advice", "probability": 0.2, "after": "1 day"}, DONE]
    journey = {
        "journey": "Desk",
        "arrivals": "10 per hour",
        "patience": "20 min",
        "margin_per_year": 300,
        "outcomes": {"done": {"kind": "success"}},
        "staff": {name: {"count": 3, "cost_per_hour": 30} for name in ("tellers", "advisers")},
        "touchpoints": {
            "counter": {"served_by": "tellers", "service_time": {"constant": "6 min"}, "next": routes},
            "advice": {"served_by": "advisers", "service_time": {"constant": "30 min"}, "next": [DONE]},
        },
    }
    options = {"Today": {}, "Changed": {"set": changes}}
    scenario = {"scenario": "Desk", "journey": journey, "options": options, **(settings or {"days": 10})}
    card = Scorecard(journeysim.run(scenario, replications=replications, jobs=1, steps=False, progress=None))
    return card, card.others[0]


WAIT = {"queues.counter.extra_wait": "15 min"}
YEAR = {
    "market": {"customers": 400, "months": 12, "warm_up_months": 2},
    "set": {"hours": {"mon-tue": "09:00-17:00"}},
}
IMPATIENT = [{"to": "advice", "probability": 0.2, "after": "1 day", "patience": "1 day"}, DONE]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "settings"),
    [
        ({"queues.advice.extra_wait": "15 min"}, {}),
        ({"touchpoints.counter.next": IMPATIENT}, {}),
        ({"touchpoints.counter.failure_rate": 0.4, "touchpoints.counter.if_failed": "leave"}, {}),
        pytest.param(WAIT, YEAR, marks=pytest.mark.slow),
    ],
)
def test_work_of_customers_who_give_up_or_leave_is_not_freed(changes, settings):
    card, option = compare_at_desk(changes, **settings)
    assert any(each.hours.after < 0.8 * each.hours.before for each in card.get_workloads(option))
    assert find_freed_time(card, option) is None
    assert decide(card.run).verdict is not Verdict.TRADE_OFF


@pytest.mark.slow
@pytest.mark.parametrize(
    "faster", [{"touchpoints.counter.service_time.constant": "3 min"}, {"staff.tellers.time_factor": 0.5}]
)
def test_only_time_saved_on_the_remaining_customers_is_freed(faster):
    card, option = compare_at_desk(WAIT | faster)
    (tellers,) = (each for each in card.get_workloads(option) if each.name == "tellers")
    freed = find_freed_time(card, option)
    assert (freed.groups, freed.hours) == (
        ("tellers",),
        pytest.approx(tellers.hours.after * freed.period.years),
    )


@pytest.mark.parametrize("replications", [1, 2])
@pytest.mark.parametrize(
    ("changes", "cost"),
    [
        ({"staff.tellers.count": 4}, 240),
        ({"staff.tellers.count": 2}, -240),
        ({"staff.advisers.cost_per_hour": 40}, 240),
    ],
)
def test_wages_count_however_few_the_replications(changes, cost, replications):
    card, option = compare_at_desk(changes, replications, days=2)
    assert card.compute_extra_cost(option) == approx(cost)


@pytest.mark.slow
def test_wage_entered_at_another_branch_values_the_freed_time():
    branches = {"A": {"customers": 200}, "B": {"customers": 200}}
    card, option = compare_at_desk(
        {"touchpoints.counter.service_time.constant": "3 min"},
        market={"months": 1, "warm_up_months": 1, "branches": branches},
        set={"branches.A.staff.tellers.cost_per_hour": 0, "hours": {"mon": "09:00-17:00"}},
    )
    freed = find_freed_time(card, option)
    assert freed.value == approx(30 * freed.hours)
