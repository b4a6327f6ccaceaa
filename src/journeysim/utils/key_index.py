"""The keys of all file formats, for code that lies below the packages that declare them.

Any object can explain that a guessed attribute is really a key. It may not import the formats, so
``make schemas`` derives ``key_index.json`` from their models.
"""

from __future__ import annotations

import json
from importlib import resources
from typing import TypedDict


class KeyIndex(TypedDict):
    """The contents of ``key_index.json``."""

    scenario: list[str]  # a scenario's own keys
    option: list[str]  # and an option's
    paths: list[str]  # what ``set`` takes, shortest first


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
    """Return the paths that end in a key."""
    return [path for path in KEY_INDEX["paths"] if f".{path}".endswith(f".{key}")]
