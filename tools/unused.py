"""List the statements that are never executed in ordinary use: ``make unused``.

This tool traces the commands in the manual, run on small inputs as in `tests/docs/`. Code that they never
reach exists for special cases. Each such case should be justified or replaced by a simpler general rule.
"""

from __future__ import annotations

import ast
import inspect
import os
import subprocess
import sys
import tempfile
import threading
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path
from types import CodeType, FrameType
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
SOURCE = ROOT / "src/journeysim"
PAGES = ("README.md", "docs/reference/cli.md", "docs/how-to/roster.md", "docs/how-to/your-own-records.md")
"""Pages that together use almost every command, most of them with several options."""
TESTS = (
    *(f"tests/docs/test_blocks.py::test_blocks_of_a_page_run_in_order[{page}]" for page in PAGES),
    "tests/cli/test_bank.py::test_refit_writes_a_map_per_branch_and_preserves_user_edits",
    "tests/cli/test_teach.py",
)
"""Tests to trace. The last two cover `teach` and `review`, which no page runs."""
MAX_TRACED_CALLS = 30
"""Maximum number of calls traced per function and command. Tracing every call would be far slower."""


def trace_lines(file: str) -> None:
    """Start logging each executed source line to ``file``, in this process and its forks."""
    source, out = str(SOURCE), os.open(file, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    calls: defaultdict[CodeType, int] = defaultdict(int)
    lines: set[tuple[str, int]] = set()

    def on_line(frame: FrameType, _event: str, _: Any) -> Any:
        line = (frame.f_code.co_filename, frame.f_lineno)
        if line not in lines:
            lines.add(line)
            os.write(out, f"{line[0]}:{line[1]}\n".encode())
        return on_line

    def on_call(frame: FrameType, event: str, _: Any) -> Any:
        code = frame.f_code
        if code.co_name == "main":  # a new command starts
            calls.clear()
        is_function = code.co_flags & inspect.CO_NEWLOCALS
        if not (is_function and code.co_filename.startswith(source)) or calls[code] >= MAX_TRACED_CALLS:
            return None
        calls[code] += 1
        return on_line(frame, event, None)

    threading.settrace(on_call)
    sys.settrace(on_call)


def collect_executed_lines() -> set[str]:
    """Run the traced tests and return each executed line as ``file:line``."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "lines")
        begin = f"from tools.unused import trace_lines\ntrace_lines({str(file)!r})\n"
        Path(folder, "sitecustomize.py").write_text(begin, encoding="utf-8")
        python = [sys.executable, "-m", "pytest", "-q", *TESTS]
        environment = os.environ | {"PYTHONPATH": os.pathsep.join((folder, str(ROOT), str(SOURCE.parent)))}
        if subprocess.run(python, cwd=ROOT, env=environment, stdout=sys.stderr, check=False).returncode:
            sys.exit("a traced test failed; see the output above")
        return set(file.read_text(encoding="utf-8").splitlines())


def iter_statements(function: ast.AST) -> Iterator[range]:
    """Yield the line range of each statement in a function, excluding nested bodies and docstrings."""
    for node in ast.walk(function):
        is_text = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
        if isinstance(node, ast.stmt) and node is not function and not is_text:
            body = getattr(node, "body", None)
            end = body[0].lineno if body else (node.end_lineno or 0) + 1
            yield range(node.lineno, max(end, node.lineno + 1))


def find_functions(file: Path) -> dict[str, ast.AST]:
    """Return a file's top-level functions and methods, keyed by qualified name."""
    tree = ast.parse(file.read_text(encoding="utf-8"))
    by_name: dict[str, ast.AST] = {}
    for node in tree.body:
        inside = node.body if isinstance(node, ast.ClassDef) else [node]
        prefix = f"{node.name}." if isinstance(node, ast.ClassDef) else ""
        by_name |= {f"{prefix}{inner.name}": inner for inner in inside if isinstance(inner, ast.FunctionDef)}
    return by_name


def main() -> None:
    """Print the unexecuted statements by package and function, largest counts first."""
    run, total = collect_executed_lines(), Counter[str]()
    packages: defaultdict[str, list[tuple[int, str]]] = defaultdict(list)
    for file in SOURCE.rglob("*.py"):
        place = file.relative_to(SOURCE)
        for name, function in find_functions(file).items():
            every = list(iter_statements(function))
            never = [lines.start for lines in every if not any(f"{file}:{line}" in run for line in lines)]
            total[place.parts[0]] += len(every)
            if never:
                where = "all" if len(never) == len(every) else " ".join(map(str, sorted(never)))
                packages[place.parts[0]].append((len(never), f"{place}::{name}  {where}"))
    count = {package: sum(number for number, _ in entries) for package, entries in packages.items()}
    for package in sorted(count, key=lambda package: -count[package]):
        print(f"\n{package}: {count[package]:,} of {total[package]:,} statements in functions")
        for number, text in sorted(packages[package], key=lambda entry: (-entry[0], entry[1])):
            print(f"{number:5} {text}")


if __name__ == "__main__":
    main()
