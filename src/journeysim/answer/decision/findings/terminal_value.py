"""Whether the years after the third would change what the NPV says."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal

from journeysim.answer.decision.records import EstimatedMoney, Finding
from journeysim.answer.estimates.comparison import NPV
from journeysim.answer.estimates.gain_sources import find_turning_year
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.market.projection.programme_controls import NPV_WITH_TERMINAL_VALUE

_MAX_REVERSALS = 3


def find_terminal_value_changes(card: Scorecard) -> Iterator[Finding]:
    """Yield the NPVs that later change their sign, and what the terminal value does to signs and order."""
    for option in card.others:
        if year := find_turning_year(card, option):
            kind: Literal["falls_behind", "pays_back_late"] = (
                "falls_behind" if card.get_mean_gain(option) > 0 else "pays_back_late"
            )
            yield Finding.of(kind, option=option.name, year=year)
    if not card.uses_npv or NPV_WITH_TERMINAL_VALUE not in card.baseline.metrics:
        return
    # Less than one unit of the currency is a rounding error.
    npv, with_terminal_value = (
        {
            option.name: round(card.get_comparison(option, metric).difference.difference)
            for option in filter(card.has_npv, card.others)
        }
        for metric in (NPV, NPV_WITH_TERMINAL_VALUE)
    )
    reversed_names = {option.name for option in card.others if _is_reversed_by_lifetime_value(card, option)}
    changes = [
        Finding.of(
            "turns_into_gain" if amount > 0 else "turns_into_loss", option=name, amount=EstimatedMoney(amount)
        )
        for name, amount in sorted(with_terminal_value.items(), key=lambda item: -item[1])
        if name in reversed_names
    ][:_MAX_REVERSALS]
    order = sorted((option.name for option in card.ranked_options), key=lambda name: -npv[name])
    for before, after in zip(order, sorted(order, key=lambda name: -with_terminal_value[name]), strict=True):
        if before != after:
            changes.append(Finding.of("overtakes", option=after, other=before))
            break
    if changes:
        yield Finding.of("terminal_value", effects=tuple(changes))


def _is_reversed_by_lifetime_value(card: Scorecard, option: OptionResult) -> bool:
    """Return whether the terminal value changes the sign of an NPV, significantly or in every replication."""
    total = card.get_gain_distribution(option, NPV_WITH_TERMINAL_VALUE)
    is_clear = total.is_significant or total.sample_count in (total.win_count, total.loss_count)
    return is_clear and round(total.mean) * round(card.get_mean_gain(option)) < 0
