"""Answers, sliders and searches for maps in which customers come back after a setback."""

import pytest
import yaml

import journeysim
from journeysim.answer.decision.findings.changes import compare_definitions
from journeysim.answer.decision.findings.unfelt_times import iter_delays
from journeysim.answer.estimates.lost_work import _sum_planned_work
from journeysim.answer.recommendation import list_map_warnings
from journeysim.answer.wording.changes import summarise_changes
from journeysim.answer.wording.settings import name_setting
from journeysim.explore.delays import change_delays, list_delays
from journeysim.journey.schema.recorded_days import build_replay_journey
from journeysim.search.parameters import Perturbation, PerturbationMode
from journeysim.search.perturbations import _list_delays, _list_route_shares

HALF_RETURN = [{"to": "counter", "after": "2 days", "probability": 0.5}, {"to": "leave"}]
ROUTE = "touchpoints.counter.if_abandoned"
OUTCOMES = {"outcomes": {"done": {"kind": "success"}}}


@pytest.fixture
def load(tmp_path):
    def load_branch(option=None, sections=(), **keys):
        counter = {"served_by": "tellers", "service_time": "5 min", "patience": "20 min", **keys}
        journey = {"journey": "Branch", "hours": {"mon-fri": "09:00-17:00"}, "arrivals": "9 per hour"}
        journey |= {"staff": {"tellers": 1}, "touchpoints": {"counter": counter}, **dict(sections)}
        options = {"Today": {}} | ({"Other": option} if option else {})
        scenario = {"scenario": "Returns", "journey": journey, "replications": 3, "options": options}
        path = tmp_path / "scenario.yaml"
        path.write_text(yaml.safe_dump(scenario, sort_keys=False))
        return journeysim.load_scenario(path)

    return load_branch


def read_percentages(run, label):
    line = next(line for line in str(run).splitlines() if f"  {label}  " in line)
    return [float(cell.rstrip("%")) for cell in line.partition(label)[2].split()]


@pytest.mark.slow
def test_never_served_is_shown_for_both_sides_if_only_an_option_has_returns(load):
    run = journeysim.run(load({ROUTE: HALF_RETURN}), jobs=1)
    visits, cases = (read_percentages(run, label) for label in ("left unserved", "cases never served"))
    assert cases[1] < cases[0] == visits[0] <= visits[1]
    assert "close a case" not in str(run)


@pytest.mark.slow
@pytest.mark.parametrize("keys", [{}, {"after": "2 h", "patience": "3 h"}, {"patience": "3 days"}])
def test_never_served_agrees_with_the_outcomes_and_waits_lead(load, keys):
    rules = [HALF_RETURN[0] | keys, HALF_RETURN[1]]
    run = journeysim.run(load(sections=OUTCOMES, outcome="done", if_abandoned=rules), jobs=1)
    metrics = run.options[0].metrics
    # A dated withdrawal counts as never served from the last visit, but ends its case some days later.
    tolerance = 0.003 if [*keys] == ["patience"] else 1e-9
    assert metrics["never_served_fraction"].mean == pytest.approx(
        1 - metrics["success_fraction"].mean, abs=tolerance
    )
    assert "The mean wait is" in str(run)
    assert "between" not in str(run)


@pytest.mark.slow
def test_clearing_a_backlog_is_not_credited_with_serving_more_at_the_counter(load):
    counter = {"served_by": "tellers", "service_time": "2 min", "failure_rate": 0.2, "if_failed": HALF_RETURN}
    review = {"served_by": "clerks", "service_time": "20 min", "lane": "back", "without_customer": True}
    points = {"counter": counter | {"next": "review"}, "review": review | {"outcome": "done"}}
    sections = OUTCOMES | {"staff": {"tellers": 1, "clerks": 1}, "touchpoints": points}
    answer = str(journeysim.run(load({"staff.clerks.count": 4}, sections), jobs=1))
    assert "rising" in answer
    assert "never" not in answer


def test_return_to_the_same_step_is_worded_as_coming_back(load):
    assert name_setting(f"{ROUTE}.counter.probability") == "share coming back to counter"
    assert name_setting(f"{ROUTE}.kiosk.probability") == "share going from counter to kiosk"
    scenario = load({f"{ROUTE}.counter.after": "3 days"}, if_abandoned=HALF_RETURN)
    change = summarise_changes(scenario, scenario.options[1])
    assert change == "Delay before coming back to counter lengthened from 2 days to 3 days."


def test_delay_after_a_setback_has_a_slider_and_a_route(load):
    journey = load(if_abandoned=HALF_RETURN).baseline_option.journey
    (delay,) = list_delays(journey)
    assert [path for path, _value in change_delays(journey, {delay.name: 1})] == [f"{ROUTE}.counter.after"]
    assert [each.route for each in iter_delays(journey)] == [ROUTE]


@pytest.mark.parametrize(("route", "count"), [(HALF_RETURN, 2), ({"counter": 0.3, "leave": 0.7}, 1)])
def test_sensitivity_varies_the_route_after_a_setback(load, route, count):
    option = load(if_abandoned=route).baseline_option
    parameters = [*_list_delays("", option.journey), *_list_route_shares("", option.journey)]
    assert len(parameters) == count
    for parameter in parameters:
        patches = parameter.perturb(option, Perturbation(PerturbationMode.TIMES, 1.5)).patches
        today, other = (
            each.journey.touchpoints["counter"] for each in load(patches, if_abandoned=route).options
        )
        assert today.rules != other.rules


def test_changed_rule_after_a_setback_is_named_by_its_target(load):
    scenario = load(
        {f"{ROUTE}.back.probability": 0.9}, if_abandoned=[HALF_RETURN[0] | {"name": "back"}, "leave"]
    )
    assert [each.facts["to"] for each in compare_definitions(scenario, *scenario.options)] == ["counter"]


@pytest.fixture
def log(tmp_path):
    (tmp_path / "log.csv").write_text("arrived\n2027-03-01 09:10:00\n2027-03-02 10:20:00\n")
    return {"arrivals": {"from_log": {"file": "log.csv", "time": "arrived"}}}


def test_answer_says_when_the_baseline_adds_returns_to_records(load, log):
    def warns(*args, **keys):
        note = "count them twice; remove these, or lower arrivals.volume_factor"
        return any(note in each for each in list_map_warnings(load(*args, **keys)))

    assert warns(sections=log, if_abandoned=HALF_RETURN)
    assert not warns(if_abandoned=HALF_RETURN)
    assert not warns({ROUTE: HALF_RETURN}, sections=log)


def test_backtest_and_review_add_no_returns_to_those_in_the_log(load, log):
    journey = load(sections=log, if_abandoned=HALF_RETURN).baseline_option.journey
    replayed = build_replay_journey(journey, journey.arrivals.recorded, {})
    assert {(rule.to, rule.after) for rule in replayed.touchpoints["counter"].rules} == {("leave", None)}


def test_planned_work_ignores_withdrawals_after_a_failure(load):
    rules = ({"to": "counter", "after": "2 days", **keys} for keys in ({}, {"patience": "1 day"}))
    scenarios = (
        load(sections=OUTCOMES, outcome="done", failure_rate=0.2, if_failed=[each]) for each in rules
    )
    patient, _remaining, impatient = _sum_planned_work(*(each.baseline_option for each in scenarios))
    assert patient == impatient
