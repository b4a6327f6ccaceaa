"""The rows from which the short answer selects: each measure at each place, under every option."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from journeysim.answer.estimates.comparison import (
    ABANDONMENT_RATE,
    BACKLOG,
    CUSTOMERS,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
    SATISFIED_CASES,
    SATISFIED_VISITS,
    SERVED,
    SERVICE_LEVEL,
    SUCCESS_RATE,
)
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.workloads import MIN_FREED_SHARE, STAFF_MINUTES, Workload
from journeysim.answer.short.measures import (
    BY_WORD_OF_MOUTH,
    MEASURES,
    STAFF_HOURS,
    UNSERVED,
    VOLUME,
    WON_BY_WORD_OF_MOUTH,
    Measure,
)
from journeysim.market import MONTHS_PER_YEAR

_DERIVED = {SERVED: UNSERVED, "acquired_by_word_of_mouth_fraction": WON_BY_WORD_OF_MOUTH}
"""The measure that a row shows instead of a metric."""
_UNKNOWN_REACH = 0.25
_MIN_DAYS = 0.05
"""Cases that are shorter than this are single visits, whose duration in days says nothing."""


@dataclass(frozen=True, eq=False)
class Row:
    """One measure at one place. The methods take the name of an option."""

    key: MetricKey  # with the name of the measure as its metric
    levels: Mapping[str, float]  # by option, with shares in percent; NaN where there is none
    reference: float  # the baseline's level or, when parts are compared with the whole, that of the whole
    clear: frozenset[str]  # the options that differ significantly from the reference
    reach: float = 1.0  # the share of all visits, customers or work that the row covers
    mixed: frozenset[str] = frozenset()  # the options under which the figure only reflects its changed base
    rising: frozenset[str] = frozenset()  # the options under which an overload makes it grow without end

    @property
    def measure(self) -> Measure:
        """What the row shows."""
        return MEASURES[self.key.metric]

    @cached_property
    def decimals(self) -> int:
        """The decimal places that suit the levels, or one more if these would hide every clear change."""
        if self.measure.unit.endswith("count"):
            return 0
        top = max((level for level in self.levels.values() if level > 0), default=1.0)
        if self.measure.unit == "share":
            usual = int(self.measure.link == "retention" or top < 10)
        else:
            usual = (top < 30) + (top < 0.5)
        largest = max((abs(self.get_change(each)) for each in self.clear), default=0.0)
        is_hidden = 0.2 <= largest * 10**usual < 1 and (usual == 0 or self.measure.unit == "number")
        return usual + is_hidden

    def get_change(self, option: str) -> float:
        """Return the difference from the reference, or 0 if either level is missing."""
        change = self.levels[option] - self.reference
        return 0.0 if math.isnan(change) else change

    def is_visible(self, option: str) -> bool:
        """Return whether the rounded level differs from the rounded reference."""
        return abs(round(self.levels[option], self.decimals) - round(self.reference, self.decimals)) > 0

    def is_changed(self, option: str) -> bool:
        """Return whether a change is real and visible, so that a sentence may quote it."""
        return option in self.clear and option not in self.mixed and self.is_visible(option)

    def judge(self, option: str) -> int:
        """Return 1 if an option is clearly better, -1 if it is clearly worse, and otherwise 0."""
        return self.measure.better * (1 if self.get_change(option) > 0 else -1) * self.is_changed(option)

    def get_relative_change(self, option: str) -> float:
        """Return the relative change. A share is measured from its nearer end, so 91% to 93% is 9 to 7."""
        pair, change = (self.reference, self.levels[option]), self.get_change(option)
        level = min(max(pair), 100 - min(pair)) if self.measure.unit == "share" else max(pair)
        return change and change / (level + self.measure.floor or 1.0)

    def get_score(self, option: str) -> float:
        """Return the rank of a change: its relative size, weighted mildly by reach, or 0 unless clear."""
        return abs(self.get_relative_change(option)) * math.pow(self.reach, 0.25) * self.is_changed(option)


def count_months(card: Scorecard) -> int:
    """Return the length of a market's horizon, or 0 without a market."""
    market = card.run.scenario.baseline_option.market
    return 0 if market is None else market.months


def read_rows(card: Scorecard, shown: Sequence[OptionResult]) -> dict[MetricKey, Row]:
    """Return every row for which the baseline or one of the ``shown`` options has a figure."""
    stored = dict.fromkeys(key for option in (card.baseline, *shown) for key in option.estimates)
    keys = (key._replace(metric=_DERIVED[key.metric]) if key.metric in _DERIVED else key for key in stored)
    rows = [_read_row(card, key) for key in keys if key.metric in MEASURES and _is_wanted(card, key)]
    return {row.key: row for row in (*rows, *_read_work(card)) if _has_figures(row)}


def _is_wanted(card: Scorecard, key: MetricKey) -> bool:
    if key.month:
        return key.scope == "all" and "month" in MEASURES[key.metric].scopes
    superseded = (
        key.metric == DAYS_TO_RESOLUTION and card.has_outcomes,
        key.metric in (SATISFIED_VISITS, SATISFIED_CASES) and key.metric != card.satisfaction_metric,
        key.metric == BACKLOG and key.name in card.unstaffed_work,
        key.metric == (WON_BY_WORD_OF_MOUTH if card.others else BY_WORD_OF_MOUTH),
        # Some of so many parts would always differ by chance.
        key.scope in ("half_hour", "source_touchpoint") and bool(card.others),
    )
    return key.scope in MEASURES[key.metric].scopes and not any(superseded)


def _has_figures(row: Row) -> bool:
    least = _MIN_DAYS if row.measure.unit == "days" else -math.inf
    return any(level >= least for level in row.levels.values())


def _get_mean(option: OptionResult, key: MetricKey, metric: str, default: float = math.nan) -> float:
    """Return the mean of a metric at the place of a key."""
    estimate = option.estimates.get(key._replace(metric=metric))
    return estimate.mean if estimate is not None and estimate.n else default


def _read_row(card: Scorecard, key: MetricKey) -> Row:
    levels = {option.name: _read_level(card, option, key) for option in card.options}
    clear = [option for option in card.others if _is_clear(option, key)]
    growing = key._replace(metric="turnaround_days_mean") if key.metric == BACKLOG else key
    row = Row(
        key,
        levels,
        levels[card.baseline.name],
        frozenset(option.name for option in clear),
        _measure_reach(card, key),
        rising=frozenset(option.name for option in card.options if card.is_rising(option, growing)),
    )
    return replace(row, mixed=frozenset(each.name for each in clear if _follows_base(card, each, row)))


def _read_level(card: Scorecard, option: OptionResult, key: MetricKey) -> float:
    unit, level = MEASURES[key.metric].unit, _get_mean(option, key, key.metric)
    if key.metric == UNSERVED:
        attended = (_get_mean(option, key, f"{end}_fraction", 0.0) for end in ("failed", "in_progress"))
        level = max(1 - _get_mean(option, key, SERVED) - sum(attended), 0.0)
    elif key.metric == WON_BY_WORD_OF_MOUTH:
        level = _get_mean(option, key, "acquired") * _get_mean(option, key, f"{key.metric}_fraction", 0.0)
    elif key.metric == CUSTOMERS:
        # The two levels must differ by the gain that every other output gives.
        usual = _get_mean(card.baseline, key, CUSTOMERS)
        level = round(usual, 0) + round(level - usual, 0)
    elif unit.endswith("count") or key.metric in ("callback_fraction", BACKLOG):
        level = _get_mean(option, key, key.metric, 0.0)
    if unit == "yearly count" and not key.month:
        return level * MONTHS_PER_YEAR / count_months(card)
    return 100 * level if unit == "share" else level


def _is_clear(option: OptionResult, key: MetricKey) -> bool:
    """Return whether a difference is significant. A figure that only one side has is clearly different."""
    metrics = (SERVED, ABANDONMENT_RATE) if key.metric == UNSERVED else (key.metric,)
    first, *others = (option.comparisons.get(key._replace(metric=metric)) for metric in metrics)
    return first is None or not first.difference.n or any(each and each.real for each in (first, *others))


def _measure_reach(card: Scorecard, key: MetricKey) -> float:
    if key.month:
        return 1 / count_months(card)
    if key.scope == "day":
        return 1 / max(len(card.baseline.by("day")), 1)
    size = CUSTOMERS if MEASURES[key.metric].link == "retention" else "visits_per_day"
    at = key._replace(scope=key.scope.removeprefix("source_"))
    part, whole = (_get_mean(card.baseline, each, size) for each in (at, MetricKey("all", "", size)))
    return min(part / whole, 1.0) if part > 0 and whole > 0 else _UNKNOWN_REACH


def _follows_base(card: Scorecard, option: OptionResult, row: Row) -> bool:
    """Return whether a figure moves only because it covers other visits, cases or people.

    For example, fewer customers tell fewer bad stories, and courtesy calls lower the mean wait.
    """
    key = row.key
    if key.metric in (SUCCESS_RATE, DAYS_TO_SUCCESS):
        has_other_mix = key.metric == SUCCESS_RATE or len(card.needs) > 1
        return key.of_all and has_other_mix and card.changes_number_of_cases(option)
    if key.metric in (MEAN_WAIT, SERVICE_LEVEL, UNSERVED):
        return key.scope != "touchpoint" and card.dilutes_waits(option)
    at = key._replace(month=0)
    before, after = (_get_mean(each, at, row.measure.base) for each in (card.baseline, option))
    change = row.get_relative_change(option.name)
    return (after - before) * change > 0 and abs(after - before) > abs(change) * before / 2


def _read_work(card: Scorecard) -> Iterator[Row]:
    """Yield the volume of each step and the work of each staff group, summed over the branches."""
    by_place: dict[tuple[str, str], dict[str, Workload]] = {}
    for option in card.others or [card.baseline]:
        for work in card.get_workloads(option):
            by_place.setdefault((work.kind, work.name), {})[option.name] = work
    for kind in ("step", "staff"):
        places = [works for place, works in by_place.items() if place[0] == kind]
        sizes = [
            max(max(w.volume if kind == "step" else w.hours) for w in works.values()) for works in places
        ]
        for works, size in zip(places, sizes, strict=True):
            yield _read_workload(card, works, size / (sum(sizes) or 1.0))


def _read_workload(card: Scorecard, works: Mapping[str, Workload], reach: float) -> Row:
    """Return a step's volume, or a group's hours or, if its roster grows or shrinks, its busy time."""
    first = next(iter(works.values()))
    is_resized = any(MIN_FREED_SHARE <= each.rostered_hours.relative_change < 1 for each in works.values())
    if first.kind == "step":
        key, field, tested = ("touchpoint", first.name, VOLUME), "volume", {"visits_per_day", "files_per_day"}
    elif is_resized or not card.others:
        key, field, tested = ("staff", first.name, "utilisation"), "utilisation", {"utilisation"}
    else:
        key, field, tested = ("staff", first.name, STAFF_HOURS), "hours", {STAFF_MINUTES}
    factor, absent = (100, math.nan) if field == "utilisation" else (1, 0.0)
    levels = dict.fromkeys(card.definitions, absent)
    for option, work in works.items():
        levels[card.baseline.name], levels[option] = (factor * level for level in getattr(work, field))
    clear = frozenset(option for option, work in works.items() if work.significant_metrics & tested)
    return Row(MetricKey(*key), levels, levels[card.baseline.name], clear, reach)
