"""The state of a market: one place per person in the network, and who lives there now.

Who dies or moves away is replaced in the same place by someone new, so the number of places never changes.
"""

from __future__ import annotations

from copy import copy
from dataclasses import dataclass, fields

import numpy as np

from journeysim.units import FloatArray, IntArray

OURS = 0
"""Number of our own bank."""


@dataclass
class State:
    """Everybody in the market at a moment; all of shape (people,) unless said otherwise."""

    segment: IntArray  # number of the segment, which whoever comes to live in a place has as well
    bank: IntArray  # number of the bank whose customer each person is
    tenure: IntArray  # whole months with it
    visits: IntArray  # visits to it so far
    idle: IntArray  # months since the last visit, or since joining
    satisfaction: FloatArray  # opinion of it, -1..1
    # shape (causes, people), harm done by it that is remembered, 0..1, in the order of `CAUSES`
    memory: FloatArray
    disposition: FloatArray  # what the person adds to every score
    heard: FloatArray  # shape (banks, people), what circulates about each bank where the person stands, -1..1
    # shape (banks, people), satisfaction with a bank when it was left; NaN for one never used
    known: FloatArray
    left_bank: IntArray  # the bank that the place's person last left for another, -1 if never
    left_month: IntArray  # when, in months; meaningless if never
    # lasting factor on the voluntary hazard, see `tenure`; None unless the baseline sets a spread
    propensity: FloatArray | None = None

    @property
    def people(self) -> int:
        """Number of places."""
        return len(self.bank)

    @property
    def banks(self) -> int:
        """Number of banks."""
        return len(self.heard)

    @property
    def heard_of_own(self) -> FloatArray:
        """Shape (people,), what each person has heard of their own bank."""
        return self.heard[self.bank, np.arange(self.people)]

    def copy(self) -> State:
        """A state of its own, for an option that goes its own way."""
        return State(**{f.name: copy(getattr(self, f.name)) for f in fields(self)})

    def customers(self) -> IntArray:
        """Shape (banks,), customers of each bank."""
        return np.bincount(self.bank, minlength=self.banks)
