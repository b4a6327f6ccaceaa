"""Forecasts of options' effects, and measurement of the realised effects of implemented options.

The effect is the recorded service level minus a simulated counterfactual, in which the change is undone and
everything else stays as recorded. For a staffing change, the added staff are removed. For a change to needs,
demand for those needs returns to its earlier ratio to the branch's other customers. For any other change,
whole days are resampled from before the change and scaled to the demand at branches that changed nothing.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import date
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import numpy as np
import polars as pl

from journeysim.answer.estimates.comparison import MIN_SHARE_CHANGE, NPV, SERVICE_LEVEL
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.run_result import Run
from journeysim.branch.model.day_plan import ServerSchedule, list_open_days, plan_day
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.branch.simulate import simulate_replication
from journeysim.calibration.estimation.change_points import MIN_STABLE_DAYS
from journeysim.calibration.estimation.fit import fit_branch
from journeysim.calibration.maps.bank_folder import SETTINGS_FILE, get_generated_folder, is_bank_folder
from journeysim.calibration.maps.fitted_map import write_map
from journeysim.calibration.maps.map_names import rename_in_map, translate_fit_names
from journeysim.calibration.maps.merge_edits import merge_map, read_last_fitted_map
from journeysim.calibration.maps.window_choice import calibrate_window_choice
from journeysim.calibration.validation.backtest import build_recorded_arrivals
from journeysim.calibration.validation.log_kinds import CleanedRecords
from journeysim.errors import InputError
from journeysim.journey.calendar.days import StepFunction, get_step_value
from journeysim.journey.load import build_journey, load_journey
from journeysim.journey.schema.forms.other_forms import gather_changes
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import split_path
from journeysim.journey.schema.recorded_days import build_replay_journey, use_recorded_days, use_typical_days
from journeysim.journey.yaml.inner_map import has_inner_map, read_map_text
from journeysim.journey.yaml.reader import read_document
from journeysim.language import lazy_format
from journeysim.market.money import compute_discount_factors
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.migration.earlier_outputs import holds_forecasts
from journeysim.scenario.loading.scenario_loader import ALL_BRANCHES, load_scenario
from journeysim.scenario.options.building import load_map
from journeysim.utils.default_outputs import find_output, write_output
from journeysim.utils.files import encode_json, make_folder, read_json_object
from journeysim.utils.units import MINUTES_PER_DAY, FloatArray, to_ticks


@dataclass(frozen=True)
class OptionForecast:
    """The simulated service level, cost and revenue of a proposed change to a branch."""

    option: str
    # today, share: the service level without and with the option
    today: float
    share: float
    cost: float = 0.0  # the extra running cost per ``span``, at the wages and prices entered
    span: str = "day"  # ``day``, ``week`` or, with a market, ``year``
    currency: str = ""
    # with a market, the extra income from customers over 3 years, in each replication
    earned: Sequence[float] = ()
    spent: float = 0.0  # with a market, the extra cost over the same 3 years
    one_off_cost: float = 0.0  # which includes the costs of changes that end

    @property
    def change(self) -> float:
        """The predicted change in the share of customers served on time."""
        return self.share - self.today

    def estimate_npv(self, *changes: float) -> tuple[float, float, float] | None:
        """Estimate the 3-year net present value of a change that a branch has implemented.

        The estimate is based on the change's effect on the service level. Return the low, mean and high
        estimates. Income is assumed to be proportional to the change, at the rate in the forecast. The result
        is None without a market, or if the forecast change was close to 0.
        """
        if not self.earned or abs(self.change) < MIN_SHARE_CHANGE:
            return None
        npv = np.outer(changes, self.earned) / self.change - self.spent
        low, high = np.quantile(npv, (0.1, 0.9)).tolist()
        return low, float(npv.mean()), high


def _get_forecast_path(question: Path) -> Path:
    return get_generated_folder(question) / f"{question.stem}-promised.json"


def save_forecasts(run: Run, question: Path) -> None:
    """Save the forecast effects of proposed changes, for later comparison with actual results.

    The forecasts are saved for a scenario in a bank folder. Options already implemented are skipped.
    """
    if not is_bank_folder(question.parent):
        return
    forecasts = {forecast.option: forecast for forecast in load_forecasts(question)}
    implemented = {option.name for option in run.scenario.options if option.implemented_on is not None}
    forecasts |= {
        forecast.option: forecast
        for forecast in _extract_forecasts(run)
        if forecast.option not in implemented
    }
    if forecasts:
        make_folder(_get_forecast_path(question).parent)
        content = encode_json({"promises": [asdict(forecast) for forecast in forecasts.values()]})
        write_output(_get_forecast_path(question), content, holds_forecasts)


def _extract_forecasts(run: Run) -> Iterator[OptionForecast]:
    """Yield the forecast effect of each proposed change in a simulation run.

    The baseline is skipped.
    """
    shares = {
        option.name: option.metrics[SERVICE_LEVEL].mean
        for option in run.options
        if SERVICE_LEVEL in option.metrics
    }
    today = shares.get(run.scenario.baseline)
    card = Scorecard(run)
    for option in card.others:
        if today is None or option.name not in shares:
            continue
        cost = card.compute_extra_cost(option)
        one_off_cost = card.compute_one_off_cost(option)
        earned = list[float]()
        spent = 0.0
        if card.uses_npv:
            months = float(compute_discount_factors(run.scenario.behaviour.behaviour.money).sum())
            spent = cost / MONTHS_PER_YEAR * months + one_off_cost
            earned = (card.get_gain_distribution(option, NPV).gains + spent).tolist()
        yield OptionForecast(
            option.name,
            today,
            shares[option.name],
            cost,
            card.cost_period,
            card.currency,
            earned,
            spent,
            one_off_cost,
        )


def load_forecasts(question: Path) -> list[OptionForecast]:
    """Load a scenario's saved forecasts, or return an empty list if the file is missing or invalid."""
    try:
        document = read_json_object(find_output(_get_forecast_path(question)))
        return [OptionForecast(**forecast) for forecast in document["promises"]]
    except ValueError, KeyError, TypeError:
        return []


# -- implemented options ---------------------------------------------------------------------------------


@dataclass(frozen=True)
class ImplementedChange:
    """A set of changes that a branch made on one date, with the forecast and measured effects."""

    branch: str  # the branch's name; empty until the options have been evaluated
    options: tuple[str, ...]  # option names; options that began together share one effect
    implemented_on: date  # the date on which they took effect
    target_wait_min: float  # target wait for the service level
    effect: RealisedEffect | None  # None if it is too early to tell
    forecasts: tuple[OptionForecast, ...]  # the saved forecast of each option that has one
    # mean since the change; 0 if it is too early to tell or the change may affect arrivals
    customers_per_day: float = 0.0
    changes: Mapping[str, Any] = field(default_factory=dict)  # what the options set, by path


def find_implemented_options(
    folder: Path, maps: Collection[Path]
) -> tuple[dict[Path, list[ImplementedChange]], dict[str, str]]:
    """Find the proposed changes that a bank's scenario files mark as implemented.

    An implemented option has an ``implemented_on`` date.

    Returns
    -------
    The options, keyed by the map that they change, and the problems with unusable scenarios, keyed by file
    name.
    """
    implemented = dict[Path, list[ImplementedChange]]()
    problems = dict[str, str]()
    for question in sorted(set(folder.glob("*.yaml")) - {folder / SETTINGS_FILE}):
        try:
            document = gather_changes(read_document(question), []).data
            map_name = str(document.get("journey") if isinstance(document, dict) else None)
            if map_name == ALL_BRANCHES and _has_implemented_option(document):
                problems[question.name] = lazy_format(
                    "`implemented_on` applies to a change in one branch: move the option to a scenario for "
                    "that branch"
                )
            journey = question if has_inner_map(document) else folder / map_name
            if journey not in maps:
                continue
            scenario = load_scenario(question)
        except InputError as error:
            if question not in maps:  # whose problems the fit reports
                problems[question.name] = error.problems[0].sentence
            continue
        forecasts = load_forecasts(question)
        options = [
            ImplementedChange(
                "",
                (option.name,),
                option.implemented_on,
                scenario.target_wait_min,
                None,
                tuple(forecast for forecast in forecasts if forecast.option == option.name),
                changes=document["options"][option.name].get("set", {}),
            )
            for option in scenario.options
            if option.implemented_on is not None
        ]
        if options:
            implemented.setdefault(journey, []).extend(options)
    return implemented, problems


def _has_implemented_option(question: Mapping[str, Any]) -> bool:
    """Return whether a raw scenario file marks any proposed change as implemented.

    An implemented option has an ``implemented_on`` date.
    """
    options = question.get("options")
    return isinstance(options, dict) and any(
        "implemented_on" in (option or ()) for option in options.values()
    )


def evaluate_changes(
    name: str,
    journey: Path,
    records: CleanedRecords,
    options: Sequence[ImplementedChange],
    control_arrivals: Mapping[date, int],
) -> list[ImplementedChange]:
    """Estimate the actual effects of the changes that a branch has implemented.

    The options come from `find_implemented_options`. Those that began on the same date are combined.
    """
    # Include unusual days, because they are part of what actually happened.
    rows = records.rows.with_columns(usual_day=pl.lit(value=True))
    days = sorted({option.implemented_on for option in options})
    evaluations = []
    for begin, since, end in zip([date.min, *days], days, [*days[1:], date.max], strict=False):
        together = [option for option in options if option.implemented_on == since]
        parts = [
            rows.filter(pl.col("date").is_between(*span, closed="left"))
            for span in ((begin, since), (since, end))
        ]
        effect, per_day = None, 0.0
        if all(part["date"].n_unique() >= MIN_STABLE_DAYS for part in parts):
            with TemporaryDirectory() as temp_dir:
                before, now = (
                    _fit_period_map(part, journey, Path(temp_dir) / f"{number}.yaml")
                    for number, part in enumerate(parts)
                )
                changes = {path: value for option in together for path, value in option.changes.items()}
                effect = estimate_realised_effect(
                    now, before, changes, together[0].target_wait_min, control_arrivals
                )
                if not any(path.startswith(("hours", "arrivals")) for path in changes):
                    per_day = parts[1].height / parts[1]["date"].n_unique()
        names, forecasts = (
            tuple(chain.from_iterable(getattr(option, what) for option in together))
            for what in ("options", "forecasts")
        )
        evaluations.append(
            ImplementedChange(name, names, since, together[0].target_wait_min, effect, forecasts, per_day)
        )
    return evaluations


def _fit_period_map(rows: pl.DataFrame, journey: Path, path: Path) -> Journey:
    """Fit a journey map to one period of a branch's logs.

    The result uses the same names as the existing map, ``journey``.
    """
    language = load_map(journey).spoken()
    fit = translate_fit_names(language, calibrate_window_choice(fit_branch(rows)))
    write_map(path, fit, [], recorded=(fit.steps, fit.presence), language=language)
    written = path.read_text(encoding="utf-8")
    names = merge_map(read_last_fitted_map(journey), read_map_text(journey), written).names
    path.write_text(rename_in_map(written, names), encoding="utf-8")
    return load_journey(path)


# -- counterfactual estimates ----------------------------------------------------------------------------

_COUNTERFACTUAL_REPLICATIONS = 24
"""Number of independent replications of the period without the change."""
_BIAS_REPLICATIONS = 4
"""Number of replications used to estimate the model's bias."""
_STEP_MIN = 5
_SHORT_DAY_MARGIN_MIN = 90
"""A day is short if its first customer arrives this much later, or its last this much earlier, than usual."""


@dataclass(frozen=True)
class RealisedEffect:
    """A branch's recorded service level after a change, and the estimated level without the change."""

    recorded: float
    counterfactual: float
    # low, high: 95% confidence interval of the effect (recorded minus counterfactual)
    low: float
    high: float

    @property
    def change(self) -> float:
        """The estimated actual change in the share of customers served on time."""
        return self.recorded - self.counterfactual


def estimate_realised_effect(
    now: Journey,
    before: Journey,
    changes: Mapping[str, Any],
    target_wait_min: float,
    control_arrivals: Mapping[date, float] | None = None,
) -> RealisedEffect:
    """Estimate how an implemented change affected a branch's service level.

    The same period is simulated without the change.

    Parameters
    ----------
    now, before : maps fitted to the days after and before the change, which must use the same names.
    changes : the values that the option sets, by path.
    control_arrivals : arrivals by date at the branches that changed nothing.
    """
    period_after, period_before = (
        _ReplayPeriod.from_journey(journey, target_wait_min) for journey in (now, before)
    )
    recorded, bias, inflation = period_after.recorded_service_level, 0.0, 1.0
    if {split_path(path)[0] for path in changes} == {"staff"}:
        # Take patience from the period with the longer waits, which reveal more about it.
        known = before if period_before.recorded_service_level < recorded else now
        model = now.model_copy(update={"segments": known.segments})
        month = replace(period_after, rosters=_remove_added_staff(period_after, before, changes))
        counterfactual = [
            month.simulate_service_level(model, number) for number in range(_COUNTERFACTUAL_REPLICATIONS)
        ]
        # The model's error on the days as recorded may also apply to the counterfactual.
        bias = recorded - period_after.estimate_service_level(now)
    else:
        model, months = _build_counterfactual(
            now, period_after, before, period_before, changes, control_arrivals or {}
        )
        correction = period_before.recorded_service_level - period_before.estimate_service_level(before)
        counterfactual = [
            month.simulate_service_level(model, number) + correction for number, month in enumerate(months)
        ]
        # All replications resample the same few days before the change, which adds sampling error.
        inflation = math.sqrt(1 + period_after.day_count / period_before.day_count)
    mean = float(np.mean(counterfactual))
    spread = math.hypot(2 * inflation * float(np.std(counterfactual, ddof=1)), bias)
    return RealisedEffect(recorded, mean, recorded - mean - spread, recorded - mean + spread)


@dataclass(frozen=True)
class _ReplayPeriod:
    """The customers and staff rosters needed to simulate a past period at a branch.

    The period is either as recorded or counterfactual.
    """

    # With ``date``, ``minute``, ``segment``, ``need``, ``wait_min``, ``outcome`` and a service time column
    # for each touchpoint, as in `RecordedArrivals`.
    customers: pl.DataFrame
    rosters: Mapping[str, Mapping[date, StepFunction]]  # headcount by group and date
    target_min: float  # target wait for the service level

    @classmethod
    def from_journey(cls, journey: Journey, target_min: float) -> _ReplayPeriod:
        """Load the historical arrivals and rosters that a journey map refers to."""
        recorded = build_journey(use_recorded_days(journey.document))
        arrivals = recorded.arrivals.recorded
        assert arrivals is not None
        assert arrivals.segment is not None
        assert arrivals.need is not None
        table = pl.DataFrame(
            {
                "date": np.array(arrivals.dates, dtype="datetime64[D]")[arrivals.day],
                "minute": arrivals.minute,
                "segment": np.array(list(journey.segments))[arrivals.segment],
                "need": np.array(list(journey.needs))[arrivals.need],
                "wait_min": arrivals.observed_wait_min,
                "outcome": arrivals.observed_outcome,
                **arrivals.service,
            }
        )
        return cls(table, _plan_rosters(recorded, arrivals.dates), target_min)

    @property
    def day_count(self) -> int:
        """The number of days in the simulated period."""
        return self.customers["date"].n_unique()

    @property
    def full_days(self) -> _ReplayPeriod:
        """A copy of a recorded period without the days with short opening hours, such as New Year's Eve.

        A short day starts later or ends earlier than others on the same weekday, so it cannot hold a full
        day's customers.
        """
        ends = self.customers.group_by("date").agg(first=pl.col("minute").min(), last=pl.col("minute").max())
        weekday = pl.col("date").dt.weekday()
        opens, closes = (pl.col(name).median().over(weekday) for name in ("first", "last"))
        whole = ends.filter(
            pl.col("first") < opens + _SHORT_DAY_MARGIN_MIN, pl.col("last") > closes - _SHORT_DAY_MARGIN_MIN
        )
        return replace(
            self, customers=self.customers.join(whole, on="date", how="semi", maintain_order="left")
        )

    @property
    def recorded_service_level(self) -> float:
        """The share of customers in the log who were served within the target wait.

        Only customers whose wait was recorded count.
        """
        noted = self.customers.filter(pl.col("wait_min").is_not_nan())
        within_target = (pl.col("outcome") == "served") & (pl.col("wait_min") <= self.target_min)
        return float(noted.select(within_target.mean()).item())

    def simulate_service_level(self, journey: Journey, replication: int) -> float:
        """Simulate a past period once with a journey map, and return the service level."""
        dates = self.customers["date"].unique().sort().to_list()
        service = {
            name: self.customers[name].to_numpy() for name in journey.touchpoints if name in self.customers
        }
        arrivals = replace(build_recorded_arrivals(journey, self.customers, dates), service=service)
        replay = build_replay_journey(journey, arrivals, self.rosters)
        result = simulate_replication(
            replay,
            list_open_days(replay, dates[0]),
            seed=1,
            replication=replication,
            target_wait_min=self.target_min,
        )
        return next(
            each.value for each in result.metrics if (each.scope, each.metric) == ("all", SERVICE_LEVEL)
        )

    def estimate_service_level(self, journey: Journey) -> float:
        """Estimate the share of customers served on time in a past period by simulating it a few times."""
        return float(
            np.mean([self.simulate_service_level(journey, number) for number in range(_BIAS_REPLICATIONS)])
        )


def _plan_rosters(journey: Journey, dates: Iterable[date]) -> dict[str, dict[date, StepFunction]]:
    """Return the number of staff that a journey map schedules on the given dates, by staff group."""

    def to_steps(counts: ServerSchedule) -> StepFunction:
        return tuple(
            (tick // to_ticks(1), count) for tick, count in zip(counts.ticks, counts.counts, strict=True)
        )

    plans = {day: plan for day in dates if (plan := plan_day(journey, day)) is not None}
    return {
        name: {day: to_steps(plan.paid_rosters[number]) for day, plan in plans.items()}
        for number, name in enumerate(journey.staff)
    }


def _remove_added_staff(
    period_after: _ReplayPeriod, before: Journey, changes: Mapping[str, Any]
) -> dict[str, dict[date, StepFunction]]:
    """Return the recorded staff rosters without the extra staff that an implemented change added."""
    usual = build_journey(use_typical_days(before.document))
    dates = period_after.customers["date"].unique().to_list()
    baseline = _plan_rosters(usual, dates)
    with_change = _plan_rosters(usual.patched(changes), dates)

    def count_without_change(group: str, day: date, minute: int) -> float:
        now, was, with_more = (
            get_step_value(rosters[group].get(day, ()), minute)
            for rosters in (period_after.rosters, baseline, with_change)
        )
        return max(now - (with_more - was), 0)

    minutes = range(0, MINUTES_PER_DAY, _STEP_MIN)
    return {
        group: {
            day: tuple((minute, count_without_change(group, day, minute)) for minute in minutes)
            for day in by_date
        }
        for group, by_date in period_after.rosters.items()
    }


def _build_counterfactual(
    now: Journey,
    period_after: _ReplayPeriod,
    before: Journey,
    period_before: _ReplayPeriod,
    changes: Mapping[str, Any],
    control_arrivals: Mapping[date, float],
) -> tuple[Journey, Iterator[_ReplayPeriod]]:
    """Build the inputs for simulating a past period as if a branch had not implemented a change.

    The inputs are the journey map and the resampled customers. This is used for changes that affect more than
    staffing.
    """
    whole, sections = period_before.full_days, {split_path(path)[0] for path in changes}
    needs = {split_path(path)[1] for path in changes if path.startswith("needs.") and "hours" not in sections}
    months = (
        _resample_month(period_after, whole, needs, control_arrivals, number)
        for number in range(_COUNTERFACTUAL_REPLICATIONS)
    )
    if not needs and "touchpoints" in sections:
        return before, months
    services = {
        name: point.model_copy(update={"service_time": now.touchpoints.get(name, point).service_time})
        for name, point in before.touchpoints.items()
    }
    return before.model_copy(update={"touchpoints": services}), months


def _resample_month(
    period_after: _ReplayPeriod,
    period_before: _ReplayPeriod,
    needs: set[str],
    control_arrivals: Mapping[date, float],
    replication: int,
) -> _ReplayPeriod:
    """Simulate a month's arrivals by resampling days from before a change.

    Customers are drawn from the same weekdays before the change. If ``needs`` is not empty, only the
    customers with those needs are resampled.
    """
    is_affected = pl.col("need").is_in(needs) if needs else pl.lit(value=True)
    affected, rest = (period_before.customers.filter(which) for which in (is_affected, ~is_affected))
    unaffected = period_after.customers.filter(~is_affected)
    past = {day: part for (day,), part in affected.group_by("date", maintain_order=True)}
    level = dict(control_arrivals)
    if needs:
        # Use the branch's unaffected customers to measure how busy each day was.
        per_other = affected.height / max(rest.height, 1)
        level = {day: float(part.height) for day, part in past.items()}
        level |= {day: count * per_other for day, count in unaffected.group_by("date").len().iter_rows()}
    rosters: dict[str, dict[date, StepFunction]] = {name: {} for name in period_before.rosters}
    parts = [unaffected]
    dates = period_after.customers["date"].unique().sort().to_list()
    for day, places in zip(
        dates, _draw_uniforms(replication, "days", 2 * len(dates)).reshape(-1, 2), strict=True
    ):
        same_weekday = [other for other in past if other.weekday() == day.weekday()]
        if not same_weekday:
            continue
        donor, extra_donor = (same_weekday[int(place * len(same_weekday))] for place in places)
        factor = level[day] / level[donor] if day in level and level.get(donor) else 1.0
        shares = [
            (donor, factor),
            (extra_donor, (factor - 1) * past[donor].height / past[extra_donor].height),
        ]
        for turn, (other, share) in enumerate(shares):
            chance = _draw_uniforms(replication, f"customers of {day}, {turn}", past[other].height)
            parts.append(past[other].filter(pl.Series(chance < share)).with_columns(date=pl.lit(day)))
        for name, by_date in period_before.rosters.items():
            # If the change did not affect staffing, use the roster that was actually worked.
            rosters[name][day] = period_after.rosters[name][day] if needs else by_date[donor]
    customers = pl.concat(parts, how="diagonal").filter(
        pl.col("date").is_in(list(next(iter(rosters.values()))))
    )
    return replace(
        period_before, customers=customers.sort("date", "minute", maintain_order=True), rosters=rosters
    )


def _draw_uniforms(replication: int, stream: str, size: int) -> FloatArray:
    """Draw reproducible uniform random numbers between 0 and 1 for one simulation run.

    The numbers come from a named stream of one replication.
    """
    return RandomStreams(1, replication).uniforms(
        stream, DrawId.of(np.arange(size), 0, np.zeros(size, dtype=np.int64))
    )
