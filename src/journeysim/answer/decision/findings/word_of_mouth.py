"""How much of an option's gain comes through word of mouth, and how well the baseline matches the survey."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

import numpy as np

from journeysim.answer.decision.findings.links import MEAN_WAIT, MIN_CLIPPING, get_hazard_ratio
from journeysim.answer.decision.records import Finding, Share
from journeysim.answer.estimates.comparison import CUSTOMERS, NPV
from journeysim.answer.estimates.gain_sources import round_npv
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.uncertainty import GainDistribution, Spread
from journeysim.market.parameters.survey import NEW_CUSTOMERS, QUESTIONS

_BY_WORD_OF_MOUTH = {CUSTOMERS: "customers_by_word_of_mouth", NPV: "npv_by_word_of_mouth"}


class GainParts(NamedTuple):
    """The two parts of a gain, whose means add up to it and may differ in sign."""

    own: Spread  # from customers' own visits and the bank's programmes, and after all costs
    heard: Spread  # through word of mouth


def split_gain(card: Scorecard, option: OptionResult, metric: str) -> GainParts | None:
    """Split an option's gain in customers or its NPV, unless an earlier version did not measure the parts."""
    if _BY_WORD_OF_MOUTH[metric] not in option.metrics:
        return None
    whole, heard = (card.get_gain_distribution(option, each) for each in (metric, _BY_WORD_OF_MOUTH[metric]))
    return GainParts(
        GainDistribution(whole.gains - heard.gains, sampling=whole.sampling).spread, heard.spread
    )


def find_word_of_mouth(card: Scorecard, option: OptionResult) -> Iterator[Finding]:
    """Yield the parts of a clear change in customers and of the NPV, and what rests on stories alone."""
    customers, npv = (split_gain(card, option, metric) for metric in (CUSTOMERS, NPV))
    change = card.get_effect(option, CUSTOMERS)
    is_clear = change.is_significant and change.rounded_change != 0
    if customers is not None and is_clear:
        has_prices = bool(card.compute_mean_price_change(option))
        yield Finding.of(
            "customer_parts",
            **customers._asdict(),
            has_prices=has_prices,
            is_entered=card.has_entered_effects(option),
        )
    is_decisive = False
    if npv is not None and card.uses_npv and any(npv.heard):
        is_decisive = bool(card.get_gain_distribution(option).pays_off) and npv.own.mean <= 0
        if is_decisive or (is_clear and customers is not None and round(customers.heard.mean)):
            whole, step = card.get_gain_distribution(option).spread, round_npv(card, option).step
            yield Finding.of("npv_parts", **npv._asdict(), whole=whole, rounding=step)
    if is_decisive:
        yield Finding.of("pays_by_word_of_mouth")
    elif customers is not None and is_clear and round(customers.own.mean) * change.gain <= 0:
        yield Finding.of("all_by_word_of_mouth")
        ratio = get_hazard_ratio(card)
        if ratio is not None and ratio.low <= 1 and card.get_comparison(option, MEAN_WAIT).real:
            yield Finding.of("no_effect_of_waits")


def find_survey_warnings(card: Scorecard) -> Iterator[Finding]:
    """Yield each figure of the survey of word of mouth that some replications could not reproduce."""
    market = card.run.scenario.baseline_option.market
    if market and market.survey:
        for key, share in market.survey.figures.items():
            if QUESTIONS[key].metric not in card.baseline.metrics:
                continue
            matched = card.get_samples(card.baseline, QUESTIONS[key].metric)
            wanted = card.uncertain_values.get(key, share)
            if (is_clipped := np.abs(matched - wanted) > MIN_CLIPPING).any():
                yield Finding.of(
                    "survey_choice_unreached" if key == NEW_CUSTOMERS else "survey_talk_unreached",
                    n=int(is_clipped.sum()),
                    all=matched.size,
                    key=key,
                    share=Share(share),
                    reached=Share(matched[is_clipped].mean()),
                )
