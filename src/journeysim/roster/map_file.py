"""Writing the rosters that a search has found into a journey map, alongside the rosters of other weeks."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import date
from pathlib import Path
from typing import Any

from journeysim.errors import InputError
from journeysim.journey.calendar.days import is_by_day, parse_day_terms
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.forms.other_forms import gather_changes
from journeysim.journey.schema.forms.sketch import to_short_map
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import split_path
from journeysim.journey.schema.recorded_days import is_roster_unchanged
from journeysim.journey.schema.servers import RosterFile, StaffGroup
from journeysim.journey.schema.shift_work import to_day_keys
from journeysim.journey.yaml.document import Document, get_entries
from journeysim.journey.yaml.editor import (
    compose,
    find_last_node,
    format_yaml_value,
    node_to_data,
    replace_entry,
    replace_spans,
)
from journeysim.journey.yaml.inner_map import (
    extract_map,
    has_inner_map,
    replace_map,
)
from journeysim.journey.yaml.reader import parse_document
from journeysim.journey.yaml.spelling import respell_text
from journeysim.scenario.loading.scenario_loader import scenario_from_document
from journeysim.scenario.options.building import build_baseline_map
from journeysim.utils.default_outputs import write_output
from journeysim.utils.files import to_yaml, write_atomically
from journeysim.utils.overwriting import check_edit
from journeysim.utils.units import WEEKDAYS, format_time


def clear_planned_days(
    journey: Journey, group: str, planned: Collection[str]
) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return a staff group's roster, emptied on the dates for which new shifts are being planned.

    The roster consists of ``count`` and ``shifts``.
    """
    members, written = journey.staff[group], journey.document.data["staff"][group]
    period = f"{min(planned)}..{max(planned)}"
    count: dict[str, Any] = {}
    shifts: dict[str, Any] = {}
    if isinstance(members.count, RosterFile):
        counted = {
            WEEKDAYS[day.weekday()]: _get_roster_counts(journey, group, day) for day in journey.open_dates
        }
        count = {day: steps or 0 for day, steps in counted.items()} if any(counted.values()) else {}
    elif members.count is not None:
        count = written["count"] if is_by_day(members.count) else {"every day": written["count"]}
    in_file = members.count.shifts if isinstance(members.count, RosterFile) else {}
    for name, shift in {**(members.shifts or {}), **in_file}.items():
        if set(planned) >= set(parse_day_terms(", ".join(shift.keys))):
            continue
        shifts[name] = shift.written if name in in_file else written["shifts"][name]
        if any(shift.is_worked_on(journey.calendar, date.fromisoformat(day)) for day in planned):
            shifts[name] = {**shifts[name], "except": [*to_day_keys(shift.not_on), period]}
    return count and {**count, period: 0}, shifts


def merge_roster_leave(members: StaffGroup) -> dict[str, int | list[str]]:
    """Merge the staff absences from a journey map and a roster file.

    Returns an empty dict if the roster file lists no leave.
    """
    table = members.count.table if isinstance(members.count, RosterFile) else None
    if table is None or not table.leave:
        return {}
    absent = {key: who if isinstance(who, int) else list(who) for key, who in (members.absent or {}).items()}
    for name, keys in table.leave.items():
        for key in keys:
            others = absent.get(key, [])
            if not isinstance(others, int) and name not in others:  # a plain count has no names to add to
                absent[key] = [*others, name]
    return absent


def _get_roster_counts(journey: Journey, group: str, day: date) -> dict[str, int]:
    """Return a staff group's headcount through one day, keyed by time."""
    hours = journey.hours_on(day)
    assert hours is not None
    steps = journey.staff[group].counted_on(journey.calendar, day, hours)
    return {format_time(minute): int(count) for minute, count in steps if minute < hours.close_min}


def write_shifts(path: Path, patches: Mapping[str, Any]) -> tuple[Path, bool]:
    """Write the shifts of staff groups into a journey map file.

    Parameters
    ----------
    path : the map file, or the scenario file that contains the map.
    patches : each staff group with its shifts, by path, such as ``staff.tellers``.

    Returns
    -------
    The file that was written, and whether it is the original file, in which case only the rosters have
    changed. If the map cannot be edited in place, or its scenario's changes conflict with the new rosters, it
    is left unchanged and the whole map is written, without comments, to a new file in the same folder.
    """
    check_edit(path)
    raw = respell_text(re.sub(r"\r(?!\n)", "\n", path.read_bytes().decode("utf-8-sig")))
    document = parse_document(raw, str(path), path.resolve().parent)
    in_scenario = has_inner_map(document.data)
    map_text = extract_map(raw)
    journey = parse_journey(map_text, str(path), path.parent)
    groups = {split_path(where)[1]: group for where, group in patches.items()}
    if in_scenario:
        raw = _move_shifts_to_options(raw, document, build_baseline_map(document, []), groups)
        raw = _drop_shared_rosters(raw, document, journey, groups)
    # Any other changes that the scenario makes to these groups stay in the scenario.
    changes = {
        where: _merge_roster(journey.document.data["staff"].get(name, {}), groups[name])
        for where, name in zip(patches, groups, strict=True)
    }
    patched = journey.patched(changes).document
    wanted = patched.data
    recorded = {
        name: group
        for name, group in journey.document.data.get("recorded", {}).get("staff", {}).items()
        if name not in groups or is_roster_unchanged(groups[name], group)
    }
    if "recorded" in wanted:
        wanted = {**wanted, "recorded": {**wanted["recorded"], "staff": recorded}}
    for name in groups:
        map_text = _spell_out_group(map_text, name)
    map_text = replace_rosters(map_text, parse_document(map_text, str(path)).data, groups, recorded)
    text = replace_map(raw, map_text)
    if _parse_map_data(map_text, path) == wanted and (not in_scenario or _runs_with(groups, text, path)):
        write_atomically(path, text.encode())
        return path, True
    whole_map = to_yaml(to_short_map(replace(patched, data=wanted)).data)
    return write_output(path.with_name(f"{path.stem}-shifts.yaml"), whole_map.encode()), False


def list_scenario_edits(before: Document, after: Document) -> tuple[list[str], list[str]]:
    """Return the options that `write_shifts` rewrote, and the shared changes that it removed."""
    old, new = (get_entries(each.data, "options") for each in (before, after))
    removed = [
        f"{path}: {format_yaml_value(change)}"
        for section in ("set", "add")
        for path, change in get_entries(before.data, section).items()
        if path not in get_entries(after.data, section)
    ]
    return [name for name in old if old[name] != new.get(name)], removed


def _move_shifts_to_options(
    text: str, scenario: Document, journey: Journey, groups: Mapping[str, Any]
) -> str:
    """Let each option that adds people to a replaced shift add that shift, with these people, instead."""
    scenario = gather_changes(scenario, [])
    for option in get_entries(scenario.data, "options"):
        loc = ("options", option, "set")
        for path, change in get_entries(scenario.data, *loc).items():
            match split_path(path):
                case ("staff", name, "shifts", shift, "people") if re.fullmatch(r"\+\d+", str(change)):
                    old = get_entries(journey.document.data, "staff", name, "shifts", shift)
                    if old and name in groups and shift not in get_entries(groups, name, "shifts"):
                        key = format_yaml_value(path.removesuffix(".people"))
                        added = format_yaml_value(old | {"people": int(change)})
                        text = replace_entry(text, scenario.trace((*loc, path)), f"{key}: {added}")
    return text


def _drop_shared_rosters(text: str, scenario: Document, journey: Journey, groups: Mapping[str, Any]) -> str:
    """Remove a scenario's shared changes to these groups' rosters, which the new rosters supersede."""
    rosters = {("staff", name, key) for name in groups for key in StaffGroup.list_keys("roster")}
    for name, group in groups.items():
        if group.get("more") != get_entries(journey.document.data, "staff", name).get("more"):
            rosters.remove(("staff", name, "count"))  # the shifts were planned around these extra people
    for section in ("set", "add"):
        for path in get_entries(scenario.data, section):
            if tuple(split_path(path)[:3]) in rosters:
                text = replace_entry(text, (section, path))
    return text


def _runs_with(groups: Mapping[str, Any], text: str, path: Path) -> bool:
    """Return whether an edited scenario is valid, and its baseline has the rosters of these groups."""
    try:
        scenario = parse_document(text, str(path), path.parent)
        scenario_from_document(scenario)
        staff = build_baseline_map(scenario, []).document.data["staff"]
    except InputError:
        return False
    keys = StaffGroup.list_keys("roster", "extra")
    return all(get_entries(staff, name).get(key) == groups[name].get(key) for name in groups for key in keys)


def _spell_out_group(text: str, name: str) -> str:
    """Return a map's text with keys for a staff group that is only a number, empty or not listed."""
    node, keys = compose(text), ("staff", name)
    placeholder = {"staff": {name: {"count": 0}}}
    for depth, key in enumerate(keys, 1):
        value = format_yaml_value(get_entries(placeholder, *keys[:depth]))
        inner = next((each for written, each in node.value if written.value == key), None)
        if inner is None:
            last = node.value[-1][0].start_mark
            separator = ", " if node.flow_style else "\n" + " " * last.column
            entry = f"{format_yaml_value(key)}: {value}{separator}"
            return replace_spans(text, [(last.index, last.index, entry)])
        if not get_entries(node_to_data(inner)):
            return replace_spans(
                text, [(inner.start_mark.index, find_last_node(inner).end_mark.index, value)]
            )
        node = inner
    return text


def replace_rosters(
    text: str, data: Mapping[str, Any], groups: Mapping[str, Mapping[str, Any]], recorded: Collection[str]
) -> str:
    """Return the YAML text of a journey map with rosters replaced and all other text preserved.

    Parameters
    ----------
    text, data : the text and the parsed data of a valid map.
    groups : staff groups by name, each with ``count`` or ``shifts``.
    recorded : the groups that keep their roster for the recorded days.
    """
    changes = []
    document = compose(text)
    staff = next(value for key, value in document.value if key.value == "staff")
    for name, node in staff.value:
        if name.value not in groups:
            continue
        column = None if node.flow_style else node.value[0][0].start_mark.column
        was, now = data["staff"][name.value], groups[name.value]
        changed = [key for key in StaffGroup.list_keys("roster", "absence") if was.get(key) != now.get(key)]
        new = _format_roster({key: now[key] for key in changed if key in now}, column)
        roster = [entry for entry in node.value if entry[0].value in changed]
        if not roster:  # so far, the group's named employees have worked their contract hours
            end = find_last_node(node.value[-1][1]).end_mark.index
            changes.append((end, end, new and (f", {new}" if column is None else f"\n{' ' * column}{new}")))
            continue
        key, value = roster[0]
        start = key.start_mark.index
        if new.startswith("shifts:\n") and key.value == "shifts" and not value.flow_style:
            # Preserve any comment on the key's line.
            start, new = value.start_mark.index, new.removeprefix("shifts:").lstrip()
        changes.append((start, find_last_node(value).end_mark.index, new))
        for key, value in roster[1:]:
            changes.append(
                (len(text[: key.start_mark.index].rstrip(", \r\n")), find_last_node(value).end_mark.index, "")
            )
    days = next((value.value for key, value in document.value if key.value == "recorded"), ())
    for value in (value for key, value in days if key.value == "staff"):
        current = node_to_data(value)
        rest = {name: current[name] for name in recorded}
        if rest != current:
            changes.append(
                (
                    value.start_mark.index,
                    find_last_node(value).end_mark.index,
                    json.dumps(rest, ensure_ascii=False),
                )
            )
    return replace_spans(text, changes)


def _merge_roster(in_map: Mapping[str, Any], group: Mapping[str, Any]) -> dict[str, Any]:
    """Return a staff group's settings from the journey map, updated with a new roster.

    If the map does not have the group, all keys are taken from ``group``.
    """
    rest = {
        key: value
        for key, value in (in_map or group).items()
        if key not in StaffGroup.list_keys("roster", "absence")
    }
    return {key: group[key] for key in StaffGroup.list_keys("roster", "absence") if key in group} | rest


def _parse_map_data(text: str, path: Path) -> Any:
    try:
        return parse_journey(text, str(path), path.parent).document.data
    except InputError:
        return None


def _format_roster(roster: Mapping[str, Any], column: int | None) -> str:
    """Format a staff group's roster settings as YAML.

    The style is block style, or one line if ``column`` is None.
    """
    texts = []
    for key, value in roster.items():
        if key == "shifts" and column is not None:
            shifts = (
                f"{format_yaml_value(name)}: {format_yaml_value(shift)}" for name, shift in value.items()
            )
            texts.append("shifts:" + "".join(f"\n{' ' * (column + 2)}{shift}" for shift in shifts))
        else:
            texts.append(f"{key}: {format_yaml_value(value)}")
    return (", " if column is None else f"\n{' ' * column}").join(texts)
