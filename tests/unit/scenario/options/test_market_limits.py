"""Limits on a market's programmes, events and generated ties."""

from __future__ import annotations

import pytest

import journeysim
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.options import markets
from journeysim.scenario.resolved import format_saved_scenario

ENTRIES = {"programmes": {"churn_factor": 0.9}, "events": {"date": "2027-01-10", "story": "bad", "reach": 5}}


def load(changes=None, **market):
    journey = journeysim.load_journey("four-tellers").patched({"segments.customer.margin_per_year": 500})
    options = {"Today": {}} | ({"More": changes} if changes else {})
    return journeysim.what_if(journey, options, start_date="2027-01-04", market={"customers": 400} | market)


@pytest.mark.slow
@pytest.mark.parametrize("key", ENTRIES)
def test_entries_are_limited_in_every_option_but_not_in_saved_runs(key, monkeypatch, tmp_path):
    three = {f"No {number}": ENTRIES[key] for number in range(3)}
    saved = format_saved_scenario(load(**{key: three}).settings)
    monkeypatch.setattr(markets, "MAX_PROGRAMMES_OR_EVENTS", 3)
    load(**{key: three})
    with pytest.raises(journeysim.InputError, match=f"{key} can have at most 3 entries, found 4"):
        load({f"market.{key}.Fourth": ENTRIES[key]}, **{key: three})
    monkeypatch.setattr(markets, "MAX_PROGRAMMES_OR_EVENTS", 2)
    with pytest.raises(journeysim.InputError, match="at most 2 entries"):
        load(**{key: three})
    assert len(getattr(parse_scenario(saved, "s.yaml", tmp_path).baseline_option.market, key)) == 3


@pytest.mark.parametrize(
    ("family", "keys"), [("small_world", {"rewire": 0.25}), ("scale_free", {}), ("blocks", {"within": 0.5})]
)
def test_total_ties_are_limited_and_the_hint_works(family, keys):
    market = {"customers": 1_500_000, "rivals": {"Other": {"share": 0.5}}}
    with pytest.raises(journeysim.InputError, match=r"1,500,000,000 ties .* at most 666 ties per person"):
        load(network={family: {"ties": 1000} | keys}, **market)
    assert load(network={family: {"ties": 666} | keys}, **market).baseline_option.market.people == 3_000_000
