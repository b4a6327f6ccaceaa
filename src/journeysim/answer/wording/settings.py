"""A setting that an option changes, in words or, failing that, as code that can be typed."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from journeysim.answer.remarks import format_days_phrase
from journeysim.answer.wording.figures import format_need
from journeysim.journey import split_path
from journeysim.journey.schema.patches import ADD_DURATION
from journeysim.journey.yaml.scalars import as_calendar_days, is_duration, parse_duration
from journeysim.language import _, get_language, gettext_noop
from journeysim.utils.units import format_duration

_SUBJECTS: Mapping[str, str] = {
    "hours": gettext_noop("opening hours"),
    "hours.*": gettext_noop("opening hours {days}"),
    "channels.*.hours": gettext_noop("opening hours of {name}"),
    "arrivals": gettext_noop("arrivals"),
    "arrivals.per_hour": gettext_noop("arrivals per hour"),
    "arrivals.volume_factor": gettext_noop("factor on arrivals"),
    "arrivals.visit_frequency": gettext_noop("factor on how often customers come"),
    "arrivals.appointments": gettext_noop("appointments"),
    "patience": gettext_noop("patience"),
    "margin_per_year": gettext_noop("annual margin"),
    "new_customers": gettext_noop("new customers"),
    "processes": gettext_noop("custom processes"),
    "segments.*": gettext_noop("segment {name}"),
    "segments.*.share": gettext_noop("share of {name}"),
    "segments.*.priority": gettext_noop("priority of {name}"),
    "segments.*.patience": gettext_noop("patience of {name}"),
    "segments.*.margin_per_year": gettext_noop("annual margin of {name}"),
    "needs.*": gettext_noop("need {name}"),
    "needs.*.share": gettext_noop("share of {name}"),
    "needs.*.priority": gettext_noop("priority of {name}"),
    "needs.*.start": gettext_noop("first step of {name}"),
    "needs.*.promised_within": gettext_noop("promised time for {name}"),
    "needs.*.deadline": gettext_noop("deadline for {name}"),
    "needs.*.deadline.after": gettext_noop("deadline for {name}"),
    "outcomes.*.value": gettext_noop("value of {name}"),
    "outcomes.*.score": gettext_noop("score of {name}"),
    "staff.*": gettext_noop("staff group {name}"),
    "staff.*.count": gettext_noop("number of {name}"),
    "staff.*.shifts": gettext_noop("shifts of {name}"),
    "staff.*.absent": gettext_noop("absences of {name}"),
    "staff.*.serves": gettext_noop("queues served by {name}"),
    "staff.*.cost_per_hour": gettext_noop("hourly cost of {name}"),
    "staff.*.time_factor": gettext_noop("factor on the service times of {name}"),
    "staff.*.attentive_share": gettext_noop("attentive share of {name}"),
    "queues.*": gettext_noop("queue {name}"),
    "queues.*.capacity": gettext_noop("{name} capacity"),
    "queues.*.patience": gettext_noop("patience at {name}"),
    "queues.*.callback": gettext_noop("callbacks at {name}"),
    "queues.*.waiting_conditions": gettext_noop("waiting conditions at {name}"),
    "touchpoints.*": gettext_noop("step {name}"),
    "touchpoints.*.service_time": gettext_noop("service time at {name}"),
    "touchpoints.*.wrap_up": gettext_noop("wrap-up time at {name}"),
    "touchpoints.*.patience": gettext_noop("patience at {name}"),
    "touchpoints.*.failure_rate": gettext_noop("share that fails at {name}"),
    "touchpoints.*.cost": gettext_noop("cost of {name}"),
    "touchpoints.*.served_by": gettext_noop("staff at {name}"),
    "touchpoints.*.queue": gettext_noop("queue for {name}"),
    "touchpoints.*.next": gettext_noop("routes after {name}"),
    "touchpoints.*.next.*": gettext_noop("route from {name} to {to}"),
    "touchpoints.*.next.*.to": gettext_noop("routes after {name}"),
    "touchpoints.*.next.*.probability": gettext_noop("share going from {name} to {to}"),
    "touchpoints.*.next.*.after": gettext_noop("delay from {name} to {to}"),
    "touchpoints.*.next.*.status_enquiries": gettext_noop("status enquiries after {name}"),
    "market.programmes.*": gettext_noop("programme {name}"),
    "market.events.*": gettext_noop("event {name}"),
    "market.states.*": gettext_noop("state {name}"),
    "market.states.*.churn_factor": gettext_noop("factor on churn in the state {name}"),
    "market.states.*.margin_factor": gettext_noop("factor on the margin in the state {name}"),
    "market.states.*.initial_share": gettext_noop("initial share of the state {name}"),
    "market.word_of_mouth_factor": gettext_noop("stories about our bank"),
    "market.word_of_mouth_factor.good": gettext_noop("factor on the good stories heard about us"),
    "market.word_of_mouth_factor.bad": gettext_noop("factor on the bad stories heard about us"),
    "market.review_factor": gettext_noop("reviews of our bank"),
    "market.review_factor.good": gettext_noop("factor on reviews of our good visits"),
    "market.review_factor.bad": gettext_noop("factor on reviews of our bad visits"),
    "market.cost_per_complaint": gettext_noop("cost per complaint"),
}
"""The words for the paths that planners change most. ``*`` stands for a name from the map."""
_RATES = {
    "hour": gettext_noop("{n} an hour"),
    "day": gettext_noop("{n} a day"),
    "week": gettext_noop("{n} a week"),
}
_RELATIVE_CHANGE = re.compile(r"([+-])([\d.]+%?)")
_PLAIN_VALUE = re.compile(r"[\d\s.,:%-]+")
"""A number, a percentage or a span of time, which reads the same in every language."""
_KEYS_OF_NAMES = ("start", "served_by", "queue", "serves", "to", "processes")


def describe_setting(path: str, value: Any, to: str = "") -> str:
    """Describe a setting with a plain value. ``to`` is the target of the route that the path names."""
    subject, parts = _find_subject(path, to)
    if value == "closed" and parts[0] == "hours" and parts[1:]:
        return _("closed {days}").format(days=format_days_phrase(parts[1]))
    sign, amount = _split_relative_change(value)
    text = None if subject is None else _format_value(amount, parts[-1])
    if text is None:
        return f"{path}: {str(value).lower() if isinstance(value, bool) else value}"
    templates = {
        "": _("{key} set to {value}"),
        "+": _("{key} up by {value}"),
        "-": _("{key} down by {value}"),
    }
    return templates[sign].format(key=subject, value=text)


def name_setting(path: str, to: str = "") -> str:
    """Return the words for a path, or else the path as it can be typed."""
    return _find_subject(path, to)[0] or path


def _find_subject(path: str, to: str) -> tuple[str | None, list[str]]:
    """Return the words for a path, or None if there are none, and the keys of the path."""
    parts = split_path(path.removeprefix("journey."))
    for pattern, subject in _SUBJECTS.items():
        keys = pattern.split(".")
        if len(keys) == len(parts) and all(key in ("*", part) for key, part in zip(keys, parts, strict=True)):
            name, *others = [part for key, part in zip(keys, parts, strict=True) if key == "*"] or [""]
            route = to or "".join(others)
            target = _("the end") if route == "leave" else format_need(route)
            return _(subject).format(name=format_need(name), to=target, days=format_days_phrase(name)), parts
    return None, parts


def _split_relative_change(value: Any) -> tuple[str, Any]:
    """Return the sign and the size of a change such as ``-20%``, or no sign and any other value."""
    if isinstance(value, str) and value.startswith(ADD_DURATION):
        amount = value.removeprefix(ADD_DURATION).strip()
        return "-" if amount.startswith("-") else "+", amount.lstrip("+-")
    match = _RELATIVE_CHANGE.fullmatch(value) if isinstance(value, str) else None
    return (match[1], match[2]) if match else ("", value)


def _format_value(value: Any, key: str) -> str | None:
    """Return a value in the current language, or None if it is a keyword that has no words."""
    if isinstance(value, bool):
        return None
    if isinstance(value, int | float):
        return f"{100 * value:.10g}%" if key.endswith(("share", "probability", "rate")) else f"{value:,.10g}"
    if key in _KEYS_OF_NAMES:
        return format_need(value)
    if get_language() == "en" or _PLAIN_VALUE.fullmatch(value):
        return str(value)
    if days := as_calendar_days(value):
        return _("{n} working days").format(n=days.removesuffix(" days"))
    if rate := re.fullmatch(r"([\d.]+) per (hour|day|week)", value):
        return _(_RATES[rate[2]]).format(n=rate[1])
    return format_duration(parse_duration(value)) if is_duration(value) else None
