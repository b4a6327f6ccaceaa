"""The starter map that ``fit`` and ``new`` make of a log of arrivals, and their account of it."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from journeysim.calibration.arrival_logs import ArrivalLog
from journeysim.calibration.branch_from_log import install_starter_map
from journeysim.calibration.estimation.arrival_rates import is_closed_on_holidays
from journeysim.calibration.estimation.likelihoods import MIN_SAMPLE_SIZE
from journeysim.calibration.maps.map_names import detect_map_language
from journeysim.calibration.maps.map_values import format_assumption, format_duration
from journeysim.calibration.texts.fit import format_data_quality, format_section
from journeysim.cli.guard import print_stdout
from journeysim.cli.starter_defaults import COUNTER_MIN, name_after
from journeysim.errors import format_command
from journeysim.journey.calendar.days import format_span
from journeysim.journey.checks.day_texts import describe_weekdays, format_weekdays_key, group_weekdays
from journeysim.journey.schema.guesses import render_guesses
from journeysim.journey.schema.patches import join_path
from journeysim.journey.yaml.editor import MapEntry, format_map, format_yaml_key, make_entry
from journeysim.language import (
    Language,
    _,
    get_language,
    join_messages,
    join_with_commas,
    lazy_format,
    translate_lazy,
    use_language,
)
from journeysim.utils.default_outputs import KEEP_RECEIPTS_ADVICE
from journeysim.utils.text_tables import DataTable, wrap_text
from journeysim.utils.units import format_time

_SERVICE_CV = 0.7


@dataclass(frozen=True)
class LogStarter:
    """A map with a log's hours and arrival rates, and one queue whose service and staff are guesses.

    Its parts have the names that a full fit gives them, so that a later fit keeps the user's edits.
    """

    log: ArrivalLog

    def render_map(self, name: str, assumed: Sequence[str] = ("service",)) -> str:
        """Return the YAML text of the map, without its `guesses`."""
        sources = ", ".join(self.log.records.sources)
        above = [
            "# " + _("A starter map from {}. Its hours and arrivals are measured.").format(sources),
            "# " + _("Values not found in the records are marked {}.").format(_("ASSUMED")),
            "# " + _(KEEP_RECEIPTS_ADVICE),
            "",
        ]
        entries = [make_entry("journey", format_yaml_key(name), above=above)]
        if get_language() != "en":
            entries += [make_entry("currency", "CNY"), make_entry("language", get_language())]
        if self.log.days.country and (self.log.days.others or self._is_closed_on_holidays):
            entries.append(make_entry("country", self.log.days.country))
        entries.append(make_entry("assumed", f"[{', '.join(assumed)}]"))
        return format_map([*entries, self._build_hours(), self._build_arrivals(), *self._build_service()])

    def list_guesses(self) -> list[tuple[str, Any]]:
        """Return the path and value of each guess in the map."""
        service_time = {"gamma": {"mean": format_duration(self._service_s), "cv": _SERVICE_CV}}
        return [
            (self._staff_path, self._staff),
            (join_path("touchpoints", _("counter"), "service_time"), service_time),
        ]

    def render_what_if(self, market: str) -> str:
        """Return the YAML text of a scenario that adds one employee."""
        lines = [
            f"scenario: {_('Is one more employee needed?')}",
            "journey: branch.yaml",
            f"{market}target_wait: 10 min",
            "options:",
            f"  {_('Today')}: {{}}",
            f"  {_('One more employee')}:",
            f"    set: {{{self._staff_path}: +1}}",
        ]
        return "\n".join([*lines, ""])

    def format_account(self, path: Path, notes: Sequence[str] = ()) -> str:
        """Return the rates, what the map at ``path`` assumes, and what to record next."""
        log = self.log.records.log
        summary = _(
            "{:,.0f} customers arrive a day. {} is a starter map with these arrivals. Its service time and "
            "staff are assumptions, so its waits are only an illustration."
        ).format(self.log.customers / len(self.log.dates), path)
        doubts = [] if log.doubt is None else [log.doubt.sentence]
        lines = [
            *wrap_text(summary, "  "),
            "",
            *self._tabulate_rates().format_lines(),
            *format_data_quality(log.quality),
            *format_section(_("Findings"), [*log.reading, *doubts, *self._describe_coverage(), *notes]),
            *format_section(_("Assumptions made"), self._describe_assumptions()),
            *format_section(_("What to record next"), self._describe_next_records(path)),
        ]
        return "\n".join(lines)

    @property
    def _service_s(self) -> float:
        services_s = self.log.services_s
        return float(services_s.mean()) if services_s.size else 60.0 * COUNTER_MIN

    @property
    def _staff(self) -> int:
        """The fewest employees who keep up with the busiest half hour."""
        peak = max(rate.value for rates in self.log.days.per_hour.values() for rate in rates.values())
        return math.floor(peak * self._service_s / 3600) + 1

    @property
    def _is_closed_on_holidays(self) -> bool:
        country = self.log.days.country
        return bool(country) and is_closed_on_holidays(self.log.dates, country)

    @property
    def _staff_path(self) -> str:
        return join_path("staff", _("people"), "count")

    def _group_alike_weekdays(self) -> list[list[int]]:
        days = self.log.days
        if days.pooled:
            return list(group_weekdays(days.hours).values())
        return [[weekday] for weekday in days.per_hour]

    def _build_hours(self) -> MapEntry:
        days = self.log.days
        opened = group_weekdays({weekday: days.opened(weekday) for weekday in days.hours})
        lines = [
            make_entry(format_weekdays_key(weekdays), ", ".join(map(format_span, spans)))
            for spans, weekdays in opened.items()
        ]
        if self._is_closed_on_holidays:
            lines.append(make_entry("holiday", "closed", _("no customers arrived on any public holiday")))
        return make_entry("hours", "", _("the half hours in which customers arrived"), lines, above=[""])

    def _build_arrivals(self) -> MapEntry:
        days = self.log.days
        by_day = []
        for weekdays in self._group_alike_weekdays():
            rates = days.per_hour[weekdays[0]]
            numbers = ", ".join(f"{format_time(minute)}: {rate.value:.1f}" for minute, rate in rates.items())
            by_day.append(make_entry(format_weekdays_key(weekdays), f"{{{numbers}}}"))
        keys = [make_entry("per_hour", "", translate_lazy(self._describe_sample()), by_day)]
        factors = [make_entry(", ".join(kind.terms), f"{kind.factor.value:.2f}") for kind in days.others]
        if factors:
            keys.append(make_entry("day_factor", entries=factors))
        if days.day_cv is not None:
            keys.append(make_entry("day_cv", f"{min(days.day_cv.value, 2):.3f}"))
        return make_entry("arrivals", entries=keys, above=[""])

    def _build_service(self) -> Iterator[MapEntry]:
        """Yield the sections that the log does not measure."""
        service, staff, patience = (
            format_assumption(translate_lazy(text)) for text in self._describe_assumptions()
        )
        gamma = f"{{gamma: {{mean: {format_duration(self._service_s)}, cv: {_SERVICE_CV}}}}}"
        sections = {
            "segments": (_("customer"), [make_entry("share", "1", patience)]),
            "needs": (_("any"), [make_entry("share", "1"), make_entry("start", _("counter"))]),
            "staff": (
                _("people"),
                [make_entry("count", str(self._staff), staff), make_entry("serves", f"[{_('line')}]")],
            ),
            "queues": (_("line"), []),
            "touchpoints": (
                _("counter"),
                [
                    make_entry("stage", _("Serve")),
                    make_entry("queue", _("line")),
                    make_entry("service_time", gamma, service),
                ],
            ),
        }
        for section, (name, keys) in sections.items():
            entry = make_entry(name, "" if keys else "{}", entries=keys)
            yield make_entry(section, entries=[entry], above=[""])

    def _tabulate_rates(self) -> DataTable:
        groups = self._group_alike_weekdays()
        columns = [self.log.days.per_hour[weekdays[0]] for weekdays in groups]
        rows = [
            [
                format_time(minute),
                *(f"{rates[minute].value:.1f}" if minute in rates else "" for rates in columns),
            ]
            for minute in sorted(set().union(*columns))
        ]
        head = [_("Customers per hour"), *(translate_lazy(describe_weekdays(days)) for days in groups)]
        return DataTable("", head, rows)

    def _describe_sample(self) -> str:
        return lazy_format("{:,} customers on {} typical days", self.log.customers, len(self.log.dates))

    def _describe_coverage(self) -> Iterator[str]:
        yield self._describe_sample()
        hours = [
            lazy_format("{} {}", describe_weekdays(weekdays), format_span(span))
            for span, weekdays in group_weekdays(self.log.days.hours).items()
        ]
        yield lazy_format("the map covers only the hours that were recorded: {}", join_messages(hours))
        if self.log.days.outside:
            yield lazy_format(
                "{:,} more customers arrived outside the map's opening hours and were left out",
                self.log.days.outside,
            )

    def _describe_assumptions(self) -> tuple[str, str, str]:
        """Return what is assumed of the service time, the staff and the customers' patience."""
        mean = format_duration(self._service_s)
        if timed := self.log.services_s.size:
            service = lazy_format(
                "a service takes {}, the mean of the {:,} that were timed, with a guessed spread", mean, timed
            )
        else:
            service = lazy_format("a service takes {}, which is a guess", mean)
        staff = lazy_format("the number of staff is {}, just enough for the busiest half hour", self._staff)
        return service, staff, lazy_format("all customers join one queue, and nobody abandons it")

    def _describe_next_records(self, path: Path) -> Iterator[str]:
        yield lazy_format(
            "a fitted map needs at least {} customers with three clock times each: arrived, service began "
            "and service ended",
            MIN_SAMPLE_SIZE,
        )
        yield lazy_format(
            "once you have them, run {}, which also takes the hours and arrivals from that sheet",
            format_command("fit", "sheet.csv", "-o", path),
        )
        tickets = self.log.records.log.tickets
        flags = [f"--column {role}=NAME" for role in ("started", "ended") if not tickets[role].count()]
        if flags:
            yield lazy_format("if the log already has these times, give it to fit with {}", " ".join(flags))
        yield lazy_format("until then, enter your own service time and number of staff in the map")


def write_fit_starter(
    log: ArrivalLog, out: Path, source: Path, language: Language | None, roster: Path | None
) -> None:
    """Write the starter map of ``fit`` and print its account, by default in the language of the records."""
    starter = LogStarter(log)
    with use_language(language or detect_map_language(log.records.log, out)):
        text = starter.render_map(log.records.log.place or name_after(out.stem))
        merge, backup = install_starter_map(text + render_guesses(starter.list_guesses()), out, source)
        notes = []
        if roster is not None:
            notes.append(lazy_format("{} was not used, because a starter map has no recorded days", roster))
        if merge is not None:
            if merge.kept:
                notes.append(lazy_format("manual edits kept: {}", join_with_commas(merge.kept)))
            notes.append(lazy_format("previous map saved as: {}", backup))
        print_stdout(starter.format_account(out, notes))
        print_stdout(f"\n{_('Next')}  {format_command('run', out)}")
