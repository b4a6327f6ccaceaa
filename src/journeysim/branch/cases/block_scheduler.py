"""The compiled scheduler's side of a block: its table of days, and the reports that C leaves for each."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise

import numpy as np

from journeysim.branch.cases.compiled_cases import CompiledCases
from journeysim.branch.cases.compiled_scheduler import CompiledScheduler
from journeysim.branch.cases.day_report import CaseDay
from journeysim.branch.cases.same_day import DatedWithdrawals, ScheduledDay, SimulatedPart
from journeysim.compiled import StructArray
from journeysim.compiled.case_loop import CaseResult
from journeysim.utils.units import BoolArray, IntArray


class BlockScheduler(CompiledScheduler):
    """Begins the first day of a block, and files what has happened once C has run all of them."""

    def __init__(self, cases: CompiledCases, days: Sequence[ScheduledDay]) -> None:
        super().__init__(cases, days[0])
        self.cases, self.days = cases, days
        self._begin_day((), days[-1])
        inputs = self._inputs
        width = inputs.step_counts.size + inputs.need_counts.size + inputs.busy.size
        self.counts = np.empty((len(days), width), np.int64)  # see `BlockInputs`
        self._reports = {each.day.number: CaseDay(each.day.number, [], self.report.promises) for each in days}
        self.is_late: dict[int, BoolArray] = {}  # by the number of a part's first day

    def take_results(self, table: StructArray) -> None:
        """Take the waits, and complete the reports, given the block's `BlockDay` rows."""
        self._waits = self._state.take(CaseResult.WAITS, CaseResult.REACHED)
        if not self.today.is_followed:
            self._file_waits(*self._select_histories(*self._waits))
            return
        self._wait_ends = table[["waits_end", "legs_end", "reached_end"]].tolist()
        work, costs = self._take_work(self.days[-1])
        ends = pairwise([(0, 0), *table[["work_end", "costs_end"]][:-1].tolist(), (None, None)])
        by_day = zip(self._reports.values(), self.days, self.counts.tolist(), ends, strict=True)
        for report, day, counts, (begin, end) in by_day:
            self._complete_report(report, day, counts, work[begin[0] : end[0]], costs[begin[1] : end[1]])
        if changes := self.today.backlog_changes:
            changes.leave_out_of_growth(self._reports[self.today.day.number])

    def iter_filed_days(self) -> Iterator[int]:
        """File the waits that ended on one day after another, and yield the number of each day."""
        waits, legs, reached = self._waits
        ends = pairwise([(0, 0, 0), *self._wait_ends])
        for report, (begin, end) in zip(self._reports.values(), ends, strict=True):
            self.report = report
            self._file_waits(waits[begin[0] : end[0]], legs[begin[1] : end[1]], reached[begin[2] : end[2]])
            yield report.number

    def report_days(
        self, part: SimulatedPart, _outcome: IntArray, withdrawals: DatedWithdrawals
    ) -> tuple[BoolArray, tuple[CaseDay, ...]]:
        """Count the withdrawals of a part's days, which is all that C has left of their reports."""
        reports = tuple(self._reports[day.number] for day in part.days)
        for report in reports:
            for case, need, began, ended in withdrawals.get(report.number, ()):
                if self._state.call("count_withdrawal", case, need, began, ended):
                    report.counts["promised", self.today.plan.needs[need]] += 1
        return self.is_late[part.days[0].number], reports
