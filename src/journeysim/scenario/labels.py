"""The display labels of a scenario, which add to those of its journey maps."""

from __future__ import annotations

import copy
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, cast

from journeysim.journey import Journey, Labels, Originals, collect_map_texts, get_nested, match_labels
from journeysim.language import MapLanguage, Wording

if TYPE_CHECKING:
    from journeysim.scenario.scenario import Option, Scenario


def _list_maps(options: Iterable[Option]) -> list[Journey]:
    """Return the distinct journey maps of our own branches in all what-if options."""
    maps: dict[int, Journey] = {}
    for option in options:
        branches = () if option.market is None else option.market.banks[0].branches
        maps |= {id(each): each for each in (option.journey, *(branch.journey for branch in branches))}
    return list(maps.values())


def collect_scenario_texts(scenario: Scenario) -> Originals:
    """Return the texts in a scenario that users can replace with their own display labels.

    These are names, descriptions and actions.
    """
    markets = [option.market for option in scenario.options if option.market is not None]
    names = [
        scenario.name,
        *(each.name for each in scenario.variants),
        *(each.name for each in scenario.options),
        *(each.name for each in scenario.contrasts),
        *scenario.resolved.get("market", {}).get("branches", ()),
        *(bank.name for market in markets for bank in market.banks),
        *(branch.name for market in markets for branch in market.banks[0].branches),
    ]
    texts = {
        "names": {name: name for name in names if name},
        "descriptions": {each.name: each.description for each in scenario.options if each.description},
        "actions": {},
    }
    # The baseline comes first, so that an action's label belongs to the baseline's text.
    for journey in _list_maps((scenario.baseline_option, *scenario.options)):
        of_map = collect_map_texts(journey.document.data)
        texts = {section: {**of_map[section], **own} for section, own in texts.items()}
    return texts


def build_scenario_language(scenario: Scenario, language: str) -> MapLanguage:
    """Return the language settings for a scenario, including its custom wording.

    The terms and labels of all the scenario's journey maps are included.
    """
    baseline = scenario.baseline_option
    of_baseline = cast(MapLanguage, baseline.journey.spoken(language))
    maps = _list_maps((baseline, *scenario.options))
    wording = of_baseline.wording
    for journey in reversed([each for each in maps if language in each.labels]):
        wording = wording.with_labels(cast(MapLanguage, journey.spoken(language)).wording.labels)
    labels = Labels.model_validate(scenario.resolved.get("labels", {}).get(language, {}))
    if labels.model_fields_set:
        originals = collect_scenario_texts(scenario)
        wording = wording.with_labels(match_labels(labels, originals, scenario.description))
    if wording.get_label(scenario.name) == scenario.name:
        title = _label_extended_title(wording, scenario.name, [*labels.names, baseline.journey.name])
        wording = wording if title == scenario.name else wording.with_labels({scenario.name: title})
    if wording.labels and baseline.market is not None and baseline.branches > 1:
        branches = [branch.name for branch in baseline.market.banks[0].branches]
        wording = wording.with_labels(_label_branches(wording, branches, maps))
    return of_baseline.with_wording(wording)


def _label_extended_title(wording: Wording, title: str, written: Iterable[str]) -> str:
    """Translate a title that contains an option's name into its display text.

    Variants and searches build such titles from one of the ``written`` names.
    """
    for name in written:
        if title.endswith(f": {name}"):
            return f"{wording.get_label(title.removesuffix(f': {name}'))}: {wording.get_label(name)}"
        if title.startswith((f"{name}, ", f"{name}\uff0c")):
            return wording.get_label(name) + title.removeprefix(name)
    return title


def _label_branches(wording: Wording, branches: Iterable[str], maps: Sequence[Journey]) -> dict[str, str]:
    """Return display labels for generated names such as "Branch 2" and "Branch 2: counter"."""
    parts = {name for journey in maps for name in (*journey.touchpoints, *journey.staff, *journey.segments)}
    labels = {}
    for branch in branches:
        written, _space, number = branch.rpartition(" ")
        is_numbered = number.isdigit() and wording.get_label(branch) == branch
        labels[branch] = (
            f"{wording.get_label(written)} {number}" if is_numbered else wording.get_label(branch)
        )
        labels |= {f"{branch}: {part}": f"{labels[branch]}: {wording.get_label(part)}" for part in parts}
    return labels


def merge_labels(base: Mapping[str, Any], scenario: Mapping[str, Any]) -> Any:
    """Return the ``labels`` of a scenario, merged with those of the scenario that it extends.

    The label of a description is not inherited if the scenario replaces that description.
    """
    inherited, options = copy.deepcopy(base["labels"]), scenario.get("options")
    for labels in inherited.values() if isinstance(inherited, dict) else ():
        if isinstance(labels, dict) and "description" in scenario:
            labels.pop("description", None)
        if isinstance(texts := get_nested(labels, ("descriptions",)), dict) and isinstance(options, dict):
            labels["descriptions"] = {name: text for name, text in texts.items() if name not in options}
    return _merge_mappings(inherited, scenario.get("labels", {}))


def _merge_mappings(base: Any, own: Any) -> Any:
    if not (isinstance(base, dict) and isinstance(own, dict)):
        return own
    return base | {key: _merge_mappings(base.get(key), value) for key, value in own.items()}
