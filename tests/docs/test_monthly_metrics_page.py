"""The reference page lists exactly the metrics and scopes of `Run.months`."""

from __future__ import annotations

import re

from tests.conftest import ROOT
from tests.support.market.small_town import simulate, town


def test_every_monthly_metric_is_documented_with_its_scopes():
    page = (ROOT / "docs" / "reference" / "monthly-metrics.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| `(\w+)` \| (.+?) \| .+ \|$", page, re.MULTILINE)
    programmes = {"Calls": {"win_back": 0.2}, "Friends": {"referral": 0.05}, "Answers": {"stars": 1}}
    run = simulate(town(heard=0.1, word_of_mouth={"reviews": {"posted": 0.1}}, programmes=programmes))
    documented = {(metric, scope) for metric, scopes in rows for scope in scopes.split(", ")}
    assert set(run.months.select("metric", "scope").rows()) == documented
