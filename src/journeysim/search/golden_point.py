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
from journeysim.errors import InputError, Problem, refuse
from journeysim.language import Language, _, one_after_another, plural, speaking
from journeysim.running import DEFAULT_EXECUTION, Execution
from journeysim.scenario import Option, Scenario, derive_fresh_seed
from journeysim.search.compatibility import takes_found
from journeysim.search.perturbations import Costs, Notch, cost_per_year, notch_costs, notches_of, staff_costs
from journeysim.search.ranking import (
    change_document,
    changes,
    confirmed_on,
    earns_money,
    folder_document,
    for_a_year,
    free_name,
    metric_values,
    moved_option,
    name_in_messages,
    side_by_side,
    sign_of,
    too_few,
)
from journeysim.statistics import Difference, number_or_none, paired_difference

DEFAULT_SCREENING = 4
"""Replications of every notch: a branch has about two dozen, which takes a minute or so on two cores."""
DEFAULT_FRESH = 10
"""Replications on which the two best are estimated again."""

NET_VALUE = "net_value_per_year"


class PricedNotch(NamedTuple):
    """A notch as `Gain.priced` has it."""

    notch: Notch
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

    notch: Notch
    worth: Comparison
    net_value: Comparison
    loses_successes: bool = False

    @property
    def priced(self) -> PricedNotch:
        """The notch in an earlier form, in which programs may still read it."""
        return PricedNotch(self.notch, self.notch.option, self.notch.cost_per_year)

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
    costs : in place of the default costs, such as ``service=10%``; see `notch_costs`.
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
    file = name_in_messages(scenario, name)
    loaded = execution.prepared(scenario, replications)
    refuse(too_few(min(loaded.replications, fresh)))
    with speaking(language):
        notches, all_costs = priced_notches(loaded, file, costs, language)
        currency = format_currency(loaded.baseline_option.journey.currency)
    with speaking(language), execution.workers():
        execution.watchers.begin(
            lambda: _("screening: {n} improvements beside {baseline}, {times} replications each").format(
                n=len(notches), baseline=loaded.baseline, times=loaded.replications
            )
        )
        screening = run_scenario(notched(loaded, notches, _("screening of improvements")), execution)
        ranking = ranked(_gains(screening, notches))
        best = [
            gain.notch
            for gain in ranking
            if gain.worth.difference.difference > 0 and not gain.loses_successes
        ][:2]
        if not best:
            return Golden(loaded.name, currency, all_costs, screening, ranking, language=language)
        execution.watchers.begin(
            lambda: _("again {where}: {titles}, {n} replications each").format(
                where=confirmed_on(loaded),
                titles=join_names([notch.title for notch in best], _("and")),
                n=fresh,
            )
        )
        again = loaded.overridden(fresh, derive_fresh_seed(loaded.seed, "golden point"))

        def result(confirming: Run) -> Golden:
            confirmed, ahead = _gains(confirming, best), ahead_of_second(confirming, best)
            return Golden(
                loaded.name, currency, all_costs, screening, ranking, confirming, confirmed, ahead, language
            )

        watchers = execution.watchers
        watchers.best(lambda: _first_text(ranking[0], currency))
        if watchers.answer:
            tell_first = replace(
                watchers, first_runs=lambda run: watchers.best(lambda: _so_far(golden_answer(result(run))))
            )
            execution = replace(execution, watchers=tell_first)
        return result(run_scenario(notched(again, best, _("the best again")), execution))


def refused_period(option: Option, file: str) -> Iterator[Problem]:
    """What is wrong with an option to improve that holds on some days only."""
    if option.passes:
        problem = "a baseline with a period cannot be improved"
        hint = "choose a baseline that always holds"
        yield Problem(file, 0, 0, f"options.{option.name}.period", problem, "", hint)


def priced_notches(
    scenario: Scenario, file: str, settings: Iterable[str] = (), language: Language | None = None
) -> tuple[list[Notch], Costs]:
    """Every notch of a scenario's baseline with its cost, and all costs assumed; see `notch_costs`."""
    option = scenario.baseline_option
    if option.market is None:
        problem = "a market is required: without one no customer leaves and nothing is gained"
        hint = "give the scenario a market, for example market: {customers: 12000}"
        raise InputError.at(file, problem, hint=hint)
    refuse(refused_period(option, file))
    if not earns_money(option):
        hint = "give the map's segments a margin_per_year"
        raise InputError.at(file, "no customer is worth anything, so nothing is gained", hint=hint)
    notches = notches_of(option)
    costs = notch_costs(settings, notches)
    if not notches:
        raise InputError.at(file, "no touchpoint has anything to improve")
    group_costs, taken = staff_costs(option), {option.name}
    return [
        replace(
            notch,
            option=free_name(notch.title, taken),
            cost_per_year=cost_per_year(notch, costs, group_costs[notch.branch]),
            language=language,
        )
        for notch in notches
    ], costs


def notched(scenario: Scenario, notches: Sequence[Notch], part: str) -> Scenario:
    """The baseline with each notch as an option beside it; ``part`` is what the scenario is called."""
    improved = {
        notch.option: {"description": f"{notch.title}: {notch.detail}"}
        | moved_option(scenario, scenario.baseline, notch.patches, notch.cost_per_year or 0.0)
        for notch in notches
    }
    return side_by_side(scenario, part, [scenario.baseline_option], improved)


def _gains(run: Run, notches: Sequence[Notch]) -> tuple[Gain, ...]:
    baseline, names = [run.scenario.baseline], [[notch.option] for notch in notches]
    worth, net_value = (changes(run, metric, baseline, names) for metric in (NPV, NET_VALUE))
    card = Scorecard(run)
    excluded = {
        option.name for option in card.others if card.has_outcomes and card.find_outcome_exclusion(option)
    }
    return tuple(map(Gain, notches, worth, net_value, (notch.option in excluded for notch in notches)))


def ranked(gains: Iterable[Gain]) -> tuple[Gain, ...]:
    """Gains in order, best first.

    Those whose interval lies above 0 come first, then those that seem to gain, then the rest. The first two
    kinds are ordered by worth per unit of yearly cost: notches that cost nothing lead, and those without a
    known cost follow by worth. The rest are ordered by worth. Those that lose successes come last. Equals
    keep their order.
    """
    return tuple(sorted(gains, key=_place))


def _place(gain: Gain) -> tuple[int, float, float]:
    worth, cost = gain.worth.difference.difference, gain.notch.cost_per_year
    if math.isnan(worth) or gain.loses_successes:
        return 3, 0.0, 0.0
    if worth <= 0:
        return 2, 0.0, -worth
    for_cost = 0.0 if cost is None else worth / cost if cost else math.inf
    return 1 - sign_of(gain.worth.difference), -for_cost, -worth


def ahead_of_second(run: Run, best: Sequence[Notch]) -> Difference | None:
    """How far the first notch of a run is ahead of the second; see `Golden.ahead`."""
    costs = [notch.cost_per_year for notch in best]
    unknown = all(cost is None for cost in costs)
    if len(best) < 2 or not (unknown or all(costs)):
        return None
    worth = metric_values(run, NPV)
    base = worth[run.scenario.baseline]
    return paired_difference(*((worth[notch.option] - base) / (notch.cost_per_year or 1.0) for notch in best))


# The answer in words, and as the document that ``--json`` prints.


@takes_found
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
    answer = one_after_another(filter(None, (_answer(result), excluded)))
    return for_a_year(answer, result.screening.scenario)


def _so_far(answer: str) -> str:
    return _("So far, and it may still change: {answer}").format(answer=answer)


def _first_text(best: Gain, currency: str) -> str:
    """The best of the screening, before it is tried again."""
    worth = _worth_and_cost(best, currency)
    return _so_far(_("{name} is worth {worth}.").format(name=_named(best), worth=worth))


def _answer(result: Golden) -> str:
    """The golden point, or why there is none."""
    count = len(result.ranking)
    tried = plural("{n} improvement tried", "{n} improvements tried", count).format(n=count)
    if not result.confirmed:
        return _(
            "No golden point: none of the {tried} was worth anything over three years in the screening."
        ).format(tried=tried)
    if result.point is not None:
        return _point_text(result, result.point)
    best, *others = result.confirmed
    name = _named(best)
    if others and others[0].pays:
        return _(
            "{name}, first of the {tried}, does not clearly help on {n} fresh replications. "
            "The second, {second}, is worth {worth} there."
        ).format(
            name=f"{name[:1].upper()}{name[1:]}",
            tried=tried,
            n=best.worth.difference.n,
            second=_named(others[0]),
            worth=_worth_and_cost(others[0], result.currency),
        )
    return _(
        "No golden point: none of the best {best} of the {tried} clearly helped. The first in the "
        "screening, {name}, is worth {worth} on {n} fresh replications; with more of them (--fresh, "
        "--replications) the answer may become clear."
    ).format(
        best=len(result.confirmed),
        tried=tried,
        name=name,
        worth=_over_three_years(best.worth.difference),
        n=best.worth.difference.n,
    )


def _point_text(result: Golden, point: Gain) -> str:
    """An improvement that pays, and how sure it is that it beats the other one."""
    text = _("Golden point: {name}. It is worth {worth}.").format(
        name=_named(point), worth=_worth_and_cost(point, result.currency)
    )
    other = next((gain for gain in result.confirmed if gain is not point), None)
    if other is None:
        return text
    ahead, for_cost = result.ahead, bool(point.notch.cost_per_year)
    # Where the first of the screening is not the answer, the other was surely ahead of it.
    is_sure = ahead is not None and (ahead.low > 0 or point is not result.confirmed[0])
    against = {
        (True, True): _(" It gains more for its cost than the second, {second}."),
        (True, False): _(" It gains more than the second, {second}."),
        (False, True): _(" It may gain no more for its cost than the second, {second}."),
        (False, False): _(" It may gain no more than the second, {second}."),
    }[is_sure, for_cost]
    return text + (_(" The second was {second}.") if ahead is None else against).format(second=_named(other))


def _named(gain: Gain) -> str:
    return _("{name} ({detail})").format(name=gain.notch.title, detail=gain.notch.detail)


def _worth_and_cost(gain: Gain, currency: str) -> str:
    worth, cost = _over_three_years(gain.worth.difference, currency), gain.notch.cost_per_year
    if cost is None:
        return _("{worth}; its cost is not known").format(worth=worth)
    if cost == 0:
        return _("{worth} and costs nothing").format(worth=worth)
    return _("{worth} after its cost of {cost} a year").format(worth=worth, cost=amount(cost))


def _over_three_years(difference: Difference, currency: str = "") -> str:
    worth = _("{amount} over three years").format(
        amount=f"{amount(difference.difference)} {currency}".rstrip()
    )
    if math.isnan(difference.low):
        return _("{worth} (too few replications for an interval)").format(worth=worth)
    low, high = amount(difference.low), amount(difference.high)
    return _("{middle} ({low} to {high})").format(middle=worth, low=low, high=high)


@takes_found
def golden_document(result: Golden) -> dict[str, Any]:
    """Return the answer as plain data: costs assumed, the ranking, the best on fresh replications."""
    fresh, point = result.fresh, result.point
    return {
        "scenario": result.scenario,
        "baseline": result.screening.scenario.baseline,
        "answer": golden_answer(result),
        "golden_point": None
        if point is None
        else {"title": point.notch.title, "detail": point.notch.detail} | _notch_document(point.notch),
        **result.screening.scenario.scale_document,
        "costs_assumed": {str(name): asdict(rule) for name, rule in result.costs.items()},
        "screening": {
            "seed": result.screening.scenario.seed,
            "run": folder_document(result.screening.folder),
            "ranking": [_gain_document(gain) for gain in result.ranking],
        },
        "fresh": None
        if fresh is None
        else {
            "seed": fresh.scenario.seed,
            "run": folder_document(fresh.folder),
            "best": [_gain_document(gain) for gain in result.confirmed],
            "ahead_of_runner_up": None if result.ahead is None else serialise_difference(result.ahead),
            "ahead_is_per_cost": all(gain.notch.cost_per_year for gain in result.confirmed),
        },
    }


def _notch_document(notch: Notch) -> dict[str, Any]:
    return {
        "lever": str(notch.lever),
        "place": notch.place,
        "branch": notch.branch or None,
        "touchpoints": list(notch.touches),
    }


def _gain_document(gain: Gain) -> dict[str, Any]:
    cost, ratio = gain.notch.cost_per_year, gain.worth_per_cost
    return {
        "option": gain.notch.option,
        **_notch_document(gain.notch),
        "detail": gain.notch.detail,
        "set": dict(gain.notch.patches),
        "cost_per_year": cost,
        NPV: change_document(gain.worth),
        NET_VALUE: None if cost is None else change_document(gain.net_value),
        "worth_per_cost": None if ratio is None else number_or_none(ratio),
        "replications": gain.replications,
        "loses_successes": gain.loses_successes,
    }
