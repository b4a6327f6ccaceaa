"""Build the portable Windows zip, which runs from any folder without Python or a network connection.

Run by ``make windows``, on Linux with ``micromamba``. Python comes from conda-forge, the packages have the
versions in requirements.lock, and journeysim comes from the wheel in dist/. Most of the time goes into
Explore.html, which holds 16 simulated years of a market for each setting of its sliders.
"""

from __future__ import annotations

import argparse
import fnmatch
import hashlib
import os
import shutil
import subprocess
import sys
import time
import zipfile
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / "build" / "windows"
FOLDER = WORK / "journeysim"
"""The folder that the user gets by unpacking the zip."""
PYTHON = "3.15"
_ZIP = f"python{PYTHON.replace('.', '')}.zip"
"""Name of the standard library archive, as in Python's embeddable distribution."""

_PROGRAMS = ("python.exe", "python3.dll", f"{_ZIP.removesuffix('zip')}dll")
_RUNTIME = ("vcruntime140.dll", "vcruntime140_1.dll", "msvcp140.dll")
_LIBRARIES = ("ffi-8.dll", "libexpat.dll", "libbz2.dll", "liblzma.dll", "libmpdec-4.dll", "zlib.dll")
_EXCLUDED_FROM_PYTHON = (
    # Without this module, Python reads the Windows version from the registry instead of from the WMI service,
    # which can be disabled.
    "_wmi.pyd",
    # journeysim makes no outgoing network connections.
    "_ssl.pyd", "_hashlib.pyd",
    "_sqlite3.pyd", "_tkinter.pyd", "_test*.pyd", "_ctypes_test.pyd", "xxlimited*", "winsound.pyd", "*.ico",
    "ensurepip", "idlelib", "tkinter", "turtledemo", "turtle.py", "test", "site-packages", "sqlite3",
    "pydoc_data", "venv", "__pycache__",
)  # fmt: skip
_EXCLUDED_FROM_PACKAGES = (
    "tests", "_numpy_tests", "include", "bin", "sample_data", "__pycache__", "*.pyi", "*.pxd",
    "*.pyx", "*.lib", "*.a", "*.hpp", "py.typed", ".lock", "RECORD", "INSTALLER", "REQUESTED",
    "direct_url.json", "_avif*.pyd",
)  # fmt: skip
_EXCLUDED_FROM_SCIPY = ("cluster", "datasets", "differentiate", "fftpack", "io", "odr", "signal")
_ALWAYS_INCLUDED = ("numpy/_core/tests/_natype.py",)
"""Files that are imported at run time although they are in a tests folder."""
_ZIPPED_PACKAGES = ("tzdata", "pygments", "rich", "markdown_it", "networkx", "xlsxwriter")
"""Pure Python packages that go into the standard library archive, so that there are fewer files to unpack."""


def main() -> None:
    """Assemble the portable folder and compress it into the zip."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--draft", action="store_true", help="save time by leaving out Explore.html")
    is_draft = parser.parse_args().draft
    wheel = max((ROOT / "dist").glob("*win_amd64.whl"), key=lambda path: path.stat().st_mtime)
    shutil.rmtree(FOLDER, ignore_errors=True)
    for earlier in WORK.glob("*-windows.zip"):
        earlier.unlink()
    with report_time("downloads"):
        windows = _fetch_python("win-64")
        compiler = _fetch_python("linux-64") / "bin" / "python"
        packages = _install_packages(wheel)
    with report_time("the program"):
        _assemble_program(windows, packages, compiler)
    _add_page("Training.html", ["journeysim", "teach"], wheel, max_bytes=1_000_000)
    if not is_draft:
        _add_page("Explore.html", ["tools.windows.explore_page"], wheel, max_bytes=1_500_000)
    archive = WORK / f"{wheel.name.split('-py3')[0]}{'-draft' if is_draft else ''}-windows.zip"
    with report_time("the zip"):
        _zip(FOLDER, archive, inside=WORK, method=zipfile.ZIP_DEFLATED)
    print(_format_sizes(archive))


@contextmanager
def report_time(stage: str) -> Iterator[None]:
    """Print how long a stage took."""
    began = time.monotonic()
    yield
    print(f"{time.monotonic() - began:5.0f} s  {stage}", flush=True)


def _assemble_program(windows: Path, packages: Path, compiler: Path) -> None:
    """Put Python, the compiled packages, their licences and the launchers into the portable folder."""
    program = FOLDER / "program"
    program.mkdir(parents=True)
    _lay_out_python(windows, program)
    _copy(packages, program / "packages", _EXCLUDED_FROM_PACKAGES)
    for name in _EXCLUDED_FROM_SCIPY:
        shutil.rmtree(program / "packages" / "scipy" / name)
    library = WORK / "library"
    shutil.rmtree(library, ignore_errors=True)
    _copy(windows / "Lib", library, _EXCLUDED_FROM_PYTHON)
    for name in _ZIPPED_PACKAGES:
        shutil.move(program / "packages" / name, library / name)
    for folder in (library, program / "packages"):
        _compile(compiler, folder)
    _zip(library, program / _ZIP, inside=library, method=zipfile.ZIP_STORED)
    _copy_licences(windows, program / "licences")
    for file in (ROOT / "tools" / "windows" / "start").iterdir():
        _copy_launcher_file(file, program if file.suffix == ".py" else FOLDER)


def _run(*command: object, **environment: str) -> None:
    subprocess.run([str(word) for word in command], check=True, env={**os.environ, **environment})


def _fetch_python(system: str) -> Path:
    """Install Python for a conda platform into its own folder, if necessary, and return the folder."""
    folder = WORK / system
    if not (folder / "conda-meta").is_dir():
        if shutil.which("micromamba") is None:
            sys.exit("make windows needs micromamba on the PATH to download Python for Windows")
        options = ("--platform", system, "-c", "conda-forge", f"python={PYTHON}")
        _run(
            "micromamba", "create", "-y", "-q", "-p", folder, *options, MAMBA_ROOT_PREFIX=str(WORK / "mamba")
        )
    return folder


def _install_packages(wheel: Path) -> Path:
    """Install the wheel and its locked Windows dependencies into a folder, and return the folder."""
    folder = WORK / "packages"
    shutil.rmtree(folder, ignore_errors=True)
    options = ("--target", folder, "--python-platform", "windows", "--python-version", PYTHON)
    locked = ("--only-binary", ":all:", "--constraints", ROOT / "requirements.lock")
    _run(ROOT / ".venv/bin/uv", "pip", "install", "--quiet", *options, *locked, wheel)
    return folder


def _lay_out_python(windows: Path, program: Path) -> None:
    """Copy Python into the program folder, isolated from other installations and the environment."""
    for name in (*_PROGRAMS, *_RUNTIME):
        shutil.copy(windows / name, program)
    for name in _LIBRARIES:
        shutil.copy(windows / "Library" / "bin" / name, program)
    _copy(windows / "DLLs", program, _EXCLUDED_FROM_PYTHON)
    (program / _ZIP.replace("zip", "_pth")).write_text(f"{_ZIP}\n.\npackages\n")


def _copy(source: Path, target: Path, excluded: Sequence[str]) -> None:
    """Copy a directory tree, skipping names that match any of the ``excluded`` patterns."""

    def unwanted(folder: str, names: list[str]) -> set[str]:
        inside = Path(folder).relative_to(source)
        matching = {name for name in names for pattern in excluded if fnmatch.fnmatch(name, pattern)}
        return {
            name
            for name in matching
            if not any(included.startswith((inside / name).as_posix()) for included in _ALWAYS_INCLUDED)
        }

    shutil.copytree(source, target, ignore=unwanted, dirs_exist_ok=True)


def _compile(python: Path, folder: Path) -> None:
    """Replace Python source files with bytecode, so that nothing is compiled on first start."""
    _run(python, "-m", "compileall", "-q", "-b", "-s", folder, folder)
    for source in folder.rglob("*.py"):
        if source.with_suffix(".pyc").exists():
            source.unlink()


def _copy_launcher_file(file: Path, folder: Path) -> None:
    """Copy a launcher file, using the line endings and encoding that Notepad and cmd.exe expect."""
    text = file.read_text(encoding="utf-8")
    encoding = "utf-8-sig" if file.suffix == ".txt" else "utf-8"
    (folder / file.name).write_text(text, encoding=encoding, newline="\n" if file.suffix == ".py" else "\r\n")


def _add_page(name: str, command: Sequence[str], wheel: Path, *, max_bytes: int) -> None:
    """Add a standalone page, which is generated only once for the same command, sources and dependencies."""
    with zipfile.ZipFile(wheel) as content:
        sources = [(file.filename, file.CRC) for file in content.infolist() if _is_source(file.filename)]
    recipes = ROOT / "requirements.lock", Path(__file__).with_name("explore_page.py")
    inputs = command, sources, [file.read_bytes() for file in recipes]
    page = WORK / "pages" / hashlib.sha256(repr(inputs).encode()).hexdigest()[:16] / name
    if not page.exists():
        page.parent.mkdir(parents=True, exist_ok=True)
        with report_time(name):
            _run(sys.executable, "-m", *command, "-o", page)
    if page.stat().st_size >= max_bytes:
        sys.exit(f"{name} is too large to send by email: {page.stat().st_size} bytes")
    shutil.copy(page, FOLDER)


def _is_source(name: str) -> bool:
    """Return whether a file of the wheel is neither its description nor compiled anew for each build."""
    return name.startswith("journeysim/") and not name.endswith(".dll")


def _copy_licences(windows: Path, folder: Path) -> None:
    """Collect the licences of Python and its libraries. Installed packages include their own."""
    folder.mkdir()
    shutil.copy(ROOT / "LICENSE", folder / "journeysim.txt")
    shutil.copy(windows / "LICENSE_PYTHON.txt", folder / "Python.txt")
    for name in ("bzip2", "libexpat", "libffi", "liblzma", "libmpdec", "libzlib", "vc14_runtime"):
        package = next((windows / "conda-meta").glob(f"{name}-*.json")).stem
        texts = sorted(
            path
            for path in (WORK / "mamba" / "pkgs").rglob(f"{package}/info/licenses/**/*")
            if path.is_file() and path.suffix.lower() not in (".rtf", ".docx")
        )
        if not texts:
            sys.exit(f"no licence found for {name}")
        (folder / f"{name}.txt").write_bytes(b"\n\n".join(path.read_bytes() for path in texts))


def _zip(folder: Path, archive: Path, *, inside: Path, method: int) -> None:
    with zipfile.ZipFile(archive, "w", method) as target:
        for path in sorted(path for path in folder.rglob("*") if path.is_file()):
            target.write(path, path.relative_to(inside))


def _format_sizes(archive: Path) -> str:
    """Describe the size of the zip and of its largest components."""
    packed: Counter[str] = Counter()
    with zipfile.ZipFile(archive) as content:
        files = content.infolist()
    for file in files:
        parts = Path(file.filename).parts
        packed[parts[3] if len(parts) > 4 else parts[2] if len(parts) > 2 else parts[1]] += file.compress_size
    largest = "\n".join(f"  {size / 1e6:6.1f} MB  {name}" for name, size in packed.most_common(12))
    size, unpacked = archive.stat().st_size / 1e6, sum(file.file_size for file in files) / 1e6
    name = archive.relative_to(ROOT)
    return f"{name}: {size:.0f} MB, unpacked {unpacked:.0f} MB in {len(files):,} files\n{largest}"


if __name__ == "__main__":
    main()
