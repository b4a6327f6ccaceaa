"""The walk-ins who start in a channel with its own hours, and so ignore a change in the branch's."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date

import numpy as np

from journeysim.branch.model.day_plan import compute_expected_arrivals
from journeysim.branch.model.plan import compile_map
from journeysim.journey.expected.channel_hours import choose_usual_map, flag_channel_needs, flag_open_minutes
from journeysim.journey.expected.own_shifts import is_shut_down
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import BoolArray, FloatArray, to_ticks


def compute_channel_share(journey: Journey, *channels: str) -> FloatArray:
    """Return the share of each segment's walk-ins that start in some channels."""
    shares = np.diff(compile_map(journey).need_shares, axis=1, prepend=0.0)
    return np.asarray(shares[:, flag_channel_needs(journey, *channels)].sum(axis=1))


def flag_channel_only_minutes(journey: Journey, channel: str, branch: Journey, day: date) -> BoolArray:
    """Return the minutes from a date's midnight in which a channel is open and a map's branch is closed."""
    return flag_open_minutes(journey, day, channel) & ~flag_open_minutes(branch, day)


def count_unmoved_users(
    baseline: Journey, option: Journey, days: Iterable[date], segment_map: Journey
) -> tuple[FloatArray, FloatArray]:
    """Return by segment the walk-ins that other hours would take from open channels, and add to them."""
    in_closed_hours, in_new_hours = np.zeros((2, len(segment_map.segments)))
    if option.channels and option.arrivals.volume_factor:
        for day in days:
            if baseline.hours_on(day) == option.hours_on(day) or is_shut_down(option, day):
                continue
            usual = choose_usual_map(option, baseline, day)
            for channel in option.channels:
                share = compute_channel_share(option, channel)
                closed = _count_walk_ins(usual, day, flag_channel_only_minutes(option, channel, option, day))
                opened = _count_walk_ins(option, day, flag_channel_only_minutes(option, channel, usual, day))
                in_closed_hours += closed * share * segment_map.walk_in_shares_on(day)
                in_new_hours += opened * share * option.walk_in_shares_on(day)
    return in_closed_hours, in_new_hours


def _count_walk_ins(journey: Journey, day: date, minutes: BoolArray) -> float:
    edges = np.flatnonzero(np.diff(minutes, prepend=False, append=False))
    return compute_expected_arrivals(journey, day, to_ticks(1) * edges.reshape(-1, 2))
