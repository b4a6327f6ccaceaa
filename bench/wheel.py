"""The CPU time of a wheel, which zig compiles, beside that of this checkout: ``python -m bench.wheel``."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import zipfile
from dataclasses import dataclass
from pathlib import Path

from bench.release import ROOT, run_pair
from journeysim.compiled.build import HOST_PLATFORM, PLATFORMS

MAX_WHEEL_RATIO = 1.05
_COMMAND = ("-m", "journeysim", "run", "lunch-hour", "--replications", "4", "--jobs", "1", "--json")


@dataclass(frozen=True)
class WheelTiming:
    """The CPU seconds of the main example with a wheel and with this checkout."""

    cpu_s: float
    checkout_cpu_s: float
    is_identical: bool  # whether their results are

    def describe(self) -> str:
        """Return the comparison as one line."""
        ratio, results = self.cpu_s / self.checkout_cpu_s, "identical" if self.is_identical else "other"
        limit = f"at most {MAX_WHEEL_RATIO}"
        return f"A wheel takes {ratio:.2f} times the CPU time of a checkout ({limit}), with {results} results"

    def find_failures(self) -> list[str]:
        """Return the description if the wheel is too slow or its results differ."""
        is_fast = self.cpu_s <= MAX_WHEEL_RATIO * self.checkout_cpu_s
        return [] if is_fast and self.is_identical else [self.describe()]


def unpack_wheel(folder: Path) -> None:
    """Build this machine's wheel as ``make wheels`` does, and unpack it as the sources of a checkout."""
    (tag,) = (tag for tag, each in PLATFORMS.items() if each._replace(target="") == HOST_PLATFORM)
    command = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", str(folder)]
    environment = os.environ | {"JOURNEYSIM_PLATFORM": tag}
    subprocess.run(command, cwd=ROOT, env=environment, stdout=subprocess.DEVNULL, check=True)
    with zipfile.ZipFile(next(folder.glob("*.whl"))) as wheel:
        wheel.extractall(folder / "src")
    subprocess.run([sys.executable, "-m", "compileall", "-q", folder / "src", ROOT / "src"], check=True)


def measure_wheel() -> WheelTiming:
    """Time a wheel and this checkout on the same core at the same time, and print the result."""
    with tempfile.TemporaryDirectory() as folder:
        unpack_wheel(Path(folder))
        checkout, wheel = run_pair(_COMMAND, Path(folder))
    is_identical = json.loads(wheel.output)["options"] == json.loads(checkout.output)["options"]
    timing = WheelTiming(round(wheel.cpu_s, 2), round(checkout.cpu_s, 2), is_identical)
    print(f"\n{timing.describe()}")
    return timing


if __name__ == "__main__":
    sys.exit(bool(measure_wheel().find_failures()))
