"""The peak of each backlog and the date on which it clears, as a planner would quote them."""

from __future__ import annotations

from datetime import date, timedelta
from math import inf
from statistics import fmean, median_low
from typing import TYPE_CHECKING, NamedTuple

from journeysim.utils.deferred import pl

if TYPE_CHECKING:
    from journeysim.running.outcome import RunData


class BacklogPeak(NamedTuple):
    """The course of one step's backlog under one option. The dates are medians over the replications."""

    option: str
    step: str
    files: float  # the mean of the replications' peaks
    peak_date: date
    cleared_date: date | None  # when it is down to one day's arrivals again; None if it mostly never is


def list_backlog_peaks(run: RunData) -> list[BacklogPeak]:
    """Return the peak of every backlog under every option, or nothing for a market."""
    rows = run.metrics.filter(pl.col("metric").str.starts_with("backlog_"), scope="work", month=0)
    values = {
        key: table["value"].fill_null(inf).to_list()
        for key, table in rows.group_by("option", "name", "metric")
    }
    peaks = []
    for option in run.scenario.options:
        for step in option.journey.touchpoints:
            if files := values.get((option.name, step, "backlog_peak_files")):
                first = option.days[0].date - timedelta(option.days[0].number)
                peak, cleared = (
                    median_low(values[option.name, step, f"backlog_{n}_day"]) for n in ("peak", "cleared")
                )
                cleared_date = None if cleared == inf else first + timedelta(cleared)
                peaks.append(
                    BacklogPeak(option.name, step, fmean(files), first + timedelta(peak), cleared_date)
                )
    return peaks
