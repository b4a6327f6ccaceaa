"""The error raised for an unusable data file."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager

import polars as pl

from journeysim.errors import preview_value


class DataFileError(Exception):
    """The error raised when a whole data file is unusable.

    It holds the problem, the value found and a hint.

    Parameters
    ----------
    key : the map key, next to the file name, at which to report the error.
    answers : command-line options that would resolve the error, most likely first.
    """

    def __init__(
        self,
        key: str,
        problem: str,
        found: str = "",
        hint: str = "",
        answers: Iterable[tuple[str, ...]] = (),
    ) -> None:
        super().__init__(problem)
        self.key, self.parts, self.answers = key, (problem, found, hint), tuple(answers)


@contextmanager
def convert_read_errors() -> Iterator[None]:
    """Re-raise low-level read errors as `DataFileError`."""
    try:
        yield
    except (pl.exceptions.PolarsError, pl.exceptions.PanicException, OSError, ValueError) as error:
        reason = (str(error).splitlines() or ["unreadable"])[0].removeprefix("found ")
        raise DataFileError("file", "the data file cannot be read", preview_value(reason)) from None
