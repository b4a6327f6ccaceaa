"""Random optional queue rules for generated journey maps."""

from __future__ import annotations

from random import Random
from typing import Any

Data = dict[str, Any]


def add_queue_rules(data: Data, random: Random) -> Data:
    """Add a random selection of the optional queue rules to a map, in place, and return the map."""
    units: dict[str, list[Data]] = {}
    for name, queue in data["queues"].items():
        units.setdefault(queue.get("line_group", name), []).append(queue)
    for lines in units.values():
        shared = _choose_shared_rules(random)
        for queue in lines:
            queue.update(shared, **_choose_own_rules(data, random))
    if units and random.random() < 0.5:
        capacity = random.randint(1, 8)
        limits = [{"capacity": capacity}, {"seats": 2}, {"capacity": capacity, "seats": capacity // 2}]
        queues = random.sample(list(units), random.randint(1, len(units)))
        data["waiting_areas"] = {"hall": {"queues": queues, **random.choice(limits)}}
    for group in data["staff"].values():
        if random.random() < 0.3:
            group["speeds_up"] = {
                "from_length": random.randint(1, 3),
                "time_factor": random.choice([0.5, 1.3]),
            }
        if random.random() < 0.3 and isinstance(last := group["serves"][-1], str):
            length = {"from_length": random.randint(2, 4)} if random.random() < 0.3 else {}
            group["serves"][-1] = {last: {"from_wait": _choose_minutes(random, 1), **length}}
    if units and random.random() < 0.4:
        _add_reserve_line(data, random)
    return data


def _choose_minutes(random: Random, low: int) -> str:
    return f"{random.randint(low, 4)} min"


def _choose_shared_rules(random: Random) -> Data:
    """Choose the rules that all queues of a line group must share."""
    once = {"once_per_visit": _choose_minutes(random, 1)}
    rules = {
        "extra_wait": random.choice([_choose_minutes(random, 1), once, once | {"every_time": "30 s"}]),
        "last_ticket": random.choice(["08:45", "09:40", "10:30", "13:50", {"before_close": "45 min"}]),
        "tickets_per_day": random.choice([quota := random.randint(3, 40), {"mon, wed": quota, "tue": 0}]),
        "callback": {
            "after": _choose_minutes(random, 0),
            "probability": random.choice([0.5, 1]),
            "acceptable_wait": {"exponential": {"mean": "10 min"}},
        },
    }
    return {key: value for key, value in rules.items() if random.random() < 0.3}


def _choose_own_rules(data: Data, random: Random) -> Data:
    """Choose the rules in which the queues of a line group can differ."""
    names = list(data[random.choice(["segments", "needs"])])
    listed = random.choice([random.sample(names, len(names)), [names[0], "other"]])
    rules = {
        "call_ratio": {name: random.randint(1, 3) for name in listed},
        "no_show_time": _choose_minutes(random, 1),
    }
    return {key: value for key, value in rules.items() if random.random() < 0.5}


def _add_reserve_line(data: Data, random: Random) -> None:
    """Add a line that opens when the first queue, or its line group, is long."""
    name, queue = next(iter(data["queues"].items()))
    line_group = queue.setdefault("line_group", "with reserve")
    data["queues"]["reserve line"] = {key: value for key, value in queue.items() if key != "start_with"}
    threshold = {"from_length": random.randint(1, 4)}
    data["staff"]["reserve"] = {"count": random.randint(1, 2), "serves": [{"reserve line": threshold}]}
    for point in data["touchpoints"].values():
        if point.get("queue") == name and random.random() < 0.8:
            point["queue"] = line_group
    for area in data.get("waiting_areas", {}).values():
        area["queues"] = [line_group if each == name else each for each in area["queues"]]
