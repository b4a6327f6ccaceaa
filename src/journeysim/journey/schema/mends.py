"""What to do about an unknown key: rename it, move it to where it exists, or write it in another way."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cache
from typing import Any, NamedTuple

from pydantic import BaseModel, TypeAdapter, ValidationError
from pydantic.fields import FieldInfo

from journeysim.errors import find_closest_name, format_inline_value
from journeysim.journey.calendar.days import parse_span
from journeysim.journey.schema.bounds import get_annotated_type
from journeysim.journey.schema.field_types import (
    find_model,
    find_type,
    get_entry_type,
    get_type_fields,
)
from journeysim.journey.schema.key_hints import (
    KEY_ADVICE,
    NAMESAKES,
    find_intended_key,
    means,
)
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import iter_names
from journeysim.journey.yaml.keys import get_model_fields, iter_inner_models, list_paths
from journeysim.journey.yaml.reader import Document, Loc, format_loc, get_entries, get_nested, with_nested
from journeysim.journey.yaml.scalars import normalise_duration
from journeysim.language import join_with_commas, lazy_format

_PLACES: dict[str, Loc] = {
    "ScenarioFile": (),
    "Journey": ("journey",),
    "MarketFile": ("market",),
    "Behaviour": ("behaviour",),
}
"""Where each kind of document stands in a scenario."""
_CHOICES = {"Distribution": ("exponential", "gamma"), "LatenessDistribution": (), "NetworkForm": ()}
"""The mappings that choose a family, with the families to suggest first."""
_ANY_NAME = "NAME"


class Mend(NamedTuple):
    """A hint and, if it can be followed within the document, what replaces the unknown key."""

    hint: str
    target: Loc = ()
    value: Any = None


class _Home(NamedTuple):
    """A place in a scenario where a key exists. The best one sorts first."""

    is_doubtful: bool  # whether the value does not suit it, or it needs more than this key
    is_synonym: bool
    remoteness: tuple[int, ...]
    number: int
    path: Loc


@dataclass
class UnknownKey:
    """A key that a document's schema does not allow where it stands."""

    document: Document
    model: type[BaseModel]
    loc: Loc
    rest: Loc | None = None  # in the path of a change, the keys that follow it

    def __post_init__(self) -> None:
        self.name, self.outer = str(self.loc[-1]), self.loc[:-1]
        self.value, self.siblings = self._get_written(self.loc), get_entries(self.document.data, *self.outer)
        self.fields = get_type_fields(find_type(self.model, self.outer))
        self.owner = getattr(find_model(self.model, self.outer), "__name__", "")
        self.is_change = self.rest is not None or self.owner in ("OptionFile", "VariantFile")
        self.place = _PLACES.get(self.model.__name__, ("",))

    @staticmethod
    def get_scenario_format() -> type[BaseModel]:
        """Return the format that encloses all others, since a key in a bare map may belong in a scenario."""
        from journeysim.scenario.file_format import ScenarioFile  # a listed exception to the layers

        return ScenarioFile

    def find_mend(self) -> Mend:
        """Try a synonym, then the same key elsewhere, and only then a misspelling."""
        taken = [key for key in self.fields if self._is_taken((*self.outer, key))]
        key = find_intended_key(self.name, self.fields, taken)
        if key and not (means(self.name, key) or _suits(self.fields[key], self.value)):
            key = key if self.rest is not None or find_closest_name(self.name, [key], 0.74) else None
        home = min(self._iter_homes(), default=None)
        if self.rest is None and not (key and self.owner in _CHOICES) and (mend := self._rewrite()):
            return mend
        if advice := KEY_ADVICE.get((self.owner, self.name)):
            return Mend(advice)
        is_synonym = (
            key and key not in taken and means(self.name, key) and _suits(self.fields[key], self.value)
        )
        if home and not is_synonym and not (home.is_doubtful and (key or not self.fields)):
            return self._move(home.path)
        if key in taken:
            return Mend(lazy_format("remove it, or merge it with {}", key))
        if key:
            return Mend(lazy_format("did you mean {}?", key), (*self.outer, key), self.value)
        return Mend(
            lazy_format(NAMESAKES.get(self.owner, "known: {}"), join_with_commas([*self.fields]))
            if self.fields
            else ""
        )

    def _get_written(self, loc: Loc) -> Any:
        implied = self.document.implied.get(loc)
        return implied.written if implied else get_nested(self.document.data, loc)

    def _is_taken(self, loc: Loc) -> bool:
        # A change replaces a value, and a behaviour has all the keys of its preset.
        return self.rest is None and self.place != ("behaviour",) and self._get_written(loc) is not None

    def _rewrite(self) -> Mend | None:
        """Return the mend for a key whose value must take another form, if it is one."""
        if self.owner in _CHOICES and (
            nested := nest_parameters(self.siblings, find_model(self.model, self.outer))
        ):
            return Mend(lazy_format("write {}", _format_entry(self.outer[-1], nested)), self.outer, nested)
        for key, section in (("by_segment", "segments"), ("by_need", "needs")):
            if self.owner == "Distribution" and self.name in get_entries(self.document.data, section):
                nested = {key: self.siblings}
                return Mend(
                    lazy_format("write {}", _format_entry(self.outer[-1], nested)), self.outer, nested
                )
        match self.owner, self.name, self.value:
            case _, path, _ if "." in path and "set" in self.fields:
                return Mend(lazy_format("put changes to the map under set"))
            case "Arrivals", name, str(rate) if " per " in rate and not find_intended_key(name, self.fields):
                return Mend(lazy_format("name times or days instead, such as 12:00-14:00 or mon-fri"))
            case "MarketFile", "years", int() | float() as years:
                return self._replace("months", round(12 * years))
            case "Journey", "start", dict(shares) if not self._is_taken(("needs",)):
                return self._replace(
                    "needs", {name: {"share": shares[name], "start": name} for name in shares}
                )
            case "Touchpoint", "capacity" | "count" | "servers" | "machines", int(count) if (
                self.name == "capacity" or "queue" not in self.siblings
            ):
                return self._explain_capacity(count)
            case "StaffGroup", "lunch" | "lunch_break" | "break" | "午休", str(times) if isinstance(
                self.siblings.get("count"), int
            ):
                with suppress(ValueError):
                    start, end = parse_span(times)
                    shift = {
                        "people": self.siblings["count"],
                        "on": "every day",
                        "break": f"{end - start} min",
                        "between": times,
                    }
                    hint = lazy_format(
                        "replace it and count with {}; to take turns, widen between",
                        _format_entry("shifts", {"day": shift}),
                    )
                    return Mend(hint)
        return None

    def _replace(self, key: str, value: Any) -> Mend:
        return Mend(
            lazy_format("replace {} with {}", self.name, _format_entry(key, value)), (*self.outer, key), value
        )

    def _explain_capacity(self, count: int) -> Mend:
        group = next((name for _, name in iter_names(self.siblings.get("served_by"))), self.outer[-1])
        kind = {} if "served_by" in self.siblings else {"kind": "machine"}
        return Mend(
            lazy_format(
                "to serve {n} at a time, write {step} here and {staff} under staff; "
                "to let only {n} wait, write {queue}",
                n=count,
                step=_format_entry("served_by", group),
                staff=_format_entry(group, {"count": count, **kind}),
                queue=_format_entry("queue", {"capacity": count}),
            )
        )

    def _iter_homes(self) -> Iterator[_Home]:
        """Yield each place where the key, a synonym of it, or an entry of its name can stand."""
        here, root = (*self.place, *self.outer), with_nested({}, self.place, self.document.data)
        paths = _list_scenario_paths(self.get_scenario_format()) if self.model.__name__ in _PLACES else {}
        choice = find_model(self.model, self.outer[:-1])
        families = get_model_fields(choice if choice and choice.__name__ in _CHOICES else None)
        for number, (pattern, field) in enumerate(paths.items()):
            if families.keys() & pattern[-2:-1]:
                continue  # another family's parameter is of no use to this one
            if len(pattern) < 3 and self._is_entry(field, get_entries(root, *pattern)):
                yield _Home(False, True, (1,), number, (*pattern, self.name))
            if not means(self.name, str(pattern[-1])) or not self._is_free(
                path := self._fill_names(pattern, root)
            ):
                continue
            has_parent, suits = get_nested(root, path[:-1]) is not None, _suits(field, self.value)
            is_sure = suits and (has_parent or _can_stand_alone(paths, pattern, self.value))
            is_plausible = suits or self.is_change or type(self.value) in map(type, field.examples or ())
            if is_sure or (is_plausible and path[-1] == self.name):
                shared = sum(here[:depth] == path[:depth] for depth in range(1, len(path)))
                known = get_type_fields(field.annotation)
                strangers = len(get_entries(self.value).keys() - known) if known else 0
                remoteness = -shared, strangers, -len({*here} & {*path}), not has_parent, len(path)
                yield _Home(not is_sure, path[-1] != self.name, remoteness, number, path)

    def _is_free(self, path: Loc) -> bool:
        """Return whether a place in the scenario is neither beside or below the key, nor written already."""
        loc = path[len(self.place) :]
        is_elsewhere = bool(loc) and loc[:-1] != self.outer and loc[: len(self.loc)] != self.loc
        return path[: len(self.place)] != self.place or (
            is_elsewhere and (self.is_change or not self._is_taken(loc))
        )

    def _is_entry(self, field: FieldInfo, entries: dict[str, Any]) -> bool:
        """Return whether the key looks like the name of an entry in a section, such as an unindented step."""
        keys, known = {*get_entries(self.value)}, {*get_type_fields(get_entry_type(field.annotation, "*"))}
        is_named = (
            self.name in entries
            if self.is_change
            else entries and keys and self.fields and self.name not in entries
        )
        return bool(is_named and known) and keys <= known

    def _fill_names(self, pattern: Loc, root: Any) -> Loc:
        """Replace each ``*`` in a path, preferably with a name near the key that does not have it yet."""
        path: Loc = ()
        near = [*self.outer, *(name for _, name in iter_names([*self.siblings.values()]))]
        for key in pattern:
            ranks = {
                name: (
                    self._is_taken((*path, name, pattern[-1])[len(self.place) :]),
                    name == self.value,
                    name not in near,
                )
                for name in get_entries(root, *path)
            }
            path = (*path, min(ranks, key=ranks.__getitem__, default=_ANY_NAME) if key == "*" else key)
        return path

    def _move(self, path: Loc) -> Mend:
        """Return the mend that moves the key to a place in the scenario."""
        change = format_loc(path[1:] if path[0] == "journey" and path[1:] else path)
        if self.is_change and path[1:] and path[0] in ("journey", "market", "behaviour"):
            rest = ("count",) if path[-2] == "staff" and isinstance(self.value, int) else self.rest or ()
            return Mend(lazy_format("did you mean {}?", ".".join(map(str, (change, *rest)))))
        is_in_file = (
            path[0] == "journey" and not self.place and not get_entries(self.document.data, "journey")
        )
        if path[1:] and (is_in_file or (path[0] == "behaviour" and self.place != ("behaviour",))):
            # A whole section would replace the preset's, whose other keys would then be missing.
            inner = get_entries(self.value) if path[:-1] == ("behaviour",) else {}
            entries = ", ".join(_format_entry(f"{change}.{key}", each) for key, each in inner.items())
            return Mend(
                lazy_format(
                    "move it under set at the top of the scenario, as {}",
                    entries or _format_entry(change, self.value),
                )
            )
        if path[: len(self.place)] != self.place:
            return Mend(lazy_format("move it to {} in the scenario", format_loc(path)))
        target = shown = path[len(self.place) :]
        if (
            target[0] == "queues"
            and target[2:]
            and self.document.is_default(target[:2])
            and ("touchpoints", target[1], "queue") in self.document.implied
        ):
            shown = ("touchpoints", target[1], "queue", *target[2:])
        hint, parent = (
            lazy_format(
                "move it to {}", format_loc((*(self.place if self.place != ("journey",) else ()), *shown))
            ),
            get_nested(self.document.data, target[:-1]),
        )
        if get_nested(self.document.data, target) == self.value:
            return Mend(lazy_format("remove it, as {} has this value already", format_loc(shown)))
        if (
            (short := self.document.implied.get(target[:-1]))
            and isinstance(short.written, str | int)
            and isinstance(short.value, dict)
        ):
            hint = lazy_format(
                "{}: write {}", hint, format_inline_value(short.value | {target[-1]: self.value})
            )
        return Mend(hint, target if isinstance(parent, dict) else (), self.value)


def suggest_path(
    document: Document, model: type[BaseModel], loc: Loc, parts: Sequence[str], value: Any
) -> str:
    """Return the hint for a change whose path, ``parts``, is unknown from ``loc`` on."""
    document = replace(document, data=with_nested(document.data, (*loc, *parts[len(loc) :]), value))
    return UnknownKey(document, model, loc, (*parts[len(loc) :],)).find_mend().hint


def nest_parameters(value: Any, model: type[BaseModel] | None) -> dict[str, Any] | None:
    """Return the valid form of a choice such as ``{type: uniform, min: 1, max: 3}`` or ``uniform(1, 3)``."""
    if model is None or model.__name__ not in _CHOICES:
        return None
    entries, families = (
        _parse_call(str(value)) or dict(get_entries(value)),
        [*_CHOICES[model.__name__], *model.model_fields],
    )
    for key in entries.keys() & {"distribution", "dist", "type", "kind", "model", "分布"}:
        families = [find_closest_name(str(entries.pop(key)), model.model_fields) or ""]
    for family in () if any(map(get_entries, entries.values())) else families:
        fields = get_model_fields(find_model(model, (family,)))
        by_place = {str(number): key.replace("cv", "sd") for number, key in enumerate(fields)}
        keys = [*fields, *(["sd"] if "cv" in fields else [])]
        meant = {
            by_place.get(key) or find_intended_key(key, keys) or "": each for key, each in entries.items()
        }
        required = {key: (field.examples or [1])[0] for key, field in fields.items() if field.is_required()}
        if (
            (meant or required)
            and "" not in meant
            and (len(families) == 1 or (meant and required.keys() <= meant.keys()))
        ):
            is_duration = {key: key not in fields or is_valid_for(fields[key], "1 min") for key in meant}
            return {
                family: required
                | {key: normalise_duration(each) if is_duration[key] else each for key, each in meant.items()}
            }
    return None


def _parse_call(text: str) -> dict[str, Any]:
    """Return the type and arguments of a text such as ``uniform(1, 3)`` or ``exponential 5 min``, if any."""
    call = re.fullmatch(r"([a-zA-Z_]+)(?:[ ,(]+(.*?)\)?)?", re.sub("(.+)±(.+)", r"gamma(\1,\2)", text))
    if not call:
        return {}
    separator = " *[=:] *|(?<=[a-z]{2}) +(?=[0-9])"
    arguments = (re.split(separator, each.strip()) for each in (call[2] or "").split(",") if each)
    return {"type": call[1]} | {each[0] if each[1:] else str(n): each[-1] for n, each in enumerate(arguments)}


@cache
def _list_scenario_paths(scenario: type[BaseModel]) -> dict[Loc, FieldInfo]:
    """Return the fields of a scenario with its map, market and behaviour, by path."""
    paths = {("journey", *path): field for path, field in list_paths(Journey).items()}
    return paths | list_paths(scenario)


def _can_stand_alone(paths: Mapping[Loc, FieldInfo], pattern: Loc, value: Any) -> bool:
    """Return whether a key is valid in a section that the scenario does not have yet."""
    if len(pattern) < 3 or "*" in pattern or pattern[0] == "behaviour":
        return "*" not in pattern
    return len(pattern) == 3 and is_valid_for(paths[pattern[:2]], {pattern[-1]: value})


def _suits(field: FieldInfo, value: Any) -> bool:
    """Return whether a value has the shape that a field needs, allowing for short forms."""
    models = {model.__name__ for _, model in iter_inner_models(field.annotation)}
    is_short = isinstance(value, str) and bool(
        "RoutingRule" in models or (models & {"Distribution", "Arrivals"} and re.search(r"\d", value))
    )
    return is_short or (bool(models) and isinstance(value, dict | list)) or is_valid_for(field, value)


def is_valid_for(field: FieldInfo, value: Any) -> bool:
    """Return whether a field accepts a value."""
    with suppress(ValidationError):
        return TypeAdapter(get_annotated_type(field)).validate_python(value) is not None
    return False


def _format_entry(key: str | int, value: Any) -> str:
    return f"{key}: {format_inline_value(value)}"
