"""Runs of earlier versions: metrics get their present names, and words that are gone are set aside.

Nothing is computed here. Whoever changes what a metric means gives the old meaning its present name in
`RENAMED_METRICS`; whoever removes a constant of behaviour tells `journeysim.market.parameters.former_presets`.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, TypeVar

import polars as pl

from journeysim.journey import Document, format_loc
from journeysim.market import (
    BEHAVIOUR_KEY,
    Behaviour,
    default_behaviour,
    find_unknown_keys,
    list_parameters,
    remove_parameters,
)

Frame = TypeVar("Frame", pl.DataFrame, pl.LazyFrame)

METRICS_RENAMED_SINCE = 4
RENAMED_METRICS = {"satisfied_fraction": "good_visits_fraction", "net_promoter_score": "visit_promoter_score"}
"""Metrics of visits whose names are of customers alone from `RESULTS` 4 on."""
_CUSTOMER_SCOPES = ("all", "segment")
"""Scopes in which runs with a market had the opinions of customers under these names."""


def migrate_metric_names(metrics: pl.DataFrame, results: int, *, in_market: bool) -> pl.DataFrame:
    """Metrics under the names that their meaning has today.

    Parameters
    ----------
    metrics : as they were kept; see `journeysim.answer.finished_run.Run`.
    results : the RESULTS number of the program that made them.
    in_market : whether the run has a market.
    """
    if results >= METRICS_RENAMED_SINCE:
        return metrics
    is_visit_metric = ~pl.col("scope").is_in(_CUSTOMER_SCOPES) if in_market else pl.lit(value=True)
    renamed = pl.when(is_visit_metric).then(pl.col("metric").replace(RENAMED_METRICS)).otherwise("metric")
    return metrics.with_columns(metric=renamed)


def add_server_column(steps: Frame) -> Frame:
    """Steps with the column that says who served, unknown in runs from before there was one."""
    names = steps.collect_schema().names()
    if "server" in names:
        return steps
    names.insert(names.index("staff_group") + 1, "server")
    return steps.with_columns(server=pl.lit(None, dtype=pl.Int32)).select(names)


def drop_removed_parameters(scenario: Document) -> tuple[Document, tuple[str, ...]]:
    """A kept scenario as far as it can still be read, and the paths of what cannot."""
    behaviour = scenario.part((BEHAVIOUR_KEY,))
    removed = tuple(find_unknown_keys(behaviour.data, Behaviour))
    data = scenario.data | {BEHAVIOUR_KEY: remove_parameters(behaviour, frozenset(removed)).data}
    paths = [f"{BEHAVIOUR_KEY}.{format_loc(loc)}" for loc in removed]

    def drop_removed(changes: Mapping[str, Any]) -> dict[str, Any]:
        paths.extend(path for path in changes if _is_removed_parameter(path))
        return {path: value for path, value in changes.items() if not _is_removed_parameter(path)}

    if "set" in data:
        data["set"] = drop_removed(data["set"])
    data["options"] = {
        name: option | {"set": drop_removed(option["set"])} if "set" in option else option
        for name, option in data["options"].items()
    }
    return replace(scenario, data=data), tuple(dict.fromkeys(paths))


DEMAND_SHIFT_SINCE = 10
"""From these `RESULTS` on most who find an option closed come at another time, without a market too."""


def disable_legacy_demand_shift(scenario: Document, results: int) -> Document:
    """A kept scenario that says so where all who found an option closed stayed away."""
    if results >= DEMAND_SHIFT_SINCE or "market" in scenario.data:
        return scenario
    behaviour = scenario.data[BEHAVIOUR_KEY]
    choosing = {**behaviour.get("choosing", {}), "another_time": 0}
    return replace(scenario, data=scenario.data | {BEHAVIOUR_KEY: behaviour | {"choosing": choosing}})


def _is_removed_parameter(path: str) -> bool:
    """Whether a change names a constant of behaviour that there is no more."""
    section, _, name = path.partition(".")
    known = list_parameters(default_behaviour())
    return section == BEHAVIOUR_KEY and not any(
        f"{parameter.path}.".startswith(f"{name}.") for parameter in known
    )
