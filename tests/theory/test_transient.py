"""Transient queue solutions tested against published values, steady states and a simple simulation."""

from __future__ import annotations

import heapq
import math
import random

import numpy as np
import pytest
from hypothesis import given, settings, strategies as st
from scipy import linalg, sparse
from scipy.special import iv
from tests.support.branch.markov_network import PriorityClass, network_day, priority_day, traffic_equations

from journeysim import formulas
from journeysim.branch.theory.transient import (
    ChainTransitions,
    Period,
    build_generator,
    evolve,
    queue_day,
    single_server_day,
)


@pytest.mark.parametrize(
    ("hours", "servers", "wait_min", "waited", "reneged"),
    [
        (8, 3, 5.781, 0.8857, 0.2753),
        (8, 4, 2.790, 0.6783, 0.1329),
        (8, 5, 1.213, 0.4362, 0.0578),
        (24, 3, 5.922, 0.8974, 0.2820),
        (24, 4, 2.855, 0.6894, 0.1360),
        (24, 5, 1.240, 0.4438, 0.0590),
    ],
)
def test_erlang_a_day_40_an_hour_service_6_min_patience_21_min(hours, servers, wait_min, waited, reneged):
    day = queue_day([Period(hours, 40, servers)], 6, patience_mean_min=21).day
    assert day.wait_mean_min == pytest.approx(wait_min, abs=5e-4)
    assert day.waited_fraction == pytest.approx(waited, abs=5e-5)
    assert day.reneged_fraction == pytest.approx(reneged, abs=5e-5)


def test_transient_mm1_matches_bessel_series():
    """Compare the probability that an M/M/1 queue is empty after 30 min with its Bessel series."""
    up, down, minutes, places = 0.1, 0.15, 30.0, 80
    states = np.arange(places)
    chain = build_generator(
        places,
        [
            ChainTransitions(states[:-1], states[1:], np.full(places - 1, up)),
            ChainTransitions(states[1:], states[:-1], np.full(places - 1, down)),
        ],
    )
    chance = evolve(sparse.csr_array(chain.T), np.eye(1, places)[0], minutes).end
    use, x = up / down, 2 * minutes * math.sqrt(up * down)
    series = sum(use ** (-k / 2) * iv(k, x) for k in range(2, 200))
    empty = math.exp(-(up + down) * minutes) * (iv(0, x) + use**-0.5 * iv(1, x) + (1 - use) * series)
    assert chance[0] == pytest.approx(empty, rel=1e-10)


@settings(max_examples=25)
@given(st.integers(0, 10**9), st.floats(0, 50))
def test_evolve_is_the_matrix_exponential(seed, minutes):
    rng = np.random.default_rng(seed)
    rates = rng.exponential(size=(6, 6)) * (rng.random((6, 6)) < 0.5)
    np.fill_diagonal(rates, 0)
    source, target = np.nonzero(rates)
    chain = build_generator(6, [ChainTransitions(source, target, rates[source, target])])
    start = rng.random(6)
    result = evolve(chain, start, minutes)
    augmented = np.zeros((7, 7))
    augmented[:6, :6], augmented[:6, 6] = chain.toarray(), start
    assert result.end == pytest.approx(linalg.expm(chain.toarray() * minutes) @ start, rel=1e-9)
    assert result.integral == pytest.approx(linalg.expm(augmented * minutes)[:6, 6], rel=1e-9, abs=1e-12)


@pytest.mark.slow
@pytest.mark.parametrize("servers", [4])
def test_long_erlang_a_day_approaches_steady_state(servers):
    """The total effect of the empty start is fixed, so its effect on the mean falls as 1/hours."""
    steady = formulas.erlang_a(40, 6, servers, 21)
    for name in ("wait_mean_min", "waited_fraction", "reneged_fraction", "queue_length_mean", "utilisation"):
        gaps = [
            getattr(steady, name)
            - getattr(queue_day([Period(h, 40, servers)], 6, patience_mean_min=21).day, name)
            for h in (12, 24)
        ]
        assert gaps[0] > 0
        assert gaps[0] == pytest.approx(2 * gaps[1], rel=1e-6)


@pytest.mark.slow
def test_periods_after_warm_up_are_the_steady_state():
    """Earlier periods affect a period only through its initial state, so later periods converge."""
    cases = [
        (formulas.erlang_a(40, 6, 4, 21), queue_day([Period(10, 40, 4)] * 2, 6, patience_mean_min=21)),
        (formulas.limited_queue(40, 6, 4, 7), queue_day([Period(10, 40, 4)] * 2, 6, waiting_places=7)),
        (formulas.erlang_c(30, 6, 4), queue_day([Period(40, 30, 4)] * 2, 6)),
    ]
    for steady, day in cases:
        settled = day.periods[1]
        assert settled.wait_mean_min == pytest.approx(steady.wait_mean_min, rel=1e-9)
        assert settled.waited_fraction == pytest.approx(steady.waited_fraction, rel=1e-9)
        assert settled.utilisation == pytest.approx(steady.utilisation, rel=1e-9)
        assert settled.rejected_fraction == pytest.approx(getattr(steady, "rejected_fraction", 0), abs=1e-9)
        assert settled.reneged_fraction == pytest.approx(getattr(steady, "reneged_fraction", 0), abs=1e-9)
        served = getattr(steady, "wait_served_mean_min", steady.wait_mean_min)
        assert settled.wait_served_mean_min == pytest.approx(served, rel=1e-9)


def test_last_server_clears_the_queue_and_arrivals_are_rejected():
    """A roster that drops to zero after one hour is equivalent to closing at that time."""
    shut, result = queue_day([Period(1, 20, 1)], 6), queue_day([Period(1, 20, 1), Period(3, 10, 0)], 6)
    assert result.periods[0].wait_mean_min == pytest.approx(shut.day.wait_mean_min)
    assert result.periods[1].rejected_fraction == 1
    assert result.day.rejected_fraction == pytest.approx(30 / 50)
    assert result.overtime_min == pytest.approx(shut.overtime_min)


def test_early_arrivals_wait_for_the_first_server():
    """There is no server for the first 30 min, so early arrivals wait 15 min on average."""
    result = queue_day([Period(0.5, 10, 0), Period(2, 0, 50)], 6)
    assert result.periods[0].wait_mean_min == pytest.approx(15)
    assert result.periods[0].waited_fraction == 1
    assert result.periods[0].utilisation != result.periods[0].utilisation
    assert result.periods[1].wait_mean_min != result.periods[1].wait_mean_min


def test_overtime_of_one_server_after_closing():
    """With no waiting room, overtime is the probability of being busy times the mean service time."""
    busy = 5 / 60 / (5 / 60 + 1 / 6) * (1 - math.exp(-60 * (5 / 60 + 1 / 6)))
    assert queue_day([Period(1, 5, 1)], 6, waiting_places=0).overtime_min == pytest.approx(6 * busy)


def test_roster_decrease_lets_current_services_finish():
    """Five customers are in service and two are waiting when the roster falls to one server.

    Four of the five servers work overtime. The queue moves only when all five have finished, because the last
    to finish counts as the rostered server.
    """
    result = queue_day([Period(0.01, 600_000, 5), Period(10, 0, 1)], 6, waiting_places=2)
    all_five = 6 * sum(1 / k for k in range(1, 6))
    assert result.overtime_min == pytest.approx(5 * 6 - all_five, rel=5e-4)
    assert result.periods[1].queue_length_mean * 600 == pytest.approx(all_five + all_five + 6, rel=5e-4)


def test_roster_increase_serves_the_queue_immediately():
    """When 3 servers join 1 with 6 customers waiting, the last 3 wait 1, 2 and 3 times 6/4 min."""
    result = queue_day([Period(0.01, 600_000, 1), Period(10, 0, 4)], 6, waiting_places=6)
    assert result.periods[1].queue_length_mean * 600 == pytest.approx(6 / 4 * (1 + 2 + 3), rel=5e-4)
    assert result.periods[1].utilisation * 4 * 600 == pytest.approx(7 * 6, rel=5e-4)
    assert result.overtime_min == pytest.approx(0, abs=1e-6)


def _simulated_day(periods, service, patience, places, rng):
    """Simulate one day event by event with a changing roster; return totals by period and overtime."""
    opens = np.concatenate(([0.0], np.cumsum([period.hours * 60 for period in periods])))
    events = [(float(opens[k]), 1, k, k) for k in range(len(periods))]
    serial = len(periods)
    for k, period in enumerate(periods):
        now = float(opens[k])
        while period.arrivals_per_hour:
            now += rng.expovariate(period.arrivals_per_hour / 60)
            if now >= opens[k + 1]:
                break
            serial += 1
            events.append((now, 4, serial, (now, k, serial)))
    heapq.heapify(events)
    busy, servers, line, over, before = 0, 0, [], 0.0, 0.0
    sums = np.zeros((len(periods), 4))

    def start(customer, now):
        nonlocal serial
        serial += 1
        heapq.heappush(events, (now + rng.expovariate(1 / service), 2, serial, None))
        sums[customer[1]] += (0, 0, now - customer[0], now - customer[0])

    while events:
        now, kind, _, what = heapq.heappop(events)
        over += max(0, busy - servers) * (min(now, opens[-1]) - min(before, opens[-1]))
        over += busy * (max(now, opens[-1]) - max(before, opens[-1]))
        before = now
        if kind == 1:
            servers = periods[what].servers
        elif kind == 2:
            busy -= 1
        elif kind == 3 and what in line:
            line.remove(what)
            sums[what[1]] += (0, 1, now - what[0], 0)
        elif kind == 4 and busy < servers:
            busy += 1
            start(what, now)
        elif kind == 4 and len(line) >= places:
            sums[what[1], 0] += 1
        elif kind == 4:
            line.append(what)
            serial += 1
            heapq.heappush(events, (now + rng.expovariate(1 / patience), 3, serial, what))
        while line and busy < servers:
            busy += 1
            start(line.pop(0), now)
    return sums, over


@pytest.mark.claims
def test_changing_roster_matches_a_simple_simulation():
    """Compare rejections, abandonments and waits by period of arrival, and the total overtime."""
    periods = [Period(2, 50, 6), Period(1, 60, 2), Period(2, 30, 4), Period(1, 10, 1)]
    exact = queue_day(periods, 6, patience_mean_min=15, waiting_places=12)
    rng = random.Random(5)
    days = [_simulated_day(periods, 6, 15, 12, rng) for _ in range(2500)]
    seen = np.array([np.append(sums.ravel(), over) for sums, over in days])
    truth = []
    for part in exact.periods:
        n = part.arrivals_mean
        joined, reneged = n * (1 - part.rejected_fraction), n * part.reneged_fraction
        truth += [
            n - joined,
            reneged,
            joined * part.wait_mean_min,
            (joined - reneged) * part.wait_served_mean_min,
        ]
    truth.append(exact.overtime_min)
    # Rejections are very rare in the last period, so use the standard error of a Poisson count as a floor.
    error = np.maximum(seen.std(axis=0, ddof=1), np.sqrt(truth)) / math.sqrt(len(days))
    assert np.all(np.abs(seen.mean(axis=0) - truth) <= 3.5 * error)


@pytest.mark.slow
@pytest.mark.parametrize(("arrivals", "service"), [(8, 6), (12, 6), (9, 2)])
def test_mg1_day_with_exponential_service_is_the_mm1_day(arrivals, service):
    """Takacs's formula and Kolmogorov's equations are independent methods."""
    work, chain = single_server_day(8, arrivals, service, 1), queue_day([Period(8, arrivals, 1)], service).day
    assert work.wait_mean_min == pytest.approx(chain.wait_mean_min, rel=1e-9)
    assert work.waited_fraction == pytest.approx(chain.waited_fraction, rel=1e-9)


@pytest.mark.slow
@pytest.mark.parametrize("phases", [2, 5])
def test_mg1_day_with_erlang_service_matches_phase_chain(phases):
    work = single_server_day(8, 8, 6, phases**-0.5)
    (chain,) = priority_day(8, [PriorityClass(8, 6, phases)], 1)
    assert work.wait_mean_min == pytest.approx(chain.wait_mean_min, rel=1e-9)
    assert work.waited_fraction == pytest.approx(chain.waited_fraction, rel=1e-9)


@pytest.mark.slow
def test_mg1_day_converges_to_md1_as_cv_vanishes():
    constant = single_server_day(8, 8, 6, 0).wait_mean_min
    gaps = [single_server_day(8, 8, 6, cv).wait_mean_min - constant for cv in (0.1, 0.05)]
    assert gaps[0] == pytest.approx(4 * gaps[1], rel=0.02)
    assert gaps[1] > 0


@pytest.mark.slow
@pytest.mark.parametrize("cv", [0.5])
def test_long_mg1_day_approaches_steady_state(cv):
    steady = formulas.single_server(4, 6, cv)
    gaps = [steady.wait_mean_min - single_server_day(h, 4, 6, cv).wait_mean_min for h in (16, 32)]
    assert gaps[0] == pytest.approx(2 * gaps[1], rel=1e-5)
    assert single_server_day(32, 4, 6, cv).waited_fraction == pytest.approx(steady.waited_fraction, rel=0.01)


@pytest.mark.slow
def test_priorities_preserve_the_overall_mean_wait():
    classes = priority_day(8, [PriorityClass(8, 6), PriorityClass(32, 6)], 5)
    whole = queue_day([Period(8, 40, 5)], 6).day
    assert (8 * classes[0].wait_mean_min + 32 * classes[1].wait_mean_min) / 40 == pytest.approx(
        whole.wait_mean_min, rel=1e-9
    )
    assert classes[0].wait_mean_min < classes[1].wait_mean_min / 3
    for kind in classes:
        assert kind.waited_fraction == pytest.approx(whole.waited_fraction, rel=1e-9)
    assert classes[0].queue_length_mean + classes[1].queue_length_mean == pytest.approx(
        whole.queue_length_mean
    )


def test_one_class_with_patience_is_an_erlang_a_day():
    (kind,) = priority_day(8, [PriorityClass(40, 6, patience_mean_min=21)], 4)
    day = queue_day([Period(8, 40, 4)], 6, patience_mean_min=21).day
    assert (kind.waited_fraction, kind.abandonment_rate, kind.wait_mean_min, kind.queue_length_mean) == (
        pytest.approx((day.waited_fraction, day.reneged_fraction, day.wait_mean_min, day.queue_length_mean))
    )


def test_feedback_is_equivalent_to_longer_service():
    """A return probability of 1/4 gives an M/M/1 queue whose service takes 4/3 as long."""
    network, single = network_day(8, [6], [6], [1], [[0.25]]), queue_day([Period(8, 6, 1)], 8).day
    assert network.wait_mean_min == pytest.approx(single.wait_mean_min, rel=1e-9)
    assert network.nodes[0].steps_mean == pytest.approx(64)
    assert network.nodes[0].wait_mean_min == pytest.approx(0.75 * single.wait_mean_min, rel=1e-9)
    assert network.nodes[0].queue_length_mean == pytest.approx(single.queue_length_mean, rel=1e-9)


@pytest.mark.slow
def test_first_tandem_node_is_independent_of_the_second():
    network, first = (
        network_day(8, [20, 0], [2, 6], [1, 3], [[0, 0.8], [0, 0]]),
        queue_day([Period(8, 20, 1)], 2),
    )
    assert network.nodes[0].wait_mean_min == pytest.approx(first.day.wait_mean_min, rel=1e-9)
    assert network.nodes[0].waited_fraction == pytest.approx(first.day.waited_fraction, rel=1e-9)
    assert network.nodes[1].steps_mean == pytest.approx(128)


@pytest.mark.slow
def test_long_network_day_approaches_jackson_network():
    outside, service, servers, routing = case = ([10, 0], [3, 6], [1, 2], [[0, 0.6], [0.25, 0.1]])
    steady = list(map(formulas.erlang_c, traffic_equations(outside, routing), service, servers))
    days = [network_day(hours, *case) for hours in (100, 200)]
    for node in range(2):
        gaps = [steady[node].wait_mean_min - day.nodes[node].wait_mean_min for day in days]
        assert gaps[0] == pytest.approx(2 * gaps[1], rel=0.01)
        waited = [steady[node].waited_fraction - day.nodes[node].waited_fraction for day in days]
        assert waited[0] == pytest.approx(2 * waited[1], rel=0.01)
        assert 0 < waited[1] < 0.01
