"""Comparison between branches separates bank-wide changes in demand from local changes."""

from __future__ import annotations

from datetime import date, timedelta

import numpy as np
import pytest

from journeysim.calibration.estimation.change_points import ChangePoint, ChangePointKind
from journeysim.review.other_branches import compare_with_peers

DAYS = [day for n in range(88) if (day := date(2026, 11, 2) + timedelta(n)).weekday() < 5]
JANUARY = date(2027, 1, 4)
PAY_DAY = date(2027, 1, 25)


def customers(seed=1, branches=6, **factors):
    """Generate arrivals by branch and date, scaled by ``factors`` from January onwards."""
    rng, came = np.random.default_rng(seed), {}
    busy = np.array([(1.3 if day.weekday() == 0 else 1.0) * (1.5 if day == PAY_DAY else 1.0) for day in DAYS])
    since = np.array([day >= JANUARY for day in DAYS])
    for number, name in enumerate("abcdef"[:branches], 2):
        usual = 40 * number * busy * np.where(since, factors.get(name, 1.0), 1.0)
        by_day = rng.poisson(usual * rng.lognormal(0, 0.08, len(DAYS)))
        came[name] = dict(zip(DAYS, by_day.tolist(), strict=True))
    return came


def test_local_drop_is_distinguished_from_a_bank_wide_change():
    bank = compare_with_peers(customers(c=0.75), {})
    assert [*bank.branch_changes] == ["c"]
    assert abs(bank.branch_changes["c"].since - JANUARY) < timedelta(days=5)
    assert bank.branch_changes["c"].after / bank.branch_changes["c"].before == pytest.approx(0.75, abs=0.06)
    assert bank.bank_wide_change is None

    busy = compare_with_peers(customers(**dict.fromkeys("abcdef", 1.25)), {})
    assert not busy.branch_changes
    assert busy.bank_wide_change is not None
    assert busy.bank_wide_change.after / busy.bank_wide_change.before == pytest.approx(1.25, abs=0.05)


def test_bank_wide_busy_day_is_reported():
    bank = compare_with_peers(customers(), {})
    assert [*bank.unusual_days] == [PAY_DAY]
    assert bank.unusual_days[PAY_DAY] == pytest.approx(0.5, abs=0.1)


@pytest.mark.slow
def test_stable_branches_raise_no_alarm():
    for seed in range(20):
        bank = compare_with_peers(customers(seed, branches=3), {})
        assert (bank.branch_changes, bank.bank_wide_change) == ({}, None)


def test_two_branches_are_too_few_to_attribute_a_change():
    assert not compare_with_peers(customers(branches=2, a=0.5), {}).branch_changes


def test_drop_at_one_of_three_branches_is_not_a_gain_at_the_others():
    assert [*compare_with_peers(customers(branches=3, a=0.5), {}).branch_changes] == ["a"]


def test_drop_explained_by_shorter_hours_is_not_reported():
    earlier = ChangePoint(ChangePointKind.CLOSING, JANUARY, 1020, 900)
    assert not compare_with_peers(customers(c=0.75), {"c": [earlier]}).branch_changes
    people = ChangePoint(ChangePointKind.PEOPLE, JANUARY, 2, 3)
    assert [*compare_with_peers(customers(c=0.75), {"c": [people]}).branch_changes] == ["c"]
