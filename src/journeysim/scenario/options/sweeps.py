"""Sweeps: their values as typed after ``--grid``, and their points among a scenario's options."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from journeysim.errors import InputError, preview_value
from journeysim.journey.patching.changes import split_setting
from journeysim.journey.yaml.reader import parse_setting_value
from journeysim.journey.yaml.typed_text import respell_signs
from journeysim.language import lazy_format
from journeysim.scenario.effects.detection import find_option_effect
from journeysim.scenario.grid import MAX_GRID_SIZE, list_grid_points
from journeysim.scenario.scenario import Scenario

_RANGE = re.compile(r"([+-]?[\d.]{1,15}?)([^\d.]*?) ?\.{2,3} ?([+-]?[\d.]{1,15})([^\d.]*)")
"""Two numbers with optional units, such as ``2..5`` or ``3..6 min``."""
_CIRCUMSTANCE = re.compile(
    r"^(journey\.)?(arrivals(?!\.appointments)|behaviour|(segments|needs)\.[^.]+\.(share|day_factor))"
    r"|^market\.(?!programmes|branches|states|complaint_factor)|(^|\.)(patience|absent|extra_wait)\b"
)
"""The paths of what a bank does not choose."""


def parse_grid(settings: Iterable[str]) -> dict[str, list[Any]]:
    """Return the values to sweep by path, given texts such as ``PATH=2,3,4`` or ``PATH=2..4``.

    Raises
    ------
    InputError
        If a text has another form.
    """
    grid: dict[str, list[Any]] = {}
    for setting in settings:
        path, text, origin = split_setting(setting, "--grid")
        listed = text[1:-1] if re.fullmatch(r"\[.*\]", text) and len(_split_values(text)) == 1 else text
        texts = [each for part in _split_values(listed) for each in _expand_range(part, origin)]
        grid.setdefault(path, []).extend(parse_setting_value(each, origin) for each in texts)
    return grid


def _split_values(text: str) -> list[str]:
    """Split a text at the commas that are outside brackets and quotes."""
    values, depth = [""], 0
    for piece in re.findall(r""""[^"]*"|'[^']*'|.""", text):
        depth += (piece in "[{") - (piece in "]}")
        if piece in ",，、" and not depth:
            values.append("")
        else:
            values[-1] += piece
    return [value.strip() for value in values if value.strip()]


def _expand_range(text: str, origin: str) -> Iterator[str]:
    """Yield each whole number of a range, with its unit, or else the text itself."""
    if not (found := _RANGE.fullmatch(respell_signs(text))):
        yield text
        return
    first, first_unit, last, unit = found.groups()
    if "." in first + last or not unit.strip().startswith(first_unit.strip()):
        problem = "a range needs whole numbers with one unit"
        raise InputError.at(origin, problem, text, "list the values, with commas between them")
    low, high = sorted((int(first), int(last)))
    if high - low >= MAX_GRID_SIZE:
        raise InputError.at(origin, lazy_format("at most {} combinations are allowed", MAX_GRID_SIZE), text)
    sign = "+" if "+" in found[0] else ""  # relative changes, among which +0 is today's value
    yield from (f"{number:{sign}}{unit}" for number in range(low, high + 1))


def is_sweep_in_setting(setting: str, file: str, found: str) -> bool:
    """Return whether a problem, given by its ``file`` and ``found``, is a list that ``--set`` refused."""
    try:
        path, text, origin = split_setting(setting, "--set")
        is_refused = file == origin and found.strip('"') == preview_value(parse_setting_value(text, origin))
        return is_refused and len(parse_grid([setting])[path]) > 1
    except InputError:
        return False


def list_sweep_points(scenario: Scenario) -> dict[str, Mapping[str, Any]]:
    """Return the values of a grid's options or, without a grid, of options that all set the same keys."""
    options = scenario.settings.get("options", {})
    written = {name: entry["set"] for name, entry in options.items() if "set" in entry}
    points = list_grid_points(scenario.settings) or written
    return points if len({frozenset(values) for values in points.values()}) == 1 else {}


def list_swept_paths(points: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the paths whose values differ between the points of a sweep."""
    first = next(iter(points.values()), {})
    return [path for path in first if any(each.get(path) != first[path] for each in points.values())]


def varies_circumstances(points: Mapping[str, Mapping[str, Any]]) -> bool:
    """Return whether a sweep, even of one point, varies what a bank does not choose, such as demand."""
    paths = list_swept_paths(points) or [path for values in points.values() for path in values]
    return any(map(_CIRCUMSTANCE.search, paths))


def is_sweep_of_one_key(scenario: Scenario) -> bool:
    """Return whether a scenario has a grid in which exactly one key varies."""
    return len(list_swept_paths(list_grid_points(scenario.settings))) == 1


def is_baseline_in_grid(scenario: Scenario, name: str) -> bool:
    """Return whether an option is the point of a grid that repeats the baseline, which is no mistake."""
    option = next(each for each in scenario.options if each.name == name)
    effect = find_option_effect(option, scenario.baseline_option)
    return not (effect.effective or effect.inert) and name in list_grid_points(scenario.settings)
