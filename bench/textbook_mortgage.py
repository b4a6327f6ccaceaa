"""The guide's mortgage, written for SimPy in the style of its tutorials.

``python bench/textbook_mortgage.py 30`` prints the share of applicants who sign in each option, over 30
replications. The model records only how each case ends. Its durations have the map's means, but simpler
distributions, so it approximates the results. It imports nothing from journeysim, to keep its timing fair.
"""

from __future__ import annotations

import json
import math
import random
import sys
from collections.abc import Generator
from typing import Any

import simpy

DAY, OPENS, CLOSES = 1440, 540, 1020  # minutes; day 0 is a Monday
CASES_PER_DAY = 6
WARM_UP, END = 51 * DAY, 177 * DAY  # 37 and then 90 open days
OPTIONS = {"Today": (1.0, 2), "Earlier interview": (0.5, 2), "Third analyst": (1.0, 3)}
"""Each option's factor on the days until the interview, and its number of analysts."""


class Bank:
    """One replication of one option."""

    def __init__(self, seed: int, interview_factor: float, analysts: int) -> None:
        self.env = simpy.Environment()
        self.random = random.Random(seed)
        self.interview_factor = interview_factor
        self.advisers = simpy.Resource(self.env, 3)
        self.analysts = simpy.Resource(self.env, analysts)
        self.outcomes: list[str] = []

    def run(self) -> list[str]:
        """Return the outcomes of the cases that end after the warm-up."""
        self.env.process(self.arrive())
        self.env.run(END)
        return self.outcomes

    def arrive(self) -> Generator[simpy.Event, Any]:
        """Start cases as a Poisson process in opening time."""
        open_min = 0.0
        while True:
            open_min += self.random.expovariate(CASES_PER_DAY / (CLOSES - OPENS))
            open_day, minute = divmod(open_min, CLOSES - OPENS)
            week, weekday = divmod(open_day, 5)
            yield self.env.timeout((7 * week + weekday) * DAY + OPENS + minute - self.env.now)
            self.env.process(self.record_case())

    def record_case(self) -> Generator[simpy.Event, Any]:
        """Follow one case, and record its outcome."""
        outcome = yield from self.apply()
        if self.env.now >= WARM_UP:
            self.outcomes.append(outcome)

    def apply(self) -> Generator[simpy.Event, Any, str]:
        """Take an applicant from the online form to an outcome."""
        env, draw = self.env, self.random
        yield env.timeout(draw.expovariate(1 / 10))
        wait = self.draw_wait(self.interview_factor * draw.randint(4, 8), are_working_days=True)
        patience = draw.uniform(7, 60) * DAY
        yield env.timeout(min(wait, patience))
        if patience < wait:
            return "withdrawn"
        yield from self.see_adviser(draw.uniform(40, 60))
        gives_up = env.now + draw.uniform(14, 60) * DAY
        with self.analysts.request() as turn:
            if turn not in (yield turn | env.timeout(gives_up - env.now)):
                return "withdrawn"
            valuation = env.process(self.work_while_open(draw.uniform(120, 360)))
            yield from self.work_while_open(draw.gammavariate(4, 30))
        yield valuation
        if draw.random() < 0.25:
            return "declined"
        wait = self.draw_wait(draw.randint(5, 12))
        if env.now + wait > gives_up:
            yield env.timeout(max(0, gives_up - env.now))
            return "withdrawn"
        yield env.timeout(wait)
        yield from self.see_adviser(draw.gammavariate(4, 7.5))
        return "signed"

    def see_adviser(self, minutes: float) -> Generator[simpy.Event, Any]:
        """Queue for an adviser, and keep them for some minutes."""
        with self.advisers.request() as turn:
            yield turn
            yield self.env.timeout(minutes)

    def work_while_open(self, minutes: float) -> Generator[simpy.Event, Any]:
        """Work on a file, which rests overnight and at weekends."""
        while minutes > 0:
            day, minute = divmod(self.env.now, DAY)
            if day % 7 < 5 and OPENS <= minute < CLOSES:
                worked = min(minutes, CLOSES - minute)
                minutes -= worked
                yield self.env.timeout(worked)
            else:
                yield self.env.timeout((OPENS - minute) % DAY or DAY)

    def draw_wait(self, days: float, *, are_working_days: bool = False) -> float:
        """Return the minutes until a random time on the first open day after a delay."""
        day, days_left = int(self.env.now // DAY), math.ceil(days)
        while days_left > 0 or day % 7 > 4:
            day += 1
            days_left -= not are_working_days or day % 7 < 5
        return day * DAY + self.random.uniform(OPENS, CLOSES) - self.env.now


def estimate_success_fractions(replications: int) -> dict[str, float]:
    """Return the share of cases that end with a signature, by option."""
    fractions = {}
    for name, option in OPTIONS.items():
        outcomes = [outcome for seed in range(replications) for outcome in Bank(seed, *option).run()]
        fractions[name] = outcomes.count("signed") / len(outcomes)
    return fractions


if __name__ == "__main__":
    print(json.dumps(estimate_success_fractions(int(sys.argv[1]))))
