"""Wrap-up is told apart from breaks, and fitted rosters stay within the people of a log."""

import random
from datetime import datetime, timedelta

import numpy as np
import polars as pl
import pytest

from journeysim.calibration import fit_branch
from journeysim.calibration.estimation.fit import to_steps
from journeysim.calibration.estimation.presence import infer_presence, round_headcounts, smooth_headcounts
from journeysim.calibration.maps.usual_rosters import build_typical_rosters


def make_calls(draw_wrap_up, *, away=lambda day, agent: (0, 0), per_hour=46, delay_s=0):
    """Simulate 15 days of five agents; ``away`` gives the hours after opening of an agent's absence."""
    rng, rows = random.Random(1), []
    for day in range(15):
        opens = datetime.fromisoformat("2027-01-04 09:00") + timedelta(days=day // 5 * 7 + day % 5)
        free, now = [0.0] * 5, 0.0
        while (now := now + rng.expovariate(per_hour / 3600)) < 8 * 3600:
            for agent in range(5):
                leaves, returns = (3600 * hour for hour in away(day, agent))
                if leaves <= max(now, free[agent]) < returns:
                    free[agent] = returns
            agent = min(range(5), key=free.__getitem__)
            start = max(now + delay_s, free[agent])
            end = start + rng.gammavariate(2, 120)
            free[agent] = end + draw_wrap_up(rng)
            moments = (opens + timedelta(seconds=at) for at in (now, start, end))
            rows.append((opens.date(), *moments, f"A{agent}", start - now, end - start))
    names = ["date", "arrived", "started", "ended", "server", "wait_s", "service_s"]
    return pl.DataFrame(rows, schema=names, orient="row").with_columns(
        need=pl.lit("any"), segment=pl.lit(None, pl.String), served=True, usual_day=True
    )


def get_wrap_up_s(fit):
    (place,) = fit.places.values()
    return place.after.fitted.mean_s.value if place.after else 0


def build_roster(fit):
    (roster,) = build_typical_rosters(fit.presence, fit.groups, fit.days.hours).values()
    return roster


@pytest.mark.parametrize(
    ("draw", "mean_s"),
    [
        (lambda rng: rng.uniform(45, 75), 60),
        (lambda rng: rng.expovariate(1 / 60), 60),
        (lambda rng: rng.gammavariate(4, 25 / 4), 25),
        (lambda _: 300, 300),
    ],
)
def test_wrap_up_is_not_absence(draw, mean_s):
    fit = fit_branch(make_calls(draw, per_hour=14_000 / (240 + mean_s)))
    assert get_wrap_up_s(fit) == pytest.approx(mean_s, rel=0.08)
    assert build_roster(fit) == {"shifts": "\n  full day: {people: 5, on: mon-fri}"}
    assert (round_headcounts(fit.presence.people) == 5).mean() > 0.97


@pytest.mark.slow
def test_breaks_and_sick_days_are_found_beside_wrap_up():
    def away(day, agent):
        return {0: (3, 4), 1: (6, 6.25), 2: (0, 24 * (day == 2))}.get(agent, (0, 0))

    fit = fit_branch(make_calls(lambda rng: rng.uniform(45, 75), away=away))
    assert get_wrap_up_s(fit) == pytest.approx(60, rel=0.03)
    assert fit.presence.typical()[0, :12].tolist() == [5] * 6 + [4] * 2 + [5] * 4
    assert np.median(round_headcounts(fit.presence.people)[0, :, 74]) == 4
    assert build_roster(fit)["absent"] == "\n  2027-01-06: 1"


def test_delay_that_every_customer_has_is_not_a_long_wrap_up():
    assert get_wrap_up_s(fit_branch(make_calls(lambda _: 0, per_hour=25, delay_s=240))) < 30


def test_people_who_change_groups_are_counted_once():
    steps = to_steps(make_calls(lambda _: 0, per_hour=20))
    steps = steps.with_columns(line=(pl.col("date").dt.day() % 2).cast(pl.String))
    found = infer_presence(steps, {line: frozenset([line]) for line in "01"}, 9 * 3600, 17 * 3600)
    assert round_headcounts(found.people).sum(axis=0).max() == 5


def test_half_a_person_does_not_disturb_the_rest_of_the_day():
    for people in (1, 2, 3):
        counts = round_headcounts(np.array([[[people - 0.5] + [people] * 20]]))
        assert (counts[0, 0, 1:] == people).all()


@pytest.mark.parametrize("people", [[0.5], [1.25], [1.5, 2], [0.5, 1.5]])
def test_steady_fractions_do_not_flicker(people):
    counts = round_headcounts(np.tile(np.array(people)[:, None, None], 96))[:, 0]
    assert counts.mean(axis=1) == pytest.approx(people, abs=0.02)
    for of_group in counts:
        assert (np.diff(np.flatnonzero(np.diff(of_group))) > 1).all()


def test_typical_roster_never_exceeds_the_peak():
    assert smooth_headcounts(np.tile([[1.4], [1.0]], 16)).max(axis=1).tolist() == [2, 1]
