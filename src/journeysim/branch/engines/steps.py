"""Steps and visits: what engines return, as arrays of ticks, and the tables made of it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import polars as pl
from numpy.typing import NDArray

from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import BranchPlan, StepOutcome
from journeysim.branch.sampling.arrivals import ANONYMOUS, ArrivalArrays
from journeysim.branch.sampling.streams import ColumnArrays
from journeysim.journey import BUILT_IN_OUTCOMES
from journeysim.units import BoolArray, FloatArray, IntArray, to_minutes

NONE = -1
"""Stands for no staff group, no start of service, no queue seen."""

OUTCOMES = tuple(outcome.name.lower() for outcome in StepOutcome)


@dataclass(frozen=True)
class StepArrays(ColumnArrays):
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
    outcome: IntArray  # `StepOutcome`
    # ticks at which the server was free again; later than ``ended`` after a wrap-up or while the server
    # was kept. Equal to ``ended`` where nobody served, and to ``started`` where the server was being
    # kept for another customer: busy time counts once.
    released: IntArray
    follow_up: IntArray  # number of the plan's follow-up that the visit leads to after this step, or `NONE`

    def shift_earlier(self, ticks: IntArray) -> StepArrays:
        """The same steps, each so many ticks earlier; shape (steps,)."""
        started = np.where(self.started == NONE, NONE, self.started - ticks)
        shifted = {name: getattr(self, name) - ticks for name in ("joined", "ended", "released")}
        return replace(self, started=started, **shifted)

    @property
    def joined_queue(self) -> BoolArray:
        """Whether the customer joined a queue in this step, starting at once included."""
        turned_away = (self.outcome == StepOutcome.BALKED) | (self.outcome == StepOutcome.REJECTED)
        joined: BoolArray = (self.queue != NONE) & (self.queue_length_seen != NONE) & ~turned_away
        return joined

    def compute_waits(self) -> IntArray:
        """Ticks from joining to service or, where there was none, to leaving the queue."""
        return np.where(self.started != NONE, self.started, self.ended) - self.joined


def build_steps_table(
    plan: BranchPlan, days: Sequence[OpenDay], arrivals: ArrivalArrays, steps: StepArrays
) -> pl.DataFrame:
    """The steps table of a batch of days, without the columns ``option`` and ``replication``.

    Returns
    -------
    One row a step, by day, then arrival, then step, with the columns of `STEPS_COLUMNS`. Times are minutes
    after midnight. ``case_id`` is that of the case's first visit; ``customer_id`` is null for a stranger.
    Names are categories, quicker to write than text and in a quarter of the memory; see `cast_names_to_text`.
    """
    visit = steps.visit
    day, person = arrivals.day[visit], arrivals.person[visit]
    return pl.DataFrame(
        {
            "day": np.array([d.number for d in days], dtype=np.int32)[day],
            "date": pl.Series([d.date for d in days], dtype=pl.Date).gather(day),
            "visit_id": arrivals.visit_id[visit],
            "case_id": arrivals.case[visit],
            "customer_id": _with_nulls(person, person == ANONYMOUS),
            "segment": _to_categorical(plan.segments, arrivals.segment[visit]),
            "need": _to_categorical(plan.needs, arrivals.need[visit]),
            "step": steps.step.astype(np.int32),
            "touchpoint": _to_categorical(plan.touchpoints, steps.touchpoint),
            "queue": _to_categorical(plan.queues, steps.queue),
            "staff_group": _to_categorical(plan.groups, steps.group),
            "server": _with_nulls(steps.server.astype(np.int32), steps.server == NONE),
            "joined_min": to_minutes(steps.joined),
            "started_min": _with_nulls(to_minutes(steps.started), steps.started == NONE),
            "ended_min": to_minutes(steps.ended),
            "queue_length_seen": _with_nulls(
                steps.queue_length_seen.astype(np.int32), steps.queue_length_seen == NONE
            ),
            "outcome": _to_categorical(OUTCOMES, steps.outcome),
        }
    )


def build_case_outcome_column(plan: BranchPlan, outcome: IntArray) -> pl.Series:
    """Return the names of case outcomes by their numbers; null for `NONE`."""
    return _to_categorical((*BUILT_IN_OUTCOMES, *(each.name for each in plan.outcomes)), outcome)


def cast_names_to_text(steps: pl.DataFrame) -> pl.DataFrame:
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
    ``outcome`` (see `find_deciding_steps`), ``score`` if the steps were scored, and ``case_outcome``: how the case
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
    deciding = find_deciding_steps(
        steps["step"].to_numpy(),
        steps["queue"].is_not_null().to_numpy(),
        steps["outcome"].to_numpy() == "served",
    )
    return visits.with_columns(
        arrival_min=pl.Series(joined[first]),
        departure_min=pl.Series(ended[last]),
        steps=pl.Series(np.diff(np.append(first, steps.height)).astype(np.int32)),
        wait_min=pl.Series(_sum_by_visit(wait, first)),
        service_min=pl.Series(_sum_by_visit(service, first)),
        outcome=steps["outcome"][deciding],
        **({"score": steps["visit_score"][last]} if "visit_score" in steps.columns else {}),
        case_outcome=steps["case_outcome"][last]
        if "case_outcome" in steps.columns
        else pl.lit(None, pl.String),
    )


def find_deciding_steps(step: IntArray, has_queue: BoolArray, is_served: BoolArray) -> NDArray[np.intp]:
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


def _sum_by_visit(values: FloatArray, first: NDArray[np.intp]) -> FloatArray:
    """Sum of each run of values that starts at one of ``first``."""
    return np.add.reduceat(values, first) if first.size else np.zeros(0)


def _to_categorical(names: Sequence[str], indices: IntArray) -> pl.Series:
    """Names by number; null for -1."""
    return pl.Series([*names, None], dtype=pl.Categorical).gather(indices)


def _with_nulls(
    values: FloatArray | IntArray | NDArray[np.int32],
    missing: BoolArray,
) -> pl.Series:
    return pl.Series(values).set(pl.Series(missing), None)
