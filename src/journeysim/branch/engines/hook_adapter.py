"""How both engines call an analyst's own rules: whole numbers in, a whole number out."""

# A rule can set nothing of its visit, while a visit made by hand has plain attributes.
# mypy: disable-error-code="override"

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import cached_property
from numbers import Integral, Real

import numpy as np

from journeysim.branch.engines.custom_rules import RULES, OwnRules, StepSoFar, VisitSoFar, written_rules
from journeysim.branch.engines.steps import NONE, OUTCOMES
from journeysim.branch.model.day_plan import DAY
from journeysim.branch.model.routing import LEAVE
from journeysim.branch.sampling.arrivals import STRANGER
from journeysim.branch.sampling.draws import Draws
from journeysim.errors import RuleError
from journeysim.language import filled
from journeysim.units import MINUTES_PER_DAY, NEVER, TICKS_PER_MINUTE, IntArray, to_ticks

MAP_DECIDES = -(1 << 63)
"""Stands for an answer of None."""
_LONGEST_MIN = 10 * MINUTES_PER_DAY
_LAST = 1 << 62
"""Priority beyond which all are equal."""

# Places of the facts that an engine hands to a rule, as `ask_rule` in branch_day.c writes them. From QUEUES
# on: the length of each queue; how many of each staff group are on duty, and how many are free; then
# `STEP_NUMBERS` for each step that is over, the latest first.
RULE, VISIT, TOUCHPOINT, NOW, JOINED, WAITED, HAS_FAILED, QUEUES = range(8)
STEP_NUMBERS = 5
"""Touchpoint, times of joining, start and end, and outcome."""


class RuleAnswers:
    """What an analyst's rules answer for the visits of a batch.

    Attributes
    ----------
    asked_at : by touchpoint, a bit for each of `RULES` that is asked there.
    steps_from : place among the facts at which the steps begin.
    """

    def __init__(self, rules: OwnRules, draws: Draws) -> None:
        plan = draws.plan
        self.draws, self.touchpoints = draws, plan.touchpoints
        self.rules = [getattr(rules, name) for name in RULES]
        self.numbers: tuple[Callable[[str, object], int], ...] = (
            self._target, self._level, self._service, self._patience, self._start,
        )  # fmt: skip
        self.targets = {"leave": LEAVE} | {name: i for i, name in enumerate(plan.touchpoints)}
        self.queues = _places(plan.queues, QUEUES)
        self.on_duty = _places(plan.groups, QUEUES + len(plan.queues))
        self.free = _places(plan.groups, QUEUES + len(plan.queues) + len(plan.groups))
        self.steps_from = QUEUES + len(plan.queues) + 2 * len(plan.groups)
        self.steps: defaultdict[int, list[StepSoFar]] = defaultdict(list)
        written = sum(1 << RULES.index(name) for name in written_rules(rules))
        at = plan.touchpoints if rules.asked_at is None else rules.asked_at
        self.asked_at: IntArray = np.array([written if name in at else 0 for name in plan.touchpoints])

    def answer(self, facts: Sequence[int]) -> int:
        """The answer of a rule to such facts, as they stand above; `MAP_DECIDES` for None.

        Raises
        ------
        RuleError
            if it cannot be followed.
        """
        rule, touchpoint = facts[RULE], self.touchpoints[facts[TOUCHPOINT]]
        answer: object = self.rules[rule](_VisitNow(self, facts), touchpoint)
        return MAP_DECIDES if answer is None else self.numbers[rule](touchpoint, answer)

    @cached_property
    def segments(self) -> list[str]:
        """Segment of each visit."""
        return [self.draws.plan.segments[number] for number in self.draws.arrivals.segment.tolist()]

    @cached_property
    def needs(self) -> list[str]:
        """Need of each visit."""
        return [self.draws.plan.needs[number] for number in self.draws.arrivals.need.tolist()]

    def arrival(self, facts: Sequence[int]) -> int:
        """Tick at which a visit began."""
        if not self._comes_again(facts[VISIT]):
            return int(self.draws.arrivals.tick[facts[VISIT]])
        return facts[1 - STEP_NUMBERS] if len(facts) > self.steps_from else facts[JOINED]

    def midnight(self, facts: Sequence[int]) -> int:
        """Tick of the midnight by which the times of a visit count."""
        if self.draws.midnight is None:
            return 0
        if not self._comes_again(facts[VISIT]):
            return int(self.draws.midnight[facts[VISIT]])
        return self.arrival(facts) // DAY * DAY

    def _comes_again(self, visit: int) -> bool:
        """Whether it is one of a population, of whom only the day itself shows when they come."""
        return self.draws.plan.population is not None and self.draws.arrivals.person[visit] != STRANGER

    def steps_of(self, facts: Sequence[int]) -> tuple[StepSoFar, ...]:
        """The steps that are over; each is made once."""
        steps, count = self.steps[facts[VISIT]], (len(facts) - self.steps_from) // STEP_NUMBERS
        for later in range(count - len(steps) - 1, -1, -1):
            first = self.steps_from + later * STEP_NUMBERS
            steps.append(self._step(facts[first : first + STEP_NUMBERS], self.midnight(facts)))
        return tuple(steps[:count])

    def _step(self, numbers: Sequence[int], midnight: int) -> StepSoFar:
        touchpoint, joined, started, ended, outcome = numbers
        return StepSoFar(
            touchpoint=self.touchpoints[touchpoint],
            joined_min=(joined - midnight) / TICKS_PER_MINUTE,
            started_min=None if started == NONE else (started - midnight) / TICKS_PER_MINUTE,
            ended_min=(ended - midnight) / TICKS_PER_MINUTE,
            outcome=OUTCOMES[outcome],
        )

    def _target(self, touchpoint: str, answer: object, rule: str = "goes_to") -> int:
        if not isinstance(answer, str) or answer not in self.targets:
            known = ", ".join(self.targets)
            raise RuleError(
                filled("{} at {}: one of {} is required, found {!r}", rule, touchpoint, known, answer)
            )
        return self.targets[answer]

    def _start(self, touchpoint: str, answer: object) -> int:
        # Who came and took no step would be missing in all counts.
        if answer == "leave":
            raise RuleError(filled("starts_at at {}: a touchpoint is required, found 'leave'", touchpoint))
        return self._target(touchpoint, answer, "starts_at")

    def _level(self, touchpoint: str, answer: object) -> int:
        if not isinstance(answer, Integral):
            raise RuleError(
                filled("priority at {}: a whole number is required, found {!r}", touchpoint, answer)
            )
        return max(-_LAST, min(int(answer), _LAST))

    def _service(self, touchpoint: str, answer: object, rule: str = "service_min") -> int:
        if not isinstance(answer, Real) or not 0 <= float(answer) <= _LONGEST_MIN:
            raise RuleError(
                filled(
                    "{} at {}: minutes from 0 to {} are required, found {!r}",
                    rule,
                    touchpoint,
                    _LONGEST_MIN,
                    answer,
                )
            )
        return to_ticks(float(answer))

    def _patience(self, touchpoint: str, answer: object) -> int:
        is_endless = isinstance(answer, Real) and float(answer) > _LONGEST_MIN
        return NEVER if is_endless else self._service(touchpoint, answer, "patience_min")


def _places(names: Sequence[str], first: int) -> dict[str, int]:
    return {name: place for place, name in enumerate(names, first)}


class _VisitNow(VisitSoFar):
    """A visit that works out what a rule looks at, and nothing else: most rules look at little."""

    __slots__ = ("_answers", "_facts")

    def __init__(self, answers: RuleAnswers, facts: Sequence[int]) -> None:
        self._answers, self._facts = answers, facts

    @property
    def segment(self) -> str:
        return self._answers.segments[self._facts[VISIT]]

    @property
    def need(self) -> str:
        return self._answers.needs[self._facts[VISIT]]

    @property
    def now_min(self) -> float:
        return (self._facts[NOW] - self._answers.midnight(self._facts)) / TICKS_PER_MINUTE

    @property
    def arrived_min(self) -> float:
        answers, facts = self._answers, self._facts
        return (answers.arrival(facts) - answers.midnight(facts)) / TICKS_PER_MINUTE

    @property
    def waited_min(self) -> float:
        return self._facts[WAITED] / TICKS_PER_MINUTE

    @property
    def has_failed(self) -> bool:
        return bool(self._facts[HAS_FAILED])

    @property
    def steps(self) -> tuple[StepSoFar, ...]:
        return self._answers.steps_of(self._facts)

    def luck(self, name: str) -> float:
        return float(self._answers.draws.named(name)[self._facts[VISIT]])

    def queue_length(self, name: str) -> int:
        return self._number("queue_length", self._answers.queues, name)

    def on_duty(self, name: str) -> int:
        return self._number("on_duty", self._answers.on_duty, name)

    def free(self, name: str) -> int:
        # A group is short of people where its roster has fallen and all are busy.
        return max(self._number("free", self._answers.free, name), 0)

    def _number(self, method: str, places: Mapping[str, int], name: str) -> int:
        if name not in places:
            raise RuleError(filled("{}: one of {} is required, found {!r}", method, ", ".join(places), name))
        return self._facts[places[name]]
