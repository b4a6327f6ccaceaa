"""The random maps set every key that has two implementations, or a change to one of them would pass."""

from contextlib import suppress
from random import Random

import pytest
from hypothesis import HealthCheck, Phase, find, settings
from hypothesis.errors import NoSuchExample
from tests.support.branch.days import make_journey, simulate_test_batches
from tests.support.branch.scored_maps import SCORED_SEEDS, draw_scored_map, with_random_roles
from tests.support.branch.worked_visits import rules
from tests.support.case_maps import draw_back_office
from tests.support.strategies import journey_maps

from journeysim.experience.perception import compile_experience
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.field_types import find_model
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.keys import get_facts, list_paths
from journeysim.journey.yaml.scalars import StrictModel

pytestmark = pytest.mark.slow

SHARED = """
    arrivals.appointments arrivals.counts arrivals.from_log arrivals.day_factor arrivals.visit_frequency
    arrivals.per_day needs.*.patience touchpoints.*.outcome
    country day_types recorded working_time_rules assumed limitations measured observed_satisfaction
    validation_status margin_per_year patience touchpoints.*.patience needs.*.importance
    segments.*.day_factor segments.*.talkativeness staff.*.absent staff.*.count staff.*.people staff.*.shifts
"""
"""Paths that only code outside the engines and the scorer reads, such as the calendar or the market."""
ONLY_SCORED = {"encounter_weight", "attentive_share", "blame", "moment_of_truth", "meets_need", "rework"}
SCORED_ONCE = {
    "outcomes",
    "outcome",
    "deadline",
    "score_if_late",
    "status_enquiries",
    "rework",
    "in_parallel",
    "without_customer",
    "if_abandoned",
    "segment",
    "waited_over",
    *Distribution.model_fields,
}
"""Keys from which the same Python code prepares the input of both scorers: cases, routes and mean times."""


def iter_set_keys(value):
    """Yield the class and key of every field that differs from its default."""
    if isinstance(value, StrictModel):
        for name, field in type(value).model_fields.items():
            if getattr(value, name) != field.default:
                yield type(value).__name__, field.alias or name
                yield from iter_set_keys(getattr(value, name))
    elif isinstance(value, dict | tuple):
        for each in value.values() if isinstance(value, dict) else value:
            yield from iter_set_keys(each)


@pytest.fixture(scope="module")
def scored_maps():
    return [with_random_roles(draw_scored_map(seed, choose := Random(seed)), choose) for seed in SCORED_SEEDS]


@pytest.fixture(scope="module")
def scored_keys(scored_maps):
    """The keys that are read while the scorer's input is compiled."""
    read, experience = set(), rules()

    def record(self, name):
        if field := type(self).__pydantic_fields__.get(name):
            read.add((type(self).__name__, field.alias or name))
        return object.__getattribute__(self, name)

    for journey in scored_maps[1::6]:
        (batch,) = simulate_test_batches(journey, 1, 1)
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(StrictModel, "__getattribute__", record)
            compile_experience(journey, batch.plan, experience)
    return read


def list_simulated_keys():
    """Return a path for each key, unless it is known not to be simulated twice. A new key counts."""
    shared, keys = [tuple(path.split(".")) for path in SHARED.split()], {}
    for path, field in list_paths(Journey).items():
        if get_facts(field).roles & {"description", "display", "research", "price"} or path[-1] in (
            "file",
            "column",
        ):
            shared.append(path)
        if not any(path[: len(each)] == each for each in shared):
            keys.setdefault((find_model(Journey, path[:-1]).__name__, path[-1]), ".".join(map(str, path)))
    return keys


def test_the_scored_maps_set_every_key_that_the_scorer_reads(scored_maps, scored_keys):
    assert ("Touchpoint", "kano") in scored_keys
    unset = (scored_keys & list_simulated_keys().keys()) - {*iter_set_keys(tuple(scored_maps))}
    unset = {key for key in unset if key[1] not in SCORED_ONCE}
    assert not unset, f"set these in tests/support/branch/scored_maps.py: {sorted(unset)}"


def test_the_random_maps_set_every_key_that_the_engines_read():
    keys = list_simulated_keys()
    unset = {key for key in keys if key[1] not in ONLY_SCORED}
    unset -= {*iter_set_keys(tuple(make_journey(draw_back_office(seed)) for seed in range(24)))}

    def completes(data):
        with suppress(ValueError):
            unset.difference_update(iter_set_keys(Journey.model_validate(data)))
        return not unset

    search = settings(
        max_examples=600, phases=[Phase.generate], database=None, suppress_health_check=[*HealthCheck]
    )
    with suppress(NoSuchExample):
        find(journey_maps(files=True, queue_rules=True), completes, settings=search, random=Random(1))
    assert not unset, f"set these in tests/support/strategies.py: {sorted(map(keys.get, unset))}"
