"""Churn and choice of bank at the end of a month.

`build_churn_choice_model` collects every input that determines who moves, and
compiled/market/customer_moves.c turns the inputs into probabilities. The sampled moves are drawn from these
probabilities and the expected moves are their sums, so an effect that is added here enters both. An effect
applied anywhere else would be missing from the reported counts, which follow the expected moves (see
`flows`).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace

import numpy as np

from journeysim.branch.sampling.catchment import DrawCache
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled import BankAttraction, WordArray, market_loops
from journeysim.market.customers.flows import CustomerFlows, count_cells, find_cells, merge_branches
from journeysim.market.customers.satisfaction import join_bank
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.bank_choice import BankChoiceSet, build_attraction, build_choice_inputs
from journeysim.market.dynamics.banks import SimulatedBranch
from journeysim.market.dynamics.newcomers import CHOICES
from journeysim.market.dynamics.option_state import OptionState
from journeysim.market.dynamics.people import sample_dispositions
from journeysim.market.dynamics.propagation import compute_custom_hazard_factor
from journeysim.market.dynamics.risk_selection import RISK_FADING
from journeysim.market.parameters.word_of_mouth_schema import Programme
from journeysim.market.retention.churn import (
    ALL_REASONS,
    FIRST_VOLUNTARY,
    build_hazard_inputs,
    compute_contagion,
    compute_hazards,
    record_churn,
)
from journeysim.market.retention.programmes import ProgrammeEffects, record_movers
from journeysim.market.word_of_mouth import has_market_rule
from journeysim.utils.units import BoolArray, FloatArray, IntArray


@dataclass(frozen=True)
class BankMoves:
    """The people who leave their bank at the end of a month, as arrays of shape (movers,)."""

    person: IntArray
    reason: IntArray  # index into `REPORTED_REASONS`
    origin: IntArray  # the bank that they leave
    destination: IntArray  # the bank chosen by the person, or by the new resident who replaces them

    @property
    def is_voluntary(self) -> BoolArray:
        """Whether each departing customer chose to switch banks, as opposed to dying or relocating."""
        return self.reason >= FIRST_VOLUNTARY


@dataclass(frozen=True)
class MoveProbabilities:
    """Each person's probabilities of churning at the end of a month and of choosing each bank."""

    person: IntArray  # shape (people,)
    churn: FloatArray  # shape (reasons, people), in the order of `ALL_REASONS`
    switcher_choice: FloatArray  # shape (banks, people), choice of bank after leaving voluntarily
    # shape (banks, people), choice of the new resident after a death or a move away
    newcomer_choice: FloatArray


@dataclass(frozen=True)
class MonthEndMoves:
    """The customers who change banks in a month, as a random sample and as expected counts.

    The moves have not yet been applied to the state.
    """

    moves: BankMoves  # the individual sampled moves
    sampled: CustomerFlows  # the sampled moves, aggregated
    expected: CustomerFlows  # the expected moves of the simulated people
    # shape (cohorts, segments), future losses that the sampled moves remove by chance; see `risk_selection`
    removed_risk: FloatArray
    by_choice: FloatArray  # shape (cohorts, segments, choices), expected moves to our bank; see `newcomers`
    by_branch: tuple[CustomerFlows, FloatArray]  # ``expected`` and ``removed_risk`` by branch and segment
    risk: FloatArray | None = None  # shape (our customers,), their probabilities of leaving, if asked for


@dataclass(frozen=True)
class ChurnChoiceModel:
    """A model of which customers leave in a month and which banks they join."""

    state: State
    # shape (people,), whether each has been our customer since the start of the horizon
    is_retained: BoolArray
    banks: BankChoiceSet
    hazard_inputs: market_loops.HazardInputs
    attraction: BankAttraction
    choice_inputs: market_loops.ChoiceInputs
    interventions: market_loops.Interventions
    branches: int = 1  # if several, the segments of the inputs are those of `PopulationLayout.group`

    @property
    def _segments(self) -> int:
        return int(self.hazard_inputs.segments) // self.branches

    def compute_expected_flows(self) -> CustomerFlows:
        """Return the expected customer flows between banks in this month."""
        return self._evaluate(None)[0].merge_branches(self._segments)

    def compute_probabilities(self, is_chosen: BoolArray | bool = True) -> MoveProbabilities:
        """Return the probabilities of churning and of choosing each bank, by default for every person."""
        return self._evaluate(np.where(is_chosen, -1.0, np.full(self.state.people, 2.0)))[1]

    def sample_churn_and_choice(
        self, month: int, streams: RandomStreams, memo: DrawCache, *, with_risk: bool = False
    ) -> MonthEndMoves:
        """Draw the customers who leave this month, with their reasons and their next banks.

        The draws use common random numbers. The result also includes the expected flows.
        """
        state = self.state
        u = memo.get_or_compute(
            ("leaving", month), lambda: _draw_uniforms(streams, "leaving", np.arange(state.people), 0, month)
        )
        expected, movers, sums = self._evaluate(u, by_choice=True, with_risk=with_risk)
        person = movers.person
        # Death and moving away come first, so that they affect the same people in every option.
        reason = (u[person] >= movers.churn[:-1].cumsum(axis=0)).sum(axis=0)
        choice = np.where(reason >= FIRST_VOLUNTARY, movers.switcher_choice, movers.newcomer_choice)
        # A race of exponential times, drawn by bank name, so that the banks' order is irrelevant.
        tags = np.repeat(np.array(self.banks.tags, dtype=np.uint32), person.size)
        times = -np.log(_draw_uniforms(streams, "choosing/noise", np.tile(person, state.banks), tags, month))
        moves = BankMoves(
            person, reason, state.bank[person], (choice / times.reshape(choice.shape)).argmax(axis=0)
        )
        sampled = CustomerFlows(
            expected.before, np.zeros_like(expected.by_reason), np.zeros_like(expected.to_bank)
        )
        cell = find_cells(state, self.is_retained, person)[0], self.hazard_inputs.segment[person]
        np.add.at(sampled.by_reason, (*cell, reason), moves.origin == OURS)
        np.add.at(sampled.to_bank, (*cell, moves.destination), 1.0)
        risks = sums.future_risk, sums.risk_surprise
        by_branch = expected, _compute_removed_risk(expected, sampled, *risks)
        expected, sampled = (each.merge_branches(self._segments) for each in (expected, sampled))
        removed = _compute_removed_risk(
            expected, sampled, *(merge_branches(each, self._segments) for each in risks)
        )
        by_choice = merge_branches(sums.by_choice, self._segments)
        risk = sums.our_churn.sum(axis=1) if with_risk else None
        return MonthEndMoves(moves, sampled, expected, removed, by_choice, by_branch, risk)

    def _evaluate(
        self, u: FloatArray | None, *, by_choice: bool = False, with_risk: bool = False
    ) -> tuple[CustomerFlows, MoveProbabilities, market_loops.MoveOutputs]:
        """Evaluate the churn model, returning the expected customer flows between banks.

        The probabilities of the people who churn at the uniform random numbers ``u`` are also returned,
        followed by all sums of the C function.
        """
        banks = self.state.banks
        reasons = len(ALL_REASONS)
        capacity = 0 if u is None else u.size
        cells = banks + 1, self.hazard_inputs.segments
        out = market_loops.MoveOutputs(
            is_retained=self.is_retained,
            u=u,
            size=np.zeros(cells),
            by_reason=np.zeros((*cells, reasons)),
            to_bank=np.zeros((*cells, banks)),
            by_choice=np.zeros((*cells, len(CHOICES) - 1)) if by_choice else None,
            mover=np.empty(capacity, dtype=np.int64),
            mover_probabilities=np.empty((capacity, reasons + 2 * banks)),
            our_churn=np.empty((self.state.customers()[OURS], reasons)) if with_risk else None,
            future_risk=np.zeros(cells),
            risk_surprise=np.zeros(cells),
            risk_fading=RISK_FADING,
        )
        count = market_loops.evaluate_moves(
            out, self.hazard_inputs, self.attraction, self.choice_inputs, self.interventions
        )
        rows = out.mover_probabilities[:count].T
        movers = MoveProbabilities(
            out.mover[:count].copy(), rows[:reasons], rows[reasons:-banks], rows[-banks:]
        )
        return CustomerFlows(out.size, out.by_reason, out.to_bank), movers, out

    def count_treated(
        self, effects: ProgrammeEffects, customers: FloatArray, programmes: Mapping[str, Programme]
    ) -> dict[str, float]:
        """Return how many people each programme is expected to spend money on this month.

        Call this after the moves have been sampled. Like the flows, the counts are scaled from the simulated
        people to ``customers``, shape (cohorts, segments).
        """
        simulated = count_cells(self.state, self.is_retained, customers.shape[1])
        weight = (customers / np.maximum(simulated, 1))[find_cells(self.state, self.is_retained, slice(None))]
        probabilities = (
            (effects.covered, 1.0),
            (effects.contacted, self.interventions.would_switch),
            (effects.referred, self.interventions.joins),
        )
        # A save call also reaches people who were not going to leave, at most everybody whom it covers.
        return {
            name: float(
                min(
                    (weight * probability)[people].sum() / programmes[name].at_risk_share,
                    weight[people].sum(),
                )
            )
            for by_programme, probability in probabilities
            for name, people in by_programme.items()
        }


def _compute_removed_risk(
    expected: CustomerFlows, sampled: CustomerFlows, future_risk: FloatArray, risk_surprise: FloatArray
) -> FloatArray:
    """Return `MonthEndMoves.removed_risk`, given the two sums of `MoveOutputs`."""
    surplus = (sampled.by_reason - expected.by_reason).sum(axis=2)
    return np.asarray(risk_surprise - future_risk / np.maximum(expected.before, 1.0) * surplus)


def _draw_uniforms(
    streams: RandomStreams, stream: str, person: IntArray, tag: int | WordArray, month: int
) -> FloatArray:
    return streams.uniforms(stream, DrawId.of(person, tag, np.full(person.size, month)))


def build_churn_choice_model(
    option: OptionState,
    state: State,
    banks: BankChoiceSet,
    constants: FloatArray,
    effects: ProgrammeEffects | None,
    month: int,
    streams: RandomStreams,
) -> ChurnChoiceModel:
    """Build the model that decides who leaves their bank this month and which bank they join.

    The what-if option is not modified.

    Parameters
    ----------
    state, banks : the option's own, or copies with the baseline's word of mouth. A public rating is part of
        the banks' image.
    constants : shape (banks, segments), added to the utilities of the banks.
    effects : the effects of our programmes this month.
    """
    behaviour, penalties = option.behaviour, option.compute_churn_penalties()
    attraction = build_attraction(state, banks, behaviour.choosing)
    contagion = compute_contagion(state, option.network, month, behaviour.churn)
    factor = find_custom_hazard_factor(option, state, contagion, attraction, month, streams)
    if effects is not None:
        factor = effects.hazard_factor if factor is None else factor * effects.hazard_factor
    distance, branches, grouped, calibration = None, 1, state, option.calibration.churn
    if option.branch_counts is not None:
        branches = len(option.layout.mix_factor)
        grouped = replace(state, segment=option.layout.group)
        constants = np.concatenate([constants] * branches, axis=1)
        calibration = replace(calibration, scale=np.concatenate([calibration.scale] * branches, axis=1))
    if penalties is not None:
        contagion, distance = contagion + penalties.sum(axis=0), option.distance
        constants = constants.copy()
        constants[OURS] -= behaviour.choosing.price * option.log_price_ratio
    return ChurnChoiceModel(
        state,
        option.is_retained,
        banks,
        build_hazard_inputs(grouped, contagion, calibration, behaviour.churn),
        attraction,
        build_choice_inputs(
            state,
            banks,
            constants,
            behaviour.choosing,
            distance,
            has_closed=option.has_closed,
            rating=option.public_reputation,
        ),
        build_interventions(factor, penalties, effects),
        branches,
    )


def build_interventions(
    factor: FloatArray | None = None,
    penalties: FloatArray | None = None,
    effects: ProgrammeEffects | None = None,
) -> market_loops.Interventions:
    """Collect the effects of an option on churn, as arrays for the C code.

    These are hazard factors, an option's churn penalties and programme effects.
    """
    return market_loops.Interventions(
        factor=factor,
        burdens=penalties,
        stays=None if effects is None else effects.save_probability,
        recruited=None if effects is None else effects.recruit_probability,
        would_switch=None if effects is None else np.empty_like(effects.save_probability),
        joins=None if effects is None else np.empty_like(effects.save_probability),
    )


def find_custom_hazard_factor(
    option: OptionState,
    state: State,
    contagion: FloatArray,
    attraction: BankAttraction,
    month: int,
    streams: RandomStreams,
) -> FloatArray | None:
    """Return each person's ratio of user-defined to built-in churn rate.

    The factors apply to the voluntary hazards only. Returns None if the custom rules do not define
    ``churn_hazard``.
    """
    if not has_market_rule(option.spec.rules, "churn_hazard"):
        return None
    built_in = compute_hazards(state, contagion, attraction, option.calibration.churn, option.behaviour.churn)
    return compute_custom_hazard_factor(option, state, built_in[FIRST_VOLUNTARY:].sum(axis=0), month, streams)


def apply_bank_choices(option: OptionState, moves: BankMoves, month: int, streams: RandomStreams) -> None:
    """Move switching customers and new residents to their chosen banks, in place."""
    state, voluntary = option.state, moves.is_voluntary
    switchers, newcomers = moves.person[voluntary], moves.person[~voluntary]
    record_churn(state, switchers, month)
    record_movers(option, moves.person)
    state.left_bank[newcomers] = -1
    state.tenure += 1
    option.is_retained[moves.person] = False
    is_new = np.zeros(state.people, dtype=bool)
    is_new[newcomers] = True
    for branch in (source for sources in option.visit_sources for source in sources):
        if isinstance(branch, SimulatedBranch):
            branch.ongoing.drop_people(is_new)
    draw_id = DrawId.of(newcomers, 0, np.full(newcomers.size, month + 1))
    join_bank(state, switchers, moves.destination[voluntary])
    join_bank(
        state,
        newcomers,
        moves.destination[~voluntary],
        sample_dispositions(option.behaviour, draw_id, streams),
    )
