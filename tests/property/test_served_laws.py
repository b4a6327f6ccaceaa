"""Laws of the verdict on simulated banks: losing customers never wins in silence, with or without a target.

`JOURNEYSIM_VERDICT_SEED` sets the first seed.
"""

import os
import re

import numpy as np
import pytest
from tests.support.answers import read_table, read_verdict
from tests.support.market.money_laws import DESK, make_bank, run_bank

from journeysim.answer.decision.decide import decide
from journeysim.answer.estimates.needs_met import count_fewer_served
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.short.answer import build_short_answer
from journeysim.branch.metrics import Metric
from journeysim.explore.verdict import judge_what_if

pytestmark = pytest.mark.rough_npv

FIRST_SEED = int(os.environ.get("JOURNEYSIM_VERDICT_SEED", "0"))
SEEDS = range(FIRST_SEED, FIRST_SEED + 6)
MARKET = {"customers": 1500, "months": 2, "warm_up_months": 1}
LOWER_DEMAND = [
    {"arrivals.appointments.no_show": "50%"},
    {"arrivals.per_hour.12:00": "-60%"},
    {"arrivals.day_factor": {"mon": 0.3}},
    {"arrivals.volume_factor": 0.8},
    {"arrivals.appointments.taken": 0.4},
    {"arrivals.per_hour": 0},
]
TRIFLE, ONE_FEWER = {"touchpoints.desk.service_time": "-1%"}, {"staff.tellers.count": "-1"}
FREED = "hours freed a year (no cash saving)"


def draw_bank(seed, load=(0.5, 1.1)):
    """Return a branch with walk-ins and appointments, whose tellers are as busy as ``load`` says."""
    random = np.random.default_rng(seed)
    tellers = int(random.integers(3, 6))
    rate = round(float(random.uniform(*load)) * tellers * 60 / 7 / 1.4, 1)
    appointments = {"per_day": round(3 * rate), "taken": 0.9, "no_show": "10%"}
    return {
        "arrivals": {
            "per_hour": {"09:00": rate, "12:00": 1.4 * rate, "14:00": rate},
            "appointments": appointments,
        },
        "patience": f"2-{random.integers(8, 25)} min",
        "staff": {"tellers": {"count": tellers, "cost_per_hour": int(random.integers(20, 50))}},
    }


def run(options, bank, market=None, ask=None):
    settings = ({} if market else {"days": 10}) | ({"ask": ask} if ask else {})
    return run_bank(options, bank, market, replications=6, **settings)


def count_served(result, name):
    return result[name]["visits_per_day"] * result[name]["served_fraction"]


def read_fewer_served(result):
    said = re.search(r"serves ([\d.]+) fewer customers? a day", read_verdict(result))
    return float(said[1]) if said else 0.0


@pytest.mark.slow
@pytest.mark.parametrize("ask", [[], ["wait by hour"], ["nps", "wait at most 9 min"]], ids=str)
@pytest.mark.parametrize("seed", SEEDS)
def test_option_that_meets_fewer_needs_is_chosen_only_with_their_number(seed, ask):
    other = ONE_FEWER if seed % 2 or ask[1:] else TRIFLE
    result = run({"New": LOWER_DEMAND[seed % 6] | other}, draw_bank(seed, (0.3, 0.6)), ask=ask)
    fewer = count_served(result, "Today") - count_served(result, "New")
    assert fewer > 5
    if decide(result).option or not ask:
        assert read_fewer_served(result) == pytest.approx(fewer, abs=0.6)
        assert float(read_table(result)["fewer customers served a day"][-1]) == read_fewer_served(result)


@pytest.mark.slow
def test_market_gives_the_number_too_if_a_target_chooses_to_serve_fewer():
    result = run({"New": ONE_FEWER}, draw_bank(1, (0.6, 0.6)), MARKET, ask="wait at most 12 min")
    assert decide(result).option == "New"
    lost = result["Today"]["served_fraction"] - result["New"]["served_fraction"]
    assert read_fewer_served(result) == pytest.approx(lost * result["Today"]["visits_per_day"], abs=0.6)


@pytest.mark.slow
def test_live_page_recommends_serving_fewer_only_with_the_number():
    result = run({"New": LOWER_DEMAND[3] | ONE_FEWER}, draw_bank(0, (0.2, 0.2)))
    by_option = [
        [[*map(Metric._make, each.select(Metric._fields).rows())] for each in own.partition_by("replication")]
        for own in result.metrics.partition_by("option")
    ]
    words, count = judge_what_if(result.scenario, by_option).words, round(read_fewer_served(result))
    assert words["en"] == f"Recommended, but it serves {count} fewer customers a day"
    assert f"每天少服务 {count} 位客户" in words["zh"]


@pytest.mark.slow
@pytest.mark.parametrize("ask", [None, "wait at most 1.5 min"])
@pytest.mark.parametrize("other", [TRIFLE, {"arrivals.per_hour.09:00": "+2%"}], ids=["trifle", "demand"])
def test_losing_many_customers_does_not_win_by_its_shorter_waits(other, ask):
    result = run({"New": {"arrivals.appointments.no_show": "90%"} | other}, draw_bank(1, (0.9, 0.9)), ask=ask)
    assert result["New"]["wait_mean_min"] < 1.5 < result["Today"]["wait_mean_min"]
    assert decide(result).option is None


@pytest.mark.slow
@pytest.mark.parametrize(
    "option",
    [{"new_customers": 600}, {"hours": {"mon-sat": "09:00-17:00"}, "arrivals.day_factor": {"sat": 0.3}}],
    ids=["campaign", "saturday"],
)
def test_more_business_in_a_market_does_not_serve_fewer(option):
    card = get_scorecard(run({"More": option}, {"arrivals": "7 per hour"}, MARKET))
    assert count_fewer_served(card, card.others[0]) == 0


@pytest.mark.slow
def test_files_that_pile_up_are_no_needs_met():
    file = {
        "served_by": "clerks",
        "lane": "back",
        "without_customer": True,
        "service_time": "30 min",
        "next": "collect",
    }
    bank = {
        "staff": {"tellers": {"count": 1, "cost_per_hour": 10}, "clerks": {"count": 3, "cost_per_hour": 10}},
        "touchpoints": {
            "desk": DESK | {"next": "file"},
            "file": file,
            "collect": DESK | {"service_time": "3 min", "outcome": "done"},
        },
        "outcomes": {"done": {"kind": "success"}},
    }
    card = get_scorecard(run({"One clerk": {"staff.clerks.count": 1}}, bank))
    assert count_fewer_served(card, card.others[0]) == pytest.approx(32 - 16, rel=0.25)


@pytest.mark.slow
def test_fixed_population_is_counted_by_its_own_visits():
    bank = {"arrivals": {"population": {"count": 30, "back_after": "4 h"}}, "patience": {"constant": "8 h"}}
    rarer = run({"Rarer": {"set": {"arrivals.population.back_after": "8 h"}, "cost_per_year": 100}}, bank)
    assert (decide(rarer).option, read_fewer_served(rarer)) == ("Rarer", 0)
    assert FREED in read_table(rarer)
    slower = run({"Slower": {"touchpoints.desk.service_time": "+100%"}}, bank)
    fewer = count_served(slower, "Today") - count_served(slower, "Slower")
    assert read_fewer_served(slower) == pytest.approx(fewer, abs=0.6)


def test_less_than_one_customer_a_day_is_stated_too():
    bank = {"arrivals": {"appointments": {"every": "2 h", "taken": 1, "no_show": "0%"}}}
    changes = {"arrivals.appointments.no_show": "10%", "touchpoints.desk.service_time": "-30%"}
    assert 0.2 <= read_fewer_served(run({"New": changes}, bank)) <= 0.6


@pytest.mark.slow
@pytest.mark.parametrize("ask", [[], ["satisfaction at least 99%"], ["wait at most 1 min"]], ids=str)
@pytest.mark.parametrize("seed", SEEDS[:2])
def test_lower_demand_alone_is_never_advice(seed, ask):
    result = run({f"Option {n}": each for n, each in enumerate(LOWER_DEMAND)}, draw_bank(seed), ask=ask)
    assert decide(result).verdict == "no_choice"
    assert FREED not in read_table(result)


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_target_keeps_the_main_drawback(seed):
    bank = draw_bank(seed, (0.6, 0.9))
    plain, asked = (run({"New": ONE_FEWER}, bank, ask=ask) for ask in ([], ["nps", "wait at most 12 min"]))
    drawback = re.search(r"the share left unserved rises from [\d.]+% to [\d.]+%", read_verdict(plain))
    assert decide(asked).option == "New"
    assert drawback[0] in read_verdict(asked)
    assert read_fewer_served(asked) == read_fewer_served(plain) > 0


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_target_buys_nothing_on_top_of_what_meets_it(seed):
    bank, faster = draw_bank(seed, (0.8, 1.0)), {"touchpoints.desk.service_time": "-40%"}
    alone = run({"Faster": faster}, bank)
    target = (alone["Today"]["wait_mean_min"] + alone["Faster"]["wait_mean_min"]) / 2
    options = {
        "Faster": faster,
        "With a teller": faster | {"staff.tellers.count": "+1"},
        "With a fee": {"set": faster, "cost_per_year": 10},
        "With a purchase": {"set": faster | {"patience": "+5%"}, "cost_once": 500},
    }
    assert decide(run(options, bank, ask=f"wait at most {target:.2f} min")).option == "Faster"


def test_target_accepts_a_purchase_that_saves_a_teller():
    faster = {"touchpoints.desk.service_time": "-60%"}
    options = {"Faster": faster, "Machine": {"set": faster | ONE_FEWER, "cost_per_year": 20_000}}
    assert decide(run(options, draw_bank(0, (0.9, 0.9)), ask="wait at most 3 min")).option == "Machine"


@pytest.mark.slow
@pytest.mark.parametrize("market", [None, MARKET], ids=["branch", "market"])
@pytest.mark.parametrize("demand", [LOWER_DEMAND[0], LOWER_DEMAND[3]], ids=["no-shows", "walk-ins"])
def test_only_the_time_saved_on_those_who_still_come_is_freed(demand, market):
    options = {"Trifle": demand | TRIFLE, "Quick": demand | {"touchpoints.desk.service_time": "-20%"}}
    answer = build_short_answer(run(options, draw_bank(2, (0.3, 0.3)), market))
    cells = {row.period_key or row.key.metric: row.cells for row in answer.rows}
    ending = "in_period" if market else "per_year"  # the market reports two months
    freed, worked = cells[f"freed_hours_{ending}"], cells[f"staff_hours_{ending}"]
    assert not freed["Trifle"].text
    assert freed["Quick"].value == pytest.approx(worked["Quick"].value / 4, rel=0.01)


@pytest.mark.slow
def test_spared_visits_meet_the_same_needs_and_free_time():
    bank = draw_bank(3, (0.3, 0.3)) | {"arrivals": "10 per hour"}
    spared = {"arrivals.visit_frequency": 0.8}
    letters = run({"Letters": {"set": spared, "cost_per_year": 1000}}, bank)
    assert decide(letters).option == "Letters"
    assert "fewer customers" not in " ".join(str(letters).split())
    hours = float(read_table(letters)[FREED][-1].replace(",", ""))
    assert hours == pytest.approx(0.2 * 80 * 7 / 60 * 261, rel=0.1)
    both = run({"Both": {"set": spared | {"arrivals.volume_factor": 0.75}, "cost_per_year": 1000}}, bank)
    assert read_fewer_served(both) == pytest.approx(0.25 * 80, rel=0.15)


@pytest.mark.slow
def test_newcomers_are_counted_as_those_who_stay():
    result = run({"Campaign": {"new_customers": 100}}, {}, MARKET | {"months": 6, "churn_per_year": "30%"})
    staying = int(re.search(r"(\d+) more newcomers stay", read_verdict(result))[1])
    assert staying == pytest.approx(
        result["Campaign"]["customers_end"] - result["Today"]["customers_end"], abs=9
    )
    assert staying < 90


@pytest.mark.parametrize(("value", "is_warned"), [(0, True), (50, False)])
def test_map_with_outcome_values_has_more_than_costs(value, is_warned):
    bank = {
        "margin_per_year": 0,
        "outcomes": {"sold": {"kind": "success", "value": value}},
        "touchpoints": {"desk": DESK | {"outcome": "sold"}},
    }
    warnings = make_bank({}, bank).warnings
    assert any("only costs" in str(each) for each in warnings) == is_warned
