"""What to do with a yearly sum: the changes that together bring most for it."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import chain, count
from pathlib import Path
from typing import Any

import numpy as np

from journeysim.answer import (
    ALL_VISIT_SERVICE_LEVEL,
    MIN_CUSTOMER_CHANGE,
    SERVICE_LEVEL,
    Adviser,
    OptionComparer,
    Run,
    add_full_stop,
    amount,
    count_open_days_per_year,
    format_currency,
    get_programme_cost,
    run_scenario,
    serialise_difference,
)
from journeysim.errors import InputError, Problem
from journeysim.journey import (
    MAX_NAME_LENGTH,
    Loc,
    format_day_key,
    format_span,
    join_path,
    overlaps_any,
    split_path,
)
from journeysim.language import (
    Language,
    _,
    gettext_noop,
    join_sentences,
    lazy_format,
    translate_plural,
    use_language,
)
from journeysim.market import MONTHS_PER_YEAR, NPV_MONTHS
from journeysim.running import DEFAULT_EXECUTION, Execution
from journeysim.scenario import Option, Scenario, derive_fresh_seed
from journeysim.search.golden_point import check_baseline_period
from journeysim.search.parameters import ParameterKind
from journeysim.search.perturbations import (
    compute_annual_staff_costs,
    compute_improvement_cost,
    list_improvements,
    parse_improvement_costs,
)
from journeysim.search.ranking import (
    build_comparison_scenario,
    check_replications,
    claim_unique_name,
    describe_confirmation,
    for_a_year,
    get_metric_samples,
    get_scenario_label,
    serialise_folder,
    usual_metric,
)
from journeysim.search.staffing import ExtraShift, propose_extra_shifts
from journeysim.statistics import Difference, paired_difference
from journeysim.units import FloatArray

_DEFAULT_REPLICATIONS, _MARKET_REPLICATIONS = 10, 4
"""Of every combination that is tried."""
_BATCH_SIZE = 6
"""Combinations that are tried side by side, once each change alone is known."""
_MAX_EXTRA_SHIFTS = 4
"""Kinds of hours that are tried for one more person, the worst first."""
_MIN_GAIN_SHARE = 0.001
"""Share of all customers whom a change must bring into time to be worth a line."""
_PROGRAMMES_PATH = "market.programmes"
_GAIN_UNITS = {
    "worth_3_years": gettext_noop("worth over 3 years"),
    "customers_end": gettext_noop("customers"),
}
_WAIT_REDUCING_KINDS = (ParameterKind.SERVICE, ParameterKind.FAILS)
"""Improvements whose effect is sure enough to spend money on: they shorten waits."""


@dataclass(frozen=True, eq=False)
class Change:
    """One thing that could be done.

    Parameters
    ----------
    name : in the planner's words.
    entry : what an option of a scenario file would say.
    cost_is_assumed : whether the planner never named its price.
    programme_cost : what its programmes add to the baseline's annual cost, as simulated.
    """

    name: str
    entry: Mapping[str, Any] = field(repr=False)
    cost_is_assumed: bool = False
    programme_cost: float = 0.0

    @property
    def places(self) -> list[Loc]:
        """Where it changes the map."""
        return [tuple(path) for path in self.paths]

    @property
    def paths(self) -> list[list[str]]:
        """The parts of the same places, as lists."""
        return [split_path(path) for path in (*self.entry.get("set", ()), *self.entry.get("remove", ()))]

    @property
    def half_life_months(self) -> float | None:
        """After how long half of what staff learn is forgotten; None: never, or they learn nothing."""
        half_life: float | None = self.entry.get("half_life_months")
        return half_life

    @property
    def teaches(self) -> bool:
        """Whether it changes how staff work, which may fade."""
        return any(path[-1] in ("attentive", "time_factor") for path in self.paths)

    def fits(self, other: Change) -> bool:
        """Whether both can be done: neither changes what the other does, nor how long it is remembered."""
        fade_alike = self.half_life_months == other.half_life_months or not (self.teaches and other.teaches)
        return fade_alike and not any(overlaps_any(place, other.places) for place in self.places)


Combination = tuple[Change, ...]


@dataclass(frozen=True)
class Step:
    """A change that is worth its money, with what it and all before it bring on fresh luck.

    Parameters
    ----------
    change : that comes on top.
    cost : a year, of all until here.
    gain : of all until here over the baseline: worth over three years or customers, with a market; else
        customers a year who are served in time.
    """

    change: Change
    cost: float
    gain: Difference


@dataclass(frozen=True)
class Spending:
    """The answer.

    Parameters
    ----------
    budget : a year.
    tried : number of combinations that were simulated.
    steps : changes in the order of what they bring for their cost; none where nothing that helps fits.
    run : the baseline and each step on fresh luck; None without any.
    cheapest : the cheapest change that helps and its yearly cost, where it is above the budget.
    language : of its texts; None: that spoken where they are read.
    """

    scenario: Scenario = field(repr=False)
    budget: float
    tried: int
    steps: tuple[Step, ...] = ()
    run: Run | None = field(default=None, repr=False)
    cheapest: tuple[Change, float] | None = None
    language: Language | None = None

    @property
    def cost(self) -> float:
        """Yearly cost of all steps."""
        return self.steps[-1].cost if self.steps else 0.0

    @property
    def currency(self) -> str:
        """Of all amounts; may be empty."""
        with use_language(self.language):
            return format_currency(self.scenario.baseline_option.journey.currency)

    @property
    def metric(self) -> str:
        """By which changes are judged."""
        return usual_metric(self.scenario)

    @property
    def replications(self) -> int:
        """Of every combination that was tried."""
        return self.scenario.replications

    @property
    def unit(self) -> str:
        """What the gains of the steps are."""
        with use_language(self.language):
            return _(_GAIN_UNITS.get(self.metric, gettext_noop("in time a year")))


def spend(
    scenario: Scenario | str | Path,
    budget: float,
    *,
    replications: int | None = None,
    fresh: int | None = None,
    costs: Iterable[str] = (),
    name: str | None = None,
    execution: Execution = DEFAULT_EXECUTION,
    language: Language | None = None,
) -> Spending:
    """Find the changes that together bring most for a yearly sum.

    Parameters
    ----------
    scenario : loaded, or a file. Its baseline is improved, among others by its own options.
    budget : a year, in the map's currency; > 0.
    replications : of every combination, >= 2; None: 4 with a market, 10 without.
    fresh : replications on which the best is estimated again, >= 2; None: the scenario's.
    costs : of improvements, in place of the default ones; see `parse_improvement_costs`.
    name : what messages call the scenario; None: its file as given, or its name.
    execution : seed, processes, folder and progress; the run on fresh luck is kept.
    language : of the texts, and of names that the search gives; None: that spoken.

    Raises
    ------
    InputError
        The scenario or a cost is wrong, or staff costs nothing, so that any sum would buy everybody.

    Notes
    -----
    Tried are the scenario's own options, one more person where and when most people wait, quicker
    service and fewer failures, each on top of what was taken before and under the same luck. Taken is
    what brings most for its cost, until nothing fits that helps. One dear change may bring more than several
    cheap ones: the best of all combinations that were tried is the answer, with its numbers from fresh luck.
    Programmes are tried only as the scenario's options have them, since their effects are assumptions.
    """
    file = get_scenario_label(scenario, name)
    prepared = execution.prepared(scenario)
    confirming = prepared.overridden(fresh, derive_fresh_seed(prepared.seed, "budget"))
    # In one and the same world a few replications tell changes apart; the best is then tried in many worlds.
    default_replications = (
        _DEFAULT_REPLICATIONS if prepared.baseline_option.market is None else _MARKET_REPLICATIONS
    )
    loaded = prepared.with_worlds("none").overridden(replications or default_replications)
    min_replications = min(loaded.replications, confirming.replications)
    if problems := [
        *check_budget(budget),
        *check_baseline(prepared, file),
        *check_replications(min_replications),
    ]:
        raise InputError(problems)
    with use_language(language), execution.workers():
        improvements = tuple(_list_improvement_changes(loaded, costs))
        scenario_changes = _list_scenario_changes(loaded, _price_programmes(confirming, execution))
        search = _BudgetSearch(loaded, budget, (*scenario_changes, *improvements), execution)
        best = search.find_best()
        if not best:
            cheapest = search.find_cheapest_over_budget()
            return Spending(loaded, budget, search.simulated_count, cheapest=cheapest, language=language)
        execution.watchers.begin(
            lambda: _("again {where}, {n} replications").format(
                where=describe_confirmation(prepared), n=confirming.replications
            )
        )
        stages = [best[: number + 1] for number in range(len(best))]
        label = _("{sum} a year").format(sum=f"{budget:,.0f}")
        run = run_scenario(
            _build_combination_scenario(confirming, label, stages, full_combination=best),
            replace(execution, replications=None, seed=None),
        )
    baseline, *results = _compute_objective_values(run, search.metric)
    steps = [
        Step(stage[-1], search.compute_cost(stage), paired_difference(values, baseline))
        for stage, values in zip(stages, results, strict=True)
    ]
    # What brought something beside others by luck alone is left out.
    last = steps.index(max(steps, key=lambda step: step.gain.difference))
    return Spending(loaded, budget, search.simulated_count, tuple(steps[: last + 1]), run, language=language)


def check_budget(budget: float) -> Iterator[Problem]:
    """What is wrong with a sum to spend."""
    if not 0 < budget < math.inf:
        yield Problem("--budget", 0, 0, "", "a sum above 0 is required", f"{budget:g}", "30000")


def check_baseline(scenario: Scenario, file: str) -> Iterator[Problem]:
    """What makes any budget senseless."""
    option = scenario.baseline_option
    yield from check_baseline_period(option, file)
    free = [name for name, group in option.journey.staff.items() if not group.cost_per_hour]
    free = [name for name in free if option.journey.staff[name].kind == "person"]
    if free:
        problem = lazy_format("without a cost any sum would buy any number of {}", free[0])
        yield Problem(file, 0, 0, f"staff.{free[0]}.cost_per_hour", problem, "", "cost_per_hour: 25")


class _BudgetSearch:
    """Adds one change after the other, as long as the money lasts and something helps."""

    def __init__(
        self, scenario: Scenario, budget: float, changes: Sequence[Change], execution: Execution
    ) -> None:
        self.metric = usual_metric(scenario)
        self._scenario, self._budget = scenario, budget
        self._execution = replace(execution, out=None, replications=None, seed=None)
        self._changes = changes
        self._options: dict[Combination, Option] = {(): scenario.baseline_option}
        self._results: dict[Combination, FloatArray] = {}
        self._last_returns: dict[str, float] = {}
        """What each change last brought for its cost; it seldom brings more once others are made."""

    @property
    def simulated_count(self) -> int:
        """Number of combinations that were simulated."""
        return len(self._results.keys() - {()})

    def find_best(self) -> Combination:
        """The changes to make, in the order of what they bring for their cost; () where nothing helps."""
        taken: Combination = ()
        while extended := self._add_best_change(taken):
            taken = extended
        if not taken:
            return taken
        affordable = [
            combination
            for combination in self._results
            if self.compute_cost(combination) <= self._budget
            and self._is_improvement(combination, combination[:-1])
        ]
        return max([taken, *affordable], key=lambda combination: float(self._results[combination].mean()))

    def compute_cost(self, combination: Combination) -> float:
        """Extra cost a year."""
        planned = _compute_annual_cost(self._options[combination]) - _compute_annual_cost(self._options[()])
        return planned + sum(change.programme_cost for change in combination)

    def find_cheapest_over_budget(self) -> tuple[Change, float] | None:
        """The cheapest change that helps; called where none of those within the budget did."""
        above = [
            combination for combination in self._options if combination and combination not in self._results
        ]
        for combination in sorted(above, key=self.compute_cost):
            self._simulate([combination])
            if self._is_improvement(combination, ()):
                return combination[0], self.compute_cost(combination)
        return None

    def _add_best_change(self, taken: Combination) -> Combination:
        """With the change that brings most for its cost beside those taken; () where none that helps fits."""
        extended = [
            (*taken, change)
            for change in (*self._changes, *self._propose_extra_shifts(self._options[taken]))
            if change not in taken and all(change.fits(other) for other in taken)
        ]
        pending = [
            added for added in self._filter_feasible(extended) if self.compute_cost(added) <= self._budget
        ]
        pending.sort(key=lambda combination: -self._get_expected_return(combination))
        best: Combination = ()
        while pending and (
            not best or self._get_expected_return(pending[0]) > self._get_expected_return(best)
        ):
            untried = sum(self._get_expected_return(combination) == math.inf for combination in pending)
            batch, pending = pending[: untried or _BATCH_SIZE], pending[untried or _BATCH_SIZE :]
            self._simulate(batch)
            for combination in batch:
                gain = self._results[combination] - self._results[taken]
                cost = self.compute_cost(combination) - self.compute_cost(taken)
                helps = self._is_improvement(combination, taken)
                self._last_returns[combination[-1].name] = (
                    float(gain.mean()) / max(cost, 1.0) if helps else 0.0
                )
                if helps and (
                    not best or self._get_expected_return(combination) > self._get_expected_return(best)
                ):
                    best = combination
        return best

    def _get_expected_return(self, combination: Combination) -> float:
        return self._last_returns.get(combination[-1].name, math.inf)

    def _is_improvement(self, combination: Combination, reference: Combination) -> bool:
        """Whether a combination is probably ahead; fresh luck decides later."""
        gain = self._results[combination] - self._results[reference]
        in_market = self._scenario.baseline_option.market is not None
        min_gain = 0.0 if in_market else _MIN_GAIN_SHARE * float(self._results[()].mean())
        return float(gain.mean()) > max(min_gain, float(gain.std(ddof=1)) / math.sqrt(len(gain)))

    def _filter_feasible(self, combinations: Sequence[Combination]) -> list[Combination]:
        """Those that make a map that can be run, and turn nobody away whose worth is not known."""
        try:
            self._load_options(combinations)
        except InputError:
            for combination in combinations:
                with suppress(InputError):
                    self._load_options([combination])
        return [combination for combination in combinations if combination in self._options]

    def _load_options(self, combinations: Sequence[Combination]) -> None:
        today = self._options[()]
        loaded = _build_combination_scenario(self._scenario, "budget", combinations)
        for combination, option in zip(combinations, loaded.options[1:], strict=True):
            if today.market is not None or option.expected_beside(today).turned_away < MIN_CUSTOMER_CHANGE:
                self._options[combination] = option

    def _simulate(self, combinations: Sequence[Combination]) -> None:
        """Run them side by side, and the baseline, from which follows who comes."""
        n = len(combinations)
        self._execution.watchers.begin(
            lambda: translate_plural("{n} change side by side", "{n} changes side by side", n).format(n=n)
        )
        together = [(), *combinations]
        options = [replace(self._options[each], name=str(number)) for number, each in enumerate(together)]
        run = run_scenario(self._scenario.with_options("budget", options, baseline="0"), self._execution)
        self._results.update(zip(together, _compute_objective_values(run, self.metric), strict=True))

    def _propose_extra_shifts(self, option: Option) -> list[Change]:
        """One more person where and when most people wait."""
        if option.branches > 1:
            return []
        groups = option.journey.staff
        worst = sorted(
            propose_extra_shifts(self._scenario, option, self._execution),
            key=lambda extra_shift: -extra_shift.late_per_hour / groups[extra_shift.group].cost_per_hour,
        )
        return [_build_extra_shift_change(option, extra_shift) for extra_shift in worst[:_MAX_EXTRA_SHIFTS]]


def _compute_annual_cost(option: Option) -> float:
    """Cost of staff and option a year; what is paid once is spread over the three years of its worth."""
    groups = chain.from_iterable(costs.values() for costs in compute_annual_staff_costs(option).values())
    return math.fsum(groups) + option.cost_per_year + option.cost_once * MONTHS_PER_YEAR / NPV_MONTHS


def _build_extra_shift_change(option: Option, extra_shift: ExtraShift) -> Change:
    """A person who comes in addition to the roster."""
    shifts, hours = option.journey.staff[extra_shift.group].shifts or {}, format_span(extra_shift.hours)
    extra = next(name for number in count(1) if (name := f"extra {number}") not in shifts)
    shift = {"people": 1, "on": extra_shift.on, "hours": hours}
    name = _("One more at {group}, {days} {hours}").format(
        group=extra_shift.group, days=format_day_key(extra_shift.on), hours=hours
    )
    return Change(name, {"set": {join_path("staff", extra_shift.group, "shifts", extra): shift}})


def _price_programmes(scenario: Scenario, execution: Execution) -> dict[str, float]:
    """Return the extra annual cost of programmes, for each option that changes them.

    It depends on how many customers leave or recommend us, so it is simulated over the sampled assumptions.
    """
    today = scenario.baseline_option
    priced = [
        option
        for option in scenario.options
        if option.market and today.market and option.market.programmes != today.market.programmes
        if not option.compare_only
    ]
    if not priced:
        return {}
    execution.watchers.begin(lambda: _("the cost of programmes"))
    run = run_scenario(
        scenario.with_options("budget", [today, *priced], baseline=today.name),
        replace(execution, out=None, replications=None, seed=None),
    )
    return {
        option.name: get_programme_cost(option) - get_programme_cost(run.baseline) for option in run.options
    }


def _list_scenario_changes(scenario: Scenario, programme_costs: Mapping[str, float]) -> Iterator[Change]:
    """What the planner thought of: the scenario's other options that hold always, or from a date on.

    All are tried from the first day on: when to begin is another question.
    """
    for option in scenario.options:
        written = scenario.resolved["options"].get(option.name, {})
        if (
            option.name != scenario.baseline
            and not option.compare_only
            and "until" not in written.get("period", {})
        ):
            entry = _split_programmes(written, scenario.baseline_option)
            yield Change(option.name, entry, programme_cost=programme_costs.get(option.name, 0.0))


def _split_programmes(entry: Mapping[str, Any], baseline: Option) -> Mapping[str, Any]:
    """Return an option with a path for each of its programmes, so that it combines with other programmes."""
    changes = dict(entry.get("set", {}))
    if baseline.market is None or baseline.market.programmes or not changes.get(_PROGRAMMES_PATH):
        return entry
    by_name = {
        join_path("market", "programmes", name): each for name, each in changes.pop(_PROGRAMMES_PATH).items()
    }
    return {**entry, "set": by_name | changes}


def _list_improvement_changes(scenario: Scenario, settings: Iterable[str]) -> Iterator[Change]:
    """What `golden` tries, at the costs that it assumes."""
    option = scenario.baseline_option
    improvements = [
        improvement for improvement in list_improvements(option) if improvement.lever in _WAIT_REDUCING_KINDS
    ]
    costs = parse_improvement_costs(settings, improvements)
    by_branch = compute_annual_staff_costs(option)
    for improvement in improvements:
        cost = compute_improvement_cost(improvement, costs, by_branch[improvement.branch])
        if cost is not None:
            title = f"{improvement.title[:1].upper()}{improvement.title[1:]}"
            name = _("{name}, {detail}").format(name=title, detail=improvement.detail)
            yield Change(
                name, {"set": dict(improvement.patches), "cost_per_year": cost}, cost_is_assumed=True
            )


def _build_combination_scenario(
    scenario: Scenario, label: str, combinations: Iterable[Combination], full_combination: Combination = ()
) -> Scenario:
    """The baseline, and each combination as an option beside it; parts of ``full_combination`` are only to compare."""
    options: dict[str, dict[str, Any]] = {}
    taken, written = {scenario.baseline}, scenario.resolved["options"]
    for combination in combinations:
        title = " + ".join(change.name for change in combination)
        if len(title) > MAX_NAME_LENGTH:
            title = _("{n} changes").format(n=len(combination))
        entry: dict[str, Any] = {"description": "; ".join(change.name for change in combination), "set": {}}
        # An option of the scenario says all that it changes of the map; an improvement adds to the baseline.
        entries = [change.entry for change in combination]
        if not any(change.name in written for change in combination):
            entries.insert(0, written.get(scenario.baseline, {}))
        for changes in entries:
            entry["set"] |= changes.get("set", {})
            entry["remove"] = [*entry.get("remove", ()), *changes.get("remove", ())]
            for key in ("cost_per_year", "cost_once", "new_customers"):
                if key in changes:
                    entry[key] = entry.get(key, 0) + changes[key]
            for key in ("new_customers_come", "half_life_months"):
                if key in changes:
                    entry[key] = changes[key]
        if full_combination and combination != full_combination:
            entry["compare_only"] = True
        options[claim_unique_name(title, taken)] = entry
    return build_comparison_scenario(scenario, label, [scenario.baseline_option], options)


def _compute_objective_values(run: Run, metric: str) -> list[FloatArray]:
    """What counts, by option and replication: a metric of a market, else customers a year served in time."""
    baseline = run.scenario.baseline_option
    if baseline.market is not None:
        return list(get_metric_samples(run, metric).values())
    values = get_metric_samples(run, ALL_VISIT_SERVICE_LEVEL)
    comparer, days_per_year = OptionComparer(run), count_open_days_per_year(baseline)
    return [
        np.nan_to_num(values[option.name])
        * comparer.get_samples(comparer.get_demand_reference(option), "visits_per_day")
        * days_per_year
        for option in comparer.options
    ]


# The answer in words, and as the document that ``--json`` prints.


def budget_answer(result: Spending) -> str:
    """Return what to spend the money on, never surer than the numbers allow."""
    with use_language(result.language):
        return for_a_year(_describe_spending(result), result.scenario)


def _describe_spending(result: Spending) -> str:
    currency = f" {result.currency}" if result.currency else ""
    if result.run is None:
        if result.cheapest is None:
            return _("Keep the money: nothing that was tried is better than {baseline}.").format(
                baseline=result.scenario.baseline
            )
        change, cost = result.cheapest
        return _(
            "No change that helps costs {budget} a year or less. The cheapest one that helps: {change}, "
            "{cost} a year."
        ).format(
            budget=f"{amount(result.budget)}{currency}",
            change=change.name,
            cost=f"{amount(cost)}{currency}",
        )
    adviser = Adviser(result.run)
    option = adviser.options[len(result.steps)]
    what = result.steps[0].change.name
    if len(result.steps) > 1:
        what = _("{n} changes").format(n=len(result.steps))
    spent = _("Spend {amount} a year on {what}") if result.cost > 0 else _("{what}, at no extra cost")
    spent = spent.format(amount=f"{amount(result.cost)}{currency}", what=what)
    if adviser.has_market:
        verdict = adviser.describe_verdict(option, _("This"))
        answer = _("{spent}. {verdict}").format(spent=spent, verdict=verdict)
        details = (*adviser.describe_market_details(option), *adviser.describe_break_even(option))
        return join_sentences([add_full_stop(answer), *details])
    gain = result.steps[-1].gain
    share, before = (
        adviser.format_share(option, SERVICE_LEVEL),
        adviser.format_share(adviser.baseline, SERVICE_LEVEL),
    )
    answer = _(
        "{spent}: {share} are served within {target}, not {before}. That is {n} more customers a year "
        "({low} to {high})"
    ).format(
        spent=spent,
        share=share,
        target=adviser.target_label,
        before=before,
        n=amount(gain.difference),
        low=amount(gain.low),
        high=amount(gain.high),
    )
    return join_sentences([add_full_stop(answer), *adviser.describe_trade_off(option)])


def budget_document(result: Spending) -> dict[str, Any]:
    """Return the answer as plain data."""
    cheapest = result.cheapest
    return {
        "scenario": result.scenario.name,
        "baseline": result.scenario.baseline,
        **result.scenario.scale_document,
        "answer": budget_answer(result),
        "budget": result.budget,
        "currency": result.currency or None,
        "cost_per_year": result.cost,
        "metric": result.metric,
        "changes": [
            {
                "name": step.change.name,
                "cost_is_assumed": step.change.cost_is_assumed,
                "cost_per_year_until_here": step.cost,
                "gain_until_here": serialise_difference(step.gain),
                **{key: step.change.entry[key] for key in ("set", "remove") if key in step.change.entry},
            }
            for step in result.steps
        ],
        "cheapest_that_helps": None
        if cheapest is None
        else {"name": cheapest[0].name, "cost_per_year": cheapest[1]},
        "combinations_tried": result.tried,
        "run": None if result.run is None else serialise_folder(result.run.folder),
    }
