"""The calendar as the C code reads it: one flag for each date of some years."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from functools import lru_cache
from typing import NamedTuple

import numpy as np

from journeysim.branch.cases.warm_up import MAX_WARM_UP_DAYS
from journeysim.journey.expected.closed_dates import counts_as_working_day, get_actual_hours
from journeysim.journey.schema.model import Journey
from journeysim.utils.identity_key import IdentityKey, cache_by_identity
from journeysim.utils.units import BoolArray


class Years(NamedTuple):
    """Some consecutive calendar years."""

    first: int
    last: int

    @staticmethod
    @lru_cache(maxsize=4096)
    def around(first: date, last: date) -> Years:
        """Return the years of some dates, and all that a delay or a time limit can reach from them."""
        return Years(first.year, date.fromordinal(last.toordinal() + MAX_WARM_UP_DAYS).year)

    @property
    def first_ordinal(self) -> int:
        """The ordinal of the date to which the first flag belongs."""
        return date(self.first, 1, 1).toordinal()


def flag_working_days(journey: Journey, years: Years) -> BoolArray:
    """Return which dates count towards a delay or a time limit in working days."""
    return _flag_dates(journey, counts_as_working_day, years)


def flag_open_dates(journey: Journey, years: Years) -> BoolArray:
    """Return the dates on which the branch is open."""
    return _flag_dates(journey, get_actual_hours, years)


# A map's parameter samples share its calendar, and with it their flags.
@cache_by_identity(
    maxsize=512, key=lambda journey, *rest: (IdentityKey(journey.calendar, journey.arrivals.recorded), rest)
)
def _flag_dates(journey: Journey, holds: Callable[[Journey, date], object], years: Years) -> BoolArray:
    if years.first < years.last:
        single = (Years(year, year) for year in range(years.first, years.last + 1))
        return np.concatenate([_flag_dates(journey, holds, year) for year in single])
    ordinals = range(years.first_ordinal, date(years.last, 12, 31).toordinal() + 1)
    return np.array([bool(holds(journey, date.fromordinal(each))) for each in ordinals])
