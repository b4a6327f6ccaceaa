"""Choose by the staff time that options free. It is the last criterion, with or without a market."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from journeysim.answer.decision.assessment import (
    attach_changes,
    find_drawbacks,
    find_freed_effects,
)
from journeysim.answer.decision.findings.staff_time import FreedTime, find_freed_time
from journeysim.answer.decision.records import Choice, Finding, Verdict
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Exclusion, Scorecard
from journeysim.answer.estimates.workloads import STAFF_MINUTES

Options = Sequence[OptionResult]


def choose_by_freed_time(card: Scorecard, options: Options) -> Choice | None:
    """Choose the option that frees the most, if it harms nothing and costs less than the time is worth."""

    def is_worthwhile(option: OptionResult, freed: FreedTime) -> bool:
        cost = card.compute_yearly_cost(option)
        npv = card.get_mean_gain(option) if card.uses_npv else 0.0
        return freed.is_worth(cost, lost_npv=-npv) and not find_drawbacks(card, option)

    if (found := _find_best(card, options, is_worthwhile)) is None:
        return None
    name, reasons = found[0].name, tuple(find_freed_effects(card, found[0]))
    return Choice(Verdict.CHOOSE, name, reasons, STAFF_MINUTES, (name,))


def report_freed_trade_off(card: Scorecard, options: Options) -> Choice | None:
    """Report an option that frees time but makes something worse, or has a cost but no wage to weigh it."""
    found = _find_best(
        card, options, lambda each, freed: freed.value is None or bool(find_drawbacks(card, each))
    )
    if found is None:
        return None
    name, reasons = found[0].name, (*find_freed_effects(card, found[0]), Finding.of("depends_on_priorities"))
    return Choice(Verdict.TRADE_OFF, name, reasons, STAFF_MINUTES, (name,))


def report_dear_freed_time(card: Scorecard, options: Options) -> Choice | None:
    """Report an option whose freed time is not worth its cost, or the business that it loses."""
    losing = card.list_excluded(Exclusion.LOSES_SUCCESSES)
    if (found := _find_best(card, options) or _find_best(card, losing)) is None:
        return None
    option, freed = found
    name, time = option.name, freed.finding
    reason = (
        Finding.of(
            "keep_for_successes", option=name, time=time, effects=tuple(card.find_success_losses(option)[:2])
        )
        if option in losing
        else Finding.of("keep_for_cost", option=name, time=time)
    )
    return Choice(Verdict.KEEP, None, (attach_changes(card, option, reason),), STAFF_MINUTES, (option.name,))


def _find_best(
    card: Scorecard, options: Options, accepts: Callable[[OptionResult, FreedTime], bool] = lambda *_: True
) -> tuple[OptionResult, FreedTime] | None:
    """Return the accepted option whose freed time is worth most after its cost, or else is the longest."""
    freeing = [
        (each, freed) for each in options if (freed := find_freed_time(card, each)) and accepts(each, freed)
    ]
    return max(
        freeing,
        key=lambda pair: (
            pair[1].yearly_value - card.compute_yearly_cost(pair[0]),
            pair[1].hours / pair[1].period.compared_years,
        ),
        default=None,
    )
