"""The template for each kind of finding of a search or a comparison of variants."""

from __future__ import annotations

from collections.abc import Mapping

from journeysim.answer.metric_columns import format_name_preview
from journeysim.answer.wording.phrases import Phrase
from journeysim.language import _, gettext_noop


def _list_choices(template: str) -> Phrase:
    return Phrase(template, join=lambda choices: _("; ").join(choices))


SEARCH_PHRASES: Mapping[str, str | Phrase] = {
    # The best single improvement
    "improvement": gettext_noop("{name} ({detail})"),
    "tried": Phrase(gettext_noop("{n} improvement tried"), plural="{n} improvements tried"),
    "npv_before_cost": gettext_noop("{worth}, before its unknown cost"),
    "npv_without_cost": gettext_noop("{worth}, and it costs nothing"),
    "npv_after_cost": gettext_noop("{worth} after an annual cost of {cost}"),
    "golden_point": gettext_noop("Best improvement (golden point): {name}."),
    "screening_leader": gettext_noop("The screening's leader is {name}."),
    "nothing_positive": gettext_noop(
        "No improvement is recommended: none of the {tried} had a positive 3-year NPV in the screening."
    ),
    "nothing_confirmed": gettext_noop(
        "No improvement is recommended: of the {tried}, the top {best} did not clearly help in {n} new "
        "simulations. The screening's leader was {name}."
    ),
    "confirm_more": gettext_noop("More --confirm-replications may settle it."),
    "only_runner_up_confirmed": gettext_noop(
        "Of the {tried}, {name} ranked first, but does not clearly help in {n} new simulations. The "
        "runner-up, {second}, does."
    ),
    "runner_up_unranked": gettext_noop("The runner-up was {second}."),
    "clearly_ahead": gettext_noop("It is clearly better than the runner-up, {second}."),
    "not_clearly_ahead": gettext_noop("It is not clearly better than the runner-up, {second}."),
    "clearly_ahead_per_cost": gettext_noop(
        "Its return on cost is clearly better than that of the runner-up, {second}."
    ),
    "not_clearly_ahead_per_cost": gettext_noop(
        "Its return on cost is not clearly better than that of the runner-up, {second}."
    ),
    "ruled_out": Phrase(
        gettext_noop("Ruled out, because outcomes get worse or are not named in the map: {names}."),
        join=format_name_preview,
    ),
    # A budget
    "changes": gettext_noop("{n} changes"),
    "nothing_helps": gettext_noop(
        "Do not spend the budget: none of the changes tried is better than {baseline}."
    ),
    "nothing_fits": gettext_noop(
        "No helpful change fits a budget of {budget} a year. The cheapest helpful change is {change}, "
        "at {cost} a year."
    ),
    "spend": gettext_noop("Spend {amount} a year on {what}"),
    "spend_nothing": gettext_noop("{what}, at no extra cost"),
    "unconfirmed": gettext_noop(
        "Do not spend the budget: new simulations did not confirm the best candidate, {what}"
    ),
    "more_served_in_time": gettext_noop(
        "{spent}: the share of customers served within {target} goes from {before} to {share}. That is {n} "
        "more customers a year (95% confidence interval {low} to {high})"
    ),
    # Variants
    "best_under": gettext_noop("{option} under {variants}"),
    "possibly_best_under": gettext_noop("possibly {option} under {variants}"),
    "variants_without_options": gettext_noop(
        "There are no options to choose between. The table shows the results of each variant."
    ),
    "variants_too_few": gettext_noop(
        "At least {n} simulations are needed to tell whether the best option depends on the variant."
    ),
    "variants_differ": _list_choices(gettext_noop("The best option depends on the variant: {choices}.")),
    "variants_undecided": _list_choices(
        gettext_noop(
            "These simulations cannot tell whether the best option depends on the variant: {choices}."
        )
    ),
    "variants_may_differ": _list_choices(
        gettext_noop(
            "The best option may depend on the variant ({choices}), but the options are too close for "
            "these simulations to be sure."
        )
    ),
    "variants_recommend_differently": _list_choices(
        gettext_noop("The recommendation differs between the variants: {choices}.")
    ),
    "variants_nearly_tied": gettext_noop(
        "Every variant recommends {option}, but under {variants} it is not clearly better than {rival}."
    ),
    "variants_same_best": gettext_noop("The best option is the same in every variant: {option}."),
    "variants_agree": gettext_noop("Every variant recommends {option}."),
}
