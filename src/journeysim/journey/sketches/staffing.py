"""Guessed arrivals and staff numbers, with which customers queue only where the sketch says so."""

from __future__ import annotations

from typing import NamedTuple

from journeysim.journey.sketches.plan import Plan, get_minutes
from journeysim.journey.sketches.waits import count_passages
from journeysim.tables.sketches.model import list_reachable

_RATES_PER_HOUR, _USUAL_PER_HOUR = range(4, 31), 15
_USUAL_LOAD, _MAX_LOAD = 2, 100
"""The number of employees whom the arrivals keep busy in the busiest group, if possible and at most."""
_CALM_WAIT_MIN, _CALM_PEAK_WAIT_MIN, _FILE_WAIT_MIN = 0.25, 1.5, 30
"""A customer's total wait in a single visit and on a longer journey's busiest days, and a file's wait."""
_PEAK_FACTOR = 2
"""How much busier a step can be after a delay, because those due at night or at weekends come together."""
_VARIABILITY = 0.625
"""Allen and Cunneen's correction of Erlang C, (1 + cv²) / 2, for a map's default cv of 0.5."""


class _Workload(NamedTuple):
    """What one customer means for a staff group."""

    work_min: float
    wait_min: float  # the total wait to aim for
    has_queue: bool  # whether the sketch shows that wait


def guess_staffing(plan: Plan) -> tuple[float, dict[str, int]]:
    """Return the arrivals per hour and the size of each staff group."""
    loads = _measure_workloads(plan)
    busiest_h = max([1, *(each.work_min for each in loads.values())]) / 60

    def measure_misfit(per_hour: float) -> tuple[float, float]:
        queues = (each for each in loads.values() if each.has_queue)
        shortfall = sum(1 - _size_group(each, per_hour)[1] / each.wait_min for each in queues)
        return round(shortfall, 1), abs(per_hour - min(_USUAL_LOAD / busiest_h, _USUAL_PER_HOUR))

    per_hour = min(min(_RATES_PER_HOUR, key=measure_misfit), float(f"{_MAX_LOAD / busiest_h:.1g}"))
    return per_hour, {
        group: _size_group(each, per_hour)[0] + _count_reserve(plan, group) for group, each in loads.items()
    }


def _count_reserve(plan: Plan, group: str) -> int:
    """Return the extra employees with whom a group keeps pace with one colleague in the back office.

    A day's delayed files fall due together, so their customers come as fast as the files are finished.
    """
    delayed = (link.to for step in plan.sketch.steps for link in step.links if link.delay and link.to)
    loads = (
        sum(
            get_minutes(step) / max(get_minutes(file), 1)
            for step in list_reachable(link.to for link in file.links if link.to and not link.delay)
            if group in plan.staff[step] and not (step.is_back_office or step.queue_min)
        )
        for file in list_reachable(delayed)
        if file.is_back_office and plan.staff[file] not in ((), (group,))
    )
    return min(round(max(loads, default=0)), _MAX_LOAD)


def _measure_workloads(plan: Plan) -> dict[str, _Workload]:
    steps, loads = plan.sketch.steps, {}
    passages = dict(zip(steps, count_passages(steps, steps[0]), strict=True))
    returns = (link for step in steps for link in step.links if link.delay and not link.delay.in_working_days)
    peaks = dict.fromkeys(list_reachable(link.to for link in returns if link.to), _PEAK_FACTOR)
    calm_min = _CALM_PEAK_WAIT_MIN if peaks else _CALM_WAIT_MIN
    for group in plan.groups:
        own = {
            step: count / len(plan.staff[step])
            for step, count in passages.items()
            if group in plan.staff[step]
        }
        work_min = sum(count * get_minutes(step) * peaks.get(step, 1) for step, count in own.items())
        shown_min = sum(count * step.queue_min for step, count in own.items())
        # A step that few customers reach must be calm for them too.
        share = min(sum(own.values()), 1 / len(plan.groups))
        aim_min = _FILE_WAIT_MIN if all(step.is_back_office for step in own) else calm_min * share
        loads[group] = _Workload(work_min, shown_min or aim_min, shown_min > 0)
    return loads


def _size_group(workload: _Workload, per_hour: float) -> tuple[int, float]:
    """Return the fewest employees who keep to a group's wait by Erlang C, and the wait that they achieve."""
    load, count, blocked = per_hour * workload.work_min / 60, 0, 1.0
    while True:
        count += 1
        blocked = load * blocked / (count + load * blocked)
        if count > load:
            delayed = blocked / (1 - load / count * (1 - blocked))
            if (wait_min := _VARIABILITY * delayed * workload.work_min / (count - load)) <= workload.wait_min:
                return count, wait_min
