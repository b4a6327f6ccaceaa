"""Day keys, such as ``mon-fri``, ``10th or before`` and ``after holiday``, and opening hours.

A map value that can vary by day is written as a mapping from day keys to values. If several keys match a
date, the last one applies. `Calendar` matches keys against dates, and `get_value_for_date` looks up the value
for a date.
"""

from __future__ import annotations

import re
from calendar import isleap
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import MAXYEAR, MINYEAR, date, timedelta
from functools import cached_property, lru_cache
from itertools import chain, pairwise, product
from typing import Annotated, Any, Literal, TypeVar

from pydantic import BeforeValidator, ConfigDict, Field, SerializeAsAny, Strict, WithJsonSchema

from journeysim.errors import format_inline_value
from journeysim.journey.calendar.public_holidays import is_public_holiday, is_working_day, is_working_weekend
from journeysim.journey.yaml.scalars import (
    MAX_NAME_LENGTH,
    FieldConstraint,
    ShortFormSchema,
    StrictModel,
    TimeOfDay,
    discriminate_by_shape,
    make_value_error,
    parse_time,
    union_tag,
)
from journeysim.journey.yaml.typed_text import EARLY_HOUR, has_doubtful_time
from journeysim.language import gettext_noop, lazy_format
from journeysim.tables.cell_dates import RANGE_SEPARATOR, Span, parse_time_range, parse_weekday
from journeysim.utils.units import (
    MINUTES_PER_DAY,
    NOON_MIN,
    ONE_DAY,
    REFERENCE_MONDAY,
    WEEKDAYS,
    format_end_time,
    format_time,
)

DAY_PATTERN = r"^(?![0-9.:hH\s]*$).+$"
"""Pattern for a day key: any text except a time of day, because a map can define its own day names."""


def _validate_day_key(value: object) -> object:
    if isinstance(value, int) and 1 <= value <= 31:
        raise make_value_error(
            "this is not a recognised day or a name defined under day_types",
            lazy_format("write {} for the day of the month", format_ordinal(value)),
        )
    return value


def format_ordinal(number: int) -> str:
    """Format a number as an English ordinal, such as ``1st``, ``2nd``, ``3rd`` or ``4th``."""
    ending = "th" if 10 < number < 14 else {1: "st", 2: "nd", 3: "rd"}.get(number % 10, "th")
    return f"{number}{ending}"


DayKey = Annotated[
    str,
    Strict(),
    BeforeValidator(_validate_day_key),
    WithJsonSchema({"type": "string", "pattern": DAY_PATTERN}),
]
"""A key that selects the days to which an entry applies, such as ``mon-fri`` or ``10th, last day``."""

DayName = Annotated[
    str,
    Strict(),
    Field(max_length=MAX_NAME_LENGTH),
    WithJsonSchema({"type": "string", "pattern": DAY_PATTERN}),
]
"""A custom name for a set of days, defined in the map's ``day_types`` section."""

DayKeys = Annotated[
    Annotated[DayKey, union_tag("text")] | Annotated[tuple[DayKey, ...], union_tag("list")],
    discriminate_by_shape("a day or a list of days is required", "for example mon-fri", numbers_as_text=True),
]

AtClose = Literal["serve", "leave"]

REFERENCE_WEEK = tuple(REFERENCE_MONDAY + number * ONE_DAY for number in range(7))
"""The 7 dates that represent Monday to Sunday when no actual date is given."""
_REFERENCE_YEARS = (REFERENCE_MONDAY.year, 2021, 2016, 2010)
"""Years with the same January, so that a key such as ``1st sat`` matches that week alike in each."""
_MAX_SEARCH_DAYS = 62
"""Maximum number of days that ``or before``, ``after`` and similar terms search for a banking day."""
COUNTRY_DAY_TERMS = {"holiday": is_public_holiday, "working weekend": is_working_weekend}
"""Day terms that are defined by the map's country, unless the map defines a day name with the same spelling.
"""
_WEEKDAY = f"({'|'.join(WEEKDAYS)})"
_DATE = r"(\d{4}-\d\d-\d\d)"


class Calendar:
    """A calendar that matches dates to patterns such as ``mon-fri``.

    Parameters
    ----------
    names : the day keys that each custom day name stands for.
    hours : the opening hours, which determine the banking days. A banking day is a working day of the country
        (Monday to Friday if there is no country) on which the branch is open. Entries whose keys themselves
        depend on banking days are ignored for this purpose.
    country : the country whose public holidays ``holiday`` matches, as in `Journey`; empty for none.
    keys : the other day keys that the map uses.
    schedules : the settings by day that need an entry for every open day, such as the arrival rates.
    """

    def __init__(
        self,
        names: Mapping[str, tuple[str, ...]],
        hours: Hours,
        country: str = "",
        keys: Sequence[str] = (),
        schedules: Sequence[object] = (),
    ) -> None:
        self._country, self._hours = country, hours
        self._keys, self._schedules = keys, schedules
        self.names: dict[str, tuple[str, ...]] = {}
        for name, keys in names.items():
            # A day name can refer only to names defined above it, which rules out circular definitions.
            self.names[name] = tuple(
                key for key in keys if all(map(self.is_known, parse_day_terms(key, self.names)))
            )
        self._bank_hours = {key: line for key, line in hours.lines.items() if not self._needs_bank_days(key)}
        self._terms: dict[str, list[str]] = {}
        self._weekdays: dict[str, set[int]] = {}  # of the keys that name only days of the week
        self._match_cache: dict[tuple[str, date], bool] = {}
        self._bank_days: dict[date, bool] = {}

    def holds(self, key: str, day: date) -> bool:
        """Return whether a date belongs to a set of days such as ``mon-fri``.

        One matching term is enough. Unknown terms never match.
        """
        if key in self._weekdays:
            return day.weekday() in self._weekdays[key]
        matches = self._match_cache.get((key, day))
        if matches is None:
            if key not in self._terms:
                self._terms[key] = parse_day_terms(key, self.names)
                if all(is_weekday_term(term) and term not in self.names for term in self._terms[key]):
                    self._weekdays[key] = parse_weekdays(key)
            matches = any(self._term_matches(term, day) for term in self._terms[key])
            self._match_cache[key, day] = matches
        return matches

    def is_bank_day(self, day: date) -> bool:
        """Return whether a date is a working day on which the branch is open."""
        if day not in self._bank_days:
            is_open = get_value_for_date(self._bank_hours, self, day) is not None
            self._bank_days[day] = is_open and is_working_day(self._country, day)
        return self._bank_days[day]

    def is_dated(self, day: date) -> bool:
        """Return whether the map singles out a date by writing it, alone or within a range."""
        return any(begin <= day <= end for begin, end in self._date_ranges)

    @cached_property
    def _date_ranges(self) -> list[tuple[date, date]]:
        return self._list_date_ranges([*self._hours.lines, *self._keys])

    def _list_date_ranges(self, keys: Iterable[str]) -> list[tuple[date, date]]:
        """Return the first and last day of each date or range that some day selectors spell out."""
        terms = (term for key in keys for term in parse_day_terms(key, self.names))
        written = (re.sub("^(after|before) ", "", item) for term in terms for item in self._expand_term(term))
        return sorted(set(filter(None, map(_parse_date_range, written))))

    @cached_property
    def example_week(self) -> list[date]:
        """The dates, Monday to Sunday, that stand for the map's ordinary days, in whatever year it is run.

        No written date falls in this week, unless the map describes no other open days.
        """
        weeks = [[day.replace(year=year) for day in REFERENCE_WEEK] for year in _REFERENCE_YEARS]
        if not self._date_ranges:
            return weeks[0]
        for week in weeks:
            if any(map(self._is_described, week)) and not any(map(self.is_dated, week)):
                return week
        for edge in chain.from_iterable(self._date_ranges):
            if MINYEAR + 1 < edge.year < MAXYEAR - 1:
                weeks += [_list_week(edge + timedelta(weeks=number)) for number in (0, 1, 2, -1)]

        def rate(week: list[date]) -> tuple[bool, int]:
            opened = sum(map(self._is_described, week))
            return opened > 0 and not any(map(self.is_dated, week)), opened

        return max(weeks, key=rate)

    def get_written_hours(self, day: date) -> OpeningHours | None:
        """Return the opening hours that the map gives for a date, even if nobody arrives on it."""
        hours: OpeningHours | None = get_value_for_date(self._hours.lines, self, day)
        return hours

    def _is_open(self, day: date) -> bool:
        return self.get_written_hours(day) is not None

    def _is_described(self, day: date) -> bool:
        """Return whether the branch is open on a date, and each required schedule has an entry for it."""
        return self._is_open(day) and all(
            get_value_for_date(schedule, self, day) is not None for schedule in self._schedules
        )

    @cached_property
    def open_weekdays(self) -> list[date]:
        """One example date for each weekday on which the branch is open."""
        return list(filter(None, map(self._find_open_example, self.example_week)))

    @cached_property
    def usual_week(self) -> list[date]:
        """The dates, Monday to Sunday, of the first week in which all `open_weekdays` are open."""
        for number in range(51):
            week = [day + timedelta(weeks=number) for day in self.example_week]
            if all(self._is_open(week[day.weekday()]) for day in self.open_weekdays):
                return week
        return self.example_week

    def _find_open_example(self, day: date) -> date | None:
        """Return an open date itself, or else a later one if its weekday is open for most of the year."""
        if self._is_open(day):
            return day
        year = (day + timedelta(weeks=number) for number in range(1, 51))
        later = [each for each in year if not self.is_dated(each)]
        opened = list(filter(self._is_open, later))
        return opened[0] if 2 * len(opened) > len(later) else None

    def is_known(self, term: str) -> bool:
        """Return whether a day selector such as ``mon-fri`` is recognised.

        A recognised term need not match any date in a given year.
        """
        if match := re.fullmatch(r"(after|before) (.+)", term):
            term = match[2]
        elif match := re.fullmatch(r"(.+) or (before|after)", term):
            return re.fullmatch(r"\d\d?(st|nd|rd|th)|last day", match[1]) is not None
        is_country_term = bool(self._country) and term in COUNTRY_DAY_TERMS
        return term in self.names or is_country_term or _compile_date_predicate(term) is not None

    def sample(self, keys: Iterable[str]) -> list[date]:
        """Return example dates for testing day patterns such as ``mon-fri``.

        The result is `example_week` if the keys refer only to days of the week. Otherwise it is whole years:
        those in which a date range of the keys begins or ends, or that of `example_week` if there is none.
        """
        keys = list(keys)
        terms = (term for key in keys for term in parse_day_terms(key, self.names))
        if all(is_weekday_term(item) for term in terms for item in self._expand_term(term)):
            return list(self.example_week)
        edges = list(chain.from_iterable(self._list_date_ranges(keys))) or self.example_week[:1]
        # The calendar's own first and last year stand for "always", and have no days before or after them.
        years = {min(max(edge.year, MINYEAR + 1), MAXYEAR - 1) for edge in edges}
        return [
            date(year, 1, 1) + number * ONE_DAY
            for year in sorted(years)
            for number in range(365 + isleap(year))
        ]

    def follows_country(self, keys: Iterable[str]) -> bool:
        """Return whether some day selectors refer to the country's holidays or working weekends."""
        terms = (term for key in keys for term in parse_day_terms(key, self.names))
        used = {re.sub("^(after|before) ", "", item) for term in terms for item in self._expand_term(term)}
        return bool(self._country) and not used.isdisjoint(COUNTRY_DAY_TERMS.keys() - self.names.keys())

    def _expand_term(self, term: str) -> list[str]:
        """Expand a user-defined name for a set of days into the days that the name stands for.

        Names within a definition are expanded recursively. The term itself comes first.
        """
        name = re.sub("^(after|before) ", "", term)
        meanings = [
            meaning for key in self.names.get(name, ()) for meaning in parse_day_terms(key, self.names)
        ]
        return [term, *(written for meaning in meanings for written in self._expand_term(meaning))]

    def _needs_bank_days(self, key: str) -> bool:
        return any(
            re.search("^(after|before) | or (after|before)$", item) is not None
            for term in parse_day_terms(key, self.names)
            for item in self._expand_term(term)
        )

    def _term_matches(self, term: str, day: date) -> bool:
        if term in self.names:
            return any(self.holds(item, day) for item in self.names[term])
        if predicate := _compile_date_predicate(term):
            return predicate(day)
        if self._country and term in COUNTRY_DAY_TERMS:
            return COUNTRY_DAY_TERMS[term](self._country, day)
        if match := re.fullmatch("(after|before) (.+)", term):
            return self._is_adjacent_bank_day(match[2], day, match[1], instead=False)
        if match := re.fullmatch("(.+) or (after|before)", term):
            itself = self.is_bank_day(day) and self.holds(match[1], day)
            return itself or self._is_adjacent_bank_day(match[1], day, match[2], instead=True)
        return False

    def _is_adjacent_bank_day(self, term: str, day: date, side: str, *, instead: bool) -> bool:
        """Return whether a date is the nearest banking day before or after a special day, such as a holiday.

        ``term`` gives the type of day, and ``side`` selects before or after. With ``instead``, ``day``
        qualifies only as a substitute for a matching day that is not a banking day.
        """
        if not self.is_bank_day(day) or self.holds(term, day):
            return False
        back = -ONE_DAY if side == "after" else ONE_DAY
        for _ in range(_MAX_SEARCH_DAYS):
            day += back
            is_bank_day = self.is_bank_day(day)
            if self.holds(term, day):
                return not (instead and is_bank_day)
            if is_bank_day:
                return False
        return False


def _list_week(day: date) -> list[date]:
    """Return the dates from Monday to Sunday around a date."""
    return [day + (number - day.weekday()) * ONE_DAY for number in range(7)]


def _parse_date_range(term: str) -> tuple[date, date] | None:
    """Return the first and last day of a written date or range of dates, or None for any other term."""
    match = re.fullmatch(rf"{_DATE}(?:\.\.{_DATE})?", term)
    if match is None:
        return None
    try:
        return date.fromisoformat(match[1]), date.fromisoformat(match[2] or match[1])
    except ValueError:
        return None


def parse_day_terms(key: str, names: Container[str] = ()) -> list[str]:
    """Split a day selector such as ``mon, wed`` at its commas and standardise each part.

    For example, both 周一至周五 and "Monday to Friday" become ``mon-fri``.

    Parameters
    ----------
    names : the map's custom day names. They are never converted, even if they are also Chinese words for
        days.
    """
    terms: list[str] = []
    for term in map(str.strip, key.split(",")):
        parts = [term] if term in names else [part.strip() for part in re.split("[，、和]", term)]
        normalised = [(part,) if part in names else normalise_day_term(part) for part in parts]
        # Unrecognised text is a custom day name, which can contain Chinese separators, so it is not split.
        terms += chain.from_iterable(normalised) if all(normalised) else [term]
    return terms


_CHINESE_DAY_TERMS = {
    "每天": ("every day",), "每日": ("every day",), "周末": ("sat", "sun"), "双休日": ("sat", "sun"),
    "节假日": ("holiday",), "法定节假日": ("holiday",), "公休日": ("holiday",),
    "调休上班日": ("working weekend",), "调休工作日": ("working weekend",),
    "月末": ("last day",), "月底": ("last day",), "每月最后一天": ("last day",),
}  # fmt: skip
_QUALIFIED_DAY = re.compile(r"(after |before |last |[1-5](?:st|nd|rd|th) )?(.+?)( or (?:before|after))?")
_NTH = r"([1-9]\d?)([日号]|st|nd|rd|th)?"
_DAYS_OF_MONTH = re.compile(rf"(每个?月)?{_NTH}(?:(?: to | ?[-~至到] ?){_NTH})?")
_DATES = re.compile(
    r"(\d{4})[-/年](\d\d?)[-/月](\d\d?)日?(?: ?[~至到–] ?(?:(\d{4})[-/年])?(?:(\d\d?)[-/月])?(\d\d?)日?)?"
)


@lru_cache(maxsize=4096)
def normalise_day_term(text: str) -> tuple[str, ...]:
    """Convert an informal description of days to the notation used in journey maps.

    Return an empty tuple if the description is ambiguous or not recognised.
    """
    if _compile_date_predicate(text) is not None:
        return (text,)
    if text in _CHINESE_DAY_TERMS:
        return _CHINESE_DAY_TERMS[text]
    if match := _DAYS_OF_MONTH.fullmatch(text):
        first = int(match[2])
        last = int(match[4] or match[2])
        is_day = (match[1] or match[3] or match[5]) and last <= 31
        return tuple(map(format_ordinal, range(first, last + 1))) if is_day else ()
    if match := _DATES.fullmatch(text):
        begin = [int(part) for part in match.groups()[:3]]
        end = [int(part or same) for part, same in zip(match.groups()[3:], begin, strict=True)]
        written = "..".join(dict.fromkeys("{}-{:02}-{:02}".format(*day) for day in (begin, end)))
        return (written,) if _compile_date_predicate(written) is not None else ()
    if (match := _QUALIFIED_DAY.fullmatch(text)) and (match[1] or match[3]):
        return tuple(f"{match[1] or ''}{term}{match[3] or ''}" for term in normalise_day_term(match[2]))
    ends = RANGE_SEPARATOR.split(text.removeprefix("每").removeprefix("逢"))
    weekdays = [WEEKDAYS[day] for end in ends if (day := parse_weekday(end)) is not None]
    is_plain = len(weekdays) == len(ends) < 3 and not re.search(r"\d", text)
    return ("-".join(weekdays),) if is_plain else ()


def is_weekday_term(term: str) -> bool:
    """Return whether a day selector, such as ``mon-fri``, depends only on the day of the week."""
    return re.fullmatch(f"every day|{_WEEKDAY}(-{_WEEKDAY})?", term) is not None


def parse_weekdays(key: str) -> set[int]:
    """Return the days of the week (Monday is 0) in a day selector such as ``mon-fri``.

    Other kinds of term are ignored.
    """
    named = [
        predicate
        for term in parse_day_terms(key)
        if is_weekday_term(term) and (predicate := _compile_date_predicate(term)) is not None
    ]
    return {day.weekday() for day in REFERENCE_WEEK for predicate in named if predicate(day)}


def is_by_day(value: object) -> bool:
    """Return whether a journey map setting has different values for different days.

    After parsing, day keys are strings, whereas times of day are numbers.
    """
    return isinstance(value, Mapping) and any(isinstance(key, str) for key in value)


def get_day_keys(value: object) -> list[str]:
    """Return the day selectors, such as ``mon-fri``, of a setting that varies by day.

    The list is empty if the setting is the same every day.
    """
    return [str(key) for key in value] if isinstance(value, Mapping) and is_by_day(value) else []


def get_value_for_date(value: Any, calendar: Calendar, day: date) -> Any:
    """Return the value that a setting which varies by day has on a given date.

    The last matching entry applies. The result is None if no day key matches. A value that does not vary by
    day is returned unchanged.
    """
    if not is_by_day(value):
        return value
    for key in reversed(value):
        if calendar.holds(key, day):
            return value[key]
    return None


def find_overriding_keys(key: str, lines: Iterable[str], names: Mapping[str, tuple[str, ...]]) -> list[str]:
    """Return the schedule entries, such as holidays, that override a new entry.

    A user who changes Thursdays does not mean to change a holiday or a specific date that falls on a
    Thursday. Such entries therefore stay below the new one, unless the map already overrides them with an
    overlapping entry that is at least as general as ``key``.
    """
    new = _DayKeyScope(key, names)
    below = list[str]()
    for line in reversed(list(lines)):
        other = _DayKeyScope(line, names)
        if other.specificity <= new.specificity and other.can_overlap(new):
            break
        below.append(line)
    return below[::-1]


class _DayKeyScope:
    """The days covered by a schedule key such as ``mon-fri``.

    ``specificity`` runs from 0 (days of the week) to 3 (exact dates), with days of the month and holidays in
    between.
    """

    def __init__(self, key: str, names: Mapping[str, tuple[str, ...]]) -> None:
        self._terms = [
            written
            for term in parse_day_terms(key, names)
            for item in names.get(term, (term,))
            for written in parse_day_terms(item)
        ]
        self.specificity = max(map(self._rate_specificity, self._terms), default=0)

    @staticmethod
    def _rate_specificity(term: str) -> int:
        if is_weekday_term(term):
            return 0
        if re.match(_DATE, term):
            return 3
        return 1 if _compile_date_predicate(re.sub(" or (before|after)$", "", term)) is not None else 2

    def can_overlap(self, other: _DayKeyScope) -> bool:
        """Return whether two day selectors, such as ``mon-fri``, can match the same date."""
        return any(_can_share_date(*terms) for terms in product(self._terms, other._terms))


def _can_share_date(one: str, other: str) -> bool:
    """Return whether two terms can match the same date. One that depends on the map is assumed to."""
    first = _compile_date_predicate(one)
    second = _compile_date_predicate(other)
    if first is None or second is None:
        return True
    ranges = filter(None, map(_parse_date_range, (one, other)))
    start = max((begin for begin, _end in ranges), default=REFERENCE_MONDAY)
    days = (start + number * ONE_DAY for number in range(min(366, (date.max - start).days - 7)))
    return any(first(day) and second(day) for day in days)


@lru_cache(maxsize=4096)
def _compile_date_predicate(term: str) -> Callable[[date], bool] | None:
    """Return a function that tests whether a date matches a day selector such as ``mon-fri``.

    Return None if the term is invalid, or if it depends on custom day names, the country or banking days.
    """
    if term == "every day":
        return lambda _: True
    if term == "last day":
        return lambda day: (day + ONE_DAY).month != day.month
    if match := re.fullmatch(f"{_WEEKDAY}(?:-{_WEEKDAY})?", term):
        first = WEEKDAYS.index(match[1])
        last = WEEKDAYS.index(match[2] or match[1])
        return lambda day: (day.weekday() - first) % 7 <= (last - first) % 7
    if dates := _parse_date_range(term):
        begin, end = dates
        return lambda day: begin <= day <= end
    if match := re.fullmatch(rf"([1-9]\d?)(?:st|nd|rd|th)(?: {_WEEKDAY})?", term):
        number, weekday = int(match[1]), match[2]
        if number > (5 if weekday else 31):
            return None
        if weekday:
            return lambda day: WEEKDAYS[day.weekday()] == weekday and (day.day + 6) // 7 == number
        return lambda day: day.day == number
    if match := re.fullmatch(f"last {_WEEKDAY}", term):
        last_weekday = match[1]
        return lambda day: WEEKDAYS[day.weekday()] == last_weekday and (day + 7 * ONE_DAY).month != day.month
    return None


_CLOSED_WORDS = ("closed", "Closed", "不营业", "休息", "停业", "关门")
_SPAN = re.compile(r"([0-9]{2}:[0-9]{2})\s*-\s*([0-9]{2}:[0-9]{2})", re.ASCII)


_SPAN_REQUIRED_MESSAGE = gettext_noop("a start and end time are required, in the form HH:MM-HH:MM")


def parse_span(value: object) -> Span:
    """Parse a time range such as ``08:30-17:30`` into its start and end, in minutes after midnight.

    An end time that is earlier than the start time is on the next day.
    """
    text = value.strip() if isinstance(value, str) else ""
    match = _SPAN.fullmatch(text)
    if match is None:
        normalised = _suggest_spans(text)
        is_one = normalised is not None and "," not in normalised
        raise make_value_error(
            _SPAN_REQUIRED_MESSAGE,
            lazy_format("write {}", normalised) if is_one else "for example 08:30-17:30",
        )
    begin = parse_time(match[1])
    until = parse_time(match[2])
    if begin in (until, until + MINUTES_PER_DAY):
        raise make_value_error("a start and end time are required", "write closed, or 00:00-24:00")
    if begin == MINUTES_PER_DAY:
        raise make_value_error(
            "a start and end time are required", lazy_format("write {}", format_span((0, until)))
        )
    return begin, until if until > begin else until + MINUTES_PER_DAY


def normalise_spans(text: str) -> str | None:
    """Rewrite informal hours, such as "9 to 17" or "9-12 and 14-17", in the ``HH:MM-HH:MM`` format.

    "8.30 - 17.30" and "9-5" are also understood. Return None if the text is not recognised.
    """
    parts = re.split(r"\s*(?:[,;，；、和]|\band\b)\s*|(?<=\d)\s+(?=\d)", text.strip())
    spans = [span for part in parts if (span := parse_time_range(part)) is not None]
    for number, ((_, closed), (opens, closes)) in enumerate(pairwise(spans), start=1):
        if opens < closed <= opens + 720 and closes <= 720:  # an afternoon on the twelve-hour clock
            spans[number] = (opens + 720, closes + 720)
    return ", ".join(map(format_span, spans)) if len(spans) == len(parts) else None


def _suggest_spans(text: str) -> str | None:
    """Return what informal hours probably mean, where ``1:00-5:00`` is an afternoon."""
    span = parse_time_range(text)
    if span and not re.fullmatch(r"[\d\W]+", text):
        start, end = span
        if has_doubtful_time(text) and (end - start) % MINUTES_PER_DAY > NOON_MIN:
            return format_span((start, end + NOON_MIN if end <= NOON_MIN else end - NOON_MIN))
        return normalise_spans(text)
    if span and EARLY_HOUR.match(text) and span[0] < span[1] < NOON_MIN:
        return format_span((span[0] + NOON_MIN, span[1] + NOON_MIN))
    return (suggest_daytime([span]) if span else None) or normalise_spans(text)


def suggest_daytime(spans: Sequence[Span]) -> str | None:
    """Return the hours that ``09:00-05:00`` would be on the twelve-hour clock, or None if no others fit."""
    written = [time % MINUTES_PER_DAY or time for span in spans for time in span]
    times = written[:1]
    for place, time in enumerate(written[1:], start=1):
        is_behind = time <= times[-1] if place % 2 else time < times[-1]
        times.append(time + NOON_MIN if is_behind and 60 <= time < NOON_MIN else time)
    if times == written or times != sorted(times) or times[0] >= NOON_MIN + 60:
        return None
    return ", ".join(map(format_span, zip(times[::2], times[1::2], strict=True)))


def format_span(span: Span) -> str:
    """Format a time range as ``HH:MM-HH:MM``."""
    return f"{format_time(span[0])}-{format_end_time(span[1])}"


def parse_spans(value: object) -> tuple[Span, ...]:
    """Parse a day's opening hours into time ranges in ascending order.

    The result is empty for ``closed`` or ``不营业``. A range whose start time is earlier than the end of the
    previous range is on the next day.

    Raises
    ------
    PydanticCustomError
        If the text is malformed, or if the ranges overlap or are out of order.
    """
    if value in _CLOSED_WORDS:
        return ()
    parts = str(value).split(",")
    if not all(_SPAN.fullmatch(part.strip()) for part in parts) and (
        normalised := _suggest_spans(str(value))
    ):
        raise make_value_error(_SPAN_REQUIRED_MESSAGE, lazy_format("write {}", normalised))
    written = tuple(map(parse_span, parts))
    spans = written[:1]
    for opens, closes in written[1:]:
        morning = MINUTES_PER_DAY * (opens < spans[-1][1])
        spans += ((opens + morning, closes + morning),)
    if spans != written:
        _check_overnight_spans(written, spans)
    return spans


def _check_overnight_spans(written: Sequence[Span], spans: Sequence[Span]) -> None:
    """Raise an error if overnight opening hours overlap or are out of order."""
    by_clock = sorted(written)
    next_opening = by_clock[0][0] + MINUTES_PER_DAY
    if any(opens < closes for (_, closes), (opens, _) in pairwise([*by_clock, (next_opening, next_opening)])):
        raise make_value_error("these time ranges overlap")
    rest = spans[0][0] + MINUTES_PER_DAY - spans[-1][1]
    over_midnight = [
        opens - closes for (_, closes), (opens, _) in pairwise(spans) if closes <= MINUTES_PER_DAY <= opens
    ]
    # A real break over midnight is shorter than the closure between two working days. A longer one means that
    # the morning was simply listed last.
    if rest < 0 or any(pause >= rest for pause in over_midnight):
        starts_at_night = EARLY_HOUR.match(str(by_clock[0][0] // 60))
        daytime = suggest_daytime(written) if starts_at_night else None
        raise make_value_error(
            "these time ranges are out of order",
            lazy_format("write {}", daytime or ", ".join(map(format_span, by_clock))),
        )


SPAN_PATTERN = r"\d{2}:\d{2}\s*-\s*\d{2}:\d{2}"

TimeSpan = Annotated[
    Span, BeforeValidator(parse_span), WithJsonSchema({"type": "string", "pattern": f"^{SPAN_PATTERN}$"})
]
"""A time range, written as HH:MM-HH:MM."""

_SPANS_SCHEMA = {
    "type": "string",
    "pattern": f"^({'|'.join(_CLOSED_WORDS)}|{SPAN_PATTERN}(\\s*,\\s*{SPAN_PATTERN})*)$",
}
Spans = Annotated[tuple[Span, ...], BeforeValidator(parse_spans), WithJsonSchema(_SPANS_SCHEMA)]
"""One day's opening hours as text, such as ``09:00-12:30, 14:00-16:30`` or ``closed``."""


Minute = TypeVar("Minute", int, float)

StepFunction = tuple[tuple[int, float], ...]
"""A step function of time, as ascending (start minute, value) pairs. It is 0 before the first step."""


def get_step_value(steps: Iterable[tuple[int, float]], minute: int) -> float:
    """Return the value of a step function at a given minute, or 0 before the first step."""
    value = 0.0
    for start, step in steps:
        if start <= minute:
            value = step
    return value


@dataclass(frozen=True)
class OpeningHours:
    """The opening hours of one day on which the branch is open."""

    # Opening periods in ascending order. Overnight hours belong to the day on which they start.
    spans: tuple[Span, ...]
    at_close: AtClose  # at closing, ``serve`` the waiting customers or make them ``leave``
    # Times of day from this minute on belong to the previous evening, for hours that start after midnight.
    evening_min: int = MINUTES_PER_DAY + 1

    @property
    def open_min(self) -> int:
        """The day's first opening time, in minutes after midnight."""
        return self.spans[0][0]

    @property
    def close_min(self) -> int:
        """The day's last closing time, in minutes after midnight; above 1440 for overnight hours."""
        return self.spans[-1][1]

    @property
    def total_min(self) -> int:
        """The minutes for which the branch is open."""
        return sum(end - start for start, end in self.spans)

    @property
    def pauses(self) -> tuple[Span, ...]:
        """The closures between the day's opening periods."""
        return tuple((closes, opens) for (_, closes), (opens, _) in pairwise(self.spans))

    @property
    def nearer_to_opening_min(self) -> int:
        """The time just after the midpoint between closing and reopening.

        It is in minutes after midnight, assuming the same hours every day.
        """
        return (self.close_min + self.open_min + MINUTES_PER_DAY) // 2 + 1

    def minute(self, time: Minute) -> Minute:
        """Convert a clock time to minutes since 00:00 of the working day.

        If the opening hours run overnight, 1440 is added to a time on the next morning.
        """
        later = time + 1440
        return later if time < self.open_min and later < self.close_min else time

    def steps(self, value: float | Mapping[int, float] | None) -> StepFunction:
        """Convert a setting that may vary by time of day to a step function over one working day.

        The setting is a constant, or a mapping from times of day to values.
        """
        if value is None:
            return ()
        if not isinstance(value, Mapping):
            return ((0, value),)
        steps = [(self.minute(time), number) for time, number in value.items()]
        if (time := self.holds_at_opening(list(value))) is not None:
            steps.append((self.open_min, value[time]))
        return tuple(sorted(steps))

    def holds_at_opening(self, times: list[int]) -> int | None:
        """Return the time at which the rate or headcount at opening was last set.

        Return None if no entry carries over to opening time, or if one of the times is at or before opening
        on this working day.

        Parameters
        ----------
        times : times of day in the order of the map: clock order or, for overnight hours, evening first.
        """
        if not times or min(map(self.minute, times)) <= self.open_min:
            return None
        morning = [time for time in times if time < self.open_min]
        if morning and times == sorted(times):
            return max(morning)
        return max(times) if max(times) >= self.evening_min else None

    def while_open(self, steps: StepFunction) -> StepFunction:
        """Set a daily rate or headcount to 0 during midday closures, returning a copy."""
        return clear_spans(steps, self.pauses)

    def includes(self, minute: float) -> bool:
        """Return whether the branch is open at the given minute."""
        return any(start <= minute < end for start, end in self.spans)


def clear_spans(steps: StepFunction, spans: Iterable[Span]) -> StepFunction:
    """Return a daily rate or headcount that is 0 during the given periods."""
    for start, end in spans:
        outside = [step for step in steps if not start <= step[0] <= end]
        steps = tuple(sorted([*outside, (start, 0), (end, get_step_value(steps, end))]))
    return steps


def intersect_spans(spans: Iterable[Span], others: Iterable[Span]) -> tuple[Span, ...]:
    """Return the periods that two lists of periods have in common."""
    shared = ((max(one[0], other[0]), min(one[1], other[1])) for one, other in product(spans, others))
    return tuple((start, end) for start, end in shared if start < end)


def sum_overlap_min(span: Span, others: Iterable[Span]) -> int:
    """Return the minutes of a period that fall within some other periods."""
    return sum(end - start for start, end in intersect_spans([span], others))


_OPEN_FIELD = Field(None, description="Opening time.", examples=["09:00"])
_CLOSE_FIELD = Field(None, description="Closing time; 24:00 is midnight.", examples=["17:00"])
_AT_CLOSE_FIELD = Field(
    None,
    description="Whether customers still waiting at closing time are served (`serve`, the default) or sent "
    "away (`leave`).",
    examples=["serve"],
)


class DayHours(StrictModel):
    """Opening hours for specific days, written with the keys `open`, `close` and `at_close`."""

    open: TimeOfDay = Field(description="Opening time.", examples=["09:00"])
    close: TimeOfDay = Field(description="Closing time; 24:00 is midnight.", examples=["17:00"])
    at_close: AtClose | None = _AT_CLOSE_FIELD

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        return (_check_closing_time(self.open, self.close),)


HoursOfDay = Annotated[
    Annotated[Spans, union_tag("text")] | Annotated[DayHours, union_tag("mapping")],
    discriminate_by_shape("opening hours or the word closed are required", "for example 08:30-17:30"),
    SerializeAsAny(),  # parsed spans are no longer text, so the discriminator cannot place them
]


class Hours(StrictModel):
    """Opening hours, either the same every day or listed by day. Days that are not listed are closed."""

    model_config = ConfigDict(extra="allow")
    __pydantic_extra__: dict[str, HoursOfDay]

    open: TimeOfDay | None = _OPEN_FIELD
    close: TimeOfDay | None = _CLOSE_FIELD
    at_close: AtClose | None = _AT_CLOSE_FIELD

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        line = next(iter(self.__pydantic_extra__), None)
        yield FieldConstraint(
            line is not None and not (self.open is None and self.close is None),
            "give either the same hours for every day or hours by day, not both",
            lazy_format("this map lists its hours by day, so write for example hours.{}: 09:00-16:00", line),
        )
        if self.open is not None and self.close is not None:
            yield _check_closing_time(self.open, self.close)
        else:
            yield FieldConstraint(
                line is None,
                "an opening and a closing time are required",
                "for example {open: 09:00, close: 17:00}",
            )

    @cached_property
    def lines(self) -> dict[str, OpeningHours | None]:
        """The opening hours for each day selector, such as ``mon-fri``; None means closed."""
        if self.open is not None and self.close is not None:
            lines = {"every day": self._build_opening_hours(((self.open, self.close),))}
        else:
            lines = {key: self._build_opening_hours(line) for key, line in self.__pydantic_extra__.items()}
        # A time at which the branch is open on some day, before midnight, must not be read as belonging to
        # the next day.
        ends = [hours.close_min for hours in lines.values() if hours is not None]
        latest = max((end for end in ends if end <= MINUTES_PER_DAY), default=0)
        return {
            key: hours
            if hours is None
            else replace(hours, evening_min=max(latest, hours.nearer_to_opening_min))
            for key, hours in lines.items()
        }

    def _build_opening_hours(self, line: tuple[Span, ...] | DayHours) -> OpeningHours | None:
        if isinstance(line, DayHours):
            at_close = line.at_close or self.at_close or "serve"
            return OpeningHours(((line.open, line.close),), at_close)
        return OpeningHours(line, self.at_close or "serve") if line else None


def _expand_every_day(value: object) -> object:
    parts = (
        re.findall(r"(\D+?)[\s:：,，]*(\d.*?)(?:[,;，；]\s*(?=[^\d\s])|$)", value)
        if isinstance(value, str)
        else []
    )
    by_day = {", ".join(parse_day_terms(days)): normalise_spans(times) for days, times in parts}
    if by_day and all(by_day.values()) and all(map(is_weekday_term, ", ".join(by_day).split(", "))):
        raise make_value_error(_SPAN_REQUIRED_MESSAGE, lazy_format("write {}", format_inline_value(by_day)))
    return {"every day": value} if isinstance(value, str) else value


HoursByDay = Annotated[Hours, BeforeValidator(_expand_every_day), ShortFormSchema(_SPANS_SCHEMA)]
"""`Hours`, or a single text with the opening hours for every day."""


def _check_closing_time(opening: int, closing: int) -> FieldConstraint:
    return FieldConstraint(
        opening >= closing,
        "the closing time must be after the opening time",
        lazy_format("did you mean {}?", daytime)
        if (daytime := suggest_daytime([(opening, closing)]))
        else "the latest closing time is 24:00; for overnight hours, write 22:00-06:00",
    )


_WHOLE_DAY_MIN = 6 * 60
"""Records of fewer hours probably cover only part of the opening hours."""


def find_part_of_day(days: Iterable[Span]) -> Span | None:
    """Return the earliest and latest time of some recorded days, unless any of them is a whole day."""
    spans = list(days)
    if not spans or any(ends - begins >= _WHOLE_DAY_MIN for begins, ends in spans):
        return None
    return min(begins for begins, _ in spans), max(ends for _, ends in spans)
