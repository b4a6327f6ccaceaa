"""Backtest of a map on a step log, comparing the activities, rework and duration of cases.

Results are summed by the date on which each case began, so every measure is a ratio of sums and every
confidence interval is computed across days. The simulation stops when the log ends, so recorded and simulated
cases are censored in the same way.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, timedelta
from functools import cached_property
from typing import Any

import numpy as np
import polars as pl
from scipy.special import stdtrit

from journeysim.calibration.estimation.back_office import IS_FILE, spread_files_over_days
from journeysim.calibration.estimation.fit import to_steps
from journeysim.calibration.estimation.presence import infer_presence, measure_idle_server_waits
from journeysim.calibration.estimation.service_times import partition_by_size
from journeysim.calibration.logs.roster_files import read_roster_presence
from journeysim.calibration.logs.step_logs import ENTRY_TOUCHPOINT, exported_steps_to_tickets
from journeysim.calibration.validation.backtest import (
    DayReplayer,
    Replay,
    build_recorded_arrivals,
    get_opening_span,
    match_customers_to_map,
)
from journeysim.calibration.validation.judgement import (
    MAX_RELATIVE_ERROR,
    ValidityScope,
    by_row,
    classify_trust,
    jackknife_relative_error,
)
from journeysim.calibration.validation.map_rules import append_map_no_show_calls
from journeysim.errors import InputError
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.scalars import Trust
from journeysim.language import gettext_noop, join_names, lazy_format, list_translations
from journeysim.statistics import Estimate, finite_or_none
from journeysim.utils.units import FloatArray

COUNT, TOTAL = range(2)
"""Indices along the first axis of an array of sums: the denominator and the numerator of a mean."""
CASE_MEASURES = {
    "activities": gettext_noop("activities per case"),
    "repeats": gettext_noop("of which repeated"),
    "activity_min": gettext_noop("minutes per activity"),
    "delay_days": gettext_noop("days until the next activity"),
    "through_days": gettext_noop("days from start to end"),
    "wait_min": gettext_noop("minutes of waiting per activity"),
}
"""Labels of the compared measures, keyed by their names in `CaseVerdict.document`."""
_HOLDOUT_SHARE = 0.2
"""Share of cases, the most recent ones, that are tested if no start date is given."""
_CHANCE_SPREADS = 3
"""Standard deviations by which a log can differ from its true map's replications in one of the measures."""
_MIN_ACTIVITY_SHARE = 0.005
"""Minimum share of all steps for an activity to be reported separately, or an error in repeats to count."""


@dataclass(frozen=True)
class CaseTest:
    """Observed and simulated totals for multi-step cases, such as loan applications.

    Parameters
    ----------
    dates : the dates on which the cases began.
    activities : activity names, most frequent first.
    observed, simulated : sums of shape (2, dates, measures + activities). They hold the `COUNT` and `TOTAL`
        of each of `CASE_MEASURES`, followed by the number of cases and of occurrences for each activity.
        Simulated sums are means over replications.
    before : the same sums for the preceding period, of shape (2, earlier dates, measures + activities).
    notes : what was excluded, and why.
    free_ratio, seen, roster_notes : see `BackTest`.
    spread : the coefficient of variation of each of `CASE_MEASURES` between replications.
    """

    dates: tuple[date, ...]
    activities: tuple[str, ...]
    observed: FloatArray
    simulated: FloatArray
    before: FloatArray
    notes: tuple[str, ...]
    free_ratio: float = 0.0
    seen: int = 0
    roster_notes: tuple[str, ...] = ()
    spread: Mapping[str, float] = field(default_factory=dict)

    @property
    def cases(self) -> int:
        """The number of cases, such as loan applications, that began in the test period."""
        return int(self.observed[COUNT, :, 0].sum())


def backtest_cases(journey: Journey, steps: pl.DataFrame, replay: Replay) -> CaseTest:
    """Simulate a log's multi-step cases, such as loan applications, and compare them with the log.

    Only cases that began on or after the given date are used.
    """
    steps = to_steps(steps)
    _check_activities(journey, steps)
    known, notes = match_customers_to_map(journey, steps.filter("begins"))
    began = known["date"].sort().to_list()
    first = replay.first or (began[int((1 - _HOLDOUT_SHARE) * len(began))] if began else date.max)
    dates, earlier = (
        tuple(known.filter(chosen)["date"].unique().sort().to_list())
        for chosen in (pl.col("date") >= first, pl.col("date") < first)
    )
    if not dates:
        extent = lazy_format("no customer in the log arrived during the map's opening hours")
        if earlier:
            extent = lazy_format("the last case began on {}", earlier[-1])
        raise InputError.at("--from", "a date within the log is required", str(first), extent)
    is_known = pl.col("case").is_in(known["case"].implode())
    # Cases that began before the log are not compared, but they show who was on duty.
    worked = steps.filter(is_known | ~pl.col("begins").any().over("case"))
    steps = steps.filter(is_known)
    groups = {
        name: frozenset(group.serves) for name, group in journey.staff.items() if group.kind == "person"
    }
    # If cases queue for staff, earlier cases that are still open add to the workload.
    replayed_cases = known if groups else known.filter(pl.col("date") >= first)
    worked = spread_files_over_days(worked).filter(pl.col("date") >= replayed_cases["date"].min())
    with_calls = append_map_no_show_calls(journey, worked)
    presence = infer_presence(with_calls, groups, *get_opening_span(known))
    if replay.roster is not None:
        presence = read_roster_presence(replay.roster, worked, presence, groups, replay.date_order)
    arrivals = build_recorded_arrivals(journey, replayed_cases, worked["date"].unique().sort().to_list())
    replayer = DayReplayer(journey, arrivals, presence, replay)
    done = steps.filter("served", ~pl.col("place").is_in(list_translations(ENTRY_TOUCHPOINT)))
    activities = tuple(
        name
        for name, part in partition_by_size(done, "place")
        if part.height >= _MIN_ACTIVITY_SHARE * done.height
    )

    last_dates = dict(steps.select("date", "last_date").unique().iter_rows())
    # An export has several histories, each of which cuts off its own cases.
    cut_off = pl.col("date").min().over("case").replace_strict(last_dates, default=None, return_dtype=pl.Date)

    def measure_cases(simulated: pl.DataFrame) -> FloatArray:
        table = simulated.with_columns(option=pl.lit(""), replication=pl.lit(0))
        seen = exported_steps_to_tickets(table).filter(pl.col("date") <= cut_off)
        return aggregate_cases(seen, dates, activities)

    replications = np.array(list(map(measure_cases, replayer.iter_steps())))
    return CaseTest(
        dates=dates,
        activities=activities,
        observed=aggregate_cases(steps, dates, activities),
        simulated=replications.mean(axis=0),
        spread=_measure_spread(replications),
        before=_aggregate_previous_period(steps, dates, activities),
        notes=notes,
        roster_notes=presence.notes,
        free_ratio=measure_idle_server_waits(
            with_calls.filter(~IS_FILE), groups, *get_opening_span(known)
        ).ratio
        if groups
        else 0.0,
    )


def _measure_spread(replications: FloatArray) -> dict[str, float]:
    """Return each measure's coefficient of variation between replications, if there are several."""
    if len(replications) == 1:
        return {}
    means = np.array([by_row(sums.sum(axis=1), TOTAL) for sums in replications])
    return {
        name: float(values.std(ddof=1) / values.mean())
        for name, values in zip(CASE_MEASURES, means.T, strict=False)
        if values.mean() > 0
    }


def _aggregate_previous_period(
    steps: pl.DataFrame, dates: Sequence[date], activities: Sequence[str]
) -> FloatArray:
    """Compute totals for logged cases, such as loan applications, from before the validation period.

    The totals cover an equally long period immediately before it. Cases are censored at the start of the
    test.
    """
    period = max(steps["date"].to_list()) - dates[0] + timedelta(days=1)
    earlier = steps.filter(pl.col("date") < dates[0])
    began = earlier.filter("begins", pl.col("date").is_between(dates[0] - period, dates[-1] - period))
    return aggregate_cases(earlier, began["date"].unique().sort().to_list(), activities)


def _check_activities(journey: Journey, steps: pl.DataFrame) -> None:
    """Raise an error if most logged steps are not in the journey map."""
    is_known = steps["place"].is_in(list(journey.touchpoints))
    if is_known.sum() < steps.height / 2:
        examples = ", ".join(steps.filter(~is_known)["place"].unique().sort().head(3).to_list())
        problem = "most activities are not touchpoints of the map"
        hint = lazy_format(
            "the map has {}; to fit a map to this log, use journeysim fit",
            ", ".join(list(journey.touchpoints)[:3]),
        )
        raise InputError.at(lazy_format("the log"), problem, examples, hint)


def aggregate_cases(steps: pl.DataFrame, dates: Sequence[date], activities: Sequence[str]) -> FloatArray:
    """Compute daily totals, such as step counts and waiting times, from a log.

    Each case counts on the date on which it began; see `CaseTest`.
    """
    done = steps.filter(pl.col("served"), ~pl.col("place").is_in(list_translations(ENTRY_TOUCHPOINT)))
    days = pl.col("date")
    cases = pl.lit(1)
    throughput_time = pl.coalesce("ended", "started").max() - pl.col("started").min()
    measures = {
        "activities": (cases, pl.len()),
        "repeats": (cases, pl.len() - pl.col("place").n_unique()),
        "activity_min": (pl.col("service_s").count(), pl.col("service_s").sum() / 60),
        "delay_days": (days.n_unique() - 1, (days.max() - days.min()).dt.total_days()),
        "through_days": (cases, throughput_time.dt.total_seconds() / 86_400),
        "wait_min": (pl.col("wait_s").count(), pl.col("wait_s").sum() / 60),
    }
    pairs = [*measures.values(), *((cases, (pl.col("place") == name).sum()) for name in activities)]
    parts = [
        pair[which].cast(pl.Float64).alias(f"{row} {which}")
        for which in (COUNT, TOTAL)
        for row, pair in enumerate(pairs)
    ]
    began = done.group_by("case").agg(*parts, date=days.min()).drop("case")
    by_date = began.group_by("date").agg(pl.all().sum())
    wanted = pl.DataFrame({"date": list(dates)}, schema={"date": pl.Date})
    totals = wanted.join(by_date, on="date", how="left", maintain_order="left").drop("date").fill_null(0.0)
    return totals.to_numpy().reshape(len(dates), 2, len(pairs)).transpose(1, 0, 2)


# -- the verdict -----------------------------------------------------------------------------------------

_REASON_TEMPLATES = {
    "activities": gettext_noop("{:+.0%} in activities"),
    "repeats": gettext_noop("{:+.0%} in repeats"),
    "delay_days": gettext_noop("{:+.0%} in delays"),
    "through_days": gettext_noop("{:+.0%} in total time"),
    "wait_min": gettext_noop("{:+.0%} in waits for staff"),
}
_VERDICT_TEMPLATES = {
    ValidityScope.WORK_AND_TIME: gettext_noop(
        "The map is reliable enough for what-if analysis of the workload and duration of cases."
    ),
    ValidityScope.NEITHER: gettext_noop(
        "The map is not reliable enough for what-if analysis of either the workload or the duration of "
        "cases, because {}."
    ),
    ValidityScope.WORK: gettext_noop(
        "The map is reliable enough for what-if analysis of the workload of cases, but not of their "
        "duration, because {}."
    ),
    ValidityScope.TIME: gettext_noop(
        "The map is reliable enough for what-if analysis of the duration of cases, but not of their "
        "workload, because {}."
    ),
}
_WORK_MEASURES = frozenset({"activities", "repeats"})


@dataclass(frozen=True)
class CaseVerdict:
    """The result of validating a journey map against logged cases, such as loan applications.

    A map is valid for workload if activities and repeats per case are within 10% of the records. It is valid
    for duration if the delays between days of work, the time from start to end and the waits for staff are
    all within 10%.
    """

    test: CaseTest

    def off_by(self, row: int) -> Estimate:
        """Return the relative error of one simulated statistic, with its 95% confidence interval.

        The statistic is a measure or an activity.
        """
        return jackknife_relative_error(self.test.simulated[:, :, row], self.test.observed[:, :, row])

    @cached_property
    def measures(self) -> dict[str, int]:
        """A mapping from the names of the available statistics to array indices.

        The names are those in `document`, and the indices refer to the array of sums.
        """
        has_values = self.test.observed.sum(axis=1).all(axis=0)
        return {name: row for row, name in enumerate(CASE_MEASURES) if has_values[row]}

    @property
    def names(self) -> tuple[str, ...]:
        """The display labels of the statistics that are compared with the log.

        There is one label for each row of the array of sums.
        """
        measures = map(lazy_format, CASE_MEASURES.values())
        return (*measures, *(lazy_format("{}, times per case", name) for name in self.test.activities))

    @cached_property
    def _large_errors(self) -> dict[str, Estimate]:
        """The differences above 10% between simulated and recorded statistics.

        Only the statistics that decide whether the journey map is valid are included. The errors are
        relative. Workload comes before duration.
        """
        errors = {
            name: self.off_by(self.measures[name]) for name in _REASON_TEMPLATES if name in self.measures
        }
        if "repeats" in errors:
            repeats, activities = (
                self._compute_means(self.measures[name]) for name in ("repeats", "activities")
            )
            if abs(repeats["simulated"] - repeats["observed"]) < _MIN_ACTIVITY_SHARE * activities["observed"]:
                del errors["repeats"]
        return {name: error for name, error in errors.items() if abs(error.mean) > MAX_RELATIVE_ERROR}

    @property
    def standing(self) -> ValidityScope:
        """The kinds of planning question that the validated journey map can answer."""
        if _WORK_MEASURES.isdisjoint(self._large_errors):
            return ValidityScope.WORK if self._large_errors else ValidityScope.WORK_AND_TIME
        return ValidityScope.TIME if _WORK_MEASURES.issuperset(self._large_errors) else ValidityScope.NEITHER

    def fits(self, *, again: bool = False) -> bool | None:  # noqa: ARG002 - refitting does not apply to cases
        """Return whether the journey map reproduces the records without large errors.

        Return None if the test is inconclusive.
        """
        return None if self._large_errors and self._is_inconclusive else not self._large_errors

    @property
    def _is_inconclusive(self) -> bool:
        """Whether chance could explain all the large differences between the simulation and the log.

        To reject a map, an error must exceed its confidence interval, three standard errors across days and
        three standard deviations of the replications.
        """
        return all(self._may_be_chance(name, error) for name, error in self._large_errors.items())

    def _may_be_chance(self, name: str, error: Estimate) -> bool:
        # Either spread can understate chance: a backlog lasts for days, and replications may be few.
        ratio, spread = 1 + error.mean, self.test.spread.get(name, 0.0)
        if ratio > 0 and math.isfinite(error.half_width):
            standard_error = error.half_width / float(stdtrit(len(self.test.dates) - 1, 0.975))
            spread = max(spread, standard_error / ratio)
        return error.low < 0 < error.high or (ratio > 0 and abs(math.log(ratio)) < _CHANCE_SPREADS * spread)

    @property
    def trust(self) -> Trust:
        """The rating of how far the journey map can be trusted, based on its validation."""
        return classify_trust(self.fits(), self.test.free_ratio, math.nan)

    @property
    def sentence(self) -> str:
        """The result of validating the journey map, in one sentence."""
        differences = join_names(
            [lazy_format(_REASON_TEMPLATES[name], error.mean) for name, error in self._large_errors.items()]
        )
        reasons = lazy_format("simulated cases differ from the records by {}", differences)
        if self.fits() is None:
            return lazy_format(
                "{} days are too few to tell whether the map is reliable enough for what-if analysis: {}.",
                len(self.test.dates),
                reasons,
            )
        return lazy_format(_VERDICT_TEMPLATES[self.standing], reasons)

    @property
    def advice(self) -> str:
        """A sentence that tells the user what to do next after validating the journey map."""
        if self.fits() is None:
            return lazy_format("Validate the map again when you have more days of records.")
        if self.standing is ValidityScope.WORK:
            row = self.measures[next(iter(self._large_errors))]
        else:
            times = [sums[TOTAL, :, len(CASE_MEASURES) :].sum(axis=0) for sums in self._sums.values()]
            row = len(CASE_MEASURES) + int(np.abs(times[1] - times[0]).argmax())
            if not self._large_errors and abs(self.off_by(row).mean) <= MAX_RELATIVE_ERROR:
                return lazy_format("No changes are needed.")
        observed, simulated, before = self._compute_means(row).values()
        sentence = lazy_format(
            "Start by checking {}: {:.2f} in the records, {:.2f} simulated",
            self.names[row],
            observed,
            simulated,
        )
        if abs(before - simulated) < abs(before - observed):
            return lazy_format(
                "{}. Before these days it was {:.2f}, so the work has changed and the map should be "
                "refitted.",
                sentence,
                before,
            )
        return lazy_format("{}; before these days it was {:.2f}.", sentence, before)

    @property
    def _sums(self) -> dict[str, FloatArray]:
        return {name: getattr(self.test, name) for name in ("observed", "simulated", "before")}

    def _compute_means(self, row: int) -> dict[str, float]:
        """Return the observed, simulated and historical means of one statistic."""
        return {name: float(by_row(sums.sum(axis=1), TOTAL)[row]) for name, sums in self._sums.items()}

    @property
    def document(self) -> dict[str, Any]:
        """The full validation result as JSON-compatible data."""
        test = self.test
        return {
            "sentence": self.sentence,
            "fit_for": str(self.standing),
            "from": str(test.dates[0]),
            "until": str(test.dates[-1]),
            "days": len(test.dates),
            "cases": test.cases,
            **{name: self._build_row(row) for name, row in self.measures.items()},
            "advice": self.advice,
            "notes": list(test.notes),
            "by_activity": [
                {"activity": name} | self._build_row(row)
                for row, name in enumerate(test.activities, len(CASE_MEASURES))
            ],
        }

    def _build_row(self, row: int) -> dict[str, Any]:
        error = self.off_by(row)
        values = self._compute_means(row) | {"off_by": error.mean, "low": error.low, "high": error.high}
        return {name: finite_or_none(value) for name, value in values.items()}
