"""Word of mouth: who tells whom about a bank, and what that does to the bank's reputation.

`telling` turns visits into stories, a model decides who hears them, and `hearing` updates reputations. Every
model implements `interface.Propagation` and has a file of its own: `cascade`, `threshold`, `well_mixed`,
`silent` and `reviews`. `events` keeps stories alive for several months, and `rules` runs an analyst's own
model. The scenario keys are in ``market/parameters/word_of_mouth_schema.py``.

This package works on arrays and knows nothing of options, calendars or money; ``market/dynamics/propagation.py``
connects it to the market.
"""

from __future__ import annotations

from journeysim.market.word_of_mouth.cascade import Cascade, Reached, reference_cascade, relayed, spread
from journeysim.market.word_of_mouth.custom_rules import (
    Customers,
    MarketRules,
    call_churn_hazard,
    call_spread,
    overrides,
)
from journeysim.market.word_of_mouth.events import ScheduledEvent, advance_events
from journeysim.market.word_of_mouth.interface import (
    NO_EVENT,
    Exposures,
    MarketMonth,
    Propagation,
    StoryBatch,
)
from journeysim.market.word_of_mouth.reputation import Broadcast, Heard, broadcast_complaints, take_in
from journeysim.market.word_of_mouth.reviews import Reviews
from journeysim.market.word_of_mouth.silent import Silent, silence
from journeysim.market.word_of_mouth.stories import Hearings, Stories, listeners, stories_of, told_at_most
from journeysim.market.word_of_mouth.threshold import Threshold
from journeysim.market.word_of_mouth.well_mixed import WellMixed

__all__ = [
    "NO_EVENT", "Broadcast", "Cascade", "Customers", "Exposures", "Heard", "Hearings", "MarketMonth",
    "MarketRules", "Propagation", "Reached", "Reviews", "ScheduledEvent", "Silent", "Stories",
    "StoryBatch", "Threshold", "WellMixed", "advance_events",
    "broadcast_complaints", "call_churn_hazard", "call_spread", "listeners", "overrides", "reference_cascade",
    "relayed", "silence", "spread", "stories_of", "take_in", "told_at_most",
]  # fmt: skip
