"""Which need an open case belongs to after a change of map."""

from __future__ import annotations

from collections.abc import Mapping

from journeysim.branch.model.plan import BranchPlan


def list_need_starts(plan: BranchPlan) -> dict[str, str]:
    """Return the first touchpoint of each need."""
    return {
        need: plan.touchpoints[start] for need, start in zip(plan.needs, plan.start.tolist(), strict=True)
    }


def match_needs(former: Mapping[str, str], current: Mapping[str, str]) -> dict[str, str]:
    """Return the current name of each former need that still exists, given `list_need_starts` of both maps.

    A need has been renamed if it is gone, and a new need starts at the same touchpoint.
    """
    added, names = [name for name in current if name not in former], {}
    for name, start in former.items():
        if name in current:
            names[name] = name
        elif heirs := [each for each in added if current[each] == start]:
            names[name] = heirs[0]
            added.remove(heirs[0])
    return names
