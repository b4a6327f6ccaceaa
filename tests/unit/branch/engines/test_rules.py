"""Rules of the branch day on days small enough to work out by hand, for each engine."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from typing import Any

import numpy as np
import pytest
from tests.support.branch.days import batch_of, changed, journey_of, with_log
from tests.support.branch.worked_days import OPENS, Row, broken, by_segment, counter, rows, times, with_desk

from journeysim.branch import LEAVE, NONE, StepOutcome, compile_map
from journeysim.errors import RouteError
from journeysim.units import TICKS_PER_MINUTE


class TestOrderOfEvents:
    """Rule 11."""

    def test_a_tie_of_service_and_patience_is_a_service(self, engine: str) -> None:
        data = counter(segments__a__patience={"constant": "5 min"})
        assert times(rows(engine, data, 0, 0)) == [(0, 0, 5, "served"), (1, 5, 10, "served")]

    def test_patience_that_ends_a_moment_before_service_is_a_reneging(self, engine: str) -> None:
        data = counter(segments__a__patience={"constant": "4.99 min"})
        steps = rows(engine, data, 0, 0)
        assert steps[1].outcome == "reneged"
        assert steps[1].started is None
        assert steps[1].ended == pytest.approx(4.99, abs=1e-6)

    def test_a_roster_that_rises_as_patience_ends_serves(self, engine: str) -> None:
        data = counter(
            segments__a__patience={"constant": "3 min"}, staff__tellers__count={"09:00": 0, "09:03": 1}
        )
        assert times(rows(engine, data, 0)) == [(0, 3, 8, "served")]

    def test_closing_goes_before_the_end_of_service(self, engine: str) -> None:
        data = counter(hours__at_close="leave")
        assert times(rows(engine, data, 55, 56)) == [(0, 55, 60, "served"), (1, None, 60, "closed")]

    def test_a_roster_that_falls_goes_before_the_end_of_service(self, engine: str) -> None:
        data = counter(
            staff__tellers__count={"09:00": 2, "09:05": 1},
            touchpoints__counter__service=by_segment(a=5, b=6, c=1),
        )
        steps = rows(engine, data, (0, "a"), (0, "b"), (0, "c"))
        assert times(steps) == [(0, 0, 5, "served"), (1, 0, 6, "served"), (2, 6, 7, "served")]

    def test_groups_that_grow_together_take_work_in_map_order(self, engine: str) -> None:
        data = counter(
            staff={
                "late": {"count": {"09:00": 0, "09:05": 1}, "serves": ["line"]},
                "early": {"count": {"09:00": 1, "09:05": 2}, "serves": ["line"]},
            }
        )
        steps = rows(engine, data, 0, 1, 2)
        assert [(r.visit, r.started, r.group) for r in steps] == [
            (0, 0, "early"),
            (1, 5, "late"),
            (2, 5, "early"),
        ]

    def test_a_server_that_falls_free_serves_who_arrives_at_that_moment(self, engine: str) -> None:
        data = counter(queues__line__capacity=0)
        assert times(rows(engine, data, 0, 5)) == [(0, 0, 5, "served"), (1, 5, 10, "served")]

    def test_who_gives_up_leaves_room_for_who_arrives_at_that_moment(self, engine: str) -> None:
        data = counter(queues__line={"capacity": 1, "patience": {"constant": "3 min"}})
        steps = rows(engine, data, 0, 1, 4)
        assert times(steps) == [(0, 0, 5, "served"), (1, None, 4, "reneged"), (2, 5, 10, "served")]

    def test_ends_of_service_at_one_moment_go_by_address(self, engine: str) -> None:
        data = with_desk(
            counter(touchpoints__counter__service=by_segment(a=4, b=5, c=0)), staff__tellers__count=2
        )
        # The later arrival has the lower address, and the same end.
        steps = rows(engine, data, (1, "a"), (0, "b"))
        assert times(steps, "desk") == [(0, 5, 8, "served"), (1, 8, 11, "served")]

    def test_ends_of_patience_at_one_moment_go_by_address(self, engine: str) -> None:
        data = with_desk(
            counter(
                touchpoints__counter__service={"constant": "30 min"},
                touchpoints__counter__if_reneged="desk",
                segments__a__patience={"constant": "4 min"},
                segments__b__patience={"constant": "5 min"},
            )
        )
        steps = rows(engine, data, (1, "a"), (0, "b"), (0, "c"))
        # Visit 1 came first and is served; the order of arrival at a moment is that of addresses, too.
        assert times(steps, "counter")[1] == (1, 0, 30, "served")
        steps = rows(engine, data, (2, "a"), (1, "b"), (0, "c"))
        assert times(steps, "desk")[:2] == [(0, 6, 9, "served"), (1, 9, 12, "served")]

    def test_arrivals_at_one_moment_go_by_address(self, engine: str) -> None:
        assert times(rows(engine, counter(), 3, 3, 3)) == [
            (0, 3, 8, "served"),
            (1, 8, 13, "served"),
            (2, 13, 18, "served"),
        ]

    def test_a_server_takes_the_next_customer_before_the_served_one_moves_on(self, engine: str) -> None:
        data = counter(
            touchpoints__counter__next=[{"to": "again"}],
            touchpoints__again={"stage": "T", "queue": "line", "service": {"constant": "1 min"}},
        )
        steps = rows(engine, data, 0, 1)
        # Both come back to the line: the first finds it taken, although their own end freed the teller.
        assert times(steps, "counter") == [(0, 0, 5, "served"), (1, 5, 10, "served")]
        assert times(steps, "again") == [(0, 10, 11, "served"), (1, 11, 12, "served")]

    def test_a_service_without_length_ends_at_its_moment(self, engine: str) -> None:
        data = with_desk(counter(touchpoints__counter__service={"constant": "0 min"}))
        steps = rows(engine, data, 2, 2)
        assert times(steps) == [(0, 2, 2, "served"), (1, 2, 2, "served")]
        assert times(steps, "desk") == [(0, 2, 5, "served"), (1, 5, 8, "served")]

    def test_no_patience_at_all_is_a_reneging_unless_served_at_once(self, engine: str) -> None:
        data = counter(segments__a__patience={"constant": "0 min"})
        assert times(rows(engine, data, 0, 1)) == [(0, 0, 5, "served"), (1, None, 1, "reneged")]


class TestDispatch:
    """Rule 3."""

    def test_a_free_server_takes_from_its_first_queue_that_has_anyone(self, engine: str) -> None:
        data = with_desk(
            counter(staff__tellers__serves=["desk_line", "line"]),
            staff__clerks={"count": {"09:59": 1}, "serves": ["desk_line"]},
            needs__cash__start="lobby",
            touchpoints__lobby={
                "stage": "T",
                "service": {"constant": "0 min"},
                "next": [{"to": "desk", "when": {"segment": "b"}}, {"to": "counter"}],
            },
            touchpoints__counter__next=[{"to": "leave"}],
        )
        steps = rows(engine, data, (0, "a"), (1, "a"), (2, "b"))
        assert times(steps, "desk") == [(2, 5, 8, "served")]
        assert times(steps, "counter") == [(0, 0, 5, "served"), (1, 8, 13, "served")]

    @pytest.mark.parametrize(
        ("staff", "expected"),
        [
            ({"x": ["second", "line"], "y": ["line"]}, "y"),
            ({"x": ["line"], "y": ["line", "second"]}, "x"),
            ({"x": ["line", "second"], "y": ["line"]}, "x"),
        ],
    )
    def test_the_group_that_prefers_the_queue_serves(
        self, engine: str, staff: dict[str, list[str]], expected: str
    ) -> None:
        groups = {name: {"count": 1, "serves": serves} for name, serves in staff.items()}
        data = counter(
            staff=groups,
            queues={"line": {}, "second": {}},
        )
        (row,) = rows(engine, data, 0)
        assert row.group == expected

    def test_a_window_opens_at_a_length_until_nobody_waits(self, engine: str) -> None:
        helper = {"count": 1, "serves": [{"line": {"from_length": 2}}]}
        steps = rows(engine, counter(staff__helper=helper), 0, 1, 2, 6, 20, 21)
        # Visit 3 comes while the helper is still there, visit 5 after that.
        assert [(row.started, row.group) for row in steps] == [
            (0, "tellers"),
            (2, "helper"),
            (5, "tellers"),
            (7, "helper"),
            (20, "tellers"),
            (25, "tellers"),
        ]

    def test_a_window_that_is_not_open_shortens_no_expected_wait(self, engine: str) -> None:
        data = counter(
            segments__a__acceptable_wait={"constant": "4 min"},
            queues__line__balk={"expected_wait": True},
            staff__helper={"count": 9, "serves": [{"line": {"from_length": 2}}]},
        )
        assert [row.outcome for row in rows(engine, data, 0, 1)] == ["served", "balked"]

    def test_nobody_joins_where_only_windows_for_a_long_line_are_left(self, engine: str) -> None:
        data = counter(
            staff__tellers__count={"09:00": 1, "09:06": 0},
            staff__helper={"count": 1, "serves": [{"line": {"from_length": 2}}]},
        )
        steps = rows(engine, data, 4, 5, 7)
        assert times(steps) == [(0, 4, 9, "served"), (1, 9, 14, "served"), (2, None, 7, "rejected")]

    def test_who_helps_where_a_line_is_long_stands_in_for_those_who_are_away_all_day(
        self, engine: str
    ) -> None:
        helper = {"count": 1, "serves": [{"line": {"from_length": 3}}]}
        data = counter(staff__tellers__count=0, staff__helper=helper)
        steps = rows(engine, data, 0, 1, 20)
        assert times(steps) == [(0, 0, 5, "served"), (1, 5, 10, "served"), (2, 20, 25, "served")]
        assert {row.group for row in steps} == {"helper"}

    def test_priority_goes_before_joining_and_joining_decides_within(self, engine: str) -> None:
        data = counter(queues__line__discipline="priority", segments__a__priority=2, segments__b__priority=1)
        data = changed(data, {"segments.c.priority": 2})
        steps = rows(engine, data, (0, "a"), (1, "c"), (2, "a"), (3, "b"))
        assert times(steps) == [
            (0, 0, 5, "served"),
            (1, 10, 15, "served"),
            (2, 15, 20, "served"),
            (3, 5, 10, "served"),
        ]

    def test_the_priority_of_a_need_holds_whatever_the_segment(self, engine: str) -> None:
        data = counter(queues__line__discipline="priority", segments__b__priority=0, needs__cash__priority=2)
        steps = rows(engine, data, (0, "a"), (1, "a"), (2, "b"))
        assert [r.started for r in steps] == [0, 5, 10]

    def test_priority_says_nothing_in_a_fifo_queue(self, engine: str) -> None:
        data = counter(segments__a__priority=2, segments__b__priority=1)
        steps = rows(engine, data, (0, "a"), (1, "a"), (2, "b"))
        assert [r.started for r in steps] == [0, 5, 10]

    def test_the_shortest_service_goes_first(self, engine: str) -> None:
        data = counter(
            queues__line__discipline="shortest_service",
            touchpoints__counter__service=by_segment(a=5, b=4, c=1),
        )
        steps = rows(engine, data, (0, "a"), (1, "a"), (2, "b"), (3, "c"), (4, "b"))
        assert [row.started for row in steps] == [0, 14, 6, 5, 10]


class TestRosters:
    """Rule 4."""

    def test_nobody_serves_before_the_first_time(self, engine: str) -> None:
        data = counter(staff__tellers__count={"09:10": 1})
        assert times(rows(engine, data, 0)) == [(0, 10, 15, "served")]

    def test_service_is_never_interrupted(self, engine: str) -> None:
        data = counter(staff__tellers__count={"09:00": 1, "09:02": 0, "09:20": 1})
        assert times(rows(engine, data, 0, 1)) == [(0, 0, 5, "served"), (1, 20, 25, "served")]

    def test_idle_servers_go_first(self, engine: str) -> None:
        data = counter(staff__tellers__count={"09:00": 2, "09:02": 1})
        assert times(rows(engine, data, 0, 3)) == [(0, 0, 5, "served"), (1, 5, 10, "served")]

    def test_who_finishes_next_goes_while_too_many_are_busy(self, engine: str) -> None:
        data = counter(
            staff__tellers__count={"09:00": 3, "09:01": 1},
            touchpoints__counter__service=by_segment(a=4, b=6, c=8),
        )
        steps = rows(engine, data, (0, "a"), (0, "b"), (0, "c"), (2, "a"))
        assert [r.started for r in steps] == [0, 0, 0, 8]

    def test_a_later_rise_cancels_pending_departures(self, engine: str) -> None:
        data = counter(
            staff__tellers__count={"09:00": 2, "09:01": 1, "09:03": 2},
            touchpoints__counter__service=by_segment(a=4, b=6, c=1),
        )
        steps = rows(engine, data, (0, "a"), (0, "b"), (2, "c"))
        assert [r.started for r in steps] == [0, 0, 4]

    def test_groups_take_work_in_map_order(self, engine: str) -> None:
        data = counter(
            staff={
                "x": {"count": {"09:05": 1}, "serves": ["line"]},
                "y": {"count": {"09:05": 1}, "serves": ["line"]},
            }
        )
        steps = rows(engine, data, 0, 0)
        assert [(r.started, r.group) for r in steps] == [(5, "x"), (5, "y")]

    def test_the_last_to_go_serves_who_waits_and_nobody_joins_after(self, engine: str) -> None:
        data = with_desk(
            counter(staff__tellers__count={"09:00": 2, "09:04": 0}, touchpoints__counter__if_rejected="desk"),
            touchpoints__counter__next=[{"to": "leave"}],
        )
        steps = rows(engine, data, 0, 1, 2, 3, 4)
        # One goes at 5, the other at 6, and takes 2 and 3 before going home.
        assert [(row.started, row.outcome) for row in steps if row.touchpoint == "counter"] == [
            (0, "served"), (1, "served"), (6, "served"), (11, "served"), (None, "rejected"),
        ]  # fmt: skip
        assert times(steps, "desk") == [(4, 4, 7, "served")]

    def test_the_last_to_go_leaves_the_rest_to_colleagues(self, engine: str) -> None:
        data = with_desk(
            counter(), staff__clerks={"count": {"09:00": 1, "09:04": 0}, "serves": ["desk_line", "line"]}
        )
        steps = rows(engine, data, 0, 0, 1, 2)
        # The clerk serves 1 at the counter until 5, when nobody is at the desk: 2 and 3 wait for the teller.
        assert [(row.started, row.group) for row in steps if row.touchpoint == "counter"] == [
            (0, "tellers"), (0, "clerks"), (5, "tellers"), (10, "tellers"),
        ]  # fmt: skip
        assert {row.outcome for row in steps if row.touchpoint == "desk"} == {"rejected"}

    def test_the_last_count_stays_until_nobody_is_inside(self, engine: str) -> None:
        assert times(rows(engine, counter(), 57, 58, 59)) == [
            (0, 57, 62, "served"),
            (1, 62, 67, "served"),
            (2, 67, 72, "served"),
        ]


class TestJoining:
    """Rule 5."""

    def test_capacity_counts_who_waits(self, engine: str) -> None:
        data = counter(queues__line__capacity=2)
        steps = rows(engine, data, 0, 1, 2, 3)
        assert [r.outcome for r in steps] == ["served", "served", "served", "rejected"]
        assert steps[3][2:5] == (3, None, 3)

    def test_nothing_is_checked_where_a_server_is_free(self, engine: str) -> None:
        data = counter(queues__line={"capacity": 0, "balk": {"at_length": 0}})
        assert times(rows(engine, data, 0, 1)) == [(0, 0, 5, "served"), (1, None, 1, "rejected")]

    def test_a_line_of_the_balking_length_turns_away(self, engine: str) -> None:
        data = counter(queues__line__balk={"at_length": 1})
        assert [r.outcome for r in rows(engine, data, 0, 1, 2)] == ["served", "served", "balked"]

    def test_no_room_comes_before_balking(self, engine: str) -> None:
        data = counter(queues__line={"capacity": 1, "balk": {"at_length": 1}})
        assert rows(engine, data, 0, 1, 2)[2].outcome == "rejected"

    def test_an_expected_wait_above_the_acceptable_turns_away(self, engine: str) -> None:
        data = counter(
            segments__a__acceptable_wait={"constant": "10 min"},
            queues__line__balk={"expected_wait": True},
        )
        # One teller, five minutes each: 5, then 10 (not above), then 15.
        steps = rows(engine, data, 0, 0, 0, 0)
        assert [r.outcome for r in steps] == ["served", "served", "served", "balked"]

    def test_the_expected_wait_is_shared_by_all_on_duty(self, engine: str) -> None:
        data = counter(
            segments__a__acceptable_wait={"constant": "4.9 min"},
            queues__line__balk={"expected_wait": True},
            staff={
                "x": {"count": 1, "serves": ["line"]},
                "y": {"count": 2, "serves": ["line"]},
            },
        )
        # 5/3, 10/3 and 15/3 minutes.
        steps = rows(engine, data, 0, 0, 0, 0, 0, 0)
        assert [r.outcome for r in steps] == ["served"] * 5 + ["balked"]

    def test_the_expected_wait_counts_equal_and_better_priority(self, engine: str) -> None:
        data = counter(
            queues__line={"discipline": "priority", "balk": {"expected_wait": True}},
            segments__a={"share": 0.5, "priority": 2, "acceptable_wait": {"constant": "9 min"}},
            segments__b={"share": 0.25, "priority": 1, "acceptable_wait": {"constant": "9 min"}},
        )
        steps = rows(engine, data, (0, "a"), (0, "a"), (1, "a"), (2, "b"), (3, "b"))
        assert [r.outcome for r in steps] == ["served", "served", "balked", "served", "balked"]

    @pytest.mark.parametrize("service", ["5 min", "0 min"])
    def test_nobody_expects_to_be_served_where_nobody_is_on_duty(self, engine: str, service: str) -> None:
        data = counter(
            touchpoints__counter__service={"constant": service},
            staff__tellers__count={"09:10": 1},
            segments__a__acceptable_wait={"constant": "100 min"},
            queues__line__balk={"expected_wait": True},
        )
        steps = rows(engine, data, (0, "a"), (0, "b"), (10, "a"))
        # Who has not said what they accept (b) waits.
        assert [r.outcome for r in steps] == ["balked", "served", "served"]

    def test_ways_on_from_balking_rejection_and_reneging(self, engine: str) -> None:
        for limit, outcome in (
            ({"balk": {"at_length": 0}}, "balked"),
            ({"capacity": 0}, "rejected"),
            ({"patience": {"constant": "0 min"}}, "reneged"),
        ):
            data = with_desk(counter(queues__line=limit), touchpoints__counter__next=[{"to": "leave"}])
            data = changed(data, {f"touchpoints.counter.if_{outcome}": "desk"})
            steps = rows(engine, data, 0, 1)
            assert [(r.visit, r.touchpoint, r.ended, r.outcome) for r in steps] == [
                (0, "counter", 5, "served"),
                (1, "counter", 1, outcome),
                (1, "desk", 4, "served"),
            ]

    def test_a_queues_own_patience_goes_before_the_segments(self, engine: str) -> None:
        data = counter(
            segments__a__patience={"constant": "1 min"}, queues__line__patience={"constant": "2 min"}
        )
        assert rows(engine, data, 0, 0)[1].ended == 2
        data = counter(segments__a__patience={"constant": "1 min"}, queues__line__patience="none")
        assert rows(engine, data, 0, 0)[1].outcome == "served"

    def test_patience_begins_anew_at_every_queue(self, engine: str) -> None:
        data = with_desk(
            counter(segments__a__patience={"constant": "6 min"}),
            touchpoints__desk__service={"constant": "10 min"},
        )
        # Visit 1 waits 5 at the counter and 5 at the desk: never 6 in one place.
        assert [r.outcome for r in rows(engine, data, 0, 0)] == ["served"] * 4

    def test_who_never_gives_up_at_a_broken_machine_stays_until_closing(self, engine: str) -> None:
        """Also one whose earlier deadline lay behind that of another, and so had no event of its own."""
        data = with_desk(
            counter(queues__line__patience={"constant": "20 min"}),
            queues__desk_line__patience="none",
            staff__clerks=broken("desk_line"),
        )
        steps = times(rows(engine, data, 0, 1, 2), "desk")
        assert steps == [(0, None, 60, "closed"), (1, None, 60, "closed"), (2, None, 60, "closed")]

    def test_an_old_deadline_does_not_end_a_later_wait_without_patience(self, engine: str) -> None:
        data = with_desk(
            counter(queues__line__patience={"constant": "20 min"}),
            queues__desk_line__patience="none",
            touchpoints__desk__service={"constant": "30 min"},
        )
        # Visit 1 would have waited at the counter until 20, and at that moment waits at the desk.
        assert times(rows(engine, data, 0, 0), "desk") == [(0, 5, 35, "served"), (1, 35, 65, "served")]


class TestFailureAndRoutes:
    """Rules 2 and 7."""

    def test_a_failed_service_leads_elsewhere_and_is_remembered(self, engine: str) -> None:
        data = with_desk(
            counter(touchpoints__counter__fails=1, touchpoints__counter__if_failed="desk"),
            touchpoints__desk__next=[{"to": "form", "when": {"failed_before": True}}, {"to": "leave"}],
            touchpoints__form={"stage": "T", "service": {"constant": "1 min"}},
            touchpoints__counter__next=[{"to": "leave"}],
        )
        steps = rows(engine, data, 0)
        assert [(r.touchpoint, r.started, r.ended, r.outcome) for r in steps] == [
            ("counter", 0, 5, "failed"),
            ("desk", 5, 8, "served"),
            ("form", 8, 9, "served"),
        ]

    def test_waited_over_is_over_all_queues_and_strict(self, engine: str) -> None:
        def places(limit: str) -> list[str]:
            data = with_desk(
                counter(),
                touchpoints__desk__service={"constant": "7 min"},
                touchpoints__desk__next=[{"to": "form", "when": {"waited_over": limit}}, {"to": "leave"}],
                touchpoints__form={"stage": "T", "service": {"constant": "1 min"}},
            )
            # The second waits 5 at the counter, then 2 at the desk.
            return [r.touchpoint for r in rows(engine, data, 0, 0) if r.visit == 1]

        assert places("6.9 min") == ["counter", "desk", "form"]
        assert places("7 min") == ["counter", "desk"]

    def test_some_of_those_who_give_up_come_again(self, engine: str) -> None:
        data = counter(
            staff={"broken": broken("line")},
            queues__line__patience={"constant": "2 min"},
            touchpoints__counter__if_reneged={"counter": 0.25, "leave": 0.75},
        )
        steps = rows(engine, data, *[0] * 500)
        assert {row.outcome for row in steps} == {"reneged"}
        tries = Counter(row.visit for row in steps)
        # On average 4/3, with a standard deviation of 2/3.
        assert sum(tries.values()) / len(tries) == pytest.approx(4 / 3, abs=3 * 2 / 3 / len(tries) ** 0.5)

    def test_a_wait_that_was_given_up_counts_as_waited(self, engine: str) -> None:
        data = with_desk(
            counter(
                touchpoints__counter__if_reneged="desk",
                queues__line__patience={"constant": "2 min"},
            ),
            touchpoints__counter__next=[{"to": "leave"}],
            touchpoints__desk__next=[{"to": "form", "when": {"waited_over": "1 min"}}, {"to": "leave"}],
            touchpoints__form={"stage": "T", "service": {"constant": "1 min"}},
        )
        assert [r.touchpoint for r in rows(engine, data, 0, 0) if r.visit == 1] == ["counter", "desk", "form"]

    def test_a_touchpoint_without_a_queue_starts_at_once(self, engine: str) -> None:
        data = counter(touchpoints__counter={"stage": "T", "service": {"constant": "5 min"}})
        steps = rows(engine, data, 0, 0, 1)
        assert [(r.started, r.ended, r.group) for r in steps] == [(0, 5, None), (0, 5, None), (1, 6, None)]

    # That the reference engine refuses circles is seen in test_own_rules.py.
    @pytest.mark.parametrize(("engine", "steps"), [("compiled", 1000), ("compiled", 1001), ("simpy", 1000)])
    def test_a_visit_of_more_than_a_thousand_steps_is_an_error_that_names_the_route(
        self, engine: str, steps: int
    ) -> None:
        data = counter(touchpoints__counter={"stage": "T", "service": {"constant": "1 s"}})
        journey = with_log(journey_of(data), [(OPENS, "a", "cash")])
        plan = compile_map(journey)
        # More touchpoints in a row than a map may have.
        (point,) = plan.touchpoint_plans
        names = tuple(f"place {number}" for number in range(1, steps + 1))
        ways = [np.full_like(point.route.targets, to) for to in (*range(1, steps), LEAVE)]
        points = tuple(replace(point, route=replace(point.route, targets=way)) for way in ways)
        plan = replace(plan, touchpoints=names, touchpoint_plans=points)
        if steps == 1000:
            assert batch_of(journey, engine=engine, of_map=plan).steps.visit.size == 1000
        else:
            with pytest.raises(RouteError, match="more than 1000 steps") as caught:
                batch_of(journey, engine=engine, of_map=plan)
            assert "place 999 -> place 1000" in str(caught.value)


def with_greeting(data: dict[str, Any], **changes: Any) -> dict[str, Any]:
    """The same with a greeter at the door, two minutes, who leads on to the counter."""
    more = {
        "staff.greeters": {"count": 1, "serves": ["door"]},
        "queues.door": {},
        "touchpoints.hello": {
            "stage": "T",
            "queue": "door",
            "service": {"constant": "2 min"},
            "kano": "attractive",
            "next": [{"to": "counter"}],
        },
        "needs.cash.start": "hello",
    }
    return changed(data, more | {path.replace("__", "."): value for path, value in changes.items()})


class TestCourtesies:
    """Where nobody serves a greeting, customers go on; no step, no wait."""

    def test_a_greeting_is_passed_by_where_nobody_greets(self, engine: str) -> None:
        steps = rows(engine, with_greeting(counter(), staff__greeters__count=0), 0, 1)
        assert {step.touchpoint for step in steps} == {"counter"}
        assert times(steps) == [(0, 0, 5, "served"), (1, 5, 10, "served")]

    def test_who_waits_when_the_greeter_leaves_goes_on(self, engine: str) -> None:
        data = with_greeting(counter(), staff__greeters__count={"09:00": 1, "09:01": 0})
        steps = rows(engine, data, 0, 0.5, 3)
        assert times(steps, "hello") == [(0, 0, 2, "served")]
        assert times(steps) == [(0, 6, 11, "served"), (1, 1, 6, "served"), (2, 11, 16, "served")]

    def test_a_line_goes_on_though_another_greeter_comes_later(self, engine: str) -> None:
        data = with_greeting(
            counter(),
            staff__greeters__count={"09:00": 1, "09:01": 0},
            staff__others={"count": {"09:00": 0, "09:30": 1}, "serves": ["door"]},
        )
        steps = rows(engine, data, 0, 0.5, 40)
        assert times(steps, "hello") == [(0, 0, 2, "served"), (2, 40, 42, "served")]
        assert times(steps)[:2] == [(0, 6, 11, "served"), (1, 1, 6, "served")]

    def test_what_is_missed_is_not_passed_by(self, engine: str) -> None:
        data = with_greeting(counter(), staff__greeters__count=0, touchpoints__hello__kano="linear")
        assert [step.outcome for step in rows(engine, data, 0)] == ["rejected"]

    def test_what_somebody_came_for_is_not_passed_by(self, engine: str) -> None:
        data = with_greeting(counter(), staff__greeters__count=0)
        data["touchpoints"]["hello"]["next"] = [{"to": "counter", "probability": 0.5}, {"to": "leave"}]
        assert [step.outcome for step in rows(engine, data, 0)] == ["rejected"]

    def test_check_does_not_miss_a_greeter(self) -> None:
        for kano, doubts in (("attractive", 0), ("linear", 1)):
            data = with_greeting(counter(), staff__greeters__count=0, touchpoints__hello__kano=kano)
            assert sum("queues.door" in doubt.path for doubt in journey_of(data).warnings) == doubts

    def test_courtesies_that_lead_to_each_other_hold_nobody_for_ever(self, engine: str) -> None:
        data = with_greeting(counter(), staff__greeters__count=0)
        data["touchpoints"]["hello"]["next"] = [{"to": "hello", "probability": 0.9}, {"to": "counter"}]
        assert [step.outcome for step in rows(engine, data, 0)] == ["rejected"]


class TestClosing:
    """Rule 8."""

    def test_an_arrival_exactly_at_closing_does_not_enter(self, engine: str) -> None:
        moment = 1 / TICKS_PER_MINUTE
        steps = rows(engine, counter(), 0, 60 - moment, 60, 61)
        assert [r.visit for r in steps] == [0, 1]
        assert steps[1].started == 60 - moment

    def test_an_arrival_before_opening_does_not_enter(self, engine: str) -> None:
        assert [r.visit for r in rows(engine, counter(), -1, 0)] == [1]

    def test_all_inside_are_served(self, engine: str) -> None:
        data = with_desk(counter())
        steps = rows(engine, data, 58, 59)
        assert times(steps, "counter") == [(0, 58, 63, "served"), (1, 63, 68, "served")]
        assert times(steps, "desk") == [(0, 63, 66, "served"), (1, 68, 71, "served")]

    def test_who_waits_is_sent_home_and_services_in_hand_finish(self, engine: str) -> None:
        data = counter(hours__at_close="leave", touchpoints__counter__if_reneged="counter")
        steps = rows(engine, data, 56, 57, 58)
        assert times(steps) == [(0, 56, 61, "served"), (1, None, 60, "closed"), (2, None, 60, "closed")]

    def test_a_further_touchpoint_with_a_queue_is_closed_even_if_idle(self, engine: str) -> None:
        data = with_desk(counter(hours__at_close="leave"))
        steps = rows(engine, data, 57)
        assert steps[1] == Row(0, "desk", 62, None, 62, None, "closed", "desk_line")

    def test_a_further_touchpoint_without_a_queue_goes_on(self, engine: str) -> None:
        data = counter(
            hours__at_close="leave",
            touchpoints__counter__next=[{"to": "form"}],
            touchpoints__form={"stage": "T", "service": {"constant": "1 min"}},
        )
        assert times(rows(engine, data, 57), "form") == [(0, 62, 63, "served")]

    def test_a_closed_step_saw_no_queue(self, engine: str) -> None:
        data = with_desk(counter(hours__at_close="leave"))
        journey = with_log(journey_of(data), [(OPENS + 57, "a", "cash"), (OPENS + 58, "a", "cash")])
        steps = batch_of(journey, engine=engine).steps
        assert steps.outcome.tolist() == [StepOutcome.SERVED, StepOutcome.CLOSED, StepOutcome.CLOSED]
        assert steps.queue_length_seen.tolist() == [0, NONE, 0]

    def test_who_still_waits_when_nothing_can_happen_leaves_as_closed(self, engine: str) -> None:
        data = counter(staff__tellers=broken("line"))
        assert times(rows(engine, data, 1, 2)) == [(0, None, 60, "closed"), (1, None, 60, "closed")]

    def test_they_wait_until_the_last_other_has_gone(self, engine: str) -> None:
        data = with_desk(
            counter(
                needs__cash__start="lobby",
                touchpoints__lobby={
                    "stage": "T",
                    "service": {"constant": "0 min"},
                    "next": [{"to": "counter", "when": {"segment": "a"}}, {"to": "desk"}],
                },
                staff__tellers=broken("line"),
            ),
            touchpoints__desk__service={"constant": "20 min"},
        )
        steps = rows(engine, data, (1, "a"), (50, "b"))
        assert times(steps, "desk") == [(1, 50, 70, "served")]
        assert times(steps, "counter") == [(0, None, 70, "closed")]
