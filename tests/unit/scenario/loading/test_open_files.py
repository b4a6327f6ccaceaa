"""`load_scenario` reads an open file as it reads a path."""

from __future__ import annotations

import io

import pytest

from journeysim import InputError, load_scenario

MAP = "journey: 柜台\narrivals: 5 per day\ntouchpoints: {form: {service_time: 5 min}}\n"
SCENARIO = "scenario: Asked\njourney: map.yaml\noptions: {Today: {}}\n"


@pytest.mark.parametrize("mode", [{"mode": "rb"}, {"encoding": "utf-8"}])
def test_an_open_file_finds_its_map_in_its_own_folder(tmp_path, mode):
    (tmp_path / "map.yaml").write_text(MAP, encoding="utf-8")
    (tmp_path / "asked.yaml").write_text(SCENARIO)
    with (tmp_path / "asked.yaml").open(**mode) as file:
        assert load_scenario(file, seed=3).settings == load_scenario(tmp_path / "asked.yaml", seed=3).settings


def test_a_stream_finds_its_map_in_the_working_directory(tmp_path, monkeypatch):
    (tmp_path / "map.yaml").write_text(MAP, encoding="utf-8")
    monkeypatch.chdir(tmp_path)
    assert load_scenario(io.StringIO(SCENARIO)).baseline_option.journey.name == "柜台"


def test_errors_give_the_line_and_a_closed_file_is_refused():
    stream = io.StringIO(MAP + "colour: red\n")
    with pytest.raises(InputError, match="<scenario>:4:1: colour: unknown key"):
        load_scenario(stream)
    stream.close()
    with pytest.raises(InputError, match="the file cannot be read"):
        load_scenario(stream)
