"""What runs promised of options, and what came of those that were done, as a bank's records tell it.

All that a change did not touch is as it was since then; what it touched is taken back and simulated. Of
people, those who were added go again. Of needs, as many come for them as before, by the branch's other
customers. Of anything else, whole days are as before, as busy as the branches that changed nothing.
"""

from __future__ import annotations

import json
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

from journeysim.answer import IN_TIME, LEAST_SHARE, WORTH, Adviser, InWorlds, Run
from journeysim.branch import (
    DrawId,
    RandomStreams,
    ServerSchedule,
    list_open_days,
    plan_day,
    simulate_replication,
)
from journeysim.calibration.estimation.change_points import ENOUGH_DAYS
from journeysim.calibration.estimation.fit import fit_branch
from journeysim.calibration.maps.bank_folder import SETTINGS, folder_for, is_bank
from journeysim.calibration.maps.fitted_map import write_map
from journeysim.calibration.maps.map_entries import named_in, renamed
from journeysim.calibration.maps.merge_edits import renewed_map, written_last
from journeysim.calibration.validation.backtest import recorded_arrivals
from journeysim.calibration.validation.log_kinds import Records
from journeysim.errors import InputError
from journeysim.files import make_folder, write_json
from journeysim.journey import (
    Journey,
    StepFunction,
    build_journey,
    build_replay_journey,
    get_step_value,
    load_journey,
    read_document,
    split_path,
    use_recorded_days,
    use_typical_days,
)
from journeysim.language import filled
from journeysim.market import MONTHS_PER_YEAR, compute_discount_factors
from journeysim.scenario import ALL_BRANCHES, load_scenario
from journeysim.units import MINUTES_PER_DAY, FloatArray, to_ticks


@dataclass(frozen=True)
class Promise:
    """What a run promised of an option."""

    option: str
    # today, share: served in time, without it and with it
    today: float
    share: float
    # extra, by the wages and prices that were typed; a year with a market, else as ``span`` says
    cost: float = 0.0
    span: str = "day"  # ``day`` or ``week``
    currency: str = ""
    # with a market, what customers bring more over three years, in each of its worlds
    earned: Sequence[float] = ()
    spent: float = 0.0  # with a market, the cost of the same years

    @property
    def change(self) -> float:
        """What the option was to do."""
        return self.share - self.today

    def worth(self, *changes: float) -> tuple[float, float, float] | None:
        """Low end, mean and high end of what changes in who is served in time are worth over three years.

        Customers bring as much for each of them as the question had reckoned. None without a market, or where
        nearly as many were to be served in time as before.
        """
        if not self.earned or abs(self.change) < LEAST_SHARE:
            return None
        worth = np.outer(changes, self.earned) / self.change - self.spent
        low, high = InWorlds(worth.ravel()).percentiles
        return low, float(worth.mean()), high


def _file(question: Path) -> Path:
    return folder_for(question) / f"{question.stem}-promised.json"


def keep_promises(run: Run, question: Path) -> None:
    """Keep what a run says of a question in a bank's folder, but not of options that are done."""
    if not is_bank(question.parent):
        return
    promised = {promise.option: promise for promise in promises_of(question)}
    done = {option.name for option in run.scenario.options if option.since is not None}
    promised |= {promise.option: promise for promise in _promises(run) if promise.option not in done}
    if promised:
        make_folder(_file(question).parent)
        write_json(_file(question), {"promises": [asdict(promise) for promise in promised.values()]})


def _promises(run: Run) -> Iterator[Promise]:
    """What a run says of each option but the baseline."""
    shares = {
        option.name: option.metrics[IN_TIME].mean for option in run.options if IN_TIME in option.metrics
    }
    today, adviser = shares.get(run.scenario.baseline), Adviser(run)
    for option in adviser.others:
        if today is None or option.name not in shares:
            continue
        cost, earned, spent = adviser.cost(option), list[float](), 0.0
        if adviser.in_money:
            spent = (
                cost
                / MONTHS_PER_YEAR
                * float(compute_discount_factors(run.scenario.behaviour.behaviour.money).sum())
            )
            earned = (adviser.in_worlds(option, WORTH).gains + spent).tolist()
        yield Promise(
            option.name, today, shares[option.name], cost, adviser.span, adviser.currency, earned, spent
        )


def promises_of(question: Path) -> list[Promise]:
    """What runs promised of a question's options; none where nobody asked, or the file is broken."""
    try:
        document = json.loads(_file(question).read_text(encoding="utf-8"))
        return [Promise(**promise) for promise in document["promises"]]
    except (OSError, ValueError, KeyError, TypeError):
        return []


# -- what came of them -----------------------------------------------------------------------------------


@dataclass(frozen=True)
class Outcome:
    """Options of a branch that were done, and what came of them."""

    branch: str  # its name; empty as long as only their question was read
    options: tuple[str, ...]  # their names; several that began together have one effect
    since: date  # when they began
    target_wait_min: float  # within which customers are to be served
    effect: Effect | None  # None where it is too early to tell
    promised: tuple[Promise, ...]  # what runs had said of each; none where nobody asked
    # since then; 0 where it is too early to tell, or others may come than before
    customers_a_day: float = 0.0
    changes: Mapping[str, Any] = field(default_factory=dict)  # what the options set, by path


def done_options(folder: Path, maps: Collection[Path]) -> tuple[dict[Path, list[Outcome]], dict[str, str]]:
    """Options with a ``since`` in the questions beside some maps.

    Returns
    -------
    The options by the map that they change, and what is wrong with questions that cannot be asked, by file.
    """
    done, problems = dict[Path, list[Outcome]](), dict[str, str]()
    for question in sorted({*folder.glob("*.yaml")}.difference(maps, [folder / SETTINGS])):
        try:
            document = read_document(question).data
            map_name = str(document.get("journey") if isinstance(document, dict) else None)
            if map_name == ALL_BRANCHES and _is_done(document):
                problems[question.name] = filled(
                    "`since` is for changes in one branch: write it into a question about that branch"
                )
            journey = folder / map_name
            if journey not in maps:
                continue
            scenario = load_scenario(question)
        except InputError as error:
            problems[question.name] = error.problems[0].sentence
            continue
        promises = promises_of(question)
        options = [
            Outcome(
                "",
                (option.name,),
                option.since,
                scenario.target_wait_min,
                None,
                tuple(promise for promise in promises if promise.option == option.name),
                changes=document["options"][option.name].get("set", {}),
            )
            for option in scenario.options
            if option.since is not None
        ]
        if options:
            done.setdefault(journey, []).extend(options)
    return done, problems


def _is_done(question: Mapping[str, Any]) -> bool:
    """Whether an option has a ``since``, in a question that nobody has checked."""
    options = question.get("options")
    return isinstance(options, dict) and any("since" in (option or ()) for option in options.values())


def outcomes_of(
    name: str,
    journey: Path,
    records: Records,
    options: Sequence[Outcome],
    busy: Mapping[date, int],
) -> list[Outcome]:
    """Estimate what came of the options of a branch, see `done_options`; those that began together as one."""
    # What happened on odd days happened as well.
    rows = records.rows.with_columns(usual_day=pl.lit(value=True))
    days = sorted({option.since for option in options})
    outcomes = []
    for begin, since, end in zip([date.min, *days], days, [*days[1:], date.max], strict=False):
        together = [option for option in options if option.since == since]
        parts = [
            rows.filter(pl.col("date").is_between(*span, closed="left"))
            for span in ((begin, since), (since, end))
        ]
        effect, a_day = None, 0.0
        if all(part["date"].n_unique() >= ENOUGH_DAYS for part in parts):
            with TemporaryDirectory() as workplace:
                before, now = (
                    _map_of_days(part, journey, Path(workplace) / f"{number}.yaml")
                    for number, part in enumerate(parts)
                )
                changes = {path: value for option in together for path, value in option.changes.items()}
                effect = effect_of_change(now, before, changes, together[0].target_wait_min, busy)
                if not any(path.startswith(("hours", "arrivals")) for path in changes):
                    a_day = parts[1].height / parts[1]["date"].n_unique()
        names, promised = (
            tuple(chain.from_iterable(getattr(option, what) for option in together))
            for what in ("options", "promised")
        )
        outcomes.append(Outcome(name, names, since, together[0].target_wait_min, effect, promised, a_day))
    return outcomes


def _map_of_days(rows: pl.DataFrame, journey: Path, path: Path) -> Journey:
    """A map of some days, with the names that the branch's map has."""
    language = load_journey(journey).spoken()
    fit = named_in(language, fit_branch(rows))
    write_map(path, fit, [], recorded=(fit.steps, fit.presence), language=language)
    written = path.read_text(encoding="utf-8")
    names = renewed_map(written_last(journey), journey.read_text(encoding="utf-8-sig"), written).names
    path.write_text(renamed(written, names), encoding="utf-8")
    return load_journey(path)


# -- what a change really did ----------------------------------------------------------------------------

_MONTHS = 24
"""Simulated months without the change: each has its own luck."""
_FEW = 4
"""Simulations that say how far the model is off."""
_STEP_MIN = 5
_SHORTER_MIN = 90
"""By so much the first customer of a day comes later, or the last one earlier, if it is a short one."""


@dataclass(frozen=True)
class Effect:
    """Share served in time, recorded and as it would have been without a change."""

    recorded: float
    without: float
    # low, high: ends of the interval that holds the true effect, recorded less without, 19 times in 20
    low: float
    high: float

    @property
    def change(self) -> float:
        """What the change did."""
        return self.recorded - self.without


def effect_of_change(
    now: Journey,
    before: Journey,
    changes: Mapping[str, Any],
    target_wait_min: float,
    busy: Mapping[date, float] | None = None,
) -> Effect:
    """Estimate what a change did.

    Parameters
    ----------
    now, before : maps made from the days since the change and from those before it, with the same names.
    changes : what the option sets, by path.
    busy : customers by date of branches that changed nothing.
    """
    since, days = (_Days.of(journey, target_wait_min) for journey in (now, before))
    recorded, off, of_days = since.recorded_share, 0.0, 1.0
    if {split_path(path)[0] for path in changes} == {"staff"}:
        # The longer people had to wait, the more is known of their patience.
        known = before if days.recorded_share < recorded else now
        model = now.model_copy(update={"segments": known.segments})
        month = replace(since, rosters=_without_added(since, before, changes))
        without = [month.share(model, number) for number in range(_MONTHS)]
        # How far these days are off when they are simulated as they were, they may be without the change.
        off = recorded - since.mean_share(now)
    else:
        model, months = _as_before(now, since, before, days, changes, busy or {})
        less = days.recorded_share - days.mean_share(before)
        without = [month.share(model, number) + less for number, month in enumerate(months)]
        # All months are made of the same few days before the change, which had their luck as well.
        of_days = math.sqrt(1 + since.count / days.count)
    mean, spread = float(np.mean(without)), math.hypot(2 * of_days * float(np.std(without, ddof=1)), off)
    return Effect(recorded, mean, recorded - mean - spread, recorded - mean + spread)


@dataclass(frozen=True)
class _Days:
    """Days that happened, or might have."""

    # with ``date``, ``minute``, ``segment``, ``need``, ``wait_min`` and ``outcome``, and by touchpoint
    # how long they were served, as `RecordedArrivals` has it
    customers: pl.DataFrame
    rosters: Mapping[str, Mapping[date, StepFunction]]  # who was on duty, by group and date
    target_min: float  # within which customers are to be served

    @classmethod
    def of(cls, journey: Journey, target_min: float) -> _Days:
        """The recorded days of a map."""
        recorded = build_journey(use_recorded_days(journey.document))
        came = recorded.arrivals.recorded
        assert came is not None
        assert came.segment is not None
        assert came.need is not None
        table = pl.DataFrame(
            {
                "date": np.array(came.dates, dtype="datetime64[D]")[came.day],
                "minute": came.minute,
                "segment": np.array(list(journey.segments))[came.segment],
                "need": np.array(list(journey.needs))[came.need],
                "wait_min": came.observed_wait_min,
                "outcome": came.observed_outcome,
                **came.service,
            }
        )
        return cls(table, _rosters_on(recorded, came.dates), target_min)

    @property
    def count(self) -> int:
        """How many there are."""
        return self.customers["date"].n_unique()

    @property
    def whole(self) -> _Days:
        """The days without short ones, such as New Year's Eve, into which no customers of a whole day fit.

        They begin later or end earlier than others of their weekday.
        """
        ends = self.customers.group_by("date").agg(first=pl.col("minute").min(), last=pl.col("minute").max())
        weekday = pl.col("date").dt.weekday()
        opens, closes = (pl.col(name).median().over(weekday) for name in ("first", "last"))
        whole = ends.filter(pl.col("first") < opens + _SHORTER_MIN, pl.col("last") > closes - _SHORTER_MIN)
        return replace(
            self, customers=self.customers.join(whole, on="date", how="semi", maintain_order="left")
        )

    @property
    def recorded_share(self) -> float:
        """Share who were served in time, of all whose wait was noted."""
        noted = self.customers.filter(pl.col("wait_min").is_not_nan())
        in_time = (pl.col("outcome") == "served") & (pl.col("wait_min") <= self.target_min)
        return float(noted.select(in_time.mean()).item())

    def share(self, journey: Journey, number: int) -> float:
        """Share served in time on these days by a map, simulated once."""
        dates = self.customers["date"].unique().sort().to_list()
        service = {
            name: self.customers[name].to_numpy() for name in journey.touchpoints if name in self.customers
        }
        arrivals = replace(recorded_arrivals(journey, self.customers, dates), service=service)
        replay = build_replay_journey(journey, arrivals, self.rosters)
        result = simulate_replication(
            replay,
            list_open_days(replay, dates[0]),
            seed=1,
            replication=number,
            target_wait_min=self.target_min,
        )
        return next(each.value for each in result.metrics if (each.scope, each.metric) == ("all", IN_TIME))

    def mean_share(self, journey: Journey) -> float:
        """The same, the mean of a few."""
        return float(np.mean([self.share(journey, number) for number in range(_FEW)]))


def _rosters_on(journey: Journey, dates: Iterable[date]) -> dict[str, dict[date, StepFunction]]:
    """Who is on duty on some dates, by group."""

    def steps(counts: ServerSchedule) -> StepFunction:
        return tuple(
            (tick // to_ticks(1), count) for tick, count in zip(counts.ticks, counts.counts, strict=True)
        )

    plans = {day: plan for day in dates if (plan := plan_day(journey, day)) is not None}
    return {
        name: {day: steps(plan.paid_rosters[number]) for day, plan in plans.items()}
        for number, name in enumerate(journey.staff)
    }


def _without_added(
    since: _Days, before: Journey, changes: Mapping[str, Any]
) -> dict[str, dict[date, StepFunction]]:
    """Who was on duty, less the people whom a change adds to a usual day."""
    usual = build_journey(use_typical_days(before.document))
    dates = since.customers["date"].unique().to_list()
    there, with_change = _rosters_on(usual, dates), _rosters_on(usual.patched(changes), dates)

    def without(group: str, day: date, minute: int) -> float:
        now, was, with_more = (
            get_step_value(rosters[group].get(day, ()), minute)
            for rosters in (since.rosters, there, with_change)
        )
        return max(now - (with_more - was), 0)

    minutes = range(0, MINUTES_PER_DAY, _STEP_MIN)
    return {
        group: {day: tuple((minute, without(group, day, minute)) for minute in minutes) for day in by_date}
        for group, by_date in since.rosters.items()
    }


def _as_before(
    now: Journey,
    since: _Days,
    before: Journey,
    days: _Days,
    changes: Mapping[str, Any],
    busy: Mapping[date, float],
) -> tuple[Journey, Iterator[_Days]]:
    """Months without a change of anything but people, and the map by which they are simulated."""
    whole, sections = days.whole, {split_path(path)[0] for path in changes}
    needs = {split_path(path)[1] for path in changes if path.startswith("needs.") and "hours" not in sections}
    months = (_month_as_before(since, whole, needs, busy, number) for number in range(_MONTHS))
    if not needs and "touchpoints" in sections:
        return before, months
    services = {
        name: point.model_copy(update={"service": now.touchpoints.get(name, point).service})
        for name, point in before.touchpoints.items()
    }
    return before.model_copy(update={"touchpoints": services}), months


def _month_as_before(
    since: _Days, days: _Days, needs: set[str], busy: Mapping[date, float], number: int
) -> _Days:
    """The dates since a change with customers, or those for some needs, of like days before it."""
    is_touched = pl.col("need").is_in(needs) if needs else pl.lit(value=True)
    touched, rest = (days.customers.filter(which) for which in (is_touched, ~is_touched))
    as_they_came = since.customers.filter(~is_touched)
    past = {day: part for (day,), part in touched.group_by("date", maintain_order=True)}
    level = dict(busy)
    if needs:
        # The branch's own other customers tell how busy a day was.
        per_other = touched.height / max(rest.height, 1)
        level = {day: float(part.height) for day, part in past.items()}
        level |= {day: count * per_other for day, count in as_they_came.group_by("date").len().iter_rows()}
    rosters: dict[str, dict[date, StepFunction]] = {name: {} for name in days.rosters}
    parts = [as_they_came]
    dates = since.customers["date"].unique().sort().to_list()
    for day, places in zip(dates, _luck(number, "days", 2 * len(dates)).reshape(-1, 2), strict=True):
        alike = [other for other in past if other.weekday() == day.weekday()]
        if not alike:
            continue
        like, more = (alike[int(place * len(alike))] for place in places)
        factor = level[day] / level[like] if day in level and level.get(like) else 1.0
        shares = [(like, factor), (more, (factor - 1) * past[like].height / past[more].height)]
        for turn, (other, share) in enumerate(shares):
            chance = _luck(number, f"customers of {day}, {turn}", past[other].height)
            parts.append(past[other].filter(pl.Series(chance < share)).with_columns(date=pl.lit(day)))
        for name, by_date in days.rosters.items():
            # People whom the change did not touch are those who were there.
            rosters[name][day] = since.rosters[name][day] if needs else by_date[like]
    customers = pl.concat(parts, how="diagonal").filter(pl.col("date").is_in([*next(iter(rosters.values()))]))
    return replace(days, customers=customers.sort("date", "minute", maintain_order=True), rosters=rosters)


def _luck(number: int, what: str, size: int) -> FloatArray:
    """Numbers between 0 and 1 for a month."""
    return RandomStreams(1, number).uniforms(
        what, DrawId.of(np.arange(size), 0, np.zeros(size, dtype=np.int64))
    )
