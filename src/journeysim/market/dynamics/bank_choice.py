"""Which bank people choose who leave theirs or are new in town.

Three kinds of chooser: by reputation (what was heard, and what was lived through before), by strength (the
bank's size) and by convenience (all banks lie equally near). Each takes the bank of the largest utility with
Gumbel noise, a multinomial logit (McFadden 1974). A constant for each bank and segment stands for what the
model does not know of a bank: with it every bank keeps its customers on the baseline, and their mix.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache

import numpy as np

from journeysim.branch import hash_name
from journeysim.compiled import market_loops
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.churn import ChurnProbabilities
from journeysim.market.parameters.behaviour import BankChoiceRules
from journeysim.units import BoolArray, FloatArray, IntArray

MIN_STRENGTH_SHARE = 0.01
"""A bank that has just opened looks as strong as one with this share of the market. Assumption."""
_EPSILON = 1e-12
_MAX_CORRECTION_SHARE = 0.25
"""Of a month's leavers, by how many more or fewer at most come to bring a bank back to its start."""
_MAX_UTILITY = 100.0
"""In the draw of other banks: beyond it exp runs over."""
_NEARER, _FURTHER = 1, 2
"""How an option changes the distance to our bank; as `enum Reach` in customer_moves.c."""
_MAX_CONSTANT = 10.0
_MAX_IMAGE_ITERATIONS = 20
_IMAGE_TOLERANCE = 1e-12
"""In the search for images; what is left to go is a small part of it."""
_MAX_ITERATIONS = 200
_TOLERANCE = 1e-6
_ANDERSON_DEPTH = 5
"""Rounds of the search that the next one takes in."""


@dataclass(frozen=True)
class BankChoiceSet:
    """The banks as choosers know them, beside reputation; all of shape (banks,)."""

    # numbers that stand for the names in addresses of luck, so that the banks' order cannot matter
    tags: tuple[int, ...]
    strength: FloatArray  # logarithm of the share of the market that each is known for
    is_open: BoolArray  # whether it takes customers
    image: FloatArray  # what it is thought of beside what has been heard of its visits and lived through

    @classmethod
    def from_shares(
        cls, names: tuple[str, ...], shares: FloatArray, is_open: BoolArray, image: FloatArray
    ) -> BankChoiceSet:
        """Banks with the given shares of the market at the start."""
        strength = np.log(np.maximum(shares, MIN_STRENGTH_SHARE))
        return cls(tuple(map(hash_name, names)), strength, is_open, image)


def compute_opinions(state: State) -> FloatArray:
    """Opinion of everybody on each bank: what they heard, or the mean of that and what they lived through.

    Returns
    -------
    Shape (banks, people).
    """
    return market_loops.compute_opinions(state.heard, state.known)


def compute_preference_shares(
    state: State, image: FloatArray, is_open: BoolArray, rules: BankChoiceRules
) -> FloatArray:
    """Share of all people who think that each bank serves best; the rest are undecided.

    A logit of reputation alone among the banks and nothing, whose utility is 0.

    Parameters
    ----------
    image : shape (banks,), what each bank is thought of beside what has been heard and lived through.
    is_open : shape (banks,), banks that are there.

    Returns
    -------
    Shape (banks,); sums to less than 1.
    """
    return market_loops.compute_preference_shares(compute_opinions(state), image, is_open, rules.reputation)


def fit_images(
    state: State, target: FloatArray, image: FloatArray, is_open: BoolArray, rules: BankChoiceRules
) -> FloatArray:
    """Images with which people prefer the banks as their named reputations say.

    As a mere starting value of what is heard, a named reputation would fade within two years.

    Parameters
    ----------
    target : shape (banks,), reputations that were named, -1..1; NaN for a bank without one.
    image : shape (banks,), where the search begins.
    is_open : shape (banks,), banks that are open already.

    Returns
    -------
    Shape (banks,). Where all open banks are named, each is preferred as if everybody thought of it
    what is named; where some are not, the mean of what people think of each named bank is what is named, and
    the others have no image.
    """
    has_target = ~np.isnan(target) & is_open
    image = np.where(has_target, image, 0.0)
    if not has_target.any() or rules.reputation == 0:
        return image
    opinions = compute_opinions(state)
    if (is_open & ~has_target).any():
        return np.where(has_target, target - opinions.mean(axis=1), 0.0)
    target_opinions = np.where(has_target, target, 0.0)[:, None]
    target_shares = market_loops.compute_preference_shares(
        target_opinions, np.zeros(has_target.size), has_target, rules.reputation
    )
    for _ in range(_MAX_IMAGE_ITERATIONS):
        # Odds against nobody: where all people think alike, one round is enough.
        ratio = _odds_against_undecided(target_shares) / _odds_against_undecided(
            market_loops.compute_preference_shares(opinions, image, has_target, rules.reputation)
        )
        step = np.where(has_target, np.log(ratio) / rules.reputation, 0.0)
        image = image + step
        if np.abs(step).max() < _IMAGE_TOLERANCE:
            break
    return image


def _odds_against_undecided(share: FloatArray) -> FloatArray:
    """How many times as likely as being undecided each bank is preferred, bounded away from 0."""
    return np.asarray(np.maximum(share, _EPSILON) / max(1 - share.sum(), _EPSILON))


def build_attraction(
    state: State, banks: BankChoiceSet, rules: BankChoiceRules
) -> market_loops.BankAttraction:
    """What draws people to each bank: the utility of those who choose by reputation."""
    return market_loops.BankAttraction(
        reputation=state.heard,
        image=banks.image,
        is_open=banks.is_open,
        people=state.people,
        banks=state.banks,
        reputation_weight=rules.reputation,
        limit=_MAX_UTILITY,
    )


def build_choice_inputs(
    state: State,
    banks: BankChoiceSet,
    constants: FloatArray,
    rules: BankChoiceRules,
    distance: FloatArray | None = None,
    *,
    has_closed: bool = False,
) -> market_loops.ChoiceInputs:
    """Collect what decides the choice of bank, beside `build_attraction`, for the compiled code.

    A leaver who has no other bank to go to stays.

    Parameters
    ----------
    constants : shape (banks, segments), added to the utilities.
    distance : shape (people,), positive where an option makes our bank less convenient, and negative where it
        makes it the most convenient. Those who choose by convenience then avoid it or take it.
    has_closed : whether all our branches are closed, so that everybody at a positive distance avoids us.
    """
    available = _build_choice_sets(tuple(banks.is_open.tolist()), has_closed=has_closed)
    factor = np.exp(constants.T.clip(-_MAX_UTILITY, _MAX_UTILITY))  # a price can be extreme
    by_reputation, by_strength, by_convenience = available[:, :, :, None] * factor
    by_strength = by_strength * np.exp(banks.strength)
    otherwise = rules.by_strength * by_strength / by_strength.sum(axis=-1, keepdims=True)
    convenient = max(1 - rules.by_reputation - rules.by_strength, 0.0)
    otherwise += convenient * by_convenience / by_convenience.sum(axis=-1, keepdims=True)
    return market_loops.ChoiceInputs(
        experience=state.known,
        distance=distance,
        factor=np.ascontiguousarray(by_reputation),
        other_criteria=np.ascontiguousarray(otherwise),
        by_reputation=rules.by_reputation,
    )


@cache
def _build_choice_sets(is_open: tuple[bool, ...], *, has_closed: bool) -> BoolArray:
    """Return the banks that people consider, shape (kinds of chooser, distances, 1 + banks, banks).

    The third axis is the bank that the chooser leaves, with newcomers first.
    """
    banks = len(is_open)
    own, ours = np.eye(1 + banks, banks, -1, dtype=bool), np.arange(banks) == OURS
    available = np.tile(np.array(is_open) & ~own, (3, 3, 1, 1))
    by_convenience = available[-1]
    by_convenience[_NEARER, ~own[:, OURS]] = ours
    if (np.array(is_open) & ~ours).any():
        (available if has_closed else by_convenience)[..., _FURTHER, :, OURS] = False
    return np.asarray(np.where(available.any(axis=-1, keepdims=True), available, own))


@dataclass(frozen=True)
class BankChoosers:
    """Who may choose a bank at a month's end, by segment; of shape (choosers,) unless said otherwise.

    Each person stands for the part of them that chooses by reputation. By strength and by convenience all
    customers of a bank and segment choose alike, so they count as one.
    """

    weight: FloatArray  # shape (banks, choosers), exp(utility) of each bank, without constants
    segment_offsets: IntArray  # shape (segments + 1,), first chooser of each segment, and the number of all
    bank: IntArray  # their bank
    # leaves, goes: how many of them are expected to leave for another bank, and to be replaced by
    # newcomers
    voluntary: FloatArray
    involuntary: FloatArray

    @classmethod
    def from_state(
        cls,
        state: State,
        churn: ChurnProbabilities,
        banks: BankChoiceSet,
        segments: int,
        rules: BankChoiceRules,
    ) -> BankChoosers:
        """Everybody, as the month's end finds them."""
        cells = state.banks * segments
        cell = state.bank * segments + state.segment
        others = rules.by_strength, rules.by_convenience
        reputation_utility = rules.reputation * (compute_opinions(state) + banks.image[:, None])
        reputation_utility -= reputation_utility.max(axis=0)
        strength = np.tile((banks.strength - banks.strength.max())[:, None], cells)
        bank, segment = np.divmod(np.arange(cells), segments)
        segment = np.concatenate([state.segment, segment, segment])
        order = np.argsort(segment.astype(np.int16), kind="stable")
        voluntary, involuntary = (
            np.concatenate([rules.by_reputation * each, *(share * cell_total for share in others)])[order]
            for each in (churn.voluntary, churn.involuntary)
            for cell_total in [np.bincount(cell, each, cells)]
        )
        utility = np.concatenate([reputation_utility, strength, np.zeros_like(strength)], axis=1)
        return cls(
            weight=np.exp(np.take(utility, order, axis=1)) * banks.is_open[:, None],
            segment_offsets=np.searchsorted(segment[order], np.arange(segments + 1)),
            bank=np.concatenate([state.bank, bank, bank])[order],
            voluntary=voluntary,
            involuntary=involuntary,
        )

    def predict_inflow(self, constants: FloatArray) -> FloatArray:
        """How many are expected to come to each bank, by its constants; both of shape (banks, segments)."""
        people = self.bank, self.voluntary, self.involuntary
        return market_loops.compute_expected_choices(
            self.weight, np.exp(constants), self.segment_offsets, people
        )


def calibrate_choice_constants(
    state: State,
    churn: ChurnProbabilities,
    initial_bank: IntArray,
    banks: BankChoiceSet,
    constants: FloatArray,
    rules: BankChoiceRules,
    recruited: FloatArray | None = None,
) -> tuple[FloatArray, FloatArray]:
    """Constants with which banks keep their customers: for this month, and for good.

    Parameters
    ----------
    initial_bank : shape (people,), bank of each place at the start.
    constants : shape (banks, segments), where the search begins.
    recruited : shape (people,), probability that a programme brings each to us, in addition to ``churn``.

    Returns
    -------
    Two arrays of shape (banks, segments). With the first each bank is expected to come back towards its
    customers at the start; with the second it would keep those that it has.
    """
    segments = constants.shape[1]

    def sum_by_cell(bank: IntArray, weights: FloatArray | None = None) -> FloatArray:
        cell = bank * segments + state.segment
        return (
            np.bincount(cell, weights, minlength=constants.size).reshape(constants.shape).astype(np.float64)
        )

    outflow = sum_by_cell(state.bank, churn.voluntary + churn.involuntary)
    max_correction = _MAX_CORRECTION_SHARE * outflow
    missing = np.clip(sum_by_cell(initial_bank) - sum_by_cell(state.bank), -max_correction, max_correction)
    if recruited is not None:
        # Rivals must replace these customers too, and we need that many fewer by choice.
        taken = sum_by_cell(state.bank, recruited)
        outflow += taken
        outflow[OURS] -= taken.sum(axis=0)
    choosers = BankChoosers.from_state(state, churn, banks, segments, rules)
    steady = solve_choice_constants(choosers, outflow, banks.is_open, constants)
    return solve_choice_constants(choosers, outflow + missing, banks.is_open, steady), steady


def solve_choice_constants(
    choosers: BankChoosers, target_inflow: FloatArray, is_open: BoolArray, constants: FloatArray
) -> FloatArray:
    """Constants with which as many people are expected to come to each bank as are wanted there.

    Parameters
    ----------
    target_inflow : shape (banks, segments), people who should come.
    is_open : shape (banks,), banks that take customers.
    constants : shape (banks, segments), where the search begins.

    Returns
    -------
    Shape (banks, segments). Their mean is 0 over those who are wanted, so that a new bank, whose constant is
    0, is like the one that the mean customer comes to. Where the others lose too few, as beside a bank with
    most of the people, the constants end at bounds.

    References
    ----------
    Anderson (1965), Iterative procedures for nonlinear integral equations: each step also takes in how the
    last ones changed, which needs a third of the rounds.
    """
    target_inflow = np.where(is_open[:, None], np.maximum(target_inflow, 1e-6), 0.0)
    constants = np.where(is_open[:, None], constants, 0.0)
    targets: list[FloatArray] = []
    steps: list[FloatArray] = []
    for _ in range(_MAX_ITERATIONS):
        expected = choosers.predict_inflow(constants)
        target = constants + np.log(
            np.where(target_inflow > 0, target_inflow / np.maximum(expected, _EPSILON), 1.0)
        )
        target = np.clip(target, -_MAX_CONSTANT, _MAX_CONSTANT)
        target -= (target * target_inflow).sum(axis=0) / target_inflow.sum(axis=0)
        target[~is_open] = 0.0
        targets, steps = (
            [*targets[-_ANDERSON_DEPTH:], target],
            [*steps[-_ANDERSON_DEPTH:], target - constants],
        )
        constants = target
        if np.abs(steps[-1]).max() < _TOLERANCE:
            break
        if len(steps) > 1:
            changes = np.diff(np.reshape(steps, (len(steps), -1)), axis=0).T
            parts = np.linalg.lstsq(changes, steps[-1].ravel(), rcond=None)[0]
            accelerated = target - np.tensordot(parts, np.diff(targets, axis=0), axes=1)
            constants = np.clip(accelerated, target - 1, target + 1)
    return constants
