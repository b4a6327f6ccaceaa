"""The cells of the short answer as Excel stores them: a number, and a format that adds the printed words."""

from __future__ import annotations

import math
import re
from decimal import ROUND_HALF_UP, Decimal
from typing import NamedTuple

from journeysim.answer.short.cells import Cell

_FIRST_NUMBER = re.compile(r"(\D*)(\d[\d,]*(?:\.\d+)?)([万亿%]?)(.*)")
_POWERS_OF_TEN = {"万": 4, "亿": 8}
"""The units that are written out in digits, because Excel's formats can divide only by thousands."""


class StoredCell(NamedTuple):
    """The content of a worksheet's cell."""

    value: str | float | None
    number_format: str = "General"


def convert_cell(cell: Cell) -> StoredCell:
    """Return a cell that reads in Excel as it is printed.

    A percentage is a fraction. Under a label such as "saving", an amount is positive.
    """
    parts = _FIRST_NUMBER.fullmatch(cell.text)
    if parts is None and cell.value == 0:
        return StoredCell(0, f"#,##0;-#,##0;{_quote(cell.text)}")
    if parts is None or not math.isfinite(cell.value):
        return StoredCell(cell.text or None)
    before, digits, unit, after = parts.groups()
    printed = f"{Decimal(digits.replace(',', '')).scaleb(_POWERS_OF_TEN.get(unit, 0)):f}"
    size = abs(cell.value) if _rounds_to(abs(cell.value), Decimal(printed)) else float(printed)
    decimals = len(printed.partition(".")[2])
    number = f"#,##{0:.{decimals}f}"
    if unit == "%":
        size, number = size / 100, f"{number}%"
    number += _quote(after)
    if not before:
        return StoredCell(size, number)
    # A formula inherits the format of the cells that it uses, so numbers of either sign must look right.
    if cell.value < 0:
        return StoredCell(-size, f"{number};{_quote(before)}{number}")
    return StoredCell(size, f"{_quote(before)}{number};-{number}")


def _rounds_to(value: float, printed: Decimal) -> bool:
    """Return whether Excel, which keeps 15 digits and rounds halves up, shows a value as it is printed."""
    return Decimal(f"{value:.15g}").quantize(printed, ROUND_HALF_UP) == printed


def _quote(text: str) -> str:
    return text and f'"{text}"'
