"""Which weekdays are alike, and what days are called: by a map, in a sentence and above a table."""

from __future__ import annotations

import re
from collections.abc import Collection, Hashable, Mapping, Sequence
from datetime import date, timedelta
from typing import TypeVar

from journeysim.journey.calendar.days import OpeningHours, Steps, is_weekdays, show_span, terms_of, value_at
from journeysim.journey.calendar.public_holidays import (
    holiday_name,
    holidays_elsewhere,
    knows_bank_holidays,
    lacks_worked_weekends,
)
from journeysim.journey.checks.workload import sources
from journeysim.journey.schema.model import Journey
from journeysim.language import _, filled, in_a_row, marked, spoken_language
from journeysim.units import WEEKDAYS, show_time

Alike = TypeVar("Alike", bound=Hashable)


def weekdays_key(weekdays: list[int]) -> str:
    """Weekdays as a key names them: ``mon-fri``, or ``mon, wed``."""
    if len(weekdays) > 2 and weekdays[-1] - weekdays[0] == len(weekdays) - 1:
        return f"{WEEKDAYS[weekdays[0]]}-{WEEKDAYS[weekdays[-1]]}"
    return ", ".join(WEEKDAYS[day] for day in weekdays)


def weekdays_alike(by_weekday: Mapping[int, Alike]) -> dict[Alike, list[int]]:
    """Weekdays that have the same, by what they have."""
    alike: dict[Alike, list[int]] = {}
    for weekday, value in sorted(by_weekday.items(), key=lambda item: item[0]):
        alike.setdefault(value, []).append(weekday)
    return alike


WEEKDAYS_SAID = (
    marked("mon"), marked("tue"), marked("wed"), marked("thu"), marked("fri"), marked("sat"), marked("sun")
)  # fmt: skip


EVERY_WEEKDAY = (
    marked("Mondays"), marked("Tuesdays"), marked("Wednesdays"), marked("Thursdays"), marked("Fridays"),
    marked("Saturdays"), marked("Sundays"),
)  # fmt: skip


def weekdays_said(weekdays: list[int]) -> str:
    """Weekdays in a sentence, which English names as `weekdays_key` does."""
    names = [filled(WEEKDAYS_SAID[day]) for day in weekdays]
    if "-" in weekdays_key(weekdays):
        return filled("{first}-{last}", first=names[0], last=names[-1])
    return in_a_row(names)


_WEEKDAYS = {
    "mon": marked("Mon"),
    "tue": marked("Tue"),
    "wed": marked("Wed"),
    "thu": marked("Thu"),
    "fri": marked("Fri"),
    "sat": marked("Sat"),
    "sun": marked("Sun"),
    "every day": marked("Every day"),
}
_DAY_OF_MONTH = re.compile(r"(\d+)(st|nd|rd|th)(?: or (?:before|after))?")
_NTH = {
    "st": marked("the {n}st"),
    "nd": marked("the {n}nd"),
    "rd": marked("the {n}rd"),
    "th": marked("the {n}th"),
}
_DAYS_SAID = {
    "last day": marked("the last day of the month"),
    "last day or before": marked("the last working day of the month"),
    "1st or after": marked("the first working day of the month"),
    "holiday": marked("public holidays"),
    "before holiday": marked("the working day before a public holiday"),
    "after holiday": marked("the working day after a public holiday"),
    "working weekend": marked("weekend days that are worked for a public holiday"),
}


def day_said(term: str) -> str:
    """Dates in a sentence, such as ``the 10th``; a name of the map's own as it is."""
    if term in _DAYS_SAID:
        return filled(_DAYS_SAID[term])
    match = _DAY_OF_MONTH.fullmatch(term)
    return term if match is None else filled(_NTH[match[2]], n=match[1])


def day_text(key: str) -> str:
    """A kind of day in a sentence or a table, where English has the map's own word."""
    return key if spoken_language() == "en" else days_heading(key)


def days_heading(key: str) -> str:
    """A key such as ``mon-fri`` as a heading has it; a name of the map's own as it is, also one like 周末.

    Days of the month, such as ``15th``, are English as they stand.
    """
    terms = key.split(", ")
    if spoken_language() == "en" and not all(map(is_weekdays, terms)):
        return key
    names = {day: _(name) for day, name in _WEEKDAYS.items()}

    def text(term: str) -> str:
        if term in _DAYS_SAID:
            return _(_DAYS_SAID[term])
        if match := _DAY_OF_MONTH.fullmatch(term):
            return _("day {n} of the month").format(n=match[1])
        if not is_weekdays(term):
            return term
        first, dash, last = term.partition("-")
        return _("{first} to {last}").format(first=names[first], last=names[last]) if dash else names[first]

    return _(", ").join(map(text, terms))


def period(first: date, last: date) -> str:
    """From when to when, in words."""
    if spoken_language() == "zh":
        return f"{first} 至 {last}" if first != last else f"{first}"
    if (first.year, first.month) == (last.year, last.month):
        return f"{first.day} to {last.day} {last:%B %Y}" if first != last else f"{first.day} {first:%B %Y}"
    year = f" {first.year}" if first.year != last.year else ""
    return f"{first.day} {first:%B}{year} to {last.day} {last:%B %Y}"


def days_text(journey: Journey, days: Collection[date]) -> str:
    """Some open dates as the map names them; nothing where usual days of all weekdays are among them.

    Of several words that name a date the last one counts.
    """
    if journey.arrivals.recorded is not None or set(journey.open_dates) <= set(days):
        return ""
    terms = dict.fromkeys(term for key in journey.day_keys for term in terms_of(key, journey.days))
    words = [term for term in reversed(terms) if not is_weekdays(term)]
    booked = journey.arrivals.booked
    other = filled("days with appointments") if booked is not None and set(days) <= set(booked.dates) else ""
    named = {day: next((word for word in words if journey.calendar.holds(word, day)), other) for day in days}
    usual = sorted({day.weekday() for day, word in named.items() if not word})
    if usual == sorted({day.weekday() for day in journey.open_dates}):
        return ""
    special = [day_text(word) for day, word in named.items() if day.weekday() not in usual]
    return in_a_row(dict.fromkeys([weekdays_said(usual), *special] if usual else special))


CALENDAR_DAYS = 28
"""Days that `calendar_text` shows."""


def calendar_text(journey: Journey, first: date) -> str:
    """Calendar of four weeks: hours, customers who come, who is on duty, and named days."""
    lines = []
    for day in (first + timedelta(days=number) for number in range(CALENDAR_DAYS)):
        named = [name for name in journey.days if journey.calendar.holds(name, day)]
        holiday = holiday_name(journey.country, day) if journey.country else ""
        names = ", ".join([*named, *([holiday] if holiday else [])])
        hours = journey.hours_on(day)
        if hours is None:
            day_text = _("closed")
        else:
            customers = sum(source.per_day(hours) for source in sources(journey, day, [day]))
            rosters = [_roster_text(name, journey.roster_on(name, day), hours) for name in journey.staff]
            spans = ", ".join(map(show_span, hours.spans))
            come = _("{n} customers").format(n=f"{customers:4.0f}")
            day_text = f"{spans}  {come}  {_('; ').join(rosters)}"
        weekday = WEEKDAYS[day.weekday()]
        weekday = weekday if spoken_language() == "en" else _(weekday.capitalize())
        lines.append(f"  {weekday} {day}  {day_text}{f'  ({names})' if names else ''}")
    days = [first + timedelta(days=number) for number in range(CALENDAR_DAYS)]
    notes = holiday_notes(journey, days)
    if journey.country and not knows_bank_holidays(journey.country):
        notes.append(_("{country}: public holidays; days on which only banks are shut are not known"))
    return "\n".join([*lines, *(f"  {note.format(country=journey.country)}" for note in notes)])


def holiday_notes(journey: Journey, days: Sequence[date]) -> list[str]:
    """Questions about holidays among some dates that only people can answer."""
    country, notes = journey.country, list[str]()
    if not country:
        return notes
    is_told = any("holiday" in key for key in journey.day_keys)
    for day in days:
        name = holiday_name(country, day)
        if name and not is_told and journey.hours_on(day) is not None:
            question = _("{day} is {name}: is the branch open? If not, write holiday: closed under hours")
            notes.append(question.format(day=day, name=name))
        if journey.hours_on(day) is not None and (regions := holidays_elsewhere(country, day)):
            text = _("{day} is a holiday in {regions} alone: name the region, such as country: {region}")
            notes.append(text.format(day=day, regions=_(", ").join(regions[:5]), region=regions[0]))
    notes += [
        _("{country} has not said yet which weekends it works in {year}").format(country=country, year=year)
        for year in sorted({day.year for day in days})
        if lacks_worked_weekends(country, year)
    ]
    return notes


def _roster_text(name: str, steps: Steps, hours: OpeningHours) -> str:
    """A group with how many are on duty at opening, and from when on how many others."""
    before = value_at(steps, hours.open_min)
    parts = [f"{before:g}"]
    for minute, count in steps:
        if hours.open_min < minute < hours.close_min and count != before:
            parts.append(_("{n} from {time}").format(n=f"{count:g}", time=show_time(minute)))
            before = count
    return f"{name} {_(', ').join(parts)}"
