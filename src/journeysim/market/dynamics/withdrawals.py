"""Withdrawals from a case, as bad experiences that customers remember and tell."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from journeysim.branch import DrawId, RandomStreams, SimulatedDays
from journeysim.experience import HARM_CAUSES
from journeysim.market.customers.satisfaction import Visits, times
from journeysim.units import BoolArray


@dataclass(frozen=True)
class Withdrawals:
    """The withdrawals that are still to come.

    A withdrawal is decided at the contact before the delay, but experienced when the customer's patience
    ends. It then counts like a visit that was abandoned after waiting.
    """

    pending: tuple[Visits, ...] = ()

    def add(self, batch: SimulatedDays, bank: int, score: float, luck: RandomStreams) -> Withdrawals:
        """Return these withdrawals and those that follow the visits of some days, with a ``score``."""
        if batch.endings is None or not (rows := np.flatnonzero(batch.withdrawn)).size:
            return self
        origin = batch.arrivals.draw_id[rows]
        day = origin.day_number + batch.withdrawal_days[rows]
        harm, never = np.zeros((len(HARM_CAUSES), rows.size)), np.zeros(rows.size, dtype=bool)
        harm[HARM_CAUSES.index("waiting")] = max(-score, 0.0)
        added = Visits(
            person=batch.arrivals.person[rows],
            bank=np.full(rows.size, bank),
            score=np.full(rows.size, score),
            harm=harm,
            served=never,
            begins=never,
            time=times(day, np.zeros_like(day)),
            luck_address=DrawId(*luck.words("withdrawal", origin), day.astype(np.uint32)),
        )
        return Withdrawals((*self.pending, added))

    def split(self, last_day: int, is_customer: BoolArray) -> tuple[Visits, Withdrawals]:
        """Return the withdrawals up to a day, in order, and the later ones; of customers only."""
        pending = Visits.one_after_another([Visits.none(), *self.pending])
        pending = pending[np.argsort(pending.time, kind="stable")]
        is_due, counts = pending.luck_address.day_number <= last_day, is_customer[pending.person]
        later = pending[np.flatnonzero(counts & ~is_due)]
        return pending[np.flatnonzero(counts & is_due)], Withdrawals((later,) if later.person.size else ())

    def without(self, is_gone: BoolArray) -> Withdrawals:
        """Return the withdrawals of everybody else than those who are gone, shape (people,)."""
        return Withdrawals(tuple(part[np.flatnonzero(~is_gone[part.person])] for part in self.pending))
