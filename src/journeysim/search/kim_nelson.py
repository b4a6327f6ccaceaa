"""Kim and Nelson's fully sequential procedure (KN) for selecting the option with the best mean."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

import numpy as np

from journeysim.language import gettext_noop, lazy_format
from journeysim.scenario.file_format import MAX_ADDED_REPLICATIONS
from journeysim.utils.units import FloatArray

MIN_FIRST_STAGE = 20
"""The fewest initial replications, unless each is a year."""


@dataclass(frozen=True)
class SelectionRule:
    """The required precision and the replication limits for selecting the best option.

    Parameters
    ----------
    lead : the indifference zone (delta), the smallest difference worth detecting, in units of the metric, >
        0.
    alpha : the maximum probability of an incorrect selection, above 0 and below 1 - 1 / options.
    first : the first-stage replications per option (n0), from which the variances are estimated. At least 20
        are needed for a reliable estimate, or 5 if each is a year.
    at_most : the replications per option after which the selection stops without its guarantee, >= ``first``.
    smallest : whether the smallest mean is best.
    """

    lead: float
    alpha: float = 0.05
    first: int = MIN_FIRST_STAGE
    at_most: int = MAX_ADDED_REPLICATIONS
    smallest: bool = False

    def faults(self, options: int, min_first: int = MIN_FIRST_STAGE) -> list[str]:
        """Return an error message for each invalid setting of the procedure that selects the best option.

        ``options`` is the number of what-if options, and ``min_first`` the fewest initial replications.
        """
        max_alpha = 1 - 1 / max(options, 1)
        shown_alpha = np.floor(round(1000 * max_alpha, 6)) / 1000
        ceiling = gettext_noop(
            "the maximum number of replications must be at least the {} initial replications, found {}"
        )
        alpha = gettext_noop("an alpha above 0 and below {:.3g} is required, found {:g}")
        faults = (
            (options < 2, lazy_format("at least 2 options to choose from are required, found {}", options)),
            (not 0 < self.lead < np.inf, lazy_format("a lead above 0 is required, found {:g}", self.lead)),
            (options >= 2 and not 0 < self.alpha < max_alpha, lazy_format(alpha, shown_alpha, self.alpha)),
            (
                self.first < min_first,
                lazy_format("at least {} initial replications are required, found {}", min_first, self.first),
            ),
            (self.at_most < self.first, lazy_format(ceiling, self.first, self.at_most)),
        )
        return [fault for is_wrong, fault in faults if is_wrong]


class Selection:
    """The state of a Kim-Nelson procedure that selects the best option by eliminating worse ones.

    The procedure takes one replication at a time.

    Parameters
    ----------
    options : the number of options, >= 2. Options are identified by their index, starting at 0.
    rule : the settings, which must have no `SelectionRule.faults`.

    Notes
    -----
    After replication r, an option is eliminated if its mean is below that of another surviving option by more
    than W = max(0, lead / (2 r) (h² S² / lead² - r)), where S² is the variance of their paired differences in
    the first stage. Once W is 0 for all surviving pairs, the survivors have exactly equal means, and the
    first is selected. Two options that never differ have zero variance, so they do not prolong the selection.

    The probability of correct selection holds for independent, normally distributed replications.

    References
    ----------
    Kim & Nelson (2001), A fully sequential procedure for indifference-zone selection in simulation, ACM
    TOMACS 11(3): h² = 2 eta (n0 - 1) with c = 1, and eta solves g(eta) = alpha / (k - 1), the bound that
    holds with or without common random numbers.
    """

    replications: int
    """The number of replications taken so far."""
    standing: tuple[int, ...]
    """The indices of the surviving options, in ascending order."""
    eliminated_at: dict[int, int]
    """The replication after which each eliminated option dropped out, in order of elimination."""

    def __init__(self, options: int, rule: SelectionRule) -> None:
        self.rule = rule
        self.replications = 0
        self.standing = tuple(range(options))
        self.eliminated_at = {}
        self._excluded: Collection[int] = ()
        self._sums = np.zeros(options)
        self._first_stage: list[FloatArray] = []
        self._horizons = np.full((options, options), np.inf)
        """The replication count h² S² / lead² at which each pair's W reaches 0 (infinite at first)."""

    @property
    def counts(self) -> tuple[int, ...]:
        """The number of replications used for each what-if option."""
        return tuple(self.eliminated_at.get(option, self.replications) for option in range(len(self._sums)))

    @property
    def means(self) -> FloatArray:
        """The mean result of each what-if option over its replications, as a 1-D array."""
        means = self._sums / self.counts
        return -means if self.rule.smallest else means

    @property
    def settled(self) -> bool:
        """Whether the best option has been identified with the requested statistical confidence."""
        return len(self.standing) == 1 or self.replications > self._max_horizon

    @property
    def finished(self) -> bool:
        """Whether the best option has been identified or the replication limit has been reached."""
        return self.settled or self.replications >= self.rule.at_most

    @property
    def last_replication(self) -> int:
        """An upper bound on the number of replications needed to select the best what-if option."""
        if self.finished:
            return self.replications
        return int(min(np.floor(self._max_horizon) + 1, self.rule.at_most))

    @property
    def best(self) -> int:
        """The index of the best option not yet eliminated.

        Options are compared by their means, and ties go to the lowest index.
        """
        return max(self.standing, key=lambda option: float(self._sums[option]))

    @property
    def equals(self) -> tuple[int, ...]:
        """The remaining what-if options that are tied for first place.

        Empty until the selection is settled.
        """
        best, sums = self.best, self._sums
        return tuple(i for i in self.standing if self.settled and i != best and sums[i] == sums[best])

    def exclude(self, options: Collection[int]) -> None:
        """Exclude the given options from being selected as the best.

        They are dropped after the initial replications. At least one option must remain.
        """
        self._excluded = options

    def take(self, values: FloatArray) -> None:
        """Record one replication's results and eliminate the what-if options that are clearly worse.

        Parameters
        ----------
        values : shape (options,). Values of surviving options must be finite, and the others are ignored.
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
        """Eliminate each what-if option whose mean result is too far behind that of a competitor.

        The margin is the procedure's allowance W.
        """
        standing, count = np.array(self.standing), self.replications
        means = self._sums[standing] / count
        left = self._horizons[np.ix_(standing, standing)] - count
        allowed = np.maximum(0.0, self.rule.lead / (2 * count) * left)
        is_out = (means[:, None] < means[None, :] - allowed).any(axis=1)
        self.eliminated_at |= dict.fromkeys(standing[is_out].tolist(), count)
        self.standing = tuple(standing[~is_out].tolist())

    @property
    def _max_horizon(self) -> float:
        """An upper bound on the replications needed to select the best option.

        At this number, the allowance W reaches 0 for all surviving pairs.
        """
        return float(self._horizons[np.ix_(self.standing, self.standing)].max())
