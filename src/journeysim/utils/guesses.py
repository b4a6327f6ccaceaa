"""Hints for Python attributes and arguments that do not exist, by synonym, meaning and then spelling."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, ParamSpec, TypeVar

from journeysim.errors import find_closest_name

P = ParamSpec("P")
T = TypeVar("T")

_NODE_GUESSES = "node nodes ids graph attributes node_attribute node_attributes node_data"
_TABLE_GUESSES = "df data dataframe to_df to_dataframe to_frame to_polars to_csv table summary results head"
_ATTRIBUTES = {
    "journeysim": {
        "load_journey or load_scenario": "load read read_yaml from_yaml load_yaml load_map Map Branch Model",
        'load_journey("city-branch") or load_scenario("lunch-hour")': "load_example datasets example",
        'examples.list_shipped_names("scenarios")': "list_examples",
        "run": "simulate Simulation Simulator",
        "run(journey, grid={...})": "sweep batch_run",
        "the figures in journeysim.report": "plot draw",
        "open_run": "load_run read_run",
        "maps_from_log": "fit calibrate",
        "the searches in journeysim.search": "optimise optimize golden best select roster staff sensitivity",
    },
    "Journey": {
        "journey.run()": "simulate sim",
        "journey.draw()": "plot show visualise visualize diagram",
        "journey.set(path, value) or journey.patched({...})": "update replace modify change patch add remove",
        "journey.to_yaml()": "save dump write",
        "journeysim.load_journey": "load from_yaml from_dict from_file",
    },
    "Scenario": {
        "journeysim.run(scenario)": "run simulate",
        "scenario.patched({path: value})": "set update replace modify change",
        "scenario.baseline_option.journey": "journey map draw plot",
        "journeysim.what_if(journey, options)": "add_option",
    },
    "Run": {
        "run.summary": "results result stats statistics describe mean kpis confidence_intervals",
        "run.to_pandas()": "df data dataframe to_df to_dataframe to_frame head",
        "run.differences": "compare comparison diff",
        "run.plot()": "show draw chart figure",
        'run.customers, run.table("retention") or run.table("churn")': "survival retention churn",
        "run.steps or run.visits": "log events event_log records waits",
        "run.document": "to_dict",
        "run.recommendation": "best winner",
        "journeysim.report.write_report(run, file)": "report to_html",
        "run.to_excel(file)": "to_xlsx",
        "journeysim.report.export(run, format, file)": "export to_parquet to_xes",
    },
    "VariantComparison": {"comparison.runs": "variants keys items values"},
    "FittedMaps": {"fitted.journey": "map run draw patched to_yaml save"},
    "MarketMonth": {"month.node_id or month.node_values(graph, attribute)": _NODE_GUESSES},
    "Customers": {
        "customers.person": "customer_id",
        "customers.node_id or customers.node_values(graph, attribute)": _NODE_GUESSES,
    },
}
"""For the package and its main classes, what to use, and the names that people try instead."""

_ARGUMENTS = {
    "jobs": "n_jobs workers n_workers processes cores threads parallel",
    "replications": "n reps n_reps runs n_runs iterations simulations n_replications samples",
    "seed": "random_state random_seed rng",
    "days": "n_days duration until horizon",
    "months": "n_months duration until horizon years",
    "out": "output output_dir folder path save runs_dir",
    "within_s": "timeout time_limit",
    "steps": "save_steps log trace",
    "progress": "verbose quiet progress_bar",
    "options": "scenarios what_if",
    "grid": "sweep parameters params",
    "changes": "set overrides patches params months",
    "set": "changes overrides patches patch",
    "minimise": "smallest maximise maximize",
    "min_difference": "lead delta",
    "confirm_replications": "fresh",
    "zone": "timezone tz",
    "place": "branch",
    "language": "lang",
}
"""For each argument, the names that people try instead."""


def _suggest(name: str, known: Iterable[str], synonyms: Mapping[str, str], place: str) -> str:
    """Return the advice that ends an error message about an unknown name, which may belong in ``place``."""
    if meant := [use for use, guesses in synonyms.items() if name in guesses.split()]:
        return f"use {' or '.join(meant)}"
    close = find_closest_name(name, (each for each in known if not each.startswith("_")), cutoff=0.75)
    return f"did you mean {close}?" if close and (not place or name in close) else place


@dataclass(frozen=True, repr=False)
class UnknownAttribute:
    """The message of an `AttributeError`. The hint is sought only if it is read, so `hasattr` stays fast."""

    owner: object
    name: str

    def to_error(self) -> AttributeError:
        """Return the error to raise. It has no ``name``, from which Python would derive a second hint."""
        return AttributeError(self, name=None)

    def __str__(self) -> str:
        from journeysim.presentation.hints import locate_attribute  # a listed exception to the layers

        is_module = inspect.ismodule(self.owner)
        title: str = (self.owner if is_module else type(self.owner)).__name__  # type: ignore[attr-defined]
        subject = f"module {title!r}" if is_module else f"{title!r} object"
        known, synonyms = dir(self.owner), _ATTRIBUTES.get(title, {})
        place = locate_attribute(self.owner, self.name)
        if "to_pandas" in known and self.name in _TABLE_GUESSES.split():
            place = "use to_pandas(), or print it"
        hint = _suggest(self.name, known, synonyms, place)
        return f"{subject} has no attribute {self.name!r}; {hint or 'dir() lists the attributes'}"

    __repr__ = __str__

    def __reduce__(self) -> tuple[type[str], tuple[str]]:
        return str, (str(self),)  # an error from a worker process must not carry its owner along


class HintsAtAttributes:
    """A mixin that adds a hint to the error for an unknown attribute."""

    if not TYPE_CHECKING:  # type checkers would accept every attribute

        def __getattr__(self, name: str) -> object:
            if hasattr(type(self), name):
                return object.__getattribute__(self, name)  # a property failed; raise its own error
            raise UnknownAttribute(self, name).to_error()


def place_keyword(name: str, known: Iterable[str]) -> str:
    """Return where a key or metric belongs, if a function with the ``known`` arguments takes changes."""
    from journeysim.presentation.hints import locate_keyword  # a listed exception to the layers

    return "".join(locate_keyword(name, each) for each in known if each in ("set", "changes"))


def hint_at_arguments(function: Callable[P, T]) -> Callable[P, T]:
    """Make a function answer an unknown keyword argument with a hint. This adds one frame to the stack."""
    known = list(inspect.signature(function).parameters)
    synonyms = {name: guesses for name, guesses in _ARGUMENTS.items() if name in known}

    @functools.wraps(function)
    def call(*args: P.args, **kwargs: P.kwargs) -> T:
        for name in kwargs:
            if name not in known:
                advice = (
                    _suggest(name, known, synonyms, place_keyword(name, known))
                    or f"it takes {', '.join(known).removeprefix('self, ')}"
                )
                raise TypeError(
                    f"{function.__qualname__}() got an unexpected keyword argument {name!r}; {advice}"
                )
        return function(*args, **kwargs)

    return call
