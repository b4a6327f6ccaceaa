"""Customer lifetime value: the discounted net margin that one of today's customers is expected to bring.

References
----------
Gupta, Lehmann & Stuart (2004), Valuing customers, for the case of a constant margin and retention rate.
"""

from __future__ import annotations

import numpy as np

from journeysim.market.dynamics.programmes import is_active
from journeysim.market.dynamics.tenure import LIFETIME_MONTHS
from journeysim.market.projection.money import MONTHS_AHEAD, Business, rates_ahead
from journeysim.market.projection.replication import Projected
from journeysim.market.settings import MONTHS_PER_YEAR, Market
from journeysim.units import FloatArray


def compute_lifetime_values(projected: Projected, business: Business, felt: FloatArray) -> FloatArray:
    """Return the lifetime value of a customer who is there at the start, shape (segments,).

    After the simulated months, churn is that of the baseline's last year plus the option's recent difference,
    as far as the option is still in force. Margins after the third year are those of the third year.

    Parameters
    ----------
    business : the option's customers and margins over `MONTHS_AHEAD` months.
    felt : shape (`MONTHS_AHEAD`,), how far customers act on the option's changes in each month, 0 to 1.
    """
    baseline = projected.baseline or projected
    rules, churn = projected.world.behaviour.money, _monthly_churn(projected)
    in_force = np.maximum(felt, _programmes_differ(projected.world.market, baseline.world.market))
    later = rates_ahead(churn, _monthly_churn(baseline), _extend(in_force)) * _ageing(baseline)
    retained = np.cumprod(1 - np.minimum(np.vstack([churn, later]), 1.0), axis=0)
    net = business.earned(rules) - business.keeping(rules)
    margin = np.divide(net, business.customers, out=np.zeros_like(net), where=business.customers > 0)
    discount = (1 + rules.discount) ** (-np.arange(1, LIFETIME_MONTHS + 1) / MONTHS_PER_YEAR)
    values = (discount[:, None] * retained * _extend(margin)).sum(axis=0)
    return np.where(projected.world.at_start > 0, values, np.nan)


def _monthly_churn(projected: Projected) -> FloatArray:
    """Return the churn of the initial customers, shape (simulated months, segments)."""
    segments = projected.world.market.segments
    after = np.array(
        [[month.values["segment", name, "retained"] for name in segments] for month in projected.months]
    )
    before = np.vstack([projected.world.at_start, after[:-1]])
    return np.asarray(1 - np.divide(after, before, out=np.zeros_like(after), where=before > 0))


def _programmes_differ(market: Market, baseline: Market) -> FloatArray:
    """Return 1 for each of `MONTHS_AHEAD` months in which other programmes run than on the baseline."""
    if market.programmes == baseline.programmes:
        return np.zeros(MONTHS_AHEAD)
    own, usual = (
        [[one for one in each.programmes.values() if is_active(one, each, at)] for at in range(MONTHS_AHEAD)]
        for each in (market, baseline)
    )
    return np.array([float(first != second) for first, second in zip(own, usual, strict=True)])


def _extend(monthly: FloatArray) -> FloatArray:
    """Continue monthly values to `LIFETIME_MONTHS` months with the mean of their last year."""
    shape = (LIFETIME_MONTHS - len(monthly), *monthly.shape[1:])
    return np.concatenate([monthly, np.broadcast_to(monthly[-MONTHS_PER_YEAR:].mean(axis=0), shape)])


def _ageing(baseline: Projected) -> FloatArray:
    """Return the factor by which a spread lowers churn after the horizon, shape (later months, segments)."""
    world, simulated = baseline.world, len(baseline.months)
    factor = np.ones((LIFETIME_MONTHS - simulated, len(world.market.segments)))
    if world.state.propensity is not None:
        for segment, curve in world.curves.items():
            retained = np.maximum(curve.retained(np.arange(LIFETIME_MONTHS + 1)), 1e-12)
            churn = 1 - retained[1:] / retained[:-1]
            factor[:, segment] = churn[simulated:] / max(churn[:simulated][-MONTHS_PER_YEAR:].mean(), 1e-12)
    return factor
