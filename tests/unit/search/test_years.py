"""The searches' defaults where a replication is a year, and the time that their amounts cover."""

from __future__ import annotations

import pytest

import journeysim
from journeysim.scenario.loading.revisions import apply_arguments, use_first_weeks
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.search import best, optimise, sensitivity
from journeysim.search.budget import budget_document
from journeysim.search.first_ideas import _build_suggestion_scenario

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")

MAP = """\
scenario: Shop
journey:
  journey: Shop
  currency: EUR
  hours: {mon: 09:00-11:00}
  arrivals: {per_hour: 9, day_factor: {2027-12-01..2027-12-31: 2}}
  patience: 20 min
  staff: {tellers: {count: 1, cost_per_hour: 25}}
  touchpoints: {counter: {served_by: tellers, service_time: 5 min}}
"""
DECEMBER = "{staff.tellers.more: {2027-12-01..2027-12-31: 1}}"  # 4 Mondays of 2 hours
FASTER = "{set: {touchpoints.counter.service_time: 3 min}, cost_per_year: 100, cost_once: 600}"


def load(option="", settings=""):
    options = f"options: {{Today: {{}}, Plan: {option}}}\n" if option else ""
    return parse_scenario(f"{MAP}{options}{settings}")


def flatten(result):
    return " ".join(str(result).split())


@pytest.mark.parametrize(
    ("more", "first", "at_most"),
    [("}", 10, 50), (", at_most: 500}", 10, 500), (", at_most: 4}", 4, 4), ("}\ndays: 4", 20, 500)],
)
def test_a_stopping_rule_counts_years(more, first, at_most):
    scenario = load(settings="replications: {until: {wait_mean_min: 1}" + more)
    assert (scenario.stop_rule.next_look(0), scenario.replications) == (first, at_most)
    assert scenario.settings["replications"]["at_most"] == at_most


def test_only_chosen_replications_survive_a_change_of_length():
    year = load()
    assert year.replications == 5
    assert apply_arguments(year, None, {"days": 4}).replications == 30
    assert apply_arguments(year.overridden(7), None, {"days": 4}).replications == 7


def test_a_year_that_ends_in_a_closure_is_a_year():
    assert load(settings="set: {hours.2027-12-11..2028-01-02: closed}").replications == 5


@pytest.mark.parametrize("settings", ["", "days: 52", "market: {customers: 300}"])
def test_shifts_are_planned_on_weeks_from_a_monday(settings):
    weeks = use_first_weeks(load(settings=settings))
    assert weeks.settings["start_date"] == "2027-01-04"
    assert not weeks.baseline_option.simulates_year


@pytest.mark.slow
def test_best_starts_with_five_years_and_names_a_one_off_cost():
    result = best(load(FASTER), jobs=1)
    assert (result.rule.first, result.rule.at_most) == (5, 50)
    assert "600 EUR once" in flatten(result)
    with pytest.raises(journeysim.InputError, match="at least 5 initial"):
        best(load(FASTER), min_replications=4)


@pytest.mark.slow
def test_three_years_of_sensitivity_give_an_exact_effect_without_a_warning():
    scenario = load(settings="set: {touchpoints.counter.service_time: {constant: 0 s}}")
    result = sensitivity(scenario, "staff_cost_per_day", vary=["staff.tellers.cost_per_hour=20..30"], jobs=1)
    assert result.run.scenario.replications == 3
    assert "Only 3" not in flatten(result)
    assert result.table["real"].all()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("option", "spent", "gain", "used"),
    [(DECEMBER, "200 EUR once", "once", 200), (FASTER, "100 EUR a year and 600 EUR once", "a year", 300)],
)
def test_a_budget_says_when_its_money_is_spent(option, spent, gain, used):
    result = optimise(load(option), 350, costs=["service=90%"], jobs=1)
    assert result.replications == 3
    assert f"Spend {spent} on" in flatten(result)
    assert f"more customers {gain}" in flatten(result)
    document = budget_document(result)
    assert document["budget_used"] == pytest.approx(used)
    assert "cost_per_year" not in document


@pytest.mark.slow
def test_a_default_year_still_gets_suggestions():
    year = load(settings="set: {hours.tue-fri: 09:00-11:00}")
    assert _build_suggestion_scenario(journeysim.run(year, jobs=1, steps=False)) is not None


def load_sales(option):
    sales = MAP.replace("5 min}}", "5 min, outcome: sold}}\n  outcomes: {sold: {kind: success, value: 50}}")
    return parse_scenario(f"{sales}options: {{Today: {{}}, Plan: {option}}}")


@pytest.mark.slow
def test_an_irrelevant_input_does_not_move_the_gain_of_a_change_that_ends():
    result = sensitivity(load_sales(DECEMBER), option="Plan", vary=["staff.tellers.attentive_share"], jobs=1)
    (swing,) = result.swings
    assert [end.change.difference for end in (swing.low, swing.high)] == [0, 0]


@pytest.mark.slow
def test_best_compares_and_confirms_a_change_that_ends_on_one_basis():
    result = best(load_sales(DECEMBER), "net_value_per_day", max_replications=5, jobs=1)
    today, plan = (each.mean for each in result.candidates)
    usual, own = (each.metrics["net_value_per_day"].mean for each in result.fresh.options)
    assert plan - today == pytest.approx((own - usual) / 3, rel=0.2)  # the fresh run has other customers
    assert "spread over three years" in flatten(result)
