"""What follows a persona's visits: the stories that people hear, and the customers that the bank loses."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import polars as pl

from journeysim.answer import MetricKey, Run, group_values_by_metric
from journeysim.language import _
from journeysim.report.drawing.formats import ShownValue, build_shown_value
from journeysim.report.drawing.persona_flow import PersonaCases
from journeysim.report.drawing.steps import ReplicatedValue, measure_mean
from journeysim.report.drawing.waits import WITHDRAWN
from journeysim.scenario import Option
from journeysim.statistics import Samples
from journeysim.units import FloatArray

_SERVICE_REASONS = ("waiting", "indifferent_staff")
_TYPICAL_SCORE = 0.5
"""Absolute score of a visit that is told with exactly the probability ``telling.probability``."""


@dataclass(frozen=True)
class Consequences:
    """The number of people who hear about customers' visits, and of customers who leave."""

    told_good: ShownValue  # people who hear a good story, per 100 of the persona's customers
    told_bad: ShownValue
    # Customers of all segments who leave the bank in a year; None without a market.
    churned_for_service: ShownValue | None
    churned: ShownValue | None
    note: str  # where the numbers come from


def collect_consequences(run: Run, options: Sequence[PersonaCases]) -> Consequences:
    """Estimate the word of mouth and the customer churn to show on a customer journey slide.

    ``options`` holds the to-be option, followed by any as-is option.
    """

    def show(values: Sequence[ReplicatedValue]) -> ShownValue:
        return build_shown_value(values, _format_people)

    good, bad = (
        show([_estimate_people_told(run, each, word) for each in options]) for word in ("good", "bad")
    )
    # Fewer contacts, such as calls about a late file, give fewer stories of both kinds. That is not worse.
    if (good.value - good.before) * (good.value * bad.before - good.before * bad.value) < 0:
        good = replace(good, is_changed=False)
    if run.scenario.baseline_option.market is None:
        note = _("Stories are estimated from assumed rates of telling. Churn needs a scenario with a market.")
        return Consequences(good, bad, None, None, note)
    for_service, in_all = (
        show([_measure_annual_churn(run, each.sample.option, keys) for each in options])
        for keys in (
            [MetricKey("reason", reason, "lost") for reason in _SERVICE_REASONS],
            [MetricKey("all", "", "lost")],
        )
    )
    note = _("Stories and churn come from the simulated market and depend on its assumptions.")
    if run.scenario.baseline_option.branches > 1:
        note = _("Stories are estimated from assumed rates of telling. Churn is the total of all branches.")
    return Consequences(good, bad, for_service, in_all, note)


def _estimate_people_told(run: Run, cases: PersonaCases, word: str) -> ReplicatedValue:
    """Return how many people hear good or bad word of mouth, per 100 customers of one type.

    The expected number follows from the scores of the visits. In a market with one branch, the number is
    scaled so that all personas together account for the people whom the market's customers told.
    """
    option, is_first = cases.sample.option, pl.col("step") == 1
    told = _build_audience_expression(option, word)
    visits = cases.steps.filter(is_first)
    per_visit = cases.measure(visits, told)
    contacts = (
        visits.height / cases.endings.height if (visits["visit_id"] != visits["case_id"]).any() else 1.0
    )
    # Customers also talk about withdrawing, which they remember like a visit on which they gave up.
    # An outcome that reaches them between visits is remembered like a visit with its score.
    score = pl.col("outcome_score")
    withdrawals = cases.endings.with_columns(visit_score=score.fill_null(option.behaviour.waiting.given_up))
    is_told = pl.col("cause").eq_missing(WITHDRAWN) | score.is_not_null()
    per_withdrawal = cases.measure(withdrawals, told * is_told)
    expected = ReplicatedValue(
        100 * (per_visit.value * contacts + per_withdrawal.value),
        Samples.of(100 * (per_visit.samples.values * contacts + per_withdrawal.samples.values)),
    )
    if option.market is None or option.branches > 1:  # a market counts the stories of all branches together
        return expected
    everybody = cases.sample.steps.filter(is_first)
    gave_up = everybody.filter(case_outcome=WITHDRAWN).with_columns(
        visit_score=pl.lit(option.behaviour.waiting.given_up)
    )
    both = pl.concat([everybody, gave_up])
    assumed = measure_mean(both, told, cases.sample.replications).scale(both.height / everybody.height)
    if not assumed.value > 0:
        return expected
    values = group_values_by_metric(run.samples.filter(scope="all", month=0), option.name)
    people = values[MetricKey("all", "", f"told_{word}")]
    all_visits = values[MetricKey("all", "", "visits_per_day")] * len(option.days)
    with np.errstate(divide="ignore", invalid="ignore"):
        factors = (people / all_visits)[: cases.sample.replications] / assumed.samples.values
        by_replication = np.where(np.isfinite(factors), expected.samples.values * factors, np.nan)
    return ReplicatedValue(
        expected.value * float(people.sum() / all_visits.sum()) / assumed.value, Samples.of(by_replication)
    )


def _build_audience_expression(option: Option, word: str) -> pl.Expr:
    """Return a polars expression for the expected number of people who are told about a visit.

    ``word`` selects ``good`` or ``bad`` word of mouth.
    """
    rules, score = option.behaviour.telling, pl.col("visit_score")
    chance = (rules.probability * (score.abs() / _TYPICAL_SCORE) ** rules.intensity).clip(0, 1)
    if word == "good":
        return (score > rules.good_above) * chance * rules.told_good
    return (score < rules.bad_below) * chance * rules.told_bad


def _measure_annual_churn(run: Run, option: Option, keys: Sequence[MetricKey]) -> ReplicatedValue:
    """Return the number of customers who leave the bank per simulated year.

    The counts that ``keys`` selects are added up.
    """
    assert option.market is not None
    values = group_values_by_metric(run.samples.filter(metric="lost", month=0), option.name)
    # Runs saved by early versions lack some of the reasons.
    counts = [values[key] for key in keys if key in values]
    lost: FloatArray = np.sum(counts, axis=0) * 12 / option.market.months
    return ReplicatedValue(float(lost.mean()), Samples.of(lost))


def _format_people(count: float) -> str:
    """Format a number of people without decimals."""
    if math.isnan(count):
        return ""
    return "<1" if 0 < count < 0.5 else f"{count:,.0f}"
