"""Keeps a changed map's recorded days and measurements where they still hold."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from pydantic import ValidationError

from journeysim.errors import InputError
from journeysim.journey.patching.documents import apply_patches
from journeysim.journey.schema.demand import Arrivals
from journeysim.journey.schema.forms.sketch import complete_map
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import (
    REMOVE,
    Patch,
    join_path,
)
from journeysim.journey.schema.recorded_days import (
    RECORDED_KEY,
    has_recorded_days,
    use_recorded_days,
    use_typical_days,
)
from journeysim.journey.schema.signs import parse_staff_delta
from journeysim.journey.yaml.document import Document, get_nested

_SHARE_DRIFT_TOLERANCE = 0.05
"""Maximum difference between a map's need shares and those that an option was written for."""
_MEASUREMENT_SECTIONS = {("measured",): ("queue",), ("arrivals", "from_log", "service"): ()}
"""Sections with measurements by touchpoint, each with the touchpoint key that the measurements depend on."""


def can_patch_recorded_days(document: Document, patches: Iterable[Patch]) -> bool:
    """Return whether a changed journey map can still be simulated with its real, logged arrivals.

    Recorded days do not support other arrival rates, other segment shares, longer opening hours or changes to
    only part of a roster. They support other need shares if every need has a share; see
    `reassign_recorded_needs`.
    """
    patches = tuple(patches)
    shares = [
        patch for patch in patches if patch.parts[:1] == ["needs"] and patch.parts[2:] in ([], ["share"])
    ]
    if shares and None in _read_need_shares(document).values():
        return False
    hours = [patch for patch in patches if patch.parts[:1] == ["hours"]]
    return all(map(_is_replayable, patches)) and not (hours and _is_open_longer(document, hours))


def _is_open_longer(document: Document, patches: Sequence[Patch]) -> bool:
    """Return whether changes to a journey map add opening hours at previously closed times.

    Return False for invalid patches, which are reported when they are applied.
    """
    try:
        documents = document, apply_patches(document, patches)
        before, after = (
            Journey.model_validate(complete_map(use_typical_days(plan)).data) for plan in documents
        )
    except InputError, ValidationError:
        return False
    days = {*after.calendar.example_week, *before.open_dates, *after.open_dates}
    return any(True for day in days for _ in after.newly_open(before, day))


def _is_replayable(patch: Patch) -> bool:
    section, *inner = patch.parts or [""]
    match section:
        case "arrivals":
            return len(inner) == 1 and inner[0] in Arrivals.list_keys("scale")
        case "segments":
            return len(inner) > 1 and inner[1] not in ("share", "day_factor")
        case "needs":
            return len(inner) > 1 or (len(inner) == 1 and patch.value is not REMOVE)
        case "staff":
            is_whole = len(inner) == 2 and patch.value is not REMOVE
            key = inner[1] if len(inner) > 1 else ""
            # The recorded roster already reflects absence and sickness.
            return key not in ("count", "absent", "sickness_rate") or (
                key == "count" and (is_whole or parse_staff_delta(patch.value) is not None)
            )
    return section not in (RECORDED_KEY, "day_types", "channels")


def _read_need_shares(document: Document) -> dict[str, dict[str, float] | None]:
    """Return the share of each request type by customer segment, or None where it is not numeric.

    A missing share is also None.
    """
    needs, segments = (get_nested(document.data, (section,)) for section in ("needs", "segments"))

    def by_segment(share: Any) -> dict[str, float] | None:
        shares = share if isinstance(share, dict) else dict.fromkeys(segments, share)
        numbers = all(isinstance(number, int | float) for number in shares.values())
        return {name: shares.get(name, 0) for name in segments} if numbers else None

    if not isinstance(needs, dict) or not isinstance(segments, dict):
        return {}
    return {name: by_segment(get_nested(need, ("share",))) for name, need in needs.items()}


def reassign_recorded_needs(before: Document, after: Document) -> Document:
    """Reassign request types among logged customers after a patch changes the mix of requests.

    This makes an option such as ``needs.cash.share: 0.4`` work on a map created by `fit`.

    If a patch moves share from some needs to others, the new shares are rescaled to the combined share that
    these needs have in the map. That total drifts slightly whenever the map is refitted to newer records.

    Parameters
    ----------
    before, after : the map before and after the patches.
    """
    old_shares = _read_need_shares(before)
    new_shares = _read_need_shares(after)
    if old_shares == new_shares or None in (*old_shares.values(), *new_shares.values()):
        return after
    shares: dict[str, dict[str, float]] = {name: {} for name in new_shares}
    instead: dict[str, dict[str, dict[str, float]]] = {}
    for segment in after.data["segments"]:
        old = {name: (old_shares.get(name) or {}).get(segment, 0.0) for name in new_shares}
        new = _rescale_changed_shares(
            old, {name: (share or {})[segment] for name, share in new_shares.items()}
        )
        gains = {name: share - old[name] for name, share in new.items() if share > old[name]}
        for name, share in new.items():
            shares[name][segment] = share
            if share < old[name]:
                for other, gain in gains.items():
                    part = (1 - share / old[name]) * gain / sum(gains.values())
                    instead.setdefault(name, {}).setdefault(other, {})[segment] = round(part, 9)
    needs = {
        name: {**need, "share": _collapse_if_equal(shares[name])}
        for name, need in after.data["needs"].items()
    }
    data = {**after.data, "needs": needs}
    log = get_nested(after.data, ("arrivals", "from_log"))
    if isinstance(log, dict) and "need" in log and instead:
        reassignments = {
            name: {other: _collapse_if_equal(part) for other, part in others.items()}
            for name, others in instead.items()
        }
        data["arrivals"] = {**after.data["arrivals"], "from_log": {**log, "instead": reassignments}}
    return replace(after, data=data)


def drop_orphaned_measurements(before: Document, after: Document) -> Document:
    """Remove real-world measurements that refer to a deleted touchpoint or queue."""
    points = get_nested(before.data, ("touchpoints",))
    orphaned = [
        Patch(join_path(*section, name), REMOVE)
        for name in (points if isinstance(points, dict) else ())
        for section, keys in _MEASUREMENT_SECTIONS.items()
        if get_nested(after.data, (*section, name)) is not None
        and get_nested(points, (name, *keys)) is not None
        and get_nested(after.data, ("touchpoints", name, *keys)) is None
    ]
    return apply_patches(after, orphaned) if orphaned else after


def _rescale_changed_shares(old: dict[str, float], new: dict[str, float]) -> dict[str, float]:
    """Correct a small error in the total of the edited request shares, so that all shares sum to 1.

    This allows for drift since the last fit.
    """
    changed_needs = [name for name in new if new[name] != old[name]]
    missing = 1 - sum(new.values())
    is_split = any(new[name] > old[name] for name in changed_needs) and any(
        new[name] < old[name] for name in changed_needs
    )
    if not is_split or abs(missing) > _SHARE_DRIFT_TOLERANCE:
        return new
    factor = 1 + missing / sum(new[name] for name in changed_needs)
    return new | {name: round(new[name] * factor, 9) for name in changed_needs}


def _collapse_if_equal(shares: dict[str, float]) -> float | dict[str, float]:
    """Reduce a mapping of shares by customer segment to one number if all the shares are equal."""
    return next(iter(shares.values())) if len(set(shares.values())) == 1 else shares


def carry_recorded_days(document: Document, patched: Document, patches: Sequence[Patch]) -> Document:
    """Return a changed map with the same changes made to its recorded arrivals and rosters.

    The recorded days are dropped if they are incompatible with the changes.
    """
    if not has_recorded_days(patched):
        return patched
    if not can_patch_recorded_days(document, patches):
        return use_typical_days(patched)
    days = use_recorded_days(document)
    changed = reassign_recorded_needs(
        days, drop_orphaned_measurements(days, apply_patches(days, patches))
    ).data
    staff, before, typical = changed["staff"], days.data["staff"], patched.data["staff"]
    rosters = {
        name: group if staff[name] == before.get(name) else {"count": staff[name]["count"]}
        for name, group in patched.data[RECORDED_KEY].get("staff", {}).items()
        if "count" in staff.get(name, {}) and staff[name]["count"] != typical[name].get("count")
    }
    log = {"from_log": changed["arrivals"]["from_log"]}
    recorded = {**patched.data[RECORDED_KEY], "arrivals": log, "staff": rosters}
    return replace(patched, data={**patched.data, "needs": changed["needs"], RECORDED_KEY: recorded})
