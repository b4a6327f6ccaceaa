"""A map that is edited in Python is refused wherever the edit would be ignored."""

from __future__ import annotations

import copy

import pytest

import journeysim
from journeysim import InputError

REFUSAL = r"staff\.tellers\.count: a loaded map cannot be edited.*Journey\.set"
USES = {
    "run": journeysim.run,
    "run with days": lambda journey: journey.run(days=1),
    "what_if": lambda journey: journeysim.what_if(journey, {"Today": {}}),
    "explore": journeysim.Explorer,
    "set": lambda journey: journey.set("arrivals.volume_factor", 2),
    "to_yaml": lambda journey: journey.to_yaml(),
}


def assign(journey):
    journey.staff["tellers"] = journey.staff["tellers"].model_copy(update={"count": 9})
    return journey


def copy_with_update(journey):
    return journey.model_copy(update={"staff": journey.set("staff.tellers.count", 9).staff})


@pytest.mark.parametrize("use", USES)
@pytest.mark.parametrize("edit", [assign, copy_with_update])
def test_edited_map_is_refused(edit, use):
    edited = edit(journeysim.load_journey("four-tellers"))
    with pytest.raises(InputError, match=REFUSAL):
        USES[use](edited)


@pytest.mark.parametrize("arguments", [{}, {"days": 1}])
def test_edited_map_of_a_scenario_is_refused(arguments):
    scenario = journeysim.load_scenario("four-tellers")
    assign(scenario.baseline_option.journey)
    with pytest.raises(InputError, match=REFUSAL):
        journeysim.run(scenario, **arguments)


def test_deleted_entry_is_an_edit_but_a_plain_copy_is_not():
    journey = journeysim.load_journey("city-branch")
    assert copy.deepcopy(journey).to_dict() == journey.model_copy().to_dict()
    del journey.staff["tellers"]
    with pytest.raises(InputError, match="staff: a loaded map cannot be edited"):
        journey.to_dict()


def test_the_hint_works_when_followed():
    journey = journeysim.load_journey("four-tellers").set("staff.tellers.count", 9)
    assert journey.run(days=1, replications=1, jobs=1)["Today"]["wait_mean_min"] < 0.1
