"""Whom an option's branches and hours suit no longer, and who joins us in it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from journeysim.branch import DrawId, RandomStreams
from journeysim.market.customers.satisfaction import join
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.banks import BranchAtWork, Guests
from journeysim.market.dynamics.flows import transfer_to_us
from journeysim.market.dynamics.option_state import World, banks_open
from journeysim.market.dynamics.visit_demand import compute_visit_frequency
from journeysim.units import FloatArray, IntArray

TO_ANOTHER_BRANCH = 0.4
"""How far customers of a closed branch have to another one of ours, where 1 is too far: assumption."""


def welcome(world: World, luck: RandomStreams, month: int) -> None:
    """Make people of other banks our customers as a month of the horizon begins, each as likely as any other.

    Everybody has the same luck in all options: where more people join, those of the others are among them.
    """
    state, wanted = world.state, world.alternative.joining_by_month[month]
    if wanted == 0:
        return
    theirs = np.flatnonzero((state.bank != OURS) & (world.distance < 1))
    joining = theirs[np.argsort(_luck_of(theirs, "joins", luck, month), kind="stable")[:wanted]]
    world.customers = transfer_to_us(world.customers, world.count(joining))
    join(state, joining, np.full(joining.size, OURS))
    if world.trace is not None:
        world.trace.moves.append(
            {"month": month, "left": joining[:0], "reason": joining[:0], "joined": joining}
        )
    # Options have the array in common until somebody joins.
    world.joined = world.joined.copy()
    world.joined[month] = np.bincount(state.segment[joining], minlength=len(world.market.segments))


def suit_month(world: World, luck: RandomStreams, month: int, since: int) -> None:
    """Set what customers pay in a month, and let those stay away whom it does not suit; changes ``world``.

    Parameters
    ----------
    month : its number, from the start of the burn-in.
    since : months since options began.
    """
    if world.usual is not None:
        world.price = np.log(world.market.prices_beside(world.usual, since))
    branches = world.ours()
    varies = any(branch.who_comes.varies for branch in branches)
    if since == 0 or varies:
        _find_distances(world, luck, month, always=not varies)
    _send_on(branches, month)


def _find_distances(world: World, luck: RandomStreams, month: int, *, always: bool) -> None:
    """Find whom an option's branches and hours suit no longer, or newly; the first no longer come.

    Parameters
    ----------
    always : whether this is so in all months.
    """
    branches, state, segments = world.ours(), world.state, len(world.market.segments)
    another_time = world.behaviour.choosing.another_time
    kept, added = np.ones((len(branches), segments)), np.zeros((len(branches), segments))
    closed = np.array([branch.who_comes.has_closed(month) for branch in branches], dtype=bool)
    world.has_closed = bool(closed.all())
    for number, branch in enumerate(branches):
        if branch.who_comes.as_usual:
            continue
        visits = branch.who_comes.in_all if always else branch.who_comes.expected.get(month)
        if visits is not None:
            if closed[number] and not world.has_closed:
                visits = visits.beside_another_branch(another_time)
            kept[number] = np.minimum(visits.ratio, 1.0)
            # Others come in place of those whom the new hours do not suit.
            new = np.maximum(visits.added - visits.lost, 0.0)
            more = np.divide(new, visits.usual, out=np.zeros(segments), where=visits.usual > 0)
            added[number] = (1 - another_time) * more
    if np.count_nonzero(banks_open(world, 0).open) < 2:
        kept[:], added[:] = 1.0, 0.0  # there is nowhere else to go
    if (kept == 1).all() and not added.any() and not closed.any():
        if world.distance.any():
            world.distance = np.zeros_like(world.distance)
            for branch in branches:
                branch.kept, branch.absent = 1.0, False
        return
    cell = world.places.near * segments + state.segment
    place = _places_in_line(2 * cell + (state.bank == OURS), luck)
    stays_away = place >= kept.ravel()[cell]
    world.distance = np.where(
        closed[world.places.near], TO_ANOTHER_BRANCH, -1.0 * (place < added.ravel()[cell])
    )
    world.distance[stays_away] = 1.0
    for number, branch in enumerate(branches):
        branch.kept, branch.absent = kept[number], stays_away & (world.places.near == number)


def _send_on(branches: Sequence[BranchAtWork], month: int) -> None:
    """Let customers of branches that close come to the next that stays open, in the order of the file."""
    for number, branch in enumerate(branches):
        others = (*branches[number:], *branches[:number])
        still_open = (other for other in others if not other.who_comes.has_closed(month))
        if branch.who_comes.closes == month and (other := next(still_open, None)) is not None:
            other.guests += (_as_often_as_before(branch, other),)


def _as_often_as_before(closed: BranchAtWork, other: BranchAtWork) -> Guests:
    """Customers of a closed branch as they come to another one."""
    before, there = closed.who_comes.in_all, other.who_comes.in_all
    assert before is not None
    assert there is not None
    often = np.divide(before.usual, there.usual, out=np.zeros_like(there.usual), where=there.usual > 0)
    crowd = replace(closed.crowd, members_per_customer=closed.crowd.members_per_customer * often)
    return Guests(crowd, closed.absent, learn=bool(before.unserved.any()))


def visits_more_often(world: World) -> FloatArray:
    """How often a customer comes for each time on the baseline, shape (segments,) or (months, segments)."""
    usual, coming = np.zeros((2, len(world.market.segments)))
    if all(branch.who_comes.as_usual for branch in world.ours()):
        return np.ones_like(usual)
    for branch in world.ours():
        if (visits := branch.who_comes.in_all) is not None:
            of_branch = visits.usual + visits.booked
            usual += of_branch
            coming += of_branch * np.maximum(visits.ratio, 1.0)
    timeline = world.market.timeline
    branches = [branch.who_comes for branch in world.ours()]
    frequency = compute_visit_frequency(branches, timeline.months[timeline.horizon :])
    return np.asarray(frequency * np.divide(coming, usual, out=np.ones_like(usual), where=usual > 0))


def _places_in_line(cell: IntArray, luck: RandomStreams) -> FloatArray:
    """Place of each person among those of the same cell, from 0 to 1 and in an order by luck."""
    order = np.lexsort((_luck_of(np.arange(cell.size), "stays away", luck), cell))
    size = np.bincount(cell)
    before = np.cumsum(size) - size
    place = np.empty(cell.size)
    place[order] = (np.arange(cell.size) - before[cell[order]] + 0.5) / size[cell[order]]
    return place


def _luck_of(people: IntArray, what: str, luck: RandomStreams, month: int = 0) -> FloatArray:
    return luck.uniforms(what, DrawId.of(people, 0, np.full_like(people, month)))
