"""A wrap-up counts as work of its own step, although it follows the whole conversation."""

from __future__ import annotations

import polars as pl
import pytest
from tests.support.branch.conversations import APPROVAL, ASK, CARRY_ON, fixed, make_small_map, step
from tests.support.branch.days import simulate_test_batches, with_log

from journeysim.branch.metrics import sum_days
from journeysim.branch.simulate import ENGINES
from journeysim.utils.units import TICKS_PER_MINUTE

WRAPS = {"wrap_up": fixed(3)}
THREE_STEPS = {"a": step(2, **WRAPS), "b": CARRY_ON | {"wrap_up": fixed(5)}, "c": CARRY_ON | WRAPS}
PEER = step(1, lane="back", next="x", **WRAPS)
WORK = {
    "three steps": (THREE_STEPS, {}, [5, 7, 5]),
    "slow staff": (THREE_STEPS, {"staff": {"tellers": {"count": 1, "time_factor": 2}}}, [10, 14, 10]),
    "queue rules": (THREE_STEPS | {"a": step(2, queue={"extra_wait": "1 min"}, **WRAPS)}, {}, [5, 7, 5]),
    "approval between": (APPROVAL | {"a": ASK | WRAPS}, {}, [2 + 3 + 3, 3, 2]),
    # A held server's time counts only at the step that holds them.
    "lent server": ({"a": ASK, "b": PEER, "x": CARRY_ON | {"lane": "back"}}, {}, [2 + 1 + 2 + 3, 0, 0]),
}


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize(("points", "keys", "minutes"), WORK.values(), ids=WORK)
def test_work_by_step(points, keys, minutes, engine):
    journey = with_log(make_small_map(points, **keys), [(at, "customers", "visit") for at in (540, 600)])
    (batch,) = simulate_test_batches(journey, engine=engine)
    totals = sum_days(batch.plan, batch.arrivals, batch.steps, batch.needs.visit_outcome, 1, 0)
    assert (totals.work.sum(axis=1) / TICKS_PER_MINUTE / 2).tolist() == minutes
    assert (batch.steps.compute_work_ticks() / TICKS_PER_MINUTE).tolist() == 2 * minutes
    assert totals.work.sum() == batch.steps.compute_busy_ticks().sum()


def test_timeline_books_work_and_wages_to_each_step():
    journey = make_small_map(THREE_STEPS, staff={"tellers": {"count": 1, "cost_per_hour": 120}})
    timeline = journey.run(replications=2, jobs=1, progress=False).timeline
    by_step = timeline.filter(pl.col("staff_min") > 0).select("place", "staff_min", "cost").unique()
    assert sorted(by_step.rows()) == [("a", 5, 10), ("b", 7, 14), ("c", 5, 10)]
