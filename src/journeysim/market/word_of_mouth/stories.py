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
from journeysim.market.parameters.behaviour import StoryRules
from journeysim.units import BoolArray, FloatArray, IntArray

_MAX_AUDIENCE = 1_000
_TYPICAL_SCORE = 0.5
"""Size of a score that is told with ``telling.probability``, whatever ``telling.intensity`` is."""


@dataclass(frozen=True)
class VisitStories:
    """Visits that somebody tells; all of shape (stories,)."""

    visit: IntArray  # place of the visit among those of the month
    # teller, bank: who tells, and of which bank
    sender: PersonArray
    bank: IntArray
    sign: IntArray  # +1 for a good story, -1 for a bad one
    audience_size: PersonArray  # how many people the teller tells


@lru_cache(maxsize=64)
def audience_size_cdf(mean: float, dispersion: float) -> FloatArray:
    """P(N <= k) of the number told, for k from 0: negative binomial, at most `_MAX_AUDIENCE`.

    With a larger mean, never fewer are told at the same ``u``.
    """
    if mean == 0:
        return np.ones(_MAX_AUDIENCE)
    k = np.arange(_MAX_AUDIENCE - 1)
    # P(N = k+1) / P(N = k) = (k + dispersion) / (k + 1) · mean / (mean + dispersion); by logarithms, as with
    # a large mean P(N = 0) is too small for a number.
    ratio = np.log((k + dispersion) / (k + 1)) - np.log1p(dispersion / mean)
    log_p_zero = -dispersion * np.log1p(mean / dispersion)
    terms = np.exp(np.cumsum(np.concatenate([[log_p_zero], ratio])))
    return np.cumsum(terms)


def sample_stories(visits: Visits, rules: StoryRules, streams: RandomStreams) -> VisitStories:
    """Which visits are told, and to how many people."""
    draw_id, score, probability = visits.luck_address, visits.score, rules.probability
    if rules.intensity:
        # The C loop has one probability for all, so visits that are not told get a score that nobody tells.
        chance = probability * (np.abs(score) / _TYPICAL_SCORE) ** rules.intensity
        score, probability = (
            np.where(streams.uniforms("telling", draw_id) < chance, score, rules.good_above),
            1.0,
        )
    visit, audience_size = market_loops.sample_stories(
        score,
        (draw_id.low, draw_id.high, draw_id.day),
        (rules.good_above, rules.bad_below),
        probability,
        (
            audience_size_cdf(rules.told_good, rules.dispersion),
            audience_size_cdf(rules.told_bad, rules.dispersion),
        ),
        streams.replication,
        streams.keys(["telling", "told"]),
    )
    return VisitStories(
        visit=visit,
        sender=visits.person[visit].astype(np.int32),
        bank=visits.bank[visit],
        sign=np.where(visits.score[visit] < rules.bad_below, -1, 1),
        audience_size=audience_size,
    )


@dataclass(frozen=True, eq=False)
class StoryAudience:
    """Who heard which story."""

    count: IntArray  # shape (stories,), how many heard each
    # shape (hearings,), who heard it, by story; nobody hears a story twice, nor their own
    recipient: PersonArray
    strong: BoolArray  # shape (hearings,), whether it came along a strong tie

    @property
    def story(self) -> IntArray:
        """Shape (hearings,), number of the story."""
        return np.repeat(np.arange(self.count.size), self.count)

    @property
    def offsets(self) -> IntArray:
        """Shape (stories + 1,), place of each story's first hearing, and the number of all."""
        return np.concatenate([[0], np.cumsum(self.count, dtype=np.int64)])


def sample_recipients(
    network: Network, sender: PersonArray, audience_size: PersonArray, draw_id: DrawId, key: Key
) -> StoryAudience:
    """Whom each story is told to: people tied to the teller in random order, then anybody.

    Of the same story told to more people, the first ones are the same.

    Parameters
    ----------
    network : who knows whom.
    sender : shape (stories,), who tells it.
    audience_size : shape (stories,), how many people are told, >= 0; at most all others are.
    draw_id : shape (stories,), whose luck a story has; no two stories share one.
    key : of the stream of this luck (`RandomStreams.key`).

    Returns
    -------
    ``audience_size`` hearings a story. Of those told, as many as possible are tied to the teller; the others
    are random acquaintances, weak.
    """
    nobody = np.empty(0, dtype=np.int32)
    count = np.clip(audience_size, 0, network.people - 1).astype(np.int64)
    offsets = StoryAudience(count, nobody, nobody.astype(np.bool_)).offsets
    return StoryAudience(
        count, *market_loops.draw_recipients(build_story_struct(network, sender, offsets, draw_id, key))
    )


def build_story_struct(
    network: Network, sender: PersonArray, offsets: IntArray, draw_id: DrawId, key: Key
) -> market_loops.CascadeInputs:
    """Pack stories and the network for ``compiled/word_of_mouth.c``."""
    return market_loops.CascadeInputs(
        first=network.first,
        tie=network.tie,
        strong=network.strong,
        people=network.people,
        sender=np.ascontiguousarray(sender, dtype=np.int32),
        begin=offsets,
        words=compiled.draw_words(draw_id.low, draw_id.high, draw_id.day, key[0], key[1:]),
        stories=sender.size,
    )
