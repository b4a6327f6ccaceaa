"""In which branches of a bank an option does most: ``journey: all branches`` in a question."""

from __future__ import annotations

import math
import warnings
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from pathlib import Path
from typing import Any

import numpy as np
import polars as pl

from journeysim.answer import ALL_VISIT_SERVICE_LEVEL, Adviser, run_scenario
from journeysim.errors import InputError, InputWarning, Problem, raise_if_problems, suggest_name
from journeysim.journey import (
    Document,
    Limitation,
    Trust,
    format_date_range,
    get_nested,
    join_path,
    read_document,
    split_path,
)
from journeysim.language import lazy_format
from journeysim.running import Execution, open_pool
from journeysim.scenario import VARIANTS_IGNORED_WARNING, Scenario, scenario_from_document
from journeysim.search.budget import check_baseline, check_budget
from journeysim.statistics import Estimate
from journeysim.tables import CLOSURE_THRESHOLD, make_branch_key

_DEFAULT_REPLICATIONS = 5
"""Of each branch: its interval comes from how the days differ."""


@dataclass(frozen=True)
class BranchGains:
    """What options do in one branch."""

    branch: str
    today: float  # share served in time on the baseline
    trust: Trust | None
    gains: dict[str, Estimate]  # by every other option, how many more customers a day are served in time
    costs: dict[str, float]  # of the same options, a year, by the wages and prices in the map
    limitations: tuple[Limitation, ...] = ()  # of the branch's map


@dataclass(frozen=True)
class BranchRanking:
    """Branches by what the first option does there, the most first.

    Parameters
    ----------
    left_out : branches that cannot do what is asked, each with the reason.
    currency : of the costs.
    moves : options that change single branches by name; together they bring what `together` says.
    """

    question: str
    target_wait_min: float
    branches: tuple[BranchGains, ...]
    left_out: tuple[tuple[str, str], ...] = ()
    currency: str = ""
    moves: tuple[str, ...] = ()

    @property
    def option(self) -> str:
        """The option by which branches are ranked."""
        return next(iter(self.branches[0].gains))

    @property
    def as_good(self) -> tuple[str, ...]:
        """Branches in which it may do as much as in the first."""
        best, *others = self.branches
        best_gain = best.gains[self.option]
        return tuple(
            other.branch for other in others if _is_statistically_tied(other.gains[self.option], best_gain)
        )

    def together(self, option: str) -> Estimate:
        """What an option brings in all branches."""
        return _sum_estimates([branch.gains[option] for branch in self.branches])


def _sum_estimates(gains: Sequence[Estimate]) -> Estimate:
    """Gains of several branches, which differ by chance independently."""
    mean = math.fsum(gain.mean for gain in gains)
    below = math.hypot(*(gain.mean - gain.low for gain in gains))
    above = math.hypot(*(gain.high - gain.mean for gain in gains))
    return Estimate(mean, mean - below, mean + above, min(gain.n for gain in gains))


def _is_statistically_tied(gain: Estimate, best_gain: Estimate) -> bool:
    """Whether two independent estimates differ by no more than chance explains."""
    return best_gain.mean - gain.mean < math.hypot(best_gain.mean - best_gain.low, gain.high - gain.mean)


@dataclass(frozen=True)
class Offer:
    """An option in a branch: what it costs a year, and how many more customers a day are served in time."""

    branch: str
    option: str
    cost: float
    gain: Estimate


@dataclass(frozen=True)
class Spread:
    """What to buy for a yearly sum, over several branches.

    Parameters
    ----------
    bought : what brings most for its cost comes first.
    as_good : branches where the money of the last may bring as much.
    cheapest : the cheapest offer that helps, where it is above the budget.
    """

    budget: float
    bought: tuple[Offer, ...] = ()
    as_good: tuple[str, ...] = ()
    cheapest: Offer | None = None

    @property
    def cost(self) -> float:
        """Of all, a year."""
        return math.fsum(offer.cost for offer in self.bought)

    @property
    def gain(self) -> Estimate:
        """Of all that is bought."""
        return _sum_estimates([offer.gain for offer in self.bought])


def best_for(ranking: BranchRanking, budget: float) -> Spread:
    """Choose the options, one for each branch at most, that together bring most for a yearly sum.

    What clearly helps nobody is not bought.
    """
    from scipy.optimize import Bounds, LinearConstraint, milp  # slow to import

    helpful = [
        Offer(branch.branch, option, branch.costs[option], gain)
        for branch in ranking.branches
        for option, gain in branch.gains.items()
        if gain.low > 0
    ]
    offers = [offer for offer in helpful if offer.cost <= budget]
    if not offers:
        return Spread(budget, cheapest=min(helpful, key=lambda offer: offer.cost, default=None))
    costs, gains = [offer.cost for offer in offers], [offer.gain.mean for offer in offers]
    branch_rows = [[float(offer.branch == branch.branch) for offer in offers] for branch in ranking.branches]
    limits = [LinearConstraint([costs], ub=budget), LinearConstraint(branch_rows, ub=1)]
    chosen = milp(-np.array(gains), integrality=[1] * len(offers), bounds=Bounds(0, 1), constraints=limits).x
    assert chosen is not None  # to buy one of them is always possible
    bought = [offer for offer, share in zip(offers, chosen, strict=True) if share > 0.5]
    bought.sort(key=lambda offer: -offer.gain.mean / max(offer.cost, 1.0))
    last, branches = bought[-1], {offer.branch for offer in bought}
    as_good = [
        offer.branch
        for offer in offers
        if offer.branch not in branches
        and 0 < offer.cost <= last.cost
        and _is_statistically_tied(offer.gain, last.gain)
    ]
    return Spread(budget, tuple(bought), tuple(dict.fromkeys(as_good)))


def rank_branches(
    question: Path,
    *,
    changes: Iterable[str] = (),
    replications: int | None = None,
    seed: int | None = None,
    budget: float | None = None,
    jobs: int | None = None,
    progress: Callable[[int, int], None] | None = None,
) -> BranchRanking:
    """Simulate what a question asks in every branch whose map lies beside it.

    Parameters
    ----------
    changes, replications, seed : see `load_scenario`.
    budget : a yearly sum that is to be spent, so that people must have a price; see `best_for`.

    Raises
    ------
    InputError
        There is no such map, or none can do what is asked.
    """
    raise_if_problems([] if budget is None else check_budget(budget))
    bank_question, changes = split_question_by_branch(question), tuple(changes)
    if "variants" in read_document(question).data:
        warnings.warn(VARIANTS_IGNORED_WARNING, InputWarning, stacklevel=2)
    if budget is not None and bank_question.branch_specific_options:
        problem = "a budget is for options that name no branch"
        raise InputError.at(
            str(question),
            problem,
            bank_question.branch_specific_options[0],
            "journeysim run says what this one brings",
        )
    rankings, problems = [], list[Problem]()
    left_out = [
        (
            entry.branch,
            lazy_format(
                "closed? It has no records after {}",
                format_date_range(entry.closed_after, entry.closed_after),
            ),
        )
        for entry in bank_question.branches
        if entry.closed_after
    ]
    with open_pool(jobs) as pool:
        futures = [
            (
                entry,
                pool.executor.submit(_evaluate_branch, entry.document, changes, replications, seed, budget),
            )
            for entry in bank_question.branches
            if not entry.closed_after
        ]
        for done, (entry, future) in enumerate(futures, 1):
            try:
                rankings.append(future.result())
            except InputError as error:
                if entry.is_named:
                    raise
                problems += error.problems
                left_out.append((entry.branch, error.problems[0].sentence))
            if progress is not None:
                progress(done, len(futures))
    if not rankings:
        raise InputError(list(dict.fromkeys(problems)))  # a fault of the question is the same in each
    tried = dict.fromkeys(option for ranking in rankings for option in ranking.branches[0].gains)
    options = sorted(
        tried, key=lambda option: option in bank_question.options and bank_question.options.index(option)
    )
    branches = [_fill_missing_options(branch, options) for ranking in rankings for branch in ranking.branches]
    branches.sort(key=lambda branch: -branch.gains[options[0]].mean)
    branch_specific = tuple(option for option in options if option in bank_question.branch_specific_options)
    return replace(rankings[0], branches=tuple(branches), left_out=tuple(left_out), moves=branch_specific)


def _fill_missing_options(branch: BranchGains, options: Sequence[str]) -> BranchGains:
    """The same with options that change other branches alone."""
    n = next(iter(branch.gains.values())).n
    gains = {option: branch.gains.get(option, Estimate(0.0, 0.0, 0.0, n)) for option in options}
    return replace(branch, gains=gains, costs={option: branch.costs.get(option, 0.0) for option in options})


def _evaluate_branch(
    question: Document,
    changes: tuple[str, ...],
    replications: int | None,
    seed: int | None,
    budget: float | None,
) -> BranchRanking:
    """What options do in one branch; see `rank_branches`."""
    scenario = scenario_from_document(question, changes)
    if len(scenario.options) < 2:
        hint = "give two options: Today, and what you want to try"
        raise InputError.at(question.file, "an option beside the baseline is required", "", hint)
    journey = scenario.baseline_option.journey
    raise_if_problems([] if budget is None else check_baseline(scenario, journey.document.file))
    default_replications = None if "replications" in question.data else _DEFAULT_REPLICATIONS
    run = run_scenario(scenario.overridden(replications or default_replications, seed), Execution(jobs=1))
    baseline_metrics, adviser = run.baseline.metrics, Adviser(run)
    visits = baseline_metrics["visits_per_day"].mean
    gains = {}
    for option in run.options:
        if option.name != scenario.baseline:
            change = option.versus_baseline[ALL_VISIT_SERVICE_LEVEL].difference
            mean, low, high = (visits * end for end in (change.difference, change.low, change.high))
            gains[option.name] = Estimate(mean, low, high, run.baseline.replications)
    costs = {
        option.name: adviser.compute_extra_cost(option) * adviser.periods_per_year
        for option in adviser.others
    }
    branch = BranchGains(
        journey.name,
        baseline_metrics[ALL_VISIT_SERVICE_LEVEL].mean,
        journey.trust,
        gains,
        costs,
        journey.limitations,
    )
    return BranchRanking(scenario.name, scenario.target_wait_min, (branch,), currency=journey.currency)


# The question as it is asked of each branch.

_CHANGE_KEYS = ("set", "remove")
"""Keys of an option under which paths in a map stand."""


@dataclass(frozen=True)
class BranchQuestion:
    """A question about all branches, as it is asked of one."""

    branch: str  # its name
    document: Document
    closed_after: date | None  # the last day of its records, where other branches have much later ones
    is_named: bool  # whether one of them says what changes in this branch alone


@dataclass(frozen=True)
class BankQuestion:
    """A question about all branches."""

    branches: tuple[BranchQuestion, ...]  # those in which an option changes something
    options: tuple[str, ...]  # all of them
    branch_specific_options: tuple[str, ...]  # options that say what changes in which branch


def split_question_by_branch(question: Path) -> BankQuestion:
    """A question about all branches as one about each whose map lies beside it.

    A path that begins with ``branches`` and a name, as in a market of several branches, holds for that one.

    Raises
    ------
    InputError
        There is no such map, or none of a branch that the question names.
    """
    document = read_document(question)
    maps = {
        path: map_data
        for path in sorted(question.parent.glob("*.yaml"))
        if (map_data := _read_branch_map(path))
    }
    if not maps:
        hint = "journeysim fit makes them from a folder of records"
        raise InputError.at(str(question), "maps of branches beside the question are required", "", hint)
    names = {path: str(map_data.get("journey", path.stem)) for path, map_data in maps.items()}
    known = {make_branch_key(name) for path, map_data in names.items() for name in (path.stem, map_data)}
    options = _get_raw_options(document.data)
    named = {
        option: {name for name, _ in _list_changed_paths(changes) if name}
        for option, changes in options.items()
    }
    for name in set().union(*named.values()):
        if make_branch_key(name) not in known:
            problem = "no branch beside the question has this name"
            raise InputError.at(str(question), problem, name, suggest_name(name, names.values()))
    questions = [_build_branch_question(document, path, name) for path, name in names.items()]
    ends = {name: end for path, name in names.items() if (end := _find_last_recorded_day(path, maps[path]))}
    closed = {name: end for name, end in ends.items() if max(ends.values()) - end > CLOSURE_THRESHOLD}
    questions = [replace(entry, closed_after=closed.get(entry.branch)) for entry in questions]
    # Where no option changes anything, there is nothing to simulate.
    changed = [entry for entry in questions if len(_get_raw_options(entry.document.data)) > 1]
    branch_specific = tuple(option for option, branches in named.items() if branches)
    return BankQuestion(tuple(changed or questions), tuple(options), branch_specific)


def in_some_branch(question: Path) -> Scenario:
    """A question about all branches, as the first branch that can do what is asked has it.

    Raises
    ------
    InputError
        None can.
    """
    problems: list[Problem] = []
    for branch_question in split_question_by_branch(question).branches:
        try:
            return scenario_from_document(branch_question.document)
        except InputError as error:
            problems += error.problems
    raise InputError(problems)


def _read_branch_map(path: Path) -> Mapping[str, Any]:
    """What is in the map of a branch; nothing where a file is none, such as a question about one."""
    try:
        data = read_document(path).data
    except InputError:
        return {}
    return data if isinstance(data, dict) and {"touchpoints", "needs"} <= data.keys() else {}


def _find_last_recorded_day(path: Path, map_data: Mapping[str, Any]) -> date | None:
    """The last day of the records from which a map was made; None where nobody knows."""
    log = get_nested(map_data, ("recorded", "arrivals", "from_log"))
    try:
        last = pl.scan_csv(path.parent / log["file"], infer_schema=False).select(pl.col(log["time"]).max())
        return date.fromisoformat(last.collect().item()[:10])
    except (TypeError, KeyError, ValueError, OSError, pl.exceptions.PolarsError):
        return None  # it was not made of records, or somebody changed it


def _get_raw_options(question: Any) -> Mapping[str, Mapping[str, Any]]:
    """Options of a question that nobody has checked."""
    options = question.get("options")
    options = options if isinstance(options, dict) else {}
    return {name: option for name, option in options.items() if isinstance(option, dict)}


def _list_changed_paths(option: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Paths that an option changes, each with the branch that it names."""
    for key in _CHANGE_KEYS:
        changes = option.get(key)
        yield from map(_split_branch_path, changes if isinstance(changes, dict | list) else ())


def _split_branch_path(path: Any) -> tuple[str, Any]:
    """The branch that a path names, and the path in its map; empty where it holds for all."""
    try:
        parts = split_path(path)
    except (TypeError, ValueError):
        return "", path  # the check of the question says what is wrong
    return (parts[1], join_path(*parts[2:])) if parts[0] == "branches" and len(parts) > 2 else ("", path)


def _build_branch_question(document: Document, path: Path, branch: str) -> BranchQuestion:
    """A question about all branches as one about the branch with this map."""
    branch_keys = {make_branch_key(branch), make_branch_key(path.stem)}

    def filter_changes(changes: Any) -> Any:
        """What holds in this branch, with the paths that its map has."""
        if isinstance(changes, dict):
            pairs = zip(map(_split_branch_path, changes), changes.values(), strict=True)
            return {
                path: value
                for (name, path), value in pairs
                if not name or make_branch_key(name) in branch_keys
            }
        return [
            path
            for name, path in map(_split_branch_path, changes)
            if not name or make_branch_key(name) in branch_keys
        ]

    data, is_named = {**document.data, "journey": path.name}, False
    for name, option in _get_raw_options(document.data).items():
        paths = [*_list_changed_paths(option)]
        if not paths:
            continue
        in_branch = [named for named, _ in paths if not named or make_branch_key(named) in branch_keys]
        is_named |= any(in_branch)
        options = {key: value for key, value in data["options"].items() if in_branch or key != name}
        if in_branch:
            changes = {
                key: filter_changes(option[key])
                for key in _CHANGE_KEYS
                if isinstance(option.get(key), dict | list)
            }
            options[name] = {**option, **changes}
        data["options"] = options
    return BranchQuestion(branch, replace(document, data=data), None, is_named)
