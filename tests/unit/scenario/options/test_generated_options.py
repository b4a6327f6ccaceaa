"""The options that journeysim generates or ships change only what they name."""

import pytest
from tests.conftest import ROOT

import journeysim
from journeysim.answer.decision.findings.changes import compare_definitions
from journeysim.explore.scenarios import load_baseline
from journeysim.explore.sliders import convert_to_changes, list_sliders
from journeysim.journey.yaml.reader import parse_document
from journeysim.report.html.page_sections import tabulate_compared_options
from journeysim.search.budget import Change, _build_combination_scenario
from journeysim.search.perturbations import build_default_range, list_improvements, list_map_parameters
from journeysim.teach.generated_lessons import _add_absence_option
from journeysim.teach.lesson_loader import load_lesson

CLINIC = """
journey: Clinic
arrivals: {per_hour: {09:00: 2, 13:00: 4}, appointments: {every: 30 min}}
segments: {young: {share: 50%, patience: 10-20 min}, old: {share: 50%}}
staff:
  desk: {count: 3, absent: {fri: 1}}
  nurses: {shifts: {day: {people: 2, on: mon-fri, break: 1 h, between: 12:00-15:00}}}
  doctors: {count: {09:00: 1, 15:00: 2}}
touchpoints:
  reception: {served_by: desk, service_time: 1-3 min, next: test}
  test: {served_by: nurses, service_time: 3 min, next: {to: talk, after: {exponential: {mean: 4 days}}}}
  talk: {served_by: doctors, service_time: {by_segment: {young: 3 min, old: 4 min}}}
"""
NO_SHIFTS = {"set": {"staff.nurses.count": 3}, "remove": ["staff.nurses.shifts"]}


def load(*options):
    named = {f"Option {number}": each for number, each in enumerate(options, 1)}
    return journeysim.what_if(parse_document(CLINIC, "test").data, {"Today": {}, **named})


@pytest.mark.parametrize("end", [0, -1])
def test_sliders_have_no_side_effects(end):
    today = load().baseline_option
    sliders = list_sliders(today, {})
    changes = convert_to_changes(sliders, {each.name: each.values[end] for each in sliders}, today)
    assert not load(changes).unasked_changes


@pytest.mark.slow
def test_searches_have_no_side_effects():
    today = load().baseline_option
    ranges = map(build_default_range, list_map_parameters(today))
    changes = [parameter.perturb(today, end) for parameter, *ends in ranges for end in ends]
    assert not load(*(dict(each.patches) for each in (*changes, *list_improvements(today)))).unasked_changes


def test_lesson_about_an_absence_has_no_side_effects():
    assert not _add_absence_option(load()).unasked_changes


def test_confirmed_replacement_combines_with_an_extra_shift():
    extra = Change("Extra", {"set": {"staff.nurses.shifts.extra": {"people": 1, "on": "mon-fri"}}})
    three = Change("Three", NO_SHIFTS)
    assert three.fits(extra)
    both = _build_combination_scenario(load(), "budget", [(three, extra)]).options[1]
    assert [*both.journey.staff["nurses"].shifts] == ["extra"]


@pytest.mark.slow
def test_slider_that_overrides_a_replacement_keeps_the_shifts():
    baseline = load_baseline(load(NO_SHIFTS), None, None).with_option("Option 1")
    assert baseline.build_scenario({"staff.nurses.count": "+1"}).options[1].journey.staff["nurses"].shifts


def test_confirmation_is_not_described_as_a_change():
    scenario = load({"set": {"arrivals.per_hour": 3}, "remove": ["arrivals.per_hour.09:00"]})
    assert len(compare_definitions(scenario, *scenario.options)) == 1
    (row,) = tabulate_compared_options(scenario, ["Option 1"]).rows
    assert row == ("Option 1", "arrivals per hour: {09:00: 2, 13:00: 4} → 3")


def test_rate_for_one_day_keeps_the_timetable_of_the_others():
    assert not load({"hours.sat": "09:00-12:00", "arrivals.per_hour.sat": 3}).unasked_changes


@pytest.mark.slow
@pytest.mark.parametrize("name", ["bad-story", "six-calls"])
def test_lessons_name_what_they_replace(name):
    assert not load_lesson(ROOT / "lessons" / f"{name}.yaml").day.unasked_changes


@pytest.mark.slow
@pytest.mark.parametrize("name", ["bad-month", "lunch-hour", "vip-window"])
def test_scenarios_name_what_they_replace(name):
    assert not journeysim.load_scenario(name).unasked_changes
