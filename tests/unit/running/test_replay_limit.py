"""A time limit covers the replay for a question. On the clock of these tests, only simulating takes time."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

import journeysim
from journeysim.running import replay_limit
from journeysim.running.tasks import BranchTask

RUN_S, REPLAY_S, LIMIT_S = 1, 4, 50
DESK = {
    "journey": "Desk",
    "arrivals": "11 per hour",
    "staff": {"tellers": 1},
    "touchpoints": {"desk": {"served_by": "tellers", "service_time": "5 min"}},
}


@pytest.fixture
def clock(monkeypatch):
    clock, simulate = SimpleNamespace(now=0), BranchTask.run_replication
    clock.monotonic = clock.perf_counter = lambda: clock.now

    def take_time(task, replication):
        clock.now += REPLAY_S if task.keep_steps else RUN_S
        return simulate(task, replication)

    monkeypatch.setattr(BranchTask, "run_replication", take_time)
    for module in ("finished_run", "variant_simulation"):
        monkeypatch.setattr(f"journeysim.answer.{module}.time", clock)
    for module in ("parallel.processes", "replay_limit", "tasks"):
        monkeypatch.setattr(f"journeysim.running.{module}.time", clock)
    return clock


def run(question="satisfaction by wait", **arguments):
    scenario = {"scenario": "S", "journey": DESK, "days": 1, "ask": [question]}
    usual = {"replications": 100, "within_s": LIMIT_S, "jobs": 1, "steps": False, "progress": False}
    return journeysim.run(scenario, **usual | arguments)


@pytest.mark.slow
@pytest.mark.parametrize("is_saved", [False, True])
def test_the_replay_ends_within_the_limit_and_covers_the_run(clock, tmp_path, is_saved):
    limited = run(out=tmp_path if is_saved else None)
    table = limited.table("satisfaction by wait")
    assert LIMIT_S - RUN_S - REPLAY_S < clock.now <= LIMIT_S
    whole = run(replications=limited.scenario.replications, within_s=None)
    assert table.equals(whole.table("satisfaction by wait"))


@pytest.mark.slow
def test_variants_share_the_limit_with_their_replays(clock):
    run(variants={"Usual": {}, "Larger": {"set": {"staff.tellers.count": 2}}})
    assert LIMIT_S - RUN_S - REPLAY_S < clock.now <= LIMIT_S


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_only_as_many_replications_are_reused_as_can_be_replayed(clock):
    assert run("wait").scenario.replications == LIMIT_S / RUN_S  # a stored metric needs no replay
    clock.now = 0
    assert run().scenario.replications == LIMIT_S // REPLAY_S - 1  # less the trial
    assert clock.now <= LIMIT_S


def test_two_replications_run_however_short_the_limit(clock):
    assert run(within_s=0.5).scenario.replications == 2
    assert clock.now == 2 * (RUN_S + REPLAY_S)


def test_further_trials_discount_fixed_costs_and_only_a_long_replay_gets_workers(clock, monkeypatch):
    def replay(replications, report):
        report(0, replications)
        clock.now += 0.1 + 0.01 * replications
        report(replications, replications)

    monkeypatch.setattr(replay_limit, "count_cores", lambda: 4)
    limit = replay_limit.ReplayLimit(10, replay, None)
    for complete in (1, 50, 100):
        limit.time_replay(complete, int)
    assert 1000 < limit.count_fitting_replications(0, 10_000, 0.0) < 4000
    assert (limit.choose_jobs(100), limit.choose_jobs(1000)) == (1, 4)
