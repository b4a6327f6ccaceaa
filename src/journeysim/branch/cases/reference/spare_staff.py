"""The staff who are free to work on files: those on duty whom no customer needs."""

from __future__ import annotations

import numpy as np

from journeysim.branch.cases.timing import list_file_groups
from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import OpenDay, ServerSchedule
from journeysim.branch.sampling.absence import draw_outside_rosters
from journeysim.branch.sampling.draws import Draws
from journeysim.journey import Journey


def list_spare_staff(
    journey: Journey, day: OpenDay, until: int, draws: Draws, steps: StepArrays
) -> list[tuple[int, int, int]]:
    """Return each change in the number of staff who are free for files, as (tick, group, count), in order.

    The changes run from opening to ``until``. Everybody stops at closing and during an unpaid pause, except
    for the groups that follow their own shifts.
    """
    plan, closes = draws.plan, draws.plan.day.closes
    counts = {(tick, group): count for tick, group, count in _list_while_open(draws, steps)}
    counts |= {(closes, group): 0 for _, group in counts}
    for roster in draw_outside_rosters(journey, plan.day.outside_rosters, day, draws.streams):
        counts |= {(tick, roster.group): count for tick, count in roster.changes if closes <= tick < until}
    return sorted((tick, group, count) for (tick, group), count in counts.items())


def _list_while_open(draws: Draws, steps: StepArrays) -> list[tuple[int, int, int]]:
    plan, changes = draws.plan, []
    for group in list_file_groups(plan):
        present, paid = draws.capacity[0][group], plan.day.paid_rosters[group]
        assert isinstance(present, ServerSchedule)
        _, starts, ends = steps.find_busy_spans(group)
        ticks = np.unique(np.concatenate([present.ticks, paid.ticks, starts, ends]))
        ticks = ticks[(ticks >= plan.day.opens) & (ticks < plan.day.closes)]
        on_duty, is_paid = (
            np.array(each.counts)[np.searchsorted(each.ticks, ticks, "right") - 1] for each in (present, paid)
        )
        busy = np.searchsorted(np.sort(starts), ticks, "right") - np.searchsorted(
            np.sort(ends), ticks, "right"
        )
        free = np.maximum(np.where(is_paid > 0, on_duty, 0) - busy, 0)
        differs = np.diff(free, prepend=-1) != 0
        changes += [
            (tick, group, n) for tick, n in zip(ticks[differs].tolist(), free[differs].tolist(), strict=True)
        ]
    return changes
