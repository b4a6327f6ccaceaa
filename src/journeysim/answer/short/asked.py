"""What the user's questions change in an answer: its opening, its first rows and its notes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from journeysim.answer.decision.target_choice import rank_standings
from journeysim.answer.estimates.asked_rows import find_rows
from journeysim.answer.estimates.comparison import (
    NPV,
    OutputMedium,
)
from journeysim.answer.estimates.rows import Row
from journeysim.answer.short.asked_figures import (
    MAX_PARTS,
    describe_break_even,
    describe_money,
    describe_rows,
    order_parts,
)
from journeysim.answer.short.asked_targets import draft_target_verdicts, sharpen_row
from journeysim.answer.short.cells import (
    AnswerRow,
    format_place,
    format_row,
)
from journeysim.answer.short.clauses import (
    finish_sentence,
    is_short,
)
from journeysim.answer.short.notes import MAX_NOTES, write_note
from journeysim.answer.short.ranking import Ranking
from journeysim.answer.short.verdict import write_choice
from journeysim.answer.wording.figures import format_need, quote_name
from journeysim.answer.wording.phrases import HEADLINES, join_all
from journeysim.language import _, get_language, join_sentences
from journeysim.metric_table import FIGURES
from journeysim.scenario.questions import OF_WHOLE_OPTIONS, PARTS, Question

_MAX_FIGURES = 10


class Opening(NamedTuple):
    """The parts of an answer that a question changes."""

    verdict: tuple[str, ...]
    rows: tuple[AnswerRow, ...]
    notes: tuple[str, ...]


def answer_questions(
    ranking: Ranking, questions: Sequence[Question], usual: Opening, reader: OutputMedium
) -> Opening:
    """Put the figures first. The usual verdict follows, or becomes a note, unless a target replaces it."""
    sentences, absences, leading = [], [], list[AnswerRow]()
    standings = rank_standings(ranking.card) if any(each.direction for each in questions) else []
    for question in questions:
        if question.figures[0] in OF_WHOLE_OPTIONS:
            text = _describe_whole(ranking, question, usual.rows, reader)
        else:
            rows = order_parts(ranking, find_rows(ranking.card, question))
            text = describe_rows(ranking, rows)
            worst = [
                sharpen_row(each)
                for best in standings[:1]
                for each in best.attempts
                if each.question == question
            ]
            shown = [*{row.key: row for row in (*worst, *rows, *worst)}.values()][
                : MAX_PARTS // len(questions)
            ]
            leading += _format_rows(ranking, shown)
        if not text:
            absences.append(_explain_absence(ranking, question))
        elif not (standings and question.direction):
            sentences.append(text)
    if not (sentences or standings):
        return usual._replace(notes=(*absences, *usual.notes)[:MAX_NOTES])

    if standings:
        drafts = [[*filter(None, each)] for each in draft_target_verdicts(ranking, standings)]
        first, *rest = next(filter(_fits, drafts), drafts[-1])
        sentences = [first, *sentences, *rest]
    elif ranking.options and (ranking.card.proposals or ranking.months):
        choice = write_choice(ranking)
        repeats = any({NPV, "break_even_month"} & {*each.figures} for each in questions)
        if (repeats or not _fits([*sentences[:1], choice])) and ranking.decision.verdict in HEADLINES:
            names = {
                "option": quote_name(ranking.subject),
                "baseline": quote_name(ranking.card.baseline.name),
            }
            choice = finish_sentence(_(HEADLINES[ranking.decision.verdict]).format(**names))
        sentences.append(choice)
    count = 2 if _fits(sentences[:2]) else 1
    notes = dict.fromkeys(
        (*absences, *sentences[count:], *(each for each in usual.notes if each not in sentences))
    )
    labels = {row.label: row for row in leading}
    others = (row for row in usual.rows if row.label not in labels)
    return Opening((*sentences[:count],), (*labels.values(), *others), (*notes,)[:MAX_NOTES])


def _fits(sentences: Sequence[str]) -> bool:
    count = sum(1 + len(re.findall(r"\. [A-Z]|。.", each)) for each in sentences)
    return count <= 2 and is_short(sentences, _MAX_FIGURES)


def _format_rows(ranking: Ranking, rows: Sequence[Row]) -> Iterator[AnswerRow]:
    """Yield the rows of a question, with times in their order. A step that needs share names its need."""
    places = [format_place(row.key) for row in rows]
    for row in sorted(rows, key=lambda row: (row.key.month, row.key.name * (row.key.scope == "half_hour"))):
        formatted = replace(format_row(ranking, row), is_asked=True)
        if places.count(format_place(row.key)) > 1:
            need = format_need(row.key.name.partition(": ")[0])
            formatted = replace(
                formatted, label=_("{name} ({detail})").format(name=formatted.label, detail=need)
            )
        yield formatted


def _describe_whole(
    ranking: Ranking, question: Question, rows: Sequence[AnswerRow], reader: OutputMedium
) -> str:
    if "break_even_month" in question.figures:
        return write_note(ranking, "break_even", reader) or describe_break_even(ranking)
    return describe_money(ranking, question, rows)


def _explain_absence(ranking: Ranking, question: Question) -> str:
    """Say that a run lacks a figure, and in which forms it has it or what it would need."""
    card, figure = ranking.card, FIGURES[question.figures[0]]
    whole = question._replace(part="", name="")
    parts = [name for name in PARTS if find_rows(card, whole._replace(part=name))]
    if figure.name in OF_WHOLE_OPTIONS and (card.has_market or "cost" in figure.name):
        hint = _("That figure needs an option, its costs and, for the NPV, margin_per_year.")
    elif parts:
        names = [PARTS[name].words[0] if get_language() == "zh" else name for name in parts]
        hint = _("It has that figure by {parts}.").format(parts=join_all(names))
    elif find_rows(card, whole):
        hint = _("It has that figure only as a whole.")
    elif not card.has_market and (figure.about == "customers" or figure.link in ("retention", "money")):
        hint = _("That figure needs a market.")
    else:
        hint = _("Its map has nothing that this figure measures, or an earlier version saved it.")
    return join_sentences(
        [_("This run cannot answer {question}.").format(question=quote_name(question.text)), hint]
    )
