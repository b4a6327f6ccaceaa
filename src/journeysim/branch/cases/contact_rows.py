"""Visits as one array, in which a day's few contacts are joined and sorted with a handful of operations.

A *stack* has a column for each visit. Its rows are the fields of `Contact`, followed by the other columns of
`ArrivalArrays`.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain
from typing import Generic, NamedTuple, TypeVar

import numpy as np

from journeysim.branch.engines.steps import NONE
from journeysim.branch.sampling.arrivals import ArrivalArrays, argsort_moments
from journeysim.branch.sampling.streams import DrawId
from journeysim.utils.units import IntArray

# Follow-ups get higher ids than all other visits of a day.
_FOLLOW_UP_ID_BASE = 1 << 41
_Column = TypeVar("_Column")


class Contact(NamedTuple, Generic[_Column]):
    """A scheduled contact, or many of them with an array in each field.

    The fields are as in `ArrivalArrays`, and ``low`` and ``high`` are the two words of the draw id.
    """

    person: _Column
    segment: _Column
    need: _Column
    start: _Column
    case: _Column
    case_day: _Column
    contact: _Column
    delay_ratio: _Column
    has_failed: _Column
    tick: _Column  # `NONE` if the time is to follow the day's arrivals
    low: _Column
    high: _Column


PERSON, START, CASE, TICK = map(Contact._fields.index, ("person", "start", "case", "tick"))
LOW, HIGH = TICK + 1, TICK + 2
DAY_NUMBER, DAY, ORDER, _LINE, _EARLY_TICKS, _ROWS = range(len(Contact._fields), len(Contact._fields) + 6)


def join_contacts(rows: Sequence[Contact[int]]) -> IntArray:
    """Return single contacts as an array of shape (fields, contacts)."""
    return np.fromiter(chain.from_iterable(rows), np.int64).reshape(-1, len(Contact._fields)).T


def stack_contacts(contacts: IntArray, day_number: IntArray | int, position: IntArray | int = 0) -> IntArray:
    """Stack contacts of shape (fields, contacts), given their day and its place in the batch."""
    stack = np.zeros((_ROWS, contacts.shape[1]), np.int64)
    stack[:DAY_NUMBER], stack[DAY_NUMBER], stack[DAY], stack[_LINE] = contacts, day_number, position, NONE
    stack[ORDER] = (stack[HIGH] & 511) << 32 | stack[LOW] | _FOLLOW_UP_ID_BASE
    return stack


def stack_visits(visits: ArrivalArrays) -> IntArray:
    """Return the stack of any visits."""
    words = visits.draw_id
    own = (getattr(visits, name) for name in Contact._fields[:LOW])
    others = words.day_number, visits.day, visits.order, visits.line, visits.early_ticks
    return np.array([*own, words.low, words.high, *others], np.int64)


def get_draw_id(stack: IntArray) -> DrawId:
    """Return the draw ids of stacked visits."""
    words = stack[LOW : DAY_NUMBER + 1].astype(np.uint32, order="C")
    return DrawId(words[0], words[1], words[2])


def unstack_visits(stack: IntArray) -> ArrivalArrays:
    """Convert a stack to visits, in the same order."""
    rows = np.ascontiguousarray(stack)
    person, segment, need, start, case, case_day, contact, ratio, has_failed, tick = rows[:LOW]
    day, order, line, early = rows[DAY:]
    first = day, tick, segment, need, start, line, order, get_draw_id(rows)
    return ArrivalArrays(*first, case, contact, case_day, person, early, ratio, has_failed)


def merge_stacks(stacks: Sequence[IntArray]) -> ArrivalArrays:
    """Combine stacks into visits that are sorted by day, arrival time and id."""
    stack = np.concatenate(stacks, axis=1)
    return unstack_visits(stack.take(argsort_moments(stack[DAY], stack[TICK], stack[ORDER]), axis=1))
