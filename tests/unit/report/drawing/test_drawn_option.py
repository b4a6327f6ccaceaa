"""A slide simulates only the option that it shows, and still has the figures of the whole run."""

from __future__ import annotations

import pytest
from tests.support.market.small_markets import make_scenario

import journeysim
from journeysim.report.drawing import build_slide
from journeysim.report.drawing.counting.sample import keep_drawn_option


@pytest.mark.slow
@pytest.mark.parametrize(("drawn", "simulated"), [("Today", 1), ("One teller", 2)])
def test_slide_of_one_option_equals_that_of_the_whole_run(drawn, simulated):
    options = {"Today": {}, "One teller": {"set": {"staff.tellers.count": 1}}, "Dearer": {"cost_once": 9}}
    scenario = make_scenario(options, {"months": 2}).overridden(2)
    kept = keep_drawn_option(scenario, next(each for each in scenario.options if each.name == drawn))
    runs = [journeysim.run(each, jobs=1) for each in (scenario, kept)]
    assert len(runs[1].options) == simulated
    assert ("npv_3_years" in runs[1].baseline.metrics) is (simulated > 1)
    whole, part = (build_slide(run, option=drawn, names_option=True) for run in runs)
    for name in ("context", "headline", "detail", "notes", "overall", "outlook", "summary"):
        assert getattr(part, name) == getattr(whole, name)
