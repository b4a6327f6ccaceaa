"""Helpers for market tests: a small branch, small markets and hand-built states."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from journeysim.answer.finished_run import Run, run
from journeysim.branch.sampling.catchment import DrawCache
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled.market_loops import BankAttraction
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.customers.state import State
from journeysim.market.dynamics.bank_choice import BankChoiceSet, build_attraction, build_choice_inputs
from journeysim.market.dynamics.moves import ChurnChoiceModel, build_interventions
from journeysim.market.parameters.behaviour import BankChoiceRules, Behaviour, ChurnRules
from journeysim.market.parameters.presets import load_behaviour
from journeysim.market.retention.churn import ChurnCalibration, build_hazard_inputs
from journeysim.market.settings import Market, ScoreDistribution
from journeysim.market.word_of_mouth import audience_size_cdf
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.scenario import Scenario
from journeysim.teach.npv_need import omit_npv
from journeysim.utils.files import to_yaml
from journeysim.utils.units import FloatArray, IntArray
from tests.support.branch.days import changed

SMALL: dict[str, Any] = {
    "journey": "Small branch",
    "hours": {"open": "09:00", "close": "11:00"},
    "segments": {
        "regular": {
            "share": 0.8,
            "priority": 2,
            "patience": {"exponential": {"mean": "9 min"}},
            "margin_per_year": 900,
        },
        "vip": {"share": 0.2, "acceptable_wait": {"constant": "3 min"}, "margin_per_year": 9000},
    },
    "needs": {
        "cash": {"share": {"regular": 0.8, "vip": 0.5}, "start": "counter"},
        "loan": {"share": {"regular": 0.2, "vip": 0.5}, "start": "counter"},
    },
    "arrivals": {
        "per_hour": {"09:00": 20, "10:00": 12},
        "day_of_week": dict.fromkeys(("wed", "thu", "fri", "sat", "sun"), 0),
    },
    "staff": {
        "tellers": {"count": 2, "serves": ["line"], "cost_per_hour": 60, "attentive_share": 0.7},
        "machines": {"count": 1, "serves": ["machine_line"], "kind": "machine"},
    },
    "queues": {"line": {"discipline": "priority"}, "machine_line": {"patience": "none"}},
    "touchpoints": {
        "counter": {
            "stage": "Transact",
            "queue": "line",
            "service_time": {"gamma": {"mean": "5 min", "cv": 0.7}},
            "moment_of_truth": True,
            "next": [{"to": "machine", "when": {"need": "cash"}, "probability": 0.4}, {"to": "leave"}],
        },
        "machine": {
            "stage": "Transact",
            "queue": "machine_line",
            "service_time": {"exponential": {"mean": "1 min"}},
            "blame": "product",
            "failure_rate": 0.05,
        },
    },
}
"""Two tellers and a machine, open for two hours on Mondays and Tuesdays, with about 32 visits a day."""

MARKET: dict[str, Any] = {
    "customers": 300,
    "months": 3,
    "warm_up_months": 1,
    "network": {"small_world": {"ties": 8, "rewire": 0.25}},
    "rivals": {"Rival A": {"share": 0.4}, "Rival B": {"share": 0.25, "score": {"mean": 0.1, "sd": 0.5}}},
}


def make_scenario(
    options: dict[str, Any] | None = None,
    market: dict[str, Any] | None = None,
    plan: dict[str, Any] | None = None,
    folder: Path | None = None,
    **head: Any,
) -> Scenario:
    """Build a small market scenario; ``market`` and ``plan`` change values by dotted path."""
    data = {
        "scenario": "Small market",
        "replications": 2,
        "seed": 5,
        "journey": changed(SMALL, plan or {}),
        "market": changed(MARKET, market or {}),
        "options": options or {"Today": {}},
    }
    return parse_scenario(to_yaml(data | head), "scenario.yaml", folder)


def run_months(scenario: Scenario, **arguments: Any) -> Run:
    """Run only the reported months, as a lesson does, for a test that reads no money.

    A small market costs the same for each month almost whatever its size, so this is the way to save time.
    """
    return run(omit_npv(scenario), **{"jobs": 1, "steps": False, "progress": None, **arguments})


def scored_market(
    ours: ScoreDistribution, rival: ScoreDistribution, months: int = 3, **changes: Any
) -> Market:
    """Build a market in which every bank has a given score distribution; the map supplies only arrivals."""
    found = make_scenario(market={"months": months}).options[0].market
    assert found is not None
    named = [ours, rival, rival]
    banks = tuple(replace(bank, scores=shape) for bank, shape in zip(found.banks, named, strict=True))
    return replace(found, banks=banks, **changes)


def behaviour_with(**values: Any) -> Behaviour:
    """Return the default behaviour with changes; write dots in paths as double underscores."""
    changes = {path.replace("__", "."): value for path, value in values.items()}
    return load_behaviour({"preset": "rules-of-thumb", "set": changes}).behaviour


def make_state(bank: list[int], banks: int = 2, **values: Any) -> State:
    """Build a state of neutral, long-standing customers of the given banks, overridden by ``values``."""
    people = len(bank)
    found = State(
        segment=np.zeros(people, dtype=np.int64),
        bank=np.array(bank, dtype=np.int64),
        tenure=np.full(people, 24),
        visits=np.ones(people, dtype=np.int64),
        idle=np.zeros(people, dtype=np.int64),
        satisfaction=np.zeros(people),
        memory=np.zeros((3, people)),
        disposition=np.zeros(people),
        heard=np.zeros((banks, people)),
        known=np.full((banks, people), np.nan),
        left_bank=np.full(people, -1, dtype=np.int64),
        left_month=np.zeros(people, dtype=np.int64),
    )
    for name, value in values.items():
        array = getattr(found, name)
        array[...] = value
    return found


def others(state: State) -> BankAttraction:
    """Return the attraction of the other banks when all banks are open and equally large."""
    count = state.banks
    names, there = tuple(map(str, range(count))), np.ones(count, dtype=bool)
    banks = BankChoiceSet.from_shares(names, np.full(count, 1 / count), there, np.zeros(count))
    return build_attraction(state, banks, behaviour_with().choosing)


def make_move_model(
    state: State,
    *,
    banks: BankChoiceSet | None = None,
    usual: ChurnCalibration | None = None,
    leaving: ChurnRules | None = None,
    choosing: BankChoiceRules | None = None,
    constants: FloatArray | None = None,
    distance: FloatArray | None = None,
    has_closed: bool = False,
    **changes: Any,
) -> ChurnChoiceModel:
    """Build the churn and choice model without peer effects; ``changes`` are interventions."""
    count, segments = state.banks, int(state.segment.max()) + 1
    banks = banks or BankChoiceSet.from_shares(
        tuple(map(str, range(count))), np.ones(count), np.ones(count, bool), np.zeros(count)
    )
    usual = usual or ChurnCalibration(np.zeros(count), np.ones((count, segments)))
    leaving, choosing = leaving or behaviour_with().churn, choosing or behaviour_with().choosing
    constants = np.zeros((count, segments)) if constants is None else constants
    return ChurnChoiceModel(
        state,
        (state.bank == 0) & (state.tenure >= 12),
        banks,
        build_hazard_inputs(state, np.zeros(state.people), usual, leaving),
        build_attraction(state, banks, choosing),
        build_choice_inputs(state, banks, constants, choosing, distance, has_closed=has_closed),
        build_interventions(**changes),
    )


def sample_choices(
    state: State,
    banks: BankChoiceSet,
    constants: FloatArray,
    rules: BankChoiceRules,
    streams: RandomStreams,
    *,
    newcomers: bool,
) -> IntArray:
    """Sample each person's new bank when everyone churns or is replaced by a newcomer."""
    certain = {
        "died": 1e6 * newcomers,
        "moved": 0.0,
        "other_relationships": 1e6 * (not newcomers),
        "rival": 0.0,
    }
    leaving = behaviour_with().churn.model_copy(update=certain)
    model = make_move_model(state, banks=banks, leaving=leaving, choosing=rules, constants=constants)
    moves = model.sample_churn_and_choice(0, streams, DrawCache()).moves
    assert moves.person.size == state.people
    return moves.destination


def make_visits(
    person: list[int],
    score: list[float],
    bank: list[int] | None = None,
    harm: Sequence[Sequence[float] | np.ndarray] | None = None,
    day: int = 3,
) -> Visits:
    """Build visits in the given order, each with its own draw id; ``harm`` is by cause and defaults to 0."""
    count = len(person)
    return Visits(
        person=np.array(person, dtype=np.int64),
        bank=np.array(bank or [0] * count, dtype=np.int64),
        score=np.array(score, dtype=np.float64),
        harm=np.zeros((3, count)) if harm is None else np.array(harm, dtype=np.float64),
        served=np.ones(count, dtype=bool),
        begins=np.ones(count, dtype=bool),
        time=np.arange(count),
        luck_address=DrawId.of(np.arange(count), 7, np.full(count, day)),
    )


def audience_size_quantile(u: np.ndarray[Any, Any], mean: float, dispersion: float) -> np.ndarray[Any, Any]:
    """Return the quantiles of the audience size at the probabilities ``u``."""
    return np.searchsorted(audience_size_cdf(mean, dispersion), u, side="right")
