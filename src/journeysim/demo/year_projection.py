"""A year of a lesson's days and its effect on customers, simulated once and kept beside the lesson.

It says which guess is right: a number written by hand would go on being called right after the rules changed.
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
"""File beside the lessons that keeps their years; whatever has become another year is simulated anew."""

PRESETS = (gettext_noop("Rules of thumb"), gettext_noop("Evidence"))
"""Names of the behaviours that ship."""
RESEARCH_PRESET = "evidence"
"""The behaviour by published research."""
_SIMILAR_RATIO_THRESHOLD = 1.25
"""Numbers of customers that differ by less are called alike."""

Interval = tuple[float, float, float]
"""Mean, and the ends of the 95% interval."""


@dataclass(frozen=True)
class YearProjection:
    """Both branches after a year, over the replications of a lesson's market.

    In a lesson about bad stories both are the changed branch, and nobody tells any in the one on the left: so
    the difference is what the stories do.
    """

    run: str  # identity of what was simulated
    replications: int  # number of them
    # today, changed: ``customers`` at the end of each month, of the branch on the left and on the right
    today: Mapping[str, Sequence[float]]
    changed: Mapping[str, Sequence[float]]
    means: Mapping[str, float]  # of the branch on the left, by `YEAR_METRICS`
    # of the right one from the left one, paired by replication, by `YEAR_METRICS`
    differences: Mapping[str, Interval]
    # of 100 customers who leave today's branch, how many do so for each reason; empty where an earlier
    # version kept the year
    reasons: Mapping[str, float] = field(default_factory=dict)

    def evaluate_placeholder(self, placeholder: str) -> float | None:
        """The number of a placeholder; None where it may be luck."""
        kind, name = placeholder.split(":")
        if kind == "of_100":
            return self.reasons[name]
        mean, low, high = self.differences[name]
        if low <= 0 <= high:
            return None
        return 1 + mean / self.means[name] if kind == "ratio" else abs(mean)


def fill_year_placeholders(text: str, years: Sequence[YearProjection]) -> str | None:
    """The sentence of a year with its numbers: both, where two behaviours differ, as in ``590–1,200``.

    Returns
    -------
    None where one of them may be luck.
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
    """Whether people would call some numbers different."""
    return max(numbers) > _SIMILAR_RATIO_THRESHOLD * min(numbers)


def find_nearest_guess(
    guesses: Sequence[int], years: Sequence[YearProjection], reason: str | None = None
) -> int:
    """Number, from 1, of the guess nearest to the difference in customers; 0 where there is none.

    Parameters
    ----------
    years : by one behaviour, or by two: then it is the nearest to both together.
    reason : to leave; guessed is then how many of 100 who leave do so for it.
    """
    placeholder = "difference:customers_end" if reason is None else f"of_100:{reason}"
    numbers = [year.evaluate_placeholder(placeholder) for year in years]
    if None in numbers or not guesses:
        return 0
    # Nobody at all is nearest to the lowest guess.
    middle = fmean(log(max(number or 0, 0.1)) for number in numbers)
    distances = [abs(log(guess) - middle) for guess in guesses]
    return distances.index(min(distances)) + 1


def _format_placeholder_value(placeholder: str, number: float) -> str:
    kind = placeholder.split(":", maxsplit=1)[0]
    if kind == "of_100":
        return f"{number:.0f}"
    return format_ratio(number) if kind == "ratio" else format_rounded_count(number)


def format_ratio(ratio: float) -> str:
    """Times as many, as a person says it: ``3.5``, ``3`` or ``12``."""
    if ratio == inf:
        return "∞"
    return f"{ratio:.2g}" if ratio < 10 else f"{ratio:,.0f}"


def format_rounded_count(value: float) -> str:
    """A number of people as nobody would say it more precisely: two digits, such as ``120`` or ``1,300``."""
    step = 10 ** max(0, len(f"{value:.0f}") - 2)
    # Half of a step is rounded up, as the page does it.
    return f"{floor(value / step + 0.5) * step:,}"


def project_lesson_years(lesson: Lesson, progress: Progress | None = None) -> list[YearProjection]:
    """The year of a lesson, simulated unless it is kept; none without a market.

    Returns
    -------
    The year by the lesson's behaviour; where it names none, also the one by research.

    Raises
    ------
    StoppedEarly
        It was stopped.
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
    """One of a lesson's years, which is kept by its name."""
    identity = compute_run_id(scenario.resolved, scenario.files)
    asks_why = lesson.file.taught is not None or "{of_100:" in (lesson.file.year or "")
    with contextlib.suppress(TypeError):  # an earlier version kept other numbers
        year = YearProjection(**load_saved_year(lesson, name))
        if year.run == identity and (year.reasons or not asks_why):
            return year
    year = _simulate_year(scenario, identity, progress)
    save_year(lesson, asdict(year), name)
    return year


def count_initial_customers(lesson: Lesson) -> int:
    """Customers of the bank before the year of a lesson; 0 without one."""
    market = lesson.year.baseline_option.market if lesson.year is not None else None
    return 0 if market is None else sum(branch.customers for branch in market.banks[0].branches)


def load_saved_year(lesson: Lesson, name: str = "") -> dict[str, Any]:
    """What is kept of a lesson's year; empty without anything."""
    return dict(_read_saved_years(lesson).get(name or lesson.name, {}))


def save_year(lesson: Lesson, year: Mapping[str, Any], name: str = "") -> None:
    """Keep the year of a lesson beside it, if it has a folder; else it is only simulated again next time."""
    if lesson.folder is None:
        return
    # Read again: another page may have been made meanwhile.
    years = {**_read_saved_years(lesson), name or lesson.name: year}
    # A line for each lesson, so that one changes where one does.
    lines = [f"{json.dumps(name)}: {json.dumps(year)}" for name, year in sorted(years.items())]
    file = lesson.folder / SAVED_YEARS_FILE
    with contextlib.suppress(StoppedEarly):
        make_folder(file.parent)
        write_atomically(file, ("{\n" + ",\n".join(lines) + "\n}\n").encode())


def _read_saved_years(lesson: Lesson) -> dict[str, Any]:
    """What is kept of all lessons in a lesson's folder."""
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
