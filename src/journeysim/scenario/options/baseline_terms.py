"""The options of a scenario on the terms of its baseline: the wages of salaries, and the roles of rework."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import replace

from journeysim.journey.checks.rework import inherit_rework
from journeysim.journey.checks.salaries import convert_salaries, has_salaries
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.salary_basis import SalaryBasis
from journeysim.market.settings import MarketBranch
from journeysim.scenario.scenario import Option


def follow_baseline(options: Sequence[Option], baseline: str) -> list[Option]:
    """Return the options with the baseline's wages and roles of rework, branch by branch."""
    reference = next((option for option in options if option.name == baseline and option.days), None)
    return list(options) if reference is None else [_convert_option(each, reference) for each in options]


def _convert_option(option: Option, baseline: Option) -> Option:
    maps: dict[tuple[Hashable, ...], Journey] = {}  # branches that share a map go on sharing it
    first_day = baseline.first_date

    def convert(journey: Journey, basis: SalaryBasis) -> Journey:
        terms = (basis.period, id(basis.inside), id(basis.outside)) if has_salaries(journey) else ()
        key = id(journey), id(basis.baseline), *terms
        if key not in maps:
            maps[key] = convert_salaries(inherit_rework(journey, basis.baseline), basis)
        return maps[key]

    def convert_branch(before: MarketBranch, branch: MarketBranch) -> MarketBranch:
        basis = SalaryBasis(before.usual or before.journey, first_day, branch.period)
        return replace(
            branch,
            journey=convert(branch.journey, basis._replace(outside=branch.usual)),
            usual=branch.usual and convert(branch.usual, basis._replace(inside=branch.journey)),
        )

    if option.market is None or baseline.market is None:
        journey = convert(option.journey, SalaryBasis(baseline.journey, first_day))
        return option if journey is option.journey else replace(option, journey=journey)
    branches = tuple(convert_branch(*pair) for pair in option.branches_beside(baseline))
    if all(id(converted) == original for (original, *_basis), converted in maps.items()):
        return option
    ours, *rivals = option.market.banks
    market = replace(option.market, banks=(replace(ours, branches=branches), *rivals))
    return replace(option, journey=branches[0].journey, market=market)
