"""The banks and segments that a user's network file assigns to the people of a market."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import numpy as np

from journeysim.market.customers.satisfaction import join_bank
from journeysim.market.customers.state import State
from journeysim.market.network.graph import Network
from journeysim.market.settings import Market
from journeysim.utils.units import IntArray

NOT_GIVEN = -1


def find_node_attributes(market: Market) -> tuple[IntArray, IntArray] | None:
    """Return the segment and bank that a user-supplied social network assigns to each person.

    Both are indices, with `NOT_GIVEN` for missing values. Returns None if the nodes have neither attribute.
    """
    nodes = market.network.nodes if isinstance(market.network, Network) else None
    if nodes is None or not (nodes.segments or nodes.banks):
        return None

    def to_numbers(groups: Mapping[str, IntArray], names: Sequence[str]) -> IntArray:
        numbers = np.full(market.people, NOT_GIVEN)
        for name, people in groups.items():
            numbers[people] = names.index(name)
        return numbers

    return to_numbers(nodes.segments, market.segments), to_numbers(
        nodes.banks, [bank.name for bank in market.banks]
    )


def restore_initial_banks(market: Market, state: State, initial_bank: IntArray) -> None:
    """Reset each person's bank to the one given in the user's social network file.

    This is done after each warm-up month. Nothing changes unless the network specifies each person's bank.

    The specified banks then still apply at the start of the horizon. A customer who left is replaced by a new
    customer of the same bank, so tenure and satisfaction settle as they do in any other market.
    """
    nodes = market.network.nodes if isinstance(market.network, Network) else None
    if nodes is not None and nodes.banks:
        moved = np.flatnonzero(state.bank != initial_bank)
        join_bank(state, moved, initial_bank[moved], state.disposition[moved])
