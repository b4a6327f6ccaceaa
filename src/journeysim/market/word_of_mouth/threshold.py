"""The threshold model: complex contagion.

A story counts for a recipient with k ties only if

    n >= max(contacts, share * k)

where n is the number of different people who, within the last ``months`` months, have told the recipient a
story with the same sign about the same bank. A person who reaches the threshold retells the story in the next
month with probability ``retold``. The sizes of all four parameters are assumptions.

References
----------
Granovetter (1978), Threshold models of collective behavior.
Centola & Macy (2007), Complex contagions and the weakness of long ties.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from journeysim.market.parameters.word_of_mouth_schema import ThresholdForm
from journeysim.market.word_of_mouth.interface import Exposures, MarketMonth

_ROUNDING_TOLERANCE = 1e-9
"""Keeps the rounding error in 0.1 * 30 ties from requiring 4 senders instead of 3."""


@dataclass(frozen=True)
class ThresholdModel:
    """A word-of-mouth model in which people believe only what several others have told them."""

    form: ThresholdForm = ThresholdForm.model_construct()  # noqa: RUF009 -- it is frozen

    def spread(self, month: MarketMonth) -> Exposures:
        """Return this month's exposures whose recipients have heard the same opinion from enough people.

        Only first-hand exposures are returned.
        """
        form, stories, exposures = self.form, month.stories, month.first_hand()
        people = month.network.people
        # A claim is one recipient's (bank, sign); a contact packs a claim and a sender into one number.
        claim = ((2 * stories.bank + (stories.sign > 0)) * people).take(exposures.story) + exposures.recipient
        contacts = claim << 32 | stories.sender.take(exposures.story) << 1
        earlier = month.memory.get("threshold", [])
        month.memory["threshold"] = [contacts, *earlier][: form.months - 1]

        # The last bit marks this month, so a repeated contact sorts after the earlier one and is dropped.
        ordered = np.sort(np.concatenate([contacts | 1, *earlier]))
        is_first = np.ones(ordered.size, dtype=np.bool_)
        is_first[1:] = (ordered[1:] ^ ordered[:-1]) > 1
        distinct = ordered[is_first]
        senders, new_senders = np.zeros((2, 2 * month.people.banks * people), dtype=np.int32)
        np.add.at(senders, distinct >> 32, np.int32(1))
        np.add.at(new_senders, distinct >> 32, (distinct & 1).astype(np.int32))

        needed = np.maximum(
            form.contacts, form.share * month.network.ties.take(exposures.recipient) - _ROUNDING_TOLERANCE
        )
        rows = np.flatnonzero(senders.take(claim) >= needed)
        claim = claim[rows]
        is_newly_convinced = senders[claim] - new_senders[claim] < needed[rows]
        retells = is_newly_convinced & (month.uniform("threshold", claim) < form.retold)
        return replace(exposures[rows], retells=retells)
