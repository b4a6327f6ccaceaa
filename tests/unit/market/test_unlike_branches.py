"""Closures and answers in a bank whose branches have different maps."""

from __future__ import annotations

import json
import re
from math import nan
from typing import Any

import pytest
from tests.support.branch.days import changed
from tests.support.market.findings import simulate_market
from tests.support.market.price_laws import build_counter
from tests.support.market.small_markets import make_scenario, run_months

from journeysim.answer.decision.caveats import find_simulated_days
from journeysim.answer.decision.decide import decide
from journeysim.answer.decision.findings.adverse_effects import find_worse_staff_terms
from journeysim.answer.decision.findings.changes import compare_definitions
from journeysim.answer.decision.findings.unfelt_times import find_unfelt_times
from journeysim.answer.decision.records import Terms
from journeysim.answer.estimates.scorecard import Scorecard, get_scorecard
from journeysim.answer.finished_run import run
from journeysim.answer.tables.funnel import build_funnels
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.errors import InputError
from journeysim.report.drawing.blueprint.content import build_drawing_content
from journeysim.scenario.scenario import Scenario
from journeysim.search.branches import BranchGains, BranchRanking, rank_branches
from journeysim.statistics import Estimate

BRANCH = {
    "journey": "Branch",
    "hours": {"mon-tue": "09:00-11:00"},
    "arrivals": {"per_hour": 200},
    "margin_per_year": 300,
    "segments": {"regular": {"share": 0.8}, "vip": {"share": 0.2}},
    "needs": {"cash": {"share": 1, "start": "counter"}},
    "staff": {"tellers": {"count": 3, "cost_per_hour": 20}},
    "touchpoints": {"counter": {"service_time": "5 s", "served_by": "tellers"}},
}
"""A branch with 400 visits a day."""
CLOSE_A = {"branches.A.arrivals.volume_factor": 0}


def make_bank(changes: dict[str, Any], **maps: dict[str, Any]) -> Scenario:
    """Build the branches A, B and C, each with its own edits of the map, and one option."""
    branches = {name: {"customers": 1000, "journey": changed(BRANCH, maps.get(name, {}))} for name in "ABC"}
    options = {"Today": {}} | ({"Other": {"set": changes}} if changes else {})
    market = {"customers": 3000, "months": 2, "branches": branches}
    return make_scenario(options, market, parameter_sampling="central")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "maps", "branch", "visits"),
    [
        ({"branches.B.arrivals.volume_factor": 1.5}, {}, "B", 600 + 320),
        ({"branches.B.hours.2027-02-01..2031-12-31": "closed"}, {}, "C", 400 + 640 * 8 / 16),
        ({}, {"B": {"arrivals.volume_factor": 0}}, "C", 400 + 320),
        ({}, {"A": {"arrivals.appointments": {"per_day": 900, "need": "cash"}}}, "B", 400 + 320),
        ({}, {"B": {"segments.regular.share": 1, "segments.vip.share": 0}}, "B", 400 + 320),
    ],
    ids=["busier", "closes later", "never opened", "appointments", "lacks a segment"],
)
@pytest.mark.rough_npv
def test_four_in_five_walk_ins_reach_an_open_branch(changes, maps, branch, visits):
    found = run_months(make_bank(CLOSE_A | changes, **maps))
    assert found.options[1].by("branch")[branch]["visits_per_day"].mean == pytest.approx(visits, rel=0.04)


@pytest.mark.parametrize(
    ("changes", "lines"),
    [
        ({"branches.B.staff.tellers.cost_per_hour": 18}, ["the hourly pay of tellers falls by 10%"]),
        ({"staff.tellers.count": 2}, ["the paid time of tellers falls by 12 hours a week"]),
        ({"branches.A.staff.tellers.count": 2, "branches.B.staff.tellers.count": 4}, []),
    ],
)
def test_staff_terms_cover_all_branches(changes, lines):
    scenario = make_bank(changes)
    found = phrase_findings(find_worse_staff_terms(*scenario.options), Terms.of(scenario))
    assert [line.partition(";")[0] for line in found] == lines


@pytest.mark.slow
@pytest.mark.rough_npv
def test_backlog_outcome_and_hours_of_a_later_branch_are_reported():
    assess = {"service_time": "30 min", "served_by": "clerks", "lane": "back", "without_customer": True}
    quiet = {"arrivals.per_hour": 4}
    files = quiet | {
        "outcomes": {"paid": {"kind": "success"}},
        "hours": {"mon-tue": "08:00-10:00"},
        "staff.clerks": {"count": 1},
        "touchpoints.counter.next": "assess",
        "touchpoints.assess": assess | {"next": [{"to": "leave", "outcome": "paid"}]},
    }
    found = run(make_bank({}, A=quiet, B=files, C=quiet), jobs=1, steps=False)
    assert [team.groups for team in get_scorecard(found).overloads["Today"]] == [("clerks",)]
    assert "success: paid" in repr(build_funnels(found, found.options))
    assert next(iter(found.half_hours.items())) == (8 * 60, "08:00")


@pytest.mark.slow
def test_costs_and_findings_cover_a_later_branch():
    kiosk = {"hours": {"mon": "09:00-11:00"}, "arrivals.per_hour": 2}
    loans = {
        "arrivals.per_hour": 10,
        "outcomes": {"paid": {"kind": "success"}},
        "touchpoints.counter.next": [{"to": "sign", "after": "7 days", "name": "post"}],
        "touchpoints.sign": {"service_time": "1 min", "next": [{"to": "leave", "outcome": "paid"}]},
    }
    changes = {
        "branches.B.touchpoints.counter.cost": 1000,
        "branches.B.touchpoints.counter.next.post.after": "1 day",
        "branches.B.staff.tellers.count": 4,
    }
    bank = make_bank(changes, A=kiosk, B=loans, C=kiosk).patched({"behaviour.effort.time": 0})
    card = get_scorecard(run(bank, jobs=1, steps=False))
    [option] = card.others
    assert card.compute_extra_cost(option) == pytest.approx(1000 * 40 * 52.2, rel=0.1)
    assert card.changes_roster(option)
    with pytest.raises(InputError, match="run this map alone"):
        build_drawing_content(bank.baseline_option.journey, card.run)
    assert [each.kind for each in find_unfelt_times(card, [option])] == ["delay_not_felt"]


@pytest.mark.parametrize(("where", "kind"), [("branches.A.", "setting"), ("", "more_staff")])
def test_headcount_without_a_branch_holds_for_all(where, kind):
    bank = make_bank({f"{where}staff.tellers.count": 4})
    assert [each.kind for each in compare_definitions(bank, *bank.options)] == [kind]


def test_ranked_gain_without_an_interval_is_no_clear_help():
    branch = BranchGains("A", 1.0, None, {"Shorter": Estimate(-5.0, nan, nan, 3)}, {"Shorter": 0.0})
    text = str(BranchRanking("Hours", 10, (branch,)))
    assert "does not clearly help" in text
    assert "nan" not in text


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
def test_ranking_counts_the_own_visits_of_each_option(tmp_path):
    """Nobody waits, so an option gains or loses exactly the visits that it adds or removes."""
    (tmp_path / "branch.yaml").write_text(json.dumps(BRANCH))
    changes = {
        "Busier": ({"arrivals.volume_factor": 1.5}, 200),
        "Quieter": ({"arrivals.volume_factor": 0.25}, -300),
        "Closed": ({"arrivals.volume_factor": 0}, -400),
        "One day": ({"hours.tue": "closed"}, -0.2 * 400 / 2),  # 80% of Tuesday's customers come on Monday
    }
    options = {"Today": {}} | {name: {"set": change} for name, (change, _) in changes.items()}
    question = {"scenario": "Where", "journey": "all branches", "days": 8, "options": options}
    (file := tmp_path / "where.yaml").write_text(json.dumps(question))
    [branch] = rank_branches(file, replications=3, jobs=1).branches
    assert {name: gain.mean for name, gain in branch.gains.items()} == pytest.approx(
        {name: gain for name, (_, gain) in changes.items()}, abs=12
    )


@pytest.mark.slow
@pytest.mark.rough_npv
def test_customers_go_to_the_nearest_branch_that_the_answer_names():
    branches = {name: {"customers": 1000, "journey": BRANCH} for name in "ABC"}
    branches["A"]["nearest"] = "C"
    brief = {"set": CLOSE_A, "period": {"from": "2027-01-11", "until": "2027-01-17"}}
    options = {"Today": {}, "Other": {"set": CLOSE_A}, "Brief": brief}
    market = {"customers": 3000, "months": 2, "branches": branches}
    found = run(make_scenario(options, market, parameter_sampling="central"), jobs=1, steps=False)
    visits = [each["visits_per_day"].mean for each in found.options[1].by("branch").values()]
    assert visits == pytest.approx([0, 400, 400 + 320], rel=0.05)
    assert "Of these, 640 go to C," in found.answers["Other"]
    assert "Of these, 640 come at another time and 160 stay away" in found.answers["Brief"]


@pytest.mark.slow
@pytest.mark.rough_npv
def test_short_answer_names_the_receiver_of_each_closure():
    branches = {name: {"customers": 1000, "journey": BRANCH} for name in "ABC"}
    options = {"Today": {}, "One": {"set": CLOSE_A}, "Two": {"set": {"branches.B.arrivals.volume_factor": 0}}}
    market = {"customers": 3000, "months": 1, "branches": branches}
    found = run(make_scenario(options, market, parameter_sampling="central"), jobs=1, steps=False)
    assert sorted(re.findall(r"go to (\w)\b", " ".join(str(found).split()))) == ["B", "C"]


@pytest.mark.slow
def test_closure_without_rivals_loses_the_same_visits_and_business():
    branches = {name: {"customers": 1000, "journey": BRANCH} for name in "AB"}
    options, market = {"Today": {}, "Other": {"set": CLOSE_A}}, {"customers": 2000, "branches": branches}
    alone, beside_rivals = (
        run(make_scenario(options, market | rivals, parameter_sampling="central"), jobs=1, steps=False)
        for rivals in ({"rivals": {}}, {})
    )
    today, closed = (each.metrics for each in alone.options)
    assert closed["visits_per_day"].mean / today["visits_per_day"].mean == pytest.approx(0.9, abs=0.02)
    assert closed["customers_end"].mean == pytest.approx(2000)
    usual_loss = beside_rivals.options[1].metrics["npv_from_served"].mean
    assert closed["npv_from_served"].mean == pytest.approx(usual_loss, rel=0.3)


@pytest.mark.slow
@pytest.mark.rough_npv
def test_measured_gap_and_slots_name_a_later_branch():
    quiet = {"arrivals.per_hour": 2}
    own = {
        "measured": {"counter": {"wait": "9 min"}},
        "arrivals.appointments": {"every": "1 h", "taken": 0.4},
    }
    bank = make_bank({"branches.B.staff.tellers.count": 2}, A=quiet, B=quiet | own, C=quiet)
    decision = decide(run(bank, jobs=1, steps=False))
    text = " ".join(
        phrase_findings((*decision.caveats, *decision.options["Other"].side_effects), decision.terms)
    )
    assert "B: counter: the measured mean wait was 9" in text
    assert "B: The share of appointment slots booked changes from 40% to 60%" in text


@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
@pytest.mark.parametrize(
    ("changes", "kind"),
    [({"staff.tellers.count": 4}, "recorded_days"), ({"arrivals.per_hour": 5}, "typical_day")],
)
def test_recorded_days_name_their_branches(tmp_path, changes, kind):
    (tmp_path / "log.csv").write_text("time\n2027-01-04 09:30:00\n2027-01-05 09:30:00\n")
    fitted = BRANCH | {"recorded": {"arrivals": {"from_log": {"file": "log.csv", "time": "time"}}}}
    branches = {
        "A": {"customers": 1000, "journey": BRANCH},
        "B": {"customers": 1000, "count": 2, "journey": fitted},
    }
    market = {"customers": 3000, "months": 2, "branches": branches}
    [found] = find_simulated_days(
        make_scenario({"Today": {}, "Other": {"set": changes}}, market, folder=tmp_path)
    )
    assert (found.kind, found.facts["branches"]) == (kind, ("B 1", "B 2"))


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
@pytest.mark.rough_npv
def test_one_branch_that_clears_its_files_hides_no_overload_and_a_removed_step_is_named():
    file, paid = {"lane": "back", "without_customer": True}, [{"to": "leave", "outcome": "paid"}]
    loans = {
        "arrivals.per_hour": 2,
        "outcomes": {"paid": {"kind": "success"}},
        "staff.clerks": {"count": 1},
        "touchpoints.counter.next": [{"to": "check"}],
        "touchpoints.check": file | {"service_time": "60 min", "served_by": "clerks", "next": "post"},
        "touchpoints.check.starting_backlog": 300,
        "touchpoints.post": file | {"service_time": "7 days", "next": paid},
    }
    branches = {"A": {"customers": 100, "count": 2, "journey": changed(BRANCH, loans)}}
    options = {
        "Today": {},
        "Direct": {"remove": ["touchpoints.post"], "set": {"touchpoints.check.next": paid}},
        "Help": {"set": {"branches.A 2.staff.clerks.count": 3}},
    }
    bank = make_scenario(
        options, {"customers": 200, "months": 2, "branches": branches}, parameter_sampling="central"
    )
    result = run(bank, jobs=1, steps=False)
    (team,) = Scorecard(result).overloads["Help"]
    assert result["Help"]["backlog_growth_per_day"] < 0
    busy = result.options[2].by("branch_work")["A 1: check"]
    assert team.growth_per_day == busy["backlog_growth_per_day"].mean > 1
    text = " ".join(str(result).split())
    assert "removes a step with files" in text
    assert "read open_cases_growth_per_day" in text


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
def test_a_poor_branch_beside_a_good_one_keeps_its_size():
    slow = build_counter(20)
    branches = {"Slow": {"customers": 1000}, "Quick": {"customers": 1000, "journey": build_counter(2)}}
    result = simulate_market(
        slow, {}, 1, market={"branches": branches}, replications=2, parameter_sampling="central"
    )
    visits = [result.options[0].by("branch")[name]["visits_per_day"].mean for name in branches]
    assert visits == pytest.approx([4 * 8, 4 * 8], rel=0.05)


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
@pytest.mark.parametrize(
    "follow_up", [{}, {"next": [{"to": "counter", "after": "1 day", "probability": 0.01}, "leave"]}]
)
def test_visits_to_an_unstaffed_desk_are_unserved_once(follow_up):
    journey = {
        "journey": "Branch",
        "arrivals": "4 per hour",
        "needs": {"cash": {"share": 0.5, "start": "counter"}, "advice": {"share": 0.5, "start": "desk"}},
        "staff": {"tellers": 3, "advisers": 3},
        "touchpoints": {
            "counter": {"served_by": "tellers", "service_time": "4 min", **follow_up},
            "desk": {"served_by": "advisers", "service_time": "4 min"},
        },
    }
    no_advisers = {"staff.advisers.count": 0}
    options = {"No advisers": no_advisers, "Nobody": no_advisers | {"staff.tellers.count": 0}}
    card = Scorecard(simulate_market(journey, options, 1, months=3, replications=1))
    for option, share in zip(card.others, (0.5, 1), strict=True):
        assert 1 - option.metrics["served_fraction"].mean == pytest.approx(share, abs=0.01)
        if follow_up and share < 1:
            assert option.metrics["never_served_fraction"].mean == pytest.approx(share, abs=0.01)


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
@pytest.mark.parametrize(("taken", "rebooked"), [(0.4, 0.8 * 8), (0.9, 2)])
def test_customers_of_a_closed_branch_book_the_free_slots_of_the_next(taken, rebooked):
    journey = build_counter(1, per_hour=1)
    booking = {"per_hour": 1, "appointments": {"per_day": 20, "taken": taken, "no_show": 0}}
    result = simulate_market(
        journey | {"arrivals": booking},
        {"Shut": {"branches.A.arrivals": {"per_hour": 1, "volume_factor": 0}}},
        1,
        months=3,
        market={"branches": {"A": {"customers": 500}, "B": {"customers": 500}}},
        replications=2,
        parameter_sampling="central",
    )
    before, after = (each.by("branch")["B"]["visits_per_day"].mean for each in result.options)
    assert after - before == pytest.approx(0.8 * 8 + rebooked, abs=1.2)
    assert Scorecard(result).others[0].metrics["served_fraction"].mean == pytest.approx(
        after / (2 * before), abs=0.03
    )


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
@pytest.mark.rough_npv
def test_a_case_that_moves_is_listed_once_and_one_that_cannot_move_is_named():
    sign = {"service_time": "5 min", "served_by": "tellers", "next": [{"to": "leave", "outcome": "signed"}]}
    loans = build_counter(1, per_hour=0.5, next=[{"to": "sign", "after": "30 days"}])
    loans = changed(loans, {"touchpoints.sign": sign, "outcomes": {"signed": {"kind": "success"}}})
    branches = {name: {"customers": 100} for name in "AB"}
    result = simulate_market(
        loans,
        {"Shut": {"branches.A.hours.2027-02-01..2035-12-31": "closed"}},
        1,
        months=4,
        market={"branches": branches},
        replications=1,
        parameter_sampling="central",
    )
    cases = result.cases.filter(option="Shut")
    assert cases.filter(outcome="signed")["duration_min"].min() > 29 * 24 * 60
    assert cases.filter(branch="A")["outcome"].null_count() == 0
    branches["B"]["journey"] = build_counter(1, per_hour=0.5)
    deadline = {"after": "90 days", "outcome": "signed"}
    loans["needs"] = {"loan": {"share": 1, "start": "sign", "deadline": deadline}}
    loans = changed(loans, {"touchpoints.sign.next": [{"to": "counter", "probability": 0.5}, *sign["next"]]})
    shut = {"Shut": {"branches.A.arrivals.volume_factor": 0}}
    result = simulate_market(
        loans, shut, 1, months=1, market={"branches": branches}, replications=1, npv=True
    )
    assert "their open cases are lost" in " ".join(str(result).split())
