"""Writing of a fitted map as YAML, with a comment on each value that gives the evidence for it."""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any, TypeVar

import polars as pl

from journeysim.calibration.estimation.fit import (
    BranchFit,
    TouchpointFit,
    build_customer_table,
    list_service_columns,
)
from journeysim.calibration.estimation.likelihoods import IntervalEstimate, PatienceFit
from journeysim.calibration.estimation.presence import Presence
from journeysim.calibration.estimation.service_times import ANY, ServiceFit
from journeysim.calibration.maps.coverage import describe_fitted_dates, describe_part_of_day
from journeysim.calibration.maps.map_routes import build_outcome_sections, build_route_entries, find_reachable
from journeysim.calibration.maps.map_values import (
    format_assumption,
    format_distribution,
    format_duration,
    format_interval,
    format_intervals,
    join_clauses,
    round_shares,
)
from journeysim.calibration.maps.queue_entries import build_queue_entry, build_speed_up_entries
from journeysim.calibration.maps.usual_rosters import build_typical_rosters, build_window_rosters
from journeysim.calibration.maps.window_entries import (
    add_window_touchpoints,
    build_window_queues,
    list_map_groups,
    name_first_touchpoint,
    name_map_queue,
    split_map_presence,
)
from journeysim.errors import InputError
from journeysim.journey.calendar.days import format_span
from journeysim.journey.checks.day_texts import format_weekdays_key, group_weekdays
from journeysim.journey.schema.limitations import LIMITATION_TEXTS
from journeysim.journey.yaml.editor import MapEntry, format_map, format_yaml_key, make_entry, set_line
from journeysim.journey.yaml.inner_map import extract_map, replace_map
from journeysim.journey.yaml.reader import parse_leniently
from journeysim.journey.yaml.scalars import TRUST_TEXTS, Trust
from journeysim.journey.yaml.spelling import respell_text
from journeysim.language import (
    Language,
    MapLanguage,
    _,
    get_language,
    gettext_noop,
    translate_lazy,
    translate_plural,
    use_language,
)
from journeysim.tables.csv_files import write_csv
from journeysim.utils.default_outputs import KEEP_RECEIPTS_ADVICE, claim_output
from journeysim.utils.files import make_folder, write_atomically
from journeysim.utils.overwriting import check_edit
from journeysim.utils.units import FloatArray, format_time

T = TypeVar("T")
_COMMENT_WIDTH = 108
_COMMENT_COLUMN = 34
"""Column at which the comments in the map's header start."""
_DEFAULT_NAME = gettext_noop("My branch")
"""Branch name used if the user did not choose one."""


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
    rating: IntervalEstimate | None = None,
) -> Path:
    """Write a journey map that was estimated from a log, together with its data files.

    Parameters
    ----------
    path : the map file. Data files are written next to it, under names that hold nothing else.
    sources : names of the logs.
    recorded : the customers (see `to_steps`) and the staff on duty on the recorded days. If None, the map has
        only a typical day.
    stem : prefix of the data file names, which can include a folder. Defaults to the stem of ``path``.
    name : name of the branch. Defaults to a name derived from the file name.
    language : language of the map's comments and of the output of its runs.
    trust : the map's trust rating.
    rating : share of satisfied customers; see `estimate_satisfied_share`.

    Returns
    -------
    ``path``.
    """
    check_edit(path, map(Path, sources))
    with use_language(language):
        folder, stem = path.parent, stem or path.stem
        make_folder((folder / stem).parent)
        files: dict[str, str] = {}

        def write_table(what: str, table: pl.DataFrame, **options: Any) -> None:
            with claim_output(folder / f"{stem}-{what}.csv") as file:
                write_csv(file, table, **options)
            files[what] = Path(stem).with_name(file.name).as_posix()

        if curves := _collect_patience_curves(fit):
            write_table("patience", pl.DataFrame(curves), float_precision=1)
        if recorded is not None:
            tickets, presence = recorded
            customers = build_customer_table(tickets, fit, list_service_columns(fit, find_reachable(fit)))
            write_table("arrivals", customers)
            roster = split_map_presence(fit, presence).within(fit.days.hours).table(fit.days.hours)
            write_table("roster", roster, time_format="%H:%M")
        if name is None:
            name = Path(stem).name.replace("-", " ").replace("_", " ").capitalize()
            name = _(name) if name == _DEFAULT_NAME else name
        text = MapRenderer(fit, name, sources, files, recorded is not None, trust, rating)
        write_atomically(path, str(text).encode())
        return path


def write_trust(path: Path, trust: Trust) -> None:
    """Write the rating of how well a journey map was validated into the map's file.

    Only the ``validation_status`` key changes.

    Raises
    ------
    InputError
        The map's sections do not each start on their own line.
    """
    check_edit(path)
    whole = path.read_bytes().decode("utf-8-sig")
    text = respell_text(extract_map(whole))
    key = "validation_status"
    (written,) = _build_header_entry(key, trust, _(TRUST_TEXTS[trust])).format_lines()
    new = set_line(text, key, written)
    document, problems = parse_leniently(new, str(path))
    if problems or document.data.get("validation_status") != trust:
        raise InputError.at(
            str(path), "a map with each section on its own line is required", "", f"{key}: {trust}"
        )
    write_atomically(path, replace_map(whole, new).encode())


@dataclass(frozen=True)
class MapRenderer:
    """A renderer that writes the parameters estimated from a log as a YAML journey map.

    It has one method per section, in file order.
    """

    fit: BranchFit
    name: str  # name of the branch
    sources: Sequence[str]  # names of the logs
    files: Mapping[str, str]  # the name of each data file, by its content
    has_recorded_days: bool  # whether the map holds the recorded days as well as the typical day
    validation_status: Trust | None
    observed_satisfaction: IntervalEstimate | None

    def __str__(self) -> str:
        sections = [
            self._build_hours(),
            self._build_segments(),
            self._build_needs(),
            self._build_arrivals(),
            self._build_staff(),
        ]
        sections += [self._build_recorded()] if self.has_recorded_days else []
        sections += [self._build_queues(), self._build_touchpoints(), *build_outcome_sections(self.fit)]
        entries = [*self._build_header(), *(replace(one, above=["", *one.above]) for one in sections)]
        return format_map(entries)

    def _format_comment(self, *sentences: str) -> list[str]:
        """Format sentences as full-line comments."""
        text = " ".join(sentences)
        lines = textwrap.wrap(text, _COMMENT_WIDTH) if get_language() == "en" else sentences
        return [f"# {line}" for line in lines]

    def _format_file_name(self, what: str) -> str:
        """Return the name of a data file that a journey map refers to, quoted for YAML."""
        return format_yaml_key(self.files[what])

    def _format_assumption(self, sentence: str) -> list[str]:
        return [f"# {format_assumption(sentence)}"]

    def _build_header(self) -> Iterator[MapEntry]:
        fit = self.fit
        template = translate_plural(
            "{:,} customers on {} usual day, {}.", "{:,} customers on {} usual days, {}.", len(fit.dates)
        )
        days = template.format(fit.customers, len(fit.dates), translate_lazy(describe_fitted_dates(fit)))
        above = [
            *self._format_comment(_("Fitted by journeysim from {}:").format(", ".join(self.sources))),
            *self._format_comment(days, *map(translate_lazy, describe_part_of_day(fit))),
            *self._format_comment(
                _("Ranges in the comments are 95% confidence intervals."),
                _("Values not found in the records are marked {}.").format(_("ASSUMED")),
            ),
            *self._format_comment(_(KEEP_RECEIPTS_ADVICE)),
            "",
        ]
        yield make_entry("journey", format_yaml_key(self.name), above=above)
        if get_language() != "en":
            yield make_entry("currency", "CNY")
            yield make_entry("language", get_language())
        if fit.days.country:
            yield _build_header_entry(
                "country", fit.days.country, _("its public holidays apply wherever the map says holiday")
            )
        yield _build_header_entry("assumed", "[]", _("arrivals and service times were measured, not assumed"))
        if self.validation_status is not None:
            yield _build_header_entry(
                "validation_status", self.validation_status, _(TRUST_TEXTS[self.validation_status])
            )
        if fit.limitations:
            reasons = [
                line for kind in fit.limitations for line in self._format_comment(_(LIMITATION_TEXTS[kind]))
            ]
            yield make_entry("limitations", f"[{', '.join(fit.limitations)}]", above=reasons)
        if self.observed_satisfaction is not None:
            note = _("share satisfied, from the ratings of {:,} of the branch's customers").format(
                self.observed_satisfaction.n
            )
            yield _build_header_entry(
                "observed_satisfaction", f"{self.observed_satisfaction.value:.4f}", note
            )

    def _build_hours(self) -> MapEntry:
        days, note = self.fit.days, _("the half hours in which customers arrived")
        if days.outside:
            note = _("{}; {} arrived at other times").format(note, days.outside)
        opened = {weekday: days.opened(weekday) for weekday in days.hours}
        lines = [
            make_entry(format_weekdays_key(weekday_groups), ", ".join(map(format_span, spans)))
            for spans, weekday_groups in group_weekdays(opened).items()
        ]
        if not days.on_holidays:
            lines.append(make_entry("holiday", "closed", _("no customers arrived on any public holiday")))
        return _build_header_entry("hours", "", note, lines)

    # -- customers -----------------------------------------------------------------------------------------

    def _build_segments(self) -> MapEntry:
        fit, segments = self.fit, []
        shares = round_shares([share.value for share in fit.segments.values()])
        for (segment, measured), rounded in zip(fit.segments.items(), shares, strict=True):
            note = format_interval(measured, ".3f") if len(shares) > 1 else ""
            keys = [make_entry("share", f"{rounded:g}", note), *self._build_priority("segment", segment)]
            if segment in fit.head_start_s:
                early = fit.head_start_s[segment]
                choices = _("from {:,} decisions on whom to serve next; {} s")
                keys.append(
                    make_entry(
                        "head_start",
                        format_duration(early.value),
                        choices.format(early.n, format_interval(early, ".0f")),
                    )
                )
            assumption = _("customers never abandon the queue; {}.").format(
                self._describe_abandonment(segment)
            )
            patience = self._build_patience(segment)
            end = [] if patience else self._format_assumption(assumption)
            segments.append(make_entry(format_yaml_key(segment), entries=[*keys, *patience], end=end))
        return make_entry("segments", entries=segments)

    def _build_patience(self, segment: str) -> list[MapEntry]:
        """Build the YAML entry for how long customers in a segment are willing to wait.

        Return an empty list if there is no estimate.
        """
        known = self.fit.patience.get(segment)
        if not known:
            return []
        if list(known) == [ANY]:
            return [self._build_patience_entry("patience", known[ANY], segment, ANY)]
        by_need = [
            self._build_patience_entry(_format_key(need), patience, segment, need)
            for need, patience in known.items()
        ]
        return [make_entry("patience", entries=[make_entry("by_need", entries=by_need)])]

    def _describe_abandonment(self, segment: str) -> str:
        share = self.fit.gave_up.get(segment)
        if share is None or share.n == 0:
            return _("the records have no waiting times")
        count = round(share.value * share.n)
        return _("{:,} of {:,} customers did, which is too few to estimate their patience").format(
            count, share.n
        )

    def _build_patience_entry(self, key: str, patience: PatienceFit, segment: str, need: str) -> MapEntry:
        count = round(patience.gave_up.value * patience.gave_up.n)
        abandonment = _("{:,} of {:,} abandoned the queue").format(count, patience.gave_up.n)
        if patience.fitted is None:
            column = format_yaml_key(_name_patience_column(segment, need))
            form = _("Kaplan-Meier curve, because the best standard distribution is off by {:.0%}").format(
                patience.largest_gap
            )
            file = f"{{file: {self._format_file_name('patience')}, column: {column}, unit: s}}"
            return make_entry(key, f"{{empirical: {file}}}", join_clauses(abandonment, form))
        return make_entry(
            key,
            f"{{{format_distribution(patience.fitted)}}}",
            join_clauses(abandonment, format_intervals(patience.fitted)),
        )

    def _build_needs(self) -> MapEntry:
        fit, needs = self.fit, []
        need_names = list(fit.start)
        zero = IntervalEstimate(0.0, 0.0, 0.0, 0)
        shares = {
            segment: dict(
                zip(
                    need_names,
                    round_shares([of_needs.get(need, zero).value for need in need_names]),
                    strict=True,
                )
            )
            for segment, of_needs in fit.needs.items()
        }
        for need in need_names:
            own = {segment: of_needs[need] for segment, of_needs in shares.items()}
            known = {segment: of_needs[need] for segment, of_needs in fit.needs.items() if need in of_needs}
            note = ", ".join(
                (f"{segment} " if len(own) > 1 else "") + format_interval(measured, ".4f")
                for segment, measured in known.items()
            )
            written = ", ".join(f"{format_yaml_key(segment)}: {share:g}" for segment, share in own.items())
            written = f"{next(iter(own.values())):g}" if len(own) == 1 else f"{{{written}}}"
            start = format_yaml_key(name_first_touchpoint(fit, need))
            keys = [make_entry("share", written, note), make_entry("start", start)]
            needs.append(
                make_entry(format_yaml_key(need), entries=[*keys, *self._build_priority("need", need)])
            )
        return make_entry("needs", entries=needs)

    def _build_priority(self, dimension: str, name: str) -> list[MapEntry]:
        rank = self.fit.priorities.rank(dimension, name)
        note = _("inferred from which customers were served ahead of others who had waited longer")
        return [] if rank is None else [make_entry("priority", str(rank), note)]

    def _build_arrivals(self) -> MapEntry:
        days, rates_by_day, above = self.fit.days, [], list[str]()
        weekday_groups: Iterable[list[int]] = ([weekday] for weekday in days.per_hour)
        if days.pooled:
            weekday_groups = group_weekdays(days.hours).values()
            above = self._format_assumption(
                _(
                    "weekdays with the same hours have the same arrivals; there are too few days to tell "
                    "them apart."
                )
            )
        for weekdays in weekday_groups:
            rates = days.per_hour[weekdays[0]]
            customers = sum(rate.n for rate in rates.values())
            widest = max((rate.high - rate.value) / rate.value for rate in rates.values() if rate.value > 0)
            numbers = ", ".join(f"{format_time(minute)}: {rate.value:.1f}" for minute, rate in rates.items())
            above.append(
                "# "
                + _("{:,} customers; each rate has a margin of error of at most {:.0%}").format(
                    customers, widest
                )
            )
            rates_by_day.append(make_entry(format_weekdays_key(weekdays), f"{{{numbers}}}", above=above))
            above = []
        keys = [make_entry("per_hour", entries=rates_by_day)]
        factors = [
            make_entry(
                ", ".join(kind.terms),
                f"{kind.factor.value:.2f}",
                _("{} days: {}").format(kind.factor.n, format_interval(kind.factor, ".2f")),
            )
            for kind in days.others
        ]
        keys += [make_entry("day_factor", entries=factors)] if factors else []
        if days.day_cv is None:
            assumption = _(
                "daily arrivals vary only at random (day_cv 0); there are too few days to estimate further "
                "variation."
            )
            return make_entry("arrivals", entries=keys, end=self._format_assumption(assumption))
        note = _("daily variation beyond weekday and chance: {}, from {} days").format(
            format_interval(days.day_cv, ".3f"), days.day_cv.n
        )
        return make_entry(
            "arrivals", entries=[*keys, make_entry("day_cv", f"{min(days.day_cv.value, 2):.3f}", note)]
        )

    # -- staff ---------------------------------------------------------------------------------------------

    def _build_staff(self) -> MapEntry:
        fit = self.fit
        if not fit.groups:
            assumption = _(
                "customers never wait for staff; the records do not show when a step was ready to start."
            )
            return make_entry("staff", "{}", above=self._format_assumption(assumption))
        comment = (
            _("Staff on duty were inferred from who served which customers, and when.")
            if fit.told_by_services
            else _("Staff on duty were taken from the records.")
        )
        above = [f"# {comment}"]
        if fit.windows is not None:
            above += self._format_comment(
                _("Each window has its own line. The windows are numbered from the busiest of each day.")
            )
        groups = []
        for group, lines in list_map_groups(fit).items():
            keys = [_build_roster_entry(key, value) for key, value in self._rosters[group].items()]
            keys.append(make_entry("serves", f"[{', '.join(map(format_yaml_key, lines))}]"))
            if group in fit.time_factor:
                note = _("employees who take longer than the others for the same needs")
                keys.append(make_entry("time_factor", f"{fit.time_factor[group]:.2f}", note))
            keys += build_speed_up_entries(fit, lines[0])
            keys += [make_entry("takes", "longest_wait")] if group in fit.longest_wait else []
            groups.append(make_entry(format_yaml_key(group), entries=keys))
        return make_entry("staff", entries=groups, above=above)

    @cached_property
    def _rosters(self) -> dict[str, dict[str, str]]:
        fit = self.fit
        if fit.windows is not None:
            groups = list_map_groups(fit)
            presence = split_map_presence(fit, fit.presence)
            return build_window_rosters(presence, groups, fit.days.hours)
        named = {
            group: fit.steps.filter(pl.col("line").is_in(lines))["server"].drop_nulls().n_unique()
            for group, lines in fit.groups.items()
            if fit.told_by_services
        }
        return build_typical_rosters(fit.presence, fit.groups, fit.days.hours, named) if fit.groups else {}

    def _build_recorded(self) -> MapEntry:
        fit = self.fit
        comment = self._format_comment(
            _("The recorded days, with all {:,} customers.").format(fit.customers),
            _(
                "Runs use these days. If an option needs something that they do not cover, such as longer "
                "hours or different arrival rates, runs use the typical day above."
            ),
        )
        lengths = [
            make_entry(format_yaml_key(touchpoint), format_yaml_key(column))
            for touchpoint, column in list_service_columns(fit, find_reachable(fit)).items()
        ]
        service_note = _("each customer's service time, as the share of similar services that were shorter")
        log = [
            make_entry("file", self._format_file_name("arrivals")),
            make_entry("time", "arrived"),
            make_entry("segment", "segment"),
            make_entry("need", "need"),
            make_entry("observed", "{wait: wait_min, outcome: outcome}"),
            *([make_entry("service", "", service_note, lengths)] if lengths else []),
        ]
        groups = []
        for group, roster in self._rosters.items():
            key, usual = next(iter(roster.items()))
            file_name = self._format_file_name("roster")
            file = f"{{file: {file_name}, day: date, time: from, count: {format_yaml_key(group)}}}"
            keys = [make_entry("count", file), _build_roster_entry("usual" if key == "count" else key, usual)]
            groups.append(make_entry(format_yaml_key(group), entries=keys))
        arrivals = make_entry("arrivals", entries=[make_entry("from_log", entries=log)])
        staff = [make_entry("staff", entries=groups)] if groups else []
        return make_entry("recorded", entries=[arrivals, *staff], above=comment)

    # -- service -------------------------------------------------------------------------------------------

    def _build_queues(self) -> MapEntry:
        if self.fit.windows is not None:
            return make_entry("queues", entries=build_window_queues(self.fit.windows))
        queues = [build_queue_entry(self.fit, line) for line in self.fit.lines]
        return make_entry("queues", "" if queues else "{}", entries=queues)

    def _build_touchpoints(self) -> MapEntry:
        reached = find_reachable(self.fit)
        places = {name: place for name, place in self.fit.places.items() if name in reached}
        entries = list(map(self._build_touchpoint, places, places.values()))
        if self.fit.windows is not None:
            entries = add_window_touchpoints(self.fit.windows, entries[0])
        return make_entry("touchpoints", entries=entries)

    def _build_touchpoint(self, name: str, place: TouchpointFit) -> MapEntry:
        needs = frozenset(self.fit.start)
        segments = frozenset(self.fit.segments)
        language = get_language()

        def build_by_segment(parts: Mapping[str, ServiceFit]) -> list[MapEntry]:
            return _build_split_entries("segment", parts, segments, self._build_service)

        keys = [make_entry("stage", _("Serve"))]
        if place.without_customer and self.fit.outcomes:
            keys += [make_entry("lane", "back"), make_entry("without_customer", "true")]
        if place.line is not None:
            keys.append(make_entry("queue", format_yaml_key(name_map_queue(self.fit, place.line))))
            is_by_phone = isinstance(language, MapLanguage) and language.waiting_style == "phone"
            keys += [make_entry("channel", _("phone"))] if is_by_phone else []
        keys.append(
            make_entry(
                "service_time",
                entries=_build_split_entries("need", place.service_time, needs, build_by_segment),
            )
        )
        if place.after is not None:
            note = _("time between two services while a customer was waiting")
            keys.append(make_entry("wrap_up", "", note, self._build_service(place.after)))
        route, end = build_route_entries(place)
        return make_entry(format_yaml_key(name), entries=[*keys, *route], end=end)

    def _build_service(self, service: ServiceFit) -> list[MapEntry]:
        fitted = service.fitted
        note = _("{:,} services; {}").format(fitted.mean_s.n, format_intervals(fitted))
        if fitted.mean_s.n == 0:
            note = format_assumption(
                _("the same as elsewhere, because the records have no service times here")
            )
        written = format_distribution(fitted)
        if service.short is None:
            family, _colon, numbers = written.partition(": ")
            return [make_entry(family, numbers, note)]
        share, short = service.short_share, format_duration(service.short_s)
        short_note = _("very short services: {}").format(format_interval(service.short, ".4f"))
        parts = [
            f"  - {{share: {1 - share:.4f}, of: {{{written}}}}}    # {note}",
            f"  - {{share: {share:.4f}, of: {{constant: {short}}}}}    # {short_note}",
        ]
        return [make_entry("mixture", below=parts)]


def _build_header_entry(key: str, value: str, note: str, entries: Iterable[MapEntry] = ()) -> MapEntry:
    """Build a YAML entry for the top of a journey map, with an aligned comment."""
    written = f"{key}: {value}".rstrip()
    return replace(
        make_entry(key, value, entries=entries),
        comment=f"{'':{max(_COMMENT_COLUMN - len(written), 0)}}# {note}",
    )


def _build_roster_entry(key: str, value: str) -> MapEntry:
    """Build the YAML entry for a staff roster, either inline or with one line per shift.

    The roster comes from `build_typical_rosters`.
    """
    first, *lines = value.split("\n")
    return make_entry(key, first.strip(), below=lines)


def _format_key(name: str) -> str:
    return "other" if name == ANY else format_yaml_key(name)


def _name_patience_column(segment: str, need: str) -> str:
    """Return the name of the CSV column that holds the distribution of customers' patience."""
    return f"{segment}, {need}" if need != ANY else segment


def _collect_patience_curves(fit: BranchFit) -> dict[str, FloatArray]:
    """Return the empirical distributions of how long customers will wait, by CSV column name.

    The values are in seconds.
    """
    return {
        _name_patience_column(segment, need): patience.curve_s
        for segment, by_need in fit.patience.items()
        for need, patience in by_need.items()
        if patience.fitted is None
    }


def _build_split_entries(
    dimension: str, parts: Mapping[str, T], all_names: frozenset[str], write: Callable[[T], list[MapEntry]]
) -> list[MapEntry]:
    """Build the YAML entries for a fitted distribution that can vary by type of customer.

    There is a single distribution, or one per need or segment.

    Parameters
    ----------
    dimension : ``need`` or ``segment``.
    all_names : all the map's needs or segments. A map must cover every one, including those that never reach
        this touchpoint, so the last part is written as ``other`` if any are missing.
    write : function that builds the entries of one part.
    """
    if len(parts) == 1:
        return write(next(iter(parts.values())))
    entries = []
    for number, (name, part) in enumerate(parts.items(), 1):
        is_catch_all = number == len(parts) and name != ANY and parts.keys() != all_names
        key, note = ("other", name) if is_catch_all else (_format_key(name), "")
        entries.append(make_entry(key, "", note, write(part)))
    return [make_entry(f"by_{dimension}", entries=entries)]
