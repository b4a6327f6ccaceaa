"""The warning about customers who are served without any step that is scored."""

import re

import pytest

import journeysim
from journeysim.answer.estimates.comparison import SATISFIED_CASES
from journeysim.journey.load import parse_journey

MAP = """
journey: Line
arrivals: 20 per hour
segments: {private: {share: 80%}, firm: {share: 20%}}
staff: {agents: 3}
outcomes: {done: {kind: success}, thrilled: {kind: success, score: 0.5}, gone: {kind: loss}}
touchpoints:
  welcome: {service_time: 10 s, next: menu}
  menu: {channel: phone, service_time: 1 min, next: [{to: leave, probability: 40%, outcome: done}, talk]}
  talk: {channel: phone, served_by: agents, service_time: 3 min, next: goodbye}
  goodbye: {service_time: 5 s, outcome: done}
"""


def list_warnings(text):
    return [each for each in parse_journey(text).warnings if "mood alone" in each.problem]


def measure_satisfaction(text, metric="good_visits_fraction"):
    journey = parse_journey(text.replace("40%", "100%"))
    found = journeysim.run(journey, days=5, replications=2, jobs=1, steps=False)
    return found[found.scenario.baseline][metric]


def test_hint_gives_the_served_customers_a_score():
    (warning,) = list_warnings(MAP)
    assert warning.path == "touchpoints.menu"
    line = warning.hint.partition("add ")[2].partition(" to it")[0]
    mended = MAP.replace("menu: {", f"menu: {{{line}, ")
    assert not list_warnings(mended)

    assert measure_satisfaction(MAP) == pytest.approx(0.5, abs=0.05)
    assert measure_satisfaction(mended) > 0.65


def test_path_of_one_segment_is_enough():
    assert list_warnings(MAP.replace("probability: 40%", "when: {segment: firm}"))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("menu: {channel: phone", "menu: {channel: self-service"),
        ("welcome: {", "welcome: {served_by: agents, "),
        ("40%", "0%"),
        ("40%, outcome: done", "40%, outcome: gone"),
        ("40%, outcome: done", "40%, outcome: thrilled"),
    ],
)
def test_scored_lost_or_unused_path_draws_no_warning(old, new):
    assert not list_warnings(MAP.replace(old, new))


LATER = """
journey: Post
arrivals: 40 per hour
outcomes: {done: {kind: success}}
touchpoints:
  form: {service_time: 3 min, next: WAIT}
  file: {lane: back, without_customer: true, served_by: clerks, service_time: 1 s, next: letter}
  letter: {service_time: 1 min, next: ONWARD}
  reply: {service_time: 1 min, outcome: done}
"""


@pytest.mark.parametrize("wait", ["{to: letter, after: 1 h}", "file"])
@pytest.mark.parametrize(("onward", "is_scored"), [("reply", False), ("{to: leave, outcome: done}", True)])
def test_path_with_a_wait_draws_a_warning_unless_a_message_ends_it(wait, onward, is_scored):
    lines = LATER.replace("WAIT", wait).replace("ONWARD", onward).splitlines()
    unused = {"file", "reply"} - {wait, onward}
    text = "\n".join(line for line in lines if line.partition(":")[0].strip() not in unused)
    assert [each.path for each in list_warnings(text)] == ([] if is_scored else ["touchpoints.form"])
    assert (measure_satisfaction(text, SATISFIED_CASES) > 0.6) == is_scored
    assert measure_satisfaction(text.replace("form: {", "form: {blame: product, "), SATISFIED_CASES) > 0.6


def test_warning_names_the_longest_step_and_not_the_last():
    (warning,) = list_warnings(
        MAP.replace("to: leave, probability: 40%, outcome: done", "to: goodbye, probability: 40%")
    )
    assert warning.path == "touchpoints.menu"


def test_hint_lets_customers_walk_away():
    door = """
    journey: Door
    arrivals: 2 per hour
    touchpoints:
      door: {service_time: 10 s, next: [{probability: 10%, to: leave}, counter]}
      counter: {served_by: tellers, service_time: 5 min}
    """
    (warning,) = list_warnings(door)
    route, outcome = re.search(r"as in {(.+)}, and add (.+) under", warning.hint).groups()
    assert warning.hint.endswith("need an outcome of kind: success")
    mended = door.replace("to: leave", route).replace("5 min", "5 min, outcome: done")
    assert not parse_journey(f"{mended}outcomes: {{{outcome}, done: {{kind: success}}}}").warnings
