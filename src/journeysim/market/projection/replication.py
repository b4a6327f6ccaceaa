"""One replication of a scenario with a market: all its options together, so that they share its luck.

It begins with a past. Opinions move with every visit, so people who come once in years would take decades to
be where their visits bring them. A month of the baseline, under luck of its own, says how visits score and
how often people come; everybody has lived through some of them. Assumption: the past was like that month.
Then the baseline burns in and finds the constants that make it stand still. From there each option goes its
own way.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from hashlib import blake2b
from itertools import chain

import numpy as np
import polars as pl

from journeysim.branch import DrawCache, DrawId, RandomStreams
from journeysim.branch.engines.custom_rules import list_overridden_rules
from journeysim.experience import HARM_CAUSES
from journeysim.market.customers.satisfaction import Visits, harm_left, live_through
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.banks import BranchAtWork, Operation, ScoredBank, ScoreSample
from journeysim.market.dynamics.churn import yearly_hazard
from journeysim.market.dynamics.flows import RETAINED
from journeysim.market.dynamics.node_attributes import restore_banks
from journeysim.market.dynamics.option_state import Constants, World
from journeysim.market.dynamics.people import Places, dispositions, settle_in
from journeysim.market.dynamics.programmes import count_programme_months
from journeysim.market.dynamics.tenure import SPREAD_WARM_UP_MONTHS, draw_initial_tenures, solve_curves
from journeysim.market.network.graph import Network
from journeysim.market.network.schema import made_network
from journeysim.market.parameters.behaviour import UNKNOWN, Behaviour
from journeysim.market.projection.case_money import count_case_months
from journeysim.market.projection.churn_calibration import calibrate_segment_churn
from journeysim.market.projection.first_day import suit_month, visits_more_often, welcome
from journeysim.market.projection.month import HEARD_OF_SCORE, simulate_month
from journeysim.market.projection.records import MonthRecord, total
from journeysim.market.settings import MONTHS_PER_YEAR, SETTLED_MONTHS, Alternative, Market, Timeline
from journeysim.market.word_of_mouth import MarketRules
from journeysim.market.word_of_mouth.trace import Trace
from journeysim.units import FloatArray, IntArray

_REMEMBERED = 12
"""Visits of a past. At .3 a visit, a hundredth of what was before is left."""
_CASES_MONTHS = 3
"""Months after which later contacts of cases come about as often as ever after."""


@dataclass(frozen=True)
class Projected:
    """The results of an option in a replication."""

    world: World  # everybody and everything at the end
    months: tuple[MonthRecord, ...]  # the months of the horizon
    # shape (segments,) or (months, segments), served cases a month for which a customer brings the whole
    # margin: those of the baseline, in proportion to how often the same people come
    usual_cases: FloatArray
    baseline: Projected | None = None  # the baseline's results in the same replication; None for itself

    def steps(self) -> pl.DataFrame | None:
        """The steps table of our branches in the horizon; None unless steps were kept.

        ``day`` counts from the first day of the horizon. With several branches a last column says which.
        """
        ours = self.world.ours()
        tables = [branch.steps_table(named=len(ours) > 1) for branch in ours]
        with_steps = [table for table in tables if table is not None]
        if not with_steps:
            return None
        return pl.concat(with_steps)


def project(
    alternatives: Sequence[Alternative],
    baseline: int,
    *,
    seed: int,
    replication: int,
    target_wait_min: float,
    keep_steps: bool = False,
    only: Sequence[int] | None = None,
    threads: int = 1,
    trace: str = "",
) -> list[Projected]:
    """Project every option from the same people over the same months.

    Parameters
    ----------
    alternatives : the options; their markets differ in maps, scores and openings only.
    baseline : number of the one that the burn-in follows.
    seed, replication : whose luck it is.
    target_wait_min : minutes within which a customer should be served.
    keep_steps : whether to keep every step of every visit of ours.
    only : numbers of the options to project; None: all.
    threads : in which branches are simulated; the results are the same.
    trace : ``customers`` records who joins and leaves us in ``world.trace``, ``stories`` also who tells whom.

    Returns
    -------
    In the order of the options, or of ``only``. An option's numbers do not depend on the others.
    """
    luck, alternatives = RandomStreams(seed, replication), _lengthen_warm_up(alternatives, baseline)
    timeline = alternatives[baseline].market.timeline
    usual = _with_churn_level(alternatives[baseline], luck, target_wait_min)
    world = replace(world_at_start(usual, timeline, luck, target_wait_min), threads=threads)
    usual_cases = _burn_in(world, timeline, luck)
    calibrate_segment_churn(world, luck)
    chosen = range(len(alternatives)) if only is None else only
    # The baseline goes first, wanted or not: the others ask what is heard on it.
    order = [baseline, *(number for number in chosen if number != baseline)]
    worlds = [world.branch_out(alternatives[number], keep_steps) for number in order]
    for world in worlds if trace else ():
        ours = np.flatnonzero(world.state.bank == OURS)
        at_start = {"person": ours, "tenure": world.state.tenure[ours]}
        world.trace = Trace([] if trace == "stories" else None, at_start=at_start)
    months: list[list[MonthRecord]] = [[] for _ in worlds]
    memo = DrawCache()
    for month in range(timeline.horizon, len(timeline.months)):
        for world, records in zip(worlds, months, strict=True):
            suit_month(world, luck, month, month - timeline.horizon)
            welcome(world, luck, month - timeline.horizon)
            records.append(simulate_month(world, timeline, month, luck, memo))
        memo.clear()
    of_baseline, *others = (
        Projected(world, tuple(records), usual_cases * visits_more_often(world))
        for world, records in zip(worlds, months, strict=True)
    )
    projected = [of_baseline, *(replace(option, baseline=of_baseline) for option in others)]
    return [projected[order.index(number)] for number in chosen]


def _lengthen_warm_up(alternatives: Sequence[Alternative], baseline: int) -> Sequence[Alternative]:
    """Return the options with a warm-up that covers the baseline's slowest need, win-back and spread."""
    usual = alternatives[baseline].market
    months = max(count_case_months(usual), count_programme_months(usual))
    if alternatives[baseline].behaviour.leaving.spread != UNKNOWN:
        months = max(months, SPREAD_WARM_UP_MONTHS)
    if months <= usual.burn_in_months:
        return alternatives
    return [replace(option, market=replace(option.market, burn_in_months=months)) for option in alternatives]


def _with_churn_level(baseline: Alternative, luck: RandomStreams, target_wait_min: float) -> Alternative:
    """Return a baseline that has a spread but no churn rate with the rate that it has without the spread."""
    behaviour, market = baseline.behaviour, baseline.market
    rules, timeline = behaviour.leaving, market.timeline
    segments = [name for name in market.segments if name not in market.churn_per_year]
    if rules.spread == UNKNOWN or rules.per_year != UNKNOWN or not segments:
        return baseline

    def with_rules(**changes: object) -> Alternative:
        leaving = rules.model_copy(update=changes)
        return replace(baseline, behaviour=behaviour.model_copy(update={"leaving": leaving}))

    world = world_at_start(with_rules(spread=UNKNOWN), timeline, luck, target_wait_min)
    _burn_in(world, timeline, luck)
    month = [simulate_month(world, timeline, timeline.horizon, luck, DrawCache())]
    lost, customers = (
        sum(total(month, metric, "segment", name) for name in segments)
        for metric in ("lost", "customer_months")
    )
    return with_rules(per_year=1 - (1 - lost / max(customers, 1.0)) ** MONTHS_PER_YEAR)


def _burn_in(world: World, timeline: Timeline, luck: RandomStreams) -> FloatArray:
    """Let the baseline find its constants, and freeze them; returns its `Projected.usual_cases`.

    One burn-in for all replications would share its noise among them, and make their intervals too short.
    """
    memo, records, constants = DrawCache(), [], []
    for month in range(timeline.horizon):
        records.append(simulate_month(world, timeline, month, luck, memo))
        restore_banks(world.market, world.state, world.places.bank)
        constants.append(world.constants)
        memo.clear()
    world.constants = Constants.mean(constants[-SETTLED_MONTHS:])
    world.stayers = world.state.bank == OURS
    for at_work in chain.from_iterable(world.operations):
        if isinstance(at_work, BranchAtWork):
            at_work.crowd = at_work.crowd.with_recorded_customers(world.state.bank == at_work.bank)
    world.customers = world.count()
    world.at_start = world.customers[RETAINED].astype(np.int64)
    return np.array(
        [
            total(records, "served_cases", "segment", name)
            / max(total(records, "customers", "segment", name), 1.0)
            for name in world.market.segments
        ]
    )


def world_at_start(
    alternative: Alternative, timeline: Timeline, luck: RandomStreams, target_wait_min: float
) -> World:
    """The baseline before its burn-in.

    Parameters
    ----------
    alternative : the baseline.
    target_wait_min : minutes within which a customer should be served.
    """
    market, behaviour = alternative.market, alternative.behaviour
    places = settle_in(market, luck)
    network = build_network(market, luck, places)
    past = RandomStreams(_seed_of_past(luck.seed), luck.replication)
    state = _strangers(market, places, behaviour, luck)
    curves = solve_curves(market, behaviour.leaving)
    draw_initial_tenures(state, curves, behaviour.leaving, luck)
    visits = _first_visits(_branches(alternative, places, timeline, target_wait_min), state, timeline, past)
    branches = _branches(alternative, places, timeline, target_wait_min)
    samples = _samples(visits, state)
    scored = [
        ScoredBank(number, bank.scores, sample, behaviour.visits.disposition_sd, branches[OURS])
        for number, (bank, sample) in enumerate(zip(market.banks, samples, strict=True))
    ]
    operations: list[Sequence[Operation]] = [
        branches[number] if bank.branches and bank.scores is None else [scored[number]]
        for number, bank in enumerate(market.banks)
    ]
    often = _visits_a_month(visits[OURS].person, places, state, market)
    begun = _visits_a_month(visits[OURS].person[visits[OURS].begins], places, state, market)
    recovered = np.full(len(market.banks), harm_left(behaviour.complaints))
    _live_past(state, scored, often, behaviour, recovered, past)
    usual_gap = 1 / begun
    state.idle = np.minimum(-np.log(luck.uniforms("idle", _address(state.people))) * usual_gap, state.tenure)
    state.idle = state.idle.astype(np.int64)
    nobody = np.zeros(len(market.segments), dtype=np.int64)
    return World(
        alternative=alternative,
        places=places,
        network=network,
        operations=operations,
        recovered=recovered,
        image=np.zeros(len(market.banks)),
        constants=Constants.none(len(market.banks), len(market.segments)),
        usual_gap_months=usual_gap,
        state=state,
        stayers=state.bank == OURS,
        at_start=nobody,
        customers=np.zeros((len(market.banks) + 1, len(market.segments))),
        joined=np.zeros((market.months, len(market.segments)), dtype=np.int64),
        distance=np.zeros(market.people),
        price=np.zeros(len(market.segments)),
        curves=curves,
    )


def build_network(market: Market, luck: RandomStreams, places: Places | None = None) -> Network:
    """Return the network of a replication; ``places`` are its people, if they are known already."""
    if isinstance(market.network, Network):
        return market.network
    return made_network(market.network, market.people, (places or settle_in(market, luck)).segment, luck)


def _address(people: int, number: int = 0) -> DrawId:
    """Whose luck everybody has; ``number`` sets several numbers of a person apart."""
    return DrawId.of(np.arange(people), 0, np.full(people, number, dtype=np.int64))


def _strangers(market: Market, places: Places, behaviour: Behaviour, luck: RandomStreams) -> State:
    """Everybody where they live and bank, before they have lived through anything."""
    people, banks = market.people, len(market.banks)
    who = _address(people)
    months = -np.log(luck.uniforms("tenure", who)) * 12 / max(yearly_hazard(behaviour.leaving), 1e-6)
    return State(
        segment=places.segment,
        bank=places.bank.copy(),
        tenure=np.floor(months).astype(np.int64),
        visits=np.zeros(people, dtype=np.int64),
        idle=np.zeros(people, dtype=np.int64),
        satisfaction=np.zeros(people),
        memory=np.zeros((len(HARM_CAUSES), people)),
        disposition=dispositions(behaviour, who, luck),
        heard=np.zeros((banks, people)),
        known=np.full((banks, people), np.nan),
        left_bank=np.full(people, -1, dtype=np.int64),
        left_month=np.zeros(people, dtype=np.int64),
    )


def _branches(
    alternative: Alternative, places: Places, timeline: Timeline, target_wait_min: float
) -> list[list[BranchAtWork]]:
    """The branches of every bank that has maps, by bank."""
    segments, rules = len(alternative.market.segments), alternative.rules
    if isinstance(rules, MarketRules) and not list_overridden_rules(rules):
        rules = None
    return [
        [
            BranchAtWork(
                number,
                branch,
                places.crowd(bank, number, k, segments),
                alternative.behaviour,
                timeline,
                target_wait_min,
                own_rules=rules if number == OURS else None,
                engine=alternative.engine,
            )
            for k, branch in enumerate(bank.branches)
        ]
        for number, bank in enumerate(alternative.market.banks)
    ]


def _first_visits(
    branches: list[list[BranchAtWork]], state: State, timeline: Timeline, luck: RandomStreams
) -> list[Visits]:
    """Visits to each bank in the first month that has any to us; where cases go on, in a later one."""
    memo, first_visits, since = DrawCache(), [Visits.none() for _ in branches], 0
    for month in range(len(timeline.months)):
        of_month = [
            Visits.together([Visits.none(), *(branch.month(state, month, luck, memo) for branch in of_bank)])
            for of_bank in branches
        ]
        if of_month[OURS].person.size:
            first_visits = of_month
        since += bool(first_visits[OURS].person.size)
        if since > _CASES_MONTHS or (since and not any(branch.expects_contacts for branch in branches[OURS])):
            break
    return first_visits


def _samples(visits: list[Visits], state: State) -> list[ScoreSample]:
    """How the visits of each bank are; those of ours where it has none."""
    samples = [
        ScoreSample.of(of_bank, state.disposition[of_bank.person], state.segment[of_bank.person])
        for of_bank in visits
    ]
    nobody = ScoreSample(np.zeros(1), np.zeros((len(HARM_CAUSES), 1)), np.zeros(1, dtype=np.int64))
    ours = samples[OURS] if samples[OURS].score.size else nobody
    return [sample if sample.score.size else ours for sample in samples]


def _visits_a_month(person: IntArray, places: Places, state: State, market: Market) -> FloatArray:
    """How often each person comes, shape (people,): mean of the segment in that part of town, above 0.

    Parameters
    ----------
    person : shape (visits,), who came to us in a month.
    """
    cell = places.near * len(market.segments) + state.segment
    cells = int(cell.max(initial=0)) + 1
    customers = np.bincount(cell[state.bank == OURS], minlength=cells)
    visits = np.bincount(cell[person], minlength=cells)
    return np.asarray((np.maximum(visits, 0.5) / np.maximum(customers, 1))[cell])


def _live_past(
    state: State,
    banks: list[ScoredBank],
    visits_a_month: FloatArray,
    behaviour: Behaviour,
    recovered: FloatArray,
    luck: RandomStreams,
) -> None:
    """Let everybody live through their last visits to their bank; changes ``state``."""
    for bank in banks:
        mean = float(bank.sample.score.mean()) if bank.shape is None else bank.shape.mean
        state.heard[bank.bank] = HEARD_OF_SCORE * mean
    state.satisfaction = state.heard_of_own
    often = state.tenure * visits_a_month + luck.uniforms("visits", _address(state.people))
    count = np.floor(often).astype(np.int64)
    state.visits = np.maximum(count - _REMEMBERED, 0)
    for still_to_come in range(_REMEMBERED, 0, -1):
        for bank in banks:
            mine = np.flatnonzero((count >= still_to_come) & (state.bank == bank.bank))
            who = DrawId.of(mine, 0, np.full_like(mine, still_to_come))
            live_through(state, bank.visits(mine, state, who, mine, luck), behaviour, recovered, luck)


def _seed_of_past(seed: int) -> int:
    """A seed for streams that are apart from those of every replication."""
    return int.from_bytes(blake2b(f"{seed}\0past".encode(), digest_size=7).digest(), "little")
