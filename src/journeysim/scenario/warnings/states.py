"""Warnings about the baseline's states: those that nobody can enter, that drift or that are slow to fill."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from statistics import fmean

from journeysim.errors import Problem
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.yaml.document import Document
from journeysim.language import lazy_format
from journeysim.market.parameters.state_schema import CustomerState
from journeysim.market.retention.churn import compute_annual_hazard
from journeysim.market.retention.states import compute_switching_hazard
from journeysim.market.settings import MONTHS_PER_YEAR, Market
from journeysim.scenario.effects.key_uses import NO_ENTRY_HINT, can_enter
from journeysim.scenario.scenario import Option

_MAX_QUIET_MONTHS = 60
"""The longest state whose warm-up gets no warning."""


def lint_states(
    scenario: Document, options: Sequence[Option], baseline: Option, market: Market
) -> Iterator[Problem]:
    """Yield a warning for each questionable state in the baseline's ``market``."""
    selected = {name for programme in market.programmes.values() for name in programme.states}
    for name, form in market.states.items():
        if not any(can_enter(option, name) for option in options):
            problem = lazy_format("nobody can enter this state")
            hint = lazy_format(NO_ENTRY_HINT)
        elif form.fills_in_warm_up and form.duration > _MAX_QUIET_MONTHS:
            problem = lazy_format(
                "the warm-up takes over {} months to fill this state, which is slow", form.duration
            )
            hint = lazy_format("add initial_share, the share of customers who are in the state today")
        elif (
            form.months is form.initial_share is None
            and (form.has_effect or name in selected)
            and can_enter(baseline, name)
        ):
            problem = lazy_format("this lasting state starts empty, so the baseline drifts while it fills")
            hint = _suggest_initial_share(form, baseline, market)
        else:
            continue
        yield make_problem(scenario, ("market", "states", name), problem, hint=hint, key=True)


def _suggest_initial_share(form: CustomerState, baseline: Option, market: Market) -> str:
    """Return a hint, with the share at which entries balance losses if that needs no simulation."""
    hint = lazy_format(
        "add the share of customers who are in the state today, such as initial_share: 0.2, or "
        "initial_share: 0 if there are none; or limit the state with months"
    )
    if form.has_cause:
        return hint
    rules = baseline.behaviour.churn
    usual = -math.expm1(-compute_annual_hazard(rules))
    churn = fmean(market.churn_per_year.get(name, usual) for name in form.segments or market.segments)
    switching = compute_switching_hazard(churn if form.churn_per_year is None else form.churn_per_year, rules)
    leaving = MONTHS_PER_YEAR * switching * form.churn_factor + rules.died + rules.moved
    entering = -math.log1p(-form.entering_per_year)
    return lazy_format(
        "add the share of customers who are in the state today: it stays about steady with initial_share: "
        "{:.2g}, and initial_share: 0 confirms that there are none",
        entering / (entering + leaving),
    )
