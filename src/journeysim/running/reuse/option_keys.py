"""The key of an option's results: a hash of everything that they depend on, apart from its entered costs.

Options with equal keys have identical replications, whichever scenarios they belong to.
"""

from __future__ import annotations

import hashlib
import importlib.metadata
import json
import os
import platform
import sys
from collections.abc import Mapping, Sequence
from dataclasses import fields, replace
from functools import cache
from pathlib import Path
from typing import NamedTuple

from journeysim.branch.model.day_kinds import split_kind
from journeysim.journey.schema.model import Journey
from journeysim.running.changed_days import find_changed_days, group_set_names_by_date
from journeysim.running.storage.identity import digest_holidays
from journeysim.running.storage.store import get_package_versions
from journeysim.running.tasks import AnyTask, MarketTask
from journeysim.scenario.data_copies import DataFileCollector, index_copies
from journeysim.scenario.resolved import (
    ANSWER_KEYS,
    KEYS_EXCLUDED_FROM_ID,
    compute_run_id,
    drop_display_keys,
)
from journeysim.scenario.scenario import Option, Scenario

_NOT_SHARED = KEYS_EXCLUDED_FROM_ID | {"scenario", "description", *ANSWER_KEYS, "baseline", "options"}
_NOT_SIMULATED = frozenset({"description", "compare_only", "cost_per_year", "cost_once"})
_PROGRAM_FILES = (".py", ".c", ".h", ".yaml")
_WRITTEN_OUT = frozenset({"banks", "network", "closed"})
"""The fields of a market whose `repr` is huge or varies between processes. The resolved scenario has them."""


class RunKeys(NamedTuple):
    """What identifies the results of a run."""

    options: dict[str, str]  # the key of each option, by name and in the scenario's order
    # The dates of each set of `changed_days`, by name. A set adds rows to all options, and changes no others.
    day_sets: dict[str, list[str]]

    def name_archives(self, baseline: str) -> str:
        """Return the key of the stored simulations of a market's baseline; see `Archives`."""
        return compute_run_id({"baseline": [self.options[baseline], self.day_sets]}, {})


def compute_run_keys(scenario: Scenario, tasks: Sequence[AnyTask], engine: str) -> RunKeys:
    """Return the keys of a scenario, which must have no custom rules or processes."""
    day_sets: dict[str, list[str]] = {}
    for day, names in sorted(group_set_names_by_date(find_changed_days(scenario)).items()):
        for name in names:
            day_sets.setdefault(name, []).append(day.isoformat())
    shared = {key: value for key, value in scenario.settings.items() if key not in _NOT_SHARED}
    shared["program"] = [engine, dict(get_package_versions(engine)), _digest_program()]
    shared["run"] = [
        scenario.seed,
        scenario.target_wait_min,
        scenario.parameter_sampling,
        scenario.has_break_even,
        scenario._has_npv,
    ]
    shared["baseline"] = _describe(scenario, scenario.baseline_option)
    keys, changes = {}, json.dumps(scenario.settings["options"], ensure_ascii=False)
    for number, option in enumerate(scenario.options):
        data = shared | {
            "option": None if option.name == scenario.baseline else _describe(scenario, option),
            "others": _describe_influence(tasks[number % len(tasks)]),
            "day sets": option.passes and day_sets,  # they affect how the mean of two wages is rounded
        }
        text = json.dumps(data, ensure_ascii=False)
        # A data file counts unless only other options name it.
        files = {name: each for name, each in scenario.files.items() if name in text or name not in changes}
        keys[option.name] = compute_run_id(data, files)
    return RunKeys(keys, day_sets)


def _describe(scenario: Scenario, option: Option) -> list[object]:
    """Describe an option's changes, and the settings that result, which can also depend on other options."""
    entry, maps = scenario.settings["options"][option.name], {id(each): each for each in option.journeys}
    market = option.market and [
        getattr(option.market, each.name) for each in fields(option.market) if each.name not in _WRITTEN_OUT
    ]
    return [
        {key: value for key, value in entry.items() if key not in _NOT_SIMULATED},
        [_digest_map(each, scenario.files) for each in maps.values()],
        repr((option.behaviour, option.days, market)),
        digest_holidays(replace(scenario, options=(option,))),
    ]


def _digest_map(journey: Journey, copies: Mapping[str, bytes]) -> str:
    """Return a hash of a map and its data files. A branch's map can find them in a folder of its own."""
    names = index_copies(copies)

    def read(source: Path) -> bytes:
        return copies[names[source]] if source in names else source.read_bytes()

    files = DataFileCollector(journey.document.folder, copy=read)
    data = drop_display_keys({"journey": files.relocate(journey.document.data)})
    return compute_run_id({"map": repr(data)}, files.content)


def _describe_influence(task: AnyTask) -> str:
    """Describe what all options decide together: the banks, or how the days are grouped."""
    if isinstance(task, MarketTask):
        return repr([bank.name for bank in task.alternatives[task.baseline].market.banks])
    groups = [(split_kind(task.kinds.get(day.date, ""))[0], task.parts.get(day.date)) for day in task.days]
    return repr((groups, task.weeks, task.kept_weeks))


@cache
def _digest_program() -> str:
    """Return a hash that changes with the platform and with any file of ours, whatever the version number."""
    versions = [sys.platform, platform.machine(), importlib.metadata.version("scipy")]
    digest = hashlib.sha256(repr(versions).encode())
    for folder, subfolders, names in os.walk(Path(__file__).parents[2]):
        subfolders[:] = sorted(set(subfolders) - {"__pycache__"})
        parent = Path(folder)
        for name in sorted(name for name in names if name.endswith(_PROGRAM_FILES)):
            digest.update((parent / name).read_bytes())
    return digest.hexdigest()
