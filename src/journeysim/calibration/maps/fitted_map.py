"""The map of a branch as its records show it, with a comment at every number that says what it rests on."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import TypeVar

import polars as pl

from journeysim.calibration.estimation.fit import BranchFit, Place, columns_of_lengths, customers_table
from journeysim.calibration.estimation.likelihoods import Measured, Patience
from journeysim.calibration.estimation.presence import Presence
from journeysim.calibration.estimation.routes import Turned
from journeysim.calibration.estimation.service_times import ANY, Service
from journeysim.calibration.maps.map_entries import Entry, as_key, entry, map_text
from journeysim.calibration.maps.map_routes import build_outcome_sections, build_route_entries, find_reachable
from journeysim.calibration.maps.map_values import (
    format_assumption,
    format_distribution,
    format_duration,
    format_interval,
    format_intervals,
    join_clauses,
    rounded_shares,
)
from journeysim.calibration.maps.usual_rosters import usual_rosters
from journeysim.errors import InputError
from journeysim.files import make_folder, write_whole
from journeysim.journey import (
    LIMITATION_TEXTS,
    TRUST_TEXTS,
    Trust,
    format_date_range,
    format_span,
    format_weekdays_key,
    group_weekdays,
    parse_leniently,
)
from journeysim.language import Language, LanguageOfMap, _, marked, speaking, spoken_language
from journeysim.tables import write_csv
from journeysim.units import FloatArray, show_time

T = TypeVar("T")
_COMMENT_WIDTH = 108
_ASIDE_AT = 34
"""Column in which the comments of the first lines begin."""
_UNNAMED = marked("My branch")
"""Name of a branch for which nobody chose one."""


def write_map(
    path: Path,
    fit: BranchFit,
    sources: Sequence[str],
    *,
    recorded: tuple[pl.DataFrame, Presence] | None = None,
    stem: str | None = None,
    name: str | None = None,
    language: Language | None = None,
    trust: Trust | None = None,
    rating: Measured | None = None,
) -> Path:
    """Write a map with the data files that it names.

    Parameters
    ----------
    path : of the map; data files go beside it.
    sources : names of the logs.
    recorded : customers (see `as_steps`) and who was on duty on the recorded days; None: a usual day alone.
    stem : with which names of data files begin, perhaps with a folder; by default that of the map.
    name : of the branch; by default as the map's file is called.
    language : of the comments, and of what a run of the map says.
    trust : how far the map can be trusted.
    rating : see `own_rating`.

    Returns
    -------
    ``path``.
    """
    with speaking(language):
        folder, stem = path.parent, stem or path.stem
        make_folder((folder / stem).parent)
        if curves := _patience_curves(fit):
            write_csv(folder / f"{stem}-patience.csv", pl.DataFrame(curves), float_precision=1)
        if recorded is not None:
            tickets, presence = recorded
            customers = customers_table(tickets, fit, columns_of_lengths(fit, find_reachable(fit)))
            write_csv(folder / f"{stem}-arrivals.csv", customers)
            roster = presence.within(fit.days.hours).table(fit.days.hours)
            write_csv(folder / f"{stem}-roster.csv", roster, time_format="%H:%M")
        if name is None:
            name = Path(stem).name.replace("-", " ").replace("_", " ").capitalize()
            name = _(name) if name == _UNNAMED else name
        text = MapText(fit, name, sources, stem, recorded is not None, trust, rating)
        write_whole(path, str(text).encode())
        return path


def write_trust(path: Path, trust: Trust) -> None:
    """Write into a map how far it can be trusted; all else stays as it is.

    Raises
    ------
    InputError
        The map has not each of its sections on lines of their own.
    """
    text = path.read_bytes().decode("utf-8-sig")
    (written,) = _at_top("trust", trust, _(TRUST_TEXTS[trust])).lines()
    new, count = re.subn(r"(?m)^([\"']?)trust\1 *:[^\r\n]*", lambda _: written, text, count=1)
    if not count:
        line_end = "\r\n" if "\r\n" in text else "\n"
        new = line_end.join([text.rstrip(), written, ""])
    document, problems = parse_leniently(new, str(path))
    if problems or document.data.get("trust") != trust:
        raise InputError.at(
            str(path), "a map with each section on its own line is required", "", f"trust: {trust}"
        )
    write_whole(path, new.encode())


@dataclass(frozen=True)
class MapText:
    """A map as text; its sections are methods, in the order in which they stand."""

    fit: BranchFit
    name: str  # of the branch
    sources: Sequence[str]  # names of the logs
    stem: str  # with which names of data files begin
    recorded: bool  # whether it holds the recorded days beside the usual one
    trust: Trust | None
    rating: Measured | None

    def __str__(self) -> str:
        sections = [self._hours(), self._segments(), self._needs(), self._arrivals(), self._staff()]
        sections += [self._recorded()] if self.recorded else []
        sections += [self._queues(), self._touchpoints(), *build_outcome_sections(self.fit)]
        return map_text([*self._head(), *(replace(one, above=["", *one.above]) for one in sections)])

    def _comment(self, *sentences: str) -> list[str]:
        """Sentences on comment lines of their own."""
        text = " ".join(sentences)
        lines = textwrap.wrap(text, _COMMENT_WIDTH) if spoken_language() == "en" else sentences
        return [f"# {line}" for line in lines]

    def _file(self, what: str) -> str:
        """Name of a data file beside the map."""
        return as_key(f"{self.stem}-{what}.csv")

    def _assumption(self, sentence: str) -> list[str]:
        return [f"# {format_assumption(sentence)}"]

    def _head(self) -> Iterator[Entry]:
        fit = self.fit
        days = _("{:,} customers on {} usual days, {}.").format(
            fit.customers, len(fit.dates), format_date_range(fit.dates[0], fit.dates[-1])
        )
        above = [
            *self._comment(_("Fitted by journeysim from {}:").format(", ".join(self.sources))),
            *self._comment(days),
            *self._comment(
                _("Ranges in the comments are 95% confidence intervals."),
                _("What the records do not say is marked {}.").format(_("ASSUMED")),
            ),
            "",
        ]
        yield entry("journey", as_key(self.name), above=above)
        if spoken_language() != "en":
            yield entry("currency", "CNY")
            yield entry("language", spoken_language())
        if fit.days.country:
            yield _at_top("country", fit.days.country, _("holiday stands for its public holidays"))
        yield _at_top("assumed", "[]", _("arrivals and service times are measured"))
        if self.trust is not None:
            yield _at_top("trust", self.trust, _(TRUST_TEXTS[self.trust]))
        if fit.limitations:
            reasons = [line for kind in fit.limitations for line in self._comment(_(LIMITATION_TEXTS[kind]))]
            yield entry("limitations", f"[{', '.join(fit.limitations)}]", above=reasons)
        if self.rating is not None:
            aside = _("satisfied by the branch's own ratings, of {:,} who rated").format(self.rating.n)
            yield _at_top("rating", f"{self.rating.value:.4f}", aside)

    def _hours(self) -> Entry:
        days, aside = self.fit.days, _("half hours in which customers came")
        if days.outside:
            aside = _("{}; {} came at other times").format(aside, days.outside)
        opened = {weekday: days.opened(weekday) for weekday in days.hours}
        lines = [
            entry(format_weekdays_key(alike), ", ".join(map(format_span, spans)))
            for spans, alike in group_weekdays(opened).items()
        ]
        if not days.on_holidays:
            lines.append(entry("holiday", "closed", _("nobody came on any")))
        return _at_top("hours", "", aside, lines)

    # -- who comes -----------------------------------------------------------------------------------------

    def _segments(self) -> Entry:
        fit, segments = self.fit, []
        shares = rounded_shares([share.value for share in fit.segments.values()])
        for (segment, measured), rounded in zip(fit.segments.items(), shares, strict=True):
            aside = format_interval(measured, ".3f") if len(shares) > 1 else ""
            keys = [entry("share", f"{rounded:g}", aside), *self._priority("segment", segment)]
            if segment in fit.head_start_s:
                early = fit.head_start_s[segment]
                choices = _("from {:,} choices of whom to serve; {} s")
                keys.append(
                    entry(
                        "head_start",
                        format_duration(early.value),
                        choices.format(early.n, format_interval(early, ".0f")),
                    )
                )
            nobody = _("nobody gives up waiting; {}.").format(self._gave_up(segment))
            patience = self._patience(segment)
            end = [] if patience else self._assumption(nobody)
            segments.append(entry(as_key(segment), entries=[*keys, *patience], end=end))
        return entry("segments", entries=segments)

    def _patience(self, segment: str) -> list[Entry]:
        """How long people of a segment wait; nothing where nobody can tell."""
        known = self.fit.patience.get(segment)
        if not known:
            return []
        if list(known) == [ANY]:
            return [self._patience_of("patience", known[ANY], segment, ANY)]
        by_need = [self._patience_of(_key(need), patience, segment, need) for need, patience in known.items()]
        return [entry("patience", entries=[entry("by_need", entries=by_need)])]

    def _gave_up(self, segment: str) -> str:
        share = self.fit.gave_up.get(segment)
        if share is None or share.n == 0:
            return _("the records have no waits")
        count = round(share.value * share.n)
        return _("{:,} of {:,} customers did, too few to tell after how long").format(count, share.n)

    def _patience_of(self, key: str, patience: Patience, segment: str, need: str) -> Entry:
        count = round(patience.gave_up.value * patience.gave_up.n)
        gave_up = _("{:,} of {:,} gave up").format(count, patience.gave_up.n)
        if patience.fitted is None:
            column = as_key(_patience_column(segment, need))
            form = _("Kaplan-Meier curve, as the usual distributions are {:.0%} off").format(
                patience.largest_gap
            )
            file = f"{{file: {self._file('patience')}, column: {column}, unit: s}}"
            return entry(key, f"{{empirical: {file}}}", join_clauses(gave_up, form))
        return entry(
            key,
            f"{{{format_distribution(patience.fitted)}}}",
            join_clauses(gave_up, format_intervals(patience.fitted)),
        )

    def _needs(self) -> Entry:
        fit, needs = self.fit, []
        every = list(fit.start)
        nobody = Measured(0.0, 0.0, 0.0, 0)
        shares = {
            segment: dict(
                zip(every, rounded_shares([of_needs.get(need, nobody).value for need in every]), strict=True)
            )
            for segment, of_needs in fit.needs.items()
        }
        for need in every:
            own = {segment: of_needs[need] for segment, of_needs in shares.items()}
            known = {segment: of_needs[need] for segment, of_needs in fit.needs.items() if need in of_needs}
            aside = ", ".join(
                (f"{segment} " if len(own) > 1 else "") + format_interval(measured, ".4f")
                for segment, measured in known.items()
            )
            written = ", ".join(f"{as_key(segment)}: {share:g}" for segment, share in own.items())
            written = f"{next(iter(own.values())):g}" if len(own) == 1 else f"{{{written}}}"
            keys = [entry("share", written, aside), entry("start", as_key(fit.start[need]))]
            needs.append(entry(as_key(need), entries=[*keys, *self._priority("need", need)]))
        return entry("needs", entries=needs)

    def _priority(self, of: str, name: str) -> list[Entry]:
        rank = self.fit.priorities.rank(of, name)
        aside = _("inferred from who was served before people who had waited longer")
        return [] if rank is None else [entry("priority", str(rank), aside)]

    def _arrivals(self) -> Entry:
        days, rates_by_day, above = self.fit.days, [], list[str]()
        alike: Iterable[list[int]] = ([weekday] for weekday in days.per_hour)
        if days.pooled:
            alike = group_weekdays(days.hours).values()
            above = self._assumption(
                _("weekdays with the same hours are alike; there are too few days to tell.")
            )
        for weekdays in alike:
            rates = days.per_hour[weekdays[0]]
            customers = sum(rate.n for rate in rates.values())
            widest = max((rate.high - rate.value) / rate.value for rate in rates.values() if rate.value > 0)
            numbers = ", ".join(f"{show_time(minute)}: {rate.value:.1f}" for minute, rate in rates.items())
            above.append(
                "# " + _("{:,} customers; each number within {:.0%} or less").format(customers, widest)
            )
            rates_by_day.append(entry(format_weekdays_key(weekdays), f"{{{numbers}}}", above=above))
            above = []
        keys = [entry("per_hour", entries=rates_by_day)]
        factors = [
            entry(
                ", ".join(kind.terms),
                f"{kind.factor.value:.2f}",
                _("{} days: {}").format(kind.factor.n, format_interval(kind.factor, ".2f")),
            )
            for kind in days.others
        ]
        keys += [entry("day_factor", entries=factors)] if factors else []
        if days.day_cv is None:
            by_chance = _("days differ by chance alone (day_cv 0); there are too few to tell.")
            return entry("arrivals", entries=keys, end=self._assumption(by_chance))
        aside = _("beyond weekday and chance: {}, from {} days").format(
            format_interval(days.day_cv, ".3f"), days.day_cv.n
        )
        return entry("arrivals", entries=[*keys, entry("day_cv", f"{min(days.day_cv.value, 2):.3f}", aside)])

    # -- who serves ----------------------------------------------------------------------------------------

    def _staff(self) -> Entry:
        fit = self.fit
        if not fit.groups:
            nobody = _("nobody waits for staff; the records do not say when a step was ready.")
            return entry("staff", "{}", above=self._assumption(nobody))
        comment = (
            _("Who was on duty is inferred from who served whom, and when.")
            if fit.told_by_services
            else _("Who was on duty is as recorded.")
        )
        groups = []
        for group, lines in fit.groups.items():
            keys = [_roster(key, value) for key, value in self._rosters[group].items()]
            keys.append(entry("serves", f"[{', '.join(map(as_key, lines))}]"))
            if group in fit.time_factor:
                aside = _("people who take longer than the others for the same needs")
                keys.append(entry("time_factor", f"{fit.time_factor[group]:.2f}", aside))
            keys += [entry("takes", "longest_wait")] if group in fit.longest_wait else []
            groups.append(entry(as_key(group), entries=keys))
        return entry("staff", entries=groups, above=[f"# {comment}"])

    @cached_property
    def _rosters(self) -> dict[str, dict[str, str]]:
        fit = self.fit
        return usual_rosters(fit.presence, fit.groups, fit.days.hours) if fit.groups else {}

    def _recorded(self) -> Entry:
        fit = self.fit
        comment = self._comment(
            _("The recorded days, with all {:,} customers.").format(fit.customers),
            _(
                "Runs use these days. If an option asks for something that they do not "
                "show, such as longer hours or other arrival rates, runs use the usual day above."
            ),
        )
        lengths = [
            entry(as_key(touchpoint), as_key(column))
            for touchpoint, column in columns_of_lengths(fit, find_reachable(fit)).items()
        ]
        how_long = _("how long each customer was served, as the share of similar services that were shorter")
        log = [
            entry("file", self._file("arrivals")),
            entry("time", "arrived"),
            entry("segment", "segment"),
            entry("need", "need"),
            entry("observed", "{wait: wait_min, outcome: outcome}"),
            *([entry("service", "", how_long, lengths)] if lengths else []),
        ]
        groups = []
        for group, roster in self._rosters.items():
            key, usual = next(iter(roster.items()))
            file = f"{{file: {self._file('roster')}, day: date, time: from, count: {as_key(group)}}}"
            keys = [entry("count", file), _roster("usual" if key == "count" else key, usual)]
            groups.append(entry(as_key(group), entries=keys))
        arrivals = entry("arrivals", entries=[entry("from_log", entries=log)])
        staff = [entry("staff", entries=groups)] if groups else []
        return entry("recorded", entries=[arrivals, *staff], above=comment)

    # -- service -------------------------------------------------------------------------------------------

    def _queues(self) -> Entry:
        queues = [*map(self._queue, self.fit.lines)]
        return entry("queues", "" if queues else "{}", entries=queues)

    def _queue(self, line: str) -> Entry:
        rules = ["discipline: priority"] if line in self.fit.priorities.lines else []
        if line in self.fit.never_reneges:
            rules.append("patience: none")
        turned, aside = self.fit.turned.get(line, Turned()), ""
        if turned.room is not None:
            rules.append(f"capacity: {turned.room}")
        if turned.share is not None:
            rules.append(f"balk: {{at_length: {turned.at_length}, probability: {turned.share.value:.4f}}}")
            shares = format_interval(turned.share, ".4f")
            aside = _("{:,} found a line this long: {}").format(turned.share.n, shares)
        return entry(as_key(line), f"{{{', '.join(rules)}}}", aside)

    def _touchpoints(self) -> Entry:
        reached = find_reachable(self.fit)
        places = {name: place for name, place in self.fit.places.items() if name in reached}
        return entry("touchpoints", entries=[*map(self._touchpoint, places, places.values())])

    def _touchpoint(self, name: str, place: Place) -> Entry:
        needs, segments, language = frozenset(self.fit.start), frozenset(self.fit.segments), spoken_language()

        def by_segment(parts: Mapping[str, Service]) -> list[Entry]:
            return _by("segment", parts, segments, self._service)

        keys = [entry("stage", _("Serve"))]
        if place.line is not None:
            keys.append(entry("queue", as_key(place.line)))
            is_by_phone = isinstance(language, LanguageOfMap) and language.waiting == "phone"
            keys += [entry("channel", _("phone"))] if is_by_phone else []
        keys.append(entry("service", entries=_by("need", place.service, needs, by_segment)))
        if place.after is not None:
            aside = _("between two services while somebody waited")
            keys.append(entry("wrap_up", "", aside, self._service(place.after)))
        route, end = build_route_entries(place)
        return entry(as_key(name), entries=[*keys, *route], end=end)

    def _service(self, service: Service) -> list[Entry]:
        fitted = service.fitted
        aside = _("{:,} services; {}").format(fitted.mean_s.n, format_intervals(fitted))
        if fitted.mean_s.n == 0:
            aside = format_assumption(_("as long as elsewhere, as the records have no service times here"))
        written = format_distribution(fitted)
        if service.short is None:
            family, _colon, numbers = written.partition(": ")
            return [entry(family, numbers, aside)]
        share, short = service.short_share, format_duration(service.short_s)
        at_once = _("ended at once: {}").format(format_interval(service.short, ".4f"))
        parts = [
            f"  - {{share: {1 - share:.4f}, of: {{{written}}}}}    # {aside}",
            f"  - {{share: {share:.4f}, of: {{constant: {short}}}}}    # {at_once}",
        ]
        return [entry("mixture", below=parts)]


def _at_top(key: str, value: str, aside: str, entries: Iterable[Entry] = ()) -> Entry:
    """A key of the first lines, with its comment below those of the others."""
    written = f"{key}: {value}".rstrip()
    return replace(
        entry(key, value, entries=entries), comment=f"{'':{max(_ASIDE_AT - len(written), 0)}}# {aside}"
    )


def _roster(key: str, value: str) -> Entry:
    """A roster as `usual_rosters` has it: beside its key, or a line for each shift."""
    first, *lines = value.split("\n")
    return entry(key, first.strip(), below=lines)


def _key(name: str) -> str:
    return "other" if name == ANY else as_key(name)


def _patience_column(segment: str, need: str) -> str:
    """Name of the column that holds a curve of patience."""
    return f"{segment}, {need}" if need != ANY else segment


def _patience_curves(fit: BranchFit) -> dict[str, FloatArray]:
    """Curves of patience that no family follows, by column of their file, seconds."""
    return {
        _patience_column(segment, need): patience.curve_s
        for segment, by_need in fit.patience.items()
        for need, patience in by_need.items()
        if patience.fitted is None
    }


def _by(
    what: str, parts: Mapping[str, T], everybody: frozenset[str], write: Callable[[T], list[Entry]]
) -> list[Entry]:
    """One distribution, or one for each need or segment.

    Parameters
    ----------
    what : ``need`` or ``segment``.
    everybody : all of the map. It wants each named, also those that never come here; so the last one stands
        for the rest.
    write : entries of a part.
    """
    if len(parts) == 1:
        return write(next(iter(parts.values())))
    entries = []
    for number, (name, part) in enumerate(parts.items(), 1):
        stands_for_rest = number == len(parts) and name != ANY and parts.keys() != everybody
        key, aside = ("other", name) if stands_for_rest else (_key(name), "")
        entries.append(entry(key, "", aside, write(part)))
    return [entry(f"by_{what}", entries=entries)]
