"""Duration distributions encoded for the C library, and sampling from them by inversion.

Each duration is the distribution's quantile at the customer's own uniform number. A customer who is slow
under one service-time distribution is therefore slow under any other. Rejection sampling would lose this
correlation as soon as a parameter changed.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property, lru_cache
from math import erfc, sqrt

import numpy as np

from journeysim import compiled
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled import DISTRIBUTION_DTYPE, Family, StructArray
from journeysim.journey.schema.distributions import Distribution
from journeysim.utils.identity_key import IdentityKey
from journeysim.utils.units import FloatArray, IntArray

NO_DURATION = -1
"""Distribution index that means no distribution."""


class DurationTable:
    """A table of duration distributions, each with its own source of random numbers.

    A stream's name has a prefix and a suffix. The number of earlier steps at the same touchpoint, if
    relevant, is inserted between them.
    """

    def __init__(self) -> None:
        self.stream_names: list[tuple[str, str]] = []
        self._rows: list[tuple[float, ...]] = []
        self._values: list[FloatArray] = []
        self._offsets: dict[IdentityKey, int] = {}
        self._size = 0

    def add_stream(self, prefix: str, suffix: str = "") -> int:
        """Add a named source of random numbers to this table and return its index."""
        self.stream_names.append((prefix, suffix))
        return len(self.stream_names) - 1

    def add(self, distribution: Distribution, stream: int) -> int:
        """Add a duration distribution to the table and return its index.

        The distribution must already be resolved for a segment and need.
        """
        number = len(self._rows)
        self._rows.append(())
        self._fill_row(number, distribution, stream)
        return number

    def add_by_class(self, by_class: Sequence[Distribution | None], stream: int) -> list[int]:
        """Store a distribution for each kind of customer, and return the table indices."""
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
        """The duration distributions as arrays that can be passed to the C library.

        One array holds a C struct per distribution, and the other holds the distributions' data values.
        """
        return np.array(self._rows, dtype=DISTRIBUTION_DTYPE), np.concatenate([*self._values, np.zeros(1)])

    def make_keys(self, streams: RandomStreams, occurrences: Sequence[str]) -> StructArray:
        """Return the seeds for drawing random durations.

        Each repetition of a step within a visit has its own keys.
        """
        return streams.keys(
            [f"{prefix}{time}{suffix}" for time in occurrences for prefix, suffix in self.stream_names]
        )

    def _fill_row(self, number: int, distribution: Distribution, stream: int) -> None:
        if distribution.mixture is None:
            family, parameters, values = _encode_distribution(distribution)
            begin = self._add_values(values)
            self._rows[number] = (family, stream, begin, values.size, 0, *parameters)
            return
        # A separate stream selects the component, so that a customer's quantile within each component is
        # fixed.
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
        """Append a distribution's data points to a shared array and return their start index.

        Distributions with the same shape share their values, which saves processor cache.
        """
        key = IdentityKey(values)
        if key not in self._offsets:
            self._offsets[key] = self._size
            self._values.append(values)
            self._size += values.size
        return self._offsets[key]


_NO_VALUES = np.zeros(0)
FamilyParameters = tuple[float, float, float]


def _encode_distribution(distribution: Distribution) -> tuple[Family, FamilyParameters, FloatArray]:
    """Encode a single distribution (not a mixture) for the C library."""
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
"""Bound on the normal deviate of any number from `RandomStreams`, whose smallest value is 2**-53."""
_GRID_PIECES = 2047


def encode_gamma(mean: float, shape: float) -> tuple[Family, FamilyParameters, FloatArray]:
    """Encode a gamma distribution with the given mean and shape (1 / cv**2) for the C library.

    The log quantile is a smooth function of the normal deviate and is tabulated as a cubic spline. The
    relative error is below 1e-9 for shapes from 0.05 to 1,000, tested against SciPy's inverse incomplete
    gamma function, which is 100 times slower.
    """
    width = 2 * _GRID_MAX_Z / _GRID_PIECES
    table = _gamma_table(shape, _GRID_PIECES, -_GRID_MAX_Z, width)
    return Family.GAMMA, (mean / shape, -_GRID_MAX_Z, width), table


_gamma_table = lru_cache(maxsize=256)(compiled.tabulate_gamma)


def draw_minutes(
    distribution: Distribution, stream: str, draw_id: DrawId, streams: RandomStreams
) -> FloatArray:
    """Draw random durations, in minutes, from a distribution.

    There is one duration per element of ``draw_id``, from the named stream.
    """
    table = DurationTable()
    number = table.add(distribution, table.add_stream(stream))
    return draw_table_minutes(
        table, np.full(draw_id.low.size, number), table.make_keys(streams, [""]), draw_id, streams
    )


def draw_table_minutes(
    table: DurationTable, number: IntArray, keys: StructArray, draw_id: DrawId, streams: RandomStreams
) -> FloatArray:
    """Draw durations in minutes from selected distributions in a table.

    ``number`` holds the indices of the distributions. The result is NaN where the index is `NO_DURATION`.
    """
    return compiled.draw_minutes(
        *table.arrays, keys, number, (draw_id.low, draw_id.high, draw_id.day), streams.replication
    )


def look_up_minutes(table: DurationTable, number: IntArray, u: FloatArray) -> FloatArray:
    """Convert probabilities to durations in minutes, using a table of distributions.

    ``u`` holds the probabilities, and ``number`` the indices of the distributions.
    """
    return compiled.look_up_minutes(u, *table.arrays, number)


def compute_family_quantiles(
    encoded: tuple[Family, FamilyParameters, FloatArray], u: FloatArray
) -> FloatArray:
    """Return quantiles of a distribution that is given in the C library's numeric format."""
    family, parameters, values = encoded
    row = np.array([(family, 0, 0, values.size, 0, *parameters)], dtype=DISTRIBUTION_DTYPE)
    return compiled.look_up_minutes(u, row, np.append(values, 0.0), np.zeros(u.size, np.int64))
