"""The parts of a daily amount and their total, which must count the same days."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

import numpy as np

from journeysim.answer.estimates.asked_rows import ALL_DAYS, BANK_DAYS, OWN_DAYS
from journeysim.answer.estimates.rows import Row, find_clear_options
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.yearly.year import find_open_dates
from journeysim.scenario.calendar.option_calendar import collect_open_dates
from journeysim.scenario.questions.measures import DAY_DIMENSIONS
from journeysim.scenario.scenario import has_channels


def match_days(card: Scorecard, total: Row, parts: Sequence[Row]) -> tuple[Row, list[Row]]:
    """Return a stored total and its parts over the same days."""
    if _has_own_days(card, parts[0]):
        usual = len(card.run.scenario.baseline_option.days)
        factors = {name: usual / len(option.days) for name, option in card.definitions.items()}
        return _rescale(card, total, factors, OWN_DAYS), list(parts)
    if _do_branch_days_differ(card, parts):
        return total, [_spread_over_bank_days(card, each) for each in parts]
    return total, list(parts)


def name_days(card: Scorecard, dimension: str, total: Row, parts: Sequence[Row]) -> tuple[Row, list[Row]]:
    """Return a total of the records and its parts, whose labels say if they count unusual days."""
    if parts and total.is_daily:
        if dimension in DAY_DIMENSIONS and has_channels(card.run.scenario):
            return replace(total, base=ALL_DAYS), list(parts)
        if _has_own_days(card, parts[0]):
            return replace(total, base=OWN_DAYS), list(parts)
        if dimension == "branch" and _do_branch_days_differ(card, parts):
            return total, [replace(each, base=BANK_DAYS) for each in parts]
    return total, list(parts)


def _spread_over_bank_days(card: Scorecard, part: Row) -> Row:
    factors = {}
    for name, option in card.definitions.items():
        assert option.market is not None
        own = find_open_dates(option.market).get(_get_owner(part), ())
        factors[name] = len(own) / len(collect_open_dates(option))
    return _rescale(card, part, factors, BANK_DAYS)


def _rescale(card: Scorecard, row: Row, factors: Mapping[str, float], base: str) -> Row:
    row = row.scale(card.baseline.name, factors)
    return replace(row, clear=find_clear_options(card, row.samples), base=base)


def sum_parts(card: Scorecard, parts: Sequence[Row]) -> Row:
    """Return one row for several parts of an amount."""
    first = parts[0]
    levels = {name: float(np.nansum([row.levels[name] for row in parts])) for name in first.levels}
    samples = {
        name: each.with_values(np.nansum([row.samples[name].values for row in parts], axis=0))
        for name, each in first.samples.items()
    }
    return replace(
        first,
        levels=levels,
        reference=levels[card.baseline.name],
        clear=find_clear_options(card, samples),
        rising=frozenset(name for row in parts for name in row.rising),
        samples=samples,
    )


def list_daily_owners(parts: Sequence[Row]) -> set[str]:
    """Return the name of each daily amount's place, or of the branch that it belongs to."""
    return {_get_owner(row) for row in parts if row.is_daily}


def _get_owner(part: Row) -> str:
    return part.key.name.partition(": ")[0]


def _has_own_days(card: Scorecard, part: Row) -> bool:
    """Return whether a daily amount's parts have other days than the baseline's, which its usual row has."""
    lengths = {len(option.days) for option in card.definitions.values()}
    return part.is_daily and part.key.scope == "day" and not card.has_market and len(lengths) > 1


def _do_branch_days_differ(card: Scorecard, parts: Sequence[Row]) -> bool:
    """Return whether the parts are daily amounts of branches that some option opens on different days."""
    owners = list_daily_owners(parts)
    for market in filter(None, (option.market for option in card.definitions.values())):
        calendars = {frozenset(dates) for name, dates in find_open_dates(market).items() if name in owners}
        if len(calendars - {frozenset()}) > 1:
            return True
    return False
