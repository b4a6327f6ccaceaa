"""Plots of a day at the branch: waits, queue lengths, staff utilisation and backtests."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import numpy as np
import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Patch
from matplotlib.ticker import FuncFormatter, MultipleLocator

from journeysim.answer.run_result import Run
from journeysim.branch.visits_table import IS_VISIT_STEP
from journeysim.language import Language, _, gettext_noop, translate_lazy, use_language
from journeysim.report.caller_axes import AxesLike
from journeysim.report.run_inputs import admit_guesses, choose_language
from journeysim.report.sheet import (
    TEXT_COLOUR,
    add_legend_below,
    add_option_legend,
    check_single_branch,
    compute_dodge_offsets,
    create_option_panels,
    create_panels,
    draw_heat_map,
    draw_lines_with_bands,
    list_unique_names,
    make_dot_styles,
    make_line_styles,
    name_subject,
    open_figure,
    require_table,
    set_number_formatter,
    wrap_label,
)
from journeysim.report.style import COLOURS
from journeysim.statistics import estimate_mean
from journeysim.utils.units import FloatArray, IntArray, format_time

if TYPE_CHECKING:
    from journeysim.calibration import CaseVerdict, Verdict

_STEP_COLUMNS = ("option", "replication", "touchpoint", "joined_min", "started_min", "ended_min",
          "queue_length_seen", "outcome")  # fmt: skip
_QUANTILES = (0.05, 0.25, 0.5, 0.75, 0.95)
"""Quantiles of the queue length across days, drawn as two bands and a median line."""


@admit_guesses
def wait_by_time(
    steps: Run | pl.DataFrame,
    touchpoint: str | None = None,
    *,
    slot_min: int = 30,
    ax: AxesLike | None = None,
    title: str = "",
) -> Figure:
    """Plot the mean wait by the time of day at which customers join the queue.

    Each what-if option has one line.

    Parameters
    ----------
    steps : a run, or a steps table with the columns ``option`` and ``replication``.
    touchpoint : the touchpoint to plot. None pools the steps of all touchpoints that have a queue.
    slot_min : width of each time slot, in minutes.
    ax : axes to draw on. By default, a new figure is created.

    Returns
    -------
    The figure. Bands are 95% t confidence intervals across replications (omitted for a single replication).

    Raises
    ------
    ValueError
        If nobody joined a queue at the touchpoint.
    """
    waits = (
        compute_queue_waits(steps, touchpoint, slot_min)
        .group_by("option", "slot", "replication", maintain_order=True)
        .agg(pl.col("wait").mean())
    )
    options = list_unique_names(waits)
    with open_figure(title or name_subject(_("Wait by time of day"), touchpoint), 3.0, ax) as figure:
        (axes,) = create_panels(figure, 1)
        draw_lines_with_bands(
            axes,
            {
                option: _estimate_waits_by_slot(waits.filter(pl.col("option") == option), slot_min)
                for option in options
            },
        )
        axes.set(ylim=(0, None), ylabel=_("mean wait, {}").format(_("min")))
        _set_hour_ticks(axes, *np.quantile(waits["slot"], (0, 1)))
        note = _("Bands show 95% intervals.") if waits["replication"].n_unique() > 1 else ""
        add_option_legend(figure, options, make_line_styles(len(options)), note, linewidth=1.8)
    return figure


def waits_by_hour(
    steps: Run | pl.DataFrame,
    touchpoint: str | None = None,
    *,
    ax: AxesLike | None = None,
    title: str = "",
    language: Language | None = None,
) -> Figure:
    """Plot the mean and 90th-percentile wait for each hour of the day, by what-if option.

    Parameters
    ----------
    steps, touchpoint : see `wait_by_time`.
    language : language of the labels. The default is the language of the run's map.
    ax : axes to draw on. By default, a new figure is created.

    Returns
    -------
    The figure. For each hour and option, a filled marker shows the mean wait and a short bar shows the 90th
    percentile. Both pool all customers who joined a queue in that hour, across days and replications.

    Raises
    ------
    ValueError
        If nobody joined a queue at the touchpoint.
    """
    language = choose_language(steps, language)
    joined = compute_queue_waits(steps, touchpoint, 60)
    options = list_unique_names(joined)
    styles = make_dot_styles(len(options))
    waits = joined.group_by("option", "slot", maintain_order=True).agg(
        mean=pl.col("wait").mean(), p90=pl.col("wait").quantile(0.9, "linear")
    )
    with (
        use_language(language),
        open_figure(title or name_subject(_("Wait by hour"), touchpoint), 3.0, ax) as figure,
    ):
        (axes,) = create_panels(figure, 1)
        for option, style, offset in zip(
            options, styles, compute_dodge_offsets(len(options), 44), strict=True
        ):
            option_rows = waits.filter(pl.col("option") == option).sort("slot")
            at = option_rows["slot"].to_numpy() + 30 + offset
            mean = option_rows["mean"].to_numpy()
            p90 = option_rows["p90"].to_numpy()
            axes.vlines(at, mean, p90, color=style["color"], linewidth=1.2)
            axes.plot(at, p90, marker="_", markersize=6, color=style["color"], linestyle="none")
            axes.plot(at, mean, markersize=4.5, label=option, **style)
        axes.set(ylim=(0, None), ylabel=_("wait, min"))
        set_number_formatter(axes.yaxis)
        _set_hour_ticks(axes, *np.quantile(waits["slot"], (0, 1)))
        marks = [Line2D([], [], **style) for style in styles]
        bar = Line2D([], [], linestyle="none", marker="_", color="#444444")
        names = options if len(options) > 1 else [_("mean")]
        add_legend_below(figure, [*marks, bar], [*names, _("90th percentile")])
    return figure


@admit_guesses
def queue_lengths_by_time(
    steps: Run | pl.DataFrame,
    queue: str | None = None,
    *,
    every_min: int = 5,
    ax: AxesLike | None = None,
    title: str = "",
) -> Figure:
    """Plot the length of a queue through the day, as the median and spread across days.

    Parameters
    ----------
    steps : a run, or a steps table of one branch, with ``option``, ``replication``, ``day`` and ``queue``.
    queue : name of the queue. The default is the queue with the greatest total waiting time.
    every_min : interval at which the queue length is sampled, in minutes.
    ax : axes to draw on: one per panel, or a single subplot to subdivide. By default, a new figure is
        created.

    Returns
    -------
    The figure, with one panel per option. The line is the median across all days in ``steps``. The dark band
    runs from the 25th to the 75th percentile and the light band from the 5th to the 95th. A day on which
    nobody joined the queue counts as 0. Customers in service are not counted.

    Raises
    ------
    ValueError
        If nobody joined the queue, or if the steps come from several branches.
    """
    steps = require_table(steps, "steps", (*_STEP_COLUMNS, "day", "queue"))
    steps = steps.filter(IS_VISIT_STEP) if "step" in steps.columns else steps
    check_single_branch(steps)
    if queue is None:
        totals = (
            compute_queue_waits(steps, None, 60).group_by("queue", maintain_order=True).agg(pl.sum("wait"))
        )
        queue = totals.sort("wait", descending=True, maintain_order=True)["queue"][0]
    waiting = _select_queued_steps(steps).filter(pl.col("queue") == queue)
    if waiting.is_empty():
        known = ", ".join(str(name) for name in steps["queue"].drop_nulls().unique(maintain_order=True))
        raise ValueError(f"queue: no customer joined {queue!r}; the queues are {known}")
    options = list_unique_names(steps)
    first = steps.select(pl.col("joined_min").min() // 60 * 60).item()
    last = waiting.select(pl.max("left_min")).item()
    moments = np.arange(first, min(last, first + _DAY_MIN) + every_min, every_min, dtype=np.float64)
    columns = 1 if len(options) == 1 else 2 if len(options) < 5 else 3
    rows = -(-len(options) // columns)
    with open_figure(
        title or name_subject(_("People waiting"), queue), (2.7 if rows == 1 else 1.7 * rows) + 0.2, ax
    ) as figure:
        grid = create_option_panels(figure, options, columns)
        for option, axes in zip(options, grid, strict=True):
            is_option = pl.col("option") == option
            lengths = _compute_queue_lengths(steps.filter(is_option), waiting.filter(is_option), moments)
            outer_low, low, median, high, outer_high = np.quantile(lengths, _QUANTILES, axis=0)
            axes.fill_between(moments, outer_low, outer_high, color=COLOURS[0], alpha=0.18, linewidth=0)
            axes.fill_between(moments, low, high, color=COLOURS[0], alpha=0.35, linewidth=0)
            axes.plot(moments, median, color=COLOURS[0], linewidth=1.8)
            axes.tick_params(labelsize=9 if columns < 3 else 8)
            _set_hour_ticks(axes, moments[0], moments[-1] if columns == 1 else moments[0] + 60 * 16)
        grid[0].set_ylim(bottom=0)
        set_number_formatter(grid[0].yaxis)
        for axes in grid[::columns]:
            axes.set_ylabel(_("people waiting"))
        handles = [
            Line2D([], [], color=COLOURS[0], linewidth=1.8),
            Patch(color=COLOURS[0], alpha=0.45, linewidth=0),
            Patch(color=COLOURS[0], alpha=0.18, linewidth=0),
        ]
        names = [_("median across days"), _("middle 50% of days"), _("middle 90% of days")]
        add_legend_below(figure, handles, names)
    return figure


def _compute_queue_lengths(steps: pl.DataFrame, waiting: pl.DataFrame, moments: FloatArray) -> FloatArray:
    """Return the length of a queue at given times of day, for every simulated day.

    The result covers one what-if option and has shape (days of all replications, moments).
    """
    days = steps.select("replication", "day").unique().sort("replication", "day").with_row_index()
    queued = _repeat_overnight_steps(waiting).join(days, on=["replication", "day"])
    change = np.zeros((days.height, moments.size + 1))
    day = queued["index"].to_numpy()
    left_min = queued["left_min"].to_numpy()
    # A customer who joins exactly at a sample time is counted; one who leaves then is not.
    np.add.at(change, (day, np.searchsorted(moments, queued["joined_min"].to_numpy(), side="left")), 1.0)
    np.add.at(change, (day, np.searchsorted(moments, left_min, side="left")), -1.0)
    return np.cumsum(change, axis=1)[:, :-1]


def _repeat_overnight_steps(steps: pl.DataFrame) -> pl.DataFrame:
    """Duplicate the journey steps that span midnight, so that both days count them.

    The original steps are returned with the copies. The copies matter only if the next day opens at midnight.
    Otherwise they end before it opens.
    """
    later = steps.filter(pl.col("ended_min") > _DAY_MIN)
    return pl.concat(
        [steps, later.with_columns(pl.col("day") + 1, pl.col("^(joined|started|ended|left)_min$") - _DAY_MIN)]
    )


def _select_queued_steps(steps: pl.DataFrame) -> pl.DataFrame:
    """Select the steps in which a customer joined a queue, including those with no wait.

    The added column ``left_min`` is when the wait ended. Accepting a callback ends a wait.
    """
    # Runs saved by earlier versions have no callbacks.
    callback_min = pl.col("callback_wait_min").fill_null(0.0) if "callback_wait_min" in steps.columns else 0.0
    return steps.filter(
        pl.col("queue_length_seen").is_not_null() & ~pl.col("outcome").is_in(["balked", "rejected"])
    ).with_columns(left_min=pl.coalesce("started_min", "ended_min") - callback_min)


def compute_queue_waits(steps: Run | pl.DataFrame, touchpoint: str | None, slot_min: int) -> pl.DataFrame:
    """Return a table of queue waits, with one row for each time that a customer joined a queue.

    The rows come from the steps table, with added ``wait`` and ``slot`` columns. ``slot`` is the first minute
    of the time slot. A ``touchpoint`` of None selects all touchpoints.

    Raises
    ------
    ValueError
        If nobody joined a queue at the touchpoint.
    """
    steps = require_table(steps, "steps", _STEP_COLUMNS)
    joined = _select_queued_steps(steps)
    if touchpoint is not None:
        joined = joined.filter(pl.col("touchpoint") == touchpoint)
    if joined.is_empty():
        raise ValueError(
            f"touchpoint: a touchpoint with a queue that customers joined is required, found {touchpoint!r}"
        )
    return joined.with_columns(
        wait=pl.col("left_min") - pl.col("joined_min"),
        slot=(pl.col("joined_min") // slot_min * slot_min).cast(pl.Int32),
    )


def _estimate_waits_by_slot(waits: pl.DataFrame, slot_min: int) -> tuple[FloatArray, ...]:
    """Estimate the mean wait and its confidence interval for each time slot of the day.

    The arrays hold the slots' midpoints, the means, the lower bounds and the upper bounds.
    """
    slots = []
    for (slot,), slot_rows in waits.sort("slot").group_by("slot", maintain_order=True):
        wait = estimate_mean(slot_rows["wait"].to_numpy())
        ends = (wait.low, wait.high) if wait.n > 1 else (wait.mean, wait.mean)
        slots.append((float(str(slot)) + slot_min / 2, wait.mean, *ends))
    return tuple(np.array(slots).T)


def _set_hour_ticks(axes: Axes, first_min: float, last_min: float) -> None:
    """Label the x-axis with clock times.

    The axis must be in minutes after midnight.
    """
    axes.xaxis.set_major_locator(MultipleLocator(60 if last_min - first_min <= 60 * 12 else 120))
    axes.xaxis.set_major_formatter(FuncFormatter(lambda minute, _: format_time(int(minute))))


_HOUR_MIN = 60.0
_DAY_MIN = 24 * _HOUR_MIN
_DAY_SPACING_MIN = 2 * _DAY_MIN
"""Spacing of consecutive days on a common timeline, in minutes; wide enough that days never overlap."""


@admit_guesses
def utilisation_by_hour(
    steps: Run | pl.DataFrame,
    rosters: pl.DataFrame | None = None,
    *,
    ax: AxesLike | None = None,
    title: str = gettext_noop("Rostered time spent with customers"),
) -> Figure:
    """Plot a heat map of each staff group's hourly utilisation, with one panel per what-if option.

    Parameters
    ----------
    steps : a run, or a steps table of one branch with the columns option, replication, day, date,
        staff_group, started_min and ended_min.
    rosters : `Run.rosters`, with the columns option, date, staff_group, from_min, until_min and count. Not
        needed if ``steps`` is a run.
    ax : axes to draw on: one per panel, or a single subplot to subdivide. By default, a new figure is
        created.

    Returns
    -------
    The figure. Each cell shows the percentage of a group's rostered time in that hour that was spent serving,
    across all days in ``steps``. The last column covers the whole day. Hours with nobody rostered are blank.

    Raises
    ------
    ValueError
        If the steps come from several branches, or an option is missing from the rosters.

    Notes
    -----
    As in the ``utilisation`` metric, only service within the roster counts. Service after closing, or by more
    staff than are still rostered, is overtime. The metric also counts wrap-up time and servers who are held
    while their customer is elsewhere. The steps record neither, so the metric is higher for maps that have
    them. Both the figure and the metric count broken-down machines as rostered. Staff who work on files
    are left out, because the steps do not record when that work was interrupted.
    """
    if rosters is None:
        if not isinstance(steps, Run):
            raise TypeError(
                "rosters: required when a table of steps is given; hint: pass the run, or run.rosters"
            )
        rosters = steps.rosters
    steps = require_table(
        steps, "steps", ("option", "replication", "day", "date", "staff_group", "started_min", "ended_min")
    )
    rosters = require_table(
        rosters, "rosters", ("option", "date", "staff_group", "from_min", "until_min", "count")
    )
    if "step" in steps.columns:
        on_files = steps.filter(~IS_VISIT_STEP)["staff_group"].drop_nulls().unique().to_list()
        at_counters = rosters.filter(~pl.col("staff_group").is_in(on_files))
        steps = steps.filter(IS_VISIT_STEP)
        if not at_counters.is_empty():
            rosters = at_counters
    check_single_branch(steps)
    options = list_unique_names(steps)
    missing = [option for option in options if option not in rosters["option"].unique()]
    if missing:
        raise ValueError(
            f"rosters: every option in the steps needs a roster, but there is none for {', '.join(missing)}"
        )
    groups = list_unique_names(rosters, "staff_group")
    first = int(rosters.select(pl.col("from_min").min() // _HOUR_MIN).item())
    last = int(rosters.select((pl.col("until_min").max() / _HOUR_MIN).ceil()).item())
    heads = [*(f"{hour % 24:02d}" for hour in range(first, last)), _("all day")]
    names = [wrap_label(name, 20, lines=1) for name in groups]
    with open_figure(_(title), len(options) * (0.5 + 0.27 * len(groups)) + 0.5, ax) as figure:
        grid = create_option_panels(figure, options, 1, share=False)
        for option, axes in zip(options, grid, strict=True):
            is_option = pl.col("option") == option
            option_rows = steps.filter(is_option), rosters.filter(is_option)
            shares = np.array(
                [_compute_hourly_utilisation(*option_rows, group, first, last) for group in groups]
            )
            draw_heat_map(axes, shares * 100, names, heads, vmax=100.0, number_format="{:.0f}")
            axes.axvline(len(heads) - 1.5, color=TEXT_COLOUR, linewidth=1.2)
        grid[-1].set_xlabel(_("starting hour; % of rostered time"))
    return figure


def _compute_hourly_utilisation(
    steps: pl.DataFrame, rosters: pl.DataFrame, group: str, first: int, last: int
) -> FloatArray:
    """Return a staff group's utilisation in each hour and overall, with NaN where nobody is rostered."""
    days = steps.select("replication", "day", "date").unique().sort("replication", "day").with_row_index()
    served = (
        _repeat_overnight_steps(steps.filter(pl.col("staff_group") == group))
        .drop_nulls("started_min")
        .join(days, on=["replication", "day"])
    )
    keys = [key for key in ("replication", "date") if key in rosters.columns]  # processes change rosters
    duty = rosters.filter(pl.col("staff_group") == group).join(days, on=keys)
    hours = np.arange(first, last + 1) * _HOUR_MIN
    marks = (np.arange(days.height)[:, np.newaxis] * _DAY_SPACING_MIN + hours).ravel()
    services = _to_timeline_minutes(served, "started_min"), _to_timeline_minutes(served, "ended_min")
    shifts = _to_timeline_minutes(duty, "from_min"), _to_timeline_minutes(duty, "until_min")
    moments = np.unique(np.concatenate([marks, *services, *shifts]))
    busy = _count_present(moments, *services, np.ones(served.height))
    on_duty = _count_present(moments, *shifts, duty["count"].to_numpy())
    spans = np.diff(moments)
    hour = ((moments[:-1] % _DAY_SPACING_MIN) // _HOUR_MIN).astype(np.int64) - first
    inside = (hour >= 0) & (hour < last - first) & (spans < _DAY_SPACING_MIN / 2)
    by_hour = [
        np.bincount(hour[inside], (spans * values)[inside], minlength=last - first)
        for values in (np.minimum(busy, on_duty), on_duty)
    ]
    work, time = (np.append(values, values.sum()) for values in by_hour)
    divisor: FloatArray = np.where(time > 0.0, time, np.nan)
    return np.asarray(work / divisor)


def _count_present(
    moments: FloatArray, since: FloatArray, until: FloatArray, counts: FloatArray
) -> FloatArray:
    """Count the services or shifts in progress between consecutive points in time."""
    arrivals, departures = (
        np.bincount(np.searchsorted(moments, at), counts, minlength=moments.size) for at in (since, until)
    )
    return np.cumsum(arrivals - departures)[:-1]


def _to_timeline_minutes(rows: pl.DataFrame, minute: str) -> FloatArray:
    """Convert times of day to positions on an axis that spans several days, in minutes."""
    return np.asarray(rows["index"].to_numpy() * _DAY_SPACING_MIN + rows[minute].to_numpy(), dtype=np.float64)


_MIN_CUSTOMER_SHARE = 0.002
"""Hours and needs with less than this share of all customers are omitted from backtest plots."""


def plot_backtest(verdict: Verdict, *, ax: AxesLike | None = None) -> Figure:
    """Plot observed and simulated mean waits and abandonment rates, by hour and request type.

    Returns
    -------
    The figure. Dots show the observed values with 95% confidence intervals across days. The solid line shows
    the simulation and the dashed line the stationary Erlang A formula.
    """
    from journeysim.calibration import GAVE_UP, WAIT_S, by_row  # slow to import, because it loads SciPy

    test = verdict.test
    unit = _(verdict.wait_unit)
    title = _("people in the queue") if test.of_displays else _("mean wait, {}").format(unit)
    measures = [(WAIT_S, title, 1 / 60 if verdict.wait_unit == "min" else 1.0)]
    if test.gives_up:
        measures.append((GAVE_UP, _("abandoned, %"), 100.0))
    by_hour, by_need = ([sums.sum(axis=axis) for sums in (test.observed, test.simulated)] for axis in (3, 2))
    many_needs = len(test.needs) > 1
    with open_figure(translate_lazy(verdict.sentence), 2.3 * len(measures), ax) as figure:
        rows, columns = len(measures), 1 + many_needs
        if ax is None:
            grid = figure.subplots(
                rows, columns, squeeze=False, sharey="row", sharex="col", width_ratios=[3, 1.2][:columns]
            )
        else:
            panels = create_panels(figure, rows * columns, columns, share_x=False, share_y=False)
            grid = np.array(panels).reshape(rows, columns)
        for row, (measure, title, factor) in zip(grid, measures, strict=True):
            shown = _draw_backtest_panel(row[0], measure, factor, *by_hour)
            erlang = factor * by_row(test.erlang.sum(axis=1), measure)
            (dashes,) = row[0].plot(shown, erlang[shown], "--", linewidth=1.2, color=COLOURS[1])
            row[0].set_ylabel(title)
            row[0].set_xticks(shown[::2], [f"{hour}:00" for hour in shown[::2]])
            if many_needs:
                shown = _draw_backtest_panel(row[1], measure, factor, *by_need, line="none")
                names = [wrap_label(test.needs[need], 14, lines=1) for need in shown]
                row[1].set_xticks(shown, names, rotation=90)
            row[0].set_ylim(bottom=0)  # set last, because the panels in a row share the y-axis
            for axes in row:
                axes.tick_params(labelsize=9)
        handles = [*grid[0][0].containers[:1], *grid[0][0].lines[-2:-1], dashes]
        labels = [_("observed, 95% confidence interval"), _("simulated"), _("stationary Erlang A")]
        add_legend_below(figure, handles, labels)
    return figure


def plot_case_backtest(verdict: CaseVerdict, *, ax: AxesLike | None = None) -> Figure:
    """Plot how often each activity occurs per case (such as a loan), observed against simulated."""
    test = verdict.test
    first = len(verdict.names) - len(test.activities)
    observed, simulated = (sums[:, :, first:] for sums in (test.observed, test.simulated))
    with open_figure(translate_lazy(verdict.sentence), 2.8, ax) as figure:
        (axes,) = create_panels(figure, 1)
        shown = _draw_backtest_panel(axes, 1, 1.0, observed, simulated, line="none")
        axes.set_xticks(shown, [wrap_label(test.activities[row], 14, lines=3) for row in shown])
        axes.set(ylim=(0, None), ylabel=_("times per case"))
        axes.tick_params(labelsize=9)
        handles: list[Any] = [*axes.containers[:1], *axes.lines[-1:]]
        add_legend_below(figure, handles, [_("observed, 95% confidence interval"), _("simulated")])
    return figure


def _draw_backtest_panel(
    axes: Axes, measure: int, factor: float, observed: FloatArray, simulated: FloatArray, *, line: str = "-"
) -> IntArray:
    """Draw one panel that compares observed and simulated values.

    Return the rows that have enough customers to show.

    Parameters
    ----------
    observed, simulated : daily totals, shape (3, days, rows).
    """
    from journeysim.calibration import CUSTOMERS, GAVE_UP, by_row, over_days

    count = observed[CUSTOMERS].sum(axis=0)
    shown = np.flatnonzero(count > _MIN_CUSTOMER_SHARE * count.sum())
    observed_estimates = [over_days(observed[:, :, row], measure) for row in shown]
    mean = factor * np.array([estimate.mean for estimate in observed_estimates])
    ranges = [each.limit_to_share() if measure == GAVE_UP else each for each in observed_estimates]
    sides = factor * np.nan_to_num([(each.mean - each.low, each.high - each.mean) for each in ranges])
    axes.errorbar(shown, mean, sides.reshape(-1, 2).T, fmt="o", markersize=4, color=TEXT_COLOUR, elinewidth=1)
    predicted = factor * by_row(simulated.sum(axis=1), measure)[shown]
    axes.plot(shown, predicted, color=COLOURS[0], linestyle=line, linewidth=1.8, marker="s", markersize=4)
    set_number_formatter(axes.yaxis)
    return shown
