"""The undiscounted totals of each kind of money, behind an answer's yearly and one-off amounts."""

from __future__ import annotations

from collections.abc import Mapping

from journeysim.branch.metrics import Metric
from journeysim.market.money import NPV_MONTHS
from journeysim.market.settings import Market
from journeysim.utils.units import FloatArray

MONEY = "money"
"""The scope of these totals."""
WAGES, STEPS, PROGRAMMES, OUTCOMES = "wages", "steps", "programmes", "outcomes"
IN_MONTHS, IN_YEARS, IN_NPV = "amount_in_months", "amount_in_years", "amount_3_years"


def list_amounts(monthly: Mapping[str, FloatArray], market: Market) -> list[Metric]:
    """Return the totals over the reported months, the whole years that contain them, and the NPV's months."""
    lengths = {IN_MONTHS: market.reported_months, IN_YEARS: market.months_of_whole_years, IN_NPV: NPV_MONTHS}
    return [
        Metric(MONEY, kind, metric, float(amounts[:months].sum()))
        for kind, amounts in monthly.items()
        for metric, months in lengths.items()
    ]
