"""The value of outcomes and the cost of steps in a market, and the months that slow cases need."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from math import ceil

import numpy as np

from journeysim.branch import CaseTotals, count_warm_up_days
from journeysim.journey import Journey, has_values
from journeysim.market.customers.state import OURS
from journeysim.market.projection.money import LATELY, MONTHS_AHEAD, extrapolate
from journeysim.market.settings import MONTHS_PER_YEAR, Market
from journeysim.units import FloatArray

_DAYS_PER_MONTH = 365.25 / MONTHS_PER_YEAR


@dataclass(frozen=True)
class CaseMoney:
    """Outcome values less step costs in each simulated month; both of shape (months,)."""

    earned: FloatArray  # of the outcomes reached and the steps taken in the month
    # what the cases that are open will still bring. By Little's law, this is the daily flow of money times
    # the age of the case that it belongs to.
    open: FloatArray

    @classmethod
    def from_totals(cls, months: Sequence[CaseTotals]) -> CaseMoney:
        """Take the money from the sums of each month's cases."""
        return cls(
            np.array([month.value - month.step_cost for month in months]),
            np.array([month.value_days - month.step_cost_days for month in months]) / _DAYS_PER_MONTH,
        )

    def cash(self, baseline: CaseMoney, in_force: FloatArray) -> FloatArray:
        """Return the cash of each of `MONTHS_AHEAD` months; the last includes the cases that are still open.

        Without these, a faster decision would seem to create sales, although it only brings them forward.

        Parameters
        ----------
        in_force : shape (`MONTHS_AHEAD`,), how far the option's changes hold in each month, from 0 to 1.
        """
        if len(self.earned) >= MONTHS_AHEAD:
            cash, still_open = self.earned[:MONTHS_AHEAD].copy(), self.open[:MONTHS_AHEAD][-LATELY:].mean()
        else:
            cash = np.concatenate([self.earned, extrapolate(self.earned, baseline.earned, in_force)])
            still_open = extrapolate(self.open, baseline.open, in_force)[-1]
        cash[-1] += still_open
        return cash


def count_case_months(market: Market) -> int:
    """Return the months that the slowest need of any bank takes to reach its steady state."""
    maps = (journey for bank in range(len(market.banks)) for journey in _maps(market, bank))
    days = max(map(count_warm_up_days, maps), default=0)
    return ceil(days / _DAYS_PER_MONTH)


def has_unsettled_cases(option: Market, baseline: Market) -> bool:
    """Return whether the money of an option's cases cannot be extrapolated from its last simulated months.

    After a change, the cases that began before it still end for a while. A shorter delay, for example, brings
    a single wave of successes, which must not be carried forward as a monthly gain.
    """
    maps = (*_maps(option, OURS), *_maps(baseline, OURS))
    if option is baseline or not any(has_values(each) or _has_step_costs(each) for each in maps):
        return False
    months = ceil(max(map(count_warm_up_days, maps)) / _DAYS_PER_MONTH)
    has_period = any(branch.period is not None for branch in option.banks[OURS].branches)
    return months > 0 and (has_period or option.months < months + LATELY)


def _maps(market: Market, bank: int) -> Iterator[Journey]:
    for branch in market.banks[bank].branches:
        yield from (journey for journey in (branch.journey, branch.usual) if journey is not None)


def _has_step_costs(journey: Journey) -> bool:
    return any(touchpoint.cost for touchpoint in journey.touchpoints.values())
