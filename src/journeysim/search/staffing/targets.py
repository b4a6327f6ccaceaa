"""Targets of touchpoints, such as ``counter: 85% in 10 min``."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from journeysim.errors import InputError, Problem, raise_if_problems, suggest_name
from journeysim.journey import Journey, find_skippable_touchpoints, parse_duration_option
from journeysim.language import gettext_noop, lazy_format
from journeysim.statistics import Estimate

DEFAULT_SERVICE_LEVEL = 0.8
"""Share of customers to be served in time by default: the rule of thumb of call centres (Gans, Koole &
Mandelbaum, 2003)."""

_TARGET_TOLERANCE, _MAX_SAMPLING_TOLERANCE = 0.02, 0.03
"""A target that is missed by less than the first, or by chance, counts as met, and the answer names it.

With few replications chance explains anything, so it explains no more than the second.
"""
_SECONDARY_SERVER_WEIGHT = 0.9
"""How much somebody counts at a touchpoint whose customers they call after others: assumption."""

ServingGroups = Mapping[str, Mapping[str, float]]
"""By touchpoint, the groups of people who serve it, and how much one of each counts there."""

_TARGET_PATTERN = re.compile(
    r"(?:(?P<name>.+?)\s*:)?\s*(?P<share>[0-9]+(?:\.[0-9]+)?)\s*%\s*in\s+(?P<limit>.+)"
)
_TARGET_HINT = gettext_noop("80% in 10 min, or counter: 80% in 10 min")


@dataclass(frozen=True)
class Target:
    """Target of a touchpoint, for every kind of day.

    Parameters
    ----------
    share : of the customers who come to its queue who are to be served in time, 0..1.
    limit_min : longest wait that is still in time, minutes.
    touchpoint : whose target it is; empty for all that have none of their own.
    """

    share: float
    limit_min: float
    touchpoint: str = ""

    def missed_by(self, served: Estimate) -> bool:
        """Whether clearly fewer are served in time."""
        return served.mean < self.share - max(
            _TARGET_TOLERANCE, min(served.half_width, _MAX_SAMPLING_TOLERANCE)
        )


def parse_target(text: str) -> Target:
    """Read a target such as ``80% in 10 min`` or ``counter: 80% in 10 min``.

    Raises
    ------
    InputError
        The text is not a target.
    """
    match = _TARGET_PATTERN.fullmatch(text.strip())
    if match is None:
        problem = "a share of customers and the wait that is in time are required"
        raise InputError.at("--target", problem, text, _TARGET_HINT)
    limit_min, share = parse_duration_option("--target", match["limit"]), float(match["share"]) / 100
    if not 0 < share < 1 or limit_min < 0:
        # No number of people can serve every customer in time.
        problem = "a share above 0% and below 100%, and a wait of 0 or more, are required"
        raise InputError.at("--target", problem, text, "99% in 10 min")
    return Target(share, limit_min, match["name"] or "")


def find_serving_groups(journey: Journey) -> ServingGroups:
    """Who serves each touchpoint that needs people.

    Groups with slots for appointments are left out: with more people more customers would be booked.
    """
    serving, booked = {}, journey.groups_with_slots()
    for name, touchpoint in journey.touchpoints.items():
        lines = journey.lines_of(touchpoint)
        order = {
            group: min(position for position, line in enumerate(journey.staff[group].serves) if line in lines)
            for group in sorted(journey.groups_always_serving(lines))
            if group not in booked and journey.staff[group].kind == "person"
        }
        if order:
            first = min(order.values())
            serving[name] = {
                group: 1.0 if position == first else _SECONDARY_SERVER_WEIGHT
                for group, position in order.items()
            }
    return serving


def find_always_staffed(journey: Journey) -> dict[str, bool]:
    """Touchpoints at which somebody works whenever customers come, and whether breaks are no exception.

    Whoever is alone at a window may shut it for their break, but not where a colleague waits for them. Work
    behind the scenes can wait, and customers pass a greeting by: there the target is enough.
    """
    rules = [rule for point in journey.touchpoints.values() for rule in point.next if rule.keep_server]
    waited_for = {name for rule in rules for name, _ in rule.targets}
    windows = {name for name, point in journey.touchpoints.items() if point.lane == "front"}
    return {
        name: name in waited_for
        for name in (windows - find_skippable_touchpoints(journey.touchpoints)) | waited_for
    }


def resolve_targets(
    journey: Journey, targets: Iterable[Target], default_limit_min: float
) -> tuple[Target, ...]:
    """A target for every touchpoint that people serve, in map order.

    Parameters
    ----------
    targets : in place of `DEFAULT_SERVICE_LEVEL` within ``default_limit_min``; of two for one touchpoint the last counts.

    Raises
    ------
    InputError
        A target names a touchpoint that people do not serve; all such problems at once.
    """
    known = find_serving_groups(journey)
    by_name = {"": Target(DEFAULT_SERVICE_LEVEL, default_limit_min)} | {
        target.touchpoint: target for target in targets
    }
    raise_if_problems(_report_invalid_targets(journey, by_name.keys() - {"", *known}, known))
    return tuple(replace(by_name.get(name, by_name[""]), touchpoint=name) for name in known)


def _report_invalid_targets(
    journey: Journey, names: Iterable[str], known: Iterable[str]
) -> Iterator[Problem]:
    for name in sorted(names):
        exists = name in journey.touchpoints
        problem = "nobody waits for people here" if exists else "no touchpoint has this name"
        hint = lazy_format("one of {}", ", ".join(known)) if exists else suggest_name(name, known)
        yield Problem("--target", 0, 0, "", problem, name, hint)
