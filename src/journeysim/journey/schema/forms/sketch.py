"""Completion of a short map, or sketch, into the full form that the rest of the program reads.

A completed document remembers each value that it gained in `Document.implied`. The user's own version can
therefore be recovered, which is what a run saves, and a changed map is completed afresh.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache, lru_cache
from itertools import pairwise
from typing import Any

from pydantic import TypeAdapter, ValidationError
from pydantic_core import PydanticCustomError

from journeysim.journey.calendar.days import (
    Hours,
    HoursByDay,
    is_weekday_term,
    parse_day_terms,
    parse_weekdays,
)
from journeysim.journey.schema.demand import LatenessDistribution, PerDay
from journeysim.journey.schema.distributions import FALLBACK_KEY, MAX_COMPONENTS, Distribution
from journeysim.journey.schema.field_types import find_model
from journeysim.journey.schema.forms.other_forms import (
    ARRIVAL_RATE,
    DAILY,
    OWN_QUEUE,
    FormTranslator,
    is_rule_key,
    read_arrival_number,
)
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.schema.touchpoints import LEAVE, RESEARCH_KEYS, ROUTE_KEYS, RoutingRule, Touchpoint
from journeysim.journey.yaml.document import Document, Implied, Loc, get_entries, get_nested, with_nested
from journeysim.journey.yaml.keys import collect_keys
from journeysim.journey.yaml.scalars import UNIT_PATTERN, as_calendar_days, is_duration, parse_duration
from journeysim.language import lazy_format
from journeysim.utils.units import MINUTES_PER_DAY, WEEKDAYS

DEFAULT_HOURS = {"mon-fri": "09:00-17:00"}
DEFAULT_SEGMENT, DEFAULT_NEED = "customers", "visit"
DEFAULT_CV = 0.5
"""The coefficient of variation of a bare duration (an assumption), unless it is exponential."""
DURATION_RANGE = (
    rf"^(\d+(?:\.\d+)?) *({UNIT_PATTERN})? *(?:[-–~～到至]|to) *(\d+(?:\.\d+)? *({UNIT_PATTERN}))$"
)
"""The pattern of the short form of a uniform distribution, such as ``5-10 min`` or ``30 s-2 min``."""
ENDLESS_PATIENCE_DAYS = 365
"""The patience of customers who have none in a map where other needs do, which no queue ever reaches."""
DAILY_ARRIVALS, HOURLY_ARRIVALS = ("arrivals", "per_day"), ("arrivals", "per_hour")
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


def recomplete_map(document: Document) -> Document:
    """Complete a map afresh after a change, so that the next change never sees an outdated default.

    Only a new step's place in the written order waits for the last change, because a route may follow.
    """
    completed = complete_map(document)
    data, implied = completed.data, dict(completed.implied)
    for loc, each in completed.implied.items():
        if each.default == "order" and not document.is_default(loc):
            data = with_nested(data, loc, implied.pop(loc).written)
    return replace(completed, data=data, implied=implied)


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
        has_shifts = (
            implied.default == "count" and len(_HEADCOUNT_KEYS & set(get_entries(data, *loc[:-1]))) > 1
        )
        has_new_hours = implied.default == "even" and _has_new_hours(document.data, implied)
        has_changed_queue = implied.default == OWN_QUEUE and implied.value in get_entries(data, "queues")
        if (
            loc not in kept
            and not (has_shifts or has_new_hours or has_changed_queue)
            and get_nested(data, loc) == implied.value
        ):
            data = with_nested(data, loc, implied.written)
        elif has_new_hours and get_nested(data, loc) == implied.value:
            data = _keep_hourly_rate(data)
    return data


def _keep_hourly_rate(data: Any) -> Any:
    """Drop an outdated daily number. If it was for every day, a new weekday gets the commonest rate."""
    rates = get_entries(data, *HOURLY_ARRIVALS)
    by_weekday = {day: rate for days, rate in rates.items() for day in parse_weekdays(days)}
    if by_weekday and not get_entries(data, *DAILY_ARRIVALS):
        usual = max(by_weekday.values(), key=list(by_weekday.values()).count)
        with suppress(ValidationError):
            lines = read_hours(data.get("hours")).lines
            opened = {day for days in lines if lines[days] for day in parse_weekdays(days)}
            added = {WEEKDAYS[day]: usual for day in sorted(opened - by_weekday.keys())}
            data = with_nested(data, HOURLY_ARRIVALS, added | rates)
    return with_nested(data, DAILY_ARRIVALS, None)


def _has_new_hours(data: Any, rate: Implied) -> bool:
    """Return whether daily arrivals would now give another hourly rate than they did."""
    hours = get_nested(data, ("hours",))
    if rate.written is None:
        return bool(rate.value != _spread_over_hours(get_nested(data, DAILY_ARRIVALS), hours))
    return bool(rate.value != {"per_hour": _convert_rate(rate.written, hours)})


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [] if value is None else [value]


def list_names(value: Any) -> list[str]:
    """Return the names in a value such as ``serves``, whose entries can have settings."""
    names = (next(iter(each), None) if isinstance(each, dict) else each for each in _as_list(value))
    return [name for name in names if isinstance(name, str)]


def _is_in_written_order(data: Any) -> bool:
    """Return whether a map has neither needs nor any routing."""
    steps = get_entries(data, "touchpoints")
    keys = {key for name in steps for key in get_entries(steps, name)}
    return get_nested(data, ("needs",)) is None and keys.isdisjoint(Touchpoint.list_keys("route"))


def _convert_rate(rate: str, hours: Any) -> float | dict[str, float] | None:
    """Return the arrivals per hour of an `ARRIVAL_RATE`."""
    customers = read_arrival_number(rate)
    return _spread_over_hours(customers, hours) if DAILY.search(rate) else customers


@cache
def _build_adapters() -> tuple[TypeAdapter[Hours], TypeAdapter[float | dict[str, float]]]:
    """Return the validators of opening hours and of daily arrivals, which are slow to build."""
    return TypeAdapter(HoursByDay), TypeAdapter(PerDay)


def read_hours(hours: Any) -> Hours:
    """Return a map's opening hours, or raise `ValidationError`."""
    return _build_adapters()[0].validate_python(hours or DEFAULT_HOURS)


def _spread_over_hours(per_day: Any, hours: Any) -> float | dict[str, float] | None:
    """Return the hourly rate of daily arrivals, by day if the numbers or the opening hours differ.

    The result is None if a number is for days such as ``15th``, whose length varies.
    """
    try:
        lines = read_hours(hours).lines
        per_day = _build_adapters()[1].validate_python(per_day)
    except ValidationError:  # invalid values are reported where they are written
        return 1.0
    open_min = {days: line.total_min for days, line in lines.items() if line}
    if not isinstance(per_day, dict):
        rates = {days: 60 * per_day / minutes for days, minutes in open_min.items()}
        return rates if len(set(rates.values())) > 1 else max(rates.values(), default=0.0)
    by_weekday = {weekday: open_min.get(days) for days in lines for weekday in parse_weekdays(days)}
    rates = {}
    for days, customers in per_day.items():
        lengths = {WEEKDAYS[day]: by_weekday.get(day) for day in sorted(parse_weekdays(days))}
        if len(set(open_min.values())) == 1 or (days in open_min and not lengths):
            lengths = {days: open_min.get(days) or max(open_min.values())}
        elif not all(map(is_weekday_term, parse_day_terms(days))):
            return None
        for name, minutes in lengths.items():
            rates.pop(name, None)  # the last entry for a day applies
            rates[name] = 60 * customers / minutes if minutes else 0.0
    return rates


def _split_range(text: object) -> dict[str, str] | None:
    """Return the bounds of a `DURATION_RANGE`, or None for any other value."""
    match = re.match(DURATION_RANGE, text, re.IGNORECASE) if isinstance(text, str) else None
    return {"low": f"{match[1]} {match[2] or match[4]}", "high": match[3]} if match else None


def _list_whole_days(low: str, high: str) -> dict[str, Any] | None:
    """Return a short range of whole days as equally likely delays, or None for any other range.

    Delays are rounded up to whole days, so a uniform ``2-6 days`` would never take 2 and would average 4.5.
    """
    first, last = (parse_duration(as_calendar_days(each) or each) / MINUTES_PER_DAY for each in (low, high))
    is_whole = (
        first.is_integer()
        and last.is_integer()
        and bool(as_calendar_days(low)) == bool(as_calendar_days(high))
    )
    if not (is_whole and 1 <= first < last < first + MAX_COMPONENTS):
        return None
    days = range(int(first), int(last) + 1)
    unit = "working days" if as_calendar_days(low) else "days"
    return {"mixture": [{"share": 1 / len(days), "of": {"constant": f"{day} {unit}"}} for day in days]}


def _find_durations(data: Any, loc: Loc = ()) -> Iterator[tuple[Loc, Any]]:
    """Yield each duration or range of durations, and each mapping that has nothing but a mean."""
    if isinstance(data, dict) and data.keys() == {"mean"}:
        yield loc, data
    if isinstance(data, dict | list):
        for key, value in data.items() if isinstance(data, dict) else enumerate(data):
            if isinstance(value, dict | list | str):
                yield from _find_durations(value, (*loc, key))
    elif is_duration(data) or as_calendar_days(data) or _split_range(data):
        yield loc, data


@lru_cache(maxsize=4096)
def _find_distribution_type(loc: Loc) -> type | None:
    """Return the kind of distribution that a location takes, or None if its duration cannot vary."""
    model = find_model(Journey, loc)
    return model if model in (Distribution, LatenessDistribution) else None


class _Completer(FormTranslator):
    """A helper that fills in a map's values, remembering what each one replaces."""

    def __init__(self, document: Document) -> None:
        super().__init__(document)
        self._expand_steps()

    def _expand_steps(self) -> None:
        steps = self._get("touchpoints")
        if isinstance(steps, list) and len(
            set(names := list(filter(lambda name: isinstance(name, str), steps)))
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
            if self._get("touchpoints", name, "outcome") is None:
                self._assume(("touchpoints", name, "next"), [{"to": following}], "order")

    def fill(self) -> None:
        self._expand_short_forms()
        for name, step in self._list_entries("touchpoints"):
            loc = ("touchpoints", name)
            self._assume((*loc, "stage"), name, "stage")
            if isinstance(outcome := step.get("outcome"), str) and outcome in get_entries(
                self._data, "outcomes"
            ):
                self._assume((*loc, "next"), [{"to": LEAVE, "outcome": outcome}], cause=(*loc, "outcome"))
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
        for name, group in get_entries(self._data, "staff").items():
            if isinstance(group, int | float):
                self._wrap(("staff", name), "count")
        for name, step in self._list_entries("touchpoints"):
            for key in ROUTE_KEYS:
                # After a setback, a name or shares stay as written, because run ids depend on their form.
                is_rule = any(is_rule_key(self._data, inner) for inner in get_entries(step, key))
                if key == "next" or is_rule or isinstance(step.get(key), list):
                    self._expand_routes(("touchpoints", name, key))
        self.translate_forms()
        self._expand_arrivals()
        for loc, written in list(_find_durations(self._data)):
            if _find_distribution_type(loc):
                with suppress(PydanticCustomError):  # validation reports a duration that is too long
                    self._expand_duration(loc, written)

    def _expand_arrivals(self) -> None:
        """Write out an `ARRIVAL_RATE`, and give ``per_day`` its hourly rate."""
        arrivals = self._get("arrivals")
        hours = self._get("hours")
        if isinstance(arrivals, str) and re.match(ARRIVAL_RATE, arrivals):
            default = "even" if DAILY.search(arrivals) else ""
            self._put(("arrivals",), {"per_hour": _convert_rate(arrivals, hours)}, default)
        if (per_day := self._get(*DAILY_ARRIVALS)) is None or HOURLY_ARRIVALS in self._implied:
            return
        rate = _spread_over_hours(per_day, hours)
        if others := [key for key in ("per_hour", "counts", "from_log") if arrivals.get(key, rate) != rate]:
            hint = lazy_format("keep only {}, and scale it with volume_factor", others[0])
            self._reject(DAILY_ARRIVALS, lazy_format("{} already says how many come", others[0]), hint)
        elif rate is None:
            problem = "the days of one number have opening hours of different lengths"
            hint = "list the same days as under hours, or use day_factor"
            self._reject(DAILY_ARRIVALS, problem, hint)
        if not others:
            self._copy_marks(DAILY_ARRIVALS, HOURLY_ARRIVALS)
            self._assume(HOURLY_ARRIVALS, 1.0 if rate is None else rate, "even")

    def _expand_duration(self, loc: Loc, written: Any) -> None:
        """Write out a range, or give a mean the spread that is assumed at its location."""
        mean = get_entries(written).get("mean", written)
        if bounds := _split_range(written):
            self._put(loc, ("after" in loc and _list_whole_days(**bounds)) or {"uniform": bounds})
        elif not is_duration(as_calendar_days(mean) or mean) or (loc[-1] == "after" and mean is written):
            return  # invalid, or a plain delay, which is exact
        elif _find_distribution_type(loc) is LatenessDistribution:
            self._put(loc, {"normal": {"mean": mean, "sd": "5 min"}}, "lateness")
        elif "after" not in loc and as_calendar_days(mean):
            return
        elif (minutes := parse_duration(as_calendar_days(mean) or mean)) == 0:
            self._put(loc, {"constant": mean})
        elif minutes > 0 and collect_keys("exponential", Journey).isdisjoint(loc):
            self._put(loc, {"gamma": {"mean": mean, "cv": DEFAULT_CV}}, "spread")
        elif minutes > 0:
            self._put(loc, {"exponential": {"mean": mean}}, "exponential")

    def _expand_routes(self, loc: Loc) -> None:
        """Write out a route that is a name, shares by name, a single rule or a list of these."""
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
        for name in list_names(self._get(*cause)):
            self._assume(("staff", name), {}, cause=cause)
            if not isinstance(group := self._get("staff", name), dict):
                continue
            if _HEADCOUNT_KEYS.isdisjoint(group):
                self._assume(("staff", name, "count"), 1, "count")
            serves = group.get("serves")
            if added := [line for line in lines or [queue] if line not in list_names(serves)]:
                self._put(("staff", name, "serves"), [*_as_list(serves), *added], cause=cause)
                if serves is not None and self._implied["staff", name, "serves"].written is None:
                    self._assume(("staff", name, "takes"), "longest_wait")

    def _declare_queues(self) -> None:
        """Declare each queue that both a step and a staff group name. A misspelt one is named only once."""
        served = {
            name for _, group in self._list_entries("staff") for name in list_names(group.get("serves"))
        }
        groups = [line.get("line_group") for _, line in self._list_entries("queues")]
        for name, step in self._list_entries("touchpoints"):
            if isinstance(queue := step.get("queue"), str) and queue in served and queue not in groups:
                self._assume(("queues", queue), {}, "queues", ("touchpoints", name, "queue"))
                self._pass_on_patience(("touchpoints", name), ("queues", queue))

    def _get_patience(self, *owner: str | int) -> Any:
        """Return a patience, or None if it is absent or invalid, which is reported where it is written."""
        with suppress(ValidationError):
            if (patience := self._get(*owner, "patience")) is not None:
                Distribution.model_validate(patience)
            return patience
        return None

    def _pass_on_patience(self, source: Loc, target: Loc) -> None:
        if (patience := self._get_patience(*source)) is not None:
            self._assume((*target, "patience"), patience, cause=(*source, "patience"))

    def _give_patience(self, segment: str) -> None:
        """Give a segment the patience of each need that has one, and otherwise the map's."""
        needs = get_entries(self._data, "needs")
        own = {name: patience for name in needs if (patience := self._get_patience("needs", name))}
        if not own:
            self._pass_on_patience((), ("segments", segment))
            return
        usual = self._get_patience() or {"constant": f"{ENDLESS_PATIENCE_DAYS} days"}
        others = usual.get("by_need", {FALLBACK_KEY: usual} if len(own) < len(needs) else {})
        cause = ("needs", next(iter(own)), "patience")
        self._assume(("segments", segment, "patience"), {"by_need": others | own}, cause=cause)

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
            self._give_patience(name)
            if type(margin := self._get("margin_per_year")) in (int, float):
                self._assume(("segments", name, "margin_per_year"), margin, cause=("margin_per_year",))
        first = next(iter(get_entries(self._data, "touchpoints")), "")
        for name, _ in self._list_entries("needs"):
            self._assume(("needs", name, "start"), first, "" if ("needs", name) in self._implied else "start")
