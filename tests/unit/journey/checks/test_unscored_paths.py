"""The warning about customers who are served without any step that is scored."""

import pytest

import journeysim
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


def test_hint_gives_the_served_customers_a_score():
    (warning,) = list_warnings(MAP)
    assert warning.path == "touchpoints.menu"
    line = warning.hint.partition("add ")[2].removesuffix(" to it")
    mended = MAP.replace("menu: {", f"menu: {{{line}, ")
    assert not list_warnings(mended)

    def measure_satisfaction(text):
        journey = parse_journey(text.replace("40%", "100%"))
        found = journeysim.run(journey, days=5, replications=2, jobs=1, steps=False)
        return found[found.scenario.baseline]["good_visits_fraction"]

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
        ("next: menu", "next: {to: menu, after: 2 days}"),
    ],
)
def test_scored_lost_or_unused_path_draws_no_warning(old, new):
    assert not list_warnings(MAP.replace(old, new))
