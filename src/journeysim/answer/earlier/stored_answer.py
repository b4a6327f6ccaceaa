"""The answer that an earlier version stored, as the terminal, notebooks, reports and workbooks show it."""

from __future__ import annotations

from journeysim.answer.replay import describe_rerun
from journeysim.answer.run_result import Run
from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.short.layout import lay_out_in_full
from journeysim.answer.tables.by_name import RESULT_TABLES
from journeysim.language import _, join_sentences
from journeysim.utils.text_tables import DEFAULT_WIDTH, DataTable, wrap_text

MAIN_TABLES = ("summary", "differences")
"""The tables that stand in for the answer's own, if that was not stored."""
_MAX_COLUMNS = 5


def list_stored_reasons(run: Run) -> list[str]:
    """Return the stored reasons for the verdict, and the notes on the simulation."""
    return [*run.recommendation["reasons"], *run.recommendation["notes"]]


def describe_origin(has_answer: bool) -> str:
    """Return the sentence that stands above a stored answer, or in its place."""
    if has_answer:
        return _("An earlier version saved this run. This is the answer that it stored.")
    return _("An earlier version saved this run, and stored its tables but no answer.")


def build_main_tables(run: Run) -> list[DataTable]:
    """Return the `MAIN_TABLES` of a run."""
    return [table for name in MAIN_TABLES for table in RESULT_TABLES[name].format(run)]


def lay_out_stored_answer(run: Run, width: int = DEFAULT_WIDTH) -> list[str]:
    """Return the lines of a stored answer, between its origin and the command for a rerun."""
    origin = describe_origin(bool(run.recommendation["sentences"]))
    return [*wrap_text(origin, "", width), "", *lay_out_results(run, width), describe_rerun(run, run.folder)]


def lay_out_results(run: Run, width: int = DEFAULT_WIDTH) -> list[str]:
    """Return the lines of a stored verdict, its table and its notes."""
    answer = build_short_answer(run)
    if answer.rows:
        notes = [line for note in answer.notes for line in wrap_text(f"! {note}", "  ", width)]
        return lay_out_in_full(answer, width, ["", *notes])
    lines = (
        [*wrap_text(join_sentences(answer.verdict), "", width), *answer.lines, ""] if answer.verdict else []
    )
    for table in (part for whole in build_main_tables(run) for part in whole.split(_MAX_COLUMNS)):
        notes = [line for note in table.notes for line in wrap_text(note, "", width)]
        lines += [*table.format_lines(width), *notes, ""]
    return lines
