"""A breakdown can be read without a calculator, and names no part that comes first only by chance."""

import re
from functools import cache

import pytest

import journeysim
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import Row
from journeysim.answer.short.answer import build_short_answer, rank_rows
from journeysim.answer.tables.breakdowns import format_outcome_name
from journeysim.metric_table import FIGURES
from journeysim.report.html.chain import build_chain
from journeysim.scenario.scenario_loader import parse_scenario
from journeysim.search.first_ideas import _suggest_for_waits

BRANCH = """
scenario: Counter
replications: 3
journey:
  journey: Counter
  hours: {mon-fri: 09:00-17:00}
  arrivals: 22 per hour
  patience: 5-20 min
  staff: {tellers: 2}
  touchpoints:
    counter: {served_by: tellers, service_time: 5 min}
"""
LUNCH = BRANCH.replace("22 per hour", "{per_hour: {09:00: 15, 12:00: 30, 14:00: 15}}")
SHARES = dict(zip("abcdefghi", (1, 2, 3, 6, 8, 12, 16, 22, 30), strict=True))
NEEDS = (
    BRANCH
    + "".join(f"    {name}: {{service_time: 1 min, next: counter}}\n" for name in SHARES)
    + "  needs:\n"
    + "".join(f"    {name}: {{share: {share}%, start: {name}}}\n" for name, share in SHARES.items())
    + "days: 10\noptions: {Today: {}, Saturday: {hours.sat: 09:00-12:00, arrivals.day_factor.sat: 0.5}}"
)
TOWN = (
    BRANCH.replace("22 per", "2 per")
    + """
market:
  months: 2
  warm_up_months: 1
  branches:
    North: {customers: 300}
    South:
      customers: 300
      journey:
        journey: Two days a week
        hours: {mon-tue: 09:00-17:00}
        arrivals: 2 per hour
        touchpoints: {counter: {service_time: 5 min}}
"""
)


@cache
def simulate(text):
    return journeysim.run(parse_scenario(text), jobs=1, progress=False)


def ask(text, question):
    return build_short_answer(simulate(text).ask(question))


@pytest.mark.slow
@pytest.mark.parametrize("question", ["visits by need", "cases by path"])
def test_largest_parts_and_the_rest_make_the_total(question):
    full = ask(NEEDS, question)
    short = full.drop_rows(1)
    *parts, rest, total = (row for row in short.rows if row.is_asked)
    assert [row.key.name[0] for row in parts[:6]] == [*"ihgfed"]
    assert rest.label == f"the other {len(SHARES) - len(parts)} together"
    for option, cell in total.cells.items():
        assert sum(row.cells[option].value for row in (*parts, rest)) == pytest.approx(cell.value)
        assert sum(row.shares[option] for row in (*parts, rest)) == pytest.approx(1)
    assert re.fullmatch(r"\d+ \((29|30|31)%\)", short.tabulate(()).rows[0][2])
    assert sum(row.is_asked for row in full.rows) == len(SHARES) + 1
    assert "%" not in str(parts[0].to_document())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "question", "notes", "has_shares"),
    [
        (NEEDS, "visits by weekday", 1, False),
        (NEEDS, "visits by hour", 0, True),
        (NEEDS, "wait by need", 0, False),
        (TOWN, "visits by branch", 1, True),
    ],
    ids=["weekdays", "hours", "means", "branches"],
)
def test_one_note_explains_parts_with_their_own_open_days(text, question, notes, has_shares):
    answer = ask(text, question)
    assert sum("its own open days" in note for note in answer.notes) == notes
    assert sum(row.shares.get("Today", 0) for row in answer.rows) == pytest.approx(float(has_shares))


@pytest.mark.slow
@pytest.mark.parametrize("question", ["cases by outcome", "cases for served", "cases for other"])
def test_case_without_a_named_outcome_is_served(question):
    row = ask(NEEDS, question).rows[0]
    assert (row.label, row.key.name) == ('cases a day for "served"', "other")
    assert format_outcome_name("other") == "served"


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [BRANCH, BRANCH.replace("replications: 3", "replications: 1"), LUNCH],
    ids=["constant demand", "one replication", "two equal lunch hours"],
)
def test_only_a_real_peak_is_named(text):
    run = simulate(text)
    sentences = [
        " ".join(build_short_answer(run).verdict),
        *(ask(text, f"{figure} by hour").title for figure in ("wait", "visits", "satisfaction")),
        build_chain(rank_rows(run).card)[0].sentence,
        next(_suggest_for_waits(run, run.scenario.baseline_option.journey)).reason,
    ]
    for sentence in sentences:
        first_hour = re.findall(r"(\d\d):\d\d", sentence)[:1]
        assert first_hour in ([["12"], ["13"]] if text == LUNCH else [[]]), sentence


@pytest.mark.parametrize(
    ("before", "after", "is_changed"), [(29_880, 29_920, False), (29_880, 29_990, True), (4.1, 4.4, True)]
)
def test_money_changes_only_if_the_amounts_shown_differ(before, after, is_changed):
    key, levels = MetricKey("all", "", "value_lost"), {"Today": before, "Two": after}
    assert Row(key, FIGURES[key.metric], levels, before, frozenset(["Two"])).is_changed("Two") == is_changed
