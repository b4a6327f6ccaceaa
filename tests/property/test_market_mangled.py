"""Fuzz tests: any market section is either accepted or raises a well-formed InputError."""

from __future__ import annotations

import copy
from typing import Any

import pytest
from hypothesis import given, settings, strategies as st
from tests.property.test_behaviour_mangled import NUMBERS, assert_well_formed_error
from tests.property.test_journey_mangled import spots
from tests.support.market.small_markets import MARKET, SMALL

from journeysim.errors import InputError
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

WHOLE: dict[str, Any] = {
    "market": {
        **MARKET,
        "reputation": 0.1,
        "branches": {"Centre": {"customers": 200, "journey": SMALL}, "Station": {"customers": 100}},
        "rivals": {
            "A": {"share": 0.3, "journey": SMALL},
            "B": {"share": 0.2, "score": {"mean": 0.1, "sd": 0.4}, "reputation": 0.2},
            "C": {"opens": "2027-03-01"},
        },
    },
    "options": {
        "Today": {},
        "Other": {
            "period": {"from": "2027-01-08", "until": "2027-01-20"},
            "set": {"market.rivals.C.opens": "2027-02-02", "branches.Station.staff.tellers.count": 3},
        },
    },
}
# Values that are valid somewhere in a market but have the wrong type almost everywhere else.
ODD = st.one_of(
    NUMBERS,
    st.sampled_from(
        [{}, [], {"share": 0.5}, {"journey": "x.yaml"}, "none", "2027-02-30", "2027-02-03", {"file": "x.csv"}]
    ),
    st.dictionaries(st.sampled_from(["share", "journey", "score", "opens", "ties", "file", "ä.b"]), NUMBERS),
)
KEYS = st.sampled_from(
    ["share", "journey", "score", "reputation", "opens", "customers", "market", "Rival 1.5", "from", "x"]
)


def own_spots(value: dict[str, Any]) -> list[Any]:
    """Return the locations to mangle, excluding those in journey maps, which have their own tests."""
    maps = [id(place) for place, _ in spots(value) if "touchpoints" in place]
    found = []
    for container, key in spots(value):
        inside = any(id(container) == one for one in maps)
        if not inside and not _within_map(value, container):
            found.append((container, key))
    return found


def _within_map(value: Any, container: Any) -> bool:
    if isinstance(value, dict) and "touchpoints" in value:
        return any(place is container for place, _ in spots(value))
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return any(_within_map(part, container) for part in parts)


@pytest.mark.slow
@settings(max_examples=40)
@given(st.data())
def test_mangled_market_is_accepted_or_rejected(data: st.DataObject) -> None:
    value = copy.deepcopy(WHOLE)
    for _ in range(data.draw(st.integers(1, 3))):
        places = own_spots(value)
        container, key = data.draw(st.sampled_from(range(len(places))).map(places.__getitem__))
        if data.draw(st.booleans()):
            container[key] = data.draw(ODD)
        elif isinstance(container, dict):
            container[data.draw(KEYS)] = container.pop(key)
    try:
        found = parse_scenario(to_yaml({"scenario": "S", "journey": SMALL} | value), "s.yaml")
    except InputError as error:
        assert_well_formed_error(error)
        return
    again = parse_scenario(to_yaml(dict(found.settings)), "r.yaml")
    assert again.settings == found.settings


PATHS = st.one_of(
    st.sampled_from(
        [
            "market.rivals.A.share",
            "market.rivals.A.journey",
            "market.rivals.New",
            "market.rivals.New.journey",
            "market.rivals",
            "market.branches.Centre.customers",
            "market.branches.New",
            "market.network.file",
            "market.reputation",
            "market",
            "branches",
            "branches.Centre",
            "branches.Centre.staff.tellers.count",
            "branches.Nord.staff",
        ]
    ),
    st.text(st.characters(exclude_categories=["Cs"]), max_size=12).map(lambda text: f"market.{text}"),
    st.text(st.characters(exclude_categories=["Cs"]), max_size=12).map(lambda text: f"branches.{text}"),
)


@pytest.mark.slow
@settings(max_examples=40)
@given(PATHS, ODD, st.booleans())
def test_any_market_path_is_set_or_rejected(path: str, value: Any, of_option: bool) -> None:
    patched = {"set": {path: value}} if value != [] else {"remove": [path]}
    data = {"scenario": "S", "journey": SMALL, "market": WHOLE["market"]}
    data |= {"options": {"Today": {}, "Other": patched}} if of_option else patched
    try:
        parse_scenario(to_yaml(data), "s.yaml")
    except InputError as error:
        assert_well_formed_error(error)
