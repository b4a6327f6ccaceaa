"""Sentences that describe one option: its largest effects, its trade-offs and its costs.

Every figure comes from the `Scorecard`, which the table shows as well.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

from journeysim.answer.comparable_metrics import DAILY_NET_VALUE
from journeysim.answer.comparison import (
    ABANDONMENT_RATE,
    CONTACTS,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
    OUTCOME_VALUE,
    SATISFIED_CUSTOMERS,
    SATISFIED_VISITS,
    SERVED,
    SERVICE_LEVEL,
    SUCCESS_RATE,
    SUCCESSES,
    format_signed,
)
from journeysim.answer.effects import MEAN_WAIT, EffectSize, MetricEffect
from journeysim.answer.metric_columns import add_full_stop, format_currency, format_name_preview, join_names
from journeysim.answer.notes import TechnicalNote
from journeysim.answer.remarks import format_days_phrase
from journeysim.answer.results import OptionResult
from journeysim.answer.scorecard import Exclusion
from journeysim.answer.side_effects import SideEffectDescriber
from journeysim.language import _, capitalise, translate_lazy, translate_plural
from journeysim.scenario import find_option_effect

_PRECEDENCE = {
    SUCCESS_RATE: 0,
    SUCCESSES: 0,
    DAILY_NET_VALUE: 1,
    CONTACTS: 2,
    DAYS_TO_RESOLUTION: 2,
    DAYS_TO_SUCCESS: 2,
}
"""Rank of each metric: a case's outcome matters more than its duration, and both more than one visit."""
_VISIT_PRECEDENCE = 3
_MAX_CLAUSES = 2
"""The maximum number of gains, and of losses, named in one sentence."""


def get_importance_key(effect: MetricEffect) -> tuple[int, float]:
    """Return a sort key that puts the most important effect first."""
    return _PRECEDENCE.get(effect.key.metric, _VISIT_PRECEDENCE), -effect.magnitude


class OptionDescriber(SideEffectDescriber):
    """Writer of the sentences that describe an option's effects on a branch."""

    def list_key_effects(self, option: OptionResult) -> list[MetricEffect]:
        """Return a what-if option's effects on the key metrics, the most important first.

        Which metrics are key depends on the run.
        """
        metrics = [SERVICE_LEVEL, SATISFIED_CUSTOMERS if self.has_market else SATISFIED_VISITS]
        if self.is_judged_by_contacts(option):
            metrics.append(CONTACTS)
        if self.has_outcomes:
            rate, count = self.get_effect(option, SUCCESS_RATE), self.get_effect(option, SUCCESSES)
            # The count adds nothing to the rate unless the number of cases changes.
            is_by_count = count.size > rate.size or (
                count.size is EffectSize.CLEAR and count.gain * rate.gain < 0
            )
            metrics += [SUCCESSES if is_by_count else SUCCESS_RATE, DAYS_TO_SUCCESS]
        elif self.has_multi_contact_cases:
            metrics.append(DAYS_TO_RESOLUTION)
        if not self.has_market and self.get_effect(option, OUTCOME_VALUE).is_significant:
            metrics.append(DAILY_NET_VALUE)
        return sorted((self.get_effect(option, metric) for metric in metrics), key=get_importance_key)

    def list_gains(self, option: OptionResult) -> list[MetricEffect]:
        """Return the clear improvements that an option brings, the most important first."""
        return [effect for effect in self.list_key_effects(option) if effect.is_gain]

    def list_losses(self, option: OptionResult) -> list[MetricEffect]:
        """List the metrics that an option makes significantly worse, most important first."""
        losses = [effect for effect in self.list_key_effects(option) if effect.is_loss]
        wait = self.get_effect(option, MEAN_WAIT)
        # A queue rule can raise the service level by making others wait much longer.
        return [*losses, wait] if wait.is_loss and self.get_effect(option, SERVICE_LEVEL).is_gain else losses

    def describe_branch_option(self, option: OptionResult, reason: MetricEffect | None = None) -> list[str]:
        """Describe a what-if option's effects when only a branch is simulated, with no customer market.

        Parameters
        ----------
        reason : an effect that must be named, because the option is recommended for it.
        """
        if not option.metrics["visits_per_day"].mean > 0:
            return [
                _("{option}: no customers come at all.").format(option=option.name),
                *self.describe_side_effects(option),
            ]
        day = self.find_day_effect(option)
        overall, is_good = self._describe_clear_effects(option, reason)
        is_about_visits = all(
            get_importance_key(effect)[0] == _VISIT_PRECEDENCE for effect in self.list_gains(option)
        )
        if day is not None and day.size is EffectSize.CLEAR and is_about_visits:
            overall = overall or self._describe_small_effects(option)
            more = [_("Averaged over all days, {effects}.").format(effects=overall)] if overall else []
            sentence = self._compose_lead_sentence(
                option, self._format_day_clause(option, day), is_good=day.gain > 0
            )
            return [sentence, *more, *self.describe_side_effects(option)]
        if overall:
            sentence = self._compose_lead_sentence(option, overall, is_good=is_good)
        elif self.compute_extra_cost(option) >= 0 and (small := self._describe_small_effects(option)):
            sentence = self._compose_lead_sentence(
                option, small, _("{option} makes only a small difference: {effects}.")
            )
        else:
            sentence = self._compose_lead_sentence(option, self._describe_unclear_effect(option))
        return [sentence, *self.describe_day_effect(option), *self.describe_side_effects(option)]

    def _describe_clear_effects(self, option: OptionResult, reason: MetricEffect | None) -> tuple[str, bool]:
        """Describe an option's clear effects in one clause.

        Also return whether the clause begins with a gain.
        """
        gains, losses = self.list_gains(option), self.list_losses(option)
        if reason is not None and reason.key.of_all and reason.is_significant and reason.gain > 0:
            more_important = [
                effect for effect in gains if get_importance_key(effect) < get_importance_key(reason)
            ]
            # Other per-visit gains follow from a better service level and need no mention.
            less_important = (
                [] if get_importance_key(reason)[0] == _VISIT_PRECEDENCE else gains[len(more_important) :]
            )
            gains = [
                *more_important[: _MAX_CLAUSES - 1],
                reason,
                *(each for each in less_important if each != reason),
            ]
        if not gains and not losses and self._describe_extra_unserved(option):
            losses = [effect for effect in self.list_small_effects(option)[:1] if effect.gain < 0]
        good = [self.format_effect(effect) for effect in gains[:_MAX_CLAUSES]]
        bad = [
            *(self.format_effect(effect) for effect in losses[:_MAX_CLAUSES]),
            *self._describe_extra_unserved(option),
        ]
        leads_with_loss = reason is None and self.is_outweighed(option)
        first, second = (bad, good) if leads_with_loss or not good else (good, bad)
        return _join_contrasting_clauses(first, second), first is good

    def is_outweighed(self, option: OptionResult) -> bool:
        """Return whether an option's main drawback is at least as important as its main benefit."""
        gains, losses = self.list_gains(option), self.list_losses(option)
        if self.count_extra_unserved(option) and (served := self.get_effect(option, SERVED)).is_loss:
            losses = sorted([*losses, served], key=get_importance_key)
        return bool(losses) and (not gains or get_importance_key(losses[0]) <= get_importance_key(gains[0]))

    def list_small_effects(self, option: OptionResult) -> list[MetricEffect]:
        """Return an option's effects that are statistically significant but small, in order of priority."""
        return [effect for effect in self.list_key_effects(option) if effect.size is EffectSize.SMALL]

    def _describe_small_effects(self, option: OptionResult) -> str:
        effects = self.list_small_effects(option)
        if not effects:
            return ""
        opposite = [effect for effect in effects if effect.gain * effects[0].gain < 0]
        clauses = [
            _("{effect} ({change} percentage points)").format(
                effect=self.format_effect(effect), change=effect.change_text
            )
            if effect.display.is_share
            else self.format_effect(effect)
            for effect in (effects[0], *opposite[:1])
        ]
        return _join_contrasting_clauses(clauses[:1], clauses[1:])

    def _describe_unclear_effect(self, option: OptionResult) -> str:
        """Return part of a sentence about a what-if option whose effect is small or uncertain."""
        if small := self._describe_small_effects(option):
            return small
        if effect := next(
            (each for each in self.list_key_effects(option) if each.size is EffectSize.UNCERTAIN), None
        ):
            return _("{effect}, which may be random variation").format(effect=self.format_effect(effect))
        if self.has_outcomes:
            return _("the success rate does not clearly change")
        return _("the share served within {target} does not clearly change").format(target=self.target_label)

    def describe_possible_gain(self, option: OptionResult, effect: MetricEffect) -> str:
        """Return a sentence on an option whose gain is not statistically significant."""
        if effect.size is EffectSize.SAME:
            clause = _("these simulations show no clear difference")
        else:
            quoted = (
                self.format_effect(effect) if effect.key.of_all else self._format_day_clause(option, effect)
            )
            clause = _("{effect}, which may be random variation").format(effect=quoted)
        return self._compose_lead_sentence(option, clause, _("{option} may help: {effects}."))

    def _describe_extra_unserved(self, option: OptionResult) -> list[str]:
        more = (
            self.count_extra_unserved(option)
            if self.get_effect(option, SERVED).size is not EffectSize.SAME
            else 0
        )
        clause = translate_plural(
            "{n} more customer {a_day} leaves unserved", "{n} more customers {a_day} leave unserved", more
        )
        return [clause.format(n=f"{more:,}", a_day=self.period_label)] if more else []

    def _format_day_clause(self, option: OptionResult, day: MetricEffect) -> str:
        """Describe how an option changes queueing on the days that it affects.

        The result is one clause on the service level and abandonment.
        """
        abandonment = self.get_effect(option, ABANDONMENT_RATE, day.key.scope, day.key.name)
        effects = (
            [day, abandonment]
            if abandonment.size is EffectSize.CLEAR and abandonment.gain * day.gain > 0
            else [day]
        )
        clause = _join_contrasting_clauses([self.format_effect(effect) for effect in effects], [])
        return _("{days}, {effects}").format(days=format_days_phrase(day.key.name), effects=clause)

    def describe_day_effect(self, option: OptionResult) -> list[str]:
        """Describe any significant effect of an option that affects only some days."""
        day = self.find_day_effect(option)
        if day is None or not day.is_significant:
            return []
        clause = self._format_day_clause(option, day)
        return [add_full_stop(capitalise(clause))]

    def describe_trade_off(self, option: OptionResult) -> list[str]:
        """Return a sentence on what an option makes worse, if anything."""
        clauses = [self.format_effect(effect) for effect in self.list_losses(option)[:_MAX_CLAUSES]]
        clauses += self._describe_extra_unserved(option)
        if not clauses:
            return []
        is_good = not self.has_market or self.get_gain_distribution(option).mean > 0
        sentence = _("The trade-off: {effects}.") if is_good else _("In addition, {effects}.")
        return [sentence.format(effects=_join_contrasting_clauses(clauses, []))]

    def describe_interval(self, effect: MetricEffect) -> list[str]:
        """Return a sentence with the 95% confidence interval of an effect on a percentage metric."""
        if effect.size is EffectSize.SAME or not effect.display.is_share or math.isnan(effect.low):
            return []
        decimals = 1 if min(abs(effect.low), abs(effect.high)) < 0.02 else effect.decimals
        low, high = (format_signed(100 * end, decimals) for end in (effect.low, effect.high))
        sentence = _("The 95% confidence interval of the difference is {low} to {high} percentage points.")
        return [] if low == high else [TechnicalNote(sentence.format(low=low, high=high))]

    # Costs

    def _compose_lead_sentence(
        self, option: OptionResult, effects: str, template: str = "", *, is_good: bool = False
    ) -> str:
        """Return the first sentence on an option: its name, its effects, and what it costs or saves."""
        # The running cost of an event, such as overtime, is not a spending decision.
        running = self.compute_extra_cost(option) if option in self.proposals else 0.0
        amounts = (
            (
                running,
                _("{amount} {a_day}").format(amount=self.format_amount(running), a_day=self.period_label),
            ),
            (
                self.compute_one_off_cost(option),
                _("{amount} up front").format(amount=self.format_one_off_amount(option)),
            ),
        )
        paid, saved = ([text for amount, text in amounts if amount * sign > 0] for sign in (1, -1))
        if paid:
            effects = _("{effects}, at a cost of {cost}").format(
                cost=join_names(paid, _("and")), effects=effects
            )
        if saved and not (paid or is_good or template):
            sentence = _("{option} saves {cost}; {effects}.")
            return sentence.format(option=option.name, cost=join_names(saved, _("and")), effects=effects)
        if saved:
            effects = _("{effects}; it saves {cost}").format(
                cost=join_names(saved, _("and")), effects=effects
            )
        if is_good and not paid and not saved and option in self.proposals:
            is_rostered = self.changes_roster(option)
            free = (
                _("{effects}, at the same staff cost")
                if is_rostered
                else _("{effects}; no cost has been entered for it")
            )
            effects = free.format(effects=effects)
        return (template or _("{option}: {effects}.")).format(option=option.name, effects=effects)

    def format_one_off_amount(self, option: OptionResult) -> str:
        """Return an option's one-off cost or saving with its currency and without a sign."""
        return f"{self.format_one_off_cost(option)[1:]} {format_currency(self.currency)}".rstrip()

    # Options that are not ranked

    def explain_exclusion(self, options: Sequence[OptionResult]) -> str:
        """Return a sentence that explains why some options are not ranked.

        The options must share one reason. The details are taken from the first option.
        """
        first, names = options[0], format_name_preview([option.name for option in options])
        reason = self.exclusions.get(first.name) or self.find_outcome_exclusion(first)
        if reason is Exclusion.INERT:
            return self._explain_no_effect(first, names)
        if self.short_log is not None and reason is Exclusion.SHORT_LOG:
            text = _(
                "The options are not ranked: the log covers {days} days, but the slowest cases need a "
                "warm-up of {warm_up} days. Use a longer log, or give arrivals per hour instead of the log."
            ).format(days=self.short_log.log_days, warm_up=self.short_log.warm_up_days)
            return TechnicalNote(text, _("The options are not ranked, because the log covers too few days."))
        if reason is Exclusion.UNNAMED_EXIT:
            exits = dict.fromkeys(name for option in options for name in self.find_changed_exits(option))
            return _(
                "Not ranked: {options}. The share of cases that end at {touchpoints} changes, and the map "
                "does not say whether these cases succeed or are lost."
            ).format(options=names, touchpoints=format_name_preview([*exits]))
        lost = [self.format_effect(effect) for effect in self.find_success_losses(first)[:_MAX_CLAUSES]]
        sentence = (
            _("{option} is not recommended, because its outcomes are worth less: {effects}.")
            if self.loses_value_only(first)
            else _("{option} is not recommended, because fewer cases succeed: {effects}.")
        )
        return sentence.format(option=first.name, effects=_join_contrasting_clauses(lost, []))

    def _explain_no_effect(self, option: OptionResult, names: str) -> str:
        before, after = self.get_definition_pair(option)
        keys, days = find_option_effect(after, before), after.days
        if keys.is_inert:
            sentence = _("{option} cannot affect the simulation: {reason}. Hint: {hint}.")
            text = sentence.format(
                option=names, reason=translate_lazy(keys.reason), hint=translate_lazy(keys.hint)
            )
            return TechnicalNote(text, _("{option} cannot affect the simulation.").format(option=names))
        sentence = _("{option} changes nothing on the simulated days, {first} to {last}.")
        return sentence.format(option=option.name, first=days[0].date, last=days[-1].date)


def _join_contrasting_clauses(first: Sequence[str], second: Sequence[str]) -> str:
    """Join each list of clauses with "and", then join the two lists with "but"."""

    def join_clauses(clauses: Sequence[str]) -> str:
        *others, last = clauses or [""]
        return _("{first}, and {second}").format(first=_("; ").join(others), second=last) if others else last

    if not second:
        return join_clauses(first)
    return _("{first}, but {second}").format(first=join_clauses(first), second=join_clauses(second))
