"""The searches under the names of their commands."""

# ruff: noqa: A002 -- ``set`` is the scenario's key

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date
from pathlib import Path
from typing import Any

from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.catalogue.hints import hint_at_changes
from journeysim.catalogue.metric_table import METRICS
from journeysim.errors import InputError
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.recorded_days import use_typical_days
from journeysim.language import Language
from journeysim.roster import Illness, ShiftRule, Staffing, Target, staff
from journeysim.roster.search import DEFAULT_CONFIRMATION_RUNS
from journeysim.roster.shifts import parse_lengths
from journeysim.roster.targets import parse_target
from journeysim.running.execution import DEFAULT_EXECUTION, Execution
from journeysim.scenario.loading.python_values import Changes
from journeysim.scenario.loading.scenario_loader import load_source
from journeysim.scenario.scenario import Scenario
from journeysim.search.arguments import list_settings, prepare_search
from journeysim.search.budget import Spending, spend
from journeysim.search.golden_point import DEFAULT_FRESH, DEFAULT_SCREENING, Golden, golden
from journeysim.search.kim_nelson import SelectionRule
from journeysim.search.ranking import usual_metric
from journeysim.search.selection import Selected, choose_replications, select, usual_lead


@hint_at_changes
def best(
    scenario: Scenario | str | Path,
    metric: str | None = None,
    rule: SelectionRule | None = None,
    *,
    minimise: bool | None = None,
    min_difference: float | None = None,
    alpha: float = SelectionRule.alpha,
    min_replications: int | None = None,
    max_replications: int | None = None,
    rules: OwnRules | None = None,
    set: Changes = (),
    seed: int | None = None,
    jobs: int | None = None,
    out: str | Path | None = None,
    execution: Execution = DEFAULT_EXECUTION,
    language: Language | None = None,
) -> Selected:
    """Select the best option as `run` does, or by one metric with a guaranteed probability of being right.

    Parameters
    ----------
    scenario : a loaded scenario or a file, with at least 2 options.
    metric : the one metric to compare. Without it, the rule of `run` decides, unless ``rule``, ``minimise``
        or ``min_difference`` is given, which then apply to `usual_metric`.
    rule : the next five arguments as one object, which replaces them.
    minimise : whether the lowest value is best. By default it is wherever less is better, as for waits.
    min_difference : the smallest difference worth detecting, in the metric's units; see `usual_lead`.
    alpha : the highest risk of a wrong selection.
    min_replications, max_replications : per option, before any is dropped and at most. The defaults are 20
        and 500, or 5 and 50 if each replication is a year.
    rules, set, seed, jobs, out : as in `journeysim.run`.
    execution : further settings, such as a cluster.
    language : the language of the result's texts. The default is that of the map.
    """
    loaded, execution = prepare_search(
        scenario, set, execution, has_rules=rules is not None, seed=seed, jobs=jobs, out=out
    )
    follows_run = not (metric or rule) and minimise is None and min_difference is None
    metric = metric or usual_metric(loaded)
    rule = rule or SelectionRule(
        usual_lead(loaded, metric) if min_difference is None else min_difference,
        alpha,
        *choose_replications(loaded, min_replications, max_replications),
        metric in METRICS and METRICS[metric].direction < 0 if minimise is None else minimise,
    )
    asked = None if follows_run else metric
    return select(loaded, asked, rule, rules=rules, execution=execution, language=loaded.spoken(language))


@hint_at_changes
def optimise(
    scenario: Scenario | Journey | str | Path,
    budget: float | None = None,
    *,
    costs: Mapping[str, object] | Iterable[str] = (),
    replications: int | None = None,
    confirm_replications: int | None = None,
    set: Changes = (),
    seed: int | None = None,
    jobs: int | None = None,
    out: str | Path | None = None,
    execution: Execution = DEFAULT_EXECUTION,
    language: Language | None = None,
) -> Golden | Spending:
    """Find the small improvement with the best return on its cost, or the best use of a budget.

    Parameters
    ----------
    scenario : a loaded scenario or a file. Without a budget, it needs a market.
    budget : the annual sum within which to find the best combination of changes.
    costs : annual costs in place of the assumed ones, such as ``{"conditions": 3000, "service": "10%"}``.
    replications : per candidate. The default is 4 with a market, 3 if each is a year, and otherwise 10.
    confirm_replications : new ones that confirm the answer. The default is 10, or with a budget the
        scenario's.
    set, seed, jobs, out, execution, language : as in `best`.
    """
    loaded, execution = prepare_search(scenario, set, execution, seed=seed, jobs=jobs, out=out)
    shared: dict[str, Any] = {
        "costs": list_settings(costs),
        "execution": execution,
        "language": loaded.spoken(language),
    }
    if budget is not None:
        return spend(loaded, budget, replications=replications, fresh=confirm_replications, **shared)
    return golden(
        loaded,
        replications=replications or DEFAULT_SCREENING,
        fresh=confirm_replications or DEFAULT_FRESH,
        **shared,
    )


@hint_at_changes
def roster(
    scenario: Scenario | Journey | str | Path,
    targets: Iterable[str | Target] = (),
    *,
    shifts: Iterable[str] = "4h,6h,8h",
    break_min: int = ShiftRule.break_min,
    min_staff: int | Mapping[str, int] = 0,
    max_staff: int | Mapping[str, int] | None = None,
    week: date | str | None = None,
    sick: tuple[str, date | str] | None = None,
    from_scratch: bool = False,
    replications: int | None = None,
    confirm_replications: int = DEFAULT_CONFIRMATION_RUNS,
    set: Changes = (),
    seed: int | None = None,
    jobs: int | None = None,
    out: str | Path | None = None,
    execution: Execution = DEFAULT_EXECUTION,
    language: Language | None = None,
) -> Staffing:
    """Find the cheapest shifts that meet every touchpoint's service target.

    Parameters
    ----------
    scenario : a loaded scenario or map, or a file.
    targets : one service level or several, such as ``"80% in 10 min"`` or ``"counter: 90% in 3 min"``.
    shifts, break_min : the allowed lengths, including breaks, and the break in shifts of over 6 hours.
    min_staff, max_staff : the fewest on duty and the most employees per day, in total or by group.
    week : the first of 7 days to plan by date.
    sick : the name of an employee and a date, to cover with the fewest changes.
    from_scratch : whether to plan the week anew instead of changing it minimally.
    replications, confirm_replications : per candidate roster, and new ones that confirm the result.
    set, seed, jobs, out, execution, language : as in `best`.
    """
    loaded, execution = prepare_search(
        scenario, set, execution, seed=seed, jobs=jobs, out=out, replications=replications
    )
    journey, source = loaded.baseline_option.journey, loaded.source
    if (week or sick or journey.people) and journey.arrivals.recorded is not None and source and source.plan:
        # Plan for expected arrivals, because the recorded days are in the past.
        loaded = load_source(replace(source, plan=use_typical_days(source.plan))).overridden(seed=loaded.seed)
    least, most = (
        {**limit} if isinstance(limit, Mapping) else {} if limit is None else {"": limit}
        for limit in (min_staff, max_staff)
    )
    return staff(
        loaded,
        [each if isinstance(each, Target) else parse_target(str(each)) for each in list_settings(targets)],
        rule=ShiftRule(
            parse_lengths(",".join(map(str, list_settings(shifts)))), break_min, least.pop("", 0), least, most
        ),
        week=None if week is None else _parse_date("week", week),
        ill=None if sick is None else Illness(sick[0], _parse_date("sick", sick[1])),
        anew=from_scratch,
        fresh=confirm_replications,
        execution=execution,
        language=loaded.spoken(language),
    )


def _parse_date(argument: str, day: date | str) -> date:
    try:
        return date.fromisoformat(str(day)[:10])
    except ValueError:
        raise InputError.at(argument, "a date such as 2027-02-01 is required", str(day)) from None
