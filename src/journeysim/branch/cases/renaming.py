"""Which need and which step an open case belongs to after a change of map."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import NamedTuple

from journeysim.branch.model.funnel import DELAY_ARROW
from journeysim.branch.model.plan import BranchPlan
from journeysim.journey.schema.model import Journey


class NewNames(NamedTuple):
    """The current names of a former map's needs and steps, as far as they still exist."""

    needs: Mapping[str, str]
    steps: Mapping[str, str]

    @classmethod
    def match(cls, former: Journey, current: Journey) -> NewNames:
        """Return the counterparts of one map's needs and steps in another."""
        steps = _match_steps(former, current)
        starts = {name: steps.get(need.start, need.start) for name, need in former.needs.items()}
        return cls(_match_needs(starts, {name: need.start for name, need in current.needs.items()}), steps)

    @property
    def changed(self) -> NewNames:
        """Only the names that differ."""
        return NewNames(*({old: new for old, new in names.items() if old != new} for names in self))

    def rename_step(self, name: str) -> str:
        """Return a step's current name, or its former one if it is gone."""
        return self.steps.get(name, name)

    def rename_place(self, place: str) -> str:
        """Return the current name of a step, or of a delay between two steps."""
        return self.steps.get(place) or DELAY_ARROW.join(map(self.rename_step, place.split(DELAY_ARROW)))

    def rename_plan(self, plan: BranchPlan) -> BranchPlan:
        """Return a former map's plan under the current names, without any other change."""
        if not any(self.changed):
            return plan
        follow_ups = tuple(
            replace(
                rule,
                origin=self.rename_step(rule.origin),
                enquiries=rule.enquiries and (self.rename_step(rule.enquiries[0]), rule.enquiries[1]),
            )
            for rule in plan.follow_ups
        )
        needs = tuple(self.needs.get(need, need) for need in plan.needs)
        touchpoints = tuple(map(self.rename_step, plan.touchpoints))
        return replace(plan, needs=needs, touchpoints=touchpoints, follow_ups=follow_ups)


def _match_needs(former: Mapping[str, str], current: Mapping[str, str]) -> dict[str, str]:
    """Pair the needs of two maps, given their first steps. A new need inherits one that began at its step."""
    added, names = [name for name in current if name not in former], {}
    for name, start in former.items():
        if name in current:
            names[name] = name
        elif heirs := [each for each in added if current[each] == start]:
            names[name] = heirs[0]
            added.remove(heirs[0])
    return names


def _match_steps(former: Journey, current: Journey) -> dict[str, str]:
    """Pair the steps of two maps. A new step inherits one of its own kind whose place on a route it takes."""
    old_points, new_points = former.touchpoints, current.touchpoints
    names = {name: name for name in old_points if name in new_points}

    def list_starts(journey: Journey) -> list[str]:
        needs = journey.needs.values()
        enquiries = (rule.status_enquiries for point in journey.touchpoints.values() for rule in point.rules)
        return [*(name for need in needs for name in need.entry_points), *(e.to for e in enquiries if e)]

    def list_targets(old: str, new: str) -> tuple[list[str], list[str]]:
        return old_points[old].list_targets("route"), new_points[new].list_targets("route")

    routes = [(list_starts(former), list_starts(current)), *(list_targets(name, name) for name in names)]
    for old_targets, new_targets in routes:  # which grows by the routes of each renamed step
        for old in (name for name in old_targets if name in old_points and name not in names):
            heirs = (name for name in new_targets if name in new_points.keys() - {*names.values()})
            is_file = old_points[old].without_customer
            if heir := next((name for name in heirs if new_points[name].without_customer == is_file), None):
                names[old] = heir
                routes.append(list_targets(old, heir))
    return names
