"""The changes in a run that was saved by 1.0.0 or earlier, some of which are now read differently.

Where a plain value says what was simulated, it takes the change's place, and a note gives both. Other such
changes are only named, because the former arithmetic is not kept. An option of a grid is displayed under the
plain value too, so that ``+1 min`` becomes ``1 min``, but keeps its name in ``--json`` and the stored tables.
There is no note on a shared value that ``--set`` then adjusted, because 1.0.0 saved only the adjustment.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import chain
from typing import Any, NamedTuple

from journeysim.errors import InputError, format_inline_value
from journeysim.journey.patching.changes import read_removals
from journeysim.journey.patching.documents import apply_patches
from journeysim.journey.patching.edits import Edit, order_changes
from journeysim.journey.patching.paths import PathError, locate
from journeysim.journey.patching.restating import list_omitted_steps
from journeysim.journey.schema.forms.other_forms import translate_path
from journeysim.journey.schema.forms.sketch import DAILY_ARRIVALS, HOURLY_ARRIVALS, list_names
from journeysim.journey.schema.patches import REMOVE, Patch, join_path, sort_roster_removals_first
from journeysim.journey.schema.signs import parse_sign, write_addition
from journeysim.journey.yaml.document import (
    Document,
    Loc,
    get_entries,
    get_nested,
    overlaps_any,
    rewrite_values,
    with_nested,
)
from journeysim.language import gettext_noop, join_names, lazy_format
from journeysim.market.settings import expand_branch_names
from journeysim.scenario.changes.shared_changes import read_shared_patches
from journeysim.scenario.changes.typed_changes import find_adjustment, is_relative
from journeysim.scenario.loading.scenario_loader import scenario_from_document
from journeysim.scenario.options.building import collect_option_patches, read_map, split_patches
from journeysim.scenario.options.markets import select_branch_patches
from journeysim.scenario.scenario import Scenario

AS_TYPED_SINCE = 28
"""The first `RESULTS` version in which a change is applied as typed, whichever way it came in."""
REREAD_WARNING = gettext_noop(
    "the change to {} is now read differently: the saved numbers are unchanged, but the settings shown and "
    "any new simulation may not match them"
)
_REWRITE_NOTE = gettext_noop("the change to {} is now read differently: this run simulated {} as {}")


class SavedScenario(NamedTuple):
    """The scenario of a saved run."""

    loaded: Scenario
    written: Document  # what it was loaded from
    reread_paths: tuple[str, ...] = ()  # of the changes that no longer give what was simulated
    notes: tuple[str, ...] = ()  # on the changes that were rewritten as what was simulated


class _ChangedMap(NamedTuple):
    """A map with one option's changes, shared ones included."""

    document: Document
    former_order: list[Patch]
    order: list[Patch]


def load_saved_scenario(scenario: Document, results: int) -> SavedScenario:
    """Load the scenario that a `RESULTS` version saved, or raise `InputError` if it is damaged."""
    if results >= AS_TYPED_SINCE:
        return SavedScenario(scenario_from_document(scenario), scenario)
    typed = {patch.loc: patch for patch in _list_settings(scenario)}
    for patch in typed.values():
        scenario = _put(scenario, patch.loc, _respell_durations(patch.path, patch.value))
    replays = [(changed, _replay(changed)) for changed in _list_changed_maps(scenario)]
    scenario, reread = _review_changes(scenario, replays)
    settings = (edit for _, edits in replays for edit in edits if edit.patch.loc in typed)
    notes = _describe_rewrites((typed[edit.patch.loc], edit) for edit in settings)
    return _load_without_refused(scenario, reread)._replace(notes=tuple(notes))


def _list_settings(scenario: Document) -> list[Patch]:
    patches = chain(read_shared_patches(scenario), *collect_option_patches(scenario, []).values())
    return [patch for patch in patches if patch.value is not REMOVE]


def _put(document: Document, loc: Loc, value: Any) -> Document:
    return replace(document, data=with_nested(document.data, loc, value))


def _respell_durations(path: str, value: Any) -> Any:
    """Return a value as it is saved now. Added durations had a prefix, and a mere sign meant nothing."""
    if isinstance(value, dict):
        return {key: _respell_durations(f"{path}.{join_path(key)}", each) for key, each in value.items()}
    if isinstance(value, list):
        return [_respell_durations(path, each) for each in value]
    if not ((change := find_adjustment(path, value)) and change.is_duration):
        return value
    return change.text[1:] if value == change.text else write_addition(Patch(path, value).parts, change.text)


def _describe_rewrites(changes: Iterable[tuple[Patch, Edit]]) -> Iterator[str]:
    """Yield a note for each path whose saved changes would now do something else than they did."""
    values = defaultdict[str, dict[str, str]](dict)
    for typed, (simulated, before, after) in changes:
        if typed.value == simulated.value:
            continue
        now = _apply(before, [replace(simulated, value=typed.value)])
        if _drop_signs(now.data) != _drop_signs(after.data):
            shown = change.text if (change := parse_sign(typed.value)) else typed.value
            values[typed.path][format_inline_value(shown)] = format_inline_value(simulated.value)
    for path, each in values.items():
        yield lazy_format(_REWRITE_NOTE, path, join_names(list(each)), join_names(list(each.values())))


def _drop_signs(data: Any) -> Any:
    """Return a changed map without plus signs, which mean nothing there."""
    return rewrite_values(data, lambda _, value: value.removeprefix("+") if isinstance(value, str) else value)


def _review_changes(
    scenario: Document, replays: Iterable[tuple[_ChangedMap, Sequence[Edit]]]
) -> tuple[Document, list[Loc]]:
    """Return a scenario with the plain rewrites, and the locations of the changes that have none."""
    values = defaultdict[Loc, list[Any]](list)
    reread = list[Loc]()
    for changed, edits in replays:
        for edit in edits:
            if edit.patch.value is not REMOVE:
                values[edit.patch.loc].append(edit.patch.value)
        reread += (patch.loc for patch in _find_reread(changed, edits))
    for loc, (first, *others) in values.items():
        if all(each == first for each in others):
            scenario = _put(scenario, loc, first)
        else:  # no one value suits all options and branches
            reread.append(loc)
    return scenario, reread


def _list_changed_maps(scenario: Document) -> Iterator[_ChangedMap]:
    """Yield the map of each option at each branch, once for branches that are alike."""
    shared = [*read_shared_patches(scenario), *read_removals(scenario, ())]
    options = [split_patches([*shared, *own], []) for own in collect_option_patches(scenario, []).values()]
    for entry, branch in (get_entries(scenario.data, "market", "branches") or {"": {}}).items():
        written = read_map(scenario, ("market", "branches", entry), []) or read_map(scenario, (), [])
        if written is None:
            continue
        document = apply_patches(written, ())
        names = expand_branch_names(entry, branch.get("count", 1))
        for sections in options:
            named = {patch.path.partition(".")[0] for patch in sections.branches}
            for name in dict.fromkeys(name if name in named else entry for name in names):
                own = select_branch_patches(replace(sections, journey=()), entry, name)
                order = chain(*order_changes(select_branch_patches(sections, entry, name)))
                yield _ChangedMap(
                    document, sort_roster_removals_first([*sections.journey, *own]), list(order)
                )


def _apply(document: Document, patches: Iterable[Patch]) -> Document:
    for patch in patches:
        with suppress(InputError):  # loading the scenario tells whether this matters
            document = apply_patches(document, [patch])
    return document


def _locate(document: Document, patch: Patch) -> Loc:
    with suppress(PathError):
        return locate(document.data, translate_path(document.data, patch.parts, patch.value))
    return tuple(patch.parts)


def _replay(changed: _ChangedMap) -> list[Edit]:
    """Apply the changes in their former order, each with the value that says what it did."""
    document, edits = changed.document, list[Edit]()
    for number, saved in enumerate(changed.former_order, 1):
        if saved.parts[::2] == ["staff", "serves"] and saved.value is not REMOVE:
            patch = _restore_omitted_queues(document, saved, changed.former_order[number:])
        else:
            patch = _replace_unset_duration(document, saved)
        edits.append(Edit(patch, document, _apply(document, [patch])))
        document = edits[-1].after
    return edits


def _replace_unset_duration(document: Document, patch: Patch) -> Patch:
    """Make a value of a duration that was added to an unset one, which counted as 0 even if inherited."""
    change = find_adjustment(patch.path, patch.value)
    loc = _locate(document, patch)
    old = get_nested(document.data, loc[:-1] if loc[-1:] in (("mean",), ("sd",)) else loc)
    if change and change.is_duration and old is None:
        return replace(patch, value=change.text.removeprefix("+"))
    return patch


def _restore_omitted_queues(document: Document, patch: Patch, later: Sequence[Patch]) -> Patch:
    """Add to a shorter ``serves`` the queues that the group kept because of ``served_by``."""
    data, after = document.data, _apply(document, [patch]).data
    places = [
        ("touchpoints", step, "served_by") for step in list_omitted_steps(data, patch.parts[1], patch.value)
    ]
    if all(get_nested(data, loc) == get_nested(after, loc) for loc in places):
        return patch
    changed_later = [tuple(each.parts) for each in later]
    kept = [get_nested(data, (*loc[:2], "queue")) for loc in places if not overlaps_any(loc, changed_later)]
    lines = [
        line
        for queue in dict.fromkeys(kept)
        for line in list_names(get_nested(data, patch.parts))
        if queue in (line, get_nested(data, ("queues", line, "line_group")))
    ]
    return replace(patch, value=[*(patch.value if isinstance(patch.value, list) else [patch.value]), *lines])


def _find_reread(changed: _ChangedMap, edits: Sequence[Edit]) -> Iterator[Patch]:
    """Yield the changes to a map that now have another effect."""
    for number, edit in enumerate(edits):
        if (
            _shares_out_days(edit)
            or _reached_other_segments(edit)
            or _met_outdated_copy(edit, edits[:number])
        ):
            yield edit.patch
    yield from _find_reordered(changed, edits)


def _shares_out_days(edit: Edit) -> bool:
    """Return whether a change scales a range of days to fractions, each of which used to be rounded up."""
    patch, loc = edit.patch, _locate(edit.before, edit.patch)
    if "after" not in loc[3:] or not (loc[-1] == "mean" or is_relative(patch.path, patch.value)):
        return False
    delay = loc[: loc.index("after", 3) + 1]
    before, after = (list(_list_shares(get_nested(each.data, delay))) for each in (edit.before, edit.after))
    return before != after


def _list_shares(delay: Any) -> Iterator[float]:
    for key, value in enumerate(delay) if isinstance(delay, list) else get_entries(delay).items():
        yield from [round(value, 6)] if key == "share" and isinstance(value, float) else _list_shares(value)


def _reached_all_copies(patch: Patch, before: Document) -> bool:
    """Return whether a change edited one parameter of a patience, and so reached all its copies."""
    if any(mark.percentage for mark in before.marks.values()):
        return False  # expanding a share such as 80% rebuilt the map, which made the copies independent
    loc = _locate(before, patch)
    is_rescaled = loc[-1:] == ("mean",) and "mean" not in str(get_nested(before.data, loc[:-1]))
    return "patience" in loc[:-1] and not is_rescaled


def _reached_other_segments(edit: Edit) -> bool:
    """Return whether a change to one segment's inherited patience also changed that of another."""
    patch, before, after = edit
    inherited = [
        loc
        for loc, each in before.implied.items()
        if loc[::2] == ("segments", "patience") and not each.written
    ]
    is_shared = len(inherited) > 1 and tuple(patch.parts[:3]) in inherited
    return is_shared and _reached_all_copies(patch, before) and before.data != after.data


def _met_outdated_copy(edit: Edit, earlier: Sequence[Edit]) -> bool:
    """Return whether a change built on a copy, such as a segment's margin, whose original had changed."""
    loc = _locate(edit.before, edit.patch)[:3]
    if loc not in edit.before.implied:
        return False
    for patch, before, after in reversed(earlier):
        if overlaps_any(loc, [_locate(before, patch)]):
            break
        if _reached_all_copies(patch, before):
            continue
        if (old := get_nested(before.data, loc)) not in (None, get_nested(after.data, loc)):
            former = _apply(_put(edit.before, loc, old), [edit.patch])
            return bool(get_nested(former.data, loc) != get_nested(edit.after.data, loc))
    return False


def _find_reordered(changed: _ChangedMap, edits: Sequence[Edit]) -> Iterator[Patch]:
    """Yield the changes whose effect depended on their former order."""
    patches = {edit.patch.loc: edit.patch for edit in edits}
    sections = {patch.path.partition(".")[0] for patch in patches.values()}
    has_hours_and_arrivals = {"hours", "arrivals"} <= sections
    if changed.order == changed.former_order and not has_hours_and_arrivals:
        return
    now = _apply(changed.document, (patches[each.loc] for each in changed.order))
    former = _keep_daily_arrivals(edits) if has_hours_and_arrivals else edits[-1].after
    for patch in patches.values():
        loc = HOURLY_ARRIVALS if _sets_daily_arrivals(patch) else _locate(now, patch)[:3]
        if get_nested(now.data, loc) != get_nested(former.data, loc):
            yield patch


def _sets_daily_arrivals(patch: Patch) -> bool:
    return overlaps_any(tuple(patch.parts), [DAILY_ARRIVALS])


def _keep_daily_arrivals(edits: Sequence[Edit]) -> Document:
    """Return the changed map, in which a changed ``per_day`` ignores new hours, as it used to."""
    patches = [edit.patch for edit in edits if edit.patch.parts[:1] == ["arrivals"]]
    per_day = get_nested(_apply(edits[0].before, patches).data, DAILY_ARRIVALS)
    if per_day is None or not any(map(_sets_daily_arrivals, patches)):
        return edits[-1].after
    return _apply(edits[-1].after, [Patch(join_path(*DAILY_ARRIVALS), per_day)])


def _load_without_refused(scenario: Document, reread: Sequence[Loc]) -> SavedScenario:
    """Load a scenario, leaving out the changes that are now refused."""
    errors: list[InputError] = []
    while True:
        try:
            paths = (get_nested(scenario.data, loc) if loc[-2] == "remove" else loc[-1] for loc in reread)
            return SavedScenario(
                scenario_from_document(scenario), scenario, tuple(dict.fromkeys(map(str, paths)))
            )
        except InputError as error:
            errors.append(error)
        if not (refused := _find_refused(scenario, errors[-1], reread)):
            raise errors[0]
        for loc in refused:
            scenario = _put(scenario, loc, None)
        reread = [*reread, *refused]


def _find_refused(scenario: Document, error: InputError, reread: Sequence[Loc]) -> list[Loc]:
    """Return the changes that an error points to or, failing that, those that can have caused it."""
    settings, lines = _list_settings(scenario), {problem.line for problem in error.problems}
    faults = [loc for loc in scenario.marks if scenario.where_key(loc).line in lines]
    return (
        [patch.loc for patch in settings if any(loc[: len(patch.loc)] == patch.loc for loc in faults)]
        or [patch.loc for patch in settings if patch.loc in reread]
        or [patch.loc for patch in settings if is_relative(patch.path, patch.value)]
    )
