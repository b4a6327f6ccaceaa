"""The flow of one persona's customers: where their cases end, and the columns that summarise the path.

A persona is a customer segment with one need. Every case ends exactly once, so the customers who finish or
are lost in the columns add up to 100. A multi-visit case counts if it ends during the simulated days, as in
the run's funnel.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.branch import find_deciding_steps
from journeysim.journey import Journey
from journeysim.market import apportion
from journeysim.report.drawing.steps import IS_UNHAPPY, ReplicatedValue, StepSample, measure_mean
from journeysim.report.drawing.waits import (
    CASE,
    IS_AWAY,
    WITHDRAWN,
    find_starters,
    list_side_steps,
    move_feelings_to_waits,
    move_withdrawals_to_waits,
    score_file_endings,
)
from journeysim.statistics import Samples
from journeysim.units import MINUTES_PER_DAY, FloatArray

MAX_COLUMNS = 6
"""Number of steps that fit on a slide in large type. Further touchpoints share a column."""
_COLUMNS_OF_LONG_PATH = 5
"""Number of columns if touchpoints must share them anyway, unless the path has more stages."""
_MIN_REACH = 0.01
"""Share of the customers below which a touchpoint shares a column with its neighbour."""
IS_LOST = pl.col("cause").is_not_null()
"""Whether a row of `PersonaCases.endings` is a lost customer rather than one who finished."""


@dataclass(frozen=True)
class PersonaCases:
    """The simulated journeys of one customer type under one what-if option.

    The journeys consist of their steps and of how each case ended.
    """

    sample: StepSample
    # The persona's steps, with ``queue_min``, ``wait_min`` (which includes back-office work), and for the
    # first step of a later contact ``delay_min`` and ``delay_weight``. A wait has the score that it causes.
    steps: pl.DataFrame
    # One row per ended case: ``replication``, ``case_id``, ``touchpoint``, ``queue_min``, the last
    # ``visit_score``, and ``cause``, which is the step outcome or case outcome of a loss and otherwise null.
    # A case that ended between visits has the ``outcome_score`` instead, if the customer felt anything.
    endings: pl.DataFrame

    @property
    def touchpoints(self) -> set[str]:
        """The touchpoints that these customers use or wait for."""
        return {*self.steps["touchpoint"].unique(), *self.endings["touchpoint"].unique()}

    def measure(self, table: pl.DataFrame, value: pl.Expr, weight: pl.Expr | None = None) -> ReplicatedValue:
        """Return the mean of a polars expression over a table of data on one customer type."""
        return measure_mean(table, value, self.sample.replications, weight)

    def measure_delay(self, steps: pl.DataFrame) -> ReplicatedValue:
        """Return the mean time between a customer's successive contacts with the bank, in minutes.

        Only steps that begin a contact are counted.
        """
        return self.measure(steps, pl.col("delay_min"), pl.col("delay_weight"))

    def compute_reach(self, touchpoint: str) -> float:
        """Return the approximate share of customers of one type who visit a given touchpoint."""
        tables = (each.filter(touchpoint=touchpoint).select(CASE) for each in (self.steps, self.endings))
        cases = pl.concat(tables).n_unique()
        return min(1.0, cases / self.endings.height)


def follow_cases(sample: StepSample, segment: str, need: str) -> PersonaCases:
    """Collect the simulated journeys of one customer type, with where and how each journey ended."""
    journey = sample.option.journey
    behind = [name for name, point in journey.touchpoints.items() if point.lane != "front"]
    queue_min = pl.col("started_min").fill_null(pl.col("ended_min")) - pl.col("joined_min")
    minute = pl.col("date").cast(pl.Int64) * MINUTES_PER_DAY
    is_later = (pl.col("step") == 1) & pl.all_horizontal(pl.col(key) == pl.col(key).shift() for key in CASE)
    is_later &= ~pl.col("touchpoint").is_in(list_side_steps(journey))  # nobody waits for an enquiry
    days = sample.option.days[: sample.days]
    span_min = ((days[-1].date - days[0].date).days + 1) * MINUTES_PER_DAY
    steps = (
        sample.steps.filter(segment=segment, need=need)
        .sort(*CASE, "date", IS_AWAY, maintain_order=True)
        .with_columns(
            is_present=pl.col("score").is_not_null(),  # nobody stands in a tray of files
            queue_min=pl.when(pl.col("queue").is_not_null()).then(queue_min),
            delay_min=pl.when(is_later).then(
                minute + pl.col("joined_min") - (minute + pl.col("ended_min")).shift()
            ),
        )
        .with_columns(
            wait_min=pl.when(pl.col("touchpoint").is_in(behind))
            .then(pl.col("ended_min") - pl.col("joined_min"))
            .otherwise("queue_min"),
            # A long delay fits into the simulated days less often than a short one.
            delay_weight=1 / (span_min - pl.col("delay_min")).clip(MINUTES_PER_DAY),
        )
    )
    steps = score_file_endings(steps, sample.option, segment, need)
    away = _find_endings_away(steps.filter(IS_AWAY), journey)
    endings = _find_endings(steps.filter(~IS_AWAY), journey, has_outcomes=not away.is_empty())
    endings = move_withdrawals_to_waits(endings, journey, segment, need)
    return PersonaCases(
        sample, move_feelings_to_waits(steps, journey), pl.concat([endings, away], how="diagonal")
    )


def _list_losses(journey: Journey) -> list[str]:
    return [WITHDRAWN, *(name for name, each in journey.outcomes.items() if each.kind == "loss")]


def _find_endings_away(files: pl.DataFrame, journey: Journey) -> pl.DataFrame:
    """Return the cases that ended between visits. Work in parallel counts at the step that started it."""
    outcome, ended = pl.col("case_outcome").cast(pl.String), files.drop_nulls("case_outcome")
    return ended.select(
        *CASE,
        touchpoint=pl.col("touchpoint").cast(pl.String).replace(find_starters(journey)),
        cause=pl.when(outcome.is_in(_list_losses(journey)))
        .then(outcome)
        .when(pl.col("outcome") == "failed")
        .then(pl.lit("failed")),
        outcome_score=pl.when(pl.col("score") != 0).then("score"),
    ).cast({"touchpoint": files.schema["touchpoint"], "cause": files.schema["case_outcome"]})


def _find_endings(steps: pl.DataFrame, journey: Journey, *, has_outcomes: bool) -> pl.DataFrame:
    """Return the journey step at which each customer request was completed or lost.

    There is one row per ended case, with the cause if the customer was lost. ``has_outcomes`` says that
    cases are known to end with an outcome, even if none does so during a visit.
    """
    is_last = pl.col("step").shift(-1).fill_null(1) == 1
    deciding = steps[
        find_deciding_steps(
            steps["step"].to_numpy(),
            steps["queue"].is_not_null().to_numpy(),
            (steps["outcome"] == "served").to_numpy(),
        )
    ].with_columns(last=steps.filter(is_last)["touchpoint"])
    if has_outcomes or deciding["case_outcome"].is_not_null().any():
        ended = deciding.drop_nulls("case_outcome")
    else:
        # Without outcomes, a contact is known to be a case's last only if the next would have come by now.
        ended = deciding.unique(CASE, keep="last", maintain_order=True)
        if (longest := steps.select(pl.col("delay_min").max()).item()) is not None:
            age_min = (pl.lit(steps["date"].max()) - pl.col("date")).dt.total_minutes()
            settled = ended.filter(age_min >= pl.min_horizontal(longest, age_min.max() / 2))
            ended = settled if settled.height else ended
    outcome, losses = pl.col("case_outcome"), _list_losses(journey)
    is_named = outcome.is_in([WITHDRAWN, *journey.outcomes]).fill_null(value=False)
    is_unserved = ~is_named & (pl.col("outcome") != "served")
    return ended.filter(pl.col("outcome") != "in_progress").select(
        *CASE,
        "queue_min",
        "visit_score",
        touchpoint=pl.when(is_unserved).then("touchpoint").otherwise("last"),
        cause=pl.when(is_unserved).then("outcome").when(outcome.is_in(losses)).then(outcome),
    )


@dataclass(frozen=True)
class PathColumn:
    """One or more consecutive service points that a diagram shows as a single step."""

    touchpoints: tuple[str, ...]
    main: str  # the touchpoint that matters most, which gives the column its name


def choose_columns(options: Sequence[PersonaCases]) -> tuple[PathColumn, ...]:
    """Group the touchpoints that one customer type visits into the columns of a slide.

    There are at most `MAX_COLUMNS` columns. They cover the touchpoints used in any of the what-if options.

    The least important column repeatedly joins a neighbour, preferably one in the same stage.
    """
    points = {
        name: point for each in options for name, point in each.sample.option.journey.touchpoints.items()
    }
    columns = [PathColumn((name,), name) for name in _order_touchpoints(options, list(points))]
    reach, importance = {}, {}
    for name in (column.main for column in columns):
        reach[name] = max(each.compute_reach(name) for each in options)
        lost = max(
            each.measure(each.endings, IS_LOST & (pl.col("touchpoint") == name)).value for each in options
        )
        unhappy = np.nan_to_num(
            [each.measure(each.steps.filter(touchpoint=name), IS_UNHAPPY).value for each in options]
        ).max()
        visibility = (1.0 if points[name].lane == "front" else 0.3) + 0.2 * points[name].moment_of_truth
        importance[name] = reach[name] * (visibility + 3 * unhappy) + 10 * lost

    def count_in_stage(column: PathColumn) -> int:
        return sum(points[other.main].stage == points[column.main].stage for other in columns)

    stages = len({points[column.main].stage for column in columns})
    is_long = sum(share >= _MIN_REACH for share in reach.values()) > MAX_COLUMNS
    most = min(max(_COLUMNS_OF_LONG_PATH, stages), MAX_COLUMNS) if is_long else MAX_COLUMNS
    while len(columns) > 1:
        rare = [column for column in columns if reach[column.main] < _MIN_REACH]
        if not rare and len(columns) <= most:
            break
        # Keep a column for every stage for as long as possible.
        least = min(rare or columns, key=lambda each: (count_in_stage(each) == 1, importance[each.main]))
        place = columns.index(least)
        neighbour = min(
            (other for other in (place - 1, place + 1) if 0 <= other < len(columns)),
            key=lambda other: (
                points[columns[other].main].stage != points[least.main].stage,
                len(columns[other].touchpoints),
            ),
        )
        first = min(place, neighbour)
        names = columns[first].touchpoints + columns[first + 1].touchpoints
        columns[first : first + 2] = [PathColumn(names, max(names, key=importance.__getitem__))]
    return tuple(columns)


def _order_touchpoints(options: Sequence[PersonaCases], in_map: Sequence[str]) -> list[str]:
    """Sort touchpoints into the order in which customers of one type first reach them."""
    moves: Counter[tuple[str, str]] = Counter()
    for each in options:
        # A case that began in the warm-up can first be seen in the middle of a loop.
        firsts = each.steps.unique([*CASE, "touchpoint"], keep="first", maintain_order=True)
        pairs = firsts.select(
            source=pl.col("touchpoint").shift().over(CASE),
            target="touchpoint",
            is_whole=(pl.col("visit_id") == pl.col("case_id")).any().over(CASE),
        )
        counts = pairs.filter("is_whole").drop_nulls().group_by("source", "target").len()
        moves.update({(source, target): count for source, target, count in counts.iter_rows()})
        points = each.sample.option.journey.touchpoints
        for name, point in points.items():
            # The case moves on from the step that started the work in parallel, so that step comes last.
            moves.update({(other, name): each.steps.height for other in point.in_parallel})
            # Customers ask about their case before any of the work that they wait for is done.
            moves.update(
                {
                    (rule.status_enquiries.to, awaited): each.steps.height
                    for rule in point.next
                    if rule.status_enquiries
                    for target, _share in rule.targets
                    if target in points
                    for awaited in (target, *points[target].in_parallel)
                }
            )
    used = {name for each in options for name in each.touchpoints}
    left, order = [name for name in in_map if name in used], []
    while left:
        arriving = {
            name: sum(max(0, moves[other, name] - moves[name, other]) for other in left) for name in left
        }
        order.append(min(left, key=arriving.__getitem__))
        left.remove(order[-1])
    return order


@dataclass(frozen=True)
class ColumnCounts:
    """How many of every 100 customers reach a step, finish there, are lost or continue.

    The customers who continue include those who skip the column.
    """

    reached: int
    finished: int
    lost: int
    continuing: int
    losses: Mapping[tuple[str, str], int]  # the lost customers by touchpoint and cause
    # The same before rounding, as shares of all the persona's customers:
    reached_share: ReplicatedValue
    finished_share: ReplicatedValue
    lost_share: ReplicatedValue
    continuing_share: ReplicatedValue
    loss_risk: ReplicatedValue  # the lost, as a share of those who get this far


def count_flow(cases: PersonaCases, columns: Sequence[PathColumn]) -> list[ColumnCounts]:
    """Count how many of 100 customers continue, finish or drop out at each step of a journey.

    A customer is lost in the column where that happens. A customer who finishes after returning to an
    earlier touchpoint is counted in the furthest column reached, so that no path runs backwards.
    """
    places = {name: place for place, column in enumerate(columns) for name in column.touchpoints}
    place = pl.col("touchpoint").replace_strict(places, default=None, return_dtype=pl.Int64)
    paths = cases.steps.group_by(CASE).agg(
        visited=place.unique(), furthest=place.max(), is_whole=(pl.col("visit_id") == pl.col("case_id")).any()
    )
    endings = cases.endings.join(paths, on=CASE).with_columns(
        end=pl.when(IS_LOST)
        .then(place.fill_null(pl.col("furthest")))
        .otherwise(pl.max_horizontal(place, "furthest"))
    )
    whole = (
        paths.filter("is_whole")
        .join(endings.select(*CASE, "end"), on=CASE, how="left")
        .with_columns(pl.col("end").fill_null(pl.col("furthest")))
    )
    numbers, end = range(len(columns)), pl.col("end")
    finished = [cases.measure(endings, ~IS_LOST & (end == number)) for number in numbers]
    lost = [cases.measure(endings, IS_LOST & (end == number)) for number in numbers]
    lost_shares = np.array([share.value for share in lost])
    lost_counts = apportion(round(100 * float(lost_shares.sum())), lost_shares).tolist()
    finished_counts = _round_in_order(np.array([share.value for share in finished]), 100 - sum(lost_counts))
    counts, arriving = [], 100
    for number in numbers:
        # Only a case that began after the warm-up shows whether the customer skipped the column.
        stopping = cases.measure(
            whole.filter(end >= number), pl.col("visited").list.contains(number) | (end == number)
        )
        if math.isnan(stopping.value):
            is_used = float(paths["visited"].list.contains(number).any())
            stopping = ReplicatedValue(is_used, Samples.of(np.full_like(stopping.samples.values, is_used)))
        this_far = cases.measure(endings, end >= number)
        share = ReplicatedValue(
            this_far.value * stopping.value, Samples.of(this_far.samples.values * stopping.samples.values)
        )
        ending = finished_counts[number] + lost_counts[number]
        reached = arriving if stopping.value == 1 else min(max(round(100 * share.value), ending), arriving)
        arriving -= ending
        causes = endings.filter(IS_LOST, end == number).group_by("touchpoint", "cause").len().sort(pl.all())
        by_cause = apportion(lost_counts[number], causes["len"].to_list()).tolist()
        counts.append(
            ColumnCounts(
                reached,
                finished_counts[number],
                lost_counts[number],
                arriving,
                dict(zip(causes.drop("len").rows(), by_cause, strict=True)),
                share,
                finished[number],
                lost[number],
                cases.measure(endings, end > number),
                cases.measure(endings.filter(end >= number), IS_LOST & (end == number)),
            )
        )
    return counts


def _round_in_order(shares: FloatArray, total: int) -> list[int]:
    """Round shares to whole percentages that add up to ``total``.

    The running sums are rounded, rather than the individual shares. An early count then stays the same under
    a what-if option that only changes later steps.
    """
    running = np.cumsum(shares)
    rounded = np.where(running == running[-1], total, np.minimum(np.rint(100 * running), total))
    return [int(count) for count in np.diff(rounded, prepend=0)]


def count_personas(sample: StepSample) -> Mapping[tuple[str, str], int]:
    """Count the simulated customer requests by customer segment and type of request.

    Each case counts once. The most common combination comes first.
    """
    cases = sample.steps.group_by("segment", "need").agg(cases=pl.struct(CASE).n_unique())
    ordered = cases.sort("cases", "segment", "need", descending=[True, False, False])
    return {(segment, need): count for segment, need, count in ordered.iter_rows()}
