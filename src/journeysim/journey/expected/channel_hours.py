"""The hours of channels, and the arrivals to expect in them while the branch is closed."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import date, timedelta
from functools import lru_cache, partial

import numpy as np

from journeysim.journey.calendar.days import OpeningHours, StepFunction, get_value_for_date
from journeysim.journey.expected.closed_dates import get_actual_hours
from journeysim.journey.expected.own_shifts import is_shut_down
from journeysim.journey.schema.model import Journey
from journeysim.tables.cell_dates import Span
from journeysim.utils.units import MINUTES_PER_DAY, BoolArray, FloatArray


def get_channel_hours(journey: Journey, channel: str, day: date) -> OpeningHours | None:
    """Return a channel's own hours on a date, or None if it has none."""
    if channel not in journey.channels:
        return None
    hours: OpeningHours | None = get_value_for_date(
        journey.channels[channel].hours.lines, journey.calendar, day
    )
    return hours


def list_channel_rates(journey: Journey, channel: str, day: date) -> StepFunction:
    """Return a channel's arrivals per hour on a date, before ``volume_factor``, if the branch were closed."""
    hours = get_channel_hours(journey, channel, day)
    per_hour = get_value_for_date(journey.channels[channel].out_of_hours_per_hour, journey.calendar, day)
    return () if hours is None else hours.while_open(hours.steps(per_hour))


def flag_channel_needs(journey: Journey, *channels: str) -> BoolArray:
    """Return whether each need starts in one of some channels."""
    return np.array([journey.touchpoints[need.start].channel in channels for need in journey.needs.values()])


def choose_usual_map(journey: Journey, baseline: Journey | None, day: date) -> Journey:
    """Return the map whose opening hours say when the users of an open channel come at the daytime rate.

    This is the baseline, if it has such users, because they do not care when an option opens the branch.
    """
    if baseline is None or baseline.arrivals.recorded is not None or not baseline.arrivals.total_scale:
        return journey
    return journey if is_shut_down(baseline, day) else baseline


def flag_open_minutes(journey: Journey, day: date, channel: str | None = None) -> BoolArray:
    """Return whether the branch, or else a channel, is open in each minute of a date and of the next."""
    is_open = np.zeros((2, MINUTES_PER_DAY), dtype=np.bool_)
    get_hours = (
        partial(get_channel_hours, journey, channel) if channel else partial(get_actual_hours, journey)
    )
    for offset, row in enumerate(is_open):
        for opens, closes in _list_spans(get_hours, day + timedelta(offset)):
            row[opens:closes] = True
    return is_open.ravel()


def compute_channel_mix(journey: Journey, channel: str) -> FloatArray:
    """Return the share of each segment and need among a channel's out-of-hours arrivals.

    These have the needs that start in the channel, in the proportions of all arrivals. The shape is
    (segments, needs).
    """
    mix = np.array(
        [
            [(segment.share or 0.0) * need.share_for(name) for need in journey.needs.values()]
            for name, segment in journey.segments.items()
        ]
    ) * flag_channel_needs(journey, channel)
    return np.asarray(mix / (mix.sum() or 1.0))


def count_out_of_hours_arrivals(
    journey: Journey, days: Iterable[date], within: Journey | None = None, baseline: Journey | None = None
) -> FloatArray:
    """Return the arrivals to expect in all channels while the branch is closed, shape (segments, needs).

    Parameters
    ----------
    days : calendar dates, whether open or closed.
    within : another map. Only the times at which its branch or the same channel is open then count.
    baseline : the map with the usual opening hours; see `choose_usual_map`.
    """
    total = np.zeros((len(journey.segments), len(journey.needs)))
    dates = [day for day in days if not is_shut_down(journey, day)] if journey.channels else []
    for channel in journey.channels:
        arrivals = 0.0
        for day in dates:
            if rates := list_channel_rates(journey, channel, day):
                own = _list_spans(partial(get_channel_hours, journey, channel), day)
                wanted = own if within is None else _list_reachable_spans(within, channel, day)
                usual = choose_usual_map(journey, baseline, day)
                arrivals += _sum_arrivals(rates, own, wanted, _list_spans(usual.hours_on, day))
        total += arrivals * journey.arrivals.total_scale * compute_channel_mix(journey, channel)
    return total


def is_open_longer(journey: Journey, channel: str, day: date) -> bool:
    """Return whether a channel is open at some time of a date at which the branch is closed."""
    own = _list_spans(partial(get_channel_hours, journey, channel), day)
    return _sum_arrivals(((0, 1.0),), own, own, _list_spans(journey.hours_on, day)) > 0


def outlasts_branch(journey: Journey, channel: str) -> bool:
    """Return whether a channel is open at any of the moments at which the branch closes."""
    for day in journey.calendar.sample(journey.day_keys):
        branch = flag_open_minutes(journey, day)
        if (branch[:-1] & ~branch[1:] & flag_open_minutes(journey, day, channel)[1:]).any():
            return True
    return False


def can_find_closed(journey: Journey, origin: str, target: str) -> bool:
    """Return whether one touchpoint has its channel's hours, in some of which another may be closed."""
    here, there = (journey.touchpoints[name].channel for name in (origin, target))
    if here not in journey.channels or there == here:
        return False
    return there not in journey.channels or any(
        (flag_open_minutes(journey, day, here) & ~flag_open_minutes(journey, day, there)).any()
        for day in journey.calendar.sample(journey.day_keys)
    )


def _list_reachable_spans(journey: Journey, channel: str, day: date) -> tuple[Span, ...]:
    """Return the periods of a calendar date in which customers can use a channel."""
    if journey.arrivals.volume_factor == 0 or is_shut_down(journey, day):
        return ()
    return _list_spans(journey.hours_on, day) + _list_spans(partial(get_channel_hours, journey, channel), day)


def _list_spans(get_hours: Callable[[date], OpeningHours | None], day: date) -> tuple[Span, ...]:
    """Return the opening periods of a calendar date, with the end of the previous night's."""
    return tuple(
        (max(opens - earlier * MINUTES_PER_DAY, 0), max(closes - earlier * MINUTES_PER_DAY, 0))
        for earlier in (0, 1)
        if (hours := get_hours(day - timedelta(days=earlier)))
        for opens, closes in hours.spans
    )


@lru_cache(maxsize=1024)
def _sum_arrivals(
    rates: StepFunction, own: tuple[Span, ...], wanted: tuple[Span, ...], branch: tuple[Span, ...]
) -> float:
    per_hour = np.zeros(MINUTES_PER_DAY)
    is_open = np.zeros((3, MINUTES_PER_DAY), dtype=np.bool_)
    for minute, rate in rates:
        per_hour[minute:] = rate
    for row, spans in zip(is_open, (own, wanted, branch), strict=True):
        for opens, closes in spans:
            row[opens:closes] = True
    return float(per_hour[is_open[0] & is_open[1] & ~is_open[2]].sum() / 60)
