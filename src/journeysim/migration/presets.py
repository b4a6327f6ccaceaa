"""The values that the behaviour presets had in earlier releases.

They tell a value that was copied from a preset from one that the user chose.
"""

from __future__ import annotations

from collections.abc import Mapping
from itertools import chain
from typing import Any

_FORMER_VALUES: Mapping[str, Mapping[int, tuple[float | str, ...]]] = {
    "satisfaction.downwards": {3: (2.0,)},
    "churn.annual_rate": {3: (0.15,)},
    "churn.newcomer": {3: (1.6,)},
    "churn.other_relationships": {9: (0.0065, 0.0203)},
    "churn.rival": {9: (0.0106, 0.0165)},
    "churn.product": {9: (0.73, 0.52), 12: (0.71, 0.64)},
    "churn.indifferent_staff": {9: (1.8, 0.35), 12: (0.95, 0.25)},
    "churn.reputation": {12: (0.9,)},
    "word_of_mouth.intensity": {16: (0.0,)},
    "churn.contagion_strong": {16: (1.0,)},
    "churn.waiting": {9: (0.65, 0.87), 22: (0.6, 0.5)},
    "effort.contact": {23: (0.1,)},
    "churn.usual_heard": {22: (0.137,)},
    "churn.usual_satisfied": {22: (0.18,)},
    'parameter_sampling.waiting."churn.waiting"': {22: ("0.6 to 1.9", "0.16 to 0.5")},
    'parameter_sampling.nobody."encounters.nobody"': {26: ("0 to 0.32",)},
    'parameter_sampling.recovery."complaints.grumble"': {22: ("0.82 to 0.93",)},
    'parameter_sampling.margin."map.margin_per_year"': {12: ("0.5 to 1.5",)},
    'parameter_sampling.word_of_mouth."churn.reputation"': {12: ("0 to 1.8",)},
}
"""By path and by the last `RESULTS` that had it, the first preset's value and, if it differed, the second's.

Add an entry, in the order of the versions, whenever a preset's value or range changes.
"""
_CURRENT_VERSION = 2**31
"""A version number that is higher than any real `RESULTS`."""

ADDED_EFFECTS = (("word_of_mouth", "intensity"), ("churn", "contagion_strong"), ("churn", "heterogeneity"))
"""Parameters of effects that earlier versions did not have, and that the default preset switches off."""


def is_former_value(path: str, value: object) -> bool:
    """Return whether a preset of an earlier release had this value."""
    return any(value in former for former in _FORMER_VALUES.get(path, {}).values())


def find_outdated_defaults(
    values: Mapping[str, Any], preset: Mapping[str, Any], number: int, results: int | None
) -> set[str]:
    """Return the paths at which a saved run has the value of its preset, which has changed since.

    Parameters
    ----------
    values : the run's behaviour parameters by path, without those that the user has marked as known.
    preset, number : today's values of that preset by path, and its index in `PRESETS`.
    results : the RESULTS version that saved the run. If None, the version whose preset matches best is used.
    """

    def get_default(path: str, version: int) -> Any:
        former = next((each for last, each in _FORMER_VALUES[path].items() if version <= last), None)
        return preset.get(path) if former is None else former[min(number, len(former) - 1)]

    def find_defaults(version: int) -> set[str]:
        return {path for path in values.keys() & _FORMER_VALUES if values[path] == get_default(path, version)}

    if results is None:
        versions = sorted({_CURRENT_VERSION, *chain.from_iterable(_FORMER_VALUES.values())}, reverse=True)
        results = max(versions, key=lambda version: len(find_defaults(version)))
    return find_defaults(results) - find_defaults(_CURRENT_VERSION)
