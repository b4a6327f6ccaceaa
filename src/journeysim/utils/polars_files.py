"""The readers of polars, with every path taken literally.

Left to itself, polars treats ``[``, ``*`` and ``?`` as a pattern and a leading ``~`` as a home folder, so it
can read another file than the one named. `make check` therefore refuses its readers in any other module.
"""

from __future__ import annotations

from io import BytesIO
from pathlib import Path
from typing import Any, TypeVar

from journeysim.utils.deferred import pl

_Source = TypeVar("_Source")


def protect_path(source: _Source) -> _Source | Path:
    """Return a path in which polars sees no home folder, or any other source unchanged."""
    return source.absolute() if isinstance(source, Path) and str(source).startswith("~") else source


def read_csv(source: Path | bytes, **options: Any) -> pl.DataFrame:
    """Read a CSV file or its content, with the options of `polars.read_csv`."""
    return pl.read_csv(protect_path(source), glob=False, **options)


def scan_csv(path: Path, **options: Any) -> pl.LazyFrame:
    """Read a CSV file lazily, with the options of `polars.scan_csv`."""
    return pl.scan_csv(protect_path(path), glob=False, **options)


def read_parquet(source: Path | bytes) -> pl.DataFrame:
    """Read a Parquet file or its content."""
    return pl.read_parquet(protect_path(source), glob=False)


def scan_parquet(source: Path | BytesIO | list[Path]) -> pl.LazyFrame:
    """Read a Parquet file or its content lazily, or several files as one table."""
    if isinstance(source, list):
        return pl.scan_parquet([protect_path(path) for path in source], glob=False)
    return pl.scan_parquet(protect_path(source), glob=False)
