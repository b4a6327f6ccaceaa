"""Completion of a short map, or sketch, into the full form that the rest of the program reads.

A completed document remembers each value that it gained in `Document.implied`. The user's own version can
therefore be recovered, which is what a run saves, and a changed map is completed afresh.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from itertools import pairwise
from typing import Any

from pydantic import TypeAdapter, ValidationError

from journeysim.journey.calendar.days import Hours, HoursByDay
from journeysim.journey.schema.demand import LatenessDistribution
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.field_types import find_model
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.other_forms import ARRIVAL_RATE, DAILY, OWN_QUEUE, FormTranslator
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.schema.touchpoints import RESEARCH_KEYS, RoutingRule, Touchpoint
from journeysim.journey.yaml.keys import collect_keys
from journeysim.journey.yaml.reader import (
    Document,
    Loc,
    get_entries,
    get_nested,
    with_nested,
)
from journeysim.journey.yaml.scalars import as_calendar_days, is_duration, parse_duration

DEFAULT_HOURS = {"mon-fri": "09:00-17:00"}
DEFAULT_SEGMENT, DEFAULT_NEED = "customers", "visit"
DEFAULT_CV = 0.5
"""The coefficient of variation of a bare duration (an assumption), unless it is exponential."""
DURATION_RANGE = r"^(\d+(?:\.\d+)?) *(?:[-–~～到至]|to) *(\d+(?:\.\d+)? *([^\s\d.]+))$"
"""The pattern of the short form of a uniform distribution, such as ``5-10 min``."""
_CHINESE_NAMES = {("segments", DEFAULT_SEGMENT): "客户", ("needs", DEFAULT_NEED): "办理业务"}
_HEADCOUNT_KEYS = frozenset(StaffGroup.list_keys("roster", "contracts"))


def complete_map(document: Document, *, as_sketch: bool = False) -> Document:
    """Return a map with its short forms written out and its defaults filled in.

    Invalid values are left for validation to report. With ``as_sketch``, placeholders stand in for the
    arrivals and service times that only a simulation needs.
    """
    document = to_short_map(document)
    completer = _Completer(document)
    if _is_in_written_order(document.data):
        completer.chain_steps()
    completer.fill()
    if as_sketch:
        completer.add_placeholders()
    return completer.document


def extend_map(document: Document) -> Document:
    """Complete a map that is being changed, so that the next change can refer to what it implies."""
    if not document.implied:
        return complete_map(document)
    completer = _Completer(document)
    completer.fill()
    return completer.document


def to_short_map(document: Document) -> Document:
    """Return a map without the values that `complete_map` would fill in again.

    A default stays if a change would otherwise switch it off: the written order beside a new route, the
    one employee beside a new shift, and the hourly rate of daily arrivals beside new opening hours.
    """
    if not document.implied:
        return document
    links = {loc for loc, implied in document.implied.items() if implied.default == "order"}
    short = _undo(document, set())
    if not _is_in_written_order(short) or any(get_nested(document.data, loc) is None for loc in links):
        short = _undo(document, links)
    return replace(document, data=short, implied={})


def _undo(document: Document, kept: set[Loc]) -> Any:
    data = document.data
    for loc, implied in reversed(list(document.implied.items())):
        has_shifts = implied.default == "count" and len(_HEADCOUNT_KEYS & {*get_entries(data, *loc[:-1])}) > 1
        has_new_hours = implied.default == "even" and implied.value != {
            "per_hour": _convert_rate(implied.written, get_nested(document.data, ("hours",)))
        }
        has_changed_queue = implied.default == OWN_QUEUE and implied.value in get_entries(data, "queues")
        if (
            loc not in kept
            and not (has_shifts or has_new_hours or has_changed_queue)
            and get_nested(data, loc) == implied.value
        ):
            data = with_nested(data, loc, implied.written)
    return data


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [] if value is None else [value]


def _list_names(value: Any) -> list[str]:
    """Return the names in a value such as ``serves``, whose entries can have settings."""
    names = (next(iter(each), None) if isinstance(each, dict) else each for each in _as_list(value))
    return [name for name in names if isinstance(name, str)]


def _is_in_written_order(data: Any) -> bool:
    """Return whether a map has neither needs nor any routing."""
    steps = get_entries(data, "touchpoints")
    keys = {key for name in steps for key in get_entries(steps, name)}
    return get_nested(data, ("needs",)) is None and keys.isdisjoint(Touchpoint.list_keys("route"))


def _convert_rate(rate: str, hours: Any) -> float | dict[str, float]:
    """Return the arrivals per hour of an `ARRIVAL_RATE`, by day if a daily number meets unequal hours."""
    customers = float(re.sub(ARRIVAL_RATE, r"\1\2", rate))
    if not DAILY.search(rate):
        return customers
    try:
        lines = TypeAdapter[Hours](HoursByDay).validate_python(hours or DEFAULT_HOURS).lines
    except ValidationError:  # invalid hours are reported where they are written
        return customers / 24
    rates = {
        days: 60 * customers / sum(end - start for start, end in line.spans)
        for days, line in lines.items()
        if line is not None
    }
    return rates if len({*rates.values()}) > 1 else max(rates.values(), default=0.0)


def _split_range(text: object) -> dict[str, str] | None:
    """Return the bounds of a `DURATION_RANGE`, or None for any other value."""
    match = re.match(DURATION_RANGE, text) if isinstance(text, str) else None
    return {"low": f"{match[1]} {match[3]}", "high": match[2]} if match and is_duration(match[2]) else None


def _find_durations(data: Any, loc: Loc = ()) -> Iterator[tuple[Loc, str]]:
    if isinstance(data, dict | list):
        for key, value in data.items() if isinstance(data, dict) else enumerate(data):
            if isinstance(value, dict | list | str):
                yield from _find_durations(value, (*loc, key))
    elif is_duration(data) or as_calendar_days(data) or _split_range(data):
        yield loc, data


@lru_cache(maxsize=4096)
def _find_distribution_type(loc: Loc) -> type | None:
    """Return the kind of distribution that a bare duration stands for, or None if it is exact."""
    model = None if loc[-1:] == ("after",) else find_model(Journey, loc)
    return model if model in (Distribution, LatenessDistribution) else None


class _Completer(FormTranslator):
    """A helper that fills in a map's values, remembering what each one replaces."""

    def __init__(self, document: Document) -> None:
        super().__init__(document)
        self._expand_steps()

    def _expand_steps(self) -> None:
        steps = self._get("touchpoints")
        if isinstance(steps, list) and len(
            set(names := [*filter(lambda name: isinstance(name, str), steps)])
        ) == len(steps):
            self._put(("touchpoints",), {name: {} for name in names})
        for name, step in get_entries(self._data, "touchpoints").items():
            if (
                isinstance(step, str)
                and not is_duration(step)
                and name not in ("served_by", "next", *RESEARCH_KEYS)  # a key that lacks its indentation
                and ("touchpoints", name) not in self._original.unspaced
            ):
                self._wrap(("touchpoints", name), "action")

    def chain_steps(self) -> None:
        names = list(get_entries(self._data, "touchpoints"))
        for name, following in pairwise(names):
            self._assume(("touchpoints", name, "next"), [{"to": following}], "order")

    def fill(self) -> None:
        self._expand_short_forms()
        for name, step in self._list_entries("touchpoints"):
            loc = ("touchpoints", name)
            self._assume((*loc, "stage"), name, "stage")
            if "served_by" in step:
                self._add_staff(name)
            elif "queue" not in step:
                self._assume((*loc, "service_time"), {"constant": "0 min"}, "instant")
        self._assume(("hours",), dict(DEFAULT_HOURS), "hours")
        self._declare_queues()
        self._add_customers()

    def add_placeholders(self) -> None:
        self._assume(("arrivals",), {"per_hour": 0.01}, "missing")
        for name, _ in self._list_entries("touchpoints"):
            self._assume(("touchpoints", name, "service_time"), {"constant": "0 min"}, "missing")

    def _expand_short_forms(self) -> None:
        if isinstance(rate := self._get("arrivals"), str) and re.match(ARRIVAL_RATE, rate):
            default = "even" if DAILY.search(rate) else ""
            self._put(("arrivals",), {"per_hour": _convert_rate(rate, self._get("hours"))}, default)
        for name, group in get_entries(self._data, "staff").items():
            if isinstance(group, int | float):
                self._wrap(("staff", name), "count")
        for name, _ in self._list_entries("touchpoints"):
            self._expand_routes(("touchpoints", name, "next"))
        self.translate_forms()
        for loc, mean in list(_find_durations(self._data)):
            if (kind := _find_distribution_type(loc)) and (bounds := _split_range(mean)):
                self._put(loc, {"uniform": bounds})
            elif kind is LatenessDistribution:
                self._put(loc, {"normal": {"mean": mean, "sd": "5 min"}}, "lateness")
            elif kind is None or ("after" not in loc and as_calendar_days(mean)):
                continue
            elif (minutes := parse_duration(as_calendar_days(mean) or mean)) == 0:
                self._put(loc, {"constant": mean})
            elif minutes > 0 and collect_keys("exponential", Journey).isdisjoint(loc):
                self._put(loc, {"gamma": {"mean": mean, "cv": DEFAULT_CV}}, "spread")
            elif minutes > 0:
                self._put(loc, {"exponential": {"mean": mean}}, "exponential")

    def _expand_routes(self, loc: Loc) -> None:
        """Write out a ``next`` that is a name, shares by name, a single rule or a list of these."""
        if isinstance(self._get(*loc), str | dict) and loc not in self._original.unspaced:
            self._wrap(loc, 0)
        for number, rule in enumerate(rules if isinstance(rules := self._get(*loc), list) else ()):
            is_shares = isinstance(rule, dict) and rule and rule.keys().isdisjoint(RoutingRule.model_fields)
            if is_shares or (isinstance(rule, str) and (*loc, number) not in self._original.unspaced):
                self._wrap((*loc, number), "to")

    def _add_staff(self, step: str) -> None:
        """Give a step with ``served_by`` a queue of its own name, and make its staff serve that queue."""
        cause = ("touchpoints", step, "served_by")
        self._assume(("touchpoints", step, "queue"), step, cause=cause)
        if not isinstance(queue := self._get("touchpoints", step, "queue"), str):
            return
        lines = [name for name, line in self._list_entries("queues") if line.get("line_group") == queue]
        if not lines:
            self._assume(("queues", queue), {}, cause=cause)
        for name in _list_names(self._get(*cause)):
            self._assume(("staff", name), {}, cause=cause)
            if not isinstance(group := self._get("staff", name), dict):
                continue
            if _HEADCOUNT_KEYS.isdisjoint(group):
                self._assume(("staff", name, "count"), 1, "count")
            serves = group.get("serves")
            if added := [line for line in lines or [queue] if line not in _list_names(serves)]:
                self._put(("staff", name, "serves"), [*_as_list(serves), *added], cause=cause)
                if serves is not None and self._implied["staff", name, "serves"].written is None:
                    self._assume(("staff", name, "takes"), "longest_wait")

    def _declare_queues(self) -> None:
        """Declare each queue that both a step and a staff group name. A misspelt one is named only once."""
        served = {
            name for _, group in self._list_entries("staff") for name in _list_names(group.get("serves"))
        }
        groups = [line.get("line_group") for _, line in self._list_entries("queues")]
        for name, step in self._list_entries("touchpoints"):
            if isinstance(queue := step.get("queue"), str) and queue in served and queue not in groups:
                self._assume(("queues", queue), {}, "queues", ("touchpoints", name, "queue"))
                self._pass_on_patience(("touchpoints", name), ("queues", queue))

    def _pass_on_patience(self, source: Loc, target: Loc) -> None:
        if (patience := self._get(*source, "patience")) is not None:
            with suppress(ValidationError):  # an invalid value is reported where it is written
                Distribution.model_validate(patience)
                self._assume((*target, "patience"), patience, cause=(*source, "patience"))

    def _add_customers(self) -> None:
        """Add the default segment and need, and the keys that follow from the rest of the map."""
        has_file = any(self._get("arrivals", key) is not None for key in ("from_log", "appointments"))
        for (section, name), chinese in _CHINESE_NAMES.items():
            if self._get(section) is None:
                self._assume((section, name), {}, section)
                self._assume((section, name, "share"), 1)
                if self._get("touchpoints", name) is None and self._get("staff", name) is None:
                    self._assume(("labels", "zh", "names", name), chinese)
            elif len(names := get_entries(self._data, section)) == 1 and not has_file:
                self._assume((section, *names, "share"), 1)
        for name, _ in self._list_entries("segments"):
            self._pass_on_patience((), ("segments", name))
            if type(margin := self._get("margin_per_year")) in (int, float):
                self._assume(("segments", name, "margin_per_year"), margin, cause=("margin_per_year",))
        first = next(iter(get_entries(self._data, "touchpoints")), "")
        for name, _ in self._list_entries("needs"):
            self._assume(("needs", name, "start"), first, "" if ("needs", name) in self._implied else "start")
