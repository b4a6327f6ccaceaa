"""What differs in the run folders of earlier releases, by results version. No number is recomputed here."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, TypeVar

import polars as pl

from journeysim.migration.keys import to_current_path
from journeysim.migration.metrics import find_current_names

Frame = TypeVar("Frame", pl.DataFrame, pl.LazyFrame)

_ADDED_STEP_COLUMNS = (
    ("server", pl.Int32, "staff_group"),
    ("case_outcome", pl.String, "visit_score"),
    ("callback_wait_min", pl.Float64, "case_outcome"),
)
"""The name and type of each column that older steps tables lack, and the column that it follows."""
_RECOMMENDATION_LISTS = ("sentences", "lines", "notes", "rows", "main_notes", "footer", "reasons")
_CUSTOMER_PARTS = ("metrics", "by_segment", "by_month", "versus_baseline")
"""The parts of an option's result in which a market's metrics are about customers."""
_SECTIONS_OF_PATHS = {"key": "Change", "effect": "Programme"}
"""The keys of a result that hold the dotted path of a setting, and the section in which it starts."""
_NODE_IDS_SINCE = 17
_SOUND_BLAME_SINCE = 23
_BARE_COUNT_SINCE = 26
_AS_TYPED_SINCE = 28
_REPLAYED_SINCE = 33
_MOOD_SINCE = 34
_TIME_COSTS_SINCE = 34
_STAFF_GROUP = re.compile(r"(.*\.)?staff\.[^.]+")
"""A path whose number replaced the whole group before `_BARE_COUNT_SINCE`, and now only its count."""
_SIGNED_DURATION = re.compile(r"\+[\d.]+ ?(s|min|h|days?)\b")
"""A change that replaced a duration before `_AS_TYPED_SINCE`, and that now adds to it."""


def add_missing_step_columns(steps: Frame) -> Frame:
    """Add the columns that an older table of visit steps lacks, filled with nulls if it cannot tell them."""
    names = steps.collect_schema().names()
    if "visit_outcome" not in names:
        names.insert(names.index("outcome") + 1, "visit_outcome")
        steps = steps.with_columns(visit_outcome=_find_counted_outcome())
    for name, kind, previous in _ADDED_STEP_COLUMNS:
        if name not in names:
            names.insert(names.index(previous) + 1 if previous in names else len(names), name)
            steps = steps.with_columns(pl.lit(None, dtype=kind).alias(name))
    return steps.select(names)


def _find_counted_outcome() -> pl.Expr:
    """Return the outcome under which an older run counted each step's visit.

    That was the outcome of its last queue if it did not serve, and otherwise that of its last step.
    """
    outcome, is_visit = pl.col("outcome"), pl.col("step") > 0
    is_staffed = pl.col("queue").is_not_null() | pl.col("staff_group").is_not_null()
    last_queue = outcome.filter(is_staffed).last()
    counted = pl.when(last_queue != "served").then(last_queue).otherwise(outcome.last())
    return pl.when(is_visit).then(counted.over((pl.col("step") <= 1).cum_sum()))


def has_node_ids(results: int) -> bool:
    """Return whether a results version numbered its customers by the nodes of the user's network."""
    return results >= _NODE_IDS_SINCE


def migrate_result(stored: Mapping[str, Any], results: int) -> dict[str, Any]:
    """Return a run's ``result.json`` with today's names, and with every key of a recommendation."""
    document = dict(_rename(stored, find_current_names(results, of_customers=True)))
    for_visits = find_current_names(results, of_customers=False)
    of_customers = _CUSTOMER_PARTS if "months" in document else ()
    document["options"] = [
        {key: part if key in of_customers else _rename(part, for_visits) for key, part in option.items()}
        for option in document.get("options", ())
    ]
    empty: dict[str, Any] = {"option": None, "undecided": None}
    empty |= {key: [] for key in _RECOMMENDATION_LISTS} | {"by_other_rules": None}
    document["recommendation"] = empty | (document.get("recommendation") or {})
    return document


def migrate_comparison(stored: Mapping[str, Any], results: int) -> dict[str, Any]:
    """Return the ``comparison`` in the ``result.json`` of a run with variants, with today's names."""
    names = find_current_names(results, of_customers=True)
    comparison: dict[str, Any] = _rename(stored.get("comparison", {}), names)
    return comparison


def _rename(data: Any, names: Mapping[str, str]) -> Any:
    """Rename the metrics and settings in plain data, also in keys such as ``segment/young/METRIC``."""
    if isinstance(data, list):
        return [_rename(each, names) for each in data]
    if not isinstance(data, Mapping):
        return data
    renamed = {}
    for key, value in data.items():
        scope, slash, metric = key.rpartition("/")
        renamed[scope + slash + names.get(metric, metric)] = _rename_value(key, value, names)
    return renamed


def _rename_value(key: str, value: Any, names: Mapping[str, str]) -> Any:
    if not isinstance(value, str):
        return _rename(value, names)
    if key in _SECTIONS_OF_PATHS:
        return to_current_path(value, _SECTIONS_OF_PATHS[key])
    return names.get(value, value) if key == "metric" else value


def list_reread_changes(scenario: Mapping[str, Any], results: int) -> Iterator[str]:
    """Yield the paths of the changes in a saved scenario that meant something else to its results version."""
    if results >= _AS_TYPED_SINCE:
        return
    for part in (scenario, *scenario["options"].values()):
        for path, value in part.get("set", {}).items():
            is_bare_count = isinstance(value, int) and _STAFF_GROUP.fullmatch(path)
            if _SIGNED_DURATION.match(str(value)) or (is_bare_count and results < _BARE_COUNT_SINCE):
                yield path


def has_mood_in_curves(results: int) -> bool:
    """Return whether a results version's curves could fall before the first step."""
    return results >= _MOOD_SINCE


def has_time_costs(results: int) -> bool:
    """Return whether a results version lowered the score of a case by the days that it took."""
    return results >= _TIME_COSTS_SINCE


def has_sound_blame(results: int) -> bool:
    """Return whether a results version's tables never blame a pleasant step, such as one after a delay."""
    return results >= _SOUND_BLAME_SINCE


def may_be_replayed(results: int) -> bool:
    """Return whether today's model usually reproduces the runs of a results version."""
    return results >= _REPLAYED_SINCE


def migrate_limits(only: Sequence[Any] | None) -> Sequence[Any]:
    """Return the limits of a stored question as a list, although a release allowed, and stored, only one."""
    if only and isinstance(only[0], str):
        return [only]
    return only or ()


def get_former_dimension(dimension: str | None) -> str | None:
    """Return the other dimension under which an earlier release may have saved a question, if any."""
    return "weekday" if dimension == "day" else None
