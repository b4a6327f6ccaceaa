"""The side effects of a scenario's changes that matter, by option."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from journeysim.journey.schema.patches import Patch
from journeysim.journey.yaml.document import FilePosition
from journeysim.scenario.key_uses import KeyChange, find_unmet_requirement
from journeysim.scenario.options import OptionMapBuilder
from journeysim.scenario.replacements import Loss, format_path
from journeysim.scenario.scenario import Option, Scenario
from journeysim.scenario.unasked_changes import (
    UnaskedChange,
    describe_overreach,
    inspect_market_changes,
    merge_warnings,
)
from journeysim.scenario.unused_settings import find_unused_settings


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
        in_market = [*inspect_market_changes(market, applied)]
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

    found = [*describe("", scenario.baseline_option, common)]
    found += [
        each for option in scenario.options for each in describe(option.name, option, changes[option.name])
    ]
    # Branches can repeat a side effect, and the values of a grid share one warning.
    unique = {(each.option, each.path, each.effect): each for each in found}.values()
    alike: dict[object, list[UnaskedChange]] = {}
    for each in unique:
        alike.setdefault((each.path, each.warning.problem), []).append(each)
    swept = {name for name, own in changes.items() if any(patch.loc[:1] == ("grid",) for patch in own)}
    warnings = (merge_warnings(group, is_grid=group[0].option in swept) for group in alike.values())
    return replace(scenario, unasked_changes=(*unique,), warnings=(*warnings, *scenario.warnings))
