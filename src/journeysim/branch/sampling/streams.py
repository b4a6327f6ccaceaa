"""The only random numbers in journeysim.

Every number is a pure function of its address: seed, name of the stream, replication, day and person. Nothing
is drawn in sequence, so no draw can move another: an option that adds a touchpoint, a segment or a customer
leaves everybody else's luck as it was. The function is Philox4x32-10 [1]_, a counter-based generator: its key
is a digest of seed and stream, its counter is the rest of the address.

References
----------
.. [1] Salmon, Moraes, Dror & Shaw (2011), Parallel random numbers: as easy as 1, 2, 3, SC'11.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import lru_cache
from hashlib import blake2b
from typing import Self

import numpy as np

from journeysim import compiled
from journeysim.compiled import KEY_DTYPE, Key, StructArray, WordArray
from journeysim.units import BoolArray, FloatArray, IntArray


class ColumnArrays:
    """Base of dataclasses whose fields are arrays of one length, or an `DrawId`."""

    def __getitem__(self, which: IntArray | BoolArray | slice) -> Self:
        if isinstance(which, slice):
            return type(self)(*(column[which] for column in vars(self).values()))
        rows = np.flatnonzero(which) if which.dtype == np.bool_ else which
        return type(self)(*(column.take(rows) for column in vars(self).values()))

    def take(self, rows: IntArray) -> Self:
        """Some rows, as `numpy.take` has them, which is quicker than an index."""
        return self[rows]

    @classmethod
    def together(cls, parts: Sequence[Self]) -> Self:
        """The rows of all parts, one part after the other."""
        if len(parts) == 1:
            return parts[0]
        columns = zip(*(vars(part).values() for part in parts), strict=True)
        return cls(*(DrawId.together(c) if isinstance(c[0], DrawId) else np.concatenate(c) for c in columns))


@dataclass(frozen=True)
class DrawId(ColumnArrays):
    """Who a number belongs to."""

    # low, high: shape (people,), the person's 64-bit address in two words
    low: WordArray
    high: WordArray
    day: WordArray  # shape (people,), days since the first day of the run

    @classmethod
    def of(cls, low: IntArray, tag: int | IntArray | WordArray, day: IntArray) -> DrawId:
        """Addresses from whole numbers of 32 bits; one ``tag`` stands for the high word of all."""
        high = np.broadcast_to(np.asarray(tag, dtype=np.uint32), low.shape)
        return cls(low.astype(np.uint32), np.ascontiguousarray(high), day.astype(np.uint32))

    @property
    def day_number(self) -> IntArray:
        """Shape (people,), ``day`` as a number that is below 0 before the first day of the run."""
        return self.day.view(np.int32).astype(np.int64)


@dataclass(frozen=True)
class RandomStreams:
    """All the luck of one replication."""

    seed: int  # any whole number >= 0
    replication: int  # from 0

    def uniforms(self, stream: str, address: DrawId) -> FloatArray:
        """One number per person from a named stream.

        Parameters
        ----------
        stream : what the number decides, such as ``service/counter/0``.
        address : whose it is.

        Returns
        -------
        shape (people,), uniform on the open interval (0, 1).
        """
        return compiled.draw_uniforms(*self._build_counter(address), self._get_key_words(stream))

    def pairs(self, stream: str, address: DrawId) -> tuple[FloatArray, FloatArray]:
        """Two independent numbers per person; the first is what `uniforms` gives."""
        return compiled.draw_uniform_pairs(*self._build_counter(address), self._get_key_words(stream))

    def words(self, stream: str, address: DrawId) -> tuple[WordArray, WordArray]:
        """Two 32-bit words per person from a named stream: new addresses for visitors who have none.

        Returns
        -------
        Two arrays of shape (people,).
        """
        first, second, *_ = compiled.draw_words(*self._build_counter(address), self._get_key_words(stream))
        return first, second

    def keys(self, streams: Iterable[str]) -> StructArray:
        """Keys of several streams, for the compiled library."""
        return np.frombuffer(
            b"".join(_hash_stream_key(self.seed, stream) for stream in streams), dtype=KEY_DTYPE
        )

    def key(self, stream: str) -> Key:
        """The replication and the two words of a stream's key, for the compiled library."""
        return self.replication, *self._get_key_words(stream)

    def _get_key_words(self, stream: str) -> tuple[int, int]:
        digest = _hash_stream_key(self.seed, stream)
        return int.from_bytes(digest[:4], "little"), int.from_bytes(digest[4:], "little")

    def _build_counter(self, draw_id: DrawId) -> tuple[WordArray, WordArray, WordArray, int]:
        parts = (draw_id.low, draw_id.high, draw_id.day)
        low, high, day = (np.ascontiguousarray(part, dtype=np.uint32) for part in parts)
        return low, high, day, self.replication


@lru_cache(maxsize=1 << 16)
def _hash_stream_key(seed: int, stream: str) -> bytes:
    """Key of a stream: eight bytes."""
    return blake2b(f"{seed}\0{stream}".encode(), digest_size=8).digest()


def hash_name(name: str) -> int:
    """A 32-bit number that stands for a name in an address, the same wherever the name is used."""
    return int.from_bytes(blake2b(name.encode(), digest_size=4).digest(), "little")


def normal_quantile(u: FloatArray, mean: float, sd: float) -> FloatArray:
    """Quantile of the normal distribution; negative values are allowed."""
    return mean + sd * compiled.normal_deviates(u)


def lognormal_quantile(u: FloatArray, median: float, sigma: float) -> FloatArray:
    """Quantile of the lognormal distribution; ``sigma`` is the deviation of its logarithm."""
    return median * np.exp(sigma * compiled.normal_deviates(u))
