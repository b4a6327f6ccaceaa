"""Detection of customers who move from a closed branch to another branch."""

from datetime import date, timedelta

import numpy as np

from journeysim.review.other_branches import detect_migrations

CLOSED = date(2027, 4, 1)


def generate_arrivals(to_others, seed=1):
    """Generate five branches; one closes in April and the share ``to_others`` of its customers moves."""
    rng = np.random.default_rng(seed)
    came = {name: {} for name in ("Sants", "Gràcia", "León", "Elche", "Vigo")}
    for day in (date(2027, 3, 1) + timedelta(days=number) for number in range(61)):
        for name, days in came.items():
            usual = 60 if name == "Sants" else 120
            if day.weekday() < 5 and (name != "Sants" or day < CLOSED):
                more = 60 * to_others if name == "Gràcia" and day >= CLOSED else 0
                season = 1.2 if day >= CLOSED else 1
                days[day] = int(rng.poisson(season * usual + more))
    return came


def test_branch_that_gains_the_customers_is_detected():
    (migration,) = detect_migrations(generate_arrivals(to_others=0.7))
    assert (migration.branch, migration.closed_branch) == ("Gràcia", "Sants")
    assert migration.since == CLOSED
    assert 30 < migration.extra_per_day < 54


def test_seasonal_increase_is_not_a_migration():
    assert [
        migration
        for seed in range(20)
        for migration in detect_migrations(generate_arrivals(to_others=0, seed=seed))
    ] == []


def test_no_migration_without_a_closure():
    came = generate_arrivals(to_others=0.7)
    del came["Sants"]
    assert [*detect_migrations(came)] == []
