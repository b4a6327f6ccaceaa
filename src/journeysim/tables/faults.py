"""The error raised for an unusable data file."""

from __future__ import annotations

import errno
from collections.abc import Iterable, Iterator
from contextlib import contextmanager

from journeysim.language import describe_os_error, gettext_noop
from journeysim.utils.deferred import pl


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


class DamagedFileError(DataFileError):
    """The error raised in place of a library's own, which would mean nothing to the user."""

    def __init__(self, found: str = "") -> None:
        hint = "it may be damaged, incomplete or encrypted; export it again, or save it as a CSV file"
        super().__init__("file", gettext_noop("the data file cannot be read"), found, hint)


class RaggedRowError(DataFileError):
    """The error raised for a row that is longer than the header."""

    def __init__(self, row: str) -> None:
        hint = (
            "put quotation marks around any cell that contains the separator, and give every column a heading"
        )
        super().__init__("file", gettext_noop("more cells than the table has columns"), row[:200], hint)


@contextmanager
def convert_read_errors() -> Iterator[None]:
    """Re-raise low-level read errors as `DataFileError`."""
    try:
        yield
    except OSError as error:
        if type(error) is OSError and error.errno in (None, errno.EINVAL):  # a truncated Parquet file
            raise DamagedFileError from None
        raise DataFileError("file", "the data file cannot be read", describe_os_error(error)) from None
    except pl.exceptions.PolarsError, pl.exceptions.PanicException, ValueError:
        raise DamagedFileError from None
