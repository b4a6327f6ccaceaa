"""Tests of the lock files, the Makefile, the installer and the pages for contributors."""

from __future__ import annotations

import ast
import re
import shutil
import subprocess
import sys
import tomllib
from functools import cache
from pathlib import Path

import pytest
from tests.conftest import ROOT

LOCKS = ("requirements.lock", "requirements-dev.lock")


def locked(name: str) -> dict[str, set[str]]:
    """Return the locked versions of each distribution in a lock file."""
    found: dict[str, set[str]] = {}
    for entry in re.split(r"^(?=\S)", (ROOT / name).read_text(encoding="utf-8"), flags=re.MULTILINE)[1:]:
        version = re.match(r"([a-z0-9.-]+)==(\S+)", entry)
        assert version, entry
        assert "--hash=sha256:" in entry, entry
        found.setdefault(version[1], set()).add(version[2])
    return found


@pytest.mark.parametrize("name", [*LOCKS, "requirements-compiler.lock"])
def test_lock_files_contain_no_hosts_or_paths(name: str) -> None:
    text = (ROOT / name).read_text(encoding="utf-8")
    assert not re.search(r"://|\.(org|com|io|net)\b|^-|^\S*/", text, re.MULTILINE)


def test_lock_files_cover_all_dependencies() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    groups = project["dependency-groups"]
    assert set(project["build-system"]["requires"]) <= set(groups["build"])
    for name, wanted in zip(
        LOCKS, ([*project["project"]["dependencies"], *groups["build"]], groups["dev"]), strict=True
    ):
        missing = {re.split(r"[<>=]", line)[0].lower() for line in wanted} - locked(name).keys()
        assert not missing, f"{name}: run make lock"


def test_development_and_runtime_locks_agree() -> None:
    runtime, development = map(locked, LOCKS)
    assert len(runtime) < 50
    differing = {name for name in runtime.keys() & development.keys() if runtime[name] != development[name]}
    assert not differing, "run: make lock"


def make(folder: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["make", *arguments], cwd=folder, capture_output=True, text=True, check=False)


@pytest.mark.skipif(not shutil.which("make"), reason="make is not installed")
def test_help_explains_every_target(root: Path) -> None:
    makefile = (root / "Makefile").read_text(encoding="utf-8")
    phony = re.search(r"^\.PHONY: (.*)$", makefile, re.MULTILINE)
    assert phony
    explained = make(root).stdout
    for target in phony[1].split():
        assert re.search(rf"^  make {target} +\S", explained, re.MULTILINE), target


def defined(text: str) -> set[str]:
    """Return the names of a module's functions, classes, methods and constants."""
    names: set[str] = set()
    for node in ast.parse(text).body:
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            names.add(node.name)
        if isinstance(node, ast.ClassDef):
            names |= {f"{node.name}.{part.name}" for part in node.body if isinstance(part, ast.FunctionDef)}
        if isinstance(node, ast.Assign):
            names |= {target.id for target in node.targets if isinstance(target, ast.Name)}
        if isinstance(node, ast.AnnAssign) and isinstance(node.target, ast.Name):
            names.add(node.target.id)
    return names


@pytest.mark.slow
@pytest.mark.parametrize(
    ("title", "at_least"),
    [
        ("CONTRIBUTING.md", 40),
        ("RELEASING.md", 5),
        *((f"docs/contributing/{page.name}", 3) for page in sorted(ROOT.glob("docs/contributing/*.md"))),
    ],
)
def test_names_in_pages_for_contributors_exist(title: str, at_least: int) -> None:
    """Check every file, function and make target, and report the new location of moved names."""
    page = (ROOT / title).read_text(encoding="utf-8")
    package = ROOT / "src/journeysim"
    sources = [*package.rglob("*.py"), *package.rglob("*.c")]

    @cache
    def read_names(file: Path) -> set[str]:
        text = file.read_text(encoding="utf-8")
        return set(re.findall(r"(\w+)\(", text)) if file.suffix == ".c" else defined(text)

    wrong = []
    named = re.findall(r"`([\w./-]+/[\w./-]*|\w+\.py)(?:::([\w.]+))?`", page)
    for path, name in named:
        file = next((folder / path for folder in (package, ROOT) if (folder / path).exists()), None)
        if file is None or (name and name not in read_names(file)):
            now = [str(other.relative_to(package)) for other in sources if name in read_names(other)]
            wrong.append(f"{path}::{name} is now in {now}")
    assert not wrong, "\n".join(wrong)
    assert len(named) >= at_least
    makefile = (ROOT / "Makefile").read_text(encoding="utf-8")
    for targets in re.findall(r"`make ([a-z -]+)`", page):
        assert all(re.search(rf"^{target}: ", makefile, re.MULTILINE) for target in targets.split()), targets


def test_make_run_has_a_time_limit_under_a_minute(root: Path) -> None:
    """The tests of ``--time-limit`` cover how the time limit is enforced."""
    done = subprocess.run(
        ["make", "--dry-run", "--assume-old", ".venv/installed", "run"],
        cwd=root,
        capture_output=True,
        text=True,
    )
    (limit,) = re.findall(r"journeysim run scenarios/advisers-help\.yaml --time-limit (\d+)s", done.stdout)
    assert int(limit) < 60


def test_ci_runs_only_make_targets(root: Path) -> None:
    script = (root / ".ci/run").read_text(encoding="utf-8")
    commands = [line for line in script.splitlines() if line and not line.startswith(("#", "set ", "cd "))]
    real_data, targets = commands[:-5], commands[-5:]
    assert targets == [
        "make test ARGS=--durations=25",
        "make check &",
        "trap wait EXIT",
        "make system test-slow ARGS=--durations=50",
        "wait $!",
    ]
    assert all(line == "fi" or "../shared/data" in line for line in real_data)


def test_slow_tests_include_those_that_need_the_font_or_browser(root: Path) -> None:
    assert '-m "(slow or system) and not claims"' in make(root, "--dry-run", "test-slow").stdout


@pytest.mark.parametrize(
    ("target", "cores", "workers"), [("test", 4, 4), ("test", 64, 8), ("test-slow", 64, 2)]
)
def test_only_the_fast_tests_use_up_to_eight_cores(
    root: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, target: str, cores: int, workers: int
) -> None:
    (tmp_path / "getconf").write_text(f"#!/bin/sh\necho {cores}\n", encoding="utf-8")
    (tmp_path / "getconf").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    for name in ("WORKERS", "MAKEFLAGS"):  # set by the make that runs this test
        monkeypatch.delenv(name, raising=False)
    assert f"pytest -n {workers} " in make(root, "--dry-run", target).stdout


def test_notebooks_extra_can_convert_tables_to_pandas() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    names = {line.partition(">=")[0] for line in project["optional-dependencies"]["notebooks"]}
    assert {"pandas", "pyarrow"} <= names


def test_dependency_range_check_covers_every_command() -> None:
    from tools.dependency_range import COMMANDS

    documented = re.findall(
        r"^## ([a-z-]+)$", (ROOT / "docs/reference/cli.md").read_text("utf-8"), re.MULTILINE
    )
    assert {command.split()[0] for command in COMMANDS} == set(documented)


FAKE_PYTHON = """#!/bin/sh
case "$2" in
    *print*) echo {version} ;;
    *version_info*) exit {too_old} ;;
    *ensurepip*) exit {lacks_venv} ;;
    *) exit 0 ;;
esac
"""


def install_with(
    folder: Path, root: Path, version: str, *, lacks_venv: bool
) -> subprocess.CompletedProcess[str]:
    """Run the installer in ``folder`` with a fake Python that reports ``version``."""
    (folder / "tools").mkdir()
    shutil.copy(root / "tools/install.sh", folder / "tools")
    python = folder / "python of mine"
    too_old = version in {"2.7", "3.9", "3.14"}
    python.write_text(FAKE_PYTHON.format(version=version, too_old=int(too_old), lacks_venv=int(lacks_venv)))
    python.chmod(0o755)
    return subprocess.run(
        ["/bin/sh", str(folder / "tools/install.sh")],
        env={"PATH": "/usr/bin:/bin", "PYTHON": str(python)},
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.parametrize("version", ["2.7", "3.9", "3.14"])
def test_installer_rejects_an_old_python(tmp_path: Path, root: Path, version: str) -> None:
    done = install_with(tmp_path, root, version, lacks_venv=False)
    assert done.returncode == 1
    first, hint = done.stderr.splitlines()
    assert first.startswith("journeysim needs Python 3.15 or newer; found: ")
    assert first.endswith(f"python of mine is {version}.")
    assert "make PYTHON=" in hint
    assert not (tmp_path / ".venv").exists()


def test_installer_names_the_package_for_a_missing_venv_module(tmp_path: Path, root: Path) -> None:
    done = install_with(tmp_path, root, "3.15", lacks_venv=True)
    assert done.returncode == 1
    assert "has no venv module" in done.stderr
    assert "apt-get install python3-venv" in done.stderr


def test_installer_reports_a_missing_python(tmp_path: Path, root: Path) -> None:
    (tmp_path / "tools").mkdir()
    shutil.copy(root / "tools/install.sh", tmp_path / "tools")
    done = subprocess.run(
        ["/bin/sh", str(tmp_path / "tools/install.sh")],
        env={"PATH": "/usr/bin:/bin", "PYTHON": "/no/such/python"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 1
    assert done.stderr.startswith("journeysim needs Python 3.15 or newer; none was found")


def write_program(path: Path, script: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)


@pytest.mark.parametrize(
    ("settings", "uv_code", "installers"),
    [("", 0, ["uv"]), ("", 1, ["uv", "pip"]), ("global.index-url=mirror", 0, ["pip"])],
    ids=["uv works", "uv fails", "pip has a mirror"],
)
def test_installer_falls_back_from_uv_to_pip(tmp_path, root, settings, uv_code, installers):
    write_program(tmp_path / "tools/install.sh", (root / "tools/install.sh").read_text())
    python = f'case "$*" in *"config list") echo {settings};; *dev.lock) echo pip >>calls;; esac'
    write_program(tmp_path / ".venv/bin/python", python)
    write_program(tmp_path / ".venv/bin/uv", f"echo uv >>calls; exit {uv_code}")
    write_program(tmp_path / "bin/sleep", "")
    (tmp_path / "requirements-dev.lock").write_text("uv==1\n")
    environment = {"PATH": f"{tmp_path}/bin:/usr/bin:/bin", "FOR_DEVELOPMENT": "1", "PYTHON": "false"}
    subprocess.run([tmp_path / "tools/install.sh", "requirements-dev.lock"], env=environment, check=True)
    assert (tmp_path / "calls").read_text().split() == installers


@pytest.mark.parametrize("compiles", [True, False])
def test_installer_fetches_a_compiler_if_the_library_does_not_compile(tmp_path, root, compiles):
    write_program(tmp_path / "tools/install.sh", (root / "tools/install.sh").read_text())
    python = (
        f'case "$*" in *compile_variants*) exit {int(not compiles)};; *compiler.lock) touch fetched;; esac'
    )
    write_program(tmp_path / ".venv/bin/python", python)
    write_program(tmp_path / "bin/sleep", "")
    (tmp_path / "requirements.lock").write_text("simpy==1\n")
    environment = {"PATH": f"{tmp_path}/bin:/usr/bin:/bin", "PYTHON": "false", "CC": "true"}
    subprocess.run([tmp_path / "tools/install.sh"], env=environment, check=True)
    assert (tmp_path / "fetched").exists() != compiles


def test_a_package_that_the_distribution_lacks_does_not_block_the_others(tmp_path, root):
    stand_ins = {
        "find": "",
        "id": "echo 0",
        "apt-cache": '[ "$2" != chromium-headless-shell ] && echo Version: 1',
        "apt-get": 'echo "$@" >last-call',
    }
    for name, script in stand_ins.items():
        write_program(tmp_path / name, script)
    for name in ("grep", "mktemp", "rm"):
        (tmp_path / name).symlink_to(shutil.which(name))
    environment = {"PATH": str(tmp_path), "HOME": str(tmp_path)}
    subprocess.run(["/bin/sh", root / "tools/system.sh"], cwd=tmp_path, env=environment, check=True)
    assert (tmp_path / "last-call").read_text().endswith("recommends fonts-noto-cjk chromium\n")


def test_editor_check_is_skipped_without_node(root: Path) -> None:
    done = subprocess.run(
        [sys.executable, str(root / "tools/check_editor.py")],
        env={"PATH": "/no/such/folder"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert "node and npm are not installed" in done.stdout
