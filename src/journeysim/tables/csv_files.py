"""CSV output that is safe from formula injection in spreadsheets, and the matching unescaping.

Every CSV file that journeysim writes goes through `write_csv` or `format_csv`.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from journeysim.utils.deferred import pl
from journeysim.utils.files import replace_atomically
from journeysim.utils.polars_files import protect_path

_FORMULA = "('*[=+\\-@\t\r\n\uff1d\uff0b\uff0d\uff20])"
"""The start of a cell that a spreadsheet would evaluate, after any escaping apostrophes."""
_NEEDS_ESCAPE = re.compile(f"^{_FORMULA}")
_ESCAPED = re.compile(f"^'{_FORMULA}")
_EXCEL_PRECISION_LIMIT = 10**15
"""The smallest integer that Excel cannot store exactly."""


def write_csv(
    path: Path, table: pl.DataFrame | pl.LazyFrame, *, exact_ids: bool = False, **options: Any
) -> None:
    """Write a table to a CSV file atomically, escaping any text that looks like a formula.

    Cells and headings are escaped with a leading apostrophe. Text that already looks escaped gets another
    apostrophe, so that `unescape_cell` restores every text exactly.

    Parameters
    ----------
    table : the data. A lazy frame is streamed, so it can be larger than memory.
    exact_ids : whether to write long integers in ``*_id`` columns as ``="123"``, so that Excel does not round
        them.
    options : passed to `polars.LazyFrame.sink_csv`.

    Raises
    ------
    StoppedEarly
        If the file cannot be written.
    """
    rows = table.lazy()
    schema = rows.collect_schema()
    columns: list[pl.Expr] = []
    for name, dtype in schema.items():
        # Select by position, because polars treats a name such as * or ^a$ as a pattern.
        column = pl.nth(len(columns))
        if dtype in (pl.String, pl.Categorical, pl.Enum):
            column = escape_formulas(column.cast(pl.String))
        elif exact_ids and name.endswith("_id") and dtype.is_integer():
            digits = column.cast(pl.String)
            column = (
                pl.when(column < _EXCEL_PRECISION_LIMIT).then(digits).otherwise(pl.format('="{}"', digits))
            )
        columns.append(column.alias(_NEEDS_ESCAPE.sub(r"'\1", name)))
    with replace_atomically(path) as temporary:
        rows.select(columns).sink_csv(protect_path(temporary), **options)


def format_csv(table: pl.DataFrame) -> str:
    """Return a table as CSV in which every cell, even a negative number, is escaped as text."""
    return table.select(escape_formulas(pl.all().cast(pl.String))).write_csv()


def escape_formulas(texts: pl.Expr) -> pl.Expr:
    """Prefix an apostrophe to each text that a spreadsheet would evaluate as a formula."""
    return texts.str.replace(_NEEDS_ESCAPE.pattern, "'$1")


def unescape_cell(text: str) -> str:
    """Remove the apostrophe that was added to stop a CSV cell from being read as a formula."""
    return _ESCAPED.sub(r"\1", text) if text.startswith("'") else text


def unescape_column(column: pl.Series) -> pl.Series:
    """Remove the apostrophes that stop a column's texts from being read as spreadsheet formulas.

    A column that does not hold text is returned unchanged. See `unescape_cell`.
    """
    if column.dtype != pl.String or not column.str.starts_with("'").any():
        return column
    return column.str.replace(_ESCAPED.pattern, "$1")


def unescape_table(table: pl.DataFrame) -> pl.DataFrame:
    """Remove the apostrophes that stop a table's texts from being read as spreadsheet formulas.

    `unescape_cell` is applied to all cells and headings.
    """
    return pl.DataFrame([unescape_column(column).alias(unescape_cell(column.name)) for column in table])
