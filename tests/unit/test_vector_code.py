"""The choice between the libraries with and without AVX2, whose results are identical."""

import ctypes
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from journeysim.compiled import binding, build

RUN = """
import hashlib, sys, journeysim
from journeysim.compiled import binding
if sys.argv[1] == "portable":
    binding.get_avx2_path = lambda library: library
changes = ["market.months=2", "market.warm_up_months=2", "market.customers=2001"]
changes += ["arrivals.volume_factor=0.5"]
digest = hashlib.sha256()
for scenario in (journeysim.load_scenario("lunch-hour", changes=changes), "decide-in-a-week"):
    run = journeysim.run(scenario, replications=1, jobs=1, reuse=False, progress=None, steps=False)
    digest.update(run.metrics["value"].to_numpy().tobytes())
print(binding.load_library()._name, digest.hexdigest(), sep="\\n")
"""


@pytest.mark.parametrize("is_built", [False, True])
@pytest.mark.parametrize("has_avx2", [False, True])
def test_vector_code_is_loaded_only_if_the_processor_can_run_it(has_avx2, is_built, tmp_path, monkeypatch):
    for name in ("library.so", "library-avx2.so")[: 1 + is_built]:
        (tmp_path / name).touch()
    monkeypatch.setattr(binding, "get_library_path", lambda: tmp_path / "library.so")
    monkeypatch.setattr(
        ctypes, "CDLL", lambda path: SimpleNamespace(path=path, can_run_avx2=lambda: has_avx2)
    )
    assert binding.load_library.__wrapped__().path.endswith("-avx2.so") == (has_avx2 and is_built)


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has /proc/cpuinfo")
def test_the_library_and_the_kernel_agree_on_the_processor():
    assert binding.load_library().can_run_avx2() == ("avx2" in Path("/proc/cpuinfo").read_text().split())


@pytest.mark.parametrize("tag", build.PLATFORMS)
def test_only_wheels_for_x86_have_a_second_library(tag, tmp_path, monkeypatch):
    built = {}
    monkeypatch.setattr(build, "compile_library", lambda path, flags, **_: built.update({path.stem: flags}))
    build.compile_variants(tmp_path / "library.so", build.PLATFORMS[tag])
    is_arm = tag.endswith(("aarch64", "arm64"))
    assert built == {"library": ()} | ({} if is_arm else {"library-avx2": ("-mavx2",)})


@pytest.mark.slow
def test_both_libraries_give_identical_results():
    if not binding.load_library().can_run_avx2():
        pytest.skip("the processor has no AVX2")
    (portable, expected), (faster, digest) = (
        subprocess.check_output([sys.executable, "-c", RUN, kind], text=True).splitlines()
        for kind in ("portable", "fastest")
    )
    assert Path(faster) == build.get_avx2_path(Path(portable))
    assert digest == expected


def test_an_x64_python_on_arm_windows_looks_for_the_library_of_its_wheel(monkeypatch):
    monkeypatch.setattr(build, "sys", SimpleNamespace(platform="win32"))
    monkeypatch.setattr("sysconfig.get_platform", lambda: "win-amd64")
    monkeypatch.setattr("platform.machine", lambda: "ARM64")
    assert build._name_host_machine() == build.PLATFORMS["win_amd64"].machine
