"""Shifts are inferred from half-hourly staffing levels."""

# ruff: noqa: E501 (one test case per line is easier to read)

from __future__ import annotations

from datetime import date

import numpy as np
import pytest

from journeysim.calibration.estimation.presence import Presence
from journeysim.calibration.maps.merge_edits import merge_map
from journeysim.calibration.maps.usual_rosters import build_typical_rosters, infer_shifts

NINE_TO_FIVE = 16


def infer_shift_tuples(counts: list[int]) -> list[tuple[int, tuple[int, int], int, tuple[int, int]]]:
    return [
        (shift.people, shift.span, shift.break_length, shift.break_window)
        for shift in infer_shifts(np.array(counts))
    ]


@pytest.mark.parametrize(
    ("counts", "shifts"),
    [
        # Four employees take staggered 30-minute lunch breaks.
        ([4] * 6 + [3] * 4 + [4] * 6, [(4, (0, 16), 1, (6, 10))]),
        # Rounding hides one of three staggered lunch breaks.
        ([3] * 6 + [2] * 2 + [3] * 8, [(3, (0, 16), 1, (6, 9))]),
        ([3] * 4 + [1] * 4 + [3] * 8, [(3, (0, 16), 3, (4, 10))]),
        # An extra employee works at midday.
        ([1] * 4 + [2] * 6 + [1] * 6, [(1, (0, 16), 0, (0, 0)), (1, (4, 10), 0, (0, 0))]),
        # Two employees work in the morning and in the evening; the gap is too long for a break.
        ([3] * 5 + [1] * 7 + [3] * 4, [(2, (0, 5), 0, (0, 0)), (1, (0, 16), 0, (0, 0)), (2, (12, 16), 0, (0, 0))]),
        # A 24-hour day is split into three shifts.
        ([1] * 48, [(1, (0, 16), 0, (0, 0)), (1, (16, 32), 0, (0, 0)), (1, (32, 48), 0, (0, 0))]),
    ],
)  # fmt: skip
def test_staffing_levels_become_the_fewest_feasible_shifts(counts, shifts):
    assert infer_shift_tuples(counts) == shifts


def test_shortfall_on_individual_dates_becomes_absence():
    dates = tuple(date(2027, 3, day) for day in range(1, 20) if day % 7 not in (6, 0))
    people = np.full((1, len(dates), 96), 4.0)
    people[0, 3:6] = 3
    presence = Presence(("Cash",), dates, 9 * 3600, people)
    rosters = build_typical_rosters(presence, {"Cash": ["line"]}, dict.fromkeys(range(5), (540, 1020)))
    assert rosters["Cash"] == {
        "shifts": "\n  full day: {people: 4, on: mon-fri}",
        "absent": "\n  2027-03-04..2027-03-08: 1",
    }


WRITTEN = """\
journey: Branch
staff:
  Cash:
    {roster}
    serves: [Cash line]
recorded:
  staff:
    Cash:
      count: {{file: roster.csv}}
      {usual}
"""
OLD = WRITTEN.format(roster="count: {09:00: 4, 12:00: 3}", usual="usual: {09:00: 4, 12:00: 3}")
SHIFTS = "shifts:\n{0}  full day: {{people: 4, on: mon-fri, break: 30 min, between: 12:00-14:00}}"
NEW = WRITTEN.format(roster=SHIFTS.format("    "), usual=SHIFTS.format("      "))


def test_edited_roster_in_another_form_is_not_double_counted():
    assert merge_map(OLD, OLD, NEW).text == NEW
    again = merge_map(OLD, OLD.replace("count: {09:00: 4, 12:00: 3}", "count: 5"), NEW)
    assert again.text == NEW.replace(SHIFTS.format("    "), "count: 5")
    assert again.kept == ["staff.Cash.count"]
    own = "early: {people: 2, on: mon-fri, hours: 09:00-13:00}"
    typed = NEW.replace("full day: {people: 4, on: mon-fri, break: 30 min, between: 12:00-14:00}", own, 1)
    other = NEW.replace("full day", "long day")
    assert merge_map(NEW, typed, other).text == typed.replace("full day", "long day")
