"""Telling: which visits become stories, how many people are told, and who they are.

A good or bad visit with score s is told with probability

    min(1, probability * (|s| / 0.5) ** intensity)

to a negative binomial number of people: the sender's ties in random order, then strangers. Every random
number of a story is a function of the story's own key, so stories can be told in any order or in parts.

References
----------
TARP (1986): 13% of dissatisfied customers tell more than twenty people, hence the negative binomial.
Anderson (1998), Customer satisfaction and word of mouth: word of mouth is U-shaped in satisfaction.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import lru_cache

import numpy as np

from journeysim import compiled
from journeysim.branch import DrawId, RandomStreams
from journeysim.compiled import Key, PersonArray, market_loops
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.network.graph import Network
from journeysim.market.parameters.behaviour import TellingRules
from journeysim.units import BoolArray, FloatArray, IntArray

_MOST_TOLD = 1_000
_TYPICAL_SCORE = 0.5
"""Size of a score that is told with ``telling.probability``, whatever ``telling.intensity`` is."""


@dataclass(frozen=True)
class Stories:
    """Visits that somebody tells; all of shape (stories,)."""

    visit: IntArray  # place of the visit among those of the month
    # teller, bank: who tells, and of which bank
    teller: PersonArray
    bank: IntArray
    sign: IntArray  # +1 for a good story, -1 for a bad one
    told: PersonArray  # how many people the teller tells


@lru_cache(maxsize=64)
def told_at_most(mean: float, dispersion: float) -> FloatArray:
    """P(N <= k) of the number told, for k from 0: negative binomial, at most `_MOST_TOLD`.

    With a larger mean, never fewer are told at the same ``u``.
    """
    if mean == 0:
        return np.ones(_MOST_TOLD)
    k = np.arange(_MOST_TOLD - 1)
    # P(N = k+1) / P(N = k) = (k + dispersion) / (k + 1) · mean / (mean + dispersion); by logarithms, as with
    # a large mean P(N = 0) is too small for a number.
    ratio = np.log((k + dispersion) / (k + 1)) - np.log1p(dispersion / mean)
    none = -dispersion * np.log1p(mean / dispersion)
    terms = np.exp(np.cumsum(np.concatenate([[none], ratio])))
    return np.cumsum(terms)


def stories_of(visits: Visits, rules: TellingRules, luck: RandomStreams) -> Stories:
    """Which visits are told, and to how many people."""
    who, score, probability = visits.luck_address, visits.score, rules.probability
    if rules.intensity:
        # The C loop has one probability for all, so visits that are not told get a score that nobody tells.
        chance = probability * (np.abs(score) / _TYPICAL_SCORE) ** rules.intensity
        score, probability = np.where(luck.uniforms("telling", who) < chance, score, rules.good_above), 1.0
    visit, people_told = market_loops.sample_stories(
        score,
        (who.low, who.high, who.day),
        (rules.good_above, rules.bad_below),
        probability,
        (told_at_most(rules.told_good, rules.dispersion), told_at_most(rules.told_bad, rules.dispersion)),
        luck.replication,
        luck.keys(["telling", "told"]),
    )
    return Stories(
        visit=visit,
        teller=visits.person[visit].astype(np.int32),
        bank=visits.bank[visit],
        sign=np.where(visits.score[visit] < rules.bad_below, -1, 1),
        told=people_told,
    )


@dataclass(frozen=True, eq=False)
class Hearings:
    """Who heard which story."""

    count: IntArray  # shape (stories,), how many heard each
    # shape (hearings,), who heard it, by story; nobody hears a story twice, nor their own
    listener: PersonArray
    strong: BoolArray  # shape (hearings,), whether it came along a strong tie

    @property
    def story(self) -> IntArray:
        """Shape (hearings,), number of the story."""
        return np.repeat(np.arange(self.count.size), self.count)

    @property
    def begin(self) -> IntArray:
        """Shape (stories + 1,), place of each story's first hearing, and the number of all."""
        return np.concatenate([[0], np.cumsum(self.count, dtype=np.int64)])


def listeners(
    network: Network, teller: PersonArray, people_told: PersonArray, address: DrawId, key: Key
) -> Hearings:
    """Whom each story is told to: people tied to the teller in random order, then anybody.

    Of the same story told to more people, the first ones are the same.

    Parameters
    ----------
    network : who knows whom.
    teller : shape (stories,), who tells it.
    people_told : shape (stories,), how many people are told, >= 0; at most all others are.
    address : shape (stories,), whose luck a story has; no two stories share one.
    key : of the stream of this luck (`RandomStreams.key`).

    Returns
    -------
    ``people_told`` hearings a story. Of those told, as many as possible are tied to the teller; the others
    are random acquaintances, weak.
    """
    nobody = np.empty(0, dtype=np.int32)
    count = np.clip(people_told, 0, network.people - 1).astype(np.int64)
    begin = Hearings(count, nobody, nobody.astype(np.bool_)).begin
    return Hearings(
        count, *market_loops.draw_recipients(telling_struct(network, teller, begin, address, key))
    )


def telling_struct(
    network: Network, teller: PersonArray, begin: IntArray, address: DrawId, key: Key
) -> market_loops.CascadeInputs:
    """Pack stories and the network for ``compiled/telling.c``."""
    return market_loops.CascadeInputs(
        first=network.first,
        tie=network.tie,
        strong=network.strong,
        people=network.people,
        sender=np.ascontiguousarray(teller, dtype=np.int32),
        begin=begin,
        words=compiled.draw_words(address.low, address.high, address.day, key[0], key[1:]),
        stories=teller.size,
    )
