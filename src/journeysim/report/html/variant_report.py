"""The report on a run with variants, as an HTML page or an Excel workbook, in the current language."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import islice
from typing import TYPE_CHECKING

from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.short.cells import AnswerRow
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.answer.wording.changes import label_changes
from journeysim.catalogue.metric_table import METRICS
from journeysim.language import _, get_language, join_sentences, translate_name
from journeysim.pages.templates import load_template
from journeysim.report.html.first_page import encode_curve
from journeysim.report.html.page_sections import fit_table_to_page, typeset_minus_signs
from journeysim.report.workbook_cells import convert_cell
from journeysim.scenario.changes.shared_changes import list_shared_changes

if TYPE_CHECKING:
    from xlsxwriter import Workbook

_MAX_CHANGE_LENGTH = 240


def render_variant_page(comparison: VariantComparison) -> str:
    """Render an HTML page that compares the results of several versions of the model.

    The page shows the conclusion, the table, and each variant's recommendation.
    """
    table = fit_table_to_page(comparison.format_table())
    rows, variants = iter(table.rows), []
    for name, run in comparison.runs.items():
        _heading, *options = islice(rows, len(run.options) + 1)
        answer = build_short_answer(run, "page")
        variants.append(
            {
                "name": translate_name(name),
                "rows": options,
                "description": _describe_variant(comparison, name),
                "answer": typeset_minus_signs(join_sentences(answer.verdict)),
                "asked": answer.tabulate_asked(),
                "curve": encode_curve(run),
            }
        )
    page = load_template("report/html/variants.html.j2").render(
        _=_,
        language=get_language(),
        title=translate_name(comparison.name),
        question=" ".join(translate_name(comparison.description).split()),
        answer=join_sentences(
            filter(None, (comparison.write_answer(), comparison._build_short_answer().side_effects))
        ),
        opening=comparison._write_opening() if comparison.scenario.settings.get("ask") else "",
        table=table,
        notes=comparison.write_notes(),
        variants=variants,
        basis=comparison.write_basis(),
    )
    return f"{page}\n"


def _describe_variant(comparison: VariantComparison, name: str) -> str:
    """Describe an alternative set of assumptions by listing the settings that it changes or removes."""
    changes = comparison.changes.get(name, {})
    models = {each: run.scenario.baseline_option for each, run in comparison.runs.items()}
    unchanged = [each for each in models if comparison.changes.get(each, {}).keys() <= {"description"}]
    # The value between two changes to one path is in no loaded model.
    today = models[unchanged[0]] if unchanged and "set_before" not in changes else None
    labels = label_changes(
        today,
        models[name],
        [*list_shared_changes(changes), *((path, None) for path in changes.get("remove", ()))],
    )
    parts = [
        label[:_MAX_CHANGE_LENGTH] + "…" if len(label) > _MAX_CHANGE_LENGTH else label for label in labels
    ]
    written = _("; ").join(parts) or _("The scenario without changes.")
    return " ".join(filter(None, (translate_name(changes.get("description") or ""), written)))


def fill_variant_workbook(book: Workbook, comparison: VariantComparison) -> None:
    """Add the comparison of model variants to an Excel workbook.

    One sheet has the answers as text, and another has the comparison as a filterable table.
    """
    bold = book.add_format({"bold": True, "valign": "top"})
    wrapped = book.add_format({"text_wrap": True})
    sheet = book.add_worksheet(_("Answer"))
    sheet.set_column(0, 0, 24, bold)
    sheet.set_column(1, 1, 110, wrapped)
    answers = {name: build_short_answer(run, "page") for name, run in comparison.runs.items()}
    lines = [(comparison.name, comparison.description), (_("Answer"), comparison._write_opening())]
    lines += [(name, join_sentences(answer.verdict)) for name, answer in answers.items()]
    lines += [(_("Notes"), note) for note in comparison.write_notes()]
    lines.append((_("Based on"), join_sentences(comparison.write_basis())))
    for number, line in enumerate(lines):
        sheet.write_row(number, 0, list(map(translate_name, line)))

    sheet = book.add_worksheet(_("Variants"))
    head = (
        _("variant"), _("option"), _("metric"), _("mean"), _("difference"), _("95% interval from"),
        _("95% interval to"), _("clear difference"), _("recommended"),
    )  # fmt: skip
    sheet.set_column(0, 2, 32)
    sheet.set_column(3, len(head) - 1, 17)
    sheet.write_row(0, 0, head, bold)
    shares, numbers = (book.add_format({"num_format": text}) for text in ("0.0%", "#,##0.0"))
    for number, (variant, option, metric, mean, *others, is_rising) in enumerate(
        comparison.table.drop("metric_name").iter_rows(), start=1
    ):
        sheet.write_row(
            number, 0, (*map(translate_name, (variant, option)), METRICS[metric].phrases[get_language()])
        )
        values = (_("rising") if is_rising else mean, *others)
        sheet.write_row(number, 3, values, shares if METRICS[metric].unit == "share" else numbers)
    sheet.autofilter(0, 0, comparison.table.height, len(head) - 1)
    sheet.freeze_panes(1, 0)
    if asked := [(name, row) for name, answer in answers.items() for row in answer.rows if row.is_asked]:
        _write_asked_sheet(book, asked)


def _write_asked_sheet(book: Workbook, asked: Sequence[tuple[str, AnswerRow]]) -> None:
    """Add a sheet with the rows that were asked for, under each variant."""
    sheet = book.add_worksheet(_("Asked"))
    sheet.set_column(0, 1, 48)
    head = (_("variant"), "", *map(translate_name, asked[0][1].cells))
    sheet.write_row(0, 0, head, book.add_format({"bold": True}))
    for number, (variant, row) in enumerate(asked, start=1):
        sheet.write_row(number, 0, (translate_name(variant), row.label))
        for column, (value, style) in enumerate(map(convert_cell, row.cells.values()), start=2):
            sheet.write(number, column, value, book.add_format({"num_format": style, "align": "right"}))
