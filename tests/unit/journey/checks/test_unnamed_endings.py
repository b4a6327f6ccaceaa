"""The warning about served endings that count against a map's success rate."""

import pytest
import yaml

import journeysim
from journeysim.journey.expected.endings import compute_endings

MAP = """
journey: Card
arrivals: 20 per day
outcomes: {signed: {kind: success}}
touchpoints:
  talk: {blame: staff, service_time: 5 min, next: {sign: 50%, app: 50%}}
  sign: {service_time: 5 min, outcome: signed}
  app: {channel: app, service_time: 5 min, ENDING}
"""


def load(ending, more="", **options):
    return journeysim.what_if(yaml.safe_load(MAP.replace("ENDING", ending) + more), {"Today": {}} | options)


def list_hints(scenario):
    return [each.hint for each in scenario.warnings if "against the success rate" in each.problem]


@pytest.mark.parametrize(
    ("ending", "advice", "mended"),
    [
        ("", "add outcome: signed to this step", "outcome: signed"),
        ("next: leave", "as {to: leave, outcome: signed}", "next: {to: leave, outcome: signed}"),
        (
            "next: {leave: 30%, sign: 70%}",
            "as {to: {leave: 0.3, sign: 0.7}, outcome: signed}",
            "next: {to: {leave: 0.3, sign: 0.7}, outcome: signed}",
        ),
        (
            "next: [{to: leave, probability: 30%}, {to: sign}]",
            "add outcome: signed to this rule",
            "next: [{to: leave, probability: 30%, outcome: signed}, {to: sign}]",
        ),
    ],
)
def test_following_the_hint_names_the_ending(ending, advice, mended):
    (hint,) = list_hints(load(ending, Faster={"touchpoints.app.service_time": "-10%"}))
    assert advice in hint
    assert not load(mended).warnings
    assert compute_endings(load(mended).baseline_option.journey).shares == pytest.approx({"signed": 1})


def test_need_that_cannot_succeed_keeps_its_unnamed_ending():
    needs = "needs: {card: {share: 50%, start: talk}, balance: {share: 50%, start: app}}"
    rule = "{when: {need: [card]}, to: leave, outcome: signed}"
    (hint,) = list_hints(load("next: leave", needs))
    assert rule in hint
    assert not load(f"next: [{rule}, {{to: leave}}]", needs).warnings


def test_option_that_leads_a_need_away_from_its_success_is_warned_of():
    needs = "needs: {card: {share: 50%, start: sign}, old: {share: 0, start: talk}, "
    needs += "balance: {share: 50%, start: app}}"
    assert not list_hints(load("", needs))
    assert len(list_hints(load("", needs, Online={"needs.card.start": "app"}))) == 1
