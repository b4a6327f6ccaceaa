"""Estimation of service times, wrap-up times and patience, by need and segment."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.calibration.estimation.likelihoods import (
    MIN_SAMPLE_SIZE,
    DistributionFit,
    IntervalEstimate,
    PatienceFit,
    estimate_share,
    fit_bounded_patience,
    fit_durations,
    fit_patience,
)
from journeysim.calibration.estimation.presence import BRIEF_GAP_S, add_wrap_up_limits
from journeysim.utils.units import FloatArray

ANY = ""
"""Key for all needs or segments that have no entry of their own."""
SHORT_SERVICE_S = 10
"""Services shorter than this may be mishaps, such as an agent hanging up."""
_MIN_HELD_SHARE = 0.95
"""Minimum share of observations in which a server stays with the customer for this to count as a rule."""
_MIN_EXPECTED_RENEGES = 5
_MIN_POOLED_RENEGES = 5
"""Minimum number of abandonments for a pooled patience estimate. With fewer, patience is unlimited."""
_AIC_THRESHOLD = 10.0
"""Minimum improvement in AIC for a model to be preferred to a simpler one."""


@dataclass(frozen=True)
class ServiceFit:
    """A fitted service time distribution, with an optional share of very short services."""

    fitted: DistributionFit  # distribution of the normal services
    # share of very short services, which are modelled separately; None if there are too few to matter
    short: IntervalEstimate | None = None
    short_s: float = 0.0  # mean of the very short services, in seconds

    @property
    def short_share(self) -> float:
        """The share of services that are very short, rounded for writing to a journey map."""
        return 0.0 if self.short is None else round(self.short.value, 4)

    def share_below(self, seconds: FloatArray) -> FloatArray:
        """Return where each service time falls in the fitted distribution, as a quantile.

        Very short services are placed at the top.
        """
        share = self.short_share
        others = (1 - share) * self.fitted.share_below(seconds)
        return np.where(seconds < SHORT_SERVICE_S, 1 - share / 2, others) if share else others


def fit_service_by_need(tickets: pl.DataFrame) -> dict[str, dict[str, ServiceFit]]:
    """Fit service time distributions for each type of customer request and customer segment.

    Services are split by need and then by segment. They are pooled under `ANY` unless they clearly differ.
    """
    known = tickets.filter(pl.col("service_s").is_not_null()).select("need", "segment", "service_s")
    if known.is_empty():
        return {}
    in_minutes = bool((known["service_s"].to_numpy() % 60 == 0).all())
    services = {}
    for need, service in _fit_pooled_or_separate(
        known, partition_by_size(known, "need"), in_minutes=in_minutes
    ).items():
        own = known if need == ANY else known.filter(pl.col("need") == need)
        segments = partition_by_size(own, "segment")
        services[need] = (
            _fit_pooled_or_separate(own, segments, in_minutes=in_minutes)
            if len(segments) > 1
            else {ANY: service}
        )
    return services


def _fit_pooled_or_separate(
    services: pl.DataFrame, parts: Sequence[tuple[str, pl.DataFrame]], *, in_minutes: bool
) -> dict[str, ServiceFit]:
    """Fit a service time distribution per customer group, or a shared one if the groups are alike.

    Only groups that are large enough are fitted separately.
    """
    pooled = fit_service(services["service_s"].to_numpy(), in_minutes=in_minutes)
    enough = [(name, part["service_s"].to_numpy()) for name, part in parts if part.height >= MIN_SAMPLE_SIZE]
    if len(enough) < 2:
        return {ANY: pooled}
    separate = {name: fit_service(seconds, in_minutes=in_minutes) for name, seconds in enough}
    means = [service.fitted.mean_s for service in separate.values()]
    differ = any(mean.low > other.high for mean in means for other in means)
    if not differ and len(separate) == len(parts) and pooled.short is None:
        # Under AIC, each separate fit is penalised for the 2 parameters of its distribution.
        gain = sum(service.fitted.log_likelihood - 2 for service in separate.values())
        differ = 2 * (gain - pooled.fitted.log_likelihood + 2) >= _AIC_THRESHOLD
    if not differ:
        return {ANY: pooled}
    return separate if len(separate) == len(parts) else {**separate, ANY: pooled}


def fit_service(seconds: FloatArray, *, in_minutes: bool = False) -> ServiceFit:
    """Fit a service time distribution, modelling very short services separately if that fits better.

    Parameters
    ----------
    seconds : service times, of shape (services,).
    in_minutes : whether times were recorded in whole minutes, so that very short services cannot be
        identified.
    """
    whole = fit_durations(seconds)
    short = seconds < SHORT_SERVICE_S
    count, n = int(short.sum()), seconds.size
    if in_minutes or count < MIN_SAMPLE_SIZE or n - count < MIN_SAMPLE_SIZE:
        return ServiceFit(whole)
    rest = fit_durations(seconds[~short])
    mixture_likelihood = (
        rest.log_likelihood
        + (n - count) * math.log1p(-count / n)
        + count * math.log(count / n / SHORT_SERVICE_S)
    )
    if 2 * (mixture_likelihood - whole.log_likelihood) < _AIC_THRESHOLD:
        return ServiceFit(whole)
    return ServiceFit(rest, estimate_share(count, n), float(np.maximum(seconds[short], 0.5).mean()))


def fit_patience_by_segment(waited: pl.DataFrame) -> dict[str, dict[str, PatienceFit]]:
    """Estimate how long each type of customer will wait before abandoning the queue.

    Customers are split by segment and then by need, wherever there are enough abandonments.

    Parameters
    ----------
    waited : with ``wait_s``, ``served``, ``segment``, ``need`` and optionally ``left_earlier``; see
        `bound_no_show_waits`.

    Returns
    -------
    The fits. A segment without abandonments is omitted, and one with only a few gets the pooled fit.
    """

    def fit_part(part: pl.DataFrame, min_reneged: int = MIN_SAMPLE_SIZE) -> PatienceFit | None:
        wait_s, reneged = part["wait_s"].to_numpy(), ~part["served"].to_numpy()
        if "left_earlier" in part.columns and part["left_earlier"].any():
            return fit_bounded_patience(wait_s, reneged, part["left_earlier"].to_numpy(), min_reneged)
        return fit_patience(wait_s, reneged, min_reneged)

    pooled = fit_part(waited, _MIN_POOLED_RENEGES)
    if pooled is None:
        return {}
    by_segment: dict[str, dict[str, PatienceFit]] = {}
    for segment, part in partition_by_size(waited, "segment"):
        if part["served"].all():
            continue
        needs = {need: fit_part(of_need) for need, of_need in partition_by_size(part, "need")}
        own = {need: patience for need, patience in needs.items() if patience is not None and len(needs) > 1}
        # Add a default even if every need has its own fit, because what-ifs can add needs.
        by_segment[segment] = {**own, ANY: fit_part(part) or pooled}
    return by_segment


def find_non_reneging_lines(waited: pl.DataFrame) -> frozenset[str]:
    """Find the queues that customers never abandon.

    A queue qualifies only if the other queues suggest that some customers would have left.

    At least `_MIN_EXPECTED_RENEGES` abandonments must have been expected.

    Parameters
    ----------
    waited : with ``wait_s``, ``served`` and ``line``.
    """
    lines = waited.group_by("line").agg(pl.col("wait_s").sum(), gave_up=(~pl.col("served")).sum())
    others = lines.filter(pl.col("gave_up") > 0)
    if others.is_empty():
        return frozenset()
    mean_patience_s = float(others["wait_s"].sum()) / float(others["gave_up"].sum())
    return frozenset(
        lines.filter(pl.col("gave_up") == 0, pl.col("wait_s") >= _MIN_EXPECTED_RENEGES * mean_patience_s)[
            "line"
        ]
    )


def fit_wrap_up(tickets: pl.DataFrame) -> ServiceFit | None:
    """Fit the wrap-up time, during which a server remains busy after the customer has left.

    Recorded wrap-up times are used if available. Otherwise, wrap-up is estimated from the gaps between a
    server's services during which the next customer was waiting; see `add_wrap_up_limits`.

    Parameters
    ----------
    tickets : sorted by server and start, with ``gap_s`` (time to the next service) and ``next_wait_s`` (the
        next customer's wait).
    """
    if (
        "after_s" in tickets.columns
        and tickets["after_s"].count() >= MIN_SAMPLE_SIZE
        and tickets["after_s"].sum() > 0
    ):
        return ServiceFit(fit_durations(tickets["after_s"].drop_nulls().to_numpy()))
    # Requiring a wait throughout the gap would miss long wrap-ups, during which colleagues clear the queue.
    while_waiting = pl.col("next_wait_s") > pl.col("gap_s").clip(upper_bound=BRIEF_GAP_S)
    is_wrap_up = pl.col("gap_s").is_between(0, pl.col("longest_wrap_up_s"))
    gaps = add_wrap_up_limits(tickets).filter(is_wrap_up, while_waiting)["gap_s"].to_numpy()
    return ServiceFit(fit_durations(gaps)) if gaps.size >= MIN_SAMPLE_SIZE and gaps.mean() >= 1 else None


def add_service_gaps(tickets: pl.DataFrame) -> pl.DataFrame:
    """Add a log column with the time between each service and the same server's next service.

    The next customer's wait is also added. Only services with a known server are returned.

    The gap starts when the server is free, which is after ``kept_s`` if the server follows the customer to
    another touchpoint.
    """
    following = pl.col("started", "wait_s").shift(-1).over("date", "server")
    return (
        tickets.filter(pl.col("served"), pl.col("server").is_not_null())
        .sort("date", "server", "started")
        .with_columns(following.name.prefix("next_"))
        .with_columns(
            gap_s=(pl.col("next_started") - pl.col("ended")).dt.total_milliseconds() / 1000 - pl.col("kept_s")
        )
    )


def add_held_servers(steps: pl.DataFrame) -> pl.DataFrame:
    """Add a log column for the time that staff spent accompanying a customer to another service point.

    The column is named ``kept_s``.

    This is inferred from occasions when another customer was waiting. If the server consistently started
    nothing until the first customer had finished at the next touchpoint, the server is assumed always to be
    held on that route.

    Parameters
    ----------
    steps : with ``visit``, ``step`` and ``place``.

    Returns
    -------
    The steps with ``kept_s`` and ``kept_for``, which is the next touchpoint if the server is held and
    otherwise null.
    """
    following = pl.col("place", "ended").shift(-1).over("visit").name.prefix("then_")
    ordered = steps.with_columns(kept_s=pl.lit(0.0)).sort("visit", "step").with_columns(following)
    stays = (pl.col("then_ended") - pl.col("ended")).dt.total_milliseconds() / 1000
    ordered = ordered.with_columns(stays_s=stays)
    awaited = add_service_gaps(ordered).filter(
        pl.col("stays_s") > 0, pl.col("next_wait_s") >= pl.col("gap_s")
    )
    held_routes = (
        awaited.group_by("place", "then_place")
        .agg(n=pl.len(), stayed=(pl.col("gap_s") >= pl.col("stays_s") - 1).mean())
        .filter(pl.col("n") >= MIN_SAMPLE_SIZE, pl.col("stayed") >= _MIN_HELD_SHARE)
        .select("place", "then_place", kept_for="then_place")
    )
    held_s = pl.when(pl.col("kept_for").is_not_null()).then(pl.col("stays_s").clip(0)).fill_null(0.0)
    return (
        ordered.join(held_routes, on=["place", "then_place"], how="left", maintain_order="left")
        .with_columns(kept_s=held_s)
        .drop("then_place", "then_ended", "stays_s")
        .sort("arrived", maintain_order=True)
    )


def partition_by_size(frame: pl.DataFrame, column: str) -> list[tuple[str, pl.DataFrame]]:
    """Split a table by the values of a column and return the groups, largest first."""
    parts = [(str(name), part) for (name,), part in frame.partition_by(column, as_dict=True).items()]
    return sorted(parts, key=lambda one: (-one[1].height, one[0]))
