"""The results of a projection as metrics, by the names that reports and files use.

Customers are ours. Of a segment, rung, reason, bank or kind of complaint, metrics say what their name says of
that part alone; a value of a month is that at the month's end, or the sum over the month.

`reproduction` says whether word of mouth feeds itself. Below 1 every wave dies; near 1 it dies so slowly that
twelve months do not show its end, and small changes of a constant move results far. From 1 on it runs away.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from math import nan

import numpy as np

from journeysim.branch import CaseTotals, Metric
from journeysim.experience import TotalsByDayKind
from journeysim.language import filled
from journeysim.market.dynamics.banks import BranchAtWork
from journeysim.market.dynamics.option_state import World
from journeysim.market.network.graph import Network, TieNumbers
from journeysim.market.projection.case_money import CaseMoney
from journeysim.market.projection.lifetime_value import compute_lifetime_values
from journeysim.market.projection.money import MONTHS_AHEAD, Business, discounts, rates_ahead, remembered
from journeysim.market.projection.months_ahead import MonthsAhead
from journeysim.market.projection.records import OUR_NAME, MonthRecord, flow_name, total
from journeysim.market.projection.replication import Projected
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.units import FloatArray

_OF_CUSTOMERS = ("satisfied_fraction", "net_promoter_score", "satisfaction_mean")
_SUMMED = ("lost", "acquired")
_COMMON = ("half_hour", "day", "changed_days", "outcome", "funnel", "exit")
"""Scopes that several branches have in common."""


def projection_metrics(projected: Projected) -> list[Metric]:
    """All metrics of an option in a replication: of the branch, of the market, and of each month."""
    world, months = projected.world, projected.months
    values: dict[tuple[str, str, str], float] = {}
    staff_cost = 0.0
    ours = world.ours()
    if len(ours) > 1:
        values |= _values(_of_all_branches(ours))
    for branch in ours:
        if not branch.sums.by_kind:
            continue
        metrics = branch.sums.compute_metrics()
        of_all = {row.metric: row.value for row in metrics if row.scope == "all"}
        staff_cost += of_all["staff_cost_per_day"] * branch.sums.totals.days
        if len(ours) > 1:
            metrics = [_of_branch(row, branch.branch.name) for row in metrics if row.scope not in _COMMON]
        values |= _values(metrics)
    for scope, name, metric, value in _of_market(world, months):
        values[scope, name, metric] = value
    values |= {("all", "", metric): value for metric, value in _money(projected, staff_cost)}
    worth, lifetime = _worth(projected)
    values["all", "", "worth_3_years"] = float(worth[-1])
    of_all_segments = _ratio(float(np.nansum(lifetime * world.at_start)), float(world.at_start.sum()))
    values["all", "", "customer_lifetime_value"] = of_all_segments
    for name, value in zip(world.market.segments, lifetime.tolist(), strict=True):
        values["segment", name, "customer_lifetime_value"] = value
    table = [Metric(*key, value) for key, value in values.items()]
    table += [
        Metric("ahead", str(month), "worth", value) for month, value in enumerate(worth.tolist(), start=1)
    ]
    return table + [
        Metric(scope, name, metric, value, month)
        for month, record in enumerate(months, start=1)
        for scope, name, metric, value in record.rows()
    ]


def _values(metrics: Sequence[Metric]) -> dict[tuple[str, str, str], float]:
    return {(row.scope, row.name, row.metric): row.value for row in metrics}


def _of_all_branches(branches: Sequence[BranchAtWork]) -> list[Metric]:
    """Metrics of all visits, and of those of each segment, whatever the branch.

    A day is one on which any of the branches is open; visits and costs a day are those of all together, and
    the mean length of queues is that of a branch.
    """
    together = sum((branch.sums for branch in branches), start=TotalsByDayKind())
    if not together.by_kind:
        return []
    timeline = branches[0].timeline
    horizon = range(timeline.horizon, len(timeline.months))
    kind_of = {
        day.number: day.kind for branch in branches for month in horizon for day in branch.open_days[month]
    }
    days = Counter(kind_of.values())
    for kind, (totals, scores) in together.by_kind.items():
        together.by_kind[kind] = replace(totals, days=days[kind]), scores
    return [row for row in together.compute_metrics() if row.scope in ("all", "segment", *_COMMON)]


def _of_branch(metric: Metric, branch: str) -> Metric:
    """A metric under the name of its branch, and of the part of it that it describes."""
    if metric.scope == "all":
        return Metric("branch", branch, metric.metric, metric.value)
    return Metric(metric.scope, f"{branch}: {metric.name}", metric.metric, metric.value)


def _of_market(world: World, months: Sequence[MonthRecord]) -> Iterator[tuple[str, str, str, float]]:
    last = months[-1]
    at_start = float(world.at_start.sum())
    lost, customer_months = total(months, "lost"), total(months, "customer_months")
    yield "all", "", "customers_end", last["customers"]
    yield "all", "", "customers_by_word_of_mouth", last["customers_by_word_of_mouth"]
    yield "all", "", "retained_fraction", _ratio(last["retained"], at_start)
    yield "all", "", "churn_per_year", 1 - (1 - _ratio(lost, customer_months)) ** MONTHS_PER_YEAR
    yield "all", "", "lost", lost
    yield "all", "", "acquired", total(months, "acquired")
    yield "all", "", "share_end", last["share"]
    for metric in (*_OF_CUSTOMERS, "heard_mean"):
        yield "all", "", metric, last[metric]
    if ("all", "", "rating_stars") in last.values:
        yield "all", "", "rating_stars", last["rating_stars"]
    for word in ("good", "bad"):
        yield "all", "", f"told_{word}", total(months, f"told_{word}")
        listeners, tellers = total(months, f"first_told_{word}"), total(months, f"tellers_{word}")
        yield "all", "", f"told_per_{word}_story", _ratio(listeners, tellers)
    yield "all", "", "read_bad", total(months, "read_bad")
    yield "all", "", "complaints", total(months, "complaints", "complaint", "complain")
    for scope, name, metric in last.values:
        if scope == "segment" and metric == "customers":
            yield from _of_segment(world, name, months)
        elif scope in ("rung", "bank") and metric == "customers":
            yield scope, name, "customers_end", last.values[scope, name, metric]
        elif metric in ("harmed_fraction", "harm_remembered"):
            yield scope, name, metric, total(months, metric, scope, name) / len(months)
        elif scope in ("reason", "complaint"):
            yield scope, name, metric, total(months, metric, scope, name)
        if scope == "bank" and metric == "preferred_fraction":
            yield scope, name, metric, last.values[scope, name, metric]
        if scope == "bank" and metric in ("gained", "lost"):
            yield scope, name, metric, total(months, metric, scope, name)
    yield from _flows(world, months)


def _of_segment(
    world: World, name: str, months: Sequence[MonthRecord]
) -> Iterator[tuple[str, str, str, float]]:
    last = months[-1].values
    at_start = float(world.at_start[world.market.segments.index(name)])
    yield "segment", name, "customers_end", last["segment", name, "customers"]
    yield "segment", name, "retained_fraction", _ratio(last["segment", name, "retained"], at_start)
    for metric in _OF_CUSTOMERS:
        yield "segment", name, metric, last["segment", name, metric]
    for metric in _SUMMED:
        yield "segment", name, metric, total(months, metric, "segment", name)


def _flows(world: World, months: Sequence[MonthRecord]) -> Iterator[tuple[str, str, str, float]]:
    """How many people each bank lost to each other one over the horizon."""
    names = [bank.name or OUR_NAME for bank in world.market.banks]
    flows = np.sum([record.flows for record in months], axis=0)
    for number, name in enumerate(names):
        for other, its_name in enumerate(names):
            if number != other:
                yield "flow", flow_name(name, its_name), "went", float(flows[number, other])


def _business(projected: Projected) -> Business:
    """Our customers over the horizon and what they did."""
    world = projected.world
    segments = world.market.segments
    people = np.bincount(world.state.segment, minlength=len(segments))
    bought = _bought(projected) / _bought(projected.baseline or projected).mean(axis=0)
    return Business.of(
        projected.months,
        segments,
        np.array([world.market.margins(month) for month in range(max(len(projected.months), MONTHS_AHEAD))]),
        projected.usual_cases,
        world.joined,
        bought,
        people,
    )


def _bought(projected: Projected) -> FloatArray:
    """What customers buy for each 1 that an unsatisfied one does, shape (months, segments)."""
    market = projected.world.market
    satisfied = [
        [record.values["segment", name, "satisfied_fraction"] for name in market.segments]
        for record in projected.months
    ]
    bought = np.array([market.bought_if_satisfied(month) for month in range(len(satisfied))])
    return np.asarray(1 + (bought - 1) * np.nan_to_num(satisfied))


def _worth(projected: Projected) -> tuple[FloatArray, FloatArray]:
    """Return the NPV up to the end of each of `MONTHS_AHEAD` months, and the lifetime value by segment."""
    world, baseline = projected.world, projected.baseline or projected
    rules, option = world.behaviour.money, world.alternative
    ahead = MonthsAhead.of(option, baseline.world.alternative)
    # A price or a longer way is felt at once; service is noticed at the next visit, and remembered.
    is_plain = world.distance.any() or (world.market.prices_beside(baseline.world.market) != 1).any()
    felt = ahead.changed if is_plain else remembered(ahead.changed, _noticed(baseline))
    # New customers stay, and make the lines longer as long as they do.
    newcomers = world.joined.any(axis=1).cumsum() > 0
    busier = np.maximum(ahead.changed, newcomers[np.minimum(np.arange(MONTHS_AHEAD), newcomers.size - 1)])
    business = _business(projected).carried_on(_business(baseline), busier, felt)
    staff = _staff_cost(projected, baseline, replace(ahead, changed=busier))
    cash = business.cash(rules) - staff - option.cost_per_year / MONTHS_PER_YEAR
    cash += _case_money(projected).cash(_case_money(baseline), busier)
    cash -= _programme_cost(projected)[:MONTHS_AHEAD]
    cash[option.begins_in : option.begins_in + 1] -= option.cost_once
    return np.cumsum(cash * discounts(rules)), compute_lifetime_values(projected, business, felt)


def _case_money(projected: Projected) -> CaseMoney:
    """Return the outcome values and step costs of all our branches."""
    first, branches = projected.world.market.burn_in_months, projected.world.ours()
    months = range(first, first + len(projected.months))
    return CaseMoney.from_totals(
        [
            sum((each.cases[month] for each in branches if month in each.cases), CaseTotals())
            for month in months
        ]
    )


def _programme_cost(projected: Projected) -> FloatArray:
    """Return the cost of our programmes by month; `long_horizon` simulates the months after the horizon."""
    simulated = [month.values.get(("all", "", "programme_cost"), 0.0) for month in projected.months]
    return np.pad(simulated, (0, max(MONTHS_AHEAD - len(simulated), 0)))


def _noticed(baseline: Projected) -> float:
    """Part of what is new at the branch that its customers have taken in after a month, on average."""
    visits = _ratio(total(baseline.months, "visits"), total(baseline.months, "customer_months"))
    return float(1 - (1 - baseline.world.behaviour.satisfaction.later_visit) ** visits)


def _staff_cost(projected: Projected, baseline: Projected, ahead: MonthsAhead) -> FloatArray:
    """Cost of staff in each of `MONTHS_AHEAD` months: later ones as planned, with the overtime of late."""
    on_baseline = MonthsAhead.of(baseline.world.alternative, baseline.world.alternative)
    own, usual = _staff_cost_of_plan(projected, ahead), _staff_cost_of_plan(baseline, on_baseline)
    simulated = _simulated_staff_cost(projected)[:MONTHS_AHEAD]
    return np.concatenate([simulated, ahead.pay[simulated.size :] * rates_ahead(own, usual, ahead.changed)])


def _staff_cost_of_plan(projected: Projected, ahead: MonthsAhead) -> FloatArray:
    """Shape (simulated months,), cost for each unit that is planned; above 1 with overtime."""
    cost = _simulated_staff_cost(projected)[:MONTHS_AHEAD]
    planned = ahead.pay[: cost.size]
    return np.asarray(np.divide(cost, planned, out=np.ones_like(cost), where=planned > 0))


def _simulated_staff_cost(projected: Projected) -> FloatArray:
    """Shape (simulated months,)."""
    first, branches = projected.world.market.burn_in_months, projected.world.ours()
    months = range(first, first + len(projected.months))
    return np.array([sum(branch.staff_cost.get(month, 0.0) for branch in branches) for month in months])


def _money(projected: Projected, staff_cost: float) -> Iterator[tuple[str, float]]:
    """Money a year: margins of the months, what keeping and winning customers, staff and the option cost.

    A unit of margin from who is there already costs what keeping customers costs for each unit of theirs
    (assumption: so does one more); from who came in the horizon, what winning and keeping them cost for each
    unit that they brought in it.
    """
    world, months, business = projected.world, projected.months, _business(projected)
    rules, option = world.behaviour.money, world.alternative.cost_per_year
    years = len(months) / MONTHS_PER_YEAR
    option += float(_programme_cost(projected)[: len(months)].sum()) / years
    earned = business.earned(rules)
    stayers = np.array(
        [[record.values["segment", name, "retained"] for name in world.market.segments] for record in months]
    )
    of_stayers = np.divide(
        stayers, business.customers, out=np.zeros_like(stayers), where=business.customers > 0
    )
    margin, existing = float(earned.sum()), float((earned * of_stayers).sum())
    keeping, winning = float(business.keeping(rules).sum()), float(business.winning(rules).sum())
    yield "margin_per_year", margin / years
    yield "revenue_from_existing_fraction", _ratio(existing, margin)
    yield "retention_cost_per_year", keeping / years
    yield "acquisition_cost_per_year", winning / years
    yield "staff_cost_per_year", staff_cost / years
    yield "cost_per_margin_existing", _ratio(keeping, margin)
    yield "cost_per_margin_new", rules.retention_share + _ratio(winning, margin - existing)
    yield "option_cost_per_year", option
    yield "option_cost_once", world.alternative.cost_once
    of_cases = float(_case_money(projected).earned.sum())
    yield "net_value_per_year", (margin + of_cases - keeping - winning - staff_cost) / years - option


def _ratio(numerator: float, denominator: float) -> float:
    return numerator / denominator if denominator else nan


NEAR_CRITICAL = 0.5
"""Reproduction from which on each wave is followed by echoes as large, in sum, as itself."""


@dataclass(frozen=True)
class Reproduction:
    """How many further events one event brings about, on average."""

    contagion: float  # leavers of a bank for each leaver of it
    relay: float  # hearers of a story for each hearer

    def warnings(self) -> list[str]:
        """Warnings for the user; none where both soon die out."""
        warnings = []
        for event, number in (
            (filled("customers who leave because friends left"), self.contagion),
            (filled("stories passed on"), self.relay),
        ):
            if number >= 1:
                warnings.append(filled("{}: each brings about {:.2f} more, which never ends", event, number))
            elif number >= NEAR_CRITICAL:
                warnings.append(
                    filled(
                        "{}: each brings about {:.2f} more, which is near-critical: "
                        "the whole effect is {:.1f} times the first",
                        event,
                        number,
                        1 / (1 - number),
                    )
                )
        return warnings


def reproduction(
    network: Network | TieNumbers,
    *,
    share: float,
    hazard_per_month: float,
    contagion: float,
    contagion_months: float,
    relay: float,
) -> Reproduction:
    """How word of mouth and leaving feed themselves on a network.

    Who follows a friend stands, like a hearer, at the end of a tie, and the friend has left already. So
    contagion is reckoned with ``network.onward_ties``.

    Parameters
    ----------
    network : who knows whom.
    relay : mean number of people whom a hearer passes a story on to, >= 0.
    share, hazard_per_month, contagion, contagion_months : see `contagion_reproduction`.
    """
    left = contagion_reproduction(network.onward_ties, share, hazard_per_month, contagion, contagion_months)
    return Reproduction(left, relay_reproduction(network, relay))


def contagion_reproduction(
    ties: float, share: float, hazard_per_month: float, contagion: float, contagion_months: float
) -> float:
    """Mean number of customers who leave a bank because one other did.

    Parameters
    ----------
    ties : mean number of a leaver.
    share : of the market that is with the bank, 0..1.
    hazard_per_month : of leaving it, by all reasons that friends' leaving raises.
    contagion : each tied leaver adds this to the hazard at first, as a share of it.
    contagion_months : time constant with which that wears off.

    Returns
    -------
    ``ties * share * hazard * contagion * (1 + exp(-1/c) + exp(-2/c) + …)``. A hazard multiplied by ``(1 +
    contagion)**c`` rises by less than this for a leaver of some months ago, so it is an upper bound as long
    as leavers are few.

    References
    ----------
    Nitzan & Libai (2011), Social effects on customer retention, for the rule.
    """
    months = 1 / -np.expm1(-1 / contagion_months)
    return float(ties * share * hazard_per_month * contagion * months)


def relay_reproduction(network: Network | TieNumbers, relay: float) -> float:
    """Mean number of people to whom a hearer passes a story on; friends have more ties than people at large.

    Parameters
    ----------
    network : who knows whom.
    relay : mean number whom a hearer at random passes it on to, >= 0.

    Returns
    -------
    ``p * network.onward_ties`` with ``p = relay / network.mean_ties`` at most 1; an upper bound, since
    circles of ties lead back to who has heard. The same as ``relay`` where people's numbers of ties are
    Poisson.

    References
    ----------
    Newman (2002), Spread of epidemic disease on networks: the threshold on a network.
    """
    if network.mean_ties == 0:
        return 0.0
    return min(relay / network.mean_ties, 1.0) * network.onward_ties
