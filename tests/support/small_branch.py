"""Minimal branch maps, for tests that need a quick run."""

from __future__ import annotations

from textwrap import indent

SMALL_MAP = """\
journey: Small branch
hours: {open: 09:00, close: 10:00}
segments: {regular: {share: 1}}
needs: {cash: {share: 1, start: counter}}
arrivals: {per_hour: 40}
staff: {tellers: {count: 3, serves: [line]}}
queues: {line: {}}
touchpoints:
  counter: {stage: Transact, queue: line, service_time: {gamma: {mean: 4 min, cv: 0.7}}}
"""


def small_scenario(rest: str, small_map: str = SMALL_MAP) -> str:
    """Return a scenario with the map inline, followed by the text ``rest``."""
    return f"scenario: Small\njourney:\n{indent(small_map, '  ')}{rest}"


ADVICE_MAP = """\
journey: Advice by appointment
hours: {mon-fri: 09:00-17:00, sat: 09:00-11:00}
segments: {regular: {share: 1, margin_per_year: 900}}
needs: {cash: {share: 1, start: counter}, talk: {share: 0, start: desk}}
arrivals: {per_hour: 5, appointments: {every: 1 h, taken: 0.75, need: talk}}
staff:
  tellers: {count: 1, serves: [line], cost_per_hour: 20}
  advisers: {count: {mon-fri: 4, sat: 0}, serves: [desk line], cost_per_hour: 50}
queues: {line: {}, desk line: {}}
touchpoints:
  counter: {stage: Transact, queue: line, service_time: {constant: 2 min}}
  desk: {stage: Transact, queue: desk line, service_time: {constant: 50 min}}
"""
"""A map with 24 of 32 appointment slots booked and 40 walk-in customers on each weekday."""

ADVISERS = """\
replications: 4
options:
  Today: {}
  Two fewer: {set: {staff.advisers.count: {mon-fri: 2, sat: 0}}}
  One fewer: {set: {staff.advisers.count: {mon-fri: 3, sat: 0}}}
  One more: {set: {staff.advisers.count: {mon-fri: 5, sat: 0}}}
"""
