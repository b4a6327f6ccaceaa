"""The clock of a customer's wait for the bank, which rework does not set back.

Each acceptable wait holds for its own route. After rework, the whole time since the last planned stage also
counts against the longest limit stated. The rules are explained in docs/explanation/experience.md.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from journeysim.branch.sampling.streams import ColumnArrays
from journeysim.utils.units import BoolArray, FloatArray, IntArray


class TimeAway(NamedTuple):
    """The time since customers last left, other than from a status enquiry."""

    dates: FloatArray  # the number of midnights
    days: FloatArray  # with fractions


class Readings(NamedTuple):
    """What the clock says at each of some contacts."""

    ratio: FloatArray  # see `Clock.read`
    is_rework: BoolArray


@dataclass(frozen=True)
class Clock(ColumnArrays):
    """A table of the waits that follow each contact, or all of a case so far."""

    elapsed: FloatArray  # the days that earlier waits have used up
    limit: FloatArray  # the acceptable days for these and the current wait, or NaN
    # For a wait that rework can repeat, the number of planned steps after it; for a case, the least so far.
    # A wait is rework unless that number falls. It is infinite for a wait that is always rework, and NaN for
    # one that never is.
    place: FloatArray
    is_reworked: BoolArray  # whether the elapsed days include rework
    last_ratio: FloatArray  # the wait before a contact as a multiple of its own limit, or 0

    @classmethod
    def start(cls, limit: FloatArray, place: FloatArray, last_ratio: FloatArray) -> Clock:
        """Return the clocks of waits that begin."""
        return cls(np.zeros(limit.size), limit, place, np.zeros(limit.size, dtype=np.bool_), last_ratio)

    @property
    def is_idle(self) -> bool:
        """Whether no row has anything to do with rework."""
        return bool(np.isnan(self.limit).all() and np.isnan(self.place).all())

    def read(self, away: TimeAway) -> FloatArray:
        """Return each wait with rework so far as a multiple of its limit, and 0 for any other wait."""
        return np.fmax(self._add_time(away) / self.limit * self.is_reworked, 0.0)

    def run(
        self, first: IntArray, away: TimeAway, ends_delay: FloatArray, is_enquiry: BoolArray
    ) -> tuple[Clock, Readings]:
        """Return one row for each case, whose contacts are the consecutive rows from one of ``first``.

        The other arrays describe each contact, as in `Burdens`.
        """
        size = self.limit.size
        readings = Readings(np.zeros(size), np.zeros(size, dtype=np.bool_))
        clocks = replace(self[first], place=np.fmin(self.place[first], np.inf))
        length = np.diff(first, append=size)
        for number in range(1, length.max(initial=0)):
            cases = np.flatnonzero(length > number)
            cases = cases[~is_enquiry[first[cases] + number]]
            rows = first[cases] + number
            time = TimeAway(away.dates[rows], away.days[rows])
            before = clocks[cases]._extend_limit(time, self.last_ratio[rows])
            readings.ratio[rows] = before.read(time)
            readings.is_rework[rows] = is_rework = self.place[rows] >= before.place
            clocks[cases] = before._add_contact(self[rows], time, 1 - ends_delay[rows], is_rework)
        return clocks, readings

    def _extend_limit(self, away: TimeAway, ratio: FloatArray) -> Clock:
        """Return the clocks with any longer limit that a wait's file has gained by skipping a contact."""
        judged_by = np.minimum(away.dates, away.days) / np.where(ratio > 0, ratio, np.inf)
        return replace(self, limit=np.maximum(self.limit, judged_by))

    def _add_time(self, away: TimeAway) -> FloatArray:
        """Return the elapsed days after some more. Like a delay, a limit of days is judged by dates."""
        return self.elapsed + np.where((away.dates > 0) & (self.limit >= 1), away.dates, away.days)

    def _add_contact(
        self, contact: Clock, away: TimeAway, carried: FloatArray, is_rework: BoolArray
    ) -> Clock:
        """Return the clocks after a contact, which lets a share of a wait go on even if it is no rework.

        The parts of a wait around a message thus share the sum of their limits.
        """
        carried = np.where(is_rework, 1.0, carried) * ~np.isnan(self.limit)
        summed = carried * np.fmax(self.limit, 0.0) + contact.limit
        return Clock(
            elapsed=carried * np.fmax(self._add_time(away), 0.0),
            limit=np.where(is_rework, np.fmax(self.limit, contact.limit), summed),
            place=np.fmin(self.place, contact.place),
            is_reworked=(is_rework | self.is_reworked) & (carried > 0),
            last_ratio=contact.last_ratio,
        )
