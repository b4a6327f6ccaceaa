"""Formatting of weekdays and dates for day keys, sentences, table headings and the calendar preview."""

from __future__ import annotations

import re
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from datetime import date, timedelta
from itertools import groupby, pairwise
from typing import TypeVar

from journeysim.journey.calendar.days import (
    OpeningHours,
    StepFunction,
    format_span,
    get_step_value,
    is_weekday_term,
    parse_day_terms,
)
from journeysim.journey.calendar.public_holidays import (
    find_regions_on_holiday,
    get_holiday_name,
    has_bank_holiday_data,
    has_holiday_data,
    is_weekend_schedule_missing,
)
from journeysim.journey.expected.channel_hours import count_out_of_hours_arrivals
from journeysim.journey.expected.own_shifts import count_staff_outside_hours, list_groups_with_own_shifts
from journeysim.journey.expected.workload import Overload, list_arrival_sources
from journeysim.journey.schema.model import Journey
from journeysim.language import (
    _,
    get_language,
    gettext_noop,
    join_messages,
    join_with_commas,
    lazy_format,
    translate_lazy,
)
from journeysim.utils.units import MINUTES_PER_DAY, WEEKDAYS, format_time

GroupKey = TypeVar("GroupKey", bound=Hashable)


def format_weekdays_key(weekdays: list[int]) -> str:
    """Format weekday numbers in journey map notation, such as ``mon-fri`` or ``mon, wed``."""
    if len(weekdays) > 2 and weekdays[-1] - weekdays[0] == len(weekdays) - 1:
        return f"{WEEKDAYS[weekdays[0]]}-{WEEKDAYS[weekdays[-1]]}"
    return ", ".join(WEEKDAYS[day] for day in weekdays)


def group_weekdays(by_weekday: Mapping[int, GroupKey]) -> dict[GroupKey, list[int]]:
    """Invert a mapping from weekdays to values, giving the list of weekdays for each value."""
    groups: dict[GroupKey, list[int]] = {}
    for weekday, value in sorted(by_weekday.items(), key=lambda item: item[0]):
        groups.setdefault(value, []).append(weekday)
    return groups


WEEKDAY_NAMES = (
    gettext_noop("mon"), gettext_noop("tue"), gettext_noop("wed"), gettext_noop("thu"),
    gettext_noop("fri"), gettext_noop("sat"), gettext_noop("sun"),
)  # fmt: skip


WEEKDAY_PLURALS = (
    gettext_noop("Mondays"), gettext_noop("Tuesdays"), gettext_noop("Wednesdays"), gettext_noop("Thursdays"),
    gettext_noop("Fridays"), gettext_noop("Saturdays"), gettext_noop("Sundays"),
)  # fmt: skip


def describe_weekdays(weekdays: list[int]) -> str:
    """Format days of the week as a translatable range or list."""
    names = [lazy_format(WEEKDAY_NAMES[day]) for day in weekdays]
    if "-" in format_weekdays_key(weekdays):
        return lazy_format("{first}-{last}", first=names[0], last=names[-1])
    return join_with_commas(names)


_WEEKDAY_HEADINGS = {
    "mon": gettext_noop("Mon"),
    "tue": gettext_noop("Tue"),
    "wed": gettext_noop("Wed"),
    "thu": gettext_noop("Thu"),
    "fri": gettext_noop("Fri"),
    "sat": gettext_noop("Sat"),
    "sun": gettext_noop("Sun"),
    "every day": gettext_noop("Every day"),
}
_DAY_OF_MONTH = re.compile(r"(\d+)(st|nd|rd|th)(?: or (?:before|after))?")
_ORDINAL_TEMPLATES = {
    "st": gettext_noop("the {n}st"),
    "nd": gettext_noop("the {n}nd"),
    "rd": gettext_noop("the {n}rd"),
    "th": gettext_noop("the {n}th"),
}
DAY_TERM_DESCRIPTIONS = {
    "last day": gettext_noop("the last day of the month"),
    "last day or before": gettext_noop("the last working day of the month"),
    "1st or after": gettext_noop("the first working day of the month"),
    "holiday": gettext_noop("public holidays"),
    "before holiday": gettext_noop("the working day before a public holiday"),
    "after holiday": gettext_noop("the working day after a public holiday"),
    "working weekend": gettext_noop("weekend days worked in exchange for a public holiday"),
}
_WEEKDAY = f"(?P<day>{'|'.join(WEEKDAYS)})"
_DAY_FORMS = {
    "(?P<day>.+) or before": gettext_noop("{day} or the working day before"),
    "(?P<day>.+) or after": gettext_noop("{day} or the working day after"),
    "before (?P<day>.+)": gettext_noop("before {day}"),
    "after (?P<day>.+)": gettext_noop("after {day}"),
    f"last {_WEEKDAY}": gettext_noop("the last {day} of the month"),
    rf"(?P<n>\d)(?:st|nd|rd|th) {_WEEKDAY}": gettext_noop("{day} number {n} of the month"),
    r"(?P<n>\d+)(?:st|nd|rd|th)": gettext_noop("day {n} of the month"),
}


def describe_day_term(term: str) -> str:
    """Describe a day selector in words, such as ``the 10th``.

    Custom day names are unchanged.
    """
    if term in DAY_TERM_DESCRIPTIONS:
        return lazy_format(DAY_TERM_DESCRIPTIONS[term])
    match = _DAY_OF_MONTH.fullmatch(term)
    return term if match is None else lazy_format(_ORDINAL_TEMPLATES[match[2]], n=match[1])


def format_day_key(key: str) -> str:
    """Translate a set of days such as ``mon-fri`` into the user's language.

    English text is unchanged.
    """
    return key if get_language() == "en" else format_days_heading(key)


def format_days_heading(key: str) -> str:
    """Format a set of days as a table heading, such as "Mon to Fri" for ``mon-fri``.

    Custom day names are unchanged, even a name such as 周末. In English, so are days of the month such as
    ``15th``.
    """
    terms = key.split(", ")
    if get_language() == "en" and not all(map(is_weekday_term, terms)):
        return key
    return _(", ").join(map(_format_day_term, terms))


def _format_day_term(term: str) -> str:
    if term in DAY_TERM_DESCRIPTIONS:
        return _(DAY_TERM_DESCRIPTIONS[term])
    if is_weekday_term(term):
        first, *last = (_(_WEEKDAY_HEADINGS[day]) for day in term.split("-"))
        return _("{first} to {last}").format(first=first, last=last[0]) if last else first
    for pattern, template in _DAY_FORMS.items():
        if match := re.fullmatch(pattern, term):
            parts = {name: _format_day_term(part) for name, part in match.groupdict().items()}
            return _(template).format(**parts)
    return term


def format_date_range(first: date, last: date) -> str:
    """Format a date range in words, such as "3 to 7 May 2027"."""
    if get_language() == "zh":
        return f"{first} 至 {last}" if first != last else f"{first}"
    if (first.year, first.month) == (last.year, last.month):
        return f"{first.day} to {last.day} {last:%B %Y}" if first != last else f"{first.day} {first:%B %Y}"
    year = f" {first.year}" if first.year != last.year else ""
    return f"{first.day} {first:%B}{year} to {last.day} {last:%B %Y}"


def describe_dates(journey: Journey, days: Collection[date]) -> str:
    """Describe a set of dates in words, using the journey map's names for types of day.

    Return an empty string if the dates include an ordinary day for every open weekday. If several terms match
    a date, the last one is used.
    """
    if journey.arrivals.recorded is not None or set(journey.open_dates) <= set(days):
        return ""
    terms = dict.fromkeys(
        term for key in journey.day_keys for term in parse_day_terms(key, journey.day_types)
    )
    words = [term for term in reversed(terms) if not is_weekday_term(term)]
    booked = journey.arrivals.booked
    other = (
        lazy_format("days with appointments") if booked is not None and set(days) <= set(booked.dates) else ""
    )
    named = {day: next((word for word in words if journey.calendar.holds(word, day)), other) for day in days}
    ordinary_weekdays = sorted({day.weekday() for day, word in named.items() if not word})
    if ordinary_weekdays == sorted({day.weekday() for day in journey.open_dates}):
        return ""
    special = [format_day_key(word) for day, word in named.items() if day.weekday() not in ordinary_weekdays]
    return join_with_commas(
        dict.fromkeys([describe_weekdays(ordinary_weekdays), *special] if ordinary_weekdays else special)
    )


def describe_overload(journey: Journey, overload: Overload) -> str:
    """Say by how much, at what times and on which days the workload exceeds staff capacity."""
    load, days = overload.description, describe_dates(journey, overload.days)
    return lazy_format("{load} on {days}", load=load, days=days) if days else load


CALENDAR_DAYS = 28
"""Number of days that `format_calendar` shows."""


def format_calendar(journey: Journey, first: date) -> str:
    """Format a 4-week calendar with opening hours, arrivals, staffing and holidays."""
    lines = []
    for day in (first + timedelta(days=number) for number in range(CALENDAR_DAYS)):
        named = [name for name in journey.day_types if journey.calendar.holds(name, day)]
        holiday = get_holiday_name(journey.country, day) if journey.country else ""
        names = ", ".join([*named, *([holiday] if holiday else [])])
        hours = journey.hours_on(day)
        if hours is None:
            day_text = _("closed")
        else:
            sources = list_arrival_sources(journey, day, [day])
            customers = sum(source.count_per_day(hours) for source in sources if not source.is_out_of_hours)
            rosters = [_format_roster(name, journey.roster_on(name, day), hours) for name in journey.staff]
            spans = ", ".join(map(format_span, hours.spans))
            arrivals_text = _("{n} customers").format(n=f"{customers:4.0f}")
            day_text = f"{spans}  {arrivals_text}  {_('; ').join(rosters)}"
        if outside := list(_describe_out_of_hours(journey, day)):
            day_text += "  " + _("out of hours: {}").format(_("; ").join(outside))
        weekday = WEEKDAYS[day.weekday()]
        weekday = weekday if get_language() == "en" else _(weekday.capitalize())
        lines.append(f"  {weekday} {day}  {day_text}{f'  ({names})' if names else ''}")
    days = [first + timedelta(days=number) for number in range(CALENDAR_DAYS)]
    notes = list_holiday_notes(journey, days)
    if journey.country and not has_bank_holiday_data(journey.country):
        notes.append(
            _("{country}: only public holidays are included; there is no data on additional bank holidays")
        )
    return "\n".join([*lines, *(f"  {note.format(country=journey.country)}" for note in notes)])


def _describe_out_of_hours(journey: Journey, day: date) -> Iterator[str]:
    """Yield the arrivals in channels and the shifts on files while the branch is closed on a date."""
    if customers := count_out_of_hours_arrivals(journey, [day]).sum():
        yield _("{n} customers").format(n=f"{customers:.0f}")
    for name in list_groups_with_own_shifts(journey):
        steps = [*count_staff_outside_hours(journey, name, day), (MINUTES_PER_DAY, 0)]
        changes = [next(run) for _count, run in groupby(steps, lambda step: step[1])]
        if periods := [
            f"{n:g} × {format_span((start, end))}" for (start, n), (end, _n) in pairwise(changes) if n
        ]:
            yield f"{name} {_(', ').join(periods)}"


def list_holiday_notes(journey: Journey, days: Sequence[date]) -> list[str]:
    """Return notes that ask the user to confirm how the branch handles holidays on the given dates."""
    country, notes = journey.country, list[str]()
    if not country:
        return notes
    mentions_holidays = any("holiday" in key for key in journey.day_keys)
    for day in days:
        name = get_holiday_name(country, day)
        if name and not mentions_holidays and journey.hours_on(day) is not None:
            question = _(
                "{day} is {name}. If the branch is closed that day, write holiday: closed under hours"
            )
            notes.append(question.format(day=day, name=name))
        if journey.hours_on(day) is not None and (regions := find_regions_on_holiday(country, day)):
            text = _(
                "{day} is a holiday only in {regions}. To include it, specify the region, such as country: "
                "{region}"
            )
            notes.append(text.format(day=day, regions=_(", ").join(regions[:5]), region=regions[0]))
    gaps = describe_calendar_gaps(country, {day.year for day in days})
    return [*notes, *(translate_lazy(join_messages(gap)) for gap in gaps)]


def describe_calendar_gaps(country: str, years: Iterable[int]) -> Iterator[tuple[str, str]]:
    """Yield what the holiday data of a country lacks in some years, each with its remedy."""
    for year in sorted(years):
        if not has_holiday_data(country, year):
            problem = lazy_format("{}: there is no holiday data for {}", country, year)
            yield problem, lazy_format("list the closed dates under hours")
        elif is_weekend_schedule_missing(country, year):
            problem = lazy_format(
                "{} has no holiday schedule for {} yet, so that year has only the statutory holidays and no "
                "working weekends",
                country,
                year,
            )
            hint = lazy_format(
                "once it is announced, run pip install --upgrade holidays, or list the dates of holiday and "
                "working weekend under day_types"
            )
            yield problem, hint


def _format_roster(name: str, steps: StepFunction, hours: OpeningHours) -> str:
    """Format a staff group's headcount through the day as text."""
    before = get_step_value(steps, hours.open_min)
    parts = [f"{before:g}"]
    for minute, count in steps:
        if hours.open_min < minute < hours.close_min and count != before:
            parts.append(_("{n} from {time}").format(n=f"{count:g}", time=format_time(minute)))
            before = count
    return f"{name} {_(', ').join(parts)}"
