"""What days and forms cost the cases that have no scores so far, as far as their rows show it.

Such cases come from saved steps, or began before the run.
"""

from __future__ import annotations

import numpy as np
import polars as pl

from journeysim.branch.model.funnel import format_delay_name
from journeysim.branch.model.plan import compile_map
from journeysim.experience.parameters import ExperienceRules
from journeysim.experience.perception import compile_experience
from journeysim.experience.substance import WORK_MIN_PER_DAY, find_forms
from journeysim.experience.time_harm import HOURS_PER_DAY, measure_time_costs
from journeysim.journey.expected.routes import find_all_targets, find_steps_within
from journeysim.journey.schema.model import Journey
from journeysim.report.drawing.counting.falls import IS_VISIT

_CASE = ("replication", "case_id")


def deduct_time_costs(rows: pl.DataFrame, journey: Journey, rules: ExperienceRules) -> pl.DataFrame:
    """Lower each ``case_score`` by the cost of its days, which the rating of a single visit lacks."""
    if not rules.effort.time:
        return rows
    costs = _measure_time(rows, journey, rules)
    return rows.with_columns(pl.col("case_score") - (costs["cost"] - costs["cost_without_days"]))


def flag_slow_parts(rows: pl.DataFrame, journey: Journey, rules: ExperienceRules) -> pl.DataFrame:
    """Complete ``is_too_slow``: the longest wait or form of a case that only time or lateness upsets."""
    if rows.is_empty():
        return rows
    is_too_slow = pl.lit(value=False)
    if rules.effort.time:
        costs, good = _measure_time(rows, journey, rules), rules.visits.satisfied_score
        score = pl.col("case_score").max().over(_CASE)
        late = {name: need.get_late_score(rules.waiting.late) for name, need in journey.needs.items()}
        is_late = pl.col("late").cast(pl.Boolean).any().over(_CASE)
        lateness = pl.col("need").replace_strict(late, return_dtype=pl.Float64) * is_late
        is_too_slow = (score < good) & (score + costs["cost"] - lateness >= good) & costs["is_longest"]
    if "so_far" in rows.columns:
        is_too_slow = pl.when(pl.col("day") >= 0).then("is_too_slow").otherwise(is_too_slow)
    return rows.with_columns(is_too_slow=is_too_slow.fill_null(value=False))


def _measure_time(rows: pl.DataFrame, journey: Journey, rules: ExperienceRules) -> pl.DataFrame:
    """Return for each row its case's ``cost`` of time and ``cost_without_days``, and if it ``is_longest``."""
    place, waiting, effort = pl.col("place"), rules.waiting, rules.effort
    is_counted = pl.any_horizontal(
        (pl.col("need") == need) & place.is_in(sorted(places))
        for need, places in _find_counted_legs(journey, rules).items()
    )
    dates = (pl.col("ended").dt.date() - pl.col("joined").dt.date()).dt.total_days()
    hours = (pl.col("ended") - pl.col("joined")).dt.total_seconds() / 3600
    is_one_day = dates.sum().over(*_CASE, "contact") == 0
    days = pl.when(is_one_day).then((hours / HOURS_PER_DAY).clip(0, 1)).otherwise(dates)
    forms = sorted(find_forms(journey))
    minutes = (pl.col("ended") - pl.col("started")).dt.total_seconds() / 60 * (IS_VISIT & place.is_in(forms))
    counted_share = (1 - waiting.own_work_free / minutes.sum().over(*_CASE, "contact")).fill_nan(0).clip(0)
    days_per_min = waiting.own_work * (1 - waiting.app_as_queue) / WORK_MIN_PER_DAY
    parts = rows.select(
        *_CASE,
        days=(days * (is_counted & ~IS_VISIT & ~pl.col("parallel"))).fill_null(0),
        work_days=(minutes * counted_share * days_per_min).fill_null(0),
        repeats=pl.when(IS_VISIT).then(pl.col("contact") - 1).otherwise(0),
    )
    length = pl.col("days") + pl.col("work_days")
    totals = parts.select(
        pl.col("days", "work_days").sum().over(_CASE).cast(pl.Float64),
        effort=(effort.contact * pl.col("repeats").max().over(_CASE)).clip(0, effort.most),
        is_longest=(length > 0) & (length == length.max().over(_CASE)),
    )
    waited, worked, repeat_cost = (totals[name].to_numpy() for name in ("days", "work_days", "effort"))
    return totals.select(
        "is_longest",
        cost=np.add(*measure_time_costs(waited, worked, repeat_cost, rules)),
        cost_without_days=np.add(*measure_time_costs(np.zeros_like(waited), worked, repeat_cost, rules)),
    )


def _find_counted_legs(journey: Journey, rules: ExperienceRules) -> dict[str, set[str]]:
    """Return for each need the delays and the work on files that make up the waits whose days count."""
    plan, points = compile_map(journey), journey.touchpoints
    counts_days = compile_experience(journey, plan, rules).counts_days
    all_files = {name for name, point in points.items() if point.without_customer}
    found: dict[str, set[str]] = {need: set() for need in plan.needs}
    for wait, by_need in zip(plan.follow_ups, counts_days, strict=True):
        if points[wait.origin].without_customer:
            continue  # the wait has begun earlier
        target = plan.touchpoints[wait.touchpoint]
        files = find_steps_within(journey, [target], all_files)
        delays = [format_delay_name(name, to) for name in files for to in find_all_targets(points[name])]
        for number in np.flatnonzero(by_need):
            found[plan.needs[number]].update([format_delay_name(wait.origin, target)], files, delays)
    return found
