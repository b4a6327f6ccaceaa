"""Banks as a projection uses them: what their customers go through in a month."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import chain
from typing import NamedTuple

import numpy as np
import polars as pl

from journeysim.branch import (
    BranchCustomers,
    BranchInMarket,
    BranchPlan,
    CandidateArrivals,
    CaseTotals,
    Catchment,
    DrawCache,
    DrawId,
    OpenDay,
    OwnRules,
    PendingContacts,
    RandomStreams,
    SimulatedDays,
    assign_log_day,
    compile_plan_with_bookings,
    concat_by_day,
    normal_quantile,
    simulate_batches,
    split_into_batches,
)
from journeysim.experience import (
    HARM_CAUSES,
    ExperiencePlan,
    TotalsByDayKind,
    VisitScores,
    build_scored_table,
    compile_experience,
    score_visits,
    sum_scores,
    with_withdrawals,
)
from journeysim.journey import Journey, valued_needs
from journeysim.market.customers.satisfaction import Visits, times
from journeysim.market.customers.state import State
from journeysim.market.dynamics.visit_demand import WhoComes
from journeysim.market.dynamics.withdrawals import Withdrawals
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.settings import Branch, ScoreShape, Timeline
from journeysim.units import BoolArray, FloatArray, IntArray


class Guests(NamedTuple):
    """People whose own branch is closed, and who of them does not come to another one, shape (people,).

    With ``learn`` its doors are open, and they go there once to find nobody who serves them.
    """

    crowd: Catchment
    absent: BoolArray | bool
    learn: bool


@dataclass
class BranchAtWork:
    """A branch of a bank, simulated day by day."""

    bank: int  # number of its bank
    branch: Branch  # its maps
    crowd: Catchment  # the people of its part of town
    rules: Behaviour  # how its visitors judge
    timeline: Timeline  # all months
    target_wait_min: float  # minutes within which a customer should be served
    # keep, keep_steps: whether to sum up what happens in the branch, and to keep every step
    keep: bool = False
    keep_steps: bool = False
    own_rules: OwnRules | None = None  # an analyst's own, in place of the map's where they answer
    engine: str = "auto"  # what simulates its days
    usual: BranchAtWork | None = None  # the branch as it is on the baseline; None for that itself
    kept: FloatArray | float = 1.0  # shape (segments,), share of its customers who still come in an option
    absent: BoolArray | bool = False  # shape (people,), who of its part of town no longer comes
    guests: tuple[Guests, ...] = ()  # people near branches that an option has closed, who come here instead
    # score that complaints have taught it to add to every visit's, and to take off its harm
    learnt: float = 0.0
    # sums, tables: what has been summed up and kept
    sums: TotalsByDayKind = field(default_factory=TotalsByDayKind)
    tables: list[pl.DataFrame] = field(default_factory=list)
    # of each month that has been summed up, by its number
    staff_cost: dict[int, float] = field(default_factory=dict)
    cases: dict[int, CaseTotals] = field(default_factory=dict)  # likewise
    withdrawn: int = 0  # withdrawals among the visits of the latest month
    _withdrawals: Withdrawals = field(default_factory=Withdrawals)
    _pending: PendingContacts | None = None
    _valued: dict[int, BoolArray] = field(default_factory=dict)  # by the id of a map, see `_valued_needs`
    _plans: dict[int, tuple[Journey, BranchPlan, ExperiencePlan]] = field(default_factory=dict)

    def changed(self, branch: Branch, rules: Behaviour, keep_steps: bool) -> BranchAtWork:
        """The branch in an option, from here on: with other maps, other rules and sums of its own."""
        other = replace(
            self, branch=branch, rules=rules, keep=True, keep_steps=keep_steps, usual=self,
            sums=TotalsByDayKind(), tables=[], staff_cost={}, cases={}, _pending=None, _plans={}, _valued={},
        )  # fmt: skip
        if self._pending is not None:
            other._pending = self._pending.carry_over(list(chain.from_iterable(other.open_days)))
        return other

    @cached_property
    def open_days(self) -> tuple[tuple[OpenDay, ...], ...]:
        """Days on which the branch is open, by month."""
        months = range(len(self.timeline.months))
        return tuple(self.timeline.open_days(self.branch, month) for month in months)

    @cached_property
    def who_comes(self) -> WhoComes:
        """Whom an option's map expects; on the baseline nobody is compared with anybody."""
        horizon = () if self.usual is None else self.timeline.months[self.timeline.horizon :]
        months = [month for month in horizon if month.days]
        usual = self.branch if self.usual is None else self.usual.branch
        return WhoComes(usual, self.branch, months, self.rules.choosing.another_time)

    @property
    def expects_contacts(self) -> bool:
        """Whether a case is still to go on."""
        return self._pending is not None and self._pending.has_pending()

    def forget(self, is_gone: BoolArray) -> None:
        """Drop the contacts still to come of people in whose places somebody new lives."""
        if self._pending is not None:
            self._pending.drop_people(is_gone)
        self._withdrawals = self._withdrawals.without(is_gone)

    def steps_table(self, *, named: bool) -> pl.DataFrame | None:
        """Every step so far, in order of day, arrival and step; None unless they are kept.

        Parameters
        ----------
        named : whether a last column says which branch it is.
        """
        if not self.tables:
            return None
        first = self.timeline.first_number
        table = concat_by_day(self.tables).with_columns(pl.col("day") - first)
        return table.with_columns(pl.lit(self.branch.name).alias("branch")) if named else table

    def month(self, state: State, month: int, luck: RandomStreams, memo: DrawCache) -> Visits:
        """Simulate the days of a month for the people who are customers now, and add their withdrawals."""
        visits = [
            self._visits(batch, experience, self._valued_needs(journey), state, luck)
            for journey, days in self._by_map(month, luck)
            for batch, experience in self._simulated(journey, days, state, month, luck, memo)
        ]
        self.withdrawn, dates = 0, self.timeline.months[month].days
        if self._withdrawals.pending and dates:
            due, self._withdrawals = self._withdrawals.split(dates[-1][0], state.bank == self.bank)
            self.withdrawn = due.person.size
            visits.append(due)
        return Visits.together(visits) if visits else Visits.none()

    def _by_map(self, month: int, luck: RandomStreams) -> list[tuple[Journey, list[OpenDay]]]:
        """The month's days in runs on which one map holds; in order, as contacts follow on earlier days."""
        usual = self.branch.journey
        if self.branch.period is None and usual.arrivals.recorded is None:
            return [(usual, list(self.open_days[month]))] if self.open_days[month] else []
        days_by_map: list[tuple[Journey, list[OpenDay]]] = []
        for open_day in self.open_days[month]:
            journey = self.branch.on(open_day.date)
            day = assign_log_day(open_day, journey.arrivals.recorded, luck)
            if not days_by_map or days_by_map[-1][0] is not journey:
                days_by_map.append((journey, []))
            days_by_map[-1][1].append(day)
        return days_by_map

    def _simulated(
        self,
        journey: Journey,
        days: Sequence[OpenDay],
        state: State,
        month: int,
        luck: RandomStreams,
        memo: DrawCache,
    ) -> Iterator[tuple[SimulatedDays, ExperiencePlan]]:
        if self._pending is None:
            days_of_all = list(chain.from_iterable(self.open_days))
            self._pending = PendingContacts(days_of_all, self.timeline.skipped_numbers)
        plan, experience = self._compiled(journey)
        ours, crowd, bookers = state.bank == self.bank, self.crowd, self.crowd
        is_here, surprised = ours & np.logical_not(self.absent), None
        # People learn that nobody serves them when they come.
        expected = self.who_comes.expected
        knows = state.idle <= month - (self.who_comes.unserved_since or self.timeline.horizon)
        if month in expected:
            often = self.who_comes.coming[month].crowding(self.kept)
            crowd = replace(crowd, members_per_customer=crowd.members_per_customer * often)
            # Who still comes takes the appointments that there are.
            bookers = replace(
                bookers,
                members_per_customer=bookers.members_per_customer / np.where(self.kept > 0, self.kept, 1.0),
            )
            if expected[month].unserved.any():
                surprised = np.where(knows, 0.0, (1 / often)[state.segment])
                is_here = ours & (is_here | ~knows)
        guests = tuple(
            BranchCustomers(people, ours & np.logical_not(absent) & (knows | (not learn)))
            for people, absent, learn in self.guests
        )
        market = BranchInMarket(BranchCustomers(bookers, is_here), crowd, memo, guests, surprised)
        batches = simulate_batches(
            journey,
            days,
            luck,
            rules=self.own_rules,
            engine=self.engine,
            pending=self._pending,
            market=market,
            map_plan=plan,
            baseline=None if self.usual is None else self.usual.branch.on(days[0].date),
        )
        for batch in batches:
            yield batch, experience

    def points(self, month: int, luck: RandomStreams, memo: DrawCache) -> CandidateArrivals:
        """Everything that may become a visit in a month, to this bank or another."""
        points: CandidateArrivals = memo.get_or_compute(
            (month, id(self)), lambda: self._points(month, luck, memo)
        )
        return points

    def _points(self, month: int, luck: RandomStreams, memo: DrawCache) -> CandidateArrivals:
        """Draw them, in the order of time."""
        parts = [
            self.crowd.draw_candidates(plan, batch, luck, memo)
            for journey, days in self._by_map(month, luck)
            for plan, batch in split_into_batches(journey, days, map_plan=self._compiled(journey)[0])
        ]
        if len(parts) == 1:
            return parts[0]
        points = CandidateArrivals.together(parts) if parts else CandidateArrivals.empty()
        return points[np.argsort(times(points.draw_id.day.astype(np.int64), points.tick), kind="stable")]

    def _compiled(self, journey: Journey) -> tuple[BranchPlan, ExperiencePlan]:
        if id(journey) not in self._plans:
            month = self.timeline.months[self.timeline.horizon]
            usual = journey if self.usual is None else self.usual.branch.journey
            plan = compile_plan_with_bookings(usual, journey, [day for _, day in month.days])
            self._plans[id(journey)] = journey, plan, compile_experience(journey, plan, self.rules)
        _, plan, experience = self._plans[id(journey)]
        return plan, experience

    def _valued_needs(self, journey: Journey) -> BoolArray:
        """Return which needs of a map earn the value of an outcome, and so no share of the margin.

        The baseline decides for the needs that it has, because served cases are compared with its own.
        """
        if id(journey) not in self._valued:
            usual = journey if self.usual is None else self.usual.branch.journey
            by_name = dict(zip(journey.needs, valued_needs(journey), strict=True))
            by_name.update(zip(usual.needs, valued_needs(usual), strict=True))
            self._valued[id(journey)] = np.array([by_name[need] for need in journey.needs])
        return self._valued[id(journey)]

    def _visits(
        self,
        batch: SimulatedDays,
        experience: ExperiencePlan,
        is_valued: BoolArray,
        state: State,
        luck: RandomStreams,
    ) -> Visits:
        person = batch.arrivals.person
        scores = score_visits(
            batch.plan,
            experience,
            batch.arrivals,
            batch.acceptable_wait,
            batch.steps,
            luck,
            state.disposition[person] + self.learnt,
        )
        if self.keep:
            self._sum(batch, scores)
        self._withdrawals = self._withdrawals.add(batch, self.bank, self.rules.waiting.given_up, luck)
        return Visits(
            person=person,
            bank=np.full(person.size, self.bank),
            score=scores.score,
            harm=np.maximum(scores.harm - self.learnt, 0.0),
            served=scores.served & ~is_valued[batch.arrivals.need] if is_valued.any() else scores.served,
            begins=batch.arrivals.contact == 1,
            time=times(batch.arrivals.draw_id.day.astype(np.int64), batch.arrivals.tick),
            luck_address=batch.arrivals.draw_id,
        )

    def _sum(self, batch: SimulatedDays, scores: VisitScores) -> None:
        felt = sum_scores(batch.plan, batch.arrivals, batch.steps, scores)
        felt = with_withdrawals(felt, batch, self.rules.waiting.given_up)
        totals = batch.compute_totals(self.target_wait_min)
        self.sums.add(batch.days[0].kind, totals, felt)
        month = bisect_right(self.timeline.first_numbers, batch.days[0].number) - 1
        self.staff_cost[month] = self.staff_cost.get(month, 0.0) + totals.staff_cost
        self.cases[month] = self.cases.get(month, CaseTotals()) + totals.cases
        if self.keep_steps:
            self.tables.append(build_scored_table(batch, scores))


@dataclass(frozen=True)
class ScoreSample:
    """Scores and harm that a bank's simulated visits had, by segment and rising score."""

    score: FloatArray  # shape (visits,), without what the person's disposition added
    harm: FloatArray  # shape (causes, visits)
    segment: IntArray  # shape (visits,), the visitors'

    @classmethod
    def of(cls, visits: Visits, disposition: FloatArray, segment: IntArray) -> ScoreSample:
        """Take the scores of visits; ``disposition`` and ``segment`` are each visitor's."""
        score = visits.score - disposition
        order = np.lexsort((score, segment))
        return cls(score[order], visits.harm[:, order], segment[order])

    def drawn(self, u: FloatArray, segment: IntArray) -> IntArray:
        """Visits that are drawn for visitors of the same segment, by rising ``u`` from bad to good.

        Parameters
        ----------
        u, segment : shape (visitors,). A segment that had no visits draws from all.
        """
        begin = np.searchsorted(self.segment, np.arange(segment.max(initial=0) + 2))
        first, size = begin[segment], np.diff(begin)[segment]
        return np.where(size > 0, first + u * size, u * self.score.size).astype(np.int64)

    def harm_of(self, score: FloatArray) -> FloatArray:
        """Harm of visits of which only the score is known, shape (causes, visits).

        As far as it lies below 0, it is put down to the causes in the parts that these visits have.
        """
        of_each = self.harm.sum(axis=1)
        total = of_each.sum()
        parts = of_each / total if total > 0 else np.full(len(HARM_CAUSES), 1 / len(HARM_CAUSES))
        return np.asarray(parts[:, None] * np.maximum(-score, 0.0))


@dataclass(frozen=True)
class _DrawnVisits:
    """The columns of `Visits` that all scored banks and options share."""

    person: IntArray
    score: FloatArray  # without the visitor's disposition
    harm: FloatArray
    time: IntArray
    luck_address: DrawId

    def __getitem__(self, rows: IntArray) -> _DrawnVisits:
        person, score, time = self.person.take(rows), self.score.take(rows), self.time.take(rows)
        return _DrawnVisits(person, score, self.harm.take(rows, axis=1), time, self.luck_address[rows])


@dataclass
class ScoredBank:
    """A bank whose visits have scores from a distribution; people come as often as they do to us."""

    bank: int  # its number
    shape: ScoreShape | None  # its scores; None: those of ``sample``
    sample: ScoreSample  # visits to us on the baseline, or to a bank that is simulated
    disposition_sd: float  # of people
    # our branches on the baseline, whose arrival points also say when people go to this bank
    arrivals: Sequence[BranchAtWork]

    def scoring(self, shape: ScoreShape | None) -> ScoredBank:
        """The bank in an option, in which its visits may score otherwise."""
        return replace(self, shape=shape)

    def month(self, state: State, month: int, luck: RandomStreams, memo: DrawCache) -> Visits:
        """Score the visits of a month."""
        return Visits.together([self._part(at_work, state, month, luck, memo) for at_work in self.arrivals])

    def _part(
        self, at_work: BranchAtWork, state: State, month: int, luck: RandomStreams, memo: DrawCache
    ) -> Visits:
        def of_everybody() -> _DrawnVisits:
            points = at_work.points(month, luck, memo)
            time = times(points.draw_id.day.astype(np.int64), points.tick)
            return self._drawn(points.person, state.segment, points.draw_id, time, luck)

        drawn: _DrawnVisits = memo.get_or_compute(
            (month, id(at_work), id(self.sample), self.shape), of_everybody
        )
        rows = np.flatnonzero((state.bank == self.bank).take(drawn.person))
        return self._judged(drawn[rows], state)

    def visits(
        self, person: IntArray, state: State, who: DrawId, time: IntArray, luck: RandomStreams
    ) -> Visits:
        """Visits of people, scored; by rising luck from bad to good.

        Parameters
        ----------
        person, time : shape (visits,), as those of `Visits`.
        who : whose luck each visit has.
        """
        return self._judged(self._drawn(person, state.segment, who, time, luck), state)

    def _drawn(
        self, person: IntArray, segment: IntArray, who: DrawId, time: IntArray, luck: RandomStreams
    ) -> _DrawnVisits:
        """Visits with the scores of people who add nothing to them.

        All options share these, and all banks whose visits score alike.
        """
        u = luck.uniforms("rival/score", who)
        if self.shape is None:
            row = self.sample.drawn(u, segment.take(person))
            score, harm = self.sample.score.take(row), np.take(self.sample.harm, row, axis=1)
        else:
            # The named spread is that of all visits, dispositions included.
            rest = float(np.sqrt(self.shape.sd**2 - self._spread_of_people(self.shape) ** 2))
            score = normal_quantile(u, self.shape.mean, rest)
            harm = self.sample.harm_of(score)
        return _DrawnVisits(person, score, harm, time, who)

    def _judged(self, drawn: _DrawnVisits, state: State) -> Visits:
        """The same as visits to this bank, with what the visitors' dispositions add."""
        added, harm = state.disposition.take(drawn.person), drawn.harm
        if self.shape is None:
            score = np.clip(drawn.score + added, -1.0, 1.0)
        else:
            sd = self.disposition_sd
            part = self._spread_of_people(self.shape) / sd if sd > 0 else 0.0
            score = np.clip(drawn.score + part * added, -1.0, 1.0)
            harm = self.sample.harm_of(score)
        bank, always = np.full(score.size, self.bank), np.ones(score.size, dtype=bool)
        return Visits(drawn.person, bank, score, harm, always, always, drawn.time, drawn.luck_address)

    def _spread_of_people(self, shape: ScoreShape) -> float:
        """Part of the scores' spread that dispositions make."""
        return min(self.disposition_sd, shape.sd)


Operation = BranchAtWork | ScoredBank
"""A bank at work, or one of its branches."""
