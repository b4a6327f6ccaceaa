"""The question, guesses and answer of a lesson's screen "A year later".

Every number on the screen comes from the simulation, because a hand-written answer would become wrong
unnoticed when the model changes.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise
from math import inf, log
from typing import Any

from journeysim.language import _, translate_plural
from journeysim.market.settings import MONTHS_PER_YEAR, add_months
from journeysim.market.timing import find_timing
from journeysim.teach.lesson import MAX_GUESSES
from journeysim.teach.lesson_loader import PLACEHOLDER, Lesson
from journeysim.teach.lesson_numbers import format_ratio
from journeysim.teach.year_projection import YearProjection, count_initial_customers

_GUESS_RATIO = 4
"""Ratio of each generated guess to the guess before it."""
_CUSTOMER_DIFFERENCE = "difference:customers_end"


def build_year_data(lesson: Lesson, year: YearProjection) -> dict[str, Any]:
    """Return the translated texts and numbers for a quiz on a change's effect after one year."""
    file = lesson.file
    before = count_initial_customers(lesson)
    gain = year.get_clear_difference()
    left, right = year.today["customers"], year.changed["customers"]
    ask, answer, unclear = _write_default_texts(len(left), gain)
    asked = _evaluate_placeholder(
        f"of_100:{file.taught.reason}" if file.taught else _CUSTOMER_DIFFERENCE, year
    )
    guesses = file.year_guesses or generate_guesses(asked, file.year_right, 100 if file.taught else before)
    return {
        "ask": file.year_ask or ask,  # the question asked before the year is shown
        "guesses": guesses,
        "right": find_nearest_guess(guesses, asked),  # numbered from 1
        "text": fill_year_placeholders(file.year or answer, year) or unclear,  # the answer
        "replications": year.replications,
        "before": before,
        # at each month's end: the left side's customers, and how many more the right side has
        "customers": [round(count) for count in left],
        "gains": [round(changed - today) for today, changed in zip(left, right, strict=True)],
        # the final gain as the answer gives it (0 unless significant), and its 80% range if there is one
        "gain": round(gain or 0),
        "range": [round(end) for end in year.percentiles],
        "changed_in": _list_changed_months(lesson),
        # percentage of churn due to one reason: as taught, and as simulated for today's branch
        "leavers": (file.taught.of_100, round(year.reasons[file.taught.reason])) if file.taught else (),
    }


def describe_months(months: int) -> str:
    """Return the words that open a sentence about the simulated months, such as "A year like this"."""
    if months == MONTHS_PER_YEAR:
        return _("A year like this")
    return translate_plural("{n} month like this", "{n} months like this", months).format(n=months)


def _write_default_texts(months: int, gain: float | None) -> tuple[str, str, str]:
    """Return the default texts for a quiz on how a change to a branch affects customer numbers.

    The texts are a question, its answer, and the answer to use if the difference is not significant.
    """
    period = describe_months(months)
    unclear = _("{period}: no clear difference.")
    if gain is None:
        ask, answer = _("{period}: does the number of customers change?"), unclear
    elif gain < 0:
        ask = _("{period}: how many fewer customers?")
        answer = _("{period}: about {n} fewer customers.")
    else:
        ask = _("{period}: how many more customers?")
        answer = _("{period}: about {n} more customers.")
    number = f"{{{_CUSTOMER_DIFFERENCE}}}"
    return ask.format(period=period), answer.format(period=period, n=number), unclear.format(period=period)


def _evaluate_placeholder(placeholder: str, year: YearProjection) -> float | None:
    """Return the simulated number that replaces a placeholder in a training lesson's text.

    The result is None if the number is a difference that is not significant.
    """
    kind, name = placeholder.split(":")
    if kind == "of_100":
        return year.reasons[name]
    difference = year.get_clear_difference(name)
    if difference is None:
        return None
    if kind == "ratio":
        return 1 + difference / year.means[name] if year.means[name] else inf
    return abs(difference)


def fill_year_placeholders(text: str, year: YearProjection) -> str | None:
    """Fill the placeholders in a training lesson's text with one-year simulation results.

    The figures are marked with asterisks for emphasis.

    Returns
    -------
    None if any of the differences is not significant.
    """
    numbers = {
        placeholder: _evaluate_placeholder(placeholder, year) for placeholder in PLACEHOLDER.findall(text)
    }
    if None in numbers.values():
        return None

    def format_placeholder(match: re.Match[str]) -> str:
        number = numbers[match[1]] or 0
        return f"*{format_ratio(number)}*" if match[1].startswith("ratio") else f"*{round(number):,}*"

    return PLACEHOLDER.sub(format_placeholder, text)


def generate_guesses(answer: float | None, right: int | None, maximum: int) -> tuple[int, ...]:
    """Generate multiple-choice answers for a quiz about a simulated result.

    The answers lie around the result, each about four times the one before.

    Parameters
    ----------
    answer : the simulated result; None if it is not significant, in which case there is nothing to guess.
    right : the position of the result among the guesses, from 1; None for no guesses. The nearest other
        position is used if a guess would be below 1 or above ``maximum``.
    """
    if right is None or answer is None or not round(answer):
        return ()
    values = {step: answer * _GUESS_RATIO**step for step in range(1 - MAX_GUESSES, MAX_GUESSES)}
    possible = [step for step, value in values.items() if step == 0 or 1 <= value <= maximum]
    first = max(possible[0], min(1 - right, possible[-1] - MAX_GUESSES + 1))
    return tuple(
        _round_like(values[step], answer) for step in possible if first <= step < first + MAX_GUESSES
    )


def _round_like(guess: float, answer: float) -> int:
    """Make a guess exactly as round as the answer, which would otherwise stand out: 21 beside 79, not 20."""
    zeros = len(str(round(answer))) - len(str(round(answer)).rstrip("0"))
    step: int = 10 ** min(zeros, len(str(round(guess))) - 1)
    steps = round(guess / step)
    # Unless the answer ends in 5, a guess that does would look rounder than it.
    base = 10 if round(answer) // 10**zeros % 5 == 0 else 5
    return step * (steps + (steps % base == 0))


def find_nearest_guess(guesses: Sequence[int], answer: float | None) -> int:
    """Return the number of the multiple-choice answer that is closest to a simulated result.

    Answers are numbered from 1. The number is 0 if there is no result or no answer.
    """
    if answer is None or not guesses:
        return 0
    # Avoid log(0): a result of zero matches the lowest guess.
    distances = [abs(log(guess / max(answer, 0.1))) for guess in guesses]
    return distances.index(min(distances)) + 1


def _list_changed_months(lesson: Lesson) -> tuple[int, ...]:
    """Return the months in which a training lesson's changes to a branch are in force.

    Months are counted from 1. An empty result means all year.
    """
    assert lesson.year is not None
    assert lesson.year_sides is not None
    option = next(each for each in lesson.year.options if each.name == lesson.year_sides[1])
    timing = find_timing(option, lesson.year.baseline_option)
    market, period = option.market, timing.map_span
    if market is None or period is None or not (timing.maps_end or timing.begins_late):
        return ()
    begins = [add_months(market.start_date, month) for month in range(market.months + 1)]
    return tuple(
        month
        for month, (first, after) in enumerate(pairwise(begins), start=1)
        if period.first < after and period.last >= first
    )
