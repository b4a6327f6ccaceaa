"""The list of an option's changes, which ``answer.wording.changes`` words for every output."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from datetime import date
from itertools import groupby, pairwise
from operator import attrgetter
from typing import Any, Final, NamedTuple

from journeysim.answer.decision.records import Finding, Key
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import split_path
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.yaml.document import overlaps_any
from journeysim.scenario.effects.values_in_effect import ChangedSetting, split_changes, to_typed_value
from journeysim.scenario.scenario import Option, Scenario
from journeysim.scenario.unasked_changes import list_real_removals
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import format_end_time, format_time


class _Headcounts(NamedTuple):
    """A group's number on duty in one part of a day, before and after a change."""

    start_min: float
    end_min: float
    old: int
    new: int


def compare_definitions(scenario: Scenario, today: Option, chosen: Option) -> tuple[Finding, ...]:
    """Return an option's changes in the number of staff, followed by its other settings as written."""
    usual, written = (scenario.settings["options"].get(each.name) or {} for each in (today, chosen))
    own = [change for change in written.get("set", {}).items() if change not in usual.get("set", {}).items()]
    settings = list(split_changes(today, chosen, own))
    if chosen.new_customers:
        settings.append(ChangedSetting(None, chosen, "new_customers", chosen.new_customers))
    if chosen.processes != today.processes:
        settings.append(ChangedSetting(None, chosen, "processes", ", ".join(chosen.processes) or "[]"))
    settings += [ChangedSetting(today, chosen, path) for path in list_real_removals(written)]
    return _collect_changes(today, chosen, [*settings, *_find_undone(today, chosen, usual, written)])


def _find_undone(
    today: Option, chosen: Option, usual: Mapping[str, Any], written: Mapping[str, Any]
) -> Iterator[ChangedSetting]:
    """Yield the settings that differ because only the baseline changes them, with the option's own values."""
    own = [tuple(split_path(path)) for path in (*written.get("set", ()), *written.get("remove", ()))]
    for path in (*usual.get("set", ()), *list_real_removals(usual)):
        if not overlaps_any(tuple(split_path(path)), own):
            values = ChangedSetting(today, chosen, path).values
            if not values or any(each.old != each.new for each in values):
                yield ChangedSetting(today, chosen, path, values[0].new if values else None)


def _collect_changes(
    today: Option, chosen: Option, settings: Iterable[ChangedSetting]
) -> tuple[Finding, ...]:
    """Return a finding for each group's new number of staff, and one for each setting that is left over."""
    first, *others = map(_list_headcounts, today.branch_maps, chosen.branch_maps)
    headcounts = {each.facts["group"]: each for each in first if all(each in found for found in others)}
    rest = []
    for setting in settings:
        if found := headcounts.get(group := _find_rostered_group(setting.path)):
            headcounts[group] = replace(found, settings=(*found.settings, setting))
        else:
            rest.append(to_finding(setting))
    return (*headcounts.values(), *rest)


def _find_rostered_group(path: str) -> str | None:
    """Return the staff group whose number on duty a path can change."""
    match split_path(path):
        case ["staff", group, *keys] if not keys or keys[0] in StaffGroup.list_keys(
            "roster", "contracts", "extra"
        ):
            return group
    return None


def to_finding(setting: ChangedSetting) -> Finding:
    """Return the finding that states one setting."""
    key, value = setting.path, setting.typed
    target = {"to": to} if (to := setting.route_target) else {}
    if isinstance(value, dict) and list(value) == ["constant"]:
        value = value["constant"]
    if isinstance(value, str | int | float):
        finding = Finding.of("setting", key=key, value=to_typed_value(key, value), **target)
    else:
        kind: Final = "removal" if value is None else "addition" if setting.is_new else "complex_setting"
        finding = Finding.of(kind, key=key, **target)
    return replace(finding, settings=(setting,))


@cache_by_identity(maxsize=64)
def _list_headcounts(before: Journey, after: Journey) -> tuple[Finding, ...]:
    """Return the findings about each staff group that differs, for which it may compare a year of rosters."""
    groups = (name for name in before.staff | after.staff if before.staff.get(name) != after.staff.get(name))
    return tuple(each for group in groups for each in _find_headcounts(before, after, group))


def _find_headcounts(before: Journey, after: Journey, group: str) -> Iterator[Finding]:
    """Yield how a staff group's usual number on duty differs or, failing that, its range of numbers."""
    old, new = (journey.sum_minutes_by_headcount(group) for journey in (before, after))
    today, value = (minutes.most_common(1)[0][0] for minutes in (old, new))
    # Five clerks on one day are no more staff than one clerk on five days.
    is_rearranged = (value - today) * (new.total() - old.total()) < 0
    goes_both_ways = min(new) < min(old) and max(new) > max(old)
    if today != value and not (is_rearranged or goes_both_ways):
        # A long shift changes the usual number, although the rest of the day stays as it was.
        is_partial = today in new and _leaves_some_hours_alone(before, after, group)
        partial = list(_find_part_time_change(before, after, group)) if is_partial else []
        yield from partial or [_compare_headcounts(group, today, value)]
    elif (min(old), max(old)) != (min(new), max(new)):
        yield from _find_part_time_change(before, after, group)


def _compare_headcounts(group: str, today: int, value: int) -> Finding:
    kind: Final = "more_staff" if value > today else "fewer_staff"
    return Finding.of(kind, group=Key(group), today=today, value=value)


def _leaves_some_hours_alone(before: Journey, after: Journey, group: str) -> bool:
    """Return whether a group has as many on duty as before at some time, other than because of a break."""
    for day in after.hours_of(before.open_dates):
        breaks = [*_list_breaks(before, group, day), *_list_breaks(after, group, day)]
        for minute, _end, old, new in _pair_headcounts(before, after, group, day):
            if old == new > 0 and not any(start <= minute < end for start, end in breaks):
                return True
    return False


def _list_breaks(journey: Journey, group: str, day: date) -> list[tuple[float, float]]:
    hours = journey.hours_on(day)
    shifts = journey.staff[group].breaks_on(journey.calendar, day, hours) if hours else ()
    return [span for _shift, spans in shifts for span in spans]


def _find_part_time_change(before: Journey, after: Journey, group: str) -> Iterator[Finding]:
    """Yield how and when a group's number on duty differs, unless it both rises and falls."""
    dates = {(before.kind_of(day), after.kind_of(day)): day for day in after.hours_of(before.open_dates)}
    days = {_list_differences(before, after, group, day) for day in dates.values()}
    counts = {(span.old, span.new) for spans in days for span in spans}
    if len(counts) == 1:
        change = _compare_headcounts(group, *counts.pop())
        match list(days):
            case [[(start, end, _today, _value)]]:
                first = format_time(int(start))
                last = format_end_time(int(end))
                yield Finding.of("staff_between", group=Key(group), change=change, start=first, end=last)
            case _:
                yield Finding.of("staff_at_times", group=Key(group), change=change)
    elif len(rises := {value > today for today, value in counts}) == 1:
        yield Finding.of("more_staff_at_times" if True in rises else "fewer_staff_at_times", group=Key(group))


def _list_differences(before: Journey, after: Journey, group: str, day: date) -> tuple[_Headcounts, ...]:
    """Return the longest parts of a day in which the numbers on duty differ in the same way."""
    parts = _pair_headcounts(before, after, group, day)
    runs = (list(run) for (old, new), run in groupby(parts, attrgetter("old", "new")) if old != new)
    return tuple(run[0]._replace(end_min=run[-1].end_min) for run in runs)


def _pair_headcounts(before: Journey, after: Journey, group: str, day: date) -> Iterator[_Headcounts]:
    """Yield both numbers on duty between the steps of either roster, while both maps are open."""
    rosters = [dict(journey.roster_on(group, day)) for journey in (before, after)]
    hours = [each for journey in (before, after) if (each := journey.hours_on(day))]
    opening = max(each.open_min for each in hours)
    closing = min(each.close_min for each in hours)
    minutes = sorted(
        {opening, closing, *(at for roster in rosters for at in roster if opening < at < closing)}
    )
    for start, end in pairwise(minutes):
        old, new = (next((n for at, n in reversed(roster.items()) if at <= start), 0) for roster in rosters)
        yield _Headcounts(start, end, int(old), int(new))
