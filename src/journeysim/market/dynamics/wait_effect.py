"""Matching of the churn model to a given hazard ratio per minute waited, during the warm-up.

The regression that a bank runs on its records is run on the simulated customers' hazards, for several
values of one *strength* (see `weigh_waiting`). Interpolation gives the strength that reproduces the ratio.
This needs no further simulation.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, fields

import numpy as np

from journeysim.market.customers.remembered_waits import (
    TENURE_STRATA,
    CustomerMonths,
    Tickets,
    number_groups,
    remember_waits,
)
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.banks import SimulatedBranch
from journeysim.market.parameters.behaviour import ChurnRules
from journeysim.market.retention.churn import FIRST_VOLUNTARY, weigh_waiting
from journeysim.units import FloatArray

MATCHING_MONTHS = 6
"""Number of warm-up months in which waits are recorded, before the strength is held fixed."""
_MONTHS_PER_FIT = 3
_STRENGTHS = np.array([0, 0.25, 0.5, 1, 2, 4, 8, 20])


@dataclass
class WaitEffect:
    """The strength of waiting as a cause of churn, and the progress of its calibration."""

    target: float  # the hazard ratio per minute to reproduce
    remembered: FloatArray  # shape (people,), the remembered waits of our customers, in minutes
    strength: float = 1.0
    ratio: float = 1.0  # the hazard ratio that this strength gives; the target unless that is out of reach
    # our customers in the latest fit, with their probabilities of leaving at this strength
    customers: CustomerMonths | None = None
    _slopes: list[FloatArray] = field(default_factory=list)  # by fit, the log ratio at each strength

    @staticmethod
    def start_month(month: int, branches: Sequence[SimulatedBranch]) -> None:
        """Make our branches record the waits that the next fit needs, in a month of the warm-up from 0."""
        for branch in branches if month % _MONTHS_PER_FIT == 0 else ():
            branch.tickets = [] if month < MATCHING_MONTHS else None

    @staticmethod
    def is_due(month: int) -> bool:
        """Return whether the strength is fitted at the end of a month of the warm-up."""
        return month < MATCHING_MONTHS and (month + 1) % _MONTHS_PER_FIT == 0

    def add_tickets(self, branches: Sequence[SimulatedBranch]) -> None:
        """Add the waits that our branches have recorded to what their customers remember."""
        for parts in filter(None, (branch.tickets for branch in branches)):
            columns = (np.concatenate([getattr(part, f.name) for part in parts]) for f in fields(Tickets))
            tickets = Tickets(*columns)
            known = tickets.person >= 0
            waits = tickets.compute_congestion_waits()
            remember_waits(self.remembered, tickets.person[known], tickets.day[known], waits[known])

    def fit_strength(self, state: State, hazard: FloatArray, rules: ChurnRules) -> None:
        """Choose the strength that reproduces the target.

        Parameters
        ----------
        hazard : shape (reasons, people), the calibrated monthly hazards at a strength of 1.
        """
        ours = state.bank == OURS
        self.remembered[~ours | (state.visits == 0)] = 0.0
        hazard, satisfaction, wait = hazard[:, ours], state.satisfaction[ours], self.remembered[ours]
        stratum = number_groups(state.segment[ours], np.searchsorted(TENURE_STRATA, state.tenure[ours]))
        involuntary, voluntary = hazard[:FIRST_VOLUNTARY].sum(axis=0), hazard[FIRST_VOLUNTARY:].sum()
        if state.propensity is not None:  # they are independent of the waits, and would only add noise
            hazard[FIRST_VOLUNTARY:] /= state.propensity[ours]

        def build_months(strength: float) -> CustomerMonths:
            switching = weigh_waiting(hazard, satisfaction, rules, strength)[FIRST_VOLUNTARY:].sum(axis=0)
            switching *= voluntary / max(switching.sum(), 1e-300)
            return CustomerMonths(wait, -np.expm1(-involuntary - switching), stratum)

        slopes = np.array([build_months(strength).fit_log_ratio()[0] for strength in _STRENGTHS])
        # At a strength of 0, waits are no reason to leave. The small slope that remains is due to chance, and
        # to customers who abandon the queue before the staff can annoy them, so it does not count.
        self._slopes.append(slopes - slopes[0])
        mean = np.maximum.accumulate(np.mean(self._slopes, axis=0))
        rises = np.diff(mean, prepend=-np.inf) > 0
        if rises[1:].any():  # otherwise nobody waits, and the assumed strength stays
            self.strength = float(np.interp(np.log(self.target), mean[rises], _STRENGTHS[rises]))
        self.ratio = float(np.clip(self.target, 1.0, np.exp(mean[-1])))
        self.customers = build_months(self.strength)
