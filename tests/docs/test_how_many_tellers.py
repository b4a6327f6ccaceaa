"""Tests that the example `how-many-tellers` and its lesson show what the trainer's page promises."""

from __future__ import annotations

from itertools import pairwise

import pytest

from journeysim import load_scenario, run
from journeysim.answer.recommendation import recommend_option
from journeysim.teach import load_lesson
from journeysim.teach.lesson_numbers import simulate_option_day
from journeysim.utils.units import to_ticks


@pytest.mark.claims
@pytest.mark.parametrize("seed", [1, 2])
def test_each_teller_fewer_about_triples_the_wait_and_five_pay_best(seed: int) -> None:
    done = run(load_scenario("how-many-tellers"), seed=seed, steps=False)
    waits, stories, lost = (
        [option.metrics[name].mean for option in done.options]
        for name in ("wait_mean_min", "told_bad", "lost")
    )
    assert all(2.5 < longer / shorter < 4 for shorter, longer in pairwise(waits))
    assert waits[-1] > 10
    assert (stories, lost) == (sorted(stories), sorted(lost))
    assert lost[-1] > 2 * lost[0]
    assert recommend_option(done).option == "5 tellers"


def test_the_line_grows_in_the_lesson_while_the_tellers_are_busy() -> None:
    lesson = load_lesson("how-many-tellers")
    day = simulate_option_day(lesson.changed, lesson.file.seed)
    steps = day.simulated.steps
    called = steps.joined + steps.compute_waits()
    hours = [to_ticks(60 * hour) for hour in (10, 11, 12)]
    lines = [((steps.joined <= now) & (now < called)).sum() for now in hours]
    assert lines[0] < lines[1] < lines[2]
    assert lines[2] > 10
    assert steps.ended.max() < to_ticks(lesson.playback_span[1])  # the answer counts the whole line
    assert day.compute_metrics()["busy"] > 0.9
