"""The tables of questions: from the run's memory, from its folder, or else from one replay for them all."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path

from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.records.estimation import Tally
from journeysim.answer.records.reading import read_question
from journeysim.answer.records.replaying import Records, replay_records
from journeysim.answer.records.table import RecordTable
from journeysim.answer.replay import choose_checked_metrics, is_of_earlier_version, locate_run
from journeysim.errors import InputError
from journeysim.migration.runs import get_former_dimension
from journeysim.running.execution import Execution
from journeysim.scenario.questions.measures import CURVE_QUESTIONS, RecordQuestion
from journeysim.utils.files import make_folder, write_json

QUESTIONS_FOLDER = "questions"
"""The subfolder of a run folder that holds the tables of its questions."""


def can_answer(run: ComparedRun, question: RecordQuestion) -> bool:
    """Return whether a run has the kind of records that a question needs. This simulates nothing."""
    return read_question(get_scorecard(run), question) is not None


def list_curve_questions(run: ComparedRun) -> list[RecordQuestion]:
    """Return the questions behind the panels of a run's curve by wait, which are none if nobody waits."""
    return [question for question in CURVE_QUESTIONS if can_answer(run, question)]


def find_record_tables(
    run: ComparedRun, questions: Sequence[RecordQuestion], execution: Execution | None = None
) -> list[RecordTable]:
    """Return the table of each question, and remember it on the run. See `replay_records` for ``execution``.

    Raises
    ------
    InputError
        The run has no such records, or it must be replayed and cannot be.
    """
    known: dict[RecordQuestion, RecordTable] = vars(run).setdefault("_record_tables", {})
    for question in questions:
        if not _fits(run, known.get(question)) and (saved := _read_saved_table(run, question)):
            known[question] = saved
    if missing := [each for each in dict.fromkeys(questions) if not _fits(run, known.get(each))]:
        known.update(zip(missing, _compute_tables(run, missing, execution), strict=True))
    return [known[question] for question in questions]


def save_record_tables(folder: Path, tables: Iterable[RecordTable]) -> None:
    """Save the tables of some questions in a run's folder, where `find_record_tables` looks for them."""
    for table in tables:
        path = _locate_table(folder, table.question)
        make_folder(path.parent)
        write_json(path, table.to_document())


def _locate_table(folder: Path, question: RecordQuestion) -> Path:
    """Return a file that is named after a question. A hash stands for the rest, which can be any text."""
    limits = [word for limit in question.only for word in limit] or None  # as earlier versions hashed them
    fields = question._asdict() | {"only": limits}
    digest = hashlib.sha256(json.dumps(list(fields.values())).encode()).hexdigest()[:8]
    name = " ".join(filter(None, (question.statistic, question.measure, question.dimension, digest)))
    return folder / QUESTIONS_FOLDER / f"{name.replace(' ', '-')}.json"


def _fits(run: ComparedRun, table: RecordTable | None) -> bool:
    """Return whether a table covers the whole run, which may have been extended since."""
    size = run.scenario.replications, len(run.scenario.options)
    return table is not None and (table.replications, len(table.cells)) == size


def _read_saved_table(run: ComparedRun, question: RecordQuestion) -> RecordTable | None:
    if run.folder is not None:
        with suppress(OSError, ValueError, LookupError, TypeError):  # a damaged table is computed again
            return RecordTable.from_document(json.loads(_locate_table(run.folder, question).read_bytes()))
    if is_of_earlier_version(run) and (dimension := get_former_dimension(question.dimension)):
        return _read_saved_table(run, question._replace(dimension=dimension))
    return None


def _compute_tables(
    run: ComparedRun, questions: Sequence[RecordQuestion], execution: Execution | None
) -> list[RecordTable]:
    card = get_scorecard(run)
    tallies = list[Tally]()
    figures = set[str]()
    for question in questions:
        if (reading := read_question(card, question)) is None:
            raise InputError.at(locate_run(run), "this run has no records of this kind", question.measure)
        tallies.append(Tally(card, question, reading))
        figures.add(reading.like)

    def receive(records: Records) -> None:
        for tally in tallies:
            tally.add(records)

    checked = choose_checked_metrics(run, figures)
    refusals: dict[frozenset[str], InputError] = vars(run).setdefault("_refused_replays", {})
    for failed, refusal in refusals.items():
        if failed <= checked:
            raise refusal
    try:
        replay_records(run, vars(run).get("_rules"), receive, execution, checked=checked)
    except InputError as error:
        if is_of_earlier_version(run):  # each part of an answer would otherwise try again
            refusals[checked] = error
        raise
    return [tally.finish() for tally in tallies]
