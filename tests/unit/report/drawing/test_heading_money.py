"""A comparison's heading gives the money that the answer's verdict rests on."""

import pytest
from tests.support.answers import read_verdict

import journeysim
from journeysim.report.drawing.money import describe_money

BRANCH = {
    "journey": "Branch",
    "currency": "EUR",
    "arrivals": "9 per hour",
    "patience": "12-35 min",
    "outcomes": {"done": {"kind": "success", "value": 75}},
    "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min", "outcome": "done"}},
}


@pytest.mark.slow
def test_an_option_that_pays_for_itself_is_not_shown_by_its_cost_alone():
    run = journeysim.run("decide-in-a-week", steps=False)
    yearly = describe_money(run, "Today", "Decide in a week").split(" · ")[0]
    assert yearly.startswith("earns")
    assert yearly in read_verdict(run)
    loss = yearly.replace("earns", "makes a net loss of").replace(" more", "")
    assert describe_money(run, "Decide in a week", "Today").startswith(loss)


@pytest.mark.slow
@pytest.mark.parametrize(("cost", "verb"), [(10_000, "earns"), (48_000, "may earn more than that")])
def test_a_net_gain_that_chance_could_reverse_is_hedged_in_both(cost, verb):
    options = {"Today": {}, "Two": {"set": {"staff.tellers": 2}, "cost_per_year": cost}}
    run = journeysim.run(BRANCH | {"staff": {"tellers": 1}}, options=options, replications=6, jobs=1)
    yearly = describe_money(run, "Today", "Two").split(" · ")[-1]
    assert yearly.startswith(verb)
    assert yearly in read_verdict(run)
    (row,) = (each for each in run.recommendation["rows"] if each["metric"] == "net_gain_per_year")
    assert row["cells"][1]["text"].endswith("?") is (verb != "earns")


@pytest.mark.slow
def test_a_saving_that_lost_income_could_reverse_is_hedged_in_both():
    options = {"Today": {}, "One": {"set": {"staff.tellers": 1}, "cost_per_year": -48_000}}
    run = journeysim.run(BRANCH | {"staff": {"tellers": 2}}, options=options, replications=6, jobs=1)
    saving, hedge = describe_money(run, "Today", "One").split(" · ")
    assert (saving, hedge) == ("saves 48,000 EUR a year", "may lose more than that")
    assert hedge in read_verdict(run)


@pytest.mark.slow
def test_two_options_are_hedged_only_if_their_own_difference_is_unclear():
    two = {"staff.tellers": 2}
    options = {
        "Today": {},
        "Two": {"set": two, "cost_per_year": 48_000},
        "Dear": {"set": two, "cost_per_year": 200_000},
        "Slow": {"set": {"touchpoints.counter.service_time": "8 min"}, "cost_per_year": 60_000},
        "Cheap": {"set": two, "cost_per_year": 10_000},
        "Fast": {"set": {"touchpoints.counter.service_time": "4.5 min"}, "cost_per_year": 14_000},
    }
    run = journeysim.run(BRANCH | {"staff": {"tellers": 1}}, options=options, replications=6, jobs=1)
    assert describe_money(run, "Two", "Dear") == "makes a net loss of 152,000 EUR a year"
    assert describe_money(run, "Two", "Cheap") == "earns 38,000 EUR more a year"
    assert describe_money(run, "Two", "Slow").startswith("makes a net loss")
    assert describe_money(run, "Two", "Fast") == "saves 34,000 EUR a year · may lose more than that"
