"""How long services take, how long people wait before they give up, and how servers differ."""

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
    fit_durations,
    fit_patience,
)
from journeysim.calibration.estimation.presence import BRIEF_GAP_S
from journeysim.units import FloatArray

ANY = ""
"""Stands for all needs or segments that are not named."""
SHORT_SERVICE_S = 10
"""Services that end sooner may be mishaps, such as a server hanging up."""
_MIN_HELD_SHARE = 0.95
"""Share of the times from which on something counts as a rule."""
_MIN_EXPECTED_RENEGES = 5
_MIN_POOLED_RENEGES = 5
"""People who gave up from whom on it is better to take theirs for all than to let all wait for ever."""
_AIC_THRESHOLD = 10.0
"""Difference of AIC from which on one description is taken in place of a simpler one."""


@dataclass(frozen=True)
class ServiceFit:
    """How long a service takes."""

    fitted: DistributionFit  # family and parameters
    # share of services that end at once and follow no family; None where there are none to speak of
    short: IntervalEstimate | None = None
    short_s: float = 0.0  # their mean, seconds

    @property
    def short_share(self) -> float:
        """Share that ends at once, as a map has it."""
        return 0.0 if self.short is None else round(self.short.value, 4)

    def share_below(self, seconds: FloatArray) -> FloatArray:
        """Share of such services that are shorter, those that end at once being the last."""
        share = self.short_share
        others = (1 - share) * self.fitted.share_below(seconds)
        return np.where(seconds < SHORT_SERVICE_S, 1 - share / 2, others) if share else others


def fit_service_by_need(tickets: pl.DataFrame) -> dict[str, dict[str, ServiceFit]]:
    """Service by need, then segment, where those clearly differ; `ANY` stands for all that are not named."""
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
    """A fit for each part that has enough services, where parts clearly differ; else one for all."""
    pooled = fit_service(services["service_s"].to_numpy(), in_minutes=in_minutes)
    enough = [(name, part["service_s"].to_numpy()) for name, part in parts if part.height >= MIN_SAMPLE_SIZE]
    if len(enough) < 2:
        return {ANY: pooled}
    separate = {name: fit_service(seconds, in_minutes=in_minutes) for name, seconds in enough}
    means = [service.fitted.mean_s for service in separate.values()]
    differ = any(mean.low > other.high for mean in means for other in means)
    if not differ and len(separate) == len(parts) and pooled.short is None:
        # Each part of its own costs as many parameters as a family has.
        gain = sum(service.fitted.log_likelihood - 2 for service in separate.values())
        differ = 2 * (gain - pooled.fitted.log_likelihood + 2) >= _AIC_THRESHOLD
    if not differ:
        return {ANY: pooled}
    return separate if len(separate) == len(parts) else {**separate, ANY: pooled}


def fit_service(seconds: FloatArray, *, in_minutes: bool = False) -> ServiceFit:
    """Fit a family; services that end at once are told apart where that describes the records better.

    Parameters
    ----------
    seconds : shape (services,).
    in_minutes : whether times were noted in whole minutes, so that nobody knows what ended at once.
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
    """Patience by segment, then need, as far as enough people gave up.

    Parameters
    ----------
    waited : with ``wait_s``, ``served``, ``segment`` and ``need``.

    Returns
    -------
    A segment of which nobody gave up is left out; one of which few did takes what holds for all.
    """

    def fit_part(part: pl.DataFrame) -> PatienceFit | None:
        return fit_patience(part["wait_s"].to_numpy(), ~part["served"].to_numpy())

    pooled = fit_patience(waited["wait_s"].to_numpy(), ~waited["served"].to_numpy(), _MIN_POOLED_RENEGES)
    if pooled is None:
        return {}
    by_segment: dict[str, dict[str, PatienceFit]] = {}
    for segment, part in partition_by_size(waited, "segment"):
        if part["served"].all():
            continue
        needs = {need: fit_part(of_need) for need, of_need in partition_by_size(part, "need")}
        own = {need: patience for need, patience in needs.items() if patience is not None and len(needs) > 1}
        # Also where each need has its own: what-ifs add needs.
        by_segment[segment] = {**own, ANY: fit_part(part) or pooled}
    return by_segment


def find_non_reneging_lines(waited: pl.DataFrame) -> frozenset[str]:
    """Lines in which nobody gave up, though with the patience of other lines `_MIN_EXPECTED_RENEGES` or more would have.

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
    """How long servers go on working when a customer has gone, as recorded.

    Else it is the gaps between two services of a person while the next customer had been waiting all along.

    Parameters
    ----------
    tickets : by server and start, with ``gap_s`` to the next service and how long its customer had waited.
    """
    if (
        "after_s" in tickets.columns
        and tickets["after_s"].count() >= MIN_SAMPLE_SIZE
        and tickets["after_s"].sum() > 0
    ):
        return ServiceFit(fit_durations(tickets["after_s"].drop_nulls().to_numpy()))
    while_waiting = pl.col("next_wait_s") > pl.col("gap_s")
    gaps = tickets.filter(pl.col("gap_s").is_between(0, BRIEF_GAP_S), while_waiting)["gap_s"].to_numpy()
    return ServiceFit(fit_durations(gaps)) if gaps.size >= MIN_SAMPLE_SIZE and gaps.mean() >= 1 else None


def add_service_gaps(tickets: pl.DataFrame) -> pl.DataFrame:
    """Services by a known server, with the time to his next one and how long its customer had waited.

    The gap begins when he is free: after ``kept_s``, where he stays with a customer who is elsewhere.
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
    """Steps with ``kept_s``: how long the server stayed while the customer was at the next touchpoint.

    That he did is told where somebody else had been waiting for him: if he began nothing until the customer
    was done there, he is kept on this way, always.

    Parameters
    ----------
    steps : with ``visit``, ``step`` and ``place``.

    Returns
    -------
    Also with ``kept_for``, the next touchpoint, where the server is kept; else null.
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
    """Parts of a table by the values of a column, the largest first."""
    parts = [(str(name), part) for (name,), part in frame.partition_by(column, as_dict=True).items()]
    return sorted(parts, key=lambda one: (-one[1].height, one[0]))
