"""The shock of grave news: a passing change in the satisfaction of the bank's own customers.

A customer who first hears of an event about their bank moves the share ``severity`` of the way from their
satisfaction to -1, or to 1 for good news. The change then halves every `HALF_LIFE_MONTHS` months, however
often the customer visits. The rule and its half-life are assumptions. They are not sampled, so that a
severity chosen to match an observed loss reproduces that loss.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

import numpy as np

from journeysim.market.customers.state import State
from journeysim.utils.units import FloatArray, IntArray

HALF_LIFE_MONTHS = 3
CHURN_EFFECT = 0.8
"""Rise in the log hazard of switching per unit of shock, which is the presets' effect of satisfaction.

It is neither sampled nor calibrated, so that a severity chosen from an observed loss reproduces that loss.
"""


def shock_customers(state: State, listeners: IntArray, bank: int, sign: int, severity: float) -> None:
    """Change the satisfaction of those listeners who are customers of ``bank``, in place."""
    if state.shock is None:
        state.shock = np.zeros(state.people)
    customers = np.unique(listeners[state.bank[listeners] == bank])
    loss = severity * (state.satisfaction[customers] - sign)
    state.satisfaction[customers] -= loss
    state.shock[customers] += loss


@contextmanager
def fading_shock(state: State) -> Iterator[None]:
    """Set the shock aside while a month's visits update satisfaction, and then restore what is left of it."""
    if state.shock is not None:
        state.satisfaction += state.shock
    yield
    if state.shock is not None:
        left = state.shock * 0.5 ** (1 / HALF_LIFE_MONTHS)
        state.shock = np.clip(left, state.satisfaction - 1, state.satisfaction + 1)
        state.satisfaction -= state.shock


def replace_shock(state: State, shock: FloatArray | None) -> State:
    """Return the state as it would be with another shock, or with none."""
    if state.shock is shock:
        return state
    own, other = (0.0 if each is None else each for each in (state.shock, shock))
    return replace(state, satisfaction=np.clip(state.satisfaction + own - other, -1.0, 1.0), shock=shock)
