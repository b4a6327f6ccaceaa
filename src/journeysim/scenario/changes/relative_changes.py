"""Relative changes, such as ``+100%``, that options make to uncertain behaviour parameters.

Such a change applies to the value that each replication samples for the baseline. Otherwise an option that
doubles the preset's share of complaints would treble it in one replication and hardly raise it in another.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from journeysim.errors import InputError
from journeysim.journey.patching.documents import apply_patches
from journeysim.journey.schema.patches import Patch
from journeysim.journey.yaml.document import get_nested
from journeysim.market.parameters.behaviour import Behaviour, RelativeChange, find_upper_limit
from journeysim.market.parameters.presets import LoadedBehaviour
from journeysim.market.parameters.uncertainty import REPUTATION_WEIGHT

_COMPLAIN, REMAINING_SHARE = "complaints.complain", "complaints.grumble"
"""The customers who only grumble are those who do not complain, so the simulation never reads their share."""
_PROBES = 0.25, 0.5


def find_relative_changes(common: LoadedBehaviour, patches: Sequence[Patch]) -> dict[str, RelativeChange]:
    """Return the relative changes that an option's own patches make to parameters with a range, by path."""
    uncertain = {
        REPUTATION_WEIGHT,
        *(path for ranges in common.behaviour.parameter_sampling.values() for path in ranges),
    }
    changes = {}
    for path in (patch.path for patch in patches if patch.path in uncertain):
        # The results for two values give the factor and the offset, and are equal for an absolute change.
        try:
            changed = [
                apply_patches(common.document, (Patch(path, at), *patches), Behaviour) for at in _PROBES
            ]
        except InputError:
            return {}  # loading the option reports the problem
        low, high = (get_nested(document.data, path.split(".")) for document in changed)
        if isinstance(low, float) and low != high:
            factor = (high - low) / (_PROBES[1] - _PROBES[0])
            changes[path] = RelativeChange(factor, low - factor * _PROBES[0], find_upper_limit(path))
    return changes


def balance_complaint_shares(
    common: LoadedBehaviour, patches: Sequence[Patch], changes: Mapping[str, RelativeChange]
) -> list[Patch]:
    """Return the patch that keeps the shares' sum at 1 after a relative change in complaints, if needed."""
    by_path, shares = {patch.path: patch for patch in patches}, common.behaviour.complaints
    if _COMPLAIN not in changes or REMAINING_SHARE in by_path:
        return []
    remaining = max(1 - shares.media - changes[_COMPLAIN].apply(shares.complain), 0.0)
    return [replace(by_path[_COMPLAIN], path=REMAINING_SHARE, value=remaining)]
