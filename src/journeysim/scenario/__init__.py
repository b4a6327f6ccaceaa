"""The scenario: what is asked. Options of a map or a market, with everything written out.

- ``file_format``: the keys of a scenario file; ``scenario``: what ``scenario_loader`` makes of it.
- ``python_values``: Python objects as a file would hold them; ``revisions``: a scenario loaded again with
  other changes or settings.
- ``options``: what each option changes, and ``markets``, where there is one.
- ``doubts``: what looks doubtful in options.
- ``effects``: which changes of an option can affect the simulation, by the table in ``key_uses``.
- ``list_sampled_parameters``: what the replications of a market draw, as a list.
- ``variants``: the same options under other assumptions.
- ``resolved``: everything written out, and a run's identity.
- ``written_rosters``: what a search has found, in the file of a map.

Must not know how a scenario is run, nor what comes of it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from journeysim.files import to_yaml
from journeysim.former_names import forward_former_names
from journeysim.scenario.effects import (
    allow_custom_spread,
    describe_changes_for_all_banks,
    find_option_effect,
)
from journeysim.scenario.file_format import DEFAULT_FIRST_DAY, Patches, PatchPath
from journeysim.scenario.options import resolve_extends
from journeysim.scenario.resolved import (
    CUSTOM_RULES_FILE,
    KEYS_EXCLUDED_FROM_ID,
    RESULTS,
    compute_run_id,
    find_differences,
    format_folder_name,
    format_rules_source,
    format_saved_scenario,
)
from journeysim.scenario.revisions import add_variants, apply_arguments
from journeysim.scenario.sampled_parameters import SampledParameter, list_sampled_parameters
from journeysim.scenario.scenario import (
    DEFAULT_OPTION_NAME,
    VARIANTS_IGNORED_WARNING,
    Contrast,
    Option,
    Scenario,
    StopRule,
    build_scenario_schema,
    derive_fresh_seed,
    list_journeys,
    merge_option_changes,
)
from journeysim.scenario.scenario_loader import (
    ALL_BRANCHES,
    is_for_all_branches,
    load_scenario,
    load_scenario_or_behaviour,
    scenario_from_document,
    scenario_from_journey,
    what_if,
)
from journeysim.scenario.written_rosters import clear_planned_days, merge_roster_leave, write_shifts

__all__ = [
    "ALL_BRANCHES",
    "CUSTOM_RULES_FILE",
    "DEFAULT_FIRST_DAY",
    "DEFAULT_OPTION_NAME",
    "KEYS_EXCLUDED_FROM_ID",
    "RESULTS",
    "VARIANTS_IGNORED_WARNING",
    "Contrast",
    "Option",
    "PatchPath",
    "Patches",
    "SampledParameter",
    "Scenario",
    "StopRule",
    "add_variants",
    "allow_custom_spread",
    "apply_arguments",
    "build_scenario_schema",
    "clear_planned_days",
    "compute_run_id",
    "derive_fresh_seed",
    "describe_changes_for_all_banks",
    "find_differences",
    "find_option_effect",
    "format_folder_name",
    "format_rules_source",
    "format_saved_scenario",
    "is_for_all_branches",
    "list_journeys",
    "list_sampled_parameters",
    "load_scenario",
    "load_scenario_or_behaviour",
    "merge_option_changes",
    "merge_roster_leave",
    "resolve_extends",
    "scenario_from_document",
    "scenario_from_journey",
    "to_yaml",
    "what_if",
    "write_shifts",
]  # fmt: skip

if not TYPE_CHECKING:
    __getattr__ = forward_former_names(__name__)
