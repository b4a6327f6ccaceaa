"""The scenario: what is asked. Options of a map or a market, with everything written out.

- ``file_format``: the keys of a scenario file; ``scenario``: what ``scenario_loader`` makes of it.
- ``python_values``: Python objects as a file would hold them; ``revisions``: a scenario loaded again with
  other changes or settings.
- ``options``: what each option changes, and ``markets``, where there is one.
- ``doubts``: what looks doubtful in options.
- ``effects``: which changes of an option can affect the simulation, by the table in ``key_uses``.
- ``drawn_numbers``: what the replications of a market draw, as a list.
- ``variants``: the same options under other assumptions.
- ``resolved``: everything written out, and a run's identity.
- ``written_rosters``: what a search has found, in the file of a map.

Must not know how a scenario is run, nor what comes of it.
"""

from __future__ import annotations

from journeysim.files import to_yaml
from journeysim.scenario.effects import allow_custom_spread, describe_changes_for_all_banks, find_effect
from journeysim.scenario.file_format import DEFAULT_FIRST_DAY, Patches, PatchPath
from journeysim.scenario.options import extended
from journeysim.scenario.resolved import (
    NO_PART_OF_ID,
    OWN_RULES,
    RESULTS,
    differing,
    folder_name,
    kept_text,
    rules_text,
    run_id,
)
from journeysim.scenario.revisions import add_variants, apply_arguments
from journeysim.scenario.sampled_parameters import DrawnNumber, drawn_numbers
from journeysim.scenario.scenario import (
    ONLY_OPTION,
    VARIANTS_IGNORED,
    Contrast,
    Option,
    Scenario,
    StopRule,
    all_journeys,
    changes_with,
    fresh_seed,
    scenario_schema,
)
from journeysim.scenario.scenario_loader import (
    ALL_BRANCHES,
    asks_all_branches,
    load_scenario,
    load_scenario_or_behaviour,
    scenario_from,
    scenario_of,
    what_if,
)
from journeysim.scenario.written_rosters import on_other_days, with_leave_in_file, write_shifts

__all__ = [
    "ALL_BRANCHES",
    "DEFAULT_FIRST_DAY",
    "NO_PART_OF_ID",
    "ONLY_OPTION",
    "OWN_RULES",
    "RESULTS",
    "VARIANTS_IGNORED",
    "Contrast",
    "DrawnNumber",
    "Option",
    "PatchPath",
    "Patches",
    "Scenario",
    "StopRule",
    "add_variants",
    "all_journeys",
    "allow_custom_spread",
    "apply_arguments",
    "asks_all_branches",
    "changes_with",
    "describe_changes_for_all_banks",
    "differing",
    "drawn_numbers",
    "extended",
    "find_effect",
    "folder_name",
    "fresh_seed",
    "kept_text",
    "load_scenario",
    "load_scenario_or_behaviour",
    "on_other_days",
    "rules_text",
    "run_id",
    "scenario_from",
    "scenario_of",
    "scenario_schema",
    "to_yaml",
    "what_if",
    "with_leave_in_file",
    "write_shifts",
]  # fmt: skip
