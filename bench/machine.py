"""Description of the benchmark machine and package versions, without host or user names."""

from __future__ import annotations

import importlib.metadata
import json
import math
import os
import platform
import re
import resource
import subprocess
from collections.abc import Mapping
from datetime import UTC, datetime
from pathlib import Path

PACKAGES = ("journeysim", "simpy", "ciw", "numpy", "polars", "pydantic", "typer")


def get_processor_name() -> str:
    """Return the processor's model name as reported by the operating system."""
    listing = Path("/proc/cpuinfo")
    if listing.exists():
        model = re.search(r"^model name\s*:\s*(.+)$", listing.read_text(), re.MULTILINE)
        if model:
            return " ".join(model[1].split())
    if platform.system() == "Darwin":
        brand = ["/usr/sbin/sysctl", "-n", "machdep.cpu.brand_string"]
        return subprocess.run(brand, capture_output=True, text=True, check=True).stdout.strip()
    return platform.processor() or platform.machine()


def get_load_average() -> float:
    """Return the system's 1-minute load average, or NaN if it is not available."""
    return os.getloadavg()[0] if hasattr(os, "getloadavg") else math.nan


def get_peak_memory_mb() -> float:
    """Return the peak resident memory of this process, in MB.

    On Linux, ``ru_maxrss`` includes the peak inherited from the parent process, so ``VmHWM`` is used instead.
    """
    status = Path("/proc/self/status")
    if status.exists():
        match = re.search(r"^VmHWM:\s*(\d+) kB$", status.read_text(), re.MULTILINE)
        if match:
            return int(match[1]) / 1024
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024


def make_first_run_environment(folder: Path | str) -> dict[str, str]:
    """Return the environment of a command whose cache is in a folder, so that no other run can help it."""
    inherited = {name: value for name, value in os.environ.items() if name != "JOURNEYSIM_NO_REUSE"}
    return inherited | {"JOURNEYSIM_CACHE_DIR": str(Path(folder, "cache"))}


def describe_machine() -> dict[str, object]:
    """Return the processor, number of cores, operating system, and Python and package versions."""
    return {
        "processor": get_processor_name(),
        "cores": os.cpu_count(),
        "system": f"{platform.system()} {platform.machine()}",
        "python": platform.python_version(),
        "packages": {name: importlib.metadata.version(name) for name in PACKAGES},
    }


def make_results_file_name(date: str) -> str:
    """Return the name of a results file, such as ``2027-01-04-intel-xeon-processor-2-cores.json``."""
    name = re.sub(r"\((r|tm)\)", "", f"{get_processor_name()} {os.cpu_count()} cores", flags=re.IGNORECASE)
    return f"{date}-{re.sub(r'[^a-z0-9]+', '-', name.lower()).strip('-')}.json"


def save_results(results: Mapping[str, object], folder: Path) -> None:
    """Save results in a folder, with today's date and a description of the machine."""
    today = datetime.now(UTC).date().isoformat()
    document = {**results, "date": today, "machine": describe_machine()}
    path = folder / make_results_file_name(today)
    folder.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(document, indent=1, allow_nan=False) + "\n")
    print(f"Saved to {path}")
