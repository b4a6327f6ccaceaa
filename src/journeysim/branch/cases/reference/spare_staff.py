"""The staff who are free to work on files: those on duty whom no customer needs."""

from __future__ import annotations

import numpy as np

from journeysim.branch.cases.timing import list_file_groups
from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import OpenDay, ServerSchedule
from journeysim.branch.sampling.absence import draw_outside_rosters
from journeysim.branch.sampling.draws import Draws
from journeysim.journey.schema.model import Journey


def list_spare_staff(
    journey: Journey, day: OpenDay, until: int, draws: Draws, steps: StepArrays
) -> list[tuple[int, int, int]]:
    """Return each change in the number of staff who are free for files, as (tick, group, count), in order.

    The changes run from opening to ``until``. Everybody stops at closing and during an unpaid pause, except
    for the groups that follow their own shifts.
    """
    duty = list_duty_changes(journey, day, until, draws)
    later = [(tick, group, count) for tick, counts in duty for group, count in counts.items()]
    return sorted(_list_while_open(draws, steps) + later)


def list_duty_changes(
    journey: Journey, day: OpenDay, until: int, draws: Draws
) -> list[tuple[int, dict[int, int]]]:
    """Return the ticks at which the paid staff for files change, in order, with their numbers by group.

    Before closing there are no numbers, because they depend on the customers.
    """
    hours, groups = draws.plan.day, list_file_groups(draws.plan)
    duty: dict[int, dict[int, int]] = {t: {} for group in groups for t in hours.paid_rosters[group].ticks}
    duty[hours.closes] = dict.fromkeys(groups, 0)
    for roster in draw_outside_rosters(journey, hours.outside_rosters, day, draws.streams):
        for tick, count in roster.changes:
            if hours.closes <= tick < until:
                duty.setdefault(tick, {})[roster.group] = count
    return sorted(duty.items())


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
