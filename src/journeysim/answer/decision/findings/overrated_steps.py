"""Changes that count for more than users expect: a greeting scored as a service, and a delay in parts."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterator
from itertools import permutations, product
from statistics import fmean

from journeysim.answer.decision.findings.unfelt_times import Delay, iter_delays
from journeysim.answer.decision.records import Finding, Key
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.journey.schema.channel_kinds import is_self_service_channel
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import Touchpoint

_MAX_GREETING_MIN = 3.0
"""Assumption: a step that takes longer on average is no mere greeting."""
_MIN_USE = 0.01
"""The share of visits below which a step can be missing from an option by chance."""


def find_overrated_steps(card: Scorecard) -> Iterator[Finding]:
    """Yield the short staffed steps that options add or remove, and the delays that they split or join."""
    if names := dict.fromkeys(name for option in card.others for name in _list_changed_steps(card, option)):
        yield Finding.of("short_step_is_service", steps=tuple(map(Key, names)))
    splits = {
        split.name: routes
        for option in card.others
        for whole, split in permutations(card.get_definition_pair(option))
        for maps in zip(whole.branch_maps, split.branch_maps, strict=False)
        if (routes := _find_split_delay(*maps))
    }
    if splits:
        yield Finding.of(
            "acceptable_wait_repeated", options=tuple(splits), routes=next(iter(splits.values()))
        )


def _compute_mean_min(journey: Journey, duration: Distribution | float | None) -> float:
    """Return a duration's mean over the map's segments and needs, or 0 if it is not set."""
    if not isinstance(duration, Distribution):
        return duration or 0.0
    return _average_over_kinds(journey, duration.mean_min)


def _average_over_kinds(journey: Journey, get_minutes: Callable[[str, str], float]) -> float:
    """Return the mean of some minutes that depend on the segment and need, weighted by the map's shares."""
    kinds = list(product(journey.segments, journey.needs))
    shares = [
        (journey.segments[each].share or 0.0) * journey.needs[need].share_for(each) for each, need in kinds
    ]
    # A map that reads its customers from a file needs no shares.
    return fmean([get_minutes(*kind) for kind in kinds], shares if any(shares) else None)


# Short steps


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


# Delays in parts


def _find_split_delay(whole: Journey, split: Journey) -> tuple[str, ...]:
    """Return the routes of the shorter delays that replace one, if any keeps its whole acceptable wait."""
    delays = list(iter_delays(whole))
    for delay in (each for each in delays if each.rule.acceptable_wait and each.origin in split.touchpoints):
        length = _measure_min(whole, delay)
        acceptable = _compute_mean_min(whole, delay.rule.acceptable_wait)
        usual = {end for each in delays if each.origin == delay.origin for end in each.ends}
        usual |= {name for rule in whole.touchpoints[delay.origin].rules for name, _ in rule.targets}
        for parts in _iter_detours(split, delay, usual):
            accepted = max(_compute_mean_min(split, each.rule.acceptable_wait) for each in parts)
            if accepted >= 0.99 * acceptable and all(_measure_min(split, each) < length for each in parts):
                return tuple(dict.fromkeys(each.route for each in parts))
    return ()


def _iter_detours(journey: Journey, delay: Delay, usual: set[str]) -> Iterator[tuple[Delay, ...]]:
    """Yield the series of delays that lead from another's start to its end, avoiding the ``usual`` steps."""
    delays, points = list(iter_delays(journey)), journey.touchpoints
    pending = deque[tuple[str, tuple[Delay, ...]]]([(delay.origin, ())])
    seen = set[tuple[str, int]]()
    while pending:
        step, parts = pending.popleft()
        moves = [(end, (*parts, each)) for each in delays if each.origin == step for end in each.ends]
        moves += [(to, parts) for rule in points[step].rules if rule.after is None for to, _ in rule.targets]
        for end, passed in moves:
            is_new = end in points and end not in usual and not points[end].without_customer
            if end in delay.ends and len(passed) > 1:
                yield passed
            elif is_new and (state := (end, min(len(passed), 2))) not in seen:
                seen.add(state)
                pending.append((end, passed))


def _measure_min(journey: Journey, delay: Delay) -> float:
    """Return the sum of the mean times that make up a delay, without any backlog."""
    files = [journey.touchpoints[name] for name in delay.files]
    rules = [delay.rule, *(rule for file in files for rule in file.rules)]
    delays_min = [_compute_mean_min(journey, rule.after) for rule in rules]
    work_min = [_average_over_kinds(journey, file.estimate_service_min) for file in files]
    return sum(delays_min + work_min)
