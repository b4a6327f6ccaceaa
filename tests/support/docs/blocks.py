"""Every block of code on the pages that people read, and what is done with it.

How a block is written says what is done with it:

- ``sh``: each line is run, in a copy of the project's maps and scenarios (see `sandbox`);
- ``bat``: says for Windows what the ``sh`` block below it says, and is compared with that;
- ``python``: run in order, all blocks of a page with the same names; with ``>>>`` as doctest does;
- ``yaml``: read strictly and checked, whole files and parts of them;
- ``yaml file=NAME``: likewise, and written to that file for the commands below it;
- ``yaml options``: added to the options of the what-if that `new` wrote on the same page, and read there;
- ``yaml wrong``: is refused;
- ``text output``: compared with all that the block before it printed to stdout; ``text output part``: each of
  its lines is among the lines printed, in this order; ``results=N`` is explained in `quoted_outputs`;
- ``sh fails``: all its commands end with exit code 2; their messages count as what was printed;
- a directive (``{toctree}``, ``{eval-rst}``) is Sphinx's own.

Whatever else stands in a block is listed in `DISPLAYED` with the reason.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from markdown_it import MarkdownIt

from tests.conftest import ROOT

DISPLAYED = {
    (
        "README.md",
        "Lunch-hour relief",
    ): "tests/docs/test_readme.py compares it, whole, with what `make run` prints",
    (
        "docs/reference/journey-map.md",
        "map.yaml:31:21",
    ): "tests/docs/test_journey_map.py makes these mistakes",
    ("docs/reference/cli.md", "xes "): "tests/docs/test_journey_map.py: the page is made from the program",
    ("docs/how-to/cluster.md", ""): "tests/docs/test_cluster_page.py runs all of it on a cluster",
    ("docs/how-to/selection.md", "eta = "): "a formula; tests/unit/search/test_selection.py holds it",
    ("docs/how-to/selection.md", "W(r) = "): "a formula; tests/unit/search/test_selection.py holds it",
    (
        "docs/reference/records.md",
        "tickets:",
    ): "tests/unit/tables/test_systems.py reads a log with such names",
    ("docs/how-to/every-month.md", ""): "tests/docs/test_month_page.py lives through the month",
    ("docs/zh/every-month.md", ""): "likewise",
    (
        "docs/how-to/sensitivity.md",
        "The share served",
    ): "tests/docs/test_search_pages.py compares it with the program's answer",
}
"""Blocks that only show something, by page and beginning, each with who looks after it."""

NOT_RUN = {
    "git clone": "it needs an address",
    "python3 -m venv": "the tests run in an environment that is there",
    ". .venv/bin/activate": "likewise",
    "pip install .": "it would change what the tests run in",
    "pip install '.[notebooks]'": "likewise",
    "jupyter lab": "it opens a browser; tests/docs/test_notebooks.py runs every notebook",
    "journeysim demo": "it opens a browser; tests/cli/test_demo.py does without",
    "journeysim fit calls.parquet --until 1999": "its records are not shipped; the map that it wrote is",
    "journeysim validate before-march.yaml": "neither are those of single months",
}
"""Commands that are not run, by their beginning after `.venv/bin/`, each with the reason."""


@dataclass(frozen=True)
class Block:
    """A block of code.

    Parameters
    ----------
    page : path from the root of the project.
    line : of the page on which it begins, from 1.
    language, marks : first word and further words of what stands behind the fence.
    text : what it holds.
    """

    page: str
    line: int
    language: str
    marks: tuple[str, ...]
    text: str

    @property
    def place(self) -> str:
        """Where it is, as a person finds it."""
        return f"{self.page}:{self.line}"

    @property
    def is_output(self) -> bool:
        """It shows what the block before it prints."""
        return self.language == "text" and "output" in self.marks

    @property
    def written_to(self) -> str | None:
        """File that it is written to."""
        return next((mark.removeprefix("file=") for mark in self.marks if mark.startswith("file=")), None)


def pages() -> list[Path]:
    """Every page that people read."""
    found = [*ROOT.glob("README*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("journeys/**/README.md")]
    return sorted(found, key=str)


def blocks(page: Path) -> list[Block]:
    """Every block of a page, fenced or indented, in order; directives of Sphinx left out."""
    found = []
    for token in MarkdownIt().enable("table").parse(page.read_text(encoding="utf-8")):
        if token.type in {"fence", "code_block"} and token.map and not token.info.startswith("{"):
            language, *marks = token.info.split() or [""]
            name = page.relative_to(ROOT).as_posix()
            found.append(Block(name, token.map[0] + 1, language, tuple(marks), token.content))
    return found


def displayed(block: Block) -> tuple[str, str] | None:
    """Key in `DISPLAYED` of a block that only shows something."""
    keys = [key for key in DISPLAYED if key[0] == block.page and block.text.startswith(key[1])]
    return keys[0] if keys else None


def commands(block: Block) -> list[str]:
    """Lines of a block of commands, continued lines joined, comments left out."""
    lines = block.text.replace("\\\n", " ").splitlines()
    return [line.strip() for line in lines if line.strip() and not line.lstrip().startswith("#")]
