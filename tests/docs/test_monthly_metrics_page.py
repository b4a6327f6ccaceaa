"""The reference page lists exactly the metrics and scopes of `Run.months`."""

from __future__ import annotations

import re

import pytest
from tests.support.market.small_town import simulate, town
from tools.reference import render_metric_reference


@pytest.mark.slow
def test_every_monthly_metric_is_documented_with_its_scopes():
    page = render_metric_reference().split("## Monthly metrics")[1]
    rows = re.findall(r"^- (`.+?`) \((.+?)\): ", page, re.MULTILINE)
    programmes = {
        "Calls": {"win_back": 0.2},
        "Friends": {"referral_conversion_rate": 0.05},
        "Answers": {"stars": 1},
    }
    run = simulate(town(heard=0.1, word_of_mouth={"reviews": {"posted": 0.1}}, programmes=programmes))
    documented = {
        (metric.strip("`"), scope)
        for metrics, scopes in rows
        for metric in metrics.split(", ")
        for scope in scopes.split(", ")
    }
    assert set(run.months.select("metric", "scope").rows()) == documented
