"""What an option does besides what it is for: who stays away, leaves unserved, pays more or hears of it.

Also what its running cost leaves out: the pay of people whom it sends home.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from datetime import date, timedelta
from functools import lru_cache
from itertools import pairwise

from journeysim.answer.comparison import (
    CUSTOMERS,
    LEAST_CUSTOMERS,
    LEAST_SHARE,
    MOST_MEASURED_RISE,
    signed,
)
from journeysim.answer.metric_columns import few, listed
from journeysim.answer.results import OptionResult
from journeysim.answer.scorecard import Scorecard, Spread
from journeysim.answer.uncertainty import FEWEST_FOR_PERCENTILES
from journeysim.branch import compare_slots, compute_daily_staff_cost
from journeysim.identity_key import Same
from journeysim.journey import Journey
from journeysim.language import _, plural
from journeysim.market import MONTHS_PER_YEAR, OURS, MarketBranch, add_months
from journeysim.scenario import Option

_HEARD = "customers_by_word_of_mouth"
_MOST_DAYS_OF_ONE_CLOSURE = 92
"""Other hours within a quarter of a year are told as a whole, not by the week."""


class SideEffects(Scorecard):
    """Writes a sentence for each that is clear, and none where there is none."""

    def who_stays_away(self, option: OptionResult) -> list[str]:
        """A sentence on the customers who come at another time with an option, or no longer, if any do."""
        expected, booked = self.expected(option), [*self._at_new_times(option), *self._appointments(option)]
        missed, lost = float(expected.missed.sum()), float(expected.lost.sum())
        if missed < LEAST_CUSTOMERS:
            if self.in_market:
                return [*self._fewer_arrivals(option), *booked]
            fewer = self.customers(self.baseline) - self.customers(option)
            if self.turns_away(option) or not fewer >= LEAST_CUSTOMERS:
                return booked
            sentence = plural(
                "But {n} fewer customer comes {a_day}.", "But {n} fewer customers come {a_day}.", round(fewer)
            )
            return [sentence.format(n=f"{fewer:,.0f}", a_day=self.a_day), *booked]
        before, after = self.before_and_after(option)
        share, closed = after.behaviour.choosing.another_time, after.other_hours(before)
        is_brief = closed is not None and (closed.last - closed.first).days < _MOST_DAYS_OF_ONE_CLOSURE
        if is_brief:
            sentence = _(
                "From {first} to {last}, {n} customers find it closed. Of these, {moved} come at another "
                "time and {lost} stay away ({assumption})."
            )
        elif self._closes_a_branch(option):
            sentence = _(
                "{n} customers a week lose their branch. Of these, {moved} go to the next one, near or "
                "far, and {lost} stay away (assuming that {share} go)."
            )
        elif share == 0 or missed - lost >= LEAST_CUSTOMERS:
            sentence = _(
                "{n} customers a week would find it closed. Of these, {moved} come at another time and "
                "{lost} stay away ({assumption})."
            )
        else:
            sentence = _("{n} customers a week stay away, because nobody is left to serve them.")
        weeks = len(after.weeks_beside(before)) / 7 if is_brief else 1
        assumption = (
            _("assuming that {share} come")
            if missed - lost > 0.99 * share * missed
            else _("assuming that {share} come where it is open within two weeks")
        )
        # Two parts that add up.
        n, moved = round(missed * weeks), round((missed - lost) * weeks)
        texts = {"n": f"{n:,}", "moved": f"{moved:,}", "lost": f"{n - moved:,}", "share": f"{share:.0%}"}
        texts["assumption"] = assumption.format(**texts)
        days = {} if closed is None else {"first": closed.first, "last": closed.last}
        return [sentence.format(**texts, **days), *booked]

    def _at_new_times(self, option: OptionResult) -> list[str]:
        """A sentence on visits that the map itself has at times when the baseline is closed."""
        new = float(self.expected(option).added.sum())
        if new < LEAST_CUSTOMERS:
            return []
        sentence = _("The map has {n} new visits a week at times when it is closed today.")
        return [sentence.format(n=f"{new:,.0f}")]

    def _closes_a_branch(self, option: OptionResult) -> bool:
        """Whether an option closes one of several branches for good."""
        market = self.scenario_option[option.name].market
        branches = () if market is None else market.banks[OURS].branches
        return 0 < sum(branch.journey.arrivals.scale == 0 for branch in branches) < len(branches)

    def _fewer_arrivals(self, option: OptionResult) -> list[str]:
        """Return a sentence on what lower arrival rates mean in a market, if an option has them."""
        expected = self.expected(option)
        usual = float(expected.usual.sum())
        share = 1 - float(expected.walk_ins.sum()) / usual if usual else 0.0
        if share < LEAST_SHARE:
            return []
        sentence = _(
            "With a market, fewer arrivals (such as arrivals.scale: {factor}) mean that {share} of the "
            "customers lose their branch, so more of them leave despite shorter queues. If the same "
            "customers come less often, write arrivals.visit_frequency: {factor} instead."
        )
        return [sentence.format(share=f"{share:.0%}", factor=f"{1 - share:.2g}")]

    def on_prices(self, option: OptionResult) -> list[str]:
        """Return sentences on an option's price change, as the mean over all customers, if it has one."""
        changes, mean = self.price_changes(option), self.mean_price_change(option)
        if not changes:
            return []
        change = _("Prices change by {mean} on average over all customers").format(mean=format_percent(mean))
        if any(format_percent(each) != format_percent(mean) for each in changes.values()):
            parts = [f"{self.readable(segment)} {format_percent(each)}" for segment, each in changes.items()]
            change = _("{name} ({detail})").format(name=change, detail=few(parts))
        sentence = (
            _("{change}. Nobody has measured the reaction to a rise above {most}, so this is not advice.")
            if self.largest_price_rise(option) > MOST_MEASURED_RISE
            else _("{change}; the model assumes that no rival reacts.")
        )
        segment = max(changes, key=lambda name: abs(changes[name]))
        sold = self.scenario_option[option.name].journey.segments[segment].sold * (1 + changes[segment])
        hint = _("If you mean that customers buy more or less, write {key}.")
        return [
            sentence.format(change=change, most=f"{MOST_MEASURED_RISE:.0%}"),
            hint.format(key=f"segments.{segment}.sold: {sold:.3g}"),
        ]

    def remarks(self, option: OptionResult) -> list[str]:
        """Return the sentences that follow an option's effects: on prices, and on who no longer comes."""
        return [*self.on_prices(option), *self.who_stays_away(option)]

    def _appointments(self, option: OptionResult) -> list[str]:
        """A sentence on who gets no appointment, or on how soon one is free where there are fewer."""
        before, after = self.before_and_after(option)
        expected = self.expected(option)
        lacking, kept = float(expected.unbooked.sum()), float(expected.booked_now.sum())
        if lacking >= LEAST_CUSTOMERS:
            # Two parts that add up.
            n = round(kept + lacking)
            later, share = round(float(expected.booked_later.sum())), after.behaviour.choosing.another_time
            sentence = (
                _(
                    "Of {n} customers a week who want an appointment, {lacking} find no free slot on these "
                    "days, and {later} of them come later (assuming that {share} do)."
                )
                if later
                else _("Of {n} customers a week who want an appointment, {lacking} get none.")
                if round(kept)
                else _("{n} customers a week want an appointment, and none of them gets one.")
            )
            texts = {"n": f"{n:,}", "lacking": f"{n - round(kept):,}", "later": f"{later:,}"}
            return [sentence.format(**texts, share=f"{share:.0%}")]
        slots = compare_slots(before.journey, after.journey, before.weeks)
        if (
            slots is not None
            and all(each.booked_share for each in slots)
            and sum(slots[1].supply) < sum(slots[0].supply)
        ):
            usual, now = slots
            waits = [
                plural("{n} day", "{n} days", round(days)).format(n=round(days))
                for days in (each.compute_lead_days() for each in slots)
            ]
            sentence = (
                _(
                    "Then {taken} of the slots for appointments are taken, not {before}, and the next free "
                    "one is still {now} away."
                )
                if waits[0] == waits[1]
                else _(
                    "Then {taken} of the slots for appointments are taken, not {before}, and the next free "
                    "one is {now} away, not {usual}."
                )
            )
            shares = {"taken": f"{now.booked_share:.0%}", "before": f"{usual.booked_share:.0%}"}
            return [sentence.format(usual=waits[0], now=waits[1], **shares)]
        fewer = float(expected.booked.sum()) - kept
        if after.journey.arrivals.booked is None or fewer < LEAST_CUSTOMERS:
            return []
        sentence = _("{n} appointments a week have to move to another day; they are left out here.")
        return [sentence.format(n=f"{fewer:,.0f}")]

    def saves_on_service(self, option: OptionResult) -> bool:
        """Whether an option saves money, and more people leave unserved for it: never recommended."""
        return self.cost(option) < 0 and self.more_unserved(option) > 0

    def cost_not_entered(self, option: OptionResult) -> list[str]:
        """A sentence that neither a cost nor a saving is known of an option, if so."""
        if self.cost(option) or self.cost_once(option) or self.rosters_differently(option):
            return []
        return [_("No cost is entered for it.")]

    def by_word_of_mouth(self, option: OptionResult) -> list[str]:
        """Return a sentence on the part of the change in customers that is due to word of mouth, if clear.

        Runs of earlier versions did not measure it.
        """
        customers, heard = self.effect(option, CUSTOMERS), self.change(option, _HEARD)
        due = heard.difference.difference
        is_part = 1 <= abs(due) <= abs(customers.gain) and due * customers.gain > 0
        if not (customers.is_significant and heard.real and is_part):
            return []
        # Counted in the direction of the whole change, so that "of them" holds for a loss, too.
        summary, sign = self.in_worlds(option, _HEARD), math.copysign(1, due)
        low, high = sorted(sign * end for end in summary.range)
        spread = Spread(*(signed(value).removeprefix("+") for value in (abs(due), low, high)))
        sentence = _("Word of mouth accounts for about {n} of them{range}.")
        return [sentence.format(n=spread.mean, range=self.range_text(spread))]

    def range_text(self, spread: Spread) -> str:
        """Return the range over the simulations in parentheses, named for what it is; empty for a point."""
        if spread.is_point:
            return ""
        count = self.baseline.replications
        text = (
            _(" (80% range {low} to {high})")
            if count >= FEWEST_FOR_PERCENTILES
            else _(" ({low} to {high} in the {n} simulations)")
        )
        return text.format(low=spread.low, high=spread.high, n=count)


def format_percent(fraction: float) -> str:
    """Return a relative change as a signed percentage, with decimals if it is small."""
    percent = 100 * fraction
    decimals = 0 if abs(percent - round(percent)) < 0.05 and abs(percent) >= 1 else 1 + (abs(percent) < 0.1)
    return f"{signed(percent, decimals)}%"


_YEARS = 2
"""The second year shows whether closed hours stay closed."""
_AS_MUCH = 0.1
"""Part of the pay that may be lacking where hours only move: a year has more Mondays than Saturdays, say."""


def cost_remarks(card: Scorecard) -> Iterator[str]:
    """Yield a sentence on the pay for closed hours, if an option that may be chosen leaves it out."""
    lines = dict[str, list[str]]()
    for option in card.choices:
        before, after = card.before_and_after(option)
        if line := line_that_pays(after, before):
            lines.setdefault(line, []).append(option.name)
    if lines:
        yield _pay_sentence(lines)


def _pay_sentence(lines: Mapping[str, Sequence[str]]) -> str:
    """That closed hours are not paid, and what to write if they are; ``lines`` name their options."""
    (line, options), *others = lines.items()
    if not others and len(options) == 1:
        return _(
            "{option}: nobody is paid for the hours that it closes. If people are paid all the same, "
            "write {line} into this option."
        ).format(option=options[0], line=line)
    written = [
        _("{line} into {options}").format(line=line, options=listed(options, _("and")))
        for line, options in lines.items()
    ]
    return _(
        "Nobody is paid for hours that an option closes. If people are paid all the same, write {lines}."
    ).format(lines=_("; ").join(written))


def line_that_pays(option: Option, baseline: Option) -> str:
    """The line of a scenario that pays people for hours that an option closes; empty if it pays them."""
    closing, others = list[tuple[MarketBranch, MarketBranch]](), list[tuple[MarketBranch, MarketBranch]]()
    for branch, usual in zip(_branches(option), _branches(baseline), strict=True):
        closes = _open_as(Same(branch.journey, usual.journey)) is not branch.journey
        (closing if closes else others).append((branch, usual))
    if not closing:
        return ""
    begins = [add_months(baseline.weeks[0], MONTHS_PER_YEAR * year) for year in range(_YEARS + 1)]
    unpaid = [_unpaid(closing, others, *year) for year in pairwise(begins)]
    lasts = unpaid[-1] > 0 and not option.passes
    key, missing = ("cost_per_year", unpaid[0]) if lasts else ("cost_once", sum(unpaid))
    already = getattr(option, key)
    if missing < 1 or already - getattr(baseline, key) > missing - 1:
        return ""
    return f"{key}: {already + missing:.0f}"


def _unpaid(
    closing: Sequence[tuple[MarketBranch, MarketBranch]],
    others: Sequence[tuple[MarketBranch, MarketBranch]],
    begin: date,
    end: date,
) -> float:
    """What people would cost more until ``end`` if branches were open whenever they usually are."""
    days = [begin + timedelta(days=number) for number in range((end - begin).days)]
    by_day = [
        _wages(_open_as(Same(branch.on(day), usual.on(day))), day) - _wages(branch.on(day), day)
        for branch, usual in closing
        for day in days
    ]
    elsewhere = sum(
        _wages(branch.on(day), day) - _wages(usual.on(day), day) for branch, usual in others for day in days
    )
    # Whoever moves along to another day or branch is paid there.
    unpaid = sum(by_day) - max(elsewhere, 0)
    return unpaid if unpaid > _AS_MUCH * sum(pay for pay in by_day if pay > 0) else 0.0


def _branches(option: Option) -> Sequence[MarketBranch]:
    """Our branches; without a market the only one."""
    return (
        (MarketBranch("", 0, option.journey),)
        if option.market is None
        else option.market.banks[OURS].branches
    )


@lru_cache(maxsize=64)
def _open_as(maps: Same) -> Journey:
    """The first map, open when the second one is; itself if it is so already."""
    journey: Journey
    journey, usual = maps.objects
    is_alike = (journey.hours, journey.arrivals) == (usual.hours, usual.arrivals)
    return journey if is_alike else journey.open_as(usual)


def _wages(journey: Journey, day: date) -> float:
    """Cost of people on a date."""
    return sum(
        cost
        for group, cost in compute_daily_staff_cost(journey, day).items()
        if journey.staff[group].kind == "person"
    )
