"""Claims of service training about how each part of a branch affects the customer experience.

These tests need no market. Every option serves the same customers on the same days at the city branch, and
each effect must be statistically significant.
"""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import numpy as np
import polars as pl
import pytest
from tests.conftest import ROOT
from tests.support.market.claims import assert_falls, assert_rises

from journeysim.answer.finished_run import Run, run
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario

DAYS, REPLICATIONS = 10, 6
TRAINED = {
    f"staff.{group}.attentive_share": 1.0 for group in ("greeters", "tellers", "advisers", "vip_window")
}
CROWDED = {"arrivals.volume_factor": 1.15}
MACHINES = {
    "staff.machines.count": 4,
    "touchpoints.welcome.next.cash.to": {"kiosk": 0.9, "counter": 0.1},
}


def partial_kiosk_awareness(told: float) -> dict[str, Any]:
    """Return changes to the city branch so that only 60% of regular customers know about the kiosk.

    Overall kiosk use is the same as in the map. A sign at the counter queue redirects a share ``told`` of the
    other customers.
    """
    regular = {
        "priority": 2,
        "patience": {"lognormal": {"median": "19.4 min", "sigma": 0.4}},
        "acceptable_wait": {"lognormal": {"median": "15 min", "sigma": 0.4}},
        "margin_per_year": 900,
    }
    needs = {"cash": (0.692, 0.395), "advice": (0.296, 0.593)}
    return {
        "segments.regular.share": 0.54,
        "segments.unaware": {"share": 0.36} | regular,
        **{
            f"needs.{need}.share": {"regular": share, "unaware": share, "vip": vip}
            for need, (share, vip) in needs.items()
        },
        "touchpoints.welcome.next": [
            {"to": "complaint_room", "when": {"need": "complaint"}},
            {"to": "appointment", "when": {"need": "booked_advice"}},
            {"to": "vip_counter", "when": {"segment": "vip"}},
            {"to": "kiosk", "when": {"need": "cash", "segment": "regular"}},
            {"to": {"kiosk": told, "counter": 1 - told}, "when": {"need": "cash"}},
            {"to": "counter"},
        ],
    }


UNEVEN = {
    f"touchpoints.{counter}.service_time.by_need.{need}.gamma.cv": 1.4
    for counter in ("counter", "vip_counter")
    for need in ("cash", "other")
}
LEVERS: dict[str, dict[str, Any]] = {
    "Process": {"touchpoints.kiosk.failure_rate": 0.0},
    "Staff training": TRAINED,
    "Roster": {"staff.tellers.count": 6},
    "Self-service": MACHINES,
    "Crowded": CROWDED,
    "Crowded, self-service": CROWDED | MACHINES,
    "Signs": {"queues.counter_line.waiting_conditions": ["seated", "informed", "explained", "fair"]},
    "Rest area": {
        "queues.counter_line.waiting_conditions": ["seated", "informed", "comfortable", "occupied"]
    },
    "Bare hall": {"queues.counter_line.waiting_conditions": []},
    "VIPs wait like all": {"segments.vip.acceptable_wait": {"lognormal": {"median": "15 min", "sigma": 0.4}}},
    "VIPs alike": {"segments.vip.encounter_weight": 1},
    "VIPs alike, trained": {"segments.vip.encounter_weight": 1, **TRAINED},
    "VIPs last": {"staff.tellers.serves": ["counter_line", "vip_line"]},
    "Smiles": {"staff.greeters.attentive_share": 1.0},
    "Slow back office": {"touchpoints.approval.service_time": {"gamma": {"mean": "6 min", "cv": 0.5}}},
    "Careless back office": {"touchpoints.form_check.failure_rate": 0.3},
    "Complaint desk": {
        "queues.complaint_line.waiting_conditions": ["seated", "comfortable"],
        "staff.advisers.attentive_share": 1.0,
    },
    "Uneven service": UNEVEN,
    "Half knowing": partial_kiosk_awareness(0.0),
    "A sign": partial_kiosk_awareness(0.5),
}


@pytest.fixture(scope="module")
def branch() -> Run:
    """Run the shipped city branch with one option for each lever."""
    document = {
        "scenario": "Levers",
        "journey": "city-branch.yaml",
        "days": DAYS,
        "replications": REPLICATIONS,
        "seed": 3,
        "options": {"Today": {}} | {name: {"set": changes} for name, changes in LEVERS.items()},
    }
    text = json.dumps(document)
    return run(parse_scenario(text, "levers.yaml", ROOT / "journeys"), jobs=1, steps=False)


def values(found: Run, option: str, metric: str, scope: str = "all", name: str = "") -> np.ndarray:
    """Return a metric's value in each replication."""
    rows = found.metrics.filter(
        (pl.col("option") == option)
        & (pl.col("scope") == scope)
        & (pl.col("name") == name)
        & (pl.col("metric") == metric)
    )
    assert rows.height == found.scenario.replications
    return rows.sort("replication")["value"].to_numpy()


def gain(
    found: Run, option: str, metric: str, scope: str = "all", name: str = "", less: str | None = None
) -> np.ndarray:
    """Return the paired differences from the baseline or from another option, by replication."""
    other = found.scenario.baseline if less is None else less
    return values(found, option, metric, scope, name) - values(found, other, metric, scope, name)


@pytest.mark.slow
@pytest.mark.parametrize("lever", ["Process", "Staff training", "Roster", "Signs", "Rest area"])
def test_each_lever_improves_visit_scores(branch: Run, lever: str) -> None:
    """Process, staff training, rosters, signs and a rest area are each tested separately."""
    assert_rises(gain(branch, lever, "score_mean"))


@pytest.mark.slow
def test_self_service_cuts_waits_and_helps_when_crowded(branch: Run) -> None:
    """A machine scores lower than an attentive teller, so self-service helps most where waits are long."""
    assert_falls(gain(branch, "Self-service", "wait_mean_min"), by=0.5)
    crowded = gain(branch, "Crowded, self-service", "score_mean", less="Crowded")
    assert_rises(crowded)
    assert_rises(crowded - gain(branch, "Self-service", "score_mean"))


@pytest.mark.slow
def test_comfort_shortens_the_perceived_wait(branch: Run) -> None:
    """The same actual wait feels shorter with a rest area and longer in a bare hall."""
    for option in ("Rest area", "Bare hall"):
        assert (gain(branch, option, "wait_mean_min") == 0).all()
    assert_rises(gain(branch, "Rest area", "wait_score_mean"), by=0.01)
    assert_falls(gain(branch, "Bare hall", "wait_score_mean"), by=0.01)


@pytest.mark.slow
def test_vips_want_shorter_waits(branch: Run) -> None:
    """VIPs wait less because they have priority, and they dislike waits that other customers accept."""
    assert_rises(gain(branch, "VIPs last", "wait_mean_min", "segment", "vip"), by=0.5)
    assert_falls(gain(branch, "VIPs last", "score_mean", "segment", "vip"), by=0.05)
    assert_falls(gain(branch, "VIPs last", "wait_mean_min", "segment", "regular"))
    assert (gain(branch, "VIPs wait like all", "wait_mean_min", "segment", "vip") == 0).all()
    assert_rises(gain(branch, "VIPs wait like all", "score_mean", "segment", "vip"), by=0.05)
    assert (gain(branch, "VIPs wait like all", "score_mean", "segment", "regular") == 0).all()


@pytest.mark.slow
def test_vips_want_personal_service(branch: Run) -> None:
    """Attentive staff raise VIPs' scores more than they would with an ordinary encounter weight."""
    vip = ("score_mean", "segment", "vip")
    trained = gain(branch, "Staff training", *vip)
    as_others = gain(branch, "VIPs alike, trained", *vip, less="VIPs alike")
    assert_rises(trained - as_others, by=0.005)
    assert (gain(branch, "VIPs alike", "score_mean", "segment", "regular") == 0).all()


@pytest.mark.slow
def test_regular_customers_value_a_friendly_greeting(branch: Run) -> None:
    assert_rises(gain(branch, "Smiles", "score_mean", "segment", "regular"), by=0.001)
    assert (gain(branch, "Smiles", "wait_mean_min") == 0).all()


@pytest.mark.slow
def test_back_office_affects_the_customer_experience(branch: Run) -> None:
    """A slow supervisor holds up the teller and lowers visit scores, and form errors lower them too."""
    assert_rises(gain(branch, "Slow back office", "wait_mean_min", "touchpoint", "counter"), by=0.5)
    assert_falls(gain(branch, "Slow back office", "score_mean", "touchpoint", "counter"))
    assert_falls(gain(branch, "Slow back office", "score_mean"), by=0.02)
    assert (gain(branch, "Careless back office", "wait_mean_min") == 0).all()
    assert_falls(gain(branch, "Careless back office", "score_mean"), by=0.02)


@pytest.mark.slow
def test_variable_service_times_satisfy_fewer_customers(branch: Run) -> None:
    """Service times have the same mean as in the baseline and twice the standard deviation."""
    today, uneven = (values(branch, one, "service_mean_min") for one in ("Today", "Uneven service"))
    assert uneven.mean() == pytest.approx(today.mean(), rel=0.03)
    assert_falls(gain(branch, "Uneven service", "good_visits_fraction"))


@pytest.mark.slow
def test_better_complaint_room_raises_complainants_scores(branch: Run) -> None:
    assert_rises(gain(branch, "Complaint desk", "score_mean", "touchpoint", "complaint_room"))


def test_needs_and_touchpoints_are_many_to_many() -> None:
    """One need uses several touchpoints, and one touchpoint serves several needs."""
    document = {"scenario": "Needs", "journey": "city-branch.yaml", "days": 5, "replications": 1, "seed": 3}
    found = run(parse_scenario(json.dumps(document), "needs.yaml", ROOT / "journeys"), jobs=1)
    pairs = found.steps.select("need", "touchpoint").unique()
    used = {need: set(pairs.filter(pl.col("need") == need)["touchpoint"]) for need in pairs["need"].unique()}
    assert set(used) == {"cash", "advice", "booked_advice", "complaint"}
    assert {"counter", "adviser", "approval"} <= used["advice"]
    assert {"counter", "kiosk", "approval"} <= used["cash"]
    assert not set(used) & set(pairs["touchpoint"])


@pytest.mark.slow
def test_customers_unaware_of_the_kiosk_wait_longer(branch: Run) -> None:
    """Unaware customers queue at the counter. A sign redirects some, which shortens everyone's wait."""
    unaware = values(branch, "Half knowing", "wait_mean_min", "segment", "unaware")
    assert_rises(unaware - values(branch, "Half knowing", "wait_mean_min", "segment", "regular"), by=1)
    for segment in ("unaware", "regular"):
        assert_falls(gain(branch, "A sign", "wait_mean_min", "segment", segment, less="Half knowing"))


KNOWLEDGE = """\
journey: Who knows of the kiosk
hours: {open: 09:00, close: 13:00}
segments:
  knows: {share: 0.5, patience: {constant: 2 h}}
  does_not: {share: 0.5, patience: {constant: 2 h}}
needs: {cash: {share: 1, start: door}}
arrivals: {per_hour: 40}
staff:
  machines: {count: 3, serves: [kiosk_line], kind: machine}
  tellers: {count: 2, serves: [line]}
queues: {kiosk_line: {}, line: {}}
touchpoints:
  door:
    stage: Arrive
    service_time: {constant: 1 s}
    next:
      - {to: kiosk, when: {segment: knows}}
      - {to: sign}
  sign:
    stage: Arrive
    lane: back
    service_time: {constant: 1 s}
    next: [{to: kiosk, name: told, probability: 0}, {to: counter}]
  kiosk: {stage: Transact, queue: kiosk_line, service_time: {gamma: {mean: 3 min, cv: 0.7}}}
  counter: {stage: Transact, queue: line, service_time: {gamma: {mean: 5 min, cv: 0.7}}}
"""


@pytest.mark.slow
def test_unaware_customers_use_the_kiosk_only_when_told(tmp_path: Any) -> None:
    """A minimal map allows every step to be checked."""
    (tmp_path / "map.yaml").write_text(KNOWLEDGE)
    text = (
        "scenario: Knowledge\njourney: map.yaml\ndays: 20\nreplications: 4\nseed: 2\n"
        "options: {Today: {}, A sign: {set: {touchpoints.sign.next.told.probability: 0.5}}}\n"
    )
    found = run(parse_scenario(text, "s.yaml", tmp_path), jobs=1, steps=True)
    today = found.steps.filter(pl.col("option") == "Today")
    assert set(today.filter(pl.col("touchpoint") == "counter")["segment"]) == {"does_not"}
    waits = {who: values(found, "Today", "wait_mean_min", "segment", who) for who in ("knows", "does_not")}
    assert (waits["does_not"] > waits["knows"] + 1).all()
    assert gain(found, "A sign", "wait_mean_min", "segment", "does_not").max() < -0.5
    assert gain(found, "A sign", "score_mean", "segment", "does_not").min() > 0


@pytest.fixture(scope="module")
def online() -> Run:
    """Run the first 15 days of scenarios/go-online.yaml without its market."""
    scenario = load_scenario(ROOT / "scenarios/go-online.yaml")
    return _run_without_market(scenario, days=15, replications=3)


def _run_without_market(scenario: Any, days: int, replications: int) -> Run:
    """Run a scenario's options without the market."""
    options = tuple(replace(option, market=None, days=option.days[:days]) for option in scenario.options)
    return run(replace(scenario, options=options, replications=replications), jobs=1, steps=False)


@pytest.mark.slow
def test_moving_business_online_shortens_waits(online: Run) -> None:
    """App users skip the queue and shorten it for others, but app failures send them to the branch."""
    app, shaky = gain(online, "App", "wait_mean_min"), gain(online, "Shaky app", "wait_mean_min")
    assert app.max() < -0.3
    assert (app < shaky).all()
    assert (shaky < 0).all()
    at_the_counter = gain(online, "App", "score_mean", "touchpoint", "counter")
    assert at_the_counter.min() > 0.02
    assert (gain(online, "Shaky app", "score_mean") < gain(online, "App", "score_mean")).all()


@pytest.mark.slow
def test_one_mortgage_takes_six_phone_calls() -> None:
    """Compare contacts per case in the six-calls map with an option that needs only one meeting."""
    scenario = load_scenario(ROOT / "scenarios/six-calls.yaml")
    found = _run_without_market(scenario, days=100, replications=2)
    today = values(found, "Six contacts", "contacts_per_case")
    assert today.mean() == pytest.approx(5.8, abs=0.25)
    assert values(found, "One long talk", "contacts_per_case").max() < 2
    assert gain(found, "One long talk", "score_mean").min() > 0.02
