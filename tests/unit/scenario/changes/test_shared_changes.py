"""A change that all options share acts as if it were written in the map."""

import pytest

from journeysim.journey.yaml.document import with_nested
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

MAP = {
    "journey": "Small branch",
    "hours": "09:00-17:00",
    "arrivals": {"per_day": 160},
    "patience": "20 min",
    "margin_per_year": 300,
    "segments": {"young": {"share": 0.5}, "old": {"share": 0.5}},
    "staff": {"tellers": {"count": 2}},
    "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
}
SHARED = [
    ("margin_per_year", 200),
    ("patience", "10 min"),
    ("patience", "5-15 min"),
    ("arrivals.per_day", 160),
    ("arrivals", "120 per day"),
    ("touchpoints.counter.service_time", "2-6 min"),
]
OPTIONS = {
    "Today": {},
    "Discount": {"set": {"segments.old.margin_per_year": "-10%"}},
    "Seats": {"set": {"segments.old.patience": "+50%"}},
    "Patient": {"set": {"segments.old.patience.mean": "30 min"}},
    "Longer": {"set": {"hours": "09:00-19:00"}},
    "Busier": {"set": {"arrivals.per_day": "+10%"}},
    "Faster": {"set": {"touchpoints.counter.service_time": "-20%"}},
}


def load_maps(journey, options=OPTIONS, **keys):
    scenario = parse_scenario(to_yaml({"scenario": "S", "journey": journey, "options": options} | keys))
    return {option.name: option.journey.model_dump() for option in scenario.options}


@pytest.mark.slow
@pytest.mark.parametrize(("path", "value"), SHARED)
def test_a_shared_change_equals_an_edit_of_the_map(path, value):
    changed = load_maps(MAP, set={path: value})
    edited = load_maps(with_nested(MAP, tuple(path.split(".")), value))
    assert [name for name in OPTIONS if changed[name] != edited[name]] == []


@pytest.mark.parametrize("daily", [{"arrivals": "200 per day"}, {"arrivals.per_day": 200}])
def test_new_daily_arrivals_hold_for_the_new_hours_in_any_order(daily):
    hours = {"hours": "09:00-19:00"}
    maps = load_maps(MAP, {"Before": {"set": daily | hours}, "After": {"set": hours | daily}})
    assert [each["arrivals"]["per_hour"] for each in maps.values()] == [20, 20]
