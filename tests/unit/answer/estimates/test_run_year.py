"""Every surface takes its yearly figures from one year, and the daily figures stay as simulated."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from python_calamine import CalamineWorkbook

import journeysim
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.short.accounts import build_account
from journeysim.branch.metrics import Metric
from journeysim.explore.verdict import judge_what_if
from journeysim.report.html.chain_money import _get_annual
from journeysim.scenario.scenario_loader import parse_scenario
from journeysim.search import best
from journeysim.search.budget import _compute_extra_cost

STEP = {"served_by": "tellers", "service_time": {"constant": "1 min"}}
SIGNING = {
    "journey": "Branch",
    "arrivals": {"appointments": {"per_day": 10}},
    "staff": {"tellers": {"count": 2, "cost_per_hour": 30}},
    "outcomes": {"signed": {"kind": "success", "value": 500}},
    "touchpoints": {
        "apply": STEP | {"next": {"to": "sign", "after": "14 days"}},
        "sign": STEP | {"outcome": "signed"},
    },
}
HOLIDAYS = SIGNING | {"country": "GB", "hours": {"mon-fri": "09:00-17:00", "holiday": "closed"}}
SOONER = {"set": {"touchpoints.apply.next.sign.after": "1 day"}, "cost_per_year": 50_000}
DECEMBER = {"set": {"staff.tellers.more": {"2027-12-01..2027-12-31": 1}}}
NOTE = "Daily figures describe the simulated days"


def load(journey, *options, **settings):
    named = {"Today": {}} | dict(zip("AB", options, strict=False))
    data = {"scenario": "Year", "replications": 6, "days": 10, "journey": journey, "options": named}
    return parse_scenario(json.dumps(data | settings))


def run(*args, **settings):
    return journeysim.run(load(*args, **settings), jobs=1, steps=False)


def get_account(result):
    card = get_scorecard(result)
    return build_account(card, card.get_result("A"))


@pytest.fixture(scope="module")
def sooner():
    return run(HOLIDAYS, SOONER)


@pytest.fixture(scope="module")
def december():
    return run(SIGNING, DECEMBER, start_date="2027-12-01")


@pytest.mark.slow
@pytest.mark.parametrize(("name", "cost"), [("sooner", 50_000), ("december", 23 * 8 * 30)])
def test_all_surfaces_give_the_same_cost_and_no_income(request, tmp_path, name, cost):
    result = request.getfixturevalue(name)
    rows = {row["metric"]: row["cells"][-1]["value"] for row in result.recommendation["rows"]}
    assert rows["extra_cost_per_year"] == cost
    assert "extra_value_per_year" not in rows
    assert str(result).count(NOTE) == 1

    card = get_scorecard(result)
    before, after = (_get_annual(card, each, "net_value_per_day") for each in card.options)
    assert before - after == pytest.approx(cost, rel=0.001)

    book = CalamineWorkbook.from_path(result.to_excel(tmp_path / "year.xlsx"))
    sheet = book.get_sheet_by_index(0, load_merged_cells=False)
    assert any(cost in row or f"{cost:,}" in row for row in sheet.to_python())

    assert _compute_extra_cost(*result.scenario.options[::-1]) == cost
    today, changed = best(result.scenario, min_difference=10, jobs=1).candidates
    assert (today.mean - changed.mean) * card.year.days == pytest.approx(cost, rel=0.001)

    by_option = [
        [[*map(Metric._make, each.select(Metric._fields).rows())] for each in own.partition_by("replication")]
        for own in result.metrics.partition_by("option")
    ]
    assert judge_what_if(result.scenario, by_option).figures["en"]["extra_cost_per_year"][-1] == f"{cost:,}"


def test_daily_successes_stay_as_simulated_but_are_no_gain(sooner):
    card = get_scorecard(sooner)
    assert [each.metrics["successes_per_day"].mean for each in card.options] == [8, 10]
    assert [each.metrics["successes_per_day"].mean for each in card.year.options.values()] == [10, 10]
    assert not card.get_effect(card.others[0], "successes_per_day").is_significant


def test_a_run_without_a_calendar_year_keeps_its_figures(sooner):
    options = tuple(replace(each, year=None) for each in sooner.scenario.options)
    older = replace(sooner, scenario=replace(sooner.scenario, options=options))
    assert get_account(older).income == 261_000
    assert NOTE not in str(older)


def test_a_december_teller_adds_the_hours_of_december(december):
    card = get_scorecard(december)
    (tellers,) = (each for each in card.get_workloads(card.others[0]) if each.kind == "staff")
    assert tellers.rostered_hours.change == pytest.approx(23 * 8)
    assert tellers.utilisation.after == pytest.approx(tellers.utilisation.before * 2 / 3)


@pytest.mark.slow
def test_entered_costs_count_in_full_beside_a_dated_change():
    options = {"Today": {"cost_per_year": 9000}, "A": DECEMBER | {"cost_per_year": 10_000}}
    result = run(SIGNING, options=options, start_date="2027-12-01")
    card = get_scorecard(result)
    before, after = (_get_annual(card, each, "net_value_per_day") for each in card.options)
    assert get_account(result).running_cost == pytest.approx(before - after) == 6520
    before, after = map(card.compute_total_cost, card.options)
    assert after - before == pytest.approx(card.compute_extra_cost(card.others[0]))


@pytest.mark.slow
def test_a_dated_option_does_not_move_the_others():
    result = run(SIGNING | {"arrivals": "2 per hour"}, SOONER, DECEMBER, start_date="2027-12-01")
    card = get_scorecard(result)
    for option in card.options[:2]:
        assert card.year.options[option.name].metrics["value_per_day"] == option.metrics["value_per_day"]


@pytest.mark.parametrize(("applicants", "income"), [(6, 0), (10, 2 * 261 * 500)])
@pytest.mark.slow
def test_a_second_clerk_earns_only_what_one_could_never_finish(applicants, income):
    decide = {"without_customer": True, "lane": "back", "served_by": "clerks", "starting_backlog": 120}
    journey = SIGNING | {
        "arrivals": {"appointments": {"per_day": applicants}},
        "staff": SIGNING["staff"] | {"clerks": {"count": 1}},
        "touchpoints": {
            "apply": STEP | {"next": "decide"},
            "decide": decide | {"service_time": {"constant": "1 h"}, "outcome": "signed"},
        },
    }
    result = run(journey, {"set": {"staff.clerks.count": 2}})
    assert get_account(result).income == pytest.approx(income, rel=0.05)


@pytest.mark.slow
def test_withdrawals_are_among_the_cases_that_outlast_a_day():
    impatient = {"set": {"touchpoints.apply.next.sign.patience": "20 days"}}
    metrics = run(HOLIDAYS, impatient).options[1].metrics
    assert metrics["success_fraction"].mean < 0.9
    assert metrics["later_success_fraction"].mean == pytest.approx(metrics["success_fraction"].mean, abs=0.03)


@pytest.mark.slow
def test_best_prefers_a_small_gain_all_year_to_a_large_one_in_december():
    journey = SIGNING | {"arrivals": "2 per hour", "touchpoints": {"sign": STEP | {"outcome": "signed"}}}
    in_december = {"set": {"arrivals.day_factor": {"2027-12-01..2027-12-31": 3.5}}}
    all_year = {"set": {"arrivals.per_hour": 2.5}}
    scenario = load(journey, in_december, all_year, start_date="2027-12-01", days=2)
    result = best(scenario, min_difference=100, jobs=1)
    today, *others = result.candidates
    assert result.best == "B"
    assert today.replications < others[0].replications
    assert "average day of the year" in str(result)


@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
@pytest.mark.slow
@pytest.mark.parametrize("start", ["2027-01-04", "2027-03-22"])
@pytest.mark.parametrize("delayed", ["apply.next.decide", "decide.next.sign", "ask.next.sign"])
def test_delay_ahead_of_behind_or_beside_an_overloaded_team_is_no_income(delayed, start):
    file = {"lane": "back", "without_customer": True, "served_by": "clerks"}
    ending = {"next": {"to": "sign", "after": "1 day"}}
    journey = HOLIDAYS | {
        "arrivals": {"per_day": 40},
        "needs": {"loan": {"share": 0.5, "start": "apply"}, "card": {"share": 0.5, "start": "ask"}},
        "outcomes": SIGNING["outcomes"] | {"lent": {"kind": "success", "value": 5000}},
        "touchpoints": {
            "apply": STEP | {"next": {"to": "decide"}},
            "decide": file | {"service_time": {"constant": "1 h"}},
            "ask": STEP | ending,
            "sign": STEP | {"outcome": "signed"},
        },
        "staff": SIGNING["staff"] | {"clerks": {"count": 1}},
    }
    lent = {"next": {"to": "leave", "outcome": "lent"}}
    journey["touchpoints"]["decide"] |= ending if delayed.startswith("decide") else lent
    option = {f"touchpoints.{delayed}.after": "14 days"}
    year = get_scorecard(run(journey, option, start_date=start, replications=3)).year
    today, later = (each.metrics["value_per_day"].mean for each in year.options.values())
    assert later == pytest.approx(today)


@pytest.mark.slow
def test_best_tells_its_two_folders_apart(tmp_path):
    scenario = load(SIGNING, {"staff.tellers.count": 1}, days=1)
    text = str(best(scenario, "wait_mean_min", jobs=1, out=tmp_path))
    assert text.count("run saved in") == text.count("new simulations saved in") == 1


def test_hint_for_a_missing_market_points_to_the_file():
    with pytest.raises(journeysim.InputError, match="new file with scenario: NAME and journey: MAP"):
        load(SIGNING, set={"market.customers": 3000})


@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
@pytest.mark.slow
@pytest.mark.parametrize(
    ("delayed", "clerks", "is_noted"),
    [("apply.next.decide", 1, True), ("decide.next.sign", 1, False), ("apply.next.decide", 4, False)],
)
def test_answer_says_what_a_growing_backlog_distorts(delayed, clerks, is_noted):
    file = {"lane": "back", "without_customer": True, "served_by": "clerks", "service_time": "2 h"}
    points = {
        "apply": STEP
        | {"failure_rate": 0.1, "if_failed": "leave", "next": {"to": "decide", "after": "1 day"}},
        "decide": file | {"next": {"to": "sign", "after": "1 day"}},
        "sign": STEP | {"outcome": "signed"},
    }
    journey = HOLIDAYS | {"touchpoints": points, "staff": SIGNING["staff"] | {"clerks": {"count": clerks}}}
    result = run(journey, {f"touchpoints.{delayed}.after": "14 days"}, replications=3)
    usual, asked = (" ".join(str(each).split()) for each in (result, result.ask("cases never served")))
    assert ("can be far off" in usual) == is_noted
    assert ("far too high" in asked) == (clerks == 1)
