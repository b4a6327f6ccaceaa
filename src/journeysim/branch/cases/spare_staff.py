"""The staff who are free to work on files: those on duty whom no customer needs."""

from __future__ import annotations

import numpy as np

from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import ServerSchedule
from journeysim.branch.sampling.draws import Draws


def list_spare_staff(draws: Draws, steps: StepArrays) -> list[tuple[int, int, int]]:
    """Return each change in the number of staff who are free for files, as (tick, group, count), in order.

    Nobody works on files before opening, after closing or during an unpaid pause.
    """
    plan, changes = draws.plan, []
    file_queues = [
        queue for point in plan.touchpoint_plans if point.without_customer for queue in point.queues
    ]
    for group in sorted({group for queue in file_queues for group in plan.queue_plans[queue].groups}):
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
    return sorted(changes)
