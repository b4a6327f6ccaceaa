"""The translation of other forms that people write into those of the schema, before validation.

=========================================  =================================================
``{mean: 6 min, sd: 3 min}``               ``{gamma: {mean: 6 min, cv: 0.5}}``
``{low: 2 min, high: 6 min}``              ``{uniform: {low: 2 min, high: 6 min}}``
``hours: [09:00-12:00, 13:00-17:00]``      ``hours: 09:00-12:00, 13:00-17:00``
``{distribution: erlang, mean: …, k: 2}``  ``{erlang: {mean: …, k: 2}}``
``arrivals: {09:00-12:00: 15 per hour}``   ``arrivals: {per_hour: {09:00: 15, 12:00: 0}}``
``queue: {capacity: 10}`` in a step        an entry of the step's name under ``queues``
``staff.tellers.count: 3`` in an option    the same under ``set``
=========================================  =================================================
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any

from pydantic_core import PydanticCustomError

from journeysim.errors import Problem, format_inline_value, preview_value
from journeysim.journey.calendar.days import (
    get_step_value,
    normalise_day_term,
    normalise_spans,
    parse_day_terms,
    parse_spans,
)
from journeysim.journey.schema.demand import Arrivals, LatenessDistribution
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.field_types import (
    find_model,
)
from journeysim.journey.schema.forms.rewriter import MapRewriter
from journeysim.journey.schema.hints.key_hints import is_change_path
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.signs import parse_sign
from journeysim.journey.schema.touchpoints import LEAVE, ROUTE_KEYS, SETBACK_KEYS, RoutingRule
from journeysim.journey.yaml.document import (
    Document,
    Loc,
    adopt_names,
    format_loc,
    get_entries,
    get_nested,
    with_nested,
)
from journeysim.journey.yaml.keys import get_model_fields
from journeysim.journey.yaml.scalars import (
    as_calendar_days,
    is_time_like,
    make_value_error,
    parse_duration,
    parse_time,
)
from journeysim.language import lazy_format
from journeysim.utils.units import MINUTES_PER_DAY, format_time

ARRIVAL_RATE = (
    r"^(?:(\d+(?:\.\d+)?) *(?:[a-z]+ |人)? *(?:per |an? |/ *)(?:h|hour|小时|day|天)"
    r"|每(?:小时|天) *(\d+(?:\.\d+)?) *人?)$"
)
"""The pattern of the short form of ``arrivals``, such as ``12 per hour`` or ``100 patients a day``."""


DAILY = re.compile("day$|天")
OWN_QUEUE = "own queue"
"""The kind of `Implied` value that replaces a mapping under a step's ``queue``."""
ONLY_RULE = ""
"""Stands in a translated path for a step's single routing rule, which needs no name."""
UNNAMED_FAMILIES = {
    ("mean", "sd"): "gamma",
    ("mean", "cv"): "gamma",
    ("low", "high"): "uniform",
    ("low", "mode", "high"): "triangular",
}
"""The family that each set of parameters stands for if none is named."""
_SECTIONS = ("staff", "touchpoints", "queues", "segments", "needs")
_STAND_IN = "?"
"""Takes the place of a number that could not be translated, so that validation fails there."""


class FormTranslator(MapRewriter):
    """A helper that rewrites a map's other forms."""

    def translate_forms(self) -> None:
        """Rewrite all of them. What cannot be translated is left for validation to report."""
        for name, step in self._list_entries("touchpoints"):
            if isinstance(step.get("queue"), dict):
                self._define_queue(name)
        for owner in ((), *(("channels", name) for name, _ in self._list_entries("channels"))):
            self._join_hours((*owner, "hours"))
        for loc in list(_find_mappings(self._data, "distribution", "mean", "low")):
            self._name_family(loc)
        for loc in list(_find_mappings(self._data, "sd")):
            self._convert_sd(loc)
        arrivals = get_entries(self._data, "arrivals")
        rates = {key: rate for key, rate in arrivals.items() if _is_time_or_day(key, self._data)}
        if rates and "per_hour" not in arrivals:
            self._nest(
                ("arrivals",), "per_hour", rates, {k: v for k, v in arrivals.items() if k not in rates}
            )
        self._convert_rates(("arrivals", "per_hour"), needs_unit=bool(rates))
        for name, group in self._list_entries("staff"):  # a roster takes no ranges, but gets them worked out
            if any(
                map(is_time_range, get_entries(group, "count").keys() - get_entries(self._data, "day_types"))
            ):
                loc = ("staff", name, "count")
                if (steps := self._convert_ranges(loc)) != _STAND_IN:
                    problem = "either one whole number or a number for each time of day is required"
                    self._refuse(loc, loc, problem, lazy_format("write {}", format_inline_value(steps)))
                self._put(loc, _STAND_IN)

    def _refuse(self, loc: Loc, at: Loc, problem: str, hint: str) -> None:
        """Say what to report about the value written at ``loc`` when validation fails ``at`` a stand-in."""
        found = make_problem(self.document, loc, problem, preview_value(self._get(*loc)), hint)
        self._original = replace(self._original, unspaced={**self._original.unspaced, at: (found,)})

    def _reject(self, loc: Loc, problem: str, hint: str) -> None:
        """Make validation report a problem with the value at ``loc``."""
        self._refuse(loc, loc, problem, hint)
        self._put(loc, _STAND_IN)

    def _join_hours(self, loc: Loc) -> None:
        """Turn each list of opening periods, for every day or by day, into one text."""
        for at in (loc, *((*loc, days) for days in get_entries(self._data, *loc))):
            periods = self._get(*at)
            if periods and isinstance(periods, list) and all(isinstance(each, str) for each in periods):
                self._put(at, ", ".join(periods))

    def _define_queue(self, step: str) -> None:
        source, target = ("touchpoints", step, "queue"), ("queues", step)
        if self.document.is_default(target):  # left by a step that a change has replaced
            self._data = with_nested(self._data, target, None)
            self._implied = {loc: each for loc, each in self._implied.items() if loc[:2] != target}
        settings = self._get(*source)
        if self._get(*target) is not None:
            hint = lazy_format("move it to {}", format_loc(target))
            self._refuse(source, target, "a queue with this step's name exists already", hint)
            self._put(target, _STAND_IN)
        self._copy_marks(source, target)
        self._put(source, step, "" if self._get(*target) else OWN_QUEUE)
        self._assume(target, settings)

    def _name_family(self, loc: Loc) -> None:
        """Put a distribution's parameters under the name of its family."""
        parameters = dict(get_entries(self._data, *loc))
        usual = next((name for keys, name in UNNAMED_FAMILIES.items() if set(keys) == set(parameters)), None)
        if loc[-1:] == ("lateness",) and set(parameters) == {"mean", "sd"}:
            usual = "normal"  # so that customers can be early
        family = parameters.pop("distribution", usual)
        if family is None or find_model(Journey, loc) not in (Distribution, LatenessDistribution):
            return
        if family == "constant" and len(parameters) == 1:
            self._copy_marks((*loc, *parameters), (*loc, family))
            self._put(loc, {family: parameters.popitem()[1]})
        elif isinstance(family, str) and find_model(Journey, (*loc, family)):
            self._nest(loc, family, parameters, {})

    def _convert_sd(self, loc: Loc) -> None:
        """Replace a standard deviation with the coefficient of variation, if the family takes only that."""
        parameters = dict(get_entries(self._data, *loc))
        fields = get_model_fields(find_model(Journey, loc))
        if "cv" not in fields or "sd" in fields or "cv" in parameters or "sd" not in parameters:
            return
        try:
            parameters["cv"] = _compute_cv(parameters.get("mean"), parameters.pop("sd"))
        except PydanticCustomError as error:
            self._refuse((*loc, "sd"), (*loc, "cv"), **error.context or {})
            parameters["cv"] = _STAND_IN
        self._put(loc, parameters)

    def _convert_rates(self, loc: Loc, *, needs_unit: bool) -> None:
        """Turn rates into numbers, and time ranges into the times at which the rate changes."""
        value = self._get(*loc)
        if isinstance(value, str) and re.match(ARRIVAL_RATE, value) and not DAILY.search(value):
            self._put(loc, read_arrival_number(value))
        elif isinstance(value, dict):
            for key in value:
                self._convert_rates((*loc, key), needs_unit=needs_unit)
            if any(map(is_time_range, value.keys() - get_entries(self._data, "day_types"))):
                self._put(loc, self._convert_ranges(loc))
        elif needs_unit and value:  # 45 from 09:00 to 12:00 could be a total
            example = f"{value if isinstance(value, int | float) else 15} per hour"
            problem = "a rate per hour is required"
            self._reject(loc, problem, lazy_format("for example {}", example))

    def _convert_ranges(self, loc: Loc) -> dict[str, Any] | str:
        """Return rates by starting time. Outside the ranges, plain times set the rate, or else it is 0."""
        ranges: list[tuple[int, int, float]] = []
        steps = list[tuple[int, float]]()
        failed = list[Problem]()
        for key, rate in self._get(*loc).items():
            try:
                if is_time_range(key):
                    ranges += _split_at_midnight(key, rate, ranges)
                else:
                    steps.append((parse_time(key), rate))
                if rate == _STAND_IN and (*loc, key) in self._original.unspaced:
                    failed += self._original.unspaced[*loc, key]
                elif not isinstance(rate, int | float) or rate < 0:
                    raise make_value_error(lazy_format("a number of {ge} or more is required", ge=0))
            except PydanticCustomError as error:
                failed.append(make_problem(self.document, (*loc, key), key=True, **error.context or {}))
        if failed:
            self._original = replace(self._original, unspaced={**self._original.unspaced, loc: tuple(failed)})
            return _STAND_IN
        times = {int(time) % MINUTES_PER_DAY for each in (*ranges, *steps) for time in each[:-1]}
        return {
            format_time(time): next(
                (rate for start, end, rate in ranges if start <= time < end),
                get_step_value(sorted(steps), time) or 0,
            )
            for time in sorted(times)
        }


def _find_mappings(data: Any, *keys: str, loc: Loc = ()) -> Iterator[Loc]:
    """Yield the location of each mapping that has any of the keys."""
    if isinstance(data, dict) and not data.keys().isdisjoint(keys):
        yield loc
    for key, value in enumerate(data) if isinstance(data, list) else get_entries(data).items():
        if isinstance(value, dict | list):
            yield from _find_mappings(value, *keys, loc=(*loc, key))


def _compute_cv(mean: object, sd: object) -> float:
    sd_min, cv = parse_duration(as_calendar_days(sd) or sd), 0.5
    with suppress(PydanticCustomError, ZeroDivisionError):  # validation reports an invalid mean
        cv = sd_min / abs(parse_duration(as_calendar_days(mean) or mean))
    if not 0.001 <= cv <= 10:
        raise make_value_error("sd must be from 0.001 to 10 times the mean", "for a fixed time, use constant")
    return cv


def read_arrival_number(rate: str) -> float:
    """Return the number of customers in an `ARRIVAL_RATE`, whatever its period."""
    return float(re.sub(ARRIVAL_RATE, r"\1\2", rate))


def is_time_range(key: str) -> bool:
    """Return whether a key is meant as a range of times, even if it is malformed, and not of days."""
    return normalise_spans(key) is not None and not any(map(normalise_day_term, parse_day_terms(key)))


def _is_time_or_day(key: str, data: Any) -> bool:
    names = get_entries(data, "day_types")
    is_day = all(term in names or normalise_day_term(term) for term in parse_day_terms(key, names))
    return key not in Arrivals.model_fields and (is_day or is_time_range(key) or is_time_like(key))


def _split_at_midnight(
    key: str, rate: float, earlier: list[tuple[int, int, float]]
) -> list[tuple[int, int, float]]:
    """Return the start, end and rate of the parts of a key's ranges, which must not overlap earlier ones."""
    parts = [
        (max(start - day, 0), min(end - day, MINUTES_PER_DAY), rate)
        for start, end in parse_spans(key)
        for day in (0, MINUTES_PER_DAY)
        if start - day < MINUTES_PER_DAY and end > day
    ]
    if any(start < until and begin < end for start, end, _ in parts for begin, until, _ in earlier):
        raise make_value_error("these time ranges overlap")
    return parts


def translate_path(data: Any, parts: list[str], value: Any) -> list[str]:
    """Return the keys in a completed map that a change means if its path follows one of the other forms."""
    queues = [get_nested(step, ("queue",)) for step in get_entries(data, "touchpoints").values()]
    parts = _spell_days_as_written(data, parts)
    match parts:
        case ["arrivals", key, *rest] if _is_time_or_day(key, data):
            return _spell_days_as_written(data, ["arrivals", "per_hour", key, *rest])
        case ["arrivals", "per_day", *rest] if str(value).endswith("%") and not get_nested(data, parts[:2]):
            return ["arrivals", "per_hour", *rest]
        case ["staff", name] if name in get_entries(data, "staff") and _is_number_or_change(value):
            return [*parts, "count"]
        case ["touchpoints", _, "queue", *rest] if rest or isinstance(value, dict):
            queue = get_nested(data, parts[:3])
            if str(queue) in get_entries(data, "queues") and queues.count(queue) == 1:
                return translate_path(data, ["queues", queue, *rest], value)
        case ["touchpoints", _, key, *inner] if key in ROUTE_KEYS and (
            keys := _find_in_only_rule(get_nested(data, parts[:3]), inner)
        ):
            return [*parts[:3], ONLY_RULE, *keys]
        case [*outer, key] if len(family := list(get_entries(data, *outer))) == 1:
            if (
                key not in Distribution.model_fields
                and find_model(Journey, outer) in (Distribution, LatenessDistribution)
                and find_model(Journey, (*outer, *family))
            ):
                return [*outer, *family, key]
    return parts


_BY_DAY = (
    *("hours", "per_hour", "per_day", "day_factor", "day_of_week"),
    *("count", "more", "absent", "on", "last_ticket", "tickets_per_day"),
)


def _spell_days_as_written(data: Any, parts: list[str]) -> list[str]:
    """Return a path whose days are spelt as in the map, which may have ``Sat`` or 周六 for ``sat``."""
    parts, names = list(parts), get_entries(data, "day_types")
    for depth in range(1, len(parts)):
        written = get_entries(data, *parts[:depth]) if parts[depth - 1] in _BY_DAY else {}
        if written and parts[depth] not in written:
            terms = parse_day_terms(parts[depth], names)
            same = (key for key in written if parse_day_terms(str(key), names) == terms)
            parts[depth] = next(same, parts[depth])
    return parts


def is_rule_key(data: Any, key: str) -> bool:
    """Return whether a key in a setback's route belongs to a rule, instead of naming a step's share."""
    return key in RoutingRule.model_fields and key not in get_entries(data, "touchpoints")


def write_out_rule(data: Any, parts: list[str]) -> Any:
    """Return a map in which a setback's name or shares are a rule, if a path leads into that rule."""
    match parts:
        case ["touchpoints", step, key, inner, *_] if key in SETBACK_KEYS and get_entries(data, *parts[:2]):
            route = data["touchpoints"][step].get(key)
            if not isinstance(route, list) and (inner == route or is_rule_key(data, inner)):
                return with_nested(data, ("touchpoints", step, key), [{"to": route or LEAVE}])
    return data


def _find_in_only_rule(rules: Any, keys: list[str]) -> list[str]:
    """Return the keys within a step's single rule, if a path goes straight to its share or setting."""
    rule = get_entries(rules, 0) if isinstance(rules, list) and len(rules) == 1 else {}
    if not (rule and keys) or keys[0] in rule.values():
        return []
    if keys[0] in RoutingRule.model_fields:
        return keys
    return ["to", *keys] if len(keys) == 1 and keys[0] in get_entries(rule, "to") else []


def _is_number_or_change(value: Any) -> bool:
    return isinstance(value, int | float) or parse_sign(value) is not None


def _find_first_path(value: Any) -> str:
    """Return the path to the first value within nested mappings, with a dot before each key."""
    return next((f".{key}{_find_first_path(inner)}" for key, inner in get_entries(value).items()), "")


def gather_changes(scenario: Document, problems: list[Problem]) -> Document:
    """Return a scenario in which the changes written directly in an option or variant are under ``set``."""
    gathered = scenario
    for loc in ((key, name) for key in ("options", "variants") for name in get_entries(scenario.data, key)):
        entry = get_entries(scenario.data, *loc)
        changes = {path: value for path, value in entry.items() if is_change_path(path)}
        if not changes or not isinstance(others := entry.get("set", {}), dict):
            continue
        for path, change in changes.items():
            gathered = gathered.copy_marks((*loc, path), (*loc, "set", path))
            if path in others:
                hint = "keep only one of the changes"
                problems.append(make_problem(scenario, (*loc, path), "duplicate key", hint=hint, key=True))
            elif path in _SECTIONS and (inner := _find_first_path(change)):
                problem = "this would replace the whole section, and lose what it leaves out"
                hint = lazy_format(
                    "write a path for each change, such as {}, or put it under set", path + inner
                )
                problems.append(make_problem(scenario, (*loc, path), problem, hint=hint, key=True))
        own = {key: value for key, value in entry.items() if key not in changes}
        gathered = replace(gathered, data=with_nested(gathered.data, loc, own | {"set": changes | others}))
    return scenario if gathered is scenario else adopt_names(gathered, problems)
