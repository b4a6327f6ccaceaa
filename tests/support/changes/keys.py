"""The numbers and durations that a scenario can change, found in the published JSON Schema."""

import json
from collections import defaultdict
from dataclasses import dataclass, replace
from pathlib import Path

from tests.support.changes.by_hand import DURATION, ROUTES, delete, locate, look_up

SCHEMA = json.loads((Path(__file__).parents[3] / "schemas/scenario.json").read_text("utf-8"))
_UNRECORDED = {"recorded", "arrivals", "shifts", "day_factor", "sickness_rate"}
"""To edit these by hand in a fitted map, one has to edit or delete its recorded days too."""


@dataclass(frozen=True)
class Key:
    loc: tuple  # in the file
    path: str  # as typed in a change
    kind: str  # number, integer, duration or distribution
    example: object
    is_signed: bool = False  # whether it can be negative
    is_written: bool = False
    old: object = None  # the value in effect, as one would write it; None if there is none
    varies: bool = False  # whether the value in effect has to be looked up for each customer

    @property
    def is_time(self):
        return self.kind in ("duration", "distribution")

    @property
    def is_headcount(self):
        return self.loc[1] == "staff" and ("count" in self.loc or self.loc[-1] == "people")

    @property
    def suits_option(self):
        """Whether options may differ in it, which they may not in most of a market."""
        return self.loc[0] != "market" or self.loc[1] in ("programmes", "cost_per_complaint")


def list_keys(file, behaviour, model):
    """Return the keys of the sections that a file has, whether they are written, inherited or unset."""
    for path in ("arrivals", "working_time_rules", *(f"staff.{name}" for name in file["journey"]["staff"])):
        file = delete(file, locate(f"{path}.nothing"))  # writes out a short form
    sections = ("waiting", "word_of_mouth", "money", "encounters") if "market" in file else ("waiting",)
    file["behaviour"] = {name: behaviour[name] for name in sections}
    keys = []
    for part, prefix in {"journey": (), "behaviour": ("behaviour",), "market": ("market",)}.items():
        keys += _walk([SCHEMA["properties"][part]], file.get(part), (part,), prefix)
    return [_add_old_value(key, file, model) for key in keys if _stands_alone(key, file)]


def _stands_alone(key, file):
    """Tell whether a key can be edited without editing another. The others have trials of their own."""
    if "recorded" in file["journey"] and _UNRECORDED & {*key.loc}:
        return False
    replaces_another = key.loc[-1] in ("per_hour", "per_day", "every", "count", "more")
    return key.loc[-1] != "share" and not (replaces_another and look_up(file, key.loc) is None)


def _add_old_value(key, file, model):
    loc = key.loc
    if (written := look_up(file, loc)) is not None:
        return replace(key, old=written, is_written=True)
    if loc[-1] == "patience" and ROUTES.isdisjoint(loc):
        return replace(key, varies=True)
    place = ("journey", "queues", loc[2], *loc[4:]) if loc[3:4] == ("queue",) else loc
    default = model.get(place, model.get((*loc[:-1], 0, loc[-1])))
    return replace(key, old=f"{default:g} min" if key.is_time and default is not None else default)


def _list_forms(schema):
    if isinstance(schema, dict):
        yield schema
        if "$ref" in schema and "Distribution" not in schema["$ref"]:
            yield from _list_forms(SCHEMA["$defs"][schema["$ref"].split("/")[-1]])
        for key in ("anyOf", "oneOf", "allOf"):
            for each in schema.get(key, ()):
                yield from _list_forms(each)


def _walk(schemas, written, loc, path):
    forms = [form for each in schemas for form in _list_forms(each)]
    if key := _make_key(forms, written, loc, ".".join(path)):
        yield key
        if key.is_time:
            return
    if isinstance(written, list) and loc[-1] in ROUTES:
        for n, rule in enumerate(written):
            yield from _walk([form.get("items") for form in forms], rule, (*loc, n), (*path, rule["to"]))
    elif isinstance(written, dict) and (loc[-1] not in ROUTES or "to" in written):
        named, others = _list_properties(forms)
        for name in written if key else written | named:
            yield from _walk(named.get(name) or others, written.get(name), (*loc, name), (*path, name))


def _make_key(forms, written, loc, path):
    if any("Distribution" in form.get("$ref", "") for form in forms):
        return Key(loc, path, "distribution", "9 days" if ROUTES & {*loc} else "9 min", loc[-1] == "lateness")
    example = next((form["examples"][0] for form in forms if form.get("examples")), None)
    if DURATION.fullmatch(str(written or example)):
        return Key(loc, path, "duration", example or written)
    number = next((form for form in forms if form.get("type") in ("number", "integer")), None)
    if number is None or len(loc) < 2 or loc[-2] == "staff":
        return None
    is_signed = number.get("minimum", number.get("exclusiveMinimum", -1)) < 0
    return Key(loc, path, number["type"], example if isinstance(example, int | float) else 1, is_signed)


def _list_properties(forms):
    """Return the schemas of a mapping's named keys, and those of any other key."""
    named, others = defaultdict(list), []
    for form in forms:
        for name, each in form.get("properties", {}).items():
            named[name] += [each] if isinstance(each, dict) and not each.get("deprecated") else []
        others += [form.get("additionalProperties"), *form.get("patternProperties", {}).values()]
    return named, others
