"""Small networks and draw ids for word-of-mouth tests."""

from __future__ import annotations

import hashlib
from typing import Any

import numpy as np
from scipy import sparse

from journeysim import compiled
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.market.network.graph import Network, build_network_from_pairs
from journeysim.market.word_of_mouth import StoryAudience, relay_stories

_TRIES = 100


def stories(count: int, first: int = 0) -> DrawId:
    """Return the draw ids of stories ``first`` to ``first + count - 1``."""
    return DrawId.of(np.arange(first, first + count), 5, np.full(count, 3))


def matrix(network: Network) -> Any:
    """Return the network's sparse adjacency matrix."""
    ones = np.ones(network.tie.size, dtype=np.int64)
    return sparse.csr_matrix((ones, network.tie, network.first), shape=(network.people, network.people))


def cascade(
    network: Network,
    begun: StoryAudience,
    sender: np.ndarray[Any, Any],
    probability: float,
    who: DrawId,
    key: Any,
) -> StoryAudience:
    """Return the audience of stories that each recipient relays along each tie with a given probability."""
    return relay_stories(network, begun, sender, probability * network.mean_ties, who, key)


def build_network(people: int, one: Any, other: Any, strong: Any = None) -> Network:
    """Build a network with ties between ``one`` and ``other``, each listed once and strong by default."""
    strong = np.ones(len(one), dtype=np.bool_) if strong is None else strong
    return build_network_from_pairs(people, np.array(one, np.int32), np.array(other, np.int32), strong)


def star(leaves: int) -> Network:
    """Build a star network with person 0 at the centre."""
    return build_network(leaves + 1, np.zeros(leaves), np.arange(1, leaves + 1))


def assert_valid_network(network: Network) -> None:
    """Assert that a network is symmetric, has sorted neighbours and has no self-loops or duplicate ties."""
    assert network.first.dtype == np.int64
    assert network.tie.dtype == np.int32
    assert network.strong.dtype == np.bool_
    assert network.first[0] == 0
    assert network.first[-1] == network.tie.size == network.strong.size
    owner = np.repeat(np.arange(network.people), network.ties)
    if network.tie.size:
        assert network.tie.min() >= 0
        assert network.tie.max() < network.people
    assert not np.any(owner == network.tie)
    same = owner[1:] == owner[:-1]
    assert np.all(np.diff(network.tie)[same] > 0)
    here = sorted(zip(owner.tolist(), network.tie.tolist(), network.strong.tolist(), strict=True))
    back = sorted(zip(network.tie.tolist(), owner.tolist(), network.strong.tolist(), strict=True))
    assert here == back


def digest(*arrays: np.ndarray[Any, Any]) -> str:
    """Return a short, platform-independent hash of integer arrays."""
    found = hashlib.blake2b(digest_size=8)
    for array in arrays:
        found.update(np.ascontiguousarray(array).astype("<i8").tobytes())
    return found.hexdigest()


def complete(people: int) -> Network:
    """Build a complete graph; suitable for up to a few thousand people."""
    one, other = np.triu_indices(people, 1)
    return build_network_from_pairs(
        people, one.astype(np.int32), other.astype(np.int32), np.ones(one.size, dtype=np.bool_)
    )


def random_ties(people: int, ties: float, streams: RandomStreams, *, weak_share: float = 0.0) -> Network:
    """Build a random graph with ``people * ties / 2`` ties, whose degrees are approximately Poisson.

    Parameters
    ----------
    ties : mean degree, at most half of the maximum possible.
    weak_share : share of ties that are weak, 0..1.

    References
    ----------
    Erdős & Rényi (1959), On random graphs I: G(n, M).
    """
    if not 0 <= ties <= (people - 1) / 2:
        raise ValueError(f"the mean number of ties must lie between 0 and {(people - 1) / 2}, not {ties}")
    wanted = round(people * ties / 2)
    pairs = np.empty(0, dtype=np.int64)
    drawn = 0
    while pairs.size < wanted:
        more = 2 * (wanted - pairs.size) + 10
        low, high = _pairs(people, drawn, more, streams)
        drawn += more
        pairs = np.concatenate([pairs, low * people + high])
        pairs = pairs[np.sort(np.unique(pairs, return_index=True)[1])]
        pairs = pairs[pairs // people != pairs % people]
    one, other = (pairs[:wanted] // people).astype(np.int32), (pairs[:wanted] % people).astype(np.int32)
    strong = np.arange(one.size) >= weak_share * one.size
    return build_network_from_pairs(people, one, other, strong)


def random_regular(people: int, ties: int, streams: RandomStreams) -> Network:
    """Build a random regular graph, in which everyone has the same number of ties.

    Parameters
    ----------
    people, ties : their product is even, and ``ties`` at most a tenth of the people.

    References
    ----------
    Bollobás (1980): the configuration model. Self-loops and duplicate ties are reshuffled with other
    pairs.
    """
    if ties < 1 or people * ties % 2 or 10 * ties > people:
        raise ValueError("people times ties must be even, and ties at most a tenth of the people")
    ends = np.repeat(np.arange(people), ties)
    for attempt in range(_TRIES):
        draw_id = DrawId.of(np.arange(ends.size), 0, np.full(ends.size, attempt))
        rank = streams.uniforms("network/regular", draw_id)
        if attempt == 0:
            ends = ends[np.argsort(rank, kind="stable")]
        one, other = ends[0::2], ends[1::2]
        pair = np.minimum(one, other) * people + np.maximum(one, other)
        kept = np.zeros(pair.size, dtype=np.bool_)
        kept[np.unique(pair, return_index=True)[1]] = True
        bad = np.flatnonzero(~kept | (one == other))
        if bad.size == 0:
            return build_network_from_pairs(
                people, one.astype(np.int32), other.astype(np.int32), np.ones(one.size, dtype=np.bool_)
            )
        # Reshuffle the invalid pairs together with an equal number of other pairs.
        open_pairs = np.union1d(bad, np.argsort(rank[::2], kind="stable")[: bad.size])
        places = np.concatenate([2 * open_pairs, 2 * open_pairs + 1])
        ends[places] = ends[places[np.argsort(rank[places], kind="stable")]]
    raise ValueError(f"no network of {people} people with {ties} ties each was found")


def _pairs(people: int, begin: int, count: int, streams: RandomStreams) -> tuple[np.ndarray, np.ndarray]:
    """Draw random pairs of people, starting at draw ``begin``; return the lower and higher indices."""
    replication, *key = streams.key("network/random")
    who = DrawId.of(np.arange(begin, begin + count), 0, np.zeros(count, dtype=np.int64))
    words = compiled.draw_words(who.low, who.high, who.day, replication, (key[0], key[1])).astype(np.uint64)
    # Map two 32-bit words to an integer below `people`.
    ends = words[::2] * np.uint64(people) + (words[1::2] * np.uint64(people) >> np.uint64(32)) >> np.uint64(
        32
    )
    low, high = np.sort(ends.astype(np.int64), axis=0)
    return low, high
