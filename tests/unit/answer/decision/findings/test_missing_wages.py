"""People who are added without a wage are never called free."""

import pytest
from tests.support.answers import check_short_answer, read_verdict

import journeysim
from journeysim.answer.decision.decide import decide
from journeysim.answer.short.answer import build_short_answer
from journeysim.report.drawing.money import describe_money
from journeysim.search.budget import _list_scenario_changes

FLOATER = {"count": 1, "serves": ["counter"]}
TELLER = {"staff.tellers.count": "+1"}
SWAP = {"staff.tellers.count": 2, "staff.floaters": FLOATER | {"count": 2}}


def load(options, wage=26, **settings):
    journey = {
        "journey": "Branch",
        "arrivals": "32 per hour",
        "patience": "15-40 min",
        "margin_per_year": 300,
        "staff": {"tellers": {"count": 3} | ({"cost_per_hour": wage} if wage else {})},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    return journeysim.what_if(journey, {"Today": {}} | options, replications=6, **(settings or {"days": 5}))


def simulate(*args, **settings):
    return journeysim.run(load(*args, **settings), jobs=1, progress=None)


@pytest.mark.parametrize(
    ("option", "wage", "count"),
    [
        ({"staff.floaters": FLOATER}, 26, 1),
        (SWAP, 26, 1),
        ({"set": {"staff.floaters": FLOATER}, "cost_once": 500}, 26, 1),
        ({"set": {"staff.floaters": FLOATER}, "cost_per_year": 50_000}, 26, 0),
        ({"staff.floaters": FLOATER | {"cost_per_hour": 0}}, 26, 0),
        ({"staff.floaters": FLOATER | {"kind": "machine"}}, 26, 0),
        ({"staff.floaters": FLOATER}, None, 0),
        (TELLER, 26, 0),
    ],
)
def test_check_warns_only_of_people_for_whom_nothing_pays(option, wage, count):
    assert sum("without a wage" in each.problem for each in load({"Plan": option}, wage).warnings) == count


@pytest.mark.slow
@pytest.mark.parametrize(
    "settings",
    [{}, {"market": {"customers": 3000, "months": 1, "warm_up_months": 1}, "parameter_sampling": "central"}],
)
@pytest.mark.rough_npv
def test_saving_is_qualified_by_the_missing_wages(settings):
    run = simulate({"Swap": SWAP}, **settings)
    assert "omits some staff's wages" in read_verdict(run)
    assert "some staff have no wage" in " ".join(build_short_answer(run).notes)
    assert "some costs not entered" in describe_money(run, "Today", "Swap")
    check_short_answer(run)


@pytest.mark.slow
def test_target_prefers_the_option_whose_cost_is_known():
    run = simulate({"Swap": SWAP, "Teller": TELLER}).ask("mean wait at most 2 min")
    assert decide(run).option == "Teller"


@pytest.mark.slow
def test_extra_teller_is_not_free_on_a_map_without_wages():
    faster = {"set": {"touchpoints.counter.service_time": "-25%"}, "cost_per_year": 900}
    run = simulate({"Teller": TELLER, "Faster": faster}, None)
    assert describe_money(run, "Today", "Teller").lower() == "cost not entered"
    assert '"Teller", the cheapest' not in read_verdict(run.ask("mean wait at most 2 min"))


@pytest.mark.slow
def test_passed_over_teller_does_not_come_at_no_extra_cost():
    journey = {
        "journey": "Two desks",
        "arrivals": "30 per hour",
        "patience": "15-40 min",
        "needs": {"cash": {"share": 0.7, "start": "counter"}, "advice": {"share": 0.3, "start": "desk"}},
        "staff": {"tellers": 2, "advisers": 1},
        "touchpoints": {
            "counter": {"served_by": "tellers", "service_time": "5 min", "next": "leave"},
            "desk": {"served_by": "advisers", "service_time": "6 min"},
        },
    }
    options = {"Today": {}, "Teller": TELLER, "Adviser": {"staff.advisers.count": "+1"}}
    run = journeysim.run(journeysim.what_if(journey, options, days=5, replications=6), jobs=1, progress=None)
    assert "its cost was not entered" in " ".join(build_short_answer(run).notes)


def test_budget_cannot_buy_people_without_a_wage():
    scenario = load({"Floater": {"staff.floaters": FLOATER}, "Teller": TELLER})
    assert len([*_list_scenario_changes(scenario, {})]) == 1


@pytest.mark.slow
def test_wage_of_zero_is_an_entered_cost_under_a_target():
    run = simulate({"Free": {"staff.floaters": FLOATER | {"cost_per_hour": 0}}, "Teller": TELLER})
    assert '"Free", the cheapest' in read_verdict(run.ask("mean wait at most 2 min"))
