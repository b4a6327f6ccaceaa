"""The guesses of a generated lesson, which ask for the size of an effect."""

from __future__ import annotations

from math import inf

from journeysim.language import _
from journeysim.teach.lesson import MAX_GUESSES

_STEPS_PER_EFFECT = 2
"""Guesses are half the effect apart, so that they range from little change to twice as much."""
_STEPS_PER_COUNT = 3
"""Around a small effect they stay a third of the count apart, because nobody can guess more finely."""
_LEAST_STEP = 3
"""Closer guesses, such as "about 3" and "about 4", are the same guess."""
LEAST_EFFECT_TO_GUESS = _LEAST_STEP * _STEPS_PER_EFFECT


def list_counts_to_guess(before: int, now: int, maximum: float = inf) -> list[int]:
    """Return evenly spaced counts from 0 to ``maximum``, in rising order, one of which is ``now``.

    Its position varies with the counts, so that the audience cannot learn it.
    """
    maximum = max(maximum, _LEAST_STEP * MAX_GUESSES)
    step = max(abs(now - before) // _STEPS_PER_EFFECT, int(min(now, maximum - now)) // _STEPS_PER_COUNT)
    step = max(_LEAST_STEP, int(min(step, maximum / MAX_GUESSES)))
    rungs = [now + steps * step for steps in range(1 - MAX_GUESSES, MAX_GUESSES)]
    counts = [count for count in rungs if 0 <= count <= maximum]
    if rungs[0] < 0 and counts[0] >= max(_LEAST_STEP, step / 2):
        counts.insert(0, 0)
    first = (before + now) % max(1, len(counts) - MAX_GUESSES + 1)
    return counts[first : first + MAX_GUESSES]


def write_guesses(before: int, now: int, maximum: float = inf) -> tuple[tuple[str, ...], int]:
    """Return the guesses for a count that changes, and the position of the right one, from 1."""
    counts = list_counts_to_guess(before, now, maximum)
    texts = (_("about {n}").format(n=f"{count:,}") if count else _("hardly anybody") for count in counts)
    return tuple(texts), counts.index(now) + 1
