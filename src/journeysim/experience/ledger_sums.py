"""Sums of the ledger of cases, and the metrics by step, delay, need, outcome, segment and date."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass, field
from enum import IntEnum
from math import nan
from typing import NamedTuple, TypeVar

import numpy as np

from journeysim.branch.batches import SimulatedDays
from journeysim.branch.cases.legs import DELAY
from journeysim.branch.cases.totals import MICRO
from journeysim.branch.engines.steps import NONE
from journeysim.branch.metrics import BranchTotals, Metric, compute_idle_cost_per_tick, merge_names
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.funnel import Place, format_exit_name
from journeysim.experience.ledger import build_ledger
from journeysim.experience.perception import ExperiencePlan
from journeysim.experience.visits import SCORE_SCALE, VisitScores
from journeysim.statistics import divide_or_nan
from journeysim.utils.units import TICKS_PER_MINUTE, IntArray

_BUILT_IN_KINDS = ("loss", "loss", None)
"""How the built-in outcomes count: a withdrawal and an unserved case are lost."""
_Name = TypeVar("_Name", bound=Hashable)


class _Sum(IntEnum):
    REACHED, ENDED, LOST, SUCCESSES, TICKS, CASE_TICKS, STAFF_TICKS, COST_MICROS = range(8)
    BAD_RATINGS, RATED_CASES, SATISFIED_CASES, LAST_SCORE = range(8, 12)


class _Cell(NamedTuple):
    place: Place
    segment: str
    outcome: str  # empty where the case goes on
    group: str  # empty where no staff work


class _BacklogDay(NamedTuple):
    day: OpenDay
    files: int  # at the end of the day
    joined: int


@dataclass(frozen=True)
class LedgerTotals:
    """Integer sums of the ledger's rows. ``a + b`` adds them by name, even if the maps differ."""

    sums: dict[_Cell, IntArray] = field(default_factory=dict)  # the columns of `_Sum`
    # places, segments, outcomes: what is reported even if no case has it
    places: tuple[Place, ...] = ()
    segments: tuple[str, ...] = ()
    outcomes: tuple[str, ...] = ()
    backlogs: dict[str, tuple[_BacklogDay, ...]] = field(default_factory=dict)  # by step with a queue

    def __add__(self, other: LedgerTotals) -> LedgerTotals:
        if not (self.places and other.places):
            return self if self.places else other
        sums = self.sums | other.sums
        sums.update({key: self.sums[key] + other.sums[key] for key in self.sums.keys() & other.sums.keys()})
        places = (
            self.places if self.places == other.places else tuple(dict.fromkeys(self.places + other.places))
        )
        steps = self.backlogs | other.backlogs
        backlogs = {step: self.backlogs.get(step, ()) + other.backlogs.get(step, ()) for step in steps}
        return LedgerTotals(sums, places, self.segments, merge_names(self.outcomes, other.outcomes), backlogs)

    def _pool(
        self, names: Iterable[_Name], get_name: Callable[[_Cell], _Name]
    ) -> Iterable[tuple[_Name, list[int]]]:
        """Sum the cells by a name, beginning with the given names."""
        nothing = np.zeros(len(_Sum), dtype=np.int64)
        pooled = dict.fromkeys(names, nothing)
        for cell in sorted(self.sums):
            pooled[get_name(cell)] = pooled.get(get_name(cell), nothing) + self.sums[cell]
        return ((name, sums.tolist()) for name, sums in pooled.items())

    def _sum_idle_cost(self, need: str, totals: BranchTotals) -> float:
        """Return a need's share of the wages for idle time, which follows its share of each group's work."""
        by_group = self._pool((), lambda cell: cell.group if cell.place.need == need else "")
        return sum(
            sums[_Sum.STAFF_TICKS] * compute_idle_cost_per_tick(totals, group)
            for group, sums in by_group
            if group
        )

    def iter_metrics(self, totals: BranchTotals) -> Iterator[Metric]:
        """Yield the metrics by step and delay, need, outcome, segment and date."""
        days = totals.days
        stayed: dict[Place | None, list[int]] = dict(
            self._pool([None, *self.places], lambda cell: None if cell.outcome == "withdrawn" else cell.place)
        )
        for place, sums in self._pool(self.places, lambda cell: cell.place):
            full = stayed.get(place, sums)
            is_cut_short = full[_Sum.REACHED] < sums[_Sum.REACHED]
            values = {
                "reached_per_day": sums[_Sum.REACHED] / days,
                "ended_per_day": sums[_Sum.ENDED] / days,
                "lost_per_day": sums[_Sum.LOST] / days,
                "duration_mean_min": divide_or_nan(sums[_Sum.TICKS] / TICKS_PER_MINUTE, sums[_Sum.REACHED]),
                "full_duration_mean_min": divide_or_nan(
                    full[_Sum.TICKS] / TICKS_PER_MINUTE, full[_Sum.REACHED] * is_cut_short
                ),
                "dissatisfied_fraction": divide_or_nan(sums[_Sum.BAD_RATINGS], sums[_Sum.REACHED]),
            }
            if not place.is_delay:
                values["staff_min_per_day"] = sums[_Sum.STAFF_TICKS] / TICKS_PER_MINUTE / days
                values["work_cost_per_day"] = sums[_Sum.COST_MICROS] / MICRO / days
            scope = "need_delay" if place.is_delay else "need_step"
            yield from Metric.from_pairs(scope, format_exit_name(place.need, place.name), values.items())
        for need, sums in self._pool((each.need for each in self.places), lambda cell: cell.place.need):
            cost = sums[_Sum.COST_MICROS] / MICRO
            full_cost = cost + self._sum_idle_cost(need, totals)
            values = {
                "case_duration_mean_min": divide_or_nan(
                    sums[_Sum.CASE_TICKS] / TICKS_PER_MINUTE, sums[_Sum.ENDED]
                ),
                "staff_min_per_case": divide_or_nan(
                    sums[_Sum.STAFF_TICKS] / TICKS_PER_MINUTE, sums[_Sum.ENDED]
                ),
                "cost_per_success": divide_or_nan(cost, sums[_Sum.SUCCESSES]),
                "full_cost_per_success": divide_or_nan(full_cost, sums[_Sum.SUCCESSES]),
            }
            yield from Metric.from_pairs("need", need, values.items())
        for outcome, sums in self._pool(self.outcomes, lambda cell: cell.outcome):
            values = {
                "satisfied_cases_fraction": divide_or_nan(sums[_Sum.SATISFIED_CASES], sums[_Sum.RATED_CASES]),
                "last_score_mean": divide_or_nan(sums[_Sum.LAST_SCORE] / SCORE_SCALE, sums[_Sum.RATED_CASES]),
            }
            yield from Metric.from_pairs("outcome", outcome, values.items() if outcome else ())
        for segment, sums in self._pool(self.segments, lambda cell: cell.segment):
            yield Metric(
                "segment", segment, "success_fraction", divide_or_nan(sums[_Sum.SUCCESSES], sums[_Sum.ENDED])
            )
        for step, course in self.backlogs.items():
            yield from _iter_backlog_metrics(step, sorted(course))


def _iter_backlog_metrics(step: str, course: list[_BacklogDay]) -> Iterator[Metric]:
    """Yield a backlog's peak, the day from which it is down to one day's arrivals, and its size by date."""
    peak, usual = max(course, key=lambda each: each.files), sum(each.joined for each in course) / len(course)
    cleared = (each.day.number for each in course if each.day >= peak.day and each.files <= usual)
    yield Metric("work", step, "backlog_peak_files", peak.files)
    yield Metric("work", step, "backlog_peak_day", peak.day.number)
    yield Metric("work", step, "backlog_cleared_day", next(cleared, nan))
    for day, files, _ in course:
        yield Metric("work_date", format_exit_name(step, day.date.isoformat()), "backlog_files", files)


def sum_ledger(
    batch: SimulatedDays, scores: VisitScores, experience: ExperiencePlan, *, by_date: bool
) -> LedgerTotals:
    """Sum the ledger of the needs that have outcomes and, with ``by_date``, note each day's backlogs."""
    plan, endings = batch.plan, batch.endings
    if endings is None:
        return LedgerTotals()
    rows, places = build_ledger(batch, scores, experience, is_whole=False)
    kind = np.array([*_BUILT_IN_KINDS, *(each.kind for each in plan.outcomes), None])
    ends, good = rows.outcome != NONE, experience.rules.visits.satisfied_score
    columns = {
        _Sum.REACHED: np.ones_like(ends),
        _Sum.ENDED: ends,
        _Sum.LOST: (kind == "loss")[rows.outcome],
        _Sum.SUCCESSES: (kind == "success")[rows.outcome],
        _Sum.TICKS: rows.done - rows.joined,  # any further wait is that of a parallel step
        _Sum.CASE_TICKS: rows.case_ticks * ends,
        _Sum.STAFF_TICKS: rows.staff_ticks,
        _Sum.COST_MICROS: rows.cost_micros,
        _Sum.BAD_RATINGS: rows.is_blamed,
        _Sum.RATED_CASES: ~np.isnan(rows.last_score),
        _Sum.SATISFIED_CASES: rows.last_score >= good,
        _Sum.LAST_SCORE: np.rint(np.nan_to_num(rows.last_score) * SCORE_SCALE).astype(np.int64),
    }
    names, groups = (*plan.outcome_names, ""), (*plan.groups, "")
    keys = rows.need, rows.place, rows.segment, rows.outcome, rows.group
    shape = [len(each) for each in (plan.needs, places, plan.segments, names, groups)]
    cell = np.ravel_multi_index(keys, shape, "wrap")
    order = np.argsort(cell)
    begins = np.flatnonzero(np.diff(cell[order], prepend=-1))
    totals = (
        np.add.reduceat(np.array(list(columns.values()))[:, order], begins, axis=1).T if begins.size else ()
    )
    cells = np.array([*keys, rows.kind])[:, order[begins]].T.tolist()
    sums = {
        _Cell(
            Place(plan.needs[need], places[place], leg == DELAY),
            plan.segments[segment],
            names[outcome],
            groups[group],
        ): total
        for (need, place, segment, outcome, group, leg), total in zip(cells, totals, strict=True)
    }
    backlogs = {
        name: tuple(
            _BacklogDay(day, report.counts["backlog", name], report.counts["joined", name])
            for day, report in zip(batch.days, endings.away, strict=True)
        )
        for name, point in zip(plan.touchpoints, plan.touchpoint_plans, strict=True)
        if by_date and point.without_customer and point.queues
    }
    return LedgerTotals(sums, plan.places, plan.segments, plan.outcome_names, backlogs)
