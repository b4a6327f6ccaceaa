"""The counterfactual by which customers are attributed to word of mouth."""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from journeysim.branch import DrawCache, RandomStreams
from journeysim.market.dynamics.bank_choice import Banks
from journeysim.market.dynamics.flows import Flows
from journeysim.market.dynamics.moves import move_model
from journeysim.market.dynamics.option_state import World
from journeysim.market.dynamics.programmes import Treatment
from journeysim.units import FloatArray, IntArray


@dataclass(frozen=True)
class Reputation:
    """Everything that word of mouth has left with people at the end of a month."""

    heard: FloatArray  # as in `State`
    left_bank: IntArray  # as in `State`; friends who left are contagious
    left_month: IntArray
    public: FloatArray  # as in `World`
    source: World  # the option of which this is a snapshot

    @classmethod
    def copy_from(cls, world: World) -> Reputation:
        """Take a snapshot of an option."""
        state = world.state
        return cls(
            state.heard.copy(), state.left_bank.copy(), state.left_month.copy(), np.array(world.public), world
        )

    def matches(self, world: World) -> bool:
        """Return whether people in an option have heard exactly the same."""
        # One bank at a time, since the first usually differs already.
        mine = self.public, *self.heard, self.left_bank, self.left_month
        theirs = world.public, *world.state.heard, world.state.left_bank, world.state.left_month
        return all(map(np.array_equal, mine, theirs))


def expect_without_word_of_mouth(
    world: World,
    banks: Banks,
    treatment: Treatment | None,
    month: int,
    luck: RandomStreams,
    memo: DrawCache,
) -> Flows | None:
    """Return an option's expected moves had people heard what they hear on the baseline.

    The first call of a month must be that of the baseline.

    Returns
    -------
    None where people have heard the same anyway.
    """
    usual: Reputation = memo.get_or_compute(("reputation", month), lambda: Reputation.copy_from(world))
    if usual.source is world or usual.matches(world):
        return None
    state = replace(world.state, heard=usual.heard, left_bank=usual.left_bank, left_month=usual.left_month)
    banks = replace(banks, image=world.image + usual.public)
    model = move_model(world, state, banks, world.constants.choosing, treatment, month, luck)
    return model.expect().scaled_to(world.customers)
