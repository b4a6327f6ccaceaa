"""The text, table and picture of each fit and search in Python; see `journeysim.utils.results`."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import asdict
from typing import TYPE_CHECKING, Any, NamedTuple

from journeysim import report
from journeysim.answer.estimates.comparison import NPV
from journeysim.answer.estimates.results import serialise_difference, serialise_estimate
from journeysim.answer.run_result import Run
from journeysim.calibration import CaseVerdict, FittedMaps
from journeysim.calibration.churn.customers import CustomerFit
from journeysim.journey.schema.patches import join_path
from journeysim.journey.yaml.key_names import to_current_path
from journeysim.language import Language, translate_lazy, use_language
from journeysim.language.python_terms import name_arguments
from journeysim.metric_table import to_current_metric
from journeysim.presentation.ranking import format_ranking
from journeysim.presentation.records import format_fit
from journeysim.presentation.searches import (
    format_budget,
    format_golden,
    format_selection,
    format_sensitivity,
)
from journeysim.presentation.tornado import plot_sensitivity
from journeysim.roster.summary import format_staffing
from journeysim.search import BranchRanking, Golden, Selected, Sensitivity, Spending, Staffing
from journeysim.utils.units import format_time

if TYPE_CHECKING:
    from matplotlib.figure import Figure

_Rows = Iterator[dict[str, Any]]


class _Kind(NamedTuple):
    """How one class of results is shown."""

    describe: Callable[[Any], str]
    list_rows: Callable[[Any], _Rows]
    get_run: Callable[[Any], Run | None] = lambda _result: None  # supplies the labels and the usual picture
    plot: Callable[..., Figure] | None = None  # a picture of its own


def describe_result(result: object) -> str:
    """Return the text that the result's command prints, with arguments in place of flags."""
    with use_language(_choose_language(result, None)):
        return name_arguments(_KINDS[type(result)].describe(result))


def list_rows(result: object) -> list[dict[str, Any]]:
    """Return the rows of a result's table."""
    return [*_KINDS[type(result)].list_rows(result)]


def plot_result(result: object, ax: Any, language: Language | None) -> Figure:
    """Draw a result's own picture or, failing that, the overview of its run."""
    kind, language = _KINDS[type(result)], _choose_language(result, language)
    if kind.plot is not None:
        with use_language(language):
            return kind.plot(result, ax=ax)
    if (run := kind.get_run(result)) is None:
        raise ValueError("plot: the search found no change to plot; print the result to see why")
    return run.plot(ax=ax, language=language)


def _choose_language(result: object, language: Language | None) -> Language | None:
    run, language = _KINDS[type(result)].get_run(result), language or getattr(result, "language", None)
    return language if run is None else run.scenario.spoken(language)


def _describe_map(maps: FittedMaps) -> str:
    text = format_fit(maps, maps.path.name, "journeysim.run(fitted.journey)")
    text = re.sub(r"\S+DataFrame\.parquet", "DataFrame", text)  # its temporary copy
    return text if maps.log.doubt is None else f"{text}\n{translate_lazy(maps.log.doubt.sentence)}"


def _plot_map(maps: FittedMaps, ax: Any) -> Figure:
    if isinstance(maps.again, CaseVerdict):
        return report.plot_case_backtest(maps.again, ax=ax)
    return maps.journey.draw(ax=ax) if maps.again is None else report.plot_backtest(maps.again, ax=ax)


def _list_values(section: Mapping[str, Any], *path: str) -> _Rows:
    """Yield each value of a map's typical day, with its path."""
    for key, value in section.items():
        if not isinstance(value, Mapping):
            yield {"path": join_path(*path, key), "value": value}
        elif path or key != "recorded":
            yield from _list_values(value, *path, key)


def _list_estimates(fit: CustomerFit) -> _Rows:
    for each in fit.found:
        yield {"path": to_current_path(f"behaviour.{each.path}"), "value": each.value, "source": each.source}


def _list_candidates(result: Selected) -> _Rows:
    for row in map(asdict, result.candidates):
        name, metric = row.pop("name"), to_current_metric(result.metric)
        yield {"option": name, "metric_name": metric, **row, "recommended": name == result.best}


def _list_improvements(result: Golden) -> _Rows:
    for number, gain in enumerate((*result.ranking, *result.confirmed)):
        yield {
            "option": gain.notch.option,
            "stage": "screening" if number < len(result.ranking) else "confirmation",
            "metric_name": to_current_metric(NPV),
            **serialise_difference(gain.worth.difference),
            "cost_per_year": gain.notch.cost_per_year,
            "npv_per_cost": gain.worth_per_cost,
            "recommended": gain is result.point,
        }


def _list_purchases(result: Spending) -> _Rows:
    for step in result.steps:
        yield {
            "option": step.change.name,
            "metric_name": to_current_metric(result.metric),
            "cumulative_cost_per_year": step.cost,
            "cumulative_gain": step.gain.difference,
            "low": step.gain.low,
            "high": step.gain.high,
            "unit": result.unit,
            "recommended": result.is_confirmed,
        }


def _list_ends(result: Sensitivity) -> _Rows:
    for row in result.table.to_dicts():
        yield row | {"path": to_current_path(row["path"]), "metric_name": to_current_metric(result.metric)}


def _list_shifts(result: Staffing) -> _Rows:
    return (
        {
            "on": on,
            "staff_group": shift.group,
            "people": people,
            "start": format_time(shift.start),
            "end": format_time(shift.end),
            "break": shift.written(people, on).get("between"),
            "names": [name for (day, name), own in result.plan.works.items() if (day, own) == (on, shift)],
        }
        for on, roster in result.rosters.items()
        for shift, people in sorted(roster.items())
    )


def _list_branches(ranking: BranchRanking) -> _Rows:
    return (
        {"branch": each.branch, "option": option, **serialise_estimate(gain)}
        for each in ranking.branches
        for option, gain in each.gains.items()
    )


_KINDS: Mapping[type, _Kind] = {
    FittedMaps: _Kind(_describe_map, lambda maps: _list_values(maps.journey.to_dict()), plot=_plot_map),
    CustomerFit: _Kind(CustomerFit._describe, _list_estimates, plot=report.churn_and_satisfaction_by_wait),
    Selected: _Kind(format_selection, _list_candidates, lambda result: result.fresh),
    Golden: _Kind(
        lambda result: format_golden(result, has_details=True),
        _list_improvements,
        lambda result: result.fresh or result.screening,
    ),
    Spending: _Kind(format_budget, _list_purchases, lambda result: result.run),
    Sensitivity: _Kind(
        lambda result: format_sensitivity(result, (), has_details=True),
        _list_ends,
        lambda result: result.run,
        plot_sensitivity,
    ),
    Staffing: _Kind(
        lambda result: format_staffing(result, None, result.run.scenario),
        _list_shifts,
        lambda result: result.run,
    ),
    BranchRanking: _Kind(lambda ranking: format_ranking(ranking, ()), _list_branches),
}
