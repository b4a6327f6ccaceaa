"""The counterfactual by which customers are attributed to word of mouth."""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from journeysim.branch import DrawCache, RandomStreams
from journeysim.market.dynamics.bank_choice import BankChoiceSet
from journeysim.market.dynamics.flows import CustomerFlows
from journeysim.market.dynamics.moves import build_churn_choice_model
from journeysim.market.dynamics.option_state import OptionState
from journeysim.market.dynamics.programmes import ProgrammeEffects
from journeysim.units import FloatArray, IntArray


@dataclass(frozen=True)
class ReputationSnapshot:
    """Everything that word of mouth has left with people at the end of a month."""

    reputation: FloatArray  # as in `State`
    left_bank: IntArray  # as in `State`; friends who left are contagious
    left_month: IntArray
    public_reputation: FloatArray  # as in `OptionState`
    source: OptionState  # the option of which this is a snapshot

    @classmethod
    def from_option(cls, option: OptionState) -> ReputationSnapshot:
        """Take a snapshot of an option."""
        state = option.state
        return cls(
            state.heard.copy(),
            state.left_bank.copy(),
            state.left_month.copy(),
            np.array(option.public_reputation),
            option,
        )

    def matches(self, option: OptionState) -> bool:
        """Return whether people in an option have heard exactly the same."""
        # One bank at a time, since the first usually differs already.
        mine = self.public_reputation, *self.reputation, self.left_bank, self.left_month
        theirs = (
            option.public_reputation,
            *option.state.heard,
            option.state.left_bank,
            option.state.left_month,
        )
        return all(map(np.array_equal, mine, theirs))


def compute_counterfactual_flows(
    option: OptionState,
    banks: BankChoiceSet,
    effects: ProgrammeEffects | None,
    month: int,
    streams: RandomStreams,
    memo: DrawCache,
) -> CustomerFlows | None:
    """Return an option's expected moves had people heard what they hear on the baseline.

    The first call of a month must be that of the baseline.

    Returns
    -------
    None where people have heard the same anyway.
    """
    baseline: ReputationSnapshot = memo.get_or_compute(
        ("reputation", month), lambda: ReputationSnapshot.from_option(option)
    )
    if baseline.source is option or baseline.matches(option):
        return None
    state = replace(
        option.state, heard=baseline.reputation, left_bank=baseline.left_bank, left_month=baseline.left_month
    )
    banks = replace(banks, image=option.image + baseline.public_reputation)
    model = build_churn_choice_model(
        option, state, banks, option.calibration.choice_constants, effects, month, streams
    )
    return model.compute_expected_flows().rescale(option.customers)
