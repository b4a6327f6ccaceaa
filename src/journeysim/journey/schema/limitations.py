"""Features of a bank's records that a map cannot represent, and the results that each one affects."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from journeysim.language import gettext_noop

Limitation = Literal["overlapping-steps", "shared-servers", "route-history"]

LIMITATION_TEXTS: Mapping[Limitation, str] = {
    "overlapping-steps": gettext_noop(
        "steps of one case overlap in the records but follow one another in the map, so visit lengths, case "
        "durations and the waits at those steps are unreliable"
    ),
    "shared-servers": gettext_noop(
        "servers in the records handle several customers at once, but only one in the map, so staff "
        "numbers, staff costs, utilisation and the effect of adding or removing staff are unreliable"
    ),
    "route-history": gettext_noop(
        "the next step in the records depends on earlier steps, which the map ignores, so repeated or "
        "skipped steps, the spread of visit lengths, satisfaction and the effect of changing a route are "
        "unreliable"
    ),
}
"""The clause that verdicts and answers show for each limitation, without a full stop."""
