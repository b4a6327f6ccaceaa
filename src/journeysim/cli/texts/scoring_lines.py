"""The lines in which ``check`` reads back how customers feel a map's days, forms and special steps."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator
from itertools import compress

import numpy as np

from journeysim.branch.model.plan import compile_map
from journeysim.branch.model.routing import FollowUp, find_follow_ups
from journeysim.cli.texts.phrases import (
    Line,
    cite_behaviour,
    describe_settings,
    group_alike,
    is_used,
    list_all_kinds,
    list_alternatives,
)
from journeysim.cli.texts.rework_lines import describe_rework
from journeysim.cli.texts.step_lines import count_steps
from journeysim.experience.parameters import ExperienceRules
from journeysim.experience.perception import compile_experience
from journeysim.experience.substance import WORK_MIN_PER_DAY, find_forms
from journeysim.experience.time_harm import HOURS_PER_DAY
from journeysim.journey.checks.outcomes import iter_rules_with_setbacks
from journeysim.journey.expected.routes import compute_fundamental_matrix
from journeysim.journey.schema.channel_kinds import is_app_channel, is_self_service_channel
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import Touchpoint
from journeysim.language import _, add_details, gettext_noop, translate_name
from journeysim.utils.quantities import format_mean_duration, format_percent

_SCORING_PHRASES: dict[str, dict[object, str]] = {
    "moment_of_truth": {True: gettext_noop("a moment of truth, which weighs more")},
    "kano": {
        "must_be": gettext_noop("good service is taken for granted"),
        "attractive": gettext_noop("an extra that can only please"),
    },
    "blame": {
        "staff": gettext_noop("bad service is blamed on the staff"),
        "product": gettext_noop("bad service is blamed on the product"),
    },
}
_SEGMENT_PHRASES = {
    "acceptable_wait": gettext_noop("an acceptable wait of {time}"),
    "encounter_weight": gettext_noop("weight of service ×{n}"),
}


def describe_scoring(journey: Journey, rules: ExperienceRules, unused: Collection[str]) -> Iterator[Line]:
    """Yield how waits of days, steps and customers are scored, except by the ``unused`` paths."""
    yield from _describe_days(journey, rules)
    yield from describe_rework(journey)
    points = journey.touchpoints
    yield from group_alike({name: _describe_channel(point) for name, point in points.items()})
    forms = find_forms(journey)
    long_work = _find_long_work(journey, rules, forms)
    yield from group_alike({name: _describe_own_work(rules, is_form=name in forms) for name in long_work})
    yield from group_alike({name: _list_scoring(journey, name, unused) for name in points})
    by_segment = {
        name: describe_settings(journey, segment, _SEGMENT_PHRASES, [(name, need) for need in journey.needs])
        for name, segment in journey.segments.items()
    }
    yield from group_alike(by_segment)


def _describe_days(journey: Journey, rules: ExperienceRules) -> Iterator[Line]:
    """Yield which waits between contacts lower satisfaction, and which are free."""
    if not find_follow_ups(journey):
        return
    plan = compile_map(journey)
    counts_days = compile_experience(journey, plan, rules).counts_days
    routes = {
        need: [(name, rule) for name, _position, rule in iter_rules_with_setbacks(journey, need)]
        for need in plan.needs
    }
    names_by_clause = defaultdict[str, dict[str, None]](dict)
    for wait, flags in zip(plan.follow_ups, counts_days, strict=True):
        origin, target = journey.touchpoints[wait.origin], plan.touchpoints[wait.touchpoint]
        if origin.without_customer:  # part of a wait that began at the last contact
            continue
        route = wait.origin, origin.get_rules(wait.key)[wait.rule]
        is_short = not (wait.takes_days or journey.touchpoints[target].without_customer)
        needs_by_clause = defaultdict[str, list[str]](list)
        for need, is_counted in zip(plan.needs, flags, strict=True):
            if route in routes[need]:
                clause = _describe_wait(wait, rules, is_counted=is_counted, is_short=is_short)
                needs_by_clause[clause].append(need)
        for clause, needs in needs_by_clause.items():
            name = _name_wait(wait, target, needs if len(needs_by_clause) > 1 else ())
            names_by_clause[clause][name] = None
    for clause, names in names_by_clause.items():
        yield from group_alike({name: [clause] for name in names})


def _name_wait(wait: FollowUp, target: str, needs: Collection[str]) -> str:
    details = [] if wait.key == "next" else [_("after a setback")]
    if needs:
        details.append(_("only {names}").format(names=list_alternatives(needs)))
    return add_details(f"{translate_name(wait.origin)} → {translate_name(target)}", details)


def _describe_wait(wait: FollowUp, rules: ExperienceRules, *, is_counted: bool, is_short: bool) -> str:
    """Say what a wait's days cost. A short wait is one of hours, without work on a file."""
    if is_counted and wait.acceptable:
        return _("each day lowers satisfaction a little, and more beyond the acceptable wait")
    if is_counted and is_short:
        return _("each hour lowers satisfaction a little, and {hours} hours count as a day").format(
            hours=HOURS_PER_DAY
        )
    if is_counted:
        return _("each day lowers satisfaction a little")
    text = _("the days themselves do not lower satisfaction")
    if wait.acceptable:
        text = _("only time beyond the acceptable wait lowers satisfaction")
    if not rules.effort.time:
        return cite_behaviour(text, "effort.time", "0")
    if wait.acceptable:
        return text
    return add_details(text, [_("if customers are waiting for the bank here, add acceptable_wait")])


def _describe_channel(point: Touchpoint) -> Iterator[str]:
    """Yield that a step in a digital channel of another name is scored as an app."""
    if not point.without_customer and point.channel != "app" and is_app_channel(point.channel):
        yield _("scored as an app")


def _describe_own_work(rules: ExperienceRules, *, is_form: bool) -> Iterator[str]:
    """Yield how a long time at a form or machine counts."""
    waiting = rules.waiting
    free = format_mean_duration(waiting.own_work_free)
    as_queue = waiting.app_as_queue if is_form else 1.0
    if share := waiting.own_work * as_queue:
        text = _("{share} of the time beyond {time} a visit at forms and machines counts as waiting")
        yield text.format(share=format_percent(share, 2), time=free)
    share = waiting.own_work * (1 - as_queue)
    if share and rules.effort.time:
        text = _("beyond {free} a visit, every {time} of the customer's own work feels like a day of waiting")
        yield text.format(free=free, time=format_mean_duration(WORK_MIN_PER_DAY / share))


def _find_long_work(journey: Journey, rules: ExperienceRules, forms: Collection[str]) -> list[str]:
    """Return the steps at forms and machines, where a customer can expect more than a visit's free time."""
    points = journey.touchpoints
    alone = set(forms)
    long = set[str]()
    for name, point in points.items():
        servers = {journey.staff[group].kind for group in journey.groups_serving(journey.lines_of(point))}
        is_self_service = is_self_service_channel(point.channel)
        if point.lane == "front" and (is_self_service or "machine" in servers):
            alone.add(name)
    if not alone:
        return []
    steps = np.array(list(count_steps(journey).values()))
    for kind, counts in zip(list_all_kinds(journey), steps.T, strict=True):
        minutes = [points[name].estimate_service_min(*kind) if name in alone else 0.0 for name in points]
        onward = compute_fundamental_matrix(journey, *kind)[: len(points)] * np.tile(minutes, 2)
        for name, count, ahead in zip(points, counts, onward, strict=True):
            if name in alone and count > 1e-9 and ahead.sum() > rules.waiting.own_work_free:
                long.update(compress(list(points) * 2, ahead > 1e-9))
    return [name for name in points if name in long]


def _list_scoring(journey: Journey, name: str, unused: Collection[str]) -> Iterator[str]:
    point = journey.touchpoints[name]
    for key, phrases in _SCORING_PHRASES.items():
        phrase = phrases.get(getattr(point, key))
        if phrase and is_used(journey, ("touchpoints", name, key), unused):
            yield _(phrase)
