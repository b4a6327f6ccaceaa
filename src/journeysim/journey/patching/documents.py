"""Applies patches to a document; `journeysim.journey.schema.patches` explains their paths and values."""

from __future__ import annotations

import copy
import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from typing import Any

from pydantic import BaseModel, ValidationError
from pydantic_core import PydanticCustomError

from journeysim.errors import InputError, Problem, preview_value, suggest_name
from journeysim.journey.calendar.days import find_overriding_keys
from journeysim.journey.patching.resizing import WrittenDistribution
from journeysim.journey.schema.demand import LatenessDistribution
from journeysim.journey.schema.distributions import DISTRIBUTION_FAMILIES, Distribution, scale_duration
from journeysim.journey.schema.field_types import (
    find_model,
    get_entry_type,
    get_type_fields,
)
from journeysim.journey.schema.mends import suggest_path
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.other_forms import is_time_range, read_arrival_number, translate_path
from journeysim.journey.schema.patches import (
    ADD_DURATION,
    REMOVE,
    Patch,
    join_path,
    parse_staff_delta,
    split_path,
    to_plain_data,
)
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.schema.short_forms import expand_percentages
from journeysim.journey.schema.sketch import (
    DAILY_ARRIVALS,
    HOURLY_ARRIVALS,
    complete_map,
    extend_map,
    to_short_map,
)
from journeysim.journey.schema.touchpoints import Queue
from journeysim.journey.schema.wording import drop_outdated_labels
from journeysim.journey.yaml.document import (
    Document,
    FilePosition,
    Loc,
    NodePosition,
    format_loc,
    get_entries,
    get_nested,
    with_nested,
)
from journeysim.journey.yaml.key_names import to_former_path
from journeysim.journey.yaml.keys import get_model_fields, iter_model_types
from journeysim.journey.yaml.scalars import (
    as_calendar_days,
    is_duration,
    is_time_like,
    parse_duration,
    parse_percentage,
)
from journeysim.language import gettext_noop, lazy_format
from journeysim.utils.units import MINUTES_PER_DAY


def apply_patches(document: Document, patches: Iterable[Patch], model: type[BaseModel] = Journey) -> Document:
    """Apply patches in order and return the new document.

    Changed values take the source positions of their patches.

    Parameters
    ----------
    model : the pydantic model of the document's format.

    Raises
    ------
    InputError
        If a path is invalid or a value is not plain data. The error lists all such problems.
    """
    document = extend_map(document) if model is Journey else document
    patcher = _Patcher(expand_percentages(document, model), model)
    for patch in patches:
        patcher.apply(patch)
    if patcher.problems:
        raise InputError(patcher.problems)
    patched = expand_percentages(patcher.document, model)
    if model is not Journey:
        return patched
    return drop_outdated_labels(document, patched, complete_map(patched) if patched.implied else patched)


class _PathError(Exception):
    """An error raised when a patch cannot be applied at its path."""

    def __init__(self, problem: str, found: str = "", hint: str = "", unknown: Loc = ()) -> None:
        super().__init__(problem)
        self.unknown = unknown  # the path up to its first unknown key
        self.parts = (problem, found, hint)


class _Patcher:
    """A helper that applies patches to a copy of a document and collects any problems."""

    def __init__(self, document: Document, model: type[BaseModel]) -> None:
        self.data = copy.deepcopy(document.data)
        self.marks = dict(document.marks)
        self.refused = set(document.refused)
        self.implied = dict(document.implied)
        self.problems: list[Problem] = []
        self._model = model
        self._original = document
        self._section = document.section

    @property
    def document(self) -> Document:
        refused = frozenset(self.refused)
        return replace(
            self._original, data=self.data, marks=self.marks, refused=refused, implied=self.implied
        )

    def apply(self, patch: Patch) -> None:
        place, path = patch.path_place, patch.spell()
        try:
            parts = split_path(patch.path)
            value = patch.value if patch.value is REMOVE else to_plain_data(patch.value)
            if self._model is Journey:
                self._choose_arrival_key(tuple(parts[:2]), value)
                parts = translate_path(self.data, parts, value)
                self._drop_other_arrival_key(tuple(parts[:2]))
                if value is not REMOVE:
                    resize = self._resize_by_mean if parts[-1] == "mean" else self._resize_whole
                    parts, value = resize(parts, value)
                self._restore_written_form(tuple(parts))
            self._set(parts, value, patch)
            if self.implied:
                extended = extend_map(self.document)
                self.data, self.marks, self.implied = (
                    copy.deepcopy(extended.data),
                    {**extended.marks},
                    {**extended.implied},
                )
        except _PathError as error:
            problem, found, hint = error.parts
            if error.unknown:
                hint = suggest_path(self.document, self._model, error.unknown, parts, patch.value) or hint
            self._add_problem(place, path, problem, self._quote_as_written(found, patch), hint)
        except PydanticCustomError as error:
            self._add_problem(place, path, found=preview_value(patch.value), **error.context or {})
        except ValueError as error:
            self._add_problem(place, path, error.args[0])

    def _quote_as_written(self, found: str, patch: Patch) -> str:
        """Return the preview of a changed value, without what the completion of the map has added to it."""
        loc = tuple(patch.parts)
        if self._model is not Journey or found != preview_value(get_nested(self.data, loc)):
            return found
        written = get_nested(to_short_map(self.document).data, loc)
        return found if written is None else preview_value(written)

    def _add_problem(
        self, place: FilePosition, path: str, problem: str, found: str = "", hint: str = ""
    ) -> None:
        self.problems.append(Problem(place.file, place.line, place.column, path, problem, found, hint))

    def _choose_arrival_key(self, loc: Loc, value: Any) -> None:
        """Let a change to ``per_day`` find the number in a text such as ``180 per day``."""
        text = self.implied.get(("arrivals",))
        if loc == DAILY_ARRIVALS and text and text.default == "even" and _parse_factor(value) is None:
            self.data["arrivals"]["per_day"] = read_arrival_number(text.written)

    def _drop_other_arrival_key(self, loc: Loc) -> None:
        """Let ``per_day`` and ``per_hour`` replace each other."""
        if loc in (DAILY_ARRIVALS, HOURLY_ARRIVALS):
            get_entries(self.data, "arrivals").pop("per_hour" if loc == DAILY_ARRIVALS else "per_day", None)
            if loc == DAILY_ARRIVALS or self.document.is_default(HOURLY_ARRIVALS):
                self.implied.pop(HOURLY_ARRIVALS, None)

    def _locate(self, parts: Sequence[str]) -> Loc:
        """Return the location of a path, with the index of each rule that it names."""
        loc: Loc = ()
        for part in parts:
            section = get_nested(self.data, loc)
            loc = (*loc, _find_rule_index(section, part, loc) if isinstance(section, list) else part)
        return loc

    def _get_written(self, loc: Loc) -> Any:
        """Return a value, as the text that the user wrote if it stands for one, such as ``8 min``."""
        value, short = get_nested(self.data, loc), self.implied.get(loc)
        return short.written if short and isinstance(short.written, str) and value == short.value else value

    def _resize_whole(self, parts: list[str], change: Any) -> tuple[list[str], Any]:
        """Return the path and value that apply a percentage or an added duration to a distribution."""
        factor, loc = _parse_factor(change), self._locate(parts)
        if (factor is None and not _parse_added_duration(change)) or _is_duration(self._get_written(loc)):
            return parts, change
        normal = get_entries(self.data, *loc, "normal")
        if normal and find_model(Journey, loc) is LatenessDistribution:
            if factor is None:
                return [*parts, "normal", "mean"], change
            return parts, {"normal": _scale_value(normal, factor, by_day=True)}
        return parts, self._resize(loc, change) or change

    def _resize_by_mean(self, parts: list[str], change: Any) -> tuple[list[str], Any]:
        """Return the path and value that change the mean of a duration, whether or not it states one."""
        loc = self._locate(parts[:-1])
        if _is_duration(old := get_nested(self.data, loc)):
            return parts[:-1], change
        if old is None or "mean" in get_entries(old):
            return parts, change
        if loc and loc[-1] in DISTRIBUTION_FAMILIES:
            loc = loc[:-1]
        for family in DISTRIBUTION_FAMILIES:
            if "mean" in get_entries(self.data, *loc, family):
                return [*parts[: len(loc)], family, "mean"], change
        is_unset = loc in self.implied and self.implied[loc].default == "instant"
        resized = None if is_unset else self._resize(loc, change)
        return (parts[: len(loc)], resized) if resized else (parts, change)

    def _resize(self, loc: Loc, change: Any) -> dict[str, Any] | None:
        """Return the distribution at a location with its mean changed, or None if there is none."""
        is_distribution = find_model(Journey, loc) in (Distribution, LatenessDistribution)
        if not is_distribution or (old := WrittenDistribution.read(self.document, loc)) is None:
            return None
        if (factor := _parse_factor(change)) is not None:
            return old.scale(factor)
        amount = _parse_added_duration(change)
        return old.add_to_mean(amount) if amount else old.set_mean(change)

    def _restore_written_form(self, loc: Loc) -> None:
        """Let a change find an ``sd`` or a time range that has been translated, or replace a ``cv``."""
        form, section = self.implied.get(loc[:-1]), get_entries(self.data, *loc[:-1])
        is_translated = form and form.value == section and (loc[-1] not in section or "cv" in section)
        if form and is_translated and loc[-1] in get_entries(form.written):
            self.data = with_nested(self.data, loc[:-1], copy.deepcopy(self.implied.pop(loc[:-1]).written))
        elif loc[-1] == "sd" and "cv" in section:
            section["sd"] = section.pop("cv")

    def _set(self, parts: list[str], value: Any, patch: Patch) -> None:
        group = get_nested(self.data, parts[:2]) if _is_staff_count(tuple(parts[:3])) else None
        if isinstance(group, dict) and (people := _parse_staff_delta_by_day(group, parts[3:], value)):
            group["more"] = _merge_staff_deltas(group.get("more", {}), people)
            self._record_positions((*parts[:2], "more"), patch)
            return
        section: Any = self.data
        kind: Any = self._model
        loc: Loc = ()
        for part, next_part in pairwise(parts):
            key = _resolve_path_part(section, kind, part, loc, last=False)
            kind = get_entry_type(kind, key)
            loc = (*loc, key)
            if value is not REMOVE:
                self._drop_default_duration(section, loc, next_part)
            if (
                value is not REMOVE
                and _is_staff_count(loc)
                and "count" not in section
                and section.keys() & {"shifts", "people"}
            ):
                self._convert_shifts_to_count(section, loc[1], next_part)
            if value is not REMOVE and isinstance(section, dict):
                section.setdefault(part, {})
            if _can_differ_by_day(loc):
                _prepare_day_entry(section, part, next_part, removing=value is REMOVE)
            section = get_nested(section, (key,))
            if section is None:
                raise _PathError("there is nothing to remove")
            if not isinstance(section, dict | list):
                raise _PathError(
                    lazy_format(
                        "{} is a single value and has no keys",
                        format_loc(loc),
                    ),
                    preview_value(section),
                    lazy_format("did you mean {}?", join_path(*parts[1:]))
                    if loc == ("journey",) and parts[1] in get_model_fields(Journey)
                    else "set the whole value instead",
                )
        key = _resolve_path_part(section, kind, parts[-1], loc, last=True)
        loc = (*loc, key)
        if value is REMOVE:
            self._remove(section, key, loc)
            return
        if isinstance(section, list):
            section[int(key)] = value
        else:
            self._update_key(section, str(key), value, loc, _get_numeric_default(kind, key))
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
        if isinstance(written := self._get_written(loc), str):
            section[key] = written  # so that 8 min can be changed by -10%
        people = parse_staff_delta(value) if _is_staff_count(loc[:3]) and "file" not in section else None
        new = (
            _compute_new_value(section, key, value, default, _can_differ_by_day(loc))
            if people is None
            else _add_to_value(section.get(key), people)
        )
        if _is_staff_count(loc) and not _has_explicit_count(section):
            _clear_roster(section)
        self._insert_key(section, key, new, loc)
        if loc[0] == "staff" and loc[2:] == ("shifts",) and _has_recorded_roster(section):
            del section["count"]
        if loc[:-1] == ("arrivals", "appointments") and key in ("every", "per_day"):
            section.pop("every" if key == "per_day" else "per_day", None)

    def _insert_key(self, section: dict[str, Any], key: str, value: Any, loc: Loc) -> None:
        """Set a key in a mapping, placing broad days such as ``mon-fri`` before narrower ones.

        Specific keys, such as holidays, therefore still take precedence.
        """
        is_new = key not in section
        section[key] = value
        if not is_new or is_time_like(key) or is_time_range(key) or not _can_differ_by_day(loc[:-1]):
            return
        written = self.data.get("day_types")
        names = {
            name: (keys,) if isinstance(keys, str) else tuple(map(str, keys))
            for name, keys in (written.items() if isinstance(written, dict) else ())
            if isinstance(keys, str | list)
        }
        for line in find_overriding_keys(key, [line for line in section if line != key], names):
            section[line] = section.pop(line)

    def _remove(self, section: Any, key: str | int, loc: Loc) -> None:
        is_planned = "shifts" in section and ("count" not in section or _has_recorded_roster(section))
        if _is_staff_count(loc) and is_planned:
            _clear_roster(section)
            return
        if get_nested(section, (key,)) is None:
            raise _PathError("there is nothing to remove")
        del section[key]
        self.implied = {old: each for old, each in self.implied.items() if old[:-1][: len(loc)] != loc}
        self._drop_positions(loc)

    def _convert_shifts_to_count(self, group: dict[str, Any], name: str | int, key: str) -> None:
        """Replace a staff group's shifts with equivalent headcounts, so that a headcount can be edited.

        This is done only if ``key`` can then be set in ``count``.
        """
        try:
            count = Journey.model_validate(self.data).count_of(str(name))
        except ValidationError:
            return
        if count is not None and all(map(is_time_like, [key, *count] if is_time_like(key) else ())):
            _clear_roster(group)
            group["count"] = count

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
        spelt = self.marks.get(loc, NodePosition(patch.value_place))
        self.refused = {old for old in self.refused if old[: len(loc)] != loc}
        self.implied = {old: each for old, each in self.implied.items() if old[: len(loc)] != loc}
        self.marks = {old: mark for old, mark in self.marks.items() if old[: len(loc)] != loc}
        written = tuple(split_path(patch.spell())) if patch.source is not None else ()
        origin = written if [*loc] != patch.parts else ()  # the path led to another place than it names
        if patch.source is not None:
            self.marks |= {
                (*loc, *inner): mark._replace(
                    value=patch.place or mark.value, origin=(*origin, *inner) if origin else ()
                )
                for inner, mark in patch.source.part(patch.loc).marks.items()
            }
        is_renamed = patch.path != to_former_path(patch.path, self._section) and len(written) == len(loc)
        self.marks[loc] = NodePosition(
            patch.value_place,
            None if isinstance(loc[-1], int) else patch.path_place,
            written if is_renamed else spelt.written,
            str(patch.source.spell(patch.loc)[-1]) if patch.source and "set" in patch.loc[-2:-1] else "",
            origin,
        )


_INCREMENT = re.compile(r"([+-][0-9]+(?:\.[0-9]+)?)")
_PERCENT_CHANGE = re.compile(r"([+-][0-9]+(?:\.[0-9]+)?)%")
_NUMBER_AND_UNIT = re.compile(r"([0-9]+(?:\.[0-9]+)?)(\D*)")


def _is_duration(value: Any) -> bool:
    """Return whether a value is a single duration, which may be in working days."""
    return is_duration(as_calendar_days(value) or value)


def _parse_factor(change: Any) -> float | None:
    """Return the factor of a change such as ``-20%``, or None for any other value."""
    share = _PERCENT_CHANGE.fullmatch(change) if isinstance(change, str) else None
    return None if share is None else 1 + float(share[1]) / 100


def _parse_added_duration(change: Any) -> str | None:
    """Return the duration that a change adds, or None for any other value."""
    amount = change.removeprefix(ADD_DURATION) if isinstance(change, str) else None
    return amount if amount != change and _is_duration(amount) else None


def _add_durations(old: Any, amount: str) -> str:
    if old is None and amount.startswith("+"):
        return amount
    if not _is_duration(old):
        raise _PathError("there is no duration to add to", "" if old is None else preview_value(old))
    days, more_days = as_calendar_days(old), as_calendar_days(amount)
    if days and more_days:
        return f"{(parse_duration(days) + parse_duration(more_days)) / MINUTES_PER_DAY:.10g} working days"
    if days or more_days:
        raise _PathError("working days cannot be added to other units", old, "use the same unit for both")
    return f"{parse_duration(old) + parse_duration(amount):.10g} min"


def _get_numeric_default(kind: Any, key: str | int) -> Any:
    """Return the numeric default value of a model's key, or None if it has none."""
    defaults = (
        get_model_fields(model)[str(key)].default
        for model in iter_model_types(kind)
        if key in get_model_fields(model)
    )
    return next((default for default in defaults if isinstance(default, int | float)), None)


def _compute_new_value(
    section: dict[str, Any], key: str, change: Any, default: Any = None, by_day: bool = False
) -> Any:
    """Return a key's patched value: the replacement, or the old value adjusted by ``+1`` or ``-10%``."""
    if (factor := _parse_factor(change)) is not None:
        old = section.get(key, default or None)  # a percentage of a default of 0 would change nothing
        return _scale_value(old, factor, by_day)
    old = section.get(key, default)
    if added := _parse_added_duration(change):
        return _add_durations(old, added)
    more = _INCREMENT.fullmatch(change) if isinstance(change, str) else None
    if more is None or isinstance(old, str):
        return change
    amount = float(more[1]) if "." in more[1] else int(more[1])
    is_number = isinstance(old, int | float) and not isinstance(old, bool)
    return round(old + amount, 12) if is_number and amount < 0 else _add_to_value(old, amount)


def add_to_new_value(value: Any, change: str) -> Any:
    """Return a patch's value after a relative change, or None unless it is a number, share or duration."""
    if (share := parse_percentage(value)) is not value:
        new = add_to_new_value(share, change)
        return new if new is None or new < 0 else f"{100 * new:.10g}%"  # a sign would make it a change
    if (isinstance(value, int | float) and value >= 0) or is_duration(value):
        with suppress(_PathError):
            new = _compute_new_value({"": value}, "", change)
            return None if new is change else new
    return None


def _scale_value(old: Any, factor: float, by_day: bool) -> Any:
    """Multiply a setting by a factor.

    The setting can be a number, a duration or a schedule of numbers.
    """
    if by_day and isinstance(old, dict) and "file" not in old:
        return {key: _scale_value(inner, factor, by_day) for key, inner in old.items()}
    if isinstance(old, str) and (match := _NUMBER_AND_UNIT.fullmatch(old)):
        return f"{float(match[1]) * factor:.10g}{match[2]}"
    if _is_duration(old):  # with a sign, as in a lateness of -2 min
        return scale_duration(old, factor)
    if isinstance(old, bool) or not isinstance(old, int | float):
        raise _PathError(
            "a percentage change needs an existing number",
            lazy_format("nothing") if old is None else preview_value(old),
            "give the path of a number",
        )
    return float(f"{old * factor:.10g}")


def _add_to_value(old: Any, amount: float) -> Any:
    """Add an amount to a numeric setting, without letting the result fall below 0.

    The setting can be a number or a mapping of numbers by day and time.
    """
    if isinstance(old, dict) and "file" not in old:
        return {key: _add_to_value(inner, amount) for key, inner in old.items()}
    if isinstance(old, dict) and isinstance(amount, int):
        return {**old, "more": old.get("more", 0) + amount}
    if isinstance(old, bool) or not isinstance(old, int | float):
        problem = (
            gettext_noop("there is no number to subtract from")
            if amount < 0
            else gettext_noop("there is no number to add to")
        )
        raise _PathError(problem, lazy_format("nothing") if old is None else preview_value(old))
    return old + amount if amount > 0 else max(old + amount, 0)


def _is_staff_count(loc: Loc) -> bool:
    return loc[:1] == ("staff",) and loc[2:] == ("count",)


def _parse_staff_delta_by_day(
    group: dict[str, Any], days: Sequence[str], change: Any
) -> dict[str, int | None]:
    """Parse relative staffing changes that are given by day, such as ``+1`` on Mondays.

    This applies to a group without its own count on those days. The result is empty if ``change`` is not a
    relative change, or if it applies to ``count`` itself.
    """
    count = group.get("count")
    if days:
        lines = count if isinstance(count, dict) else {}
        is_counted = len(days) > 1 or days[0] in lines or ("file" in lines and days[0] == "more")
        change = {days[0]: change}
    elif isinstance(change, dict):
        is_counted = False
    else:
        is_counted = _has_explicit_count(group) or not group.keys() & {"shifts", "people"}
        change = {"every day": change}
    people = {day: parse_staff_delta(number) for day, number in change.items()}
    is_other_change = is_counted or None in people.values() or any(map(is_time_like, people))
    return {} if is_other_change else people


def _clear_roster(group: dict[str, Any]) -> None:
    for key in StaffGroup.list_keys("roster", "extra"):
        group.pop(key, None)


def _has_recorded_roster(group: dict[str, Any]) -> bool:
    """Return whether a staff group has a roster file that overrides its planned shifts.

    Such a file has the key ``instead_of``.
    """
    count = group.get("count")
    return isinstance(count, dict) and "instead_of" in count


def _has_explicit_count(group: dict[str, Any]) -> bool:
    """Return whether a staff group's headcount is set directly with the ``count`` key.

    A roster file that replaces the group's shifts does not count.
    """
    return group.get("count") is not None and not _has_recorded_roster(group)


def _merge_staff_deltas(more: Any, by_day: Mapping[str, int | None]) -> dict[str, int]:
    """Add new headcount changes to the extra staff that a group already has on each day."""
    lines = dict(more) if isinstance(more, dict) else {"every day": more}
    return lines | {day: lines.get(day, 0) + (people or 0) for day, people in by_day.items()}


def _can_differ_by_day(loc: Loc) -> bool:
    """Return whether a journey map setting may have different values on different days."""
    is_ticket_limit = len(loc) == 3 and loc[0] == "queues" and loc[2] in Queue.list_keys("by_day")
    return loc in (("hours",), DAILY_ARRIVALS, HOURLY_ARRIVALS) or _is_staff_count(loc) or is_ticket_limit


def _prepare_day_entry(section: dict[str, Any], key: str, day: str, *, removing: bool) -> None:
    """Expand a setting into one value per kind of day, so that a single day can be changed."""
    if key == "count" and section.keys() & {"shifts", "people"} and not section["count"]:
        raise _PathError(
            "this group has shifts instead of a count",
            hint="set the whole count, or write +1 to add one employee",
        )
    if not removing:
        section[key] = _to_value_by_day(section[key], day)


def _to_value_by_day(value: Any, key: str) -> Any:
    """Convert a constant setting to ``{every day: value}``, so that single days can be overridden."""
    own_keys = ("open", "close", "at_close", "before_close", "file", "sheet", "day", "time", "count")
    if is_time_range(key) and isinstance(value, int | float):
        return {"00:00": value}
    if is_time_like(key) or is_time_range(key) or key in own_keys:
        return value
    if not isinstance(value, dict) or "before_close" in value:
        return {"every day": value}
    if "open" in value:
        at_close = {name: inner for name, inner in value.items() if name == "at_close"}
        return {"every day": {name: inner for name, inner in value.items() if name != "at_close"}, **at_close}
    return {"every day": value} if value and all(map(is_time_like, value)) else value


def _resolve_path_part(current: Any, kind: Any, part: str, loc: Loc, *, last: bool) -> str | int:
    """Return the dictionary key or list index that one part of a path refers to."""
    if isinstance(current, list):
        return _find_rule_index(current, part, loc)
    if part in current or part in get_type_fields(kind):
        return part
    if get_entry_type(kind, part) is None:
        raise _PathError("unknown path", part, unknown=(*loc, part))
    if not last:
        replace_all = (
            lazy_format("set the whole of {}, such as 08:30-18:00", part)
            if loc == ("hours",)
            else lazy_format("set the whole of {}", part)
        )
        raise _PathError(
            "unknown path",
            part,
            replace_all if loc == ("hours",) else suggest_name(part, current) or replace_all,
        )
    return part


def _find_rule_index(rules: list[Any], part: str, loc: Loc) -> int:
    """Return the list index of a routing rule, looked up by its name, ``to`` or ``outcome`` value."""
    if loc[-1] != "next":
        raise _PathError(
            lazy_format("the entries of {} have no names", format_loc(loc)),
            part,
            "set the whole list instead",
        )
    entries = [rule if isinstance(rule, dict) else {} for rule in rules]
    for key in ("name", "to", "outcome"):
        positions = [number for number, rule in enumerate(entries) if rule.get(key) == part]
        if len(positions) == 1:
            return positions[0]
        if positions:
            raise _PathError(
                "several rules match", part, "give the rule a name and use that name in the path"
            )
    names = [str(rule.get("name") or rule.get("outcome") or rule.get("to")) for rule in entries]
    known = [name for rule, name in zip(entries, names, strict=True) if isinstance(rule.get("to"), str)]
    hint = (
        "use the rule's name or its `to` instead of a number"
        if part.isdigit()
        else suggest_name(part, known) or "give the rule a name and use that name in the path"
    )
    raise _PathError("unknown rule", part, hint)
