"""Expected step counts and warnings on random maps, compared with an independent calculation."""

from __future__ import annotations

import numpy as np
import pytest
from hypothesis import given, strategies as st
from tests.support.strategies import FILES, Data, journey_maps, to_text

from journeysim.journey.expected.routes import (
    compute_case_state_steps,
    compute_case_steps,
    compute_visit_steps,
)
from journeysim.journey.expected.workload import compute_arrival_mix
from journeysim.journey.load import parse_journey


def steps_by_hand(
    data: Data, segment: str, need: str, start: str | None = None, *, contacts: bool
) -> dict[str, float]:
    """Compute expected steps by propagating one customer's probability mass until almost none remains.

    With ``contacts``, it follows the case to its later contacts, which keep its failures.
    """
    inside = {(start or data["needs"][need]["start"], False): 1.0}
    steps = dict.fromkeys(data["touchpoints"], 0.0)
    while sum(inside.values()) > 1e-14:
        onward: dict[tuple[str, bool], float] = {}
        for (name, failed), mass in inside.items():
            steps[name] += mass
            point = data["touchpoints"][name]
            fails = point.get("failure_rate", 0)
            ways = {(point.get("if_failed", "leave"), True): fails}
            left = 1 - fails
            for rule in point.get("next", []):
                when = rule.get("when", {})
                segments, needs = when.get("segment", segment), when.get("need", need)
                applies = (
                    segment in ([segments] if isinstance(segments, str) else segments)
                    and need in ([needs] if isinstance(needs, str) else needs)
                    and when.get("failed_before", failed) == failed
                    and "waited_over" not in when
                )
                if applies:
                    taken = left * rule.get("probability", 1)
                    to = rule["to"] if isinstance(rule["to"], dict) else {rule["to"]: 1}
                    for target, share in to.items():
                        state = (target, failed)
                        if contacts or "after" not in rule:
                            ways[state] = ways.get(state, 0) + taken * share
                    left -= taken
            for (target, after), probability in ways.items():
                if target != "leave":
                    onward[target, after] = onward.get((target, after), 0) + mass * probability
        inside = onward
    return steps


@pytest.mark.slow
@given(journey_maps())
def test_expected_steps_match_mass_propagation(data: Data) -> None:
    journey = parse_journey(to_text(data), "x")
    visits = compute_visit_steps(journey)
    kinds = [(segment, need) for segment in data["segments"] for need in data["needs"]]
    for column, (segment, need) in enumerate(kinds):
        by_hand = steps_by_hand(data, segment, need, contacts=False)
        assert np.allclose(visits[:, column], [by_hand[name] for name in data["touchpoints"]], atol=1e-9)


@pytest.mark.slow
@given(journey_maps(), st.integers(0, 4))
def test_expected_case_steps_include_follow_ups(data: Data, place: int) -> None:
    for rule in (rule for point in data["touchpoints"].values() for rule in point.get("next", [])):
        rule.pop("patience", None)  # tests/unit/branch/cases/test_outcomes.py covers withdrawals
    journey = parse_journey(to_text(data), "x")
    names = list(data["touchpoints"])
    kinds = [(segment, need) for segment in data["segments"] for need in data["needs"]]
    for start in (None, names[place % len(names)]):
        first, after_a_failure = np.split(compute_case_state_steps(journey, start), 2)
        visits = first + after_a_failure
        for column, (segment, need) in enumerate(kinds):
            by_hand = steps_by_hand(data, segment, need, start, contacts=True)
            assert np.allclose(visits[:, column], [by_hand[name] for name in names], atol=1e-9)


@pytest.mark.slow
@given(journey_maps(files=True))
def test_visited_touchpoints_have_no_unreachable_warning(data: Data) -> None:
    journey = parse_journey(to_text(data), "x", FILES)
    mix = compute_arrival_mix(journey)
    assert np.isclose(mix.sum(), 1)
    visited = compute_case_steps(journey) @ mix.ravel() > 0
    names = [name for name, here in zip(journey.touchpoints, visited, strict=True) if here]
    doubtful = [one.path for one in journey.warnings if "because its probability is 0" in one.problem]
    assert not {f"touchpoints.{name}" for name in names} & set(doubtful)


@pytest.mark.slow
@given(journey_maps(), st.randoms(use_true_random=False))
def test_order_of_sections_does_not_matter(data: Data, random) -> None:  # type: ignore[no-untyped-def]
    keys = list(data)
    random.shuffle(keys)
    journey = parse_journey(to_text(data), "x")
    assert parse_journey(to_text({key: data[key] for key in keys}), "x").model_dump() == journey.model_dump()
