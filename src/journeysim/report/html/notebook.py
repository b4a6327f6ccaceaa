"""Display of maps, scenarios, runs and figures in Jupyter notebooks.

The output is plain HTML, in which pictures are embedded. All text is escaped, no external resources are
loaded, and no colours are set, so it works with both light and dark notebook themes.
"""

from __future__ import annotations

import re
import sys
from base64 import b64encode
from collections.abc import Iterator, Sequence
from functools import singledispatch
from html import escape
from io import BytesIO
from itertools import groupby
from typing import Any

from matplotlib.figure import Figure
from PIL import Image

from journeysim.answer.earlier.comparison import EarlierComparison
from journeysim.answer.earlier.run import EarlierRun
from journeysim.answer.earlier.stored_answer import build_main_tables, describe_origin
from journeysim.answer.metric_columns import add_full_stop
from journeysim.answer.remarks import describe_sampling
from journeysim.answer.replay import describe_shared_rerun
from journeysim.answer.run_result import Run
from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.tables.by_name import list_table_names
from journeysim.answer.tables.details import (
    build_changes_tables,
    build_comparison_table,
    list_check_remarks,
    list_findings,
    list_remarks,
)
from journeysim.answer.tables.summaries import drop_repeated_notes
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.errors import JourneySimError
from journeysim.journey.calendar.days import format_span, is_by_day
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile
from journeysim.journey.schema.touchpoints import Touchpoint
from journeysim.language import _, join_sentences, translate_name, use_language
from journeysim.language.python_terms import name_arguments
from journeysim.report.drawing.paint import paint_drawing
from journeysim.report.drawing.slide import can_draw_slide, lay_out_slide
from journeysim.report.html.journey_picture import build_answer_slide
from journeysim.report.html.page_sections import tabulate_compared_options
from journeysim.report.style import OwnFigure, use_default_style
from journeysim.scenario.scenario import Scenario
from journeysim.utils.quantities import format_range, format_significant
from journeysim.utils.text_tables import DataTable, truncate
from journeysim.utils.units import WEEKDAYS, format_time

_MAX_ROWS = 30
_MAX_TEXT_LENGTH = 240
_PICTURE_COLOURS = 128
"""The size of the journey picture's palette, which keeps saved notebooks small."""

_LEFT_STYLE = "text-align:left;vertical-align:top"
_RIGHT_STYLE = "text-align:right;vertical-align:top"


def register_notebook_formatters() -> None:
    """Register IPython formatters for journeysim's objects, if running in a notebook.

    The formatters display journey maps, scenarios, runs and figures.

    Notebooks display figures automatically only after pyplot is imported, which journeysim never does. If the
    notebook already has a way to display the user's own figures, it keeps it.
    """
    # IPython is not a dependency, so use it only if it is already loaded.
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython is not None else None
    if shell is not None:
        formatters = shell.display_formatter.formatters
        formatters["image/png"].for_type(OwnFigure, _render_own_png)
        if not any(Figure in formatter for formatter in formatters.values()):
            formatters["image/png"].for_type(Figure, _render_png)
        for kind in (Journey, Run, Scenario, VariantComparison):
            formatters["text/html"].for_type(kind, notebook_html)


def _render_own_png(figure: OwnFigure) -> bytes:
    with use_default_style():
        return _render_png(figure)


def _render_png(figure: Figure) -> bytes:
    picture = BytesIO()
    # Sharp enough to read, small enough to store in the notebook.
    dpi = min(100, 1400 / figure.get_figwidth())
    figure.savefig(picture, format="png", dpi=dpi, pil_kwargs={"optimize": True})
    return picture.getvalue()


@singledispatch
def notebook_html(shown: Any) -> str:
    """Return the HTML that a notebook displays for a journey map, a scenario or a simulation run.

    Parameters
    ----------
    shown : a `Journey`, `Scenario` or `Run`.

    Raises
    ------
    TypeError
        If ``shown`` is of any other type.
    """
    raise TypeError(f"a Journey, Scenario or Run is required, found {type(shown).__name__}")


@notebook_html.register
def _render_run(run: Run) -> str:
    """Render the results of a simulation run as HTML for a notebook.

    The HTML shows the short answer, the journey picture, and folded below them what ``--details`` prints.
    """
    with use_language(run.scenario.spoken()):
        answer = build_short_answer(run, "page")
        table, hidden = answer.tabulate_shown()
        lines = "\n".join(answer.lines)
        more = _("Details, and all {n} options").format(n=len(answer.options)) if hidden else _("Details")
        return _render_block(
            _render_title(translate_name(run.scenario.name)),
            _render_paragraph(" ".join(translate_name(run.scenario.description).split())),
            _render_paragraph(join_sentences(answer.verdict)),
            _render_table("", table.head, table.rows, text_columns=2),
            *map(_render_paragraph, (*answer.notes, *table.notes)),
            f"<pre>{escape(lines)}</pre>" if lines else "",
            *(_render_paragraph(f"note: {note}") for note in run.notes),
            *_render_picture(run),
            f"<details><summary>{escape(more)}</summary>{''.join(_render_details(run))}</details>",
        )


@notebook_html.register
def _render_earlier_run(run: EarlierRun) -> str:
    """Render the answer that an earlier version stored."""
    with use_language(run.scenario.spoken()):
        return _render_block(
            _render_title(translate_name(run.scenario.name)),
            _render_paragraph(describe_origin(bool(run.recommendation["sentences"]))),
            *_render_stored_answer(run),
            _render_paragraph(describe_shared_rerun(run, run.folder)),
        )


@notebook_html.register
def _render_earlier_comparison(comparison: EarlierComparison) -> str:
    """Render the conclusion that an earlier version stored, and the answer of each variant."""
    with use_language(comparison.scenario.spoken()):
        origin, rerun = comparison.write_basis()
        parts = [
            _render_paragraph(origin),
            _render_paragraph(comparison.answer),
        ]
        for name, run in comparison.runs.items():
            parts += [_render_title(translate_name(name)), *_render_stored_answer(run)]
        title = _render_title(translate_name(comparison.name))
        return _render_block(title, *parts, _render_paragraph(rerun))


def _render_stored_answer(run: Run) -> list[str]:
    answer = build_short_answer(run)
    verdict = _render_paragraph(join_sentences(answer.verdict))
    if not answer.rows:
        return [verdict, *map(_render_data_table, build_main_tables(run))]
    table = answer.tabulate(answer.options)
    notes = map(_render_paragraph, (*answer.notes, *table.notes))
    return [verdict, _render_table("", table.head, table.rows, text_columns=2), *notes]


@notebook_html.register
def _render_variant_comparison(comparison: VariantComparison) -> str:
    """Render a comparison of model variants as HTML.

    The short answer precedes the table of all variants.
    """
    table = comparison.format_table()
    rows = [("", *row) if row[0].startswith(" ") else (row[0], "", *row[1:]) for row in table.rows]
    details = (
        _render_table(table.caption, ("variant", "option", *table.head[1:]), rows, text_columns=2),
        *map(_render_paragraph, (*table.notes, *comparison.write_notes(), *comparison.write_basis())),
    )
    if not comparison._has_short_answer:
        return _render_block(
            _render_title(comparison.name), _render_paragraph(comparison.write_answer()), *details
        )
    with use_language(comparison.scenario.spoken()):
        answer = comparison._build_short_answer()
        short, _hidden = answer.tabulate_shown()
        return _render_block(
            _render_title(translate_name(comparison.name)),
            _render_paragraph(join_sentences(answer.verdict)),
            _render_table("", short.head, short.rows, text_columns=2),
            *map(_render_paragraph, (*answer.notes, *short.notes)),
            f"<details><summary>{escape(_('Details'))}</summary>{''.join(details)}</details>",
        )


def _render_picture(run: Run) -> list[str]:
    """Render each page of the report's journey picture as an image, or nothing if the run has none."""
    try:
        content = build_answer_slide(run) if can_draw_slide(run) else None
    except JourneySimError:
        return []  # the answer is worth showing even if the run cannot be simulated again
    if content is None:
        return []
    pages = (_encode_small_png(paint_drawing(each)) for each in lay_out_slide(content).split_into_sheets())
    return [f'<img src="{page}" alt="{escape(content.summary)}" style="max-width:100%"/>' for page in pages]


def _encode_small_png(figure: Figure) -> str:
    """Return a figure as a data URI, with a reduced palette."""
    with use_default_style():
        picture = Image.open(BytesIO(_render_png(figure))).convert("RGB")
    file = BytesIO()
    # Without k-means, large pale areas would take the tint of a rare neighbour.
    reduced = picture.quantize(_PICTURE_COLOURS, Image.Quantize.MAXCOVERAGE, kmeans=1)
    reduced.save(file, "PNG", optimize=True)
    return f"data:image/png;base64,{b64encode(file.getvalue()).decode('ascii')}"


def _render_details(run: Run) -> list[str]:
    """Render all remarks on the answer, and the tables of differences and of changes."""
    lists = [*list_findings(run, "page"), *list_remarks(run, "page"), *list_check_remarks(run)]
    said = " ".join(line for _heading, lines in lists for line in lines)
    tables = drop_repeated_notes([build_comparison_table(run), *build_changes_tables(run)], said)
    sampling = [add_full_stop(describe_sampling(run)), *(() if run.stop is None else run.stop.lines())]
    names = _("More with run.table(NAME): {names}").format(names=", ".join(list_table_names([run])))
    return [
        *(_render_list(heading, lines) for heading, lines in lists),
        *map(_render_paragraph, sampling),
        *map(_render_data_table, tables),
        _render_paragraph(names),
    ]


def _render_list(heading: str, lines: Sequence[str]) -> str:
    items = "".join(f"<li>{escape(line)}</li>" for line in lines)
    return f"{_render_title(heading)}<ul>{items}</ul>"


def _render_data_table(table: DataTable) -> str:
    """Render a table and its notes as HTML."""
    return _render_table(table.caption, table.head, table.rows) + "".join(map(_render_paragraph, table.notes))


@notebook_html.register
def _render_scenario(scenario: Scenario) -> str:
    """Render a scenario as HTML: its description, each what-if option's changes, and any warnings."""
    options = tabulate_compared_options(scenario, [option.name for option in scenario.options])
    rows = [[truncate(cell.replace("\n", "; "), 160) for cell in row] for row in options.rows]
    return _render_block(
        _render_title(scenario.name),
        _render_paragraph(" ".join(scenario.description.split())),
        _render_table("Options", options.head, rows, text_columns=3),
        _render_paragraph(scenario.size),
        _render_warnings(scenario.warnings),
    )


@notebook_html.register
def _render_journey(journey: Journey) -> str:
    """Render a summary of a journey map as HTML.

    The summary has opening hours, touchpoints, staff, segments, needs and any warnings.
    """
    touchpoints = [
        (
            name,
            touchpoint.stage,
            touchpoint.queue or "",
            ", ".join(journey.groups_serving(journey.lines_of(touchpoint))),
            _format_service_time(journey, touchpoint),
        )
        for name, touchpoint in journey.touchpoints.items()
    ]
    staff = [
        (name, _format_staff_count(journey, name), ", ".join(group.serves))
        for name, group in journey.staff.items()
    ]
    segments = [
        name if segment.share is None else f"{name} {segment.share:.3g}"
        for name, segment in journey.segments.items()
    ]
    return _render_block(
        _render_title(journey.name),
        _render_paragraph(" ".join(journey.description.split())),
        _render_paragraph(f"Open {', '.join(_format_opening_hours(journey))}"),
        _render_table(
            "Touchpoints",
            ("touchpoint", "stage", "queue", "served by", "service, min"),
            touchpoints,
            text_columns=4,
        ),
        _render_table("Staff", ("group", "on duty", "serves"), staff, text_columns=3),
        _render_paragraph(f"Segments: {truncate(', '.join(segments), _MAX_TEXT_LENGTH)}"),
        _render_paragraph(f"Needs: {truncate(', '.join(journey.needs), _MAX_TEXT_LENGTH)}"),
        _render_warnings(journey.warnings),
    )


def _format_opening_hours(journey: Journey) -> Iterator[str]:
    """Yield the weekly opening hours as text, merging consecutive days with the same hours."""
    for hours, days in groupby(range(7), lambda day: journey.hours_on(journey.calendar.usual_week[day])):
        if hours is not None:
            names = [WEEKDAYS[day] for day in days]
            span = "\N{EN DASH}".join(dict.fromkeys([names[0], names[-1]]))
            yield f"{span} {', '.join(map(format_span, hours.spans))}".replace("-", "\N{EN DASH}")


def _format_service_time(journey: Journey, point: Touchpoint) -> str:
    """Format a touchpoint's mean service time in minutes.

    The text is a range if the time depends on the segment or need.
    """
    means = [
        point.estimate_service_min(segment, need) for segment in journey.segments for need in journey.needs
    ]
    return "\N{EN DASH}".join(dict.fromkeys(format_significant(end(means)) for end in (min, max)))


def _format_staff_count(journey: Journey, name: str) -> str:
    """Describe how many members of a staff group are on duty during the day."""
    group = journey.staff[name]
    if isinstance(group.count, RosterFile):
        return f"as in {group.count.file}"
    if group.count is None or group.shifts is not None or is_by_day(group.count):
        on_duty = journey.counts_on_duty(name) or (0,)
        return format_range(str(on_duty[0]), str(on_duty[-1]))
    steps = group.roster_steps()
    if len(steps) == 1 and not isinstance(group.count, dict):
        return str(steps[0][1])
    hours = journey.hours_on(journey.open_dates[0])
    assert hours is not None
    in_order = sorted(steps, key=lambda step: hours.minute(step[0]))
    return ", ".join(f"{count} from {format_time(minute)}" for minute, count in in_order)


def _render_block(*parts: str) -> str:
    """Wrap HTML fragments in a block of readable width."""
    return f'<div style="max-width:60em">{"".join(parts)}</div>'


def _render_title(text: str) -> str:
    return f"<p><strong>{escape(text)}</strong></p>"


def _render_paragraph(text: str) -> str:
    return f"<p>{escape(name_arguments(text))}</p>" if text else ""


def _render_warnings(problems: Sequence[object]) -> str:
    items = "".join(f"<li>warning: {escape(str(problem))}</li>" for problem in problems)
    return f"<ul>{items}</ul>" if items else ""


def _render_table(
    caption: str, head: Sequence[str], rows: Sequence[Sequence[str]], *, text_columns: int = 1
) -> str:
    """Render an HTML table with its first ``text_columns`` left-aligned, or nothing if it has no rows."""
    if not rows:
        return ""
    styles = [_LEFT_STYLE if column < text_columns else _RIGHT_STYLE for column in range(len(head))]
    headings = "".join(
        f'<th scope="col" style="{style}">{escape(_join_lines(text))}</th>'
        for text, style in zip(head, styles, strict=True)
    )
    body = "".join(f"<tr>{_render_cells(row, styles)}</tr>" for row in rows[:_MAX_ROWS])
    title = f'<caption style="{_LEFT_STYLE};caption-side:top">{escape(caption)}</caption>' if caption else ""
    more = _render_paragraph(f"and {len(rows) - _MAX_ROWS} more") if len(rows) > _MAX_ROWS else ""
    return f"<table>{title}<thead><tr>{headings}</tr></thead><tbody>{body}</tbody></table>{more}"


def _join_lines(heading: str) -> str:
    """Return a heading on one line, without a space where it was broken between Chinese characters."""
    return " ".join(re.sub(r"(?<=[\u3000-\uffef])\n(?=[\u3000-\uffef])", "", heading).split())


def _keep_on_one_line(style: str, text: str) -> str:
    """Return a cell's style, so that a number stays with its interval or unit. Headings can wrap."""
    can_break = bool(text.strip("0123456789.,%"))
    return f"{style};white-space:nowrap" if style == _RIGHT_STYLE and can_break else style


def _render_cells(row: Sequence[str], styles: Sequence[str]) -> str:
    cells = []
    for text, style in zip(row, styles, strict=True):
        indent = "&emsp;" if text.startswith(" ") and style == _LEFT_STYLE else ""
        content = escape(" ".join(text.split()))
        cells.append(f'style="{_keep_on_one_line(style, text)}">{indent}{content}')
    first, *others = cells
    return f'<th scope="row" {first}</th>' + "".join(f"<td {cell}</td>" for cell in others)
