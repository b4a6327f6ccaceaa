"""Estimates and paired differences against worked examples and against scipy.stats."""

import math

import numpy as np
import pytest
from scipy import stats

from journeysim.statistics import (
    Estimate,
    adjust_holm,
    difference_of_differences,
    estimate_mean,
    paired_difference,
    ratio_of_means,
)

A = np.array([5.1, 6.3, 5.8, 7.0, 6.1])
B = np.array([4.0, 5.9, 5.0, 6.1, 5.9])


def test_estimate_is_the_t_interval():
    estimated = estimate_mean(A)
    low, high = stats.t.interval(0.95, 4, loc=A.mean(), scale=stats.sem(A))
    assert estimated.mean == pytest.approx(A.mean(), rel=1e-14)
    assert (estimated.low, estimated.high) == pytest.approx((low, high), rel=1e-12)
    assert estimated.n == 5
    assert estimated.half_width == pytest.approx((high - low) / 2)


def test_missing_replications_are_ignored():
    estimated = estimate_mean(np.array([math.nan, 2.0, math.nan, 4.0]))
    assert (estimated.mean, estimated.n) == (3.0, 2)
    alone = estimate_mean(np.array([2.0]))
    assert alone.mean == 2.0
    assert math.isnan(alone.low)
    assert alone.n == 1
    nothing = estimate_mean(np.array([math.nan]))
    assert math.isnan(nothing.mean)
    assert nothing.n == 0


def test_estimate_without_variance_is_a_point():
    third = np.full(7, 0.1 + 0.2)
    assert (estimate_mean(third).low, estimate_mean(third).high) == (third[0], third[0])


def test_difference_is_the_paired_t_test():
    change = paired_difference(B, A)
    test = stats.ttest_rel(B, A)
    interval = test.confidence_interval(0.95)
    assert change.difference == pytest.approx(np.mean(B - A), rel=1e-14)
    assert change.p == pytest.approx(test.pvalue, rel=1e-10)
    assert (change.low, change.high) == pytest.approx((interval.low, interval.high), rel=1e-10)
    expected = 1 - np.var(B - A, ddof=1) / (np.var(A, ddof=1) + np.var(B, ddof=1))
    assert change.variance_removed == pytest.approx(expected)
    assert 0.5 < change.variance_removed < 1


def test_difference_without_variance_is_exact():
    same = paired_difference(A, A)
    assert (same.difference, same.low, same.high, same.p) == (0.0, 0.0, 0.0, 1.0)
    assert same.variance_removed == 1.0
    moved = paired_difference(A + 0.5, A)
    assert moved.low == moved.high == moved.difference == pytest.approx(0.5)
    assert moved.p == 0.0
    constant = paired_difference(np.full(3, 2.0), np.full(3, 2.0))
    assert (constant.difference, constant.p) == (0.0, 1.0)
    assert math.isnan(constant.variance_removed)


@pytest.mark.parametrize(("replications", "known"), [(2, False), (3, False), (4, True)])
def test_constant_difference_needs_four_replications(replications, known):
    customers = A[:replications].round()
    change = paired_difference(customers + 1, customers)
    assert change.difference == 1
    assert [not math.isnan(number) for number in (change.low, change.high, change.p)] == [known] * 3
    assert paired_difference(customers, customers).p == 1.0
    contrast = difference_of_differences(customers + 1, customers, customers, customers)
    assert math.isnan(contrast.p) is not known


def test_rounding_error_is_not_a_difference():
    noise = A * (1 + np.array([1, -1, 1, 0, -1]) * 2e-16)
    assert paired_difference(noise, A).p == 1.0


def test_pairs_need_both_values():
    change = paired_difference(np.array([1.0, math.nan, 3.0]), np.array([0.5, 1.0, math.nan]))
    assert (change.difference, change.n) == (0.5, 1)
    assert math.isnan(change.p)
    assert paired_difference(np.array([math.nan]), np.array([1.0])).n == 0


def test_holm_adjustment_matches_worked_example():
    p = np.array([0.01, 0.04, 0.03, 0.005, math.nan])
    assert adjust_holm(p)[:4] == pytest.approx([0.03, 0.06, 0.06, 0.02])
    assert math.isnan(adjust_holm(p)[4])


def test_holm_never_exceeds_one():
    assert adjust_holm(np.array([0.6, 0.7])).tolist() == [1.0, 1.0]
    assert adjust_holm(np.array([0.02])).tolist() == [0.02]


@pytest.mark.slow
def test_confidence_interval_has_nominal_coverage():
    """4,000 experiments are enough to distinguish 95% coverage from 93%."""
    generator = np.random.default_rng(5)
    covered = 0
    for _ in range(4000):
        estimated = estimate_mean(generator.normal(3.0, 1.0, size=10))
        covered += estimated.low <= 3.0 <= estimated.high
    assert abs(covered / 4000 - 0.95) < 3.5 * math.sqrt(0.95 * 0.05 / 4000)


@pytest.mark.parametrize(
    ("value", "interval", "within"),
    [
        (1.0, (0.9, 1.2), True),
        (0.9, (0.9, 1.2), True),
        (0.8, (0.9, 1.2), False),
        (1.3, (0.9, 1.2), False),
        (0.0, (0.0, 0.0), True),
        (0.001, (0.0, 0.0), None),
        (1.0, (math.nan, math.nan), None),
        (math.nan, (0.9, 1.2), None),
    ],
)
def test_estimate_contains(value, interval, within):
    assert Estimate(sum(interval) / 2, *interval, 10).contains(value) is within


@pytest.mark.slow
def test_ratio_interval_has_nominal_coverage():
    luck = np.random.default_rng(11)
    hits = 0
    for _ in range(2000):
        under = luck.normal(10, 4, 8)
        over = 3 * under + luck.normal(0, 6, 8)
        ratio = ratio_of_means(over, under)
        hits += ratio.low <= 3 <= ratio.high or math.isnan(ratio.low)
    assert 0.935 < hits / 2000 < 0.965


def test_ratio_has_no_interval_if_denominator_may_be_zero():
    ratio = ratio_of_means(np.array([1.0, 2.0, 3.0]), np.array([-1.0, 1.0, 0.1]))
    assert math.isnan(ratio.low)
    assert math.isnan(ratio_of_means(np.array([1.0]), np.array([2.0])).low)
    assert ratio_of_means(np.array([]), np.array([])).n == 0
