"""Whom an option's map expects, against numbers worked out by hand."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from numpy.testing import assert_allclose
from tests.support.branch.days import changed, journey_of, one_queue
from tests.support.market.small_markets import SMALL

from journeysim.branch import ExpectedVisits

WEEK = [date(2027, 1, 4) + timedelta(days=day) for day in range(7)]
SHARES = np.array([0.8, 0.2])
USUAL = 2 * 32 * SHARES
"""Two days with 20 visits in the first hour and 12 in the second."""


def expected(
    changes: dict[str, Any], baseline: dict[str, Any] | None = None, *, passes: bool = False
) -> ExpectedVisits:
    """Visits of a week after changes to the small map."""
    usual = changed(SMALL, baseline or {})
    maps = journey_of(usual), journey_of(changed(usual, changes))
    return ExpectedVisits.between(*maps, WEEK, 0.8, passes=passes)


def test_an_equal_map_expects_exactly_the_same():
    same = expected({}, {"hours": {"mon-tue": "09:00-10:10, 10:20-11:00"}})
    assert (same.ratio == 1).all()
    assert (same.crowding(1.0) == 1).all()


@pytest.mark.parametrize(
    ("changes", "coming"),
    [
        ({"arrivals.scale": 1.5}, 1.5 * USUAL),
        ({"arrivals.scale": 0.5}, 0.5 * USUAL),
        # Four in five of those who used to come in the last half hour.
        ({"hours.close": "10:30"}, 2 * (26 + 0.8 * 6) * SHARES),
        ({"arrivals.day_of_week.tue": 0}, (32 + 0.8 * 32) * SHARES),
        # Half of everybody, also of those who would come at another time.
        ({"hours.close": "10:30", "arrivals.scale": 0.5}, (26 + 0.8 * 6) * SHARES),
        # The map has them at other hours itself.
        (
            {"hours.open": "08:00", "hours.close": "10:00", "arrivals.per_hour": {"08:00": 12, "09:00": 20}},
            USUAL,
        ),
        # Half of the 24 who miss their time are at the new hour already; a fifth stays away.
        (
            {"hours.open": "08:00", "hours.close": "10:00", "arrivals.per_hour": {"08:00": 6, "09:00": 20}},
            2 * (20 + 0.8 * 12) * SHARES,
        ),
        # Without the counter on Mondays: all needs begin there.
        ({"staff.tellers.absent": {"mon": 2}}, (32 + 0.8 * 32) * SHARES),
        ({"staff.tellers.count": 0}, 0 * SHARES),
        # Eight in ten regular customers and half of the VIPs need cash, .4 of them the machine.
        ({"staff.machines.count": 0}, 64 * SHARES * (1 - 0.4 * np.array([0.8, 0.5]))),
    ],
)
def test_who_comes_is_what_the_map_says(changes: dict[str, Any], coming: np.ndarray):
    visits = expected(changes)
    assert_allclose(visits.usual, USUAL)
    assert_allclose(visits.ratio, coming / USUAL)


@pytest.mark.parametrize(
    ("changes", "passes", "missed", "lost"),
    [
        ({"arrivals.scale": 0.5}, False, 0, 0),
        ({"hours.close": "10:30"}, False, 12, 0.2 * 12),
        ({"hours.close": "10:30", "arrivals.scale": 0.5}, False, 6, 0.2 * 6),
        ({"arrivals.day_of_week.tue": 0}, False, 32, 0.2 * 32),
        ({"arrivals.scale": 0}, False, 64, 64),
        ({"staff.tellers.count": 0}, False, 64, 64),
        # What is closed for a month has other months.
        ({"arrivals.scale": 0}, True, 64, 0.2 * 64),
        ({"staff.tellers.count": 0}, True, 64, 0.2 * 64),
    ],
)
def test_a_fifth_of_those_who_miss_their_time_is_lost(
    changes: dict[str, Any], passes: bool, missed: float, lost: float
):
    visits = expected(changes, passes=passes)
    assert visits.missed.sum() == pytest.approx(missed)
    assert visits.lost.sum() == pytest.approx(lost)
    assert visits.missed.sum() - lost == pytest.approx(visits.moved.sum() + visits.later.sum())


@pytest.mark.parametrize(
    ("changes", "missed", "added"),
    [
        # Tuesday's 32 find it closed. Wednesday has 32 as well: four in five of them, and others.
        ({"arrivals.day_of_week.tue": 0, "arrivals.day_of_week.wed": 1}, 32, 0.2 * 32),
        ({"arrivals.day_of_week.tue": 0, "arrivals.day_of_week.wed": 0.5}, 32, 0),
        ({"arrivals.day_of_week.wed": 1}, 0, 32),
        # A day begins and ends an hour earlier.
        (
            {"hours.open": "08:00", "hours.close": "10:00", "arrivals.per_hour": {"08:00": 12, "09:00": 20}},
            24,
            0.2 * 24,
        ),
        # The last rate goes on, and nobody comes before the first.
        ({"hours.close": "12:00"}, 0, 24),
        ({"hours.open": "08:00"}, 0, 0),
    ],
)
def test_who_misses_their_time_is_as_likely_to_stay_away_whatever_else_opens(
    changes: dict[str, Any], missed: float, added: float
):
    visits = expected(changes)
    assert visits.missed.sum() == pytest.approx(missed)
    assert visits.lost.sum() == pytest.approx(0.2 * missed)
    assert visits.added.sum() == pytest.approx(added)
    # Nobody counts twice.
    assert (visits.walk_ins + visits.moved).sum() == pytest.approx(64 - 0.2 * missed + added)


def test_an_option_may_tell_the_same_people_apart_otherwise():
    business = {"segments.regular.share": 0.7, "segments.business": {"share": 0.1}, "hours.close": "10:30"}
    business |= {f"needs.{need}.share": 0.5 for need in ("cash", "loan")}
    visits = expected(business)
    assert_allclose(visits.usual, 64 * np.array([0.7, 0.2, 0.1]))
    assert visits.lost.sum() == pytest.approx(0.2 * 12)


def test_who_stays_comes_as_often_as_before():
    half = expected({"arrivals.scale": 0.5})
    assert_allclose(half.crowding(half.ratio), 2)
    early = expected({"hours.close": "10:30"})
    assert_allclose(early.crowding(early.ratio), 32 / 26)


BOOKED = {"arrivals.appointments": {"every": "1 h", "taken": 0.75}}
"""Two tellers have two slots each on two days, and six appointments are wanted."""


def test_appointments_are_wanted_as_before_and_who_gets_none_is_lost():
    busier = expected({"arrivals.scale": 2}, BOOKED)
    assert_allclose(busier.booked, 6 * SHARES)
    assert_allclose(busier.ratio, (2 * 64 + 6) / (64 + 6))
    assert_allclose(expected({"staff.tellers.count": 4}, BOOKED).ratio, 1)
    fewer = expected({"staff.tellers.count": 1}, BOOKED)
    assert_allclose(fewer.unbooked, 2 * SHARES)
    assert_allclose(fewer.ratio, 68 / 70)
    assert fewer.let_in == pytest.approx(68 / 70)
    # The others come as often as before.
    assert_allclose(fewer.crowding(fewer.ratio), 70 / 68)


def test_most_who_get_no_appointment_for_a_while_get_one_later():
    fewer = expected({"staff.tellers.count": 1}, BOOKED, passes=True)
    assert fewer.unbooked.sum() == pytest.approx(2)
    assert fewer.turned_away == pytest.approx(0.2 * 2)
    assert_allclose(fewer.ratio, (68 + 0.8 * 2) / 70)


def test_who_may_come_without_an_appointment_is_not_lost():
    usual = journey_of(changed(SMALL, BOOKED))

    def without_any(scale: float) -> ExpectedVisits:
        return ExpectedVisits.between(usual, journey_of(changed(SMALL, {"arrivals.scale": scale})), WEEK, 0.8)

    everybody = without_any(70 / 64)
    assert_allclose(everybody.ratio, 1)
    assert everybody.turned_away == pytest.approx(0, abs=1e-9)
    assert without_any(1).turned_away == pytest.approx(6)


def test_whose_appointment_in_a_file_is_when_it_is_closed_is_like_others_then(tmp_path: Path):
    (tmp_path / "booked.csv").write_text("slot\n09:10\n10:20\n10:40\n")
    usual = changed(SMALL, {"arrivals.appointments": {"file": "booked.csv", "time": "slot"}})
    maps = (journey_of(data, tmp_path) for data in (usual, changed(usual, {"arrivals.day_of_week.tue": 0})))
    fewer = ExpectedVisits.between(*maps, WEEK, 0.8)
    assert (fewer.booked.sum(), fewer.booked_now.sum()) == pytest.approx((6, 3))
    assert fewer.missed.sum() == pytest.approx(32 + 3)
    assert fewer.lost.sum() == pytest.approx(0.2 * 35)
    assert fewer.unbooked.sum() == 0


NIGHT = one_queue(hours={"every day": "22:00-06:00"}, arrivals__per_hour={"22:00": 20, "02:00": 10})


@pytest.mark.parametrize(
    ("hours", "missed"),
    [
        ({"every day": "00:00-06:00"}, 7 * 40),
        ({"every day": "02:00-06:00"}, 7 * 80),
        ({"every day": "22:00-01:00, 02:00-06:00"}, 7 * 20),
        ({"every day": "22:00-23:30, 00:30-06:00"}, 7 * 20),
        ({"mon-sun": "22:00-06:00", "fri": "22:00-24:00"}, 80),
        # Of the night from Sunday to Monday nothing is left.
        ({"tue-sun": "00:00-06:00"}, 7 * 40 + 80),
    ],
)
def test_of_a_night_those_are_missed_who_come_while_it_is_closed(hours: dict[str, str], missed: float):
    maps = journey_of(NIGHT), journey_of(changed(NIGHT, {"hours": hours}))
    visits = ExpectedVisits.between(*maps, WEEK, 0.8)
    assert visits.missed.sum() == pytest.approx(missed)
    assert visits.lost.sum() == pytest.approx(0.2 * missed)


def test_of_recorded_nights_those_are_missed_who_came_while_it_is_closed(tmp_path: Path):
    # On each night three came before midnight and five after it; on Fridays twice as many.
    moments = [
        datetime(2027, 1, 4 + night, 22) + timedelta(minutes=50 * number)  # noqa: DTZ001
        for night in range(14)
        for number in range(8)
        for _ in range(1 + (night % 7 == 4))
    ]
    (tmp_path / "log.csv").write_text("at\n" + "".join(f"{moment}\n" for moment in moments))
    log = {"from_log": {"file": "log.csv", "time": "at"}}
    usual = journey_of(changed(NIGHT, {"arrivals": log}), tmp_path)
    late, break_, closed = (
        journey_of(changed(NIGHT, {"arrivals": log, "hours": hours}), tmp_path)
        for hours in (
            {"every day": "00:00-06:00"},
            {"every day": "22:00-23:00, 00:00-06:00"},
            {"every day": "22:00-06:00", "thu, fri": "closed"},
        )
    )
    assert late.arrivals.recorded is not None
    assert late.arrivals.recorded.dates == tuple(date(2027, 1, 5 + day) for day in range(14))
    missed = [ExpectedVisits.between(usual, now, WEEK, 0.8).missed.sum() for now in (late, break_, closed)]
    assert missed == pytest.approx([8 * 3, 8 * 1, 3 * 8])
