"""Outcomes and users' networks in variants, paths and event logs, and helpers that programs import."""

from __future__ import annotations

import json

import networkx as nx
import polars as pl
import pytest
from tests.support.answers import explain_choice
from tests.support.market.small_town import BRANCH, simulate, town

import journeysim
from journeysim.tables.csv_files import escape_formulas, unescape_column

EXITS = [
    {"to": "leave", "outcome": "declined", "probability": 0.3},
    {"to": "leave", "outcome": "signed"},
]
LOAN = BRANCH | {
    "outcomes": {"signed": {"kind": "success", "value": 100}, "declined": {"kind": "loss"}},
    "touchpoints": {"counter": BRANCH["touchpoints"]["counter"] | {"next": EXITS}},
}


@pytest.mark.slow
def test_a_path_finds_a_rule_by_its_outcome_and_variants_show_the_outcomes():
    options = {"Today": {}, "All sign": {"touchpoints.counter.next.declined.probability": 0}}
    scenario = journeysim.what_if(journeysim.load_journey(LOAN), options, days=3)
    variants = {"usual": [], "double": ["outcomes.signed.value=200"]}
    comparison = journeysim.compare(scenario, variants, replications=2, jobs=1, progress=None)
    table = comparison.table.filter(option="All sign")
    assert table.filter(metric="success_fraction")["mean"].to_list() == [1, 1]
    usual, double = table.filter(metric="net_value_per_day")["mean"]
    assert double == 2 * usual > 0


def test_a_discount_that_wins_cases_but_loses_value_is_not_said_to_lose_successes():
    discount = {"touchpoints.counter.next.declined.probability": 0, "outcomes.signed.value": 10}
    scenario = journeysim.what_if(journeysim.load_journey(LOAN), {"Today": {}, "Discount": discount}, days=5)
    sentences = " ".join(explain_choice(simulate(scenario, replications=4)).sentences)
    assert ") is not recommended, because its outcomes are worth less" in sentences
    assert "fewer cases succeed" not in sentences


@pytest.mark.slow
def test_event_logs_have_the_ids_of_a_users_network(tmp_path):
    graph = nx.relabel_nodes(nx.cycle_graph(400), lambda node: f"C{node}")
    run = simulate(town(network=graph, months=1, warm_up_months=1), steps=True)
    expected = dict(run.visits.select(pl.format("customer {}", "customer_id"), "node_id").iter_rows())
    ocel = json.loads(journeysim.report.export(run, "ocel", tmp_path / "log.json").read_bytes())
    found = {
        each["id"]: attribute["value"]
        for each in ocel["objects"]
        for attribute in each["attributes"]
        if attribute["name"] == "node_id"
    }
    assert found == expected
    xes = journeysim.report.export(run, "xes", tmp_path / "log.xes").read_text(encoding="utf-8")
    assert all(f'key="node_id" value="{node}"' in xes for node in expected.values())


def test_escaped_formulas_can_be_restored():
    texts = pl.Series("text", ["=1+1", "'=1", "plain"])
    safe = pl.select(escape_formulas(pl.lit(texts))).to_series()
    assert safe.to_list() == ["'=1+1", "''=1", "plain"]
    assert unescape_column(safe).equals(texts)
