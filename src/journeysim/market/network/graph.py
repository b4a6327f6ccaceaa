"""The social network: an undirected graph of strong and weak ties, and its random generators.

The graph is stored in compressed sparse row form. The neighbours of person ``i`` are ``tie[first[i]:first[i +
1]]``, in ascending order. Every tie is stored twice, once for each end (a *half-tie*). A million people with
16 ties each take 88 MB.

The generators produce small-world, scale-free and block networks. Each uses only integer arithmetic and
depends only on its parameters and `RandomStreams`, so the result is the same on every machine. Draws are
keyed by (person, tie number, attempt).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np

from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled import PersonArray, market_loops
from journeysim.utils.identity_key import EqualByContent
from journeysim.utils.units import BoolArray, FloatArray, IntArray

MAX_NETWORK_SIZE = 2**30
"""Maximum number of people in a network, so that a person's number and a flag fit into 32 bits."""


@dataclass(frozen=True)
class DegreeStatistics:
    """The expected numbers of ties per person in a random social network (see `Network`)."""

    mean_ties: float
    onward_ties: float


@dataclass(frozen=True, eq=False)
class Nodes(EqualByContent):
    """The ids, banks and customer segments of the people in an imported social network."""

    person: IntArray  # shape (nodes,), each node's number in the market, ascending
    ids: IntArray | tuple[str, ...]  # the user's id of each node
    banks: Mapping[str, IntArray]  # people by the name of their bank, where given; ours is ""
    segments: Mapping[str, IntArray]  # people by the name of their segment, where given
    summary: str = ""  # how the network was read, in one line


@dataclass(frozen=True, eq=False)
class Network(EqualByContent):
    """An undirected social network without self-loops or parallel ties."""

    first: IntArray  # shape (people + 1,), offset of each person's half-ties
    tie: PersonArray  # shape (2 * ties,), the neighbour at each half-tie; ascending for each person
    strong: BoolArray  # shape (2 * ties,), whether the tie is strong; the same at both of its ends
    nodes: Nodes | None = None  # None for a generated network
    weight: FloatArray | None = None  # shape (ties,), the user's weights, by lower end and then higher end

    @classmethod
    def without_ties(cls, people: int) -> Network:
        """Return a network of the given size that has no ties."""
        check_network_size(people)
        nobody = np.empty(0, dtype=np.int32)
        return build_network_from_pairs(people, nobody, nobody, np.empty(0, dtype=np.bool_))

    @property
    def people(self) -> int:
        """Number of people in the network."""
        return self.first.size - 1

    @property
    def ties(self) -> IntArray:
        """Number of ties (the degree) of each person, shape (people,)."""
        return np.diff(self.first)

    @property
    def mean_ties(self) -> float:
        """Mean number of ties per person (the mean degree)."""
        return self.tie.size / self.people

    @property
    def onward_ties(self) -> float:
        """The mean number of other friends that a person's friend has.

        This is the network's mean excess degree: a friend's ties, excluding the tie by which the story came.
        The value is 0 for a network without ties.

        References
        ----------
        Newman (2003), The structure and function of complex networks.
        """
        if self.tie.size == 0:
            return 0.0
        ties = self.ties.astype(np.float64)
        return float((ties * (ties - 1)).sum() / ties.sum())

    def of(self, person: int) -> PersonArray:
        """Return the neighbours of a person, in ascending order."""
        return self.tie[self.first[person] : self.first[person + 1]]


def check_network_size(people: int) -> None:
    """Raise ValueError if the number of people is outside the range that a network supports."""
    if not 1 <= people <= MAX_NETWORK_SIZE:
        raise ValueError(f"a network must have 1 to {MAX_NETWORK_SIZE} people, not {people}")


def build_network_from_pairs(
    people: int, person: PersonArray, other: PersonArray, strong: BoolArray
) -> Network:
    """Build a network from pairs of people that have already been validated.

    Pairs whose ``other`` is negative are skipped.
    """
    return Network(*market_loops.list_neighbours(people, person, other, strong))


def small_world(
    people: int,
    ties: int,
    rewire: float,
    luck: RandomStreams,
    *,
    weak_share: float = 0.0,
    rewired_are_weak: bool = False,
) -> Network:
    """Generate a Watts-Strogatz small-world network: a ring lattice with randomly rewired ties.

    Parameters
    ----------
    people : number of people; must exceed ``ties``.
    ties : number of ties per person on the ring; must be even. Rewiring preserves the mean.
    rewire : share of ties whose far end is redrawn at random, 0 to 1.
    weak_share : share of ties that are weak, 0 to 1.
    rewired_are_weak : whether the rewired ties, which are the long-range ones, are also weak.

    References
    ----------
    Watts & Strogatz (1998), Collective dynamics of small-world networks. Ties are rewired in the same order
    as in the paper.
    """
    _check_arguments(people, ties, rewire=rewire, weak_share=weak_share)
    everybody = np.arange(people, dtype=np.int32)
    rows: PersonArray = np.stack([np.roll(everybody, -step) for step in range(1, ties // 2 + 1)], axis=1)
    rewired = market_loops.rewire(rows, _to_word_threshold(rewire), luck.key("network/small world"))
    return _build_from_rows(rows, luck, weak_share, rewired if rewired_are_weak else None)


def scale_free(people: int, ties: int, luck: RandomStreams, *, weak_share: float = 0.0) -> Network:
    """Generate a Barabási-Albert scale-free network by preferential attachment.

    The network starts as a complete graph of ``ties / 2 + 1`` people. Each later person adds ``ties / 2``
    ties.

    Parameters
    ----------
    people : number of people; must exceed ``ties``.
    ties : mean number of ties per person; must be even. The actual mean is lower by about ``ties**2 / (4 *
        people)``.
    weak_share : share of ties that are weak, 0 to 1.

    References
    ----------
    Barabási & Albert (1999), Emergence of scaling in random networks.
    """
    _check_arguments(people, ties, weak_share=weak_share)
    person, other = market_loops.grow_scale_free(people, ties // 2, luck.key("network/scale free"))
    return build_network_from_pairs(
        people, person, other, sample_tie_strengths(person, other, luck, weak_share)
    )


def generate_block_network(
    segment: IntArray, ties: int, within: float, streams: RandomStreams, *, weak_share: float = 0.0
) -> Network:
    """Generate a stochastic block network, in which people prefer ties within their own segment.

    Parameters
    ----------
    segment : shape (people,), each person's segment index.
    ties : mean number of ties per person in every segment; must be even and less than the number of people.
    within : share of ties that are drawn within the segment, 0 to 1. The rest are drawn from everybody, so a
        segment with a share ``s`` of the people has ``within + (1 - within) * s`` of its ties inside it.
    weak_share : share of ties that are weak, 0 to 1.

    References
    ----------
    Holland, Laskey & Leinhardt (1983), Stochastic blockmodels. ``within`` is Coleman's (1958) index of
    inbreeding homophily. Unlike the plain share of internal ties, a single value suits segments of all sizes.
    """
    segment = np.asarray(segment, dtype=np.int64)
    people = segment.size
    _check_arguments(people, ties, within=within, weak_share=weak_share)
    if segment.min() < 0:
        raise ValueError("segments must be numbered from 0")
    order = np.argsort(segment, kind="stable").astype(np.int32)
    begin = np.concatenate([[0], np.cumsum(np.bincount(segment))])
    rows = market_loops.draw_homophily_ties(
        segment, order, begin, ties // 2, _to_word_threshold(within), streams.key("network/blocks")
    )
    return _build_from_rows(rows, streams, weak_share)


def _check_arguments(people: int, ties: int, **shares: float) -> None:
    """Raise ValueError if the arguments of a social network generator are invalid.

    The size, the number of ties and the shares are checked.
    """
    check_network_size(people)
    if ties < 2 or ties % 2:
        raise ValueError(f"an even number of ties is required, not {ties}")
    if people <= ties:
        raise ValueError(f"{ties} ties per person require more than {people} people")
    for name, share in shares.items():
        if not 0 <= share <= 1:
            raise ValueError(f"{name} must be between 0 and 1, not {share}")


def _to_word_threshold(share: float) -> int:
    """Convert the probability ``share`` to a threshold for comparison with random 32-bit integers."""
    return round(share * 2**32)


def _build_from_rows(
    rows: PersonArray, streams: RandomStreams, weak_share: float, weak: BoolArray | None = None
) -> Network:
    """Build a network from an array with one row of neighbours per person, where -1 means no tie."""
    people, ties = rows.shape
    person = np.repeat(np.arange(people, dtype=np.int32), ties)
    other = rows.ravel()
    strong = sample_tie_strengths(person, other, streams, weak_share)
    if weak is not None:
        strong &= ~weak.ravel()
    return build_network_from_pairs(people, person, other, strong)


def sample_tie_strengths(
    person: PersonArray, other: PersonArray, streams: RandomStreams, weak_share: float
) -> BoolArray:
    """Draw whether each friendship is close, using one fixed random number per pair of people."""
    if weak_share == 0:
        return np.ones(person.size, dtype=np.bool_)
    draw_id = DrawId.of(
        np.minimum(person, other).astype(np.int64),
        np.maximum(person, other).astype(np.int64),
        np.zeros(person.size, dtype=np.int64),
    )
    return streams.uniforms("network/strength", draw_id) >= weak_share
