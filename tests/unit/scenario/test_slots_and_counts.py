"""Fixed appointment slots, their segment, and bare staff numbers in new and saved scenarios."""

from datetime import date
from pathlib import Path

import pytest

import journeysim

MONDAY = date(2027, 1, 4)
CLINIC = """
scenario: Clinic
replications: 2
journey:
  journey: Clinic
  arrivals: {appointments: {per_day: 8, segment: members}}
  segments: {guests: {share: 0.9}, members: {share: 0.1}}
  staff: {nurses: {count: 2, cost_per_hour: 30}}
  touchpoints: {desk: {served_by: nurses, service_time: 5 min}}
"""


@pytest.fixture
def load(tmp_path):
    def load_clinic(more=""):
        (tmp_path / "clinic.yaml").write_text(CLINIC + more)
        return journeysim.load_scenario(tmp_path / "clinic.yaml")

    return load_clinic


@pytest.mark.parametrize(
    ("hours", "starts"),
    [("09:00-17:00", [9, 11, 13, 15]), ("09:00-10:30, 13:00-19:00", [9, 13, 15, 17])],
)
def test_fixed_slots_fill_the_opening_hours(load, hours, starts):
    journey = load().baseline_option.journey.patched({"hours": hours, "arrivals.appointments.per_day": 4})
    assert (journey.booked_on(MONDAY).minute / 60).tolist() == starts


@pytest.mark.parametrize("engine", ["auto", "simpy"])
def test_the_segment_books_the_same_slots_whatever_the_staff(load, engine):
    run = journeysim.run(load("days: 1\ngrid: {staff.nurses: [+1]}"), engine=engine, jobs=1, steps=True)
    assert run.visits["segment"].to_list() == ["members"] * 8 * 2 * 2


def test_every_and_per_day_replace_each_other(load):
    hourly = load().baseline_option.journey.set("arrivals.appointments.every", "1 h")
    assert hourly.booked_on(MONDAY).minute.size == 16
    assert hourly.set("arrivals.appointments.per_day", 5).booked_on(MONDAY).minute.size == 5


def test_an_unknown_segment_draws_one_warning(load):
    scenario = load("set: {arrivals.appointments.segment: member}\ngrid: {staff.nurses: [3, 4]}")
    hints = [each.hint for each in scenario.warnings if "unknown segment" in each.problem]
    assert hints == ["did you mean members?"]


@pytest.mark.parametrize(
    ("grid", "warns"),
    [
        ("staff.nurses: [-1, 0]", True),
        ("staff.nurses.cost_per_hour: [0, +10%]", True),
        ('staff.nurses: [-1, "+0", +1]', False),
        ("staff.nurses.cost_per_hour: [0, 10]", False),
    ],
)
def test_a_plain_zero_among_changes_draws_a_warning(load, grid, warns):
    assert any("to zero" in each.problem for each in load(f"grid: {{{grid}}}").warnings) == warns


@pytest.mark.slow
def test_an_older_run_names_the_bare_count_that_meant_a_whole_group():
    (folder,) = (Path(__file__).parents[2] / "kept/3/runs").glob("new-year-in-china-*")
    assert "the change to staff.cashiers is now read differently" in journeysim.open_run(folder).notes[-1]


def test_a_market_warns_of_slots_for_a_segment_without_customers(load):
    shares = "set: {segments.guests.share: 1, segments.members.share: 0}"
    scenario = load(f"market: {{customers: 900}}\n{shares}\ngrid: {{staff.nurses: [3]}}")
    assert sum("nobody books" in each.problem for each in scenario.warnings) == 1
