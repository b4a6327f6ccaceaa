"""Tests of the pages of limits, and that error messages state the actual limits."""

from __future__ import annotations

import importlib
import re
from typing import Annotated, get_args, get_origin

import pytest
from pydantic import BaseModel, Field, TypeAdapter, ValidationError
from pydantic.fields import FieldInfo
from tests.conftest import ROOT

from journeysim.errors import InputError
from journeysim.journey.schema.bounds import get_annotated_type, iter_bounds, with_tightest_bound
from journeysim.journey.schema.hints.problems import describe_requirement
from journeysim.scenario.loading.scenario_loader import load_scenario

MB, DAY_MIN = 1_000_000, 1440
CONSTANTS = {
    "Data file, MB": ("tables.limits.MAX_FILE_BYTES", MB),
    "Rows of a data file": "tables.limits.MAX_ROWS",
    "Cells of a workbook, including empty ones": "tables.limits.MAX_WORKBOOK_CELLS",
    "Rows of a network file": "market.network.files.MAX_NETWORK_ROWS",
    "Cells of a count or roster table": "tables.limits.MAX_GRID_CELLS",
    "Steps in a table for `new --from`": "tables.sketches.step_tables.MAX_STEPS",
    "Segments or needs in a map": "journey.yaml.scalars.MAX_KINDS",
    "Any number in a YAML file": "journey.yaml.scalars.Positive",
    "Yields of your processes per simulated minute": (
        "branch.simpy_engine.user_processes.MAX_YIELDS_PER_MINUTE"
    ),
    "Columns read from a log": "tables.limits.MAX_COLUMNS_READ",
    "Cells read from a log": "tables.limits.MAX_CELLS_READ",
    "Columns that even the longest log keeps": "tables.limits.MIN_COLUMNS_READ",
    "Unrecognised columns compared to find times": "tables.limits.MAX_COLUMNS_COMPARED",
    "Warm-up for cases, days": "branch.cases.warm_up.MAX_WARM_UP_DAYS",
    "Simulated days": "scenario.file_format.Days",
    "Combinations of a grid": "scenario.grid.MAX_GRID_SIZE",
    "People in a market": "scenario.options.markets.MAX_MARKET_SIZE",
    "Closed days on which channels and back offices work": "journey.expected.own_shifts.MAX_CLOSED_DAYS",
    "Steps of a day that SimPy checks": "branch.day_check.MAX_CHECKED_STEPS",
    "People told at a time": "market.word_of_mouth.stories._MAX_AUDIENCE",
    "Custom patience, days": ("branch.engines.hook_adapter._MAX_DURATION_MIN", DAY_MIN),
    "Offline `explore` page, kB": ("explore.offline.MAX_OFFLINE_BYTES", 1000),
    "Slider settings in that page": "explore.offline._MAX_SETTINGS",
    "Steps on a slide": "report.drawing.slide.pages.MAX_STEPS",
    "Visits in a drawing": "report.drawing.counting.sample._MAX_VISITS",
    "Weeks of a year in saved steps and pictures, without a market": "running.kept_weeks._MAX_WEEKS",
    "Types in a fitted calling ratio": "calibration.estimation.calling_ratio._MAX_TYPES",
    "Consecutive calls in that ratio": "calibration.estimation.calling_ratio._MAX_RUN",
    "Rows that Excel opens": "report.exports._MAX_EXCEL_ROWS",
}
PAGE = {
    label: int(number.replace(",", ""))
    for label, number in re.findall(
        r"(?m)^\| (.+?) \| ([\d,]+) \|", (ROOT / "docs/reference/limits.md").read_text(encoding="utf-8")
    )
}


def constraints(annotation, *names):
    """Yield the values of the named constraints found anywhere in a type annotation."""
    for item in getattr(annotation, "__metadata__", ()):
        for inner in item.metadata if isinstance(item, FieldInfo) else [item]:
            yield from (value for name in names if (value := getattr(inner, name, None)) is not None)
    for inner in [annotation.__origin__] if get_origin(annotation) is Annotated else get_args(annotation):
        yield from constraints(inner, *names)


def limit_in_code(entry):
    path, unit = entry if isinstance(entry, tuple) else (entry, 1)
    module, _, name = path.rpartition(".")
    value = getattr(importlib.import_module(f"journeysim.{module}"), name)
    return (
        value if isinstance(value, int | float) else min(constraints(value, "le", "max_length", "max"))
    ) / unit


def keys_of_all_files(base=BaseModel):
    """Yield every key of maps, scenarios, behaviours and lessons, with its type."""
    importlib.import_module("journeysim.teach")
    for model in base.__subclasses__():
        if model.__module__.startswith("journeysim."):
            model.model_rebuild()
            for name, field in model.model_fields.items():
                key = field.alias or name
                yield key, get_annotated_type(field)
            yield from keys_of_all_files(model)


def test_page_matches_the_limits_in_the_code():
    in_code = {label: limit_in_code(entry) for label, entry in CONSTANTS.items()}
    assert in_code == PAGE


def test_error_states_every_limit_on_a_length():
    limits = {limit for _, kind in keys_of_all_files() for limit in constraints(kind, "max_length")}
    assert len(limits) > 10
    for limit in limits:
        for too_long in ("x" * (limit + 1), [0] * (limit + 1)):
            adapter = TypeAdapter(Annotated[type(too_long), Field(max_length=limit)])
            with pytest.raises(ValidationError) as caught:
                adapter.validate_python(too_long)
            assert f"at most {limit} " in describe_requirement(caught.value.errors()[0])


@pytest.mark.parametrize("extreme", [10**13, -(10**13)])
def test_bound_stated_in_a_message_is_accepted(extreme):
    bounded = {
        repr(kind): (key, kind) for key, kind in keys_of_all_files() if len(next(iter_bounds(kind))) > 2
    }
    assert len(bounded) > 10
    for key, annotation in bounded.values():
        adapter = TypeAdapter(annotation)
        with pytest.raises(ValidationError) as caught:
            adapter.validate_python(extreme)
        message = describe_requirement(with_tightest_bound(caught.value.errors()[0], annotation))
        if message == "this number is too large":
            continue
        word, number = re.search(r"(of|above|below) (-?[\d.]+)", message).groups()
        value = float(number) + {"of": 0, "above": 1e-9, "below": -1e-9}[word]
        assert adapter.validate_python(int(value) if value.is_integer() else value) == value, key


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ("days: 10000000", "days: a number of 10000 or less is required"),
        ("set: {arrivals.steadiness: 10000000}", "steadiness: a number of 100 or less is required"),
        ("set: {arrivals.per_hour: 1e13}", "per_hour: this number is too large"),
        (
            "set: {touchpoints.counter.service_time: {gamma: {mean: 3 min, cv: 0}}}",
            "a number of 0.001 or more",
        ),
        (
            "set: {touchpoints.counter.service_time: {uniform: {mean: 3 min, cv: 11}}}",
            "cv can be at most 0.577",
        ),
        ("market: {months: 10000000}", "months: a number of 600 or less is required"),
    ],
)
def test_first_error_states_the_actual_limit(tmp_path, change, message):
    (tmp_path / "s.yaml").write_text(
        f"scenario: s\njourney: city-branch\noptions: {{Today: {{}}}}\n{change}\n"
    )
    with pytest.raises(InputError, match=message):
        load_scenario(tmp_path / "s.yaml")


def read_likeliest_limits(folder):
    """Return the numbered items on the first screen of a page of the model's limits."""
    page = (ROOT / "docs" / folder / "model-limits.md").read_text(encoding="utf-8")
    opening = page.split("\n## ")[0]
    return [" ".join(item.split()) for item in re.split(r"(?m)^\d\. ", opening)[1:]]


def test_first_screen_gives_the_same_three_limits_in_both_languages():
    def list_facts(item):
        words = re.sub(r"\]\(.*?\)", "", item)
        return re.findall(r"`.+?`|\d+%", words), re.findall(r"\]\((\.\./explanation/.+?)\)", item)

    english, chinese = map(read_likeliest_limits, ("reference", "zh"))
    assert len(english) == 3
    for item in english + chinese:
        assert re.fullmatch(r"\*\*.+\*\* .+", item), "state the limit in bold, and then what to do"
        assert "](" in item, "link to the details"
    assert list(map(list_facts, chinese)) == list(map(list_facts, english))
