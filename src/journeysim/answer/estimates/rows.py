"""The rows from which the short answer selects: each figure at each place, under every option."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from journeysim.answer.estimates.calls import name_call_metric
from journeysim.answer.estimates.comparable_metrics import NEVER_SERVED
from journeysim.answer.estimates.comparison import (
    BACKLOG,
    BY_WORD_OF_MOUTH,
    CLOSED_IN_TIME,
    CUSTOMERS,
    DAYS_TO_CLOSE,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
    SATISFIED_CASES,
    SATISFIED_VISITS,
    SERVICE_LEVEL,
    STAFF_HOURS,
    SUCCESS_RATE,
    UNSERVED,
    VOLUME,
    WON_BY_WORD_OF_MOUTH,
)
from journeysim.answer.estimates.effects import MEAN_WAIT, P90_WAIT
from journeysim.answer.estimates.figures import read_figure
from journeysim.answer.estimates.results import MetricKey, OptionResult, judge_differences
from journeysim.answer.estimates.rounded_sums import round_customers
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.uncertainty import Spread
from journeysim.answer.estimates.workloads import STAFF_MINUTES, Workload
from journeysim.answer.estimates.year_parts import SUMS_OF_DAYS, find_count_period
from journeysim.answer.estimates.yearly.calendar_parts import MonthDates, find_odd_dates
from journeysim.answer.estimates.yearly.settled_cases import YEARLY_NET_VALUE
from journeysim.branch.cases.timing import has_dated_withdrawals
from journeysim.catalogue.metric_table import FIGURES, MetricEntry
from journeysim.market.projection.programme_controls import ALL_FOLLOW_UP_CALLS, FOLLOW_UP_CALLS
from journeysim.scenario.calendar.period import IN_PERIOD, Period
from journeysim.scenario.effects.detection import find_option_effect
from journeysim.scenario.scenario import list_journeys
from journeysim.statistics import Samples, paired_difference

LAST_VISIT = "last visit"
"""The `Row.base` of days that leave out the wait before a withdrawal."""
_ZERO_IF_ABSENT = ("callback_fraction", "queue_callback_fraction", BACKLOG, VOLUME)
MIN_WHOLE_AMOUNT = 20
"""Smaller amounts of money are shown with two decimals."""
_UNKNOWN_REACH = 0.25
_MIN_DAYS = 0.05
"""Cases that are shorter than this are single visits, whose duration in days says nothing."""


@dataclass(frozen=True, eq=False)
class Row:
    """One figure at one place. The methods take the name of an option."""

    key: MetricKey  # the place, and the metric that the row is about
    figure: MetricEntry  # that metric, or the figure that it is `shown_as`
    levels: Mapping[str, float]  # by option, with shares in percent; NaN where there is none
    reference: float  # the baseline's level or, when parts are compared with the whole, that of the whole
    clear: frozenset[str]  # the options that differ significantly from the reference
    reach: float = 1.0  # the share of all visits, customers or work that the row covers
    mixed: frozenset[str] = frozenset()  # the options under which the figure only reflects its changed base
    rising: frozenset[str] = frozenset()  # the options under which an overload makes it grow without end
    samples: Mapping[str, Samples] = field(default_factory=dict)  # by option; a workload has none
    base: str = ""  # as in `MetricEntry`, except that a wait can cover all visits
    extra_decimals: int = 0
    thin: frozenset[str] = frozenset()  # the options under which the records are too few for a level
    group: tuple[str, str] | None = None  # the labels of a dimension and its group, if the key has no words
    period: Period | None = None  # the time that a total covers, unless that is a single month
    dates: MonthDates | None = None  # of its month, unless that is a whole calendar month

    @cached_property
    def decimals(self) -> int:
        """The decimal places of all its levels."""
        largest = max((abs(self.get_change(each)) for each in self.clear), default=0.0)
        return self.figure.choose_decimals(self.levels.values(), largest) + self.extra_decimals

    @property
    def is_daily(self) -> bool:
        """Whether the figure is an amount per open day."""
        return self.figure.name.endswith(("_per_day", "calls", "cases"))

    @property
    def is_amount(self) -> bool:
        """Whether the figure is a number of things or their value, of which the largest part leads."""
        is_count = self.figure.unit == "count" or self.key.metric == BACKLOG
        return is_count or self.is_daily or self.figure.is_total

    @property
    def is_lowest_first(self) -> bool:
        """Whether the lowest of several parts leads, as the worst."""
        return self.figure.sign > 0 and not self.is_amount

    def round_level(self, level: float) -> float:
        """Return a level as it is shown."""
        if not self.figure.is_money:
            return round(level, self.decimals)
        if abs(level) < MIN_WHOLE_AMOUNT:
            return round(level, 2)
        return Spread(level, level, level).round_to_precision().mean

    def get_change(self, option: str) -> float:
        """Return the difference from the reference, or 0 if either level is missing."""
        change = self.levels[option] - self.reference
        return 0.0 if math.isnan(change) else change

    def is_visible(self, option: str) -> bool:
        """Return whether the rounded level differs from the rounded reference."""
        return abs(self.round_level(self.levels[option]) - self.round_level(self.reference)) > 0

    def is_changed(self, option: str) -> bool:
        """Return whether a change is real and visible, so that a sentence may quote it."""
        return option in self.clear and option not in self.mixed and self.is_visible(option)

    def judge(self, option: str) -> int:
        """Return 1 if an option is clearly better, -1 if it is clearly worse, and otherwise 0."""
        if not self.is_changed(option):
            return 0
        return self.figure.sign if self.get_change(option) > 0 else -self.figure.sign

    def classify(self, option: str) -> str:
        """Return how every surface marks an option: "better", "worse", "uncertain", or not at all."""
        if self.is_visible(option) and option not in self.clear:
            return "uncertain"
        return {1: "better", -1: "worse"}.get(self.judge(option), "")

    def get_relative_change(self, option: str) -> float:
        """Return the relative change. A share is measured from its nearer end, so 91% to 93% is 9 to 7."""
        pair, change = (self.reference, self.levels[option]), self.get_change(option)
        level = min(max(pair), 100 - min(pair)) if self.figure.unit == "share" else max(map(abs, pair))
        floor = self.figure.floor * (self.period.years if self.period else 1)
        return change and change / (level + floor or 1.0)

    def get_score(self, option: str) -> float:
        """Return the rank of a change: its relative size, weighted mildly by reach, or 0 unless clear."""
        return abs(self.get_relative_change(option)) * math.pow(self.reach, 0.25) * self.is_changed(option)

    def scale(self, baseline: str, factors: Mapping[str, float]) -> Row:
        """Return the row with each option's level and samples multiplied by its factor."""
        levels = {name: level * factors[name] for name, level in self.levels.items()}
        samples = {name: each.with_values(each.values * factors[name]) for name, each in self.samples.items()}
        return replace(self, levels=levels, reference=levels[baseline], samples=samples)


def choose_figure(metric: str, period: Period | None) -> MetricEntry:
    """Return the entry under which a figure is shown, so that only a yearly amount has a yearly key."""
    if metric not in SUMS_OF_DAYS or (period and period.is_yearly):
        return FIGURES[metric]
    return FIGURES[metric.removesuffix("_per_year") + IN_PERIOD]


def find_clear_options(card: Scorecard, samples: Mapping[str, Samples]) -> frozenset[str]:
    """Return the options whose samples differ significantly from the baseline's."""
    usual, names = samples[card.baseline.name], [each.name for each in card.others]
    tests = judge_differences([paired_difference(samples[name], usual) for name in names])
    return frozenset(name for name, test in zip(names, tests, strict=True) if test.real)


def get_scope(key: MetricKey) -> str:
    """Return the scope of a key, or "month". The months of a part belong to no scope."""
    return key.scope if not key.month else "month" if key.scope == "all" else ""


def list_places(card: Scorecard) -> list[MetricKey]:
    """Return the places at which any option has a metric, as keys without one."""
    places = dict.fromkeys(
        (key.scope, key.name, "", key.month) for each in card.options for key in each.estimates
    )
    return list(map(MetricKey._make, places))


def read_rows(card: Scorecard, shown: Sequence[OptionResult]) -> dict[MetricKey, Row]:
    """Return every row that can be shown unasked, as far as the baseline or a ``shown`` option has it."""
    stored = dict.fromkeys(key for option in (card.baseline, *shown) for key in option.estimates)
    derived = (MetricKey("all", "", name) for name in (UNSERVED, WON_BY_WORD_OF_MOUTH))
    is_by_need = any(changes_priority(card, option) for option in shown)
    rows = [
        read_row(card, key)
        for key in (*stored, *derived)
        if key.metric in FIGURES and _is_wanted(card, key)
        if is_by_need or (key.scope, key.metric) != ("need", MEAN_WAIT)  # which would repeat its step's wait
    ]
    return {
        row.key: row for row in (*rows, *_read_work(card)) if has_figures(row) and not _is_of_few(card, row)
    }


def _is_of_few(card: Scorecard, row: Row) -> bool:
    """Return whether a mean duration of cases only spreads a few returners' days over everybody."""
    is_duration = row.key.metric in (card.closing_metric, DAYS_TO_SUCCESS)
    return is_duration and bool(card.return_delays) and not any(days >= 1 for days in row.levels.values())


def changes_priority(card: Scorecard, option: OptionResult) -> bool:
    """Return whether an option changes who is served first."""
    before, after = card.get_definition_pair(option)
    return any({"priority", "discipline"} & set(path) for path in find_option_effect(after, before).effective)


def _is_wanted(card: Scorecard, key: MetricKey) -> bool:
    if get_scope(key) not in FIGURES[key.metric].scopes:
        return False
    superseded = (
        key.metric == card.closing_metric and card.has_outcomes,
        key.metric in (DAYS_TO_RESOLUTION, DAYS_TO_CLOSE) and key.metric != card.closing_metric,
        key.metric in (SATISFIED_VISITS, SATISFIED_CASES) and key.metric != card.satisfaction_metric,
        key.metric in (FOLLOW_UP_CALLS, ALL_FOLLOW_UP_CALLS) and key.metric != name_call_metric(card),
        key.metric == NEVER_SERVED and not card.return_delays,
        # Cases that are lost early end at once, while those behind a growing backlog go uncounted.
        key.metric == NEVER_SERVED and any(map(card.has_growing_backlog, card.options)),
        key.metric == BACKLOG and key.name in card.unstaffed_work,
        key.metric == (WON_BY_WORD_OF_MOUTH if card.others else BY_WORD_OF_MOUTH),
        # Some of so many parts would always differ by chance.
        key.scope in ("half_hour", "source_touchpoint") and bool(card.others),
    )
    return not any(superseded)


def has_figures(row: Row) -> bool:
    """Return whether some option has a level that says anything."""
    least = _MIN_DAYS if row.figure.unit == "days" else -math.inf
    return any(level >= least for level in row.levels.values())


def _get_mean(option: OptionResult, key: MetricKey, metric: str, default: float = math.nan) -> float:
    """Return the mean of a metric at the place of a key."""
    estimate = option.estimates.get(key._replace(metric=metric))
    return estimate.mean if estimate is not None and estimate.n else default


def read_row(card: Scorecard, key: MetricKey, *, is_asked: bool = False) -> Row:
    """Return a figure at one place under every option, over those whom it concerns.

    If the options differ in who queues, the mean wait covers all visits, unless it ``is_asked`` for.
    """
    row, other = read_exact_row(card, key, is_asked=is_asked), FIGURES[key.metric].shown_as
    is_wanted = {CLOSED_IN_TIME: card.promise_metric == other, "successes_per_day": not is_asked}
    if not is_wanted.get(key.metric, bool(other)):
        return row
    narrow = read_exact_row(card, key._replace(metric=other), is_asked=is_asked)
    is_same = all(math.isclose(level, row.levels[name]) for name, level in narrow.levels.items())
    is_known = row.base == "visits" and "queued_fraction" in card.baseline.metrics  # so nobody queues here
    if is_same or not (has_figures(narrow) or (is_known and not key.of_all)):
        return row
    return replace(
        narrow,
        key=key,
        mixed=row.mixed,
        figure=replace(narrow.figure, floor=row.figure.floor, link=row.figure.link),
    )


def read_exact_row(card: Scorecard, key: MetricKey, *, is_asked: bool = False) -> Row:
    """Return the very figure that a key names; see `read_row`."""
    period = find_count_period(card.run.scenario, key)
    figure, run, base = choose_figure(key.metric, period), card.comparable_run, FIGURES[key.metric].base
    if key.metric in (MEAN_WAIT, P90_WAIT, SERVICE_LEVEL) and card.waits_cover_all_visits:
        has_queue = any(each.metrics[MEAN_WAIT].n for each in card.run.options)
        if has_queue and (is_asked or figure.is_share):
            run = card.run
        elif key.scope not in ("touchpoint", "half_hour", "need"):
            base = "visits"
    if key.metric == DAYS_TO_RESOLUTION and any(map(has_dated_withdrawals, list_journeys(card.run.scenario))):
        base = LAST_VISIT
    read = {option.name: read_figure(card, option.name, key, run) for option in card.options}
    levels = _complete_levels(card, key, {name: level for name, (level, _samples) in read.items()})
    samples = {name: each for name, (_level, each) in read.items()}
    is_compared = run is card.comparable_run and key.metric != YEARLY_NET_VALUE
    clear = list(_find_clear(card, key, samples, is_compared=is_compared))
    growing = key._replace(metric="turnaround_days_mean") if key.metric == BACKLOG else key
    row = Row(
        key,
        figure,
        levels,
        levels[card.baseline.name],
        frozenset(option.name for option in clear),
        _measure_reach(card, key),
        rising=frozenset(option.name for option in card.options if card.is_rising(option, growing)),
        samples=samples,
        base=base,
        period=period,
        dates=find_odd_dates(card.run.scenario, key.month) if key.month else None,
    )
    is_mixed = (each.name for each in clear if _follows_base(card, each, row))
    return (
        row
        if is_asked and key.metric != card.satisfaction_metric
        else replace(row, mixed=frozenset(is_mixed))
    )


def _complete_levels(card: Scorecard, key: MetricKey, levels: dict[str, float]) -> dict[str, float]:
    """Return the levels with 0 for what only some options have, such as a backlog."""
    if key.metric == CUSTOMERS:
        usual = levels[card.baseline.name]
        return {name: round_customers(level, usual) for name, level in levels.items()}
    is_counted = FIGURES[key.metric].unit == "count" or key.metric in _ZERO_IF_ABSENT
    if is_counted and not all(map(math.isnan, levels.values())):
        return {name: 0.0 if math.isnan(level) else level for name, level in levels.items()}
    return levels


def _find_clear(
    card: Scorecard, key: MetricKey, samples: Mapping[str, Samples], *, is_compared: bool
) -> Iterator[OptionResult]:
    """Yield the options that differ significantly. A figure that only one side has is clearly different."""
    comparisons = [option.comparisons.get(key) for option in card.others]
    if card.others and not (is_compared and key in card.baseline.estimates):
        usual = samples[card.baseline.name]
        comparisons = list(
            judge_differences([paired_difference(samples[each.name], usual) for each in card.others])
        )
    for option, comparison in zip(card.others, comparisons, strict=True):
        if comparison is None or card.is_clear(comparison) or not comparison.difference.n:
            yield option


def _measure_reach(card: Scorecard, key: MetricKey) -> float:
    if key.month:
        return 1 / card.months
    if key.scope == "day":
        return 1 / max(len(card.baseline.by("day")), 1)
    size = CUSTOMERS if FIGURES[key.metric].link == "retention" else "visits_per_day"
    at = key._replace(scope=key.scope.removeprefix("source_"))
    part, whole = (_get_mean(card.baseline, each, size) for each in (at, MetricKey("all", "", size)))
    return min(part / whole, 1.0) if part > 0 and whole > 0 else _UNKNOWN_REACH


def _follows_base(card: Scorecard, option: OptionResult, row: Row) -> bool:
    """Return whether a figure moves only because it covers other visits, cases or people.

    For example, fewer customers tell fewer bad stories, and courtesy calls lower the mean wait.
    """
    key = row.key
    if key.metric == SUCCESS_RATE and card.is_misjudged(option, key):
        return True
    if key.metric in (SUCCESS_RATE, DAYS_TO_SUCCESS):
        has_other_mix = key.metric == SUCCESS_RATE or len(card.needs) > 1
        return key.of_all and has_other_mix and card.changes_number_of_cases(option)
    if key.metric in (MEAN_WAIT, SERVICE_LEVEL, UNSERVED):
        return key.scope != "touchpoint" and card.dilutes_waits(option)
    if key.metric == card.satisfaction_metric:
        is_like_whole = row.get_change(option.name) * card.get_effect(option, key.metric).gain > 0
        return key.scope in ("all", "need", "segment") and is_like_whole and card.changes_only_mix(option)
    at = key._replace(month=0)
    before, after = (_get_mean(each, at, FIGURES[key.metric].follows) for each in (card.baseline, option))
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
    is_resized = any(each.is_resized for each in works.values())
    if first.kind == "step":
        key = ("touchpoint", first.name, VOLUME)
        quantity = "volume"
        tested = {"visits_per_day", "files_per_day"}
    elif is_resized or not card.others:
        key, quantity, tested = ("staff", first.name, "utilisation"), "utilisation", {"utilisation"}
    else:
        key, quantity, tested = ("staff", first.name, STAFF_HOURS), "hours", {STAFF_MINUTES}
    period = find_count_period(card.run.scenario, MetricKey(*key))
    years = period.years if period else 1.0
    factor, absent = (100.0, math.nan) if quantity == "utilisation" else (years, 0.0)
    levels = dict.fromkeys(card.definitions, absent)
    for option, work in works.items():
        levels[card.baseline.name], levels[option] = (factor * level for level in getattr(work, quantity))
    clear = frozenset(option for option, work in works.items() if work.significant_metrics & tested)
    figure = choose_figure(key[2], period)
    return Row(MetricKey(*key), figure, levels, levels[card.baseline.name], clear, reach, period=period)
