"""Churn and choice of bank at the end of a month.

`move_model` collects everything that decides who moves, and compiled/moves.c turns it into probabilities. The
sampled moves are drawn from these and the expected moves are their sums, so an effect that is added here
enters both. An effect applied anywhere else would be missing from the reported counts, which follow the
expected moves (see `flows`).
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from journeysim.branch import DrawCache, DrawId, RandomStreams
from journeysim.compiled import BankAttraction, WordArray, market_loops
from journeysim.market.customers.satisfaction import join
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.bank_choice import Banks, attraction, choice_inputs
from journeysim.market.dynamics.banks import BranchAtWork
from journeysim.market.dynamics.churn import (
    ALL_REASONS,
    FIRST_VOLUNTARY,
    contagion,
    hazards,
    leanings,
    remember_leavers,
)
from journeysim.market.dynamics.flows import Flows, cells_of, count_cells
from journeysim.market.dynamics.option_state import World
from journeysim.market.dynamics.people import dispositions
from journeysim.market.dynamics.programmes import Treatment, remember_movers
from journeysim.market.dynamics.propagation import custom_hazard_factor
from journeysim.market.word_of_mouth import overrides
from journeysim.units import BoolArray, FloatArray, IntArray


@dataclass(frozen=True)
class Moves:
    """The people who leave their bank at the end of a month; all of shape (movers,)."""

    person: IntArray
    reason: IntArray  # index into `ALL_REASONS`
    origin: IntArray  # the bank that they leave
    destination: IntArray  # the bank that they choose, or that the newcomer in their place chooses

    @property
    def is_voluntary(self) -> BoolArray:
        """Whether each switches banks, rather than dying or moving away."""
        return self.reason >= FIRST_VOLUNTARY


@dataclass(frozen=True)
class MoveProbabilities:
    """Some people's probabilities of leaving their bank at the end of a month, and of choosing each bank."""

    person: IntArray  # shape (people,)
    churn: FloatArray  # shape (reasons, people), in the order of `ALL_REASONS`
    as_leaver: FloatArray  # shape (banks, people), choice of bank after leaving voluntarily
    as_newcomer: FloatArray  # shape (banks, people), choice of whoever replaces a person who dies or moves


@dataclass(frozen=True)
class MonthEnd:
    """The moves at the end of a month, before anybody has moved."""

    moves: Moves  # as sampled
    sampled: Flows  # the same moves, counted
    expected: Flows  # their expected values for the simulated people


@dataclass(frozen=True)
class MoveModel:
    """Everything that decides who moves where at the end of a month."""

    state: State
    is_retained: BoolArray  # shape (people,), who has been our customer since the horizon began
    banks: Banks
    leanings: market_loops.HazardInputs
    attraction: BankAttraction
    choosing: market_loops.ChoiceInputs
    interventions: market_loops.Interventions

    def expect(self) -> Flows:
        """Return the expected moves."""
        return self._evaluate(None)[0]

    def probabilities(self) -> MoveProbabilities:
        """Return everybody's probabilities."""
        return self._evaluate(np.full(self.state.people, -1.0))[1]

    def sample(self, month: int, luck: RandomStreams, memo: DrawCache) -> MonthEnd:
        """Draw who leaves, why, and for which bank, with common random numbers, and sum the probabilities."""
        state = self.state
        u = memo.get_or_compute(
            ("leaving", month), lambda: _uniforms(luck, "leaving", np.arange(state.people), 0, month)
        )
        expected, movers = self._evaluate(u)
        person = movers.person
        # Death and moving come first, so that they take the same people in every option.
        reason = (u[person] >= movers.churn[:-1].cumsum(axis=0)).sum(axis=0)
        choice = np.where(reason >= FIRST_VOLUNTARY, movers.as_leaver, movers.as_newcomer)
        # A race of exponential times, drawn by bank name, so that the banks' order is irrelevant.
        tags = np.repeat(np.array(self.banks.tags, dtype=np.uint32), person.size)
        times = -np.log(_uniforms(luck, "choosing/noise", np.tile(person, state.banks), tags, month))
        moves = Moves(
            person, reason, state.bank[person], (choice / times.reshape(choice.shape)).argmax(axis=0)
        )
        sampled = Flows(expected.before, np.zeros_like(expected.by_reason), np.zeros_like(expected.to_bank))
        cell = cells_of(state, self.is_retained, person)
        np.add.at(sampled.by_reason, (*cell, reason), moves.origin == OURS)
        np.add.at(sampled.to_bank, (*cell, moves.destination), 1.0)
        return MonthEnd(moves, sampled, expected)

    def _evaluate(self, u: FloatArray | None) -> tuple[Flows, MoveProbabilities]:
        """Return the expected moves, and the probabilities of those who move at the random numbers ``u``."""
        banks, reasons, room = self.state.banks, len(ALL_REASONS), 0 if u is None else u.size
        cells = banks + 1, self.leanings.segments
        out = market_loops.MoveOutputs(
            is_retained=self.is_retained,
            u=u,
            size=np.zeros(cells),
            by_reason=np.zeros((*cells, reasons)),
            to_bank=np.zeros((*cells, banks)),
            mover=np.empty(room, dtype=np.int64),
            mover_probabilities=np.empty((room, reasons + 2 * banks)),
        )
        count = market_loops.evaluate_moves(
            out, self.leanings, self.attraction, self.choosing, self.interventions
        )
        rows = out.mover_probabilities[:count].T
        movers = MoveProbabilities(
            out.mover[:count].copy(), rows[:reasons], rows[reasons:-banks], rows[-banks:]
        )
        return Flows(out.size, out.by_reason, out.to_bank), movers

    def count_treated(self, treatment: Treatment, customers: FloatArray) -> dict[str, float]:
        """Return the expected number of people whom each programme pays for, once moves have been sampled.

        The simulated people are scaled to ``customers``, shape (cohorts, segments), as their moves are.
        """
        simulated = count_cells(self.state, self.is_retained, customers.shape[1])
        weight = (customers / np.maximum(simulated, 1))[cells_of(self.state, self.is_retained, slice(None))]
        probabilities = (
            (treatment.covered, 1.0),
            (treatment.called, self.interventions.would_switch),
            (treatment.referred, self.interventions.joins),
        )
        return {
            name: float((weight * probability)[people].sum())
            for by_programme, probability in probabilities
            for name, people in by_programme.items()
        }


def _uniforms(
    luck: RandomStreams, stream: str, person: IntArray, tag: int | WordArray, month: int
) -> FloatArray:
    return luck.uniforms(stream, DrawId.of(person, tag, np.full(person.size, month)))


def move_model(
    world: World,
    state: State,
    banks: Banks,
    constants: FloatArray,
    treatment: Treatment | None,
    month: int,
    luck: RandomStreams,
) -> MoveModel:
    """Collect everything that decides churn and the choice of bank in a month; changes nothing.

    Parameters
    ----------
    state, banks : the option's own, or the same with the baseline's word of mouth. A public rating is part of
        the banks' image.
    constants : shape (banks, segments), added to the utilities of the banks.
    treatment : what our programmes do this month.
    """
    behaviour, burdens = world.behaviour, world.burdens()
    pull = attraction(state, banks, behaviour.choosing)
    felt = contagion(state, world.network, month, behaviour.leaving)
    factor = own_hazard_factor(world, state, felt, pull, month, luck)
    if treatment is not None:
        factor = treatment.factor if factor is None else factor * treatment.factor
    distance = None
    if burdens is not None:
        felt, distance = felt + burdens.sum(axis=0), world.distance
        constants = constants.copy()
        constants[OURS] -= behaviour.choosing.price * world.price
    return MoveModel(
        state,
        world.stayers,
        banks,
        leanings(state, felt, world.constants.usual, behaviour.leaving),
        pull,
        choice_inputs(state, banks, constants, behaviour.choosing, distance, has_closed=world.has_closed),
        interventions(factor, burdens, treatment),
    )


def interventions(
    factor: FloatArray | None = None, burdens: FloatArray | None = None, treatment: Treatment | None = None
) -> market_loops.Interventions:
    """Collect a factor on the voluntary hazards, an option's burdens and our programmes for the C code."""
    return market_loops.Interventions(
        factor=factor,
        burdens=burdens,
        stays=None if treatment is None else treatment.stays,
        recruited=None if treatment is None else treatment.switches,
        would_switch=None if treatment is None else np.empty_like(treatment.stays),
        joins=None if treatment is None else np.empty_like(treatment.stays),
    )


def own_hazard_factor(
    world: World, state: State, felt: FloatArray, pull: BankAttraction, month: int, luck: RandomStreams
) -> FloatArray | None:
    """Return the factor that turns the built-in voluntary hazards into an analyst's own; None without any."""
    if not overrides(world.alternative.rules, "churn_hazard"):
        return None
    built_in = hazards(state, felt, pull, world.constants.usual, world.behaviour.leaving)
    return custom_hazard_factor(world, state, built_in[FIRST_VOLUNTARY:].sum(axis=0), month, luck)


def apply_moves(world: World, moves: Moves, month: int, luck: RandomStreams) -> None:
    """Make leavers and newcomers customers of the banks that they chose; changes ``world``."""
    state, voluntary = world.state, moves.is_voluntary
    leavers, newcomers = moves.person[voluntary], moves.person[~voluntary]
    remember_leavers(state, leavers, month)
    remember_movers(world, moves.person)
    state.left_bank[newcomers] = -1
    state.tenure += 1
    world.stayers[moves.person] = False
    is_new = np.zeros(state.people, dtype=bool)
    is_new[newcomers] = True
    for branch in (operation for operations in world.operations for operation in operations):
        if isinstance(branch, BranchAtWork):
            branch.forget(is_new)
    who = DrawId.of(newcomers, 0, np.full(newcomers.size, month + 1))
    join(state, leavers, moves.destination[voluntary])
    join(state, newcomers, moves.destination[~voluntary], dispositions(world.behaviour, who, luck))
