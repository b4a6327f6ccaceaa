"""Reading of the tables in a web page or an XML workbook."""

from __future__ import annotations

import re
from html.parser import HTMLParser
from itertools import islice

from journeysim.tables.limits import CellBudget

_CELL_TAG = re.compile(r"(?i)<(?:\w+:)?(?:t[dh]|cell)\b")
_ROW_TAGS, _CELL_TAGS = ("tr", "row"), ("td", "th", "cell")


def parse_html_tables(text: str, budget: CellBudget) -> dict[str, list[list[str | None]]]:
    """Parse all tables of an HTML page into rows of equal length, keyed by table name or number.

    XML workbooks are read in the same way. Many systems export both formats with an Excel file extension.
    """
    budget.check(sum(1 for _ in islice(_CELL_TAG.finditer(text), budget.limit + 1)))
    reader = _HtmlTableParser()
    reader.feed(text)
    reader.close()
    tables: dict[str, list[list[str | None]]] = {}
    for name, rows in reader.tables.items():
        width = max(map(len, rows), default=0)
        budget.add_sheet(len(rows), width)
        texts = [[" ".join(cell.split()) or None for cell in row] for row in rows]
        tables[name] = [[*row, *[None] * (width - len(row))] for row in texts]
    return tables


class _HtmlTableParser(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.tables: dict[str, list[list[str]]] = {}
        self._rows: list[list[str]] = []
        self._name = ""
        self._in_cell = False

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        values = {name.rpartition(":")[2]: value or "" for name, value in attrs}
        tag = tag.rpartition(":")[2]
        if tag == "worksheet":
            self._name = values.get("name", "")
        elif tag == "table":
            self._rows = self.tables[self._name or f"table {len(self.tables) + 1}"] = []
        elif tag in _ROW_TAGS:
            self._rows.append([])
        elif tag in _CELL_TAGS and self._rows:
            row = self._rows[-1]
            # XML workbooks omit empty cells and give the index of the next filled cell.
            place = values.get("index", "")
            if re.fullmatch(r"[0-9]{1,4}", place):
                row += [""] * (int(place) - 1 - len(row))
            row.append("")
            self._in_cell = True
        elif tag == "br":
            self.handle_data(" ")

    def handle_endtag(self, tag: str) -> None:
        if tag.rpartition(":")[2] in (*_ROW_TAGS, *_CELL_TAGS):
            self._in_cell = False

    def handle_data(self, data: str) -> None:
        if self._in_cell:
            self._rows[-1][-1] += data
