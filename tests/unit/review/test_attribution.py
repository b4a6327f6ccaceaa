"""Attribution of a monthly change in service level to its cause, tested on known causes."""

from __future__ import annotations

from datetime import date
from functools import cache

import polars as pl
import pytest
from tests.support.records.known_branch import tickets

from journeysim.review.attribution import Diagnosis, diagnose_month
from journeysim.review.month_causes import CauseKind, ReviewMonth, to_minute_columns

APRIL = ReviewMonth(date(2027, 4, 1), date(2027, 4, 30))
SINCE, OVER = date(2027, 4, 8), date(2027, 4, 21)
LATER = pl.col("date") >= SINCE


@cache
def generate_tickets(
    people: int = 3, per_hour: float = 24, days: int = 45, seed: int = 1, service_min: float = 6.0
) -> pl.DataFrame:
    """Generate tickets with times in minutes, by default for March and April."""
    log = tickets(days, per_hour, ((9, people),), service_min=service_min, seed=seed)
    return to_minute_columns(log.with_columns(called=pl.coalesce("started", "left")))


def changed(other: pl.DataFrame, until: date = date.max) -> pl.DataFrame:
    """Return a log that switches to the tickets of `other` on 8 April."""
    is_other = LATER & (pl.col("date") <= until)
    return pl.concat([generate_tickets().filter(~is_other), other.filter(is_other)]).sort("date", "arrived")


def true_daily_loss(other: pl.DataFrame) -> float:
    """Return the true daily loss in customers served within 10 minutes, compared with the base log."""
    in_time = pl.col("served") & (pl.col("wait") <= 10)
    shares = [log.select(in_time.mean()).item() for log in (generate_tickets(), other)]
    return (shares[0] - shares[1]) * other.height / other["date"].n_unique()


def diagnosis(log: pl.DataFrame, month: ReviewMonth = APRIL, since: date = date.min) -> Diagnosis:
    result = diagnose_month(log, month, since=since)
    assert result is not None
    return result


@pytest.mark.slow
@pytest.mark.parametrize(
    ("other", "kind", "size"),
    [
        (generate_tickets(people=2), CauseKind.PEOPLE, (-1, -1)),
        (generate_tickets(per_hour=34), CauseKind.CUSTOMERS, (0.25, 0.6)),
    ],
)
def test_cause_and_its_impact_are_identified(other, kind, size):
    result = diagnosis(changed(other))
    cost = result.find_main_impact()
    assert cost is not None
    assert cost.cause.kind is kind
    assert abs((cost.cause.since - SINCE).days) <= 4
    assert size[0] <= cost.cause.size <= size[1]
    truth = true_daily_loss(other)
    assert truth > 10
    assert cost.lost_per_day == pytest.approx(truth, abs=max(2.5 * cost.error, 8))
    assert result.ongoing_cause_dates == [cost.cause.since]


def test_extra_server_recovers_the_loss():
    result = diagnosis(changed(generate_tickets(people=2)))
    cost = result.find_main_impact()
    assert cost is not None
    assert result.extra_server_gain == pytest.approx(cost.lost_per_day, rel=0.2)
    assert len(cost.cause.servers) == 1


def test_temporary_absence_is_reported_but_not_ongoing():
    result = diagnosis(changed(generate_tickets(people=2), until=OVER))
    cost = result.find_main_impact()
    assert cost is not None
    assert (cost.cause.kind, cost.is_over) == (CauseKind.PEOPLE, True)
    assert not result.ongoing_cause_dates


@pytest.mark.slow
def test_uneventful_month_has_no_cause():
    for seed in range(2, 8):
        result = diagnosis(generate_tickets(seed=seed))
        assert (result.find_main_impact(), result.find_main_impact(-1)) == (None, None), seed


@pytest.mark.slow
def test_improvement_is_detected_with_the_same_thresholds():
    result = diagnosis(changed(generate_tickets(people=4)))
    gain = result.find_main_impact(-1)
    assert result.find_main_impact() is None
    assert gain is not None
    assert gain.cause.kind is CauseKind.PEOPLE
    assert gain.cause.size == 1


@pytest.mark.slow
def test_reported_change_becomes_the_new_baseline():
    may, middle = ReviewMonth(date(2027, 5, 1), date(2027, 5, 31)), pl.col("date") < date(2027, 4, 15)
    log = pl.concat(
        [generate_tickets(days=65).filter(middle), generate_tickets(people=2, days=65).filter(~middle)]
    )
    result = diagnosis(log, may).find_main_impact()
    assert result is not None
    assert result.cause.since == date(2027, 4, 15)
    assert diagnosis(log, may, since=result.cause.since).find_main_impact() is None


@pytest.mark.slow
def test_service_level_uses_the_target_wait_of_the_bank():
    strict = ReviewMonth(APRIL.first, APRIL.last, target_min=3)
    log = changed(generate_tickets(people=2))
    shares = [diagnosis(log, month).service_level.share for month in (strict, APRIL)]
    assert shares[0] < shares[1] - 0.1


def test_new_employee_is_compared_with_the_predecessor():
    slow = generate_tickets().with_columns(
        service=pl.when(pl.col("server") == "desk 0").then(1.6 * pl.col("service")).otherwise("service")
    )
    result = diagnosis(changed(slow.with_columns(pl.col("server").replace({"desk 0": "new"}))))
    (cause,) = [cost.cause for cost in result.impacts]
    assert (cause.kind, cause.servers, cause.is_new) == (CauseKind.PACE, ("new",), True)
    assert 0.4 < cause.size < 0.8


@pytest.mark.slow
@pytest.mark.parametrize("factor", [1.18, 1.4])
def test_slowdown_of_the_whole_team_is_one_cause(factor):
    """At 18%, chance would let only some of the three servers pass a test of their own."""
    (impact,) = diagnosis(changed(generate_tickets(service_min=6 * factor))).impacts
    assert (impact.cause.kind, impact.cause.is_whole_team) == (CauseKind.PACE, True)
    assert len(impact.cause.servers) == 3
    assert impact.cause.size == pytest.approx(factor - 1, abs=0.06)
    assert impact.lost_per_day == pytest.approx(
        true_daily_loss(generate_tickets(service_min=6 * factor)), rel=0.35
    )


@pytest.mark.parametrize("slower", [("desk 1",), ("desk 0", "desk 2")])
def test_only_the_employees_who_slowed_down_are_named(slower):
    factor = pl.when(pl.col("server").is_in(slower)).then(1.5).otherwise(1.0)
    (impact,) = diagnosis(changed(generate_tickets().with_columns(pl.col("service") * factor))).impacts
    assert (impact.cause.servers, impact.cause.is_whole_team) == (slower, False)


def test_rise_in_late_customers_is_the_one_in_the_records():
    log = changed(generate_tickets(per_hour=34))
    impact = diagnosis(log).find_main_impact()
    late = (~pl.col("served") | (pl.col("wait") > 10)).sum() / pl.col("date").n_unique()
    before, after = (
        log.filter(days).select(late).item()
        for days in (pl.col("date") < APRIL.first, pl.col("date") >= impact.cause.since)
    )
    assert impact.service_level.more_late_per_day == pytest.approx(after - before, abs=2)


def test_no_diagnosis_without_earlier_days():
    assert diagnose_month(generate_tickets().filter(pl.col("date") >= APRIL.first), APRIL) is None
