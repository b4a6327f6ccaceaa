"""The one-year effect of a lesson's change on customers, simulated once and saved with the lesson.

The simulation determines which guess is right, because a hand-written answer would become wrong unnoticed
when the model changes.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from math import floor, inf, log
from pathlib import Path
from statistics import fmean
from typing import Any

from journeysim.answer import run
from journeysim.answer.results import summarise_options
from journeysim.demo.lesson_loader import (
    CHANGED,
    NO_BAD_STORIES,
    PLACEHOLDER,
    TODAY,
    YEAR_METRICS,
    Lesson,
    build_year_scenario,
)
from journeysim.errors import StoppedEarly
from journeysim.files import make_folder, write_atomically
from journeysim.language import gettext_noop
from journeysim.market.dynamics.churn import BASE_REASONS
from journeysim.running import Progress
from journeysim.scenario import Scenario, compute_run_id

SAVED_YEARS_FILE = Path("data") / "years.json"
"""The cache of simulated years, relative to the lessons' folder; outdated entries are simulated again."""

PRESETS = (gettext_noop("Rules of thumb"), gettext_noop("Evidence"))
"""Display names of the shipped behaviour presets."""
RESEARCH_PRESET = "evidence"
"""The behaviour preset that is based on published research."""
_SIMILAR_RATIO_THRESHOLD = 1.25
"""Two customer counts are reported as one if their ratio is at most this value."""

Interval = tuple[float, float, float]
"""A mean and the limits of its 95% confidence interval."""


@dataclass(frozen=True)
class YearProjection:
    """The average results of the current and the changed branch after one simulated year.

    In a lesson about bad stories, both sides are the changed branch, with negative word of mouth switched off
    on the left. The difference is then the effect of the stories alone.
    """

    run: str  # run id of the simulated scenario
    replications: int  # number of replications
    # ``customers`` at the end of each month, for the left (today) and right (changed) branch
    today: Mapping[str, Sequence[float]]
    changed: Mapping[str, Sequence[float]]
    means: Mapping[str, float]  # `YEAR_METRICS` of the left branch
    # paired differences in `YEAR_METRICS`, right branch minus left
    differences: Mapping[str, Interval]
    # percentage of churn in today's branch due to each reason; empty if saved by an earlier version
    reasons: Mapping[str, float] = field(default_factory=dict)

    def evaluate_placeholder(self, placeholder: str) -> float | None:
        """Return the simulated one-year figure for a placeholder in a training lesson's text.

        The result is None if the difference between the branches is not significant.
        """
        kind, name = placeholder.split(":")
        if kind == "of_100":
            return self.reasons[name]
        mean, low, high = self.differences[name]
        if low <= 0 <= high:
            return None
        return 1 + mean / self.means[name] if kind == "ratio" else abs(mean)


def fill_year_placeholders(text: str, years: Sequence[YearProjection]) -> str | None:
    """Insert the simulated one-year figures into a training lesson's text.

    A range is shown if two sets of behaviour parameters disagree.

    A range is written as in ``590–1,200``.

    Returns
    -------
    None if any of the differences is not significant.
    """
    parts = PLACEHOLDER.split(text)
    for at in range(1, len(parts), 2):
        numbers = [year.evaluate_placeholder(parts[at]) for year in years]
        known = [number for number in numbers if number is not None]
        if len(known) < len(numbers):
            return None
        ends = (min(known), max(known)) if are_noticeably_different(known) else known[:1]
        parts[at] = "–".join(_format_placeholder_value(parts[at], end) for end in ends)
    return "*".join(parts)


def are_noticeably_different(numbers: Sequence[float]) -> bool:
    """Return whether the largest number exceeds the smallest by more than 25%."""
    return max(numbers) > _SIMILAR_RATIO_THRESHOLD * min(numbers)


def find_nearest_guess(
    guesses: Sequence[int], years: Sequence[YearProjection], reason: str | None = None
) -> int:
    """Return the position of the multiple-choice answer closest to the simulated result.

    Positions start at 1. The result is 0 if there is no such answer.

    Parameters
    ----------
    years : projections under one or two behaviours. With two, their geometric mean is used.
    reason : a churn reason. If given, the guesses are percentages of churn due to this reason; otherwise they
        are differences in the number of customers.
    """
    placeholder = "difference:customers_end" if reason is None else f"of_100:{reason}"
    numbers = [year.evaluate_placeholder(placeholder) for year in years]
    if None in numbers or not guesses:
        return 0
    # Avoid log(0): a result of zero matches the lowest guess.
    middle = fmean(log(max(number or 0, 0.1)) for number in numbers)
    distances = [abs(log(guess) - middle) for guess in guesses]
    return distances.index(min(distances)) + 1


def _format_placeholder_value(placeholder: str, number: float) -> str:
    kind = placeholder.split(":", maxsplit=1)[0]
    if kind == "of_100":
        return f"{number:.0f}"
    return format_ratio(number) if kind == "ratio" else format_rounded_count(number)


def format_ratio(ratio: float) -> str:
    """Format a ratio for a lesson, such as ``3.5``, ``3`` or ``12``."""
    if ratio == inf:
        return "∞"
    return f"{ratio:.2g}" if ratio < 10 else f"{ratio:,.0f}"


def format_rounded_count(value: float) -> str:
    """Format a count rounded to two significant digits, such as ``120`` or ``1,300``."""
    step = 10 ** max(0, len(f"{value:.0f}") - 2)
    # Round halves up, to match the page's JavaScript.
    return f"{floor(value / step + 0.5) * step:,}"


def project_lesson_years(lesson: Lesson, progress: Progress | None = None) -> list[YearProjection]:
    """Return a lesson's one-year projections, simulating any that are not yet saved.

    Returns
    -------
    The projection under the lesson's behaviour, followed by one under the research preset if the lesson names
    no behaviour. The list is empty if the lesson has no market.

    Raises
    ------
    StoppedEarly
        If the simulation is interrupted.
    """
    if lesson.year is None:
        return []
    years = [_load_or_simulate_year(lesson, lesson.year, lesson.name, progress)]
    if lesson.file.behaviour is None:
        name = f"{lesson.name} by research"
        years.append(
            _load_or_simulate_year(lesson, build_year_scenario(lesson, RESEARCH_PRESET), name, progress)
        )
    return years


def _load_or_simulate_year(
    lesson: Lesson, scenario: Scenario, name: str, progress: Progress | None
) -> YearProjection:
    """Load the projection saved under ``name``, or simulate and save it if it is missing or outdated."""
    identity = compute_run_id(scenario.resolved, scenario.files)
    asks_why = lesson.file.taught is not None or "{of_100:" in (lesson.file.year or "")
    with contextlib.suppress(TypeError):  # saved by an earlier version with different fields
        year = YearProjection(**load_saved_year(lesson, name))
        if year.run == identity and (year.reasons or not asks_why):
            return year
    year = _simulate_year(scenario, identity, progress)
    save_year(lesson, asdict(year), name)
    return year


def count_initial_customers(lesson: Lesson) -> int:
    """Return the bank's number of customers at the start of a training lesson's simulated year.

    The result is 0 for a lesson without a market.
    """
    market = lesson.year.baseline_option.market if lesson.year is not None else None
    return 0 if market is None else sum(branch.customers for branch in market.banks[0].branches)


def load_saved_year(lesson: Lesson, name: str = "") -> dict[str, Any]:
    """Return the saved one-year results of a lesson, or an empty dict if there are none."""
    return dict(_read_saved_years(lesson).get(name or lesson.name, {}))


def save_year(lesson: Lesson, year: Mapping[str, Any], name: str = "") -> None:
    """Save a lesson's one-year results in its folder; do nothing if the lesson has no folder."""
    if lesson.folder is None:
        return
    # Read the file again, because another process may have updated it.
    years = {**_read_saved_years(lesson), name or lesson.name: year}
    # Write one line per lesson, to keep diffs small.
    lines = [f"{json.dumps(name)}: {json.dumps(year)}" for name, year in sorted(years.items())]
    file = lesson.folder / SAVED_YEARS_FILE
    with contextlib.suppress(StoppedEarly):
        make_folder(file.parent)
        write_atomically(file, ("{\n" + ",\n".join(lines) + "\n}\n").encode())


def _read_saved_years(lesson: Lesson) -> dict[str, Any]:
    """Return the saved one-year results of all lessons in a lesson's folder."""
    if lesson.folder is None:
        return {}
    try:
        saved = json.loads((lesson.folder / SAVED_YEARS_FILE).read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return {}
    return saved if isinstance(saved, dict) else {}


def _simulate_year(scenario: Scenario, identity: str, progress: Progress | None) -> YearProjection:
    done = run(scenario, steps=False, progress=progress)
    names = [option.name for option in scenario.options]
    left = NO_BAD_STORIES if NO_BAD_STORIES in names else TODAY
    options = {option.name: option for option in summarise_options(done.metrics, names, left, {})}
    sides = [
        {"customers": [round(month.mean, 1) for month in options[name].by_month()["customers"]]}
        for name in (left, CHANGED)
    ]
    comparisons = options[CHANGED].versus_baseline
    differences = {name: comparisons[name].difference for name in YEAR_METRICS}
    today = options[TODAY]
    left_for, lost = today.by("reason"), max(today.metrics["lost"].mean, 1)
    return YearProjection(
        run=identity,
        replications=today.replications,
        today=sides[0],
        changed=sides[1],
        means={name: round(options[left].metrics[name].mean, 1) for name in YEAR_METRICS},
        differences={
            name: (round(difference.difference, 1), round(difference.low, 1), round(difference.high, 1))
            for name, difference in differences.items()
        },
        reasons={name: round(100 * left_for[name]["lost"].mean / lost, 1) for name in BASE_REASONS},
    )
