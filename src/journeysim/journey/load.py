"""Reads a journey map: strict YAML, then the format, then the data files it names, then how it fits together.

A map with a wrong value is still checked as far as possible, so that all its problems are reported at once.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, TypeVar

from pydantic import BaseModel, ValidationError

from journeysim.errors import InputError, Problem, closest
from journeysim.examples import found_file
from journeysim.files import to_yaml
from journeysim.journey.checks.check import check
from journeysim.journey.data_files import read_data_files
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import REMOVE, Patch, plain, rosters_removed_first
from journeysim.journey.schema.problems import fields_of, in_file_order, model_at, problems_from, without_tags
from journeysim.journey.schema.recorded_days import patched_map
from journeysim.journey.yaml.reader import Document, Loc, look_up, parse_leniently, read_leniently


def load_journey(path: str | Path | Mapping[str, Any], name: str | None = None) -> Journey:
    """Read and check a journey map.

    Parameters
    ----------
    path : the YAML file, or the name of a map such as ``city-branch``; see `found_file`. Or the map itself as
        plain data, whose data files lie in the working folder.
    name : what messages call it; by default the path as given.

    Raises
    ------
    InputError
        The map is wrong; all its problems, in file order.

    Examples
    --------
    >>> import journeysim
    >>> branch = journeysim.load_journey("city-branch")
    >>> branch.name, "tellers" in branch.staff
    ('City branch', True)
    """
    if isinstance(path, Mapping):
        try:
            data = plain(path)
        except ValueError as error:
            raise InputError.at(name or "<map>", error.args[0]) from None
        return parse_journey(to_yaml(data), name or "<map>", Path())
    document, problems = read_leniently(found_file(path, "journeys"), name)
    return journey_from(document, problems)


def parse_journey(text: str | bytes, file_name: str = "<text>", folder: Path | None = None) -> Journey:
    """Read and check a journey map from YAML text; ``folder`` is where the data files it names are."""
    document, problems = parse_leniently(text, file_name, folder)
    return journey_from(document, problems)


def journey_from(document: Document, problems: Iterable[Problem] = ()) -> Journey:
    """Check a document that was read, and return the journey it describes.

    Parameters
    ----------
    document : the map as plain data with places.
    problems : what reading it found wrong already; reported together with the rest.

    Raises
    ------
    InputError
        The map is wrong; all its problems, in file order.
    """
    journey, refusals, doubtful = salvage(document, Journey)
    errors = [*problems, *refusals]
    if journey is None:
        raise InputError(in_file_order(errors))
    wrong_data = read_data_files(journey, document, doubtful)
    if wrong_data:
        doubtful |= {("arrivals", "from_log"), ("arrivals", "per_hour")}
    sound = not errors and not wrong_data and not document.refused
    map_errors, warnings = check(journey, document, doubtful, sound=sound)
    errors += wrong_data + map_errors
    if errors:
        raise InputError(in_file_order(errors))
    journey._document = document
    journey._warnings = tuple(in_file_order(warnings))
    return journey


def _load_patched(journey: Journey, patches: Mapping[str, Any], remove: Iterable[str]) -> Journey:
    """See `Journey.patched`."""
    changes = [Patch(path, value) for path, value in patches.items()]
    changes += [Patch(path, REMOVE) for path in remove]
    return journey_from(patched_map(journey.document, rosters_removed_first(changes)))


# The class cannot import its loader, which imports it.
Journey._load_patched = _load_patched
Journey._load = staticmethod(load_journey)


MAX_ROUNDS = 8
"""Times that a document is read again without what was refused, before giving up."""
Format = TypeVar("Format", bound=BaseModel)


def salvage(document: Document, model: type[Format]) -> tuple[Format | None, list[Problem], frozenset[Loc]]:
    """What a document says without the values that its format refuses, or None if nothing useful is left.

    Returns
    -------
    the model, with examples in place of missing required values; everything for which it refused the
    document; and the doubtful locations, whose values the author did not write: what is wrong there is said.
    """
    data, problems, doubtful = document.data, list[Problem](), set(document.refused)
    for _ in range(MAX_ROUNDS):
        try:
            return model.model_validate(data), problems, frozenset(doubtful)
        except ValidationError as error:
            if data is document.data:
                problems, data = problems_from(error, document, model), copy.deepcopy(data)
            for fault in error.errors(include_url=False, include_context=False, include_input=False):
                if not _mend(data, fault, doubtful, model):
                    return None, problems, frozenset(doubtful)
    return None, problems, frozenset(doubtful)


def _mend(data: Any, fault: Any, doubtful: set[Loc], whole: type[BaseModel]) -> bool:
    """Remove or replace a value that pydantic refuses, so that a second mistake is found beside it.

    False where that is the whole document.
    """
    loc = without_tags(fault["loc"])
    if not loc:
        return False
    if fault["type"] == "missing":
        parent = look_up(data, loc[:-1])
        model = model_at(whole, loc[:-1])
        if model is None or not isinstance(parent, dict):
            return False
        if examples := fields_of(model)[str(loc[-1])].examples:
            parent[loc[-1]] = copy.deepcopy(examples[0])
        doubtful.add(loc)
        return True
    if loc[-1] == "[key]" and look_up(data, loc) is None:
        loc = loc[:-1]
    doubtful.add(loc)
    meant = closest(str(loc[-1]), fields_of(model_at(whole, loc[:-1])))
    if fault["type"] == "extra_forbidden" and meant is not None:
        doubtful.add((*loc[:-1], meant))
    while isinstance(loc[-1], int):
        loc = loc[:-1]
    parent = look_up(data, loc[:-1])
    if isinstance(parent, dict):
        parent.pop(loc[-1], None)
    return True
