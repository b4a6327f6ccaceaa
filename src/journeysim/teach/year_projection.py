"""The effect of a lesson's change on the number of customers, simulated by `run`.

A lesson's year is an ordinary scenario with the default seed, replications and parameter sampling, so
``journeysim run`` prints the same numbers for the same change.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

import numpy as np

from journeysim.answer.estimates.compared_run import get_samples
from journeysim.answer.estimates.comparison import CUSTOMERS
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.estimates.results import MetricKey, summarise_options
from journeysim.answer.estimates.rows import read_row
from journeysim.answer.estimates.uncertainty import MIN_SAMPLES_FOR_PERCENTILES, GainDistribution
from journeysim.answer.finished_run import run
from journeysim.answer.run_result import Run
from journeysim.answer.short.answer import rank_rows
from journeysim.language import gettext_noop
from journeysim.market.retention.churn import BASE_REASONS
from journeysim.running.progress import Progress
from journeysim.scenario.options.building import count_our_customers
from journeysim.scenario.resolved import compute_run_id
from journeysim.scenario.scenario import Scenario
from journeysim.teach.lesson_loader import YEAR_METRICS, Lesson
from journeysim.teach.npv_need import omit_npv
from journeysim.teach.progress import ProgressFactory, ignore_progress
from journeysim.teach.stored_years import load_year, write_cache
from journeysim.teach.summary_screen import is_reworded, record_chain
from journeysim.teach.town_screen import TownArchive

Interval = tuple[float, float, float]
"""A mean and the limits of its 95% confidence interval."""


@dataclass(frozen=True)
class YearProjection:
    """The mean results of simulating a branch for a year with and without a change.

    In a lesson about bad stories, both sides are the changed branch, with negative word of mouth switched off
    on the left. The difference is then the effect of the stories alone.
    """

    run: str  # see `compute_year_id`
    replications: int  # number of replications
    # ``customers`` at the end of each month, for the left (today) and right (changed) branch
    today: Mapping[str, Sequence[float]]
    changed: Mapping[str, Sequence[float]]
    means: Mapping[str, float]  # `YEAR_METRICS` of the left branch
    # paired differences in `YEAR_METRICS`, right branch minus left
    differences: Mapping[str, Interval]
    reasons: Mapping[str, float] = field(default_factory=dict)  # percentage of today's churn, by reason
    # 80% range of the difference in ``customers_end`` across replications; empty if there are too few
    percentiles: Sequence[float] = ()
    # the whole scenario's chain, from `record_chain`; only in generated lessons
    chain: Mapping[str, Any] = field(default_factory=dict)
    # by metric, whether the answer and the town call its difference clear; only in generated lessons
    clear: Mapping[str, bool] = field(default_factory=dict)
    # from `build_town_data`, in the lesson's language; only in generated lessons, and saved by `TownArchive`
    town: Mapping[str, Any] = field(default_factory=dict, repr=False)
    # the mean waits of the town and the chain, as arguments of `write_day_screens`; only in generated lessons
    waits: Mapping[str, Any] = field(default_factory=dict)

    def to_data(self) -> dict[str, Any]:
        """Return the fields that are filled in, as JSON data."""
        return {key: value for key, value in asdict(self).items() if value != {}}

    def get_clear_difference(self, metric: str = "customers_end") -> float | None:
        """Return how much a change to a branch shifts a metric on average, or None if not significant."""
        mean, low, high = self.differences[metric]
        return mean if self.clear.get(metric, low > 0 or high < 0) else None


def project_years(
    lessons: Sequence[Lesson], start_progress: ProgressFactory = ignore_progress
) -> list[YearProjection | None]:
    """Return the one-year simulation results of each training lesson.

    Results that are not yet stored are simulated and cached. Lessons with the same baseline are simulated in
    one run, so that they share its warm-up.

    Returns
    -------
    One projection per lesson; None for a lesson without a market, and for the lunch game.

    Raises
    ------
    StoppedEarly
        If the simulation is interrupted.
    """
    ids = [
        compute_year_id(each.year, *each.year_sides) if each.year_sides and each.year else ""
        for each in lessons
    ]
    years: dict[str, YearProjection] = {}
    batches: dict[str, dict[str, Lesson]] = defaultdict(dict)
    towns = _open_town_archives(lessons, ids)
    for lesson, year_id in zip(lessons, ids, strict=True):
        if not year_id:
            continue
        saved = _load_projection(lesson, year_id)
        if saved and (year_id not in towns or (towns[year_id].has_run and saved.waits)):
            years[year_id] = saved
        else:
            batches[_compute_batch_id(lesson)].setdefault(year_id, lesson)
    for batch in batches.values():
        scenario, sides = _merge_years(list(batch.values()))
        title = (
            next(iter(batch.values())).file.lesson
            if len(batch) == 1
            else scenario.baseline_option.journey.name
        )
        is_generated = all(each.is_generated for each in batch.values())
        if not any(each.is_generated for each in batch.values()):  # which quote the run's answer
            scenario = omit_npv(scenario)
        result = run_year(scenario, start_progress(title, gettext_noop("simulated years")))
        chain = record_chain(result) if is_generated else {}
        for year_id, (left, right) in zip(batch, sides, strict=True):
            year = _summarise_year(result, left, right, year_id)
            if year_id in towns:
                waits = _read_waits(result, left, right)
                year = replace(year, chain=chain, clear=_judge_as_answer(result, right), waits=waits)
                towns[year_id].keep(result, right)
            years[year_id] = year
            write_cache("year", year_id, year.to_data())
    return [
        replace(years[year_id], town=towns[year_id].film(lesson, start_progress))
        if year_id in towns
        else years.get(year_id)
        for lesson, year_id in zip(lessons, ids, strict=True)
    ]


def _open_town_archives(lessons: Sequence[Lesson], ids: Sequence[str]) -> dict[str, TownArchive]:
    """Return the archive of each generated lesson with a market, by the id of its year."""
    return {
        year_id: TownArchive(lesson, year_id)
        for lesson, year_id in zip(lessons, ids, strict=True)
        if year_id and lesson.is_generated
    }


def _load_projection(lesson: Lesson, year_id: str) -> YearProjection | None:
    """Return a lesson's saved year, or None if it must be simulated."""
    assert lesson.year is not None
    try:
        year = YearProjection(**load_year(year_id))
    except TypeError:  # not saved, or saved with other fields
        return None
    return None if is_reworded(year.chain, lesson.year) else year


def run_year(scenario: Scenario, progress: Progress | None, jobs: int | None = None) -> Run:
    """Simulate the one-year scenario of a training lesson, with warnings suppressed.

    A lesson may overload a branch on purpose.
    """
    result: Run = run(replace(scenario, warnings=(), variants=()), jobs=jobs, steps=False, progress=progress)
    return result


def compute_year_id(scenario: Scenario, *details: object) -> str:
    """Return a hash of all the inputs to a training lesson's one-year simulation.

    ``details`` are any further inputs, such as the names of the compared options.
    """
    return compute_run_id({**scenario.settings, "lesson": [scenario.size, *details]}, scenario.files)


def _compute_batch_id(lesson: Lesson) -> str:
    """Return a hash that is equal for lessons that can be simulated together."""
    year = lesson.year
    assert year is not None
    options = year.settings["options"]
    paths = [path for option in options.values() for key in ("set", "remove") for path in option.get(key, ())]
    # A stopping rule depends on all options, and an option that adds a bank adds it to the baseline too.
    if year.stop_rule is not None or any(path.startswith("market") for path in paths):
        return compute_year_id(year)
    shared = {**year.settings, "options": options[year.baseline]}
    return compute_year_id(replace(year, settings=shared))


def _merge_years(lessons: Sequence[Lesson]) -> tuple[Scenario, list[tuple[str, str]]]:
    """Combine several lessons into one scenario, so that one run simulates a year for all.

    The lessons must have the same baseline.

    Returns
    -------
    The scenario, and the names of each lesson's left and right option in that scenario.
    """
    first = lessons[0].year
    assert first is not None
    options, sides = {option.name: option for option in first.options}, []
    for number, lesson in enumerate(lessons):
        assert lesson.year is not None
        assert lesson.year_sides is not None
        names = {option.name: option.name for option in lesson.year.options}
        if lesson.year.settings != first.settings:
            for option in lesson.year.options:
                if option.name != first.baseline:
                    names[option.name] = name = f"{option.name} {number}"
                    options[name] = replace(option, name=name)
        left, right = lesson.year_sides
        sides.append((names[left], names[right]))
    return replace(first, options=tuple(options.values())), sides


def _summarise_year(result: Run, left: str, right: str, year_id: str) -> YearProjection:
    """Summarise the one-year results of the two what-if options that a training lesson compares.

    The estimators are the same as those that `run` uses.
    """
    before, after = summarise_options(result.samples, [left, right], left, {})
    sides = [
        {"customers": [round(month.mean, 3) for month in option.by_month()["customers"]]}
        for option in (before, after)
    ]
    differences = {name: after.versus_baseline[name].difference for name in YEAR_METRICS}
    gains = GainDistribution(
        (get_samples(result, right, "customers_end") - get_samples(result, left, "customers_end")).values,
        sampling=result.scenario.parameter_sampling,
    )
    has_range = gains.sample_count >= MIN_SAMPLES_FOR_PERCENTILES
    today = next(option for option in result.options if option.name == result.scenario.baseline)
    left_for = today.by("reason")
    lost = max(today.metrics["lost"].mean, 1)
    return YearProjection(
        run=year_id,
        replications=today.replications,
        today=sides[0],
        changed=sides[1],
        means={name: round(before.metrics[name].mean, 1) for name in YEAR_METRICS},
        differences={
            name: (round(difference.difference, 3), round(difference.low, 1), round(difference.high, 1))
            for name, difference in differences.items()
        },
        reasons={name: round(100 * left_for[name]["lost"].mean / lost, 1) for name in BASE_REASONS},
        percentiles=[round(end, 3) for end in gains.percentiles] if has_range else [],
    )


def _judge_as_answer(result: Run, option: str) -> dict[str, bool]:
    """Return whether the gain in customers is clear by the answer's test, which allows for other options."""
    return {CUSTOMERS: option in read_row(rank_rows(result).card, MetricKey("all", "", CUSTOMERS)).clear}


def _read_waits(result: Run, left: str, right: str) -> dict[str, float]:
    """Return the answer's mean wait for both sides, which is 0 where nobody queues, and its decimals."""
    row = read_row(rank_rows(result).card, MetricKey("all", "", MEAN_WAIT))
    today, changed = np.nan_to_num([row.levels[left], row.levels[right]]).tolist()
    return {"today_wait_min": today, "changed_wait_min": changed, "decimals": int(row.decimals)}


def count_initial_customers(lesson: Lesson) -> int:
    """Return the bank's number of customers at the start of a training lesson's simulated year.

    The result is 0 for a lesson without a market.
    """
    market = lesson.year.baseline_option.market if lesson.year is not None else None
    return 0 if market is None else count_our_customers(market)
