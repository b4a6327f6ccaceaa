"""Every block of code on every page is run or checked; what is not stands in a list with its reason."""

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
from tests.support.docs.blocks import DISPLAYED, NOT_RUN, Block, blocks, commands, displayed, pages
from tests.support.docs.quoted_outputs import check_output
from tests.support.docs.sandbox import SMALLER_FILES, Sandbox

from journeysim import examples
from journeysim.demo import parse_lesson
from journeysim.errors import InputError
from journeysim.journey import Journey, parse_document, parse_journey
from journeysim.scenario.scenario import ScenarioFile
from journeysim.scenario.scenario_loader import ALL_BRANCHES, parse_scenario

PAGES = {page.relative_to(ROOT).as_posix(): blocks(page) for page in pages()}
EVERY = [block for page in PAGES.values() for block in page]

PYTHON_SMALLER = {
    "docs/figures.md": (
        ('"market.customers=4000", "market.months=6"', '"market.customers=600"'),
        ("replications=10", "replications=2"),
    ),
    "docs/how-to/analyst.md": (
        ('"lunch-hour"', '"../small/scenario.yaml"'),
        ("vary=", "replications=2, vary="),
        ("costs=", "replications=2, fresh=2, costs="),
        ("30_000", "30_000, replications=2, fresh=2"),
    ),
}
"""What is replaced in the Python of a page before it is run."""

SLOW = {
    "docs/how-to/what-you-can-ask.md",
    "docs/zh/what-you-can-ask.md",
    "README.zh.md",
    "docs/zh/first-question.md",
    "docs/zh/own-branch.md",
    "docs/zh/own-records.md",
    "docs/zh/roster.md",
    "docs/zh/training.md",
    "docs/figures.md",
    "docs/how-to/analyst.md",
    "docs/how-to/drawing.md",
    "docs/how-to/exports.md",
    "docs/how-to/golden.md",
    "docs/how-to/journeys-of-several-visits.md",
    "docs/how-to/report.md",
    "docs/how-to/roster.md",
    "docs/how-to/selection.md",
    "docs/how-to/sensitivity.md",
    "docs/how-to/stories-and-networks.md",
    "docs/how-to/your-own-branch.md",
    "docs/how-to/your-own-records.md",
    "docs/how-to/own-lesson.md",
    "docs/how-to/trainer.md",
    "docs/tutorial/first-what-if.md",
}
"""Pages that take longer than a few seconds."""
BEFORE_A_RELEASE = {"docs/reference/cli.md"}
"""Pages that take a minute."""


@pytest.fixture(scope="session")
def sandbox(tmp_path_factory: pytest.TempPathFactory) -> Sandbox:
    return Sandbox(tmp_path_factory.mktemp("project"))


@pytest.mark.parametrize(
    "page",
    [
        pytest.param(
            name,
            marks=[pytest.mark.slow] * (name in SLOW) + [pytest.mark.claims] * (name in BEFORE_A_RELEASE),
        )
        for name, found in PAGES.items()
        if any(displayed(block) is None for block in found)
    ],
)
def test_blocks_of_a_page_run_in_order(page: str, sandbox: Sandbox) -> None:
    names: dict[str, Any] = {"__name__": page}
    printed = ""
    with sandbox.entered(page):
        for block, following in zip_longest(PAGES[page], PAGES[page][1:]):
            if displayed(block):
                continue
            if block.is_output:
                check_output(block, printed)
            elif block.language == "sh":
                printed = run_commands(block, sandbox)
            elif block.language == "bat":
                assert commands(block) == for_windows(following), block.place
            elif block.language == "python":
                printed = run_python(block, names)
            elif block.language == "yaml":
                check_yaml(block)
            else:
                pytest.fail(f"{block.place}: say in tests/support/docs/blocks.py what this block is")


def run_commands(block: Block, sandbox: Sandbox) -> str:
    printed = ""
    for line in commands(block):
        words = shlex.split(line, comments=True)
        if words[0] == "make":
            check_make(block, words[1:])
        elif not_run(line) is None:
            assert words[0] in {"journeysim", ".venv/bin/journeysim", "python"}, f"{block.place}: {line}"
            done = run_tool(words[1:]) if words[0] == "python" else sandbox.journeysim(line)
            expected = 2 if "fails" in block.marks else 0
            assert done.returncode == expected, f"{block.place}: {line}\n{done.stdout}{done.stderr}"
            assert done.stdout.strip() or done.stderr.strip(), f"{block.place}: {line}"
            printed += done.stdout + (done.stderr if expected else "")
    return printed


def for_windows(block: Block | None) -> list[str]:
    """Commands of a block as the command prompt of Windows takes them."""
    assert block
    assert block.language == "sh", block.place
    windows = {"python3 -m": "py -m", ". .venv/bin/activate": r".venv\Scripts\activate"}
    return [
        functools.reduce(lambda text, word: text.replace(*word), windows.items(), line)
        for line in commands(block)
    ]


def run_tool(words: list[str]) -> subprocess.CompletedProcess[str]:
    """Run a program of tools/ on the files of the sandbox."""
    program, *arguments = words
    return subprocess.run([sys.executable, ROOT / program, *arguments], capture_output=True, text=True)


def not_run(line: str) -> str | None:
    """Key in NOT_RUN of a command."""
    return next((start for start in NOT_RUN if line.removeprefix(".venv/bin/").startswith(start)), None)


def check_make(block: Block, words: list[str]) -> None:
    targets = re.findall(r"^([a-z-]+):.*## ", (ROOT / "Makefile").read_text(encoding="utf-8"), re.MULTILINE)
    for word in words:
        assert word in targets or re.match(r"(ARGS|PYTHON|WORKERS)=", word), f"{block.place}: make {word}"


def run_python(block: Block, names: dict[str, Any]) -> str:
    if block.text.startswith(">>>"):
        example = doctest.DocTestParser().get_doctest(block.text, names, block.place, block.page, block.line)
        runner = doctest.DocTestRunner()
        said = io.StringIO()
        assert runner.run(example, out=said.write, clear_globs=False).failed == 0, said.getvalue()
        names.update(example.globs)
        return ""
    code = block.text
    for old, new in PYTHON_SMALLER.get(block.page, ()):
        code = code.replace(old, new)
    out = io.StringIO()
    with contextlib.redirect_stdout(out):
        exec(compile("\n" * block.line + code, block.page, "exec"), names)
    return out.getvalue()


def branch_on(page: str) -> str:
    """Folder of the branch that a page lets `journeysim new` write."""
    lines = [shlex.split(line) for block in PAGES[page] if block.language == "sh" for line in commands(block)]
    return next(words[2] for words in lines if words[:2] == ["journeysim", "new"])


def check_yaml(block: Block) -> None:
    """Check a whole map or scenario as the command does; a part of one with what it leaves out filled in."""
    if target := block.written_to:
        Path(target).parent.mkdir(exist_ok=True)
        Path(target).write_text(block.text, encoding="utf-8")
    if "options" in block.marks:
        what_if = Path(branch_on(block.page)) / "what-if.yaml"
        what_if.write_text(what_if.read_text(encoding="utf-8") + block.text, encoding="utf-8")
        parse_scenario(what_if.read_text(encoding="utf-8"), block.place, what_if.parent)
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
        journey = parse_journey(block.text, block.place, folder)
        # What a map on its own shows is without doubts; a page that runs one may speak of them.
        assert target or journey.warnings == ()
    elif found.keys() <= {field.alias or name for name, field in ScenarioFile.model_fields.items()}:
        ScenarioFile.model_validate({"scenario": "Part", "journey": "map.yaml", **found})
    else:
        whole = parse_document(Path("../small/map.yaml").read_text(encoding="utf-8"), "small").data
        Journey.model_validate({**whole, **found})


def test_there_are_pages_of_all_kinds_and_every_language_is_used() -> None:
    assert {name.split("/")[1] for name in PAGES if name.count("/") == 2 and name.startswith("docs/")} >= {
        "explanation",
        "how-to",
        "reference",
        "tutorial",
    }
    assert {block.language for block in EVERY} == {"sh", "bat", "python", "yaml", "text"}


def test_nothing_is_indented_in_place_of_a_fence() -> None:
    assert [block.place for block in EVERY if not block.language] == []


def test_what_is_only_shown_is_there_and_who_looks_after_it_as_well() -> None:
    assert {displayed(block) for block in EVERY} - {None} == set(DISPLAYED)
    named = re.findall(r"tests/\S+\.py", " ".join([*DISPLAYED.values(), *NOT_RUN.values()]))
    assert [name for name in named if not (ROOT / name).is_file()] == []


def test_what_is_not_run_is_on_a_page_and_its_program_there() -> None:
    lines = [line for block in EVERY if block.language == "sh" for line in commands(block)]
    assert {not_run(line) for line in lines} - {None} == set(NOT_RUN)
    for name in re.findall(r"(?:python|sh) (tools/\S+)", "\n".join(NOT_RUN)):
        assert (ROOT / name).is_file()


def test_what_is_made_smaller_is_there() -> None:
    for page, replacements in PYTHON_SMALLER.items():
        code = "".join(block.text for block in PAGES[page] if block.language == "python")
        assert [old for old, _ in replacements if old not in code] == [], page
    for pattern, rules in SMALLER_FILES.items():
        text = "\n".join(path.read_text(encoding="utf-8") for path in ROOT.glob(pattern))
        assert [old for old, _ in rules if not re.search(old, text, re.MULTILINE)] == [], pattern
    assert PAGES.keys() >= SLOW | BEFORE_A_RELEASE
