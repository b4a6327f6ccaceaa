"""Shared building blocks of all figures: titles, panels, legends, heat maps and text wrapping.

The style is minimal, works in greyscale, and supports any script for which a font is installed.
"""

from __future__ import annotations

import base64
import io
import re
import unicodedata
from bisect import bisect
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from itertools import pairwise
from math import ceil
from pathlib import Path
from typing import Any

import matplotlib as mpl
import numpy as np
import polars as pl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.axis import Axis
from matplotlib.colors import LinearSegmentedColormap
from matplotlib.figure import Figure
from matplotlib.gridspec import SubplotSpec
from matplotlib.lines import Line2D
from matplotlib.text import Text
from matplotlib.ticker import Formatter

from journeysim.answer.run_result import Run
from journeysim.errors import InputError
from journeysim.language import _, lazy_format, translate_name
from journeysim.language.illustration import describe_guesses
from journeysim.report.caller_axes import AxesLike, Cell, get_target_axes, parse_target_axes, use_target_axes
from journeysim.report.fonts import list_font_families
from journeysim.report.run_inputs import describe_drawn_weeks, select_table
from journeysim.report.style import COLOURS, OwnFigure, quiet_style, use_own_style
from journeysim.tables.rows import to_polars
from journeysim.utils.files import make_folder, write_atomically
from journeysim.utils.overwriting import check_output
from journeysim.utils.quantities import format_axis_number
from journeysim.utils.text_tables import measure_display_width
from journeysim.utils.tones import BASELINE_COLOUR, OPTION_COLOUR, SEVERAL_OPTION_COLOURS
from journeysim.utils.units import FloatArray

# Each colour has its own dash pattern and marker for greyscale printing.
DASHES = ("-", "--", "-.", ":", (0, (5, 1, 1, 1, 1, 1)), (0, (1, 1)), (0, (8, 2)), (0, (3, 3)))
MARKERS = ("o", "s", "^", "D", "v", "P", "X", "*")
TEXT_COLOUR = "#222222"

_REPRODUCIBLE_METADATA: dict[str, dict[str, None]] = {
    "svg": {"Date": None},
    "png": {"Software": None},
    "pdf": {"CreationDate": None},
}
"""The supported image formats, each with the metadata overrides that make its files reproducible."""


def encode_svg(figure: Figure, font_type: str = "path") -> str:
    """Convert a figure to an SVG data URI, leaving out the date so that output is reproducible."""
    buffer = io.BytesIO()
    with use_own_style(), mpl.rc_context({"svg.fonttype": font_type}):
        figure.savefig(buffer, format="svg", metadata={"Date": None, "Creator": None})
    return f"data:image/svg+xml;base64,{base64.b64encode(buffer.getvalue()).decode('ascii')}"


def make_line_styles(count: int) -> list[dict[str, Any]]:
    """Return a colour and dash pattern for each of ``count`` lines; the first 49 are all distinct."""
    return [{"color": colour, "linestyle": dash} for colour, dash in _pair_with_colours(DASHES, count)]


def make_dot_styles(count: int) -> list[dict[str, Any]]:
    """Return a colour and marker for each of ``count`` series; the first 49 are all distinct."""
    return [
        {"color": c, "marker": marker, "linestyle": "none"}
        for c, marker in _pair_with_colours(MARKERS, count)
    ]


def _pair_with_colours(others: Sequence[Any], count: int) -> Iterator[tuple[str, Any]]:
    """Yield ``count`` pairs of a colour and a dash pattern or marker, to tell plotted series apart.

    The first series is the baseline, and no other has its colour. The pairing shifts each time the colours
    repeat.
    """
    if count:
        yield BASELINE_COLOUR if count > 1 else TEXT_COLOUR, others[0]
    colours = SEVERAL_OPTION_COLOURS if count > 2 else (OPTION_COLOUR,)
    for number in range(count - 1):
        turn, colour = divmod(number, len(colours))
        yield colours[colour], others[(1 + colour + turn) % len(others)]


def get_image_format(path: Path) -> str:
    """Return the image format (svg, png or pdf) that a file's extension indicates.

    Raises
    ------
    InputError
        If the file has any other extension.
    """
    kind = path.suffix.lower().lstrip(".")
    if kind not in _REPRODUCIBLE_METADATA:
        hint = lazy_format("for example {}.svg", path.stem or "picture")
        problem = lazy_format(
            "the file name must end in one of {}",
            ", ".join(f".{ending}" for ending in _REPRODUCIBLE_METADATA),
        )
        raise InputError.at(str(path), problem, path.suffix, hint)
    return kind


def save_figure(figure: Figure, path: Path, *further_pages: Figure) -> None:
    """Save a figure to a file atomically, with any ``further_pages`` appended (PDF only).

    Raises
    ------
    InputError
        If `get_image_format` does not recognise the file's extension.
    StoppedEarly
        If the file cannot be written.
    """
    kind = get_image_format(path)
    check_output(path)
    image = encode_figure(figure, kind, *further_pages)
    make_folder(path.parent)
    write_atomically(path, image)


def encode_figure(figure: Figure, kind: str, *further_pages: Figure) -> bytes:
    """Return a figure as the content of an svg, png or pdf file, of which only the last has further pages."""
    buffer = io.BytesIO()
    # Matplotlib chooses fonts and the SVG text format when saving, not when drawing.
    with use_own_style():
        if further_pages:
            from matplotlib.backends.backend_pdf import PdfPages  # slow import

            with PdfPages(buffer, metadata=_REPRODUCIBLE_METADATA[kind]) as pages:
                for page in (figure, *further_pages):
                    pages.savefig(page)
        else:
            figure.savefig(buffer, format=kind, dpi=150, metadata=_REPRODUCIBLE_METADATA[kind])
    return buffer.getvalue()


WIDTH_IN = 7.2
"""Width of a figure in inches, which matches the report's text column."""

_COLUMNS_PER_INCH = 12.5
"""Characters of 9 pt text per inch."""
_TITLE_COLUMNS_PER_INCH = 10
_MAX_TITLE_LINES = 8
"""Enough for a finding about an option with a long name, whose reservation comes last."""
_NOTE_COLUMNS_PER_INCH = 15.9
_NOTE_COLOUR = "#555555"

_HEAT_MAP_COLOURS = LinearSegmentedColormap.from_list(
    "journeysim", ("#FFFFFF", "#9CC7E2", COLOURS[0], "#00304D")
)
"""Sequential colour map from white to dark blue, which also darkens steadily in greyscale."""


@contextmanager
def open_figure(title: str, height_in: float, ax: AxesLike | None = None) -> Iterator[Figure]:
    """Yield a titled figure in the standard style, and finish its layout on exit.

    If ``ax`` is given, the caller's figure is yielded instead. Panels and legends then use the given axes,
    and the layout is not changed.
    """
    if weeks := describe_drawn_weeks():
        title = _("{name} ({detail})").format(name=title, detail=weeks)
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
        columns = int(np.clip(target.measure_width_in() * _COLUMNS_PER_INCH, 36, 90))
        with quiet_style(), small_text, use_target_axes(target):
            yield target.figure
            if isinstance(target, Cell):
                target.title, target.height_in = title, height_in
                return
            lines = f"{wrap_label(title, columns, _MAX_TITLE_LINES)}\n{describe_guesses()}".rstrip()
            target.apply_title_and_fonts(lines, list_font_families(lines + _collect_text(*target.axes)))
        return
    with use_own_style(), small_text:
        columns = int(WIDTH_IN * _TITLE_COLUMNS_PER_INCH)
        lines = f"{wrap_label(title, columns, _MAX_TITLE_LINES)}\n{describe_guesses()}".rstrip()
        figure = OwnFigure(figsize=(WIDTH_IN, height_in + 0.2 * lines.count("\n")), layout="constrained")
        figure.suptitle(lines, x=0.01, ha="left", fontweight="bold", fontsize=11)
        yield figure
        if (families := list_font_families(_collect_text(figure))) != mpl.rcParams["font.family"]:
            for text in figure.findobj(Text):  # a font has been found since they were written
                text.set_fontfamily(families)
        # Ticks use the style that is active when they are first drawn.
        figure.draw_without_rendering()


def name_subject(title: str, name: str | None) -> str:
    """Add the name of an option or place, if there is one, to a title."""
    return _("{subject}: {text}").format(subject=title, text=translate_name(name)) if name else title


def _collect_text(*artists: Artist) -> str:
    return "".join(text.get_text() for artist in artists for text in artist.findobj(Text))


def create_panels(
    figure: Figure, count: int, max_columns: int = 1, *, share_y: bool = True, share_x: bool = True
) -> list[Axes]:
    """Create ``count`` subplots in a grid with at most ``max_columns`` columns."""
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
        # Set the size on the axes, because it determines the number of ticks on every redraw.
        axes.tick_params(labelsize=9)
    if share_x:
        # Show tick labels on the lowest panel of each column, even if the last row is incomplete.
        for above in grid[max(0, count - columns) : count]:
            above.tick_params(labelbottom=True)
    return list(grid[:count])


def list_cells(place: SubplotSpec, count: int, columns: int) -> list[SubplotSpec]:
    """Divide a subplot's area into a grid of ``count`` cells, returned in row order."""
    grid = place.subgridspec(ceil(count / columns), columns)
    return [grid[number] for number in range(count)]


def create_option_panels(
    figure: Figure, options: Sequence[str], columns: int, *, share: bool = True
) -> list[Axes]:
    """Create one subplot per what-if option, titled with the option's name if there are several."""
    grid = create_panels(figure, len(options), columns, share_y=share, share_x=share)
    if len(options) > 1:
        for axes, option in zip(grid, options, strict=True):
            axes.set_title(wrap_label(option, int(WIDTH_IN * 12 / columns) - 5, lines=3))
    return grid


def label_rows(axes: Axes, names: Sequence[str]) -> None:
    """Label the rows of a horizontal chart from the top down, and use vertical grid lines."""
    axes.set(yticks=range(len(names)), yticklabels=names, ylim=(len(names) - 0.5, -0.5))
    axes.tick_params(axis="y", length=0)
    axes.grid(visible=False, axis="y")
    axes.grid(visible=True, axis="x")
    set_number_formatter(axes.xaxis)


def draw_lines_with_bands(
    axes: Axes, curves: Mapping[str, Sequence[FloatArray]], styles: Sequence[dict[str, Any]] = ()
) -> None:
    """Draw each curve as a line with a confidence band, from its x values, means and bounds."""
    opacity = max(0.06, 0.2 - 0.03 * sum(bool((low < high).any()) for *_line, low, high in curves.values()))
    for (option, (at, mean, low, high)), style in zip(
        curves.items(), styles or make_line_styles(len(curves)), strict=True
    ):
        # A single point needs a marker, and its band an edge, to be visible.
        axes.plot(at, mean, label=option, linewidth=1.8, marker="o" if at.size == 1 else "", **style)
        axes.fill_between(at, low, high, color=style["color"], alpha=opacity, linewidth=5 * (at.size == 1))
    set_number_formatter(axes.yaxis)


def compute_dodge_offsets(count: int, room: float) -> list[float]:
    """Return evenly spaced offsets, centred on 0, that place plot markers side by side.

    The ``count`` markers fit in ``room``.
    """
    return [room / count * (number - (count - 1) / 2) for number in range(count)]


def add_option_legend(
    figure: Figure, options: Sequence[str], styles: Sequence[dict[str, Any]], note: str = "", **shared: Any
) -> None:
    """Add a legend of the what-if options below a figure, or just its ``note`` if there is only one."""
    if len(options) > 1:
        add_legend_below(figure, [Line2D([], [], **shared, **style) for style in styles], options, note)
    else:
        add_note(figure, note)


def add_note(figure: Figure, note: str) -> None:
    """Add small print below the last of the caller's axes, or below a figure that has no legend."""
    if not note:
        return
    if (target := get_target_axes()) is None:
        figure.supxlabel(_wrap_note(note), x=0.01, ha="left", fontsize=8, color=_NOTE_COLOUR)
        return
    if isinstance(target, Cell):
        target.note = note
        return
    last = target.axes[-1]
    columns = max(24, int(last.bbox.width / figure.dpi * _NOTE_COLUMNS_PER_INCH))
    last.annotate(
        wrap_label(note, columns, lines=8),
        (0, 0),
        (0, -4),
        xycoords=(last.transAxes, last.xaxis.label),
        textcoords="offset points",
        va="top",
        fontsize=8,
        color=_NOTE_COLOUR,
    )


def _wrap_note(note: str) -> str:
    return wrap_label(note, int(WIDTH_IN * _NOTE_COLUMNS_PER_INCH), lines=4)


def add_legend_below(figure: Figure, handles: Sequence[Artist], names: Sequence[str], note: str = "") -> None:
    """Add a legend and its ``note`` below a figure, increasing the figure's height to make room for it."""
    labels = [wrap_label(name, 36, lines=3) for name in names]
    if isinstance(target := get_target_axes(), Cell):
        target.handles, target.names, target.note = handles, names, note
        return
    if target is not None:
        target.add_legend(handles, labels)
        add_note(figure, note)
        return
    widest = max(measure_display_width(line) for label in labels for line in label.split("\n"))
    width_in, height_in = figure.get_size_inches()
    per_row = max(1, min(len(labels), int(width_in * _COLUMNS_PER_INCH // (widest + 7))))
    rows = ceil(len(labels) / per_row)
    # Matplotlib fills a legend column by column.
    columns = [labels[first : first + rows] for first in range(0, len(labels), rows)]
    lines = max(sum(label.count("\n") + 1 for label in column) for column in columns)
    note = _wrap_note(note)
    figure.set_size_inches(width_in, height_in + 0.1 + 0.19 * (lines + len(note.splitlines())))
    legend = figure.legend(
        handles, labels, loc="outside lower left", ncols=per_row, handlelength=3.2, columnspacing=1.4
    )
    legend.set(title=note, alignment="left")
    legend.get_title().set(fontsize=8, color=_NOTE_COLOUR)


def draw_heat_map(
    axes: Axes,
    values: FloatArray,
    rows: Sequence[str],
    columns: Sequence[str],
    *,
    vmax: float,
    number_format: str,
) -> None:
    """Draw a heat map with the value printed in each cell.

    Parameters
    ----------
    values : shape (rows, columns). Cells with NaN are left blank.
    vmax : the value with the darkest shade. 0 is white.
    number_format : format string for the value in each cell.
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
    """Return the input data as a polars table, after checking that the required columns exist.

    ``source`` is a run, a pandas table or a polars table. For a run, the table named ``table_name`` is used.
    Missing columns raise a ValueError.
    """
    table = select_table(source, table_name)
    missing = [name for name in columns if name not in table.columns]
    if missing:
        raise ValueError(
            f"{table_name}: columns {', '.join(columns)} are required, {', '.join(missing)} not found"
        )
    return to_polars(table)


def check_single_branch(steps: pl.DataFrame) -> None:
    """Raise ValueError if a table of journey steps covers more than one branch.

    The queue and staff names of several branches would clash.
    """
    if "branch" in steps.columns and steps["branch"].n_unique() > 1:
        names = ", ".join(str(name) for name in steps["branch"].unique(maintain_order=True))
        raise ValueError(f"steps: a single branch is required, found {names}; hint: filter by branch")


def list_unique_names(table: pl.DataFrame, column: str = "option") -> list[str]:
    """Return the distinct values of a column (by default the option names) in order of appearance."""
    return [str(name) for name in table[column].unique(maintain_order=True)]


def select_estimates(
    summary: Run | pl.DataFrame,
    scope: str,
    metrics: Sequence[str],
    *,
    monthly: bool = False,
    missing_reason: str,
) -> pl.DataFrame:
    """Select the rows for the given metrics from a table of summary statistics.

    ``scope`` selects one type of breakdown, such as by segment. The rows are either monthly or overall. Rows
    without a mean are dropped.

    Raises
    ------
    ValueError
        If no rows match. The message includes ``missing_reason``.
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
        raise ValueError(f"summary: no rows for {', '.join(metrics)} in the scope {scope}: {missing_reason}")
    return estimates


def pair_intervals(source: Run | pl.DataFrame, estimates: pl.DataFrame) -> pl.DataFrame:
    """Give each option's mean the interval of its difference from the baseline, and the baseline none.

    All options have the same customers, so the intervals of their means overlap even where they clearly
    differ. A table lacks the differences, and keeps its intervals, as does a run without options.
    """
    if not _has_pairs(source):
        return estimates
    keys = ["option", "scope", "name", "metric", "month"]
    margins = require_table(source, "differences", keys).select(
        *keys, pl.col("low", "high") - pl.col("difference")
    )
    paired = estimates.drop("low", "high").join(margins, on=keys, how="left", maintain_order="left")
    return paired.with_columns(pl.col("low", "high") + pl.col("mean"))


def describe_bars(source: Run | pl.DataFrame, estimates: pl.DataFrame) -> str:
    """Explain the error bars of estimates from `pair_intervals`, if they have any."""
    if not np.less(*get_interval_bounds(estimates)).any():
        return ""
    if isinstance(source, Run) and _has_pairs(source):
        note = _("Bars show 95% intervals of the difference from “{baseline}”.")
        return note.format(baseline=translate_name(source.scenario.baseline))
    return _("Bars show 95% intervals.")


def _has_pairs(source: Run | pl.DataFrame) -> bool:
    return isinstance(source, Run) and len(source) > 1


def get_interval_bounds(estimates: pl.DataFrame) -> tuple[FloatArray, FloatArray]:
    """Return the lower and upper confidence bounds, using the mean where there is no interval."""
    low, high = (
        estimates.select(pl.coalesce(pl.col(end).fill_nan(None), "mean")).to_series().to_numpy()
        for end in ("low", "high")
    )
    return low, high


class _NumberFormatter(Formatter):
    """A tick formatter with thousands separators and the same number of decimals on all ticks."""

    def __call__(self, value: float, pos: int | None = None) -> str:  # noqa: ARG002
        return format_axis_number(value, _count_decimals(value))

    def format_ticks(self, values: Sequence[float]) -> list[str]:
        return format_axis_numbers(values)


def format_axis_numbers(values: Sequence[float]) -> list[str]:
    """Format the numbers of one axis with the same number of decimals."""
    decimals = max(map(_count_decimals, values), default=0)
    return [format_axis_number(value, decimals) for value in values]


def set_number_formatter(*axes: Axis) -> None:
    """Format the tick labels of the given axes in the same way as numbers in the tables."""
    for axis in axes:
        axis.set_major_formatter(_NumberFormatter())


def _count_decimals(value: float) -> int:
    """Return the number of decimals needed to show a value, up to 6."""
    return len(f"{value:.6f}".rstrip("0").partition(".")[2])


def wrap_label(text: str, width: int, lines: int = 2) -> str:
    """Wrap a chart label to a maximum width and number of lines.

    A name is first replaced by its display label. ``width`` is in columns.
    """
    return "\n".join(wrap_lines(translate_name(text), width, lines))


_ELLIPSIS = "…"
_FORBIDDEN_AT_LINE_START = '、。，．：；？！）」』】》〉”’…,.;:?!)]}%"'
_FORBIDDEN_AT_LINE_END = '（「『【《〈“‘([{"'
_BREAK_AFTER_CHARACTERS = "/=_-"
"""Characters after which a line can break within a word."""
_NUMBER_WITH_UNIT = re.compile(r"\d ?(s|min|h|days?|秒|分钟?|小时?|天)\W*$")
_INVISIBLE_CATEGORIES = ("Cc", "Cf", "Co", "Cs")
"""Unicode categories that have no glyph: control, format, private use and surrogate."""


def wrap_lines(
    text: str, width: float, max_lines: int = 20, measure: Callable[[str], float] = measure_display_width
) -> tuple[str, ...]:
    """Wrap text to lines of at most ``width``, truncating it with an ellipsis after ``max_lines``."""
    lines = _break_lines(text, width, measure)
    if len(lines) > 1 and len(lines[-1].rstrip(_FORBIDDEN_AT_LINE_START)) <= 1:
        # A single character on the last line would split a Chinese word, so try narrower lines.
        narrower = width - measure(lines[-1])
        evener = _break_lines(text, narrower, measure)
        keeps_words = all(measure(piece.strip()) <= narrower for piece in split_at_break_points(text))
        if keeps_words and len(evener) == len(lines):
            lines = evener
    if len(lines) > max_lines:
        lines = [*lines[: max_lines - 1], _truncate_with_ellipsis(lines[max_lines - 1], width, measure)]
    return tuple(lines)


def _break_lines(text: str, width: float, measure: Callable[[str], float]) -> list[str]:
    lines, pieces = [""], split_at_break_points(strip_invisible(text))
    if (whole := "".join(pieces).strip()) and measure(whole) <= width:
        return [whole]  # which saves measuring it word by word
    for piece in _attach_units(pieces, width, measure):
        if lines[-1].strip() and measure((lines[-1] + piece).rstrip()) > width:
            lines.append("")
        lines[-1] = (lines[-1] + piece).lstrip()
        while measure(lines[-1].rstrip()) > width and len(lines[-1]) > 1:
            length = _count_fitting_characters(lines[-1], width, measure)
            lines[-1:] = lines[-1][:length], lines[-1][length:]
    return [line.rstrip() for line in lines if line.strip()]


def _attach_units(pieces: list[str], width: float, measure: Callable[[str], float]) -> list[str]:
    """Join each unit of time to its number, if they fit on a line together."""
    joined = pieces[:1]
    for piece in pieces[1:]:
        pair = joined[-1] + piece
        if _NUMBER_WITH_UNIT.search(pair) and measure(pair.rstrip()) <= width:
            joined[-1] = pair
        else:
            joined.append(piece)
    return joined


def strip_invisible(text: str) -> str:
    """Remove invisible characters from text and collapse all whitespace to single spaces."""
    spaced = (" " if char.isspace() else char for char in text)
    return " ".join(
        "".join(char for char in spaced if unicodedata.category(char) not in _INVISIBLE_CATEGORIES).split()
    )


def _count_fitting_characters(text: str, width: float, measure: Callable[[str], float]) -> int:
    """Return how many leading characters of a text fit in ``width``, but at least 1."""
    fitting = bisect(range(1, len(text) + 1), width, key=lambda letters: measure(text[:letters]))
    # Keep combining marks with their base character.
    while 1 < fitting < len(text) and unicodedata.combining(text[fitting]):
        fitting -= 1
    return max(fitting, 1)


def _truncate_with_ellipsis(line: str, width: float, measure: Callable[[str], float]) -> str:
    while line and measure(line + _ELLIPSIS) > width:
        line = line[:-1]
    return line.rstrip() + _ELLIPSIS


def split_at_break_points(text: str) -> list[str]:
    """Split text wherever a line break is allowed, keeping spaces at the end of each part."""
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
