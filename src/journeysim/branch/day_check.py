"""The repetition of a day on SimPy, which defines the branch, to check the C engine's steps.

The C library is often built by the user's own compiler, which the project's tests have never seen. A worker
therefore opens `check_days` around a chunk of a run, and the simulation names each option with
`watch_option`. The first day with visits of a wanted option is then repeated from the same random numbers.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field, fields, replace
from datetime import date
from typing import NamedTuple

import numpy as np

from journeysim.branch import simpy_engine
from journeysim.branch.engines import native
from journeysim.branch.engines.continuous_days import simulate_continuous_days
from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.sampling.draws import Draws
from journeysim.errors import EngineMismatchError, RouteError
from journeysim.language import lazy_format

MAX_CHECKED_STEPS = 1_500
"""A longer day is skipped, so that the two days of a run take SimPy less than 0.3 s.

A change of shift or a breakdown takes as long as a step, and therefore counts as one.
"""


class CheckedDay(NamedTuple):
    """A day on which both engines gave the same steps."""

    option: str
    steps: int


@dataclass
class _Request:
    """The days that are still to be checked in a chunk, and those that have been."""

    wanted: list[Collection[str]]  # for each day, the options of which it can be
    checked: list[CheckedDay] = field(default_factory=list)
    option: str | None = None  # the one that is being simulated


_request: ContextVar[_Request | None] = ContextVar("day_check", default=None)


@contextmanager
def check_days(wanted: Sequence[Collection[str]]) -> Iterator[list[CheckedDay]]:
    """Check one day for each group of options within the block, and yield the list of those that pass.

    The options must use the C engine, without custom rules.
    """
    request = _Request([*wanted])
    token = _request.set(request)
    try:
        yield request.checked
    finally:
        _request.reset(token)


@contextmanager
def watch_option(name: str) -> Iterator[None]:
    """Mark the days that the block simulates as those of an option, as opposed to a market's warm-up."""
    request = _request.get() or _Request([])
    request.option = name
    try:
        yield
    finally:
        request.option = None


def is_check_due() -> bool:
    """Return whether a day of the option that this thread is simulating has yet to be checked."""
    request = _request.get()
    return request is not None and any(request.option in names for names in request.wanted)


def check_batch(days: Sequence[OpenDay], draws: Draws, steps: StepArrays) -> None:
    """Compare the steps of a batch's first day with SimPy's, if a check is due.

    Raises
    ------
    EngineMismatchError
        if any step differs.
    """
    if is_check_due() and (day := _take_first_day(days, draws)) is not None:
        own = steps[slice(*np.searchsorted(steps.visit, [day.visits.start, day.visits.stop]))]
        _settle(day, replace(own, visit=own.visit - day.visits.start), is_continuous=False)


def check_first_24_hours(days: Sequence[OpenDay], draws: Draws) -> None:
    """Run a day of a branch that never closes on both engines, if a check is due; see `check_batch`.

    The run's own steps cannot serve, because they depend on the queues of all earlier days.
    """
    if is_check_due() and (day := _take_first_day(days, draws)) is not None:
        (steps,) = simulate_continuous_days([([day.open_day], day.draws)], native.simulate_days)
        _settle(day, steps, is_continuous=True)


class _Day(NamedTuple):
    """One day of a batch, as a batch of its own."""

    open_day: OpenDay
    draws: Draws
    visits: slice  # their rows in the original batch


def _take_first_day(days: Sequence[OpenDay], draws: Draws) -> _Day | None:
    """Return the first day of a batch that has visits and is no warm-up, if there is one."""
    bounds = np.searchsorted(draws.arrivals.day, np.arange(len(days) + 1)).tolist()
    for position, day in enumerate(days):
        visits = slice(bounds[position], bounds[position + 1])
        if day.number >= 0 and visits.start < visits.stop:
            arrivals = draws.arrivals[visits]
            arrivals = replace(arrivals, day=np.zeros_like(arrivals.day))
            return _Day(day, replace(draws, arrivals=arrivals, capacity=(draws.capacity[position],)), visits)
    return None


def _settle(day: _Day, steps: StepArrays, *, is_continuous: bool) -> None:
    """Compare the C engine's steps with SimPy's unless they are too many, and take the day off the list."""
    request = _request.get()
    assert request is not None
    assert request.option is not None
    request.wanted = [names for names in request.wanted if request.option not in names]
    changes = sum(1 for group in day.draws.capacity[0] for _change in group.iter_changes())
    if steps.visit.size + changes > MAX_CHECKED_STEPS:
        return
    try:
        if is_continuous:
            (expected,) = simulate_continuous_days([([day.open_day], day.draws)], simpy_engine.simulate_days)
        else:
            expected = simpy_engine.simulate_days(day.draws.plan, day.draws)
    except RouteError as error:  # the C engine found a way out
        raise _make_mismatch_error(request.option, day.open_day.date, ["step"]) from error
    if columns := _list_differing_columns(steps, expected):
        raise _make_mismatch_error(request.option, day.open_day.date, columns)
    request.checked.append(CheckedDay(request.option, steps.visit.size))


def _list_differing_columns(steps: StepArrays, expected: StepArrays) -> list[str]:
    names = (each.name for each in fields(StepArrays))
    return [name for name in names if not np.array_equal(getattr(steps, name), getattr(expected, name))]


def _make_mismatch_error(option: str, day: date, columns: Sequence[str]) -> EngineMismatchError:
    return EngineMismatchError(
        lazy_format(
            'the C engine and SimPy disagree on "{option}" on {day} ({columns}), so the results were '
            "discarded\nThis is a fault of journeysim or of the compiler that built it, not a problem with "
            "your input. Please report it. Until it is mended, run the scenario with --engine simpy",
            option=option,
            day=day.isoformat(),
            columns=", ".join(columns),
        )
    )
