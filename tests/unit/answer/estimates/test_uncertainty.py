"""The verdict on whether an option pays off reflects its uncertainty and is stable across samples."""

from __future__ import annotations

import numpy as np
import polars as pl
import pytest

from journeysim.answer.estimates.uncertainty import GainDistribution, summarise_gains
from journeysim.statistics import SIGNIFICANCE_LEVEL, paired_difference, paired_differences

COUNTS = 4, 8, 12, 14, 16, 32


def summarise(gains):
    difference = paired_difference(gains, np.zeros(gains.size))
    return summarise_gains(gains, pl.DataFrame(), is_significant=difference.p < SIGNIFICANCE_LEVEL)


def sample_gains(benefit, runs):
    """Return right-skewed gains of options that cost 1 and return ``benefit`` on average.

    The value of retained customers is a product of uncertain parameters, so it is lognormal.
    """
    return benefit * np.random.default_rng(3).lognormal(-0.32, 0.8, (runs, max(COUNTS))) - 1


@pytest.mark.parametrize("sign", [1, -1], ids=["spends", "saves"])
@pytest.mark.parametrize("benefit", [0.5, 1, 1.3, 2, 4])
def test_runs_rarely_contradict_each_other(benefit, sign):
    """Five runs of 4 to 32 replications may disagree on 1 borderline option in 25."""
    gains, answers = sign * sample_gains(benefit, 250), []
    for count in COUNTS:
        differences = paired_differences(gains[:, :count], np.zeros((len(gains), count)))
        answers.append(
            [
                GainDistribution(row[:count], difference.p < SIGNIFICANCE_LEVEL).pays_off
                for row, difference in zip(gains, differences, strict=True)
            ]
        )
    by_five = [{*np.ravel(runs)} for runs in np.split(np.array(answers), 50, axis=1)]
    assert sum({True, False} <= said for said in by_five) <= 2


def test_clear_winner_is_always_recommended_and_clear_loser_never():
    """Four wins in a row happen by chance once in 16 runs, so only the longer runs must find the winner."""
    for benefit, counts, said in ((20, COUNTS[1:], {True}), (0.05, COUNTS, {False, None})):
        answers = [summarise(row[:count]).pays_off for row in sample_gains(benefit, 20) for count in counts]
        assert set(answers) == said


def test_two_more_similar_replications_do_not_reverse_the_verdict():
    """The gain is positive in 9 of 14 replications, then in 11 of 16."""
    gains = np.array([-60, -40, -30, -20, -10, 15, 60, 90, 140, 180, 230, 300, 420, 545, 120, 250])
    few, all_of_them = summarise(gains[:14]), summarise(gains)
    assert (few.win_count, all_of_them.win_count) == (9, 11)
    assert few.pays_off is not False
    assert all_of_them.pays_off


@pytest.mark.parametrize(
    ("gains", "verdict"),
    [
        (np.linspace(1, 2, 16), "pays"),
        (np.array([0.1] * 15 + [9.0]), "probably pays"),
        (np.array([-1.0] * 5 + [4.0] * 11), "pays on average"),
        (np.array([-1.0] * 8 + [1.5] * 8), "may or may not pay"),
        (np.array([-1.0] * 15 + [9.0]), "may or may not pay"),
        (-np.linspace(1, 2, 16), "probably does not pay"),
        (np.ones(4), None),
    ],
)
def test_verdict_reflects_certainty(gains, verdict):
    """The evidence may lie in the mean, the share of positive replications, both or neither."""
    assert summarise(gains).verdict == verdict
