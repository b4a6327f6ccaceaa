"""Who leaves, and why: competing hazards by reason, settled at the end of a month.

Reasons follow what happened. Harm by the product, by indifferent staff and by waiting makes customers leave
as far as they remember it, so where nothing goes wrong nobody leaves for it. Other relationships and rivals
take some customers of any bank, a rival more of them the better it is heard of. Satisfaction and heard praise
keep people; friends who left draw them away; newcomers leave more easily. Death and moving spare nobody.

References
----------
Competing risks with constant hazards: Kalbfleisch & Prentice (2002), chapter 8. Satisfied customers
stay longer: Bolton (1998). Contagion: Nitzan & Libai (2011). A better rival takes most from who is used to
good service: Buell, Campbell & Frei (2016).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Literal, get_args

import numpy as np

from journeysim.compiled import BankAttraction, market_loops
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.tenure import TenureCurve
from journeysim.market.network.graph import Network
from journeysim.market.parameters.behaviour import UNKNOWN, LeavingRules
from journeysim.units import FloatArray, IntArray

Reason = Literal["died", "moved", "other_relationships", "rival", "product", "indifferent_staff", "waiting"]
REASONS: tuple[str, ...] = get_args(Reason)
OF_OPTIONS = ("price", "branch")
"""Reasons that only an option gives: it costs more, or no branch is open where people need it."""
ALL_REASONS = (*REASONS, *OF_OPTIONS)
FIRST_VOLUNTARY = 2
"""Reasons before it take people away from every bank; those from it on take them to another."""
FOR_SERVICE = np.isin(REASONS, ("indifferent_staff", "waiting"))
"""Which reasons `LeavingRules.for_service` counts."""

USUAL_LOSS = 0.15
"""Share of a bank's customers who leave within a year, where nothing else is known: industry surveys."""
_LARGEST_LOG = 5.0
"""Of a factor on a hazard: beyond it everybody leaves anyway."""
_NEWTON_STEPS = 6
_TENURE_BANDS = np.array([4, 12, 24, 48, 96])
"""Tenures, in months, at which `Usual.by_tenure` changes."""
_FORGOTTEN_BELOW = 0.01
"""A leaving that counts less than this is no longer felt."""


@dataclass(frozen=True)
class Usual:
    """Usual values on the baseline, from which an option may differ."""

    # shape (banks,), how much the other banks draw the customers of each, from `choosing.pull`
    pull: FloatArray
    # shape (banks, segments), factor on the voluntary hazards of each bank's customers. It is 1 for us,
    # or what makes us lose as many as `LeavingRules.per_year` says; a rival loses the same share as we
    # do.
    scale: FloatArray
    # shape (reasons,), factor on the hazard of each reason, whatever the bank. It is 1, or what makes
    # us lose the share for the service that `LeavingRules.for_service` says.
    by_reason: FloatArray = field(default_factory=lambda: np.ones(len(REASONS)))
    # shape (tenure bands,), factor on the voluntary hazards; used only where customers have propensities
    by_tenure: FloatArray = field(default_factory=lambda: np.ones(_TENURE_BANDS.size + 1))


@dataclass(frozen=True)
class Losses:
    """Customers whom the banks are expected to lose at a month's end; both of shape (people,)."""

    leaves: FloatArray  # probability that each leaves for another bank
    goes: FloatArray  # that each dies or moves away

    @classmethod
    def of(cls, hazard: FloatArray) -> Losses:
        """Those that hazards mean, which are of shape (reasons, people)."""
        total, gone = hazard.sum(axis=0), hazard[:FIRST_VOLUNTARY].sum(axis=0)
        somehow = -np.expm1(-total)
        goes = somehow * np.divide(gone, total, out=np.zeros_like(total), where=total > 0)
        return cls(somehow - goes, goes)


def yearly_hazard(rules: LeavingRules) -> float:
    """The yearly hazard at which customers leave, roughly, for all reasons together."""
    return float(-np.log1p(-(USUAL_LOSS if rules.per_year == UNKNOWN else float(rules.per_year))))


def contagion(state: State, network: Network, month: int, rules: LeavingRules) -> FloatArray:
    """Leavings that each person feels: tied people who left the person's own bank lately, by their age.

    One of last month counts 1, older ones exp(-months / time constant).

    Returns
    -------
    Shape (people,), what they add to the log hazard, >= 0.
    """
    if rules.contagion == 0:
        return np.zeros(state.people)
    remembered = min(int(-np.log(_FORGOTTEN_BELOW) * rules.contagion_months), max(month - 1, 0))
    weight = np.log1p(rules.contagion) * np.exp(-np.arange(remembered + 1) / rules.contagion_months)
    left = state.left_bank, state.left_month
    ties = (
        network.first,
        network.tie,
        network.strong,
        _tie_weights(network, rules.contagion_strong),
    )
    return market_loops.compute_churn_contagion(ties, state.bank, left, month - 1, weight)


def _tie_weights(network: Network, ratio: float) -> FloatArray:
    """Return the weights of a weak and a strong tie, which have this ratio and average 1 over all ties."""
    if ratio == 1:
        return np.ones(2)
    strong = np.count_nonzero(network.strong) / max(network.strong.size, 1)
    return np.array([1.0, ratio]) / max(1 + strong * (ratio - 1), 1e-12)


def hazards(
    state: State, felt: FloatArray, attraction: BankAttraction, usual: Usual, rules: LeavingRules
) -> FloatArray:
    """Hazard of each reason within a month.

    Parameters
    ----------
    felt : shape (people,), from `contagion`.
    attraction : of the other banks, from `choosing.attraction`; whom none of them would take stays.

    Returns
    -------
    Shape (reasons, people).
    """
    return market_loops.compute_hazards(leanings(state, felt, usual, rules), attraction)


def leanings(state: State, felt: FloatArray, usual: Usual, rules: LeavingRules) -> market_loops.HazardInputs:
    """Collect the inputs of the hazards for the compiled code; see `hazards`."""
    propensity = state.propensity
    if propensity is not None:
        propensity = propensity * usual.by_tenure[_tenure_band(state.tenure)]
    return market_loops.HazardInputs(
        bank=state.bank,
        segment=state.segment,
        tenure=state.tenure,
        satisfaction=state.satisfaction,
        memory=state.memory,
        contagion=felt,
        yearly=usual.by_reason * np.array([getattr(rules, reason) for reason in REASONS]),
        typical_pull=usual.pull,
        scale=usual.scale,
        propensity=propensity,
        segments=usual.scale.shape[1],
        newcomer_months=rules.newcomer_months,
        newcomer=rules.newcomer,
        praise=rules.heard,
        typical_reputation=rules.usual_heard,
        satisfied=rules.satisfied,
        typical_satisfaction=rules.usual_satisfied,
        pull=rules.pull,
        pull_if_satisfied=rules.pull_if_satisfied,
        limit=_LARGEST_LOG,
    )


def usual_now(
    state: State,
    felt: FloatArray,
    attraction: BankAttraction,
    rules: LeavingRules,
    segments: int,
    curves: Mapping[int, TenureCurve] | None = None,
) -> Usual:
    """Usual values if this month is as usual; see `hazards` and `Usual`.

    ``curves`` gives the churn of some segments, by number, in place of `LeavingRules.per_year`.
    """
    pull = _mean_pull(state, market_loops.compute_rival_pull(attraction, state.bank))
    before = Usual(pull, np.ones((state.banks, segments)))
    # The propensities average far below 1 among those who have stayed, which is no sign of good service.
    hazard = hazards(replace(state, propensity=None), felt, attraction, before, rules)
    is_ours = state.bank == OURS
    by_reason = _by_reason(
        hazard[:, is_ours].sum(axis=1) / max(np.count_nonzero(is_ours), 1),
        rules,
        _overall_hazard(state, rules, curves or {}),
    )
    hazard = hazard * by_reason[:, None]
    scale = _scale(state, hazard, segments)
    voluntary, involuntary = hazard[FIRST_VOLUNTARY:].sum(axis=0), hazard[:FIRST_VOLUNTARY, 0].sum()
    if curves and state.propensity is not None:
        return _follow_curves(state, voluntary, Usual(pull, scale, by_reason), curves)
    rest = np.ones(segments, dtype=bool)
    for segment, curve in (curves or {}).items():
        wanted = -np.log(curve.retained(1)) - involuntary
        scale[:, segment] *= solve_factor(voluntary[is_ours & (state.segment == segment)], max(wanted, 0.0))
        rest[segment] = False
    if rules.per_year != UNKNOWN:
        wanted = yearly_hazard(rules) / 12 - involuntary
        scale[:, rest] *= solve_factor(voluntary[is_ours & rest[state.segment]], max(wanted, 0.0))
    return Usual(pull, scale, by_reason)


def _overall_hazard(state: State, rules: LeavingRules, curves: Mapping[int, TenureCurve]) -> float | None:
    """Return the monthly hazard at which the baseline should lose customers; None if that is not given."""
    if not curves:
        return None if rules.per_year == UNKNOWN else yearly_hazard(rules) / 12
    size = np.bincount(state.segment[state.bank == OURS])
    by_segment = [
        -np.log(curves[segment].retained(1)) if segment in curves else yearly_hazard(rules) / 12
        for segment in range(size.size)
    ]
    return float(size @ np.array(by_segment) / max(size.sum(), 1))


def _follow_curves(
    state: State, voluntary: FloatArray, usual: Usual, curves: Mapping[int, TenureCurve]
) -> Usual:
    """Return ``usual`` with the scale and the factors by tenure at which churn follows the curves.

    A cohort table already contains the effects of experience, such as that newcomers have no bad visit to
    remember yet. The factors by tenure keep these effects from being counted twice.

    Parameters
    ----------
    voluntary : shape (people,), the monthly hazards before any scale or propensity.
    """
    assert state.propensity is not None
    wanted, group = np.empty(state.people), np.empty(len(curves), dtype=np.int64)
    for segment, curve in curves.items():
        members = state.segment == segment
        tenure = state.tenure[members]
        of_cohort = curve.log_survival(tenure) - curve.log_survival(tenure + 1) - curve.involuntary / 12
        # First-year customers are few, and matching their own propensities keeps sampling noise out.
        own = state.propensity[members] * (
            curve.cumulative_hazard(tenure + 1) - curve.cumulative_hazard(tenure)
        )
        wanted[members] = np.where(tenure < 12, own, of_cohort)
        # Segments that share a curve are scaled together, so that they still differ by their experience.
        group[segment] = min(other for other in curves if curves[other] is curve)
    hazard = voluntary * state.propensity
    cell, band = state.bank * group.size + group[state.segment], _tenure_band(state.tenure)
    by_cell = _match_churn(hazard, wanted, cell, usual.scale.size)
    by_tenure = _match_churn(hazard * by_cell[cell], wanted, band, usual.by_tenure.size)
    scale = _match_churn(hazard * by_tenure[band], wanted, cell, usual.scale.size).reshape(usual.scale.shape)
    scale[state.customers() == 0] = scale[OURS]
    return replace(usual, scale=scale.take(group, axis=1), by_tenure=by_tenure)


def _match_churn(hazard: FloatArray, wanted: FloatArray, group: IntArray, groups: int) -> FloatArray:
    """Return the factor on each group's hazards with which it loses as many people as at ``wanted``."""
    target, factor = np.bincount(group, -np.expm1(-wanted), groups), np.ones(groups)
    for _ in range(_NEWTON_STEPS):
        lost = np.bincount(group, -np.expm1(-factor[group] * hazard), groups)
        factor *= np.divide(target, lost, out=np.ones(groups), where=lost > 0)
    return factor


def _tenure_band(tenure: IntArray) -> IntArray:
    """Return the index of each tenure in `Usual.by_tenure`."""
    return np.searchsorted(_TENURE_BANDS, tenure, side="right")


def _mean_pull(state: State, drawn: FloatArray) -> FloatArray:
    """Mean of what draws the customers of each bank, shape (banks,); for a bank without any that of ours."""
    customers = state.customers()
    total = np.bincount(state.bank, np.where(np.isneginf(drawn), 0.0, drawn), state.banks)
    mean = total / np.maximum(customers, 1)
    return np.asarray(np.where(customers > 0, mean, mean[OURS]))


def _by_reason(hazard: FloatArray, rules: LeavingRules, total: float | None) -> FloatArray:
    """`Usual.by_reason`, with which as many leave for another bank as before.

    Parameters
    ----------
    hazard : shape (reasons,), mean of our customers within a month.
    total : the monthly hazard to which all reasons together will be scaled, if any.
    """
    factor = np.ones(len(REASONS))
    gone, voluntary = hazard[:FIRST_VOLUNTARY].sum(), hazard[FIRST_VOLUNTARY:].sum()
    for_service = hazard[FOR_SERVICE].sum()
    if rules.for_service == UNKNOWN or not 0 < for_service < voluntary:
        return factor
    total = gone + voluntary if total is None else total
    # The share is of all who leave; death and moving take theirs whatever the service.
    share = min(rules.for_service * total / max(total - gone, 1e-12), 1.0)
    factor[FIRST_VOLUNTARY:] = (1 - share) * voluntary / (voluntary - for_service)
    factor[FOR_SERVICE] = share * voluntary / for_service
    return factor


def _scale(state: State, hazard: FloatArray, segments: int) -> FloatArray:
    """`Usual.scale` with which every bank loses the share of each segment that we do."""
    voluntary = hazard[FIRST_VOLUNTARY:].sum(axis=0)
    cell = state.bank * segments + state.segment
    size = np.maximum(np.bincount(cell, minlength=state.banks * segments), 1)
    mean = (np.bincount(cell, voluntary, state.banks * segments) / size).reshape(state.banks, segments)
    return np.asarray(np.divide(mean[OURS], mean, out=np.ones_like(mean), where=mean > 0))


def solve_factor(hazard: FloatArray, wanted: float) -> float:
    """Factor with which as many of some people leave as if each had the hazard that is wanted.

    Where hazards differ, fewer leave than their mean says. Newton's steps come from below, as the share who
    stay is convex.
    """
    factor = wanted / max(float(hazard.mean()) if hazard.size else 1.0, 1e-12)
    for _ in range(_NEWTON_STEPS):
        stays = np.exp(-factor * hazard)
        slope = float((stays * hazard).mean()) if hazard.size else 0.0
        if slope < 1e-12:
            break
        factor += (float(stays.mean()) - np.exp(-wanted)) / slope
    return factor


def remember_leavers(state: State, leavers: IntArray, month: int) -> None:
    """Note who leaves which bank for another, for their friends to feel; changes ``state``."""
    state.left_bank[leavers] = state.bank[leavers]
    state.left_month[leavers] = month
