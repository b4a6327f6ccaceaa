"""The scenario of an earlier version's run, which must load even if today's rules refuse a part."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from journeysim.errors import InputError
from journeysim.journey.yaml.document import Document, Loc, format_loc, get_nested, with_nested
from journeysim.running.storage.changed_files import read_simulated_scenario
from journeysim.scenario.loading.scenario_loader import scenario_from_document
from journeysim.scenario.scenario import Scenario

_CHANGE_KEYS = ("set", "set_before", "remove")
_MIN_SETTING_DEPTH = 3
"""Anything nearer to the top is a whole section or option, without which the stored numbers have no place."""


def load_saved_scenario(folder: Path) -> tuple[Scenario, list[str]]:
    """Return the scenario in a run's folder, and the paths of the settings that had to be left out.

    It has no warnings, because these would be about a new simulation.

    Raises
    ------
    InputError
        The file is damaged.
    """
    saved = document = read_simulated_scenario(folder)
    left_out: list[str] = []
    errors: list[InputError] = []
    while True:
        try:
            return replace(scenario_from_document(document), settings=saved.data, warnings=()), left_out
        except InputError as error:
            errors.append(error)
        refused = _find_refused(document, errors[-1]) or _list_changes(document)
        if not refused:
            raise errors[0]
        for loc in refused:
            left_out.append(_name_setting(loc))
            document = replace(document, data=with_nested(document.data, loc, None))


def _find_refused(document: Document, error: InputError) -> list[Loc]:
    """Return the first setting that an error points to. A change counts as a whole."""
    lines = {problem.line for problem in error.problems}
    faults = [loc for loc in document.marks if document.where_key(loc).line in lines]
    changes = [each for each in _list_changes(document) if any(loc[: len(each)] == each for loc in faults)]
    settings = [loc for loc in faults if len(loc) >= _MIN_SETTING_DEPTH and _is_set(document, loc)]
    return (changes or settings)[:1]


def _list_changes(document: Document) -> list[Loc]:
    """Return the locations of the changes that all options share, and of their own."""
    return [
        loc
        for loc in document.marks
        if len(loc) > 1 and loc[-2] in _CHANGE_KEYS and isinstance(loc[-1], str) and _is_set(document, loc)
    ]


def _is_set(document: Document, loc: Loc) -> bool:
    return get_nested(document.data, loc) is not None


def _name_setting(loc: Loc) -> str:
    return str(loc[-1]) if loc[-2] in _CHANGE_KEYS else format_loc(loc)
