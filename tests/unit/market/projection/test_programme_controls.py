"""The control of a retention programme takes over the baseline's people instead of simulating them again."""

import pytest
from polars.testing import assert_frame_equal
from tests.support.market.small_markets import make_scenario

from journeysim import run
from journeysim.market.projection import replication


@pytest.mark.slow
@pytest.mark.parametrize("effect", ["churn_factor", "win_back"])
def test_a_mirrored_control_equals_a_simulated_one(monkeypatch, effect):
    calls = {"set": {"market.programmes.Calls": {effect: 0.5, "cost_each": 3}}}
    scenario = make_scenario({"Today": {}, "Calls": calls})
    mirror_month, mirrored_months = replication.mirror_month, []
    monkeypatch.setattr(
        replication, "mirror_month", lambda *args: mirrored_months.append(args[2]) or mirror_month(*args)
    )
    mirrored = run(scenario, replications=1, jobs=1, steps=False).metrics
    assert mirrored_months
    monkeypatch.setattr(replication, "_is_mirror", lambda *_: False)
    mirrored_months.clear()
    assert_frame_equal(run(scenario, replications=1, jobs=1, steps=False).metrics, mirrored, check_exact=True)
    assert not mirrored_months
