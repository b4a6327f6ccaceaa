"""Our retention and marketing programmes: their monthly effects on churn, switching and reviews.

References
----------
Schmitt, Skiera & Van den Bulte (2011), Referral programs and customer value: at a German bank, referred
customers churned less over 33 months. Assumption: the gap is 18% (from secondary sources) and lasts for good,
although Van den Bulte, Bayer, Skiera & Schmitt (2018) found it only while the referrer remains a customer.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.market.customers.state import OURS
from journeysim.market.parameters.word_of_mouth_schema import Programme
from journeysim.market.settings import (
    CALIBRATION_MONTHS,
    MONTHS_PER_YEAR,
    Market,
    add_months,
    count_whole_months,
)
from journeysim.utils.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.dynamics.option_state import OptionState

# Keys of `OptionState.memory`; all are arrays of shape (people,).
_REFERRED_CHURN = "referred_churn"  # factor on the churn hazard of customers won by a referral
_TENURE_AT_CHURN = "tenure_at_leaving"  # each person's tenure at the bank that they last left
_EARLIER_DEPARTURE = "earlier_departure"  # the month before the warm-up in which a person left us, or NaN

_MIDDLE_DAY = 16
"""A simulated month that starts after this day lies mostly in the next calendar month."""


@dataclass(frozen=True)
class ProgrammeEffects:
    """The effects of our retention and marketing programmes on each person in one month.

    The arrays have shape (people,).
    """

    hazard_factor: FloatArray  # factor on the voluntary churn hazard
    save_probability: FloatArray  # probability that a customer who would switch banks is retained
    recruit_probability: FloatArray  # probability of being recruited from another bank
    contacted: dict[str, BoolArray]  # by programme, whether the person is contacted when about to leave
    referred: dict[str, BoolArray]  # by programme, whether the person earns a reward by joining
    covered: dict[str, BoolArray] = field(default_factory=dict)  # by programme, whether a cost is always due
    # by referral programme, its contribution to `recruit_probability`
    referral_probability: dict[str, FloatArray] = field(default_factory=dict)


def is_active(programme: Programme, market: Market, elapsed: int) -> bool:
    """Return whether a retention or marketing programme is running in a given month.

    ``elapsed`` counts months from 0 at the start of the horizon, and is negative during the warm-up. A
    programme that is already running on the first day counts as established: it runs throughout the warm-up,
    so that the baseline is calibrated with it.

    The dates must reach into both the simulated month and the calendar month that it stands for, so March is
    one month whichever day the run starts on. A programme that is too short for that still gets one month.
    """
    start, end, start_date = programme.from_, programme.until, market.start_date
    if end is not None and end < start_date:
        return False
    if start is None or start < start_date:
        start, elapsed = start_date, max(elapsed, 0)
    first = max(_find_months(start_date, start))
    has_ended = end is not None and elapsed > min(_find_months(start_date, end))
    return elapsed == first or (elapsed > first and not has_ended)


def _find_months(start_date: date, day: date) -> tuple[int, int]:
    """Return the simulated month that contains a day, and the one that stands for its calendar month."""
    calendar_start = add_months(start_date.replace(day=1), 1 if start_date.day > _MIDDLE_DAY else 0)
    return count_whole_months(start_date, day), count_whole_months(calendar_start, day)


def count_win_back_warm_up_months(market: Market) -> int:
    """Return the months to simulate in advance so that there are former customers to win back.

    Only the baseline's delayed programmes count, and the result is 0 if there are none.
    """
    delays = [each.after_months for each in market.programmes.values() if is_active(each, market, -1)]
    return max(delays) + CALIBRATION_MONTHS if any(delays) else 0


def sample_earlier_departures(option: OptionState, streams: RandomStreams) -> None:
    """Choose the rivals' customers who left us before the warm-up, if a win-back reaches that far back.

    A longer warm-up would change the results of every other option. Assumption: the past repeats the warm-up.
    Each of its former customers therefore has a counterpart of the same segment and tenure in each earlier
    span of that length, unless the counterpart has moved on since.
    """
    state, market, rules = option.state, option.market, option.behaviour.churn
    if all(each.after_months <= market.warm_up_months for each in market.programmes.values()):
        return
    span_months = market.warm_up_months - int(state.left_month.min(initial=0))  # a custom hazard adds a past
    stays_in_town = np.exp(-(rules.died + rules.moved) * span_months / MONTHS_PER_YEAR)
    u = streams.uniforms(
        "earlier departures", DrawId.of(np.arange(state.people), 0, np.zeros_like(state.bank))
    )
    departure = option.memory[_EARLIER_DEPARTURE] = np.full(state.people, np.nan)
    tenure = option.memory[_TENURE_AT_CHURN]
    for segment in range(len(market.segments)):
        at_rivals = np.flatnonzero((state.bank != OURS) & (state.segment == segment))
        at_rivals = at_rivals[np.argsort(u[at_rivals], kind="stable")]
        former = at_rivals[state.left_bank[at_rivals] == OURS]
        unmoved = at_rivals[state.left_bank[at_rivals] < 0]
        survival, spans = stays_in_town * unmoved.size / max(at_rivals.size, 1), 0
        while former.size:
            spans += 1
            former = former[u[former] < survival**spans][: unmoved.size]
            counterparts, unmoved = np.split(unmoved, [former.size])
            departure[counterparts] = state.left_month[former] - spans * span_months
            tenure[counterparts] = tenure[former]


def _flag_former_customers(option: OptionState, left_month: int) -> BoolArray:
    """Return a mask of the people who left us in a given month and have not changed banks since."""
    state = option.state
    has_left = (state.left_bank == OURS) & (state.left_month == left_month)
    if _EARLIER_DEPARTURE in option.memory:
        has_left |= option.memory[_EARLIER_DEPARTURE] == left_month
    return np.asarray(has_left & (state.bank != OURS))


def compute_programme_effects(
    option: OptionState,
    recommendations: tuple[IntArray, IntArray],
    month: int,
    elapsed: int,
    state_factor: FloatArray | None = None,
) -> ProgrammeEffects | None:
    """Return this month's effects of our retention and marketing programmes.

    The effects include those of earlier referrals. The result is None if there are none.

    A ``win_back`` programme calls nobody more than once a month.

    Parameters
    ----------
    recommendations : (sender, recipient) of first-hand recommendations of our bank.
    month, elapsed : the month, counted from 0 at the start of the warm-up and of the horizon, respectively.
    state_factor : shape (people,), the factor that customers' states put on their hazards of switching.
    """
    if not option.market.programmes and _REFERRED_CHURN not in option.memory and state_factor is None:
        return None
    state, contacted, referred, covered, persuaded = option.state, {}, {}, {}, {}
    ours, is_in_reach = state.bank == OURS, option.distance < 1
    factor, not_saved, not_recruited = np.ones((3, state.people))
    factor[ours] = option.memory.get(_REFERRED_CHURN, factor)[ours]
    if state_factor is not None:
        factor *= state_factor
    for name, programme, effect in iter_active_programmes(option, "churn_factor", elapsed):
        covered[name] = ours & apply_filters(option, programme, state.tenure)
        factor[covered[name]] *= effect
    for name, programme, effect in iter_active_programmes(option, "win_back", elapsed):
        if programme.after_months == 0:
            contacted[name] = ours & apply_filters(option, programme, state.tenure)
            not_saved[contacted[name]] *= 1 - effect
        elif _TENURE_AT_CHURN in option.memory:
            left = _flag_former_customers(option, month - programme.after_months)
            covered[name] = left & apply_filters(option, programme, option.memory[_TENURE_AT_CHURN])
            not_recruited[covered[name]] *= 1 - effect
    for name, programme, effect in iter_active_programmes(option, "referral_conversion_rate", elapsed):
        sender, recipient = recommendations
        is_eligible = apply_filters(option, programme, state.tenure)[sender]
        times = np.bincount(recipient[is_eligible], minlength=state.people) * ~ours
        declines = (1 - effect) ** times
        referred[name], persuaded[name] = times > 0, not_recruited * (1 - declines) * is_in_reach
        not_recruited *= declines
    switches = (1 - not_recruited) * is_in_reach
    return ProgrammeEffects(factor, 1 - not_saved, switches, contacted, referred, covered, persuaded)


def record_movers(option: OptionState, person: IntArray) -> None:
    """Record how long each departing customer has been with their bank.

    Any effect of having been referred also ends.
    """
    if _TENURE_AT_CHURN not in option.memory:
        option.memory[_TENURE_AT_CHURN] = np.zeros(option.state.people, dtype=np.int16)
    option.memory[_TENURE_AT_CHURN][person] = np.minimum(option.state.tenure[person], np.iinfo(np.int16).max)
    if _REFERRED_CHURN in option.memory:
        option.memory[_REFERRED_CHURN][person] = 1.0
    if _EARLIER_DEPARTURE in option.memory:
        option.memory[_EARLIER_DEPARTURE][person] = np.nan


def mark_referred(
    option: OptionState,
    effects: ProgrammeEffects,
    joiners: IntArray,
    join_probability: FloatArray,
    month: int,
    streams: RandomStreams,
) -> None:
    """Adjust the churn rate of new customers who joined because of a referral programme.

    A customer who would have joined anyway earns the reward, but churns like any other customer.

    Parameters
    ----------
    joiners : the people who have switched to our bank this month.
    join_probability : shape (people,), each person's probability of switching to our bank for any reason.
    """
    if not effects.referral_probability or not joiners.size:
        return
    factor = option.memory.setdefault(_REFERRED_CHURN, np.ones(option.state.people))
    u = (
        streams.uniforms("referred", DrawId.of(joiners, 0, np.full(joiners.size, month)))
        * join_probability[joiners]
    )
    for name, persuaded in effects.referral_probability.items():
        factor[joiners[(u >= 0) & (u < persuaded[joiners])]] = option.market.programmes[name].referred_churn
        u -= persuaded[joiners]


def edit_reviews(
    option: OptionState, elapsed: int, person: IntArray, bank: IntArray, stars: FloatArray
) -> FloatArray:
    """Return the star ratings of new online reviews, adjusted for our efforts to improve them.

    The number of reviews that each programme affects is stored in ``option.treated_counts``.
    """
    for name, programme, effect in iter_active_programmes(option, "stars", elapsed):
        is_covered = apply_filters(option, programme, option.state.tenure)[person]
        chosen = (bank == OURS) & (stars <= programme.up_to_stars) & is_covered
        option.treated_counts[name] = float(chosen.sum())
        stars = np.clip(stars + chosen * effect, 1, 5)
    return stars


def iter_active_programmes(
    option: OptionState, effect: str, elapsed: int
) -> Iterator[tuple[str, Programme, float]]:
    """Yield the active marketing programmes that have a given kind of effect.

    Each item is (name, programme, effect size).
    """
    for name, programme in option.market.programmes.items():
        if programme.effect == effect and is_active(programme, option.market, elapsed):
            yield name, programme, programme.size


def apply_filters(option: OptionState, programme: Programme, tenure: IntArray) -> BoolArray:
    """Return a mask of the people whom a retention or marketing programme targets.

    A programme can filter people by segment, state and tenure.
    """
    state, passes = option.state, np.ones(option.state.people, dtype=bool)
    if programme.segments:
        passes &= np.isin(state.segment, [option.market.segments.index(name) for name in programme.segments])
    if programme.states:  # which have no members before the warm-up
        members = option.states.members
        passes &= np.any([members[name].months_left > 0 for name in programme.states if members], axis=0)
    if programme.max_tenure_months is not None:
        passes &= tenure < programme.max_tenure_months
    return passes
