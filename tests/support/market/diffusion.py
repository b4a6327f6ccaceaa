"""Single-seed cascades simulated with the compiled kernel, and their closed forms."""

from __future__ import annotations

import numpy as np

from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled.binding import PersonArray
from journeysim.market.network.graph import Network
from journeysim.market.word_of_mouth import StoryAudience
from journeysim.utils.units import IntArray
from tests.support.market.networks import cascade


def independent_cascade(
    network: Network, seeds: PersonArray | IntArray, probability: float, streams: RandomStreams
) -> StoryAudience:
    """Simulate one independent cascade from each seed.

    Each person reached passes the story along each tie once, with the given probability.

    Parameters
    ----------
    seeds : shape (cascades,), the person at whom each cascade starts; cascades do not interact.
    probability : 0..1.

    Returns
    -------
    The people reached by each cascade, excluding the seed; ``story`` is the index of the cascade.

    References
    ----------
    Kempe, Kleinberg & Tardos (2003), Maximizing the spread of influence through a social network.
    """
    seeds = _validate_seeds(network, seeds)
    number = np.arange(seeds.size)
    begun = StoryAudience(np.ones_like(number), seeds, np.ones(seeds.size, dtype=np.bool_))
    draw_id = DrawId.of(number, 0, np.zeros(seeds.size, dtype=np.int64))
    return cascade(network, begun, seeds, probability, draw_id, streams.key("diffusion/cascade"))


def cascade_sizes(
    network: Network, seeds: PersonArray | IntArray, probability: float, streams: RandomStreams
) -> IntArray:
    """Return the size of each independent cascade, including its seed, shape (cascades,)."""
    reached = independent_cascade(network, seeds, probability, streams)
    return np.bincount(reached.story, minlength=np.size(seeds)) + 1


def mean_cascade_size(ties: int, probability: float) -> float:
    """Return the mean cascade size, including the seed, on a regular tree of degree ``ties``.

    The mean is infinite if the reproduction number is 1 or more.

    References
    ----------
    Galton & Watson (1874): ``1 + d p / (1 - (d - 1) p)`` for d ties.
    """
    onward = (ties - 1) * probability
    return 1 + ties * probability / (1 - onward) if onward < 1 else float("inf")


def final_size(reproduction: float) -> float:
    """Return the share of people reached by a major outbreak on a network with Poisson degrees.

    Parameters
    ----------
    reproduction : reproduction number, >= 0: mean ties times probability.

    Returns
    -------
    The positive root of ``S = 1 - exp(-reproduction * S)``; 0 up to a reproduction of 1.

    References
    ----------
    Kermack & McKendrick (1927); for networks Newman (2002), Spread of epidemic disease on networks.
    """
    if reproduction <= 1:
        return 0.0
    # The function is convex here, so Newton's method converges from above without overshooting.
    size = 1.0
    for _ in range(200):
        left = np.exp(-reproduction * size)
        step = (size - 1 + left) / (1 - reproduction * left)
        size -= step
        if abs(step) < 1e-15:
            break
    return float(size)


def _validate_seeds(network: Network, people: PersonArray | IntArray) -> PersonArray:
    seeds = np.ascontiguousarray(people, dtype=np.int64)
    if seeds.size and not (seeds.min() >= 0 and seeds.max() < network.people):
        raise ValueError(f"seeds must be numbers of people, 0 to {network.people - 1}")
    return seeds.astype(np.int32)
