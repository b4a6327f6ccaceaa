"""Tests that the READMEs agree with each other and refer to files that exist."""

from __future__ import annotations

import re
import shlex

import pytest
from PIL import Image
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.docs.blocks import blocks, commands
from tests.support.pages.blank_towns import use_blank_towns


@pytest.mark.parametrize("name", ["README.md", "README.zh.md"])
def test_referenced_files_exist(name: str) -> None:
    text = (ROOT / name).read_text(encoding="utf-8")
    named = re.findall(r"\]\(([^)#:]+)\)|`((?:journeys|scenarios|docs|schemas)/[^`*]*)`", text)
    files = {one or other for one, other in named}
    assert len(files) > 6
    assert [name for name in sorted(files) if not (ROOT / name).exists()] == []


@pytest.mark.parametrize("name", ["docs/how-to/animate.md", "docs/zh/overview.md"])
def test_animation_is_small_and_moves(name):
    page = ROOT / name
    films = re.findall(r"\]\((\S+\.gif)\)", page.read_text(encoding="utf-8"))
    assert films
    for moving in films:
        assert (page.parent / moving).stat().st_size < 1_500_000
        with Image.open(page.parent / moving) as animation:
            assert animation.n_frames > 50


@pytest.mark.slow
@pytest.mark.parametrize("name", ["README.md", pytest.param("README.zh.md", marks=pytest.mark.claims)])
@pytest.mark.rough_npv
def test_commands_in_the_table_work_on_a_shorter_example(name, tmp_path, monkeypatch):
    use_blank_towns(monkeypatch)
    (example,) = [block for block in blocks(ROOT / name) if block.written_to]
    shorter = example.text.replace("4000, months: 12", "1000, months: 1, warm_up_months: 1")
    (tmp_path / example.written_to).write_text(f"{shorter}replications: 2\n", encoding="utf-8")
    lines = re.findall(r"\| `journeysim (.+)` \|", (ROOT / name).read_text(encoding="utf-8"))
    assert lines
    quick = {"run": ("--replications", "2", "--jobs", "1"), "teach": ("-o", "lesson.html"), "fit": ()}
    for words in map(shlex.split, lines):
        done = journeysim(*words, *quick[words[0]], folder=tmp_path)
        assert done.returncode == 0, done.stderr
    assert {".png", ".html"} <= {path.suffix for path in tmp_path.iterdir()}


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
