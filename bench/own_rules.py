"""Benchmark of the slowdown caused by custom rules."""

from __future__ import annotations

import statistics
import time
from dataclasses import dataclass
from datetime import date

from bench.labels import get_label
from bench.models import BenchmarkModel
from bench.own import TARGET_WAIT_MIN
from journeysim.branch.engines.custom_rules import OwnRules, VisitSoFar
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.simulate import simulate_replication

DAYS = 60


class EveryServiceRule(OwnRules):
    """A custom rule that is called at every service and changes nothing."""

    def service_min(self, visit: VisitSoFar, touchpoint: str) -> None:
        """Return None, so that the map's service time applies."""


class OneTouchpointRule(EveryServiceRule):
    """A custom rule that is called only at the adviser, which about 25% of customers visit."""

    asked_at = ("adviser",)


@dataclass(frozen=True)
class RuleOverhead:
    """Ratio of CPU time with a custom rule to CPU time without it, and the largest acceptable ratio."""

    what: str
    times: float
    most: float


def measure_rules(bank: BenchmarkModel, repeats: int = 9) -> list[RuleOverhead]:
    """Measure the overhead on model B of a rule at every service and of a rule at one touchpoint."""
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
    """Print the overhead of each rule, marking those above their limit as MISSED."""
    print(f"\nCustom rules{'time ratio':>48}{'at most':>9}")
    for rule in measured:
        verdict = "" if rule.times <= rule.most else "   MISSED"
        print(f"{get_label(rule.what):46}{rule.times:14.2f}{rule.most:9.1f}{verdict}")


def _time_replication(bank: BenchmarkModel, rules: OwnRules | None) -> float:
    days = list_open_days(bank.journey, date(2027, 1, 4), DAYS)
    start = time.process_time()
    simulate_replication(
        bank.journey, days, seed=1, replication=0, target_wait_min=TARGET_WAIT_MIN, rules=rules
    )
    return time.process_time() - start
