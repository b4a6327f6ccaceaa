"""The days of the game "Who eats at noon?": every lunch plan simulated with the same customers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import pairwise, product
from typing import Any

import numpy as np

from journeysim.branch.batches import SimulatedDays
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import UNSERVED_OUTCOMES
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import simulate_batches
from journeysim.errors import InputError
from journeysim.journey.calendar.days import get_step_value
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.statistics import paired_difference
from journeysim.teach.playback import REPLICATION
from journeysim.utils.units import NEVER, BoolArray, FloatArray, IntArray, format_time, to_minutes, to_ticks

LUNCH_HOURS = (11, 12, 13, 14)
"""The hours at which a one-hour lunch break can start."""
LUNCH_START_MIN = 60 * LUNCH_HOURS[0]
LUNCH_MIDDLE_MIN = 60 * LUNCH_HOURS[2]
LUNCH_END_MIN = 60 * (LUNCH_HOURS[-1] + 1)
"""The start, middle and end of the lunch period, in minutes after midnight."""
DEMAND_SHIFTS = (0.4, 0.55, 0.25)
"""Relative shifts in arrivals between the first and second half of the lunch period.

Assumption: a peak day shifts demand by this much. The first shift that changes the best plan is used.
"""
SEED = 1
_SELECTION_DAYS, _TEST_DAYS = 20, 20
"""Number of days used to select the best plan, and number of held-out days used to test it."""
_MIN_RELATIVE_DIFFERENCE = 0.2
MAX_PLAYERS = 60
"""Maximum size of the audience."""
_AUDIENCE_SIZES = np.arange(8, MAX_PLAYERS + 1)
"""The audience sizes for which the game's days are selected."""
_REPLACED_ARRIVAL_KEYS = (
    "per_day",
    "counts",
    "from_log",
    "volume_factor",
    "visit_frequency",
    "day_factor",
    "day_of_week",
)


@dataclass(frozen=True)
class LunchCrowd:
    """The customers who queue at lunchtime on one day, least patient first.

    An audience of 21 people plays the 21 least patient customers.
    """

    visits: IntArray  # visit indices within the day, sorted by patience
    patience_min: FloatArray  # patience in minutes; infinite for customers who never abandon
    abandoned: BoolArray  # whether each customer abandons the queue, shape (plans, people)

    @cached_property
    def scores(self) -> IntArray:
        """The game score of each lunch break schedule: the number of abandoned visits.

        Each player in the audience stands for one customer, and only their visits count. The shape is
        (plans, audience sizes).
        """
        lost = np.pad(self.abandoned, ((0, 0), (1, 0))).cumsum(axis=1)
        return lost[:, np.minimum(_AUDIENCE_SIZES, self.visits.size)]

    @cached_property
    def winners(self) -> BoolArray:
        """A mask of the lunch break schedules under which the fewest players abandon the queue.

        The shape is (plans, audience sizes).
        """
        return np.asarray(self.scores == self.scores.min(axis=0))


@dataclass(frozen=True)
class LunchPlanResults:
    """The results of simulating every lunch plan on days with the same arrival profile."""

    journeys: Sequence[Journey]  # the map for each plan
    days: Sequence[OpenDay]  # the same date, each with independent random numbers
    abandonments: IntArray  # number of customers who abandon, shape (plans, days)
    crowds: Sequence[LunchCrowd]  # one per day
    # the changes to the map's arrivals on these days, by path; empty for typical days
    changes: dict[str, Any] = field(default_factory=dict)

    @cached_property
    def best_plan(self) -> int:
        """The index of the lunch break schedule under which the fewest customers abandon the queue.

        Only the selection days count, not the held-out days.
        """
        return int(self.abandonments[:, :_SELECTION_DAYS].mean(axis=1).argmin())

    def is_clearly_worse(self, plan: int, other: int) -> bool:
        """Return whether clearly more customers abandon the queue under one lunch plan than another.

        ``plan`` is compared with ``other`` on the held-out days.
        """
        tested = self.abandonments[:, _SELECTION_DAYS:].astype(np.float64)
        least = _MIN_RELATIVE_DIFFERENCE * float(tested[other].mean())
        return paired_difference(tested[plan], tested[other]).low > least

    def count_reversals(self, plan: int) -> list[int]:
        """Count the games in which a lunch break schedule does at least as well as the overall best.

        There is one count for each day, with one game for each audience size.
        """
        return [int((crowd.scores[plan] <= crowd.scores[self.best_plan]).sum()) for crowd in self.crowds]

    def rank_days(self) -> IntArray:
        """Rank the simulated days from the most typical (0) to the least typical.

        On a typical day, the audience's scores are close to their averages, and put the lunch plans in the
        order of average abandonment. Days on which another plan can beat the best plan come last.
        """
        means = self.abandonments.mean(axis=1)
        # Square roots give the good plans, which lose few customers, as much weight as the bad ones.
        roots = np.sqrt([crowd.scores for crowd in self.crowds])
        distances = np.square(roots - roots.mean(axis=0)).sum(axis=(1, 2))
        excess = np.maximum(means[:, None] - means, 0)[:, :, None]
        misorders = [(excess * (crowd.scores[:, None] < crowd.scores)).sum() for crowd in self.crowds]
        is_upset = np.array([not crowd.winners[self.best_plan].all() for crowd in self.crowds])
        return _rank(2 * _rank(distances) + _rank(np.array(misorders)) + 3 * len(self.days) * is_upset)


def _rank(values: FloatArray | IntArray) -> IntArray:
    return np.argsort(np.argsort(values, kind="stable"), kind="stable")


def select_rounds(kinds: Sequence[LunchPlanResults], count: int) -> list[tuple[int, ...]]:
    """Select the simulated days that each round of the lunch game shows.

    With two arrival profiles, the audience should need a new plan for the second day. Pairs of days are
    therefore preferred if no lunch plan has the lowest score on both days, whatever the audience's size.

    Parameters
    ----------
    kinds : the results of one or two arrival profiles.
    count : the number of rounds.

    Returns
    -------
    For each round, the index of one day of each arrival profile. No day appears twice.
    """
    ranks = [kind.rank_days() for kind in kinds]
    if len(kinds) == 1:
        return [(int(day),) for day in np.argsort(ranks[0])[:count]]
    early, late = kinds
    reversals = early.count_reversals(late.best_plan), late.count_reversals(early.best_plan)

    def score_pair(pair: tuple[int, int]) -> tuple[int, int, int]:
        first, second = pair
        wins_both = (early.crowds[first].winners & late.crowds[second].winners).any(axis=0)
        reversed_count = reversals[0][first] + reversals[1][second]
        return reversed_count, int(wins_both.sum()), ranks[0][first] + ranks[1][second]

    rounds: list[tuple[int, ...]] = []
    for pair in sorted(product(range(len(early.days)), range(len(late.days))), key=score_pair):
        if len(rounds) < count and all(pair[0] != first and pair[1] != second for first, second in rounds):
            rounds.append(pair)
    return rounds


def simulate_lunch_plans(journeys: Sequence[Journey], day: OpenDay, group: str) -> LunchPlanResults:
    """Simulate every staff lunch break schedule on the same days, with common random numbers.

    Parameters
    ----------
    journeys : the map for each plan.
    group : the staff group whose lunch breaks are planned.
    """
    days = [OpenDay(number, day.date) for number in range(_SELECTION_DAYS + _TEST_DAYS)]
    streams = RandomStreams(SEED, REPLICATION)
    by_plan = [list(simulate_batches(journey, days, streams)) for journey in journeys]
    lines = [list(journeys[0].queues).index(queue) for queue in journeys[0].staff[group].serves]
    lost: list[IntArray] = []
    crowds: list[LunchCrowd] = []
    for batches in zip(*by_plan, strict=True):
        day_of, count = batches[0].arrivals.day, len(batches[0].days)
        abandoned = np.array([_find_abandoned_visits(batch, lines) for batch in batches])
        lost.append(np.array([np.bincount(day_of[each], minlength=count) for each in abandoned]))
        crowds += _build_crowds(batches[0], abandoned, lines)
    return LunchPlanResults(journeys, days, np.concatenate(lost, axis=1), crowds)


def find_contrasting_days(
    journeys: Sequence[Journey], day: OpenDay, group: str
) -> tuple[LunchPlanResults, LunchPlanResults] | None:
    """Find an early-peak day and a late-peak day whose best lunch break schedules differ.

    Returns
    -------
    None if no shift in demand makes each peak's best plan significantly worse on the other peak.
    """
    for shift in DEMAND_SHIFTS:
        try:
            early, late = (_simulate_peak(journeys, day, group, part) for part in (shift, -shift))
        except InputError:  # arrivals from a log can supply a customer mix that the map itself lacks
            return None
        if late.is_clearly_worse(early.best_plan, late.best_plan) and early.is_clearly_worse(
            late.best_plan, early.best_plan
        ):
            return early, late
    return None


def _simulate_peak(journeys: Sequence[Journey], day: OpenDay, group: str, shift: float) -> LunchPlanResults:
    """Simulate every staff lunch break schedule with the lunchtime rush moved earlier or later.

    See `_shift_arrivals`.
    """
    changes = {"arrivals": _shift_arrivals(journeys[0], day, shift)}
    # The shifted rates already include all day factors.
    changes |= {join_path("segments", name, "day_factor"): {} for name in journeys[0].segment_day_factors}
    patched = journeys[0].patched(changes)
    sections = {"arrivals": patched.arrivals, "segments": patched.segments}
    # Rebuild each map, to discard values that were cached for the old arrivals.
    shifted = [each.model_copy(update=sections).with_staff({}) for each in journeys]
    return replace(simulate_lunch_plans(shifted, day, group), changes=changes)


def _shift_arrivals(journey: Journey, day: OpenDay, shift: float) -> dict[str, Any]:
    """Return a journey map's ``arrivals`` section in which every open day has the same lunchtime peak.

    ``shift`` sets how much the given day's arrivals rise early in the lunch period and fall late in it.
    """
    steps = journey.per_hour_on(day.date)
    minutes = sorted({minute for minute, _rate in steps} | {LUNCH_START_MIN, LUNCH_MIDDLE_MIN, LUNCH_END_MIN})

    def factor(minute: int) -> float:
        return 1 + shift * (
            (LUNCH_START_MIN <= minute < LUNCH_MIDDLE_MIN) - (LUNCH_MIDDLE_MIN <= minute < LUNCH_END_MIN)
        )

    per_hour = {format_time(minute): get_step_value(steps, minute) * factor(minute) for minute in minutes}
    written = journey.document.data["arrivals"]
    kept = {key: value for key, value in written.items() if key not in _REPLACED_ARRIVAL_KEYS}
    closed = {name: 0 for name, value in journey.arrivals.factors.items() if value == 0}
    return {**kept, "per_hour": per_hour, **({"day_factor": closed} if closed else {})}


def _find_abandoned_visits(batch: SimulatedDays, lines: Sequence[int]) -> BoolArray:
    """Return whether each visitor left one of the given queues unserved, shape (visits,)."""
    steps = batch.steps
    abandoned = np.zeros(batch.arrivals.tick.size, dtype=np.bool_)
    abandoned[steps.visit[np.isin(steps.queue, lines) & np.isin(steps.outcome, UNSERVED_OUTCOMES)]] = True
    return abandoned


def _build_crowds(batch: SimulatedDays, abandoned: BoolArray, lines: Sequence[int]) -> Iterator[LunchCrowd]:
    """Yield one group of lunchtime customers per simulated day, sorted by patience."""
    steps, came = batch.steps, batch.arrivals.tick
    patience = np.full(came.size, -1, dtype=np.int64)
    in_line = np.isin(steps.queue, lines)
    for point in np.unique(steps.touchpoint[in_line]):
        visits = steps.visit[in_line & (steps.touchpoint == point)]
        patience[visits] = batch.draws.get_step_draws(int(point), 0).patience[visits]
    comes = (patience >= 0) & (came >= to_ticks(LUNCH_START_MIN)) & (came < to_ticks(LUNCH_END_MIN))
    begins = np.searchsorted(batch.arrivals.day, range(len(batch.days) + 1))
    for begin, end in pairwise(begins.tolist()):
        visits = begin + np.flatnonzero(comes[begin:end])
        visits = visits[np.argsort(patience[visits], kind="stable")]
        minutes = np.where(patience[visits] < NEVER, to_minutes(patience[visits]), np.inf)
        yield LunchCrowd(visits - begin, minutes, abandoned[:, visits])
