"""The expected customers of a bank with several branches, by the branch near which they live.

They follow a Markov chain like that of `flows`, whose columns are those of `PopulationLayout.group`. The
baseline cannot know whether an option will make its branches differ, so they are always counted.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from journeysim.market.customers.flows import RETAINED_COHORT, CustomerFlows, transfer_to_us
from journeysim.market.dynamics.risk_selection import add_losses, compute_due_losses
from journeysim.utils.units import FloatArray


class BranchMonth(NamedTuple):
    """Our customers in one month, each of shape (groups,) and named as in `CustomerLedger`."""

    customers: FloatArray
    lost: FloatArray
    acquired: FloatArray
    retained: FloatArray
    new_customers: FloatArray


@dataclass(frozen=True)
class BranchCounts:
    """The state of the chain."""

    initial: FloatArray  # shape (groups,), our customers on the first day
    customers: FloatArray  # shape (cohorts, groups)
    risk_balance: FloatArray  # the same shape; see `risk_selection`
    joined: FloatArray  # shape (groups,), added by the option at the start of this month
    latest: BranchMonth | None = None  # the month that has last ended

    @classmethod
    def start(cls, customers: FloatArray) -> BranchCounts:
        """Return the counts on the first day."""
        return cls(
            customers[RETAINED_COHORT], customers, np.zeros_like(customers), np.zeros_like(customers[0])
        )

    def add_customers(self, joining: FloatArray) -> BranchCounts:
        """Return the counts after some of the rivals' customers, shape (cohorts, groups), have joined us."""
        return replace(self, customers=transfer_to_us(self.customers, joining), joined=joining.sum(axis=0))

    def end_month(self, expected: CustomerFlows, removed_risk: FloatArray) -> BranchCounts:
        """Return the counts after a month's moves; see `MonthEndMoves` for the parameters."""
        due = compute_due_losses(self.risk_balance, expected)
        flows = add_losses(expected, due).rescale(self.customers)
        month = BranchMonth(
            flows.customers, flows.lost, flows.acquired, flows.after[RETAINED_COHORT], self.joined
        )
        balance = self.risk_balance - due + removed_risk
        return BranchCounts(self.initial, flows.after, balance, 0 * self.joined, month)
