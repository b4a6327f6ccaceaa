"""Reading of a ticket log whose tickets name the customer, for all branches at once."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import polars as pl

from journeysim.calibration.logs.records import (
    DataFrameLike,
    clean_branch_rows,
    read_files,
    to_paths,
    write_frame_to_file,
)
from journeysim.calibration.logs.ticket_rules import check_unusable_rows
from journeysim.errors import InputError
from journeysim.language import lazy_format
from journeysim.market.customers.remembered_waits import Tickets, number_groups
from journeysim.tables.cell_dates import DateOrder
from journeysim.tables.column_names import (
    find_longest_word,
    get_known_names,
    load_column_answers,
    match_columns_by_name,
    normalise_name,
)
from journeysim.tables.logs.cleaning import CleanRows, QualityFinding
from journeysim.tables.logs.log_files import read_column_names
from journeysim.tables.logs.stage_files import StageFileReader, has_stages
from journeysim.tables.logs.ticket_columns import TICKET_ROLES
from journeysim.tables.logs.ticket_files import TicketFileReader
from journeysim.tables.logs.ticket_log import TICKET_LAYOUT, read_tickets
from journeysim.tables.rows import DataFile

CUSTOMER_ROLE = "customer"
"""The role of the log column that identifies the customer."""
LOG_ROLES = tuple(role for role in (CUSTOMER_ROLE, *TICKET_ROLES) if role not in ("id", "left", "segment"))
"""The roles with which ``--column`` names a column of the log rather than of the customer table."""


@dataclass(frozen=True)
class CustomerTickets:
    """The tickets of a log that have a usable wait, with a report on how the log was read."""

    source: str  # the file names
    # ``customer`` (see `normalise_ids`), ``line``, ``date``, ``arrived``, ``wait_min``, ``served``,
    # ``segment`` and ``rating``
    rows: pl.DataFrame
    reading: tuple[str, ...]
    quality: tuple[QualityFinding, ...]

    def describe(self) -> list[str]:
        """Return lines that say how the columns were read and which rows had problems."""
        return [
            *self.reading,
            *(finding.__str__() for finding in self.quality),
        ]  # str() drops the translation

    def to_arrays(self, person: pl.Series) -> Tickets:
        """Return the tickets as arrays, given each ticket's customer number or null."""
        day = pl.col("date").cast(pl.Datetime("us"))
        columns = self.rows.select(
            person.cast(pl.Int64).fill_null(-1).alias("person"),
            "line",
            day=pl.col("date").cast(pl.Int64),
            arrival_min=(pl.col("arrived") - day).dt.total_milliseconds() / 60_000,
            wait_min="wait_min",
            is_served=pl.col("served").fill_null(value=True),
        )
        return Tickets(**{column.name: column.to_numpy() for column in columns})


def normalise_ids(ids: pl.Expr) -> pl.Expr:
    """Return customer ids as text that is the same in every export, so that 007, 7 and 7.0 all match."""
    text = ids.cast(pl.String).str.normalize("NFKC").str.strip_chars().str.to_uppercase()
    return text.str.replace(r"^0*(\d+?)(?:\.0+)?$", "$1").replace("", None)


def read_customer_tickets(
    log: Any, columns: Mapping[str, str], date_order: DateOrder | None
) -> CustomerTickets:
    """Read a ticket log as `read_log` does, but with every branch and with the customers' ids.

    Raises
    ------
    InputError
        The log cannot be read, or it has no customer ids or no waits.
    """
    with TemporaryDirectory() as folder:
        files = (
            [write_frame_to_file(log, Path(folder), "tickets")]
            if isinstance(log, DataFrameLike)
            else to_paths(log)
        )
        read = read_files(files, None, lambda files, _: _read_rows(files, columns, date_order))
        places = read.rows.partition_by("place") if "place" in read.rows.columns else [read.rows]
        branches = [_clean_branch(read, rows, number) for number, rows in enumerate(places)]
    source = ", ".join(Path(file.shown).name for file in read.sources.files)
    findings: dict[str, QualityFinding] = {}
    for finding in (*read.findings, *(each for _, found in branches for each in found)):
        first = findings.setdefault(finding.rule, replace(finding, rows=0))
        findings[finding.rule] = replace(first, rows=first.rows + finding.rows)
    if columns.keys() <= {CUSTOMER_ROLE}:
        check_unusable_rows(read, list(findings.values()), None)
    rows = pl.concat(rows for rows, _ in branches).drop_nulls("wait_min")
    if rows.is_empty():
        hint = "export the waiting times; if a column already has them, add --column wait_min=NAME"
        raise InputError.at(source, "the log does not say how long customers waited", "", hint)
    lines = number_groups(rows["place"].to_numpy(), rows["need"].rank("dense").fill_null(0).to_numpy())
    return CustomerTickets(source, rows.with_columns(line=lines), read.reading, tuple(findings.values()))


def _read_rows(files: Sequence[DataFile], given: Mapping[str, str], order: DateOrder | None) -> CleanRows:
    columns = _add_columns(files[0], given)
    reader_class = StageFileReader if has_stages(files[0], columns) else TicketFileReader
    return read_tickets(files, columns, order=order, reader_class=reader_class)


def _add_columns(file: DataFile, given: Mapping[str, str]) -> dict[str, str]:
    """Add the columns of the customer id and the survey score to those that the user named."""
    folder, headings = file.path.parent, read_column_names(file, [TICKET_LAYOUT])
    answered = {role: name for role, name in load_column_answers(folder).items() if name in headings}
    columns = match_columns_by_name(
        headings, get_known_names("customer_tickets", folder), answered | {**given}
    )
    words = get_known_names("customer_tickets", folder, "words")[CUSTOMER_ROLE]
    named = next((name for name in headings if find_longest_word(normalise_name(name), words)), None)
    if named is None and CUSTOMER_ROLE not in columns:
        found = lazy_format("columns {}", ", ".join(headings[:12]))
        hint = "name the column that matches the ids of the customer table with --column customer=NAME"
        raise InputError.at(file.shown, "no column seems to hold the customer id", found, hint)
    return {CUSTOMER_ROLE: named or ""} | columns


def _clean_branch(
    read: CleanRows, rows: pl.DataFrame, place: int
) -> tuple[pl.DataFrame, Sequence[QualityFinding]]:
    """Return one branch's tickets with their waits, and the problems found in them."""
    cleaning, _ = clean_branch_rows(read, rows)
    if "stage" in rows:  # a visit counts once, with the waits of all its stages
        visits = cleaning.rows.drop_nulls("wait_s").group_by("file", "row", maintain_order=True)
        cleaning.rows = visits.agg(
            pl.exclude("wait_s", "served").first(), pl.sum("wait_s"), pl.last("served")
        )
    tickets = cleaning.rows.select(
        normalise_ids(pl.col(CUSTOMER_ROLE)),
        *("date", "arrived", "served", "need", "segment", "rating"),
        place=place,
        wait_min=pl.col("wait_s") / 60,
    )
    return tickets, cleaning.findings
