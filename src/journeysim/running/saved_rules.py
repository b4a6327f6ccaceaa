"""Saved runs with custom rules or processes, which their saved scenario alone does not repeat."""

from __future__ import annotations

from pathlib import Path

from journeysim.errors import Problem
from journeysim.running.variant_folder import has_variants
from journeysim.scenario.resolved import CUSTOM_RULES_FILE
from journeysim.scenario.scenario import Scenario


def find_saved_rules(folder: Path) -> Path | None:
    """Return the copy of the custom code of a saved run or of one of its variants, if there is any."""
    pattern = f"*/{CUSTOM_RULES_FILE}" if has_variants(folder) else CUSTOM_RULES_FILE
    return min(folder.glob(pattern), default=None)


def warn_of_missing_rules(scenario: Scenario) -> list[Problem]:
    """Return the warnings for simulating without custom code a scenario that was saved with some."""
    problem = "the saved run had custom rules or processes, but its scenario is now simulated without them"
    hint = "to include them, pass them to journeysim.run in Python as rules= or processes="
    copies = filter(None, map(find_saved_rules, _list_source_folders(scenario)))
    return [Problem(str(copy), 0, 0, "", problem, hint=hint) for copy in copies]


def _list_source_folders(scenario: Scenario) -> list[Path]:
    """Return the folders of the files that a scenario was read from, including those that it extends."""
    marks = () if scenario.source is None else scenario.source.document.marks.values()
    named = map(Path, {mark.value.file for mark in marks})
    files = {*scenario.input_files, *(file for file in named if file.name == "scenario.yaml")}
    return sorted({file.parent.resolve() for file in files})
