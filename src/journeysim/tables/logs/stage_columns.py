"""Recognition of the stages of a visit that stand side by side in a row, such as reception and adviser.

Headings that differ only in words such as "start" and "end" suggest a stage, and the values confirm it.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import combinations

import polars as pl

from journeysim.tables.column_names import find_longest_word, get_known_names, normalise_name
from journeysim.tables.logs.cell_roles import (
    MAJORITY_SHARE,
    RARE_SHARE,
    could_be_staff,
    infer_content_kinds,
    parse_time_column,
    share_true,
)
from journeysim.tables.logs.staff_columns import choose_staff_column
from journeysim.tables.timestamps import (
    ParsedTimes,
    is_clock_format,
    parse_durations,
    seconds_between,
    to_duration,
)

_EVENTS = {name: name for name in ("started", "ended", "called", "arrived")} | {
    "in": "started",
    "out": "ended",
}
"""The roles of the words in the ``stages`` section of ``columns.yaml``, with the most telling first."""
_SLACK_S, _MAX_WALK_S = 5, 60


@dataclass(frozen=True)
class Stage:
    """One stage of a visit."""

    name: str
    columns: dict[str, str]  # headings by their role in a ticket log, such as ``started`` or ``wait``


@dataclass(frozen=True)
class _Heading:
    """What the words of a heading say."""

    name: str  # the stage's name, as in the heading
    key: str  # what all headings of the stage have in common; empty for the visit as a whole
    event: str  # the column's role if it holds timestamps
    length: str  # its role if it holds durations; empty if nothing suggests one


def may_have_stages(headings: Iterable[str]) -> bool:
    """Return whether the headings alone suggest several stages, so that the values are worth reading."""
    sizes = Counter(heading.key for heading in map(_parse_heading, headings) if heading)
    return sum(size > 1 for size in sizes.values()) > 1


def find_stages(cells: pl.DataFrame) -> list[Stage]:
    """Return the stages whose services are timed in a table, in their usual order."""
    stages = _group_columns(cells)
    spans = {stage.name: span for stage in stages if (span := _read_span(cells, stage)) is not None}
    false = set[str]()
    later = Counter[str]()
    for (one, (start, end)), (other, (other_start, other_end)) in combinations(spans.items(), 2):
        gap_s = seconds_between(end, other_start)
        back_s = seconds_between(other_end, start)
        excess_s = seconds_between(start, end) - seconds_between(other_start, other_end)
        # A whole visit overlaps its stages, and a stage repeated in another time zone is just as long.
        if (
            share_true(pl.select(pl.max_horizontal(gap_s, back_s) < -_SLACK_S).to_series()) > MAJORITY_SHARE
            or share_true(excess_s == 0) > 1 - RARE_SHARE
        ):
            false.add(one if excess_s.sum() > 0 else other)
        later[one if share_true(start > other_start) > MAJORITY_SHARE else other] += 1
    timed = sorted(
        (stage for stage in stages if stage.name in spans.keys() - false), key=lambda stage: later[stage.name]
    )
    if len(timed) == 2 and _is_wait_for(*(spans[stage.name] for stage in timed)):
        return timed[1:]
    return timed or stages  # beside timestamps, mere durations are likely to describe the same services


def is_service_with_aside(cells: pl.DataFrame, stages: Sequence[Stage]) -> bool:
    """Return whether a plain Start and End have one sequel, which hardly anybody reaches or waits for."""
    if len(stages) != 2 or _remove_words(normalise_name(stages[0].name), "service"):
        return False
    first, second = (_read_span(cells, stage) for stage in stages)
    if first is None or second is None or re.search(r"\d", stages[1].name):  # a number declares a stage
        return False
    is_rare = second[0].count() < RARE_SHARE * first[0].count()
    return is_rare or share_true(seconds_between(first[1], second[0]).abs() <= _SLACK_S) > 1 - RARE_SHARE


def read_seconds(column: pl.Series) -> pl.Series | None:
    """Return a column of durations in seconds, or None if it has no unit."""
    lengths, unit_s = parse_durations(column)
    return lengths * (unit_s or 1.0) if unit_s or is_clock_format(column) else None


def _remove_words(text: str, kind: str) -> str:
    """Remove the words of one kind from a normalised heading."""
    while word := find_longest_word(text, get_known_names("stages")[kind]):
        text = " ".join(f" {text} ".replace(word if word > "\u2e80" else f" {word} ", " ").split())
    return text


def _parse_heading(heading: str) -> _Heading | None:
    """Split a heading into a stage and a role, or return None if it is about something else.

    Planned times, phone menus, wrap-up and surveys are not stages.
    """
    words = get_known_names("stages")
    numbered = re.sub(r"_duplicated_(\d+)$", lambda match: str(int(match[1]) + 2), heading)
    text = normalise_name(re.sub(r"(\d+|(?:beginn|ende|dauer)$)", r" \1 ", numbered))
    kind = next((kind for kind in _EVENTS if find_longest_word(text, words[kind])), "")
    event = _EVENTS.get(kind, "")
    rest = _remove_words(text, kind) if kind else text
    name = _remove_words(_remove_words(rest, "wait"), "time")
    key = _remove_words(name, "service")
    if find_longest_word(rest, words["never"]) or key in words["whole"]:
        return None
    length = "service" if key != rest else ""
    if find_longest_word(rest, words["wait"]):
        event, length = "called" if event in ("ended", "called") else "arrived", "wait"
    # Folding each character apart keeps its position, so the name regains its capitals and accents.
    folded = "".join(normalise_name(character)[:1] or " " for character in heading)
    found = re.search(" *".join(name.split()), folded)
    return _Heading(heading[slice(*found.span())].replace("_", " ") if found else name, key, event, length)


def _choose_role(column: pl.Series, heading: _Heading) -> str:
    """Return a column's role in its stage, which depends on whether it holds timestamps or durations."""
    kinds = infer_content_kinds(column, has_date_column=bool(heading.event) and heading.length != "wait")
    if "moment" in kinds and ("length" not in kinds or (heading.event and heading.length != "wait")):
        return heading.event or "at"
    if "length" in kinds and (heading.length or read_seconds(column) is not None):
        return heading.length or "service"
    return ""


def _group_columns(cells: pl.DataFrame) -> list[Stage]:
    """Group the columns by stage, and return the groups that say when a service started and ended."""
    groups = dict[str, dict[str, str]]()
    names = dict[str, str]()
    for column in cells:
        if (heading := _parse_heading(column.name)) and (role := _choose_role(column, heading)):
            groups.setdefault(heading.key, {}).setdefault(role, column.name)
            if heading.key or role in ("started", "ended"):
                names[heading.key] = min(names.get(heading.key, heading.name), heading.name, key=len)
    whole = groups.get("", {})
    for role in ("arrived", "at", "wait", *(() if {"called", "started"} & set(whole) else ("service",))):
        whole.pop(role, None)
    for roles in groups.values():
        # As in a ticket log, the employee is occupied from the call.
        starts = [roles.pop(role) for role in ("called", "started", "at") if role in roles]
        roles.update({"started": starts[0]} if starts else {})
    unended = [roles for roles in groups.values() if set(roles) - {"arrived", "wait"} == {"started"}]
    if len(unended) == 1 and set(whole) == {"ended"}:
        unended[0]["ended"] = whole.pop("ended")  # the last stage ends with the visit
    return [
        Stage(_name_stage(names[key], key), roles | _find_staff(cells, key, roles))
        for key, roles in groups.items()
        if len({"started", "ended", "service"} & set(roles)) > 1 or {"wait", "service"} <= set(roles)
    ]


def _name_stage(written: str, key: str) -> str:
    return f"step {key}" if written.isdigit() else written or "service"


def _find_staff(cells: pl.DataFrame, key: str, times: dict[str, str]) -> dict[str, str]:
    """Find the column that names a stage's employee or desk, such as Adviser or Reception clerk."""
    words = (*get_known_names("tickets")["server"], *get_known_names("stages")["staff"])
    names = []
    for column in cells.drop(times.values()):
        text = normalise_name(column.name)
        rest = text.replace(key, "", 1).strip()
        if key in text and (not rest or rest in words) and could_be_staff(column):
            names.append(column.name)
    if len(names) > 1 and (span := _read_span(cells, Stage(key, times))):
        return {"server": choose_staff_column(cells, names, *span)}
    return {"server": names[0]} if names else {}


def _parse_moments(column: pl.Series) -> ParsedTimes | None:
    """Parse timestamps or, failing that, times of day, which can be numbers such as 903."""
    return parse_time_column(column, has_date_column="moment" not in infer_content_kinds(column))


def _read_span(cells: pl.DataFrame, stage: Stage) -> tuple[pl.Series, pl.Series] | None:
    """Return when a stage's services started and ended, unless that depends on other stages."""
    times = {
        role: parsed.local.set(parsed.local == parsed.local.dt.truncate("1d"), None)
        for role, name in stage.columns.items()
        if role in ("started", "ended") and (parsed := _parse_moments(cells[name]))
    }
    name = stage.columns.get("service")
    if len(times) == 1 and name and (seconds := read_seconds(cells[name])) is not None:
        (at,) = times.values()
        length = to_duration(seconds)
        return (at, at + length) if "started" in times else (at - length, at)
    return (times["started"], times["ended"]) if len(times) == 2 else None


def _is_wait_for(first: Sequence[pl.Series], second: Sequence[pl.Series]) -> bool:
    """Return whether the first span is only the wait for the second: it leads into it, and can be empty."""
    gap_s = seconds_between(first[1], second[0])
    length_s = seconds_between(*first)
    return (
        share_true(gap_s.abs() <= _MAX_WALK_S) > 1 - RARE_SHARE
        and share_true(length_s <= _SLACK_S) > RARE_SHARE
    )
