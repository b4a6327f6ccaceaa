"""The calling ratios, no-show times and speed-ups of a journey map, applied to a log for a backtest."""

from __future__ import annotations

import polars as pl

from journeysim.calibration.estimation.no_shows import append_no_show_calls
from journeysim.calibration.estimation.queue_rules import QueueRules
from journeysim.calibration.estimation.speed_up import compute_speed_factors
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import FloatArray


def append_map_no_show_calls(journey: Journey, tickets: pl.DataFrame) -> pl.DataFrame:
    """Add log rows for the time that staff spent calling customers who had already left.

    The rows count as services. They are added only in the queues for which the journey map simulates such
    calls.
    """
    lost_s = {
        name: 60 * queue.no_show_time_min for name, queue in journey.queues.items() if queue.no_show_time_min
    }
    return append_no_show_calls(tickets, lost_s)


def compute_map_speed_factors(journey: Journey, tickets: pl.DataFrame) -> FloatArray:
    """Return factors that shorten service times when queues are long.

    There is one factor per ticket. The factors come from the journey map.
    """
    speed_ups = {
        line: (group.speeds_up.from_length, group.speeds_up.time_factor)
        for group in journey.staff.values()
        if group.speeds_up is not None
        for line in group.serves
    }
    return compute_speed_factors(tickets, speed_ups)


def find_missing_rules(journey: Journey, found: QueueRules) -> tuple[str, ...]:
    """Return the queue rules that were detected in a log but are missing from a journey map.

    Each rule is given by its key, such as ``speeds_up``.
    """
    in_map = {
        *(("calls", name) for name, queue in journey.queues.items() if queue.call_ratio),
        *(("no_show_time", name) for name, queue in journey.queues.items() if queue.no_show_time_min),
        *(
            ("speeds_up", line)
            for group in journey.staff.values()
            if group.speeds_up
            for line in group.serves
        ),
    }
    return tuple(sorted({key for key, line in found.keys - in_map if line in journey.queues}))
