"""The routes after a setback are written, changed, checked and read back like ``next``."""

import ast
import re
from pathlib import Path

import pytest
import yaml

import journeysim
from journeysim.cli.texts.step_lines import describe_steps
from journeysim.errors import InputError
from journeysim.journey.checks.outcomes import can_end_between_visits, flag_needs_reaching_outcomes
from journeysim.journey.checks.route_shares import note_route_shares
from journeysim.journey.expected.endings import compute_endings
from journeysim.journey.schema.touchpoints import ROUTE_KEYS, SETBACK_KEYS

MAP = """
journey: High Street
arrivals: 100 per day
patience: 8 min
needs: {cash: {share: 50%, start: desk}, loan: {share: 50%, start: desk}}
outcomes: {done: {kind: success}, lost: {kind: loss}}
touchpoints:
  desk: {served_by: tellers, service_time: 2 min, failure_rate: 10%, next: kiosk}
  kiosk: {service_time: 1 min, outcome: done}
"""


def load(options=None, **routes):
    data = yaml.safe_load(MAP)
    data["touchpoints"]["desk"] |= {key: yaml.safe_load(route) for key, route in routes.items()}
    options = {"Today": {}, **(options or {})}
    return journeysim.load_scenario({"scenario": "Setbacks", "journey": data, "options": options})


def build(**routes):
    return load(**routes).baseline_option.journey


@pytest.mark.parametrize(
    ("key", "route", "path", "value"),
    [
        ("if_failed", "kiosk", "after", "+1 day"),
        ("if_balked", "kiosk", "kiosk.after", "1-3 days"),
        ("if_rejected", "{kiosk: 30%, leave: 70%}", "outcome", "lost"),
        ("if_abandoned", "[{to: kiosk, probability: 50%}, leave]", "kiosk.probability", "+10%"),
        ("if_abandoned", "{to: kiosk, after: 2 working days, patience: 5 days}", "patience", "-20%"),
    ],
)
def test_a_change_means_the_same_as_under_next(key, route, path, value):
    changes = {f"touchpoints.desk.{each}.{path}": value for each in ("next", key)}
    before = build(next=route, **{key: route})
    desk = before.patched(changes).touchpoints["desk"]
    assert desk.get_rules(key) == desk.get_rules("next") != before.touchpoints["desk"].get_rules(key)


@pytest.mark.parametrize("key", SETBACK_KEYS)
def test_names_and_shares_keep_their_form(key):
    changes = {f"touchpoints.desk.{key}.{to}": 0.5 for to in ("kiosk", "leave")}
    desk = build(**{key: "{kiosk: 30%, leave: 70%}"}).patched(changes).touchpoints["desk"]
    assert getattr(desk, key) == {"kiosk": 0.5, "leave": 0.5}


@pytest.mark.parametrize(
    ("route", "message"),
    [
        ("{to: desk, probability: 0.5}", "write [{to: desk, probability: 0.5}, leave]"),
        ("{after: 1 day}", "the key to is missing"),
        ("lost", "if_failed: [{to: leave, outcome: lost}]"),
        ("{kiosk: 30%}", "add leave: 70%"),
        ("{to: kiosk, keep_server: true}", "remove keep_server"),
        ("{to: leave, outcome: done}", "use an outcome with kind: loss"),
    ],
)
def test_a_mistake_has_one_error_with_its_remedy(route, message):
    with pytest.raises(InputError, match=re.escape(message)) as raised:
        build(if_failed=route)
    assert len(raised.value.problems) == 1


def test_returning_for_ever_is_refused():
    with pytest.raises(InputError, match="this case never ends"):
        build(failure_rate="100%", if_failed="{to: desk, after: 1 day}")


def test_a_name_that_replaces_a_rule_is_told_what_it_drops():
    scenario = load({"New": {"touchpoints.desk.if_failed": "desk"}}, if_failed="{to: desk, after: 1 day}")
    assert any("if_failed.desk.after" in each.problem for each in scenario.warnings)


def test_checks_follow_the_rules_of_a_setback():
    journey = build(if_failed="[{to: desk, after: 1 day, probability: 50%}, {to: leave, outcome: lost}]")
    endings = compute_endings(journey)
    assert endings.contacts == pytest.approx(1 / 0.95)
    assert endings.shares == pytest.approx({"done": 0.9 / 0.95, "lost": 0.05 / 0.95})

    loans = "{to: desk, after: 1 day, patience: 5 days, when: {need: loan}}"
    journey = build(if_abandoned=f"[{loans}, {{to: leave, outcome: lost}}]")
    assert [can_end_between_visits(journey, need) for need in journey.needs] == [False, True]
    assert flag_needs_reaching_outcomes(journey, ["lost"]) == [True, False]

    journey = build(if_failed="[{to: desk, probability: 20%}, {to: kiosk, probability: 30%}, leave]")
    assert "write if_failed: [" in note_route_shares(journey)[0].hint


def test_the_read_back_gives_conditions_shares_and_enquiries():
    desk, kiosk = describe_steps(
        build(
            if_failed="{to: kiosk, after: 7 days, status_enquiries: {to: kiosk, per_week: 2}}",
            if_abandoned="[{to: desk, after: 2 days, when: {need: loan}}, {kiosk: 30%, leave: 70%}]",
        )
    )
    assert desk.text.endswith(
        "10% fail and come back to kiosk after 7 days; those who give up come back to desk after 2 days "
        "(only loan), or else go to kiosk (30%) or leave unserved (70%)"
    )
    assert kiosk.text.startswith("kiosk: 120 a day")


def test_routes_are_read_only_through_get_rules():
    source, mention = Path(journeysim.__file__).parent, re.compile(rf"\.({'|'.join(ROUTE_KEYS)})\b")
    readers = {
        file.relative_to(source).as_posix()
        for file in source.rglob("*.py")
        if mention.search(text := file.read_text(encoding="utf-8"))
        for node in ast.walk(ast.parse(text))
        if isinstance(node, ast.Attribute) and node.attr in ROUTE_KEYS
    }
    # The routes that a fit counts in a log are not touchpoints, but share the name of a key.
    assert readers - {"calibration/maps/map_routes.py"} == {"journey/schema/touchpoints.py"}
