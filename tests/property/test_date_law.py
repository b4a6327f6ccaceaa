"""A scenario that is moved with all its dates by a multiple of 52 weeks gives the same result.

This holds from 2020 to 2040, for scenarios without public holidays, seasons or days of the month. Without a
market the answer is the same word for word. A market's months differ in length, which adds chance.
`JOURNEYSIM_DATE_TRIALS` sets the number of trials, and `JOURNEYSIM_DATE_SEED` the seed. A trial depends only
on the seed and its number, so `-k` repeats it.
"""

import os
import re
from datetime import date, timedelta
from itertools import product
from math import sqrt
from random import Random

import pytest

import journeysim
from journeysim.cli.texts.map_lines import describe_volume
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.InputWarning")]

SEED = int(os.environ.get("JOURNEYSIM_DATE_SEED", "0"))
TRIALS = int(os.environ.get("JOURNEYSIM_DATE_TRIALS", "6"))
START = date(2027, 1, 4)
SHIFTS = [number for number in range(-6, 14) if number]
"""The multiples of 52 weeks that move `START` into the other years from 2020 to 2040."""
CHANGES = [
    ("hours", "closed"),
    ("arrivals.per_hour", 16),
    ("staff.tellers.count", 1),
    ("hours", "09:00-11:00"),
    ("arrivals.day_factor", 2),
    ("staff.tellers.absent", 1),
]
TOLERANCES = {"staff_cost_per_year": 50, "visits_per_day": 2, "npv_3_years": 400}
"""The differences allowed in a market's gains besides their spread, which two replications understate."""
DATE = re.compile(r"\d{4}-\d\d-\d\d")


def draw_dates(random):
    """Return a date or a range of dates that begins in the first three weeks of the run."""
    first = START + timedelta(weeks=random.choice([0, 0, 1, 2]), days=random.randrange(3))
    return random.choice([f"{first}", *(f"{first}..{first + timedelta(days)}" for days in (2, 5, 16))])


def draw_scenario(random, trial, *, has_market):
    """Return the text of a scenario with a dated line in its map, and another in each option."""
    tellers = {"count": {"mon-fri": 2, "sat, sun": 1}, "cost_per_hour": 30}
    people = {"Ann": {"hours": 10}, "Ben": {"hours": 15}}
    journey = {
        "journey": "Branch",
        "currency": "EUR",
        "hours": {"mon-fri": "09:00-13:00"},
        "arrivals": {"per_hour": {"mon-fri": 8, "sat, sun": 4}},
        "patience": "15 min",
        "margin_per_year": 300,
        "staff": {"tellers": tellers, "advisers": {"people": people, "cost_per_hour": 40}},
        "touchpoints": {
            "counter": {"served_by": "tellers", "service_time": "9 min", "next": {"desk": 0.1, "leave": 0.9}},
            "desk": {"served_by": "advisers", "service_time": "15 min"},
        },
    }
    shared = [(f"hours.{START + timedelta(5)}", "09:00-12:00"), (f"arrivals.per_hour.{START}", 20)]
    path, value = CHANGES[trial % len(CHANGES)]
    options = {"Today": {}, "Dated": {"set": {f"{path}.{draw_dates(random)}": value}}}
    scenario = {"scenario": "Dates", "journey": journey, "set": dict([random.choice(shared)])}
    scenario |= {"start_date": str(START), "replications": 2, "options": options}
    if has_market:
        period = {"from": str(START + timedelta(7)), "until": str(START + timedelta(25))}
        options["Period"] = {"set": {f"{path}.mon": value}, "period": period}
        scenario |= {"market": {"customers": 600, "months": 2, "warm_up_months": 2}}
        scenario["parameter_sampling"] = "central"
    else:
        scenario["days"] = 20  # whole years would differ by their leap days
    return to_yaml(scenario)


def move(text, years):
    """Move every date in a text by a multiple of 52 weeks."""
    return DATE.sub(lambda match: str(date.fromisoformat(match[0]) + timedelta(weeks=52 * years)), text)


def simulate(text):
    """Return what a scenario tells its user before it runs, and the run."""
    scenario = parse_scenario(text)
    volumes = [describe_volume(option.journey) for option in scenario.options]
    run = journeysim.run(scenario, jobs=1, progress=False, steps=False)
    return "\n".join([*map(str, scenario.warnings), *volumes]), run


def simulate_twice(trial, *, has_market):
    """Return the shift and the runs of a scenario and its moved copy, which must be read alike."""
    random = Random(f"{SEED} {trial} {has_market}")
    text, years = draw_scenario(random, trial, has_market=has_market), random.choice(SHIFTS)
    (told, run), (told_moved, moved) = simulate(text), simulate(move(text, years))
    assert move(told_moved, -years) == told, (years, text)
    return years, run, moved


def list_gains(run, option, metric):
    """Return an option's difference from today in each replication."""
    rows = run.metrics.filter(scope="all", metric_name=metric, month=0).sort("replication")
    return rows.filter(option=option)["value"] - rows.filter(option="Today")["value"]


@pytest.mark.parametrize("trial", range(TRIALS))
def test_a_branch_gives_the_same_answer_in_every_year(trial):
    years, run, moved = simulate_twice(trial, has_market=False)
    assert move(str(moved), -years) == str(run)


@pytest.mark.parametrize("trial", range(TRIALS // 2))
def test_a_market_gives_the_same_figures_in_every_year(trial):
    _years, run, moved = simulate_twice(trial, has_market=True)
    assert ("changes nothing" in str(moved)) == ("changes nothing" in str(run))
    for option, (metric, tolerance) in product(("Dated", "Period"), TOLERANCES.items()):
        gains, others = list_gains(run, option, metric), list_gains(moved, option, metric)
        chance = 4 * sqrt((gains.var() + others.var()) / len(gains))
        allowed = chance + tolerance + 0.1 * abs(gains.mean())
        assert others.mean() == pytest.approx(gains.mean(), abs=allowed), (option, metric)


@pytest.mark.parametrize(
    ("country", "hours"),
    [("DE", {"1st sat": "09:00-13:00"}), ("CN", {"working weekend": "09:00-17:00", "holiday": "closed"})],
)
def test_a_date_that_the_run_never_reaches_changes_no_day(country, hours):
    journey = {
        "journey": "Contracts",
        "country": country,
        "hours": {"mon-fri": "09:00-17:00", **hours},
        "arrivals": "16 per hour",
        "staff": {"tellers": {"people": {"Ann": 35, "Bo": 30, "Cy": 20}}},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    dates = ["2021-01-06", "2026-09-09", "2027-01-06", "2027-12-24", "2030-05-29"]
    options = {"Today": {}} | {f"Closed {day}": {f"hours.{day}": "closed"} for day in dates}
    scenario = {"scenario": "Far dates", "journey": journey, "options": options, "start_date": "2027-03-01"}
    run = journeysim.run(scenario, days=5, replications=2, jobs=1, progress=False, steps=False)
    assert len({run[name]["wait_mean_min"] for name in options}) == 1
