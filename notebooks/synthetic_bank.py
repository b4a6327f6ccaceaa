"""Four years of records of an imaginary bank for notebook 11, made without journeysim."""

import numpy as np
import polars as pl

CUSTOMERS, DAYS_PER_MONTH, VISITS_PER_DAY = 4000, 21, 144
USUAL_WAIT_MIN, MONTHLY_CHURN = 3.0, 0.015
MONTHS = np.arange("2023-01", "2027-01", dtype="datetime64[M]").astype("datetime64[D]")


def make_records(hazard_ratio_per_minute: float) -> tuple[pl.DataFrame, pl.DataFrame]:
    """Return a list of customers and a ticket log, in which recent waits raise the risk of churn."""
    rng = np.random.default_rng(1)  # noqa: TID251
    ids = np.arange(CUSTOMERS)
    joined = MONTHS[0] - rng.exponential(1800, CUSTOMERS).astype(int)
    remembered_min = np.full(CUSTOMERS, USUAL_WAIT_MIN)
    tickets, customers = [], []
    for month in MONTHS:
        risk = MONTHLY_CHURN * hazard_ratio_per_minute ** (remembered_min - USUAL_WAIT_MIN)
        leaves = rng.random(CUSTOMERS) < risk

        who = rng.integers(CUSTOMERS, size=(VISITS_PER_DAY, DAYS_PER_MONTH))
        arrival_min = np.sort(rng.uniform(9 * 60, 17 * 60, who.shape), axis=0)
        wait = simulate_waits(arrival_min, rng.gamma(2, 2.5, who.shape))
        for visitors, waited in zip(who.T, wait.T, strict=True):
            remembered_min[visitors] += 0.3 * (waited - remembered_min[visitors])

        days = (month + np.arange(DAYS_PER_MONTH)).astype("datetime64[ms]")
        columns = {
            "customer_id": ids[who],
            "arrival": days + (arrival_min * 60_000).astype(int),
            "wait_min": wait.round(1),
            "score": 1 + np.digitize(2 - 0.2 * wait + rng.logistic(size=who.shape), [-2.5, -1.2, 0, 1.6]),
        }
        tickets.append(pl.DataFrame({name: values.ravel() for name, values in columns.items()}))

        # Newcomers replace those who leave.
        end = month + 27
        customers.append(
            pl.DataFrame({"customer_id": ids[leaves], "joined": joined[leaves], "left": end.item()})
        )
        ids[leaves] = ids.max() + 1 + np.arange(leaves.sum())
        joined[leaves] = end
        remembered_min[leaves] = USUAL_WAIT_MIN

    customers.append(pl.DataFrame({"customer_id": ids, "joined": joined}))
    is_surveyed = pl.int_range(pl.len()) % 19 == 0
    log = pl.concat(tickets).with_columns(pl.when(is_surveyed).then("score"))
    return pl.concat(customers, how="diagonal"), log


def simulate_waits(arrival_min: np.ndarray, service_min: np.ndarray) -> np.ndarray:
    """Return the waits in one queue for two tellers. All arrays have shape (visits, days)."""
    wait_min, free_at = np.zeros_like(arrival_min), np.zeros((2, DAYS_PER_MONTH))
    for turn, arrived in enumerate(arrival_min):
        free_at.sort(axis=0)
        wait_min[turn] = np.maximum(free_at[0] - arrived, 0)
        free_at[0] = arrived + wait_min[turn] + service_min[turn]
    return wait_min
