"""Joining of the rows of a customer's contracts or accounts into one row for each relationship."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.calibration.churn.cells import is_missing_date, to_days
from journeysim.calibration.churn.customer_tickets import normalise_ids
from journeysim.calibration.churn.sheet_table import SheetTable
from journeysim.language import gettext_noop
from journeysim.utils.units import FloatArray

MAX_GAP_DAYS = 31
"""The longest time without a contract that is no departure."""
_MIN_RENEWED_SHARE = 0.25
"""The share of later contracts that must follow another's end for the contracts to have fixed terms."""
_NOTICE_SHARE = 0.05
"""The share of relationships that can end after the latest start without their ends being planned."""
_PLACEHOLDER_FACTOR = 50
"""How many times as many rows as the median id has make an id a placeholder."""
_MIN_REPEATS = 30
"""The repeated ids below which another column can tell them all apart by chance."""
_MAX_OPEN_ACCOUNTS = 6
"""The most accounts, opened on different days, that the median customer can plausibly hold at once."""
_MAX_NAMESAKE_SHARE = 0.3
"""The share of rows up to which repeated names are taken for different people."""
_MIN_COUNTED_SHARE = 0.99
"""The share of ids that must continue or restart a count for them to be row numbers."""


@dataclass(frozen=True)
class Contracts:
    """What the separate contracts said, beyond the relationships into which they were joined."""

    rows: int
    last_start: FloatArray  # the ordinal day after each relationship's latest contract began
    has_terms: bool  # whether contracts are renewed when they end
    are_ends_planned: bool  # whether running contracts have the date on which they will expire
    delay_days: int  # the time after a contract's end within which nearly all renewals began


def identify_holders(table: SheetTable, ids: int | None) -> pl.Series:
    """Return each row's customer id, or null if the id does not identify one customer."""
    rows = pl.DataFrame({"id": table.get_texts(ids)}, {"id": pl.String}).select(normalise_ids(pl.col("id")))
    # An id can be masked, rounded by a spreadsheet, or a placeholder such as "unknown".
    is_common = pl.len().over("id") > _PLACEHOLDER_FACTOR * pl.col("id").unique_counts().median()
    is_damaged = pl.col("id").str.contains(r"\*|\dE\+|^\d{6}0{6,}$")
    return rows.select(pl.when(~is_common & ~is_damaged).then("id")).to_series()


def count_repeats(ids: pl.Series) -> int:
    """Return the number of rows that repeat an earlier row's id."""
    return ids.count() - ids.drop_nulls().n_unique()


def join_contracts(table: SheetTable, ids: int | None, joined: int, left: int) -> Contracts | None:
    """Replace the rows of each relationship with one, or return None if each row is a customer.

    The new row is that of the contract that ends last, with the first one's date of joining.
    """
    holders = identify_holders(table, ids)
    if ids is None or not count_repeats(holders) or _are_repeats_explained(table, holders):
        return None
    if "id" not in table.options.columns and (
        _are_row_numbers(table.words[ids], holders)
        or _are_namesakes(holders)
        or _are_groups(_chain_contracts(table, holders, joined, left))
    ):
        return None
    _use_expiry_dates(table, holders, joined, left)
    rows = _chain_contracts(table, holders, joined, left)
    relationships = (
        rows.sort("end", "start", "row")
        .group_by("relationship")
        .agg(
            first=pl.col("row").get(pl.col("start").arg_min()),
            last=pl.last("row"),
            begun=pl.max("begun"),
            end=pl.max("end"),
        )
        .sort("last")
    )
    table.row_numbers = [table.row_numbers[last] for last in relationships["last"]]
    table.rows = [
        [*table.rows[last][:joined], table.rows[first][joined], *table.rows[last][joined + 1 :]]
        for first, last in relationships.select("first", "last").iter_rows()
    ]
    sentence = gettext_noop(
        "{}: a customer's rows that overlap or follow within {} days were joined. Longer gaps ({:,}) count "
        "as a departure and a return."
    )
    table.add_note(sentence, MAX_GAP_DAYS, (rows["gap"] > MAX_GAP_DAYS).sum())
    delays, ends = _list_renewal_delays(rows), relationships["end"]
    is_ahead = ends.is_finite() & (ends > rows["begun"].to_numpy().max() + MAX_GAP_DAYS)
    are_planned = not ends.is_infinite().any() or (
        len(delays) > 0 and is_ahead.sum() > _NOTICE_SHARE * len(ends)
    )
    return Contracts(
        rows.height,
        relationships["begun"].to_numpy(),
        len(delays) > 0,
        are_planned and is_ahead.any(),
        int(delays.clip(0).quantile(0.95) or 0),
    )


def _are_repeats_explained(table: SheetTable, holders: pl.Series) -> bool:
    """Return whether ids repeat because the table has several exports, or each branch has its own ids."""
    others = table.peek("as_of"), None if "id" in table.options.columns else table.peek("branch")
    return count_repeats(holders) >= _MIN_REPEATS and any(
        not count_repeats(holders + "|" + pl.Series(table.get_texts(at), dtype=pl.String).fill_null(""))
        for at in others
    )


def _are_row_numbers(heading: str, holders: pl.Series) -> bool:
    """Return whether a bare id only counts the rows, starting again in each of several pasted lists."""
    numbers = holders.cast(pl.Int64, strict=False)
    is_counted = (numbers.diff() == 1) | (numbers == 1)
    return heading in ("id", "编号") and is_counted.sum() >= _MIN_COUNTED_SHARE * len(numbers)


def _are_namesakes(holders: pl.Series) -> bool:
    """Return whether the ids are names, which repeat no more often than strangers share one."""
    are_names = not holders.str.contains(r"[\d@]").any()
    return are_names and count_repeats(holders) <= _MAX_NAMESAKE_SHARE * holders.count()


def _are_groups(rows: pl.DataFrame) -> bool:
    """Return whether the ids have too many open accounts for customers, as clerks or segments have."""
    held = rows.drop_nulls("id").group_by("id").agg(pl.col("start").filter(pl.col("end").is_infinite()))
    return (held["start"].list.n_unique().quantile(0.5) or 0) > _MAX_OPEN_ACCOUNTS


def _use_expiry_dates(table: SheetTable, holders: pl.Series, joined: int, left: int) -> None:
    """End the contracts that were never cancelled on their expiry, if that is when others follow them."""
    if (expiry := table.find("expires", table.has_dates)) is None:
        return
    written = table.rows
    table.rows = [
        [*row[:left], row[expiry if is_missing_date(row[left]) else left], *row[left + 1 :]]
        for row in written
    ]
    if _list_renewal_delays(_chain_contracts(table, holders, joined, left)).is_empty():
        table.rows = written
        del table.meanings[expiry]


def _chain_contracts(table: SheetTable, holders: pl.Series, joined: int, left: int) -> pl.DataFrame:
    """Number each row's ``relationship``, and add the ``gap`` in days since the earlier contracts ended."""
    starts, ends = table.read_periods(joined, left)
    rows = pl.DataFrame(
        {"id": holders, "start": to_days(starts, 0), "begun": to_days(starts, 1), "end": to_days(ends, 1)}
    ).fill_nan(np.inf)
    # A row that ends before it starts stays apart, to be reported with the other faulty rows.
    rows = rows.with_row_index("row").with_columns(pl.when(pl.col("end") > pl.col("start")).then("id"))
    gap = (pl.col("start") - pl.col("end").cum_max().shift().over("id")).round()
    return (
        rows.sort("id", "start", "row")
        .with_columns(gap=pl.when(pl.col("id").is_not_null()).then(gap))
        .with_columns(relationship=(pl.col("gap") > MAX_GAP_DAYS).fill_null(value=True).cum_sum())
    )


def _list_renewal_delays(rows: pl.DataFrame) -> pl.Series:
    """Return the days from each contract's end to its renewal, or nothing if renewals are exceptions."""
    delays = rows["gap"].filter(rows["gap"].abs() <= MAX_GAP_DAYS)
    return delays if len(delays) >= _MIN_RENEWED_SHARE * rows["gap"].count() else delays.clear()
