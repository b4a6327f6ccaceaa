"""The run: replications of a scenario, by one process, several or a cluster, and the folder that keeps them.

- ``execution`` hands the work out and collects it; ``outcome`` is what comes of it.
- ``tasks`` is what is computed, ``processes`` hands it to ``workers`` or a ``cluster``, ``stopping`` says for
  how long, and ``progress`` whom that is told; ``recorded_parts`` says how sure numbers of recorded days are.
- ``changed_days`` finds the days that get results of their own because an option changes only them.
- ``store`` is the folder, and ``older_runs`` reads what earlier versions left in one.

Must not know what is said of its numbers.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from journeysim.former_names import forward_former_names
from journeysim.running.changed_days import find_changed_days
from journeysim.running.execution import DEFAULT_EXECUTION, Execution, simulate
from journeysim.running.older_runs import (
    add_server_column,
    disable_legacy_demand_shift,
    drop_removed_parameters,
    migrate_metric_names,
)
from journeysim.running.outcome import RunData, build_run_data, get_run_header
from journeysim.running.processes import TimeLimit, open_pool, run_chunks, shared_workers
from journeysim.running.progress import (
    Progress,
    RemainingTimeEstimator,
    Watchers,
    format_time_left,
    show_progress_if_interactive,
)
from journeysim.running.recorded_parts import (
    MIN_JACKKNIFE_DAYS,
    assign_jackknife_parts,
    compute_pseudovalue_deviations,
    is_leave_one_out_row,
    to_leave_one_out,
    to_pseudovalues,
)
from journeysim.running.stopping import StopResult
from journeysim.running.store import (
    EARLIER_VERSION_NOTE,
    RESUME_ADVICE,
    SELECTION_FILE,
    RunFolder,
    RunHeader,
    describe_earlier_version_runs,
    read_chunk,
)
from journeysim.running.tasks import (
    ChunkResult,
    SerialisedTasks,
    build_extra_tasks,
    build_tasks,
    replay_branch_steps,
    replay_market,
)
from journeysim.running.variant_folder import (
    VariantIndex,
    has_variants,
    list_variant_folders,
    open_variant_folder,
    read_variant_index,
)

__all__ = [
    "DEFAULT_EXECUTION",
    "EARLIER_VERSION_NOTE",
    "MIN_JACKKNIFE_DAYS",
    "RESUME_ADVICE",
    "SELECTION_FILE",
    "ChunkResult",
    "Execution",
    "Progress",
    "RemainingTimeEstimator",
    "RunData",
    "RunFolder",
    "RunHeader",
    "SerialisedTasks",
    "StopResult",
    "TimeLimit",
    "VariantIndex",
    "Watchers",
    "add_server_column",
    "assign_jackknife_parts",
    "build_extra_tasks",
    "build_run_data",
    "build_tasks",
    "compute_pseudovalue_deviations",
    "describe_earlier_version_runs",
    "disable_legacy_demand_shift",
    "drop_removed_parameters",
    "find_changed_days",
    "format_time_left",
    "get_run_header",
    "has_variants",
    "is_leave_one_out_row",
    "list_variant_folders",
    "migrate_metric_names",
    "open_pool",
    "open_variant_folder",
    "read_chunk",
    "read_variant_index",
    "replay_branch_steps",
    "replay_market",
    "run_chunks",
    "shared_workers",
    "show_progress_if_interactive",
    "simulate",
    "to_leave_one_out",
    "to_pseudovalues",
]  # fmt: skip

if not TYPE_CHECKING:
    __getattr__ = forward_former_names(__name__)
