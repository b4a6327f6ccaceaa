"""The metrics by which options are judged, and the effect of an option on one metric.

A `MetricEffect` decides once whether a difference counts and how its numbers are rounded.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import Literal

from journeysim.answer.estimates.results import Comparison, MetricKey, OptionResult
from journeysim.catalogue.metric_table import METRICS, MetricEntry

MEAN_WAIT, P90_WAIT, SENT_HOME = "wait_mean_min", "wait_p90_min", "closed_fraction"
_MIN_SIGNIFICANT_FRACTION, _MIN_UNCERTAIN_FRACTION = 0.2, 0.5
"""Fractions of a metric's threshold below which significant and non-significant differences are hidden."""
_WAIT_THRESHOLD_MIN, _RELATIVE_WAIT_THRESHOLD = 0.5, 0.1
"""Assumption: customers do not notice a wait that grows by less than 0.5 min or by less than 10%."""
SATISFACTION_THRESHOLD = 0.02
"""Assumption: a fall in satisfied visits of less than 2 percentage points goes unnoticed."""


class EffectSize(IntEnum):
    """Classification of an effect by its statistical significance and practical size."""

    SAME = 0  # no difference worth showing; no sentence may quote it
    UNCERTAIN = 1  # large enough to show, but not statistically significant
    SMALL = 2  # significant, but below the metric's threshold
    CLEAR = 3  # significant, and at or above the threshold


@dataclass(frozen=True)
class MetricEffect:
    """The difference between an option and the baseline in one metric."""

    key: MetricKey  # the metric, and the visits or days that it covers
    before: float  # mean of the baseline; NaN if it has none
    after: float  # mean of the option; NaN if it has none
    low: float  # lower end of the 95% confidence interval of the difference; NaN without one
    high: float  # upper end of that interval
    size: EffectSize
    decimals: int  # shared by all options, so that a column is uniform

    @property
    def display(self) -> MetricEntry:
        """The metric's entry in the catalogue."""
        return METRICS[self.key.metric]

    @property
    def threshold(self) -> float:
        """The smallest change that matters, in the unit of the metric."""
        return max(self.display.threshold, self.display.relative_threshold * abs(self.before))

    @property
    def gain(self) -> float:
        """The amount by which a what-if option improves a metric; negative if the metric gets worse.

        The amount is in the unit of the metric, and is 0 if either mean is missing.
        """
        gain = self.display.direction * (self.after - self.before)
        return 0.0 if math.isnan(gain) else gain

    @property
    def magnitude(self) -> float:
        """The size of an option's effect on a metric, relative to the baseline.

        The unit is percentage points for a share, and otherwise percent of the baseline.
        """
        return (
            100 * abs(self.gain) / (1.0 if self.display.is_share else max(abs(self.before), self.threshold))
        )

    @property
    def is_gain(self) -> bool:
        """Whether a what-if option makes a metric clearly better, by an amount that matters."""
        return self.size is EffectSize.CLEAR and self.gain > 0

    @property
    def is_loss(self) -> bool:
        """Whether a what-if option makes a metric clearly worse, by an amount that matters."""
        return self.size is EffectSize.CLEAR and self.gain < 0

    @property
    def is_significant(self) -> bool:
        """Whether the change from the baseline is statistically significant and not negligible."""
        return self.size >= EffectSize.SMALL

    @property
    def judgement(self) -> Literal["better", "worse", "uncertain", "same"]:
        """How the decision counts the effect. Only a significant effect is better or worse."""
        if self.is_significant:
            return "better" if self.gain > 0 else "worse"
        return "uncertain" if self.size is EffectSize.UNCERTAIN else "same"

    @property
    def rounded_after(self) -> float:
        """The option's mean as tables show it: in the unit of display, and rounded."""
        return round(self.after * self.display.factor, self.decimals)

    @property
    def rounded_change(self) -> float:
        """The change as tables show it. Beside two levels it is their difference, so the table adds up."""
        before = self.before * self.display.factor
        if self.display.is_shown_as_change:
            return round(self.after * self.display.factor - before, self.decimals)
        return self.rounded_after - round(before, self.decimals)


def compare_options(
    key: MetricKey,
    baseline: OptionResult,
    others: Sequence[OptionResult],
    is_clear: Callable[[Comparison], bool],
) -> dict[str, MetricEffect]:
    """Return the effect of every option on one metric, by option name.

    The baseline's own effect has size `EffectSize.SAME`.
    """
    effects = {
        option.name: _measure_effect(key, baseline, option, is_clear) for option in (baseline, *others)
    }
    changes = [
        abs(effect.gain) * effect.display.factor for effect in effects.values() if effect.is_significant
    ]
    entry = METRICS[key.metric]
    usual = entry.choose_decimals(each.after * entry.factor for each in effects.values())
    needed = max((math.ceil(-math.log10(change) - 1e-9) for change in changes), default=usual)
    rounded = {
        name: replace(effect, decimals=max(min(needed, entry.answer_decimals), usual))
        for name, effect in effects.items()
    }
    return {
        name: effect if abs(effect.rounded_change) > 0 else replace(effect, size=EffectSize.SAME)
        for name, effect in rounded.items()
    }


def _measure_effect(
    key: MetricKey, baseline: OptionResult, option: OptionResult, is_clear: Callable[[Comparison], bool]
) -> MetricEffect:
    before, after = (
        each.estimates[key].mean if key in each.estimates else math.nan for each in (baseline, option)
    )
    effect = MetricEffect(key, before, after, math.nan, math.nan, EffectSize.SAME, 0)
    comparison = option.comparisons.get(key)
    if comparison is None:
        return effect
    size = classify_effect_size(abs(effect.gain) / effect.threshold, is_significant=is_clear(comparison))
    return replace(effect, low=comparison.difference.low, high=comparison.difference.high, size=size)


def compute_noticeable_wait_rise(before_min: float) -> float:
    """Return the smallest rise of a mean wait, in minutes, that leaves customers worse off."""
    return max(_WAIT_THRESHOLD_MIN, _RELATIVE_WAIT_THRESHOLD * before_min)


def classify_effect_size(thresholds: float, *, is_significant: bool) -> EffectSize:
    """Classify a difference from the baseline by whether it is large enough to matter.

    The size is given in multiples of the metric's threshold.
    """
    if not is_significant:
        return EffectSize.UNCERTAIN if thresholds >= _MIN_UNCERTAIN_FRACTION else EffectSize.SAME
    if thresholds >= 1 - 1e-9:
        return EffectSize.CLEAR
    return EffectSize.SMALL if thresholds >= _MIN_SIGNIFICANT_FRACTION else EffectSize.SAME
