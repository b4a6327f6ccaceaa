"""One month of the market: visits, satisfaction, word of mouth, churn and choice of bank."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

from journeysim.branch import DrawCache, RandomStreams
from journeysim.market.customers.satisfaction import (
    VisitReaction,
    Visits,
    compute_learning_bonus,
    update_satisfaction,
)
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.attribution import compute_counterfactual_flows
from journeysim.market.dynamics.banks import VisitSource
from journeysim.market.dynamics.moves import BankMoves, apply_bank_choices, build_churn_choice_model
from journeysim.market.dynamics.option_state import OptionState, build_choice_set
from journeysim.market.dynamics.programmes import compute_programme_effects, mark_referred
from journeysim.market.dynamics.propagation import spread_word_of_mouth
from journeysim.market.dynamics.tenure import sample_propensities
from journeysim.market.dynamics.warm_up import calibrate_to_steady_state
from journeysim.market.projection.records import MonthRecord
from journeysim.market.settings import Timeline
from journeysim.market.word_of_mouth import sample_stories, update_reputation
from journeysim.market.word_of_mouth.trace import ReplayTrace
from journeysim.units import IntArray

REPUTATION_PER_SCORE = 0.5
"""Assumption: a bank's default initial reputation is this fraction of the mean score of its visits."""


def simulate_month(
    option: OptionState, timeline: Timeline, month: int, streams: RandomStreams, memo: DrawCache
) -> MonthRecord:
    """Advance one option by a month: visits, satisfaction, word of mouth, churn and choice of bank.

    Modifies ``option`` and returns the month's record.

    Parameters
    ----------
    month : the month, counted from the start of the warm-up.
    memo : a cache that all options share in this month. The baseline must be simulated first.
    """
    state, behaviour, elapsed = option.state, option.behaviour, month - timeline.horizon
    _open_new_banks(option, elapsed)
    state.idle += 1
    sample_propensities(state, option.tenure_curves, month, streams)
    option.treated_counts = {}

    # 1. Visits
    visits = simulate_visits(option, month, streams, memo)

    # 2. Satisfaction
    reactions = update_satisfaction(state, visits, behaviour, option.residual_harm, streams)
    if option.learns_from_complaints:
        _learn_from_complaints(option, visits, reactions)

    # 3. Word of mouth
    stories = sample_stories(visits, behaviour.telling, streams)
    cascade_cache = memo.get_or_compute(("stories", month, behaviour.telling.relay), list)
    exposures, recommendations = spread_word_of_mouth(
        option, stories, visits, reactions, month, elapsed, streams, cascade_cache
    )
    update_reputation(state, exposures, behaviour.hearing)
    record = MonthRecord.from_experiences(option, visits, reactions, stories, exposures)

    # 4. Churn and 5. choice of bank
    effects, choice_constants = (
        compute_programme_effects(option, recommendations, month, elapsed),
        option.calibration.choice_constants,
    )
    if elapsed < 0:
        choice_constants = calibrate_to_steady_state(option, effects, month, elapsed, streams)
    banks = build_choice_set(option, elapsed)
    model = build_churn_choice_model(option, state, banks, choice_constants, effects, month, streams)
    month_end = model.sample_churn_and_choice(month, streams, memo)

    # The people move as sampled. After the warm-up, the reported counts move as expected.
    flows, counterfactual = month_end.sampled, None
    if elapsed >= 0:
        flows = month_end.expected.rescale(option.customers)
        counterfactual = compute_counterfactual_flows(option, banks, effects, month, streams, memo)
    treated_counts = None if effects is None else model.count_treated(effects, flows.before)
    apply_bank_choices(option, month_end.moves, month, streams)
    if effects is not None:
        joiners = month_end.moves.person[month_end.moves.is_voluntary & (month_end.moves.destination == OURS)]
        mark_referred(option, effects, joiners, model.interventions.joins, month, streams)
    option.customers = flows.after

    record.add_customers(option, flows, month_end.sampled, elapsed)
    record.add_word_of_mouth(option, flows, counterfactual)
    if treated_counts is not None:
        record.add_programmes(option, option.treated_counts | treated_counts)
    if option.trace is not None:
        _trace_moves(option.trace, month_end.moves, elapsed)
    return record


def _trace_moves(trace: ReplayTrace, moves: BankMoves, elapsed: int) -> None:
    left, joined = moves.origin == OURS, moves.destination == OURS
    trace.moves.append(
        {
            "month": elapsed + 1,
            "left": moves.person[left],
            "reason": moves.reason[left],
            "joined": moves.person[joined],
        }
    )


def simulate_visits(option: OptionState, month: int, streams: RandomStreams, memo: DrawCache) -> Visits:
    """Simulate a month of visits at every bank, and return them grouped by bank.

    Each person is a customer of exactly one bank.
    """

    def simulate(source: VisitSource) -> Visits:
        return source.simulate_visits(option.state, month, streams, memo)

    sources = [source for bank in option.visit_sources for source in bank]
    if option.threads == 1:
        results = iter([simulate(source) for source in sources])
    else:
        # The C library and NumPy release the GIL, so the threads run in parallel.
        with ThreadPoolExecutor(option.threads) as threads:
            results = threads.map(simulate, sources)
    return Visits.one_after_another(
        [Visits.together([next(results) for _ in bank]) for bank in option.visit_sources]
    )


def _learn_from_complaints(option: OptionState, visits: Visits, reactions: IntArray) -> None:
    """Raise our branches' future visit scores according to this month's resolved complaints."""
    resolved = int(((visits.bank == OURS) & (reactions == VisitReaction.COMPLAINS)).sum())
    customers = int((option.state.bank == OURS).sum())
    for branch in option.get_our_branches():
        branch.learning_bonus = compute_learning_bonus(
            resolved, customers, branch.learning_bonus, option.behaviour.complaints
        )


def _open_new_banks(option: OptionState, month: int) -> None:
    """Set the initial reputation of each bank that opens in this month.

    The reputation is the bank's ``heard`` value, which represents its launch campaign. By default it follows
    from the bank's mean visit score or, if it has no scores, equals our bank's mean reputation.
    """
    reputation = option.state.heard
    for number, bank in enumerate(option.market.banks):
        if bank.share == 0 and bank.opens == month:
            default = (
                reputation[OURS].mean() if bank.scores is None else REPUTATION_PER_SCORE * bank.scores.mean
            )
            reputation[number] = default if bank.heard is None else bank.heard
