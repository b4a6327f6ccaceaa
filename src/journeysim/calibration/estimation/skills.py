"""Who takes what, who takes longer, and who goes first: told from who served whom while others waited."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.calibration.estimation.likelihoods import FEWEST, Measured
from journeysim.calibration.estimation.presence import group_of_server
from journeysim.calibration.estimation.service_times import parts_by
from journeysim.journey import MAX_NAME_LENGTH
from journeysim.units import BoolArray, FloatArray, IntArray

_EXPECTED = 5
"""Services of a need that a person would have had by chance; from so many on, none means that he has not
learnt it."""
_TAKES = 0.2
"""Share of the services expected by chance from which on somebody takes a need."""
_ALIKE = 0.8
"""Needs that are taken, or not, by the same people in so much of the work wait in one line."""
_PASSED = 0.35
"""Share of them of whom the later one was called first, from which on their needs have lines of their own; in
two lines it is about half."""
_SMALL_SET = 0.02
_MOST_GROUPS = 12


def lines_by_need(tickets: pl.DataFrame) -> dict[str, str]:
    """Name of the line in which each need waits: one for all needs that the same people take.

    Where nobody noted who served, needs are in one line whose customers are called in the order in which they
    came.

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
        met, passed = met_and_passed(tickets, "need", needs)
        alike, least = np.where(met >= FEWEST, 1 - passed / np.maximum(met, 1), 1.0), 1 - _PASSED
    else:
        alike, least = _taken(served, needs).agree(), _ALIKE
    leaders: list[int] = []
    line_of: dict[int, int] = {}
    for number in range(len(needs)):
        nearest = max(((float(alike[number, leader]), leader) for leader in leaders), default=(0.0, 0))
        if nearest[0] >= least or (leaders and counts["len"][number] < 0.005 * tickets.height):
            line_of[number] = nearest[1]
        else:
            leaders.append(number)
            line_of[number] = number
    if len(leaders) == 1:
        return dict.fromkeys(needs, "line")
    return {need: f"{needs[line_of[number]]} line" for number, need in enumerate(needs)}


@dataclass(frozen=True)
class _Taken:
    """Which needs were taken in each shift, and how much work that was."""

    takes: BoolArray
    work: FloatArray

    def agree(self) -> FloatArray:
        """Shape (needs, needs): share of the work of people who take both needs or neither.

        It is 0 where most of those who take one of them do not take the other: the many who take neither say
        nothing of two small needs.
        """
        one, other = self.takes[:, :, None], self.takes[:, None, :]
        same, both, either = (
            np.tensordot(self.work, takes, 1) for takes in (one == other, one & other, one | other)
        )
        return np.asarray(np.where(2 * both >= either, same / self.work.sum(), 0.0))


def _taken(served: pl.DataFrame, needs: Sequence[str]) -> _Taken:
    """A day's work tells where it is enough to, else all the days of the same person do."""
    person = served["server"].rank("dense").to_numpy().astype(np.int64) - 1
    day = served["date"].rank("dense").to_numpy().astype(np.int64) - 1
    need = served["need"].replace_strict(needs, list(range(len(needs)))).to_numpy().astype(np.int64)
    shifts, shift = np.unique(day * (person.max() + 1) + person, return_inverse=True)
    of_shift, of_person = _table(shift, need, len(needs)), _table(person, need, len(needs))
    share = of_shift.sum(axis=0) / served.height

    def told(counts: IntArray) -> tuple[BoolArray, BoolArray]:
        expected = counts.sum(axis=1, keepdims=True) * share
        return counts >= np.maximum(_TAKES * expected, 1), expected >= _EXPECTED

    of_day, day_tells = told(of_shift)
    all_days, person_tells = told(of_person)
    whose = shifts % (person.max() + 1)
    # Of whom even all days tell nothing, what most of the others do counts.
    work = of_person.sum(axis=1, keepdims=True) * person_tells
    most = (work * all_days).sum(axis=0) * 2 >= work.sum(axis=0)
    beyond_the_day = np.where(person_tells, all_days, most | (of_person > 0))[whose]
    return _Taken(np.where(day_tells, of_day, beyond_the_day), of_shift.sum(axis=1).astype(np.float64))


def _table(row: IntArray, column: IntArray, columns: int) -> IntArray:
    counts: IntArray = np.bincount(row * columns + column, minlength=(row.max() + 1) * columns)
    return counts.reshape(-1, columns)


_ROSTER_COLUMNS = ("date", "from")
"""Columns of a fitted roster file, whose other columns are named after the staff groups."""


def staff_groups(tickets: pl.DataFrame) -> dict[str, frozenset[str]]:
    """Lines that each staff group serves: the sets that people served day by day, the frequent ones.

    Where nobody noted who served, each line has people of its own.

    Parameters
    ----------
    tickets : with ``date``, ``server``, ``line`` and ``served``.
    """
    served = tickets.filter(pl.col("served"), pl.col("server").is_not_null())
    lines = sorted(tickets["line"].unique().to_list())
    if len(lines) == 1:
        return {"people": frozenset(lines)}
    if served.is_empty():
        return {_group_name(frozenset([line]), lines): frozenset([line]) for line in lines}
    taken = _taken(served.with_columns(need=pl.col("line")), lines)
    work: Counter[frozenset[str]] = Counter()
    for row, amount in zip(taken.takes, taken.work, strict=True):
        work[frozenset(line for line, takes in zip(lines, row, strict=True) if takes)] += int(amount)
    frequent = [
        line_set
        for line_set, amount in work.most_common(_MOST_GROUPS)
        if line_set and amount >= _SMALL_SET * served.height
    ]
    for line in lines:
        # A line that only small sets serve must not be left without anybody.
        if not any(line in line_set for line_set in frequent):
            frequent.append(
                next((line_set for line_set, _ in work.most_common() if line in line_set), frozenset([line]))
            )
    names = [_group_name(line_set, lines) for line_set in frequent]
    return {
        name if len(name) <= MAX_NAME_LENGTH and name not in _ROSTER_COLUMNS else f"group {number}": line_set
        for number, (name, line_set) in enumerate(zip(names, frequent, strict=True), 1)
    }


def _group_name(served: frozenset[str], lines: Sequence[str]) -> str:
    if len(served) == len(lines):
        return "all lines"
    return " and ".join(
        line.removesuffix(" line") if line != "line" else "general" for line in sorted(served)
    )


# -- people who take longer ------------------------------------------------------------------------------

_WAIT_PER_LENGTH = 4
"""Services that are 1% longer make waits so many percent longer, where people wait at all: assumption."""
_SLOWER = 1.15
"""Times as long as half of the others that somebody takes who counts as slower."""


@dataclass(frozen=True)
class ServersApart:
    """How people differ who served at least `FEWEST` customers."""

    people: int  # how many they are
    slowest_over_quickest: float  # by how much longer the slowest take than the quickest for the same needs
    # by how much the wait differs from day to day with who is on duty: a standard deviation
    wait_by_day: float
    slower: frozenset[str]  # people who take clearly longer than the others
    time_factor: float  # times as long as the others that these take


def servers_apart(steps: pl.DataFrame) -> ServersApart | None:
    """Compare how long people take for the same need and step; None where no two do enough of the same.

    What few services tell of somebody by chance is taken off, as by James & Stein (1961).

    Parameters
    ----------
    steps : with ``date``, ``need``, ``server``, ``service_s`` and, of a log with a row a step, ``place``.
    """
    task = ["need", "place"] if "place" in steps.columns else ["need"]
    known = steps.filter(pl.col("server").is_not_null(), pl.col("service_s") > 0)
    of_tasks = known.group_by("server", *task).agg(
        n=pl.len(), mean=pl.col("service_s").mean(), variance=pl.col("service_s").var()
    )
    shared = of_tasks.filter(pl.col("n") >= FEWEST).filter(pl.len().over(task) > 1)
    # The middle person, not the mean: beside one who takes long, the others are not quick.
    usual_s = pl.col("mean").quantile(0.5, interpolation="lower").over(task)
    services = pl.col("n").sum()
    people = (
        shared.with_columns(usual_s=usual_s)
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
    length, by_chance = people["length"].to_numpy(), people["by_chance"].to_numpy()
    apart = max(float(length.var(ddof=1) - by_chance.mean()), 0.0)
    true = length.mean() + (length - length.mean()) * apart / np.maximum(apart + by_chance, 1e-12)
    levels = people.select("server", "len", level=pl.Series(true))
    of_days = known.join(levels, on="server").group_by("date").agg(pl.col("level").mean())["level"].to_numpy()
    usual = float(np.quantile(true, 0.5, method="lower"))
    slower, others = (
        levels.filter(pl.col("level") > _SLOWER * usual),
        levels.filter(pl.col("level") <= _SLOWER * usual),
    )
    means = [
        float(np.average(part["level"], weights=part["len"])) if part.height else usual
        for part in (slower, others)
    ]
    return ServersApart(
        people.height,
        float(true.max() / true.min() - 1),
        _WAIT_PER_LENGTH * float(of_days.std()),
        frozenset(slower["server"]),
        means[0] / means[1],
    )


def slower_apart(
    steps: pl.DataFrame, groups: Mapping[str, tuple[str, ...]], slower: frozenset[str]
) -> tuple[pl.DataFrame, dict[str, str]]:
    """Steps with the ``group`` of each server, where slower people have groups of their own.

    Returns
    -------
    the steps, and the new groups, each with the one whose lines it serves.
    """
    group_of = group_of_server(steps, {name: frozenset(lines) for name, lines in groups.items()})
    new = {f"slower {group}": group for server, group in sorted(group_of.items()) if server in slower}
    named = {server: f"slower {group}" if server in slower else group for server, group in group_of.items()}
    own = pl.col("server").replace_strict(named, default=None, return_dtype=pl.String)
    return steps.with_columns(group=pl.coalesce(own, "group")), new


# -- who goes first --------------------------------------------------------------------------------------

_AHEAD = 0.9
"""Share of the choices between two kinds of customers from which on one has priority."""
_HEAD_STARTS_S = np.arange(-1800.0, 1801.0, 5.0)
_SHORTEST_HEAD_START_S = 10
_EXPLAINS = 0.8
"""A head start is taken where it leaves at most so much of the choices unexplained that joining leaves."""
_BLOCKS = 10


@dataclass(frozen=True)
class Choices:
    """Choices that servers made when people of several kinds waited."""

    kinds: tuple[str, ...]  # names
    jumped: IntArray  # shape (kinds, kinds): how often the row was served while the column had waited longer
    in_turn: IntArray  # the same shape: how often the row was served while the column waited, but not as long

    @property
    def ahead(self) -> BoolArray:
        """Shape (kinds, kinds): whether the row is served first even where the column has waited longer."""
        met = self.jumped + self.in_turn.T
        return np.asarray((met >= FEWEST) & (self.jumped >= _AHEAD * met))

    def ranks(self) -> dict[str, int]:
        """Priority of each kind, 1 first: one more than the number of kinds that go ahead of it."""
        return {kind: 1 + int(self.ahead[:, number].sum()) for number, kind in enumerate(self.kinds)}


def choice_of_lines(steps: pl.DataFrame, group: str | None = None) -> Choices:
    """Whom servers took who serve several lines, when people waited in more than one.

    Parameters
    ----------
    group : whose servers count, where the log names groups; None: all.
    """
    waited = steps.filter(pl.col("line").is_not_null(), pl.col("wait_s").is_not_null())
    lines = tuple(waited["line"].unique().sort().to_list())
    known = (
        waited["server"].is_not_null() if group is None else waited["group"].eq_missing(group)
    ).to_numpy()
    also = waited.select((pl.col("line") == line).any().over("date", "server").alias(line) for line in lines)
    return _choices(waited, "line", lines, [known & also[line].to_numpy() for line in lines])


def met_and_passed(tickets: pl.DataFrame, column: str, kinds: Sequence[str]) -> tuple[IntArray, IntArray]:
    """How often customers of two kinds waited together, and how often the later one was called first.

    Parameters
    ----------
    tickets : with ``arrived``, ``started``, ``served``, ``date`` and ``column``, which names the kind.

    Returns
    -------
    both of shape (kinds, kinds), symmetric.
    """
    wait_s = (pl.col("started") - pl.col("arrived")).dt.total_milliseconds() / 1000
    called = tickets.filter("served").with_columns(wait_s=wait_s).filter(pl.col("wait_s").is_not_null())
    choices = _choices(called, column, tuple(kinds))
    passed = choices.jumped + choices.jumped.T
    return passed + choices.in_turn + choices.in_turn.T, passed


def called_out_of_turn(customers: pl.DataFrame) -> BoolArray:
    """Whether each was called while somebody in the same line had waited longer, shape (customers,).

    Parameters
    ----------
    customers : with ``arrived``, ``wait_s``, ``served``, ``date`` and ``line``.
    """
    passed = np.zeros(customers.height, bool)
    for name in customers["line"].unique():
        own = (customers["line"] == name).to_numpy()
        line = _Line.of(customers.filter(own), "line", [name])
        passed[own] = line.served & (line.first_since(0) < line.joined)
    return passed


@dataclass(frozen=True)
class Priorities:
    """Who is served before others who have waited longer."""

    of: str  # what decides, ``segment`` or ``need``
    ranks: dict[str, int]  # priority of each, 1 first
    lines: frozenset[str]  # those in which it holds; the others are served in turn

    def rank(self, of: str, name: str) -> int | None:
        """Priority of a segment or need; None where that decides nothing."""
        return self.ranks.get(name) if of == self.of else None


IN_TURN = Priorities("segment", {}, frozenset())
"""Nobody is served before others who have waited longer."""


def priorities(steps: pl.DataFrame) -> Priorities:
    """Priorities told from whom servers took when several segments, or else needs, waited in a line."""
    waited = steps.filter(pl.col("line").is_not_null(), pl.col("wait_s").is_not_null())
    lines = parts_by(waited, "line")
    for column in ("segment", "need"):
        kinds = tuple(steps[column].unique().sort().to_list())
        choices = {line: _choices(part, column, kinds) for line, part in lines if len(kinds) > 1}
        out_of_turn = {line: choice for line, choice in choices.items() if choice.ahead.any()}
        if out_of_turn:
            jumped, in_turn = (
                np.sum([getattr(choice, name) for choice in out_of_turn.values()], axis=0)
                for name in ("jumped", "in_turn")
            )
            return Priorities(column, Choices(kinds, jumped, in_turn).ranks(), frozenset(out_of_turn))
    return IN_TURN


def head_starts(steps: pl.DataFrame) -> dict[str, Measured]:
    """By how many seconds segments count as having joined earlier than they did.

    Of every two people who waited in a line, one was taken first: the head start is the one that contradicts
    fewest of these choices. Its interval comes from parts of the log, each estimated by itself.

    Returns
    -------
    By segment, those with one above 0.
    """
    waited = steps.filter(pl.col("line").is_not_null(), pl.col("wait_s").is_not_null())
    sizes = waited["segment"].value_counts().sort("count", "segment", descending=[True, False])
    usual, *others = [str(name) for name in sizes["segment"]] or [""]
    starts = {usual: Measured(0.0, 0.0, 0.0, 0)}
    for segment in others:
        bounds = [
            _bounds(part, segment, usual)
            for _, part in waited.filter(pl.col("segment").is_in([segment, usual])).group_by("line")
        ]
        above, below, above_day, below_day = (np.concatenate(parts) for parts in zip(*bounds, strict=True))
        starts[segment] = _head_start(above, below, above_day, below_day)
    least = min(starts.values(), key=lambda start: start.value)
    shifted = {
        name: Measured(
            start.value - least.value, start.low - least.high, start.high - least.low, max(start.n, least.n)
        )
        for name, start in starts.items()
        if start is not least
    }
    return {name: start for name, start in shifted.items() if start.value >= _SHORTEST_HEAD_START_S}


def _bounds(
    waited: pl.DataFrame, segment: str, usual: str
) -> tuple[FloatArray, FloatArray, IntArray, IntArray]:
    """Head starts that choices in a line call for: more than the first, less than the second; with dates."""
    line = _Line.of(waited, "segment", (segment, usual))
    of_usual, of_segment = line.first_since(1), line.first_since(0)
    took = line.served & (line.kind == 0) & (of_usual < line.gone)
    left = line.served & (line.kind == 1) & (of_segment < line.gone)
    above, below = (line.joined - of_usual)[took], (of_segment - line.joined)[left]
    return above, below, line.day[took], line.day[left]


def _head_start(above: FloatArray, below: FloatArray, above_day: IntArray, below_day: IntArray) -> Measured:
    def unexplained(chosen: slice | BoolArray, others: slice | BoolArray) -> IntArray:
        more, less = np.sort(above[chosen]), np.sort(below[others])
        above_it = more.size - np.searchsorted(more, _HEAD_STARTS_S)
        return np.asarray(above_it + np.searchsorted(less, _HEAD_STARTS_S, side="right"))

    def best(wrong: IntArray) -> float:
        return float(np.median(_HEAD_STARTS_S[wrong == wrong.min()]))

    n = above.size + below.size
    wrong = unexplained(slice(None), slice(None))
    if min(above.size, below.size) < FEWEST or wrong.min() > _EXPLAINS * wrong[_HEAD_STARTS_S == 0][0]:
        return Measured(0.0, 0.0, 0.0, n)
    parts = [
        best(unexplained(above_day % _BLOCKS == block, below_day % _BLOCKS == block))
        for block in range(_BLOCKS)
    ]
    return Measured.about(best(wrong), float(np.std(parts, ddof=1)) / _BLOCKS**0.5, n)


@dataclass(frozen=True)
class _Line:
    """People who waited, as arrays."""

    # joined, gone: shape (people,), seconds
    joined: FloatArray
    gone: FloatArray
    kind: IntArray  # shape (people,), number of the kind
    day: IntArray  # shape (people,), days since 1970
    served: BoolArray  # shape (people,), whether they waited and were served

    @classmethod
    def of(cls, waited: pl.DataFrame, column: str, kinds: Sequence[str]) -> _Line:
        joined = waited["arrived"].dt.epoch("ms").to_numpy() / 1000.0
        return cls(
            joined,
            joined + waited["wait_s"].to_numpy(),
            waited[column].replace_strict(list(kinds), list(range(len(kinds)))).to_numpy(),
            waited["date"].to_physical().to_numpy().astype(np.int64),
            (waited["served"] & (waited["wait_s"] > 0)).to_numpy(),
        )

    def first_since(self, kind: int) -> FloatArray:
        """Since when the first of a kind had waited as each person went; infinite where none was left."""
        own = np.flatnonzero(self.kind == kind)
        own = own[np.argsort(self.joined[own], kind="stable")]
        # The first in order of joining who is still there: where the running maximum of leaving passes now.
        head = np.searchsorted(np.maximum.accumulate(self.gone[own]), self.gone, side="right")
        return np.asarray(np.append(self.joined[own], np.inf)[head])


def _choices(
    chosen: pl.DataFrame, column: str, kinds: tuple[str, ...], served_by: Sequence[BoolArray] | None = None
) -> Choices:
    """Who was served while others, of another kind, waited.

    Parameters
    ----------
    chosen : with ``arrived``, ``wait_s``, ``served``, and ``column``, which names the kind.
    served_by : by kind, shape (rows,): whether whoever served the row also takes that kind; None: yes.
    """
    jumped, in_turn = (np.zeros((len(kinds), len(kinds)), np.int64) for _ in range(2))
    line = _Line.of(chosen, column, kinds)
    for number in range(len(kinds)):
        since = line.first_since(number)
        chosen_between = line.served & (since < line.gone) & (line.kind != number)
        if served_by is not None:
            chosen_between &= served_by[number]
        jumped[:, number] = np.bincount(
            line.kind[chosen_between & (since < line.joined)], minlength=len(kinds)
        )
        in_turn[:, number] = np.bincount(
            line.kind[chosen_between & (since > line.joined)], minlength=len(kinds)
        )
    return Choices(kinds, jumped, in_turn)
