"""The line that opens a generated lesson: what its option changes, with each old value beside the new."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from journeysim.answer.decision.changes import compare_definitions
from journeysim.answer.decision.records import Finding, Terms
from journeysim.answer.wording.figures import format_need
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.answer.wording.settings import describe_new_value, is_relative_change
from journeysim.journey.schema.patches import join_path, split_path
from journeysim.journey.schema.sketch import to_short_map
from journeysim.language import _, capitalise, translate_name
from journeysim.scenario.scenario import Option, Scenario


def describe_option(scenario: Scenario, option: Option) -> str:
    """Say what an option does, in its author's words if there are any."""
    if option.description:
        return translate_name(option.description)
    before = scenario.baseline_option.journey.staff
    helps = {
        join_path("staff", name, "serves"): _("{staff} also serve the queue “{queue}”").format(
            staff=format_need(name),
            queue=_(", ").join(format_need(each) for each in group.serves if each not in before[name].serves),
        )
        for name, group in option.journey.staff.items()
        if name in before and {*group.serves} > {*before[name].serves}
    }
    clauses = [*helps.values()]
    for change in compare_definitions(scenario, scenario.baseline_option, option):
        if change.facts.get("key") not in helps:
            compared = _compare_values(scenario, option, change) if change.kind == "setting" else None
            clauses += [compared] if compared else phrase_findings([change], Terms.of(scenario))
    return capitalise(_("; ").join(clauses)) + _(".") if clauses else ""


def _compare_values(scenario: Scenario, option: Option, setting: Finding) -> str | None:
    """Describe a setting with its old and new value, or return None if either is not a plain value."""
    path, value = setting.facts["key"], setting.facts["value"]
    if is_relative_change(value):
        value = _find_value(scenario, option, path)
    today = _find_value(scenario, scenario.baseline_option, path)
    if today is None and (not isinstance(value, str) or value.endswith("%")):
        # The model knows the defaults, but its durations have lost their units.
        today = _follow_path(scenario.baseline_option.journey, split_path(path))
    return describe_new_value(path, today, value, setting.facts.get("to", ""))


def _find_value(scenario: Scenario, option: Option, path: str) -> Any:
    """Return the plain value that is written at a path for an option, or None."""
    keys, document = split_path(path.removeprefix("journey.")), option.journey.document
    if keys[0] in ("market", "behaviour"):
        own = scenario.settings["options"].get(option.name, {}).get("set", {})
        return own.get(path, _follow_path(scenario.settings, keys))
    values = (_follow_path(data, keys) for data in (to_short_map(document).data, document.data))
    return next((value for value in values if value is not None), None)


def _follow_path(data: Any, keys: Sequence[str]) -> str | float | None:
    """Return the plain value at a path, or the mean of the distribution there, or else None."""
    for key in keys:
        if isinstance(data, dict) and "to" in data and key not in data:  # a single route, without its list
            data = [data]
        elif isinstance(data, dict) and len(data) == 1 and key == "mean":  # the path skips the distribution
            (data,) = data.values()
        data = _find_route(data, key) if isinstance(data, list | tuple) else _get_entry(data, key)
    if isinstance(data, dict) and len(data) == 1:
        (parameters,) = data.values()
        data = data.get("constant", _get_entry(parameters, "mean"))
    return data if isinstance(data, str | int | float) else None


def _get_entry(data: Any, key: str) -> Any:
    return data.get(key) if isinstance(data, Mapping) else getattr(data, key, None)


def _find_route(routes: Sequence[Any], name: str) -> Any:
    """Return the route that a path means by its name, target or outcome."""
    found = (each for key in ("name", "to", "outcome") for each in routes if _get_entry(each, key) == name)
    return next(found, None)
