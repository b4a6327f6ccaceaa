"""Changes are given as "old → new", with the values of the loaded models."""

import pytest

from journeysim import load_scenario, run
from journeysim.answer.recommendation import for_a_year
from journeysim.answer.wording.changes import describe_changes, summarise_changes
from journeysim.language import use_language
from journeysim.report.html.page_sections import tabulate_compared_options
from journeysim.report.html.variant_report import render_variant_page

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")

BOTH = ["clerks", "aides"]
MAP = {
    "journey": "Office",
    "hours": {"mon-fri": "09:00-17:00"},
    "arrivals": {"per_hour": {"09:00": 8, "11:00": 16, "13:00": 8}},
    "patience": "20 min",
    "staff": {"clerks": {"count": 3, "cost_per_hour": 30}, "aides": 1},
    "touchpoints": {
        "desk": {"served_by": BOTH, "service_time": "6 min", "next": {"sign": "30%", "leave": "70%"}},
        "sign": {"served_by": BOTH, "service_time": "2-4 min", "next": {"to": "post", "after": "6 days"}},
        "post": {},
    },
}
MARKET = {"branches": {"North": {"customers": 4000}, "South": {"customers": 4000, "count": 2}}}


def load(changes, kind="set", **keys):
    return load_scenario(
        {"scenario": "S", "journey": MAP, "options": {"A": {}, "B": {kind: changes}}, **keys}
    )


def read_option(scenario):
    return "; ".join(change.label for change in describe_changes(scenario, scenario.options[1]))


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"touchpoints.desk.patience": "+5 min"}, "patience at desk: mean 20 min → 25 min"),
        ({"touchpoints.desk.service_time": "-50%"}, "service time at desk: 6 min → 3 min"),
        ({"touchpoints.sign.service_time": "+1 min"}, "mean 3 min → 4 min"),
        ({"touchpoints.desk.service_time": {"constant": "6 min"}}, "6 min → {constant: 6 min}"),
        ({"touchpoints.sign.next.after": "+2 days"}, "delay from sign to post: 6 days → 8 days"),
        ({"touchpoints.desk.next.sign": 0.4, "touchpoints.desk.next.leave": "60%"}, "sign: 30% → 40%"),
        ({"queues.desk.capacity": 9}, "not set → 9"),
        ({"arrivals.per_day": "+10"}, "arrivals per day: 80 → 90"),
        ({"arrivals.per_hour.12:00": 3}, "16 → 3"),
        ({"hours.sat": "09:00-12:00"}, "on Sat: closed → 09:00-12:00"),
        ({"hours.fri-sat": "09:00-17:00"}, "{fri: 09:00-17:00} → 09:00-17:00"),
        ({"staff.aides.serves": ["desk"]}, 'aides no longer serve the queue "sign"'),
        (
            {"staff.clerks": {"count": "+1", "cost_per_hour": 36}},
            "3 → 4 (+1); hourly cost of clerks: 30 → 36",
        ),
        ({"staff.clerks.count.mon-thu": "+1", "staff.clerks.count.fri": 1}, "3 → 1"),
        ({"staff.clerks.count": 3}, "3 → 3 (unchanged)"),
        ({"staff.clerks.attentive_share": 0.9}, "80% → 90%"),
        ({"behaviour.waiting.unnoticed": "+1 min"}, "1 min → 2 min"),
    ],
)
def test_label_gives_the_old_and_new_value(changes, expected):
    assert expected in read_option(load(changes))


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"branches.South.staff.clerks.count": "+1"}, "number of clerks (South): 5 → 6"),
        ({"staff.clerks.count": "+1"}, "(North): 3 → 4 (+1); number of clerks (South 1 and South 2): 5 → 6"),
        ({"market.cost_per_complaint": "+10%"}, "200 → 220"),
    ],
)
def test_values_come_from_each_branch_and_the_market(changes, expected):
    shared = {"branches.South.staff.clerks.count": 5, "market.cost_per_complaint": 200}
    assert expected in read_option(load(changes, market=MARKET, set=shared))


def test_report_and_lesson_give_the_same_values():
    scenario = load({"touchpoints.desk.patience": "+5 min"}, set={"patience": "10 min"})
    assert summarise_changes(scenario, scenario.options[1]).endswith("from 10 min to 15 min on average.")
    with use_language("zh"):
        (row,) = tabulate_compared_options(scenario, ["B"]).rows
    assert row[1] == "在 desk 的耐心：平均 10 分钟 → 15 分钟（+5 分钟）"


def test_earlier_shared_change_to_the_arrivals_gets_its_caveat():
    assert for_a_year("", load({}, set_before=[{"arrivals.per_hour": "+50%"}]))


@pytest.mark.slow
def test_variants_show_every_change_without_a_marker():
    later, count = {"arrivals.appointments.lateness": "1 min"}, "staff.clerks.count"
    variants = {
        "Usual": {},
        "More": {"set": {count: "+1"}},
        "Twice": {"set_before": [{count: 5}], "set": {count: "+1"}, "add": later},
    }
    booked = {"arrivals.appointments": {"per_day": 4, "lateness": "2 min"}}
    result = run(load(later, "add", set=booked, variants=variants, days=2, replications=2))
    page = render_variant_page(result)
    assert "number of clerks: 3 → 4 (+1)" in page
    assert "number of clerks: 5; number of clerks: +1" in page
    usual = result.runs["Usual"]
    assert "+=" not in f"{page} {usual} {usual.option_values.rows()} {result.to_pandas().to_csv()}"


def test_scaled_long_timetable_is_given_as_its_daily_total():
    timetable = {f"{hour:02}:00": hour for hour in range(9, 17)}
    scenario = load({"arrivals.per_hour": "+10%"}, set={"arrivals.per_hour": timetable})
    assert read_option(scenario).endswith("arrivals per day: 100 → 110 (+10%)")
