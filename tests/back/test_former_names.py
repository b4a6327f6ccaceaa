"""Imports that worked with earlier releases still work."""

from __future__ import annotations

import importlib
import inspect
import re
import subprocess
import sys
import warnings
from pathlib import Path

import pytest

from journeysim.former_names import FORMER_NAMES, FormerModuleFinder

_LINES = Path(__file__).with_name("exports-0.4.1.txt").read_text(encoding="utf-8").replace("\n    ", " ")
RELEASED_EXPORTS = {package: names.split() for package, names in re.findall(r"(\w+): (.*)", _LINES)}
"""The ``__all__`` of each top-level package in version 0.4.1."""

GUIDE_IMPORTS = [
    "from journeysim import formulas",
    "import journeysim.branch.formulas; journeysim.branch.formulas.erlang_a",
    "from journeysim.branch import formulas",
    "from journeysim.branch.formulas import erlang_a, erlang_c",
    "from journeysim.experience import condition_factor, encounter_score, perceived_wait_min, wait_score",
    "from journeysim.experiment import Execution, Run, Scenario, load_scenario, open_run, run, what_if",
    "from journeysim.answer.traces import Traces",
    "from journeysim.exploration import Explorer",
    "from journeysim.exploration.sliders import Slider; import journeysim.exploration.results",
    "from journeysim.market import default_behaviour",
    "from journeysim.market.market_metrics import reproduction",
    "from journeysim.market.network import scale_free, small_world",
    "from journeysim.report import draw_journey, export, tornado, write_report",
    "from journeysim.running import Execution",
    "from journeysim.search import SelectionRule, golden, select, sensitivity, spend",
    "from journeysim.search import budget_answer, golden_answer, sensitivity_answer",
]
"""The imports in the guides and notebooks of all releases, except `Luck`, which was renamed."""


@pytest.mark.parametrize("package", RELEASED_EXPORTS)
def test_released_exports_are_importable_and_only_renamed_ones_warn(package):
    module = importlib.import_module(f"journeysim.{package}")
    for name in RELEASED_EXPORTS[package]:
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            assert not inspect.ismodule(getattr(module, name)) or name == "market_loops", name
        is_renamed = not FORMER_NAMES.get(package, {}).get(name, f":{name}").endswith(f":{name}")
        assert [each.category for each in caught] == [DeprecationWarning] * is_renamed, name


@pytest.mark.slow
def test_guide_imports_work_in_a_new_process_without_warnings():
    command = [sys.executable, "-W", "error::DeprecationWarning:__main__", "-c", "\n".join(GUIDE_IMPORTS)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (result.returncode, result.stderr) == (0, "")


def test_deprecation_warning_names_the_replacement_and_the_callers_line():
    with pytest.warns(DeprecationWarning, match=r"use journeysim\.branch\.RandomStreams") as caught:
        from journeysim.branch import Luck
    from journeysim.branch import RandomStreams

    assert Luck is RandomStreams
    assert caught[0].filename == __file__


def test_moved_module_is_the_same_object():
    former = importlib.import_module("journeysim.branch.formulas")
    assert former is importlib.import_module("journeysim.branch.theory.formulas")


def test_unknown_names_and_modules_still_fail():
    with pytest.raises(ImportError):
        from journeysim.branch import fly  # noqa: F401
    with pytest.raises(ModuleNotFoundError):
        importlib.import_module("journeysim.branch.luck")


def test_leftover_folder_does_not_hide_a_former_package(tmp_path):
    (tmp_path / "demo" / "__pycache__").mkdir(parents=True)
    assert FormerModuleFinder().find_spec("journeysim.demo", [str(tmp_path)]).loader is not None
    (tmp_path / "demo" / "__init__.py").touch()
    assert FormerModuleFinder().find_spec("journeysim.demo", [str(tmp_path)]) is None
