"""Who knows whom: an undirected network of strong and weak ties in compact arrays.

The neighbours of person ``i`` are ``tie[first[i]:first[i + 1]]``, in ascending order; every tie stands twice,
once for each of its ends (a *half-tie*). A million people with 16 ties each take 88 MB.

Networks made by luck: small worlds, scale-free networks, blocks by segment, and those of the textbooks.

Each is a function of its size and of `RandomStreams` alone, in whole numbers, so it is the same on every machine. Luck
is addressed by (person, number of the tie, try).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np

from journeysim.branch import DrawId, RandomStreams
from journeysim.compiled import PersonArray, market_loops
from journeysim.units import BoolArray, FloatArray, IntArray

MAX_NETWORK_SIZE = 2**30
"""People in the largest network: a person's number and a flag fit into 32 bits."""


@dataclass(frozen=True)
class DegreeStatistics:
    """Expected properties of a network that is not made yet; see those of `Network`."""

    mean_ties: float
    onward_ties: float


@dataclass(frozen=True, eq=False)
class Nodes:
    """The people whom a user's network lists."""

    person: IntArray  # shape (nodes,), each node's number in the market, ascending
    ids: IntArray | tuple[str, ...]  # the user's id of each node
    banks: Mapping[str, IntArray]  # people by the name of their bank, where given; ours is ""
    segments: Mapping[str, IntArray]  # people by the name of their segment, where given


@dataclass(frozen=True, eq=False)
class Network:
    """An undirected network without self ties or double ties."""

    first: IntArray  # shape (people + 1,), where each person's half-ties begin
    tie: PersonArray  # shape (2 * ties,), the neighbour at each half-tie; ascending for each person
    strong: BoolArray  # shape (2 * ties,), whether the tie is strong; the same at both of its ends
    nodes: Nodes | None = None  # None for a generated network
    weight: FloatArray | None = None  # shape (ties,), the user's weights, by lower end and then higher end

    @classmethod
    def without_ties(cls, people: int) -> Network:
        """Network of people who know nobody."""
        check_network_size(people)
        nobody = np.empty(0, dtype=np.int32)
        return build_network_from_pairs(people, nobody, nobody, np.empty(0, dtype=np.bool_))

    @property
    def people(self) -> int:
        """How many people there are."""
        return self.first.size - 1

    @property
    def ties(self) -> IntArray:
        """Ties of each person, shape (people,)."""
        return np.diff(self.first)

    @property
    def mean_ties(self) -> float:
        """Mean number of ties a person."""
        return self.tie.size / self.people

    @property
    def onward_ties(self) -> float:
        """Mean number of further ties that the person at the end of a tie has; 0 where there are no ties.

        References
        ----------
        Newman (2003), The structure and function of complex networks: the mean excess degree.
        """
        if self.tie.size == 0:
            return 0.0
        ties = self.ties.astype(np.float64)
        return float((ties * (ties - 1)).sum() / ties.sum())

    def of(self, person: int) -> PersonArray:
        """The people tied to a person, ascending."""
        return self.tie[self.first[person] : self.first[person + 1]]


def check_network_size(people: int) -> None:
    """Raise a ValueError unless a network can have so many people."""
    if not 1 <= people <= MAX_NETWORK_SIZE:
        raise ValueError(f"a network has 1 to {MAX_NETWORK_SIZE} people, not {people}")


def build_network_from_pairs(
    people: int, person: PersonArray, other: PersonArray, strong: BoolArray
) -> Network:
    """Network of pairs that are known to be proper ones; pairs whose ``other`` is negative are left out."""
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
    """Small world: a ring of neighbours, some of whose ties lead to anybody.

    Parameters
    ----------
    people : more than ``ties``.
    ties : of each person on the ring, even; the mean number stays so.
    rewire : share of ties whose far end is drawn anew, 0..1.
    weak_share : share of ties that are weak, 0..1.
    rewired_are_weak : the rewired ties are weak as well, since they are the long ones.

    References
    ----------
    Watts & Strogatz (1998), Collective dynamics of small-world networks. The order of rewiring is theirs.
    """
    _check_arguments(people, ties, rewire=rewire, weak_share=weak_share)
    everybody = np.arange(people, dtype=np.int32)
    rows: PersonArray = np.stack([np.roll(everybody, -step) for step in range(1, ties // 2 + 1)], axis=1)
    rewired = market_loops.rewire(rows, _to_word_threshold(rewire), luck.key("network/small world"))
    return _build_from_rows(rows, luck, weak_share, rewired if rewired_are_weak else None)


def scale_free(people: int, ties: int, luck: RandomStreams, *, weak_share: float = 0.0) -> Network:
    """Scale-free network: newcomers tie to people in proportion to the ties that these have.

    Starts from ``ties / 2 + 1`` people who all know each other; everybody later makes ``ties / 2`` ties.

    Parameters
    ----------
    people : more than ``ties``.
    ties : mean number a person, even (lower by about ``ties**2 / (4 * people)``).
    weak_share : share of ties that are weak, 0..1.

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
    """Block model: a share of ties is made within one's own segment, the rest with anybody.

    Parameters
    ----------
    segment : shape (people,), each person's segment, from 0.
    ties : mean number a person in every segment, even, less than the people.
    within : share of ties made within the segment, 0..1. Some of the rest meet their own kind by chance:
        ``within + (1 - within) * s`` of the ties of a segment with a share ``s`` of the people lie in it.
    weak_share : share of ties that are weak, 0..1.

    References
    ----------
    Holland, Laskey & Leinhardt (1983), Stochastic blockmodels. ``within`` is Coleman's (1958) index of
    inbreeding homophily: unlike the plain share of ties within, one value of it fits segments of all sizes.
    """
    segment = np.asarray(segment, dtype=np.int64)
    people = segment.size
    _check_arguments(people, ties, within=within, weak_share=weak_share)
    if segment.min() < 0:
        raise ValueError("segments are numbered from 0")
    order = np.argsort(segment, kind="stable").astype(np.int32)
    begin = np.concatenate([[0], np.cumsum(np.bincount(segment))])
    rows = market_loops.draw_homophily_ties(
        segment, order, begin, ties // 2, _to_word_threshold(within), streams.key("network/blocks")
    )
    return _build_from_rows(rows, streams, weak_share)


def _check_arguments(people: int, ties: int, **shares: float) -> None:
    """Raise a ValueError for what no network can be."""
    check_network_size(people)
    if ties < 2 or ties % 2:
        raise ValueError(f"an even number of ties is required, not {ties}")
    if people <= ties:
        raise ValueError(f"{ties} ties a person take more than {people} people")
    for name, share in shares.items():
        if not 0 <= share <= 1:
            raise ValueError(f"{name} must lie between 0 and 1, not {share}")


def _to_word_threshold(share: float) -> int:
    """A 32-bit word below this is drawn with probability ``share``."""
    return round(share * 2**32)


def _build_from_rows(
    rows: PersonArray, streams: RandomStreams, weak_share: float, weak: BoolArray | None = None
) -> Network:
    """Network of everybody's row of people tied to; -1 is nobody."""
    people, ties = rows.shape
    person, other = np.repeat(np.arange(people, dtype=np.int32), ties), rows.ravel()
    strong = sample_tie_strengths(person, other, streams, weak_share)
    if weak is not None:
        strong &= ~weak.ravel()
    return build_network_from_pairs(people, person, other, strong)


def sample_tie_strengths(
    person: PersonArray, other: PersonArray, streams: RandomStreams, weak_share: float
) -> BoolArray:
    """Whether each tie is strong: the luck of its two ends, whoever drew it."""
    if weak_share == 0:
        return np.ones(person.size, dtype=np.bool_)
    draw_id = DrawId.of(
        np.minimum(person, other),
        np.maximum(person, other).astype(np.int64),
        np.zeros(person.size, dtype=np.int64),
    )
    return streams.uniforms("network/strength", draw_id) >= weak_share
