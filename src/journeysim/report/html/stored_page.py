"""The report on a run of an earlier version: its stored answer and tables, with no new simulation."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from journeysim.answer.earlier.stored_answer import describe_origin, list_stored_reasons
from journeysim.answer.replay import describe_shared_rerun
from journeysim.answer.run_result import Run
from journeysim.answer.short.answer import ShortAnswer, build_short_answer
from journeysim.answer.tables.by_name import RESULT_TABLES
from journeysim.answer.tables.summaries import drop_repeated_notes
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.language import _, get_language, join_sentences, translate_name
from journeysim.pages.templates import load_template
from journeysim.report.html.page_sections import fit_table_to_page
from journeysim.utils.text_tables import DataTable


@dataclass(frozen=True)
class _Part:
    """The stored content of a run, or of one of its variants."""

    variant: str
    answer: ShortAnswer
    reasons: Sequence[str]
    tables: Sequence[DataTable]


def render_stored_page(result: Run | VariantComparison, facts: Mapping[str, str], scenario: str) -> str:
    """Return the page in the current language. It ends with the run's ``facts`` and its ``scenario``."""
    if isinstance(result, VariantComparison):
        runs, name, description = result.runs, result.name, result.description
        verdict = list(filter(None, [result.answer]))
    else:
        runs, name, description = {"": result}, result.scenario.name, result.scenario.description
        verdict = result.recommendation["sentences"]
    rerun = describe_shared_rerun(next(iter(runs.values())), result.folder)
    page = load_template("report/html/stored.html.j2").render(
        _=_,
        join_sentences=join_sentences,
        language=get_language(),
        title=translate_name(name),
        question=" ".join(translate_name(description).split()),
        verdict=verdict,
        origin=join_sentences([describe_origin(bool(verdict)), rerun]),
        parts=[_build_part(variant, run) for variant, run in runs.items()],
        facts=facts,
        scenario=scenario,
    )
    return f"{page}\n"


def _build_part(variant: str, run: Run) -> _Part:
    tables = drop_repeated_notes(table for each in RESULT_TABLES.values() for table in each.format(run))
    return _Part(
        translate_name(variant),
        build_short_answer(run),
        list_stored_reasons(run),
        list(map(fit_table_to_page, tables)),
    )
