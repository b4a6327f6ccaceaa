"""The monthly review of a bank: service figures, branches that got worse, and a refit of every map."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Executor, Future, as_completed
from dataclasses import asdict, astuple, dataclass, field, replace
from datetime import date, timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, TypeVar

import polars as pl
from pydantic import TypeAdapter, ValidationError

from journeysim.calibration.branch_from_log import maps_from_log, read_records_for_map
from journeysim.calibration.estimation.change_points import (
    ChangePoint,
    ChangePointKind,
    find_stable_period_start,
)
from journeysim.calibration.estimation.fit import to_visits
from journeysim.calibration.logs.records import LogReadOptions, add_missing_columns, read_files
from journeysim.calibration.maps.bank_folder import (
    GENERATED_DIR,
    RECORDS_DIR,
    BankSettings,
    find_unmatched_wages,
    list_exports,
    load_bank_settings,
    lock_bank_folder,
)
from journeysim.calibration.maps.map_paths import find_obsolete_maps, get_default_map_path, get_map_path
from journeysim.calibration.maps.merge_edits import MapMerge
from journeysim.calibration.validation.backtest import BackTest, Replay
from journeysim.calibration.validation.log_kinds import LOG_LAYOUTS, CleanedRecords, LogKind
from journeysim.calibration.validation.prediction import (
    AnyVerdict,
    build_verdict,
    get_fitted_days,
    validate_map,
)
from journeysim.calibration.validation.ratings import classify_ratings
from journeysim.errors import InputError, suggest_name
from journeysim.journey.schema.limitations import Limitation
from journeysim.journey.yaml.inner_map import read_map_data
from journeysim.journey.yaml.scalars import Trust
from journeysim.language import LANGUAGES, Language, get_language, gettext_noop, lazy_format, use_language
from journeysim.migration.earlier_outputs import holds_month_summary, migrate_month_summary
from journeysim.review.attribution import CauseImpact, Diagnosis, diagnose_month
from journeysim.review.month_causes import CauseKind, ReviewMonth, to_minute_columns
from journeysim.review.other_branches import (
    CustomerMigration,
    compare_with_peers,
    detect_migrations,
    find_review_month,
)
from journeysim.review.realised_effects import ImplementedChange, evaluate_changes, find_implemented_options
from journeysim.running.parallel.processes import open_pool
from journeysim.scenario.options.building import load_map
from journeysim.tables.cell_dates import DateOrder
from journeysim.tables.column_names import CUSTOM_NAMES_FILE
from journeysim.tables.logs.branches import BranchRows, split_by_branch
from journeysim.tables.logs.cleaning import QualityFinding
from journeysim.tables.parquet_files import stream_parquet
from journeysim.utils.default_outputs import find_output, note_free_name, send_notes_to, write_output
from journeysim.utils.files import encode_json, read_json_object, to_yaml
from journeysim.utils.text_tables import DataTable

T = TypeVar("T")
_VALIDATION_REPLICATIONS = 5
"""Replications used to validate each map. The number is small because there is one map per branch."""


@dataclass(frozen=True)
class VisitTotals:
    """Monthly totals of customers, waits, abandonment and ratings for one or more branches."""

    customers: int = 0  # arrivals
    served: int = 0  # served customers whose wait is known
    total_wait_min: float = 0.0  # sum of their waits
    within_target: int = 0  # customers served within the target wait
    abandoned: int = 0  # customers who abandoned the queue
    rated: int = 0
    satisfied: int = 0  # satisfied customers among those who gave a rating

    @classmethod
    def from_visits(cls, customers: pl.DataFrame, month: ReviewMonth | None) -> VisitTotals:
        """Compute a month's totals from a table with one row per customer; see `to_visits`."""
        if month is None:
            return cls()
        satisfies = classify_ratings(customers["rating"])
        own = customers.filter(pl.col("date").is_between(month.first, month.last))
        wait = pl.col("wait_s").filter(served=True) / 60
        rating = pl.col("rating").replace_strict(satisfies, default=None, return_dtype=pl.Boolean)
        return cls(
            **own.select(
                customers=pl.len(),
                served=wait.count(),
                total_wait_min=wait.sum(),
                within_target=(wait <= month.target_min).sum(),
                abandoned=(~pl.col("served")).sum(),
                rated=rating.count(),
                satisfied=rating.sum(),
            ).row(0, named=True)
        )

    @property
    def with_known_outcome(self) -> int:
        """The number of customers whose wait or abandonment of the queue was recorded.

        This is 0 if the records have no waits.
        """
        return self.served + self.abandoned if self.served else 0

    def __add__(self, other: VisitTotals) -> VisitTotals:
        return VisitTotals(*(one + two for one, two in zip(astuple(self), astuple(other), strict=True)))


@dataclass(frozen=True)
class BranchMonth:
    """The results of the monthly review for one branch."""

    name: str  # as it appears in the records
    path: Path  # the branch's map file
    arrivals: Mapping[date, int] = field(default_factory=dict)  # customers by date
    figures: VisitTotals = VisitTotals()  # totals for this month
    previous_figures: VisitTotals = VisitTotals()  # totals for the previous month
    diagnosis: Diagnosis | None = None  # why the branch got worse or better; None if there are too few days
    # first and last day to which the map was fitted; None if fitting failed
    dates: tuple[date, date] | None = None
    validation_status: Trust | None = None  # the map's trust rating
    # verdict on the previous map, tested on days it was not fitted to; None if there are no such days
    verdict: AnyVerdict | None = None
    changes: tuple[ChangePoint, ...] = ()  # lasting changes in the past few weeks
    merge: MapMerge | None = None  # result of merging with the previous map; None if there was none
    problem: str = ""  # why the map could not be refitted; empty on success
    limitations: tuple[Limitation, ...] = ()  # structures in its records that the map cannot represent
    quality: tuple[QualityFinding, ...] = ()  # data quality rules that changed or dropped rows
    has_speed_up: bool = False  # whether its staff work faster when the queue is long
    notes: tuple[str, ...] = ()  # on the files that were written under free names

    @property
    def supports_staffing_forecast(self) -> bool:
        """Whether the effect of adding staff can be predicted reliably for this branch.

        The branch's records must have passed every test that such a prediction requires.
        """
        has_failed = self.verdict is not None and self.verdict.fits(again=True) is False
        # The replay of the month keeps each service's duration, although hurried staff would slow down.
        is_misjudged = self.has_speed_up or "shared-servers" in self.limitations
        return self.validation_status == "what-ifs" and not has_failed and not is_misjudged


def read_branch_records(
    path: Path, files: Sequence[Path], read_options: LogReadOptions, language: Language | None
) -> CleanedRecords | str:
    """Read and clean a branch's records, or return the error message if they cannot be read."""
    try:
        return replace(read_records_for_map(path, files, language, **read_options), sources=(RECORDS_DIR,))
    except InputError as error:
        return error.problems[0].sentence


def count_customers_by_date(records: CleanedRecords) -> dict[date, int]:
    """Count the customers who arrived on each date, without excluding any unusual days."""
    tickets = records.log.tickets
    arrivals = tickets.filter("begins") if "begins" in tickets.columns else tickets
    return dict(arrivals.group_by("date").len().sort("date").iter_rows())


def review_branch_month(
    name: str,
    path: Path,
    records: CleanedRecords,
    months: tuple[ReviewMonth | None, ReviewMonth | None],
    since: date,
    language: Language | None,
) -> BranchMonth:
    """Review a branch's performance in one month and update its journey map from the new logs.

    The existing map is first validated on days to which it was not fitted.

    Parameters
    ----------
    months : the previous month and this month. Either is None if the records have too few days for it.
    since : date of the last lasting change that was reported in an earlier month.
    """
    customers = add_missing_columns(to_visits(records.log.tickets), pl.String, ("rating",))
    if not records.log.tickets["wait_s"].count():
        customers = customers.with_columns(wait_s=pl.lit(None, pl.Float64))  # unknown waits were summed to 0
    changes = records.log.changes
    before, figures = (VisitTotals.from_visits(customers, month) for month in months)
    diagnosis = None
    if records.kind is LogKind.TICKETS:
        hours = [
            change for change in changes if change.what in (ChangePointKind.OPENING, ChangePointKind.CLOSING)
        ]
        if months[1] is not None:
            diagnosis = diagnose_month(to_minute_columns(records.log.tickets), months[1], hours, since)
        begins = [
            since,
            *(change.since for change in changes),
            *(diagnosis.ongoing_cause_dates if diagnosis else ()),
        ]
        is_current = pl.col("date") >= (find_stable_period_start(begins, records.rows["date"]) or date.min)
        records = replace(records, rows=records.rows.filter(is_current))
    branch = BranchMonth(
        name, path, count_customers_by_date(records), figures, before, diagnosis, changes=changes
    )
    verdict, tested = _validate_existing_map(path, records)
    notes: list[str] = []
    try:
        with send_notes_to(notes.append):  # a worker process cannot tell the user
            maps = maps_from_log(records, path, name=name, language=language, tested=tested)
            note_free_name(get_default_map_path(path.parent, name), path)
    except InputError as error:
        return replace(branch, verdict=verdict, problem=error.problems[0].sentence)
    dates = maps.fit.dates[0], maps.fit.dates[-1]
    outside = QualityFinding(
        gettext_noop("an arrival outside the map's opening hours"),
        maps.fit.days.outside,
        gettext_noop("left out"),
        "",
    )
    return replace(
        branch,
        dates=dates,
        validation_status=maps.trust,
        verdict=verdict,
        merge=maps.renewal,
        limitations=tuple(maps.fit.limitations),
        quality=(*maps.quality, *([outside] if outside.rows else [])),
        has_speed_up=bool(maps.fit.queue_rules.speed_ups),
        notes=tuple(notes),
    )


def _validate_existing_map(
    path: Path, records: CleanedRecords
) -> tuple[AnyVerdict | None, AnyVerdict | Trust | None]:
    """Test a branch's existing journey map against new records.

    Return the verdict and the basis for the new trust rating. Either result is None if it is unknown. A map
    fitted to the same days keeps its trust rating. A map whose data files are missing cannot be validated and
    is simply refitted.
    """
    try:
        journey = load_map(path)
        fitted = get_fitted_days(journey)
        if not fitted:
            return None, None
        if set(fitted) == set(records.rows.filter("usual_day")["date"]):
            return None, journey.validation_status
        replay = Replay(first=fitted[-1] + timedelta(1), replications=_VALIDATION_REPLICATIONS)
        verdict = build_verdict(validate_map(records, journey, replay, fitted[-1]))
    except InputError:
        return None, None
    if isinstance(verdict.test, BackTest) and verdict.test.missing_rules:
        return verdict, None  # the refitted map will have these rules, so it needs a test of its own
    has_earlier_days = (records.rows["date"] < verdict.test.dates[0]).any()
    return verdict, verdict if has_earlier_days and verdict.fits(again=True) is not None else None


# -- all branches -----------------------------------------------------------------------------------------

_REPORTING_WINDOW = timedelta(weeks=6)
"""How long a change stays in the report. Detection takes 2 weeks and reports are monthly."""

_CHANGES_BY_CAUSE = {
    CauseKind.PEOPLE: (ChangePointKind.PEOPLE,),
    CauseKind.CUSTOMERS: (ChangePointKind.SHARE,),
    CauseKind.HOURS: (ChangePointKind.OPENING, ChangePointKind.CLOSING),
}
"""Kinds of change that are not listed separately if they already explain why a branch was flagged."""


@dataclass(frozen=True)
class FlaggedBranch:
    """A branch whose service got worse or better in a month, with the main reason."""

    branch: BranchMonth
    impact: CauseImpact
    further: tuple[CauseImpact, ...] = ()  # other causes that add to the main one

    @property
    def more_late_per_day(self) -> float:
        """The increase in the daily number of customers who waited too long.

        The increase is measured over the days since all the causes began. A wait is too long if the customer
        is not served within the target wait.
        """
        latest = max((self.impact, *self.further), key=lambda impact: impact.cause.since)
        return latest.service_level.more_late_per_day


@dataclass(frozen=True)
class BankMonth:
    """The results of the monthly review for all the branches of a bank."""

    folder: Path
    branches: tuple[BranchMonth, ...]  # sorted by name
    evaluations: tuple[ImplementedChange, ...] = ()  # measured effects of implemented options
    # problems with scenarios or settings that could not be used, by file
    problems: Mapping[str, str] = field(default_factory=dict)
    # recent days with unusual demand at most branches, and the size of the deviation
    unusual_days: Mapping[date, float] = field(default_factory=dict)
    # a lasting change in demand at most branches; None if there is none
    bank_wide_change: ChangePoint | None = None
    month: ReviewMonth | None = None  # None where no calendar month has enough recorded days
    previous_month: ReviewMonth | None = None  # None if there is no earlier month
    settings: BankSettings = field(default_factory=BankSettings)
    migrations: tuple[CustomerMigration, ...] = ()  # branches that gained the customers of closed ones

    @property
    def flagged_branches(self) -> list[FlaggedBranch]:
        """The branches to highlight in the monthly review because their service level changed.

        These are the branches whose service got worse or, if there are none, those that improved.
        """
        return self.find_changed_branches(1) or self.find_changed_branches(-1)

    def find_changed_branches(self, sign: int) -> list[FlaggedBranch]:
        """Return the branches whose service got worse, or those that improved if ``sign`` is -1.

        Branches with ongoing causes come first, and then the order is by impact.
        """
        flagged = [
            FlaggedBranch(branch, impact, tuple(branch.diagnosis.find_further_impacts(impact)))
            for branch in self.branches
            if branch.diagnosis is not None
            and (impact := branch.diagnosis.find_main_impact(sign)) is not None
        ]
        return sorted(flagged, key=lambda one: (one.impact.is_over, -abs(one.more_late_per_day)))


def review_bank_month(
    folder: str | Path,
    *,
    columns: Mapping[str, str] | None = None,
    zone: str | None = None,
    date_order: DateOrder | None = None,
    language: Language | None = None,
    on_status: Callable[[str], None] = lambda _: None,
    progress: Callable[[int, int], None] = lambda _done, _all: None,
) -> BankMonth:
    """Review the latest month of a bank's logs and update the journey map of every branch.

    Manual edits to the maps are preserved.

    Parameters
    ----------
    folder : the bank folder, with the exports in ``records/``.
    columns, zone, date_order : see `read_log`.
    language : language of new maps. If None, the language of the records is used.
    on_status : callback that receives status messages.
    progress : callback that receives the number of branches finished and the total.

    Raises
    ------
    InputError
        There are no exports, some cannot be read, or another user is refitting the maps.
    """
    folder = Path(folder)
    with lock_bank_folder(folder), TemporaryDirectory() as temp_dir:
        settings = load_bank_settings(folder)
        # A branch that moved keeps its original map, so look up the original name by the new one.
        former = {new: old for old, new in settings.moved.items()}
        tables = read_files(
            list_exports(folder),
            zone,
            lambda files, _: split_by_branch(
                files, LOG_LAYOUTS, columns or {}, folder / RECORDS_DIR, former, date_order
            ),
        )
        # A column named by the user applies to the branches whose exports have it.
        missing = [
            name
            for name in (columns or {}).values()
            if not any(of.has_column(name) for of in tables.values())
        ]
        if missing:
            known = [name for of in tables.values() for table in of.tables for name in table.columns]
            problem = "none of the exports has this column"
            raise InputError.at(
                "--column", problem, missing[0], suggest_name(missing[0], list(dict.fromkeys(known)))
            )
        with open_pool(None) as pool:

            def collect_results(futures: Mapping[str, Future[T]]) -> dict[str, T]:
                for done, _ in enumerate(as_completed(futures.values()), 1):
                    progress(done, len(futures))
                return {name: future.result() for name, future in futures.items()}

            on_status(lazy_format("reading the records"))
            progress(0, len(tables))
            read_futures = {}
            for number, (name, rows) in enumerate(sorted(tables.items())):
                own = {key: column for key, column in (columns or {}).items() if rows.has_column(column)}
                read_options = LogReadOptions(columns=own, zone=zone, date_order=date_order)
                files = _write_branch_records(rows, Path(temp_dir), number)
                read_futures[name] = pool.executor.submit(
                    read_branch_records, get_map_path(folder, name), files, read_options, language
                )
            records = collect_results(read_futures)
            readable = {name: of for name, of in records.items() if isinstance(of, CleanedRecords)}
            arrivals = {name: count_customers_by_date(of) for name, of in readable.items()}
            month = find_review_month(arrivals, settings.target_wait)
            before = (
                None
                if month is None
                else find_review_month(arrivals, settings.target_wait, before=month.first)
            )
            change_dates = {} if month is None else load_change_dates(folder, month.first)
            on_status(lazy_format("fitting the maps"))
            review_futures = {}
            for name, of in readable.items():
                months, since = (before, month), change_dates.get(name, date.min)
                branch = (name, get_map_path(folder, name), of, months, since, language)
                review_futures[name] = pool.executor.submit(review_branch_month, *branch)
            branches = list(collect_results(review_futures).values())
            branches += [
                BranchMonth(name, get_map_path(folder, name), problem=of)
                for name, of in records.items()
                if isinstance(of, str)
            ]
            branches = [replace(one, quality=(*tables[one.name].findings, *one.quality)) for one in branches]
            evaluations, problems = _evaluate_implemented_options(folder, branches, readable, pool.executor)
        bank_month = BankMonth(
            folder,
            tuple(sorted(branches, key=lambda branch: branch.name)),
            tuple(evaluations),
            problems | find_obsolete_maps(folder, former),
            month=month,
            previous_month=before,
            settings=settings,
            migrations=tuple(detect_migrations(arrivals)),
        )
        return _add_recent_changes(bank_month)


def _evaluate_implemented_options(
    folder: Path, branches: Sequence[BranchMonth], records: Mapping[str, CleanedRecords], executor: Executor
) -> tuple[list[ImplementedChange], dict[str, str]]:
    """Measure the effects of the changes that branches have implemented.

    Problems with their scenarios are collected by file.
    """
    maps = {branch.path for branch in branches if branch.path.is_file()}
    implemented, problems = find_implemented_options(folder, maps)
    groups = {name for path in maps for name in read_map_data(path).get("staff", ())}
    problems |= find_unmatched_wages(folder, groups)
    control_arrivals = sum(
        (Counter(branch.arrivals) for branch in branches if branch.path not in implemented), Counter[date]()
    )
    futures = {
        branch.name: executor.submit(
            evaluate_changes,
            branch.name,
            branch.path,
            records[branch.name],
            implemented[branch.path],
            control_arrivals,
        )
        for branch in branches
        if branch.path in implemented and branch.name in records
    }
    evaluations = list[ImplementedChange]()
    for name, future in futures.items():
        try:
            evaluations += future.result()
        except InputError as error:  # the earlier days lack something that the change refers to
            problems[name] = error.problems[0].sentence
    return evaluations, problems


def _add_recent_changes(month: BankMonth) -> BankMonth:
    """Update the list of recent changes at each branch for the monthly review.

    Changes found by comparing branches are added, and old or already reported ones are dropped.
    """
    arrivals = {branch.name: branch.arrivals for branch in month.branches if branch.arrivals}
    comparison = compare_with_peers(arrivals, {branch.name: branch.changes for branch in month.branches})
    since = (
        max((day for by_date in arrivals.values() for day in by_date), default=date.max) - _REPORTING_WINDOW
    )
    reported = {
        one.branch.name: _CHANGES_BY_CAUSE.get(one.impact.cause.kind, ()) for one in month.flagged_branches
    }
    reported |= {
        migration.branch: (*reported.get(migration.branch, ()), ChangePointKind.SHARE)
        for migration in month.migrations
    }
    branches = []
    for branch in month.branches:
        changes = [
            *branch.changes,
            *([comparison.branch_changes[branch.name]] if branch.name in comparison.branch_changes else []),
        ]
        recent = [
            change
            for change in changes
            if change.since > since and change.what not in reported.get(branch.name, ())
        ]
        branches.append(replace(branch, changes=tuple(recent)))
    bank_wide = (
        comparison.bank_wide_change
        if comparison.bank_wide_change and comparison.bank_wide_change.since > since
        else None
    )
    days = {day: by for day, by in comparison.unusual_days.items() if day > since}
    return replace(month, branches=tuple(branches), unusual_days=days, bank_wide_change=bank_wide)


def _write_branch_records(branch: BranchRows, folder: Path, number: int) -> list[Path]:
    """Write one branch's log rows to a separate folder, together with any custom column names."""
    own = folder / str(number)
    own.mkdir()
    if branch.names:
        (own / CUSTOM_NAMES_FILE).write_text(to_yaml(branch.names), encoding="utf-8")
    files = [own / f"{at}.parquet" for at, _ in enumerate(branch.tables)]
    for file, rows in zip(files, branch.tables, strict=True):
        stream_parquet(file, rows)
    return files


# -- the saved summary of a month, for later reports -----------------------------------------------------

_SINCE_KEY = "since"
"""Key in ``month.json`` that holds, for the first day of each month, the dates of branches' changes."""


@dataclass(frozen=True)
class EffectSummary:
    """The measured gain in service level from one change, in percentage points."""

    name: str
    since: str
    low: float
    change: float
    high: float
    promised: float | None  # the forecast effect; None if there was no forecast
    verdict: str  # comparison with the forecast, in words; empty if there was no forecast


@dataclass(frozen=True)
class SummarySection:
    """A section of a bank's monthly summary, with a heading and sentences on one topic."""

    kind: str
    heading: str
    texts: tuple[str, ...]


@dataclass(frozen=True)
class MonthSummary:
    """The text of a monthly summary in one language."""

    bank: str
    summary: str  # how many branches got worse, and which
    effects: tuple[EffectSummary, ...]  # effects of implemented changes
    sections: tuple[SummarySection, ...]  # most urgent first
    # Why the branches got worse and whom to call. Summaries saved by earlier versions lack this field and the
    # next.
    reasons: tuple[str, ...] = ()
    figures: DataTable | None = None


def save_month_summary(month: BankMonth, build_summary: Callable[[], MonthSummary]) -> None:
    """Save a bank's monthly summary in every language, replacing the previous summary.

    The text comes from ``build_summary``. The dates of lasting changes are saved for all months, because the
    next month is compared with the days since the last change.
    """
    texts: dict[str, Any] = {}
    for language in LANGUAGES:
        with use_language(language):
            texts[language] = asdict(build_summary())
    since = _read_month(month.folder).get(_SINCE_KEY, {})
    if month.month is not None:
        lasting = {
            branch.name: max(days).isoformat()
            for branch in month.branches
            if branch.diagnosis is not None and (days := branch.diagnosis.ongoing_cause_dates)
        }
        since = {**since, month.month.first.isoformat(): lasting}
    write_output(
        _get_month_path(month.folder), encode_json({**texts, _SINCE_KEY: since}), holds_month_summary
    )


def load_change_dates(bank: Path, before: date) -> dict[str, date]:
    """Return the date of the latest reported change at each branch, such as new opening hours.

    Only lasting changes that were reported before the given month count.
    """
    since: dict[str, date] = {}
    for first, branches in sorted(_read_month(bank).get(_SINCE_KEY, {}).items()):
        if date.fromisoformat(first) < before:
            since |= {name: date.fromisoformat(day) for name, day in branches.items()}
    return since


def load_month_summary(bank: Path) -> MonthSummary:
    """Load the most recent monthly summary.

    The summary is in the current language.

    Raises
    ------
    InputError
        No summary has been saved, or the file cannot be read.
    """
    try:
        saved = migrate_month_summary(_read_month(bank)[get_language()])
        return TypeAdapter(MonthSummary).validate_python(saved)
    except AttributeError, KeyError, ValidationError:
        problem = "there is no month to report on yet"
        raise InputError.at(str(bank), problem, "", "run journeysim review on this folder first") from None


def load_change_messages(bank: Path) -> tuple[str, ...]:
    """Load the sentences that describe changes at branches from a bank's latest monthly summary.

    The result is empty if there is no summary.
    """
    try:
        month = load_month_summary(bank)
    except InputError:
        return ()
    return (
        *month.reasons,
        *(text for part in month.sections if part.kind == "changed" for text in part.texts),
    )


def _read_month(bank: Path) -> dict[str, Any]:
    return read_json_object(find_output(_get_month_path(bank)))


def _get_month_path(bank: Path) -> Path:
    return bank / GENERATED_DIR / "month.json"
