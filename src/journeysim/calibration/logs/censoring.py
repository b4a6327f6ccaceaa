"""Detection of the cases that a log shows only in part, because it was cut from a running process by date.

Both ends are recognised from the data. A case can be hidden for as long as the pause between two of its
steps, so the partial cases gather within one such pause of the log's first or last day.
"""

from __future__ import annotations

import numpy as np
import polars as pl
from scipy import special

from journeysim.calibration.estimation.case_outcomes import CASE_OUTCOME
from journeysim.tables.logs.cleaning import LogCleaner
from journeysim.utils.units import GOLDEN_FRACTION

STEP_MOMENT = pl.coalesce("start", "end", "left", "queued")
"""The time of a step in a table from `read_step_log`."""
_OPEN_STATUS = (
    r"(?i)^(still )?(open|pending|active|running|ongoing|new|unresolved|undecided|offen|laufend)$"
    r"|^(in|under|on)[ _-]?(progress|process|review|hold|bearbeitung)$|^(a?waiting|not yet)"
    r"|中$|^待|^未[结完办]"
)
"""Results that can mean "not finished". The dates decide, because an account that is open is a success."""
_USUAL_PAUSE_QUANTILE = 0.98
_MIN_LATE_SHARE, _MIN_LATE_SHARE_IF_NAMED = 0.9, 0.5
"""Share of a result's cases that must be recent for it to mean "open", without and with such a name."""
_MAX_HIDDEN_SHARE = 0.75
"""Share of a log's period in which earlier cases can surface. The rest shows how cases really begin."""
_SIGNIFICANCE = 0.001


def censor_open_cases(cleaning: LogCleaner) -> None:
    """Remove results, such as "in progress", which only say that the log ended before the case did."""
    steps = _add_pauses(cleaning.rows)
    pause_days = (steps.filter(pl.col("pause") > 0)["pause"].quantile(_USUAL_PAUSE_QUANTILE) or 0) + 1
    # A case can only be waiting after a recent step from which other cases continued.
    is_late = (pl.col("day").max() - pl.col("day") < pause_days) & pl.col("continues").any().over("activity")
    results = (
        steps.with_columns(continues=pl.col("case") == pl.col("case").shift(-1))
        .with_columns(is_late=is_late)
        .with_columns(expected=pl.col("is_late").mean().over("activity"))
        .unique("case", keep="last")
        .drop_nulls(CASE_OUTCOME)
        .group_by(CASE_OUTCOME)
        .agg(pl.col("is_late").sum(), pl.len(), pl.col("expected").mean())
        .with_columns(is_named=pl.col(CASE_OUTCOME).str.contains(_OPEN_STATUS))
    )
    still_open = [
        result
        for result, late, count, expected_share, is_named in results.iter_rows()
        if late >= count * (_MIN_LATE_SHARE_IF_NAMED if is_named else _MIN_LATE_SHARE)
        and (is_named or _is_concentrated(late, count, expected_share))
    ]
    cleaning.fix_rows(
        "a case that was still open when the log ended",
        pl.col(CASE_OUTCOME).is_in(still_open),
        "kept, but its status is not an outcome",
        **{CASE_OUTCOME: pl.lit(None, pl.String)},
    )


def find_earlier_cases(steps: pl.DataFrame) -> list[str]:
    """Return the cases that began before the log, and so are not new arrivals.

    They first appear at an activity that follows a pause, and do so only early in the log. If cases also
    begin at that activity later, the same proportion of the early ones is taken to be new.

    Parameters
    ----------
    steps : as returned by `read_step_log`.
    """
    steps = _add_pauses(steps)
    starts = steps.unique("case", keep="first").sort("day", "case")
    usual = starts.tail(starts.height // 2 + 1)["activity"].mode().min()
    usual_days = starts.filter(pl.col("activity") == usual)["day"].to_numpy()
    paused = steps.filter(pl.col("pause") > 0, pl.col("activity") != usual)
    earlier: list[str] = []
    is_cut = False
    for activity, pause in paused.group_by("activity").agg(pl.col("pause").max()).sort("activity").rows():
        hidden_days = min(pause, _MAX_HIDDEN_SHARE * usual_days[-1])
        here = starts.filter(pl.col("activity") == activity)
        early = here.filter(pl.col("day") <= hidden_days)["case"]
        usual_early = int((usual_days <= hidden_days).sum())
        if early.is_empty() or usual_early == usual_days.size:
            continue
        early_share = (usual_early + early.len()) / (usual_days.size + here.height)
        is_cut |= _is_concentrated(early.len(), here.height, early_share)
        really_new = (here.height - early.len()) * usual_early / (usual_days.size - usual_early)
        evenly_spread = np.arange(1, early.len() + 1) * GOLDEN_FRACTION % 1
        earlier += early.filter(evenly_spread >= really_new / early.len()).to_list()
    return earlier if is_cut else []


def _add_pauses(steps: pl.DataFrame) -> pl.DataFrame:
    """Sort the steps, and add the ``day`` of the log and the days of ``pause`` before each step."""
    day = STEP_MOMENT.dt.date()
    return (
        steps.sort("case", STEP_MOMENT, maintain_order=True)
        .with_columns(day=(day - day.min()).dt.total_days())
        .with_columns(pause=pl.col("day").diff().over("case"))
    )


def _is_concentrated(inside: int, cases: int, expected_share: float) -> bool:
    """Test whether more of the cases fall inside a period than chance explains (a binomial test)."""
    return bool(special.bdtrc(inside - 1, cases, expected_share) < _SIGNIFICANCE)
