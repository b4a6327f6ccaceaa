"""The independent cascade, the default model.

The sender of a story tells some people. Everybody who hears it passes it on, once, along each of their ties
with probability

    p = min(1, telling.relay / mean number of ties)

to people who have not heard it yet. The story dies out within its month. `reference_cascade` is the whole
model in plain Python; `Cascade` gives exactly the same exposures with the loops of ``compiled/telling.c``.

References
----------
Goldenberg, Libai & Muller (2001), Talk of the network.
Kempe, Kleinberg & Tardos (2003), Maximizing the spread of influence through a social network.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import count

import numpy as np

from journeysim import compiled
from journeysim.branch import DrawId, RandomStreams
from journeysim.compiled import Key, PersonArray, market_loops
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.network.graph import Network
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.word_of_mouth.interface import Exposures, MarketMonth, StoryBatch
from journeysim.market.word_of_mouth.reputation import Heard, broadcast_complaints
from journeysim.market.word_of_mouth.stories import Hearings, Stories, listeners, telling_struct
from journeysim.units import BoolArray, IntArray

_RELAY_BITS = 40
"""Bits of the random number that decides whether a story passes a tie."""


class Cascade:
    """The independent cascade."""

    def spread(self, month: MarketMonth) -> Exposures:
        """Return who hears each story, from its sender or passed on."""
        relay = month.behaviour.telling.relay
        if month.trace:
            return _trace_cascade(month.stories, month.network, relay, month.luck)
        return _run_cascade(month.stories, month.network, relay, month.luck, month.shared)


def reference_cascade(
    stories: StoryBatch, network: Network, relay: float, luck: RandomStreams
) -> Iterator[tuple[int, int, int, bool, int]]:
    """Yield (story, sender, recipient, strong, hops) for every exposure; slow, and meant to be read."""
    threshold = _relay_threshold(network, relay)
    for story, (sender, audience) in enumerate(zip(stories.sender, stories.audience, strict=True)):
        pick = _generator(stories.key[story : story + 1], luck.key("telling/listeners"))
        toss = _generator(stories.key[story : story + 1], luck.key("telling/relay"))
        hops, queue = {int(sender): 0}, []
        ties = list(range(network.first[sender], network.first[sender + 1]))
        for nth in range(min(audience, network.people - 1)):
            if nth < len(ties):  # Fisher-Yates shuffle
                other = nth + _below(len(ties) - nth, pick(nth, 0))
                ties[nth], ties[other] = ties[other], ties[nth]
                person, strong = int(network.tie[ties[nth]]), bool(network.strong[ties[nth]])
            else:
                strangers = (_below(network.people, pick(nth, attempt)) for attempt in count())
                person, strong = next(each for each in strangers if each not in hops), False
            hops[person] = 1
            queue.append(person)
            yield story, int(sender), person, strong, 1
        for person in queue:  # breadth first: the queue grows meanwhile
            for tie in range(network.first[person], network.first[person + 1]):
                # Sixteen ties share the draw that gives their first 8 bits.
                number = toss(tie // 16, 0)[tie % 16] << 32 | int.from_bytes(toss(tie, 1)[:4], "little")
                if number < threshold and (friend := int(network.tie[tie])) not in hops:
                    hops[friend] = hops[person] + 1
                    queue.append(friend)
                    yield story, person, friend, bool(network.strong[tie]), hops[friend]


def _generator(story: DrawId, key: Key) -> Callable[[int, int], bytes]:
    """Return one story's random stream: 16 bytes for each (counter, attempt)."""
    low, high, *own_key = compiled.draw_words(story.low, story.high, story.day, key[0], key[1:])

    def draw(counter: int, attempt: int) -> bytes:
        words = compiled.draw_words(
            low, high, np.array([counter], dtype=np.uint32), attempt, (own_key[0].item(), own_key[1].item())
        )
        return words.astype("<u4").tobytes()

    return draw


def _below(limit: int, draw: bytes) -> int:
    """Convert a draw to a whole number from 0 to ``limit - 1``."""
    return int.from_bytes(draw[4:8] + draw[:4], "little") * limit >> 64


def _relay_threshold(network: Network, relay: float) -> int:
    """Return the probability that a story passes a tie, as a whole number of `_RELAY_BITS` bits."""
    return round(min(relay / network.mean_ties, 1.0) * (1 << _RELAY_BITS)) if network.tie.size else 0


def relayed(
    network: Network,
    hearings: Hearings,
    teller: PersonArray,
    relay: float,
    address: DrawId,
    key: Key,
    parents: list[PersonArray] | None = None,
) -> Hearings:
    """Who hears the stories from those who were told them, from those in turn, and so on until they die out.

    Parameters
    ----------
    network : who knows whom.
    hearings : who was told which story; stories ascending.
    teller : shape (stories,), who told it.
    relay : mean number of people whom a hearer passes a story on to, >= 0, those who have heard it already
        included: along each of their ties with probability ``relay / network.mean_ties``, at most 1.
    address : shape (stories,), whose luck a story has.
    key : of the stream of this luck (`RandomStreams.key`).
    parents : if given, receives the source of each new exposure; see `market_loops.pass_on`.

    Returns
    -------
    the further hearings only.

    Notes
    -----
    A higher probability adds hearings and takes none away: each end of a tie has its own number for each
    story.
    """
    threshold = _relay_threshold(network, relay)
    if threshold == 0 or hearings.listener.size == 0:
        nobody = np.empty(0, dtype=np.int32)
        return Hearings(np.zeros_like(hearings.count), nobody, nobody.astype(np.bool_))
    telling = telling_struct(network, teller, hearings.begin, address, key)
    return Hearings(*market_loops.relay_stories(telling, hearings.listener, threshold, parents))


def _trace_cascade(stories: StoryBatch, network: Network, relay: float, luck: RandomStreams) -> Exposures:
    """Run the cascade with the exact sender and number of hops of each exposure."""
    first = listeners(network, stories.sender, stories.audience, stories.key, luck.key("telling/listeners"))
    parents: list[PersonArray] = []
    further = relayed(network, first, stories.sender, relay, stories.key, luck.key("telling/relay"), parents)
    story, place = further.story, np.concatenate([np.zeros(0, dtype=np.int64), *parents])
    own, size = first.count[story], first.listener.size
    parent = np.where(place < own, first.begin[story] + place, size + further.begin[story] + place - own)
    recipient = np.concatenate([first.listener, further.listener])
    hops = np.ones(recipient.size, dtype=np.int64)
    while not np.array_equal(hops[size:], deeper := hops[parent] + 1):
        hops[size:] = deeper
    return Exposures(
        story=np.concatenate([first.story, story]),
        recipient=recipient,
        strong=np.concatenate([first.strong, further.strong]),
        sender=np.concatenate([stories.sender[first.story], recipient[parent]]),
        hops=hops,
    )


@dataclass(frozen=True, eq=False)
class Reached:
    """Stories of a month and whom they reached."""

    tellings: market_loops.StoryKeys  # the stories
    # begin, count: shape (2, stories), place in the lists of the first who heard each, and how many
    # did: from its teller, then from others
    begin: IntArray
    count: IntArray
    # listener, strong: lists of who heard, and whether along a strong tie
    listener: PersonArray
    strong: BoolArray


def _run_cascade(
    stories: StoryBatch, network: Network, relay: float, luck: RandomStreams, cache: list[Reached]
) -> Exposures:
    """Run the cascade without senders, and with 2 hops for everything that was passed on.

    Most stories of a month are the same in all options, so ``cache`` keeps whom the last option's reached.
    """
    key, size = stories.key, stories.sender.size
    told = market_loops.StoryKeys(
        low=key.low,
        high=key.high,
        day=key.day,
        sender=stories.sender,
        audience=stories.audience,
        stories=size,
    )
    reached = _reached(told, cache[-1] if cache else None, network, relay, luck)
    cache[:] = [reached]
    hops, row = np.divmod(np.arange(size, 3 * size), max(size, 1))
    recipient, story, hops_of_each, strong = market_loops.list_exposures(
        (reached.listener, reached.strong), (reached.begin.ravel(), reached.count.ravel()), (row, hops)
    )
    return Exposures(story, recipient, strong, hops=hops_of_each)


def _reached(
    tellings: market_loops.StoryKeys,
    others: Reached | None,
    network: Network,
    relay: float,
    luck: RandomStreams,
) -> Reached:
    """Whom stories reach; only those are followed that are not among the others."""
    place = np.full(tellings.stories, -1)
    if others is not None:
        place = market_loops.match_stories(tellings, others.tellings, network.people)
    new = np.flatnonzero(place < 0)
    teller, who = tellings.sender[new], DrawId(tellings.low, tellings.high, tellings.day)[new]
    first = listeners(network, teller, tellings.audience[new], who, luck.key("telling/listeners"))
    further = relayed(network, first, teller, relay, who, luck.key("telling/relay"))
    begin = np.stack([first.begin[:-1], first.listener.size + further.begin[:-1]])
    count = np.stack([first.count, further.count])
    listener, strong = [first.listener, further.listener], [first.strong, further.strong]
    if others is not None:
        place[new] = others.tellings.stories + np.arange(new.size)
        begin = np.concatenate([others.begin, others.listener.size + begin], axis=1).take(place, axis=1)
        count = np.concatenate([others.count, count], axis=1).take(place, axis=1)
        listener, strong = [others.listener, *listener], [others.strong, *strong]
    return Reached(tellings, begin, count, np.concatenate(listener), np.concatenate(strong))


def spread(
    stories: Stories,
    visits: Visits,
    temper: IntArray,
    network: Network,
    behaviour: Behaviour,
    luck: RandomStreams,
    others: list[Reached] | None = None,
) -> Heard:
    """Run the cascade and the media on some visits, for programs that have no market around them."""
    batch = StoryBatch.of(stories, visits)
    exposures = _run_cascade(batch, network, behaviour.telling.relay, luck, [] if others is None else others)
    media = broadcast_complaints(visits, temper, network.people, behaviour.complaints.media_reach, luck)
    return Heard.of(batch, exposures, [media])
