"""Inference of queues, staff skills, server speeds and priorities from who served whom and when."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.calibration.estimation.likelihoods import MIN_SAMPLE_SIZE, IntervalEstimate
from journeysim.calibration.estimation.presence import assign_server_groups
from journeysim.calibration.estimation.service_times import partition_by_size
from journeysim.journey.yaml.scalars import MAX_NAME_LENGTH
from journeysim.utils.units import BoolArray, FloatArray, IntArray

_MIN_EXPECTED_SERVICES = 5
"""Expected number of services of a need at which a server's record shows whether they have the skill."""
_SKILL_SHARE_THRESHOLD = 0.2
"""A server has the skill for a need if they served at least this share of the number expected by chance."""
_MIN_SKILL_AGREEMENT = 0.8
"""Two needs share a queue if this share of the work is done by servers who handle both or neither."""
_OVERTAKING_THRESHOLD = 0.35
"""Overtaking rate above which two needs are assigned separate queues. Separate queues give about 50%."""
_MIN_GROUP_SHARE = 0.02
_MAX_GROUPS = 12


def infer_lines_by_need(tickets: pl.DataFrame) -> dict[str, str]:
    """Infer which queue serves each type of customer request.

    Needs that are served by the same staff share one queue. If the log does not name servers, needs share a
    queue if their customers are called in order of arrival.

    Parameters
    ----------
    tickets : with ``date``, ``server``, ``need``, ``served``, ``arrived`` and ``started``.
    """
    counts = tickets.group_by("need").len().sort("len", "need", descending=[True, False])
    needs = counts["need"].to_list()
    served = tickets.filter(pl.col("served"), pl.col("server").is_not_null())
    if len(needs) == 1:
        return dict.fromkeys(needs, "line")
    if served.is_empty():
        pair_counts, overtook = count_overtaking(tickets, "need", needs)
        similarity = np.where(pair_counts >= MIN_SAMPLE_SIZE, 1 - overtook / np.maximum(pair_counts, 1), 1.0)
        threshold = 1 - _OVERTAKING_THRESHOLD
    else:
        similarity, threshold = _infer_skills(served, needs).compute_agreement(), _MIN_SKILL_AGREEMENT
    leaders: list[int] = []
    line_of: dict[int, int] = {}
    for number in range(len(needs)):
        nearest = max(((float(similarity[number, leader]), leader) for leader in leaders), default=(0.0, 0))
        if nearest[0] >= threshold or (leaders and counts["len"][number] < 0.005 * tickets.height):
            line_of[number] = nearest[1]
        else:
            leaders.append(number)
            line_of[number] = number
    if len(leaders) == 1:
        return dict.fromkeys(needs, "line")
    return {need: f"{needs[line_of[number]]} line" for number, need in enumerate(needs)}


@dataclass(frozen=True)
class _SkillMatrix:
    """A table of the request types that each employee handled in each shift."""

    has_skill: BoolArray
    work: FloatArray

    def compute_agreement(self) -> FloatArray:
        """Measure how often each pair of request types is handled by the same servers.

        The measure is the share of work done by servers who handle both needs or neither. The result has
        shape (needs, needs). It is 0 if most of the servers who handle one need do not handle the other,
        because the many servers who handle neither say nothing about two rare needs.
        """
        one, other = self.has_skill[:, :, None], self.has_skill[:, None, :]
        same, both, either = (
            np.tensordot(self.work, takes, 1) for takes in (one == other, one & other, one | other)
        )
        share: FloatArray = same / self.work.sum()
        overlaps: BoolArray = 2 * both >= either
        return np.where(overlaps, share, 0.0)


def _infer_skills(served: pl.DataFrame, needs: Sequence[str]) -> _SkillMatrix:
    """Infer which types of request each staff member could handle in each shift.

    The evidence is that day's services or, if they are too few, all the server's days.
    """
    person = served["server"].rank("dense").to_numpy().astype(np.int64) - 1
    day = served["date"].rank("dense").to_numpy().astype(np.int64) - 1
    need = served["need"].replace_strict(needs, list(range(len(needs)))).to_numpy().astype(np.int64)
    shifts, shift = np.unique(day * (person.max() + 1) + person, return_inverse=True)
    of_shift = _cross_tabulate(shift, need, len(needs))
    of_person = _cross_tabulate(person, need, len(needs))
    share = of_shift.sum(axis=0) / served.height

    def classify(counts: IntArray) -> tuple[BoolArray, BoolArray]:
        expected = counts.sum(axis=1, keepdims=True) * share
        return counts >= np.maximum(_SKILL_SHARE_THRESHOLD * expected, 1), expected >= _MIN_EXPECTED_SERVICES

    of_day, day_is_conclusive = classify(of_shift)
    all_days, person_is_conclusive = classify(of_person)
    shift_owner = shifts % (person.max() + 1)
    # If all of a server's days together are inconclusive, assume the skills that most other servers have.
    work = of_person.sum(axis=1, keepdims=True) * person_is_conclusive
    majority = (work * all_days).sum(axis=0) * 2 >= work.sum(axis=0)
    fallback = np.where(person_is_conclusive, all_days, majority | (of_person > 0))[shift_owner]
    return _SkillMatrix(
        np.where(day_is_conclusive, of_day, fallback), of_shift.sum(axis=1).astype(np.float64)
    )


def _cross_tabulate(row: IntArray, column: IntArray, columns: int) -> IntArray:
    counts: IntArray = np.bincount(row * columns + column, minlength=(row.max() + 1) * columns)
    return counts.reshape(-1, columns)


_ROSTER_COLUMNS = ("date", "from")
"""Columns of a fitted roster file, whose other columns are named after the staff groups."""


def infer_staff_groups(tickets: pl.DataFrame) -> dict[str, frozenset[str]]:
    """Infer the staff groups from a log, and return the queues that each group serves.

    Each group is a common combination of queues that one server handled within a day. If the log does not
    name servers, each queue gets its own group.

    Parameters
    ----------
    tickets : with ``date``, ``server``, ``line`` and ``served``.
    """
    served = tickets.filter(pl.col("served"), pl.col("server").is_not_null())
    lines = sorted(tickets["line"].unique().to_list())
    if len(lines) == 1:
        return {"people": frozenset(lines)}
    if served.is_empty():
        return {_name_group(frozenset([line]), lines): frozenset([line]) for line in lines}
    skills = _infer_skills(served.with_columns(need=pl.col("line")), lines)
    work: Counter[frozenset[str]] = Counter()
    for row, amount in zip(skills.has_skill, skills.work, strict=True):
        work[frozenset(line for line, takes in zip(lines, row, strict=True) if takes)] += int(amount)
    frequent = [
        line_set
        for line_set, amount in work.most_common(_MAX_GROUPS)
        if line_set and amount >= _MIN_GROUP_SHARE * served.height
    ]
    for line in lines:
        # Make sure that a queue served only by rare combinations still has a staff group.
        if not any(line in line_set for line_set in frequent):
            frequent.append(
                next((line_set for line_set, _ in work.most_common() if line in line_set), frozenset([line]))
            )
    names = [_name_group(line_set, lines) for line_set in frequent]
    return {
        name if len(name) <= MAX_NAME_LENGTH and name not in _ROSTER_COLUMNS else f"group {number}": line_set
        for number, (name, line_set) in enumerate(zip(names, frequent, strict=True), 1)
    }


def _name_group(served: frozenset[str], lines: Sequence[str]) -> str:
    if len(served) == len(lines):
        return "all lines"
    return " and ".join(
        line.removesuffix(" line") if line != "line" else "general" for line in sorted(served)
    )


# -- server speeds ---------------------------------------------------------------------------------------

_WAIT_ELASTICITY = 4
"""Assumption: where customers queue, 1% longer services make waits this many per cent longer."""
_SLOW_FACTOR_THRESHOLD = 1.15
"""A server counts as slower if their service time exceeds the median server's by this factor."""


@dataclass(frozen=True)
class ServerSpeeds:
    """Differences in service speed among staff members.

    Only servers with at least `MIN_SAMPLE_SIZE` customers are included.
    """

    people: int  # number of servers compared
    slowest_over_quickest: float  # relative extra time the slowest server takes for the same needs
    # relative standard deviation of the daily wait that is due to which servers are on duty
    wait_by_day: float
    slower: frozenset[str]  # servers who are clearly slower than the others
    time_factor: float  # the slower servers' service time as a multiple of the others'


def compare_server_speeds(steps: pl.DataFrame) -> ServerSpeeds | None:
    """Compare how fast different servers complete the same kind of service.

    Services are compared within the same need and step. Return None if too few are comparable. Estimates are
    shrunk towards the mean to remove sampling noise, as in James & Stein (1961).

    Parameters
    ----------
    steps : with ``date``, ``need``, ``server``, ``service_s`` and, for a step log, ``place``.
    """
    task = ["need", "place"] if "place" in steps.columns else ["need"]
    known = steps.filter(pl.col("server").is_not_null(), pl.col("service_s") > 0)
    of_tasks = known.group_by("server", *task).agg(
        n=pl.len(), mean=pl.col("service_s").mean(), variance=pl.col("service_s").var()
    )
    shared = of_tasks.filter(pl.col("n") >= MIN_SAMPLE_SIZE).filter(pl.len().over(task) > 1)
    # Use the median server, because one slow server would raise the mean and make the others look fast.
    median_s = pl.col("mean").quantile(0.5, interpolation="lower").over(task)
    services = pl.col("n").sum()
    people = (
        shared.with_columns(usual_s=median_s)
        .group_by("server", maintain_order=True)
        .agg(
            len=services,
            length=(pl.col("n") * pl.col("mean") / pl.col("usual_s")).sum() / services,
            by_chance=(pl.col("n") * pl.col("variance") / pl.col("usual_s") ** 2).sum() / services**2,
        )
        .sort("server")
    )
    if people.is_empty():
        return None
    length = people["length"].to_numpy()
    sampling_variance = people["by_chance"].to_numpy()
    between_variance = max(float(length.var(ddof=1) - sampling_variance.mean()), 0.0)
    shrunk = length.mean() + (length - length.mean()) * between_variance / np.maximum(
        between_variance + sampling_variance, 1e-12
    )
    levels = people.select("server", "len", level=pl.Series(shrunk))
    of_days = known.join(levels, on="server").group_by("date").agg(pl.col("level").mean())["level"].to_numpy()
    median = float(np.quantile(shrunk, 0.5, method="lower"))
    slower = levels.filter(pl.col("level") > _SLOW_FACTOR_THRESHOLD * median)
    others = levels.filter(pl.col("level") <= _SLOW_FACTOR_THRESHOLD * median)
    means = [
        float(np.average(part["level"], weights=part["len"])) if part.height else median
        for part in (slower, others)
    ]
    return ServerSpeeds(
        people.height,
        float(shrunk.max() / shrunk.min() - 1),
        _WAIT_ELASTICITY * float(of_days.std()),
        frozenset(slower["server"]),
        means[0] / means[1],
    )


def split_off_slow_servers(
    steps: pl.DataFrame, groups: Mapping[str, tuple[str, ...]], slower: frozenset[str]
) -> tuple[pl.DataFrame, dict[str, str]]:
    """Assign employees to staff groups, putting slower employees in separate groups.

    The groups are in the column ``group``.

    Returns
    -------
    The steps, and a mapping from each new group to the existing group whose queues it serves.
    """
    group_of = assign_server_groups(steps, {name: frozenset(lines) for name, lines in groups.items()})
    new = {f"slower {group}": group for server, group in sorted(group_of.items()) if server in slower}
    named = {server: f"slower {group}" if server in slower else group for server, group in group_of.items()}
    own = pl.col("server").replace_strict(named, default=None, return_dtype=pl.String)
    return steps.with_columns(group=pl.coalesce(own, "group")), new


# -- priorities ------------------------------------------------------------------------------------------

_PRIORITY_THRESHOLD = 0.9
"""A customer type has priority if it is served ahead of a longer-waiting type at least this often."""
_HEAD_START_GRID_S = np.arange(-1800.0, 1801.0, 5.0)
_MIN_HEAD_START_S = 10
_MAX_UNEXPLAINED_RATIO = 0.8
"""A head start must cut the unexplained choices to this fraction of those under first come, first served."""
_BATCH_COUNT = 10


@dataclass(frozen=True)
class CallOrderCounts:
    """Counts of which customer type was called first when several types were waiting."""

    kinds: tuple[str, ...]  # names of the customer types
    # times the row type was served although the column type had waited longer, shape (kinds, kinds)
    jumped: IntArray
    # times the row type was served while the column type had waited less, shape (kinds, kinds)
    in_turn: IntArray

    @property
    def has_priority(self) -> BoolArray:
        """A Boolean matrix of which customer types are served ahead of which other types.

        An entry is true if the row type is served ahead of a longer-waiting column type. The shape is (kinds,
        kinds).
        """
        pair_counts = self.jumped + self.in_turn.T
        return np.asarray(
            (pair_counts >= MIN_SAMPLE_SIZE) & (self.jumped >= _PRIORITY_THRESHOLD * pair_counts)
        )

    def compute_ranks(self) -> dict[str, int]:
        """Return the priority rank of each type of customer, where 1 is served first.

        The rank is 1 plus the number of types that are served ahead of that type.
        """
        return {kind: 1 + int(self.has_priority[:, number].sum()) for number, kind in enumerate(self.kinds)}


def count_line_choices(steps: pl.DataFrame, group: str | None = None) -> CallOrderCounts:
    """Count which queue a server chose when customers were waiting in several queues.

    Parameters
    ----------
    group : count only this group's servers, if the log names groups. If None, all servers are counted.
    """
    waited = steps.filter(pl.col("line").is_not_null(), pl.col("wait_s").is_not_null())
    lines = tuple(waited["line"].unique().sort().to_list())
    known = (
        waited["server"].is_not_null() if group is None else waited["group"].eq_missing(group)
    ).to_numpy()
    also = waited.select((pl.col("line") == line).any().over("date", "server").alias(line) for line in lines)
    return _count_call_order(waited, "line", lines, [known & also[line].to_numpy() for line in lines])


def count_overtaking(tickets: pl.DataFrame, column: str, kinds: Sequence[str]) -> tuple[IntArray, IntArray]:
    """Count how often customers of one type overtook customers of another type in a queue.

    The number of times that the two types waited together is also returned.

    Parameters
    ----------
    tickets : with ``arrived``, ``started``, ``served``, ``date`` and the column named by ``column``, which
        holds the customer type.

    Returns
    -------
    Two symmetric arrays of shape (kinds, kinds).
    """
    wait_s = (pl.col("started") - pl.col("arrived")).dt.total_milliseconds() / 1000
    called = tickets.filter("served").with_columns(wait_s=wait_s).filter(pl.col("wait_s").is_not_null())
    choices = _count_call_order(called, column, tuple(kinds))
    overtook = choices.jumped + choices.jumped.T
    return overtook + choices.in_turn + choices.in_turn.T, overtook


def flag_out_of_turn_calls(customers: pl.DataFrame) -> BoolArray:
    """Flag the customers who were called ahead of someone who had waited longer in the same queue.

    Parameters
    ----------
    customers : with ``arrived``, ``wait_s``, ``served``, ``date`` and ``line``.

    Returns
    -------
    Booleans, of shape (customers,).
    """
    overtook = np.zeros(customers.height, bool)
    for name in customers["line"].unique():
        own = (customers["line"] == name).to_numpy()
        line = _WaitArrays.from_tickets(customers.filter(own), "line", [name])
        overtook[own] = line.served & (line.find_earliest_join(0) < line.joined)
    return overtook


@dataclass(frozen=True)
class PriorityFit:
    """The estimated priority of each type of customer in a branch's queues.

    The queues in which the priorities apply are also stored.
    """

    of: str  # what determines priority: ``segment`` or ``need``
    ranks: dict[str, int]  # rank of each segment or need; 1 is served first
    lines: frozenset[str]  # queues that use priorities; the others are first come, first served

    def rank(self, of: str, name: str) -> int | None:
        """Return the queue priority of a customer segment or request type.

        Return None if priority does not depend on that segment or need.
        """
        return self.ranks.get(name) if of == self.of else None


NO_PRIORITIES = PriorityFit("segment", {}, frozenset())
"""The result for a log in which all queues are first come, first served."""


def infer_priorities(steps: pl.DataFrame) -> PriorityFit:
    """Infer which types of customer have priority from the order in which they were called.

    Priorities by segment are tried first, and then priorities by need.
    """
    waited = steps.filter(pl.col("line").is_not_null(), pl.col("wait_s").is_not_null())
    lines = partition_by_size(waited, "line")
    for column in ("segment", "need"):
        kinds = tuple(steps[column].unique().sort().to_list())
        choices = {line: _count_call_order(part, column, kinds) for line, part in lines if len(kinds) > 1}
        out_of_turn = {line: choice for line, choice in choices.items() if choice.has_priority.any()}
        if out_of_turn:
            jumped, in_turn = (
                np.sum([getattr(choice, name) for choice in out_of_turn.values()], axis=0)
                for name in ("jumped", "in_turn")
            )
            return PriorityFit(
                column, CallOrderCounts(kinds, jumped, in_turn).compute_ranks(), frozenset(out_of_turn)
            )
    return NO_PRIORITIES


def estimate_head_starts(steps: pl.DataFrame) -> dict[str, IntervalEstimate]:
    """Estimate the queue priority of each customer segment.

    Priority is a head start in seconds: a customer is treated as having joined the queue that much earlier.
    Whenever two customers waited in the same queue, one was called first. The estimate is the head start that
    contradicts the fewest of these choices. Its confidence interval comes from separate estimates on batches
    of days.

    Returns
    -------
    The head start of each segment that has one.
    """
    waited = steps.filter(pl.col("line").is_not_null(), pl.col("wait_s").is_not_null())
    sizes = waited["segment"].value_counts().sort("count", "segment", descending=[True, False])
    reference, *others = [str(name) for name in sizes["segment"]] or [""]
    starts = {reference: IntervalEstimate(0.0, 0.0, 0.0, 0)}
    for segment in others:
        bounds = [
            _find_head_start_bounds(part, segment, reference)
            for _, part in waited.filter(pl.col("segment").is_in([segment, reference])).group_by("line")
        ]
        above, below, above_day, below_day = (np.concatenate(parts) for parts in zip(*bounds, strict=True))
        starts[segment] = _estimate_head_start(above, below, above_day, below_day)
    least = min(starts.values(), key=lambda start: start.value)
    shifted = {
        name: IntervalEstimate(
            start.value - least.value, start.low - least.high, start.high - least.low, max(start.n, least.n)
        )
        for name, start in starts.items()
        if start is not least
    }
    return {name: start for name, start in shifted.items() if start.value >= _MIN_HEAD_START_S}


def _find_head_start_bounds(
    waited: pl.DataFrame, segment: str, reference: str
) -> tuple[FloatArray, FloatArray, IntArray, IntArray]:
    """Return lower and upper bounds on the queue priority of a customer segment.

    Priority is a head start in seconds. Each call gives one bound. The days of the calls are also returned.
    """
    line = _WaitArrays.from_tickets(waited, "segment", (segment, reference))
    reference_joined = line.find_earliest_join(1)
    segment_joined = line.find_earliest_join(0)
    took = line.served & (line.kind == 0) & (reference_joined < line.left)
    left = line.served & (line.kind == 1) & (segment_joined < line.left)
    above, below = (line.joined - reference_joined)[took], (segment_joined - line.joined)[left]
    return above, below, line.day[took], line.day[left]


def _estimate_head_start(
    above: FloatArray, below: FloatArray, above_day: IntArray, below_day: IntArray
) -> IntervalEstimate:
    def count_violations(chosen: slice | BoolArray, others: slice | BoolArray) -> IntArray:
        more = np.sort(above[chosen])
        less = np.sort(below[others])
        above_it = more.size - np.searchsorted(more, _HEAD_START_GRID_S)
        return np.asarray(above_it + np.searchsorted(less, _HEAD_START_GRID_S, side="right"))

    def pick_best(violations: IntArray) -> float:
        return float(np.median(_HEAD_START_GRID_S[violations == violations.min()]))

    n = above.size + below.size
    violations = count_violations(slice(None), slice(None))
    if (
        min(above.size, below.size) < MIN_SAMPLE_SIZE
        or violations.min() > _MAX_UNEXPLAINED_RATIO * violations[_HEAD_START_GRID_S == 0][0]
    ):
        return IntervalEstimate(0.0, 0.0, 0.0, n)
    parts = [
        pick_best(count_violations(above_day % _BATCH_COUNT == block, below_day % _BATCH_COUNT == block))
        for block in range(_BATCH_COUNT)
    ]
    return IntervalEstimate.about(pick_best(violations), float(np.std(parts, ddof=1)) / _BATCH_COUNT**0.5, n)


@dataclass(frozen=True)
class _WaitArrays:
    """The waits of a set of customers, as NumPy arrays."""

    # joined, left: times in seconds, shape (people,)
    joined: FloatArray
    left: FloatArray
    kind: IntArray  # index of the customer type, shape (people,)
    day: IntArray  # days since 1970, shape (people,)
    served: BoolArray  # whether the customer waited and was then served, shape (people,)

    @classmethod
    def from_tickets(cls, waited: pl.DataFrame, column: str, kinds: Sequence[str]) -> _WaitArrays:
        joined = waited["arrived"].dt.epoch("ms").to_numpy() / 1000.0
        return cls(
            joined,
            joined + waited["wait_s"].to_numpy(),
            waited[column].replace_strict(list(kinds), list(range(len(kinds)))).to_numpy(),
            waited["date"].to_physical().to_numpy().astype(np.int64),
            (waited["served"] & (waited["wait_s"] > 0)).to_numpy(),
        )

    def find_earliest_join(self, kind: int) -> FloatArray:
        """Return when the longest-waiting customer of a given type joined the queue.

        There is one value for each moment at which a customer left the queue. The value is infinite if no
        customer of that type remained.
        """
        own = np.flatnonzero(self.kind == kind)
        own = own[np.argsort(self.joined[own], kind="stable")]
        # The head of the queue is the first customer at whom the running maximum of leaving times passes the
        # current time.
        head = np.searchsorted(np.maximum.accumulate(self.left[own]), self.left, side="right")
        return np.asarray(np.append(self.joined[own], np.inf)[head])


def _count_call_order(
    chosen: pl.DataFrame, column: str, kinds: tuple[str, ...], served_by: Sequence[BoolArray] | None = None
) -> CallOrderCounts:
    """Count how often each type of customer was served while another type was waiting.

    Parameters
    ----------
    chosen : with ``arrived``, ``wait_s``, ``served`` and the column named by ``column``, which holds the
        customer type.
    served_by : for each type, whether each row's server also serves that type, of shape (rows,). If None, all
        servers serve all types.
    """
    jumped, in_turn = (np.zeros((len(kinds), len(kinds)), np.int64) for _ in range(2))
    line = _WaitArrays.from_tickets(chosen, column, kinds)
    for number in range(len(kinds)):
        since = line.find_earliest_join(number)
        chosen_between = line.served & (since < line.left) & (line.kind != number)
        if served_by is not None:
            chosen_between &= served_by[number]
        jumped[:, number] = np.bincount(
            line.kind[chosen_between & (since < line.joined)], minlength=len(kinds)
        )
        in_turn[:, number] = np.bincount(
            line.kind[chosen_between & (since > line.joined)], minlength=len(kinds)
        )
    return CallOrderCounts(kinds, jumped, in_turn)
