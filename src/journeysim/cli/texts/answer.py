"""The terminal output of `journeysim run`: the recommendation, the main table and the caveats.

The answer has at most `MAX_LINES` lines, apart from any YAML to copy, so that it fits on one screen.
`printed_tables` adds the tables of ``--details`` and ``--table``.
"""

from __future__ import annotations

import shutil
import statistics
import sys
from collections.abc import Sequence

from rich.cells import cell_len

from journeysim.answer import (
    HeadlineTable,
    Recommendation,
    Run,
    add_full_stop,
    build_headline_table,
    choose_answer_heading,
    collect_answer_notes,
    describe_adverse_effects,
    describe_basis,
    describe_bottlenecks,
    recommend_option,
    summarise_basis,
    warn_few_replications,
)
from journeysim.errors import format_command, format_report_hint
from journeysim.language import (
    _,
    capitalise,
    contains_message,
    join_sentences,
    translate_name,
    translate_plural,
)
from journeysim.running import EARLIER_VERSION_NOTE
from journeysim.text_tables import (
    COLUMN_GAP,
    DEFAULT_WIDTH,
    DataTable,
    format_labelled,
    wrap_text,
)

MAX_LINES = 36
_MIN_WIDTH, _MAX_WIDTH = 60, 120
_MIN_ROWS = 3


def get_terminal_width() -> int:
    """Return the terminal's width in columns, or `DEFAULT_WIDTH` if the output is redirected."""
    if not sys.stdout.isatty():
        return DEFAULT_WIDTH
    return min(max(shutil.get_terminal_size((DEFAULT_WIDTH, 24)).columns, _MIN_WIDTH), _MAX_WIDTH)


def format_answer(run: Run, width: int = DEFAULT_WIDTH, *, in_full: bool = False) -> str:
    """Format a simulation's recommendation and key results for the terminal.

    Unless ``in_full`` is true, the text has at most `MAX_LINES` lines.

    Parameters
    ----------
    run : a finished run.
    width : the available width in columns.
    in_full : whether to list every option, assumption and caveat, as ``--details`` does.
    """
    advice, headline = recommend_option(run), build_headline_table(run)
    parts = [
        (_("Notes"), collect_answer_notes(run)),
        (_("Bottlenecks"), _format_sentences(describe_bottlenecks(run))),
        (_("Worse off"), _format_sentences(_describe_worse_off(run, advice))),
        (_("Based on"), _format_sentences(_describe_basis(run, advice, headline, in_full=in_full))),
    ]
    indent = compute_label_indent(
        choose_answer_heading(run), *(label for label, _lines in parts), _("Next steps")
    )
    above = [*format_title(run.scenario.name, run.scenario.description, width), ""]
    if any(contains_message(note, EARLIER_VERSION_NOTE) for note in run.notes):
        restart_note = _("This run was started by an earlier version, so everything was simulated again.")
        above += [*wrap_text(restart_note, "", width), ""]
    above += _format_recommendation(choose_answer_heading(run), advice, indent, width)
    below = [line for label, sentences in parts for line in format_labelled(label, sentences, indent, width)]
    # Commands are not wrapped, so that users can copy them.
    commands = capitalise_lines(_list_next_commands(run, advice)[in_full:])
    below += format_labelled(_("Next steps"), commands, indent, sys.maxsize)
    max_lines = sys.maxsize if in_full else MAX_LINES + len(advice.lines) - len(above) - len(below) - 1
    table = _format_headline_table(headline, max_lines, width)
    return "\n".join([*above, *table, "", *below])


def format_preliminary_answer(run: Run, width: int, max_lines: int) -> str:
    """Format a provisional recommendation based on the replications finished so far.

    The text has about ``max_lines`` lines.
    """
    advice, headline = recommend_option(run), build_headline_table(run)
    first = _("Preliminary answer after {n} of {asked} simulations. It may still change.").format(
        n=run.scenario.replications, asked=run.asked
    )
    label = choose_answer_heading(run)
    lines = [
        *wrap_text(first, "", width),
        "",
        *_format_recommendation(label, advice, compute_label_indent(label), width),
    ]
    return "\n".join([*lines, *_format_headline_table(headline, max_lines - len(lines), width)])


def format_title(name: str, description: str, width: int) -> list[str]:
    """Return the lines that show a scenario's title and description.

    Display labels replace the original texts, and the description is wrapped.
    """
    return [translate_name(name), *wrap_text(" ".join(translate_name(description).split()), "", width)]


def compute_label_indent(*labels: str) -> int:
    """Return the indentation that aligns text to the right of the widest label."""
    return max(map(cell_len, labels)) + COLUMN_GAP


def capitalise_lines(lines: Sequence[str]) -> list[str]:
    """Return the lines with their first letters in upper case."""
    return list(map(capitalise, lines))


def _format_sentences(lines: Sequence[str]) -> list[str]:
    """Capitalise each line and end it with a full stop.

    Lines with a ``--set`` argument get no full stop, because users would copy it into their command.
    """
    return capitalise_lines([line if "--set " in line else add_full_stop(line) for line in lines])


def _format_recommendation(label: str, advice: Recommendation, indent: int, width: int) -> list[str]:
    """Format the recommendation for the terminal, followed by any suggested YAML.

    The YAML is neither wrapped nor indented, so that it can be copied.
    """
    lines = [*format_labelled(label, [join_sentences(advice.sentences)], indent, width), ""]
    return [*lines, *advice.lines, ""] if advice.lines else lines


def _describe_worse_off(run: Run, advice: Recommendation) -> Sequence[str]:
    lines = describe_adverse_effects(run, advice.option)
    return lines if lines or advice.option is None else [_("nobody, to any noticeable extent")]


def _describe_basis(
    run: Run, advice: Recommendation, headline: HeadlineTable, *, in_full: bool
) -> Sequence[str]:
    runs, *others = describe_basis(run, advice.option) if in_full else summarise_basis(run)
    return _("; ").join((runs, *headline.legend)), *others


def _list_next_commands(run: Run, advice: Recommendation) -> list[str]:
    """Return the suggested commands for exploring the run further."""
    commands = [_("more results and all assumptions: add --details")]
    if run.folder is None:
        return commands
    commands.append(format_report_hint(run.folder))
    if advice.subject is not None and run.scenario.baseline_option.market is not None:
        command = format_command("sensitivity", run.folder)
        commands.append(_("sensitivity to the assumptions: {command}").format(command=command))
    return commands


def _format_headline_table(headline: HeadlineTable, max_lines: int, width: int) -> list[str]:
    """Format the main results table, omitting what-if options until the table fits.

    The last options that are not required are dropped first.
    """
    rows = dict(zip(headline.options, headline.rows, strict=True))
    lines = format_split_table(headline.head, [*rows.values()], width)
    # Giving every name a line of its own is shorter than continuing the table.
    compact = DataTable("", headline.head, headline.rows).format_lines(width)
    if len(compact) <= max_lines < len(lines) and max(map(cell_len, compact)) <= width:
        return compact
    while len(lines) > max_lines and len(rows) > _MIN_ROWS:
        del rows[next(name for name in reversed(rows) if name not in headline.required)]
        omitted = len(headline.rows) - len(rows)
        more = translate_plural("and {n} more option", "and {n} more options", omitted).format(n=omitted)
        lines = [*format_split_table(headline.head, [*rows.values()], width), more]
    return lines


def format_split_table(head: Sequence[str], rows: Sequence[Sequence[str]], width: int) -> list[str]:
    """Return the lines of a table, continuing any columns that do not fit in a further block below."""
    filled = [row for row in rows if any(row[1:])]
    widths = [
        max(map(cell_len, (*heading.split("\n"), *(row[index] for row in filled)))) + COLUMN_GAP
        for index, heading in enumerate(head)
    ]
    # A few long names can go on lines of their own, but their heading cannot.
    median_name_width = statistics.median_low([cell_len(row[0]) for row in filled] or [0])
    name_width = max(min(median_name_width, _MAX_NAME_WIDTH), *map(cell_len, head[0].split("\n")))
    if sum(widths[1:]) + name_width <= width:
        return DataTable("", head, rows).format_lines(width)
    blocks, free_width = list[list[int]](), 0
    for index in range(1, len(head)):
        if widths[index] > free_width:
            blocks.append([0])
            free_width = width - min(widths[0], _MAX_NAME_WIDTH)
        blocks[-1].append(index)
        free_width -= widths[index]
    tables = (
        DataTable("", [head[at] for at in block], [[row[at] for at in block] for row in rows])
        for block in blocks
    )
    return [line for table in tables for line in ("", *table.format_lines(width))][1:]


_MAX_NAME_WIDTH = 24
"""The maximum width reserved for row names, so that long names do not displace numeric columns."""


def format_small_sample_warning(replications: int, recorded_days: int = 0) -> list[str]:
    """Return a line-wrapped warning if there are too few replications for reliable results.

    The text comes from `warn_few_replications`.
    """
    warning = warn_few_replications(replications, recorded_days)
    return wrap_text(f"{warning}{_('.')}", "") if warning else []
