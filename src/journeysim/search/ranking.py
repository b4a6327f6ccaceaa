"""What searches share: options made of moves, all in one run under the same luck, and how they compare."""

from __future__ import annotations

import math
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from journeysim.answer import (
    CUSTOMERS,
    DAILY_NET_VALUE,
    NPV,
    SERVICE_LEVEL,
    SUCCESSES,
    Comparison,
    MetricKey,
    Run,
    group_values_by_metric,
    serialise_difference,
)
from journeysim.errors import Problem
from journeysim.journey import MAX_NAME_LENGTH, has_outcome_values, has_outcomes, split_path
from journeysim.language import Language, _, use_language
from journeysim.metric_table import METRICS
from journeysim.scenario import Option, Scenario, format_saved_scenario, load_scenario, merge_option_changes
from journeysim.statistics import (
    Difference,
    adjust_holm,
    difference_of_differences,
    finite_or_none,
    is_significant,
    paired_difference,
)
from journeysim.units import FloatArray


def usual_metric(scenario: Scenario) -> str:
    """Return the metric by which a run recommends: money, else customers or successes, else service level."""
    baseline = scenario.baseline_option
    if baseline.market is not None:
        return NPV if earns_money(baseline) else CUSTOMERS
    if has_outcomes(baseline.journey):
        return DAILY_NET_VALUE if has_outcome_values(baseline.journey) else SUCCESSES
    return SERVICE_LEVEL


def earns_money(option: Option) -> bool:
    """Whether an option's customers have margins or the outcomes of its cases have values."""
    return (option.market is not None and bool(option.market.margins().any())) or has_outcome_values(
        option.journey
    )


def get_scenario_label(scenario: Scenario | str | Path, name: str | None) -> str:
    """What messages call a scenario: a given name, its own, or its file."""
    return name or (scenario.name if isinstance(scenario, Scenario) else str(scenario))


def describe_confirmation(scenario: Scenario) -> str:
    """On what a search confirms its result, as words: the replications of another seed."""
    return _("in fresh worlds") if scenario.draws_worlds else _("with other customers")


def for_a_year(answer: str, scenario: Scenario, language: Language | None = None) -> str:
    """An answer in yearly sums; where the scenario may be about a special day, with that condition.

    A run repeats its days as long as it lasts, such as a pay day that really comes once a month.
    """
    changed = [split_path(path) for key in ("set", "remove") for path in scenario.resolved.get(key, ())]
    # That more customers come every day is an ordinary question, and `arrivals.scale` asks it.
    if not any(
        (path[0] == "arrivals" and path[1:] not in (["scale"], ["visit_frequency"]))
        or path[-1] == "start_with"
        for path in changed
    ):
        return answer
    with use_language(language):
        condition = _(
            "If every open day were like these: {answer} If such days are rarer, costs and gains are "
            "smaller, and another change may be best: put the days into the map by date, such as {example}, "
            "and ask again."
        )
    return condition.format(answer=answer, example="arrivals.day_factor: {15th: 1.6}")


def check_replications(replications: int) -> list[Problem]:
    """Why a number of replications is too small for an interval; empty where it is not."""
    if replications >= 2:
        return []
    return [Problem("", 0, 0, "", "at least 2 replications are required", str(replications))]


def claim_unique_name(title: str, taken: set[str]) -> str:
    """A name that no other option has: the title, shortened where it is too long."""
    name, number = title[:MAX_NAME_LENGTH].strip(), 2
    while name in taken:
        mark = f" ({number})"
        name, number = title[: MAX_NAME_LENGTH - len(mark)].strip() + mark, number + 1
    taken.add(name)
    return name


_INHERITED_KEYS = ("cost_once", "new_customers", "new_customers_come", "half_life_months")
"""What an option has beside its changes to the map and their cost."""


def build_perturbed_option(
    scenario: Scenario, option: str, patches: Mapping[str, Any], cost_per_year: float = 0.0
) -> dict[str, Any]:
    """An option with a move, written as in a scenario file: its own changes, then those of the move."""
    written = scenario.resolved["options"].get(option, {})
    cost = written.get("cost_per_year", 0.0) + cost_per_year
    inherited = {key: written[key] for key in _INHERITED_KEYS if key in written}
    return merge_option_changes(written, patches) | ({"cost_per_year": cost} if cost else {}) | inherited


def build_comparison_scenario(
    scenario: Scenario, label: str, base_options: Sequence[Option], perturbed: Mapping[str, Mapping[str, Any]]
) -> Scenario:
    """Make moves options of one scenario, read and checked as any other.

    Parameters
    ----------
    scenario : whose map is moved.
    label : what the new scenario is called beside its own name.
    base_options : options that stay as they are, the baseline first.
    perturbed : options by name, each as `build_perturbed_option` returns it.

    Raises
    ------
    InputError
        A move makes no map that can be run.
    """
    resolved = dict(scenario.with_options(label, base_options, baseline=base_options[0].name).resolved)
    return reload_scenario({**resolved, "options": resolved["options"] | perturbed}, scenario.files)


def reload_scenario(resolved: Mapping[str, Any], files: Mapping[str, bytes]) -> Scenario:
    """Read and check a changed scenario as any other.

    Parameters
    ----------
    resolved, files : see `Scenario`.

    Raises
    ------
    InputError
        It cannot be run.
    """
    with tempfile.TemporaryDirectory(prefix="journeysim-") as name:
        folder = Path(name)
        for file, content in {**files, "scenario.yaml": format_saved_scenario(resolved).encode()}.items():
            (folder / file).parent.mkdir(parents=True, exist_ok=True)
            (folder / file).write_bytes(content)
        return load_scenario(folder / "scenario.yaml")


def get_metric_samples(run: Run, metric: str) -> dict[str, FloatArray]:
    """Samples of a metric of everything, by option: shape (samples,) each; see `Run.samples`."""
    rows = run.samples.filter(scope="all", metric=metric, month=0)
    key, missing = MetricKey("all", "", metric), np.full(rows["replication"].n_unique(), math.nan)
    return {
        option.name: group_values_by_metric(rows, option.name).get(key, missing)
        for option in run.scenario.options
    }


def compare_perturbations(
    run: Run, metric: str, base_options: Sequence[str], perturbed: Sequence[Sequence[str]]
) -> list[Comparison]:
    """Effect of each move on a metric, replication by replication, with Holm's p over all of them.

    Parameters
    ----------
    base_options : the option that was moved; with a second one, the change is that of their difference.
    perturbed : names of the same options with each move.
    """
    values = get_metric_samples(run, metric)
    base_values = [values[name] for name in base_options]
    gaps = [_compute_change([values[name] for name in names], base_values, metric) for names in perturbed]
    adjusted = adjust_holm(np.array([gap.p for gap in gaps]))
    return [
        Comparison(gap, float(p), bool(significant))
        for gap, p, significant in zip(gaps, adjusted, is_significant(adjusted), strict=True)
    ]


def sign_of(change: Difference) -> int:
    """1 or -1 where the whole interval lies on one side of 0; else 0.

    Moves are ranked by this first, not by Holm's p, which has no power with few replications.
    """
    return int(change.low > 0) - int(change.high < 0)


def serialise_change(change: Comparison) -> dict[str, Any]:
    """Return what a move changes as plain data."""
    return serialise_difference(change.difference) | {
        "p_adjusted": finite_or_none(change.p_adjusted),
        "real": change.real,
    }


def serialise_folder(folder: Path | None) -> str | None:
    """Return where a run is kept as plain data; None where it is not."""
    return None if folder is None else str(folder)


def _compute_change(
    perturbed: Sequence[FloatArray], base_values: Sequence[FloatArray], metric: str
) -> Difference:
    """Change from the middle; without an interval where whole numbers agree, as a few do by chance."""
    is_whole = METRICS[metric].unit == "count" or metric == "queue_length_max"
    if len(perturbed) > 1:
        change = difference_of_differences(perturbed[1], perturbed[0], base_values[1], base_values[0])
    else:
        change = paired_difference(perturbed[0], base_values[0])
    if is_whole and change.difference != 0 and change.low == change.high:
        return replace(change, low=math.nan, high=math.nan, p=math.nan)
    return change
