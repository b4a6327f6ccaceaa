"""Parameter recovery: confidence intervals fitted to simulated steps cover the map's true values."""

from __future__ import annotations

from collections import defaultdict
from datetime import date
from pathlib import Path

import numpy as np
import polars as pl
import pytest
from scipy import stats

from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.model.plan import compile_map
from journeysim.branch.model.routing import LEAVE
from journeysim.branch.simulate import simulate_replication
from journeysim.calibration import fit_branch, read_own_steps
from journeysim.journey.load import load_journey

JOURNEYS = Path(__file__).parents[2] / "journeys"
MONDAY = date(2027, 1, 4)
MAPS = ("measured-branch", "classic-bank")


def simulate_and_fit(journey, replication, days, path):
    result = simulate_replication(
        journey,
        list_open_days(journey, MONDAY, days),
        seed=1,
        replication=replication,
        target_wait_min=10,
        keep_steps=True,
    )
    steps = result.steps.with_columns(option=pl.lit("Today"), replication=pl.lit(0))
    steps.write_parquet(path)
    return fit_branch(read_own_steps([path]))


def iter_parameters(journey, fit):
    """Yield the name, the estimate with its confidence interval and the true value of each parameter."""
    for weekday, rates in fit.days.per_hour.items():
        known = journey.per_hour_on(MONDAY.replace(day=4 + weekday))
        for minute, rate in rates.items():
            yield f"arrivals {weekday} {minute}", rate, [per for since, per in known if since <= minute][-1]
    for segment, share in fit.segments.items():
        yield f"share of {segment}", share, journey.segments[segment].share
        for need, own in fit.needs[segment].items():
            yield f"share of {need}, {segment}", own, journey.needs[need].share_for(segment)
    for name, place in fit.places.items():
        point = journey.touchpoints[name]
        for need, by_segment in place.service_time.items():
            for segment, service in by_segment.items():
                kind = (segment or next(iter(journey.segments)), need or next(iter(journey.needs)))
                truth = point.service_time.resolve(*kind)
                yield f"service at {name}, {need}, {segment}", service.fitted.mean_s, 60 * truth.mean_min()
                shape = service.fitted.shape
                if service.fitted.family == truth.family == "gamma":
                    yield f"shape at {name}, {need}, {segment}", shape, truth.params.shape_value
                if service.fitted.family == truth.family == "lognormal":
                    yield f"sigma at {name}, {need}, {segment}", shape, truth.params.sigma_log
        if place.route.failure_rate is not None:
            yield f"failures at {name}", place.route.failure_rate, point.failure_rate
        yield from iter_routing_shares(journey, name, place.route.ways)
    for segment, by_need in fit.patience.items():
        truth = journey.segments[segment].patience
        for need, patience in by_need.items():
            if patience.fitted and patience.fitted.family == truth.family:
                yield f"patience of {segment}, {need}", patience.fitted.mean_s, 60 * truth.mean_min()


def iter_routing_shares(journey, name, found):
    """Yield the name, estimate and true value of each routing probability of a touchpoint."""
    plan = compile_map(journey)
    number = {"leave": LEAVE} | {name: number for number, name in enumerate(plan.touchpoints)}
    route = plan.touchpoint_plans[number[name]].route
    named = {(way.segment, way.need) for way in found}
    for way in found:
        kinds = [
            (segment, need)
            for segment in journey.segments
            for need in journey.needs
            if way.segment in ("", segment) and way.need in ("", need)
        ]
        own = [
            (segment, need)
            for segment, need in kinds
            if way.segment or way.need or not {(segment, need), (segment, ""), ("", need)} & named
        ]
        klass = plan.segments.index(own[0][0]) * len(plan.needs) + plan.needs.index(own[0][1])
        shares = np.diff(np.minimum(route.bounds[klass, 0], 1), prepend=0)
        for to, share in way.to.items():
            if len(way.to) > 1:
                yield (
                    f"from {name} to {to}, {way.segment}, {way.need}",
                    share,
                    shares[route.targets[klass, 0] == number[to]].sum(),
                )


def count_coverage(repetitions, folder, days=40):
    """Return, for each parameter, the number of intervals that cover the true value and the total."""
    found = defaultdict(lambda: np.zeros(2, int))
    for name in MAPS:
        journey = load_journey(JOURNEYS / f"{name}.yaml")
        for replication in range(repetitions):
            fit = simulate_and_fit(journey, replication, days, folder / "steps.parquet")
            for what, measured, truth in iter_parameters(journey, fit):
                found[f"{name}: {what}"] += (measured.holds(truth), 1)
    return found


def find_bad_coverage(counts):
    """Return the parameters whose coverage is significantly below 90% or above 99%.

    The family-wise error rate is 1%. With 100 repetitions, a coverage of 75 or fewer is detected.
    """
    level = 0.01 / len(counts)
    return {
        what: f"{inside} of {n}"
        for what, (inside, n) in counts.items()
        if stats.binom.cdf(inside, n, 0.9) < level or stats.binom.sf(inside - 1, n, 0.99) < level
    }


def by_kind(counts):
    """Pool the coverage counts by kind of parameter, such as arrivals, shares or service times."""
    found = defaultdict(lambda: np.zeros(2, int))
    for what, count in counts.items():
        found[what.split(": ")[1].split()[0]] += count
    return found


@pytest.mark.slow
def test_pooled_intervals_have_nominal_coverage(tmp_path, monkeypatch):
    # The search for limitations is slow and affects no estimate.
    monkeypatch.setattr("journeysim.calibration.estimation.fit.find_limitations", lambda _: {})
    found = count_coverage(6, tmp_path)
    assert len(found) > 150
    assert not find_bad_coverage(by_kind(found))


@pytest.mark.claims
def test_each_parameter_has_90_to_99_percent_coverage(tmp_path):
    found = count_coverage(100, tmp_path)
    # Skip parameters that appear in only a few repetitions, where a group was split by chance.
    usual = {what: count for what, count in found.items() if count[1] >= 50}
    assert len(usual) > 150
    assert not find_bad_coverage(usual)
    kinds = {what: inside / n for what, (inside, n) in by_kind(usual).items()}
    assert len(kinds) >= 8
    assert {what: share for what, share in kinds.items() if not 0.9 <= share <= 0.99} == {}
