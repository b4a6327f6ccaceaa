"""Bank holidays by country, and the weekend days that are worked in exchange for them.

The data comes from the ``holidays`` package: public holidays and, where available, days on which only banks
are closed. Half-day bank holidays are ignored. The weekend depends on the country. Banks in the United States
follow the calendar of the Federal Reserve.
"""

from __future__ import annotations

import re
from calendar import MONDAY, SATURDAY
from datetime import date, timedelta
from functools import lru_cache
from importlib.resources import files
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING
from zoneinfo import TZPATH

from journeysim.language import get_language
from journeysim.utils.units import ONE_DAY, REFERENCE_MONDAY

if TYPE_CHECKING:
    from holidays import HolidayBase

_BANK_CATEGORIES = {"CA": "government", "HK": "optional"}
"""Countries whose bank holidays the ``holidays`` package files under another category than ``bank``: Canada's
federal holidays and Hong Kong's general holidays.
"""
_PART_OF_DAY = re.compile(r"(?i)afternoon|half|from \d")
"""Pattern for the English names of half-day holidays, on which banks open in the morning."""
_US_TERRITORIES = ("AS", "GU", "MP", "PR", "UM", "VI")
"""Regions of the United States whose banks also close on local holidays."""
_MAKE_UP_DAYS_SINCE = 2026
CHINA = ("CN", "CHN")


def is_supported_country(code: str) -> bool:
    """Return whether holiday data exists for a country code such as ``CN``, or ``DE-BY`` with a region."""
    try:
        _load_holidays(code, "en")
    except NotImplementedError:
        return False
    return True


def find_time_zone_country(zone: str) -> str:
    """Return the country code of a time zone such as ``Europe/Warsaw``, or an empty string if unknown."""
    tables = [Path(folder, "zone.tab") for folder in TZPATH]
    # Windows has no system zone folder. It uses the tzdata package, which includes the same table.
    tables += [Path(str(files("tzdata")), "zoneinfo", "zone.tab")] if find_spec("tzdata") else []
    rows = next((table.read_text(encoding="utf-8") for table in tables if table.is_file()), "").splitlines()
    return next((row.partition("\t")[0] for row in rows if row.split("\t")[2:3] == [zone]), "")


@lru_cache(maxsize=32)
def _load_holidays(code: str, language: str, category: str = "public") -> HolidayBase:
    # Imported lazily, because the import takes 0.2 s and few maps need it.
    from holidays import country_holidays

    country, _, region = code.partition("-")
    calendar = country_holidays(country, subdiv=region or None)
    if _follows_federal_reserve(code):
        return country_holidays(country, observed=False)
    names = next((name for name in calendar.supported_languages if name.startswith(language)), None)
    categories = [category] if category in calendar.supported_categories else []
    return country_holidays(country, subdiv=region or None, language=names, categories=categories)


def _follows_federal_reserve(code: str) -> bool:
    """Return whether a region follows the US Federal Reserve's holiday calendar."""
    country, _, region = code.partition("-")
    return country in ("US", "USA") and region not in _US_TERRITORIES


def _get_bank_category(code: str) -> str:
    """Return the category of the ``holidays`` package that holds a country's bank holidays."""
    return _BANK_CATEGORIES.get(_load_holidays(code, "en").country, "bank")


def has_bank_holiday_data(code: str) -> bool:
    """Return whether the holiday data for a country includes days on which only banks are closed."""
    categories = _load_holidays(code, "en").supported_categories
    return _follows_federal_reserve(code) or _get_bank_category(code) in categories


def _is_holiday(code: str, day: date) -> bool:
    """Return whether a date is a full-day public or bank holiday in a country."""
    if day in _load_holidays(code, "en"):
        return True
    if _follows_federal_reserve(code):
        # A holiday on a Sunday is observed on Monday; one on a Saturday is not moved.
        return day.weekday() == MONDAY and day - ONE_DAY in _load_holidays(code, "en")
    category = _get_bank_category(code)
    name = _load_holidays(code, "en", category).get(day) if has_bank_holiday_data(code) else None
    return name is not None and not _PART_OF_DAY.search(name)


def get_holiday_name(code: str, day: date) -> str:
    """Return the name of the holiday on a date, or an empty string if the date is not a holiday.

    The name is in the current language if a translation exists, and otherwise in the country's language.
    """
    if not _is_holiday(code, day):
        return ""
    language = get_language()
    if _follows_federal_reserve(code):
        return str(
            _load_holidays(code, language).get(day) or _load_holidays(code, language).get(day - ONE_DAY)
        )
    bank_holidays = _load_holidays(code, language, _get_bank_category(code))
    return str(_load_holidays(code, language).get(day) or bank_holidays.get(day))


def find_regions_on_holiday(code: str, day: date) -> list[str]:
    """Return the regions of a country in which a date is a regional, but not national, holiday.

    The result is empty if ``code`` already includes a region.
    """
    if "-" in code or _follows_federal_reserve(code) or _is_holiday(code, day):
        return []
    regions = [f"{code}-{region}" for region in _load_holidays(code, "en").subdivisions if region.isupper()]
    return [region for region in regions if day in _load_holidays(region, "en")]


def has_holiday_data(code: str, year: int) -> bool:
    """Return whether the holiday data for a country covers a year."""
    calendar = _load_holidays(code, "en")
    return calendar.start_year <= year <= calendar.end_year


def is_weekend_schedule_missing(code: str, year: int) -> bool:
    """Return whether a year's list of weekend working days is missing.

    This applies only to countries, such as China, where people work on some weekends to make up for holidays.
    A country that has had none since `_MAKE_UP_DAYS_SINCE`, such as Taiwan, is taken to have none.
    """
    calendar = _load_holidays(code, "en")
    for each in range(_MAKE_UP_DAYS_SINCE, year + 2):
        calendar.get(date(each, 1, 1))  # looking up a date loads its year
    return _MAKE_UP_DAYS_SINCE <= max((day.year for day in calendar.weekend_workdays), default=0) < year


@lru_cache(maxsize=8192)
def is_public_holiday(code: str, day: date) -> bool:
    """Return whether a date is a public or bank holiday in a country.

    In countries with make-up working weekends, a weekend between two holidays also counts as a holiday.
    China's official breaks include the free weekend days at either end too.
    """
    if _is_holiday(code, day):
        return True
    calendar = _load_holidays(code, "en")
    if not is_weekend(code, day) or is_working_weekend(code, day) or not calendar.weekend_workdays:
        return False
    if code in CHINA:
        return any(_adjoins_holiday(code, day, step) for step in (-ONE_DAY, ONE_DAY))
    return all(_skip_weekend(code, day, step) in calendar for step in (-ONE_DAY, ONE_DAY))


def _adjoins_holiday(code: str, day: date, step: timedelta) -> bool:
    """Return whether only free weekend days lie between a date and a holiday in one direction."""
    while is_weekend(code, day) and not is_working_weekend(code, day) and not _is_holiday(code, day):
        day += step
    return _is_holiday(code, day)


def _skip_weekend(code: str, day: date, step: timedelta) -> date:
    """Move forwards or backwards from a date to the nearest day that is not on a weekend."""
    while is_weekend(code, day):
        day += step
    return day


@lru_cache(maxsize=8192)
def is_weekend(code: str, day: date) -> bool:
    """Return whether a date falls on the weekend in a given country.

    If ``code`` is empty, the weekend is Saturday and Sunday.
    """
    return _load_holidays(code, "en").is_weekend(day) if code else day.weekday() >= SATURDAY


@lru_cache(maxsize=8192)
def is_working_weekend(code: str, day: date) -> bool:
    """Return whether a date is a weekend day on which people work to make up for a holiday."""
    return is_weekend(code, day) and _load_holidays(code, "en").is_working_day(day)


def compute_days_per_workday(code: str) -> float:
    """Return 7 divided by the number of days in a country's working week."""
    code = (
        code if code and is_supported_country(code) else ""
    )  # validation continues after an unknown country has been reported
    return 7 / sum(not is_weekend(code, REFERENCE_MONDAY + number * ONE_DAY) for number in range(7))


def is_working_day(code: str, day: date) -> bool:
    """Return whether a date is a working day for the banks of a country.

    If ``code`` is empty, the working days are Monday to Friday.
    """
    if not code:
        return not is_weekend(code, day)
    return is_working_weekend(code, day) or not (is_weekend(code, day) or is_public_holiday(code, day))
