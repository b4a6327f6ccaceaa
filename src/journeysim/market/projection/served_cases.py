"""The cases that our customers begin and have served in a month, without the noise of their arrivals."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

import numpy as np

from journeysim.compiled import month_passes
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.option_state import OptionState
from journeysim.market.money import divide_or_zero
from journeysim.utils.units import FloatArray, IntArray

_MIN_EXPECTED_VISITS = 10
"""Expected monthly visits below which a group might have none, and so no served share to measure."""


class CaseRates(NamedTuple):
    """A month's cases per customer. The last axis is the group of customers, such as the segment."""

    mix: FloatArray  # see `market.case_mix`
    present: FloatArray  # share of the customers whom no state keeps from visiting; 0 without customers

    @classmethod
    def stack(cls, months: Iterable[CaseRates]) -> CaseRates:
        """Return the rates of several months, which become the first axis."""
        return cls(*map(np.array, zip(*months, strict=True)))


def measure_segment_cases(option: OptionState, contacts: Visits) -> tuple[FloatArray, CaseRates]:
    """Return the month's served cases, shape (segments,), and the cases per customer of each segment."""
    state = option.state
    branches = option.get_our_branches()
    segments = len(option.market.segments)
    columns = contacts.person, contacts.begins, contacts.served
    unserved, served = month_passes.count_first_visits(*columns, state.segment, segments).T
    walk_ins = sum((each for branch in branches for each in branch.walk_ins), np.zeros((2, segments)))
    weight = _weigh_first_visits(served + unserved, walk_ins)
    undone = sum(each.undone for each in branches)
    mix = np.zeros((2, 2, segments)) + sum(branch.case_mix for branch in branches)
    rates = _compute_rates(_count_customers(state, state.segment, segments), mix, weight)
    return (served - undone) * weight, rates


class BranchCases(NamedTuple):
    """A month's raw counts at each of our branches, which are needed only if the branches differ."""

    customers: FloatArray  # by `PopulationLayout.group`; see `_count_customers`
    first_visits: list[IntArray]  # at each branch, by the visitors' group
    # The `SimulatedBranch` fields of each branch.
    case_mix: list[FloatArray | float]
    walk_ins: list[list[FloatArray]]

    @classmethod
    def from_option(cls, option: OptionState) -> BranchCases:
        """Return the counts of the month whose visits have just been simulated."""
        branches, group, size = option.get_our_branches(), option.layout.group, option.layout.mix_factor.size
        return cls(
            _count_customers(option.state, group, size),
            [
                np.bincount(group[each.contacts.person[each.contacts.begins]], minlength=size)
                for each in branches
            ],
            [each.case_mix for each in branches],
            [each.walk_ins for each in branches],
        )

    def compute_rates(self) -> CaseRates:
        """Return the cases per customer of each `PopulationLayout.group`.

        Where a branch also serves those of a closed one, they share its cases in proportion to their visits.
        """
        first_visits = np.reshape(self.first_visits, (len(self.first_visits), len(self.first_visits), -1))
        shape = first_visits.shape[1:]
        mix = np.zeros((2, 2, *shape))
        walk_ins = np.zeros((2, *shape))
        for branch, visits in enumerate(first_visits):
            share = divide_or_zero(visits, visits.sum(axis=0))
            share[branch] += ~visits.any(axis=0)
            mix += (np.zeros((2, 2, 1)) + self.case_mix[branch])[:, :, None] * share
            walk_ins[:, branch] = sum(self.walk_ins[branch])
        weight = _weigh_first_visits(first_visits.sum(axis=0).ravel(), walk_ins.reshape(2, -1))
        return _compute_rates(self.customers, mix.reshape(2, 2, -1), weight)


def _count_customers(state: State, group: IntArray, size: int) -> FloatArray:
    """Return our customers in each group, and those whom their states keep away, shape (2, size)."""
    ours = np.flatnonzero(state.bank == OURS)
    counts = np.zeros((2, size))
    counts[0] = np.bincount(group[ours], minlength=size)
    if state.stays_away is not None:
        counts[1] = np.bincount(group[ours], state.stays_away[ours], size)
    return counts


def _weigh_first_visits(first_visits: IntArray | FloatArray, walk_ins: FloatArray) -> FloatArray:
    """Return the factor that scales each group's first visits to their expected number."""
    sampled, expected = walk_ins
    surplus = np.where(expected >= _MIN_EXPECTED_VISITS, sampled - expected, 0.0)
    # First visits include appointments, and exclude walk-ins who stay away from an unstaffed touchpoint.
    visits: FloatArray = np.maximum(first_visits, sampled)
    share: FloatArray = surplus / np.maximum(visits, 1)
    return 1 - share


def _compute_rates(counts: FloatArray, mix: FloatArray, weight: FloatArray) -> CaseRates:
    """Return the cases per customer, given the ``counts`` of `_count_customers` and their ``mix``."""
    customers, away = counts
    return CaseRates(divide_or_zero(mix * weight, customers), divide_or_zero(customers - away, customers))
