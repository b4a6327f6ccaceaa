"""Detection of calling ratios, no-show times and speed-ups in logs whose true rules are known."""

from __future__ import annotations

from dataclasses import replace

import numpy as np
import polars as pl
import pytest
from tests.support.records.ruled_branch import RuledBranch, write_log

from journeysim.calibration import fit_branch, read_log
from journeysim.calibration.estimation.fit import to_steps
from journeysim.calibration.estimation.likelihoods import fit_bounded_patience
from journeysim.calibration.estimation.queue_rules import QueueRules

TWO_SEGMENTS = {"vip": 0.3, "regular": 0.7}
NO_SHOWS = RuledBranch(per_hour=27, patience=25, no_show=2)
WITHOUT_RULES = {
    "first come, first served": RuledBranch(shares=TWO_SEGMENTS, patience=20),
    "strict priority": RuledBranch(shares=TWO_SEGMENTS, head_start={"vip": 1000}),
    "head start": RuledBranch(shares=TWO_SEGMENTS, head_start={"vip": 6}, patience=40),
    "breaks": RuledBranch(per_hour=15, patience=6, break_chance=0.5),
    "wrap-up": RuledBranch(patience=15, wrap_up=0.4),
    "quick requests in the rush hour": RuledBranch(per_hour=17, quick_rush=True),
}


def read_tickets(branch, folder, no_shows="called", **options):
    return read_log(write_log(branch.simulate(**options), folder, no_shows)).tickets


def detect(tickets):
    return QueueRules.detect(to_steps(tickets), {"people": ["line"]})


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [[1], pytest.param(range(2, 6), marks=pytest.mark.claims)])
@pytest.mark.parametrize("name", WITHOUT_RULES)
def test_no_rule_is_found_in_a_branch_without_rules(name, seeds, tmp_path):
    for seed in seeds:
        no_shows = ("called", "nothing", "left")[seed % 3]
        assert not detect(read_tickets(WITHOUT_RULES[name], tmp_path, no_shows, seed=seed)).keys, seed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("shares", "calls"),
    [
        (TWO_SEGMENTS, {"vip": 1, "regular": 3}),
        (TWO_SEGMENTS, {"vip": 2, "regular": 1}),
        ({"vip": 0.2, "firm": 0.3, "regular": 0.5}, {"vip": 1, "regular": 2, "firm": 1}),
        ({"vip": 0.2, "firm": 0.3, "regular": 0.5}, {"vip": 1, "other": 2}),
    ],
)
def test_calling_ratio_is_recovered_in_the_order_of_its_turns(shares, calls, tmp_path):
    rules = detect(read_tickets(RuledBranch(shares=shares, calls=calls), tmp_path))
    assert rules.keys == {("calls", "line")}
    assert [*rules.call_ratio["line"].calls.items()] == [*calls.items()]


@pytest.mark.slow
def test_calling_ratio_by_need_replaces_priorities_and_head_starts(tmp_path):
    tickets = read_tickets(RuledBranch(shares=TWO_SEGMENTS, calls={"vip": 1, "regular": 1}), tmp_path)
    for log in (tickets, tickets.with_columns(need="segment", segment=pl.lit(None, pl.String))):
        fit = fit_branch(log)
        assert fit.queue_rules.call_ratio["line"].calls == {"vip": 1, "regular": 1}
        assert (fit.head_start_s, fit.priorities.lines) == ({}, frozenset())


@pytest.mark.slow
@pytest.mark.parametrize(
    "no_shows", ["called", *(pytest.param(kind, marks=pytest.mark.slow) for kind in ("left", "nothing"))]
)
def test_no_show_time_is_recovered_with_the_true_staffing_patience_and_wrap_up(no_shows, tmp_path):
    fit = fit_branch(read_tickets(replace(NO_SHOWS, wrap_up=0.2), tmp_path, no_shows))
    assert fit.queue_rules.keys == {("no_show_time", "line")}
    assert fit.queue_rules.no_show_s["line"].value == pytest.approx(120, abs=5)
    assert fit.presence.people.mean() == pytest.approx(2, abs=0.04)
    assert fit.patience["regular"][""].fitted.share_below(np.array([600.0])) == pytest.approx(
        1 - np.exp(-0.4), abs=0.04
    )
    assert fit.places["counter"].after.fitted.mean_s.value == pytest.approx(12, abs=1)


@pytest.mark.slow
def test_no_show_time_is_read_from_the_durations_if_servers_are_not_named(tmp_path):
    tickets = read_tickets(NO_SHOWS, tmp_path).with_columns(server=pl.lit(None, pl.String))
    assert detect(tickets).no_show_s["line"].value == pytest.approx(120, abs=1)


@pytest.mark.parametrize("shape", [1, 2])
def test_patience_is_recovered_from_who_had_left_when_called(shape):
    rng = np.random.default_rng(1)
    wait_s, patience_s = rng.exponential(600, 3000).round(), 1200 * rng.weibull(shape, 3000)
    fit = fit_bounded_patience(wait_s, patience_s < wait_s, patience_s < wait_s)
    assert fit.fitted.family == ("exponential" if shape == 1 else "weibull")
    assert fit.fitted.mean_s.value == pytest.approx(patience_s.mean(), rel=0.08)
    assert np.median(fit.curve_s) == pytest.approx(np.median(patience_s), rel=0.08)


@pytest.mark.slow
@pytest.mark.parametrize("speed_up", [(3, 0.5), (2, 0.75)])
def test_speed_up_is_recovered_with_the_unhurried_service_time(speed_up, tmp_path):
    fit = fit_branch(read_tickets(RuledBranch(per_hour=26, speed_up=speed_up), tmp_path))
    assert fit.queue_rules.keys == {("speeds_up", "line")}
    found = fit.queue_rules.speed_ups["line"]
    assert (found.from_length, found.time_factor.value) == pytest.approx(speed_up, abs=0.05)
    assert fit.places["counter"].service_time[""][""].fitted.mean_s.value == pytest.approx(300, rel=0.04)


@pytest.mark.slow
def test_all_three_rules_are_found_together(tmp_path):
    calls = {"vip": 1, "regular": 2}
    branch = replace(NO_SHOWS, per_hour=32, shares=TWO_SEGMENTS, calls=calls, speed_up=(3, 0.6))
    rules = detect(read_tickets(branch, tmp_path))
    assert rules.call_ratio["line"].calls == calls
    assert rules.no_show_s["line"].value == pytest.approx(120, abs=1)
    assert rules.speed_ups["line"].from_length == 3
    assert rules.speed_ups["line"].time_factor.value == pytest.approx(0.6, abs=0.08)
