"""What was measured at touchpoints beside what the map gives, and which number of the map would explain it.

Each explanation changes one number and leaves all others: how long a service takes there, how many customers
come, or how many people are on duty. It is found by simulating the map's days again under the same luck: a
formula would be a second model, to be told of every rule.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache, lru_cache

import numpy as np

from journeysim.branch.model.day_plan import OpenDay, expected_arrivals, open_days
from journeysim.branch.simulate import simulate_replication
from journeysim.errors import InputError
from journeysim.identity_key import Same
from journeysim.journey import Distribution, Journey, scaled_distribution
from journeysim.units import A_MONDAY

_IN_TIME, _SERVICE = "wait_within_target_fraction", "service_mean_min"
_DAYS = 20
"""Open days of a month, in which such numbers are measured."""
_FEWEST_DAYS, _ENOUGH_VISITS = 5, 10_000
"""Where more come in a month, fewer days say as much."""
_MONTHS, _MONTHS_TRIED = 8, 3
"""Months of the map, and of each change that is tried."""
_CONFIDENCE = 0.95
_MOST_FACTOR = 3.0
"""Assumption: nobody is wrong by more than that about services or customers without knowing it."""
_PRECISION, _MOST_TRIALS = 0.01, 8
_MOST_PEOPLE, _NEAR = 3, 0.25
"""People come whole, so what they explain may be off by that share of what was measured."""


class Quantity(StrEnum):
    """What is measured, such that more work makes it more."""

    WAIT = "wait_mean_min"
    GAVE_UP = "reneged_fraction"
    LATE = "not served within a time"


@dataclass(frozen=True)
class MeasuredNumber:
    """A number that somebody measured."""

    touchpoint: str  # where
    quantity: Quantity  # what
    value: float  # in minutes, or a share
    within_min: float = 1.0  # minutes beyond which a customer is late


@dataclass(frozen=True)
class Explanation:
    """One number of the map that would have to be wrong."""

    what: str  # ``service`` in minutes, ``customers`` as a factor, or ``people`` in a staff group
    # before, after: as the map has it, and as it would have to be; of people, how many more there would
    # be
    before: float
    after: float
    value: float  # of the measured number then
    group: str = ""  # the staff group; empty for the others


@dataclass(frozen=True)
class BesideMeasured:
    """The map's number beside a measured one."""

    number: MeasuredNumber  # as it was measured
    found: float  # in the map's mean month; NaN where nobody comes there
    # low, high: between which 95% of the map's months lie
    low: float
    high: float
    # the most usual mistake first; none where the difference may be chance
    explanations: tuple[Explanation, ...] = ()

    @property
    def may_be_chance(self) -> bool:
        """Whether a month of the map may well have the measured number."""
        return self.low <= self.number.value <= self.high


def beside_measured(journey: Journey) -> tuple[BesideMeasured, ...]:
    """Compare a map with all that was measured, in the order in which it stands there."""
    return _beside_measured(Same(journey)) if journey.measured else ()


@lru_cache(maxsize=16)
def _beside_measured(key: Same) -> tuple[BesideMeasured, ...]:
    journey: Journey = key.objects[0]
    month = open_days(journey, A_MONDAY, _DAYS if journey.arrivals.recorded is None else None)
    visits = sum(expected_arrivals(journey, day.date) for day in month)
    days = month[: max(round(len(month) * _ENOUGH_VISITS / max(visits, _ENOUGH_VISITS)), _FEWEST_DAYS)]
    return tuple(_beside(journey, number, days, len(days) / len(month)) for number in _numbers(journey))


def _numbers(journey: Journey) -> Iterator[MeasuredNumber]:
    for touchpoint, measured in journey.measured.items():
        if measured.wait_min is not None:
            yield MeasuredNumber(touchpoint, Quantity.WAIT, measured.wait_min)
        if measured.served is not None:
            yield MeasuredNumber(
                touchpoint, Quantity.LATE, 1 - measured.served.share, measured.served.within_min
            )
        if measured.gave_up is not None:
            yield MeasuredNumber(touchpoint, Quantity.GAVE_UP, measured.gave_up)


def _beside(
    journey: Journey, number: MeasuredNumber, days: Sequence[OpenDay], of_month: float
) -> BesideMeasured:
    """Compare a number with the map's, and explain it where it is not chance.

    Parameters
    ----------
    days, of_month : simulated in place of a whole month, and their part of it.
    """
    from scipy import special  # it loads slowly, and few maps have measured numbers

    today = _months(journey, number, days, _MONTHS)
    values = np.array([month.get(number.quantity, math.nan) for month in today])
    mean = float(values.mean())
    quantile = float(special.stdtrit(len(today) - 1, (1 + _CONFIDENCE) / 2))
    reach = quantile * float(values.std(ddof=1)) * math.sqrt(of_month + 1 / len(today))
    beside = BesideMeasured(number, mean, max(mean - reach, 0.0), mean + reach)
    if beside.may_be_chance or math.isnan(mean):
        return beside
    # Under the same luck a change is known better than what it starts from.
    correction = mean - float(values[:_MONTHS_TRIED].mean())

    def value(changed: Journey) -> float:
        tried = [month[number.quantity] for month in _months(changed, number, days, _MONTHS_TRIED)]
        return float(np.mean(tried)) + correction

    place, measured = number.touchpoint, number.value
    service_min = float(np.mean([month[_SERVICE] for month in today]))
    service = _factor(lambda factor: value(_with_service(journey, place, factor)), mean, measured)
    customers = _factor(lambda factor: value(_with_customers(journey, factor)), mean, measured)
    explanations = (
        None if service is None else Explanation("service", service_min, service * service_min, measured),
        None if customers is None else Explanation("customers", 1.0, customers, measured),
        _other_people(journey, place, value, mean, measured),
    )
    return replace(beside, explanations=tuple(each for each in explanations if each is not None))


def _months(
    journey: Journey, number: MeasuredNumber, days: Sequence[OpenDay], months: int
) -> list[dict[str, float]]:
    """Metrics of a number's touchpoint in some months, each under luck of its own."""
    by_month = []
    for month in range(months):
        simulated = simulate_replication(
            journey, days, seed=0, replication=month, target_wait_min=number.within_min
        )
        place = ("touchpoint", number.touchpoint)
        metrics = {each.metric: each.value for each in simulated.metrics if (each.scope, each.name) == place}
        by_month.append({**metrics, Quantity.LATE: 1 - metrics.get(_IN_TIME, math.nan)})
    return by_month


def _factor(value_with: Callable[[float], float], today: float, measured: float) -> float | None:
    """The factor with which a number of the map gives what was measured; None without any that is plausible.

    Parameters
    ----------
    value_with : the measured number of the map with a factor; it grows with that.
    today : the same with the factor 1.
    """
    from scipy import optimize

    @cache
    def gap(exponent: float) -> float:
        return (value_with(math.exp(exponent)) if exponent else today) - measured

    furthest = math.copysign(math.log(_MOST_FACTOR), measured - today)
    if not gap(0.0) * gap(furthest) < 0:
        return None
    root = optimize.brentq(gap, 0.0, furthest, xtol=_PRECISION, maxiter=_MOST_TRIALS, disp=False)
    return math.exp(root)


def _with_service(journey: Journey, touchpoint: str, factor: float) -> Journey:
    point, data = journey.touchpoints[touchpoint], journey.document.data["touchpoints"][touchpoint]
    try:
        service = Distribution.model_validate(scaled_distribution(point.service, data["service"], factor))
    except ValueError:  # a file with more values than a map may hold: they stay as they are
        return journey
    points = {**journey.touchpoints, touchpoint: point.model_copy(update={"service": service})}
    return journey.model_copy(update={"touchpoints": points})


def _with_customers(journey: Journey, factor: float) -> Journey:
    arrivals = journey.arrivals.model_copy(update={"scale": journey.arrivals.scale * factor})
    return journey.model_copy(update={"arrivals": arrivals})


def _other_people(
    journey: Journey, touchpoint: str, value: Callable[[Journey], float], today: float, measured: float
) -> Explanation | None:
    """How many more or fewer people in the first group there come nearest to what was measured, if any."""
    groups = journey.groups_serving(journey.lines_of(journey.touchpoints[touchpoint]))
    nearest, step = today, -1 if measured > today else 1
    best = None
    for people in range(step, step * (_MOST_PEOPLE + 1), step):
        try:
            change = people if people < 0 else f"+{people}"
            changed = journey.patched({f'staff."{groups[0]}".count': change})
        except InputError:
            break
        if not changed.counts_on_duty(groups[0]):
            break
        with_them = value(changed)
        if abs(with_them - measured) < abs(nearest - measured):
            nearest, best = with_them, Explanation("people", 0, people, with_them, groups[0])
        if (with_them - measured) * (today - measured) <= 0:
            break
    return best if abs(nearest - measured) <= _NEAR * measured else None
