"""The options that only seem free, because a price or a wage was not entered."""

from __future__ import annotations

from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.scenario.options.sweeps import is_baseline_in_grid
from journeysim.scenario.warnings.costs import collect_wages, find_unwaged_additions


def adds_unwaged_staff(card: Scorecard, option: OptionResult) -> bool:
    """Return whether an option adds people for whom nothing is charged."""
    before, after = card.get_definition_pair(option)
    return bool(find_unwaged_additions(after, before))


def list_understated_options(card: Scorecard) -> tuple[str, ...]:
    """Return the proposals that add people without a wage to a map that has wages."""
    has_wages = bool(collect_wages(card.run.scenario.baseline_option))
    return tuple(each.name for each in card.proposals if has_wages and adds_unwaged_staff(card, each))


def is_cost_missing(card: Scorecard, option: OptionResult) -> bool:
    """Return whether an option adds people without a wage, or is a proposal without any price."""
    is_known = (
        card.is_cost_entered(option)
        or card.changes_cost_per_complaint(option)
        or card.compute_running_cost(option)
        or is_baseline_in_grid(card.run.scenario, option.name)
    )
    return (option in card.proposals and not is_known) or adds_unwaged_staff(card, option)
