"""Conversion of one replication's steps to a timestamped event log for export."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, fields
from datetime import date, datetime, timedelta
from enum import StrEnum
from functools import cached_property

import polars as pl

from journeysim.answer.replay import locate_run
from journeysim.answer.run_result import Run
from journeysim.branch.model.plan import UNSERVED_OUTCOME_NAMES
from journeysim.errors import InputError, Problem, format_command, suggest_name
from journeysim.journey.schema.model import Journey
from journeysim.language import lazy_format
from journeysim.market.customers.state import OURS
from journeysim.migration.runs import add_missing_step_columns
from journeysim.running.storage.store import RunFolder
from journeysim.scenario.scenario import Option, resolve_option_name
from journeysim.utils.polars_files import scan_parquet
from journeysim.utils.units import MINUTES_PER_DAY


class StepEventKind(StrEnum):
    """The kinds of event at a service point: joining the queue, starting, ending or leaving unserved."""

    JOINED = "joined"
    STARTED = "started"
    ENDED = "ended"
    LEFT = "left"


@dataclass(frozen=True)
class StepEvent:
    """A timestamped event within one step of a customer's visit, such as the start of service.

    It has a local time and a time in minutes since the start of the run.
    """

    kind: StepEventKind
    timestamp: datetime
    day_min: float


@dataclass(frozen=True)
class ExportedStep:
    """One step of a customer's visit, ready to be exported to an event log.

    ``visit``, ``case`` and ``customer`` are ids as strings. If there are several branches, the first two are
    prefixed with the branch. A string is empty if it does not apply: the branch of a single-branch bank, an
    unknown customer, the visit of work without the customer, or the queue or staff group of a step that has
    none. ``server`` is the server's number within the group, starting at 1. Scores run from -1 to 1, and are
    None for a step or visit without a score.
    """

    branch: str
    visit: str
    case: str
    customer: str
    day: int
    date: date
    segment: str
    need: str
    touchpoint: str
    outcome: str
    queue: str
    staff_group: str
    server: int | None
    queue_length_seen: int | None
    score: float | None
    visit_score: float | None
    joined_min: float
    started_min: float | None
    ended_min: float
    case_outcome: str = ""  # outcome of the case if this visit ends it, otherwise empty
    node_id: str = ""  # the customer's id in a user-supplied network, otherwise empty

    @property
    def wait_min(self) -> float | None:
        """Minutes spent in the queue before being served or leaving, or None if there is no queue."""
        if not self.queue:
            return None
        return (self.ended_min if self.started_min is None else self.started_min) - self.joined_min

    @property
    def service_min(self) -> float | None:
        """Duration of service in minutes, or None if the customer was not served."""
        return None if self.started_min is None else self.ended_min - self.started_min

    def iter_events(self) -> Iterator[StepEvent]:
        """Yield the events of one step of a customer's visit, in time order.

        The service comes first if there is no queue.
        """
        if self.queue:
            yield self._make_event(StepEventKind.JOINED, self.joined_min)
        if self.started_min is not None:
            yield self._make_event(StepEventKind.STARTED, self.started_min)
            if self.outcome == "reneged":  # a case that ended during the work on its file
                yield self._make_event(StepEventKind.LEFT, self.ended_min)
            elif self.outcome != "in_progress":
                yield self._make_event(StepEventKind.ENDED, self.ended_min)
        elif self.outcome in UNSERVED_OUTCOME_NAMES:
            yield self._make_event(StepEventKind.LEFT, self.ended_min)

    def _make_event(self, moment: StepEventKind, minute: float) -> StepEvent:
        midnight = datetime(self.date.year, self.date.month, self.date.day)  # noqa: DTZ001 -- no zone is known
        at = midnight + timedelta(milliseconds=round(minute * 60_000))
        return StepEvent(moment, at, self.day * MINUTES_PER_DAY + minute)


@dataclass(frozen=True)
class ExportedLog:
    """The event log of one replication of one what-if option, ready for export.

    Replications are numbered from 0. Steps are grouped by case in start order.
    """

    run: Run
    option: Option
    replication: int
    steps: pl.DataFrame

    @property
    def name(self) -> str:
        """The log's title, which names the scenario, what-if option and replication."""
        return f"{self.run.scenario.name}: {self.option.name}, replication {self.replication + 1}"

    def iter_steps(self) -> Iterator[ExportedStep]:
        """Iterate over the steps of each customer journey in the event log, in chronological order."""
        several = "branch" in self.steps.columns
        branch = pl.col("branch").cast(pl.String) if several else pl.lit("")
        prefix = pl.concat_str(branch, pl.lit("/" if several else ""))
        optional = {
            name: pl.col(name).cast(pl.String).fill_null("") if name in self.steps.columns else pl.lit("")
            for name in ("case_outcome", "node_id")
        }
        steps = self.steps.with_columns(
            pl.col("queue", "staff_group").cast(pl.String).fill_null(""),
            pl.col("score", "visit_score").fill_nan(None),
            branch=branch,
            **optional,
            visit=pl.concat_str(prefix, "visit_id").fill_null(""),
            case=pl.concat_str(prefix, "case_id"),
            customer=pl.col("customer_id").cast(pl.String).fill_null(""),
        )
        names = [field.name for field in fields(ExportedStep)]
        return (ExportedStep(**row) for row in steps.select(names).iter_rows(named=True))

    def get_journey(self, branch: str) -> Journey:
        """Return the journey map that the named branch uses."""
        market = self.option.market
        if market is None or not branch:
            return self.option.journey
        return next(ours.journey for ours in market.banks[OURS].branches if ours.name == branch)

    def compute_step_cost(self, step: ExportedStep) -> float | None:
        """Return the cost of one journey step: the touchpoint's fixed cost plus the staff time.

        Wrap-up time is excluded, and so is the time spent on a file, which includes interruptions.

        The result is None if the customer was not served, or if the fixed cost and the hourly rate are both
        0.
        """
        if step.service_min is None:
            return None
        journey = self.get_journey(step.branch)
        per_hour = journey.staff[step.staff_group].cost_per_hour if step.staff_group and step.visit else 0.0
        fixed = journey.touchpoints[step.touchpoint].cost
        return fixed + per_hour * step.service_min / 60 if fixed or per_hour else None

    @cached_property
    def case_outcomes(self) -> dict[str, str]:
        """The outcome of each finished customer case, such as an approved loan, by case id.

        The mapping is empty if the map defines no outcomes.
        """
        if "case_outcome" not in self.steps.columns or self.steps["case_outcome"].is_null().all():
            return {}
        return {step.case: step.case_outcome for step in self.iter_steps() if step.case_outcome}


def find_option(run: Run, name: str | None) -> Option:
    """Return the what-if option with the given name, or the baseline if the name is None.

    An unknown name raises `InputError`.
    """
    if name is None:
        return run.scenario.baseline_option
    name = resolve_option_name(run.scenario, name)
    for option in run.scenario.options:
        if option.name == name:
            return option
    hint = suggest_name(name, [option.name for option in run.scenario.options])
    raise InputError([Problem(locate_run(run), 0, 0, "--option", "no option has this name", name, hint)])


def check_replication(run: Run, replication: int) -> int:
    """Convert a 1-based replication number to a 0-based index; raise `InputError` if out of range."""
    if not 1 <= replication <= run.scenario.replications:
        problem = lazy_format("a replication from 1 to {} is required", run.scenario.replications)
        raise InputError([Problem(locate_run(run), 0, 0, "--replication", problem, str(replication))])
    return replication - 1


def build_event_log(run: Run, option: str | None, replication: int) -> ExportedLog:
    """Build the event log of one replication of one what-if option.

    Only the necessary steps are read.

    Parameters
    ----------
    run : a run with saved steps.
    option : name of the option, or None for the baseline.
    replication : replication number, starting at 1.

    Raises
    ------
    InputError
        If the run did not save its steps, or has no such option or replication.
    """
    chosen = find_option(run, option)
    number = check_replication(run, replication)
    chosen_steps = (pl.col("option") == chosen.name) & (pl.col("replication") == number)
    steps = scan_steps(run).filter(chosen_steps).collect()
    # Order cases by their first row, and keep the order of the rows within each case.
    case = [name for name in ("branch", "case_id") if name in steps.columns]
    ordered = steps.with_row_index("row").with_columns(first=pl.col("row").min().over(case))
    return ExportedLog(run, chosen, number, ordered.sort("first", "row").drop("row", "first"))


def scan_steps(run: Run) -> pl.LazyFrame:
    """Return all steps of a simulation run as a lazy table, in the order in which they were saved.

    Raises
    ------
    InputError
        If the run did not save its steps.
    """
    if not run.has_steps:
        problem = "this run did not save its steps, which the export needs"
        hint = lazy_format(
            "save them with journeysim run SCENARIO --save-steps, or export the results by option with {}",
            format_command("export", run.folder or "RUN", "--table", "summary", "-o", "summary.csv"),
        )
        raise InputError.at(
            locate_run(run), problem, "", hint if run.folder else lazy_format("run it with steps=True")
        )
    if run.folder is None:
        return run.steps.lazy()
    steps = add_missing_step_columns(scan_parquet(RunFolder(run.folder).steps_files()))
    return run._add_node_ids(steps.filter(pl.col("replication") < run.scenario.replications))


def format_utc_timestamp(at: datetime) -> str:
    """Format a time as ISO 8601 with milliseconds and a UTC offset.

    Maps have no time zone. For formats that require one, the branch's local time is labelled as UTC, because
    other programs would otherwise interpret it in the time zone of their own computer.
    """
    return f"{at.isoformat(timespec='milliseconds')}+00:00"


def format_local_timestamp(at: datetime) -> str:
    """Format a time as ISO 8601 with milliseconds and no time zone."""
    return at.isoformat(timespec="milliseconds")
