"""Sentences on what one option does: its largest effects, its trade-offs and its costs.

Every figure comes from the `Scorecard`, which the table shows as well.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

from journeysim.answer.comparable_metrics import NET
from journeysim.answer.comparison import (
    CONTACTS,
    DAYS,
    DAYS_TO_SUCCESS,
    GAVE_UP,
    GOOD_VISITS,
    IN_TIME,
    SATISFIED,
    SERVED,
    SUCCESS_RATE,
    SUCCESSES,
    VALUE,
    signed,
)
from journeysim.answer.effects import MEAN_WAIT, Effect, Size
from journeysim.answer.metric_columns import as_sentence, currency_text, few, listed
from journeysim.answer.remarks import name_days
from journeysim.answer.results import OptionResult
from journeysim.answer.scorecard import Exclusion
from journeysim.answer.side_effects import SideEffects
from journeysim.language import _, plural, translated
from journeysim.scenario import find_option_effect

_PRECEDENCE = {SUCCESS_RATE: 0, SUCCESSES: 0, NET: 1, CONTACTS: 2, DAYS: 2, DAYS_TO_SUCCESS: 2}
"""How a case ends matters more than how long it takes, and both more than a single visit."""
_OF_VISITS = 3
_MOST_CLAUSES = 2
"""Gains, and likewise losses, that one sentence names."""


def importance(effect: Effect) -> tuple[int, float]:
    """Return a sort key that puts the most important effect first."""
    return _PRECEDENCE.get(effect.key.metric, _OF_VISITS), -effect.magnitude


class Describer(SideEffects):
    """Writes what an option does to the days of a branch."""

    def key_effects(self, option: OptionResult) -> list[Effect]:
        """Return an option's effects on the measures that matter in this run, the most important first."""
        metrics = [IN_TIME, SATISFIED if self.in_market else GOOD_VISITS]
        if self.is_judged_by_contacts(option):
            metrics.append(CONTACTS)
        if self.has_outcomes:
            rate, count = self.effect(option, SUCCESS_RATE), self.effect(option, SUCCESSES)
            # The count says the same as the rate unless the number of cases changes.
            is_by_count = count.size > rate.size or (count.size is Size.CLEAR and count.gain * rate.gain < 0)
            metrics += [SUCCESSES if is_by_count else SUCCESS_RATE, DAYS_TO_SUCCESS]
        elif self.has_cases:
            metrics.append(DAYS)
        if not self.in_market and self.effect(option, VALUE).is_significant:
            metrics.append(NET)
        return sorted((self.effect(option, metric) for metric in metrics), key=importance)

    def gains(self, option: OptionResult) -> list[Effect]:
        """Return the clear improvements that an option brings, the most important first."""
        return [effect for effect in self.key_effects(option) if effect.is_gain]

    def losses(self, option: OptionResult) -> list[Effect]:
        """Return what an option clearly makes worse, the most important first."""
        losses = [effect for effect in self.key_effects(option) if effect.is_loss]
        wait = self.effect(option, MEAN_WAIT)
        # A queue rule can raise the service level by making others wait much longer.
        return [*losses, wait] if wait.is_loss and self.effect(option, IN_TIME).is_gain else losses

    def describe_branch_option(self, option: OptionResult, reason: Effect | None = None) -> list[str]:
        """Return sentences on an option in a run without a market.

        Parameters
        ----------
        reason : an effect that must be named, because the option is recommended for it.
        """
        if not option.metrics["visits_per_day"].mean > 0:
            return [_("{option}: nobody comes any more.").format(option=option.name), *self.remarks(option)]
        day = self.day_effect(option)
        overall, is_good = self._overall_clause(option, reason)
        is_about_visits = all(importance(effect)[0] == _OF_VISITS for effect in self.gains(option))
        if day is not None and day.size is Size.CLEAR and is_about_visits:
            overall = overall or self._small_clause(option)
            more = [_("Over all days, {effects}.").format(effects=overall)] if overall else []
            sentence = self._with_costs(option, self._day_clause(option, day), is_good=day.gain > 0)
            return [sentence, *more, *self.remarks(option)]
        if overall:
            sentence = self._with_costs(option, overall, is_good=is_good)
        elif self.cost(option) >= 0 and (small := self._small_clause(option)):
            sentence = self._with_costs(
                option, small, _("{option} makes only a small difference: {effects}.")
            )
        else:
            sentence = self._with_costs(option, self._faint_clause(option))
        return [sentence, *self.day_sentence(option), *self.remarks(option)]

    def _overall_clause(self, option: OptionResult, reason: Effect | None) -> tuple[str, bool]:
        """Return the clear effects as one clause, and whether it begins with a gain."""
        gains, losses = self.gains(option), self.losses(option)
        if reason is not None and reason.key.of_all and reason.is_significant and reason.gain > 0:
            ahead = [effect for effect in gains if importance(effect) < importance(reason)]
            # What visits gain from a better service level goes without saying.
            behind = [] if importance(reason)[0] == _OF_VISITS else gains[len(ahead) :]
            gains = [*ahead[: _MOST_CLAUSES - 1], reason, *(each for each in behind if each != reason)]
        if not gains and not losses and self._unserved_clause(option):
            losses = [effect for effect in self.small_effects(option)[:1] if effect.gain < 0]
        good = [self.quote(effect) for effect in gains[:_MOST_CLAUSES]]
        bad = [*(self.quote(effect) for effect in losses[:_MOST_CLAUSES]), *self._unserved_clause(option)]
        leads_with_loss = reason is None and self.is_outweighed(option)
        first, second = (bad, good) if leads_with_loss or not good else (good, bad)
        return _join_sides(first, second), first is good

    def is_outweighed(self, option: OptionResult) -> bool:
        """Whether an option's most important loss is at least as important as its most important gain."""
        gains, losses = self.gains(option), self.losses(option)
        if self.more_unserved(option) and (served := self.effect(option, SERVED)).is_loss:
            losses = sorted([*losses, served], key=importance)
        return bool(losses) and (not gains or importance(losses[0]) <= importance(gains[0]))

    def small_effects(self, option: OptionResult) -> list[Effect]:
        """Return an option's effects that are certain but too small to matter, the most important first."""
        return [effect for effect in self.key_effects(option) if effect.size is Size.SMALL]

    def _small_clause(self, option: OptionResult) -> str:
        effects = self.small_effects(option)
        if not effects:
            return ""
        opposite = [effect for effect in effects if effect.gain * effects[0].gain < 0]
        clauses = [
            _("{effect} ({change} points)").format(effect=self.quote(effect), change=effect.change_text)
            if effect.measure.is_share
            else self.quote(effect)
            for effect in (effects[0], *opposite[:1])
        ]
        return _join_sides(clauses[:1], clauses[1:])

    def _faint_clause(self, option: OptionResult) -> str:
        """Return a clause on an option without a clear effect."""
        if small := self._small_clause(option):
            return small
        if effect := next((each for each in self.key_effects(option) if each.size is Size.UNCERTAIN), None):
            return _("{effect}, which may be random variation").format(effect=self.quote(effect))
        if self.has_outcomes:
            return _("the success rate does not clearly change")
        return _("the share served within {target} does not clearly change").format(target=self.target)

    def may_help_sentence(self, option: OptionResult, effect: Effect) -> str:
        """Return a sentence on an option whose gain is not statistically significant."""
        if effect.size is Size.SAME:
            clause = _("these simulations show no clear difference")
        else:
            quoted = self.quote(effect) if effect.key.of_all else self._day_clause(option, effect)
            clause = _("{effect}, which may be random variation").format(effect=quoted)
        return self._with_costs(option, clause, _("{option} may help: {effects}."))

    def _unserved_clause(self, option: OptionResult) -> list[str]:
        more = self.more_unserved(option) if self.effect(option, SERVED).size is not Size.SAME else 0
        clause = plural(
            "{n} more person {a_day} leaves unserved", "{n} more people {a_day} leave unserved", more
        )
        return [clause.format(n=f"{more:,}", a_day=self.a_day)] if more else []

    def _day_clause(self, option: OptionResult, day: Effect) -> str:
        """Return the service level and abandonment on some days as one clause."""
        gave_up = self.effect(option, GAVE_UP, day.key.scope, day.key.name)
        effects = [day, gave_up] if gave_up.size is Size.CLEAR and gave_up.gain * day.gain > 0 else [day]
        clause = _join_sides([self.quote(effect) for effect in effects], [])
        return _("{days}, {effects}").format(days=name_days(day.key.name), effects=clause)

    def day_sentence(self, option: OptionResult) -> list[str]:
        """Return a sentence on the days that an option changes, if its effect on them is significant."""
        day = self.day_effect(option)
        if day is None or not day.is_significant:
            return []
        clause = self._day_clause(option, day)
        return [as_sentence(clause[:1].upper() + clause[1:])]

    def trade_off_sentence(self, option: OptionResult) -> list[str]:
        """Return a sentence on what an option makes worse, if anything."""
        clauses = [self.quote(effect) for effect in self.losses(option)[:_MOST_CLAUSES]]
        clauses += self._unserved_clause(option)
        if not clauses:
            return []
        is_good = not self.in_market or self.in_worlds(option).mean > 0
        sentence = _("The trade-off: {effects}.") if is_good else _("In addition, {effects}.")
        return [sentence.format(effects=_join_sides(clauses, []))]

    def interval_sentence(self, effect: Effect) -> list[str]:
        """Return a sentence with the confidence interval of an effect on a share that the table shows."""
        if effect.size is Size.SAME or not effect.measure.is_share or math.isnan(effect.low):
            return []
        decimals = 1 if min(abs(effect.low), abs(effect.high)) < 0.02 else effect.decimals
        low, high = (signed(100 * end, decimals) for end in (effect.low, effect.high))
        sentence = _("The 95% confidence interval of the difference is {low} to {high} percentage points.")
        return [] if low == high else [sentence.format(low=low, high=high)]

    # Costs

    def _with_costs(
        self, option: OptionResult, effects: str, template: str = "", *, is_good: bool = False
    ) -> str:
        """Return the first sentence on an option: its name, its effects, and what it costs or saves."""
        # The running cost of an event, such as overtime, is nobody's decision.
        running = self.cost(option) if option in self.proposals else 0.0
        amounts = (
            (running, _("{amount} {a_day}").format(amount=self.amount(running), a_day=self.a_day)),
            (self.cost_once(option), _("{amount} once").format(amount=self.one_off_amount(option))),
        )
        paid, saved = ([text for amount, text in amounts if amount * sign > 0] for sign in (1, -1))
        if paid:
            effects = _("for {cost}, {effects}").format(cost=listed(paid, _("and")), effects=effects)
        if saved and not (paid or is_good or template):
            sentence = _("{option} saves {cost}; {effects}.")
            return sentence.format(option=option.name, cost=listed(saved, _("and")), effects=effects)
        if saved:
            effects = _("{effects}; it saves {cost}").format(cost=listed(saved, _("and")), effects=effects)
        if is_good and not paid and not saved and option in self.proposals:
            is_rostered = self.rosters_differently(option)
            free = (
                _("{effects}, at the same staff cost")
                if is_rostered
                else _("{effects}; no cost is entered for it")
            )
            effects = free.format(effects=effects)
        return (template or _("{option}: {effects}.")).format(option=option.name, effects=effects)

    def one_off_amount(self, option: OptionResult) -> str:
        """Return an option's one-off cost or saving with its currency and without a sign."""
        return f"{self.one_off_text(option)[1:]} {currency_text(self.currency)}".rstrip()

    # Options that are not ranked

    def exclusion_sentence(self, options: Sequence[OptionResult]) -> str:
        """Return why options are not ranked; they share one reason, and the first supplies the details."""
        first, names = options[0], few([option.name for option in options])
        reason = self.exclusions.get(first.name) or self.outcome_exclusion(first)
        if reason is Exclusion.INERT:
            return self._no_effect_sentence(first, names)
        if self.short_log is not None and reason is Exclusion.SHORT_LOG:
            return _(
                "The options are not ranked: the log covers {days} days, but the slowest cases need a "
                "warm-up of {warm_up} days. Use a longer log, or arrivals per hour in place of the log."
            ).format(days=self.short_log.log_days, warm_up=self.short_log.warm_up_days)
        if reason is Exclusion.UNNAMED_EXIT:
            exits = dict.fromkeys(name for option in options for name in self.changed_exits(option))
            return _(
                "Not ranked: {options}. The share of cases that end at {touchpoints} changes, and the map "
                "does not say whether these cases succeed or are lost."
            ).format(options=names, touchpoints=few([*exits]))
        lost = [self.quote(effect) for effect in self.lost_successes(first)[:_MOST_CLAUSES]]
        sentence = (
            _("{option} is not recommended, because its outcomes are worth less: {effects}.")
            if self.loses_value_only(first)
            else _("{option} is not recommended, because it loses successes: {effects}.")
        )
        return sentence.format(option=first.name, effects=_join_sides(lost, []))

    def _no_effect_sentence(self, option: OptionResult, names: str) -> str:
        before, after = self.before_and_after(option)
        keys, days = find_option_effect(after, before), after.days
        if keys.is_inert:
            sentence = _("{option} cannot affect the simulation: {reason}. Hint: {hint}.")
            return sentence.format(option=names, reason=translated(keys.reason), hint=translated(keys.hint))
        sentence = _("{option} changes nothing on the simulated days, {first} to {last}.")
        return sentence.format(option=option.name, first=days[0].date, last=days[-1].date)


def _join_sides(first: Sequence[str], second: Sequence[str]) -> str:
    """Join clauses that point one way with "and", and contrast them with those that point the other way."""

    def joined(clauses: Sequence[str]) -> str:
        *others, last = clauses or [""]
        return _("{first}, and {second}").format(first=_("; ").join(others), second=last) if others else last

    if not second:
        return joined(first)
    return _("{first}, but {second}").format(first=joined(first), second=joined(second))
