"""What a branch manager may ask, and between what the answer must lie.

Means over plausible worlds, of the customers of the city branch after a year. Where no study gives a range,
it is one in which a sceptical manager would believe the answer.
"""

from __future__ import annotations

import pytest
from tests.support.market.claims import Town, town_of
from tests.support.market.small_markets import scenario_of

from journeysim.answer.finished_run import run

pytestmark = pytest.mark.slow

STAFF = ("greeters", "tellers", "advisers", "vip_window", "machines", "supervisor")
PEOPLE = ("greeters", "tellers", "advisers", "vip_window")
SILENCE = {"behaviour.telling.probability": 0, "behaviour.complaints.media_reach": 0}
SATURDAY = {
    "hours.sat": {"open": "09:00", "close": "13:00"},
    "arrivals.day_of_week": {"sat": 0.5, "sun": 0},
    "staff.tellers.count": {"mon-sat": 4},
    "staff.advisers.count": {"mon-sat": 2},
    "staff.vip_window.count": {"mon-sat": 1},
}


def margins(factor: float) -> dict[str, object]:
    return {"segments.regular.margin_per_year": 900 * factor, "segments.vip.margin_per_year": 9000 * factor}


def all_staff(what: str, value: object, groups: tuple[str, ...] = STAFF) -> dict[str, object]:
    return {f"staff.{group}.{what}": value for group in groups}


CHANGES: dict[str, tuple[dict[str, object], int, int]] = {
    "Fees up by half": (margins(1.5), -2600, -600),
    "Fees up a tenth": (margins(1.1), -500, -100),
    "No greeter": ({"staff.greeters.count": 0}, -120, 0),
    "Greeter an hour at lunch": ({"staff.greeters.count": {"09:00": 1, "12:00": 0, "13:00": 1}}, -30, 10),
    "Nobody works here": (all_staff("count", 0), -9000, -4500),
    "Closed on Fridays": ({"hours.fri": "closed"}, -400, -100),
    "Open on Saturdays": (SATURDAY, 0, 60),
    "Half the tellers": ({"staff.tellers.count": 2}, -1000, -600),
    "Twice the tellers": ({"staff.tellers.count": 8}, 50, 200),
    "Friendlier staff": (all_staff("attentive", 0.95, PEOPLE), 60, 200),
    "A rival opens": ({"market.rivals.New bank.opens": "2027-04-01"}, -550, -250),
}
"""What each option sets, and the least and the most customers that it may bring."""
MORE: dict[str, dict[str, object]] = {
    "Advisers indifferent": {"staff.advisers.attentive": 0, "staff.vip_window.attentive": 0},
    "Nobody attentive": all_staff("attentive", 0, PEOPLE),
    "Nobody tells": SILENCE,
    "Half the tellers, nobody tells": SILENCE | {"staff.tellers.count": 2},
}


@pytest.fixture(scope="module")
def town() -> Town:
    rivals = {
        "Rival A": {"share": 0.4},
        "Rival B": {"share": 0.25},
        "New bank": {"score": {"mean": 0.5, "sd": 0.4}, "heard": 0.4},
    }
    changes = {name: change for name, (change, *_) in CHANGES.items()} | MORE
    options: dict[str, object] = {"Today": {}} | {name: {"set": change} for name, change in changes.items()}
    market = {"customers": 12000, "months": 12, "rivals": rivals}
    return town_of("city-branch.yaml", 8, options=options, worlds="spread", **market)


@pytest.mark.parametrize("option", CHANGES)
def test_an_option_brings_or_costs_as_many_customers_as_can_be_believed(town: Town, option: str) -> None:
    _, least, most = CHANGES[option]
    assert least < town.differences(option, "customers_end").mean() < most


def left_for(town: Town, option: str) -> dict[str, float]:
    """How many more leave for each reason than today."""
    reasons = ("product", "indifferent_staff", "price", "branch")
    return {
        reason: town.options[option].mean("lost", "reason", reason)
        - town.today.mean("lost", "reason", reason)
        for reason in reasons
    }


def test_customers_leave_for_what_hurts(town: Town) -> None:
    for option in ("Advisers indifferent", "Nobody attentive"):
        more = left_for(town, option)
        assert more["indifferent_staff"] > 3 * more["product"], option
    assert left_for(town, "Fees up by half")["price"] > 500
    assert left_for(town, "Closed on Fridays")["branch"] > 10


def test_closing_a_day_costs_more_customers_than_opening_one_wins(town: Town) -> None:
    won, lost = (
        town.differences(option, "customers_end").mean()
        for option in ("Open on Saturdays", "Closed on Fridays")
    )
    assert 0 < won < -lost


def test_who_finds_nobody_tells_and_most_do_in_the_first_month(town: Town) -> None:
    told = [town.options["Nobody works here"].mean("told_bad", month=month) for month in range(1, 13)]
    assert sum(told) > town.today.mean("told_bad")
    assert told[0] > 0.4 * sum(told)
    assert town.options["Nobody works here"].mean("satisfied_fraction") < 0.5


def test_bad_stories_deter_more_than_they_drive_away(town: Town) -> None:
    """East, Romaniuk, Chawdhary & Uncles (2017): over four to one, in many trades."""

    def by_stories(metric: str) -> float:
        heard = town.differences("Half the tellers", metric)
        return float(
            (heard - town.differences("Half the tellers, nobody tells", metric, less="Nobody tells")).mean()
        )

    assert 3 < by_stories("acquired") / -by_stories("lost") < 5


def test_customers_of_a_closed_branch_go_to_the_next_or_leave_over_two_years() -> None:
    """A tenth to 55% of them are lost: 1,000 branches that were merged in 2004 to 2009, the worst fifth."""
    closed = {f"branches.Station.staff.{group}.count": 0 for group in STAFF} | {
        "branches.Station.arrivals.scale": 0
    }
    moved = closed | {"branches.Centre.staff.tellers.count": 8, "branches.Centre.staff.advisers.count": 4}
    branches = {"Centre": {"customers": 8000}, "Station": {"customers": 4000}}
    town = town_of(
        "city-branch.yaml",
        4,
        options={"Today": {}, "Closed": {"set": closed}, "Staff move along": {"set": moved}},
        worlds="spread",
        months=24,
        branches=branches,
    )
    lost, fewer = (-town.differences(option, "customers_end") for option in ("Closed", "Staff move along"))
    assert 0.1 * 4000 < lost.mean() < 0.55 * 4000
    assert 50 < fewer.mean() < 650
    in_a_month = town.options["Closed"].mean("customers", month=1) - town.today.mean("customers", month=1)
    assert -in_a_month < 0.1 * lost.mean()
    visits = [
        town.options[option].mean("visits_per_day", "branch", "Centre") for option in ("Today", "Closed")
    ]
    assert visits[1] > 1.5 * visits[0]


def test_prices_and_hours_cost_customers_for_years() -> None:
    changes = {name: {"set": CHANGES[name][0]} for name in ("Fees up by half", "Closed on Fridays")}
    market = {"customers": 12000, "months": 36}
    town = town_of("city-branch.yaml", 4, options={"Today": {}} | changes, worlds="spread", **market)

    def lost(option: str, month: int) -> float:
        """Share of all customers."""
        usual = town.today.mean("customers", month=month)
        return 1 - town.options[option].mean("customers", month=month) / usual

    assert 0.1 < lost("Fees up by half", 36) < 0.4
    assert lost("Closed on Fridays", 2) < 0.01
    assert 0.01 < lost("Closed on Fridays", 12) < lost("Closed on Fridays", 24) < 0.07


def test_a_bank_that_knows_how_many_leave_has_as_many() -> None:
    for worlds in ("none", "spread"):
        known: dict[str, object] = {"Today": {"set": {"behaviour.leaving.per_year": 0.46}}}
        town = town_of("city-branch.yaml", 4, options=known, worlds=worlds, customers=12000, months=12)
        assert town.today.mean("churn_per_year") == pytest.approx(0.46, abs=0.015)


def test_where_all_are_attentive_and_hardly_anybody_waits_few_leave_for_the_service() -> None:
    service = all_staff("attentive", 1, PEOPLE) | {"staff.tellers.count": 12, "staff.advisers.count": 6}
    more = {"staff.vip_window.count": 3, "staff.machines.count": 6, "staff.supervisor.count": 2}
    today: dict[str, object] = {"Today": {"set": service | more}}
    town = town_of("city-branch.yaml", 2, options=today, customers=12000, months=12).today
    for_service = sum(town.mean("lost", "reason", reason) for reason in ("indifferent_staff", "waiting"))
    assert for_service < 0.4 * town.mean("lost")  # 34% on average; 68% with the usual staff


def test_what_options_are_worth_does_not_hang_on_how_many_months_are_simulated() -> None:
    """Months after the simulated ones rest on the branch as it then is, without what is over."""
    third, until_june = {"staff.tellers.count": 3}, {"from": "2027-01-04", "until": "2027-06-30"}
    options = {
        "Today": {},
        "Newcomers, and a helper until June": {"new_customers": 60, "set": third, "period": until_june},
        "One teller": {"set": {"staff.tellers.count": 1}},
    }

    def gains(months: int) -> list[float]:
        market = {"months": months, "customers": 600, "burn_in_months": 12}
        found = run(scenario_of(options, market, replications=16), jobs=1, steps=False)
        today, *others = (option.metrics["worth_3_years"].mean for option in found.options)
        return [worth - today for worth in others]

    assert gains(12) == pytest.approx(gains(36), rel=0.1)
