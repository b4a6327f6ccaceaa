"""The custom rules that a caller passes: their checks, and which variant gets which."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace

from journeysim.branch.engines.custom_processes import Processes, attach_processes
from journeysim.branch.engines.custom_rules import OwnRules, check_custom_rules
from journeysim.errors import InputError, JourneySimError, Problem, suggest_name
from journeysim.language import lazy_format
from journeysim.market.word_of_mouth import has_market_rule
from journeysim.scenario.custom_code import freeze_rules
from journeysim.scenario.effects.detection import allow_custom_spread
from journeysim.scenario.options.variants import attach_variants
from journeysim.scenario.scenario import Scenario, list_journeys

GivenRules = OwnRules | Mapping[str, OwnRules | None] | None
"""The rules of a whole run, or those of some variants by name."""


def admit_rules(scenario: Scenario, rules: GivenRules) -> Scenario:
    """Check custom rules, and return the scenario without the warnings that they make untrue."""
    if not isinstance(rules, Mapping):
        if rules is not None:
            _check_rules(rules, scenario)
        return allow_custom_spread(scenario) if has_market_rule(rules, "spread") else scenario
    by_variant = assign_rules(rules, [each.name for each in scenario.variants])
    variants = [
        replace(each, scenario=admit_rules(each.scenario, by_variant[each.name]))
        for each in scenario.variants
    ]
    return attach_variants(scenario, variants)


def assign_rules(
    rules: GivenRules, variants: Collection[str], processes: Processes | None = None
) -> dict[str, OwnRules | None]:
    """Return the rules of each variant, with the processes attached.

    Raises
    ------
    InputError
        The rules are given by name, and no variant has one of the names.
    """
    if not isinstance(rules, Mapping):
        return dict.fromkeys(variants, get_single_rules(rules, processes))
    if not variants:
        raise _refuse_names(rules)
    for name in rules:
        if name not in variants:
            hint = suggest_name(str(name), variants)
            raise InputError.at("rules", "no variant has this name", str(name), hint)
    return {name: get_single_rules(rules.get(name), processes) for name in variants}


def get_single_rules(rules: GivenRules, processes: Processes | None = None) -> OwnRules | None:
    """Return the rules of a run without variants, frozen with the processes attached."""
    if isinstance(rules, Mapping):
        raise _refuse_names(rules)
    return freeze_rules(attach_processes(rules, processes))


def _refuse_names(rules: Mapping[str, object]) -> InputError:
    example = ", ".join(f'"{name}": {{}}' for name in dict.fromkeys(("usual", *rules)))
    hint = lazy_format("pass the rules themselves, or add variants={{{}}}", example)
    return InputError.at("rules", "rules by name need a scenario with variants", hint=hint)


def _check_rules(rules: OwnRules, scenario: Scenario) -> None:
    """Raise an error if the user's custom Python rules for the simulation are invalid.

    A priority rule that no queue would use is also an error.
    """
    journeys = list_journeys(scenario)
    if problems := check_custom_rules(rules, journeys, in_market=scenario.baseline_option.market is not None):
        raise JourneySimError("\n".join(map(str, problems)))
    if getattr(rules.priority, "__func__", None) is OwnRules.priority:
        return
    if any(queue.discipline == "priority" for journey in journeys for queue in journey.queues.values()):
        return
    problem = "no queue uses the priority discipline, so this rule would never apply"
    hint = 'set a queue\'s discipline with {"queues.NAME.discipline": "priority"}'
    raise JourneySimError(str(Problem("", 0, 0, f"rules.{type(rules).__name__}.priority", problem, "", hint)))
