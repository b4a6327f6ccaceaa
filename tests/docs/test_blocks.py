"""Tests that every code block in the docs is run, validated, or listed as exempt with a reason."""

from __future__ import annotations

import contextlib
import doctest
import functools
import io
import re
import shlex
import subprocess
import sys
from itertools import zip_longest
from pathlib import Path
from typing import Any

import pytest
from tests.conftest import ROOT
from tests.support.docs import python_guide
from tests.support.docs.blocks import DISPLAYED, NOT_RUN, Block, blocks, commands, displayed, pages
from tests.support.docs.quoted_outputs import check_output
from tests.support.docs.sandbox import SMALLER_FILES, Sandbox
from tests.support.shortcuts import repeat_last_reported_month, shorten_roster_search

from journeysim import examples
from journeysim.errors import InputError
from journeysim.journey.load import load_journey, parse_journey
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.reader import parse_document
from journeysim.scenario.loading.scenario_loader import ALL_BRANCHES, parse_scenario
from journeysim.scenario.scenario import ScenarioFile
from journeysim.teach import parse_lesson

PAGES = {page.relative_to(ROOT).as_posix(): blocks(page) for page in pages()}
ALL_BLOCKS = [block for page in PAGES.values() for block in page]

README_SMALLER = (('.yaml")', '.yaml", replications=2, months=1, set={"market.warm_up_months": 1})'),)
PYTHON_SMALLER = {
    "README.md": README_SMALLER,
    "README.zh.md": README_SMALLER,
    "docs/figures.md": (
        ('"market.customers=4000", "market.months=6"', '"market.customers=600"'),
        ("replications=10", "replications=2"),
        ('"customers": 700', '"customers": 700, "months": 6, "warm_up_months": 1'),
    ),
    # Not smaller: the page quotes outputs, so it must not get the sandbox's quieter copy of this map.
    "docs/how-to/custom-rules.md": (('"city-branch"', repr(str(ROOT / "journeys" / "city-branch.yaml"))),),
    python_guide.PAGE: python_guide.REPLACEMENTS,
}
"""Replacements that make a page's Python examples faster to run."""

SHORTCUTS = {
    "docs/how-to/roster.md": shorten_roster_search,
    "docs/zh/own-branch.md": shorten_roster_search,
}
"""Patches that skip work on results that a page does not quote."""

QUOTING_SHORT_MARKETS = {"docs/how-to/search.md"}
"""Markets of up to six months are scaled-down ones and get a rough NPV. These pages quote such an NPV."""

BEFORE_A_RELEASE = {"docs/reference/cli.md", "docs/zh/roster.md"}
"""Pages whose examples take about a minute."""


@pytest.fixture(scope="session")
def sandbox(tmp_path_factory: pytest.TempPathFactory) -> Sandbox:
    return Sandbox(tmp_path_factory.mktemp("project"))


@pytest.mark.slow
@pytest.mark.parametrize(
    "page",
    [
        pytest.param(name, marks=[pytest.mark.claims] * (name in BEFORE_A_RELEASE))
        for name, found in PAGES.items()
        if any(displayed(block) is None for block in found)
    ],
)
@pytest.mark.filterwarnings("ignore:Starting with pandas version 4.0::lifelines.*")
@pytest.mark.filterwarnings("ignore:datetime.datetime.utcnow::lifelines.*")
@pytest.mark.usefixtures("with_reuse")
def test_blocks_of_a_page_run_in_order(page: str, sandbox: Sandbox) -> None:
    shortcut = SHORTCUTS.get(page, contextlib.nullcontext)
    names: dict[str, Any] = {"__name__": page}
    printed = ""
    short_months = 0 if page in QUOTING_SHORT_MARKETS else 6
    with sandbox.entered(page), shortcut(), repeat_last_reported_month(short_months):
        for block, following in zip_longest(PAGES[page], PAGES[page][1:]):
            if displayed(block):
                continue
            if block.is_output:
                check_output(block, printed)
            elif block.language == "sh":
                printed = run_commands(block, sandbox, is_quoted=bool(following and following.is_output))
            elif block.language == "bat":
                assert commands(block) == translate_for_windows(following), block.place
            elif block.language == "python":
                printed = run_python(block, names)
            elif block.language == "yaml":
                check_yaml(block)
            elif block.written_to:
                Path(block.written_to).write_text(block.text, encoding="utf-8")
            else:
                pytest.fail(f"{block.place}: declare this block in tests/support/docs/blocks.py")


def run_commands(block: Block, sandbox: Sandbox, *, is_quoted: bool) -> str:
    printed = ""
    for line in commands(block):
        words = shlex.split(line, comments=True)
        if words[0] == "make":
            check_make(block, words[1:])
        elif not_run(line) is None:
            assert words[0] in {"journeysim", ".venv/bin/journeysim", "python"}, f"{block.place}: {line}"
            is_tool = words[0] == "python"
            done = run_tool(words[1:]) if is_tool else sandbox.journeysim(line, is_quoted=is_quoted)
            expected = 2 if "fails" in block.marks else 0
            assert done.returncode == expected, f"{block.place}: {line}\n{done.stdout}{done.stderr}"
            assert done.stdout.strip() or done.stderr.strip(), f"{block.place}: {line}"
            printed += done.stdout + (done.stderr if expected else "")
    return printed


def translate_for_windows(block: Block | None) -> list[str]:
    """Return the commands of a shell block, translated for the Windows command prompt."""
    assert block
    assert block.language == "sh", block.place
    windows = {"python3 -m": "py -m", ". .venv/bin/activate": r".venv\Scripts\activate"}
    return [
        functools.reduce(lambda text, word: text.replace(*word), windows.items(), line)
        for line in commands(block)
    ]


def run_tool(words: list[str]) -> subprocess.CompletedProcess[str]:
    """Run a script from tools/ on the files in the sandbox."""
    program, *arguments = words
    return subprocess.run([sys.executable, ROOT / program, *arguments], capture_output=True, text=True)


def not_run(line: str) -> str | None:
    """Return the `NOT_RUN` key that matches a command, or None."""
    return next((start for start in NOT_RUN if line.removeprefix(".venv/bin/").startswith(start)), None)


def check_make(block: Block, words: list[str]) -> None:
    targets = re.findall(r"^([a-z-]+):.*## ", (ROOT / "Makefile").read_text(encoding="utf-8"), re.MULTILINE)
    for word in words:
        assert word in targets or re.match(r"(ARGS|PYTHON|WORKERS)=", word), f"{block.place}: make {word}"


def run_python(block: Block, names: dict[str, Any]) -> str:
    if block.text.startswith(">>>"):
        example = doctest.DocTestParser().get_doctest(block.text, names, block.place, block.page, block.line)
        runner = doctest.DocTestRunner()
        output = io.StringIO()
        assert runner.run(example, out=output.write, clear_globs=False).failed == 0, output.getvalue()
        names.update(example.globs)
        return ""
    code = block.text
    for old, new in PYTHON_SMALLER.get(block.page, ()):
        code = code.replace(old, new)
    out = io.StringIO()
    with contextlib.redirect_stdout(out):
        exec(compile("\n" * block.line + code, block.page, "exec"), names)
    return out.getvalue()


def find_branch_folder(page: str) -> str:
    """Return the folder that a page creates with `journeysim new`."""
    lines = [shlex.split(line) for block in PAGES[page] if block.language == "sh" for line in commands(block)]
    return next(words[2] for words in lines if words[:2] == ["journeysim", "new"])


def check_yaml(block: Block) -> None:
    """Validate a YAML block, filling in the missing keys if the block is only a fragment."""
    if target := block.written_to:
        Path(target).parent.mkdir(exist_ok=True)
        Path(target).write_text(block.text, encoding="utf-8")
    if "options" in block.marks:
        what_if = Path(find_branch_folder(block.page)) / "what-if.yaml"
        what_if.write_text(what_if.read_text(encoding="utf-8") + block.text, encoding="utf-8")
        # The options accumulate, so the last block validates them all.
        if block == [each for each in PAGES[block.page] if "options" in each.marks][-1]:
            parse_scenario(what_if.read_text(encoding="utf-8"), block.page, what_if.parent)
        return
    if "wrong" in block.marks:
        with pytest.raises(InputError):
            parse_journey(block.text, block.place)
        return
    named = re.fullmatch(r"# yaml-language-server: \$schema=(?:\.\./schemas/)?(\S+)\n", block.text)
    if named:
        assert (ROOT / "schemas" / named[1]).is_file(), block.place
        return
    found = parse_document(block.text, block.place).data
    folder = Path(target).parent if target else examples.SHIPPED_DIR / "scenarios"
    if "lesson" in found:
        parse_lesson(parse_document(block.text, block.place, folder))
    elif found.get("journey") == ALL_BRANCHES:
        ScenarioFile.model_validate(found)
    elif "scenario" in found:
        parse_scenario(block.text, block.place, folder)
    elif "touchpoints" in found:
        journey = load_journey(target) if target else parse_journey(block.text, block.place, folder)
        # A standalone example map must have no warnings. A saved one can have some, or be a sketch.
        assert target or journey.warnings == ()
    elif found.keys() <= {field.alias or name for name, field in ScenarioFile.model_fields.items()}:
        ScenarioFile.model_validate({"scenario": "Part", "journey": "map.yaml", **found})
    else:
        whole = parse_document(Path("../small/map.yaml").read_text(encoding="utf-8"), "small").data
        Journey.model_validate({**whole, **found})


def test_all_page_kinds_and_block_languages_are_present() -> None:
    assert {name.split("/")[1] for name in PAGES if name.count("/") == 2 and name.startswith("docs/")} >= {
        "explanation",
        "how-to",
        "reference",
        "tutorial",
    }
    assert {block.language for block in ALL_BLOCKS} == {"sh", "bat", "python", "yaml", "text"}


def test_all_code_blocks_are_fenced() -> None:
    assert [block.place for block in ALL_BLOCKS if not block.language] == []


def test_display_only_blocks_and_their_tests_exist() -> None:
    assert {displayed(block) for block in ALL_BLOCKS} - {None} == set(DISPLAYED)
    named = re.findall(r"tests/\S+\.py", " ".join([*DISPLAYED.values(), *NOT_RUN.values()]))
    assert [name for name in named if not (ROOT / name).is_file()] == []


def test_skipped_commands_appear_in_the_docs_and_their_scripts_exist() -> None:
    lines = [line for block in ALL_BLOCKS if block.language == "sh" for line in commands(block)]
    assert {not_run(line) for line in lines} - {None} == set(NOT_RUN)
    for name in re.findall(r"(?:python|sh) (tools/\S+)", "\n".join(NOT_RUN)):
        assert (ROOT / name).is_file()


def test_speed_up_replacements_still_match() -> None:
    for page, replacements in PYTHON_SMALLER.items():
        code = "".join(block.text for block in PAGES[page] if block.language == "python")
        assert [old for old, _ in replacements if old not in code] == [], page
    for pattern, rules in SMALLER_FILES.items():
        text = "\n".join(path.read_text(encoding="utf-8") for path in ROOT.glob(pattern))
        assert [old for old, _ in rules if not re.search(old, text, re.MULTILINE)] == [], pattern
    assert PAGES.keys() >= BEFORE_A_RELEASE | SHORTCUTS.keys()
