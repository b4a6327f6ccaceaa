"""The laws of figures, for every declared figure and group; `tests/support/figures/` states them.

CI asks every question of a few scenarios. `JOURNEYSIM_FIGURE_SCENARIOS` names others, or is `all`, and
`JOURNEYSIM_FIGURE_SEED` sets the seed.
"""

import os
import random
from itertools import product

import pytest
from tests.support.figures import laws
from tests.support.figures.answers import ask, list_questions, list_record_questions
from tests.support.figures.exemptions import is_exempt
from tests.support.figures.scenarios import SCENARIOS
from tests.support.shortcuts import shorten_settling

import journeysim
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.records.tabulation import RECENT_MONTHS

SEED = int(os.environ.get("JOURNEYSIM_FIGURE_SEED", "0"))
CHOSEN = os.environ.get("JOURNEYSIM_FIGURE_SCENARIOS", "app states")
SUSPECT, CONFIRMED = 0.01, 1e-4
"""Thousands of pairs of groups are compared, so a difference must recur in a second, independent run. Noise
passes both tests in fewer than one pair in a million."""


@pytest.fixture(autouse=True)
def _settle_quickly():
    with shorten_settling():
        yield


def simulate(document, **changes):
    return journeysim.run(document | changes, jobs=1, progress=None)


def average_months(by_month, first, last):
    cells = [by_month.parts[f"month {month}"] for month in range(first, last + 1)]
    return {key: sum(cell[key] for cell in cells) / len(cells) for key in ("value", "samples")}


def check_answers(answers, months):
    """Yield a law, a question and its violations, for the laws that concern what a user is told."""
    has_files = ("backlog", "", "Today") in answers
    for (word, ending, option), answer in answers.items():
        question = f"{word} {ending} [{answer.source}] {option}"
        yield "possible", question, laws.check_possible(answer)
        preposition, _, name = ending.partition(" ")
        elsewhere, total = None, answer.total
        if preposition == "by" and (plain := answers.get((word, "", option))):
            elsewhere = plain.total
            total = total or (plain.total if plain.figure.name == answer.figure.name else None)
        elif preposition == "for" and (segments := answers.get((word, "by segment", option))):
            elsewhere = segments.parts.get(name)
        if name == "worst recent experience" and answer.figure.name == "churn_per_year":
            # These parts leave out the first months, as the answer says, so their total must too.
            total = average_months(answers[word, "by month", option], min(RECENT_MONTHS, months), months)
        if preposition == "by" and total and answer.parts and not answer.has_other_total:
            yield "parts", question, laws.check_parts(word, name, answer, total)
        if (word, ending) == ("cost per visit", "by step") and answer.total and not has_files:
            yield "costs", question, laws.check_step_costs(answer, answers["visits", ending, option])
        if elsewhere and answer.total:
            yield "word", question, laws.check_word(word, answer.total, elsewhere)


def check_records(run, tables):
    """Yield the same for the tables of the records."""
    for asked, table in tables.items():
        for number, option in enumerate(run.keys()):
            question = f"{asked.measure} by {asked.dimension or 'nothing'} [records] {option}"
            yield "stored", question, laws.check_stored(get_scorecard(run), table, number)
            visits = tables.get(asked._replace(measure="visits"))
            if asked.measure == "cases" and visits and not table.meaning.is_by_case:
                yield "word", question, laws.check_sizes(table, visits, number)


def find_unequal_groups(name, answers, alike, significance):
    """Return the word, ending and pair of groups wherever the baseline is not flat."""
    return {
        (word, ending, pair)
        for (word, ending, option), answer in answers.items()
        if option == "Today" and not is_exempt("flat", f"{name}: {word} {ending}")
        if (pattern := alike.get(ending.removeprefix("by ")))
        for pair in laws.list_unequal_groups(answer, pattern, significance)
    }


def check_flatness(name, document, answers, alike):
    if suspects := find_unequal_groups(name, answers, alike, SUSPECT):
        second = simulate(document, seed=SEED + 1, replications=12, options={"Today": {}})
        again, _tables = ask(second, sorted({each[:2] for each in suspects}))
        for word, ending, pair in sorted(suspects & find_unequal_groups(name, again, alike, CONFIRMED)):
            yield "flat", f"{word} {ending}", [" is below ".join(pair)]


@pytest.mark.slow
@pytest.mark.parametrize("name", SCENARIOS if CHOSEN == "all" else CHOSEN.split())
def test_every_figure_obeys_the_laws(name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    document, alike = SCENARIOS[name](random.Random(f"{name} {SEED}"))
    document |= {"scenario": name, "seed": SEED, "options": {"Today": {}, **document.get("options", {})}}
    run, segment = simulate(document), next(iter(document["journey"]["segments"]))
    answers, tables = ask(run, list_questions(segment), list_record_questions())
    assert len(answers) > 100, "refusing every question would obey the laws"
    checks = (
        *check_answers(answers, get_scorecard(run).months),
        *check_records(run, tables),
        *check_flatness(name, document, answers, alike),
    )
    violations = [
        f"{law}: {question}: {figures}"
        for law, question, found in checks
        if not is_exempt(law, f"{name}: {question}")
        for figures in found
    ]
    if violations:
        pytest.fail("\n".join(violations), pytrace=False)


@pytest.mark.slow
def test_the_parts_of_a_narrower_question_make_its_total():
    document, _alike = SCENARIOS["app"](random.Random(0))
    run = simulate(document, scenario="narrower", days=5, replications=3, options={"Today": {}})
    steps = run.scenario.baseline_option.journey.touchpoints
    step = next(name for name, point in steps.items() if point.served_by)
    limits = (
        f'at "{step}"',
        "for twin a",
        "at 10:00-12:30",
        f'at "{step}" for twin a',
        f'on Fridays at "{step}"',
    )
    words = "wait", "unserved", "service level", "visits", "abandonment", "satisfied visits"
    parts = "hour", "segment", "need", "weekday"
    endings = [ending for limit in limits for ending in (limit, *(f"{limit} by {by}" for by in parts))]
    answers, _tables = ask(run, list(product(words, endings)))
    violations = []
    for word, limit, by in product(words, limits, parts):
        split, alone = answers[word, f"{limit} by {by}", "Today"], answers[word, limit, "Today"]
        total = split.total
        if (word, by) == ("visits", "weekday") and step not in limit:
            total = total | {"value": total["value"] * 7 / 5}  # the app's weekend counts, as labelled
        found = (
            *laws.check_possible(split),
            *laws.check_parts(word, by, split, split.total),
            *laws.check_word(word, total, alone.total),
        )
        violations += [f"{word} {limit} by {by}: {figures}" for figures in found]
    assert violations == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "changes"),
    [("saturday", {"days": 8}), ("weeks", {"start_date": "2027-02-22", "days": 21}), ("branches", {})],
)
@pytest.mark.filterwarnings("ignore:.*the map gives no arrivals")
def test_the_parts_of_a_count_make_its_total(name, changes):
    document, _alike = SCENARIOS[name](random.Random(0))
    options = {"Today": {}, **document.get("options", {})}
    run = simulate(document | changes, scenario=name, replications=2, options=options)
    words = ("staff hours",) if name == "branches" else ("staff hours", "successes")
    parts = ("weekday", "branch") if name == "branches" else ("weekday",)
    answers, _tables = ask(run, [(word, f"by {by}") for word, by in product(words, parts)])
    for word, by, option in product(words, parts, options):
        answer = answers[word, f"by {by}", option]
        assert list(laws.check_parts(word, by, answer, answer.total)) == []
    if name == "saturday":  # eight days have two Mondays and one Friday, so they stand for no year
        hours = answers["staff hours", "by weekday", "Today"].parts
        assert hours["mon"]["period"] == "in 8 days"
        assert hours["mon"]["value"] == pytest.approx(2 * hours["fri"]["value"], rel=0.2)


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:.*the map gives no arrivals")
def test_the_daily_profit_is_the_mean_of_six_weekdays():
    document, _alike = SCENARIOS["saturday"](random.Random(0))
    options = {"Today": {}, **document["options"]}
    run = simulate(document, scenario="saturday", days=10, replications=2, options=options)
    answers, _tables = ask(run, [("profit", "by weekday")])
    answer = answers["profit", "by weekday", "Saturday"]
    days = [part["value"] for part in answer.parts.values()]
    assert len(days) == 6
    assert sum(days) == pytest.approx(6 * answer.total["value"])


@pytest.mark.slow
def test_twelve_months_make_the_year():
    document, _alike = SCENARIOS["returns"](random.Random(0))
    run = simulate(document, scenario="year", start_date="2027-01-01", days=261, replications=2)
    answers, _tables = ask(run, [("staff hours", "by month"), ("successes", "by month")])
    assert len(answers) == 2
    for answer in answers.values():
        months = [part["value"] for part in answer.parts.values()]
        assert len(months) == 12
        assert sum(months) == pytest.approx(answer.total["value"])


@pytest.mark.slow
def test_main_figures_obey_the_laws_where_customers_return():
    document, _alike = SCENARIOS["returns"](random.Random(0))
    run = simulate(document, scenario="returns", days=5, replications=2, options={"Today": {}})
    questions = [
        (word, ending)
        for word, ending in list_questions("twin a")
        if word in ("visits", "cases") or "served" in word
        if ending in ("", "by segment", "by need", "by step")
    ]
    answers, _tables = ask(run, questions)
    assert len(answers) > 8
    checks = check_answers(answers, get_scorecard(run).months)
    assert [(law, question, figures) for law, question, found in checks for figures in found] == []


@pytest.mark.slow
def test_groups_that_really_differ_are_not_flat():
    document, _alike = SCENARIOS["app"](random.Random(0))
    document |= {"scenario": "app", "days": 10, "options": {"Today": {}}}
    answers, _tables = ask(simulate(document, seed=0), [("visits", "by need")])
    found = [text for *_, (text,) in check_flatness("app", document, answers, {"need": ".*"})]
    assert found == ["errand a is below transfer", "errand b is below transfer"]
