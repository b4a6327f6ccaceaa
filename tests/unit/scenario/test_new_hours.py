"""What a scenario says of options that open at times for which the map has no number of customers."""

from __future__ import annotations

from typing import Any

import pytest
from tests.support.small_branch import ADVICE_MAP, small_scenario

from journeysim.scenario.scenario_loader import parse_scenario

RATES = "{09:00: 10, 11:00: 18, 14:00: 12}"


def doubts(
    option: str, per_hour: str = RATES, hours: str = "{mon-fri: 09:00-17:00}"
) -> list[tuple[str, str]]:
    """Problems with an option's hours, and what the hint says to write."""
    branch = ADVICE_MAP.replace(
        "per_hour: 5, appointments: {every: 1 h, taken: 0.75, need: talk}", "per_hour: @"
    )
    branch = branch.replace("{mon-fri: 09:00-17:00, sat: 09:00-11:00}", hours).replace("@", per_hour)
    scenario = parse_scenario(small_scenario(f"options: {{Today: {{}}, New: {{set: {option}}}}}\n", branch))
    found = [doubt for doubt in scenario.warnings if doubt.path == "options.New"]
    return [(doubt.problem, doubt.hint.removeprefix("say how many come, such as ")) for doubt in found]


@pytest.mark.parametrize(
    ("hours", "per_hour", "problem", "customers"),
    [
        ("08:00-17:00", RATES, "from 08:00 to 09:00: it takes nobody", "arrivals.per_hour.08:00: 5"),
        ("09:00-18:00", RATES, "from 17:00 to 18:00: it takes 12 an hour", "arrivals.per_hour.17:00: 5"),
        (
            "08:00-17:00",
            "40",
            "from 08:00 to 09:00: it takes 40 an hour",
            "arrivals.per_hour: {08:00: 5, 09:00: 40}",
        ),
        (
            "09:00-18:00",
            "40",
            "from 17:00 to 18:00: it takes 40 an hour",
            "arrivals.per_hour: {09:00: 40, 17:00: 5}",
        ),
        (
            "09:00-18:00",
            f"{{mon-fri: {RATES}}}",
            "from 17:00 to 18:00: it takes 12 an hour",
            "arrivals.per_hour.mon-fri.17:00: 5",
        ),
    ],
)
def test_a_guess_is_told_with_how_to_say_it(hours: str, per_hour: str, problem: str, customers: str):
    option = f"hours.mon-fri: {hours}"
    assert doubts(f"{{{option}}}", per_hour) == [(f"the map does not say how many come {problem}", customers)]
    assert not doubts(f"{{{option}, {customers}}}", per_hour), "what the hint says helps"


def test_a_break_that_is_no_longer_closed_is_like_the_hours_before():
    with_break = "{mon-fri: '09:00-12:00, 13:00-17:00'}"
    ((problem, _),) = doubts("{hours.mon-fri: 09:00-17:00}", hours=with_break)
    assert problem.endswith("from 12:00 to 13:00: it takes 18 an hour")
    rates = "{09:00: 10, 11:00: 18, 12:00: 25, 14:00: 12}"
    assert not doubts("{hours.mon-fri: 09:00-17:00}", rates, with_break)


def test_a_new_day_is_like_others_unless_the_map_says_otherwise():
    ((problem, customers),) = doubts("{hours.sat: 09:00-13:00}")
    assert problem == "the map does not say how many come on sat: it takes as many as on other days"
    assert not doubts(f"{{hours.sat: 09:00-13:00, {customers}}}")
    assert not doubts("{hours.sat: 09:00-13:00}", f"{{mon-fri: {RATES}, sat: 8}}")


@pytest.mark.parametrize(
    "option", ["{hours.mon-fri: 10:00-16:00}", "{hours.fri: closed}", "{arrivals.scale: 2}"]
)
def test_nothing_is_guessed_where_no_hours_are_new(option: Any):
    assert not doubts(option)


def test_of_several_branches_the_one_is_named_whose_hours_are_new():
    market = "market: {branches: {Old town: {customers: 900}, Station: {customers: 900}}}\n"
    options = (
        "{One: {set: {branches.Old town.hours.sat: 09:00-12:00}}, Both: {set: {hours.sat: 09:00-12:00}}}"
    )
    scenario = parse_scenario(small_scenario(f"{market}options: {options}\nbaseline: One\n", ADVICE_MAP))
    assert not [doubt for doubt in scenario.warnings if doubt.path == "options.One"]
    (doubt,) = [doubt for doubt in scenario.warnings if "does not say how many come" in doubt.problem]
    assert doubt.problem.endswith("from 11:00 to 12:00: it takes 5 an hour")
    assert doubt.hint.endswith("such as branches.Station.arrivals.per_hour: {09:00: 5, 11:00: 5}")


def test_a_holiday_that_stays_closed_is_no_new_day_without_customers():
    with_holiday = "{mon-fri: 09:00-17:00, 2027-01-06: closed}"
    assert not doubts("{hours.mon-fri: 09:00-13:00}", "20", with_holiday)
    assert not doubts("{hours.wed: 09:00-13:00}", "20", with_holiday)
