"""Parquet output of tables that may be larger than memory, and temporary files for their parts."""

from __future__ import annotations

import os
import re
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import cache
from itertools import count
from pathlib import Path

import polars as pl

from journeysim.utils.files import make_folder, make_write_error, replace_atomically
from journeysim.utils.polars_files import protect_path, scan_parquet

KeepPart = Callable[[pl.DataFrame], pl.LazyFrame]
"""A function that holds a part of a table until the whole is read, in memory or on disk."""


def stream_parquet(path: Path, table: pl.DataFrame | pl.LazyFrame) -> None:
    """Write a table to a Parquet file atomically, or raise `StoppedEarly`."""
    with replace_atomically(path) as temporary, _report_failed_write(path):
        table.lazy().sink_parquet(protect_path(temporary))


@contextmanager
def keep_parts_beside(output: Path) -> Iterator[KeepPart]:
    """Yield a function that moves parts of an output to temporary files, which last as long as the block.

    They are on the output's disk, because the system's temporary folder may be in memory. That disk needs
    room for both the parts and the output.
    """
    numbers = count()

    @cache
    def open_folder() -> str:
        make_folder(output.parent)
        folder = tempfile.TemporaryDirectory(".tmp", ".", output.parent, ignore_cleanup_errors=True)
        return stack.enter_context(folder)

    def keep(part: pl.DataFrame) -> pl.LazyFrame:
        with _report_failed_write(output):
            path = Path(open_folder(), f"{next(numbers)}.parquet")
            part.write_parquet(protect_path(path), compression="lz4", statistics=False)
        return scan_parquet(path)

    with ExitStack() as stack:
        yield keep


@contextmanager
def _report_failed_write(path: Path) -> Iterator[None]:
    """Raise `StoppedEarly` for an error of the system, whose number polars gives only in its own text."""
    try:
        yield
    except (OSError, pl.exceptions.PolarsError) as error:
        if found := re.search(r"\(os error (\d+)\)", str(error)):
            reason = (
                str(error) if os.name == "nt" else os.strerror(int(found[1]))
            )  # Windows has other numbers
            raise make_write_error(path, OSError(reason)) from error
        if isinstance(error, OSError):
            raise make_write_error(path, error) from error
        raise
