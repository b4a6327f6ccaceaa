"""Regenerate the published tables that compare simulated results with reference values.

    python tools/validation.py                    # all tables (takes a few minutes)
    python tools/validation.py cascades queues    # selected tables

Each table appears in one of `PAGES` between ``<!-- table: NAME -->`` and ``<!-- end -->``. The coverage,
selection and service training tables are computed with the same functions as the corresponding tests.
"""

from __future__ import annotations

import importlib
import json
import re
import sys
from collections.abc import Callable, Iterator
from datetime import date
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT))

from tests.support.branch.markov_network import network_day  # noqa: E402
from tests.support.market.fader_hardie import FITTED_YEARS, RETAINED_PERCENT, predict_retention  # noqa: E402

from journeysim.branch.theory.transient import ArrivalWaits, Period, queue_day, single_server_day  # noqa: E402
from tools.published_figures import compare_effects_of_days, compare_published_figures  # noqa: E402

VALIDATION_PAGE = ROOT / "docs/explanation/validation.md"
PAGES = (VALIDATION_PAGE, ROOT / "docs/explanation/evidence.md", ROOT / "tests/theory/README.md")
REPLICATIONS = 25

Rows = Iterator[list[str]]


def _make_touchpoint(service: dict[str, Any], **others: Any) -> dict[str, Any]:
    return {"stage": "Transact", "queue": "line", "service_time": service} | others


def _make_tellers(count: Any) -> dict[str, Any]:
    return {"tellers": {"count": count, "serves": ["line"]}}


def _make_segments(mean: str) -> dict[str, Any]:
    return {"all": {"share": 1, "patience": {"exponential": {"mean": mean}}}}


def _solve_day_with_patience(tellers: int) -> ArrivalWaits:
    return queue_day([Period(8, 40, tellers)], 6, patience_mean_min=21).day


# For each queueing model: its changes to the map of the theory tests, the number of days per replication, and
# a function that returns the exact solution.
QUEUES: dict[str, tuple[dict[str, Any], int, Callable[[], Any]]] = {
    "one teller": (
        {
            "arrivals": {"per_hour": 10},
            "staff": _make_tellers(1),
            "touchpoints": {"counter": _make_touchpoint({"exponential": {"mean": "4 min"}})},
        },
        200,
        lambda: queue_day([Period(8, 10, 1)], 4).day,
    ),
    "one teller, constant service time": (
        {
            "arrivals": {"per_hour": 9},
            "staff": _make_tellers(1),
            "touchpoints": {"counter": _make_touchpoint({"constant": "4 min"})},
        },
        200,
        lambda: single_server_day(8, 9, 4, 0),
    ),
    "one teller, highly variable service time (cv 1.5)": (
        {
            "arrivals": {"per_hour": 9},
            "staff": _make_tellers(1),
            "touchpoints": {"counter": _make_touchpoint({"gamma": {"mean": "4 min", "cv": 1.5}})},
        },
        400,
        lambda: single_server_day(8, 9, 4, 1.5),
    ),
    "five tellers": ({"staff": _make_tellers(5)}, 100, lambda: queue_day([Period(8, 40, 5)], 6).day),
    "three tellers, four waiting places": (
        {"staff": _make_tellers(3), "queues": {"line": {"capacity": 4}}},
        80,
        lambda: queue_day([Period(8, 40, 3)], 6, waiting_places=4).day,
    ),
    **{
        f"{count} tellers, patience of 21 min": (
            {"segments": _make_segments("21 min"), "staff": _make_tellers(count)},
            80,
            partial(_solve_day_with_patience, count),
        )
        for count in (3, 4, 5)
    },
    "time-varying arrivals and staffing, patience of 15 min": (
        {
            "segments": _make_segments("15 min"),
            "arrivals": {"per_hour": {"09:00": 24, "10:30": 60, "12:30": 30}},
            "staff": _make_tellers({"09:00": 3, "10:30": 5, "12:30": 3}),
        },
        100,
        lambda: (
            queue_day([Period(1.5, 24, 3), Period(2, 60, 5), Period(4.5, 30, 3)], 6, patience_mean_min=15).day
        ),
    ),
    "10% rejoin the same queue": (
        {
            "touchpoints": {
                "counter": _make_touchpoint(
                    {"exponential": {"mean": "5 min"}}, next=[{"to": {"counter": 0.1, "leave": 0.9}}]
                )
            }
        },
        100,
        lambda: network_day(8, [40], [5], [4], [[0.1]]).nodes[0],
    ),
}


def queues() -> Rows:
    """Yield the table that compares simulated queues with exact results for a day that starts empty."""
    from journeysim.branch.model.day_plan import list_open_days
    from journeysim.branch.simulate import simulate_replication
    from journeysim.journey.load import parse_journey
    from journeysim.statistics import estimate_mean

    test = importlib.import_module("tests.theory.test_branch_theory")
    yield ["queue", "wait, min: theory", "simulated", "waited, %: theory", "simulated"]
    for name, (parts, days, exact_day) in QUEUES.items():
        journey = parse_journey(json.dumps(test.eight_hours(**parts)), name)
        opened, exact = list_open_days(journey, date(2027, 1, 4), days), exact_day()
        samples: dict[str, list[float]] = {"wait_mean_min": [], "waited_fraction": []}
        for replication in range(REPLICATIONS):
            done = simulate_replication(journey, opened, seed=5, replication=replication, target_wait_min=10)
            for metric in done.metrics:
                if metric.scope == "touchpoint" and metric.metric in samples:
                    samples[metric.metric].append(metric.value)
        wait, waited = (estimate_mean(np.array(values)) for values in samples.values())
        yield [
            name,
            f"{exact.wait_mean_min:.3f}",
            f"{wait.mean:.3f} ± {wait.half_width:.3f}",
            f"{100 * exact.waited_fraction:.2f}",
            f"{100 * waited.mean:.2f} ± {100 * waited.half_width:.2f}",
        ]


def coverage() -> Rows:
    """Yield the table of how often 95% confidence intervals contain the true value."""
    test = importlib.import_module("tests.theory.test_coverage")
    experiments = test.values_by_experiment()
    yield ["metric", "true value", "coverage of 95% confidence intervals"]
    for metric in test.METRICS:
        share = test.covered_share(experiments, metric)
        yield [f"`{metric}`", f"{test.truth_of(metric):.4f}", f"{share:.1%}"]


def selection() -> Rows:
    """Yield the table of how often the Kim-Nelson procedure selects the best option in the worst case."""
    test = importlib.import_module("tests.theory.test_selection")
    yield ["case", "random numbers", "correct selections", "mean replications"]
    for name, deviations in test.DEVIATIONS.items():
        for common in (False, True):
            correct, runs = test.compare(test.MACRO_RUNS, deviations, common=common)
            stream_kind = "common" if common else "independent"
            yield [name, stream_kind, f"{correct / test.MACRO_RUNS:.1%}", f"{runs:.0f}"]


def cascades() -> Rows:
    """Yield the table that compares story cascades on random networks with branching process theory."""
    from tests.support.market.diffusion import cascade_sizes, final_size, mean_cascade_size
    from tests.support.market.networks import random_regular, random_ties

    from journeysim.branch.sampling.streams import RandomStreams
    from journeysim.statistics import estimate_mean

    yield ["reproduction number R", "theory", "simulated"]
    for probability in (0.05, 0.1):
        means = []
        for replication in range(6):
            network = random_regular(60_000, 10, RandomStreams(13, replication))
            seeds = np.arange(0, 60_000, 4)
            means.append(cascade_sizes(network, seeds, probability, RandomStreams(13, replication)).mean())
        result = estimate_mean(np.array(means))
        yield [
            f"R = {9 * probability:g}: mean cascade size",
            f"{mean_cascade_size(10, probability):.3f}",
            f"{result.mean:.3f} ± {result.half_width:.3f}",
        ]
    for reproduction in (1.2, 1.5, 2.0, 3.0):
        sizes = []
        for replication in range(12):
            network = random_ties(20_000, 8, RandomStreams(14, replication))
            reached = (
                cascade_sizes(network, np.arange(10), reproduction / 8, RandomStreams(14, replication))
                / 20_000
            )
            if (reached > 0.05).any():
                sizes.append(reached[reached > 0.05].mean())
        result = estimate_mean(np.array(sizes))
        yield [
            f"R = {reproduction:g}: share reached",
            f"{final_size(reproduction):.4f}",
            f"{result.mean:.4f} ± {result.half_width:.4f}",
        ]


def outbreaks() -> Rows:
    """Yield the table that compares a story's reach in the well-mixed model with the Reed-Frost model."""
    from journeysim.statistics import estimate_mean

    test = importlib.import_module("tests.support.market.viral_story")
    yield ["share of the town reached", "Reed–Frost", "simulated"]
    for reproduction, month in ((2, 3), (2, 5), (2, 7), (2, 9), (2, 36), (1.5, 36), (3, 36)):
        simulated, theory = test.outbreak("well_mixed", reproduction, 16)
        result = estimate_mean(simulated[:, month - 1])
        label = f"R = {reproduction:g}, " + ("final size" if month == 36 else f"month {month}")
        yield [label, f"{theory[month - 1]:.3f}", f"{result.mean:.3f} ± {result.half_width:.3f}"]


def clustering() -> Rows:
    """Yield the table of simple and complex contagion on clustered and random networks."""
    from journeysim.statistics import estimate_mean

    test = importlib.import_module("tests.support.market.viral_story")
    yield ["share of the town convinced", *(f"{network} network" for network in test.NETWORKS)]
    for contagion, label, month in (("simple", "`cascade`", 3), ("complex", "`threshold`, 3 contacts", 36)):
        results = [
            estimate_mean(test.centola(contagion, network, 6)[:, month - 1]) for network in test.NETWORKS
        ]
        yield [f"{label}, month {month}", *(f"{each.mean:.3f} ± {each.half_width:.3f}" for each in results)]


def window() -> Rows:
    """Yield the table of global cascades of the threshold model on random networks."""
    test = importlib.import_module("tests.support.market.thresholds")
    yield ["mean ties", "chance of a global cascade", "simulated", "share convinced by it", "simulated"]
    for ties in (0.7, 1.5, 3, 5, 7):
        reached, (chance, size) = test.simulate_cascades(ties, 10), test.predict_cascades(ties)
        large = reached[reached > test.GLOBAL_SHARE]
        sizes = [f"{size:.3f}", f"{large.mean():.3f}"] if large.size else ["", ""]
        yield [f"{ties:g}", f"{chance:.2f}", f"{large.size} of {reached.size}", *sizes]


def rewiring() -> Rows:
    """Yield the table of the threshold model's reach and duration on rewired rings."""
    test = importlib.import_module("tests.support.market.thresholds")
    yield ["ties rewired", *(f"`contacts: {contacts}`" for contacts in (1, 2, 3))]
    for rewire in (0, 0.1, 0.3, 1):
        runs = (np.array([test.spread_on_ring(rewire, n, each)[2] for each in range(10)]) for n in (1, 2, 3))
        cells = (f"{(months >= 0).mean():.0%} in {months.max(axis=1).mean():.1f} months" for months in runs)
        yield [f"{rewire:.0%}", *cells]


def training() -> Rows:
    """Yield the table that compares figures quoted in service training with a simulated year."""
    from journeysim.statistics import estimate_mean

    test = importlib.import_module("tests.theory.test_service_training")
    claims = importlib.import_module("tests.support.market.claims")
    today = claims.simulate_town("city-branch.yaml", 5, customers=12000, months=12).today
    kinds = {kind: today.values("complaints", "complaint", kind) for kind in test.KINDS}
    bad = sum(kinds.values())
    audience_sizes = {word: today.values(f"told_per_{word}_story") for word in test.TOLD}
    yield ["measure", "service training", "simulated"]
    rows: list[tuple[str, str, np.ndarray]] = [
        ("people told per customer who shares a bad visit", "8 to 10", audience_sizes["bad"]),
        ("people told: bad visit ÷ good visit", "2", audience_sizes["bad"] / audience_sizes["good"]),
        *(
            (f"bad visits {words}, %", taught, 100 * kinds[kind] / bad)
            for kind, (words, taught) in _COMPLAINT_KINDS.items()
        ),
        (
            "revenue from existing customers, %",
            "85 to 95",
            100 * today.values("revenue_from_existing_fraction"),
        ),
    ]
    for name, taught, values in rows:
        one = estimate_mean(values)
        yield [name, taught, f"{one.mean:.2f} ± {one.half_width:.2f}"]


def presets() -> Rows:
    """Yield the table of one simulated year of the city branch under each behaviour preset."""
    from journeysim import load_journey, run, what_if
    from journeysim.market.retention.churn import BASE_REASONS

    journey = load_journey(ROOT / "journeys/city-branch.yaml")
    lunch_shift = {"people": 1, "on": "every day", "hours": "12:00-14:00"}
    options: dict[str, dict[str, Any]] = {
        "Today": {},
        "Fifth teller at lunch": {"staff.tellers.shifts.from_1200": lunch_shift},
        "Complaints resolved fast": {"behaviour.complaints.recovery": "fast"},
    }
    shown = (
        ("12-month retention", "retained_fraction", 1, 4),
        ("satisfied", "satisfied_fraction", 1, 3),
        ("customers lost in 12 months", "lost", 1, 0),
        ("good stories heard, thousands", "told_good", 1000, 1),
        ("bad stories heard, thousands", "told_bad", 1000, 1),
    )
    columns: dict[str, dict[str, str]] = {}
    for preset in ("rules-of-thumb", "evidence"):
        scenario = what_if(
            journey,
            options,
            behaviour=preset,
            start_date="2027-01-04",
            replications=10,
            seed=7,
            parameter_sampling="none",
            market={"customers": 12_000, "months": 12},
        )
        today, *others = run(scenario, steps=False).options
        cells = columns[f"`{preset}`"] = {}
        for label, metric, unit, digits in shown:
            one = today.metrics[metric]
            cells[label] = f"{one.mean / unit:.{digits}f} ± {one.half_width / unit:.{digits}f}"
            if metric == "lost":
                for key, lost in today.estimates.items():
                    if (key.scope, key.metric, key.month) == (
                        "reason",
                        "lost",
                        0,
                    ) and key.name in BASE_REASONS:
                        cells[f"… {key.name.replace('_', ' ')}"] = f"{lost.mean / one.mean:.3f}"
        for option in others:
            label, metric, _, digits = shown[0]
            paired = option.versus_baseline[metric].difference
            half = (paired.high - paired.low) / 2
            cells[f"{option.name}: {label}"] = f"{paired.difference:+.{digits}f} ± {half:.{digits}f}"
    yield ["", *columns]
    for label in next(iter(columns.values())):
        yield [label, *(cells[label].replace("-", "−") for cells in columns.values())]


def cohorts() -> Rows:
    """Yield the retention of Fader and Hardie's cohorts beside the curves fitted to their first years."""
    curves = {name: (published, predict_retention(name)) for name, published in RETAINED_PERCENT.items()}
    yield ["year", "", "regular, %: published", "model", "high end, %: published", "model"]
    for year in range(len(RETAINED_PERCENT["regular"])):
        cells = [f"{curve[year]:.1f}" for pair in curves.values() for curve in pair]
        yield [str(year), "fitted" if year <= FITTED_YEARS else "predicted", *cells]


_COMPLAINT_KINDS = {
    "grumble": ("shared only with friends and family", "85 to 95"),
    "complain": ("reported to the bank", "5 to 15"),
    "media": ("taken to the media", "1 to 5"),
}

TABLES: dict[str, Callable[[], Rows]] = {
    "queues": queues,
    "coverage": coverage,
    "selection": selection,
    "cascades": cascades,
    "outbreaks": outbreaks,
    "clustering": clustering,
    "window": window,
    "rewiring": rewiring,
    "cohorts": cohorts,
    "published": compare_published_figures,
    "days": compare_effects_of_days,
    "training": training,
    "presets": presets,
}


def render_table(name: str) -> str:
    """Compute the named table and return it as Markdown."""
    head, *rows = (f"| {' | '.join(cells)} |" for cells in TABLES[name]())
    return "\n".join([head, "|" + "---|" * (head.count(" | ") + 1), *rows])


def _locate_table(name: str) -> tuple[Path, re.Match[str]]:
    """Return the page that contains the named table, and the match that locates the table."""
    for page in PAGES:
        text = page.read_text(encoding="utf-8")
        if match := re.search(rf"(?<=<!-- table: {name} -->\n\n)(.*?)(?=\n\n<!-- end -->)", text, re.DOTALL):
            return page, match
    raise SystemExit(f"no page contains the table {name}")


def read_published_table(name: str) -> str:
    """Return the Markdown of the named table as it currently appears in the docs."""
    return _locate_table(name)[1][0]


def update_table(name: str) -> None:
    """Recompute the named table and replace it in its page."""
    new = render_table(name)
    page, place = _locate_table(name)
    page.write_text(place.string[: place.start()] + new + place.string[place.end() :], encoding="utf-8")
    print(f"{name}: {'unchanged' if place[0] == new else 'updated'}")


if __name__ == "__main__":
    sys.path.insert(0, str(ROOT))
    for wanted in sys.argv[1:] or list(TABLES):
        update_table(wanted)
