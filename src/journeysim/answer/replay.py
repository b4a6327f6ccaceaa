"""The rule for tables that are built by simulating a run again: the replay must reproduce the run's metrics.

Random numbers are counter-based, so a replay is exact unless the model, the inputs or the custom rules have
changed. A run of an earlier version cannot be reproduced, so its tables come with a warning instead. A new
question about it is refused if the visits or its own figure differ, because its answer would stand beside the
stored results.
"""

from __future__ import annotations

import warnings
from collections.abc import Collection, Iterable, Iterator, Mapping
from pathlib import Path

import polars as pl

from journeysim.answer.estimates.comparable_metrics import make_metrics_comparable
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.metrics import Metric
from journeysim.catalogue.metric_table import FIGURES
from journeysim.errors import InputError, InputWarning, format_command, format_shell_command
from journeysim.language import _, gettext_noop, lazy_format
from journeysim.running.outcome import RunData
from journeysim.running.storage.store import RunFolder
from journeysim.running.tasks import (
    METRICS_SCHEMA,
    OptionReplication,
    SerialisedTasks,
    deserialise_task,
)
from journeysim.scenario.questions.measures import MEASURES
from journeysim.scenario.resolved import CUSTOM_RULES_FILE

_RELATIVE_TOLERANCE, _ABSOLUTE_TOLERANCE = 1e-7, 1e-9
"""Processors differ in the last bits of exp and log."""
_OF_RECORDS = (
    *(name for name, figure in FIGURES.items() if figure.about == "visits" and not figure.is_money),
    *(measure.like for measure in MEASURES.values()),
)
"""The metrics of the events in the records. An earlier version may have priced them differently."""
_OF_VISITS = ("visits_per_day", "served_fraction", "wait_mean_min", "service_mean_min")
"""The metrics which show that the same visits took place, however their cases are counted."""

NEW_TABLE_WARNING = gettext_noop(
    "an earlier version saved this run, so this table comes wholly from a new simulation and may differ from "
    "the saved results"
)

MetricsByOption = Mapping[str, Iterable[Metric]]


def is_of_earlier_version(run: RunData) -> bool:
    """Return whether a run was saved by a version whose results may differ from this one's."""
    return run._is_earlier


def describe_rerun(run: RunData, folder: Path | None) -> str:
    """Return the sentence that says how to simulate a run again, given its folder or that of all variants."""
    return _word_rerun(run, _format_rerun(folder))


def describe_shared_rerun(run: RunData, folder: Path | None) -> str:
    """Return `describe_rerun` for a file that is passed on, and that must not show this computer's paths."""
    assert folder is not None
    saved = RunFolder(Path(folder.resolve().name)).scenario_path
    return _word_rerun(run, format_shell_command(["journeysim", "run", saved.as_posix()]))


def _word_rerun(run: RunData, command: str) -> str:
    if run.has_own_rules:
        return _("For today's answer, repeat the Python call that made this run.")
    sentence = _("For today's answer, or one in another language, simulate it again: {command}")
    return sentence.format(command=command)


def refuse_recomputing(run: RunData, *flags: str) -> InputError:
    """Return the error for advice that an earlier version's run lacks. ``flags`` ask a new run for it."""
    problem = gettext_noop(
        "an earlier version saved this run, which holds only the answer and the tables that it stored"
    )
    if run.has_own_rules:
        hint = lazy_format("repeat the Python call that made this run")
    else:
        hint = lazy_format("simulate it again with {}", _format_rerun(run.folder, *flags))
    return InputError.at(locate_run(run), problem, hint=hint)


def _format_rerun(folder: Path | None, *flags: str) -> str:
    assert folder is not None
    return format_command("run", RunFolder(folder).scenario_path, *flags)


def warn_of_new_simulation(run: RunData) -> None:
    """Issue an `InputWarning` if a table is about to be built for a run of an earlier version."""
    if is_of_earlier_version(run):
        warnings.warn(f"{locate_run(run)}: {_(NEW_TABLE_WARNING)}", InputWarning, stacklevel=2)


def replay_tasks(
    run: RunData, rules: OwnRules | None, tasks: SerialisedTasks, replications: Iterable[int]
) -> Iterator[tuple[int, list[OptionReplication]]]:
    """Simulate replications of a run again, and yield the number of each with the options' results.

    Raises
    ------
    InputError
        See `require_custom_rules` and `check_replay`.
    """
    require_custom_rules(run, rules)
    warn_of_new_simulation(run)
    for replication in replications:
        results = [each for task in tasks for each in deserialise_task(task).replay(replication)]
        check_replay(run, rules, replication, {result.option: result.metrics for result in results})
        yield replication, results


def require_custom_rules(run: RunData, rules: OwnRules | None) -> None:
    """Raise `InputError` if a run was reopened without the custom rules that a replay needs."""
    if run.has_own_rules and rules is None:
        problem = "this table is built by simulating the run again, which needs its custom rules"
        hint = lazy_format(
            "in Python, use open_run(FOLDER, {}=...) with the code in {}",
            "processes" if any(option.processes for option in run.scenario.options) else "rules",
            CUSTOM_RULES_FILE,
        )
        raise InputError.at(locate_run(run), lazy_format(problem), hint=hint)


def check_replay(run: RunData, rules: OwnRules | None, replication: int, metrics: MetricsByOption) -> None:
    """Raise `InputError` if the replay of a replication disagrees with a run of this version."""
    replayed = pl.concat(tabulate_metrics(option, replication, each) for option, each in metrics.items())
    if not (is_of_earlier_version(run) or reproduces(run, replayed)):
        raise refuse_replay(run, rules)


def refuse_replay(run: RunData, rules: OwnRules | None) -> InputError:
    """Return the error for a replay that disagrees with its run."""
    problem = "simulating the run again gave different results, so this table would not match the run"
    hint = "run the scenario again"
    if run.folder is not None and is_of_earlier_version(run):
        problem = "an earlier version saved this run, and simulating it again gives different results"
        hint = lazy_format("run it again with {}, and ask the new run", _format_rerun(run.folder))
    elif rules is not None:
        hint = (
            "pass the same custom rules as in the original run; they must use month.uniform and "
            "month.memory instead of keeping their own state"
        )
    return InputError.at(locate_run(run), lazy_format(problem), hint=lazy_format(hint))


def locate_run(run: RunData) -> str:
    """Return how an error names a run: by its folder or, if it is not saved, by its scenario."""
    return run.scenario.name if run.folder is None else str(run.folder)


def tabulate_metrics(option: str, replication: int, metrics: Iterable[Metric]) -> pl.DataFrame:
    """Return the metrics of one simulation with the columns of a run's."""
    columns = dict(zip(Metric._fields, zip(*metrics, strict=True), strict=True))
    count = len(columns["value"])
    labels = {"option": (option,) * count, "replication": (replication,) * count}
    return pl.DataFrame(labels | columns, METRICS_SCHEMA)


def choose_checked_metrics(run: RunData, figures: Iterable[str]) -> frozenset[str]:
    """Return the metrics that the replay of an earlier version's run must match to give some figures.

    A figure that the run does not store cannot be compared, so all metrics of the records stand in for it.
    """
    own = {"visits_per_day" if name == "volume_per_day" else name for name in figures}
    are_stored = own.issubset(run.metrics["metric"].unique())
    return frozenset((*own, *(_OF_VISITS if are_stored else _OF_RECORDS)))


def reproduces(run: RunData, replayed: pl.DataFrame, checked: Collection[str] = ()) -> bool:
    """Return whether the metrics of some replayed replications are those that the run has stored.

    For a run of an earlier version, only the ``checked`` metrics count, by default all those of the records.
    """
    replayed, numbers = replayed.with_columns(pl.col("value").fill_nan(None)), replayed["replication"]
    saved = run.metrics.filter(pl.col("replication").is_between(numbers.min(), numbers.max()))
    if is_of_earlier_version(run):
        saved = saved.filter(pl.col("metric").is_in(list(checked or _OF_RECORDS)))
    # The run may be the adjusted copy that `Run.on_equal_terms` returns.
    return _agree(saved, replayed) or _agree(
        saved, make_metrics_comparable(replayed.filter(pl.col("month") >= 0), run.scenario)
    )


def _agree(saved: pl.DataFrame, replayed: pl.DataFrame) -> bool:
    """Return whether two tables of metrics share some rows, and have the same values in all of those."""
    both = saved.join(replayed, [name for name in METRICS_SCHEMA if name != "value"])
    before = pl.col("value")
    now = pl.col("value_right")
    is_close = (before - now).abs() <= _ABSOLUTE_TOLERANCE + _RELATIVE_TOLERANCE * now.abs()
    is_same = before.eq_missing(now) | is_close.fill_null(value=False)
    return both.height > 0 and bool(both.select(is_same.all()).item())
