"""One month of the market: visits, satisfaction, word of mouth, churn and choice of bank."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

from journeysim.branch import DrawCache, RandomStreams
from journeysim.market.customers.satisfaction import Temper, Visits, learnt_from, live_through
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.attribution import expect_without_word_of_mouth
from journeysim.market.dynamics.banks import Operation
from journeysim.market.dynamics.moves import Moves, apply_moves, move_model
from journeysim.market.dynamics.option_state import World, banks_open
from journeysim.market.dynamics.programmes import mark_referred, treatment
from journeysim.market.dynamics.propagation import propagate
from journeysim.market.dynamics.tenure import draw_propensities
from journeysim.market.dynamics.warm_up import calibrate_constants
from journeysim.market.projection.records import MonthRecord
from journeysim.market.settings import Timeline
from journeysim.market.word_of_mouth import stories_of, take_in
from journeysim.market.word_of_mouth.trace import Trace
from journeysim.units import IntArray

HEARD_OF_SCORE = 0.5
"""What is heard of a bank, as a part of the mean score of its visits, where nothing else is known:
assumption."""


def simulate_month(
    world: World, timeline: Timeline, month: int, luck: RandomStreams, memo: DrawCache
) -> MonthRecord:
    """Simulate a month of an option and return its record; changes ``world``.

    Parameters
    ----------
    month : its number, from the start of the warm-up.
    memo : shared by the options of this month, of which the baseline is simulated first.
    """
    state, behaviour, since = world.state, world.behaviour, month - timeline.horizon
    _open_banks(world, since)
    state.idle += 1
    draw_propensities(state, world.curves, month, luck)
    world.treated = {}

    # 1. Visits
    visits = visits_of(world, month, luck, memo)

    # 2. Satisfaction
    temper = live_through(state, visits, behaviour, world.recovered, luck)
    if world.learns:
        _learn(world, visits, temper)

    # 3. Word of mouth
    stories = stories_of(visits, behaviour.telling, luck)
    reached = memo.get_or_compute(("stories", month, behaviour.telling.relay), list)
    heard, recommended = propagate(world, stories, visits, temper, month, since, luck, reached)
    take_in(state, heard, behaviour.hearing)
    record = MonthRecord.of_experiences(world, visits, temper, stories, heard)

    # 4. Churn and 5. choice of bank
    treated, constants = treatment(world, recommended, month, since), world.constants.choosing
    if since < 0:
        constants = calibrate_constants(world, treated, month, since, luck)
    banks = banks_open(world, since)
    model = move_model(world, state, banks, constants, treated, month, luck)
    end = model.sample(month, luck, memo)

    # The people move as sampled. After the warm-up, the reported counts move as expected.
    counted, without = end.sampled, None
    if since >= 0:
        counted = end.expected.scaled_to(world.customers)
        without = expect_without_word_of_mouth(world, banks, treated, month, luck, memo)
    paid_for = None if treated is None else model.count_treated(treated, counted.before)
    apply_moves(world, end.moves, month, luck)
    if treated is not None:
        joiners = end.moves.person[end.moves.is_voluntary & (end.moves.destination == OURS)]
        mark_referred(world, treated, joiners, model.interventions.joins, month, luck)
    world.customers = counted.after

    record.add_customers(world, counted, end.sampled, since)
    record.add_word_of_mouth(world, counted, without)
    if paid_for is not None:
        record.add_programmes(world, world.treated | paid_for)
    if world.trace is not None:
        _trace_moves(world.trace, end.moves, since)
    return record


def _trace_moves(trace: Trace, moves: Moves, since: int) -> None:
    left, joined = moves.origin == OURS, moves.destination == OURS
    trace.moves.append(
        {
            "month": since + 1,
            "left": moves.person[left],
            "reason": moves.reason[left],
            "joined": moves.person[joined],
        }
    )


def visits_of(world: World, month: int, luck: RandomStreams, memo: DrawCache) -> Visits:
    """Visits of all banks' customers in a month, by bank: nobody is a customer of two."""

    def visits(operation: Operation) -> Visits:
        return operation.month(world.state, month, luck, memo)

    at_work = [operation for bank in world.operations for operation in bank]
    if world.threads == 1:
        results = iter([visits(operation) for operation in at_work])
    else:
        # The C library and NumPy let other threads run meanwhile.
        with ThreadPoolExecutor(world.threads) as threads:
            results = threads.map(visits, at_work)
    return Visits.one_after_another(
        [Visits.together([next(results) for _ in bank]) for bank in world.operations]
    )


def _learn(world: World, visits: Visits, temper: IntArray) -> None:
    """Let what customers complained of this month make the next months' visits a little better."""
    resolved = int(((visits.bank == OURS) & (temper == Temper.COMPLAINS)).sum())
    customers = int((world.state.bank == OURS).sum())
    for branch in world.ours():
        branch.learnt = learnt_from(resolved, customers, branch.learnt, world.behaviour.complaints)


def _open_banks(world: World, month: int) -> None:
    """Let people hear the campaign of a bank at the beginning of the month in which it opens.

    Without one they hear what its visits are worth telling, or the same as of us.
    """
    heard = world.state.heard
    for number, bank in enumerate(world.market.banks):
        if bank.share == 0 and bank.opens == month:
            as_ours = heard[OURS].mean() if bank.scores is None else HEARD_OF_SCORE * bank.scores.mean
            heard[number] = as_ours if bank.heard is None else bank.heard
