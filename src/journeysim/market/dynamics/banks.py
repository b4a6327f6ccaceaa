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
from journeysim.journey import Journey, flag_valued_needs
from journeysim.market.customers.satisfaction import Visits, encode_visit_times
from journeysim.market.customers.state import State
from journeysim.market.dynamics.visit_demand import BranchDemand
from journeysim.market.dynamics.withdrawals import PendingWithdrawals
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.settings import MarketBranch, ScoreDistribution, Timeline
from journeysim.units import BoolArray, FloatArray, IntArray


class DisplacedCustomers(NamedTuple):
    """People whose own branch is closed, and who of them does not come to another one, shape (people,).

    With ``must_discover`` its doors are open, and they go there once to find nobody who serves them.
    """

    catchment: Catchment
    absent: BoolArray | bool
    must_discover: bool


@dataclass
class SimulatedBranch:
    """A branch of a bank, simulated day by day."""

    bank: int  # number of its bank
    branch: MarketBranch  # its maps
    catchment: Catchment  # the people of its part of town
    behaviour: Behaviour  # how its visitors judge
    timeline: Timeline  # all months
    target_wait_min: float  # minutes within which a customer should be served
    # keep, keep_steps: whether to sum up what happens in the branch, and to keep every step
    collects_totals: bool = False
    keep_steps: bool = False
    custom_rules: OwnRules | None = None  # an analyst's own, in place of the map's where they answer
    engine: str = "auto"  # what simulates its days
    baseline: SimulatedBranch | None = None  # the branch as it is on the baseline; None for that itself
    retained_share: FloatArray | float = (
        1.0  # shape (segments,), share of its customers who still come in an option
    )
    absent: BoolArray | bool = False  # shape (people,), who of its part of town no longer comes
    displaced: tuple[
        DisplacedCustomers, ...
    ] = ()  # people near branches that an option has closed, who come here instead
    # score that complaints have taught it to add to every visit's, and to take off its harm
    learning_bonus: float = 0.0
    # sums, tables: what has been summed up and kept
    sums: TotalsByDayKind = field(default_factory=TotalsByDayKind)
    step_tables: list[pl.DataFrame] = field(default_factory=list)
    # of each month that has been summed up, by its number
    staff_cost: dict[int, float] = field(default_factory=dict)
    cases: dict[int, CaseTotals] = field(default_factory=dict)  # likewise
    withdrawal_count: int = 0  # withdrawals among the visits of the latest month
    _withdrawals: PendingWithdrawals = field(default_factory=PendingWithdrawals)
    _pending: PendingContacts | None = None
    _valued_needs_cache: dict[int, BoolArray] = field(
        default_factory=dict
    )  # by the id of a map, see `_valued_needs`
    _plans: dict[int, tuple[Journey, BranchPlan, ExperiencePlan]] = field(default_factory=dict)

    def copy_for_option(
        self, branch: MarketBranch, behaviour: Behaviour, keep_steps: bool
    ) -> SimulatedBranch:
        """The branch in an option, from here on: with other maps, other rules and sums of its own."""
        other = replace(
            self, branch=branch, behaviour=behaviour, collects_totals=True, keep_steps=keep_steps, baseline=self,
            sums=TotalsByDayKind(), step_tables=[], staff_cost={}, cases={}, _pending=None, _plans={}, _valued_needs_cache={},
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
    def demand(self) -> BranchDemand:
        """Whom an option's map expects; on the baseline nobody is compared with anybody."""
        horizon = () if self.baseline is None else self.timeline.months[self.timeline.horizon :]
        months = [month for month in horizon if month.days]
        baseline = self.branch if self.baseline is None else self.baseline.branch
        return BranchDemand(baseline, self.branch, months, self.behaviour.choosing.another_time)

    @property
    def has_pending_contacts(self) -> bool:
        """Whether a case is still to go on."""
        return self._pending is not None and self._pending.has_pending()

    def drop_pending(self, is_gone: BoolArray) -> None:
        """Drop the contacts still to come of people in whose places somebody new lives."""
        if self._pending is not None:
            self._pending.drop_people(is_gone)
        self._withdrawals = self._withdrawals.drop_people(is_gone)

    def build_steps_table(self, *, with_branch_name: bool) -> pl.DataFrame | None:
        """Every step so far, in order of day, arrival and step; None unless they are kept.

        Parameters
        ----------
        with_branch_name : whether a last column says which branch it is.
        """
        if not self.step_tables:
            return None
        first = self.timeline.first_number
        table = concat_by_day(self.step_tables).with_columns(pl.col("day") - first)
        return table.with_columns(pl.lit(self.branch.name).alias("branch")) if with_branch_name else table

    def simulate_visits(self, state: State, month: int, streams: RandomStreams, memo: DrawCache) -> Visits:
        """Simulate the days of a month for the people who are customers now, and add their withdrawals."""
        visits = [
            self._score_batch(batch, experience, self._get_valued_needs(journey), state, streams)
            for journey, days in self._group_days_by_map(month, streams)
            for batch, experience in self._simulate_days(journey, days, state, month, streams, memo)
        ]
        self.withdrawal_count, dates = 0, self.timeline.months[month].days
        if self._withdrawals.pending and dates:
            due, self._withdrawals = self._withdrawals.split(dates[-1][0], state.bank == self.bank)
            self.withdrawal_count = due.person.size
            visits.append(due)
        return Visits.together(visits) if visits else Visits.none()

    def _group_days_by_map(self, month: int, streams: RandomStreams) -> list[tuple[Journey, list[OpenDay]]]:
        """The month's days in runs on which one map holds; in order, as contacts follow on earlier days."""
        baseline = self.branch.journey
        if self.branch.period is None and baseline.arrivals.recorded is None:
            return [(baseline, list(self.open_days[month]))] if self.open_days[month] else []
        days_by_map: list[tuple[Journey, list[OpenDay]]] = []
        for open_day in self.open_days[month]:
            journey = self.branch.on(open_day.date)
            day = assign_log_day(open_day, journey.arrivals.recorded, streams)
            if not days_by_map or days_by_map[-1][0] is not journey:
                days_by_map.append((journey, []))
            days_by_map[-1][1].append(day)
        return days_by_map

    def _simulate_days(
        self,
        journey: Journey,
        days: Sequence[OpenDay],
        state: State,
        month: int,
        streams: RandomStreams,
        memo: DrawCache,
    ) -> Iterator[tuple[SimulatedDays, ExperiencePlan]]:
        if self._pending is None:
            all_days = list(chain.from_iterable(self.open_days))
            self._pending = PendingContacts(all_days, self.timeline.skipped_numbers)
        plan, experience = self._get_plans(journey)
        ours, catchment, bookers = state.bank == self.bank, self.catchment, self.catchment
        is_here, surprised = ours & np.logical_not(self.absent), None
        # People learn that nobody serves them when they come.
        expected = self.demand.changed_visits
        is_aware = state.idle <= month - (self.demand.first_unserved_month or self.timeline.horizon)
        if month in expected:
            frequency = self.demand.rescheduled_visits[month].crowding(self.retained_share)
            catchment = replace(catchment, members_per_customer=catchment.members_per_customer * frequency)
            # Who still comes takes the appointments that there are.
            bookers = replace(
                bookers,
                members_per_customer=bookers.members_per_customer
                / np.where(self.retained_share > 0, self.retained_share, 1.0),
            )
            if expected[month].unserved.any():
                surprised = np.where(is_aware, 0.0, (1 / frequency)[state.segment])
                is_here = ours & (is_here | ~is_aware)
        displaced = tuple(
            BranchCustomers(people, ours & np.logical_not(absent) & (is_aware | (not must_discover)))
            for people, absent, must_discover in self.displaced
        )
        market = BranchInMarket(BranchCustomers(bookers, is_here), catchment, memo, displaced, surprised)
        batches = simulate_batches(
            journey,
            days,
            streams,
            rules=self.custom_rules,
            engine=self.engine,
            pending=self._pending,
            market=market,
            map_plan=plan,
            baseline=None if self.baseline is None else self.baseline.branch.on(days[0].date),
        )
        for batch in batches:
            yield batch, experience

    def get_potential_visits(self, month: int, streams: RandomStreams, memo: DrawCache) -> CandidateArrivals:
        """Everything that may become a visit in a month, to this bank or another."""
        points: CandidateArrivals = memo.get_or_compute(
            (month, id(self)), lambda: self._sample_potential_visits(month, streams, memo)
        )
        return points

    def _sample_potential_visits(
        self, month: int, streams: RandomStreams, memo: DrawCache
    ) -> CandidateArrivals:
        """Draw them, in the order of time."""
        parts = [
            self.catchment.draw_candidates(plan, batch, streams, memo)
            for journey, days in self._group_days_by_map(month, streams)
            for plan, batch in split_into_batches(journey, days, map_plan=self._get_plans(journey)[0])
        ]
        if len(parts) == 1:
            return parts[0]
        points = CandidateArrivals.together(parts) if parts else CandidateArrivals.empty()
        return points[
            np.argsort(encode_visit_times(points.draw_id.day.astype(np.int64), points.tick), kind="stable")
        ]

    def _get_plans(self, journey: Journey) -> tuple[BranchPlan, ExperiencePlan]:
        if id(journey) not in self._plans:
            month = self.timeline.months[self.timeline.horizon]
            baseline = journey if self.baseline is None else self.baseline.branch.journey
            plan = compile_plan_with_bookings(baseline, journey, [day for _, day in month.days])
            self._plans[id(journey)] = journey, plan, compile_experience(journey, plan, self.behaviour)
        _, plan, experience = self._plans[id(journey)]
        return plan, experience

    def _get_valued_needs(self, journey: Journey) -> BoolArray:
        """Return which needs of a map earn the value of an outcome, and so no share of the margin.

        The baseline decides for the needs that it has, because served cases are compared with its own.
        """
        if id(journey) not in self._valued_needs_cache:
            baseline = journey if self.baseline is None else self.baseline.branch.journey
            by_name = dict(zip(journey.needs, flag_valued_needs(journey), strict=True))
            by_name.update(zip(baseline.needs, flag_valued_needs(baseline), strict=True))
            self._valued_needs_cache[id(journey)] = np.array([by_name[need] for need in journey.needs])
        return self._valued_needs_cache[id(journey)]

    def _score_batch(
        self,
        batch: SimulatedDays,
        experience: ExperiencePlan,
        is_valued: BoolArray,
        state: State,
        streams: RandomStreams,
    ) -> Visits:
        person = batch.arrivals.person
        scores = score_visits(
            batch.plan,
            experience,
            batch.arrivals,
            batch.acceptable_wait,
            batch.steps,
            streams,
            state.disposition[person] + self.learning_bonus,
        )
        if self.collects_totals:
            self._add_to_totals(batch, scores)
        self._withdrawals = self._withdrawals.add(batch, self.bank, self.behaviour.waiting.given_up, streams)
        return Visits(
            person=person,
            bank=np.full(person.size, self.bank),
            score=scores.score,
            harm=np.maximum(scores.harm - self.learning_bonus, 0.0),
            served=scores.served & ~is_valued[batch.arrivals.need] if is_valued.any() else scores.served,
            begins=batch.arrivals.contact == 1,
            time=encode_visit_times(batch.arrivals.draw_id.day.astype(np.int64), batch.arrivals.tick),
            luck_address=batch.arrivals.draw_id,
        )

    def _add_to_totals(self, batch: SimulatedDays, scores: VisitScores) -> None:
        score_totals = sum_scores(batch.plan, batch.arrivals, batch.steps, scores)
        score_totals = with_withdrawals(score_totals, batch, self.behaviour.waiting.given_up)
        totals = batch.compute_totals(self.target_wait_min)
        self.sums.add(batch.days[0].kind, totals, score_totals)
        month = bisect_right(self.timeline.first_numbers, batch.days[0].number) - 1
        self.staff_cost[month] = self.staff_cost.get(month, 0.0) + totals.staff_cost
        self.cases[month] = self.cases.get(month, CaseTotals()) + totals.cases
        if self.keep_steps:
            self.step_tables.append(build_scored_table(batch, scores))


@dataclass(frozen=True)
class ScoreSample:
    """Scores and harm that a bank's simulated visits had, by segment and rising score."""

    score: FloatArray  # shape (visits,), without what the person's disposition added
    harm: FloatArray  # shape (causes, visits)
    segment: IntArray  # shape (visits,), the visitors'

    @classmethod
    def from_visits(cls, visits: Visits, disposition: FloatArray, segment: IntArray) -> ScoreSample:
        """Take the scores of visits; ``disposition`` and ``segment`` are each visitor's."""
        score = visits.score - disposition
        order = np.lexsort((score, segment))
        return cls(score[order], visits.harm[:, order], segment[order])

    def sample_rows(self, u: FloatArray, segment: IntArray) -> IntArray:
        """Visits that are drawn for visitors of the same segment, by rising ``u`` from bad to good.

        Parameters
        ----------
        u, segment : shape (visitors,). A segment that had no visits draws from all.
        """
        begin = np.searchsorted(self.segment, np.arange(segment.max(initial=0) + 2))
        first, size = begin[segment], np.diff(begin)[segment]
        return np.where(size > 0, first + u * size, u * self.score.size).astype(np.int64)

    def estimate_harm(self, score: FloatArray) -> FloatArray:
        """Harm of visits of which only the score is known, shape (causes, visits).

        As far as it lies below 0, it is put down to the causes in the parts that these visits have.
        """
        by_cause = self.harm.sum(axis=1)
        total = by_cause.sum()
        parts = by_cause / total if total > 0 else np.full(len(HARM_CAUSES), 1 / len(HARM_CAUSES))
        return np.asarray(parts[:, None] * np.maximum(-score, 0.0))


@dataclass(frozen=True)
class _SampledVisits:
    """The columns of `Visits` that all scored banks and options share."""

    person: IntArray
    score: FloatArray  # without the visitor's disposition
    harm: FloatArray
    time: IntArray
    draw_id: DrawId

    def __getitem__(self, rows: IntArray) -> _SampledVisits:
        person, score, time = self.person.take(rows), self.score.take(rows), self.time.take(rows)
        return _SampledVisits(person, score, self.harm.take(rows, axis=1), time, self.draw_id[rows])


@dataclass
class ScoredBank:
    """A bank whose visits have scores from a distribution; people come as often as they do to us."""

    bank: int  # its number
    distribution: ScoreDistribution | None  # its scores; None: those of ``sample``
    sample: ScoreSample  # visits to us on the baseline, or to a bank that is simulated
    disposition_sd: float  # of people
    # our branches on the baseline, whose arrival points also say when people go to this bank
    arrival_sources: Sequence[SimulatedBranch]

    def with_scores(self, distribution: ScoreDistribution | None) -> ScoredBank:
        """The bank in an option, in which its visits may score otherwise."""
        return replace(self, distribution=distribution)

    def simulate_visits(self, state: State, month: int, streams: RandomStreams, memo: DrawCache) -> Visits:
        """Score the visits of a month."""
        return Visits.together(
            [self._simulate_catchment(branch, state, month, streams, memo) for branch in self.arrival_sources]
        )

    def _simulate_catchment(
        self, branch: SimulatedBranch, state: State, month: int, streams: RandomStreams, memo: DrawCache
    ) -> Visits:
        def sample_all() -> _SampledVisits:
            points = branch.get_potential_visits(month, streams, memo)
            time = encode_visit_times(points.draw_id.day.astype(np.int64), points.tick)
            return self._sample_scores(points.person, state.segment, points.draw_id, time, streams)

        sampled: _SampledVisits = memo.get_or_compute(
            (month, id(branch), id(self.sample), self.distribution), sample_all
        )
        rows = np.flatnonzero((state.bank == self.bank).take(sampled.person))
        return self._add_dispositions(sampled[rows], state)

    def score_visits(
        self, person: IntArray, state: State, draw_id: DrawId, time: IntArray, streams: RandomStreams
    ) -> Visits:
        """Visits of people, scored; by rising luck from bad to good.

        Parameters
        ----------
        person, time : shape (visits,), as those of `Visits`.
        draw_id : whose luck each visit has.
        """
        return self._add_dispositions(
            self._sample_scores(person, state.segment, draw_id, time, streams), state
        )

    def _sample_scores(
        self, person: IntArray, segment: IntArray, draw_id: DrawId, time: IntArray, streams: RandomStreams
    ) -> _SampledVisits:
        """Visits with the scores of people who add nothing to them.

        All options share these, and all banks whose visits score alike.
        """
        u = streams.uniforms("rival/score", draw_id)
        if self.distribution is None:
            row = self.sample.sample_rows(u, segment.take(person))
            score, harm = self.sample.score.take(row), np.take(self.sample.harm, row, axis=1)
        else:
            # The named spread is that of all visits, dispositions included.
            residual_sd = float(
                np.sqrt(self.distribution.sd**2 - self._limit_disposition_sd(self.distribution) ** 2)
            )
            score = normal_quantile(u, self.distribution.mean, residual_sd)
            harm = self.sample.estimate_harm(score)
        return _SampledVisits(person, score, harm, time, draw_id)

    def _add_dispositions(self, sampled: _SampledVisits, state: State) -> Visits:
        """The same as visits to this bank, with what the visitors' dispositions add."""
        added, harm = state.disposition.take(sampled.person), sampled.harm
        if self.distribution is None:
            score = np.clip(sampled.score + added, -1.0, 1.0)
        else:
            sd = self.disposition_sd
            part = self._limit_disposition_sd(self.distribution) / sd if sd > 0 else 0.0
            score = np.clip(sampled.score + part * added, -1.0, 1.0)
            harm = self.sample.estimate_harm(score)
        bank, always = np.full(score.size, self.bank), np.ones(score.size, dtype=bool)
        return Visits(sampled.person, bank, score, harm, always, always, sampled.time, sampled.draw_id)

    def _limit_disposition_sd(self, distribution: ScoreDistribution) -> float:
        """Part of the scores' spread that dispositions make."""
        return min(self.disposition_sd, distribution.sd)


VisitSource = SimulatedBranch | ScoredBank
"""A bank at work, or one of its branches."""
