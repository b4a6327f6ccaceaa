"""Writing one value into a document, or removing it."""

from __future__ import annotations

from dataclasses import replace
from itertools import pairwise
from typing import Any

from pydantic import BaseModel

from journeysim.errors import preview_value
from journeysim.journey.calendar.days import find_overriding_keys
from journeysim.journey.patching.arithmetic import add_to_value, apply_adjustment, get_default
from journeysim.journey.patching.paths import (
    PathError,
    can_differ_by_day,
    prepare_day_entry,
    resolve_path_part,
)
from journeysim.journey.patching.staff_counts import (
    clear_roster,
    convert_shifts_to_count,
    has_explicit_count,
    has_recorded_roster,
    is_staff_count,
    merge_staff_deltas,
    parse_extra_staff,
)
from journeysim.journey.schema.field_types import get_entry_type
from journeysim.journey.schema.forms.other_forms import is_time_range
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import REMOVE, Patch, join_path, split_path
from journeysim.journey.schema.signs import Adjustment, parse_staff_delta
from journeysim.journey.yaml.document import (
    Document,
    Loc,
    NodePosition,
    format_loc,
    get_nested,
    rewrite_values,
)
from journeysim.journey.yaml.keys import get_model_fields
from journeysim.journey.yaml.scalars import is_time_like
from journeysim.language import lazy_format


def _copy_apart(data: Any) -> Any:
    """Return a deep copy in which no two keys share a value, as segments do that inherit one patience."""
    return rewrite_values(data, lambda _path, value: value)


class Draft:
    """A copy of a document in which values are set and removed, each with the position of its change."""

    def __init__(self, document: Document, model: type[BaseModel]) -> None:
        self.data = _copy_apart(document.data)
        self.marks = dict(document.marks)
        self.refused = set(document.refused)
        self.implied = dict(document.implied)
        self._model = model
        self._original = document

    @property
    def document(self) -> Document:
        """The document as changed so far."""
        refused = frozenset(self.refused)
        return replace(
            self._original, data=self.data, marks=self.marks, refused=refused, implied=self.implied
        )

    def get_written(self, loc: Loc) -> Any:
        """Return a value, as the text that the user wrote if it stands for one, such as ``8 min``."""
        value = get_nested(self.data, loc)
        short = self.implied.get(loc)
        return short.written if short and isinstance(short.written, str) and value == short.value else value

    def write(self, parts: list[str], value: Any, patch: Patch) -> None:
        """Set, adjust or remove the value at a path, or raise `PathError`."""
        if people := parse_extra_staff(self.data, parts, value):
            group = get_nested(self.data, parts[:2])
            group["more"] = merge_staff_deltas(group.get("more", {}), people)
            self._record_positions((*parts[:2], "more"), patch)
            return
        section: Any = self.data
        kind: Any = self._model
        loc: Loc = ()
        for part, next_part in pairwise(parts):
            key = resolve_path_part(section, kind, part, loc, last=False)
            kind = get_entry_type(kind, key)
            loc = (*loc, key)
            if value is not REMOVE:
                self._drop_default_duration(section, loc, next_part)
            if (
                value is not REMOVE
                and is_staff_count(loc)
                and "count" not in section
                and section.keys() & {"shifts", "people"}
            ):
                convert_shifts_to_count(self.data, section, loc[1], next_part)
            if value is not REMOVE and isinstance(section, dict):
                section.setdefault(part, {})
            if can_differ_by_day(loc):
                prepare_day_entry(section, part, next_part, removing=value is REMOVE)
            section = get_nested(section, (key,))
            if section is None:
                raise PathError("there is nothing to remove")
            if not isinstance(section, dict | list):
                raise PathError(
                    lazy_format(
                        "{} is a single value and has no keys",
                        format_loc(loc),
                    ),
                    preview_value(section),
                    lazy_format("did you mean {}?", join_path(*parts[1:]))
                    if loc == ("journey",) and parts[1] in get_model_fields(Journey)
                    else "set the whole value instead",
                )
        key = resolve_path_part(section, kind, parts[-1], loc, last=True)
        loc = (*loc, key)
        if value is REMOVE:
            self._remove(section, key, loc)
            return
        if isinstance(section, list):
            section[int(key)] = value.text if isinstance(value, Adjustment) else value
        else:
            self._update_key(section, str(key), value, loc, get_default(kind, key))
        self._record_positions(loc, patch)

    def _drop_default_duration(self, step: Any, loc: Loc, distribution: str) -> None:
        """Let the default service time of 0 min give way to another kind of distribution."""
        filled = self.implied.get(loc)
        is_default = filled and filled.default == "instant" and step.get(loc[-1]) == filled.value
        if is_default and distribution != "constant":
            del step[loc[-1]], self.implied[loc]

    def _update_key(self, section: dict[str, Any], key: str, value: Any, loc: Loc, default: Any) -> None:
        """Set a key to a new value, or adjust it by a relative change such as ``+1`` or ``-10%``.

        Setting a staff ``count`` replaces the group's shifts, and setting ``shifts`` replaces a recorded
        roster. The appointments' ``every`` and ``per_day`` replace each other.
        """
        if isinstance(written := self.get_written(loc), str):
            section[key] = written  # so that 8 min can be changed by -10%
        people = parse_staff_delta(value) if is_staff_count(loc[:3]) and "file" not in section else None
        if people is not None:
            value = add_to_value(section.get(key), people)
        elif isinstance(value, Adjustment):
            value = apply_adjustment(value, section.get(key), default, loc)
        if is_staff_count(loc) and not has_explicit_count(section):
            clear_roster(section)
        self.insert_key(section, key, value, loc)
        if loc[0] == "staff" and loc[2:] == ("shifts",) and has_recorded_roster(section):
            del section["count"]
        if loc[:-1] == ("arrivals", "appointments") and key in ("every", "per_day"):
            section.pop("every" if key == "per_day" else "per_day", None)

    def insert_key(self, section: dict[str, Any], key: str, value: Any, loc: Loc) -> None:
        """Set a key in a mapping, placing broad days such as ``mon-fri`` before narrower ones.

        Specific keys, such as holidays, therefore still take precedence.
        """
        is_new = key not in section
        section[key] = value
        if not is_new or is_time_like(key) or is_time_range(key) or not can_differ_by_day(loc[:-1]):
            return
        written = self.data.get("day_types")
        names = {
            name: (keys,) if isinstance(keys, str) else tuple(map(str, keys))
            for name, keys in (written.items() if isinstance(written, dict) else ())
            if isinstance(keys, str | list)
        }
        others = [line for line in section if line != key]
        for line in find_overriding_keys(key, others, names):
            section[line] = section.pop(line)

    def _remove(self, section: Any, key: str | int, loc: Loc) -> None:
        is_planned = "shifts" in section and ("count" not in section or has_recorded_roster(section))
        if is_staff_count(loc) and is_planned:
            clear_roster(section)
            return
        if get_nested(section, (key,)) is None:
            raise PathError("there is nothing to remove")
        del section[key]
        self.implied = {old: each for old, each in self.implied.items() if old[:-1][: len(loc)] != loc}
        self._drop_positions(loc)

    def _drop_positions(self, loc: Loc) -> None:
        """Forget the line and column numbers of a value that is removed from a YAML document.

        Nested positions are deleted too, and later items of the same list are renumbered.
        """
        depth, position = len(loc), loc[-1]
        for old in [old for old in self.marks if len(old) >= depth and old[: depth - 1] == loc[:-1]]:
            part = old[depth - 1]
            if part == position:
                del self.marks[old]
            elif isinstance(part, int) and isinstance(position, int) and part > position:
                self.marks[(*loc[:-1], part - 1, *old[depth:])] = self.marks.pop(old)

    def _record_positions(self, loc: Loc, patch: Patch) -> None:
        """Record the line and column numbers at which a changed value was written in its source file."""
        self.refused = {old for old in self.refused if old[: len(loc)] != loc}
        self.implied = {old: each for old, each in self.implied.items() if old[: len(loc)] != loc}
        self.marks = {old: mark for old, mark in self.marks.items() if old[: len(loc)] != loc}
        written = tuple(split_path(patch.spell())) if patch.source is not None else ()
        origin = written if list(loc) != patch.parts else ()  # the path led to another place than it names
        if patch.source is not None:
            self.marks |= {
                (*loc, *inner): mark._replace(
                    value=patch.place or mark.value, origin=(*origin, *inner) if origin else ()
                )
                for inner, mark in patch.source.part(patch.loc).marks.items()
            }
        is_renamed = patch.spell() != patch.path and len(written) == len(loc)
        self.marks[loc] = NodePosition(
            patch.value_place,
            None if isinstance(loc[-1], int) else patch.path_place,
            written if is_renamed else (),
            str(patch.source.spell(patch.loc)[-1]) if patch.source and "set" in patch.loc[-2:-1] else "",
            origin,
        )
