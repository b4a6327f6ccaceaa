"""Fixed properties of the people of a market: everybody's segment, part of town and first bank."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from journeysim.branch import Catchment, DrawId, RandomStreams, normal_quantile
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.node_attributes import UNKNOWN, find_attributes
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.settings import Bank, Market
from journeysim.units import FloatArray, IntArray


@dataclass(frozen=True)
class Places:
    """Fixed properties of the places of a network; all of shape (people,)."""

    segment: IntArray  # number of the segment
    near: IntArray  # number of our branch that is nearest
    bank: IntArray  # bank at the start
    # shape (segments,), the mix of customers that the maps' arrivals assume; None: that of ``segment``
    usual_share: FloatArray | None = None

    def crowd(self, bank: Bank, number: int, branch: int, segments: int) -> Catchment:
        """The people from whom a branch's visitors come.

        Parameters
        ----------
        number : of the bank. Ours draws on who lives near the branch, a rival on everybody.
        branch : number of the branch within the bank.
        """
        lives_near = self.near == branch if number == OURS else np.ones(self.near.size, dtype=bool)
        members = [np.flatnonzero(lives_near & (self.segment == s)) for s in range(segments)]
        size = np.array([of_segment.size for of_segment in members])
        customers = bank.branches[branch].customers if bank.branches else int((self.bank == number).sum())
        share = np.bincount(self.segment, minlength=segments) / self.segment.size
        share = share if self.usual_share is None else self.usual_share
        excess = size / np.maximum(customers * share, 1e-12)
        only = number == OURS and len(bank.branches) <= 1
        place = "" if only else f"{bank.name}\0{branch_name(bank, branch)}\0"
        crowd = Catchment(place, np.concatenate(members), np.concatenate([[0], np.cumsum(size)]), excess)
        return crowd.with_recorded_customers(self.bank == number)


def branch_name(bank: Bank, branch: int) -> str:
    """Name of a branch; empty for a bank with none."""
    return bank.branches[branch].name if bank.branches else ""


def settle_in(market: Market, luck: RandomStreams) -> Places:
    """Give everybody a segment, a part of town and a bank: exact shares, in an order by luck.

    Banks and parts of town have every segment in the same share. The order in which banks are named does not
    matter. Segments and banks that the user's network names are kept, and the rest fill up the shares.
    """
    by_name = sorted(range(len(market.banks)), key=lambda number: market.banks[number].name)
    people = market.people
    everybody = np.arange(people)
    order = np.argsort(
        luck.uniforms("places", DrawId.of(everybody, 0, np.zeros_like(everybody))), kind="stable"
    )
    segment = np.empty(people, dtype=np.int64)
    bank = np.empty(people, dtype=np.int64)
    near = np.empty(people, dtype=np.int64)
    parts = np.array([branch.customers for branch in market.banks[OURS].branches] or [1], dtype=np.float64)
    if (given := find_attributes(market)) is not None:
        segment, bank = given
        _fill_unknown(segment, order, market.segment_share)
        # Customers of each bank, and of each part of town, are spread evenly over the segments.
        order = order[np.argsort(segment[order], kind="stable")]
        _fill_unknown(bank, order, np.array([each.share for each in market.banks]))
        for number in np.unique(bank):
            customers = order[bank[order] == number]
            near[customers] = _interleave(exact_counts(customers.size, parts))
        return Places(segment, near, bank, market.segment_share)
    at = 0
    for s, of_segment in enumerate(exact_counts(people, market.segment_share)):
        in_segment = order[at : at + of_segment]
        segment[in_segment] = s
        at += of_segment
        within = 0
        counts = exact_counts(of_segment, [market.banks[b].share for b in by_name]).tolist()
        for b, of_bank in zip(by_name, counts, strict=True):
            customers = in_segment[within : within + of_bank]
            bank[customers] = b
            near[customers] = np.repeat(np.arange(parts.size), exact_counts(of_bank, parts))
            within += of_bank
    return Places(segment, near, bank)


def _fill_unknown(values: IntArray, order: IntArray, shares: FloatArray) -> None:
    """Fill in the unknown values, along ``order``, so that all values come close to ``shares``."""
    unknown = order[values[order] == UNKNOWN]
    if unknown.size:
        given = np.bincount(values[values != UNKNOWN], minlength=shares.size)
        missing = np.maximum(exact_counts(values.size, shares) - given, 0)
        values[unknown] = _interleave(exact_counts(unknown.size, missing.tolist()))


def _interleave(counts: IntArray) -> IntArray:
    """Return each number from 0 as often as ``counts`` says, evenly mixed."""
    position = np.concatenate([(np.arange(count) + 0.5) / max(count, 1) for count in counts])
    return np.repeat(np.arange(counts.size), counts)[np.argsort(position, kind="stable")]


def exact_counts(total: int, shares: Sequence[float] | FloatArray) -> IntArray:
    """Whole numbers in the ratio of ``shares`` that sum to ``total``, by largest remainder."""
    weights = np.asarray(shares, dtype=np.float64)
    exact = total * weights / weights.sum()
    counts = np.floor(exact).astype(np.int64)
    missing = total - int(counts.sum())
    counts[np.argsort(counts - exact, kind="stable")[:missing]] += 1
    return np.asarray(counts, dtype=np.int64)


def dispositions(behaviour: Behaviour, who: DrawId, luck: RandomStreams) -> FloatArray:
    """Amount that each person adds to every score of a visit, shape (people,)."""
    return normal_quantile(luck.uniforms("disposition", who), 0.0, behaviour.visits.disposition_sd)
