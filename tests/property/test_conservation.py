"""No case and no customer of a market appears or vanishes, whatever closes, moves or is renamed."""

from collections import defaultdict
from functools import cache
from typing import NamedTuple
from unittest import mock

import numpy as np
import pytest
from polars.testing import assert_frame_equal
from tests.support.market.random_banks import MONTHS, draw_bank

from journeysim.branch.cases.endings import CaseTracker
from journeysim.branch.metrics import VisitSum
from journeysim.branch.model.plan import StepOutcome
from journeysim.market.projection import replication
from journeysim.market.projection.metrics import list_metrics_of_horizon

pytestmark = [pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning"), pytest.mark.slow]
SEEDS = [0, 1, *(pytest.param(seed, marks=pytest.mark.claims) for seed in range(2, 12))]
OPTIONS = ("Shut", "Shut later", "Cleared", "Piled up", "Renamed")


class Month(NamedTuple):
    """The cases of all branches in a month, and those open and our customers at its end."""

    begun: int
    ended: int
    still_open: int
    customers: int


def count_open_cases(branch):
    pending = branch.ongoing.pending
    waiting = pending.open_cases.count_cases() if pending.open_cases else 0
    return waiting + len(pending.paths) + len(pending.withdrawals)


def project(seed, names=OPTIONS, **settings):
    """Return each option's projection, and its months from the last of the warm-up."""
    months, simulate_month = defaultdict(list), replication.simulate_month

    def watch(option, timeline, month, *others):
        record = simulate_month(option, timeline, month, *others)
        branches = option.get_our_branches()
        cases = [each.cases[month] for each in branches if month in each.cases]
        begun = sum(count for each in cases for (what, _), count in each.counts.items() if what == "begun")
        ended = sum(each.cases_by_outcome.total() for each in cases)
        counts = Month(begun, ended, sum(map(count_open_cases, branches)), option.state.customers()[0])
        months[option.spec.name if month >= timeline.horizon else "warm-up"].append(counts)
        return record

    options = draw_bank(seed, names)
    with mock.patch.object(replication, "simulate_month", watch):
        projections = replication.project_options(
            options, 0, seed=seed, replication=0, target_wait_min=10, **settings
        )
    by_name = {option.name: each for option, each in zip(options, projections, strict=True)}
    return by_name, {name: [months["warm-up"][-1], *months[name]] for name in by_name}


project_all = cache(project)


def read_metrics(projection):
    rows = list_metrics_of_horizon(projection)
    return {(row.metric, row.month): row.value for row in rows if row.scope == "all"}


@pytest.mark.parametrize("seed", SEEDS)
def test_cases_and_customers_are_conserved_in_every_month(seed):
    projections, months = project_all(seed)
    for name, projection in projections.items():
        added = {"Piled up": [40 - 12]}.get(name, [])
        for before, month in zip(months[name], months[name][1:], strict=False):
            wanted = before.still_open + month.begun + (added.pop() if added else 0)
            assert wanted == month.ended + month.still_open, name
        for branch in projection.option_state.get_our_branches():
            if branch.sums.by_kind:
                visits = branch.sums.totals.sums[0]
                assert visits[VisitSum.COUNT] == visits[list(StepOutcome)].sum()
        metrics, customers = read_metrics(projection), months[name][0].customers
        for month in range(1, MONTHS + 1):
            customers += metrics["acquired", month] - metrics["lost", month]
            assert metrics["customers", month] == pytest.approx(customers)


@pytest.mark.parametrize("seed", SEEDS)
def test_open_cases_follow_a_closure_a_rename_and_the_options_backlog(seed):
    projections, months = project_all(seed)
    for name, closed in (("Shut", 0), ("Shut later", 1)):
        assert count_open_cases(projections[name].option_state.get_our_branches()[closed]) == 0
    today, cleared, piled_up, renamed = (
        read_metrics(projections[name]) for name in ("Today", "Cleared", "Piled up", "Renamed")
    )
    backlog = "backlog_mean", 0
    assert cleared[backlog] < today[backlog] < piled_up[backlog]
    earned = {
        name: sum(
            branch.cases[month].value
            for branch in each.option_state.get_our_branches()
            for month in branch.cases
        )
        for name, each in projections.items()
    }
    assert earned["Piled up"] < earned["Today"] + 100 * (40 - 12) / 3
    # Other names draw other service times, but for the same customers.
    assert renamed[backlog] == pytest.approx(today[backlog], rel=0.2)
    assert months["Renamed"][1].ended == pytest.approx(months["Today"][1].ended, rel=0.12)


@pytest.mark.parametrize("seed", SEEDS[1:])
def test_both_schedulers_move_the_same_cases(seed):
    def describe():
        projections, _ = project(seed, keep_steps=True)
        return [(each.build_steps_table(), list_metrics_of_horizon(each)) for each in projections.values()]

    compiled = describe()
    with mock.patch("journeysim.branch.simulate.CaseTracker", lambda *a: CaseTracker(*a[:-1], False)):
        reference = describe()
    for (steps, metrics), (reference_steps, reference_metrics) in zip(compiled, reference, strict=True):
        assert_frame_equal(steps, reference_steps, check_exact=True)
        np.testing.assert_equal(metrics, reference_metrics)
