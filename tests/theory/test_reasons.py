"""Back-tests identify a known cause in a simulated log, such as longer service or absent staff."""

from __future__ import annotations

from datetime import date

import numpy as np
import polars as pl
import pytest

from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.simulate import simulate_replication
from journeysim.calibration import Replay, Verdict, back_test
from journeysim.calibration.validation.judgement import MapFitness
from journeysim.journey.load import parse_journey

DAYS = 20
MAP = """
journey: Known truth
hours: {open: "09:00", close: "17:00"}
segments: {all: {share: 1, patience: {exponential: {mean: 30 min}}}}
needs:
  cash: {share: 0.7, start: cash, priority: 1}
  advice: {share: 0.3, start: advice, priority: 2}
arrivals: {per_hour: {"09:00": 24, "11:00": 36, "14:00": 26}}
staff: {people: {count: {"09:00": 3, "11:00": 4, "14:00": 3}, serves: [line]}}
queues: {line: {}}
touchpoints:
  cash: {stage: Serve, queue: line, service_time: {gamma: {mean: 4 min, cv: 0.8}}}
  advice: {stage: Serve, queue: line, service_time: {gamma: {mean: 11 min, cv: 0.8}}}
"""


def tickets(text, number, folder=None):
    """Return 20 days of simulated tickets in the format of `read_log`."""
    journey = parse_journey(text, folder=folder)
    days = list_open_days(journey, date(2027, 3, 1), DAYS)
    steps = simulate_replication(
        journey, days, seed=number, replication=0, target_wait_min=10, keep_steps=True
    ).steps

    def moment(column):
        return pl.col("date").cast(pl.Datetime("us")) + pl.duration(seconds=(60 * pl.col(column)).round())

    served = pl.col("started_min").is_not_null()
    table = steps.select(
        "date",
        "need",
        segment=pl.lit("all"),
        arrived=moment("joined_min"),
        started=moment("started_min"),
        ended=pl.when(served).then(moment("ended_min")),
        left=pl.when(~served).then(moment("ended_min")),
        server=pl.lit(None, pl.String),
        served=served,
        usual_day=pl.lit(value=True),
    )
    return table.sort("arrived").with_columns(
        wait_s=(pl.coalesce("started", "left") - pl.col("arrived")).dt.total_seconds().cast(pl.Float64),
        service_s=(pl.col("ended") - pl.col("started")).dt.total_seconds().cast(pl.Float64),
    )


def in_bursts(number, folder):
    """Return tickets in which half of the customers arrive together with the previous customer."""
    came = tickets(MAP, number).select("need", "date", "arrived")
    came = came.with_columns(alone=np.random.default_rng(number).random(came.height) < 0.5)
    first = pl.when("alone").then("arrived").forward_fill().over("date")
    came.select("need", arrived=pl.coalesce(first, "arrived")).write_csv(folder / "came.csv")
    log = "arrivals: {from_log: {file: came.csv, time: arrived, need: need}}"
    lines = [log if line.startswith("arrivals") else line for line in MAP.splitlines()]
    return tickets("\n".join(lines), number, folder)


CHANGES = {
    "services took": [("mean: 11 min", "mean: 12.5 min")],
    "needs that take": [("share: 0.7", "share: 0.64"), ("share: 0.3", "share: 0.36")],
    "were called ahead of others": [("{line: {}}", "{line: {discipline: priority}}")],
    "fewer staff on duty": [("serves: [line]}", "serves: [line], absent: {fri: 1}}")],
}
"""Changes to the map, keyed by the words of their diagnosis. Each changes the wait by about 20%."""


def reason(cause, number, folder):
    """Return the verdict's diagnosis from the replayed days, or otherwise from the typical day."""
    if cause == "customers arriving in bursts":
        log = in_bursts(number, folder)
    else:
        text = MAP
        for old, new in CHANGES[cause]:
            assert old in text
            text = text.replace(old, new)
        log = tickets(text, number)
    verdict = Verdict(back_test(parse_journey(MAP), log, Replay(replications=20)))
    return verdict.cause or next(iter(verdict.test.usual.told), "")


@pytest.mark.slow
@pytest.mark.parametrize("cause", CHANGES)
def test_known_cause_is_diagnosed(cause, tmp_path):
    assert cause in reason(cause, 1, tmp_path)


@pytest.mark.slow
def test_three_days_are_inconclusive():
    log = tickets(MAP, 2)
    few = log.filter(pl.col("date") < pl.date(2027, 3, 4))
    verdict = Verdict(back_test(parse_journey(MAP), few, Replay(replications=20)))
    assert verdict.wait.is_within
    assert verdict.sentence.startswith(
        "3 days are too few to tell whether the map is reliable enough for what-if analysis"
    )


@pytest.mark.slow
def test_log_that_matches_the_map_has_no_diagnosis():
    verdict = Verdict(back_test(parse_journey(MAP), tickets(MAP, 1), Replay(replications=20)))
    assert verdict.verdict is MapFitness.FIT
    assert verdict.test.usual.told == ()


@pytest.mark.claims
@pytest.mark.parametrize("cause", [*CHANGES, "customers arriving in bursts"])
def test_diagnosis_is_correct_for_90_percent_of_logs(cause, tmp_path):
    reasons = [reason(cause, number, tmp_path) for number in range(1, 21)]
    assert sum(cause in text for text in reasons) >= 18, reasons
