"""The churn that is reported under the reason `NEWS`.

Grave news has no hazard of its own: by lowering satisfaction, it raises those of all voluntary reasons. The
part of a customer's risk that would vanish without the shock is moved from these reasons to `NEWS`.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.moves import BankMoves, ChurnChoiceModel
from journeysim.market.money import divide_or_zero
from journeysim.market.retention.churn import ALL_REASONS, FIRST_VOLUNTARY
from journeysim.utils.units import FloatArray, IntArray


@dataclass(frozen=True)
class NewsLosses:
    """The shares of a month's churn at our bank that are due to grave news."""

    by_person: FloatArray  # shape (people,), share of each person's risk of switching banks
    by_reason: FloatArray  # shape (reasons,), share of the losses for each of `ALL_REASONS`

    @classmethod
    def compare(cls, shocked: ChurnChoiceModel, calm: ChurnChoiceModel) -> NewsLosses:
        """Compare the month's churn with what it would be without the shock."""
        is_ours, by_person = shocked.state.bank == OURS, np.zeros(shocked.state.people)
        risk, calm_risk = (
            each.compute_probabilities(is_ours).churn[FIRST_VOLUNTARY:] for each in (shocked, calm)
        )
        total = risk.sum(axis=0)
        # Good news can raise the risk too, because satisfied customers are more attracted by a better rival.
        is_upset = shocked.state.satisfaction[is_ours] < calm.state.satisfaction[is_ours]
        by_person[is_ours] = share = divide_or_zero(
            np.maximum(total - calm_risk.sum(axis=0), 0.0) * is_upset, total
        )
        by_reason = divide_or_zero((risk * share).sum(axis=1), risk.sum(axis=1))
        return cls(by_person, np.concatenate([np.zeros(FIRST_VOLUNTARY), by_reason]))

    def sample_reasons(self, moves: BankMoves, month: int, streams: RandomStreams) -> IntArray:
        """Return the reason for each move, as an index into `REPORTED_REASONS`."""
        u = streams.uniforms("leaving/news", DrawId.of(moves.person, 0, np.full(moves.person.size, month)))
        return np.where(
            moves.is_voluntary & (u < self.by_person[moves.person]), len(ALL_REASONS), moves.reason
        )
