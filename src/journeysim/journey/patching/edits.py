"""The order in which changes are applied, and the record of what each of them did."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Any, NamedTuple

from journeysim.errors import Problem
from journeysim.journey.schema.forms.other_forms import translate_path
from journeysim.journey.schema.patches import REMOVE, Patch, sort_roster_removals_first
from journeysim.journey.yaml.document import Document, get_entries, get_nested


class Edit(NamedTuple):
    """A change, with the completed document before and after it."""

    patch: Patch
    before: Document
    after: Document


@dataclass
class EditLog:
    """What has become of the changes to one map."""

    edits: list[Edit] = field(default_factory=list)
    applied: list[Patch] = field(default_factory=list)  # the edits' changes after `restate_plain_count`
    failed: list[Patch] = field(default_factory=list)
    problems: list[Problem] = field(default_factory=list)  # of the changes that failed


def order_changes(patches: Iterable[Patch]) -> list[list[Patch]]:
    """Return the shared changes and then an option's own, each in the order in which they apply."""
    layers = groupby(sorted(patches, key=lambda patch: patch.is_own), lambda patch: patch.is_own)
    return [_put_arrivals_after_hours(sort_roster_removals_first(layer)) for _, layer in layers]


def _put_arrivals_after_hours(patches: list[Patch]) -> list[Patch]:
    """Let a daily number hold for the new opening hours, even if these are written after it."""
    end = max((number + 1 for number, each in enumerate(patches) if each.parts[:1] == ["hours"]), default=0)
    return sorted(patches[:end], key=lambda patch: patch.parts[:1] == ["arrivals"]) + patches[end:]


def was_replaced(patch: Patch, edits: Sequence[Edit]) -> bool:
    """Return whether a change removes what another has already dropped, as ``count`` drops ``shifts``."""
    if patch.value is not REMOVE or not edits:
        return False

    def has_key(document: Document) -> bool:
        return any(look_up(document.data, path) is not None for path in list_spellings(patch, document))

    # An option that confirms the loss of shifts also suits a map that never had any.
    count = [*patch.parts[:2], "count"] if patch.parts[2:] == ["shifts"] else None
    was_there = any(has_key(each.before) or each.patch.parts == count for each in edits)
    return was_there and not has_key(edits[-1].after)


def list_spellings(patch: Patch, document: Document) -> list[list[str]]:
    """Return the keys of a change as typed, and as the completed map has them."""
    return [patch.parts, translate_path(document.data, patch.parts, patch.value)]


def get_targets(rule: dict[str, Any]) -> dict[str, float]:
    """Return the steps that a routing rule leads to."""
    return get_entries(rule, "to") or {rule.get("to", "leave"): 1.0}


def _list_names(item: Any) -> list[Any]:
    if not isinstance(item, dict):
        return [item]
    return [*(item[key] for key in ("name", "outcome") if key in item), *get_targets(item)]


def look_up(data: Any, path: Sequence[str | int]) -> Any:
    """Return the value at a change's path, which finds the items of a list by name, or else None."""
    for part in path:
        if isinstance(data, list):
            data = next((item for item in data if part in _list_names(item)), None)
        else:
            data = get_nested(data, (part,))
    return data
