"""Reading of tables as network programs save them: compressed, with comments, or without a header."""

from __future__ import annotations

import gzip
import re
import zlib
from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import islice, zip_longest

from journeysim.language import lazy_format
from journeysim.tables.faults import DamagedFileError, RaggedRowError, convert_read_errors
from journeysim.tables.limits import (
    MAX_CELLS_READ,
    MAX_FILE_BYTES,
    MAX_WORKBOOK_CELLS,
    CellBudget,
    check_file_size,
    check_width,
)
from journeysim.tables.rows import DataFile, check_row_count, load_table
from journeysim.tables.spreadsheets import (
    HeaderPredicate,
    RawTable,
    detect_file_kind,
    detect_separator,
    format_cell,
    index_columns,
    normalise_table,
    preview_rows,
    read_sheets,
    read_table,
    require_encoding,
)
from journeysim.utils.deferred import pl
from journeysim.utils.polars_files import read_csv

NUMBERED_COLUMN = "column {}"
"""The name of a column without a heading, by its position from 1."""
_SAMPLE_ROWS = 50


@convert_read_errors()
def read_text(file: DataFile) -> str | None:
    """Return the text of a file, unpacked if it is compressed with gzip, or None for a binary format."""
    if detect_file_kind(file.path) in ("workbook", "parquet"):
        return None
    raw = file.path.read_bytes()
    if raw.startswith(b"\x1f\x8b"):
        try:
            with gzip.open(file.path) as stream:
                raw = stream.read(MAX_FILE_BYTES + 1)
        except EOFError, zlib.error, gzip.BadGzipFile:
            raise DamagedFileError from None
        check_file_size(len(raw))
    return raw.decode(require_encoding(raw), "replace").replace("\r\n", "\n").replace("\r", "\n")


@convert_read_errors()
def read_loose_table(
    file: DataFile,
    text: str | None,
    is_header: HeaderPredicate,
    named: Collection[str],
    max_rows: int,
    *,
    has_pairs: bool = False,
) -> tuple[DataFile, RawTable]:
    """Read a table whose first columns hold ids, and record the position of its rows in the `DataFile`.

    Parameters
    ----------
    text : the result of `read_text`.
    is_header : recognises the usual headings. Other first rows are a header unless they look like data.
    named : the columns that the user named. Without a header, a column can be named by its first cell.
    has_pairs : whether each row needs two cells, so that a line of words without a separator is a heading.
    """
    kind = detect_file_kind(file.path)
    if text is not None and kind == "text":
        grid, widths, separator, unused = _split_text(text, is_header)
    elif kind == "parquet" or _has_headings(read_table(file.path, is_header, 0), is_header):
        return load_table(file, is_header, max_rows, required=named)
    else:
        sheets = read_sheets(file.path, keep_ids=True, max_cells=MAX_WORKBOOK_CELLS)
        rows = max(sheets.values(), key=len, default=[])
        unused = [lazy_format("sheet {}", name) for name, each in sheets.items() if each and each is not rows]
        cells = {str(at): list(map(format_cell, column)) for at, column in enumerate(zip_longest(*rows))}
        grid = pl.DataFrame(cells, dict.fromkeys(cells, pl.String))
        widths = pl.Series(dtype=pl.Int64)
        separator = ","
    grid = grid.select(pl.all().str.strip_chars().replace("", None))
    top, names, has_header = _find_headings(grid, is_header, named)
    if has_header and len(widths) and grid.width > (width := widths[top - 1]):
        body = grid.slice(top).filter(pl.any_horizontal(pl.all().is_not_null()))
        if grid.width == width + 1 and body[:, 0].is_unique().all() and not body[:, -1].null_count():
            names = [None, *names[:-1]]  # R writes no heading above the row names
        elif (extra := body.filter(pl.any_horizontal(pl.nth(range(width, grid.width)).is_not_null()))).height:
            raise RaggedRowError(", ".join(filter(None, extra.row(0))))
    unused += preview_rows(grid.head(top - has_header).iter_rows())
    body = grid.slice(top)
    if has_pairs and has_header and len(widths) >= grid.height > 0 and separator != " ":
        is_heading = (widths[top : grid.height] == 1) & body[:, 0].str.contains(r"^\D+$").fill_null(
            value=False
        )
        unused += preview_rows(body.filter(is_heading).iter_rows())
        body = body.select(pl.when(~is_heading).then(pl.all()).name.keep())
    check_row_count(file, body.height * any(column.count() for column in body), max_rows)
    places = index_columns([name or NUMBERED_COLUMN.format(at) for at, name in enumerate(names, 1)])
    body = body.select(
        pl.nth(at).alias(name) for name, at in places.items() if names[at] or body[:, at].count()
    )
    return replace(file, above=top - 1), normalise_table(RawTable(body, unused=unused), separator)


def _has_headings(table: RawTable, is_header: HeaderPredicate) -> bool:
    return is_header(table.cells.columns) and not table.cells.columns[0].isdigit()


def _split_text(text: str, is_header: HeaderPredicate) -> tuple[pl.DataFrame, pl.Series, str, list[str]]:
    """Return a text's cells by line, the width of each line, the separator and what is not used.

    A comment becomes an empty row, unless it holds the headings, as it does in files from SNAP and NumPy.
    """
    lines = pl.Series([text]).str.split("\n").explode().str.strip_chars(" ")
    # A semicolon starts a comment, unless it separates the cells and so follows an empty one.
    has_semicolons = 2 * lines.str.contains("[^;];").sum() >= lines.str.contains("^[^;#%]").sum()
    mark = r'^"?(?:[#%]+|//|/\*|-- |{})'.format(r";+ \D[^;]* [^;]*$" if has_semicolons else ";+")
    # Further down, a mark with a cell after it can start an id, such as #12 or #N/A.
    is_marked = lines.str.contains(mark)
    is_leading = (is_marked | (lines == "")).cast(pl.Int8).cum_min() == 1
    is_comment = is_marked & (is_leading | lines.str.contains(rf"^;|{mark}(?:\s|[^,;|\s]*$)"))
    if lines[0].lstrip("%").lower().startswith("matrixmarket"):  # the first line of numbers is the size
        is_comment |= (~is_leading).cum_sum().eq(1) & lines.str.contains(r"^\d+\s+\d+\s+\d+\s*$")
    remarks = dict(zip(is_comment.arg_true(), lines.filter(is_comment), strict=True))
    comments = lines.filter(is_leading).str.replace(rf"{mark} *", "").head(_SAMPLE_ROWS)
    lines = lines.set(is_comment, "").str.replace(r'\s+# [^",;\t]*$', "")
    # networkx ends each line with the edge's attributes, such as {'weight': 3}.
    keys = (
        lines.head(_SAMPLE_ROWS).str.extract_all(r"'[^']+': ").explode().drop_nulls().str.strip_chars("': ")
    )
    lines = lines.str.replace(r"""(\W)\{.*?['"]weight['"]: (?:np\.\w+\()?([^,})]+).*\}$""", "${1}${2}")
    lines = lines.str.replace(r"\W\{('.*)?\}$", "")
    lines = lines.str.replace(r"^[(\[]([^()\[\]]+,[^()\[\]]+)[)\]],?$", "$1")  # a pair as Python prints it
    lines = lines.str.replace_all(r'([,;]) +"', '$1"')
    if not lines.head(_SAMPLE_ROWS).str.contains(r"[,;|\t]").any():
        lines = lines.str.replace_all("，", ",")
    sample = lines.filter(lines != "").head(_SAMPLE_ROWS)
    separator = detect_separator("\n".join(sample))
    spaced = r"^\d+ +\d" if 2 * sample.str.contains(separator, literal=True).sum() > len(sample) else r"\s"
    if 2 * sample.str.contains(spaced).sum() > len(sample):
        separator, lines = " ", lines.str.strip_chars().str.replace_all(r"\s+", " ")
    widths = lines.str.replace_all('"[^"]*"', "").str.count_matches(separator, literal=True) + 1
    check_width(width := max(widths.unique()))
    CellBudget(2 * MAX_CELLS_READ).check_sheet(len(lines), width)
    for at, comment in enumerate(comments):
        headings = comment.split() if separator.isspace() else comment.split(separator)
        if len(headings) == width and is_header(headings):
            lines[at], widths[at] = separator.join(headings), width
            remarks.pop(at, None)
    content = lines.str.join("\n").item()
    grid = read_csv(
        f"{separator * width}\n{content}".encode(),
        separator=separator,
        infer_schema=False,
        has_header=False,
        truncate_ragged_lines=True,
        quote_char=None if content.count('"') % 2 else '"',
    )
    unused = [*sorted(set(keys) - {"weight"}), *preview_rows([remark] for remark in remarks.values())]
    return grid[1:, :width], widths, separator, unused


def _find_headings(
    grid: pl.DataFrame, is_header: HeaderPredicate, named: Collection[str]
) -> tuple[int, Sequence[str | None], bool]:
    """Return the number of rows above the data, each column's name or None, and whether there is a header."""
    rows = list(islice(grid.iter_rows(), _SAMPLE_ROWS))
    filled = [sum(map(bool, row)) for row in rows]
    # A title fills a single cell.
    first = next((at for at, count in enumerate(filled) if count >= min(max(*filled, 1), 2)), None)
    if first is None:
        return 0, [None] * grid.width, False
    known = next((at for at, row in enumerate(rows) if is_header(row)), None)
    at = first if known is None else known
    if _is_data(rows[at], grid.slice(at + 1), is_known=known is not None):
        return first, [cell if cell in named else None for cell in rows[first]], False
    if known is None and filled[at + 1 : at + 2] == [0]:  # a longer title has a blank row below it
        top, names, has_header = _find_headings(grid.slice(at + 1), is_header, named)
        if has_header:
            return at + 1 + top, names, True
    return at + 1, [cell and cell.strip(' ="') for cell in rows[at]], True


def _is_data(row: Sequence[str | None], below: pl.DataFrame, *, is_known: bool) -> bool:
    """Return whether a row starts with ids, which occur again below it or have the same pattern of digits."""
    names = [cell for cell in row if cell]
    labels = below[: 2 * len(row), 0].drop_nulls().to_list()
    is_matrix = len(set(labels)) == len(labels) > 2 and labels in (names, names[1:]) and below[:, -1].count()
    if not row[0] or (is_matrix and row[0] != "0"):
        return False
    cells = [cell for cell in row[:2] if cell]
    others = below.filter(pl.any_horizontal(pl.nth(at) != cell for at, cell in enumerate(cells)))
    ids = pl.concat(others[:, :2].get_columns()).drop_nulls()
    recurs = [(ids == cell).any() for cell in cells]
    if is_known:
        return all(recurs)
    if cells == ["0", "1"]:
        # pandas numbers columns that have no names. A long list that starts with this tie is in order.
        near = ids if len(ids) <= _SAMPLE_ROWS else pl.Series(others.row(0)[:2])
        return near.is_empty() or near.is_in(["0", "1", "2"]).any()
    patterns = set(ids.head(_SAMPLE_ROWS).str.replace_all(r"\d+", "0"))
    is_alike = all(re.search(r"\d", cell) and re.sub(r"\d+", "0", cell) in patterns for cell in cells)
    is_alike |= all(re.fullmatch(r"\S+@\S+", cell) for cell in cells)
    telling_names = names[2:] or names[:1]
    has_number = any(re.fullmatch(r"[-\d.]+", name) for name in telling_names)
    return any(recurs) or is_alike or has_number
