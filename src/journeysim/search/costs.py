"""The extra costs of an option, each with the time that it covers."""

from __future__ import annotations

from dataclasses import dataclass

from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.language import _
from journeysim.scenario.calendar.period import YEARLY, Period

_ONCE = Period("once")


@dataclass(frozen=True)
class Costs:
    """What an option costs more than the baseline. A negative amount is a saving."""

    running: float = 0.0  # in the period
    period: Period = YEARLY
    once: float = 0.0  # which includes the costs of changes that end

    @classmethod
    def from_scorecard(cls, card: Scorecard, option: OptionResult) -> Costs:
        """Return an option's simulated costs, as the answer of ``run`` divides them."""
        period = card.get_money_period(option)
        return cls(
            card.compute_running_cost(option) * period.years, period, card.compute_one_off_cost(option)
        )

    @property
    def is_yearly(self) -> bool:
        """Whether all of the money recurs every year."""
        return self.period.is_yearly and not self.once

    def list_parts(self) -> list[tuple[float, str]]:
        """Return each amount other than 0 with the words for its time, such as ``(9000.0, "once")``."""
        parts = ((self.running, self.period), (self.once, _ONCE))
        return [(amount, period.describe()) for amount, period in parts if amount]


def explain_budget_use() -> str:
    """Return the note on how costs that do not recur are set against a yearly budget."""
    return _(
        "the budget used is a year's cost at the rate of the simulated days, plus a third of any cost_once"
    )
