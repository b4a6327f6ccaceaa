"""Effects of visits on people: satisfaction, harm remembered, complaints, and the rungs of loyalty.

References
----------
Steps of satisfaction towards the score, larger downwards: assumption, after the asymmetry of Mittal, Ross &
Baldasare (1998). The first visit as the moment of truth, and rungs that only who stayed can climb: what
service training teaches. Complaint behaviour: TARP (1986).
"""

from __future__ import annotations

from dataclasses import dataclass, fields
from enum import IntEnum

import numpy as np

from journeysim.branch import DrawId, RandomStreams
from journeysim.compiled import market_loops
from journeysim.experience import DETRACTOR_THRESHOLD, HARM_CAUSES, PROMOTER_THRESHOLD, SATISFIED_THRESHOLD
from journeysim.market.customers.state import State
from journeysim.market.parameters.behaviour import UNKNOWN, Behaviour, ComplaintRules, SurveyRules
from journeysim.units import BoolArray, FloatArray, IntArray

LOYALTY_TIERS = ("enthusiast", "active", "stable", "indifferent", "freezing", "at_risk")
_BISECTIONS = 30
_TIME_BITS = 40
"""Ticks of a day fit into so many bits; above them stands the day."""


class VisitReaction(IntEnum):
    """Reaction of a visitor to a visit."""

    CONTENT = 0
    GRUMBLES = 1
    COMPLAINS = 2
    GOES_PUBLIC = 3


@dataclass(frozen=True)
class Visits:
    """Visits of a month by bank, then as they happened; of shape (visits,) unless said otherwise."""

    # person, bank: who, and where
    person: IntArray
    bank: IntArray
    score: FloatArray  # of the visit, -1..1
    harm: (
        FloatArray  # shape (causes, visits), how far below 0 its worst moment of each of `HARM_CAUSES` scored
    )
    served: BoolArray  # whether nobody turned the visitor away and no wait was given up
    begins: BoolArray  # whether each is the first contact of its case
    time: IntArray  # whole number by which visits are ordered
    luck_address: DrawId  # whose luck each visit has

    @classmethod
    def together(cls, parts: list[Visits]) -> Visits:
        """The visits of all parts by time, in which each part is already."""
        if len(parts) == 1:
            return parts[0]
        visits = cls.one_after_another(parts)
        # Sorting finds the parts in order, and only merges them.
        return visits[np.argsort(visits.time, kind="stable")]

    @classmethod
    def one_after_another(cls, parts: list[Visits]) -> Visits:
        """The visits of all parts, those of the first one first."""
        columns = {
            f.name: np.concatenate([getattr(part, f.name) for part in parts], axis=-1)
            for f in fields(cls)
            if f.name != "luck_address"
        }
        draw_id = DrawId.together([part.luck_address for part in parts])
        return cls(**columns, luck_address=draw_id)

    @classmethod
    def none(cls) -> Visits:
        """No visit at all."""
        no_rows = np.zeros(0, dtype=np.int64)
        no_flags = np.zeros(0, dtype=bool)
        harm = np.zeros((len(HARM_CAUSES), 0))
        return cls(
            no_rows, no_rows, harm[0], harm, no_flags, no_flags, no_rows, DrawId.of(no_rows, 0, no_rows)
        )

    def __getitem__(self, rows: IntArray) -> Visits:
        columns = [f.name for f in fields(self) if f.name != "luck_address"]
        # Twenty times as quick as an index behind a colon.
        chosen = {name: np.take(getattr(self, name), rows, axis=-1) for name in columns}
        return Visits(**chosen, luck_address=self.luck_address[rows])


def encode_visit_times(day: IntArray, tick: IntArray) -> IntArray:
    """Whole numbers that order moments of different days."""
    return (day << _TIME_BITS) | tick


def get_residual_harm(rules: ComplaintRules) -> float:
    """Share of a bad visit's harm that is left after a complaint to the bank."""
    left: float = getattr(rules.harm_left, rules.recovery)
    return left


def is_resolving_complaints(rules: ComplaintRules) -> bool:
    """Whether complaints are resolved, and so can teach something."""
    return rules.recovery in ("slow", "fast")


def compute_learning_bonus(resolved: int, customers: int, before: float, rules: ComplaintRules) -> float:
    """Score that is learnt from complaints after a month, 0 to ``rules.lessons_most``.

    Parameters
    ----------
    resolved : complaints of the month that were resolved.
    customers : of the bank.
    before : what had been learnt by then.

    References
    ----------
    Assumption, after what service training says: good ideas come from customers' suggestions.
    """
    return min(before + rules.lessons * 100 * resolved / max(customers, 1), rules.lessons_most)


def update_satisfaction(
    state: State, visits: Visits, behaviour: Behaviour, residual_harm: FloatArray, streams: RandomStreams
) -> IntArray:
    """Let everybody's visits of a month move what they think and remember; changes ``state``.

    Parameters
    ----------
    residual_harm : shape (banks,), share of a visit's harm that a complaint leaves, by bank.

    Returns
    -------
    Shape (visits,), `VisitReaction` after each visit.
    """
    rules, complaints, draw_id = behaviour.satisfaction, behaviour.complaints, visits.luck_address
    return market_loops.update_satisfaction(
        market_loops.SatisfactionArgs(
            satisfaction=state.satisfaction,
            memory=state.memory,
            visits=state.visits,
            idle=state.idle,
            people=state.people,
            causes=len(state.memory),
            person=visits.person,
            bank=visits.bank,
            score=visits.score,
            harm=np.ascontiguousarray(visits.harm),
            low=draw_id.low,
            high=draw_id.high,
            day=draw_id.day,
            size=visits.person.size,
            recovered=residual_harm,
            first_visit=rules.first_visit,
            later_visit=rules.later_visit,
            downwards=rules.downwards,
            bad_below=behaviour.telling.bad_below,
            complain=complaints.complain,
            media=complaints.media,
        ),
        streams.key("complaint"),
    )


def join_bank(state: State, people: IntArray, bank: IntArray, disposition: FloatArray | None = None) -> None:
    """Make people customers of another bank; changes ``state``.

    They come with the opinion that they have heard, and remember how satisfied they were where they leave.

    Parameters
    ----------
    people : shape (joining,), distinct.
    bank : shape (joining,), where they go.
    disposition : shape (joining,) of somebody new in the place, who remembers nothing; None for who switches.
    """
    if disposition is None:
        state.known[state.bank[people], people] = state.satisfaction[people]
    else:
        for known in state.known:
            known[people] = np.nan
        state.disposition[people] = disposition
    state.satisfaction[people] = market_loops.compute_opinions(
        state.heard[bank, people], state.known[bank, people]
    )
    state.bank[people] = bank
    for harm in state.memory:
        harm[people] = 0.0
    state.tenure[people] = state.visits[people] = state.idle[people] = 0


def assign_loyalty_tiers(
    state: State, people: IntArray, mean_gap_months: FloatArray, rules: Behaviour
) -> IntArray:
    """Rung of loyalty of each customer, as a number of `LOYALTY_TIERS`.

    Satisfaction earns it. A newcomer, who leaves more easily whatever they think, stands no higher than
    stable; who has not come for long is freezing, unless at risk already.

    Parameters
    ----------
    people : shape (chosen,), whom.
    mean_gap_months : shape (people,), mean time between two visits of everybody.
    """
    ladder = rules.ladder
    thresholds = np.array([ladder.indifferent, ladder.stable, ladder.active, ladder.enthusiast])
    columns = state.satisfaction, state.tenure, state.idle, mean_gap_months
    return market_loops.assign_loyalty_tiers(
        people, columns, thresholds, rules.leaving.newcomer_months, ladder.freezing_gaps
    )


def fit_survey_thresholds(satisfaction: FloatArray, rules: SurveyRules) -> FloatArray:
    """Satisfaction from which on customers are satisfied, would recommend, and below which advise against.

    Where the bank knows what its survey says, the scale is moved until these customers say the same. Of a
    promoter score both ends move together.

    Parameters
    ----------
    satisfaction : shape (customers,), of ours on the baseline.

    Returns
    -------
    Shape (3,).
    """
    satisfied, shift = SATISFIED_THRESHOLD, 0.0
    if satisfaction.size and rules.satisfied != UNKNOWN:
        satisfied = float(np.quantile(satisfaction, 1 - float(rules.satisfied)))
    if satisfaction.size and rules.promoter_score != UNKNOWN:
        ordered, low, high = np.sort(satisfaction), -2.0, 2.0
        for _ in range(_BISECTIONS):
            shift = (low + high) / 2
            below, unconvinced = np.searchsorted(
                ordered, (DETRACTOR_THRESHOLD + shift, PROMOTER_THRESHOLD + shift)
            )
            is_too_high = ordered.size - unconvinced - below > float(rules.promoter_score) * ordered.size
            low, high = (shift, high) if is_too_high else (low, shift)
    return np.array([satisfied, PROMOTER_THRESHOLD + shift, DETRACTOR_THRESHOLD + shift])
