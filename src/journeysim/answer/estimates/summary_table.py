"""The DataFrame that `Run.summary` returns, which people try to call."""

from __future__ import annotations

from typing import TYPE_CHECKING

import polars as pl


class SummaryTable(pl.DataFrame):
    """A DataFrame whose class name is a hint, since Python's error for calling an object quotes that name.

    A ``__call__`` could give the hint too, but libraries that accept a table or a function would call it.
    """

    def __reduce__(self) -> tuple[type[pl.DataFrame], tuple[pl.DataFrame]]:
        return pl.DataFrame, (pl.DataFrame(self),)  # so that a pickle opens without journeysim

    if not TYPE_CHECKING:  # type checkers would accept every attribute

        def __getattr__(self, name: str) -> object:
            return getattr(pl.DataFrame(), name)  # raises the usual error, which the hint would not fit


SummaryTable.__name__ = "DataFrame (use .summary without parentheses)"
