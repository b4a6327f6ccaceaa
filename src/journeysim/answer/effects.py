"""The metrics by which options are judged, and the effect of an option on one metric.

A `MetricEffect` decides once whether a difference counts and how its numbers are rounded. Table cells and
sentences both take their text from it.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum

from journeysim.answer.comparable_metrics import DAILY_NET_VALUE
from journeysim.answer.comparison import (
    ABANDONMENT_RATE,
    CONTACTS,
    CUSTOMERS,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
    MIN_SHARE_CHANGE,
    OUTCOME_VALUE,
    SATISFIED_CUSTOMERS,
    SATISFIED_VISITS,
    SERVED,
    SERVICE_LEVEL,
    SUCCESS_RATE,
    SUCCESSES,
    format_signed,
)
from journeysim.answer.results import Comparison, MetricKey, OptionResult
from journeysim.language import _, gettext_noop

MEAN_WAIT, P90_WAIT, SENT_HOME = "wait_mean_min", "wait_p90_min", "closed_fraction"
UNCERTAIN_MARK = "?"
"""Mark appended to a table cell whose difference from the baseline may be random variation."""
_MIN_SIGNIFICANT_FRACTION, _MIN_UNCERTAIN_FRACTION = 0.2, 0.5
"""Fractions of a metric's threshold below which significant and non-significant differences are hidden."""


class EffectSize(IntEnum):
    """Classification of an effect by its statistical significance and practical size."""

    SAME = 0  # no difference worth showing; no sentence may quote it
    UNCERTAIN = 1  # large enough to show, but not statistically significant
    SMALL = 2  # significant, but below the metric's threshold
    CLEAR = 3  # significant, and at or above the threshold


@dataclass(frozen=True)
class MetricDisplay:
    """Settings for displaying a metric: heading, wording, rounding and smallest relevant change."""

    heading: str  # column heading; can contain a line break, ``{target}`` and ``{unit}``
    phrase: str = ""  # clause with ``{changes}``, ``{before}`` and ``{after}``, or with ``{change}``
    direction: int = 1  # 1 if more is better, -1 if less is
    factor: float = 100.0  # multiplies the metric for display; 100 for percentages
    decimals: tuple[int, int] = (0, 1)  # minimum and maximum decimals in the column
    threshold: float = MIN_SHARE_CHANGE  # the smallest change that matters, in the unit of the metric
    relative_threshold: float = 0.0  # threshold as a fraction of the baseline; the larger threshold applies
    is_shown_as_change: bool = False  # whether the table shows options as differences from the baseline

    @property
    def is_share(self) -> bool:
        """Whether the metric is shown as a percentage."""
        return self.factor == 100


def _build_count_display(
    heading: str, phrase: str, direction: int, threshold: float, relative: float = 0.0
) -> MetricDisplay:
    return MetricDisplay(heading, phrase, direction, 1.0, (1, 3), threshold, relative)


def _build_money_display(heading: str, phrase: str) -> MetricDisplay:
    return MetricDisplay(heading, phrase, 1, 1.0, (0, 0), 1.0, 0.01, is_shown_as_change=True)


METRIC_DISPLAYS: Mapping[str, MetricDisplay] = {
    SUCCESS_RATE: MetricDisplay(
        gettext_noop("success\nrate"), gettext_noop("the success rate {changes} from {before} to {after}")
    ),
    SUCCESSES: _build_count_display(
        gettext_noop("successes\nper day"),
        gettext_noop("the number of successes a day {changes} from {before} to {after}"),
        1,
        0.01,
        0.01,
    ),
    DAYS_TO_SUCCESS: _build_count_display(
        gettext_noop("days to\nsuccess"),
        gettext_noop("the time to success {changes} from {before} to {after} days"),
        -1,
        0.1,
        0.05,
    ),
    OUTCOME_VALUE: _build_money_display(
        gettext_noop("daily value\n{unit}"), gettext_noop("the value of outcomes changes by {change} a day")
    ),
    DAILY_NET_VALUE: _build_money_display(
        gettext_noop("daily net result\n{unit}"),
        gettext_noop("the net result after costs changes by {change} a day"),
    ),
    CONTACTS: _build_count_display(
        gettext_noop("contacts\nper case"),
        gettext_noop("the number of contacts per case {changes} from {before} to {after}"),
        -1,
        0.1,
    ),
    DAYS_TO_RESOLUTION: _build_count_display(
        gettext_noop("days to\nclose a case"),
        gettext_noop("the time to close a case {changes} from {before} to {after} days"),
        -1,
        0.1,
        0.05,
    ),
    SERVICE_LEVEL: MetricDisplay(
        gettext_noop("served within\n{target}"),
        gettext_noop("the share of customers served within {target} {changes} from {before} to {after}"),
    ),
    SENT_HOME: MetricDisplay(
        gettext_noop("sent\nhome"), direction=-1, decimals=(1, 1), threshold=MIN_SHARE_CHANGE / 2
    ),
    SERVED: MetricDisplay(
        gettext_noop("served\noverall"),
        gettext_noop("the overall share of customers served {changes} from {before} to {after}"),
    ),
    ABANDONMENT_RATE: MetricDisplay(
        gettext_noop("abandoned\nthe queue"),
        gettext_noop("abandonment {changes} from {before} to {after}"),
        -1,
        decimals=(1, 1),
    ),
    MEAN_WAIT: _build_count_display(
        "", gettext_noop("the mean wait {changes} from {before} to {after} min"), -1, 0.1
    ),
    P90_WAIT: MetricDisplay(
        gettext_noop("90th-percentile\nwait, min"), direction=-1, factor=1.0, threshold=1.0
    ),
    SATISFIED_VISITS: MetricDisplay(
        gettext_noop("satisfied\nvisits"),
        gettext_noop("the share of satisfied visits {changes} from {before} to {after}"),
    ),
    SATISFIED_CUSTOMERS: MetricDisplay(
        gettext_noop("satisfied\ncustomers"),
        gettext_noop("the share of satisfied customers {changes} from {before} to {after}"),
    ),
    CUSTOMERS: MetricDisplay(
        gettext_noop("customers\nat the end"),
        factor=1.0,
        decimals=(0, 0),
        threshold=1.0,
        is_shown_as_change=True,
    ),
}
"""Display settings by metric name. The thresholds are assumptions about what a planner would act on."""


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
    def display(self) -> MetricDisplay:
        """The settings for displaying a metric, such as its heading and rounding."""
        return METRIC_DISPLAYS[self.key.metric]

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

    def format(self, value: float) -> str:
        """Format a metric's value as a number without a unit, or as an empty string for NaN."""
        return "" if math.isnan(value) else f"{value * self.display.factor:,.{self.decimals}f}"

    def format_with_unit(self, value: float) -> str:
        """Format a metric's value for display, adding a percent sign if the metric is a proportion.

        The value is rounded as in the results table. NaN gives an empty string.
        """
        return "" if math.isnan(value) else self.format(value) + "%" * self.display.is_share

    @property
    def change_text(self) -> str:
        """The change from the baseline as text with a plus or minus sign.

        It is computed from the rounded values, so that the table adds up.
        """
        after, before = (value * self.display.factor for value in (self.after, self.before))
        if not self.display.is_shown_as_change:
            after, before = round(after, self.decimals), round(before, self.decimals)
        return format_signed(after - before, self.decimals)

    @property
    def cell_text(self) -> str:
        """The text that shows an option's effect on a metric in the main results table."""
        if math.isnan(self.after) or math.isnan(self.before):
            return self.format_with_unit(self.after)
        if self.size is EffectSize.SAME:
            return _("same")
        text = self.change_text if self.display.is_shown_as_change else self.format_with_unit(self.after)
        return text + UNCERTAIN_MARK * (self.size is EffectSize.UNCERTAIN)

    def format_clause(self, target: str, currency: str) -> str:
        """Describe a change in a metric in words, such as "abandonment falls from 9.9% to 6.3%".

        Raises
        ------
        ValueError
            The table shows "same" for this effect.
        """
        if self.size is EffectSize.SAME:
            raise ValueError(f"{self.key.metric}: cannot quote an effect that the table shows as 'same'")
        return _(self.display.phrase).format(
            changes=_("rises") if self.after > self.before else _("falls"),
            after=self.format_with_unit(self.after),
            before=self.format_with_unit(self.before),
            change=f"{self.change_text} {currency}".rstrip(),
            target=target,
        )


def compare_options(
    key: MetricKey, baseline: OptionResult, others: Sequence[OptionResult]
) -> dict[str, MetricEffect]:
    """Return the effect of every option on one metric, by option name.

    The baseline's own effect has size `EffectSize.SAME`.
    """
    min_decimals, max_decimals = METRIC_DISPLAYS[key.metric].decimals
    effects = {option.name: _measure_effect(key, baseline, option) for option in (baseline, *others)}
    changes = [
        abs(effect.gain) * effect.display.factor for effect in effects.values() if effect.is_significant
    ]
    needed = max((math.ceil(-math.log10(change) - 1e-9) for change in changes), default=min_decimals)
    rounded = {
        name: replace(effect, decimals=min(max(needed, min_decimals), max_decimals))
        for name, effect in effects.items()
    }
    return {
        name: replace(effect, size=EffectSize.SAME) if effect.change_text == "0" else effect
        for name, effect in rounded.items()
    }


def _measure_effect(key: MetricKey, baseline: OptionResult, option: OptionResult) -> MetricEffect:
    before, after = (
        each.estimates[key].mean if key in each.estimates else math.nan for each in (baseline, option)
    )
    effect = MetricEffect(key, before, after, math.nan, math.nan, EffectSize.SAME, 0)
    comparison = option.comparisons.get(key)
    if comparison is None:
        return effect
    size = _classify_effect_size(comparison, abs(effect.gain) / effect.threshold)
    return replace(effect, low=comparison.difference.low, high=comparison.difference.high, size=size)


def _classify_effect_size(comparison: Comparison, thresholds: float) -> EffectSize:
    """Classify a difference from the baseline by whether it is large enough to matter.

    The size is given in multiples of the metric's threshold.
    """
    if not comparison.real:
        return EffectSize.UNCERTAIN if thresholds >= _MIN_UNCERTAIN_FRACTION else EffectSize.SAME
    if thresholds >= 1 - 1e-9:
        return EffectSize.CLEAR
    return EffectSize.SMALL if thresholds >= _MIN_SIGNIFICANT_FRACTION else EffectSize.SAME
