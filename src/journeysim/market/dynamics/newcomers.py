"""How our new customers chose the bank, in the terms of a survey of new customers."""

from __future__ import annotations

import numpy as np

from journeysim.market.customers.flows import CustomerFlows
from journeysim.market.retention.programmes import ProgrammeEffects
from journeysim.utils.units import FloatArray

CHOICES = ("word_of_mouth", "general_impression", "size", "convenience", "win_back", "referral")
"""The ways of choosing. They follow `enum Choice` in customer_moves.c, whose last one is split in two."""
HEARD_CHOICES = ("word_of_mouth", "referral")
"""The ways of choosing that go back to what a person heard."""


def split_acquired(
    by_choice: FloatArray, simulated: CustomerFlows, reported: CustomerFlows, effects: ProgrammeEffects | None
) -> dict[str, float]:
    """Split the customers whom we acquire in a month among the `CHOICES`.

    ``by_choice`` is as in `MonthEndMoves`. It is scaled from the ``simulated`` to the ``reported`` customers.
    """
    weight = reported.before / np.maximum(simulated.before, 1.0)
    *chose, recruited = (by_choice * weight[:, :, None]).sum(axis=(0, 1))
    referred = 0.0
    if effects is not None and recruited:
        referrals = sum(each.sum() for each in effects.referral_probability.values())
        referred = recruited * min(referrals / effects.recruit_probability.sum(), 1.0)
    counts = np.array([*chose, recruited - referred, referred])
    counts *= reported.acquired.sum() / (counts.sum() or 1.0)
    return dict(zip(CHOICES, counts.tolist(), strict=True))
