"""The side effects of changes: whatever they drop or alter without naming it.

A new value replaces the old one whole, and released files rely on that. So the loader keeps the meaning, and
reports what else has changed together with the lines that would leave it alone.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from itertools import groupby
from statistics import fmean
from typing import Any

from journeysim.errors import InputError, Problem, format_inline_value
from journeysim.journey.patching.documents import apply_patches
from journeysim.journey.patching.edits import Edit, list_spellings, look_up
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import REMOVE, Patch, join_path, split_path
from journeysim.journey.yaml.document import Document, Loc, get_entries, get_nested, overlaps_any, with_nested
from journeysim.journey.yaml.scalars import is_duration
from journeysim.language import gettext_noop, join_messages, join_names, lazy_format, translate_lazy
from journeysim.market.settings import MarketFile
from journeysim.scenario.changes.hint_lines import format_lines, format_path, format_value
from journeysim.scenario.changes.misread_changes import find_misreadings
from journeysim.scenario.changes.replacements import Loss, Overreach, Replacement, try_to_build
from journeysim.scenario.changes.roster_effects import find_roster_effects
from journeysim.scenario.changes.typed_changes import find_adjustment, is_relative, to_saved_value

_MAX_LISTED = 4


@dataclass(frozen=True)
class UnaskedChange:
    """The side effects of one line of an option."""

    option: str  # empty if the line applies to all options
    path: str
    effect: str  # a predicate for `translate_lazy`, such as "drops staff.tellers.cost_per_hour (25)"
    hint: str
    changes: Mapping[str, Any]  # the lines that do only what was meant
    removals: tuple[str, ...]  # the paths that confirm the losses if they are listed under ``remove``
    warning: Problem

    def to_document(self) -> dict[str, Any]:
        """Return the side effects as JSON-compatible data."""
        texts = {"effect": translate_lazy(self.effect), "hint": translate_lazy(self.hint)}
        return {"option": self.option or None, "path": self.path, **texts, "instead": dict(self.changes)}


def inspect_map_edits(
    edits: Sequence[Edit], patches: Sequence[Patch], journey: Journey
) -> Iterator[Overreach]:
    """Yield the side effects of the edits that led to a map. ``patches`` includes the needless removals."""
    for number, edit in enumerate(edits):
        patch, before, after = edit
        others = (each for each in patches if each is not patch)
        # An earlier change cannot confirm the loss of what it has set itself.
        later = [each for each in others if each.is_own >= patch.is_own]
        named = [tuple(path) for each in later for path in list_spellings(each, before)]
        is_converted = (
            patch.parts[:3:2] == ["staff", "count"] and patch.parts[3:]
        )  # the shifts, to headcounts
        if patch.value is REMOVE or is_converted:
            continue
        # A relative change replaces nothing, except shifts that it has to turn into headcounts.
        if patch.parts[0] == "staff" or not find_adjustment(patch.path, patch.value):
            original = next(each.before for each in edits if each.patch.is_own == patch.is_own)
            replacement = Replacement(before, after, original=original)
            if losses := [each for each in replacement.losses if not _is_named(each, named)]:
                yield Overreach(patch, losses, replacement.lines)
            yield from _find_overridden_patience(edit)
        if all(each.patch.parts != patch.parts for each in edits[number + 1 :]):
            yield from find_misreadings(edit, journey)
    for is_own, layer in groupby(edits, lambda each: each.patch.is_own):
        own = list(layer)
        paths = [tuple(each.parts) for each in patches if each.is_own >= is_own]
        yield from find_roster_effects(own, journey, paths)
        yield from _find_changed_bookings(own, journey, keeps_demand=is_own)


def inspect_market_changes(market: Any, patches: Sequence[Patch]) -> Iterator[Overreach]:
    """Yield the side effects of the changes to a scenario's ``market``, whose paths begin with that word."""
    for patch in patches:
        loc = tuple(patch.parts[1:])
        if patch.value is REMOVE:
            continue
        changed = _change_market(market, patch)
        if isinstance(patch.value, dict) and isinstance(look_up(market, loc), dict):
            replacement = Replacement(Document(market, ""), Document(changed, ""), MarketFile)
            later = [each for each in patches if each is not patch and each.is_own >= patch.is_own]
            named = [tuple(each.parts[1:]) for each in later]
            losses = [each for each in replacement.losses if not _is_named(each, named)]
            yield Overreach(replace(patch, path=format_path(loc)), losses, replacement.lines)
        market = changed


def _change_market(market: Any, patch: Patch) -> Any:
    loc = tuple(patch.parts[1:])
    if not is_relative(patch.path, patch.value):
        return with_nested(market, loc, to_saved_value(patch.path, patch.value))
    with suppress(InputError):  # it can build on what is not written, such as a default rival
        changed = apply_patches(Document(market, ""), [Patch(format_path(loc), patch.value)], MarketFile)
        return with_nested(market, loc, get_nested(changed.data, loc))
    return market


def list_confirmations(entry: Mapping[str, Any]) -> list[str]:
    """Return the paths under an option's ``remove`` that only confirm what its ``set`` replaces."""

    def drops(changed: list[str], value: Any, removed: list[str]) -> bool:
        if is_relative(join_path(*changed), value):  # a relative change replaces nothing
            return False
        if changed[-1] == "count" and removed == [*changed[:-1], "shifts"]:
            return True
        return removed[: len(changed)] == changed and look_up(value, removed[len(changed) :]) is None

    changes = [(split_path(path), value) for path, value in entry.get("set", {}).items()]
    return [
        path for path in entry.get("remove", ()) if any(drops(*each, split_path(path)) for each in changes)
    ]


def list_real_removals(entry: Mapping[str, Any]) -> list[str]:
    """Return the paths under an option's ``remove`` that change something."""
    confirmations = list_confirmations(entry)
    return [path for path in entry.get("remove", ()) if path not in confirmations]


def _is_named(loss: Loss, paths: Iterable[Loc]) -> bool:
    return overlaps_any(loss.path, [path for path in paths if path])


def _find_overridden_patience(edit: Edit) -> Iterator[Overreach]:
    """Yield a plain patience at a step or queue that overrides the different ones of the segments."""
    patch, before, _after = edit
    if patch.parts[0] not in ("touchpoints", "queues") or patch.parts[2:] not in (
        ["patience"],
        ["queue", "patience"],
    ):
        return
    queue = get_nested(before.data, (*patch.parts[:2], "queue")) or patch.parts[1]
    own = {name: get_entries(each, "patience") for name, each in get_entries(before.data, "segments").items()}
    is_new = get_nested(before.data, ("queues", queue, "patience")) is None
    if is_new and is_duration(patch.value) and len(set(map(str, own.values()))) > 1:
        effect = lazy_format("overrides the patience of each segment")
        example = format_path(("segments", next(filter(own.get, own)), "patience", "mean"))

        def hint(prefix: str) -> str:
            return lazy_format(
                "change each segment's instead, as in {}, or state a distribution for all",
                f"{prefix}{example}: {patch.value}",
            )

        yield Overreach(patch, [Loss(("segments",), None, effect, is_removable=False)], {}, hint)


def _find_changed_bookings(
    edits: Sequence[Edit], final: Journey, *, keeps_demand: bool
) -> Iterator[Overreach]:
    """Yield a change of staff or steps that changes the bookings, because slots are counted by employee."""
    rule = final.arrivals.appointments
    causes = [each.patch for each in edits if each.patch.parts[0] in ("staff", "touchpoints", "needs")]
    is_named = overlaps_any(
        ("arrivals", "appointments", "every"), [tuple(each.patch.parts) for each in edits]
    )
    if rule is None or rule.every_min is None or is_named or not causes:
        return
    before = try_to_build(edits[0].before)
    after = final if keeps_demand else try_to_build(edits[-1].after)
    if before is None or after is None:
        return
    days = [day for day in before.open_dates if before.hours_on(day) == after.hours_on(day)]
    slots, offered = (_count_daily_slots(journey, days) for journey in (before, after))
    booked = rule.taken * slots
    now = min(booked, offered) if keeps_demand and rule.taken < 1 else rule.taken * offered
    if slots and round(now) != round(booked):
        groups = {*before.groups_with_slots(), *after.groups_with_slots()}
        patch = next((each for each in causes if groups.intersection(each.parts[1:2])), causes[0])
        effect = lazy_format("changes the bookings from {:.0f} to {:.0f} a day", booked, now)

        def hint(prefix: str) -> str:
            return lazy_format(
                "slots are counted per employee; for a fixed number, write {} instead of every in the map; "
                "if the change is intended, add {}",
                f"per_day: {slots:.0f}",
                f"{prefix}arrivals.appointments.every: {rule.every_min:g} min",
            )

        lines: dict[Loc, Any] = {
            tuple(patch.parts): patch.value,
            ("arrivals", "appointments", "per_day"): round(slots),
        }
        loss = Loss(("arrivals", "appointments"), None, effect, is_removable=False)
        yield Overreach(patch, [loss], {} if patch.value is REMOVE else lines, hint)


def _count_daily_slots(journey: Journey, days: Iterable[date]) -> float:
    return fmean([len(booked.minute) for day in days if (booked := journey.booked_on(day))] or [0])


def keep_bookings(journey: Journey, group: str, *, is_increase: bool) -> dict[str, int]:
    """Return the change, if any is needed, that keeps the bookings when a group's headcount changes."""
    rule = journey.arrivals.appointments
    # While some slots stay free, more of them attract no more bookings.
    if rule is None or group not in journey.groups_with_slots() or (is_increase and rule.taken < 1):
        return {}
    slots = round(_count_daily_slots(journey, journey.open_dates))
    return {"arrivals.appointments.per_day": slots} if slots else {}


def describe_overreach(option: str, written: Patch, found: Overreach) -> UnaskedChange:
    """Word a side effect. ``written`` is its change with the whole path, which can begin with a branch."""
    prefix = tuple(written.parts[: len(written.parts) - len(found.patch.parts)])
    dropped = list(dict.fromkeys(_name_dropped(prefix, each) for each in found.losses if not each.effect))
    if len(dropped) > _MAX_LISTED:
        dropped[_MAX_LISTED - 1 :] = [lazy_format("{} other keys", len(dropped) - _MAX_LISTED + 1)]
    effects = list(dict.fromkeys(each.effect for each in found.losses if each.effect))
    if dropped:
        effects.append(lazy_format("drops {}", join_names(dropped)))
    effect = join_effects(effects)
    changes = {format_path((*prefix, *loc)): value for loc, value in found.lines.items()}
    removals = {format_path((*prefix, *each.path)): None for each in found.losses if each.is_removable}
    if found.hint:
        hint = found.hint(format_path((*prefix, "")))
    else:
        hint = _write_hint(written, changes, list(removals))
        hint = join_messages([hint, found.alternative]) if found.alternative else hint
    place, problem = written.path_place, lazy_format("this change also {}", effect)
    if written.loc[:1] == ("options",):
        problem = lazy_format("option {} also {}", option, effect)
    path = "" if place.file == written.path else written.spell()  # an argument is its own place
    warning = Problem(place.file, place.line, place.column, path, problem, hint=hint)
    return UnaskedChange(option, written.path, effect, hint, changes, tuple(removals), warning)


def join_effects(effects: Iterable[str]) -> str:
    """Join the predicates of side effects."""
    return join_messages(effects, gettext_noop("{0}, and {1}"))


def merge_warnings(
    alike: Sequence[UnaskedChange], swept: Sequence[tuple[Patch, Mapping[str, Any]]]
) -> Problem:
    """Return one warning for the same side effect. For a grid, its hint lists the values to sweep.

    Parameters
    ----------
    swept : each value that a grid gives the path, with the lines to write in its place, if any.
    """
    warning, paths = alike[-1].warning, {path for each in alike for path in each.changes}
    if not swept or len(paths) != 1:
        return warning
    path = paths.pop()
    values = dict.fromkeys(
        format_value(path, lines.get(path, patch.value))
        for patch, lines in swept
        if path in (*lines, patch.path)
    )
    return replace(warning, hint=lazy_format("write {} instead", f"{path}: [{', '.join(values)}]"))


def _name_dropped(prefix: Loc, loss: Loss) -> str:
    path = format_path((*prefix, *loss.path))
    return f"{path} ({format_inline_value(loss.old)})" if isinstance(loss.old, str | int | float) else path


def _write_hint(patch: Patch, changes: Mapping[str, Any], removals: Sequence[str]) -> str:
    """Return the lines to write instead, in the syntax in which the change was given."""
    is_argument, is_flag = patch.path == "market", patch.path_place.file.startswith("--set")
    if is_argument:
        lines = f"set={dict(changes)!r}"
    elif is_flag:
        lines = " ".join(f'--set "{path}={format_value(path, each)}"' for path, each in changes.items())
    else:
        lines = f"set: {{{format_lines(changes)}}}" if len(changes) > 1 else format_lines(changes)
    hint = lazy_format("write {} instead", lines) if changes else lazy_format("leave this change out")
    if is_argument or is_flag or not removals or patch.loc[:1] == ("grid",):
        return hint
    return join_messages(
        [hint, lazy_format("if that is intended, add {}", f"remove: [{', '.join(removals)}]")]
    )
