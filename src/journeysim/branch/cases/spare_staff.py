"""The staff who are free to work on files: those on duty whom no customer needs."""

from __future__ import annotations

from bisect import bisect_right
from functools import lru_cache

import numpy as np

from journeysim import compiled
from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.sampling.absence import draw_outside_rosters
from journeysim.branch.sampling.draws import Draws
from journeysim.compiled import StructArray
from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey
from journeysim.units import BoolArray

StaffChange = tuple[int, int, int]
"""A tick after midnight, a staff group, and the number of its members who are free for files from then on."""


def list_spare_staff(
    journey: Journey, day: OpenDay, until: int, draws: Draws, steps: StepArrays
) -> list[StaffChange]:
    """Return each change in the number of staff who are free for files, in order.

    The changes run from opening to ``until``. Everybody stops at closing and during an unpaid pause, except
    for the groups that follow their own shifts.
    """
    plan, closes = draws.plan, draws.plan.day.closes
    groups, has_files, duty = _list_duty_changes(IdentityKey(plan, draws.capacity[0]))
    columns = steps.group, steps.started, steps.released, steps.ended
    changes = compiled.list_spare_staff(duty, has_files, (plan.day.opens, closes), columns, steps.effects)
    later = {(closes, group): 0 for group in groups}
    if plan.day.outside_rosters:
        for roster in draw_outside_rosters(journey, plan.day.outside_rosters, day, draws.streams):
            later |= {(tick, roster.group): count for tick, count in roster.changes if closes <= tick < until}
    return changes + sorted([(tick, group, count) for (tick, group), count in later.items()])


@lru_cache(maxsize=64)
def _list_duty_changes(key: IdentityKey) -> tuple[list[int], BoolArray, StructArray]:
    """Return the groups that work on files, their mask, and how many of their paid staff come or go when."""
    plan, capacity = key.objects
    queues = {queue for point in plan.touchpoint_plans if point.without_customer for queue in point.queues}
    groups, changes = sorted({group for queue in queues for group in plan.queue_plans[queue].groups}), []
    for group in groups:
        rosters, before = (capacity[group], plan.day.paid_rosters[group]), 0
        for tick in sorted({*rosters[0].ticks, *rosters[1].ticks}):
            present, paid = (each.counts[bisect_right(each.ticks, tick) - 1] for each in rosters)
            changes.append((tick, group, present * (paid > 0) - before))
            before = present * (paid > 0)
    has_files = np.array([group in groups for group in range(len(plan.groups))], np.bool_)
    return groups, has_files, np.array(changes, compiled.STAFF_CHANGE_DTYPE)
