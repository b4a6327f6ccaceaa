"""The terminal output of a run with variants."""

from __future__ import annotations

import sys
from pathlib import Path

from journeysim.answer.earlier.comparison import EarlierComparison
from journeysim.answer.short.layout import MAX_LINES, lay_out_answer
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.cli.texts.answer import (
    capitalise_lines,
    compute_label_indent,
    format_answer,
    format_stored_reasons,
    format_title,
)
from journeysim.cli.texts.tables import TableRequest, format_data_table
from journeysim.errors import format_command, format_report_hint
from journeysim.language import _, translate_name
from journeysim.language.illustration import mark_illustration
from journeysim.utils.text_tables import DataTable, format_labelled, wrap_text


def format_comparison(comparison: VariantComparison, width: int, request: TableRequest) -> str:
    """Format a comparison of simulation results under alternative sets of assumptions.

    The text consists of a conclusion and a table, followed by whatever is requested for each variant.
    """
    if isinstance(comparison, EarlierComparison):
        return _format_stored_comparison(comparison, width, request)
    if not (request.has_details or request.names) and comparison._has_short_answer:
        return _format_short_answer(comparison, width)
    folders = [run.folder for run in comparison.runs.values() if run.folder is not None]
    more = [] if request.has_details else [_("full results of each variant: add --details")]
    if comparison.folder is not None:
        more.append(format_report_hint(comparison.folder))
        more.append(_("a single variant: {command}").format(command=format_command("run", Path(folders[0]))))
    answer = _("Answer") if comparison.verdict == "no_choice" else _("Recommendation")
    notes = _("Notes")
    basis = _("Based on")
    commands = _("Next steps")
    indent = compute_label_indent(answer, notes, basis, commands)
    table = comparison.format_table()
    blocks = [
        format_title(comparison.name, comparison.description, width),
        format_labelled(answer, [mark_illustration(comparison._write_opening())], indent, width),
        [
            *DataTable("", table.head, table.rows).format_lines(width),
            *(line for note in table.notes for line in wrap_text(note, "", width)),
        ],
        [
            *format_labelled(notes, comparison.write_notes(), indent, width),
            *format_labelled(basis, comparison.write_basis(), indent, width),
            # Commands are not wrapped, so that users can copy them.
            *format_labelled(commands, capitalise_lines(more), indent, sys.maxsize),
        ],
    ]
    text = "\n\n".join("\n".join(block) for block in blocks)
    runs = list(comparison.runs.values())
    answers = [format_answer(run, width, in_full=True) for run in runs] if request.has_details else []
    return request.format_variants(runs, text, answers)


def _format_stored_comparison(comparison: EarlierComparison, width: int, request: TableRequest) -> str:
    *stored, rerun = comparison.lay_out(width)
    lines = [*format_title(comparison.name, comparison.description, width), "", *stored]
    if request.has_details or request.names:
        lines += [*format_data_table(comparison.format_table()), ""]
    reasons = [
        "\n".join([translate_name(name), *format_stored_reasons(run, width)]).rstrip()
        for name, run in comparison.runs.items()
    ]
    return request.format_variants(list(comparison.runs.values()), "\n".join([*lines, rerun]), reasons)


def _format_short_answer(comparison: VariantComparison, width: int) -> str:
    answer = comparison._build_short_answer()
    title = format_title(comparison.name, comparison.description, width)
    commands = [] if comparison.folder is None else capitalise_lines([format_report_hint(comparison.folder)])
    room = MAX_LINES - len(title) - 1 - len(commands)
    return "\n".join(
        [*title, "", *lay_out_answer(answer, _("add --table variants or --details"), width, room), *commands]
    )
