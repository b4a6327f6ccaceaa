"""A written lesson simulates the NPV's months only if its stopping rule depends on them."""

import pytest
import yaml
from tests.support.pages.shop_lessons import FASTER, SHOP

from journeysim import load_scenario
from journeysim.teach.npv_need import omit_npv

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")


@pytest.mark.parametrize(("metric", "is_kept"), [("wait_mean_min", False), ("npv_3_years", True)])
def test_stopping_rule_keeps_the_npv_only_if_it_is_about_money(metric, is_kept):
    scenario = load_scenario(yaml.safe_load(SHOP + FASTER) | {"replications": {"until": {metric: 1}}})
    assert (omit_npv(scenario) is scenario) == is_kept
