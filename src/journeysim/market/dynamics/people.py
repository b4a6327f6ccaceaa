"""The fixed attributes of the people in a market: segment, nearest branch and initial bank."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

import numpy as np

from journeysim.branch.sampling.catchment import Catchment
from journeysim.branch.sampling.streams import DrawId, RandomStreams, normal_quantile
from journeysim.journey.expected.endings import compute_endings
from journeysim.market.branch_means import compare_mixes
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.node_attributes import NOT_GIVEN, find_node_attributes
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.settings import Bank, Market
from journeysim.utils.units import FloatArray, IntArray


@dataclass(frozen=True)
class PopulationLayout:
    """The segment, nearest branch and initial bank of each person, as arrays of shape (people,)."""

    segment: IntArray  # segment index
    nearest_branch: IntArray  # index of our nearest branch
    bank: IntArray  # index of the initial bank
    mix_factor: FloatArray  # shape (branches, segments); see `compare_mixes`
    # shape (segments,), the customer mix that the maps' arrivals assume; None for the mix of ``segment``
    assumed_share: FloatArray | None = None

    @cached_property
    def group(self) -> IntArray:
        """Each person's position in a list that has all segments for one branch after another."""
        return np.asarray(self.nearest_branch * self.mix_factor.shape[1] + self.segment)

    def build_catchment(self, bank: Bank, number: int, branch: int, segments: int) -> Catchment:
        """Return the catchment of a branch: the people from whom its visitors are drawn.

        Parameters
        ----------
        number : index of the bank. Our branches draw on nearby residents, and a rival's on everybody.
        branch : index of the branch within the bank.
        """
        lives_near = (
            self.nearest_branch == branch if number == OURS else np.ones(self.nearest_branch.size, dtype=bool)
        )
        members = [np.flatnonzero(lives_near & (self.segment == s)) for s in range(segments)]
        size = np.array([people.size for people in members])
        customers = bank.branches[branch].customers if bank.branches else int((self.bank == number).sum())
        share = np.bincount(self.segment, minlength=segments) / self.segment.size
        share = share if self.assumed_share is None else self.assumed_share
        share = share * self.mix_factor[branch] if number == OURS else share
        excess = size / np.maximum(customers * share, 1e-12)
        is_only_branch = number == OURS and len(bank.branches) <= 1
        place = "" if is_only_branch else f"{bank.name}\0{get_branch_name(bank, branch)}\0"
        catchment = Catchment(place, np.concatenate(members), np.concatenate([[0], np.cumsum(size)]), excess)
        return catchment.with_recorded_customers(self.bank == number)


def get_branch_name(bank: Bank, branch: int) -> str:
    """Return the name of a bank's branch, or an empty string if the bank has no branches."""
    return bank.branches[branch].name if bank.branches else ""


def assign_population(market: Market, streams: RandomStreams) -> PopulationLayout:
    """Randomly assign each person a customer segment, a nearest branch and a bank.

    The specified shares are met exactly, every bank has the same segment mix, and each catchment that of its
    branch. The order in which the banks are listed does not matter. Segments and banks that the user's
    network specifies are preserved, and the remaining people are assigned to make up the shares.
    """
    by_name = sorted(range(len(market.banks)), key=lambda number: market.banks[number].name)
    people = market.people
    everybody = np.arange(people)
    order = np.argsort(
        streams.uniforms("places", DrawId.of(everybody, 0, np.zeros_like(everybody))), kind="stable"
    )
    segment = np.empty(people, dtype=np.int64)
    bank = np.empty(people, dtype=np.int64)
    nearest_branch = np.empty(people, dtype=np.int64)
    sizes = np.array([branch.customers for branch in market.banks[OURS].branches] or [1], dtype=np.float64)
    mix_factor = compare_mixes(market)
    parts = (sizes[:, None] * mix_factor).T
    if (given := find_node_attributes(market)) is not None:
        segment, bank = given
        _fill_missing(segment, order, market.segment_share)
        # Spread the customers of each bank and each catchment evenly over the segments.
        order = order[np.argsort(segment[order], kind="stable")]
        _fill_missing(bank, order, np.array([each.share for each in market.banks]))
        mix = np.zeros_like(segment) if (mix_factor == 1).all() else segment
        for number, s in np.unique([bank, mix], axis=1).T:
            customers = order[(bank[order] == number) & (mix[order] == s)]
            nearest_branch[customers] = _interleave(apportion(customers.size, parts[s]))
        return PopulationLayout(segment, nearest_branch, bank, mix_factor, market.segment_share)
    start = 0
    for s, segment_size in enumerate(apportion(people, market.segment_share)):
        in_segment = order[start : start + segment_size]
        segment[in_segment] = s
        start += segment_size
        within = 0
        counts = apportion(segment_size, [market.banks[b].share for b in by_name]).tolist()
        for b, bank_size in zip(by_name, counts, strict=True):
            customers = in_segment[within : within + bank_size]
            bank[customers] = b
            nearest_branch[customers] = np.repeat(np.arange(sizes.size), apportion(bank_size, parts[s]))
            within += bank_size
    return PopulationLayout(segment, nearest_branch, bank, mix_factor)


def count_customers_and_visits(market: Market) -> tuple[IntArray, FloatArray]:
    """Return our initial customers and their expected visits a year, each of shape (segments,).

    As in a run's ``visits_per_customer``, every contact of a case counts.
    """
    branches = market.banks[OURS].branches
    assumed = apportion(sum(branch.customers for branch in branches), market.segment_share)
    customers = assumed
    if find_node_attributes(market) is not None:
        layout = assign_population(market, RandomStreams(0, 0))
        customers = np.bincount(layout.segment[layout.bank == OURS], minlength=assumed.size)
    visits = [
        branch.count_segment_visits(market.start_date) * compute_endings(branch.journey).segment_contacts
        for branch in branches
    ]
    walk_ins, booked = np.sum(visits, axis=0)
    # As in a `Catchment`, walk-ins follow the number of customers, whereas appointments can only fall.
    scale = customers / np.maximum(assumed, 1)
    return customers, walk_ins * scale + booked * np.minimum(scale, 1)


def _fill_missing(values: IntArray, order: IntArray, shares: FloatArray) -> None:
    """Fill in missing category codes in place, aiming for the proportions in ``shares``.

    The missing values are filled in following ``order``.
    """
    unassigned = order[values[order] == NOT_GIVEN]
    if unassigned.size:
        given = np.bincount(values[values != NOT_GIVEN], minlength=shares.size)
        missing = np.maximum(apportion(values.size, shares) - given, 0)
        values[unassigned] = _interleave(apportion(unassigned.size, missing.tolist()))


def _interleave(counts: IntArray) -> IntArray:
    """Repeat each index ``i`` ``counts[i]`` times, spreading the repeats evenly over the result."""
    position = np.concatenate([(np.arange(count) + 0.5) / max(count, 1) for count in counts])
    return np.asarray(np.repeat(np.arange(counts.size), counts)[np.argsort(position, kind="stable")])


def apportion(total: int, shares: Sequence[float] | FloatArray) -> IntArray:
    """Split ``total`` into integers proportional to ``shares``, by the largest remainder method.

    If all shares are 0, all counts are 0.
    """
    weights = np.asarray(shares, dtype=np.float64)
    if not weights.any():
        return np.zeros(weights.size, dtype=np.int64)
    exact = total * weights / weights.sum()
    counts = np.floor(exact).astype(np.int64)
    missing = total - int(counts.sum())
    counts[np.argsort(counts - exact, kind="stable")[:missing]] += 1
    return np.asarray(counts, dtype=np.int64)


def sample_dispositions(behaviour: Behaviour, draw_id: DrawId, streams: RandomStreams) -> FloatArray:
    """Sample each person's rating bias, which is added to all their visit scores.

    The result has shape (people,).
    """
    return normal_quantile(streams.uniforms("disposition", draw_id), 0.0, behaviour.visits.disposition_sd)
