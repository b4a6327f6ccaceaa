"""Maps and scenarios made of Python objects: iterables, dicts and pandas values."""

from __future__ import annotations

import itertools
from datetime import time

import networkx as nx
import numpy as np
import pandas as pd
import polars as pl
import pytest
from pydantic import ValidationError
from scipy import stats
from tests.support.market.small_town import BRANCH, simulate, town

import journeysim
from journeysim import InputError, Journey, load_journey, load_scenario, what_if
from journeysim.utils.files import to_yaml

COUNT = "staff.tellers.count"
OPTIONS = {"Today": {}, "More": {"set": {"arrivals.per_hour": 6}}}
SCENARIO = {"scenario": "Small", "journey": BRANCH, "days": 1, "replications": 2, "options": OPTIONS}


def counts(scenario):
    return [option.journey.staff["tellers"].count for option in scenario.options]


@pytest.mark.parametrize(
    "values",
    [
        range(2, 5),
        {4, 2, 3},
        (count for count in (2, 3, 4)),
        map(int, "234"),
        dict.fromkeys((2, 3, 4)).keys(),
        {"a": 2, "b": 3, "c": 4}.values(),
        np.arange(2, 5),
        pd.RangeIndex(2, 5),
        pd.Series([2, 3, 4], index=["09:00", "10:00", "11:00"]),
        pl.Series([2, 3, 4]),
    ],
    ids=lambda values: type(values).__name__,
)
def test_grid_accepts_any_iterable(values):
    assert counts(what_if(BRANCH, grid={COUNT: values}, days=1)) == [1, 2, 3, 4]


@pytest.mark.parametrize("values", [range(0), 3, "23", (2, None), (2, object()), itertools.count(), {"a": 2}])
def test_invalid_grid_is_rejected(values):
    with pytest.raises(InputError):
        what_if(BRANCH, grid={COUNT: values}, days=1)


def test_other_lists_accept_iterables():
    scenario = what_if(BRANCH, remove=iter(["segments.old.margin_per_year"]), days=1)
    assert scenario.settings["remove"] == ["segments.old.margin_per_year"]


def test_constructor_and_loader_build_same_map():
    journey = Journey(**BRANCH)
    assert journey.to_dict() == load_journey(BRANCH).to_dict() == BRANCH
    assert journey.patched({COUNT: 3}).staff["tellers"].count == 3
    assert simulate(journey, days=1, replications=1)["Today"]["visits_per_day"] > 0
    with pytest.raises(InputError, match="did you mean line"):
        Journey(**BRANCH | {"staff": {"tellers": {"count": 1, "serves": ["lien"]}}})


def test_assignment_error_suggests_patched():
    journey = load_journey(BRANCH)
    with pytest.raises(ValidationError, match="patched"):
        journey.staff["tellers"].count = 5
    assert "patched" in dir(journey)
    assert "model_dump" not in dir(journey)


@pytest.mark.parametrize("index", [["09:00", "11:00"], [time(9), time(11)]])
def test_series_indexed_by_time_becomes_mapping(index):
    journey = load_journey(BRANCH).patched({"arrivals.per_hour": pd.Series([2, 4], index)})
    assert journey.to_dict()["arrivals"]["per_hour"] == {"09:00": 2, "11:00": 4}


def test_timedelta_is_accepted_and_scipy_distribution_gets_hint():
    journey, path = load_journey(BRANCH), "touchpoints.counter.service_time"
    changed = journey.patched({path: {"constant": pd.Timedelta(seconds=390)}})
    assert changed.to_dict()["touchpoints"]["counter"]["service_time"] == {"constant": "6.5 min"}
    with pytest.raises(InputError, match=r"OwnRules\.service_min"):
        journey.patched({path: stats.gamma(2)})


@pytest.mark.slow
def test_dict_and_string_changes_give_same_scenario(tmp_path):
    file = tmp_path / "small.yaml"
    file.write_text(to_yaml(SCENARIO))
    expected = load_scenario(file, changes=[f"{COUNT}=3"])
    assert counts(expected) == [3, 3]
    for scenario in (
        load_scenario(file, changes={COUNT: np.int64(3)}),
        load_scenario(file, changes=f"{COUNT}=3"),
        load_scenario(SCENARIO, changes={COUNT: 3}),
        load_scenario(SCENARIO | {"journey": load_journey(BRANCH)}, changes={COUNT: 3}),
        load_scenario(file).patched({COUNT: 2}).patched({COUNT: 3}),
    ):
        assert scenario.settings == expected.settings


def test_patched_scenario_keeps_settings_and_leaves_original_unchanged():
    original = load_scenario(SCENARIO, replications=7, seed=9)
    changed = original.patched({COUNT: 3})
    assert (changed.replications, changed.seed, counts(changed), counts(original)) == (7, 9, [3, 3], [1, 1])


def test_changes_apply_to_market_network_and_sampling():
    changes = {"market.months": 2, "market.network": nx.cycle_graph(400), "parameter_sampling": "random"}
    scenario = town().patched(changes)
    market = scenario.baseline_option.market
    assert (market.months, market.network.people, scenario.parameter_sampling) == (2, 400, "random")
    assert len(scenario.files) == 2


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"staff.tellers.cuont": 3}, "^changes: .*did you mean count"),
        ({COUNT: None}, "^changes: .*null"),
        ([(COUNT, 3)], "^changes: a mapping"),
    ],
)
def test_invalid_changes_are_rejected(changes, message):
    with pytest.raises(InputError, match=message):
        load_scenario(SCENARIO, changes=changes)


@pytest.mark.slow
def test_run_accepts_grid_for_map_and_scenario():
    grid = {COUNT: range(2, 4)}
    assert list(simulate(BRANCH, grid=grid, days=1, replications=1)) == ["Today", "2 tellers", "3 tellers"]
    assert list(simulate(SCENARIO, grid=grid)) == ["Today", "More", "2 tellers", "3 tellers"]


@pytest.mark.slow
def test_days_argument_overrides_scenario(tmp_path):
    file = tmp_path / "small.yaml"
    file.write_text(to_yaml(SCENARIO))
    expected = simulate(SCENARIO | {"days": 3})
    for scenario in (file, load_scenario(file)):
        assert simulate(scenario, days=3).metrics.equals(expected.metrics)
    assert simulate(load_scenario(BRANCH), days=3, replications=1).scenario.span == "3 days"


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda: journeysim.run("lunch-hour", days=3), "not days, hint: use months instead"),
        (lambda: journeysim.run("lunch-hour", options={"Today": {}}), "not a scenario"),
        (lambda: journeysim.run(SCENARIO, days=0), "days"),
        (lambda: what_if("lunch-hour", {}), "not a scenario"),
    ],
)
def test_incompatible_argument_gives_one_error(call, message):
    with pytest.raises(InputError, match=message) as error:
        call()
    assert len(error.value.problems) == 1
