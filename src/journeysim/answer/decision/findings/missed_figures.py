"""The figures that the bank has entered and to which the baseline is fitted, but which it clearly misses."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np

from journeysim.answer.decision.records import Finding
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.market.dynamics.warm_up import is_churn_entered
from journeysim.market.parameters.behaviour import UNKNOWN, Behaviour
from journeysim.market.parameters.hazard_ratio import HAZARD_RATIO_NAME, HAZARD_RATIO_PATH, RatioInterval
from journeysim.market.parameters.survey import (
    NEW_CUSTOMERS,
    QUESTIONS,
    RECOMMENDED,
    SURVEY_PATH_PREFIX,
    WARNED,
)
from journeysim.market.projection.planned_changes import count_unchanged_months
from journeysim.market.retention.churn import SERVICE_REASONS
from journeysim.market.retention.tenure import group_entered_segments, solve_tenure_curves
from journeysim.market.settings import MONTHS_PER_YEAR, Market
from journeysim.utils.units import FloatArray

SURVEY_LINKS = {RECOMMENDED: "telling", WARNED: "telling", NEW_CUSTOMERS: "choosing"}
_STANDARD_ERRORS = 2
_SHARE_TOLERANCE = 0.2
"""The part of p (1 - p) by which a share p may be missed: 1.8 points at 10%, and 5 at 50%."""
_NPS_TOLERANCE, _STAR_TOLERANCE, _RATIO_TOLERANCE = 0.05, 0.2, 0.01
_STAR_NOISE = 0.4
"""The standard deviation of a rating that rests on a handful of reviews."""


@dataclass(frozen=True)
class EnteredFigure:
    """A figure that the bank has entered, beside the baseline's values of it."""

    path: str
    link: str  # what the answer otherwise credits to the bank's data, if anything; see `find_links`
    entered: float
    simulated: FloatArray  # shape (replications,)
    tolerance: float  # the largest gap that does not matter
    noise: float = 0.0  # the least standard deviation by chance, which few replications cannot show
    drawn: FloatArray | None = None  # each replication's own target, if the figure is sampled
    is_share: bool = False

    @property
    def is_missed(self) -> bool:
        """Whether the gap exceeds the tolerance by more than chance and parameter sampling explain."""
        gaps = self.simulated - (self.entered if self.drawn is None else self.drawn)
        gaps = gaps[np.isfinite(gaps)]
        if not gaps.size:
            return False
        deviation = max(self.noise, gaps.std(ddof=1) if gaps.size > 1 else 0.0)
        gap = min(abs(gaps.mean()), abs(self.reached - self.entered))
        return bool(gap > self.tolerance + _STANDARD_ERRORS * deviation / math.sqrt(gaps.size))

    @property
    def reached(self) -> float:
        """The baseline's mean."""
        return float(np.nanmean(self.simulated))


def find_missed_figures(card: Scorecard) -> Iterator[Finding]:
    """Yield one warning about all the entered figures that the baseline clearly misses.

    A miss is clear if it exceeds a tolerance by two standard errors: 0.2 p (1 - p) for a share p, 5 points of
    NPS, 0.2 stars, or half of a hazard ratio's interval but at least 0.01. The comparison covers the first
    year, and ends at the baseline's first event, new rival, or start or end of a programme. A baseline with
    ``new_customers`` is not checked, nor is an ``annual_rate`` that is sampled or stands beside ``tenures``.
    """
    figures = tuple(
        Finding.of(
            "missed_share" if each.is_share else "missed_number",
            key=each.path,
            entered=each.entered,
            reached=each.reached,
        )
        for each in _list_entered_figures(card)
        if each.is_missed
    )
    if figures:
        yield Finding.of("missed_figures", figures=figures)


def list_missed_links(card: Scorecard) -> list[str]:
    """Return the links that must not be credited to the bank's data, because their figure is missed."""
    return [each.link for each in _list_entered_figures(card) if each.is_missed]


def _list_entered_figures(card: Scorecard) -> list[EnteredFigure]:
    """List the figures that can be compared. They describe today, so a planned change ends the comparison."""
    today = card.run.scenario.baseline_option
    if today.market is None or today.new_customers or not (months := count_unchanged_months(today.market)):
        return []
    baseline = _Baseline(card, today.market, today.behaviour, months)
    with np.errstate(all="ignore"):  # a segment may be empty
        return [
            *baseline.read_survey(),
            *baseline.read_churn(),
            *baseline.read_churn_rules(),
            *baseline.read_ratings(),
        ]


@dataclass(frozen=True)
class _Baseline:
    """The baseline's results, measured as the entered figures are defined."""

    card: Scorecard
    market: Market
    behaviour: Behaviour
    unchanged_months: int

    @property
    def months(self) -> int:
        """The number of months that stand for today."""
        return min(self.unchanged_months, MONTHS_PER_YEAR)

    def read_survey(self) -> Iterator[EnteredFigure]:
        """Yield the figures of the survey of word of mouth.

        The share of new customers who come by recommendation is measured over the whole run, and only if that
        has no planned change. Otherwise it counts as missed only if the fit cannot reach it, as do the shares
        who talk.
        """
        if self.market.survey:
            for key, share in self.market.survey.figures.items():
                # New customers' reasons are stored only for the whole horizon, and talkers only by the fit.
                is_measured = key == NEW_CUSTOMERS and self.unchanged_months == self.market.months
                metric = "acquired_by_word_of_mouth_fraction" if is_measured else QUESTIONS[key].metric
                figure = self._compare_share(
                    SURVEY_PATH_PREFIX + key, SURVEY_LINKS[key], share, self._read(metric)
                )
                yield replace(figure, drawn=self.card.uncertain_values.get(key))

    def read_churn(self) -> Iterator[EnteredFigure]:
        """Yield the share of today's customers who leave in a year, overall or by segment."""
        market = self.market
        curves = solve_tenure_curves(market, self.behaviour.churn)
        for group in group_entered_segments(market):
            names = [market.segments[number] for number in group]
            initial = self._read("customer_months", 1, "segment", names)
            kept = self._read("retained", self.months, "segment", names) / initial
            # Churn falls as customers settle in, so part of a year is completed along the tenure curve.
            so_far, in_year = np.log(
                curves[group[0]].retained_share(np.array([self.months, MONTHS_PER_YEAR]))
            )
            churn = 1 - kept ** (in_year / so_far)
            path = "market.churn_per_year" + ("" if market.is_churn_overall else f".{names[0]}")
            yield self._compare_share(path, "churn_level", market.churn_per_year[names[0]], churn, names)

    def read_churn_rules(self) -> Iterator[EnteredFigure]:
        """Yield the figures under ``behaviour.churn``, unless another figure overrides them."""
        market, rules, sampled = self.market, self.behaviour.churn, self.card.uncertain_values
        names = [name for name in market.segments if name not in market.churn_per_year]
        is_fixed = is_churn_entered(self.behaviour, "annual_rate") and "leaving" not in sampled
        if is_fixed and names and not market.tenures:  # the rate describes the steady state
            lost, at_risk = (self._average(each, "segment", names) for each in ("lost", "customer_months"))
            churn = 1 - (1 - lost / at_risk) ** MONTHS_PER_YEAR
            path = "behaviour.churn.annual_rate"
            yield self._compare_share(path, "churn_level", float(rules.annual_rate), churn, names)
        if ratio := RatioInterval.parse(rules.hazard_ratio_per_minute):
            yield EnteredFigure(
                f"behaviour.{HAZARD_RATIO_PATH}",
                "churn_effect",
                ratio.compute_quantile(),
                self._read("hazard_ratio_per_minute"),
                max(_RATIO_TOLERANCE, (ratio.high - ratio.low) / 2),
                drawn=sampled.get(HAZARD_RATIO_NAME),
            )
        elif rules.for_service != UNKNOWN and "churn.for_service" in self.behaviour.known:
            share = self._average("lost", "reason", SERVICE_REASONS) / self._average("lost")
            yield self._compare_share("behaviour.churn.for_service", "", float(rules.for_service), share)

    def read_ratings(self) -> Iterator[EnteredFigure]:
        """Yield the share of satisfied customers, the NPS and the star rating."""
        survey, reviews = self.behaviour.survey, self.market.word_of_mouth.reviews
        if survey.satisfied != UNKNOWN:
            satisfied = self._average("satisfied_fraction")
            yield self._compare_share("behaviour.survey.satisfied", "", float(survey.satisfied), satisfied)
        if survey.promoter_score != UNKNOWN:
            path, score = "behaviour.survey.promoter_score", self._average("net_promoter_score")
            noise = 1 / math.sqrt(self._count_customers())
            yield EnteredFigure(path, "", float(survey.promoter_score), score, _NPS_TOLERANCE, noise)
        if reviews is not None and reviews.rating is not None:
            path, stars = "market.word_of_mouth.reviews.rating", self._average("rating_stars")
            yield EnteredFigure(path, "", reviews.rating, stars, _STAR_TOLERANCE, _STAR_NOISE)

    def _compare_share(
        self, path: str, link: str, entered: float, simulated: FloatArray, segments: Sequence[str] = ()
    ) -> EnteredFigure:
        customers = self._count_customers(segments)
        variance = max(entered * (1 - entered), 1 / customers)  # even 0% is open to chance
        noise = math.sqrt(variance / customers)
        return EnteredFigure(
            path, link, entered, simulated, _SHARE_TOLERANCE * variance, noise, is_share=True
        )

    def _count_customers(self, segments: Sequence[str] = ()) -> float:
        initial = self._read("customer_months", 1, "segment", segments or self.market.segments)
        return max(float(initial.mean()), 1.0)

    def _read(
        self, metric: str, month: int = 0, scope: str = "all", names: Iterable[str] = ("",)
    ) -> FloatArray:
        """Return each replication's sum of a metric over some names, or NaN if the run lacks it."""
        table, option = self.card.run._sample_table, self.card.baseline.name
        parts = [table.get(option, MetricKey(scope, name, metric, month)).values for name in names]
        return np.asarray(np.sum(parts, axis=0))

    def _average(self, metric: str, scope: str = "all", names: Sequence[str] = ("",)) -> FloatArray:
        by_month = [self._read(metric, month, scope, names) for month in range(1, self.months + 1)]
        return np.asarray(np.mean(by_month, axis=0))
