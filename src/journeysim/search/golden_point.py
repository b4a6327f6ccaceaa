"""The golden point: which touchpoint, improved by one notch, is worth most over three years for its cost.

Notches are ranked by unadjusted intervals, since Holm's adjustment for two dozen of them hides the best one.
The best two are therefore estimated again on fresh luck.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any, NamedTuple

from journeysim.answer import (
    NPV,
    Comparison,
    Run,
    Scorecard,
    amount,
    format_currency,
    format_name_preview,
    join_names,
    run_scenario,
    serialise_difference,
)
from journeysim.errors import InputError, Problem, raise_if_problems
from journeysim.language import Language, _, join_sentences, translate_plural, use_language
from journeysim.running import DEFAULT_EXECUTION, Execution
from journeysim.scenario import Option, Scenario, derive_fresh_seed
from journeysim.search.compatibility import accept_found_keyword
from journeysim.search.perturbations import (
    Costs,
    Improvement,
    compute_annual_staff_costs,
    compute_improvement_cost,
    list_improvements,
    parse_improvement_costs,
)
from journeysim.search.ranking import (
    build_comparison_scenario,
    build_perturbed_option,
    check_replications,
    claim_unique_name,
    compare_perturbations,
    describe_confirmation,
    earns_money,
    for_a_year,
    get_metric_samples,
    get_scenario_label,
    serialise_change,
    serialise_folder,
    sign_of,
)
from journeysim.statistics import Difference, finite_or_none, paired_difference

DEFAULT_SCREENING = 4
"""Replications of every notch: a branch has about two dozen, which takes a minute or so on two cores."""
DEFAULT_FRESH = 10
"""Replications on which the two best are estimated again."""

ANNUAL_NET_VALUE = "net_value_per_year"


class PricedImprovement(NamedTuple):
    """A notch as `Gain.priced` has it."""

    notch: Improvement
    option: str
    cost_per_year: float | None


@dataclass(frozen=True)
class Gain:
    """What a notch gains over the baseline under the same luck.

    Parameters
    ----------
    notch : with its cost.
    worth : over three years, less the cost of the notch where it is known; its Holm p is over all notches of
        the run.
    net_value : gain a year, less the same cost.
    loses_successes : whether outcomes get worse or an unnamed exit changes; it is then never the answer.
    """

    notch: Improvement
    worth: Comparison
    net_value: Comparison
    loses_successes: bool = False

    @property
    def priced(self) -> PricedImprovement:
        """The notch in an earlier form, in which programs may still read it."""
        return PricedImprovement(self.notch, self.notch.option, self.notch.cost_per_year)

    @property
    def replications(self) -> int:
        """Number on which both were estimated."""
        return self.worth.difference.n

    @property
    def pays(self) -> bool:
        """Whether the gain is above 0 and can be told from chance, and no successes are lost for it."""
        return self.worth.real and self.worth.difference.difference > 0 and not self.loses_successes

    @property
    def worth_per_cost(self) -> float | None:
        """Worth over three years per unit of yearly cost; None where that is unknown or zero."""
        cost = self.notch.cost_per_year
        return self.worth.difference.difference / cost if cost else None


@dataclass(frozen=True)
class Golden:
    """The answer.

    Parameters
    ----------
    scenario : its name.
    currency : of all amounts; may be empty.
    costs : what improvements were assumed to cost.
    screening : a run of all notches side by side.
    ranking : the gain of each in the screening, best first.
    fresh : a run of the best and the runner-up on other luck; None where no notch seemed to gain anything.
    confirmed : their gains in that run, in the order of the screening.
    ahead : the lead of the best over the runner-up in that run, paired: in worth per unit of yearly cost, or
        in worth where neither cost is known; None without a runner-up, or where only one of the two has a
        cost.
    language : of its texts; None: that spoken where they are read.
    """

    scenario: str
    currency: str
    costs: Costs = field(repr=False)
    screening: Run = field(repr=False)
    ranking: tuple[Gain, ...] = field(repr=False)
    fresh: Run | None = field(default=None, repr=False)
    confirmed: tuple[Gain, ...] = ()
    ahead: Difference | None = None
    language: Language | None = None

    @property
    def by_cost(self) -> bool:
        """Whether any cost is known: then the ranking is by worth for the cost."""
        return any(gain.notch.cost_per_year is not None for gain in self.ranking)

    @property
    def point(self) -> Gain | None:
        """The improvement that is the golden point; None where there is none.

        The best of the screening, if it pays on the fresh replications too; the runner-up, if that pays as
        well and is surely ahead there.
        """
        if not self.confirmed or not self.confirmed[0].pays:
            return None
        is_behind = self.ahead is not None and self.ahead.high < 0
        return self.confirmed[1] if is_behind and self.confirmed[1].pays else self.confirmed[0]


def golden(
    scenario: Scenario | str | Path,
    *,
    replications: int = DEFAULT_SCREENING,
    fresh: int = DEFAULT_FRESH,
    costs: Iterable[str] = (),
    name: str | None = None,
    execution: Execution = DEFAULT_EXECUTION,
    language: Language | None = None,
) -> Golden:
    """Try every notch of the baseline's map, and estimate the best two again on fresh replications.

    Parameters
    ----------
    scenario : loaded, or a file; with a market. Its baseline is improved; other options do not matter.
    replications : of the screening, >= 2, where ``execution`` says none.
    fresh : replications of the second estimate, >= 2.
    costs : in place of the default costs, such as ``service=10%``; see `parse_improvement_costs`.
    name : what messages call the scenario; None: its file as given, or its name.
    execution : seed, processes, folder and progress. The seed of the fresh replications follows from the
        first; two runs are kept.
    language : of the texts, and of names that the search gives; None: that spoken.

    Raises
    ------
    InputError
        The scenario or a cost is wrong, there is no market or nothing to improve, or the cluster cannot be
        used.
    StoppedEarly
        As in `run`.

    Notes
    -----
    The best of many estimates looks better than it is. So the screening only decides which notches are
    estimated again, and the answer gives their numbers from the fresh replications.
    """
    file = get_scenario_label(scenario, name)
    loaded = execution.prepared(scenario, replications)
    raise_if_problems(check_replications(min(loaded.replications, fresh)))
    with use_language(language):
        improvements, all_costs = price_improvements(loaded, file, costs, language)
        currency = format_currency(loaded.baseline_option.journey.currency)
    with use_language(language), execution.workers():
        execution.watchers.begin(
            lambda: _("screening: {n} improvements beside {baseline}, {times} replications each").format(
                n=len(improvements), baseline=loaded.baseline, times=loaded.replications
            )
        )
        screening = run_scenario(
            build_improvement_scenario(loaded, improvements, _("screening of improvements")), execution
        )
        ranking = rank_gains(_compute_gains(screening, improvements))
        best = [
            gain.notch
            for gain in ranking
            if gain.worth.difference.difference > 0 and not gain.loses_successes
        ][:2]
        if not best:
            return Golden(loaded.name, currency, all_costs, screening, ranking, language=language)
        execution.watchers.begin(
            lambda: _("again {where}: {titles}, {n} replications each").format(
                where=describe_confirmation(loaded),
                titles=join_names([improvement.title for improvement in best], _("and")),
                n=fresh,
            )
        )
        confirmation = loaded.overridden(fresh, derive_fresh_seed(loaded.seed, "golden point"))

        def build_result(confirming: Run) -> Golden:
            confirmed, ahead = _compute_gains(confirming, best), compute_lead_over_second(confirming, best)
            return Golden(
                loaded.name, currency, all_costs, screening, ranking, confirming, confirmed, ahead, language
            )

        watchers = execution.watchers
        watchers.best(lambda: _describe_screening_leader(ranking[0], currency))
        if watchers.answer:
            early_watchers = replace(
                watchers,
                first_runs=lambda run: watchers.best(
                    lambda: _mark_provisional(golden_answer(build_result(run)))
                ),
            )
            execution = replace(execution, watchers=early_watchers)
        return build_result(
            run_scenario(build_improvement_scenario(confirmation, best, _("the best again")), execution)
        )


def check_baseline_period(option: Option, file: str) -> Iterator[Problem]:
    """What is wrong with an option to improve that holds on some days only."""
    if option.passes:
        problem = "a baseline with a period cannot be improved"
        hint = "choose a baseline that always holds"
        yield Problem(file, 0, 0, f"options.{option.name}.period", problem, "", hint)


def price_improvements(
    scenario: Scenario, file: str, settings: Iterable[str] = (), language: Language | None = None
) -> tuple[list[Improvement], Costs]:
    """Every notch of a scenario's baseline with its cost, and all costs assumed; see `parse_improvement_costs`."""
    option = scenario.baseline_option
    if option.market is None:
        problem = "a market is required: without one no customer leaves and nothing is gained"
        hint = "give the scenario a market, for example market: {customers: 12000}"
        raise InputError.at(file, problem, hint=hint)
    raise_if_problems(check_baseline_period(option, file))
    if not earns_money(option):
        hint = "give the map's segments a margin_per_year"
        raise InputError.at(file, "no customer is worth anything, so nothing is gained", hint=hint)
    improvements = list_improvements(option)
    costs = parse_improvement_costs(settings, improvements)
    if not improvements:
        raise InputError.at(file, "no touchpoint has anything to improve")
    group_costs, taken = compute_annual_staff_costs(option), {option.name}
    return [
        replace(
            improvement,
            option=claim_unique_name(improvement.title, taken),
            cost_per_year=compute_improvement_cost(improvement, costs, group_costs[improvement.branch]),
            language=language,
        )
        for improvement in improvements
    ], costs


def build_improvement_scenario(
    scenario: Scenario, improvements: Sequence[Improvement], label: str
) -> Scenario:
    """The baseline with each notch as an option beside it; ``label`` is what the scenario is called."""
    improved = {
        improvement.option: {"description": f"{improvement.title}: {improvement.detail}"}
        | build_perturbed_option(
            scenario, scenario.baseline, improvement.patches, improvement.cost_per_year or 0.0
        )
        for improvement in improvements
    }
    return build_comparison_scenario(scenario, label, [scenario.baseline_option], improved)


def _compute_gains(run: Run, improvements: Sequence[Improvement]) -> tuple[Gain, ...]:
    baseline, names = [run.scenario.baseline], [[improvement.option] for improvement in improvements]
    npv, net_value = (
        compare_perturbations(run, metric, baseline, names) for metric in (NPV, ANNUAL_NET_VALUE)
    )
    card = Scorecard(run)
    excluded = {
        option.name for option in card.others if card.has_outcomes and card.find_outcome_exclusion(option)
    }
    return tuple(
        map(
            Gain,
            improvements,
            npv,
            net_value,
            (improvement.option in excluded for improvement in improvements),
        )
    )


def rank_gains(gains: Iterable[Gain]) -> tuple[Gain, ...]:
    """Gains in order, best first.

    Those whose interval lies above 0 come first, then those that seem to gain, then the rest. The first two
    kinds are ordered by worth per unit of yearly cost: notches that cost nothing lead, and those without a
    known cost follow by worth. The rest are ordered by worth. Those that lose successes come last. Equals
    keep their order.
    """
    return tuple(sorted(gains, key=_get_rank_key))


def _get_rank_key(gain: Gain) -> tuple[int, float, float]:
    npv, cost = gain.worth.difference.difference, gain.notch.cost_per_year
    if math.isnan(npv) or gain.loses_successes:
        return 3, 0.0, 0.0
    if npv <= 0:
        return 2, 0.0, -npv
    npv_per_cost = 0.0 if cost is None else npv / cost if cost else math.inf
    return 1 - sign_of(gain.worth.difference), -npv_per_cost, -npv


def compute_lead_over_second(run: Run, best: Sequence[Improvement]) -> Difference | None:
    """How far the first notch of a run is ahead of the second; see `Golden.ahead`."""
    costs = [improvement.cost_per_year for improvement in best]
    costs_unknown = all(cost is None for cost in costs)
    if len(best) < 2 or not (costs_unknown or all(costs)):
        return None
    npv = get_metric_samples(run, NPV)
    base = npv[run.scenario.baseline]
    return paired_difference(
        *((npv[improvement.option] - base) / (improvement.cost_per_year or 1.0) for improvement in best)
    )


# The answer in words, and as the document that ``--json`` prints.


@accept_found_keyword
def golden_answer(result: Golden) -> str:
    """Return the answer in plain words, never stronger than the intervals allow."""
    losing = dict.fromkeys(
        gain.notch.title for gain in (*result.ranking, *result.confirmed) if gain.loses_successes
    )
    excluded = (
        _("Ruled out, because outcomes get worse or are not named in the map: {names}.").format(
            names=format_name_preview([*losing])
        )
        if losing
        else ""
    )
    answer = join_sentences(filter(None, (_describe_result(result), excluded)))
    return for_a_year(answer, result.screening.scenario)


def _mark_provisional(answer: str) -> str:
    return _("So far, and it may still change: {answer}").format(answer=answer)


def _describe_screening_leader(best: Gain, currency: str) -> str:
    """The best of the screening, before it is tried again."""
    npv = _format_npv_and_cost(best, currency)
    return _mark_provisional(
        _("{name} is worth {worth}.").format(name=_format_improvement_name(best), worth=npv)
    )


def _describe_result(result: Golden) -> str:
    """The golden point, or why there is none."""
    count = len(result.ranking)
    tried = translate_plural("{n} improvement tried", "{n} improvements tried", count).format(n=count)
    if not result.confirmed:
        return _(
            "No golden point: none of the {tried} was worth anything over three years in the screening."
        ).format(tried=tried)
    if result.point is not None:
        return _describe_golden_point(result, result.point)
    best, *others = result.confirmed
    name = _format_improvement_name(best)
    if others and others[0].pays:
        return _(
            "{name}, first of the {tried}, does not clearly help on {n} fresh replications. "
            "The second, {second}, is worth {worth} there."
        ).format(
            name=f"{name[:1].upper()}{name[1:]}",
            tried=tried,
            n=best.worth.difference.n,
            second=_format_improvement_name(others[0]),
            worth=_format_npv_and_cost(others[0], result.currency),
        )
    return _(
        "No golden point: none of the best {best} of the {tried} clearly helped. The first in the "
        "screening, {name}, is worth {worth} on {n} fresh replications; with more of them (--fresh, "
        "--replications) the answer may become clear."
    ).format(
        best=len(result.confirmed),
        tried=tried,
        name=name,
        worth=_format_npv(best.worth.difference),
        n=best.worth.difference.n,
    )


def _describe_golden_point(result: Golden, point: Gain) -> str:
    """An improvement that pays, and how sure it is that it beats the other one."""
    text = _("Golden point: {name}. It is worth {worth}.").format(
        name=_format_improvement_name(point), worth=_format_npv_and_cost(point, result.currency)
    )
    other = next((gain for gain in result.confirmed if gain is not point), None)
    if other is None:
        return text
    ahead, has_cost = result.ahead, bool(point.notch.cost_per_year)
    # Where the first of the screening is not the answer, the other was surely ahead of it.
    is_significant = ahead is not None and (ahead.low > 0 or point is not result.confirmed[0])
    against = {
        (True, True): _(" It gains more for its cost than the second, {second}."),
        (True, False): _(" It gains more than the second, {second}."),
        (False, True): _(" It may gain no more for its cost than the second, {second}."),
        (False, False): _(" It may gain no more than the second, {second}."),
    }[is_significant, has_cost]
    return text + (_(" The second was {second}.") if ahead is None else against).format(
        second=_format_improvement_name(other)
    )


def _format_improvement_name(gain: Gain) -> str:
    return _("{name} ({detail})").format(name=gain.notch.title, detail=gain.notch.detail)


def _format_npv_and_cost(gain: Gain, currency: str) -> str:
    npv, cost = _format_npv(gain.worth.difference, currency), gain.notch.cost_per_year
    if cost is None:
        return _("{worth}; its cost is not known").format(worth=npv)
    if cost == 0:
        return _("{worth} and costs nothing").format(worth=npv)
    return _("{worth} after its cost of {cost} a year").format(worth=npv, cost=amount(cost))


def _format_npv(difference: Difference, currency: str = "") -> str:
    npv = _("{amount} over three years").format(amount=f"{amount(difference.difference)} {currency}".rstrip())
    if math.isnan(difference.low):
        return _("{worth} (too few replications for an interval)").format(worth=npv)
    low, high = amount(difference.low), amount(difference.high)
    return _("{middle} ({low} to {high})").format(middle=npv, low=low, high=high)


@accept_found_keyword
def golden_document(result: Golden) -> dict[str, Any]:
    """Return the answer as plain data: costs assumed, the ranking, the best on fresh replications."""
    fresh, point = result.fresh, result.point
    return {
        "scenario": result.scenario,
        "baseline": result.screening.scenario.baseline,
        "answer": golden_answer(result),
        "golden_point": None
        if point is None
        else {"title": point.notch.title, "detail": point.notch.detail} | _serialise_improvement(point.notch),
        **result.screening.scenario.scale_document,
        "costs_assumed": {str(name): asdict(rule) for name, rule in result.costs.items()},
        "screening": {
            "seed": result.screening.scenario.seed,
            "run": serialise_folder(result.screening.folder),
            "ranking": [_serialise_gain(gain) for gain in result.ranking],
        },
        "fresh": None
        if fresh is None
        else {
            "seed": fresh.scenario.seed,
            "run": serialise_folder(fresh.folder),
            "best": [_serialise_gain(gain) for gain in result.confirmed],
            "ahead_of_runner_up": None if result.ahead is None else serialise_difference(result.ahead),
            "ahead_is_per_cost": all(gain.notch.cost_per_year for gain in result.confirmed),
        },
    }


def _serialise_improvement(improvement: Improvement) -> dict[str, Any]:
    return {
        "lever": str(improvement.lever),
        "place": improvement.place,
        "branch": improvement.branch or None,
        "touchpoints": list(improvement.touches),
    }


def _serialise_gain(gain: Gain) -> dict[str, Any]:
    cost, ratio = gain.notch.cost_per_year, gain.worth_per_cost
    return {
        "option": gain.notch.option,
        **_serialise_improvement(gain.notch),
        "detail": gain.notch.detail,
        "set": dict(gain.notch.patches),
        "cost_per_year": cost,
        NPV: serialise_change(gain.worth),
        ANNUAL_NET_VALUE: None if cost is None else serialise_change(gain.net_value),
        "worth_per_cost": None if ratio is None else finite_or_none(ratio),
        "replications": gain.replications,
        "loses_successes": gain.loses_successes,
    }
