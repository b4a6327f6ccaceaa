"""The NPV of events, programmes and slow cases, from a second simulation of all 36 months.

The NPV of other options is extrapolated from their last simulated months (`money.rates_ahead`). That does not
work for a story that is still spreading or already fading, nor for a programme with dates or delays: from 12
months it missed the NPV of a viral story by about 30%. So these options and the baseline are simulated again
over `MONTHS_AHEAD` months, and only the NPV is taken from that simulation.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from journeysim.branch import Metric
from journeysim.market.dynamics.programmes import is_active
from journeysim.market.projection.case_money import has_unsettled_cases
from journeysim.market.projection.metrics import projection_metrics
from journeysim.market.projection.money import MONTHS_AHEAD
from journeysim.market.projection.months_ahead import calendar_months
from journeysim.market.projection.programme_controls import PROGRAMME_COST
from journeysim.market.projection.records import total
from journeysim.market.projection.replication import Projected
from journeysim.market.settings import MONTHS_PER_YEAR, Alternative, Market


def needs_long_horizon(option: Market, baseline: Market) -> bool:
    """Return whether an option's NPV is taken from a simulation that is longer than its horizon."""
    has_interventions = _has_interventions(option) or _has_interventions(baseline)
    return option.months < MONTHS_AHEAD and (has_interventions or has_unsettled_cases(option, baseline))


def _has_interventions(market: Market) -> bool:
    """Return whether an event or a programme falls within the months of the NPV."""
    return any(1 <= event.horizon_month <= MONTHS_AHEAD for event in market.scheduled_events) or any(
        is_active(programme, market, month)
        for programme in market.programmes.values()
        for month in range(MONTHS_AHEAD)
    )


def lengthen(alternatives: Sequence[Alternative], baseline: int) -> tuple[Alternative, ...]:
    """Return the options with a horizon of `MONTHS_AHEAD` months.

    Where the baseline's rosters end with the scenario's horizon, its last year is repeated.
    """
    usual = alternatives[baseline].market
    by_branch = [calendar_months(branch, usual) for branch in usual.banks[0].branches]
    calendar = tuple(min(months) for months in zip(*by_branch, strict=True))
    return tuple(
        replace(option, market=replace(option.market, months=MONTHS_AHEAD, calendar=calendar))
        for option in alternatives
    )


def metrics_with_long_npv(
    projected: Sequence[Projected],
    numbers: Sequence[int],
    project_long: Callable[[Sequence[int]], Sequence[Projected]],
) -> list[list[Metric]]:
    """Return the metrics of some options of a replication, with the NPV from 36 months where it is needed.

    An option's difference from the baseline is that of the long simulation. The baseline's own NPV changes
    only if it has events or programmes itself, so no option's numbers depend on which others there are.

    Parameters
    ----------
    projected, numbers : the results over the scenario's horizon, and the numbers of their options.
    project_long : simulates the `lengthen`-ed options with the given numbers, in the same replication.
    """
    metrics = [projection_metrics(each) for each in projected]
    baseline = projected[0].baseline or projected[0]
    usual = baseline.world.market
    rows = [row for row, each in enumerate(projected) if needs_long_horizon(each.world.market, usual)]
    longer = project_long([numbers[row] for row in rows]) if rows else []
    for row, result in (dict(enumerate(projected)) | dict(zip(rows, longer, strict=True))).items():
        metrics[row] += _report_programme_cost(result)
    if not rows:
        return metrics
    shift: dict[tuple[str, str], float] = {}
    if not needs_long_horizon(usual, usual):
        simulated = _npv(longer[0].baseline or longer[0])
        shift = {key: value - simulated[key] for key, value in _npv(baseline).items()}
    for row, result in zip(rows, longer, strict=True):
        npv = {key: value + shift.get(key, 0.0) for key, value in _npv(result).items()}
        metrics[row] = [
            each._replace(value=npv[each.scope, each.name]) if _is_npv(each) else each
            for each in metrics[row]
        ]
    return metrics


def _report_programme_cost(projected: Projected) -> list[Metric]:
    """Return the mean annual cost of an option's programmes over the months of the NPV, if it has any."""
    if not projected.world.market.programmes:
        return []
    cost = total(projected.months[:MONTHS_AHEAD], "programme_cost")
    return [Metric(*PROGRAMME_COST, cost * MONTHS_PER_YEAR / MONTHS_AHEAD)]


def _npv(projected: Projected) -> dict[tuple[str, str], float]:
    """Return the 3-year NPV and the cumulative NPV of each month, by scope and name."""
    return {(each.scope, each.name): each.value for each in projection_metrics(projected) if _is_npv(each)}


def _is_npv(metric: Metric) -> bool:
    return metric.metric in ("worth_3_years", "worth")
