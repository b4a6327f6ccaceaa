"""Classification of customer ratings, and their comparison with simulated satisfaction."""

from __future__ import annotations

from pathlib import Path

import polars as pl
import pytest
from tests.support.answers import read_main_caveats

from journeysim.answer.finished_run import run
from journeysim.branch.model.day_plan import list_open_days
from journeysim.calibration import maps_from_log
from journeysim.calibration.validation.ratings import classify_ratings
from journeysim.experience.score_metrics import score_replication
from journeysim.experience.visits import SATISFIED_THRESHOLD
from journeysim.journey.load import build_journey
from journeysim.journey.yaml.reader import parse_document
from journeysim.market.parameters.presets import default_behaviour

COUNTER = """
journey: One counter
hours: {mon-fri: 09:00-17:00}
segments: {all: {share: 1}}
needs: {cash: {share: 1, start: counter}}
arrivals: {per_hour: 50}
staff: {tellers: {count: 4, serves: [line]}}
queues: {line: {}}
touchpoints: {counter: {stage: Serve, queue: line, service_time: {exponential: {mean: 4.5 min}}}}
"""


@pytest.mark.parametrize(
    ("ratings", "satisfied", "others"),
    [
        (
            {"非常满意": 9, "满意": 3, "一般": 2, "不满意": 1, "未评价": 20},
            {"非常满意", "满意"},
            {"一般", "不满意"},
        ),
        ({"5": 9, "4": 3, "3": 2, "2": 1, "1": 1}, {"5", "4"}, {"3", "2", "1"}),
        # Ticket machine codes: 0 is no rating and 1 is the best.
        ({"0": 20, "1": 9, "2": 3, "3": 2, "4": 1}, {"1", "2"}, {"3", "4"}),
        ({"good": 5, "bad": 2}, {"good"}, {"bad"}),
        ({"yes": 5}, set(), set()),
    ],
)
def test_upper_half_of_the_scale_counts_as_satisfied(ratings, satisfied, others):
    is_satisfied = classify_ratings(
        pl.Series("rating", [text for text, n in ratings.items() for _ in range(n)])
    )
    assert {text for text, one in is_satisfied.items() if one} == satisfied
    assert {text for text, one in is_satisfied.items() if not one} == others


@pytest.mark.slow
def test_ratings_generated_by_the_model_agree_with_it(tmp_path: Path):
    journey = build_journey(parse_document(COUNTER, "counter.yaml"))
    days = list_open_days(journey, journey.open_dates[0], 20)
    scored = score_replication(
        journey, days, default_behaviour(), seed=3, replication=0, target_wait_min=10, keep_steps=True
    )

    def at(minutes: str) -> pl.Expr:
        moment = pl.col("date").cast(pl.Datetime("ms")) + pl.duration(milliseconds=pl.col(minutes) * 60_000)
        return moment.dt.to_string("%Y-%m-%d %H:%M:%S")

    log = scored.steps.select(
        arrived=at("joined_min"),
        started=at("started_min"),
        ended=at("ended_min"),
        counter="server",
        # Every third customer gives a rating.
        评价=pl.when(pl.col("visit_id") % 3 == 0).then(
            pl.when(pl.col("visit_score") >= SATISFIED_THRESHOLD)
            .then(pl.lit("满意"))
            .otherwise(pl.lit("不满意"))
        ),
    )
    log.write_csv(tmp_path / "log.csv")
    made = maps_from_log(tmp_path / "log.csv", tmp_path / "map.yaml")
    ratings = made.ratings
    assert ratings.rated == pytest.approx(ratings.served / 3, rel=0.1)
    everybody, *by_wait = ratings.shares
    assert everybody.recorded.low - 0.03 < everybody.simulated < everybody.recorded.high + 0.03
    assert len(by_wait) >= 2
    assert by_wait[0].simulated > by_wait[-1].simulated
    # The answer explains which customers each figure covers.
    own = everybody.recorded.value
    assert made.journey.observed_satisfaction == pytest.approx(own, abs=1e-4)
    lines = [
        line
        for line in read_main_caveats(run(made.journey, replications=1, jobs=1))
        if "who abandoned the queue" in line
    ]
    assert lines[0].endswith(
        f"the branch's own rating ({own:.0%}) covers only customers who were served and gave a rating"
    )
