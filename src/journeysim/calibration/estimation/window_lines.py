"""Detection of windows that each have their own line, and of the times at which they were open.

A shared line is served in order of arrival, whichever window becomes free. Separate lines keep that order
only within each window: whoever waits starts when the service ahead ends, and is meanwhile overtaken at all
the other windows. Priorities would also upset the order within a window, and windows that form a team would
not overtake each other.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace

import numpy as np
import polars as pl
from scipy.ndimage import grey_closing

from journeysim.calibration.estimation.likelihoods import MIN_SAMPLE_SIZE
from journeysim.calibration.estimation.log_times import ROUNDING_S, find_resolution_s
from journeysim.calibration.estimation.presence import BRIEF_GAP_S, STEP_S, IdleServerWaits, Presence
from journeysim.utils.units import FloatArray, IntArray

_MAX_TESTED_TICKETS = 5000
"""Only this many of the latest tickets are tested, which is ample."""
_COMPARED_STARTS = 12
"""Number of services, just before a customer's own, that are examined for overtaking."""
_MIN_NAMED_SHARE = 0.95
_MAX_OVERLAP_SHARE = 0.15
"""A name whose services overlap more often than this does not stand for one window."""
_MIN_EXPLAINED_WAIT = 0.6
"""Smallest share of all waiting during which the customer's own window was serving those ahead."""
_MIN_OVERTAKING_RATE = 0.1
"""Smallest share of the services at other windows, during a wait, that go to somebody who came later."""
_MIN_COMPLETED_SHARE = 0.03
"""Smallest share of overtaking services that also end during the wait, which wrong starts cannot feign."""
_MIN_TYPICAL_RATIO = 0.4
"""Smallest rate of overtaking at the median window, relative to the rate at all windows together."""
_IN_ORDER_RATIO = 0.25
"""Customers count as served in order if they are overtaken less than this, relative to other windows."""
_MIN_EXPECTED_OVERTAKINGS = 20
"""Number of overtakings to expect between two windows before their absence means anything."""
_FALSE_CLOSURE_RISK = 0.01
"""Probability that chance alone makes some window in a log look closed."""
_HANDOVER_STEPS = 5
"""A shorter dip in the open windows is the idle time between two employees at one window."""
_MIN_WAITING_ELSEWHERE = 5
"""An unused window counts as closed only if at least this many customers queued at the others."""


@dataclass(frozen=True)
class WindowLines:
    """The windows of a branch in which each has its own line, numbered from the busiest of each day."""

    count: int  # most windows open at once
    always_open: int  # how many of them never close
    # Share of the customers who pick a window regardless of the lines, for each window that they can pick. A
    # map cannot route by the time of day, so these are the windows that never open late or reopen.
    shares: tuple[float, ...]
    staying_share: float  # share of all customers who do so; the others take the shortest line


def find_lines_per_window(steps: pl.DataFrame) -> frozenset[str]:
    """Return a ticket log's only queue if it is really a line at each window, and otherwise nothing.

    Parameters
    ----------
    steps : see `to_steps`.
    """
    if "visit" in steps.columns or steps["line"].n_unique() != 1:
        return frozenset()
    served = steps.tail(_MAX_TESTED_TICKETS).filter("served")
    services = _list_services(served)
    if services["server"].n_unique() < 2 or services.height < _MIN_NAMED_SHARE * served.height:
        return frozenset()
    slack_s = max(find_resolution_s(served), ROUNDING_S)
    if _waits_for_own_window(services, slack_s) and _is_overtaken_only_elsewhere(services):
        return frozenset(steps["line"].head(1))
    return frozenset()


def _list_services(tickets: pl.DataFrame) -> pl.DataFrame:
    """Return the services at named windows in order of their start, with times in seconds.

    ``free_s`` is the end of the window's previous service, and ``midnight_s`` the start of the date.
    """
    start_s = pl.col("started").dt.epoch("ms") / 1000
    services = tickets.filter("served").select(
        "date",
        "server",
        "need",
        "segment",
        "wait_s",
        midnight_s=pl.col("date").cast(pl.Datetime("ms")).dt.epoch("ms") / 1000,
        arrival_s=start_s - pl.col("wait_s"),
        start_s=start_s,
        end_s=start_s + pl.col("service_s").fill_null(0.0),
    )
    ordered = services.drop_nulls(["server", "arrival_s"]).sort("start_s", "end_s", "arrival_s")
    return ordered.with_columns(free_s=pl.col("end_s").shift().over("date", "server").fill_null(-math.inf))


def _waits_for_own_window(services: pl.DataFrame, slack_s: float) -> bool:
    """Return whether each window serves one customer at a time, and most waiting is for those ahead."""
    overlaps = services.filter(pl.col("free_s") > pl.col("start_s") + slack_s).height
    behind_s = (pl.min_horizontal("free_s", "start_s") - pl.col("arrival_s")).clip(0)
    explained_s = float(services.select(behind_s.sum()).item())
    is_explained = explained_s > _MIN_EXPLAINED_WAIT * float(services["wait_s"].sum())
    return is_explained and overlaps <= _MAX_OVERLAP_SHARE * services.height


def _is_overtaken_only_elsewhere(services: pl.DataFrame) -> bool:
    """Return whether waiting customers are overtaken at every other window, but not at their own."""
    starts, overtakings, completed = _count_overtakings(services)
    is_other = ~np.eye(len(starts), dtype=bool)
    total = overtakings[is_other].sum()
    if total < MIN_SAMPLE_SIZE or completed[is_other].sum() < _MIN_COMPLETED_SHARE * total:
        return False
    rate = total / starts[is_other].sum()
    keeps_order = overtakings.trace() <= _IN_ORDER_RATIO * rate * starts.trace()
    if rate < _MIN_OVERTAKING_RATE or not keeps_order:
        return False
    return not _has_team(rate * starts * is_other, overtakings * is_other)


def _has_team(expected: FloatArray, overtakings: IntArray) -> bool:
    """Return whether some windows share a line, since their customers are overtaken far less than others'."""
    is_in_order = (expected >= _MIN_EXPECTED_OVERTAKINGS) & (overtakings < _IN_ORDER_RATIO**2 * expected)
    # In a large team, each pair of windows has too few cases, but most windows show it.
    has_waits = expected.any(axis=1)
    ratios = overtakings[has_waits].sum(axis=1) / expected[has_waits].sum(axis=1)
    return bool(is_in_order.any() or np.median(ratios) < _MIN_TYPICAL_RATIO)


def _count_overtakings(services: pl.DataFrame) -> tuple[IntArray, IntArray, IntArray]:
    """Count the services that began while a similar customer waited, and those among them of later arrivals.

    Only the time during which the waiting customer's window was busy counts, since even customers from a
    shared line overtake each other on the way to their windows.

    Returns
    -------
    The two counts, and the overtaking services that also ended during the wait. Each has the shape (window of
    the waiting customer, window of the service).
    """
    window, kind = (
        services.select(pl.struct(keys).rank("dense") - 1).to_series().to_numpy().astype(np.int64)
        for keys in (["server"], ["need", "segment"])
    )
    arrival_s, start_s, end_s, free_s = (
        services.select("arrival_s", "start_s", "end_s", "free_s").to_numpy().T
    )
    waiter = np.repeat(np.arange(services.height), _COMPARED_STARTS)
    other = (waiter - np.tile(np.arange(1, _COMPARED_STARTS + 1), services.height)).clip(0)
    is_meanwhile = (start_s[other] > arrival_s[waiter]) & (start_s[other] < free_s[waiter])
    is_compared = is_meanwhile & (kind[other] == kind[waiter])
    overtook = is_compared & (arrival_s[other] > arrival_s[waiter])
    windows = int(window.max()) + 1
    pair = window[waiter] * windows + window[other]
    starts, overtakings, completed = (
        np.bincount(pair[chosen], minlength=windows**2).reshape(windows, windows)
        for chosen in (is_compared, overtook, overtook & (end_s[other] < free_s[waiter]))
    )
    return starts, overtakings, completed


def count_open_windows(
    presence: Presence, tickets: pl.DataFrame, groups: Mapping[str, Collection[str]], lines: Collection[str]
) -> Presence:
    """Replace the headcount of the groups at separate lines with the number of open windows.

    A wait at one window says nothing about the others. A window therefore counts as open unless it served
    nobody for longer than chance explains, while customers queued elsewhere. Short breaks thus go unnoticed.

    Parameters
    ----------
    presence, tickets, groups : see `infer_presence`.
    lines : the queues that stand for a line at each window.
    """
    if not lines:
        return presence
    people = presence.people.copy()
    middles_s = presence.open_s + STEP_S * (np.arange(people.shape[2]) + 0.5)
    for number, own in enumerate(groups.values()):
        if not set(own) <= set(lines):
            continue
        # On days without the windows' names, only the most services at once are known.
        people[number] = np.ceil(people[number].max(axis=1, keepdims=True))
        services = _list_services(tickets.filter(pl.col("line").is_in(list(own))))
        evidence = math.log(max(services.height, 1) / _FALSE_CLOSURE_RISK)
        for (day,), of_day in services.partition_by("date", as_dict=True).items():
            times_s = of_day["midnight_s"][0] + middles_s
            counts = np.zeros(times_s.size)
            for server in of_day["server"].unique():
                counts += 1
                for since_s, until_s in _find_closures(of_day, server, evidence):
                    counts -= (times_s > since_s) & (times_s < until_s)
            people[number, presence.dates.index(day)] = grey_closing(counts, (_HANDOVER_STEPS,)).clip(1)
    return replace(presence, people=people)


def _find_closures(services: pl.DataFrame, server: str, evidence: float) -> Iterator[tuple[float, float]]:
    """Yield the start and end of each period of one day in which a window was closed.

    Parameters
    ----------
    evidence : the negative logarithm of the probability below which a period without customers is no chance.
    """
    own = np.flatnonzero((services["server"] == server).to_numpy())
    start_s, end_s, wait_s = (services[name].to_numpy() for name in ("start_s", "end_s", "wait_s"))
    since_s = np.append(-np.inf, end_s[own])
    until_s = np.append(start_s[own], np.inf)
    first = np.searchsorted(start_s, since_s)
    last = np.searchsorted(start_s, until_s)
    elsewhere = (last - first).clip(0)
    queued = np.append(0, np.cumsum(wait_s > 0))
    # The median gives the window's share while it is open, because closures do not affect it.
    share = 1 / (1 + max(float(np.median(elsewhere)) / math.log(2), services["server"].n_unique() - 1))
    is_unlikely = -elsewhere * math.log1p(-min(share, 0.5)) > evidence
    is_closed = is_unlikely & (queued[last] - queued[first] >= _MIN_WAITING_ELSEWHERE)
    yield from zip(since_s[is_closed], until_s[is_closed], strict=True)


def fit_window_lines(steps: pl.DataFrame, open_windows: FloatArray, staying_share: float) -> WindowLines:
    """Count the windows of a branch with a line at each, and estimate how popular they are.

    Parameters
    ----------
    open_windows : shape (days, steps).
    """
    counts = np.round(open_windows).astype(np.int64)
    most_later = np.maximum.accumulate(counts[:, ::-1], axis=1)[:, ::-1]
    can_be_picked = max(int(counts[counts < most_later].min(initial=counts.max())), 1)
    of_days = steps.filter("served").drop_nulls("server").group_by("date", "server").len()
    ranked = of_days.with_columns(rank=pl.col("len").rank("ordinal", descending=True).over("date"))
    customers = ranked.group_by("rank").agg(pl.col("len").mean()).sort("rank")["len"].head(can_be_picked)
    return WindowLines(
        int(counts.max()), int(counts.min()), tuple(customers / customers.sum()), staying_share
    )


def split_by_window(presence: Presence, windows: Mapping[str, Collection[str]]) -> Presence:
    """Divide the headcount of some groups among their windows, of which the first ones are open.

    Parameters
    ----------
    windows : the names of the windows of each such group. The last gets everybody who is left.
    """
    if windows.keys().isdisjoint(presence.groups):
        return presence
    people: dict[str, FloatArray] = {}
    for group, headcount in zip(presence.groups, presence.people, strict=True):
        *first, last = windows.get(group, (group,))
        for number, name in enumerate(first):
            people[name] = (headcount - number).clip(0, 1)
        people[last] = (headcount - len(first)).clip(0)
    return replace(presence, groups=tuple(people), people=np.stack(list(people.values())), known=None)


def measure_idle_window_waits(tickets: pl.DataFrame) -> IdleServerWaits:
    """Measure how much customers wait although their own window is idle."""
    services = _list_services(tickets)
    found_free = (services["free_s"] + BRIEF_GAP_S < services["arrival_s"]).to_numpy()
    return IdleServerWaits.from_waits(services["wait_s"].to_numpy(), found_free, find_resolution_s(tickets))
