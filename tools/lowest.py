"""Install the lowest dependency versions that pyproject.toml allows, and run each command once.

``make test-lowest`` calls this before a release. The environment is created in ``build/lowest``.
"""

from __future__ import annotations

import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
ENVIRONMENT = ROOT / "build/lowest"
SMALL_MARKET = "--set market.customers=600 --set market.months=2 --set market.warm_up_months=2"
TICKETS_FILE = ROOT / "journeys/data/branch-tickets.csv"
TICKETS = shlex.quote(str(TICKETS_FILE))
CUSTOMERS = "month,customers at start,accounts closed\n2026-01,9000,90\n2026-02,8990,101\n"
COUNTS = "time,Mon,Tue,Wed,Thu,Fri\n09:00,5,4,4,5,6\n09:30,9,8,8,8,9\n"
MARKET = """
scenario: Small market
journey: branch/branch.yaml
market: {customers: 600, months: 2, warm_up_months: 2}
"""
GRAPH = "graph [ node [ id 0 ] node [ id 1 ] edge [ source 0 target 1 ] ]"

COMMANDS = (
    "new branch --market",
    "examples",
    "check four-tellers",
    "run market.yaml --replications 2 --set 'market.network={file: ties.gml}'",
    "arrivals city-branch counts.csv",
    "assumptions evidence",
    "schema journey",
    "schema scenario",
    "schema lesson",
    "run four-tellers --replications 2 --engine simpy -o answer.xlsx",
    f"run lunch-hour --replications 2 {SMALL_MARKET} --save-steps --runs-dir market",
    "report {run} -o report.html",
    "export {run} --format csv --table metrics -o metrics.csv",
    "draw four-tellers -o map.svg",
    "animate {run} -o animation.html",
    f"fit {TICKETS} --until 2027-03-31 -o fitted.yaml",
    f"backtest fitted.yaml {TICKETS}",
    "review bank",
    "fit-churn customers.csv",
    "roster four-tellers --replications 2 --confirm-replications 2",
    "optimise market.yaml --replications 2 --confirm-replications 2",
    "best branch/what-if.yaml --metric wait_mean_min --minimise --min-difference 5 --max-replications 20",
    "sensitivity four-tellers --metric wait_mean_min --replications 2",
    "teach four-tellers -o demo.html",
    "explore one-desk.yaml --customers 200 --replications 2 -o explore.html",
)
"""Arguments of each command to run. ``{run}`` is replaced with the saved market run."""


def install_lowest_versions() -> Path:
    """Create the environment and return its ``journeysim`` program."""
    shutil.rmtree(ENVIRONMENT, ignore_errors=True)
    uv = Path(sys.executable).with_name("uv")
    subprocess.run([uv, "venv", "--quiet", "--python", sys.executable, ENVIRONMENT], check=True)
    options = ["--quiet", "--python", str(ENVIRONMENT), "--resolution", "lowest-direct"]
    subprocess.run([uv, "pip", "install", *options, ".[cluster]"], cwd=ROOT, check=True)
    return ENVIRONMENT / "bin/journeysim"


def main() -> None:
    """Run all commands, and exit with an error if any fails."""
    program, failed = install_lowest_versions(), 0
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "counts.csv").write_text(COUNTS, encoding="utf-8")
        Path(folder, "customers.csv").write_text(CUSTOMERS, encoding="utf-8")
        Path(folder, "bank/records").mkdir(parents=True)
        shutil.copy(TICKETS_FILE, Path(folder, "bank/records"))
        shutil.copy(ROOT / "tools/one-desk.yaml", folder)
        Path(folder, "ties.gml").write_text(GRAPH, encoding="utf-8")
        Path(folder, "market.yaml").write_text(MARKET, encoding="utf-8")

        def call(command: str) -> subprocess.CompletedProcess[str]:
            run = next(Path(folder).glob("market/*-*/"), "")
            words = [word.replace("{run}", str(run)) for word in shlex.split(command)]
            return subprocess.run(
                [program, *words],
                cwd=folder,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                check=False,
            )

        for command in COMMANDS:
            done = call(command)
            print("FAILED" if done.returncode else "ok    ", "journeysim", command, flush=True)
            if done.returncode:
                failed += 1
                print(done.stderr)
        # Typer's messages are translated by matching their wording, which differs between Typer versions.
        message = call("run four-tellers --seed a --lang zh").stderr
        if "valid" in message:
            failed += 1
            print("FAILED to translate:", message)
    if failed:
        sys.exit(f"{failed} checks failed with the lowest allowed versions")


if __name__ == "__main__":
    main()
