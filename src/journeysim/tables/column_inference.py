"""What the columns of a log of tickets mean by its numbers, whatever they are called.

Each triple of arrival, call and end is tried, of columns of moments and of lengths. The reading is the one
that obeys the laws of queues best (`laws_of_waits`); names of columns are one piece of evidence among
others. A score is the logarithm of odds: above 0 it speaks for a reading, below 0 against it.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from itertools import compress, permutations
from typing import TypeVar

import numpy as np
import polars as pl

from journeysim.tables.cell_roles import LONG_H, codes, contents, times_of
from journeysim.tables.column_names import known_names, plain_name, word_in
from journeysim.tables.limits import MAX_COLUMNS_COMPARED, likeliest_columns
from journeysim.tables.timestamps import UNITS, read_length
from journeysim.units import BoolArray, FloatArray, IntArray

_LOOKED_AT = 2500
"""Rows, the first by time, by which readings are compared."""
_ENOUGH, _IMPOSSIBLE, _SHOWN, _SURE = 2.0, -5.0, 4.0, 0.75
"""Least score of a reading, of one of its laws, and of those that no chance explains; and how likely it must
be beside others."""
_NAMED = 3.5
"""Score of names that do where hardly anybody waits: two of three tell."""
_MOST_PAIRS = 24
_LONGEST_S = 5 * 3600
_FEWEST = 8
"""Different lengths from which on numbers are no codes."""
_ROLES = {
    "arrived": ("arrived",),
    "started": ("called", "started"),
    "ended": ("ended", "left"),
    "wait": ("wait", "ring"),
    "service": ("service", "total"),
}
"""Meanings of columns by what they can be in a reading."""


@dataclass
class ReadingByNumbers:
    """What the columns of a log may mean, or some of them while no end is found."""

    # names of columns by meaning, as somebody would give them: ``arrived``, ``wait_s`` and the like
    columns: Mapping[str, str]
    # arrived, started, ended: shape (rows,), seconds since 1970; NaN where unknown
    arrived: FloatArray
    started: FloatArray
    ended: FloatArray
    laws: dict[str, float]  # scores by law
    names: float  # how much the least telling name of a column says so
    is_sure: bool = False  # whether no other reading is nearly as likely

    @property
    def score(self) -> float:
        """How well all laws are obeyed."""
        return sum(self.laws.values())

    @property
    def is_shown(self) -> bool:
        """Whether the numbers show what the columns are, or at least all their names say so."""
        shown = sum(
            score for law, score in self.laws.items() if law in (TURNS, ONE_AT_A_TIME) or "stands in" in law
        )
        return shown >= _SHOWN or (self.names >= 0 and self.laws["names"] > _NAMED and shown > -2)

    def agrees_with(self, names: Mapping[str, str]) -> bool:
        """Whether columns that were found in another way, by their meaning, are the same."""
        others = {"started": "called", "ended": "left"}
        meanings = {without_unit(key): name for key, name in self.columns.items()}
        return all(name in (names.get(key), names.get(others.get(key, ""))) for key, name in meanings.items())

    def is_like(self, other: ReadingByNumbers, rows: IntArray) -> bool:
        """Whether another reading gives nearly the same waits and services in some rows."""
        pairs = (
            (self.started - self.arrived, other.started - other.arrived),
            (self.ended - self.started, other.ended - other.started),
        )
        for own, others in pairs:
            both = np.isfinite(own[rows] + others[rows])
            if both.sum() < 0.8 * np.isfinite(own[rows]).sum() or not both.any():
                return False
            one, two = (float(np.mean(times[rows][both])) for times in (own, others))
            if abs(one - two) > max(0.05 * abs(one), 8):
                return False
        return True


def without_unit(meaning: str) -> str:
    """A meaning such as ``wait`` of ``wait_min``, as somebody gives it with its unit."""
    return meaning.partition("_")[0]


def read_by_numbers(cells: pl.DataFrame) -> ReadingByNumbers | None:
    """What the columns of a log with a row a customer mean by its numbers; None where they do not tell."""
    with np.errstate(all="ignore"):
        names = likeliest_columns(cells.columns, MAX_COLUMNS_COMPARED)
        columns = _Columns(pl.DataFrame([cells[name] for name in names]))
        if not columns.moments:
            return None
        found = sorted(_readings(columns), key=lambda reading: -reading.score)
        able = [
            reading
            for reading in found
            if reading.score >= _ENOUGH
            and min(reading.laws.values()) > _IMPOSSIBLE
            and (reading.is_shown or reading.columns.keys() <= {"arrived", "started", "ended"})
        ]
        if not able:
            return None
        best = able[0]
        weights = np.exp([reading.score - best.score for reading in able])
        alike = [best.is_like(reading, columns.sample) for reading in able]
        # Where hardly anybody waits, it is enough that clerks serve one at a time if no other reading can be.
        is_only = len(able) == 1 and best.laws.get(ONE_AT_A_TIME, 0) > 1
        best.is_sure = (best.is_shown or is_only) and bool(weights[alike].sum() >= _SURE * weights.sum())
        if columns.day:
            best.columns = {"day": columns.day, **best.columns}
        return best


@cache
def _says(name: str, role: str) -> float:
    """How much a column's name speaks for a role, or against it where it names another."""
    plain = plain_name(name)
    names, words = known_names("tickets"), known_names("tickets", kind="words")
    held = {key for key in names if plain in names[key] or word_in(plain, words[key])}
    if held.intersection(_ROLES.get(role, (role,))) and "unused" not in held:
        return 2.0
    return -2.0 if held else 0.0


class _Columns:
    """A table whose columns are read in all ways that their cells allow.

    Attributes
    ----------
    moments : by column, seconds since 1970.
    lengths : by column and the unit of its numbers, seconds.
    codes : by column of few values, a number for each; -1 where a cell is empty.
    sample : the first rows by time.
    sampled_lengths : shape (lengths, sample), the lengths of these rows.
    step_s : to which times are rounded.
    day : column of the date that was joined to times of day; "" where none was.
    """

    def __init__(self, cells: pl.DataFrame) -> None:
        self.rows = cells.height
        self.moments: dict[str, FloatArray] = {}
        self._same: dict[str, list[str]] = {}
        days: dict[str, FloatArray] = {}
        clocks: dict[str, FloatArray] = {}
        self.lengths: dict[tuple[str, str], FloatArray] = {}
        for column in cells:
            able = contents(column)
            if able & {"moment", "day"}:
                self._add_times(column, days, clocks)
            if "length" in able:
                self._add_lengths(column)
        if days and not self.moments and not clocks:  # 90058 beside a date may be a time
            for column in cells.select(pl.exclude(list(days))):
                self._add_times(column, days, clocks, beside_day=True)
        self.day = "" if self.moments else next(iter(days), "")
        if not self.moments:
            day = days.get(self.day, np.zeros(self.rows))
            for name, clock in clocks.items():
                self._add(name, day + clock)
        times = {*self.moments, *days, *clocks}
        few = codes(cells, [name for name in cells.columns if name not in times])
        self.codes = {
            name: cells[name].cast(pl.String).rank("dense").cast(pl.Int64).fill_null(0).to_numpy() - 1
            for name in few
        }
        first = next(iter(self.moments.values()), np.zeros(0))
        known = np.isfinite(first)
        self.sample: IntArray = np.argsort(first, kind="stable")[: min(_LOOKED_AT, int(known.sum()))]
        self.sampled_lengths: FloatArray = np.array(
            [length[self.sample] for length in self.lengths.values()]
        ).reshape(len(self.lengths), len(self.sample))
        self.step_s = 60.0 if share(first[known] % 60 == 0) > 0.9 else 1.0

    def _add_times(
        self,
        column: pl.Series,
        days: dict[str, FloatArray],
        clocks: dict[str, FloatArray],
        *,
        beside_day: bool = False,
    ) -> None:
        times = times_of(column, beside_day=beside_day)
        if times is None or (beside_day and (times.local.dt.hour().median() or 0) < LONG_H):  # type: ignore[operator]
            return
        seconds = (times.local.dt.epoch("ms") / 1000).cast(pl.Float64).fill_null(np.nan).to_numpy()
        if times.kind == "moment":
            self._add(column.name, seconds)
        else:
            (days if times.kind == "day" else clocks)[column.name] = seconds

    def _add(self, name: str, moments: FloatArray) -> None:
        """Keep a column of moments, unless another has the same, perhaps by the clock of another zone."""
        if np.isfinite(moments).sum() < 0.02 * self.rows:
            return
        for other, known in self.moments.items():
            apart = (moments - known)[np.isfinite(moments - known)]
            missing = np.mean(np.isfinite(moments) != np.isfinite(known))
            if len(apart) and missing < 0.01:
                middle = float(np.median(apart))
                if share(np.abs(apart - middle) < 2) > 0.999 and (middle + 2) % 900 <= 4:
                    self._same[other].append(name)
                    return
        self.moments[name], self._same[name] = moments, [name]

    def _add_lengths(self, column: pl.Series) -> None:
        """Keep a column as lengths, unless it counts up from row to row, or holds no such numbers."""
        lengths, unit_s = read_length(column)
        seconds = lengths.cast(pl.Float64).fill_null(np.nan).to_numpy()
        usual = ("s", "min") if _median(seconds) < _LONGEST_S else ("ms",)
        for unit in [unit for unit in UNITS if UNITS[unit] == unit_s] if unit_s else usual:
            known = (seconds * UNITS[unit])[np.isfinite(seconds)]
            if len(np.unique(known)) < _FEWEST or np.median(known) > _LONGEST_S or share(known > 0) < 0.05:
                continue
            step = np.diff(known)
            if np.quantile(known, 0.95) < 24 * 3600 and max(share(step >= 0), share(step <= 0)) < 0.9:
                self.lengths[column.name, unit] = seconds * UNITS[unit]

    def says(self, name: str, role: str) -> float:
        """How much the names of a column, and of those with the same moments, speak for a role."""
        return max(_says(alias, role) for alias in self._same.get(name, [name]))


def _waits(columns: _Columns) -> Iterator[ReadingByNumbers]:
    """All pairs of an arrival and a call, or of one of them and a wait; mostly without an end."""
    moments, says, rows = columns.moments, columns.says, columns.sample
    first = next(iter(moments.values()))
    unknown = np.full(columns.rows, np.nan)
    earliest = min(moments, key=lambda name: _median(moments[name] - first))

    def pair(
        roles: dict[str, str], came: FloatArray, start: FloatArray, names: tuple[float, ...], more: float
    ) -> ReadingByNumbers:
        laws = laws_of_waits(came[rows], start[rows], columns.step_s)
        end = moments.get(roles.get("ended", ""), unknown)
        return ReadingByNumbers(roles, came, start, end, laws | {"names": sum(names) + more}, min(names))

    if len(moments) == 2:
        for (name, came), (last, end) in permutations(moments.items(), 2):
            for (length, unit), service in columns.lengths.items():
                roles = {"arrived": name, "ended": last, f"service_{unit}": length}
                told = (says(name, "arrived"), says(last, "ended"), _says(length, "service"))
                yield pair(roles, came, end - service, told, -(unit != "s") * 0.5)
    for name, came in moments.items():
        begins = max(says(name, "arrived"), 1.0 if len(moments) == 1 else -9.0)
        is_first = 1.0 if name == earliest else 0.0
        for other, start in moments.items():
            if other != name:
                roles = {"arrived": name, "started": other}
                yield pair(roles, came, start, (begins, says(other, "started")), is_first)
        for (length, unit), wait in columns.lengths.items():
            key, unlikely = f"wait_{unit}", (unit != "s") * 0.5
            names = (begins, _says(length, "wait"))
            yield pair({"arrived": name, key: length}, came, came + wait, names, is_first - unlikely)
            if len(moments) < 3:
                names = (says(name, "started"), _says(length, "wait"))
                yield pair({"started": name, key: length}, came - wait, came, names, -1.5 - unlikely)


def _readings(columns: _Columns) -> Iterator[ReadingByNumbers]:
    """Complete readings of the likeliest pairs."""
    moments, says, rows = columns.moments, columns.says, columns.sample
    first = next(iter(moments.values()))
    latest = max(moments, key=lambda name: _median(moments[name] - first))
    pairs = sorted(_waits(columns), key=lambda pair: -pair.score)[:_MOST_PAIRS]
    of_codes = [code[rows] for code in columns.codes.values()]
    for pair in pairs:
        if min(score for law, score in pair.laws.items() if law != "names") <= _IMPOSSIBLE:
            continue  # no end can make this reading possible
        used, came, start = {*pair.columns.values()}, pair.arrived, pair.started
        ends = [
            ({"ended": name}, end, says(name, "ended"), 0.5 if name == latest else 0.0)
            for name, end in moments.items()
            if name not in used
        ]
        if "ended" in pair.columns:
            ends = [({}, pair.ended, 0.0, 0.0)]
        for (name, unit), length in columns.lengths.items():
            if name not in used and "ended" not in pair.columns:
                unlikely = (unit != "s") * 0.5
                service = {f"service_{unit}": name}
                ends.append((service, start + length, _says(name, "service"), -0.5 - unlikely))
                if "started" not in pair.columns:
                    total = {f"total_{unit}": name}
                    ends.append((total, came + length, _says(name, "total"), -1.5 - unlikely))
        for roles, end, prior, more in ends:
            laws = pair.laws | laws_of_services(came[rows], start[rows], end[rows], of_codes, columns.step_s)
            laws |= _other_columns(columns, {**pair.columns, **roles}, came, start, end)
            laws["names"] = pair.laws["names"] + prior + more
            yield ReadingByNumbers({**pair.columns, **roles}, came, start, end, laws, min(pair.names, prior))


def _other_columns(
    columns: _Columns, used: Mapping[str, str], came: FloatArray, start: FloatArray, end: FloatArray
) -> dict[str, float]:
    """What columns that a reading does not use say for it or against it."""
    rows, laws = columns.sample, dict[str, float]()
    came, start, end = came[rows], start[rows], end[rows]
    is_named = _says(used.get("started", ""), "started") > 0
    for name, moments in columns.moments.items():
        if name not in used.values():
            is_early = columns.says(name, "arrived") > 0
            is_late = max(columns.says(name, "started"), columns.says(name, "ended")) > 0 and not is_named
            if (is_late and in_order(came, moments[rows], columns.step_s) < -8) or (
                is_early and in_order(moments[rows], start, columns.step_s) < -8
            ):
                laws[f"{name} contradicts"] = -6.0
    if share(np.isfinite(start) == np.isfinite(end)) == 1 and "started" in used:
        laws["who has no end has no start"] = 0.5
    waited = start - came > 1.5 * columns.step_s  # else a stay is no longer than the service
    for span, what in ((start - came, "wait"), (end - start, "service"), (end - came, "stay")):
        known = (span > 2) & (waited | (what != "stay"))
        apart = np.abs(columns.sampled_lengths[:, known] - span[known])
        compared, equal = np.isfinite(apart).sum(axis=1), (apart <= 1.5 * columns.step_s).sum(axis=1)
        for name, _ in compress(columns.lengths, (compared > 10) & (equal > 0.8 * compared)):
            if name not in used.values():
                laws[f"the {what} stands in {name}"] = 2.0
                break
            if what == "stay" and not any(key.startswith("total") for key in used):
                laws["a length is the whole stay"] = -10.0
    return laws


TURNS, ONE_AT_A_TIME = "who waited is served when somebody is done", "one clerk serves one at a time"
"""Laws that columns of other things do not obey by chance."""
_LONGEST_WAIT_S, _LONGEST_SERVICE_S = 4 * 3600, 12 * 3600
_FEWEST_KNOWN = 10
_WAITED_S, _FEWEST_WAITED = 30, 15
_REAL_S = 2.0
"""Shorter waits and services may be the rounding of two equal times."""
_UNKNOWN = -12.0
_GOLDEN = (5**0.5 - 1) / 2
"""Multiples of it, without their whole part, lie evenly between 0 and 1 in an order without a pattern."""
Values = TypeVar("Values", FloatArray, IntArray)


def share(rows: BoolArray) -> float:
    """Share of the rows in which something holds; 0 of none."""
    return float(np.mean(rows)) if len(rows) else 0.0


def _median(values: FloatArray) -> float:
    """Return the median of the known values; NaN if there are none, without NumPy's warning."""
    known = values[~np.isnan(values)]
    return float(np.median(known)) if len(known) else math.nan


def in_order(early: FloatArray, late: FloatArray, step_s: float) -> float:
    """Score for moments that must not come before others; ``step_s`` is that of the clock."""
    later = (late - early)[np.isfinite(late - early)]
    wrong = max(share(later < -step_s - 1), share(later < -1) - 0.2)
    return max(-40 * wrong, _UNKNOWN)


def _known(*times: FloatArray) -> float:
    """Score for times of which some are missing."""
    known = share(np.all([np.isfinite(time) for time in times], axis=0))
    return 4 * min(math.log(max(known, 0.01) / 0.6), 0.0)


def laws_of_waits(came: FloatArray, start: FloatArray, step_s: float) -> dict[str, float]:
    """How well two columns obey what arrivals and calls must."""
    wait = (start - came)[np.isfinite(start - came)]
    if len(wait) < _FEWEST_KNOWN:
        return {"known": _UNKNOWN}
    laws = {"nobody is called before coming": in_order(came, start, step_s), "known": _known(came, start)}
    real = wait[wait > _REAL_S]
    if np.median(np.abs(wait)) > _LONGEST_WAIT_S:
        laws["waits end the same day"] = -8.0
    if len(real) > 0.5 * len(wait) and share(np.abs(real - np.median(real)) < _REAL_S) > 0.9:
        laws["waits differ"] = -8.0
    if len(real) < 0.01 * len(wait):
        laws["some people wait"] = -5.0
    known = np.isfinite(start - came)
    order = np.argsort(came[known], kind="stable")
    mixed = came[known][order] + _mixed((start - came)[known])
    turned, by_chance = (share(np.diff(times) < -1) for times in (start[known][order], mixed))
    turns = 2 * math.log((by_chance + 0.03) / (turned + 0.03))
    laws["first come, first served"] = min(max(turns, -3.0), 3.0)
    return laws


def laws_of_services(
    came: FloatArray, start: FloatArray, end: FloatArray, codes: Collection[IntArray], step_s: float
) -> dict[str, float]:
    """How well a column of ends obeys what services must; one of the ``codes`` may say who served."""
    service = (end - start)[np.isfinite(end - start)]
    if len(service) < _FEWEST_KNOWN or np.median(service) > _LONGEST_SERVICE_S:
        return {"known": _UNKNOWN}
    laws = {"nobody is done before the start": in_order(start, end, step_s), "all known": _known(start, end)}
    real = service[service > _REAL_S]
    if len(real) < 0.5 * len(service):
        return laws | {"services take time": -8.0}
    if float(np.std(np.log(real))) < 0.1 or np.median(real) < 15:
        laws["services differ"] = -5.0
    skew = float(np.mean((real - real.mean()) ** 3) / max(real.std(), 1) ** 3)
    laws["most services are short, some long"] = min(max(2 * (skew - 0.3), -3.0), 1.0)
    waited = np.isfinite(start) & (start - came > _WAITED_S)
    if waited.sum() >= _FEWEST_WAITED:
        # People come at any time, but are called when somebody else is done.
        ends = end[end - start > _REAL_S]
        gaps = [_median(_since_last(ends, at[waited])) for at in (came, start)]
        laws[TURNS] = min(max(2.5 * math.log((gaps[0] + 5) / (gaps[1] + 5)), -4.0), 7.0)
    laws[ONE_AT_A_TIME] = _one_at_a_time(start, end, codes, step_s)
    alike = np.abs((start - came) - (end - start))[np.isfinite(end - came) & (end - start > _REAL_S)]
    if len(real) > _FEWEST_KNOWN and share(alike < _REAL_S) > 0.8:
        laws["wait and service differ"] = -10.0
    return laws


def _one_at_a_time(start: FloatArray, end: FloatArray, codes: Collection[IntArray], step_s: float) -> float:
    """Score for the code whose services overlap least, beside the same clerks by chance."""
    best = 0.0
    for code in codes:
        if len(np.unique(code[code >= 0])) > 1:
            usual = overlap(_mixed(code), start, end, 2 * step_s)
            own = overlap(code, start, end, 2 * step_s)
            best = max(best, math.log((usual + 0.02) / (own + 0.02)) - (2.0 if own > 0.1 else 0.0))
    return min(1.5 * best, 5.0)


def _mixed(values: Values) -> Values:
    """The same values in an order that has nothing to do with theirs."""
    return values[np.argsort(np.arange(len(values)) * _GOLDEN % 1)]


def _since_last(ends: FloatArray, at: FloatArray) -> FloatArray:
    """Seconds since the last of some ends, at some moments; NaN before the first."""
    ends = np.sort(ends[np.isfinite(ends)])
    if not len(ends):
        return np.full(len(at), np.nan)
    before = np.searchsorted(ends, at + _REAL_S, "right") - 1
    return np.where(before >= 0, at - ends[np.maximum(before, 0)], np.nan)


def overlap(server: IntArray, start: FloatArray, end: FloatArray, slack_s: float = _REAL_S) -> float:
    """Share of services that begin before the same server ended the one before; -1 is nobody."""
    known = np.isfinite(start) & np.isfinite(end) & (end > start) & (server >= 0)
    order = np.lexsort((end[known], start[known], server[known]))
    start, end, server = start[known][order], end[known][order], server[known][order]
    return share((start[1:] + slack_s < end[:-1])[server[1:] == server[:-1]])
