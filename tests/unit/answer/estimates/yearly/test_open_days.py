"""Every reader of daily parts uses the days of their total, also if an option opens on Saturdays."""

from __future__ import annotations

import pytest
import yaml
from tests.support.back_office import CLAIMS

import journeysim
from journeysim.answer.decision.findings.adverse_effects import _find_turned_away
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.tables.funnel import build_funnels
from journeysim.branch.metrics import Metric
from journeysim.explore.estimates import average_what_if
from journeysim.scenario.calendar.year_length import WEEKS_PER_YEAR
from journeysim.scenario.loading.scenario_loader import parse_scenario

COUNTER = {
    "journey": "Counter",
    "hours": {"mon-fri": "09:00-13:00"},
    "arrivals": "12 per hour",
    "segments": {"young": {"share": 0.7}, "old": {"share": 0.3}},
    "staff": {"tellers": {"count": 1, "serves": ["line"]}},
    "queues": {"line": {"capacity": 2}},
    "touchpoints": {"counter": {"queue": "line", "service_time": "5 min"}},
}
SATURDAY = {"hours.sat": "09:00-13:00"}


def simulate(journey, change, **keys):
    options = {"Today": {}, "Saturday": change}
    scenario = {"scenario": "Saturdays", "replications": 2, "journey": journey, "options": options} | keys
    return journeysim.run(parse_scenario(yaml.dump(scenario, sort_keys=False)), jobs=1, progress=None)


@pytest.fixture(scope="module")
def claims():
    return simulate(yaml.safe_load(CLAIMS) | {"arrivals": "5 per hour"}, SATURDAY, days=10)


def test_every_daily_metric_is_per_open_day_of_the_baseline(claims):
    raw, comparable = (run.options[1].estimates for run in (claims, claims.on_equal_terms))
    for key in (key for key in raw if key.metric.endswith("_per_day") and not key.of_all):
        expected = raw[key].mean * (1 if key.of_some_days else 6 / 5)
        assert comparable[key].mean == pytest.approx(expected, nan_ok=True), key


def test_a_backlog_grows_on_the_days_on_which_its_files_are_counted(claims):
    (team,) = get_scorecard(claims).overloads["Saturday"]
    work = claims.options[1].by("work")["investigate"]
    assert 5 * team.files_per_day == pytest.approx(6 * work["files_per_day"].mean)
    assert 5 * team.growth_per_day == pytest.approx(6 * work["backlog_growth_per_day"].mean)


def test_rostered_hours_count_saturdays_once(claims):
    card = get_scorecard(claims)
    (agents,) = (each for each in card.get_workloads(card.others[0]) if each.name == "agents")
    assert agents.rostered_hours == pytest.approx((20 * WEEKS_PER_YEAR, 24 * WEEKS_PER_YEAR), rel=0.01)


def test_all_cases_enter_the_funnel(claims):
    for run in (claims, claims.on_equal_terms):
        assert build_funnels(run, run.options)[0].rows[0].shares == pytest.approx((1, 1))


def test_the_explorers_outcomes_add_up_to_its_cases(claims):
    tables = claims.metrics.filter(option="Saturday").partition_by("replication")
    replications = [[*map(Metric._make, each.select(Metric._fields).drop_nulls().rows())] for each in tables]
    means = average_what_if(replications, claims.scenario)
    cases = sum(mean for key, mean in means.items() if key.startswith("outcome/"))
    assert cases == pytest.approx(means["cases_per_day"])
    assert cases == pytest.approx(claims.on_equal_terms.options[1].metrics["cases_per_day"].mean)


@pytest.mark.slow
def test_those_turned_away_in_a_week_include_saturdays():
    run = simulate(COUNTER, SATURDAY | {"arrivals.per_hour": 40}, days=5, replications=4)
    card = get_scorecard(run)
    before, after = (
        each.metrics["rejected_fraction"].mean * each.metrics["visits_per_day"].mean for each in run.options
    )
    assert _find_turned_away(card, card.others[0])[0].facts["n"] == round(6 * after - 5 * before)


@pytest.mark.slow
def test_a_bank_reconciles_if_one_branch_opens_on_saturdays():
    branches = {name: {"customers": 300} for name in ("North", "South")}
    market = {"months": 1, "warm_up_months": 1, "branches": branches}
    run = simulate(COUNTER, {"branches.South.hours.sat": "09:00-13:00"}, market=market)
    for question in ("visits by segment", "staff hours by branch"):
        total, *parts = run.table(question).filter(option="Saturday")["value"]
        assert sum(parts) == pytest.approx(total)
    card = get_scorecard(run)
    (tellers,) = (each for each in card.get_workloads(card.others[0]) if each.kind == "staff")
    assert tellers.hours.after / 12 == pytest.approx(total)  # the table covers one month
