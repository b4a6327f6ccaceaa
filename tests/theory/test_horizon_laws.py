"""A market's ``months`` select what the tables show, and change nothing that is simulated."""

from __future__ import annotations

import random
from datetime import date, timedelta
from functools import cache

import numpy as np
import pytest
from tests.support.branch.days import changed
from tests.support.market.money_laws import BRANCH, make_bank, measure_npv_gain, run_bank

from journeysim.market.projection.metrics import NPV_PARTS
from journeysim.running.tasks import build_market_task

pytestmark = pytest.mark.slow

MONTHS = (1, 4, 12, 18, 36, 40)
NPV_METRICS = ("npv_3_years", "npv_by_word_of_mouth", "complaint_cost_3_years", *NPV_PARTS)
OPEN_DAYS = {"mon": "09:00-11:00", "thu": "09:00-11:00"}
SMALL = {
    "journey": BRANCH | {"hours": OPEN_DAYS, "arrivals": {"per_hour": 6}},
    "market": {"customers": 200, "warm_up_months": 1, "cost_per_complaint": 40},
    "settings": {},
    "option": {"set": {"staff.tellers.count": 2}, "cost_once": 500},
}


def draw_dates(draw):
    """Return the first and last of at least two weeks, which begin within the NPV's years."""
    first = date(2027, 4, 1) + timedelta(draw.randrange(900))
    return str(first), str(first + timedelta(draw.randrange(14, 300)))


def draw_period(draw):
    first, last = draw_dates(draw)
    return draw.choice([{"from": first}, {"from": first, "until": last}])


def draw_programme(draw):
    return {draw.choice(["win_back", "follow_up"]): 0.3, "cost_each": 8, **draw_period(draw)}


def list_days(first, last):
    return (
        np.arange(first, np.datetime64(last) + np.timedelta64(1, "D"), dtype="datetime64[D]")
        .astype(str)
        .tolist()
    )


FEATURES = {
    "season": lambda draw: {"journey.arrivals.day_factor": {draw.choice(["jan", "jul", "dec"]): 1.8}},
    "dated peak": lambda draw: {"journey.arrivals.day_factor": {"..".join(draw_dates(draw)): 2}},
    "period": lambda draw: {"option.period": draw_period(draw)},
    "dated closure": lambda draw: {"option.set.hours": OPEN_DAYS | {"..".join(draw_dates(draw)): "closed"}},
    "other hours": lambda draw: {"option.set.hours": {"mon": draw.choice(["09:00-10:00", "09:00-12:00"])}},
    "overload": lambda draw: {"journey.arrivals.per_hour": draw.randint(12, 18)},
    "open cases": lambda draw: {
        "journey.outcomes": {"sold": {"kind": "success", "value": 40}},
        "journey.touchpoints.desk.next": [{"to": "sign", "probability": 0.3, "after": "10 days"}, "leave"],
        "journey.touchpoints.sign": {
            "served_by": "tellers",
            "service_time": "3 min",
            "cost": draw.randint(1, 5),
            "outcome": "sold",
        },
    },
    "programme": lambda draw: {"changes": {"market.programmes.Call": draw_programme(draw)}},
    "state": lambda draw: {
        "market.states": {
            "Upset": {"bad_visits": 1, "months": 2, "initial_share": 0.1, "churn_factor": draw.randint(2, 3)},
            "Savers": {"entering_per_year": 0.2, "months": 6, "initial_share": 0.1, "margin_factor": 1.5},
        }
    },
    "branches": lambda draw: {
        "market.branches": {"North": {"customers": 120}, "South": {"customers": 80}},
        "settings.set": {"branches.South.margin_per_year": draw.choice([300, 500])},
    },
    "new customers": lambda draw: {"option.new_customers": draw.randint(10, 30)},
    "news": lambda draw: {
        "market.events": {"Video": {"date": draw_dates(draw)[0], "story": "bad", "reach": 50}}
    },
    "known churn": lambda draw: {"market.churn_per_year": draw.choice([0.08, 0.15])},
    "country": lambda draw: {"journey.country": draw.choice(["US", "DE"]), "journey.hours.holiday": "closed"},
    "closed dates": lambda draw: {"settings.closed": list_days(*draw_dates(draw))},
    "start": lambda draw: {"settings.start_date": draw.choice(["2027-01-31", "2027-03-15"])},
}


def draw_market(seed):
    """Return a market with a third of the features. Each three seeds in a row have all of them."""
    names = random.Random(seed // 3).sample(list(FEATURES), len(FEATURES))[seed % 3 :: 3]
    draw = random.Random(seed)
    return changed(SMALL, {path: value for name in names for path, value in FEATURES[name](draw).items()})


def simulate(parts, months):
    """Return the metrics of one replication, by option, scope, name, metric and month."""
    market = parts["market"] | {"months": months}
    option = parts["option"] | {"set": parts["option"]["set"] | parts.get("changes", {})}
    scenario = make_bank({"Change": option}, parts["journey"], market, **parts["settings"])
    results = build_market_task(scenario).run_replication(0)
    return {(each.option, *row[:3], row.month): row.value for each in results for row in each.metrics}


@cache
def simulate_drawn(seed, months):
    return simulate(draw_market(seed), months)


def select_npv(metrics):
    return {key: value for key, value in metrics.items() if key[3] in NPV_METRICS or key[1] == "ahead"}


def sum_months(metrics, months, *key):
    return sum(metrics.get((*key, month), 0.0) for month in range(1, months + 1))


def list_cases():
    """Compare each market with its 36 months: in CI at two other lengths, and in the long tests at all."""
    others = [months for months in MONTHS if months != 36]
    for seed in range(24):
        quick = (others[seed % 5], others[(seed + 3) % 5]) if seed < 3 else ()
        for months in others:
            yield pytest.param(seed, months, marks=() if months in quick else pytest.mark.claims)


each_case = pytest.mark.parametrize(("seed", "months"), list(list_cases()))


@each_case
def test_the_npv_is_the_same_for_every_number_of_months(seed, months):
    npv, usual = (select_npv(simulate_drawn(seed, each)) for each in (months, 36))
    assert npv == pytest.approx(usual, rel=1e-9, abs=1e-6)
    assert npv["Change", "all", "", "npv_3_years", 0] != npv["Today", "all", "", "npv_3_years", 0]


@each_case
def test_the_reported_months_are_those_of_a_longer_run(seed, months):
    short, long = (simulate_drawn(seed, each) for each in sorted((months, 36)))
    # Prices of customers are lifetime values, which a run of over three years knows better.
    monthly = {key: value for key, value in short.items() if key[-1] and not key[3].startswith("value_lost")}
    assert {key[-1] for key in monthly} == set(range(1, min(months, 36) + 1))
    assert monthly == pytest.approx({key: long[key] for key in monthly}, rel=1e-9, nan_ok=True)


@each_case
def test_yearly_complaint_costs_are_those_of_the_months_of_whole_years(seed, months):
    years = -(-min(months, 36) // 12)
    metrics, full = simulate_drawn(seed, min(months, 36)), simulate_drawn(seed, 36)
    for option in ("Today", "Change"):
        complaints = sum_months(full, 12 * years, option, "complaint", "complain", "complaints")
        assert metrics[option, "all", "", "complaint_cost_per_year", 0] == pytest.approx(
            40 * complaints / years
        )


@pytest.mark.parametrize(("months", "years"), [(4, 1), (18, 2), (40, 4)])
def test_yearly_costs_are_the_sum_over_the_days_of_whole_years(months, years):
    """Service takes no time to speak of, so nobody works overtime and each day's wages are known."""
    changes = {
        "journey.touchpoints.desk.service_time": {"constant": "0.01 s"},
        "settings.closed": list_days("2027-08-01", "2027-08-31"),
        "option.period": {"from": "2027-11-01", "until": "2028-02-29"},
    }
    metrics = simulate(changed(SMALL, changes), months)
    dates = np.arange("2027-01-01", f"{2027 + years}-01-01", dtype="datetime64[D]")
    is_open = np.is_busday(dates, weekmask="Mon Thu") & (
        dates.astype("datetime64[M]") != np.datetime64("2027-08")
    )
    has_help = (dates >= np.datetime64("2027-11-01")) & (dates <= np.datetime64("2028-02-29"))
    for option, tellers in {"Today": 1, "Change": 1 + has_help}.items():
        wages = (2 * 10 * tellers * is_open).sum()
        assert metrics[option, "all", "", "staff_cost_per_year", 0] == pytest.approx(wages / years)


def test_a_roster_that_runs_out_is_repeated_alike_for_every_number_of_months():
    dates = np.arange("2027-01-01", "2028-01-01", dtype="datetime64[D]")
    days = dates[np.is_busday(dates, weekmask="Mon Thu")].tolist()
    count = {"mon-sun": 0} | {str(day): 1 + (day.month < 7) for day in days}
    parts = changed(SMALL, {"journey.staff.tellers.count": count})
    parts["option"] = {"set": {"staff.tellers.time_factor": 0.7}}
    assert select_npv(simulate(parts, 4)) == pytest.approx(select_npv(simulate(parts, 12)))


def test_a_late_start_keeps_its_benefit():
    faster = {"set": {"staff.tellers.time_factor": 0.6}, "period": {"from": "2027-11-01"}, "cost_once": 8000}
    assert measure_npv_gain(run_bank({"Faster": faster}), "Faster") > 0


def test_lost_customers_stop_buying():
    sales = {
        "outcomes": {"sold": {"kind": "success", "value": 40}},
        "staff": {"tellers": {"count": 3, "cost_per_hour": 30}},
        "touchpoints": {"desk": BRANCH["touchpoints"]["desk"] | {"outcome": "sold"}},
    }
    cheaper = {"touchpoints.desk.queue": {"extra_wait": "12 min"}, "staff.tellers.cost_per_hour": 20}
    assert measure_npv_gain(run_bank({"Cheaper": cheaper}, sales), "Cheaper") < 0
