"""One change gives one answer, whether it is written with a period or with dates."""

import random
from datetime import date, timedelta

import pytest

import journeysim
from journeysim.answer.estimates.gain_sources import find_turning_year
from journeysim.answer.estimates.scorecard import Scorecard

pytestmark = pytest.mark.slow

START = date(2027, 1, 4)
MAP = {
    "journey": "Corner",
    "currency": "EUR",
    "hours": {"mon-sun": "09:00-15:00"},
    "arrivals": {"per_hour": 2},
    "patience": "10-30 min",
    "margin_per_year": 250,
    "staff": {"clerks": {"count": 1, "cost_per_hour": 12}},
    "touchpoints": {"desk": {"served_by": "clerks", "service_time": "12 min"}},
}
# Each change as written with a period, and for the dates that replace "{}".
CHANGES = {
    "closure": (("arrivals.volume_factor", 0), ("hours.{}", "closed")),
    "shorter hours": (("hours.mon-sun", "09:00-12:00"), ("hours.{}", "09:00-12:00")),
    "staff": (("staff.clerks.count", 2), ("staff.clerks.count.{}", 2)),
    "arrivals": (("arrivals.volume_factor", 1.5), ("arrivals.day_factor.{}", 1.5)),
}
# The simulated months, and the first and last day.
TIMES = {
    "over New Year": (12, date(2027, 12, 6), date(2028, 2, 11)),
    "in the second year": (24, date(2028, 4, 3), date(2028, 4, 16)),
    "ending with the run": (12, date(2027, 7, 5), date(2028, 1, 3)),
}


def run_change(option, months, branches):
    market = {"months": months, "warm_up_months": 2, "rivals": {"Other": {"share": 0.4}}}
    if branches == 1:
        market["customers"] = 400
    else:
        market["branches"] = {"A": {"customers": 300}, "B": {"customers": 300}}
    scenario = {
        "scenario": "Notation",
        "journey": MAP,
        "start_date": str(START),
        "market": market,
        "parameter_sampling": "central",
        "replications": 2,
        "options": {"Today": {}, "Change": option},
    }
    return journeysim.run(scenario, jobs=1, reuse=False)


def run_both(kind, branches, months, first, last, cost_once=0):
    (path, value), (dated_path, dated_value) = CHANGES[kind]
    prefix = "branches.A." if branches == 2 else ""
    with_period = {"set": {prefix + path: value}, "period": {"from": str(first), "until": str(last)}}
    with_dates = {"set": {prefix + dated_path.format(f"{first}..{last}"): dated_value}}
    shared = {"cost_once": cost_once}
    return [run_change(each | shared, months, branches) for each in (with_period, with_dates)]


def read_answer(run):
    """Return what the law covers. The reasons quote the change as it was typed, so they may differ."""
    answer = {key: run.recommendation[key] for key in ("option", "undecided", "main_notes", "notes", "lines")}
    card = Scorecard(run)
    return answer | {
        "verdict": run.recommendation["sentences"][0],
        "turning year": find_turning_year(card, card.others[0], is_clear=False),
    }


def check_law(*change):
    with_period, with_dates = run_both(*change)
    assert with_dates.npv["npv"].to_list() == pytest.approx(with_period.npv["npv"].to_list())
    assert read_answer(with_dates) == read_answer(with_period)


@pytest.mark.parametrize(
    ("kind", "branches", "time"),
    [
        ("closure", 2, "over New Year"),
        ("closure", 1, "in the second year"),
        ("closure", 2, "ending with the run"),
        ("shorter hours", 1, "over New Year"),
        ("shorter hours", 2, "in the second year"),
        ("staff", 1, "over New Year"),
        ("arrivals", 1, "ending with the run"),
    ],
)
def test_a_period_and_dates_give_the_same_answer(kind, branches, time):
    check_law(kind, branches, *TIMES[time])


def test_a_one_off_cost_is_paid_in_the_same_month_with_a_period_and_with_dates():
    check_law("staff", 1, *TIMES["over New Year"], 5000)


@pytest.mark.claims
@pytest.mark.parametrize("seed", range(24))
def test_a_generated_change_gives_the_same_answer_in_both_notations(seed):
    draw = random.Random(seed)
    first = START + timedelta(days=draw.choice([0, draw.randrange(365), draw.randrange(1000)]))
    last = first + timedelta(days=draw.choice([6, 40, 200, 500]))
    kind = list(CHANGES)[seed % len(CHANGES)]
    branches = draw.choice([1, 2])
    months = draw.choice([12, 24, 36])
    if kind == "closure" and first == START and (last - first).days > 365:
        months = max(months, 24)  # dates that close every simulated day are refused
    check_law(kind, branches, months, first, last, draw.choice([0, 5000]))


def test_a_closure_that_is_over_never_pays_back():
    run = run_change({"set": {"branches.A.hours.2027-08-02..2028-07-31": "closed"}}, 12, 2)
    assert run.npv["npv"][1] < 0
    assert read_answer(run)["turning year"] is None
