"""Worth of customers: cash month by month, and its worth over three years.

Money is in the map's currency. What an option is worth is its difference from the baseline.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from journeysim.market.parameters.behaviour import MoneyRules
from journeysim.market.projection.records import MonthRecord
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.units import FloatArray, IntArray

MONTHS_AHEAD = 36
"""Months over which options are weighed: customers who are kept go on paying after the first year."""
LATELY = 6
"""Last simulated months, which say how an option differs from the baseline."""
_MOST_GROWTH = 4.0
"""How many times as large as lately such a difference becomes at most, where it has hardly begun."""


@dataclass(frozen=True)
class Business:
    """Customers and what they do; all of shape (months, segments) but ``people``."""

    # money a year that a customer brings as things are on the baseline; of at least `MONTHS_AHEAD` months
    margin: FloatArray
    customers: FloatArray  # at the end of each month
    # lost, acquired: within the month
    lost: FloatArray
    acquired: FloatArray
    cases: FloatArray  # served in the month, per case that as many customers usually have
    joined: IntArray  # of those who came, who did so because the option says so
    # what a customer buys for each 1 on the baseline, as more or fewer of them are satisfied
    bought: FloatArray
    people: IntArray  # shape (segments,), customers of all banks

    @classmethod
    def of(
        cls,
        months: Sequence[MonthRecord],
        segments: Sequence[str],
        margin: FloatArray,
        usual: FloatArray,
        joined: IntArray,
        bought: FloatArray,
        people: IntArray,
    ) -> Business:
        """Customers and what they did over a horizon; ``usual`` are served cases of a customer a month."""

        def noted(metric: str) -> FloatArray:
            return np.array(
                [[month.values["segment", name, metric] for name in segments] for month in months]
            )

        customers = noted("customers")
        expected = customers * usual
        served = noted("served_cases")
        cases = np.divide(served, expected, out=np.ones_like(served), where=expected > 0)
        return cls(margin, customers, noted("lost"), noted("acquired"), cases, joined, bought, people)

    @property
    def _before(self) -> FloatArray:
        """Customers at the beginning of each month."""
        return self.customers + self.lost - self.acquired

    @property
    def loss(self) -> FloatArray:
        """Part of our customers who leave in each month."""
        return _ratio(self.lost, self._before)

    @property
    def gain(self) -> FloatArray:
        """Part of the others' customers who come to us in each month."""
        return _ratio(self.acquired, self.people - self._before)

    def carried_on(self, baseline: Business, changed: FloatArray, felt: FloatArray) -> Business:
        """The first `MONTHS_AHEAD` months; those that were not simulated as `rates_ahead` has them.

        Parameters
        ----------
        changed, felt : shape (months ahead,), how far the branch differs from the baseline's in each month,
            and how far customers go by that when they stay, leave or come.
        """
        simulated = len(self.customers)
        if simulated >= MONTHS_AHEAD:
            return self._until(MONTHS_AHEAD)
        loss = rates_ahead(self.loss, baseline.loss, felt)
        gain = rates_ahead(self.gain, baseline.gain, felt)
        cases = rates_ahead(self.cases, baseline.cases, changed)
        bought = rates_ahead(self.bought, baseline.bought, felt)
        customers, lost, acquired = [self.customers[-1]], [], []
        for leaves, comes in zip(np.minimum(loss, 1.0), np.minimum(gain, 1.0), strict=True):
            lost.append(customers[-1] * leaves)
            acquired.append((self.people - customers[-1]) * comes)
            customers.append(customers[-1] - lost[-1] + acquired[-1])
        return replace(
            self,
            customers=np.vstack([self.customers, customers[1:]]),
            lost=np.vstack([self.lost, lost]),
            acquired=np.vstack([self.acquired, acquired]),
            cases=np.vstack([self.cases, cases]),
            joined=np.vstack([self.joined, np.zeros((len(lost), self.people.size), dtype=np.int64)]),
            bought=np.vstack([self.bought, bought]),
        )

    def _until(self, months: int) -> Business:
        parts = ("customers", "lost", "acquired", "cases", "joined", "bought")
        return replace(self, **{name: getattr(self, name)[:months] for name in parts})

    @property
    def _margins(self) -> FloatArray:
        return self.margin[: len(self.customers)]

    def earned(self, rules: MoneyRules) -> FloatArray:
        """Margins of each month, shape (months, segments): part by served cases, the rest by being there."""
        by_cases = 1 - rules.served_share + rules.served_share * self.cases
        return np.asarray(self.customers * by_cases * self.bought * self._margins / MONTHS_PER_YEAR)

    def keeping(self, rules: MoneyRules) -> FloatArray:
        """Cost of keeping customers in each month, shape (months, segments)."""
        return np.asarray(self.customers * rules.retention_share * self._margins / MONTHS_PER_YEAR)

    def winning(self, rules: MoneyRules) -> FloatArray:
        """Cost of winning new customers in each month, shape (months, segments)."""
        new = self.acquired + self.joined
        return np.asarray(new * rules.acquisition * rules.retention_share * self._margins)

    def cash(self, rules: MoneyRules) -> FloatArray:
        """Margins of each month, shape (months,), less what keeping and winning customers costs."""
        return np.asarray((self.earned(rules) - self.keeping(rules) - self.winning(rules)).sum(axis=1))


def rates_ahead(own: FloatArray, baseline: FloatArray, in_force: FloatArray) -> FloatArray:
    """Monthly rates of an option after the simulated months.

    They are those of the baseline in its last year, and beside them what the option has changed lately, as
    far as that is still in force.

    Parameters
    ----------
    own, baseline : shape (simulated months, ...), rates of the option and of the baseline.
    in_force : shape (months ahead,), how far the option's changes hold in each month, 0..1.

    Returns
    -------
    Shape (months ahead less simulated ones, ...), at least 0.
    """
    return np.maximum(extrapolate(own, baseline, in_force), 0.0)


def extrapolate(own: FloatArray, baseline: FloatArray, in_force: FloatArray) -> FloatArray:
    """Return `rates_ahead` for amounts that may be negative."""
    simulated = len(own)
    lately, later = in_force[max(simulated - LATELY, 0) : simulated].mean(), in_force[simulated:]
    difference = (own - baseline)[-LATELY:].mean(axis=0)
    known = max(lately, later.max(initial=0.0) / _MOST_GROWTH)
    times = later / known if known > 0 else np.zeros_like(later)
    usual = baseline[-MONTHS_PER_YEAR:].mean(axis=0)
    return np.asarray(usual + np.multiply.outer(times, difference))


def remembered(changed: FloatArray, noticed: float) -> FloatArray:
    """How far customers go by a change in each month: their visits tell them of it, and that it is over.

    Parameters
    ----------
    changed : shape (months,), how far the change holds, 0..1.
    noticed : part of what is new that people have taken in after a month.
    """
    felt, by_month = 0.0, []
    for share in changed.tolist():
        felt += noticed * (share - felt)
        by_month.append(felt)
    return np.array(by_month)


def _ratio(happened: FloatArray, of_all: FloatArray) -> FloatArray:
    return np.asarray(np.divide(happened, of_all, out=np.zeros_like(happened), where=of_all > 0))


def discounts(rules: MoneyRules) -> FloatArray:
    """Today's worth of 1 in each of `MONTHS_AHEAD` months."""
    month = np.arange(1, MONTHS_AHEAD + 1)
    return np.asarray((1 + rules.discount) ** (-month / MONTHS_PER_YEAR))
