"""The commands, flags and Python names that the manual shows exist.

The manual is the public interface. `test_blocks` runs its examples and validates its YAML, and the lists of
keys are generated from the schemas.
"""

import json
import pkgutil
import re

import pytest
import typer
from tests.conftest import ROOT
from tests.support.docs.blocks import pages

from journeysim.cli.app import build_app

COMMAND_LINE = re.compile(r"(?:^|[/!] ?)journeysim ([a-z][a-z-]*)([^|;&\n]*)", re.MULTILINE)
FLAG = re.compile(r"(?<!\S)--[a-z][a-z-]*")
DOTTED_NAME = re.compile(r"(?<![\w./-])journeysim((?:\.\w+)+)")
CALL_IN_MODULE = re.compile(r"(?<![\w./-])((?:report|calibration|formulas|search)\.\w+)\(")
IMPORT = re.compile(r"from journeysim([.\w]*) import ([\w, ]+)")
DASK_FLAGS = {"--host", "--memory-limit", "--protocol"}


def read_code(markdown):
    """Return the code blocks and spans of a page, without its quoted outputs."""
    fence = re.compile(r"^ *```(\w*)[^\n]*\n(.*?)^ *```", re.DOTALL | re.MULTILINE)
    blocks = [text for language, text in fence.findall(markdown) if language in ("sh", "python")]
    return blocks + [" ".join(span.split()) for span in re.findall(r"`([^`]+)`", fence.sub("", markdown))]


def read_manual():
    for page in pages():
        if (
            page.name != "results.md" and page.parent.name != "contributing"
        ):  # which name what is gone or private
            yield from ((page.name, code) for code in read_code(page.read_text("utf-8")))
    for notebook in ROOT.glob("notebooks/*.ipynb"):
        for cell in json.loads(notebook.read_text("utf-8"))["cells"]:
            text = "".join(cell["source"])
            codes = [text] if cell["cell_type"] == "code" else read_code(text)
            yield from ((notebook.name, code) for code in codes)


def list_flags():
    """Return the flags of each command, and under "" those of all."""
    group = typer.main.get_group(build_app())
    shared = {"--help", *(flag for parameter in group.params for flag in parameter.opts)}
    flags = {
        name: shared | {flag for parameter in command.params for flag in parameter.opts}
        for name, command in group.commands.items()
    }
    return flags | {"": set().union(*flags.values())}


def exists(path):
    try:
        pkgutil.resolve_name(f"journeysim{path}")
    except AttributeError, ImportError:
        return False
    return True


def check_names(code, flags):
    """Yield each name in a piece of code, and whether it exists."""
    for command, rest in COMMAND_LINE.findall(code):
        yield command, command in flags
        yield from ((f"{command} {flag}", flag in flags.get(command, ())) for flag in FLAG.findall(rest))
    if code.startswith("--") or code.partition(" ")[0] in flags:
        yield from ((flag, flag in flags[""] | DASK_FLAGS) for flag in FLAG.findall(code))
    paths = [*DOTTED_NAME.findall(code), *(f".{call}" for call in CALL_IN_MODULE.findall(code))]
    paths += [
        f"{module}.{name.split()[0]}" for module, names in IMPORT.findall(code) for name in names.split(",")
    ]
    yield from ((f"journeysim{path}", exists(path)) for path in paths)


@pytest.mark.slow
def test_names_in_the_manual_exist():
    flags = list_flags()
    checked = {(page, *result) for page, code in read_manual() for result in check_names(code, flags)}
    assert sorted((page, name) for page, name, is_there in checked if not is_there) == []
    names = {name for _page, name, _is_there in checked}
    assert {
        "roster",
        "run --set",
        "--jobs",
        "journeysim.CascadeModel",
        "journeysim.running.Execution",
    } <= names
