"""What people mean by a day or a time of day in a single cell, a title or the name of a sheet.

Whole columns, as machines write them, are read by ``timestamps``.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta
from functools import lru_cache
from typing import Literal

from journeysim.language import gettext_noop, lazy_format
from journeysim.tables.column_names import get_known_names, normalise_name
from journeysim.tables.faults import DataFileError
from journeysim.tables.spreadsheets import Cell
from journeysim.units import REFERENCE_MONDAY, WEEKDAYS

DateOrder = Literal["dmy", "mdy", "ymd"]
AmbiguousDate = tuple[int, int, int]
"""A date as it is written where the year does not stand first: day and month, either way round, and year."""
_MONTHS_PER_YEAR = 12
_MIN_DATES_FOR_ORDER = 3
"""Dates from which on their order can be told by how they lie."""
_MIN_WEEKDAY_PREFIX = 5
"""Letters from which on the beginning of a weekday's name is none of a person."""
_WEEKDAY_AND_DATE = re.compile(r"([^\W\d_]+)\W+\d{1,2}(?:[./]\d{1,2}|[-. ]+[^\W\d_]+)\W*")
_MORNINGS, _AFTERNOONS = ("上午", "凌晨", "清晨", "早上", "午前", "오전"), ("下午", "傍晚", "午後", "오후")
_NOON, _EVENING = "中午", "晚上"
PARTS_OF_DAY = (*_MORNINGS, *_AFTERNOONS, _NOON, _EVENING)
_LOOSE_CLOCK = re.compile(
    rf"({'|'.join(PARTS_OF_DAY)})?\s*(\d{{1,2}})\s*(?:[:.hH\uff1a点时](\d{{0,2}}|半))?(?::\d{{2}}|\.00|分)?"
    r"\s*([aApP][mM])?(?:\s*[Uu]hr)?"
)
_AM_PM_MARKER = re.compile(rf"(?i)[ap]m|{'|'.join(PARTS_OF_DAY)}")
"""What says which half of the day is meant."""
RANGE_SEPARATOR = re.compile(
    r"\s*(?:[-\u2013\u2014~\uff5e\u301c\uff0d\u81f3\u5230]|to|bis)\s*(?:次日|翌日)?\s*"
)
"""What people write between the start and the end of a span of time."""
Span = tuple[int, int]
"""From one minute to another, counted from midnight; the end may be on the next morning, after 1440."""
_LATEST_MIN = 32 * 60
"""The end of a night that is counted from the midnight before it."""
_TIMESTAMP = re.compile(r"\d\D+(?!00:00)\d{1,2}:\d\d")
"""A date with a time of day, as a log of single customers has them."""
_DATE_AND_TIME = re.compile(
    r"\d{2,4}[-/.年]\d\d?[-/.月]\d\d?\D{1,3}(?!00:00)\d\d?:\d\d|\d{4},? (?!00:00)\d\d?:\d\d"
)
_TIMESTAMP_LOG_THRESHOLD, _ROWS_SAMPLED = 10, 30
_DATE_WITHOUT_YEAR = re.compile(r"\d{1,2}月\d{1,2}日|\d{1,2}[-. ]+([^\W\d_]+)|([^\W\d_]+)[-. ]+\d{1,2}")
_MIN_NUMERIC_DATE = 19_000_101
"""From this number on one may be a date, such as 20270104."""
_SLASHED_DATE = re.compile(r"(?<!\d)(\d{1,2})/(\d{1,2})/(\d{4}|\d{2})\b")
_DASHED_DATE = re.compile(r"(?<![\d-])(\d{1,2})-(\d{1,2})-(20\d\d)\b")

_DATE_PATTERNS = (
    r"(?P<year>\d{4})[-/.年](?P<month>\d{1,2})[-/.月](?P<day>\d{1,2})",
    r"(?P<day>\d{1,2})\.(?P<month>\d{1,2})\.(?P<year>\d{4}|\d{2})\b",
    r"^(?P<year>(?:19|20)\d\d)(?P<month>\d\d)(?P<day>\d\d)$",
    r"(?P<day>\d{1,2})[-. ]+(?P<month>[^\W\d_]{3,})[-. ]+(?P<year>\d{4}|\d{2})\b",
    r"(?P<month>[^\W\d_]{3,})\.? (?P<day>\d{1,2}),? (?P<year>\d{4})\b",
)
"""Ways to write a date, perhaps beside its weekday as in "Mon 2027-01-04"."""
_MONTH_PATTERNS = (
    r"^(?P<year>\d{4})[-/.年]?(?P<month>\d{1,2})(?:[-/.月].*)?$",
    r"^(?:\d{1,2}\.)?(?P<month>\d{1,2})[-/.](?P<year>\d{4})$",
    r"^(?:\d{1,2}[-. ]+)?(?P<month>[^\W\d_]{3,})[-. ]+(?P<year>\d{4}|\d{2})$",
)
"""Ways to write a month, perhaps with a day of it."""
_YEAR_AND_MONTH = re.compile(r"(20\d\d)[-/.年 ]+(\d{1,2})(?!\d)")
_DAY_AND_MONTH = re.compile(r"\d{1,2}[月./-]\d{1,2}")
_MAX_TITLE_SPAN_DAYS = 100
"""Days over which the sheets of a workbook spread; a wrong order of day and month makes it a year."""
_CACHE_SIZE = 10_000
"""Texts whose meaning is kept in mind: a year of counts has each date a hundred times."""


class NoCountsError(DataFileError):
    """No table of counts is in a file."""

    def __init__(self, found: str, hint: str) -> None:
        super().__init__("file", gettext_noop("no table of counts was found"), found, hint)


def parse_day_headers(row: Sequence[Cell]) -> dict[int, date]:
    """Days that cells of a grid's edge name, by their place; a weekday is one of the week from `REFERENCE_MONDAY`."""
    days: dict[int, date] = {}
    slashed: dict[int, AmbiguousDate] = {}
    for at, cell in enumerate(row):
        if (
            cell is None
            or (isinstance(cell, float) and cell < _MIN_NUMERIC_DATE)
            or _TIMESTAMP.search(str(cell))
        ):
            continue
        if isinstance(cell, date):
            days[at] = cell.date() if isinstance(cell, datetime) else cell
        elif isinstance(cell, str) and (number := parse_weekday(cell)) is not None:
            days[at] = REFERENCE_MONDAY + timedelta(days=number)
        elif isinstance(cell, str) and (match := _SLASHED_DATE.search(cell) or _DASHED_DATE.search(cell)):
            slashed[at] = (int(match[1]), int(match[2]), _parse_year(match[3]))
        elif isinstance(cell, str) and (day := parse_loose_date(cell)):
            days[at] = day
        elif isinstance(cell, str) and (match := _DATE_WITHOUT_YEAR.fullmatch(cell)):
            if parse_month_name(match[1] or match[2] or "jan") is not None:
                hint = "write dates with their year, or use one column per weekday"
                raise NoCountsError(cell, hint)
        elif isinstance(cell, float) and (day := parse_loose_date(f"{cell:.0f}")):
            days[at] = day
    order = infer_date_order(set(slashed.values()))
    for at, (first, second, year) in slashed.items():
        if first != second and order is None:
            hint = lazy_format(
                "write {}-{:02d}-{:02d} or {}-{:02d}-{:02d}", year, second, first, year, first, second
            )
            raise DataFileError("file", "a date that can be read in two ways", str(row[at]), hint)
        if day := _make_date(year, *((second, first) if order == "dmy" else (first, second))):
            days[at] = day
    return dict(sorted(days.items()))


def is_timestamp_log(sheet: Sequence[Sequence[Cell]]) -> bool:
    """Return whether dates with times fill many rows and columns; counts and rosters have them in a few."""

    def is_timestamp(cell: Cell) -> bool:
        return isinstance(cell, str | datetime) and _DATE_AND_TIME.search(str(cell)) is not None

    full_rows = sum(sum(map(is_timestamp, row)) > _TIMESTAMP_LOG_THRESHOLD for row in sheet[:_ROWS_SAMPLED])
    return full_rows > _TIMESTAMP_LOG_THRESHOLD


def is_weekday_placeholder(day: date) -> bool:
    """Whether a day stands for its weekday; see `parse_day_headers`."""
    return REFERENCE_MONDAY <= day < REFERENCE_MONDAY + timedelta(days=7)


def format_day(day: date) -> str:
    """Return a day of `parse_day_headers` as its weekday or its date."""
    return lazy_format(WEEKDAYS[day.weekday()]) if is_weekday_placeholder(day) else day.isoformat()


def parse_title_month(text: str) -> tuple[int, int] | None:
    """Year and month that a title names, as in ``城东支行 2026年10月``."""
    match = _YEAR_AND_MONTH.search(text)
    return (int(match[1]), int(match[2])) if match and 1 <= int(match[2]) <= _MONTHS_PER_YEAR else None


def parse_title_dates(titles: Sequence[str], context: str, saved: date) -> list[date]:
    """Days that titles tell, one each, such as ``10月1日``, ``10.1`` or ``1`` in a workbook of October 2026.

    Parameters
    ----------
    context : all other text about them.
    saved : when the file was: without a year they are the last such days before it.

    Returns
    -------
    none where they are no different days, or day and month could be either way round, or a title has a time
    of day, or two dates, as for a period.
    """
    if any(re.search(r"\d:\d\d", title) or len(_DAY_AND_MONTH.findall(title)) > 1 for title in titles):
        return []
    slashed = {
        (int(match[1]), int(match[2]), _parse_year(match[3]))
        for match in map(_SLASHED_DATE.search, titles)
        if match
    }
    order = infer_date_order(slashed) if slashed else "dmy"
    texts = [_SLASHED_DATE.sub(r"\3-\1-\2" if order == "mdy" else r"\3-\2-\1", title) for title in titles]
    texts = [re.sub(r"(?<!\d)(20\d\d)(\d\d)(\d\d)(?!\d)", r"\1-\2-\3", text).strip(" .") for text in texts]
    if order is None or (days := _parse_nearby_dates(texts)):
        return [] if order is None else days
    month = parse_title_month(context)
    if month is not None and all(re.fullmatch(r"\d{1,2}[日号]?", text) for text in texts):
        return _parse_nearby_dates([f"{month[0]}-{month[1]}-{text}" for text in texts])
    candidates = set()
    years = {int(year) for year in re.findall(r"(?<!\d)20\d\d(?!\d)", context)}
    for year in years if len(years) == 1 else (saved.year, saved.year - 1):
        for form in ("{1}年{0}", "{0}.{1}", "{0} {1}", "{1}{0}"):
            days = _parse_nearby_dates([form.format(text, year) for text in texts])
            if days and (len(years) == 1 or max(days) <= saved):
                candidates.add(((max(days) - min(days)).days, tuple(days)))
        if candidates:
            break
    shortest = [days for span, days in candidates if span == min(candidates)[0]]
    return list(shortest[0]) if len(shortest) == 1 else []


def _parse_nearby_dates(texts: Sequence[str]) -> list[date]:
    """Days that some texts hold; none where one holds none, or they are not different days of one season."""
    days = [day for text in texts if (day := parse_loose_date(text))]
    are_distinct = len(set(days)) == len(texts) > 0
    return days if are_distinct and (max(days) - min(days)).days < _MAX_TITLE_SPAN_DAYS else []


@lru_cache(_CACHE_SIZE)
def parse_weekday(text: str) -> int | None:
    """Number of a weekday, also with a date that lacks its year, as in ``Mo 01.02.``."""
    match = _WEEKDAY_AND_DATE.fullmatch(text)
    name = normalise_name(re.sub("^(周|星期|礼拜)", "", match[1] if match else text))
    return _find_name_index(name, get_known_names("weekdays"), _MIN_WEEKDAY_PREFIX)


@lru_cache(_CACHE_SIZE)
def parse_loose_date(text: str) -> date | None:
    """Date that a text holds; None if it holds none."""
    return _match_date(text, _DATE_PATTERNS)


def _match_date(text: str, patterns: Iterable[str]) -> date | None:
    """Date that a text has in the first of some forms that it has; the first of a month without a day."""
    match = next(filter(None, (re.search(form, text) for form in patterns)), None)
    if match is None:
        return None
    parts = {"day": "1", **match.groupdict()}
    month = int(parts["month"]) if parts["month"].isdecimal() else parse_month_name(parts["month"]) or 0
    return _make_date(_parse_year(parts["year"]), month, int(parts["day"]))


def parse_month_name(word: str) -> int | None:
    """Number of a month by its name or how that begins, such as ``févr`` or ``stycznia``."""
    place = _find_name_index(normalise_name(word), get_known_names("months"), 3)
    return None if place is None else place + 1


def _find_name_index(word: str, known: Mapping[str, Collection[str]], min_prefix: int) -> int | None:
    """Place of the first meaning that has a word as a name, or as the beginning of one."""
    whole = (at for at, names in enumerate(known.values()) if word in names)
    begins = (at for at, names in enumerate(known.values()) if any(name.startswith(word) for name in names))
    return next(whole, next(begins, None) if len(word) >= min_prefix else None)


def _parse_year(digits: str) -> int:
    return int(digits) + (2000 if len(digits) == 2 else 0)


def _make_date(year: int, month: int, day: int) -> date | None:
    try:
        return date(year, month, day)
    except ValueError:
        return None


def infer_month_position(cells: Sequence[Cell]) -> int | None:
    """Which number of dates such as 1/2/2027 is the month, if they tell: the day is the same in all rows."""
    dates = [match for cell in cells if (match := _SLASHED_DATE.fullmatch(str(cell)))]
    first, second = ({int(date[place]) for date in dates} for place in (1, 2))
    if max(first | second, default=0) > _MONTHS_PER_YEAR:
        return 2 if max(first) > _MONTHS_PER_YEAR else 1
    return None if len(first) == len(second) else 2 if len(first) == 1 else 1 if len(second) == 1 else None


def parse_month(cell: Cell, month_position: int | None) -> date | None:
    """First day of the month that a cell names.

    Parameters
    ----------
    month_position : place of the month in dates such as 1/2/2027.
    """
    if isinstance(cell, date):
        return cell.replace(day=1) if type(cell) is date else date(cell.year, cell.month, 1)
    # A month such as 10.2030 has been read as a number.
    text = f"{cell:.4f}" if isinstance(cell, float) else str(cell or "").strip().lower()
    if (match := _SLASHED_DATE.fullmatch(text)) and month_position is not None:
        return _make_date(_parse_year(match[3]), int(match[month_position]), 1)
    return _match_date(text, _MONTH_PATTERNS)


@lru_cache(_CACHE_SIZE)
def parse_time_of_day(text: str) -> int | None:
    """Minute of the day that a person means by 8, 8.30, 8h30, 8:30 pm, 下午1点, 08:30:00 or Excel's 0.354.

    25:00 is one o'clock on the next morning.
    """
    if re.fullmatch(r"0?\.\d{3,}", text):
        return round(float(text) * 1440)
    match = _LOOSE_CLOCK.fullmatch(text.strip())
    if match is None:
        return None
    # YAML reads 8.30 as the number 8.3.
    hour, minute = int(match[2]), 30 if match[3] == "半" else int((match[3] or "").ljust(2, "0"))
    if match[1]:
        hour = to_24_hour(match[1], hour)
    elif match[4]:
        hour = hour % 12 + 12 * (match[4].lower() == "pm")
    latest = 1440 if match[3] is None else _LATEST_MIN
    return hour * 60 + minute if minute < 60 and hour * 60 + minute <= latest else None


def to_24_hour(part: str, hour: int) -> int:
    """Hour of the day that is meant: by 中午11 it is 11, by 中午1 it is 13, by 晚上12 it is 24."""
    if hour > 12 or (part == _NOON and hour >= 10):
        return hour
    if part == _EVENING and hour == 12:
        return 24
    return hour % 12 + 12 * (part not in _MORNINGS)


def parse_time_range(text: str) -> Span | None:
    """Minutes from which and until which, as people mean by 8.30 - 17.30, 9-5, 1-5pm or 9 am - 5 pm."""
    parts = RANGE_SEPARATOR.split(text.strip(), 1)
    ends = [parse_time_of_day(part) for part in parts]
    start, end = ends if len(ends) == 2 else (None, None)
    if start is None or end is None:
        return None
    begins, closes = (_AM_PM_MARKER.search(part) is not None for part in parts)
    if closes and not begins and start + 720 < end:
        start += 720  # one word for both
    return start, end + 720 if end < start < end + 720 < 1440 else end


def find_possible_orders(dates: Collection[AmbiguousDate]) -> frozenset[DateOrder]:
    """Orders of day and month that fit all dates: both where either does, none where they mix them."""
    orders: set[DateOrder] = set()
    if all(second <= _MONTHS_PER_YEAR for _, second, _ in dates):
        orders.add("dmy")
    if all(first <= _MONTHS_PER_YEAR for first, _, _ in dates):
        orders.add("mdy")
    return frozenset({"dmy"} if all(first == second for first, second, _ in dates) else orders)


def infer_date_order(dates: Collection[AmbiguousDate], default: DateOrder | None = None) -> DateOrder | None:
    """Order of day and month in some dates; None where nothing tells it.

    Where either would do it is the one in which they are days in a row, as in the other they are the same day
    of one month after another; else the usual one.
    """
    dates = [date_ for date_ in dates if all(date_[:2])]  # machines write 00/00/0000 for never
    possible = find_possible_orders(dates)
    if len(possible) == 2 and len(dates) >= _MIN_DATES_FOR_ORDER:
        days_by_order: dict[DateOrder, list[date]] = {
            "dmy": [date(2000 + year % 100, month, day) for day, month, year in dates],
            "mdy": [date(2000 + year % 100, month, day) for month, day, year in dates],
        }
        spans = sorted(((max(days) - min(days)).days, order) for order, days in days_by_order.items())
        if spans[0][0] <= 31 and spans[1][0] > 2 * 28 - 1:
            return spans[0][1]
    return default if default in possible else next(iter(possible)) if len(possible) == 1 else None
