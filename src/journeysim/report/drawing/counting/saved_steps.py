"""A ledger of cases made from the saved steps of a run that cannot be simulated again.

A picture drawn from it finds its worst point by today's rule, and so can name another step than the tables of
a run from before 0.9.0.
"""

from __future__ import annotations

from statistics import fmean

import polars as pl

from journeysim.branch.model.funnel import DELAY_ARROW
from journeysim.branch.model.routing import find_follow_ups
from journeysim.experience.parameters import ExperienceRules
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import BUILT_IN_OUTCOMES
from journeysim.report.drawing.counting.falls import IS_VISIT
from journeysim.report.drawing.counting.saved_moments import add_moments
from journeysim.report.drawing.counting.time_costs import deduct_time_costs

CASE = ("replication", "case_id")
WITHDRAWN, UNSERVED, OTHER = BUILT_IN_OUTCOMES
_OF_CASE = (*CASE, "day", "segment", "need")


def convert_steps_to_ledger(
    steps: pl.DataFrame, journey: Journey, rules: ExperienceRules, *, rates_whole_cases: bool
) -> pl.DataFrame:
    """Return the columns of `build_ledger_table` that the drawings use.

    A case has its last rating, as in earlier versions, or with ``rates_whole_cases`` its worst less the cost
    of its days, which is the nearest to its score that saved steps allow.
    """
    rows = _read_steps(steps, journey)
    rows = _sort(_place_visit_endings(rows, journey), rows.filter(~IS_VISIT))
    is_whole = (pl.col("visit_id") == pl.col("case_id")).any().over(CASE)
    rows = rows.with_columns(day=pl.when(is_whole).then(pl.col("day").min().over(CASE)).otherwise(-1))
    main, beside = _separate_main_line(rows, journey)
    rows = pl.concat([_add_delays(main, journey), beside], how="diagonal")
    # An episode ends with a visit. The rows of a wait have no visit, and join the next one.
    visit = pl.col("visit_id").backward_fill().over(*CASE, "parallel")
    visit = pl.when("parallel").then("visit_id").otherwise(visit)
    rows = rows.with_columns(
        case=pl.struct(CASE).rank("dense"), episode=pl.struct(*CASE, visit=visit).rank("dense")
    )
    rows = add_moments(rows, journey, rules).with_columns(
        ended=pl.when(IS_VISIT | pl.col("outcome").ne_missing("in_progress")).then("ended"),
        case_score=pl.col("rating").min().over(CASE) if rates_whole_cases else "rating",
        case_min=(pl.col("ended") - pl.col("joined").min().over(CASE)).dt.total_seconds() / 60,
    )
    return deduct_time_costs(rows, journey, rules)


def _read_steps(steps: pl.DataFrame, journey: Journey) -> pl.DataFrame:
    """Give the steps the ledger's names and times."""
    if "case_outcome" not in steps.columns:  # the earliest versions had no outcomes
        steps = steps.with_columns(case_outcome=None)
    rules = [rule for point in journey.touchpoints.values() for rule in point.rules]
    beside = [rule.status_enquiries.to for rule in rules if rule.status_enquiries]
    beside += [other for point in journey.touchpoints.values() for other in point.in_parallel]

    def to_time(column: str) -> pl.Expr:
        minutes = pl.col(column).fill_null(pl.col("ended_min"))
        return pl.col("date").cast(pl.Datetime("us")) + pl.duration(microseconds=minutes * 60e6)

    return steps.with_columns(
        pl.col("segment", "need", "staff_group", "outcome", "case_outcome").cast(pl.String),
        **{name: to_time(f"{name}_min") for name in ("joined", "started", "ended")},
        staff_min=pl.lit(0.0),  # saved steps do not record it
        busy_min=pl.lit(0.0),
        place=pl.col("touchpoint").cast(pl.String),
        kind=pl.when(pl.col("visit_id").is_null()).then(pl.lit("work")).otherwise(pl.lit("contact")),
    ).with_columns(done="ended", parallel=pl.col("place").is_in(beside))


def _place_visit_endings(rows: pl.DataFrame, journey: Journey) -> pl.DataFrame:
    """Return the visits' steps, with each case's outcome only in the step at which it ends."""
    visits = rows.filter(IS_VISIT).with_row_index()
    outcome = pl.col("case_outcome")
    place = pl.col("place")
    visit, index = ("replication", "visit_id"), pl.col("index")
    is_last = index == index.max().over(visit)
    setback = index.filter(pl.col("outcome") == pl.col("visit_outcome")).max().over(visit)
    deciding = (index == setback).fill_null(is_last)
    is_lost = pl.col("visit_outcome") != "served"
    if not rows["case_outcome"].count():
        is_final = pl.col("visit_id") == pl.col("visit_id").last().over(CASE)
        # A recent visit that can be followed by another may not be the last of its case.
        points = journey.touchpoints.items()
        can_return = place.is_in([name for name, point in points if any(rule.after for rule in point.rules)])
        longest = pl.col("day").diff().over(CASE).max().fill_null(0)
        is_recent = pl.col("day").max() - pl.col("day") < pl.max_horizontal(longest, 1)
        visits = visits.with_columns(is_open=can_return & is_last & is_recent)
        is_final &= is_lost | ~pl.col("is_open").any().over(visit)
        ending = pl.when(is_lost).then(pl.lit(UNSERVED)).otherwise(pl.lit(OTHER))
        visits = visits.with_columns(case_outcome=pl.when(is_final).then(ending))
    ends = pl.when(outcome == UNSERVED).then(deciding).otherwise(is_last)
    return visits.with_columns(
        case_outcome=pl.when(ends).then(outcome),
        contact=pl.col("visit_id").rank("dense").over(CASE).cast(pl.Int64),
    )


def _separate_main_line(rows: pl.DataFrame, journey: Journey) -> tuple[pl.DataFrame, pl.DataFrame]:
    """Return the cases' main lines, with a row for each ending between visits, and what runs beside them."""
    outcome = pl.col("case_outcome")
    ended = pl.col("ended")
    ends_away = outcome.is_not_null() & (~IS_VISIT | (outcome == WITHDRAWN))
    endings = rows.filter(ends_away).select(
        *_OF_CASE, "place", outcome, ended, joined=ended, kind=pl.lit("ending"), parallel=False
    )
    is_only_ending = ends_away & ~IS_VISIT & pl.col("started_min").is_null() & (pl.col("joined") == ended)
    rows = rows.filter(~is_only_ending).with_columns(case_outcome=pl.when(~ends_away).then(outcome))
    # Work lasts until whatever started with it is done.
    forks = pl.col("place").is_in([name for name, point in journey.touchpoints.items() if point.in_parallel])
    rows = rows.with_columns(ended=pl.when(forks).then(ended.max().over(*CASE, "joined")).otherwise(ended))
    return _sort(rows.filter(~pl.col("parallel")), endings), rows.filter("parallel")


def _add_delays(main: pl.DataFrame, journey: Journey) -> pl.DataFrame:
    """Add the delay before each visit, piece of work and ending, and the ``route`` that leads to each row.

    An ending counts in the work that it stops, or else in the delay that usually follows the last step. A
    delay that began before the run has the usual origin and length.
    """
    place = pl.col("place")
    origin = pl.col("origin")
    since = pl.col("since")
    joined = pl.col("joined")
    is_ending = pl.col("kind") == "ending"
    main = main.with_row_index("order").with_columns(
        origin=place.shift().over(CASE),
        since=pl.col("ended").shift().over(CASE),
        follows_work=(pl.col("kind").shift().over(CASE) == "work").fill_null(False),
    )
    begins = ~IS_VISIT | (pl.col("step") == 1)
    routes = _list_routes(main.filter(begins, ~is_ending), journey)

    def look_up_usual(key: pl.Expr, by: str, column: str) -> pl.Expr:
        usual = routes.unique(by, keep="first")
        return key.replace_strict(usual[by], usual[column], default=None, return_dtype=usual[column].dtype)

    is_carried_over = origin.is_null() & (pl.col("day") < 0) & ~is_ending
    last = origin.fill_null(place)
    main = main.with_columns(
        route=pl.when(is_ending)
        .then(last + DELAY_ARROW + look_up_usual(last, "origin", "place").fill_null(last))
        .otherwise(
            pl.when(is_carried_over).then(look_up_usual(place, "place", "origin")).otherwise(origin)
            + DELAY_ARROW
            + place
        ),
        since=pl.when(is_carried_over)
        .then(joined - look_up_usual(place, "place", "length"))
        .otherwise(since),
    )
    takes_time = ((joined - since).dt.total_seconds() > 0).fill_null(False)
    stops_work = is_ending & pl.col("follows_work") & ~takes_time
    delays = main.filter(
        begins, pl.col("route").is_not_null(), takes_time | (pl.col("kind") != "work"), ~stops_work
    ).select(
        *(*_OF_CASE, "order", "route", "parallel"),
        **dict.fromkeys(("joined", "started"), pl.min_horizontal(since, joined)),
        **dict.fromkeys(("done", "ended"), joined),
        place="route",
        kind=pl.lit("delay"),
        case_outcome=pl.when(is_ending).then("case_outcome"),
    )
    main = main.with_columns(
        pl.col("case_outcome").fill_null(pl.when(stops_work).then("case_outcome").shift(-1))
    )
    return pl.concat([delays, main.filter(~is_ending)], how="diagonal").sort("order", maintain_order=True)


def _list_routes(arrivals: pl.DataFrame, journey: Journey) -> pl.DataFrame:
    """Return each delay's ``origin``, ``place`` and mean ``length``: the commonest first, then the map's."""
    seen = (
        arrivals.drop_nulls("origin")
        .group_by("origin", "place", maintain_order=True)
        .agg(pl.len(), length=(pl.col("joined") - pl.col("since")).mean())
        .sort("len", descending=True, maintain_order=True)
        .drop("len")
    )
    names, planned = list(journey.touchpoints), []
    for rule in find_follow_ups(journey):
        minutes = fmean(each.mean_min() for each in rule.delay) * (7 / 5 if rule.in_working_days else 1)
        planned.append((rule.origin, names[rule.touchpoint], round(minutes * 60e6)))
    return pl.concat([seen, pl.DataFrame(planned, seen.schema, orient="row")])


def _sort(*tables: pl.DataFrame) -> pl.DataFrame:
    return pl.concat(tables, how="diagonal").sort(*CASE, "joined", maintain_order=True)
