"""Build hook: compiles the C library into the wheel, which then fits every Python version on its platform.

It also puts the examples into the wheel, which `journeysim.examples` finds there.
"""

from __future__ import annotations

import importlib.util
import os
import re
import sysconfig
from pathlib import Path
from types import ModuleType
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from packaging.tags import platform_tags

EXAMPLES = (
    "scenarios/*.yaml", "journeys/*.yaml", "lessons/*.yaml", "lessons/data/*.json", "schemas/*.json",
    # What the maps read, and records to try `fit` with; the logs beside them are large.
    "journeys/data/README.md", "journeys/data/city-appointments.csv",
    "journeys/data/call-centre-patience.csv", "journeys/data/branch-tickets.csv", "journeys/data/quhao.csv",
)  # fmt: skip


def compiler() -> ModuleType:
    """The module that compiles, by its path: journeysim is not installed yet."""
    path = Path(__file__).parent / "src" / "journeysim" / "compiled" / "build.py"
    found = importlib.util.spec_from_file_location("journeysim_compiled_build", path)
    assert found is not None
    assert found.loader is not None
    module = importlib.util.module_from_spec(found)
    found.loader.exec_module(module)
    return module


def tag_of(library: Path, here: str) -> str:
    """Tag of the platform; for Linux one that names the oldest glibc with which the library runs.

    Without glibc, as on Alpine, the tag stays what Python calls the platform.
    """
    needed = re.findall(rb"GLIBC_(\d+)\.(\d+)", library.read_bytes())
    major, minor = max([(2, 17), *((int(major), int(minor)) for major, minor in needed)])
    tag = here.replace("linux", f"manylinux_{major}_{minor}")
    return tag if needed and tag in platform_tags() else here


class CompiledLibrary(BuildHookInterface[Any]):
    """Compiles before a wheel or an editable installation is made."""

    def dependencies(self) -> list[str]:
        """A compiler from the package index where the system has none."""
        build = compiler()
        try:
            build.find_compilers()
        except build.CompileError:
            return ["ziglang"]
        return []

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Compile, name the platform in the wheel's tag, and add the examples."""
        if self.target_name != "wheel":
            return
        build = compiler()
        here = sysconfig.get_platform().replace("-", "_").replace(".", "_")
        # A universal Python on macOS names both processors, but the library is compiled for only one.
        here = re.sub(r"universal2?$", build.HOST_PLATFORM.machine, here)
        # `make wheels` names other platforms than this one.
        tag = os.environ.get("JOURNEYSIM_PLATFORM", here)
        platform = build.HOST_PLATFORM if tag == here else build.PLATFORMS[tag]
        library = build.get_library_path(platform)
        if platform.target or not library.exists():
            build.compile_library(library, target_platform=platform)
        build_data["tag"] = f"py3-none-{tag if platform.target else tag_of(library, here)}"
        build_data["pure_python"] = False
        build_data["artifacts"].append(f"src/journeysim/compiled/{library.name}")
        if version != "editable":  # which finds them in the project's folder
            found = [path for pattern in EXAMPLES for path in Path(self.root).glob(pattern)]
            inside = {
                str(path): f"journeysim/shipped/{path.relative_to(self.root).as_posix()}" for path in found
            }
            build_data["force_include"].update(inside)
