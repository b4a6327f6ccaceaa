"""What the live page shows of a scenario's own options: the sliders' positions, and no false warnings."""

import pytest
import yaml
from tests.support.pages.explore_page import CASES_MAP, TINY_MAP

from journeysim import load_scenario
from journeysim.explore.option_positions import find_positions
from journeysim.explore.scenarios import load_baseline
from journeysim.explore.sliders import convert_to_changes, list_sliders


def load(text, changes, **more):
    options = {"Today": {}, "Changed": {"set": changes}}
    return load_baseline({"journey": yaml.safe_load(text), "options": options, **more}, None, None)


def find(text, changes):
    baseline = load(text, changes)
    sliders = list_sliders(baseline.scenario.baseline_option, {})
    return find_positions(sliders, *baseline.original.options)


@pytest.mark.parametrize("text", [TINY_MAP, CASES_MAP], ids=["visits", "cases"])
def test_an_option_that_does_what_a_slider_does_moves_that_slider_alone(text):
    today = load(text, {"currency": "EUR"}).scenario.baseline_option
    sliders = list_sliders(today, {})
    for slider in sliders:
        values = {slider.name: slider.values[-1]}
        assert find(text, convert_to_changes(sliders, values, today)) == values


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"arrivals.per_hour": 30}, {"visits": 20}),
        ({"staff.tellers.count": 7}, {"staff.tellers": 7}),
        ({"staff.tellers.time_factor": 0.8}, {"service_time": None}),
        ({"queues.line.extra_wait": "3 min"}, {"extra_wait": None}),
        ({"staff.tellers.count": {"09:00": 2, "10:30": 3}}, {"staff.tellers": None}),
        ({"staff.tellers.cost_per_hour": 25}, {}),
    ],
)
def test_an_option_is_read_however_it_is_written(changes, expected):
    assert find(TINY_MAP, changes) == expected


def test_only_a_misspelt_label_is_warned_of_and_a_copy_has_no_label_of_an_option(tmp_path):
    labels = {"zh": {"names": {"Changed": "改变", "helpers": "帮手", "Chagned": "错字"}}}
    baseline = load(
        TINY_MAP, {"staff.helpers": {"count": 1, "serves": ["line"], "cost_per_hour": 9}}, labels=labels
    )
    assert [each.path for each in baseline.scenario.warnings] == ["labels.zh.names.Chagned"]
    copy = tmp_path / "copy.yaml"
    copy.write_text(baseline.with_option("Changed").format_scenario({}, {}), encoding="utf-8")
    assert [each.path for each in load_scenario(copy).warnings] == ["labels.zh.names.Chagned"]
    assert "帮手" in copy.read_text(encoding="utf-8")
