"""The comparison of two what-if options in a drawing: which is as-is, and what changes at each touchpoint."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from journeysim.errors import InputError
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import ROUTE_KEYS
from journeysim.language import _, gettext_noop, lazy_format
from journeysim.report.drawing.formats import (
    ShownValue,
    build_shown_value,
    format_display_name,
    format_duration,
    format_mean_count,
    format_score,
    format_share,
    format_staff_count,
)
from journeysim.report.drawing.planned import DrawnRoute, PlannedTouchpoint
from journeysim.report.drawing.replicated import ReplicatedValue
from journeysim.report.drawing.setbacks import describe_setback_changes
from journeysim.scenario.scenario import Option, Scenario, resolve_option_name
from journeysim.utils.tones import Tone

_RESULT_TEXTS = (
    ("wait_mean_min", gettext_noop("wait {change}"), format_duration),
    ("backlog_mean", gettext_noop("backlog {change}"), format_mean_count),
    ("gave_up", gettext_noop("give up {change}"), format_share),
    ("turned_away", gettext_noop("turned away {change}"), format_share),
    ("withdrawn", gettext_noop("withdraw {change}"), format_share),
    ("unhappy", gettext_noop("dissatisfied {change}"), format_share),
    ("score_mean", gettext_noop("score {change}"), format_score),
)
"""The simulated results that are compared, each with its text and its number format."""


def choose_options(
    scenario: Scenario, option: str | None, compare: str | None, file: str = ""
) -> tuple[Option, Option | None]:
    """Return the what-if option to draw and, for a comparison, the option that serves as reference.

    ``option`` is as-is and ``compare`` is to-be, except that the baseline is always as-is. ``file`` is
    the location for error messages.

    Raises
    ------
    InputError
        If the scenario has no such option, or both names refer to the same option.
    """
    option, compare = (name and resolve_option_name(scenario, name) for name in (option, compare))
    by_name = {each.name: each for each in scenario.options}
    for key, name in (("option", option), ("compare", compare)):
        if name is not None and name not in by_name:
            problem = "the name of one of the scenario's options is required"
            raise InputError.at(
                file or key, problem, name, lazy_format("the options are {}", ", ".join(by_name))
            )
    first = by_name[scenario.baseline if option is None else option]
    if compare is None:
        return first, None
    if compare == first.name:
        others = [name for name in by_name if name != compare]
        hint = lazy_format("for example {}", others[0]) if others else "add an option to a scenario first"
        raise InputError.at("compare", "a second option is required for a comparison", compare, hint)
    return (first, by_name[compare]) if compare == scenario.baseline else (by_name[compare], first)


@dataclass(frozen=True)
class OptionFacts:
    """The inputs and simulation results needed to draw one what-if option."""

    journey: Journey
    planned: Mapping[str, PlannedTouchpoint]
    routes: tuple[DrawnRoute, ...]
    results: Mapping[str, Mapping[str, ReplicatedValue]]  # by touchpoint and quantity; empty without a run


@dataclass(frozen=True)
class Change:
    """A difference between two options at a touchpoint. Only an effect has a tone."""

    text: str
    tone: Tone | None = None


def list_changes(touchpoint: str, now: OptionFacts, before: OptionFacts) -> tuple[Change, ...]:
    """Describe how a touchpoint differs between two what-if options.

    Changes to the journey map come first, followed by any clear effects.
    """
    if touchpoint not in before.journey.touchpoints:
        return (Change(_("new touchpoint")),)
    effects = []
    for key, template, format_value in _RESULT_TEXTS if now.results else ():
        shown = build_shown_value([each.results[touchpoint][key] for each in (now, before)], format_value)
        if shown.is_changed:
            tone = shown.judge(more_is_better=key == "score_mean")
            effects.append(Change(_(template).format(change=shown), tone))
    return (*map(Change, _iter_map_changes(touchpoint, now, before)), *effects)


def _iter_map_changes(name: str, now: OptionFacts, before: OptionFacts) -> Iterator[str]:
    """Yield a short text for each difference between two journey maps at one touchpoint."""
    points = [each.journey.touchpoints[name] for each in (now, before)]
    lines = [each.journey.lines_of(point) for each, point in zip((now, before), points, strict=True)]
    groups = [each.journey.groups_serving(its) for each, its in zip((now, before), lines, strict=True)]
    for group in dict.fromkeys(key for its in groups for key in its):
        counts = [
            format_staff_count(each.journey, group) if group in its else "0"
            for each, its in zip((now, before), groups, strict=True)
        ]
        label = format_display_name(group)
        if counts[0] != counts[1]:
            yield f"{label}: {counts[1]} → {counts[0]}"
        elif now.journey.staff.get(group) != before.journey.staff.get(group):
            yield _("{group}: other settings").format(group=label)
    queues = [
        [each.journey.queues[line] for line in its] for each, its in zip((now, before), lines, strict=True)
    ]
    if queues[0] != queues[1]:
        yield _("queue: other settings")
    if points[0] == points[1]:
        return
    texts = [
        *_describe(
            _("service {change}"), [format_duration(each.planned[name].service_min) for each in (now, before)]
        ),
        *_describe(_("fail {change}"), [format_share(point.failure_rate) for point in points]),
        *_describe(
            _("drop out {change}"), [format_share(each.planned[name].loss_share) for each in (now, before)]
        ),
    ]
    if points[0].same_server != points[1].same_server:
        texts.append(_("continues the conversation") if points[0].same_server else _("customers queue again"))
    rerouted = [key for key in ROUTE_KEYS if points[0].get_rules(key) != points[1].get_rules(key)]
    if "next" in rerouted:
        texts += _iter_route_changes(name, now, before)
    texts += describe_setback_changes(now.planned[name].setbacks, before.planned[name].setbacks, rerouted)
    yield from texts or [_("touchpoint: other settings")]


def _iter_route_changes(name: str, now: OptionFacts, before: OptionFacts) -> Iterator[str]:
    """Yield a description of each change in the routes that lead out of a touchpoint.

    A route changes if its share of the customers or its delay differs.
    """
    routes = [
        {route.target: route for route in each.routes if (route.source, route.key) == (name, "next")}
        for each in (now, before)
    ]
    for target in dict.fromkeys(key for its in routes for key in its):
        shares = [format_share(its[target].share) if target in its else "0%" for its in routes]
        delays = [its[target].delay or _("no delay") for its in routes if target in its]
        if len(delays) > 1 and (delay_name := routes[0][target].delay_name):
            yield from _describe("{name} {change}", delays, name=delay_name)
        elif len(delays) > 1:
            yield from _describe(
                _("wait for {touchpoint} {change}"), delays, touchpoint=format_display_name(target)
            )
        if all(shares):
            template = _("to {touchpoint} {change}")
            yield from _describe(template, shares, touchpoint=format_display_name(target))


def _describe(template: str, texts: Sequence[str], **names: str) -> Iterator[str]:
    """Yield a before-and-after label for a value, unless both texts are the same."""
    if texts[0] != texts[1]:
        yield template.format(change=ShownValue(0.0, texts[0], before_text=texts[1]), **names)
