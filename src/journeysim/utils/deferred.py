"""A stand-in for polars, which is slow to import and which ``check`` needs only for data files.

The modules that ``check`` loads take ``pl`` from here, and use it only in functions and annotations.
A dataclass looks up the annotations of its fields, so these use `Frame` and `Column`, which are lazy.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

__all__ = ["Column", "Frame", "pl"]


class _DeferredPolars:
    """Imports polars when one of its public attributes is first read."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):  # which copy, pickle and doctest probe for
            raise AttributeError(name)
        import polars  # noqa: ICN001

        return getattr(polars, name)


if TYPE_CHECKING:
    import polars as pl
else:
    pl = _DeferredPolars()

type Frame = pl.DataFrame
type Column = pl.Series
