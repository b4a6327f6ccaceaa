"""The table of visits, and the expressions that select rows of a steps table."""

from __future__ import annotations

import numpy as np
import polars as pl
from numpy.typing import NDArray

from journeysim.branch.engines.steps import STEPS_COLUMNS
from journeysim.utils.units import FloatArray

IS_VISIT_STEP = pl.col("step") > 0
"""Selects the customers' rows of a steps table, leaving out work on files and endings between visits."""


def visits_from_steps(steps: pl.DataFrame) -> pl.DataFrame:
    """Aggregate a table with one row per step of a visit into a table with one row per visit.

    Parameters
    ----------
    steps : a steps table, in which the rows of each visit are contiguous and ordered by ``step``.

    Returns
    -------
    The columns of ``steps`` that identify the visit, including the branch if there are several, followed by
    ``arrival_min`` and ``departure_min`` (minutes after midnight), ``steps`` (their count), ``wait_min``
    (total over all queues, without waits for a callback), ``service_min`` (total over all services),
    ``outcome`` (one of `VISIT_OUTCOMES`), ``score`` if the steps were scored, and ``case_outcome``. The
    case outcome is null while the case continues, and for a map or saved run without outcomes.
    """
    steps = steps.filter(IS_VISIT_STEP)
    first = np.flatnonzero(steps["step"].to_numpy() == 1)
    last = np.append(first, steps.height)[1:] - 1
    joined = steps["joined_min"].to_numpy()
    ended = steps["ended_min"].to_numpy()
    started = steps["started_min"].to_numpy()
    columns = (*STEPS_COLUMNS[: STEPS_COLUMNS.index("step")], "branch")
    identifying = [name for name in columns if name in steps.columns]
    wait = np.where(np.isnan(started), ended, started) - joined
    if "callback_wait_min" in steps.columns:  # null in runs saved by earlier versions
        wait -= steps["callback_wait_min"].fill_null(0.0).to_numpy()
    service = np.where(np.isnan(started), 0.0, ended - started)
    visits = steps.select(identifying)[first]
    return visits.with_columns(
        arrival_min=pl.Series(joined[first]),
        departure_min=pl.Series(ended[last]),
        steps=pl.Series(np.diff(np.append(first, steps.height)).astype(np.int32)),
        wait_min=pl.Series(_sum_by_visit(wait, first)),
        service_min=pl.Series(_sum_by_visit(service, first)),
        outcome=steps["visit_outcome"][last],
        **({"score": steps["visit_score"][last]} if "visit_score" in steps.columns else {}),
        case_outcome=steps["case_outcome"][last]
        if "case_outcome" in steps.columns
        else pl.lit(None, pl.String),
    )


def _sum_by_visit(values: FloatArray, first: NDArray[np.intp]) -> FloatArray:
    """Sum the step values of each visit, given the index of each visit's first step."""
    return np.add.reduceat(values, first) if first.size else np.zeros(0)
