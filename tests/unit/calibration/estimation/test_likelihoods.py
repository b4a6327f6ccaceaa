"""Estimators of distributions and proportions, tested directly because a full fit is slow."""

import numpy as np
import pytest

from journeysim.calibration.estimation.likelihoods import (
    estimate_share,
    fit_durations,
    fit_patience,
    kaplan_meier,
)


@pytest.mark.parametrize(
    ("family", "drawn"),
    [
        ("exponential", lambda rng: rng.exponential(300, 4000)),
        ("lognormal", lambda rng: rng.lognormal(5, 0.6, 4000)),
        ("gamma", lambda rng: rng.gamma(2, 150, 4000)),
        ("weibull", lambda rng: 300 * rng.weibull(3, 4000)),
    ],
)
def test_generating_distribution_family_is_identified(family, drawn):
    found = fit_durations(drawn(np.random.default_rng(3)))
    assert found.family == family
    shape = {"lognormal": 0.6, "gamma": 2, "weibull": 3}.get(family)
    assert found.shape is None if shape is None else found.shape.holds(shape)


def test_patience_is_recovered_from_censored_waits():
    rng = np.random.default_rng(2)
    patience, offered = rng.weibull(1.5, 6000) * 600, rng.exponential(300, 6000)
    found = fit_patience(np.minimum(patience, offered), patience < offered)
    assert found.fitted.family == "weibull"
    assert found.fitted.shape.holds(1.5)
    assert found.fitted.mean_s.holds(600 * 0.902745)


def test_empirical_curve_is_used_when_no_family_fits():
    rng = np.random.default_rng(5)
    patience = np.where(rng.random(6000) < 0.4, rng.normal(60, 3, 6000), 600.0)
    found = fit_patience(patience, np.ones(6000, bool))
    assert found.fitted is None
    assert np.mean(found.curve_s < 100) == pytest.approx(0.4, abs=0.03)


def test_kaplan_meier_matches_the_published_example():
    # Kaplan & Meier (1958), section 1.4: deaths at 0.8, 3.1, 5.4, 9.2, losses at 1.0, 2.7, 7.0, 12.1.
    died = np.array([1, 0, 0, 1, 1, 0, 1, 0])
    left = kaplan_meier(died, 1 - died)
    assert left == pytest.approx([7 / 8, 7 / 8, 7 / 8, 7 / 10, 21 / 40, 21 / 40, 21 / 80, 21 / 80])


def test_proportion_interval_stays_between_zero_and_one():
    assert estimate_share(0, 10).low == 0
    assert 0.2 < estimate_share(0, 10).high < 0.35
    assert estimate_share(10, 10).high == 1
