"""Amounts and counts read as people write them."""

import re

import pytest
from matplotlib.text import Text
from tests.support.synthetic_runs import make_run

import journeysim
from journeysim.answer.estimates.comparison import NPV
from journeysim.answer.estimates.uncertainty import Spread
from journeysim.answer.short.money_rows import format_npv_range
from journeysim.answer.tables.details import build_comparison_table
from journeysim.cli.texts.answer import format_answer
from journeysim.language import use_language
from journeysim.report.figures.chain import draw_chain
from journeysim.report.figures.chain_content import build_chain_content


@pytest.mark.parametrize(
    ("language", "low", "high", "texts"),
    [
        ("en", -2.4e6, 3e3, ("−2.4M", "+3k")),
        ("en", -2.4e6, 3e5, ("−2.4M", "+0.3M")),
        ("en", -2.4e6, 30, ("−2.4M", "+30")),
        ("zh", -2.4e8, 3e4, ("−2.4亿", "+3万")),
    ],
)
def test_small_end_of_a_range_takes_a_smaller_unit(language, low, high, texts):
    with use_language(language):
        first, _to, last = format_npv_range(Spread(-1e6, low, high), scale=abs(low)).split()
    assert (first, last) == texts


def test_amounts_are_abbreviated_only_for_lack_of_room():
    changes = {"Fifth teller": {NPV: (30_000, 5_000)}, "Open window": {NPV: (-60_000, 5_000)}}
    run = make_run(
        "  Today: {}\n  Fifth teller: {set: {staff.tellers.count: 5}}\n  Open window: {}\n",
        changes,
        months=12,
    )
    assert not re.search(r"\d[kM]\b", format_answer(run, 100, in_full=True))
    assert not re.search(r"\d[kM]\b", format_answer(run, 66, in_full=True))  # which has more blocks instead
    assert re.search(r"\dk to \+\d+k", format_answer(run, 66))
    label, _level, difference, _other = build_comparison_table(run).rows[-1]
    assert (label, difference.split()[0]) == ("3-year NPV CNY", "+30,000")


@pytest.mark.slow
def test_chain_abbreviates_only_a_long_range():
    for gain, is_short in ((30_000, False), (3_000_000, True)):
        changes = {"More": {NPV: (gain, gain / 10), "wait_mean_min": (-2, 0.1), "customers_end": (80, 5)}}
        run = make_run("  Today: {}\n  More: {set: {staff.tellers.count: 5}}\n", changes, months=12)
        texts = [each.get_text() for each in draw_chain(build_chain_content(run, "More")).findobj(Text)]
        (text,) = [each for each in texts if " to +" in each]
        assert text.endswith("M") == is_short


def test_warning_names_one_employee_of_a_grid_in_the_singular():
    scenario = journeysim.what_if("four-tellers", grid={"staff.tellers.count": [1]})
    assert scenario.options[1].name == "1 tellers"  # programs select the option by this name
    assert any("(in option 1 teller)" in each.problem for each in scenario.warnings)
