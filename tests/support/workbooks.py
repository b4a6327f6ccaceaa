"""The cells of a workbook as a spreadsheet program shows them."""

import html
import re
import zipfile
from decimal import ROUND_HALF_UP, Decimal

from python_calamine import CalamineWorkbook
from xlsxwriter.utility import xl_cell_to_rowcol

_BUILT_IN_FORMATS = {"0": "General", "3": "#,##0", "4": "#,##0.00"}


def apply_format(value, code):
    """Show a number in a format that has sections for positive numbers, negative numbers and zero."""
    if code == "General":
        return f"{value:g}"
    sections = dict(zip((1, -1, 0), code.split(";"), strict=False))
    section = sections.get((value > 0) - (value < 0), "-" * (value < 0) + sections[1])

    def show(match):
        size = Decimal(f"{abs(value):.15g}") * (100 if match[2] else 1)
        return f"{size.quantize(Decimal(match[1]), ROUND_HALF_UP):,}{match[2]}"

    return re.sub(r"#,##([0.]+)(%?)", show, section).replace('"', "")


def read_as_shown(path):
    """Return the rows of the first sheet as texts."""
    with zipfile.ZipFile(path) as book:
        styles, sheet = (book.read(f"xl/{name}.xml").decode() for name in ("styles", "worksheets/sheet1"))
    codes = _BUILT_IN_FORMATS | dict(re.findall(r'numFmtId="(\d+)" formatCode="(.*?)"', styles))
    ids = re.findall(r'numFmtId="(\d+)"', styles.partition("<cellXfs")[2])
    rows = CalamineWorkbook.from_path(str(path)).get_sheet_by_index(0, load_merged_cells=False).to_python()
    for place, style in re.findall(r'<c r="(\w+)" s="(\d+)"><v>', sheet):
        row, column = xl_cell_to_rowcol(place)
        rows[row][column] = apply_format(rows[row][column], html.unescape(codes[ids[int(style)]]))
    return rows
