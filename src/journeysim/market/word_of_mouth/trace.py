"""Raw columns of the per-person tables, recorded only when a replication is replayed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

import numpy as np
from numpy.typing import NDArray

from journeysim.market.customers.state import OURS, State
from journeysim.market.word_of_mouth.interface import Exposures, MarketMonth, compute_story_ids
from journeysim.market.word_of_mouth.reputation import Broadcast, CombinedExposures


@dataclass
class ReplayTrace:
    """A detailed log of who told whom about a bank and who changed banks.

    The log covers one replication of one what-if option.
    """

    stories: list[dict[str, Any]] | None  # `build_story_columns` of each month; None if not recorded
    # the people who left and joined our bank, by month
    moves: list[dict[str, Any]] = field(default_factory=list)
    at_start: dict[str, Any] = field(default_factory=dict)  # our customers at the start of the horizon
    # By month, and only beside the ledger's history: the cases that our customers told of or complained
    # about, also in the warm-up, and each customer's probability of leaving.
    reactions: list[dict[str, Any]] | None = None
    risks: list[dict[str, Any]] | None = None
    # Beside the stories, what everybody thinks of our bank from hearsay: at the start, and after each month.
    opinions: list[NDArray[np.float32]] = field(default_factory=list)

    def add_opinions(self, state: State) -> None:
        """Record everybody's present opinion of our bank, if stories are recorded."""
        if self.stories is not None:
            self.opinions.append(state.heard[OURS].astype(np.float32))


def build_story_columns(
    month: MarketMonth,
    exposures: Exposures,
    broadcasts: Sequence[Broadcast],
    all_exposures: CombinedExposures,
) -> dict[str, Any]:
    """Return table columns that record who heard each word-of-mouth story in a month.

    A value of -1 means no event in ``event``, and the media in ``sender``.
    """
    stories, story = month.stories, exposures.story
    ids, events = [stories.ids(month.luck)[story]], [stories.event[story]]
    for each in broadcasts:
        ids.append(compute_story_ids(each.key, month.luck).repeat(each.readers.shape[1]))
        events.append(np.full(each.readers.size, each.event))
    readers = all_exposures.recipient.size - story.size
    sender = stories.sender[story] if exposures.sender is None else exposures.sender
    depth = stories.depth[story] + (1 if exposures.hops is None else exposures.hops)
    return {
        "month": np.full(all_exposures.recipient.size, month.horizon_month, dtype=np.int16),
        "story": np.concatenate(ids),
        "event": np.concatenate(events),
        "sender": np.concatenate([sender, np.full(readers, -1)], dtype=np.int32),
        "recipient": all_exposures.recipient,
        "bank": all_exposures.bank,
        "sign": all_exposures.sign,
        "depth": np.concatenate([depth, np.ones(readers, dtype=np.int64)], dtype=np.int16),
        "strong": all_exposures.strong,
    }
