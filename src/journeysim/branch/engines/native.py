"""The compiled engine: hands plan and draws to the C library, which simulates the days by the same rules."""

from __future__ import annotations

from array import array
from collections.abc import Generator, Iterable, Mapping, Sequence
from functools import lru_cache
from itertools import accumulate, chain
from typing import Any, get_args

import numpy as np

from journeysim import compiled
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.engines.hook_adapter import MAP_DECIDES, STEP_NUMBERS, RuleAnswers
from journeysim.branch.engines.reference import MOST_STEPS, endless_route
from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import Counts, CountsInARow
from journeysim.branch.model.plan import Plan
from journeysim.branch.sampling.draws import Draws, durations_of
from journeysim.branch.sampling.durations import NO_DURATION, DurationTable
from journeysim.branch.sampling.streams import Luck
from journeysim.compiled import BranchDays, Rows, Status
from journeysim.identity_key import Same
from journeysim.journey import Queue
from journeysim.units import IntArray

DISCIPLINES = get_args(Queue.model_fields["discipline"].annotation)
"""Words of the map, which C knows by their places."""
_TIMES = 4
"""Times at a touchpoint that the first keys of a batch cover."""
_ROOM = 1.5
"""Steps for which a batch has room at first, for each that is expected."""


def simulate_days(plan: Plan, draws: Draws, rules: OwnRules | None = None) -> StepArrays:
    """Simulate the branch days of a batch, as `engine.simulate_days` and `simulate_ruled_days` do."""
    callback = None if rules is None else _Callback(RuleAnswers(rules, draws))
    visits = draws.arrivals.tick.size
    times, room, day, parts = _TIMES, int(_ROOM * plan.steps_a_visit * visits) + 64, 0, []
    while True:
        days = _branch_days(plan, draws, times, callback)
        status, day, steps, answers, route = compiled.simulate_days(days, day, room)
        parts.append(steps)
        if callback is not None:
            callback.begin_again(answers)
        if status == Status.DONE:
            return StepArrays(*(parts[0] if len(parts) == 1 else np.concatenate(parts, axis=1)))
        if status == Status.ENDLESS_ROUTE:
            raise endless_route(plan, route)
        if status == Status.NO_MEMORY:
            raise MemoryError(f"no memory for a day of {visits} visits")
        times, room = (4 * times, room) if status == Status.NEEDS_KEYS else (times, 2 * room)


class _Callback:
    """Calls an analyst's rules for C, which writes the facts into `facts` and calls `ask`.

    A day is simulated again where keys or room were missing. It then gets the same answers again, so that
    every question comes to a rule once.
    """

    def __init__(self, answers: RuleAnswers) -> None:
        self.asked_at = answers.asked_at
        self._facts = array("q", [0]) * (answers.steps_from + STEP_NUMBERS * MOST_STEPS)
        self.facts = np.frombuffer(self._facts, dtype=np.int64)
        self._answers: list[int] = []
        self._to_repeat: list[int] = []
        self._error: BaseException | None = None
        calls = self._calls(answers)
        next(calls)
        self.ask = compiled.Ask(calls.send)

    def _calls(self, rules: RuleAnswers) -> Generator[int, int, None]:
        """Take the number of facts, and yield the answer of the rule that they are for.

        An interrupt arrives as soon as C calls Python: in a generator that is inside the ``try``, while in a
        function it would be before, and lost.
        """
        answer, facts = MAP_DECIDES, self._facts
        give, remember = rules.answer, self._answers.append
        try:
            while True:
                length = yield answer
                if self._to_repeat:
                    answer = self._to_repeat.pop()
                else:
                    answer = give(facts[:length])
                    remember(answer)
        except GeneratorExit:
            return
        except BaseException as error:  # noqa: BLE001 -- it cannot pass through C
            self._error = error
        yield _NO_ANSWER

    def begin_again(self, done: int) -> None:
        """Raise what a rule has raised; else get ready for the day that follows ``done`` answers."""
        if self._error is not None:
            raise self._error
        del self._answers[:done]
        self._to_repeat = self._answers[::-1]


_NO_ANSWER = MAP_DECIDES + 1
_NO_NUMBERS = np.zeros(0, dtype=np.int64)


def _branch_days(plan: Plan, draws: Draws, times: int, callback: _Callback | None) -> BranchDays:
    arrivals, who = draws.arrivals, draws.arrivals.luck_address
    table, durations = durations_of(plan)
    distributions, values = table.arrays
    changes = _changes(Same(draws.capacity))
    balks_at_wait = any(queue.balks_at_expected_wait for queue in plan.queue_plans)
    return BranchDays(
        **_rules(Same(plan.touchpoint_plans, plan.queue_plans, plan.group_plans, durations)),
        distributions=distributions,
        values=values,
        class_count=len(plan.segments) * len(plan.needs),
        keys=_keys(draws.luck.seed, Same(table), times),
        streams=len(table.streams),
        occurrences=times,
        replication=draws.luck.replication,
        tick=arrivals.tick,
        order=arrivals.order,
        class_of=draws.class_of,
        start=arrivals.start,
        stands_in=arrivals.line,
        expected=arrivals.expected,
        acceptable_wait=draws.acceptable_wait if balks_at_wait else arrivals.tick[:0],
        next_visit=draws.next_visit,
        comes_again=np.isin(np.arange(draws.next_visit.size), draws.next_visit).astype(np.int64),
        has_population=int(plan.population is not None),
        low=who.low,
        high=who.high,
        day=who.day,
        **_recorded_lengths(draws),
        visits_from=np.searchsorted(arrivals.day, np.arange(len(draws.capacity) + 1)),
        changes_from=changes.first,
        changes_to=changes.end,
        change_tick=changes.tick,
        change_group=changes.group,
        change_count=changes.count,
        change_machine=changes.machine,
        change_gone=changes.gone,
        days=len(draws.capacity),
        closes=plan.day.closes,
        serves_out=int(plan.day.serves_out),
        ask=compiled.Ask() if callback is None else callback.ask,
        facts=_NO_NUMBERS if callback is None else callback.facts,
        asked_at=_NO_NUMBERS if callback is None else callback.asked_at,
    )


def _recorded_lengths(draws: Draws) -> dict[str, Any]:
    """Where the recorded lengths of each touchpoint begin, and all of them."""
    visits, shorter = draws.arrivals.tick.size, draws.recorded_lengths
    begin = np.full(len(draws.plan.touchpoints), NO_DURATION)
    begin[[*shorter]] = visits * np.arange(len(shorter))
    return {"recorded_from": begin, "shorter": np.concatenate([*shorter.values(), np.zeros(0)])}


@lru_cache(maxsize=64)
def _keys(seed: int, key: Same, times: int) -> Rows:
    table: DurationTable = key.objects[0]
    return table.keys(Luck(seed, 0), [str(time) for time in range(times)])


class _Changes:
    """Changes of capacity in order; days with equal capacities share them."""

    def __init__(self, capacity: Sequence[tuple[Counts | CountsInARow, ...]]) -> None:
        places: dict[tuple[Counts | CountsInARow, ...], tuple[int, int]] = {}
        rows: list[tuple[int, ...]] = []
        for day in capacity:
            if day not in places:
                first = len(rows)
                rows += sorted(
                    (tick, group, *change)
                    for group, counts in enumerate(day)
                    for tick, *change in counts.changes()
                )
                places[day] = first, len(rows)
        self.tick, self.group, self.count, self.machine, self.gone = _columns(rows, 5)
        self.first, self.end = _columns([places[day] for day in capacity], 2)


@lru_cache(maxsize=64)
def _changes(key: Same) -> _Changes:
    """Replications share their changes where nothing breaks down."""
    return _Changes(*key.objects)


def _columns(rows: Sequence[tuple[int, ...]], width: int) -> IntArray:
    return np.ascontiguousarray(np.array(rows, dtype=np.int64).reshape(-1, width).T)


@lru_cache(maxsize=64)
def _rules(key: Same) -> dict[str, Any]:
    """The rules of a map, as the fields of `BranchDays` that hold them."""
    points, queues, groups, durations = key.objects
    point_queues = _Ranges(point.queues for point in points)
    limits = _Ranges(point.route.waited_limits for point in points)
    ranks_in = [sorted(set(chain.from_iterable(queue.ranks))) for queue in queues]
    ranks = _Ranges(ranks_in)
    queue_groups = _Ranges(queue.groups for queue in queues)
    group_queues = _Ranges(chain.from_iterable((group.serves, group.beside) for group in groups))
    rank_of = _Ranges(
        tuple(map(queue_ranks.index, chain.from_iterable(queue.ranks)))
        for queue_ranks, queue in zip(ranks_in, queues, strict=True)
    )
    by_class = _Ranges(chain.from_iterable((d.service, d.wrap_up, d.patience) for d in durations))
    targets = _Ranges(point.route.targets.ravel().tolist() for point in points)
    return dict(  # noqa: C408
        touchpoints=_rows(
            compiled.TOUCHPOINT,
            (
                vars(point)
                | vars(point.route)
                | point_queues.ends("queues", i)
                | limits.ends("limits", i)
                | {name: by_class[3 * i + k][0] for k, name in enumerate(("service", "wrap_up", "patience"))}
                | ({"wrap_up": NO_DURATION} if {*durations[i].wrap_up} == {NO_DURATION} else {})
                | {"streams": durations[i].streams}
                | dict(zip(("situations", "branches"), point.route.bounds.shape[1:], strict=True))
                | {"routes": targets[i][0]}
                for i, point in enumerate(points)
            ),
        ),
        queues=_rows(
            compiled.QUEUE,
            (
                vars(queue)
                | ranks.ends("ranks", i)
                | queue_groups.ends("groups", i)
                | {"rank_of": rank_of[i][0], "discipline": DISCIPLINES.index(queue.discipline)}
                for i, queue in enumerate(queues)
            ),
        ),
        ranks=np.array(ranks.all, dtype=compiled.RANK),
        groups=_rows(
            compiled.GROUP,
            (
                vars(group) | group_queues.ends("queues", 2 * i) | group_queues.ends("beside", 2 * i + 1)
                for i, group in enumerate(groups)
            ),
        ),
        touchpoint_count=len(points),
        queue_count=len(queues),
        rank_count=len(ranks.all),
        group_count=len(groups),
        point_queues=point_queues.array,
        queue_groups=queue_groups.array,
        group_queues=group_queues.array,
        from_length=np.array([group.from_length for group in groups], dtype=np.int64),
        asks_length=any(any(group.from_length) for group in groups),
        rank_of=rank_of.array,
        waited_limits=limits.array,
        by_class=by_class.array,
        targets=targets.array,
        bounds=np.concatenate([point.route.bounds.ravel() for point in points]),
    )


def _rows(kind: np.dtype[np.void], rules: Iterable[Mapping[str, Any]]) -> Rows:
    """Rows of a C struct, each with the rules that have the names of its fields."""
    return np.array([tuple(row[name] for name in kind.names or ()) for row in rules], dtype=kind)


class _Ranges:
    """Sequences laid end to end, with the start and end of each."""

    def __init__(self, parts: Iterable[Sequence[object]]) -> None:
        sequences = [tuple(part) for part in parts]
        self.all = list(chain.from_iterable(sequences))
        self._ends = [0, *accumulate(map(len, sequences))]

    def __getitem__(self, number: int) -> tuple[int, int]:
        return self._ends[number], self._ends[number + 1]

    def ends(self, name: str, number: int) -> dict[str, int]:
        """Start and end of a sequence as fields of a row."""
        return dict(zip((f"{name}_from", f"{name}_to"), self[number], strict=True))

    @property
    def array(self) -> IntArray:
        return np.array(self.all, dtype=np.int64)
