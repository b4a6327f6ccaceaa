"""Which line is joined and who is next in it: line groups, head starts, people at opening; by hand."""

from __future__ import annotations

from typing import Any

import numpy as np
import pytest
from tests.support.branch.days import MONDAY, batch_of, changed, compile_plan, journey_of, with_log
from tests.support.branch.worked_days import Row, by_segment, counter, rows, times

from journeysim.branch import Rank, list_open_days, simulate_replication


def tills(**changes: Any) -> dict[str, Any]:
    """Three tills, each with a line and a cashier of its own; a stands for five minutes, b for twenty."""
    data = counter(
        queues={name: {"line_group": "tills"} for name in ("first", "second", "third")},
        staff={f"at {name}": {"count": 1, "serves": [name]} for name in ("first", "second", "third")},
        touchpoints__counter__queue="tills",
        touchpoints__counter__service=by_segment(a=5, b=20, c=1),
    )
    return changed(data, {path.replace("__", "."): value for path, value in changes.items()})


def places(steps: list[Row]) -> list[tuple[str | None, float | None]]:
    """Line and start of each step."""
    return [(row.queue, row.started) for row in steps]


class TestLineGroups:
    """Rule 6: the shortest line that is served is joined, people in service counted; the first of equals."""

    def test_ties_go_to_the_first_named(self, engine: str) -> None:
        steps = rows(engine, tills(), *[(0, "b")] * 7)
        lines = ["first", "second", "third"]
        assert [row.queue for row in steps] == [*lines, *lines, "first"]
        assert [row.group for row in steps] == [f"at {row.queue}" for row in steps]
        assert [row.started for row in steps] == [0, 0, 0, 20, 20, 20, 40]

    def test_the_order_is_that_of_the_queues_in_the_map(self, engine: str) -> None:
        data = tills()
        data["queues"] = dict(reversed(data["queues"].items()))
        assert [row.queue for row in rows(engine, data, 0, 0, 0)] == ["third", "second", "first"]

    def test_people_in_service_count(self, engine: str) -> None:
        # At 6 the first till is empty again, the others still serve.
        steps = rows(engine, tills(), (0, "a"), (0, "b"), (0, "b"), (6, "b"), (7, "a"))
        assert places(steps)[3:] == [("first", 6), ("second", 20)]
        # A line of two, one of them served, is longer than a line of one.
        steps = rows(engine, tills(), (0, "a"), (0, "b"), (0, "b"), (1, "a"), (2, "a"))
        assert places(steps)[3:] == [("first", 5), ("first", 10)]
        steps = rows(engine, tills(), (0, "a"), (0, "b"), (0, "b"), (1, "a"), (2, "a"), (3, "a"), (4, "a"))
        # They join the first, second, third and again the first line; that till then calls visit 4 over.
        assert places(steps)[3:] == [("first", 5), ("first", 15), ("second", 20), ("first", 10)]

    def test_who_falls_free_takes_from_the_longest_other_line(self, engine: str) -> None:
        # Visits 3 and 6 stand in the first line, 4 in the second, 5 in the third; that till is free at 5.
        service = by_segment(a=5, b=20, c=1)
        data = tills(touchpoints__counter__service=service, segments__c__patience={"constant": "6 min"})
        came = [(0, "b"), (0, "b"), (0, "a"), (1, "c"), (2, "c"), (3, "a"), (4, "c")]
        steps = rows(engine, data, *came)
        # Visit 3 would have moved at 10, but gives up at 7: its patience came with it.
        assert places(steps)[3:] == [("first", None), ("second", None), ("third", 5), ("third", 10)]
        assert [row.ended for row in steps[3:5]] == [7, 8]

    def test_a_line_is_joined_only_while_somebody_serves_it(self, engine: str) -> None:
        data = tills(**{"staff.at first.count": {"09:30": 1}})
        assert places(rows(engine, data, 0, 1, (31, "a"))) == [("second", 0), ("third", 1), ("first", 31)]

    def test_a_second_window_that_opens_later_makes_nobody_wait(self, engine: str) -> None:
        data = tills(touchpoints__counter__service={"constant": "5 min"})
        data["staff"]["at second"]["count"] = {"09:50": 1}
        data["staff"]["at third"]["count"] = 0
        steps = rows(engine, data, 0, 1, 2)
        assert [row.started - row.joined for row in steps if row.started is not None] == [0, 4, 8]

    def test_a_broken_machine_is_not_joined(self, engine: str) -> None:
        # The second is broken from 09:01 on.
        breakdown = {"uptime": {"constant": "1 min"}, "repair": {"constant": "3 h"}}
        data = tills(touchpoints__counter__service={"constant": "5 min"})
        data["staff"]["at second"] |= {"kind": "machine", "breakdown": breakdown}
        data["staff"]["at third"]["count"] = 0
        steps = rows(engine, data, 0, 2, 3)
        assert [row.started - row.joined for row in steps if row.started is not None] == [0, 3, 7]

    def test_where_no_line_is_served_the_one_that_opens_first_is_joined(self, engine: str) -> None:
        staff = {"staff.at first.count": {"09:30": 1}, "staff.at second.count": {"09:20": 1}}
        steps = rows(engine, tills(**staff, **{"staff.at third.count": 0}), 0, 1)
        assert [row.queue for row in steps] == ["second", "second"]
        assert [row.started for row in steps] == [20, 25]

    def test_who_waits_moves_over_when_the_server_leaves(self, engine: str) -> None:
        # At 10 the first till closes while 3 and 6 wait there: 3 goes to the second line, 6 to the third.
        data = tills(
            touchpoints__counter__service={"constant": "20 min"},
            segments__c__patience={"constant": "12 min"},
            **{"staff.at first.count": {"09:00": 1, "09:10": 0}},
        )
        steps = rows(engine, data, 0, 0, 0, (1, "c"), 2, 3, 4)
        assert places(steps) == [
            ("first", 0), ("second", 0), ("third", 0), ("second", None),
            ("second", 20), ("third", 20), ("second", 40),
        ]  # fmt: skip
        assert steps[3].ended == 13

    def test_who_moves_over_keeps_the_time_of_joining(self, engine: str) -> None:
        # Two tills; the first, where 2 has waited since 1, closes at 10; 3 has waited at the second since 2.
        data = tills(
            touchpoints__counter__service={"constant": "20 min"},
            queues__second__capacity=1,
            **{"staff.at first.count": {"09:00": 1, "09:10": 0}, "staff.at third.count": 0},
        )
        assert places(rows(engine, data, 0, 0, 1, 2)) == [
            ("first", 0), ("second", 0), ("second", 20), ("second", 40),
        ]  # fmt: skip

    def test_a_line_for_two_servers_may_be_twice_as_long(self, engine: str) -> None:
        data = tills(**{"staff.at first.count": 2, "staff.at third.count": 0})
        steps = rows(engine, data, *[(0, "b")] * 6)
        assert [row.queue for row in steps] == ["first", "second", "first", "first", "second", "first"]

    def test_who_waits_for_one_line_alone_is_served_there(self, engine: str) -> None:
        data = tills(
            touchpoints__counter__queue="third", **{"staff.at third.count": {"09:00": 1, "09:04": 0}}
        )
        data["touchpoints"]["window"] = {**data["touchpoints"]["counter"], "queue": "tills"}
        data["touchpoints"]["counter"]["next"] = [{"to": "window", "probability": 0.0}, {"to": "leave"}]
        assert places(rows(engine, data, 0, 1)) == [("third", 0), ("third", 5)]

    def test_who_wraps_up_or_is_kept_serves_nobody(self, engine: str) -> None:
        data = tills(
            touchpoints__counter__next=[{"to": "form", "keep_server": True}],
            touchpoints__form={"stage": "T", "service": {"constant": "30 min"}},
        )
        # From 5 to 35 the cashier of the first till is kept, but nobody stands there.
        steps = [row for row in rows(engine, data, (0, "a"), (0, "b"), (0, "b"), (6, "c")) if row.queue]
        assert places(steps)[3] == ("first", 35)
        data = tills(touchpoints__counter__wrap_up={"constant": "30 min"})
        assert places(rows(engine, data, (0, "a"), (0, "b"), (0, "b"), (6, "c")))[3] == ("first", 35)

    def test_the_limits_are_those_of_the_line_joined(self, engine: str) -> None:
        data = tills(queues__first__capacity=0, queues__third__balk={"at_length": 0, "probability": 0.0})
        for name in ("first", "second"):
            data["queues"][name]["balk"] = {"at_length": 5, "probability": 0.0}
        steps = rows(engine, data, *[(0, "b")] * 5)
        # The fourth looks at the first line, of one person in service, and finds no room there.
        assert [(row.queue, row.outcome) for row in steps[3:]] == [
            ("first", "rejected"),
            ("first", "rejected"),
        ]

    def test_who_gave_up_or_was_sent_home_stands_there_no_more(self, engine: str) -> None:
        data = tills(segments__c__patience={"constant": "2 min"})
        came = [(0, "b"), (0, "b"), (0, "b"), (1, "c"), (4, "a")]
        steps = rows(engine, data, *came)
        assert (steps[3].queue, steps[3].outcome, steps[3].ended) == ("first", "reneged", 3)
        assert steps[4].queue == "first"

    def test_a_touchpoint_may_name_one_line_of_a_group(self, engine: str) -> None:
        data = tills(
            touchpoints__counter__next=[{"to": "again"}],
            touchpoints__again={"stage": "T", "queue": "third", "service": {"constant": "5 min"}},
        )
        steps = rows(engine, data, (0, "a"), (1, "b"))
        assert [(row.touchpoint, row.queue) for row in steps] == [
            ("counter", "first"), ("again", "third"), ("counter", "second"), ("again", "third"),
        ]  # fmt: skip
        # Who is served at the third till for the other touchpoint counts in its line.
        steps = rows(engine, data, (0, "a"), (0, "b"), (5, "c"))
        assert [row.queue for row in steps if row.visit == 2] == ["first", "third"]


class TestTakesLongestWait:
    """Rule 3: by preference, or whoever has waited longest."""

    @pytest.mark.parametrize(
        ("takes", "starts"), [("by_preference", [0, 10, 5, 13]), ("longest_wait", [0, 15, 5, 10])]
    )
    def test_a_group_of_two_queues(self, engine: str, takes: str, starts: list[float]) -> None:
        data = counter(
            queues={"line": {}, "desk_line": {}},
            staff={"tellers": {"count": 1, "serves": ["desk_line", "line"], "takes": takes}},
            touchpoints__counter__next=[{"to": "desk", "when": {"segment": "a"}}, {"to": "leave"}],
            touchpoints__desk={"stage": "T", "queue": "desk_line", "service": {"constant": "3 min"}},
        )
        # At 5 visit 0 goes on to the desk; the teller has taken visit 1 by then. At 10 both 0 and 2 wait.
        steps = rows(engine, data, (0, "a"), (1, "b"), (2, "c"))
        assert [row.started for row in steps] == starts


class TestHeadStarts:
    """Rule 3: joining time counts less the head start."""

    def test_it_counts_as_having_joined_earlier(self, engine: str) -> None:
        data = counter(segments__b__head_start="3 min", segments__c__head_start="1 min")
        steps = rows(engine, data, (0, "a"), (1, "a"), (2, "c"), (3, "b"), (4, "b"), (4.5, "a"))
        # Counted: 1, 1 (came at 2), 0 (at 3), 1 (at 4), 4.5. Of the three at 1 who truly came first.
        assert [row.started for row in steps] == [0, 10, 15, 5, 20, 25]

    def test_it_holds_within_a_priority_and_not_across(self, engine: str) -> None:
        data = counter(
            queues__line__discipline="priority",
            segments__a={"share": 0.5, "priority": 1},
            segments__b={"share": 0.25, "priority": 2, "head_start": "50 min"},
            segments__c={"share": 0.25, "priority": 1, "head_start": "2 min"},
        )
        steps = rows(engine, data, (0, "a"), (1, "b"), (2, "a"), (3, "c"), (4.5, "c"))
        assert [row.started for row in steps] == [0, 20, 10, 5, 15]

    def test_it_moves_nobody_ahead_of_who_is_served(self, engine: str) -> None:
        data = counter(segments__b__head_start="50 min")
        assert times(rows(engine, data, 0, (1, "b"))) == [(0, 0, 5, "served"), (1, 5, 10, "served")]

    def test_an_expected_wait_counts_who_is_of_equal_priority(self, engine: str) -> None:
        # Whatever the head start: rule 5 speaks of priority.
        data = counter(
            segments__b={"share": 0.25, "head_start": "50 min", "acceptable_wait": {"constant": "9 min"}},
            queues__line__balk={"expected_wait": True},
        )
        assert [row.outcome for row in rows(engine, data, 0, 0, (1, "b"))] == ["served", "served", "balked"]

    def test_ranks_of_a_plan_differ_by_head_start(self) -> None:
        data = counter(segments__b__head_start="3 min", queues__line__discipline="priority")
        plan = compile_plan(journey_of(data), MONDAY)
        assert plan is not None
        assert plan.queue_plans[0].ranks == ((Rank(1, 0), Rank(1, 3 << 20), Rank(1, 0)),)


class TestStartingLines:
    """``start_with``: people who wait when the doors open."""

    def test_they_are_served_from_opening_on(self, engine: str) -> None:
        data = counter(queues__line__start_with={"touchpoint": "counter", "count": 3})
        assert times(rows(engine, data, 1)) == [
            (-3, 10, 15, "served"),
            (-2, 5, 10, "served"),
            (-1, 0, 5, "served"),
            (0, 15, 20, "served"),
        ]
        assert {row.joined for row in rows(engine, data)} == {0}

    def test_they_wait_for_their_own_touchpoint(self, engine: str) -> None:
        data = counter(
            queues__line__start_with={"touchpoint": "window", "count": 2},
            touchpoints__window={"stage": "T", "queue": "line", "service": {"constant": "1 min"}},
            touchpoints__counter__next=[{"to": "window"}],
        )
        assert times(rows(engine, data), "window") == [(-2, 1, 2, "served"), (-1, 0, 1, "served")]

    def test_they_stand_in_their_own_line_of_a_group(self, engine: str) -> None:
        data = tills(
            queues__second__start_with={"touchpoint": "counter", "count": 3},
            touchpoints__counter__service={"constant": "5 min"},
        )
        steps = rows(engine, data, 1, 1, 1)
        assert [(row.visit, row.queue, row.started) for row in steps] == [
            (-3, "third", 0), (-2, "first", 0), (-1, "second", 0),
            (0, "first", 5), (1, "second", 5), (2, "third", 5),
        ]  # fmt: skip
        data["staff"]["at third"]["count"] = data["staff"]["at first"]["count"] = 0
        assert [(row.queue, row.started) for row in rows(engine, data)] == [
            ("second", 10), ("second", 5), ("second", 0),
        ]  # fmt: skip

    def test_they_come_back_to_a_group_like_anybody(self, engine: str) -> None:
        data = tills(
            queues__second__start_with={"touchpoint": "counter", "count": 1},
            touchpoints__counter__next=[{"to": "window"}],
            touchpoints__window={"stage": "T", "queue": "tills", "service": {"constant": "1 min"}},
            touchpoints__counter__service={"constant": "5 min"},
        )
        assert [row.queue for row in rows(engine, data)] == ["second", "first"]

    def test_who_is_not_served_at_once_is_held_to_the_limits_of_the_line(self, engine: str) -> None:
        data = counter(
            queues__line={"start_with": {"touchpoint": "counter", "count": 4}, "capacity": 2},
            segments__a__patience={"constant": "7 min"},
            segments__b__patience={"constant": "7 min"},
            segments__c__patience={"constant": "7 min"},
        )
        assert times(rows(engine, data)) == [
            (-4, None, 0, "rejected"),
            (-3, None, 7, "reneged"),
            (-2, 5, 10, "served"),
            (-1, 0, 5, "served"),
        ]

    def test_they_come_every_day_by_the_shares_of_segments_and_needs(self) -> None:
        data = counter(
            queues__line__start_with={"touchpoint": "counter", "count": 20},
            needs={
                "cash": {"share": 0.75, "start": "counter"},
                "loan": {"share": 0.25, "start": "counter"},
            },
            arrivals__per_hour=0,
            touchpoints__counter__service={"constant": "1 s"},
        )
        journey = journey_of(data)
        days = list_open_days(journey, MONDAY, 200)
        steps = simulate_replication(
            journey, days, seed=1, replication=0, target_wait_min=5, keep_steps=True
        ).steps
        assert steps is not None
        assert set(steps.group_by("day").len()["len"]) == {20}
        assert steps["visit_id"].n_unique() == steps["case_id"].n_unique() == 4000
        shares = {"segment": {"a": 0.5, "b": 0.25, "c": 0.25}, "need": {"cash": 0.75, "loan": 0.25}}
        for column, expected in shares.items():
            for name, share in expected.items():
                chosen = (steps[column] == name).mean()
                assert chosen == pytest.approx(share, abs=4 * (share * (1 - share) / 4000) ** 0.5)

    def test_their_luck_is_their_own(self) -> None:
        """Other lines, other arrivals and more of them move none of those who stood here before."""
        data = counter(
            queues__line__start_with={"touchpoint": "counter", "count": 3},
            touchpoints__counter__service={"exponential": {"mean": "3 min"}},
        )
        more = changed(
            data,
            {
                "arrivals.per_hour": 40,
                "queues.line.start_with.count": 5,
                "queues.second": {"start_with": {"touchpoint": "window", "count": 2}},
                "touchpoints.counter.next": [{"to": "window", "probability": 0.5}, {"to": "leave"}],
                "touchpoints.window": {"stage": "T", "queue": "second", "service": {"constant": "1 min"}},
                "staff.tellers.serves": ["line", "second"],
            },
        )
        for queues in (["line", "second"], ["second", "line"]):
            in_order = {**more, "queues": {name: more["queues"][name] for name in queues}}
            one, other = (batch_of(with_log(journey_of(d), [])) for d in (data, in_order))
            mine = np.flatnonzero(other.arrivals.line == queues.index("line"))[:3]
            assert one.arrivals.tick.size == 3
            for name in ("segment", "need"):
                assert getattr(one.arrivals, name).tolist() == getattr(other.arrivals, name)[mine].tolist()
            services = one.draws.get_step_draws(0, 0).service, other.draws.get_step_draws(0, 0).service[mine]
            assert services[0].tolist() == services[1].tolist()
