"""How much longer the simulation takes with an analyst's own rules."""

from __future__ import annotations

import statistics
import time
from dataclasses import dataclass
from datetime import date

from bench.models import Bank
from bench.own import TARGET_WAIT_MIN
from journeysim.branch import OwnRules, VisitSoFar, list_open_days, simulate_replication

DAYS = 60


class EveryService(OwnRules):
    """Asked at every service, and leaves it to the map."""

    def service_min(self, visit: VisitSoFar, touchpoint: str) -> None:
        """Say nothing."""


class OneTouchpoint(EveryService):
    """Likewise where a quarter of the customers come."""

    asked_at = ("adviser",)


@dataclass(frozen=True)
class Ruled:
    """Processor time with a rule, in multiples of that without, and how many these may be."""

    what: str
    times: float
    most: float


def measure_rules(bank: Bank, repeats: int = 9) -> list[Ruled]:
    """Measure model B with a rule at every service, and with one at a single touchpoint."""
    _seconds(bank, EveryService())

    def times(rules: OwnRules) -> float:
        return statistics.median(_seconds(bank, rules) / _seconds(bank, None) for _ in range(repeats))

    return [
        Ruled("a rule at every service", times(EveryService()), 5.0),
        Ruled("a rule at one touchpoint", times(OneTouchpoint()), 1.5),
    ]


def print_rules(measured: list[Ruled]) -> None:
    """Print each ratio, and MISSED beside those that are too high."""
    print(f"\nOwn rules{'times as long':>51}{'at most':>9}")
    for rule in measured:
        verdict = "" if rule.times <= rule.most else "   MISSED"
        print(f"{rule.what:46}{rule.times:14.2f}{rule.most:9.1f}{verdict}")


def _seconds(bank: Bank, rules: OwnRules | None) -> float:
    days = list_open_days(bank.journey, date(2027, 1, 4), DAYS)
    start = time.process_time()
    simulate_replication(
        bank.journey, days, seed=1, replication=0, target_wait_min=TARGET_WAIT_MIN, rules=rules
    )
    return time.process_time() - start
