"""No recipe for sickness, leave or training in the manual or the guide shows a saving in wages."""

from __future__ import annotations

import re
from datetime import date, timedelta

import pytest
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.docs.blocks import blocks

from journeysim.branch.model.day_plan import compute_daily_staff_cost
from journeysim.scenario.loading.scenario_loader import parse_scenario

ABSENCE = re.compile(r"^  [^:\n]*(sick|leave\b|on training|病|休假|脱岗培训)")
YEAR = [date(2027, 1, 1) + timedelta(days=number) for number in range(365)]


def list_recipes(page):
    texts = (block.text for block in blocks(page) if not block.written_to and "output" not in block.marks)
    options = (each for text in texts for each in re.split(r"(?m)^(?=  \w)", text))
    return [each.rstrip() + "\n" for each in options if ABSENCE.match(each) and "staff." in each]


def assert_no_saving(scenario, recipes):
    def sum_wages(option):
        branch = option.our_branches[0]
        return sum(sum(compute_daily_staff_cost(branch.on(day), day).values()) for day in YEAR)

    options = parse_scenario(scenario + "".join(recipes), "recipes", ROOT).options
    assert recipes
    for option in options[-len(recipes) :]:
        assert sum_wages(option) >= sum_wages(options[0]) - 0.01, option.name


@pytest.mark.slow
@pytest.mark.parametrize(("folder", "language"), [("how-to", "en"), ("zh", "zh")])
def test_absent_staff_are_still_paid(folder, language, tmp_path):
    guide = ROOT / "docs" / folder / "write-a-map.md"
    assert_no_saving(next(block.text for block in blocks(guide) if block.written_to), list_recipes(guide))
    assert journeysim("new", str(tmp_path / "new"), "--market", "--lang", language).returncode == 0
    starter = (tmp_path / "new/what-if.yaml").read_text(encoding="utf-8")
    starter = re.sub(
        r"(?m)^journey: +(\S+\.yaml)", lambda found: f"journey: {tmp_path / 'new' / found[1]}", starter
    )
    assert_no_saving(starter, list_recipes(ROOT / "docs" / folder / "what-you-can-ask.md"))
