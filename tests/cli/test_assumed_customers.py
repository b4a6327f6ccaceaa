"""``new``, ``explore`` and ``demo`` assume the same number of customers for a branch."""

from __future__ import annotations

import io

import pytest
from tests.support.commands import journeysim

from journeysim import load_journey, load_scenario, what_if
from journeysim.explore.scenarios import load_baseline
from journeysim.teach.generated_lessons import build_game_lesson


def count_customers(scenario):
    return scenario.settings["market"]["customers"]


@pytest.mark.slow
def test_a_branch_has_one_estimate_of_its_customers(tmp_path):
    assert journeysim("new", "mine", "--market", folder=tmp_path, typed=io.StringIO("\n30\n")).returncode == 0
    path = tmp_path / "mine" / "branch.yaml"
    journey, suggested = load_journey(path), count_customers(load_scenario(path.with_name("what-if.yaml")))
    assert 1000 <= suggested <= 1300  # 30 visits on 261 days, and 6.85 visits per customer
    one_day = what_if(journey, {"Today": {}}, days=1, seed=7)
    for source in path, one_day:
        assert count_customers(load_baseline(source, None, None).scenario) == suggested
    assert count_customers(build_game_lesson(path, journey).year) == suggested
