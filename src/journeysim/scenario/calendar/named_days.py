"""The days that a map names other than by their weekday, and whether its weeks just repeat."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date

from journeysim.branch.model.day_plan import plan_days
from journeysim.journey.calendar.days import is_weekday_term, parse_day_terms
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import Loc


def list_dated_terms(journey: Journey) -> set[tuple[Loc, str]]:
    """Return the places and names of a map's days, apart from the days of the week."""
    return {
        (place, term)
        for place, key in journey.days_named()
        for term in parse_day_terms(key, journey.day_types)
        if not is_weekday_term(term)
    }


def has_alike_weeks(journey: Journey, dates: Sequence[date], closed: Collection[date]) -> bool:
    """Return whether a map's hours, demand and rosters are the same in every week of consecutive dates."""
    if journey.arrivals.recorded or not set(closed).isdisjoint(dates):
        return False
    terms = {term for _place, term in list_dated_terms(journey)}
    if any(journey.calendar.holds(term, day) for term in terms for day in dates):
        return False
    plans = plan_days(journey, dates) if journey.has_files_by_day else []
    return plans[7:] == plans[:-7]
