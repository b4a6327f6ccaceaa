"""One replication of a run as events, for other programs: whose steps, in which order, at which time."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, fields
from datetime import date, datetime, timedelta
from enum import StrEnum
from functools import cached_property

import polars as pl

from journeysim.answer import Run
from journeysim.errors import InputError, Problem, suggest_name
from journeysim.journey import Journey
from journeysim.language import lazy_format
from journeysim.market import OURS
from journeysim.running import RunFolder, add_server_column
from journeysim.scenario import Option
from journeysim.units import MINUTES_PER_DAY

_UNSERVED_OUTCOMES = frozenset({"balked", "reneged", "rejected", "closed"})


class StepEventKind(StrEnum):
    """Events of a step."""

    JOINED = "joined"
    STARTED = "started"
    ENDED = "ended"
    LEFT = "left"


@dataclass(frozen=True)
class StepEvent:
    """One moment of one step, by the branch's clock and in minutes since the first day of the run began."""

    kind: StepEventKind
    timestamp: datetime
    day_min: float


@dataclass(frozen=True)
class ExportedStep:
    """One touchpoint of one visit, as its row of the steps table has it.

    Visit, case and customer are numbers as text, the first two with the branch where there are several. A
    text is empty where there is nothing to name: the branch of a bank with only one, an unknown customer, the
    queue or staff group of a step without. ``server`` is the server's number in the group, from 1. Scores are
    -1..1, or None where nothing was felt.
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
    case_outcome: str = ""  # how the case ends with this visit; empty while it continues
    node_id: str = ""  # the customer's id in a network of the user's; empty without one

    @property
    def wait_min(self) -> float | None:
        """Minutes in the queue, until service or leaving; None without a queue."""
        if not self.queue:
            return None
        return (self.ended_min if self.started_min is None else self.started_min) - self.joined_min

    @property
    def service_min(self) -> float | None:
        """Minutes of service; None where there was none."""
        return None if self.started_min is None else self.ended_min - self.started_min

    def iter_events(self) -> Iterator[StepEvent]:
        """Events in order; a step without a queue begins with its service."""
        if self.queue:
            yield self._make_event(StepEventKind.JOINED, self.joined_min)
        if self.started_min is not None:
            yield self._make_event(StepEventKind.STARTED, self.started_min)
            if self.outcome != "in_progress":
                yield self._make_event(StepEventKind.ENDED, self.ended_min)
        elif self.outcome in _UNSERVED_OUTCOMES:
            yield self._make_event(StepEventKind.LEFT, self.ended_min)

    def _make_event(self, moment: StepEventKind, minute: float) -> StepEvent:
        midnight = datetime(self.date.year, self.date.month, self.date.day)  # noqa: DTZ001 -- no zone is known
        at = midnight + timedelta(milliseconds=round(minute * 60_000))
        return StepEvent(moment, at, self.day * MINUTES_PER_DAY + minute)


@dataclass(frozen=True)
class ExportedLog:
    """One replication (from 0) of one option; cases together, in the order in which they began."""

    run: Run
    option: Option
    replication: int
    steps: pl.DataFrame

    @property
    def name(self) -> str:
        """Name of the log."""
        return f"{self.run.scenario.name}: {self.option.name}, replication {self.replication + 1}"

    def iter_steps(self) -> Iterator[ExportedStep]:
        """The steps, case by case, each in the order of its visits and of their steps."""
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
            visit=pl.concat_str(prefix, "visit_id"),
            case=pl.concat_str(prefix, "case_id"),
            customer=pl.col("customer_id").cast(pl.String).fill_null(""),
        )
        names = [field.name for field in fields(ExportedStep)]
        return (ExportedStep(**row) for row in steps.select(names).iter_rows(named=True))

    def get_journey(self, branch: str) -> Journey:
        """The map of a branch."""
        market = self.option.market
        if market is None or not branch:
            return self.option.journey
        return next(ours.journey for ours in market.banks[OURS].branches if ours.name == branch)

    def compute_step_cost(self, step: ExportedStep) -> float | None:
        """Return the touchpoint's ``compute_step_cost`` plus the server's time without wrap-up; None if both are 0."""
        if step.service_min is None:
            return None
        journey = self.get_journey(step.branch)
        per_hour = journey.staff[step.staff_group].cost_per_hour if step.staff_group else 0.0
        fixed = journey.touchpoints[step.touchpoint].cost
        return fixed + per_hour * step.service_min / 60 if fixed or per_hour else None

    @cached_property
    def case_outcomes(self) -> dict[str, str]:
        """The outcome of each case that has ended, in a map with outcomes."""
        if "case_outcome" not in self.steps.columns or self.steps["case_outcome"].is_null().all():
            return {}
        return {step.case: step.case_outcome for step in self.iter_steps() if step.case_outcome}


def find_option(run: Run, name: str | None) -> Option:
    """Return the option of that name, for None the baseline; an InputError where the run has none."""
    if name is None:
        return run.scenario.baseline_option
    for option in run.scenario.options:
        if option.name == name:
            return option
    hint = suggest_name(name, [option.name for option in run.scenario.options])
    raise InputError(
        [Problem(_get_run_location(run), 0, 0, "--option", "no option has this name", name, hint)]
    )


def check_replication(run: Run, replication: int) -> int:
    """Return the number from 0 of a replication counted from 1; an InputError where the run has none."""
    if not 1 <= replication <= run.scenario.replications:
        problem = lazy_format("a replication from 1 to {} is required", run.scenario.replications)
        raise InputError([Problem(_get_run_location(run), 0, 0, "--replication", problem, str(replication))])
    return replication - 1


def build_event_log(run: Run, option: str | None, replication: int) -> ExportedLog:
    """Read the steps of one replication of one option, and nothing else.

    Parameters
    ----------
    run : with its steps kept.
    option : its name; None for the baseline.
    replication : from 1.

    Raises
    ------
    InputError
        The run did not keep its steps, or has no such option or replication.
    """
    chosen = find_option(run, option)
    number = check_replication(run, replication)
    chosen_steps = (pl.col("option") == chosen.name) & (pl.col("replication") == number)
    steps = scan_steps(run).filter(chosen_steps).collect()
    # Cases stand in the order of their first rows, and the rows of a case in their own.
    case = [name for name in ("branch", "case_id") if name in steps.columns]
    ordered = steps.with_row_index("row").with_columns(first=pl.col("row").min().over(case))
    return ExportedLog(run, chosen, number, ordered.sort("first", "row").drop("row", "first"))


def scan_steps(run: Run) -> pl.LazyFrame:
    """All steps of a run as a lazy table, in the order in which they are kept.

    Raises
    ------
    InputError
        The run did not keep its steps.
    """
    if not run.has_steps:
        problem = "an export of steps needs a run that kept them"
        hint = (
            "journeysim run SCENARIO --steps keeps them; choose another --out than for the run without them"
        )
        raise InputError.at(_get_run_location(run), problem, "", hint)
    if run.folder is None:
        return run.steps.lazy()
    steps = add_server_column(pl.scan_parquet(RunFolder(run.folder).steps_files(), glob=False))
    return run._add_node_ids(steps.filter(pl.col("replication") < run.scenario.replications))


def _get_run_location(run: Run) -> str:
    return run.scenario.name if run.folder is None else str(run.folder)


def format_utc_timestamp(at: datetime) -> str:
    """ISO 8601 to the millisecond, as UTC.

    A map has no time zone. Formats that demand one get the branch's clock as if it were UTC, because programs
    take a time without a zone for that of their own computer.
    """
    return f"{at.isoformat(timespec='milliseconds')}+00:00"


def format_local_timestamp(at: datetime) -> str:
    """ISO 8601 to the millisecond, without a zone."""
    return at.isoformat(timespec="milliseconds")
