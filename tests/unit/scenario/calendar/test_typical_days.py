"""The days that stand for a year, and what the answer says if they are not typical of it."""

import re

import pytest

import journeysim
from journeysim.answer.recommendation import describe_verdict, for_a_year
from journeysim.answer.short.answer import build_short_answer
from journeysim.scenario.calendar.typical_days import has_untypical_days, repeats_special_days
from journeysim.scenario.calendar.year import count_changed_days
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.search import best

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")

SCENARIO = """\
scenario: Branch
replications: 6
journey:
  journey: Branch
  currency: EUR
  arrivals: {per_hour: 10}
  staff: {tellers: {count: 2, cost_per_hour: 30}}
  outcomes: {signed: {kind: success}}
  touchpoints: {counter: {served_by: tellers, service_time: {constant: 5 min}, outcome: signed}}
"""
DECEMBER, IN_DECEMBER = "2027-12-01..2027-12-31", "start_date: 2027-12-01"
TELLER, HELP = "staff.tellers.count: 3", f"staff.tellers.more: {{{DECEMBER}: 1}}"
HELPERS = f"staff.helpers: {{count: {{mon-fri: 0, {DECEMBER}: 1}}, serves: [counter], cost_per_hour: 30}}"
PEAK, SEASON = "arrivals.day_factor.1st or after: 3.5", f"arrivals.day_factor: {{{DECEMBER}: 2}}"
FAST, HOLIDAYS = "touchpoints.counter.service_time: -20%", "country: DE, hours.holiday: closed"
MONDAYS, AT_EASTER = f"{HOLIDAYS}, arrivals.day_factor: {{mon: 1.1, last day: 1.2}}", "start_date: 2027-03-15"
LIMIT = "This holds for the simulated days only."


def load(shared, change=TELLER, more=""):
    options = f"options: {{Today: {{}}, Plan: {{set: {{{change}}}}}}}"
    return parse_scenario(f"{SCENARIO}set: {{{shared}}}\n{options}\n{more}\n")


@pytest.mark.parametrize(("more", "days"), [("", 25), ("start_date: 2027-01-04", 25), ("days: 20", 20)])
def test_run_reaches_a_monthly_peak_unless_days_are_given(more, days):
    assert len(load(PEAK, more=more).baseline_option.days) == days


@pytest.mark.parametrize(("shared", "change"), [("", HELP), ("", HELPERS), (HELPERS, HELP)])
def test_help_in_december_counts_for_its_working_days(shared, change):
    today, plan = load(shared, change, IN_DECEMBER).options
    assert count_changed_days(plan, today) == (23, 20)


@pytest.mark.parametrize(
    ("shared", "change", "more", "is_untypical"),
    [
        ("", TELLER, "", False),
        ("country: GB, hours.holiday: closed", TELLER, "start_date: 2027-12-13", False),
        (PEAK, TELLER, "", False),
        (PEAK, TELLER, "days: 20", True),
        (f"{PEAK}, outcomes.signed.value: 50", TELLER, "", True),  # 1 day in 25 is 13% short of 12 in 261
        (SEASON, HELP, IN_DECEMBER, False),
        (SEASON, TELLER, IN_DECEMBER, True),
        (SEASON, TELLER, f"{IN_DECEMBER}\ndays: 400", True),
        (f"arrivals.day_factor: {{{DECEMBER}: 1.08}}, outcomes.signed.value: 50", TELLER, IN_DECEMBER, True),
        ("staff.tellers.absent: {2027-12-01: 2}, outcomes.signed.value: 50", TELLER, "", True),
        ("", SEASON, "", True),
        ("", HELP, f"{IN_DECEMBER}\nask: service level at least 90%", True),
        ("", HELP, f"{IN_DECEMBER}\nask: service level at least 90%\ndays: 261", False),
        ("", HELP, f"{IN_DECEMBER}\nask: service level", False),
        (MONDAYS, FAST, AT_EASTER, False),
        (f"{MONDAYS}, outcomes.signed.value: 50", FAST, AT_EASTER, True),
        (f"{MONDAYS}, outcomes.signed.value: 50, arrivals.per_hour: 2", FAST, AT_EASTER, False),
        ("", f"{HELP}, patience: 9 min", IN_DECEMBER, True),
        (f"staff.tellers.absent: {{{DECEMBER}: 1}}", TELLER, IN_DECEMBER, True),
    ],
)
def test_untypical_days_are_found(shared, change, more, is_untypical):
    assert has_untypical_days(load(shared, change, more)) is is_untypical


@pytest.mark.slow
def test_peak_on_the_first_has_its_weight_and_is_saved(tmp_path):
    run = journeysim.run(load(PEAK), jobs=1, out=tmp_path)
    assert run["Today"]["wait_mean_min"] == pytest.approx(16, rel=0.2)
    assert run.recommendation["option"] == "Plan"
    assert journeysim.open_run(run.folder).recommendation == run.recommendation


@pytest.mark.slow
def test_first_note_limits_every_verdict_and_its_advice_works():
    more = f"{IN_DECEMBER}\nask: [wait by hour, wait by weekday]"
    run = journeysim.run(load(SEASON, more=more), jobs=1)
    answer = build_short_answer(run)
    assert "not typical" in answer.notes[0]
    assert all(LIMIT in text for text in (answer.verdict[-1], answer.title, for_a_year("", run.scenario)))
    assert describe_verdict(run).endswith("for the simulated days")
    year = load(SEASON, more=IN_DECEMBER + "\n" + re.search(r"days: \d+", answer.notes[0])[0])
    assert str(year.baseline_option.days[-1].date) == "2028-11-29"
    assert not has_untypical_days(year)


@pytest.mark.slow
def test_year_of_altered_days_gives_the_cost_of_one():
    notes = journeysim.run(load("arrivals.per_hour: {09:00: 14, 11:00: 12}"), jobs=1).recommendation[
        "main_notes"
    ]
    assert re.search(r"assume 261 such days; for one day, .Plan. costs 2(39|40) EUR", notes[-1])


def test_another_volume_makes_no_special_day():
    assert not repeats_special_days(load("arrivals.per_hour: 12"))


@pytest.mark.slow
def test_help_for_a_month_does_not_dominate_a_gain_all_year():
    options = f"options: {{Today: {{}}, Help: {{{HELP}}}, Fast: {{{FAST}, cost_per_year: 12000}}}}"
    text = f"{SCENARIO}{IN_DECEMBER}\nset: {{arrivals.per_hour: 20}}\n{options}"
    assert journeysim.run(parse_scenario(text), jobs=1).recommendation["option"] == "Fast"


@pytest.mark.slow
def test_help_for_a_month_shows_busy_time_and_mentions_no_absent_outcomes():
    plain = re.sub(r"  outcomes: .*\n|, outcome: signed", "", SCENARIO)
    text = f"{plain}{IN_DECEMBER}\noptions: {{Today: {{}}, Help: {{{HELP}}}}}"
    answer = build_short_answer(journeysim.run(parse_scenario(text), jobs=1))
    assert "utilisation" in [row.key.metric for row in answer.rows]
    assert "own dates" in "".join(answer.footer)
    assert "outcomes" not in "".join(answer.footer)


@pytest.mark.slow
def test_missed_dates_can_be_reached_by_a_year_or_a_later_start():
    notes = "".join(build_short_answer(journeysim.run(load("", HELP), jobs=1)).notes)
    assert "days: 261" in notes
    assert "start_date: 2027-12-01" in notes


@pytest.mark.slow
def test_best_wait_in_an_options_own_month_is_limited():
    selected = best(load("", HELP, IN_DECEMBER), metric="wait_mean_min", jobs=1)
    assert LIMIT in " ".join(str(selected).split())


@pytest.mark.parametrize(
    ("delay", "group", "is_untypical"),
    [("14 days", "tellers", True), ("7 days", "tellers", False), ("14 days", "clerks", False)],
)
def test_a_busy_date_is_untypical_if_a_holiday_keeps_its_returns_away(delay, group, is_untypical):
    """The peak falls on 17 January 2028, two weeks after a holiday."""
    text = f"""
    scenario: Peak
    start_date: 2028-01-03
    journey:
      journey: Branch
      country: GB
      hours: {{mon-fri: 09:00-13:00, holiday: closed}}
      arrivals: 7 per hour
      staff: {dict.fromkeys(["tellers", group], 2)}
      outcomes: {{signed: {{kind: success, value: 100}}}}
      touchpoints:
        counter: {{served_by: tellers, service_time: 12 min, next: {{to: sign, after: {delay}}}}}
        sign: {{served_by: {group}, service_time: 1 min, outcome: signed}}
    options: {{Today: {{}}, Plan: {{arrivals.day_factor: {{15th or after: 2}}}}}}
    """
    assert has_untypical_days(parse_scenario(text)) is is_untypical


@pytest.mark.parametrize(("days", "is_untypical"), [("mon", False), ("2027-01-11..2027-01-12", True)])
def test_dated_help_that_brings_the_income_is_not_hidden_by_a_lasting_cost(days, is_untypical):
    text = f"""
    scenario: Help
    journey:
      journey: Branch
      arrivals: 8 per hour
      staff: {{tellers: {{count: 2, cost_per_hour: 30}}, clerks: {{count: 1, cost_per_hour: 40}}}}
      outcomes: {{signed: {{kind: success, value: 100}}}}
      touchpoints:
        counter: {{served_by: tellers, service_time: 12 min, next: sign}}
        sign: {{served_by: clerks, service_time: 1 min, outcome: signed}}
    days: 40
    options: {{Today: {{}}, Plan: {{staff.clerks.count: 2, staff.tellers.more: {{{days}: 1}}}}}}
    """
    assert has_untypical_days(parse_scenario(text)) is is_untypical
