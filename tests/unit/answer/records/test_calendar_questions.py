"""Open cases, the backlog on desks, and stored figures for single weekdays and months."""

from unittest import mock

import pytest
from tests.support.answers import read_table
from tests.support.ferry import simulate

import journeysim
from journeysim.answer.records import calendar_metrics
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.parsing import parse_question

pytestmark = pytest.mark.rough_npv

PERMITS = """
scenario: Permits
replications: 2
start_date: 2027-02-01
days: 60
journey:
  journey: Permits
  currency: EUR
  arrivals: {per_day: 20}
  segments: {homes: {share: 0.7}, shops: {share: 0.3}}
  staff: {clerks: {count: 2, cost_per_hour: 30}}
  outcomes: {granted: {kind: success}}
  touchpoints:
    form: {service_time: 5 min, next: review}
    review: {lane: back, without_customer: true, served_by: clerks, service_time: 30 min, next: post}
    post: {lane: back, without_customer: true, service_time: 4 days, next: [{to: collect, after: 7 days}]}
    collect: {service_time: 1 min, outcome: granted}
"""
IN_MARKET = PERMITS.replace("days: 60\n", "") + (
    "parameter_sampling: central\n"
    "market: {months: 2, warm_up_months: 1, branches: {East: {customers: 900}, West: {customers: 900}}}\n"
)
KIOSK = """
scenario: Kiosk
replications: 3
days: 10
journey:
  journey: Kiosk
  currency: EUR
  arrivals: {per_hour: 20, day_factor: {mon: 1.2}}
  patience: 10 min
  staff: {clerks: {count: 3, cost_per_hour: 20}}
  touchpoints: {window: {served_by: clerks, service_time: 5 min}}
options: {Today: {}, Thin Thursdays: {set: {staff.clerks.count.thu: -1}}}
"""


def read_values(run, text, option=None):
    table = run.table(text)
    rows = table.filter(option=option or table["option"][0])
    return dict(zip(rows["group"], rows["value"], strict=True))


@pytest.mark.slow
@pytest.mark.parametrize("scenario", [PERMITS, IN_MARKET], ids=["alone", "market"])
def test_open_cases_obey_littles_law_from_the_first_month(scenario):
    run = simulate(scenario)
    begun_a_day = read_values(run, "cases a day")["all"] * 5 / 7  # as many as end
    expected = begun_a_day * read_values(run, "days to close")["all"]
    total, *months = read_values(run, "open cases by month").values()
    assert total == pytest.approx(expected, rel=0.05)
    assert months[0] == pytest.approx(expected, rel=0.1)
    for part in ("segment", "need", "branch") if scenario is IN_MARKET else ("segment", "need"):
        whole, *parts = read_values(run, f"open cases by {part}").values()
        assert sum(parts) == pytest.approx(whole) == total


@pytest.mark.slow
def test_open_cases_rise_behind_an_overloaded_team():
    _total, *months = read_values(
        simulate(PERMITS.replace("count: 2", "count: 1")), "各月未办结业务"
    ).values()
    assert months[0] + 50 < months[1] < months[2] - 50


@pytest.mark.slow
def test_open_cases_include_a_starting_backlog():
    usual = read_values(simulate(PERMITS), "open cases by month")
    piled_up = simulate(PERMITS.replace("30 min,", "30 min, starting_backlog: 400,"))
    assert read_values(piled_up, "open cases by month")["2027-02"] > usual["2027-02"] + 200


@pytest.mark.slow
def test_the_backlog_leaves_out_the_post_and_delays():
    second_desk = "{lane: back, without_customer: true, served_by: clerks, service_time: 9 min, next: post}"
    run = simulate(PERMITS.replace("next: post}", f"next: stamp}}\n    stamp: {second_desk}"))
    by_step = read_values(run, "backlog by step")
    assert set(by_step) == {"all", "review", "stamp"}
    assert by_step["all"] == pytest.approx(by_step["review"] + by_step["stamp"])
    assert by_step["all"] < read_values(run, "open cases")["all"] / 10
    by_weekday = read_values(run, "backlog by weekday")
    assert by_weekday["wed"] == pytest.approx(by_step["all"], rel=0.5)


@pytest.mark.slow
@pytest.mark.parametrize("figure", ["utilisation", "nps", "queue length", "number of walk-outs"])
def test_a_stored_figure_has_single_weekdays(figure):
    run, text = simulate(KIOSK), f"{figure} by weekday"
    today, thin = (read_values(run, text, option) for option in ("Today", "Thin Thursdays"))
    assert list(today) == ["all", "mon", "tue", "wed", "thu", "fri"]
    assert [day for day in today if today[day] != thin[day]] == ["all", "thu"]
    assert today["mon"] == pytest.approx(read_values(run, f"{figure} by day")["mon"])
    assert read_values(run, f"{figure} on Wednesdays") == {"wed": today["wed"]}


@pytest.mark.slow
def test_a_month_has_the_hours_of_its_own_days():
    run = simulate(PERMITS)
    hours = read_values(run, "staff hours by month")
    assert hours["2027-02"] == pytest.approx(20 * 10, rel=0.1)
    assert hours["2027-03"] == pytest.approx(23 * 10, rel=0.1)
    assert "staff hours by month: 2027-02" in read_table(run.ask("staff hours by month"))
    assert read_values(run, "各月工时") == hours


@pytest.mark.slow
def test_saved_weekdays_open_without_a_replay(tmp_path):
    run = simulate(KIOSK).ask("overtime by weekday")
    run.save(tmp_path / "run")
    with mock.patch.object(calendar_metrics, "_replay", side_effect=AssertionError):
        reopened = journeysim.open_run(tmp_path / "run")
        assert read_values(reopened, "overtime by weekday") == read_values(run, "overtime by weekday")


@pytest.mark.parametrize(
    ("text", "target"),
    [
        ("profit at least 32k", 32e3),
        ("profit at least 1.5K EUR", 1500),
        ("利润不低于12万元", 12e4),
        ("利润至少1.2亿", 1.2e8),
    ],
)
def test_a_money_target_can_be_abbreviated(text, target):
    assert parse_question(text, parse_scenario(KIOSK)).target == target
