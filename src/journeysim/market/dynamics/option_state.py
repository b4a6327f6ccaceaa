"""The state of one option in one replication: its people, banks and calibrated constants."""

from __future__ import annotations

from collections.abc import Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

import numpy as np

from journeysim.market.customers.satisfaction import harm_left, resolves, survey_scale
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.bank_choice import Banks
from journeysim.market.dynamics.banks import BranchAtWork, Operation
from journeysim.market.dynamics.churn import Usual
from journeysim.market.dynamics.flows import count_cells
from journeysim.market.dynamics.people import Places
from journeysim.market.dynamics.tenure import TenureCurve
from journeysim.market.network.graph import Network
from journeysim.market.parameters.behaviour import Behaviour, SurveyRules
from journeysim.market.settings import Alternative, Market
from journeysim.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.word_of_mouth.trace import Trace


@dataclass(frozen=True)
class Constants:
    """Constants that are found on the baseline and then frozen."""

    choosing: FloatArray  # shape (banks, segments), with which every bank keeps its customers
    usual: Usual  # pull of the other banks, and the scale of leaving
    survey: FloatArray  # shape (3,), see `survey_scale`

    @classmethod
    def none(cls, banks: int, segments: int) -> Constants:
        """Constants that change nothing."""
        usual = Usual(np.zeros(banks), np.ones((banks, segments)))
        return cls(np.zeros((banks, segments)), usual, survey_scale(np.zeros(0), SurveyRules()))

    @classmethod
    def mean(cls, monthly: Sequence[Constants]) -> Constants:
        """The mean of those of several months."""
        return cls(
            np.mean([constants.choosing for constants in monthly], axis=0),
            Usual(
                np.mean([constants.usual.pull for constants in monthly], axis=0),
                np.mean([constants.usual.scale for constants in monthly], axis=0),
                np.mean([constants.usual.by_reason for constants in monthly], axis=0),
                np.mean([constants.usual.by_tenure for constants in monthly], axis=0),
            ),
            np.mean([constants.survey for constants in monthly], axis=0),
        )


@dataclass
class World:
    """One option of one replication at a moment."""

    alternative: Alternative  # the option
    # places, network: of the replication
    places: Places
    network: Network
    # the banks at work: a list of branches, or one scored bank, by bank
    operations: list[Sequence[Operation]]
    recovered: FloatArray  # shape (banks,), share of the harm that a complaint leaves
    image: FloatArray  # shape (banks,), what each bank is thought of beside what has been heard of its visits
    constants: Constants  # frozen, or those of the last month of the burn-in
    usual_gap_months: FloatArray  # shape (people,), mean time between two visits
    state: State  # everybody
    stayers: BoolArray  # shape (people,), who has been our customer since the horizon began
    at_start: IntArray  # shape (segments,), how many these were
    # shape (cohorts, segments), expected customers, which the results report; see `flows`
    customers: FloatArray
    joined: IntArray  # shape (months of the horizon, segments), who became ours because the option says so
    # shape (people,), how much further an option puts us from whoever lives in each place: 1 where our
    # branches or their hours no longer suit, -1 where they newly do
    distance: FloatArray
    # shape (segments,), logarithm of what customers pay this month for what they pay 1 for on the baseline
    price: FloatArray
    # whether we learn from complaints what the baseline does not: complaints are resolved here, and not
    # there. What a baseline that resolves them learns makes up for what it forgets.
    learns: bool = False
    usual: Market | None = None  # the market of the baseline; None for itself
    has_closed: bool = False  # whether an option has closed all our branches for good
    threads: int = 1  # in which branches are simulated
    # how many of our customers are there because people have heard something else than on the baseline;
    # below 0 where customers are missing for it
    by_word_of_mouth: float = 0.0
    memory: dict[str, Any] = field(default_factory=dict)  # of the propagation models and events
    public: FloatArray | float = 0.0  # shape (banks,), reputation that everybody sees, such as a rating
    treated: dict[str, float] = field(default_factory=dict)  # by programme, what is paid for this month
    trace: Trace | None = None
    curves: dict[int, TenureCurve] = field(default_factory=dict)  # the baseline's, see `solve_curves`

    @property
    def market(self) -> Market:
        """The market of the option."""
        return self.alternative.market

    @property
    def behaviour(self) -> Behaviour:
        """How its people behave."""
        return self.alternative.behaviour

    def ours(self) -> list[BranchAtWork]:
        """Our branches."""
        return [branch for branch in self.operations[OURS] if isinstance(branch, BranchAtWork)]

    def count(self, people: IntArray | slice = slice(None)) -> FloatArray:
        """Count simulated people, by default everybody, by cohort and segment."""
        return count_cells(self.state, self.stayers, len(self.market.segments), people)

    def burdens(self) -> FloatArray | None:
        """Return what the option adds to our customers' log hazard, shape (`OF_OPTIONS`, people), if any."""
        rules, state = self.behaviour.leaving, self.state
        if not self.price.any() and self.distance.min() == self.distance.max() == 0:
            return None
        steps = self.distance * (1 + self.has_closed)
        added = np.stack([rules.price * self.price[state.segment], rules.branch * steps])
        return np.asarray(added * (state.bank == OURS))

    def branch_out(self, alternative: Alternative, keep_steps: bool = False) -> World:
        """The same people under an option, from here on."""
        banks = zip(alternative.market.banks, self.operations, strict=True)
        operations: list[Sequence[Operation]] = [
            [
                operation.changed(bank.branches[k], alternative.behaviour, keep_steps and number == OURS)
                if isinstance(operation, BranchAtWork)
                else operation.scoring(bank.scores)
                for k, operation in enumerate(at_work)
            ]
            for number, (bank, at_work) in enumerate(banks)
        ]
        recovered = self.recovered.copy()
        recovered[OURS] = harm_left(alternative.behaviour.complaints)
        return replace(
            self,
            alternative=alternative,
            operations=operations,
            recovered=recovered,
            state=self.state.copy(),
            stayers=self.stayers.copy(),
            memory=deepcopy(self.memory),
            usual=self.market,
            learns=resolves(alternative.behaviour.complaints) and not resolves(self.behaviour.complaints),
        )


def banks_open(world: World, month: int) -> Banks:
    """The banks as choosers know them in a month of the horizon; months before it are negative."""
    banks = world.market.banks
    is_open = [bank.share > 0 or (bank.opens is not None and bank.opens <= month) for bank in banks]
    return Banks.of(
        tuple(bank.name for bank in banks),
        np.array([bank.share for bank in banks]),
        np.array(is_open, dtype=bool),
        world.image + world.public,
    )
