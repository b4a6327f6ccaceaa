"""The part of a run's record of cases from which the drawings count customers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import polars as pl

from journeysim.answer.records.replaying import LEDGER, Excerpt, Records, replay_records
from journeysim.answer.renewal import NEW_PICTURE_WARNING, renew_run
from journeysim.answer.replay import is_of_earlier_version
from journeysim.answer.run_result import Run
from journeysim.branch.cases.warm_up import list_warm_up_days
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.model.plan import compile_map
from journeysim.language import _
from journeysim.market.settings import DateRange, MarketBranch, add_months
from journeysim.market.timing import find_timing
from journeysim.migration.runs import has_time_costs, may_be_replayed
from journeysim.report.drawing.counting.saved_steps import convert_steps_to_ledger
from journeysim.report.drawing.counting.time_costs import flag_slow_parts
from journeysim.running.execution import Execution
from journeysim.running.kept_weeks import find_pictured_weeks, find_weeks_of_steps, list_acting_dates
from journeysim.running.outcome import get_run_header
from journeysim.running.reuse.lookup import Reuse
from journeysim.scenario.scenario import Option, Scenario
from journeysim.utils.units import ONE_DAY

_MAX_VISITS = 120_000
"""Number of visits above which further replications are left out, to keep drawing fast."""
_USUAL_STEPS = 4
"""A visit of more steps counts as several, because it is scored again after each of them."""
_VISITS_PER_CASE_DAY = 1_000
"""The visits that each day of a map with multi-visit cases counts for, besides its own."""
_EARLIER_DAY_SHARE = 0.25
"""The work of a day that only leads up to the sampled weeks, as a share of one that is recorded."""
_MIN_REPLICATIONS = 4
"""Number of replications from which options are compared by replication, even if the run has more."""
_MAX_MARKET_VISITS, _MIN_MONTHS, _MAX_MONTHS = 50_000, 3, 12
_MAX_PERIOD_VISITS = 500_000
_TYPICAL_METRICS = ("wait_mean_min", "service_mean_min", "good_visits_fraction")
_BATCHES = 8
"""Number of periods into which a small sample is divided, so that options can be compared."""


@dataclass(frozen=True)
class CaseSample:
    """The ledger of one option's first replications or, in a market, of a typical one's first months."""

    option: Option  # with the map of the largest branch
    ledger: pl.DataFrame  # see `build_ledger_table`; also has ``replication`` and ``batch``
    batches: int  # the replications or periods by which options are paired
    replications: int
    months: int  # 0 without a market
    weeks: DateRange | None  # the part of a simulated year that it covers; None for all days, or a market
    is_reproduced: bool = True  # false if simulating the run again gave other results than it has stored

    @property
    def dates(self) -> DateRange | None:
        """The dates that the ledger covers, or None if they are all those of the run's tables."""
        market = self.option.market
        if market is None or self.months == market.months:
            return self.weeks
        return DateRange(market.start_date, add_months(market.start_date, self.months) - ONE_DAY)


def find_largest_branch(scenario: Scenario) -> int:
    """Return the index of our bank's open branch with the most customers in the baseline."""
    branches = scenario.baseline_option.our_branches
    sizes = [branch.customers if branch.journey.arrivals.volume_factor else -1 for branch in branches]
    return sizes.index(max(sizes)) if sizes else 0


def get_drawn_branch(scenario: Scenario, option: Option) -> MarketBranch | None:
    """Return an option's largest branch, or None without a market."""
    return option.market.banks[0].branches[find_largest_branch(scenario)] if option.market else None


def select_largest_branch(scenario: Scenario, option: Option) -> Option:
    """Return the option with its branch settings taken from our bank's largest branch."""
    if option.market is None or not (index := find_largest_branch(scenario)):
        return option
    journey = option.market.banks[0].branches[index].journey
    days = list_open_days(journey, option.market.start_date, len(option.days))
    return replace(option, journey=journey, days=days or option.days)


def keep_drawn_option(scenario: Scenario, option: Option) -> Scenario:
    """Return as much of a scenario as the picture of one option needs: that and the baseline.

    The baseline alone needs no NPV. A stopping rule needs all options, to stop where a run would.
    """
    if scenario.stop_rule is not None:
        return scenario
    options = [each for each in scenario.options if each.name in (scenario.baseline, option.name)]
    kept = scenario.with_options("", options)
    settings = {**kept.settings, "scenario": scenario.name}
    return replace(
        kept, name=scenario.name, settings=settings, has_break_even=False, _has_npv=len(options) > 1
    )


def has_case_sample(run: Run) -> bool:
    """Return whether a run saved its steps or can be simulated again, which custom rules prevent."""
    return _uses_saved_steps(run) or not run.has_own_rules


def _uses_saved_steps(run: Run) -> bool:
    """Return whether the run has steps of one branch that a replay might not reproduce."""
    is_saved = run.has_steps and run.scenario.baseline_option.branches == 1
    return is_saved and (run.has_own_rules or is_of_earlier_version(run))


def _may_be_reproduced(run: Run) -> bool:
    """Return whether a replay is worth trying before a run's saved steps are used."""
    return not run.has_own_rules and may_be_replayed(get_run_header(run).results)


def _needs_new_simulation(run: Run) -> bool:
    return is_of_earlier_version(run) and has_case_sample(run) and not _uses_saved_steps(run)


def choose_drawn_run(run: Run) -> Run:
    """Return the run from which a drawing takes all its figures, which is new if its cases would be."""
    return renew_run(run) if _needs_new_simulation(run) else run


def describe_replay(run: Run) -> list[str]:
    """Return a warning if the drawings show a new simulation in place of a saved run, given either."""
    return [_(NEW_PICTURE_WARNING)] if NEW_PICTURE_WARNING in run.notes or _needs_new_simulation(run) else []


def sample_cases(run: Run, options: Sequence[Option]) -> list[CaseSample]:
    """Return the cases of some options, which are cached on the run as its own tables are."""
    weeks = find_weeks_of_steps(run) if _uses_saved_steps(run) else find_pictured_weeks(run.scenario, options)
    cached: dict[str, CaseSample] = vars(run).setdefault("_case_samples", {}).setdefault(weeks, {})
    if missing := [option for option in options if option.name not in cached]:
        cached.update((each.option.name, each) for each in _collect_samples(run, missing, weeks))
    return [cached[option.name] for option in options]


def _estimate_work(run: Run, weeks: DateRange | None) -> float:
    """Return the work of sampling one replication, as a number of usual visits."""
    baseline = run.scenario.baseline_option
    days = sum(weeks is None or day.date in weeks for day in baseline.days)
    daily = max(run.baseline.metrics["visits_per_day"].mean, 1.0)
    daily *= max(compile_map(baseline.journey).steps_per_visit / _USUAL_STEPS, 1.0)
    if baseline.market is not None or not list_warm_up_days(baseline.journey, baseline.days[0]):
        return days * daily
    earlier_days = sum(weeks is not None and day.date < weeks.first for day in baseline.days)
    return (days + _EARLIER_DAY_SHARE * earlier_days) * (daily + _VISITS_PER_CASE_DAY)


def _collect_samples(run: Run, options: Sequence[Option], weeks: DateRange | None) -> Iterator[CaseSample]:
    scenario, baseline = run.scenario, run.scenario.baseline_option
    visits = _estimate_work(run, weeks)
    months = 0 if baseline.market is None else baseline.market.months
    count = min(scenario.replications, max(1, int(_MAX_VISITS / visits)))
    ledgers, is_reproduced = list[pl.DataFrame](), False
    if not _uses_saved_steps(run) or _may_be_reproduced(run):
        sampled_months = _count_sampled_months(scenario, months, visits) if months else 0
        replications = [_find_typical_replication(run)] if months else range(count)
        excerpt = Excerpt(tuple(each.name for each in options), sampled_months, weeks)
        ledgers, is_reproduced = _replay_ledgers(run, excerpt, replications)
    if _uses_saved_steps(run) and not is_reproduced:
        if not has_time_costs(get_run_header(run).results):
            options = [_drop_time_costs(option) for option in options]
        ledgers, is_reproduced = _convert_saved_steps(run, options, count, weeks), True
    elif months:
        count, months = 1, sampled_months
    batch, batches = pl.col("replication"), count
    if count < min(scenario.replications, _MIN_REPLICATIONS) or (count == 1 and run.recorded_days):
        # The day on which a case begins is the same in all options.
        days = len(baseline.days) * (months / baseline.market.months if baseline.market else 1)
        span = baseline.days[max(int(days) - 1, 0)].number - baseline.days[0].number + 1
        if weeks is not None:
            span = (weeks.last - weeks.first).days + 1
        batches = min(_BATCHES, span)
        batch = (pl.col("day") * batches // span).clip(0, batches - 1)
        if _has_period(scenario):
            batch = pl.col("day") % batches  # a temporary change within one batch would pass for noise
    for option, ledger in zip(options, ledgers, strict=True):
        largest = select_largest_branch(scenario, option)
        flagged = flag_slow_parts(ledger, largest.journey, largest.behaviour)
        batched = flagged.with_columns(batch=batch)
        yield CaseSample(largest, batched, batches, count, months, weeks, is_reproduced)


def _drop_time_costs(option: Option) -> Option:
    """Return an option whose days cost no satisfaction, so that saved ratings are drawn as they are."""
    effort = option.behaviour.effort.model_copy(update={"time": 0.0})
    return replace(option, behaviour=option.behaviour.model_copy(update={"effort": effort}))


def _convert_saved_steps(
    run: Run, options: Sequence[Option], replications: int, weeks: DateRange | None
) -> list[pl.DataFrame]:
    """Return each option's ledger of the first replications, in which days count from that of the steps."""
    skipped_days = (weeks.first - run.scenario.baseline_option.first_date).days if weeks else 0
    steps = run.steps.filter(pl.col("replication") < replications).with_columns(pl.col("day") - skipped_days)
    rates_whole_cases = "good_cases_fraction" in run.baseline.metrics
    return [
        convert_steps_to_ledger(
            steps.filter(option=each.name), each.journey, each.behaviour, rates_whole_cases=rates_whole_cases
        )
        for each in options
    ]


def _has_period(scenario: Scenario) -> bool:
    """Return whether the drawn branch has a period, or a change that begins, ends or fades."""
    for option in scenario.options:
        if option.simulates_year and list_acting_dates(option, scenario.baseline_option):
            return True
        if option.market is not None:
            timing = find_timing(option, scenario.baseline_option).branches[find_largest_branch(scenario)]
            if option.market.period or timing.begins_late or not timing.is_steady:
                return True
    return False


def _count_sampled_months(scenario: Scenario, months: int, visits: float) -> int:
    """Return how many of a market's months to replay. With a period, the first cannot stand for the rest.

    Beyond `_MAX_PERIOD_VISITS`, a slide's rows and the shape of its curve still cover only the first months.
    """
    most_months, most_visits = (
        (months, _MAX_PERIOD_VISITS) if _has_period(scenario) else (_MAX_MONTHS, _MAX_MARKET_VISITS)
    )
    return min(months, most_months, max(_MIN_MONTHS, int(months * most_visits / visits)))


def _find_typical_replication(run: Run) -> int:
    """Return the market's replication that is nearest to the baseline's mean times and satisfaction.

    Each has its own demand and service times, so another one could have half the run's waits.
    """
    rows = run.metrics.filter(
        pl.col("metric").is_in(_TYPICAL_METRICS), option=run.scenario.baseline, scope="all", month=0
    )
    value = pl.col("value").fill_nan(None)
    distance = ((value - value.mean()) ** 2 / value.var()).fill_nan(0).over("metric")
    distances = rows.with_columns(distance=distance).group_by("replication").agg(pl.sum("distance").round(6))
    return int(next(iter(distances.sort("distance", "replication")["replication"]), 0))


def _replay_ledgers(
    run: Run, excerpt: Excerpt, replications: Sequence[int]
) -> tuple[list[pl.DataFrame], bool]:
    """Return each option's ledger of the largest branch, and whether the replay reproduced the run."""
    received: list[Records] = []
    execution = Execution(jobs=1, reuse=Reuse.unless_disabled(run.folder, is_wanted=run.folder is not None))
    replay_records(
        run,
        None,
        received.append,
        execution,
        replications=replications,
        may_differ=True,
        excerpt=excerpt,
    )
    received.sort(key=lambda records: records.replications.start)
    branch, ledgers = get_drawn_branch(run.scenario, run.scenario.baseline_option), []
    for name in excerpt.options:
        parts = (records.read(LEDGER) for records in received if records.option == name)
        ledger = pl.concat([part for part in parts if part is not None] or [pl.DataFrame()], rechunk=True)
        if branch is not None and "branch" in ledger.columns:
            ledger = ledger.filter(branch=branch.name).drop("branch")
        ledgers.append(ledger)
    return ledgers, excerpt.weeks is not None or all(records.belongs_to(run, ()) for records in received)
