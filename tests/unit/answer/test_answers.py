"""Answers of small runs, held to each other by the tool that does so for the shipped scenarios."""

from __future__ import annotations

import pytest
from tests.support.market.small_markets import SMALL
from tests.support.synthetic_runs import made_run
from tools.answers import Answer, find_contradictions, main

from journeysim.scenario.resolved import to_yaml

OPTIONS = {
    "Today": {},
    "Third teller": {"set": {"staff.tellers.count": 3}},
    "Free training": {"set": {"staff.tellers.attentive": 1}},
    "Double pay": {"set": {"staff.tellers.cost_per_hour": 1000}},
}


@pytest.fixture
def scenario(tmp_path):
    path = tmp_path / "small.yaml"
    market = {"customers": 300, "months": 3, "burn_in_months": 3}
    path.write_text(to_yaml({"scenario": "Small", "journey": SMALL, "market": market, "options": OPTIONS}))
    return path


def test_small_runs_agree_whatever_their_size_and_order(scenario, tmp_path, capsys):
    arguments = [str(scenario), "--seeds", "1", "--runs", str(tmp_path / "runs")]
    assert main(arguments) == 0
    table = capsys.readouterr().out
    # It costs the same in any world: runs of every size rule it out, in both orders.
    assert "            0         12  Double pay" in table
    # What was simulated is kept.
    assert main(arguments) == 0
    assert capsys.readouterr().out == table


def test_a_contradiction_and_a_winner_left_out_are_faults():
    run = made_run("  Today: {}\n  Window: {}\n", {"Window": {"worth_3_years": (1e6, 1e3)}}, months=12)
    nothing, window = frozenset(), frozenset({"Window"})
    assert list(find_contradictions([run], [Answer(window, nothing)])) == []
    assert list(find_contradictions([run], [Answer(window, nothing), Answer(nothing, window)])) == [
        "Window: recommended by some of the answers, ruled out by 1",
        "Window: a clear winner, and answers that recommend nothing: 1",
    ]
