"""The effect of a change, estimated from before-and-after records, matches its long-run effect."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta

import polars as pl
import pytest
from tests.support.records.known_branch import tickets

from journeysim.calibration import fit_branch, write_map
from journeysim.journey.load import load_journey
from journeysim.review.realised_effects import OptionForecast, _ReplayPeriod, estimate_realised_effect
from journeysim.review.summary import _list_costs

TARGET_MIN = 5.0


def service_level(log) -> float:
    return log.select((pl.col("served") & (pl.col("wait_s") <= 60 * TARGET_MIN)).mean()).item()


def later(log, days):
    moved = [pl.col(name) + timedelta(days) for name in ("date", "arrived", "started", "ended", "left")]
    return log.with_columns(moved)


@pytest.fixture(scope="module")
def maps(tmp_path_factory):
    """Fit one map to 3 weeks with two employees and another to 3 weeks with three."""
    folder, made = tmp_path_factory.mktemp("maps"), []
    for name, log in (
        ("before", tickets(15, 25, ((9, 2),))),
        ("now", later(tickets(15, 25, ((9, 3),), seed=2), 21)),
    ):
        fit = fit_branch(log)
        made.append(
            load_journey(write_map(folder / f"{name}.yaml", fit, [], recorded=(fit.steps, fit.presence)))
        )
    return made


@pytest.mark.slow
@pytest.mark.parametrize("count", ["+1", 3])
def test_estimated_effect_of_an_extra_server_matches_the_long_run(maps, count):
    before, now = maps
    truth = service_level(tickets(100, 25, ((9, 3),), seed=3)) - service_level(
        tickets(100, 25, ((9, 2),), seed=3)
    )
    effect = estimate_realised_effect(now, before, {"staff.people.count": count}, TARGET_MIN)
    assert truth > 0.15
    assert effect.low - 0.03 < truth < effect.high + 0.03
    assert effect.recorded == pytest.approx(
        service_level(later(tickets(15, 25, ((9, 3),), seed=2), 21)), abs=0.002
    )


@pytest.mark.slow
def test_null_change_has_no_effect(maps):
    before, _ = maps
    dates = before.arrivals.recorded.dates if before.arrivals.recorded else ()
    busy = dict.fromkeys(dates, 200) | {date(2027, 3, 22) + timedelta(day): 200 for day in range(21)}
    effect = estimate_realised_effect(before, before, {"hours": {"mon-fri": "09:00-17:00"}}, TARGET_MIN, busy)
    assert effect.low < 0 < effect.high


def test_short_days_are_excluded_from_full_days(maps):
    days = _ReplayPeriod.from_journey(maps[0], TARGET_MIN)
    eve = days.customers["date"].max()
    until_noon = days.customers.filter((pl.col("date") != eve) | (pl.col("minute") < 12 * 60))
    whole = replace(days, customers=until_noon).full_days
    assert {*until_noon["date"]} - {*whole.customers["date"]} == {eve}
    assert days.full_days.day_count == days.day_count


def test_every_forecast_cost_says_what_time_it_covers():
    forecasts = [
        OptionForecast("Training", 0.7, 0.8, 1200, "year", "EUR", one_off_cost=900),
        OptionForecast("Help", 0.7, 0.8, -50, "day", "EUR"),
    ]
    assert _list_costs(forecasts) == [
        (-50, "50 EUR a day"),
        (1200, "1,200 EUR a year"),
        (900, "900 EUR once"),
    ]
