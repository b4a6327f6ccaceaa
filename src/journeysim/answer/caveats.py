"""Caveats shown with an answer: bottlenecks, who is worse off, and what the answer is based on.

Each public function returns short lines without a full stop, the most important first.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from datetime import date, timedelta

import numpy as np

from journeysim.answer.adviser import Adviser
from journeysim.answer.comparable_metrics import waits_cover_all_visits
from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.comparison import (
    ABANDONMENT_RATE,
    CUSTOMERS,
    MIN_CUSTOMER_CHANGE,
    SATISFIED_VISITS,
    SERVICE_LEVEL,
    OutputMedium,
)
from journeysim.answer.metric_columns import join_names
from journeysim.answer.notes import TechnicalNote
from journeysim.answer.npv_notes import list_long_horizon_options
from journeysim.answer.remarks import describe_measured_gaps, estimate_realised_effect
from journeysim.answer.results import OptionResult
from journeysim.answer.side_effects import format_percent
from journeysim.answer.uncertainty import MIN_SAMPLES_FOR_INFLUENCE, PARAMETER_GUIDES
from journeysim.journey import (
    LIMITATION_TEXTS,
    TRUST_TEXTS,
    Journey,
    compute_unplanned_hours,
    format_day_key,
    get_required_break_min,
)
from journeysim.language import _, gettext_noop, translate_name, translate_plural
from journeysim.market import CALIBRATED_PRESET_LABEL, NPV_MONTHS, UNKNOWN
from journeysim.running import MIN_JACKKNIFE_DAYS
from journeysim.scenario import Option, Scenario, list_journeys
from journeysim.statistics import MIN_IDENTICAL_REPLICATIONS
from journeysim.units import HALF_HOUR_MIN, format_end_time, format_time

_MEAN_WAIT, _TURNED_AWAY = "wait_mean_min", "rejected_fraction"
_WAIT_THRESHOLD_MIN, _RELATIVE_WAIT_THRESHOLD = 0.5, 0.1
"""Assumption: customers do not notice a wait that grows by less than 0.5 min or by less than 10%."""
_SATISFACTION_THRESHOLD = 0.02
"""Assumption: a fall in satisfied visits of less than 2 percentage points goes unnoticed."""
_SERVICE_LEVEL_THRESHOLD = 0.05
"""Assumption: a fall in a half hour's service level of less than 5 percentage points goes unnoticed."""
_MAX_LISTED = 2
_MIN_CHURN_CAUSE_SHARE = 0.1
"""The smallest share of churned customers for which a cause is reported."""
_CHURN_CAUSES = {
    "indifferent_staff": gettext_noop("indifferent staff"),
    "waiting": gettext_noop("waiting"),
    "product": gettext_noop("errors and product problems"),
}
"""The causes of churn that a branch can influence."""


def describe_adverse_effects(run: ComparedRun, option: str | None) -> tuple[str, ...]:
    """Return lines on the customers and staff who are clearly worse off with an option, if any.

    If ``option`` is None, the lines name the what-if options that turn more customers away.
    """
    caveats = _CaveatWriter(run)
    result = caveats.get_result(option)
    if result is None:
        return tuple(
            _("{option}: {effect}").format(option=translate_name(other.name), effect=line)
            for other in caveats.others
            for line in caveats.describe_turned_away(other)
        )[:_MAX_LISTED]
    return () if result.name == caveats.baseline.name else caveats.describe_adverse_effects(result)


def describe_bottlenecks(run: ComparedRun) -> tuple[str, ...]:
    """Return lines on the baseline's slowest touchpoints and on its main cause of churn."""
    caveats = _CaveatWriter(run)
    return (*caveats.describe_late_touchpoints(), *caveats.describe_main_churn_cause())


def describe_basis(
    run: ComparedRun, option: str | None, reader: OutputMedium = "terminal"
) -> tuple[str, ...]:
    """Describe a run's sample size and assumptions, and how users can supply their own data.

    Parameters
    ----------
    option : name of the recommended option, or None.
    reader : see `OptionComparer`.
    """
    caveats = _CaveatWriter(run, reader)
    recommended = caveats.get_result(option)
    lines = [*caveats.describe_sample_size(), *list_map_warnings(run.scenario)]
    lines += [
        caveats.note_waits_cover_all_visits(),
        caveats.describe_unmeasured_inputs(),
        caveats.describe_simulated_days(),
    ]
    lines += [caveats.warn_few_recorded_days(), *caveats.warn_missing_days(), caveats.warn_midnight_reset()]
    lines += [caveats.note_unplanned_paid_hours(), caveats.compare_with_branch_rating()]
    lines += describe_measured_gaps(run.scenario.baseline_option.journey)
    if caveats.has_market:
        lines += caveats.describe_assumed_behaviour()
        lines.append(caveats.note_extrapolated_months())
    if recommended is not None and caveats.has_market:
        lines.append(caveats.describe_realised_effect(recommended))
    return tuple(filter(None, lines))


def summarise_basis(run: ComparedRun) -> tuple[str, ...]:
    """Summarise the sample size and the main limitation or assumption of a simulation run.

    This is a short version of `describe_basis`.
    """
    caveats = _CaveatWriter(run)
    limits = [
        *caveats.note_different_demand(),
        *caveats.warn_few_replications(),
        *list_map_warnings(run.scenario),
        caveats.note_waits_cover_all_visits(),
    ]
    limits += [caveats.warn_few_recorded_days(), *caveats.warn_missing_days(), caveats.warn_midnight_reset()]
    assumed = (
        caveats.describe_assumed_behaviour()[0]
        if caveats.has_market
        else caveats.describe_unmeasured_inputs()
    )
    limits = [*filter(None, limits)] or [assumed or caveats.describe_simulated_days()]
    return tuple(
        filter(None, [caveats.summarise_sample_size(), *limits, caveats.compare_with_branch_rating()])
    )


def list_map_warnings(scenario: Scenario) -> tuple[str, ...]:
    """Return warnings about a scenario's maps: poor validation results and known limitations."""
    levels = dict.fromkeys(journey.trust for journey in list_journeys(scenario))
    limitations = dict.fromkeys(kind for journey in list_journeys(scenario) for kind in journey.limitations)
    return (
        *(_(TRUST_TEXTS[trust]) for trust in levels if trust not in (None, "what-ifs")),
        *(_(LIMITATION_TEXTS[kind]) for kind in limitations),
    )


def describe_simulated_days(run: ComparedRun) -> str:
    """State whether a simulation replays days from a bank's records or generates typical days.

    The line is empty if the journey map has no log.
    """
    return _CaveatWriter(run).describe_simulated_days()


class _CaveatWriter(Adviser):
    """Writes the caveats shown below a recommendation, without repeating the recommendation."""

    def describe_late_touchpoints(self) -> list[str]:
        """Describe the baseline's worst bottlenecks, ranked by the number of customers not served in time."""
        late_places = []
        for name, metrics in self.baseline.by("touchpoint").items():
            visits, service_level = metrics.get("visits_per_day"), metrics.get(SERVICE_LEVEL)
            if visits is None or service_level is None or math.isnan(service_level.mean):
                continue
            share = metrics[ABANDONMENT_RATE].mean if ABANDONMENT_RATE in metrics else 0.0
            late_places.append(
                (visits.mean * (1 - service_level.mean), visits.mean, visits.mean * share, name)
            )
        touchpoints = self.run.scenario.baseline_option.journey.touchpoints
        # In the back office a file or form waits, often without the customer present.
        back_office = {name for name, touchpoint in touchpoints.items() if touchpoint.lane == "back"}
        lines = []
        for late, arrivals, abandoned, name in sorted(late_places, reverse=True)[:_MAX_LISTED]:
            if round(late) == 0:
                continue
            line = (
                _("{place}: {late} of {visits} cases a day wait longer than {target}")
                if name in back_office
                else _(
                    "{place}: {late} of {visits} customers a day are not served within {target}; {gone} "
                    "abandon the queue"
                )
                if round(abandoned)
                else _("{place}: {late} of {visits} customers a day are not served within {target}")
            )
            texts = {"place": self.format_key(name), "target": self.target_label, "gone": f"{abandoned:,.0f}"}
            lines.append(line.format(late=f"{late:,.0f}", visits=f"{arrivals:,.0f}", **texts))
        return lines

    def describe_main_churn_cause(self) -> list[str]:
        """Return a line on the aspect of service that causes the most churn.

        There is no line if the causes are sampled parameters, since the result would only restate the input.
        """
        if not {"for_service", "waiting"}.isdisjoint(self.run.worlds.columns):
            return []
        reasons = self.baseline.by("reason")
        lost = {name: estimates["lost"].mean for name, estimates in reasons.items() if "lost" in estimates}
        total, causes = sum(lost.values()), {name: lost.get(name, 0.0) for name in _CHURN_CAUSES}
        worst = max(causes, key=lambda name: causes[name])
        if not total or causes[worst] / total < _MIN_CHURN_CAUSE_SHARE:
            return []
        line = _("{share} of customer churn is due to {reason}, according to {rules}")
        texts = {"share": f"{causes[worst] / total:.0%}", "reason": _(_CHURN_CAUSES[worst])}
        return [
            line.format(
                rules=self.format_preset_name(self.run.scenario.behaviour.behaviour.behaviour), **texts
            )
        ]

    def describe_turned_away(self, option: OptionResult) -> list[str]:
        """Return a line of text if an option turns away significantly more customers than the baseline."""
        results = self.get_unadjusted_result(option), self.get_unadjusted_result(self.baseline)
        change = results[0].versus_baseline.get(_TURNED_AWAY)
        if change is None or not change.real:
            return []
        after, before = (
            each.metrics[_TURNED_AWAY].mean * each.metrics["visits_per_day"].mean for each in results
        )
        more = round((after - before) * self.days_per_period)
        line = _(
            "the number of customers who find no ticket or no room and are turned away rises by {n} {a_day}"
        )
        return [line.format(n=f"{more:,}", a_day=self.period_label)] if more > 0 else []

    def describe_adverse_effects(self, option: OptionResult) -> tuple[str, ...]:
        """Describe how a what-if option makes customers or staff worse off.

        The lines cover higher prices, unserved customers, longer waits and worse staff terms.
        """
        lines: list[str] = []
        expected, unserved = self.get_expected_visits(option), self.count_extra_unserved(option)
        if unserved:
            line = _("the number of customers who leave unserved rises by {n} {a_day}")
            lines.append(line.format(n=f"{unserved:,}", a_day=self.period_label))
        lines += self.describe_turned_away(option)
        for line, people in (
            (_("{n} customers a week find the branch closed at their usual time"), expected.missed),
            (_("{n} customers a week cannot get an appointment"), expected.unbooked),
        ):
            if people.sum() >= MIN_CUSTOMER_CHANGE:
                lines.append(line.format(n=f"{people.sum():,.0f}"))
        is_single_segment = len(self.baseline.by("segment")) == 1
        line = (
            _("the mean wait of all customers rises from {before} to {after} min")
            if is_single_segment
            else _("the mean wait of {segment} customers rises from {before} to {after} min")
        )
        lines += [
            line.format(segment=self.format_key(name), before=f"{before:.1f}", after=f"{after:.1f}")
            for name, before, after in self._find_longer_waits("segment", option)[:_MAX_LISTED]
        ]
        lines += self._describe_lower_satisfaction(option)
        days = self._find_longer_waits("day", option)
        if len(days) < len(self.baseline.by("day")):
            lines += [
                _("{day}: the mean wait rises from {before} to {after} min").format(
                    day=format_day_key(name), before=f"{before:.1f}", after=f"{after:.1f}"
                )
                for name, before, after in days[:_MAX_LISTED]
            ]
        lines += self._describe_worse_hours(option)
        places = self._find_longer_waits("touchpoint", option)
        named = [
            _("{place} (from {before} to {after} min)").format(
                place=self.format_key(name), before=f"{before:.1f}", after=f"{after:.1f}"
            )
            for name, before, after in places[:_MAX_LISTED]
        ]
        if len(places) > _MAX_LISTED:
            named.append(_("{n} more").format(n=len(places) - _MAX_LISTED))
        if named:
            lines.append(_("waits get longer at {places}").format(places=join_names(named, _("and"))))
        return (
            *self._describe_price_rises(option),
            *lines,
            *describe_worse_staff_terms(*self.get_definition_pair(option)),
        )

    def _describe_price_rises(self, option: OptionResult) -> list[str]:
        """Return a line for each group of segments whose prices rise by the same percentage."""
        segments: dict[str, list[str]] = {}
        for segment, change in self.compute_price_changes(option).items():
            if change > 0:
                segments.setdefault(format_percent(change).removeprefix("+"), []).append(
                    self.format_key(segment)
                )
        segment_count = len(self.definitions[option.name].journey.segments)
        return [
            (
                _("all customers pay {rise} more")
                if len(names) == segment_count
                else _("prices for {segments} customers rise by {rise}")
            ).format(segments=join_names(names, _("and")), rise=rise)
            for rise, names in segments.items()
        ]

    def _describe_worse_hours(self, option: OptionResult) -> list[str]:
        """Describe the times of day when an option gives worse service than the baseline, worst first."""
        spans: list[list[tuple[int, float, float, float]]] = []
        by_half_hour = self.baseline.by("half_hour")
        for start, name in self.run.half_hours.items():
            change = self.get_comparison(option, SERVICE_LEVEL, "half_hour", name)
            decrease, metrics = -change.difference.difference, by_half_hour[name]
            if not change.real or decrease < _SERVICE_LEVEL_THRESHOLD:
                continue
            if not spans or spans[-1][-1][0] + HALF_HOUR_MIN != start:
                spans.append([])
            service_level = metrics[SERVICE_LEVEL].mean
            spans[-1].append((start, metrics["visits_per_day"].mean, service_level, service_level - decrease))
        line = _("{start} to {end}: the share served within {target} falls from {before} to {after}")
        texts = []
        for span in spans:
            starts, visits, before, after = (np.array(column) for column in zip(*span, strict=True))
            shares = [float(np.average(share, weights=visits)) for share in (before, after)]
            text = line.format(
                start=format_time(int(starts[0])),
                end=format_end_time(int(starts[-1]) + HALF_HOUR_MIN),
                target=self.target_label,
                before=f"{shares[0]:.0%}",
                after=f"{shares[1]:.0%}",
            )
            texts.append(((shares[1] - shares[0]) * float(visits.sum()), text))
        return [text for _, text in sorted(texts)[:_MAX_LISTED]]

    def _describe_lower_satisfaction(self, option: OptionResult) -> list[str]:
        """Return lines on the customer segments whose satisfaction is clearly lower with an option."""
        line = _("satisfied visits by {segment} customers fall from {before} to {after}")
        texts = []
        for name, metrics in self.baseline.by("segment").items():
            change = self.get_comparison(option, SATISFIED_VISITS, "segment", name)
            if change.real and change.difference.difference <= -_SATISFACTION_THRESHOLD:
                before = metrics[SATISFIED_VISITS].mean
                after = before + change.difference.difference
                texts.append(
                    line.format(segment=self.format_key(name), before=f"{before:.0%}", after=f"{after:.0%}")
                )
        return texts[:_MAX_LISTED]

    def _find_longer_waits(self, scope: str, option: OptionResult) -> list[tuple[str, float, float]]:
        """Return the customer groups or places whose mean wait increases under a what-if option.

        Each entry is (name, wait before, wait after), in minutes, for one part of the scope.
        """
        longer = []
        for name, metrics in self.baseline.by(scope).items():
            change = self.get_comparison(option, _MEAN_WAIT, scope, name)
            before, increase = metrics[_MEAN_WAIT].mean, change.difference.difference
            if change.real and increase >= max(_WAIT_THRESHOLD_MIN, _RELATIVE_WAIT_THRESHOLD * before):
                longer.append((name, before, before + increase))
        return sorted(longer, key=lambda part: part[1] - part[2])

    def summarise_sample_size(self) -> str:
        """Return a line with the number of replications and their length in days or months."""
        baseline, runs = self.run.scenario.baseline_option, self.baseline.replications
        months = 0 if baseline.market is None else baseline.market.months
        count = months or len(baseline.days)
        span = (
            translate_plural("{n} month", "{n} months", count)
            if months
            else translate_plural("{n} day", "{n} days", count)
        ).format(n=count)
        if self.others and runs == 1 and not self.run.recorded_days:
            return _(
                "1 simulation of {span}, which cannot separate a real change from random variation"
            ).format(span=span)
        return (
            _("{runs} simulations of {span}, each with different plausible assumptions")
            if self.run.worlds.height
            else translate_plural("{runs} simulation of {span}", "{runs} simulations of {span}", runs)
        ).format(runs=runs, span=span)

    def note_different_demand(self) -> list[str]:
        """Return a note if the number of arriving customers differs between the options."""
        adds_customers = any(option.new_customers for option in self.run.scenario.options)
        if not self.others or (self.has_equal_demand and not adds_customers):
            return []
        return [_("the number of arriving customers differs between the options")]

    def warn_few_replications(self) -> list[str]:
        """Return a warning if there are too few replications for a reliable comparison."""
        if (
            not self.others
            or not 1 < self.baseline.replications < MIN_IDENTICAL_REPLICATIONS
            or self.run.recorded_days
        ):
            return []
        line = (
            _("so few simulations can be misleading: run more with --replications")
            if self.reader == "terminal"
            else _("so few simulations can be misleading: run more replications")
        )
        return [TechnicalNote(line, _("so few simulations can be misleading"))]

    def describe_sample_size(self) -> list[str]:
        """Describe the sample size of a simulation run.

        The text also says how many replications would reveal the key assumptions.
        """
        summary, runs = self.summarise_sample_size(), self.baseline.replications
        if not self.others or (runs == 1 and not self.run.recorded_days):
            return [summary]
        demand_note = self.note_different_demand() or [_("the same customers in every option")]
        lines = [_("; ").join([summary, *demand_note]), *self.warn_few_replications()]
        if len(lines) == 1 and self.run.worlds.height and runs < MIN_SAMPLES_FOR_INFLUENCE:
            more = (
                _("to find out which assumption matters most, add {setting}")
                if self.reader == "terminal"
                else _("to find out which assumption matters most, run {n} simulations")
            )
            count = MIN_SAMPLES_FOR_INFLUENCE
            lines.append(TechnicalNote(more.format(setting=f"--replications {count}", n=count)))
        return lines

    def note_waits_cover_all_visits(self) -> str:
        """Return a note that customers who need no queue count as served immediately, if that applies."""
        if not (self.others and waits_cover_all_visits(self.run.scenario)):
            return ""
        return _("customers who do not need to queue count as served immediately")

    def describe_unmeasured_inputs(self) -> str:
        """Return a line that lists the map's inputs that were assumed rather than measured.

        The line is empty in a market simulation, which samples these inputs.
        """
        journey = self.run.scenario.baseline_option.journey
        numbers = {"arrivals": journey.arrivals.recorded is None, "service": True}
        assumed = [
            _(PARAMETER_GUIDES[number].description)
            for number, applies in numbers.items()
            if applies and journey.assumes(number)
        ]
        if self.has_market or not assumed:
            return ""
        line = _("assumed, not measured: {numbers}")
        return line.format(numbers=join_names(assumed, _("and")))

    def compare_with_branch_rating(self) -> str:
        """Compare simulated customer satisfaction with the branch's real rating, if the user gave one."""
        rating = self.run.scenario.baseline_option.journey.rating
        if rating is None or self.has_market or SATISFIED_VISITS not in self.baseline.metrics:
            return ""
        line = _(
            "simulated satisfaction ({simulated}) is based on waits and service, and covers all customers, "
            "including those who abandoned the queue; the branch's own rating ({rating}) covers only "
            "customers who were served and gave a rating"
        )
        return line.format(
            simulated=self.format_share(self.baseline, SATISFIED_VISITS), rating=f"{rating:.0%}"
        )

    def warn_missing_days(self) -> list[str]:
        """Warn if a type of day that the journey map defines never occurs in the simulated period."""
        baseline = self.run.scenario.baseline_option
        holds, days = baseline.journey.calendar.holds, baseline.days
        missing = [name for name in baseline.journey.days if not any(holds(name, day.date) for day in days)]
        if not missing:
            return []
        line = _(
            "the simulated days, {first} to {last}, include no {days}: set first_day, or simulate more days"
        )
        names = join_names(missing, _("or"))
        finding = _("the simulated days include no {days}").format(days=names)
        return [TechnicalNote(line.format(days=names, first=days[0].date, last=days[-1].date), finding)]

    def describe_assumed_behaviour(self) -> list[str]:
        """Describe the churn rate and profit margin that the simulation assumes.

        The lines also say how to enter the actual churn rate.
        """
        behaviour = self.run.scenario.behaviour.behaviour
        churn, margin = self._format_assumed_churn(), self._format_assumed_margin()
        texts = {"rules": self.format_preset_name(behaviour.behaviour), "leaving": churn, "margin": margin}
        if churn and margin:
            line = _("assumed: an annual margin of {margin} per customer, and annual churn of {leaving}")
        elif churn:
            line = _("annual churn of {leaving} is based on {rules}, not on this bank's records")
        elif margin:
            line = _("assumed: an annual margin of {margin} per customer")
        elif behaviour.behaviour == CALIBRATED_PRESET_LABEL:
            line = _("retention and its value are based on {rules}")
        else:
            line = _("retention and its value are based on {rules}, not on this bank's records")
        lines = [line.format(**texts)]
        if churn and self.most_influential_parameter != "leaving":
            parameter = PARAMETER_GUIDES["leaving"]
            hint = (
                _("if you know your annual churn rate, for example 5%, add {setting}")
                if self.reader == "terminal"
                else _(
                    "if you know your annual churn rate, for example 5%, enter it as {key} under set in the "
                    "scenario"
                )
            )
            lines.append(TechnicalNote(hint.format(setting=parameter.setting, key=parameter.key)))
        return lines

    def _format_assumed_churn(self) -> str:
        """Format the assumed annual churn rate as a percentage or a range of percentages.

        The text is empty if the user entered the churn rate.
        """
        if "leaving" in self.run.worlds.columns:
            shares = self.run.worlds["leaving"].to_numpy()
            return _("{low} to {high}").format(low=f"{min(shares):.0%}", high=f"{max(shares):.0%}")
        churn = self.baseline.metrics.get("churn_per_year")
        known = self.run.scenario.behaviour.behaviour.leaving.per_year != UNKNOWN
        if (market := self.run.scenario.baseline_option.market) is not None:
            known = known or market.churn_per_year.keys() >= set(market.segments)
        return "" if known or churn is None or math.isnan(churn.mean) else f"{churn.mean:.0%}"

    def _format_assumed_margin(self) -> str:
        """Format the range of annual profit margins per customer that the simulation assumes.

        The text is empty if the user entered the margin.
        """
        if "margin" not in self.run.worlds.columns or not self.uses_npv:
            return ""
        factors = self.run.worlds["margin"].to_numpy()
        earned, customers = (
            self.get_samples(self.baseline, metric) for metric in ("margin_per_year", CUSTOMERS)
        )
        nominal_margin = float((earned / customers / factors).mean())
        low, high = (float(f"{nominal_margin * factor:.2g}") for factor in (factors.min(), factors.max()))
        return self.format_money_range(low, high)

    def describe_simulated_days(self) -> str:
        """State whether the simulation replays days from a bank's records or generates typical days."""
        log = self.run.scenario.baseline_option.journey.arrivals.recorded
        if log is not None:
            line = (
                _("the customers, service times and staffing recorded from {first} to {last}")
                if log.service
                else _("the customers and staffing recorded from {first} to {last}")
            )
            return line.format(first=log.dates[0], last=log.dates[-1])
        if "recorded" in self.run.scenario.resolved.get("journey", {}):
            return _("a typical day, because the recorded days cannot answer this question")
        return ""

    def warn_few_recorded_days(self) -> str:
        """Return a warning if the ticket log has too few days to generalise from."""
        option = self.run.scenario.baseline_option
        if (
            option.journey.arrivals.recorded is None
            or self.has_market
            or len(option.days) >= MIN_JACKKNIFE_DAYS
        ):
            return ""
        return _("so few recorded days may not be typical: even a clear difference could be due to chance")

    def warn_midnight_reset(self) -> str:
        """Return a warning if waits are understated because the simulated queues are reset at midnight."""
        if not any(option.journey.empties_at_midnight for option in self.run.scenario.options):
            return ""
        return _("each day starts with an empty branch, so waits after midnight are understated")

    def note_unplanned_paid_hours(self) -> str:
        """Return a note that costs exclude paid hours without a shift, if the options differ in these."""
        hours = {
            option.name: round(compute_unplanned_hours(option.journey, [day.date for day in option.days]))
            for option in self.run.scenario.options
            if option.journey.people and option.market is None and not self.run.recorded_days
        }
        if len({*hours.values()}) < 2:
            return ""
        named = join_names(
            [_("{n} with {option}").format(n=n, option=name) for name, n in hours.items()], _("and")
        )
        line = _("costs exclude contracted hours that are paid but not rostered (hours a week: {hours})")
        return line.format(hours=named)

    def note_extrapolated_months(self) -> str:
        """Return a note that the net present value is extrapolated beyond the simulated months.

        The note also says how to simulate all months.
        """
        market = self.run.scenario.baseline_option.market
        if self.reader != "terminal" or not self.uses_npv or market is None or market.months >= NPV_MONTHS:
            return ""
        if self.others and {*list_long_horizon_options(self.run.scenario)} >= {
            option.name for option in self.others
        }:
            return ""
        line = _(
            "the NPV is extrapolated from {months} simulated months; to simulate all {all}, add --set "
            "market.months={all}"
        )
        return line.format(months=market.months, all=NPV_MONTHS)

    def describe_realised_effect(self, option: OptionResult) -> str:
        """Describe how close satisfaction is to its long-term level when the simulation ends."""
        market = self.run.scenario.baseline_option.market
        realised = None if market is None else estimate_realised_effect(option, market.months)
        if market is None or realised is None:
            return ""
        line = _("after {months} months, satisfaction shows about {share} of the long-run effect")
        return TechnicalNote(line.format(months=market.months, share=f"{realised:.0%}"))


_ROSTER_WEEKS = 4
_MIN_PAY_CUT = 0.005
"""The smallest pay cut that rounds to 1%."""


def describe_worse_staff_terms(before: Option, after: Option) -> tuple[str, ...]:
    """List the ways in which an option cuts staff pay, hours or breaks, without full stops."""
    lines = [*_describe_pay_cuts(before.journey, after.journey)]
    first = before.days[0].date
    hours_before, hours_after = (_compute_weekly_hours(option.journey, first) for option in (before, after))
    for group, hours in hours_before.items():
        fewer = round(hours - hours_after.get(group, 0.0))
        if fewer > 0 and not after.passes:
            line = translate_plural(
                "{group}: paid time falls by {n} hour a week",
                "{group}: paid time falls by {n} hours a week",
                fewer,
            )
            lines.append(line.format(group=group.replace("_", " "), n=f"{fewer:,}"))
    if lines:
        lines[-1] = _("{line}; staff turnover is not modelled").format(line=lines[-1])
    return (*lines, *_describe_shorter_breaks(before.journey, after.journey))


def _list_human_groups(journey: Journey) -> list[str]:
    return [name for name, group in journey.staff.items() if group.kind == "person"]


def _describe_pay_cuts(before: Journey, after: Journey) -> Iterator[str]:
    """Yield sentences that say which staff groups have their hourly pay cut, and by how much."""
    groups: dict[str, list[str]] = {}
    for name in _list_human_groups(before):
        wage_before = before.staff[name].cost_per_hour
        pay_cut = (
            1 - after.staff[name].cost_per_hour / wage_before if wage_before and name in after.staff else 0.0
        )
        if pay_cut >= _MIN_PAY_CUT:
            groups.setdefault(f"{pay_cut:.0%}", []).append(name.replace("_", " "))
    for cut, names in groups.items():
        yield _("{groups}: hourly pay falls by {less}").format(groups=join_names(names, _("and")), less=cut)


def _compute_weekly_hours(journey: Journey, first: date) -> dict[str, float]:
    """Return the hours per week that each staff group is rostered while the branch is open.

    Absent staff are included.
    """
    minutes = dict.fromkeys(_list_human_groups(journey), 0.0)
    for day in (first + timedelta(days=number) for number in range(7 * _ROSTER_WEEKS)):
        hours = journey.hours_on(day)
        if hours is None:
            continue
        for name in _list_human_groups(journey):
            steps = journey.staff[name].roster_on(journey.calendar, day, hours, with_absent=True)
            ends = [minute for minute, _count in steps[1:]] + [hours.close_min]
            minutes[name] += sum(
                count * max(min(end, hours.close_min) - max(minute, hours.open_min), 0)
                for (minute, count), end in zip(steps, ends, strict=True)
            )
    return {name: total / 60 / _ROSTER_WEEKS for name, total in minutes.items()}


def _describe_shorter_breaks(before: Journey, after: Journey) -> Iterator[str]:
    """Yield a warning for each staff group whose rest break is cut below the norm.

    The norm depends on the length of the shift.
    """
    for name in _list_human_groups(after):
        shifts_before = (before.staff[name].shifts if name in before.staff else None) or {}
        for key, shift in (after.staff[name].shifts or {}).items():
            day = next((day for day in after.open_dates if shift.is_worked_on(after.calendar, day)), None)
            hours = None if day is None else after.hours_on(day)
            if hours is None:
                continue
            start, end = shift.times(hours)
            break_min, length = shift.break_min or 0, end - start
            previous_break_min = (shifts_before[key].break_min or 0) if key in shifts_before else 0
            if break_min >= previous_break_min or break_min >= get_required_break_min(length - break_min):
                continue
            line = (
                _("{group}: the break in a shift of {hours} hours is cut from {was} to {pause} min")
                if break_min
                else _("{group}: staff work {hours} hours without a break")
            )
            texts = {
                "pause": f"{break_min:.0f}",
                "was": f"{previous_break_min:.0f}",
                "hours": f"{length / 60:.3g}",
            }
            yield line.format(group=name.replace("_", " "), **texts)
            break
