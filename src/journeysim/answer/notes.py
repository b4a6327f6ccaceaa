"""One-line notes below the answer, in the terminal, the notebook, the report, the workbook and ``--json``.

To add a kind of note, write a function that yields translated sentences and list it in `_NOTE_WRITERS`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.npv_notes import note_long_horizon
from journeysim.scenario import describe_changes_for_all_banks

_NOTE_WRITERS: tuple[Callable[[ComparedRun], Iterable[str]], ...] = (
    lambda run: describe_changes_for_all_banks(run.scenario),
    lambda run: note_long_horizon(run.scenario),
)


def collect_answer_notes(run: ComparedRun) -> tuple[str, ...]:
    """Return the notes on a run as whole sentences in the current language, without duplicates."""
    return tuple(dict.fromkeys(note for write in _NOTE_WRITERS for note in write(run)))
