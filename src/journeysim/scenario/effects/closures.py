"""The branches that an option closes for good, and where their customers go."""

from __future__ import annotations

from typing import NamedTuple

from journeysim.market.money import NPV_MONTHS
from journeysim.market.settings import MarketBranch, Timeline, count_whole_months
from journeysim.market.timing import find_timing
from journeysim.scenario.scenario import Option
from journeysim.utils.identity_key import cache_by_identity


class Closure(NamedTuple):
    """A branch that closes."""

    branch: MarketBranch  # as in the baseline
    receiver: MarketBranch  # the branch that takes its customers, as in the option


@cache_by_identity(maxsize=256)
def list_closures(option: Option, baseline: Option) -> tuple[Closure, ...]:
    """Return the closures as the simulation makes them, which are none if no other branch stays open."""
    market, pairs = option.market, option.branches_beside(baseline)
    if market is None or len(pairs) < 2:
        return ()
    from journeysim.market.dynamics.visit_demand import BranchDemand, find_receivers  # slow to import

    # A closure that begins after the reported months still counts in the NPV.
    timings = find_timing(option, baseline).branches
    firsts = (each.closed_from or each.span.first for each in timings if each.span)
    start = count_whole_months(market.start_date, max(firsts, default=market.start_date))
    timeline = Timeline.of(market, 0, max(market.months, min(start + 2, NPV_MONTHS)))
    months = [month for month in timeline.months if month.days]
    demands = [BranchDemand(*pair, months, option.behaviour.choosing.another_time) for pair in pairs]
    receivers = find_receivers(demands, timeline.months[-1].number)
    # Where the arrivals are merely set to 0, nobody wants to come, so nobody moves.
    moving = (each for each in receivers if (visits := demands[each].total_visits) and visits.missed.any())
    return tuple(Closure(pairs[closed][0], pairs[receivers[closed]][1]) for closed in moving)
