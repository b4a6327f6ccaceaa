"""Customer counts by cohort and segment, and the monthly flows between them.

The counts that a run reports follow a Markov chain. Its transition probabilities in a month are the mean
probabilities of the simulated people in each cohort and segment. The people themselves move at random, with
those same probabilities. The chain leaves out the noise of who happens to move, which is otherwise the
largest part of the Monte Carlo error in an NPV. The noise of who happens to remain is reduced by
`risk_selection`. Multiplying a count by the mean risk of the survivors makes this a ratio estimator: in a
cohort of n people whose risks differ, the losses are too low by a share of order 1/n.

There is one cohort for each bank, and a last one for the customers who have been ours since the horizon
began. Our bank's own cohort holds those who joined later.

References
----------
Henderson & Glynn (2002), Approximating martingales for variance reduction in Markov process simulation.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

import numpy as np

from journeysim.market.customers.state import OURS, State
from journeysim.utils.units import BoolArray, FloatArray, IntArray

RETAINED_COHORT = -1
"""Index of the cohort that has been with our bank since the start of the horizon."""


def count_cells(
    state: State, is_retained: BoolArray, segments: int, people: IntArray | slice = slice(None)
) -> FloatArray:
    """Count people by customer cohort and segment.

    By default, everybody is counted.
    """
    cohort: IntArray = np.where(is_retained[people], state.banks, state.bank[people])
    cell = cohort * segments + state.segment[people]
    return np.bincount(cell, minlength=(state.banks + 1) * segments).reshape(-1, segments).astype(np.float64)


def find_cells(state: State, is_retained: BoolArray, people: IntArray | slice) -> tuple[IntArray, IntArray]:
    """Return the row and column in which each person is counted in a table of customers.

    Columns are segments. Rows are cohorts: one for each bank, and one for our retained customers.
    """
    return np.where(is_retained[people], RETAINED_COHORT, state.bank[people]), state.segment[people]


def merge_our_cohorts(by_cohort: FloatArray) -> FloatArray:
    """Add up our bank's original and new customers, to give one row of counts per bank."""
    merged = by_cohort[:RETAINED_COHORT].copy()
    merged[OURS] += by_cohort[RETAINED_COHORT]
    return merged


def merge_branches(by_branch: FloatArray, segments: int) -> FloatArray:
    """Add up a table whose second axis lists the segments once for each branch."""
    return np.asarray(by_branch.reshape(len(by_branch), -1, segments, *by_branch.shape[2:]).sum(axis=1))


@dataclass(frozen=True)
class CustomerFlows:
    """The numbers of customers who move between banks in one month.

    The numbers are split by the cohort and segment that the customers come from. The movements are either
    sampled or expected.
    """

    before: FloatArray  # shape (cohorts, segments), customers before the moves
    by_reason: FloatArray  # shape (cohorts, segments, reasons), our lost customers by `ALL_REASONS`
    to_bank: FloatArray  # shape (cohorts, segments, banks), moves by the bank that is chosen next

    @cached_property
    def after(self) -> FloatArray:
        """Number of customers after this month's switches between banks, shape (cohorts, segments)."""
        after = np.maximum(self.before - self.to_bank.sum(axis=2), 0.0)
        after[:RETAINED_COHORT] += self.to_bank.sum(axis=0).T
        return np.asarray(after)

    @cached_property
    def customers(self) -> FloatArray:
        """Number of our bank's customers at the end of the month, shape (segments,)."""
        return np.asarray(merge_our_cohorts(self.after)[OURS])

    @cached_property
    def lost(self) -> FloatArray:
        """Number of customers that our bank loses in the month, shape (segments,)."""
        return np.asarray(merge_our_cohorts(self.to_bank)[OURS].sum(axis=1))

    @property
    def lost_by_reason(self) -> FloatArray:
        """Number of customers that our bank loses in the month, shape (segments, reasons)."""
        return np.asarray(merge_our_cohorts(self.by_reason)[OURS])

    @cached_property
    def acquired(self) -> FloatArray:
        """Number of customers that our bank gains in the month, shape (segments,)."""
        return np.asarray(self.to_bank[:, :, OURS].sum(axis=0))

    @cached_property
    def between_banks(self) -> FloatArray:
        """Number of moves from each bank (row) to each bank (column), shape (banks, banks)."""
        return np.asarray(merge_our_cohorts(self.to_bank).sum(axis=1))

    def merge_branches(self, segments: int) -> CustomerFlows:
        """Return the flows by segment, given those by branch and segment."""
        tables = self.before, self.by_reason, self.to_bank
        return CustomerFlows(*(merge_branches(table, segments) for table in tables))

    def rescale(self, customers: FloatArray) -> CustomerFlows:
        """Scale a month's customer flows to different numbers of customers.

        ``customers`` has the shape (cohorts, segments). The probabilities of moving are unchanged. A cell
        without simulated people uses the probabilities of all customers of its bank.
        """
        size = self.before[:, :, None]

        def scale(moves: FloatArray) -> FloatArray:
            probability = moves / np.maximum(size, 1.0)
            if not size.all():
                bank_probability = merge_our_cohorts(moves).sum(axis=1) / np.maximum(
                    merge_our_cohorts(size).sum(axis=1), 1.0
                )
                probability = np.where(
                    size > 0, probability, np.vstack([bank_probability, bank_probability[OURS]])[:, None]
                )
            return np.asarray(probability * customers[:, :, None])

        return CustomerFlows(customers, scale(self.by_reason), scale(self.to_bank))


def transfer_to_us(customers: FloatArray, joining: FloatArray) -> FloatArray:
    """Return the customer counts after some of the rivals' customers have moved to our bank.

    All arrays have shape (cohorts, segments).
    """
    joining = np.minimum(joining, customers)
    after = customers - joining
    after[OURS] += joining.sum(axis=0)
    return np.asarray(after)
