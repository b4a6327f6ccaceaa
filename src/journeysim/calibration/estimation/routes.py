"""Estimation of routing, failures, balking and return visits from logs with one row per step."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from operator import itemgetter

import numpy as np
import polars as pl

from journeysim.calibration.estimation.back_office import IS_FILE
from journeysim.calibration.estimation.case_outcomes import CASE_OUTCOME
from journeysim.calibration.estimation.likelihoods import (
    MIN_SAMPLE_SIZE,
    DistributionFit,
    IntervalEstimate,
    estimate_share,
    fit_durations,
)
from journeysim.calibration.estimation.presence import DAY_S
from journeysim.calibration.estimation.service_times import ANY, partition_by_size

LEAVE = "leave"
"""Route target for customers who leave, spelled as in a map."""
_RETURN_DELAY_QUANTILE = 0.98
"""A step is used only if the log continues for at least this quantile of the return delay after it."""
_SIGNIFICANCE = 0.001
"""Significance level for giving needs or segments separate routes."""
_IS_UNNAMED_EXIT = (pl.col("next") == LEAVE) & pl.col("exit").is_null()


@dataclass(frozen=True)
class ReturnVisitFit:
    """An estimate of how often and how soon customers come back to finish their business."""

    to: str  # the touchpoint of the return visit
    share: IntervalEstimate  # share of the cases not taken by earlier entries in the list of returns
    delay: DistributionFit  # time until the return visit, in seconds
    count: int  # cases that took this route

    @property
    def is_pooled(self) -> bool:
        """Whether the return delay was estimated from other routes' data as well."""
        return self.delay.mean_s.n > self.count


@dataclass(frozen=True)
class RouteRuleFit:
    """An estimate of where one type of customer goes after service.

    The type is given by a need and a segment.
    """

    # need, segment: the customers to whom the rule applies; `ANY` covers all that no other rule names
    need: str
    segment: str
    returns: tuple[ReturnVisitFit, ...]  # return visits on a later day
    # share that ends with each outcome, among the cases that remain after the returns and earlier exits
    exits: dict[str, IntervalEstimate]
    to: dict[str, IntervalEstimate]  # share of the remaining cases that go to each touchpoint or `LEAVE`


@dataclass(frozen=True)
class RoutingFit:
    """An estimate of where customers go after leaving one service point."""

    ways: tuple[RouteRuleFit, ...] = ()  # routing rules; the last applies to all remaining customers
    failure_rate: IntervalEstimate | None = None  # share of services that failed
    # The most common destination after failure, abandonment, balking or rejection, under the map's key for
    # each. Omitted if most of those customers leave.
    otherwise: Mapping[str, str] = field(default_factory=dict)
    cut_short: bool = False  # whether the log ends too soon after most steps to observe return visits
    if_abandoned: Mapping[str, float] = field(default_factory=dict)  # the share of each destination


@dataclass(frozen=True)
class BalkingFit:
    """The estimated capacity of a queue and the conditions under which customers balk (decline to join)."""

    room: int | None = None  # queue capacity; None if no customer found the queue full
    # shortest queue at which a customer balked; None if no customer did
    at_length: int | None = None
    share: IntervalEstimate | None = None  # balking rate at that length or more, if the queue was not full


def fit_balking(steps: pl.DataFrame) -> BalkingFit:
    """Estimate a queue's capacity and customers' tendency to leave without joining the queue.

    The estimates are the queue's capacity, balking threshold and balking rate.

    Parameters
    ----------
    steps : the steps in that queue, with ``turned`` (``balked``, ``rejected`` or null) and ``seen`` (the
        queue length on arrival).
    """
    rejected = steps.filter(pl.col("turned") == "rejected")["seen"].to_list()
    balked = steps.filter(pl.col("turned") == "balked")["seen"].to_list()
    room = min(rejected, default=None)
    if not balked:
        return BalkingFit(room)
    saw_as_many = steps.filter(pl.col("seen") >= min(balked), pl.col("turned").fill_null("") != "rejected")
    return BalkingFit(room, min(balked), estimate_share(len(balked), saw_as_many.height))


def add_next_steps(steps: pl.DataFrame) -> pl.DataFrame:
    """Add columns for where each customer went next and how long it took them to return.

    ``next`` is a touchpoint or `LEAVE`, and ``later_s`` is the delay before a visit on a later day. If the
    log names outcomes, the last step of each case has its outcome in ``exit``.

    Parameters
    ----------
    steps : with ``case``, ``visit``, ``arrived`` and ``place``.
    """
    ordered = steps.sort("case", "arrived", "step")
    following = pl.col("place").shift(-1).over("case")
    same_visit = pl.col("visit").shift(-1).over("case") == pl.col("visit")
    ready = pl.when(IS_FILE).then(pl.col("arrived").dt.date()).otherwise("date")
    days = (ready.shift(-1).over("case") - pl.col("date")).dt.total_days()
    if "without_customer" in steps.columns:
        same_visit |= (IS_FILE | IS_FILE.shift(-1).over("case")) & (days <= 0)  # handed over without delay
    outcome = pl.lit(None, pl.String)
    if CASE_OUTCOME in steps.columns:
        outcome = pl.col(CASE_OUTCOME).drop_nulls().last().over("case")
    return ordered.with_columns(
        next=following.fill_null(LEAVE),
        exit=pl.when(following.is_null()).then(outcome),
        # A map rounds delays up to whole days, so use the midpoint of the range that rounds to this day.
        later_s=pl.when(~same_visit.fill_null(value=True)).then((days - 0.5).clip(0.5) * DAY_S),
    )


def fit_routing(steps: pl.DataFrame) -> RoutingFit:
    """Estimate where customers go after leaving one service point.

    Parameters
    ----------
    steps : the steps at that touchpoint, from `add_next_steps`, with ``served``, ``failed``, ``need``,
        ``segment`` and ``last_date`` (the last date of the log).
    """
    early = select_uncensored(steps)
    cut_short = 2 * early.height <= steps.height
    # Dropping late steps corrects the censoring bias, but routes seen only in late steps must not be lost.
    only_late = steps.filter(~_IS_UNNAMED_EXIT).join(
        early, on=["next", "exit"], how="anti", nulls_equal=True, maintain_order="left"
    )
    has_too_few = cut_short and early.height < MIN_SAMPLE_SIZE
    served = (steps if has_too_few else pl.concat([early, only_late])).filter("served")
    succeeded = served.filter(~pl.col("failed"))
    failed = served.filter("failed")
    reneged = steps.filter(~pl.col("served"), pl.col("wait_s").is_not_null())
    rules = tuple(_fit_route_rules(succeeded)) if succeeded.height else ()
    if all(list(rule.to) == [LEAVE] and not rule.returns and not rule.exits for rule in rules):
        rules = ()
    fails = estimate_share(failed.height, served.height) if failed.height else None
    turned = {f"if_{what}": steps.filter(pl.col("turned") == what) for what in ("balked", "rejected")}
    to = {
        key: _find_commonest_target(part)
        for key, part in ({"if_failed": failed, "if_abandoned": reneged} | turned).items()
    }
    otherwise = {key: touchpoint for key, touchpoint in to.items() if touchpoint != LEAVE}
    shares = {name: count / reneged.height for name, count in _count_same_day_targets(reneged).items()}
    return RoutingFit(rules, fails, otherwise, cut_short, shares)


def select_uncensored(steps: pl.DataFrame) -> pl.DataFrame:
    """Drop the last days of a log, whose return visits may be missing."""
    delays = steps["later_s"].drop_nulls()
    if delays.is_empty():
        return steps
    longest = float(np.quantile(delays.to_numpy(), _RETURN_DELAY_QUANTILE)) / DAY_S + 1
    return steps.filter((pl.col("last_date") - pl.col("date")).dt.total_days() >= longest)


def _find_commonest_target(steps: pl.DataFrame) -> str:
    """Return the most common next step within a visit."""
    if steps.is_empty():
        return LEAVE
    return next(iter(_count_same_day_targets(steps)))


def _count_same_day_targets(steps: pl.DataFrame) -> dict[str, int]:
    """Count how often customers went on to each service point on the same day, or left the branch.

    Leaving is counted as `LEAVE`. The most common destination comes first.
    """
    to = steps.select(next=pl.when(pl.col("later_s").is_null()).then("next").otherwise(pl.lit(LEAVE)))["next"]
    counts = to.value_counts().sort("count", "next", descending=[True, False])
    return {str(name): int(count) for name, count in counts.iter_rows()}


def _fit_route_rules(steps: pl.DataFrame) -> Iterator[RouteRuleFit]:
    """Yield the fitted rules for where customers go after service.

    There is one rule for everyone, or one per need or segment if they differ significantly.
    """
    target = pl.concat_str(pl.col("later_s").is_not_null().cast(pl.String), "next", "exit", ignore_nulls=True)
    parts = sorted(
        _split_by_routing(steps.with_columns(target=target), ("need", "segment")),
        key=lambda one: one[1].height,
    )
    for names, part in parts[:-1]:
        yield _fit_route_rule(part, names.get("need", ANY), names.get("segment", ANY))
    # The last rule in a map catches all remaining customers, so use it for the largest group.
    yield _fit_route_rule(parts[-1][1], ANY, ANY)


def _split_by_routing(
    steps: pl.DataFrame, columns: tuple[str, ...]
) -> list[tuple[dict[str, str], pl.DataFrame]]:
    """Split log rows into groups of customers who take similar routes through the branch.

    The groups are defined by need and segment, and are as few as possible.
    """
    if all(_has_uniform_routing(steps, column) for column in columns):
        return [({}, steps)]
    splits = []
    for column in columns:
        rest = tuple(other for other in columns if other != column)
        splits.append(
            [
                ({column: name, **names}, part)
                for name, of_name in partition_by_size(steps, column)
                for names, part in _split_by_routing(of_name, rest)
            ]
        )
    return min(splits, key=lambda parts: (len(parts), sum(len(names) for names, _ in parts)))


def _has_uniform_routing(steps: pl.DataFrame, column: str) -> bool:
    """Test whether where customers go next is independent of a log column, such as their segment.

    References
    ----------
    Wilks (1938), for the likelihood-ratio test.
    """
    from scipy import stats  # imported here because it is slower to import than everything else

    kinds, targets = (steps[name].rank("dense").to_numpy() for name in (column, "target"))
    counts = stats.contingency.crosstab(kinds, targets).count
    test = stats.chi2_contingency(counts, correction=False, lambda_="log-likelihood")
    return bool(test.pvalue > _SIGNIFICANCE)


def _fit_route_rule(steps: pl.DataFrame, need: str, segment: str) -> RouteRuleFit:
    """Estimate where one group of customers goes after service.

    The delays of rare return routes are pooled.
    """
    remaining = steps.height
    later = steps.filter(pl.col("later_s").is_not_null())
    rare = later.filter(pl.len().over("next") < MIN_SAMPLE_SIZE)
    returns = []
    for to, part in sorted(partition_by_size(later, "next"), key=itemgetter(0)):
        delay = fit_durations((part if part.height >= MIN_SAMPLE_SIZE else rare)["later_s"].to_numpy())
        returns.append(ReturnVisitFit(to, estimate_share(part.height, remaining), delay, part.height))
        remaining -= part.height
    exits = {}
    for outcome, part in partition_by_size(steps.drop_nulls("exit"), "exit"):
        exits[outcome] = estimate_share(part.height, remaining)
        remaining -= part.height
    same_day = _count_same_day_targets(steps.filter(pl.col("later_s").is_null(), pl.col("exit").is_null()))
    return RouteRuleFit(
        need, segment, tuple(returns), exits, {to: estimate_share(n, remaining) for to, n in same_day.items()}
    )
