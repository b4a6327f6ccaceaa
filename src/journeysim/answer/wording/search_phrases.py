"""The template for each kind of finding of a search or a comparison of variants."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date

from journeysim.answer.metric_columns import format_name_preview
from journeysim.answer.wording.phrases import Phrase, join_any
from journeysim.catalogue.metric_table import METRICS
from journeysim.journey.checks.day_texts import format_date_range, format_day_key
from journeysim.journey.checks.duties import describe_violations
from journeysim.language import _, get_language, gettext_noop, join_sentences, translate_lazy, translate_name
from journeysim.utils.quantities import format_percent_floor
from journeysim.utils.units import WEEKDAYS


def format_weekday(day: date) -> str:
    """Format a date of a weekly roster, such as "Mon 02-01"."""
    return f"{format_day_key(WEEKDAYS[day.weekday()])} {day:%m-%d}"


def _list_places(places: Sequence[str]) -> str:
    return _(", ").join(places)


def _list_options(names: Sequence[str]) -> str:
    return _list_places(list(map(translate_name, names)))


def _describe_week(template: str) -> Phrase:
    return Phrase(template, join=_list_places, formats={"days": lambda dates: format_date_range(*dates)})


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
    "confirm_more": gettext_noop("More --confirm-replications may help."),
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
    # Sensitivity
    "metric": Phrase("{metric}", formats={"metric": lambda name: METRICS[name].phrases[get_language()]}),
    "this_effect": gettext_noop("this effect"),
    "assumption_does_not_matter": gettext_noop("The assumption tested does not clearly change {what}."),
    "no_assumption_matters": gettext_noop("None of the {count} assumptions tested clearly changes {what}."),
    "depends_on": Phrase(gettext_noop("{what} depends most on {names}."), is_capitalised=True),
    "depends_most_on": Phrase(
        gettext_noop(
            "{what} depends most on {names}; the effect is clear for {n} of the {count} assumptions tested."
        ),
        is_capitalised=True,
    ),
    "may_matter_more": Phrase(
        gettext_noop("{names} may matter more, but it takes more simulations to tell."), is_capitalised=True
    ),
    "no_clear_effect_on": gettext_noop("{option} does not clearly change {what}."),
    "raises": gettext_noop("{option} raises {what}"),
    "lowers": gettext_noop("{option} lowers {what}"),
    "parameter_at": Phrase(gettext_noop("{number} at {value}"), formats={"value": translate_lazy}),
    "n_more": gettext_noop("{n} more"),
    "but_lowers_with": Phrase(gettext_noop("{does}, but lowers it with {ends}."), join=join_any),
    "but_raises_with": Phrase(gettext_noop("{does}, but raises it with {ends}."), join=join_any),
    "but_unclear_with": Phrase(gettext_noop("{does}, but the effect is unclear with {ends}."), join=join_any),
    "holds_throughout": gettext_noop(
        "{does}, even if any one assumption is at either end of its tested range."
    ),
    # Selection
    "same_mean": Phrase(gettext_noop("{options} had exactly the same mean."), join=_list_options),
    "may_be_as_good": Phrase(
        gettext_noop("These options may be as good or better: {options}."), join=_list_options
    ),
    "fewer_successes": Phrase(
        gettext_noop("Ruled out, because fewer cases succeed: {names}."), join=format_name_preview
    ),
    "outcomes_unnamed": Phrase(
        gettext_noop("Not ranked: {names}; journeysim run shows which outcomes the map must name."),
        join=format_name_preview,
    ),
    "needs_unclear": Phrase(
        gettext_noop("Not ranked: {names}; journeysim run shows which step needs meets_need."),
        join=format_name_preview,
    ),
    # A budget
    "changes": gettext_noop("{n} changes"),
    "nothing_helps": gettext_noop(
        "Do not spend the budget: none of the changes tried is better than {baseline}."
    ),
    "nothing_fits": gettext_noop(
        "No helpful change fits a budget of {budget} a year. The cheapest helpful change is {change}, "
        "at {cost}."
    ),
    "spend": gettext_noop("Spend {amount} on {what}"),
    "spend_nothing": gettext_noop("{what}, at no extra cost"),
    "unconfirmed": gettext_noop(
        "Do not spend the budget: new simulations did not confirm the best candidate, {what}"
    ),
    "more_served_in_time": gettext_noop(
        "{spent}: the share of customers served within {target} goes from {before} to {share}. That is {n} "
        "more customers {period}{interval}"
    ),
    "count_interval": gettext_noop(" (95% confidence interval {low} to {high})"),
    # A roster
    "paid_hours": gettext_noop("{n} hours"),
    "same_weekly_cost": gettext_noop("{cost} a week, the same as today"),
    "cheaper_week": gettext_noop("{cost} a week, {gap} less than today"),
    "dearer_week": gettext_noop("{cost} a week, {gap} more than today"),
    "keep_roster": Phrase(
        gettext_noop("Keep today's roster: it meets every target. The cheapest shifts found cost {costs}."),
        join=_list_places,
    ),
    "keep_roster_nearly_met": Phrase(
        gettext_noop(
            "The cheapest shifts found cost {costs}, so keep today's roster, which nearly meets the targets."
        ),
        join=_list_places,
    ),
    "shifts_nearly_met": Phrase(
        gettext_noop("The cheapest shifts found that nearly meet the targets cost {costs}."),
        join=_list_places,
    ),
    "shifts_met": Phrase(
        gettext_noop("The cheapest shifts found that meet every target cost {costs}."), join=_list_places
    ),
    "shifts_missed": Phrase(
        gettext_noop(
            "No shifts were found that meet every target. The best shifts cost {costs}, and miss the target "
            "at {where}."
        ),
        join=_list_places,
    ),
    "dearer_for_target": gettext_noop(
        "They cost more because today's roster misses the target at {places}. If today's service level is "
        "acceptable, keep today's roster."
    ),
    "cheaper_at_todays_level": gettext_noop(
        "They cost more because today's roster misses the target at {places}. If today's service level is "
        "acceptable, other shifts achieve it for {saved} less than today's cost."
    ),
    "place": Phrase("{place}", formats={"place": translate_name}),
    "place_on_days": Phrase(gettext_noop("{place} on {days}"), formats={"days": format_day_key}),
    "place_on_date": Phrase(gettext_noop("{place} on {days}"), formats={"days": format_weekday}),
    "near_miss": Phrase("{place} ({share})", formats={"share": format_percent_floor}),
    "near_misses": Phrase(gettext_noop("Just short of the target: {places}."), join=_list_places),
    "worse_hour": Phrase(
        gettext_noop(
            "From {start} to {end}, however, the service level at {place} falls from {before} to {after}."
        ),
        formats={"before": format_percent_floor, "after": format_percent_floor},
    ),
    "week_met": _describe_week(gettext_noop("Every target is met for {days}.")),
    "week_nearly_met": _describe_week(gettext_noop("The targets are nearly met for {days}.")),
    "week_missed": _describe_week(
        gettext_noop(
            "No roster was found that meets every target for {days}. This roster misses the target at "
            "{where}."
        )
    ),
    "broken_rules": Phrase(
        "{violations}",
        formats={
            "violations": lambda found: join_sentences(
                describe_violations(found[0], found[1], format_weekday)
            )
        },
    ),
    "solver_gap": gettext_noop(
        "The search stopped early, so a roster that is up to {share} cheaper may exist."
    ),
    "same_shifts": gettext_noop("No shifts need to change."),
    "shift": Phrase("{group} {hours}", formats={"group": translate_name}),
    "moved_shift": gettext_noop("{name} moves from {then} to {group} {hours}."),
    "day_off": gettext_noop("{name} is off instead of working {then}."),
    "extra_shift": gettext_noop("{name} works an extra shift: {group}, {hours}."),
    "on_date": Phrase(gettext_noop("{day}: {change}"), formats={"day": format_weekday}),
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
