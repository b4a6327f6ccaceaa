"""The DataFrame that `Run.summary` returns, which people try to call."""

from __future__ import annotations

from typing import Any

import polars as pl

from journeysim.language import _


class SummaryTable(pl.DataFrame):
    """A DataFrame that gives a hint when it is called."""

    def __call__(self, *_args: Any, **_keywords: Any) -> pl.DataFrame:
        """Raise `TypeError`, as for any DataFrame, but say what to write instead."""
        raise TypeError(_("summary is a table, not a method; use .summary without parentheses"))

    def __reduce__(self) -> tuple[type[pl.DataFrame], tuple[pl.DataFrame]]:
        return pl.DataFrame, (pl.DataFrame(self),)  # so that a pickle opens without journeysim
