"""Staff hours, costs and durations by step, and the customers of a closed day, make their totals."""

import random
import re
from functools import cache

import pytest
from tests.support.figures.answers import ask
from tests.support.figures.laws import check_step_costs
from tests.support.figures.scenarios import office
from tests.support.shortcuts import shorten_market_warm_up, shorten_settling

import journeysim
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.estimates.workloads import _compute_wrap_up_min
from journeysim.report.drawing.slide.persona import build_slide

pytestmark = [pytest.mark.slow, pytest.mark.rough_npv]
MARKET = {"market": {"customers": 2000, "months": 2, "warm_up_months": 1}, "parameter_sampling": "central"}


def simulate(journey, **settings):
    document = {"scenario": "Parts", "journey": journey, "replications": 2, "options": {"Today": {}}}
    with shorten_settling(), shorten_market_warm_up():
        return journeysim.run(document | settings, jobs=1, progress=None)


def draw_office():
    return office(random.Random(0))[0]["journey"]


def draw_office_without_files():
    journey = draw_office()
    del journey["touchpoints"]["check"], journey["touchpoints"]["survey"], journey["outcomes"]
    del journey["touchpoints"]["advice"]["next"]
    return journey


@cache
def run_office(has_market=False):
    options = {"Today": {}, "Four days": {"hours.fri": "closed"}}
    if has_market:  # in which files would need a simulation of three years
        return simulate(draw_office_without_files(), options=options, **MARKET)
    return simulate(draw_office(), options=options, days=15)


def answer(run, word, ending="", option="Today"):
    return ask(run, [(word, ending)])[0][word, ending, option]


def read_values(run, word, ending, option="Today"):
    found = answer(run, word, ending, option)
    return {name: part["value"] for name, part in found.parts.items()}, found.total["value"]


def write_answer(run, question):
    return " ".join(str(run.ask(question)).split())


@pytest.mark.parametrize("has_market", [False, True])
@pytest.mark.parametrize("option", ["Today", "Four days"])
def test_the_hours_of_the_steps_are_those_of_the_people(has_market, option):
    run = run_office(has_market)
    steps, total = read_values(run, "staff hours", "by step", option)
    groups, _total = read_values(run, "staff hours", "by staff", option)
    assert sum(steps.values()) == pytest.approx(total)
    assert groups["tellers"] + groups["advisers"] == pytest.approx(total)
    card = get_scorecard(run)
    workloads = card.get_workloads(card.others[0])
    by_step, by_group = (
        [sum(each.hours[side] for each in workloads if each.kind == kind) for side in (0, 1)]
        for kind in ("step", "staff")
    )
    assert by_step == pytest.approx(by_group)


def test_an_older_runs_wrap_up_is_that_of_those_who_reach_the_step():
    journey = run_office().scenario.baseline_option.journey
    written = draw_office()["touchpoints"]["advice"]["wrap_up"]["by_need"]["loan"]
    assert f"{_compute_wrap_up_min(journey, 'advice'):g} min" == written


def test_shares_of_staff_hours_leave_out_machines():
    text = str(run_office().ask("staff hours by staff"))
    shares = dict(re.findall(r'work of "(\w+)", hours (?:a year|in \d+ days) +[\d,]+ \((\d+)%\)', text))
    assert shares.keys() == {"tellers", "advisers"}
    assert sum(map(int, shares.values())) == 100
    assert 'work of "kiosks"' in text


def test_the_costs_of_the_steps_are_that_of_all_visits():
    run = simulate(draw_office_without_files(), days=5)
    costs, visits = (answer(run, word, "by step") for word in ("cost per visit", "visits"))
    assert [*check_step_costs(costs, visits)] == []
    kiosk = costs.parts["kiosk"]["value"] * visits.parts["kiosk"]["value"]
    assert kiosk == pytest.approx(8 * 3, rel=0.02)  # 8 hours at 3 EUR, and a little overtime


def test_work_on_files_has_no_cost_per_visit_and_no_stand_in():
    text = write_answer(run_office(), "cost per visit at check")
    assert "cannot answer" in text
    assert "needs a market" not in text
    assert 'is "cost per visit"' not in text


def test_the_wait_for_parallel_work_is_its_own():
    run = run_office()
    days, total = read_values(run, "days", "by step")
    assert days["loan: survey"] == pytest.approx(3)
    assert days["loan: check"] < 0.5
    assert sum(days.values()) - days["loan: check"] == pytest.approx(total, abs=0.1)
    of_records, _total = read_values(run, "median days at a step", "by step")
    assert of_records["check"] < 0.5
    slide = build_slide(run, persona="twin a:loan")
    column, cell = next(
        each for each in zip(slide.columns, slide.bands[0].cells, strict=True) if each[0].work
    )
    assert column.title == "Survey"
    assert cell.duration_min.value == pytest.approx(3 * 24 * 60, rel=0.01)


def test_a_long_wait_for_parallel_work_is_blamed_on_it():
    journey = draw_office()
    journey["touchpoints"]["advice"]["next"] = {"to": "check", "acceptable_wait": "1 day"}
    metrics = simulate(journey, days=10).metrics.filter(scope="need_step", metric="dissatisfied_fraction")
    check, survey = (metrics.filter(name=f"loan: {name}")["value"].mean() for name in ("check", "survey"))
    assert check == 0
    assert survey > 0.5


@pytest.mark.parametrize("has_market", [False, True])
def test_those_kept_out_belong_to_their_day_and_segment(has_market):
    run = run_office(has_market)
    staying_away = 1 - run.scenario.baseline_option.behaviour.choosing.another_time
    days, total = read_values(run, "unserved", "by day", "Four days")
    assert days["fri"] == pytest.approx(staying_away, abs=0.08)
    assert days["mon-thu"] < total < days["fri"]
    segments, total = read_values(run, "unserved", "by segment", "Four days")
    assert sum(segments.values()) / 2 == pytest.approx(total, abs=0.005)


@pytest.mark.parametrize(
    "target", ["unserved by day at most 10%", "wait by day at most 1 h", "service level by day at least 30%"]
)
def test_closing_on_a_day_meets_no_target_by_day(target):
    assert re.search(r'"Four days" misses the target .{,20} on Fridays', write_answer(run_office(), target))


@pytest.mark.parametrize("arrivals", ["10 per hour", {"per_hour": 10, "day_factor": {"mon": 1.2}}])
def test_a_changed_day_misses_a_target_by_day_although_the_baseline_pools_it(arrivals):
    journey = {
        "journey": "Branch",
        "arrivals": arrivals,
        "staff": {"tellers": {"count": 3, "cost_per_hour": 30}},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    for change, target, day in (
        ({"hours.fri": "closed"}, "wait by day at most 1 h", "Fridays"),
        ({"hours.thu": "09:00-12:00"}, "unserved by day at most 8%", "Thursdays"),
        ({"staff.tellers.count.wed": 1}, "wait by day at most 5 min", "Wednesdays"),
    ):
        run = simulate(journey, options={"Today": {}, "Less": change})
        assert re.search(rf'"Less" misses the target .{{,20}} on {day}', write_answer(run, target))
        assert "judged together" not in write_answer(run, target)
    for counts in ({"mon-thu": 4, "fri": 1}, {"mon-wed": 3, "thu": 4, "fri": 1}):
        run = simulate(journey, options={"Today": {}, "Uneven": {"staff.tellers.count": counts}})
        assert 'with "Uneven" are judged together' in write_answer(run, "wait by day at most 6 min")


@pytest.mark.parametrize(("until", "is_pooled"), [("2027-03-20", True), ("2027-01-20", False)])
def test_a_target_by_day_says_if_it_pools_a_period_with_the_other_days(until, is_pooled):
    journey = {
        "journey": "Branch",
        "arrivals": "18 per hour",
        "staff": {"tellers": 2},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    plan = {"staff.tellers.count": 3, "period": {"from": "2027-01-04", "until": until}}
    market = {"customers": 3000, "months": 3}
    run = simulate(journey, start_date="2027-01-04", market=market, options={"Today": {}, "Plan": plan})
    answer = write_answer(run, "wait by day under 2 min")
    assert ("ask for the figure by month, without a target" in answer) is is_pooled
