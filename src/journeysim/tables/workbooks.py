"""Loading of workbook sheets within the size limits, ignoring struck-through cells.

Calamine allocates a sheet's whole used range and aborts the process if that fails, so the sheets are measured
first.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import TYPE_CHECKING
from xml.etree import ElementTree as ET
from zipfile import BadZipFile, ZipFile

from journeysim.language import lazy_format
from journeysim.tables.binary_workbooks import list_xlsb_sheets, measure_xls, measure_xlsb_sheet
from journeysim.tables.faults import DataFileError, convert_read_errors
from journeysim.tables.limits import MAX_WORKBOOK_CELLS, CellBudget, check_unpacked_size

if TYPE_CHECKING:
    from python_calamine import CalamineSheet

_STYLES, _BOOK, _RELATIONSHIPS = "xl/styles.xml", "xl/workbook.xml", "xl/_rels/workbook.xml.rels"
_BINARY_BOOK, _BINARY_RELATIONSHIPS = "xl/workbook.bin", "xl/_rels/workbook.bin.rels"
_ODS_CONTENT = "content.xml"
_CHUNK_BYTES = 1 << 22
_FILLED_CELL = re.compile(rb"""<(?:\w+:)?c\s[^>]*?\br=["']([A-Z]{1,7})(\d{1,10})["'][^>]*(?<!/)>(?!</)""")
_COLUMN_REFERENCE = re.compile(rb"""r=["']([A-Z]{1,7})\d""")
_ROW_REFERENCE = re.compile(rb"""r=["'][A-Z]+(\d{1,10})""")
_STYLED_CELL = re.compile(rb'<(?:\w+:)?c(?=[^>]*\sr="(\w+)")(?=[^>]*\ss="(\d+)")')
_ODS_TAG = re.compile(rb"<table:(table|table-row|table-cell|covered-table-cell)(?=[\s/>])([^>]*)")
_ODS_REPEATED = re.compile(rb'number-(?:rows|columns)-repeated="(\d+)"')

RawRows = Sequence[Sequence[object]]


def read_workbook(
    path: Path, budget: CellBudget, wanted: str | None = None, max_rows: int | None = None
) -> dict[str, RawRows]:
    """Return the cells of a workbook by sheet name.

    Hidden sheets are listed but not read, unless requested by name.

    Parameters
    ----------
    wanted : the only sheet to read; by default, all sheets are read.
    max_rows : maximum number of rows per sheet; by default, all rows are read.

    Raises
    ------
    DataFileError
        If the workbook cannot be read, is too large, or does not have the requested sheet.
    """
    from python_calamine import CalamineError, CalamineWorkbook, SheetVisibleEnum

    try:
        with (
            convert_read_errors(),
            path.open("rb") as stream,
            ZipFile(path) if _is_zip(path) else nullcontext() as zip_,
        ):
            archive = None if zip_ is None else _WorkbookArchive(zip_, budget)
            if archive is None:
                _check_xls(path)
            book = CalamineWorkbook.from_filelike(stream)
            if wanted is not None and wanted not in book.sheet_names:
                hint = lazy_format("known: {}", ", ".join(book.sheet_names))
                raise DataFileError("sheet", "the workbook has no such sheet", wanted, hint)
            sheets: dict[str, RawRows] = {}
            for metadata in book.sheets_metadata:
                if wanted is None and metadata.visible != SheetVisibleEnum.Visible:
                    sheets[f"{metadata.name} (hidden)"] = [["hidden"]]
                elif wanted in (None, metadata.name):
                    struck = set() if archive is None else archive.inspect_sheet(metadata.name)
                    sheet = book.get_sheet_by_name(metadata.name, load_merged_cells=False)
                    budget.add_sheet(sheet.height, sheet.width)
                    sheets[metadata.name] = _read_unstruck_cells(sheet, struck, max_rows)
            return sheets
    except CalamineError, BadZipFile, zlib.error, ET.ParseError, EOFError, RuntimeError:
        hint = "open it in Excel or WPS, and save it as .xlsx"
        raise DataFileError("file", "the data file cannot be read", "", hint) from None


def _is_zip(path: Path) -> bool:
    """Return whether a workbook is a zip file.

    `zipfile.is_zipfile` is not suitable, because it also accepts an .xls file with an embedded zipped theme.
    """
    with path.open("rb") as stream:
        return stream.read(2) == b"PK"


def _check_xls(path: Path) -> None:
    """Check that no sheet in an .xls file is too large to load.

    Every sheet is checked, because Calamine loads even unwanted sheets.
    """
    budget = CellBudget(MAX_WORKBOOK_CELLS)
    for rows, columns in measure_xls(path.read_bytes()):
        budget.add_sheet(rows, columns)


class _WorkbookArchive:
    """A zipped workbook whose parts are checked against the size limits before loading."""

    def __init__(self, archive: ZipFile, budget: CellBudget) -> None:
        self._zip, self._budget = archive, budget
        self._names = set(archive.namelist())
        check_unpacked_size(sum(part.file_size for part in archive.infolist()))
        if _ODS_CONTENT in self._names:
            self._measure_ods()
        self._parts = self._map_sheets_to_parts()
        self._struck_styles = self._read_struck_styles() if _STYLES in self._names else set()

    def inspect_sheet(self, name: str) -> set[str]:
        """Check the size of an Excel sheet and return the addresses of its crossed-out cells.

        The workbook is an .xlsx or .xlsb file, and an address has the form ``B2``.
        """
        part = self._parts.get(name)
        if part is None or part not in self._names:
            return set()
        if _BINARY_BOOK in self._names:
            self._budget.check_sheet(*measure_xlsb_sheet(self._zip.read(part)))
            return set()
        cells = 0
        for chunk in self._iter_chunks(part):  # counting is much quicker than the searches below
            cells += chunk.count(b"</c>") + chunk.count(b":c>")
            self._budget.check(cells)
        try:
            self._measure_xlsx(
                part, lambda chunk: (_COLUMN_REFERENCE.findall(chunk), _ROW_REFERENCE.findall(chunk))
            )
        except DataFileError:  # the fast search also finds empty cells that are only formatted
            self._measure_xlsx(part, lambda chunk: list(zip(*_FILLED_CELL.findall(chunk), strict=True)))
        chunks = self._iter_chunks(part) if self._struck_styles else ()
        styled = (cell for chunk in chunks for cell in _STYLED_CELL.findall(chunk))
        return {cell.decode() for cell, style in styled if int(style) in self._struck_styles}

    def _measure_xlsx(self, part: str, find_cells: Callable[[bytes], Sequence[Sequence[bytes]]]) -> None:
        """Check that the used range of an .xlsx sheet is not too large to load.

        ``find_cells`` returns the cells' columns and rows.
        """
        rows = set[int]()
        columns = set[int]()
        for chunk in self._iter_chunks(part):
            letters, digits = find_cells(chunk) or ((), ())
            if letters and digits:
                numbers = list(map(int, set(digits)))
                rows |= {min(numbers), max(numbers)}
                columns |= set(map(_to_column_number, set(letters)))
                self._budget.check_sheet(max(rows) - min(rows) + 1, max(columns) - min(columns) + 1)

    def _measure_ods(self) -> None:
        """Check that no sheet in an OpenDocument spreadsheet is too large to load.

        The format run-length encodes rows and cells.
        """
        budget = CellBudget(self._budget.limit)
        row = column = height = width = 0
        for chunk in self._iter_chunks(_ODS_CONTENT):
            for tag, attributes in _ODS_TAG.findall(chunk):
                times = int(repeated[1]) if (repeated := _ODS_REPEATED.search(attributes)) else 1
                if tag == b"table":
                    budget.add_sheet(height, width)
                    row = height = width = 0
                elif tag == b"table-row":
                    row, column = row + times, 0
                else:
                    column += times
                    if b"value-type" in attributes:
                        height, width = row, max(width, column)
            budget.check_sheet(height, width)

    def _iter_chunks(self, part: str) -> Iterator[bytes]:
        """Yield an XML file from a zipped workbook in chunks that never split a tag."""
        rest = b""
        with self._zip.open(part) as stream:
            while read := stream.read(_CHUNK_BYTES):
                text = rest + read
                last_tag = text.rfind(b"<", -len(read))
                chunk, rest = (text, b"") if last_tag < 0 else (text[:last_tag], text[last_tag:])
                yield chunk
        yield rest

    def _iter_elements(self, part: str) -> Iterator[tuple[str, str, dict[str, str]]]:
        """Yield the parent's name, the name and the attributes of each XML element, without namespaces."""
        parents = [ET.Element("")]
        with self._zip.open(part) as stream:
            # Expat loads no external entities and limits the expansion of internal ones.
            for event, element in ET.iterparse(stream, ("start", "end")):  # noqa: S314
                if event == "start":
                    attributes = {_strip_namespace(key): value for key, value in element.items()}
                    yield _strip_namespace(parents[-1].tag), _strip_namespace(element.tag), attributes
                    parents.append(element)
                else:
                    parents.pop()
                    del parents[-1][:]

    def _map_sheets_to_parts(self) -> dict[str, str]:
        if {_BINARY_BOOK, _BINARY_RELATIONSHIPS} <= self._names:
            files, sheets = _BINARY_RELATIONSHIPS, list(list_xlsb_sheets(self._zip.read(_BINARY_BOOK)))
        elif {_BOOK, _RELATIONSHIPS} <= self._names:
            entries = [attributes for _, name, attributes in self._iter_elements(_BOOK) if name == "sheet"]
            files = _RELATIONSHIPS
            sheets = [(attributes.get("id", ""), attributes.get("name", "")) for attributes in entries]
        else:
            return {}
        targets = {
            attributes.get("Id"): attributes.get("Target", "")
            for _, _, attributes in self._iter_elements(files)
        }
        parts = {name: targets.get(relationship, "") for relationship, name in sheets}
        return {name: part[1:] if part.startswith("/") else f"xl/{part}" for name, part in parts.items()}

    def _read_struck_styles(self) -> set[int]:
        if not any(b"strike" in chunk for chunk in self._iter_chunks(_STYLES)):
            return set()
        font = -1
        struck_fonts = set[str]()
        font_of_style = list[str | None]()
        for parent, name, attributes in self._iter_elements(_STYLES):
            if (parent, name) == ("fonts", "font"):
                font += 1
            elif name == "strike" and attributes.get("val") not in ("0", "false") and not font_of_style:
                struck_fonts.add(str(font))
            elif (parent, name) == ("cellXfs", "xf"):
                font_of_style.append(attributes.get("fontId"))
        return {style for style, font_id in enumerate(font_of_style) if font_id in struck_fonts}


def _strip_namespace(name: str) -> str:
    return name.rpartition("}")[2]


def _read_unstruck_cells(sheet: CalamineSheet, struck: set[str], max_rows: int | None) -> RawRows:
    """Return the cells of a sheet, with struck-through cells left empty."""
    rows = sheet.to_python(nrows=max_rows)
    top, left = sheet.start or (0, 0)
    for cell in struck:
        letters = cell.rstrip("0123456789")
        row, column = int(cell[len(letters) :]) - 1 - top, _to_column_number(letters.encode()) - 1 - left
        if 0 <= row < len(rows) and 0 <= column < len(rows[row]):
            rows[row][column] = ""
    return rows


def _to_column_number(letters: bytes) -> int:
    """Convert the letters of a column to its number: A is 1, and AA is 27."""
    return sum((letter - ord("A") + 1) * 26**power for power, letter in enumerate(reversed(letters)))
