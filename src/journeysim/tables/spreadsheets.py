"""Tables as people keep them: text of any separator, decimal sign and encoding, workbooks and web pages.

`read_table` gives columns below a head, whatever stands above it, and `read_sheets` the cells.
"""

from __future__ import annotations

import csv
import io
import os
import re
from base64 import b64decode
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import date, datetime, time, timedelta
from itertools import chain, islice, pairwise, zip_longest
from pathlib import Path
from typing import Literal, NamedTuple

import polars as pl

from journeysim.language import lazy_format
from journeysim.tables.column_names import infer_headerless_names
from journeysim.tables.csv_files import unescape_cell, unescape_column
from journeysim.tables.faults import DataFileError, convert_read_errors
from journeysim.tables.limits import (
    MAX_GRID_CELLS,
    MAX_WORKBOOK_CELLS,
    CellBudget,
    check_file_size,
    check_width,
    choose_columns_to_read,
)
from journeysim.tables.plain_text import (
    detect_decimal_mark,
    detect_encoding,
    normalise_number,
    normalise_text,
)
from journeysim.tables.web_pages import parse_html_tables
from journeysim.tables.workbooks import RawRows, read_workbook

TABLE_SUFFIXES = frozenset(
    {".csv", ".tsv", ".txt", ".dat", ".log", ".xlsx", ".xlsm", ".xlsb", ".xls", ".et", ".ods", ".parquet"}
)
"""Endings of tables; which of them a file has says little of what it is: see `detect_file_kind`."""

Cell = str | float | date | time | None
Sheet = list[list[Cell]]
HeaderPredicate = Callable[[Sequence[str | None]], bool]
"""Whether a row of cells is the head of the table that is looked for."""

_SAMPLE_LINES = 50
_HEADER_SEARCH_ROWS = 1000
MAX_CELL_LENGTH = csv.field_size_limit()
_LOSSY_UTF8 = "utf-8"
"""Encoding of a text that is UTF-8 but for some characters; others are "utf-8-sig"."""
_FORMATTED_NUMBER = r"^[-+]?\d+(?:[.,\s'’]\d+)+$|^[-+]?[0-9]*[０-９]"
"""Numbers that may be written otherwise than as 1250."""
_TIMESTAMP = re.compile(r"\d{1,4}[-/.]\d{1,2}[-/.]\d{1,4}[ T]+\d{1,2}:\d\d")
_FULL_WIDTH = {**{0xFF10 + digit: str(digit) for digit in range(10)}, 0xFF1A: ":", 0xFF0F: "/", 0xFF0D: "-"}
"""Digits and the signs between them as Chinese and Japanese keyboards write them."""
_OFFSET = re.compile(rb"[\x05\x06]\0\0\0([-+]\d\d:?\d\d)\0")
"""A text such as +05:30, with its length before it."""
_NEEDS_NORMALISING = "[\u00a0\u2007\u202f\u3000\u0300-\u036f]"
"""What `normalise_text` changes."""
_FULL_WIDTH_TIME = r"[０-９]\D|\d：\d"
"""Dates and times in `_FULL_WIDTH`."""


def detect_file_kind(path: Path) -> Literal["text", "workbook", "web page", "parquet"]:
    """What a table is, whatever its ending says: machines write text and web pages as .xls."""
    with path.open("rb") as stream:
        start = stream.read(200)
    if start.startswith(b"PAR1"):
        return "parquet"
    if start.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        return "workbook"
    first = start.replace(b"\0", b"").lstrip(b"\xef\xbb\xbf\xff\xfe \r\n\t")[:1]
    return "web page" if first == b"<" else "text"


class SheetTitle(NamedTuple):
    """What may tell the day of some rows: the name of their sheet, and the text above them."""

    sheet: str
    above: str
    rows: int


@dataclass(frozen=True)
class RawTable:
    """Columns below a head."""

    cells: pl.DataFrame  # one column a name; texts, except in a Parquet file; what is empty is null
    form: str = ""  # how the file was read, such as "separator ;, encoding cp1252"
    above: int = 0  # lines of a text file above the head
    # text of the rows with more cells than the head, by their number from 0; in ``cells`` they are
    # empty
    ragged: Mapping[int, str] = field(default_factory=dict)
    # by column, a number that can be read in two ways, such as 1.250
    unclear: Mapping[str, str] = field(default_factory=dict)
    # what stands above the head, and the name of the sheet, with the rows to which it belongs
    titles: Sequence[SheetTitle] = ()
    skipped: Sequence[
        str
    ] = ()  # columns of a very wide table that were not read; see `choose_columns_to_read`

    def refuse_unclear(self, key: str, name: str) -> None:
        """Refuse a column of numbers, to be told at a key of the map, that could be others.

        Raises
        ------
        DataFault
            So it is.
        """
        if text := self.unclear.get(name):
            digits = re.sub(r"\D", "", text)
            hint = lazy_format("write {}, or {}.{}0", digits, digits[:-3], digits[-3:])
            raise DataFileError(key, "a number that can be read in two ways", text, hint)


def _require_encoding(raw: bytes) -> str:
    """Encoding of a text file."""
    try:
        return detect_encoding(raw)
    except ValueError as error:
        problem = "the encoding of the data file cannot be recognised"
        raise DataFileError("file", problem, str(error), "save it as UTF-8") from None


def detect_separator(text: str) -> str:
    """Separator of a text file: the mark that most of its first lines have equally often."""
    lines = [line for line in text[: 1 << 20].splitlines()[:_SAMPLE_LINES] if line.strip()]

    def score_separator(mark: str) -> tuple[int, int]:
        counts = Counter(count for line in lines if (count := line.count(mark)))
        per_line, line_count = max(counts.items(), key=lambda item: item[1], default=(0, 0))
        return line_count, per_line

    return max(",;\t|", key=score_separator)


def read_sheets(path: Path, sheet: str | None = None) -> dict[str, Sheet]:
    """Cells of a file's sheets by name; a text file is one sheet.

    Raises
    ------
    DataFault
        The file cannot be read, is too large, or has no such sheet.
    """
    check_file_size(path)
    kind, budget = detect_file_kind(path), CellBudget(MAX_GRID_CELLS)
    if kind != "text":
        sheets, separator = _load_sheets(path, kind, budget, sheet)
        if sheet is not None and sheet not in sheets:
            raise DataFileError(
                "sheet", "the workbook has no such sheet", sheet, lazy_format("known: {}", ", ".join(sheets))
            )
        wanted = sheets if sheet is None else [sheet]
        cells = {
            name: _promote_dates_to_datetimes([*map(_convert_excel_row, sheets.pop(name))])
            for name in [*wanted]
        }
        return {name: _parse_numbers(rows, separator) for name, rows in cells.items()}
    raw = path.read_bytes()
    budget.check(max(map(raw.count, b",;\t|\n\r")))
    text = raw.decode(_require_encoding(raw), "replace")
    separator = detect_separator(text)
    rows = [
        [unescape_cell(cell.strip()) or None for cell in row] for _, row in _parse_csv_rows(text, separator)
    ]
    budget.add_sheet(len(rows), max(map(len, rows), default=0))
    return {path.name: _parse_numbers(rows, separator)}


def _parse_csv_rows(text: str, separator: str, row_limit: int | None = None) -> list[tuple[int, list[str]]]:
    """Cells of a text by row, each with the number of lines down to its end.

    A mark as in 12" opens a cell that never closes: then marks are letters like others.
    """
    quoting_modes: tuple[Literal[0, 3], ...] = (csv.QUOTE_MINIMAL, csv.QUOTE_NONE)
    for quoting in quoting_modes[1:] if row_limit is None and text.count('"') % 2 else quoting_modes:
        # Lines may also end as old Macs ended them.
        reader = csv.reader(io.StringIO(text, newline=None), delimiter=separator, quoting=quoting)
        with suppress(csv.Error):
            return [(reader.line_num, row) for row in islice(reader, row_limit)]
    raise DataFileError(
        "file",
        "the data file cannot be read",
        lazy_format("a cell of more than {:,} letters", MAX_CELL_LENGTH),
    )


@convert_read_errors()
def read_table(
    path: Path,
    is_header: HeaderPredicate,
    row_limit: int,
    *,
    keep_ragged: bool = False,
    required: Collection[str] = (),
) -> RawTable:
    """Columns of a file below the first row that ``is_header`` takes, or else below the first.

    Parameters
    ----------
    row_limit : rows after which reading stops, one more than wanted being read.
    keep_ragged : whether rows with more cells than the head are told instead of refused.
    required : columns that are read even from a very wide table.
    """

    def choose(names: Sequence[str], rows: int) -> tuple[list[str], list[str]]:
        """Split the columns into those to read and those to skip."""
        check_width(len(names))
        chosen = dict.fromkeys(choose_columns_to_read(names, min(rows, row_limit), path.parent, required))
        return [*chosen], [name for name in names if name not in chosen]

    check_file_size(path)
    kind = detect_file_kind(path)
    if kind == "parquet":
        readable, offset = _open_parquet(path)
        scan = pl.scan_parquet(readable, glob=False)
        chosen, skipped = choose(scan.collect_schema().names(), scan.select(pl.len()).collect().item())
        cells = (scan.select(chosen) if skipped else scan).head(row_limit + 1).collect()
        return RawTable(_apply_utc_offset(cells, offset) if offset else cells, skipped=skipped)
    if kind != "text":
        max_rows = None if row_limit else _HEADER_SEARCH_ROWS
        sheets, separator = _load_sheets(path, kind, CellBudget(MAX_WORKBOOK_CELLS), max_rows=max_rows)
        table = _combine_sheets(sheets, is_header, choose)
        del sheets
        return _normalise_table(table, separator)
    with path.open("rb") as stream:
        start = stream.read(1 << 20)
    encoding = _require_encoding(start.rpartition(b"\n")[0] or start)
    text = start.decode(encoding, "replace")
    separator = detect_separator(text)
    lines = [(0, []), *_parse_csv_rows(text, separator, _SAMPLE_LINES)]
    check_width(max(len(row) for _, row in lines))
    rows = [
        [unescape_cell(normalise_text(cell).strip(' ="')) or None for cell in row] for _, row in lines[1:]
    ]
    default_names = [] if is_header(rows[0]) else _name_headerless_columns(rows)
    names, top = (
        (default_names, 0)
        if default_names
        else _find_header(rows, is_header) or _find_header(rows, any) or ([], 0)
    )
    above = lines[top][0]
    line_end = "\n" if "\n" in text else "\r"  # as old Macs ended them
    places = _index_columns(names)
    chosen, skipped = choose([*places], text.count(line_end) * path.stat().st_size // len(start))
    read = [*(places[name] for name in chosen), len(names)]
    cells, encoding = _read_csv_body(path, above, read, encoding, separator, line_end, row_limit)
    has_extra_cells = cells.to_series(-1).str.strip_chars().fill_null("") != ""
    ragged = {row: ", ".join(cell or "" for cell in cells.row(row)) for row in has_extra_cells.arg_true()}
    ragged = {} if default_names else ragged
    if ragged and not keep_ragged:
        raise ValueError(f"more cells than the table has headings: {next(iter(ragged.values()))}")
    cells = cells.select(pl.nth(at).alias(name) for at, name in enumerate(chosen))
    if ragged:
        cells = cells.with_columns(pl.when(~has_extra_cells).then(pl.all()).name.keep())
    mark = {",": lazy_format("comma"), "\t": lazy_format("tab")}.get(separator, separator)
    shown = {"utf-8-sig": "UTF-8", _LOSSY_UTF8: lazy_format("UTF-8 with broken characters")}.get(
        encoding, encoding
    )
    form = (
        lazy_format("without a row of names")
        if default_names
        else lazy_format("separator {}, encoding {}", mark, shown)
    )
    title = SheetTitle("", _join_cells(rows[: max(top - 1, 0)]), cells.height)
    return _normalise_table(
        RawTable(cells, form, above - 1, ragged, titles=[title], skipped=skipped), separator
    )


def read_parquet_columns(path: Path) -> list[str]:
    """Names of the columns of a Parquet file.

    Raises
    ------
    DataFault
        It cannot be read.
    """
    with convert_read_errors():
        return list(pl.read_parquet_schema(_open_parquet(path)[0]))


def _open_parquet(path: Path) -> tuple[Path | io.BytesIO, str]:
    """A Parquet file as polars can read it, and the distance from UTC that it has in place of a time zone.

    Polars ends at such a distance. It stands only in a schema of Arrow, in base64 at the end of the file;
    without that schema the times are read in UTC.
    """
    with path.open("rb") as stream:
        stream.seek(-8, os.SEEK_END)
        length = int.from_bytes(stream.read(4), "little")
        stream.seek(-min(8 + length, path.stat().st_size), os.SEEK_END)
        end = stream.read()
    for schema in re.findall(rb"[A-Za-z0-9+/]{60,}", end):
        if offset := _OFFSET.search(b64decode(schema[: len(schema) // 4 * 4])):
            without = end.replace(b"ARROW:schema", b"arrow-schema")
            return io.BytesIO(path.read_bytes()[: -len(end)] + without), offset[1].decode()
    return path, ""


def _apply_utc_offset(cells: pl.DataFrame, offset: str) -> pl.DataFrame:
    """Times in UTC as texts with their distance from it, as other files have them."""
    sign, hours, minutes = offset[0], offset[1:3], offset[-2:]
    local = pl.selectors.datetime(time_zone="*").dt.offset_by(f"{sign.strip('+')}{hours}h{minutes}m")
    return cells.with_columns(local.dt.strftime(f"%Y-%m-%d %H:%M:%S%.6f{sign}{hours}:{minutes}"))


def _name_headerless_columns(rows: Sequence[Sequence[str | None]]) -> list[str | None]:
    """Names for the columns of a table whose first row has a time, as the next; none where it has a head."""
    texts = [[cell or "" for cell in row] for row in rows]
    if names := infer_headerless_names(texts):
        return [*names]
    have_times = len(texts) > 1 < len(texts[0]) and all(any(map(_TIMESTAMP.match, row)) for row in texts[:2])
    return [f"column {number}" for number in range(1, max(map(len, rows)) + 1)] if have_times else []


def _find_header(
    rows: Iterable[Sequence[str | None]], is_header: HeaderPredicate
) -> tuple[Sequence[str | None], int] | None:
    """Names of columns, which may stand in two rows, and the number of rows down to them."""
    for number, (row, below) in enumerate(pairwise(chain(rows, [[]])), 1):
        lower = _merge_header_rows(row, below)
        if is_header(row) or (lower and is_header(lower)):
            return lower or row, number + bool(lower)
    return None


def _index_columns(names: Sequence[str | None]) -> dict[str, int]:
    """Where the column of each name stands; of two with the same name the second gets another."""
    places, seen = dict[str, int](), Counter[str]()
    for at, name in enumerate(names):
        if name:
            places[f"{name}_duplicated_{seen[name] - 1}" if seen[name] else name] = at
            seen[name] += 1
    return places


def _read_csv_body(
    path: Path,
    above: int,
    columns: Sequence[int],
    encoding: str,
    separator: str,
    line_end: str,
    row_limit: int,
) -> tuple[pl.DataFrame, str]:
    """Return columns of a text file below some lines, and its encoding; the last lies beyond the head."""
    quote: str | None = '"'
    while True:
        try:
            cells = pl.read_csv(
                path,
                has_header=False,
                schema={str(at): pl.String for at in range(columns[-1] + 1)},
                columns=columns,
                missing_columns="insert",
                extra_columns="ignore",
                truncate_ragged_lines=True,
                n_rows=row_limit + 1,
                skip_lines=above,
                separator=separator,
                eol_char=line_end,
                quote_char=quote,
                encoding={"utf-8-sig": "utf8", _LOSSY_UTF8: "utf8-lossy"}.get(encoding, encoding),
            )
        except pl.exceptions.ComputeError as error:
            if "utf-8" in str(error) and encoding == "utf-8-sig":
                # The first character that is none may stand late in the file.
                whole = _require_encoding(path.read_bytes())
                encoding = _LOSSY_UTF8 if whole == encoding else whole
            elif quote is not None and re.search("malformed|could not parse", str(error)):
                quote = None  # a mark as in 12" opens no cell
            else:
                raise
        else:
            return cells, encoding


def _normalise_table(table: RawTable, separator: str) -> RawTable:
    """A table without spaces around its cells, whose numbers are all written as 1250.5."""
    columns = [_normalise_column(column, separator) for column in table.cells]
    unclear = {column.name: number for column, number in columns if number}
    return replace(table, cells=pl.DataFrame([column for column, _ in columns]), unclear=unclear)


def _normalise_column(column: pl.Series, separator: str) -> tuple[pl.Series, str]:
    """A column for `_normalise_table`, and one of its numbers if they can be read in two ways."""
    if column.str.contains(r'^$|^\s|[\s"]$').any():
        # Exports write ="007" to keep a spreadsheet from reading 7.
        column = column.str.strip_chars().str.replace('^=?"(.*)"$', "$1").replace("", None)
    column = unescape_column(column)
    non_ascii = column.filter(column.str.len_bytes() > column.str.len_chars())
    if len(non_ascii) and len(
        unusual := non_ascii.filter(
            non_ascii.str.contains(f"{_NEEDS_NORMALISING}|{_FULL_WIDTH_TIME}")
        ).unique()
    ):
        normalised = {
            text: text.translate(_FULL_WIDTH) if re.search(_FULL_WIDTH_TIME, text) else text
            for text in unusual
        }
        column = column.replace({text: normalise_text(plain) for text, plain in normalised.items()})
    spelled = column.filter(column.str.contains(_FORMATTED_NUMBER))
    if spelled.is_empty():
        return column, ""
    whole = ["0"] if column.str.contains(r"^\d+$").any() else []
    sign, is_certain = detect_decimal_mark([*whole, *spelled.unique(maintain_order=True)], separator)
    simple = rf"^([-+]?\d+)[{sign}](\d+)$"
    others = spelled.filter(~spelled.str.contains(simple)).unique()
    plain = {text: number for text in others if (number := normalise_number(text, sign)) is not None}
    return column.replace(plain).str.replace(simple, "$1.$2"), "" if is_certain else spelled[0]


def _combine_sheets(
    sheets: Mapping[str, RawRows],
    is_header: HeaderPredicate,
    choose: Callable[[Sequence[str], int], Sequence[list[str]]],
) -> RawTable:
    """The longest table with such a head, and those of other sheets that have most of its columns.

    ``choose`` splits the columns of a table with so many rows into those to read and those to skip.
    """
    heads = {
        name: _find_header(
            ([*map(format_cell, _convert_excel_row(row))] for row in sheet[:_HEADER_SEARCH_ROWS]), is_header
        )
        for name, sheet in sheets.items()
    }
    tables = {name: places for name, head in heads.items() if head and (places := _index_columns(head[0]))}
    if not tables:
        first = next(
            (row for sheet in sheets.values() for row in map(_convert_excel_row, sheet) if any(row)), []
        )
        chosen, skipped = choose([*dict.fromkeys(filter(None, map(format_cell, first)))], 1)
        return RawTable(pl.DataFrame({name: [""] for name in chosen}), skipped=skipped)
    bodies = {name: sheets[name][head[1] :] for name, head in heads.items() if head and name in tables}
    rows = {name: len(body) for name, body in bodies.items()}
    known = tables[max(rows, key=lambda name: rows[name])].keys()
    # Whoever copies a head by hand may write it with other capitals and spaces.
    spelled = {"".join(column.casefold().split()): column for column in known}
    for name, below in tables.items():
        normalised = {column: spelled.get("".join(column.casefold().split()), column) for column in below}
        tables[name] = {
            column if normalised[column] in below else normalised[column]: at for column, at in below.items()
        }
    matching = [
        name for name, table in tables.items() if len(table.keys() & known) > len(table.keys() | known) / 2
    ]
    columns = dict.fromkeys(column for name in matching for column in tables[name])
    chosen, skipped = choose([*columns], sum(rows[name] for name in matching))
    cells = {
        column: pl.concat(
            [_build_text_column(bodies[name], tables[name].get(column)) for name in matching], rechunk=True
        )
        for column in chosen
    }
    if len(matching) > 1:
        # A sheet may be that of a branch, a counter or a service; what goes with what tells.
        cells.setdefault(
            "sheet", pl.Series([name for name in matching for _ in range(rows[name])], dtype=pl.String)
        )
    others = [
        name
        for name, sheet in sheets.items()
        if name not in matching and any(map(any, map(_convert_excel_row, sheet)))
    ]
    form = lazy_format("sheets {}", ", ".join(matching)) if len(matching) > 1 or others else ""
    form = lazy_format("{}, without {}", form, ", ".join(others)) if others else form
    titles = [
        SheetTitle(name, _join_cells([*map(_convert_excel_row, sheets[name][: -rows[name] - 1])]), rows[name])
        for name in matching
        if rows[name]
    ]
    return RawTable(pl.DataFrame(cells), form, titles=titles, skipped=skipped)


def _join_cells(rows: Sequence[Sequence[Cell]]) -> str:
    return " ".join(str(format_cell(cell)) for row in rows for cell in row if cell is not None)


def _build_text_column(rows: RawRows, at: int | None) -> pl.Series:
    """Return a column of a sheet as a text file would hold it; all null if ``at`` is None."""
    cells = [None] * len(rows) if at is None else [row[at] for row in rows]
    kinds = {*map(type, cells)}
    if datetime in kinds and date in kinds:
        cells = [datetime.combine(cell, time()) if type(cell) is date else cell for cell in cells]
    if bool in kinds:  # as a key, True equals 1
        cells = [str(cell) if isinstance(cell, bool) else cell for cell in cells]
    # Most columns repeat a few values, so each is converted only once.
    texts = {cell: format_cell(_convert_excel_cell(cell)) for cell in set(cells)}
    return pl.Series([*map(texts.__getitem__, cells)], dtype=pl.String)


def _merge_header_rows(head: Sequence[str | None], below: Sequence[str | None]) -> list[str | None]:
    """Names of a head over two rows, the lower ones where there are some; none where it has one row.

    The upper row then has a name for several columns, and nothing above the others.
    """
    pairs = list(zip_longest(head, below))
    is_two_rows = any(lower and not upper for upper, lower in pairs) and any(
        upper and not lower for upper, lower in pairs
    )
    if not is_two_rows or any(re.search(r"\d", lower) for lower in below if lower):
        return []
    return [lower or upper for upper, lower in pairs]


def to_rows_and_columns(sheet: Sheet) -> tuple[Sequence[Sequence[Cell]], Sequence[Sequence[Cell]]]:
    """Rows of a sheet, all as long as the longest, and its columns."""
    columns = list(zip_longest(*sheet))
    return list(zip(*columns, strict=True)), columns


def _parse_numbers(rows: Sequence[Sequence[Cell]], separator: str) -> Sheet:
    """Cells whose texts are numbers where they look like some."""
    texts = dict.fromkeys(cell for row in rows for cell in row if isinstance(cell, str))
    sign, _ = detect_decimal_mark(texts, separator)
    numbers: dict[Cell, Cell] = {
        text: float(number) for text in texts if (number := normalise_number(text, sign)) is not None
    }
    return [[numbers.get(cell, cell) for cell in row] for row in rows]


def _load_sheets(
    path: Path, kind: str, budget: CellBudget, wanted: str | None = None, max_rows: int | None = None
) -> tuple[dict[str, RawRows], str]:
    """Cells of a workbook or web page by sheet, and the separator of texts that have such numbers.

    See `read_workbook` for the parameters.
    """
    if kind == "web page":
        raw = path.read_bytes()
        return {**parse_html_tables(raw.decode(_require_encoding(raw), "replace"), budget)}, ""
    return read_workbook(path, budget, wanted, max_rows), ","


def _promote_dates_to_datetimes(sheet: list[list[Cell]]) -> Sheet:
    """The cells, with dates among moments as the midnights that they are."""
    datetime_columns = {at for row in sheet for at, cell in enumerate(row) if isinstance(cell, datetime)}
    for row in sheet if datetime_columns else ():
        for at in datetime_columns:
            cell = row[at] if at < len(row) else None
            if isinstance(cell, date) and not isinstance(cell, datetime):
                row[at] = datetime.combine(cell, time())
    return sheet


def _convert_excel_row(row: Sequence[object]) -> list[Cell]:
    return [*map(_convert_excel_cell, row)]


def _convert_excel_cell(cell: object) -> Cell:
    if type(cell) is float:
        return cell
    if isinstance(cell, str):
        return unescape_cell(normalise_text(cell).strip()) or None
    if isinstance(cell, timedelta) and cell >= timedelta(days=1):
        minutes, seconds = divmod(round(cell.total_seconds()), 60)
        return f"{minutes // 60}:{minutes % 60:02d}:{seconds:02d}"
    if isinstance(cell, timedelta):
        return (datetime(1900, 1, 1) + cell).time()  # noqa: DTZ001 (a time of day has no zone)
    if isinstance(cell, bool):
        return str(cell)
    return cell if isinstance(cell, int | float | date | time) else None


def format_cell(cell: Cell) -> str | None:
    """A cell as a text file would hold it."""
    if cell is None or isinstance(cell, str):
        return cell
    if isinstance(cell, float):
        return str(int(cell) if cell.is_integer() else cell)
    return str(cell)  # dates and times in ISO 8601, with a space between them
