"""Queues of files, on which staff work whenever they are on duty and no customer needs them.

A customer interrupts the work on a file, and so does closing time. The work is later resumed where it
stopped. Files therefore never delay a customer, and the engine need not know of them.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from collections import defaultdict
from dataclasses import dataclass, field
from math import ceil

from journeysim.branch.cases.day_report import CaseDay
from journeysim.branch.cases.reference.waits import FileQueue, Task
from journeysim.branch.model.plan import BranchPlan
from journeysim.utils.units import TICKS_PER_MINUTE


@dataclass
class Backlog:
    """The files that wait or are being worked on."""

    queues: defaultdict[FileQueue, list[Task]] = field(default_factory=lambda: defaultdict(list))
    active: defaultdict[int, list[Task]] = field(default_factory=lambda: defaultdict(list))  # by staff group

    def __bool__(self) -> bool:
        return any(self.active.values()) or any(self.queues.values())

    def add(self, task: Task) -> None:
        """Put a file into its queue. An interrupted file regains its place."""
        insort(self.queues[task.queue], task, key=_get_position)

    def remove(self, task: Task) -> None:
        """Take away the file of a case that has ended."""
        for tasks in self.active.values():
            if task in tasks:
                tasks.remove(task)
                return
        queue = self.queues[task.queue]
        del queue[bisect_left(queue, task.position, key=_get_position)]

    def assign(self, plan: BranchPlan, free: dict[int, int], now: int) -> list[Task]:
        """Give each group as many files as it has free staff, and return those that are newly started."""
        for group, tasks in self.active.items():
            while len(tasks) > free.get(group, 0):
                last = max(tasks, key=_get_position)
                tasks.remove(last)
                self.add(last)
        started = []
        for group, servers in free.items():
            tasks, rules = self.active[group], plan.group_plans[group]
            while len(tasks) < servers:
                queues = ((self.queues.get(plan.queues[q]), rules.from_length[q]) for q in rules.serves)
                ready = [queue for queue, length in queues if queue and len(queue) >= length]
                if not ready:
                    break
                queue = min(ready, key=lambda q: q[0].position[1:]) if rules.takes_longest_wait else ready[0]
                tasks.append(task := queue.pop(0))
                task.group = plan.groups[group]
                if task.started is None:
                    task.started = now
                    started.append(task)
        return started

    def limit_ticks(self, plan: BranchPlan, most: int) -> int:
        """Return the ticks until the next file is done, or ``most`` if that is less."""
        active = ((plan.group_plans[group], task) for group, tasks in self.active.items() for task in tasks)
        return min([most, *(ceil(task.remaining * staff.time_factor) for staff, task in active)])

    def work(self, plan: BranchPlan, most: int, report: CaseDay) -> tuple[int, list[Task]]:
        """Work until a file is done, for at most ``most`` ticks; return the time and the finished files."""
        ends = [
            (ceil(task.remaining * plan.group_plans[group].time_factor), group, task)
            for group, tasks in self.active.items()
            for task in tasks
        ]
        ticks, done = min([most, *(end for end, _, _ in ends)]), []
        for end, group, task in ends:
            staff = plan.group_plans[group]
            report.busy[group] += ticks
            if not staff.is_machine:
                task.worked += ticks
                report.counts["worked", task.touchpoint] += ticks
            task.cost += staff.cost_per_hour * ticks / (60 * TICKS_PER_MINUTE)
            task.remaining = max(task.remaining - ticks / staff.time_factor, 0.0)
            if end == ticks:
                self.active[group].remove(task)
                done.append(task)
        return ticks, done


def _get_position(task: Task) -> tuple[int, int, int]:
    return task.position
