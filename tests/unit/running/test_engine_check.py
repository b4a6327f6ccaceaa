"""SimPy repeats a day of the baseline and one of another option in every run of the C engine."""

from dataclasses import fields

import pytest
import yaml
from tests.support.commands import journeysim as command
from tests.support.engine_faults import plant_difference

import journeysim
from journeysim.answer.tables.details import list_check_remarks
from journeysim.branch import day_check, simpy_engine
from journeysim.branch.engines.steps import StepArrays
from journeysim.errors import EngineMismatchError
from journeysim.running import caches
from journeysim.running.parallel.workers import CAN_FORK
from journeysim.teach.npv_need import omit_npv

JOURNEY = {
    "journey": "Counter",
    "hours": {"mon": "09:00-11:00", "wed": "09:00-11:00"},
    "arrivals": "10 per hour",
    "patience": "10 min",
    "staff": {"tellers": {"count": 1, "cost_per_hour": 20}},
    "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
}
OPTIONS = {"Two": {"staff.tellers.count": 2}, "Today": {}, "Three": {"staff.tellers.count": 3}}
BRANCH = {"scenario": "S", "journey": JOURNEY, "options": OPTIONS, "baseline": "Today", "replications": 2}
PLAIN = BRANCH | {"days": 3}
MARKET = BRANCH | {"market": {"customers": 200, "months": 1, "warm_up_months": 2}}
ALWAYS_OPEN = PLAIN | {"journey": JOURNEY | {"hours": {"open": "00:00", "close": "24:00"}}}
_RETURNING = {"served_by": "tellers", "service_time": "5 min"} | {
    "next": [{"to": "counter", "after": "2 days", "probability": 0.3}, {"to": "leave"}]
}
RETURNS = PLAIN | {"journey": JOURNEY | {"touchpoints": {"counter": _RETURNING}}}
BUSY = PLAIN | {
    "days": 1,
    "journey": JOURNEY | {"arrivals": "2000 per hour", "staff": {"tellers": {"count": 160}}},
    "options": {"Today": {}},
}
_MACHINES = {"count": 9, "kind": "machine", "breakdown": {"uptime": "10 min", "repair": "5 min"}}
BREAKDOWNS = PLAIN | {"journey": JOURNEY | {"staff": {"tellers": _MACHINES}}, "options": {"Today": {}}}
BANK = MARKET | {"market": MARKET["market"] | {"branches": {"A": {"customers": 120}, "B": {"customers": 80}}}}


def run(scenario, **arguments):
    """Run a scenario. Only a saved market needs the months of its NPV, since the checked days come first."""
    if isinstance(scenario, dict) and "market" in scenario and "out" not in arguments:
        scenario = omit_npv(journeysim.load_scenario(scenario))
    return journeysim.run(scenario, **{"jobs": 1, "steps": False} | arguments)


def list_checked(result):
    return [day.option for day in result._checked_days]


def describe_check(result):
    return " ".join(sentence for _, sentences in list_check_remarks(result) for sentence in sentences)


@pytest.fixture
def simpy_days(monkeypatch):
    """Return the list of the steps of every call of the SimPy engine."""
    calls, simulate = [], simpy_engine.simulate_days

    def record(*arguments, **named):
        calls.append(simulate(*arguments, **named))
        return calls[-1]

    monkeypatch.setattr(simpy_engine, "simulate_days", record)
    return calls


@pytest.mark.parametrize(
    "scenario",
    [
        PLAIN,
        ALWAYS_OPEN,
        *(pytest.param(each, marks=pytest.mark.slow) for each in (RETURNS, MARKET, BANK)),
    ],
    ids=["plain", "always open", "returns", "market", "branches"],
)
def test_a_run_checks_two_days_and_stops_at_a_difference(scenario, simpy_days, monkeypatch):
    result = run(scenario)
    assert list_checked(result) == ["Today", "Two"]
    assert sorted(day.steps for day in result._checked_days) == sorted(each.visit.size for each in simpy_days)
    assert result.metrics.equals(run(scenario, engine="simpy").metrics)
    plant_difference(monkeypatch)
    with pytest.raises(EngineMismatchError, match=r'\(released\)(.|\n)*engine="simpy"'):
        run(scenario)


def test_the_checked_day_is_the_first_of_the_results():
    result = run(PLAIN, steps=True)
    first = result.steps.filter(replication=0, day=0)
    assert result._checked_days == tuple(
        (name, first.filter(option=name).height, True) for name in ("Today", "Two")
    )


@pytest.mark.parametrize("column", [each.name for each in fields(StepArrays) if each.default is not None])
def test_every_column_is_compared(column, monkeypatch):
    plant_difference(monkeypatch, column)
    with pytest.raises(EngineMismatchError, match=column):
        run(PLAIN)


def test_deferred_work_is_compared(monkeypatch):
    counter = JOURNEY["touchpoints"]["counter"]
    points = {"counter": counter | {"wrap_up": "1 min"}, "sign": counter | {"same_server": True}}
    plant_difference(monkeypatch, "deferred_work")
    with pytest.raises(EngineMismatchError, match="deferred_work"):
        run(PLAIN | {"journey": JOURNEY | {"touchpoints": points}})


@pytest.mark.slow
def test_threads_for_branches_do_not_hide_the_day():
    assert list_checked(run(BANK, replications=1, jobs=2)) == ["Today", "Two"]


@pytest.mark.parametrize("idle", [{"cost_per_year": 100}, {"arrivals.volume_factor": 0}])
def test_an_option_that_would_prove_nothing_is_passed_over(idle):
    assert list_checked(run(PLAIN | {"options": {"Idle": idle} | OPTIONS})) == ["Today", "Two"]


def test_an_option_with_the_same_map_serves_if_there_is_no_other():
    options = {"Today": {}, "Rent": {"cost_per_year": 100}}
    assert list_checked(run(PLAIN | {"options": options})) == ["Today", "Rent"]


@pytest.mark.parametrize(
    "scenario",
    [
        PLAIN,
        ALWAYS_OPEN,
        BREAKDOWNS,
        *(pytest.param(each, marks=pytest.mark.slow) for each in (RETURNS, MARKET)),
    ],
    ids=["plain", "always open", "breakdowns", "returns", "market"],
)
def test_the_beginning_of_a_long_day_is_checked(scenario, monkeypatch):
    whole, work, simulate = run(scenario), [], simpy_engine.simulate_days
    limit = whole._checked_days[0].steps

    def count_work(plan, draws):
        steps = simulate(plan, draws)
        work.append(steps.visit.size + sum(len([*group.iter_changes()]) for group in draws.capacity[0]))
        return steps

    monkeypatch.setattr(simpy_engine, "simulate_days", count_work)
    monkeypatch.setattr(day_check, "MAX_CHECKED_STEPS", limit)
    result = run(scenario)
    assert list_checked(result) == list_checked(whole)
    assert not result._checked_days[0].is_whole
    assert limit / 2 < max(work) <= limit
    assert result.metrics.equals(whole.metrics)
    plant_difference(monkeypatch)
    with pytest.raises(EngineMismatchError):
        run(scenario)


@pytest.mark.slow
def test_a_difference_on_a_busy_day_stops_the_run(monkeypatch):
    assert "only the beginning" in describe_check(run(BUSY))
    plant_difference(monkeypatch)
    with pytest.raises(EngineMismatchError, match="released"):
        run(BUSY)


def test_one_visit_is_checked_however_little_fits(monkeypatch):
    monkeypatch.setattr(day_check, "MAX_CHECKED_STEPS", 1)
    assert [day.steps for day in run(PLAIN)._checked_days] == [1, 1]


class Idle(journeysim.OwnRules):
    def service_min(self, visit, touchpoint):
        return None


def test_custom_rules_are_not_called_twice(simpy_days):
    result = run(PLAIN, rules=Idle())
    assert list_checked(result) == simpy_days == []
    assert describe_check(result).startswith("No day: ")


@pytest.mark.slow
def test_a_reopened_run_says_only_what_is_known(tmp_path):
    ruled, plain = run(PLAIN, rules=Idle(), out=tmp_path / "a"), run(PLAIN, out=tmp_path / "b")
    assert describe_check(journeysim.open_run(ruled.folder)) == describe_check(ruled)
    assert "no record" in describe_check(journeysim.open_run(plain.folder))


def test_simpy_does_not_check_itself():
    assert describe_check(run(PLAIN, engine="simpy")) == ""


def test_variants_share_one_check(simpy_days):
    run(PLAIN, variants={"calm": {"set": {"patience": "20 min"}}, "rushed": {"set": {"patience": "5 min"}}})
    assert len(simpy_days) == 2


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
@pytest.mark.parametrize("scenario", [PLAIN, MARKET], ids=["plain", "market"])
def test_reused_options_are_not_claimed(scenario):
    run(scenario)
    assert list_checked(run(scenario)) == []
    assert list_checked(run(scenario | {"options": OPTIONS | {"Four": {"staff.tellers.count": 4}}})) == [
        "Four"
    ]


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
@pytest.mark.parametrize("jobs", ["1", *["2"] * CAN_FORK])
@pytest.mark.parametrize("scenario", [PLAIN, MARKET], ids=["plain", "market"])
@pytest.mark.rough_npv
def test_a_difference_keeps_no_results_and_its_advice_works(scenario, jobs, tmp_path, monkeypatch):
    options = {name: OPTIONS[name] for name in ("Today", "Two")}  # the baseline passes, and is saved first
    (tmp_path / "s.yaml").write_text(yaml.safe_dump(scenario | {"options": options}, sort_keys=False))
    plant_difference(monkeypatch, tellers=2)
    stopped = command("run", "s.yaml", "--jobs", jobs, folder=tmp_path)
    assert (stopped.returncode, stopped.stdout) == (1, "")
    assert 'disagree on "Two"' in stopped.stderr
    assert "--engine simpy" in stopped.stderr
    assert [*tmp_path.rglob("*.parquet"), *tmp_path.rglob("*.npy"), *caches.MEMORY.list_entries()] == []
    assert command("run", "s.yaml", "--engine", "simpy", folder=tmp_path).returncode == 0


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_a_difference_discards_the_stored_baselines(tmp_path, monkeypatch):
    run(MARKET, out=tmp_path / "runs")
    assert [*tmp_path.rglob("*.npy")]
    plant_difference(monkeypatch)
    with pytest.raises(EngineMismatchError):
        run(MARKET, out=tmp_path / "runs", replications=3)
    assert [*tmp_path.rglob("*.npy")] == []
    assert len([*tmp_path.rglob("chunks/metrics-*")]) == 2  # those that passed their own check


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_details_say_what_was_checked_only_when_it_was(tmp_path):
    (tmp_path / "s.yaml").write_text(yaml.safe_dump(PLAIN, sort_keys=False))
    fresh, again = (command("run", "s.yaml", "--details", folder=tmp_path).stdout for _ in range(2))
    assert 'SimPy repeated the visits of one day in "Today" and one in "Two"' in " ".join(fresh.split())
    assert "beginning" not in fresh
    assert "SimPy repeated" not in again
    assert "hold no record" in " ".join(again.split())


@pytest.mark.slow
def test_a_search_checks_once(simpy_days, tmp_path):
    (tmp_path / "s.yaml").write_text(yaml.safe_dump(PLAIN, sort_keys=False))
    assert command("best", "s.yaml", "--jobs", "1", folder=tmp_path).returncode == 0
    assert len(simpy_days) == 2


@pytest.mark.slow
def test_the_live_page_checks_its_first_preview(monkeypatch):
    plant_difference(monkeypatch)
    with pytest.raises(EngineMismatchError):
        journeysim.Explorer(PLAIN)
