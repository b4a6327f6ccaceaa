"""The monthly record of our bank: visits, word of mouth, customers and what they think."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import SupportsFloat

import numpy as np

from journeysim.experience import HARM_CAUSES
from journeysim.market.customers.satisfaction import RUNGS, Temper, Visits, rungs
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.bank_choice import preferred
from journeysim.market.dynamics.banks import BranchAtWork
from journeysim.market.dynamics.churn import ALL_REASONS
from journeysim.market.dynamics.flows import RETAINED, Flows, by_bank
from journeysim.market.dynamics.option_state import World, banks_open
from journeysim.market.word_of_mouth import Heard, Stories
from journeysim.units import BoolArray, FloatArray, IntArray

Row = tuple[str, str, str, float]
"""Scope, name within it, metric and value."""

OUR_NAME = "ours"
"""Our own bank in tables."""
FLOW_ARROW = "→"
"""Stands between two banks in the name of those who go from one to the other."""

_COUNTS = ("customers", "customer_months", "lost", "acquired", "retained")
_KINDS = {Temper.GRUMBLES: "grumble", Temper.COMPLAINS: "complain", Temper.GOES_PUBLIC: "media"}


def flow_name(bank: str, other: str) -> str:
    """Name of those who go from one bank to another in tables."""
    return f"{bank} {FLOW_ARROW} {other}"


@dataclass
class MonthRecord:
    """One month of our bank.

    Numbers of customers are expected values (see `flows`), so they need not be whole. Visits, stories and
    opinions are those of the simulated people.
    """

    # value by scope, name within it, and metric. Customers are those at the month's end.
    values: dict[tuple[str, str, str], float] = field(default_factory=dict)
    # shape (banks, banks), people who went from one bank (row) to another (column)
    flows: FloatArray = field(default_factory=lambda: np.zeros((0, 0)))
    sampled: Flows | None = None  # the moves of the simulated people, without variance reduction

    def __getitem__(self, metric: str) -> float:
        """Value of a metric of all customers."""
        return self.values["all", "", metric]

    def rows(self) -> Iterator[Row]:
        """All values."""
        for (scope, name, metric), value in self.values.items():
            yield scope, name, metric, value

    def _note(self, metric: str, value: SupportsFloat, scope: str = "all", name: str = "") -> None:
        self.values[scope, name, metric] = float(value)

    @classmethod
    def of_experiences(
        cls, world: World, visits: Visits, temper: IntArray, stories: Stories, heard: Heard
    ) -> MonthRecord:
        """Start a record with the month's visits, complaints and stories, before anybody moves."""
        # Tables list the reasons in the order of their first rows.
        record = cls({("reason", reason, "lost"): 0.0 for reason in ALL_REASONS})
        state, market = world.state, world.market
        to_us, customers = int(np.searchsorted(visits.bank, OURS + 1)), np.flatnonzero(state.bank == OURS)
        ours = slice(to_us)
        # A withdrawal is experienced like a visit, but nobody comes.
        withdrawn = [
            sum(each.withdrawn for each in bank if isinstance(each, BranchAtWork))
            for bank in world.operations
        ]
        record._note("visits", to_us - withdrawn[OURS])
        record._note("visits_all_banks", visits.bank.size - sum(withdrawn))
        record._note(
            "score_sum", visits.score[ours].sum() - withdrawn[OURS] * world.behaviour.waiting.given_up
        )
        for cause, harm, memory in zip(HARM_CAUSES, visits.harm, state.memory, strict=True):
            record._note("harmed_fraction", _fraction(harm[ours] > 0), "reason", cause)
            record._note("harm_remembered", _mean(memory.take(customers)), "reason", cause)
        cases = visits.person[ours][visits.begins[ours] & visits.served[ours]]
        for name, count in zip(market.segments, _by(state.segment[cases], len(market.segments)), strict=True):
            record._note("served_cases", count, "segment", name)
        tempers = _by(temper[ours], len(Temper))
        for kind, word in _KINDS.items():
            record._note("complaints", tempers[kind], "complaint", word)
        reached = heard.told + heard.relayed
        is_ours = heard.bank[:reached] == OURS
        good = np.count_nonzero(is_ours & (heard.sign[:reached] > 0))
        record._note("told_good", good)
        record._note("told_bad", np.count_nonzero(is_ours) - good)
        record._note(
            "read_bad", np.count_nonzero((heard.bank[reached:] == OURS) & (heard.sign[reached:] < 0))
        )
        mine = stories.bank == OURS
        for word, chosen in (("good", mine & (stories.sign > 0)), ("bad", mine & (stories.sign < 0))):
            record._note(f"tellers_{word}", np.count_nonzero(chosen))
            record._note(f"first_told_{word}", stories.told[chosen].sum())
        if "rating" in world.memory:
            record._note("rating_stars", world.memory["rating"][OURS])
        return record

    def add_word_of_mouth(self, world: World, expected: Flows, without: Flows | None) -> None:
        """Update and record ``world.by_word_of_mouth``, the customers whom an option owes to word of mouth.

        Parameters
        ----------
        without : the expected moves with the baseline's word of mouth; None if they are the same.
        """
        if without is not None or world.by_word_of_mouth:
            before = by_bank(expected.before)[OURS].sum()
            # A difference in customers decays as they leave, and as others come in any case.
            decay = expected.lost.sum() / max(before, 1)
            decay += expected.acquired.sum() / max(world.market.people - before, 1)
            added = 0.0 if without is None else (expected.customers - without.customers).sum()
            world.by_word_of_mouth = float(world.by_word_of_mouth * (1 - decay) + added)
        self._note("customers_by_word_of_mouth", world.by_word_of_mouth)

    def add_customers(self, world: World, expected: Flows, sampled: Flows, since: int) -> None:
        """Record who left, who came, and what the customers are like after the moves.

        Parameters
        ----------
        since : months since the horizon began; negative in the warm-up.
        """
        state, market = world.state, world.market
        self.sampled, self.flows = sampled, expected.between_banks
        by_reason = by_bank(expected.by_reason)[OURS].sum(axis=0)
        for reason, lost in zip(ALL_REASONS, by_reason.tolist(), strict=True):
            self._note("lost", lost, "reason", reason)
        before, after = by_bank(expected.before)[OURS], by_bank(world.customers)
        counts = np.array([after[OURS], before, expected.lost, expected.acquired, world.customers[RETAINED]])
        ours = after[OURS].sum()
        self._note("heard_mean", state.heard[OURS].mean())
        self._note("share", ours / market.people)
        self._note("learnt_score", max((branch.learnt for branch in world.ours()), default=0.0))

        customers = np.flatnonzero(state.bank == OURS)
        scale, satisfaction = world.constants.survey, state.satisfaction.take(customers)
        self._add_group(satisfaction, scale, counts.sum(axis=1), "all", "")
        segment, simulated = state.segment.take(customers), by_bank(sampled.before)[OURS]
        for number, name in enumerate(market.segments):
            members = np.flatnonzero(segment == number)
            self._add_group(satisfaction[members], scale, counts[:, number], "segment", name)
            if simulated[number]:
                # Served cases earn margin, so they are scaled from the simulated to the expected customers.
                self.values["segment", name, "served_cases"] *= float(before[number] / simulated[number])
        tiers = _by(rungs(state, customers, world.usual_gap_months, world.behaviour), len(RUNGS))
        for name, count in zip(RUNGS, tiers * (ours / max(customers.size, 1)), strict=True):
            self._note("customers", count, "rung", name)
        self._add_banks(world, after.sum(axis=1), since)
        self._note("joined", world.joined[since].sum() if since >= 0 else 0.0)

    def add_programmes(self, world: World, treated: Mapping[str, float]) -> None:
        """Record how many people our programmes treated, given by programme, and what that cost."""
        programmes = world.market.programmes
        self._note("programme_treated", sum(treated.values()))
        self._note("programme_cost", sum(programmes[name].cost_each * n for name, n in treated.items()))

    def _add_group(
        self, satisfaction: FloatArray, scale: FloatArray, counts: FloatArray, scope: str, name: str
    ) -> None:
        """Record the `_COUNTS` of a group of our customers, and what they think."""
        for metric, count in zip(_COUNTS, counts.tolist(), strict=True):
            self._note(metric, count, scope, name)
        satisfied, promoter, detractor = scale.tolist()
        self._note("satisfaction_mean", _mean(satisfaction), scope, name)
        self._note("satisfied_fraction", _fraction(satisfaction >= satisfied), scope, name)
        score = _fraction(satisfaction >= promoter) - _fraction(satisfaction < detractor)
        self._note("net_promoter_score", score, scope, name)

    def _add_banks(self, world: World, customers: FloatArray, since: int) -> None:
        state, market = world.state, world.market
        # Only if a reputation was named: it takes as long as all else at a month's end.
        named = any(bank.heard is not None for bank in market.banks)
        best = None
        if named:
            best = preferred(state, world.image, banks_open(world, since).open, world.behaviour.choosing)
        for number, (bank, size) in enumerate(zip(market.banks, customers, strict=True)):
            name = bank.name or OUR_NAME
            stays = self.flows[number, number]
            self._note("customers", size, "bank", name)
            if best is not None:
                self._note("preferred_fraction", best[number], "bank", name)
            self._note("gained", self.flows[:, number].sum() - stays, "bank", name)
            self._note("lost", self.flows[number].sum() - stays, "bank", name)


def total(records: Sequence[MonthRecord], metric: str, scope: str = "all", name: str = "") -> float:
    """Sum of a value over months."""
    return sum(record.values[scope, name, metric] for record in records)


def _by(numbers: IntArray, size: int) -> IntArray:
    """How often each number below ``size`` is there."""
    return np.bincount(numbers, minlength=size)


def _mean(values: FloatArray) -> float:
    return float(values.mean()) if values.size else float("nan")


def _fraction(true: BoolArray) -> float:
    return np.count_nonzero(true) / true.size if true.size else float("nan")
