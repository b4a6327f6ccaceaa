"""Give the people of a market the ids, banks and segments that the user's network names."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import numpy as np
import polars as pl

from journeysim.market.customers.satisfaction import join_bank
from journeysim.market.customers.state import State
from journeysim.market.network.graph import Network
from journeysim.market.settings import Market
from journeysim.units import IntArray

NOT_GIVEN = -1


def list_person_ids(network: Network) -> pl.Series:
    """Return the id of each person in results: the user's node id, or else the person's number.

    People whom the user's network does not list get ids that it does not use: their numbers if the nodes are
    numbered as people are, else negative integers, or ``#`` and a number beside text ids.
    """
    nodes, everybody = network.nodes, np.arange(network.people)
    if nodes is None:
        return pl.Series(everybody)
    if isinstance(nodes.ids, tuple):
        prefix = "#" * (1 + max(len(name) - len(name.lstrip("#")) for name in nodes.ids))
        return (prefix + pl.Series(everybody).cast(pl.String)).scatter(nodes.person, nodes.ids)
    if not np.array_equal(nodes.ids, nodes.person):
        everybody = min(nodes.ids[0], 0) - 1 - everybody
    return pl.Series(everybody).scatter(nodes.person, nodes.ids)


def find_node_attributes(market: Market) -> tuple[IntArray, IntArray] | None:
    """Return each person's segment and bank number, `NOT_GIVEN` where not given; None without attributes."""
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
    """Undo a warm-up month's switches if the network names banks, so that they hold when the horizon begins.

    A customer who left is replaced by a new customer of the same bank. Tenure and satisfaction therefore
    settle as they do in any other market.
    """
    nodes = market.network.nodes if isinstance(market.network, Network) else None
    if nodes is not None and nodes.banks:
        moved = np.flatnonzero(state.bank != initial_bank)
        join_bank(state, moved, initial_bank[moved], state.disposition[moved])
