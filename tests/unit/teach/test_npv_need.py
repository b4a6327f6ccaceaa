"""A lesson simulates the NPV's months only if it may show a figure from them."""

import pytest
import yaml
from tests.support.pages.shop_lessons import FASTER, SHOP

from journeysim import load_scenario
from journeysim.teach import journey_lessons
from journeysim.teach.npv_need import may_show_npv, omit_npv

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
NO_MARGIN = SHOP.replace("  margin_per_year: 200\n", "")
CALL = "  Call: {set: {market.programmes.Call: {churn_factor: 0.5}}}\n"
CASES = {
    "service": (SHOP + FASTER + CALL, True),
    "no service": (SHOP + CALL, False),
    "no income": (NO_MARGIN + FASTER, False),
    "cost of a programme": (NO_MARGIN + FASTER + CALL, True),
    "asked": (NO_MARGIN + FASTER + "ask: [npv]", True),
    "one sample": (SHOP.replace("replications: 6", "replications: 1") + FASTER, False),
}


@pytest.mark.parametrize(("text", "is_shown"), CASES.values(), ids=CASES)
def test_which_generated_lessons_may_show_an_npv(text, is_shown):
    assert may_show_npv(load_scenario(yaml.safe_load(text))) == is_shown


@pytest.mark.parametrize(("metric", "is_kept"), [("wait_mean_min", False), ("npv_3_years", True)])
def test_stopping_rule_keeps_the_npv_only_if_it_is_about_money(metric, is_kept):
    scenario = load_scenario(yaml.safe_load(SHOP + CALL) | {"replications": {"until": {metric: 1}}})
    assert (omit_npv(scenario) is scenario) == is_kept


def test_animation_of_an_option_that_cannot_be_ranked_simulates_no_npv(monkeypatch):
    fewer = "[{to: sign, after: 2 days, probability: 0.4}, {to: leave}]"
    data = yaml.safe_load(SHOP + "  Fewer: {set: {touchpoints.bench.next: " + fewer + "}}")
    steps, runs = data["journey"]["touchpoints"], []
    steps["bench"]["next"] = [{"to": "sign", "after": "2 days", "probability": 0.8}, {"to": "leave"}]
    steps["sign"] = {"service_time": "3 min"}

    def stop_before_simulating(scenario, _progress):
        runs.append(scenario)
        raise InterruptedError

    monkeypatch.setattr(journey_lessons, "run_year", stop_before_simulating)
    with pytest.raises(InterruptedError):
        journey_lessons.build_journey_lessons(load_scenario(data), [], lambda *_: None)
    assert not runs[0]._has_npv
