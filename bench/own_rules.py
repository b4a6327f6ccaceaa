"""How much longer the simulation takes with an analyst's own rules."""

from __future__ import annotations

import statistics
import time
from dataclasses import dataclass
from datetime import date

from bench.models import BenchmarkModel
from bench.own import TARGET_WAIT_MIN
from journeysim.branch import OwnRules, VisitSoFar, list_open_days, simulate_replication

DAYS = 60


class EveryServiceRule(OwnRules):
    """Asked at every service, and leaves it to the map."""

    def service_min(self, visit: VisitSoFar, touchpoint: str) -> None:
        """Say nothing."""


class OneTouchpointRule(EveryServiceRule):
    """Likewise where a quarter of the customers come."""

    asked_at = ("adviser",)


@dataclass(frozen=True)
class RuleOverhead:
    """Processor time with a rule, in multiples of that without, and how many these may be."""

    what: str
    times: float
    most: float


def measure_rules(bank: BenchmarkModel, repeats: int = 9) -> list[RuleOverhead]:
    """Measure model B with a rule at every service, and with one at a single touchpoint."""
    _time_replication(bank, EveryServiceRule())

    def measure_ratio(rules: OwnRules) -> float:
        return statistics.median(
            _time_replication(bank, rules) / _time_replication(bank, None) for _ in range(repeats)
        )

    return [
        RuleOverhead("a rule at every service", measure_ratio(EveryServiceRule()), 5.0),
        RuleOverhead("a rule at one touchpoint", measure_ratio(OneTouchpointRule()), 1.5),
    ]


def print_rules(measured: list[RuleOverhead]) -> None:
    """Print each ratio, and MISSED beside those that are too high."""
    print(f"\nOwn rules{'times as long':>51}{'at most':>9}")
    for rule in measured:
        verdict = "" if rule.times <= rule.most else "   MISSED"
        print(f"{rule.what:46}{rule.times:14.2f}{rule.most:9.1f}{verdict}")


def _time_replication(bank: BenchmarkModel, rules: OwnRules | None) -> float:
    days = list_open_days(bank.journey, date(2027, 1, 4), DAYS)
    start = time.process_time()
    simulate_replication(
        bank.journey, days, seed=1, replication=0, target_wait_min=TARGET_WAIT_MIN, rules=rules
    )
    return time.process_time() - start
