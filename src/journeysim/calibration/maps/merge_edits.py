"""What people typed into a fitted map stays when the map is made again.

Three texts meet key by key: what the program wrote last, the map as it is, and what the records say now. A
value that still is what the program wrote is renewed; any other is somebody's, and stays.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import yaml

from journeysim.calibration.maps.bank_folder import SETTINGS, folder_for
from journeysim.calibration.maps.map_entries import (
    LOADER,
    NAMED,
    Entry,
    Names,
    are_alike,
    as_key,
    data_of,
    lines_of,
    map_text,
    names_before,
    names_by_people,
    names_in,
    read_entries,
    renamed,
    section_of,
)
from journeysim.calibration.maps.map_values import rounded_shares
from journeysim.journey import get_nested, read_document

_WHOLE = frozenset({"hours", "per_hour", "count", "shifts", "service", "wrap_up"})
"""Mappings whose keys go together: days that share a week, or a family with its numbers."""
_ROSTER = ("count", "shifts")
"""Keys of a staff group that say who is there."""
_WAGE = "cost_per_hour"
"""Key of a staff group that no records know."""
_LONGEST = 60
"""Characters of a value in an answer."""
_NOBODY = ("count", "share")
"""Of a group or need that the records no longer have, in which somebody typed something else."""


@dataclass
class Renewal:
    """A map made again, and what became of its parts, by path."""

    text: str = ""  # of the map
    # what the program would have written without people, to be told from theirs the next time
    written: str = ""
    is_known: bool = True  # whether anybody knows what the program had written
    kept: list[str] = field(default_factory=list)  # what people had typed or renamed
    left_out: list[str] = field(default_factory=list)  # what they had taken out, though the records have it
    # values of people where the records say something else than they did: path, theirs, the records'
    apart: list[tuple[str, str, str]] = field(default_factory=list)
    renewed: list[str] = field(default_factory=list)  # values that the records have changed
    gone: list[str] = field(default_factory=list)  # what the records no longer have
    # of people, by what the records call them
    names: dict[str, Mapping[str, str]] = field(default_factory=dict)


def renewed_map(
    written: str | None,
    typed: str,
    recorded: str,
    *,
    new_needs: Mapping[str, str] | None = None,
    wages: Mapping[str, float] | None = None,
) -> Renewal:
    """Renew a map and keep what people typed into it.

    Parameters
    ----------
    written : what the program wrote last; None: nobody knows. Then only what no fit writes is people's.
    typed : the map as it is.
    recorded : the map that follows from the records alone.
    new_needs : see `Log.renamed`.
    wages : see `with_wages`.
    """
    typed = renamed(typed, {"needs": new_needs or {}})
    written = None if written is None else renamed(written, {"needs": new_needs or {}})
    renewal = Renewal(is_known=written is not None)
    if written is None and not section_of(typed, "needs").keys() & section_of(recorded, "needs").keys():
        # A map of something else.
        renewal.text = renewal.written = recorded
        renewal.renewed = [*read_entries(typed).entries]
        return renewal
    before = names_before(written or typed, recorded)
    renewal.written = renamed(recorded, before)
    by_people = {} if written is None else names_by_people(written, typed)
    renewal.written = with_wages(renewal.written, wages or {}, by_people.get("staff", {}))
    renewal.kept = [f"{section}.{name}" for section in by_people for name in by_people[section].values()]
    renewal.names = {
        section: {**by_people.get(section, {})}
        | {new: by_people.get(section, {}).get(old, old) for new, old in before.get(section, {}).items()}
        for section in NAMED
    }
    # Somebody may have renamed a thing in its own section alone.
    mine, now = (read_entries(renamed(text, by_people)) for text in (typed, renewal.written))
    was = _as_if_written(mine, now) if written is None else read_entries(renamed(written, by_people))
    was = _with_trust_of(mine, was)
    mine = _with_own_comments(mine, was, frozenset((*_comment_lines(was), *_comment_lines(now))))
    taken_out = was.data.get("needs", {}).keys() - mine.data.get("needs", {}).keys()
    if taken_out:
        now = _with_fewer_customers(_without_needs(now, frozenset(taken_out)), taken_out)
    entries = _merged(was, mine, _with_one_roster(was, mine, now), (), renewal)
    for section in ("segments", "needs"):
        if section in entries:
            entries[section] = _with_full_shares(entries[section], section, renewal.kept)
    renewal.text = map_text(_with_all_named(entries, mine).values(), mine.below)
    return renewal


def with_wages(text: str, wages: Mapping[str, float], names: Mapping[str, str] | None = None) -> str:
    """A map with what people cost an hour in a whole bank.

    Parameters
    ----------
    wages : by staff group.
    names : that people gave to groups, by those in the map.
    """
    if not wages:
        return text
    root, groups = read_entries(text), {}
    for name, group in root.entries["staff"].entries.items():
        wage = wages.get((names or {}).get(name, name), wages.get(name))
        cost = {} if wage is None else {_WAGE: Entry(_WAGE, (), f"{wage:g}", f"    # {SETTINGS}")}
        groups[name] = replace(group, entries={**group.entries, **cost})
    staff = replace(root.entries["staff"], entries=groups)
    return map_text({**root.entries, "staff": staff}.values(), root.below)


def _with_all_named(entries: dict[str, Entry], mine: Entry) -> dict[str, Entry]:
    """The same with what the records no longer have, where something that people typed needs it."""
    root = yaml.compose(map_text(entries.values()), Loader=LOADER)
    assert root is not None
    needed = [(section, node.value) for node, section in names_in(root)]
    served = {name for group in data_of(root).get("staff", {}).values() for name in lines_of(group)}
    needed += [
        ("staff", name)
        for name, group in mine.data.get("staff", {}).items()
        if {*lines_of(group)} & (data_of(root).get("queues", {}).keys() - served)
    ]
    lacking = {
        section: {name: _of_nobody(part := mine.entries[section].entries[name], part)}
        for section, name in needed
        if section in entries and name not in entries[section].entries
        if section in mine.entries and name in mine.entries[section].entries
    }
    if not lacking:
        return entries
    again = {
        section: replace(own, entries={**own.entries, **lacking.get(section, {})})
        for section, own in entries.items()
    }
    return _with_all_named(again, mine)


def _with_trust_of(mine: Entry, was: Entry) -> Entry:
    """What the program had written, if the trust in the map was its own whoever typed it."""
    entries = {key: entry for key, entry in was.entries.items() if key != "trust"}
    if "trust" in mine.entries:
        above = was.entries.get("trust", Entry()).above
        entries["trust"] = replace(mine.entries["trust"], above=above)
    return replace(was, entries=entries)


def beside(path: Path, what: str) -> Path:
    """Another map of the same branch, such as what the program wrote last (``fitted``)."""
    return folder_for(path) / f"{path.stem}-{what}{path.suffix}"


def written_last(path: Path) -> str | None:
    """What the last fit wrote into a map; None where nobody knows.

    It lies beside the map, or beside the one of which this is a copy, as the data files do that both name.
    """
    if not path.is_file():
        return None
    typed = path.read_text(encoding="utf-8-sig")
    log = get_nested(read_document(path).data, ("recorded", "arrivals", "from_log", "file"))
    of_original = path.parent / f"{str(log).removesuffix('-arrivals.csv')}-fitted{path.suffix}"
    for file in (beside(path, "fitted"), of_original):
        if file.is_file() and _is_last(written := file.read_text(encoding="utf-8"), typed):
            return written
    return None


def names_in_map(path: Path, new_needs: Mapping[str, str]) -> Names:
    """What a map calls otherwise than the records, by their names; ``new_needs``: see `Log.renamed`."""
    if not path.is_file():
        return {}
    written, typed = written_last(path), path.read_text(encoding="utf-8-sig")
    names = {} if written is None else names_by_people(written, typed)
    needs, known = names.get("needs", {}), section_of(typed, "needs")
    former = {new: name for old, new in new_needs.items() if (name := needs.get(old, old)) in known}
    return {**names, "needs": {**needs, **former}}


def _is_last(written: str, typed: str) -> bool:
    """Whether a map comes from this text: half of its measured numbers are still there."""
    measured = [entry.data for entry in _leaves(read_entries(written)) if _is_measured(entry)]
    return are_alike(measured, read_entries(typed).data)


def _leaves(entry: Entry) -> Iterator[Entry]:
    for inner in entry.entries.values():
        yield from _leaves(inner) if inner.entries else (inner,)


def _is_measured(entry: Entry) -> bool:
    """Whether a comment says from how many customers a value comes, or how sure it is."""
    return any(letter.isdigit() for letter in entry.comment)


def _as_if_written(mine: Entry, now: Entry) -> Entry:
    """What the program had written, if all that a fit writes was its own."""
    sections = {name: section.entries for name, section in mine.entries.items() if name in NAMED}
    fitted = {
        name: {key for key, entry in entries.items() if any(map(_is_measured, _leaves(entry)))}
        for name, entries in sections.items()
    }
    places = sections.get("touchpoints", {})
    lines = {places[key].data.get("queue") for key in fitted.get("touchpoints", ())}
    fitted["queues"] = lines
    fitted["staff"] = {
        key for key, group in sections.get("staff", {}).items() if {*lines_of(group.data)} <= lines
    }

    def shared(entry: Entry, other: Entry | None, path: tuple[str, ...]) -> Entry | None:
        if other is None or path[-1:] == (_WAGE,):
            return entry if len(path) == 2 and path[1] in fitted.get(path[0], ()) else None
        if path and path[-1] in {*_WHOLE, "by_need", "by_segment"}:
            return entry
        parts = {
            key: shared(part, other.entries.get(key), (*path, key)) for key, part in entry.entries.items()
        }
        return replace(entry, entries={key: part for key, part in parts.items() if part is not None})

    return shared(mine, now, ()) or mine


def _with_one_roster(was: Entry, mine: Entry, now: Entry) -> Entry:
    """What the records say, with the rosters that people typed in another form: nobody counts twice."""
    staff, of_mine, of_was = (entry.entries.get("staff", Entry()) for entry in (now, mine, was))
    groups = dict(staff.entries)
    for name in staff.entries.keys() & of_mine.entries.keys():
        typed, written, new = (
            {key: entry for key, entry in of.entries.get(name, Entry()).entries.items() if key in _ROSTER}
            for of in (of_mine, of_was, staff)
        )
        is_typed = {key: entry.data for key, entry in typed.items()} != {
            key: entry.data for key, entry in written.items()
        }
        if is_typed and typed and typed.keys() != new.keys():
            rest = {key: entry for key, entry in groups[name].entries.items() if key not in _ROSTER}
            groups[name] = replace(groups[name], entries=typed | rest)
    return replace(now, entries={**now.entries, "staff": replace(staff, entries=groups)}) if groups else now


def _comment_lines(entry: Entry) -> Iterator[str]:
    for inner in entry.entries.values():
        yield from filter(None, inner.above)
        yield from _comment_lines(inner)


def _with_own_comments(mine: Entry, was: Entry, of_program: frozenset[str]) -> Entry:
    """The same without the program's comments above what people typed between them and their key."""
    entries = {
        key: _with_own_comments(entry, was.entries[key], of_program)
        if key in was.entries
        else replace(entry, above=[line for line in entry.above if line not in of_program])
        for key, entry in mine.entries.items()
    }
    return replace(mine, entries=entries)


def _without_needs(entry: Entry, needs: frozenset[str]) -> Entry:
    """The same without what it says of some needs; they themselves are left to `_merged`."""
    return replace(
        entry,
        entries={
            key: replace(
                inner := _without_needs(value, needs),
                entries={name: part for name, part in inner.entries.items() if name not in needs},
            )
            if key == "by_need"
            else _without_needs(value, needs)
            for key, value in entry.entries.items()
        },
    )


def _with_fewer_customers(root: Entry, needs: Iterable[str]) -> Entry:
    """A usual day without those who came for some needs."""

    def share(need: str) -> float:
        of_need = root.data["needs"].get(need, {}).get("share", 0)
        if not isinstance(of_need, dict):
            return float(of_need)
        return sum(float(root.data["segments"][name]["share"]) * float(of_need[name]) for name in of_need)

    left = 1 - sum(map(share, needs))
    arrivals = root.entries["arrivals"]
    rates = {
        key: replace(
            entry, value=re.sub(r"(?<=: )[\d.]+", lambda rate: f"{float(rate[0]) * left:.1f}", entry.value)
        )
        for key, entry in arrivals.entries["per_hour"].entries.items()
    }
    per_hour = replace(arrivals.entries["per_hour"], entries=rates)
    arrivals = replace(arrivals, entries={**arrivals.entries, "per_hour": per_hour})
    return replace(root, entries={**root.entries, "arrivals": arrivals})


def _with_full_shares(section: Entry, name: str, kept: Sequence[str]) -> Entry:
    """Shares that sum to 1: those that nobody typed fill what the others leave."""
    shares = {
        key: entry.entries["share"].data if "share" in entry.entries else entry.data.get("share")
        for key, entry in section.entries.items()
    }
    free = [key for key in shares if not {f"{name}.{key}", f"{name}.{key}.share"} & {*kept}]
    if None in shares.values() or not free:
        return section
    segments = dict.fromkeys(key for share in shares.values() if isinstance(share, dict) for key in share)
    filled = {key: dict[str, float]() for key in free}
    for segment in segments or [""]:
        now = {
            key: float(share.get(segment, 0) if isinstance(share, dict) else share)
            for key, share in shares.items()
        }
        total, left = sum(now[key] for key in free), 1 - sum(now[key] for key in now if key not in free)
        if abs(total - left) < 1e-6:
            return section
        scaled = [now[key] / total if total else 1 / len(free) for key in free]
        for key, share in zip(free, rounded_shares(scaled), strict=True):
            filled[key][segment] = max(left, 0) * share
    entries = dict(section.entries)
    for key, by_segment in filled.items():
        parts = ", ".join(f"{as_key(segment)}: {share:.6g}" for segment, share in by_segment.items())
        entry = entries[key]
        written = replace(
            entry.entries["share"], value=f"{{{parts}}}" if segments else f"{by_segment['']:.6g}"
        )
        entries[key] = replace(entry, entries={**entry.entries, "share": written})
    return replace(section, entries=entries)


def _merged(was: Entry, mine: Entry, now: Entry, path: tuple[str, ...], renewal: Renewal) -> dict[str, Entry]:
    """Entries of a mapping; what is new stands behind the one that the records have before it."""
    new: dict[str, dict[str, Entry]] = {}
    before = ""
    for key, entry in now.entries.items():
        if key in mine.entries:
            before = key
        elif key in was.entries:
            renewal.left_out.append(".".join((*path, key)))
        else:
            new.setdefault(before, {})[key] = entry
    result = new.get("", {})
    for key, entry in mine.entries.items():
        stays = _entry(was.entries.get(key), entry, now.entries.get(key), (*path, key), renewal)
        result |= ({} if stays is None else {key: stays}) | new.get(key, {})
    return result


def _entry(
    was: Entry | None, mine: Entry, now: Entry | None, path: tuple[str, ...], renewal: Renewal
) -> Entry | None:
    """What becomes of an entry of a map; None: it goes."""
    where = ".".join(path)
    is_named = len(path) == 2 and path[0] in NAMED
    is_typed = was is None or was.data != mine.data
    if now is None:
        if was is not None and is_named:
            renewal.gone.append(where)
        if not is_typed:
            return None
        renewal.kept.append(where)
        return _of_nobody(was, mine) if was is not None and is_named else mine
    if mine.entries and now.entries and (was is None or was.entries):
        goes_together = path[-1] in _WHOLE or path[-2:-1] in (("by_need",), ("by_segment",))
        if not (is_typed and goes_together and was and was.entries.keys() != now.entries.keys()):
            if was and path[-1] == "by_need":
                was, now = _with_same_rest(mine, was), _with_same_rest(mine, now)
            entries = _merged(was or Entry(), mine, now, path, renewal)
            return replace(mine, entries=entries, **_comments(was, mine, now))
    if not is_typed:
        if now.data != mine.data:
            renewal.renewed.append(where)
        return replace(now, **_comments(was, mine, now))
    renewal.kept.append(where)
    if path[0] != "recorded" and now.data not in (mine.data, was and was.data):
        renewal.apart.append((where, _short(mine), _short(now)))
    return replace(mine, **_comments(was, mine, now))


def _with_same_rest(mine: Entry, now: Entry) -> Entry:
    """Services by need with the names that a map has: ``other`` is the rarest need, which may change."""
    came, went = now.entries.keys() - mine.entries.keys(), mine.entries.keys() - now.entries.keys()
    rest = [side.entries["other"].comment for side in (mine, now) if "other" in side.entries]
    if (len(came), len(went), len(rest)) != (1, 1, 2) or not all(rest):
        return now
    (new,), (old,) = came, went
    entries = {
        new: ("other", replace(now.entries[new], written="other", comment=f"    # {new}")),
        "other": (old, replace(now.entries["other"], written=mine.entries[old].written, comment="")),
    }
    return replace(now, entries=dict(entries.get(key, (key, entry)) for key, entry in now.entries.items()))


def _of_nobody(was: Entry, mine: Entry) -> Entry:
    """A group or need that the records no longer have, with what people typed into it."""
    zero = {
        key: Entry(entry.written, entry.above, "0", data="0")
        for key, entry in mine.entries.items()
        if key in _NOBODY and key in was.entries and entry.data == was.entries[key].data
    }
    return replace(mine, entries={**mine.entries, **zero}, data={**mine.data, **dict.fromkeys(zero, "0")})


def _comments(was: Entry | None, mine: Entry, now: Entry) -> dict[str, Any]:
    """Comments at an entry: those of people, and the program's renewed."""
    if was is None:
        return {"above": mine.above, "comment": mine.comment}
    own = [line for line in mine.above if line and line not in was.above]
    return {
        "above": [*now.above, *own],
        "comment": now.comment if was.comment.strip() == mine.comment.strip() else mine.comment,
    }


def _short(entry: Entry) -> str:
    """A value on one line, or its beginning."""
    lines = (line.strip() for inner in entry.entries.values() for line in inner.lines())
    text = " ".join([entry.value, *map(str.strip, entry.below), *lines]).strip()
    return text if len(text) <= _LONGEST else f"{text[:_LONGEST]}…"
