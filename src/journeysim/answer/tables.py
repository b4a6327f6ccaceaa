"""All tables of a run, for the terminal, the report and notebooks."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.comparison import OptionComparer
from journeysim.answer.metric_columns import (
    ACQUIRED,
    COST,
    CUSTOMERS_END,
    LOST,
    OF_CUSTOMERS,
    OF_OBSERVED,
    OF_SEGMENTS,
    OF_SEGMENTS_IN_MARKET,
    OF_STAFF,
    OF_TOUCHPOINTS,
    SATISFIED_CUSTOMERS,
    SCORE,
    Column,
    column,
    comparison_cells,
    contrast_cells,
    differences_first,
    estimate_cells,
    is_seen,
    money_columns,
    number_text,
    part_text,
    rows_by_option,
    shown_order,
    visited,
)
from journeysim.answer.remarks import REAL, UNADJUSTED, cost_texts
from journeysim.answer.results import Estimates, MetricKey, OptionResult
from journeysim.answer.scorecard import CHANGED_DAYS
from journeysim.journey import format_day_key
from journeysim.language import _, marked, plural, spoken_language
from journeysim.statistics import CONFIDENCE, Estimate
from journeysim.units import WEEKDAYS

MOST_MONTHS = 12
_MOST_ROWS = 24
_MOST_OPTIONS_BY_MONTH = 6
_MARK = "*"


@dataclass(frozen=True)
class DataTable:
    """A table whose first column names its rows."""

    caption: str  # text above the table
    head: tuple[str, ...]  # heading of each column; may have line breaks
    rows: tuple[tuple[str, ...], ...]  # cells of each row, one for each heading
    notes: tuple[str, ...] = ()  # sentences below the table
    words: bool = False  # whether cells hold words rather than numbers
    # positions of the columns of numbers, the most important first; the last are left out where not all
    # fit
    importance: tuple[int, ...] = ()

    def with_columns(self, positions: Collection[int]) -> DataTable:
        """The table with its first column and those at ``positions``."""
        kept = [0, *sorted(positions)]
        return replace(
            self,
            head=tuple(self.head[position] for position in kept),
            rows=tuple(tuple(row[position] for position in kept) for row in self.rows),
            importance=tuple(kept.index(position) for position in self.importance if position in kept),
        )


def table_of(
    caption: str,
    first: str,
    names: Sequence[str],
    cells: Mapping[Column, Sequence[str]],
    order: Sequence[Column],
    notes: Sequence[str] = (),
) -> DataTable:
    """Put a table together from its columns.

    Parameters
    ----------
    first : heading of the names.
    cells : texts of each column, the most important first.
    order : from left to right.
    """
    columns = sorted(cells, key=order.index)
    head = (first, *(column.heading_in() for column in columns))
    rows = tuple(zip(names, *(cells[column] for column in columns), strict=True))
    return DataTable(
        caption, head, rows, tuple(notes), importance=tuple(1 + columns.index(column) for column in cells)
    )


def estimates_table(
    caption: str,
    first: str,
    rows: Mapping[str, Estimates],
    columns: Sequence[Column],
    order: Sequence[Column] | None = None,
) -> DataTable:
    """Estimates by name, without the columns that have nothing to show.

    Parameters
    ----------
    columns : in order of importance.
    order : from left to right; None takes the usual one.
    """
    cells = {
        column: estimate_cells(column, [estimates.get(column.metric) for estimates in rows.values()])
        for column in columns
        if is_seen(column, rows)
    }
    return table_of(caption, first, list(rows), cells, order or shown_order(columns))


def options_table(run: ComparedRun, options: Sequence[OptionResult], columns: Sequence[Column]) -> DataTable:
    """Estimates of all options, a row for each."""
    several = len(run.options) > 1
    comparer = OptionComparer(run)
    columns, order = _in_span(comparer, columns)
    compared = [option for option in comparer.options if option.name in {option.name for option in options}]
    rows = rows_by_option(compared, run.scenario.baseline if several else "")
    caption = (
        _("The options side by side: mean ± half its {confidence} interval")
        if several
        else _("Mean ± half its {confidence} interval")
    )
    caption = caption.format(confidence=f"{CONFIDENCE:.0%}")
    return estimates_table(caption, _("option"), rows, columns, order)


def _in_span(
    comparer: OptionComparer, columns: Sequence[Column]
) -> tuple[Sequence[Column], Sequence[Column]]:
    """Columns by importance, and from left to right, with the cost for the same time as in the answer."""
    order = shown_order(columns)
    if comparer.span != "week":
        return columns, order
    weekly = replace(COST, heading=marked("staff cost\na week"), factor=comparer.days_in_span)
    by_importance, from_left = (
        [weekly if column == COST else column for column in each] for each in (columns, order)
    )
    return by_importance, from_left


def differences_table(
    run: ComparedRun, options: Sequence[OptionResult], columns: Sequence[Column]
) -> DataTable:
    """Differences of the options from the baseline."""
    comparer = OptionComparer(run)
    columns, order = _in_span(comparer, columns)
    others = [option for option in comparer.others if option.name in {option.name for option in options}]
    metrics_by_option = {option.name: option.metrics for option in run.options}
    cells = {
        column: comparison_cells(column, others)
        for column in differences_first(columns)
        if is_seen(column, metrics_by_option)
    }
    caption = _("Difference from {baseline}, ± half its {confidence} interval").format(
        baseline=run.scenario.baseline, confidence=f"{CONFIDENCE:.0%}"
    )
    stop = _(".")
    notes = [f"{_MARK} {_(REAL)}{stop}", *(f"{text}{stop}" for text in cost_texts(run.scenario))]
    if any(map(comparer.turns_away, others)):
        notes.append(
            _(
                "Customers who stay away because it is closed, or because no appointment is free, "
                "count as not served."
            )
        )
    names = [option.name for option in others]
    return table_of(caption, _("option"), names, cells, order, notes)


def contrasts_table(run: ComparedRun, columns: Sequence[Column]) -> DataTable:
    """``contrasts`` of a scenario: how much more a change does in one situation than in another."""
    metrics_by_option = {option.name: option.metrics for option in run.options}
    columns, order = _in_span(OptionComparer(run), columns)
    cells = {
        column: contrast_cells(column, run.on_equal_terms.contrasted)
        for column in differences_first(columns)
        if is_seen(column, metrics_by_option)
    }
    notes = [f"{_MARK} {_(UNADJUSTED)}{_('.')}"]
    for result in run.contrasted:
        of, less = result.contrast.of, result.contrast.less
        notes.append(f"{result.contrast.name}: ({of[0]} - {of[1]}) - ({less[0]} - {less[1]}).")
    caption = _("Differences of differences, ± half their {confidence} interval").format(
        confidence=f"{CONFIDENCE:.0%}"
    )
    names = [result.contrast.name for result in run.contrasted]
    return table_of(caption, _("contrast"), names, cells, order, notes)


def observed_table(run: ComparedRun) -> DataTable:
    """Metrics of recorded arrivals, where waits or outcomes are known, beside the simulated ones."""
    assert run.observed is not None
    simulated = {"all": run.baseline.metrics, **run.baseline.by("segment")}
    observed = {"all": run.observed.metrics, **run.observed.by_segment}
    names = [name for name in observed if name in simulated]
    head, cells, is_any_outside = [_("customers")], [], False
    for compared in OF_OBSERVED:
        values = [observed[name].get(compared.metric, math.nan) for name in names]
        if all(map(math.isnan, values)):
            continue
        estimates = [simulated[name].get(compared.metric) for name in names]
        outside = [
            estimate is not None
            and run.agrees_with_log(compared.metric, "" if name == "all" else name) is False
            for name, estimate in zip(names, estimates, strict=True)
        ]
        is_any_outside = is_any_outside or any(outside)
        digits = 2 if compared.factor == 1 else 1
        cells.append(
            [
                number_text(value * compared.factor, digits) + _MARK * is_outside
                for value, is_outside in zip(values, outside, strict=True)
            ]
        )
        cells.append(estimate_cells(compared, estimates))
        unit = compared.heading_in().replace("\n", " ")
        head += [f"{unit}\n{_('observed')}", f"{unit}\n{_('simulated')}"]
    notes = (f"{_MARK} {_('further from the simulation than chance explains.')}",) if is_any_outside else ()
    caption = _("Observed and simulated, {option}").format(option=run.scenario.baseline)
    rows = ((_("all") if name == "all" else name for name in names), *cells)
    return DataTable(caption, tuple(head), tuple(zip(*rows, strict=True)), notes)


def known_scores(option: OptionResult) -> dict[str, float]:
    """Mean score at each touchpoint where anything was scored: the emotion curve."""
    return {
        name: metrics[SCORE.metric].mean
        for name, metrics in option.by("touchpoint").items()
        if SCORE.metric in metrics and not math.isnan(metrics[SCORE.metric].mean)
    }


def detail_tables(run: ComparedRun) -> list[DataTable]:
    """Tables of the market and of the branch, part by part."""
    baseline, market = run.baseline, run.scenario.baseline_option.market
    of_segments = OF_SEGMENTS if market is None else OF_SEGMENTS_IN_MARKET
    tables = [] if market is None else _market_tables(run, market.months)
    if baseline.by("branch"):
        tables.append(_side_by_side(run, _("By branch"), "branch", OF_SEGMENTS_IN_MARKET))
    if len(visited(baseline, "segment")) > 1:
        tables.append(_side_by_side(run, _("Visits by segment"), "segment", of_segments))
    if baseline.by("day"):
        tables.append(_side_by_side(run, _("Visits by kind of day"), "day", of_segments))
    if baseline.by(CHANGED_DAYS):
        tables.append(
            _side_by_side(run, _("Visits on the days that an option changes"), CHANGED_DAYS, of_segments)
        )
    if baseline.by("touchpoint"):
        tables.append(_touchpoints(baseline))
    if baseline.by("staff"):
        caption = _("By staff group, {option}").format(option=baseline.name)
        groups = baseline.by("staff")
        tables.append(estimates_table(caption, _("group"), groups, OF_STAFF))
    return tables


_SCOPES = {
    "segment": marked("segment"),
    "day": marked("day"),
    CHANGED_DAYS: marked("day"),
    "branch": marked("branch"),
    "bank": marked("bank"),
}
"""Headings of the names of parts."""


def _side_by_side(run: ComparedRun, caption: str, scope: str, columns: Sequence[Column]) -> DataTable:
    """A row for each option in each part of a scope: a change that helps one part often costs another."""
    parts = {
        name: {option.name: option.by(scope).get(name, {}) for option in run.options}
        for name in visited(run.baseline, scope)
    }
    return _of_parts(run, caption, scope, parts, columns)


def _of_parts(
    run: ComparedRun,
    caption: str,
    scope: str,
    parts: Mapping[str, Mapping[str, Estimates]],
    columns: Sequence[Column],
) -> DataTable:
    """A row for each part and option; only for the baseline if there would be too many rows."""
    first = _(_SCOPES[scope])
    if scope == "bank":
        parts = {part_text(name): by_option for name, by_option in parts.items()}
    elif scope == "day":
        # Weekdays in their own order, then days of other kinds.
        week = sorted(parts, key=lambda name: [*WEEKDAYS, name[:3]].index(name[:3]))
        parts = {format_day_key(name): parts[name] for name in week}
    if len(run.options) == 1 or len(run.options) * len(parts) > _MOST_ROWS:
        rows = {part: by_option[run.baseline.name] for part, by_option in parts.items()}
        caption = _("{table}, {option}").format(table=caption, option=run.baseline.name)
    else:
        line = _("{part}: {option}")
        rows = {
            line.format(part=part, option=name): metrics
            for part, by_option in parts.items()
            for name, metrics in by_option.items()
        }
    return estimates_table(caption, first, rows, columns)


def _touchpoints(baseline: OptionResult) -> DataTable:
    """Touchpoints of the baseline, with a note on the lowest point of the emotion curve."""
    rows, caption = baseline.by("touchpoint"), _("By touchpoint, {option}").format(option=baseline.name)
    table = estimates_table(caption, _("touchpoint"), rows, OF_TOUCHPOINTS)
    scores = known_scores(baseline)
    if len(scores) < 2:
        return table
    lowest = min(scores, key=scores.__getitem__)
    note = _("The lowest point of the emotion curve, the mean score along the journey, is {touchpoint}.")
    return replace(table, notes=(note.format(touchpoint=lowest),))


# Tables of a market.

_CUSTOMERS = Column("customers", marked("customers"))
_TALK_COLUMNS = (
    column("told_good"), column("told_bad"), column("read_bad", only_if_seen=True),
    column("told_per_good_story"), column("told_per_bad_story"),
    column("rating_stars", only_if_seen=True),
)  # fmt: skip
_COMPLAINT_HEADINGS = {
    "grumble": marked("grumbled"),
    "complain": marked("complained"),
    "media": marked("went\npublic"),
}
_MONTH_COLUMNS = (
    _CUSTOMERS, LOST, ACQUIRED, Column("joined", marked("added by\nthe option"), only_if_seen=True),
    SATISFIED_CUSTOMERS, column("told_good", heading=marked("told good")),
    column("told_bad", heading=marked("told bad")),
)  # fmt: skip


def _market_tables(run: ComparedRun, months: int) -> list[DataTable]:
    over = plural("{n} month", "{n} months", months).format(n=months)
    tables = []
    segments = _parts_with(run, "segment", CUSTOMERS_END.metric)
    if len(segments) > 1:
        tables.append(_of_parts(run, _("Customers by segment"), "segment", segments, OF_CUSTOMERS))
    tables += [
        _rungs(run.options),
        _reasons(run.options, _("Customers lost by reason, over {months}").format(months=over)),
        _talk(run.options, _("Complaints and word of mouth, over {months}").format(months=over)),
        _banks(run, _("Banks, over {months}").format(months=over)),
    ]
    money, caption = money_columns(run.options, run.scenario.baseline_option.journey.currency)
    if money:
        rows = {option.name: option.metrics for option in run.options}
        # Sums and what the option costs matter most.
        important = [*money[-3:], *money[:-3]]
        tables.append(estimates_table(caption, _("option"), rows, important, money))
    return [*tables, *_months(run, months)]


def _parts_with(run: ComparedRun, scope: str, metric: str) -> dict[str, dict[str, Estimates]]:
    """Estimates by part of a scope that has ``metric``, and by option."""
    names = dict.fromkeys(
        name for option in run.options for name, metrics in option.by(scope).items() if metric in metrics
    )
    return {name: {option.name: option.by(scope).get(name, {}) for option in run.options} for name in names}


def _rungs(options: Sequence[OptionResult]) -> DataTable:
    rows = {
        option.name: {name: metrics[CUSTOMERS_END.metric] for name, metrics in option.by("rung").items()}
        for option in options
    }
    columns = [replace(CUSTOMERS_END, metric=name, heading=_split(name)) for name in options[0].by("rung")]
    caption = _("Customers at the end by rung of loyalty")
    return estimates_table(caption, _("option"), rows, columns)


def _reasons(options: Sequence[OptionResult], caption: str) -> DataTable:
    """Customers lost by reason, in numbers and as a share of all lost; without reasons that nobody had."""
    names = [
        name
        for name in options[0].by("reason")
        if any(option.by("reason")[name][LOST.metric].mean for option in options)
    ] or list(options[0].by("reason"))
    lost = {option.name: [option.by("reason")[name][LOST.metric] for name in names] for option in options}
    by_reason = [estimate_cells(LOST, list(estimates)) for estimates in zip(*lost.values(), strict=True)]
    rows = []
    for place, (option, estimates) in enumerate(lost.items()):
        total = sum(estimate.mean for estimate in estimates)
        rows.append((option, *(cells[place] for cells in by_reason)))
        shares = (f"{estimate.mean / total:.0%}" if total else "-" for estimate in estimates)
        rows.append((f"  {_('of all lost')}", *shares))
    return DataTable(caption, (_("option"), *(_split(name) for name in names)), tuple(rows))


def _talk(options: Sequence[OptionResult], caption: str) -> DataTable:
    kinds = list(options[0].by("complaint"))
    columns = [Column(kind, _COMPLAINT_HEADINGS.get(kind, _split(kind))) for kind in kinds]
    rows = {
        option.name: {
            **{kind: metrics["complaints"] for kind, metrics in option.by("complaint").items()},
            **option.metrics,
        }
        for option in options
    }
    option = _("option")
    return estimates_table(caption, option, rows, (*columns, *_TALK_COLUMNS))


def _banks(run: ComparedRun, caption: str) -> DataTable:
    people = sum(metrics["customers_end"].mean for metrics in run.baseline.by("bank").values())
    columns = (
        Column("customers_end", marked("share at\nthe end %"), 100 / people if people else 1.0),
        Column("gained", marked("gained")),
        Column("lost", "lost"),
    )
    return _of_parts(run, caption, "bank", _parts_with(run, "bank", "customers_end"), columns)


def _months(run: ComparedRun, months: int) -> list[DataTable]:
    """A table for each option, of at most `MOST_MONTHS` months."""
    step = -(-months // MOST_MONTHS)
    shown = [month for month in range(1, months + 1) if (months - month) % step == 0]
    others = [option for option in run.options if option is not run.baseline]
    thinned = _(" (each month by itself; one in {n} is shown)").format(n=step) if step > 1 else ""
    return [
        estimates_table(
            _("By month, {option}").format(option=option.name) + thinned,
            "",
            {_("month {n}").format(n=month): _of_month(option, month) for month in shown},
            _MONTH_COLUMNS,
        )
        for option in [run.baseline, *others][:_MOST_OPTIONS_BY_MONTH]
    ]


def _of_month(option: OptionResult, month: int) -> dict[str, Estimate]:
    keys = (MetricKey("all", "", column.metric, month) for column in _MONTH_COLUMNS)
    return {key.metric: option.estimates[key] for key in keys if key in option.estimates}


def _split(name: str) -> str:
    """Name of a part as a heading of at most two lines."""
    if spoken_language() != "en":
        return part_text(name)
    first, _, rest = name.partition("_")
    return f"{first}\n{rest.replace('_', ' ')}" if rest else first
