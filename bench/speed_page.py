"""The page docs/explanation/speed.md, made of the newest kept results: ``python -m bench.speed_page``."""

from __future__ import annotations

import json
from collections.abc import Iterator
from operator import itemgetter
from pathlib import Path
from typing import Any

import matplotlib as mpl
from matplotlib.figure import Figure

from bench.goals import MAX_SD, find_noisy_options, list_goals
from bench.models import FOLDER
from bench.release import TOLERANCE, PairedTiming
from journeysim.report import quiet_style
from journeysim.report.sheet import COLOURS

PAGE = FOLDER.parent / "docs" / "explanation" / "speed.md"
PICTURE = FOLDER.parent / "docs" / "pictures" / "speed.svg"

_REPLICATION_COST = (
    "Half of a world's time is C, which goes through every visit and everybody in town each month, and half "
    "is hundreds of small steps of NumPy, none of which takes a fiftieth"
)
MISSED_GOAL_REASONS = {
    "the whole command": "The days themselves take half of the time, as one event waits for another, the "
    "scores of visits a fifth, and the start of Python a tenth.",
    "the whole command with --steps": "Nearly half of the time goes to making and compressing the table, "
    "whose rows and columns stay as they are.",
    "the first answer to the main scenario, two cores": f"{_REPLICATION_COST}. Each core simulates two worlds, after "
    "Python has started and read the scenario.",
    "the whole of it: 4 options, 16 worlds, 24 months": f"{_REPLICATION_COST}. With fewer worlds answers "
    "would be less sure.",
}
"""Why a goal cannot be reached, where that is known."""

RULES_TEMPLATE = """
The SimPy engine, and [rules of your own](../how-to/analyst.md#add-a-rule-of-your-own):

| What | Measured |
|---|---|
{rows}
"""

PAGE_TEMPLATE = """\
# How fast it is

A branch day of 1,000 customers takes {day_ms} ms of one core.

Here are customers a second of processor time, in a branch with a greeter, kiosks, tellers, advisers and
impatient customers of two classes (`bench/model_b.yaml`). *Textbook SimPy* is the same branch written as in
SimPy's documentation. Both the speeds and their ratios differ between computers.

![Customers a second, by program](../pictures/speed.svg)

| Program | Customers a second | Times textbook SimPy |
|---|--:|--:|
{speeds}
{rules}
Whole runs, and how many customers textbook SimPy could simulate in the same time:

| Run | Seconds | Customers of textbook SimPy |
|---|--:|--:|
{runs}

Markets:

| People | Branches | Months | Seconds | Memory, MB |
|--:|--:|--:|--:|--:|
{markets}

{goals}

Measured on {date} on an {machine}, with Python {python}. `make bench` repeats all of this, checks that
the programs agree on waits and shares, and writes this page.
{precision}"""

RELEASE_RESULTS_FOLDER = "beside-release"
"""The folder, among the results, of the comparisons with the last release."""

PRECISION_TEMPLATE = """
## Precision per CPU second

A simulation is only as fast as it is precise: half the standard deviation is worth four times as many
replications. Most of the noise in an NPV is who happens to leave or join, and markets
[remove it](market.md#expected-and-sampled-customers).

The table shows the standard deviation of one replication's NPV difference from the baseline between seeds,
pooled over parameter samples. *Precision per CPU second* is 1 / (variance × CPU seconds per replication),
with money in millions. Figures in brackets are those of release `{release}`.

| Option | Samples × seeds | Mean NPV | Standard deviation | Precision per CPU second |
|---|--:|--:|--:|--:|
{noise}

The first three options are those of `lunch-hour`; the others are in `bench/hours_and_branches.yaml`.
The goal for `lunch-hour` is a standard deviation of at most {most}. {verdict}
Most of the remaining noise is which VIPs happen to wait, in the few parameter samples with high churn. The
standard deviations are therefore rough estimates themselves, and differ between sets of seeds.

After 4 replications of `lunch-hour`, the VIP window loses money with {losing} of the seeds 1 to {seeds}.
Its mean NPV lies between {lowest} and {highest}.

## Beside the last release

Both versions run at the same time on one core, so that the machine's speed and load cancel out of the ratio.
`make bench` fails if a ratio exceeds {tolerance}.

| Run | CPU seconds | Release `{release}` | Ratio |
|---|--:|--:|--:|
{pairs}

Measured on {date} on an {machine}. `python -m bench.precision` repeats these two sections alone.
"""


def main() -> None:
    """Write the page and its picture."""
    results = load_newest_results()
    PAGE.write_text(render_speed_page(results), encoding="utf-8")
    with quiet_style(), mpl.rc_context({"svg.hashsalt": "journeysim"}):
        plot_speeds(results).savefig(PICTURE, metadata={"Date": None})


def load_newest_results(folder: Path = FOLDER / "results") -> dict[str, Any]:
    """Read the results that were kept last; empty without any."""
    files = sorted(folder.glob("*.json"))
    results: dict[str, Any] = json.loads(files[-1].read_text(encoding="utf-8")) if files else {}
    return results


def render_speed_page(results: dict[str, Any]) -> str:
    """Text of the page."""
    machine, missed = results["machine"], [f"- {goal}" for goal in _describe_missed_goals(results)]
    return PAGE_TEMPLATE.format(
        day_ms=f"{1e6 / results['targets'][0]['customers_per_s']:.1f}",
        speeds="\n".join(_format_speed_rows(results)),
        rules=RULES_TEMPLATE.format(rows="\n".join(_format_rule_rows(results)))
        if "own_rules" in results
        else "",
        runs="\n".join(
            f"| {run['what']} | {run['seconds']:.1f} | {run['customers']:,.0f} |" for run in results["runs"]
        ),
        markets="\n".join(
            f"| {market['people']:,} | {market['branches']} | {12 * market['years']} "
            f"| {market['seconds']:.0f} | {market['peak_mb']:,.0f} |"
            for market in results["markets"]
        ),
        goals="\n".join(["Goals that are missed:", "", *missed]) if missed else "All goals are met.",
        date=results["date"],
        machine=f"{machine['processor']} with {machine['cores']} cores",
        python=machine["python"],
        precision=render_precision_sections(load_newest_results(FOLDER / "results" / RELEASE_RESULTS_FOLDER)),
    )


def render_precision_sections(results: dict[str, Any]) -> str:
    """Return the sections on precision and on the last release; empty without results."""
    if not results:
        return ""
    first_answers = list(results["first_answers"].values())
    missed = ", ".join(row["option"] for row in find_noisy_options(results))
    return PRECISION_TEMPLATE.format(
        most=_format_thousands(MAX_SD),
        verdict=f"It is missed by: {missed}." if missed else "It is met.",
        release=results["release"],
        noise="\n".join(map(_format_noise_row, results["noise"])),
        losing=sum(npv < 0 for npv in first_answers) or "none",
        seeds=len(first_answers),
        lowest=_format_thousands(min(first_answers)),
        highest=_format_thousands(max(first_answers)),
        tolerance=TOLERANCE,
        pairs="\n".join(
            f"| {pair.what} | {pair.cpu_s:.1f} | {pair.release_cpu_s:.1f} | {pair.ratio:.2f} |"
            for pair in (PairedTiming(**each) for each in results["pairs"])
        ),
        date=results["date"],
        machine=f"{results['machine']['processor']} with {results['machine']['cores']} cores",
    )


def _format_noise_row(row: dict[str, Any]) -> str:
    now, before = row["now"], row["release"]
    money = (f"{_format_thousands(now[key])} ({_format_thousands(before[key])})" for key in ("mean", "sd"))
    precision = f"{now['precision_per_s']:,.0f} ({before['precision_per_s']:,.0f})"
    size = f"{row['samples']} × {row['seeds']}"
    return f"| {' | '.join((row['option'], size, *money, precision))} |"


def _format_thousands(money: float) -> str:
    return f"{money / 1000:,.0f}k".replace("-", "\N{MINUS SIGN}")


def plot_speeds(results: dict[str, Any]) -> Figure:
    """Bars of customers a second, the fastest on top."""
    speeds = sorted(compute_throughputs(results).items(), key=itemgetter(1))
    figure = Figure(figsize=(7.2, 2.4), layout="constrained")
    axes = figure.subplots()
    colours = [COLOURS[0] if name.startswith("journeysim") else "#999999" for name, _ in speeds]
    bars = axes.barh([name for name, _ in speeds], [speed for _, speed in speeds], color=colours)
    axes.bar_label(bars, [f"{speed:,.0f}" for _, speed in speeds], padding=4)
    axes.set(xticks=[], xlim=(0, speeds[-1][1] * 1.15))
    axes.grid(visible=False)
    axes.spines["bottom"].set_visible(False)
    axes.tick_params(axis="y", length=0)
    return figure


def compute_throughputs(results: dict[str, Any]) -> dict[str, float]:
    """Customers a second of processor time, by program."""
    ours = {f"journeysim, {target['what']}": target["customers_per_s"] for target in results["targets"][:3]}
    textbook = results["targets"][0]["customers_per_s"] / results["targets"][0]["times"]
    model_b = results["models"]["b"]
    times_ciw = model_b["textbook SimPy"]["customers_per_s"] / model_b["Ciw"]["customers_per_s"]
    others = {"textbook SimPy": textbook, "Ciw": textbook / times_ciw}
    cimba_ratios = [target["wanted"] for target in results["targets"] if "cimba" in target["what"]]
    return ours | ({"cimba": cimba_ratios[0] * textbook} if cimba_ratios else {}) | others


def _format_speed_rows(results: dict[str, Any]) -> Iterator[str]:
    speeds = compute_throughputs(results)
    for name, speed in speeds.items():
        yield f"| {name} | {speed:,.0f} | {speed / speeds['textbook SimPy']:.1f} |"


def _format_rule_rows(results: dict[str, Any]) -> Iterator[str]:
    for target in results["targets"]:
        if target["what"].startswith("the engine to read"):
            yield f"| {target['what']} | {target['times']:.2f} times as fast as textbook SimPy |"
    for rule in results["own_rules"]:
        yield f"| {rule['what']} | a simulation takes {rule['times']:.1f} times as long |"


def _describe_missed_goals(results: dict[str, Any]) -> Iterator[str]:
    for goal in list_goals(results):
        if goal.missed_by > 0:
            yield f"{goal.text}. {MISSED_GOAL_REASONS.get(goal.what, '')}".rstrip()


if __name__ == "__main__":
    main()
