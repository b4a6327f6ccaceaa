"""What the columns of a log of tickets mean by its numbers, whatever they are called.

Each triple of arrival, call and end is tried, of columns of moments and of lengths. The reading is the one
that obeys the laws of queues best (`score_waits`); names of columns are one piece of evidence among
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

from journeysim.tables.cell_roles import (
    MIN_TIME_OF_DAY_H,
    find_categorical_columns,
    infer_content_kinds,
    parse_time_column,
)
from journeysim.tables.column_names import find_longest_word, get_known_names, normalise_name
from journeysim.tables.limits import MAX_COLUMNS_COMPARED, choose_likeliest_columns
from journeysim.tables.timestamps import DURATION_UNITS, parse_durations
from journeysim.units import BoolArray, FloatArray, IntArray

_SAMPLE_ROWS = 2500
"""Rows, the first by time, by which readings are compared."""
_MIN_SCORE, _IMPOSSIBLE_SCORE, _EVIDENCE_THRESHOLD, _MIN_CONFIDENCE = 2.0, -5.0, 4.0, 0.75
"""Least score of a reading, of one of its laws, and of those that no chance explains; and how likely it must
be beside others."""
_NAME_SCORE_THRESHOLD = 3.5
"""Score of names that do where hardly anybody waits: two of three tell."""
_MAX_PAIRS = 24
_MAX_DURATION_S = 5 * 3600
_MIN_DISTINCT_DURATIONS = 8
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
class ColumnMapping:
    """What the columns of a log may mean, or some of them while no end is found."""

    # names of columns by meaning, as somebody would give them: ``arrived``, ``wait_s`` and the like
    columns: Mapping[str, str]
    # arrived, started, ended: shape (rows,), seconds since 1970; NaN where unknown
    arrived: FloatArray
    started: FloatArray
    ended: FloatArray
    scores: dict[str, float]  # scores by law
    min_name_score: float  # how much the least telling name of a column says so
    is_confident: bool = False  # whether no other reading is nearly as likely

    @property
    def score(self) -> float:
        """How well all laws are obeyed."""
        return sum(self.scores.values())

    @property
    def is_supported(self) -> bool:
        """Whether the numbers show what the columns are, or at least all their names say so."""
        evidence = sum(
            score
            for check, score in self.scores.items()
            if check in (SERVED_WHEN_FREE, ONE_AT_A_TIME) or "stands in" in check
        )
        return evidence >= _EVIDENCE_THRESHOLD or (
            self.min_name_score >= 0 and self.scores["names"] > _NAME_SCORE_THRESHOLD and evidence > -2
        )

    def agrees_with(self, names: Mapping[str, str]) -> bool:
        """Whether columns that were found in another way, by their meaning, are the same."""
        others = {"started": "called", "ended": "left"}
        roles = {strip_unit(key): name for key, name in self.columns.items()}
        return all(name in (names.get(key), names.get(others.get(key, ""))) for key, name in roles.items())

    def is_similar(self, other: ColumnMapping, rows: IntArray) -> bool:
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


def strip_unit(role: str) -> str:
    """A meaning such as ``wait`` of ``wait_min``, as somebody gives it with its unit."""
    return role.partition("_")[0]


def infer_column_mapping(cells: pl.DataFrame) -> ColumnMapping | None:
    """What the columns of a log with a row a customer mean by its numbers; None where they do not tell."""
    with np.errstate(all="ignore"):
        names = choose_likeliest_columns(cells.columns, MAX_COLUMNS_COMPARED)
        columns = _CandidateColumns(pl.DataFrame([cells[name] for name in names]))
        if not columns.timestamps:
            return None
        candidates = sorted(_propose_mappings(columns), key=lambda mapping: -mapping.score)
        plausible = [
            mapping
            for mapping in candidates
            if mapping.score >= _MIN_SCORE
            and min(mapping.scores.values()) > _IMPOSSIBLE_SCORE
            and (mapping.is_supported or mapping.columns.keys() <= {"arrived", "started", "ended"})
        ]
        if not plausible:
            return None
        best = plausible[0]
        weights = np.exp([mapping.score - best.score for mapping in plausible])
        alike = [best.is_similar(mapping, columns.sample) for mapping in plausible]
        # Where hardly anybody waits, it is enough that clerks serve one at a time if no other reading can be.
        is_only = len(plausible) == 1 and best.scores.get(ONE_AT_A_TIME, 0) > 1
        best.is_confident = (best.is_supported or is_only) and bool(
            weights[alike].sum() >= _MIN_CONFIDENCE * weights.sum()
        )
        if columns.day:
            best.columns = {"day": columns.day, **best.columns}
        return best


@cache
def _score_name(name: str, role: str) -> float:
    """How much a column's name speaks for a role, or against it where it names another."""
    plain = normalise_name(name)
    names, words = get_known_names("tickets"), get_known_names("tickets", kind="words")
    matches = {key for key in names if plain in names[key] or find_longest_word(plain, words[key])}
    if matches.intersection(_ROLES.get(role, (role,))) and "unused" not in matches:
        return 2.0
    return -2.0 if matches else 0.0


class _CandidateColumns:
    """A table whose columns are read in all ways that their cells allow.

    Attributes
    ----------
    timestamps : by column, seconds since 1970.
    durations : by column and the unit of its numbers, seconds.
    categories : by column of few values, a number for each; -1 where a cell is empty.
    sample : the first rows by time.
    sampled_durations : shape (lengths, sample), the lengths of these rows.
    step_s : to which times are rounded.
    day : column of the date that was joined to times of day; "" where none was.
    """

    def __init__(self, cells: pl.DataFrame) -> None:
        self.rows = cells.height
        self.timestamps: dict[str, FloatArray] = {}
        self._aliases: dict[str, list[str]] = {}
        days: dict[str, FloatArray] = {}
        clocks: dict[str, FloatArray] = {}
        self.durations: dict[tuple[str, str], FloatArray] = {}
        for column in cells:
            kinds = infer_content_kinds(column)
            if kinds & {"moment", "day"}:
                self._add_times(column, days, clocks)
            if "length" in kinds:
                self._add_durations(column)
        if days and not self.timestamps and not clocks:  # 90058 beside a date may be a time
            for column in cells.select(pl.exclude(list(days))):
                self._add_times(column, days, clocks, has_date_column=True)
        self.day = "" if self.timestamps else next(iter(days), "")
        if not self.timestamps:
            day = days.get(self.day, np.zeros(self.rows))
            for name, clock in clocks.items():
                self._add_timestamps(name, day + clock)
        times = {*self.timestamps, *days, *clocks}
        categorical = find_categorical_columns(cells, [name for name in cells.columns if name not in times])
        self.categories = {
            name: cells[name].cast(pl.String).rank("dense").cast(pl.Int64).fill_null(0).to_numpy() - 1
            for name in categorical
        }
        first = next(iter(self.timestamps.values()), np.zeros(0))
        known = np.isfinite(first)
        self.sample: IntArray = np.argsort(first, kind="stable")[: min(_SAMPLE_ROWS, int(known.sum()))]
        self.sampled_durations: FloatArray = np.array(
            [length[self.sample] for length in self.durations.values()]
        ).reshape(len(self.durations), len(self.sample))
        self.step_s = 60.0 if share_true(first[known] % 60 == 0) > 0.9 else 1.0

    def _add_times(
        self,
        column: pl.Series,
        days: dict[str, FloatArray],
        clocks: dict[str, FloatArray],
        *,
        has_date_column: bool = False,
    ) -> None:
        times = parse_time_column(column, has_date_column=has_date_column)
        if times is None or (has_date_column and (times.local.dt.hour().median() or 0) < MIN_TIME_OF_DAY_H):  # type: ignore[operator]
            return
        seconds = (times.local.dt.epoch("ms") / 1000).cast(pl.Float64).fill_null(np.nan).to_numpy()
        if times.kind == "moment":
            self._add_timestamps(column.name, seconds)
        else:
            (days if times.kind == "day" else clocks)[column.name] = seconds

    def _add_timestamps(self, name: str, timestamps: FloatArray) -> None:
        """Keep a column of moments, unless another has the same, perhaps by the clock of another zone."""
        if np.isfinite(timestamps).sum() < 0.02 * self.rows:
            return
        for other, known in self.timestamps.items():
            differences = (timestamps - known)[np.isfinite(timestamps - known)]
            missing = np.mean(np.isfinite(timestamps) != np.isfinite(known))
            if len(differences) and missing < 0.01:
                middle = float(np.median(differences))
                if share_true(np.abs(differences - middle) < 2) > 0.999 and (middle + 2) % 900 <= 4:
                    self._aliases[other].append(name)
                    return
        self.timestamps[name], self._aliases[name] = timestamps, [name]

    def _add_durations(self, column: pl.Series) -> None:
        """Keep a column as lengths, unless it counts up from row to row, or holds no such numbers."""
        lengths, unit_s = parse_durations(column)
        seconds = lengths.cast(pl.Float64).fill_null(np.nan).to_numpy()
        default_units = ("s", "min") if _median(seconds) < _MAX_DURATION_S else ("ms",)
        for unit in (
            [unit for unit in DURATION_UNITS if DURATION_UNITS[unit] == unit_s] if unit_s else default_units
        ):
            known = (seconds * DURATION_UNITS[unit])[np.isfinite(seconds)]
            if (
                len(np.unique(known)) < _MIN_DISTINCT_DURATIONS
                or np.median(known) > _MAX_DURATION_S
                or share_true(known > 0) < 0.05
            ):
                continue
            step = np.diff(known)
            if (
                np.quantile(known, 0.95) < 24 * 3600
                and max(share_true(step >= 0), share_true(step <= 0)) < 0.9
            ):
                self.durations[column.name, unit] = seconds * DURATION_UNITS[unit]

    def score_name(self, name: str, role: str) -> float:
        """How much the names of a column, and of those with the same moments, speak for a role."""
        return max(_score_name(alias, role) for alias in self._aliases.get(name, [name]))


def _propose_wait_mappings(columns: _CandidateColumns) -> Iterator[ColumnMapping]:
    """All pairs of an arrival and a call, or of one of them and a wait; mostly without an end."""
    timestamps, score_name, rows = columns.timestamps, columns.score_name, columns.sample
    first = next(iter(timestamps.values()))
    unknown = np.full(columns.rows, np.nan)
    earliest = min(timestamps, key=lambda name: _median(timestamps[name] - first))

    def make_mapping(
        roles: dict[str, str], arrived: FloatArray, start: FloatArray, names: tuple[float, ...], bonus: float
    ) -> ColumnMapping:
        scores = score_waits(arrived[rows], start[rows], columns.step_s)
        end = timestamps.get(roles.get("ended", ""), unknown)
        return ColumnMapping(roles, arrived, start, end, scores | {"names": sum(names) + bonus}, min(names))

    if len(timestamps) == 2:
        for (name, arrived), (last, end) in permutations(timestamps.items(), 2):
            for (length, unit), service in columns.durations.items():
                roles = {"arrived": name, "ended": last, f"service_{unit}": length}
                name_scores = (
                    score_name(name, "arrived"),
                    score_name(last, "ended"),
                    _score_name(length, "service"),
                )
                yield make_mapping(roles, arrived, end - service, name_scores, -(unit != "s") * 0.5)
    for name, arrived in timestamps.items():
        begins = max(score_name(name, "arrived"), 1.0 if len(timestamps) == 1 else -9.0)
        is_first = 1.0 if name == earliest else 0.0
        for other, start in timestamps.items():
            if other != name:
                roles = {"arrived": name, "started": other}
                yield make_mapping(roles, arrived, start, (begins, score_name(other, "started")), is_first)
        for (length, unit), wait in columns.durations.items():
            key, penalty = f"wait_{unit}", (unit != "s") * 0.5
            names = (begins, _score_name(length, "wait"))
            yield make_mapping(
                {"arrived": name, key: length}, arrived, arrived + wait, names, is_first - penalty
            )
            if len(timestamps) < 3:
                names = (score_name(name, "started"), _score_name(length, "wait"))
                yield make_mapping(
                    {"started": name, key: length}, arrived - wait, arrived, names, -1.5 - penalty
                )


def _propose_mappings(columns: _CandidateColumns) -> Iterator[ColumnMapping]:
    """Complete readings of the likeliest pairs."""
    timestamps, score_name, rows = columns.timestamps, columns.score_name, columns.sample
    first = next(iter(timestamps.values()))
    latest = max(timestamps, key=lambda name: _median(timestamps[name] - first))
    pairs = sorted(_propose_wait_mappings(columns), key=lambda pair: -pair.score)[:_MAX_PAIRS]
    categories = [code[rows] for code in columns.categories.values()]
    for pair in pairs:
        if min(score for check, score in pair.scores.items() if check != "names") <= _IMPOSSIBLE_SCORE:
            continue  # no end can make this reading possible
        used, arrived, start = {*pair.columns.values()}, pair.arrived, pair.started
        ends = [
            ({"ended": name}, end, score_name(name, "ended"), 0.5 if name == latest else 0.0)
            for name, end in timestamps.items()
            if name not in used
        ]
        if "ended" in pair.columns:
            ends = [({}, pair.ended, 0.0, 0.0)]
        for (name, unit), length in columns.durations.items():
            if name not in used and "ended" not in pair.columns:
                penalty = (unit != "s") * 0.5
                service = {f"service_{unit}": name}
                ends.append((service, start + length, _score_name(name, "service"), -0.5 - penalty))
                if "started" not in pair.columns:
                    total = {f"total_{unit}": name}
                    ends.append((total, arrived + length, _score_name(name, "total"), -1.5 - penalty))
        for roles, end, prior, bonus in ends:
            scores = pair.scores | score_services(
                arrived[rows], start[rows], end[rows], categories, columns.step_s
            )
            scores |= _score_unused_columns(columns, {**pair.columns, **roles}, arrived, start, end)
            scores["names"] = pair.scores["names"] + prior + bonus
            yield ColumnMapping(
                {**pair.columns, **roles}, arrived, start, end, scores, min(pair.min_name_score, prior)
            )


def _score_unused_columns(
    columns: _CandidateColumns,
    used: Mapping[str, str],
    arrived: FloatArray,
    start: FloatArray,
    end: FloatArray,
) -> dict[str, float]:
    """What columns that a reading does not use say for it or against it."""
    rows, scores = columns.sample, dict[str, float]()
    arrived, start, end = arrived[rows], start[rows], end[rows]
    is_named = _score_name(used.get("started", ""), "started") > 0
    for name, timestamps in columns.timestamps.items():
        if name not in used.values():
            is_early = columns.score_name(name, "arrived") > 0
            is_late = (
                max(columns.score_name(name, "started"), columns.score_name(name, "ended")) > 0
                and not is_named
            )
            if (is_late and score_time_order(arrived, timestamps[rows], columns.step_s) < -8) or (
                is_early and score_time_order(timestamps[rows], start, columns.step_s) < -8
            ):
                scores[f"{name} contradicts"] = -6.0
    if share_true(np.isfinite(start) == np.isfinite(end)) == 1 and "started" in used:
        scores["who has no end has no start"] = 0.5
    waited = start - arrived > 1.5 * columns.step_s  # else a stay is no longer than the service
    for span, what in ((start - arrived, "wait"), (end - start, "service"), (end - arrived, "stay")):
        known = (span > 2) & (waited | (what != "stay"))
        differences = np.abs(columns.sampled_durations[:, known] - span[known])
        compared, equal = (
            np.isfinite(differences).sum(axis=1),
            (differences <= 1.5 * columns.step_s).sum(axis=1),
        )
        for name, _ in compress(columns.durations, (compared > 10) & (equal > 0.8 * compared)):
            if name not in used.values():
                scores[f"the {what} stands in {name}"] = 2.0
                break
            if what == "stay" and not any(key.startswith("total") for key in used):
                scores["a length is the whole stay"] = -10.0
    return scores


SERVED_WHEN_FREE, ONE_AT_A_TIME = (
    "who waited is served when somebody is done",
    "one clerk serves one at a time",
)
"""Laws that columns of other things do not obey by chance."""
_MAX_WAIT_S, _MAX_SERVICE_S = 4 * 3600, 12 * 3600
_MIN_KNOWN_ROWS = 10
_WAIT_THRESHOLD_S, _MIN_WAITING_ROWS = 30, 15
_ROUNDING_S = 2.0
"""Shorter waits and services may be the rounding of two equal times."""
_WORST_SCORE = -12.0
_GOLDEN_FRACTION = (5**0.5 - 1) / 2
"""Multiples of it, without their whole part, lie evenly between 0 and 1 in an order without a pattern."""
Values = TypeVar("Values", FloatArray, IntArray)


def share_true(rows: BoolArray) -> float:
    """Share of the rows in which something holds; 0 of none."""
    return float(np.mean(rows)) if len(rows) else 0.0


def _median(values: FloatArray) -> float:
    """Return the median of the known values; NaN if there are none, without NumPy's warning."""
    known = values[~np.isnan(values)]
    return float(np.median(known)) if len(known) else math.nan


def score_time_order(early: FloatArray, late: FloatArray, step_s: float) -> float:
    """Score for moments that must not come before others; ``step_s`` is that of the clock."""
    later = (late - early)[np.isfinite(late - early)]
    wrong = max(share_true(later < -step_s - 1), share_true(later < -1) - 0.2)
    return max(-40 * wrong, _WORST_SCORE)


def _score_completeness(*times: FloatArray) -> float:
    """Score for times of which some are missing."""
    known = share_true(np.all([np.isfinite(time) for time in times], axis=0))
    return 4 * min(math.log(max(known, 0.01) / 0.6), 0.0)


def score_waits(arrived: FloatArray, start: FloatArray, step_s: float) -> dict[str, float]:
    """How well two columns obey what arrivals and calls must."""
    wait = (start - arrived)[np.isfinite(start - arrived)]
    if len(wait) < _MIN_KNOWN_ROWS:
        return {"known": _WORST_SCORE}
    scores = {
        "nobody is called before coming": score_time_order(arrived, start, step_s),
        "known": _score_completeness(arrived, start),
    }
    positive = wait[wait > _ROUNDING_S]
    if np.median(np.abs(wait)) > _MAX_WAIT_S:
        scores["waits end the same day"] = -8.0
    if (
        len(positive) > 0.5 * len(wait)
        and share_true(np.abs(positive - np.median(positive)) < _ROUNDING_S) > 0.9
    ):
        scores["waits differ"] = -8.0
    if len(positive) < 0.01 * len(wait):
        scores["some people wait"] = -5.0
    known = np.isfinite(start - arrived)
    order = np.argsort(arrived[known], kind="stable")
    shuffled = arrived[known][order] + _shuffle((start - arrived)[known])
    overtaken, expected = (share_true(np.diff(times) < -1) for times in (start[known][order], shuffled))
    turns = 2 * math.log((expected + 0.03) / (overtaken + 0.03))
    scores["first come, first served"] = min(max(turns, -3.0), 3.0)
    return scores


def score_services(
    arrived: FloatArray, start: FloatArray, end: FloatArray, categories: Collection[IntArray], step_s: float
) -> dict[str, float]:
    """How well a column of ends obeys what services must; one of the ``categories`` may say who served."""
    service = (end - start)[np.isfinite(end - start)]
    if len(service) < _MIN_KNOWN_ROWS or np.median(service) > _MAX_SERVICE_S:
        return {"known": _WORST_SCORE}
    scores = {
        "nobody is done before the start": score_time_order(start, end, step_s),
        "all known": _score_completeness(start, end),
    }
    positive = service[service > _ROUNDING_S]
    if len(positive) < 0.5 * len(service):
        return scores | {"services take time": -8.0}
    if float(np.std(np.log(positive))) < 0.1 or np.median(positive) < 15:
        scores["services differ"] = -5.0
    skew = float(np.mean((positive - positive.mean()) ** 3) / max(positive.std(), 1) ** 3)
    scores["most services are short, some long"] = min(max(2 * (skew - 0.3), -3.0), 1.0)
    waited = np.isfinite(start) & (start - arrived > _WAIT_THRESHOLD_S)
    if waited.sum() >= _MIN_WAITING_ROWS:
        # People come at any time, but are called when somebody else is done.
        ends = end[end - start > _ROUNDING_S]
        gaps = [_median(_compute_time_since_last(ends, at[waited])) for at in (arrived, start)]
        scores[SERVED_WHEN_FREE] = min(max(2.5 * math.log((gaps[0] + 5) / (gaps[1] + 5)), -4.0), 7.0)
    scores[ONE_AT_A_TIME] = _score_server_overlap(start, end, categories, step_s)
    alike = np.abs((start - arrived) - (end - start))[
        np.isfinite(end - arrived) & (end - start > _ROUNDING_S)
    ]
    if len(positive) > _MIN_KNOWN_ROWS and share_true(alike < _ROUNDING_S) > 0.8:
        scores["wait and service differ"] = -10.0
    return scores


def _score_server_overlap(
    start: FloatArray, end: FloatArray, categories: Collection[IntArray], step_s: float
) -> float:
    """Score for the code whose services overlap least, beside the same clerks by chance."""
    best = 0.0
    for code in categories:
        if len(np.unique(code[code >= 0])) > 1:
            expected = compute_overlap_share(_shuffle(code), start, end, 2 * step_s)
            observed = compute_overlap_share(code, start, end, 2 * step_s)
            best = max(
                best, math.log((expected + 0.02) / (observed + 0.02)) - (2.0 if observed > 0.1 else 0.0)
            )
    return min(1.5 * best, 5.0)


def _shuffle(values: Values) -> Values:
    """The same values in an order that has nothing to do with theirs."""
    return values[np.argsort(np.arange(len(values)) * _GOLDEN_FRACTION % 1)]


def _compute_time_since_last(ends: FloatArray, at: FloatArray) -> FloatArray:
    """Seconds since the last of some ends, at some moments; NaN before the first."""
    ends = np.sort(ends[np.isfinite(ends)])
    if not len(ends):
        return np.full(len(at), np.nan)
    before = np.searchsorted(ends, at + _ROUNDING_S, "right") - 1
    return np.where(before >= 0, at - ends[np.maximum(before, 0)], np.nan)


def compute_overlap_share(
    server: IntArray, start: FloatArray, end: FloatArray, slack_s: float = _ROUNDING_S
) -> float:
    """Share of services that begin before the same server ended the one before; -1 is nobody."""
    known = np.isfinite(start) & np.isfinite(end) & (end > start) & (server >= 0)
    order = np.lexsort((end[known], start[known], server[known]))
    start, end, server = start[known][order], end[known][order], server[known][order]
    return share_true((start[1:] + slack_s < end[:-1])[server[1:] == server[:-1]])
