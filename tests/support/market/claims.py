"""Helpers for testing the documented claims: market scenarios run in-process with individual state.

Hand-built states would test the rules, but not that customers of the shipped map ever trigger them.
"""

from __future__ import annotations

import json
import math
from contextlib import nullcontext
from dataclasses import dataclass
from pathlib import Path

import numpy as np
from scipy.special import stdtrit

from journeysim.market.money import NPV_MONTHS
from journeysim.market.parameters.uncertainty import SamplingMethod, apply_parameter_sample
from journeysim.market.projection.metrics import (
    compute_projection_metrics,
    list_metrics_of_horizon,
    list_yearly_money,
)
from journeysim.market.projection.replication import Projection, project_options
from journeysim.market.settings import MarketOption
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario
from journeysim.scenario.scenario import Scenario
from tests.conftest import ROOT
from tests.support.market.monthly_trace import Month, record_months

Z_CRITICAL = 3.29
"""Two-sided critical value of the normal distribution at the 0.1% level."""


@dataclass(frozen=True)
class Outcome:
    """The results of one option in all replications.

    Parameters
    ----------
    projected : by replication.
    found : by replication, values by scope, name, metric and month (0: the whole horizon).
    """

    projected: tuple[Projection, ...]
    found: tuple[dict[tuple[str, str, str, int], float], ...]

    def values(self, metric: str, scope: str = "all", name: str = "", month: int = 0) -> np.ndarray:
        """Return a metric's value in each replication, shape (replications,)."""
        return np.array([one[scope, name, metric, month] for one in self.found])

    def mean(self, metric: str, scope: str = "all", name: str = "", month: int = 0) -> float:
        """Return the mean of a metric over the replications."""
        return float(self.values(metric, scope, name, month).mean())

    def total(self, metric: str, scope: str = "all", name: str = "", month: int = 0) -> float:
        """Return the sum of a metric over the replications."""
        return float(self.values(metric, scope, name, month).sum())


@dataclass(frozen=True)
class Town:
    """The results of a market scenario.

    Parameters
    ----------
    watched : by replication, the individual-level trace of each month; only for a single-option scenario.
    """

    scenario: Scenario
    options: dict[str, Outcome]
    watched: tuple[tuple[Month, ...], ...] = ()

    @property
    def today(self) -> Outcome:
        """The results of the baseline option."""
        return self.options[self.scenario.baseline]

    def differences(self, option: str, metric: str, less: str | None = None) -> np.ndarray:
        """Return paired differences from the baseline or another option, shape (replications,)."""
        other = self.today if less is None else self.options[less]
        return self.options[option].values(metric) - other.values(metric)


def simulate_town(
    journey: str,
    replications: int,
    *,
    options: dict[str, object] | None = None,
    baseline: str = "Today",
    behaviour: str = "rules-of-thumb",
    parameter_sampling: SamplingMethod = "none",
    **market: object,
) -> Town:
    """Simulate a market with a shipped map; ``journey`` is its file name under journeys/."""
    document = {
        "scenario": "Claims",
        "journey": journey,
        "start_date": "2027-01-04",
        "replications": replications,
        "seed": 7,
        "market": market,
        "options": options or {"Today": {}},
        "baseline": baseline,
        "behaviour": behaviour,
    }
    text = json.dumps(document, ensure_ascii=False)
    return simulate_scenario(
        parse_scenario(text, "claims.yaml", ROOT / "journeys"), parameter_sampling=parameter_sampling
    )


def simulate_shipped_town(name: str, replications: int) -> Town:
    """Simulate a shipped scenario with fewer replications."""
    return simulate_scenario(load_scenario(Path(ROOT / "scenarios" / name)), replications)


def simulate_scenario(
    scenario: Scenario, replications: int | None = None, parameter_sampling: SamplingMethod = "none"
) -> Town:
    """Simulate every option of a market scenario in this process."""
    alternatives = [
        MarketOption(option.name, option.market, option.behaviour, option.cost_per_year)
        for option in scenario.options
        if option.market is not None
    ]
    baseline = [option.name for option in scenario.options].index(scenario.baseline)
    alone = len(alternatives) == 1
    runs: list[list[Projection]] = []
    seen: list[tuple[Month, ...]] = []
    for number in range(replications or scenario.replications):
        with record_months(alternatives[0].market.months) if alone else nullcontext(()) as months:
            run = project_options(
                apply_parameter_sample(alternatives, baseline, scenario.seed, number, parameter_sampling)[0],
                baseline,
                seed=scenario.seed,
                replication=number,
                target_wait_min=scenario.target_wait_min,
                keep_steps=alone,
            )
        runs.append(run)
        seen.append(tuple(months))
    outcomes = {}
    for number, alternative in enumerate(alternatives):
        projected = tuple(run[number] for run in runs)
        found = tuple(map(index_metrics, projected))
        outcomes[alternative.name] = Outcome(projected, found)
    return Town(scenario, outcomes, tuple(seen) if alone else ())


def index_metrics(projection: Projection) -> dict[tuple[str, str, str, int], float]:
    """Return a projection's metrics, with the NPV only if the market has enough months for it."""
    if len(projection.months) >= NPV_MONTHS:
        rows = compute_projection_metrics(projection)
    else:
        rows = [*list_metrics_of_horizon(projection), *list_yearly_money(projection)]
    return {(row.scope, row.name, row.metric, row.month): row.value for row in rows}


def assert_share(count: float, total: float, share: float) -> None:
    """Assert that a count matches a binomial proportion within sampling error."""
    assert total > 0
    assert abs(count / total - share) < Z_CRITICAL * math.sqrt(share * (1 - share) / total)


def interval(values: np.ndarray, confidence: float = 0.99) -> tuple[float, float]:
    """Return the confidence interval (99% by default) for the mean of independent values."""
    half = stdtrit(values.size - 1, (1 + confidence) / 2) * values.std(ddof=1) / math.sqrt(values.size)
    return float(values.mean() - half), float(values.mean() + half)


def assert_rises(differences: np.ndarray, by: float = 0.0) -> None:
    """Assert that the mean paired difference is significantly greater than ``by``."""
    assert interval(differences)[0] > by


def assert_falls(differences: np.ndarray, by: float = 0.0) -> None:
    """Assert that the mean paired difference is significantly less than ``-by``."""
    assert interval(differences)[1] < -by


def assert_larger(values: np.ndarray, others: np.ndarray, times: float = 1.0) -> None:
    """Assert that the mean of ``values`` significantly exceeds ``times`` the mean of ``others``."""
    error = math.sqrt(values.var() / values.size + times**2 * others.var() / others.size)
    assert values.mean() - times * others.mean() > Z_CRITICAL * error
