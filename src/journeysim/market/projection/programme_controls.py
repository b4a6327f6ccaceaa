"""Controls for the break-even of programmes: each option once more, with programmes that have no effect.

A control pays for its programmes and makes all other changes of its option. Its NPV is therefore the option's
NPV at zero effect, and the break-even lies where the line between the two crosses zero.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from journeysim.branch import Metric
from journeysim.market.dynamics.programmes import is_active
from journeysim.market.parameters.word_of_mouth_schema import NEUTRAL_EFFECT_SIZES, Programme
from journeysim.market.projection.money import NPV_MONTHS
from journeysim.market.settings import Market, MarketOption

NPV_WITHOUT_EFFECT = ("programmes", "without_effect", "worth_3_years")
"""Scope, name and metric under which an option reports the NPV of its control."""
PROGRAMME_COST = ("programmes", "cost", "option_cost_per_year")
"""The same for the mean annual cost of an option's programmes over the months of the NPV."""


def find_added_programmes(option: Market, baseline: Market) -> dict[str, Programme]:
    """Return the programmes that an option adds or changes, and that run within the months of the NPV."""
    return {
        name: programme
        for name, programme in option.programmes.items()
        if programme != baseline.programmes.get(name)
        and any(is_active(programme, option, month) for month in range(NPV_MONTHS))
    }


def add_controls(
    options: Sequence[MarketOption], baseline: int
) -> tuple[tuple[MarketOption, ...], dict[int, int]]:
    """Return the options followed by their controls, and each control's number by that of its option."""
    extended, controls = list(options), {}
    for number, option in enumerate(options):
        if added := find_added_programmes(option.market, options[baseline].market):
            neutral = {
                name: each.model_copy(update={each.effect: NEUTRAL_EFFECT_SIZES[each.effect]})
                for name, each in added.items()
            }
            market = replace(option.market, programmes={**option.market.programmes, **neutral})
            controls[number] = len(extended)
            extended.append(replace(option, market=market))
    return tuple(extended), controls


def report_control(control: Sequence[Metric]) -> Metric:
    """Return the row in which an option reports the NPV among its control's metrics."""
    npv = next(row.value for row in control if (row.scope, row.metric) == ("all", NPV_WITHOUT_EFFECT[2]))
    return Metric(*NPV_WITHOUT_EFFECT, npv)
