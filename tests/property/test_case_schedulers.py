"""The compiled scheduler of open cases agrees with its reference in Python, bit for bit."""

import json

import numpy as np
import pytest
from polars.testing import assert_frame_equal
from tests.support.branch.days import changed, differences, make_journey
from tests.support.case_maps import draw_back_office
from tests.support.claims import MONDAY, claims, describe_days, work

from journeysim.branch.cases.endings import CaseTracker
from journeysim.branch.cases.follow_ups import PendingContacts
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import ENGINES, simulate_batches
from journeysim.market.projection.metrics import list_metrics_of_horizon
from journeysim.market.projection.replication import project_options
from journeysim.market.settings import MarketOption
from journeysim.scenario.loading.scenario_loader import parse_scenario

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
SEEDS = [
    *range(2),
    *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(2, 24)),
    *(pytest.param(seed, marks=pytest.mark.claims) for seed in range(24, 200)),
]


def simulate(maps, engine):
    """Simulate some days with each map in turn, which takes over a copy of the open cases."""
    days = list_open_days(maps[0], MONDAY, 4 * len(maps))
    pending, batches = PendingContacts(days), []
    for number, journey in enumerate(maps):
        pending, own = pending.carry_over(days), days[4 * number : 4 * number + 4]
        batches += simulate_batches(
            journey, own, RandomStreams(7, 1), engine=engine, pending=pending, follows_all=True
        )
    return batches


def describe_cases(batch):
    cases = vars(batch.followed) | {"away": describe_days(batch.followed.away)}
    cases["withdrawals"] = repr(cases["withdrawals"])  # their paths hold arrays
    return {key: value.tolist() if isinstance(value, np.ndarray) else value for key, value in cases.items()}


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_schedulers_agree_while_the_map_changes(seed):
    first, second = (make_journey(draw_back_office(each)) for each in (seed, seed + 1000))
    compiled, reference = (simulate([first, first, second, first], engine) for engine in ENGINES)
    assert any(day.steps for batch in compiled for day in batch.followed.away)
    for one, other in zip(compiled, reference, strict=True):
        assert differences(one.steps, other.steps) == []
        assert describe_cases(one) == describe_cases(other)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.claims) for seed in range(1, 8))])
def test_schedulers_agree_in_a_market_that_customers_leave(seed, monkeypatch):
    changes = {f"segments.{name}.margin_per_year": 100 for name in ("young", "old")}
    changes |= {"hours": {"mon-tue": "09:00-17:00"}, "touchpoints.check.starting_backlog": 6}
    options = {"Today": {}, "Slower": {"set": {"touchpoints.check.service_time": "3 h"}}}
    market = {"customers": 200, "months": 1, "warm_up_months": 1}
    journey = changed(draw_back_office(seed), changes)
    scenario = parse_scenario(
        json.dumps({"scenario": "Files", "journey": journey, "market": market, "options": options})
    )
    chosen = [MarketOption(each.name, each.market, each.behaviour) for each in scenario.options]

    def project():
        projections = project_options(chosen, 0, seed=2, replication=0, target_wait_min=10, keep_steps=True)
        return [(each.build_steps_table(), list_metrics_of_horizon(each)) for each in projections]

    compiled = project()
    # The SimPy engine would take minutes, so only the scheduler is replaced.
    monkeypatch.setattr("journeysim.branch.simulate.CaseTracker", lambda *a: CaseTracker(*a[:-1], False))
    for (steps, metrics), (reference_steps, reference_metrics) in zip(compiled, project(), strict=True):
        assert_frame_equal(steps, reference_steps, check_exact=True)
        np.testing.assert_equal(metrics, reference_metrics)


@pytest.mark.parametrize("engine", ENGINES)
def test_the_gap_in_a_markets_day_numbers_takes_no_time(engine):
    journey = make_journey(claims(1, {"work": work({"constant": "2 days"})}))
    monday, *later = list_open_days(journey, MONDAY, 3)
    later = [day._replace(number=day.number + 50) for day in later]
    pending = PendingContacts([monday, *later], range(monday.number + 1, monday.number + 51))
    streams = RandomStreams(7, 1)
    list(simulate_batches(journey, [monday], streams, engine=engine, pending=pending))
    pending = pending.carry_over([monday, *later])
    tuesday, wednesday = (
        sum(day.counts["done", "work"] for day in batch.followed.away)
        for batch in simulate_batches(journey, later, streams, engine=engine, pending=pending)
    )
    assert tuesday == 0 < wednesday
