"""A programme lasts as many months as its dates name, whichever day the run starts on."""

from datetime import date, timedelta
from itertools import combinations_with_replacement
from types import SimpleNamespace

import pytest
from tests.support.market.small_town import simulate, town

from journeysim.market.retention.programmes import is_active
from journeysim.market.settings import add_months

DAY = timedelta(days=1)
STARTS = [date(2027, 1, day) for day in (1, 4, 15, 16, 17, 29, 31)]


def list_months(start, first, last):
    programme, market = SimpleNamespace(from_=first, until=last), SimpleNamespace(start_date=start)
    return [month for month in range(18) if is_active(programme, market, month)]


@pytest.mark.parametrize("start", STARTS, ids=str)
@pytest.mark.parametrize("length", [1, 3])
def test_calendar_months_and_simulated_months_both_follow_each_other(start, length):
    february = 1 if start.day <= 16 else 0
    for origin, offset in ((date(2027, 2, 1), february), (start, 0)):
        for month in range(14):
            dates = add_months(origin, month), add_months(origin, month + length) - DAY
            assert list_months(start, *dates) == [offset + month + k for k in range(length)]


@pytest.mark.parametrize("start", STARTS, ids=str)
def test_a_single_day_gets_a_month_and_a_successor_leaves_no_gap(start):
    for day in (start + number * DAY for number in range(62)):
        assert len(list_months(start, day, day)) == 1
        assert {*list_months(start, None, day), *list_months(start, day + DAY, None)} == {*range(18)}


def test_a_run_from_the_first_counts_every_month_that_the_dates_touch():
    days = [date(2027, month, day) for month in (1, 2, 3) for day in (1, 15, 28)]
    for first, last in combinations_with_replacement(days, 2):
        assert list_months(days[0], first, last) == [*range(first.month - 1, last.month)]


def test_an_offer_for_march_is_paid_for_once():
    offer = {"churn_factor": 0.5, "cost_each": 1, "from": "2027-03-01", "until": "2027-03-31"}
    scenario = town(
        {"Today": {}}, programmes={"Offer": offer}, months=4, settings={"start_date": "2027-01-04"}
    )
    cost = simulate(scenario).months.filter(scope="all", metric_name="programme_cost").sort("month")["value"]
    assert cost.to_list() == pytest.approx([0, 0, 140, 0], rel=0.05)
