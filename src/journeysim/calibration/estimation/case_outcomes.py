"""Cleaning of a log's case result column into names for a map's ``outcomes``."""

from __future__ import annotations

import polars as pl

from journeysim.errors import InputError
from journeysim.journey.schema.touchpoints import BUILT_IN_OUTCOMES
from journeysim.language import join_with_commas, lazy_format
from journeysim.tables.logs.cleaning import LogCleaner

CASE_OUTCOME = "case_outcome"
"""The key that ``--column`` accepts for the result column, and the name of the cleaned column."""
MAX_OUTCOMES = 50
"""Maximum number of outcomes in a map."""
_MISSING_VALUES = ("", "-", "--", "null", "nan", "n/a", "na", "#n/a")


def read_outcome_text() -> pl.Expr:
    """Read the log column that records how each customer's case ended, as text.

    Blanks and placeholders such as ``N/A`` become null.
    """
    text = pl.col(CASE_OUTCOME).cast(pl.String).str.strip_chars()
    return pl.when(~text.str.to_lowercase().is_in(_MISSING_VALUES)).then(text).alias(CASE_OUTCOME)


def assign_outcomes(cleaning: LogCleaner, case: pl.Expr, order: pl.Expr) -> None:
    """Copy the final result of a case, such as a loan application, to all of its log rows.

    Cases with no result or with several results are reported.

    Parameters
    ----------
    cleaning : LogCleaner
        Rows whose `CASE_OUTCOME` column holds names that a map allows.
    case : polars.Expr
        Identifies the case of each row.
    order : polars.Expr
        Orders the rows of a case in time.

    Raises
    ------
    InputError
        The column is empty, or has more distinct values than a map has outcomes.
    """
    result = pl.col(CASE_OUTCOME)
    last = result.drop_nulls().last().over(case, order_by=order)
    cleaning.flag_rows(
        "a result that is replaced by a later row of the same case", result != last, "the last one is used"
    )
    cleaning.rows = cleaning.rows.with_columns(rename_built_in(last))
    names = cleaning.rows[CASE_OUTCOME].drop_nulls().unique(maintain_order=True)
    if not 0 < len(names) <= MAX_OUTCOMES:
        problem = lazy_format("a column with 1 to {} different results is required", MAX_OUTCOMES)
        found = lazy_format("{:,} different values", len(names))
        raise InputError.at(
            f"--column {CASE_OUTCOME}",
            problem,
            lazy_format("{}: {}", found, join_with_commas(names.head(3).to_list())) if len(names) else found,
            "name the column that says how each case ended, such as signed or declined",
        )
    cleaning.flag_rows("a case without a result", result.is_null(), "kept, without a named outcome")


def rename_built_in(names: pl.Expr) -> pl.Expr:
    """Rename a log's outcomes so that they differ from the built-in outcomes.

    For example, ``withdrawn`` becomes ``Withdrawn``.
    """
    return names.replace({name: name.capitalize() for name in BUILT_IN_OUTCOMES})
