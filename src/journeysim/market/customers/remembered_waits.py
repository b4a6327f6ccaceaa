"""The hazard ratio per minute waited, measured in the same way on real and on simulated customers.

A customer's own wait is a poor predictor, because impatient customers both abandon queues early and churn
more often. Each wait is therefore replaced by the part that congestion on arrival explains, which customers
cannot choose (an instrumental variable). A customer remembers a moving average of these waits, and the
hazard ratio is the factor by which each remembered minute multiplies the hazard of leaving the bank.

Where many abandon, simulated customers can show a ratio just below 1, as if waiting kept them, because those
who give up never meet an indifferent employee.

References
----------
Cox (1972), Regression models and life-tables, with Breslow's (1974) treatment of ties.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

from journeysim.utils.units import BoolArray, FloatArray, IntArray

LATEST_VISIT_WEIGHT = 0.3
"""Weight of the latest visit in the remembered wait. It is part of the definition of the hazard ratio."""
_TENURE_STRATA = np.array([12, 24, 60])
"""Boundaries, in months, of the bands of tenure within which customers are compared."""
_VISIT_STRATA = np.array([2, 6])
"""Boundaries of the bands of past visits within which customers are compared."""
_TICKETS_AHEAD = 3
_MAX_NEWTON_STEPS = 50
_MAX_STEP_SDS = 0.3
"""Limit on a Newton step, as a change in the log hazard per standard deviation of the wait."""


@dataclass(frozen=True)
class Tickets:
    """The waits of customers who joined a queue, including those who abandoned it; shape (tickets,)."""

    person: IntArray  # index of the customer; negative if anonymous
    line: IntArray  # a number for each queue of each branch
    day: IntArray
    arrival_min: FloatArray  # minutes after midnight
    wait_min: FloatArray
    is_served: BoolArray

    def compute_congestion_waits(self) -> FloatArray:
        """Return the minutes of each wait that unusual congestion on arrival explains.

        Congestion is the mean wait of the tickets just ahead, minus the usual value for that line and hour.
        A regression for each line converts it to minutes of the customer's own wait.
        """
        order = np.lexsort((self.arrival_min, self.day, self.line))
        line, day, wait = number_groups(self.line)[order], self.day[order], self.wait_min[order]
        at = np.arange(wait.size)
        opens = (line != np.roll(line, 1)) | (day != np.roll(day, 1))
        first = np.maximum(np.maximum.accumulate(np.where(opens, at, 0)), at - _TICKETS_AHEAD)
        total = np.concatenate([[0.0], np.cumsum(wait)])
        ahead = (total[at] - total[first]) / np.maximum(at - first, 1)
        hour = number_groups(line, self.arrival_min[order] // 60)
        ahead -= (np.bincount(hour, ahead) / np.bincount(hour))[hour]
        scale = np.bincount(line, ahead * wait) / np.maximum(np.bincount(line, ahead**2), 1e-9)
        explained = np.empty(wait.size)
        explained[order] = scale[line] * ahead
        return explained


def number_groups(*columns: NDArray[Any]) -> IntArray:
    """Number the distinct combinations of the columns' values from 0, and return each row's number."""
    group = np.zeros(len(columns[0]), dtype=np.int64)
    for column in columns:
        values, index = np.unique(column, return_inverse=True)
        group = group * values.size + index
    return group if len(columns) == 1 else number_groups(group)


@dataclass(frozen=True)
class WaitMemory:
    """What each person remembers at the start of a month, as arrays of shape (people,).

    Only earlier months' tickets predict a month, because customers who stay have more time to collect them.
    """

    wait_min: FloatArray
    ticket_count: IntArray

    @classmethod
    def empty(cls, people: int) -> WaitMemory:
        """Return the memory of people who have not visited yet."""
        return cls(np.zeros(people), np.zeros(people, dtype=np.int64))

    def add_month(self, person: IntArray, day: IntArray, minutes: FloatArray) -> None:
        """Add the waits of a month that has ended. A customer's tickets on one day count as one visit."""
        is_known = person >= 0
        person, day, minutes = person[is_known], day[is_known], minutes[is_known]
        np.add.at(self.ticket_count, person, 1)
        visit = number_groups(person, day)
        minutes = np.bincount(visit, minutes).astype(np.float64)
        visitor = np.empty(minutes.size, dtype=np.int64)
        visitor[visit] = person
        turn = np.arange(visitor.size) - np.searchsorted(visitor, visitor)
        for number in range(turn.max(initial=-1) + 1):
            who = visitor[turn == number]
            self.wait_min[who] += LATEST_VISIT_WEIGHT * (minutes[turn == number] - self.wait_min[who])

    def forget(self, who: BoolArray) -> None:
        """Clear the memory of some people."""
        self.wait_min[who] = self.ticket_count[who] = 0

    def stratify(
        self, is_customer: BoolArray, group: IntArray, tenure_months: IntArray
    ) -> tuple[IntArray, IntArray]:
        """Return the customers who have visited, and their strata by group, tenure and past visits."""
        who = np.flatnonzero(is_customer & (self.ticket_count > 0))
        tenure_band = np.searchsorted(_TENURE_STRATA, tenure_months[who])
        visit_band = np.searchsorted(_VISIT_STRATA, self.ticket_count[who])
        return who, number_groups(group[who], tenure_band, visit_band)


@dataclass(frozen=True)
class CustomerMonths:
    """The months in which customers could have left, as arrays of shape (rows,)."""

    wait_min: FloatArray  # the remembered wait at the start of the month
    left: FloatArray  # the number who left, or the probability that a simulated customer leaves
    stratum: IntArray  # only rows with the same number are compared with each other
    count: FloatArray | float = 1.0  # the number of customers in the row

    def fit_log_ratio(self) -> tuple[float, float]:
        """Return the log hazard ratio per minute and its standard error, by stratified Cox regression.

        The result is 0 with an infinite error if nobody left, or if the waits do not vary.
        """
        if not self.left.any():
            return 0.0, np.inf
        leavers, slope = np.bincount(self.stratum, self.left), 0.0
        wait = self.wait_min - self.wait_min.mean()
        max_step = _MAX_STEP_SDS / max(float(wait.std()), 1e-9)
        for _ in range(_MAX_NEWTON_STEPS):
            risk = self.count * np.exp(slope * wait)
            total = np.maximum(np.bincount(self.stratum, risk), 1e-300)
            mean = np.bincount(self.stratum, risk * wait) / total
            information = (leavers * (np.bincount(self.stratum, risk * wait**2) / total - mean**2)).sum()
            if information < 1e-9:
                return 0.0, np.inf
            step = ((self.left * wait).sum() - (leavers * mean).sum()) / information
            slope += float(np.clip(step, -max_step, max_step))
            if abs(step) < 1e-5:
                break
        return slope, float(information**-0.5)

    def compute_relative_risks(self, edges: FloatArray) -> tuple[FloatArray, FloatArray, FloatArray]:
        """Return the mean wait, the leavers and the leavers expected from the strata alone, by band of wait.

        The arrays have shape (edges + 1,), and the mean wait of an empty band is NaN.
        """
        count = np.broadcast_to(self.count, self.left.shape)
        usual = np.bincount(self.stratum, self.left) / np.maximum(np.bincount(self.stratum, count), 1e-300)
        band = np.searchsorted(edges, self.wait_min)
        size, wait, left, expected = (
            np.bincount(band, weights, edges.size + 1).astype(np.float64)
            for weights in (count, count * self.wait_min, self.left, count * usual[self.stratum])
        )
        return wait / np.where(size > 0, size, np.nan), left, expected
