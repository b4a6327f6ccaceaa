"""Map checks for follow-up contacts, held servers, line groups and customers waiting at opening."""

from __future__ import annotations

from typing import Any

import pytest
from tests.support.strategies import Data, to_text

from journeysim.errors import InputError
from journeysim.journey.expected.routes import compute_case_steps, compute_visit_steps
from journeysim.journey.expected.workload import compute_arrival_mix, compute_work_by_touchpoint
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey


def point(queue: str | None = "line", *rules: Data, minutes: float = 10, **also: Any) -> Data:
    """Return a touchpoint with a constant service time and the given ``next`` rules."""
    touchpoint: Data = {
        "stage": "Any",
        "service_time": {"constant": f"{minutes} min"},
        "next": list(rules),
        **also,
    }
    return touchpoint if queue is None else {**touchpoint, "queue": queue}


def to(target: str, probability: float = 1, **also: Any) -> Data:
    return {"to": target, "probability": probability, **also}


LEAVE = to("leave")


def branch(
    points: dict[str, Data], queues: Data | None = None, staff: Data | None = None, per_hour: float = 6
) -> Data:
    """Return a map with one segment, open for 1 h, and by default one server and one queue."""
    return {
        "journey": "Small",
        "hours": {"open": "09:00", "close": "10:00"},
        "segments": {"all": {"share": 1}},
        "needs": {"any": {"share": 1, "start": next(iter(points))}},
        "arrivals": {"per_hour": per_hour},
        "staff": staff or {"servers": {"count": 1, "serves": ["line"]}},
        "queues": queues or {"line": {}},
        "touchpoints": points,
    }


def read(data: Data) -> Journey:
    return parse_journey(to_text(data), "map.yaml")


def warnings(data: Data) -> list[str]:
    return [f"{warning.path}: {warning.problem}, {warning.found}" for warning in read(data).warnings]


def problems(data: Data) -> list[str]:
    with pytest.raises(InputError) as caught:
        read(data)
    return [f"{problem.path}: {problem.problem}, {problem.found}" for problem in caught.value.problems]


def overload_warning(of: str, number: str) -> str:
    first = of.partition(",")[0]
    return (
        f"touchpoints.{first}: the workload exceeds staff capacity at {of}, {number} times capacity over "
        f"the whole day"
    )


# Follow-up contacts


def test_follow_up_contact_counts_in_case_but_not_visit() -> None:
    points = {"first": point("line", to("second", 0.5, after="2 days"), to("second", 0.5), LEAVE)}
    points["second"] = point("line")
    journey = read(branch(points))
    assert compute_visit_steps(journey)[:, 0].tolist() == [1, 0.25]
    assert compute_case_steps(journey)[:, 0].tolist() == [1, 0.75]


def test_failed_before_lasts_from_visit_to_visit() -> None:
    again = to("end", when={"failed_before": True})
    points = {
        "first": point(
            "line", again, to("first", 0.5, after="1 day"), LEAVE, failure_rate=0.5, if_failed="middle"
        )
    }
    points["middle"] = point("line", to("first", 0.4, after="1 day"), to("first"))
    points["end"] = point("line")
    visits = compute_case_steps(read(branch(points)))[:, 0]
    # A case repeats first without any failure F = 1 + 0.25 F times, and 0.5 F cases fail there. Each of those
    # then passes middle and first twice on average, and leaves by end.
    fresh = 1 / (1 - 0.25)
    assert visits.tolist() == pytest.approx([fresh + fresh, fresh, 0.5 * fresh])


def test_failed_before_means_the_current_visit_if_a_case_would_otherwise_never_end() -> None:
    again = to("first", after="1 day", when={"failed_before": True})
    points = {"first": point("line", again, LEAVE, failure_rate=0.2, if_failed="first")}
    # Each visit takes 1 / 0.8 steps, and a fifth of the visits lead to another.
    assert compute_case_steps(read(branch(points)))[0, 0] == pytest.approx(1 / 0.8 / 0.8)


def test_touchpoint_is_reachable_through_follow_up_contact() -> None:
    points = {"first": point("line", to("papers", 0.5, after="2 days"), LEAVE), "papers": point("line")}
    assert warnings(branch(points, per_hour=1)) == []
    points["first"]["next"][0]["probability"] = 0
    warning = "touchpoints.papers: no customers reach this touchpoint, because its probability is 0, "
    assert warnings(branch(points, per_hour=1)) == [warning]


def test_follow_up_contacts_count_in_load() -> None:
    points = {"first": point("line", LEAVE)}
    assert warnings(branch(points)) == []
    points["first"]["next"].insert(0, to("first", 0.5, after="2 days"))
    assert warnings(branch(points)) == [overload_warning("first", "2.00")]


@pytest.mark.parametrize("when", [None, {"failed_before": False}, {"waited_over": "15 min"}])
def test_repeating_case_is_accepted_if_it_can_end(when: Data | None) -> None:
    rule = to("first", 1 if when and "waited_over" in when else 0.99, after="1 day")
    points = {"first": point("line", rule | ({"when": when} if when else {}), LEAVE)}
    read(branch(points))


@pytest.mark.parametrize(
    "rules",
    [
        [to("first", after="1 day")],
        [to("first", 0.9999999, after="1 day"), LEAVE],
        [to("leave", when={"waited_over": "5 min"}), to("first", after="1 day")],
        [to("first", when={"segment": "all"}, after="1 day"), LEAVE],
        [to("second", after="1 day")],
        [{"to": {"first": 0.4, "second": 0.6}, "after": "1 day"}],
        [to("second", 0.5), to("first", after="1 day")],
    ],
)
def test_case_that_never_ends_without_waits_is_rejected(rules: list[Data]) -> None:
    points = {"first": point("line", *rules)}
    points["second"] = point("line", to("first", after={"exponential": {"mean": "3 days"}}))
    if "second" not in to_text({"rules": rules}):
        del points["second"]
    (problem,) = problems(branch(points))
    assert problem.startswith(
        "touchpoints.first: this case never ends, because every contact leads to another, first"
    )


def test_case_that_never_ends_after_failure_is_rejected() -> None:
    points = {"first": point("line", failure_rate=0.1, if_failed="second")}
    points["second"] = point("line", to("second", after="1 day"))
    (problem,) = problems(branch(points))
    assert (
        problem == "touchpoints.second: this case never ends, because every contact leads to another, second"
    )


def test_follow_up_contact_ends_visit() -> None:
    points = {"first": point("line", to("second", 0.5, after="1 day"), to("first"))}
    points["second"] = point("line")
    journey = read(branch(points))
    assert compute_visit_steps(journey)[:, 0].tolist() == [2, 0]
    points["first"]["next"][0]["probability"] = 0.01
    (problem,) = problems(branch(points))
    assert "customers repeat this route too often" in problem


def test_return_on_later_day_is_not_a_loop() -> None:
    points = {"first": point("line", to("second", 0.5), LEAVE)}
    points["second"] = point("line", to("first", after="1 day"))
    read(branch(points))


def test_after_accepts_duration_or_distribution() -> None:
    points = {"first": point("line", to("first", 0.1, after="36 h"), LEAVE)}
    points["first"]["next"].insert(0, to("first", 0.1, after={"by_need": {"other": {"constant": "1 day"}}}))
    first, second, last = read(branch(points)).touchpoints["first"].next
    assert isinstance(first.after, Distribution)
    assert first.after.mean_min("all", "any") == 1440
    assert (second.after, last.after) == (2160, None)


# Wrap-up, held servers and breakdowns


def test_wrap_up_and_held_time_count_as_work() -> None:
    points = {
        "desk": point("line", to("approval", 0.5, keep_server=True), LEAVE, minutes=2, failure_rate=0.2),
        "approval": point("back", minutes=5, lane="back"),
    }
    data = branch(points, {"line": {}, "back": {}}, per_hour=20)
    data["staff"] = {
        "tellers": {"count": 1, "serves": ["line"]},
        "supervisors": {"count": 1, "serves": ["back"]},
    }
    journey = read(data)
    work = compute_work_by_touchpoint(journey, compute_arrival_mix(journey))
    assert work == pytest.approx({"desk": 2 + 0.8 * 0.5 * 5, "approval": 0.4 * 5})
    assert warnings(data) == [overload_warning("desk", "1.33")]
    points["desk"]["wrap_up"] = {"constant": "1 min"}
    points["approval"]["wrap_up"] = {"constant": "1 min"}
    # The teller is not held during the supervisor's wrap-up.
    journey = read(data)
    assert compute_work_by_touchpoint(journey, compute_arrival_mix(journey)) == pytest.approx(
        {"desk": 5, "approval": 0.4 * 6}
    )


def test_machine_capacity_accounts_for_downtime() -> None:
    data = branch({"kiosk": point("line")}, per_hour=9)
    group = {"count": 2, "serves": ["line"], "kind": "machine"}
    data["staff"] = {"machines": group}
    assert warnings(data) == []
    group["breakdown"] = {"uptime": {"exponential": {"mean": "3 h"}}, "repair": {"constant": "2 h"}}
    assert warnings(data) == [overload_warning("kiosk", "1.25")]


DEADLOCK_WARNING = (
    "possible deadlock: staff are held here for customers whom only the same staff can serve, so service "
    "stops once all of them are held"
)


def make_held_server_map(staff: dict[str, list[str]]) -> Data:
    """Return a map in which desk holds its server for an approval, which holds its own server for head."""
    points = {
        "desk": point("line", to("approval", keep_server=True), minutes=0.01),
        "approval": point("back", to("head", keep_server=True), minutes=0.01),
        "head": point("far", minutes=0.01),
    }
    groups = {name: {"count": 1, "serves": serves} for name, serves in staff.items()}
    return branch(points, {"line": {}, "back": {}, "far": {}}, groups)


@pytest.mark.parametrize(
    ("staff", "rules", "names"),
    [
        ({"a": ["line"], "b": ["back"], "c": ["far"]}, [], ""),
        ({"a": ["line", "back"], "b": ["far"]}, ["desk"], "a"),
        ({"a": ["line", "back"], "b": ["far", "back"]}, ["desk", "approval"], "a, b"),
        ({"a": ["line", "back"], "b": ["back"], "c": ["far"]}, [], ""),
        ({"a": ["line", "far"], "b": ["back"]}, ["desk", "approval"], "a, b"),
        ({"a": ["line", "far"], "b": ["back"], "c": ["far"]}, [], ""),
        ({"a": ["line"], "b": ["back", "far"]}, ["desk", "approval"], "a, b"),
        ({"a": ["line", "back", "far"]}, ["desk", "approval"], "a"),
        ({"a": ["line", "back", "far"], "b": ["back"]}, ["desk", "approval"], "a, b"),
        ({"a": ["line", "back", "far"], "b": ["back", "far"]}, ["desk", "approval"], "a, b"),
        ({"a": ["line", "back", "far"], "b": ["far"]}, ["desk"], "a"),
    ],
)
def test_possible_deadlock_of_held_servers_warns(
    staff: dict[str, list[str]], rules: list[str], names: str
) -> None:
    expected = [f"touchpoints.{name}.next[1].keep_server: {DEADLOCK_WARNING}, {names}" for name in rules]
    assert warnings(make_held_server_map(staff)) == expected


def test_holding_server_for_unqueued_step_cannot_deadlock() -> None:
    points = {"desk": point("line", to("form", keep_server=True), minutes=1), "form": point(None, minutes=1)}
    assert warnings(branch(points)) == []


# Line groups


def grouped(per_hour: float, **second: Any) -> Data:
    """Return a map with a line group of two queues, each with one server."""
    queues = {"till_1": {"line_group": "tills"}, "till_2": {"line_group": "tills", **second}}
    staff = {f"teller_{i}": {"count": 1, "serves": [f"till_{i}"]} for i in (1, 2)}
    return branch(
        {"till": point("tills", if_rejected="till_b"), "till_b": point(None)}, queues, staff, per_hour
    )


def test_touchpoint_can_use_line_group() -> None:
    journey = read(grouped(9))
    assert journey.line_groups() == {"tills": ("till_1", "till_2")}
    assert journey.lines_of(journey.touchpoints["till"]) == ("till_1", "till_2")
    assert journey.lines_of(journey.touchpoints["till_b"]) == ()
    only = read(grouped(9) | {"touchpoints": {"till": point("till_2")}})
    assert only.lines_of(only.touchpoints["till"]) == ("till_2",)
    assert [warning.path for warning in only.warnings] == ["queues.till_1", "touchpoints.till"]


def test_grouped_queues_can_differ_in_capacity_and_discipline() -> None:
    read(grouped(9, capacity=3, discipline="priority", conditions=["seated"]))
    data = grouped(9, balk={"at_length": 2, "probability": 0.5})
    data["queues"]["till_1"]["balk"] = {"at_length": 9, "probability": 0.5}
    read(data)


def test_capacity_on_one_grouped_queue_makes_rejection_possible() -> None:
    assert warnings(grouped(9)) == [
        "touchpoints.till_b: no customers reach this touchpoint, because its probability is 0, "
    ]
    assert warnings(grouped(9, capacity=3)) == []


def test_grouped_queues_share_workload() -> None:
    data = grouped(15, capacity=3)
    assert warnings(data) == [overload_warning("till", "1.25")]
    data["touchpoints"]["till_b"] = point("till_1")
    data["needs"] = {"any": {"share": 0.5, "start": "till"}, "more": {"share": 0.5, "start": "till_b"}}
    # One queue has 75 min of its own work in 60 min. Together they have 150 in 120, the same load.
    assert warnings(data) == [overload_warning("till, till_b", "1.25"), overload_warning("till_b", "1.25")]


# Customers waiting at opening


def test_start_with_accepts_touchpoint_of_line_group() -> None:
    data = grouped(1, capacity=3, start_with={"touchpoint": "till", "count": 2})
    start = read(data).queues["till_2"].start_with
    assert start is not None
    assert (start.touchpoint, start.count) == ("till", 2)


def test_touchpoint_is_reachable_through_start_with() -> None:
    points = {
        "first": point(None) | {"blame": "product"},
        "till": point("line", to("later", after="2 days", probability=0.5), LEAVE),
    }
    points["later"] = point(None)
    unreached = problems(branch(points))
    assert unreached == [
        f"touchpoints.{name}: no route leads to this touchpoint, " for name in ("till", "later")
    ]
    data = branch(points, {"line": {"start_with": {"touchpoint": "till", "count": 3}}})
    assert warnings(data) == []
    # The till has no other arrivals, so 3 customers at 20 min each exactly fill the hour.
    points["till"]["service_time"] = {"constant": "21 min"}
    assert warnings(data) == [overload_warning("till", "1.05")]
