"""The classes in runs and scenarios that 1.1.0 pickled are still found where the pickles look for them."""

import importlib
from pathlib import Path

import pytest

_LINES = Path(__file__).with_name("pickled-1.1.0.txt").read_text(encoding="utf-8").replace("\n    ", " ")
PICKLED = dict(line.split(": ") for line in _LINES.splitlines())


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
@pytest.mark.parametrize("path", PICKLED)
def test_pickled_classes_are_importable_from_their_recorded_module(path):
    module = importlib.import_module(f"journeysim.{path}")
    assert [name for name in PICKLED[path].split() if not isinstance(getattr(module, name, None), type)] == []
