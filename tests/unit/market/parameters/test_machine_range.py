"""A machine is sampled around an average employee, unless the user has given another range."""

import pytest
import yaml
from tests.conftest import ROOT

import journeysim
from journeysim.market.parameters.presets import PRESETS, load_behaviour, load_preset

PATH, FORMER_RANGE = "encounters.nobody", (0, 0.32)


def get_range(loaded):
    return tuple(loaded.behaviour.parameter_sampling["nobody"][PATH])


@pytest.mark.parametrize("name", PRESETS)
def test_range_is_centred_on_the_single_value(name):
    preset = load_preset(name)
    assert sum(get_range(preset)) / 2 == pytest.approx(preset.behaviour.encounters.nobody)


def test_stored_behaviour_keeps_the_former_range():
    assert get_range(load_behaviour("whole-behaviour.yaml", ROOT / "tests/kept/3")) == FORMER_RANGE


def test_saved_run_keeps_the_former_range():
    run = journeysim.open_run(ROOT / "tests/kept/3/runs/a-second-cashier-a21c0bf7")
    assert get_range(run.scenario.behaviour) == FORMER_RANGE


@pytest.mark.slow
def test_entered_range_survives_a_rerun(tmp_path):
    entered = {"behaviour.parameter_sampling.nobody": {PATH: "0 to 0.32"}}
    journey = {
        "journey": "Desk",
        "arrivals": "1 per hour",
        "touchpoints": {"desk": {"service_time": "5 min"}},
    }
    market = {"customers": 200, "months": 1, "warm_up_months": 1}
    file = tmp_path / "entered.yaml"
    file.write_text(yaml.safe_dump({"scenario": "Own", "journey": journey, "market": market, "set": entered}))
    run = journeysim.run(file, replications=1, jobs=1, progress=None, out=tmp_path)
    assert get_range(run.scenario.behaviour) == FORMER_RANGE
    assert get_range(journeysim.load_scenario(run.folder / "scenario.yaml").behaviour) == FORMER_RANGE
