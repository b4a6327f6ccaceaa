"""The route that a map takes from its file to a changed `Journey`, whichever way the changes came in."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import takewhile
from typing import Any

from journeysim.errors import InputError, Problem, raise_if_problems
from journeysim.journey.checks.rework import inherit_rework
from journeysim.journey.checks.salaries import inherit_salary_basis
from journeysim.journey.expected.closed_dates import get_closed_dates, mark_closed_dates
from journeysim.journey.load import require_unedited, validate_leniently, validate_map
from journeysim.journey.patching.changes import build_patches
from journeysim.journey.patching.documents import apply_patches
from journeysim.journey.patching.edits import Edit, EditLog, list_spellings, order_changes, was_replaced
from journeysim.journey.patching.maps import carry_recorded_days, drop_orphaned_measurements
from journeysim.journey.patching.pay import check_double_pay
from journeysim.journey.patching.plain_counts import restate_plain_count
from journeysim.journey.schema.forms.short_forms import expand_percentages
from journeysim.journey.schema.forms.sketch import complete_map, to_short_map
from journeysim.journey.schema.forms.typed_values import respell_patch
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import Patch
from journeysim.journey.yaml.document import Document, FilePosition, get_nested, overlaps_any


def load_changed_map(
    written: Document,
    patches: Iterable[Patch],
    log: EditLog,
    update_records: Callable[[Document], Document],
    *,
    as_sketch: bool = False,
) -> Journey:
    """Read a map, change it, complete it and validate it.

    Parameters
    ----------
    written : the map as its file has it.
    log : receives each change. One that fails is left out, so that other errors are found too.
    update_records : brings what a fit has left in the map into line with the changes.

    Raises
    ------
    InputError
        If the changed map is invalid.
    """
    document = written
    # An option's own changes meet the shared ones as if these were written in the file.
    for layer in order_changes(patches):
        document = _read_map(document)
        log.problems += check_double_pay(layer)
        for patch in layer:
            document = _change_map(document, patch, layer, log)
    document = complete_map(update_records(document), as_sketch=as_sketch)
    return validate_map(document, as_sketch=as_sketch)


def _read_map(written: Document) -> Document:
    """Return a map with all the values that are in effect, whether written, inherited or assumed."""
    return expand_percentages(complete_map(written), Journey)


def _change_map(before: Document, patch: Patch, layer: Sequence[Patch], log: EditLog) -> Document:
    if was_replaced(patch, log.edits):
        return before
    meant = restate_plain_count(patch, layer, before, (each.before for each in reversed(log.edits)))
    try:
        after = drop_orphaned_measurements(before, apply_patches(before, meant))
    except InputError as error:
        log.failed.append(patch)
        earlier = find_earlier_faults(before, patch)
        log.problems += error.problems if earlier is None else earlier
        return before
    log.edits.append(Edit(patch, before, after))
    log.applied += meant
    return after


def find_earlier_faults(before: Document, patch: Patch) -> list[Problem] | None:
    """Return the errors of the invalid values on which a change builds, or None if there are no such values.

    The list leaves out what the reader has refused, which is reported already.
    """
    _, problems, invalid_locs = validate_leniently(before, Journey)
    paths = [tuple(path) for path in list_spellings(patch, before)]
    # A change finds the items of a list by name, so it can mean any of them.
    met = [
        loc
        for loc in invalid_locs
        if overlaps_any(tuple(takewhile(lambda key: isinstance(key, str), loc)), paths)
    ]
    places = {before.where(loc) for loc in met if get_nested(before.data, loc) is not None}
    faults = [each for each in problems if FilePosition(each.file, each.line, each.column) in places]
    return faults if faults or not before.refused.isdisjoint(met) else None


def patch_journey(journey: Journey, patches: Mapping[str, Any], remove: Iterable[str]) -> Journey:
    """Apply changes to a journey map and validate the result.

    This implements `Journey.patched`.
    """
    require_unedited(journey)
    written = to_short_map(journey.document)
    log = EditLog()

    def update_records(changed: Document) -> Document:
        raise_if_problems(log.problems)
        return carry_recorded_days(journey.document, changed, log.applied)

    typed = build_patches(patches, "patch", remove)
    changes = [respell_patch(patch, Journey, lambda: written.data) for patch in typed]
    patched = load_changed_map(written, changes, log, update_records, as_sketch=journey.is_sketch)
    patched = inherit_rework(patched, journey._roles_basis)
    return inherit_salary_basis(mark_closed_dates(patched, get_closed_dates(journey)), journey)
