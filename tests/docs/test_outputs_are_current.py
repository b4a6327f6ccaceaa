"""Tests that notebooks and quoted outputs are stamped with the current `RESULTS` version."""

from __future__ import annotations

import json

import pytest
from tests.conftest import ROOT
from tests.support.docs import quoted_outputs
from tests.support.docs.blocks import Block, blocks, pages
from tests.support.docs.quoted_outputs import CURRENT, check_output

from journeysim.scenario import RESULTS


@pytest.mark.parametrize("path", sorted(ROOT.glob("notebooks/*.ipynb")), ids=lambda path: path.stem)
def test_notebook_was_executed_with_the_current_results(path):
    metadata = json.loads(path.read_text(encoding="utf-8"))["metadata"]
    assert metadata.get("journeysim") == {"results": RESULTS}, "run: make outputs"


def test_quoted_outputs_were_produced_with_the_current_results():
    quoted = [block for page in pages() for block in blocks(page) if block.is_output]
    assert len(quoted) > 15
    assert [block.place for block in quoted if CURRENT not in block.marks] == [], "run: make outputs"


def test_regenerating_an_excerpt_updates_its_numbers_and_stamp(tmp_path, monkeypatch):
    page = tmp_path / "page.md"
    page.write_text("Text\n\n```text output part results=1\nToday  87\n```\n")
    block = Block("page.md", 3, "text", ("output", "part", "results=1"), "Today  87\n")
    printed = "Title\nToday   9\nMore\n"
    monkeypatch.setattr(quoted_outputs, "ROOT", tmp_path)
    monkeypatch.delenv("JOURNEYSIM_RENEW_OUTPUTS", raising=False)
    with pytest.raises(AssertionError, match="not printed"):
        check_output(block, printed)
    monkeypatch.setenv("JOURNEYSIM_RENEW_OUTPUTS", "1")
    check_output(block, printed)
    assert page.read_text() == f"Text\n\n```text output part {CURRENT}\nToday   9\n```\n"


def test_upgrade_page_gives_the_current_results_version():
    assert f"is currently {RESULTS}." in (ROOT / "docs/reference/results.md").read_text(encoding="utf-8")
