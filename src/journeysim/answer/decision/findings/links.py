"""Which links from waiting to churn rest on the bank's own data, and the reasons to doubt the central one."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from journeysim.answer.decision.findings.missed_figures import SURVEY_LINKS, list_missed_links
from journeysim.answer.decision.records import Finding
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.market.parameters.hazard_ratio import HAZARD_RATIO_NAME, RatioInterval

MEAN_WAIT, _MATCHED_RATIO = "wait_all_mean_min", "hazard_ratio_per_minute"
_MAX_WAIT_FACTOR = 2
"""Factor on the mean wait beyond which the effect on churn is an extrapolation that tends to overshoot."""
MIN_CLIPPING = 0.001
_PRICE_FACTOR = "harm_price_factor"
_MIN_PRICE_FACTOR = 0.9
"""A smaller cut in the price of harm is lost in its sampled range."""


def find_links(card: Scorecard, *, is_churn_known: bool) -> list[Finding]:
    """Return which links are the bank's own and which are assumed, if it has supplied more than its churn."""
    today = card.run.scenario.baseline_option
    if today.market is None:
        return []
    supplied = {
        "satisfaction": "satisfied_score" in today.behaviour.visits.model_fields_set,
        "churn_effect": get_hazard_ratio(card) is not None,
        "tenures": bool(today.market.tenures),
    }
    figures = today.market.survey.figures if today.market.survey else {}
    supplied |= {
        link: any(SURVEY_LINKS[key] == link for key in figures) for link in SURVEY_LINKS.values() if figures
    }
    is_own = {
        "waits": not any(each.assumes("arrivals") or each.assumes("service") for each in today.branch_maps),
        **supplied,
        "churn_level": is_churn_known,
    }
    if today.market.word_of_mouth.model != "none":
        is_own["persuasion" if figures else "word_of_mouth"] = False
    for link in list_missed_links(card):
        is_own.pop(link, None)
    own, assumed = (tuple(link for link in is_own if is_own[link] is side) for side in (True, False))
    sides = Finding.of("own_links", links=own), Finding.of("assumed_links", links=assumed)
    return [side for side in sides if side.facts["links"]] if any(supplied.values()) else []


def find_lowered_price(card: Scorecard) -> Iterator[Finding]:
    """Yield a warning if the entered churn rate is too low for the harm that the map describes."""
    if _PRICE_FACTOR in card.baseline.metrics:
        factor = card.baseline.metrics[_PRICE_FACTOR].mean
        if factor < _MIN_PRICE_FACTOR:
            yield Finding.of("churn_too_low", percent=round(100 * (1 - factor)))


def find_ratio_warnings(card: Scorecard) -> Iterator[Finding]:
    """Yield the weaknesses of the hazard ratio per minute, and the options that stretch it too far."""
    if (interval := get_hazard_ratio(card)) is None:
        return
    if interval.is_imprecise:
        yield Finding.of("ratio_imprecise", low=interval.low, high=interval.high)
    if card.run.scenario.baseline_option.behaviour.churn.hazard_ratio_source == "table":
        yield Finding.of("ratio_confounded")
    if _MATCHED_RATIO in card.baseline.metrics:
        yield from _find_clipping(card, interval)
    limit = _MAX_WAIT_FACTOR * card.baseline.metrics[MEAN_WAIT].mean
    if names := [option.name for option in card.others if option.metrics[MEAN_WAIT].mean > limit]:
        yield Finding.of("wait_doubled", options=tuple(names))


def _find_clipping(card: Scorecard, interval: RatioInterval) -> Iterator[Finding]:
    """Yield how many replications could not reproduce their ratio, because it was too low or too high."""
    matched = card.get_samples(card.baseline, _MATCHED_RATIO)
    wanted = card.uncertain_values.get(HAZARD_RATIO_NAME, interval.compute_quantile())
    for sign in (1, -1):
        if (is_clipped := sign * (matched - wanted) > MIN_CLIPPING).any():
            ratio = round(float(np.mean(matched[is_clipped])), 2)
            yield Finding.of(
                "ratio_clipped_up" if sign > 0 else "ratio_clipped_down",
                n=int(is_clipped.sum()),
                all=matched.size,
                ratio=ratio,
            )


def get_hazard_ratio(card: Scorecard) -> RatioInterval | None:
    """Return the hazard ratio per minute waited that the bank has supplied, if any."""
    rules = card.run.scenario.baseline_option.behaviour.churn
    return RatioInterval.parse(rules.hazard_ratio_per_minute) if card.has_market else None
