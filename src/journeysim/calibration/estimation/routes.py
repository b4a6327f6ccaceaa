"""Where customers go on to: routes, failures and returns on later days, from logs with a row a step."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from operator import itemgetter

import numpy as np
import polars as pl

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
"""Stands, as in a map, for customers who go home."""
_RETURN_DELAY_QUANTILE = 0.98
"""Share of those who come again who must have had the time to, for a step to count."""
_SIGNIFICANCE = 0.001
"""Probability of differences as large by chance, below which needs or segments get routes of their own."""
_IS_UNNAMED_EXIT = (pl.col("next") == LEAVE) & pl.col("exit").is_null()


@dataclass(frozen=True)
class ReturnVisitFit:
    """Customers whose case goes on at a touchpoint on a later day."""

    to: str  # the touchpoint
    share: IntervalEstimate  # of those who are left when the returns before it are taken away
    delay: DistributionFit  # until then, in seconds
    count: int  # cases that took this route

    @property
    def is_pooled(self) -> bool:
        """Whether the delay was fitted to several rare routes together."""
        return self.delay.mean_s.n > self.count


@dataclass(frozen=True)
class RouteRuleFit:
    """Where some customers go on to when they were served."""

    # need, segment: whose way it is; `ANY`: of all who are not named
    need: str
    segment: str
    returns: tuple[ReturnVisitFit, ...]  # those who come again on a later day
    # by outcome, the share that ends with it, of the cases that the returns and earlier exits leave
    exits: dict[str, IntervalEstimate]
    to: dict[str, IntervalEstimate]  # shares of the others by touchpoint, or `LEAVE`


@dataclass(frozen=True)
class RoutingFit:
    """Ways on from a touchpoint."""

    ways: tuple[RouteRuleFit, ...] = ()  # the last one is that of everybody who is not named before
    fails: IntervalEstimate | None = None  # share of services that failed
    # where most of those go who failed, gave up, did not join or found no room, by key of a map; without
    # those who go home
    otherwise: Mapping[str, str] = field(default_factory=dict)
    cut_short: bool = False  # whether the log ends too soon after most steps to tell who comes again


@dataclass(frozen=True)
class BalkingFit:
    """When customers do not join a line."""

    room: int | None = None  # most who can wait; None: nobody found the line full
    # how many were waiting at least when somebody did not join of himself; None: everybody joined
    at_length: int | None = None
    share: IntervalEstimate | None = None  # of those who saw so many or more and had room, who did not join


def fit_balking(steps: pl.DataFrame) -> BalkingFit:
    """When customers did not join a line.

    Parameters
    ----------
    steps : of that line, with ``turned`` (``balked``, ``rejected`` or null) and ``seen``, the number waiting.
    """
    rejected = steps.filter(pl.col("turned") == "rejected")["seen"].to_list()
    balked = steps.filter(pl.col("turned") == "balked")["seen"].to_list()
    room = min(rejected, default=None)
    if not balked:
        return BalkingFit(room)
    saw_as_many = steps.filter(pl.col("seen") >= min(balked), pl.col("turned").fill_null("") != "rejected")
    return BalkingFit(room, min(balked), estimate_share(len(balked), saw_as_many.height))


def add_next_steps(steps: pl.DataFrame) -> pl.DataFrame:
    """Steps with where each led: ``next``, a touchpoint or `LEAVE`, and ``later_s`` for one on a later day.

    The last step of a case has its outcome, if the log names one, in ``exit``.

    Parameters
    ----------
    steps : with ``case``, ``visit``, ``arrived`` and ``place``.
    """
    ordered = steps.sort("case", "arrived", "step")
    following = pl.col("place").shift(-1).over("case")
    same_visit = pl.col("visit").shift(-1).over("case") == pl.col("visit")
    days = (pl.col("date").shift(-1).over("case") - pl.col("date")).dt.total_days()
    outcome = pl.lit(None, pl.String)
    if CASE_OUTCOME in steps.columns:
        outcome = pl.col(CASE_OUTCOME).drop_nulls().last().over("case")
    return ordered.with_columns(
        next=following.fill_null(LEAVE),
        exit=pl.when(following.is_null()).then(outcome),
        # A map rounds delays up to whole days, so that a day stands for anything above none and up to one.
        later_s=pl.when(~same_visit.fill_null(value=True)).then((days - 0.5).clip(0.5) * DAY_S),
    )


def fit_routing(steps: pl.DataFrame) -> RoutingFit:
    """Ways on from one touchpoint.

    Parameters
    ----------
    steps : of that touchpoint, from `add_next_steps`, with ``served``, ``failed``, ``need``, ``segment`` and
        ``last_date``, on which the log ends.
    """
    early = select_uncensored(steps)
    cut_short = 2 * early.height <= steps.height
    # Dropping the late steps corrects a bias, but must not cost a route that only they took.
    only_late = steps.filter(~_IS_UNNAMED_EXIT).join(
        early, on=["next", "exit"], how="anti", nulls_equal=True, maintain_order="left"
    )
    served = (steps if cut_short else pl.concat([early, only_late])).filter("served")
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
        for key, part in ({"if_failed": failed, "if_reneged": reneged} | turned).items()
    }
    otherwise = {key: touchpoint for key, touchpoint in to.items() if touchpoint != LEAVE}
    return RoutingFit(rules, fails, otherwise, cut_short)


def select_uncensored(steps: pl.DataFrame) -> pl.DataFrame:
    """Steps after which nearly all who come again did so before the log ends; all where nobody does."""
    delays = steps["later_s"].drop_nulls()
    if delays.is_empty():
        return steps
    longest = float(np.quantile(delays.to_numpy(), _RETURN_DELAY_QUANTILE)) / DAY_S + 1
    return steps.filter((pl.col("last_date") - pl.col("date")).dt.total_days() >= longest)


def _find_commonest_target(steps: pl.DataFrame) -> str:
    """Where most of some customers went at once."""
    if steps.is_empty():
        return LEAVE
    return next(iter(_count_same_day_targets(steps)))


def _count_same_day_targets(steps: pl.DataFrame) -> dict[str, int]:
    """How many went on to each touchpoint on the same day, or to `LEAVE`, most first."""
    to = steps.select(next=pl.when(pl.col("later_s").is_null()).then("next").otherwise(pl.lit(LEAVE)))["next"]
    counts = to.value_counts().sort("count", "next", descending=[True, False])
    return {str(name): int(count) for name, count in counts.iter_rows()}


def _fit_route_rules(steps: pl.DataFrame) -> Iterator[RouteRuleFit]:
    """Ways of all together, or of needs or segments where those differ by more than chance."""
    target = pl.concat_str(pl.col("later_s").is_not_null().cast(pl.String), "next", "exit", ignore_nulls=True)
    parts = sorted(
        _split_by_routing(steps.with_columns(target=target), ("need", "segment")),
        key=lambda one: one[1].height,
    )
    for names, part in parts[:-1]:
        yield _fit_route_rule(part, names.get("need", ANY), names.get("segment", ANY))
    # The last line of a map's rules takes everybody who is left: the largest part.
    yield _fit_route_rule(parts[-1][1], ANY, ANY)


def _split_by_routing(
    steps: pl.DataFrame, columns: tuple[str, ...]
) -> list[tuple[dict[str, str], pl.DataFrame]]:
    """Parts that go the same ways, with the needs and segments that tell them apart; as few as possible."""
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
    """Whether those of different values of a column go the same ways, but for chance.

    References
    ----------
    Wilks (1938), for the likelihood-ratio test.
    """
    from scipy import stats  # takes longer to import than all else here

    kinds, targets = (steps[name].rank("dense").to_numpy() for name in (column, "target"))
    counts = stats.contingency.crosstab(kinds, targets).count
    test = stats.chi2_contingency(counts, correction=False, lambda_="log-likelihood")
    return bool(test.pvalue > _SIGNIFICANCE)


def _fit_route_rule(steps: pl.DataFrame, need: str, segment: str) -> RouteRuleFit:
    """Estimate the rules for some steps; routes to a later day with few cases share one fitted delay."""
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
