"""Caveats of an answer: where it hurts, who is worse off, what the answer rests on.

Each is a function of a run that returns short lines without a full stop, the most important first.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from datetime import date, timedelta

import numpy as np

from journeysim.answer.adviser import Adviser
from journeysim.answer.comparable_metrics import counts_all
from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.comparison import CUSTOMERS, GAVE_UP, GOOD_VISITS, IN_TIME, LEAST_CUSTOMERS, Reader
from journeysim.answer.metric_columns import listed
from journeysim.answer.npv_notes import list_long_options
from journeysim.answer.remarks import effect_shown, measured_lines
from journeysim.answer.results import OptionResult
from journeysim.answer.side_effects import format_percent
from journeysim.answer.uncertainty import ENOUGH_TO_LEARN, LEARNABLE
from journeysim.journey import (
    LIMITATION_TEXTS,
    TRUST_TEXTS,
    Journey,
    compute_unplanned_hours,
    format_day_key,
    get_required_break_min,
)
from journeysim.language import _, marked, plural
from journeysim.market import CALIBRATED_PRESET_LABEL, NPV_MONTHS, UNKNOWN
from journeysim.running import MIN_JACKKNIFE_DAYS
from journeysim.scenario import Option, Scenario, list_journeys
from journeysim.statistics import FEWEST_ALIKE
from journeysim.units import HALF_HOUR_MIN, show_end, show_time

_WAIT = "wait_mean_min"
_NOTICED_MIN, _NOTICED_SHARE = 0.5, 0.1
"""Nobody notices a wait that grows by less than half a minute, or by less than a tenth: an assumption."""
_FEWER_SATISFIED = 0.02
"""Nor that 1 of 100 more visits disappoints: an assumption."""
_FEWER_IN_TIME = 0.05
"""Nor that 4 of 100 more wait too long at some time of the day: an assumption."""
_MOST_NAMED = 2
_LEAST_CAUSE = 0.1
"""The smallest share of leavers for which a cause is named."""
_CAUSES = {
    "indifferent_staff": marked("indifferent staff"),
    "waiting": marked("waiting"),
    "product": marked("what went wrong"),
}
"""Reasons for leaving that the branch can do something about."""


def worse_off(run: ComparedRun, option: str | None) -> tuple[str, ...]:
    """Say who is clearly worse off with an option than on the baseline; empty if nobody is."""
    caveats = _CaveatWriter(run)
    result = caveats.result(option)
    return () if result is None or result.name == caveats.baseline.name else caveats.worse_off(result)


def where_it_hurts(run: ComparedRun) -> tuple[str, ...]:
    """Say at which touchpoints most customers wait too long on the baseline, and why customers leave."""
    caveats = _CaveatWriter(run)
    return (*caveats.late_touchpoints(), *caveats.main_reason_to_leave())


def rests_on(run: ComparedRun, option: str | None, reader: Reader = "terminal") -> tuple[str, ...]:
    """Say what the answer rests on: the runs, what was assumed, and how to enter one's own numbers.

    Parameters
    ----------
    option : the recommended one; None where there is none.
    reader : as of `OptionComparer`.
    """
    caveats = _CaveatWriter(run, reader)
    recommended = caveats.result(option)
    lines = [*caveats.sample_size(), *trust_lines(run.scenario)]
    lines += [caveats.who_counts(), caveats.not_measured(), caveats.which_days()]
    lines += [caveats.few_recorded_days(), *caveats.missing_days(), caveats.midnight()]
    lines += [caveats.paid_anyway(), caveats.own_rating()]
    lines += measured_lines(run.scenario.baseline_option.journey)
    if caveats.in_market:
        lines += caveats.behaviour_assumed()
        lines.append(caveats.not_simulated())
    if recommended is not None and caveats.in_market:
        lines.append(caveats.effect_within_horizon(recommended))
    return tuple(filter(None, lines))


def essentials(run: ComparedRun) -> tuple[str, ...]:
    """The same in short, for whoever reads an answer: the runs, and what limits them or is assumed most."""
    caveats = _CaveatWriter(run)
    limits = [*caveats.who_differs(), *caveats.too_few(), *trust_lines(run.scenario), caveats.who_counts()]
    limits += [caveats.few_recorded_days(), *caveats.missing_days(), caveats.midnight()]
    assumed = caveats.behaviour_assumed()[0] if caveats.in_market else caveats.not_measured()
    limits = [*filter(None, limits)] or [assumed or caveats.which_days()]
    return tuple(filter(None, [caveats.sampled(), *limits, caveats.own_rating()]))


def trust_lines(scenario: Scenario) -> tuple[str, ...]:
    """Return warnings about a scenario's maps: a poor verdict, and what the maps cannot represent."""
    levels = dict.fromkeys(journey.trust for journey in list_journeys(scenario))
    limitations = dict.fromkeys(kind for journey in list_journeys(scenario) for kind in journey.limitations)
    return (
        *(_(TRUST_TEXTS[trust]) for trust in levels if trust not in (None, "what-ifs")),
        *(_(LIMITATION_TEXTS[kind]) for kind in limitations),
    )


def days_taken(run: ComparedRun) -> str:
    """Say whether a run takes the recorded days of its map or usual ones; empty where it has but one kind."""
    return _CaveatWriter(run).which_days()


class _CaveatWriter(Adviser):
    """Writes the lines, each by itself; what the advice has said is not said again."""

    def late_touchpoints(self) -> list[str]:
        """Touchpoints where most customers a day are not served in time."""
        late_places = []
        for name, metrics in self.baseline.by("touchpoint").items():
            visits, in_time = metrics.get("visits_per_day"), metrics.get(IN_TIME)
            if visits is None or in_time is None or math.isnan(in_time.mean):
                continue
            share = metrics[GAVE_UP].mean if GAVE_UP in metrics else 0.0
            late_places.append((visits.mean * (1 - in_time.mean), visits.mean, visits.mean * share, name))
        touchpoints = self.run.scenario.baseline_option.journey.touchpoints
        # What waits there is a file or a form, often without its customer.
        unseen = {name for name, touchpoint in touchpoints.items() if touchpoint.lane == "back"}
        lines = []
        for late, come, gone, name in sorted(late_places, reverse=True)[:_MOST_NAMED]:
            if round(late) == 0:
                continue
            line = (
                _("{place}: {late} of {visits} cases a day wait longer than {target}")
                if name in unseen
                else _(
                    "{place}: {late} of {visits} customers a day are not served within {target}, "
                    "and {gone} give up"
                )
                if round(gone)
                else _("{place}: {late} of {visits} customers a day are not served within {target}")
            )
            texts = {"place": self.readable(name), "target": self.target, "gone": f"{gone:,.0f}"}
            lines.append(line.format(late=f"{late:,.0f}", visits=f"{come:,.0f}", **texts))
        return lines

    def main_reason_to_leave(self) -> list[str]:
        """The part of service that makes most customers leave the bank; no finding where worlds draw it."""
        if not {"for_service", "waiting"}.isdisjoint(self.run.worlds.columns):
            return []
        reasons = self.baseline.by("reason")
        lost = {name: estimates["lost"].mean for name, estimates in reasons.items() if "lost" in estimates}
        total, causes = sum(lost.values()), {name: lost.get(name, 0.0) for name in _CAUSES}
        worst = max(causes, key=lambda name: causes[name])
        if not total or causes[worst] / total < _LEAST_CAUSE:
            return []
        line = _("{share} of the customers who leave do so because of {reason}, by {rules}")
        texts = {"share": f"{causes[worst] / total:.0%}", "reason": _(_CAUSES[worst])}
        return [line.format(rules=self.rules(self.run.scenario.behaviour.behaviour.behaviour), **texts)]

    def worse_off(self, option: OptionResult) -> tuple[str, ...]:
        """Lines on staff, on customers who can no longer come, and on longer waits wherever they are."""
        lines: list[str] = []
        expected, unserved = self.expected(option), self.more_unserved(option)
        if unserved:
            line = _("customers who leave unserved: {n} more {a_day}")
            lines.append(line.format(n=f"{unserved:,}", a_day=self.a_day))
        for line, people in (
            (_("customers who used to come when it will be closed: {n} a week"), expected.missed),
            (_("customers who get no appointment: {n} a week"), expected.unbooked),
        ):
            if people.sum() >= LEAST_CUSTOMERS:
                lines.append(line.format(n=f"{people.sum():,.0f}"))
        only = len(self.baseline.by("segment")) == 1
        line = (
            _("all customers wait {after} min, not {before}")
            if only
            else _("{segment} customers wait {after} min, not {before}")
        )
        lines += [
            line.format(segment=self.readable(name), before=f"{before:.1f}", after=f"{after:.1f}")
            for name, before, after in self._longer_waits("segment", option)[:_MOST_NAMED]
        ]
        lines += self._less_satisfied(option)
        days = self._longer_waits("day", option)
        if len(days) < len(self.baseline.by("day")):
            lines += [
                _("{day}: customers wait {after} min, not {before}").format(
                    day=format_day_key(name), before=f"{before:.1f}", after=f"{after:.1f}"
                )
                for name, before, after in days[:_MOST_NAMED]
            ]
        lines += self._worse_hours(option)
        places = self._longer_waits("touchpoint", option)
        named = [
            _("{place} ({after} min, not {before})").format(
                place=self.readable(name), before=f"{before:.1f}", after=f"{after:.1f}"
            )
            for name, before, after in places[:_MOST_NAMED]
        ]
        if len(places) > _MOST_NAMED:
            named.append(_("{n} more").format(n=len(places) - _MOST_NAMED))
        if named:
            lines.append(_("customers who wait at {places}").format(places=listed(named, _("and"))))
        return (*self._paying_more(option), *lines, *worse_terms(*self.before_and_after(option)))

    def _paying_more(self, option: OptionResult) -> list[str]:
        """Return a line for each group of segments whose prices rise by the same percentage."""
        segments: dict[str, list[str]] = {}
        for segment, change in self.price_changes(option).items():
            if change > 0:
                segments.setdefault(format_percent(change).removeprefix("+"), []).append(
                    self.readable(segment)
                )
        everybody = len(self.scenario_option[option.name].journey.segments)
        return [
            (
                _("all customers pay {rise} more")
                if len(names) == everybody
                else _("{segments} customers pay {rise} more")
            ).format(segments=listed(names, _("and")), rise=rise)
            for rise, names in segments.items()
        ]

    def _worse_hours(self, option: OptionResult) -> list[str]:
        """Times of the day at which clearly fewer are served in time, the worst first."""
        spans: list[list[tuple[int, float, float, float]]] = []
        metrics_of = self.baseline.by("half_hour")
        for start, name in self.run.half_hours.items():
            change = self.change(option, IN_TIME, "half_hour", name)
            less, metrics = -change.difference.difference, metrics_of[name]
            if not change.real or less < _FEWER_IN_TIME:
                continue
            if not spans or spans[-1][-1][0] + HALF_HOUR_MIN != start:
                spans.append([])
            in_time = metrics[IN_TIME].mean
            spans[-1].append((start, metrics["visits_per_day"].mean, in_time, in_time - less))
        line = _("{start} to {end}: {after} are served within {target}, not {before}")
        texts = []
        for span in spans:
            starts, visits, before, after = (np.array(column) for column in zip(*span, strict=True))
            shares = [float(np.average(share, weights=visits)) for share in (before, after)]
            text = line.format(
                start=show_time(int(starts[0])),
                end=show_end(int(starts[-1]) + HALF_HOUR_MIN),
                target=self.target,
                before=f"{shares[0]:.0%}",
                after=f"{shares[1]:.0%}",
            )
            texts.append(((shares[1] - shares[0]) * float(visits.sum()), text))
        return [text for _, text in sorted(texts)[:_MOST_NAMED]]

    def _less_satisfied(self, option: OptionResult) -> list[str]:
        """Segments of which clearly fewer visits end satisfied."""
        line = _("{segment} customers are satisfied with {after} of their visits, not {before}")
        texts = []
        for name, metrics in self.baseline.by("segment").items():
            change = self.change(option, GOOD_VISITS, "segment", name)
            if change.real and change.difference.difference <= -_FEWER_SATISFIED:
                before = metrics[GOOD_VISITS].mean
                after = before + change.difference.difference
                texts.append(
                    line.format(segment=self.readable(name), before=f"{before:.0%}", after=f"{after:.0%}")
                )
        return texts[:_MOST_NAMED]

    def _longer_waits(self, scope: str, option: OptionResult) -> list[tuple[str, float, float]]:
        """Parts of a scope where people notice a longer wait, with its mean before and after, in minutes."""
        longer = []
        for name, metrics in self.baseline.by(scope).items():
            change = self.change(option, _WAIT, scope, name)
            before, more = metrics[_WAIT].mean, change.difference.difference
            if change.real and more >= max(_NOTICED_MIN, _NOTICED_SHARE * before):
                longer.append((name, before, before + more))
        return sorted(longer, key=lambda part: part[1] - part[2])

    def sampled(self) -> str:
        """How many replications of how many days were simulated."""
        baseline, runs = self.run.scenario.baseline_option, self.baseline.replications
        months = 0 if baseline.market is None else baseline.market.months
        count = months or len(baseline.days)
        span = (
            plural("{n} month", "{n} months", count) if months else plural("{n} day", "{n} days", count)
        ).format(n=count)
        if self.others and runs == 1 and not self.run.recorded_days:
            return _("one run of {span}, which cannot tell a change from chance").format(span=span)
        return (
            _("{runs} simulations of {span}, with varied assumptions")
            if self.run.worlds.height
            else plural("{runs} simulation of {span}", "{runs} simulations of {span}", runs)
        ).format(runs=runs, span=span)

    def who_differs(self) -> list[str]:
        """That options differ in how many customers come, if they do."""
        some_join = any(option.new_customers for option in self.run.scenario.options)
        if not self.others or (self.as_many_come and not some_join):
            return []
        return [_("options differ in how many customers come")]

    def too_few(self) -> list[str]:
        """That there are too few replications to rely on, if so."""
        if not self.others or not 1 < self.baseline.replications < FEWEST_ALIKE or self.run.recorded_days:
            return []
        return [
            _("so few runs can mislead: ask for more with --replications")
            if self.reader == "terminal"
            else _("so few runs can mislead: ask for more")
        ]

    def sample_size(self) -> list[str]:
        """The same in full, and how many worlds tell which number matters most."""
        sampled, runs = self.sampled(), self.baseline.replications
        if not self.others or (runs == 1 and not self.run.recorded_days):
            return [sampled]
        who_comes = self.who_differs() or [_("the same customers in every option")]
        lines = [_("; ").join([sampled, *who_comes]), *self.too_few()]
        if len(lines) == 1 and self.run.worlds.height and runs < ENOUGH_TO_LEARN:
            more = (
                _("to find out which number matters most, add {setting}")
                if self.reader == "terminal"
                else _("to find out which number matters most, ask for {n} simulations")
            )
            lines.append(more.format(setting=f"--replications {ENOUGH_TO_LEARN}", n=ENOUGH_TO_LEARN))
        return lines

    def who_counts(self) -> str:
        """That waits are those of all who come, where options differ in who has to queue."""
        if not (self.others and counts_all(self.run.scenario)):
            return ""
        return _("whoever needs no queue counts as served at once")

    def not_measured(self) -> str:
        """Which numbers of the map nobody measured; the worlds of a market draw them anew."""
        journey = self.run.scenario.baseline_option.journey
        numbers = {"arrivals": journey.arrivals.recorded is None, "service": True}
        assumed = [
            _(LEARNABLE[number].what)
            for number, may_be in numbers.items()
            if may_be and journey.assumes(number)
        ]
        if self.in_market or not assumed:
            return ""
        line = _("assumed, not measured: {numbers}")
        return line.format(numbers=listed(assumed, _("and")))

    def own_rating(self) -> str:
        """What the simulated satisfied share counts, and what the branch's own does; empty without that."""
        rating = self.run.scenario.baseline_option.journey.rating
        if rating is None or self.in_market or GOOD_VISITS not in self.baseline.metrics:
            return ""
        line = _(
            "satisfied: {simulated} of all who came, also of those who gave up, by how long they waited and "
            "how they were served; {rating} of those who were served and then rated, by the branch's own "
            "ratings"
        )
        return line.format(simulated=self.share(self.baseline, GOOD_VISITS), rating=f"{rating:.0%}")

    def missing_days(self) -> list[str]:
        """A line on the days that the map names and the run did not simulate."""
        baseline = self.run.scenario.baseline_option
        holds, days = baseline.journey.calendar.holds, baseline.days
        missing = [name for name in baseline.journey.days if not any(holds(name, day.date) for day in days)]
        if not missing:
            return []
        line = _("there is no {days} from {first} to {last}: set first_day, or ask for more days")
        names = listed(missing, _("or"))
        return [line.format(days=names, first=days[0].date, last=days[-1].date)]

    def behaviour_assumed(self) -> list[str]:
        """How many leave in a year and what one brings, as far as assumed, and how to enter one's own."""
        behaviour = self.run.scenario.behaviour.behaviour
        leaving, margin = self._leaving_assumed(), self._margin_assumed()
        texts = {"rules": self.rules(behaviour.behaviour), "leaving": leaving, "margin": margin}
        if leaving and margin:
            line = _("assumed: a customer brings {margin} a year, and {leaving} leave")
        elif leaving:
            line = _("{leaving} of customers leave in a year, by {rules}, not by this bank's records")
        elif margin:
            line = _("assumed: a customer brings {margin} a year")
        elif behaviour.behaviour == CALIBRATED_PRESET_LABEL:
            line = _("{rules} on who stays and what that is worth")
        else:
            line = _("{rules} on who stays and what that is worth, not this bank's records")
        lines = [line.format(**texts)]
        if leaving and self.number_to_learn != "leaving":
            number = LEARNABLE["leaving"]
            own = (
                _("if you know what share leaves your bank, such as 5%, add {setting}")
                if self.reader == "terminal"
                else _(
                    "if you know what share of your customers leave in a year, such as 5%, enter it under "
                    "set in the scenario, as {key}"
                )
            )
            lines.append(own.format(setting=number.setting, key=number.key))
        return lines

    def _leaving_assumed(self) -> str:
        """The share that leaves in a year, or its range over the worlds; empty where it was entered."""
        if "leaving" in self.run.worlds.columns:
            shares = self.run.worlds["leaving"].to_numpy()
            return _("{low} to {high}").format(low=f"{min(shares):.0%}", high=f"{max(shares):.0%}")
        churn = self.baseline.metrics.get("churn_per_year")
        known = self.run.scenario.behaviour.behaviour.leaving.per_year != UNKNOWN
        if (market := self.run.scenario.baseline_option.market) is not None:
            known = known or market.churn_per_year.keys() >= set(market.segments)
        return "" if known or churn is None or math.isnan(churn.mean) else f"{churn.mean:.0%}"

    def _margin_assumed(self) -> str:
        """What a customer brings in a year over the worlds, in two digits; empty where it was entered."""
        if "margin" not in self.run.worlds.columns or not self.in_money:
            return ""
        factors = self.run.worlds["margin"].to_numpy()
        earned, customers = (self.values(self.baseline, metric) for metric in ("margin_per_year", CUSTOMERS))
        usual = float((earned / customers / factors).mean())
        low, high = (float(f"{usual * factor:.2g}") for factor in (factors.min(), factors.max()))
        return self.amounts(low, high)

    def which_days(self) -> str:
        """Whether the days are those of the map's records, or usual ones though it has some."""
        log = self.run.scenario.baseline_option.journey.arrivals.recorded
        if log is not None:
            line = (
                _(
                    "the customers, the service times and the people on duty of the recorded days, "
                    "{first} to {last}"
                )
                if log.service
                else _("the customers and the people on duty of the recorded days, {first} to {last}")
            )
            return line.format(first=log.dates[0], last=log.dates[-1])
        if "recorded" in self.run.scenario.resolved.get("journey", {}):
            return _("a usual day, because the recorded ones cannot answer this question")
        return ""

    def few_recorded_days(self) -> str:
        """That a handful of recorded days says nothing of others, however often they are simulated."""
        option = self.run.scenario.baseline_option
        if (
            option.journey.arrivals.recorded is None
            or self.in_market
            or len(option.days) >= MIN_JACKKNIFE_DAYS
        ):
            return ""
        return _("so few days say little about others: even a clear difference may be chance")

    def midnight(self) -> str:
        """That waits after midnight are too short, where an option forgets who waits then."""
        if not any(option.journey.empties_at_midnight for option in self.run.scenario.options):
            return ""
        return _("each day begins with nobody inside: waits after midnight are too short")

    def paid_anyway(self) -> str:
        """Hours that contracts pay, planned or not, where options differ in how many of them they plan."""
        hours = {
            option.name: round(compute_unplanned_hours(option.journey, [day.date for day in option.days]))
            for option in self.run.scenario.options
            if option.journey.people and option.market is None and not self.run.recorded_days
        }
        if len({*hours.values()}) < 2:
            return ""
        named = listed(
            [_("{n} with {option}").format(n=n, option=name) for name, n in hours.items()], _("and")
        )
        line = _("hours a week that contracts pay though nobody is planned are in no cost here: {hours}")
        return line.format(hours=named)

    def not_simulated(self) -> str:
        """That money of later months than those simulated goes on as lately, and how to simulate them."""
        market = self.run.scenario.baseline_option.market
        if self.reader != "terminal" or not self.in_money or market is None or market.months >= NPV_MONTHS:
            return ""
        if self.others and {*list_long_options(self.run.scenario)} >= {option.name for option in self.others}:
            return ""
        line = _(
            "{months} of {all} months are simulated, and money goes on from them; to simulate all, add "
            "--set market.months={all}"
        )
        return line.format(months=market.months, all=NPV_MONTHS)

    def effect_within_horizon(self, option: OptionResult) -> str:
        """How much of the option's effect on satisfaction the horizon shows."""
        market = self.run.scenario.baseline_option.market
        shown = None if market is None else effect_shown(option, market.months)
        if market is None or shown is None:
            return ""
        line = _("after {months} months, about {share} of the effect on satisfaction shows")
        return line.format(months=market.months, share=f"{shown:.0%}")


_WEEKS = 4
_LEAST_LESS = 0.005
"""The smallest cut in pay that a whole percent shows."""


def worse_terms(before: Option, after: Option) -> tuple[str, ...]:
    """Lines without a full stop on staff who earn less, work fewer hours or lose their break."""
    lines = [*_lower_pay(before.journey, after.journey)]
    first = before.days[0].date
    usual, now = (_hours_a_week(option.journey, first) for option in (before, after))
    for group, hours in usual.items():
        fewer = round(hours - now.get(group, 0.0))
        if fewer > 0 and not after.passes:
            line = plural(
                "the {group} lose {n} paid hour a week", "the {group} lose {n} paid hours a week", fewer
            )
            lines.append(line.format(group=group.replace("_", " "), n=f"{fewer:,}"))
    if lines:
        lines[-1] = _("{line}; nothing here says who would leave").format(line=lines[-1])
    return (*lines, *_shorter_breaks(before.journey, after.journey))


def _people(journey: Journey) -> list[str]:
    return [name for name, group in journey.staff.items() if group.kind == "person"]


def _lower_pay(before: Journey, after: Journey) -> Iterator[str]:
    """One line on those whose hour is paid less, by how much."""
    groups: dict[str, list[str]] = {}
    for name in _people(before):
        usual = before.staff[name].cost_per_hour
        less = 1 - after.staff[name].cost_per_hour / usual if usual and name in after.staff else 0.0
        if less >= _LEAST_LESS:
            groups.setdefault(f"{less:.0%}", []).append(name.replace("_", " "))
    for cut, names in groups.items():
        yield _("{groups}: staff who earn {less} less").format(groups=listed(names, _("and")), less=cut)


def _hours_a_week(journey: Journey, first: date) -> dict[str, float]:
    """Return the rostered hours of each staff group while the branch is open, absences included."""
    minutes = dict.fromkeys(_people(journey), 0.0)
    for day in (first + timedelta(days=number) for number in range(7 * _WEEKS)):
        hours = journey.hours_on(day)
        if hours is None:
            continue
        for name in _people(journey):
            steps = journey.staff[name].roster_on(journey.calendar, day, hours, with_absent=True)
            ends = [minute for minute, _count in steps[1:]] + [hours.close_min]
            minutes[name] += sum(
                count * max(min(end, hours.close_min) - max(minute, hours.open_min), 0)
                for (minute, count), end in zip(steps, ends, strict=True)
            )
    return {name: total / 60 / _WEEKS for name, total in minutes.items()}


def _shorter_breaks(before: Journey, after: Journey) -> Iterator[str]:
    """A line for each group with shifts whose break is gone, or shorter than usual in so long a shift."""
    for name in _people(after):
        usual = (before.staff[name].shifts if name in before.staff else None) or {}
        for key, shift in (after.staff[name].shifts or {}).items():
            day = next((day for day in after.open_dates if shift.is_worked_on(after.calendar, day)), None)
            hours = None if day is None else after.hours_on(day)
            if hours is None:
                continue
            start, end = shift.times(hours)
            pause, length = shift.break_min or 0, end - start
            was = (usual[key].break_min or 0) if key in usual else 0
            if pause >= was or pause >= get_required_break_min(length - pause):
                continue
            line = (
                _("{group}: staff who have {pause} min of break in {hours} hours, not {was}")
                if pause
                else _("{group}: staff who work {hours} hours without a break")
            )
            texts = {"pause": f"{pause:.0f}", "was": f"{was:.0f}", "hours": f"{length / 60:.3g}"}
            yield line.format(group=name.replace("_", " "), **texts)
            break
