"""Durations: distributions of a map as arrays for the compiled library, and draws from them.

A quantity is its distribution's quantile at the person's own number. So whoever is slow under one service
time is slow under every other; a rejection sampler would scramble that as soon as a parameter moved.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property, lru_cache
from math import erfc, sqrt

import numpy as np

from journeysim import compiled
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled import DISTRIBUTION_DTYPE, Family, StructArray
from journeysim.identity_key import IdentityKey
from journeysim.journey import Distribution
from journeysim.units import FloatArray, IntArray

NO_DURATION = -1
"""Stands for the number of a distribution where there is none."""


class DurationTable:
    """Distributions by number, and the streams from which their numbers are drawn.

    A stream has a name in two halves, between which stands, if anything, how many times the visit has been at
    the touchpoint before.
    """

    def __init__(self) -> None:
        self.stream_names: list[tuple[str, str]] = []
        self._rows: list[tuple[float, ...]] = []
        self._values: list[FloatArray] = []
        self._offsets: dict[IdentityKey, int] = {}
        self._size = 0

    def add_stream(self, prefix: str, suffix: str = "") -> int:
        """Number of a new stream."""
        self.stream_names.append((prefix, suffix))
        return len(self.stream_names) - 1

    def add(self, distribution: Distribution, stream: int) -> int:
        """Number of a distribution that is resolved for segment and need."""
        number = len(self._rows)
        self._rows.append(())
        self._fill_row(number, distribution, stream)
        return number

    def add_by_class(self, by_class: Sequence[Distribution | None], stream: int) -> list[int]:
        """Number of each class's distribution; equal ones are kept once."""
        numbers: list[int] = []
        for position, distribution in enumerate(by_class):
            if distribution is None:
                numbers.append(NO_DURATION)
            elif (first := by_class.index(distribution)) < position:
                numbers.append(numbers[first])
            else:
                numbers.append(self.add(distribution, stream))
        return numbers

    @cached_property
    def arrays(self) -> tuple[StructArray, FloatArray]:
        """The distributions for the compiled library, and the values that some of them have."""
        return np.array(self._rows, dtype=DISTRIBUTION_DTYPE), np.concatenate([*self._values, np.zeros(1)])

    def make_keys(self, streams: RandomStreams, occurrences: Sequence[str]) -> StructArray:
        """Keys of all streams, for each of ``occurrences`` between the halves of their names."""
        return streams.keys(
            [f"{prefix}{time}{suffix}" for time in occurrences for prefix, suffix in self.stream_names]
        )

    def _fill_row(self, number: int, distribution: Distribution, stream: int) -> None:
        if distribution.mixture is None:
            family, parameters, values = _encode_distribution(distribution)
            begin = self._add_values(values)
            self._rows[number] = (family, stream, begin, values.size, 0, *parameters)
            return
        # Which part by a stream of its own, so that a person keeps their number within each part.
        prefix, suffix = self.stream_names[stream]
        shares = np.cumsum([part.share for part in distribution.mixture])
        first = len(self._rows)
        self._rows += [()] * shares.size
        choice = self.add_stream(prefix, f"{suffix}\0part")
        begin = self._add_values(shares)
        self._rows[number] = (Family.MIXTURE, choice, begin, shares.size, first, 0.0, 0.0, 0.0)
        for position, part in enumerate(distribution.mixture):
            self._fill_row(first + position, part.of, self.add_stream(prefix, f"{suffix}\0{position}"))

    def _add_values(self, values: FloatArray) -> int:
        """Where they begin; distributions of one shape share them, and so a processor's cache."""
        key = IdentityKey(values)
        if key not in self._offsets:
            self._offsets[key] = self._size
            self._values.append(values)
            self._size += values.size
        return self._offsets[key]


_NO_VALUES = np.zeros(0)
FamilyParameters = tuple[float, float, float]


def _encode_distribution(distribution: Distribution) -> tuple[Family, FamilyParameters, FloatArray]:
    """Family, parameters and values of a distribution that is no mixture, in the form of durations.c."""
    d = distribution
    if d.exponential is not None:
        return Family.EXPONENTIAL, (d.exponential.mean_min, 0.0, 0.0), _NO_VALUES
    if d.uniform is not None:
        return Family.UNIFORM, (d.uniform.low_min, d.uniform.high_min, 0.0), _NO_VALUES
    if d.triangular is not None:
        return (
            Family.TRIANGULAR,
            (d.triangular.low_min, d.triangular.mode_min, d.triangular.high_min),
            _NO_VALUES,
        )
    if d.normal is not None:
        mean, sd = d.normal.location_min, d.normal.sd_min
        if sd == 0:
            return Family.CONSTANT, (max(mean, 0.0), 0.0, 0.0), _NO_VALUES
        return Family.NORMAL, (mean, sd, 1.0 - erfc(mean / sd / sqrt(2.0)) / 2.0), _NO_VALUES
    if d.lognormal is not None:
        return Family.LOGNORMAL, (d.lognormal.median_min, d.lognormal.sigma_log, 0.0), _NO_VALUES
    if d.gamma is not None or d.erlang is not None:
        parts = d.gamma or d.erlang
        assert parts is not None
        return encode_gamma(parts.mean_min, parts.shape_value)
    if d.weibull is not None:
        return Family.WEIBULL, (d.weibull.scale_min, 1.0 / d.weibull.shape_value, 0.0), _NO_VALUES
    if d.empirical is not None:
        return Family.EMPIRICAL, (0.0, 0.0, 0.0), np.sort(np.array(d.empirical.values_min, dtype=np.float64))
    return Family.CONSTANT, (d.mean_min(), 0.0, 0.0), _NO_VALUES


_GRID_MAX_Z = 8.5
"""Standard normal deviate beyond which no number of `RandomStreams` can lie (its smallest is 2**-53)."""
_GRID_PIECES = 2047


def encode_gamma(mean: float, shape: float) -> tuple[Family, FamilyParameters, FloatArray]:
    """The gamma distribution with the given mean and shape (1 / cv**2).

    Its quantile is read from a table of its logarithm over the normal deviate, where it is smooth, joined by
    cubic splines: relative error below 1e-9 for shapes from 0.05 to 1,000 (tested against SciPy's inverse of
    the incomplete gamma function, which takes a hundred times as long).
    """
    width = 2 * _GRID_MAX_Z / _GRID_PIECES
    table = _gamma_table(shape, _GRID_PIECES, -_GRID_MAX_Z, width)
    return Family.GAMMA, (mean / shape, -_GRID_MAX_Z, width), table


_gamma_table = lru_cache(maxsize=256)(compiled.tabulate_gamma)


def draw_minutes(
    distribution: Distribution, stream: str, draw_id: DrawId, streams: RandomStreams
) -> FloatArray:
    """Durations in minutes, each person's from their number of the stream."""
    table = DurationTable()
    number = table.add(distribution, table.add_stream(stream))
    return draw_table_minutes(
        table, np.full(draw_id.low.size, number), table.make_keys(streams, [""]), draw_id, streams
    )


def draw_table_minutes(
    table: DurationTable, number: IntArray, keys: StructArray, draw_id: DrawId, streams: RandomStreams
) -> FloatArray:
    """Durations in minutes from a table's distributions by ``number``; NaN where that is `NO_DURATION`."""
    return compiled.draw_minutes(
        *table.arrays, keys, number, (draw_id.low, draw_id.high, draw_id.day), streams.replication
    )


def look_up_minutes(table: DurationTable, number: IntArray, u: FloatArray) -> FloatArray:
    """Durations in minutes from a table's distributions by ``number``, of which a share is shorter."""
    return compiled.look_up_minutes(u, *table.arrays, number)


def compute_quantiles(distribution: Distribution, u: FloatArray) -> FloatArray:
    """Quantiles in minutes of a distribution that is no mixture."""
    return compute_family_quantiles(_encode_distribution(distribution), u)


def compute_family_quantiles(
    encoded: tuple[Family, FamilyParameters, FloatArray], u: FloatArray
) -> FloatArray:
    """Quantiles of a family with its parameters and values."""
    family, parameters, values = encoded
    row = np.array([(family, 0, 0, values.size, 0, *parameters)], dtype=DISTRIBUTION_DTYPE)
    return compiled.look_up_minutes(u, row, np.append(values, 0.0), np.zeros(u.size, np.int64))
