"""Changes that count for more than users expect: a greeting scored as a service, and a delay in parts."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import permutations, product
from math import isclose
from statistics import fmean

from journeysim.answer.decision.records import Finding, Key, Minutes, Share
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Exclusion, Scorecard
from journeysim.journey.checks.raised_limits import RaisedLimit
from journeysim.journey.checks.skipped_limits import find_skipped_limits
from journeysim.journey.schema.channel_kinds import is_self_service_channel
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import Touchpoint
from journeysim.scenario.effects.yardsticks import list_raised_limits

_MAX_GREETING_MIN = 3.0
"""Assumption: a step that takes longer on average is no mere greeting."""
_MIN_USE = 0.01
"""The share of visits below which a step can be missing from an option by chance."""


def find_overrated_steps(card: Scorecard) -> Iterator[Finding]:
    """Yield the short staffed steps that options add or remove, and the delays that they split or join."""
    if names := dict.fromkeys(name for option in card.others for name in _list_changed_steps(card, option)):
        yield Finding.of("short_step_is_service", steps=tuple(map(Key, names)))
    for option in card.list_excluded(Exclusion.ACCEPTS_MORE):
        before, after = card.get_definition_pair(option)
        yield _advise_on_limit(option.name, list_raised_limits(after, before)[0])
    if split := next(_find_joined_delays(card), None):
        yield Finding.of(
            "acceptable_wait_repeated", options=(card.baseline.name,), routes=tuple(split.divide())
        )


def _advise_on_limit(option: str, raised: RaisedLimit) -> Finding:
    shares, limit = raised.divide(), Minutes(raised.limit)
    if len(shares) == 1:
        return Finding.of("keep_limit", option=option, limit=limit, route=raised.parts[0].route)
    parts = tuple(
        Finding.of("limit_share", share=Share(share), route=route) for route, share in shares.items()
    )
    return Finding.of("divide_limit", option=option, limit=limit, parts=parts)


def _find_joined_delays(card: Scorecard) -> Iterator[RaisedLimit]:
    """Yield the baseline's delays in parts that an option joins, and so looks too bad."""
    for option in card.ranked_options:
        before, after = card.get_definition_pair(option)
        if not any(map(find_skipped_limits, after.branch_maps)):  # such a file keeps both limits
            yield from filter(_repeats_limit, list_raised_limits(before, after))


def _repeats_limit(raised: RaisedLimit) -> bool:
    """Return whether one of several parts has the limit of the whole."""
    return len(raised.parts) > 1 and any(isclose(part.limit, raised.limit) for part in raised.parts)


def _average_over_kinds(journey: Journey, get_minutes: Callable[[str, str], float]) -> float:
    """Return the mean of some minutes that depend on the segment and need, weighted by the map's shares."""
    kinds = list(product(journey.segments, journey.needs))
    shares = [
        (journey.segments[each].share or 0.0) * journey.needs[need].share_for(each) for each, need in kinds
    ]
    # A map that reads its customers from a file needs no shares.
    return fmean([get_minutes(*kind) for kind in kinds], shares if any(shares) else None)


def _list_changed_steps(card: Scorecard, option: OptionResult) -> list[str]:
    """List the possible greetings that customers reach either in an option or in the baseline only."""
    found = []
    for result, other in permutations((card.baseline, option)):
        visits = _count_visits(result)
        elsewhere = _count_visits(other)
        least = _MIN_USE * max(visits.values(), default=0.0)
        found += [
            name
            for journey in card.definitions[result.name].branch_maps
            for name, point in journey.touchpoints.items()
            if visits.get(name, 0.0) > least and not elsewhere.get(name)
            if _may_be_greeting(journey, point) and not is_self_service_channel(point.channel)
        ]
    return found


def _count_visits(option: OptionResult) -> dict[str, float]:
    steps = option.by("touchpoint").items()
    return {name: metrics["visits_per_day"].mean for name, metrics in steps if "visits_per_day" in metrics}


def _may_be_greeting(journey: Journey, point: Touchpoint) -> bool:
    """Return whether a step is a short one with staff, for which the map does not say how it is scored."""
    if "kano" in point.model_fields_set or point.lane == "back":
        return False
    teams = journey.groups_serving(journey.lines_of(point))
    is_staffed = any(journey.staff[team].kind != "machine" for team in teams) if teams else bool(point.blame)
    if not is_staffed:
        return False
    return round(_average_over_kinds(journey, point.estimate_service_min), 1) <= _MAX_GREETING_MIN
