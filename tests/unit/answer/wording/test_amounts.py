"""Amounts and counts read as people write them."""

import pytest

import journeysim
from journeysim.answer.estimates.uncertainty import Spread
from journeysim.answer.wording.figures import format_rounded_npv
from journeysim.language import use_language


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
        npv = format_rounded_npv(Spread(-1e6, low, high), "EUR")
    assert (npv.low, npv.high) == texts


def test_warning_names_one_employee_of_a_grid_in_the_singular():
    scenario = journeysim.what_if("four-tellers", grid={"staff.tellers.count": [1]})
    assert scenario.options[1].name == "1 tellers"  # programs select the option by this name
    assert any("(in option 1 teller)" in each.problem for each in scenario.warnings)
