"""The definitions of all metrics (units, labels and meanings), loaded from ``metrics.yaml``.

The values are computed elsewhere: branch metrics in `journeysim.branch`, satisfaction metrics in
`journeysim.experience` and market metrics in `journeysim.market`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from importlib import resources
from typing import Any, TypeVar

import yaml

from journeysim.errors import Problem, find_closest_name, suggest_name
from journeysim.language import LocalisedText, lazy_format

T = TypeVar("T")

_SYNONYMS = {
    "net_promoter_score visit_promoter_score": "nps, net_promoter, promoter_score",
    "reneged_fraction": "abandonment, abandon, abandoned, abandonments, reneging, renege, give_up, gave_up",
    "balked_fraction": "balking, balk, baulking",
    "utilisation": "utilization, occupancy, staff_utilization, server_utilization, rho, busy",
    "wait_within_target_fraction": "service_level, sla, served_in_time",
    "wait_mean_min": "wait, waiting, wait_time, waiting_time, queue_time, asa, speed_of_answer, wq",
    "wait_p90_min": "p90, p90_wait, wait_p90",
    "service_mean_min": "service_time, handle_time, handling_time, aht",
    "time_in_branch_mean_min": "sojourn, sojourn_time, time_in_system, cycle_time, flow_time, length_of_stay",
    "queue_length_mean": "queue, queue_length, line_length, lq",
    "visits_per_day": "arrivals, arrival, visits, footfall, traffic, throughput",
    "churn_per_year": "churn, attrition, annual_churn",
    "retained_fraction": "retention, survival",
    "satisfied_fraction good_visits_fraction": "csat, satisfaction, customer_satisfaction",
    "heard_mean": "reputation",
    "share_end": "market_share",
    "worth_3_years": "npv, net_present_value",
    "success_fraction": "conversion",
    "net_value_per_year net_value_per_day": "profit",
}
"""Standard terms for the metrics. If a term matches several metrics, the first one that a run has is used."""
_FILLER_WORDS = frozenset(
    {"rate", "ratio", "fraction", "pct", "percent", "mean", "avg", "average", "min", "minutes"}
)
_METRICS_BY_SYNONYM = {
    term: metrics.split() for metrics, terms in _SYNONYMS.items() for term in terms.split(", ")
}


class MetricDict(dict[str, T]):
    """A dictionary keyed by metric name, whose `KeyError` suggests the closest valid name."""

    def __missing__(self, metric: object) -> T:
        hint = suggest_metric(str(metric), self)
        raise KeyError(f"{metric}: unknown metric" + (f"; {hint}" if hint else ""))


@dataclass(frozen=True)
class MetricEntry:
    """The definition of one metric. The header of ``metrics.yaml`` explains the fields."""

    name: str
    about: str
    unit: str
    headings: Mapping[str, str]
    phrases: Mapping[str, str]
    labels: Mapping[str, str]
    meaning: str
    better: str

    @property
    def display_factor(self) -> float:
        """The multiplier for display: 100 for shares (shown in percent) and NPS, and otherwise 1."""
        return 100.0 if self.unit in ("share", "points") else 1.0

    @property
    def is_money(self) -> bool:
        """Whether the metric is an amount in the map's currency."""
        return self.unit.startswith("money")


def _load_entries() -> dict[str, MetricEntry]:
    loader: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    text = (resources.files("journeysim") / "metrics.yaml").read_text(encoding="utf-8")
    return {
        name: MetricEntry(
            name=name,
            about=entry["about"],
            unit=entry["unit"],
            headings=LocalisedText(entry["heading"]),
            phrases=LocalisedText(entry["phrase"]),
            labels=LocalisedText(entry.get("label", entry["phrase"])),
            meaning=entry["meaning"],
            better=entry.get("better", ""),
        )
        for name, entry in yaml.load(text, Loader=loader).items()  # noqa: S506 -- a safe loader
    }


METRICS: Mapping[str, MetricEntry] = MetricDict(_load_entries())
"""All metric definitions by name, in the order in which results list them."""


def list_metric_names(*, in_market: bool) -> tuple[str, ...]:
    """Return the names of all replication-level metrics, including market metrics if ``in_market``."""
    return tuple(name for name, entry in METRICS.items() if in_market or entry.about == "visits")


def check_metric_name(metric: str, file: str, path: str, *, in_market: bool) -> list[Problem]:
    """Return a list with one `Problem` if a metric name is unknown, and otherwise an empty list.

    Parameters
    ----------
    metric : the name that the user gave.
    file, path : where the name was given.
    in_market : whether the scenario has a market.
    """
    known = list_metric_names(in_market=in_market)
    if metric in known:
        return []
    return [Problem(file, 0, 0, path, "unknown metric", metric, suggest_metric(metric, known))]


def suggest_metric(name: str, available: Iterable[str]) -> str:
    """Return a hint with the metric that an unknown name probably means, or an empty string.

    Parameters
    ----------
    name : a misspelt metric, a standard term such as ``nps``, or a metric that this run does not have.
    available : the metrics that the run has.
    """
    known = list(available)
    term = "_".join(word for word in re.split(r"[\W_]+", name.lower()) if word and word not in _FILLER_WORDS)
    if name in METRICS:
        candidates = [name]
    elif term in _METRICS_BY_SYNONYM:
        candidates = _METRICS_BY_SYNONYM[term]
    else:
        close = find_closest_name(name, [*known, *METRICS, *_METRICS_BY_SYNONYM])
        candidates = [] if close is None else _METRICS_BY_SYNONYM.get(close, [close])
    if not candidates:
        return suggest_name(name, known)
    metric = next((each for each in candidates if each in known), candidates[0])
    hint = "" if metric == name else lazy_format("did you mean {}?", metric)
    has_market = any(METRICS[each].about != "visits" for each in known if each in METRICS)
    if metric in known or METRICS[metric].about == "visits" or has_market:
        return hint
    add_market = lazy_format("add a market to the scenario, for example {customers: 12000}")
    return lazy_format("{} That metric needs a market: {}", hint, add_market) if hint else add_market
