"""The approximations that the manual suggests for features that a journey map cannot describe."""

from itertools import product

import numpy as np
import pytest
from tests.conftest import ROOT

import journeysim
from journeysim import formulas

README = (ROOT / "tests/theory/README.md").read_text(encoding="utf-8")


def solve_blocking_wait_min(arrivals_per_min, service_min, places, limit=80):
    """Return the total wait at two exponential servers in series with blocking after service."""
    blocked = places + 2  # the second stage holds 0 to places + 1 customers; one more blocks the first server
    states = {state: row for row, state in enumerate(product(range(limit), range(blocked + 1)))}
    generator = np.zeros((len(states), len(states)))
    for (first, second), row in states.items():
        moves = [((first + 1, second), arrivals_per_min), ((first, second - 1), 1 / service_min)]
        for target, rate in [*moves, ((first - 1, second + 1), 1 / service_min)]:
            if target in states:
                generator[row, states[target]] += rate
                generator[row, row] -= rate
    generator[:, 0] = 1
    probabilities = np.linalg.solve(generator.T, np.eye(len(states))[0])
    return probabilities @ [sum(state) for state in states] / arrivals_per_min - 2 * service_min


def test_leaving_out_blocking_underestimates_the_wait_as_stated():
    exact = solve_blocking_wait_min(18 / 60, 2, places=2)
    unblocked = 2 * formulas.erlang_c(18, 2, 1).wait_mean_min
    assert exact == pytest.approx(7.15, abs=0.01)
    assert f"the total wait is {unblocked:.1f} minutes instead of {exact:.1f}" in README


@pytest.mark.slow
def test_rooms_can_be_left_out_if_staff_are_scarcer(tmp_path):
    # With two rooms, the third customer gets one at 09:30 and meets the adviser at 09:50 all the same.
    (tmp_path / "came.csv").write_text("at\n" + "2027-01-04 09:00\n" * 3)
    (tmp_path / "map.yaml").write_text("""\
journey: Clerk, then adviser
hours: 09:00-12:00
segments: {all: {share: 1}}
needs: {loan: {share: 1, start: papers}}
arrivals: {from_log: {file: came.csv, time: at}}
staff: {clerk: {count: 1, serves: [a]}, adviser: {count: 1, serves: [b]}}
queues: {a: {}, b: {}}
touchpoints:
  papers: {stage: Advise, queue: a, service_time: {constant: 10 min}, next: [{to: talk}]}
  talk: {stage: Advise, queue: b, service_time: {constant: 20 min}}
""")
    run = journeysim.run(tmp_path / "map.yaml", replications=2, jobs=1, steps=True)
    ends = run.steps.filter(touchpoint="talk", replication=0)["ended_min"].sort()
    assert [end - 9 * 60 - 30 for end in ends] == [0, 20, 40]
