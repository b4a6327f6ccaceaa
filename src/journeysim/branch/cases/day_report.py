"""What a scheduler reports of one open day."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

from journeysim.branch.cases.file_steps import FileStep
from journeysim.branch.cases.legs import Wait

VisitKey = tuple[int, int]
"""Identifies a visit by its case and its number within the case."""


class ClosedCase(NamedTuple):
    """A case that ended while the customer was away."""

    case: int
    person: int  # `ANONYMOUS` without a market, or if the customer has left the bank
    segment: int
    need: int
    outcome: int  # as in `CaseEndings`
    touchpoint: str  # where the funnel shows the ending
    cause: str  # the funnel's cause; empty if it is the outcome
    reached: frozenset[str]
    contacts: int
    days: int  # calendar days since the first contact
    delay_ratio: float  # the last wait divided by the acceptable wait; 0 if there is none
    is_late: bool  # whether it broke its promise
    is_felt: bool  # false if the customer has left the bank
    words: tuple[int, int]  # address of the random numbers for telling others about it
    wait: Wait


class CaseSummary(NamedTuple):
    """What another branch needs to take over an open wait. Days and ticks are on the open cases' clock."""

    case: int
    person: int
    segment: int
    need: str
    step: str  # where the case is, or is going
    began: int
    contacts: int
    has_failed: bool = False
    due: int = 0  # the tick at which it gets there, or 0 if it is there
    is_gone: bool = False  # whether the customer has left the bank


@dataclass(frozen=True)
class BacklogChanges:
    """The files, by step, that come or go on one morning without being part of a backlog's growth."""

    added: Counter[str] = field(default_factory=Counter)
    finished: Counter[str] = field(default_factory=Counter)  # the oldest, without any work

    def leave_out_of_growth(self, day: CaseDay) -> None:
        """Take these files out of that day's balance of files that joined and were done."""
        for step in self.added | self.finished:
            day.counts["joined", step] += self.finished[step] - self.added[step]


@dataclass
class CaseDay:
    """What happened to the open cases since the previous open day ended."""

    number: int  # of the day
    busy: list[int]  # by staff group, ticks of work on files
    promises: tuple[str, ...]  # the needs that have a promised time
    closed: list[ClosedCase] = field(default_factory=list)
    costs: list[tuple[float, int]] = field(default_factory=list)  # each with the age of its case in days
    list_steps: Callable[[], list[FileStep]] = list  # builds the rows of the steps table, which few runs keep
    # By touchpoint: files ``joined``, ``done`` and ``cancelled``, the ``ticks`` that the finished ones took,
    # the ticks ``worked`` by employees, and the ``backlog`` at the end of the day. By need: cases
    # ``promised`` and closed ``in time``, and ``enquiries``, whose total has an empty name.
    counts: Counter[tuple[str, str]] = field(default_factory=Counter)

    @property
    def steps(self) -> list[FileStep]:
        """The day's work on files and its endings between visits, as rows of the steps table."""
        return self.list_steps()
