"""A market's calendar, initial population and customer margins."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta

import numpy as np
import pytest
from numpy.testing import assert_allclose, assert_array_equal
from tests.support.market.small_markets import MARKET, SMALL, changed, make_scenario

from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.people import apportion, assign_population
from journeysim.market.settings import DateRange, Market, MarketBranch, Timeline, add_months


def small(**changes) -> Market:
    market = make_scenario().options[0].market
    assert market is not None
    return replace(market, **changes)


@pytest.mark.parametrize(
    ("day", "months", "found"),
    [
        (date(2027, 1, 31), 1, date(2027, 2, 28)),
        (date(2028, 1, 31), 1, date(2028, 2, 29)),
        (date(2027, 1, 31), 2, date(2027, 3, 31)),
        (date(2027, 1, 31), 3, date(2027, 4, 30)),
        (date(2027, 12, 31), 2, date(2028, 2, 29)),
        (date(2028, 2, 29), 12, date(2029, 2, 28)),
        (date(2027, 1, 4), 0, date(2027, 1, 4)),
        (date(2027, 11, 15), 1, date(2027, 12, 15)),
        (date(2027, 1, 4), 24, date(2029, 1, 4)),
    ],
)
def test_add_months(day, months, found):
    assert add_months(day, months) == found


@pytest.mark.parametrize("first", [date(2027, 1, 4), date(2027, 1, 31), date(2028, 2, 29)])
@pytest.mark.parametrize("before", [0, 1, 7])
def test_months_are_contiguous(first, before):
    timeline = Timeline.of(small(start_date=first, months=14), before)
    assert len(timeline.months) == before + 14
    days = [day for month in timeline.months[before:] for day in month.days]
    dates = [day for _, day in days]
    assert dates == [first + timedelta(days=k) for k in range(len(dates))]
    assert dates[-1] + timedelta(days=1) == add_months(first, 14)
    assert [number - timeline.first_number for number, _ in days] == list(range(len(days)))
    numbers = [number for month in timeline.months for number, _ in month.days]
    assert numbers == sorted(set(numbers))
    assert timeline.first_number % 7 == 0


def test_warm_up_reuses_the_dates_of_the_horizon():
    timeline = Timeline.of(small(months=3), 5)
    dates = [[day for _, day in month.days] for month in timeline.months]
    # The last warm-up month has the dates of the last month of the horizon.
    assert dates[:5] == [dates[5 + k] for k in (1, 2, 0, 1, 2)]


def test_open_days_exclude_closures_and_days_without_arrivals():
    market = small(months=1, closed=frozenset({date(2027, 1, 11), date(2027, 1, 13)}))
    timeline = Timeline.of(market, 0)
    open_days = timeline.open_days(market.banks[OURS].branches[0], 0)
    assert [day.date.day for day in open_days] == [4, 5, 12, 18, 19, 25, 26]
    assert [day.number for day in open_days[:3]] == [3, 4, 11]


def test_period_includes_both_end_dates():
    usual, other = make_scenario(), make_scenario(plan={"staff.tellers.count": 1})
    branch = MarketBranch(
        "",
        1,
        other.options[0].journey,
        usual.options[0].journey,
        DateRange(date(2027, 1, 5), date(2027, 1, 7)),
    )
    held = [branch.on(date(2027, 1, day)) is branch.journey for day in range(4, 9)]
    assert held == [False, True, True, True, False]


def test_apportion_rounds_to_an_exact_total():
    assert_array_equal(apportion(10, [0.25, 0.25, 0.5]), [3, 2, 5])
    assert_array_equal(apportion(7, [1, 1, 1]), [3, 2, 2])
    assert_array_equal(apportion(5, [0, 1]), [0, 5])
    assert_array_equal(apportion(0, [0, 0]), [0, 0])


def test_population_matches_bank_segment_and_branch_shares():
    branches = {"Centre": {"customers": 200}, "Station": {"customers": 100}}
    market = make_scenario(market={"branches": branches}).options[0].market
    assert market is not None
    places = assign_population(market, RandomStreams(1, 0))
    assert market.people == 857
    assert_array_equal(np.bincount(places.segment), [686, 171])
    for segment, people in enumerate((686, 171)):
        mine = places.segment == segment
        shares = np.bincount(places.bank[mine], minlength=3) / people
        assert_allclose(shares, [0.35, 0.4, 0.25], atol=1 / people)
        ours = mine & (places.bank == OURS)
        assert_allclose(
            np.bincount(places.nearest_branch[ours]) / ours.sum(), [2 / 3, 1 / 3], atol=1 / ours.sum()
        )
    other = assign_population(market, RandomStreams(1, 1))
    assert (other.bank != places.bank).mean() > 0.5


def test_population_is_independent_of_rival_order():
    rivals = dict(reversed(list(MARKET["rivals"].items())))
    market, other = (
        make_scenario(market={"rivals": r}).options[0].market for r in (MARKET["rivals"], rivals)
    )
    assert market is not None
    assert other is not None
    places, other_places = (
        assign_population(market, RandomStreams(1, 0)),
        assign_population(other, RandomStreams(1, 0)),
    )
    assert_array_equal(np.array([0, 2, 1])[places.bank], other_places.bank)
    assert_array_equal(places.nearest_branch, other_places.nearest_branch)


def test_catchment_size_is_proportional_to_branch_customers():
    branches = {"Centre": {"customers": 200}, "Station": {"customers": 100}}
    rivals = {"Simulated": {"share": 0.4, "journey": SMALL}, "Other": {"share": 0.25}}
    market = make_scenario(market={"branches": branches, "rivals": rivals}).options[0].market
    assert market is not None
    places = assign_population(market, RandomStreams(1, 0))
    catchments = [places.build_catchment(market.banks[OURS], OURS, k, 2) for k in (0, 1)]
    rival = places.build_catchment(market.banks[1], 1, 0, 2)
    assert {catchment.branch_name for catchment in catchments} == {"\0Centre\0", "\0Station\0"}
    assert rival.branch_name == "Simulated\0\0"
    for number, (catchment, customers) in enumerate(zip(catchments, (200, 100), strict=True)):
        near = catchment.members
        assert (places.nearest_branch[near] == number).all()
        # The catchment includes customers of all banks, so it is this many times the branch's own customers.
        assert_allclose(catchment.members_per_customer, len(near) / customers, rtol=0.02)
    assert_array_equal(np.sort(rival.members), np.arange(market.people))
    assert_allclose(rival.members_per_customer, market.people / 343, rtol=0.01)


def test_margins_come_from_the_map():
    assert_allclose(small().margins(), [900, 9000])
    silent = changed(SMALL, {"segments.vip": {"share": 0.2}})
    market = make_scenario(journey=silent).options[0].market
    assert market is not None
    assert_allclose(market.margins(), [900, 0])
