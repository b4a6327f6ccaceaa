"""The distribution of an option's gain across a market's replications, and its most influential parameter.

Each replication samples its own values of the uncertain parameters. The spread of the gains therefore
reflects both Monte Carlo noise and parameter uncertainty.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final, Literal, NamedTuple

import numpy as np

from journeysim.compiled import two_sided_p
from journeysim.errors import format_shell_command
from journeysim.language import gettext_noop
from journeysim.market.parameters.hazard_ratio import HAZARD_RATIO_NAME
from journeysim.market.parameters.survey import NEW_CUSTOMERS, RECOMMENDED, WARNED
from journeysim.market.parameters.uncertainty import (
    CHOOSING,
    HYPERCUBE_SIZE,
    PERSUASION,
    TALKING,
    SamplingMethod,
)
from journeysim.scenario.effects.sampled_parameters import list_central_parameters
from journeysim.scenario.scenario import Scenario
from journeysim.statistics import MIN_IDENTICAL_REPLICATIONS, SIGNIFICANCE_LEVEL
from journeysim.utils.deferred import pl
from journeysim.utils.units import FloatArray

PayoffVerdict = Literal[
    "pays", "probably pays", "may or may not pay", "probably does not pay", "pays on average", "does not pay"
]

_NEARLY_ALL_SHARE = 0.8
"""Threshold for "nearly all" on (count + 1) / (total + 2): 4 of 4, 7 of 8, 14 of 16 or 27 of 32."""
_RANGE_QUANTILES = (0.1, 0.9)
"""Quantiles of the 80% range."""
MIN_SAMPLES_FOR_PERCENTILES = 10
"""Replications needed for an 80% range. With fewer, none falls in the top or bottom 10%."""
MIN_SAMPLES_FOR_INFLUENCE = 2 * HYPERCUBE_SIZE
"""Replications that usually suffice to name the most influential parameter."""
_MAX_SUGGESTED_SAMPLES = 4 * HYPERCUBE_SIZE
_MIN_SAMPLES_FOR_RANKS = 10
"""Replications needed to name any parameter as influential. With fewer, ranks often correlate by chance."""


@dataclass(frozen=True)
class ParameterGuide:
    """The description of an uncertain parameter, and how a bank can measure or enter its value."""

    description: str  # plain-language description, translated when shown
    # its path under ``set`` in a scenario; empty if a command measures it or it cannot be measured
    key: str = ""
    example: str = ""  # an example value
    command: str = ""  # the command that measures it

    @property
    def setting(self) -> str:
        """Command-line text that lets the user set or measure this parameter.

        This is a ``--set`` argument, or the command that measures the parameter.
        """
        return format_shell_command(("--set", f"{self.key}={self.example}")) if self.key else self.command


NO_STAFF_PARAMETER = "nobody"
"""The name of the parameter for how customers react to being served by a machine."""

PARAMETER_GUIDES: Mapping[str, ParameterGuide] = {
    "leaving": ParameterGuide(
        gettext_noop("how many of your customers leave each year"), "behaviour.churn.annual_rate", "0.05"
    ),
    "for_service": ParameterGuide(
        gettext_noop("what share of churn is caused by poor service"),
        "behaviour.churn.for_service",
        "0.4",
    ),
    "waiting": ParameterGuide(
        gettext_noop("whether long waits or indifferent staff drive more customers away")
    ),
    HAZARD_RATIO_NAME: ParameterGuide(
        gettext_noop("how much each minute of waiting raises churn"), command="journeysim fit-churn"
    ),
    "margin": ParameterGuide(
        gettext_noop("how much margin a customer brings in a year"),
        "segments.{segment}.margin_per_year",
        "500",
    ),
    "acquisition": ParameterGuide(
        gettext_noop("how many times more it costs to acquire a customer than to retain one for a year"),
        "behaviour.money.acquisition_cost_ratio",
        "6",
    ),
    "served": ParameterGuide(gettext_noop("how much harm is done when a customer leaves unserved")),
    "memory": ParameterGuide(gettext_noop("how long customers remember a visit")),
    "perception": ParameterGuide(gettext_noop("how long a wait feels")),
    PERSUASION: ParameterGuide(gettext_noop("how strongly word of mouth influences people")),
    TALKING: ParameterGuide(gettext_noop("how much customers talk about their visits")),
    CHOOSING: ParameterGuide(gettext_noop("how much reputation counts when people choose a bank")),
    RECOMMENDED: ParameterGuide(gettext_noop("how many customers recommend us")),
    WARNED: ParameterGuide(gettext_noop("how many customers warn others against us")),
    NEW_CUSTOMERS: ParameterGuide(gettext_noop("how many new customers come by recommendation")),
    NO_STAFF_PARAMETER: ParameterGuide(gettext_noop("how customers feel about self-service without staff")),
    "satisfaction": ParameterGuide(gettext_noop("how much longer satisfied customers stay")),
    "recovery": ParameterGuide(gettext_noop("how much it helps to resolve a complaint")),
    "arrivals": ParameterGuide(gettext_noop("how many customers arrive"), command="journeysim fit"),
    "service": ParameterGuide(gettext_noop("how long a service takes"), command="journeysim fit"),
    "offer": ParameterGuide(gettext_noop("how much prices and distances matter to customers")),
}
"""Guides to the uncertain parameters, keyed by the names that the presets use."""


def get_parameter_guide(scenario: Scenario, name: str) -> ParameterGuide:
    """Return a description of an uncertain parameter and of how to measure it.

    A parameter that the user defined gets a generic guide.
    """
    guide = PARAMETER_GUIDES.get(name)
    if guide is None:
        path = next(iter(scenario.behaviour.behaviour.parameter_sampling[name]))
        return ParameterGuide(name, f"behaviour.{path}", "NUMBER")
    segment = next(iter(scenario.baseline_option.journey.segments))
    return replace(guide, key=guide.key.format(segment=segment))


def read_uncertain_values(scenario: Scenario, samples: pl.DataFrame) -> dict[str, FloatArray]:
    """Return the simulated values of each uncertain parameter: its samples, or its one central value."""
    central = {
        each.name: list(each.compute_means().values())[:1] for each in list_central_parameters(scenario)
    }
    return {name: np.array(values) for name, values in (central | samples.to_dict(as_series=False)).items()}


def affects_only_money(paths: Iterable[str]) -> bool:
    """Return whether the given parameters are all financial, with no effect on customer behaviour."""
    return all(path.startswith(("money.", "map.margin")) for path in paths)


class Spread(NamedTuple):
    """The mean of a result and its range across replications."""

    mean: float
    low: float
    high: float

    @property
    def is_sure(self) -> bool:
        """Whether the whole range lies on one side of zero."""
        return self.low * self.high > 0

    def round_to_precision(self) -> Spread:
        """Return the figures without the digits that the range shows to be unknown.

        The largest keeps two digits, or three if the range is narrow. For example, 129 between 73 and 199
        becomes 130 between 70 and 200. A figure that would vanish keeps its first digit.
        """
        if not all(map(math.isfinite, self)):
            return self
        return Spread(*(round(figure, self.choose_digits(figure)) for figure in self))

    def round_to_step(self, step: int, mean: float | None = None) -> Spread:
        """Return `round_to_precision` with the mean at a multiple of ``step``, by default the nearest."""
        mean = round(self.mean / step, 0) * step if mean is None else mean
        middle, low, high = self.round_to_precision()
        if low == high == middle:
            return Spread(mean, mean, mean)
        if self.low <= self.mean <= self.high:  # rounding must not push the mean out of its range
            low = min(low, mean)
            high = max(high, mean)
        return Spread(mean, low, high)

    def choose_digits(self, figure: float) -> int:
        """Return the second argument of `round` with which `round_to_precision` rounds one of the figures."""
        largest = max(map(abs, self))
        step = max(min((self.high - self.low) / 3, largest / 10), largest / 100, 1.0)
        return -math.floor(math.log10(min(step, max(abs(figure), 1.0))))


@dataclass(frozen=True)
class GainDistribution:
    """The distribution of a what-if option's gain over the baseline across replications.

    The replications are those of a market simulation.
    """

    gains: FloatArray  # shape (replications,), option minus baseline
    is_significant: bool = False  # whether the mean gain differs significantly from 0
    most_influential: str | None = None  # the uncertain parameter that explains most, if one clearly does
    # whether only money changes, with customer numbers and satisfaction equal in every replication
    is_money_only: bool = False
    explained_share: float = 0.0  # of the variance of the ranks of the gains, by ``most_influential``
    sampling: SamplingMethod = "spread"  # how the replications sampled the uncertain parameters

    @property
    def sample_count(self) -> int:
        """The number of independent simulation runs behind the estimate."""
        return self.gains.size

    @property
    def win_count(self) -> int:
        """The number of replications in which the option is better than the baseline."""
        return int((self.gains > 0).sum())

    @property
    def loss_count(self) -> int:
        """The number of replications in which the option is worse than the baseline."""
        return int((self.gains < 0).sum())

    @property
    def mean(self) -> float:
        """The option's mean gain over the baseline across replications."""
        return float(self.gains.mean())

    @property
    def percentiles(self) -> tuple[float, float]:
        """The 10th and 90th percentiles of an option's gain over the baseline.

        The k-th of n gains counts as the quantile (k - 1/2) / n in a Latin hypercube, which takes one sample
        from the middle of each stratum. Among independent replications it counts as k / (n + 1), the chance
        that a further one falls below it.
        """
        method: Final = "hazen" if self.sampling == "spread" else "weibull"
        low, high = np.quantile(self.gains, _RANGE_QUANTILES, method=method)
        return float(low), float(high)

    @property
    def range(self) -> tuple[float, float]:
        """The uncertainty range to report for a what-if option's gain over the baseline.

        This is the 80% range, or minimum to maximum for small samples.
        """
        if self.sample_count >= MIN_SAMPLES_FOR_PERCENTILES:
            return self.percentiles
        return float(self.gains.min()), float(self.gains.max())

    @property
    def spread(self) -> Spread:
        """The mean gain and its `range`."""
        return Spread(self.mean, *self.range)

    @property
    def is_clear(self) -> bool:
        """Whether the mean gain or loss is more than chance."""
        return self.is_significant or bool(self.pays_off)

    @property
    def pays_off(self) -> bool | None:
        """Whether a what-if option pays off, or None if the simulations are inconclusive.

        True means that the option can be recommended, and False that it can be ruled out.

        An option pays off if its mean gain is positive and either significant, or positive in nearly all
        replications and too often to be chance (a sign test, which a few very large gains cannot upset).
        Ruling it out requires a significant loss in nearly all of a full Latin hypercube of parameter
        samples, because many options lose a little in most samples and gain a lot in a few that a small run
        may miss. As a result, further replications rarely reverse the answer. The hypercube is not required
        for an option that affects only money, such as a pay rise, since it loses the same in every sample,
        nor with central values, which leave no samples to miss.
        """
        as_lucky = sum(math.comb(self.sample_count, n) for n in range(self.win_count, self.sample_count + 1))
        is_consistent = (
            self._is_nearly_all(self.win_count) and 2 * as_lucky / 2**self.sample_count < SIGNIFICANCE_LEVEL
        )
        if self.mean > 0 and (self.is_significant or is_consistent):
            return True
        is_loss = self.mean < 0 and self.is_significant and self._is_nearly_all(self.loss_count)
        return False if is_loss and (not self._lacks_samples or self.is_money_only) else None

    @property
    def verdict(self) -> PayoffVerdict | None:
        """A rating of how likely a what-if option is to pay off, as reported in the JSON output.

        It is None with less than a full Latin hypercube of replications.
        """
        return self.display_verdict if self.sample_count >= HYPERCUBE_SIZE else None

    @property
    def display_verdict(self) -> PayoffVerdict | None:
        """A rating of how likely a what-if option is to pay off, or None with too few replications.

        The sample is too small if it is tiny, or if it is less than a full Latin hypercube and nearly all its
        replications show a loss.
        """
        if self.sample_count < MIN_IDENTICAL_REPLICATIONS:
            return None
        if self.pays_off is None:
            is_loss = self._lacks_samples and self._is_nearly_all(self.loss_count)
            return None if is_loss else "may or may not pay"
        if not self.pays_off:
            return "probably does not pay"
        if not self._is_nearly_all(self.win_count):
            return "pays on average"
        return "pays" if self.is_significant else "probably pays"

    @property
    def samples_needed(self) -> int | None:
        """The estimated number of replications needed to tell whether the mean gain is positive.

        It is None if that is already clear, or if the number is infeasible.
        """
        if self.sample_count < HYPERCUBE_SIZE:
            return HYPERCUBE_SIZE
        if self.is_significant:
            return None
        errors = 2 * float(self.gains.std(ddof=1)) / max(abs(self.mean), 1e-9)
        needed = HYPERCUBE_SIZE * math.ceil(max(errors**2, self.sample_count + 1) / HYPERCUBE_SIZE)
        return needed if needed <= _MAX_SUGGESTED_SAMPLES else None

    @property
    def _lacks_samples(self) -> bool:
        return self.sample_count < HYPERCUBE_SIZE and self.sampling != "central"

    def _is_nearly_all(self, count: int) -> bool:
        return (count + 1) / (self.sample_count + 2) >= _NEARLY_ALL_SHARE


def round_amount(amount: float, width: float = 0.0) -> float:
    """Round an amount to three digits, or to fewer if its confidence interval is this wide."""
    half = width / 2 if width > 0 else 0.0
    return Spread(amount, amount - half, amount + half).round_to_precision().mean


def summarise_gains(
    gains: FloatArray,
    parameter_samples: pl.DataFrame,
    *,
    is_significant: bool,
    is_money_only: bool = False,
    sampling: SamplingMethod = "spread",
) -> GainDistribution:
    """Summarise an option's gains and find the uncertain parameter that influences them most.

    Parameters
    ----------
    gains : shape (replications,).
    parameter_samples : the parameter values of each replication; see `Run.worlds`.
    is_significant, is_money_only, sampling : see `GainDistribution`.
    """
    name, share = _find_most_influential(gains, parameter_samples)
    return GainDistribution(gains, is_significant, name, is_money_only, share, sampling)


def _find_most_influential(gains: FloatArray, parameter_samples: pl.DataFrame) -> tuple[str | None, float]:
    """Return the parameter with the strongest rank correlation with the gains, and its adjusted R squared.

    One of many parameters would correlate by chance, so the correlation must be significant with Bonferroni's
    correction. Otherwise the name is None.
    """
    names = [name for name in parameter_samples.columns if name != "replication"]
    if not names or gains.size < _MIN_SAMPLES_FOR_RANKS or not np.ptp(gains) > 0:
        return None, 0.0
    explained, best = max(
        (_compute_rank_correlation(parameter_samples[name].to_numpy(), gains) ** 2, name) for name in names
    )
    degrees_of_freedom = gains.size - 2
    t = math.sqrt(explained * degrees_of_freedom / max(1 - explained, 1e-12))
    if two_sided_p(t, degrees_of_freedom) * len(names) >= SIGNIFICANCE_LEVEL:
        return None, 0.0
    return best, 1 - (1 - explained) * (gains.size - 1) / degrees_of_freedom


def _compute_rank_correlation(x: FloatArray, y: FloatArray) -> float:
    ranks = np.argsort(np.argsort(np.array([x, y]), axis=1, kind="stable"), axis=1, kind="stable")
    x_rank, y_rank = ranks - ranks.mean(axis=1, keepdims=True)
    return float(x_rank @ y_rank / np.sqrt((x_rank @ x_rank) * (y_rank @ y_rank)))
