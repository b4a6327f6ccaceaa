"""Tests of the options in the scenario that ``new`` writes."""

from __future__ import annotations

from datetime import date

import pytest

from journeysim.cli.starter_map import StarterBranch, render_map, render_what_if
from journeysim.journey.calendar.days import parse_spans
from journeysim.language import use_language
from journeysim.scenario.loading.scenario_loader import parse_scenario


def count_on_duty(journey, minute):
    roster = journey.roster_on(next(iter(journey.staff)), date(2027, 1, 12))
    return next((count for start, count in reversed(roster) if start <= minute), 0)


@pytest.mark.parametrize(("language", "people"), [("en", 2), ("zh", 3)])
@pytest.mark.parametrize(
    "hours",
    ["09:00-17:00", "08:15-14:30", "09:00-12:00, 13:00-17:00", "06:00-22:00", "00:00-24:00", "22:00-06:00"],
)
def test_all_day_never_has_fewer_on_duty_than_the_short_shift(hours, language, people, tmp_path):
    week = {"mon, tue, thu": parse_spans(hours), "sat": parse_spans("09:00-12:00")}
    branch = StarterBranch(week, "  per_hour: 10", people, 10)
    with use_language(language):
        (tmp_path / "branch.yaml").write_text(render_map("B", branch, None), encoding="utf-8")
        scenario = parse_scenario(render_what_if(branch, ""), "s", tmp_path)
    assert not scenario.warnings
    _today, short, all_day = (option.journey for option in scenario.options)
    extra = {count_on_duty(all_day, at) - count_on_duty(short, at) for at in range(0, 1800, 5)}
    assert extra == {0, 1}
