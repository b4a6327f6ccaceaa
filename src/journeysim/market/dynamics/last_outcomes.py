"""How the latest case of each of our customers ended, and churn by that outcome."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from journeysim.branch.batches import SimulatedDays
from journeysim.branch.metrics import merge_names
from journeysim.market.customers.flows import CustomerFlows, merge_our_cohorts
from journeysim.market.customers.state import OURS, State
from journeysim.utils.units import FloatArray, IntArray


class EndedCases(NamedTuple):
    """The cases that ended on some days. Only needs that have outcomes count."""

    names: tuple[str, ...]  # of the outcomes
    rows: IntArray  # shape (3, cases): the day, the person and the index of the outcome

    @classmethod
    def of(cls, batch: SimulatedDays) -> EndedCases:
        """Collect a batch's endings. A withdrawal that is decided at a visit counts from that visit."""
        plan, arrivals, endings = batch.plan, batch.arrivals, batch.endings
        assert endings is not None
        closed = [
            (day.number, each.person, each.outcome, each.need) for day in endings.away for each in day.closed
        ]
        at_visits = np.array([arrivals.draw_id.day_number, arrivals.person, endings.outcome, arrivals.need])
        rows = np.hstack([at_visits, np.array(closed, dtype=np.int64).reshape(-1, 4).T])
        _day, person, outcome, need = rows
        return cls(plan.outcome_names, rows[:3, (person >= 0) & (outcome >= 0) & plan.is_tracked[need]])


def record_last_outcomes(state: State, ended: Sequence[EndedCases]) -> None:
    """Store the latest of a month's outcomes for each customer who had one."""
    if not ended:
        return
    if state.last_outcome is None:
        state.last_outcome = np.zeros(state.people, dtype=np.int64)
    for each in ended:
        state.outcome_names = merge_names(state.outcome_names, each.names)
    outcome = np.concatenate(
        [np.array(list(map(state.outcome_names.index, names)))[rows[2]] for names, rows in ended]
    )
    day, person, _index = np.hstack([each.rows for each in ended])
    latest_first = np.argsort(day, kind="stable")[::-1]
    people, first = np.unique(person[latest_first], return_index=True)
    latest: IntArray = latest_first[first]
    state.last_outcome[people] = outcome[latest]


def sum_churn_by_outcome(state: State, risk: FloatArray, reported: CustomerFlows) -> dict[str, FloatArray]:
    """Return our customers and their expected losses in a month, by last outcome.

    ``risk`` is each customer's probability of leaving. Both sums are scaled to the reported totals.
    """
    assert state.last_outcome is not None
    ours, size = state.bank == OURS, len(state.outcome_names)
    sums = np.array([np.bincount(state.last_outcome[ours], weight, size) for weight in (None, risk)])
    totals = np.array([merge_our_cohorts(reported.before)[OURS].sum(), reported.lost.sum()])
    scale = totals / np.maximum(sums.sum(axis=1), np.finfo(float).eps)
    return dict(zip(state.outcome_names, sums.T * scale, strict=True))
