"""Estimates of churn and survey results from a bank's records, each with its evidence in words."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import polars as pl

from journeysim.calibration.churn.life_tables import LifeTable, pool_tables, to_annual_churn
from journeysim.calibration.churn.period_totals import UNKNOWN_YEAR
from journeysim.calibration.churn.records import ChurnRecords
from journeysim.calibration.churn.tenure_fit import (
    MAX_NEWCOMER,
    Z_95,
    RetentionFit,
    do_cohorts_differ,
    does_churn_rise,
)
from journeysim.language import gettext_noop, lazy_format
from journeysim.market.parameters.behaviour import MAX_SPREAD
from journeysim.market.retention.tenure import LIFETIME_MONTHS
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.statistics import estimate_mean, ratio_of_means
from journeysim.tables.labels import choose_spellings
from journeysim.utils.units import FloatArray

_WIDE_RATIO = 1.4
"""The ratio between recorded and fitted churn above which they differ widely."""
_MAX_PLAUSIBLE_CHURN = 0.5
_MIN_DEPARTURES = 30
_MIN_INTERVAL_DEPARTURES = 10
"""With fewer departures, the normal approximation behind a curve's intervals makes them far too narrow."""


@dataclass(frozen=True)
class FittedParameter:
    """A parameter of customer behaviour, such as annual churn, estimated from the bank's own data."""

    key: str  # such as ``churn.annual_rate``
    value: float | str  # the value to write to the behaviour
    source: str  # the evidence, for the comment in the behaviour file
    sentence: str  # the estimate and its evidence as a sentence for the user; can be empty


@dataclass(frozen=True)
class SegmentChurn:
    """The churn that the records show for one customer segment."""

    name: str
    share: float  # of the customers at the end of the records
    annual_churn: float  # from the departures per customer-year


def list_sources(records: Sequence[ChurnRecords]) -> str:
    """Return the names of the files that some records came from."""
    return ", ".join(dict.fromkeys(each.source for each in records))


def choose_segment_names(records: Sequence[ChurnRecords]) -> dict[str, str]:
    """Return one name for all spellings of each segment, which can differ between cohorts and files."""
    return choose_spellings(
        Counter(table.segment for each in records for table in each.segment_tables for _ in table.lost)
    )


def estimate_segment_churn(records: Sequence[ChurnRecords]) -> list[SegmentChurn]:
    """Return the recorded churn of each segment, or nothing unless there are several."""
    by_name = dict[str, list[LifeTable]]()
    names = choose_segment_names(records)
    for table in (
        table for each in records for table in each.segment_tables if table.segment and table.lost.size
    ):
        by_name.setdefault(names[table.segment], []).append(table)
    pooled = [pool_tables(tables, name) for name, tables in by_name.items()]
    total = sum(max(table.remaining, 1) for table in pooled)
    segments = [
        SegmentChurn(table.name, max(table.remaining, 1) / total, to_annual_churn(table.estimate_hazard()))
        for table in pooled
    ]
    return segments if len(segments) > 1 else []


def estimate_annual_churn(table: LifeTable, files: str) -> FittedParameter:
    """Estimate annual churn from totals by period."""
    hazard = table.estimate_hazard()
    exposure = table.customer_months
    lost = table.lost.sum()
    # A few periods can agree more closely than chance implies, so use the Poisson error as a minimum.
    poisson = Z_95 * math.sqrt(max(lost, 1.0)) / exposure.sum() if table.has_counts else 0.0
    half = max(poisson, ratio_of_means(table.lost, exposure).half_width)
    share, low, high = (to_annual_churn(hazard + offset) for offset in (0.0, -half, half))
    basis = _describe_span(table.start, table.end)
    basis = (
        lazy_format("{:.0f} accounts closed in {}", lost, basis)
        if table.has_counts
        else lazy_format("the rates in {}", basis)
    )
    source = f"{files}: {basis}"
    if table.has_counts:
        source += f", n = {exposure.sum():.0f} customer-months"
    if half:
        source += f"; 95% confidence interval {low:.4f} to {high:.4f}"
        sentence = gettext_noop(
            "Annual churn is {:.1%} (95% confidence interval {:.1%} to {:.1%}), based on {}."
        )
        sentence = lazy_format(sentence, share, low, high, basis)
    else:
        sentence = lazy_format("Annual churn is {:.1%}, based on {}.", share, basis)
    return FittedParameter("churn.annual_rate", round(min(share, 0.9999), 4), source, sentence)


def _describe_span(start: FloatArray, end: FloatArray) -> str:
    """Describe periods, given in calendar months, by their total length and the first and last month."""
    months = max(round(float((end - start).sum())), 1)
    first, last = (
        f"{int(at) // MONTHS_PER_YEAR}-{int(at) % MONTHS_PER_YEAR + 1:02d}"
        for at in (start.min(), end.max() - 0.01)
    )
    if first.startswith(str(UNKNOWN_YEAR)):
        return lazy_format("{} months", months)
    return first if first == last else lazy_format("{} months, {} to {}", months, first, last)


def estimate_surveys(records: Sequence[ChurnRecords]) -> Iterator[FittedParameter]:
    """Yield the mean share of satisfied customers and the mean Net Promoter Score, if recorded."""
    meanings = {
        "satisfied": (gettext_noop("{:.1%} of customers say that they are satisfied"), 0.0),
        "promoter_score": (gettext_noop("NPS is {:.0f}"), -1.0),
    }
    size = pl.when(pl.col("size") > 0).then("size").otherwise(1.0)
    for name, (meaning, lower_bound) in meanings.items():
        sources = [each for each in records if each.surveys is not None and each.surveys[name].count()]
        if not sources:
            continue
        rows = pl.concat(each.surveys for each in sources if each.surveys is not None).drop_nulls(name)
        known = rows.group_by("start", "end").agg((pl.col(name) * size).sum() / size.sum()).sort("start")
        mean = estimate_mean(known[name].to_numpy())
        span = _describe_span(known["start"].to_numpy(), known["end"].to_numpy())
        sentence, interval = lazy_format(meaning, mean.mean * (100 if name == "promoter_score" else 1)), ""
        if not math.isnan(mean.low):
            low = max(mean.low, lower_bound)
            high = min(mean.high, 1.0)
            if name == "promoter_score":
                sentence = lazy_format(
                    "{} (95% confidence interval {:.0f} to {:.0f})", sentence, 100 * low, 100 * high
                )
            else:
                sentence = lazy_format("{} (95% confidence interval {:.1%} to {:.1%})", sentence, low, high)
            interval = f"; 95% confidence interval {low:.3f} to {high:.3f}"
        source = f"{list_sources(sources)}: mean of {span}{interval}"
        yield FittedParameter(
            f"survey.{name}",
            round(mean.mean, 3),
            source,
            lazy_format("{}, averaged over {}.", sentence, span),
        )


def describe_fit(fit: RetentionFit, files: str) -> Iterator[FittedParameter]:
    """Yield the churn parameters estimated from customer life tables, with confidence intervals."""
    first, last = fit.tables[0].name, fit.tables[-1].name
    names = ", ".join(table.name for table in fit.tables) if len(fit.tables) < 5 else f"{first} to {last}"
    months = max(table.end.max() for table in fit.tables)
    source = f"{files}: {'' if names == files else f'cohorts {names}, '}{months:.0f} months"

    def describe_interval(bounds: tuple[float, float] | None, form: str = ".2f") -> str:
        if bounds is None:
            return lazy_format("no confidence interval, because the table has shares instead of counts")
        if sum(table.lost.sum() for table in fit.tables) < _MIN_INTERVAL_DEPARTURES:
            return lazy_format("too few departures for a confidence interval")
        return lazy_format("95% confidence interval {} to {}", *(format(bound, form) for bound in bounds))

    curve, interval = fit.curve, describe_interval(fit.compute_churn_interval(), ".1%")
    if fit.is_constant:
        basis = "assumption: the same at every tenure"
        text = lazy_format("Annual churn was fitted as a constant {:.1%} ({}).", curve.annual_churn, interval)
    else:
        basis = "an extrapolation; assumption: the same number joined in each year"
        sentence = gettext_noop(
            "Long-run annual churn is {:.1%} ({}). This is an extrapolation from tenures of up to {:.0f} "
            "months, for a bank that has gained customers at a steady rate for {} years."
        )
        text = lazy_format(sentence, curve.annual_churn, interval, months, LIFETIME_MONTHS // MONTHS_PER_YEAR)
    annual_rate = round(min(curve.annual_churn, 0.9999), 4)
    yield FittedParameter("churn.annual_rate", annual_rate, f"{source}; {interval}; {basis}", text)

    # Neutral values are saved too, so that they replace those of the preset or of an earlier fit.
    unsupported = f"{source}; no clear evidence for another value"
    if fit.has_newcomer and fit.is_constant:
        text = lazy_format("There is no clear sign that churn falls with tenure.")
        yield FittedParameter("churn.newcomer", 1.0, unsupported, text)
    elif fit.has_newcomer:
        interval = describe_interval(fit.compute_interval(lambda curve: curve.newcomer, MAX_NEWCOMER))
        sentence = gettext_noop(
            "A new customer is {:.2f} times as likely to switch banks as the same customer is later on ({})."
        )
        text = lazy_format(sentence, curve.newcomer, interval)
        yield FittedParameter("churn.newcomer", round(curve.newcomer, 3), f"{source}; {interval}", text)
    if fit.has_spread and not curve.variance:
        text = lazy_format("There is no clear sign that churn falls among established customers.")
        yield FittedParameter("churn.heterogeneity", 0.0, unsupported, "" if fit.is_constant else text)
    elif fit.has_spread:
        bounds = fit.compute_interval(lambda curve: curve.variance, MAX_SPREAD**2)
        spread = math.sqrt(curve.variance)
        interval = describe_interval(bounds and (math.sqrt(bounds[0]), math.sqrt(bounds[1])))
        sentence = gettext_noop(
            "The spread in customers' long-term tendency to churn is {:.2f}, where 0 means that all "
            "customers are alike ({})."
        )
        text = lazy_format(sentence, spread, interval)
        yield FittedParameter("churn.heterogeneity", round(spread, 3), f"{source}; {interval}", text)


def describe_recorded_churn(table: LifeTable, churn: float) -> str:
    """Return the sentence that gives the churn in the records themselves."""
    if not table.has_counts:
        return lazy_format("The recorded churn is {:.1%} a year.", churn)
    years = table.lost.sum() / table.estimate_hazard() / MONTHS_PER_YEAR
    sentence = gettext_noop(
        "The recorded churn is {:.1%} a year, from {:,.0f} departures in {:,.0f} customer-years."
    )
    return lazy_format(sentence, churn, table.lost.sum(), years)


def describe_agreement(fit: RetentionFit, survival: pl.DataFrame) -> Iterator[str]:
    """Yield how close a good fit is, and what the data were too short to estimate."""
    if not survival["is_poor"].any() and survival["tenure_months"].n_unique() > fit.parameters.size:
        gap = (survival["observed"] - survival["fitted"]).abs().to_numpy().max()
        yield lazy_format(
            "The fitted retention curve is within {:.1f} percentage points of the observed one.", 100 * gap
        )
    if not fit.has_spread:
        yield lazy_format(
            "The spread was not estimated, because that requires at least 3 periods covering both the first "
            "year and later years."
        )


def warn_about_fit(fit: RetentionFit, survival: pl.DataFrame) -> Iterator[str]:
    """Yield a warning if the fitted curve misses the observed one, and for each estimate at its limit."""
    gap = (pl.col("observed") - pl.col("fitted")).abs()
    for worst in survival.filter("is_poor").top_k(1, by=gap).iter_rows(named=True):
        sentence = gettext_noop(
            "The fit is poor: after {:.0f} months, {:.1%} of {} remain, but the fitted curve gives {:.1%}. {}"
        )
        who = (
            lazy_format("cohort {}", worst["cohort"]) if len(fit.tables) > 1 else lazy_format("the customers")
        )
        cause = _explain_poor_fit(fit)
        yield lazy_format(sentence, worst["tenure_months"], worst["observed"], who, worst["fitted"], cause)
    names = (
        lazy_format("The level of churn"),
        lazy_format("The factor for new customers"),
        lazy_format("The spread"),
    )
    for name, is_at_limit in zip(names, fit.find_limits(), strict=False):
        if is_at_limit:
            sentence = gettext_noop(
                "{} reached the limit of its allowed range, so the model cannot follow the records further."
            )
            yield lazy_format(sentence, name)


def _explain_poor_fit(fit: RetentionFit) -> str:
    """Return the first cause of a poor fit that the records show."""
    if do_cohorts_differ(fit.tables):
        return lazy_format("The cohorts differ, so fit them one at a time.")
    if any(map(does_churn_rise, fit.tables)):
        return lazy_format(
            "The model cannot represent churn that rises with tenure or that peaks when contracts end."
        )
    sentence = gettext_noop(
        "Churn falls with tenure, but not as in the model, where it falls gradually apart from one step "
        "after {} months. If yours drops at another time, set churn.newcomer_months in the saved behaviour "
        "file, and fit again with that file: fit-churn -o FILE, or behaviour=FILE in Python."
    )
    return lazy_format(sentence, fit.shape.newcomer_months)


def warn_about_departures(table: LifeTable) -> str:
    """Return a warning if the records have too few departures to rely on, or else an empty string."""
    if not table.has_counts or table.lost.sum() >= _MIN_DEPARTURES:
        return ""
    sentence = gettext_noop(
        "The records have too few departures to estimate churn reliably ({:.0f}, where at least {} are "
        "needed), so treat these figures as rough guesses."
    )
    return lazy_format(sentence, table.lost.sum(), _MIN_DEPARTURES)


def warn_about_level(recorded: float, fitted: float, records: Sequence[ChurnRecords]) -> Iterator[str]:
    """Warn if the recorded churn is implausible or far from the fitted one."""
    if recorded > _MAX_PLAUSIBLE_CHURN:
        sentence = gettext_noop(
            "An annual churn of {:.0%} is unusually high for a bank. Check how the table was read; --period "
            "and --values can correct it."
        )
        if all(each.until for each in records):  # dates have no unit that could be wrong
            sentence = gettext_noop(
                "An annual churn of {:.0%} is unusually high for a bank. Check that current customers are "
                "included and, if a row is a contract or an account, name the customer with --column id=NAME."
            )
        yield lazy_format(sentence, recorded)
    if max(recorded, fitted) > _WIDE_RATIO * min(recorded, fitted):
        sentence = gettext_noop(
            "The long-run churn of {:.1%} differs widely from the recorded {:.1%}. Churn depends on tenure, "
            "and the fit assumes a bank that is {} years old. To use today's level, add a table of "
            "customers and departures by month."
        )
        yield lazy_format(sentence, fitted, recorded, LIFETIME_MONTHS // MONTHS_PER_YEAR)
