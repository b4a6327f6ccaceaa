"""How cases are expected to end, computed from the routes without simulation."""

from __future__ import annotations

from collections import defaultdict
from itertools import product
from typing import NamedTuple

from journeysim.journey.checks.routes import compute_case_state_steps, iter_rule_shares
from journeysim.journey.checks.withdrawals import compute_retained_share
from journeysim.journey.checks.workload import compute_arrival_mix
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE


class Endings(NamedTuple):
    """The expected course of a case."""

    contacts: float  # visits and calls, without status enquiries
    shares: dict[str, float]  # share of all cases by outcome, including the reserved ones


def compute_endings(journey: Journey) -> Endings:
    """Return the mean number of contacts in a case, and the share of each outcome that occurs.

    Assumption: nobody leaves a queue, withdraws during work on a file or misses a deadline.
    """
    points = journey.touchpoints
    steps = compute_case_state_steps(journey) * compute_arrival_mix(journey).ravel()
    states, kinds = [*product((False, True), points)], [*product(journey.segments, journey.needs)]
    parallel = {name for point in points.values() for name in point.in_parallel}
    contacts, shares = 1.0, defaultdict[str, float](float)
    for row, column in zip(*steps.nonzero(), strict=True):
        (failed, name), kind, reached = states[row], kinds[column], float(steps[row, column])
        if name in parallel:
            continue
        point = points[name]
        if point.if_failed == LEAVE:
            shares["unserved"] += reached * point.failure_rate
        for route in iter_rule_shares(point, *kind, failed_before=failed):
            sent = reached * (1 - point.failure_rate) * route.share
            retained = sent * compute_retained_share(route.rule, kind[0], kind[1], journey.country)
            shares["withdrawn"] += sent - retained
            was_away = route.rule.after is not None or point.without_customer
            if route.target == LEAVE:
                shares[route.rule.outcome or "other"] += retained
            elif was_away and not points[route.target].without_customer:
                contacts += retained
    return Endings(contacts, {name: share for name, share in shares.items() if share > 1e-6})
