"""Generate docs/explanation/speed.md from the newest saved results: ``python -m bench.speed_page``."""

from __future__ import annotations

import json
from collections.abc import Iterable
from operator import itemgetter
from pathlib import Path
from typing import Any

import matplotlib as mpl
from matplotlib.figure import Figure

from bench.labels import get_label
from bench.models import FOLDER
from bench.release import TOLERANCE, PairedTiming
from journeysim.report import quiet_style
from journeysim.report.sheet import COLOURS, set_number_formatter

PAGE = FOLDER.parent / "docs" / "explanation" / "speed.md"
PICTURE = FOLDER.parent / "docs" / "pictures" / "speed.svg"
RELEASE_RESULTS_FOLDER = "beside-release"
"""Subfolder of the results that holds the comparisons with the last release."""
EXPLORE_RESULTS_FOLDER = "explore"
"""Subfolder of the results that holds the measurements of the live page."""

PAGE_TEMPLATE = """\
# Speed

journeysim simulates a branch day with 1,000 customers in {day_ms} ms on one core.

Unless a section says otherwise, the figures were measured on {date} ({machine}, Python {python}). Both the
speeds and their ratios vary between computers. `make bench` repeats the measurements, checks that journeysim,
SimPy and Ciw agree on waits and abandonment rates, and regenerates this page.

## Compared with other simulators

The benchmark compares journeysim with three general simulation libraries: SimPy, Ciw and cimba. All four
simulators model a branch with a greeter, kiosks, tellers, advisers and two classes of customers who can
abandon the queue. This page calls that test branch *model B* (`bench/model_b.yaml`). *Textbook SimPy* is a
program for the test branch, written in the style of SimPy's tutorials.

![A bar chart compares the speeds of the simulators.](../pictures/speed.svg)

| Program | Customers per CPU second | Relative to textbook SimPy |
|---|--:|--:|
{speeds}

*Simulation only* covers random sampling, simulation and metrics. *Complete command* is `journeysim run`,
including start-up and saving the run; `--save-steps` also saves every step of every visit. The speeds of
journeysim and SimPy are the best of 2 or 3 runs on one core. The speed of the cimba library comes from a
single run, which counted customers without recording their steps. Ciw's speed is estimated from how much
longer Ciw takes than SimPy, by median wall-clock time.

## Reference engine and custom rules

journeysim includes a slower reference engine, which is written in SimPy to be easy to read. The reference
engine and textbook SimPy each simulate 20 days three times, and their fastest runs are compared. Model A
(`bench/model_a.yaml`) is an M/M/5 queue at 90% utilisation.

| Engine and model | Speed relative to textbook SimPy |
|---|--:|
{reference}

[Custom rules](../how-to/analyst.md#add-a-rule-of-your-own) slow a simulation down according to how often they
are called. To measure the slowdown, the test branch is simulated for 60 days with and without a custom rule
that has no effect. The table shows the median slowdown over 9 such comparisons.

| Custom rule | CPU time relative to no rule |
|---|--:|
{rules}

## Complete runs

| Run | Seconds |
|---|--:|
{runs}

The `lunch-hour` scenario has 4 options, each simulated for 24 months in 16 replications. The times for the
`lunch-hour` example are wall-clock times on two cores (best of 2 runs). The remaining rows of the table show
the CPU time of a single process. A *cold start* is a run for which Python has not yet cached its compiled
bytecode. To measure the delay from compiling, a small example is timed with and without cached bytecode (best
of 5 runs each).

## Market size

The table shows how long one process takes to simulate a year of the customer market, including every visit to
our bank. The times exclude the warm-up period and the creation of the social network. The times for small
markets are averaged over several replications.

| People | Branches | Seconds per simulated year | Peak memory, MB |
|--:|--:|--:|--:|
{markets}
{explore}{precision}"""

EXPLORE_TEMPLATE = """
## The live page

The table shows the wall-clock response times of `journeysim explore` on the city branch, from sending a
request to receiving the figures. The memory figure includes the web server and all its worker processes.
Memory use is measured while the sliders are moved {what_ifs} times and the word-of-mouth model is changed.

| Measurement | Median | Worst | Target |
|---|--:|--:|--:|
{rows}

These figures were measured on {date} ({machine}). `python -m bench.explore`
repeats only these measurements.
"""

PRECISION_TEMPLATE = """
## Precision per CPU second

The noisier a simulation is, the more replications it needs: twice the standard deviation requires 4 times as
many. Most of the noise in a net present value (NPV) is caused by customers leaving and joining at random.
journeysim removes most of that noise by [reporting expected numbers of
customers](market.md#expected-and-sampled-customers).

Each replication uses its own random set of plausible assumptions, called a *parameter sample*. To measure
random noise, the benchmark keeps the assumptions fixed and changes only the random seed. Each simulation
gives the financial gain from an option, as an NPV relative to the baseline. The table shows how much an
option's NPV varies between random seeds, as a standard deviation. The variances of all parameter samples are
averaged before taking the square root. *Precision per CPU second* is higher when a simulation is faster or
less noisy:

$$\\text{{precision per CPU second}} = \\frac{{1}}{{s^2 \\, t}}$$

Here $s$ is the standard deviation of the NPV in millions of CNY, and $t$ is the CPU time of one replication
in seconds. Figures in brackets are for release `{release}`.

| Option | Samples × seeds | Standard deviation | Precision per CPU second |
|---|--:|--:|--:|
{noise}

The table's first three rows come from the `lunch-hour` example, and the rest from
`bench/hours_and_branches.yaml`. Much of the remaining noise arises because some valuable VIP customers get
long waits by chance. A standard deviation estimated from only five seeds is rough, so the benchmark repeats
the `lunch-hour` example with 15 more seeds. `make bench` fails if an option's NPV has a standard deviation
above 35k CNY, pooled over all 20 seeds.

| Option | Standard deviation for seeds 6–10, 11–15 and 16–20 | Pooled over seeds 1–20 |
|---|--:|--:|
{seed_sets}

journeysim prints a preliminary answer after the first 4 replications. The benchmark checks that 4
replications are enough to get the sign of an NPV right, by running the `lunch-hour` example with {seeds}
different seeds. After 4 replications, opening the VIP counter to all customers is valued at {lowest} to
{highest} CNY, depending on the seed. Of the {seeds} seeds, {losing} gave a negative NPV.

## Compared with an earlier release

To detect slowdowns, the benchmark times the current code against an earlier release. The two share one
core while they are timed, so background load slows both equally. `make bench` fails if the current code needs
more than {tolerance} times the release's CPU time.

| Run | CPU time relative to release `{release}` |
|---|--:|
{pairs}

The precision was measured on {noise_date} and the CPU times on {date} ({machine}).
`python -m bench.precision` repeats only the measurements of precision and CPU time.
"""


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
    return PAGE_TEMPLATE.format(
        day_ms=f"{1e6 / results['targets'][0]['customers_per_s']:.1f}",
        date=results["date"],
        machine=_format_machine(results),
        python=results["machine"]["python"],
        speeds=_format_rows(
            (name, f"{round(speed, -2):,.0f}", f"{speed / speeds['textbook SimPy']:.1f}")
            for name, speed in speeds.items()
        ),
        reference=_format_rows(
            (get_label(target["what"]), f"{target['times']:.2f}")
            for target in results["targets"]
            if target["what"].startswith("the engine to read")
        ),
        rules=_format_rows(
            (get_label(rule["what"]), f"{rule['times']:.1f}") for rule in results["own_rules"]
        ),
        runs=_format_rows((get_label(run["what"]), f"{run['seconds']:.1f}") for run in results["runs"]),
        markets=_format_rows(
            (
                f"{market['people']:,}",
                str(market["branches"]),
                f"{market['seconds'] / market['years']:.2f}",
                f"{market['peak_mb']:,.0f}",
            )
            for market in results["markets"]
        ),
        explore=render_explore_section(load_newest_results(FOLDER / "results" / EXPLORE_RESULTS_FOLDER)),
        precision=render_precision_sections(load_newest_results(FOLDER / "results" / RELEASE_RESULTS_FOLDER)),
    )


def render_explore_section(results: dict[str, Any]) -> str:
    """Return the speed page's section on the live page, or an empty string without results."""
    if not results:
        return ""
    return EXPLORE_TEMPLATE.format(
        what_ifs=results["what_ifs"],
        rows=_format_rows(
            (f"{each['what']}, {each['unit']}", *format_explore_cells(each))
            for each in results["measurements"]
        ),
        date=results["date"],
        machine=_format_machine(results),
    )


def format_explore_cells(measurement: dict[str, Any]) -> list[str]:
    """Format the median, the worst value and the limit of one measurement of the live page."""
    decimals = 2 if measurement["unit"] == "s" else 0
    values = (measurement[key] for key in ("typical", "worst", "limit"))
    return ["" if value is None else f"{value:,.{decimals}f}" for value in values]


def render_precision_sections(results: dict[str, Any]) -> str:
    """Return the page's sections on precision and the last release, or an empty string without results."""
    if not results:
        return ""
    first_answers = list(results["first_answers"].values())
    return PRECISION_TEMPLATE.format(
        release=results["release"],
        noise=_format_rows(map(_format_noise_cells, results["noise"])),
        seed_sets=_format_rows(
            (
                row["option"],
                ", ".join(map(_format_thousands, row["sd_by_seed_set"][1:])),
                _format_thousands(row["pooled_sd"]),
            )
            for row in results["noise"]
            if "pooled_sd" in row
        ),
        losing=sum(npv < 0 for npv in first_answers) or "none",
        seeds=len(first_answers),
        lowest=_format_thousands(min(first_answers)),
        highest=_format_thousands(max(first_answers)),
        tolerance=TOLERANCE,
        pairs=_format_rows(
            (get_label(pair["what"]), f"{PairedTiming(**pair).ratio:.2f}") for pair in results["pairs"]
        ),
        noise_date=results.get("noise_date", results["date"]),
        date=results["date"],
        machine=_format_machine(results),
    )


def compute_throughputs(results: dict[str, Any]) -> dict[str, float]:
    """Return each program's throughput on model B, in customers per CPU second."""
    targets = results["targets"]
    ours = {f"journeysim, {get_label(target['what'])}": target["customers_per_s"] for target in targets[:3]}
    textbook = targets[0]["customers_per_s"] / targets[0]["times"]
    model_b = results["models"]["b"]
    times_ciw = model_b["textbook SimPy"]["customers_per_s"] / model_b["Ciw"]["customers_per_s"]
    others = {"textbook SimPy": textbook, "Ciw": textbook / times_ciw}
    cimba_ratios = [target["wanted"] for target in targets if "cimba" in target["what"]]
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


def _format_machine(results: dict[str, Any]) -> str:
    return f"{results['machine']['processor']}, {results['machine']['cores']} cores"


def _format_noise_cells(row: dict[str, Any]) -> tuple[str, ...]:
    now, before = row["now"], row["release"]
    return (
        row["option"],
        f"{row['samples']} × {row['seeds']}",
        f"{_format_thousands(now['sd'])} ({_format_thousands(before['sd'])})",
        f"{now['precision_per_s']:,.0f} ({before['precision_per_s']:,.0f})",
    )


def _format_thousands(money: float) -> str:
    return f"{money / 1000:,.0f}k".replace("-", "\N{MINUS SIGN}")


if __name__ == "__main__":
    main()
