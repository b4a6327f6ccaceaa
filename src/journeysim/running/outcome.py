"""The numbers of a finished run, fresh or read from its folder: all that is said of it rests on them."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields
from datetime import date
from functools import cached_property, partial
from pathlib import Path
from typing import Any, TypeVar

import polars as pl

from journeysim.branch import cast_names_to_text, plan_day, visits_from_steps
from journeysim.errors import JourneySimError
from journeysim.journey import Journey
from journeysim.language import lazy_format
from journeysim.market import Network, Timeline, list_person_ids
from journeysim.running.recorded_parts import compute_pseudovalues, is_leave_one_out_row
from journeysim.running.stopping import StopResult
from journeysim.running.store import RunFolder, RunHeader, get_package_versions
from journeysim.running.tasks import PARAMETER_SAMPLE_SCOPE
from journeysim.scenario import RESULTS, Option, Scenario, compute_run_id
from journeysim.units import TICKS_PER_MINUTE

FEW_VISITS_THRESHOLD, RECOMMENDED_VISITS = 25, 100
"""Visits in a replication below which intervals of waits are too narrow, and with which they hardly are:
measured on days of one server, of which 30 replications of 12 visits each held the truth 91% of the time."""
_NODE_IDS_SINCE = 17
"""First `RESULTS` whose tables show the ids of a user's network. Older runs have no ``node_id``."""


_ROSTER_SCHEMA = {
    "option": pl.String,
    "branch": pl.String,
    "date": pl.Date,
    "staff_group": pl.String,
    "kind": pl.String,
    "from_min": pl.Float64,
    "until_min": pl.Float64,
    "count": pl.Int64,
}


def build_rosters_table(options: Sequence[Option]) -> pl.DataFrame:
    """Rosters of the open days of a replication, from opening to closing, without what breaks down.

    Returns
    -------
    One row for each option, branch, date, staff group and span of the day with one count: columns ``option``,
    ``branch`` (its name; null of an only one), ``date``, ``staff_group`` (in map order), ``kind`` (person
    or machine), ``from_min``, ``until_min`` (minutes after midnight) and ``count`` (>= 0).
    """
    rows = [
        (option.name, branch, day, *span)
        for option in options
        for branch, day, journey in _iter_daily_maps(option)
        for span in _iter_roster_spans(journey, day)
    ]
    return pl.DataFrame(rows, schema=_ROSTER_SCHEMA, orient="row")


def _iter_daily_maps(option: Option) -> Iterator[tuple[str | None, date, Journey]]:
    """The map that holds in each of our branches on each of its open days."""
    if option.market is None:
        yield from ((None, day.date, option.journey) for day in option.days)
        return
    timeline = Timeline.of(option.market, before=0)
    for branch in option.market.banks[0].branches:
        for day in timeline.all_open_days(branch):
            yield branch.name or None, day.date, branch.on(day.date)


def _iter_roster_spans(journey: Journey, day: date) -> Iterator[tuple[str, str, float, float, int]]:
    """Group, kind, start, end and count."""
    plan = plan_day(journey, day)
    if plan is None:
        return
    for (name, group), roster in zip(journey.staff.items(), plan.paid_rosters, strict=True):
        ends = (*roster.ticks[1:], plan.closes)
        for start, end, count in zip(roster.ticks, ends, roster.counts, strict=True):
            yield name, group.kind, start / TICKS_PER_MINUTE, end / TICKS_PER_MINUTE, count


@dataclass(frozen=True)
class RunData:
    """The numbers of a finished run; `journeysim.Run` has the same fields and describes them."""

    scenario: Scenario
    engine: str
    folder: Path | None
    metrics: pl.DataFrame = field(repr=False)
    asked: int
    notes: tuple[str, ...] = ()
    stop: StopResult | None = None
    _steps: Callable[[], pl.DataFrame] | None = field(default=None, repr=False)
    _has_custom_rules: bool = field(default=False, repr=False)
    _parameter_samples: pl.DataFrame | None = field(default=None, repr=False)
    _jackknife_samples: pl.DataFrame | None = field(default=None, repr=False)

    def __getstate__(self) -> dict[str, Any]:
        """Leave out cached tables, and include the steps themselves: a pickle outlives the run's folder."""
        state = {each.name: getattr(self, each.name) for each in fields(self)}
        if self._steps is not None:
            state["_steps"] = partial(pl.DataFrame.clone, self._steps())
        return state

    @property
    def samples(self) -> pl.DataFrame:
        """The values from whose spread intervals come, in the columns of ``metrics``.

        They are those of the replications; of recorded days, those of the parts into which these are cut,
        each as if it were a replication. Means are the same.
        """
        return self.metrics if self._jackknife_samples is None else self._jackknife_samples

    @property
    def recorded_days(self) -> int:
        """Days from whose differences intervals come; 0 where they come from those of replications."""
        return 0 if self._jackknife_samples is None else len(self.scenario.baseline_option.days)

    @cached_property
    def worlds(self) -> pl.DataFrame:
        """What each replication of a market drew for what nobody knows; empty where nothing was drawn.

        A row for each replication, from 0, and a column for each unknown, named as in the behaviour's
        ``worlds``: its first constant, or a factor on numbers of the map.
        """
        if self._parameter_samples is None or not self._parameter_samples.height:
            return pl.DataFrame({"replication": []}, schema={"replication": pl.Int64})
        return self._parameter_samples.pivot("name", index="replication", values="value").sort("replication")

    @property
    def has_steps(self) -> bool:
        """Whether every step of every visit was kept."""
        return self._steps is not None

    @property
    def has_own_rules(self) -> bool:
        """Whether an analyst's own rules decided."""
        return self._has_custom_rules

    @cached_property
    def months(self) -> pl.DataFrame:
        """Months of a market's horizon, from 1; empty without a market.

        Columns ``option``, ``replication``, ``month``, ``scope``, ``name``, ``metric`` and ``value`` as in
        `metrics`: of all customers, or of a segment, rung, reason, bank or kind of complaint.
        """
        order = ["option", "replication", "month", "scope", "name", "metric", "value"]
        return self.metrics.filter(pl.col("month") > 0).select(order)

    @cached_property
    def steps(self) -> pl.DataFrame:
        """Every step of every visit, by option, replication, day, arrival and step.

        Columns ``option``; ``replication``, from 0; ``day``, from the first day, 0; ``date``; ``visit_id``,
        the same in every option; ``case_id``, that of the case's first visit; ``customer_id``, null without a
        market; ``segment``; ``need``; ``step`` of the visit, from 1; ``touchpoint``; ``queue``,
        ``staff_group`` and ``server``, which of its people or machines, from 1, null where there was none;
        ``joined_min``, when the customer stood before the queue, ``started_min``, when service began (null:
        never), and ``ended_min``, all minutes after midnight; ``queue_length_seen``, people waiting then,
        null without a queue; ``outcome`` (``served``, ``failed``,
        ``balked``, ``reneged``, ``rejected``, ``closed``, ``in_progress``); ``score``, the mean of the step's
        moments, and ``visit_score``, that of the whole visit, both -1..1; ``case_outcome``, as in `visits`.
        With several branches also ``branch``; with a network of your own also ``node_id``, the customer's id
        in it.

        Raises
        ------
        JourneySimError
            The steps were not kept.
        """
        if self._steps is None:
            raise JourneySimError("steps: the run did not keep them, hint: run(..., steps=True)")
        return self._add_node_ids(cast_names_to_text(self._steps()).lazy()).collect()

    def _add_node_ids(self, steps: pl.LazyFrame) -> pl.LazyFrame:
        """Add the column ``node_id`` to steps or visits if the market has a network of the user's."""
        market = self.scenario.baseline_option.market
        if market is None or not isinstance(market.network, Network):
            return steps
        if get_run_header(self).results < _NODE_IDS_SINCE:
            return steps
        ids = list_person_ids(market.network)
        return steps.with_columns(
            node_id=pl.col("customer_id").replace_strict(pl.int_range(ids.len(), eager=True), ids)
        )

    @cached_property
    def visits(self) -> pl.DataFrame:
        """Every visit, a row each; see `steps` for whose it was.

        Columns ``option``, ``replication``, ``day``, ``date``, ``visit_id``, ``case_id``, ``customer_id``,
        ``segment`` and ``need`` as there; ``arrival_min`` and ``departure_min``, minutes after midnight;
        ``steps``, their number; ``wait_min``, over all queues, 0 where none was joined; ``service_min``, over
        all services; ``outcome`` of the last step; ``score``, -1..1; ``case_outcome``, how the case ended
        with this visit (an outcome of the map, ``withdrawn``, ``unserved`` or ``other``), null while the case
        continues and in a map without outcomes. With a network of your own also ``node_id``.
        """
        return self._add_node_ids(visits_from_steps(self.steps).lazy()).collect()

    @cached_property
    def rosters(self) -> pl.DataFrame:
        """Staff on duty through the open days of a replication; see `build_rosters_table`."""
        return build_rosters_table(self.scenario.options)

    @property
    def tables(self) -> Mapping[str, pl.DataFrame]:
        """Tables that the run's folder keeps beside the numbers of each replication, by name."""
        return {"metrics": self.metrics}

    @property
    def document(self) -> dict[str, Any]:
        """The run as plain data, which its folder keeps as the mark that it is finished."""
        document = {
            "scenario": self.scenario.name,
            "seed": self.scenario.seed,
            "engine": self.engine,
            "run": None if self.folder is None else str(self.folder),
            **self.scenario.scale_document,
        }
        return document if self.stop is None else document | {"stop": self.stop.document()}


RunDataT = TypeVar("RunDataT", bound=RunData)


def build_run_data(
    result_type: type[RunDataT],
    scenario: Scenario,
    metrics: pl.DataFrame,
    *,
    engine: str,
    folder: Path | None = None,
    asked: int | None = None,
    notes: tuple[str, ...] = (),
    stop: StopResult | None = None,
    steps: Callable[[], pl.DataFrame] | None = None,
    has_custom_rules: bool = False,
) -> RunDataT:
    """Put together what was simulated.

    Parameters
    ----------
    result_type : of outcome, which may also say what the numbers mean.
    scenario : with the number of replications that there are of every option.
    metrics : of those replications, in any order of options.
    engine, folder, notes, stop : see `journeysim.Run`.
    asked : the same; None for the scenario's replications.
    steps : reads the steps; None where they were not kept.
    has_custom_rules : whether an analyst's own rules decided.
    """
    is_parameter_sample = pl.col("scope") == PARAMETER_SAMPLE_SCOPE
    parameter_samples = metrics.filter(is_parameter_sample, pl.col("option") == scenario.baseline)
    leave_one_out = metrics.filter(is_leave_one_out_row())
    metrics = _sort_by_option(metrics.filter(~is_parameter_sample, ~is_leave_one_out_row()), scenario)
    return result_type(
        scenario,
        engine,
        folder,
        metrics,
        scenario.replications if asked is None else asked,
        (*notes, *_describe_low_volume(scenario, metrics)),
        stop,
        None if steps is None else lambda: _sort_by_option(steps(), scenario),
        has_custom_rules,
        parameter_samples,
        compute_pseudovalues(metrics, leave_one_out) if leave_one_out.height else None,
    )


def _describe_low_volume(scenario: Scenario, metrics: pl.DataFrame) -> Iterator[str]:
    """Note that intervals are too narrow where so few customers come that waits are skewed."""
    if scenario.baseline_option.market is not None or scenario.replications == 1:
        return
    overall = metrics.filter(pl.col("scope") == "all", pl.col("metric") == "visits_per_day")
    visits_per_day = overall.group_by("option").agg(pl.col("value").mean())["value"]
    # More days do not help where nobody ever comes.
    visits = len(scenario.baseline_option.days) * min(filter(None, visits_per_day), default=math.inf)
    if visits < FEW_VISITS_THRESHOLD:
        yield lazy_format(
            "with {:.0f} visits in a replication, the 95% intervals of waits contain the truth about 9 "
            "times in 10, not 19 in 20: put more days into each replication, such as days: {}",
            visits,
            math.ceil(len(scenario.baseline_option.days) * RECOMMENDED_VISITS / max(visits, 1)),
        )


def _sort_by_option(frame: pl.DataFrame, scenario: Scenario) -> pl.DataFrame:
    """Rows in the scenario's order of options."""
    if scenario.options[0].market is None:
        return frame
    return pl.concat([frame.filter(pl.col("option") == option.name) for option in scenario.options])


def get_run_header(run: RunData) -> RunHeader:
    """Return a run's header, from its folder if it has one."""
    header = None if run.folder is None else RunFolder(run.folder).read_header()
    if header is not None:
        return header
    scenario = run.scenario
    identity = compute_run_id(scenario.resolved, scenario.files)
    ours = get_package_versions(run.engine)
    return RunHeader(identity, RESULTS, scenario.name, scenario.seed, run.engine, run.has_steps, ours)
