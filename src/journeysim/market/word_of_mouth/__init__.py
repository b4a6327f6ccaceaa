"""Word of mouth: how stories about banks spread between people and change the banks' reputations.

`stories` turns visits into stories, a model decides who hears them, and `reputation` updates the reputations.
Every model implements `interface.PropagationModel` and has its own module: `cascade`, `threshold`,
`well_mixed`, `silent` and `reviews`. `events` handles stories that last for several months, `custom_rules`
runs a user's own model, and `trace` records exposures for replays. The scenario keys are defined in
``market/parameters/word_of_mouth_schema.py``.

This package works on arrays and does not depend on options, calendars or money.
``market/dynamics/propagation.py`` connects it to the market.
"""

from __future__ import annotations

from journeysim.market.word_of_mouth.cascade import (
    CascadeCache,
    CascadeModel,
    relay_stories,
    run_reference_cascade,
    simulate_cascade,
)
from journeysim.market.word_of_mouth.custom_rules import (
    Customers,
    MarketRules,
    call_churn_hazard,
    call_spread,
    has_market_rule,
)
from journeysim.market.word_of_mouth.events import ScheduledEvent, advance_events
from journeysim.market.word_of_mouth.interface import (
    NO_EVENT,
    Exposures,
    MarketMonth,
    PropagationModel,
    StoryBatch,
)
from journeysim.market.word_of_mouth.reputation import (
    Broadcast,
    CombinedExposures,
    broadcast_complaints,
    update_reputation,
)
from journeysim.market.word_of_mouth.reviews import ReviewModel
from journeysim.market.word_of_mouth.silent import SilentModel, disable_word_of_mouth
from journeysim.market.word_of_mouth.stories import (
    StoryAudience,
    VisitStories,
    audience_size_cdf,
    sample_recipients,
    sample_stories,
)
from journeysim.market.word_of_mouth.threshold import ThresholdModel
from journeysim.market.word_of_mouth.well_mixed import WellMixedModel

__all__ = [
    "NO_EVENT",
    "Broadcast",
    "CascadeCache",
    "CascadeModel",
    "CombinedExposures",
    "Customers",
    "Exposures",
    "MarketMonth",
    "MarketRules",
    "PropagationModel",
    "ReviewModel",
    "ScheduledEvent",
    "SilentModel",
    "StoryAudience",
    "StoryBatch",
    "ThresholdModel",
    "VisitStories",
    "WellMixedModel",
    "advance_events",
    "audience_size_cdf",
    "broadcast_complaints",
    "call_churn_hazard",
    "call_spread",
    "disable_word_of_mouth",
    "has_market_rule",
    "relay_stories",
    "run_reference_cascade",
    "sample_recipients",
    "sample_stories",
    "simulate_cascade",
    "update_reputation",
]  # fmt: skip
