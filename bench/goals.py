"""Goals of a benchmark's results: which are met and which are missed."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from bench.scaling import MAX_TIME_RATIO

MAX_SD = 35_000
"""The largest standard deviation of an NPV difference in lunch-hour, in its currency."""


@dataclass(frozen=True)
class BenchmarkGoal:
    """A number that was measured, and the least or the most that it should be."""

    what: str
    measured: float
    target: float
    unit: str
    is_minimum: bool = False

    @property
    def shortfall(self) -> float:
        """By which share it is missed; 0 or less where it is met."""
        missing = self.target - self.measured if self.is_minimum else self.measured - self.target
        return missing / self.target

    @property
    def text(self) -> str:
        """What is wanted."""
        least = "least" if self.is_minimum else "most"
        measured = f"{self.measured:,.0f}" if self.measured >= 100 else f"{self.measured:.3g}"
        return f"{self.what}: at {least} {self.target:,.10g} {self.unit}, measured {measured}"


def list_goals(results: dict[str, Any]) -> Iterator[BenchmarkGoal]:
    """The goals that results were held to."""
    for target in results["targets"]:
        yield BenchmarkGoal(
            target["what"], target["times"], target["wanted"], "times textbook SimPy", is_minimum=True
        )
    for rule in results.get("own_rules", []):
        yield BenchmarkGoal(rule["what"], rule["times"], rule["most"], "times as long")
    for run in results["runs"]:
        yield BenchmarkGoal(run["what"], run["customers"], run["most"], "customers of textbook SimPy")
    for scaled in results.get("scaling", []):
        times = scaled["seconds_of_more"] / scaled["seconds"]
        yield BenchmarkGoal(f"8 times as many {scaled['what']}", times, MAX_TIME_RATIO, "times as long")


def find_noisy_options(results: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the rows of lunch-hour's options that miss `MAX_SD`, in the results of `bench.precision`."""
    return [row for row in results["noise"] if row["scenario"] == "lunch-hour" and row["now"]["sd"] > MAX_SD]
