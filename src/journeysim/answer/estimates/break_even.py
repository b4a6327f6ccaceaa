"""The break-even of an option's programmes: the effect at which its mean NPV is zero.

The run has the option's NPV at the assumed effect and at none (see `market.programme_controls`). The
break-even is interpolated linearly between them, so it is most exact near the assumed effect.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum, auto
from typing import Any

import numpy as np

from journeysim.answer.estimates.comparison import NPV, OptionComparer
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.uncertainty import GainDistribution
from journeysim.market.parameters.uncertainty import SamplingMethod
from journeysim.market.parameters.word_of_mouth_schema import NEUTRAL_EFFECT_SIZES, Programme
from journeysim.market.projection.programme_controls import (
    NPV_WITH_TERMINAL_VALUE,
    WITHOUT_EFFECT,
    find_added_programmes,
)
from journeysim.statistics import paired_difference
from journeysim.utils.units import FloatArray

_FULL_EFFECT = {
    "churn_factor": 0.0,
    "win_back": 1.0,
    "referral_conversion_rate": 1.0,
    "stars": 4.0,
    "follow_up": 1.0,
}
"""The largest possible effect of each kind of programme."""


class BreakEvenStatus(StrEnum):
    """Whether a retention programme has a break-even point and, if not, the reason."""

    FOUND = auto()
    ALWAYS = auto()  # its NPV is not negative even if the programmes have no effect
    NEVER = auto()  # even the largest possible effect does not cover the costs
    UNCLEAR = auto()  # the assumed effect does not clearly raise the NPV


@dataclass(frozen=True)
class BreakEven:
    """The data for finding how effective a customer retention programme must be to cover its cost.

    The data are an option's net present value (NPV) with and without the effects of its programmes. Both
    arrays have shape (replications,).
    """

    option: str
    programmes: Mapping[str, Programme]  # the programmes that the option adds or changes
    npv: FloatArray  # relative to the baseline
    npv_without_effect: FloatArray
    # the same for the NPV with the terminal value; None in runs that were saved without it
    with_terminal_value: BreakEven | None = None
    sampling: SamplingMethod = "spread"

    @property
    def status(self) -> BreakEvenStatus:
        """Whether the retention programme has a break-even point and, if not, the reason."""
        gain = self.npv - self.npv_without_effect
        is_clear = (gain > 0).all() or paired_difference(self.npv, self.npv_without_effect).low > 0
        if not is_clear or not 0 < self._max_fraction < math.inf:
            return BreakEvenStatus.UNCLEAR
        if self.fraction <= 0:
            return BreakEvenStatus.ALWAYS
        return BreakEvenStatus.FOUND if self.fraction <= self._max_fraction else BreakEvenStatus.NEVER

    @property
    def is_found(self) -> bool:
        """Whether a retention programme can be effective enough to cover its cost."""
        return self.status is BreakEvenStatus.FOUND

    @property
    def fraction(self) -> float:
        """How effective the retention programmes must be to cover their cost (1 = as assumed).

        All effects are scaled together.
        """
        return float(-self.npv_without_effect.mean() / (self.npv - self.npv_without_effect).mean())

    @property
    def _max_fraction(self) -> float:
        """The largest multiplier that keeps every retention programme's effect within its valid range.

        The multiplier is negative if a programme is harmful.
        """
        fractions = (
            (_FULL_EFFECT[each.effect] - NEUTRAL_EFFECT_SIZES[each.effect]) / compute_effect_size(each)
            for each in self.programmes.values()
            if compute_effect_size(each)
        )
        return min(fractions, default=math.inf)

    @property
    def fraction_range(self) -> tuple[float, float] | None:
        """The range across simulations of the effect that retention programmes need to cover their cost.

        The effect is a share of the assumed effect. The range is None if too many simulations never break
        even.
        """
        gain, unreachable = self.npv - self.npv_without_effect, 1000 * self._max_fraction
        fractions = np.divide(
            -self.npv_without_effect, gain, out=np.full(gain.size, unreachable), where=gain > 0
        )
        low, high = GainDistribution(np.maximum(fractions, 0.0), sampling=self.sampling).range
        return (low, high) if high <= self._max_fraction else None

    def to_document(self) -> dict[str, Any]:
        """Return a retention programme's break-even point as JSON-compatible data.

        This is an option's ``break_even`` entry in the JSON document.
        """
        fraction = self.fraction if self.is_found else None
        ends = (self.fraction_range if self.is_found else None) or (None, None)
        return {
            "status": self.status.value,
            "fraction_of_assumed": fraction,
            "npv_without_effect": float(self.npv_without_effect.mean()),
            "programmes": {
                name: {
                    "effect": each.effect,
                    "assumed": each.size,
                    **{
                        key: None
                        if part is None
                        else NEUTRAL_EFFECT_SIZES[each.effect] + part * compute_effect_size(each)
                        for key, part in zip(
                            ("break_even", "easiest", "hardest"), (fraction, *ends), strict=True
                        )
                    },
                }
                for name, each in self.programmes.items()
            },
        } | (
            {"with_terminal_value": self.with_terminal_value.to_document()}
            if self.with_terminal_value
            else {}
        )


def compute_effect_size(programme: Programme) -> float:
    """Return a retention programme's effect size minus the value that means "no effect"."""
    return programme.size - NEUTRAL_EFFECT_SIZES[programme.effect]


def find_break_even(comparer: OptionComparer, option: OptionResult) -> BreakEven | None:
    """Find how effective an option's retention programmes must be to cover their cost.

    Return None if the option adds no programme or the map has no margins.
    """
    with_terminal_value = _find_break_even(comparer, option, NPV_WITH_TERMINAL_VALUE)
    return _find_break_even(comparer, option, NPV, with_terminal_value)


def _find_break_even(
    comparer: OptionComparer, option: OptionResult, metric: str, with_terminal_value: BreakEven | None = None
) -> BreakEven | None:
    key = MetricKey(*WITHOUT_EFFECT, metric)
    before, after = comparer.get_definition_pair(option)
    if key not in option.estimates or not comparer.uses_npv or before.market is None or after.market is None:
        return None
    baseline_npv = comparer.sample(comparer.baseline, metric)
    return BreakEven(
        option.name,
        find_added_programmes(after.market, before.market),
        (comparer.sample(option, metric) - baseline_npv).values,
        (comparer.sample(option, metric, *WITHOUT_EFFECT) - baseline_npv).values,
        with_terminal_value,
        comparer.run.scenario.parameter_sampling,
    )
