"""The stages of one what-if, from the preview of the branch to the final figures."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from math import nan

from journeysim.branch.metrics import Metric
from journeysim.explore.alternatives import Alternatives
from journeysim.explore.estimates import (
    MarketEstimator,
    average_what_if,
    build_branch_figures,
    shift_metrics,
)
from journeysim.explore.pool import WarmPool
from journeysim.explore.preview import Preview, summarise_replications
from journeysim.explore.replications import Measurement
from journeysim.explore.results import EffectRange, OptionFigures, Snapshot
from journeysim.explore.verdict import Awaited, judge_what_if
from journeysim.market.projection.checkpoint import Checkpoint
from journeysim.running.tasks import BranchTask, build_branch_tasks
from journeysim.scenario.calendar.option_calendar import find_calendar
from journeysim.scenario.calendar.period import find_money_period
from journeysim.scenario.options.building import count_our_customers
from journeysim.scenario.scenario import Scenario

_MIN_REPLICATIONS = 2
"""Replications for a first estimate of the year. A single one depends too much on its parameter sample."""

_Replications = list[Sequence[Metric]]
"""The metrics of one option in each replication."""


@dataclass(frozen=True)
class Evaluation:
    """The simulation of one what-if option, from a quick preview to the final results.

    The branch has already been previewed, and the replications remain to be simulated.
    """

    first: Snapshot  # the figures of the two previews
    today: Preview
    what_if: Preview
    sketch: Scenario  # the previewed scenario; see `Baseline.sketch_scenario`
    load_scenario: Callable[[], Scenario]  # returns the complete scenario, which takes longer
    checkpoint: Checkpoint
    alternatives: Alternatives

    def simulate_branch(self) -> Iterator[Snapshot]:
        """Simulate a what-if option at one branch, without word of mouth or churn.

        All replications are simulated before any results are yielded.
        """
        scenario = self.load_scenario()
        by_option = [self._replicate_branch(task) for task in build_branch_tasks(scenario)]
        today = summarise_replications(by_option[0], scenario.baseline_option)
        what_if = average_what_if(by_option[-1], scenario)
        snapshot = replace(
            self.first,
            replications_done=scenario.replications,
            today=OptionFigures(build_branch_figures(today, self.today, scenario)),
            what_if=OptionFigures(build_branch_figures(what_if, self.what_if, scenario)),
        )
        if len(by_option) == 1:
            yield replace(snapshot, final=True)
            return
        yield from self._conclude(
            snapshot, by_option, lambda other: self._replicate_branch(build_branch_tasks(other)[-1])
        )

    def _replicate_branch(self, task: BranchTask) -> _Replications:
        replications: _Replications = []
        for replication in range(self.first.replications):
            self.checkpoint()
            replications.append(task.run_replication(replication)[0].metrics)
        return replications

    def simulate_market(self, pool: WarmPool, *, may_defer_npv: bool) -> Iterator[Snapshot]:
        """Simulate a what-if option in a customer market, and yield interim and final results.

        The first results report the progress of the warm-up. The others follow as replications finish. With
        ``may_defer_npv``, the year comes before the NPV, which needs a longer simulation.
        """
        for done in pool.follow_warm_up(self.checkpoint):
            yield replace(self.first, warm_up=done / pool.steps)
        market, warm_up = self.sketch.baseline_option.market, pool.warm_up
        assert market is not None
        assert warm_up is not None
        estimator = MarketEstimator(warm_up, count_our_customers(market), self.sketch.parameter_sampling)
        metrics = summarise_replications([each.rows for each in estimator.today], self.today.option)
        figures, no_effect = estimator.estimate(estimator.today, warm_up.town)
        today = OptionFigures(build_branch_figures(metrics, self.today, self.sketch), figures)
        warm = replace(self.first, warm_up=1.0, today=today)
        if len(self.sketch.options) == 1:
            no_effect = replace(no_effect, npv=EffectRange(0.0, 0.0, 0.0))
            yield replace(
                warm, final=True, replications_done=warm.replications, what_if=today, effect=no_effect
            )
            return
        shifted = shift_metrics(metrics, self.today, self.what_if)
        warm = replace(warm, what_if=OptionFigures(build_branch_figures(shifted, self.what_if, self.sketch)))
        yield warm
        self.checkpoint()
        measure = partial(pool.measure, self.load_scenario(), self.checkpoint)
        year, finished = yield from self._estimate_year(warm, measure(may_defer_npv=may_defer_npv), estimator)
        replicate = partial(self._replicate_market, pool)
        if self.alternatives.decide_marks and self.alternatives.missing:
            yield year
            self.alternatives.simulate(replicate)
        if any(each.is_npv_pending for each in finished):
            by_option = [_list_rows(estimator.today), _list_rows(finished)]
            year = replace(self._judge(year, by_option, "npv"), npv_replications_done=0)
            yield year
            finished = []
            for measurement in measure(may_defer_npv=False):
                finished.append(measurement)
                if len(finished) < year.replications:
                    yield _add_preliminary_npv(year, finished, estimator)
            year = replace(self._summarise(year, finished, estimator), npv_replications_done=None)
        baselines = [each.today for each in finished if each.today is not None]
        yield from self._conclude(year, [_list_rows(baselines), _list_rows(finished)], replicate)

    def _replicate_market(self, pool: WarmPool, scenario: Scenario) -> _Replications:
        return _list_rows(pool.measure(scenario, self.checkpoint, may_defer_npv=False))

    def _estimate_year(
        self, snapshot: Snapshot, measurements: Iterator[Measurement], estimator: MarketEstimator
    ) -> Generator[Snapshot, None, tuple[Snapshot, list[Measurement]]]:
        """Yield estimates of the year as replications finish, and return the last with all their results."""
        finished: list[Measurement] = []
        for measurement in measurements:
            finished.append(measurement)
            if _MIN_REPLICATIONS <= len(finished) < snapshot.replications and any(
                each.town for each in finished
            ):
                yield self._summarise(snapshot, finished, estimator)
        return self._summarise(snapshot, finished, estimator), finished

    def _summarise(
        self, snapshot: Snapshot, finished: Sequence[Measurement], estimator: MarketEstimator
    ) -> Snapshot:
        """Return a snapshot with the figures of the finished replications, of which one has the town."""
        scenario = self.load_scenario()
        branch = snapshot.what_if.branch
        finished = _sort(finished)
        if len(finished) == snapshot.replications:
            metrics = average_what_if([each.rows for each in finished], scenario)
            branch = build_branch_figures(metrics, self.what_if, scenario)
        figures, effect = estimator.estimate(finished, next(each.town for each in finished if each.town))
        return replace(
            snapshot,
            replications_done=len(finished),
            what_if=OptionFigures(branch, figures),
            effect=replace(effect, annual_cost=_compute_annual_cost(scenario, effect.annual_cost)),
        )

    def _conclude(
        self,
        snapshot: Snapshot,
        by_option: Sequence[_Replications],
        replicate: Callable[[Scenario], _Replications],
    ) -> Iterator[Snapshot]:
        """Yield the final results, but first those without a verdict if it must wait for other options."""
        self.alternatives.remember(self.load_scenario(), by_option[-1])
        if self.alternatives.missing:
            yield self._judge(snapshot, by_option, "alternatives")
            self.alternatives.simulate(replicate)
        yield replace(self._judge(snapshot, by_option, None), final=True)

    def _judge(self, snapshot: Snapshot, by_option: Sequence[_Replications], awaited: Awaited) -> Snapshot:
        """Add the decision to a snapshot of all replications."""
        needs_contest = awaited is None or self.alternatives.decide_marks
        contest = self.alternatives.build_contest() if needs_contest else None
        return replace(snapshot, judgement=judge_what_if(self.load_scenario(), by_option, contest, awaited))


def _add_preliminary_npv(
    year: Snapshot, finished: Sequence[Measurement], estimator: MarketEstimator
) -> Snapshot:
    """Add the number of the NPV's finished simulations to a year, and an estimate if they are enough."""
    snapshot = replace(year, npv_replications_done=len(finished))
    if year.effect is None or len(finished) < _MIN_REPLICATIONS:
        return snapshot
    return replace(snapshot, effect=replace(year.effect, npv=estimator.estimate_npv(_sort(finished))))


def _list_rows(measurements: Iterable[Measurement]) -> _Replications:
    return [each.rows for each in _sort(measurements)]


def _compute_annual_cost(scenario: Scenario, extra_wages: float) -> float:
    """Return the part of a what-if's cost that recurs, or NaN if its years differ."""
    option, today = scenario.options[-1], scenario.baseline_option
    if not find_money_period(option, today).is_yearly:
        return nan
    return option.cost_per_year + (0.0 if find_calendar(option, today).maps_end else extra_wages)


def _sort(measurements: Iterable[Measurement]) -> list[Measurement]:
    """Return results in a fixed order, so that their sums do not depend on which worker is faster."""
    return sorted(measurements, key=lambda each: each.replication)
