"""The table of customers, served cases and margins that a projection's monthly records give."""

from __future__ import annotations

import numpy as np

from journeysim.market.case_mix import BEGUN, SERVED, price_cases
from journeysim.market.money import NPV_MONTHS, CustomerLedger, divide_or_zero
from journeysim.market.projection.option_changes import compute_visit_ratio
from journeysim.market.projection.replication import Projection
from journeysim.market.projection.served_cases import CaseRates
from journeysim.market.retention.state_outlook import compute_state_margin_factor
from journeysim.utils.units import FloatArray


def build_ledger(projection: Projection) -> CustomerLedger:
    """Build the monthly table of our bank's customer counts, requests served and profit margins."""
    option, baseline = projection.option_state, projection.baseline or projection
    months = max(len(projection.months), NPV_MONTHS)
    customers, lost, acquired, retained = (
        _get_series(projection, metric) for metric in ("customers", "lost", "acquired", "retained")
    )
    own, usual = (CaseRates.stack(month.cases for month in each.months) for each in (projection, baseline))
    ratio = np.broadcast_to(compute_visit_ratio(option), customers.shape)
    begun = projection.baseline_cases[BEGUN] * ratio[:, None]
    cases = _compute_usual_business(baseline) + price_cases(_compare_cases(own, usual, ratio), begun)
    return CustomerLedger(
        margin=np.array([option.market.margins(month) for month in range(months)]),
        customers=customers,
        lost=lost,
        acquired=acquired,
        # The cases are those of the customers at the start of the month.
        cases=cases * divide_or_zero(customers + lost - acquired, customers),
        new_customers=option.new_customers,
        purchase_factor=_compute_purchase_factor(projection)
        / _compute_purchase_factor(baseline).mean(axis=0),
        people=np.bincount(option.state.segment, minlength=len(option.market.segments)),
        state_factor=compute_state_margin_factor(projection, months),
        retained=retained,
    )


def _get_series(projection: Projection, metric: str) -> FloatArray:
    """Return a recorded metric, shape (months, segments)."""
    names = projection.option_state.market.segments
    return np.array(
        [[month.values["segment", name, metric] for name in names] for month in projection.months]
    )


def _compute_usual_business(baseline: Projection) -> FloatArray:
    """Return the baseline's business per customer, shape (months, segments), which is 1 as in the warm-up.

    A state's margin factor is its whole effect on the margin, so its missing visits are no lost business.
    """
    cases = CaseRates.stack(month.cases for month in baseline.months)
    begun, served = baseline.baseline_cases[[BEGUN, SERVED]].sum(axis=1)
    return 1 + divide_or_zero(cases.mix[:, SERVED].sum(axis=1) - served * cases.present, begun)


def _compare_cases(own: CaseRates, usual: CaseRates, visit_ratio: FloatArray) -> FloatArray:
    """Return the mix that an option's customers have beyond the baseline's, had those come as often."""
    scale = visit_ratio * divide_or_zero(own.present, usual.present)
    return np.asarray(own.mix * (usual.present > 0)[:, None, None] - usual.mix * scale[:, None, None])


def _compute_purchase_factor(projection: Projection) -> FloatArray:
    """Return the factor by which customer satisfaction raises average purchases.

    The factor is 1 if nobody is satisfied. The shape is (months, segments).
    """
    market, satisfied = projection.option_state.market, _get_series(projection, "satisfied_fraction")
    purchase_factor = np.array([market.bought_if_satisfied(month) for month in range(len(satisfied))])
    return np.asarray(1 + (purchase_factor - 1) * np.nan_to_num(satisfied))
