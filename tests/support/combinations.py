"""Tiny scenarios that combine the features of ``tests/combinations/features.yaml``."""

from __future__ import annotations

import itertools
import random
from datetime import datetime, timedelta
from functools import reduce
from pathlib import Path

import yaml

import journeysim
from tests.conftest import ROOT

# The base loader and dumper leave every value as text, so that times and dates reach journeysim as written.
BASE, FEATURES = yaml.load_all(
    (ROOT / "tests/combinations/features.yaml").read_text(encoding="utf-8"), yaml.BaseLoader
)
PATCHES = {
    name: {key: value for key, value in feature.items() if key not in ("with", "masks")}
    for name, feature in FEATURES.items()
}


def open_another_window(env, branch):
    while True:
        yield branch.until(lambda: branch.queue_length("line") >= 2)
        branch.add_staff("clerks")
        branch.record("opened", 1)
        yield env.timeout(20)
        branch.remove_staff("clerks")


def cover_a_break(env, branch):
    yield env.timeout(15)
    with branch.pause_staff("clerks", min(branch.on_duty("clerks"), 1)), branch.lend_staff("hosts", "line"):
        yield env.timeout(30)


class QuickVips(journeysim.OwnRules):
    asked_at = ("counter",)

    def service_min(self, visit, touchpoint):
        return 3.0 if visit.segment == "vip" else None


PYTHON_VALUES = {
    "open_another_window": open_another_window,
    "cover_a_break": cover_a_break,
    "QuickVips": QuickVips(),
    "true": True,
}


def format_log() -> str:
    """Return 12 arrivals on each Monday and Wednesday morning of 8 weeks, which outlast a warm-up."""
    draw = random.Random(1)
    days = (
        datetime.fromisoformat("2027-01-04 09:00") + timedelta(days=day)
        for day in range(56)
        if day % 7 in (0, 2)
    )
    times = sorted(day + timedelta(seconds=draw.randrange(7200)) for day in days for _ in range(12))
    return "at\n" + "".join(f"{time}\n" for time in times)


DATA_FILES = {
    "log.csv": format_log(),
    "ties.csv": "from,to\n" + "".join(f"p{i},p{(i + step) % 850}\n" for i in range(850) for step in (1, 7)),
}


def expand(names) -> list[str]:
    """Return the features, each after those on which it builds."""
    chains = ([*expand(FEATURES[name].get("with", ())), name] for name in names)
    return list(dict.fromkeys(itertools.chain.from_iterable(chains)))


def merge(base, patch):
    if isinstance(base, dict) and isinstance(patch, dict):
        merged = base | {key: merge(base.get(key), value) for key, value in patch.items()}
        return {key: value for key, value in merged.items() if value != "~"}
    if isinstance(base, list) and isinstance(patch, list):
        # Only the last rule of a route may take everybody.
        takes_all = isinstance(patch[-1], dict) and patch[-1].keys() <= {"to", "outcome"}
        return patch if takes_all else patch + base
    return patch


def contradict(one, other) -> bool:
    """Return whether two patches give a key different values."""
    if isinstance(one, dict) and isinstance(other, dict):
        return any(contradict(one[key], other[key]) for key in one.keys() & other.keys())
    return one != other and not isinstance(one, list)


def list_pairs() -> list[tuple[str, str]]:
    """Return every pair of features, except alternatives and those in which one includes the other."""
    return [
        (one, other)
        for one, other in itertools.combinations(FEATURES, 2)
        if one not in expand([other])
        and other not in expand([one])
        and not contradict(PATCHES[one], PATCHES[other])
    ]


def read_refused() -> list[tuple[str, str]]:
    """Return the pairs of features and commands that the page on limits lists as refused."""
    page = (ROOT / "docs/reference/limits.md").read_text(encoding="utf-8")
    section = page.partition("## Combinations")[2].partition("\n## ")[0]
    rows = [line.split("|")[1:3] for line in section.splitlines() if line.startswith("| ")][1:]
    cells = ([[name.strip() for name in cell.split(",")] for cell in row] for row in rows)
    return [pair for ones, others in cells for pair in itertools.product(ones, others)]


REFUSED = read_refused()


def is_refused(features, command: str = "") -> bool:
    """Return whether the page on limits says that these features are refused, at least by this command."""
    names = {*expand(features), command}
    return any(names.issuperset(pair) for pair in REFUSED)


def merge_features(names) -> dict:
    """Return the scenario with these features, and with the arguments of its run under ``python``."""
    return reduce(merge, (PATCHES[name] for name in expand(names)), BASE)


def write_scenario(names, folder: Path) -> tuple[Path, dict]:
    """Write the scenario with these features; return its file and the arguments for `journeysim.run`."""
    scenario = merge_features(names)
    python = {
        key: [PYTHON_VALUES[each] for each in value] if isinstance(value, list) else PYTHON_VALUES[value]
        for key, value in scenario.get("python", {}).items()
    }
    keys = {key: value for key, value in scenario.items() if key != "python"}
    text = yaml.dump(keys, Dumper=PlainDumper, sort_keys=False, allow_unicode=True)
    for file, content in {"scenario.yaml": text, **DATA_FILES}.items():
        if file == "scenario.yaml" or file in text:
            (folder / file).write_text(content, encoding="utf-8")
    return folder / "scenario.yaml", {"steps": False} | python


class PlainDumper(yaml.SafeDumper):
    """A dumper that writes neither aliases nor quotes around texts that look like numbers."""

    yaml_implicit_resolvers = {}  # noqa: RUF012

    def ignore_aliases(self, data):
        return True
