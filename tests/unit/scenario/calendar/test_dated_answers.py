"""Answers about seasons and dated changes, against amounts that are worked out by hand.

A clerk costs 40 a day, and can serve 9 of a day's customers. On a usual day hardly anybody finds both busy.
"""

import re

import pytest
from tests.support.market.money_laws import run_bank

import journeysim

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.InputWarning")]

JANUARY, MARCH, DECEMBER = "2027-01-01..2027-01-31", "2027-03-01..2027-03-31", "2027-12-01..2027-12-31"
SHOP = {
    "journey": "Shop",
    "hours": {"mon-fri": "09:00-11:00"},
    "arrivals": {"per_hour": {"09:00": 2, "10:30": 0}},
    "patience": {"constant": "10 min"},
    "staff": {"clerks": {"count": 2, "cost_per_hour": 20}},
    "outcomes": {"sold": {"kind": "success", "value": 20}},
    "touchpoints": {
        "desk": {"served_by": "clerks", "service_time": {"constant": "11 min"}, "outcome": "sold"}
    },
}
DAILY_GAIN = 9.5 * 20
"""What one more clerk earns on a day with far too many customers: 9 or 10 sales in the 100 minutes."""


def run_shop(options, busy, **settings):
    arrivals = SHOP["arrivals"] | {"day_factor": {busy: 30}}
    scenario = journeysim.what_if(SHOP | {"arrivals": arrivals}, {"Today": {}} | options, **settings)
    return journeysim.run(scenario, jobs=1, steps=False)


def answer(options, busy, **settings):
    return run_shop(options, busy, **settings).recommendation


def read_amounts(recommendation, column=1):
    """Return an option's money and calls by their keys, without those that it lacks."""
    rows = [row for row in recommendation["rows"] if row["link"] == "money" or "calls" in row["metric"]]
    return {row["metric"]: row["cells"][column]["value"] for row in rows if row["cells"][column]["value"]}


def test_a_busy_january_does_not_pay_for_a_clerk_all_year():
    found = answer({"Hire": {"staff.clerks.count": 3}}, JANUARY)
    amounts = read_amounts(found)
    assert amounts["extra_cost_per_year"] == pytest.approx(261 * 40, abs=50)
    assert amounts["extra_value_per_year"] == pytest.approx(21 * DAILY_GAIN, rel=0.06)
    assert amounts["net_gain_per_year"] < 0
    assert found["option"] != "Hire"


def test_help_in_a_busy_december_earns_once_and_is_chosen():
    found = answer({"Help": {"staff.clerks.more": {DECEMBER: 1}}}, DECEMBER)
    once = {"one_off_cost": 23 * 40, "one_off_value": pytest.approx(23 * DAILY_GAIN, rel=0.06)}
    assert read_amounts(found) == once
    assert found["option"] == "Help"


def test_help_in_january_is_paid_for_january_beside_a_lasting_change():
    help_ = {"staff.clerks.more": {JANUARY: 1}}
    found = answer({"Help": help_, "Both": help_ | {"patience": {"constant": "15 min"}}}, JANUARY)
    assert read_amounts(found, 1)["one_off_cost"] == read_amounts(found, 2)["extra_cost_in_period"] == 21 * 40
    assert "extra cost in 2027" in [row["label"] for row in found["rows"]]


def test_a_new_team_for_mondays_has_the_figures_of_mondays():
    team = {"count": {"mon": 1, "tue-fri": 0}, "cost_per_hour": 20, "serves": ["desk"]}
    run = run_shop({"Team": {"staff.helpers": team}}, "mon", replications=4)
    assert list(run.options[1].by("changed_days")) == ["mon"]
    assert read_amounts(run.recommendation)["extra_cost_per_year"] == pytest.approx(365.25 / 7 * 40, abs=5)


def test_a_short_run_says_how_to_reach_the_dates_that_it_misses():
    options = {"Help": {"staff.clerks.more": {DECEMBER: 1}}}
    missed = answer(options, DECEMBER, days=23, replications=2)
    start = re.search(r"start_date: ([\d-]+)", " ".join(missed["main_notes"]))[1]
    reached = answer(options, DECEMBER, days=23, replications=2, start_date=start)
    assert read_amounts(reached)["one_off_cost"] == 23 * 40


def run_market(entry, months):
    journey = {key: SHOP[key] for key in ("hours", "patience", "staff")}
    journey["arrivals"] = {"per_hour": {"09:00": 12, "10:30": 0}}
    journey["touchpoints"] = {"desk": {"served_by": "clerks", "service_time": {"constant": "11 min"}}}
    return run_bank({"Plan": entry}, journey, {"customers": 600, "months": months, "warm_up_months": 1})


@pytest.mark.parametrize("months", [2, 18])
def test_a_saving_in_march_is_shown_once_whatever_the_months(months):
    cut = {"set": {"staff.clerks.count": 1}, "period": {"from": "2027-03-01", "until": "2027-03-31"}}
    amounts = read_amounts(run_market(cut, months).recommendation)
    assert amounts["one_off_cost"] == -23 * 40
    assert not [key for key in amounts if key.endswith("_per_year")]


def test_an_apology_campaign_shows_all_its_calls_and_its_whole_cost():
    campaign = {"follow_up": 0.5, "contacted_share": 1, "cost_each": 10}
    entry = {"set": {"market.programmes.Sorry": campaign | {"from": "2027-03-01", "until": "2027-03-31"}}}
    runs = [run_market(entry, months) for months in (2, 18)]
    (calls,) = {run["Plan"]["follow_up_calls_3_years"] for run in runs}
    assert 20 < calls < 23 * 18  # which are all of March's visits
    for run in runs:
        amounts = read_amounts(run.recommendation)
        assert amounts["one_off_cost"] == pytest.approx(10 * calls, rel=0.005)
        assert [value for key, value in amounts.items() if "calls" in key] == [pytest.approx(calls, abs=0.5)]
        assert not [key for key in amounts if key.endswith("_per_year")]
