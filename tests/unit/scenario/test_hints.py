"""A hint's line loads when it is typed in, removes its warning and changes nothing else."""

import io
import re
from datetime import date

import pytest

from journeysim import load_scenario
from journeysim.journey.calendar.days import get_step_value

FILE = """
scenario: S
journey:
  journey: Branch
  hours: {mon-fri: 09:00-17:00, sat: 09:00-12:00}
  arrivals: {per_hour: {09:00: 10, 11:00: 20, 13:00: 10}}
  segments: {young: {share: 0.5, patience: 10-20 min}, old: {share: 0.5, patience: 20-30 min}}
  outcomes: {sold: {kind: success, value: 900}}
  staff:
    tellers: {shifts: {day: {people: 5, on: every day}}, cost_per_hour: 26}
    advisers: {count: 3, cost_per_hour: 30}
    manager: 1
  touchpoints:
    counter: {served_by: tellers, service_time: 2-4 min, next: advice}
    advice: {served_by: [advisers, manager], service_time: 2 min, next: {to: sign, after: 5 days}}
    sign: {outcome: sold}
"""
RATES = "{per_hour: {09:00: 10, 11:00: 20, 13:00: 10}}"
NEXT = "touchpoints.advice.next"
WEEK = [date(2027, 1, day) for day in range(11, 18)]
MARKET = FILE + "  margin_per_year: 300\nmarket:\n  customers: 3000\n"
PROGRAMME = MARKET + "  word_of_mouth: {reviews: {}}\n  programmes: {Ask: {stars: 1, cost_each: 50}}\n"


def load(option, file=FILE):
    return load_scenario(io.StringIO(f"{file}options: {{Today: {{}}, X: {{{option}}}}}"))


def follow(option, problem, file=FILE):
    """Return the option once the hint of its only warning has been followed."""
    (warning,) = load(option, file).warnings
    assert problem in warning.problem
    instead = re.search("write (.*) instead", warning.hint)
    scenario = load(instead[1] if instead else f"{option}, {warning.hint.split('for example ')[1]}", file)
    assert not scenario.warnings
    return scenario.options[1]


def list_rates(journey):
    return {
        (day.weekday(), minute // 60): get_step_value(journey.per_hour_on(day), minute)
        for day, hours in journey.hours_of(WEEK).items()
        for span in hours.spans
        for minute in range(*span, 60)
    }


@pytest.mark.slow
@pytest.mark.parametrize("arrivals", [RATES, "{per_hour: 12, day_factor: {mon: 1.2}}", "{per_day: 48}"])
@pytest.mark.parametrize(
    ("today", "option"),
    [
        ("09:00-17:00, sat: 09:00-12:00", "hours.sat: 09:00-14:00"),
        ("09:00-17:00, sat: 09:00-12:00", "hours.mon-fri: 08:00-17:00"),
        ("09:00-17:00, thu: 09:00-19:00", "hours.mon: 09:00-18:00, hours.wed: 09:00-19:00"),
        ("'09:00-14:00, 15:00-18:00'", "hours.mon-fri: 09:00-18:00"),
        ("09:00-17:00", "hours.sat-sun: 09:00-12:00"),
    ],
)
def test_arrivals_for_new_hours_leave_the_old_hours_alone(arrivals, today, option):
    file = FILE.replace(RATES, arrivals).replace("09:00-17:00, sat: 09:00-12:00", today)
    before = list_rates(load(option, file).options[0].journey)
    assert before.items() < list_rates(follow(option, "no arrivals", file).journey).items()


def test_day_that_a_factor_keeps_closed_is_opened():
    file = FILE.replace(RATES, "{per_hour: {mon-fri: 9}, day_of_week: {sat-sun: 0}}")
    journey = follow("hours.sun: 09:00-12:00", "stays closed", file).journey
    assert [day.weekday() for day in journey.hours_of(WEEK)] == [0, 1, 2, 3, 4, 6]


@pytest.mark.parametrize(
    "arrivals", [RATES, "{per_hour: {mon-thu: {09:00: 10, 11:00: 20, 13:00: 10}, fri-sat: 10}}"]
)
@pytest.mark.parametrize("option", ["per_day: 120", "per_hour.tue-fri: 15", "per_hour.2027-01-12: 15"])
def test_rate_that_drops_a_peak_is_restated_with_it(arrivals, option):
    rates = list_rates(follow(f"arrivals.{option}", "peaks", FILE.replace(RATES, arrivals)).journey)
    assert (rates[1, 9], rates[1, 11]) == (12, 24)
    assert rates[0, 9] == (12 if "per_day" in option else 10)


def test_restated_rate_ignores_the_volume_factor():
    file = FILE.replace("arrivals: {", "arrivals: {volume_factor: 0.5, ")
    assert "+19%" in load("arrivals.per_hour: 15", file).warnings[0].hint


@pytest.mark.parametrize("old", ["4-8 days", "4-8 working days"])
@pytest.mark.parametrize(("new", "days"), [("1 day", 1), ("3 days", 3), ("3 working days", 3), ("6 h", 0.25)])
def test_mean_of_a_range_of_days(old, new, days):
    file = FILE.replace("5 days", old).replace(", sat: 09:00-12:00", "")
    (rule,) = follow(f"{NEXT}.after: {new}", "spread", file).journey.touchpoints["advice"].next
    assert rule.after.mean_min() == pytest.approx(1440 * days)


@pytest.mark.parametrize(
    ("change", "days"), [("-10%", "0"), ("4.5 days", "0"), ("-30%", "-1"), ("+1 h", "1")]
)
def test_rounding_of_an_exact_delay_is_reported(change, days):
    (warning,) = load(f"{NEXT}.after: {change}").warnings
    assert f"rounded up to whole days, so that it changes by {days} day" in warning.problem


@pytest.mark.parametrize("path", [NEXT, f"{NEXT}.sign"])
def test_sign_in_a_whole_rule(path):
    journey = follow(f"{path}: {{to: sign, after: +2 days}}", "despite the sign").journey
    assert journey.touchpoints["advice"].next[0].after == 7 * 1440


def test_sign_in_a_list_is_reported_only_where_it_replaces_a_value():
    (warning,) = load(f"{NEXT}: [{{to: sign, after: +2 days}}]").warnings
    assert "replaces after despite the sign" in warning.problem
    assert not load(f"{NEXT}: [{{to: sign, after: 2 days}}]").warnings
    assert not load("touchpoints.counter.next: [{to: advice, after: +2 days}]").warnings


@pytest.mark.slow
def test_negative_value_in_place_of_an_income():
    assert follow("outcomes.sold.value: -100", "income of 900").journey.outcomes["sold"].value == 800
    cost = load(load("outcomes.sold.value: -100").warnings[0].hint.split("use ")[1])
    assert (cost.options[1].journey.outcomes["sold"].value, cost.warnings) == (-100, ())
    grid = load_scenario(io.StringIO(FILE + "grid: {outcomes.sold.value: [-100, +100, -200]}"))
    assert grid.warnings[0].hint == "write outcomes.sold.value: ['-100', +100, '-200'] instead"


def test_helping_elsewhere_keeps_a_groups_own_step():
    option = "staff.advisers.serves: [{counter: {from_length: 4}}]"
    assert follow(option, "adds a queue").journey.staff == load(option).options[1].journey.staff


@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize(
    ("staff", "reasons"),
    [("advisers", ["nobody else"]), ("[advisers, tellers]", ["extra work"]), ("manager", [])],
)
def test_reason_for_a_kept_step_holds_in_either_order(order, staff, reasons):
    lines = ["staff.advisers.serves: [counter]", f"touchpoints.advice.served_by: {staff}"][::order]
    file = FILE.replace("served_by: tellers", "served_by: [tellers, manager]")
    assert [
        " ".join(each.effect.split()[-2:]) for each in load(", ".join(lines), file).unasked_changes
    ] == reasons


@pytest.mark.parametrize("today", ["10%", "{young: 8%, old: 12%}"])
def test_churn_hint_starts_from_the_rate_in_effect(today):
    (warning,) = load("behaviour.churn.annual_rate: 8%", f"{MARKET}  churn_per_year: {today}\n").warnings
    assert 0.7 < float(re.search(r"churn_factor: ([\d.]+)", warning.hint)[1]) < 0.8


def test_hint_drops_a_sign_that_would_add():
    programme = follow("market.programmes.Ask: {stars: +2}", "drops", PROGRAMME).market.programmes["Ask"]
    assert (programme.stars, programme.cost_each) == (2, 50)


def test_relative_entry_of_a_programme_drops_nothing():
    assert not load("market.programmes.Ask: {cost_each: +10%}", PROGRAMME).warnings


def test_new_shift_on_a_closed_day_is_still_reported():
    (warning,) = load("hours.sat: closed, staff.tellers.shifts.day.on: mon-sat").warnings
    assert "not worked on sat" in warning.problem


def test_hint_for_one_branch_names_it():
    file = MARKET.replace("customers: 3000", "branches: {A: {customers: 3000}, B: {customers: 3000}}")
    (found,) = load("branches.A.touchpoints.counter.served_by: [tellers, temps]", file).unasked_changes
    assert "add branches.A.staff.temps:" in found.hint


@pytest.mark.parametrize(
    ("option", "old", "new"),
    [
        ("cost_per_year: -9000", "", ""),
        ("remove: [hours.sat]", "every day", "mon-sat"),
        ("hours.sat: closed", "every day", "mon-sat"),
        ("hours.mon-fri: 09:00-19:00, arrivals.per_day: 60", RATES, "{per_day: 60}"),
        ("arrivals: 70 per day, hours.mon-fri: 09:00-19:00", RATES, "60 per day"),
        ("hours.sun: 09:00-14:00, arrivals.per_hour.sun: 8", "", ""),
        ("staff.advisers: {count: +1}", "", ""),
        ("touchpoints.counter.patience: +5 min", "", ""),
        ("arrivals.per_day: +10", "", ""),
        ("arrivals: {per_day: +10}", "", ""),
        ("arrivals.per_hour: {11:00: +5}", "", ""),
        (f"{NEXT}.after: -10%", "5 days", "4-8 days"),
        (f"{NEXT}.after: -20%", "", ""),
        (f"{NEXT}.after: -10%", "5 days", "5 h"),
    ],
)
def test_change_that_does_what_it_says_draws_no_warning(option, old, new):
    assert not load(option, FILE.replace(old, new)).warnings


@pytest.mark.parametrize("path", [f"{NEXT}.after", "touchpoints.counter.service_time"])
def test_unchanged_range_equals_the_baseline(path):
    (warning,) = load(f"{path}: +0%", FILE.replace("5 days", "4-8 days")).warnings
    assert "identical to the baseline" in warning.problem


def test_zero_among_relative_headcounts_is_questioned():
    grid = load_scenario(io.StringIO(FILE + "grid: {staff.advisers.count: [-1, 0]}"))
    assert any(each.hint == 'for no change, write "+0"' for each in grid.warnings)


def test_group_that_its_own_serves_keeps_at_a_step():
    file = FILE.replace("manager: 1", "manager: {count: 1, serves: [advice, counter]}")
    option = "touchpoints.advice.served_by: advisers"
    (found,) = load(option, file).unasked_changes
    assert found.effect == "leaves manager at advice, whose queue is still in their serves"
    assert not load(f"{option}, staff.manager.serves: [counter]", file).warnings
