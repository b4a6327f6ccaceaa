"""What an option's map needs to know of its scenario in order to pay salaries."""

from __future__ import annotations

from collections.abc import Container
from datetime import date
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from journeysim.journey.schema.model import Journey


class SalaryBasis(NamedTuple):
    """The baseline, whose year decides what a salary buys, and any period in which an option applies."""

    baseline: Journey
    first_day: date
    period: Container[date] | None = None
    # One of these is the branch's other map, which applies inside or outside the period.
    inside: Journey | None = None
    outside: Journey | None = None

    def get_map(self, own: Journey, day: date) -> Journey:
        """Return the map that applies on a date at the branch that has the map ``own``."""
        is_inside = self.period is None or day in self.period
        return (self.inside if is_inside else self.outside) or own
