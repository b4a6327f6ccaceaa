"""Description of any option and, in a market, the verdict on whether the option pays off."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from journeysim.answer.break_even import find_break_even
from journeysim.answer.comparable_metrics import PAYBACK_YEARS
from journeysim.answer.comparison import (
    CUSTOMERS,
    NPV,
    RULES_OF_THUMB_PRESET,
    SERVICE_LEVEL,
    SUCCESS_RATE,
    SUCCESSES,
    format_signed,
)
from journeysim.answer.descriptions import OptionDescriber
from journeysim.answer.effects import EffectSize, MetricEffect
from journeysim.answer.metric_columns import add_full_stop, join_names
from journeysim.answer.notes import TechnicalNote
from journeysim.answer.results import OptionResult
from journeysim.answer.uncertainty import NO_STAFF_PARAMETER, PayoffVerdict, get_parameter_guide
from journeysim.language import _, capitalise, gettext_noop, translate_plural
from journeysim.market import CALIBRATED_PRESET_LABEL
from journeysim.statistics import MIN_IDENTICAL_REPLICATIONS

_NPV_VERDICTS: Mapping[PayoffVerdict, str] = {
    "pays": gettext_noop("pays off"),
    "probably pays": gettext_noop("probably pays off"),
    "may or may not pay": gettext_noop("may or may not pay off"),
    "probably does not pay": gettext_noop("probably does not pay off"),
    "pays on average": gettext_noop("pays off on average"),
}
_RETENTION_VERDICTS: Mapping[PayoffVerdict, str] = {
    "pays": gettext_noop("retains more customers"),
    "probably pays": gettext_noop("probably retains more customers"),
    "may or may not pay": gettext_noop("may or may not retain more customers"),
    "probably does not pay": gettext_noop("probably does not retain more customers"),
    "pays on average": gettext_noop("retains more customers on average"),
}
"""Verdicts used instead of `_NPV_VERDICTS` when the map has no margins."""
_MAX_ALTERNATIVES = 2


@dataclass(frozen=True)
class Recommendation:
    """The recommended option of a run, with the sentences that justify the choice."""

    # name of the recommended option; None to keep the baseline, or if there is nothing to choose from
    option: str | None
    sentences: tuple[str, ...]  # the first sentence says what to do
    # name of an option that may be better than the baseline, if the run is inconclusive
    undecided: str | None = None
    metric: str = ""  # the deciding metric; empty for the default
    described: tuple[str, ...] = ()  # names of the options that the sentences already describe
    lines: tuple[str, ...] = ()  # YAML to show verbatim after the sentences

    @property
    def subject(self) -> str | None:
        """The name of the what-if option that the recommendation is about.

        The option is either recommended or undecided. The name is None if the baseline is kept.
        """
        return self.option or self.undecided


class Adviser(OptionDescriber):
    """A writer of sentences about the pros and cons of what-if options.

    In a market simulation, the adviser also picks the best option.
    """

    def describe(self, option: OptionResult, reason: MetricEffect | None = None) -> list[str]:
        """Return sentences that describe an option's effects.

        ``reason`` is the effect for which the option is recommended, if any.
        """
        if option.name in self.exclusions:
            return [self.explain_exclusion([option])]
        if not self.has_market:
            return self.describe_branch_option(option, reason)
        if self.baseline.replications == 1:
            return [
                _("{option}: one simulation is not enough to estimate its effect.").format(option=option.name)
            ]
        lead = (
            self.describe_verdict(option) if option in self.ranked_options else self._describe_event(option)
        )
        return [add_full_stop(lead), *self.describe_market_details(option)]

    def describe_break_even(self, option: OptionResult) -> list[str]:
        """Describe how effective an option's retention programmes must be to cover their cost."""
        break_even = find_break_even(self, option)
        if break_even is None or option.name in self.exclusions:
            return []
        return break_even.describe(
            self.format_range(break_even.format_range()) if break_even.is_found else ""
        )

    def suggest_event_baseline(self) -> list[str]:
        """Suggest a fairer baseline if only a what-if option faces an external event."""
        for event in self.others:
            if not self.definitions[event.name].compare_only or self.includes_event(self.baseline, event):
                continue
            remedy = next(
                (option for option in self.ranked_options if self.includes_event(option, event)), None
            )
            if remedy is not None:
                sentence = _(
                    "{option} includes {event}, but {baseline} does not. If that event will happen anyway, "
                    "make it the baseline by adding this line to the scenario: {line}"
                )
                names = {"option": remedy.name, "event": event.name, "baseline": self.baseline.name}
                # Quoting keeps the name valid YAML whatever it contains, even if a narrow terminal wraps it.
                line = f"baseline: {json.dumps(event.name, ensure_ascii=False)}"
                finding = _("{option} includes {event}, but {baseline} does not.").format(**names)
                return [TechnicalNote(sentence.format(**names, line=line), finding)]
        return []

    @property
    def has_pending_replications(self) -> bool:
        """Whether the user requested more replications than this result contains."""
        return self.run.asked > self.run.scenario.replications

    # Runs with or without a market

    def find_cheapest_near_best(
        self, options: Sequence[OptionResult], metric: str, min_difference: float
    ) -> OptionResult:
        """Return the cheapest option that is not clearly worse than the best option on a metric."""
        best = max(options, key=lambda option: option.metrics[metric].mean)
        return min(
            (
                option
                for option in options
                if not self.is_clearly_better(best, option, metric, min_difference)
            ),
            key=self.compute_extra_cost,
        )

    def advise_too_few_replications(self) -> Recommendation:
        """Return a message that the run has too few replications to compare what-if options."""
        sentence = _("There are too few simulations to tell whether any change helps. Run more replications.")
        finding = _("There are too few simulations to tell whether any change helps.")
        return Recommendation(None, (TechnicalNote(sentence, finding),))

    def get_deciding_metric(self, advice: Recommendation) -> str:
        """Return the metric by which reports rank and plot the options."""
        if self.has_market:
            return self.market_metric
        return advice.metric or (SUCCESS_RATE if self.has_outcomes else SERVICE_LEVEL)

    def advise_keeping_baseline(self) -> str:
        """Return the sentence that recommends keeping the baseline."""
        return _("Keep {baseline}: no change is clearly better.").format(baseline=self.baseline.name)

    # Runs with a market

    def format_verdict(self, option: OptionResult) -> str:
        """Return a short conclusion about a what-if option, such as "pays off".

        The phrase is empty if no conclusion is justified.
        """
        summary = self.get_gain_distribution(option)
        if summary.display_verdict is None or (self.has_unpriced_gain(option) and not summary.pays_off):
            return ""
        if summary.pays_off is False and summary.is_money_only:
            return _("does not pay off")
        return _((_NPV_VERDICTS if self.uses_npv else _RETENTION_VERDICTS)[summary.display_verdict])

    def choose_for_market(self) -> Recommendation:
        """Recommend the best of the profitable what-if options in a market simulation.

        The best option has the highest NPV, or the most customers.
        """
        best = self.leading_option
        if best is None:
            return Recommendation(None, self._describe_negligible_effects())
        return replace(self._judge_best_option(best), described=(best.name,))

    def _judge_best_option(self, best: OptionResult) -> Recommendation:
        lead, *details = self.describe(best)
        if self.baseline.replications < MIN_IDENTICAL_REPLICATIONS:
            return Recommendation(
                None, (lead, *details, *self.advise_too_few_replications().sentences), best.name
            )
        if best in self._promising_options:
            costs = self.note_missing_cost(best) if self.uses_npv else []
            others = (*self._describe_close_alternatives(best), *self._explain_passed_over(best))
            return Recommendation(best.name, (lead, *details, *costs, *others))
        pays = self.get_gain_distribution(best).pays_off
        if not pays and self.has_unpriced_gain(best):
            return Recommendation(None, (lead, *details), best.name)
        if pays is None:
            return Recommendation(None, (lead, *details, *self._suggest_more_simulations(best)), best.name)
        keep = _("Keep {baseline}: the saving comes from leaving more customers unserved.")
        first = keep.format(baseline=self.baseline.name) if pays else self.advise_keeping_baseline()
        return Recommendation(None, (first, lead, *details))

    def _explain_passed_over(self, best: OptionResult) -> list[str]:
        """Explain why the most profitable what-if option was rejected, if poor service was the reason.

        Profit is measured by the net present value (NPV).
        """
        highest_npv = max(self.ranked_options, key=self._get_mean_gain)
        if highest_npv is best or not self.uses_npv or not self.saves_by_serving_fewer(highest_npv):
            return []
        sentence = _(
            "{option} has a higher NPV, but is not recommended because more customers leave unserved."
        )
        return [sentence.format(option=highest_npv.name)]

    def _describe_negligible_effects(self) -> tuple[str, ...]:
        """Return the conclusion for a run in which no what-if option has a material cost or effect."""
        certain = [
            option for option in self.ranked_options if self.get_gain_distribution(option).is_significant
        ]
        if not certain or not self.uses_npv:
            return (self.advise_keeping_baseline(),)
        option = max(certain, key=self._get_mean_gain)
        sentence = _("{option} makes only a small difference: {effects}.")
        small = sentence.format(option=option.name, effects=self._describe_npv(option))
        return (small,) if self._get_mean_gain(option) > 0 else (self.advise_keeping_baseline(), small)

    @cached_property
    def _promising_options(self) -> list[OptionResult]:
        return [
            option
            for option in self.ranked_options
            if self.get_gain_distribution(option).pays_off
            and self._has_material_effect(option)
            and not self.saves_by_serving_fewer(option)
        ]

    @cached_property
    def leading_option(self) -> OptionResult | None:
        """The most promising what-if option, even if it does not pay off.

        None if no option has an effect.
        """
        if self._promising_options and not self.uses_npv:
            return self.find_cheapest_near_best(self._promising_options, CUSTOMERS, 1.0)
        effective = [option for option in self.ranked_options if self._has_material_effect(option)]
        unpriced = [option for option in self.ranked_options if self.has_unpriced_gain(option)]
        undecided = unpriced or [
            option for option in effective if self.get_gain_distribution(option).pays_off is None
        ]
        return max(self._promising_options or undecided or effective, key=self._get_mean_gain, default=None)

    def _has_material_effect(self, option: OptionResult) -> bool:
        """Return whether an option has a financial effect large enough to report.

        It has if it changes costs, or if the range of its gain exceeds the value of one customer.
        """
        customer = 1.0
        if self.uses_npv:
            margin, customers = (
                self.baseline.metrics[metric].mean for metric in ("margin_per_year", CUSTOMERS)
            )
            customer = PAYBACK_YEARS * margin / max(customers, 1)
        summary = self.get_gain_distribution(option)
        has_cost = bool(self.compute_extra_cost(option) or self.compute_one_off_cost(option))
        return bool(summary.gains.any()) and (has_cost or max(map(abs, summary.range)) > customer)

    def _get_mean_gain(self, option: OptionResult) -> float:
        return self.get_gain_distribution(option).mean

    def _suggest_more_simulations(self, option: OptionResult) -> list[str]:
        """Return a sentence on how many simulations could show whether an option pays off.

        The suggestion is made only if that number is feasible.
        """
        summary = self.get_gain_distribution(option)
        count = None if self.has_pending_replications else summary.samples_needed
        if count is None:
            return [] if summary.is_significant else [_("The average effect may be due to random variation.")]
        if not summary.is_significant:
            return [self.suggest_replications(count)]
        # These simulations agree, but they may miss rare parameter values that give a large gain.
        sentence = (
            _("To see whether this holds under other plausible assumptions, add --replications {n}.")
            if self.reader == "terminal"
            else _("{n} simulations would show whether this holds under other plausible assumptions.")
        )
        finding = _("Other plausible assumptions could give a different result.")
        return [TechnicalNote(sentence.format(n=count), finding)]

    def suggest_replications(self, count: int) -> str:
        """Return a sentence that suggests running ``count`` replications."""
        sentence = (
            _("More simulations may settle this: add --replications {n}.")
            if self.reader == "terminal"
            else _("Running {n} simulations may settle this.")
        )
        return TechnicalNote(
            sentence.format(n=count), _("The simulations so far do not settle the question.")
        )

    def describe_verdict(self, option: OptionResult, name: str = "") -> str:
        """Describe whether a what-if option pays off.

        The text says by how much, and in how many of the simulations. ``name`` replaces the option's own
        name.
        """
        summary, verdict = self.get_gain_distribution(option), self.format_verdict(option)
        is_worse = summary.loss_count > summary.win_count
        if self.uses_npv:
            effect = self._describe_npv(option)
            template = (
                _("{effect} and is negative in {n} of {all} simulations")
                if is_worse
                else _("{effect} and is positive in {n} of {all} simulations")
            )
        else:
            effect = self._describe_customer_change(option)
            template = (
                _("{effect}, with a loss in {n} of {all} simulations")
                if is_worse
                else _("{effect}, with a gain in {n} of {all} simulations")
            )
        effect = template.format(
            effect=effect, n=max(summary.loss_count, summary.win_count), all=summary.sample_count
        )
        sentence = _("{option} {verdict}: {effect}") if verdict else _("{option}: {effect}")
        text = sentence.format(option=name or option.name, verdict=verdict, effect=effect)
        if not summary.pays_off or not self._relies_on_training_preset(option):
            return text
        condition = _(
            "{advice}, provided that attentive staff retain customers as well as service training claims, "
            "which has not been measured"
        )
        return condition.format(advice=text)

    def _relies_on_training_preset(self, option: OptionResult) -> bool:
        """Return whether an option's results rely on rules of thumb about attentive staff."""
        before, after = (defined.journey.staff for defined in self.get_definition_pair(option))
        if all(group.attentive == before[name].attentive for name, group in after.items() if name in before):
            return False
        return self.run.scenario.behaviour.behaviour.behaviour in (
            RULES_OF_THUMB_PRESET,
            CALIBRATED_PRESET_LABEL,
        )

    def _describe_event(self, option: OptionResult) -> str:
        """Describe the effect of an external event on the net present value or on customer numbers.

        The description includes no verdict.
        """
        has_npv = self.uses_npv and self.get_gain_distribution(option).gains.any()
        effect = self._describe_npv(option) if has_npv else self._describe_customer_change(option)
        return _("{option}: {effect}").format(option=option.name, effect=effect)

    def _describe_npv(self, option: OptionResult) -> str:
        npv = self.format_npv_for_sentence(option)
        amount = f"{npv.mean} {npv.unit}".rstrip()
        return _("its 3-year NPV is {amount}{range}").format(amount=amount, range=self.format_range(npv))

    def _describe_customer_change(self, option: OptionResult, *, with_range: bool = True) -> str:
        effect = self.get_effect(option, CUSTOMERS)
        if effect.size is EffectSize.SAME:
            return _("the number of customers does not clearly change")
        count = round(abs(effect.gain))
        clause = (
            translate_plural("it adds {n} customer", "it adds {n} customers", count)
            if effect.gain > 0
            else translate_plural(
                "it ends with {n} fewer customer", "it ends with {n} fewer customers", count
            )
        ).format(n=effect.change_text[1:])
        if with_range:
            clause += self.format_range(self.format_customer_range(option, CUSTOMERS))
        if effect.is_significant:
            return clause
        return _("{effect}, which may be random variation").format(effect=clause)

    def describe_market_details(self, option: OptionResult) -> list[str]:
        """Return sentences with details of a what-if option's effects on the bank's customers.

        The sentences follow the statement of whether the option pays off.
        """
        customers = self.get_effect(option, CUSTOMERS)
        is_event = option not in self.ranked_options
        is_in_lead = not self.uses_npv or (is_event and not self.get_gain_distribution(option).gains.any())
        clauses = [
            self.format_effect(each)
            for each in self.list_gains(option)
            if each.key.metric in (SUCCESS_RATE, SUCCESSES)
        ]
        if not is_in_lead and (
            customers.is_significant or (is_event and customers.size is EffectSize.UNCERTAIN)
        ):
            clauses.append(self._describe_customer_change(option, with_range=False))
        return [
            *(add_full_stop(capitalise(clause)) for clause in clauses),
            *self.describe_word_of_mouth(option),
            *self.describe_trade_off(option),
            *self.describe_day_effect(option),
            *self._describe_other_costs(option),
            *self._describe_unpriced_successes(option),
            *self.describe_side_effects(option),
        ]

    def _describe_unpriced_successes(self, option: OptionResult) -> list[str]:
        if not self.has_unpriced_gain(option):
            return []
        sentence = _("The NPV does not include the extra successes: give each outcome in the map a value.")
        return [TechnicalNote(sentence, _("The NPV does not include the extra successes."))]

    def _describe_other_costs(self, option: OptionResult) -> list[str]:
        """Return sentences on an option's one-off cost and customer acquisition cost."""
        one_off_cost, acquisition = self.compute_one_off_cost(option), self.compute_acquisition_cost(option)
        before, after = self.get_definition_pair(option)
        sentences = []
        if one_off_cost:
            sentence = (
                _("It has a one-off cost of {cost}.")
                if one_off_cost > 0
                else _("It brings a one-off gain of {cost}.")
            )
            sentences.append(sentence.format(cost=self.format_one_off_amount(option)))
        if acquisition:
            has_own_cost = after.new_customers > before.new_customers and (
                one_off_cost > 0 or self.compute_extra_cost(option) > 0
            )
            sentence = (
                _(
                    "The model adds {cost} for acquiring the new customers (behaviour.money.acquisition). "
                    "If the cost that you entered already covers this, it is counted twice."
                )
                if has_own_cost
                else _("The model adds {cost} for acquiring the new customers (behaviour.money.acquisition).")
            )
            cost = self.format_amount(acquisition)
            finding = _("The model adds {cost} for acquiring the new customers.").format(cost=cost)
            sentences.append(TechnicalNote(sentence.format(cost=cost), finding))
        return sentences

    def format_money_range(self, low: float, high: float) -> str:
        """Format a range of amounts of money with its unit and without plus signs."""
        factor, decimals, unit = self.choose_money_scale(max(abs(low), abs(high)))
        first, last = (format_signed(end * factor, decimals).removeprefix("+") for end in (low, high))
        ends = first if first == last else _("{low} to {high}").format(low=first, high=last)
        return f"{ends} {unit}".rstrip()

    @cached_property
    def most_influential_parameter(self) -> str | None:
        """The uncertain parameter that most influences the result of the best what-if option.

        None if no parameter stands out, or if the option is ruled out anyway.
        """
        if self.leading_option is None or self.get_gain_distribution(self.leading_option).pays_off is False:
            return None
        if NO_STAFF_PARAMETER in self.run.worlds.columns and self._replaces_staff_with_machines(
            self.leading_option
        ):
            return NO_STAFF_PARAMETER
        return self.get_gain_distribution(self.leading_option).most_influential

    def _replaces_staff_with_machines(self, option: OptionResult) -> bool:
        """Return whether an option automates most of the work that staff do in the baseline."""
        (people, machines), (_, machines_now) = map(self._count_daily_services, (self.baseline, option))
        return machines_now - machines > people / 2

    def _count_daily_services(self, option: OptionResult) -> tuple[float, float]:
        """Count the daily services provided by staff and by machines, in that order."""
        journey, by_people, by_machines = self.definitions[option.name].journey, 0.0, 0.0
        for name, metrics in option.by("touchpoint").items():
            point = journey.touchpoints.get(name)
            groups = () if point is None else journey.groups_serving(journey.lines_of(point))
            visits = metrics["visits_per_day"].mean if groups and "visits_per_day" in metrics else 0.0
            if all(journey.staff[group].kind == "machine" for group in groups):
                by_machines += visits
            else:
                by_people += visits
        return by_people, by_machines

    def suggest_parameter_to_measure(self) -> list[str]:
        """Return advice on which uncertain parameter to measure and how to enter its value.

        If the parameter cannot be measured, the advice is to pilot the option at one branch.
        """
        if self.most_influential_parameter is None:
            return []
        parameter = get_parameter_guide(self.run.scenario, self.most_influential_parameter)
        if parameter.key:
            sentence = (
                _("The most useful thing to find out is {what}. Enter it with {setting}")
                if self.reader == "terminal"
                else _(
                    "The most useful thing to find out is {what}. Enter the value as {key} under set in the "
                    "scenario."
                )
            )
        elif parameter.command:
            sentence = (
                _("The most useful thing to find out is {what}. Measure it with {setting}.")
                if self.reader == "terminal"
                else _(
                    "The most useful thing to find out is {what}. You can measure it from the log of your "
                    "ticket machine or phone system."
                )
            )
        else:
            sentence = _(
                "The result depends heavily on {what}. A bank's records do not show this, so pilot the "
                "change at one branch first."
            )
        what = _(self.format_key(parameter.description))
        text = sentence.format(what=what, setting=parameter.setting, key=parameter.key)
        finding = _("The most useful thing to find out is {what}.").format(what=what)
        return [TechnicalNote(text, finding) if parameter.setting else text]

    def _describe_close_alternatives(self, best: OptionResult) -> list[str]:
        """Return a sentence on the what-if options that are nearly as good as the best option.

        Options at no extra cost are preferred.
        """
        if not self.uses_npv:
            return []
        alternatives = [
            option
            for option in self._promising_options
            if option is not best and not self.is_clearly_better(best, option, NPV, 0.0)
        ]
        if not alternatives:
            return []
        free = [
            option
            for option in alternatives
            if self.compute_extra_cost(option) <= 0 < self.compute_extra_cost(best)
        ]
        sentence = (
            _("{other} may be just as good, at no extra staff cost.")
            if free
            else _("These simulations cannot tell whether this option or {other} is better.")
        )
        nearest = sorted(free or alternatives, key=self._get_mean_gain, reverse=True)[:_MAX_ALTERNATIVES]
        return [sentence.format(other=join_names([option.name for option in nearest], _("or")))]
