"""What people bring from other simulators, with the waits that it should give.

Published values are those of the sources; "a program apart" simulated the same rules for 20,000 days.
"""

from __future__ import annotations

from typing import Any

import numpy as np
import pytest
from tests.support.branch.days import MONDAY, arrivals_of, changed, journey_of, with_log

from journeysim import OwnRules, VisitSoFar, formulas
from journeysim.branch import list_open_days, simulate_replication
from journeysim.journey import Journey

SERVICES_MIN = (0.313, 0.103, 0.699, 0.015, 0.154, 0.012, 1.478, 2.593, 0.297, 0.052)
ARRIVALS_MIN = (0, 0.314, 1.205, 2.776, 3.877, 3.91, 9.006, 9.043, 9.105, 9.16)
"""Ten customers of a course on discrete events (National University of Singapore, CS2030)."""


def shop(**parts: Any) -> dict[str, Any]:
    """One line in front of a counter, as plain data, with parts of it replaced."""
    return {
        "journey": "Shop",
        "hours": {"open": "09:00", "close": "17:00"},
        "segments": {"all": {"share": 1}},
        "needs": {"any": {"share": 1, "start": "counter"}},
        "arrivals": {"per_hour": 60},
        "staff": {"tellers": {"count": 2, "serves": "line"}},
        "queues": {"line": {}},
        "touchpoints": {
            "counter": {"stage": "T", "queue": "line", "service": {"erlang": {"mean": "1.5 min", "k": 4}}}
        },
    } | parts


def waits_min(
    journey: Journey, days: int, replications: int = 1, segment: str = "", rules: OwnRules | None = None
) -> list[float]:
    """Mean wait of each replication, of all or of a segment."""
    return [
        metric.value
        for replication in range(replications)
        for metric in simulate_replication(
            journey,
            list_open_days(journey, MONDAY, days),
            seed=1,
            replication=replication,
            target_wait_min=10,
            rules=rules,
        ).metrics
        if (metric.metric, metric.name) == ("wait_mean_min", segment)
        and metric.scope == ("segment" if segment else "all")
    ]


def test_customers_who_are_let_in_one_by_one() -> None:
    """Hillier & Lieberman's Best Bank: somebody comes half a minute after the last, and .5 min by chance."""
    data = shop(arrivals={"per_hour": 60, "steadiness": 4})
    tick = arrivals_of(journey_of(data), 40).tick
    gaps = np.diff(tick)
    assert gaps[gaps > 0].std() / gaps[gaps > 0].mean() == pytest.approx(0.5, abs=0.02)
    assert tick.size / 40 == pytest.approx(480, abs=3 * (480 / 4 / 40) ** 0.5)
    assert np.mean(waits_min(journey_of(data), 20, 10)) == pytest.approx(0.3218, abs=0.05)


def test_ann_is_faster_than_bob() -> None:
    """Who stands behind Bob goes over to Ann when she is free: .852 min by a program apart."""
    data = shop(
        hours={"open": "10:00", "close": "14:00"},
        arrivals={"per_hour": 24},
        staff={
            "Ann": {"count": 1, "serves": "a"},
            "Bob": {"count": 1, "serves": "b", "time_factor": 2.5},
        },
        queues={"b": {"line_group": "counters"}, "a": {"line_group": "counters"}},
        touchpoints={
            "counter": {
                "stage": "T",
                "queue": "counters",
                "service": {"uniform": {"low": "1 min", "high": "3 min"}},
            }
        },
    )
    waits = waits_min(journey_of(data), 20, 60)
    assert np.mean(waits) == pytest.approx(0.852, abs=3.5 * np.std(waits) / len(waits) ** 0.5)


class StaysInLine(OwnRules):
    """Customers choose the shorter line, and stay in it."""

    def starts_at(self, visit: VisitSoFar, touchpoint: str) -> str:
        """The counter with fewer people; of equals the first."""
        people = {name: visit.queue_length(name) - visit.free(name) for name in ("one", "two")}
        return min(people, key=people.__getitem__)


def test_people_who_stay_in_the_slower_line() -> None:
    """The course's own program says .386 min; where people change lines they wait .300."""
    needs = [f"n{number}" for number in range(10)]
    services = {
        need: {"constant": f"{60 * minutes:.4g} s"} for need, minutes in zip(needs, SERVICES_MIN, strict=True)
    }
    point = {"stage": "T", "service": {"by_need": services}}
    data = shop(
        needs={
            need: {"share": 0.1, "start": "one" if number else "two"} for number, need in enumerate(needs)
        },
        staff={name: {"count": 1, "serves": name} for name in ("one", "two")},
        queues={"one": {"capacity": 1}, "two": {"capacity": 1}},
        touchpoints={name: {**point, "queue": name} for name in ("one", "two")},
    )
    came = [(540 + minute, "all", need) for minute, need in zip(ARRIVALS_MIN, needs, strict=True)]
    stay = waits_min(with_log(journey_of(data), came), 1, rules=StaysInLine())
    assert stay == [pytest.approx(0.386, abs=0.0006)]
    together = changed(
        data,
        {
            "queues": {name: {"capacity": 1, "line_group": "tills"} for name in ("one", "two")},
            "needs": {need: {"share": 0.1, "start": "one"} for need in needs},
            "touchpoints": {"one": {**point, "queue": "tills"}},
        },
    )
    assert waits_min(with_log(journey_of(together), came), 1) == [pytest.approx(0.300, abs=0.0006)]


def test_the_urgent_wait_for_the_service_in_hand() -> None:
    """Hillier & Lieberman's County Hospital: priorities, but nobody is interrupted."""
    shares = {"critical": 0.1, "serious": 0.3, "stable": 0.6}
    data = shop(
        hours={"open": "00:00", "close": "24:00"},
        segments={
            name: {"share": share, "priority": level} for level, (name, share) in enumerate(shares.items())
        },
        arrivals={"per_hour": 600},
        staff={"doctors": {"count": 1, "serves": "line"}},
        queues={"line": {"discipline": "priority"}},
        touchpoints={"counter": {"stage": "T", "queue": "line", "service": {"exponential": {"mean": "4 s"}}}},
    )
    expected = formulas.single_server_priorities(
        [600 * share for share in shares.values()], [4 / 60] * 3, [1.0] * 3
    )
    for segment, wait_min in zip(shares, expected.wait_mean_by_class_min, strict=True):
        waits = waits_min(journey_of(data), 3, 4, segment)
        assert np.mean(waits) == pytest.approx(wait_min, rel=0.05)
