"""Choose among the options of a run without a market.

The criteria are tried in turn, and the first that finds a clear improvement decides: the outcomes of cases,
contacts per case, the service level or satisfaction, single kinds of days, and the duration of cases.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property

from journeysim.answer.adviser import Adviser, Recommendation
from journeysim.answer.comparable_metrics import DAILY_NET_VALUE, PAYBACK_YEARS
from journeysim.answer.comparison import (
    CONTACTS,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
    MIN_SHARE_CHANGE,
    OUTCOME_VALUE,
    SATISFIED_VISITS,
    SERVED,
    SERVICE_LEVEL,
    SUCCESS_RATE,
    SUCCESSES,
)
from journeysim.answer.descriptions import get_importance_key
from journeysim.answer.effects import MEAN_WAIT, EffectSize, MetricEffect
from journeysim.answer.results import OptionResult
from journeysim.language import _

_VISIT_METRICS = (SERVICE_LEVEL, SATISFIED_VISITS)
_REPLICATION_FACTOR = 4
"""Multiple of the number of replications that halves a confidence interval."""
_MIN_PAID_DAY_GAIN = 0.05
"""Smallest service level gain on some days that justifies a cost on all days (assumption)."""
_MAX_SATISFACTION_FROM_WAITS = 2.0
"""A satisfaction gain above this multiple of the service level gain is not due to waits alone."""


class BranchChooser(Adviser):
    """Chooses which what-if option to recommend when only a branch is simulated, without a market."""

    def choose_for_branch(self) -> Recommendation:
        """Choose which what-if option to recommend for a single branch.

        The result has the option and its description, or the reason for recommending none.
        """
        visit_criteria = [self._choose_by_service_level, self._choose_by_satisfaction]
        leading = [
            gain
            for gain in map(self._find_leading_gain, self._harmless_options)
            if gain and gain.key.metric in _VISIT_METRICS
        ]
        if leading and min(leading, key=get_importance_key).key.metric == SATISFIED_VISITS:
            visit_criteria.reverse()
        criteria = (
            self._choose_by_net_result, self._choose_by_successes, self._choose_by_contacts, *visit_criteria,
            self._choose_by_day_effect, self._choose_by_duration, self._report_trade_off,
            self._report_undecided, self._report_small_gain,
        )  # fmt: skip
        advice = next(filter(None, (criterion() for criterion in criteria)), None)
        return advice or Recommendation(None, (self.advise_keeping_baseline(),))

    def find_runners_up(self, advice: Recommendation, others: Sequence[OptionResult]) -> list[OptionResult]:
        """Return the next best option to mention after the recommended one, if any.

        If no option is recommended, a small but significant gain also qualifies.
        """
        subject = self.get_result(advice.subject)
        gains = [
            (gain, option)
            for option in others
            if (gain := self._find_leading_gain(option))
            and (advice.option is None or gain.key.metric != advice.metric or self.list_losses(option))
            and (
                subject is None
                or gain.gain >= self.get_effect(subject, gain.key.metric).gain + gain.threshold
            )
        ]
        if not gains and advice.option is None and advice.undecided is not None:
            gains = self._list_small_gains(others)
        return [min(gains, key=lambda pair: get_importance_key(pair[0]))[1]] if gains else []

    def _find_leading_gain(self, option: OptionResult) -> MetricEffect | None:
        """Return an option's most important improvement over the baseline.

        Higher satisfaction that is due to shorter waits is ignored.
        """
        from_waits = _MAX_SATISFACTION_FROM_WAITS * self.get_effect(option, SERVICE_LEVEL).gain
        has_service_gain = self.get_effect(option, SERVICE_LEVEL).is_gain
        gains = self.list_gains(option)
        direct_gains = (
            gain
            for gain in gains
            if gain.key.metric != SATISFIED_VISITS or not has_service_gain or gain.gain > from_waits
        )
        return next(direct_gains, None)

    def _recommend(
        self, option: OptionResult, reason: MetricEffect, *alternatives: OptionResult
    ) -> Recommendation:
        shortlist = (option, *alternatives)
        sentences = self.describe(option, reason)
        for other in alternatives:
            sentences += self.describe(other, self.get_effect(other, reason.key.metric))
        return Recommendation(
            option.name,
            tuple(sentences),
            metric=reason.key.metric,
            described=tuple(each.name for each in shortlist),
        )

    # Eligibility

    @cached_property
    def _eligible_options(self) -> list[OptionResult]:
        """The what-if options that can be recommended.

        Options that turn customers away, or save money by serving fewer customers, are excluded.
        """
        return [
            option
            for option in self.ranked_options
            if not self.turns_customers_away(option) and not self.saves_by_serving_fewer(option)
        ]

    @cached_property
    def _harmless_options(self) -> list[OptionResult]:
        """The recommendable options that do not make service significantly worse.

        The metrics are the service level and the share of visits served.
        """
        return [
            option
            for option in self._eligible_options
            if not any(self.get_effect(option, metric).is_loss for metric in (SERVICE_LEVEL, SERVED))
        ]

    def _shifts_no_burden(self, option: OptionResult) -> bool:
        """Return whether an option's gain in service level comes without harmful side effects.

        Harm means a longer mean wait, or a loss in the share served or satisfied that exceeds the gain.
        """
        wait, service_level, served = (
            self.get_effect(option, metric) for metric in (MEAN_WAIT, SERVICE_LEVEL, SERVED)
        )
        is_disliked = (
            self.get_effect(option, SATISFIED_VISITS).is_loss
            and self.get_effect(option, SATISFIED_VISITS).gain < -service_level.gain
        )
        return wait.gain > -wait.threshold and service_level.gain >= -served.gain and not is_disliked

    def _serves_no_fewer(self, option: OptionResult) -> bool:
        """Return whether we can be confident that an option does not make service worse.

        The confidence intervals of the service level and of the share of visits served decide.
        """
        return (
            min(self.get_comparison(option, metric).difference.low for metric in (SERVICE_LEVEL, SERVED))
            > -MIN_SHARE_CHANGE
        )

    # Criteria that recommend an option

    def _choose_by_net_result(self) -> Recommendation | None:
        """Recommend the option with the best net financial result.

        Only options that change the value of outcomes are considered.
        """
        better = [
            option
            for option in self._eligible_options
            if self.get_effect(option, OUTCOME_VALUE).is_significant
            and (net := self.get_effect(option, DAILY_NET_VALUE)).is_significant
            and net.gain > 0
        ]
        if not better:
            return None
        best = max(better, key=lambda option: self.get_effect(option, DAILY_NET_VALUE).gain)
        advice = self._recommend(best, self.get_effect(best, DAILY_NET_VALUE))
        if not self.compute_one_off_cost(best):
            return advice
        spread = _("The net result spreads the one-off cost over {years} years.").format(years=PAYBACK_YEARS)
        return replace(advice, sentences=(*advice.sentences, spread))

    def _choose_by_successes(self) -> Recommendation | None:
        """Recommend the option that yields the most successful outcomes, such as approved loans.

        The option is not recommended if its cost exceeds the value of these successes.
        """
        better = [
            (option, gain)
            for option in self._eligible_options
            for gain in self.list_gains(option)
            if gain.key.metric in (SUCCESS_RATE, SUCCESSES)
            and not (
                self.get_effect(option, OUTCOME_VALUE).size is not EffectSize.SAME
                and self.get_effect(option, DAILY_NET_VALUE).gain < 0
            )
        ]
        if not better:
            return None
        return self._recommend(*max(better, key=lambda pair: self.get_effect(pair[0], SUCCESSES).gain))

    def _choose_by_contacts(self) -> Recommendation | None:
        return self._choose_by_largest_gain(
            self._eligible_options if self.has_multi_contact_cases else [], CONTACTS
        )

    def _choose_by_satisfaction(self) -> Recommendation | None:
        return self._choose_by_largest_gain(self._harmless_options, SATISFIED_VISITS)

    def _choose_by_duration(self) -> Recommendation | None:
        options = [option for option in self._harmless_options if not self.list_losses(option)]
        return self._choose_by_largest_gain(
            options, DAYS_TO_SUCCESS if self.has_outcomes else DAYS_TO_RESOLUTION
        )

    def _choose_by_largest_gain(self, options: Sequence[OptionResult], metric: str) -> Recommendation | None:
        better = [option for option in options if self.get_effect(option, metric) in self.list_gains(option)]
        if not better:
            return None
        best = max(better, key=lambda option: self.get_effect(option, metric).gain)
        return self._recommend(best, self.get_effect(best, metric))

    def _choose_by_service_level(self) -> Recommendation | None:
        """Recommend an option based on the share of customers served within the target wait.

        Free improvements and harmless savings come before improvements that cost money.
        """

        def get_level_effect(option: OptionResult) -> MetricEffect:
            return self.get_effect(option, SERVICE_LEVEL)

        good = [
            option
            for option in self._eligible_options
            if get_level_effect(option).is_gain and self._shifts_no_burden(option)
        ]
        free = [option for option in good if not self.costs_more(option)]
        savings = [
            option
            for option in self._eligible_options
            if self.compute_extra_cost(option) < 0 and self._serves_no_fewer(option)
        ]
        shortlist = (
            [max(free, key=lambda option: get_level_effect(option).gain)]
            if free
            else sorted(savings, key=self.compute_extra_cost)[:1]
        )
        paid = [
            option
            for option in good
            if self.costs_more(option)
            and all(
                self.is_clearly_better(option, first, SERVICE_LEVEL, MIN_SHARE_CHANGE) for first in shortlist
            )
        ]
        if paid:
            cheapest = self.find_cheapest_near_best(paid, SERVICE_LEVEL, MIN_SHARE_CHANGE)
            for option in (*self._find_cheaper_alternative(cheapest, paid), cheapest):
                # Skip an option that costs more but shows the same rounded service level.
                if all(
                    get_level_effect(option).cell_text != get_level_effect(other).cell_text
                    for other in shortlist
                ):
                    shortlist.append(option)
        return (
            self._recommend(shortlist[0], get_level_effect(shortlist[0]), *shortlist[1:])
            if shortlist
            else None
        )

    def _find_cheaper_alternative(
        self, option: OptionResult, others: Sequence[OptionResult]
    ) -> list[OptionResult]:
        """Find an option that gives at least half the benefit for at most half the cost.

        The benefit is the gain in service level, relative to that of ``option``. Only the best match is
        returned.
        """

        def get_gain(each: OptionResult) -> float:
            return self.get_effect(each, SERVICE_LEVEL).gain

        cheap = [
            other for other in others if self.compute_extra_cost(other) <= self.compute_extra_cost(option) / 2
        ]
        return sorted((other for other in cheap if get_gain(other) >= get_gain(option) / 2), key=get_gain)[
            -1:
        ]

    def _choose_by_day_effect(self) -> Recommendation | None:
        """Recommend the option that most improves service on the days that it affects.

        Improvement is measured by the service level.
        """
        better = [
            (option, day)
            for option in self._eligible_options
            if (day := self.find_day_effect(option))
            and day.is_gain
            and day.gain >= self._get_day_gain_threshold(option)
            and self._serves_no_fewer(option)
        ]
        return self._recommend(*max(better, key=lambda pair: pair[1].gain)) if better else None

    def _get_day_gain_threshold(self, option: OptionResult) -> float:
        return _MIN_PAID_DAY_GAIN if self.costs_more(option) else MIN_SHARE_CHANGE

    # Answers without a recommendation

    def _report_trade_off(self) -> Recommendation | None:
        """Describe the best compromise among the options that have both benefits and drawbacks.

        This is the option with the largest clear improvement that outweighs its drawbacks.
        """
        mixed = [
            (gains[0], option)
            for option in self._eligible_options
            if (gains := self.list_gains(option))
            and self.list_losses(option)
            and not self.is_outweighed(option)
        ]
        if not mixed:
            return None
        gain, option = min(mixed, key=lambda pair: get_importance_key(pair[0]))
        sentences = (
            *self.describe(option),
            _("Whether this trade-off is worthwhile depends on your priorities."),
        )
        return Recommendation(None, sentences, option.name, gain.key.metric, (option.name,))

    def _report_undecided(self) -> Recommendation | None:
        """Report a what-if option that looks promising but needs more replications to confirm."""
        savings = [
            option
            for option in self._eligible_options
            if self.compute_extra_cost(option) < 0
            and min(self.get_comparison(option, metric).difference.high for metric in (SERVICE_LEVEL, SERVED))
            > -MIN_SHARE_CHANGE
            and not self.list_losses(option)
        ]
        possible_gains = [
            (effect, option)
            for option in self._harmless_options
            if self._shifts_no_burden(option)
            for effect, threshold in self._list_uncertain_effects(option)
            if max(effect.display.direction * end for end in (effect.low, effect.high)) >= threshold
        ]
        if self._list_small_gains(self._harmless_options):
            # A small but significant gain is a better answer than a difference too small to display.
            possible_gains = [
                (effect, option) for effect, option in possible_gains if effect.size is not EffectSize.SAME
            ]
        if savings:
            option = min(savings, key=self.compute_extra_cost)
            effect = self.get_effect(option, SERVICE_LEVEL)
            warning = _("These simulations cannot rule out a fall in the service level.")
            sentences = [*self.describe(option), warning]
        elif possible_gains:
            effect, option = min(
                possible_gains, key=lambda pair: (-pair[0].size, get_importance_key(pair[0]))
            )
            sentences = [self.describe_possible_gain(option, effect), *self.describe_side_effects(option)]
        else:
            return None
        sentences[1:1] = self.describe_interval(effect)
        if not self.has_pending_replications:
            sentences.append(self.suggest_replications(_REPLICATION_FACTOR * self.baseline.replications))
        return Recommendation(None, tuple(sentences), option.name, effect.key.metric, (option.name,))

    def _list_uncertain_effects(self, option: OptionResult) -> list[tuple[MetricEffect, float]]:
        """Return an option's improvements that are not statistically significant.

        Each comes with the threshold at which it matters.
        """
        effects = [(effect, effect.threshold) for effect in self.list_key_effects(option)]
        day, threshold = self.find_day_effect(option), self._get_day_gain_threshold(option)
        if day is not None and day.gain >= threshold / 2:
            effects.append((day, threshold))
        return [
            (effect, threshold)
            for effect, threshold in effects
            if not effect.is_significant and effect.gain >= 0
        ]

    def _report_small_gain(self) -> Recommendation | None:
        """Report the largest improvement that is statistically significant but too small to recommend."""
        small = self._list_small_gains(self._harmless_options)
        if not small:
            return None
        effect, option = min(small, key=lambda pair: get_importance_key(pair[0]))
        return Recommendation(None, tuple(self.describe(option)), None, effect.key.metric, (option.name,))

    def _list_small_gains(self, options: Sequence[OptionResult]) -> list[tuple[MetricEffect, OptionResult]]:
        return [
            (effects[0], option)
            for option in options
            if not self.list_gains(option) and not self.list_losses(option)
            if (effects := self.list_small_effects(option)) and effects[0].gain > 0
        ]
