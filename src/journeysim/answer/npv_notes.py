"""The note that says which options were simulated beyond the horizon for their NPV."""

from __future__ import annotations

from collections.abc import Iterator

from journeysim.language import _, join_with_commas, translate_lazy
from journeysim.market import NPV_MONTHS
from journeysim.market.projection.long_horizon import needs_long_horizon
from journeysim.scenario import Scenario


def list_long_horizon_options(scenario: Scenario) -> list[str]:
    """List the options that need a longer simulation to compute their 3-year net present value."""
    baseline_market = scenario.baseline_option.market
    return [
        option.name
        for option in scenario.options
        if baseline_market is not None
        and option.market is not None
        and needs_long_horizon(option.market, baseline_market)
    ]


def note_long_horizon(scenario: Scenario) -> Iterator[str]:
    """Yield a note naming the options whose net present value needed a longer simulation."""
    names, market = list_long_horizon_options(scenario), scenario.baseline_option.market
    if names and market is not None:
        yield _(
            "{options}: the NPV is based on {all} simulated months, because events, programmes and slow "
            "cases cannot be extrapolated. All other results cover months 1 to {months}."
        ).format(options=translate_lazy(join_with_commas(names)), all=NPV_MONTHS, months=market.months)
