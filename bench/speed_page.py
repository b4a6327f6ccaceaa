"""Generate docs/explanation/speed.md from the newest saved results: ``python -m bench.speed_page``."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from operator import itemgetter
from pathlib import Path
from typing import Any

import matplotlib as mpl
from matplotlib.figure import Figure

from bench.labels import get_label
from bench.models import FOLDER
from journeysim.report import quiet_style
from journeysim.report.sheet import set_number_formatter
from journeysim.report.style import COLOURS

PAGE = FOLDER.parent / "docs" / "explanation" / "speed.md"
PICTURE = FOLDER.parent / "docs" / "pictures" / "speed.svg"
EXPLORE_RESULTS_FOLDER = "explore"
"""Subfolder of the results that holds the measurements of the live page."""
WEEKS_RESULTS_FOLDER = "weeks"
"""Subfolder of the results that holds the comparisons with the textbook mortgage."""

PAGE_TEMPLATE = """\
# Speed

journeysim simulates a branch day with 1,000 customers in {day_ms} ms on one core. On a journey of weeks with
few cases a day, however, it is [slower than a hand-written model](#where-a-hand-written-model-is-faster).
For a quick look, [fix the assumptions](statistics.md#fixing-the-assumptions) and use fewer `--replications`.

`make bench` measured these figures on {date} (version {version}, {machine}, Python {python}). Speeds
and ratios vary between computers, and `bench/results/` has further measurements.

## Compared with other simulators

All programs simulate the same branch, with a greeter, kiosks, tellers, advisers and two classes of
impatient customers (`bench/model_b.yaml`). *Textbook SimPy* follows the style of SimPy's tutorials.

![A bar chart compares the speeds of the simulators.](../pictures/speed.svg)

| Program | Customers per CPU second | Relative to textbook SimPy |
|---|--:|--:|
{speeds}

*Simulation only* covers sampling, simulation and metrics, and the *complete command* adds start-up and
saving. Each figure is the best of several runs, except that cimba ran once, without recording steps,
and Ciw's comes from its median wall-clock time relative to SimPy.

A market gains less from C. Timed separately on 2027-01-05, the README's example took 9.7 CPU seconds in C
and 58.5 with `--engine simpy` (medians of three runs).

## Where a hand-written model is faster

The [guide's mortgage](../how-to/write-a-map.md#a-journey-of-weeks) has only six new cases a day. For
{weeks_replications} replications of its three options, `journeysim run` takes {weeks_s:.1f} CPU seconds,
**{weeks_times:.1f} times as long** as the {weeks_textbook_s:.1f} seconds of a textbook SimPy model
(`bench/textbook_mortgage.py`; medians of three runs on {weeks_date}, including start-up). Each simulated day
has a fixed cost, which matters little beside a thousand customers but dominates beside six. The textbook
model also does less, since it only counts how the cases end.

A hand-written script also wins on any very small job, because each command first loads its libraries and
validates the map. `journeysim check` simulates nothing, yet takes {check_s:.1f} CPU seconds on the mortgage.

## Typical tasks

| Task | Result |
|---|--:|
{tasks}

`lunch-hour` reports 4 options for 24 months, 16 times. The seconds of the examples and of the live page are
wall-clock times on two cores. Other times are for one process, and a market's year excludes the warm-up.
Custom rules are timed with a rule that has no effect.
"""
_LIVE_PAGE_ROWS = {
    "branch panels after a slider move": "branch panels after a slider move (median)",
    "final figures after changing the staff": "final figures after changing the staff",
    "final figures after changing the visits": "final figures after changing the visits",
    "memory of all processes together": "memory of all processes together (median)",
}
"""The labels of the measurements of the live page that the page shows."""


def main() -> None:
    """Write the speed page and its bar chart."""
    results = load_newest_results()
    PAGE.write_text(render_speed_page(results), encoding="utf-8")
    with quiet_style(), mpl.rc_context({"svg.hashsalt": "journeysim"}):
        plot_speeds(results).savefig(PICTURE, metadata={"Date": None})


def load_newest_results(folder: Path = FOLDER / "results") -> dict[str, Any]:
    """Load the most recent results file in a folder, or return an empty dictionary if there is none."""
    files = sorted(folder.glob("*.json"))
    results: dict[str, Any] = json.loads(files[-1].read_text(encoding="utf-8")) if files else {}
    return results


def render_speed_page(results: dict[str, Any]) -> str:
    """Return the Markdown of the speed page for a set of benchmark results."""
    speeds = compute_throughputs(results)
    weeks = load_newest_results(FOLDER / "results" / WEEKS_RESULTS_FOLDER)
    return PAGE_TEMPLATE.format(
        day_ms=f"{1e6 / results['targets'][0]['customers_per_s']:.1f}",
        date=results["date"],
        version=results["machine"]["packages"]["journeysim"],
        machine=f"{results['machine']['processor']}, {results['machine']['cores']} cores",
        python=results["machine"]["python"],
        speeds=_format_rows(
            (name, f"{round(speed, -2):,.0f}", f"{speed / speeds['textbook SimPy']:.1f}")
            for name, speed in speeds.items()
        ),
        weeks_replications=weeks["replications"],
        weeks_s=weeks["cpu_s"],
        weeks_textbook_s=weeks["textbook_cpu_s"],
        weeks_times=weeks["cpu_s"] / weeks["textbook_cpu_s"],
        weeks_date=weeks["date"],
        check_s=weeks["check_cpu_s"],
        tasks=_format_rows(_list_tasks(results)),
    )


def _list_tasks(results: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the label and the result of each row of the table of typical tasks."""
    for run in results["runs"]:
        yield get_label(run["what"]), f"{run['seconds']:.1f} s"
    for market in results["markets"]:
        cost = f"{market['seconds'] / market['years']:.2f} s, {market['peak_mb']:,.0f} MB"
        yield f"a year of a market of {market['people']:,} people", cost
    for each in load_newest_results(FOLDER / "results" / EXPLORE_RESULTS_FOLDER)["measurements"]:
        if label := _LIVE_PAGE_ROWS.get(each["what"]):
            yield f"live page, {label}", f"{format_explore_cells(each)[0]} {each['unit']}"
    for rule in results["own_rules"]:
        yield get_label(rule["what"]), f"{rule['times']:.1f} times the CPU time"


def format_explore_cells(measurement: dict[str, Any]) -> list[str]:
    """Format the median, the worst value and the limit of one measurement of the live page."""
    decimals = 2 if measurement["unit"] == "s" else 0
    values = (measurement[key] for key in ("typical", "worst", "limit"))
    return ["" if value is None else f"{value:,.{decimals}f}" for value in values]


def compute_throughputs(results: dict[str, Any]) -> dict[str, float]:
    """Return each program's throughput on model B, in customers per CPU second."""
    targets = results["targets"]
    ours = {f"journeysim, {get_label(target['what'])}": target["customers_per_s"] for target in targets[:3]}
    textbook = targets[0]["customers_per_s"] / targets[0]["times"]
    model_b = results["models"]["b"]
    times_ciw = model_b["textbook SimPy"]["customers_per_s"] / model_b["Ciw"]["customers_per_s"]
    others = {"textbook SimPy": textbook, "Ciw": textbook / times_ciw}
    cimba_ratios = [target["wanted"] for target in targets if "cimba" in target["what"]]
    (readable,) = (each for each in targets if each["what"] == "the engine to read, on model B")
    ours["journeysim, SimPy engine"] = readable["times"] * textbook
    return ours | ({"cimba": cimba_ratios[0] * textbook} if cimba_ratios else {}) | others


def plot_speeds(results: dict[str, Any]) -> Figure:
    """Plot each program's throughput as a bar chart, with the fastest at the top."""
    speeds = sorted(compute_throughputs(results).items(), key=itemgetter(1))
    figure = Figure(figsize=(7.2, 2.6), layout="constrained")
    axes = figure.subplots()
    colours = [COLOURS[0] if name.startswith("journeysim") else "#999999" for name, _ in speeds]
    axes.barh([name for name, _ in speeds], [speed / 1e6 for _, speed in speeds], color=colours)
    axes.set_xlabel("million customers per CPU second")
    set_number_formatter(axes.xaxis)
    axes.grid(visible=False, axis="y")
    axes.grid(visible=True, axis="x")
    axes.tick_params(axis="y", length=0)
    return figure


def _format_rows(rows: Iterable[Iterable[str]]) -> str:
    return "\n".join(f"| {' | '.join(cells)} |" for cells in rows)


if __name__ == "__main__":
    main()
