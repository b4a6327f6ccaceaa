"""Tests that the documentation site builds without warnings, is complete and works offline."""

from __future__ import annotations

import re
import subprocess
import sys
from html.parser import HTMLParser
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from tests.conftest import ROOT

pytestmark = pytest.mark.slow

COMMAND = re.search(r"\$\(BIN\)/sphinx-build (.*)", (ROOT / "Makefile").read_text(encoding="utf-8"))


class PageParser(HTMLParser):
    """Builds the element tree of a generated page, several times as fast as a validating parser."""

    EMPTY = frozenset({"br", "col", "hr", "img", "input", "link", "meta", "source", "wbr"})

    def __init__(self) -> None:
        super().__init__()
        self.tree = ET.TreeBuilder()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tree.start(tag, {name: value or "" for name, value in attrs})
        if tag in self.EMPTY:
            self.tree.end(tag)

    def handle_endtag(self, tag: str) -> None:
        if tag not in self.EMPTY:
            assert self.tree.end(tag).tag == tag, f"unbalanced </{tag}> at {self.getpos()}"

    def handle_data(self, data: str) -> None:
        self.tree.data(data)


def parse_page(path: Path) -> ET.Element:
    parser = PageParser()
    parser.feed(path.read_text(encoding="utf-8"))
    return parser.tree.close()


def build(source: Path, folder: Path) -> subprocess.CompletedProcess[str]:
    """Build the site with the Sphinx options from the Makefile."""
    assert COMMAND
    options = COMMAND[1].replace("build/doctrees docs build/docs", "").split()
    return subprocess.run(
        [
            sys.executable,
            "-m",
            "sphinx",
            *options,
            str(folder / "doctrees"),
            str(source),
            str(folder / "site"),
        ],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )


def test_site_builds_and_is_self_contained(tmp_path: Path) -> None:
    """All checks share one test because the build is slow."""
    done = build(ROOT / "docs", tmp_path)
    assert done.returncode == 0, done.stderr
    site = tmp_path / "site"
    trees = {path.relative_to(site).as_posix(): parse_page(path) for path in sorted(site.rglob("*.html"))}
    every_page_of_docs_is_made(trees)
    nothing_is_fetched_from_a_network(site, trees)
    links_and_files_within_the_site_are_there(site, trees)
    pages_fit_a_phone_and_say_their_language(trees)
    formulas_are_mathml(trees)
    assert "with --save-steps" in "".join(trees["explanation/speed.html"].itertext())


def every_page_of_docs_is_made(trees: dict[str, ET.Element]) -> None:
    pages = {
        path.relative_to(ROOT / "docs").with_suffix(".html").as_posix() for path in ROOT.glob("docs/**/*.md")
    }
    assert pages <= trees.keys()
    assert len(pages) > 15


def nothing_is_fetched_from_a_network(site: Path, trees: dict[str, ET.Element]) -> None:
    for name, tree in trees.items():
        for element in tree.iter():
            for key in ("src", "srcset", "data", "poster"):
                assert "//" not in element.get(key, ""), f"{name}: {element.tag}"
            if element.tag == "link":
                assert "//" not in element.get("href", ""), f"{name}: {element.attrib}"
    for sheet in site.rglob("*.css"):
        remote = re.findall(
            r"(?:url\(|@import)\s*[\"']?(?:https?:)?//[^)]*", sheet.read_text(encoding="utf-8")
        )
        assert remote == [], sheet.name


def links_and_files_within_the_site_are_there(site: Path, trees: dict[str, ET.Element]) -> None:
    missing = []
    for name, tree in trees.items():
        for element in tree.iter():
            target = element.get("href") or element.get("src") or ""
            file = target.split("#")[0].split("?")[0]
            if file and not re.match(r"(https?|mailto|data):", file):
                path = (site / name).parent / file
                if not path.is_file():
                    missing.append(f"{name}: {target}")
    assert missing == []


def pages_fit_a_phone_and_say_their_language(trees: dict[str, ET.Element]) -> None:
    for name, tree in trees.items():
        assert tree.get("lang") == ("zh-CN" if name.startswith("zh/") else "en"), name
        views = [meta.get("content", "") for meta in tree.iter("meta") if meta.get("name") == "viewport"]
        assert any("width=device-width" in view for view in views), name


def formulas_are_mathml(trees: dict[str, ET.Element]) -> None:
    found = [element for tree in trees.values() for element in tree.iter() if element.tag == "math"]
    assert len(found) > 20
    assert all(len(list(element.iter())) > 1 for element in found)
    left = [name for name, tree in trees.items() if re.search(r"\\frac|\\sum|\$\$", "".join(tree.itertext()))]
    assert left == []


def test_orphan_page_broken_link_and_bad_formula_fail_the_build(tmp_path: Path) -> None:
    source = tmp_path / "source"
    source.mkdir()
    for name in ("conf.py", "_extensions", "_static"):
        (source / name).symlink_to(ROOT / "docs" / name)
    (source / "index.md").write_text(
        "# Home\n\n[nowhere](nowhere.md)\n\n$\\notaformula x$\n", encoding="utf-8"
    )
    (source / "lost.md").write_text("# Lost\n", encoding="utf-8")
    done = build(source, tmp_path)
    assert done.returncode != 0
    for fault in ("isn't included in any toctree", "cross-reference target not found", "not a formula"):
        assert fault in done.stderr
