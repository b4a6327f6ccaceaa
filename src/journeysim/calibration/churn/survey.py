"""Estimation of the acceptable wait, and of the score that counts as satisfied, from ratings of visits.

A visit's score depends on its wait only through the ratio of the wait to the customer's acceptable wait. One
short simulation of the branch, scored at a grid of these ratios, therefore predicts the share of satisfied
customers for any lognormal distribution of acceptable waits and any threshold. A likelihood picks them.

Ratings cannot show whether customers accept little or overestimate how long they waited, since both give the
same scores. The acceptable wait is therefore fitted for a fixed ``waiting.overestimation``, and neither is
sampled.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.branch.batches import SimulatedDays
from journeysim.branch.model.day_plan import list_ordinary_days
from journeysim.branch.sampling.streams import DrawId, RandomStreams, lognormal_quantile
from journeysim.branch.simulate import simulate_batches
from journeysim.calibration.estimation.likelihoods import estimate_share
from journeysim.experience.perception import compile_experience
from journeysim.experience.visits import score_visits
from journeysim.journey.schema.model import Journey
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.tables.labels import fold_label
from journeysim.utils.units import TICKS_PER_MINUTE, BoolArray, FloatArray, IntArray

MIN_ANSWERS = 200
"""Number of ratings needed to fit an acceptable wait, overall or for one segment."""
_RATIO_EDGES = np.geomspace(0.05, 4, 24)
"""Boundaries of the cells of wait / acceptable wait."""
_RATIOS = np.sqrt(np.append(0.0125, _RATIO_EDGES) * np.append(_RATIO_EDGES, 16))
"""The ratio at which each cell is scored."""
_THRESHOLDS = np.linspace(-1, 1, 21)
_SIMULATED_VISITS, _MAX_DAYS = 100_000, 1000
_BAND_EDGES_MIN = np.array([1.0, 3, 6, 10, 15])
_MIN_BAND_SIZE = 30


@dataclass(frozen=True)
class SurveyFit:
    """The acceptable waits and the threshold that reproduce a bank's ratings of visits.

    Attributes
    ----------
    medians_min : the median acceptable wait of each of the map's segments, in minutes.
    sigma : the standard deviation of its logarithm.
    satisfied_score : the visit score from which a customer counts as satisfied.
    bands : a table with one row per band of waits: ``from_min``, the mean ``wait_min``, the number of
        ``answers``, the ``recorded`` share of satisfied customers with its 95% interval from ``low`` to
        ``high``, and the ``simulated`` share, which is null if the map has few such waits.
    """

    medians_min: Mapping[str, float]
    sigma: float
    satisfied_score: float
    bands: pl.DataFrame


@dataclass(frozen=True)
class _Sample:
    """Simulated days of a branch, which can be scored again with other acceptable waits."""

    journey: Journey
    behaviour: Behaviour
    batches: tuple[SimulatedDays, ...]

    @classmethod
    def simulate(cls, journey: Journey, behaviour: Behaviour) -> _Sample:
        """Simulate enough days for a precise curve of satisfaction against the wait."""
        batches: list[SimulatedDays] = []
        for batch in simulate_batches(journey, list_ordinary_days(journey, _MAX_DAYS), RandomStreams(1, 0)):
            batches.append(batch)
            if sum(each.arrivals.tick.size for each in batches) > _SIMULATED_VISITS:
                break
        return cls(journey, behaviour, tuple(batches))

    def score(
        self, get_acceptable_min: Callable[[FloatArray, IntArray], FloatArray]
    ) -> tuple[FloatArray, FloatArray]:
        """Return the served visits' waits and scores, given acceptable waits by wait and segment."""
        waits, scores = [], []
        for batch in self.batches:
            experience, steps = compile_experience(self.journey, batch.plan, self.behaviour), batch.steps
            queued = steps.compute_waits() * (steps.joined_queue & ~experience.is_back[steps.touchpoint])
            wait_min = np.bincount(steps.visit, queued, batch.arrivals.tick.size) / TICKS_PER_MINUTE
            ticks = (get_acceptable_min(wait_min, batch.arrivals.segment) * TICKS_PER_MINUTE).astype(np.int64)
            scored = score_visits(batch.plan, experience, batch.arrivals, ticks, steps, RandomStreams(1, 0))
            is_rated = scored.served & (np.bincount(steps.visit, steps.joined_queue, wait_min.size) > 0)
            waits.append(wait_min[is_rated])
            scores.append(scored.score[is_rated])
        return np.concatenate(waits), np.concatenate(scores)


def fit_survey(answers: pl.DataFrame, journey: Journey, behaviour: Behaviour) -> SurveyFit | None:
    """Fit the acceptable waits and the threshold for satisfaction, or return None if the map has no waits.

    Parameters
    ----------
    answers : one row per rating, with ``wait_min``, ``satisfied`` and ``segment``. Each of the map's
        segments with at least `MIN_ANSWERS` gets its own median, and the others share one.
    """
    from scipy.interpolate import PchipInterpolator
    from scipy.optimize import minimize
    from scipy.special import ndtr

    sample = _Sample.simulate(journey, behaviour)
    segments = list(journey.segments)
    shares = _tabulate_satisfied_shares(sample)
    if shares is None:
        return None
    satisfied_at = PchipInterpolator(_THRESHOLDS, shares, axis=1)
    names = answers["segment"].fill_null("").map_elements(fold_label, pl.String)
    own = [name for name in segments if (names == fold_label(name)).sum() >= MIN_ANSWERS]
    group = names.replace_strict([fold_label(name) for name in own], range(len(own)), default=len(own))
    cells = (
        answers.group_by(wait=pl.col("wait_min").round(1), group=group.cast(pl.Int64))
        .agg(yes=pl.col("satisfied").sum(), no=(~pl.col("satisfied")).sum())
        .sort("group", "wait")
    )
    wait, group_of, yes, no = (cells[name].to_numpy() for name in ("wait", "group", "yes", "no"))
    # Most ratings follow short waits and would decide the fit alone, but options are judged by long waits.
    edges = _choose_band_edges(answers["wait_min"].to_numpy())
    band = np.searchsorted(edges, wait)
    weight = np.maximum(np.bincount(band, yes + no), MIN_ANSWERS)[band] ** -0.5
    log_ratio = np.log(_RATIO_EDGES) - np.log(np.maximum(wait, 1e-9))[:, None]

    def compute_loss(theta: FloatArray) -> float:
        threshold, log_sigma, log_median = theta[0], theta[1], theta[2:][group_of]
        below = ndtr((log_ratio + log_median[:, None]) / np.exp(log_sigma))
        by_cell = satisfied_at(threshold)
        after_wait = (np.diff(below, axis=1, prepend=0.0, append=1.0) * by_cell[1:]).sum(axis=1)
        share: FloatArray = np.where(wait > 0, after_wait, by_cell[0])
        share = share.clip(0.01, 0.99)
        return -float((weight * (yes * np.log(share) + no * np.log1p(-share))).sum())

    start = float(np.log(max(answers["wait_min"].to_numpy().mean(), 0.05) * 4))
    medians = len(own) + 1
    bounds = [(-0.9, 0.9), (-2.5, 0.7), *[(start - 3, start + 3)] * medians]
    theta = minimize(compute_loss, [0.0, -0.7, *[start] * medians], bounds=bounds).x
    threshold = round(float(theta[0]), 3)
    sigma = round(float(np.exp(theta[1])), 3)
    by_group = theta[2:]
    if (group_of == len(own)) @ (yes + no) < MIN_ANSWERS:
        by_group[-1] = np.average(by_group[group_of], weights=yes + no)
    groups = [own.index(name) if name in own else -1 for name in segments]
    median = np.exp(by_group[groups]).round(2)

    def draw_acceptable_min(wait_min: FloatArray, segment: IntArray) -> FloatArray:
        visit = np.arange(wait_min.size)
        u = RandomStreams(1, 0).uniforms("survey", DrawId.of(visit, 0, np.zeros_like(visit)))
        return median[segment] * lognormal_quantile(u, 1.0, sigma)

    simulated_wait, score = sample.score(draw_acceptable_min)
    bands = _compare_bands(answers, edges, simulated_wait, score >= threshold)
    return SurveyFit(dict(zip(segments, median.tolist(), strict=True)), sigma, threshold, bands)


def _tabulate_satisfied_shares(sample: _Sample) -> FloatArray | None:
    """Return the share of visits that reach each threshold: without a wait, then for each of `_RATIOS`."""
    by_ratio = [
        sample.score(lambda wait_min, _, ratio=ratio: np.where(wait_min > 0, wait_min / ratio, 1.0))  # type: ignore[misc]
        for ratio in _RATIOS
    ]
    has_waited = by_ratio[0][0] > 0
    if has_waited.sum() < MIN_ANSWERS:
        return None
    without_wait = by_ratio[0][1][~has_waited if (~has_waited).sum() >= MIN_ANSWERS else has_waited]
    scores = [without_wait, *(score[has_waited] for _, score in by_ratio)]
    return np.array([(score[:, None] >= _THRESHOLDS).mean(axis=0) for score in scores])


def _choose_band_edges(wait_min: FloatArray) -> FloatArray:
    """Return the boundaries of the bands of waits, which are narrower if waits are short, as on a phone."""
    return _BAND_EDGES_MIN / (1 if np.quantile(wait_min, 0.95) > _BAND_EDGES_MIN[1] else 6)


def _compare_bands(
    answers: pl.DataFrame, edges: FloatArray, wait_min: FloatArray, is_satisfied: BoolArray
) -> pl.DataFrame:
    """Build `SurveyFit.bands` from the ratings and the simulated visits."""
    recorded_min, rows = answers["wait_min"].to_numpy(), []
    for band, start in enumerate((0.0, *edges)):
        rated = answers.filter(np.searchsorted(edges, recorded_min) == band)
        simulated = is_satisfied[np.searchsorted(edges, wait_min) == band]
        if rated.height >= _MIN_BAND_SIZE:
            share = estimate_share(int(rated["satisfied"].sum()), rated.height)
            in_model = float(simulated.mean()) if simulated.size >= _MIN_BAND_SIZE else None
            rows.append(
                (start, rated["wait_min"].mean(), share.n, share.value, share.low, share.high, in_model)
            )
    names = "from_min", "wait_min", "answers", "recorded", "low", "high", "simulated"
    return pl.DataFrame(rows, dict.fromkeys(names, pl.Float64) | {"answers": pl.Int64}, orient="row")
