"""Helpers that let the figure functions accept a `Run` in place of a table."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextvars import ContextVar
from functools import wraps
from typing import ParamSpec, TypeVar

import polars as pl

from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.run_result import Run
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.answer.wording.bases import explain_endings
from journeysim.catalogue.metric_table import METRICS, suggest_metric
from journeysim.journey.checks.day_texts import format_date_range
from journeysim.language import Language, get_language, use_language
from journeysim.language.illustration import describe_guesses
from journeysim.market.settings import DateRange
from journeysim.running.kept_weeks import find_weeks_of_steps

P = ParamSpec("P")
T = TypeVar("T")
_DRAWN_WEEKS: ContextVar[DateRange | None] = ContextVar("drawn_weeks", default=None)


def select_table(source: Run | pl.DataFrame, name: str) -> pl.DataFrame:
    """Return a results table, given either the table itself or the simulation run that contains it.

    Raises
    ------
    TypeError
        If ``source`` is neither a run nor a table.
    """
    if isinstance(source, Run):
        table: pl.DataFrame = getattr(source, name)
        baseline = source.scenario.baseline
        if "option" in table.columns and source.scenario.options[0].name != baseline:
            # Figures give the baseline's colour to the first option.
            return table.sort(pl.col("option") != baseline, maintain_order=True)
        return table
    given: object = source
    if isinstance(given, VariantComparison):
        raise TypeError(
            f"{name}: the run of one variant is required, such as comparison[{next(iter(given))!r}]"
        )
    if not hasattr(given, "columns"):
        raise TypeError(f"{name}: a run or its table is required, found {type(given).__name__}")
    return source


def choose_language(source: Run | pl.DataFrame, language: Language | None) -> Language | None:
    """Return the language for a figure's text, defaulting to the language of the journey map.

    The returned language includes the run's display labels.
    """
    return source.scenario.spoken(language) if isinstance(source, Run) else language


def admit_guesses(plot: Callable[P, T]) -> Callable[P, T]:
    """Let a figure that does not call `choose_language` say whether its run rests on guesses.

    It also says which weeks the run's steps cover, if they do not cover all; see `describe_drawn_weeks`.
    """

    @wraps(plot)
    def plot_with_line(*args: P.args, **kwargs: P.kwargs) -> T:
        runs = [each for each in (*args, *kwargs.values()) if isinstance(each, Run)]
        languages = [] if describe_guesses() else [run.scenario.spoken(get_language()) for run in runs]
        weeks = next(filter(None, map(find_weeks_of_steps, runs)), None)
        with use_language(next(filter(describe_guesses, languages), None)), _DRAWN_WEEKS.set(weeks):
            return plot(*args, **kwargs)

    return plot_with_line


def describe_drawn_weeks() -> str:
    """Return the dates that the figure of steps being drawn covers, or nothing if it covers the whole run."""
    weeks = _DRAWN_WEEKS.get()
    return format_date_range(weeks.first, weeks.last) if weeks else ""


def choose_currency(source: Run | pl.DataFrame, currency: str) -> str:
    """Return the requested currency, defaulting to the currency of the simulated journey map."""
    return currency or (source.scenario.baseline_option.journey.currency if isinstance(source, Run) else "")


def describe_endings(source: object, *metrics: str | MetricKey) -> str:
    """Return the note of `explain_endings` for a figure, if any. Only a run can tell, and a table cannot."""
    keys = (MetricKey("all", "", each) if isinstance(each, str) else each for each in metrics)
    return "".join(explain_endings(source.scenario, keys)) if isinstance(source, Run) else ""


NO_MARKET = "the scenario has no market"
"""The usual reason why a metric of a market is missing."""


def explain_missing(metric: str, table: pl.DataFrame, otherwise: str = "") -> str:
    """Explain why a metric is missing from a table, suggesting a similar name if there is one."""
    known: Iterable[str] = table.filter(scope="all", month=0)["metric"].unique(maintain_order=True)
    hint = suggest_metric(metric, known)
    cause = otherwise if metric in METRICS else "no metric has this name"
    return "; ".join(filter(None, (cause, hint and f"hint: {hint}")))
