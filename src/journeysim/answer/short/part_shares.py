"""How the parts of an amount relate to their total: their shares, their sum, and the days that they count."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import chain

import numpy as np

from journeysim.answer.estimates.asked_rows import OWN_DAYS
from journeysim.answer.estimates.comparison import STAFF_HOURS
from journeysim.answer.estimates.rows import get_scope
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.workloads import STAFF_MINUTES, list_branch_maps
from journeysim.answer.estimates.yearly.year import find_open_dates
from journeysim.answer.short.daily_totals import list_daily_owners, sum_parts
from journeysim.answer.short.replies import Reply
from journeysim.answer.wording.figures import quote_name
from journeysim.language import _

_PERIODS = ("day", "month")
_OF_PEOPLE = (STAFF_HOURS, STAFF_MINUTES, "overtime_min_per_day")
"""The figures whose total leaves out machines."""


def are_summable(reply: Reply) -> bool:
    """Return whether the parts are amounts that can be added, unlike the daily averages of several months."""
    if len(reply.rows) < 2:
        return False
    first = reply.rows[0]
    if first.key.scope == "changed_days":  # which overlap, and are not all days
        return False
    is_average = get_scope(first.key) in _PERIODS and not (first.figure.is_total or first.period)
    return first.is_amount and not is_average


def find_wholes(card: Scorecard, reply: Reply) -> dict[str, float]:
    """Return, by option, the amount of which the parts are shares, or nothing for money and rates."""
    if not are_summable(reply) or reply.rows[0].figure.is_money:
        return {}
    if any(level < 0 for row in reply.rows for level in row.levels.values()):
        return {}
    first, whole = reply.rows[0], reply.total
    # The total does not cover a back office's files, or each branch's own days.
    has_other_base = any(row.key.scope == "work" for row in reply.rows)
    if not whole or whole.key.metric != first.key.metric or has_other_base:
        whole = sum_parts(card, reply.rows)
    return {option: level for option, level in whole.levels.items() if level > 0}


def drop_machines(card: Scorecard, reply: Reply) -> Reply:
    """Return a reply with only those parts of the staff hours that their total covers.

    That total is the people's, so a breakdown of nothing but machines has none.
    """
    if not reply.total or reply.total.key.metric not in _OF_PEOPLE:
        return reply
    maps = [pair for each in card.definitions.values() for pair in list_branch_maps(each)]
    groups = ((prefix + name, group) for prefix, each in maps for name, group in each.staff.items())
    machines = {("staff", name) for name, group in groups if group.kind != "person"}
    people = tuple(row for row in reply.rows if row.key[:2] not in machines)
    return replace(reply, rows=people) if people else replace(reply, total=None)


def explain_machines(card: Scorecard, reply: Reply) -> list[str]:
    """Return a note if some parts of the staff hours are those of machines."""
    if drop_machines(card, reply).rows == reply.rows:
        return []
    return [_("The total and the shares are those of people, without machines.")]


def sharpen_total(reply: Reply) -> Reply:
    """Return a reply whose total has as many decimals as its largest part, so that they visibly add up."""
    if not (reply.total and are_summable(reply)):
        return reply
    largest = max(reply.rows, key=lambda row: np.nan_to_num(row.reference))
    missing = max(largest.decimals - reply.total.decimals, 0)
    return replace(reply, total=replace(reply.total, extra_decimals=reply.total.extra_decimals + missing))


def explain_changed_days(card: Scorecard, reply: Reply) -> list[str]:
    """Return a note if an option averages a daily amount over other days than the baseline."""
    if (option := next(_iter_options_with_other_days(card, reply), None)) is None:
        return []
    text = _(
        "Each daily figure is an average over its own open days, which {option} changes, "
        "so it can rise or fall for that reason alone."
    )
    return [text.format(option=quote_name(option))]


def _iter_options_with_other_days(card: Scorecard, reply: Reply) -> Iterator[str]:
    if reply.total and reply.total.base == OWN_DAYS:
        length = len(card.run.scenario.baseline_option.days)
        yield from (name for name, option in card.definitions.items() if len(option.days) != length)
    owners = list_daily_owners(reply.rows)
    if not (owners and card.has_market):
        return
    calendars = {name: find_open_dates(each.market) for name, each in card.definitions.items() if each.market}
    usual = calendars[card.baseline.name]
    for option, dates in calendars.items():
        branches = (name for name in owners if dates.get(name) and usual.get(name))
        is_part_changed = any(dates[name] != usual[name] for name in branches)
        if is_part_changed or set(chain(*dates.values())) != set(chain(*usual.values())):
            yield option


def explain_open_days(card: Scorecard, reply: Reply) -> list[str]:
    """Return a note if the parts of a daily amount are averages over other days than their total."""
    if not (reply.total and reply.rows[0].is_daily):
        return []
    if are_summable(reply):
        return []
    if card.has_market or len({len(option.days) for option in card.definitions.values()}) == 1:
        return [_("Each part is an average over its own open days, so the parts do not add up to the total.")]
    if get_scope(reply.rows[0].key) == "month":
        text = _("The months and their total are averages per open day of {baseline}.")
    else:
        text = _(
            "Each part is an average over its own open days, but the total is per open day of {baseline}."
        )
    return [text.format(baseline=quote_name(card.baseline.name))]
