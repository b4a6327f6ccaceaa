"""Estimation of all the parameters of a map from a cleaned log. The entry point is `fit_branch`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cached_property

import numpy as np
import polars as pl

from journeysim.calibration.estimation.arrival_rates import (
    ArrivalFit,
    RecurringDays,
    filter_opening_hours,
    fit_arrivals,
)
from journeysim.calibration.estimation.back_office import IS_FILE, spread_files_over_days
from journeysim.calibration.estimation.case_outcomes import CASE_OUTCOME
from journeysim.calibration.estimation.likelihoods import (
    MIN_SAMPLE_SIZE,
    IntervalEstimate,
    PatienceFit,
    estimate_share,
    fit_durations,
)
from journeysim.calibration.estimation.limitations import find_limitations
from journeysim.calibration.estimation.no_shows import bound_no_show_waits
from journeysim.calibration.estimation.presence import Presence, infer_presence
from journeysim.calibration.estimation.queue_rules import QueueRules
from journeysim.calibration.estimation.routes import (
    BalkingFit,
    RoutingFit,
    add_next_steps,
    fit_balking,
    fit_routing,
)
from journeysim.calibration.estimation.service_times import (
    ANY,
    ServiceFit,
    add_held_servers,
    add_service_gaps,
    find_non_reneging_lines,
    fit_patience_by_segment,
    fit_service_by_need,
    fit_wrap_up,
    partition_by_size,
)
from journeysim.calibration.estimation.skills import (
    PriorityFit,
    ServerSpeeds,
    compare_server_speeds,
    count_line_choices,
    estimate_head_starts,
    infer_lines_by_need,
    infer_priorities,
    infer_staff_groups,
    split_off_slow_servers,
)
from journeysim.calibration.estimation.window_lines import WindowLines, count_open_windows, fit_window_lines
from journeysim.errors import InputError
from journeysim.journey.schema.limitations import Limitation
from journeysim.language import join_messages, lazy_format
from journeysim.utils.units import GOLDEN_FRACTION

DEFAULT_SEGMENT = "customer"
"""Segment name used when a log has no segments."""


@dataclass(frozen=True)
class TouchpointFit:
    """The estimated queue, service times and routing of one service point, such as a counter."""

    line: str | None  # queue in which customers wait; None if there is no waiting and no server
    service_time: Mapping[str, Mapping[str, ServiceFit]]  # service times by need and then by segment
    after: ServiceFit | None  # wrap-up time after the customer has left; None if there is none
    route: RoutingFit  # where customers go next
    keeps_server: frozenset[str] = frozenset()  # touchpoints to which the server follows the customer
    without_customer: bool = False  # whether this is work on a file while the customer is away

    @property
    def has_service_times(self) -> bool:
        """Whether the service time at a service point was measured rather than assumed."""
        return any(
            part.fitted.mean_s.n for of_need in self.service_time.values() for part in of_need.values()
        )


@dataclass(frozen=True)
class BranchFit:
    """All the parameters of a branch that were estimated from its log."""

    # dates, customers: the data behind the fit, which covers typical days only
    dates: tuple[date, ...]
    customers: int
    days: ArrivalFit  # opening hours and arrival rates
    segments: Mapping[str, IntervalEstimate]  # share of customers in each segment
    needs: Mapping[str, Mapping[str, IntervalEstimate]]  # share of each need, by segment
    start: Mapping[str, str]  # first touchpoint of each need
    places: Mapping[str, TouchpointFit]  # touchpoints by name
    groups: Mapping[str, tuple[str, ...]]  # queues that each staff group serves, in order of preference
    longest_wait: frozenset[str]  # groups that serve the longest-waiting customer across their queues
    priorities: PriorityFit  # which segments or needs have priority, and in which queues
    turned: Mapping[str, BalkingFit]  # balking, by queue
    head_start_s: Mapping[str, IntervalEstimate]  # priority head start of each segment that has one
    # by segment and then by need; segments with too few abandonments are omitted
    patience: Mapping[str, Mapping[str, PatienceFit]]
    never_reneges: frozenset[str]  # queues without abandonment
    gave_up: Mapping[str, IntervalEstimate]  # abandonment rate by segment, and overall under `ANY`
    presence: Presence  # staff on duty on each day of the log
    steps: pl.DataFrame = field(repr=False)  # steps of arrivals within opening hours; see `to_steps`
    told_by_services: bool = True  # whether ``presence`` was inferred from services rather than recorded
    servers: ServerSpeeds | None = None  # differences in server speed; None if too few servers are named
    # service time of each group of slower staff, as a multiple of the other staff's
    time_factor: Mapping[str, float] = field(default_factory=dict)
    # structures in the records that the map cannot represent, each with its evidence
    limitations: Mapping[Limitation, str] = field(default_factory=dict)
    outcomes: Mapping[str, int] = field(default_factory=dict)  # number of cases with each named outcome
    queue_rules: QueueRules = field(default_factory=QueueRules)  # calling ratios, no-show times, speed-ups
    staying_share: float = 1.0  # share of customers who pick a window blindly; see `WindowLines`

    @cached_property
    def windows(self) -> WindowLines | None:
        """The branch's windows if each has its own line, and otherwise None."""
        if not self.queue_rules.per_window:
            return None
        open_windows = self.presence.within(self.days.hours).people[0]
        return fit_window_lines(self.steps, open_windows, self.staying_share)

    @property
    def lines(self) -> tuple[str, ...]:
        """The names of all queues in the branch, ordered by service point."""
        return tuple(dict.fromkeys(place.line for place in self.places.values() if place.line is not None))


def fit_branch(
    tickets: pl.DataFrame,
    *,
    by_speed: bool = False,
    returning: Sequence[RecurringDays] | None = None,
    country: str = "",
    queue_rules: QueueRules | None = None,
) -> BranchFit:
    """Estimate all the parameters of a journey map from the typical days in a branch's log.

    Parameters
    ----------
    tickets : one row per customer, as returned by `read_log`, or one row per step, as returned by
        `read_own_steps`.
    by_speed : whether to put significantly slower staff into separate groups.
    returning, country : see ``recurring`` and ``country`` in `fit_arrivals`.
    queue_rules : the calling ratios, no-show times and speed-ups to assume. If None, they are detected.

    Raises
    ------
    InputError
        The log contains too few services.
    """
    typical = impute_segments(tickets.filter("usual_day"))
    # A log of steps that take no time still gives routes and delays, as long as it has no queues to staff.
    needs_durations = "line" not in typical.columns or typical["line"].is_not_null().any()
    services = int((typical["service_s"] > 0).sum()) if needs_durations else typical["service_s"].count()
    if services < MIN_SAMPLE_SIZE:
        raise _build_too_few_error(typical, services)
    steps = to_steps(typical)
    days = fit_arrivals(steps.filter("begins"), returning, country)
    steps = filter_opening_hours(steps, days)
    arrivals = steps.filter("begins")
    groups, longest_wait = _rank_group_lines(_find_group_lines(steps), steps)
    rules = QueueRules.detect(steps, groups) if queue_rules is None else queue_rules
    servers = compare_server_speeds(rules.remove_speed_ups(steps))
    time_factor = dict[str, float]()
    if rules.per_window and servers is not None:
        servers = replace(servers, slower=frozenset())  # a map's windows are not particular employees
    if by_speed and servers is not None and servers.slower:
        steps, slower = split_off_slow_servers(steps, groups, servers.slower)
        groups |= {name: groups[template] for name, template in slower.items()}
        longest_wait |= {name for name, template in slower.items() if template in longest_wait}
        time_factor = dict.fromkeys(slower, servers.time_factor)
    lines_served = {name: frozenset(lines) for name, lines in groups.items()}
    worked = rules.append_no_show_calls(spread_files_over_days(steps))
    presence = infer_presence(worked, lines_served, *days.span_s)
    presence = count_open_windows(presence, worked, groups, rules.per_window)
    # These rules explain the order of a queue, which would otherwise be mistaken for a head start.
    explained = [*rules.call_ratio, *rules.per_window]
    without_ratio = steps.with_columns(line=pl.when(~pl.col("line").is_in(explained)).then("line"))
    priority_fit = infer_priorities(without_ratio)
    waited = steps.filter(pl.col("wait_s").is_not_null(), pl.col("line").is_not_null(), ~IS_FILE)
    no_reneging = find_non_reneging_lines(waited)
    routed = _add_routes(_normalise_pace(steps, time_factor, rules))
    return BranchFit(
        dates=presence.dates,
        customers=arrivals.height,
        days=days,
        segments=estimate_shares(arrivals, "segment"),
        needs={
            segment: estimate_shares(part, "need") for segment, part in partition_by_size(arrivals, "segment")
        },
        start={
            need: partition_by_size(part, "place")[0][0] for need, part in partition_by_size(arrivals, "need")
        },
        places=_fit_touchpoints(routed, rules),
        groups=groups,
        longest_wait=longest_wait,
        priorities=priority_fit,
        turned={
            line: fit_balking(part)
            for line, part in partition_by_size(steps.filter(pl.col("line").is_not_null()), "line")
        },
        head_start_s={} if priority_fit.lines else estimate_head_starts(without_ratio),
        patience=fit_patience_by_segment(
            bound_no_show_waits(waited.filter(~pl.col("line").is_in(list(no_reneging))), rules.no_show_s)
        ),
        never_reneges=no_reneging,
        gave_up={ANY: _estimate_abandonment(waited)}
        | {name: _estimate_abandonment(part) for name, part in partition_by_size(waited, "segment")},
        presence=presence,
        steps=steps,
        servers=servers,
        time_factor=time_factor,
        limitations=find_limitations(steps),
        outcomes=_count_outcomes(routed),
        queue_rules=rules,
    )


def _normalise_pace(steps: pl.DataFrame, time_factor: Mapping[str, float], rules: QueueRules) -> pl.DataFrame:
    """Rescale recorded service times to the normal working pace.

    This corrects for slower staff and for staff in a hurry.
    """
    pace = pl.col("group").replace_strict(dict(time_factor), default=1.0, return_dtype=pl.Float64)
    return rules.remove_speed_ups(steps).with_columns(pl.col("service_s") / pace)


def _build_too_few_error(tickets: pl.DataFrame, services: int) -> InputError:
    """Build the error for a log with too few served customers."""
    problem = lazy_format(
        "at least {} services with a start time and an end time are required", MIN_SAMPLE_SIZE
    )
    missing = next((key for key in ("started", "ended") if tickets[key].null_count() == tickets.height), None)
    if "visit" in tickets.columns:
        hint = (
            "export both the start time and the end time of each step"
            if services == 0
            else "export more cases"
        )
    elif missing is None:
        hint = "export more days" if services else "export the start time and the end time of each service"
    else:
        hint = lazy_format(
            "export the times when services {}, or add --column {}=NAME if a column already has them",
            missing,
            missing,
        )
    if missing == "started":
        starter_hint = lazy_format("from the arrivals alone, the command journeysim fit makes a starter map")
        hint = join_messages((lazy_format(hint), starter_hint))
    return InputError.at("", problem, lazy_format("{} on typical days", services), hint)


def impute_segments(tickets: pl.DataFrame) -> pl.DataFrame:
    """Fill in the customer segment of tickets that have none.

    Segments are assigned in the proportions observed for the same need, spread evenly over the rows. This is
    needed because phone systems record a priority only for calls that had to queue.
    """
    known = tickets["segment"].drop_nulls()
    if known.len() == 0:
        return tickets.with_columns(segment=pl.lit(DEFAULT_SEGMENT))
    if known.len() == tickets.height:
        return tickets
    segment = tickets["segment"].to_numpy().copy()
    missing = tickets["segment"].is_null().to_numpy()
    needs = tickets["need"].to_numpy()
    for need in tickets["need"].unique():
        of_need = needs == need
        same_need = tickets["segment"].filter(pl.Series(of_need & ~missing))
        shares = (same_need if same_need.len() else known).value_counts().sort("segment")
        edges = np.cumsum(shares["count"].to_numpy()) / shares["count"].sum()
        place = np.flatnonzero(of_need & missing)
        quantiles = np.arange(place.size) * GOLDEN_FRACTION % 1
        segment[place] = shares["segment"].to_numpy()[np.searchsorted(edges, quantiles, side="right")]
    return tickets.with_columns(segment=pl.Series(segment, dtype=pl.String))


def to_steps(tickets: pl.DataFrame) -> pl.DataFrame:
    """Convert a ticket log to a log of service steps, treating each ticket as a one-step visit.

    Parameters
    ----------
    tickets : must have a ``segment`` column.

    Returns
    -------
    The tickets with ``place`` (touchpoint), ``line`` (queue), ``came`` (start of the visit), ``begins``
    (whether the step starts a case), ``failed`` and ``group`` (null if unknown).
    """
    if "place" in tickets.columns:
        return add_held_servers(tickets)
    line_of = infer_lines_by_need(tickets)
    place_of = {
        need: "counter" if line == "line" else line.removesuffix(" line") for need, line in line_of.items()
    }

    def map_need(by_need: Mapping[str, str]) -> pl.Expr:
        return pl.col("need").replace_strict(dict(by_need), default=None, return_dtype=pl.String)

    return tickets.with_columns(
        place=map_need(place_of),
        line=map_need(line_of),
        came="arrived",
        begins=pl.lit(value=True),
        failed=pl.lit(value=False),
        group=pl.lit(None, pl.String),
        seen=pl.lit(None, pl.Int32),
        turned=pl.lit(None, pl.String),
        kept_s=pl.lit(0.0),
    )


def estimate_shares(customers: pl.DataFrame, column: str) -> dict[str, IntervalEstimate]:
    """Estimate the share of customers with each value of a column, largest share first."""
    return {
        name: estimate_share(part.height, customers.height)
        for name, part in partition_by_size(customers, column)
    }


def _estimate_abandonment(waited: pl.DataFrame) -> IntervalEstimate:
    return estimate_share(waited.height - int(waited["served"].sum()), waited.height)


def _add_routes(steps: pl.DataFrame) -> pl.DataFrame:
    """Add columns that say where each customer went after each step; see `add_next_steps`.

    A ticket with a recorded result is treated as a case with one step.
    """
    if "visit" in steps.columns:
        return add_next_steps(steps)
    if CASE_OUTCOME not in steps.columns:
        return steps
    number = pl.int_range(pl.len())
    return add_next_steps(
        steps.with_columns(case=number, visit=number, step=1, kept_for=pl.lit(None, pl.String))
    )


def _count_outcomes(steps: pl.DataFrame) -> dict[str, int]:
    """Count how many customer cases, such as loan applications, ended with each outcome.

    The most common outcome comes first. Only cases that began in the log and whose last step was served are
    counted.
    """
    if "exit" not in steps.columns:
        return {}
    steps = steps.with_columns(is_new=pl.col("begins").any().over("case"))
    ended = steps.filter(pl.col("served"), ~pl.col("failed")).drop_nulls("exit")
    return {name: int(part["is_new"].sum()) for name, part in partition_by_size(ended, "exit")}


def _fit_touchpoints(steps: pl.DataFrame, rules: QueueRules) -> dict[str, TouchpointFit]:
    """Estimate the parameters of each service point in a log, starting with the busiest."""
    has_routes = "next" in steps.columns
    # The call of a no-show has no touchpoint. It interrupts a gap, which then does not count as wrap-up.
    gaps = add_service_gaps(rules.append_no_show_calls(steps)).drop_nulls("place")
    after = {name: fit_wrap_up(part) for name, part in partition_by_size(gaps, "place")}
    return {
        name: TouchpointFit(
            line=next(iter(part["line"].drop_nulls().unique().sort().to_list()), None),
            service_time=fit_service_by_need(part) or _assume_service(steps),
            after=after.get(name),
            route=fit_routing(part) if has_routes else RoutingFit(),
            keeps_server=frozenset(part["kept_for"].drop_nulls()) if has_routes else frozenset(),
            without_customer=part.filter(~IS_FILE).is_empty(),
        )
        for name, part in partition_by_size(steps, "place")
    }


def _assume_service(steps: pl.DataFrame) -> dict[str, dict[str, ServiceFit]]:
    """Return a fallback service time for a service point that has no recorded times.

    The fallback pools the service times of all touchpoints.
    """
    seconds = steps.filter(pl.col("service_s") > 0)["service_s"].to_numpy()
    fitted = fit_durations(seconds if seconds.size else np.zeros(1))
    return {ANY: {ANY: ServiceFit(replace(fitted, mean_s=replace(fitted.mean_s, n=0)))}}


# -- staff -------------------------------------------------------------------------------------------------


def _find_group_lines(steps: pl.DataFrame) -> dict[str, frozenset[str]]:
    """Return the queues of each staff group, inferring the groups if the log does not name them."""
    served = steps.filter(pl.col("line").is_not_null())
    if served.is_empty():
        return {}
    if served["group"].null_count() == served.height:
        return infer_staff_groups(served)
    lines = served.filter(pl.col("group").is_not_null()).group_by("group").agg(pl.col("line").unique())
    return {str(group): frozenset(own) for group, own in lines.sort("group").iter_rows()}


def _rank_group_lines(
    groups: Mapping[str, frozenset[str]], steps: pl.DataFrame
) -> tuple[dict[str, tuple[str, ...]], frozenset[str]]:
    """Sort each staff group's queues by priority, highest first.

    Also return the groups that serve the longest-waiting customer first.
    """
    several = [name for name, lines in groups.items() if len(lines) > 1]
    if steps["group"].null_count() < steps.height:
        choices = {name: count_line_choices(steps, name) for name in several}
    else:
        choices = dict.fromkeys(several, count_line_choices(steps)) if several else {}
    ranks = {name: choice.compute_ranks() for name, choice in choices.items()}
    in_order = {
        name: tuple(sorted(lines, key=lambda line: (ranks[name][line], line)))
        if name in ranks
        else tuple(lines)
        for name, lines in groups.items()
    }
    return in_order, frozenset(name for name, choice in choices.items() if not choice.has_priority.any())


# -- the table of recorded customers that a map replays --------------------------------------------------

_QUANTILE_EPSILON = 1e-12
"""Quantiles are kept this far from 0 and 1 so that no duration is infinite."""


def list_service_columns(fit: BranchFit, touchpoints: Iterable[str]) -> dict[str, str]:
    """Return the names of the table columns that hold recorded service times.

    There is one column for each touchpoint whose service time varies.
    """
    if "place" not in fit.steps.columns:
        return {}  # queue displays show queue lengths, but no individual services
    return {
        name: f"{name} service"
        for name, place in fit.places.items()
        if name in touchpoints
        and not place.without_customer
        and any(
            service.fitted.family != "constant" or service.short
            for of_need in place.service_time.values()
            for service in of_need.values()
        )
    }


def build_customer_table(tickets: pl.DataFrame, fit: BranchFit, columns: Mapping[str, str]) -> pl.DataFrame:
    """Build the table of recorded customers, with each customer's wait, outcome and service times.

    Parameters
    ----------
    tickets : see `to_steps`. In a step log, the waits of each visit are summed.
    columns : see `list_service_columns`.

    Returns
    -------
    A table with ``arrived``, ``segment``, ``need``, ``wait_min``, ``outcome`` and the service time columns,
    which are empty where nothing was recorded. Service times are given as quantiles of the map's
    distribution.
    """
    if "visit" not in tickets.columns:
        tickets = tickets.with_columns(visit=pl.int_range(pl.len()))
    customers = to_visits(tickets).sort("came", maintain_order=True)
    ended = (
        pl.when("served").then(pl.lit("served")).when(pl.col("left").is_not_null()).then(pl.lit("reneged"))
    )
    table = customers.select(
        "visit",
        arrived=pl.col("came").dt.strftime("%Y-%m-%d %H:%M:%S"),
        segment="segment",
        need="need",
        wait_min=(pl.col("wait_s") / 60).round(3),
        outcome=ended,
    )
    tickets = _normalise_pace(tickets, fit.time_factor, fit.queue_rules) if columns else tickets
    for touchpoint, column in columns.items():
        at_touchpoint = tickets.filter(pl.col("place") == touchpoint).unique(
            "visit", keep="first", maintain_order=True
        )
        lengths = _compute_service_quantiles(at_touchpoint, fit.places[touchpoint].service_time).rename(
            {"shorter": column}
        )
        table = table.join(lengths, on="visit", how="left", maintain_order="left")
    return table.drop("visit")


def to_visits(tickets: pl.DataFrame) -> pl.DataFrame:
    """Reduce a log to one row per customer visit, summing the waits within each visit."""
    if "step" in tickets.columns:
        tickets = tickets.sort("visit", "step").with_columns(
            pl.col("wait_s").sum().over("visit"), pl.col("served", "left").last().over("visit")
        )
    return tickets.filter("begins") if "begins" in tickets.columns else tickets


def _compute_service_quantiles(
    steps: pl.DataFrame, service: Mapping[str, Mapping[str, ServiceFit]]
) -> pl.DataFrame:
    """Return where each recorded service time falls in the fitted distribution, as a quantile.

    The columns are ``visit`` and ``shorter`` (the quantile).

    Parameters
    ----------
    steps : steps with service times rescaled to the normal pace, as in a map.
    service : fitted service times at this touchpoint, by need and then by segment.
    """
    noted = steps.filter(pl.col("service_s").is_not_null())
    parts = [noted.select("visit", shorter="service_s").clear()]
    for (need, segment), part in noted.partition_by("need", "segment", as_dict=True).items():
        of_need = service.get(need) or service[ANY]
        of_kind = of_need.get(segment) or of_need[ANY]
        shares = (
            of_kind.share_below(part["service_s"].to_numpy())
            .clip(_QUANTILE_EPSILON, 1 - _QUANTILE_EPSILON)
            .round(12)
        )
        parts.append(part.select("visit", shorter=pl.Series(np.asarray(shares))))
    return pl.concat(parts)
