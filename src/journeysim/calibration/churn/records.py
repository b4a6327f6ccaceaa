"""What is read from a table of customers, and the options that resolve an ambiguous table."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date

import polars as pl

from journeysim.calibration.churn.life_tables import LifeTable
from journeysim.tables.cell_dates import DateOrder

VALUE_KINDS = ("counts", "shares", "percent")
MEASURES = ("remaining", "lost", "cumulative", "renewed")


@dataclass(frozen=True)
class TableOptions:
    """The user's answers to what a table leaves open. Whatever is not given is inferred."""

    columns: Mapping[str, str] = field(default_factory=dict)  # headings by role
    period_months: float | None = None  # the unit of tenures and ages, or the length of a row's period
    values: str | None = None  # one of `VALUE_KINDS`
    measure: str | None = None  # what the cells of a cohort table count; one of `MEASURES`
    since: date | None = None  # the first day on which departures were recorded
    until: date | None = None  # the last day of observation
    date_order: DateOrder | None = None


@dataclass(frozen=True)
class ChurnRecords:
    """One table of a bank's customers, as it was read."""

    source: str  # the file's name
    layout: str  # the kind of table, in words
    tables: tuple[LifeTable, ...]  # what is fitted
    segment_tables: tuple[LifeTable, ...] = ()  # the same customers, divided by segment
    has_ages: bool = True  # False for totals by period
    # For one row per customer: id, joined, left, entry_months, tenure_months, churned, count, segment, branch
    # and mean_wait_min, with null for what the table does not give.
    customers: pl.DataFrame | None = None
    # For totals by period: start and end (in calendar months), size, satisfied and promoter_score.
    surveys: pl.DataFrame | None = None
    since: date | None = None  # the first day of observation, if the table has dates
    until: date | None = None  # the last day of observation
    columns: tuple[tuple[str, str], ...] = ()  # each heading that was used, and how it was read
    unused: tuple[str, ...] = ()  # the other headings
    notes: tuple[str, ...] = ()  # what was assumed or left out
    warnings: tuple[str, ...] = ()  # reasons to doubt the reading
    has_terms: bool = False  # whether the rows were contracts that are renewed when they end
