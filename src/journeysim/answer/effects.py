"""The measures by which options are judged, and the effect of an option on one of them.

An `Effect` decides once whether a difference counts and how its numbers are rounded. Table cells and
sentences both take their text from it.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum

from journeysim.answer.comparable_metrics import NET
from journeysim.answer.comparison import (
    CONTACTS,
    CUSTOMERS,
    DAYS,
    DAYS_TO_SUCCESS,
    GAVE_UP,
    GOOD_VISITS,
    IN_TIME,
    LEAST_SHARE,
    SATISFIED,
    SERVED,
    SUCCESS_RATE,
    SUCCESSES,
    VALUE,
    signed,
)
from journeysim.answer.results import Comparison, MetricKey, OptionResult
from journeysim.language import _, marked

MEAN_WAIT, LONG_WAIT, SENT_HOME = "wait_mean_min", "wait_p90_min", "closed_fraction"
UNCERTAIN_MARK = "?"
"""Follows a number in the table whose difference from the baseline may be random variation."""
_SMALLEST_SHOWN, _SMALLEST_UNCERTAIN = 0.2, 0.5
"""Fractions of a measure's threshold below which a significant or an uncertain difference counts as none."""


class Size(IntEnum):
    """How much an effect counts."""

    SAME = 0  # no difference worth showing; no sentence may quote it
    UNCERTAIN = 1  # large enough to show, but not statistically significant
    SMALL = 2  # significant, but below the measure's threshold
    CLEAR = 3  # significant, and at or above the threshold


@dataclass(frozen=True)
class Measure:
    """How the answer shows a metric, and which change of it matters."""

    heading: str  # of its table column; may contain a line break, ``{target}`` and ``{unit}``
    phrase: str = ""  # its clause in a sentence, with ``{after}`` and ``{before}``, or with ``{change}``
    better: int = 1  # 1 if more is better, -1 if less is
    factor: float = 100.0  # from the metric to the displayed number; 100 for percentages
    decimals: tuple[int, int] = (0, 1)  # the fewest and the most decimals of its column
    threshold: float = LEAST_SHARE  # the smallest change that matters, in the unit of the metric
    relative_threshold: float = 0.0  # the same as a fraction of the baseline; the larger of the two applies
    as_change: bool = False  # whether the table shows options as differences from the baseline

    @property
    def is_share(self) -> bool:
        """Whether the measure is shown as a percentage."""
        return self.factor == 100


def _count(heading: str, phrase: str, better: int, threshold: float, relative: float = 0.0) -> Measure:
    return Measure(heading, phrase, better, 1.0, (1, 3), threshold, relative)


def _money(heading: str, phrase: str) -> Measure:
    return Measure(heading, phrase, 1, 1.0, (0, 0), 1.0, 0.01, as_change=True)


MEASURES: Mapping[str, Measure] = {
    SUCCESS_RATE: Measure(marked("success\nrate %"), marked("{after} of cases succeed, not {before}")),
    SUCCESSES: _count(
        marked("successes\nper day"), marked("{after} cases a day succeed, not {before}"), 1, 0.01, 0.01
    ),
    DAYS_TO_SUCCESS: _count(
        marked("days to\nsuccess"), marked("a success takes {after} days, not {before}"), -1, 0.1, 0.05
    ),
    VALUE: _money(marked("value a day\n{unit}"), marked("the value of outcomes changes by {change} a day")),
    NET: _money(marked("net a day\n{unit}"), marked("the result after costs changes by {change} a day")),
    CONTACTS: _count(
        marked("contacts\na case"), marked("a case takes {after} contacts, not {before}"), -1, 0.1
    ),
    DAYS: _count(
        marked("days\na case"), marked("cases close after {after} days, not {before}"), -1, 0.1, 0.05
    ),
    IN_TIME: Measure(
        marked("served in\n{target} %"), marked("{after} are served within {target}, not {before}")
    ),
    SENT_HOME: Measure(marked("sent\nhome %"), better=-1, decimals=(1, 1), threshold=LEAST_SHARE / 2),
    SERVED: Measure(marked("served\n%"), marked("{after} are served at all, not {before}")),
    GAVE_UP: Measure(
        marked("gave\nup %"), marked("{after} abandon the queue, not {before}"), -1, decimals=(1, 1)
    ),
    MEAN_WAIT: _count("", marked("the mean wait is {after} min, not {before}"), -1, 0.1),
    LONG_WAIT: Measure(marked("9 of 10 wait\nat most, min"), better=-1, factor=1.0, threshold=1.0),
    GOOD_VISITS: Measure(
        marked("satisfied\nvisits %"), marked("{after} of visits end satisfied, not {before}")
    ),
    SATISFIED: Measure(
        marked("satisfied\ncustomers %"), marked("{after} of customers are satisfied, not {before}")
    ),
    CUSTOMERS: Measure(
        marked("customers\nat the end"), factor=1.0, decimals=(0, 0), threshold=1.0, as_change=True
    ),
}
"""The measures by metric name. The thresholds are assumptions about what a planner would act on."""


@dataclass(frozen=True)
class Effect:
    """The difference between an option and the baseline in one measure."""

    key: MetricKey  # the metric, and the visits or days that it covers
    before: float  # mean of the baseline; NaN if it has none
    after: float  # mean of the option; NaN if it has none
    low: float  # lower end of the 95% confidence interval of the difference; NaN without one
    high: float  # upper end of that interval
    size: Size
    decimals: int  # shared by all options, so that a column is uniform

    @property
    def measure(self) -> Measure:
        """The measure of the effect's metric."""
        return MEASURES[self.key.metric]

    @property
    def threshold(self) -> float:
        """The smallest change that matters, in the unit of the metric."""
        return max(self.measure.threshold, self.measure.relative_threshold * abs(self.before))

    @property
    def gain(self) -> float:
        """The improvement in the unit of the metric; negative for a loss, 0 if either mean is missing."""
        gain = self.measure.better * (self.after - self.before)
        return 0.0 if math.isnan(gain) else gain

    @property
    def magnitude(self) -> float:
        """The size of the change in percentage points for a share, else in percent of the baseline."""
        return (
            100 * abs(self.gain) / (1.0 if self.measure.is_share else max(abs(self.before), self.threshold))
        )

    @property
    def is_gain(self) -> bool:
        """Whether the option is clearly better, by an amount that matters."""
        return self.size is Size.CLEAR and self.gain > 0

    @property
    def is_loss(self) -> bool:
        """Whether the option is clearly worse, by an amount that matters."""
        return self.size is Size.CLEAR and self.gain < 0

    @property
    def is_significant(self) -> bool:
        """Whether the difference is statistically significant and large enough to be shown."""
        return self.size >= Size.SMALL

    def format(self, value: float) -> str:
        """Format a value of the metric as in the table; empty for NaN."""
        return "" if math.isnan(value) else f"{value * self.measure.factor:,.{self.decimals}f}"

    @property
    def change_text(self) -> str:
        """The signed difference; for levels it is that of the two rounded numbers, so that they add up."""
        after, before = (value * self.measure.factor for value in (self.after, self.before))
        if not self.measure.as_change:
            after, before = round(after, self.decimals), round(before, self.decimals)
        return signed(after - before, self.decimals)

    @property
    def cell(self) -> str:
        """The option's cell in the table."""
        if math.isnan(self.after) or math.isnan(self.before):
            return self.format(self.after)
        if self.size is Size.SAME:
            return _("same")
        text = self.change_text if self.measure.as_change else self.format(self.after)
        return text + UNCERTAIN_MARK * (self.size is Size.UNCERTAIN)

    def clause(self, target: str, currency: str) -> str:
        """Return the effect as a clause, such as "89% are served within 10 min, not 86%".

        Raises
        ------
        ValueError
            The table says "same" for this effect.
        """
        if self.size is Size.SAME:
            raise ValueError(f"{self.key.metric}: an effect that the table calls same cannot be quoted")
        percent = "%" * self.measure.is_share
        return _(self.measure.phrase).format(
            after=self.format(self.after) + percent,
            before=self.format(self.before) + percent,
            change=f"{self.change_text} {currency}".rstrip(),
            target=target,
        )


def compare_options(
    key: MetricKey, baseline: OptionResult, others: Sequence[OptionResult]
) -> dict[str, Effect]:
    """Return the effect of every option on one measure, by option name; the baseline's own is `Size.SAME`."""
    fewest, most = MEASURES[key.metric].decimals
    effects = {option.name: _measure_effect(key, baseline, option) for option in (baseline, *others)}
    changes = [
        abs(effect.gain) * effect.measure.factor for effect in effects.values() if effect.is_significant
    ]
    needed = max((math.ceil(-math.log10(change) - 1e-9) for change in changes), default=fewest)
    rounded = {
        name: replace(effect, decimals=min(max(needed, fewest), most)) for name, effect in effects.items()
    }
    return {
        name: replace(effect, size=Size.SAME) if effect.change_text == "0" else effect
        for name, effect in rounded.items()
    }


def _measure_effect(key: MetricKey, baseline: OptionResult, option: OptionResult) -> Effect:
    before, after = (
        each.estimates[key].mean if key in each.estimates else math.nan for each in (baseline, option)
    )
    effect = Effect(key, before, after, math.nan, math.nan, Size.SAME, 0)
    comparison = option.comparisons.get(key)
    if comparison is None:
        return effect
    size = _classify(comparison, abs(effect.gain) / effect.threshold)
    return replace(effect, low=comparison.difference.low, high=comparison.difference.high, size=size)


def _classify(comparison: Comparison, thresholds: float) -> Size:
    """Classify a difference whose size is given in multiples of the measure's threshold."""
    if not comparison.real:
        return Size.UNCERTAIN if thresholds >= _SMALLEST_UNCERTAIN else Size.SAME
    if thresholds >= 1 - 1e-9:
        return Size.CLEAR
    return Size.SMALL if thresholds >= _SMALLEST_SHOWN else Size.SAME
