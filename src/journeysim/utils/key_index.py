"""The keys of all file formats, for code that lies below the packages that declare them.

The YAML reader translates the former names of a scenario's keys, and any object can explain that a guessed
attribute is really a key. Neither may import the formats, so ``make schemas`` derives ``key_index.json`` from
their models.
"""

from __future__ import annotations

import json
from importlib import resources
from typing import TypedDict


class Section(TypedDict):
    """What a mapping of a format has renamed; see `journeysim.journey.yaml.key_names`."""

    former: dict[str, str]  # the former name of each renamed key
    below: dict[str, str]  # the sections under its keys, as far as they lead to a renamed key


class KeyIndex(TypedDict):
    """The contents of ``key_index.json``."""

    sections: dict[str, Section]
    scenario: list[str]  # the current and former names of a scenario's own keys
    option: list[str]  # and those of an option's
    paths: dict[str, str]  # what ``set`` takes, shortest first, each with any former spelling


KEY_INDEX: KeyIndex = json.loads(resources.files(__package__).joinpath("key_index.json").read_bytes())


def locate_key(name: str, argument: str = "set") -> str:
    """Return where a key belongs, given the ``argument`` that takes changes, or else an empty string."""
    if name in KEY_INDEX["scenario"]:
        return f"it is a key of the scenario: use journeysim.what_if(journey, options, {name}=...)"
    if name in KEY_INDEX["option"]:
        return f'it is a key of an option: use options={{NAME: {{"{name}": ...}}}}'
    paths = [name] if "." in name else _find_paths(name)
    shortest = [path for path in paths[:2] if path.count(".") == paths[0].count(".")]
    uses = " or ".join(f'{argument}={{"{path}": ...}}' for path in shortest)
    market = '; a map also needs market={"customers": ...}' if '"market.' in uses else ""
    return uses and f"it is a key: run with {uses}{market}"


def _find_paths(key: str) -> list[str]:
    """Return the paths that end in a key, under either of its names."""
    ending = f".{key}"
    paths = KEY_INDEX["paths"].items()
    return [
        path for path, former in paths if f".{path}".endswith(ending) or (former or path).endswith(ending)
    ]
