"""Side effects of an option: displaced or unserved customers, price changes and word of mouth.

This module also finds wages for closed hours that an option's running cost leaves out.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from datetime import date, timedelta
from functools import lru_cache
from itertools import pairwise

from journeysim.answer.comparison import (
    CUSTOMERS,
    MAX_MEASURED_PRICE_RISE,
    MIN_CUSTOMER_CHANGE,
    MIN_SHARE_CHANGE,
    format_signed,
)
from journeysim.answer.metric_columns import format_name_preview, join_names
from journeysim.answer.notes import TechnicalNote
from journeysim.answer.results import OptionResult
from journeysim.answer.scorecard import FormattedRange, Scorecard
from journeysim.answer.uncertainty import MIN_SAMPLES_FOR_PERCENTILES
from journeysim.branch import compare_slots, compute_daily_staff_cost
from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey
from journeysim.language import _, translate_plural
from journeysim.market import MONTHS_PER_YEAR, OURS, MarketBranch, add_months
from journeysim.scenario import Option

_WORD_OF_MOUTH_CUSTOMERS = "customers_by_word_of_mouth"
_MAX_BRIEF_CLOSURE_DAYS = 92
"""Changed opening hours that last less than a quarter are reported as a total instead of per week."""


class SideEffectDescriber(Scorecard):
    """Helper that describes the side effects of a what-if option in words."""

    def describe_displaced_demand(self, option: OptionResult) -> list[str]:
        """Return sentences on the customers whom an option shifts to another time or turns away."""
        expected, booked = (
            self.get_expected_visits(option),
            [*self._describe_added_visits(option), *self._describe_appointments(option)],
        )
        missed, lost = float(expected.missed.sum()), float(expected.lost.sum())
        if missed < MIN_CUSTOMER_CHANGE:
            if self.has_market:
                return [*self._describe_fewer_arrivals(option), *booked]
            fewer = self.count_customers(self.baseline) - self.count_customers(option)
            if self.turns_customers_away(option) or not fewer >= MIN_CUSTOMER_CHANGE:
                return booked
            sentence = translate_plural(
                "However, {n} fewer customer comes {a_day}.",
                "However, {n} fewer customers come {a_day}.",
                round(fewer),
            )
            return [sentence.format(n=f"{fewer:,.0f}", a_day=self.period_label), *booked]
        before, after = self.get_definition_pair(option)
        share, closed = after.behaviour.choosing.another_time, after.other_hours(before)
        is_brief = closed is not None and (closed.last - closed.first).days < _MAX_BRIEF_CLOSURE_DAYS
        if is_brief:
            sentence = _(
                "From {first} to {last}, {n} customers find the branch closed. Of these, {moved} come at "
                "another time and {lost} stay away ({assumption})."
            )
        elif self._closes_a_branch(option):
            sentence = _(
                "{n} customers a week lose their branch. Of these, {moved} go to the nearest other branch, "
                "whatever the distance, and {lost} stay away (assuming that {share} switch branches)."
            )
        elif share == 0 or missed - lost >= MIN_CUSTOMER_CHANGE:
            sentence = _(
                "{n} customers a week would find the branch closed. Of these, {moved} come at another time "
                "and {lost} stay away ({assumption})."
            )
        else:
            sentence = _("{n} customers a week stay away, because no staff are left to serve them.")
        weeks = len(after.weeks_beside(before)) / 7 if is_brief else 1
        assumption = (
            _("assuming that {share} come back")
            if missed - lost > 0.99 * share * missed
            else _("assuming that {share} come back if the branch opens within 2 weeks")
        )
        # Round so that the two parts add up to the total.
        n, moved = round(missed * weeks), round((missed - lost) * weeks)
        texts = {"n": f"{n:,}", "moved": f"{moved:,}", "lost": f"{n - moved:,}", "share": f"{share:.0%}"}
        texts["assumption"] = assumption.format(**texts)
        days = {} if closed is None else {"first": closed.first, "last": closed.last}
        return [sentence.format(**texts, **days), *booked]

    def _describe_added_visits(self, option: OptionResult) -> list[str]:
        """Return a sentence on the extra customer visits that come from longer opening hours.

        These are the visits that the map adds at times when the baseline is closed.
        """
        new = float(self.get_expected_visits(option).added.sum())
        if new < MIN_CUSTOMER_CHANGE:
            return []
        sentence = _("The map adds {n} new visits a week at times when the branch is currently closed.")
        return [sentence.format(n=f"{new:,.0f}")]

    def _closes_a_branch(self, option: OptionResult) -> bool:
        """Return whether an option permanently closes some, but not all, of our branches."""
        market = self.definitions[option.name].market
        branches = () if market is None else market.banks[OURS].branches
        return 0 < sum(branch.journey.arrivals.scale == 0 for branch in branches) < len(branches)

    def _describe_fewer_arrivals(self, option: OptionResult) -> list[str]:
        """Warn that lowering the arrival rate makes the simulated bank lose customers.

        The result is empty unless the option lowers the arrival rates.
        """
        expected = self.get_expected_visits(option)
        baseline_visits = float(expected.usual.sum())
        share = 1 - float(expected.walk_ins.sum()) / baseline_visits if baseline_visits else 0.0
        if share < MIN_SHARE_CHANGE:
            return []
        sentence = _(
            "With a market, fewer arrivals (such as arrivals.scale: {factor}) mean that {share} of the "
            "customers lose their branch, so churn rises despite shorter queues. If you mean that the same "
            "customers visit less often, write arrivals.visit_frequency: {factor} instead."
        )
        return [sentence.format(share=f"{share:.0%}", factor=f"{1 - share:.2g}")]

    def describe_price_change(self, option: OptionResult) -> list[str]:
        """Describe the average price change that customers face under a what-if option, if any."""
        changes, mean = self.compute_price_changes(option), self.compute_mean_price_change(option)
        if not changes:
            return []
        change = _("Prices change by {mean} on average over all customers").format(mean=format_percent(mean))
        if any(format_percent(each) != format_percent(mean) for each in changes.values()):
            parts = [
                f"{self.format_key(segment)} {format_percent(each)}" for segment, each in changes.items()
            ]
            change = _("{name} ({detail})").format(name=change, detail=format_name_preview(parts))
        sentence = (
            _(
                "{change}. There is no evidence on how customers react to a rise above {most}, so this "
                "option cannot be recommended."
            )
            if self.compute_max_price_rise(option) > MAX_MEASURED_PRICE_RISE
            else _("{change}; the model assumes that no rival reacts.")
        )
        segment = max(changes, key=lambda name: abs(changes[name]))
        sold = self.definitions[option.name].journey.segments[segment].sold * (1 + changes[segment])
        hint = _("If you mean that customers buy more or less, write {key}.")
        return [
            sentence.format(change=change, most=f"{MAX_MEASURED_PRICE_RISE:.0%}"),
            hint.format(key=f"segments.{segment}.sold: {sold:.3g}"),
        ]

    def describe_side_effects(self, option: OptionResult) -> list[str]:
        """Describe how an option changes prices and makes customers postpone or cancel visits."""
        return [*self.describe_price_change(option), *self.describe_displaced_demand(option)]

    def _describe_appointments(self, option: OptionResult) -> list[str]:
        """Return a sentence on an option's effect on the availability of appointments."""
        before, after = self.get_definition_pair(option)
        expected = self.get_expected_visits(option)
        unbooked, booked_now = float(expected.unbooked.sum()), float(expected.booked_now.sum())
        if unbooked >= MIN_CUSTOMER_CHANGE:
            # Round so that the two parts add up to the total.
            n = round(booked_now + unbooked)
            later, share = round(float(expected.booked_later.sum())), after.behaviour.choosing.another_time
            sentence = (
                _(
                    "Of {n} customers a week who want an appointment, {lacking} find no free slot on these "
                    "days, and {later} of them come later (assuming that {share} come back)."
                )
                if later
                else _("Of {n} customers a week who want an appointment, {lacking} cannot get one.")
                if round(booked_now)
                else _("{n} customers a week want an appointment, but none of them can get one.")
            )
            texts = {"n": f"{n:,}", "lacking": f"{n - round(booked_now):,}", "later": f"{later:,}"}
            return [sentence.format(**texts, share=f"{share:.0%}")]
        slots = compare_slots(before.journey, after.journey, before.weeks)
        if (
            slots is not None
            and all(each.booked_share for each in slots)
            and sum(slots[1].supply) < sum(slots[0].supply)
        ):
            slots_before, slots_after = slots
            waits = [
                translate_plural("{n} day", "{n} days", round(days)).format(n=round(days))
                for days in (each.compute_lead_days() for each in slots)
            ]
            sentence = (
                _(
                    "The share of appointment slots booked changes from {before} to {taken}, and the next "
                    "free slot is still {now} away."
                )
                if waits[0] == waits[1]
                else _(
                    "The share of appointment slots booked changes from {before} to {taken}, and the next "
                    "free slot is {now} away instead of {usual}."
                )
            )
            shares = {
                "taken": f"{slots_after.booked_share:.0%}",
                "before": f"{slots_before.booked_share:.0%}",
            }
            return [sentence.format(usual=waits[0], now=waits[1], **shares)]
        fewer = float(expected.booked.sum()) - booked_now
        if after.journey.arrivals.booked is None or fewer < MIN_CUSTOMER_CHANGE:
            return []
        sentence = _(
            "{n} appointments a week would have to move to another day, and are not included in these "
            "results."
        )
        return [sentence.format(n=f"{fewer:,.0f}")]

    def saves_by_serving_fewer(self, option: OptionResult) -> bool:
        """Return whether an option saves money while leaving more customers unserved.

        Such an option is never recommended.
        """
        return self.compute_extra_cost(option) < 0 and self.count_extra_unserved(option) > 0

    def note_missing_cost(self, option: OptionResult) -> list[str]:
        """Return a note if the user seems to have entered no cost for a what-if option.

        This is so if the option has neither a cost nor a saving and does not change the roster.
        """
        if (
            self.compute_extra_cost(option)
            or self.compute_one_off_cost(option)
            or self.changes_roster(option)
        ):
            return []
        return [_("No cost has been entered for it.")]

    def describe_word_of_mouth(self, option: OptionResult) -> list[str]:
        """Describe how much of a change in customer numbers is due to word of mouth.

        Nothing is said unless the contribution is clear. Runs saved by earlier versions did not measure this.
        """
        customers, word_of_mouth = (
            self.get_effect(option, CUSTOMERS),
            self.get_comparison(option, _WORD_OF_MOUTH_CUSTOMERS),
        )
        attributed = word_of_mouth.difference.difference
        is_part = 1 <= abs(attributed) <= abs(customers.gain) and attributed * customers.gain > 0
        if not (customers.is_significant and word_of_mouth.real and is_part):
            return []
        # Count in the direction of the total change, so that "of them" is also correct for a loss.
        summary, sign = (
            self.get_gain_distribution(option, _WORD_OF_MOUTH_CUSTOMERS),
            math.copysign(1, attributed),
        )
        low, high = sorted(sign * end for end in summary.range)
        spread = FormattedRange(
            *(format_signed(value).removeprefix("+") for value in (abs(attributed), low, high))
        )
        sentence = _("Word of mouth accounts for about {n} of them{range}.")
        return [sentence.format(n=spread.mean, range=self.format_range(spread))]

    def format_range(self, spread: FormattedRange) -> str:
        """Format the spread of a result across simulations as text in parentheses.

        The text is empty if all simulations agree.
        """
        if spread.is_point:
            return ""
        count = self.baseline.replications
        text = (
            _(" (80% range {low} to {high})")
            if count >= MIN_SAMPLES_FOR_PERCENTILES
            else _(" ({low} to {high} in the {n} simulations)")
        )
        return text.format(low=spread.low, high=spread.high, n=count)


def format_percent(fraction: float) -> str:
    """Return a relative change as a signed percentage, with decimals if it is small."""
    percent = 100 * fraction
    decimals = 0 if abs(percent - round(percent)) < 0.05 and abs(percent) >= 1 else 1 + (abs(percent) < 0.1)
    return f"{format_signed(percent, decimals)}%"


_PAY_CHECK_YEARS = 2
"""The second year shows whether a closure is permanent."""
_UNPAID_TOLERANCE = 0.1
"""Share of wages that can go missing when hours only move, as a year may have more Mondays than Saturdays."""


def note_unpaid_closures(card: Scorecard) -> Iterator[str]:
    """Yield a note if a what-if option assumes that shorter opening hours also cut wages.

    Only ranked options are considered.
    """
    lines = dict[str, list[str]]()
    for option in card.ranked_options:
        before, after = card.get_definition_pair(option)
        if line := suggest_closure_pay_line(after, before):
            lines.setdefault(line, []).append(option.name)
    if lines:
        finding = _("The costs assume that staff are not paid while the branch is closed.")
        yield TechnicalNote(_describe_unpaid_hours(lines), finding)


def _describe_unpaid_hours(lines: Mapping[str, Sequence[str]]) -> str:
    """Return a note that staff are assumed to be unpaid while the branch is closed.

    The note includes the YAML to add if staff are still paid. ``lines`` maps each suggested line of YAML to
    the names of the options that need it.
    """
    (line, options), *others = lines.items()
    if not others and len(options) == 1:
        return _(
            "{option}: the cost assumes that staff are not paid while the branch is closed. If they are "
            "still paid, add {line} to this option."
        ).format(option=options[0], line=line)
    written = [
        _("{line} to {options}").format(line=line, options=join_names(options, _("and")))
        for line, options in lines.items()
    ]
    return _(
        "The costs assume that staff are not paid while the branch is closed. If they are still paid, add "
        "{lines}."
    ).format(lines=_("; ").join(written))


def suggest_closure_pay_line(option: Option, baseline: Option) -> str:
    """Suggest a line of YAML that keeps staff on full pay when opening hours are shortened.

    The line is empty if no wages are missing.
    """
    closing, others = list[tuple[MarketBranch, MarketBranch]](), list[tuple[MarketBranch, MarketBranch]]()
    for branch, reference in zip(_list_own_branches(option), _list_own_branches(baseline), strict=True):
        closes = _apply_baseline_hours(IdentityKey(branch.journey, reference.journey)) is not branch.journey
        (closing if closes else others).append((branch, reference))
    if not closing:
        return ""
    begins = [add_months(baseline.weeks[0], MONTHS_PER_YEAR * year) for year in range(_PAY_CHECK_YEARS + 1)]
    unpaid = [_compute_unpaid_wages(closing, others, *year) for year in pairwise(begins)]
    is_permanent = unpaid[-1] > 0 and not option.passes
    key, missing = ("cost_per_year", unpaid[0]) if is_permanent else ("cost_once", sum(unpaid))
    entered_cost = getattr(option, key)
    if missing < 1 or entered_cost - getattr(baseline, key) > missing - 1:
        return ""
    return f"{key}: {entered_cost + missing:.0f}"


def _compute_unpaid_wages(
    closing: Sequence[tuple[MarketBranch, MarketBranch]],
    others: Sequence[tuple[MarketBranch, MarketBranch]],
    begin: date,
    end: date,
) -> float:
    """Return the wages saved by closing branches between two dates.

    These are the extra wages that would be due if the branches kept their usual hours.
    """
    days = [begin + timedelta(days=number) for number in range((end - begin).days)]
    by_day = [
        _compute_wages(_apply_baseline_hours(IdentityKey(branch.on(day), reference.on(day))), day)
        - _compute_wages(branch.on(day), day)
        for branch, reference in closing
        for day in days
    ]
    elsewhere = sum(
        _compute_wages(branch.on(day), day) - _compute_wages(reference.on(day), day)
        for branch, reference in others
        for day in days
    )
    # Staff who move to another day or branch are paid there.
    unpaid = sum(by_day) - max(elsewhere, 0)
    return unpaid if unpaid > _UNPAID_TOLERANCE * sum(pay for pay in by_day if pay > 0) else 0.0


def _list_own_branches(option: Option) -> Sequence[MarketBranch]:
    """Return the simulated branches of the user's own bank.

    A run without a customer market has a single branch.
    """
    return (
        (MarketBranch("", 0, option.journey),)
        if option.market is None
        else option.market.banks[OURS].branches
    )


@lru_cache(maxsize=64)
def _apply_baseline_hours(maps: IdentityKey) -> Journey:
    """Return a journey map with its opening hours replaced by those of a second map.

    The same object is returned if the hours already match.
    """
    journey: Journey
    journey, reference = maps.objects
    has_same_hours = (journey.hours, journey.arrivals) == (reference.hours, reference.arrivals)
    return journey if has_same_hours else journey.open_as(reference)


def _compute_wages(journey: Journey, day: date) -> float:
    """Return the cost of human staff, excluding machines, on one date."""
    return sum(
        cost
        for group, cost in compute_daily_staff_cost(journey, day).items()
        if journey.staff[group].kind == "person"
    )
