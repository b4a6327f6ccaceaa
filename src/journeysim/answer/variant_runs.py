"""The public function `compare`, which tests whether a decision depends on the choice of model."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from journeysim.answer.finished_run import run
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.journey.schema.model import Journey
from journeysim.running.execution import DEFAULT_EXECUTION
from journeysim.scenario.loading.revisions import SCENARIO_ARGUMENTS, add_variants, apply_arguments
from journeysim.scenario.scenario import Scenario


def compare(
    scenario: Scenario | Journey | str | Path | Mapping[str, Any],
    variants: Mapping[str, Sequence[str] | Mapping[str, Any]] | None = None,
    **settings: Any,
) -> VariantComparison:
    """Report whether a scenario's best option changes under different models or social networks.

    Every variant has its own warm-up and baseline, and all variants use the same random seed.

    Parameters
    ----------
    scenario : a loaded scenario, a file or a dict.
    variants : at least two, by name. Each holds changes for all options: a list of ``PATH=VALUE`` as for
        ``--set``, or a mapping as for an option of `what_if`, with paths or the keys ``set``, ``add`` and
        ``remove``. None uses the scenario's ``variants``.
    settings : arguments of `run`, such as ``options``, ``market``, ``jobs`` and ``out``. Steps are
        recorded only with ``steps=True``. To set your own model beside the built-in ones, give it a variant
        and pass ``rules`` by name, as in ``rules={"mine": MyModel()}``.

    Returns
    -------
    A comparison with the conclusion in ``answer``, the `Run` of each variant in ``runs``, and a run's
    ``table``, ``plot``, ``npv`` and ``save`` for all variants at once.

    Raises
    ------
    InputError
        The scenario or a variant is invalid, or there are fewer than two variants.

    Examples
    --------
    >>> import journeysim
    >>> options = {"Today": {}, "Five": {"staff.tellers.count": "+1"}}
    >>> scenario = journeysim.what_if("city-branch", options, days=1)
    >>> variants = {"usual": {}, "quiet": {"arrivals.volume_factor": 0.6}}
    >>> comparison = journeysim.compare(scenario, variants, replications=2)
    >>> comparison["quiet"]["Five"]["wait_mean_min"] < comparison["usual"]["Five"]["wait_mean_min"]
    True

    In a market, a variant can choose the model: ``{"market.word_of_mouth.model": "threshold"}``.
    """
    options = settings.pop("options", None)
    given = {key: value for key in SCENARIO_ARGUMENTS if (value := settings.pop(key, None)) is not None}
    if options is not None or given:
        scenario = apply_arguments(scenario, options, given)
    loaded = DEFAULT_EXECUTION.prepared(scenario, with_variants=True)
    if variants is not None or not loaded.variants:
        loaded = add_variants(loaded, variants or {})
    result = run(loaded, **{"steps": False, **settings})
    assert isinstance(result, VariantComparison)
    return result
