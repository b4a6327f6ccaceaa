"""The warning about cases that are served but end without an outcome, although their need has a success."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import compress

from journeysim.errors import Problem
from journeysim.journey.checks.outcomes import flag_needs_reaching_outcomes
from journeysim.journey.checks.unnamed_exits import format_flow_yaml
from journeysim.journey.expected.endings import compute_endings
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE
from journeysim.journey.yaml.document import Document, Loc, get_nested
from journeysim.language import gettext_noop, lazy_format


def find_successes(journey: Journey) -> dict[str, str]:
    """Return the first success that each need can reach, for the needs that have one."""
    found: dict[str, str] = {}
    for name in (name for name, outcome in journey.outcomes.items() if outcome.kind == "success"):
        for need in compress(journey.needs, flag_needs_reaching_outcomes(journey, [name])):
            found.setdefault(need, name)
    return found


def warn_of_unnamed_endings(
    journey: Journey, document: Document, successes: Mapping[str, str]
) -> Iterator[Problem]:
    """Warn wherever a need that has one of `find_successes` is served but ends without an outcome."""
    for (step, position), needs in compute_endings(journey).unnamed.items() if successes else ():
        if not (winnable := [need for need in successes if need in needs]):
            continue
        outcome = successes[winnable[0]]
        loc, edit = _suggest_outcome(document, step, position, outcome)
        if len(winnable) < len(needs):  # the other needs must not earn this success
            rule = {"when": {"need": winnable}, "to": LEAVE, "outcome": outcome}
            edit = lazy_format("give them a rule of their own, such as {}", format_flow_yaml(rule))
        problem = gettext_noop("cases that end here have no outcome, so they count against the success rate")
        hint = lazy_format("if they succeed, {}; if not, use an outcome with kind: loss instead", edit)
        yield make_problem(document, loc, problem, hint=hint, key=True)


def _suggest_outcome(document: Document, step: str, position: int, outcome: str) -> tuple[Loc, str]:
    """Return the place of an ending, and the edit that names it in the form in which it is written."""
    loc = ("touchpoints", step, "next")
    rules, line = get_nested(document.data, loc), f"outcome: {format_flow_yaml(outcome)}"
    if not rules or document.is_default(loc):
        return loc[:-1], lazy_format("add {} to this step", line)
    if rules[position].keys() == {"to"}:  # a short form has no room for an outcome
        rule = format_flow_yaml(rules[position] | {"outcome": outcome})
        return (*loc, position), lazy_format("write this rule as {}", rule)
    return (*loc, position), lazy_format("add {} to this rule", line)
