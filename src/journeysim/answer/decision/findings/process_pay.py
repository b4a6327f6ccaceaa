"""Wages that an option's running cost leaves out because a user's process removes staff."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace

import polars as pl

from journeysim.answer.decision.records import Finding, Money
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.market.customers.state import OURS
from journeysim.running.outcome import RunData

_SMALLEST_SAVING = 0.5
"""Daily amount below which the answer would print a saving of 0."""


def find_unpaid_removals(card: Scorecard) -> Iterator[Finding]:
    """Yield the options whose processes cut the daily wages, compared with the baseline's processes."""
    saved = compute_wages_saved_by_processes(card.run)
    for option in card.others:
        amount = saved.get(option.name, 0.0) - saved.get(card.baseline.name, 0.0)
        if option.name in saved and min(amount, saved[option.name]) >= _SMALLEST_SAVING:
            yield Finding.of("unpaid_removal", option=option.name, amount=Money(amount))


def compute_wages_saved_by_processes(run: RunData) -> dict[str, float]:
    """Return, by option, the mean daily wages of the staff whom processes remove, less those they add."""
    if run._records is None:
        return {}
    keys = "option", "branch", "date", "staff_group"
    minutes = ((pl.col("until_min") - pl.col("from_min")) * pl.col("count")).sum()
    planned = replace(run, _records=None).rosters.group_by(keys, maintain_order=True).agg(plan=minutes)
    paid = run.rosters.group_by(keys).agg(paid=minutes / run.scenario.replications)
    options = {option.name: option for option in run.scenario.options}
    days = dict(planned.group_by("option").agg(pl.col("date").n_unique()).iter_rows())
    saved = defaultdict[str, float](float)
    for name, branch, day, group, planned_min, paid_min in planned.join(
        paid, keys, nulls_equal=True, maintain_order="left"
    ).iter_rows():
        journey, market = options[name].journey, options[name].market
        if market is not None:
            journey = next(each for each in market.banks[OURS].branches if each.name == (branch or "")).on(
                day
            )
        saved[name] += (planned_min - paid_min) / 60 * journey.staff[group].cost_per_hour / days[name]
    return saved
