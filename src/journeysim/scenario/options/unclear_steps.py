"""The steps of an option whose ``meets_need`` must be given before it can be ranked."""

from __future__ import annotations

from journeysim.journey.checks.unclear_needs import find_unclear_steps
from journeysim.scenario.scenario import Option


def list_unclear_steps(baseline: Option, option: Option) -> list[tuple[str, ...]]:
    """Return the path of each such step, which names its branch unless all branches have the step."""
    shared = set.intersection(*(set(each.touchpoints) for each in option.branch_maps))
    branches = [each.name for each in option.market.banks[0].branches] if option.market else [""]
    paths = [
        ("touchpoints", name) if name in shared else ("branches", branch, "touchpoints", name)
        for branch, *maps in zip(branches, baseline.branch_maps, option.branch_maps, strict=True)
        for name in find_unclear_steps(*maps)
    ]
    return list(dict.fromkeys(paths))
