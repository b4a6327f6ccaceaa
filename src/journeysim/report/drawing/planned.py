"""Touchpoints and the ways between them as a map plans them, and where customers leave unserved.

One of these is followed through the drawing.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

import numpy as np
import polars as pl

from journeysim.answer import MetricKey, Run, group_values_by_metric
from journeysim.branch import find_deciding_steps
from journeysim.journey import (
    LEAVE,
    Journey,
    Touchpoint,
    build_routing_matrix,
    compute_arrival_mix,
    compute_case_state_steps,
    to_target_shares,
)
from journeysim.running import replay_branch_steps, to_leave_one_out, to_pseudovalues
from journeysim.units import FloatArray

NAN = math.nan
_NEGLIGIBLE = 1e-12


class RouteKind(StrEnum):
    """How customers go from one touchpoint to another."""

    DIRECT = "usual"
    LATER = "later"
    """The visit ends; the case goes on at the target on another day."""
    OCCASIONAL = "at times"
    """After giving up, balking, finding no room, or a long wait: the map does not say how often."""


@dataclass(frozen=True)
class DrawnRoute:
    """A way between two touchpoints, or from one back to itself.

    ``share`` is of the steps at the source (0..1); ``per_hundred`` is how often the way is taken in a hundred
    visits. Both are NaN where the map does not say.
    """

    source: str
    target: str
    kind: RouteKind
    share: float
    per_hundred: float


@dataclass(frozen=True)
class PlannedTouchpoint:
    """Service, acceptable wait and customers of a touchpoint, as the map has them.

    Minutes are means over those who come here; the acceptable wait is NaN without a queue, or where the map
    does not say. ``per_hundred`` counts the steps here in a hundred visits, ``start_share`` is the share of
    visits that start here, and ``leave_share`` the share of the steps here that end a visit.
    """

    service_min: float
    acceptable_min: float
    per_hundred: float
    start_share: float
    leave_share: float


def compute_planned_flows(journey: Journey) -> tuple[dict[str, PlannedTouchpoint], tuple[DrawnRoute, ...]]:
    """Return the touchpoints by name and the ways between them, as the map plans them.

    Notes
    -----
    Assumption, as of `compute_case_steps`: nobody balks, reneges or is rejected, and no rule with
    ``waited_over`` holds. Numbers are per visit; where a case goes on on later days, each contact is a visit.
    """
    names, mix = list(journey.touchpoints), compute_arrival_mix(journey).ravel()
    kinds = [(segment, need) for segment in journey.segments for need in journey.needs]
    states = compute_case_state_steps(journey) * mix
    totals = states[: len(names)] + states[len(names) :]
    steps = totals.sum(axis=1)
    # Those who come only at times go on like the average customer.
    average = np.concatenate([np.tile(mix, (len(names), 1)), np.zeros_like(totals)])
    of_all = np.tile(steps, 2)[:, np.newaxis]
    weights = np.where(of_all > _NEGLIGIBLE, states / np.maximum(of_all, _NEGLIGIBLE), average)

    def compute_shares(contacts: bool) -> FloatArray:
        """Share of the steps at each touchpoint that lead to each other one, also to later ``contacts``."""
        by_state = np.zeros((len(states), len(states)))
        for at, kind in enumerate(kinds):
            by_state += weights[:, [at]] * build_routing_matrix(journey, *kind, contacts=contacts)
        return np.asarray(by_state.reshape(2, len(names), 2, len(names)).sum(axis=(0, 2)))

    onward, in_case = compute_shares(False), compute_shares(True)
    contacts = 1 + float(steps @ (in_case - onward).sum(axis=1))
    points = {
        name: _build_planned_touchpoint(
            journey, name, totals[row], kinds, mix, contacts, max(0.0, 1 - in_case[row].sum())
        )
        for row, name in enumerate(names)
    }
    routes = [
        DrawnRoute(
            names[row], names[column], route_kind, float(share), float(100 * share * steps[row] / contacts)
        )
        for row, column in np.ndindex(onward.shape)
        for route_kind, share in (
            (RouteKind.DIRECT, onward[row, column]),
            (RouteKind.LATER, (in_case - onward)[row, column]),
        )
        if share > _NEGLIGIBLE
    ]
    known = {(route_kind.source, route_kind.target) for route_kind in routes}
    for source, point in journey.touchpoints.items():
        for target in _list_occasional_targets(point):
            if target != LEAVE and (source, target) not in known:
                known.add((source, target))
                routes.append(DrawnRoute(source, target, RouteKind.OCCASIONAL, NAN, NAN))
    return points, tuple(routes)


def group_into_chains(points: Iterable[str], routes: Iterable[DrawnRoute]) -> list[list[str]]:
    """Touchpoints in their order, in chains along which customers go straight on to the next one."""
    taken = {(route.source, route.target) for route in routes if route.kind is not RouteKind.OCCASIONAL}
    chains: list[list[str]] = []
    for point in points:
        if chains and (chains[-1][-1], point) in taken:
            chains[-1].append(point)
        else:
            chains.append([point])
    return chains


def _list_occasional_targets(point: Touchpoint) -> list[str]:
    """Targets of `RouteKind.OCCASIONAL`."""
    after_waits = [
        target
        for rule in point.next
        if rule.when is not None and rule.when.waited_over_min is not None
        for target, share in rule.targets
        if share > 0
    ]
    after_reneging = [target for target, share in to_target_shares(point.if_reneged) if share > 0]
    return [point.if_balked, *after_reneging, point.if_rejected, *after_waits]


def _build_planned_touchpoint(
    journey: Journey,
    name: str,
    steps: FloatArray,
    kinds: Sequence[tuple[str, str]],
    mix: FloatArray,
    contacts: float,
    leave_share: float,
) -> PlannedTouchpoint:
    point, total = journey.touchpoints[name], float(steps.sum())
    weights = steps if total > _NEGLIGIBLE else mix
    accepted = [
        wait.mean_min(segment, need)
        if journey.lines_of(point) and (wait := journey.segments[segment].acceptable_wait) is not None
        else NAN
        for segment, need in kinds
    ]
    starting = [
        share for (_, need), share in zip(kinds, mix, strict=True) if journey.needs[need].start == name
    ]
    return PlannedTouchpoint(
        service_min=_compute_weighted_mean([point.service.mean_min(*kind) for kind in kinds], weights),
        acceptable_min=_compute_weighted_mean(accepted, weights),
        per_hundred=100 * total / contacts,
        start_share=float(sum(starting)),
        leave_share=leave_share,
    )


def _compute_weighted_mean(values: Sequence[float], weights: FloatArray) -> float:
    """Weighted mean of the known values; NaN where there are none."""
    numbers = np.array(values)
    known = ~np.isnan(numbers) & (weights > _NEGLIGIBLE)
    return float(np.average(numbers[known], weights=weights[known])) if known.any() else NAN


_UNSERVED_OUTCOMES = ("balked", "reneged", "rejected", "closed")
"""Outcomes of a visit that ends without anybody having served the customer."""


def count_unserved_by_touchpoint(
    run: Run, option: str, journey: Journey, routes: tuple[DrawnRoute, ...]
) -> dict[str, FloatArray]:
    """Of 100 visits, how many end unserved at each touchpoint; see `Run.samples`.

    Whoever goes on to another line is counted there, or was served after all.
    """
    counted = run.samples.filter(
        pl.col("scope").is_in(["all", "touchpoint"]),
        pl.col("month") == 0,
        pl.col("metric").is_in(
            ["visits_per_day", *(f"{outcome}_fraction" for outcome in _UNSERVED_OUTCOMES)]
        ),
    )
    values = {key: np.nan_to_num(value) for key, value in group_values_by_metric(counted, option).items()}
    if run.recorded_days:
        # Products are those of all days but one, not of what a single day adds.
        values = {key: to_leave_one_out(value) for key, value in values.items()}
    visits = np.maximum(values[MetricKey("all", "", "visits_per_day")], 1e-9)
    stays_unserved = _compute_unserved_exit_shares(journey, routes)
    unserved = {}
    for name, point in journey.touchpoints.items():
        goals = (point.if_balked, point.if_reneged, point.if_rejected, LEAVE)
        fraction = sum(
            values.get(MetricKey("touchpoint", name, f"{outcome}_fraction"), 0.0)
            * sum(share * stays_unserved[target] for target, share in to_target_shares(goal))
            for outcome, goal in zip(_UNSERVED_OUTCOMES, goals, strict=True)
        )
        steps = values.get(MetricKey("touchpoint", name, "visits_per_day"), 0.0)
        of_100 = 100 * steps * fraction / visits
        unserved[name] = to_pseudovalues(of_100) if run.recorded_days else of_100
    return unserved


def _compute_unserved_exit_shares(journey: Journey, routes: tuple[DrawnRoute, ...]) -> Mapping[str, float]:
    """Of those who come to a touchpoint unserved, the share that leaves without standing in another line.

    Assumption: they go on as the map expects of the average customer there.
    """
    places = {name: place for place, name in enumerate(journey.touchpoints)}
    has_no_line = np.array([point.queue is None for point in journey.touchpoints.values()])
    onward = np.zeros((len(places), len(places)))
    for route in routes:
        if route.kind is RouteKind.DIRECT and has_no_line[places[route.source]]:
            onward[places[route.source], places[route.target]] = route.share
    exit_shares = np.where(has_no_line, 1 - onward.sum(axis=1), 0.0)
    shares = np.linalg.solve(np.eye(len(places)) - onward, exit_shares)
    return {LEAVE: 1.0, **dict(zip(places, shares.tolist(), strict=True))}


@dataclass(frozen=True)
class LostVisit:
    """A simulated visit that ended unserved."""

    # -1..1, by touchpoint in the order of the visit; of one visited twice, the last time's
    scores: Mapping[str, float]
    # touchpoint, outcome: where and how it ended
    touchpoint: str
    outcome: str
    wait_min: float  # in that last line
    # day, arrival_min: when the customer came; minutes after midnight
    day: date
    arrival_min: float
    # alike, days: how many ended there on as many simulated days
    similar_visits: int
    days: int


def find_median_lost_visit(run: Run, option: str, touchpoint: str, replication: int) -> LostVisit | None:
    """Find the visit to follow: of all that ended unserved at a touchpoint, the one with the middle wait.

    Returns
    -------
    None where none did or nobody minded, and where an analyst's own rules decided and no steps were kept.
    """
    if run.has_own_rules and not run.has_steps:
        return None
    if run.has_own_rules:
        steps = run.steps.filter(pl.col("option") == option, pl.col("replication") == replication)
    else:
        chosen = next(each for each in run.scenario.options if each.name == option)
        steps = replay_branch_steps(run.scenario, chosen, replication)
    ends = steps[
        find_deciding_steps(
            steps["step"].to_numpy(),
            steps["queue"].is_not_null().to_numpy(),
            (steps["outcome"] == "served").to_numpy(),
        )
    ]
    lost = ends.filter(pl.col("touchpoint") == touchpoint, pl.col("outcome").is_in(_UNSERVED_OUTCOMES))
    if not lost.height:
        return None
    by_wait = lost.sort(pl.col("ended_min") - pl.col("joined_min"), maintain_order=True)
    end = by_wait.row((lost.height - 1) // 2, named=True)
    visit = steps.filter(pl.col("visit_id") == end["visit_id"])
    scores = dict(visit.drop_nulls("score").select("touchpoint", "score").iter_rows())
    if touchpoint not in scores:
        return None
    return LostVisit(
        scores=scores,
        touchpoint=touchpoint,
        outcome=end["outcome"],
        wait_min=end["ended_min"] - end["joined_min"],
        day=end["date"],
        arrival_min=visit["joined_min"][0],
        similar_visits=lost.height,
        days=steps["day"].n_unique(),
    )
