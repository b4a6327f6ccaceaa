"""The lines in which ``check`` reads back a map's steps: their work, their routes and their scoring."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import pairwise

import numpy as np

from journeysim.cli.texts.map_lines import count_arrivals
from journeysim.cli.texts.phrases import (
    Kinds,
    Line,
    add_details,
    describe_settings,
    format_lengths,
    format_minutes,
    format_number,
    format_share,
    group_alike,
    join_clauses,
    list_all_kinds,
    list_alternatives,
    list_briefly,
)
from journeysim.experience.parameters import WaitingRules
from journeysim.experience.perception import SELF_SERVICE_CHANNELS
from journeysim.journey.checks.enquiries import add_enquiry_steps
from journeysim.journey.checks.routes import compute_case_state_steps, find_all_targets
from journeysim.journey.checks.withdrawals import get_delay
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE, Queue, RoutingRule, RuleCondition, Touchpoint
from journeysim.journey.yaml.document import format_loc
from journeysim.language import _, gettext_noop, translate_name, translate_plural
from journeysim.utils.units import MINUTES_PER_DAY, FloatArray, format_duration

UNSERVED_ROUTES = {
    "if_balked": gettext_noop("those who refuse to queue {route}"),
    "if_abandoned": gettext_noop("those who give up {route}"),
    "if_rejected": gettext_noop("those who are turned away {route}"),
}
_ORDINARY_PHRASES = {
    "channel": gettext_noop("channel: {name}"),
    "cost": gettext_noop("costs {money} each time"),
}
_UNUSUAL_PHRASES = {
    "in_parallel": gettext_noop("{names} in parallel, and the case waits until all is done"),
    "starting_backlog": gettext_noop("{n} files wait on the first day"),
    "same_server": gettext_noop("no new wait with the same server"),
    "wrap_up": gettext_noop("{time} of wrap-up"),
}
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


def count_steps(journey: Journey) -> dict[str, FloatArray]:
    """Return each touchpoint's expected steps on an average open day, by kind of customer."""
    days = count_arrivals(journey)
    total = np.zeros((len(journey.touchpoints), len(journey.segments) * len(journey.needs)))
    for start in dict.fromkeys(source.start for day in days for source in day):
        states = add_enquiry_steps(journey, compute_case_state_steps(journey, start))
        cases = sum(n * each.mix.ravel() for day in days for each, n in day.items() if each.start == start)
        total += states.reshape(2, *total.shape).sum(axis=0) * cases / len(days)
    return dict(zip(journey.touchpoints, total, strict=True))


def list_kinds(journey: Journey, steps: FloatArray) -> Kinds:
    """Return the kinds of customer who are expected at a step, or all kinds if none is."""
    kinds = list_all_kinds(journey)
    return [kind for kind, count in zip(kinds, steps, strict=True) if count > 1e-9] or kinds


def describe_steps(journey: Journey) -> Iterator[Line]:
    """Yield each step's volume, staff, duration and order of service, what is unusual, and what follows."""
    missing = {loc[:2] for loc, implied in journey.document.implied.items() if implied.default == "missing"}
    following = dict(pairwise([*journey.touchpoints, LEAVE]))
    for name, steps in count_steps(journey).items():
        point, kinds = journey.touchpoints[name], list_kinds(journey, steps)
        lines = journey.lines_of(point)
        basics = [list_alternatives(journey.groups_serving(lines)) or _("no staff")]
        if steps.sum() > 1e-9 and not journey.is_default("arrivals"):
            basics.insert(0, _("{n} a day").format(n=format_number(steps.sum())))
        if ("touchpoints", name) not in missing:
            basics.append(format_lengths(point.service_time, kinds))
        orders = dict.fromkeys(_describe_order(journey, journey.queues[line]) for line in lines)
        ordinary = [*_describe_start(journey, name), *describe_settings(journey, point, _ORDINARY_PHRASES)]
        remarks, setbacks = [*_list_remarks(journey, name, kinds)], [*_list_setbacks(point, kinds)]
        route = _describe_next(journey, name, following[name], kinds)
        has_pause = any(rule.after is not None or rule.keep_server for rule in point.get_rules("next"))
        is_ordinary = not (remarks or setbacks or has_pause) and {*orders} <= {_("first come, first served")}
        clauses = [*basics, *orders, *ordinary, *remarks, *route, *setbacks]
        yield Line(join_clauses(name, clauses), name if is_ordinary else "")


def _describe_start(journey: Journey, name: str) -> Iterator[str]:
    """Yield the needs that start at a step, unless all start at the first one."""
    needs = [need for need, each in journey.needs.items() if each.start == name]
    if needs and (len(needs) < len(journey.needs) or name != next(iter(journey.touchpoints))):
        yield _("first step for {names}").format(names=list_briefly(needs))


def _describe_next(journey: Journey, name: str, following: str, kinds: Kinds) -> Iterator[str]:
    """Yield what follows a service, unless it is the next line, whose volume shows how many go there."""
    points, rules = journey.touchpoints, journey.touchpoints[name].get_rules("next")
    targets = {to for rule in rules for to, _share in rule.targets} or {LEAVE}
    if targets == {following, LEAVE} and following != LEAVE:
        sources = [other for other, point in points.items() if following in find_all_targets(point)]
        is_evident = sources == [name] and all(need.start != following for need in journey.needs.values())
    else:
        is_parallel = any(name in point.in_parallel for point in points.values())
        is_evident = targets == {LEAVE if is_parallel else following}
    if not is_evident or any(rule.when or rule.after or rule.keep_server or rule.outcome for rule in rules):
        yield _("then {names}").format(names=_describe_route(rules, kinds, is_served=True) or _("the end"))


def _describe_order(journey: Journey, queue: Queue) -> str:
    """Say whom a queue serves first. Priorities that are all equal leave the order of arrival."""
    clauses = []
    if queue.call_ratio:
        turns = list_briefly(f"{translate_name(name)} {n}" for name, n in queue.call_ratio.items())
        clauses.append(_("called in turns ({turns})").format(turns=turns))
    if queue.discipline == "shortest_service":
        clauses.append(_("shortest service first"))
    if queue.discipline == "priority" and (ranks := _list_ranks(journey)[:-1]):
        clauses.append(_("by priority, {names} first").format(names=ranks[0]))
        clauses += [_("then {names}").format(names=names) for names in ranks[1:]]
    for name, segment in journey.segments.items():
        if segment.head_start:
            text = _("head start for {names}").format(names=translate_name(name))
            clauses.append(add_details(text, [format_minutes(segment.head_start)]))
    return _("; ").join(clauses) or _("first come, first served")


def _list_ranks(journey: Journey) -> list[str]:
    """Return the segments or needs of each priority, beginning with those who are served first."""
    ranks = {kind: journey.priority_of(*kind) for kind in list_all_kinds(journey)}

    def name(segment: str, need: str) -> str:
        rank = ranks[segment, need]
        if all(ranks[other, need] == rank for other in journey.segments):
            return need
        is_whole_segment = all(ranks[segment, other] == rank for other in journey.needs)
        return segment if is_whole_segment else list_briefly((segment, need), "/")

    return [
        list_briefly(dict.fromkeys(name(*kind) for kind in ranks if ranks[kind] == rank))
        for rank in sorted({*ranks.values()})
    ]


def _list_remarks(journey: Journey, name: str, kinds: Kinds) -> Iterator[str]:
    point = journey.touchpoints[name]
    if point.without_customer:
        yield _("customer away")
    elif point.lane == "back":
        yield _("in the back office, customer present")
    elif any(point.service_time.mean_min(*kind) >= 120 for kind in kinds):
        yield _("customer present")
    if leaders := [other for other, each in journey.touchpoints.items() if name in each.in_parallel]:
        yield _("starts together with {names}").format(names=list_alternatives(leaders))
    yield from describe_settings(journey, point, _UNUSUAL_PHRASES, kinds)


def _list_setbacks(point: Touchpoint, kinds: Kinds) -> Iterator[str]:
    if point.failure_rate:
        route = _describe_route(point.get_rules("if_failed"), kinds)
        text = _("{share} fail and {route}") if route else _("{share} fail and leave")
        yield text.format(share=format_share(point.failure_rate), route=route)
    for key, text in UNSERVED_ROUTES.items():
        if rules := point.get_rules(key):
            yield _(text).format(route=_describe_route(rules, kinds))


def _describe_route(rules: tuple[RoutingRule, ...], kinds: Kinds, *, is_served: bool = False) -> str:
    """Say what follows a service or a setback, in the order in which the rules are tried."""
    return _(", or else ").join(_describe_rule(rule, kinds, is_served=is_served) for rule in rules)


def _describe_rule(rule: RoutingRule, kinds: Kinds, *, is_served: bool) -> str:
    if is_served:
        ending = _("the outcome “{outcome}”") if rule.outcome else _("the end")
        onward = "{step}" if rule.after is None else _("{step} after {time}")
    else:
        ending = _("leave as {outcome}") if rule.outcome else _("leave unserved")
        onward = _("go to {step}") if rule.after is None else _("come back to {step} after {time}")
    time = "" if rule.after is None else _format_delay(rule, kinds)
    moves = []
    for to, share in rule.targets:
        move = ending if to == LEAVE else onward
        move = move.format(step=translate_name(to), outcome=translate_name(rule.outcome or ""), time=time)
        details = [*_list_conditions(rule.when)] if rule.when else []
        if (chance := share * rule.probability) < 1:
            details.append(format_share(chance))
        if rule.keep_server:
            details.append(_("the server stays with the customer meanwhile"))
        moves.append(add_details(move, details))
    return _(" or ").join(moves)


def _list_conditions(when: RuleCondition) -> Iterator[str]:
    for names in filter(None, (when.segment, when.need)):
        yield _("only {names}").format(names=_(" or ").join(map(translate_name, names)))
    if when.failed_before is not None:
        yield _("after an earlier failure") if when.failed_before else _("with no earlier failure")
    if when.waited_over_min is not None:
        yield _("after waiting over {time}").format(time=format_duration(when.waited_over_min))


def _format_delay(rule: RoutingRule, kinds: Kinds) -> str:
    def format_working_days(minutes: float) -> str:
        days = minutes / MINUTES_PER_DAY
        text = translate_plural("{days} working day", "{days} working days", 1 if days == 1 else 2)
        return text.format(days=format_number(days))

    form = format_working_days if rule.in_working_days else format_minutes
    return format_lengths(get_delay(rule), kinds, "constant", form)


def describe_scoring(journey: Journey, rules: WaitingRules, unused: Collection[str]) -> Iterator[Line]:
    """Yield which steps and customers are scored in a way of their own, except by the ``unused`` paths."""
    if forms := _find_long_forms(journey, rules.own_work_free) if rules.own_work else []:
        text = _("{share} of the time beyond {time} a visit at forms and machines counts as waiting")
        clause = text.format(share=format_share(rules.own_work), time=format_minutes(rules.own_work_free))
        yield Line(join_clauses(list_briefly(forms), [clause]))
    yield from group_alike({name: _list_scoring(journey, name, unused) for name in journey.touchpoints})
    by_segment = {
        name: describe_settings(journey, segment, _SEGMENT_PHRASES, [(name, need) for need in journey.needs])
        for name, segment in journey.segments.items()
    }
    yield from group_alike(by_segment)


def _find_long_forms(journey: Journey, free_min: float) -> list[str]:
    """Return the steps at forms and machines, if their mean times add up to more than ``free_min``."""
    minutes = {}
    for name, point in journey.touchpoints.items():
        servers = {journey.staff[group].kind for group in journey.groups_serving(journey.lines_of(point))}
        if point.lane == "front" and (point.channel in SELF_SERVICE_CHANNELS or "machine" in servers):
            minutes[name] = max(point.service_time.mean_min(*kind) for kind in list_all_kinds(journey))
    return [name for name in minutes if minutes[name]] if sum(minutes.values()) > free_min else []


def _list_scoring(journey: Journey, name: str, unused: Collection[str]) -> Iterator[str]:
    point = journey.touchpoints[name]
    for key, phrases in _SCORING_PHRASES.items():
        path = format_loc(journey.document.spell(("touchpoints", name, key)))
        if (phrase := phrases.get(getattr(point, key))) and not any(each.endswith(path) for each in unused):
            yield _(phrase)
