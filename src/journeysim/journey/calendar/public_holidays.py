"""Days on which the banks of a country are shut, and the weekends that it works for them.

From the package ``holidays``: public holidays, and days on which only banks are shut, where it knows them. On
some of these they are shut from noon on; those are none here. Each country has its own weekend. Banks in the
United States follow the calendar of the Federal Reserve.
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
from journeysim.units import REFERENCE_MONDAY

if TYPE_CHECKING:
    from holidays import HolidayBase

_DAY = timedelta(days=1)
_BANK_CATEGORY = "bank"
"""Category of days on which only banks are shut."""
_PART_OF_DAY = re.compile(r"(?i)afternoon|half|from \d")
"""What the English names of days say on which banks are open in the morning."""
_US_TERRITORIES = ("AS", "GU", "MP", "PR", "UM", "VI")
"""Regions of the United States whose banks also close on local holidays."""


def is_supported_country(code: str) -> bool:
    """Whether the holidays of a country are known: ``CN``, or ``DE-BY`` with its region."""
    try:
        _load_holidays(code, "en")
    except NotImplementedError:
        return False
    return True


def find_time_zone_country(zone: str) -> str:
    """The country of a time zone such as ``Europe/Warsaw``; empty where this computer does not know."""
    tables = [Path(folder, "zone.tab") for folder in TZPATH]
    # Windows has no such folder, but there zones come from a package that has the table as well.
    tables += [Path(str(files("tzdata")), "zoneinfo", "zone.tab")] if find_spec("tzdata") else []
    rows = next((table.read_text(encoding="utf-8") for table in tables if table.is_file()), "").splitlines()
    return next((row.partition("\t")[0] for row in rows if row.split("\t")[2:3] == [zone]), "")


@lru_cache(maxsize=32)
def _load_holidays(code: str, language: str, category: str = "public") -> HolidayBase:
    # It takes a fifth of a second, and few maps need it.
    from holidays import country_holidays

    country, _, region = code.partition("-")
    calendar = country_holidays(country, subdiv=region or None)
    if _follows_federal_reserve(code):
        return country_holidays(country, observed=False)
    names = next((name for name in calendar.supported_languages if name.startswith(language)), None)
    categories = [category] if category in calendar.supported_categories else []
    return country_holidays(country, subdiv=region or None, language=names, categories=categories)


def _follows_federal_reserve(code: str) -> bool:
    """Return whether banks close on US federal holidays only, regardless of their state's own holidays."""
    country, _, region = code.partition("-")
    return country in ("US", "USA") and region not in _US_TERRITORIES


def has_bank_holiday_data(code: str) -> bool:
    """Whether days are known on which only the banks of a country are shut."""
    return _follows_federal_reserve(code) or _BANK_CATEGORY in _load_holidays(code, "en").supported_categories


def _is_holiday(code: str, day: date) -> bool:
    """Whether banks are shut all day."""
    if day in _load_holidays(code, "en"):
        return True
    if _follows_federal_reserve(code):
        # A holiday on a Sunday is observed on Monday; one on a Saturday is not moved.
        return day.weekday() == MONDAY and day - _DAY in _load_holidays(code, "en")
    name = _load_holidays(code, "en", _BANK_CATEGORY).get(day) if has_bank_holiday_data(code) else None
    return name is not None and not _PART_OF_DAY.search(name)


def get_holiday_name(code: str, day: date) -> str:
    """What a holiday is called in the language that is spoken, else in the country's; empty: it is none."""
    if not _is_holiday(code, day):
        return ""
    language = get_language()
    if _follows_federal_reserve(code):
        return str(_load_holidays(code, language).get(day) or _load_holidays(code, language).get(day - _DAY))
    return str(
        _load_holidays(code, language).get(day) or _load_holidays(code, language, _BANK_CATEGORY).get(day)
    )


def find_regions_on_holiday(code: str, day: date) -> list[str]:
    """Regions in which a date is a holiday that is none in all of a country; none where a region is named."""
    if "-" in code or _follows_federal_reserve(code) or _is_holiday(code, day):
        return []
    regions = [f"{code}-{region}" for region in _load_holidays(code, "en").subdivisions if region.isupper()]
    return [region for region in regions if day in _load_holidays(region, "en")]


def is_weekend_schedule_missing(code: str, year: int) -> bool:
    """Whether a country has worked weekends for its holidays, and not said yet which ones in a later year."""
    calendar = _load_holidays(code, "en")
    worked = [
        other
        for other in range(year - 5, year + 1)
        if date(other, 7, 1) in calendar or any(day.year == other for day in calendar.weekend_workdays)
    ]
    return bool(worked) and worked[-1] < year


@lru_cache(maxsize=8192)
def is_public_holiday(code: str, day: date) -> bool:
    """Whether a date is a holiday of banks, or of a weekend amid one where others are worked for it."""
    if _is_holiday(code, day):
        return True
    calendar = _load_holidays(code, "en")
    if not is_weekend(code, day) or is_working_weekend(code, day) or not calendar.weekend_workdays:
        return False
    return all(_skip_weekend(code, day, step) in calendar for step in (-_DAY, _DAY))


def _skip_weekend(code: str, day: date, step: timedelta) -> date:
    """Return the nearest date in the direction of ``step`` that is not part of the weekend."""
    while is_weekend(code, day):
        day += step
    return day


@lru_cache(maxsize=8192)
def is_weekend(code: str, day: date) -> bool:
    """Return whether a date falls on a country's weekend: Saturday or Sunday if ``code`` is empty."""
    return _load_holidays(code, "en").is_weekend(day) if code else day.weekday() >= SATURDAY


@lru_cache(maxsize=8192)
def is_working_weekend(code: str, day: date) -> bool:
    """Whether a country works on a day of the weekend, in exchange for one beside a public holiday."""
    return is_weekend(code, day) and _load_holidays(code, "en").is_working_day(day)


def compute_days_per_workday(code: str) -> float:
    """Return the mean calendar days per working day in a country, ignoring holidays; usually 7/5."""
    code = (
        code if code and is_supported_country(code) else ""
    )  # a map is checked further despite an unknown country
    return 7 / sum(not is_weekend(code, REFERENCE_MONDAY + number * _DAY) for number in range(7))


def is_working_day(code: str, day: date) -> bool:
    """Return whether banks in a country work on a date: Monday to Friday if ``code`` is empty."""
    if not code:
        return not is_weekend(code, day)
    return is_working_weekend(code, day) or not (is_weekend(code, day) or is_public_holiday(code, day))
