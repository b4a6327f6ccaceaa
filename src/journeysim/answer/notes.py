"""One-line notes below the answer, in the terminal, the notebook, the report, the workbook and ``--json``.

To add a kind of note, write a function that yields translated sentences and list it in `_NOTE_WRITERS`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Self

from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.npv_notes import note_long_horizon
from journeysim.language import _
from journeysim.scenario import describe_changes_for_all_banks


class TechnicalNote(str):
    """A sentence with statistical detail, or with instructions for the person who runs the simulation.

    A report's first page shows only the ``finding`` that a decision maker needs, which can be empty. The
    report's appendix and every other output show the whole sentence.
    """

    __slots__ = ("finding",)
    finding: str

    def __new__(cls, text: str, finding: str = "") -> Self:
        """Create a note from its full text and an optional summary for decision makers."""
        note = super().__new__(cls, text)
        note.finding = finding
        return note


def _note_changes_for_all_banks(run: ComparedRun) -> Iterable[str]:
    finding = _("Changes to customer behaviour apply to the customers of all banks, rivals included.")
    return (TechnicalNote(note, finding) for note in describe_changes_for_all_banks(run.scenario))


_NOTE_WRITERS: tuple[Callable[[ComparedRun], Iterable[str]], ...] = (
    _note_changes_for_all_banks,
    lambda run: map(TechnicalNote, note_long_horizon(run.scenario)),
)


def collect_answer_notes(run: ComparedRun) -> tuple[str, ...]:
    """Return the notes on a run as whole sentences in the current language, without duplicates."""
    return tuple(dict.fromkeys(note for write in _NOTE_WRITERS for note in write(run)))
