"""A month of a bank: what its customers got, which branches got worse, and all maps made again."""

from __future__ import annotations

import json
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

from journeysim.calibration.branch_from_log import maps_from_log, read_for_map
from journeysim.calibration.estimation.change_points import Change, Changed, lasting_since
from journeysim.calibration.estimation.fit import as_visits
from journeysim.calibration.logs.records import Asked, read_files, with_missing
from journeysim.calibration.maps.bank_folder import (
    MADE,
    RECORDS,
    BankSettings,
    alone_in,
    exports_in,
    left_over,
    map_of,
    settings_of,
    unknown_wages,
)
from journeysim.calibration.maps.merge_edits import Renewal
from journeysim.calibration.monitoring.attribution import Cost, Diagnosis, diagnosed
from journeysim.calibration.monitoring.month_causes import Kind, Month, in_minutes
from journeysim.calibration.monitoring.other_branches import Heir, beside_others, heirs, month_of
from journeysim.calibration.monitoring.realised_effects import Outcome, done_options, outcomes_of
from journeysim.calibration.validation.backtest import Replay
from journeysim.calibration.validation.log_kinds import LAYOUTS, LogKind, Records
from journeysim.calibration.validation.prediction import AnyVerdict, fitted_days, judged, tried_on
from journeysim.calibration.validation.ratings import satisfying
from journeysim.errors import InputError, nearest
from journeysim.files import write_json
from journeysim.journey import Limitation, Trust, load_journey, read_document
from journeysim.language import LANGUAGES, Language, filled, marked, speaking, spoken_language
from journeysim.running import pool_for
from journeysim.scenario import to_yaml
from journeysim.tables import OWN_NAMES, BranchRows, DateOrder, Finding, rows_by_branch

T = TypeVar("T")
_REPLICATIONS = 5
"""Of the days on which a map is tried: there are as many maps as branches."""


@dataclass(frozen=True)
class BranchFigures:
    """What the customers of a branch, or of several, got in a month."""

    customers: int = 0  # who came
    served: int = 0  # after a known wait
    waited_min: float = 0.0  # sum of these waits
    in_time: int = 0  # served within the target
    gone: int = 0  # who gave up
    rated: int = 0
    satisfied: int = 0  # of those who rated

    @classmethod
    def of(cls, customers: pl.DataFrame, month: Month | None) -> BranchFigures:
        """Add up some customers, see `as_visits`, who came in a month."""
        if month is None:
            return cls()
        satisfies = satisfying(customers["rating"])
        own = customers.filter(pl.col("date").is_between(month.first, month.last))
        wait = pl.col("wait_s").filter(served=True) / 60
        rating = pl.col("rating").replace_strict(satisfies, default=None, return_dtype=pl.Boolean)
        return cls(
            **own.select(
                customers=pl.len(),
                served=wait.count(),
                waited_min=wait.sum(),
                in_time=(wait <= month.target_min).sum(),
                gone=(~pl.col("served")).sum(),
                rated=rating.count(),
                satisfied=rating.sum(),
            ).row(0, named=True)
        )

    @property
    def known(self) -> int:
        """Customers of whom is known what they got; none where the records have no waits."""
        return self.served + self.gone if self.served else 0

    def __add__(self, other: BranchFigures) -> BranchFigures:
        return BranchFigures(*(one + two for one, two in zip(astuple(self), astuple(other), strict=True)))


@dataclass(frozen=True)
class BranchMonth:
    """A branch in a month."""

    name: str  # as the records have it
    path: Path  # its map
    came: Mapping[date, int] = field(default_factory=dict)  # customers by date
    figures: BranchFigures = BranchFigures()  # of the month
    figures_before: BranchFigures = BranchFigures()  # of the month before
    diagnosis: Diagnosis | None = None  # why it got worse or better; None where there are too few days
    # first and last of the days from which its map is made; None where none could be made
    dates: tuple[date, date] | None = None
    trust: Trust | None = None  # how far the map can be trusted
    # verdict on the map before, by the days that it had not seen; None where there are none
    again: AnyVerdict | None = None
    changes: tuple[Change, ...] = ()  # what is other in it than a few weeks ago
    renewal: Renewal | None = None  # what became of the map before; None where there was none
    problem: str = ""  # why its map stays as it is; empty where it was made
    limitations: tuple[Limitation, ...] = ()  # structures in its records that the map cannot represent
    quality: tuple[Finding, ...] = ()  # rules that changed or left out rows of its records


def read_branch(path: Path, files: Sequence[Path], how: Asked, language: Language | None) -> Records | str:
    """Read a branch's records once for all that is made of them; or say why they cannot be read."""
    try:
        return replace(read_for_map(path, files, language, **how), sources=(RECORDS,))
    except InputError as error:
        return error.problems[0].sentence


def customers_by_date(records: Records) -> dict[date, int]:
    """Who came on all days, odd ones as well."""
    tickets = records.log.tickets
    came = tickets.filter("begins") if "begins" in tickets.columns else tickets
    return dict(came.group_by("date").len().sort("date").iter_rows())


def month_of_branch(
    name: str,
    path: Path,
    records: Records,
    months: tuple[Month | None, Month | None],
    since: date,
    language: Language | None,
) -> BranchMonth:
    """Look at a branch's month, try its map on the days that it has not seen, and make it again.

    Parameters
    ----------
    months : the one before, and this one; None where the records have too few days for one.
    since : day from which on the branch is as the last change left it that was told in a month before.
    """
    customers = with_missing(as_visits(records.log.tickets), pl.String, ("rating",))
    if not records.log.tickets["wait_s"].count():
        customers = customers.with_columns(wait_s=pl.lit(None, pl.Float64))  # unknown ones add up to 0
    changes = records.log.changes
    before, figures = (BranchFigures.of(customers, month) for month in months)
    diagnosis = None
    if records.kind is LogKind.TICKETS:
        hours = [change for change in changes if change.what in (Changed.OPENING, Changed.CLOSING)]
        if months[1] is not None:
            diagnosis = diagnosed(in_minutes(records.log.tickets), months[1], hours, since)
        begins = [
            since,
            *(change.since for change in changes),
            *(diagnosis.lasting_since if diagnosis else ()),
        ]
        is_as_today = pl.col("date") >= (lasting_since(begins, records.rows["date"]) or date.min)
        records = replace(records, rows=records.rows.filter(is_as_today))
    branch = BranchMonth(name, path, customers_by_date(records), figures, before, diagnosis, changes=changes)
    again, tested = _tested(path, records)
    try:
        made = maps_from_log(records, path, name=name, language=language, tested=tested)
    except InputError as error:
        return replace(branch, again=again, problem=error.problems[0].sentence)
    dates = made.fit.dates[0], made.fit.dates[-1]
    outside = Finding(
        marked("an arrival outside the map's hours"), made.fit.days.outside, marked("left out"), ""
    )
    return replace(
        branch,
        dates=dates,
        trust=made.trust,
        again=again,
        renewal=made.renewal,
        limitations=tuple(made.fit.limitations),
        quality=(*made.quality, *([outside] if outside.rows else [])),
    )


def _tested(path: Path, records: Records) -> tuple[AnyVerdict | None, AnyVerdict | Trust | None]:
    """Judge a map by days later than those from which it was made, and tell how far the next can be trusted.

    None: nothing is known of the one or the other. A map of the same days is as it was judged; one that has
    lost its data files cannot be tried, and is made again.
    """
    try:
        journey = load_journey(path)
        fitted = fitted_days(journey)
        if not fitted:
            return None, None
        if set(fitted) == set(records.rows.filter("usual_day")["date"]):
            return None, journey.trust
        replay = Replay(first=fitted[-1] + timedelta(1), replications=_REPLICATIONS)
        again = judged(tried_on(records, journey, replay, fitted[-1]))
    except InputError:
        return None, None
    is_as_before = (records.rows["date"] < again.test.dates[0]).any()
    return again, again if is_as_before and again.fits(again=True) is not None else None


# -- all branches -----------------------------------------------------------------------------------------

_TOLD_FOR = timedelta(weeks=6)
"""So long a change is news: it is told from two weeks on, and once a month."""

_TOLD_AS = {
    Kind.PEOPLE: (Changed.PEOPLE,),
    Kind.CUSTOMERS: (Changed.SHARE,),
    Kind.HOURS: (Changed.OPENING, Changed.CLOSING),
}
"""Changes that need no sentence where they are why a branch got worse or better."""


@dataclass(frozen=True)
class Told:
    """A branch that got worse or better, and the main reason."""

    branch: BranchMonth
    cost: Cost


@dataclass(frozen=True)
class BankMonth:
    """A month of a bank."""

    folder: Path
    branches: tuple[BranchMonth, ...]  # by name
    outcomes: tuple[Outcome, ...] = ()  # of what was done in them
    # what is wrong with questions about them that cannot be asked, by file
    problems: Mapping[str, str] = field(default_factory=dict)
    # of the last weeks on which more or fewer came to most branches than usual: by how much
    days: Mapping[date, float] = field(default_factory=dict)
    # since when more or fewer come to most branches; None: as many as before
    everywhere: Change | None = None
    month: Month | None = None  # None where no calendar month has enough recorded days
    month_before: Month | None = None  # None where there are none before it
    settings: BankSettings = field(default_factory=BankSettings)
    heirs: tuple[Heir, ...] = ()  # branches to which the customers of closed ones go

    @property
    def told(self) -> list[Told]:
        """Branches that got worse, or if none did, better: first those that still are, by customers."""
        for sign in (1, -1):
            told = [
                Told(branch, cost)
                for branch in self.branches
                if branch.diagnosis is not None and (cost := branch.diagnosis.main_cost(sign)) is not None
            ]
            if told:
                return sorted(told, key=lambda one: (one.cost.is_over, -abs(one.cost.a_day)))
        return []


def month_of_bank(
    folder: str | Path,
    *,
    columns: Mapping[str, str] | None = None,
    zone: str | None = None,
    date_order: DateOrder | None = None,
    language: Language | None = None,
    say: Callable[[str], None] = lambda _: None,
    progress: Callable[[int, int], None] = lambda _done, _all: None,
) -> BankMonth:
    """Make the map of every branch from the exports in a bank's folder; what people typed stays.

    Parameters
    ----------
    folder : with the exports in ``records/``.
    columns, zone, date_order : see `read_log`.
    language : of new maps; None: that of the records.
    say : told what is being done.
    progress : told with how many of how many branches that is done.

    Raises
    ------
    InputError
        There are no exports, some cannot be read, or somebody else is making the maps.
    """
    folder = Path(folder)
    with alone_in(folder), TemporaryDirectory() as workplace:
        settings = settings_of(folder)
        # The name that the map of a branch keeps, by the name in records since it moved.
        former = {new: old for old, new in settings.moved.items()}
        tables = read_files(
            exports_in(folder),
            zone,
            lambda files, _: rows_by_branch(files, LAYOUTS, columns or {}, folder / RECORDS, former),
        )
        # What somebody named holds for the branches that have it.
        lacking = [
            name for name in (columns or {}).values() if not any(of.have(name) for of in tables.values())
        ]
        if lacking:
            known = [name for of in tables.values() for table in of.tables for name in table.columns]
            problem = "no export has such a column"
            raise InputError.at("--column", problem, lacking[0], nearest(lacking[0], [*dict.fromkeys(known)]))
        with pool_for(None) as pool:

            def finished(futures: Mapping[str, Future[T]]) -> dict[str, T]:
                for done, _ in enumerate(as_completed(futures.values()), 1):
                    progress(done, len(futures))
                return {name: future.result() for name, future in futures.items()}

            say(filled("reading the records"))
            progress(0, len(tables))
            read = {}
            for number, (name, rows) in enumerate(sorted(tables.items())):
                own = {key: column for key, column in (columns or {}).items() if rows.have(column)}
                how = Asked(columns=own, zone=zone, date_order=date_order)
                files = _written(rows, Path(workplace), number)
                read[name] = pool.executor.submit(read_branch, map_of(folder, name), files, how, language)
            records = finished(read)
            readable = {name: of for name, of in records.items() if isinstance(of, Records)}
            came = {name: customers_by_date(of) for name, of in readable.items()}
            month = month_of(came, settings.target_wait)
            before = None if month is None else month_of(came, settings.target_wait, before=month.first)
            told = {} if month is None else told_since(folder, month.first)
            say(filled("making the maps"))
            made = {}
            for name, of in readable.items():
                months, since = (before, month), told.get(name, date.min)
                branch = (name, map_of(folder, name), of, months, since, language)
                made[name] = pool.executor.submit(month_of_branch, *branch)
            branches = [*finished(made).values()]
            branches += [
                BranchMonth(name, map_of(folder, name), problem=of)
                for name, of in records.items()
                if isinstance(of, str)
            ]
            branches = [replace(one, quality=(*tables[one.name].findings, *one.quality)) for one in branches]
            outcomes, problems = _outcomes(folder, branches, readable, pool.executor)
        month_of_all = BankMonth(
            folder,
            tuple(sorted(branches, key=lambda branch: branch.name)),
            tuple(outcomes),
            problems | left_over(folder, former),
            month=month,
            month_before=before,
            settings=settings,
            heirs=tuple(heirs(came)),
        )
        return _with_news(month_of_all)


def _outcomes(
    folder: Path, branches: Sequence[BranchMonth], records: Mapping[str, Records], executor: Executor
) -> tuple[list[Outcome], dict[str, str]]:
    """What came of options that were done, and what is wrong with questions that cannot be asked, by file."""
    maps = {branch.path for branch in branches if branch.path.is_file()}
    done_in, problems = done_options(folder, maps)
    groups = {name for path in maps for name in read_document(path).data.get("staff", ())}
    problems |= unknown_wages(folder, groups)
    busy = sum((Counter(branch.came) for branch in branches if branch.path not in done_in), Counter[date]())
    futures = {
        branch.name: executor.submit(
            outcomes_of, branch.name, branch.path, records[branch.name], done_in[branch.path], busy
        )
        for branch in branches
        if branch.path in done_in and branch.name in records
    }
    outcomes = list[Outcome]()
    for name, future in futures.items():
        try:
            outcomes += future.result()
        except InputError as error:  # days before lack what a change of today names
            problems[name] = error.problems[0].sentence
    return outcomes, problems


def _with_news(month: BankMonth) -> BankMonth:
    """The month with what only a look at all branches tells, and no changes of long ago."""
    came = {branch.name: branch.came for branch in month.branches if branch.came}
    beside = beside_others(came, {branch.name: branch.changes for branch in month.branches})
    since = max((day for by_date in came.values() for day in by_date), default=date.max) - _TOLD_FOR
    told = {one.branch.name: _TOLD_AS.get(one.cost.cause.kind, ()) for one in month.told}
    told |= {heir.branch: (*told.get(heir.branch, ()), Changed.SHARE) for heir in month.heirs}
    branches = []
    for branch in month.branches:
        changes = [*branch.changes, *([beside.alone[branch.name]] if branch.name in beside.alone else [])]
        news = [
            change
            for change in changes
            if change.since > since and change.what not in told.get(branch.name, ())
        ]
        branches.append(replace(branch, changes=tuple(news)))
    everywhere = beside.everywhere if beside.everywhere and beside.everywhere.since > since else None
    days = {day: by for day, by in beside.days.items() if day > since}
    return replace(month, branches=tuple(branches), days=days, everywhere=everywhere)


def _written(branch: BranchRows, folder: Path, number: int) -> list[Path]:
    """The records of one branch as files of their own, in a folder with the names of their columns."""
    own = folder / str(number)
    own.mkdir()
    if branch.names:
        (own / OWN_NAMES).write_text(to_yaml(branch.names), encoding="utf-8")
    files = [own / f"{at}.parquet" for at, _ in enumerate(branch.tables)]
    for file, rows in zip(files, branch.tables, strict=True):
        rows.write_parquet(file)
    return files


# -- what was said of a month, for whoever was not there --------------------------------------------------

_SINCE = "since"
"""Key under which the file has, by first day of a month, since when branches are another."""


@dataclass(frozen=True)
class ToldEffect:
    """What a change did to the customers served in time, in a hundred."""

    name: str
    since: str
    low: float
    change: float
    high: float
    promised: float | None  # None where nobody had asked
    verdict: str  # beside what was promised, in words; empty where nothing was


@dataclass(frozen=True)
class ToldSection:
    """Sentences of one kind, such as ``changed``, with their heading."""

    kind: str
    heading: str
    texts: tuple[str, ...]


@dataclass(frozen=True)
class ToldFigures:
    """What the customers of each branch got, in cells."""

    title: str
    head: tuple[str, ...]
    rows: tuple[tuple[str, ...], ...]


@dataclass(frozen=True)
class ToldMonth:
    """A month in one language."""

    bank: str
    summary: str  # how many branches got worse, and which
    effects: tuple[ToldEffect, ...]  # of what was done
    sections: tuple[ToldSection, ...]  # the most urgent first
    # why they did, and whom to call; empty where an earlier version told the month, as is what follows
    reasons: tuple[str, ...] = ()
    figures: ToldFigures | None = None


def keep_month(month: BankMonth, told: Callable[[], ToldMonth]) -> None:
    """Keep what ``told`` says of a month, in every language, in place of the month before.

    Since when each branch is another is kept for all months, as the next one is held to the days since then.
    """
    texts: dict[str, Any] = {}
    for language in LANGUAGES:
        with speaking(language):
            texts[language] = asdict(told())
    since = _kept(month.folder).get(_SINCE, {})
    if month.month is not None:
        lasting = {
            branch.name: max(days).isoformat()
            for branch in month.branches
            if branch.diagnosis is not None and (days := branch.diagnosis.lasting_since)
        }
        since = {**since, month.month.first.isoformat(): lasting}
    write_json(_file(month.folder), {**texts, _SINCE: since})


def told_since(bank: Path, before: date) -> dict[str, date]:
    """Since when branches are as the last change left them that was told before a month, by name."""
    since: dict[str, date] = {}
    for first, branches in sorted(_kept(bank).get(_SINCE, {}).items()):
        if date.fromisoformat(first) < before:
            since |= {name: date.fromisoformat(day) for name, day in branches.items()}
    return since


def kept_month(bank: Path) -> ToldMonth:
    """What was said of the last month, in the language that is spoken.

    Raises
    ------
    InputError
        Nothing was, or the file cannot be read.
    """
    try:
        return TypeAdapter(ToldMonth).validate_python(_kept(bank)[spoken_language()])
    except (KeyError, ValidationError):
        problem = "there is no month to report on yet"
        raise InputError.at(str(bank), problem, "", "first use journeysim fit on this folder") from None


def kept_changes(bank: Path) -> tuple[str, ...]:
    """What the last month said of changes in the branches; nothing where none was made."""
    try:
        month = kept_month(bank)
    except InputError:
        return ()
    return (
        *month.reasons,
        *(text for part in month.sections if part.kind == "changed" for text in part.texts),
    )


def _kept(bank: Path) -> dict[str, Any]:
    """The file of the last month; empty where there is none that can be read."""
    try:
        kept = json.loads(_file(bank).read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return {}
    return kept if isinstance(kept, dict) else {}


def _file(bank: Path) -> Path:
    return bank / MADE / "month.json"
