"""A misspelt or misplaced key gives one error, and following its hint mends the map."""

import re
from itertools import product

import pytest

import journeysim
from journeysim.errors import InputError
from journeysim.journey import Journey, get_nested, parse_document
from journeysim.journey.schema.field_types import find_model
from journeysim.journey.schema.key_hints import KEY_ADVICE, means
from journeysim.journey.yaml.keys import get_model_fields
from journeysim.journey.yaml.reader import with_nested
from journeysim.scenario.scenario_loader import parse_scenario

TEXT = """\
journey: Quay
arrivals: {per_hour: 4}
segments: {vip: {share: 1}}
needs: {cash: {start: welcome}}
staff: {clerks: {count: 2}}
queues: {counter: {}}
touchpoints:
  welcome: {served_by: clerks, service_time: 1 min, queue: counter, next: counter}
  counter: {served_by: clerks, service_time: 3 min}
"""
MAP = parse_document(TEXT, "").data
PLACES = [
    (),
    ("arrivals",),
    ("segments", "vip"),
    ("needs", "cash"),
    ("staff", "clerks"),
    ("queues", "counter"),
    ("touchpoints", "welcome"),
]


def list_problems(data):
    try:
        journeysim.load_scenario(data) if "scenario" in data else journeysim.load_journey(data)
    except InputError as error:
        return error.problems
    return ()


def iter_settings(place):
    """Yield each key of a place whose example suits the map, with that value and the map without the key."""
    for key, field in get_model_fields(find_model(Journey, place)).items():
        value = get_nested(MAP, (*place, key)) or field.examples[0]
        if not list_problems(with_nested(MAP, (*place, key), value)):
            yield key, value, with_nested(MAP, (*place, key), None)


@pytest.mark.slow
@pytest.mark.parametrize("place", PLACES, ids=str)
def test_a_misspelt_key_gives_one_error_that_names_it(place):
    found, expected = {}, {}
    for key, value, data in iter_settings(place):
        typo = (key[:2] + key[3:], key[0] + key[2] + key[1] + key[3:], key.title())[len(found) % 3]
        if typo != key:
            found[typo] = [each.hint for each in list_problems(with_nested(data, (*place, typo), value))]
            expected[typo] = [f"did you mean {key}?"]
    assert found == expected != {}


@pytest.mark.slow
@pytest.mark.parametrize("place", PLACES, ids=str)
def test_following_the_hint_for_a_misplaced_key_mends_the_map(place):
    left = {}
    for (key, value, data), wrong in [*product(iter_settings(place), PLACES)][::4]:  # 1 or 2 places a key
        model = find_model(Journey, wrong)
        has_meaning = (
            any(means(key, each) for each in get_model_fields(model)) or (model.__name__, key) in KEY_ADVICE
        )
        if has_meaning or wrong[:1] == (key,) or (wrong == PLACES[-1] and key == "capacity"):
            continue
        hints = [each.hint for each in list_problems(with_nested(data, (*wrong, key), value))]
        if move := re.fullmatch(r"move it to (\S+)", " ".join(hints)):
            hints = list_problems(with_nested(data, tuple(move[1].split(".")), value))
        elif len(hints) == 1 and hints[0].startswith("remove it, as"):
            hints = list_problems(data)
        left[*wrong, key] = hints
    assert left
    assert {loc: hints for loc, hints in left.items() if hints} == {}


@pytest.mark.parametrize(
    ("old", "new", "hint"),
    [
        ("3 min}", '"triangular(1, 2, 4)"}', "write {triangular: {low: 1 min, mode: 2 min, high: 4 min}}"),
        ("3 min}", "{平均: 3 分钟, 标准差: 1 分钟}}", "{gamma: {mean: 3 分钟, sd: 1 分钟}}"),
        ("3 min}", "{vip: 3 min}}", "{by_segment: {vip: 3 min}}"),
        ("3 min}", "3 min, capacity: 2}", "to serve 2 at a time"),
        ("3 min}", "3 min, next: end}", "did you mean leave?"),
        ("count: 2", "count: 2, lunch: 13:00-13:30", "break: 30 min, between: 13:00-13:30"),
        ("count: 2", "count: {09:00-12:00: 2}", "write {09:00: 2, 12:00: 0}"),
        ("{share: 1}", "100%", "write {share: 100%}"),
        ("needs: {cash: {start: welcome}}", "start: {welcome: 1}", "{welcome: {share: 1, start: welcome}}"),
        ("touchpoints:", "steps:", "did you mean touchpoints?"),
        ("    counter: {s", "  counter: {s", "move it to touchpoints.counter"),
        ("scenario: S\n", "", "add the line scenario:"),
        ("900", "900, years: 3", "months: 36"),
        ("900", "900, discount_rate: 4%", "behaviour.money.discount_rate: 4%"),
        ("900", "900, network: {kind: scale_free, degree: 8}", "network: {scale_free: {ties: 8}}"),
        ("touchpoints.counter.cost", "counter.cost", "did you mean touchpoints.counter.cost?"),
        ("touchpoints.counter.cost", "clerks", "did you mean staff.clerks.count?"),
        ("touchpoints.counter.cost", "market.told_bad", "did you mean behaviour.word_of_mouth.told_bad?"),
    ],
)
def test_a_natural_mistake_gives_one_true_hint(old, new, hint):
    text = "scenario: S\njourney:\n  " + TEXT.replace("\n", "\n  ")
    text += "\nmarket: {customers: 900}\noptions: {A: {}, B: {touchpoints.counter.cost: 3}}"
    with pytest.raises(InputError) as error:
        parse_scenario(text.replace(old, new))
    (problem,) = error.value.problems
    assert hint in problem.hint
