"""Steps and visits: what engines return, as arrays of ticks, and the tables made of it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import polars as pl
from numpy.typing import NDArray

from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import Outcome, Plan
from journeysim.branch.sampling.arrivals import STRANGER, Arrivals
from journeysim.branch.sampling.streams import Columns
from journeysim.journey import BUILT_IN_OUTCOMES
from journeysim.units import BoolArray, FloatArray, IntArray, to_minutes

NONE = -1
"""Stands for no staff group, no start of service, no queue seen."""

OUTCOMES = tuple(outcome.name.lower() for outcome in Outcome)


@dataclass(frozen=True)
class StepArrays(Columns):
    """Steps, by visit, then step; all of shape (steps,)."""

    visit: IntArray  # number of the visit in the draws
    step: IntArray  # from 1
    # touchpoint, queue: numbers in map order; the queue is `NONE` where nobody waits
    touchpoint: IntArray
    queue: IntArray
    # joined, started, ended: ticks after midnight; ``started`` is `NONE` for a step that never was.
    # ``joined`` is when the customer stood before the queue, also for one who did not join it; who
    # waits before an appointment joins at its time.
    joined: IntArray
    started: IntArray
    ended: IntArray
    group: IntArray  # the staff group that served, or `NONE`
    server: IntArray  # which of its people or machines, from 1, or `NONE`; never one at two services at once
    # people waiting when the customer came; `NONE` where there was no queue to see
    queue_length_seen: IntArray
    outcome: IntArray  # `Outcome`
    # ticks at which the server was free again; later than ``ended`` after a wrap-up or while the server
    # was kept. Equal to ``ended`` where nobody served, and to ``started`` where the server was being
    # kept for another customer: busy time counts once.
    released: IntArray
    follow_up: IntArray  # number of the plan's follow-up that the visit leads to after this step, or `NONE`

    def earlier(self, ticks: IntArray) -> StepArrays:
        """The same steps, each so many ticks earlier; shape (steps,)."""
        started = np.where(self.started == NONE, NONE, self.started - ticks)
        moved = {name: getattr(self, name) - ticks for name in ("joined", "ended", "released")}
        return replace(self, started=started, **moved)

    @property
    def joined_queue(self) -> BoolArray:
        """Whether the customer joined a queue in this step, starting at once included."""
        turned_away = (self.outcome == Outcome.BALKED) | (self.outcome == Outcome.REJECTED)
        joined: BoolArray = (self.queue != NONE) & (self.queue_length_seen != NONE) & ~turned_away
        return joined

    def wait(self) -> IntArray:
        """Ticks from joining to service or, where there was none, to leaving the queue."""
        return np.where(self.started != NONE, self.started, self.ended) - self.joined


def steps_table(plan: Plan, days: Sequence[OpenDay], arrivals: Arrivals, steps: StepArrays) -> pl.DataFrame:
    """The steps table of a batch of days, without the columns ``option`` and ``replication``.

    Returns
    -------
    One row a step, by day, then arrival, then step, with the columns of `STEPS_COLUMNS`. Times are minutes
    after midnight. ``case_id`` is that of the case's first visit; ``customer_id`` is null for a stranger.
    Names are categories, quicker to write than text and in a quarter of the memory; see `names_as_text`.
    """
    visit = steps.visit
    day, person = arrivals.day[visit], arrivals.person[visit]
    return pl.DataFrame(
        {
            "day": np.array([d.number for d in days], dtype=np.int32)[day],
            "date": pl.Series([d.date for d in days], dtype=pl.Date).gather(day),
            "visit_id": arrivals.visit_id[visit],
            "case_id": arrivals.case[visit],
            "customer_id": _or_null(person, person == STRANGER),
            "segment": _names(plan.segments, arrivals.segment[visit]),
            "need": _names(plan.needs, arrivals.need[visit]),
            "step": steps.step.astype(np.int32),
            "touchpoint": _names(plan.touchpoints, steps.touchpoint),
            "queue": _names(plan.queues, steps.queue),
            "staff_group": _names(plan.groups, steps.group),
            "server": _or_null(steps.server.astype(np.int32), steps.server == NONE),
            "joined_min": to_minutes(steps.joined),
            "started_min": _or_null(to_minutes(steps.started), steps.started == NONE),
            "ended_min": to_minutes(steps.ended),
            "queue_length_seen": _or_null(
                steps.queue_length_seen.astype(np.int32), steps.queue_length_seen == NONE
            ),
            "outcome": _names(OUTCOMES, steps.outcome),
        }
    )


def case_outcome_column(plan: Plan, outcome: IntArray) -> pl.Series:
    """Return the names of case outcomes by their numbers; null for `NONE`."""
    return _names((*BUILT_IN_OUTCOMES, *(each.name for each in plan.outcomes)), outcome)


def names_as_text(steps: pl.DataFrame) -> pl.DataFrame:
    """The same steps for whoever compares names with others or joins tables by them."""
    return steps.cast({pl.Categorical: pl.String})


STEPS_COLUMNS = (
    "option", "replication", "day", "date", "visit_id", "case_id", "customer_id", "segment", "need", "step",
    "touchpoint", "queue", "staff_group", "server", "joined_min", "started_min", "ended_min",
    "queue_length_seen", "outcome",
)  # fmt: skip
"""Columns of a complete steps table, in order."""


def visits_from_steps(steps: pl.DataFrame) -> pl.DataFrame:
    """One row a visit from a steps table.

    Parameters
    ----------
    steps : rows of a visit together and in order of ``step``, as every steps table has them.

    Returns
    -------
    The columns of ``steps`` that say whose visit it was, and at which branch where there are several, then
    ``arrival_min`` and ``departure_min`` (minutes after midnight), ``steps`` (their number), ``wait_min``
    (over all its queues, NaN-free: 0 where none was joined), ``service_min`` (over all its services),
    ``outcome`` (see `deciding_steps`), ``score`` if the steps were scored, and ``case_outcome``: how the case
    ended with this visit; null while it continues, and in a map or a saved run without outcomes.
    """
    first = np.flatnonzero(steps["step"].to_numpy() == 1)
    last = np.append(first, steps.height)[1:] - 1
    joined = steps["joined_min"].to_numpy()
    ended = steps["ended_min"].to_numpy()
    started = steps["started_min"].to_numpy()
    columns = (*STEPS_COLUMNS[: STEPS_COLUMNS.index("step")], "branch")
    identifying = [name for name in columns if name in steps.columns]
    wait = np.where(np.isnan(started), ended, started) - joined
    service = np.where(np.isnan(started), 0.0, ended - started)
    visits = steps.select(identifying)[first]
    deciding = deciding_steps(
        steps["step"].to_numpy(),
        steps["queue"].is_not_null().to_numpy(),
        steps["outcome"].to_numpy() == "served",
    )
    return visits.with_columns(
        arrival_min=pl.Series(joined[first]),
        departure_min=pl.Series(ended[last]),
        steps=pl.Series(np.diff(np.append(first, steps.height)).astype(np.int32)),
        wait_min=pl.Series(_sums(wait, first)),
        service_min=pl.Series(_sums(service, first)),
        outcome=steps["outcome"][deciding],
        **({"score": steps["visit_score"][last]} if "visit_score" in steps.columns else {}),
        case_outcome=steps["case_outcome"][last]
        if "case_outcome" in steps.columns
        else pl.lit(None, pl.String),
    )


def deciding_steps(step: IntArray, has_queue: BoolArray, is_served: BoolArray) -> NDArray[np.intp]:
    """Row of the step that gives each visit its outcome: the last, or the last line where that did not serve.

    A touchpoint without a queue, passed on the way out, makes nothing good.

    Parameters
    ----------
    step, has_queue, is_served : shape (steps,), by visit; the number of each step in its visit is from 1.
    """
    first = np.flatnonzero(step == 1)
    last = np.append(first, step.size)[1:] - 1
    last_line = np.maximum.accumulate(np.where(has_queue, np.arange(step.size), NONE))[last]
    went_unserved = (last_line >= first) & ~is_served[last_line]
    return np.where(went_unserved, last_line, last)


def _sums(values: FloatArray, first: NDArray[np.intp]) -> FloatArray:
    """Sum of each run of values that starts at one of ``first``."""
    return np.add.reduceat(values, first) if first.size else np.zeros(0)


def _names(names: Sequence[str], numbers: IntArray) -> pl.Series:
    """Names by number; null for -1."""
    return pl.Series([*names, None], dtype=pl.Categorical).gather(numbers)


def _or_null(
    values: FloatArray | IntArray | NDArray[np.int32],
    missing: BoolArray,
) -> pl.Series:
    return pl.Series(values).set(pl.Series(missing), None)
