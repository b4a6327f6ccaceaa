"""How the CPU time of a call centre's day grows if callers return that day: ``python -m bench.same_day``."""

from __future__ import annotations

import gc
import json
import math
import sys
import time
import warnings
from collections.abc import Mapping, Sequence
from datetime import date
from itertools import pairwise
from statistics import median
from typing import Any

from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import simulate_batches
from journeysim.errors import InputWarning
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.model import Journey

CALLS_PER_HOUR = (15, 150, 1500)
MAX_GROWTH = 15.0
"""The most CPU time that ten times the calls may take, as a multiple."""
MAX_SAME_DAY_RATIO = 5.0
"""The most CPU time that returns after 30 minutes may take in C, as a multiple of those on the next day."""
NEXT_DAY, SAME_DAY = "on the next day", "after 30 minutes"
_CLERKS, _AGENTS = "after clerks' work", "after agents' own work"
_APP, _APP_LOOP = "without a queue", "without a queue, repeatedly"
_RETURNS = {"compiled": (NEXT_DAY, SAME_DAY, _CLERKS, _AGENTS, _APP, _APP_LOOP), "simpy": (SAME_DAY, _APP)}
_DAYS = {"compiled": 5, "simpy": 1}
_ROUNDS = 3
_RETURN_SHARE = 0.25
_CALL_MIN, _RETURN_MIN, _FILE_MIN = 4, 3, 10


def build_call_centre(returns: str, per_hour: int) -> Journey:
    """Return a call centre with one kind of return, and with staff by the square-root rule."""
    delay = "1 day" if returns == NEXT_DAY else "30 min"
    routes = [{"to": "second", "probability": _RETURN_SHARE, "after": delay}, {"to": "leave"}]
    second: dict[str, Any] = {"service_time": f"{_RETURN_MIN} min", "next": "leave"}
    steps = {"first": {"served_by": "agents", "service_time": f"{_CALL_MIN} min", "next": routes}}
    data: dict[str, Any] = {"journey": "Call centre", "touchpoints": steps | {"second": second}}
    work_min = {"agents": _CALL_MIN + _RETURN_SHARE * _RETURN_MIN}
    second |= {"channel": "app"} if returns in (_APP, _APP_LOOP) else {"served_by": "agents"}
    if returns == _APP_LOOP:
        second["next"] = routes
    if group := {_CLERKS: "clerks", _AGENTS: "agents"}.get(returns):
        routes[0] = {"to": "file", "probability": _RETURN_SHARE}
        work = {"served_by": group, "service_time": f"{_FILE_MIN} min", "next": "second"}
        data["touchpoints"]["file"] = {"lane": "back", "without_customer": True} | work
        data["outcomes"] = {"settled": {"kind": "success"}}
        second["next"] = [{"to": "leave", "outcome": "settled"}]
        work_min[group] = work_min.get(group, 0) + _RETURN_SHARE * _FILE_MIN
    loads = {name: per_hour * minutes / 60 for name, minutes in work_min.items()}
    data["staff"] = {name: {"count": math.ceil(load + 0.8 * load**0.5)} for name, load in loads.items()}
    data |= {"hours": {"mon-fri": "08:00-18:00"}, "arrivals": {"per_hour": per_hour}, "patience": "5 min"}
    with warnings.catch_warnings(action="ignore", category=InputWarning):
        return parse_journey(json.dumps(data))


def measure_same_day() -> dict[str, list[float]]:
    """Return the CPU milliseconds of a day at each volume, by engine and kind of return."""
    measured = {}
    for engine, kinds in _RETURNS.items():
        for returns in kinds:
            maps = [build_call_centre(returns, per_hour) for per_hour in CALLS_PER_HOUR]
            # The volumes take turns, so that a change in the machine's speed affects them alike.
            times = [[_time_day(journey, engine) for journey in maps] for _ in range(_ROUNDS)]
            measured[f"{engine}, {returns}"] = [round(median(each), 2) for each in zip(*times, strict=True)]
    return measured


def _time_day(journey: Journey, engine: str) -> float:
    days = list_open_days(journey, date(2027, 3, 1), _DAYS[engine])
    gc.collect()  # the garbage of a larger volume
    began = time.process_time()
    for _ in simulate_batches(journey, days, RandomStreams(1, 0), engine=engine):
        pass
    return 1000 * (time.process_time() - began) / len(days)


def check_same_day(measured: Mapping[str, Sequence[float]]) -> list[str]:
    """Print the times and their ratios, and return the ratios that are too high."""
    volumes = "".join(f"{per_hour:9,}" for per_hour in CALLS_PER_HOUR)
    print(f"\n{'CPU ms a day, by calls an hour':44}{volumes}  growth  at most")
    failures = []
    for what, times in measured.items():
        growth = max(more / fewer for fewer, more in pairwise(times))
        print(f"{what:44}{''.join(f'{ms:9.1f}' for ms in times)}{growth:8.1f}{MAX_GROWTH:9.0f}")
        if growth > MAX_GROWTH:
            failures.append(f"{what}: ten times the calls take {growth:.1f} times as long")
    pairs = zip(measured[f"compiled, {SAME_DAY}"], measured[f"compiled, {NEXT_DAY}"], strict=True)
    ratio = max(same_day / next_day for same_day, next_day in pairs)
    line = (
        f"returns {SAME_DAY} take {ratio:.1f} times as long as {NEXT_DAY} (at most {MAX_SAME_DAY_RATIO:.0f})"
    )
    print(line)
    if ratio > MAX_SAME_DAY_RATIO:
        failures.append(line)
    for failure in failures:
        print(f"FAILED {failure}")
    return failures


if __name__ == "__main__":
    sys.exit(1 if check_same_day(measure_same_day()) else 0)
