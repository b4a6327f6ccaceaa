"""Estimation of the hazard ratio per minute waited from a bank's customers and their tickets.

The statistic is defined in `market.customers.remembered_waits`. Both functions take a table with one row per
customer, as in `ChurnRecords.customers`.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from typing import Literal

import numpy as np
import polars as pl

from journeysim.calibration.churn.customer_tickets import CustomerTickets, normalise_ids
from journeysim.calibration.estimation.likelihoods import Z_95
from journeysim.market.customers.remembered_waits import CustomerMonths, WaitMemory, number_groups
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.utils.units import IntArray

_MAX_TENURE_STRATA = 120
"""Number of tenures at which a table's customers are compared, which limits the memory that a fit needs."""
_NEVER = 10**9


@dataclass(frozen=True)
class WaitRatio:
    """The factor by which each minute waited multiplies a customer's hazard of leaving the bank.

    Attributes
    ----------
    value, low, high : the estimate and its 95% confidence interval.
    leavers : the number of departures behind the estimate.
    source : ``tickets`` if congestion was the instrument, or ``table`` if each customer's own mean wait was
        used, which cannot exclude confounding.
    months : the customer-months to which it was fitted.
    """

    value: float
    low: float
    high: float
    leavers: int
    source: Literal["tickets", "table"]
    months: CustomerMonths = field(repr=False)

    @classmethod
    def fit(cls, months: CustomerMonths, source: Literal["tickets", "table"]) -> WaitRatio | None:
        """Estimate the ratio, or return None if the data say next to nothing about it."""
        slope, error = months.fit_log_ratio()
        if not abs(slope) + Z_95 * error < math.log(100):
            return None
        value, low, high = (math.exp(slope + z * error) for z in (0.0, -Z_95, Z_95))
        return cls(value, low, high, round(months.left.sum()), source, months)

    def to_dict(self) -> dict[str, float | str]:
        """Return the estimate as plain data."""
        return {name: value for name, value in vars(self).items() if name != "months"}


def match_customers(tickets: CustomerTickets, customers: pl.DataFrame) -> pl.Series:
    """Return the row of ``customers`` that each ticket belongs to, or null if there is none.

    A customer who left and came back has several rows, and a ticket belongs to the latest that had begun.
    """
    spells = customers.select(
        customer=normalise_ids(pl.col("id")), joined=pl.col("joined").fill_null(pl.date(1, 1, 1))
    )
    matched = (
        tickets.rows.select("customer", "date")
        .with_row_index("ticket")
        .sort("date")
        .join_asof(
            spells.with_row_index("row").sort("joined", "row"),
            left_on="date",
            right_on="joined",
            by="customer",
            check_sortedness=False,
        )
    )
    return matched.sort("ticket")["row"]


def follow_ticket_holders(
    tickets: CustomerTickets, row: pl.Series, customers: pl.DataFrame
) -> CustomerMonths:
    """List each month in which a customer could have left after a visit, with the wait remembered by then.

    Customers are compared within a month, branch, segment and band of tenure and of past visits. Tickets
    without a customer (``row`` is null) count only towards congestion.
    """
    arrays = tickets.to_arrays(row)
    minutes = arrays.compute_congestion_waits()
    month = _count_months(tickets.rows["date"], 0)
    joined = _count_months(customers["joined"], -_NEVER)
    left = _count_months(customers["left"], _NEVER)
    group = number_groups(_rank(customers["branch"]), _rank(customers["segment"]))
    memory, parts, strata = WaitMemory.empty(customers.height), [], 0
    for now in range(month.min(), month.max() + 1):
        who, stratum = memory.stratify((joined < now) & (left >= now), group, now - joined)
        parts.append((memory.wait_min[who], (left[who] == now).astype(np.float64), strata + stratum))
        strata += int(stratum.max(initial=0)) + 1
        new = month == now
        memory.add_month(arrays.person[new], arrays.day[new], minutes[new])
    return CustomerMonths(*map(np.concatenate, zip(*parts, strict=True)))


def follow_table_rows(customers: pl.DataFrame) -> CustomerMonths:
    """List the periods of tenure in which each customer could have left, with their own mean wait.

    Customers are compared within a branch, a segment and a period of tenure.
    """
    table = customers.filter(pl.col("mean_wait_min").is_finite(), pl.col("mean_wait_min") >= 0)
    period = max(math.ceil(table["tenure_months"].to_numpy().max(initial=0) / _MAX_TENURE_STRATA), 1)
    first = (table["entry_months"].fill_null(0).to_numpy() // period).astype(np.int64)
    end = np.maximum(np.ceil(table["tenure_months"].to_numpy() / period).astype(np.int64), first + 1)
    who = np.repeat(np.arange(table.height), end - first)
    age = np.arange(who.size) - np.searchsorted(who, who) + first[who]
    count = table["count"].to_numpy()[who]
    left = count * (table["churned"].to_numpy()[who] & (age + 1 == end[who]))
    group = number_groups(_rank(table["branch"]), _rank(table["segment"]))
    stratum = group[who] * (_MAX_TENURE_STRATA + 2) + age
    return CustomerMonths(table["mean_wait_min"].to_numpy()[who], left, stratum, count)


def _count_months(dates: pl.Series, missing: int) -> IntArray:
    """Number the calendar months consecutively."""
    return (dates.dt.year().cast(pl.Int64) * MONTHS_PER_YEAR + dates.dt.month()).fill_null(missing).to_numpy()


def _rank(names: pl.Series) -> IntArray:
    return names.rank("dense").fill_null(0).to_numpy()
