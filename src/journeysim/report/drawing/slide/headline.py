"""The headline of a comparison, which is the answer's main difference in the figures of the slide.

It is the largest difference that the answer's opening sentences state, or else the next in its ranking.
Slight changes do not lead, and minutes of queueing in a journey of days count only if those sentences state
them. A backlog that starts or stops growing comes first, and a large change in the other direction follows
after "but".
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from journeysim.answer.estimates.comparable_metrics import NEVER_SERVED
from journeysim.answer.estimates.comparison import (
    CLOSED_IN_TIME,
    DAYS_TO_SUCCESS,
    RETENTION,
    SUCCESS_RATE,
    UNSERVED,
)
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.run_result import Run
from journeysim.answer.short.clauses import Clause, describe_overload, join_clauses
from journeysim.answer.short.ranking import MIN_SCORE
from journeysim.language import _, capitalise
from journeysim.report.drawing.counting.figures import JourneyFigures, name_part
from journeysim.report.drawing.counting.tally import MIN_FALL
from journeysim.report.drawing.formats import ShownValue, format_per_hundred
from journeysim.report.drawing.main_differences import (
    Difference,
    is_noticeable,
    list_main_differences,
    rank_pair,
)
from journeysim.report.drawing.slide.content import Band, Cell, Column
from journeysim.report.drawing.slide.outlook import Outlook
from journeysim.report.drawing.slide.stops import Stretch, count_satisfied
from journeysim.report.drawing.slide.wording import describe_finished
from journeysim.utils.tones import BETTER, WORSE
from journeysim.utils.units import MINUTES_PER_DAY

_MIN_SIDE_EFFECT = 0.25
"""A change for the worse is named if it has this fraction of the size of the improvement."""
_BACKLOG_RANK = 2


class Heading(NamedTuple):
    """What the top of a comparison says."""

    headline: str
    detail: str  # the line below it
    change: str  # the main cause, or else the headline
    focus: Column | None  # the column that it names


class _Shown(NamedTuple):
    """A clear change that the slide shows."""

    clause: Clause
    value: ShownValue
    column: Column | None = None  # None for the whole journey
    reach: float = 1.0


class _Candidate(NamedTuple):
    """A clause with which the headline may begin."""

    clause: Clause
    column: Column | None = None
    score: float = 0.0
    is_on_slide: bool = True


@dataclass(frozen=True)
class HeadingWriter:
    """The figures of a slide with two options, from which it takes its heading."""

    run: Run
    figures: JourneyFigures
    bands: Sequence[Band]
    stretches: Sequence[Stretch]
    outlook: Outlook | None
    segment: str | None  # None for all
    need: str

    def write_heading(self, money: str) -> Heading:
        """Return the main difference and below it how the journey ends, the main cause and the money."""
        differences = list_main_differences(self.run, self.bands[0].option, self.bands[1].option)
        changes = _list_changes(self.bands[0], self.stretches)
        leading = self._choose_leading(differences, changes)
        said = [each.clause.text for each in leading]
        headline = join_clauses([each.clause for each in leading])
        ends = self._show_dissatisfied() + self._show_finished()
        if leading and not leading[0].is_on_slide:
            ends = self._show_days() + ends
        details = [each.clause.text for each in ends if each.clause.text not in said][:1]
        cause = _describe_cause(changes) if changes else ""
        if changes and changes[0].clause == headline:
            headline = cause
        elif changes and changes[0].clause not in said:
            details.append(cause)
        if not leading:
            if differences and not details:
                details = [self._quote(differences[0]).text]
            headline = _("no clear difference for these customers")
            if details:
                headline = _("only a slight change for these customers")
        columns = [each.column for each in leading[:1] + changes]
        detail = " · ".join(capitalise(each) for each in (*details, money) if each)
        return Heading(headline, detail, cause or headline, next(filter(None, columns), None))

    def _choose_leading(
        self, differences: Sequence[Difference], changes: Sequence[_Change]
    ) -> list[_Candidate]:
        """Return the main difference with any large one in the other direction; nothing if all are slight."""
        own = [_Candidate(Clause(1 if each.is_better else -1, each.clause), each.column) for each in changes]
        if changes and changes[0].rank == _BACKLOG_RANK:
            return own[:1]
        overload = describe_overload(rank_pair(self.run, self.bands[0].option, self.bands[1].option))
        others = [_Candidate(overload._replace(text=_curl_quotes(overload.text)))] if overload else []
        if others and any(each.cells[0].is_rising and not each.cells[1].is_rising for each in self.stretches):
            return others
        large = [each for each in differences if not each.is_slight]
        if ranked := [each for each in self._iter_candidates(large) if each.score >= MIN_SCORE]:
            first = ranked[0]
            opposite = [each for each in ranked if each.clause.sign != first.clause.sign]
            if opposite and opposite[0].score >= _MIN_SIDE_EFFECT * first.score:
                return [first, opposite[0]]
            return [first]
        # The answer does not rank every group of customers, nor the time of every step.
        totals = self._show_dissatisfied() + self._show_finished()
        if not self.figures.is_single_visit:
            totals += self._show_days()
        unranked = [_Candidate(each.clause) for each in totals]
        if changes and not changes[0].is_slight:
            unranked.append(own[0])
        others += [_Candidate(self._quote(each)) for each in large]
        return (unranked or others)[:1]

    def _iter_candidates(self, differences: Sequence[Difference]) -> Iterator[_Candidate]:
        """Yield the differences that the slide bears out for these customers, in the answer's order."""
        for difference in filter(self._is_about_them, differences):
            metric = difference.key.metric
            if metric == MEAN_WAIT and not self.figures.is_single_visit and not difference.is_quoted:
                continue  # minutes in a journey of days
            figures = self._find_figures(difference)
            if figures is not None:
                agreeing = [each for each in figures if (each.clause.sign > 0) == difference.is_better]
                found = [
                    _Candidate(each.clause, each.column, _score_shown(difference, each)) for each in agreeing
                ]
                yield from sorted(found, key=lambda each: -each.score)
            elif metric == CLOSED_IN_TIME or (difference.is_quoted and self._has_same_customers(difference)):
                yield _Candidate(self._quote(difference), score=difference.score, is_on_slide=False)

    def _is_about_them(self, difference: Difference) -> bool:
        """Return whether a difference covers the slide's customers, perhaps among others."""
        key = difference.key
        if key.scope in ("touchpoint", "work"):
            return any(part.place == key.name for each in self.stretches for part in each.column.parts)
        return key.of_all or (key.scope, key.name) in (("need", self.need), ("segment", self.segment))

    def _has_same_customers(self, difference: Difference) -> bool:
        """Return whether a difference covers no other customers than the slide's."""
        option, scope = self.figures.tallies[0].sample.option, difference.key.scope
        has_segments = scope == "segment" or self.segment is None or len(option.journey.segments) == 1
        has_needs = scope == "need" or len(option.journey.needs) == 1
        return has_segments and has_needs and option.branches == 1

    def _find_figures(self, difference: Difference) -> list[_Shown] | None:
        """Return the slide's clear changes in the same measure, or None if it has no such measure."""
        key, card = difference.key, difference.ranking.card
        if key.metric == card.satisfaction_metric:
            return self._show_dissatisfied()
        if key.metric in (SUCCESS_RATE, NEVER_SERVED, UNSERVED, "failed_fraction"):
            return self._show_finished()
        if key.metric in (DAYS_TO_SUCCESS, card.closing_metric):
            return self._show_days()
        if key.metric == MEAN_WAIT:
            return list(self._show_queues(key.name if key.scope == "touchpoint" else None))
        return None

    def _show_dissatisfied(self) -> list[_Shown]:
        before, now = (100 - count_satisfied(band) for band in self.bands)
        text = _("{n} of 100 end dissatisfied instead of {before}").format(n=now, before=before)
        return _show(text, self.bands[1].totals["dissatisfied"])

    def _show_finished(self) -> list[_Shown]:
        band = self.bands[1]
        finished = band.totals["finished"]
        text = _("{result} instead of {before}")
        text = text.format(result=describe_finished(band), before=finished.before_text)
        return _show(text, finished, more_is_better=True)

    def _show_days(self) -> list[_Shown]:
        days = self.bands[1].cells[-1].duration_min
        text = _("a case takes {now} instead of {before}")
        return _show(text.format(now=days.text, before=days.before_text), days)

    def _show_queues(self, step: str | None) -> Iterator[_Shown]:
        """Yield the noticeable changes in the queue for a step, or in every queue."""
        for stretch in self.stretches:
            column, cell = stretch.column, stretch.cells[1]
            queue, time = column.queue, cell.queue_min
            if column.kind == "queue":
                queue, time = column.parts[0], cell.duration_min
            if queue is None or time is None or step not in (None, queue.place):
                continue
            if is_noticeable(time.before, time.value):
                reach = max(each.reached.value for each in stretch.cells)
                for shown in _show(_describe_time(name_part(queue), time), time):
                    yield shown._replace(column=column, reach=reach)

    def _quote(self, difference: Difference) -> Clause:
        """Return a difference in the answer's words, or in the slide's for a promise or the market."""
        text = _curl_quotes(difference.describe())
        names_group = difference.key.scope in ("need", "segment")
        if difference.key.metric == CLOSED_IN_TIME and self._is_about_them(difference):
            now, before = (format_per_hundred(each / 100) for each in (difference.after, difference.before))
            text = _("{n} of 100 are done within the promised time instead of {before}")
            text = text.format(n=now, before=before)
            names_group = False
        if self.outlook and difference.key.of_all and difference.key.metric == RETENTION:
            before, now = self.outlook.figures[-1].texts
            text = _("{now} customers are lost instead of {before}").format(before=before, now=now)
        elif not names_group and not self._has_same_customers(difference):
            text = _("overall, {change}").format(change=text)
        return Clause(1 if difference.is_better else -1, text)


def _show(text: str, value: ShownValue, *, more_is_better: bool = False) -> list[_Shown]:
    """Return a figure with its clause if the slide marks its change, and otherwise nothing."""
    tone = value.judge(more_is_better=more_is_better)
    return [_Shown(Clause(1 if tone is BETTER else -1, text), value)] if tone else []


def _score_shown(difference: Difference, shown: _Shown) -> float:
    """Return the answer's score of a difference, or that of the slide's figure if it changes less."""
    factors = {"share": 100, "days": 1 / MINUTES_PER_DAY, "minutes": 1}
    factor = factors[difference.row.figure.unit]
    own = difference.score_part(factor * shown.value.before, factor * shown.value.value, shown.reach)
    return min(difference.score, own)


def _curl_quotes(text: str) -> str:
    """Write the names in a clause of the answer as a slide does."""
    return re.sub(r'"(.*?)"', r"“\1”", text)


def _describe_time(point: str, time: ShownValue) -> str:
    text = _("{point} takes {now} instead of {before}")
    return text.format(point=point, now=time.text, before=time.before_text)


def _iter_changed_times(column: Column, cell: Cell) -> Iterator[tuple[str, ShownValue]]:
    if cell.duration_min.judge():
        yield column.name, cell.duration_min
    if column.queue and cell.queue_min and cell.queue_min.judge():
        yield name_part(column.queue), cell.queue_min


class _Change(NamedTuple):
    """A clear difference of to-be in one column."""

    rank: int  # the kind of change; a higher one is named first, and then the larger size
    size: float
    clause: str
    is_better: bool
    column: Column
    is_slight: bool = False  # whether it is a change in time that goes unnoticed


def _iter_changes(stretch: Stretch, whole_min: float) -> Iterator[_Change]:
    column, (old, cell) = stretch.column, stretch.cells
    point, time = column.name, cell.duration_min
    if cell.is_rising and not old.is_rising:
        text = _("the backlog at {point} keeps growing").format(point=point)
        yield _Change(_BACKLOG_RANK, 1.0, text, False, column)
    for name, each in _iter_changed_times(column, cell):
        text = _describe_time(name, each)
        size = abs(each.value - each.before) * cell.reached.value / whole_min
        is_slight = not is_noticeable(each.before, each.value)
        yield _Change(column.is_wait, size, text, each.value < each.before, column, is_slight)
    if column.timed[0].kind == "delay" and cell.reached.judge() and (cell.is_partial or old.is_partial):
        added = cell.reached.value - old.reached.value
        text = _("{now} of 100 need “{step}” instead of {before}")
        if column.is_return:
            text = _("{now} of 100 return to “{step}” instead of {before}")
        text = text.format(step=column.title, now=cell.reached.text, before=old.reached.text)
        minutes = next((each for each in (time.before, time.value) if each > 0), 0.0)
        yield _Change(1, abs(added) * minutes / whole_min, text, added < 0, column)
    if cell.done and cell.done.judge():
        added = cell.done.value - cell.done.before
        text = _("{now} finish at {point} instead of {before}")
        text = text.format(point=point, now=cell.done.text, before=cell.done.before_text)
        yield _Change(1, abs(added), text, added > 0, column)
    # The blame says whether a change is clear, but the figures must be those of the curve.
    was, now = (round(100 * fall) for fall in stretch.falls)
    is_large = abs(now - was) >= 200 * MIN_FALL
    if min(was, now) >= 0 and is_large and cell.dissatisfied.judge() is (BETTER if now < was else WORSE):
        text = _("{now} of 100 turn dissatisfied at {point} instead of {before}")
        text = text.format(point=point, now=now, before=was)
        yield _Change(0, abs(now - was) / 100, text, now < was, column)


def _list_changes(before: Band, stretches: Sequence[Stretch]) -> list[_Change]:
    """Return the clear changes in the columns, beginning with the one that best explains the headline."""
    times = [(cell.duration_min.value, cell.reached.value) for cell in before.cells[:-1]]
    whole_min = sum(minutes * share for minutes, share in times if minutes > 0) or 1.0
    changes = [change for stretch in stretches for change in _iter_changes(stretch, whole_min)]
    return sorted(changes, key=lambda each: (not each.is_slight, each.rank, each.size), reverse=True)


def _describe_cause(changes: Sequence[_Change]) -> str:
    """Describe the first of some changes and, if it is a gain, any other place that gets notably worse."""
    first = changes[0]
    for each in changes:
        is_large = each.rank and not each.is_slight and each.size >= _MIN_SIDE_EFFECT * first.size
        if first.is_better and is_large and not each.is_better and each.column.place != first.column.place:
            return _("{result}, but {point} gets worse").format(result=first.clause, point=each.column.name)
    return first.clause
