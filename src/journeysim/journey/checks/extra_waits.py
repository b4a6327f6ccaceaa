"""The changes to a journey map that make every visit wait longer by a fixed time."""

from __future__ import annotations

from journeysim.journey.checks.conversations import find_bypassed_queues
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.journey.schema.touchpoints import find_skippable_touchpoints
from journeysim.journey.yaml.scalars import format_map_duration


def build_extra_wait_changes(journey: Journey, minutes: float) -> dict[str, dict[str, str]]:
    """Return the journey map changes that add a fixed wait to every visit that reaches a queue.

    The wait is added at the visit's first queue, not counting queues that are used only for greetings or
    back-office work. Extra waits that the journey map already has are kept.

    Returns
    -------
    New values by path, as under ``set`` in a scenario. The result is empty if ``minutes`` is 0.
    """
    greetings = find_skippable_touchpoints(journey.touchpoints)
    lines = {
        line
        for name, point in journey.touchpoints.items()
        if point.lane == "front" and name not in greetings
        for line in journey.lines_of(point)
    } - find_bypassed_queues(journey)
    line_groups = {journey.queues[line].line_group for line in lines} - {None}
    changes = {}
    for name, queue in journey.queues.items():
        if minutes and (name in lines or queue.line_group in line_groups):
            every_time, once = queue.extra_waits_min
            parts = {"every_time": every_time, "once_per_visit": once + minutes}
            changes[join_path("queues", name, "extra_wait")] = {
                key: format_map_duration(part) for key, part in parts.items() if part
            }
    return changes
