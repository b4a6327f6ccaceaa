"""Findings on cases between visits: overloaded teams, shared staff, and outcomes that nobody feels."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from journeysim.answer.backlogs import find_teams
from journeysim.answer.comparison import SATISFIED_VISITS
from journeysim.answer.decision.records import Count, Finding, Key, Share
from journeysim.answer.results import OptionResult
from journeysim.answer.scorecard import Scorecard
from journeysim.scenario import Scenario, list_journeys


def find_overloaded_teams(card: Scorecard, options: Iterable[OptionResult]) -> Iterator[Finding]:
    """Yield each option's overloaded teams, with the daily growth of their backlog."""
    growing = set[tuple[str, ...]]()
    for option in options:
        for each in card.overloads[option.name]:
            facts = {"option": option.name, "team": tuple(map(Key, each.groups))}
            if each.growth_per_day:
                kind = "overloaded" if each.groups not in growing and each.excess > 0 else "also_overloaded"
                growing.add(each.groups)
                yield Finding.of(kind, **facts, growth_per_day=each.growth_per_day, excess=Share(each.excess))
            else:
                yield Finding.of("no_spare_time", **facts, backlog=Count(each.backlog))


def find_slow_teams(card: Scorecard) -> list[Finding]:
    """Return the baseline's bottlenecks in the back office, the largest backlog first."""
    teams = find_teams(card.baseline, card.run.scenario.baseline_option.journey)
    return [
        Finding.of(
            "waiting_files",
            place=Key(team.steps[0]),
            backlog=team.backlog,
            team=tuple(map(Key, team.groups)),
            busy=Share(0.0 if math.isnan(team.busy) else team.busy),
        )
        for team in sorted(teams, key=lambda team: (not team.is_overloaded, -team.backlog))
        if team.is_bottleneck
    ]


def find_shared_staff(scenario: Scenario) -> list[Finding]:
    """Return the staff groups that work on files and serve customers in some option."""
    shared: dict[str, None] = {}
    for journey in list_journeys(scenario):
        serving: dict[bool, list[str]] = {True: [], False: []}
        for point in journey.touchpoints.values():
            serving[point.without_customer] += journey.groups_serving(journey.lines_of(point))
        shared |= dict.fromkeys(group for group in serving[True] if group in serving[False])
    return [Finding.of("free_interruptions", team=tuple(map(Key, shared)))] if shared else []


def find_unfelt_outcomes(card: Scorecard, options: Iterable[OptionResult]) -> list[Finding]:
    """Return the options that only move cases between outcomes without a score."""
    unfelt = {option.name: names for option in options if (names := _list_unfelt_outcomes(card, option))}
    outcomes = tuple(dict.fromkeys(Key(name) for names in unfelt.values() for name in names))
    return [Finding.of("outcomes_not_felt", options=tuple(unfelt), outcomes=outcomes)] if unfelt else []


def _list_unfelt_outcomes(card: Scorecard, option: OptionResult) -> list[str]:
    """Return the outcomes whose frequency an option changes, unless customers feel any difference."""
    changes = {
        name: comparison.difference.difference
        for name in option.by("outcome")
        if (comparison := card.get_comparison(option, "cases_per_day", "outcome", name)).real
    }
    # More or fewer customers change all outcomes in one direction.
    if not changes or not min(changes.values()) < 0 < max(changes.values()):
        return []
    maps = [definition.journey.outcomes for definition in card.get_definition_pair(option)]
    is_felt = card.get_effect(option, SATISFIED_VISITS).is_significant or any(
        name not in each or each[name].score for name in changes for each in maps
    )
    return [] if is_felt else [*changes]
