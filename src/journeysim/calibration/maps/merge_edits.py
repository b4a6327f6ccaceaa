"""Three-way merge that preserves the user's edits when a map is refitted.

Three texts are compared key by key: the previous fit (the base), the current map, and the new fit. A value
that still equals the base is updated. Any other value is the user's and is preserved.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from journeysim.calibration.maps.bank_folder import SETTINGS_FILE
from journeysim.calibration.maps.map_names import (
    NAMED_SECTIONS,
    NameChanges,
    detect_user_renames,
    find_names,
    get_served_lines,
    is_similar,
    match_previous_names,
    parse_section,
    rename_in_map,
)
from journeysim.calibration.maps.map_paths import read_fitted_copy
from journeysim.calibration.maps.map_values import round_shares
from journeysim.calibration.maps.queue_entries import (
    cover_added_customer_types,
    expand_flow_mapping,
    list_newly_hurried_touchpoints,
)
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.yaml.document import get_nested
from journeysim.journey.yaml.editor import (
    MapEntry,
    compose,
    format_map,
    format_yaml_key,
    node_to_data,
    parse_entries,
)
from journeysim.journey.yaml.inner_map import (
    read_map_data,
    read_map_text,
)
from journeysim.journey.yaml.scalars import parse_percentage
from journeysim.journey.yaml.spelling import respell_text
from journeysim.journey.yaml.typed_text import respell_signs

_ATOMIC_KEYS = frozenset(
    {"hours", "per_hour", "service", "service_time", "wrap_up", *StaffGroup.list_keys("roster")}
)
"""Mappings whose keys must be merged as a unit, such as the days of a week or a distribution's parameters."""
_WAGE_KEY = "cost_per_hour"
"""The wage key of a staff group, which never comes from the records."""
_MAX_VALUE_CHARS = 60
"""Maximum number of characters of a value that are shown in a message."""
_ZEROED_KEYS = ("count", "share")
"""Keys that are set to 0 in an edited group or need that no longer appears in the records."""


@dataclass
class MapMerge:
    """The result of merging new estimates into a journey map, including which keys were affected."""

    text: str = ""  # the merged map
    # the new fit without user edits, saved as the base of the next merge
    written: str = ""
    is_known: bool = True  # whether the base (the previous fit) was available
    kept: list[str] = field(default_factory=list)  # entries that the user edited or renamed
    # entries that the user deleted but the records still have
    left_out: list[str] = field(default_factory=list)
    # user edits whose fitted value has since changed, as (path, user's value, fitted value)
    apart: list[tuple[str, str, str]] = field(default_factory=list)
    # service times that the user edited and that a newly fitted speed-up now shortens
    hurried: list[str] = field(default_factory=list)
    renewed: list[str] = field(default_factory=list)  # values that the new fit changed
    gone: list[str] = field(default_factory=list)  # entries that are no longer in the records
    # by section, a mapping from the names in the records to the names in the map
    names: dict[str, Mapping[str, str]] = field(default_factory=dict)


def merge_map(
    base_text: str | None,
    edited_text: str,
    fitted_text: str,
    *,
    renamed_needs: Mapping[str, str] | None = None,
    wages: Mapping[str, float] | None = None,
) -> MapMerge:
    """Merge newly estimated values into an existing journey map, preserving the user's edits.

    Parameters
    ----------
    base_text : the map as the previous fit wrote it. If None, only entries that a fit never writes count as
        user edits.
    edited_text : the current map.
    fitted_text : the map fitted to the records alone.
    renamed_needs : see `Log.renamed`.
    wages : see `add_wages`.
    """

    def prepare(text: str) -> str:
        return rename_in_map(respell_text(text), {"needs": renamed_needs or {}})

    return _merge_texts(base_text and prepare(base_text), prepare(edited_text), fitted_text, wages)


def _merge_texts(
    base_text: str | None, edited_text: str, fitted_text: str, wages: Mapping[str, float] | None
) -> MapMerge:
    """Merge three texts whose keys all have their current names; see `merge_map`."""
    merge = MapMerge(is_known=base_text is not None)
    if (
        base_text is None
        and not parse_section(edited_text, "needs").keys() & parse_section(fitted_text, "needs").keys()
    ):
        # The existing map describes something else, so replace it.
        merge.text = merge.written = fitted_text
        merge.renewed = list(parse_entries(edited_text).entries)
        return merge
    before = match_previous_names(base_text or edited_text, fitted_text)
    merge.written = rename_in_map(fitted_text, before)
    user_renames = {} if base_text is None else detect_user_renames(base_text, edited_text)
    merge.written = add_wages(merge.written, wages or {}, user_renames.get("staff", {}))
    merge.kept = [f"{section}.{name}" for section in user_renames for name in user_renames[section].values()]
    merge.names = {
        section: {**user_renames.get(section, {})}
        | {new: user_renames.get(section, {}).get(old, old) for new, old in before.get(section, {}).items()}
        for section in NAMED_SECTIONS
    }
    # The user may have renamed an item in its own section without updating the references to it.
    edited, fitted = (
        parse_entries(rename_in_map(text, user_renames)) for text in (edited_text, merge.written)
    )
    base = (
        _infer_merge_base(edited, fitted)
        if base_text is None
        else parse_entries(rename_in_map(base_text, user_renames))
    )
    base = _copy_trust(edited, base)
    edited = _drop_generated_comments(
        edited, base, frozenset((*_iter_comment_lines(base), *_iter_comment_lines(fitted)))
    )
    removed_needs = base.data.get("needs", {}).keys() - edited.data.get("needs", {}).keys()
    if removed_needs:
        fitted = _scale_down_arrivals(_drop_needs(fitted, frozenset(removed_needs)), removed_needs)
    fitted = cover_added_customer_types(fitted, edited, base)
    entries = _merge_mapping(base, edited, _keep_edited_rosters(base, edited, fitted), (), merge)
    for section in ("segments", "needs"):
        if section in entries:
            entries[section] = _normalise_shares(entries[section], section, merge.kept)
    merge.text = format_map(_restore_referenced(entries, edited).values(), edited.below)
    for name in list_newly_hurried_touchpoints(edited, parse_entries(merge.text)):
        service = f"touchpoints.{name}.service_time"
        if any(f"{path}.".startswith(f"{service}.") or path == f"touchpoints.{name}" for path in merge.kept):
            merge.hurried.append(service)
    return merge


def add_wages(text: str, wages: Mapping[str, float], names: Mapping[str, str] | None = None) -> str:
    """Add the bank's hourly wages to the staff groups in the text of a journey map.

    Parameters
    ----------
    wages : hourly cost by staff group.
    names : mapping from the group names in ``text`` to the user's names for them.
    """
    if not wages:
        return text
    root, groups = parse_entries(text), {}
    for name, group in root.entries["staff"].entries.items():
        wage = wages.get((names or {}).get(name, name), wages.get(name))
        cost = (
            {}
            if wage is None
            else {_WAGE_KEY: MapEntry(_WAGE_KEY, (), f"{wage:g}", f"    # {SETTINGS_FILE}")}
        )
        groups[name] = replace(group, entries={**group.entries, **cost})
    staff = replace(root.entries["staff"], entries=groups)
    return format_map({**root.entries, "staff": staff}.values(), root.below)


def _restore_referenced(entries: dict[str, MapEntry], edited: MapEntry) -> dict[str, MapEntry]:
    """Restore removed journey map entries that the user's edits still refer to.

    These entries no longer occur in the records.
    """
    root = compose(text := format_map(entries.values()))
    needed = [(section, name) for _, section, name in find_names(text)]
    served = {
        name for group in node_to_data(root).get("staff", {}).values() for name in get_served_lines(group)
    }
    needed += [
        ("staff", name)
        for name, group in edited.data.get("staff", {}).items()
        if set(get_served_lines(group)) & (node_to_data(root).get("queues", {}).keys() - served)
    ]
    missing = {
        section: {name: _zero_obsolete_entry(part := edited.entries[section].entries[name], part)}
        for section, name in needed
        if section in entries and name not in entries[section].entries
        if section in edited.entries and name in edited.entries[section].entries
    }
    if not missing:
        return entries
    restored = {
        section: replace(own, value="", entries={**own.entries, **missing[section]})
        if section in missing
        else own
        for section, own in entries.items()
    }
    return _restore_referenced(restored, edited)


def _copy_trust(edited: MapEntry, base: MapEntry) -> MapEntry:
    """Copy the reliability rating from an edited journey map to the original.

    Otherwise, the merge would mistake the rating for an edit by the user.
    """
    entries = {key: entry for key, entry in base.entries.items() if key != "validation_status"}
    if "validation_status" in edited.entries:
        above = base.entries.get("validation_status", MapEntry()).above
        entries["validation_status"] = replace(edited.entries["validation_status"], above=above)
    return replace(base, entries=entries)


def read_last_fitted_map(path: Path) -> str | None:
    """Return a journey map's text as last generated, before any user edits, or None if missing.

    The text is in the map's companion file. If the map is a copy, the original's companion file is found
    through the data files that both refer to.
    """
    if not path.is_file():
        return None
    log = get_nested(read_map_data(path), ("recorded", "arrivals", "from_log", "file"))
    edited_text = read_map_text(path)
    stem = re.sub(r"-arrivals(-\d+)?\.csv$", "", Path(str(log)).name)
    for original in (path, path.with_name(f"{stem}{path.suffix}")):
        if (written := read_fitted_copy(original)) and _is_merge_base(written, edited_text):
            return written
    return None


def find_map_renames(path: Path, renamed_needs: Mapping[str, str]) -> NameChanges:
    """Return a mapping from the names in a log to the corresponding names in an existing journey map.

    For ``renamed_needs``, see `Log.renamed`.
    """
    if not path.is_file():
        return {}
    written = read_last_fitted_map(path)
    edited_text = read_map_text(path)
    names = {} if written is None else detect_user_renames(written, edited_text)
    needs = names.get("needs", {})
    known = parse_section(edited_text, "needs")
    former = {new: name for old, new in renamed_needs.items() if (name := needs.get(old, old)) in known}
    return {**names, "needs": {**needs, **former}}


def _is_merge_base(base_text: str, edited_text: str) -> bool:
    """Return whether a journey map that the user edited was derived from a given earlier version.

    This is assumed if at least half of that version's measured values remain.
    """
    measured = [entry.data for entry in _iter_leaves(parse_entries(base_text)) if _is_measured(entry)]
    return is_similar(measured, parse_entries(edited_text).data)


def _iter_leaves(entry: MapEntry) -> Iterator[MapEntry]:
    for inner in entry.entries.values():
        yield from _iter_leaves(inner) if inner.entries else (inner,)


def _is_measured(entry: MapEntry) -> bool:
    """Return whether a journey map entry was estimated from data, judging by its comment.

    The comment of a measured value has a sample size or an interval.
    """
    return any(letter.isdigit() for letter in entry.comment)


def _infer_merge_base(edited: MapEntry, fitted: MapEntry) -> MapEntry:
    """Reconstruct a journey map as it was before the user's edits, when no saved copy exists.

    Every key that a fit writes is assumed to be unedited.
    """
    sections = {name: section.entries for name, section in edited.entries.items() if name in NAMED_SECTIONS}
    fitted_names = {
        name: {key for key, entry in entries.items() if any(map(_is_measured, _iter_leaves(entry)))}
        for name, entries in sections.items()
    }
    places = sections.get("touchpoints", {})
    lines = {str(places[key].data.get("queue")) for key in fitted_names.get("touchpoints", ())}
    fitted_names["queues"] = lines
    fitted_names["staff"] = {
        key for key, group in sections.get("staff", {}).items() if set(get_served_lines(group.data)) <= lines
    }

    def intersect(entry: MapEntry, other: MapEntry | None, path: tuple[str, ...]) -> MapEntry | None:
        if other is None or path[-1:] == (_WAGE_KEY,):
            return entry if len(path) == 2 and path[1] in fitted_names.get(path[0], ()) else None
        if path and path[-1] in {*_ATOMIC_KEYS, "by_need", "by_segment"}:
            return entry
        parts = {
            key: intersect(part, other.entries.get(key), (*path, key)) for key, part in entry.entries.items()
        }
        return replace(entry, entries={key: part for key, part in parts.items() if part is not None})

    return intersect(edited, fitted, ()) or edited


def _keep_edited_rosters(base: MapEntry, edited: MapEntry, fitted: MapEntry) -> MapEntry:
    """Copy user-edited staff rosters into a regenerated journey map.

    Only rosters that the user rewrote in another format are copied. This prevents staff from being counted
    twice.
    """
    staff, edited_staff, base_staff = (
        entry.entries.get("staff", MapEntry()) for entry in (fitted, edited, base)
    )
    groups = dict(staff.entries)
    for name in staff.entries.keys() & edited_staff.entries.keys():
        edited_roster, base_roster, fitted_roster = (
            {
                key: entry
                for key, entry in of.entries.get(name, MapEntry()).entries.items()
                if key in StaffGroup.list_keys("roster")
            }
            for of in (edited_staff, base_staff, staff)
        )
        is_edited = {key: entry.data for key, entry in edited_roster.items()} != {
            key: entry.data for key, entry in base_roster.items()
        }
        if is_edited and edited_roster and edited_roster.keys() != fitted_roster.keys():
            rest = {
                key: entry
                for key, entry in groups[name].entries.items()
                if key not in StaffGroup.list_keys("roster")
            }
            groups[name] = replace(groups[name], entries=edited_roster | rest)
    return (
        replace(fitted, entries={**fitted.entries, "staff": replace(staff, entries=groups)})
        if groups
        else fitted
    )


def _iter_comment_lines(entry: MapEntry) -> Iterator[str]:
    for inner in entry.entries.values():
        yield from filter(None, inner.above)
        yield from _iter_comment_lines(inner)


def _drop_generated_comments(edited: MapEntry, base: MapEntry, generated: frozenset[str]) -> MapEntry:
    """Remove generated YAML comments from the keys that the user added."""
    entries = {
        key: _drop_generated_comments(entry, base.entries[key], generated)
        if key in base.entries
        else replace(entry, above=[line for line in entry.above if line not in generated])
        for key, entry in edited.entries.items()
    }
    return replace(edited, entries=entries)


def _drop_needs(entry: MapEntry, needs: frozenset[str]) -> MapEntry:
    """Remove the settings for the given types of customer request from a journey map.

    All ``by_need`` entries are affected. `_merge_mapping` removes the needs themselves.
    """
    return replace(
        entry,
        entries={
            key: replace(
                inner := _drop_needs(value, needs),
                entries={name: part for name, part in inner.entries.items() if name not in needs},
            )
            if key == "by_need"
            else _drop_needs(value, needs)
            for key, value in entry.entries.items()
        },
    )


def _scale_down_arrivals(root: MapEntry, needs: Iterable[str]) -> MapEntry:
    """Subtract the given request types from a journey map's arrival rates."""

    def get_share(need: str) -> float:
        of_need = root.data["needs"].get(need, {}).get("share", 0)
        if not isinstance(of_need, dict):
            return float(of_need)
        return sum(float(root.data["segments"][name]["share"]) * float(of_need[name]) for name in of_need)

    remaining = 1 - sum(map(get_share, needs))
    arrivals = root.entries["arrivals"]
    rates = {
        key: replace(
            entry,
            value=re.sub(r"(?<=: )[\d.]+", lambda rate: f"{float(rate[0]) * remaining:.1f}", entry.value),
        )
        for key, entry in arrivals.entries["per_hour"].entries.items()
    }
    per_hour = replace(arrivals.entries["per_hour"], entries=rates)
    arrivals = replace(arrivals, entries={**arrivals.entries, "per_hour": per_hour})
    return replace(root, entries={**root.entries, "arrivals": arrivals})


def _read_share(written: object) -> float:
    return float(parse_percentage(respell_signs(str(written))))


def _normalise_shares(section: MapEntry, name: str, edited_paths: Sequence[str]) -> MapEntry:
    """Rescale the shares of customers in one section of a journey map so that they sum to 1.

    Values that the user edited are kept.
    """
    shares = {
        key: entry.entries["share"].data if "share" in entry.entries else entry.data.get("share")
        for key, entry in section.entries.items()
    }
    free = [key for key in shares if not {f"{name}.{key}", f"{name}.{key}.share"} & set(edited_paths)]
    if None in shares.values() or not free:
        return section
    segments = dict.fromkeys(key for share in shares.values() if isinstance(share, dict) for key in share)
    new_shares = {key: dict[str, float]() for key in free}
    for segment in segments or [""]:
        current = {
            key: _read_share(share.get(segment, 0) if isinstance(share, dict) else share)
            for key, share in shares.items()
        }
        total = sum(current[key] for key in free)
        remaining = 1 - sum(current[key] for key in current if key not in free)
        if abs(total - remaining) < 1e-6:
            return section
        scaled = [current[key] / total if total else 1 / len(free) for key in free]
        for key, share in zip(free, round_shares(scaled), strict=True):
            new_shares[key][segment] = max(remaining, 0) * share
    entries = dict(section.entries)
    for key, by_segment in new_shares.items():
        parts = ", ".join(f"{format_yaml_key(segment)}: {share:.6g}" for segment, share in by_segment.items())
        entry = entries[key]
        written = replace(
            entry.entries["share"], value=f"{{{parts}}}" if segments else f"{by_segment['']:.6g}"
        )
        entries[key] = replace(entry, entries={**entry.entries, "share": written})
    return replace(section, entries=entries)


def _merge_mapping(
    base: MapEntry, edited: MapEntry, fitted: MapEntry, path: tuple[str, ...], merge: MapMerge
) -> dict[str, MapEntry]:
    """Merge a newly generated YAML mapping with the version that the user edited.

    Each new key is inserted after the key that precedes it in the fit.
    """
    new: dict[str, dict[str, MapEntry]] = {}
    before = ""
    for key, entry in fitted.entries.items():
        if key in edited.entries:
            before = key
        elif key in base.entries:
            merge.left_out.append(".".join((*path, key)))
        else:
            new.setdefault(before, {})[key] = entry
    result = new.get("", {})
    for key, entry in edited.entries.items():
        merged = _merge_entry(base.entries.get(key), entry, fitted.entries.get(key), (*path, key), merge)
        result |= ({} if merged is None else {key: merged}) | new.get(key, {})
    return result


def _merge_entry(
    base: MapEntry | None, edited: MapEntry, fitted: MapEntry | None, path: tuple[str, ...], merge: MapMerge
) -> MapEntry | None:
    """Merge one newly generated journey map entry with the version that the user edited.

    Return None if the entry is to be removed.
    """
    if fitted is None:
        return _merge_unfitted_entry(base, edited, path, merge)
    if _is_named(path) and path[0] == "queues" and (fitted.entries or (base and base.entries)):
        # The staffing and patience of a fit rely on its queue rules, so an edit must not keep them out.
        old, own, new = map(expand_flow_mapping, (base or MapEntry(), edited, fitted))
        if own.entries or not own.data:
            entries = _merge_mapping(old, own, new, path, merge)
            comments = _merge_comments(base, edited, fitted)
            return replace(own, value="" if entries else "{}", entries=entries, **comments)
    if _can_merge_by_key(base, edited, fitted, path):
        if base and path[-1] == "by_need":
            base = _align_other_key(edited, base)
            fitted = _align_other_key(edited, fitted)
        entries = _merge_mapping(base or MapEntry(), edited, fitted, path, merge)
        return replace(
            edited,
            value=edited.value if entries else "{}",
            entries=entries,
            **_merge_comments(base, edited, fitted),
        )
    return replace(
        _choose_version(base, edited, fitted, path, merge), **_merge_comments(base, edited, fitted)
    )


def _is_named(path: tuple[str, ...]) -> bool:
    return len(path) == 2 and path[0] in NAMED_SECTIONS


def _is_edited(base: MapEntry | None, edited: MapEntry) -> bool:
    return base is None or base.data != edited.data


def _merge_unfitted_entry(
    base: MapEntry | None, edited: MapEntry, path: tuple[str, ...], merge: MapMerge
) -> MapEntry | None:
    """Keep an entry that the new fit lacks only if the user added or edited it."""
    where = ".".join(path)
    is_named = _is_named(path)
    if base is not None and is_named:
        merge.gone.append(where)
    if not _is_edited(base, edited):
        return None
    merge.kept.append(where)
    return _zero_obsolete_entry(base, edited) if base is not None and is_named else edited


def _can_merge_by_key(
    base: MapEntry | None, edited: MapEntry, fitted: MapEntry, path: tuple[str, ...]
) -> bool:
    """Return whether all versions are mappings, other than an edited value whose form the fit changed."""
    if not (edited.entries and fitted.entries and (base is None or base.entries)):
        return False
    is_atomic = path[-1] in _ATOMIC_KEYS or path[-2:-1] in (("by_need",), ("by_segment",))
    return not (
        is_atomic and base and _is_edited(base, edited) and base.entries.keys() != fitted.entries.keys()
    )


def _choose_version(
    base: MapEntry | None, edited: MapEntry, fitted: MapEntry, path: tuple[str, ...], merge: MapMerge
) -> MapEntry:
    """Return the user's value if it was edited, or else the new one, and record the choice."""
    where = ".".join(path)
    if not _is_edited(base, edited):
        if fitted.data != edited.data:
            merge.renewed.append(where)
        return fitted
    merge.kept.append(where)
    if path[0] != "recorded" and fitted.data not in (edited.data, base and base.data):
        merge.apart.append((where, _abbreviate(edited), _abbreviate(fitted)))
    return edited


def _align_other_key(edited: MapEntry, fitted: MapEntry) -> MapEntry:
    """Make a regenerated journey map use the same keys for types of request as the existing map.

    Under ``by_need``, the key ``other`` stands for the rarest need, which can change between fits.
    """
    added = fitted.entries.keys() - edited.entries.keys()
    removed = edited.entries.keys() - fitted.entries.keys()
    rest = [side.entries["other"].comment for side in (edited, fitted) if "other" in side.entries]
    if (len(added), len(removed), len(rest)) != (1, 1, 2) or not all(rest):
        return fitted
    (new,), (old,) = added, removed
    entries = {
        new: ("other", replace(fitted.entries[new], key_text="other", comment=f"    # {new}")),
        "other": (old, replace(fitted.entries["other"], key_text=edited.entries[old].key_text, comment="")),
    }
    return replace(
        fitted, entries=dict(entries.get(key, (key, entry)) for key, entry in fitted.entries.items())
    )


def _zero_obsolete_entry(base: MapEntry, edited: MapEntry) -> MapEntry:
    """Set the size of an obsolete staff group, or the share of an obsolete request type, to 0.

    An entry is obsolete if it is no longer in the logs. A value that the user edited is left unchanged.
    """
    zero = {
        key: MapEntry(entry.key_text, entry.above, "0", data="0")
        for key, entry in edited.entries.items()
        if key in _ZEROED_KEYS and key in base.entries and entry.data == base.entries[key].data
    }
    return replace(
        edited, entries={**edited.entries, **zero}, data={**edited.data, **dict.fromkeys(zero, "0")}
    )


def _merge_comments(base: MapEntry | None, edited: MapEntry, fitted: MapEntry) -> dict[str, Any]:
    """Merge an entry's comments, preserving the user's and replacing the generated ones."""
    if base is None:
        return {"above": edited.above, "comment": edited.comment}
    own = [line for line in edited.above if line and line not in base.above]
    return {
        "above": [*fitted.above, *own],
        "comment": fitted.comment if base.comment.strip() == edited.comment.strip() else edited.comment,
    }


def _abbreviate(entry: MapEntry) -> str:
    """Format the value of a YAML entry on one line, truncated if it is long."""
    lines = (line.strip() for inner in entry.entries.values() for line in inner.format_lines())
    text = " ".join([entry.value, *map(str.strip, entry.below), *lines]).strip()
    return text if len(text) <= _MAX_VALUE_CHARS else f"{text[:_MAX_VALUE_CHARS]}…"
