"""Choose among the options of a run without a market.

The criteria are tried in turn, and the first that finds a clear improvement decides: the outcomes of cases,
contacts per case, the service level or satisfaction, single kinds of days, and the duration of cases.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property

from journeysim.answer.adviser import Adviser, Recommendation
from journeysim.answer.comparable_metrics import NET, PAYBACK_YEARS
from journeysim.answer.comparison import (
    CONTACTS,
    DAYS,
    DAYS_TO_SUCCESS,
    GOOD_VISITS,
    IN_TIME,
    LEAST_SHARE,
    SERVED,
    SUCCESS_RATE,
    SUCCESSES,
    VALUE,
)
from journeysim.answer.descriptions import importance
from journeysim.answer.effects import MEAN_WAIT, Effect, Size
from journeysim.answer.results import OptionResult
from journeysim.language import _

_OF_VISITS = (IN_TIME, GOOD_VISITS)
_MORE_REPLICATIONS = 4
"""Factor on the replications that halves a confidence interval."""
_LEAST_PAID_FOR = 0.05
"""Gain in the service level of some days that is worth paying for on all days (assumption)."""
_BEYOND_WAITS = 2.0
"""Satisfaction follows the service level; a gain more than this many times as large has another cause."""


class BranchChooser(Adviser):
    """Chooses the option to recommend in a run without a market."""

    def choose_for_branch(self) -> Recommendation:
        """Return the recommended option with its sentences, or why none is recommended."""
        of_visits = [self._by_service_level, self._by_satisfaction]
        leading = [
            gain for gain in map(self._leading_gain, self._harmless) if gain and gain.key.metric in _OF_VISITS
        ]
        if leading and min(leading, key=importance).key.metric == GOOD_VISITS:
            of_visits.reverse()
        criteria = (
            self._by_net_result, self._by_successes, self._by_contacts, *of_visits, self._by_some_days,
            self._by_duration, self._as_trade_off, self._as_undecided, self._as_small,
        )  # fmt: skip
        found = next(filter(None, (criterion() for criterion in criteria)), None)
        return found or Recommendation(None, (self.keep_baseline(),))

    def runners_up(self, advice: Recommendation, others: Sequence[OptionResult]) -> list[OptionResult]:
        """Return the option with the largest gain that the answer does not yet account for, if there is one.

        Without a recommendation, a small but certain gain is worth a sentence, too.
        """
        subject = self.result(advice.subject)
        gains = [
            (gain, option)
            for option in others
            if (gain := self._leading_gain(option))
            and (advice.option is None or gain.key.metric != advice.metric or self.losses(option))
            and (subject is None or gain.gain >= self.effect(subject, gain.key.metric).gain + gain.threshold)
        ]
        if not gains and advice.option is None and advice.undecided is not None:
            gains = self._small_gains(others)
        return [min(gains, key=lambda pair: importance(pair[0]))[1]] if gains else []

    def _leading_gain(self, option: OptionResult) -> Effect | None:
        """Return an option's most important gain, not counting satisfaction that comes from shorter waits."""
        from_waits = _BEYOND_WAITS * self.effect(option, IN_TIME).gain
        has_service_gain = self.effect(option, IN_TIME).is_gain
        gains = self.gains(option)
        own = (
            gain
            for gain in gains
            if gain.key.metric != GOOD_VISITS or not has_service_gain or gain.gain > from_waits
        )
        return next(own, None)

    def _recommend(self, option: OptionResult, reason: Effect, *alternatives: OptionResult) -> Recommendation:
        named = (option, *alternatives)
        sentences = self.describe(option, reason)
        for other in alternatives:
            sentences += self.describe(other, self.effect(other, reason.key.metric))
        return Recommendation(
            option.name,
            tuple(sentences),
            metric=reason.key.metric,
            described=tuple(each.name for each in named),
        )

    # Who can be recommended

    @cached_property
    def _eligible(self) -> list[OptionResult]:
        """Options that neither turn customers away nor save money by leaving more of them unserved."""
        return [
            option
            for option in self.choices
            if not self.turns_away(option) and not self.saves_on_service(option)
        ]

    @cached_property
    def _harmless(self) -> list[OptionResult]:
        """Eligible options that do not clearly lower the service level or the share served."""
        return [
            option
            for option in self._eligible
            if not any(self.effect(option, metric).is_loss for metric in (IN_TIME, SERVED))
        ]

    def _shifts_no_burden(self, option: OptionResult) -> bool:
        """Whether nobody else pays for a higher service level, by waiting longer or leaving unserved."""
        wait, in_time, served = (self.effect(option, metric) for metric in (MEAN_WAIT, IN_TIME, SERVED))
        is_disliked = (
            self.effect(option, GOOD_VISITS).is_loss and self.effect(option, GOOD_VISITS).gain < -in_time.gain
        )
        return wait.gain > -wait.threshold and in_time.gain >= -served.gain and not is_disliked

    def _serves_no_fewer(self, option: OptionResult) -> bool:
        """Whether the confidence intervals rule out that notably fewer are served, in time or at all."""
        return min(self.change(option, metric).difference.low for metric in (IN_TIME, SERVED)) > -LEAST_SHARE

    # Criteria that recommend

    def _by_net_result(self) -> Recommendation | None:
        """Return the highest clear gain after costs, among the options that change the value of outcomes."""
        better = [
            option
            for option in self._eligible
            if self.effect(option, VALUE).is_significant
            and (net := self.effect(option, NET)).is_significant
            and net.gain > 0
        ]
        if not better:
            return None
        best = max(better, key=lambda option: self.effect(option, NET).gain)
        advice = self._recommend(best, self.effect(best, NET))
        if not self.cost_once(best):
            return advice
        spread = _("The net result spreads the one-off cost over {years} years.").format(years=PAYBACK_YEARS)
        return replace(advice, sentences=(*advice.sentences, spread))

    def _by_successes(self) -> Recommendation | None:
        """Return the option with the most successes, unless it costs more than their values bring."""
        better = [
            (option, gain)
            for option in self._eligible
            for gain in self.gains(option)
            if gain.key.metric in (SUCCESS_RATE, SUCCESSES)
            and not (self.effect(option, VALUE).size is not Size.SAME and self.effect(option, NET).gain < 0)
        ]
        if not better:
            return None
        return self._recommend(*max(better, key=lambda pair: self.effect(pair[0], SUCCESSES).gain))

    def _by_contacts(self) -> Recommendation | None:
        return self._by_largest_gain(self._eligible if self.has_cases else [], CONTACTS)

    def _by_satisfaction(self) -> Recommendation | None:
        return self._by_largest_gain(self._harmless, GOOD_VISITS)

    def _by_duration(self) -> Recommendation | None:
        options = [option for option in self._harmless if not self.losses(option)]
        return self._by_largest_gain(options, DAYS_TO_SUCCESS if self.has_outcomes else DAYS)

    def _by_largest_gain(self, options: Sequence[OptionResult], metric: str) -> Recommendation | None:
        better = [option for option in options if self.effect(option, metric) in self.gains(option)]
        if not better:
            return None
        best = max(better, key=lambda option: self.effect(option, metric).gain)
        return self._recommend(best, self.effect(best, metric))

    def _by_service_level(self) -> Recommendation | None:
        """Return a free improvement or a harmless saving first, then what more money buys."""

        def level(option: OptionResult) -> Effect:
            return self.effect(option, IN_TIME)

        good = [
            option for option in self._eligible if level(option).is_gain and self._shifts_no_burden(option)
        ]
        free = [option for option in good if not self.costs_more(option)]
        savings = [
            option for option in self._eligible if self.cost(option) < 0 and self._serves_no_fewer(option)
        ]
        named = (
            [max(free, key=lambda option: level(option).gain)] if free else sorted(savings, key=self.cost)[:1]
        )
        paid = [
            option
            for option in good
            if self.costs_more(option)
            and all(self.beats(option, first, IN_TIME, LEAST_SHARE) for first in named)
        ]
        if paid:
            cheapest = self.cheapest_as_good(paid, IN_TIME, LEAST_SHARE)
            for option in (*self._bargain(cheapest, paid), cheapest):
                # Nobody pays more for a number that reads the same.
                if all(level(option).cell != level(other).cell for other in named):
                    named.append(option)
        return self._recommend(named[0], level(named[0]), *named[1:]) if named else None

    def _bargain(self, option: OptionResult, others: Sequence[OptionResult]) -> list[OptionResult]:
        """The best option with at least half the gain for at most half the cost; empty if there is none."""

        def gain(each: OptionResult) -> float:
            return self.effect(each, IN_TIME).gain

        cheap = [other for other in others if self.cost(other) <= self.cost(option) / 2]
        return sorted((other for other in cheap if gain(other) >= gain(option) / 2), key=gain)[-1:]

    def _by_some_days(self) -> Recommendation | None:
        """Return the option that raises the service level most on the days on which it acts."""
        better = [
            (option, day)
            for option in self._eligible
            if (day := self.day_effect(option))
            and day.is_gain
            and day.gain >= self._least_on_some_days(option)
            and self._serves_no_fewer(option)
        ]
        return self._recommend(*max(better, key=lambda pair: pair[1].gain)) if better else None

    def _least_on_some_days(self, option: OptionResult) -> float:
        return _LEAST_PAID_FOR if self.costs_more(option) else LEAST_SHARE

    # Answers that recommend nothing

    def _as_trade_off(self) -> Recommendation | None:
        """Return the option with the largest clear gain, if that exceeds what it makes worse."""
        mixed = [
            (gains[0], option)
            for option in self._eligible
            if (gains := self.gains(option)) and self.losses(option) and not self.is_outweighed(option)
        ]
        if not mixed:
            return None
        gain, option = min(mixed, key=lambda pair: importance(pair[0]))
        sentences = (
            *self.describe(option),
            _("Whether that is better depends on which matters more to you."),
        )
        return Recommendation(None, sentences, option.name, gain.key.metric, (option.name,))

    def _as_undecided(self) -> Recommendation | None:
        """Return the option for which more replications may show an improvement that matters."""
        savings = [
            option
            for option in self._eligible
            if self.cost(option) < 0
            and min(self.change(option, metric).difference.high for metric in (IN_TIME, SERVED))
            > -LEAST_SHARE
            and not self.losses(option)
        ]
        hopes = [
            (effect, option)
            for option in self._harmless
            if self._shifts_no_burden(option)
            for effect, least in self._open_effects(option)
            if max(effect.measure.better * end for end in (effect.low, effect.high)) >= least
        ]
        if self._small_gains(self._harmless):
            # A certain small gain is a better answer than a difference that is not even visible.
            hopes = [(effect, option) for effect, option in hopes if effect.size is not Size.SAME]
        if savings:
            option = min(savings, key=self.cost)
            effect = self.effect(option, IN_TIME)
            doubt = _("These simulations cannot rule out that fewer customers are served in time.")
            sentences = [*self.describe(option), doubt]
        elif hopes:
            effect, option = min(hopes, key=lambda pair: (-pair[0].size, importance(pair[0])))
            sentences = [self.may_help_sentence(option, effect), *self.remarks(option)]
        else:
            return None
        sentences[1:1] = self.interval_sentence(effect)
        if not self.goes_on:
            sentences.append(self.ask_for_replications(_MORE_REPLICATIONS * self.baseline.replications))
        return Recommendation(None, tuple(sentences), option.name, effect.key.metric, (option.name,))

    def _open_effects(self, option: OptionResult) -> list[tuple[Effect, float]]:
        """Return the effects that are not significant, each with the gain from which it would matter."""
        effects = [(effect, effect.threshold) for effect in self.key_effects(option)]
        day, least = self.day_effect(option), self._least_on_some_days(option)
        if day is not None and day.gain >= least / 2:
            effects.append((day, least))
        return [
            (effect, least) for effect, least in effects if not effect.is_significant and effect.gain >= 0
        ]

    def _as_small(self) -> Recommendation | None:
        """Return the largest gain that is certain but too small to recommend."""
        small = self._small_gains(self._harmless)
        if not small:
            return None
        effect, option = min(small, key=lambda pair: importance(pair[0]))
        return Recommendation(None, tuple(self.describe(option)), None, effect.key.metric, (option.name,))

    def _small_gains(self, options: Sequence[OptionResult]) -> list[tuple[Effect, OptionResult]]:
        return [
            (effects[0], option)
            for option in options
            if not self.gains(option) and not self.losses(option)
            if (effects := self.small_effects(option)) and effects[0].gain > 0
        ]
