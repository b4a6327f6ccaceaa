"""Change points in a branch's records are detected and dated, without false alarms."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, datetime, time, timedelta

import numpy as np
import polars as pl
import pytest

from journeysim.calibration.estimation.change_points import (
    ChangePointKind,
    detect_changes,
    find_stable_period_start,
)

FIRST, SINCE = date(2026, 3, 2), date(2026, 5, 4)
NEEDS = ["cash", "cards", "advice"]
Rule = Callable[[pl.DataFrame], pl.Expr]


def generate_tickets(seed: int, days: int = 112) -> pl.DataFrame:
    """Generate tickets of a stable branch, with 1 week of sickness and 2 weeks of leave per employee."""
    rng = np.random.default_rng(seed)
    per_hour, people = rng.choice([7, 15, 30]), int(rng.integers(2, 6))
    away = {
        (person, FIRST + timedelta(days=int(start) + day))
        for person in range(people)
        for start, length in ((rng.integers(0, days), 5), (rng.integers(0, days), 14))
        for day in range(length)
    }
    arrived, needs, servers = [], [], []
    for day in (FIRST + timedelta(days=number) for number in range(days)):
        hours = (8, 8, 8, 8, 8, 3, 0)[day.weekday()]
        if hours == 0 or rng.random() < 0.02:
            continue
        came = rng.poisson(per_hour * hours * rng.lognormal(0, 0.1))
        there = [person for person in range(people) if (person, day) not in away] or [0]
        opens = datetime.combine(day, time(9))
        arrived.append(np.datetime64(opens) + (rng.uniform(0, hours, came) * 3600e6).astype("m8[us]"))
        needs.append(rng.choice(len(NEEDS), came, p=[0.5, 0.35, 0.15]))
        servers.append(rng.choice(there, came))
    times = pl.Series(np.concatenate(arrived))
    return pl.select(
        date=times.dt.date(),
        arrived=times,
        need=pl.Series(NEEDS).gather(np.concatenate(needs)),
        server="P" + pl.Series(np.concatenate(servers)).cast(pl.String),
        served=True,
    ).sort("arrived")


def drop_from_may(tickets: pl.DataFrame, gone: pl.Expr) -> pl.DataFrame:
    """Remove the tickets from 4 May onwards that match `gone`."""
    return tickets.filter(~((pl.col("date") >= SINCE) & gone))


hour, on = pl.col("arrived").dt.hour(), pl.col("date").dt.weekday()
CHANGES = [
    (hour >= 15, ChangePointKind.CLOSING, None, (17 * 60, 15 * 60), "no customers arrive after 15:00"),
    (hour < 10, ChangePointKind.OPENING, None, (9 * 60, 10 * 60), "no customers arrive before 10:00"),
    (
        (hour >= 13) & (on == 3),
        ChangePointKind.CLOSING,
        2,
        (17 * 60, 13 * 60),
        "on Wednesdays, no customers arrive after 13:00",
    ),
    (on == 6, ChangePointKind.WEEKDAY, 5, (1, 0), "on Saturdays, no customers arrive"),
    (pl.col("need") == "cards", ChangePointKind.NEED, None, None, "no customers come for cards"),
]


@pytest.mark.parametrize(("gone", "what", "weekday", "values", "text"), CHANGES)
def test_change_is_detected_and_dated(gone, what, weekday, values, text):
    tickets = drop_from_may(generate_tickets(11), gone)
    (change,) = detect_changes(tickets)
    assert (change.what, change.weekday, change.text) == (what, weekday, text)
    assert SINCE <= change.since <= SINCE + timedelta(days=7)
    assert values is None or (change.before, change.after) == values
    assert find_stable_period_start([change.since], tickets["date"]) == change.since


def test_extended_opening_hours_are_detected():
    (change,) = detect_changes(generate_tickets(11).filter((pl.col("date") >= SINCE) | (hour < 15)))
    assert (change.text, change.since) == ("customers arrive until 17:00", SINCE)


@pytest.mark.slow
def test_stable_branch_has_no_change_points():
    changes = [
        change for seed in range(40) for change in detect_changes(generate_tickets(seed, 112 + 4 * seed))
    ]
    assert len(changes) <= 1, [change.text for change in changes]


def test_one_week_after_a_change_is_too_short_for_a_stable_period():
    tickets = drop_from_may(generate_tickets(11), hour >= 15).filter(
        pl.col("date") < SINCE + timedelta(days=7)
    )
    (change,) = detect_changes(tickets)
    assert find_stable_period_start([change.since], tickets["date"]) is None
