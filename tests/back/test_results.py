"""`RESULTS` must increase whenever metrics or columns change, so that old and new runs are never mixed.

``results.json`` holds the results of one option of a small version of the main scenario, with their
`RESULTS` version. After increasing `RESULTS`, update it with ``python -m tests.back.test_results``.
"""

from __future__ import annotations

import json
import math
import tempfile
from pathlib import Path
from typing import Any

import pytest
from tests.back.test_scenario_results import update_scenario_results
from tests.conftest import ROOT

import journeysim

FROZEN = Path(__file__).with_name("results.json")
SMALL = ("market.customers=400", "market.months=1", "market.burn_in_months=1", "arrivals.scale=0.2")
TO_DO = "increase RESULTS in scenario/resolved.py and describe the change in docs/reference/results.md"
RENEW = "run: .venv/bin/python -m tests.back.test_results"


def compute_results() -> dict[str, Any]:
    """Return the current `RESULTS` version, the table columns and all metrics of one option."""
    scenario = journeysim.load_scenario(ROOT / "scenarios/lunch-hour.yaml", changes=SMALL)
    with tempfile.TemporaryDirectory() as folder:
        run = journeysim.run(scenario, replications=1, jobs=1, out=folder, progress=None)
        (header,) = Path(folder).glob("*/run.json")
        number = json.loads(header.read_text(encoding="utf-8"))["results"]
        columns = {name: getattr(run, name).columns for name in ("steps", "visits", "months")}
    rows = run.metrics.rows(named=True)
    metrics = {
        " ".join(filter(None, (row["scope"], row["name"], row["metric"]))): row["value"]
        for row in rows
        if row["option"] == run.options[1].name and row["month"] == 0
    }
    return {"RESULTS": number, "columns": columns, "metrics": metrics}


def find_changes(before: dict[str, Any], now: dict[str, Any]) -> list[str]:
    """Return the names of changed tables and of added, removed or changed metrics.

    Some functions differ in their last bits between processors, so metrics are compared to 9 digits.
    """
    tables = [name for name in now["columns"] if before["columns"].get(name) != now["columns"][name]]
    one, other = before["metrics"], now["metrics"]
    names = sorted(one.keys() | other.keys())
    return tables + [
        key for key in names if key not in one or key not in other or _differ(one[key], other[key])
    ]


def _differ(one: float | None, other: float | None) -> bool:
    """Return whether two metric values differ, where None means no observations."""
    if one is None or other is None:
        return one is not other
    return not math.isclose(one, other, rel_tol=1e-9, abs_tol=1e-12)


@pytest.mark.slow
def test_results_version_increases_when_metrics_or_columns_change() -> None:
    before, now = json.loads(FROZEN.read_text(encoding="utf-8")), compute_results()
    different = find_changes(before, now)
    if now["RESULTS"] == before["RESULTS"]:
        assert not different, f"{len(different)} metrics or tables changed: {TO_DO}; then {RENEW}"
    assert now["RESULTS"] == before["RESULTS"], f"RESULTS was raised; {RENEW}"


def test_changed_metrics_and_columns_are_detected() -> None:
    before = {
        "columns": {"steps": ["day"]},
        "metrics": {"all lost": 1.0, "all share": None, "all told": 2.0},
    }
    now = {
        "columns": {"steps": ["day", "server"]},
        "metrics": {"all lost": 1.0 + 1e-8, "all share": None},
    }
    assert find_changes(before, before) == []
    assert find_changes(before, now) == ["steps", "all lost", "all told"]


def update_frozen_results() -> None:
    """Save the current results, unless they have changed without an increase of `RESULTS`."""
    now = compute_results()
    if FROZEN.exists():
        before = json.loads(FROZEN.read_text(encoding="utf-8"))
        if now["RESULTS"] == before["RESULTS"] and find_changes(before, now):
            raise SystemExit(f"First {TO_DO}.")
    FROZEN.write_text(json.dumps(now, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")


if __name__ == "__main__":
    update_frozen_results()
    update_scenario_results()
