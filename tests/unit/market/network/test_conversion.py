"""Graphs, DataFrames and node tables as the network of a scenario."""

from __future__ import annotations

import subprocess
import sys

import networkx as nx
import numpy as np
import pandas as pd
import polars as pl
import pytest
from tests.support.market.small_town import BRANCH, simulate, town

import journeysim
from journeysim import InputError
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.dynamics.people import assign_population
from journeysim.utils.files import to_yaml


def named_graph(people=400):
    return nx.relabel_nodes(nx.watts_strogatz_graph(people, 6, 0.1, seed=1), lambda node: f"C{node}")


def with_banks(graph, *counts):
    banks = [name for name, count in counts for _ in range(count)]
    nx.set_node_attributes(graph, dict(zip(graph, banks, strict=False)), "bank")
    return graph


def get_market(scenario):
    return scenario.baseline_option.market


def read_ties(scenario):
    """Return whether each tie is strong, by the ids of its ends."""
    network = get_market(scenario).network
    ids = dict(zip(network.nodes.person.tolist(), list(network.nodes.ids), strict=True))
    owner = np.repeat(np.arange(network.people), network.ties)
    rows = zip(owner.tolist(), network.tie.tolist(), network.strong.tolist(), strict=True)
    return {(ids[one], ids[other]): strong for one, other, strong in rows if one < other}


def network_warnings(scenario):
    return [str(warning) for warning in scenario.warnings if "the network" in warning.problem]


@pytest.mark.slow
def test_a_graph_and_its_edge_lists_give_the_same_network():
    graph = named_graph()
    edges = nx.to_pandas_edgelist(graph)
    expected = {tuple(sorted(edge)): True for edge in graph.edges}
    renamed = edges.rename(columns={"source": "to", "target": "from"})
    for network in (graph, edges, renamed, pl.DataFrame(list(graph.edges), orient="row")):
        scenario = town(network=network)
        assert read_ties(scenario) == expected
        assert not network_warnings(scenario)


def test_self_loops_are_dropped_and_parallel_edges_add_up():
    graph = nx.MultiDiGraph([(1, 1), (1, 2), (1, 2), (1, 2), (2, 1), (2, 3)])
    graph.add_edge(3, 4, weight=np.float32(5))
    scenario = town(network=graph)
    assert read_ties(scenario) == {(1, 2): True, (2, 3): False, (3, 4): True}
    assert get_market(scenario).network.weight.tolist() == [3, 1, 5]
    assert sum(read_ties(town(network={"graph": graph, "strong_from": 4})).values()) == 1


@pytest.mark.parametrize("strong", [[True, False], ["strong", "weak"], [7, 1]])
def test_strength_can_be_a_flag_a_word_or_a_weight(strong):
    edges = pd.DataFrame({"a": [1.0, 2.0], "b": [2, 3], "calls": strong})
    assert read_ties(town(network={"graph": edges, "strength": "calls"})) == {(1, 2): True, (2, 3): False}


@pytest.mark.parametrize(
    ("network", "message"),
    [
        (nx.empty_graph(5), "the network has no ties"),
        (nx.Graph([(1, "1")]), "two nodes have the same id"),
        (nx.Graph([(1, 2, {"weight": -1})]), "a weight of 0 or more is required, found -1"),
        (pl.DataFrame({"source": [1]}), "the columns source and target"),
        ({"graph": [(1, 2)]}, "a networkx graph or a DataFrame is required, found list"),
        ({"graph": nx.path_graph(3), "strong_from": 2}, "strong_from requires numeric weights"),
        (
            with_banks(nx.path_graph(3), ("Rival a", 1)),
            "unknown bank, found Rival a, hint: did you mean Rival A",
        ),
        (
            {"graph": nx.path_graph(3), "nodes": pl.DataFrame({"id": [1], "segment": ["yong"]})},
            "unknown segment, found yong, hint: did you mean young",
        ),
    ],
)
def test_invalid_networks_are_rejected(network, message):
    with pytest.raises(InputError, match=message):
        town(network=network)


@pytest.mark.slow
def test_hint_for_an_oversized_network_works():
    with pytest.raises(InputError, match=r"must have at most 400 people, found 501 people.* to 176 or more"):
        town(network=named_graph(501))
    assert not network_warnings(town(network=named_graph(501), customers=176))
    crowded = with_banks(named_graph(), ("ours", 150))
    with pytest.raises(InputError, match=r"ours has more nodes than customers.* to 150 or more"):
        town(network=crowded)
    assert get_market(town(network=crowded, customers=150)).people == 429


def test_our_nodes_are_shared_among_the_branches():
    graph = with_banks(named_graph(), ("ours", 140))
    branches = {"Centre": {"customers": 100}, "Station": {"customers": 40}}
    places = assign_population(
        get_market(town(network=graph, customers=None, branches=branches)), RandomStreams(1, 0)
    )
    assert np.bincount(places.nearest_branch[places.bank == 0]).tolist() == [100, 40]
    with pytest.raises(InputError, match="give the branches at least 140 customers"):
        town(network=graph, customers=None, branches={"Centre": {"customers": 100}})


def test_partial_coverage_is_reported():
    (warning,) = network_warnings(town(network=named_graph(140)))
    assert "covers only 140 of the 400 people in the market (35%)" in warning
    assert "market.customers to 49" in warning
    assert not network_warnings(town(network=named_graph(140), customers=49))


def test_network_sets_market_size_when_customers_is_omitted():
    assert get_market(town(network=named_graph(), customers=None)).people == 400


@pytest.mark.slow
def test_banks_are_counted_from_a_fully_labelled_network():
    graph = with_banks(named_graph(), ("Ours", 100), ("North", 180), ("South", 120))
    options = {"Today": {}, "Entrant": {"market.rivals.New": {"opens": "2027-02-01"}}}
    scenario = town(options, network=graph, customers=None)
    shares = {bank.name: bank.share for bank in scenario.options[1].market.banks}
    assert shares == pytest.approx({"": 0.25, "North": 0.45, "South": 0.3, "New": 0})
    assert not network_warnings(scenario)
    (warning,) = network_warnings(town(network=graph))
    assert "100 nodes, 140 customers" in warning


def test_node_attributes_are_kept_and_others_fill_the_shares():
    graph = with_banks(nx.cycle_graph(300), ("ours", 90), ("Rival B", 100))
    nx.set_node_attributes(graph, dict.fromkeys(range(50, 200), "young"), "segment")
    places = assign_population(get_market(town(network=graph)), RandomStreams(1, 0))
    assert (places.bank[:90] == 0).all()
    assert (places.bank[90:190] == 2).all()
    assert (places.segment[50:200] == 0).all()
    assert np.bincount(places.bank).tolist() == [140, 160, 100]
    assert np.bincount(places.segment).tolist() == [160, 240]


@pytest.mark.slow
def test_our_nodes_remain_customers_and_visit_at_the_usual_rate():
    graph = with_banks(nx.cycle_graph(140), ("ours", 140))
    nx.set_node_attributes(graph, "young", "segment")
    run = simulate(town(network=graph, warm_up_months=12, months=1), steps=True)
    assert set(run.visits["node_id"]) <= set(graph)
    assert set(run.visits["segment"]) == {"young"}
    assert run.visits.height == pytest.approx(21 * 3 * 4, rel=0.2)


@pytest.mark.slow
def test_a_saved_run_stores_the_graph_as_data_files(tmp_path):
    scenario = town(network=with_banks(named_graph(), ("ours", 100)))
    run = simulate(scenario, out=tmp_path)
    assert "C17" not in (run.folder / "scenario.yaml").read_text(encoding="utf-8")
    assert len(list((run.folder / "files").iterdir())) == 2
    # The copy has serial numbers in place of the ids, which are the user's customers'.
    assert not any(b"C17" in path.read_bytes() for path in (run.folder / "files").iterdir())
    saved, given = (get_market(each).network for each in (journeysim.open_run(run.folder).scenario, scenario))
    assert all(np.array_equal(getattr(saved, key), getattr(given, key)) for key in ("ties", "tie", "strong"))
    for again in (run.folder / "scenario.yaml", town(network=with_banks(named_graph(), ("ours", 100)))):
        assert simulate(again, out=tmp_path).folder == run.folder


def test_scenario_file_can_name_a_node_table(tmp_path):
    (tmp_path / "ties.csv").write_text("from,to\n王,李\n", encoding="utf-8")
    (tmp_path / "people.csv").write_text("客户;银行\n王;ours\n李;\n张;Rival A\n", encoding="gb18030")
    network = {"file": "ties.csv", "nodes": {"file": "people.csv", "id": "客户", "bank": "银行"}}
    text = to_yaml({"scenario": "S", "journey": BRANCH, "market": {"customers": 140, "network": network}})
    (tmp_path / "s.yaml").write_text(text, encoding="utf-8")
    scenario = journeysim.load_scenario(tmp_path / "s.yaml")
    nodes = get_market(scenario).network.nodes
    assert {bank: [nodes.ids[person] for person in people] for bank, people in nodes.banks.items()} == {
        "": ["王"],
        "Rival A": ["张"],
    }
    assert set(scenario.files) == {"files/ties.csv", "files/people.csv"}


@pytest.mark.slow
def test_a_table_needs_neither_networkx_nor_pandas():
    code = (
        "import sys; sys.modules.update(networkx=None, pandas=None)\n"
        "import polars as pl; from journeysim import report\n"
        "from tests.support.market.small_town import simulate, town\n"
        "run = simulate(town(network=pl.DataFrame({'source': ['a'], 'target': ['b']})))\n"
        "assert run.network.height == 1"
    )
    subprocess.run([sys.executable, "-c", code], check=True)
