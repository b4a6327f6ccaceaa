"""The visit steps from which the drawings count customers, either saved by a run or simulated again."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace

import numpy as np
import polars as pl

from journeysim.answer import Run
from journeysim.answer.replay import is_of_earlier_version
from journeysim.branch import list_open_days, list_warm_up_days
from journeysim.experience import SATISFIED_THRESHOLD
from journeysim.language import _
from journeysim.market import MarketOption, apply_parameter_sample
from journeysim.running import replay_branch_steps
from journeysim.scenario import Option, Scenario
from journeysim.statistics import Samples, paired_difference

_MAX_VISITS = 120_000
"""Number of visits above which further replications are left out, to keep drawing fast."""
_VISITS_PER_CASE_DAY = 1_000
"""Visits that take as long to simulate as one day of a map with multi-visit cases, which runs day by day."""
_MIN_REPLICATIONS = 4
"""Number of replications that are used however many visits they have, so that options can be compared."""
_MARKET_DAYS = 28
"""Calendar days of a market that are simulated again if every case ends on the day on which it begins."""
_COLUMNS = (
    "day", "date", "visit_id", "case_id", "segment", "need", "step", "touchpoint", "queue", "joined_min",
    "started_min", "ended_min", "outcome", "score", "visit_score", "case_outcome",
)  # fmt: skip


@dataclass(frozen=True)
class StepSample:
    """A sample of the simulated journey steps of one what-if option.

    The sample comes from the first replications of a run.
    """

    option: Option
    steps: pl.DataFrame  # the columns of `Run.steps` that the drawings need
    replications: int
    days: int  # open days in each replication


def find_largest_branch(scenario: Scenario) -> int:
    """Return the index of our bank's open branch with the most customers in the baseline."""
    market = scenario.baseline_option.market
    branches = () if market is None else market.banks[0].branches
    sizes = [branch.customers if branch.journey.arrivals.scale else -1 for branch in branches]
    return sizes.index(max(sizes)) if sizes else 0


def select_largest_branch(scenario: Scenario, option: Option) -> Option:
    """Return the option with its branch settings taken from our bank's largest branch."""
    if option.market is None or not (index := find_largest_branch(scenario)):
        return option
    journey = option.market.banks[0].branches[index].journey
    days = list_open_days(journey, option.market.first_day, len(option.days))
    return replace(option, journey=journey, days=days or option.days)


def has_step_sample(run: Run) -> bool:
    """Return whether a simulation run's visit steps were saved or can be simulated again.

    A saved run does not contain its custom rules in a form that can be executed.
    """
    return _has_steps_of_one_branch(run) or not run.has_own_rules


def _has_steps_of_one_branch(run: Run) -> bool:
    return run.has_steps and run.scenario.baseline_option.branches == 1


def can_use_saved_steps(run: Run) -> bool:
    """Return whether a run saved the steps that the drawings need, so that it need not be simulated again."""
    return _has_steps_of_one_branch(run) and (run.has_own_rules or set(_COLUMNS) <= set(run.steps.columns))


def describe_replay(run: Run) -> list[str]:
    """Return a warning if the drawings simulate a run of another version again."""
    warning = _("This run was saved by another version and simulated again, so the figures may differ.")
    is_replayed = has_step_sample(run) and not can_use_saved_steps(run)
    return [warning] if is_replayed and is_of_earlier_version(run) else []


def sample_steps(run: Run, option: Option) -> StepSample:
    """Return the steps of the customer visits simulated for a what-if option.

    The steps are simulated again if the run did not save them.

    Without a market, the simulated steps are those of the run. With a market, only the first weeks at the
    branch are simulated, using the assumptions that the run sampled for each replication. Of several
    branches, only the largest is simulated.
    """
    # A report draws both pictures, so the sample is cached on the run, as its own tables are.
    cached: dict[str, StepSample] = vars(run).setdefault("_step_samples", {})
    if option.name not in cached:
        cached[option.name] = _collect_steps(run, option)
    return cached[option.name]


def _collect_steps(run: Run, option: Option) -> StepSample:
    options = tuple(select_largest_branch(run.scenario, each) for each in run.scenario.options)
    scenario, option = replace(run.scenario, options=options), select_largest_branch(run.scenario, option)
    is_saved = can_use_saved_steps(run)
    days = len(option.days) if is_saved or option.market is None else _count_market_days(scenario)
    visits = days * max(run.baseline.metrics["visits_per_day"].mean, 1.0)
    baseline = scenario.baseline_option
    if not is_saved and list_warm_up_days(baseline.journey, baseline.days[0]):
        visits += days * _VISITS_PER_CASE_DAY
    count = min(run.scenario.replications, max(_MIN_REPLICATIONS, int(_MAX_VISITS / visits)))
    if is_saved:
        steps = run.steps.filter(pl.col("option") == option.name, pl.col("replication") < count)
        if "case_outcome" not in steps.columns:
            steps = steps.with_columns(case_outcome=pl.lit(None, pl.String))
    else:
        steps = pl.concat(
            replay_branch_steps(*_remove_market(scenario, option, number, days), number).with_columns(
                replication=pl.lit(number, pl.Int64)
            )
            for number in range(count)
        )
    return StepSample(option, steps.select("replication", *_COLUMNS), count, days)


def _count_market_days(scenario: Scenario) -> int:
    """Return how many business days to simulate to collect sample visits for a diagram.

    A run with a customer market needs 4 weeks, or enough days to see whole multi-visit cases.
    """
    baseline = scenario.baseline_option
    first = baseline.days[0]
    weeks = sum((day.date - first.date).days < _MARKET_DAYS for day in baseline.days)
    return min(len(baseline.days), max(weeks, 3 * len(list_warm_up_days(baseline.journey, first))))


def _remove_market(
    scenario: Scenario, option: Option, replication: int, days: int
) -> tuple[Scenario, Option]:
    """Return copies of a scenario and a what-if option that simulate only the branch.

    The customer market is removed. The copies use one replication's sampled assumptions.
    """
    if option.market is None:
        return scenario, option
    options = list({each.name: each for each in (scenario.baseline_option, option)}.values())
    in_market = [MarketOption(each.name, each.market, each.behaviour) for each in options if each.market]
    sampled, _drawn = apply_parameter_sample(in_market, 0, scenario.seed, replication, scenario.worlds)
    last_day = scenario.baseline_option.days[days - 1].date
    alone = tuple(
        replace(
            each,
            journey=drawn.market.banks[0].branches[find_largest_branch(scenario)].journey,
            behaviour=drawn.behaviour,
            days=tuple(day for day in each.days if day.date <= last_day) or each.days[:1],
            market=None,
        )
        for each, drawn in zip(options, sampled, strict=True)
    )
    return replace(scenario, options=alone), alone[-1]


@dataclass(frozen=True)
class ReplicatedValue:
    """A simulated quantity, with its overall value and its value in each replication or recorded day."""

    value: float  # over all replications; NaN if nothing was observed
    samples: Samples

    def differs_from(self, other: ReplicatedValue) -> bool:
        """Return whether this measurement differs significantly from another.

        The difference is significant if the 95% confidence interval of the paired difference excludes 0.
        """
        difference = paired_difference(self.samples, other.samples)
        return difference.low > 0 or difference.high < 0

    def scale(self, factor: float) -> ReplicatedValue:
        """Return a copy with the estimate and all its samples multiplied by ``factor``."""
        return ReplicatedValue(self.value * factor, self.samples.with_values(self.samples.values * factor))


def measure_mean(
    table: pl.DataFrame, value: pl.Expr, replications: int, weight: pl.Expr | None = None
) -> ReplicatedValue:
    """Return the mean of an expression over the rows of a table, ignoring nulls.

    The mean of a condition is the share of rows that meet the condition.
    """
    rows = table.select(
        "replication", value=value.cast(pl.Float64), weight=pl.lit(1.0) if weight is None else weight
    ).drop_nulls()
    numbers, weights = rows["replication"].to_numpy(), rows["weight"].to_numpy()
    sums = np.bincount(numbers, rows["value"].to_numpy() * weights, replications)
    counts = np.bincount(numbers, weights, replications)
    means = np.divide(sums, counts, out=np.full(replications, np.nan), where=counts > 0)
    return ReplicatedValue(float(sums.sum() / counts.sum()) if rows.height else math.nan, Samples.of(means))


IS_UNHAPPY = pl.col("score") < SATISFIED_THRESHOLD
"""Whether a customer is unhappy with a step; null if the step has no score."""
