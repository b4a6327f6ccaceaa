"""How cases are expected to end, computed from the routes without simulation."""

from __future__ import annotations

from collections import defaultdict
from itertools import product
from typing import NamedTuple

from journeysim.journey.expected.routes import (
    build_main_line_matrix,
    compute_expected_steps,
    compute_parallel_endings,
    iter_service_routes,
    name_ending,
)
from journeysim.journey.expected.unmet_shares import compute_unmet_shares
from journeysim.journey.expected.withdrawals import compute_retained_share
from journeysim.journey.expected.workload import compute_arrival_mix
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE

LEFT_UNSERVED = ""
"""Stands for the outcome of those who leave with an unmet need after a step that went well."""
_MIN_SHARE = 1e-6


class Endings(NamedTuple):
    """The expected course of a case."""

    contacts: float  # visits and calls, without status enquiries
    shares: dict[str, float]  # share of all cases by outcome, including the reserved ones and `LEFT_UNSERVED`
    unnamed: dict[tuple[str, int], set[str]]  # the needs that end as ``other``, by step and position of rule
    segment_contacts: tuple[float, ...]  # the contacts in a case of each segment


def compute_endings(journey: Journey) -> Endings:
    """Return the mean number of contacts in a case, and the share of each outcome that occurs.

    Assumption: nobody leaves a queue, withdraws during work on a file or misses a deadline.
    """
    points = journey.touchpoints
    mix = compute_arrival_mix(journey)
    later = dict.fromkeys(journey.segments, 0.0)
    steps = compute_expected_steps(journey, build_main_line_matrix) * mix.ravel()
    states = list(product((False, True), points))
    kinds = list(product(journey.segments, journey.needs))
    ended_beside = {kind: compute_parallel_endings(journey, *kind) for kind in kinds}
    unmet = {kind: compute_unmet_shares(journey, *kind) for kind in kinds}
    shares = defaultdict[str, float](float)
    unnamed = defaultdict[tuple[str, int], set[str]](set)
    for row, column in zip(*steps.nonzero(), strict=True):
        failed, name = states[row]
        kind = kinds[column]
        reached = float(steps[row, column])
        point = points[name]
        ended = ended_beside[kind].get(name, {})
        for outcome, share in ended.items():
            shares[outcome] += reached * share
        reached *= 1 - sum(ended.values())
        for key, route in iter_service_routes(point, *kind, failed_before=failed):
            sent = reached * route.share
            retained = sent * compute_retained_share(route.rule, kind[0], kind[1], journey.country)
            shares["withdrawn"] += sent - retained
            was_away = route.rule.after is not None or point.without_customer or point.is_waited_out(*kind)
            if route.target == LEAVE:
                ending = name_ending(key, route.rule)
                left = retained * unmet[kind].get(name, 0.0) * (ending == "other")
                shares[ending] += retained - left
                shares[LEFT_UNSERVED] += left
                if key == "next" and route.rule.outcome is None and retained > _MIN_SHARE:
                    unnamed[name, route.position].add(kind[1])
            elif was_away and not points[route.target].without_customer:
                later[kind[0]] += retained
    return Endings(
        1 + sum(later.values()),
        {name: share for name, share in shares.items() if share > _MIN_SHARE},
        dict(unnamed),
        tuple(1 + count / (share or 1) for count, share in zip(later.values(), mix.sum(axis=1), strict=True)),
    )
