"""The error for a data file that cannot be used at all."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager

import polars as pl

from journeysim.errors import preview_value


class DataFileError(Exception):
    """A data file cannot be used at all: what is required, what was found, how to mend it.

    Parameters
    ----------
    key : key of the map, beside the name of the file, at which to report it.
    answers : options of the command line that would settle it, the likeliest first.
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
    """Tell what cannot be read as a fault of the data file."""
    try:
        yield
    except (pl.exceptions.PolarsError, pl.exceptions.PanicException, OSError, ValueError) as error:
        reason = (str(error).splitlines() or ["unreadable"])[0].removeprefix("found ")
        raise DataFileError("file", "the data file cannot be read", preview_value(reason)) from None
