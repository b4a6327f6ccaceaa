"""A count names the time that it covers, and its parts make its total."""

import pytest
from tests.support.answers import read_table, read_values
from tests.support.ferry import learn, simulate

from journeysim.answer.short.answer import build_short_answer
from journeysim.language import use_language
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.parsing import parse_question

pytestmark = [pytest.mark.slow, pytest.mark.rough_npv]

SHOP = """
scenario: Shop
replications: 2
journey:
  journey: Shop
  currency: EUR
  arrivals: 6 per hour
  patience: 10-40 min
  margin_per_year: 300
  staff: {clerks: {count: 1, cost_per_hour: 25}}
  outcomes: {sold: {kind: success}}
  touchpoints: {till: {served_by: clerks, service_time: 6 min, outcome: sold}}
options:
  Today: {}
  Saturday: {set: {hours.sat: 09:00-13:00, arrivals: 6 per hour}}
"""
WEEKS = SHOP + "start_date: 2027-01-18\ndays: 20\n"
ODD_DAYS = SHOP + "  Two: {set: {staff.clerks.count: 2}}\nstart_date: 2027-01-18\ndays: 13\n"
MARKET = SHOP + (
    "parameter_sampling: central\n"
    "start_date: 2027-01-15\n"
    "market: {customers: 400, months: 2, warm_up_months: 1}\n"
)
BRANCHES = SHOP + (
    "parameter_sampling: central\n"
    "market: {months: 1, warm_up_months: 1, branches: {North: {customers: 300}, South: {customers: 300}}}\n"
    "set: {branches.North.hours.sun: 09:00-13:00}\n"
)
APP = WEEKS.replace(
    "touchpoints: {till:",
    "channels: {app: {hours: 00:00-24:00, out_of_hours_per_hour: 2}}\n"
    "  needs: {buy: {share: 0.5, start: till}, pay: {share: 0.5, start: form}}\n"
    "  touchpoints: {form: {channel: app, service_time: 3 min, next: leave}, till:",
)


def read_column(run, question, column="value", option="Saturday"):
    return dict(run.table(question).filter(option=option)["group", column].iter_rows())


def list_keys(run):
    return [row["metric"] for row in run.recommendation["rows"]]


@pytest.mark.parametrize(
    ("words", "metric"),
    [("customers lost", "lost"), ("bad stories", "told_bad"), ("complaints", "complaints")],
)
def test_a_markets_count_is_the_total_of_its_months(words, metric):
    run = simulate(MARKET)
    total, *months = read_column(run, f"{words} by month").values()
    assert total == pytest.approx(sum(months)) == run["Saturday"][metric]
    assert read_column(run, words, "period") == {"all": "in 2 months"}


def test_a_count_from_the_records_is_a_total_too():
    run = simulate(MARKET)
    total, *bands = read_column(run, "customers lost by tenure").values()
    assert total == pytest.approx(sum(bands)) == run["Saturday"]["lost"]
    assert "customers lost in 2 months" in read_table(run.ask("customers lost by tenure"))


@pytest.mark.parametrize(
    ("scenario", "part", "period"),
    [
        (WEEKS, "weekday", "a year"),
        (WEEKS, "month", "in 20 days"),
        (ODD_DAYS, "weekday", "in 13 days"),
        (MARKET, "weekday", "in 2 months"),
        (MARKET, "month", "in 2 months"),
    ],
    ids=["weeks", "months of weeks", "odd days", "market", "months of a market"],
)
@pytest.mark.parametrize("words", ["staff hours", "successes"])
def test_days_add_up_to_the_total_of_the_period(words, scenario, part, period):
    run, question = simulate(scenario), f"{words} by {part}"
    total, *parts = read_column(run, question).values()
    assert total == pytest.approx(sum(parts))
    assert read_column(run, question, "period")["all"] == period


def test_only_a_yearly_count_has_a_yearly_key():
    yearly, short = (simulate(each).ask("staff hours") for each in (WEEKS, ODD_DAYS))
    assert {"successes_per_year", "staff_hours_per_year"} <= set(list_keys(yearly))
    assert not {"successes_per_year", "staff_hours_per_year"} & set(list_keys(short))
    assert list_keys(short).count("staff_hours_in_period") == 1
    successes = read_values(short)["successful cases in 13 days"][0]
    assert successes == pytest.approx(13 * short["Today"]["successes_per_day"])
    changes = short.table("changes").filter(metric="staff_hours_in_period", name="clerks")
    assert changes["baseline"][0] == pytest.approx(13 * short["Today"]["staff_min_per_day"] / 60)


@pytest.mark.parametrize("words", ["visits", "overtime", "profit"])
def test_a_daily_figure_has_the_same_days_in_its_parts_and_its_total(words):
    run = simulate(WEEKS)
    total, *months = read_column(run, f"{words} by month").values()
    assert total == pytest.approx(sum(months) / 2)  # the baseline has ten days in each
    total, *weekdays = read_column(run, f"{words} by weekday").values()
    assert total == pytest.approx(sum(weekdays) / 6)


@pytest.mark.parametrize("words", ["visits", "cases", "staff cost per day"])
def test_branches_with_different_open_days_make_their_total(words):
    total, *branches = read_column(simulate(BRANCHES), f"{words} by branch").values()
    assert total == pytest.approx(sum(branches))


def test_the_total_of_an_apps_weekdays_counts_the_closed_days_too():
    total, *weekdays = read_column(simulate(APP), "visits by weekday", option="Today").values()
    assert total == pytest.approx(sum(weekdays) / 7)


def test_a_month_gives_its_dates_unless_it_is_a_calendar_month():
    assert "NPS in month 2 (2027-02-15 to 03-14)" in read_table(simulate(MARKET).ask("nps by month"))
    assert read_column(simulate(MARKET), "wait by month", "period")["month 1"] == "2027-01-15 to 02-14"
    run = simulate(SHOP + "start_date: 2027-02-01\ndays: 25\n")
    periods = read_column(run, "visits by month", "period")
    assert periods == {"all": None, "2027-02": None, "2027-03": "2027-03-01 to 03-06"}


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize(
    ("scenario", "question"),
    [
        (ODD_DAYS, "staff hours by weekday"),
        (ODD_DAYS, "staff hours by staff"),
        (WEEKS, "visits by weekday"),
        (APP, "visits by weekday"),
        (BRANCHES, "visits by branch"),
        (MARKET, "value lost by month"),
        (MARKET, "retention by month"),
        (MARKET, "successes by month"),
        (MARKET, "bad stories by step"),
    ],
    ids=lambda value: "" if "\n" in value else value,
)
def test_a_label_with_a_period_asks_for_its_row(scenario, question, language):
    run = simulate(scenario)
    with use_language(language):
        rows = build_short_answer(run.ask(question)).rows
        labels = [row.label.strip() for row in rows if row.is_asked or row.link == "money"]
        learn(run, labels)  # in one replay
        for label in labels:
            answer = build_short_answer(run.ask(label))
            assert not answer.absences
            assert label in [row.label.strip() for row in answer.rows]


@pytest.mark.parametrize(
    ("text", "figure"),
    [
        ("extra cost, EUR in 2027", "extra_cost_per_year"),
        ("2027 年增加成本，EUR", "extra_cost_per_year"),
        ("extra_cost_in_period", "extra_cost_per_year"),
        ("hours freed once (no cash saving)", "freed_hours_per_year"),
        ("一次性腾出工时（非现金节省）", "freed_hours_per_year"),
        ("一次性成本，EUR", "one_off_cost"),
        ("follow-up calls in 2027-2029", "follow_up_calls_per_year"),
        ("2027 年听到负面口碑人次", "told_bad"),
    ],
)
def test_a_total_is_asked_for_like_the_yearly_amount(text, figure):
    scenario = parse_scenario(SHOP + "start_date: 2027-01-01\nmarket: {customers: 400, months: 12}\n")
    assert parse_question(text, scenario).figures[0] == figure
