"""The options of a scenario on the terms of its baseline: the wages of salaries, and the roles of rework."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from journeysim.journey.checks.rework import inherit_rework
from journeysim.journey.checks.salaries import convert_salaries
from journeysim.journey.schema.model import Journey
from journeysim.scenario.scenario import Option


def follow_baseline(options: Sequence[Option], baseline: str) -> list[Option]:
    """Return the options with the baseline's wages and roles of rework, branch by branch."""
    reference = next((option for option in options if option.name == baseline and option.days), None)
    return list(options) if reference is None else [_convert_option(each, reference) for each in options]


def _convert_option(option: Option, baseline: Option) -> Option:
    maps: dict[tuple[int, int], Journey] = {}  # branches that share a map go on sharing it

    def convert(journey: Journey, reference: Journey) -> Journey:
        key = id(journey), id(reference)
        if key not in maps:
            maps[key] = convert_salaries(inherit_rework(journey, reference), reference, baseline.days[0].date)
        return maps[key]

    if option.market is None or baseline.market is None:
        journey = convert(option.journey, baseline.journey)
        return option if journey is option.journey else replace(option, journey=journey)
    branches = tuple(
        replace(
            branch,
            journey=convert(branch.journey, before.usual or before.journey),
            usual=branch.usual and convert(branch.usual, before.usual or before.journey),
        )
        for before, branch in option.branches_beside(baseline)
    )
    if all(id(converted) == original for (original, _reference), converted in maps.items()):
        return option
    ours, *rivals = option.market.banks
    market = replace(option.market, banks=(replace(ours, branches=branches), *rivals))
    return replace(option, journey=branches[0].journey, market=market)
