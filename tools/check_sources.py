"""Check what ruff and mypy do not: dense functions, reads by polars, the C code and the pages' scripts.

Run by ``make check``. The files in ``lint/older-files.txt`` are exempt from compiler warnings and ESLint,
except that no shared script may use a name that a page defines. ESLint is installed by npm into
``build/lint``, and is skipped with a notice without node and npm.
"""

from __future__ import annotations

import ast
import fcntl
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from radon.visitors import ComplexityVisitor

from journeysim.compiled.build import find_compilers

ROOT = Path(__file__).resolve().parents[1]
SETTINGS = ROOT / "tools/lint"
ESLINT_HOME = ROOT / "build/lint"
MAX_COMPLEXITY = 30
LITERAL_READERS = "utils/polars_files.py"
POLARS_READER = re.compile(r"(?:pl|polars)\.(?:read|scan)_\w+")
IN_MEMORY_READS = {("utils/files.py", "read_parquet_metadata"), ("answer/records/replaying.py", "scan_ipc")}
"""The modules that may use one other reader of polars, because they give it no path."""


def list_older_files(source: Path) -> set[Path]:
    """Return the C and JavaScript files that predate their checks."""
    lines = (SETTINGS / "older-files.txt").read_text(encoding="utf-8").splitlines()
    return {source / line for line in lines if not line.startswith("#")}


def iter_functions(node: ast.AST) -> Iterator[ast.FunctionDef]:
    """Yield the functions and methods at any depth."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.FunctionDef):
            yield child
        if not isinstance(child, ast.expr):
            yield from iter_functions(child)


def find_dense_functions(source: Path) -> Iterator[str]:
    """Yield a message for each function whose complexity, as Radon counts it, exceeds the limit."""
    for path in sorted(source.rglob("*.py")):
        for node in iter_functions(ast.parse(path.read_bytes())):
            complexity = ComplexityVisitor.from_ast(node).functions[0].complexity
            if complexity > MAX_COMPLEXITY:
                problem = f"{node.name} has complexity {complexity}, over {MAX_COMPLEXITY}"
                yield f"{path}:{node.lineno}: {problem}; split it into named stages"


def find_unguarded_reads(source: Path) -> Iterator[str]:
    """Yield a message for each direct use of a reader of polars, which would take a path for a pattern."""
    for path in sorted({*source.rglob("*.py")} - {source / LITERAL_READERS}):
        module = path.relative_to(source).as_posix()
        for node in ast.walk(ast.parse(path.read_bytes())):
            if not (isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name)):
                continue
            if POLARS_READER.fullmatch(ast.unparse(node)) and (module, node.attr) not in IN_MEMORY_READS:
                yield f"{path}:{node.lineno}: {node.attr} expands patterns in a path; use {LITERAL_READERS}"


def find_c_warnings(source: Path) -> Iterator[str]:
    """Yield the compiler's warnings about the newer C files, including headers."""
    # -fsyntax-only would miss unused functions and cases that fall through.
    command = [*find_compilers()[0], "-std=c11", "-Wall", "-Wextra", "-c", *map(str, source.rglob("*.c"))]
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(
            command, cwd=folder, env=os.environ | {"LC_ALL": "C"}, capture_output=True, text=True, check=False
        )
    if done.returncode:
        yield done.stderr
    older = list_older_files(source)
    for warning in re.finditer(r"^(.+?):\d+:\d+: warning: .*", done.stderr, re.MULTILINE):
        if Path(warning[1]).resolve() not in older:
            yield warning[0]


def install_eslint() -> None:
    """Install the locked version of ESLint, unless it is installed already."""
    shutil.copytree(SETTINGS, ESLINT_HOME, dirs_exist_ok=True)
    lock, installed = (SETTINGS / "package-lock.json").read_bytes(), ESLINT_HOME / "node_modules/installed"
    if not installed.exists() or installed.read_bytes() != lock:
        command = ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"]
        subprocess.run(command, cwd=ESLINT_HOME, check=True)
        installed.write_bytes(lock)


def group_scripts(source: Path) -> dict[str, set[Path]]:
    """Return, for each folder of scripts and for the journey's player, all the scripts that it may use."""
    shared = {*source.glob("pages/assets/*.js")}
    player = {path for path in source.glob("animation/page/*.js") if path.name != "animation.js"}
    groups = {"player": shared | player, "teach": shared | player}
    for path in source.rglob("*.js"):
        groups.setdefault(path.relative_to(source).parts[0], shared.copy()).add(path)
    return groups


def find_script_problems(source: Path) -> Iterator[str]:
    """Yield ESLint's messages about the newer scripts, and the undefined names in shared ones."""
    with Path(__file__).open("rb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # `make check` and the tests can run at the same time
        install_eslint()
    origins: dict[str, list[tuple[Path, int]]] = {}  # by group, the file and number of each line
    with tempfile.TemporaryDirectory(dir=ESLINT_HOME) as folder:
        for group, paths in group_scripts(source).items():
            lines = {
                (path, number): line
                for path in sorted(paths)
                for number, line in enumerate(path.read_bytes().splitlines(), 1)
            }
            Path(folder, f"{group}.js").write_bytes(b"\n".join(lines.values()))
            origins[group] = [*lines]
        command = ["node", "node_modules/eslint/bin/eslint.js", "--format=json", folder]
        done = subprocess.run(command, cwd=ESLINT_HOME, stdout=subprocess.PIPE, check=False)
    if not done.stdout:
        raise SystemExit("check: ESLint did not run")
    older = list_older_files(source)
    for result in json.loads(done.stdout):
        group = Path(result["filePath"]).stem
        for message in result["messages"]:
            path, number = origins[group][message["line"] - 1]
            needs_a_page = group in ("pages", "player") and message["ruleId"] == "no-undef"
            if path not in older or needs_a_page or message.get("fatal"):
                yield f"{path}:{number}: {message['message']}"


def main() -> int:
    """Print all problems, and return the exit code."""
    source = ROOT / "src/journeysim"
    problems = [*find_dense_functions(source), *find_unguarded_reads(source), *find_c_warnings(source)]
    if shutil.which("node") and shutil.which("npm"):
        problems += find_script_problems(source)
    else:
        print("check: ESLint is skipped, because node and npm are not installed")
    for problem in dict.fromkeys(problems):
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
