"""The released form of `apply_patches`, which `journeysim.journey` still exports."""

from __future__ import annotations

from collections.abc import Iterable

from pydantic import BaseModel

from journeysim.journey.patching import documents
from journeysim.journey.schema.forms.sketch import complete_map, to_short_map
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import Patch
from journeysim.journey.yaml.document import Document


def apply_patches(document: Document, patches: Iterable[Patch], model: type[BaseModel] = Journey) -> Document:
    """Apply patches in order, and fill in no defaults if the map was written in full."""
    changed = documents.apply_patches(document, patches, model)
    return to_short_map(changed) if model is Journey and not complete_map(document).implied else changed
