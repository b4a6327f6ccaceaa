"""The side effects of a scenario's changes that matter, by option."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from journeysim.errors import Problem
from journeysim.journey.checks.shifts import LOST_SHIFT_MESSAGE
from journeysim.journey.schema.patches import Patch
from journeysim.journey.yaml.document import FilePosition
from journeysim.language import contains_message
from journeysim.scenario.changes.hint_lines import format_path
from journeysim.scenario.changes.replacements import Loss
from journeysim.scenario.effects.detection import get_map_parts
from journeysim.scenario.effects.key_uses import KeyChange, find_unmet_requirement
from journeysim.scenario.options.building import OptionMapBuilder
from journeysim.scenario.scenario import Option, Scenario
from journeysim.scenario.unasked_changes import (
    UnaskedChange,
    describe_overreach,
    inspect_market_changes,
    merge_warnings,
)
from journeysim.scenario.warnings.unused_settings import find_unused_settings


def report_side_effects(
    scenario: Scenario,
    common: Sequence[Patch],
    changes: Mapping[str, Sequence[Patch]],
    builders: Sequence[OptionMapBuilder],
) -> Scenario:
    """Return a scenario with its side effects, which also come first among its warnings.

    Parameters
    ----------
    common, changes : the changes to all options, and those of each option by its name.
    builders : those that have built the options' maps.
    """
    assert scenario.source is not None
    market = scenario.source.document.data.get("market")
    if (replaced := scenario.source.replaced_market) is not None:
        market, common = replaced, (Patch("market", market, FilePosition("market")), *common)
    has_losses = any(any(builder.side_effects.values()) for builder in builders)
    unused = [each.path for each in find_unused_settings(scenario)] if has_losses else []

    def describe(name: str, option: Option, own: Sequence[Patch]) -> Iterator[UnaskedChange]:
        applied = [each for each in (*common, *(own if name else ())) if each.path.split(".")[0] == "market"]
        in_market = list(inspect_market_changes(market, applied))
        in_maps = [each for builder in builders for each in builder.side_effects.get(option.name, ())]
        for patch in own:
            is_market = patch.parts[0] == "market"
            for found in in_market if is_market else in_maps:
                losses = [each for each in found.losses if is_market or had_effect(each, option)]
                if losses and found.patch.loc == patch.loc and patch.path.endswith(found.patch.path):
                    yield describe_overreach(name, patch, found._replace(losses=losses))

    def had_effect(loss: Loss, option: Option) -> bool:
        change = KeyChange(loss.path, loss.old, None, option, scenario.baseline_option)
        return format_path(loss.path) not in unused and not find_unmet_requirement(change)

    found = list(describe("", scenario.baseline_option, common))
    found += [
        each for option in scenario.options for each in describe(option.name, option, changes[option.name])
    ]
    # Branches can repeat a side effect, and the values of a grid share one warning.
    unique = {(each.option, each.path, each.effect): each for each in found}.values()
    alike: dict[object, list[UnaskedChange]] = {}
    for each in unique:
        alike.setdefault((each.path, each.warning.problem), []).append(each)
    remedies = {(each.option, each.path): each.changes for each in unique}
    swept: dict[str, list[tuple[Patch, Mapping[str, Any]]]] = {}
    for name, own in changes.items():
        for patch in (each for each in own if each.loc[:1] == ("grid",)):
            swept.setdefault(patch.path, []).append((patch, remedies.get((name, patch.path), {})))
    warnings = (
        merge_warnings(group, swept.get(group[0].path, ()) if group[0].option else ())
        for group in alike.values()
    )
    others = _drop_lapsed_shifts(scenario, {name: (*common, *own) for name, own in changes.items()})
    return replace(scenario, unasked_changes=tuple(unique), warnings=(*warnings, *others))


def _drop_lapsed_shifts(scenario: Scenario, changes: Mapping[str, Sequence[Patch]]) -> list[Problem]:
    """Return the warnings, except that a map's shift is not worked on a day that a change closes."""

    def is_intended(warning: Problem) -> bool:
        causes = [
            changes[option.name]
            for option in scenario.options
            for journey in option.journeys
            for each in journey.warnings
            if each.path == warning.path and each.problem in warning.problem
        ]
        return bool(causes) and all(map(_closes_on_old_shifts, causes))

    return [
        each
        for each in scenario.warnings
        if not (contains_message(each.problem, LOST_SHIFT_MESSAGE) and is_intended(each))
    ]


def _closes_on_old_shifts(patches: Sequence[Patch]) -> bool:
    """Return whether changes alter the opening hours, and leave the days of the shifts as they are."""
    paths = [(get_map_parts(patch), patch.value) for patch in patches]
    return any(parts[0] == "hours" for parts, _ in paths) and not any(
        parts[0] == "staff" and (parts[-1] == "on" or isinstance(value, dict)) for parts, value in paths
    )
