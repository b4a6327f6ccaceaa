"""The members of the states that ``market.states`` defines, such as having a loan or being dormant.

The simulated people enter a state at random, which decides their visits and hazards. The reported members
follow a Markov chain, like the customers in `flows`: it takes its probabilities from the simulated people,
and leaves out the noise of who happens to enter or leave.
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np
from numpy.typing import NDArray

from journeysim.market.parameters.state_schema import CustomerState
from journeysim.utils.units import FloatArray, IntArray

JOINED, RETAINED = 0, 1
"""The cohorts of `Members.expected`: those who joined during the horizon, and today's customers."""


@dataclass(frozen=True)
class Joiners:
    """The new customers who enter a state because of the way in which they joined."""

    person: IntArray  # the simulated ones
    expected: FloatArray  # shape (segments,)


@dataclass
class Members:
    """The simulated and the expected customers in one state."""

    form: CustomerState
    months_left: NDArray[np.int16]  # shape (people,), 0 outside the state; a lasting state never counts down
    expected: FloatArray  # shape (months left, cohorts, segments); the first row is always 0
    bad_months: NDArray[np.int16]  # shape (`CustomerState.bad_visits`, people), the latest bad visits first
    # the state's factor, or by segment the one that its ``churn_per_year`` amounts to
    churn_factor: FloatArray | float = 1.0
    entered: float = 0.0  # expected in this month, without those who were members already
    # For each month of the horizon: the retained customers' probabilities of entering (see `add_entries`),
    # the share of them who are members at its end, shape (segments,), and that share of all our customers,
    # shape (months left, segments).
    entry: list[FloatArray] = field(default_factory=list)
    retained_share: list[FloatArray] = field(default_factory=list)
    share: list[FloatArray] = field(default_factory=list)
    due: Joiners | None = None  # those who enter at the start of the coming month


@dataclass
class CustomerStates:
    """The members of all states under one option, and their effect on the mean margin."""

    members: dict[str, Members] = field(default_factory=dict)
    # shape (segments,), at the start of the horizon and at the end of each of its months
    margin_factor: list[FloatArray] = field(default_factory=list)
    added: IntArray | None = None  # the people whom ``new_customers`` has added for the coming month


def age_members(expected: FloatArray, form: CustomerState) -> None:
    """Take a month off the time that the expected members of a temporary state have left."""
    if form.months is not None:
        expected[1:-1] = expected[2:]
        expected[-1] = 0.0


def add_entries(
    expected: FloatArray, form: CustomerState, customers: FloatArray | float, entry: FloatArray
) -> FloatArray:
    """Add those who enter to the expected members, and return their number.

    ``entry`` has the probabilities of those outside the state, and of the members, whose time starts again.
    """
    inside = expected.sum(axis=0)
    entering = np.maximum(customers - inside, 0.0) * entry[0]
    expected *= 1 - entry[1]
    expected[form.duration] += entering + inside * entry[1]
    return np.asarray(entering)


def compute_share(members: FloatArray, customers: FloatArray | IntArray) -> FloatArray:
    """Return the members' share of the customers, which is 0 where there are none."""
    share = np.divide(members, customers, out=np.zeros(members.shape), where=customers > 0)
    return np.asarray(np.minimum(share, 1.0))
