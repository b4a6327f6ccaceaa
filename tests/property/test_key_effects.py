"""Each key of the schema, set alone on a small map, changes a result or is refused, reported or declared."""

from copy import deepcopy
from functools import cache

import pytest

from journeysim import InputError, load_scenario
from journeysim.experience.score_metrics import score_replication
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import get_nested
from journeysim.journey.yaml.keys import list_paths
from journeysim.scenario.effects.key_uses import KeyChange, find_requirements

pytestmark = pytest.mark.slow

MAP = {
    "journey": "Mill Street",
    "arrivals": {"per_hour": 22},
    "segments": {"regular": {"share": 0.7}, "vip": {"share": 0.3}},
    "needs": {"cash": {"share": 1, "start": "welcome"}},
    "staff": {"tellers": {"count": 2, "serves": ["counter_line"]}},
    "queues": {"counter_line": {}},
    "touchpoints": {
        "welcome": {"service_time": "1 min", "next": [{"to": "counter"}]},
        "counter": {"queue": "counter_line", "service_time": "5 min", "next": [{"to": "leave"}]},
    },
}
FIELDS = {
    path: field
    for path, field in list_paths(Journey).items()
    if Distribution.model_fields.keys().isdisjoint(path)
}
VALUES = {
    "hours": "09:00-12:00",
    "needs": {"cash": {"share": 1, "start": "counter"}},
    "needs.*.start": "counter",
    "arrivals.appointments": {"every": "30 min"},
    "arrivals.appointments.segment": "vip",
    "waiting_areas": {"hall": {"queues": ["counter_line"], "capacity": 9}},
    "waiting_areas.*.capacity": 2,
    "queues.*.start_with": {"touchpoint": "counter", "count": 2},
    "staff.*.absent": {"mon": 1},
    "staff.*.sickness_rate": 0.4,
    "staff.*.attentive_share": 0.3,
    "queues": {"counter_line": {"capacity": 2}},
    "queues.*.patience": "5 min",
    "touchpoints.*.blame": "product",
}
"""Values for the keys whose examples in the schema would not show on this map."""


def simulate(scenario):
    option = scenario.baseline_option
    days = option.days[:5]
    scored = score_replication(
        option.journey, days, option.behaviour, seed=1, replication=0, target_wait_min=10
    )
    return repr(scored.metrics)


def simulate_without(path, data):
    """Return the results of a map without a key, or those of the plain map if the key is required."""
    data = deepcopy(data)
    sections = [data]
    for key in path[:-1]:
        inner = (each.values() if key == "*" else [get_nested(each, [key])] for each in sections)
        sections = [each for values in inner for each in values if isinstance(each, dict | list)]
    for section in sections:
        section.pop(path[-1], None)
    try:
        return simulate_plain_map() if data == MAP else simulate(load_scenario(data))
    except InputError:
        return simulate_plain_map()


@cache
def simulate_plain_map():
    scenario = load_scenario(MAP)
    assert not scenario.warnings
    return simulate(scenario)


def list_values(path):
    key = ".".join(map(str, path))
    return [VALUES[key]] if key in VALUES else FIELDS[path].examples


def iter_maps(path, data=MAP, depth=0):
    """Yield the map with a key set in each place, taking any missing section from the schema's example."""
    if depth == len(path):
        yield list_values(path)[0]
        return
    if data is None:
        examples = list_values(path[:depth]) if path[:depth] in FIELDS else []
        data = next((each for each in examples if isinstance(each, dict | list)), {})
    if not isinstance(data, dict | list):
        data = {}
    for key in ([*data] or ["counter_line"]) if path[depth] == "*" else [path[depth]]:
        for value in iter_maps(path, get_nested(data, [key]), depth + 1):
            changed = deepcopy(data)
            changed[key] = value
            yield changed


def is_declared(path, option):
    """Return whether `KEY_USES` says that a key only describes the branch or needs a market."""
    change = KeyChange(path, None, None, option, option)
    return not all(requirement.is_met(change) for requirement in find_requirements(path) or ())


@pytest.mark.parametrize("path", FIELDS, ids=lambda path: ".".join(map(str, path)))
def test_no_key_is_silently_ignored(path):
    plain = deepcopy(MAP)
    if path[-1] == "meets_need":  # or the welcome, which takes time, would serve in place of the counter
        plain["touchpoints"]["welcome"]["meets_need"] = False
    maps = [data for data in iter_maps(path, plain) if data != plain]
    assert maps
    for data in maps:
        try:
            scenario = load_scenario(data)
        except InputError:
            continue
        if not (scenario.warnings or is_declared(path, scenario.baseline_option)):
            is_changed = simulate(scenario) != simulate_without(path, data)
            assert is_changed, data[path[0]]
