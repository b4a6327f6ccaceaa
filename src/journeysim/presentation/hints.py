"""Where a key, metric or table belongs that was guessed as a keyword or an attribute in Python."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from typing import Any, get_args, get_origin

from pydantic import BaseModel

from journeysim.answer import Run, VariantComparison
from journeysim.answer.names import TableName
from journeysim.journey import Journey, to_current_path, to_former_path
from journeysim.market import Behaviour
from journeysim.market.settings import MarketFile
from journeysim.metric_table import MetricDict, list_meant_metrics, to_current_metric
from journeysim.scenario.file_format import OptionFile, ScenarioFile

_MAX_DEPTH = 4


def locate_attribute(owner: object, name: str) -> str:
    """Return where to find the metric, table or key with this name, or an empty string."""
    run, first = (
        ("comparison[name]", owner[next(iter(owner))])
        if isinstance(owner, VariantComparison)
        else ("run", owner)
    )
    if isinstance(first, Run) and name in dir(first):
        return f"use the run of one variant, {run}.{name}"
    if isinstance(first, Run) and name.replace("_", "-") in get_args(TableName):
        return f'use {run}.table("{name.replace("_", "-")}")'
    known = (
        first.baseline.metrics if isinstance(first, Run) else first if isinstance(first, MetricDict) else {}
    )
    meant, key = list_meant_metrics(name), _locate_key(name, "set")
    if not meant or (key and not known):
        return key
    metric = to_current_metric(min(meant, key=lambda each: each not in known))
    if isinstance(owner, MetricDict):
        return f'use ["{metric}"]'
    option = first.scenario.baseline if isinstance(first, Run) else "Today"
    return (
        f'it is a metric: use {run}["{option}"]["{metric}"] or {run}.summary.filter(metric_name="{metric}")'
    )


def locate_keyword(name: str, argument: str) -> str:
    """Return where a key or metric belongs, given the ``argument`` in which a function takes changes."""
    return _locate_key(name, argument) or locate_attribute(None, name)


def _locate_key(name: str, argument: str) -> str:
    if to_current_path(name, "ScenarioFile") in ScenarioFile.model_fields:
        return f"it is a key of the scenario: use journeysim.what_if(journey, options, {name}=...)"
    if to_current_path(name, "OptionFile") in OptionFile.model_fields:
        return f'it is a key of an option: use options={{NAME: {{"{name}": ...}}}}'
    paths = (
        [name]
        if "." in name
        else [
            path
            for path in _list_paths()
            if f".{path}".endswith(f".{name}") or to_former_path(path).endswith(f".{name}")
        ]
    )
    uses = " or ".join(
        f'{argument}={{"{path}": ...}}' for path in paths[:2] if path.count(".") == paths[0].count(".")
    )
    market = '; a map also needs market={"customers": ...}' if '"market.' in uses else ""
    return uses and f"it is a key: run with {uses}{market}"


@cache
def _list_paths() -> list[str]:
    """Return the paths that ``set`` takes, shortest first, with NAME for a name of the user's."""
    paths = [*_walk_keys(MarketFile, "market"), *_walk_keys(Journey), *_walk_keys(Behaviour, "behaviour")]
    return sorted(dict.fromkeys(paths), key=lambda path: path.count("."))


def _walk_keys(annotation: Any, *path: str) -> Iterator[str]:
    if get_origin(annotation) is dict:
        yield from _walk_keys(get_args(annotation)[1], *path, "NAME")
    elif isinstance(annotation, type) and issubclass(annotation, BaseModel) and len(path) < _MAX_DEPTH:
        for name, field in annotation.model_fields.items():
            yield ".".join(inner := (*path, field.alias or name))
            yield from _walk_keys(field.annotation, *inner)
    elif get_origin(annotation) not in (list, tuple):
        yield from (key for member in get_args(annotation) for key in _walk_keys(member, *path))
