"""Our programmes: their effects on churn, switching and reviews in a month, and whom they are paid for.

References
----------
Schmitt, Skiera & Van den Bulte (2011), Referral programs and customer value: at a German bank, referred
customers were about 18% less likely to leave at any time.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch import DrawId, RandomStreams
from journeysim.market.customers.state import OURS
from journeysim.market.parameters.word_of_mouth_schema import Programme
from journeysim.market.settings import SETTLED_MONTHS, Market, months_between
from journeysim.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.dynamics.option_state import World

# Keys of `World.memory`; both are arrays of shape (people,).
_REFERRED_CHURN = "referred_churn"  # factor on the hazard of the customers whom a referral has won
_TENURE_AT_LEAVING = "tenure_at_leaving"  # months with the bank that each person left last


@dataclass(frozen=True)
class Treatment:
    """What our programmes do to each person in a month; arrays of shape (people,)."""

    factor: FloatArray  # on the voluntary hazard
    stays: FloatArray  # probability that a customer who would switch banks is kept
    switches: FloatArray  # probability of coming to us from another bank
    called: dict[str, BoolArray]  # by programme: is contacted when about to leave
    referred: dict[str, BoolArray]  # by programme: earns a reward by joining
    covered: dict[str, BoolArray] = field(default_factory=dict)  # by programme: is paid for in any case
    persuaded: dict[str, FloatArray] = field(default_factory=dict)  # by referral: its part of `switches`


def is_active(programme: Programme, market: Market, since: int) -> bool:
    """Return whether a programme runs in a month of the horizon, from 0, or of the warm-up (negative).

    A programme that is already running on the first day counts as established: it runs throughout the
    warm-up, so that the baseline is calibrated with it.
    """
    start, end, first_day = programme.from_, programme.until, market.first_day
    has_begun = start is None or start < first_day or months_between(first_day, start) <= since
    return has_begun and (end is None or max(since, 0) <= months_between(first_day, end))


def count_programme_months(market: Market) -> int:
    """Return the months of warm-up after which the baseline's delayed win-back has settled; 0 without any."""
    delays = [each.after_months for each in market.programmes.values() if is_active(each, market, -1)]
    return max(delays) + SETTLED_MONTHS if any(delays) else 0


def treatment(
    world: World, recommended: tuple[IntArray, IntArray], month: int, since: int
) -> Treatment | None:
    """Return the effects of this month's programmes and of earlier referrals, or None without any.

    Parameters
    ----------
    recommended : (sender, recipient) of first-hand recommendations of our bank.
    month, since : the month, from 0 at the start of the warm-up and at the start of the horizon.
    """
    if not world.market.programmes and _REFERRED_CHURN not in world.memory:
        return None
    state, called, referred, covered, persuaded = world.state, {}, {}, {}, {}
    ours, is_in_reach = state.bank == OURS, world.distance < 1
    factor, not_saved, not_recruited = np.ones((3, state.people))
    factor[ours] = world.memory.get(_REFERRED_CHURN, factor)[ours]
    for name, programme, effect in _active(world, "churn", since):
        covered[name] = ours & _passes_filters(world, programme, state.tenure)
        factor[covered[name]] *= effect
    for name, programme, effect in _active(world, "win_back", since):
        if programme.after_months == 0:
            called[name] = ours & _passes_filters(world, programme, state.tenure)
            not_saved[called[name]] *= 1 - effect
        elif _TENURE_AT_LEAVING in world.memory:
            left = ~ours & (state.left_bank == OURS) & (state.left_month == month - programme.after_months)
            covered[name] = left & _passes_filters(world, programme, world.memory[_TENURE_AT_LEAVING])
            not_recruited[covered[name]] *= 1 - effect
    for name, programme, effect in _active(world, "referral", since):
        sender, recipient = recommended
        is_eligible = _passes_filters(world, programme, state.tenure)[sender]
        times = np.bincount(recipient[is_eligible], minlength=state.people) * ~ours
        declines = (1 - effect) ** times
        referred[name], persuaded[name] = times > 0, not_recruited * (1 - declines) * is_in_reach
        not_recruited *= declines
    switches = (1 - not_recruited) * is_in_reach
    return Treatment(factor, 1 - not_saved, switches, called, referred, covered, persuaded)


def remember_movers(world: World, person: IntArray) -> None:
    """Note the tenure of the people who are about to move, and end what a referral did for them."""
    if _TENURE_AT_LEAVING not in world.memory:
        world.memory[_TENURE_AT_LEAVING] = np.zeros(world.state.people, dtype=np.int16)
    world.memory[_TENURE_AT_LEAVING][person] = np.minimum(world.state.tenure[person], np.iinfo(np.int16).max)
    if _REFERRED_CHURN in world.memory:
        world.memory[_REFERRED_CHURN][person] = 1.0


def mark_referred(
    world: World, treated: Treatment, joiners: IntArray, joins: FloatArray, month: int, luck: RandomStreams
) -> None:
    """Lower the churn of the joiners whom a referral programme has won; changes ``world``.

    Somebody who would have joined anyway earns the reward, but churns like any other customer.

    Parameters
    ----------
    joiners : the people who have switched to us this month.
    joins : shape (people,), each person's probability of doing so, for any reason.
    """
    if not treated.persuaded or not joiners.size:
        return
    factor = world.memory.setdefault(_REFERRED_CHURN, np.ones(world.state.people))
    u = luck.uniforms("referred", DrawId.of(joiners, 0, np.full(joiners.size, month))) * joins[joiners]
    for name, persuaded in treated.persuaded.items():
        factor[joiners[(u >= 0) & (u < persuaded[joiners])]] = world.market.programmes[name].referred_churn
        u -= persuaded[joiners]


def edit_reviews(world: World, since: int, person: IntArray, bank: IntArray, stars: FloatArray) -> FloatArray:
    """Return the stars of new reviews after our programmes; counts the reviews in ``world.treated``."""
    for name, programme, effect in _active(world, "stars", since):
        is_covered = _passes_filters(world, programme, world.state.tenure)[person]
        chosen = (bank == OURS) & (stars <= programme.up_to_stars) & is_covered
        world.treated[name] = float(chosen.sum())
        stars = np.clip(stars + chosen * effect, 1, 5)
    return stars


def _active(world: World, effect: str, since: int) -> Iterator[tuple[str, Programme, float]]:
    """Yield the name, the programme and the effect's size for each running programme with this effect."""
    for name, programme in world.market.programmes.items():
        if programme.effect == effect and is_active(programme, world.market, since):
            yield name, programme, programme.size


def _passes_filters(world: World, programme: Programme, tenure: IntArray) -> BoolArray:
    """Return who passes a programme's filters by segment and tenure."""
    state, passes = world.state, np.ones(world.state.people, dtype=bool)
    if programme.segments:
        passes &= np.isin(state.segment, [world.market.segments.index(name) for name in programme.segments])
    if programme.first_months is not None:
        passes &= tenure < programme.first_months
    return passes
