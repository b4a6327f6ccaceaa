"""What each setting of a journey map needs from the rest of the map in order to have an effect.

The tests are cautious: in case of doubt, a setting counts as used. What a setting needs from the scenario,
such as a market, is listed in `key_uses`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import lru_cache
from itertools import product
from typing import Any

from journeysim.journey.calendar.days import is_weekday_term, parse_day_terms
from journeysim.journey.checks.conversations import find_bypassed_queues, find_steps_without_wait
from journeysim.journey.checks.unscored_paths import find_notices
from journeysim.journey.expected.routes import find_steps_from, has_waits
from journeysim.journey.schema.channel_kinds import is_self_service_channel
from journeysim.journey.schema.model import PHONE_CHANNELS, Journey
from journeysim.journey.schema.servers import RosterFile
from journeysim.journey.schema.touchpoints import LEAVE, ROUTE_KEYS, Queue, Touchpoint
from journeysim.journey.yaml.document import Loc, get_nested
from journeysim.language import gettext_noop
from journeysim.utils.units import MINUTES_PER_DAY, format_time


@dataclass(frozen=True)
class Prerequisite:
    """A condition that a map must meet for some of its settings to have an effect."""

    keys: str  # the settings' paths, separated by spaces, with * for any name
    is_met: Callable[[Journey, Loc], bool]
    reason: str  # a translatable message with the placeholder {key}
    hint: str
    # Whether all values, and none, are then alike. Deleting a condition that never holds opens its route.
    is_value_irrelevant: bool = True


def _get_step(journey: Journey, loc: Loc) -> Touchpoint:
    return journey.touchpoints[str(loc[1])]


def _list_queues(journey: Journey, *steps: Touchpoint) -> list[Queue]:
    """Return the queues in which customers wait in person for some steps."""
    in_person = (step for step in steps if not step.without_customer)
    return [journey.queues[name] for step in in_person for name in journey.lines_of(step)]


def _list_steps(journey: Journey, *queues: str) -> list[Touchpoint]:
    return [step for step in journey.touchpoints.values() if set(queues) & set(journey.lines_of(step))]


def _can_anybody_queue(journey: Journey, loc: Loc) -> bool:
    return loc[1] not in (find_bypassed_queues if loc[0] == "queues" else find_steps_without_wait)(journey)


def _can_abandon(journey: Journey, loc: Loc) -> bool:
    has_patience = any(segment.patience for segment in journey.segments.values())
    queues = _list_queues(journey, _get_step(journey, loc))
    return any(queue.patience or (has_patience and not queue.never_reneges) for queue in queues)


def _list_waits(journey: Journey) -> list[str]:
    """Return the steps at which customers wait in person, in a queue or for the back office."""
    steps = journey.touchpoints.items()
    return [name for name, step in steps if (step.queue or step.lane == "back") and not step.without_customer]


def _follows_failure(journey: Journey, loc: Loc) -> bool:
    rules = (
        rule for at in journey.touchpoints.values() if at.failure_rate for rule in at.get_rules("if_failed")
    )
    # A later visit begins without a failure.
    fallbacks = (to for rule in rules if rule.after is None for to, _ in rule.targets)
    return loc[1] in find_steps_from(journey, fallbacks)


def _do_priorities_differ(journey: Journey, _: Loc) -> bool:
    return len({journey.priority_of(*kind) for kind in product(journey.segments, journey.needs)}) > 1


def _has_ranks(journey: Journey, loc: Loc) -> bool:
    """Return whether a queue's discipline can put anybody ahead of an earlier arrival."""
    name = str(loc[1])
    if (discipline := journey.queues[name].discipline) != "shortest_service":
        return discipline == "priority" and _do_priorities_differ(journey, loc)
    services = product(_list_steps(journey, name), journey.segments, journey.needs)
    return len({step.estimate_service_min(segment, need) for step, segment, need in services}) > 1


def _is_scored(journey: Journey, loc: Loc) -> bool:
    step = _get_step(journey, loc)
    has_server = (
        step.queue or step.blame or is_self_service_channel(step.channel) or step.channel in PHONE_CHANNELS
    )
    is_seen = has_server and not step.without_customer
    return bool(is_seen or step.failure_rate) or loc[1] in find_notices(journey)


def _can_be_blamed(journey: Journey, loc: Loc) -> bool:
    """Return whether ``blame`` has a failure to explain, or merely states the default."""
    step = _get_step(journey, loc)
    kinds = {journey.staff[name].kind for name in journey.groups_serving(journey.lines_of(step))}
    default = "staff" if "person" in kinds and step.lane == "front" else "product"
    # At a step without staff, `blame` says that there is a service to score.
    return step.failure_rate > 0 or step.blame == default or (not kinds and step.lane == "front")


def _serves_customers(journey: Journey, loc: Loc) -> bool:
    return bool(_list_queues(journey, *_list_steps(journey, *journey.staff[str(loc[1])].serves)))


def _meets_customers(journey: Journey, loc: Loc) -> bool:
    return journey.staff[str(loc[1])].kind == "person" and _serves_customers(journey, loc)


def _are_people_rostered(journey: Journey, loc: Loc) -> bool:
    group = journey.staff[str(loc[1])]
    is_counted = group.count is not None and not isinstance(group.count, RosterFile)
    helps_out = any(person.also for person in (group.people or {}).values())
    return not is_counted or helps_out or bool(group.shifts or group.absent or group.cost_per_hour)


def _is_day_open(journey: Journey, loc: Loc) -> bool:
    """Return whether an entry by day can apply. An entry of 0 merely agrees that the branch is closed."""
    key, calendar = str(loc[-1]), journey.calendar
    if journey.channels or not get_nested(journey.document.data, loc):
        return True
    if any(calendar.holds(key, day) for day in journey.open_dates):
        return True
    # The sampled dates need not include every weekday on which a special day can fall.
    opened = (term for days, hours in journey.hours.lines.items() if hours for term in parse_day_terms(days))
    if not all(map(is_weekday_term, opened)) or (loc, key) not in journey.days_named():
        return True
    days = [day for day in calendar.sample([key]) if calendar.holds(key, day)]
    shifts = (journey.staff[str(loc[1])].shifts or {}).values() if loc[0] == "staff" else ()
    is_worked = any(shift.is_worked_on(calendar, day) for shift in shifts for day in days)
    return not days or is_worked or bool(journey.hours_of(days))


def _is_time_open(journey: Journey, loc: Loc) -> bool:
    """Return whether an arrival rate that starts at a time of day lasts into any day's opening hours."""
    rates = get_nested(journey.arrivals.per_hour, loc[2:-1])
    times = [time for time in rates if isinstance(time, int)] if isinstance(rates, dict) else []
    start = next((time for time in times if format_time(time) == loc[-1]), None)
    if start is None or not rates[start] or journey.channels:
        return True
    end = min((time for time in times if time > start), default=MINUTES_PER_DAY)
    return any(
        hours.close_min > MINUTES_PER_DAY
        or hours.holds_at_opening(times) == start
        or (start < hours.close_min and hours.open_min < end)
        for hours in filter(None, journey.hours.lines.values())
    )


def _list_day_terms(journey: Journey) -> list[str]:
    keys = (*journey.day_keys, *(key for keys in journey.calendar.names.values() for key in keys))
    return [term for key in keys for term in parse_day_terms(key, journey.day_types)]


def _is_day_type_named(journey: Journey, loc: Loc) -> bool:
    # Recorded days replace the typical arrivals and rosters, which can name it.
    is_recorded = journey.arrivals.recorded is not None
    return is_recorded or any(term.endswith(str(loc[1])) for term in _list_day_terms(journey))


def _follows_country(journey: Journey, _: Loc) -> bool:
    """Return whether anything in a map can depend on public holidays or working days."""
    return (
        journey.calendar.follows_country(journey.day_keys)
        or "holiday" in journey.day_types  # whose own dates are checked instead
        or any(re.search("after|before", term) for term in _list_day_terms(journey))
        or has_waits(journey)
        or bool(journey.people or journey.has_files_by_day or journey.arrivals.recorded is not None)
    )


def _is_beside(key: str) -> Callable[[Journey, Loc], bool]:
    """Return a test of whether a setting's section also has another key."""
    return lambda journey, loc: get_nested(journey.document.data, (*loc[:-1], key)) is not None


_FAILURE_REASON = gettext_noop("{key} only applies to a step that can fail")
_FAILURE_HINT = gettext_noop("give the step a failure_rate, such as 5%")
_RATES_REASON = gettext_noop("{key} only applies to arrivals that are given as rates")
_HOURS_HINT = gettext_noop("extend hours, or remove this entry")

PREREQUISITES = (
    Prerequisite(
        "queues.*.* "
        + " ".join(f"touchpoints.*.{key}" for key in ("patience", *Touchpoint.list_keys("unserved"))),
        _can_anybody_queue,
        gettext_noop("{key} applies to a queue that nobody joins, because of same_server"),
        gettext_noop("change the queue of the conversation's first step instead"),
    ),
    # Routes.
    Prerequisite(
        "touchpoints.*.if_failed",
        lambda journey, loc: _get_step(journey, loc).failure_rate > 0,
        _FAILURE_REASON,
        _FAILURE_HINT,
    ),
    Prerequisite(
        "touchpoints.*.if_balked",
        lambda journey, loc: any(queue.balk for queue in _list_queues(journey, _get_step(journey, loc))),
        gettext_noop("{key} is never followed, because nobody refuses to queue at this step"),
        gettext_noop("give the step's queue a balk.at_length, such as 6"),
    ),
    Prerequisite(
        "touchpoints.*.if_rejected",
        lambda journey, loc: any(map(journey.can_turn_away, journey.lines_of(_get_step(journey, loc)))),
        gettext_noop("{key} is never followed, because nobody is turned away at this step"),
        gettext_noop("give the step's queue a capacity, last_ticket or tickets_per_day"),
    ),
    Prerequisite(
        "touchpoints.*.if_abandoned",
        _can_abandon,
        gettext_noop("{key} is never followed, because nobody abandons a queue at this step"),
        gettext_noop("give the step's queue a patience, such as 15 min"),
    ),
    Prerequisite(
        " ".join(f"touchpoints.*.{key}.*.when.failed_before" for key in ROUTE_KEYS),
        _follows_failure,
        gettext_noop("{key} never holds, because nobody reaches this step after a failure"),
        gettext_noop("give a step a failure_rate, and an if_failed that leads here"),
        is_value_irrelevant=False,
    ),
    Prerequisite(
        " ".join(f"touchpoints.*.{key}.*.when.waited_over" for key in ROUTE_KEYS),
        lambda journey, loc: loc[1] in find_steps_from(journey, _list_waits(journey)),
        gettext_noop("{key} never holds, because nobody waits at or before this step"),
        gettext_noop("move the rule to a step with a queue"),
        is_value_irrelevant=False,
    ),
    # The order of service.
    Prerequisite(
        "segments.*.priority needs.*.priority",
        lambda journey, _: any(queue.discipline == "priority" for queue in journey.queues.values()),
        gettext_noop("{key} is only used by priority queues, and the map has none"),
        gettext_noop("also set queues.NAME.discipline: priority"),
    ),
    Prerequisite(
        "segments.*.priority",
        lambda journey, _: any(need.priority is None for need in journey.needs.values()),
        gettext_noop("{key} is overridden, because every need has its own priority"),
        gettext_noop("remove priority from the needs in which the segment should decide"),
    ),
    Prerequisite(
        "segments.*.priority needs.*.priority",
        _do_priorities_differ,
        gettext_noop("{key} puts nobody first, because all customers rank the same"),
        gettext_noop("give only those who go first priority: 0, since the default is 1"),
    ),
    Prerequisite(
        "queues.*.discipline",
        _has_ranks,
        gettext_noop("{key} puts nobody first, because all customers rank the same"),
        gettext_noop(
            "for priority, give one segment or need priority: 0; for shortest_service, give service_time "
            "different means under by_need"
        ),
    ),
    Prerequisite(
        "segments.*.head_start",
        lambda journey, _: len({segment.head_start or 0 for segment in journey.segments.values()}) > 1,
        gettext_noop("{key} puts nobody first, because all customers rank the same"),
        gettext_noop("give it to only some of the segments"),
    ),
    Prerequisite(
        "staff.*.takes",
        lambda journey, loc: len(journey.staff[str(loc[1])].serves) > 1,
        gettext_noop("{key} chooses between queues, but this group serves only one"),
        gettext_noop("to change the order within a queue, set its discipline"),
    ),
    # Patience.
    Prerequisite(
        "patience needs.*.patience segments.*.patience segments.*.acceptable_wait",
        lambda journey, _: bool(_list_waits(journey)),
        gettext_noop("{key} only applies to customers who wait in person, and nobody does"),
        gettext_noop("for a wait between contacts, set it on the rule under next that starts the wait"),
    ),
    Prerequisite(
        "patience needs.*.patience segments.*.patience",
        lambda journey, _: any(
            queue.patience_form is None for queue in _list_queues(journey, *journey.touchpoints.values())
        ),
        gettext_noop("{key} is overridden, because every queue has its own patience"),
        gettext_noop("change or remove the patience of the steps or their queues"),
    ),
    Prerequisite(
        "patience needs.*.patience margin_per_year",
        lambda journey, loc: any(
            journey.is_default("segments", name, str(loc[-1])) for name in journey.segments
        ),
        gettext_noop("{key} is overridden, because every segment has its own"),
        gettext_noop("change or remove the value under segments"),
        is_value_irrelevant=False,
    ),
    Prerequisite(
        "patience",
        lambda journey, _: any(need.patience is None for need in journey.needs.values()),
        gettext_noop("{key} is overridden, because every need has its own"),
        gettext_noop("change or remove the value under needs"),
        is_value_irrelevant=False,
    ),
    # Scoring.
    Prerequisite(
        "touchpoints.*.kano touchpoints.*.moment_of_truth",
        _is_scored,
        gettext_noop("{key} only applies where staff or a machine serve the customer directly"),
        gettext_noop("move it to a step with served_by at which the customer is present"),
    ),
    Prerequisite(
        "touchpoints.*.blame", _can_be_blamed, _FAILURE_REASON, _FAILURE_HINT, is_value_irrelevant=False
    ),
    Prerequisite(
        " ".join(f"touchpoints.*.{key}.*.rework" for key in ROUTE_KEYS),
        lambda journey, _: has_waits(journey),
        gettext_noop("{key} only applies where customers wait between contacts"),
        gettext_noop("add after to the route if they come back later"),
    ),
    Prerequisite(
        "staff.*.attentive_share",
        _meets_customers,
        gettext_noop("{key} only applies to people who serve customers directly"),
        gettext_noop("for the quality of machines or of work on files, use the step's failure_rate"),
    ),
    # Staff and appointments.
    Prerequisite(
        "staff.*.speeds_up",
        _serves_customers,
        gettext_noop("{key} only applies to queues of customers, not to work on files"),
        gettext_noop("for faster work on files, use the group's time_factor"),
    ),
    Prerequisite(
        "staff.*.shifts.*.between",
        _is_beside("break"),
        gettext_noop("{key} says when breaks are taken, but the shift has none"),
        gettext_noop("add its length, such as break: 30 min"),
    ),
    Prerequisite(
        "staff.*.people",
        _are_people_rostered,
        gettext_noop("{key} does not decide who is on duty, because the group has a count"),
        gettext_noop("remove count to derive shifts from the employees' hours"),
    ),
    Prerequisite(
        "arrivals.appointments.day arrivals.appointments.time",
        _is_beside("file"),
        gettext_noop("{key} names a column, but there is no file"),
        gettext_noop("remove it, or list the appointments in a file"),
    ),
    # Days and times.
    Prerequisite(
        "segments.*.day_factor",
        lambda journey, _: journey.arrivals.recorded is None,
        _RATES_REASON,
        gettext_noop(
            "delete the map's section recorded, or replace arrivals.from_log with arrivals.per_hour"
        ),
    ),
    Prerequisite(
        "segments.*.day_factor",
        lambda journey, _: journey.has_arrival_rates,
        _RATES_REASON,
        gettext_noop("add arrivals.per_hour to the map"),
    ),
    Prerequisite(
        "segments.*.day_factor",
        lambda journey, loc: journey.segments[str(loc[1])].share != 0,
        gettext_noop("{key} only applies to customers without an appointment, and this segment has none"),
        gettext_noop("give the segment a share above 0"),
    ),
    Prerequisite(
        "arrivals.per_hour.* arrivals.day_factor.* arrivals.day_of_week.* staff.*.count.* staff.*.more.* "
        "queues.*.tickets_per_day.* queues.*.last_ticket.* segments.*.day_factor.*",
        _is_day_open,
        gettext_noop("{key} is outside the opening hours"),
        _HOURS_HINT,
        is_value_irrelevant=False,
    ),
    Prerequisite(
        "arrivals.per_hour.* arrivals.per_hour.*.*",
        _is_time_open,
        gettext_noop("{key} is outside the opening hours"),
        _HOURS_HINT,
        is_value_irrelevant=False,
    ),
    Prerequisite(
        "day_types.*",
        _is_day_type_named,
        gettext_noop("{key} is an ordinary day, because no setting refers to it"),
        gettext_noop("give this name a factor under arrivals.day_factor, where 0 closes the branch"),
        is_value_irrelevant=False,
    ),
    Prerequisite(
        "country",
        _follows_country,
        gettext_noop("{key} defines public holidays, but the branch opens on them as usual"),
        gettext_noop("to close on them, list the usual days under hours, followed by holiday: closed"),
        is_value_irrelevant=False,
    ),
)
"""The prerequisites, of which the first that a setting lacks is reported."""

_PATTERNS = [(tuple(key.split(".")), each) for each in PREREQUISITES for key in each.keys.split()]
_DEFAULTS: tuple[object, ...] = (LEAVE, "fifo", "by_preference", "linear", "none", "", [], {})
"""Values that ask for nothing, like ``false``, so that nobody expects an effect."""


@lru_cache(maxsize=4096)
def list_prerequisites(path: Loc) -> list[tuple[Loc, Prerequisite]]:
    """Return the prerequisites that cover a path, each with the part of the path that it is about."""
    return [
        (path[: len(pattern)], prerequisite)
        for pattern, prerequisite in _PATTERNS
        if len(pattern) <= len(path)
        and all(key in ("*", part) for key, part in zip(pattern, path, strict=False))
    ]


def is_setting_used(journey: Journey, loc: Loc) -> bool:
    """Return whether a map has a setting and meets all its prerequisites."""
    own = (each for at, each in list_prerequisites(loc) if at == loc)
    is_set = get_nested(journey.document.data, loc) is not None
    return is_set and all(each.is_met(journey, loc) for each in own)


def find_idle_settings(journey: Journey, beside: Journey | None = None) -> dict[Loc, Prerequisite]:
    """Return what each written setting of a map lacks, apart from those that ``beside`` has too."""
    document, shared = journey.document, None if beside is None else beside.document.data
    idle: dict[Loc, Prerequisite] = {}
    for pattern, prerequisite in _PATTERNS:
        for loc in _find_written(document.data, shared, pattern):
            if not (loc in idle or document.is_default(loc) or prerequisite.is_met(journey, loc)):
                idle[loc] = prerequisite
    return idle


def _find_written(data: Any, shared: Any, pattern: Loc, loc: Loc = ()) -> Iterator[Loc]:
    """Yield the locations that match a pattern and whose values differ from those in ``shared``."""
    if data is None or data is False or data == shared or data in _DEFAULTS:
        return
    if not pattern:
        yield loc
    elif isinstance(data, dict | list):
        names = data if isinstance(data, dict) else range(len(data))
        matching = names if pattern[0] == "*" else [pattern[0]]
        for key in matching:
            yield from _find_written(
                get_nested(data, [key]), get_nested(shared, [key]), pattern[1:], (*loc, key)
            )
