"""A map passes a backtest on its own exported steps, and a fit to them gives the map back."""

import random
import re
import textwrap
from dataclasses import dataclass
from datetime import date
from functools import cache
from pathlib import Path

import numpy as np
import polars as pl
import pytest

from journeysim.branch.model.day_plan import list_open_days, plan_day
from journeysim.branch.simulate import simulate_replication
from journeysim.calibration.estimation.fit import BranchFit
from journeysim.calibration.maps.fitted_map import write_map
from journeysim.calibration.validation.backtest import Replay
from journeysim.calibration.validation.case_backtest import CaseVerdict
from journeysim.calibration.validation.log_kinds import CleanedRecords, read_records
from journeysim.calibration.validation.prediction import run_backtest, validate_on_holdout
from journeysim.journey.load import load_journey, parse_journey
from journeysim.journey.schema.model import Journey

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
MONDAY = date(2027, 1, 4)


def read_map(page, name):
    text = (ROOT / page).read_text(encoding="utf-8").partition(f"```yaml file={name}.yaml")[2]
    return textwrap.dedent(re.search(r"^journey:\n((?:  .*\n)+)", text, re.MULTILINE)[1])


def draw_map(seed):
    """Draw two teams in series, 60 to 80% busy. With an odd seed, the second works on files."""
    rng = random.Random(seed)
    clerks, experts, per_hour = rng.randint(1, 4), rng.randint(2, 3), rng.randint(6, 14)
    share, wrap_up = rng.choice([0.15, 0.3]), rng.choice([0, 1])
    desk_min = 60 * clerks * rng.uniform(0.6, 0.8) / per_hour - wrap_up
    review_min = 60 * experts * rng.uniform(0.6, 0.8) / (per_hour * share)
    return f"""
journey: Random
hours: {{{rng.choice(["mon-fri: 08:00-16:00", "mon-sat: 09:00-18:00"])}}}
arrivals: {per_hour} per hour
staff: {{clerks: {{count: {clerks}}}, experts: {{count: {experts}}}}}
outcomes: {{done: {{kind: success}}}}
touchpoints:
  desk:
    served_by: clerks
    service_time: {desk_min:.1f} min
    {"wrap_up: 1 min" * wrap_up}
    next: [{{to: review, probability: {share}}}, {{to: leave, outcome: done}}]
  review: {{served_by: experts, service_time: {review_min:.0f} min, outcome: done
    {", lane: back, without_customer: true" * (seed % 2)}}}
"""


GUIDE = "docs/how-to/write-a-map.md"
MAPS = {  # with the days of each replication
    "readme": (read_map("README.md", "branch"), 20),
    "branch": (read_map(GUIDE, "branch"), 20),
    # A fit reports parallel work as a limitation, so the valuation is left out.
    "mortgage": (re.sub(r".*valuation.*\n", "", read_map(GUIDE, "mortgage")), 90),
    "hotline": (read_map(GUIDE, "hotline"), 12),
    **{f"random {seed}": (draw_map(seed), 30) for seed in (1, 2, 3)},
}


@dataclass
class Trip:
    true: Journey
    records: CleanedRecords
    fit: BranchFit
    fitted: Journey


def make_trip(folder, text, days, seed=11):
    true = parse_journey(text)
    true.run(days=days, replications=2, seed=seed, jobs=1).steps.write_parquet(folder / "steps.parquet")
    records = read_records(folder / "steps.parquet")
    fit = records.fit()
    return Trip(true, records, fit, load_journey(write_map(folder / "fitted.yaml", fit, [])))


@pytest.fixture(scope="module")
def trips(tmp_path_factory):
    return cache(lambda name: make_trip(tmp_path_factory.mktemp("trip"), *MAPS[name]))


def judge(journey, records, first=None):
    return CaseVerdict(run_backtest(journey, records, Replay(first, replications=6)))


def measure_waits(journey, days):
    """Return the mean wait at each queue, and its standard deviation between replications."""
    dates = list_open_days(journey, MONDAY, days)
    steps = pl.concat(
        simulate_replication(journey, dates, seed=8, replication=number, target_wait_min=10, keep_steps=True)
        .steps.drop_nulls("queue")
        .with_columns(replication=number)
        for number in range(6)
    )
    wait = (pl.col("started_min") - pl.col("joined_min")).mean()
    means = steps.group_by("touchpoint", "replication").agg(wait=wait).group_by("touchpoint").agg("wait")
    return {name: (np.mean(waits), np.std(waits, ddof=1)) for name, waits in means.iter_rows()}


def count_staff_time(journey):
    plans = [plan_day(journey, day.date) for day in list_open_days(journey, MONDAY, 12)]
    return {
        name: sum(plan.paid_rosters[number].sum_server_ticks(plan.closes) for plan in plans)
        for number, name in enumerate(journey.staff)
    }


@pytest.mark.parametrize("name", MAPS)
def test_a_true_map_is_not_rejected(trips, name):
    trip = trips(name)
    verdict = judge(trip.true, trip.records, MONDAY)
    assert verdict.trust in ("what-ifs", "too-few-days"), verdict.sentence
    for measure in ("activities", "activity_min"):
        assert abs(verdict.document[measure]["off_by"]) < 0.05


@pytest.mark.parametrize("name", MAPS)
def test_staff_and_service_times_come_back(trips, name):
    trip = trips(name)
    assert not trip.fit.limitations
    assert count_staff_time(trip.fitted) == pytest.approx(count_staff_time(trip.true), rel=0.02)
    kind = next(iter(trip.true.segments)), next(iter(trip.true.needs))
    for place, true in trip.true.touchpoints.items():
        fitted = trip.fitted.touchpoints[place]
        assert fitted.without_customer == true.without_customer
        chance = 2.5 / trip.fit.steps.filter(place=place).height ** 0.5  # 3 standard errors at a cv of 0.8
        assert fitted.service_time.mean_min(*kind) == pytest.approx(
            true.service_time.mean_min(*kind), rel=chance
        )
        found, given = (point.wrap_up.mean_min(*kind) if point.wrap_up else 0 for point in (fitted, true))
        assert found == pytest.approx(given, rel=0.1)


@pytest.mark.parametrize("name", MAPS)
def test_waits_come_back(trips, name):
    trip = trips(name)
    true, fitted = (measure_waits(journey, MAPS[name][1]) for journey in (trip.true, trip.fitted))
    for place, (mean, deviation) in true.items():
        assert abs(fitted[place][0] - mean) < 3 * np.hypot(deviation, fitted[place][1]), place


def test_an_unlucky_export_tells_the_true_map_from_a_wrong_one(tmp_path):
    text, days = MAPS["hotline"]
    trip = make_trip(tmp_path, text, days, seed=7)  # its waits are 2.5 standard errors too short
    assert judge(trip.true, trip.records, MONDAY).fits() is not False
    slower = parse_journey(text.replace("mean: 4 min", "mean: 4.5 min"))
    assert judge(slower, trip.records, MONDAY).fits() is False


def test_machines_are_named_as_not_recovered(trips):
    assert any("machines" in line for line in trips("branch").records.log.reading)


@pytest.mark.parametrize(
    ("hours", "staff"),
    [
        ("08:00-20:00", "count: 2"),
        ("09:00-15:00", "shifts: {all: {people: 2, on: mon-fri, break: 30 min, between: 11:00-12:00}}"),
    ],
)
def test_shifts_need_no_more_people_than_the_log_has(tmp_path, hours, staff):
    text = f"""
journey: Desk
hours: {{mon-fri: {hours}}}
arrivals: 20 per hour
staff: {{clerks: {{{staff}}}}}
touchpoints: {{desk: {{served_by: clerks, service_time: 5 min}}}}
"""
    trip = make_trip(tmp_path, text, 10)
    shifts = trip.fitted.document.data["staff"]["clerks"]["shifts"]
    assert sum(int(shift["people"]) for shift in shifts.values()) == 2


def test_a_wrong_back_office_is_rejected(trips):
    faster = parse_journey(MAPS["mortgage"][0].replace("service_time: 2 h", "service_time: 1 h"))
    assert judge(faster, trips("mortgage").records, MONDAY).fits() is False


def test_files_keep_their_routes_and_their_staff(trips):
    trip = trips("mortgage")
    (interview,), (check,) = (trip.fit.places[name].route.ways for name in ("interview", "credit check"))
    assert interview.to["credit check"].value > 0.99
    assert [visit.to for visit in (*interview.returns, *check.returns)] == ["signing"]
    presence = trip.fit.presence
    assert presence.people[presence.groups.index("analysts")].mean() == pytest.approx(2, abs=0.05)
    assert any("working days in delays" in line for line in trip.records.log.reading)


def test_a_minority_who_redial_come_back(trips):
    shares = trips("hotline").fitted.document.data["touchpoints"]["call"]["if_abandoned"]
    assert float(shares["menu"]) == pytest.approx(0.25, abs=0.07)


def test_cases_that_continue_on_held_out_days_do_not_seem_to_end(trips, monkeypatch):
    trip, fits, fit = trips("mortgage"), [], CleanedRecords.fit
    monkeypatch.setattr(CleanedRecords, "fit", lambda *args: fits.append(fit(*args)) or fits[-1])
    monkeypatch.setattr("journeysim.calibration.validation.prediction.choose_replication_count", lambda _: 1)
    assert validate_on_holdout(trip.fit, trip.records, Replay()) is not None
    early, whole = (each.places["online form"].route.ways[0].returns[0] for each in (fits[0], trip.fit))
    assert early.share.value == pytest.approx(whole.share.value, abs=0.015)
