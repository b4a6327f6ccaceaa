"""The delays that a case meets if nothing goes wrong, which a customer is spared if it ends early."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product
from typing import NamedTuple

import numpy as np

from journeysim.branch.cases.delays import compile_delays
from journeysim.branch.model.plan import BranchPlan, compile_map
from journeysim.branch.model.routing import FollowUp
from journeysim.branch.sampling.durations import look_up_minutes
from journeysim.journey.calendar.public_holidays import compute_days_per_workday
from journeysim.journey.expected.planned_flows import count_planned_steps
from journeysim.journey.expected.routes import iter_rule_shares
from journeysim.journey.schema.model import Journey
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import MINUTES_PER_DAY, FloatArray, IntArray

_QUANTILES = (np.arange(16) + 0.5) / 16


class UsualDelay(NamedTuple):
    """One delay on the planned route of a segment and need."""

    segment: int
    need: int
    follow_up: int
    per_case: float  # how often a case meets it
    days: float  # its mean length
    ratios: FloatArray  # equally likely multiples of the acceptable wait, or 0 if it has none


def list_usual_delays(journey: Journey, plan: BranchPlan) -> tuple[UsualDelay, ...]:
    """Return the planned delays of a map, given the plan of any of its days."""
    return _list_delays(journey) if plan.follow_ups else ()


@cache_by_identity(maxsize=64)
def _list_delays(journey: Journey) -> tuple[UsualDelay, ...]:
    plan = compile_map(journey)
    kinds = product(range(len(plan.segments)), range(len(plan.needs)))
    return tuple(delay for kind in kinds for delay in _iter_delays(journey, plan, *kind))


def _iter_delays(journey: Journey, plan: BranchPlan, segment: int, need: int) -> Iterator[UsualDelay]:
    names = plan.segments[segment], plan.needs[need]
    steps = count_planned_steps(journey, *names)[plan.start[need]]
    tables, kind = compile_delays(plan), segment * len(plan.needs) + need

    def look_up(table: IntArray, follow_up: int) -> FloatArray:
        return look_up_minutes(tables.durations, np.full(_QUANTILES.size, table[follow_up, kind]), _QUANTILES)

    def count_cases(wait: FollowUp) -> float:
        route = wait.rule, plan.touchpoints[wait.touchpoint]
        shares = iter_rule_shares(journey.touchpoints[wait.origin], *names, failed_before=False)
        share = sum(each.share for each in shares if (each.position, each.target) == route)
        return float(share * steps[plan.touchpoint_numbers[wait.origin]])

    for number, wait in enumerate(plan.follow_ups):
        if wait.key != "next" or wait.is_immediate or not (per_case := count_cases(wait)):
            continue
        minutes = look_up(tables.delay, number)
        if wait.in_working_days:
            minutes *= compute_days_per_workday(journey.country)
        ratios = np.zeros(1)
        if wait.acceptable:
            ratios = np.divide.outer(minutes, np.maximum(look_up(tables.acceptable, number), 1.0)).ravel()
        yield UsualDelay(segment, need, number, per_case, float(minutes.mean()) / MINUTES_PER_DAY, ratios)
