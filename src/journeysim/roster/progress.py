"""What a roster search says while it runs: its round, and the best shifts so far."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from journeysim.journey.checks.day_texts import format_day_key
from journeysim.language import _, join_sentences
from journeysim.roster.roster_problem import RosterPlan
from journeysim.roster.shifts import RosterDayKind
from journeysim.roster.summary import format_shifts
from journeysim.utils.quantities import format_entered_money


@dataclass(frozen=True)
class DraftRoster:
    """The best shifts that a search has simulated so far, which it has yet to confirm."""

    plan: RosterPlan
    kinds: Sequence[RosterDayKind]  # all day types, including any that the plan still lacks
    weekly_cost: float | None  # None for the cover of a single day
    currency: str | None  # None if the map has no costs, so that the cost is in paid hours
    is_adequate: bool  # whether the shifts met the targets and the rules in the search

    def format_cost(self) -> str:
        """Return the weekly cost with its unit, or an empty text if there is none."""
        if self.weekly_cost is None:
            return ""
        if self.currency is None:
            amount = _("{n} hours").format(n=f"{self.weekly_cost:,.0f}")
        else:
            amount = format_entered_money(self.weekly_cost, self.currency)
        return _("{cost} a week").format(cost=amount)

    def describe(self) -> str:
        """Return a line on the cost and on how far the shifts can be trusted, followed by the shifts."""
        cost = self.format_cost()
        sentences = [
            _("The best shifts so far cost {cost}.").format(cost=cost)
            if cost
            else _("These are the best shifts so far."),
            _("They met the targets in the search, but have not been confirmed with different customers.")
            if self.is_adequate
            else _("They still miss a target or break a rule."),
        ]
        planned = [kind for kind in self.kinds if kind.name in self.plan.rosters]
        if later := [format_day_key(kind.name) for kind in self.kinds if kind not in planned]:
            missing = _("Extra shifts for {days} have not been planned yet.")
            sentences.append(missing.format(days=_(", ").join(later)))
        return "\n\n".join([join_sentences(sentences), *map("\n".join, format_shifts(self.plan, planned))])


def describe_round(number: int, limit: int, draft: DraftRoster | None) -> str:
    """Return the progress line of a round, with the cost of the best shifts before it."""
    progress = _("round {n} of at most {limit}").format(n=number, limit=limit)
    if draft is None or not (cost := draft.format_cost()):
        return progress
    template = (
        _("{round}; best so far: {cost}")
        if draft.is_adequate
        else _("{round}; best so far: {cost}, which still falls short")
    )
    return template.format(round=progress, cost=cost)


def describe_extra_stage(kinds: Sequence[RosterDayKind]) -> str:
    """Return the progress line that begins the rounds for unusually busy days."""
    return _("planning extra shifts for {days}").format(
        days=_(", ").join(format_day_key(kind.name) for kind in kinds)
    )
