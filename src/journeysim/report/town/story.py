"""What the town shows. Every number is the run's own, and the people are those of one typical replication."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.answer.estimates.comparison import (
    BAD_STORIES,
    CUSTOMERS,
    DAYS_TO_SUCCESS,
    GOOD_STORIES,
    RETENTION,
)
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.estimates.gain_sources import KEPT, WON, CustomerGain, split_customers
from journeysim.answer.estimates.peak_hours import has_worst_hour
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.rows import Row, read_row
from journeysim.answer.renewal import renew_run
from journeysim.answer.replay import require_custom_rules
from journeysim.answer.run_result import Run
from journeysim.answer.short.answer import rank_rows
from journeysim.answer.short.ranking import Ranking
from journeysim.answer.traces import replay_options
from journeysim.errors import InputError
from journeysim.language import lazy_format
from journeysim.market.customers.state import OURS
from journeysim.market.projection.replication import Projection
from journeysim.report.drawing.changes import choose_options
from journeysim.report.figures.town_layout import order_people
from journeysim.scenario.options.building import count_our_customers
from journeysim.scenario.scenario import Scenario
from journeysim.utils.units import FloatArray, IntArray

LEAVE, JOIN = 0, 1
"""The two flows: original customers who have left, and newcomers who are still with us."""
_TYPICAL_WEIGHTS = {"heard_mean": 3, BAD_STORIES: 1, GOOD_STORIES: 1}
"""Opinion counts most in the choice of a replication, because it colours every house."""
_PEAK_FACTOR = 1.5
"""The wait of the worst half hour is worth showing if it is this multiple of the mean."""


@dataclass(frozen=True)
class Side:
    """One option's town."""

    name: str
    flows: IntArray  # shape (flows, months + 1), the run's customers so far
    heard: dict[int, float]  # by sign, the run's stories heard from other people over the horizon
    opinions: FloatArray  # shape (months + 1, people); like the next two, of one replication
    hearings: pl.DataFrame  # month, story, sign, listener and teller, which is -1 for the media
    joiners: list[IntArray]  # the people who join in each month


@dataclass(frozen=True)
class Town:
    """The baseline beside one option."""

    sides: tuple[Side, Side]
    order: IntArray  # the people, with those who know each other close together
    gains: tuple[CustomerGain, CustomerGain]  # the customers kept and won, as the answer prints them
    is_clear: bool  # whether their sum is
    times: list[Row]  # for the bank's sign: a wait or the days that a case takes, and any peak
    ranking: Ranking
    option: OptionResult  # the results of the second side
    is_renewed: bool  # whether a new simulation stands in for a run of an earlier version

    @property
    def months(self) -> int:
        """The length of the horizon."""
        return len(self.sides[0].joiners)

    @property
    def has_baseline_news(self) -> bool:
        """Whether the baseline has news events, which a comparison with the baseline would hide."""
        market = self.ranking.card.run.scenario.baseline_option.market
        return bool(market and market.events)

    @property
    def gaps(self) -> IntArray:
        """The option's flows less the baseline's."""
        return self.sides[1].flows - self.sides[0].flows


def check_town(scenario: Scenario, option: str | None) -> str | None:
    """Return the scenario's own name of an option, or raise `InputError` if it has no town."""
    others = [each.name for each in scenario.options if each.name != scenario.baseline]
    if scenario.baseline_option.market is None:
        hint = "add a market, such as market: {customers: 12000}"
        raise InputError.at(scenario.name, "the town needs a scenario with a market", hint=hint)
    if not others:
        hint = "add one under options, such as options: {Today: {}, Busier: {arrivals.volume_factor: 1.2}}"
        raise InputError.at(scenario.name, "the town needs an option besides the baseline", hint=hint)
    name = option and choose_options(scenario, option, None)[0].name
    if name == scenario.baseline:
        hint = lazy_format("for example {}", others[0])
        raise InputError.at("option", "the town needs an option besides the baseline", name, hint)
    return name


def read_town(given: Run, option: str | None) -> Town:
    """Return the town of an option, by default the one that the answer names. One replication is replayed."""
    option = check_town(given.scenario, option)
    run = renew_run(given)
    require_custom_rules(run, run._rules)
    ranking = rank_rows(run)
    card, names = ranking.card, (run.scenario.baseline, option or ranking.subject)
    result = next(each for each in card.others if each.name == names[1])
    gains = split_customers(card, result)

    before, after = (_read_flows(run, name) for name in names)
    # So that all adds up, the gaps and the net flow are rounded, and the gaps end on the answer's numbers.
    gaps = np.rint(after - before)
    gaps[:, -1] = -gains[KEPT].number, gains[WON].number
    flows = np.rint(before).astype(np.int64)
    flows[JOIN] = flows[LEAVE] + np.rint(before[JOIN] - before[LEAVE])
    customers = read_row(card, MetricKey("all", "", CUSTOMERS))
    flows[JOIN, -1] = max(0, flows[LEAVE, -1] + round(customers.reference) - _count_customers(run))

    replayed = replay_options(run, run._rules, choose_replication(run, names), names, "stories")
    state = replayed[names[0]].option_state
    people = np.repeat(np.arange(state.network.people), state.network.ties)
    return Town(
        sides=(
            _read_side(run, names[0], flows, replayed[names[0]]),
            _read_side(run, names[1], flows + gaps.astype(np.int64), replayed[names[1]]),
        ),
        order=order_people(state.market, people, state.network.tie.astype(np.int64)),
        gains=(gains[KEPT], gains[WON]),
        is_clear=names[1] in customers.clear,
        times=_choose_times(ranking, names),
        ranking=ranking,
        option=result,
        is_renewed=run is not given,
    )


def _count_customers(run: Run) -> int:
    """Return the number of customers with which the scenario starts."""
    market = run.scenario.baseline_option.market
    assert market is not None
    return count_our_customers(market)


def _read_flows(run: Run, option: str) -> FloatArray:
    """Return an option's mean flows so far, shape (flows, months + 1)."""
    means = run.summary.filter(option=option, scope="all").sort("month")
    monthly = means.filter(pl.col("month") > 0)
    retained, customers = (
        monthly.filter(metric=each)["mean"].to_numpy() for each in ("retained", "customers")
    )
    original = retained[-1] / means.filter(metric=RETENTION, month=0)["mean"].item()
    # Replications start with slightly different numbers, but readers apply the retention to the scenario's.
    leavers = _count_customers(run) * (1 - retained / original)
    return np.pad([leavers, leavers + customers - original], ((0, 0), (1, 0)))


def choose_replication(run: Run, names: tuple[str, str]) -> int:
    """Return the replication whose monthly differences in talk and opinion are nearest to their means."""
    rows = run.metrics.filter(pl.col("month") > 0, scope="all").sort("replication", "month")
    replications = rows["replication"].unique(maintain_order=True)
    misfit = np.zeros(replications.len())
    for metric, weight in _TYPICAL_WEIGHTS.items():
        before, after = (rows.filter(option=name, metric=metric)["value"].to_numpy() for name in names)
        change = (after - before).reshape(misfit.size, -1)
        squares = ((change - change.mean(axis=0)) ** 2).sum(axis=1)
        misfit += weight * squares / (squares.mean() or 1)
    return int(replications[int(misfit.argmin())])


def _read_side(run: Run, name: str, flows: IntArray, replayed: Projection) -> Side:
    trace = replayed.option_state.trace
    assert trace is not None
    assert trace.stories is not None
    sources = {
        "month": "month",
        "story": "story",
        "sign": "sign",
        "listener": "recipient",
        "teller": "sender",
    }
    hearings = pl.concat(
        pl.DataFrame({new: month[old][month["bank"] == OURS] for new, old in sources.items()}).cast(pl.Int64)
        for month in trace.stories
    )
    monthly = run.summary.filter(pl.col("month") > 0, option=name, scope="all")
    talk = {-1: BAD_STORIES, 1: GOOD_STORIES}
    heard = {sign: float(monthly.filter(metric=metric)["mean"].sum()) for sign, metric in talk.items()}
    joiners = [move["joined"] for move in trace.moves]
    return Side(name, flows, heard, np.array(trace.opinions), hearings, joiners)


def _choose_times(ranking: Ranking, names: tuple[str, str]) -> list[Row]:
    """Return the days that a case takes, if any, or else the mean wait and that of a marked peak."""

    def find_longest(row: Row) -> float:
        return float(np.nan_to_num([row.levels[name] for name in names]).max())

    card = ranking.card
    days = [
        row
        for row in ranking.get_overall(DAYS_TO_SUCCESS, ranking.card.closing_metric)
        if find_longest(row) >= 1
    ]
    wait = read_row(card, MetricKey("all", "", MEAN_WAIT))
    if days:
        # A change that only shortens the queues must still show on the sign.
        return [days[0], wait] if wait.is_changed(names[1]) else days[:1]
    if not any(has_worst_hour(card, MEAN_WAIT, name) for name in names):
        return [wait]
    half_hours = (
        key for key in card.baseline.estimates if (key.scope, key.metric) == ("half_hour", MEAN_WAIT)
    )
    peak = max((read_row(card, key) for key in half_hours), key=find_longest, default=wait)
    return [wait, peak] if find_longest(peak) > _PEAK_FACTOR * find_longest(wait) else [wait]
