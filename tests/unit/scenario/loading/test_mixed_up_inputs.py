"""A file of the wrong kind gets one error, and a hint works when it is followed."""

from __future__ import annotations

import re
from importlib import resources

import pytest

import journeysim
from journeysim import InputError
from journeysim.examples import resolve_file
from journeysim.language import lazy_format, translate_lazy, use_language
from journeysim.search import SelectionRule

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
LESSON = resolve_file("bad-month", "lessons")
BEHAVIOUR = resources.files("journeysim") / "market/presets/evidence.yaml"
CLINIC = {
    "journey": "Clinic",
    "words": {"en": {"place": "clinic", "organisation": "trust", "customer": "patient"}},
    "arrivals": "10 per hour",
    "touchpoints": {"desk": {"served_by": "nurses", "service_time": "3 min"}},
}


def load_market(**market):
    return journeysim.load_scenario({"scenario": "S", "journey": CLINIC, "market": market})


@pytest.mark.parametrize(
    ("load", "given", "message"),
    [
        (journeysim.load_journey, "lunch-hour", "found a scenario.*load_scenario"),
        (journeysim.load_journey, {"scenario": "S", "journey": CLINIC}, "found a scenario.*load_scenario"),
        (journeysim.load_journey, BEHAVIOUR, "found a behaviour"),
        (journeysim.load_journey, LESSON, "found a lesson.*journeysim teach"),
        (journeysim.load_scenario, LESSON, "found a lesson.*journeysim teach"),
        (journeysim.load_scenario, {"scenario": "S", "journey": str(BEHAVIOUR)}, "found a behaviour"),
        (journeysim.open_run, LESSON, "not a journeysim run.*specify the folder"),
    ],
)
def test_a_file_of_another_kind_gets_one_error(load, given, message):
    with pytest.raises(InputError, match=message) as caught:
        load(given)
    assert len(caught.value.problems) == 1


def test_a_loaded_scenario_is_no_file():
    scenario = journeysim.load_scenario(CLINIC)
    with pytest.raises(InputError, match=r"found Scenario.*baseline_option\.journey"):
        journeysim.load_journey(scenario)


def test_a_rival_can_open_on_any_day_before_the_date_in_the_hint():
    def load(day):
        return load_market(customers=5000, months=12, rivals={"Old": {"share": 0.4}, "New": {"opens": day}})

    with pytest.raises(InputError, match="use a date before 2028-01-01"):
        load("2028-01-01")
    for day in ("2027-12-22", "2027-12-31"):
        assert load(day).baseline_option.market.banks[-1].opens == 11


def test_the_sustainable_share_in_a_hint_is_sustainable():
    def find_limits(share):
        warnings = load_market(customers=5000, rivals={"Big": {"share": share}}).warnings
        texts = [str(each) for each in warnings if "rival Big shrinks" in str(each)]
        return [float(limit) for text in texts for limit in re.findall(r"up to ([\d.]+) are", text)]

    (limit,) = find_limits(0.9)
    assert find_limits(limit) == []


def test_the_largest_alpha_in_a_hint_is_rounded_down():
    assert "below 0.666 " in SelectionRule(1, alpha=0.6668).faults(3)[0]


def test_own_words_replace_only_nouns():
    scenario = load_market(customers=200)
    (hint,) = (each.hint for each in scenario.warnings if "visitors of one day" in each.hint)
    with use_language(scenario.baseline_option.journey.spoken()):
        assert translate_lazy(lazy_format(hint)).startswith(
            "patients means everybody who belongs to the clinic, not"
        )
