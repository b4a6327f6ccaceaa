"""Kim and Nelson's sequential procedure KN, which selects the best of several options from their values."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

import numpy as np

from journeysim.language import gettext_noop, lazy_format
from journeysim.units import FloatArray


@dataclass(frozen=True)
class SelectionRule:
    """Guarantee that a selection gives, and how long it may take.

    Parameters
    ----------
    lead : smallest difference worth telling apart (delta), in units of the metric, > 0.
    alpha : largest probability of a wrong choice; above 0, below 1 - 1 / options.
    first : replications of every option from which the variances are estimated (n0); fewer than 20 do not
        tell them well enough to choose by.
    at_most : replications of an option beyond which the selection gives up its guarantee, >= ``first``.
    smallest : whether the smallest mean is best.
    """

    lead: float
    alpha: float = 0.05
    first: int = 20
    at_most: int = 500
    smallest: bool = False

    def faults(self, options: int) -> list[str]:
        """Say what is wrong with the rule for a number of options, in plain words."""
        max_alpha = 1 - 1 / max(options, 1)
        ceiling = gettext_noop("a ceiling of at least the {} first replications is needed, found {}")
        alpha = gettext_noop("an alpha above 0 and below {:.3g} is required, found {:g}")
        faults = (
            (options < 2, lazy_format("at least 2 options to choose from are required, found {}", options)),
            (not 0 < self.lead < np.inf, lazy_format("a lead above 0 is required, found {:g}", self.lead)),
            (options >= 2 and not 0 < self.alpha < max_alpha, lazy_format(alpha, max_alpha, self.alpha)),
            (
                self.first < 20,
                lazy_format("at least 20 first replications are required, found {}", self.first),
            ),
            (self.at_most < self.first, lazy_format(ceiling, self.first, self.at_most)),
        )
        return [fault for is_wrong, fault in faults if is_wrong]


class Selection:
    """A selection under way: takes replications in order and says which options are out.

    Parameters
    ----------
    options : number of options, >= 2; an option is known by its number, from 0.
    rule : without `SelectionRule.faults`.

    Notes
    -----
    Option i is out after replication r where its mean lies below that of another l that was still in by more
    than W = max(0, lead / (2 r) (h² S² / lead² - r)), S² being the variance of their paired differences in
    the first replications. Once W is 0 for all pairs that are left, only options with exactly equal means
    can be left; the first of them is taken. Pairs that never differ have no variance and are told apart by
    nothing, so they do not prolong a selection.

    The probability of a correct selection holds for normal, independent replications.

    References
    ----------
    Kim & Nelson (2001), A fully sequential procedure for indifference-zone selection in simulation, ACM
    TOMACS 11(3): h² = 2 eta (n0 - 1) with c = 1, and eta solves g(eta) = alpha / (k - 1), the bound that
    holds whether or not options share their luck.
    """

    replications: int
    """Taken so far."""
    standing: tuple[int, ...]
    """Options that are still in, ascending."""
    eliminated_at: dict[int, int]
    """Replications after which each option that is out went out, in that order."""

    def __init__(self, options: int, rule: SelectionRule) -> None:
        self.rule = rule
        self.replications = 0
        self.standing = tuple(range(options))
        self.eliminated_at = {}
        self._excluded: Collection[int] = ()
        self._sums = np.zeros(options)
        self._first_stage: list[FloatArray] = []
        self._horizons = np.full((options, options), np.inf)
        """h² S² / lead² of every pair: replications from which on W is 0; not known before the first ones."""

    @property
    def counts(self) -> tuple[int, ...]:
        """Replications of each option that the selection has used."""
        return tuple(self.eliminated_at.get(option, self.replications) for option in range(len(self._sums)))

    @property
    def means(self) -> FloatArray:
        """Mean of each option over the replications used; shape (options,)."""
        means = self._sums / self.counts
        return -means if self.rule.smallest else means

    @property
    def settled(self) -> bool:
        """Whether the selection has ended with its guarantee."""
        return len(self.standing) == 1 or self.replications > self._max_horizon

    @property
    def finished(self) -> bool:
        """Whether no more replications are wanted: it is settled, or they are all used up."""
        return self.settled or self.replications >= self.rule.at_most

    @property
    def last_replication(self) -> int:
        """Replications after which it ends at the latest."""
        if self.finished:
            return self.replications
        return int(min(np.floor(self._max_horizon) + 1, self.rule.at_most))

    @property
    def best(self) -> int:
        """Option with the best mean among those still in; of equal ones the first."""
        return max(self.standing, key=lambda option: float(self._sums[option]))

    @property
    def equals(self) -> tuple[int, ...]:
        """Options that have exactly the mean of `best`; none until the selection is settled."""
        best, sums = self.best, self._sums
        return tuple(i for i in self.standing if self.settled and i != best and sums[i] == sums[best])

    def exclude(self, options: Collection[int]) -> None:
        """Put some options, but not all, out after the first replications, whatever their values."""
        self._excluded = options

    def take(self, values: FloatArray) -> None:
        """Take the next replication of a selection that is not finished.

        Parameters
        ----------
        values : shape (options,), finite for every option that is still in; others are not looked at.
        """
        standing = list(self.standing)
        signed = -values[standing] if self.rule.smallest else values[standing]
        self._sums[standing] += signed
        self.replications += 1
        if self.replications <= self.rule.first:
            self._first_stage.append(signed)
        if self.replications == self.rule.first:
            self._horizons = self._compute_pair_horizons(np.array(self._first_stage))
            self.eliminated_at |= dict.fromkeys(self._excluded, self.replications)
            self.standing = tuple(option for option in self.standing if option not in self._excluded)
        if self.replications >= self.rule.first:
            self._screen()

    def _compute_pair_horizons(self, first: FloatArray) -> FloatArray:
        options, lead = first.shape[1], self.rule.lead
        eta = ((2 * self.rule.alpha / (options - 1)) ** (-2 / (len(first) - 1)) - 1) / 2
        variances = (first[:, :, None] - first[:, None, :]).var(axis=0, ddof=1)
        with np.errstate(over="ignore"):
            return np.asarray(2 * eta * (len(first) - 1) * (variances / lead / lead))

    def _screen(self) -> None:
        """Put out the options that lie too far behind another."""
        standing, count = np.array(self.standing), self.replications
        means = self._sums[standing] / count
        left = self._horizons[np.ix_(standing, standing)] - count
        allowed = np.maximum(0.0, self.rule.lead / (2 * count) * left)
        is_out = (means[:, None] < means[None, :] - allowed).any(axis=1)
        self.eliminated_at |= dict.fromkeys(standing[is_out].tolist(), count)
        self.standing = tuple(standing[~is_out].tolist())

    @property
    def _max_horizon(self) -> float:
        """Replications from which on W is 0 for all pairs that are left."""
        return float(self._horizons[np.ix_(self.standing, self.standing)].max())
