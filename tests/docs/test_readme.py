"""Tests that the READMEs agree with each other and refer to files that exist."""

from __future__ import annotations

import re

import pytest
from PIL import Image
from tests.conftest import ROOT
from tests.support.docs.blocks import blocks, commands


@pytest.mark.parametrize("name", ["README.md", "README.zh.md"])
def test_referenced_files_exist(name: str) -> None:
    text = (ROOT / name).read_text(encoding="utf-8")
    named = re.findall(r"\]\(([^)#:]+)\)|`((?:journeys|scenarios|docs|schemas)/[^`*]*)`", text)
    files = {one or other for one, other in named}
    assert len(files) > 6
    assert [name for name in sorted(files) if not (ROOT / name).exists()] == []


@pytest.mark.parametrize("name", ["README.md", "README.zh.md", "docs/index.md"])
def test_a_front_page_shows_a_journey_and_a_small_animation(name):
    page = ROOT / name
    still, moving = re.findall(r"!\[.+?\]\((.+?)\)", page.read_text(encoding="utf-8"))[1:3]
    assert "persona" in still
    assert (page.parent / moving).stat().st_size < 1_500_000
    with Image.open(page.parent / moving) as animation:
        assert animation.n_frames > 50


@pytest.mark.parametrize(
    ("english", "chinese"),
    [("README.md", "README.zh.md"), ("docs/tutorial/first-what-if.md", "docs/zh/first-question.md")],
)
def test_chinese_page_has_the_same_sections_and_commands(english, chinese):
    def outline(name):
        headings = re.findall(r"^#+ ", (ROOT / name).read_text(encoding="utf-8"), re.MULTILINE)
        found = blocks(ROOT / name)
        lines = [line.split()[:2] for block in found if block.language == "sh" for line in commands(block)]
        return headings, [block.language for block in found], lines

    assert outline(chinese) == outline(english)
