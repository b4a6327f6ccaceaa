"""Parallel work can end a case, and the expected flows allow for that."""

import json

import pytest

from journeysim import load_journey
from journeysim.journey.expected.endings import compute_endings
from journeysim.journey.expected.routes import compute_case_contacts, compute_case_steps


def work(days=1, **keys):
    return {"lane": "back", "without_customer": True, "service_time": f"{days} days", "next": "leave"} | keys


def refuse(share, otherwise="leave"):
    return [{"to": "leave", "outcome": "refused", "probability": share}, otherwise]


@pytest.mark.parametrize(
    ("side", "losses"),
    [
        ({"a": work(), "b": work()}, {}),
        ({"a": work(next=refuse(0.4)), "b": work()}, {"refused": 0.4}),
        ({"a": work(next="c"), "b": work(), "c": work(next=refuse(0.4))}, {"refused": 0.4}),
        ({"a": work(in_parallel=["c"]), "b": work(), "c": work(next=refuse(0.4))}, {"refused": 0.4}),
        ({"a": work(failure_rate=0.5, if_failed="a", next=refuse(0.4)), "b": work()}, {"refused": 0.4}),
        ({"a": work(9, next=refuse(0.4)), "b": work(failure_rate=0.5)}, {"refused": 0.2, "unserved": 0.5}),
    ],
)
def test_cases_ended_by_parallel_work_go_no_further(tmp_path, side, losses):
    steps = {
        "ask": {"served_by": "clerks", "service_time": "5 min", "next": "assess"},
        "assess": work(in_parallel=["a", "b"], next={"to": "collect", "after": "2 days"}),
        **side,
        "collect": {"served_by": "clerks", "service_time": "5 min", "outcome": "issued"},
    }
    outcomes = {"issued": {"kind": "success"}, "refused": {"kind": "loss"}}
    data = {"journey": "Card", "arrivals": "8 per day", "outcomes": outcomes, "touchpoints": steps}
    (tmp_path / "map.yaml").write_text(json.dumps(data), encoding="utf-8")
    journey, issued = load_journey(tmp_path / "map.yaml"), 1 - sum(losses.values())
    assert compute_endings(journey).shares == pytest.approx(losses | {"issued": issued})
    assert compute_endings(journey).contacts == pytest.approx(1 + issued)
    assert compute_case_steps(journey)[-1] == pytest.approx([issued])
    assert compute_case_contacts(journey)[0] == pytest.approx(2)  # which sets the warm-up
