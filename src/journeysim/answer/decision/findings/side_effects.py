"""Side effects of an option: price changes, and customers who come at another time or not at all."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from datetime import date

from journeysim.answer.decision.findings.by_branch import list_branch_names, merge_branch_findings
from journeysim.answer.decision.findings.closed_visits import find_closed_visits
from journeysim.answer.decision.records import Count, Finding, Share
from journeysim.answer.estimates.comparison import (
    MAX_MEASURED_PRICE_RISE,
    MIN_CUSTOMER_CHANGE,
    MIN_SHARE_CHANGE,
)
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.branch.demand.appointments import compare_slots
from journeysim.journey.schema.model import Journey


def find_side_effects(card: Scorecard, option: OptionResult) -> list[Finding]:
    """Return how an option changes prices, and makes customers add, postpone or cancel visits."""
    expected = card.get_expected_visits(option)
    closures = find_closed_visits(*card.get_definition_pair(option))
    # Visits at times when the baseline is closed are new only as far as the total rises.
    added = Count(min(expected.added.sum(), (expected.walk_ins + expected.moved - expected.usual).sum()))
    return [
        *_find_price_change(card, option),
        *(closures or _find_fewer_arrivals(card, option)),
        *([Finding.of("added_visits", n=added)] if added >= MIN_CUSTOMER_CHANGE else []),
        *_find_appointments(card, option),
    ]


def _find_price_change(card: Scorecard, option: OptionResult) -> Iterator[Finding]:
    """Yield the mean price change, and the key to use if a change in sales was meant."""
    if changes := card.compute_price_changes(option):
        yield Finding.of(
            "price_change",
            mean=card.compute_mean_price_change(option),
            by_segment=changes,
            is_too_high=card.compute_max_price_rise(option) > MAX_MEASURED_PRICE_RISE,
        )
        yield Finding.of("price_or_sales", key=_suggest_sales_key(card, option))


def _suggest_sales_key(card: Scorecard, option: OptionResult) -> str:
    """Return the line that would turn an option's largest price change into one in sales."""
    own = card.definitions[option.name]
    names = list_branch_names(own)
    by_branch = [card.compute_price_changes(option, number) for number in range(len(names))]
    changed = [number for number, changes in enumerate(by_branch) if changes]
    if len(changed) < len(names) and changed:
        prefix = f"branches.{names[changed[0]]}."
        changes = by_branch[changed[0]]
        maps = [own.branch_maps[changed[0]]]
    else:
        prefix = ""
        changes = card.compute_price_changes(option)
        maps = list(own.branch_maps)
    segment = max(changes, key=lambda name: abs(changes[name]))
    factor, *others = {each.segments[segment].sales_factor for each in maps}
    sales = f"{changes[segment]:+.1%}" if others else f"{factor * (1 + changes[segment]):.3g}"
    return f"{prefix}segments.{segment}.sales_factor: {sales}"


def _find_fewer_arrivals(card: Scorecard, option: OptionResult) -> Iterator[Finding]:
    """Yield the fall in arrivals, which in a market means that customers lose their branch."""
    expected = card.get_expected_visits(option)
    if card.has_market:
        usual, walk_ins = float(expected.usual.sum()), float(expected.walk_ins.sum())
        newly_booked = max(float((expected.booked_now - expected.booked).sum()), 0.0)
        share = (usual - walk_ins - newly_booked) / float(usual + expected.booked.sum()) if usual else 0.0
        if share >= MIN_SHARE_CHANGE:
            factor = float(f"{walk_ins / usual:.2g}")
            yield Finding.of("fewer_arrivals_in_market", share=Share(share), factor=factor)
    # Equal arrivals that are spread differently over the day can differ by chance.
    elif not card.turns_customers_away(option) and not math.isclose(expected.ratio_by_arrivals, 1):
        fewer = card.count_customers(card.baseline) - card.count_customers(option)
        if fewer >= MIN_CUSTOMER_CHANGE:
            yield Finding.of("fewer_arrivals", n=Count(fewer))


def _find_appointments(card: Scorecard, option: OptionResult) -> Iterator[Finding]:
    """Yield an option's effect on the availability of appointments."""
    (before, after) = card.get_definition_pair(option)
    expected = card.get_expected_visits(option)
    unbooked = float(expected.unbooked.sum())
    booked_now = float(expected.booked_now.sum())
    moved = Count(expected.booked.sum() - booked_now)
    if unbooked >= MIN_CUSTOMER_CHANGE:
        # Round so that the two parts add up to the total.
        n = round(booked_now + unbooked)
        yield Finding.of(
            "few_appointments" if round(booked_now) else "no_appointments",
            n=Count(n),
            lacking=Count(n - round(booked_now)),
        )
        return
    by_branch = (_find_fewer_slots(*maps, before.weeks) for maps in card.list_map_pairs(option))
    if slots := list(merge_branch_findings(after, by_branch)):
        yield from slots
    elif moved >= MIN_CUSTOMER_CHANGE and any(each.arrivals.booked is not None for each in after.branch_maps):
        yield Finding.of("appointments_moved", n=moved)


def _find_fewer_slots(before: Journey, after: Journey, days: Sequence[date]) -> Iterator[Finding]:
    """Yield how full a branch's appointment slots become, if it offers fewer."""
    slots = compare_slots(before, after, days)
    if slots and all(each.booked_share for each in slots) and sum(slots[1].supply) < sum(slots[0].supply):
        usual, now = (Finding.of("days", n=round(each.compute_lead_days())) for each in slots)
        shares = {"before": Share(slots[0].booked_share), "taken": Share(slots[1].booked_share)}
        yield Finding.of("fewer_slots" if usual == now else "later_slots", usual=usual, now=now, **shares)
