"""The states of our customers, such as having a loan or being dormant, which ``market.states`` defines.

The simulated people enter states at random, which decides their visits and hazards. The reported members
follow a Markov chain, like the customers in `flows`: it takes its probabilities from the simulated people,
and leaves out the noise of who happens to enter or leave. A customer who leaves our bank leaves every state.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch import DrawId, RandomStreams, hash_name
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.flows import RETAINED_COHORT, CustomerFlows
from journeysim.market.parameters.state_schema import MAX_STATE_MONTHS, CustomerState
from journeysim.market.settings import CALIBRATION_MONTHS, MONTHS_PER_YEAR, Market
from journeysim.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.dynamics.option_state import OptionState

_COHORTS = [OURS, RETAINED_COHORT]
"""The rows of `OptionState.customers` that are ours: those who joined later, and those retained."""
_LATER, RETAINED = 0, 1
_NEVER = -30_000
ADDED = "added_customers"
"""Key of `OptionState.memory`: the people whom ``new_customers`` has just added."""


@dataclass
class Members:
    """The simulated and the expected customers in one state."""

    months_left: IntArray  # shape (people,), 0 outside the state
    expected: FloatArray  # shape (months left, cohorts, segments); the first row is always 0
    bad_months: IntArray  # shape (`CustomerState.bad_visits`, people), latest bad visits first
    churn_factor: float = 1.0  # the state's, or the mean one that its ``churn_per_year`` amounts to
    entered: float = 0.0  # expected in this month, without those who were members already
    # For each month of the horizon: the retained customers' probabilities of entering, shape (outside and
    # inside, segments), and the share of them who are members at its end, shape (segments,).
    entry: list[FloatArray] = field(default_factory=list)
    retained_share: list[FloatArray] = field(default_factory=list)


@dataclass
class CustomerStates:
    """The members of all states under one option, and their effect on the mean margin."""

    members: dict[str, Members] = field(default_factory=dict)
    # shape (segments,), at the start of the horizon and at the end of each of its months
    margin_factor: list[FloatArray] = field(default_factory=list)


def count_state_warm_up_months(market: Market) -> int:
    """Return the months of warm-up in which the baseline's temporary states reach their steady size."""
    months = [each.months or 0 for each in market.states.values() if each.fills_in_warm_up]
    return max(months) + CALIBRATION_MONTHS if months else 0


def age_members(expected: FloatArray) -> None:
    """Take a month off the time that the expected members of a temporary state have left."""
    expected[1:-1] = expected[2:]
    expected[-1] = 0.0


def add_entries(expected: FloatArray, outside: FloatArray, entry: FloatArray, form: CustomerState) -> None:
    """Add those who enter to the expected members, and restart the time of members who enter again."""
    entering = outside * entry[0] + expected.sum(axis=0) * entry[1]
    expected *= 1 - entry[1]
    expected[_get_duration(form)] += entering


def begin_states(option: OptionState, month: int, elapsed: int, streams: RandomStreams) -> None:
    """Start a month: draw the first members, end expired states and decide who stays away."""
    state, forms, members = option.state, option.market.states, option.states.members
    added = option.memory.pop(ADDED, np.zeros(0, dtype=np.int64))
    is_here = state.bank == OURS
    is_here[added] = False
    for name in members.keys() - forms.keys():
        del members[name]
    for name, form in forms.items():
        if name not in members or (elapsed <= 0 and not form.fills_in_warm_up):
            members[name] = _draw_first_members(option, name, is_here, month, streams)
        elif elapsed == 0:
            _count_members(option, members[name], form)
    if elapsed == 0:
        option.states.margin_factor = [_compute_margin_factor(option, is_here, option.initial_customers)]
    comes = np.ones(state.people)
    for name, form, each in _iter_states(option):
        each.entered, each.churn_factor = 0.0, form.churn_factor
        if form.months is not None and (elapsed > 0 or form.fills_in_warm_up):
            each.months_left -= each.months_left > 0
            age_members(each.expected)
        if added.size and "new_customers" in form.joined_by:
            count = np.bincount(state.segment[added], minlength=len(option.market.segments))
            _add_joiners(option, name, added, count, form.probability, "states/added", month, streams)
        comes[each.months_left > 0] *= form.visit_factor
    state.stays_away = None
    if (rare := np.flatnonzero(comes < 1)).size:
        state.stays_away = np.zeros(state.people, dtype=bool)
        state.stays_away[rare] = _draw(streams, "states/visits", "", rare, month) >= comes[rare]


def enter_states(
    option: OptionState, visits: Visits, month: int, elapsed: int, streams: RandomStreams
) -> None:
    """Let customers enter states through this month's outcomes and bad visits, or without a cause."""
    state = option.state
    is_bad = (visits.bank == OURS) & (visits.score < option.behaviour.telling.bad_below)
    bad_visits = np.bincount(visits.person[is_bad], minlength=state.people)
    ours = np.flatnonzero(state.bank == OURS)
    for name, form, each in _iter_states(option):
        if elapsed < 0 and not form.fills_in_warm_up:
            continue
        causes = np.zeros(state.people)
        for names, (_day, person, outcome) in (e for b in option.get_our_branches() for e in b.ended):
            np.add.at(causes, person[np.isin(names, form.outcomes)[outcome]], 1)
        for nth in range(bad_visits.max() if form.bad_visits else 0):
            person = np.flatnonzero(bad_visits > nth)
            each.bad_months[1:, person] = each.bad_months[:-1, person]
            each.bad_months[0, person] = month
            causes[person] += each.bad_months[-1, person] > month - form.within_months
        stays_out = (1 - form.probability) ** causes[ours]
        # A cause restarts a member's time, but the yearly rate applies only to the others.
        stays_out[each.months_left[ours] == 0] *= (1 - form.entering_per_year) ** (1 / MONTHS_PER_YEAR)
        chance = (1 - stays_out) * _flag_segments(option.market, form)[state.segment[ours]]
        if elapsed >= 0:
            entry = _average_by_cell(option, each, ours, chance)
            outside = np.maximum(option.customers[_COHORTS] - each.expected.sum(axis=0), 0.0)
            add_entries(each.expected, outside, entry, form)
            each.entered += float((outside * entry[0]).sum())
            each.entry.append(entry[:, RETAINED])
        each.months_left[ours[_draw(streams, "states/entry", name, ours, month) < chance]] = _get_duration(
            form
        )


def compute_state_hazard_factor(option: OptionState, voluntary: FloatArray | None) -> FloatArray:
    """Return the factor by which their states change each person's hazard of switching, shape (people,).

    ``voluntary`` is the monthly hazard without it, and is needed only if a state has ``churn_per_year``.
    Of several such rates the last one listed applies, and the other states' factors multiply it.
    """
    rules, (level, factor) = option.behaviour.leaving, np.ones((2, option.state.people))
    for _name, form, each in _iter_states(option):
        inside = each.months_left > 0
        factor[inside] *= form.churn_factor
        if form.churn_per_year is not None:
            assert voluntary is not None
            target = max(-np.log1p(-form.churn_per_year) - rules.died - rules.moved, 0.0) / MONTHS_PER_YEAR
            np.divide(target, voluntary, out=level, where=inside & (voluntary > 0))
            each.churn_factor = target / (voluntary[option.state.bank == OURS].mean() or np.inf)
    return np.asarray(level * factor)


def remove_expected_losses(option: OptionState, risk: FloatArray) -> dict[tuple[str, str, str], float]:
    """Take the month's losses off the expected members, and return the figures for the month's record.

    ``risk`` is each person's probability of leaving. Call this before anybody moves.
    """
    ours, values = np.flatnonzero(option.state.bank == OURS), {}
    for name, _form, each in _iter_states(option):
        leaves, before = _average_by_cell(option, each, ours, risk[ours])[1], each.expected.sum(axis=0)
        each.expected *= 1 - leaves
        values["state", name, "customer_months"] = float(before.sum())
        values["state", name, "lost"] = float((before * leaves).sum())
    return values


def finish_states(
    option: OptionState,
    movers: IntArray,
    flows: CustomerFlows,
    by_choice: Mapping[str, float],
    month: int,
    elapsed: int,
    streams: RandomStreams,
) -> dict[tuple[str, str, str], float]:
    """End the states of those who have moved, start those of our joiners, and return the month's figures."""
    is_ours, values = option.state.bank == OURS, {}
    for name, form, each in _iter_states(option):
        each.months_left[movers], each.bad_months[:, movers] = 0, _NEVER
        if form.joined_by and (elapsed >= 0 or form.fills_in_warm_up):
            share = sum(by_choice.get(way, 0.0) for way in {*form.joined_by}) / (sum(by_choice.values()) or 1)
            joiners, chance = movers[is_ours[movers]], share * form.probability
            _add_joiners(option, name, joiners, flows.acquired, chance, "states/joined", month, streams)
        if elapsed >= 0:
            inside, customers = each.expected.sum(axis=0), option.customers[_COHORTS]
            each.retained_share.append(_divide(inside, customers)[RETAINED])
            values["state", name, "customers"] = float(np.minimum(inside, customers).sum())
            values["state", name, "entered"] = each.entered
    if elapsed >= 0:
        option.states.margin_factor.append(_compute_margin_factor(option, is_ours, flows.customers))
    return values


def _iter_states(option: OptionState) -> Iterator[tuple[str, CustomerState, Members]]:
    return ((name, form, option.states.members[name]) for name, form in option.market.states.items())


def _get_duration(form: CustomerState) -> int:
    return form.months or MAX_STATE_MONTHS  # the members of a lasting state never age


def _flag_segments(market: Market, form: CustomerState) -> BoolArray:
    return np.isin(market.segments, form.segments or market.segments)


def _draw(streams: RandomStreams, stream: str, name: str, person: IntArray, month: int) -> FloatArray:
    return streams.uniforms(stream, DrawId.of(person, hash_name(name), np.full(person.size, month)))


def _divide(part: FloatArray, whole: FloatArray | IntArray) -> FloatArray:
    return np.asarray(np.minimum(np.divide(part, whole, out=np.zeros(part.shape), where=whole > 0), 1.0))


def _draw_first_members(
    option: OptionState, name: str, is_here: BoolArray, month: int, streams: RandomStreams
) -> Members:
    """Return a state's ``initial_share`` of our customers. A state that the baseline lacks begins today."""
    state, form = option.state, option.market.states[name]
    share, months = (form.initial_share or 0.0) * _flag_segments(option.market, form), _get_duration(form)
    is_established = form.months is not None and name in (option.baseline_market or option.market).states
    times = np.arange(1 if is_established else months, months + 1)  # the months that a member can have left
    each = Members(
        np.zeros(state.people, dtype=np.int16),
        np.zeros((MAX_STATE_MONTHS + 1, len(_COHORTS), share.size)),
        np.full((form.bad_visits or 0, state.people), _NEVER, dtype=np.int16),
    )
    each.expected[times, RETAINED] = share * option.initial_customers / times.size
    person = np.flatnonzero(is_here & (share > 0)[state.segment])
    rank = _draw(streams, "states/first", name, person, month) / share[state.segment[person]]
    each.months_left[person[rank < 1]] = times[(rank[rank < 1] * times.size).astype(np.int64)]
    return each


def _count_members(option: OptionState, each: Members, form: CustomerState) -> None:
    """Start the expected members from the people whom the warm-up has put in a state."""
    person = np.flatnonzero(each.months_left)
    each.expected[:] = 0.0
    np.add.at(each.expected[:, RETAINED], (each.months_left[person], option.state.segment[person]), 1.0)
    # An option can ask for another number of bad visits.
    unknown = np.full((form.bad_visits or 0, option.state.people), _NEVER, dtype=np.int16)
    each.bad_months = np.vstack([each.bad_months, unknown])[: len(unknown)]


def _add_joiners(
    option: OptionState,
    name: str,
    people: IntArray,
    expected: FloatArray | IntArray,
    chance: float,
    stream: str,
    month: int,
    streams: RandomStreams,
) -> None:
    """Put new customers in a state with a given probability. ``expected`` is their number by segment."""
    form, each = option.market.states[name], option.states.members[name]
    by_segment = chance * _flag_segments(option.market, form)
    enters = _draw(streams, stream, name, people, month) < by_segment[option.state.segment[people]]
    each.months_left[people[enters]] = _get_duration(form)
    each.expected[_get_duration(form), _LATER] += expected * by_segment
    each.entered += float(expected @ by_segment)


def _average_by_cell(option: OptionState, each: Members, ours: IntArray, value: FloatArray) -> FloatArray:
    """Average a value over our customers, with the shape (outside and inside, cohorts, segments).

    A cell without simulated people takes the mean of all members or all others, or else of everybody.
    """
    shape = (2, *each.expected.shape[1:])
    cell = np.ravel_multi_index(
        (each.months_left[ours] > 0, option.is_retained[ours], option.state.segment[ours]), shape
    )
    total, size = (np.bincount(cell, weight, np.prod(shape)).reshape(shape) for weight in (value, None))
    mean = np.full(shape, total.sum() / max(size.sum(), 1))
    for axes in ((1, 2), (1,), ()):
        part, count = (a.sum(axis=axes, keepdims=True) for a in (total, size))
        mean = np.where(count > 0, part / np.maximum(count, 1), mean)
    return mean


def _compute_margin_factor(
    option: OptionState, is_ours: BoolArray, customers: FloatArray | IntArray
) -> FloatArray:
    """Return the mean factor on our customers' margins, shape (segments,).

    The expected members give the factor of each state, and the simulated people how far the states overlap.
    """
    segment, size = option.state.segment[is_ours], customers.size
    count = np.maximum(np.bincount(segment, minlength=size), 1)
    joint, (independent, expected) = np.ones(segment.size), np.ones((2, size))
    for _name, form, each in _iter_states(option):
        factor = np.where(each.months_left[is_ours] > 0, form.margin_factor, 1.0)
        joint *= factor
        independent *= np.bincount(segment, factor, size) / count
        expected *= 1 + (form.margin_factor - 1) * _divide(each.expected.sum(axis=(0, 1)), customers)
    overlap = np.bincount(segment, joint, size) / count
    return np.asarray(expected * np.divide(overlap, independent, out=np.ones(size), where=independent > 0))
