"""The shares of satisfied and unserved cases, in which each case counts once, on the day on which it ends."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch.metrics import BranchTotals, Metric, VisitSum
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.sampling.streams import hash_name
from journeysim.experience.cases import CaseMemory, FinishedCases, ScoredCases
from journeysim.experience.contacts import Labels
from journeysim.experience.outcomes import FeltEndings
from journeysim.experience.parameters import ExperienceRules
from journeysim.experience.perception import ExperiencePlan
from journeysim.experience.visits import PROMOTER_THRESHOLD, VisitScores
from journeysim.statistics import divide_or_nan
from journeysim.utils.units import BoolArray, FloatArray

if TYPE_CHECKING:
    from journeysim.branch.batches import SimulatedDays

CaseRatings = Counter[tuple[str, int, str]]
"""Numbers of cases by scope, by the segment's index or a name's `hash_name`, and by class of rating."""

_MAX_NEW_ROWS = 100_000
"""The impressions that are collected before finished cases are counted and forgotten."""


def count_ratings(
    scored: ScoredCases, rules: ExperienceRules, days: Sequence[OpenDay], among: BoolArray | bool = True
) -> CaseRatings:
    """Count the finished cases among some, given the days on which they may have ended."""
    is_counted = scored.is_final & among
    ratings = _count_unmet(scored.cases.end_day[is_counted], scored.is_unmet[is_counted], days)
    is_good = is_counted & (scored.score >= rules.visits.satisfied_score)
    classes = {
        "all": is_counted,
        "good": is_good,
        "very good": is_good & (scored.score >= PROMOTER_THRESHOLD),
    }
    for scope in ("segment", "need", "outcome"):
        column = getattr(scored.cases, scope)
        for key in np.unique(column).tolist():
            has_key = column == key
            for name, is_in_class in classes.items():
                ratings[scope, key, name] = int(np.count_nonzero(is_in_class & has_key))
    return ratings


def _count_unmet(end_day: FloatArray, is_unmet: BoolArray, days: Sequence[OpenDay]) -> CaseRatings:
    """Count some cases, and the unmet ones, by the kind of the open day on or after which each ended."""
    position = np.minimum(np.searchsorted([day.number for day in days], end_day), len(days) - 1)
    ratings = CaseRatings()
    for name, ended in (("all", position), ("unmet", position[is_unmet])):
        counts = np.bincount(ended, minlength=len(days))
        for number in np.flatnonzero(counts).tolist():
            ratings["day", hash_name(days[number].kind), name] += int(counts[number])
    return ratings


def count_unmet_visits(kind: str, totals: BranchTotals) -> CaseRatings:
    """Return `_count_unmet` for days of one kind, provided that each case is a single visit."""
    count, served = totals.sums[0, [VisitSum.COUNT, VisitSum.SERVED]].tolist()
    return CaseRatings(
        {("day", hash_name(kind), "all"): count, ("day", hash_name(kind), "unmet"): count - served}
    )


def count_unmet_cases(kind: str, totals: BranchTotals) -> CaseRatings:
    """Return `_count_unmet` for days of one kind, provided that no case that ends on them is served."""
    return CaseRatings(
        {("day", hash_name(kind), name): int(totals.sums[0, VisitSum.CASES]) for name in ("all", "unmet")}
    )


def compute_never_served(ratings: CaseRatings, kinds: Iterable[str]) -> float:
    """Return the share of unmet needs among the cases that ended on some kinds of day."""
    keys = list(map(hash_name, kinds))
    unmet, total = (sum(ratings["day", key, name] for key in keys) for name in ("unmet", "all"))
    return divide_or_nan(unmet, total)


def iter_case_metrics(
    ratings: CaseRatings, segments: Sequence[str], needs: Sequence[str], outcomes: Sequence[str] = ()
) -> Iterator[Metric]:
    """Yield the share of satisfied cases overall, and by segment, need and outcome."""

    def compute_share(scope: str, keys: Sequence[int], kind: str = "good") -> float:
        chosen, total = (sum(ratings[scope, key, name] for key in keys) for name in (kind, "all"))
        return divide_or_nan(chosen, total)

    everybody = range(len(segments))
    yield Metric("all", "", "good_cases_fraction", compute_share("segment", everybody))
    yield Metric("all", "", "very_good_cases_fraction", compute_share("segment", everybody, "very good"))
    for number, segment in enumerate(segments):
        yield Metric("segment", segment, "good_cases_fraction", compute_share("segment", [number]))
    for scope, names in (("need", needs), ("outcome", outcomes)):
        for name in names:
            yield Metric(scope, name, "good_cases_fraction", compute_share(scope, [hash_name(name)]))


@dataclass
class CaseCounter:
    """Counts the ratings of a replication's cases, whose batches of days can come in any order."""

    days: Sequence[OpenDay]  # in order, including the warm-up
    rules: ExperienceRules
    keeps_scores: bool = False
    finished: FinishedCases = field(default_factory=FinishedCases)  # filled if ``keeps_scores``
    _by_part: dict[int, CaseRatings] = field(default_factory=dict)
    _memory: CaseMemory = field(default_factory=CaseMemory)
    _seen: list[int] = field(default_factory=list)  # the numbers of the days added
    _open_rows: int = 0  # of the memory after the latest count

    def add(
        self, batch: SimulatedDays, scores: VisitScores, felt: FeltEndings | None, experience: ExperiencePlan
    ) -> None:
        """Add the contacts and endings of some days."""
        self._memory = self._memory.add(batch, scores, felt, experience, Labels())
        self._seen += [day.number for day in batch.days]
        last_day = self.days[len(self._seen) - 1].number
        is_full = self._memory.count_rows() > self._open_rows + _MAX_NEW_ROWS
        if is_full and max(self._seen) == last_day:  # no day is missing
            self._count_until(last_day)

    def finish(self) -> dict[int, CaseRatings]:
        """Return the ratings for each block of days; see `OpenDay.part`."""
        if self._seen:
            self._count_until(self.days[-1].number)
        return self._by_part

    def _count_until(self, last_day: int) -> None:
        scored, self._memory = self._memory.recall(last_day, self.rules)
        self._open_rows = self._memory.count_rows()
        if self.keeps_scores:
            self.finished.add(scored)
        numbers, parts = np.array([(day.number, day.part) for day in self.days]).T
        position = numbers.searchsorted(np.fmin(scored.cases.end_day, last_day))
        for part in set(parts[numbers >= 0].tolist()):
            is_in_part = ((parts == part) & (numbers >= 0))[position]
            self._by_part.setdefault(part, CaseRatings()).update(
                count_ratings(scored, self.rules, self.days, is_in_part)
            )
