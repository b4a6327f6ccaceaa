"""Compiles the C sources beside this file into one library; also used by the build hook, before installation.

The library's name holds a digest of the sources, so a checkout whose sources have changed finds none and
compiles anew. C that is called through ctypes needs no headers of Python, so one wheel serves all its
versions, and compiles in a second. Numba took 40 after each installation, and its branch day was six times
slower.
"""

from __future__ import annotations

import os
import platform
import shutil
import subprocess
import sys
import tempfile
from hashlib import blake2b
from importlib.util import find_spec
from pathlib import Path
from typing import NamedTuple

FLAGS = (
    "-std=c11", "-O3", "-ffp-contract=off", "-fno-math-errno", "-fno-trapping-math", "-fvisibility=hidden",
    "-shared",
)  # fmt: skip
"""Without contraction, and never with -ffast-math: equal numbers on every machine."""


class Platform(NamedTuple):
    """Platform for which a library is compiled.

    ``target`` is zig's word for it, with the oldest system that it runs on; empty for this machine.
    ``machine`` is what Python calls the processor there.
    """

    target: str
    machine: str
    extension: str


PLATFORMS = {
    "manylinux_2_17_x86_64": Platform("x86_64-linux-gnu.2.17", "x86_64", "so"),
    "manylinux_2_17_aarch64": Platform("aarch64-linux-gnu.2.17", "aarch64", "so"),
    "macosx_11_0_x86_64": Platform("x86_64-macos.11.0", "x86_64", "dylib"),
    "macosx_11_0_arm64": Platform("aarch64-macos.11.0", "arm64", "dylib"),
    "win_amd64": Platform("x86_64-windows-gnu", "amd64", "dll"),
}
"""For which `make wheels` compiles, by their tags in a wheel's name."""

_EXTENSION = {"win32": "dll", "darwin": "dylib"}.get(sys.platform, "so")
HOST_PLATFORM = Platform("", platform.machine().lower(), _EXTENSION)

SOURCE_DIR = Path(__file__).parent


class CompileError(Exception):
    """No C compiler was found, or the one that was found failed."""


def get_library_path(target_platform: Platform = HOST_PLATFORM) -> Path:
    """Where the library of the present sources is, or will be."""
    digest = blake2b(" ".join(FLAGS).encode(), digest_size=6)
    for source in sorted(SOURCE_DIR.glob("*.[ch]")):
        digest.update(source.read_bytes())
    return SOURCE_DIR / f"library-{digest.hexdigest()}-{target_platform.machine}.{target_platform.extension}"


def compile_library(
    target: Path, *, flags: tuple[str, ...] = (), target_platform: Platform = HOST_PLATFORM
) -> None:
    """Compile the sources into a file, which appears when it is complete.

    Parameters
    ----------
    flags : added to `FLAGS`.

    Raises
    ------
    CannotCompile
        with what to do about it.
    """
    sources = [str(source) for source in sorted(SOURCE_DIR.glob("*.c"))]
    link_flags = [] if target_platform.extension == "dll" else ["-fPIC", "-lm"]
    messages = []
    try:
        # For Windows there are files beside the library, which nobody needs.
        with tempfile.TemporaryDirectory(dir=target.parent, prefix=".compiling-") as folder:
            unfinished = Path(folder) / target.name
            # zig keeps files in the home folder, which a service or a container may lack.
            environment = {"ZIG_GLOBAL_CACHE_DIR": folder, **os.environ}
            for compiler in find_compilers(target_platform):
                command = [*compiler, *FLAGS, *flags, *sources, "-o", str(unfinished), *link_flags]
                result = subprocess.run(  # noqa: S603
                    command, env=environment, capture_output=True, text=True, check=False
                )
                if result.returncode == 0:
                    unfinished.replace(target)
                    return
                messages += [line for line in result.stderr.splitlines() if "error" in line][:1]
    except OSError as error:
        raise CompileError(f"the library cannot be written or compiled: {error}") from error
    reason = "; ".join(messages) or "it gave no reason"
    raise CompileError(f"the C compiler failed ({reason}); `pip install ziglang` brings another")


def find_compilers(target_platform: Platform = HOST_PLATFORM) -> list[list[str]]:
    """Installed compilers: the one that CC names or the system's, then that of the package ziglang.

    For other platforms than this one there is only the last.
    """
    named = "" if target_platform.target else os.environ.get("CC") or shutil.which("cc")
    available = [named.split()] if named else []
    if find_spec("ziglang") is not None:
        target = ["-target", target_platform.target] if target_platform.target else []
        available.append([sys.executable, "-m", "ziglang", "cc", "-mcpu=baseline", *target])
    if not available:
        raise CompileError(
            "no C compiler was found; run `pip install ziglang` (or install gcc or clang) and try again"
        )
    return available
