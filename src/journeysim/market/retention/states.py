"""How our customers enter and leave states in a month, and what the states do to their visits and churn.

A customer who leaves our bank leaves every state.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch.sampling.streams import DrawId, RandomStreams, hash_name
from journeysim.market.customers.flows import RETAINED_COHORT, CustomerFlows
from journeysim.market.customers.members import (
    JOINED,
    RETAINED,
    Joiners,
    Members,
    add_entries,
    age_members,
    compute_share,
)
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.customers.state import OURS
from journeysim.market.parameters.behaviour import ChurnRules
from journeysim.market.parameters.state_schema import CustomerState
from journeysim.market.retention.churn import FIRST_VOLUNTARY, compute_contagion, compute_hazards
from journeysim.market.settings import CALIBRATION_MONTHS, MONTHS_PER_YEAR, Market
from journeysim.utils.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.dynamics.option_state import OptionState

_COHORTS = [OURS, RETAINED_COHORT]
"""The rows of `OptionState.customers` that correspond to `JOINED` and `RETAINED`."""
_NEVER = -30_000
"""The month of a bad visit that has not happened."""

StateFigures = dict[tuple[str, str, str], float]
"""A month's figures by scope, name and metric, as in `MonthRecord.values`."""


def count_state_warm_up_months(market: Market) -> int:
    """Return the months of warm-up in which the baseline's temporary states reach their steady size."""
    months = [each.duration for each in market.states.values() if each.fills_in_warm_up]
    return max(months) + CALIBRATION_MONTHS if months else 0


def compute_switching_hazard(churn_per_year: float, rules: ChurnRules) -> float:
    """Return the monthly hazard of switching banks at which a given share leaves in a year for any reason."""
    return float(max(-np.log1p(-churn_per_year) - rules.died - rules.moved, 0.0)) / MONTHS_PER_YEAR


# The start of a month


def begin_states(option: OptionState, month: int, elapsed: int, streams: RandomStreams) -> None:
    """End the states whose time is up, start those of new customers, and decide who stays away."""
    state, states = option.state, option.states
    if not option.market.states and not states.members:
        return
    added = np.zeros(0, dtype=np.int64) if states.added is None else states.added
    for each in states.members.values():
        each.entered = 0.0
        age_members(each.expected, each.form)
        if each.form.months is not None:
            each.months_left -= each.months_left > 0
        if each.due is not None:
            _admit_joiners(each, each.due)
            each.due = None
    if elapsed <= 0:
        is_ours = state.bank == OURS
        is_ours[added] = False
        states.members = {
            name: _find_first_members(option, name, is_ours, month, streams) for name in option.market.states
        }
        states.margin_factor = [_compute_margin_factor(option, is_ours, option.initial_customers)]
    visit_factor = np.ones(state.people)
    for name, each in states.members.items():
        if "new_customers" in each.form.joined_by:
            count = np.bincount(state.segment[added], minlength=len(option.market.segments))
            u = _draw(streams, "added", name, added, month)
            _admit_joiners(each, _select_joiners(option, each.form, added, count, 1.0, u))
        visit_factor[each.months_left > 0] *= each.form.visit_factor
    states.added = state.stays_away = None
    if (rare := np.flatnonzero(visit_factor < 1)).size:
        state.stays_away = np.zeros(state.people, dtype=bool)
        state.stays_away[rare] = _draw(streams, "visits", "", rare, month) >= visit_factor[rare]


def _find_first_members(
    option: OptionState, name: str, is_ours: BoolArray, month: int, streams: RandomStreams
) -> Members:
    """Return those whom the warm-up has put in a state so far, or else the state's ``initial_share``."""
    state, form, earlier = option.state, option.market.states[name], option.states.members.get(name)
    bad_months = np.full((form.bad_visits or 0, state.people), _NEVER, dtype=np.int16)
    share = (form.initial_share or 0.0) * _flag_segments(option.market, form)
    if earlier is not None and earlier.form.fills_in_warm_up and form.initial_share is None:
        # An option can change the state's length, and the number of bad visits that it takes.
        months_left, person = earlier.months_left, np.flatnonzero(earlier.months_left)
        bad_months = np.vstack([earlier.bad_months, bad_months])[: len(bad_months)]
        expected = np.zeros((max(form.duration, earlier.form.duration) + 1, len(_COHORTS), share.size))
        np.add.at(expected[:, RETAINED], (months_left[person], state.segment[person]), 1.0)
    else:
        # The members of a baseline's state entered it at any time, but an option's state begins today.
        times = np.arange(1, form.duration + 1)
        times = times if name in (option.baseline_market or option.market).states else times[-1:]
        expected = np.zeros((form.duration + 1, len(_COHORTS), share.size))
        expected[times, RETAINED] = share * option.initial_customers / times.size
        months_left = np.zeros(state.people, dtype=np.int16)
        person = np.flatnonzero(is_ours & (share > 0)[state.segment])
        rank = _draw(streams, "first", name, person, month) / share[state.segment[person]]
        months_left[person[rank < 1]] = times[(rank[rank < 1] * times.size).astype(np.int64)]
    return Members(form, months_left, expected, bad_months, form.churn_factor)


def _select_joiners(
    option: OptionState,
    form: CustomerState,
    people: IntArray,
    expected: FloatArray | IntArray,
    eligible_share: float,
    u: FloatArray,
) -> Joiners:
    """Return which new customers enter a state, given their ``expected`` number by segment and draws."""
    chance = eligible_share * form.probability * _flag_segments(option.market, form)
    segment: IntArray = option.state.segment[people]
    joins: BoolArray = u < chance[segment]
    return Joiners(people[joins], expected * chance)


def _admit_joiners(members: Members, joiners: Joiners) -> None:
    """Put new customers in the state, whose ``months`` count from their first full month with us."""
    members.months_left[joiners.person] = members.form.duration
    members.expected[members.form.duration, JOINED] += joiners.expected
    members.entered += float(joiners.expected.sum())


# During a month


def enter_states(
    option: OptionState, visits: Visits, month: int, elapsed: int, streams: RandomStreams
) -> None:
    """Let customers enter states through this month's outcomes and bad visits, or without a cause."""
    state = option.state
    for name, each in option.states.members.items():
        form, ours = each.form, np.flatnonzero(state.bank == OURS)
        if elapsed < 0 and not form.fills_in_warm_up:
            continue
        stays_out = (1 - form.probability) ** _count_causes(option, each, visits, month)[ours]
        # A cause restarts a member's time, but the yearly rate applies only to the others.
        stays_out[each.months_left[ours] == 0] *= (1 - form.entering_per_year) ** (1 / MONTHS_PER_YEAR)
        chance = (1 - stays_out) * _flag_segments(option.market, form)[state.segment[ours]]
        if elapsed >= 0:
            entry = _average_by_cell(option, each, ours, chance)
            each.entered += float(add_entries(each.expected, form, option.customers[_COHORTS], entry).sum())
            each.entry.append(entry[:, RETAINED])
        each.months_left[ours[_draw(streams, "entry", name, ours, month) < chance]] = form.duration


def _count_causes(option: OptionState, members: Members, visits: Visits, month: int) -> FloatArray:
    """Count each person's outcomes and bad visits that lead into a state, and remember the bad visits."""
    form, causes, latest = members.form, np.zeros(option.state.people), members.bad_months
    if form.outcomes:
        for branch in option.get_our_branches():
            for names, (_day, person, outcome) in branch.ended:
                np.add.at(causes, person[np.isin(names, form.outcomes)[outcome]], 1)
    if form.bad_visits:
        contacts = option.list_our_contacts(visits)
        is_bad = (contacts.score < option.behaviour.word_of_mouth.bad_below) & contacts.harm.any(axis=0)
        upset = [contacts.person[is_bad]]
        upset += [branch.let_down for branch in option.get_our_branches()]
        bad_visits = np.bincount(np.concatenate(upset), minlength=causes.size)
        for nth in range(bad_visits.max()):
            person = np.flatnonzero(bad_visits > nth)
            latest[1:, person] = latest[:-1, person]
            latest[0, person] = month
            causes[person] += latest[-1, person] > month - form.within_months
    return causes


def compute_state_hazard_factor(option: OptionState, month: int, elapsed: int) -> FloatArray | None:
    """Return the factor that states put on each person's hazard of switching, or None if none can.

    Of several states with ``churn_per_year`` the last one applies, and the others' factors multiply it.
    """
    members = [each for each in option.states.members.values() if each.form.changes_churn]
    if not members:
        return None
    state, behaviour, usual = option.state, option.behaviour, None
    level, factor = np.ones((2, state.people))
    for each in members:
        factor[each.months_left > 0] *= each.form.churn_factor
        if each.form.churn_per_year is None:
            continue
        if usual is None:
            attraction = option.compute_attraction(elapsed)
            contagion = compute_contagion(state, option.network, month, behaviour.churn)
            hazard = compute_hazards(state, contagion, attraction, option.calibration.churn, behaviour.churn)
            usual = hazard[FIRST_VOLUNTARY:].sum(axis=0)
        target = compute_switching_hazard(each.form.churn_per_year, behaviour.churn)
        np.divide(target, usual, out=level, where=(each.months_left > 0) & (usual > 0))
        mean = _average_by_segment(option, state.bank == OURS, usual)
        each.churn_factor = np.divide(target, mean, out=np.ones(mean.size), where=mean > 0)
    return np.asarray(level * factor)


# The end of a month


def remove_expected_losses(option: OptionState, risk: FloatArray) -> StateFigures:
    """Take the month's losses off the expected members, before anybody moves.

    ``risk`` is the probability of leaving for each of our customers.
    """
    figures = {}
    for name, each in option.states.members.items():
        ours = np.flatnonzero(option.state.bank == OURS)
        before = each.expected.sum(axis=0)
        leaves = _average_by_cell(option, each, ours, risk)[1]
        each.expected *= 1 - leaves
        figures["state", name, "customer_months"] = float(before.sum())
        figures["state", name, "lost"] = float((before * leaves).sum())
    return figures


def move_members(
    option: OptionState,
    movers: IntArray,
    flows: CustomerFlows,
    by_choice: Mapping[str, float],
    month: int,
    streams: RandomStreams,
) -> None:
    """End the states of the people who have changed banks, and start those of our new customers.

    The ways of joining are known only in total (``by_choice``), so they are dealt out at random.
    """
    for name, each in option.states.members.items():
        each.months_left[movers], each.bad_months[:, movers] = 0, _NEVER
        if count := sum(number for way, number in by_choice.items() if way in each.form.joined_by):
            won, share = movers[option.state.bank[movers] == OURS], count / sum(by_choice.values())
            u = _draw(streams, "joined", name, won, month)
            joiners = _select_joiners(option, each.form, won, flows.acquired, share, u)
            if each.form.months is None:
                _admit_joiners(each, joiners)
            else:  # this month's visits and churn are over, so it must not count as one of the state's
                each.due = joiners


def count_members(option: OptionState) -> StateFigures:
    """Return the members and entries at the end of a month of the horizon, and keep their shares."""
    figures, states = {}, option.states
    for name, each in states.members.items():
        inside, customers = each.expected.sum(axis=0), option.customers[_COHORTS]
        each.retained_share.append(compute_share(inside, customers)[RETAINED])
        each.share.append(compute_share(each.expected.sum(axis=1), customers.sum(axis=0)))
        figures["state", name, "customers"] = float(np.minimum(inside, customers).sum())
        figures["state", name, "entered"] = each.entered
    if states.members:
        customers = option.customers[_COHORTS].sum(axis=0)
        states.margin_factor.append(_compute_margin_factor(option, option.state.bank == OURS, customers))
    return figures


def _compute_margin_factor(
    option: OptionState, is_ours: BoolArray, customers: FloatArray | IntArray
) -> FloatArray:
    """Return the mean factor on our customers' margins, shape (segments,).

    The expected members give the factor of each state, and the simulated people how far the states overlap.
    """
    joint = np.ones(is_ours.size)
    (independent, expected) = np.ones((2, customers.size))
    for each in option.states.members.values():
        factor = np.where(each.months_left > 0, each.form.margin_factor, 1.0)
        joint *= factor
        independent *= _average_by_segment(option, is_ours, factor)
        share = compute_share(each.expected.sum(axis=(0, 1)), customers)
        expected *= 1 + (each.form.margin_factor - 1) * share
    overlap = _average_by_segment(option, is_ours, joint)
    return np.asarray(
        expected * np.divide(overlap, independent, out=np.ones(customers.size), where=independent > 0)
    )


def _average_by_segment(option: OptionState, is_counted: BoolArray, value: FloatArray) -> FloatArray:
    """Average a value of each person over some people, which gives 0 for a segment without any."""
    segment, size = option.state.segment[is_counted], len(option.market.segments)
    total, count = (np.bincount(segment, weight, size) for weight in (value[is_counted], None))
    divisor: IntArray = np.maximum(count, 1)
    return total / divisor


def _average_by_cell(option: OptionState, members: Members, ours: IntArray, value: FloatArray) -> FloatArray:
    """Average a value over our customers, with the shape (outside and inside, cohorts, segments).

    A cell without simulated people takes the mean of its segment's other cohort, or else of all members or
    all others, or else of everybody.
    """
    shape = (2, *members.expected.shape[1:])
    cell = np.ravel_multi_index(
        (members.months_left[ours] > 0, option.is_retained[ours], option.state.segment[ours]), shape
    )
    total, size = (np.bincount(cell, weight, np.prod(shape)).reshape(shape) for weight in (value, None))
    mean = np.full(shape, total.sum() / max(size.sum(), 1))
    for axes in ((1, 2), (1,), ()):
        part, count = (each.sum(axis=axes, keepdims=True) for each in (total, size))
        own: FloatArray = part / np.maximum(count, 1)
        mean = np.where(count > 0, own, mean)
    return mean


def _flag_segments(market: Market, form: CustomerState) -> BoolArray:
    return np.array([name in (form.segments or market.segments) for name in market.segments])


def _draw(streams: RandomStreams, stream: str, name: str, person: IntArray, month: int) -> FloatArray:
    draw_id = DrawId.of(person, hash_name(name), np.full(person.size, month))
    return streams.uniforms(f"states/{stream}", draw_id)
