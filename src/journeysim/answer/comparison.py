"""Comparing the options of a run: differences from the baseline, costs, and amounts as text."""

from __future__ import annotations

import math
from functools import cached_property
from typing import Literal

import numpy as np
import polars as pl

from journeysim.answer.comparable_metrics import NET, WEEKS_A_YEAR, open_days_a_year
from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.metric_columns import DECIMALS, money, money_scale
from journeysim.answer.results import Comparison, MetricKey, OptionResult, values_by_metric
from journeysim.answer.uncertainty import InWorlds, in_worlds, only_prices
from journeysim.branch import ExpectedVisits
from journeysim.language import _, marked
from journeysim.market import CALIBRATED_PRESET_LABEL
from journeysim.market.projection.programme_controls import PROGRAMME_COST
from journeysim.scenario import Option, find_option_effect
from journeysim.statistics import REAL_BELOW, paired_difference
from journeysim.units import FloatArray, duration_text

IN_TIME, SATISFIED, CUSTOMERS = "wait_within_target_fraction", "satisfied_fraction", "customers_end"
ALL_IN_TIME = "wait_all_within_target_fraction"
"""The same as `IN_TIME` of all who come, whether they need a queue or not."""
WORTH, GAVE_UP, GOOD_VISITS = "worth_3_years", "reneged_fraction", "good_visits_fraction"
SERVED = "served_fraction"

SEEN = 0.0005
"""The smallest share worth mentioning."""
LEAST_SHARE = 0.01
"""The smallest change that a table in whole percent shows."""
CONTACTS = "contacts_per_case"
DAYS = "days_to_resolution_mean"
SUCCESSES, SUCCESS_RATE, VALUE = "successes_per_day", "success_fraction", "value_per_day"
DAYS_TO_SUCCESS, _STEP_COST = "days_to_success_mean", "step_cost_per_day"
_WITH_ENTERED_COSTS = (
    WORTH, "worth", NET, "net_value_per_year", "option_cost_per_year", "option_cost_once",
)  # fmt: skip
"""Metrics that contain the costs entered for an option."""
_SEVERAL = 1.5
"""Contacts a case from which on options are judged by them."""
_LEAST_COST = 0.5
_OVERTIME = 0.001
"""Changes of the staff cost below this share are a few minutes at closing, and count as none."""
LEAST_CUSTOMERS = 0.5
"""The smallest change in customers a day, or a week, worth mentioning."""
_MINUS = "\N{MINUS SIGN}"


TAUGHT = "Rules of thumb"
_RULES = {
    TAUGHT: marked("rules of thumb"),
    CALIBRATED_PRESET_LABEL: marked("rules of thumb with the bank's own counts"),
    "Evidence": marked("published research"),
}
"""Names of the presets in a sentence."""


Reader = Literal["terminal", "page"]
MOST_MEASURED_RISE = 0.2
"""Part by which prices rose where anybody has looked at who left: beyond it nothing is recommended."""
_LEAST_PRICE_CHANGE = 0.0005


def programme_cost(option: OptionResult) -> float:
    """Return the mean annual cost of an option's programmes over the three years of the NPV."""
    estimate = option.estimates.get(MetricKey(*PROGRAMME_COST))
    return 0.0 if estimate is None else estimate.mean


class OptionComparer:
    """Compares the options of a run with the baseline, and puts amounts into words.

    Parameters
    ----------
    run : a finished run; what it says of its options is taken on equal terms.
    reader : whether commands can be advised, or only what to find out and where it is entered.
    """

    def __init__(self, run: ComparedRun, reader: Reader = "terminal") -> None:
        journey = run.scenario.baseline_option.journey
        self.run, self.reader = run, reader
        self.compared = run.on_equal_terms
        self.options = self.compared.options
        self.baseline = self.compared.baseline
        self.others = [option for option in self.options if option is not self.baseline]
        self.scenario_option = {option.name: option for option in run.scenario.options}
        self.in_market = run.scenario.baseline_option.market is not None
        self.currency = journey.currency
        self.target = duration_text(run.scenario.target_wait_min)

    def result(self, name: str | None) -> OptionResult | None:
        """The results of an option by its name; None where none has it."""
        return next((option for option in self.options if option.name == name), None)

    # Numbers

    @cached_property
    def in_money(self) -> bool:
        """Whether options can be judged by money: without margins every change would only cost.

        Runs of earlier versions do not say what an option is worth.
        """
        margin = self.baseline.metrics.get("margin_per_year")
        has_money = (margin is not None and margin.mean > 0) or self.has_values
        return has_money and WORTH in self.baseline.metrics

    @cached_property
    def has_outcomes(self) -> bool:
        """Whether the baseline's map names outcomes."""
        successes = self.baseline.metrics.get(SUCCESSES)
        return successes is not None and not math.isnan(successes.mean)

    @cached_property
    def has_values(self) -> bool:
        """Whether the outcomes bring or cost money in any option."""
        return self.has_outcomes and any(abs(option.metrics[VALUE].mean) > 0 for option in self.options)

    def _step_costs(self, option: OptionResult) -> FloatArray:
        """Return the cost of the steps in a `span`, for each replication; a map without any has 0."""
        if _STEP_COST not in option.metrics or math.isnan(option.metrics[_STEP_COST].mean):
            return np.zeros(option.replications)
        return np.nan_to_num(self.values(option, _STEP_COST)) * self._open_days_a_year / self.spans_a_year

    def _extra_step_cost(self, option: OptionResult) -> float:
        """Return the difference in the cost of steps in a `span`; 0 if it may be random variation."""
        change = paired_difference(self._step_costs(option), self._step_costs(self.baseline))
        return 0.0 if change.low <= 0 <= change.high else change.difference

    @cached_property
    def has_cases(self) -> bool:
        """Whether a case takes several contacts, as a mortgage does."""
        contacts = self.baseline.metrics.get(CONTACTS)
        return contacts is not None and contacts.mean >= _SEVERAL

    def change(self, option: OptionResult, metric: str, scope: str = "all", name: str = "") -> Comparison:
        """The difference from the baseline; 0 and not real if the option lacks the metric."""
        comparison = option.comparisons.get(MetricKey(scope, name, metric))
        return comparison or Comparison(paired_difference(np.zeros(1), np.zeros(1)), math.nan, real=False)

    def in_worlds(self, option: OptionResult, metric: str | None = None) -> InWorlds:
        """How an option does in each world of a market, by its worth or as ``metric`` says."""
        metric = metric or self.market_metric
        if (option.name, metric) not in self._in_worlds:
            gains = self.values(option, metric) - self.values(self.baseline, metric)
            worlds = self.run.worlds if self.in_money else self._without_money(self.run.worlds)
            moved = [self.change(option, name).difference for name in (CUSTOMERS, SATISFIED)]
            moves_nobody = not any(change.difference or change.low < change.high for change in moved)
            self._in_worlds[option.name, metric] = in_worlds(
                gains, worlds, is_sure=self.change(option, metric).real, moves_nobody=moves_nobody
            )
        return self._in_worlds[option.name, metric]

    @cached_property
    def _in_worlds(self) -> dict[tuple[str, str], InWorlds]:
        return {}

    def _without_money(self, worlds: pl.DataFrame) -> pl.DataFrame:
        """Worlds without what only prices customers: it tells nothing of their number."""
        ranges = self.run.scenario.behaviour.behaviour.worlds
        return worlds.drop([name for name, paths in ranges.items() if only_prices(paths)], strict=False)

    @property
    def market_metric(self) -> str:
        """The metric that decides in a market: the NPV, or the number of customers if nothing has a price."""
        return WORTH if self.in_money else CUSTOMERS

    def beats(self, option: OptionResult, other: OptionResult, metric: str, least: float) -> bool:
        """Whether an option is clearly ahead of another, with Bonferroni's adjustment for all options."""
        difference = paired_difference(self.values(option, metric), self.values(other, metric))
        return difference.difference >= least and difference.p * len(self.others) < REAL_BELOW

    def values(self, option: OptionResult, metric: str) -> FloatArray:
        """An option's values of a metric, from whose spread intervals come."""
        rows = self.compared.samples.filter(pl.col("metric") == metric)
        return values_by_metric(rows, option.name)[MetricKey("all", "", metric)]

    @cached_property
    def span(self) -> Literal["year", "week", "day"]:
        """Period that costs and customers are given for.

        A year in a market, else a day; a week where options are open on other days than the baseline.
        """
        if self.in_market:
            return "year"
        days = len(self.scenario_option[self.baseline.name].days)
        differ = any(len(option.days) != days for option in self.run.scenario.options)
        return "week" if differ and days >= round(self._open_days_a_year / WEEKS_A_YEAR) else "day"

    @cached_property
    def spans_a_year(self) -> float:
        """How many such periods a year has."""
        return {"year": 1.0, "week": WEEKS_A_YEAR, "day": self._open_days_a_year}[self.span]

    @property
    def days_in_span(self) -> float:
        """Open days of the baseline in a week, or in a day; 1 in a market."""
        return 1.0 if self.in_market else self._open_days_a_year / self.spans_a_year

    @cached_property
    def _open_days_a_year(self) -> float:
        return open_days_a_year(self.scenario_option[self.baseline.name])

    @property
    def a_day(self) -> str:
        """How a sentence names a day, or a week where that is the `span`."""
        return _("a week") if self.span == "week" else _("a day")

    def cost(self, option: OptionResult) -> float:
        """Extra cost of an option over the baseline in a `span`."""
        before, after = self.before_and_after(option)
        metric = "staff_cost_per_year" if self.in_market else "staff_cost_per_day"
        staff = self.change(option, metric)
        # A cost that is the same in all replications is certain, though so few of them give no interval.
        # So is that of a roster, though recorded days differ.
        is_alike = staff.difference.n > 1 and not staff.difference.low < staff.difference.high
        is_planned = self.run.recorded_days > 0 and self.rosters_differently(option)
        known = staff.real or is_alike or is_planned
        extra = staff.difference.difference if known else 0.0
        if abs(extra) < _OVERTIME * self.baseline.metrics[metric].mean:
            extra = 0.0
        of_option = (after.cost_per_year - before.cost_per_year) / self.spans_a_year
        of_option += self._extra_step_cost(option) + programme_cost(option) - programme_cost(self.baseline)
        total = (0.0 if math.isnan(extra) else extra * self.days_in_span) + of_option
        return total if abs(total) >= _LEAST_COST else 0.0

    def cost_once(self, option: OptionResult) -> float:
        """What an option costs once more than the baseline; it stands apart from costs in a `span`."""
        before, after = self.before_and_after(option)
        return after.cost_once - before.cost_once

    def costs_more(self, option: OptionResult) -> bool:
        """Whether an option costs more than the baseline, in a `span` or once."""
        cost = self.cost(option)
        return cost > 0 or (cost == 0 and self.cost_once(option) > 0)

    def rosters_differently(self, option: OptionResult) -> bool:
        """Whether an option changes when staff whose cost is entered work, or whom they serve."""
        before, after = (
            [
                (group.count, group.shifts, group.people, group.more, group.serves)
                for group in defined.journey.staff.values()
                if group.cost_per_hour
            ]
            for defined in self.before_and_after(option)
        )
        return before != after

    def expected(self, option: OptionResult) -> ExpectedVisits:
        """Who comes to an option in a week, or no longer does."""
        before, after = self.before_and_after(option)
        return after.expected_beside(before)

    def price_changes(self, option: OptionResult) -> dict[str, float]:
        """Return the relative price change by segment, for the segments whose price an option changes."""
        before, after = (defined.market for defined in self.before_and_after(option))
        if before is None or after is None:
            return {}
        changes = zip(after.segments, (after.prices_beside(before) - 1).tolist(), strict=True)
        return {segment: change for segment, change in changes if abs(change) >= _LEAST_PRICE_CHANGE}

    def mean_price_change(self, option: OptionResult) -> float:
        """Return the relative price change of an option, averaged over the baseline's customers."""
        market, changes = self.run.scenario.baseline_option.market, self.price_changes(option)
        if market is None:
            return 0.0
        by_segment = [changes.get(segment, 0.0) for segment in market.segments]
        return float(np.average(by_segment, weights=market.segment_share))

    def largest_price_rise(self, option: OptionResult) -> float:
        """Return the largest relative price rise of any segment; 0 if no price rises."""
        return max([0.0, *self.price_changes(option).values()])

    def includes(self, option: OptionResult, event: OptionResult) -> bool:
        """Whether an option has all changes of an event, and for the same time."""
        written = self.run.scenario.resolved["options"]
        ours, others = (written.get(each.name, {}) for each in (option, event))
        changes, removed = others.get("set", {}), others.get("remove", ())
        return (
            all(ours.get("set", {}).get(path) == value for path, value in changes.items())
            and {*removed} <= {*ours.get("remove", ())}
            and (not (changes or removed) or ours.get("period") == others.get("period"))
        )

    def has_no_place_for_some(self, option: OptionResult) -> bool:
        """Whether customers find an option closed at their time, or get no appointment."""
        expected = self.expected(option)
        return float((expected.missed + expected.unbooked).sum()) >= LEAST_CUSTOMERS

    def turns_away(self, option: OptionResult) -> bool:
        """Whether some of them never come."""
        return self.expected(option).turned_away >= LEAST_CUSTOMERS

    def customers(self, option: OptionResult) -> float:
        """Customers in a `span`; NaN in a market, and where cases take several visits."""
        contacts = option.metrics.get("contacts_per_case")
        if self.in_market or (contacts is not None and contacts.mean > 1):
            return math.nan
        return self.visited_like(option).metrics["visits_per_day"].mean * self.days_in_span

    def visited_like(self, option: OptionResult) -> OptionResult:
        """The option itself, or the baseline where as many come as far as can be told."""
        visits = "visits_per_day"
        is_other = self.change(option, visits).real or math.isnan(option.metrics[visits].mean)
        return option if is_other else self.baseline

    def who_came(self, option: OptionResult) -> OptionResult:
        """The results of an option by its metrics as they are: of those who came."""
        return next(result for result in self.run.options if result.name == option.name)

    def left_unserved(self, option: OptionResult) -> float:
        """Customers who come and leave unserved, a day; a week where that is the `span`."""
        served = self.who_came(option).metrics[SERVED].mean
        return option.metrics["visits_per_day"].mean * self.days_in_span * (1 - served)

    @cached_property
    def as_many_come(self) -> bool:
        """Whether every option has as many customers as the baseline."""
        usual = self.customers(self.baseline)
        return not any(abs(self.customers(option) - usual) >= LEAST_CUSTOMERS for option in self.others)

    def more_unserved(self, option: OptionResult) -> int:
        """How many more people leave unserved with an option beyond chance; 0 where no more do."""
        served = self.who_came(option).versus_baseline.get(SERVED)
        if served is None or not served.real or served.difference.difference >= 0:
            return 0
        # Where fewer come, a larger share may be fewer people.
        return max(round(self.left_unserved(option) - self.left_unserved(self.baseline)), 0)

    def changes_nothing(self, option: OptionResult) -> bool:
        """Whether an option has the baseline's numbers in every replication, apart from its entered costs."""
        before, after = self.before_and_after(option)
        has_costs = (before.cost_per_year, before.cost_once) != (after.cost_per_year, after.cost_once)
        is_inert = has_costs and find_option_effect(after, before).is_inert
        # Some metrics, such as the cost of steps, exist only for the maps that have them.
        if any(
            bool(option.metrics[name].n) != bool(usual.n) for name, usual in self.baseline.metrics.items()
        ):
            return False
        for key, comparison in option.comparisons.items():
            change = comparison.difference
            is_costed = has_costs and key.metric in _WITH_ENTERED_COSTS
            if not change.n or (is_costed and is_inert):
                continue
            if change.low < change.high or (change.difference and not is_costed):
                return False
        return True

    def total_cost(self, option: OptionResult) -> float:
        """Cost of staff and option in a `span`; 0 where the map has no costs."""
        staff_cost = option.metrics.get("staff_cost_per_year" if self.in_market else "staff_cost_per_day")
        staff = 0.0 if staff_cost is None or math.isnan(staff_cost.mean) else staff_cost.mean
        option_cost = self.scenario_option[option.name].cost_per_year / self.spans_a_year
        option_cost += programme_cost(option)
        return staff * self.days_in_span + option_cost + float(self._step_costs(option).mean())

    def before_and_after(self, option: OptionResult) -> tuple[Option, Option]:
        """The baseline and an option as the scenario defines them."""
        return self.scenario_option[self.baseline.name], self.scenario_option[option.name]

    # Words

    def share(self, option: OptionResult, metric: str) -> str:
        """A share of an option in whole percent."""
        return f"{option.metrics[metric].mean:.0%}"

    def scale(self, largest: float) -> tuple[float, int, str]:
        """Factor, decimals and unit for amounts up to ``largest``."""
        factor, unit = money_scale(largest, self.currency)
        return factor, DECIMALS.get(factor, 0), unit

    def column_scale(self, largest: float) -> tuple[float, int, str]:
        """`scale` for a column, where millions have two decimals: smaller amounts stand there, too."""
        factor, decimals, unit = self.scale(largest)
        return factor, decimals + (factor == 1e-6), unit

    @cached_property
    def worth_scale(self) -> tuple[float, int, str]:
        """Factor, decimals and unit for what the options of a market are worth."""
        return self.column_scale(
            max(abs(end) for option in self.others for end in self.in_worlds(option).range)
        )

    def amount(self, value: float) -> str:
        """An amount of money with its unit, without its sign."""
        return money(value, self.currency)

    def rules(self, behaviour: str) -> str:
        """Name of a behaviour, as it stands in a sentence."""
        return _(_RULES[behaviour]) if behaviour in _RULES else behaviour

    def readable(self, key: str) -> str:
        """A key of the map as people would write it."""
        return key.replace("_", " ")


def signed(value: float, decimals: int = 0) -> str:
    """Number with its sign; plain 0 if it rounds to that."""
    text = f"{abs(value):,.{decimals}f}"
    if not any(digit in text for digit in "123456789"):
        return "0"
    return f"{_MINUS if value < 0 else '+'}{text}"
