"""The cost of the complaints that customers make to our bank."""

from __future__ import annotations

import numpy as np

from journeysim.market.customers.satisfaction import compute_complaint_share
from journeysim.market.money import NPV_MONTHS, extrapolate_rates
from journeysim.market.projection.records import COMPLAINT_KINDS
from journeysim.market.projection.replication import Projection
from journeysim.utils.units import FloatArray

COMPLAINT_COST = "complaint_cost_3_years"
"""The metric that holds the part of the NPV which is due to complaints."""


def project_complaint_cost(projection: Projection, customers: FloatArray, in_force: FloatArray) -> FloatArray:
    """Return the cost of complaints in each month of the NPV.

    Bad visits are extrapolated rather than complaints, because they are less noisy.

    Parameters
    ----------
    customers : shape (`NPV_MONTHS`,), the number of our customers.
    in_force : shape (`NPV_MONTHS`,), the extent to which the option changes visits, 0 to 1.
    """
    option = projection.option_state
    simulated = [
        month.values["complaint", "complain", "complaints"] for month in projection.months[:NPV_MONTHS]
    ]
    rates, usual = map(_compute_bad_visit_rates, (projection, projection.baseline or projection))
    bad_visits = extrapolate_rates(rates, usual, in_force) * customers[len(simulated) :]
    share = compute_complaint_share(option.behaviour.complaints, option.market.complaint_factor)
    return np.asarray(np.concatenate([simulated, share * bad_visits]) * option.market.cost_per_complaint)


def _compute_bad_visit_rates(projection: Projection) -> FloatArray:
    """Return the bad visits per customer in each simulated month of the NPV."""
    return np.array(
        [
            sum(month.values["complaint", kind, "complaints"] for kind in COMPLAINT_KINDS.values())
            / max(month["customer_months"], 1.0)
            for month in projection.months[:NPV_MONTHS]
        ]
    )
