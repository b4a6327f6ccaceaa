"""The state of one option in one replication: its people, banks and calibrated constants."""

from __future__ import annotations

from collections.abc import Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

import numpy as np

from journeysim.market.customers.satisfaction import (
    fit_survey_thresholds,
    get_residual_harm,
    is_resolving_complaints,
)
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.bank_choice import BankChoiceSet
from journeysim.market.dynamics.banks import SimulatedBranch, VisitSource
from journeysim.market.dynamics.churn import ChurnCalibration
from journeysim.market.dynamics.flows import count_cells
from journeysim.market.dynamics.people import PopulationLayout
from journeysim.market.dynamics.tenure import TenureCurve
from journeysim.market.network.graph import Network
from journeysim.market.parameters.behaviour import Behaviour, SurveyRules
from journeysim.market.settings import Market, MarketOption
from journeysim.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.word_of_mouth.trace import ReplayTrace


@dataclass(frozen=True)
class MarketCalibration:
    """Constants that are found on the baseline and then frozen."""

    choice_constants: FloatArray  # shape (banks, segments), with which every bank keeps its customers
    churn: ChurnCalibration  # pull of the other banks, and the scale of leaving
    survey_thresholds: FloatArray  # shape (3,), see `fit_survey_thresholds`

    @classmethod
    def create_neutral(cls, banks: int, segments: int) -> MarketCalibration:
        """Constants that change nothing."""
        churn = ChurnCalibration(np.zeros(banks), np.ones((banks, segments)))
        return cls(np.zeros((banks, segments)), churn, fit_survey_thresholds(np.zeros(0), SurveyRules()))

    @classmethod
    def average(cls, monthly: Sequence[MarketCalibration]) -> MarketCalibration:
        """The mean of those of several months."""
        return cls(
            np.mean([calibration.choice_constants for calibration in monthly], axis=0),
            ChurnCalibration(
                np.mean([calibration.churn.mean_pull for calibration in monthly], axis=0),
                np.mean([calibration.churn.scale for calibration in monthly], axis=0),
                np.mean([calibration.churn.by_reason for calibration in monthly], axis=0),
                np.mean([calibration.churn.by_tenure for calibration in monthly], axis=0),
            ),
            np.mean([calibration.survey_thresholds for calibration in monthly], axis=0),
        )


@dataclass
class OptionState:
    """One option of one replication at a moment."""

    spec: MarketOption  # the option
    # places, network: of the replication
    layout: PopulationLayout
    network: Network
    # the banks at work: a list of branches, or one scored bank, by bank
    visit_sources: list[Sequence[VisitSource]]
    residual_harm: FloatArray  # shape (banks,), share of the harm that a complaint leaves
    image: FloatArray  # shape (banks,), what each bank is thought of beside what has been heard of its visits
    calibration: MarketCalibration  # frozen, or those of the last month of the burn-in
    mean_gap_months: FloatArray  # shape (people,), mean time between two visits
    state: State  # everybody
    is_retained: BoolArray  # shape (people,), who has been our customer since the horizon began
    initial_customers: IntArray  # shape (segments,), how many these were
    # shape (cohorts, segments), expected customers, which the results report; see `flows`
    customers: FloatArray
    new_customers: (
        IntArray  # shape (months of the horizon, segments), who became ours because the option says so
    )
    # shape (people,), how much further an option puts us from whoever lives in each place: 1 where our
    # branches or their hours no longer suit, -1 where they newly do
    distance: FloatArray
    # shape (segments,), logarithm of what customers pay this month for what they pay 1 for on the baseline
    log_price_ratio: FloatArray
    # whether we learn from complaints what the baseline does not: complaints are resolved here, and not
    # there. What a baseline that resolves them learns makes up for what it forgets.
    learns_from_complaints: bool = False
    baseline_market: Market | None = None  # the market of the baseline; None for itself
    has_closed: bool = False  # whether an option has closed all our branches for good
    threads: int = 1  # in which branches are simulated
    # how many of our customers are there because people have heard something else than on the baseline;
    # below 0 where customers are missing for it
    word_of_mouth_customers: float = 0.0
    memory: dict[str, Any] = field(default_factory=dict)  # of the propagation models and events
    public_reputation: FloatArray | float = (
        0.0  # shape (banks,), reputation that everybody sees, such as a rating
    )
    treated_counts: dict[str, float] = field(
        default_factory=dict
    )  # by programme, what is paid for this month
    trace: ReplayTrace | None = None
    tenure_curves: dict[int, TenureCurve] = field(
        default_factory=dict
    )  # the baseline's, see `solve_tenure_curves`

    @property
    def market(self) -> Market:
        """The market of the option."""
        return self.spec.market

    @property
    def behaviour(self) -> Behaviour:
        """How its people behave."""
        return self.spec.behaviour

    def get_our_branches(self) -> list[SimulatedBranch]:
        """Our branches."""
        return [branch for branch in self.visit_sources[OURS] if isinstance(branch, SimulatedBranch)]

    def count_people(self, people: IntArray | slice = slice(None)) -> FloatArray:
        """Count simulated people, by default everybody, by cohort and segment."""
        return count_cells(self.state, self.is_retained, len(self.market.segments), people)

    def compute_churn_penalties(self) -> FloatArray | None:
        """Return what the option adds to our customers' log hazard, shape (`OPTION_REASONS`, people), if any."""
        rules, state = self.behaviour.leaving, self.state
        if not self.log_price_ratio.any() and self.distance.min() == self.distance.max() == 0:
            return None
        steps = self.distance * (1 + self.has_closed)
        added = np.stack([rules.price * self.log_price_ratio[state.segment], rules.branch * steps])
        return np.asarray(added * (state.bank == OURS))

    def fork(self, spec: MarketOption, keep_steps: bool = False) -> OptionState:
        """The same people under an option, from here on."""
        banks = zip(spec.market.banks, self.visit_sources, strict=True)
        visit_sources: list[Sequence[VisitSource]] = [
            [
                source.copy_for_option(bank.branches[k], spec.behaviour, keep_steps and number == OURS)
                if isinstance(source, SimulatedBranch)
                else source.with_scores(bank.scores)
                for k, source in enumerate(sources)
            ]
            for number, (bank, sources) in enumerate(banks)
        ]
        residual_harm = self.residual_harm.copy()
        residual_harm[OURS] = get_residual_harm(spec.behaviour.complaints)
        return replace(
            self,
            spec=spec,
            visit_sources=visit_sources,
            residual_harm=residual_harm,
            state=self.state.copy(),
            is_retained=self.is_retained.copy(),
            memory=deepcopy(self.memory),
            baseline_market=self.market,
            learns_from_complaints=is_resolving_complaints(spec.behaviour.complaints)
            and not is_resolving_complaints(self.behaviour.complaints),
        )


def build_choice_set(option: OptionState, month: int) -> BankChoiceSet:
    """The banks as choosers know them in a month of the horizon; months before it are negative."""
    banks = option.market.banks
    is_open = [bank.share > 0 or (bank.opens is not None and bank.opens <= month) for bank in banks]
    return BankChoiceSet.from_shares(
        tuple(bank.name for bank in banks),
        np.array([bank.share for bank in banks]),
        np.array(is_open, dtype=bool),
        option.image + option.public_reputation,
    )
