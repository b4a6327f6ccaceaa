"""The paid hours, full-time equivalents and people that proposed shifts need, with or without shrinkage."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from journeysim.branch.model.day_plan import compute_weekly_paid_hours
from journeysim.errors import InputError
from journeysim.journey.yaml.scalars import parse_percentage
from journeysim.language import _, translate_name
from journeysim.roster.shifts import SHIFTS_FOUND, compute_headcount
from journeysim.utils.quantities import format_amount, format_percent

if TYPE_CHECKING:
    from journeysim.roster.roster_problem import Staffing

_MAX_SHRINKAGE = 0.9


class Workforce(NamedTuple):
    """What one staff group needs in a usual week."""

    paid_hours: float
    full_time_equivalents: float
    people: int  # more than the equivalents if the shifts need part-time staff
    cost: float


def parse_shrinkage(typed: str | float) -> float:
    """Return a share such as ``30%`` or 0.3, or raise `InputError`."""
    try:
        share = float(parse_percentage(typed))
    except ValueError:
        share = math.nan
    if not 0 <= share <= _MAX_SHRINKAGE:
        raise InputError.at("--shrinkage", "a share from 0% to 90% is required", str(typed), "30%")
    return share


def size_workforce(staffing: Staffing, hours_a_week: float, shrinkage: float) -> dict[str, Workforce]:
    """Return what each planned group needs if its employees are away for a share of their paid time."""
    journey, days = staffing.journey, staffing.run.scenario.baseline_option.days
    paid = compute_weekly_paid_hours(journey, [day.date for day in days])
    week = [[shift for shift, n in day.items() for _n in range(n)] for day in staffing.usual_week().values()]
    needs = {}
    for name in sorted({shift.group for day in week for shift in day}):
        group = journey.staff[name]
        lengths = [[shift.paid_hours for shift in day if shift.group == name] for day in week]
        # The shifts were planned with the map's sickness, so only the rest of the shrinkage is added.
        factor = max((1 - (group.sickness_rate or 0)) / (1 - shrinkage), 1)
        hours = factor * (sum(map(sum, lengths)) if group.people else paid[name])
        equivalents = hours / hours_a_week
        people = math.ceil(round(max(factor * compute_headcount(lengths, hours_a_week), equivalents), 6))
        needs[name] = Workforce(hours, equivalents, people, hours * group.cost_per_hour)
    return needs


def _compute_cost_with_shrinkage(
    staffing: Staffing, plain: Mapping[str, Workforce], full: Mapping[str, Workforce]
) -> float:
    """Return the weekly cost of all staff, given the workforce without shrinkage and with it."""
    before, after = (math.fsum(each.cost for each in needs.values()) for needs in (plain, full))
    return staffing.cost_per_week(SHIFTS_FOUND) + (after - before)


def build_workforce_document(staffing: Staffing, hours_a_week: float, shrinkage: float) -> dict[str, object]:
    """Return the workforce as JSON-compatible data."""
    plain = size_workforce(staffing, hours_a_week, 0.0)
    with_shrinkage = None
    if shrinkage:
        full = size_workforce(staffing, hours_a_week, shrinkage)
        cost = _compute_cost_with_shrinkage(staffing, plain, full)
        with_shrinkage = {"share": shrinkage, "cost_per_week": cost, "workforce": _to_data(full)}
    return {
        "people": {name: each.people for name, each in plain.items()},
        "full_time_hours": hours_a_week,
        "workforce": _to_data(plain),
        "shrinkage": with_shrinkage,
    }


def _to_data(needs: Mapping[str, Workforce]) -> dict[str, dict[str, float]]:
    return {name: each._asdict() for name, each in needs.items()}


def describe_headcounts(needs: Mapping[str, Workforce], hours_a_week: float) -> Iterator[str]:
    """Yield a line for each group."""
    text = _(
        "{group}: {paid} paid hours a week, or {fte} full-time equivalents of {hours} hours; "
        "people needed: {n}"
    )
    for name, each in needs.items():
        yield text.format(
            group=translate_name(name),
            paid=f"{round(each.paid_hours, 1):,g}",
            fte=f"{each.full_time_equivalents:,.1f}",
            hours=f"{hours_a_week:g}",
            n=each.people,
        )


def describe_shrinkage(staffing: Staffing, hours_a_week: float, shrinkage: float) -> Iterator[str]:
    """Yield the workforce and the cost with shrinkage, and what the shifts already allow for."""
    needs = size_workforce(staffing, hours_a_week, shrinkage)
    yield _("with {share} of paid time for leave, sickness and training:").format(share=_show(shrinkage))
    yield from describe_headcounts(needs, hours_a_week)
    plain = size_workforce(staffing, hours_a_week, 0.0)
    if cost := _compute_cost_with_shrinkage(staffing, plain, needs):
        amount = format_amount(round(cost, 0), staffing.journey.currency)
        yield _("all staff then cost {amount} a week").format(amount=amount)
    if any(shift.has_break for roster in staffing.rosters.values() for shift in roster):
        yield _("the shifts already allow for their unpaid breaks, so leave these out of the percentage")
    else:
        yield _("the shifts have no breaks, so include any in the percentage")
    for name in needs:
        if rate := staffing.journey.staff[name].sickness_rate:
            text = _("{group}: the shifts already allow for {share} sickness, which is not counted again")
            yield text.format(group=translate_name(name), share=_show(rate))


def _show(share: float) -> str:
    return format_percent(share, digits=6)
