"""Comparing the options of a run: differences from the baseline, costs, and amounts as text."""

from __future__ import annotations

import math
from functools import cached_property
from typing import Literal

import numpy as np
import polars as pl

from journeysim.answer.comparable_metrics import DAILY_NET_VALUE, WEEKS_PER_YEAR, count_open_days_per_year
from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.metric_columns import MONEY_DECIMALS, choose_money_unit, format_money
from journeysim.answer.results import Comparison, MetricKey, OptionResult, group_values_by_metric
from journeysim.answer.uncertainty import GainDistribution, affects_only_money, summarise_gains
from journeysim.branch import ExpectedVisits
from journeysim.language import _, gettext_noop
from journeysim.market import CALIBRATED_PRESET_LABEL
from journeysim.market.projection.programme_controls import PROGRAMME_COST
from journeysim.scenario import Option, find_option_effect
from journeysim.statistics import SIGNIFICANCE_LEVEL, paired_difference
from journeysim.units import FloatArray, format_duration

SERVICE_LEVEL, SATISFIED_CUSTOMERS, CUSTOMERS = (
    "wait_within_target_fraction",
    "satisfied_fraction",
    "customers_end",
)
ALL_VISIT_SERVICE_LEVEL = "wait_all_within_target_fraction"
"""The same as `SERVICE_LEVEL` of all who come, whether they need a queue or not."""
NPV, ABANDONMENT_RATE, SATISFIED_VISITS = "worth_3_years", "reneged_fraction", "good_visits_fraction"
SERVED = "served_fraction"

MIN_VISIBLE_SHARE = 0.0005
"""The smallest share worth mentioning."""
MIN_SHARE_CHANGE = 0.01
"""The smallest change that a table in whole percent shows."""
CONTACTS = "contacts_per_case"
DAYS_TO_RESOLUTION = "days_to_resolution_mean"
SUCCESSES, SUCCESS_RATE, OUTCOME_VALUE = "successes_per_day", "success_fraction", "value_per_day"
DAYS_TO_SUCCESS, _STEP_COST = "days_to_success_mean", "step_cost_per_day"
_METRICS_WITH_OPTION_COSTS = (
    NPV, "worth", DAILY_NET_VALUE, "net_value_per_year", "option_cost_per_year", "option_cost_once",
)  # fmt: skip
"""Metrics that contain the costs entered for an option."""
_MULTI_CONTACT_THRESHOLD = 1.5
"""Contacts a case from which on options are judged by them."""
_MIN_COST_CHANGE = 0.5
_STAFF_COST_TOLERANCE = 0.001
"""Changes of the staff cost below this share are a few minutes at closing, and count as none."""
MIN_CUSTOMER_CHANGE = 0.5
"""The smallest change in customers a day, or a week, worth mentioning."""
_MINUS = "\N{MINUS SIGN}"


RULES_OF_THUMB_PRESET = "Rules of thumb"
_PRESET_LABELS = {
    RULES_OF_THUMB_PRESET: gettext_noop("rules of thumb"),
    CALIBRATED_PRESET_LABEL: gettext_noop("rules of thumb with the bank's own counts"),
    "Evidence": gettext_noop("published research"),
}
"""Names of the presets in a sentence."""


OutputMedium = Literal["terminal", "page"]
MAX_MEASURED_PRICE_RISE = 0.2
"""Part by which prices rose where anybody has looked at who left: beyond it nothing is recommended."""
_MIN_PRICE_CHANGE = 0.0005


def get_programme_cost(option: OptionResult) -> float:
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

    def __init__(self, run: ComparedRun, reader: OutputMedium = "terminal") -> None:
        journey = run.scenario.baseline_option.journey
        self.run, self.reader = run, reader
        self.comparable_run = run.on_equal_terms
        self.options = self.comparable_run.options
        self.baseline = self.comparable_run.baseline
        self.others = [option for option in self.options if option is not self.baseline]
        self.definitions = {option.name: option for option in run.scenario.options}
        self.has_market = run.scenario.baseline_option.market is not None
        self.currency = journey.currency
        self.target_label = format_duration(run.scenario.target_wait_min)

    def get_result(self, name: str | None) -> OptionResult | None:
        """The results of an option by its name; None where none has it."""
        return next((option for option in self.options if option.name == name), None)

    # Numbers

    @cached_property
    def uses_npv(self) -> bool:
        """Whether options can be judged by money: without margins every change would only cost.

        Runs of earlier versions do not say what an option is worth.
        """
        margin = self.baseline.metrics.get("margin_per_year")
        has_money = (margin is not None and margin.mean > 0) or self.has_outcome_values
        return has_money and NPV in self.baseline.metrics

    @cached_property
    def has_outcomes(self) -> bool:
        """Whether the baseline's map names outcomes."""
        successes = self.baseline.metrics.get(SUCCESSES)
        return successes is not None and not math.isnan(successes.mean)

    @cached_property
    def has_outcome_values(self) -> bool:
        """Whether the outcomes bring or cost money in any option."""
        return self.has_outcomes and any(
            abs(option.metrics[OUTCOME_VALUE].mean) > 0 for option in self.options
        )

    def _compute_step_costs(self, option: OptionResult) -> FloatArray:
        """Return the cost of the steps in a `cost_period`, for each replication; a map without any has 0."""
        if _STEP_COST not in option.metrics or math.isnan(option.metrics[_STEP_COST].mean):
            return np.zeros(option.replications)
        return (
            np.nan_to_num(self.get_samples(option, _STEP_COST))
            * self._open_days_per_year
            / self.periods_per_year
        )

    def _compute_extra_step_cost(self, option: OptionResult) -> float:
        """Return the difference in the cost of steps in a `cost_period`; 0 if it may be random variation."""
        change = paired_difference(self._compute_step_costs(option), self._compute_step_costs(self.baseline))
        return 0.0 if change.low <= 0 <= change.high else change.difference

    @cached_property
    def has_multi_contact_cases(self) -> bool:
        """Whether a case takes several contacts, as a mortgage does."""
        contacts = self.baseline.metrics.get(CONTACTS)
        return contacts is not None and contacts.mean >= _MULTI_CONTACT_THRESHOLD

    def get_comparison(
        self, option: OptionResult, metric: str, scope: str = "all", name: str = ""
    ) -> Comparison:
        """The difference from the baseline; 0 and not real if the option lacks the metric."""
        comparison = option.comparisons.get(MetricKey(scope, name, metric))
        return comparison or Comparison(paired_difference(np.zeros(1), np.zeros(1)), math.nan, real=False)

    def get_gain_distribution(self, option: OptionResult, metric: str | None = None) -> GainDistribution:
        """How an option does in each world of a market, by its worth or as ``metric`` says."""
        metric = metric or self.market_metric
        if (option.name, metric) not in self._gain_distributions:
            gains = self.get_samples(option, metric) - self.get_samples(self.baseline, metric)
            parameter_samples = (
                self.run.worlds if self.uses_npv else self._drop_money_parameters(self.run.worlds)
            )
            customer_changes = [
                self.get_comparison(option, name).difference for name in (CUSTOMERS, SATISFIED_CUSTOMERS)
            ]
            is_money_only = not any(
                change.difference or change.low < change.high for change in customer_changes
            )
            self._gain_distributions[option.name, metric] = summarise_gains(
                gains,
                parameter_samples,
                is_significant=self.get_comparison(option, metric).real,
                is_money_only=is_money_only,
            )
        return self._gain_distributions[option.name, metric]

    @cached_property
    def _gain_distributions(self) -> dict[tuple[str, str], GainDistribution]:
        return {}

    def _drop_money_parameters(self, parameter_samples: pl.DataFrame) -> pl.DataFrame:
        """Worlds without what only prices customers: it tells nothing of their number."""
        ranges = self.run.scenario.behaviour.behaviour.worlds
        return parameter_samples.drop(
            [name for name, paths in ranges.items() if affects_only_money(paths)], strict=False
        )

    @property
    def market_metric(self) -> str:
        """The metric that decides in a market: the NPV, or the number of customers if nothing has a price."""
        return NPV if self.uses_npv else CUSTOMERS

    def is_clearly_better(
        self, option: OptionResult, other: OptionResult, metric: str, min_difference: float
    ) -> bool:
        """Whether an option is clearly ahead of another, with Bonferroni's adjustment for all options."""
        difference = paired_difference(self.get_samples(option, metric), self.get_samples(other, metric))
        return (
            difference.difference >= min_difference and difference.p * len(self.others) < SIGNIFICANCE_LEVEL
        )

    def get_samples(self, option: OptionResult, metric: str) -> FloatArray:
        """An option's values of a metric, from whose spread intervals come."""
        rows = self.comparable_run.samples.filter(pl.col("metric") == metric)
        return group_values_by_metric(rows, option.name)[MetricKey("all", "", metric)]

    @cached_property
    def cost_period(self) -> Literal["year", "week", "day"]:
        """Period that costs and customers are given for.

        A year in a market, else a day; a week where options are open on other days than the baseline.
        """
        if self.has_market:
            return "year"
        days = len(self.definitions[self.baseline.name].days)
        differ = any(len(option.days) != days for option in self.run.scenario.options)
        return "week" if differ and days >= round(self._open_days_per_year / WEEKS_PER_YEAR) else "day"

    @cached_property
    def periods_per_year(self) -> float:
        """How many such periods a year has."""
        return {"year": 1.0, "week": WEEKS_PER_YEAR, "day": self._open_days_per_year}[self.cost_period]

    @property
    def days_per_period(self) -> float:
        """Open days of the baseline in a week, or in a day; 1 in a market."""
        return 1.0 if self.has_market else self._open_days_per_year / self.periods_per_year

    @cached_property
    def _open_days_per_year(self) -> float:
        return count_open_days_per_year(self.definitions[self.baseline.name])

    @property
    def period_label(self) -> str:
        """How a sentence names a day, or a week where that is the `cost_period`."""
        return _("a week") if self.cost_period == "week" else _("a day")

    def compute_extra_cost(self, option: OptionResult) -> float:
        """Extra cost of an option over the baseline in a `cost_period`."""
        before, after = self.get_definition_pair(option)
        metric = "staff_cost_per_year" if self.has_market else "staff_cost_per_day"
        staff = self.get_comparison(option, metric)
        # A cost that is the same in all replications is certain, though so few of them give no interval.
        # So is that of a roster, though recorded days differ.
        is_constant = staff.difference.n > 1 and not staff.difference.low < staff.difference.high
        is_planned = self.run.recorded_days > 0 and self.changes_roster(option)
        known = staff.real or is_constant or is_planned
        extra = staff.difference.difference if known else 0.0
        if abs(extra) < _STAFF_COST_TOLERANCE * self.baseline.metrics[metric].mean:
            extra = 0.0
        option_cost = (after.cost_per_year - before.cost_per_year) / self.periods_per_year
        option_cost += (
            self._compute_extra_step_cost(option)
            + get_programme_cost(option)
            - get_programme_cost(self.baseline)
        )
        total = (0.0 if math.isnan(extra) else extra * self.days_per_period) + option_cost
        return total if abs(total) >= _MIN_COST_CHANGE else 0.0

    def compute_one_off_cost(self, option: OptionResult) -> float:
        """What an option costs once more than the baseline; it stands apart from costs in a `cost_period`."""
        before, after = self.get_definition_pair(option)
        return after.cost_once - before.cost_once

    def costs_more(self, option: OptionResult) -> bool:
        """Whether an option costs more than the baseline, in a `cost_period` or once."""
        cost = self.compute_extra_cost(option)
        return cost > 0 or (cost == 0 and self.compute_one_off_cost(option) > 0)

    def changes_roster(self, option: OptionResult) -> bool:
        """Whether an option changes when staff whose cost is entered work, or whom they serve."""
        before, after = (
            [
                (group.count, group.shifts, group.people, group.more, group.serves)
                for group in definition.journey.staff.values()
                if group.cost_per_hour
            ]
            for definition in self.get_definition_pair(option)
        )
        return before != after

    def get_expected_visits(self, option: OptionResult) -> ExpectedVisits:
        """Who comes to an option in a week, or no longer does."""
        before, after = self.get_definition_pair(option)
        return after.expected_beside(before)

    def compute_price_changes(self, option: OptionResult) -> dict[str, float]:
        """Return the relative price change by segment, for the segments whose price an option changes."""
        before, after = (definition.market for definition in self.get_definition_pair(option))
        if before is None or after is None:
            return {}
        changes = zip(after.segments, (after.prices_beside(before) - 1).tolist(), strict=True)
        return {segment: change for segment, change in changes if abs(change) >= _MIN_PRICE_CHANGE}

    def compute_mean_price_change(self, option: OptionResult) -> float:
        """Return the relative price change of an option, averaged over the baseline's customers."""
        market, changes = self.run.scenario.baseline_option.market, self.compute_price_changes(option)
        if market is None:
            return 0.0
        by_segment = [changes.get(segment, 0.0) for segment in market.segments]
        return float(np.average(by_segment, weights=market.segment_share))

    def compute_max_price_rise(self, option: OptionResult) -> float:
        """Return the largest relative price rise of any segment; 0 if no price rises."""
        return max([0.0, *self.compute_price_changes(option).values()])

    def includes_event(self, option: OptionResult, event: OptionResult) -> bool:
        """Whether an option has all changes of an event, and for the same time."""
        written = self.run.scenario.resolved["options"]
        ours, others = (written.get(each.name, {}) for each in (option, event))
        changes, removed = others.get("set", {}), others.get("remove", ())
        return (
            all(ours.get("set", {}).get(path) == value for path, value in changes.items())
            and {*removed} <= {*ours.get("remove", ())}
            and (not (changes or removed) or ours.get("period") == others.get("period"))
        )

    def displaces_customers(self, option: OptionResult) -> bool:
        """Whether customers find an option closed at their time, or get no appointment."""
        expected = self.get_expected_visits(option)
        return float((expected.missed + expected.unbooked).sum()) >= MIN_CUSTOMER_CHANGE

    def turns_customers_away(self, option: OptionResult) -> bool:
        """Whether some of them never come."""
        return self.get_expected_visits(option).turned_away >= MIN_CUSTOMER_CHANGE

    def count_customers(self, option: OptionResult) -> float:
        """Customers in a `cost_period`; NaN in a market, and where cases take several visits."""
        contacts = option.metrics.get("contacts_per_case")
        if self.has_market or (contacts is not None and contacts.mean > 1):
            return math.nan
        return self.get_demand_reference(option).metrics["visits_per_day"].mean * self.days_per_period

    def get_demand_reference(self, option: OptionResult) -> OptionResult:
        """The option itself, or the baseline where as many come as far as can be told."""
        visits = "visits_per_day"
        differs = self.get_comparison(option, visits).real or math.isnan(option.metrics[visits].mean)
        return option if differs else self.baseline

    def get_unadjusted_result(self, option: OptionResult) -> OptionResult:
        """The results of an option by its metrics as they are: of those who came."""
        return next(result for result in self.run.options if result.name == option.name)

    def count_unserved(self, option: OptionResult) -> float:
        """Customers who come and leave unserved, a day; a week where that is the `cost_period`."""
        served = self.get_unadjusted_result(option).metrics[SERVED].mean
        return option.metrics["visits_per_day"].mean * self.days_per_period * (1 - served)

    @cached_property
    def has_equal_demand(self) -> bool:
        """Whether every option has as many customers as the baseline."""
        baseline_customers = self.count_customers(self.baseline)
        return not any(
            abs(self.count_customers(option) - baseline_customers) >= MIN_CUSTOMER_CHANGE
            for option in self.others
        )

    def count_extra_unserved(self, option: OptionResult) -> int:
        """How many more people leave unserved with an option beyond chance; 0 where no more do."""
        served = self.get_unadjusted_result(option).versus_baseline.get(SERVED)
        if served is None or not served.real or served.difference.difference >= 0:
            return 0
        # Where fewer come, a larger share may be fewer people.
        return max(round(self.count_unserved(option) - self.count_unserved(self.baseline)), 0)

    def changes_nothing(self, option: OptionResult) -> bool:
        """Whether an option has the baseline's numbers in every replication, apart from its entered costs."""
        before, after = self.get_definition_pair(option)
        has_costs = (before.cost_per_year, before.cost_once) != (after.cost_per_year, after.cost_once)
        is_inert = has_costs and find_option_effect(after, before).is_inert
        # Some metrics, such as the cost of steps, exist only for the maps that have them.
        if any(
            bool(option.metrics[name].n) != bool(baseline_estimate.n)
            for name, baseline_estimate in self.baseline.metrics.items()
        ):
            return False
        for key, comparison in option.comparisons.items():
            change = comparison.difference
            is_costed = has_costs and key.metric in _METRICS_WITH_OPTION_COSTS
            if not change.n or (is_costed and is_inert):
                continue
            if change.low < change.high or (change.difference and not is_costed):
                return False
        return True

    def compute_total_cost(self, option: OptionResult) -> float:
        """Cost of staff and option in a `cost_period`; 0 where the map has no costs."""
        staff_cost = option.metrics.get("staff_cost_per_year" if self.has_market else "staff_cost_per_day")
        staff = 0.0 if staff_cost is None or math.isnan(staff_cost.mean) else staff_cost.mean
        option_cost = self.definitions[option.name].cost_per_year / self.periods_per_year
        option_cost += get_programme_cost(option)
        return staff * self.days_per_period + option_cost + float(self._compute_step_costs(option).mean())

    def get_definition_pair(self, option: OptionResult) -> tuple[Option, Option]:
        """The baseline and an option as the scenario defines them."""
        return self.definitions[self.baseline.name], self.definitions[option.name]

    # Words

    def format_share(self, option: OptionResult, metric: str) -> str:
        """A share of an option in whole percent."""
        return f"{option.metrics[metric].mean:.0%}"

    def choose_money_scale(self, largest: float) -> tuple[float, int, str]:
        """Factor, decimals and unit for amounts up to ``largest``."""
        factor, unit = choose_money_unit(largest, self.currency)
        return factor, MONEY_DECIMALS.get(factor, 0), unit

    def choose_column_scale(self, largest: float) -> tuple[float, int, str]:
        """`choose_money_scale` for a column, where millions have two decimals: smaller amounts stand there, too."""
        factor, decimals, unit = self.choose_money_scale(largest)
        return factor, decimals + (factor == 1e-6), unit

    @cached_property
    def npv_scale(self) -> tuple[float, int, str]:
        """Factor, decimals and unit for what the options of a market are worth."""
        return self.choose_column_scale(
            max(abs(end) for option in self.others for end in self.get_gain_distribution(option).range)
        )

    def format_amount(self, value: float) -> str:
        """An amount of money with its unit, without its sign."""
        return format_money(value, self.currency)

    def format_preset_name(self, behaviour: str) -> str:
        """Name of a behaviour, as it stands in a sentence."""
        return _(_PRESET_LABELS[behaviour]) if behaviour in _PRESET_LABELS else behaviour

    def format_key(self, key: str) -> str:
        """A key of the map as people would write it."""
        return key.replace("_", " ")


def format_signed(value: float, decimals: int = 0) -> str:
    """Number with its sign; plain 0 if it rounds to that."""
    text = f"{abs(value):,.{decimals}f}"
    if not any(digit in text for digit in "123456789"):
        return "0"
    return f"{_MINUS if value < 0 else '+'}{text}"
