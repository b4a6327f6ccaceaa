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
from journeysim.market.customers.satisfaction import Visits, get_residual_harm, update_satisfaction
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.banks import ScoredBank, ScoreSample, SimulatedBranch, VisitSource
from journeysim.market.dynamics.churn import compute_annual_hazard
from journeysim.market.dynamics.flows import RETAINED_COHORT
from journeysim.market.dynamics.node_attributes import restore_initial_banks
from journeysim.market.dynamics.option_state import MarketCalibration, OptionState
from journeysim.market.dynamics.people import PopulationLayout, assign_population, sample_dispositions
from journeysim.market.dynamics.programmes import count_win_back_warm_up_months
from journeysim.market.dynamics.tenure import (
    SPREAD_WARM_UP_MONTHS,
    sample_initial_tenures,
    solve_tenure_curves,
)
from journeysim.market.network.graph import Network
from journeysim.market.network.schema import generate_network
from journeysim.market.parameters.behaviour import UNKNOWN, Behaviour
from journeysim.market.projection.case_money import count_case_warm_up_months
from journeysim.market.projection.churn_calibration import calibrate_segment_churn
from journeysim.market.projection.first_day import (
    add_new_customers,
    compute_visit_ratio,
    update_prices_and_access,
)
from journeysim.market.projection.month import REPUTATION_PER_SCORE, simulate_month
from journeysim.market.projection.records import MonthRecord, sum_metric
from journeysim.market.settings import CALIBRATION_MONTHS, MONTHS_PER_YEAR, Market, MarketOption, Timeline
from journeysim.market.word_of_mouth import MarketRules
from journeysim.market.word_of_mouth.trace import ReplayTrace
from journeysim.units import FloatArray, IntArray

_HISTORY_VISITS = 12
"""Visits of a past. At .3 a visit, a hundredth of what was before is left."""
_CASE_SETTLING_MONTHS = 3
"""Months after which later contacts of cases come about as often as ever after."""


@dataclass(frozen=True)
class Projection:
    """The results of an option in a replication."""

    option_state: OptionState  # everybody and everything at the end
    months: tuple[MonthRecord, ...]  # the months of the horizon
    # shape (segments,) or (months, segments), served cases a month for which a customer brings the whole
    # margin: those of the baseline, in proportion to how often the same people come
    baseline_cases: FloatArray
    baseline: Projection | None = None  # the baseline's results in the same replication; None for itself

    def build_steps_table(self) -> pl.DataFrame | None:
        """The steps table of our branches in the horizon; None unless steps were kept.

        ``day`` counts from the first day of the horizon. With several branches a last column says which.
        """
        ours = self.option_state.get_our_branches()
        tables = [branch.build_steps_table(with_branch_name=len(ours) > 1) for branch in ours]
        with_steps = [table for table in tables if table is not None]
        if not with_steps:
            return None
        return pl.concat(with_steps)


def project_options(
    options: Sequence[MarketOption],
    baseline: int,
    *,
    seed: int,
    replication: int,
    target_wait_min: float,
    keep_steps: bool = False,
    only: Sequence[int] | None = None,
    threads: int = 1,
    trace: str = "",
) -> list[Projection]:
    """Project every option from the same people over the same months.

    Parameters
    ----------
    options : the options; their markets differ in maps, scores and openings only.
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
    streams, options = RandomStreams(seed, replication), _lengthen_warm_up(options, baseline)
    timeline = options[baseline].market.timeline
    baseline_spec = _calibrate_churn_level(options[baseline], streams, target_wait_min)
    option_state = replace(
        build_initial_state(baseline_spec, timeline, streams, target_wait_min), threads=threads
    )
    baseline_cases = _run_warm_up(option_state, timeline, streams)
    calibrate_segment_churn(option_state, streams)
    chosen = range(len(options)) if only is None else only
    # The baseline goes first, wanted or not: the others ask what is heard on it.
    order = [baseline, *(number for number in chosen if number != baseline)]
    option_states = [option_state.fork(options[number], keep_steps) for number in order]
    for option_state in option_states if trace else ():
        ours = np.flatnonzero(option_state.state.bank == OURS)
        at_start = {"person": ours, "tenure": option_state.state.tenure[ours]}
        option_state.trace = ReplayTrace([] if trace == "stories" else None, at_start=at_start)
    months: list[list[MonthRecord]] = [[] for _ in option_states]
    memo = DrawCache()
    for month in range(timeline.horizon, len(timeline.months)):
        for option_state, records in zip(option_states, months, strict=True):
            update_prices_and_access(option_state, streams, month, month - timeline.horizon)
            add_new_customers(option_state, streams, month - timeline.horizon)
            records.append(simulate_month(option_state, timeline, month, streams, memo))
        memo.clear()
    baseline_projection, *others = (
        Projection(option_state, tuple(records), baseline_cases * compute_visit_ratio(option_state))
        for option_state, records in zip(option_states, months, strict=True)
    )
    projections = [baseline_projection, *(replace(option, baseline=baseline_projection) for option in others)]
    return [projections[order.index(number)] for number in chosen]


def _lengthen_warm_up(options: Sequence[MarketOption], baseline: int) -> Sequence[MarketOption]:
    """Return the options with a warm-up that covers the baseline's slowest need, win-back and spread."""
    baseline_market = options[baseline].market
    months = max(count_case_warm_up_months(baseline_market), count_win_back_warm_up_months(baseline_market))
    if options[baseline].behaviour.leaving.spread != UNKNOWN:
        months = max(months, SPREAD_WARM_UP_MONTHS)
    if months <= baseline_market.burn_in_months:
        return options
    return [replace(option, market=replace(option.market, burn_in_months=months)) for option in options]


def _calibrate_churn_level(
    baseline: MarketOption, streams: RandomStreams, target_wait_min: float
) -> MarketOption:
    """Return a baseline that has a spread but no churn rate with the rate that it has without the spread."""
    behaviour, market = baseline.behaviour, baseline.market
    rules, timeline = behaviour.leaving, market.timeline
    segments = [name for name in market.segments if name not in market.churn_per_year]
    if rules.spread == UNKNOWN or rules.per_year != UNKNOWN or not segments:
        return baseline

    def with_rules(**changes: object) -> MarketOption:
        leaving = rules.model_copy(update=changes)
        return replace(baseline, behaviour=behaviour.model_copy(update={"leaving": leaving}))

    option_state = build_initial_state(with_rules(spread=UNKNOWN), timeline, streams, target_wait_min)
    _run_warm_up(option_state, timeline, streams)
    month = [simulate_month(option_state, timeline, timeline.horizon, streams, DrawCache())]
    lost, customers = (
        sum(sum_metric(month, metric, "segment", name) for name in segments)
        for metric in ("lost", "customer_months")
    )
    return with_rules(per_year=1 - (1 - lost / max(customers, 1.0)) ** MONTHS_PER_YEAR)


def _run_warm_up(option_state: OptionState, timeline: Timeline, streams: RandomStreams) -> FloatArray:
    """Let the baseline find its constants, and freeze them; returns its `Projection.baseline_cases`.

    One burn-in for all replications would share its noise among them, and make their intervals too short.
    """
    memo, records, calibrations = DrawCache(), [], []
    for month in range(timeline.horizon):
        records.append(simulate_month(option_state, timeline, month, streams, memo))
        restore_initial_banks(option_state.market, option_state.state, option_state.layout.bank)
        calibrations.append(option_state.calibration)
        memo.clear()
    option_state.calibration = MarketCalibration.average(calibrations[-CALIBRATION_MONTHS:])
    option_state.is_retained = option_state.state.bank == OURS
    for source in chain.from_iterable(option_state.visit_sources):
        if isinstance(source, SimulatedBranch):
            source.catchment = source.catchment.with_recorded_customers(
                option_state.state.bank == source.bank
            )
    option_state.customers = option_state.count_people()
    option_state.initial_customers = option_state.customers[RETAINED_COHORT].astype(np.int64)
    return np.array(
        [
            sum_metric(records, "served_cases", "segment", name)
            / max(sum_metric(records, "customers", "segment", name), 1.0)
            for name in option_state.market.segments
        ]
    )


def build_initial_state(
    option: MarketOption, timeline: Timeline, streams: RandomStreams, target_wait_min: float
) -> OptionState:
    """The baseline before its burn-in.

    Parameters
    ----------
    option : the baseline.
    target_wait_min : minutes within which a customer should be served.
    """
    market, behaviour = option.market, option.behaviour
    layout = assign_population(market, streams)
    network = build_network(market, streams, layout)
    history_streams = RandomStreams(_derive_history_seed(streams.seed), streams.replication)
    state = _build_blank_population(market, layout, behaviour, streams)
    curves = solve_tenure_curves(market, behaviour.leaving)
    sample_initial_tenures(state, curves, behaviour.leaving, streams)
    visits = _simulate_pilot_visits(
        _build_branches(option, layout, timeline, target_wait_min), state, timeline, history_streams
    )
    branches = _build_branches(option, layout, timeline, target_wait_min)
    samples = _build_score_samples(visits, state)
    scored = [
        ScoredBank(number, bank.scores, sample, behaviour.visits.disposition_sd, branches[OURS])
        for number, (bank, sample) in enumerate(zip(market.banks, samples, strict=True))
    ]
    visit_sources: list[Sequence[VisitSource]] = [
        branches[number] if bank.branches and bank.scores is None else [scored[number]]
        for number, bank in enumerate(market.banks)
    ]
    visit_rate = _estimate_visit_rates(visits[OURS].person, layout, state, market)
    case_rate = _estimate_visit_rates(visits[OURS].person[visits[OURS].begins], layout, state, market)
    residual_harm = np.full(len(market.banks), get_residual_harm(behaviour.complaints))
    _simulate_history(state, scored, visit_rate, behaviour, residual_harm, history_streams)
    mean_gap = 1 / case_rate
    state.idle = np.minimum(
        -np.log(streams.uniforms("idle", _build_draw_ids(state.people))) * mean_gap, state.tenure
    )
    state.idle = state.idle.astype(np.int64)
    no_customers = np.zeros(len(market.segments), dtype=np.int64)
    return OptionState(
        spec=option,
        layout=layout,
        network=network,
        visit_sources=visit_sources,
        residual_harm=residual_harm,
        image=np.zeros(len(market.banks)),
        calibration=MarketCalibration.create_neutral(len(market.banks), len(market.segments)),
        mean_gap_months=mean_gap,
        state=state,
        is_retained=state.bank == OURS,
        initial_customers=no_customers,
        customers=np.zeros((len(market.banks) + 1, len(market.segments))),
        new_customers=np.zeros((market.months, len(market.segments)), dtype=np.int64),
        distance=np.zeros(market.people),
        log_price_ratio=np.zeros(len(market.segments)),
        tenure_curves=curves,
    )


def build_network(market: Market, streams: RandomStreams, layout: PopulationLayout | None = None) -> Network:
    """Return the network of a replication; ``layout`` are its people, if they are known already."""
    if isinstance(market.network, Network):
        return market.network
    return generate_network(
        market.network, market.people, (layout or assign_population(market, streams)).segment, streams
    )


def _build_draw_ids(people: int, number: int = 0) -> DrawId:
    """Whose luck everybody has; ``number`` sets several numbers of a person apart."""
    return DrawId.of(np.arange(people), 0, np.full(people, number, dtype=np.int64))


def _build_blank_population(
    market: Market, layout: PopulationLayout, behaviour: Behaviour, streams: RandomStreams
) -> State:
    """Everybody where they live and bank, before they have lived through anything."""
    people, banks = market.people, len(market.banks)
    draw_id = _build_draw_ids(people)
    months = (
        -np.log(streams.uniforms("tenure", draw_id))
        * 12
        / max(compute_annual_hazard(behaviour.leaving), 1e-6)
    )
    return State(
        segment=layout.segment,
        bank=layout.bank.copy(),
        tenure=np.floor(months).astype(np.int64),
        visits=np.zeros(people, dtype=np.int64),
        idle=np.zeros(people, dtype=np.int64),
        satisfaction=np.zeros(people),
        memory=np.zeros((len(HARM_CAUSES), people)),
        disposition=sample_dispositions(behaviour, draw_id, streams),
        heard=np.zeros((banks, people)),
        known=np.full((banks, people), np.nan),
        left_bank=np.full(people, -1, dtype=np.int64),
        left_month=np.zeros(people, dtype=np.int64),
    )


def _build_branches(
    option: MarketOption, layout: PopulationLayout, timeline: Timeline, target_wait_min: float
) -> list[list[SimulatedBranch]]:
    """The branches of every bank that has maps, by bank."""
    segments, rules = len(option.market.segments), option.rules
    if isinstance(rules, MarketRules) and not list_overridden_rules(rules):
        rules = None
    return [
        [
            SimulatedBranch(
                number,
                branch,
                layout.build_catchment(bank, number, k, segments),
                option.behaviour,
                timeline,
                target_wait_min,
                custom_rules=rules if number == OURS else None,
                engine=option.engine,
            )
            for k, branch in enumerate(bank.branches)
        ]
        for number, bank in enumerate(option.market.banks)
    ]


def _simulate_pilot_visits(
    branches: list[list[SimulatedBranch]], state: State, timeline: Timeline, streams: RandomStreams
) -> list[Visits]:
    """Visits to each bank in the first month that has any to us; where cases go on, in a later one."""
    memo, first_visits, months_with_visits = DrawCache(), [Visits.none() for _ in branches], 0
    for month in range(len(timeline.months)):
        month_visits = [
            Visits.together(
                [
                    Visits.none(),
                    *(branch.simulate_visits(state, month, streams, memo) for branch in bank_branches),
                ]
            )
            for bank_branches in branches
        ]
        if month_visits[OURS].person.size:
            first_visits = month_visits
        months_with_visits += bool(first_visits[OURS].person.size)
        if months_with_visits > _CASE_SETTLING_MONTHS or (
            months_with_visits and not any(branch.has_pending_contacts for branch in branches[OURS])
        ):
            break
    return first_visits


def _build_score_samples(visits: list[Visits], state: State) -> list[ScoreSample]:
    """How the visits of each bank are; those of ours where it has none."""
    samples = [
        ScoreSample.from_visits(
            bank_visits, state.disposition[bank_visits.person], state.segment[bank_visits.person]
        )
        for bank_visits in visits
    ]
    neutral = ScoreSample(np.zeros(1), np.zeros((len(HARM_CAUSES), 1)), np.zeros(1, dtype=np.int64))
    ours = samples[OURS] if samples[OURS].score.size else neutral
    return [sample if sample.score.size else ours for sample in samples]


def _estimate_visit_rates(
    person: IntArray, layout: PopulationLayout, state: State, market: Market
) -> FloatArray:
    """How often each person comes, shape (people,): mean of the segment in that part of town, above 0.

    Parameters
    ----------
    person : shape (visits,), who came to us in a month.
    """
    cell = layout.nearest_branch * len(market.segments) + state.segment
    cells = int(cell.max(initial=0)) + 1
    customers = np.bincount(cell[state.bank == OURS], minlength=cells)
    visits = np.bincount(cell[person], minlength=cells)
    return np.asarray((np.maximum(visits, 0.5) / np.maximum(customers, 1))[cell])


def _simulate_history(
    state: State,
    banks: list[ScoredBank],
    visit_rate: FloatArray,
    behaviour: Behaviour,
    residual_harm: FloatArray,
    streams: RandomStreams,
) -> None:
    """Let everybody live through their last visits to their bank; changes ``state``."""
    for bank in banks:
        mean = float(bank.sample.score.mean()) if bank.distribution is None else bank.distribution.mean
        state.heard[bank.bank] = REPUTATION_PER_SCORE * mean
    state.satisfaction = state.heard_of_own
    expected_visits = state.tenure * visit_rate + streams.uniforms("visits", _build_draw_ids(state.people))
    count = np.floor(expected_visits).astype(np.int64)
    state.visits = np.maximum(count - _HISTORY_VISITS, 0)
    for remaining in range(_HISTORY_VISITS, 0, -1):
        for bank in banks:
            visitors = np.flatnonzero((count >= remaining) & (state.bank == bank.bank))
            draw_id = DrawId.of(visitors, 0, np.full_like(visitors, remaining))
            update_satisfaction(
                state,
                bank.score_visits(visitors, state, draw_id, visitors, streams),
                behaviour,
                residual_harm,
                streams,
            )


def _derive_history_seed(seed: int) -> int:
    """A seed for streams that are apart from those of every replication."""
    return int.from_bytes(blake2b(f"{seed}\0past".encode(), digest_size=7).digest(), "little")
