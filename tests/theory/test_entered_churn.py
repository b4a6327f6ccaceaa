"""The baseline reports the churn rate that was entered, in each of the first three years."""

from __future__ import annotations

import pytest
from tests.support.market.small_town import simulate, town

BUSIER = {"set": {"arrivals.per_hour": 20, "staff.tellers.count": 4}}  # two visits per customer and year


def simulate_annual_churn(rate, spread, customers, replications, settings=None):
    """Return the mean churn of years 1 to 3."""
    entered = {"behaviour.churn.annual_rate": rate, "behaviour.churn.heterogeneity": spread}
    market = {"customers": customers, "months": 36, "warm_up_months": None}
    settings = (settings or {}) | {"set": entered | (settings or {}).get("set", {})}
    run = simulate(town(replications=replications, settings=settings, **market))
    lost, at_risk = (
        run.months.filter(metric=metric, scope="all")
        .sort("replication", "month")["value"]
        .to_numpy()
        .reshape(replications, 3, 12)
        .sum(axis=2)
        for metric in ("lost", "customer_months")
    )
    return (1 - (1 - lost / at_risk) ** 12).mean(axis=0)


@pytest.mark.slow
@pytest.mark.parametrize("spread", ["unknown", 2])
def test_a_few_replications_come_close_to_the_entered_churn(spread):
    assert simulate_annual_churn(0.12, spread, 3000, 3).mean() == pytest.approx(0.12, rel=0.07)


@pytest.mark.slow
@pytest.mark.claims
@pytest.mark.parametrize(
    ("rate", "spread", "customers", "replications", "settings"),
    [
        (0.12, "unknown", 2000, 16, {}),
        (0.12, 0, 2000, 16, {}),
        (0.06, 1, 4000, 16, {}),
        (0.12, 2, 8000, 24, {"parameter_sampling": "spread"}),
        (0.16, 2.5, 2500, 80, {}),
        (0.12, 3, 8000, 48, BUSIER),
    ],
)
def test_each_year_is_within_3_percent_of_the_entered_churn(rate, spread, customers, replications, settings):
    churn = simulate_annual_churn(rate, spread, customers, replications, settings)
    assert churn == pytest.approx(rate, rel=0.03)
