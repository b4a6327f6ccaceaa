"""A plain count keeps the shape of a roster, and a day can be spelt in another way than in the map."""

from __future__ import annotations

from datetime import date

import pytest
import yaml

import journeysim
from journeysim.cli.texts.option_lines import describe_options

COUNT, SHIFTS = "staff.tellers.count", "staff.tellers.shifts"
MONDAY = date(2027, 1, 4)
WITH_BREAKS = {"shifts": {"day": {"people": 2, "on": "mon-fri", "break": "1 h", "between": "12:00-14:00"}}}


def write_scenario(option, tellers=WITH_BREAKS, **keys):
    journey = {
        "journey": "Branch",
        "arrivals": "10 per hour",
        "staff": {"tellers": tellers},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    return {"scenario": "Staff", "journey": journey | keys, "options": {"Today": {}, "Other": option}}


def load(*arguments, **keys):
    return journeysim.load_scenario(write_scenario(*arguments, **keys))


def get_roster(scenario):
    return scenario.options[1].journey.roster_on("tellers", MONDAY)


def read_back(scenario):
    return [*describe_options(scenario)][-1].text


@pytest.mark.parametrize("tellers", [WITH_BREAKS, {"people": {"Anna": 37.5, "Ben": 37.5}}])
@pytest.mark.parametrize(("count", "change"), [(3, "+1"), (1, -1), (5, "+3")])
def test_a_plain_count_acts_as_the_difference_from_the_usual_number(tellers, count, change):
    scenario = load({COUNT: count}, tellers)
    assert scenario.options[1].journey.staff == load({COUNT: change}, tellers).options[1].journey.staff
    assert f"from 2 to {count}" in read_back(scenario)
    assert not scenario.unasked_changes


def test_the_usual_number_changes_nothing():
    today, other = load({"staff.tellers": 2}).options
    assert other.journey == today.journey


def test_a_grid_and_a_patched_map_keep_the_breaks_too():
    expected = get_roster(load({COUNT: "+1"}))
    journey = load({}).baseline_option.journey
    assert journey.set(COUNT, 3).roster_on("tellers", MONDAY) == expected
    assert (
        journeysim.what_if(journey, grid={COUNT: [2, 3]}).options[-1].journey.roster_on("tellers", MONDAY)
        == expected
    )


@pytest.mark.parametrize("option", [{COUNT: 2, "remove": [SHIFTS]}, {COUNT: {"09:00": 2}}])
def test_a_table_or_a_removal_replaces_the_roster_and_is_read_back(option):
    scenario = load(option)
    assert {count for _minute, count in get_roster(scenario)} - {0} == {2}
    said = "drops the shifts of tellers", f"{SHIFTS}: removed"
    assert sum(each in read_back(scenario) for each in said) == 1


@pytest.mark.parametrize(("results", "has_shifts"), [(36, False), (39, True)])
@pytest.mark.parametrize("is_shared", [False, True])
def test_a_saved_scenario_keeps_the_meaning_with_which_it_was_run(tmp_path, results, has_shifts, is_shared):
    path, change = tmp_path / "scenario.yaml", {"set": {COUNT: 3}}
    text = yaml.safe_dump(
        write_scenario({}) | change if is_shared else write_scenario(change), sort_keys=False
    )
    path.write_text(f"# Written by journeysim 1.3.0, RESULTS {results}\n{text}")
    assert bool(journeysim.load_scenario(path).options[1].journey.staff["tellers"].shifts) is has_shifts


@pytest.mark.parametrize(("written", "typed"), [("Sat", "sat"), ("sat", "Saturday"), ("周六", "sat")])
def test_a_day_replaces_its_entry_in_any_spelling(written, typed):
    hours = {"Mon-Fri": "09:00-17:00", written: "09:00-12:00"}
    scenario = load({f"hours.{typed}": "09:00-11:00"}, {"count": 2}, hours=hours)
    assert scenario.options[1].journey.to_dict()["hours"] == hours | {written: "09:00-11:00"}
    assert not scenario.warnings
