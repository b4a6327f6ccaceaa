"""A bank whose customers leave with a known hazard ratio per minute waited. It does not use journeysim.

The branch has four tellers and a constant 38 arrivals an hour. Impatient customers abandon the queue early
and also leave the bank more often, so their own waits understate the effect of waiting. Students leave twice
as often as the others.
"""

# mypy: ignore-errors

from __future__ import annotations

from typing import NamedTuple

import numpy as np
import polars as pl

FIRST_MONTH = np.datetime64("2025-01")
MONTH, DAY = np.timedelta64(1, "M"), np.timedelta64(1, "D")
PER_DAY, DAYS_PER_MONTH = 304, 21
MAP = {
    "journey": "Test branch",
    "assumed": [],
    "hours": {"open": "09:00", "close": "17:00"},
    "segments": {
        name: {
            "share": 0.5,
            "margin_per_year": 1000,
            "patience": {"lognormal": {"median": "15 min", "sigma": 0.6}},
        }
        for name in ("student", "retail")
    },
    "needs": {"cash": {"share": 1, "start": "counter"}},
    "arrivals": {"per_hour": {"09:00": PER_DAY / 8}, "day_of_week": {"sat": 0, "sun": 0}},
    "staff": {"tellers": {"count": 4, "serves": ["line"]}},
    "queues": {"line": {}},
    "touchpoints": {
        "counter": {
            "stage": "Transact",
            "queue": "line",
            "service_time": {"gamma": {"mean": "5.5 min", "cv": 0.7}},
        }
    },
}
"""The same branch as a journey map."""


class Bank(NamedTuple):
    tickets: pl.DataFrame
    customers: pl.DataFrame
    churn: float  # the expected annual churn in the last 12 months


def make_bank(
    seed, ratio, *, months=24, size=8000, monthly_churn=0.012, per_day=PER_DAY, tellers=lambda month: 4
):
    rng = np.random.default_rng(seed)
    impatience, is_student = rng.normal(size=size), rng.random(size) < 0.5
    risk = np.exp(0.5 * impatience) * (1 + is_student)
    risk *= monthly_churn / risk.mean()
    ids, joined = np.arange(size), -1 - rng.exponential(1 / monthly_churn, size).astype(int).clip(0, 600)
    remembered, tickets, customers, hazards = np.full(size, 3.0), [], [], []

    def list_customers(which, left):
        joined_on = (FIRST_MONTH + joined[which] * MONTH).astype("datetime64[D]") + 27 * DAY
        segment = np.where(is_student[which], "student", "retail")
        rows = pl.DataFrame({"customer_id": ids[which], "segment": segment, "joined": joined_on})
        return rows.with_columns(left=pl.lit(left, pl.Date))

    for month in range(months):
        hazard = risk * ratio ** (remembered - 3)
        hazards.append(hazard.mean())
        first = (FIRST_MONTH + month * MONTH).astype("datetime64[D]")
        who = rng.integers(size, size=(DAYS_PER_MONTH, per_day))
        minute = np.sort(rng.uniform(9 * 60, 17 * 60, who.shape))
        service = rng.gamma(1 / 0.49, 5.5 * 0.49, who.shape)
        wait, served = _queue(minute, service, 15 * np.exp(-0.6 * impatience[who]), tellers(month))
        for visitors, waits in zip(who, wait, strict=True):
            remembered[visitors] += 0.3 * (waits - remembered[visitors])
        score = 1 + np.digitize(2 - 0.2 * wait + rng.logistic(size=who.shape), [-2.5, -1.2, 0, 1.6])
        seconds = (np.arange(DAYS_PER_MONTH)[:, None] * 86400 + minute * 60).astype("timedelta64[s]")
        columns = {
            "customer_id": ids[who],
            "arrival": (first + seconds).astype("datetime64[ms]"),
            "wait_min": wait.round(2),
            "score": np.where(served & (rng.random(who.shape) < 0.1), score, np.nan),
        }
        tickets.append(pl.DataFrame({name: each.ravel() for name, each in columns.items()}, nan_to_null=True))
        leaves = rng.random(size) < -np.expm1(-hazard)
        customers.append(list_customers(leaves, (first + 27 * DAY).item()))
        ids[leaves], joined[leaves], remembered[leaves] = ids.max() + 1 + np.arange(leaves.sum()), month, 3.0
    customers.append(list_customers(slice(None), None))
    return Bank(pl.concat(tickets), pl.concat(customers), -np.expm1(-12 * np.mean(hazards[-12:])))


def _queue(arrival, service, patience, tellers):
    """Return the waits and who was served, shape (days, customers), in a queue served in order."""
    days = np.arange(len(arrival))
    free, offered = np.zeros((days.size, tellers)), np.zeros_like(arrival)
    for number in range(arrival.shape[1]):
        teller = free.argmin(axis=1)
        offered[:, number] = np.maximum(free[days, teller] - arrival[:, number], 0)
        stays = offered[:, number] <= patience[:, number]
        free[days[stays], teller[stays]] = (arrival[:, number] + offered[:, number] + service[:, number])[
            stays
        ]
    return np.minimum(offered, patience), offered <= patience
