"""The steps table and the visits table derived from it."""

from __future__ import annotations

import polars as pl
import pytest
from tests.support.branch.days import (
    BUSY,
    MONDAY,
    changed,
    make_journey,
    one_queue,
    simulate_single_batch,
    with_log,
)

from journeysim.branch.engines.steps import OUTCOMES, STEPS_COLUMNS
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.simulate import simulate_replication
from journeysim.branch.visits_table import visits_from_steps

TABLE_COLUMNS = [name for name in STEPS_COLUMNS if name not in ("option", "replication")]


def by_hand() -> pl.DataFrame:
    """Return the steps of 2 customers at 1 teller. The second reneges after 3 min and fills in a form."""
    data = one_queue(
        staff__tellers__count=1,
        queues__line__patience={"constant": "3 min"},
        touchpoints={
            "counter": {
                "stage": "T",
                "queue": "line",
                "service_time": {"constant": "5 min"},
                "if_abandoned": "form",
            },
            "form": {"stage": "T", "service_time": {"constant": "2 min"}},
        },
    )
    return simulate_single_batch(
        with_log(make_journey(data), [(541, "all", "any"), (540, "all", "any")])
    ).to_table()


def test_steps_table_records_every_step() -> None:
    steps = by_hand()
    assert steps.columns == TABLE_COLUMNS
    assert steps.drop("day", "date", "case_id", "customer_id", "segment", "need").rows() == [
        (1, 1, "counter", "line", "tellers", 1, 540.0, 540.0, 545.0, 0, "served", "served"),
        (0, 1, "counter", "line", None, None, 541.0, None, 544.0, 0, "reneged", "reneged"),
        (0, 2, "form", None, None, None, 544.0, 544.0, 546.0, None, "served", "reneged"),
    ]
    assert set(steps["date"]) == {MONDAY}
    assert set(steps["segment"]) == {"all"}
    assert set(steps["need"]) == {"any"}
    assert steps["case_id"].equals(steps["visit_id"].alias("case_id"))
    assert steps["customer_id"].null_count() == 3


def test_schema_is_the_same_for_empty_days() -> None:
    full = simulate_single_batch(make_journey(BUSY), 3).to_table()
    nothing = simulate_single_batch(make_journey(changed(BUSY, {"arrivals.volume_factor": 0})), 3).to_table()
    assert nothing.height == 0
    assert nothing.schema == full.schema == by_hand().schema
    assert visits_from_steps(nothing).schema == visits_from_steps(full).schema
    assert full.schema["started_min"] == full.schema["joined_min"] == pl.Float64
    # The start time of an unserved step is null, not 0 or NaN.
    never = full.filter(pl.col("started_min").is_null())
    assert set(never["outcome"]) == {"balked", "reneged", "rejected"}
    assert full["started_min"].is_nan().sum() == 0


def test_visits_table_has_one_row_per_visit() -> None:
    visits = visits_from_steps(by_hand())
    assert visits.drop("date", "case_id", "customer_id").rows() == [
        (0, 1, "all", "any", 540.0, 545.0, 1, 0.0, 5.0, "served", None),
        (0, 0, "all", "any", 541.0, 546.0, 2, 3.0, 2.0, "reneged", None),
    ]
    assert visits.columns[-7:] == [
        "arrival_min", "departure_min", "steps", "wait_min", "service_min", "outcome", "case_outcome",
    ]  # fmt: skip


def test_visits_keep_option_and_replication() -> None:
    steps = by_hand().select(pl.lit("Today").alias("option"), pl.lit(3).alias("replication"), pl.all())
    assert steps.columns == list(STEPS_COLUMNS)
    visits = visits_from_steps(steps)
    assert visits.columns[:2] == ["option", "replication"]
    assert visits["replication"].to_list() == [3, 3]


def test_rows_are_sorted_by_day_arrival_and_step() -> None:
    journey = make_journey(changed(BUSY, {"arrivals.day_of_week": {"tue": 2, "sun": 0}}))
    days = list_open_days(journey, MONDAY, 9)
    steps = simulate_replication(
        journey, days, seed=1, replication=0, target_wait_min=5, keep_steps=True
    ).steps
    assert steps is not None
    # Tuesdays are a different day type, so they are simulated separately and merged in order.
    assert steps["day"].unique().to_list() == [0, 1, 2, 3, 4, 5, 7, 8, 9]
    assert steps["day"].is_sorted()
    first = steps.filter(pl.col("step") == 1)
    assert first.equals(first.sort("day", "joined_min", "visit_id"))
    assert visits_from_steps(steps).height == first.height == steps["visit_id"].n_unique()


def test_outcome_names() -> None:
    assert OUTCOMES == ("served", "failed", "balked", "reneged", "rejected", "closed", "in_progress")


def test_unknown_engine_and_invalid_days_are_rejected() -> None:
    journey = make_journey(BUSY)
    days = list_open_days(journey, MONDAY, 1)
    with pytest.raises(ValueError, match="simpy or auto is required, found 'fast'"):
        simulate_replication(journey, days, seed=1, replication=0, target_wait_min=5, engine="fast")
    with pytest.raises(ValueError, match="at least one open day"):
        simulate_replication(journey, [], seed=1, replication=0, target_wait_min=5)
    shut = make_journey(changed(BUSY, {"arrivals.day_of_week": {"mon": 0}}))
    with pytest.raises(ValueError, match="the branch is closed on 2027-01-04"):
        simulate_replication(shut, days, seed=1, replication=0, target_wait_min=5)
