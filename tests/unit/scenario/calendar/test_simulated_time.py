"""The days that a run simulates, when an option acts, and the period that each amount covers."""

from datetime import date

import pytest

from journeysim.cli.texts.read_back import read_back
from journeysim.language import use_language
from journeysim.running.changed_days import find_changed_days
from journeysim.scenario.calendar.option_calendar import find_calendar
from journeysim.scenario.calendar.period import (
    YEARLY,
    Period,
    find_change_period,
    find_level_period,
    find_money_period,
    find_total_period,
    to_yearly_key,
)
from journeysim.scenario.calendar.year_length import count_open_days_per_year, count_simulated_years
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario
from journeysim.utils.files import to_yaml

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")

SCENARIO = """\
scenario: Post office
journey:
  journey: Post office
  hours: {mon-fri: 09:00-11:00}
  arrivals: {per_hour: 10}
  staff: {clerks: {count: 2, cost_per_hour: 20}}
  touchpoints: {desk: {served_by: clerks, service_time: 5 min}}
"""
CLERK, MONDAYS = "staff.clerks.count: 3", "staff.clerks.more: {mon: 1}"
MARCH, LATE = (
    "staff.clerks.more: {2027-03-01..2027-03-31: 1}",
    "staff.clerks.more: {2027-07-01..2099-12-31: 1}",
)
PAY_DAY = "set: {arrivals.day_factor.2nd: 2}"
RETURNS = "set: {touchpoints.desk.if_abandoned: {to: desk, after: 2 days}, patience: 9 min}"
FOUR_WEEKS, YEAR = ("2027-01-04", "2027-01-29", 20), ("2027-01-01", "2027-12-31", 261)


def write(change=CLERK, more=""):
    return f"{SCENARIO}options: {{Today: {{}}, Plan: {{set: {{{change}}}}}}}\n{more}\n"


def load(change=CLERK, more=""):
    return parse_scenario(write(change, more))


def with_market(months, more=""):
    return f"market: {{customers: 500, months: {months}}}\n{more}"


def describe_days(option):
    return str(option.days[0].date), str(option.days[-1].date), len(option.days)


@pytest.mark.parametrize(
    ("change", "more", "days"),
    [
        (CLERK, "", FOUR_WEEKS),
        (MONDAYS, "", FOUR_WEEKS),
        (CLERK, PAY_DAY, YEAR),
        (CLERK, RETURNS, YEAR),
        (MARCH, "", YEAR),
        (CLERK, "closed: [2027-06-01]", ("2027-01-01", "2027-12-31", 260)),
        ("staff.clerks.more: {2027-12-31: 1}", "", YEAR),
        ("staff.clerks.more: {2027-12-01..2028-01-03: 1}", "", ("2027-01-01", "2028-12-29", 521)),
        ("staff.clerks.more: {2029-12-31: 1}", "", ("2027-01-01", "2029-12-31", 782)),
        ("staff.clerks.more: {2030-01-02: 1}", "", FOUR_WEEKS),
        (CLERK, "set: {arrivals.day_factor: {2027-03-01..2029-03-31: 2}}", YEAR),
        (CLERK, "start_date: 2027-03-10", ("2027-03-10", "2027-04-06", 20)),
        (CLERK, f"{PAY_DAY}\nstart_date: 2027-03-10", ("2027-03-10", "2028-03-09", 262)),
        (CLERK, f"{PAY_DAY}\nstart_date: 2028-01-01", ("2028-01-03", "2028-12-29", 260)),
        (CLERK, f"{PAY_DAY}\nstart_date: 2032-01-01", ("2032-01-01", "2032-12-31", 262)),
        (MARCH, "days: 20", FOUR_WEEKS),
    ],
)
def test_default_run_is_four_weeks_or_whole_years_and_is_saved(change, more, days):
    scenario = load(change, more)
    saved = parse_scenario(to_yaml(dict(scenario.settings)))
    assert {describe_days(option) for option in (*scenario.options, *saved.options)} == {days}
    assert scenario.replications == saved.replications == (30 if days[2] == 20 else 5)


@pytest.mark.parametrize(
    ("start", "last"),
    [("2027-01-01", "2027-12-25"), ("2028-01-01", "2028-12-30"), ("2033-01-01", "2033-12-31")],
)
def test_an_option_that_opens_on_saturdays_has_those_of_the_year(start, last):
    _, plan = load("hours.sat: 09:00-11:00", f"{PAY_DAY}\nstart_date: {start}").options
    assert str(max(day.date for day in plan.days if day.date.weekday() == 5)) == last


@pytest.mark.parametrize(
    ("change", "more", "days", "years"),
    [
        (CLERK, "", 5 * 365.25 / 7, 28 / 365.25),
        (CLERK, PAY_DAY, 261, 1),
        (CLERK, f"{PAY_DAY}\nstart_date: 2032-01-01", 262, 1),
        ("staff.clerks.more: {2028-02-29: 1}", "", 521 / 2, 2),
        (CLERK, with_market(12), 261, 1),
    ],
)
def test_length_of_a_year(change, more, days, years):
    today = load(change, more).baseline_option
    assert (count_open_days_per_year(today), count_simulated_years(today)) == pytest.approx((days, years))


def test_no_option_has_days_beyond_the_year():
    more = "start_date: 2029-01-01\nset: {hours: {mon: 09:00-11:00}, arrivals.day_factor.2nd: 2}"
    _, plan = load("hours.tue: 09:00-11:00", more).options
    assert describe_days(plan) == ("2029-01-01", "2029-12-31", 105)


def test_a_roster_that_runs_out_keeps_four_weeks():
    shift = "{people: 2, on: 2027-01-01..2027-02-28}"
    text = write("patience: 9 min").replace("count: 2", f"shifts: {{winter: {shift}}}")
    assert describe_days(parse_scenario(text).baseline_option) == FOUR_WEEKS


def test_a_log_keeps_its_days_and_names_them(tmp_path):
    rows = [f"2026-03-{day:02} 09:{minute}:00" for day in (2, 3, 4, 5, 6, 9) for minute in (10, 30)]
    (tmp_path / "log.csv").write_text("\n".join(["arrival", *rows]))
    (tmp_path / "s.yaml").write_text(
        write().replace("{per_hour: 10}", "{from_log: {file: log.csv, time: arrival}}")
    )
    today, plan = load_scenario(tmp_path / "s.yaml").options
    assert describe_days(today) == ("2026-03-02", "2026-03-09", 6)
    period = find_money_period(plan, today)
    assert (period.describe(), period.years) == ("in 6 days", pytest.approx(6 / (5 * 365.25 / 7)))


@pytest.mark.parametrize(
    ("change", "more", "money", "others"),
    [
        (CLERK, "", "a year", "a year"),
        (CLERK, PAY_DAY, "a year", "a year"),
        (CLERK, "days: 3", "a year", "a year"),
        (CLERK, "set: {hours.2027-12-11..2028-01-02: closed}", "a year", "a year"),
        (MONDAYS, "days: 7", "in 7 days", "in 7 days"),
        (CLERK, f"{PAY_DAY}\ndays: 90", "in 90 days", "in 90 days"),
        (CLERK, f"{RETURNS}\ndays: 90", "in 90 days", "in 90 days"),
        (MARCH, "", "a year", "once"),  # of the running costs, only a cost_per_year remains
        (MARCH, "days: 50", "in 50 days", "in 50 days"),
        (f"{MARCH}, patience: 9 min", "", "in 2027", "in 2027"),
        (LATE, "", "in 2027", "in 2027"),
        (LATE.replace("2027", "2028"), "", "in 2027-2028", "in 2027-2028"),
        (LATE, "start_date: 2027-03-10", "in 12 months", "in 12 months"),
        (CLERK, with_market(12), "a year", "a year"),
        (CLERK, with_market(4), "a year", "in 4 months"),
        (MARCH, with_market(4), "a year", "once"),
        (MARCH, with_market(2), "a year", "in 2 months"),
        (LATE, with_market(8), "in 2027", "in 8 months"),
        (LATE, with_market(18), "in 2027-2028", "in 18 months"),
        (LATE, with_market(12, "start_date: 2027-03-10"), "in 12 months", "in 12 months"),
    ],
)
def test_each_amount_has_its_period(change, more, money, others):
    today, plan = load(change, more).options
    assert find_money_period(plan, today).describe() == money
    assert find_change_period(plan, today).describe() == others


@pytest.mark.parametrize(
    ("change", "months", "level", "total"),
    [
        (CLERK, 12, "a year", "a year"),
        (CLERK, 24, "a year", "in 2027-2028"),
        (MARCH, 12, "in 2027", "in 2027"),
    ],
)
def test_counts_of_all_options_share_a_period(change, months, level, total):
    scenario = load(change, with_market(months))
    assert (find_level_period(scenario).describe(), find_total_period(scenario).describe()) == (level, total)


@pytest.mark.parametrize(
    ("period", "english", "chinese", "key"),
    [
        (YEARLY, "a year", "每年", "cost_per_year"),
        (Period("once"), "once", "一次性", "cost_once"),
        (Period("calendar years", 1, 1, 2027), "in 2027", "2027 年", "cost_in_period"),
        (Period("calendar years", 2, 2, 2027), "in 2027-2028", "2027-2028 年", "cost_in_period"),
        (Period("months", 1 / 12, 1), "in 1 month", "1 个月内", "cost_in_period"),
        (Period("days", 4, 1044), "in 1,044 days", "1,044 天内", "cost_in_period"),
    ],
)
def test_words_and_key_of_a_period(period, english, chinese, key):
    assert period.describe() == english
    with use_language("zh"):
        assert period.describe() == chinese
    assert period.name_key("cost_per_year") == key
    assert to_yearly_key(key) == "cost_per_year"


@pytest.mark.parametrize("more", ["", with_market(12)])
@pytest.mark.parametrize(
    ("change", "days", "is_dated", "ends"),
    [
        (MARCH, 23, True, True),
        (f"{MARCH}, patience: 9 min", 23, True, False),
        (LATE, 132, True, False),
        ("staff.clerks.more: {15th: 1}", 10, False, False),
    ],
)
def test_calendar_is_the_same_with_and_without_a_market(more, change, days, is_dated, ends):
    today, plan = load(change, more).options
    calendar = find_calendar(plan, today)
    assert (len(calendar.changed_dates), calendar.is_dated, calendar.ends) == (days, is_dated, ends)


@pytest.mark.parametrize(
    "change", [MONDAYS, "staff.helpers: {count: {mon: 1, tue-fri: 0}, cost_per_hour: 9, serves: [desk]}"]
)
def test_help_on_mondays_changes_only_mondays(change):
    changed = find_changed_days(load(change))["Plan"]
    assert (changed.name, changed.dates) == ("mon", {date(2027, 1, day) for day in (4, 11, 18, 25)})


@pytest.mark.parametrize(
    ("days", "more", "missed"),
    [
        ("2027-03-01..2027-03-02", "days: 20", ["2027-03-01", "2027-03-02"]),
        ("2030-07-01", "", ["2030-07-01"]),
        ("2026-12-24", "", ["2026-12-24"]),
        ("fri", "days: 3", []),
    ],
)
def test_days_that_a_run_misses_are_known(days, more, missed):
    today, plan = load(f"staff.clerks.more: {{{days}: 1}}", more).options
    calendar = find_calendar(plan, today)
    assert calendar.is_unreached
    assert list(map(str, calendar.missed_days)) == missed


@pytest.mark.parametrize(
    ("more", "english", "chinese"),
    [
        ("", "2027-01-04 to 2027-01-29 (20 open days)", "20 个营业日"),
        ("days: 1", "2027-01-04 (1 open day)", "1 个营业日"),
        (PAY_DAY, "2027-01-01 to 2027-12-31 (261 open days)", "261 个营业日"),
        (with_market(4), "2027-01-01 to 2029-12-31; the tables end on 2027-04-30", "表格统计到 2027-04-30"),
        (with_market(48), "2027-01-01 to 2030-12-31", "2030-12-31"),
    ],
)
def test_check_says_which_days_are_simulated(more, english, chinese):
    scenario = load(more=more)

    def read():
        (line,) = read_back(scenario.baseline_option.journey, scenario, ())["simulated"]
        return line.text

    assert read() == english
    with use_language("zh"):
        assert chinese in read()
