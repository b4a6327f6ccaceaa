"""The lines in which ``check`` names the routes that it takes for rework."""

from __future__ import annotations

from collections.abc import Iterator

from journeysim.cli.texts.phrases import Line, group_alike
from journeysim.journey.checks.rework import find_rework
from journeysim.journey.schema.model import Journey
from journeysim.language import _, add_details, translate_name


def describe_rework(journey: Journey) -> Iterator[Line]:
    """Yield the routes of rework, and those that the map says are planned."""
    rework, clauses = find_rework(journey).routes, dict[str, list[str]]()
    text = _("rework, which brings no new acceptable wait")
    for origin, point in journey.touchpoints.items():
        for rule in point.rules:
            for target, _share in rule.targets:
                route = f"{translate_name(origin)} → {translate_name(target)}"
                if (origin, target) in rework:
                    hints = [] if rule.rework else [_("if it is planned, add rework: false to the route")]
                    clauses[route] = [add_details(text, hints)]
                elif rule.rework is False:
                    clauses[route] = [_("planned, and no rework")]
    yield from group_alike(clauses)
