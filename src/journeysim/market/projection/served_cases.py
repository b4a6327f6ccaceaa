"""The cases that our customers begin and have served in a month, without the noise of their arrivals."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

import numpy as np

from journeysim.compiled import month_passes
from journeysim.market.case_mix import SERVED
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
    state, branches, segments = option.state, option.get_our_branches(), len(option.market.segments)
    columns = contacts.person, contacts.begins, contacts.served
    unserved, served = month_passes.count_first_visits(*columns, state.segment, segments).T
    walk_ins = sum((each for branch in branches for each in branch.walk_ins), np.zeros((2, segments)))
    weight = _weigh_first_visits(served + unserved, walk_ins)
    undone, unbooked = sum(each.undone for each in branches), sum(each.unbooked for each in branches)
    mix = np.zeros((2, 2, segments)) + sum(branch.case_mix for branch in branches)
    return (served - undone) * weight + unbooked, _compute_rates(state, state.segment, mix, weight, unbooked)


def measure_branch_cases(option: OptionState) -> CaseRates:
    """Return the month's cases per customer of each `PopulationLayout.group`.

    Where a branch also serves those of a closed one, they share its cases in proportion to their visits.
    """
    branches, group, shape = option.get_our_branches(), option.layout.group, option.layout.mix_factor.shape
    first_visits = np.zeros(shape)
    mix, unbooked, walk_ins = np.zeros((2, 2, *shape)), np.zeros(shape), np.zeros((2, *shape))
    for number, branch in enumerate(branches):
        contacts = branch.contacts
        visits = np.bincount(group[contacts.person], contacts.begins, first_visits.size).reshape(shape)
        share = divide_or_zero(visits, visits.sum(axis=0))
        share[number] += ~visits.any(axis=0)
        first_visits += visits
        mix += (np.zeros((2, 2, 1)) + branch.case_mix)[:, :, None] * share
        unbooked += branch.unbooked * share
        walk_ins[:, number] = sum(branch.walk_ins)
    weight = _weigh_first_visits(first_visits.ravel(), walk_ins.reshape(2, -1))
    return _compute_rates(option.state, group, mix.reshape(2, 2, -1), weight, unbooked.ravel())


def _weigh_first_visits(first_visits: IntArray | FloatArray, walk_ins: FloatArray) -> FloatArray:
    """Return the factor that scales each group's first visits to their expected number."""
    sampled, expected = walk_ins
    surplus = np.where(expected >= _MIN_EXPECTED_VISITS, sampled - expected, 0.0)
    # First visits include appointments, and exclude walk-ins who stay away from an unstaffed touchpoint.
    return np.asarray(1 - surplus / np.maximum(np.maximum(first_visits, sampled), 1))


def _compute_rates(
    state: State, group: IntArray, mix: FloatArray, weight: FloatArray, unbooked: FloatArray | float
) -> CaseRates:
    """Return the cases per customer, given each person's ``group`` and the groups' simulated ``mix``.

    Bookings do not grow with the customers, which is a limit of the model and no lost business, so the
    missing ones count.
    """
    ours = np.flatnonzero(state.bank == OURS)
    customers = np.bincount(group[ours], minlength=weight.size)
    away = 0.0 if state.stays_away is None else np.bincount(group[ours], state.stays_away[ours], weight.size)
    weight = weight + divide_or_zero(unbooked, mix[SERVED].sum(axis=0))
    return CaseRates(divide_or_zero(mix * weight, customers), divide_or_zero(customers - away, customers))
