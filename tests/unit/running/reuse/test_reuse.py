"""Reuse gives the results of a run from scratch, and simulates only what has changed."""

import gc
import io
import os
import random
import shutil
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import numpy as np
import pytest
import yaml
from tests.support.commands import journeysim as command

import journeysim
from journeysim.market.projection import replication
from journeysim.market.projection.archive import read_archive, write_archive
from journeysim.market.projection.shared_month import SharedMonth
from journeysim.market.projection.stored_baseline import StoredBaseline
from journeysim.market.projection.talk_log import replay_talk
from journeysim.running import caches, tasks
from journeysim.running.reuse import earlier_results, option_keys

JOURNEY = {
    "journey": "Counter",
    "hours": {"mon": "09:00-11:00", "wed": "09:00-11:00"},
    "arrivals": "10 per hour",
    "patience": "10 min",
    "segments": {"a": {"share": 0.5, "margin_per_year": 100}, "b": {"share": 0.5, "margin_per_year": 300}},
    "staff": {"tellers": {"count": 1, "cost_per_hour": 20.37}},
    "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
}
_VISIT = {"served_by": "tellers", "service_time": "2 min"}
_OFFER = {"to": "sign", "after": "9 days", "patience": "20 days", "probability": 0.4}
CASES = JOURNEY | {
    "outcomes": {"signed": {"kind": "success", "value": 33.3}},
    "touchpoints": {
        "counter": _VISIT | {"next": [_OFFER, {"to": "leave"}]},
        "sign": _VISIT | {"next": [{"to": "leave", "outcome": "signed"}]},
    },
}
MARKET = {"customers": 200, "months": 2, "warm_up_months": 2}
TWO, FAST = {"set": {"staff.tellers.count": 2}}, {"set": {"staff.tellers.time_factor": 0.7}}
OPTIONS = [
    TWO,
    FAST,
    {**TWO, "cost_per_year": 1234.5, "cost_once": 99.9},
    {"set": {"hours.wed": "closed"}},
    {"set": {"hours.fri": "09:00-11:00"}},
    {"set": {"staff.tellers.count": {"mon": 2, "wed": 1}}},
]
MARKET_OPTIONS = [
    {"set": {"market.programmes.Call": {"win_back": 0.2, "cost_each": 5}}, "cost_once": 50},
    {"set": {"market.events.Video": {"date": "2027-01-10", "story": "bad", "reach": 50}}},
    {"set": {"market.states.S": {"bad_visits": 1, "churn_factor": 2}}, "new_customers": 5},
    {"set": {"market.rivals.New": {"opens": "2027-02-01"}}},
    {"set": {"market.programmes.Offer": {"win_back": 0.1, "after_months": 1, "cost_each": 3}}},
    {"set": {"segments.a.margin_per_year": 130, "market.word_of_mouth_factor": {"good": 3}}},
    {"set": {"staff.tellers.cost_per_hour": 31.7}, "period": {"from": "2027-01-20", "until": "2027-02-10"}},
    {**FAST, "period": {"from": "2027-02-01", "until": "2027-02-14"}},
]
MARKETS = [
    None,
    {},
    {"word_of_mouth": {"model": "threshold", "reviews": {"rating": 4}}, "churn_per_year": 0.1},
    {"word_of_mouth": {"model": "none"}, "states": {"T": {"initial_share": 0.2, "margin_factor": 2}}},
    {"branches": {"North": {"customers": 120}, "South": {"customers": 80}}},
    {"survey": {"new_customers_by_recommendation": 0.3, "new_customers_asked": 100}},
]

pytestmark = pytest.mark.usefixtures("with_reuse")


@pytest.fixture
def simulated(monkeypatch):
    """The months of a market, or the replications of a branch, that have been simulated for each option."""
    counts = Counter()

    def count(owner, name, get_option):
        original = getattr(owner, name)

        def counted(first, *others):
            counts[get_option(first)] += 1
            return original(first, *others)

        monkeypatch.setattr(owner, name, counted)

    count(replication, "simulate_month", lambda state: state.spec.name)
    count(tasks.BranchTask, "run_replication", lambda task: task.option)
    return counts


def build(options, market=None, **keys):
    span = {"days": 6} if market is None else {"market": MARKET | market}
    start = {"scenario": "Reuse", "journey": JOURNEY, "start_date": "2027-01-04", "replications": 2}
    return {**start, **span, "options": {"Today": {}, **options}, **keys}


def run(scenario, **settings):
    return journeysim.run(scenario, **{"jobs": 1, "steps": False, "progress": None, **settings})


def assert_as_from_scratch(result, scenario, **settings):
    scratch = run(scenario, reuse=False, **settings)
    assert result.metrics.equals(scratch.metrics)
    assert result.worlds.equals(scratch.worlds)
    assert not scratch.has_steps or result.steps.equals(scratch.steps)


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
@pytest.mark.parametrize(
    "seed", [*range(6), *(pytest.param(n, marks=pytest.mark.claims) for n in range(6, 54))]
)
def test_random_pairs_of_scenarios(seed, tmp_path):
    rng = random.Random(seed)
    market, keys = MARKETS[seed % len(MARKETS)], {"journey": rng.choice([JOURNEY, JOURNEY, CASES])}
    first, second, third = rng.sample(OPTIONS + ([] if market is None else MARKET_OPTIONS), 3)
    settings = {"steps": rng.random() < 0.5, "out": rng.choice([None, tmp_path / "runs"])}
    run(build({"A": first, "B": second}, market, **keys, replications=1 + (seed > 5)), **settings)
    options = {"B": third, "C": first | {"cost_once": 7}} | rng.choice([{}, {"D": second}])
    later = build(options, market, **keys, replications=rng.choice([1, 2]))
    assert_as_from_scratch(run(later, **settings), later, steps=settings["steps"])


@pytest.mark.slow
def test_each_variant_reuses_its_own_results(simulated, tmp_path):
    variants = {"Usual": {}, "Busy": {"set": {"arrivals": "14 per hour"}}}
    run(build({"Two": TWO}, variants=variants), out=tmp_path / "runs")
    simulated.clear()
    later = build({"Two": TWO, "Fast": FAST}, variants=variants)
    reused = run(later, out=tmp_path / "runs")
    assert simulated == {"Fast": 4}
    for name, scratch in run(later, reuse=False).runs.items():
        assert reused.runs[name].metrics.equals(scratch.metrics)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("replications", "settings"),
    [(4, {"within_s": 1e-6}), ({"until": {"wait_mean_min": 99}, "at_most": 24}, {})],
)
def test_a_run_can_stop_before_its_reused_replications_end(replications, settings, simulated, tmp_path):
    run(build({}, replications=24, days=1), out=tmp_path)
    later = build({"Two": TWO}, replications=replications, days=1)
    result = run(later, out=tmp_path, **settings)
    assert simulated == {"Today": 24, "Two": result.scenario.replications}
    assert result.scenario.replications == (2 if settings else 20)
    assert_as_from_scratch(journeysim.open_run(result.folder), later, **settings)


@pytest.mark.slow
def test_large_steps_are_reused_only_while_their_run_is_kept(simulated, monkeypatch):
    monkeypatch.setattr(earlier_results, "_MAX_SHARE_OF_STEPS", 0)
    runs = [run(build({}), steps=True) for _ in range(2)]
    assert simulated == {"Today": 2}
    assert runs[0].steps.equals(runs[1].steps)
    runs.clear()
    gc.collect()
    run(build({}), steps=True)
    assert simulated == {"Today": 4}


@pytest.mark.slow
@pytest.mark.parametrize("is_saved", [False, True])
@pytest.mark.parametrize("market", [None, {}])
def test_only_the_new_option_is_simulated(market, is_saved, simulated, tmp_path, capsys):
    out = tmp_path / "runs" if is_saved else None
    run(build({"Two": TWO}, market), out=out, steps=True, progress=True)
    simulated.clear()
    capsys.readouterr()  # the first run says where the cache is
    later = build({"Fast": FAST, "Renamed": TWO}, market)
    result = run(later, out=out, steps=True, progress=True)
    assert simulated == {"Fast": 2 if market is None else 2 * 36}
    (line,) = capsys.readouterr().err.splitlines()
    assert "4 simulations of Today, Renamed" in line
    assert ("warm-up" in line) == (market is not None)
    assert (tmp_path / "cache").exists() == (is_saved and market is not None)
    assert_as_from_scratch(result, later, steps=True)


@pytest.mark.slow
def test_other_costs_and_a_removed_option_need_only_the_saved_run(simulated, tmp_path):
    call = MARKET_OPTIONS[0]
    run(build({"Call": call, "Two": TWO}, {}, replications=1), out=tmp_path / "runs")
    simulated.clear()
    added = build({"Call": call, "Video": MARKET_OPTIONS[1]}, {}, replications=1)
    result = run(added, out=tmp_path / "runs")
    assert simulated == {"Video": 36}
    shutil.rmtree(tmp_path / "cache")
    simulated.clear()
    costed = build({"Call": call | {"cost_per_year": 333.3}, "Video": MARKET_OPTIONS[1]}, {}, replications=1)
    dearer = run(costed, out=tmp_path / "runs")
    assert not simulated
    assert dearer["Call"]["npv_3_years"] < result["Call"]["npv_3_years"] - 800
    assert_as_from_scratch(dearer, costed)


@pytest.mark.slow
@pytest.mark.parametrize("market", [None, {}])
def test_removing_an_option_that_changes_some_days_simulates_nothing(market, simulated):
    mondays, wednesdays = ({"set": {f"hours.{day}": "09:00-11:20"}} for day in ("mon", "wed"))
    run(build({"Mon": mondays, "Wed": wednesdays}, market, journey=CASES, replications=1), steps=True)
    simulated.clear()
    for options in ({"Wed": wednesdays}, {}):
        later = build(options, market, journey=CASES, replications=1)
        result = run(later, steps=True)
        assert not simulated
        assert_as_from_scratch(result, later, steps=True)
        simulated.clear()


class Rules(journeysim.OwnRules):
    pass


@pytest.mark.parametrize(
    ("keys", "settings"),
    [
        ({"journey": JOURNEY | {"patience": "11 min"}}, {}),
        ({"set": {"behaviour.visits.mood_sd": 0.01}}, {}),
        ({"start_date": "2027-01-11"}, {}),
        ({"target_wait": "3 min"}, {}),
        ({"baseline": "Two"}, {}),
        ({}, {"seed": 5}),
        ({}, {"engine": "simpy"}),
        ({}, {"rules": Rules()}),
        ({}, {"steps": True}),
        ({}, {"reuse": False}),
    ],
)
def test_changes_that_prevent_reuse(keys, settings, simulated):
    run(build({"Two": TWO}, replications=1))
    run(build({"Two": TWO}, replications=1) | keys, **settings)
    assert simulated == {"Today": 2, "Two": 2}


def test_another_behaviour_file_prevents_reuse(simulated, tmp_path):
    for sd, expected in ((0.1, 2), (0.1, 2), (0.2, 4)):
        behaviour = journeysim.load_scenario(build({}, set={"behaviour.visits.mood_sd": sd})).behaviour
        (tmp_path / "ours.yaml").write_text(yaml.safe_dump(behaviour.data))
        run(build({}, behaviour=str(tmp_path / "ours.yaml")))
        assert simulated["Today"] == expected


def test_another_data_file_or_version_prevents_reuse(simulated, tmp_path, monkeypatch):
    counter = {
        "served_by": "tellers",
        "service_time": {"empirical": {"file": "times.csv", "column": "min", "unit": "min"}},
    }
    path = tmp_path / "scenario.yaml"
    path.write_text(yaml.safe_dump(build({}, journey=JOURNEY | {"touchpoints": {"counter": counter}})))
    for minutes, expected in ((4, 2), (4, 2), (5, 4)):
        (tmp_path / "times.csv").write_text(f"min\n3\n{minutes}\n")
        run(path)
        assert simulated["Today"] == expected
    monkeypatch.setattr(option_keys, "_digest_program", lambda: "another version")
    run(path)
    assert simulated["Today"] == 6


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["archive", "swapped", "saved run", "no folder", "full"])
def test_a_fault_only_costs_time(fault, simulated, tmp_path, monkeypatch):
    if fault == "no folder":
        (tmp_path / "cache").write_text("a file is in the way")
    monkeypatch.setenv("JOURNEYSIM_CACHE_MB", "0" if fault == "full" else "")
    run(build({}, {}, replications=1), out=tmp_path / "runs")
    for path in tmp_path.glob({"archive": "cache/*", "saved run": "runs/*/chunks/*"}.get(fault, "nothing")):
        content = bytearray(path.read_bytes())
        content[len(content) // 2] ^= 1
        path.write_bytes(content)
    if fault == "swapped":
        (own,) = tmp_path.glob("cache/*")
        run(build({}, {}, replications=1, seed=9), out=tmp_path / "runs")
        (other,) = {*tmp_path.glob("cache/*")} - {own}
        other.replace(own)
    simulated.clear()
    later = build({"Two": TWO}, {}, replications=1)
    result = run(later, out=tmp_path / "runs")
    assert simulated == {"Today": 2 + 36, "Two": 36}
    assert_as_from_scratch(result, later)


@pytest.mark.parametrize("cache", [caches.FolderCache(), caches.MEMORY])
def test_the_oldest_entries_make_room(cache, tmp_path, monkeypatch):
    monkeypatch.setenv("JOURNEYSIM_CACHE_MB", "1")
    (tmp_path / "cache").mkdir()
    (tmp_path / "cache" / "mine.npy").write_bytes(bytes(10**6))
    keys, content = [f"{'a' * 64}-{number}-12" for number in range(3)], bytes(400_000)
    for key in keys[:2]:
        cache.put(key, content, len(content))
    for path in (tmp_path / "cache").iterdir():
        os.utime(path, (time.time() - 60,) * 2)
    assert cache.get(keys[0]).startswith(content)
    cache.put(keys[2], content, len(content))
    caches.FolderCache().evict()
    assert [cache.get(key) is not None for key in keys] == [True, False, True]
    assert (tmp_path / "cache" / "mine.npy").exists()


@pytest.mark.slow
def test_a_run_evicts_once_after_its_last_entry(tmp_path, monkeypatch):
    entries = []
    monkeypatch.setattr(
        caches, "_drop_oldest", lambda folder, _: entries.append(len([*folder.glob("*.npy")]))
    )
    run(build({}, {}, replications=3), out=tmp_path / "runs")
    assert entries == [3]


def test_entries_unused_for_two_weeks_are_removed_although_there_is_room(tmp_path):
    (tmp_path / "cache").mkdir()
    ages = {f"{'a' * 64}-0-24.npy": 15, f"{'b' * 64}-0-24.npy": 13, "mine.npy": 15}
    for name, days in ages.items():
        (tmp_path / "cache" / name).touch()
        os.utime(tmp_path / "cache" / name, (time.time() - days * 86_400,) * 2)
    caches.FolderCache().evict()
    assert [(tmp_path / "cache" / name).exists() for name in ages] == [False, True, True]


@pytest.mark.slow
def test_a_replication_of_the_main_example_takes_little_room(tmp_path):
    scenario = journeysim.load_scenario("lunch-hour")
    run(replace(scenario, options=scenario.options[:1]), replications=1, out=tmp_path / "runs")
    assert 0 < sum(path.stat().st_size for path in tmp_path.glob("cache/*")) < 85e6 / 16


@pytest.mark.slow
def test_replayed_talk_restores_every_opinion(monkeypatch):
    snapshots, stored = [], []
    take = SharedMonth.get_baseline_reputation
    monkeypatch.setattr(
        SharedMonth, "get_baseline_reputation", lambda month: snapshots.append(take(month)) or snapshots[-1]
    )
    monkeypatch.setattr(StoredBaseline, "to_bytes", lambda baseline, _: stored.append(baseline))
    news = {"date": "2027-01-10", "story": "bad", "reach": 50, "severity": 0.3}
    rivals = {"Old": {"share": 0.5}, "New": {"opens": "2027-02-01"}}
    market = {
        "months": 4,
        "events": {"Video": news},
        "rivals": rivals,
        "word_of_mouth": {"reviews": {"rating": 4}},
    }
    run(build({}, market), replications=1)
    replayed = [month for each in stored for month in replay_talk(each.warm.option_state.state, each.talk)]
    assert len(replayed) >= 4
    np.testing.assert_equal([*map(vars, replayed)], [*map(vars, snapshots)])


@pytest.mark.parametrize(
    "values",
    [
        [True, False],
        *([0, edge] for edge in (-128, -129, 127, 128, 32_768, 65_535, 65_536, -(2**31), 2**31)),
        [0.0, 0.0, 0.0, -0.0, np.nan, np.inf, 0.1],
    ],
)
def test_packed_arrays_keep_every_bit(values):
    grid = np.resize(values, (31, 43))
    arrays = [grid, grid.T, grid[:, ::2]]
    for written, read in zip(arrays, read_archive(write_archive(arrays, None), None), strict=True):
        assert (read.dtype, read.shape, read.tobytes()) == (written.dtype, written.shape, written.tobytes())


def test_concurrent_writers_leave_only_whole_entries(monkeypatch):
    monkeypatch.setenv("JOURNEYSIM_CACHE_MB", "1")

    def use(number):
        key, content = f"{'a' * 64}-{number % 5}-12", bytes([number % 5]) * 300_000
        caches.FolderCache().put(key, content, len(content))
        caches.FolderCache().evict()
        return caches.FolderCache().get(key) in (None, content + key.encode())

    with ThreadPoolExecutor(4) as threads:
        assert all(threads.map(use, range(100)))


@pytest.mark.slow
def test_the_command_reuses_through_its_workers(tmp_path):
    lines = []
    for options, flags in (({}, ()), ({"Two": TWO}, ()), ({"Fast": FAST}, ("--no-reuse",))):
        (tmp_path / "s.yaml").write_text(yaml.safe_dump(build(options, {}), sort_keys=False))
        done = command("run", "s.yaml", "--jobs", "2", *flags, folder=tmp_path)
        assert done.returncode == 0
        lines.append([line for line in done.stderr.splitlines() if "reused" in line])
    reused = (
        "reused from earlier runs: 2 simulations of Today, and the warm-up (--no-reuse switches this off)"
    )
    assert lines == [[], [reused], []]


def test_archive_returns_arrays_of_every_layout_and_notices_any_changed_byte():
    grid = np.arange(12.0).reshape(3, 4)
    arrays = [grid, grid.T, grid[:, ::2], np.array([True]), np.empty((0, 2), np.int16), np.float64(0.5)]
    archive = write_archive(arrays, None)
    for written, read in zip(arrays, read_archive(archive, None), strict=True):
        np.testing.assert_array_equal(read, written, strict=True)
    size = len(np.load(io.BytesIO(archive), allow_pickle=False))
    for at in range(len(archive) - size, len(archive)):
        assert read_archive(archive[:at] + bytes([archive[at] ^ 1]) + archive[at + 1 :], None) is None
