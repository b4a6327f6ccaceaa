"""Where an option's gain in a market comes from, and when its NPV would change its sign."""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np

from journeysim.answer.estimates.comparison import BY_WORD_OF_MOUTH, CUSTOMERS, NPV
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.rounded_sums import RoundedSum, round_sum
from journeysim.answer.estimates.rows import read_row
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.uncertainty import GainDistribution
from journeysim.market.money import NPV_MONTHS
from journeysim.market.projection.metrics import NPV_PARTS
from journeysim.market.settings import MONTHS_PER_YEAR, add_months
from journeysim.market.timing import OptionTiming, find_timing
from journeysim.statistics import SIGNIFICANCE_LEVEL, paired_difference
from journeysim.utils.units import FloatArray

KEPT, WON = "customers_kept", "customers_won"
FROM_KEPT, FROM_WON, FROM_SERVED, FROM_PRICES, FROM_OUTCOMES = NPV_PARTS
FROM_COSTS = "npv_from_costs"
_KEPT_BY_WORD_OF_MOUTH = "retained_by_word_of_mouth"
_MAIN_SHARE = 0.15
"""A main source has this share of all sources, whatever their signs."""
_LAST_YEAR = 10
_LAST_MONTHS = 3
"""The months that show what is left of a change that has ended."""


class CustomerGain(NamedTuple):
    """The customers that an option keeps, or those that it wins."""

    number: int
    by_word_of_mouth: int | None  # None in a run of an earlier version
    is_clear: bool


def _get_gain(card: Scorecard, option: OptionResult, metric: str) -> float:
    return float(np.nan_to_num(card.get_comparison(option, metric).difference.difference))


def split_customers(card: Scorecard, option: OptionResult) -> dict[str, CustomerGain]:
    """Return the customers `KEPT` and `WON`, which add up to the gain; empty without a market."""
    kept, won = (read_row(card, MetricKey("all", "", figure)) for figure in (KEPT, WON))
    if math.isnan(kept.reference):
        return {}
    whole, heard, kept_heard = (
        round(_get_gain(card, option, each)) for each in (CUSTOMERS, BY_WORD_OF_MOUTH, _KEPT_BY_WORD_OF_MOUTH)
    )
    number, is_known = round(kept.get_change(option.name)), _KEPT_BY_WORD_OF_MOUTH in option.metrics
    return {
        KEPT: CustomerGain(number, kept_heard if is_known else None, option.name in kept.clear),
        WON: CustomerGain(whole - number, heard - kept_heard if is_known else None, option.name in won.clear),
    }


def _list_sources(card: Scorecard, option: OptionResult) -> dict[str, float]:
    """Return the parts of an NPV besides its costs."""
    return {
        each: _get_gain(card, option, each) for each in NPV_PARTS if card.uses_npv and each in option.metrics
    }


def find_main_sources(card: Scorecard, option: OptionResult) -> dict[str, float]:
    """Return the parts that carry much of an NPV before its costs, the largest first."""
    sources = _list_sources(card, option)
    least = _MAIN_SHARE * sum(map(abs, sources.values()))
    main = sorted(sources.items(), key=lambda item: -abs(item[1]))
    return {name: amount for name, amount in main if abs(amount) > max(least, 1.0)}


def split_npv(card: Scorecard, option: OptionResult) -> dict[str, float]:
    """Return the exact parts of an NPV. The baseline and a run of an earlier version have none."""
    if option is card.baseline or not (parts := _list_sources(card, option)):
        return {}
    return parts | {FROM_COSTS: _get_gain(card, option, NPV) - sum(parts.values())}


def round_npv(card: Scorecard, option: OptionResult, reference: OptionResult | None = None) -> RoundedSum:
    """Return an NPV and its parts as every output shows them, against the baseline or another option."""
    parts = split_npv(card, option)
    if reference is None:
        return round_sum(card.get_gain_distribution(option, NPV).spread, parts)
    for name, amount in split_npv(card, reference).items():
        parts[name] = parts.get(name, 0.0) - amount
    gains = (card.sample(option, NPV) - card.sample(reference, NPV)).values
    return round_sum(GainDistribution(gains, sampling=card.run.scenario.parameter_sampling).spread, parts)


def find_turning_year(card: Scorecard, option: OptionResult, *, is_clear: bool = True) -> int | None:
    """Return the year, from the fourth to the tenth, in which an NPV would change its sign.

    With ``is_clear``, neither the NPV nor the later gains may be chance.
    """
    if not (card.uses_npv and card.has_npv(option) and option.by("ahead")):
        return None
    if _ends_too_late(_get_timing(card, option)):
        return None
    npv = card.get_gain_distribution(option)
    later = _extrapolate_gains(card, option)
    is_later_clear = paired_difference(later.sum(axis=0), np.zeros(npv.sample_count)).p < SIGNIFICANCE_LEVEL
    turned = np.flatnonzero((npv.mean + later.mean(axis=1).cumsum()) * npv.mean < 0)
    if not turned.size or (is_clear and not (is_later_clear and npv.is_clear)):
        return None
    return NPV_MONTHS // MONTHS_PER_YEAR + 1 + int(turned[0])


def _get_timing(card: Scorecard, option: OptionResult) -> OptionTiming:
    before, after = card.get_definition_pair(option)
    return find_timing(after, before)


def _ends_too_late(timing: OptionTiming) -> bool:
    """Return whether an option ends, but so late that the NPV's months do not show what it leaves."""
    if timing.span is None or not timing.ends:
        return False
    return timing.span.last >= add_months(timing.start_date, NPV_MONTHS - 1 - _LAST_MONTHS)


def _extrapolate_gains(card: Scorecard, option: OptionResult) -> FloatArray:
    """Return the discounted gain in each later year, shape (years, replications).

    The monthly gain keeps moving as it did from the second year to the third, but ever more slowly, because
    a lead in customers wears off as they leave and join. Once a change has ended, its gain wears off too.

    Each year keeps (1 - churn) ** (1 / (1 - market share)) of the last one's change, which is 0.89 with 9%
    churn and a 20% share. If a change ends, fades or begins after the first year, the gain itself shrinks by
    this factor.
    """
    # The last month is left out, because it also holds the value of all open cases.
    months = (("worth", "ahead", str(month)) for month in range(1, NPV_MONTHS))
    ahead = [(card.sample(option, *key) - card.sample(card.baseline, *key)).values for key in months]
    rate = card.run.scenario.behaviour.behaviour.money.discount_rate
    discount = (1 + rate) ** (-np.arange(1, _LAST_YEAR * MONTHS_PER_YEAR + 1) / MONTHS_PER_YEAR)
    monthly = np.diff(ahead, axis=0, prepend=0.0) / discount[: len(ahead), None]
    second, third = monthly[-2 * MONTHS_PER_YEAR :].reshape(2, MONTHS_PER_YEAR, -1).mean(axis=1)

    churn, share = (card.get_samples(card.baseline, each) for each in ("churn_per_year", "share_end"))
    lasting = (1 - churn) ** (1 / np.maximum(1 - share, 0.01))
    yearly_discount = discount[NPV_MONTHS:].reshape(-1, MONTHS_PER_YEAR).sum(axis=1, keepdims=True)
    fading = lasting ** np.arange(1, yearly_discount.size + 1)[:, None]
    if not _get_timing(card, option).is_steady:
        return np.asarray(monthly[-_LAST_MONTHS:].mean(axis=0) * fading * yearly_discount)
    return np.asarray((third + (third - second) * fading.cumsum(axis=0)) * yearly_discount)
