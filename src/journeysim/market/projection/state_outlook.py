"""The effect of customers' states on margins, and on today's customers after the simulated months."""

from __future__ import annotations

import numpy as np

from journeysim.market.dynamics.customer_states import RETAINED, add_entries, age_members
from journeysim.market.dynamics.flows import RETAINED_COHORT
from journeysim.market.projection.replication import Projection
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.units import FloatArray


def compute_state_margin_factor(projection: Projection, months: int) -> FloatArray | None:
    """Return the factor of states on the mean margin, shape (months, segments), or None without states.

    The last simulated month is repeated, because `long_horizon` simulates the NPV's months.
    """
    option, baseline = projection.option_state, (projection.baseline or projection).option_state
    if not option.market.states and not baseline.market.states:
        return None
    factor = np.array(option.states.margin_factor[1:] or [np.ones(len(option.market.segments))])
    return np.pad(factor, ((0, months - len(factor)), (0, 0)), "edge") / _get_todays_factor(projection)


def remove_state_churn(projection: Projection, churn: FloatArray) -> FloatArray:
    """Return the monthly churn that today's customers would have had outside every state."""
    members, involuntary = projection.option_state.states.members.values(), _get_involuntary(projection)
    if all(each.churn_factor == 1 for each in members):
        return churn
    factor = np.prod([1 + (each.churn_factor - 1) * np.array(each.retained_share) for each in members], 0)
    return np.asarray(involuntary + (churn - involuntary) / np.maximum(factor, 1e-9))


def project_states(projection: Projection, later: FloatArray) -> tuple[FloatArray, FloatArray | float]:
    """Continue the states of today's customers, and return their later churn and their margin factor.

    Assumption: they keep entering as in the last simulated year, and the states are independent.

    Parameters
    ----------
    later : shape (later months, segments), the monthly churn outside every state.

    Returns
    -------
    The churn, with the shape of ``later``, and the factor for the simulated and the later months.
    """
    option, involuntary = projection.option_state, _get_involuntary(projection)
    margin, switching = 1 / _get_todays_factor(projection), np.maximum(later - involuntary, 0.0)
    for name, form in option.market.states.items():
        each = option.states.members[name]
        if each.churn_factor == form.margin_factor == 1:
            continue
        members = each.expected[:, RETAINED] / np.maximum(option.customers[RETAINED_COHORT], 1e-12)
        entry, shares = np.mean(each.entry[-MONTHS_PER_YEAR:], axis=0), [*each.retained_share]
        stays = np.maximum(1 - involuntary - np.array([switching, switching * each.churn_factor]), 1e-12)
        for month, odds in enumerate(stays[1] / stays[0]):
            if form.months is not None:
                age_members(members)
            add_entries(members, np.maximum(1 - members.sum(axis=0), 0.0), entry, form)
            share = np.minimum(members.sum(axis=0), 1.0)
            switching[month] *= 1 + (each.churn_factor - 1) * share
            growth = odds / (1 + (odds - 1) * share)
            members *= growth
            shares.append(share * growth)
        later = np.minimum(later, involuntary) + switching
        margin = margin * (1 + (form.margin_factor - 1) * np.array(shares))
    return later, margin


def _get_todays_factor(projection: Projection) -> FloatArray | float:
    """Return the baseline's margin factor on the first day, which ``margin_per_year`` already includes."""
    factors = (projection.baseline or projection).option_state.states.margin_factor
    return np.where(factors[0] > 0, factors[0], 1.0) if factors else 1.0


def _get_involuntary(projection: Projection) -> float:
    rules = projection.option_state.behaviour.leaving
    return (rules.died + rules.moved) / MONTHS_PER_YEAR
