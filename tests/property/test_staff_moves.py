"""Processes pause and lend staff at unchanged pay, and nobody works in two places."""

from __future__ import annotations

from functools import partial
from random import Random

import polars as pl
import pytest
from tests.support.branch.days import EVERYTHING, changed, make_journey
from tests.support.branch.queue_rules import add_queue_rules

import journeysim
from journeysim.answer.decision.findings.process_pay import compute_wages_saved_by_processes
from journeysim.errors import RuleError

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
SHOP = {
    "journey": "Shop",
    "hours": "09:00-13:00",
    "arrivals": {"per_hour": {"09:00": 30, "11:30": 0}},
    "patience": "5 min",
    "needs": {"cash": {"share": 0.7, "start": "counter"}, "loan": {"share": 0.3, "start": "advice"}},
    "staff": {
        "tellers": {"count": 1, "cost_per_hour": 20, "serves": ["line"]},
        "advisers": {"count": 1, "cost_per_hour": 50, "serves": ["sofa"], "time_factor": 2},
    },
    "queues": {"line": {}, "sofa": {}},
    "touchpoints": {
        "counter": {"queue": "line", "service_time": {"constant": "4 min"}},
        "advice": {"queue": "sofa", "service_time": {"constant": "5 min"}},
    },
}
FULL_PAY = 4 * (20 + 50)


def run(data, processes, **arguments):
    arguments = {"days": 3, "replications": 2, "jobs": 1} | arguments
    return journeysim.run(make_journey(data), processes=processes, **arguments)


def move(env, branch, method, *arguments, start=600, end=660):
    yield env.timeout(start - env.now)
    with getattr(branch, method)(*arguments):
        yield env.timeout(end - start)


def during(*arguments, **times):
    return [lambda env, branch: move(env, branch, *arguments, **times)]


def remove(env, branch, group="advisers", instead=None):
    yield env.timeout(60)
    branch.remove_staff(group)
    if instead:
        branch.add_staff(instead)


def get_costs(result):
    return result.metrics.filter(scope="all", metric="staff_cost_per_day")["value"].to_list()


def select_services(result, group):
    return result.steps.filter(staff_group=group).sort("replication", "date", "started_min")


def assert_one_at_a_time(services):
    gaps = pl.col("started_min") - pl.col("ended_min").shift().over("replication", "date")
    assert services.select(gaps.min()).item() >= 0


def test_a_pause_stops_service_and_keeps_the_pay():
    result = run(SHOP, during("pause_staff", "tellers"))
    started = select_services(result, "tellers")["started_min"]
    assert not started.is_between(600, 660, closed="left").any()
    assert (started == 660).any()
    assert get_costs(result) == pytest.approx([FULL_PAY] * 2)
    assert compute_wages_saved_by_processes(result) == {"Today": 0}


def test_lent_staff_serve_only_the_other_queue_at_their_own_speed_and_pay():
    result = run(SHOP, during("lend_staff", "advisers", "line"))
    services = select_services(result, "advisers")
    is_lent = pl.col("started_min").is_between(600, 660, closed="left")
    assert services.select((is_lent == (pl.col("touchpoint") == "counter")).all()).item()
    lent = services.filter(is_lent)
    assert (lent["ended_min"] - lent["started_min"]).unique().to_list() == [8]
    assert (lent["ended_min"] > 660).any()
    assert services.filter(pl.col("started_min") < 600)["ended_min"].max() > 600
    assert_one_at_a_time(services)
    assert get_costs(result) == pytest.approx([FULL_PAY] * 2)


def test_lent_staff_leave_when_their_shift_ends():
    short = changed(SHOP, {"staff.advisers.count": {"09:00": 1, "10:30": 0}})
    result = run(short, during("lend_staff", "advisers", "line"))
    assert 600 < select_services(result, "advisers")["started_min"].max() <= 630


def test_a_loan_to_the_group_s_own_queue_changes_nothing():
    lent, plain = run(SHOP, during("lend_staff", "tellers", "line")), run(SHOP, None)
    assert lent.steps.equals(plain.steps)
    assert lent.metrics.equals(plain.metrics)


@pytest.mark.slow
def test_a_clerk_who_is_lent_all_day_touches_no_file():
    files = changed(
        SHOP,
        {
            "outcomes": {"done": {"kind": "success"}},
            "touchpoints.advice.next": "check",
            "touchpoints.check": {
                "without_customer": True,
                "lane": "back",
                "served_by": "clerks",
                "service_time": "2 min",
                "next": [{"to": "leave", "outcome": "done"}],
            },
            "staff.clerks": {"count": 1},
        },
    )
    result = run(files, during("lend_staff", "clerks", "line", start=540, end=780), days=1)
    assert select_services(result, "clerks")["touchpoint"].unique().to_list() == ["counter"]
    with pytest.raises(RuleError, match="only to a queue of customers"):
        run(files, during("lend_staff", "tellers", make_journey(files).touchpoints["check"].queue), days=1)


@pytest.mark.slow
@pytest.mark.usefixtures("short_warm_up")
def test_staff_can_move_at_random_on_a_map_with_every_rule():
    journey = make_journey(add_queue_rules(changed(EVERYTHING, {}), Random(3)))

    def shuffle(env, branch, group):
        while True:
            queue = list(journey.queues)[int(branch.luck(group) * len(journey.queues))]
            count = min(branch.on_duty(group), 1)
            with branch.lend_staff(group, queue, count):
                yield env.timeout(7)
            with branch.pause_staff(group, min(branch.on_duty(group), 1)):
                yield env.timeout(2)

    processes = [partial(shuffle, group=group) for group in journey.staff]
    moved, plain = (
        journeysim.run(journey, processes=each, days=2, replications=2, jobs=1) for each in (processes, None)
    )
    assert moved.rosters.filter(replication=0).drop("replication").equals(plain.rosters)
    assert moved["Today"]["in_progress_fraction"] == 0


@pytest.mark.parametrize(("instead", "saved"), [(None, 3 * 50), ("tellers", 3 * (50 - 20))])
def test_the_wages_of_removed_staff_are_known(instead, saved):
    quiet = changed(SHOP, {"arrivals": {"per_hour": {"09:00": 10, "09:15": 0}}})
    result = run(quiet, {"Cut": [partial(remove, instead=instead)]}, options={"Today": {}, "Cut": {}})
    assert compute_wages_saved_by_processes(result) == pytest.approx({"Today": 0, "Cut": saved})
    assert get_costs(result) == pytest.approx([FULL_PAY] * 2 + [FULL_PAY - saved] * 2)


@pytest.mark.slow
@pytest.mark.parametrize(("language", "words"), [("en", "go unpaid"), ("zh", "不计工资")])
def test_the_answer_names_unpaid_time_as_the_source_of_a_saving(language, words):
    processes = {"Cut": [remove], "Pause": during("pause_staff", "advisers")}
    answers = run(
        SHOP | {"language": language}, processes, options={name: {} for name in ("Today", *processes)}
    ).answers
    assert words in answers["Cut"]
    assert "150" in answers["Cut"]
    assert words not in answers["Pause"]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("pause_staff", "tellers", 2), "cannot take 2 tellers off duty"),
        (("pause_staff", "tellers", -1), "at least 0"),
        (("lend_staff", "advisers", "lime"), "did you mean line"),
    ],
)
def test_impossible_moves_are_explained(arguments, message):
    with pytest.raises(RuleError, match=message):
        run(SHOP, during(*arguments))
