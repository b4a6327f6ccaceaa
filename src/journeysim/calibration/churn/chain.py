"""The links from waiting to churn that a bank's customers and tickets support, added to a churn fit."""

from __future__ import annotations

import itertools
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

import numpy as np
import polars as pl

from journeysim.answer.assumed_customers import estimate_customers
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.calibration.churn.customer_tickets import CustomerTickets
from journeysim.calibration.churn.estimates import FittedParameter, list_sources
from journeysim.calibration.churn.survey import MIN_ANSWERS, SurveyFit, fit_survey
from journeysim.calibration.churn.wait_ratio import (
    WaitRatio,
    follow_table_rows,
    follow_ticket_holders,
    match_customers,
)
from journeysim.calibration.validation.ratings import classify_ratings
from journeysim.errors import InputError
from journeysim.journey.schema.patches import join_path
from journeysim.journey.yaml.scalars import sanitise_name
from journeysim.language import gettext_noop, join_with_commas, lazy_format
from journeysim.market.customers.remembered_waits import CustomerMonths
from journeysim.market.parameters.hazard_ratio import HAZARD_RATIO_PATH, MIN_LEAVERS, RatioInterval
from journeysim.market.parameters.presets import load_behaviour
from journeysim.market.projection.replication import warm_up_market
from journeysim.market.settings import MarketBranch
from journeysim.running.tasks import build_market_task
from journeysim.scenario.loading.scenario_loader import what_if
from journeysim.scenario.options.building import load_map
from journeysim.scenario.scenario import Scenario
from journeysim.tables.labels import fold_label
from journeysim.utils.units import FloatArray

if TYPE_CHECKING:
    from journeysim.calibration.churn.customers import CustomerFit

_TENURE_QUANTILES = (np.arange(100) + 0.5) / 100
_MIN_MATCHED_SHARE = 0.5
"""Share of the tickets with an id that must belong to a known customer, or the user is warned."""
_MAX_SURVEY_GAP = 0.05
_MIN_CUSTOMERS = 100
_DAYS_PER_YEAR = 365.25


@dataclass
class _Additions:
    """The estimates, sentences and scenario keys that are collected for a `CustomerFit`."""

    found: list[FittedParameter] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    market: dict[str, Any] = field(default_factory=dict)
    changes: dict[str, Any] = field(default_factory=dict)  # the scenario's ``set``


def add_chain(fit: CustomerFit, tickets: CustomerTickets | None, journey: str | Path | None) -> CustomerFit:
    """Add today's tenures, the hazard ratio per minute and the survey's estimates, where there are data.

    Raises
    ------
    InputError
        The map is invalid, or no ticket belongs to a customer in the tables.
    """
    fit = replace(fit, journey=None if journey is None else str(journey), tickets=tickets)
    tables = [each.customers for each in fit.records if each.customers is not None]
    customers = pl.concat(tables) if tables else None
    new = _Additions()
    ratio = survey = None
    scenario = None if journey is None else what_if(load_map(journey))
    if tickets is not None:
        row = _match_tickets(tickets, customers, new)
        assert customers is not None
        ratio = _fit_tickets(tickets, row, customers, new)
        survey = _fit_ratings(tickets, customers["segment"].gather(row), scenario, fit.base, new)
        if scenario is not None and customers["joined"].count():
            new.market["customers"] = _estimate_branch_size(scenario, _count_visits(tickets, row, customers))
    elif customers is not None and customers["mean_wait_min"].count():
        ratio = _fit_ratio(follow_table_rows(customers), "table", list_sources(fit.records), new)
    # A churn rate from totals by period already reflects today's tenures.
    if customers is not None and all(each.has_ages for each in fit.records):
        _add_tenures(customers, new)
    if scenario is not None:
        _check_segments(fit, scenario, new)
    notes = [note for note in fit.notes if note not in fit.warnings]
    return replace(
        fit,
        found=(*fit.found, *new.found),
        notes=(*notes, *new.notes, *fit.warnings, *new.warnings),
        warnings=(*fit.warnings, *new.warnings),
        scenario={key: value for key, value in (("set", new.changes), ("market", new.market)) if value},
        wait_ratio=ratio,
        survey=survey,
    )


def _match_tickets(tickets: CustomerTickets, customers: pl.DataFrame | None, new: _Additions) -> pl.Series:
    """Return the customer's row for each ticket, and report how many tickets have one."""
    if customers is None or not customers["id"].count():
        hint = (
            "provide one row per customer with an id and the dates of joining and leaving, or omit --tickets"
        )
        raise InputError.at(tickets.source, "the customer table has no ids to match the tickets to", "", hint)
    row = match_customers(tickets, customers)
    ids = tickets.rows["customer"].drop_nulls()
    if not row.count():
        found = lazy_format(
            "{} in the log, {} in the table",
            ", ".join(ids.head(3)),
            ", ".join(customers["id"].drop_nulls().head(3)),
        )
        hint = (
            "export both with the same ids, or name the columns with --column customer=NAME --column id=NAME"
        )
        raise InputError.at(tickets.source, "no ticket belongs to a customer in the table", found, hint)
    sentence = gettext_noop("{:,} of {:,} tickets belong to a customer in the table.")
    is_enough = row.count() >= _MIN_MATCHED_SHARE * ids.len()
    (new.notes if is_enough else new.warnings).append(lazy_format(sentence, row.count(), row.len()))
    abandoned = row.filter(~tickets.rows["served"].fill_null(value=True))
    if abandoned.len() and not abandoned.count():
        sentence = gettext_noop(
            "None of the {:,} abandoned tickets has a customer id, so the waits of customers who gave up are "
            "missing, which can exaggerate the effect of waiting. If you can, record the id when the ticket "
            "is issued."
        )
        new.warnings.append(lazy_format(sentence, abandoned.len()))
    return row


def _fit_tickets(
    tickets: CustomerTickets, row: pl.Series, customers: pl.DataFrame, new: _Additions
) -> WaitRatio | None:
    """Fit the ratio to the tickets or, if departures have no dates, to each customer's mean wait."""
    if customers["joined"].count():
        return _fit_ratio(follow_ticket_holders(tickets, row, customers), "tickets", tickets.source, new)
    arrays = tickets.to_arrays(row)
    # Tickets without a customer are counted in the first cell.
    total, count = (
        np.bincount(arrays.person + 1, each, customers.height + 1) for each in (arrays.wait_min, None)
    )
    divisor: FloatArray = np.where(count > 0, count, np.nan)
    table = customers.with_columns(mean_wait_min=(total / divisor)[1:])
    return _fit_ratio(follow_table_rows(table), "table", tickets.source, new)


def _fit_ratio(
    months: CustomerMonths, source: Literal["tickets", "table"], files: str, new: _Additions
) -> WaitRatio | None:
    """Estimate the hazard ratio per minute, and describe it and its weaknesses."""
    if (ratio := WaitRatio.fit(months, source)) is None:
        sentence = gettext_noop(
            "The effect of waiting on churn was not estimated. That needs waits that vary, and customers who "
            "left in a later month than their visit."
        )
        new.warnings.append(lazy_format(sentence))
        return None
    sentence = gettext_noop(
        "Each minute of waiting multiplies a customer's risk of leaving by {:.3f} (95% confidence interval "
        "{:.3f} to {:.3f}), based on {:,} departures."
    )
    new.found += [
        FittedParameter(
            HAZARD_RATIO_PATH,
            f"{ratio.low:.3f} to {ratio.high:.3f}",
            f"{files}: 95% confidence interval around {ratio.value:.3f}; {ratio.leavers} departures",
            lazy_format(sentence, ratio.value, ratio.low, ratio.high, ratio.leavers),
        ),
        FittedParameter("churn.hazard_ratio_source", source, files, ""),
    ]
    if source == "table":
        sentence = gettext_noop(
            "A table of mean waits cannot exclude confounding: customers who wait longer may leave for other "
            "reasons. To rule that out, give the dates of joining and leaving, and add --tickets."
        )
        new.warnings.append(lazy_format(sentence))
    if (factor := _estimate_shortfall(ratio)) > 1:
        sentence = gettext_noop(
            "The data are too few to pin down the effect of waiting, so simulations may be no more certain "
            "than without them. Add more months or branches; it takes about {:,g} times as many departures."
        )
        new.warnings.append(lazy_format(sentence, factor))
    if ratio.high < 1:
        sentence = gettext_noop(
            "Customers who waited longer left less often. Simulations clip the ratio at about 1, which "
            "means no effect."
        )
        new.warnings.append(lazy_format(sentence))
    return ratio


def _estimate_shortfall(ratio: WaitRatio) -> float:
    """Return how many times as many departures a useful estimate needs, rounded up to a half."""
    # The interval of the ratio's logarithm narrows with the square root of the departures.
    return next(
        factor
        for factor in itertools.count(1.0, 0.5)
        if factor * max(ratio.leavers, 1) >= MIN_LEAVERS
        and not RatioInterval(1, (ratio.high / ratio.low) ** factor**-0.5).is_imprecise
    )


def _fit_ratings(
    tickets: CustomerTickets, segment: pl.Series, scenario: Scenario | None, base: str, new: _Additions
) -> SurveyFit | None:
    """Fit the acceptable waits and the threshold for satisfaction to the log's ratings, if it has any."""
    rated = tickets.rows.with_columns(pl.col("segment").fill_null(segment)).filter(
        pl.col("served").fill_null(value=True)
    )
    is_satisfied = classify_ratings(rated["rating"])
    answers = rated.with_columns(
        satisfied=pl.col("rating").replace_strict(is_satisfied, default=None, return_dtype=pl.Boolean)
    ).drop_nulls("satisfied")
    if answers.is_empty():
        return None
    if scenario is None:
        sentence = gettext_noop("To fit the acceptable wait to the log's {:,} survey scores, add --map.")
        new.notes.append(lazy_format(sentence, answers.height))
        return None
    behaviour, survey = load_behaviour(base).behaviour, None
    if answers.height >= MIN_ANSWERS and answers["satisfied"].n_unique() > 1:
        survey = fit_survey(answers, scenario.baseline_option.journey, behaviour)
    if survey is None:
        sentence = gettext_noop(
            "The acceptable wait was not fitted. That needs at least {} survey scores, both good and bad, "
            "and a map in which customers wait."
        )
        new.warnings.append(lazy_format(sentence, MIN_ANSWERS))
        return None
    for name, median in survey.medians_min.items():
        distribution = {"lognormal": {"median": f"{median:g} min", "sigma": survey.sigma}}
        new.changes[join_path("segments", name, "acceptable_wait")] = distribution
    # Only the ratio of the acceptable wait to this factor was measured, so the factor is no longer sampled.
    new.changes["behaviour.waiting.overestimation"] = behaviour.waiting.overestimation
    sentence = gettext_noop(
        "The median acceptable wait in minutes is: {}. This fits {:,} survey scores, of which these count as "
        "satisfied: {}."
    )
    medians = join_with_commas(f"{median:.1f} ({name})" for name, median in survey.medians_min.items())
    good = join_with_commas(
        sorted(text.removesuffix(".0") for text, is_good in is_satisfied.items() if is_good)
    )
    source = f"{tickets.source}: {answers.height} survey scores, fitted together with the acceptable waits"
    text = lazy_format(sentence, medians, answers.height, good)
    new.found.append(FittedParameter("visits.satisfied_score", survey.satisfied_score, source, text))
    _compare_survey(survey, new)
    return survey


def _compare_survey(survey: SurveyFit, new: _Additions) -> None:
    """Report the largest gap between recorded and simulated satisfaction, as a warning if it is real."""
    gap = (pl.col("simulated") - pl.col("recorded")).abs()
    is_poor = (gap > _MAX_SURVEY_GAP) & ~pl.col("simulated").is_between("low", "high")
    bands = survey.bands.drop_nulls().with_columns(is_poor=is_poor).sort("is_poor", gap)
    for band in bands.tail(1).iter_rows(named=True):
        sentence = gettext_noop(
            "Recorded and simulated satisfaction differ most after waits of about {:.1f} min: "
            "{:.0%} and {:.0%}."
        )
        text = lazy_format(sentence, band["wait_min"], band["recorded"], band["simulated"])
        (new.warnings if band["is_poor"] else new.notes).append(text)


def _count_visits(tickets: CustomerTickets, row: pl.Series, customers: pl.DataFrame) -> float:
    """Return the visits per customer and year, sharing out the anonymous tickets in proportion."""
    first = tickets.rows["date"].min()
    last = tickets.rows["date"].max()
    stay = pl.min_horizontal("left", pl.lit(last)) - pl.max_horizontal("joined", pl.lit(first))
    days = customers.select((stay.dt.total_days() + 1).clip(0).sum()).item()
    visits = tickets.rows.select(row, "date").drop_nulls().n_unique()
    return float(visits * row.len() / tickets.rows["customer"].count() * _DAYS_PER_YEAR / max(days, 1))


def _estimate_branch_size(scenario: Scenario, visits_per_customer: float) -> int:
    """Return the number of customers that makes the map's visits as frequent as the recorded ones."""
    today = scenario.baseline_option
    visits = MarketBranch("", 0, today.journey).count_annual_visits(today.days[0].date)
    return max(round(float(f"{visits / visits_per_customer:.2g}")), _MIN_CUSTOMERS)


def _check_segments(fit: CustomerFit, scenario: Scenario, new: _Additions) -> None:
    """Say which segments' churn the scenario cannot use, because the map lacks them."""
    known = {fold_label(name) for name in scenario.baseline_option.journey.segments}
    if missing := [each.name for each in fit.segments if fold_label(sanitise_name(each.name)) not in known]:
        sentence = gettext_noop(
            "The map lacks these segments, so the scenario does not use their own churn rates: {}."
        )
        new.notes.append(lazy_format(sentence, join_with_commas(missing)))


def _add_tenures(customers: pl.DataFrame, new: _Additions) -> None:
    """Add the percentiles of today's customers' tenures, if anybody is still a customer."""
    current = customers.filter(~pl.col("churned")).sort("tenure_months")
    if current.is_empty():
        return
    below = current["count"].to_numpy().cumsum()
    months = current["tenure_months"].to_numpy()[np.searchsorted(below, _TENURE_QUANTILES * below[-1])]
    new.market["tenures"] = months.astype(int).tolist()
    sentence = gettext_noop(
        "The scenario starts from today's tenures, so its churn is that of today's customers and can drift "
        "as they age."
    )
    new.notes.append(lazy_format(sentence))


def simulate_customer_months(fit: CustomerFit) -> CustomerMonths:
    """Simulate the fit's map at the estimated ratio, and return its customers' waits and risks of leaving."""
    assert fit.journey is not None
    journey = load_map(fit.journey)
    market = {"customers": estimate_customers(what_if(journey)), **fit.scenario.get("market", {})}
    task = build_market_task(what_if(journey, behaviour=fit, **{**fit.scenario, "market": market}))
    warm = warm_up_market(task.alternatives[0], RandomStreams(task.seed, 0), task.target_wait_min)
    effect = warm.option_state.wait_effect
    assert effect is not None
    assert effect.customers is not None
    return effect.customers
