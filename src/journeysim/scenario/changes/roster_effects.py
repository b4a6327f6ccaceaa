"""The side effects on who is on duty, found by comparing the rostered hours before and after changes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import date, timedelta
from functools import partial
from itertools import pairwise
from typing import Any

from pydantic import ValidationError

from journeysim.errors import Problem
from journeysim.journey.calendar.days import format_span, is_weekday_term, parse_day_terms
from journeysim.journey.checks.day_texts import format_weekdays_key
from journeysim.journey.checks.shifts import IDLE_CONTRACTS
from journeysim.journey.patching.edits import Edit
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import Patch
from journeysim.journey.schema.servers import RosterFile, StaffGroup
from journeysim.journey.schema.shift_work import Employee, Shift
from journeysim.journey.yaml.document import Document, Loc, format_loc, get_entries, overlaps_any
from journeysim.language import join_messages, join_names, lazy_format
from journeysim.scenario.changes.hint_lines import format_path
from journeysim.scenario.changes.replacements import Loss, Overreach


@dataclass
class _WeekHours:
    """The hours that a group's roster gives in one week, without breaks."""

    counted: float = 0.0
    in_shifts: float = 0.0
    names: set[str] = field(default_factory=set)  # of the employees with a shift
    on_contract: tuple[str, ...] = ()  # the employees whose shifts are derived, so that no change names them

    @property
    def total(self) -> float:
        return self.counted + self.in_shifts


def find_roster_effects(edits: Sequence[Edit], journey: Journey, named: Sequence[Loc]) -> Iterator[Overreach]:
    """Yield the hours that some changes add, keep or take off the roster without naming them.

    Parameters
    ----------
    edits : the changes to all options, or an option's own.
    journey : the map after all changes, whose opening hours apply on both sides.
    named : the paths of these changes and of later ones.
    """
    for name in journey.staff:
        loc = ("staff", name)
        causes = [each for each in edits if _get_roster(each.before, name) != _get_roster(each.after, name)]
        # A headcount says how many are on duty, so it has no unnamed hours.
        if not causes or any(each.patch.parts[:3] == [*loc, "count"] for each in causes):
            continue
        old, new = (_read_group(each, journey, name) for each in (causes[0].before, causes[-1].after))
        weeks = [
            (_sum_week(old, journey, monday), _sum_week(new, journey, monday))
            for monday in _list_mondays(journey)
        ]
        patches = [each.patch for each in causes]
        if not overlaps_any(loc, named):
            yield from _find_added_hours(loc, patches[0], weeks, journey)
        elif new is not None:
            yield from _find_lost_hours(loc, patches, weeks, new, journey)
            if not overlaps_any((*loc, "count"), named):
                yield from _find_kept_hours(loc, patches, weeks)


def is_roster_effect(warning: Problem, effects: Sequence[Overreach]) -> bool:
    """Return whether a map's warning about idle contracts only repeats the side effect of a change."""
    paths = (loss.path for each in effects for loss in each.losses if loss.effect)
    return warning.problem == IDLE_CONTRACTS and warning.path in {
        format_loc((*path[:2], "shifts")) for path in paths if path[2:] == ("people",)
    }


def _get_roster(document: Document, name: str) -> dict[str, Any]:
    """Return the keys of a group that say who is on duty."""
    group = get_entries(document.data, "staff", name)
    return {key: group[key] for key in StaffGroup.list_keys("roster", "contracts") if key in group}


def _read_group(document: Document, journey: Journey, name: str) -> StaffGroup | None:
    """Return a group with only its roster, or None if that is unknown or only later changes make it valid."""
    with suppress(ValidationError):
        group = StaffGroup.model_validate({**_get_roster(document, name), "serves": name})
        if not isinstance(group.count, RosterFile):
            return group
        if isinstance(file := journey.staff[name].count, RosterFile):  # which has been read
            return group.model_copy(update={"count": file})
    return None


def _list_mondays(journey: Journey) -> list[date]:
    return sorted({day - timedelta(days=day.weekday()) for day in journey.open_dates})


def _sum_week(group: StaffGroup | None, journey: Journey, monday: date) -> _WeekHours:
    if group is None:
        return _WeekHours()
    week = _WeekHours(on_contract=group.list_on_contract(journey.calendar, monday))
    for day, hours in journey.hours_of(monday + timedelta(days=number) for number in range(7)).items():
        counts = [*group.counted_on(journey.calendar, day, hours), (hours.close_min, 0)]
        week.counted += sum(count * (end - start) for (start, count), (end, _) in pairwise(counts)) / 60
        for shift in group.shifts_on(journey.calendar, day, hours).values():
            week.in_shifts += shift.size * shift.compute_working_min(hours) / 60
            week.names.update(shift.names)
    return week


_Weeks = Sequence[tuple[_WeekHours, _WeekHours]]
"""The hours of each week, before and after the changes."""


def _find_added_hours(loc: Loc, patch: Patch, weeks: _Weeks, journey: Journey) -> Iterator[Overreach]:
    """Yield a group that no change names but that has gained hours, as a new name in ``served_by`` does."""
    if journey.document.is_default(loc) and any(after.total > before.total for before, after in weeks):
        effect = lazy_format("adds one unpaid employee as the new group {}", loc[1])
        yield Overreach(
            patch, [Loss(loc, None, effect, is_removable=False)], {}, partial(_suggest_group, loc)
        )


def _find_kept_hours(loc: Loc, patches: Sequence[Patch], weeks: _Weeks) -> Iterator[Overreach]:
    """Yield the counted hours that remain beside a group's first shifts, if these are stated whole."""
    whole = next((each for each in patches if each.parts == [*loc, "shifts"]), None)
    is_first = not any(before.in_shifts for before, _ in weeks)
    if (
        whole
        and get_entries(whole.value)
        and is_first
        and any(after.counted and after.in_shifts for _, after in weeks)
    ):
        count = (*loc, "count")
        effect = lazy_format("keeps {}, so that the staff add up", format_path(count))
        hint = partial(_suggest_roster, loc, next(iter(whole.value)))
        yield Overreach(whole, [Loss(count, None, effect)], {}, hint)


def _find_lost_hours(
    loc: Loc, patches: Sequence[Patch], weeks: _Weeks, group: StaffGroup, journey: Journey
) -> Iterator[Overreach]:
    """Yield each new shift without names that employees fill, instead of working their contract hours."""
    is_whole = any(each.parts in (["staff"], list(loc), [*loc, "shifts"]) for each in patches)
    for before, after in weeks:
        moved = [name for name in before.on_contract if name in before.names - after.names]
        moved = [name for name in moved if name in (group.people or ())]
        # Shifts that are stated whole are a new roster, unless they leave somebody to their contract.
        if moved and (after.on_contract or not is_whole):
            break
    else:
        return
    effect = lazy_format(
        "moves {} from their contract hours to a shift without names, so that the group works {:.4g} "
        "instead of {:.4g} hours a week",
        join_names(moved),
        after.total,
        before.total,
    )
    alternative = lazy_format("to plan the whole roster, give each of them a shift too")
    for patch in patches:
        if shifts := _get_written_shifts(loc, patch, group):
            loss = Loss((*loc, "people"), None, effect, is_removable=False)
            if patch.parts[2:] and (lines := _express_as_extra_staff(loc, shifts, journey)):
                notes = []
                if any(each.break_min for each in shifts.values()):
                    notes.append(lazy_format("a contract has the legal break, and not this shift's"))
                yield Overreach(patch, [loss], lines, alternative=join_messages([*notes, alternative]))
            else:
                yield Overreach(patch, [loss], {}, lambda _: alternative)


def _get_written_shifts(loc: Loc, patch: Patch, group: StaffGroup) -> dict[str, Shift]:
    """Return the shifts that a change writes, wholly or in part."""
    path = tuple(patch.parts)
    shifts = group.shifts or {}
    return {name: shift for name, shift in shifts.items() if overlaps_any((*loc, "shifts", name), [path])}


def _express_as_extra_staff(loc: Loc, shifts: Mapping[str, Shift], journey: Journey) -> dict[Loc, Any]:
    """Return the changes that add the hours of shifts to those of the contracts, or none if none can."""
    lines: dict[Loc, Any] = {}
    for name, shift in shifts.items():
        terms = [term for key in shift.keys for term in parse_day_terms(key, journey.calendar.names)]
        if shift.names or shift.not_on:
            return {}
        if all(map(is_weekday_term, terms)):
            contracts = _write_contracts(shift, journey) * shift.size
            for number, contract in enumerate(contracts, 1):
                lines[*loc, "people", f"{name}_{number}" if contracts[1:] else name] = contract
        elif shift.hours is None and not shift.break_min:
            lines |= {(*loc, "count", key): f"+{shift.size}" for key in shift.keys}
        else:
            return {}
    return lines


def _write_contracts(shift: Shift, journey: Journey) -> list[dict[str, Any]]:
    """Return the contracts that cover a weekly shift: one for each length of day, as hours spread evenly."""
    times, calendar = format_span(shift.hours) if shift.hours else "all day", journey.calendar
    employee = Employee.model_validate({"hours": 1, "on": dict.fromkeys(shift.keys, times)})
    weekdays = defaultdict[int, list[int]](list)
    for day, hours in journey.hours_of(calendar.open_weekdays).items():
        if length_min := employee.compute_workable_min(calendar, day, hours):
            weekdays[length_min].append(day.weekday())
    return [
        {"hours": length_min * len(days) / 60, "on": {format_weekdays_key(days): times}}
        for length_min, days in weekdays.items()
    ]


def _suggest_group(group: Loc, prefix: str) -> str:
    line = f"{prefix}{format_path(group)}: {{count: 1, cost_per_hour: 25}}"
    return lazy_format("name an existing group, or add {}", line)


def _suggest_roster(group: Loc, shift: str, prefix: str) -> str:
    return lazy_format(
        "to replace these staff, add {}; to add a shift, set {}",
        f"remove: [{prefix}{format_path((*group, 'count'))}]",
        prefix + format_path((*group, "shifts", shift)),
    )
