"""Whether the best option differs between the variants of a run, as a verdict and in one sentence.

Two variants can recommend different options merely because these are nearly tied. The best option is
therefore only said to depend on the variant if each of two variants shows its own option to be significantly
better than the other's.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import combinations
from typing import Literal

import numpy as np

from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.recommendation import recommend_option
from journeysim.answer.results import MetricKey, group_values_by_option
from journeysim.language import _, join_with_and, translate_lazy
from journeysim.statistics import adjust_holm, is_significant, paired_difference

VariantVerdict = Literal["same", "differs", "unclear", "no_choice"]
_NPV = "worth_3_years"
_MIN_REPLICATIONS = 4


@dataclass(frozen=True)
class VariantChoice:
    """The best option under one set of assumptions, and how certain that choice is."""

    option: str | None  # the baseline if no other is recommended; None after too few replications
    is_decided: bool  # False if the option leads so far but the run is inconclusive
    beaten: frozenset[str] = frozenset()  # options with a significantly lower NPV; none without a market
    tied: tuple[str, ...] = ()  # options whose NPV differs, but not significantly; none without a market


def find_choice(run: ComparedRun) -> VariantChoice | None:
    """Return the what-if option that a simulation run recommends.

    The result is None if there are fewer than two candidates.
    """
    scenario = run.scenario
    candidates = [
        each.name for each in scenario.options if not each.compare_only or each.name == scenario.baseline
    ]
    if len(candidates) == 1:
        return None
    if scenario.replications < _MIN_REPLICATIONS and not run.recorded_days:
        return VariantChoice(None, is_decided=False)
    advice = recommend_option(run)
    best, is_decided = (
        advice.subject or scenario.baseline,
        advice.option is not None or advice.undecided is None,
    )
    if scenario.baseline_option.market is None:
        return VariantChoice(best, is_decided)
    values = group_values_by_option(run.samples.filter(scope="all", metric=_NPV, month=0))
    npv = {name: values[name][MetricKey("all", "", _NPV)] for name in candidates}
    if not is_decided and npv[best].mean() < npv[scenario.baseline].mean():
        best = scenario.baseline  # a short run also leaves a losing option undecided
    others = [name for name in candidates if not np.array_equal(npv[name], npv[best])]
    leads = [paired_difference(npv[best], npv[name]) for name in others]
    significant = is_significant(adjust_holm(np.array([lead.p for lead in leads])))
    tests = list(zip(others, leads, significant, strict=True))
    beaten = frozenset(name for name, lead, is_clear in tests if is_clear and lead.difference > 0)
    ties = sorted((lead.difference, name) for name, lead, is_clear in tests if not is_clear)
    is_decided = is_decided or (best == scenario.baseline and beaten == {*others})
    return VariantChoice(best, is_decided, beaten, tuple(name for _lead, name in ties))


def judge_choices(choices: Mapping[str, VariantChoice], *, has_market: bool) -> tuple[VariantVerdict, str]:
    """Decide whether the best option depends on the assumptions, and explain the verdict.

    Parameters
    ----------
    choices : by variant; empty if there are no options to choose from.
    has_market : whether options are judged by their NPV.
    """
    if not choices:
        return "no_choice", _(
            "There are no options to choose between. The table shows the results of each variant."
        )
    if any(choice.option is None for choice in choices.values()):
        sentence = _(
            "At least {n} simulations are needed to tell whether the best option depends on the variant."
        )
        return "unclear", sentence.format(n=_MIN_REPLICATIONS)
    decided = [choice for choice in choices.values() if choice.is_decided]
    choices_text = _format_choices(choices)
    if any(a.option in b.beaten and b.option in a.beaten for a, b in combinations(decided, 2)):
        return "differs", _("The best option depends on the variant: {choices}.").format(choices=choices_text)
    if len(decided) < len(choices):
        sentence = _(
            "These simulations cannot tell whether the best option depends on the variant: {choices}."
        )
        return "unclear", sentence.format(choices=choices_text)
    if len({choice.option for choice in decided}) > 1:
        sentence = (
            _(
                "The best option may depend on the variant ({choices}), but the options are too close for "
                "these simulations to be sure."
            )
            if has_market
            else _("The recommendation differs between the variants: {choices}.")
        )
        return "unclear" if has_market else "differs", sentence.format(choices=choices_text)
    best = decided[0].option
    close = {name: choice.tied[0] for name, choice in choices.items() if choice.tied}
    if close:
        rival = next(iter(close.values()))
        variants = translate_lazy(
            join_with_and([name for name, choice in choices.items() if rival in choice.tied])
        )
        sentence = _(
            "Every variant recommends {option}, but under {variants} it is not clearly better than {rival}."
        )
        return "unclear", sentence.format(option=best, variants=variants, rival=rival)
    sentence = (
        _("The best option is the same in every variant: {option}.")
        if has_market
        else _("Every variant recommends {option}.")
    )
    return "same", sentence.format(option=best)


def _format_choices(choices: Mapping[str, VariantChoice]) -> str:
    """Return text that says which option is best under which assumptions."""
    variants: dict[tuple[str | None, bool], list[str]] = {}
    for name, choice in choices.items():
        variants.setdefault((choice.option, choice.is_decided), []).append(name)
    return _("; ").join(
        (_("{option} under {variants}") if is_decided else _("possibly {option} under {variants}")).format(
            option=option, variants=translate_lazy(join_with_and(names))
        )
        for (option, is_decided), names in variants.items()
    )
