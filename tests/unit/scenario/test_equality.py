"""Maps and scenarios can be compared, hashed, copied and pickled."""

from __future__ import annotations

import copy
import pickle

import networkx as nx
import pytest

import journeysim

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")


def load_replayed(folder, last="10:00"):
    (folder / "log.csv").write_text(f"time,wait\n2027-03-01 09:30,\n2027-03-01 {last},2\n", encoding="utf-8")
    (folder / "map.yaml").write_text(
        "journey: Shop\narrivals: {from_log: {file: log.csv, time: time, observed: {wait: wait}}}\n"
        "touchpoints: {desk: {served_by: clerks, service_time: 3 min}}\n",
        encoding="utf-8",
    )
    return journeysim.load_journey(folder / "map.yaml")


def list_copies(original):
    return [copy.copy(original), copy.deepcopy(original), pickle.loads(pickle.dumps(original))]


@pytest.mark.slow
def test_maps_are_equal_if_their_settings_are():
    one, other = (journeysim.load_scenario("win-back").baseline_option.journey for _ in range(2))
    assert one is not other
    assert {one, other, *list_copies(one)} == {one}
    assert one != one.set("staff.tellers.cost_per_hour", 1)
    assert one != one.with_other_hours()
    assert one != one.name


def test_maps_compare_the_content_of_their_logs(tmp_path):
    one = load_replayed(tmp_path)
    assert {load_replayed(tmp_path), *list_copies(one)} == {one}
    assert one != load_replayed(tmp_path, last="10:01")


@pytest.mark.slow
def test_scenarios_are_equal_if_their_settings_and_networks_are():
    def load(graph):
        return journeysim.what_if("city-branch", market={"customers": 600, "network": graph})

    one = load(nx.path_graph(9))
    assert [load(nx.path_graph(9)), *list_copies(one)] == [one] * 4
    assert one.options != load(nx.cycle_graph(9)).options
