"""A loaded option as a flat table of what a simulation reads, without the traces of how it was written."""

import math
from datetime import date
from itertools import chain
from pathlib import Path

from tests.support.changes.by_hand import ROUTES

# The fitted map has recorded this week.
WEEK = {name: date(2027, 3, n) for n, name in enumerate(["mon", "tue", "wed", "thu", "fri", "sat", "sun"], 1)}
UNCHECKED = object()
"""Stands for a value that another trial checks."""


def tabulate(option):
    """Return an option's values by place. The places of a further branch begin with its name."""
    model = _tabulate_map(option.journey) | dict(_flatten(option.behaviour, ("behaviour",)))
    if market := option.market:
        first, *others = market.banks[0].branches
        ours = {"customers": first.customers, "reputation": market.banks[0].reputation}
        model |= _flatten(vars(market) | ours, ("market",))
        model["option", "new_customers"] = option.new_customers
        for branch in others:
            model[branch.name, "customers"] = branch.customers
            model |= {(branch.name, *loc): value for loc, value in _tabulate_map(branch.journey).items()}
    return model


def list_differences(found, meant):
    return [loc for loc in found | meant if not is_close(found.get(loc), meant.get(loc))]


def is_close(found, meant):
    if isinstance(found, int | float) and isinstance(meant, int | float):
        return math.isclose(found, meant, rel_tol=1e-5, abs_tol=1e-9)
    return meant is UNCHECKED or found == meant


def count_arrivals(model, day):
    return sum(per_hour / 2 for loc, per_hour in model.items() if loc[:2] == ("per_hour", day))


def _dump(value):
    return value.model_dump(by_alias=True, exclude_none=True, warnings=False)


def _flatten(value, loc):
    if hasattr(value, "model_dump"):
        value = _dump(value)
    if isinstance(value, dict | list | tuple):
        for key, each in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _flatten(each, (*loc, key))
    elif loc[-1] == "file" and value:
        yield loc, Path(value).name  # a run keeps a copy in its own folder
    elif isinstance(value, str | int | float):
        yield loc, value


def _tabulate_map(plan):
    settings = _dump(plan)
    _drop_written_forms(settings)
    for name, step in settings["touchpoints"].items():
        if "wrap_up" in step and not plan.touchpoints[name].wrap_up.mean_min():
            del step["wrap_up"]
        routes = (step[key] for key in ROUTES if isinstance(step[key], list | tuple))
        for rule in chain(*routes):
            match rule.get("after"):
                case {"mixture": _} as delay:
                    rule["after"] = _summarise_days(delay)
                case {"constant": minutes} | float(minutes):
                    rule["after"] = {"days": minutes / 1440, "variance": 0}
    return dict([*_flatten(settings, ("journey",)), *_list_patience(plan), *_list_half_hours(plan)])


def _drop_written_forms(settings):
    """Drop the keys that can be written in several ways, and whose effect is tabulated instead."""
    for key in ("hours", "patience", "margin_per_year", "labels", "assumed"):
        settings.pop(key, None)
    for key in ("per_hour", "per_day", "day_factor", "day_of_week"):
        settings["arrivals"].pop(key, None)
    for section in ("segments", "needs", "queues", "touchpoints", "staff"):
        for entry in settings[section].values():
            for key in ("patience", "served_by", "count", "more"):
                entry.pop(key, None)


def _summarise_days(delay):
    parts = list(_list_whole_days(delay))
    mean = sum(share * days for share, days in parts)
    return {"days": mean, "variance": sum(share * (days - mean) ** 2 for share, days in parts)}


def _list_whole_days(delay, share=1):
    if "mixture" not in delay:
        yield share, math.ceil(delay["constant"] / 1440)  # as the simulation rounds
    for part in delay.get("mixture", ()):
        yield from _list_whole_days(part["of"], share * part["share"])


def _list_patience(plan):
    for name, queue in plan.queues.items():
        for segment in plan.segments:
            patience = queue.patience or plan.segments[segment].patience
            for need in plan.needs:
                if patience and (mean := patience.mean_min(segment, need)) < 100 * 1440:  # or else endless
                    yield ("mean patience", name, segment, need), mean
                    yield from _flatten(patience.resolve(segment, need), ("patience", name, segment, need))


def _list_half_hours(plan):
    """Yield the arrival rate and each group's staff on duty, for every open half hour of a week."""
    for name, day in WEEK.items():
        if hours := plan.hours_on(day):
            tables = {group: plan.roster_on(group, day) for group in plan.staff}
            tables |= {} if plan.arrivals.from_log else {"per_hour": plan.per_hour_on(day)}
            for minute in (each for span in hours.spans for each in range(*span, 30)):
                for key, steps in tables.items():
                    yield (key, name, minute), max((s for s in steps if s[0] <= minute), default=(0, 0))[1]
