"""The environment decides where the cache between runs is kept."""

from pathlib import Path

import pytest

from journeysim.running.caches import locate_cache_folder


@pytest.mark.parametrize(
    ("variable", "value", "folder"),
    [
        ("JOURNEYSIM_CACHE_DIR", "~/kept", "/home/ann/kept"),
        ("JOURNEYSIM_CACHE_DIR", "kept", "kept"),
        ("XDG_CACHE_HOME", "/kept", "/kept/journeysim/baselines"),
        ("XDG_CACHE_HOME", "~/kept", "/home/ann/kept/journeysim/baselines"),
        ("XDG_CACHE_HOME", "kept", "/home/ann/.cache/journeysim/baselines"),
        ("XDG_CACHE_HOME", "", "/home/ann/.cache/journeysim/baselines"),
    ],
)
def test_cache_folder(monkeypatch, variable, value, folder):
    monkeypatch.setattr("sys.platform", "linux")
    monkeypatch.setenv("HOME", "/home/ann")
    monkeypatch.setenv(variable, value)
    assert locate_cache_folder() == Path(folder)
