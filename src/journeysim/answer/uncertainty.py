"""What a run of a market says of plausible worlds: in how many an option pays, and what would tell most.

Each replication is a world of its own. So the gains of an option over them hold luck and ignorance.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Literal

import numpy as np
import polars as pl

from journeysim.compiled import two_sided_p
from journeysim.errors import format_shell_command
from journeysim.language import gettext_noop
from journeysim.market import HYPERCUBE_SIZE
from journeysim.scenario import Scenario
from journeysim.statistics import MIN_IDENTICAL_REPLICATIONS, SIGNIFICANCE_LEVEL
from journeysim.units import FloatArray

PayoffVerdict = Literal[
    "pays", "probably pays", "may or may not pay", "probably does not pay", "pays on average"
]

_NEARLY_ALL_SHARE = 0.8
"""Share of the worlds, with one more counted on either side: 4 of 4, 7 of 8, 14 of 16, 27 of 32."""
_RANGE_QUANTILES = (0.1, 0.9)
"""Quantiles of the 80% range."""
MIN_SAMPLES_FOR_PERCENTILES = 10
"""Simulations needed for an 80% range; with fewer, no simulation lies in the outer tenths."""
MIN_SAMPLES_FOR_INFLUENCE = 2 * HYPERCUBE_SIZE
"""Worlds from which on the number that tells most is named; with fewer it has to stand out."""
_MAX_SUGGESTED_SAMPLES = 4 * HYPERCUBE_SIZE
_MIN_SAMPLES_FOR_RANKS = 10
"""Worlds with which a number can stand out: the ranks of fewer go together too often by chance."""
_DOMINANT_VARIANCE_SHARE = 0.5
"""Share of the variance of ranks that a number explains in which most of the doubt lies."""


@dataclass(frozen=True)
class ParameterGuide:
    """A number that nobody knows, and how a bank can find it out."""

    description: str  # the number in words, to be translated
    # where it is entered in a scenario, below ``set``; empty where it is measured, or nobody can know
    # it
    key: str = ""
    example: str = ""  # a value for it
    command: str = ""  # measures it

    @property
    def setting(self) -> str:
        """What to add to a command, so that it can be copied, or the command that measures it."""
        return format_shell_command(("--set", f"{self.key}={self.example}")) if self.key else self.command


NO_STAFF_PARAMETER = "nobody"
"""How customers take it that a machine serves them."""

PARAMETER_GUIDES: Mapping[str, ParameterGuide] = {
    "leaving": ParameterGuide(
        gettext_noop("how many customers leave you in a year"), "behaviour.leaving.per_year", "0.05"
    ),
    "for_service": ParameterGuide(
        gettext_noop("how many of those who leave do so because of the service"),
        "behaviour.leaving.for_service",
        "0.4",
    ),
    "waiting": ParameterGuide(
        gettext_noop("whether it is waits or indifferent staff that drive customers away")
    ),
    "margin": ParameterGuide(
        gettext_noop("what a customer brings in a year"), "segments.{segment}.margin_per_year", "500"
    ),
    "acquisition": ParameterGuide(
        gettext_noop("how many times more it costs to win a customer than to keep one for a year"),
        "behaviour.money.acquisition",
        "6",
    ),
    "served": ParameterGuide(gettext_noop("what it costs when somebody leaves without being served")),
    "memory": ParameterGuide(gettext_noop("how long customers remember a visit")),
    "perception": ParameterGuide(gettext_noop("how long a wait feels")),
    "word_of_mouth": ParameterGuide(gettext_noop("how much people listen to each other")),
    NO_STAFF_PARAMETER: ParameterGuide(gettext_noop("how customers feel about having nobody to talk to")),
    "satisfaction": ParameterGuide(gettext_noop("how much longer satisfied customers stay")),
    "recovery": ParameterGuide(gettext_noop("how much it helps to answer a complaint")),
    "arrivals": ParameterGuide(gettext_noop("how many customers come"), command="journeysim fit"),
    "service": ParameterGuide(gettext_noop("how long a service takes"), command="journeysim fit"),
    "offer": ParameterGuide(gettext_noop("how much prices and distances matter to customers")),
}
"""By the names that the presets give them."""


def get_parameter_guide(scenario: Scenario, name: str) -> ParameterGuide:
    """How a bank can find out a number that was drawn."""
    guide = PARAMETER_GUIDES.get(name)
    if guide is None:
        path = next(iter(scenario.behaviour.behaviour.worlds[name]))
        return ParameterGuide(name, f"behaviour.{path}", "NUMBER")
    segment = next(iter(scenario.baseline_option.journey.segments))
    return replace(guide, key=guide.key.format(segment=segment))


def affects_only_money(paths: Iterable[str]) -> bool:
    """Whether numbers price customers and move none of them."""
    return all(path.startswith(("money.", "map.margin")) for path in paths)


@dataclass(frozen=True)
class GainDistribution:
    """How an option does against the baseline, world by world."""

    gains: FloatArray  # shape (worlds,), the option less the baseline
    is_significant: bool = False  # whether the mean gain is above or below 0 beyond chance
    # name of the unknown that tells most; None where none stands out. One that no bank can look up only
    # where most of the doubt lies in it.
    most_influential: str | None = None
    # whether customers are as many and as satisfied in each of the worlds: only money changes
    is_money_only: bool = False

    @property
    def sample_count(self) -> int:
        """Number of them."""
        return self.gains.size

    @property
    def win_count(self) -> int:
        """Worlds in which the option is ahead."""
        return int((self.gains > 0).sum())

    @property
    def loss_count(self) -> int:
        """Worlds in which the option is behind."""
        return int((self.gains < 0).sum())

    @property
    def mean(self) -> float:
        """Mean gain."""
        return float(self.gains.mean())

    @property
    def percentiles(self) -> tuple[float, float]:
        """The 10th and the 90th percentile of the gains."""
        low, high = np.quantile(self.gains, _RANGE_QUANTILES)
        return float(low), float(high)

    @property
    def range(self) -> tuple[float, float]:
        """The range that the answer shows: the 80% range, or minimum and maximum of few simulations."""
        if self.sample_count >= MIN_SAMPLES_FOR_PERCENTILES:
            return self.percentiles
        return float(self.gains.min()), float(self.gains.max())

    @property
    def pays_off(self) -> bool | None:
        """Whether the option can be recommended, or ruled out; None where these worlds leave that open.

        It pays if it gains on average beyond chance, or if it is ahead in nearly all worlds. To rule it out
        takes both, the other way round, and worlds that are spread evenly: many an option loses a little in
        most worlds and gains much in a few, which may be missing. So other worlds hardly ever turn one answer
        into the other. What moves no customer, such as double pay, loses the same in any world.
        """
        if self.mean > 0 and (self.is_significant or self._is_nearly_all(self.win_count)):
            return True
        is_loss = self.mean < 0 and self.is_significant and self._is_nearly_all(self.loss_count)
        return False if is_loss and (self.sample_count >= HYPERCUBE_SIZE or self.is_money_only) else None

    @property
    def verdict(self) -> PayoffVerdict | None:
        """The same by degrees; None with fewer worlds than can be spread evenly."""
        return self.display_verdict if self.sample_count >= HYPERCUBE_SIZE else None

    @property
    def display_verdict(self) -> PayoffVerdict | None:
        """The same for people; None where there are hardly any worlds, or few that agree in a loss."""
        if self.sample_count < MIN_IDENTICAL_REPLICATIONS:
            return None
        if self.pays_off is None:
            is_loss = self.sample_count < HYPERCUBE_SIZE and self._is_nearly_all(self.loss_count)
            return None if is_loss else "may or may not pay"
        if not self.pays_off:
            return "probably does not pay"
        if not self._is_nearly_all(self.win_count):
            return "pays on average"
        return "pays" if self.is_significant else "probably pays"

    @property
    def samples_needed(self) -> int | None:
        """Worlds that may show whether the mean is chance; None where that is known or takes too many."""
        if self.sample_count < HYPERCUBE_SIZE:
            return HYPERCUBE_SIZE
        if self.is_significant:
            return None
        errors = 2 * float(self.gains.std(ddof=1)) / max(abs(self.mean), 1e-9)
        needed = HYPERCUBE_SIZE * math.ceil(max(errors**2, self.sample_count + 1) / HYPERCUBE_SIZE)
        return needed if needed <= _MAX_SUGGESTED_SAMPLES else None

    def _is_nearly_all(self, count: int) -> bool:
        return (count + 1) / (self.sample_count + 2) >= _NEARLY_ALL_SHARE


def summarise_gains(
    gains: FloatArray, parameter_samples: pl.DataFrame, *, is_significant: bool, is_money_only: bool = False
) -> GainDistribution:
    """Sum up the gains of an option.

    Parameters
    ----------
    gains : shape (replications,).
    parameter_samples : what each replication drew, see `Run.worlds`.
    is_significant, is_money_only : as of `GainDistribution`.
    """
    return GainDistribution(
        gains, is_significant, _find_most_influential(gains, parameter_samples), is_money_only
    )


def _find_most_influential(gains: FloatArray, parameter_samples: pl.DataFrame) -> str | None:
    """The unknown with which the gains go most.

    With few worlds the best of many seems to matter by chance: it then has to stand out among all of them.
    """
    names = [name for name in parameter_samples.columns if name != "replication"]
    if gains.size < _MIN_SAMPLES_FOR_RANKS or not np.ptp(gains) > 0:
        return None
    explained = {
        name: _compute_rank_correlation(parameter_samples[name].to_numpy(), gains) ** 2 for name in names
    }
    candidates = [
        name for name in names if _is_measurable(name) or explained[name] > _DOMINANT_VARIANCE_SHARE
    ]
    if not candidates:
        return None
    best = max(candidates, key=lambda name: explained[name])
    degrees_of_freedom = gains.size - 2
    t = math.sqrt(explained[best] * degrees_of_freedom / max(1 - explained[best], 1e-12))
    test_count = 1 if gains.size >= MIN_SAMPLES_FOR_INFLUENCE else len(names)
    return best if two_sided_p(t, degrees_of_freedom) * test_count < SIGNIFICANCE_LEVEL else None


def _is_measurable(name: str) -> bool:
    """Whether a bank can look a number up; one of somebody's own behaviour can be entered."""
    return name not in PARAMETER_GUIDES or PARAMETER_GUIDES[name].setting != ""


def _compute_rank_correlation(x: FloatArray, y: FloatArray) -> float:
    ranks = np.argsort(np.argsort(np.array([x, y]), axis=1, kind="stable"), axis=1, kind="stable")
    x_rank, y_rank = ranks - ranks.mean(axis=1, keepdims=True)
    return float(x_rank @ y_rank / np.sqrt((x_rank @ x_rank) * (y_rank @ y_rank)))
