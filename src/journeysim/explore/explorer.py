"""The public class that evaluates one what-if at a time on replications that stay warmed up."""

from __future__ import annotations

import json
import threading
import weakref
from collections import OrderedDict
from collections.abc import Callable, Generator, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import asdict, dataclass, replace
from functools import cache, partial
from numbers import Integral
from typing import Any, Self

from journeysim.answer.estimates.uncertainty import MIN_SAMPLES_FOR_PERCENTILES
from journeysim.branch.day_check import check_days
from journeysim.catalogue.word_of_mouth_models import MODELS
from journeysim.errors import InputError, StoppedEarly, preview_value
from journeysim.explore.alternatives import Alternatives, OptionTables
from journeysim.explore.estimates import build_branch_figures
from journeysim.explore.evaluation import Evaluation
from journeysim.explore.memory import CacheSweeper
from journeysim.explore.option_positions import find_positions
from journeysim.explore.pool import WarmPool
from journeysim.explore.preview import preview_branch
from journeysim.explore.results import OptionFigures, Snapshot
from journeysim.explore.scenarios import Baseline, Source, load_baseline
from journeysim.explore.sliders import (
    Slider,
    check_values,
    convert_to_changes,
    describe_moves,
    list_sliders,
)
from journeysim.explore.workers import Cancelled, make_checkpoint
from journeysim.journey.checks.outcomes import has_outcomes
from journeysim.market.projection.checkpoint import Checkpoint
from journeysim.scenario.loading.python_values import convert_value
from journeysim.scenario.options.building import count_our_customers
from journeysim.scenario.scenario import Scenario
from journeysim.utils.guesses import hint_at_arguments

_MAX_CACHED_RESULTS = 24
_SWEEP_INTERVAL = 12
"""Number of what-ifs after which the engine's caches in the main process are emptied."""
_REFERENCE_STEPS = {"service_time": 20, "attentive": -10}
"""The reference change, which shows how strongly customers react to worse service in each replication."""


@dataclass(frozen=True)
class _Request:
    """A request to simulate one what-if option."""

    baseline: Baseline
    values: dict[str, int]  # the slider values that differ from today
    changes: dict[str, Any]  # the what-if's ``set`` in the scenario
    only_sliders: bool  # whether all changes come from the sliders
    checkpoint: Checkpoint
    may_defer_npv: bool = True  # shows the year sooner, but simulates it twice

    @property
    def key(self) -> str:
        """The cache key for the results of the requested what-if option."""
        return json.dumps(
            [self.baseline.model, self.baseline.option, self.values, self.changes], default=repr
        )


class Explorer:
    """An interactive session that quickly simulates one what-if option after another.

    The session keeps a simulated customer market warmed up.

    The final figures of a what-if equal those of `run` for the scenario from `format_scenario`. Each further
    what-if takes about a third of the time of such a run, and preliminary figures are available much sooner.

    The first what-if starts the warm-up in the background. Call `close`, or use a ``with`` block, to end the
    worker processes. The methods can be called from any thread.

    Parameters
    ----------
    source : a journey map or a scenario, as a file, an example's name, a dict or a loaded object. A
        scenario's baseline becomes today, and its other options can be chosen by name. The market runs for
        12 months.
    customers : our number of customers. By default, this is the number in the scenario's market, or else an
        estimate from the visits. A map that cannot have a market gives only the figures for the branch.
    model : the word-of-mouth model, such as ``threshold``. By default, the scenario's model is used.
    replications : the number of replications; by default the scenario's, or else as in `run`.
    jobs : the maximum number of worker processes, by default 2. With 1, the work stays in this process.

    Raises
    ------
    InputError
        If the source or an argument is invalid.

    Notes
    -----
    The warmed-up replications are limited so that all processes together need less than 1 GB. A market of
    more than about 12,000 customers keeps only some replications, and repeats the warm-up of the others.
    Above about 100,000 customers, a single replication can exceed the limit.

    Examples
    --------
    >>> import journeysim
    >>> with journeysim.Explorer("city-branch", customers=2000, replications=2, jobs=1) as explorer:
    ...     result = explorer.evaluate({"staff.tellers": 3})
    >>> explorer.sliders[0]
    Slider(name='staff.tellers', kind='staff', group='tellers', today=4, values=(2, 3, 4, 5, 6))
    >>> result.what_if.branch.service_level < result.today.branch.service_level
    True
    >>> result.effect.customers.mean < 0
    True
    """

    @hint_at_arguments
    def __init__(
        self,
        source: Source = "city-branch",
        *,
        customers: int | None = None,
        model: str | None = None,
        replications: int | None = None,
        jobs: int | None = None,
    ) -> None:
        for name, count in (("customers", customers), ("replications", replications), ("jobs", jobs)):
            if count is not None and (
                isinstance(count, bool) or not isinstance(count, Integral) or count < 1
            ):
                raise InputError.at(name, "a whole number of 1 or more is required", preview_value(count))
        baseline = load_baseline(source, customers, convert_value(replications))
        self._original = baseline  # keeps the settings that only the scenario's own model accepts
        self._baseline = baseline if model is None else baseline.with_model(model)
        self._jobs = jobs
        with check_days([{baseline.scenario.options[-1].name}]):
            self._today = preview_branch(baseline.scenario, make_checkpoint())
        self._sliders = list_sliders(baseline.scenario.baseline_option, self._today.utilisation)
        self._lock = threading.RLock()
        self._cancellation = threading.Event()  # of the latest request
        self._pool: WarmPool | None = None
        self._close_pool: Callable[[], object] = lambda: None
        self._results: OrderedDict[str, Snapshot] = OrderedDict()
        self._option_tables: OptionTables = {}
        self._sweeper = CacheSweeper(_SWEEP_INTERVAL)
        # The C allocator keeps freed memory per thread, and a server calls from a new thread every time.
        self._preview_thread = ThreadPoolExecutor(1)

    def __repr__(self) -> str:
        return f"Explorer({self.scenario.name!r}: {self.scenario.size})"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def scenario(self) -> Scenario:
        """The simulation settings before any change is applied."""
        return self._baseline.scenario

    @property
    def sliders(self) -> tuple[Slider, ...]:
        """The settings that the user can vary, in display order."""
        return self._sliders

    def describe(self) -> dict[str, Any]:
        """Describe the model and its adjustable parameters, as data for a user interface."""
        baseline, today = self._baseline, self.scenario.baseline_option
        market, journey, given = today.market, today.journey, baseline.original or self.scenario
        cases = build_branch_figures(self._today.metrics, self._today, self.scenario).cases
        return {
            "name": journey.name,
            "currency": journey.currency or "",
            "target_wait_min": self.scenario.target_wait_min,
            "has_market": market is not None,
            "no_market_reason": baseline.no_market_reason,
            "customers": None if market is None else count_our_customers(market),
            "customers_assumed": baseline.customers_assumed,
            "months": None if market is None else market.months,
            "replications": self.scenario.replications,
            "has_percentiles": self.scenario.replications >= MIN_SAMPLES_FOR_PERCENTILES,
            "draws_worlds": self.scenario.draws_worlds,
            "has_margins": any(
                segment.margin_per_year for each in today.branch_maps for segment in each.segments.values()
            ),
            "has_outcomes": has_outcomes(journey),
            "closing_metric": "days_to_close_mean" if journey.outcomes else "days_to_resolution_mean",
            # The days are unknown if a team is overloaded, or if no case succeeds within the preview.
            "takes_days": cases is not None and (cases.days is None or cases.days >= 1),
            "model": baseline.model,
            "models": [] if market is None else list(MODELS),
            "options": [each.name for each in baseline.own_options],
            "option_positions": {
                each.name: find_positions(self._sliders, given.baseline_option, each)
                for each in baseline.own_options
            },
            "sliders": [asdict(slider) | {"values": list(slider.values)} for slider in self._sliders],
        }

    def check(self, values: Mapping[str, int] | None) -> dict[str, int]:
        """Validate slider values, and return only those that differ from the baseline.

        Raises
        ------
        InputError
            If a slider's name is unknown, or a value is not among the slider's values.
        """
        return check_values(self._sliders, {} if values is None else values)

    def format_scenario(
        self,
        values: Mapping[str, int] | None = None,
        *,
        changes: Mapping[str, Any] | None = None,
        option: str | None = None,
    ) -> str:
        """Return the YAML scenario that reproduces a what-if option's results with ``journeysim run``.

        See `stream` for the parameters.
        """
        checked = self.check(values)
        moves = {} if changes else describe_moves(self._sliders, checked, self.scenario, option)
        return self._baseline.with_option(option).format_scenario(self._list_changes(checked, changes), moves)

    def stream(
        self,
        values: Mapping[str, int] | None = None,
        *,
        changes: Mapping[str, Any] | None = None,
        option: str | None = None,
    ) -> Iterator[Snapshot]:
        """Simulate a what-if option, and yield increasingly accurate results until they are final.

        The first result has only the figures for the branch. Further results report the progress of the
        warm-up, and then the estimate after each replication. The NPV, which needs 36 months, comes last.
        The first verdict also waits for the scenario's own options, each of which is simulated only once.

        A call cancels the previous what-if, whose iterator then ends without a final result.

        Parameters
        ----------
        values : slider values by name, such as ``{"staff.tellers": 3}``. Other sliders keep today's value.
        changes : further changes, as new values by path, such as ``{"staff.machines.time_factor": 0.8}``.
        option : the name of one of the scenario's own options, to which the other changes are added.

        Raises
        ------
        InputError
            If a slider value is invalid or, during the iteration, if the what-if cannot be simulated.
        """
        return self._serve(self._begin_request(values, changes, option))

    def evaluate(
        self,
        values: Mapping[str, int] | None = None,
        *,
        changes: Mapping[str, Any] | None = None,
        option: str | None = None,
    ) -> Snapshot:
        """Simulate a what-if option and return its final results.

        See `stream` for the parameters.

        Raises
        ------
        InputError
            If the what-if is invalid.
        StoppedEarly
            If another thread cancels the what-if.
        """
        request = self._begin_request(values, changes, option)
        for snapshot in self._serve(replace(request, may_defer_npv=False)):
            if snapshot.final:
                return snapshot
        raise StoppedEarly("the what-if was cancelled")

    def warm_up(self, progress: Callable[[int, int], object] | None = None) -> None:
        """Simulate the warm-up period of the customer market, and wait until it has finished.

        Parameters
        ----------
        progress : called with the numbers of finished steps and of all steps.

        Raises
        ------
        StoppedEarly
            If another thread switches the word-of-mouth model or closes the explorer.
        """
        if self._baseline.model is None:
            return
        report, checkpoint = progress or (lambda *_: None), make_checkpoint()
        pool = self._open_pool(checkpoint)
        try:
            for done in pool.follow_warm_up(checkpoint):
                report(done, pool.steps)
        except Cancelled:
            raise StoppedEarly("the warm-up was cancelled") from None
        report(pool.steps, pool.steps)

    def set_model(self, model: str) -> None:
        """Switch to another word-of-mouth model.

        Switching cancels the current what-if option and requires a new warm-up.

        Raises
        ------
        InputError
            If the model is unknown or there is no market.
        """
        with self._lock:
            if model != self._baseline.model:
                self._baseline = self._original.with_model(model)
                self.close()

    def cancel(self) -> None:
        """Cancel the simulation of the current change, but let background preparation continue."""
        with self._lock:
            self._cancellation.set()
            self._cancellation = threading.Event()

    def close(self) -> None:
        """End all simulations and worker processes.

        A later evaluation has to repeat the warm-up.
        """
        with self._lock:
            self.cancel()
            self._close_pool()
            self._pool = None

    def _begin_request(
        self, values: Mapping[str, int] | None, changes: Mapping[str, Any] | None, option: str | None
    ) -> _Request:
        """Check a what-if, and cancel the previous one."""
        checked = self.check(values)
        listed = self._list_changes(checked, changes)
        with self._lock:
            baseline = self._baseline.with_option(option)
            self.cancel()
            checkpoint = make_checkpoint(self._cancellation)
            return _Request(baseline, checked, listed, not changes, checkpoint)

    def _list_changes(self, values: Mapping[str, int], changes: Mapping[str, Any] | None) -> dict[str, Any]:
        if changes is not None and not isinstance(changes, Mapping):
            problem = "a mapping of paths to values is required"
            hint = 'for example {"staff.tellers.count": 5}'
            raise InputError.at("changes", problem, preview_value(changes), hint)
        further: dict[str, Any] = convert_value(changes or {})
        return convert_to_changes(self._sliders, values, self.scenario.baseline_option) | further

    def _open_pool(self, checkpoint: Checkpoint) -> WarmPool:
        """Return the worker pool, starting a new one if necessary.

        The pool simulates the current word-of-mouth model.
        """
        with self._lock:
            checkpoint()
            if self._pool is None or self._pool.error is not None:
                self._close_pool()
                values = {
                    each.name: each.today + _REFERENCE_STEPS.get(each.kind, 0) for each in self._sliders
                }
                reference = self._baseline.build_scenario(self._list_changes(values, None))
                self._pool = WarmPool(reference, self._jobs)
                self._close_pool = weakref.finalize(self, self._pool.close)
            return self._pool

    def _serve(self, request: _Request) -> Iterator[Snapshot]:
        """Yield a what-if option's results from the cache, or else from a new simulation.

        The iteration ends when the results are final or the request is cancelled.
        """
        with self._lock:
            cached = self._results.get(request.key)
        with suppress(Cancelled):
            if cached is not None:
                request.checkpoint()
                yield cached
                if request.baseline.model is not None:
                    self._open_pool(request.checkpoint)
                return
            self._sweeper.count_use()
            with closing(self._simulate(request)) as snapshots:
                for snapshot in snapshots:
                    if snapshot.final:
                        self._remember(request.key, snapshot)
                    request.checkpoint()
                    yield snapshot
                    self._sweeper.sweep_if_due()  # after the first figures, which must not wait for it

    def _remember(self, key: str, snapshot: Snapshot) -> None:
        with self._lock:
            self._results[key] = snapshot
            if len(self._results) > _MAX_CACHED_RESULTS:
                self._results.popitem(last=False)

    def _simulate(self, request: _Request) -> Generator[Snapshot]:
        evaluation = self._preview_thread.submit(self._preview, request).result()
        if request.baseline.model is None:
            yield evaluation.first
            yield from evaluation.simulate_branch()
            return
        pool = self._open_pool(request.checkpoint)
        yield from evaluation.simulate_market(pool, may_defer_npv=request.may_defer_npv)

    def _preview(self, request: _Request) -> Evaluation:
        """Simulate a what-if option at one branch to give quick preliminary results.

        The customer market is left out.
        """
        request.checkpoint()
        baseline, today = request.baseline, self._today
        load_scenario = cache(partial(baseline.build_scenario, request.changes))
        sketch = (
            baseline.sketch_scenario(request.changes) if request.only_sliders else None
        ) or load_scenario()
        what_if = preview_branch(sketch, request.checkpoint, today) if sketch.options[1:] else today
        moves = describe_moves(self._sliders, request.values, baseline.scenario, baseline.option)
        first = Snapshot(
            values=request.values,
            model=baseline.model,
            final=False,
            warm_up=float(baseline.model is None),
            replications_done=0,
            replications=sketch.replications,
            scenario_yaml=baseline.format_scenario(request.changes, moves if request.only_sliders else {}),
            today=OptionFigures(build_branch_figures(today.metrics, today, sketch)),
            what_if=OptionFigures(build_branch_figures(what_if.metrics, what_if, sketch)),
            effect=None,
            moves=moves,
            option=baseline.option,
        )
        alternatives = Alternatives(baseline, request.changes, self._option_tables)
        return Evaluation(first, today, what_if, sketch, load_scenario, request.checkpoint, alternatives)
