"""The value of served cases, in which the number of self-service cases does not cheapen the others.

A mix counts the cases that can earn margin. Its last three axes are `BEGUN` and `SERVED`, `STAFFED` and
`SELF_SERVICE`, and the segments.
"""

from __future__ import annotations

import numpy as np

from journeysim.journey.checks.outcomes import flag_valued_needs
from journeysim.journey.expected.routes import compute_case_steps
from journeysim.journey.schema.channel_kinds import is_self_service_channel
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import Touchpoint
from journeysim.market.customers.satisfaction import TYPICAL_CASES
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import BoolArray, FloatArray, IntArray

BEGUN, SERVED = 0, 1
STAFFED, SELF_SERVICE, VALUED = 0, 1, 2
"""The kinds of need. A `VALUED` one, such as a loan, earns through its outcomes instead of the margin."""
MAX_PRICED_CASES = 2 * TYPICAL_CASES
"""Assumption: beyond this many cases begun a year, more cases only make each worth less."""
_MIN_STAFFED_STEPS = 0.5
"""Assumption: a need is self-service if staff handle fewer steps than this in an average case."""


def classify_needs(journey: Journey, baseline: Journey) -> IntArray:
    """Return the kind of each need of a map, shape (needs, segments).

    The baseline decides for the needs that it has, because served cases are compared with its own.
    """
    kinds = _classify_own_needs(journey) | _classify_own_needs(baseline)
    return np.array([kinds[need] for need in journey.needs])


@cache_by_identity(maxsize=64)
def _classify_own_needs(journey: Journey) -> dict[str, IntArray]:
    is_staffed = [_is_staffed(point, journey) for point in journey.touchpoints.values()]
    steps = compute_case_steps(journey)[is_staffed].sum(axis=0).reshape(-1, len(journey.needs))
    kinds = np.where(steps.T < _MIN_STAFFED_STEPS, SELF_SERVICE, STAFFED)
    kinds[flag_valued_needs(journey)] = VALUED
    return dict(zip(journey.needs, kinds, strict=True))


def _is_staffed(point: Touchpoint, journey: Journey) -> bool:
    if point.queue is None or is_self_service_channel(point.channel):
        return False
    return any(journey.staff[group].kind != "machine" for group in journey.groups_serving([point.queue]))


def count_mix(
    kind: IntArray, segment: IntArray, begun: BoolArray, served: BoolArray | FloatArray, segments: int
) -> FloatArray:
    """Return the mix of some cases, given how much each adds to those begun and to those served."""
    cell, size = kind * segments + segment, VALUED * segments
    counts = [np.bincount(cell, each, size)[:size] for each in (begun, served)]
    return np.array(counts, dtype=np.float64).reshape(2, -1, segments)


def price_cases(change: FloatArray, begun: FloatArray) -> FloatArray:
    """Return the value of a change in a customer's monthly mix, where `TYPICAL_CASES` a year are worth 1.

    Each case served has one price, unless a customer begins so many that each must be slight, like a daily
    use of an app. Self-service does not count against the cases that staff handle, or merely listing an app
    would devalue the counter. With 8 visits and 48 uses of an app a year, a visit keeps its full price, and a
    use is worth 14 / 56 of it.

    Parameters
    ----------
    change : shape (months, 2, 2, segments).
    begun : shape (months, 2, segments), the cases of each kind that a customer usually begins in a month.
    """
    price, staffed_price = (
        MONTHS_PER_YEAR / TYPICAL_CASES / np.maximum(cases * MONTHS_PER_YEAR / MAX_PRICED_CASES, 1.0)
        for cases in (begun.sum(axis=1), begun[:, STAFFED])
    )
    served = change[:, SERVED].sum(axis=1)
    return np.asarray(served * price + _compute_staffed_gain(change) * (staffed_price - price))


def _compute_staffed_gain(change: FloatArray) -> FloatArray:
    """Return the staffed cases that a change of the monthly mix serves more, shape (months, segments).

    Demand that only moves between staff and self-service is the same business, so it counts for neither. Its
    failures count as staffed wherever they happen, or moving it to an equally faulty app would gain.
    """
    begun = change[:, BEGUN]
    unserved = begun - change[:, SERVED]
    demand = _take_within(begun[:, STAFFED], begun.sum(axis=1))
    moved_away = demand - begun[:, STAFFED]
    unserved_after_moving = _take_within(unserved[:, SELF_SERVICE], moved_away)
    return np.asarray(demand - unserved[:, STAFFED] - unserved_after_moving)


def _take_within(amount: FloatArray, limit: FloatArray) -> FloatArray:
    """Return the part of an amount that lies between zero and a limit of either sign."""
    return np.asarray(np.clip(amount, np.minimum(limit, 0), np.maximum(limit, 0)))
