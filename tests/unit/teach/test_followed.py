"""The featured customer appears in both simulated days and is chosen by the documented rule."""

from __future__ import annotations

import numpy as np
import pytest
from tests.conftest import ROOT
from tests.support.pages.small_lesson import small_lesson

from journeysim.teach import Lesson, PlaybackDay, load_lesson, simulate_playback_day
from journeysim.teach.playback import PILES, FollowedCustomer, choose_followed_customer
from journeysim.utils.units import to_ticks

LESSONS = ("one-teller-ill", "busier", "machine-or-teller", "greeting", "complaints")


def simulate_days(lesson: Lesson) -> list[PlaybackDay]:
    return [
        simulate_playback_day(option.journey, option.behaviour, option.days[0], lesson.file.seed)
        for option in lesson.day.options
    ]


def followed(lesson: Lesson, days: list[PlaybackDay]) -> FollowedCustomer | None:
    assert lesson.file.show is not None
    assert lesson.playback_span is not None
    return choose_followed_customer("Mei", *days, lesson.file.show.pile, lesson.playback_span)


def get_piles(found: FollowedCustomer, days: list[PlaybackDay]) -> tuple[str, ...]:
    """Return the pile in which the visit ends on each day."""
    return tuple(PILES[day.pile[visit]] for day, visit in zip(days, found.visits, strict=True))


def compute_ranking_criteria(
    lesson: Lesson, days: list[PlaybackDay], both: tuple[int, int]
) -> tuple[bool, bool, int, bool]:
    """Return the ranking criteria: indifferent staff, machine use, number of steps and atypical wait."""
    staff = list(lesson.today.journey.staff.values())
    is_alike = (days[0].attentive_share == days[1].attentive_share).tolist()
    ignored = at_machine = False
    stops, waits = 0, []
    for day, visit in zip(days, both, strict=True):
        steps = day.simulated.steps
        places = np.flatnonzero(steps.visit == visit)
        stops += places.size
        for place in places:
            group = int(steps.group[place])
            if group >= 0:
                ignored |= bool(day.scores.indifferent[place]) and is_alike[group]
                at_machine |= staff[group].kind == "machine"
        if day.pile[visit] == PILES.index("fine"):
            waits.append(steps.compute_waits()[places].sum())
    return ignored, at_machine, stops, not to_ticks(1) <= waits[0] <= to_ticks(5)


@pytest.mark.slow
@pytest.mark.parametrize("name", LESSONS)
def test_followed_customer_is_the_best_ranked_candidate(name: str) -> None:
    """Recompute the ranking independently, including lessons with more arrivals or a worse left side."""
    lesson = load_lesson(ROOT / "lessons" / f"{name}.yaml")
    days = simulate_days(lesson)
    found = followed(lesson, days)
    assert found is not None
    assert lesson.file.show is not None
    assert lesson.playback_span is not None
    ids = [day.simulated.arrivals.visit_id.tolist() for day in days]
    assert ids[0][found.visits[0]] == ids[1][found.visits[1]]
    begins, ends = (to_ticks(minute) for minute in lesson.playback_span)
    candidates = []
    for left, visit in enumerate(ids[0]):
        if visit not in ids[1]:
            continue
        both = (left, ids[1].index(visit))
        ended = [PILES[day.pile[place]] for day, place in zip(days, both, strict=True)]
        watched = all(
            begins <= day.simulated.arrivals.tick[place] and day.departure_ticks[place] <= ends
            for day, place in zip(days, both, strict=True)
        )
        if watched and tuple(ended) == get_piles(found, days):
            scores = [day.scores.score[place] for day, place in zip(days, both, strict=True)]
            waits = {
                pile: day.simulated.steps.compute_waits()[day.simulated.steps.visit == place].sum()
                for pile, day, place in zip(ended, days, both, strict=True)
            }
            looks_alike = "gave_up" in waits and waits["gave_up"] - waits["fine"] < to_ticks(3)
            candidates.append(
                (
                    looks_alike,
                    *compute_ranking_criteria(lesson, days, both),
                    -abs(scores[0] - scores[1]),
                    both,
                )
            )
    assert sorted(get_piles(found, days)) == sorted(["fine", lesson.file.show.pile])
    assert found.visits == min(candidates)[-1]
    assert len(candidates) > 1


@pytest.mark.slow
def test_good_visit_is_on_the_side_with_fewer_losses() -> None:
    lesson = load_lesson(ROOT / "lessons/machine-or-teller.yaml")
    days = simulate_days(lesson)
    found = followed(lesson, days)
    assert found is not None
    assert get_piles(found, days) == ("gave_up", "fine")


@pytest.mark.slow
def test_followed_customer_tells_a_story_in_the_story_lesson() -> None:
    lesson = load_lesson(ROOT / "lessons/bad-story.yaml")
    days = simulate_days(lesson)
    found = followed(lesson, days)
    assert found is not None
    told = [day.aftermath.bad_story_recipients[visit] for day, visit in zip(days, found.visits, strict=True)]
    assert told[0] == 0 < told[1]
    assert get_piles(found, days)[0] == "fine"


@pytest.mark.slow
def test_followed_customer_is_fine_after_service_recovery() -> None:
    lesson = load_lesson(ROOT / "lessons/complaints.yaml")
    days = simulate_days(lesson)
    found = followed(lesson, days)
    assert found is not None
    assert get_piles(found, days) == ("unhappy", "fine")
    assert days[1].aftermath.is_answered[found.visits[1]]


def test_nobody_is_followed_if_both_sides_are_identical() -> None:
    lesson = small_lesson(("staff.tellers.count: 2", "staff.tellers.count: 3"))
    days = simulate_days(lesson)
    assert days[0].pile.tolist() == days[1].pile.tolist()
    assert followed(lesson, days) is None


@pytest.mark.slow
def test_greeting_is_the_only_flaw_in_the_followed_visit() -> None:
    """The visit has a short wait and an attentive teller, so the example is believable."""
    lesson = load_lesson(ROOT / "lessons/greeting.yaml")
    days = simulate_days(lesson)
    found = followed(lesson, days)
    assert found is not None
    ignored, at_machine, _, is_odd = compute_ranking_criteria(lesson, days, found.visits)
    assert (ignored, at_machine, is_odd) == (False, False, False)


def test_a_visit_is_followed_even_if_only_its_length_changes() -> None:
    lesson = small_lesson(("staff.tellers.count: 2", "staff.tellers.count: 3"))
    today = lesson.today
    maps = [
        today.journey.patched({"staff.tellers.count": 30, "staff.tellers.time_factor": n}) for n in (1, 2)
    ]
    days = [simulate_playback_day(each, today.behaviour, today.days[0], 1) for each in maps]
    found = followed(lesson, days)
    assert found is not None
    before, after = (day.departure_ticks[visit] for day, visit in zip(days, found.visits, strict=True))
    assert after - before > to_ticks(3)
