"""The answer calls churn assumed only where the user did not enter it."""

from __future__ import annotations

import re

import pytest
from tests.support.commands import journeysim
from tests.support.small_branch import small_scenario


@pytest.mark.slow
@pytest.mark.parametrize(("churn", "is_assumed"), [("{}", True), ("{regular: 0.12}", False)])
def test_churn_entered_for_every_segment_is_not_called_assumed(tmp_path, churn, is_assumed):
    market = f"market: {{customers: 600, months: 1, warm_up_months: 1, churn_per_year: {churn}}}\n"
    (tmp_path / "town.yaml").write_text(
        small_scenario(f"{market}parameter_sampling: none\nreplications: 2\n")
    )
    done = journeysim("run", "town.yaml", "--details", "--jobs", "1", folder=tmp_path)
    assert done.returncode == 0, done.stderr
    caveat = r"[Aa]nnual churn of [^;]{1,20} is based on rules of thumb, not on this bank's records"
    assert bool(re.search(caveat, " ".join(done.stdout.split()))) == is_assumed
