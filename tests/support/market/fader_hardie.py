"""The two cohorts in table 1 of Fader & Hardie (2007), "How to project customer retention"."""

from __future__ import annotations

import numpy as np
import polars as pl

from journeysim.calibration import fit_customers
from journeysim.calibration.churn.customers import CustomerFit
from journeysim.market.parameters.presets import load_behaviour
from journeysim.market.retention.tenure import TenureCurve
from journeysim.utils.units import FloatArray

RETAINED_PERCENT = {
    "regular": (100.0, 63.1, 46.8, 38.2, 32.6, 28.9, 26.2, 24.1, 22.3, 20.7, 19.4, 18.3, 17.3),
    "high_end": (100.0, 86.9, 74.3, 65.3, 59.3, 55.1, 51.7, 49.1, 46.8, 44.5, 42.7, 40.9, 39.4),
}
"""The share of each cohort that remained after 0 to 12 years."""
FITTED_YEARS = 7


def fit_first_years(cohort: str) -> CustomerFit:
    """Fit the churn model to the first `FITTED_YEARS` of a cohort."""
    retained = RETAINED_PERCENT[cohort][: FITTED_YEARS + 1]
    return fit_customers(pl.DataFrame({"year": range(len(retained)), cohort: retained}))


def predict_retention(cohort: str) -> FloatArray:
    """Return the percentage that remains after 0 to 12 years, according to `fit_first_years`."""
    rules = load_behaviour(dict(fit_first_years(cohort))).behaviour.churn
    curve = TenureCurve.from_rules(rules).solve_level(
        lambda curve: curve.annual_churn, float(rules.annual_rate)
    )
    return 100 * np.exp(curve.log_survival(12 * np.arange(len(RETAINED_PERCENT[cohort]))))
