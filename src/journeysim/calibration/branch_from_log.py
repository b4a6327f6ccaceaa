"""From the files of a ticket machine to a map of the branch: all that ``journeysim fit`` does."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Unpack

import polars as pl
from pydantic import ValidationError

from journeysim.calibration.estimation.arrival_rates import closes_on_holidays
from journeysim.calibration.estimation.change_points import lasting_since, renamed_in_maps
from journeysim.calibration.estimation.fit import BranchFit
from journeysim.calibration.logs.records import (
    Asked,
    DataFrame,
    Log,
    day_named,
    in_a_file,
)
from journeysim.calibration.logs.roster_files import rostered
from journeysim.calibration.maps.bank_folder import folder_for, is_bank, settings_of
from journeysim.calibration.maps.fitted_map import write_map
from journeysim.calibration.maps.map_entries import (
    in_words_for,
    in_words_of_map,
    language_by_names,
    language_of,
    named_in,
)
from journeysim.calibration.maps.map_routes import find_reachable
from journeysim.calibration.maps.merge_edits import (
    Renewal,
    beside,
    renewed_map,
    with_wages,
    written_last,
)
from journeysim.calibration.validation.backtest import Replay
from journeysim.calibration.validation.log_kinds import LogKind, Records, headings, read_records
from journeysim.calibration.validation.prediction import AnyVerdict, last_days_again, trust_in_fit
from journeysim.calibration.validation.ratings import Ratings, compare_ratings, own_rating
from journeysim.errors import InputError
from journeysim.files import make_folder, write_whole
from journeysim.journey import (
    Journey,
    Trust,
    find_time_zone_country,
    get_nested,
    is_supported_country,
    load_journey,
    parse_journey,
    read_document,
    use_recorded_days,
)
from journeysim.language import Language, filled, in_a_row, marked, said_in, speaking
from journeysim.scenario import to_yaml
from journeysim.tables import DateOrder, Finding, unguard_table, write_csv


@dataclass(frozen=True)
class MadeMaps:
    """A map made from a log."""

    path: Path  # the map; it holds the recorded days and a usual day
    recorded_days: Path  # a second map, of the recorded days alone
    log: Log  # how it was read and cleaned
    fit: BranchFit  # every number found
    # verdict on the last days, predicted from those before; None where nobody knows how long people
    # waited, or where the days before are too few
    again: AnyVerdict | None
    trust: Trust | None  # how far the map can be trusted; None where nobody knows how long people waited
    language: Language = "en"  # of the map
    renewal: Renewal | None = None  # what became of the map that was there before; None where there was none
    before: Path | None = None  # that map, kept
    since: date | None = None  # first day of the map, as the branch was another before; None: it has all days

    @property
    def journey(self) -> Journey:
        """The map, to be changed and run."""
        return load_journey(self.path)

    @cached_property
    def ratings(self) -> Ratings | None:
        """What customers tapped, held against the map; None where nobody rated."""
        if not self.fit.lines:
            return None
        names = {} if self.renewal is None else self.renewal.names
        return compare_ratings(self.journey, in_words_of_map(self.fit.steps, names))

    @property
    def quality(self) -> tuple[Finding, ...]:
        """Every rule that changed or left out rows: those of cleaning, then those of the fit."""
        fit, reachable = self.fit, find_reachable(self.fit)
        if not (unreachable := [name for name in fit.places if name not in reachable]):
            return self.log.quality
        rows = int(fit.steps["place"].is_in(unreachable).sum())
        rule = marked("an activity that no route in the map leads to")
        return (*self.log.quality, Finding(rule, rows, marked("left out"), in_a_row(unreachable)))

    @property
    def usual_day(self) -> Path:
        """The map that can also answer what the recorded days cannot hold."""
        return self.path


def maps_from_log(
    paths: str | Path | Iterable[str | Path] | DataFrame | Records,
    out: str | Path | None = None,
    *,
    columns: Mapping[str, str] | None = None,
    zone: str | None = None,
    date_order: DateOrder | None = None,
    until: date | str | None = None,
    roster: Path | None = None,
    place: str | None = None,
    language: Language | None = "en",
    by_speed: bool = False,
    name: str | None = None,
    may_ask: bool = False,
    tested: AnyVerdict | Trust | None = None,
    say: Callable[[str], None] = lambda _: None,
    progress: Callable[[int, int], None] | None = None,
) -> MadeMaps:
    """Read logs, estimate all that a map needs, and write the map, with its recorded days alone beside it.

    What people typed into a map that is there already stays; see `renewed_map`.

    Parameters
    ----------
    paths, columns, zone, date_order, until : see `read_log`; logs of steps and what displays showed are read
        as well. Or records of `read_for_map`.
    out : the map to be written; its data files go beside it. None: a folder that goes when Python ends, as
        `MadeMaps.journey` is all that is wanted.
    roster : the real one; see `rostered`. None: told from the log.
    place : which branch, where the records have several.
    by_speed : see `fit_branch`.
    name : of the branch; by default as the records call it, else as the map's file is called.
    language : of the map's comments and own names; None: see `language_of`.
    may_ask : whether somebody can answer which meaning of the columns is right, where the numbers doubt it;
        else the map is made, and `Log.doubt` says so.
    tested : how far the map can be trusted, or the verdict that tells; None: it is tested on its last days.
    say : told what is being done.
    progress : told how many of how many days are simulated.

    Raises
    ------
    InputError
        The logs cannot be read, or hold too little.
    OpenQuestion
        That question.
    """
    out, last = _own_folder() / "my-branch.yaml" if out is None else Path(out), day_named("until", until)
    if isinstance(paths, DataFrame):
        paths = in_a_file(paths, _own_folder()).path
    _typed_in(out)  # says what cannot be read before the work, not after it
    records = paths
    if not isinstance(records, Records):
        asked = Asked(columns=columns, zone=zone, date_order=date_order, until=last, place=place)
        records = read_for_map(out, records, language, say, **asked)
    if may_ask and records.log.doubt is not None and records.log.doubt.answers:
        raise records.log.doubt.question()
    records = replace(records, by_speed=by_speed)
    dates = records.log.tickets["date"].unique().to_list()
    since = lasting_since((change.since for change in records.log.changes), records.log.tickets["date"])
    if since is not None:
        records = replace(records, rows=records.rows.filter(pl.col("date") >= since))
    language = in_words_for(records.log, language_of(records.log, out) if language is None else language)
    say(said_in(language, filled("estimating from {:,} rows", records.rows.height)))
    fit = named_in(language, records.fit())
    if records.country:
        days = replace(fit.days, on_holidays=not closes_on_holidays(dates, records.country))
        fit = replace(fit, days=days)
    if roster is not None and records.kind is not LogKind.DISPLAYS:
        presence = rostered(roster, fit.steps, fit.presence, fit.groups, date_order)
        fit = replace(fit, presence=presence, told_by_services=False)
    again, trust = (None, tested) if isinstance(tested, str) else (tested, None)
    if fit.lines and tested is None:
        say(said_in(language, filled("predicting the last days from those before")))
        replay = Replay(roster=roster, date_order=date_order, progress=progress)
        again = last_days_again(fit, records, replay)
    if fit.lines and trust is None:
        trust = trust_in_fit(fit, again)
    say(said_in(language, filled("writing the map")))
    with TemporaryDirectory() as folder:
        made = write_map(
            Path(folder) / out.name,
            fit,
            records.sources,
            recorded=(fit.steps, fit.presence),
            stem=str((folder_for(out) / out.stem).relative_to(out.parent)),
            name=name or records.log.place or None,
            language=language,
            trust=trust,
            rating=own_rating(fit.steps),
        )
        journey, renewal, before = _put_in_place(made, out, records.log.renamed)
        recorded_days = _write_recorded_days(journey, out)
    return MadeMaps(
        out, recorded_days, records.log, fit, again, trust, journey.spoken(), renewal, before, since
    )


_FOLDERS: list[TemporaryDirectory[str]] = []
"""Of maps that nobody wanted to keep: their data files are read as long as somebody may change them."""


def _own_folder() -> Path:
    _FOLDERS.append(TemporaryDirectory())
    return Path(_FOLDERS[-1].name)


def read_for_map(
    out: Path,
    paths: str | Path | Iterable[str | Path],
    language: Language | None,
    say: Callable[[str], None] = lambda _: None,
    **asked: Unpack[Asked],
) -> Records:
    """Read and clean records of a branch, whose map tells its country and language; see `maps_from_log`."""
    # Until it is read, a log tells its language by the names of its columns alone.
    spoken = language or language_by_names(out, headings(paths))
    say(said_in(spoken, filled("reading and cleaning")))
    with speaking(spoken):
        return read_records(paths, country=_country(out, asked.get("zone"), spoken), **asked)


def _country(path: Path, zone: str | None, language: str) -> str:
    """Country of a branch: that of the map in place of a new one, else by its time zone or language."""
    typed = read_document(path).data.get("country", "") if path.is_file() and path.stat().st_size else ""
    country = typed or find_time_zone_country(zone or "") or ("CN" if language == "zh" else "")
    return country if country and is_supported_country(country) else ""


def _typed_in(path: Path) -> str | None:
    """Text of the map that is there; None without one.

    Raises
    ------
    InputError
        It is no map, so that nobody can tell what people typed.
    """
    if not path.is_file() or not path.stat().st_size:
        return None
    try:
        Journey.model_validate(read_document(path).data)
    except ValidationError:
        load_journey(path)  # says where, and how to mend it
    return path.read_text(encoding="utf-8-sig")


def _put_in_place(
    made: Path, out: Path, new_needs: Mapping[str, str]
) -> tuple[Journey, Renewal | None, Path | None]:
    """Put a map and its data files where they belong; what people typed into the map that is there stays.

    Parameters
    ----------
    made : the map that follows from the records alone, in a folder with its data files and nothing else.
    new_needs : see `Log.renamed`.

    Returns
    -------
    The new map; what became of the one before, and where it is kept; None where there was none.
    """
    typed, written = _typed_in(out), made.read_text(encoding="utf-8")
    wages = settings_of(out.parent).wages if is_bank(out.parent) else {}
    renewal = before = None
    if typed is None:
        written = with_wages(written, wages)
        made.write_text(written, encoding="utf-8")
    else:
        fitted, needs = written_last(out), read_document(made).data["needs"]
        if needs.keys() - read_document(out).data["needs"].keys() - {*new_needs.values()}:
            with suppress(InputError):  # its data files may be gone
                last = parse_journey(fitted or typed, str(out), out.parent)
                new_needs = {**renamed_in_maps(last, load_journey(made)), **new_needs}
        renewal = renewed_map(fitted, typed, written, new_needs=new_needs, wages=wages)
        written = renewal.written
        made.write_text(renewal.text, encoding="utf-8")
        # The next one takes its place, unless it may hold what people typed.
        places = (beside(out, f"before-{number}") for number in count(1))
        before = (
            beside(out, "before")
            if renewal.is_known
            else next(place for place in places if not place.exists())
        )
    try:
        if renewal is not None:
            _rename_customers(made, renewal)
        journey = load_journey(made)
    except InputError as error:
        problem, first = (
            "the records lead to a map that cannot be used, so none was written",
            error.problems[0],
        )
        if renewal is not None:
            problem = (
                "the new map would not run with what was typed into the old one, so the old one was kept"
            )
        reason = filled("{path}: {problem}", path=first.path, problem=first.sentence)
        raise InputError.at(str(out), problem, reason) from None
    make_folder(folder_for(out))
    if typed != _typed_in(out):
        raise InputError.at(
            str(out), "somebody has just saved this map, so it was not changed", "", "run the command again"
        )
    if before is not None:
        write_whole(before, out.read_bytes())
    for file in sorted(made.parent.rglob("*"), key=made.__eq__):  # the map last
        if file.is_file():
            write_whole(out.parent / file.relative_to(made.parent), file.read_bytes())
    write_whole(beside(out, "fitted"), written.encode())
    return journey, renewal, before


def _rename_customers(path: Path, renewal: Renewal) -> None:
    """Call the needs and segments of recorded customers as the map does, and leave out all others."""
    known = read_document(path).data
    file = path.parent / get_nested(known, ("recorded", "arrivals", "from_log", "file"))
    rows = unguard_table(pl.read_csv(file, infer_schema=False))
    rows = in_words_of_map(rows, renewal.names).filter(
        pl.col(column).is_in([*known.get(f"{column}s", ())]) for column in ("need", "segment")
    )
    write_csv(file, rows)


def _write_recorded_days(journey: Journey, path: Path) -> Path:
    """Write the recorded days of a map as a map of their own beside it, for programs that know only these."""
    if is_bank(path.parent):
        return path
    recorded = path.with_name(f"{path.stem}-recorded{path.suffix}")
    write_whole(recorded, to_yaml(use_recorded_days(journey.document).data).encode())
    return recorded
