"""Adapter through which both engines call custom rules, with integer inputs and an integer result."""

# `_LazyVisitView` overrides the writable attributes of `VisitSoFar` with read-only properties.
# mypy: disable-error-code="override"

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import cached_property
from numbers import Integral, Real

import numpy as np

from journeysim.branch.engines.custom_rules import (
    RULE_NAMES,
    CompletedStep,
    OwnRules,
    VisitSoFar,
    list_overridden_rules,
)
from journeysim.branch.engines.steps import NONE, OUTCOMES
from journeysim.branch.model.day_plan import TICKS_PER_DAY
from journeysim.branch.model.routing import LEAVE
from journeysim.branch.sampling.arrivals import ANONYMOUS
from journeysim.branch.sampling.draws import Draws
from journeysim.errors import RuleError
from journeysim.language import lazy_format
from journeysim.utils.units import MINUTES_PER_DAY, NEVER, TICKS_PER_MINUTE, IntArray, to_ticks

USE_DEFAULT = -(1 << 63)
"""Encoding of a rule's result of None."""
_MAX_DURATION_MIN = 10 * MINUTES_PER_DAY
_MAX_PRIORITY = 1 << 62
"""Priorities are clipped to this magnitude."""

# Positions of the inputs that an engine passes to a rule, as written by `invoke_rule` in branch_day.c.
# From QUEUES onwards come the length of each queue, the servers on duty in each staff group, the free
# servers in each group, and `VALUES_PER_STEP` values for each completed step, latest first.
RULE, VISIT, TOUCHPOINT, NOW, JOINED, WAITED, HAS_FAILED, QUEUES = range(8)
VALUES_PER_STEP = 5
"""Touchpoint, joining time, start time, end time and outcome."""


class RuleAdapter:
    """An interface through which the simulation engines call user-written Python rules.

    Attributes
    ----------
    rule_mask : by touchpoint, one bit for each of `RULE_NAMES` that is called there.
    steps_offset : position in the inputs at which the completed steps begin.
    """

    def __init__(self, rules: OwnRules, draws: Draws) -> None:
        plan = draws.plan
        self.draws, self.touchpoints = draws, plan.touchpoints
        self.rules = [getattr(rules, name) for name in RULE_NAMES]
        self.encoders: tuple[Callable[[str, object], int], ...] = (
            self._encode_target, self._encode_priority, self._encode_duration, self._encode_patience,
            self._encode_start,
        )  # fmt: skip
        self.targets = {"leave": LEAVE} | {name: i for i, name in enumerate(plan.touchpoints)}
        self.queues = _index_names(plan.queues, QUEUES)
        self.on_duty = _index_names(plan.groups, QUEUES + len(plan.queues))
        self.free = _index_names(plan.groups, QUEUES + len(plan.queues) + len(plan.groups))
        self.steps_offset = QUEUES + len(plan.queues) + 2 * len(plan.groups)
        self.steps: defaultdict[int, list[CompletedStep]] = defaultdict(list)
        mask = sum(1 << RULE_NAMES.index(name) for name in list_overridden_rules(rules))
        enabled = plan.touchpoints if rules.asked_at is None else rules.asked_at
        self.rule_mask: IntArray = np.array([mask if name in enabled else 0 for name in plan.touchpoints])

    def evaluate(self, inputs: Sequence[int]) -> int:
        """Call the custom Python rule that the simulation engine requests, and return an integer result.

        A result of None is encoded as `USE_DEFAULT`.

        Raises
        ------
        RuleError
            if the rule returns an invalid value.
        """
        rule, touchpoint = inputs[RULE], self.touchpoints[inputs[TOUCHPOINT]]
        result: object = self.rules[rule](_LazyVisitView(self, inputs), touchpoint)
        return USE_DEFAULT if result is None else self.encoders[rule](touchpoint, result)

    @cached_property
    def segments(self) -> list[str]:
        """Segment name of each visit."""
        return [self.draws.plan.segments[number] for number in self.draws.arrivals.segment.tolist()]

    @cached_property
    def needs(self) -> list[str]:
        """The name of the request type for each visit."""
        return [self.draws.plan.needs[number] for number in self.draws.arrivals.need.tolist()]

    def get_arrival_tick(self, inputs: Sequence[int]) -> int:
        """Return the tick at which the current visit began."""
        if not self._is_population_member(inputs[VISIT]):
            return int(self.draws.arrivals.tick[inputs[VISIT]])
        return inputs[1 - VALUES_PER_STEP] if len(inputs) > self.steps_offset else inputs[JOINED]

    def get_midnight_tick(self, inputs: Sequence[int]) -> int:
        """Return the time, in ticks, of the midnight at the start of the current visit's day."""
        if self.draws.midnight is None:
            return 0
        if not self._is_population_member(inputs[VISIT]):
            return int(self.draws.midnight[inputs[VISIT]])
        return self.get_arrival_tick(inputs) // TICKS_PER_DAY * TICKS_PER_DAY

    def _is_population_member(self, visit: int) -> bool:
        """Return whether a visitor is one of a fixed group of people who keep coming back.

        The arrival times of such visitors are not fixed in advance.
        """
        return self.draws.plan.population is not None and self.draws.arrivals.person[visit] != ANONYMOUS

    def get_completed_steps(self, inputs: Sequence[int]) -> tuple[CompletedStep, ...]:
        """Return the current visit's completed steps, decoding each step only once."""
        steps, count = self.steps[inputs[VISIT]], (len(inputs) - self.steps_offset) // VALUES_PER_STEP
        for later in range(count - len(steps) - 1, -1, -1):
            first = self.steps_offset + later * VALUES_PER_STEP
            steps.append(
                self._decode_step(inputs[first : first + VALUES_PER_STEP], self.get_midnight_tick(inputs))
            )
        return tuple(steps[:count])

    def _decode_step(self, values: Sequence[int], midnight: int) -> CompletedStep:
        touchpoint, joined, started, ended, outcome = values
        return CompletedStep(
            touchpoint=self.touchpoints[touchpoint],
            joined_min=(joined - midnight) / TICKS_PER_MINUTE,
            started_min=None if started == NONE else (started - midnight) / TICKS_PER_MINUTE,
            ended_min=(ended - midnight) / TICKS_PER_MINUTE,
            outcome=OUTCOMES[outcome],
        )

    def _encode_target(self, touchpoint: str, result: object, rule: str = "goes_to") -> int:
        if not isinstance(result, str) or result not in self.targets:
            known = ", ".join(self.targets)
            raise RuleError(
                lazy_format("{} at {}: expected one of {}, found {!r}", rule, touchpoint, known, result)
            )
        return self.targets[result]

    def _encode_start(self, touchpoint: str, result: object) -> int:
        # A visit without any step would be missing from all counts.
        if result == "leave":
            raise RuleError(lazy_format("starts_at at {}: expected a touchpoint, found 'leave'", touchpoint))
        return self._encode_target(touchpoint, result, "starts_at")

    def _encode_priority(self, touchpoint: str, result: object) -> int:
        if not isinstance(result, Integral):
            raise RuleError(
                lazy_format("priority at {}: expected an integer, found {!r}", touchpoint, result)
            )
        return max(-_MAX_PRIORITY, min(int(result), _MAX_PRIORITY))

    def _encode_duration(self, touchpoint: str, result: object, rule: str = "service_min") -> int:
        if not isinstance(result, Real) or not 0 <= float(result) <= _MAX_DURATION_MIN:
            raise RuleError(
                lazy_format(
                    "{} at {}: expected a number of minutes from 0 to {}, found {!r}",
                    rule,
                    touchpoint,
                    _MAX_DURATION_MIN,
                    result,
                )
            )
        return to_ticks(float(result))

    def _encode_patience(self, touchpoint: str, result: object) -> int:
        is_endless = isinstance(result, Real) and float(result) > _MAX_DURATION_MIN
        return NEVER if is_endless else self._encode_duration(touchpoint, result, "patience_min")


def _index_names(names: Sequence[str], first: int) -> dict[str, int]:
    return {name: position for position, name in enumerate(names, first)}


class _LazyVisitView(VisitSoFar):
    """A view of a visit for custom rules, with attributes that are computed on demand.

    Most rules read only a few attributes of a `VisitSoFar`.
    """

    __slots__ = ("_adapter", "_inputs")

    def __init__(self, adapter: RuleAdapter, inputs: Sequence[int]) -> None:
        self._adapter, self._inputs = adapter, inputs

    @property
    def segment(self) -> str:
        return self._adapter.segments[self._inputs[VISIT]]

    @property
    def need(self) -> str:
        return self._adapter.needs[self._inputs[VISIT]]

    @property
    def now_min(self) -> float:
        return (self._inputs[NOW] - self._adapter.get_midnight_tick(self._inputs)) / TICKS_PER_MINUTE

    @property
    def arrived_min(self) -> float:
        adapter, inputs = self._adapter, self._inputs
        return (adapter.get_arrival_tick(inputs) - adapter.get_midnight_tick(inputs)) / TICKS_PER_MINUTE

    @property
    def waited_min(self) -> float:
        return self._inputs[WAITED] / TICKS_PER_MINUTE

    @property
    def has_failed(self) -> bool:
        return bool(self._inputs[HAS_FAILED])

    @property
    def steps(self) -> tuple[CompletedStep, ...]:
        return self._adapter.get_completed_steps(self._inputs)

    def luck(self, name: str) -> float:
        return float(self._adapter.draws.get_named_uniforms(name)[self._inputs[VISIT]])

    def queue_length(self, name: str) -> int:
        return self._look_up_count("queue_length", self._adapter.queues, name)

    def on_duty(self, name: str) -> int:
        return self._look_up_count("on_duty", self._adapter.on_duty, name)

    def free(self, name: str) -> int:
        # The count is negative if the roster has dropped below the number of busy servers.
        return max(self._look_up_count("free", self._adapter.free, name), 0)

    def _look_up_count(self, method: str, positions: Mapping[str, int], name: str) -> int:
        if name not in positions:
            raise RuleError(
                lazy_format("{}: expected one of {}, found {!r}", method, ", ".join(positions), name)
            )
        return self._inputs[positions[name]]
