"""The state of a case while its customer is away: its random numbers and its unfinished work."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, field, replace
from math import isnan, log, nan
from typing import Any, NamedTuple

import numpy as np

from journeysim.branch.cases.delays import draw_rule_minutes
from journeysim.branch.cases.legs import DELAY, UNFINISHED, WORK, Leg, Wait
from journeysim.branch.cases.renaming import NewNames
from journeysim.branch.model.day_plan import TICKS_PER_DAY
from journeysim.branch.model.plan import BranchPlan, StepOutcome
from journeysim.branch.sampling.draws import Draws
from journeysim.utils.units import MINUTES_PER_DAY


class StartingBacklog(NamedTuple):
    """A queue that nobody serves, in which the warm-up keeps the latest files of a touchpoint."""

    touchpoint: str


FileQueue = str | StartingBacklog | None
"""Where a file waits: in a queue of the map, in a starting backlog, or nowhere if the work needs no staff."""


class Origins:
    """The visits that began waits on one day, with their random numbers, which are drawn together."""

    def __init__(self, draws: Draws, need_names: Sequence[tuple[str, ...]] = ()) -> None:
        self._first, self.streams = draws, draws.streams
        self._need_names = need_names or [(name,) for name in draws.plan.needs]  # all so far, latest first
        self._cache: dict[Hashable, Any] = {}

    def __deepcopy__(self, _: object) -> Origins:
        return self  # only the cache changes, and its entries depend on nothing but their keys

    def rename_needs(self, names: NewNames) -> Origins:
        """Return the same visits, whose needs also go by their names in a new map."""
        if not names.needs:
            return self
        return Origins(self._first, [(names.needs.get(each[0], each[0]), *each) for each in self._need_names])

    def get_draws(self, plan: BranchPlan) -> Draws:
        """Return the visits' random inputs under the given map."""
        key, first = id(plan.touchpoint_plans), self._first
        if key not in self._cache:  # the entry keeps the plan, and so its id, alive
            numbers = {name: number for number, name in enumerate(plan.needs)}
            need = np.array(
                [next((numbers[n] for n in each if n in numbers), 0) for each in self._need_names]
            )
            arrivals = replace(first.arrivals, need=need[first.arrivals.need])
            self._cache[key] = Draws(replace(plan, recorded=None), arrivals, (), first.streams)
        draws: Draws = self._cache[key]
        return draws

    def draw_rule(self, plan: BranchPlan, rule: int, occurrence: int, row: int) -> list[float]:
        """Return one visit's delay, patience and acceptable wait under a rule, in days."""
        key, draws = (id(plan.touchpoint_plans), rule, occurrence), self.get_draws(plan)
        if key not in self._cache:
            self._cache[key] = draw_rule_minutes(plan, draws.arrivals, rule, occurrence, draws.streams)
        return [minutes.item(row) / MINUTES_PER_DAY for minutes in self._cache[key]]

    def draw_words(self, stream: str, row: int) -> tuple[int, int]:
        """Return two random 32-bit words for one visit."""
        if stream not in self._cache:
            self._cache[stream] = self.streams.words(stream, self._first.arrivals.draw_id)
        low, high = self._cache[stream]
        return low.item(row), high.item(row)


@dataclass(slots=True, eq=False)
class WaitingCase:
    """A case during one wait. Touchpoints and needs are names, because an option can change the map."""

    number: int
    person: int
    segment: int
    need: str
    contacts: int
    began: int  # day of the first contact
    start: int  # its tick after that day's midnight
    left: int  # day on which this wait began
    origins: Origins
    row: int  # in ``origins``
    origin: str  # the touchpoint after which the customer waits
    reached: set[str]
    has_failed: bool  # whether any service or work of the case has failed
    left_tick: int | None = None  # when it began, if patience and the acceptable wait count clock time
    acceptable_days: float = nan  # NaN if the rule sets none
    enquiries: tuple[str, tuple[float, ...]] | None = None  # see `FollowUp`
    left_share: float = 0.0  # the time of day at which the wait began, as in `Enquiry`
    asked: int = 0  # enquiries drawn during this wait
    urge: float = 0.0  # expected number of enquiries up to the time of the next one
    # the enquiries that the engine was given in the morning, in order: time, contact number and touchpoint
    planned: list[tuple[int, int, int]] = field(default_factory=list)
    is_open: bool = True
    is_gone: bool = False  # whether the customer has left the bank
    steps: dict[str, int] = field(default_factory=dict)  # tasks so far, by touchpoint
    task_count: int = 0  # their sum
    tasks: dict[Task, None] = field(default_factory=dict)  # unfinished tasks, in order
    strands: list[Strand] = field(default_factory=list)  # the main line first
    legs: list[Leg] = field(default_factory=list)  # the finished legs of this wait

    def rename(self, names: NewNames) -> None:
        """Give the case's need and steps their new names."""
        rename = names.rename_step
        self.need, self.origin = names.needs.get(self.need, self.need), rename(self.origin)
        self.reached = set(map(rename, self.reached))
        self.steps = {rename(step): count for step, count in self.steps.items()}
        self.enquiries = self.enquiries and (rename(self.enquiries[0]), self.enquiries[1])
        self.legs = [leg._replace(place=names.rename_place(leg.place)) for leg in self.legs]
        for task in {*self.tasks, *(strand.task for strand in self.strands if strand.task)}:
            task.touchpoint = rename(task.touchpoint)
        for strand in self.strands:
            strand.leg = strand.leg and (names.rename_place(strand.leg[0]), *strand.leg[1:])
        self.origins = self.origins.rename_needs(names)

    def draw_days_to_next_enquiry(self) -> float | None:
        """Return the days from the start of the wait to the next enquiry, if there is one.

        This inverts the cumulative rate of a Poisson process.
        """
        assert self.enquiries is not None
        self.asked += 1
        word, _ = self.origins.draw_words(f"enquiry/gap\0{self.asked}", self.row)
        self.urge -= log((word + 0.5) / 2**32)
        rest, rates = self.urge, self.enquiries[1]
        for week, rate in enumerate(rates):
            if rate > 0 and (rest <= rate or week == len(rates) - 1):
                return 7 * (week + rest / rate)
            rest -= rate
        return None

    def compute_delay_ratio(self, now: int) -> float:
        """Return the wait so far divided by the acceptable wait, or 0 if the rule sets none."""
        if isnan(self.acceptable_days):
            return 0.0
        days: float = now // TICKS_PER_DAY - self.left
        if self.left_tick is not None:
            days = (now - self.left_tick) / TICKS_PER_DAY
        return days / max(self.acceptable_days, 1 / MINUTES_PER_DAY)

    def describe_wait(self, case_day: int) -> Wait:
        """Return the wait's legs, of which those that are still running are `UNFINISHED`."""
        never = UNFINISHED + self.began * TICKS_PER_DAY
        running = (each.describe_leg(never) for each in reversed(self.strands) if each.leg is not None)
        return Wait(self.number, case_day, self.start, self.segment, self.need, (*self.legs, *running))


@dataclass(slots=True, eq=False)
class Strand:
    """A sequence of tasks. A case has one strand, and one more for each piece of work in parallel."""

    case: WaitingCase
    parent: Strand | None = None
    unfinished: int = 0  # the current task and the strands that started with it
    task: Task | None = None
    leg: tuple[str, int, int] | None = None  # the place, kind and start of the current leg
    missed_deadline: bool = False
    is_stopped: bool = False  # whether the wait is over, or a deadline has sent the case elsewhere

    def __post_init__(self) -> None:
        self.case.strands.append(self)

    def begin_leg(self, place: str, kind: int, now: int) -> None:
        """End the current leg and begin another. Handing a file over at once is no leg."""
        if self.leg is not None and self.leg[1:] != (DELAY, now):
            self.end_leg(now)
        self.leg = place, kind, now

    def end_leg(self, now: int) -> None:
        """Add the current leg, if any, to those of the case."""
        if self.leg is not None:
            self.case.legs.append(self.describe_leg(now))
            self.leg = None

    def describe_leg(self, now: int) -> Leg:
        """Return the current leg as it would be if it ended at the given time."""
        assert self.leg is not None
        place, kind, joined_at = self.leg
        task = self.task
        zero = self.case.began * TICKS_PER_DAY
        joined = joined_at - zero
        ended = max(now, joined_at) - zero
        flags = (bool(self.parent), self.missed_deadline)
        if kind == DELAY or task is None:
            return Leg(place, DELAY, joined, joined, ended, ended, 0, 0.0, *flags)
        done, result = ended, StepOutcome.IN_PROGRESS if ended == UNFINISHED else StepOutcome.RENEGED
        if task.done is not None:
            done, result = task.done - zero, StepOutcome.FAILED if task.fails else StepOutcome.SERVED
        started = done if task.started is None else task.started - zero
        return Leg(
            place, WORK, joined, started, done, ended, task.worked, task.cost, *flags, result, task.group
        )


@dataclass(slots=True, eq=False)
class Task:
    """One piece of work on a file."""

    owner: Strand  # the strand that waits for this work
    touchpoint: str
    occurrence: int  # number of the case's earlier tasks at this touchpoint during the same wait
    position: tuple[int, int, int]  # priority level, joining time and a serial number
    remaining: float = 0.0  # ticks of work at normal speed
    fails: bool = False
    queue: FileQueue = None
    started: int | None = None  # time at which the work first began
    group: str | None = None  # the staff group that last worked on it
    done: int | None = None  # time at which the work was finished
    worked: int = 0  # ticks of employees' time so far
    cost: float = 0.0  # the step's cost and the wages so far
