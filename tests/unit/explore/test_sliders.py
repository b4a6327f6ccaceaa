"""The sliders that a journey map offers, their validation and the changes that they stand for."""

from __future__ import annotations

import numpy as np
import pytest
import yaml

import journeysim
from journeysim import Explorer, InputError
from journeysim.examples import list_shipped_names

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")


@pytest.fixture(scope="module")
def city():
    return Explorer()


def test_sliders_come_from_the_map(city):
    names = [slider.name for slider in city.sliders]
    assert names[:2] == ["staff.tellers", "staff.advisers"]
    assert names[-5:] == ["staff.machines", "visits", "service_time", "attentive", "extra_wait"]
    # Five tellers are rostered at lunch, but one of them is on a break.
    assert (city.sliders[0].today, city.sliders[0].values) == (4, (2, 3, 4, 5, 6))
    for slider in city.sliders:
        assert slider.today in slider.values
        assert list(slider.values) == sorted(set(slider.values))


def test_only_dispensable_staff_can_go_to_zero(city):
    lowest = {slider.group: slider.values[0] for slider in city.sliders}
    assert (lowest["greeters"], lowest["supervisor"]) == (0, 1)


def test_values_become_scenario_changes(city):
    values = {"staff.tellers": 5, "staff.advisers": 1, "visits": -20, "service_time": 10, "attentive": 100}
    scenario = yaml.safe_load(city.format_scenario(values))
    changes = scenario["options"]["What if"]["set"]
    assert scenario["journey"] == "city-branch"
    assert (changes["staff.tellers.count"], changes["staff.advisers.count"]) == ("+1", -1)
    assert changes["arrivals.visit_frequency"] == 0.8
    assert changes["staff.tellers.time_factor"] == 1.1
    assert changes["staff.tellers.attentive_share"] == changes["staff.advisers.attentive_share"] == 1
    assert not any(path.startswith("staff.machines") for path in changes)


def test_the_extra_wait_is_added_once_per_visit():
    service = {"constant": "1 min"}
    journey = {
        "journey": "Two queues",
        "hours": {"mon-fri": "09:00-10:00"},
        "segments": {"regular": {"share": 1}},
        "needs": {"cash": {"share": 0.5, "start": "counter"}, "loan": {"share": 0.5, "start": "desk"}},
        "arrivals": {"per_hour": 10},
        "staff": {"clerks": {"count": 30, "serves": ["counter_line", "desk_line"]}},
        "queues": {"counter_line": {}, "desk_line": {}},
        "touchpoints": {
            "desk": {
                "stage": "Advise",
                "queue": "desk_line",
                "service_time": service,
                "next": [{"to": "counter"}],
            },
            "counter": {"stage": "Transact", "queue": "counter_line", "service_time": service},
        },
    }
    explorer = Explorer(journey)
    assert explorer.sliders[0].values == (24, 27, 30, 33, 36)
    result = next(explorer.stream({"extra_wait": 15}))
    assert (result.today.branch.wait_mean_min, result.today.branch.service_level) == (0, 1)
    assert (result.what_if.branch.wait_mean_min, result.what_if.branch.service_level) == (
        pytest.approx(15),
        0,
    )


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"staff.teller": 3}, "no slider has this name.*staff.tellers"),
        ({"staff.tellers": 7}, "one of the values 2, 3, 4, 5, 6 is required, found 7"),
        ({"visits": 7}, "visits: one of the values"),
        ({"visits": "20"}, "visits: one of the values"),
        ({"visits": 20.0}, "visits: one of the values"),
        ({"visits": False}, "visits: one of the values"),
        ({"visits": [20]}, "visits: one of the values"),
        (["visits"], "a mapping of slider names to values is required"),
    ],
)
def test_only_the_values_of_a_slider_are_accepted(city, values, message):
    with pytest.raises(InputError, match=message):
        city.stream(values)


def test_numpy_integers_are_accepted(city):
    checked = city.check({"visits": np.int64(20), "staff.tellers": np.int64(4)})
    assert checked == {"visits": 20}
    assert type(checked["visits"]) is int


@pytest.mark.slow
@pytest.mark.parametrize("name", list_shipped_names("journeys"))
def test_both_ends_of_all_sliders_give_valid_scenarios(name, tmp_path):
    explorer = Explorer(name)
    for end in (0, -1):
        text = explorer.format_scenario({slider.name: slider.values[end] for slider in explorer.sliders})
        (tmp_path / "copied.yaml").write_text(text, encoding="utf-8")
        assert len(journeysim.load_scenario(tmp_path / "copied.yaml").options) == 2
