"""Describes any option, and in a market says whether it pays off and how sure that is."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from journeysim.answer.break_even import find_break_even
from journeysim.answer.comparable_metrics import PAYBACK_YEARS
from journeysim.answer.comparison import CUSTOMERS, IN_TIME, SUCCESS_RATE, SUCCESSES, TAUGHT, WORTH, signed
from journeysim.answer.descriptions import Describer
from journeysim.answer.effects import Effect, Size
from journeysim.answer.metric_columns import as_sentence, listed
from journeysim.answer.results import OptionResult
from journeysim.answer.uncertainty import NOBODY, Verdict, learnable
from journeysim.language import _, marked, plural
from journeysim.market import CALIBRATED_PRESET_LABEL
from journeysim.statistics import FEWEST_ALIKE

_PAYS: Mapping[Verdict, str] = {
    "pays": marked("pays off"),
    "probably pays": marked("probably pays off"),
    "may or may not pay": marked("may or may not pay off"),
    "probably does not pay": marked("probably does not pay off"),
    "pays on average": marked("pays off on average"),
}
_KEEPS: Mapping[Verdict, str] = {
    "pays": marked("keeps more customers"),
    "probably pays": marked("probably keeps more customers"),
    "may or may not pay": marked("may or may not keep more customers"),
    "probably does not pay": marked("probably does not keep more customers"),
    "pays on average": marked("keeps more customers on average"),
}
"""The same where no margins are known."""
_MOST_RIVALS = 2


@dataclass(frozen=True)
class Recommendation:
    """Which option of a run to take."""

    # name of the recommended option; None: keep the baseline, or there is nothing to choose from
    option: str | None
    sentences: tuple[str, ...]  # the first says what to do
    # name of the option that may be better than the baseline, where these runs cannot tell
    undecided: str | None = None
    metric: str = ""  # the metric that the answer rests on; empty for the usual one
    described: tuple[str, ...] = ()  # names of the options that the choice itself describes
    lines: tuple[str, ...] = ()  # YAML to show verbatim after the sentences

    @property
    def subject(self) -> str | None:
        """Name of the option that the answer is about; None where it keeps the baseline."""
        return self.option or self.undecided


class Adviser(Describer):
    """Compares options, and writes what speaks for one and against it."""

    def describe(self, option: OptionResult, reason: Effect | None = None) -> list[str]:
        """Return sentences on what an option does; ``reason`` is the effect for which it is recommended."""
        if option.name in self.exclusions:
            return [self.exclusion_sentence([option])]
        if not self.in_market:
            return self.describe_branch_option(option, reason)
        if self.baseline.replications == 1:
            return [_("{option}: one run cannot tell what it changes.").format(option=option.name)]
        lead = self.verdict_clause(option) if option in self.choices else self._event_clause(option)
        return [as_sentence(lead), *self.market_details(option)]

    def describe_break_even(self, option: OptionResult) -> list[str]:
        """Return sentences on the effect that an option's programmes need; none if it has no programmes."""
        found = find_break_even(self, option)
        if found is None or option.name in self.exclusions:
            return []
        return found.write_sentences(self.range_text(found.format_spread()) if found.is_found else "")

    def event_hint(self) -> list[str]:
        """How to ask what helps in an event, where an option includes one that the baseline is without."""
        for event in self.others:
            if not self.scenario_option[event.name].compare_only or self.includes(self.baseline, event):
                continue
            remedy = next((option for option in self.choices if self.includes(option, event)), None)
            if remedy is not None:
                sentence = _(
                    "{option} includes {event}, and {baseline} does not. If that happens anyway, make it the "
                    "baseline, with this line in the scenario: {line}"
                )
                names = {"option": remedy.name, "event": event.name, "baseline": self.baseline.name}
                # In quotes a name may hold anything, even the line break of a narrow terminal.
                line = f"baseline: {json.dumps(event.name, ensure_ascii=False)}"
                return [sentence.format(**names, line=line)]
        return []

    @property
    def goes_on(self) -> bool:
        """Whether more replications were asked for than these, so that nobody has to ask for them."""
        return self.run.asked > self.run.scenario.replications

    # With a market and without

    def cheapest_as_good(self, options: Sequence[OptionResult], metric: str, least: float) -> OptionResult:
        """The cheapest option that is not clearly worse than the best by a metric."""
        most = max(options, key=lambda option: option.metrics[metric].mean)
        return min(
            (option for option in options if not self.beats(most, option, metric, least)), key=self.cost
        )

    def too_few_replications(self) -> Recommendation:
        """The answer where there are too few replications to compare options."""
        sentence = _("So few runs cannot tell whether a change helps: ask for more replications.")
        return Recommendation(None, (sentence,))

    def deciding_metric(self, advice: Recommendation) -> str:
        """Return the metric by which pages rank and draw the options."""
        if self.in_market:
            return self.market_metric
        return advice.metric or (SUCCESS_RATE if self.has_outcomes else IN_TIME)

    def keep_baseline(self) -> str:
        """Return the sentence that no option is better than the baseline."""
        return _("Keep {baseline}: no change is clearly better.").format(baseline=self.baseline.name)

    # In a market

    def verdict_text(self, option: OptionResult) -> str:
        """Whether an option pays; empty where the worlds are too few for a word."""
        summary = self.in_worlds(option)
        if summary.in_words is None or (self.has_unpriced_gain(option) and not summary.pays):
            return ""
        if summary.pays is False and summary.moves_nobody:
            return _("does not pay off")
        return _((_PAYS if self.in_money else _KEEPS)[summary.in_words])

    def by_worlds(self) -> Recommendation:
        """Return the option with the highest NPV, or the most customers, among those that seem to pay off."""
        best = self.favourite
        if best is None:
            return Recommendation(None, self._too_small_to_matter())
        return replace(self._judge(best), described=(best.name,))

    def _judge(self, best: OptionResult) -> Recommendation:
        lead, *details = self.describe(best)
        if self.baseline.replications < FEWEST_ALIKE:
            return Recommendation(None, (lead, *details, *self.too_few_replications().sentences), best.name)
        if best in self._promising:
            costs = self.cost_not_entered(best) if self.in_money else []
            others = (*self._as_good(best), *self._explain_passed_over(best))
            return Recommendation(best.name, (lead, *details, *costs, *others))
        pays = self.in_worlds(best).pays
        if not pays and self.has_unpriced_gain(best):
            return Recommendation(None, (lead, *details), best.name)
        if pays is None:
            return Recommendation(None, (lead, *details, *self._ask_for_simulations(best)), best.name)
        keep = _("Keep {baseline}: no saving is worth people who leave unserved.")
        first = keep.format(baseline=self.baseline.name) if pays else self.keep_baseline()
        return Recommendation(None, (first, lead, *details))

    def _explain_passed_over(self, best: OptionResult) -> list[str]:
        """Return a sentence on the option with the highest NPV, if it was passed over for its service."""
        richest = max(self.choices, key=self._mean_gain)
        if richest is best or not self.in_money or not self.saves_on_service(richest):
            return []
        sentence = _("{option} has a higher NPV, but is not recommended: more customers leave unserved.")
        return [sentence.format(option=richest.name)]

    def _too_small_to_matter(self) -> tuple[str, ...]:
        """Return the answer if no option costs anything or changes as much as one customer is worth."""
        certain = [option for option in self.choices if self.in_worlds(option).is_sure]
        if not certain or not self.in_money:
            return (self.keep_baseline(),)
        option = max(certain, key=self._mean_gain)
        sentence = _("{option} makes only a small difference: {effects}.")
        small = sentence.format(option=option.name, effects=self._npv_clause(option))
        return (small,) if self._mean_gain(option) > 0 else (self.keep_baseline(), small)

    @cached_property
    def _promising(self) -> list[OptionResult]:
        return [
            option
            for option in self.choices
            if self.in_worlds(option).pays and self._is_felt(option) and not self.saves_on_service(option)
        ]

    @cached_property
    def favourite(self) -> OptionResult | None:
        """The best option, or the one that comes nearest to paying; None where none changes anything."""
        if self._promising and not self.in_money:
            return self.cheapest_as_good(self._promising, CUSTOMERS, 1.0)
        effective = [option for option in self.choices if self._is_felt(option)]
        unpriced = [option for option in self.choices if self.has_unpriced_gain(option)]
        undecided = unpriced or [option for option in effective if self.in_worlds(option).pays is None]
        return max(self._promising or undecided or effective, key=self._mean_gain, default=None)

    def _is_felt(self, option: OptionResult) -> bool:
        """Whether an option costs or saves anything, or is worth more than a customer in some worlds."""
        customer = 1.0
        if self.in_money:
            margin, customers = (
                self.baseline.metrics[metric].mean for metric in ("margin_per_year", CUSTOMERS)
            )
            customer = PAYBACK_YEARS * margin / max(customers, 1)
        summary = self.in_worlds(option)
        has_cost = bool(self.cost(option) or self.cost_once(option))
        return bool(summary.gains.any()) and (has_cost or max(map(abs, summary.range)) > customer)

    def _mean_gain(self, option: OptionResult) -> float:
        return self.in_worlds(option).mean

    def _ask_for_simulations(self, option: OptionResult) -> list[str]:
        """Return a sentence on how many simulations may decide about an option, if a feasible number may."""
        summary = self.in_worlds(option)
        count = None if self.goes_on else summary.worlds_to_tell
        if count is None:
            return [] if summary.is_sure else [_("The average may be random variation.")]
        if not summary.is_sure:
            return [self.ask_for_replications(count)]
        # These simulations agree, but the rare assumptions under which it gains much may be missing.
        sentence = (
            _("To see whether this holds under other plausible assumptions, add --replications {n}.")
            if self.reader == "terminal"
            else _("{n} simulations would show whether this holds under other plausible assumptions.")
        )
        return [sentence.format(n=count)]

    def ask_for_replications(self, count: int) -> str:
        """Return a sentence that asks for a number of replications."""
        sentence = (
            _("More simulations would tell: add --replications {n}.")
            if self.reader == "terminal"
            else _("{n} simulations would tell more.")
        )
        return sentence.format(n=count)

    def verdict_clause(self, option: OptionResult, name: str = "") -> str:
        """Return whether an option pays off, by how much, and in how many of the simulations.

        ``name`` replaces the option's own name.
        """
        summary, verdict = self.in_worlds(option), self.verdict_text(option)
        is_worse = summary.worse > summary.better
        if self.in_money:
            effect = self._npv_clause(option)
            counted = (
                _("{effect} and is negative in {n} of {all} simulations")
                if is_worse
                else _("{effect} and is positive in {n} of {all} simulations")
            )
        else:
            effect = self._customers_clause(option)
            counted = (
                _("{effect}, with a loss in {n} of {all} simulations")
                if is_worse
                else _("{effect}, with a gain in {n} of {all} simulations")
            )
        effect = counted.format(effect=effect, n=max(summary.worse, summary.better), all=summary.worlds)
        sentence = _("{option} {verdict}: {effect}") if verdict else _("{option}: {effect}")
        text = sentence.format(option=name or option.name, verdict=verdict, effect=effect)
        if not summary.pays or not self._rests_on_training(option):
            return text
        condition = _(
            "{advice}, if attentive staff keep customers as service training teaches, which nobody "
            "has measured"
        )
        return condition.format(advice=text)

    def _rests_on_training(self, option: OptionResult) -> bool:
        """Whether an option makes staff more attentive, and only service training says what that brings."""
        before, after = (defined.journey.staff for defined in self.before_and_after(option))
        if all(group.attentive == before[name].attentive for name, group in after.items() if name in before):
            return False
        return self.run.scenario.behaviour.behaviour.behaviour in (TAUGHT, CALIBRATED_PRESET_LABEL)

    def _event_clause(self, option: OptionResult) -> str:
        """Return what something that nobody chooses does to money and customers, without a verdict."""
        has_npv = self.in_money and self.in_worlds(option).gains.any()
        effect = self._npv_clause(option) if has_npv else self._customers_clause(option)
        return _("{option}: {effect}").format(option=option.name, effect=effect)

    def _npv_clause(self, option: OptionResult) -> str:
        npv = self.npv_in_sentence(option)
        amount = f"{npv.mean} {npv.unit}".rstrip()
        return _("its 3-year NPV is {amount}{range}").format(amount=amount, range=self.range_text(npv))

    def _customers_clause(self, option: OptionResult, *, with_range: bool = True) -> str:
        effect = self.effect(option, CUSTOMERS)
        if effect.size is Size.SAME:
            return _("the number of customers does not clearly change")
        count = round(abs(effect.gain))
        clause = (
            plural("it adds {n} customer", "it adds {n} customers", count)
            if effect.gain > 0
            else plural("it ends with {n} fewer customer", "it ends with {n} fewer customers", count)
        ).format(n=effect.change_text[1:])
        if with_range:
            clause += self.range_text(self.customer_spread(option, CUSTOMERS))
        if effect.is_significant:
            return clause
        return _("{effect}, which may be random variation").format(effect=clause)

    def market_details(self, option: OptionResult) -> list[str]:
        """Return the sentences that follow an option's verdict in a market."""
        customers = self.effect(option, CUSTOMERS)
        is_event = option not in self.choices
        is_in_lead = not self.in_money or (is_event and not self.in_worlds(option).gains.any())
        clauses = [
            self.quote(each) for each in self.gains(option) if each.key.metric in (SUCCESS_RATE, SUCCESSES)
        ]
        if not is_in_lead and (customers.is_significant or (is_event and customers.size is Size.UNCERTAIN)):
            clauses.append(self._customers_clause(option, with_range=False))
        return [
            *(as_sentence(clause[:1].upper() + clause[1:]) for clause in clauses),
            *self.by_word_of_mouth(option),
            *self.trade_off_sentence(option),
            *self.day_sentence(option),
            *self._hidden_costs(option),
            *self._unpriced_successes(option),
            *self.remarks(option),
        ]

    def _unpriced_successes(self, option: OptionResult) -> list[str]:
        if not self.has_unpriced_gain(option):
            return []
        return [_("The extra successes are not counted as money: give each outcome in the map a value.")]

    def _hidden_costs(self, option: OptionResult) -> list[str]:
        """Return sentences on the costs that the running cost leaves out: one-off and acquisition costs."""
        once, acquisition = self.cost_once(option), self.acquisition_cost(option)
        before, after = self.before_and_after(option)
        sentences = []
        if once:
            sentence = _("It costs {cost} once.") if once > 0 else _("It brings in {cost} once.")
            sentences.append(sentence.format(cost=self.one_off_amount(option)))
        if acquisition:
            has_own_cost = after.new_customers > before.new_customers and (once > 0 or self.cost(option) > 0)
            sentence = (
                _(
                    "The model adds {cost} for acquiring the new customers (behaviour.money.acquisition); "
                    "if the cost that you entered already covers this, it is counted twice."
                )
                if has_own_cost
                else _("The model adds {cost} for acquiring the new customers (behaviour.money.acquisition).")
            )
            sentences.append(sentence.format(cost=self.amount(acquisition)))
        return sentences

    def amounts(self, low: float, high: float) -> str:
        """A range of money with its unit, without plus signs."""
        factor, decimals, unit = self.scale(max(abs(low), abs(high)))
        first, last = (signed(end * factor, decimals).removeprefix("+") for end in (low, high))
        ends = first if first == last else _("{low} to {high}").format(low=first, high=last)
        return f"{ends} {unit}".rstrip()

    @cached_property
    def number_to_learn(self) -> str | None:
        """Name of the unknown that tells most of the best option; None where none stands out or matters."""
        if self.favourite is None or self.in_worlds(self.favourite).pays is False:
            return None
        if NOBODY in self.run.worlds.columns and self._replaces_people(self.favourite):
            return NOBODY
        return self.in_worlds(self.favourite).decisive

    def _replaces_people(self, option: OptionResult) -> bool:
        """Whether machines do most of what people do on the baseline."""
        (people, machines), (_, machines_now) = map(self._services_a_day, (self.baseline, option))
        return machines_now - machines > people / 2

    def _services_a_day(self, option: OptionResult) -> tuple[float, float]:
        """Visits a day to touchpoints where people serve, and to those where only machines do."""
        journey, by_people, by_machines = self.scenario_option[option.name].journey, 0.0, 0.0
        for name, metrics in option.by("touchpoint").items():
            point = journey.touchpoints.get(name)
            groups = () if point is None else journey.groups_serving(journey.lines_of(point))
            visits = metrics["visits_per_day"].mean if groups and "visits_per_day" in metrics else 0.0
            if all(journey.staff[group].kind == "machine" for group in groups):
                by_machines += visits
            else:
                by_people += visits
        return by_people, by_machines

    def advice_to_learn(self) -> list[str]:
        """Which number would tell most, and how to enter it; or to try the option where nobody can know."""
        if self.number_to_learn is None:
            return []
        number = learnable(self.run.scenario, self.number_to_learn)
        if number.key:
            sentence = (
                _("It would help most to know {what}. Enter it: {setting}")
                if self.reader == "terminal"
                else _(
                    "It would help most to know {what}. Once you know it, enter it under set in the "
                    "scenario, as {key}."
                )
            )
        elif number.command:
            sentence = (
                _("It would help most to know {what}. Measure it with {setting}.")
                if self.reader == "terminal"
                else _(
                    "It would help most to know {what}. "
                    "The log of your ticket machine or phone system has it."
                )
            )
        else:
            sentence = _(
                "Much depends on {what}. No bank can look that up, so try the change at one branch first."
            )
        texts = {"setting": number.setting, "key": number.key}
        return [sentence.format(what=_(self.readable(number.what)), **texts)]

    def _as_good(self, best: OptionResult) -> list[str]:
        """Other options that may be as good; of equals, many would take the one that costs nothing."""
        if not self.in_money:
            return []
        rivals = [
            option
            for option in self._promising
            if option is not best and not self.beats(best, option, WORTH, 0.0)
        ]
        if not rivals:
            return []
        free = [option for option in rivals if self.cost(option) <= 0 < self.cost(best)]
        sentence = (
            _("{other} may be just as good, at no extra staff cost.")
            if free
            else _("These runs cannot tell whether that or {other} is better.")
        )
        nearest = sorted(free or rivals, key=self._mean_gain, reverse=True)[:_MOST_RIVALS]
        return [sentence.format(other=listed([option.name for option in nearest], _("or")))]
