"""The compiled library: luck, durations, branch days and scores in C; `market_loops` has those of a market.

Functions over arrays that keep no state between calls and let other threads run meanwhile. They must not know
maps, markets or anything else of journeysim. Constants stand in the order of the C sources; a test compares
them.
"""

from __future__ import annotations

from enum import IntEnum
from typing import NamedTuple

import numpy as np

from journeysim.compiled.binding import (
    KEY_DTYPE as KEY_DTYPE,
    Key as Key,
    PersonArray as PersonArray,
    RuleCallback as RuleCallback,
    SignArray as SignArray,
    Struct,
    StructArray as StructArray,
    WordArray as WordArray,
    call,
    load_library as load_library,
    make_struct_dtype,
)
from journeysim.compiled.market_loops import BankAttraction as BankAttraction
from journeysim.units import BoolArray, FloatArray, IntArray

DISTRIBUTION_DTYPE, RANK_DTYPE = make_struct_dtype("Distribution"), make_struct_dtype("Rank")
TOUCHPOINT_DTYPE, QUEUE_DTYPE, GROUP_DTYPE = map(
    make_struct_dtype, ("TouchpointRules", "QueueRules", "GroupRules")
)


class Family(IntEnum):
    """Families of distributions; see durations.c for their parameters."""

    CONSTANT = 0
    EXPONENTIAL = 1
    UNIFORM = 2
    TRIANGULAR = 3
    NORMAL = 4
    LOGNORMAL = 5
    GAMMA = 6
    WEIBULL = 7
    EMPIRICAL = 8
    MIXTURE = 9


class EngineStatus(IntEnum):
    """Why `simulate_days` came back."""

    DONE = 0
    BUFFER_FULL = 1
    NEEDS_KEYS = 2
    ENDLESS_ROUTE = 3
    NO_MEMORY = 4
    RULE_FAILED = 5


class EngineInputs(Struct):
    """All that branch days depend on; see branch_day.h."""


STEP_COLUMN_COUNT = 13
"""Numbers of a step; their order is that of `enum Column` in branch_day.h."""


class ArrivalStrips(Struct):
    """Everything that arrivals depend on; see arrivals.c."""


class TotalsArgs(Struct):
    """Steps, and the arrays to which their sums are added; see totals.c."""


class ReplayArgs(Struct):
    """Customers of recorded days, who is on duty, and the array that `replay_queue` fills; see queue_replay.c."""


class ScoringArgs(Struct):
    """Visits, all that their scores depend on, and the arrays that `score_visits` fills; see scoring.c."""


def draw_uniforms(
    low: WordArray, high: WordArray, day: WordArray, replication: int, key: tuple[int, int]
) -> FloatArray:
    """Numbers of one stream, uniform on (0, 1), by address."""
    out = np.empty(low.size)
    call("fill_uniforms", out, low, high, day, replication, *key, low.size)
    return out


def draw_uniform_pairs(
    low: WordArray, high: WordArray, day: WordArray, replication: int, key: tuple[int, int]
) -> tuple[FloatArray, FloatArray]:
    """Two independent numbers of one stream for each address."""
    first, second = np.empty(low.size), np.empty(low.size)
    call("fill_pairs", first, second, low, high, day, replication, *key, low.size)
    return first, second


def draw_words(
    low: WordArray, high: WordArray, day: WordArray, replication: int, key: tuple[int, int]
) -> WordArray:
    """The four words of Philox for each address, shape (4, addresses)."""
    out = np.empty((4, low.size), dtype=np.uint32)
    call("fill_words", out, low, high, day, replication, *key, low.size)
    return out


def draw_minutes(
    distributions: StructArray,
    values: FloatArray,
    keys: StructArray,
    number: IntArray,
    draw_id: tuple[WordArray, WordArray, WordArray],
    replication: int,
) -> FloatArray:
    """Duration in minutes of each address, from its distribution by ``number``; NaN where that is -1."""
    out = np.empty(number.size)
    indices = np.ascontiguousarray(number, dtype=np.int64)
    call("fill_minutes", out, distributions, values, keys, indices, *draw_id, replication, number.size)
    return out


def look_up_minutes(
    u: FloatArray, distributions: StructArray, values: FloatArray, number: IntArray
) -> FloatArray:
    """Durations in minutes than which a share ``u`` is shorter, each of its distribution by ``number``."""
    out = np.empty(u.size)
    quantile_levels, indices = np.ascontiguousarray(u, np.float64), np.ascontiguousarray(number, np.int64)
    call("fill_quantile_minutes", out, quantile_levels, distributions, values, indices, u.size)
    return out


def normal_deviates(p: FloatArray) -> FloatArray:
    """Standard normal deviates below which shares of ``p`` lie."""
    out = np.empty(p.size)
    call("fill_normal_deviates", out, np.ascontiguousarray(p, dtype=np.float64), p.size)
    return out


def tabulate_gamma(shape: float, pieces: int, low: float, width: float) -> FloatArray:
    """Logarithms of the gamma distribution's quantiles at scale 1, as cubic pieces over the normal deviate.

    Parameters
    ----------
    low, width : where the first piece begins, and how wide each is.

    Returns
    -------
    Four coefficients a piece, the highest power first.
    """
    out = np.empty(4 * pieces)
    if not call("tabulate_gamma", out, pieces, float(shape), low, width):
        raise MemoryError("no memory for a gamma distribution")
    return out


def two_sided_p(t: float, degrees: int) -> float:
    """How likely Student's t of so many degrees of freedom is as far from 0 as ``t``, or further."""
    p = np.empty(1)
    call("find_two_sided_p", p, float(t), degrees)
    return float(p[0])


REPORTED_STEPS = 8
"""Latest steps of an endless route that are named."""


class EngineProgress(NamedTuple):
    """How far `simulate_days` came."""

    status: EngineStatus  # why it stopped
    day: int  # the first day that is not simulated
    steps: IntArray  # those of the days before it, shape (COLUMNS, steps)
    rule_calls: int  # how many an analyst's rules gave on the days before it
    route: list[int]  # the latest touchpoints of an endless route


def simulate_days(plan: EngineInputs, first: int, buffer_size: int) -> EngineProgress:
    """Simulate branch days from ``first`` on, until all are done or something is missing.

    Parameters
    ----------
    buffer_size : steps that there is room for.
    """
    out = np.empty((STEP_COLUMN_COUNT, buffer_size), dtype=np.int64)
    progress = np.array([first, 0, 0, *[0] * REPORTED_STEPS])
    status = call("simulate_days", plan, out, buffer_size, progress, calls_back=bool(plan.call_rule))
    day, steps, rule_calls, *route = progress.tolist()
    return EngineProgress(EngineStatus(status), day, out[:, :steps], rule_calls, route)


def draw_arrivals(strips: ArrivalStrips, buffer_size: int) -> tuple[IntArray, WordArray]:
    """Arrivals of days, in order.

    Parameters
    ----------
    buffer_size : number of all points.

    Returns
    -------
    Position of the day, tick, segment with place among its points, and segment alone, shape (4, arrivals);
    and the words of their addresses, shape (3, arrivals).
    """
    out, id_words = np.empty((4, buffer_size), dtype=np.int64), np.empty((3, buffer_size), dtype=np.uint32)
    arrivals = call("draw_arrivals", strips, out, id_words, buffer_size)
    if arrivals < 0:
        raise MemoryError(f"no memory for {buffer_size} arrivals")
    return out[:, :arrivals], id_words[:, :arrivals]


def sample_categories(u: FloatArray, shares: FloatArray, row: IntArray) -> IntArray:
    """Number of the share into which each ``u`` falls.

    Parameters
    ----------
    shares : cumulative along each row.
    row : by ``u``.
    """
    number = np.empty(u.size, dtype=np.int64)
    call("sample_categories", number, u, shares, row, shares.shape[1], u.size)
    return number


def sample_members(u: FloatArray, segment: IntArray, members: IntArray, begin: IntArray) -> IntArray:
    """A member of each ``segment``, all equally likely; -1 where it has none.

    Parameters
    ----------
    members, begin : people by segment, and where each segment begins.
    """
    person = np.empty(u.size, dtype=np.int64)
    call("sample_members", person, u, segment, members, begin, u.size)
    return person


def find_bookers(
    bookings: tuple[IntArray, WordArray, WordArray, WordArray],
    catchment: tuple[IntArray, IntArray, FloatArray],
    is_customer: BoolArray,
    replication: int,
    keys: StructArray,
) -> IntArray:
    """Who takes each booking: the first customer among the people whom it names, or -1.

    Parameters
    ----------
    bookings : the segment and the address of each.
    catchment : people by segment, where each segment begins, and how many of it there are per customer at the
        start: of so many bookings as there are fewer customers now, nobody takes any.
    is_customer : by person.
    keys : of whether a booking is taken, and of each person whom it names.
    """
    size, segments = bookings[0].size, catchment[2].size
    person, scratch = np.empty(size, dtype=np.int64), np.empty(segments)
    catchment_args = (*catchment, is_customer, scratch, segments)
    call("find_bookers", person, *bookings, *catchment_args, replication, keys, keys.size - 1, size)
    return person


def find_customers(place: IntArray, person: IntArray, is_customer: BoolArray) -> IntArray:
    """Those of ``place`` at which ``person`` has a customer."""
    customers = np.empty(place.size, dtype=np.int64)
    return customers[: call("find_customers", customers, place, person, is_customer, place.size)]


def sum_steps(totals: TotalsArgs) -> None:
    """Add the steps of some days to the sums."""
    is_summed = call("sum_steps", totals)
    assert is_summed, "Sum in branch/metrics.py and in compiled/totals.c differ"


def replay_queue(days: ReplayArgs) -> None:
    """Serve customers of recorded days again, first come, first served; fills ``in_time``."""
    call("replay_queue", days)


def score_waits(perceived_min: FloatArray, acceptable_min: FloatArray, rules: FloatArray) -> FloatArray:
    """Score of each wait; ``rules`` are the numbers of `WaitingRules`."""
    score = np.empty(perceived_min.size)
    call("score_waits", score, perceived_min, acceptable_min, rules, score.size)
    return score


def score_encounters(quality: FloatArray, kano: int, rules: FloatArray) -> FloatArray:
    """Score of encounters of one Kano kind; ``rules`` are the numbers of `EncounterRules`."""
    score = np.empty(quality.size)
    call("score_encounters", score, quality, kano, rules, score.size)
    return score


def score_visits(scoring: ScoringArgs) -> None:
    """Score visits whose steps stand together; fills the arrays from ``score`` on."""
    call("score_visits", scoring)


def sum_scores(
    sums: IntArray,
    visits: tuple[FloatArray, IntArray],
    steps: tuple[IntArray, IntArray, FloatArray, FloatArray, FloatArray],
    thresholds: tuple[float, float, float],
    segments: int,
) -> None:
    """Add scores to ``sums``: a row for all, which stays as it is, the segments, then the touchpoints.

    Parameters
    ----------
    visits : score and segment of each.
    steps : of each its visit, its touchpoint, its score and those of its wait and its encounter.
    thresholds : scores from which on a visit satisfies and makes promoters, and below which detractors.
    """
    call("sum_scores", sums, *visits, *steps, *thresholds, visits[0].size, steps[0].size, segments)


def exit_on_abort(message: str, exit_code: int) -> None:
    """Let the program say something and leave where a library aborts it, as polars does without memory."""
    text = np.frombuffer(message.encode(), dtype=np.uint8)
    call("exit_on_abort", text, text.size, exit_code)
