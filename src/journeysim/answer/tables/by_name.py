"""The tables of a run by name, for ``--table``, ``journeysim export``, the workbook and `Run.table`.

A table of results can be printed with its confidence intervals, or selected as data. A table of records lists
single visits, cases or people, and is an attribute of the run.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

import polars as pl

from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.metric_columns import (
    MONEY_COLUMNS,
    MetricColumn,
    add_full_stop,
    select_headline_columns,
)
from journeysim.answer.recommendation import describe_main_effects
from journeysim.answer.remarks import (
    describe_annualisation,
    describe_behaviour,
    describe_horizon,
    describe_variance_reduction,
    list_permanent_options,
)
from journeysim.answer.replay import is_of_earlier_version, refuse_recomputing
from journeysim.answer.tables import breakdowns, cases as case_tables, over_time, summaries as tables
from journeysim.answer.tables.breakdowns import Breakdown
from journeysim.answer.tables.details import build_changes_frame, build_changes_tables
from journeysim.answer.tables.funnel import build_funnel_tables
from journeysim.errors import InputError, find_closest_name
from journeysim.language import lazy_format
from journeysim.utils.text_tables import DataTable

TextBuilder = Callable[[ComparedRun], list[DataTable]]


@dataclass(frozen=True)
class ResultTable:
    """A table of results, which can consist of several printed tables."""

    build: TextBuilder  # returns nothing if the run has no such figures
    select: Callable[[ComparedRun], pl.DataFrame]  # returns the same figures as data
    needs_market: bool = False
    is_stored: bool = True  # false if its figures need the model, so that an earlier version's run has none

    def extract(self, run: ComparedRun) -> pl.DataFrame:
        """Return the figures as data, which are empty if the run has none."""
        return self.select(run) if self.is_stored or not is_of_earlier_version(run) else pl.DataFrame()

    def format(self, run: ComparedRun) -> list[DataTable]:
        """Return the printed tables for all options, or nothing if the run has no such figures."""
        if self.needs_market and not _has_market(run):
            return []
        return self.build(run) if self.is_stored or not is_of_earlier_version(run) else []


def _has_market(run: ComparedRun) -> bool:
    return run.scenario.baseline_option.market is not None


def _select_rows(*scopes: str, overall: Sequence[MetricColumn] = ()) -> Callable[[ComparedRun], pl.DataFrame]:
    """Return a function that selects some scopes, and some overall metrics, from a run's summary."""
    is_overall = (pl.col("scope") == "all") & pl.col("metric").is_in([each.metric for each in overall])
    return lambda run: run.summary.filter(pl.col("scope").is_in(scopes) | is_overall, month=0).drop("month")


def _break_down(*parts: Breakdown) -> ResultTable:
    def build(run: ComparedRun) -> list[DataTable]:
        return [table for each in parts for table in tables.build_breakdown_tables(run, each, run.options)]

    return ResultTable(build, _select_rows(*(scope for each in parts for scope in each.scopes)))


def _for_all_options(build: Callable[..., list[DataTable]]) -> TextBuilder:
    return lambda run: build(run, run.options)


def _get_main_columns(run: ComparedRun) -> Sequence[MetricColumn]:
    currency = run.scenario.baseline_option.journey.currency
    return select_headline_columns(run.options, currency, has_market=_has_market(run))


def _build_summary(run: ComparedRun) -> list[DataTable]:
    table = tables.build_options_table(run, run.options, _get_main_columns(run))
    if (market := run.scenario.baseline_option.market) is None or is_of_earlier_version(run):
        return [table]
    remarks = (
        describe_horizon(list_permanent_options(run), market.months),
        describe_annualisation(market),
        describe_behaviour(run.scenario),
    )
    return [replace(table, notes=(*table.notes, *map(add_full_stop, filter(None, remarks))))]


def _build_money(run: ComparedRun) -> list[DataTable]:
    market = run.scenario.baseline_option.market
    years = describe_annualisation(market) if market and not is_of_earlier_version(run) else ""
    notes = (add_full_stop(years),) if years else ()
    return [replace(table, notes=notes) for table in tables.build_money_tables(run)]


def _build_differences(run: ComparedRun) -> list[DataTable]:
    if not (others := [option for option in run.options if option is not run.baseline]):
        return []
    table = tables.build_differences_table(run, run.options, _get_main_columns(run))
    pairing = map(add_full_stop, filter(None, [describe_variance_reduction(others)]))
    return [replace(table, notes=(*table.notes, *pairing, *describe_main_effects(run).values()))]


def _select_observed(run: ComparedRun) -> pl.DataFrame:
    """Return the baseline's estimates of the metrics that a log has too, beside the ``observed`` values."""
    log = run.observed
    by_segment = {} if log is None else {"": log.metrics, **log.by_segment}
    rows = [(name, *metric) for name, metrics in by_segment.items() for metric in metrics.items()]
    observed = pl.DataFrame(
        rows, {"name": pl.String, "metric": pl.String, "observed": pl.Float64}, orient="row"
    )
    simulated = run.summary.filter(pl.col("scope").is_in(["all", "segment"]), option=run.baseline.name)
    return simulated.drop("month", "metric_name").join(
        observed.fill_nan(None), ["name", "metric"], maintain_order="left"
    )


_of_market = partial(ResultTable, needs_market=True)

RESULT_TABLES: Mapping[str, ResultTable] = {
    "summary": ResultTable(_build_summary, lambda run: run.summary),
    "differences": ResultTable(_build_differences, lambda run: run.differences),
    "changes": ResultTable(build_changes_tables, build_changes_frame, is_stored=False),
    "contrasts": ResultTable(
        lambda run: [tables.build_contrasts_table(run, _get_main_columns(run))] if run.contrasted else [],
        lambda run: run.contrasts,
    ),
    "observed": ResultTable(
        lambda run: [] if run.observed is None else [tables.build_observed_table(run)], _select_observed
    ),
    "needs": _break_down(case_tables.NEEDS, case_tables.CASE_COSTS),
    "steps-and-delays": _break_down(case_tables.STEPS_AND_DELAYS),
    "outcomes": _break_down(case_tables.OUTCOMES),
    "segments": _break_down(
        case_tables.CASE_SEGMENTS, breakdowns.CUSTOMER_SEGMENTS, breakdowns.VISIT_SEGMENTS
    ),
    "funnel": ResultTable(build_funnel_tables, _select_rows("funnel", "exit", "need_funnel", "need_exit")),
    "promises": replace(
        _break_down(case_tables.PROMISES), select=_select_rows(overall=case_tables.PROMISES.columns)
    ),
    "back-office": ResultTable(
        _for_all_options(case_tables.build_back_office_tables), _select_rows("work", "work_date")
    ),
    "touchpoints": _break_down(breakdowns.TOUCHPOINTS),
    "staff": _break_down(breakdowns.STAFF),
    "hours": ResultTable(over_time.build_hours_tables, _select_rows("half_hour")),
    "days": _break_down(breakdowns.DAY_TYPES, breakdowns.CHANGED_DAY_SETS),
    "branches": _break_down(breakdowns.BRANCHES),
    "retention": _of_market(over_time.build_retention_tables, over_time.select_retention),
    "loyalty": _of_market(tables.build_loyalty_tables, _select_rows("rung")),
    "churn": _of_market(
        lambda run: [*tables.build_churn_tables(run), *_break_down(case_tables.LAST_OUTCOMES).build(run)],
        _select_rows("reason", "last_outcome"),
    ),
    "states": _break_down(breakdowns.STATES),
    "newcomers": _of_market(_for_all_options(tables.build_newcomer_tables), _select_rows("choice")),
    "word-of-mouth": _of_market(
        tables.build_word_of_mouth_tables, _select_rows("complaint", overall=tables.WORD_OF_MOUTH_COLUMNS)
    ),
    "sources": _of_market(
        _for_all_options(tables.build_source_tables), _select_rows("source_need", "source_touchpoint")
    ),
    "banks": _of_market(_for_all_options(tables.build_bank_tables), _select_rows("bank")),
    "money": _of_market(_build_money, _select_rows(overall=MONEY_COLUMNS)),
    "months": _of_market(
        _for_all_options(tables.build_monthly_tables),
        lambda run: over_time.add_dates_to_frame(run, run.months),
    ),
}
"""The tables of results, in the order in which ``--table all`` prints them."""


def _has_curve(run: ComparedRun) -> bool:
    """Return whether a run has visits, and can be simulated again or has saved the steps of its branch."""
    has_cases = not run.has_own_rules or (run.has_steps and run.scenario.baseline_option.branches == 1)
    return has_cases and run.baseline.metrics["visits_per_day"].mean > 0


CURVE_TABLE = "satisfied-so-far"
"""The journey picture's curve, which is counted from the records of cases, and so only on request."""
RECORD_TABLES: Mapping[str, Callable[[ComparedRun], bool]] = {
    "metrics": lambda _run: True,
    "roster": lambda run: any(
        group.kind == "person" for group in run.scenario.baseline_option.journey.staff.values()
    ),
    "steps": lambda run: run.has_steps,
    "visits": lambda run: run.has_steps,
    "cases": lambda _run: True,
    "timeline": lambda _run: True,
    "stories": _has_market,
    "network": _has_market,
    "customers": _has_market,
    "customer-months": _has_market,
    CURVE_TABLE: _has_curve,
}
"""The tables of records and the curve, each with a test of whether a run has it."""
REPLAYED_TABLES = ("cases", "timeline", "stories", "network", "customers", "customer-months")
"""The records that are built by simulating the run again; see `journeysim.answer.replay`."""
VARIANTS_TABLE = "variants"
"""The table that compares the variants of a run."""

SHEETS = (
    breakdowns.TOUCHPOINTS, breakdowns.VISIT_SEGMENTS, breakdowns.STAFF, case_tables.NEEDS,
    case_tables.BACK_OFFICE, case_tables.CASE_COSTS, case_tables.STEPS_AND_DELAYS, case_tables.OUTCOMES,
    case_tables.CASE_SEGMENTS, *breakdowns.SOURCES, breakdowns.NEWCOMERS, breakdowns.STATES,
)  # fmt: skip
"""The breakdowns that are sheets of the workbook, in its order."""


def list_table_names(runs: Sequence[ComparedRun]) -> list[str]:
    """Return the names of the tables that a run has, or that any of the runs of some variants has."""
    results = [name for name, table in RESULT_TABLES.items() if any(map(table.format, runs))]
    return [*results, *(name for name, exists in RECORD_TABLES.items() if any(map(exists, runs)))]


def check_table_name(name: str, *others: str) -> str:
    """Return a table's name in its usual spelling, or raise `InputError`. ``others`` are accepted too."""
    known, usual = [*RESULT_TABLES, *RECORD_TABLES, *others], name.strip().lower().replace("_", "-")
    if usual in known:
        return usual
    close = find_closest_name(usual, known)
    hint = lazy_format("did you mean {}?", close) if close else lazy_format("known: {}", ", ".join(known))
    raise InputError.at("--table", "no table has this name", name, hint)


def refuse_table(runs: Sequence[ComparedRun], name: str) -> InputError:
    """Return the error for a table that a run has no figures for."""
    if name in RESULT_TABLES and not RESULT_TABLES[name].is_stored and is_of_earlier_version(runs[0]):
        return refuse_recomputing(runs[0], "--table", name)
    hint = lazy_format("its tables are: {}", ", ".join(list_table_names(runs)))
    return InputError.at("--table", "this run has no such table", name, hint)
