"""Conversion of a log with several stages in each row to the steps of visits."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Unpack

import polars as pl

from journeysim.calibration.logs.records import (
    Log,
    LogReadOptions,
    clean_branch_rows,
    drop_later_rows,
    filter_place,
    read_files,
)
from journeysim.calibration.logs.step_logs import case_steps_to_tickets
from journeysim.calibration.logs.ticket_rules import ANY_NEED
from journeysim.journey.yaml.scalars import sanitise_name
from journeysim.tables.logs.cell_roles import RARE_SHARE, compute_overlap_share
from journeysim.tables.logs.stage_files import StageFileReader
from journeysim.tables.logs.ticket_log import read_tickets


def read_stage_log(paths: Sequence[Path], **options: Unpack[LogReadOptions]) -> Log:
    """Read visits whose stages stand side by side, clean each stage as a ticket, and return them as steps."""
    columns, order = options.get("columns") or {}, options.get("date_order")
    read = read_files(
        paths,
        options.get("zone"),
        lambda files, zone: read_tickets(
            files, columns, zone=zone, order=order, reader_class=StageFileReader
        ),
    )
    cleaning, notes = clean_branch_rows(read, filter_place(read.rows, options.get("place")))
    rows, cutoff_notes = drop_later_rows(cleaning.rows, pl.col("date"), options.get("until"))
    reached = pl.coalesce("started", "left")
    steps = rows.with_columns(
        pl.col("need").fill_null(ANY_NEED),
        case=pl.format("{}-{}", "file", "row"),
        activity=pl.col("stage").replace({name: sanitise_name(name) for name in rows["stage"].unique()}),
        resource=_name_staff(rows),
        queued=pl.when(reached.is_null())
        .then("arrived")
        .when(pl.col("wait_s") >= 0)
        .then(pl.min_horizontal("arrived", reached)),
        start="started",
        end="ended",
    )
    reading, findings = (*read.reading, *notes, *cutoff_notes), (*read.findings, *cleaning.findings)
    return Log(case_steps_to_tickets(steps), reading, findings, read.sources.names)


def _name_staff(rows: pl.DataFrame) -> pl.Expr:
    """Return who served if every stage says so, telling desk 1 of one stage from desk 1 of another."""
    if rows.drop_nulls("server")["stage"].n_unique() < rows["stage"].n_unique():
        return pl.lit(None, pl.String)
    is_shared = compute_overlap_share(rows["server"], rows["started"], rows["ended"]) < RARE_SHARE
    return pl.col("server") if is_shared else pl.format("{} {}", "stage", "server")
