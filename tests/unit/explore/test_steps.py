"""The waits at each step, the durations and backlogs of cases, and the sliders for delays."""

from __future__ import annotations

import math

import pytest
import yaml
from tests.support.pages.explore_page import CASES_MAP, create_explorer

import journeysim
from journeysim import Explorer
from journeysim.answer.decision.decide import decide
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.explore.delays import change_delays, list_delays
from journeysim.explore.live import LivePage
from journeysim.scenario.loading.scenario_loader import scenario_from_journey
from journeysim.search.parameters import (
    DelayParameter,
    ParameterKind,
    ParameterLocation,
    Perturbation,
    PerturbationMode,
)

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")


@pytest.fixture(scope="module")
def explorer(tmp_path_factory):
    with create_explorer(tmp_path_factory.mktemp("cases"), CASES_MAP) as created:
        yield created


def run_copy(snapshot):
    return journeysim.run(yaml.safe_load(snapshot.scenario_yaml), jobs=1, progress=None)


@pytest.mark.slow
def test_steps_and_cases_agree_with_run_and_with_the_patience(explorer):
    result = explorer.evaluate({"delay.apply.1": 19})
    run = run_copy(result)
    for figures, option in zip((result.today, result.what_if), run.options, strict=True):
        apply, delay, _interview, check = figures.branch.steps
        waits = option.by("touchpoint")["apply"]
        assert apply.wait_mean_min == pytest.approx(waits["wait_mean_min"].mean)
        assert apply.wait_p90_min == pytest.approx(waits["wait_p90_min"].mean)
        assert check.days == pytest.approx(option.by("work")["check"]["turnaround_days_mean"].mean)
        assert figures.branch.cases.days == pytest.approx(option.metrics["days_to_success_mean"].mean)
        assert figures.branch.cases.backlog == pytest.approx(option.metrics["backlog_mean"].mean)
        assert delay.withdrawn_fraction == pytest.approx(1 - math.exp(-delay.days / 60), abs=0.04)
        (waited,) = option.by("need_delay").values()
        assert delay.days * 24 * 60 == pytest.approx(waited["full_duration_mean_min"].mean)


@pytest.mark.slow
def test_an_overloaded_team_never_has_a_duration(explorer):
    snapshots = list(explorer.stream({"staff.checkers": 1}))
    for each in snapshots:
        assert each.today.branch.cases.overload_per_day is None
        assert each.what_if.branch.cases.days is each.what_if.branch.steps[-1].days is None
    run, final = run_copy(snapshots[-1]), snapshots[-1]
    (overload,) = Scorecard(run).overloads["What if"]
    assert final.what_if.branch.cases.overload_per_day == pytest.approx(overload.growth_per_day)
    assert final.judgement.verdict == decide(run).verdict


@pytest.mark.slow
def test_the_longest_delay_has_the_first_of_the_delay_sliders():
    explorer = Explorer("mortgage")
    delays = [slider for slider in explorer.sliders if slider.kind == "delay"]
    assert [(each.touchpoint, each.today) for each in delays] == [
        ("credit_check", 15),
        ("signing", 5),
        ("advice", 2),
    ]
    copied = yaml.safe_load(explorer.format_scenario({delays[0].name: 5}))
    assert copied["options"]["What if"]["set"] == {"touchpoints.advice.next.decision.after": "5 working days"}


@pytest.mark.parametrize(
    "rules",
    [
        "[{to: interview, after: 336 h}]",
        "[{to: interview, after: {constant: 14 days}}]",
        "[{to: interview, after: {uniform: {low: 7 working days, high: 21 working days}}}]",
        "[{to: interview, after: {by_need: {permit: {exponential: {mean: 14 days}}}}}]",
        "[{to: {interview: 0.7, apply: 0.3}, after: 14 days}]",
        "[{to: interview, after: 14 days, probability: 0.5}, {to: interview, after: 14 days}]",
    ],
)
def test_a_delay_gets_the_chosen_mean_however_it_is_written(rules):
    data = yaml.safe_load(CASES_MAP)
    data["touchpoints"]["apply"]["next"] = yaml.safe_load(rules)
    journey = journeysim.load_journey(data)
    before = list_delays(journey)
    after = list_delays(journey.patched(dict(change_delays(journey, {each.name: -4 for each in before}))))
    assert [each.days for each in after] == pytest.approx([10] * len(before))
    assert [each.in_working_days for each in after] == [each.in_working_days for each in before]


@pytest.mark.parametrize("unit", ["days", "working days"])
def test_slider_and_sensitivity_scale_a_range_of_days_as_an_option_does(unit):
    data = yaml.safe_load(CASES_MAP)
    data["touchpoints"]["apply"]["next"] = [{"to": "interview", "after": f"4-8 {unit}"}]
    journey, path = journeysim.load_journey(data), "touchpoints.apply.next.interview.after"
    expected = list_delays(journey.patched({path: "-50%"}))
    assert list_delays(journey.patched(dict(change_delays(journey, {"delay.apply.1": -3})))) == expected
    parameter = DelayParameter(ParameterLocation(tuple(path.split("."))), ParameterKind.OTHER, path)
    today = scenario_from_journey(journey).baseline_option
    halved = parameter.perturb(today, Perturbation(PerturbationMode.TIMES, 0.5))
    assert list_delays(journey.patched(halved.patches)) == expected


@pytest.mark.slow
@pytest.mark.parametrize("value", [0, 100])
def test_the_page_counts_outcome_values_as_income(tmp_path, value):
    text = CASES_MAP.replace("kind: success", f"kind: success, value: {value}")
    with create_explorer(tmp_path, text) as valued:
        page = LivePage(lambda: valued, "en").render_html()
    assert ('"has_income":true' in page) == bool(value)
