"""Same-day contacts give the same results as if the whole day were simulated again after each of them."""

import json
import random
from dataclasses import replace

import numpy as np
import pytest
from hypothesis import given, settings, strategies as st
from tests.support.branch.days import changed, differences, make_journey, with_log
from tests.support.branch.queue_rules import add_queue_rules
from tests.support.branch.random_maps import branch_maps
from tests.support.claims import MONDAY, describe_days

import journeysim
from journeysim.branch.cases.endings import CaseTracker
from journeysim.branch.cases.follow_ups import PendingContacts
from journeysim.branch.cases.reference.scheduler import ReferenceScheduler
from journeysim.branch.day_engine import DayEngine
from journeysim.branch.engines.custom_processes import attach_processes
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import ENGINES, simulate_batches
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.teach.npv_need import omit_npv

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")

FILE = {"lane": "back", "without_customer": True}
BACK_SOON = {"to": "desk", "after": {"constant": "4 min"}, "probability": 0.4}
LEAVE = {"to": "leave"}
DESK = {
    "journey": "Help desk",
    "hours": {"mon-fri": "09:00-10:00"},
    "arrivals": {"per_hour": 20},
    "segments": {"all": {"share": 1, "margin_per_year": 90}},
    "needs": {"help": {"share": 1, "start": "desk"}},
    "staff": {"clerks": {"count": 3, "cost_per_hour": 23, "time_factor": 0.9}},
    "touchpoints": {"desk": {"served_by": "clerks", "service_time": "4 min", "next": [BACK_SOON, LEAVE]}},
}
OUTCOME = {
    "outcomes": {"helped": {"kind": "success"}},
    "touchpoints.desk.next": [BACK_SOON, LEAVE | {"outcome": "helped"}],
}
FILES = OUTCOME | {
    "touchpoints.desk.next": [{"to": "file", "probability": 0.5}, LEAVE | {"outcome": "helped"}],
    "touchpoints.file": FILE | {"served_by": "clerks", "service_time": "5 min", "next": "desk"},
}
APP = {"channel": "app", "service_time": "1 min", "next": [BACK_SOON | {"to": "app"}, LEAVE]}
CHANGES = {
    "returns": {},
    "more returns than first visits": {"touchpoints.desk.next": [BACK_SOON | {"probability": 0.95}, LEAVE]}
    | {"staff.clerks.count": 9},
    "many steps in a visit": {
        "touchpoints.desk.next": [{"to": "desk", "probability": 0.7}, BACK_SOON, LEAVE],
        "touchpoints.desk.service_time": "1 min",
    },
    "files": FILES,
    "a conversation": FILES
    | {
        "touchpoints.desk.wrap_up": "1 min",
        "touchpoints.desk.next": "sign",
        "touchpoints.sign": {"served_by": "clerks", "same_server": True, "service_time": "1 min"},
        "touchpoints.sign.next": FILES["touchpoints.desk.next"],
    },
    "appointments": {
        "arrivals.appointments": {"every": "10 min", "need": "help", "lateness": "2 min"},
        "queues": {"desk": {"last_ticket": "09:40"}},
    },
    "an app": {"touchpoints.desk.next": APP["next"], "touchpoints.app": APP},
    "an app before the queue": {
        "needs.help.start": "app",
        "touchpoints.desk.next": "leave",
        "touchpoints.app": APP | {"next": [APP["next"][0], {"to": "desk"}]},
    },
}


class Hurry(journeysim.OwnRules):
    def service_min(self, visit, touchpoint):
        return 1 + visit.luck("pace") if visit.queue_length("desk") else None


def relieve(env, branch):
    while True:
        yield branch.until(lambda: branch.queue_length("desk") > 0)
        branch.record("relief", branch.luck("who"))
        branch.add_staff("clerks")
        yield env.timeout(6)
        branch.remove_staff("clerks")


def force_repetition(patch):
    """Use the scheduler in Python, and have it start the whole day again after each contact."""
    patch.setattr("journeysim.branch.simulate.CaseTracker", lambda *a: CaseTracker(*a[:-1], False))
    patch.setattr(ReferenceScheduler, "_open_live_day", lambda *_: False)
    patch.setattr(ReferenceScheduler, "_update_branch", lambda self, *_: setattr(self, "_must_restart", True))


def simulate(maps, engine="compiled", rules=None, follows_all=True):
    """Simulate one day with each map."""
    days = list_open_days(maps[0], MONDAY, len(maps))
    options = {"engine": engine, "rules": rules, "pending": PendingContacts(days), "follows_all": follows_all}
    pairs = zip(maps, days, strict=True)
    return [next(simulate_batches(each, [day], RandomStreams(5, 0), **options)) for each, day in pairs]


def describe(batch):
    cases = batch.followed and vars(batch.followed) | {"away": describe_days(batch.followed.away)}
    return batch.arrivals.case, batch.arrivals.tick, batch.records, cases


def compare_with_repetition(maps, **options):
    """Assert that both engines agree with repetition, and return the number of later contacts on day 1."""
    with pytest.MonkeyPatch.context() as patch:
        force_repetition(patch)
        expected = simulate(maps, **options)
    for engine in ENGINES:
        for found, repeated in zip(simulate(maps, engine, **options), expected, strict=True):
            assert differences(found.steps, repeated.steps) == []
            np.testing.assert_equal(describe(found), describe(repeated))
    return np.count_nonzero(expected[0].arrivals.contact > 1)


@pytest.fixture
def whole_days(monkeypatch):
    """The days that are simulated as a whole, once for each time."""
    seen, simulate_days = [], DayEngine.simulate_days

    def watch(engine, days, draws):
        seen.append((engine.processes.option, days[0].date))
        return simulate_days(engine, days, draws)

    monkeypatch.setattr(DayEngine, "simulate_days", watch)
    return seen


@pytest.mark.slow
@pytest.mark.parametrize("name", CHANGES)
def test_contacts_have_the_same_effect_without_repeating_the_day(name, whole_days):
    journey = make_journey(changed(DESK, CHANGES[name]))
    assert compare_with_repetition([journey] * 2) > 3
    for engine in ENGINES:
        whole_days.clear()
        simulate([journey], engine)
        assert len(whole_days) <= 2


@pytest.mark.slow
@pytest.mark.parametrize("rules", [Hurry(), attach_processes(None, [relieve])], ids=["rules", "processes"])
def test_users_code_has_the_same_effect(rules):
    assert compare_with_repetition([make_journey(changed(DESK, FILES))] * 2, rules=rules) > 3


def test_replayed_customers_keep_their_service_times():
    journey = with_log(make_journey(DESK), [(540 + 3 * (n // 2), "all", "help") for n in range(24)])
    journey.arrivals._recorded = replace(
        journey.arrivals.recorded, service={"desk": np.linspace(0.1, 0.9, 24)}
    )
    assert compare_with_repetition([journey]) > 3


@pytest.mark.slow
def test_a_map_with_outcomes_knows_the_history_of_inherited_cases():
    before, after = changed(DESK, CHANGES["more returns than first visits"]), changed(DESK, OUTCOME)
    assert compare_with_repetition([make_journey(before), make_journey(after)], follows_all=False) > 3


@pytest.mark.slow
def test_an_option_with_processes_has_live_days_in_a_market(whole_days, monkeypatch):
    data = {
        "scenario": "Relief",
        "journey": changed(DESK, FILES | {"hours": {"mon": "09:00-10:00"}}),
        "market": {"customers": 200, "months": 1, "warm_up_months": 1},
        "options": {"Today": {}, "Relief": {}},
    }

    def run():
        scenario = omit_npv(parse_scenario(json.dumps(data)))
        return journeysim.run(scenario, processes={"Relief": [relieve]}, replications=1, jobs=1)

    live = run()
    relieved = [day for option, day in whole_days if option == "Relief"]
    assert 0 < len(relieved) == len(set(relieved))
    force_repetition(monkeypatch)
    repeated = run()
    assert live.metrics.equals(repeated.metrics)
    assert live.records.equals(repeated.records)


def add_returns(data, luck):
    """Let customers return, and ask about files on which the same staff work, in whole minutes."""
    steps = list(data["touchpoints"])
    for point in data["touchpoints"].values():
        enquiries = {"to": luck.choice(steps), "per_week": [9]}
        point["next"][:0] = [
            BACK_SOON | {"to": luck.choice(steps), "probability": 0.15},
            {"to": "file", "probability": 0.15, "status_enquiries": enquiries},
        ]
    onward = [{"to": luck.choice(steps), "probability": 0.5}, LEAVE | {"outcome": "helped"}]
    work = {"queue": "tray", "service_time": {"constant": f"{luck.choice([0, 3, 8])} min"}, "next": onward}
    for group in data["staff"].values():
        group["serves"].append("tray")
    return changed(
        data, {"outcomes": OUTCOME["outcomes"], "queues.tray": {}, "touchpoints.file": FILE | work}
    )


@pytest.mark.slow
@settings(max_examples=20, deadline=None)
@given(branch_maps(tied=True), st.integers(0, 999))
def test_random_maps_with_simultaneous_events(data, seed):
    luck, data = random.Random(seed), changed(data, {})
    if seed % 2:
        add_queue_rules(data, luck)
    compare_with_repetition([make_journey(add_returns(data, luck))] * 2)
