"""Amounts under ``add``, percentages for shares, and yes or no for flags."""

import numpy as np
import pytest
from tests.support.small_branch import SMALL_MAP, small_scenario

import journeysim
from journeysim.errors import InputError
from journeysim.journey.load import parse_journey
from journeysim.journey.yaml.document import get_nested
from journeysim.market.parameters.presets import load_behaviour
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.resolved import format_saved_scenario

MEAN = "touchpoints.counter.service_time.gamma.mean"
FAILURES = "touchpoints.counter.failure_rate"


@pytest.mark.parametrize(
    ("option", "path", "value"),
    [
        ("add: {staff.tellers.count: 1}", "staff.tellers.count", 4),
        ("add: {staff.tellers.count: +1}", "staff.tellers.count", 4),
        ("add: {staff.tellers.count: -1}", "staff.tellers.count", 2),
        ("add: {staff.tellers.count: 0}", "staff.tellers.count", 3),
        ("add: {staff: {tellers: {count: 2}}}", "staff.tellers.count", 5),
        ("add: {staff.tellers.count: {mon: 1}}", "staff.tellers.more.mon", 1),
        ("add: {staff.tellers.count: 1}, set: {staff.tellers.count: 7}", "staff.tellers.count", 8),
        (f"add: {{{FAILURES}: 0.1}}, set: {{{FAILURES}: 20%}}", FAILURES, 0.3),
        (f"add: {{{FAILURES}: -50%}}, set: {{{FAILURES}: 20%}}", FAILURES, 0.1),
        ("add: {arrivals.per_hour: -2.5}", "arrivals.per_hour", 37.5),
        ("add: {arrivals.per_hour: 10%}", "arrivals.per_hour", 44),
        ("add: {arrivals.volume_factor: -0.2}", "arrivals.volume_factor", 0.8),
        ("add: {touchpoints.counter.service_time.gamma.mean: 30 s}", MEAN, "4.5 min"),
        ("add: {touchpoints.counter.service_time.gamma.mean: -1 min}", MEAN, "3 min"),
    ],
)
def test_an_amount_is_added_also_in_the_saved_scenario(option, path, value):
    scenario = parse_scenario(small_scenario(f"options: {{Today: {{}}, More: {{{option}}}}}"))
    for each in (scenario, parse_scenario(format_saved_scenario(scenario.settings))):
        assert get_nested(each.options[1].journey.document.data, path.split(".")) == value


def test_an_amount_is_added_to_a_schedule_that_an_extended_scenario_sets(tmp_path):
    (tmp_path / "parent.yaml").write_text(small_scenario("set: {arrivals.per_hour: {09:00: 8, 09:30: 16}}"))
    (tmp_path / "heir.yaml").write_text(
        "{scenario: Heir, extends: parent.yaml, add: {arrivals.per_hour: -1}}"
    )
    scenario = journeysim.load_scenario(tmp_path / "heir.yaml")
    for each in (scenario, parse_scenario(format_saved_scenario(scenario.settings))):
        rates = each.baseline_option.journey.document.data["arrivals"]["per_hour"]
        assert list(rates.values()) == [7, 15]


def test_adding_to_an_inherited_schedule_leaves_the_other_changes_to_be_replaced(tmp_path):
    shared = "set: {arrivals.per_hour: {09:00: 8, 09:30: 16}, staff.tellers.count: '+1'}"
    (tmp_path / "a.yaml").write_text(small_scenario(shared))
    (tmp_path / "b.yaml").write_text("{scenario: B, extends: a.yaml, add: {arrivals.per_hour: 2}}")
    (tmp_path / "c.yaml").write_text(
        "{scenario: C, extends: b.yaml,"
        " set: {staff.tellers.count: '+2', arrivals.per_hour: {09:00: 1, 09:30: 2}}}"
    )
    first, last = (
        journeysim.load_scenario(tmp_path / name).baseline_option.journey.document.data
        for name in ("a.yaml", "c.yaml")
    )
    assert last["staff"]["tellers"]["count"] == first["staff"]["tellers"]["count"] + 1
    assert list(last["arrivals"]["per_hour"].values()) == [3, 4]


def test_amounts_work_for_all_options_in_variants_and_in_python():
    scenario = parse_scenario(
        small_scenario("add: {staff.tellers.count: 1}\nvariants: {A: {}, B: {add: {arrivals.per_hour: 2}}}")
    )
    assert scenario.variants[1].scenario.baseline_option.journey.arrivals.per_hour == 42
    journey, more = scenario.baseline_option.journey, {"add": {"staff.tellers.count": np.int64(1)}}
    assert journey.staff["tellers"].count == 4
    assert journey.patched(more).staff["tellers"].count == 5
    assert (
        journeysim.what_if(journey, {"Today": {}, "More": more}).options[1].journey.staff["tellers"].count
        == 5
    )


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ("add: {staff.tellers.count: many}", "a number, a duration or a percentage is required"),
        ("add: {staff.tellers.count: 1 min}", "there is no duration to add to"),
        ("add: {queues.line.capacity: 1}", "there is no number to add to"),
        ("add: {arrivals.per_hour: -50}", "a number of 0 or more is required"),
        ("add: {arrivals.per_hour: 1}\nset: {arrivals.per_hour: +1}", "under both set and add"),
        ("add: {arrivals.per_hour: 1}\nset: {arrivals.per_hour: 20%}", "a number is required"),
        (f"add: {{{FAILURES}: -0.3}}\nset: {{{FAILURES}: 20%}}", "0 or more is required, found -0.1"),
    ],
)
def test_an_amount_that_cannot_be_added_is_an_error(changes, message):
    with pytest.raises(InputError, match=message):
        parse_scenario(small_scenario(changes))


def test_a_percentage_is_the_same_number_as_its_decimal():
    def parse(whole, part):
        keys = f"failure_rate: {part}, next: [{{to: leave, probability: {whole}}}], action: 50%, stage:"
        return parse_journey(SMALL_MAP.replace("share: 1", f"share: {whole}").replace("stage:", keys))

    percent, decimal = parse("100%", "5.7%"), parse(1, 0.057)
    assert percent.document.data == decimal.document.data
    assert percent.touchpoints["counter"].action == "50%"
    assert (
        percent.patched({"touchpoints.counter.failure_rate": "20%"}).touchpoints["counter"].failure_rate
        == 0.2
    )
    with pytest.raises(InputError, match="a number is required"):
        percent.patched({"arrivals.per_hour": "20%"})


def test_percentages_in_a_behaviour_must_still_sum_to_one():
    with pytest.raises(InputError, match="by_reputation, by_size, by_convenience must sum to 1"):
        load_behaviour({"set": {"choosing.by_size": "90%"}})


def test_yes_and_no_are_flags():
    rest = "set: {touchpoints.counter.moment_of_truth: yes}\n"
    rest += "options: {A: {compare_only: No}, B: {compare_only: yes}}"
    options = parse_scenario(small_scenario(rest)).options
    assert [option.compare_only for option in options] == [False, True]
    assert options[0].journey.touchpoints["counter"].moment_of_truth is True


@pytest.mark.parametrize("churn", ["0.1", "10%", "{regular: 10%}"])
def test_churn_can_be_one_number(churn):
    scenario = parse_scenario(small_scenario(f"market: {{customers: 900, churn_per_year: {churn}}}"))
    assert scenario.baseline_option.market.churn_per_year == {"regular": 0.1}
