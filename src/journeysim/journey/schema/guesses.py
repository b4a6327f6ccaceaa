"""A map's ``guesses``: values by path, each of which is a guess for as long as the map has that value."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

import yaml

from journeysim.journey.schema.touchpoints import ROUTE_KEYS
from journeysim.journey.yaml.document import Document, Loc, get_entries, get_nested
from journeysim.language import _
from journeysim.utils.dotted_paths import PATH_PART


def list_guesses(document: Document, market: Mapping[str, Any] | None = None) -> list[Loc]:
    """Return the places of the values that are still guesses, in a map and in a scenario's ``market``."""
    data, remaining = {**document.data, "market": market}, []
    for path, guess in get_entries(data, "guesses").items():
        loc = _locate(data, path)
        implied = document.implied.get(loc)
        if guess in (get_nested(data, loc), implied and implied.written):
            remaining.append(loc)
    return remaining


def depends_on_guesses(document: Document, market: Mapping[str, Any] | None = None) -> bool:
    """Return whether any of a map's remaining guesses can affect its results."""
    idle = ("currency", "feeling", *(() if market else ("margin_per_year",)))
    return any(loc and loc[-1] not in idle for loc in list_guesses(document, market))


def name_rule(rule: Mapping[str, Any]) -> Any:
    """Return what stands for a routing rule in the path of a guess."""
    return rule.get("name") or rule.get("outcome") or rule.get("to")


def _locate(data: Any, path: str) -> Loc:
    loc: Loc = ()
    for quoted, plain in PATH_PART.findall(path):
        is_route = len(loc) == 3 and loc[0] == "touchpoints" and loc[2] in ROUTE_KEYS
        rules = get_nested(data, loc) if is_route else None
        names = list(map(name_rule, rules)) if isinstance(rules, list) else []
        loc += (names.index(key) if (key := quoted or plain) in names else key,)
    return loc


def render_guesses(guesses: Iterable[tuple[str, Any]]) -> str:
    """Return the YAML text of the key ``guesses``, with one line for each path and value."""
    remark = _(
        "Results are an illustration until you correct these values above, or delete their lines here."
    )
    entries = (
        yaml.safe_dump(
            {path: value}, default_flow_style=True, allow_unicode=True, sort_keys=False, width=10**6
        )
        for path, value in guesses
    )
    # YAML's writer puts a question mark before a long key.
    return f"\n# {remark}\nguesses:\n" + "".join(f"  {entry[1:-2].removeprefix('? ')}\n" for entry in entries)
