"""The total of a daily amount's parts, which counts the same days as they do."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from journeysim.answer.estimates.asked_rows import BRANCH_SUM, OWN_DAYS, find_rows
from journeysim.answer.estimates.rows import Row, find_clear_options
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.yearly.year import find_open_dates
from journeysim.scenario.questions.measures import DAY_DIMENSIONS
from journeysim.scenario.questions.parsing import Question
from journeysim.scenario.scenario import has_channels


def match_days(card: Scorecard, whole: Question, total: Row, parts: Sequence[Row]) -> Row:
    """Return a stored total, which ``whole`` asks for, over the days that its parts count."""
    if _has_own_days(card, parts[0]):
        usual = len(card.run.scenario.baseline_option.days)
        factors = {name: usual / len(option.days) for name, option in card.definitions.items()}
        total = total.scale(card.baseline.name, factors)
        return replace(total, clear=find_clear_options(card, total.samples), base=OWN_DAYS)
    if total.is_daily and _do_branch_days_differ(card, parts):
        branches = find_rows(card, whole._replace(figures=(total.key.metric,), part="branch"))
        if branches:
            return replace(sum_parts(card, branches), key=total.key, base=BRANCH_SUM)
    return total


def name_days(card: Scorecard, dimension: str, total: Row, parts: Sequence[Row]) -> Row:
    """Return a total of the records, whose label says so if it counts other days than the usual row."""
    if not (parts and total.is_daily):
        return total
    if _has_own_days(card, parts[0]) or (dimension in DAY_DIMENSIONS and has_channels(card.run.scenario)):
        return replace(total, base=OWN_DAYS)
    if dimension == "branch" and _do_branch_days_differ(card, parts):
        return replace(total, base=BRANCH_SUM)
    return total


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
    return {row.key.name.partition(": ")[0] for row in parts if row.is_daily}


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
