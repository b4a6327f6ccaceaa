"""A breakdown can be read without a calculator, and names no part that comes first only by chance."""

import re
from functools import cache

import pytest

import journeysim
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import Row
from journeysim.answer.metric_columns import format_scoped_name
from journeysim.answer.short.answer import build_short_answer, rank_rows
from journeysim.answer.short.part_shares import sharpen_total
from journeysim.answer.short.replies import Reply
from journeysim.answer.tables.breakdowns import format_outcome_name
from journeysim.catalogue.metric_table import FIGURES
from journeysim.language import use_language
from journeysim.report.html.chain import build_chain
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.names import find_place
from journeysim.search.first_ideas import _suggest_for_waits

pytestmark = pytest.mark.rough_npv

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


def ask(text, *questions):
    return build_short_answer(simulate(text).ask(*questions))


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
        (TOWN, "visits by branch", 0, True),
        (TOWN + "set: {margin_per_year: 300}", "value lost by reason", 0, False),
    ],
    ids=["weekdays", "hours", "means", "branches", "money"],
)
def test_one_note_explains_parts_with_their_own_open_days(text, question, notes, has_shares):
    answer = ask(text, question)
    assert sum("its own open days" in note for note in (*answer.footer, *answer.notes)) == notes
    # It is a footnote, unless an option changes the days, as "Saturday" does.
    assert any("its own open days" in note for note in answer.notes) == (question == "visits by weekday")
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


@pytest.mark.slow
@pytest.mark.parametrize("figure", ["wait", "visits"])
@pytest.mark.parametrize(
    ("arrivals", "has_peak"), [("{per_hour: {09:00: 6, 11:00: 30, 16:00: 6}}", True), ("30 per hour", False)]
)
def test_long_peak_differs_from_constant_heavy_demand(figure, arrivals, has_peak):
    title = ask(BRANCH.replace("22 per hour", arrivals), f"{figure} by hour").title
    assert ("no clear peak" not in title) == has_peak


@pytest.mark.slow
def test_note_warns_of_an_option_with_other_open_days_in_a_market():
    answer = ask(TOWN + "options: {Today: {}, Sat: {branches.North.hours.sat: 09:00-12:00}}", "visits")
    assert sum('open days, which "Sat" changes' in note for note in answer.notes) == 1


@pytest.mark.slow
def test_two_breakdowns_each_keep_their_largest_parts_and_their_total():
    text = NEEDS.partition("options")[0] + "options: {Today: {}, More: {staff.tellers.count: +1}}"
    rows = [row for row in ask(text, "visits by need", "visits by hour").rows if row.is_asked]
    assert [row.key.name for row in rows if row.key.scope == "need" and not row.spare] == [*"ihg"]
    labels = [row.label for row in ask(text, "cases by outcome", "cases by path").rows if row.is_asked]
    assert labels[2] == labels[-1] == "cases a day"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("question", "notes"), [("satisfaction by month at least 50%", 1), ("wait at most 5 min", 0)]
)
def test_note_warns_if_a_target_takes_another_figure(question, notes):
    assert sum("Without a target" in note for note in ask(TOWN, question).notes) == notes


@pytest.mark.parametrize("name", ["withdrawn", "unserved"])
def test_built_in_outcome_has_a_chinese_name_that_can_be_asked_for(name):
    with use_language("zh"):
        label = format_scoped_name("outcome", name)
    assert not label.isascii()
    assert find_place(label, parse_scenario(BRANCH)).name == name


def test_total_is_as_precise_as_its_largest_part():
    key = MetricKey("all", "", "visits_per_day")
    *parts, total = (Row(key, FIGURES[key.metric], {"Today": n}, n, frozenset()) for n in (7.6, 2.9, 10.5))
    assert sharpen_total(Reply((*parts,), total)).total.round_level(10.5) == 10.5
