"""Published results on diffusion, reproduced by scenarios with an event."""

from __future__ import annotations

import numpy as np
import pytest
from scipy import stats
from tests.support.market.viral_story import bass_curve, centola, fit_bass, outbreak, reed_frost

LIMIT = stats.t.ppf(0.9995, df=7)
"""Half-width of the 99.9% interval of eight replications, in standard errors."""


def standard_error(values):
    return values.std(axis=0, ddof=1) / np.sqrt(len(values))


def test_closed_forms():
    years = np.array([1, 5, 10, 20])
    assert bass_curve(years, 1, 0.03, 0.38) == pytest.approx([0.0358, 0.3312, 0.8128, 0.9963], abs=5e-5)
    final = reed_frost(2, 0.02)[-1]
    assert final == pytest.approx(1 - 0.98 * np.exp(-2 * final))


@pytest.mark.slow
@pytest.mark.parametrize(("model", "reproduction"), [("well_mixed", 2), ("cascade", 3)])
def test_final_size_matches_reed_frost(model, reproduction):
    simulated, theory = outbreak(model, reproduction, 8)
    error = standard_error(simulated[:, -1])
    assert error < 0.005
    assert abs(simulated[:, -1].mean() - theory[-1]) < LIMIT * error


@pytest.mark.slow
def test_well_mixed_model_follows_an_s_curve():
    simulated, theory = outbreak("well_mixed", 2, 8)
    curve = simulated.mean(axis=0)
    assert np.all(np.abs(curve - theory) <= LIMIT * standard_error(simulated) + 1e-9)
    growth = np.diff(curve[:12])
    peak = growth.argmax()
    assert 2 <= peak <= 6
    assert np.all(np.diff(growth[: peak + 1]) > 0)
    assert np.all(np.diff(growth[peak:]) < 0)
    (_, innovation, imitation), fitted = fit_bass(curve)
    assert imitation > 10 * innovation
    assert np.abs(fitted - curve).max() < 0.02


@pytest.mark.slow
def test_clustering_slows_a_simple_contagion_and_helps_a_complex_one():
    """Centola & Macy (2007) and Centola (2010)."""
    clustered, random = (
        centola("simple", network, 3, months=3)[:, -1] for network in ("clustered", "random")
    )
    assert clustered.max() + 0.2 < random.min()
    clustered, random = (centola("complex", network, 3)[:, -1] for network in ("clustered", "random"))
    assert clustered.min() > 3 * random.max()
