"""A plain ``count`` for a group with shifts, which adds or removes people but keeps the roster's shape."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace

from journeysim.errors import InputError
from journeysim.journey.load import build_journey
from journeysim.journey.patching.staff_counts import follows_shifts, is_staff_count
from journeysim.journey.schema.forms.other_forms import translate_path
from journeysim.journey.schema.patches import REMOVE, Patch
from journeysim.journey.yaml.document import Document, get_entries


def restate_plain_count(
    patch: Patch, layer: Sequence[Patch], document: Document, earlier: Iterable[Document]
) -> tuple[Patch, ...]:
    """Return a change as the ``+N`` or ``-N`` that it means, as it is, or nothing if it changes nothing.

    Parameters
    ----------
    layer : the changes that it is listed with. If these remove the shifts, a count replaces the roster.
    earlier : the map before each previous change, the latest first, in case ``document`` is not valid yet.
    """
    parts = translate_path(document.data, patch.parts, patch.value)
    is_headcount = is_staff_count(tuple(parts)) and type(patch.value) is int and patch.value > 0
    if not (is_headcount and follows_shifts(get_entries(document.data, *parts[:2]))):
        return (patch,)
    if any(each.value is REMOVE and each.parts == [*parts[:2], "shifts"] for each in layer):
        return (patch,)
    for each in (document, *earlier):
        with suppress(InputError):
            more = patch.value - build_journey(each).count_usual_staff(parts[1])
            return (replace(patch, value=f"+{more}" if more > 0 else more),) if more else ()
    return (patch,)
