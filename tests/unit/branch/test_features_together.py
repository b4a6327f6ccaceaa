"""Apps beside other opening hours, overloads beside sickness, and working days beside closed dates."""

from datetime import date, timedelta

import pytest
from tests.support.market.small_markets import make_scenario
from tests.support.web_shop import WEB_AND_DESK

import journeysim
from journeysim.answer.estimates.backlogs import find_teams
from journeysim.branch.cases.delays import count_calendar_days
from journeysim.branch.demand.demand_shift import ExpectedVisits
from journeysim.branch.model.day_plan import compute_daily_staff_cost, list_open_days
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import simulate_batches
from journeysim.journey.expected.attendance import estimate_attendance
from journeysim.journey.expected.workload import find_overloads
from journeysim.journey.load import parse_journey
from journeysim.market.projection.replication import project_options
from journeysim.market.settings import MarketOption

WEEK = [date(2027, 3, 1) + timedelta(days=number) for number in range(7)]
FILES = """
journey: Branch
arrivals: 20 per day
staff:
  tellers: 2
  clerks: {count: 3, cost_per_hour: 10}
outcomes: {decided: {kind: success}}
touchpoints:
  apply: {served_by: tellers, service_time: {constant: 1 min}, next: decide}
  decide:
    {lane: back, without_customer: true, served_by: clerks, service_time: {constant: 1 h}, outcome: decided}
"""
DELAYED = """
journey: Branch
arrivals: 20 per day
needs:
  loan: {share: 1, start: apply, promised_within: 2 working days}
outcomes: {signed: {kind: success}, expired: {kind: loss}}
touchpoints:
  apply: {service_time: 1 min, next: [{to: sign, after: 2 working days}]}
  sign: {service_time: 1 min, outcome: signed}
"""


def load(journey, **keys):
    return journeysim.load_scenario({"scenario": "S", "journey": journey.to_dict(), "replications": 2} | keys)


def list_web_cases(baseline, option):
    factor = ExpectedVisits.in_a_week(baseline, option, WEEK, 0.5).crowding(1.0)
    days = list_open_days(option, WEEK[0], len(option.hours_of(WEEK)))
    batches = simulate_batches(option, days, RandomStreams(1, 0), baseline=baseline, demand_factor=factor)
    arrivals = [batch.arrivals for batch in batches]
    return sorted(case for each in arrivals for case in each.case[(each.need == 0) & (each.contact == 1)])


@pytest.mark.parametrize("night_rate", [0, 0.5])
@pytest.mark.parametrize(
    ("hours", "missed", "added"),
    [
        ({"mon-fri": "10:00-14:00"}, 20, 0),
        ({"mon-fri": "10:00-12:00, 13:00-16:00"}, 10, 0),
        ({"mon-thu": "10:00-16:00", "fri": "closed"}, 12, 0),
        ({"mon-sat": "10:00-18:00"}, 0, 36),
    ],
)
def test_other_hours_keep_the_users_of_an_open_channel(hours, missed, added, night_rate):
    baseline = parse_journey(WEB_AND_DESK).set("channels.web.out_of_hours_per_hour", night_rate)
    option = baseline.set("hours", hours)
    expected = ExpectedVisits.in_a_week(baseline, option, WEEK, 0.5)
    assert (expected.missed.sum(), expected.added.sum()) == pytest.approx((missed, added))
    assert list_web_cases(baseline, option) == list_web_cases(baseline, baseline)


@pytest.mark.slow
def test_other_hours_keep_the_users_of_an_app_in_a_market():
    plan = {
        "needs.loan.start": "tap",
        "touchpoints.tap": {"stage": "Use", "channel": "app", "service_time": {"constant": "2 min"}},
        "channels": {"app": {"hours": "00:00-24:00"}},
        "arrivals.per_hour": 400,
        "staff.tellers.count": 90,
        "staff.machines.count": 30,
    }
    options = {f"Until {hour}": {"set": {"hours": {"every day": f"09:00-{hour}:00"}}} for hour in (10, 13)}
    scenario = make_scenario({"Today": {}} | options, {"months": 1, "customers": 3000}, plan)
    chosen = [MarketOption(option.name, option.market, option.behaviour) for option in scenario.options]
    projections = project_options(chosen, 0, seed=2, replication=0, target_wait_min=10, keep_steps=True)
    usual, *others = (each.build_steps_table().filter(touchpoint="tap").height for each in projections)
    assert others == pytest.approx([usual, usual], rel=0.07)


def test_check_allows_for_sickness_and_for_cover():
    journey = parse_journey(FILES)
    assert not find_overloads(journey)
    sick = journey.set("staff.clerks.sickness_rate", 0.3)
    assert find_overloads(sick)[0].load == pytest.approx(20 / (8 * (3 * 0.7 + 0.3**3)))
    alone = sick.set("staff.clerks.count", 1)
    assert [estimate_attendance(alone, name) for name in alone.staff] == pytest.approx([0.85, 1])


@pytest.mark.slow
@pytest.mark.parametrize(("clerks", "is_overloaded"), [(3, True), (5, False)])
def test_an_overload_is_found_despite_sickness(clerks, is_overloaded):
    changes = {"staff.clerks.sickness_rate": 0.35, "staff.clerks.count": clerks}
    run = journeysim.run(load(parse_journey(FILES).patched(changes)), jobs=1, steps=False)
    option = run.scenario.baseline_option
    (team,) = find_teams(run.options[0], option.journey, option.days)
    assert team.is_overloaded == is_overloaded
    assert team.busy < 0.8


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["compiled", "simpy"])
@pytest.mark.parametrize(
    "changes", [{}, {"needs.loan.deadline": {"after": "2 working days", "outcome": "expired"}}]
)
def test_a_closed_date_delays_cases_like_a_holiday(engine, changes):
    def measure(journey, **keys):
        run = journeysim.run(load(journey, days=5, **keys), jobs=1, steps=False, engine=engine)
        estimates = run.options[0].estimates
        return {key.metric: each.mean for key, each in estimates.items() if key.scope == "all"}

    journey = parse_journey(DELAYED).patched(changes)
    holiday = journey.set("hours", {"mon-fri": "09:00-17:00", "2027-01-06": "closed"})
    expected = pytest.approx(measure(holiday), nan_ok=True)
    assert measure(journey, closed=["2027-01-06"]) == expected


@pytest.mark.parametrize("days", ["wed", "mon-fri"])
def test_a_day_without_arrivals_is_still_a_working_day(days):
    changes = {"hours": {"every day": "09:00-17:00"}, "arrivals.day_factor": {days: 0}}
    assert count_calendar_days(parse_journey(DELAYED).patched(changes), WEEK[0], 3, True) == 3


def test_a_closed_friday_keeps_the_back_offices_saturday():
    shifts = {"all": {"people": 3, "on": "mon-sat", "hours": "08:00-18:00"}}
    journey = parse_journey(FILES).patched({"staff.clerks.shifts": shifts}, ["staff.clerks.count"])
    closed = load(journey, closed=["2027-01-08"]).baseline_option.journey.set("staff.tellers.count", 3)
    wednesday, thursday = (compute_daily_staff_cost(closed, date(2027, 1, day))["clerks"] for day in (6, 7))
    assert thursday - wednesday == 3 * 10 * 10


def test_shorter_hours_lose_no_web_users():
    journey = parse_journey(WEB_AND_DESK).set("channels.web.out_of_hours_per_hour", 0)
    scenario = load(journey, options={"Today": {}, "Early": {"hours.mon-fri": "10:00-14:00"}})
    today, early = scenario.options
    assert early.expected_beside(today).missed.sum() == pytest.approx(20)
