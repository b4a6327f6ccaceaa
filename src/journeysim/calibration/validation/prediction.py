"""Entry points for backtesting a map, used by ``journeysim backtest`` and by ``fit`` for its own check.

This module also builds the verdict for either kind of backtest and saves it with those of earlier months.
"""

from __future__ import annotations

import json
import math
import tempfile
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import numpy as np
import polars as pl

from journeysim.calibration.estimation.back_office import IS_FILE
from journeysim.calibration.estimation.change_points import detect_hours_drift
from journeysim.calibration.estimation.fit import BranchFit
from journeysim.calibration.estimation.presence import measure_idle_server_waits
from journeysim.calibration.estimation.window_lines import measure_idle_window_waits
from journeysim.calibration.logs.records import parse_date_argument
from journeysim.calibration.maps.fitted_map import write_map
from journeysim.calibration.maps.map_names import apply_map_names
from journeysim.calibration.maps.merge_edits import find_map_renames
from journeysim.calibration.validation.backtest import BackTest, Replay, back_test, parse_last_fitted_day
from journeysim.calibration.validation.case_backtest import CaseTest, CaseVerdict, backtest_cases
from journeysim.calibration.validation.displays import backtest_displays
from journeysim.calibration.validation.judgement import MapFitness, ValidityScope, classify_trust
from journeysim.calibration.validation.log_kinds import CleanedRecords, LogKind, read_records
from journeysim.calibration.validation.verdict import Verdict
from journeysim.errors import InputError
from journeysim.journey.load import build_journey, load_journey, require_unedited
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.recorded_days import has_recorded_days, use_recorded_days
from journeysim.journey.yaml.scalars import Trust
from journeysim.language import lazy_format
from journeysim.migration.earlier_outputs import holds_verdicts
from journeysim.scenario.options.building import load_map
from journeysim.tables.cell_dates import DateOrder
from journeysim.utils.default_outputs import find_output, write_output
from journeysim.utils.files import encode_json, write_json

_COMPARED_ARRIVALS = 10

AnyVerdict = Verdict | CaseVerdict
"""Either verdict. Both have ``sentence``, ``advice``, ``trust``, ``fits``, ``measures`` and ``document``."""
_MAX_LISTED_MONTHS = 6
_VERDICT_SYMBOLS = {
    MapFitness.UNFIT: "○",
    MapFitness.TOO_FEW: "?",
    MapFitness.AGAIN: "◐",
    ValidityScope.NEITHER: "○",
    ValidityScope.WAITS_ONLY: "◐",
    ValidityScope.GIVING_UP: "◐",
    ValidityScope.WORK: "◐",
    ValidityScope.TIME: "◐",
}
"""Symbols for the verdicts in the monthly history. Any verdict not listed is shown as ●."""


def build_verdict(test: BackTest | CaseTest) -> AnyVerdict:
    """Build the validation result of a journey map from a comparison of simulated and logged days.

    The backtest can be on tickets, displays or cases.
    """
    return CaseVerdict(test) if isinstance(test, CaseTest) else Verdict(test)


def kept_verdicts(verdict: AnyVerdict, path: Path) -> list[dict[str, Any]]:
    """Add a journey map's validation result to its saved history of monthly results.

    Any saved verdict that covers the same days is replaced.

    Returns
    -------
    All the saved verdicts, in date order.

    Raises
    ------
    InputError
        The file exists but does not contain verdicts.
    """
    saved = _add_verdict(verdict, path if path.exists() else None)
    write_json(path, {"months": saved})
    return saved


def extend_verdicts(verdict: AnyVerdict, default: Path) -> list[dict[str, Any]]:
    """Do as `kept_verdicts` does, for a file whose name the user did not give."""
    earlier = find_output(default)
    try:
        saved = _add_verdict(verdict, earlier if earlier.is_file() else None)
    except InputError:  # the file is something else, and stays
        saved = _add_verdict(verdict, None)
    write_output(default, encode_json({"months": saved}), holds_verdicts)
    return saved


def _add_verdict(verdict: AnyVerdict, path: Path | None) -> list[dict[str, Any]]:
    """Return the verdicts in a file, if any, with a new one in place of those on the same days."""
    document = verdict.document
    names = ("from", "until", "fit_for", "verdict", "sentence", *verdict.measures)
    saved: list[dict[str, Any]] = [{name: document[name] for name in names if name in document}]
    if verdict.fits() is None:
        saved[0].setdefault("verdict", str(MapFitness.TOO_FEW))
    if path is not None:
        try:
            months = json.loads(path.read_text(encoding="utf-8"))["months"]
            saved += [
                month
                for month in months
                if month["until"] < document["from"] or month["from"] > document["until"]
            ]
        except ValueError, KeyError, TypeError:
            hint = "rename the file, and a new one will be written"
            raise InputError.at(
                str(path), "this file does not contain earlier validation results", "", hint
            ) from None
    return sorted(saved, key=lambda month: str(month["from"]))


def months_line(kept: Sequence[dict[str, Any]]) -> str:
    """Summarise a model's accuracy in recent months in one line of text.

    Each verdict is shown as a symbol with the map's relative error.
    """
    months = []
    for month in kept[-_MAX_LISTED_MONTHS:]:
        off_by = next(value["off_by"] for value in month.values() if isinstance(value, dict))
        mark = _VERDICT_SYMBOLS.get(month.get("verdict", month["fit_for"]), "●")
        months.append(f"{month['from'][:7]} {mark} {off_by:+.0%}")
    return lazy_format(
        "{}   (● reliable for what-if analysis, ◐ partly or after a refit, ○ not reliable)",
        "   ".join(months),
    )


def predict_days(
    path: str | Path | Journey,
    logs: str | Path | Iterable[str | Path],
    *,
    columns: Mapping[str, str] | None = None,
    zone: str | None = None,
    date_order: DateOrder | None = None,
    place: str | None = None,
    roster: Path | None = None,
    first: date | str | None = None,
    all_days: bool = False,
    replications: int = 20,
    seed: int = 1,
    progress: Callable[[int, int], None] | None = None,
) -> BackTest | CaseTest:
    """Simulate the days in a log and compare the results with reality.

    Parameters
    ----------
    path : the map, or the path of its file.
    logs, columns, zone, date_order : see `read_log`. Step logs and queue display snapshots are also accepted.
    place : the branch to test, if the records cover several.
    all_days : whether to include unusual days and days with a surge, which a fit excludes.
    roster, first, replications, seed, progress : see `Replay`.

    Raises
    ------
    InputError
        The map or the records cannot be read, or they do not match.
    """
    journey = path if isinstance(path, Journey) else load_map(path)
    require_unedited(journey)
    replay = Replay(parse_date_argument("first", first), roster, replications, seed, progress, date_order)
    records = read_records(
        logs, columns=columns, zone=zone, date_order=date_order, place=place, country=journey.country
    )
    if all_days and records.kind is LogKind.TICKETS:
        records = replace(records, rows=records.rows.with_columns(usual_day=True))
    is_unseen = records.log.has_assumed_dates and not _has_recorded_arrivals(journey, records.log.tickets)
    last_fitted_day = None if is_unseen else max(get_fitted_days(journey), default=None)
    return validate_map(records, journey, replay, last_fitted_day)


def _has_recorded_arrivals(journey: Journey, tickets: pl.DataFrame) -> bool:
    """Return whether a map was fitted to some tickets, judging by their times because dates cannot tell."""
    if not has_recorded_days(journey.document):
        return False
    recorded = build_journey(use_recorded_days(journey.document)).arrivals.recorded
    if recorded is None:
        return False
    minutes = tickets["arrived"].dt.time().cast(pl.Int64).to_numpy() / 60e9
    count = min(minutes.size, recorded.minute.size, _COMPARED_ARRIVALS)
    return bool(np.allclose(minutes[:count], recorded.minute[:count], atol=0.02))


def validate_map(
    records: CleanedRecords, journey: Journey, replay: Replay, last_fitted_day: date | None
) -> BackTest | CaseTest:
    """Test a journey map by comparing its simulated results with a cleaned log.

    See `predict_days`.

    Parameters
    ----------
    last_fitted_day : the last day to which the map was fitted, or None if it is unknown.
    """
    names = find_map_renames(Path(journey.file), records.log.renamed)
    records = replace(records, rows=apply_map_names(records.rows, names))
    test = run_backtest(journey, records, replay)
    if isinstance(test, BackTest) and records.kind is LogKind.TICKETS:
        is_new = (
            pl.col("date") >= test.dates[0] if last_fitted_day is None else pl.col("date") > last_fitted_day
        )
        test = replace(test, changes=detect_hours_drift(journey, records.rows.filter(is_new)))
    last_fitted_day = last_fitted_day or date.min
    return replace(test, seen=sum(day <= last_fitted_day for day in test.dates))


def get_fitted_days(journey: Journey) -> tuple[date, ...]:
    """Return the dates of the records used to fit a journey map.

    The result holds all of the dates, only the last one, or none.
    """
    if has_recorded_days(journey.document):
        journey = build_journey(use_recorded_days(journey.document))
    if journey.arrivals.recorded is not None:
        return journey.arrivals.recorded.dates
    # Maps from versions that did not store the recorded days give the last day in a comment.
    file = Path(journey.file)
    last = parse_last_fitted_day(file.read_text(encoding="utf-8")) if file.is_file() else None
    return () if last is None else (last,)


def run_backtest(journey: Journey, records: CleanedRecords, replay: Replay) -> BackTest | CaseTest:
    """Test a journey map against a log by simulating the recorded days.

    The test depends on the kind of log; see `predict_days`.
    """
    if records.kind is LogKind.STEPS:
        return backtest_cases(journey, records.rows, replay)
    if records.kind is LogKind.DISPLAYS:
        return backtest_displays(journey, records.rows, replay)
    return back_test(journey, records.rows, replay)


_MAX_TRAINING_DAYS = 250
"""Maximum number of days in the training set for holdout validation. One year is enough."""


def choose_replication_count(visits: int) -> int:
    """Choose how many times to simulate the recorded visits, using more runs for small logs."""
    return min(max(30_000 // visits, 1), 20)


def validate_on_holdout(fit: BranchFit, records: CleanedRecords, replay: Replay) -> AnyVerdict | None:
    """Validate a journey map by fitting it to earlier days of a log and predicting the last days.

    At most `_MAX_TRAINING_DAYS` earlier days are used.

    Parameters
    ----------
    fit : the fit to all days, which supplies the opening hours. Its names must be those of ``records``.

    Returns
    -------
    The verdict, or None if the earlier days are too few or had different staff groups or needs.
    """
    first = select_holdout_days(fit.dates)[0]
    training_dates = fit.dates[: fit.dates.index(first)][-_MAX_TRAINING_DAYS:]
    began = pl.col("came").dt.date() if "came" in records.rows.columns else pl.col("date")
    earlier = records.rows.filter(began >= min(training_dates, default=first), began < first)
    if "last_date" in earlier.columns:
        # Otherwise, cases that continue on the held-out days would appear to end early.
        earlier = earlier.with_columns(pl.col("last_date").clip(upper_bound=first - timedelta(days=1)))
    holdout = records
    if records.kind is LogKind.TICKETS:
        holdout = replace(records, rows=records.rows.filter(pl.col("date") >= first))
    replay = replace(replay, first=first, replications=choose_replication_count(holdout.rows.height))
    try:
        training = replace(records, rows=earlier)
        training_fit = training.fit()
        if training_fit.queue_rules.keys != fit.queue_rules.keys:
            # Test the same kind of map, even if the earlier days alone are too few to reveal its rules.
            training_fit = training.fit(fit.queue_rules)
        with tempfile.TemporaryDirectory() as folder:
            path = write_map(Path(folder) / "before.yaml", replace(training_fit, days=fit.days), [])
            test = run_backtest(load_journey(path), holdout, replay)
        return build_verdict(replace(test, missing_rules=()) if isinstance(test, BackTest) else test)
    except InputError:
        return None


def assess_trust(fit: BranchFit, verdict: AnyVerdict | None) -> Trust:
    """Rate how far a newly fitted journey map can be trusted.

    Parameters
    ----------
    verdict : the holdout verdict on the last days, or None if there were too few earlier days.
    """
    is_fit = None if verdict is None else verdict.fits(again=True)
    waits = fit.steps["wait_s"].drop_nulls()
    if waits.is_empty():
        return classify_trust(is_fit, 0.0, math.nan)
    if fit.windows is not None:
        return classify_trust(
            is_fit, measure_idle_window_waits(fit.steps).ratio, float(waits.to_numpy().mean())
        )
    groups = {name: frozenset(lines) for name, lines in fit.groups.items()}
    ratio = measure_idle_server_waits(
        fit.queue_rules.append_no_show_calls(fit.steps.filter(~IS_FILE)), groups, *fit.days.span_s
    ).ratio
    return classify_trust(is_fit, ratio, float(waits.to_numpy().mean()))


def select_holdout_days(dates: Sequence[date]) -> list[date]:
    """Select the most recent days as test data for a new journey map.

    These are the last calendar month, extended to 10 days if it has fewer. At most half of all days are held
    out. Monthly validation uses `split_test_period` instead.
    """
    month = [day for day in dates if (day.year, day.month) == (dates[-1].year, dates[-1].month)]
    return list(dates[len(dates) - max(min(max(len(month), 10), len(dates) // 2), 1) :])
