"""The spread of a single story in an otherwise quiet market, and closed forms to compare it with."""

from __future__ import annotations

from functools import cache

import numpy as np
from scipy.optimize import curve_fit

from journeysim.running.tasks import build_market_task
from tests.support.market.small_town import town

PEOPLE = 4000
MONTHS = 36
QUIET = {
    "behaviour.word_of_mouth.probability": 0,
    "behaviour.word_of_mouth.relay": 0,
    "behaviour.complaints.media_reach": 0,
    "behaviour.word_of_mouth.dispersion": 1000,  # Poisson audiences, as Reed and Frost assume
}


def reach_by_month(word_of_mouth, *, audience, retold, replications, network="none", months=MONTHS):
    """Return the cumulative share of people reached by the story, shape (replications, months).

    The story initially reaches 2% of the population.
    """
    scenario = town(
        replications=replications,
        settings={"set": QUIET | {"behaviour.word_of_mouth.told_bad": audience}},
        customers=round(0.35 * PEOPLE),
        months=months,
        warm_up_months=1,
        network=network,
        word_of_mouth=word_of_mouth,
        events={"Video": {"date": "2027-01-01", "story": "bad", "reach": PEOPLE // 50, "retold": retold}},
    )
    task, reach = build_market_task(scenario), np.zeros((replications, months))
    for replication in range(replications):
        (projection,) = task.project_again(replication, "stories")
        first_heard = np.full(PEOPLE, months + 1)
        for stories in projection.option_state.trace.stories:
            np.minimum.at(first_heard, stories["recipient"], stories["month"])
        reach[replication] = [np.mean(first_heard <= month) for month in range(1, months + 1)]
    return reach


def reed_frost(reproduction, seeds):
    """Return the share that has heard by each month, starting from a share ``seeds`` (Abbey 1952)."""
    heard, new = [seeds], seeds
    for _ in range(MONTHS - 1):
        new = (1 - heard[-1]) * -np.expm1(-reproduction * new)
        heard.append(heard[-1] + new)
    return np.array(heard)


@cache
def outbreak(model, reproduction, replications):
    """Return the simulated and Reed-Frost curves of a story that initially reaches 2% of people."""
    simulated = reach_by_month(
        {"model": model}, audience=reproduction / 0.8, retold=0.8, replications=replications
    )
    return simulated, reed_frost(reproduction, 0.02)


CONTAGIONS = {"simple": {"model": "cascade"}, "complex": {"model": "threshold", "threshold": {"contacts": 3}}}
NETWORKS = {"clustered": 0.0, "random": 1.0}
"""Rewiring probabilities of a ring network of degree 16."""


def centola(contagion, network, replications, months=MONTHS):
    """Return the monthly reach when each convinced person tells about 12 of their 16 contacts."""
    return reach_by_month(
        CONTAGIONS[contagion],
        audience=12,
        retold=1,
        replications=replications,
        network={"small_world": {"ties": 16, "rewire": NETWORKS[network]}},
        months=months,
    )


def bass_curve(time, potential, innovation, imitation):
    """Return the share that has adopted by each time in the model of Bass (1969)."""
    decay = np.exp(-(innovation + imitation) * time)
    return potential * (1 - decay) / (1 + imitation / innovation * decay)


def fit_bass(curve):
    """Return the Bass parameters that fit a curve by month best, and the fitted curve."""
    months = np.arange(1, curve.size + 1)
    parameters, _ = curve_fit(bass_curve, months, curve, p0=(0.8, 0.03, 0.38), bounds=(1e-6, 5))
    return parameters, bass_curve(months, *parameters)
