"""The cost of waits between visits: a market of fraud claims, with several kinds of wait for a decision."""

from __future__ import annotations

import json
import statistics
import tempfile
import time
from pathlib import Path
from typing import Any

import journeysim

MAX_DELAY_RATIO = 2.0
"""The most CPU time that the market may take, as a multiple of the same market without its delay."""
_DELAY = {"after": "15 working days", "acceptable_wait": {"lognormal": {"median": "10 days", "sigma": 0.5}}}


_FILES = {"lane": "back", "without_customer": True, "queue": "files", "service_time": "20 min"}


def build_markets_with_waits() -> dict[str, dict[str, Any]]:
    """Return a scenario for each kind of wait, by name."""
    return {
        "a market with a delay": _build_scenario(_DELAY),
        "a market with files, then a delay": _build_scenario({"after": "3 days"}, has_files=True),
        "a market with files, then a queue at once": _build_scenario({}, has_files=True),
    }


def _build_scenario(delay: dict[str, Any], *, has_files: bool = False) -> dict[str, Any]:
    def call(minutes: int, rules: list[dict[str, Any]]) -> dict[str, Any]:
        service = {"gamma": {"mean": f"{minutes} min", "cv": 0.5}}
        return {
            "stage": "Claim",
            "channel": "phone",
            "queue": "calls",
            "service_time": service,
            "next": rules,
        }

    decisions: list[dict[str, Any]] = [
        {"to": "leave", "outcome": "rejected", "probability": 0.25},
        {"to": "leave", "outcome": "paid"},
    ]
    journey = {
        "journey": "Fraud claims",
        "hours": {"mon-fri": "09:00-17:00"},
        "arrivals": {"per_hour": 12},
        "segments": {"regular": {"share": 1, "margin_per_year": 350}},
        "needs": {"banking": {"share": 0.99, "start": "app"}, "fraud": {"share": 0.01, "start": "report"}},
        "staff": {"agents": {"count": 2, "serves": ["calls"], "cost_per_hour": 26}},
        "queues": {"calls": {}},
        "outcomes": {"paid": {"kind": "success"}, "rejected": {"kind": "loss"}},
        "touchpoints": {
            "app": {"stage": "Use", "channel": "app", "service_time": {"constant": "2 min"}},
            "report": call(10, [{"to": "decision", **delay}]),
            "decision": call(5, decisions),
        },
    }
    if has_files:
        steps: Any = journey["touchpoints"]
        steps["investigate"] = {"stage": "Claim", **_FILES, "next": steps["report"]["next"]}
        steps["report"]["next"] = [{"to": "investigate"}]
        journey["queues"] = {"calls": {}, "files": {}}
        journey["staff"] = {"agents": {"count": 2, "serves": ["calls", "files"], "cost_per_hour": 26}}
    return {
        "scenario": "Fraud claims",
        "journey": journey,
        "start_date": "2027-01-01",
        "market": {"customers": 3000, "months": 36},
        "options": {"Today": {}, "Strict": {"set": {"touchpoints.decision.next.rejected.probability": 0.95}}},
    }


def measure_delay_ratio() -> float:
    """Return the CPU time of the market with its delay, divided by the time without it (median of 5)."""
    with tempfile.TemporaryDirectory() as folder:

        def measure(delay: dict[str, Any]) -> float:
            path = Path(folder, "scenario.yaml")
            path.write_text(json.dumps(_build_scenario(delay)), encoding="utf-8")
            started = time.process_time()
            journeysim.run(path, replications=4, jobs=1, steps=False, progress=None, reuse=False)
            return time.process_time() - started

        # Neighbouring runs are compared, because the machine's speed drifts.
        return statistics.median(measure(_DELAY) / measure({}) for _ in range(5))


def check_delay_ratio(ratio: float | None) -> list[str]:
    """Print the ratio, if it was measured, and return a failure if it is too high."""
    if ratio is None:
        return []
    line = f"CPU time of a market with a delay: {ratio:.2f} times that without it (at most {MAX_DELAY_RATIO})"
    failed = [line] if ratio > MAX_DELAY_RATIO else []
    print(f"FAILED {line}" if failed else line)
    return failed
