"""The benchmark models written for SimPy in the style of its tutorials, with a process per customer.

The models use ``with``, PriorityResource and AnyOf, and record one tuple per step. Random numbers come from
Python's `random`, the fastest generator that the tutorials use.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Generator
from typing import Any

import polars as pl
import simpy

from bench.models import STEPS_SCHEMA, BenchmarkModel

Steps = list[tuple[object, ...]]
Staff = dict[str, Any]
Process = Generator[simpy.Event, Any]


def run(bank: BenchmarkModel, days: int, seed: int) -> pl.DataFrame:
    """Simulate days that start empty and run until the last customer leaves; return one row per step."""
    random.seed(seed)
    customer = impatient_customer if len(bank.servers) > 1 else patient_customer
    kind = simpy.PriorityResource if len(bank.servers) > 1 else simpy.Resource
    steps: Steps = []
    for day in range(days):
        env = simpy.Environment()
        staff = {name: kind(env, capacity=count) for name, count in bank.servers.items()}
        env.process(arrivals(env, bank, staff, customer, steps, day))
        env.run()
    return pl.DataFrame(steps, schema=STEPS_SCHEMA, orient="row")


def arrivals(
    env: simpy.Environment,
    bank: BenchmarkModel,
    staff: Staff,
    customer: Callable[..., Process],
    steps: Steps,
    day: int,
) -> Process:
    """Generate customers from a non-homogeneous Poisson process by thinning (Law & Kelton)."""
    highest = max(per_min for _, per_min in bank.arrivals_until)
    segments, shares = list(bank.share), list(bank.share.values())
    while True:
        yield env.timeout(random.expovariate(highest))
        if env.now >= bank.open_for_min:
            return
        per_min = next(per_min for until, per_min in bank.arrivals_until if env.now < until)
        if per_min == highest or random.random() < per_min / highest:
            segment = segments[0] if len(segments) == 1 else random.choices(segments, shares)[0]
            env.process(customer(env, bank, staff, steps, day, segment))


def patient_customer(
    env: simpy.Environment, bank: BenchmarkModel, staff: Staff, steps: Steps, day: int, segment: str
) -> Process:
    """Simulate one visit in model A: wait for a teller, receive service and leave."""
    joined = env.now
    with staff["teller"].request() as request:
        yield request
        started = env.now
        yield env.timeout(random.expovariate(1 / bank.service_mean_min["teller"]))
        steps.append((day, segment, "teller", joined, started, env.now, "served"))


def impatient_customer(
    env: simpy.Environment, bank: BenchmarkModel, staff: Staff, steps: Steps, day: int, segment: str
) -> Process:
    """Simulate one visit in model B, in which the customer can renege at any touchpoint."""
    touchpoint = "greeter"
    patience_mean_min = bank.patience_mean_min[segment]
    assert patience_mean_min is not None
    while touchpoint:
        joined = env.now
        with staff[touchpoint].request(priority=bank.priority[segment]) as request:
            patience = env.timeout(random.expovariate(1 / patience_mean_min))
            yield request | patience
            if not request.triggered:
                steps.append((day, segment, touchpoint, joined, None, env.now, "reneged"))
                return
            started = env.now
            yield env.timeout(random.expovariate(1 / bank.service_mean_min[touchpoint]))
            steps.append((day, segment, touchpoint, joined, started, env.now, "served"))
        touchpoint = next_touchpoint(bank, touchpoint)


def next_touchpoint(bank: BenchmarkModel, touchpoint: str) -> str:
    """Sample the customer's next touchpoint, or return an empty string if the customer leaves."""
    left = random.random()
    for after, probability in bank.routing[touchpoint].items():
        left -= probability
        if left < 0.0:
            return after
    return ""
