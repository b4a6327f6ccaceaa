"""The look and the parts of all figures: a sheet with a title, panels, lines, tiles, and names that fit.

Quiet, told apart without colour, and readable in any script for which a font is installed.
"""

from __future__ import annotations

import io
import unicodedata
import warnings
from bisect import bisect
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from itertools import pairwise
from math import ceil
from pathlib import Path
from typing import Any

import matplotlib as mpl
import numpy as np
import polars as pl
from matplotlib import font_manager
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.axis import Axis
from matplotlib.backends.backend_pdf import PdfPages
from matplotlib.colors import LinearSegmentedColormap
from matplotlib.figure import Figure
from matplotlib.gridspec import SubplotSpec
from matplotlib.lines import Line2D
from matplotlib.rcsetup import cycler
from matplotlib.ticker import Formatter

from journeysim.answer import Run
from journeysim.errors import InputError
from journeysim.files import make_folder, write_atomically
from journeysim.language import lazy_format
from journeysim.report.caller_axes import AxesLike, get_target_axes, parse_target_axes, use_target_axes
from journeysim.report.run_inputs import select_table
from journeysim.tables import to_polars
from journeysim.units import FloatArray

# Okabe & Ito (2008), Color universal design; each has a dash and a marker of its own, for print without
# colour.
COLOURS = ("#0072B2", "#D55E00", "#009E73", "#CC79A7", "#56B4E9", "#E69F00", "#000000")
DASHES = ("-", "--", "-.", ":", (0, (5, 1, 1, 1, 1, 1)), (0, (1, 1)), (0, (8, 2)))
MARKERS = ("o", "s", "^", "D", "v", "P", "X")
TEXT_COLOUR = "#222222"
_FONTS = (
    "DejaVu Sans",
    "Noto Sans CJK SC",
    "Noto Sans CJK JP",
    "WenQuanYi Zen Hei",
    "Microsoft YaHei",
    "PingFang SC",
    "Noto Sans Thai",
    "Leelawadee UI",
    "Noto Sans Devanagari",
    "Nirmala UI",
)
_FONT_FILES = ("NotoSansCJK", "wqy-zenhei", "NotoSansThai", "NotoSansDevanagari")
"""Beginnings of the file names under which package managers install them."""

_REPRODUCIBLE_METADATA: dict[str, dict[str, None]] = {
    "svg": {"Date": None},
    "png": {"Software": None},
    "pdf": {"CreationDate": None},
}
"""Kinds of pictures, each with the metadata that makes the same figure the same file."""


@contextmanager
def quiet_style() -> Iterator[None]:
    """Draw figures of your own in the common style: quiet, and safe for the colour-blind."""
    common = mpl.rc_context(
        {
            "font.family": list_font_families(),
            "font.size": 10,
            "axes.spines.top": False,
            "axes.spines.right": False,
            "axes.grid": True,
            "axes.grid.axis": "y",
            "grid.color": "#DDDDDD",
            "axes.axisbelow": True,
            "axes.prop_cycle": cycler(color=COLOURS),
            "legend.frameon": False,
            "svg.hashsalt": "journeysim",
            "svg.fonttype": "path",
            # A name may hold two dollar signs.
            "text.parse_math": False,
        }
    )
    with common, warnings.catch_warnings():
        # `describe_missing_fonts` says once what has no glyph, and what to install.
        warnings.filterwarnings("ignore", "Glyph")
        yield


def make_line_styles(count: int) -> list[dict[str, Any]]:
    """Colour and dash of each of ``count`` lines; different up to 49."""
    return [{"color": colour, "linestyle": dash} for colour, dash in _pair_with_colours(DASHES, count)]


def make_dot_styles(count: int) -> list[dict[str, Any]]:
    """Colour and marker of each of ``count`` sets of dots; different up to 49."""
    return [
        {"color": c, "marker": marker, "linestyle": "none"}
        for c, marker in _pair_with_colours(MARKERS, count)
    ]


def _pair_with_colours(others: Sequence[Any], count: int) -> Iterator[tuple[str, Any]]:
    """Pair colours with dashes or markers, differently in every round of the colours."""
    for number in range(count):
        turn, colour = divmod(number, len(COLOURS))
        yield COLOURS[colour], others[(colour + turn) % len(others)]


def list_font_families() -> list[str]:
    """Installed fonts that everything is drawn with, the first choice first."""
    _register_new_fonts(_FONT_FILES)
    return _filter_installed_fonts(_FONTS)


def _filter_installed_fonts(names: Sequence[str]) -> list[str]:
    known = {font.name for font in font_manager.fontManager.ttflist}
    return [name for name in names if name in known]


@cache
def _register_new_fonts(files: tuple[str, ...]) -> None:
    """Add fonts that were installed after matplotlib made its list, which it makes once and keeps."""
    known = {font.fname for font in font_manager.fontManager.ttflist}
    for file in sorted({*font_manager.findSystemFonts()} - known):
        if Path(file).name.startswith(files):
            font_manager.fontManager.addfont(file)


def describe_missing_fonts(text: str) -> str:
    """Say what to install so that a text can be read; empty where every letter has a font."""
    families = list_font_families()
    files = [
        font_manager.findfont(font_manager.FontProperties(family=[name]), fallback_to_default=False)
        for name in families
    ]
    missing = [
        letter
        for letter in dict.fromkeys(text)
        if unicodedata.category(letter)[0] not in "CZ"
        and not any(font_manager.get_font(file).get_char_index(ord(letter)) for file in files)
    ]
    if not missing:
        return ""
    letters = "".join(missing[:8])
    if any(unicodedata.east_asian_width(letter) in "WF" for letter in missing):
        return lazy_format(
            "no installed font has {}, so boxes are drawn instead: install Noto Sans CJK (Debian and "
            "Ubuntu have fonts-noto-cjk, others noto-sans-cjk)",
            letters,
        )
    script = unicodedata.name(missing[0], "").partition(" ")[0].title()
    if f"Noto Sans {script}" in _FONTS:
        return lazy_format(
            "no installed font has {}, so boxes are drawn instead: install Noto Sans {} (Debian and Ubuntu "
            "have fonts-noto-core)",
            letters,
            script,
        )
    return lazy_format(
        "none of the fonts used ({}) has {}, so boxes are drawn instead", ", ".join(families), letters
    )


def get_image_format(path: Path) -> str:
    """Kind of a picture by its name: svg, png or pdf.

    Raises
    ------
    InputError
        The name has another ending.
    """
    kind = path.suffix.lower().lstrip(".")
    if kind not in _REPRODUCIBLE_METADATA:
        hint = lazy_format("for example {}.svg", path.stem or "picture")
        problem = lazy_format(
            "a name that ends in {} is required", ", ".join(f".{ending}" for ending in _REPRODUCIBLE_METADATA)
        )
        raise InputError.at(str(path), problem, path.suffix, hint)
    return kind


def save_figure(figure: Figure, path: Path, *further_pages: Figure) -> None:
    """Write a figure, whole or not at all; only a PDF can have further pages.

    Raises
    ------
    InputError
        The name has another ending than `get_image_format` knows.
    StoppedEarly
        It cannot be written.
    """
    kind = get_image_format(path)
    buffer = io.BytesIO()
    # Fonts and the form of text in SVG are chosen on saving, not on drawing.
    with quiet_style():
        if further_pages:
            with PdfPages(buffer, metadata=_REPRODUCIBLE_METADATA[kind]) as pages:
                for page in (figure, *further_pages):
                    pages.savefig(page)
        else:
            figure.savefig(buffer, format=kind, dpi=150, metadata=_REPRODUCIBLE_METADATA[kind])
    make_folder(path.parent)
    write_atomically(path, buffer.getvalue())


WIDTH_IN = 7.2
"""Width of a figure, inches: a column of the report."""

_COLUMNS_PER_INCH = 12.5
"""Columns of small text (9 points) that fit an inch."""

_HEAT_MAP_COLOURS = LinearSegmentedColormap.from_list(
    "journeysim", ("#FFFFFF", "#9CC7E2", COLOURS[0], "#00304D")
)
"""From nothing to much; printed in grey it darkens all the same."""


@contextmanager
def open_figure(title: str, height_in: float, ax: AxesLike | None = None) -> Iterator[Figure]:
    """Begin a figure with a title in the common style, and lay it out when all is drawn.

    With ``ax``, it is the caller's figure: panels and legends go on these axes, and the layout is left alone.
    """
    small_text = mpl.rc_context(
        {
            "axes.labelsize": 9,
            "axes.titlelocation": "left",
            "axes.titlesize": 9,
            "legend.fontsize": 9,
        }
    )
    if ax is not None:
        target = parse_target_axes(ax)
        with quiet_style(), small_text, use_target_axes(target):
            yield target.figure
            target.apply_title_and_fonts(wrap_label(title, 60), list_font_families())
        return
    with quiet_style(), small_text:
        lines = wrap_label(title, int(WIDTH_IN * 10), lines=3)
        figure = Figure(figsize=(WIDTH_IN, height_in + 0.2 * lines.count("\n")), layout="constrained")
        figure.suptitle(lines, x=0.01, ha="left", fontweight="bold", fontsize=11)
        yield figure
        # Ticks take the style in force when they are first drawn.
        figure.draw_without_rendering()


def create_panels(
    figure: Figure, count: int, max_columns: int = 1, *, share_y: bool = True, share_x: bool = True
) -> list[Axes]:
    """Return ``count`` panels in rows of at most ``max_columns``."""
    columns = min(count, max_columns)
    if (target := get_target_axes()) is not None:
        is_divided = len(target.axes) < count
        given = target.allocate_panels(count, lambda place: list_cells(place, count, columns))
        for axes in given[1:]:
            if share_x and not axes.get_shared_x_axes().joined(axes, given[0]):
                axes.sharex(given[0])
            if share_y and not axes.get_shared_y_axes().joined(axes, given[0]):
                axes.sharey(given[0])
        for number, axes in enumerate(given):
            axes.tick_params(labelsize=9)
            if share_y and is_divided and number % columns:
                axes.tick_params(labelleft=False)
        return given
    grid = figure.subplots(
        ceil(count / columns), columns, squeeze=False, sharey=share_y, sharex=share_x
    ).ravel()
    for unused in grid[count:]:
        unused.remove()
    for axes in grid[:count]:
        # Set on the axes, as the number of ticks depends on it whenever the figure is drawn.
        axes.tick_params(labelsize=9)
    if share_x:
        # A panel above an empty place is the lowest of its column.
        for above in grid[max(0, count - columns) : count]:
            above.tick_params(labelbottom=True)
    return list(grid[:count])


def list_cells(place: SubplotSpec, count: int, columns: int) -> list[SubplotSpec]:
    """Divide a place into ``count`` cells, row by row."""
    grid = place.subgridspec(ceil(count / columns), columns)
    return [grid[number] for number in range(count)]


def create_option_panels(
    figure: Figure, options: Sequence[str], columns: int, *, share: bool = True
) -> list[Axes]:
    """Return a panel for each option, ``columns`` side by side, with its name above; one alone needs none."""
    grid = create_panels(figure, len(options), columns, share_y=share, share_x=share)
    if len(options) > 1:
        for axes, option in zip(grid, options, strict=True):
            axes.set_title(wrap_label(option, int(WIDTH_IN * 12 / columns) - 5, lines=3))
    return grid


def label_rows(axes: Axes, names: Sequence[str]) -> None:
    """Name the rows of a panel, the first on top, with grid lines that rise from the numbers below."""
    axes.set(yticks=range(len(names)), yticklabels=names, ylim=(len(names) - 0.5, -0.5))
    axes.tick_params(axis="y", length=0)
    axes.grid(visible=False, axis="y")
    axes.grid(visible=True, axis="x")
    set_number_formatter(axes.xaxis)


def draw_lines_with_bands(axes: Axes, curves: Mapping[str, Sequence[FloatArray]]) -> None:
    """Draw each option's line with its band, from places, means and both ends of the intervals."""
    opacity = max(0.06, 0.2 - 0.03 * len(curves))
    for (option, (at, mean, low, high)), style in zip(
        curves.items(), make_line_styles(len(curves)), strict=True
    ):
        # A single place makes no line.
        axes.plot(at, mean, label=option, linewidth=1.8, marker="o" if at.size == 1 else "", **style)
        axes.fill_between(at, low, high, color=style["color"], alpha=opacity, linewidth=0)
    set_number_formatter(axes.yaxis)


def compute_dodge_offsets(count: int, room: float) -> list[float]:
    """Places side by side around 0, for the marks of ``count`` options that share ``room``."""
    return [room / count * (number - (count - 1) / 2) for number in range(count)]


def add_option_legend(
    figure: Figure, options: Sequence[str], styles: Sequence[dict[str, Any]], **shared: Any
) -> None:
    """Put a legend of the options below a figure; one option alone needs none."""
    if len(options) > 1:
        add_legend_below(figure, [Line2D([], [], **shared, **style) for style in styles], options)


def add_legend_below(figure: Figure, handles: Sequence[Artist], names: Sequence[str]) -> None:
    """Put a legend below a figure, which grows to hold it."""
    labels = [wrap_label(name, 36, lines=3) for name in names]
    if (target := get_target_axes()) is not None:
        target.add_legend(handles, labels)
        return
    widest = max(measure_display_width(line) for label in labels for line in label.split("\n"))
    width_in, height_in = figure.get_size_inches()
    per_row = max(1, min(len(labels), int(width_in * _COLUMNS_PER_INCH // (widest + 7))))
    rows = ceil(len(labels) / per_row)
    # A legend is filled column by column.
    columns = [labels[first : first + rows] for first in range(0, len(labels), rows)]
    lines = max(sum(label.count("\n") + 1 for label in column) for column in columns)
    figure.set_size_inches(width_in, height_in + 0.1 + 0.19 * lines)
    figure.legend(
        handles, labels, loc="outside lower left", ncols=per_row, handlelength=3.2, columnspacing=1.4
    )


def draw_heat_map(
    axes: Axes,
    values: FloatArray,
    rows: Sequence[str],
    columns: Sequence[str],
    *,
    vmax: float,
    number_format: str,
) -> None:
    """Draw a heat map with a number on every tile, so that the shade need not be read.

    Parameters
    ----------
    values : shape (rows, columns); NaN leaves a tile empty.
    vmax : value of the darkest shade; 0 is white.
    number_format : format of the number on a tile.
    """
    axes.imshow(values, cmap=_HEAT_MAP_COLOURS, vmin=0.0, vmax=vmax, aspect="auto")
    for (row, column), value in np.ndenumerate(values):
        if np.isfinite(value):
            colour = "white" if value > 0.55 * vmax else TEXT_COLOUR
            axes.text(
                column, row, number_format.format(value), ha="center", va="center", fontsize=8, color=colour
            )
    axes.set(xticks=range(len(columns)), xticklabels=columns, yticks=range(len(rows)), yticklabels=rows)
    axes.set_xticks(np.arange(len(columns) - 1) + 0.5, minor=True)
    axes.set_yticks(np.arange(len(rows) - 1) + 0.5, minor=True)
    axes.grid(visible=False)
    axes.grid(visible=True, which="minor", axis="both", color="white", linewidth=1.5)
    axes.tick_params(which="both", length=0)
    for spine in axes.spines.values():
        spine.set_visible(False)


def require_table(source: Run | pl.DataFrame, table_name: str, columns: Sequence[str]) -> pl.DataFrame:
    """Return a table of pandas or polars, or a run's table ``table_name``; a ValueError names missing columns."""
    table = select_table(source, table_name)
    missing = [name for name in columns if name not in table.columns]
    if missing:
        raise ValueError(
            f"{table_name}: columns {', '.join(columns)} are required, {', '.join(missing)} not found"
        )
    return to_polars(table)


def check_single_branch(steps: pl.DataFrame) -> None:
    """Refuse steps of several branches, whose queues and staff have the same names, with a ValueError."""
    if "branch" in steps.columns and steps["branch"].n_unique() > 1:
        names = ", ".join(str(name) for name in steps["branch"].unique(maintain_order=True))
        raise ValueError(f"steps: those of one branch are required, found {names}; hint: filter by branch")


def list_unique_names(table: pl.DataFrame, column: str = "option") -> list[str]:
    """Names of the options, or those in another column, in order of appearance."""
    return [str(name) for name in table[column].unique(maintain_order=True)]


def select_estimates(
    summary: Run | pl.DataFrame,
    scope: str,
    metrics: Sequence[str],
    *,
    monthly: bool = False,
    missing_reason: str,
) -> pl.DataFrame:
    """Rows of a summary that have a mean: of a scope and some metrics, of months or of whole replications.

    Raises
    ------
    ValueError
        if there are none; ``missing_reason`` says what such a run lacks.
    """
    summary = require_table(
        summary, "summary", ("option", "scope", "name", "metric", "month", "mean", "low", "high")
    )
    estimates = summary.filter(
        (pl.col("scope") == scope)
        & pl.col("metric").is_in(list(metrics))
        & ((pl.col("month") > 0) if monthly else (pl.col("month") == 0))
        & pl.col("mean").is_not_null()
    )
    if estimates.is_empty():
        raise ValueError(f"summary: {', '.join(metrics)} of {scope} required, none found: {missing_reason}")
    return estimates


def get_interval_bounds(estimates: pl.DataFrame) -> tuple[FloatArray, FloatArray]:
    """Both ends of the intervals; the mean where there is none."""
    low, high = (
        estimates.select(pl.coalesce(pl.col(end).fill_nan(None), "mean")).to_series().to_numpy()
        for end in ("low", "high")
    )
    return low, high


class _NumberFormatter(Formatter):
    """Numbers along an axis as in the tables: 12,000 and −0.50, all with the same decimals."""

    def __call__(self, value: float, pos: int | None = None) -> str:  # noqa: ARG002
        return format_axis_number(value, _count_decimals(value))

    def format_ticks(self, values: Sequence[float]) -> list[str]:
        decimals = max(map(_count_decimals, values), default=0)
        return [format_axis_number(value, decimals) for value in values]


def set_number_formatter(*axes: Axis) -> None:
    """Write the numbers along axes as in the tables."""
    for axis in axes:
        axis.set_major_formatter(_NumberFormatter())


def format_axis_number(value: float, decimals: int = 0) -> str:
    """Write a number with thousands set apart and a minus sign as wide as a plus."""
    text = f"{abs(value):,.{decimals}f}"
    return f"−{text}" if value < 0 and float(text.replace(",", "")) else text


def _count_decimals(value: float) -> int:
    """Number of decimals, at most six."""
    return len(f"{value:.6f}".rstrip("0").partition(".")[2])


def wrap_label(text: str, width: int, lines: int = 2) -> str:
    """Text in at most ``lines`` lines of at most ``width`` columns."""
    return "\n".join(wrap_lines(text, width, lines))


_ELLIPSIS = "…"
_FORBIDDEN_AT_LINE_START = "、。，．：；？！）」』】》〉”’…,.;:?!)]}%"
_FORBIDDEN_AT_LINE_END = "（「『【《〈“‘([{"
_BREAK_AFTER_CHARACTERS = "/=_-"
"""After which a word may break."""
_INVISIBLE_CATEGORIES = ("Cc", "Cf", "Co", "Cs")
"""Unicode categories that are not drawn: controls, formats, private use, surrogates."""


def measure_display_width(text: str) -> int:
    """Width of a text, where a Latin letter takes one column."""
    return sum(
        0 if unicodedata.combining(letter) else 2 if unicodedata.east_asian_width(letter) in "WF" else 1
        for letter in text
    )


def wrap_lines(
    text: str, width: float, max_lines: int = 20, measure: Callable[[str], float] = measure_display_width
) -> tuple[str, ...]:
    """Break a text into lines of at most ``width``; past ``max_lines`` lines it ends in an ellipsis."""
    lines = _break_lines(text, width, measure)
    if len(lines) > 1 and len(lines[-1]) == 1:
        # A Chinese word would be torn: with narrower lines more of it stands in the last one.
        evener = _break_lines(text, width - measure(lines[-1]), measure)
        lines = evener if len(evener) == len(lines) else lines
    if len(lines) > max_lines:
        lines = [*lines[: max_lines - 1], _truncate_with_ellipsis(lines[max_lines - 1], width, measure)]
    return tuple(lines)


def _break_lines(text: str, width: float, measure: Callable[[str], float]) -> list[str]:
    lines = [""]
    for piece in _split_at_break_points(strip_invisible(text)):
        if lines[-1].strip() and measure((lines[-1] + piece).rstrip()) > width:
            lines.append("")
        lines[-1] = (lines[-1] + piece).lstrip()
        while measure(lines[-1].rstrip()) > width and len(lines[-1]) > 1:
            length = _count_fitting_characters(lines[-1], width, measure)
            lines[-1:] = lines[-1][:length], lines[-1][length:]
    return [line.rstrip() for line in lines if line.strip()]


def strip_invisible(text: str) -> str:
    """Text on one line, without characters that have no shape."""
    spaced = (" " if char.isspace() else char for char in text)
    return " ".join(
        "".join(char for char in spaced if unicodedata.category(char) not in _INVISIBLE_CATEGORIES).split()
    )


def _count_fitting_characters(text: str, width: float, measure: Callable[[str], float]) -> int:
    """Number of characters from the start that fit, at least one."""
    fitting = bisect(range(1, len(text) + 1), width, key=lambda letters: measure(text[:letters]))
    # What combines with a letter stays with it.
    while 1 < fitting < len(text) and unicodedata.combining(text[fitting]):
        fitting -= 1
    return max(fitting, 1)


def _truncate_with_ellipsis(line: str, width: float, measure: Callable[[str], float]) -> str:
    while line and measure(line + _ELLIPSIS) > width:
        line = line[:-1]
    return line.rstrip() + _ELLIPSIS


def _split_at_break_points(text: str) -> list[str]:
    """The parts of a text between which a line may break, spaces at their ends."""
    breaks = [at for at in range(1, len(text)) if _can_break_between(text[at - 1], text[at])]
    return [text[begin:end] for begin, end in pairwise([0, *breaks, len(text)])]


def _can_break_between(before: str, after: str) -> bool:
    if before.isspace() or (before in _BREAK_AFTER_CHARACTERS and after not in _BREAK_AFTER_CHARACTERS):
        return True
    wide = {"W", "F"} & {unicodedata.east_asian_width(before), unicodedata.east_asian_width(after)}
    return (
        bool(wide)
        and after not in _FORBIDDEN_AT_LINE_START
        and before not in _FORBIDDEN_AT_LINE_END
        and not after.isspace()
    )
