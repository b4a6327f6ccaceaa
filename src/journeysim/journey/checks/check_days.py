"""Checks of the calendar in a map: day names, opening hours, arrivals, rosters and shifts."""

from __future__ import annotations

import re
from calendar import day_name, month_name, monthrange
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from datetime import date, timedelta
from itertools import groupby, pairwise
from typing import Any

from journeysim.errors import Problem, find_closest_name, preview_value, suggest_name
from journeysim.journey.calendar.days import (
    COUNTRY_DAY_TERMS,
    REFERENCE_WEEK,
    Calendar,
    OpeningHours,
    StepFunction,
    format_ordinal,
    format_span,
    get_day_keys,
    get_step_value,
    get_value_for_date,
    is_by_day,
    parse_day_terms,
)
from journeysim.journey.calendar.public_holidays import is_supported_country, is_weekend
from journeysim.journey.checks.day_texts import WEEKDAY_NAMES, describe_weekdays, format_weekdays_key
from journeysim.journey.checks.duties import DailyWork, list_daily_work
from journeysim.journey.checks.shifts import (
    warn_of_cut_shifts,
    warn_of_untouched_files,
    warn_of_unused_contracts,
)
from journeysim.journey.expected.own_shifts import find_file_queues
from journeysim.journey.schema.demand import Appointments, Arrivals, ListedArrivals
from journeysim.journey.schema.hints.problems import MapChecker, make_problem
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile, RosterTable
from journeysim.journey.schema.shift_work import Shift, to_day_keys
from journeysim.journey.schema.touchpoints import Queue, find_skippable_touchpoints
from journeysim.journey.yaml.document import Loc, get_nested
from journeysim.language import gettext_noop, lazy_format
from journeysim.tables.cell_dates import Span, parse_loose_date
from journeysim.tables.grids.count_tables import CountGrid
from journeysim.tables.plain_text import format_short_list
from journeysim.utils.units import REFERENCE_MONDAY, WEEKDAYS, format_end_time, format_time

MAX_PER_HOUR = 100_000
"""Maximum arrivals per hour, including all factors. More is a typing error and would take hours to simulate.
"""

MIN_CV = 0.001
"""Minimum non-zero coefficient of variation, as for distributions. Below this, days are almost identical."""

_MIDNIGHT = 24 * 60


def check_days(checker: MapChecker) -> None:
    """Check the names of days, opening hours, arrivals and staff rosters in a journey map."""
    is_known = _check_day_keys(checker) and checker.is_valid("hours") and checker.is_valid("day_types")
    dates = checker.journey.open_dates if is_known else ()
    if is_known and not dates:
        never_open = not any(checker.journey.hours.lines.values())
        checker.error(
            ("hours",) if never_open else ("arrivals", "day_of_week"),
            "the branch is closed on every day of the week",
            hint=gettext_noop(
                "in an option: hours.2027-08-02..2027-08-20: closed, or arrivals.volume_factor: 0; "
                "for one of several branches, begin with branches.NAME."
            )
            if never_open
            else "",
        )
    elif dates:
        _check_overnight_overlap(checker, dates)
        _check_weekends(checker)
        _check_roster_times(checker)
        _check_day_coverage(checker)
        _check_shifts(checker)
        _check_staff_names(checker)
        _check_arrival_files(checker)
    _check_arrivals(checker, dates)


def _iter_values_by_day(checker: MapChecker) -> Iterator[tuple[Loc, Any]]:
    """Yield the location and value of every journey map setting that can vary by day."""
    journey = checker.journey
    yield ("hours",), journey.hours.lines
    yield ("arrivals", "per_hour"), journey.arrivals.per_hour
    for name, group in journey.staff.items():
        yield ("staff", name, "count"), group.count
        numbers = {key: absent for key, absent in (group.absent or {}).items() if isinstance(absent, int)}
        yield ("staff", name, "absent"), numbers or None
    for name, queue in journey.queues.items():
        yield from ((("queues", name, key), getattr(queue, key)) for key in Queue.list_keys("by_day"))


def _check_day_keys(checker: MapChecker) -> bool:
    """Check that all day selectors in a journey map, such as ``mon-fri``, are recognised.

    Custom day names are checked too. Returns whether all are valid.
    """
    journey, calendar = checker.journey, checker.journey.calendar
    before = len(checker.errors)
    if journey.country and not is_supported_country(journey.country):
        checker.error(
            ("country",),
            "no public holiday data is available for this country",
            journey.country,
            "use a two-letter country code, such as CN",
        )
        return False
    for name in checker.list_names("day_types"):
        calendar.names.setdefault(name, ())
    earlier_names = Calendar({}, journey.hours)
    country_calendar = Calendar({}, journey.hours, journey.country)
    country_calendar.names = earlier_names.names
    for name, keys in journey.day_types.items():
        loc: Loc = ("day_types", name)
        if earlier_names.is_known(name) or "," in name:
            checker.error(
                loc, "this name is reserved or already in use", name, "choose another name", key=True
            )
        for key in to_day_keys(keys):
            _check_day_key(checker, loc, key, country_calendar, key_is_value=True)
        earlier_names.names[name] = ()
    for loc, key in journey.days_named():
        if not checker.document.is_default(loc[:2]):  # such as an hourly rate that copies the days of hours
            _check_day_key(checker, loc, key, calendar, key_is_value=loc[-1] != key)
    return len(checker.errors) == before


def _check_day_key(
    checker: MapChecker, loc: Loc, key: str, calendar: Calendar, *, key_is_value: bool = False
) -> None:
    """Report each unrecognised part of a day selector such as ``mon, wed``.

    ``key_is_value`` means that the day key is the YAML value at ``loc``, not the YAML key.
    """
    for term in parse_day_terms(key, calendar.names):
        if not calendar.is_known(term) and ("day_types",) not in checker.invalid_locs:
            others = ("open", "close", "at_close") if loc[0] == "hours" else ()
            checker.error(
                loc,
                "this is not a recognised day or a name defined under day_types",
                preview_value(term),
                _build_days_hint(term, [*calendar.names, *others], checker.journey.country),
                key=not key_is_value,
            )


_YEAR = REFERENCE_MONDAY.year
_DAY_WORD_TERMS = {"工作日": "周一至周五"} | {
    name[:end].lower(): f"{_YEAR}-{month:02}-01..{_YEAR}-{month:02}-{monthrange(_YEAR, month)[1]}"
    for month, name in enumerate(month_name)
    for end in range(3, len(name) + 1)
}
"""Common words for days that are not reserved, so a map can define them, with their equivalent day keys."""
_DAY_TERM_HINTS = {
    r"\d{1,2}[:.]\d{2}": gettext_noop("put times under a day, such as every day: {09:00: 3}"),
    "last (working|business|bank|open|week) ?day( of the month)?": gettext_noop(
        "write last day or before, which means the last day of the month, or the previous working day if "
        "the branch is closed then"
    ),
}
"""Hints for unrecognised day terms that need an explanation and not just another spelling, by pattern."""


def _build_days_hint(term: str, names: Sequence[str], country: str) -> str:
    """Return a hint on how to correct an unrecognised name for a day or a set of days.

    The hint gives the map notation, a similar name or a way to define the name.
    """
    if re.fullmatch(r"[1-9]|[12]\d|3[01]", term):
        return lazy_format("write {} for the day of the month", format_ordinal(int(term)))
    if hint := next(
        (hint for text, hint in _DAY_TERM_HINTS.items() if re.fullmatch(text, term.lower())), None
    ):
        return hint
    if suggestion := _format_part_of_week(term, country) or _to_map_notation(term):
        return lazy_format("write {}", suggestion)
    named = re.sub("^(after|before) ", "", term)
    known = [*names, *map(str.lower, day_name), "mon-fri", "every day", "last day"]
    if (close_name := find_closest_name(named, known, cutoff=0.7)) is not None:
        return lazy_format("did you mean {}{}?", term.removesuffix(named), close_name)
    if not re.fullmatch(r"[^\W\d]+( [^\W\d]+)*", named):
        return gettext_noop("for example mon-fri, 10th, 2027-12-24, or a name defined under day_types")
    return (
        lazy_format(
            "add country: CN, or list the dates under day_types, such as {}: 2027-10-01..2027-10-07", named
        )
        if named in COUNTRY_DAY_TERMS
        else lazy_format("list its dates under day_types, such as {}: 2027-10-01..2027-10-07", named)
    )


def _format_part_of_week(term: str, country: str) -> str:
    """Convert "weekend" or "weekdays" to a country's range of days, such as ``fri-sat``.

    Other terms give an empty string.
    """
    weekend = {day.weekday() for day in REFERENCE_WEEK if is_weekend(country, day)}
    parts = {"weekend": weekend, "weekday": set(range(7)) - weekend}
    if not (weekdays := parts.get(term.lower().removesuffix("s"))):
        return ""
    first, length = _find_first_run(weekdays)
    if length < len(weekdays) or length == 1:
        return format_weekdays_key(sorted(weekdays))
    return f"{WEEKDAYS[first]}-{WEEKDAYS[(first + length - 1) % 7]}"


def _find_first_run(weekdays: set[int]) -> tuple[int, int]:
    """Return the start and length of the first run of consecutive weekdays, which can wrap past Sunday."""
    first = min((day for day in weekdays if (day - 1) % 7 not in weekdays), default=0)
    return first, next((length for length in range(7) if (first + length) % 7 not in weekdays), 7)


def _to_map_notation(term: str) -> str:
    """Convert an informal description of days to journey map notation, such as ``mon-fri``.

    The description can be a word for days, a month name or informal dates. The result is an empty string if
    it cannot be converted.
    """
    dates = [
        day.isoformat() for end in re.split(r"\.\.| - | to |[至到~—]", term) if (day := parse_loose_date(end))
    ]
    without_year = parse_day_terms(f"{_YEAR}年{term}") if re.match(r"\d+月\d+日", term) else []
    word = _DAY_WORD_TERMS.get(term.lower().removesuffix("s"))
    return word or "..".join(dates) or ", ".join(without_year)


def _check_overnight_overlap(checker: MapChecker, dates: Sequence[date]) -> None:
    """Warn if overnight opening hours overlap the next day's hours."""
    journey = checker.journey
    for day in dates:
        before = journey.hours_on(day - timedelta(days=1))
        hours = journey.hours_on(day)
        if before is not None and hours is not None and before.close_min > hours.open_min + _MIDNIGHT:
            weekday = lazy_format(WEEKDAY_NAMES[day.weekday()])
            opens = format_time(hours.open_min)
            ends = format_time(before.close_min)
            checker.warn(
                ("hours",),
                lazy_format(
                    "the branch opens at {opens} on {day}, but the previous night's hours last until {ends}",
                    day=weekday,
                    opens=opens,
                    ends=ends,
                ),
                hint=gettext_noop("customers and staff are counted twice during the overlap"),
            )
            return


def _check_weekends(checker: MapChecker) -> None:
    """Warn if a date range accidentally opens the branch at weekends.

    Any weekday on which the branch is normally closed counts as part of the weekend.
    """
    open_weekdays = {day.weekday() for day in checker.journey.calendar.open_weekdays}
    closed = [weekday for weekday in range(7) if weekday not in open_weekdays]
    for key, hours in checker.journey.hours.lines.items():
        dates = [
            date.fromisoformat(text)
            for text in re.findall(r"\d{4}-\d\d-\d\d(?=\.\.)|(?<=\.\.)\d{4}-\d\d-\d\d", key)
        ]
        if hours is None or not closed or len(dates) != 2 or (dates[1] - dates[0]).days < 7:
            continue
        first, length = _find_first_run(open_weekdays)
        start = dates[0] + timedelta(days=(first - dates[0].weekday()) % 7)
        week = f"{start}..{start + timedelta(days=length - 1)}"
        checker.warn(
            ("hours", key),
            lazy_format(
                "this date range also opens the branch on {}, when it is normally closed",
                describe_weekdays(closed),
            ),
            hint=lazy_format(
                "list each week separately, such as {}, or use an option that changes hours.{} for a period",
                week,
                format_weekdays_key(sorted(open_weekdays)),
            ),
        )


def _check_roster_times(checker: MapChecker) -> None:
    """Check that the times at which staffing changes are within the opening hours of at least one day."""
    journey = checker.journey
    all_hours = journey.hours_of(journey.open_dates).values()
    opening = min(hours.open_min for hours in all_hours)
    closing = max(hours.close_min for hours in all_hours)
    for loc, value in _iter_values_by_day(checker):
        if isinstance(value, RosterFile) and value.table is not None:
            _check_roster(checker, loc, value.table, OpeningHours(((opening, closing),), "serve"))
        lines: list[Loc] = [(line,) for line in get_day_keys(value)]
        for key in lines or [()]:
            profile = get_nested(value, key)
            if loc[-1] not in ("per_hour", "count") or not isinstance(profile, dict):
                continue
            if not profile:
                checker.error((*loc, *key), "at least one time is required", "{}", "for example {09:00: 3}")
            outside = [
                format_end_time(time)
                for time in profile
                if not any(
                    opening <= hours.minute(time) < closing or hours.holds_at_opening(list(profile)) == time
                    for hours in all_hours
                )
            ]
            # Arrival rates outside the hours are allowed: they describe the demand if the branch were open.
            if outside and loc[-1] == "count":
                checker.warn(
                    (*loc, *key, outside[0]),
                    gettext_noop("this time is outside the opening hours"),
                    ", ".join(outside),
                    lazy_format(
                        "the opening hours are {hours}",
                        hours=lazy_format("{} to {}", format_time(opening), format_end_time(closing)),
                    ),
                )


def _check_day_coverage(checker: MapChecker) -> None:
    """Check that settings which vary by day have a value for every day the branch is open.

    Entries that are never used cause a warning.
    """
    journey, calendar = checker.journey, checker.journey.calendar
    for loc, value in _iter_values_by_day(checker):
        if not is_by_day(value) or (len(value) < 2 and loc == ("hours",)):
            continue
        dates = calendar.sample([*get_day_keys(value), *journey.hours.lines])
        if loc[-1] in ("per_hour", "count"):
            dates = list(journey.hours_of(dates))
            if missing := [day for day in dates if get_value_for_date(value, calendar, day) is None]:
                weekday, weekdays = WEEKDAYS[missing[0].weekday()], sorted({day.weekday() for day in missing})
                problem = lazy_format(
                    "there is no entry for {} {}, although the branch is open",
                    lazy_format(weekday),
                    missing[0],
                )
                lines = format_weekdays_key(weekdays).replace(",", ": 0,")
                checker.error(loc, problem, hint=lazy_format("add {}: 0", lines), key=True)
        matching_keys = {tuple(key for key in value if calendar.holds(key, day)) for day in dates}
        for key in value:
            below = [keys[-1] for keys in matching_keys if key in keys]
            if below and key not in below:
                checker.warn(
                    (*loc, key),
                    lazy_format(
                        "this entry is never used, because {line} below it covers the same days",
                        line=below[0],
                    ),
                    hint=gettext_noop("put entries for special days below the entries for typical days"),
                )


def _check_shifts(checker: MapChecker) -> None:
    """Check that each shift is worked in full and that its break fits within the shift."""
    for group_name, group in checker.journey.staff.items():
        for name, shift in (group.shifts or {}).items():
            _check_break(checker, ("staff", group_name, "shifts", name), shift)
    warn_of_cut_shifts(checker)
    warn_of_unused_contracts(checker)


def _check_staff_names(checker: MapChecker) -> None:
    """Check that staff names are unique and that the names under ``shifts`` and ``absent`` are defined."""
    staff = checker.journey.staff
    groups_of: dict[str, str] = {}
    for group_name, group in staff.items():
        for name in group.people or ():
            if groups_of.setdefault(name, group_name) != group_name:
                checker.error(
                    ("staff", group_name, "people", name),
                    lazy_format("another employee in {} has the same name", groups_of[name]),
                    name,
                    lazy_format("use a different name, such as {} B.", name),
                    key=True,
                )
    # Read names from the raw document, so that an employee with an invalid entry is still known.
    written = [get_nested(checker.document.data, ("staff", group_name, "people")) for group_name in staff]
    named: list[tuple[Loc, tuple[str, ...]]] = [
        (("staff", group_name, "shifts", key, "people"), shift.names)
        for group_name, group in staff.items()
        for key, shift in (group.shifts or {}).items()
    ]
    # If no group has a ``people`` section, the names in the shifts define the staff.
    names = [name for people in written if isinstance(people, dict) for name in people] or [
        name for _, people in named for name in people
    ]
    named += [
        (("staff", group_name, "absent", key), absent)
        for group_name, group in staff.items()
        for key, absent in (group.absent or {}).items()
        if isinstance(absent, tuple)
    ]
    is_unreadable = any(loc[0] == "staff" and loc[2:] in ((), ("people",)) for loc in checker.invalid_locs)
    if not is_unreadable:
        for loc, people in named:
            for name in people:
                if name not in names:
                    hint = suggest_name(name, names) or lazy_format("add {} under people", name)
                    checker.error(loc, "no employee has this name", preview_value(name), hint)


def _check_break(checker: MapChecker, loc: Loc, shift: Shift) -> None:
    """Check that a break has a time window that is within the shift and long enough for the break."""
    if shift.break_min is None:
        return
    if shift.between is None:
        checker.error(
            (*loc, "break"),
            "this break has no time window",
            hint="add between: 11:30-14:30",
            key=True,
        )
    elif shift.hours is not None:
        between, (start, end) = format_span(shift.between), shift.between
        if end + _MIDNIGHT * (start < shift.hours[0]) > shift.hours[1]:
            checker.error(
                (*loc, "between"),
                "the break is outside the shift",
                between,
                lazy_format("choose times within {}", format_span(shift.hours)),
            )
        elif not 1 <= shift.break_min <= end - start:
            checker.error(
                (*loc, "between"),
                "the break is too long for this time window, or shorter than 1 min",
                between,
            )


_LONG_GAP_THRESHOLD_MIN = 60
"""Length in minutes from which a gap in staffing gets a hint, since customers would not really wait so long.
"""


def warn_of_unserved_queues(checker: MapChecker) -> None:
    """Warn about each queue that is unstaffed during opening hours, and report its longest gap."""
    journey = checker.journey
    if journey.arrivals.volume_factor == 0:
        return  # permanently closed
    warn_of_untouched_files(checker)
    recorded = journey.arrivals.recorded
    dates = journey.open_dates if recorded is None else recorded.dates
    skippable = find_skippable_touchpoints(journey.touchpoints)
    required_queues = {
        queue
        for name in journey.touchpoints.keys() - skippable
        for queue in journey.lines_of(journey.touchpoints[name])
    } - find_file_queues(journey)  # files simply wait
    gaps: dict[str, dict[Span, list[date]]] = {
        queue: {} for queue in journey.queues if queue in required_queues
    }
    gaps_by_day_kind: dict[Hashable, list[tuple[str, Span]]] = {}
    for day, hours in journey.hours_of(dates).items():
        kind = journey.kind_of(day)
        if kind not in gaps_by_day_kind:
            rosters = {name: journey.roster_on(name, day) for name in journey.staff}
            gaps_by_day_kind[kind] = [
                (queue, gap)
                for queue in gaps
                for groups in (_find_serving_groups(journey, queue, rosters),)
                for gap in _find_unstaffed_spans([rosters[name] for name in groups], hours)
                if not any(
                    _is_break(gap, work) for name in groups for work in list_daily_work(journey, name, day)
                )
            ]
        for queue, gap in gaps_by_day_kind[kind]:
            gaps[queue].setdefault(gap, []).append(day)
    for queue, gap_days in gaps.items():
        if gap_days:
            begin, end = max(gap_days, key=lambda gap: gap[1] - gap[0])
            days = gap_days[begin, end]
            weekdays = sorted({day.weekday() for day in days})
            every = recorded is None and sum(day.weekday() in weekdays for day in dates) == len(days)
            when = describe_weekdays(weekdays) if every else str(days[0])
            texts = {"days": when, "start": format_time(begin), "end": format_end_time(end)}
            problem = lazy_format("this queue is unstaffed on {days} from {start} to {end}", **texts)
            if len(gap_days) == 2:
                problem = lazy_format("{gap}, and at 1 other time", gap=problem)
            elif len(gap_days) > 2:
                problem = lazy_format("{gap}, and at {n} other times", gap=problem, n=len(gap_days) - 1)
            hint = (
                ""
                if end - begin < _LONG_GAP_THRESHOLD_MIN
                else gettext_noop(
                    "customers cannot join it during that time; use if_rejected at its touchpoints to send "
                    "them elsewhere"
                )
                if end == journey.hours_of(days[:1])[days[0]].close_min
                else lazy_format(
                    "customers who arrive during that time wait until {end}; with {setting} they leave "
                    "immediately",
                    end=format_time(end),
                    setting="balk: {expected_wait: true}",
                )
            )
            checker.warn(("queues", queue), problem, hint=hint)


def _is_break(gap: Span, work: DailyWork) -> bool:
    """Return whether a gap in staffing at a service window coincides with an employee's break."""
    return any((before[1], after[0]) == gap for before, after in pairwise(work.spans))


def _find_serving_groups(
    journey: Journey, queue: str, rosters: Mapping[str, StepFunction]
) -> tuple[str, ...]:
    """Return the staff groups that serve a queue on a day with the given rosters.

    Overflow groups, which help only when the queue is long, count only if the regular groups are away all
    day.
    """
    always = journey.groups_always_serving([queue])
    is_staffed = any(servers for name in always for _, servers in rosters[name])
    return always if is_staffed else journey.groups_serving([queue])


def _find_unstaffed_spans(rosters: Sequence[StepFunction], hours: OpeningHours) -> Iterator[tuple[int, int]]:
    """Yield the periods in which the branch is open but none of the given rosters has anyone on duty."""
    for opens_min, closes in hours.spans:
        changes = {minute for roster in rosters for minute, _ in roster if opens_min < minute < closes}
        spans = pairwise(sorted({opens_min, closes, *changes}))
        for is_staffed, run in groupby(
            spans, lambda span: any(get_step_value(steps, span[0]) for steps in rosters)
        ):
            if not is_staffed:
                starts, ends = zip(*run, strict=True)
                yield starts[0], ends[-1]


_IGNORED_ARRIVAL_KEYS = {
    "from_log": (
        gettext_noop("{key} has no effect on recorded arrivals"),
        ("day_factor", "day_of_week", "day_cv", "steadiness"),
    ),
    "population": (gettext_noop("{key} has no effect on a population"), ("day_cv", "steadiness")),
    # With only appointments, the day factor still determines the days on which the branch is open.
    "appointments": (
        gettext_noop("{key} has no effect on appointments"),
        ("volume_factor", "visit_frequency", "day_cv", "steadiness"),
    ),
}
"""Arrival keys that have no effect without arrival rates, by the first other arrival source that a map has.
"""


def _check_arrivals(checker: MapChecker, dates: Sequence[date]) -> None:
    """Check that a journey map has a valid source of arriving customers, with realistic rates."""
    journey, arrivals = checker.journey, checker.journey.arrivals
    has_invalid = any(
        loc[:1] == ("arrivals",) and loc[1:2] != ("volume_factor",) for loc in checker.invalid_locs
    )
    if not has_invalid:
        _check_arrival_source(checker)
    if arrivals.counts is not None and arrivals.counts.grid is not None:
        loc, grid = ("arrivals", "counts"), arrivals.counts.grid
        _check_weekday_coverage(
            checker,
            loc,
            dates,
            grid.counts,
            gettext_noop("the table has no counts for some weekdays on which the branch is open"),
            gettext_noop("add a column for these days, or mark them as closed"),
        )
        for table_warning in grid.doubts:
            checker.warn(loc, *table_warning)
        if uncounted := _list_uncounted_hours(journey, grid, dates):
            checker.warn(
                loc,
                gettext_noop("the table has no counts for some opening hours, so nobody arrives then"),
                format_short_list(uncounted),
                gettext_noop("add counts for these times, even if they are 0"),
            )
    if arrivals.day_factor is not None and arrivals.day_of_week is not None:
        checker.error(
            ("arrivals", "day_of_week"),
            "use either day_factor or day_of_week, not both",
            hint="they are two names for the same key",
            key=True,
        )
    distinct = journey.distinct_open_dates if dates else ()
    peak = max((rate for day in distinct for _, rate in journey.per_hour_on(day)), default=0.0)
    if peak > MAX_PER_HOUR:
        checker.error(
            ("arrivals",),
            lazy_format("the arrival rate exceeds {} an hour", MAX_PER_HOUR),
            lazy_format("{:.6g}, including volume_factor and the day factor", peak),
        )
    has_pauses = any(len(hours.spans) > 1 for hours in journey.hours_of(dates).values())
    if arrivals.population is not None and has_pauses:
        checker.error(
            ("arrivals", "population"),
            "a branch with a population cannot close during the day",
            hint="model the closure as a staff break instead: count: {12:00: 0, 13:00: 2}",
            key=True,
        )
    if 0 < arrivals.day_cv < MIN_CV:
        checker.error(
            ("arrivals", "day_cv"),
            lazy_format("either 0 or a number of at least {:g} is required", MIN_CV),
            f"{arrivals.day_cv:g}",
        )
    if not has_invalid:
        _warn_if_no_arrivals(checker, dates)
        _warn_of_ignored_arrival_keys(checker)


def _list_uncounted_hours(journey: Journey, grid: CountGrid, dates: Sequence[date]) -> list[str]:
    """List the opening hours before a weekday's first count and after its last, if they fill a time slot."""
    gaps = {
        (day.weekday(), start, end)
        for day, hours in journey.hours_of(dates).items()
        if (steps := grid.per_hour_on(day))
        for opens, closes in hours.spans
        for start, end in ((opens, min(steps[0][0], closes)), (max(steps[-1][0], opens), closes))
        if end - start >= grid.slot_min
    }
    return [
        lazy_format("{} {}", lazy_format(WEEKDAYS[weekday]), f"{format_time(start)}-{format_end_time(end)}")
        for weekday, start, end in sorted(gaps)
    ]


def _check_arrival_source(checker: MapChecker) -> None:
    """Check that customers arrive from somewhere, and from at most one of rates, counts and a log."""
    arrivals = checker.journey.arrivals
    sources = [key for key in ("per_hour", "counts", "from_log") if getattr(arrivals, key) is not None]
    neither = not sources and arrivals.appointments is None and arrivals.population is None
    if len(sources) > 1 or neither:
        several = lazy_format("{} and {}", *sources[:2]) if "counts" in sources else lazy_format("both")
        found = lazy_format("neither") if neither else several
        checker.error(("arrivals",), "either per_hour or from_log is required", found, force=True)


def _warn_of_ignored_arrival_keys(checker: MapChecker) -> None:
    """Warn of the keys that have no effect because the map has no arrival rates."""
    arrivals = checker.journey.arrivals
    if checker.journey.has_arrival_rates:
        return
    problem, keys = next(
        (idle for source, idle in _IGNORED_ARRIVAL_KEYS.items() if getattr(arrivals, source) is not None),
        ("", ()),
    )
    for key in keys:
        if getattr(arrivals, key) != Arrivals.model_fields[key].default:
            checker.warn(
                ("arrivals", key), lazy_format(problem, key=checker.document.spell(("arrivals", key))[-1])
            )


def _check_weekday_coverage(
    checker: MapChecker,
    loc: Loc,
    weekdays_open: Iterable[date],
    table: Iterable[date],
    problem: str,
    hint: str,
) -> None:
    """Check that a data table has entries for every day of the week on which the branch is open."""
    missing = sorted({day.weekday() for day in weekdays_open} - {day.weekday() for day in table})
    if missing:
        checker.error(loc, problem, describe_weekdays(missing), hint, key=True)


def _warn_if_no_arrivals(checker: MapChecker, dates: Sequence[date]) -> None:
    """Warn if no customers ever arrive, because all rates are 0 and there is no other source of arrivals."""
    journey, arrivals = checker.journey, checker.journey.arrivals
    waiting = any(queue.start_with is not None for queue in journey.queues.values())
    others = waiting or arrivals.from_log is not None or arrivals.appointments is not None
    out_of_hours = any(channel.out_of_hours_per_hour for channel in journey.channels.values())
    problem = gettext_noop("no customers ever arrive")
    if (
        arrivals.volume_factor == 0
        and not others
        and (arrivals.per_hour is not None or arrivals.population is not None)
    ):
        checker.warn(("arrivals", "volume_factor"), problem, "0", gettext_noop("write a number above 0"))
    elif (
        arrivals.per_hour is not None
        and not (others or out_of_hours)
        and arrivals.population is None
        and dates
    ):
        has_arrivals = any(
            rate > 0 and start < hours.close_min and end > hours.open_min
            for day, hours in journey.hours_of(dates).items()
            for (start, rate), (end, _) in pairwise([*journey.per_hour_on(day), (2 * _MIDNIGHT, 0.0)])
        )
        if not has_arrivals:
            checker.warn(
                ("arrivals", "per_hour"),
                problem,
                hint=gettext_noop("give a rate above 0 for a time within the opening hours"),
            )


def _check_arrival_files(checker: MapChecker) -> None:
    """Check that the arrivals and appointments in data files fall within the simulated opening hours.

    Both the times and the dates are checked.
    """
    arrivals, loc = checker.journey.arrivals, ("arrivals", "appointments")
    rule, recorded, booked = arrivals.appointments, arrivals.recorded, arrivals.booked
    for warning in arrivals.doubts:
        checker.warn(("arrivals", "from_log"), warning)
    if recorded is not None:
        all_outside = gettext_noop("no recorded arrival is within the opening hours")
        some_outside = gettext_noop("recorded arrivals outside the opening hours are ignored")
        outside = _count_outside_hours(checker.journey, recorded)
        _report_outside_hours(
            checker, ("arrivals", "from_log"), outside, len(recorded.minute), all_outside, some_outside
        )
    if rule is not None and rule.has_slots:
        _check_slot_names(checker, rule)
    if booked is not None:
        rows = len(booked.minute)
        if recorded is not None and booked.day is not None:
            lost = sum(booked.dates[day] not in recorded.dates for day in booked.day.tolist())
            if lost:
                checker.warn(
                    loc,
                    gettext_noop("appointments on dates without recorded arrivals are ignored"),
                    lazy_format("{} of {}", lost, rows),
                )
        all_outside = gettext_noop("no appointment is within the opening hours")
        some_outside = gettext_noop("some appointments are outside the opening hours")
        _report_outside_hours(
            checker, loc, _count_outside_hours(checker.journey, booked), rows, all_outside, some_outside
        )


def _check_slot_names(checker: MapChecker, rule: Appointments) -> None:
    """Check the need and the segment for which appointment slots are booked."""
    loc, segments = ("arrivals", "appointments"), checker.journey.segments
    if rule.need is not None:
        checker.check_defined((*loc, "need"), rule.need, "needs")
    if rule.segment and rule.segment not in segments:
        problem = gettext_noop("unknown segment, so booked customers are drawn from all segments")
        checker.warn((*loc, "segment"), problem, rule.segment, suggest_name(rule.segment, segments))


def _count_outside_hours(journey: Journey, listed: ListedArrivals) -> int:
    """Count the customers in a list of arrivals who come when the branch is closed.

    An arrival without a date counts only if it is outside the hours of every open day.
    """
    if listed.day is None:
        all_hours = set(journey.hours_of(journey.open_dates).values())
        by_hours = [(hours, listed.on(hours).minute.tolist()) for hours in all_hours]
        return sum(
            not any(hours.includes(minutes[row]) for hours, minutes in by_hours)
            for row in range(len(listed.minute))
        )
    by_date = [journey.hours_on(day) for day in listed.dates]
    moments = zip(listed.day.tolist(), listed.minute.tolist(), strict=True)
    return sum((hours := by_date[day]) is None or not hours.includes(minute) for day, minute in moments)


def _report_outside_hours(
    checker: MapChecker, loc: Loc, outside: int, rows: int, if_all: str, if_some: str
) -> None:
    """Report the rows of an arrivals file that fall outside the opening hours.

    The report is an error if all rows are outside the hours, and a warning otherwise.
    """
    if outside == rows:
        checker.error(loc, if_all, key=True)
    elif outside:
        checker.warn(loc, if_some, lazy_format("{} of {}", outside, rows))


def _check_roster(checker: MapChecker, loc: Loc, table: RosterTable, widest: OpeningHours) -> None:
    """Check that a roster file covers the open days and has staff on duty during the opening hours."""
    journey = checker.journey
    days = [(steps, journey.hours_on(day)) for day, steps in table.by_date.items()]
    if table.every_day is not None:
        days = [(widest.steps(dict(table.every_day)), widest)]
    else:
        _check_roster_dates(checker, loc, table)
    idle = on_duty = 0
    for steps, day_hours in days:
        for (start, count), (end, _) in pairwise([*steps, (2 * _MIDNIGHT, 0)]):
            if count > 0:
                on_duty += 1
                idle += day_hours is None or start >= day_hours.close_min or end <= day_hours.open_min
    all_idle = gettext_noop("the roster has no staff on duty during the opening hours")
    some_idle = gettext_noop("some counts in the roster are for times outside the opening hours")
    # On recorded days, staff really did arrive early or stay late, so no warning is needed.
    if on_duty and (idle == on_duty or journey.arrivals.recorded is None):
        _report_outside_hours(checker, loc, idle, on_duty, all_idle, some_idle)


def _check_roster_dates(checker: MapChecker, loc: Loc, table: RosterTable) -> None:
    """Check that a roster file has entries for every day on which the branch is open."""
    for problem, found in table.doubts:
        checker.warn(loc, problem, found)
    journey = checker.journey
    recorded = journey.arrivals.recorded
    if recorded is not None:
        dates = list(journey.hours_of(recorded.dates))
        missing = [day for day in dates if day not in table.by_date and not table.has(day)]
        if missing:
            checker.error(
                loc,
                "the roster has no counts for some dates of the recorded arrivals",
                lazy_format("{} of {}, starting with {}", len(missing), len(dates), missing[0].isoformat()),
                "enter a count of 0 if no staff are on duty",
                key=True,
            )
    elif journey.arrivals.from_log is None:
        _check_weekday_coverage(
            checker,
            loc,
            journey.open_dates,
            table.by_date,
            gettext_noop("the roster has no counts for some weekdays on which the branch is open"),
            gettext_noop("if no staff are on duty on that weekday, add one such date with a count of 0"),
        )


def warn_of_unused_day_names(journey: Journey, first: date, last: date) -> list[Problem]:
    """Return a warning for each custom day name that matches no date in the simulated period."""
    dates = [first + timedelta(days=number) for number in range((last - first).days + 1)]
    absent = [
        name for name in journey.day_types if not any(journey.calendar.holds(name, day) for day in dates)
    ]
    return [
        make_problem(
            journey.document,
            ("day_types", name),
            lazy_format("none of these days is in the simulated period ({} to {})", first, last),
            hint="simulate more days",
            key=True,
        )
        for name in absent
    ]
