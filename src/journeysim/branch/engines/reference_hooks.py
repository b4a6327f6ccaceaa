"""Branch days that follow an analyst's own rules, simulated by the reference engine."""

from __future__ import annotations

from journeysim.branch.engines.custom_rules import RULES, OwnRules
from journeysim.branch.engines.hook_adapter import MAP_DECIDES, RuleAnswers
from journeysim.branch.engines.reference import BranchDay, Group, Queue, Visit, steps_of
from journeysim.branch.engines.steps import NONE, StepArrays
from journeysim.branch.model.plan import Plan, Rank
from journeysim.branch.sampling.draws import Draws


def simulate_ruled_days(plan: Plan, draws: Draws, rules: OwnRules) -> StepArrays:
    """Simulate branch days as the reference engine does, with an analyst's rules.

    Raises
    ------
    RuleError
        if a rule gives an answer that cannot be followed.
    """
    answers = RuleAnswers(rules, draws)
    return steps_of(_RuledDay(plan, draws, day, answers).run() for day in range(len(draws.capacity)))


class _RuledDay(BranchDay):
    """A day that follows an analyst's rules; where they answer None, the map decides."""

    def __init__(self, plan: Plan, draws: Draws, day: int, answers: RuleAnswers) -> None:
        super().__init__(plan, draws, day)
        self.answers = answers

    def ask(self, rule: str, visit: Visit, touchpoint: int) -> int | None:
        """What a rule answers for a visit at a touchpoint; rule_answers.py says how the facts stand."""
        number = RULES.index(rule)
        if not self.answers.asked_at[touchpoint] >> number & 1:
            return None
        over = [step for step in reversed(visit.steps) if step.ended != NONE]
        steps = [(step.touchpoint, step.joined, step.started, step.ended, step.outcome) for step in over]
        joined = visit.steps[-1].joined if visit.steps else self.now
        answer = self.answers.answer(
            [
                number, visit.number, touchpoint, self.now, joined, visit.waited, visit.has_failed,
                *[len(queue.waiting) for queue in self.queues],
                *[group.on_duty for group in self.groups],
                *[group.free for group in self.groups],
                *[number for step in steps for number in step],
            ]
        )  # fmt: skip
        return None if answer == MAP_DECIDES else answer

    def starts_at(self, visit: Visit) -> int:
        """A rule's first touchpoint; who stood in a line at opening has begun already."""
        usual = super().starts_at(visit)
        stands_in_line = self.draws.arrivals.line[visit.number] != NONE
        own = None if stands_in_line else self.ask("starts_at", visit, usual)
        return usual if own is None else own

    def rank_of(self, visit: Visit, queue: Queue) -> Rank:
        """A rule's priority in place of the segment's, where a queue goes by it."""
        usual = super().rank_of(visit, queue)
        if queue.plan.discipline != "priority":
            return usual
        own = self.ask("priority", visit, visit.steps[-1].touchpoint)
        return usual if own is None else Rank(own, usual.head_start)

    def patience_ticks(self, visit: Visit) -> int:
        """A rule's patience in place of the drawn one."""
        own = self.ask("patience_min", visit, visit.steps[-1].touchpoint)
        return super().patience_ticks(visit) if own is None else own

    def service_ticks(self, visit: Visit, group: Group) -> int:
        """A rule's service time in place of the drawn one, whoever serves."""
        own = self.ask("service_min", visit, visit.steps[-1].touchpoint)
        return super().service_ticks(visit, group) if own is None else own

    def way_on(self, visit: Visit) -> int:
        """A rule's target in place of the map's."""
        own = self.ask("goes_to", visit, visit.steps[-1].touchpoint)
        return super().way_on(visit) if own is None else own
