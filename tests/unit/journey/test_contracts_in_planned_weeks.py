"""Somebody whom no shift of a planned week names follows their contract, and is paid exactly that."""

from datetime import date, timedelta

import pytest

import journeysim
from journeysim.branch.model.day_plan import compute_daily_staff_cost
from journeysim.cli.texts.read_back import read_back
from journeysim.journey.checks.duties import list_daily_work
from journeysim.journey.checks.shifts import IDLE_CONTRACTS

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")

PLANNED, MONDAY = "2027-03-01..2027-03-05", date(2027, 3, 1)
EARLY = {"people": ["Ida"], "on": PLANNED, "hours": "09:00-11:00"}


def make_map(shifts=(), host_shifts=(), **clerks):
    """Return a desk that opens for 20 hours a week, with contracts of 10 and 15 hours."""
    clerks = {"people": {"Ida": 10, "Jon": 15}, "shifts": {"early": EARLY} | dict(shifts)} | clerks
    hosts = {"shifts": {"day": {"people": 1, "on": "mon-fri"}} | dict(host_shifts)}
    return {
        "journey": "Quay",
        "hours": {"mon-fri": "09:00-13:00"},
        "arrivals": "12 per hour",
        "staff": {"clerks": {"cost_per_hour": 1, **clerks}, "hosts": hosts},
        "touchpoints": {
            "door": {"served_by": "hosts", "service_time": "1 min"},
            "desk": {"served_by": "clerks", "service_time": "5 min"},
        },
    }


def measure_week(data, monday=MONDAY):
    """Return the hours that each clerk works, and the wages of them all."""
    journey, hours = journeysim.load_journey(data), {}
    week = [monday + timedelta(number) for number in range(5)]
    for work in (work for day in week for work in list_daily_work(journey, "clerks", day)):
        hours[work.person] = hours.get(work.person, 0) + sum(end - start for start, end in work.spans) / 60
    return hours, round(sum(compute_daily_staff_cost(journey, day).get("clerks", 0) for day in week), 2)


@pytest.mark.parametrize(
    ("data", "hours", "wages"),
    [
        (make_map(), {"Ida": 10, "Jon": 15}, 25),
        # Derived shifts are rounded to half hours, and wages are not.
        (make_map(people={"Ida": 10, "Jon": 14}), {"Ida": 10, "Jon": 15}, 24),
        (make_map({"later": {"people": ["Jon"], "on": "2027-06-01"}}), {"Ida": 10, "Jon": 15}, 25),
        (make_map({"own": {"people": ["Jon"], "on": "2027-03-02"}}), {"Ida": 10, "Jon": 4}, 25),
        (make_map({"own": {"people": ["Jon"], "on": "mon", "except": PLANNED}}), {"Ida": 10}, 25),
        (make_map(host_shifts={"lent": {"people": ["Jon"], "on": PLANNED}}), {"Ida": 10}, 10),
        (make_map({"open": {"people": 1, "on": PLANNED}}), {"Ida": 10, 1: 20}, 30),
        (make_map(absent={"2027-03-02": ["Jon"]}), {"Ida": 10, "Jon": 12}, 25),
    ],
    ids=["unnamed", "rounded", "named later", "named", "time off", "lent", "place without a name", "absent"],
)
def test_hours_and_wages_of_a_planned_week(data, hours, wages):
    assert measure_week(data) == (hours, wages)


DAY = {"shifts": {"day": {"people": 1, "on": "mon-fri"}}}


@pytest.mark.parametrize(
    ("clerks", "hours", "wages"),
    [
        ({"people": {"Ida": 20, "Jon": 15}}, {1: 20, "Jon": 15}, 35),
        ({"people": {"Ida": 18, "Jon": 15}}, {1: 20, "Jon": 15}, 35),
        ({"people": {"Jon": 5, "Ida": 20}}, {1: 20, "Jon": 5}, 25),
        ({"people": {"Ida": 10, "Jon": 10}}, {1: 20}, 20),
        ({"people": {"Ida": 10, "Jon": 10, "Kim": 5}}, {1: 20, "Kim": 5}, 25),
        ({"people": {"Ida": 20, "Jon": 15}, "absent": {PLANNED: ["Ida"]}}, {1: 20}, 35),
    ],
    ids=["full", "nearly full", "longest first", "shared", "shared and full", "standing in"],
)
def test_whoever_is_left_over_by_shifts_without_names_works_their_contract(clerks, hours, wages):
    data = make_map(**clerks)
    data["staff"]["clerks"] |= DAY
    assert measure_week(data) == (hours, wages)


@pytest.mark.parametrize(("on", "idle"), [("mon", ["Jon"]), ("mon-fri", [])])
def test_whoever_fills_only_a_short_shift_without_names_is_named_in_a_warning(on, idle):
    data = make_map()
    data["staff"]["clerks"]["shifts"] = {"day": {"people": 1, "on": on}}
    warnings = journeysim.load_journey(data).warnings
    assert [each.found for each in warnings if each.problem == IDLE_CONTRACTS] == idle


def test_part_timers_share_a_place_in_a_short_week_too():
    data = make_map(people={"Ida": 10, "Jon": 10})
    data["staff"]["clerks"] |= DAY
    data["hours"]["2027-03-03..2027-03-05"] = "closed"
    assert measure_week(data)[0] == {1: 8}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("row", "hours", "wages"),
    [
        ("", {"Ida": 10, "Jon": 15}, 25),
        ("Jon,off,off,off,off,off\n", {"Ida": 10}, 25),
    ],
    ids=["no row", "days off"],
)
def test_whoever_has_no_row_in_a_roster_file_works_their_contract(row, hours, wages, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "roster.csv").write_text(
        f"Name,Mon,Tue,Wed,Thu,Fri\nIda{',09:00-11:00' * 5}\n{row}", encoding="utf-8"
    )
    data = make_map(count={"file": "roster.csv"})
    del data["staff"]["clerks"]["shifts"]
    assert measure_week(data) == (hours, wages)
    saved = journeysim.run(journeysim.what_if(data, days=1, replications=1), out="runs", jobs=1).folder
    reloaded = journeysim.load_scenario(saved / "scenario.yaml").baseline_option.journey
    assert {work.person for work in list_daily_work(reloaded, "clerks", MONDAY)} == hours.keys()


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:.*not in the map")
def test_an_unknown_name_in_a_roster_file_stands_for_one_employee_without_a_row(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "roster.csv").write_text(
        f"Name,Mon,Tue,Wed,Thu,Fri\nIda{',09:00-11:00' * 5}\nJohn{',10:00-13:00' * 5}\n", encoding="utf-8"
    )
    data = make_map(count={"file": "roster.csv"}, people={"Ida": 10, "Jon": 15, "Kim": 5})
    del data["staff"]["clerks"]["shifts"]
    hours, wages = measure_week(data)
    assert (sum(hours.values()), hours["Kim"], wages) == (30, 5, 30)
    saved = journeysim.run(journeysim.what_if(data, days=1, replications=1), out="runs", jobs=1).folder
    reloaded = journeysim.load_scenario(saved / "scenario.yaml").baseline_option.journey
    assert {work.person for work in list_daily_work(reloaded, "clerks", MONDAY)} == hours.keys()


def test_a_day_without_shifts_is_staffed_by_those_who_have_none_that_week():
    shifts = {"early": EARLY | {"on": "2027-03-01"}, "late": {"people": ["Jon"], "on": "2027-03-08"}}
    journey = journeysim.load_journey(make_map(shifts))
    tuesdays = [date(2027, 3, day) for day in (2, 9, 16)]
    assert len({journey.kind_of(day) for day in tuesdays}) == 3
    at_work = [[work.person for work in list_daily_work(journey, "clerks", day)] for day in tuesdays]
    assert at_work == [["Jon"], ["Ida"], ["Ida", "Jon"]]


def test_check_says_who_follows_a_contract_and_does_not_warn():
    journey = journeysim.load_journey(make_map({"early": EARLY | {"on": "mon-fri"}}))
    assert not [each for each in journey.warnings if each.problem == IDLE_CONTRACTS]
    assert [line.text for line in read_back(journey, None, ())["staff"] if "a week" in line.text] == [
        "clerks, Ida: 10 hours a week",
        "clerks, Jon: 15 hours a week; hours spread evenly in weeks without a shift",
    ]


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["compiled", "simpy"])
def test_a_further_contract_works_in_a_planned_week_like_its_shift(engine):
    hire = {"staff.clerks.people.Kim": 20}
    rostered = hire | {"staff.clerks.shifts.kim": {"people": ["Kim"], "on": PLANNED, "hours": "09:00-13:00"}}
    options = {"Today": {}, "Hire": hire, "Rostered": rostered}
    scenario = journeysim.what_if(make_map(), options, start_date=str(MONDAY), days=5, replications=2)
    run = journeysim.run(scenario, jobs=1, steps=False, engine=engine)
    for metric in ("wait_mean_min", "staff_cost_per_day", "utilisation"):
        assert run["Hire"][metric] == pytest.approx(run["Rostered"][metric])
    assert run["Hire"]["wait_mean_min"] < run["Today"]["wait_mean_min"] / 2
