"""Calibration during the warm-up: the constants with which every bank keeps its customers."""

from __future__ import annotations

import numpy as np

from journeysim.branch import RandomStreams
from journeysim.market.customers.satisfaction import survey_scale
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.bank_choice import attraction, balanced, images
from journeysim.market.dynamics.churn import FIRST_VOLUNTARY, Losses, contagion, hazards, usual_now
from journeysim.market.dynamics.moves import own_hazard_factor
from journeysim.market.dynamics.option_state import Constants, World, banks_open
from journeysim.market.dynamics.programmes import Treatment
from journeysim.market.settings import Market
from journeysim.units import FloatArray

_LEAST_FACTOR = 0.01
"""Calibration takes a programme to leave at least this much churn, since none could not be scaled up."""


def calibrate_constants(
    world: World, treated: Treatment | None, month: int, since: int, luck: RandomStreams
) -> FloatArray:
    """Fit the banks' images and ``world.constants`` to a month of the warm-up; changes ``world``.

    Parameters
    ----------
    treated : what the baseline's programmes do. Today's churn and market share include their effects.
    month, since : its number from the start of the warm-up, and from the start of the horizon (negative).

    Returns
    -------
    Shape (banks, segments), the choice constants for this month alone. They also pull each bank back towards
    its initial number of customers.
    """
    state, behaviour, market = world.state, world.behaviour, world.market
    is_open = np.array([bank.share > 0 for bank in market.banks])
    world.image = images(state, _named(market), world.image, is_open, behaviour.choosing)
    banks, choosing = banks_open(world, since), world.constants.choosing
    felt = contagion(state, world.network, month, behaviour.leaving)
    pull = attraction(state, banks, behaviour.choosing)
    with_programmes = felt if treated is None else felt + _log_churn_factor(treated)
    usual = usual_now(state, with_programmes, pull, behaviour.leaving, len(market.segments), world.curves)
    survey = survey_scale(state.satisfaction[state.bank == OURS], behaviour.survey)
    world.constants = Constants(choosing, usual, survey)
    hazard = hazards(state, felt, pull, usual, behaviour.leaving)
    if (factor := own_hazard_factor(world, state, felt, pull, month, luck)) is not None:
        hazard[FIRST_VOLUNTARY:] *= factor
    losses, recruited = (Losses.of(hazard), None) if treated is None else _treat(hazard, treated)
    this_month, lasting = balanced(
        state, losses, world.places.bank, banks, choosing, behaviour.choosing, recruited
    )
    world.constants = Constants(lasting, usual, survey)
    return this_month


def _log_churn_factor(treated: Treatment) -> FloatArray:
    """Return what programmes add to each person's log hazard; keeping leavers counts as lowering it."""
    return np.asarray(np.log(np.maximum(treated.factor * (1 - treated.stays), _LEAST_FACTOR)))


def _treat(hazard: FloatArray, treated: Treatment) -> tuple[Losses, FloatArray]:
    """Return the losses that remain under programmes, and each person's probability of being recruited."""
    hazard[FIRST_VOLUNTARY:] *= treated.factor
    losses = Losses.of(hazard)
    leaves = losses.leaves * (1 - treated.stays) * (1 - treated.switches)
    return Losses(leaves, losses.goes), treated.switches * (1 - losses.goes)


def _named(market: Market) -> FloatArray:
    """Shape (banks,), what the scenario says people think of each bank at the start; NaN where nothing."""
    return np.array(
        [np.nan if bank.heard is None or bank.share == 0 else bank.heard for bank in market.banks]
    )
