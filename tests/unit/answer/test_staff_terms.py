"""Whoever is served no worse may work on worse terms: an answer names them, too."""

from __future__ import annotations

import pytest
from tests.support.synthetic_runs import MAP

from journeysim.answer.caveats import describe_worse_staff_terms
from journeysim.scenario.scenario_loader import parse_scenario

SHIFTS = "shifts: {full day: {people: 3, on: every day, break: 1 h, between: 12:00-14:00}}"
NO_BREAK = "remove: [staff.tellers.shifts.full day.break, staff.tellers.shifts.full day.between]"
UNKNOWN = "; nothing here says who would leave"


@pytest.mark.parametrize(
    ("option", "lines"),
    [
        ("set: {staff.tellers.cost_per_hour: -10%}", (f"tellers: staff who earn 10% less{UNKNOWN}",)),
        ("set: {staff.tellers.cost_per_hour: +10%}", ()),
        ("set: {staff.tellers.more: -1}", (f"the tellers lose 49 paid hours a week{UNKNOWN}",)),
        ("set: {staff.tellers.more: 1}", ()),
        ("set: {staff.tellers.absent: {every day: 1}}", ()),
        (NO_BREAK, ("tellers: staff who work 8 hours without a break",)),
        (
            "set: {staff.tellers.shifts.full day.break: 15 min}",
            ("tellers: staff who have 15 min of break in 8 hours, not 60",),
        ),
        ("set: {staff.tellers.shifts.full day.break: 30 min}", ()),
    ],
)
def test_staff_who_earn_or_rest_less_are_worse_off(option, lines):
    text = f"{MAP.replace('count: 3', SHIFTS)}options:\n  Today: {{}}\n  Other: {{{option}}}\n"
    assert describe_worse_staff_terms(*parse_scenario(text, "lunch.yaml").options) == lines
