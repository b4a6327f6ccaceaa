"""Workloads for the C code, which ``tests/unit/test_compiled.py`` runs in a process with the sanitizers."""

from __future__ import annotations

import json
from copy import deepcopy
from random import Random

import numpy as np
import pytest

import journeysim
from journeysim import compiled
from journeysim.scenario.loading.scenario_loader import parse_scenario
from tests.property import (
    test_blocks as blocks,
    test_branch_engines as engines,
    test_case_schedulers as schedulers,
    test_dated_waits as dated,
    test_live_day as live,
)
from tests.support.branch.days import BUSY, EVERYTHING, changed, make_journey, simulate_test_batches
from tests.support.branch.queue_rules import add_queue_rules
from tests.support.market.small_markets import make_scenario


def simulate_queue_rules() -> None:
    for seed in range(20):
        for data in (BUSY, EVERYTHING):
            journey = make_journey(add_queue_rules(deepcopy(data), Random(seed)))
            rules = None if seed else engines.HashedRules(journey)
            for batch in simulate_test_batches(journey, 2, engine="compiled", rules=rules):
                batch.compute_totals(10)


def simulate_a_crowd() -> None:
    """Have enough events pending for the engine to keep them in a heap."""
    crowd = changed(
        BUSY, {"arrivals.volume_factor": 60, "staff.greeters.count": 50, "staff.tellers.count": 100}
    )
    simulate_test_batches(make_journey(crowd), 1, engine="compiled")


def simulate_cases() -> None:
    for seed in range(12):
        first, second = (make_journey(schedulers.draw_back_office(each)) for each in (seed, seed + 1000))
        schedulers.simulate([first, second], "compiled")
    schedulers.test_the_gap_in_a_markets_day_numbers_takes_no_time("compiled")
    for seed in range(6):
        dated.simulate_with_gap(make_journey(dated.draw_dated_map(seed)), "compiled")
    for changes in live.CHANGES.values():
        live.simulate([make_journey(changed(live.DESK, changes))] * 2)
    for seed in range(12):
        blocks.score(make_journey(blocks.draw_block_map(seed)), kept=False)


def simulate_markets() -> None:
    options = {
        "Today": {},
        "One teller": {"set": {"staff.tellers.count": 1}},
        "Calls": {"set": {"market.programmes.Calls": {"win_back": 0.5, "cost_each": 3}}},
        "Follow-up": {"set": {"market.programmes.Calls": {"follow_up": 0.5}}},
    }
    str(journeysim.run(make_scenario(options, {"months": 2}), jobs=1))
    margins = {f"segments.{name}.margin_per_year": 100 for name in ("young", "old")}
    journey = changed(schedulers.draw_back_office(0), margins | {"hours": {"mon-tue": "09:00-17:00"}})
    market = {"customers": 200, "months": 1, "warm_up_months": 1, "network": {"scale_free": {"ties": 4}}}
    files = {"scenario": "Files", "journey": journey, "market": market, "options": {"Today": {}}}
    journeysim.run(parse_scenario(json.dumps(files)), replications=1, jobs=1)


def replay_queue() -> None:
    """Replay a day with a break and a shift that never serves, and a day without staff."""
    within_target = np.zeros(2, np.int64)
    days = compiled.ReplayArgs(
        days=2,
        customer=np.array([0, 4, 5]),
        arrived=np.array([0.0, 1.0, 19.0, 99.0, 5.0]),
        work_min=np.full(5, 8.0),
        patience_min=np.full(5, 5.0),
        shift=np.array([0, 2, 2]),
        time_factor=np.ones(2),
        span=np.array([0, 2, 2]),
        begin=np.array([0.0, 20.0]),
        end=np.array([10.0, 30.0]),
        no_show_min=0.5,
        between_min=0.0,
        target_min=2.0,
        free_since=np.zeros(2),
        within_target=within_target,
    )
    compiled.replay_queue(days)
    assert within_target.tolist() == [2, 0]


def run_small_models() -> None:
    """Reach every part of the library within seconds."""
    simulate_queue_rules()
    simulate_a_crowd()
    simulate_cases()
    simulate_markets()
    replay_queue()


def run_property_tests() -> None:
    """Try random and shipped maps, and extreme parameters."""
    from tests.property import test_experience, test_market_kernels, test_market_spread

    # The reference engine has no C code. Other tests compare its results.
    engines.ENGINES = ("compiled", "compiled")
    engines.test_engines_agree()
    engines.test_engines_agree_on_maps_with_all_features()
    for path in engines.SHIPPED:
        engines.test_engines_agree_on_shipped_maps(path)
    test_experience.test_every_visit_is_scored_within_bounds()
    test_market_kernels.test_satisfaction_and_memory_stay_within_bounds()
    test_market_kernels.test_extreme_parameters_give_valid_probabilities()
    test_market_spread.test_recipients_are_distinct_and_neighbours_come_first()
    test_market_spread.test_cascade_follows_ties_to_new_recipients()
    for seed in range(24):
        schedulers.test_schedulers_agree_while_the_map_changes(seed)
        dated.test_compiled_waits_equal_their_reference(seed, has_log=seed % 2 == 1)
    with pytest.MonkeyPatch.context() as monkeypatch:
        schedulers.test_schedulers_agree_in_a_market_that_customers_leave(0, monkeypatch)
    live.test_random_maps_with_simultaneous_events()
