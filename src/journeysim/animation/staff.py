"""The staff in the animation of one day: who is on duty, and whom each of them serves."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, time
from typing import Any

import polars as pl

from journeysim.animation.sample import Sample
from journeysim.branch.model.day_plan import plan_day
from journeysim.report.drawing.formats import format_heading
from journeysim.report.drawing.sample import get_drawn_branch
from journeysim.report.drawing.slide import SlideContent
from journeysim.report.drawing.tally import Tally
from journeysim.scenario.scenario import Scenario


def iter_staff(
    scenario: Scenario,
    content: SlideContent,
    tally: Tally,
    sample: Sample,
    customers: pl.DataFrame,
    origin: datetime,
) -> Iterator[dict[str, Any]]:
    """Yield the groups that serve the picture's steps, with times in seconds since ``origin``.

    ``roster`` holds the start, end and headcount of each period. ``services`` holds the start, end, column
    and customer's number of each service, where the last two are None if the picture does not show them,
    and the time at which the customer leaves the desk.
    """
    branch = get_drawn_branch(scenario, tally.sample.option)
    journey = branch.on(sample.first_day) if branch else tally.sample.option.journey
    if sample.is_long or (plan := plan_day(journey, sample.first_day)) is None:
        return
    steps = {each.place: number for number, each in enumerate(content.columns) if each.kind == "step"}
    services = _list_services(tally.sample.ledger, sample, origin).join(customers, "case_id", "left")
    services = services.with_columns(
        column=pl.col("place").replace_strict(steps, default=None, return_dtype=pl.Int64)
    ).sort("start", "end", "case_id")
    midnight = (datetime.combine(sample.first_day, time()) - origin).total_seconds()
    for (name, group), roster in zip(journey.staff.items(), plan.rosters, strict=True):
        own = services.filter(staff_group=name)
        seconds = {
            column: own.filter(place=place).select(pl.col("end") - pl.col("start")).sum().item()
            for place, column in steps.items()
            if place in journey.touchpoints
            if name in journey.groups_serving(journey.lines_of(journey.touchpoints[place]))
        }
        if seconds:
            periods = roster.list_periods(plan.closes)
            yield {
                "name": format_heading(name),
                "is_machine": group.kind == "machine",
                "home": max(seconds, key=seconds.__getitem__),  # where the group stands when it is free
                "roster": [(midnight + 60 * start, midnight + 60 * end, n) for start, end, n in periods],
                "services": own.select("start", "end", "column", "number", "leaves").rows(),
            }


def _list_services(ledger: pl.DataFrame, sample: Sample, origin: datetime) -> pl.DataFrame:
    """Return the day's services for all needs. Each lasts until its server has wrapped up."""
    started = pl.col("started")
    released = started + pl.duration(microseconds=pl.col("staff_min") * 60e6)
    end = pl.max_horizontal(released, pl.when(kind="contact").then("ended"))
    is_today = (started.dt.date() <= sample.first_day) & (end >= origin)
    return ledger.filter(is_today, replication=sample.replication).select(
        "case_id",
        "place",
        "staff_group",
        start=(started - origin).dt.total_seconds(),
        leaves=(pl.when(kind="contact").then("ended").otherwise(started) - origin).dt.total_seconds(),
        end=(end - origin).dt.total_seconds(),
    )
