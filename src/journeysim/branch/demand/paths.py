"""The ways that visits take if nothing fails: to which touchpoints they lead, and whether to a queue."""

from __future__ import annotations

from functools import lru_cache

import numpy as np

from journeysim.branch.model.plan import Plan, compile_map
from journeysim.branch.model.routing import KEEPS_SERVER, LEAVE
from journeysim.branch.sampling.arrivals import Arrivals
from journeysim.branch.sampling.draws import Draws
from journeysim.branch.sampling.streams import Luck
from journeysim.identity_key import Same
from journeysim.journey import Journey
from journeysim.units import BoolArray, FloatArray, IntArray


def come_for_others(plan: Plan, arrivals: Arrivals, luck: Luck, touchpoints: frozenset[str]) -> BoolArray:
    """Which visits lead to none of some touchpoints if nothing fails, shape (visits,)."""
    draws, avoided = Draws(plan, arrivals, (), luck), _numbers(plan, touchpoints)
    onward = [draws.step(number, 0).goes_to[0] for number in range(len(plan.touchpoints))]
    # Who has left, at the last place, stays away.
    goes_to = np.array([*map(_touchpoint, onward), np.full(arrivals.start.size, LEAVE)])
    at, visit = arrivals.start, np.arange(arrivals.start.size)
    avoids = ~np.isin(at, avoided)
    for _ in plan.touchpoints:
        at = goes_to[at, visit]
        avoids &= ~np.isin(at, avoided)
    return avoids


def share_led_to(journey: Journey, touchpoints: frozenset[str]) -> FloatArray:
    """Share of each segment's visits that lead to one of some touchpoints if nothing fails."""
    if not touchpoints:
        return np.zeros(len(journey.segments))
    shares = np.diff(compile_map(journey).need_shares, axis=1, prepend=0.0)
    return np.asarray((shares * _led_by_kind(Same(journey), touchpoints)).sum(axis=1))


def share_who_queue(journey: Journey) -> float:
    """Share of all visits that come to a queue if nothing fails."""
    plan, log = compile_map(journey), journey.arrivals.recorded
    segments, needs = plan.segment_share, np.diff(plan.need_shares, axis=1, prepend=0.0)
    if log is not None and log.segment is not None:
        segments = np.bincount(log.segment, minlength=segments.size) / log.segment.size
    if log is not None and log.need is not None:
        needs = np.bincount(log.need, minlength=needs.shape[1]) / log.need.size
    with_queue = frozenset(name for name, point in journey.touchpoints.items() if point.queue is not None)
    return float((segments[:, None] * needs * _led_by_kind(Same(journey), with_queue)).sum())


@lru_cache(maxsize=64)
def _led_by_kind(key: Same, touchpoints: frozenset[str]) -> FloatArray:
    """The same of each kind of customer, shape (segments, needs)."""
    plan = compile_map(key.objects[0])
    segments, needs = plan.need_shares.shape
    sought = _numbers(plan, touchpoints)
    # By kind of customer and place; the last place is having left.
    led = np.zeros((segments * needs, len(plan.touchpoints) + 1))
    led[:, sought] = 1.0
    kind = np.arange(segments * needs)[:, None]
    for _ in plan.touchpoints:
        for number, point in enumerate(plan.touchpoint_plans):
            if number not in sought:
                taken = np.minimum(point.route.bounds[:, 0], 1.0)
                probability = np.diff(taken, axis=1, prepend=0.0)
                led[:, number] = (probability * led[kind, _touchpoint(point.route.targets[:, 0])]).sum(axis=1)
    return np.asarray(led.reshape(segments, needs, -1)[:, np.arange(needs), plan.start])


def _touchpoint(target: IntArray) -> IntArray:
    """The touchpoints of targets (see `Route`); `LEAVE` where the visit ends."""
    return np.where(target < 0, LEAVE, target % KEEPS_SERVER)


def _numbers(plan: Plan, touchpoints: frozenset[str]) -> list[int]:
    return [number for number, name in enumerate(plan.touchpoints) if name in touchpoints]
