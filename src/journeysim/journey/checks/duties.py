"""A roster as people read it: who works from when to when, when they rest, and which rules that breaks.

Only who works when on a map counts, not how the roster came about: by a search, by hand or from a workbook.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import NamedTuple

from journeysim.journey.calendar.days import OpeningHours, Steps, is_weekdays, show_span, terms_of
from journeysim.journey.calendar.public_holidays import is_weekend
from journeysim.journey.checks.day_texts import weekdays_alike, weekdays_key
from journeysim.journey.schema.model import Journey
from journeysim.language import _, marked
from journeysim.tables import Span
from journeysim.units import HALF_HOUR_MIN, MINUTES_PER_DAY


class Duty(NamedTuple):
    """People who work the same hours."""

    # start, end: minutes after midnight
    start: int
    end: int
    people: int  # how many they are
    breaks: tuple[Span, ...] = ()  # of all of them, ascending


Duties = tuple[Duty, ...]


def duties_on(journey: Journey, group: str, day: date, key: str = "") -> Duties:
    """The duties of a staff group on a date, the earliest first; nobody is taken for absent or ill.

    With ``key``, only those of shifts that name it.
    """
    hours, staff = journey.hours_on(day), journey.staff[group]
    if hours is None:
        return ()
    duties = [
        Duty(start, end, shift.size, breaks)
        for shift, breaks in staff.breaks_on(journey.calendar, day, hours)
        if not key or key in shift.keys
        for start, end in (hours.spans if shift.hours is None else (shift.times(hours),))
    ]
    counted = () if key else staff.counted_on(journey.calendar, day, hours)
    return tuple(sorted([*duties, *_stacked(counted, hours)]))


class Work(NamedTuple):
    """What somebody does on a day."""

    person: int | str  # a name, or a number from 1 where the map has no names
    group: str  # staff group in which they work
    spans: tuple[Span, ...]  # from when to when they are there, breaks left out, minutes after midnight


def work_on(journey: Journey, group: str, day: date) -> tuple[Work, ...]:
    """What everybody in a staff group does on a date, the absent left out; names first."""
    hours, staff = journey.hours_on(day), journey.staff[group]
    if hours is None:
        return ()
    works: list[Work] = []
    for shift, breaks in staff.breaks_on(journey.calendar, day, hours, with_absent=False):
        for place, person in enumerate(shift.everybody):
            spans = hours.spans if shift.hours is None else (shift.times(hours),)
            if breaks:
                # Who eats late on one day eats early on the next.
                spans = _without(spans, breaks[(place + day.toordinal()) % len(breaks)])
            works += [Work(person, group, spans)] if spans else []
    for duty in _stacked(staff.counted_on(journey.calendar, day, hours, with_absent=False), hours):
        works += [Work(0, group, ((duty.start, duty.end),))] * duty.people
    named = [work for work in works if isinstance(work.person, str)]
    others = sorted((work for work in works if not isinstance(work.person, str)), key=lambda work: work.spans)
    return (*named, *(work._replace(person=number) for number, work in enumerate(others, 1)))


def _without(spans: Iterable[Span], pause: Span) -> tuple[Span, ...]:
    """Times with a break taken out."""
    parts = [part for a, b in spans for part in ((a, min(b, pause[0])), (max(a, pause[1]), b))]
    return tuple(part for part in parts if part[0] < part[1])


def _stacked(steps: Steps, hours: OpeningHours) -> Iterable[Duty]:
    """Duties that give these counts: the second person works while there are two or more."""
    spans: Counter[Span] = Counter()
    for number in range(1, int(max((count for _minute, count in steps), default=0)) + 1):
        start = None
        for minute, count in (*(step for step in steps if step[0] < hours.close_min), (hours.close_min, 0)):
            if count >= number and start is None:
                start = max(minute, hours.open_min)
            if count < number and start is not None:
                spans[start, minute] += 1
                start = None
    return [Duty(start, end, people) for (start, end), people in spans.items()]


def usual_duties(journey: Journey, dates: Iterable[date]) -> dict[str, dict[str, Duties]]:
    """The duties of each group of people on usual days, by days and group.

    Parameters
    ----------
    dates : of which the most frequent duties of each weekday are the usual ones.

    Returns
    -------
    By names of weekdays that are alike, then by other days that shifts name, such as ``pay day``, with the
    duties that these shifts add.
    """
    people = [name for name, group in journey.staff.items() if group.kind == "person"]
    shifts = [shift for name in people for shift in (journey.staff[name].shifts or {}).values()]
    terms = {key: terms_of(key, journey.days) for shift in shifts for key in shift.keys}
    others = {key: ", ".join(days) for key, days in terms.items() if not all(map(is_weekdays, days))}
    by_weekday: dict[int, Counter[tuple[Duties, ...]]] = {}
    on_others: dict[str, tuple[Duties, ...]] = {}
    for day in dates:
        named = [key for key in others if journey.calendar.holds(key, day)]
        for key in named:
            on_others.setdefault(others[key], tuple(duties_on(journey, name, day, key) for name in people))
        if not named and journey.hours_on(day) is not None:
            duties = tuple(duties_on(journey, name, day) for name in people)
            by_weekday.setdefault(day.weekday(), Counter())[duties] += 1
    alike = weekdays_alike({weekday: seen.most_common(1)[0][0] for weekday, seen in by_weekday.items()})
    week = {weekdays_key(weekdays): duties for duties, weekdays in alike.items()} | on_others
    return {days: dict(zip(people, duties, strict=True)) for days, duties in week.items()}


_DAY, _WEEK = timedelta(days=1), timedelta(weeks=1)
MOST_DAYS = 5
"""On how many days of a week people work: use."""
_WEEKS_IN_BALANCE, _MOST_MORE = 3, 0.2
"""Weeks whose missing hours are due now, and the share of a week's hours that they can add: assumption."""
_MOST_HOURS = 48
"""Of a week: European law."""

WorkByName = Mapping[date, Mapping[str, Work]]
"""What everybody with a name works, by date."""


@dataclass(frozen=True, order=True)
class Lack:
    """Something that a roster cannot hold."""

    rule: str  # one of `_SAID`
    on: str  # kind of day; empty for the whole week
    missing: float  # people, or hours of rest or of somebody's contract
    where: str = ""  # the touchpoint, the group or the person concerned; empty for all
    at: int = 0  # half hour, minutes after midnight


def hours_of(work: Work) -> float:
    """Paid hours of a day's work."""
    return sum(end - start for start, end in work.spans) / 60


def works_by_name(journey: Journey, dates: Iterable[date]) -> dict[date, dict[str, Work]]:
    """Who works when, by date and name."""
    groups = [name for name, group in journey.staff.items() if group.kind == "person"]
    return {
        day: {
            work.person: work
            for group in groups
            for work in work_on(journey, group, day)
            if isinstance(work.person, str)
        }
        for day in dates
    }


def written_dates(journey: Journey, first: date, end: date) -> list[date]:
    """Dates before ``end`` that are in weeks for which somebody wrote down who works."""
    dates = [first + timedelta(days=number) for number in range((end - first).days)]
    groups = [group for group in journey.staff.values() if group.people]
    return [day for day in dates if any(group.is_planned(journey.calendar, day) for group in groups)]


def days_and_hours_due(
    journey: Journey, name: str, first: date, dates: Collection[date], known: WorkByName
) -> tuple[int, float]:
    """Days of work and paid hours that a contract leaves for seven days.

    A day of leave counts as worked, and so does a working day on which the branch is closed. Hours that the
    weeks before lacked are due now, and those beyond the contract are not.

    Parameters
    ----------
    first : of the seven days.
    dates : those on which the branch is open.
    known : who works when in the weeks before that stand on the map.
    """
    days, hours = _of_contract(journey, name, first, dates)
    balance = 0.0
    for number in range(1, _WEEKS_IN_BALANCE + 1):
        week = [first - number * _WEEK + day * _DAY for day in range(_WEEK.days)]
        if any(day in known for day in week):
            opened = [day for day in week if journey.hours_on(day)]
            balance += _of_contract(journey, name, week[0], opened)[1] - _planned(known, name, week)
    most_more = _MOST_MORE * journey.people[name].hours
    return days, min(max(hours + min(balance, most_more), 0), max(_MOST_HOURS, hours)) if days else 0.0


def _of_contract(journey: Journey, name: str, first: date, dates: Collection[date]) -> tuple[int, float]:
    """Days and hours of a contract in a week, without leave and closed days."""
    calendar, employee = journey.calendar, journey.people[name]
    group = next(group for group in journey.staff.values() if name in (group.people or ()))
    week = [first + number * _DAY for number in range(_WEEK.days)]
    usual = [
        day
        for day in week
        if employee.can_work_on(calendar, day)
        and any(journey.hours_on(day + by * _WEEK) for by in (-1, 0, 1))
    ]
    away = [day for day in usual if day not in dates or group.is_away(name, calendar, day)]
    most = min(MOST_DAYS, len(usual))
    left = max(most - sum(not is_weekend(journey.country, day) for day in away), 0)
    return left, employee.hours * left / max(most, 1)


def first_of_week(dates: Collection[date]) -> date:
    """First of the seven days by which contracts are counted: the Monday, if all dates are of its week."""
    first = min(dates)
    monday = first - timedelta(days=first.weekday())
    return monday if max(dates) < monday + _WEEK else first


def unplanned_hours(journey: Journey, dates: Sequence[date]) -> float:
    """Hours of contracts without a duty in the first week of some open dates: they are paid anyway."""
    first = first_of_week(dates[:1])
    week = [day for day in dates if day < first + _WEEK]
    known = works_by_name(journey, week)
    return sum(
        max(_of_contract(journey, name, first, week)[1] - _planned(known, name, week), 0.0)
        for name in journey.people
    )


def _planned(known: WorkByName, name: str, dates: Iterable[date]) -> float:
    return sum(hours_of(known[day][name]) for day in dates if name in known.get(day, {}))


def broken_rules(journey: Journey, dates: Sequence[date], week_from: date | None = None) -> tuple[Lack, ...]:
    """Which rules of work the roster of some open dates breaks, by person and day.

    Parameters
    ----------
    dates : ascending.
    week_from : first of the seven days whose open dates these are: then contracts are looked at, too.
    """
    if not journey.people or not dates:
        return ()
    first = min(dates[0], week_from or dates[0])
    beside = written_dates(journey, first - _WEEKS_IN_BALANCE * _WEEK, dates[-1] + 2 * _DAY)
    known = works_by_name(journey, sorted({*beside, *dates}))
    lacks = [
        lack for day in dates for lack in (*_at_the_doors(journey, day), *_of_people(journey, day, known))
    ]
    if dates[-1] + _DAY in known:
        lacks += _rests(journey, dates[-1] + _DAY, known)
    for name in journey.people if week_from else ():
        due = days_and_hours_due(journey, name, first, dates, known)[1]
        # What earlier weeks lacked was named then.
        due = min(due, _of_contract(journey, name, first, dates)[1])
        missing = round(due - _planned(known, name, dates))
        lacks += [Lack("hours", "", missing, name)] if missing > 0 else []
    return tuple(sorted(lacks))


def _at_the_doors(journey: Journey, day: date) -> Iterator[Lack]:
    """Two people open and two close, and somebody of them may open the safe."""
    hours, people = journey.hours_on(day), journey.people
    assert hours is not None
    works = [
        work
        for name, group in journey.staff.items()
        if group.kind == "person"
        for work in work_on(journey, name, day)
    ]
    holders = {name for name, employee in people.items() if employee.keys}
    moments = [] if journey.goes_on(day - _DAY) else [(hours.open_min, hours.open_min)]
    if not journey.goes_on(day):
        slots = range(hours.open_min, hours.close_min, HALF_HOUR_MIN)
        moments.append((slots[-1], hours.close_min - 1))
    for slot, minute in moments:
        there = [work.person for work in works if work.spans[0][0] <= minute < work.spans[-1][1]]
        if (missing := min(2, len(people)) - len(there)) > 0:
            yield Lack("open and close", day.isoformat(), missing, at=slot)
        needed = min(journey.rules.keys or 1, len(holders))
        with_keys = len(holders.intersection(map(str, there)))
        if with_keys < needed:
            missing = needed - with_keys
            yield Lack("second key" if with_keys else "keys", day.isoformat(), missing, at=slot)


def _of_people(journey: Journey, day: date, known: WorkByName) -> Iterator[Lack]:
    """Everybody is rested, and there when they can be."""
    yield from _rests(journey, day, known)
    for name, work in known[day].items():
        if name in journey.people:
            begin, end = journey.people[name].window_on(journey.calendar, day)
            if work.spans[0][0] < begin or work.spans[-1][1] > end:
                yield Lack("when", day.isoformat(), 1, name, work.spans[0][0])


def _rests(journey: Journey, day: date, known: WorkByName) -> Iterator[Lack]:
    """Who begins too soon after the day before."""
    for name, work in known[day].items():
        night = known.get(day - _DAY, {}).get(name)
        if night is not None:
            rest = work.spans[0][0] + MINUTES_PER_DAY - night.spans[-1][1]
            if rest < journey.rules.rest:
                missing = round((journey.rules.rest - rest) / 60, 2)
                yield Lack("rest", day.isoformat(), missing, name, work.spans[0][0])


_SAID = {
    "on duty": marked("{day} at {times}: nobody is left for {where}."),
    "open and close": marked(
        "{day} at {times}: two people have to open and close, and one of them is missing."
    ),
    "keys": marked("{day} at {times}: nobody is there who may open the safe."),
    "second key": marked("{day} at {times}: too few are there who may open the safe."),
    "rest": marked("{where}: only {rest} h of rest before {day}."),
    "when": marked("{where}: planned on {day} at a time at which they cannot come."),
    "hours": marked("Fewer hours than agreed: {where}."),
}


def rules_said(journey: Journey, lacks: Iterable[Lack], day_name: Callable[[date], str]) -> Iterator[str]:
    """What a roster does not hold: one sentence for each rule and day, or person."""
    by_rule: defaultdict[tuple[str, str, str], list[Lack]] = defaultdict(list)
    for lack in lacks:
        by_rule[lack.rule, lack.on, lack.where * (lack.rule != "hours")].append(lack)
    for (rule, on, _where), of_rule in by_rule.items():
        places = [
            f"{lack.where} {lack.missing:g}" if rule == "hours" else lack.where or _("the branch")
            for lack in of_rule
        ]
        yield _(_SAID[rule]).format(
            day=day_name(date.fromisoformat(on)) if on else "",
            times=_half_hours({lack.at for lack in of_rule}),
            where=_(", ").join(dict.fromkeys(places)),
            rest=f"{journey.rules.rest / 60 - of_rule[0].missing:.3g}",
        )


def _half_hours(begins: set[int]) -> str:
    """From when to when half hours last, those that follow one another together."""
    first = sorted(begin for begin in begins if begin - HALF_HOUR_MIN not in begins)
    ends = sorted(begin + HALF_HOUR_MIN for begin in begins if begin + HALF_HOUR_MIN not in begins)
    return _(", ").join(map(show_span, zip(first, ends, strict=True)))
