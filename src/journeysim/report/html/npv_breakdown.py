"""The line on the report's first page that explains an option's NPV by its customers, income and costs."""

from __future__ import annotations

from journeysim.answer import (
    CUSTOMERS,
    EffectSize,
    OptionResult,
    Scorecard,
    choose_npv_scale,
    format_change,
    format_money,
    format_need,
    format_npv,
    format_signed,
    get_programme_cost,
)
from journeysim.language import _, join_names, join_sentences, translate_lazy
from journeysim.market import MONTHS_PER_YEAR, compute_discount_factors
from journeysim.market.projection.complaint_cost import COMPLAINT_COST
from journeysim.report.html.page_sections import add_unit


def explain_npv(card: Scorecard, option: OptionResult) -> str:
    """Return a text that breaks down an option's net present value into customers, income and costs.

    A reason follows if the income and the number of customers move in opposite directions.
    """
    if not (card.has_market and card.uses_npv and card.has_npv(option)):
        return ""
    customers, npv = card.get_effect(option, CUSTOMERS), card.get_gain_distribution(option).mean
    market = card.run.scenario.baseline_option.market
    assert market is not None
    count = (
        _("The number of customers does not clearly change.")
        if customers.size is EffectSize.SAME
        else _("Customers in month {month}: {change}.")
        if customers.is_significant
        else _("Customers in month {month}: {change}, which may be random variation.")
    ).format(month=market.months, change=format_change(customers))
    cost = _compute_present_cost(card, option)
    complaints = _compute_extra_complaint_cost(option)
    if cost is None:
        # Without costs, the NPV is the income.
        is_free = not (card.compute_extra_cost(option) or card.compute_one_off_cost(option))
        more = (
            _explain_conflict(card, option, npv + complaints)
            if is_free
            else _describe_total_cost(card, option)
        )
        return join_sentences([count, *more, *_describe_complaint_cost(card, complaints)])
    cost += complaints
    factor, _decimals, unit = choose_npv_scale(card)
    # Rounding both amounts like the NPV makes the printed numbers add up.
    decimals = len(format_npv(card, option).mean.partition(".")[2])
    rounded = card.get_gain_distribution(option).spread.round_to_precision().mean
    shown_cost, shown_npv = round(cost * factor, decimals), round(rounded * factor, decimals)
    # A programme's cost is stored as an annual mean, so its discounting is approximate.
    is_rough = get_programme_cost(option) or shown_npv != round(npv * factor, decimals)
    period = _("Over 3 years, roughly") if is_rough else _("Over 3 years")
    amounts = _("{period}: income {income}, costs {costs}.").format(
        period=add_unit(period, unit),
        income=format_signed(shown_npv + shown_cost, decimals),
        costs=format_signed(shown_cost, decimals),
    )
    more = [*_describe_complaint_cost(card, complaints), *_explain_conflict(card, option, npv + cost)]
    return join_sentences([count, amounts, *more])


def _compute_extra_complaint_cost(option: OptionResult) -> float:
    """Return the discounted change in the cost of complaints, which is 0 in runs of older versions."""
    comparison = option.versus_baseline.get(COMPLAINT_COST)
    return 0.0 if comparison is None else comparison.difference.difference


def _describe_complaint_cost(card: Scorecard, extra: float) -> list[str]:
    sentence = (
        _("Complaints add {amount} to the 3-year costs.")
        if extra > 0
        else _("Savings on complaints lower the 3-year costs by {amount}.")
    )
    return [sentence.format(amount=format_money(extra, card.currency))] if round(extra) else []


def describe_discounting(card: Scorecard) -> str:
    """Return a note that explains how the net present value (NPV) is calculated."""
    rate = card.run.scenario.behaviour.behaviour.money.discount_rate
    return _(
        "The NPV is the change in income minus the change in costs, discounted at {rate} a year."
    ).format(rate=f"{100 * rate:g}%")


def _compute_present_cost(card: Scorecard, option: OptionResult) -> float | None:
    """Return the discounted sum of a what-if option's extra costs over 3 years.

    The result is None for a temporary change, because a run does not store when its costs arise.
    """
    if any(each.passes for each in card.get_definition_pair(option)):
        return None
    discount = compute_discount_factors(card.run.scenario.behaviour.behaviour.money)
    monthly = card.compute_extra_cost(option) / MONTHS_PER_YEAR
    return float(monthly * discount.sum() + card.compute_one_off_cost(option) * discount[0])


def _describe_total_cost(card: Scorecard, option: OptionResult) -> list[str]:
    """Describe the total effect of a temporary change on running costs.

    The annual cost of such a change is only an average.
    """
    _baseline, definition = card.get_definition_pair(option)
    if definition.market is None or not definition.passes or not (cost := card.compute_extra_cost(option)):
        return []
    months = definition.market.months
    sentence = (
        _("The change is temporary, and adds {amount} in all to the running costs up to month {month}.")
        if cost > 0
        else _("The change is temporary, and saves {amount} in all in running costs up to month {month}.")
    )
    return [
        sentence.format(amount=format_money(cost * months / MONTHS_PER_YEAR, card.currency), month=months)
    ]


def _explain_conflict(card: Scorecard, option: OptionResult, income: float) -> list[str]:
    """Return an explanation if income and the number of customers move in opposite directions."""
    customers = card.get_effect(option, CUSTOMERS)
    if customers.size is EffectSize.SAME or customers.gain * income >= 0:
        return []
    if (price := card.compute_mean_price_change(option)) * income > 0:
        return [
            _("The higher prices outweigh the customers lost.")
            if price > 0
            else _("The lower prices outweigh the customers gained.")
        ]
    if card.get_comparison(option, "value_per_day").difference.difference * income > 0:
        return [_("The change in the value of outcomes outweighs the change in customers.")]
    changes = {
        name: card.get_comparison(option, CUSTOMERS, "segment", name).difference.difference
        for name in option.by("segment")
    }
    if opposed := {name: change for name, change in changes.items() if round(change) * income > 0}:
        sentence = (
            _("The loss of {n} {segments} customers outweighs the gain in other customers.")
            if income < 0
            else _("The gain of {n} {segments} customers outweighs the loss of other customers.")
        )
        segments = translate_lazy(join_names(map(format_need, opposed)))
        return [sentence.format(n=f"{abs(sum(opposed.values())):,.0f}", segments=segments)]
    if card.get_comparison(option, "acquisition_cost_per_year").difference.difference > 0 > income:
        return [_("The new customers cost more to acquire than they bring in within 3 years.")]
    return []
