"""Writing a market of several branches: ``nearest``, the read-back, and hints that work when followed."""

from __future__ import annotations

import re

import pytest
from tests.conftest import ROOT

import journeysim
from journeysim.answer.short.answer import rank_rows
from journeysim.cli.texts.read_back import read_back
from journeysim.errors import InputError
from journeysim.scenario.effects.closures import list_closures
from journeysim.scenario.loading.scenario_loader import parse_scenario

pytestmark = [pytest.mark.filterwarnings("ignore::journeysim.InputWarning"), pytest.mark.rough_npv]

MAP = """
journey:
  journey: Branch
  arrivals: 30 per day
  margin_per_year: 350
  staff: {tellers: {count: 1, cost_per_hour: 22}}
  touchpoints: {counter: {served_by: tellers, service_time: 6 min}}
"""


def load(option="", shared="", **entries):
    """Load the branches A to D, with further keys in their entries, shared changes and one option."""
    branches = ", ".join(f"{name}: {{customers: 600, {entries.get(name, '')}}}" for name in "ABCD")
    text = f"scenario: Bank{MAP}market: {{months: 1, branches: {{{branches}}}}}\nset: {{{shared}}}\n"
    return parse_scenario(f"{text}options:\n  Today: {{}}\n  Other: {{{option}}}\n", "bank", ROOT)


def close(names):
    return ", ".join(f"branches.{name}.arrivals.volume_factor: 0" for name in names)


def find_only_problem(*changes, **entries):
    with pytest.raises(InputError) as caught:
        load(*changes, **entries)
    [problem] = caught.value.problems
    return problem


def read_lines(scenario, section):
    return [line.text for line in read_back(scenario.baseline_option.journey, scenario, ())[section]]


@pytest.mark.parametrize(
    ("nearest", "closed", "receivers", "rings"),
    [
        ({}, "BD", "CA", 0),
        ({"B": "A"}, "B", "A", 0),
        ({"A": "C", "C": "B"}, "AC", "BB", 0),
        ({"A": "C"}, "AC", "DD", 0),
        ({"C": "A"}, "BC", "AA", 0),
        ({"A": "B", "B": "A"}, "AB", "CC", 2),
        ({"A": "B", "B": "A"}, "ABCD", "", 0),
    ],
    ids=["default", "chosen", "chain", "then the list", "the list first", "ring", "none open"],
)
def test_closed_branch_passes_customers_on_to_its_own_nearest(nearest, closed, receivers, rings):
    scenario = load(close(closed), **{name: f"nearest: {other}" for name, other in nearest.items()})
    today, other = scenario.options
    assert "".join(each.receiver.name for each in list_closures(other, today)) == receivers
    said = re.findall(r"the customers of (\w) go to (\w)", read_lines(scenario, "options")[-1])
    assert said == [*zip(closed, receivers, strict=False)]
    assert sum("only to closed branches" in each.problem for each in scenario.warnings) == rings


@pytest.mark.parametrize(
    "entries", [{"B": "nearest: E"}, {"B": "nearest: B"}, {"B": "nearest: A", "A": "count: 2"}]
)
def test_nearest_must_be_one_other_branch(entries):
    problem = find_only_problem(**entries)
    assert (problem.path, problem.problem) == (
        "market.branches.B.nearest",
        "nearest must name another of our branches",
    )
    suggested = re.search(r"(?:known:|did you mean) ([\w ]+)", problem.hint)[1]
    assert load(**entries | {"B": f"nearest: {suggested}"})


def test_check_says_how_each_branch_differs_from_the_first():
    shared = (
        "branches.B.arrivals: 50 per day, branches.B.staff.tellers.count: 2, branches.C.margin_per_year: 90"
    )
    assert read_lines(load(shared=shared, C="nearest: A"), "market")[1:] == [
        "A, D: 30 customers a day",
        "B: 50 customers a day; number of tellers: 1 → 2",
        "C: 30 customers a day; annual margin: 350 → 90; nearest to A",
        "differences are from A, which the lines below describe",
    ]


@pytest.mark.parametrize(
    ("guess", "meant"),
    [
        ("market.branches.B.staff.tellers.count: 3", "branches.B.staff.tellers.count: 3"),
        ("market.branches.B.staff.tellers.count: +2", "branches.B.staff.tellers.count: 3"),
        (
            "market.branches.B.touchpoints.counter.service_time: -50%",
            "branches.B.touchpoints.counter.service_time: -50%",
        ),
        ("market.branches.B.margin_per_year: 500", "branches.B.margin_per_year: 500"),
        ("branches.B: {staff: {tellers: {count: 3}}}", "branches.B.staff.tellers.count: 3"),
        ("branches: {B: {staff.tellers.count: 3}}", "branches.B.staff.tellers.count: 3"),
        ("branches.B: closed", close("B")),
        ("branches.B.closed: true", close("B")),
        ("branches: {B: closed}", close("B")),
        ("market.branches.B: closed", close("B")),
        ("remove: [branches.B]", close("B")),
        ("remove: [market.branches.B]", close("B")),
    ],
)
def test_hint_for_a_guess_in_an_option_works(guess, meant):
    followed = re.search(r"write (.+?)(?: in an option)?$", find_only_problem(guess).hint)[1]
    actual, wanted = (
        [each.document.data for each in load(text).options[1].branch_maps] for text in (followed, meant)
    )
    assert actual == wanted
    assert actual[1] != actual[0] == actual[2]


@pytest.mark.parametrize(
    ("guess", "meant"),
    [
        ("arrivals: 50 per day", "arrivals: 50 per day"),
        ("arrivals: {per_day: 50}", "arrivals.per_day: 50"),
        ("margin_per_year: 900", "margin_per_year: 900"),
        ("staff: {tellers: {count: 2}}", "staff.tellers.count: 2"),
        ("staff.tellers.count: 2", "staff.tellers.count: 2"),
        ("set: {staff.tellers.count: 2}", "staff.tellers.count: 2"),
        ("staff: {aides: {count: 1, serves: [counter]}}", "staff.aides: {count: 1, serves: [counter]}"),
        ("hours: {mon-sat: 09:00-12:00}", "hours: {mon-sat: 09:00-12:00}"),
    ],
)
def test_hint_for_a_key_of_the_map_in_a_branch_works(guess, meant):
    followed = re.search(r"top-level set, as (.+)", find_only_problem(B=guess).hint)[1]
    actual, wanted = (
        [each.document.data for each in load(shared=text).baseline_option.branch_maps]
        for text in (followed, f"branches.B.{meant}")
    )
    assert actual == wanted
    assert actual[1] != actual[0] == actual[2]


def test_arrivals_of_zero_move_nobody_and_the_hint_closes_the_branch():
    emptied = load("branches.B.arrivals: 0 per day")
    assert not list_closures(emptied.options[1], emptied.baseline_option)
    [line] = re.findall("to close a branch, write (.*?) instead", " ".join(map(str, emptied.warnings)))
    closed = load(line)
    assert [each.branch.name for each in list_closures(closed.options[1], closed.baseline_option)] == ["B"]


def run_briefly(option, shared=""):
    return journeysim.run(load(option, shared), replications=4, jobs=1, steps=False, progress=None)


@pytest.mark.slow
def test_price_rise_at_one_branch_is_described_as_that_branch_s():
    run = run_briefly("branches.B.margin_per_year: +10%")
    assert "B: all customers pay 10% more" in " ".join(str(run).split())
    assert "branches.B.segments.customers.sales_factor: 1.1" in run.to_json()


@pytest.mark.slow
def test_longer_wait_at_a_branch_is_stated_once():
    moved = "branches.A.staff.tellers.count: -1, branches.B.staff.tellers.count: +1"
    run = run_briefly(moved, "branches.A.staff.tellers.count: 2, branches.B.arrivals: 70 per day")
    waits = [row.key[:2] for row in rank_rows(run).worse_off if row.key.metric == "wait_mean_min"]
    assert waits == [("branch", "A")]
