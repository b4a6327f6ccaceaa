"""Customer lifetime value: the discounted net margin that one of today's customers is expected to bring.

References
----------
Gupta, Lehmann & Stuart (2004), Valuing customers, for the case of a constant margin and retention rate.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

import numpy as np

from journeysim.market.money import (
    NPV_MONTHS,
    CustomerLedger,
    compute_discount_factors,
    extrapolate_rates,
)
from journeysim.market.retention.programmes import is_active
from journeysim.market.retention.state_outlook import (
    follow_final_customers,
    follow_todays_customers,
    has_valued_states,
    remove_state_churn,
)
from journeysim.market.retention.tenure import LIFETIME_MONTHS
from journeysim.market.settings import MONTHS_PER_YEAR, Market
from journeysim.utils.units import FloatArray

if TYPE_CHECKING:
    from journeysim.market.projection.replication import Projection


def compute_lifetime_values(
    projection: Projection, ledger: CustomerLedger, perceived: FloatArray
) -> FloatArray:
    """Return the mean lifetime value of an existing customer, by segment, shape (segments,).

    After the simulated months, churn is that of the baseline's last year plus the option's recent difference,
    to the extent that the option still applies. Margins after the third year are those of the third year.

    Parameters
    ----------
    ledger : the option's customers and margins over `NPV_MONTHS` months.
    perceived : shape (`NPV_MONTHS`,), the extent to which customers respond to the option's changes in each
        month, 0 to 1.
    """
    later, state_factor = follow_todays_customers(projection, _extrapolate_churn(projection, perceived))
    return _sum_margins(
        projection, ledger, np.vstack([_compute_monthly_churn(projection), later]), state_factor
    )


def compute_terminal_value(
    projection: Projection, ledger: CustomerLedger, simulated: CustomerLedger
) -> float:
    """Return the present value of the customers whom an option has gained or lost by the end of the NPV.

    Assumption: the option then ends, so that each customer has the baseline's lifetime value for their
    segment and their states.

    Parameters
    ----------
    ledger : the option's customers over `NPV_MONTHS` months.
    simulated : the baseline's customers and margins in the simulated months.
    """
    if (baseline := projection.baseline) is None:
        return 0.0
    unchanged = np.zeros(NPV_MONTHS)
    usual = simulated.extrapolate(simulated, unchanged, unchanged)
    if has_valued_states(projection):
        first = remove_state_churn(baseline, _compute_monthly_churn(baseline))
        churn = np.vstack([first, _extrapolate_churn(baseline, unchanged)])
        after, before = (
            _sum_margins(baseline, usual, *follow_final_customers(each, churn))
            for each in (projection, baseline)
        )
        gain = ledger.customers[-1] * after - usual.customers[-1] * before
    else:
        gained = ledger.customers[-1] - usual.customers[-1]
        gain = gained * compute_lifetime_values(baseline, usual, unchanged)
    return float(np.nansum(gain) * compute_discount_factors(baseline.option_state.behaviour.money)[-1])


def _extrapolate_churn(projection: Projection, perceived: FloatArray) -> FloatArray:
    """Return the churn of today's customers outside every state, from the simulated months to their end."""
    baseline = projection.baseline or projection
    in_force = np.maximum(
        perceived, _mark_programme_changes(projection.option_state.market, baseline.option_state.market)
    )
    churn, usual = (remove_state_churn(each, _compute_monthly_churn(each)) for each in (projection, baseline))
    return extrapolate_rates(churn, usual, _extend_to_lifetime(in_force)) * _compute_ageing_factor(baseline)


def _sum_margins(
    projection: Projection, ledger: CustomerLedger, churn: FloatArray, state_factor: FloatArray | float
) -> FloatArray:
    """Return a customer's discounted net margin by segment, given each month's churn and margin factor."""
    # The ledger's own factor is that of all our customers, including those who keep joining.
    rules, ledger = projection.option_state.behaviour.money, replace(ledger, state_factor=None)
    retained = np.cumprod(1 - np.minimum(churn, 1.0), axis=0)
    net = ledger.compute_margins(rules) - ledger.compute_retention_cost(rules)
    margin = np.divide(net, ledger.customers, out=np.zeros_like(net), where=ledger.customers > 0)
    discount = (1 + rules.discount_rate) ** (-np.arange(1, LIFETIME_MONTHS + 1) / MONTHS_PER_YEAR)
    values = (discount[:, None] * retained * _extend_to_lifetime(margin) * state_factor).sum(axis=0)
    return np.where(projection.option_state.initial_customers > 0, values, np.nan)


def _compute_monthly_churn(projection: Projection) -> FloatArray:
    """Return the monthly churn rate of the initial customers, shape (simulated months, segments)."""
    segments = projection.option_state.market.segments
    after = np.array(
        [[month.values["segment", name, "retained"] for name in segments] for month in projection.months]
    )
    before = np.vstack([projection.option_state.initial_customers, after[:-1]])
    return np.asarray(1 - np.divide(after, before, out=np.zeros_like(after), where=before > 0))


def _mark_programme_changes(market: Market, baseline: Market) -> FloatArray:
    """Flag the months in which a what-if option changes our retention or marketing programmes.

    Each of the `NPV_MONTHS` months is 1 if they differ, otherwise 0.
    """
    if market.programmes == baseline.programmes:
        return np.zeros(NPV_MONTHS)
    option_active, baseline_active = (
        [
            [one for one in each.programmes.values() if is_active(one, each, month)]
            for month in range(NPV_MONTHS)
        ]
        for each in (market, baseline)
    )
    return np.array(
        [float(first != second) for first, second in zip(option_active, baseline_active, strict=True)]
    )


def _extend_to_lifetime(monthly: FloatArray) -> FloatArray:
    """Pad an array of monthly values to `LIFETIME_MONTHS` with the mean of its last 12 months."""
    shape = (LIFETIME_MONTHS - len(monthly), *monthly.shape[1:])
    return np.concatenate([monthly, np.broadcast_to(monthly[-MONTHS_PER_YEAR:].mean(axis=0), shape)])


def _compute_ageing_factor(baseline: Projection) -> FloatArray:
    """Return multipliers for the gradual decline of churn in later years.

    Churn declines because high-risk customers leave first. The factors apply after the simulated period, and
    have the shape (later months, segments).
    """
    option, simulated = baseline.option_state, len(baseline.months)
    factor = np.ones((LIFETIME_MONTHS - simulated, len(option.market.segments)))
    if option.state.propensity is not None:
        for segment, curve in option.tenure_curves.items():
            retained = np.maximum(curve.retained_share(np.arange(LIFETIME_MONTHS + 1)), 1e-12)
            churn = 1 - retained[1:] / retained[:-1]
            factor[:, segment] = churn[simulated:] / max(churn[:simulated][-MONTHS_PER_YEAR:].mean(), 1e-12)
    return factor
