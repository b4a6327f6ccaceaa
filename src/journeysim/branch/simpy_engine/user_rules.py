"""Extension of `BranchDay` that applies the custom rules that users write in Python."""

from __future__ import annotations

from journeysim.branch.engines.custom_rules import RULE_NAMES
from journeysim.branch.engines.hook_adapter import USE_DEFAULT, RuleAdapter
from journeysim.branch.engines.steps import NONE
from journeysim.branch.model.plan import BranchPlan, Rank
from journeysim.branch.sampling.draws import Draws
from journeysim.branch.simpy_engine.queue_rules import QueueRulesDay
from journeysim.branch.simpy_engine.resource import BranchDay
from journeysim.branch.simpy_engine.state import GroupState, QueueState, VisitState


class CustomRulesDay(BranchDay):
    """Simulation of a branch day in which custom Python rules can override the journey map."""

    def __init__(self, plan: BranchPlan, draws: Draws, day: int, adapter: RuleAdapter) -> None:
        super().__init__(plan, draws, day)
        self.adapter = adapter
        self.added: dict[VisitState, RuleAdapter] = {}  # for the visits that join a live day

    def call_rule(self, rule: str, visit: VisitState, touchpoint: int) -> int | None:
        """Call a custom rule for a visit at a touchpoint.

        A result of None means that the journey map applies.

        hook_adapter.py describes the layout of the inputs.
        """
        number = RULE_NAMES.index(rule)
        if not self.adapter.rule_mask[touchpoint] >> number & 1:
            return None
        completed = [step for step in reversed(visit.steps) if step.ended != NONE]
        steps = [(step.touchpoint, step.joined, step.started, step.ended, step.outcome) for step in completed]
        joined = visit.steps[-1].joined if visit.steps else self.now
        result = self.added.get(visit, self.adapter).evaluate(
            [
                number, visit.number, touchpoint, self.now, joined, visit.waited, visit.has_failed,
                *[len(queue.waiting) for queue in self.queues],
                *[group.on_duty for group in self.groups],
                *[group.free for group in self.groups],
                *[number for step in steps for number in step],
            ]
        )  # fmt: skip
        return None if result == USE_DEFAULT else result

    def first_touchpoint(self, visit: VisitState) -> int:
        """Return a customer's first touchpoint, letting a user's rule override it.

        The rule does not apply to customers who are already in a line at opening.
        """
        default = super().first_touchpoint(visit)
        has_starting_line = visit.draws.arrivals.line[visit.number] != NONE
        custom = None if has_starting_line else self.call_rule("starts_at", visit, default)
        return default if custom is None else custom

    def get_rank(self, visit: VisitState, queue: QueueState) -> Rank:
        """Return a customer's priority in a queue, applying any custom ``priority`` rule.

        The rule applies only in priority queues.
        """
        default = super().get_rank(visit, queue)
        if queue.plan.discipline != "priority":
            return default
        custom = self.call_rule("priority", visit, visit.steps[-1].touchpoint)
        return default if custom is None else Rank(custom, default.head_start)

    def get_patience_ticks(self, visit: VisitState) -> int:
        """Return a customer's patience in ticks, applying the custom ``patience_min`` rule."""
        custom = self.call_rule("patience_min", visit, visit.steps[-1].touchpoint)
        return super().get_patience_ticks(visit) if custom is None else custom

    def get_service_ticks(self, visit: VisitState, group: GroupState) -> int:
        """Return the service time in ticks, letting a user's rule override it."""
        custom = self.call_rule("service_min", visit, visit.steps[-1].touchpoint)
        return super().get_service_ticks(visit, group) if custom is None else custom

    def next_touchpoint(self, visit: VisitState) -> int:
        """Return where a customer goes after service, applying the custom ``goes_to`` rule."""
        custom = self.call_rule("goes_to", visit, visit.steps[-1].touchpoint)
        return super().next_touchpoint(visit) if custom is None else custom


class CustomAndQueueRulesDay(CustomRulesDay, QueueRulesDay):
    """Simulation of one day with user-written rules and queue features such as callbacks."""
