"""Unnamed exits whose routing share an option changes, and the YAML that would name them.

Where some cases end while others continue on a later day, the ending may be a completion or a drop-out.
Either way it saves contacts, so an option that changes its share cannot be ranked until the map says which.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import product
from typing import Any, NamedTuple

import numpy as np
import yaml

from journeysim.identity_key import Same
from journeysim.journey.checks.outcomes import named_outcomes, needs_reaching, reachable_rules
from journeysim.journey.checks.routes import RuleShare, rule_shares, steps_per_visit
from journeysim.journey.checks.workload import kinds_who_come
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import path_of
from journeysim.journey.schema.touchpoints import LEAVE, Rule
from journeysim.language import _
from journeysim.units import FloatArray

_TOLERANCE = 1e-6
"""Shares that differ by less are equal."""


class _Split(NamedTuple):
    """How the customers served at one touchpoint divide, in shares of them all."""

    leaves: float = 0.0  # here, without a named outcome
    winds_down: float = 0.0  # go on to steps that lead to no later contact, and leave unnamed there
    continues: float = 0.0  # come back on a later day
    is_fork: bool = False  # whether some of them cannot reach an unnamed exit before that later day


@dataclass(frozen=True)
class _Routing:
    """The routing of one kind of customer in one map, if nobody has to wait."""

    splits: dict[str, list[_Split]] = field(default_factory=dict)  # by touchpoint, then situation
    steps: dict[str, float] = field(default_factory=dict)  # expected per case, by touchpoint
    ends: dict[str, float] = field(default_factory=dict)  # share of cases that leave unnamed there
    # by touchpoint, the unnamed exits at which the customers who wind down from there leave
    last_steps: dict[str, set[str]] = field(default_factory=dict)


def changed_unnamed_exits(baseline: Journey, option: Journey) -> tuple[str, ...]:
    """Find unnamed exits whose routing share an option changes while other cases continue on a later day.

    An outcome without a ``kind`` counts as unnamed. Shares are compared for each segment and need, so a
    different mix of customers, more staff or a change at a named exit moves no unnamed one.

    Parameters
    ----------
    baseline, option : the two maps.

    Returns
    -------
    The touchpoints at which these cases end; empty if the option can be ranked.
    """
    return tuple(dict.fromkeys(name for name, _need in _changed_exits(Same(baseline, option))))


@lru_cache(maxsize=256)
def _changed_exits(maps: Same) -> tuple[tuple[str, str], ...]:
    """Return the touchpoint and the need of each changed exit."""
    baseline, option = maps.objects
    has_delays = any(rule.after is not None for each in (baseline, option) for _, rule in each.parts_of(Rule))
    if not has_delays or _routes_of(baseline) == _routes_of(option):
        return ()
    coming = {*kinds_who_come(baseline), *kinds_who_come(option)}
    patient = [_without_patience(each) for each in (baseline, option)]
    found = []
    for segment, need in product(baseline.segments, baseline.needs):
        if (segment, need) in coming and segment in option.segments and need in option.needs:
            before, after = (_routing(each, segment, need) for each in patient)
            names = set(_compare(before, after))
            if _lacks_success(baseline, need):  # whatever is not lost ends at an unnamed exit
                names |= {name for name in before.ends if _differ(before.ends[name], after.ends.get(name, 0))}
            found += [
                (name, need) for name in {**baseline.touchpoints, **option.touchpoints} if name in names
            ]
    return tuple(found)


def _routes_of(journey: Journey) -> tuple[object, ...]:
    points = {name: (at.next, at.fails, at.if_failed) for name, at in journey.touchpoints.items()}
    return points, {name: need.start for name, need in journey.needs.items()}, named_outcomes(journey)


def _without_patience(journey: Journey) -> Journey:
    """Return the map without withdrawals, which are a named outcome and no routing share."""
    points = {
        name: point.model_copy(
            update={"next": tuple(r.model_copy(update={"patience": None}) for r in point.next)}
        )
        for name, point in journey.touchpoints.items()
    }
    return journey.with_sections(touchpoints=points)


def _lacks_success(journey: Journey, need: str) -> bool:
    """Return whether a need can reach named outcomes, but only losses."""
    successes = [name for name, outcome in journey.outcomes.items() if outcome.kind == "success"]
    number = list(journey.needs).index(need)
    reaches_named = needs_reaching(journey, named_outcomes(journey))[number]
    return reaches_named and not needs_reaching(journey, successes)[number]


def _compare(before: _Routing, after: _Routing) -> Iterator[str]:
    """Yield the changed exits of one kind of customer."""
    for name in {**before.splits, **after.splits}:
        if not before.steps.get(name) and not after.steps.get(name):
            continue
        absent = [_Split()] * len(_SITUATIONS)
        for old, new in zip(before.splits.get(name, absent), after.splits.get(name, absent), strict=True):
            if max(old.continues, new.continues) <= _TOLERANCE:
                continue
            if _share_moves(old.leaves, new.leaves, old, new):
                yield name
            elif (old.is_fork or new.is_fork) and _share_moves(
                old.leaves + old.winds_down, new.leaves + new.winds_down, old, new
            ):
                # Taking the last step today instead of next week ends as many cases there as before.
                exits = before.last_steps.get(name, set()) | after.last_steps.get(name, set())
                yield from (at for at in exits if _differ(before.ends.get(at, 0), after.ends.get(at, 0)))


def _share_moves(old_share: float, new_share: float, old: _Split, new: _Split) -> bool:
    """Return whether a share changes, and not merely because a named exit takes more or fewer first."""

    def among_unnamed(share: float, split: _Split) -> float:
        return share and share / (split.leaves + split.winds_down + split.continues)

    return _differ(old_share, new_share) and _differ(
        among_unnamed(old_share, old), among_unnamed(new_share, new)
    )


def _differ(one: float, other: float) -> bool:
    return abs(one - other) > _TOLERANCE


_SITUATIONS = tuple(product((False, True), (0.0, math.inf)))
"""Whether a service has failed in the visit, and the minutes waited: all that rules can ask about."""


def _routing(journey: Journey, segment: str, need: str) -> _Routing:
    """Compute the splits and the unnamed endings of one kind of customer."""
    names, named = list(journey.touchpoints), named_outcomes(journey)
    states = [(name, failed) for failed in (False, True) for name in names]
    index = {state: number for number, state in enumerate(states)}

    def shares(name: str, failed: bool, waited_min: float = 0.0) -> list[RuleShare]:
        point = journey.touchpoints[name]
        return list(rule_shares(point, segment, need, failed_before=failed, waited_min=waited_min))

    def unnamed(taken: list[RuleShare]) -> float:
        return sum(way.share for way in taken if way.target == LEAVE and way.rule.outcome not in named)

    served = np.array([1 - journey.touchpoints[name].fails for name, _ in states])
    leaves = served * [unnamed(shares(*state)) for state in states]
    delayed = served * [sum(way.share for way in shares(*at) if way.rule.after is not None) for at in states]
    in_visit = steps_per_visit(journey, segment, need)
    ends_today, continues = in_visit * leaves, in_visit @ delayed
    in_case = steps_per_visit(journey, segment, need, contacts=True)[index[journey.needs[need].start, False]]

    def by_name(values: FloatArray) -> dict[str, float]:
        return dict(zip(names, np.round(values.reshape(2, -1).sum(axis=0), 9).tolist(), strict=True))

    routing = _Routing(steps=by_name(in_case), ends=by_name(in_case * leaves))
    for name, (failed, waited_min) in product(names, _SITUATIONS):
        taken, winds_down, later, is_fork = shares(name, failed, waited_min), 0.0, 0.0, False
        for way in taken:
            if way.rule.after is not None:
                later, is_fork = later + way.share, True
            elif way.target != LEAVE:
                state = index[way.target, failed]
                ending = float(ends_today[state].sum())
                later += way.share * continues[state]
                if continues[state] > _TOLERANCE:
                    is_fork |= ending <= _TOLERANCE
                else:
                    winds_down += way.share * ending
                    exits = {at for at, share in by_name(ends_today[state]).items() if share}
                    routing.last_steps.setdefault(name, set()).update(exits)
        routing.splits.setdefault(name, []).append(_Split(unnamed(taken), winds_down, later, is_fork))
    return routing


def outcome_naming_lines(baseline: Journey, options: Mapping[str, Journey]) -> list[str]:
    """Return YAML lines that name every exit of the needs whose unnamed exits some options change.

    The lines give the map's new ``outcomes`` and the complete ``next`` of each touchpoint concerned; rules
    that an option writes itself follow under ``options``. The kinds are guesses, and marked as such: a loss
    for a changed exit, a success for an exit at the end of the journey.

    Parameters
    ----------
    baseline : the map.
    options : the maps of the options that cannot be ranked, by name.
    """
    changed = [pair for option in options.values() for pair in _changed_exits(Same(baseline, option))]
    if not changed:
        return []
    needs = {need for _, need in changed}
    namer = _Namer(baseline, {name for name, _ in changed})
    of_map = namer.name_exits(baseline, needs)
    of_options = {}
    for title, option in options.items():
        rules = namer.name_exits(option, needs)
        own = {name: rules[name] for name in rules if not _inherits_rules(option, baseline, name)}
        if own:
            of_options[title] = own

    lines = ["outcomes:"] if namer.kinds else []
    for name, kind in namer.guessed_kinds().items():
        other = _("or {kind}").format(kind="loss" if kind == "success" else "success")
        lines.append(f"  {_flow(name)}: {{kind: {kind}}}  # {other}")
    lines += ["touchpoints:"] if of_map else []
    for name, listed in of_map.items():
        lines += [f"  {_flow(name)}:", "    next:", *(f"      - {_flow(rule)}" for rule in listed)]
    lines += ["options:"] if of_options else []
    for title, own in of_options.items():
        lines += [f"  {_flow(title)}:", "    set:"]
        for name, listed in own.items():
            lines.append(f"      {_flow(path_of('touchpoints', name, 'next'))}:")
            lines += [f"        - {_flow(rule)}" for rule in listed]
    return lines


@dataclass
class _Namer:
    """Gives names to unnamed exits and collects the outcomes that this requires."""

    baseline: Journey
    changed: set[str]  # touchpoints of the changed exits
    kinds: dict[str, str] = field(default_factory=dict)  # of the outcomes to define, by name

    def name_exits(self, journey: Journey, needs: set[str]) -> dict[str, list[dict[str, Any]]]:
        """Return the rules, as plain data, of each touchpoint at which a rule gains an outcome."""
        data, named = journey.document.data["touchpoints"], named_outcomes(journey)
        rules: dict[str, list[dict[str, Any]]] = {}
        for need in (need for need in journey.needs if need in needs):
            reachable = list(reachable_rules(journey, need))
            for name, position, rule in reachable:
                if LEAVE not in dict(rule.targets) or rule.outcome in named:
                    continue
                goes_on = any(at == name and each.to != LEAVE for at, _, each in reachable)
                is_early = goes_on or (name in self.changed and not _lacks_success(journey, need))
                outcome = rule.outcome or self._new_name(name)
                self.kinds.setdefault(outcome, "loss" if is_early else "success")
                if rule.outcome is None:
                    listed = rules.setdefault(name, list(data[name].get("next") or [{"to": LEAVE}]))
                    listed[position] = listed[position] | {"outcome": outcome}
        return rules

    def guessed_kinds(self) -> dict[str, str]:
        """Return the kinds; where nothing else would be a success, the last outcome is."""
        defined = (outcome.kind for outcome in self.baseline.outcomes.values())
        if "success" in (*self.kinds.values(), *defined):
            return self.kinds
        return self.kinds | dict.fromkeys(list(self.kinds)[-1:], "success")

    def _new_name(self, touchpoint: str) -> str:
        name = f"ended_at_{touchpoint[:_LONGEST_STEM].rstrip()}"
        while name in self.baseline.outcomes:
            name += "_"
        return name


_LONGEST_STEM = 60


def _inherits_rules(option: Journey, baseline: Journey, touchpoint: str) -> bool:
    """Return whether an option takes the targets of a touchpoint's rules from the map."""

    def rules_of(journey: Journey) -> list[object]:
        loc, rules = ("touchpoints", touchpoint, "next"), journey.touchpoints[touchpoint].next
        return [(journey.document.where((*loc, n)), rule.name, rule.to) for n, rule in enumerate(rules)]

    return touchpoint in baseline.touchpoints and rules_of(option) == rules_of(baseline)


def _flow(value: Any) -> str:
    """Format a value as YAML on one line."""
    text = yaml.safe_dump(
        [value], default_flow_style=True, sort_keys=False, allow_unicode=True, width=1 << 20
    )
    return text.strip()[1:-1]
