"""A map's own dates are read alike in every year, and do not change its ordinary days."""

from datetime import date

import pytest

from journeysim.branch.model.day_plan import list_ordinary_days
from journeysim.cli.texts.map_lines import describe_volume
from journeysim.journey.calendar.days import find_overriding_keys
from journeysim.journey.load import parse_journey
from journeysim.utils.files import to_yaml

OPEN = "09:00-17:00"
BRANCH = {
    "journey": "Branch",
    "hours": {"mon-fri": OPEN},
    "arrivals": {"per_hour": 5},
    "patience": "15 min",
    "staff": {"tellers": {"count": 2}},
    "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
}


def build(**sections):
    return parse_journey(to_yaml(BRANCH | sections))


@pytest.mark.parametrize(
    ("key", "line", "is_overridden"),
    [
        ("2028-03-13", "mon-fri", False),
        ("2020-03-07..2020-03-09", "mon-fri", False),
        ("2040-03-01..2040-03-31", "10th", False),
        ("2031-03-10", "2030-01-01..2035-01-01", False),
        ("2028-03-11", "mon-fri", True),
        ("mon", "2028-03-13", True),
    ],
)
def test_a_new_line_goes_below_a_broader_one_that_it_overlaps(key, line, is_overridden):
    assert find_overriding_keys(key, [line], {}) == [line] * is_overridden


@pytest.mark.parametrize("saturday", ["2027-01-09", "2028-01-08"])
def test_one_open_saturday_does_not_spread_contracts_over_six_days(saturday):
    staff = {"tellers": {"people": {"Ann": {"hours": 20}}}}
    usual, once = build(staff=staff), build(staff=staff, hours={"mon-fri": OPEN, saturday: OPEN})
    assert once.roster_on("tellers", date(2027, 6, 7)) == usual.roster_on("tellers", date(2027, 6, 7))


@pytest.mark.parametrize("days", ["2027-01-04..2027-01-08", "2027-01-01..9999-12-31", "2028-01-03"])
def test_a_dated_peak_is_not_read_back_as_the_usual_volume(days):
    journey = build(arrivals={"per_hour": 5, "day_factor": {days: 1.5}})
    assert describe_volume(journey) == "40 customers a day"


@pytest.mark.parametrize("year", [2020, 2027, 2040])
def test_rates_that_are_given_for_one_year_only_are_read_back(year):
    journey = build(arrivals={"per_hour": {f"{year}-01-01..{year}-12-31": 5}})
    assert describe_volume(journey) == "40 customers a day"


def test_checks_reach_dates_that_lie_years_apart():
    journey = build(hours={"mon-fri": OPEN, "2021-05-03": "closed", "2029-03-10": OPEN})
    assert date(2029, 3, 10) in journey.open_dates


def test_a_branch_that_opens_only_in_another_year_has_working_days():
    counter = BRANCH["touchpoints"]["counter"]
    steps = {"counter": counter | {"next": [{"to": "desk", "after": "2 working days"}]}, "desk": counter}
    assert build(hours={"2030-03-04..2030-03-29": OPEN}, touchpoints=steps).calendar.open_weekdays


def test_ordinary_days_leave_out_the_written_dates():
    journey = build(arrivals={"per_hour": 5, "day_factor": {"2027-01-12": 3}})
    dates = [day.date for day in list_ordinary_days(journey, 20)]
    assert len(dates) == 20
    assert date(2027, 1, 12) not in dates
