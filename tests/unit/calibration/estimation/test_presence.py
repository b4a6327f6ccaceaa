"""Staffing levels are inferred from the times of services."""

from dataclasses import replace
from datetime import date

import numpy as np
import polars as pl
import pytest
from tests.support.records.known_branch import PICKS, tickets

from journeysim.calibration import fit_branch, maps_from_log
from journeysim.calibration.estimation.fit import to_steps
from journeysim.calibration.estimation.presence import Presence
from journeysim.calibration.estimation.skills import compare_server_speeds
from journeysim.calibration.logs.roster_files import read_roster_presence
from journeysim.errors import InputError

ROSTER = ((9, 2), (12, 4), (14, 3))


@pytest.mark.slow
@pytest.mark.parametrize("pick", PICKS)
@pytest.mark.parametrize("per_hour", [25, 40])
def test_staffing_is_recovered_under_any_server_selection_rule(pick, per_hour):
    found = fit_branch(tickets(10, per_hour, ROSTER, pick)).presence
    assert found.typical()[0].tolist() == [2] * 6 + [4] * 4 + [3] * 6


def test_early_first_service_implies_presence_at_opening():
    log = tickets(1, 30, ((9, 1),))
    assert "09:00:00" < str(log["started"].min().time()) < "09:10:00"
    assert fit_branch(log).presence.people[0, 0, 0] == 1


@pytest.mark.slow
def test_dated_roster_preserves_total_staff_hours():
    presence = fit_branch(tickets(5, 25, ROSTER)).presence
    for people in (0.5, 1.25):
        table = replace(presence, people=np.full_like(presence.people, people)).table()
        monday = table.filter(table["date"] == table["date"][0])
        since = [at.hour * 60 + at.minute for at in monday["from"]]
        hours = np.diff([*since, 17 * 60]) / 60
        assert set(monday["people"]) == {int(people), int(people) + 1}
        assert (hours * monday["people"].to_numpy()).sum() == pytest.approx(8 * people, abs=0.1)


@pytest.mark.slow
def test_idle_server_counts_as_unavailable_while_customers_wait():
    # One desk, where the second customer either waits from 09:15 to 09:25 or does not wait.
    days = pl.DataFrame({"date": [date(2027, 3, day) for day in range(1, 21)]})
    minutes = pl.DataFrame({"arrived": [0, 15], "started": [0, 25], "ended": [10, 60]})
    log = days.join(minutes, how="cross")
    moments = pl.col("date").cast(pl.Datetime("us")) + pl.duration(hours=9)
    log = log.with_columns(
        (moments + pl.duration(minutes=pl.col(name))).alias(name) for name in minutes.columns
    )
    log = log.with_columns(
        wait_s=(pl.col("started") - pl.col("arrived")).dt.total_seconds().cast(pl.Float64),
        service_s=(pl.col("ended") - pl.col("started")).dt.total_seconds().cast(pl.Float64),
        need=pl.lit("any"),
        segment=pl.lit(None, pl.String),
        server=pl.lit("desk"),
        served=pl.lit(value=True),
        usual_day=pl.lit(value=True),
    )
    found = fit_branch(log).presence.people[0, 0]
    assert found[:12].tolist() == [1] * 3 + [0] * 2 + [1] * 1
    assert fit_branch(log.with_columns(wait_s=pl.lit(0.0))).presence.people[0, 0].min() == 1
    # Wrap-up time is modelled separately and does not count as absence.
    assert fit_branch(log.with_columns(after_s=pl.lit(900.0))).presence.people[0, 0].min() == 1


@pytest.mark.slow
def test_roster_file_overrides_inferred_staffing(tmp_path):
    log = tmp_path / "tickets.csv"
    tickets(2, 25, ROSTER).select("arrived", "started", "ended", "left", "server").write_csv(log)
    shifts, changes, across = (tmp_path / f"{name}.csv" for name in ("shifts", "changes", "across"))
    days = [f"2027-03-0{day}" for day in (1, 2)]
    shifts.write_text(
        "date,person,from,to\n"
        + "".join(
            f"{day},desk {desk},09:00,{end}\n" for day in days for desk, end in ((0, "17:00"), (1, "12:00"))
        )
    )
    changes.write_text("date,from,people\n" + "".join(f"{day},09:00,2\n{day},12:00,1\n" for day in days))
    across.write_text("time,mon,tue,wed,thu,fri\n09:00,2,2,2,2,2\n12:00,1,1,1,1,1\n15:00,1,1,1,1,1\n")
    fit = maps_from_log([log], tmp_path / "branch.yaml", roster=shifts).fit
    assert fit.presence.typical()[0].tolist() == [2] * 6 + [1] * 10
    for path in (changes, across):
        found = read_roster_presence(path, fit.steps, fit.presence, fit.groups)
        assert found.typical()[0].tolist() == [2] * 6 + [1] * 10, path.name
    changes.write_text("date,from,people\n2027-03-01,09:00,2\n2027-03-02,09:00,two\n")
    with pytest.raises(InputError, match=r"changes.csv: a number of employees is required, found two$"):
        read_roster_presence(changes, fit.steps, fit.presence, fit.groups)


def test_undefined_shift_names_are_rejected_with_a_hint(tmp_path):
    roster = tmp_path / "names.csv"
    roster.write_text("name,mon,tue\nAnna,early,off\nBen,09:00-12:00,early\n")
    day = Presence(("people",), (date(2027, 3, 1),), 9 * 3600, np.ones((1, 1, 96)))
    with pytest.raises(
        InputError, match=r"a shift are not defined, found early, hint: .* for example early = 09:00-14:00$"
    ):
        read_roster_presence(roster, pl.DataFrame(), day, {"people": ["line"]})


def test_night_roster_continues_after_midnight(tmp_path):
    roster = tmp_path / "nights.csv"
    roster.write_text("date,from,people\n2027-03-01,22:00,1\n2027-03-02,02:00,3\n2027-03-02,22:00,1\n")
    # From 22:00 to 06:00, in steps of five minutes.
    night = Presence(("people",), (date(2027, 3, 1),), 22 * 3600, np.ones((1, 1, 96)))
    found = read_roster_presence(roster, pl.DataFrame(), night, {"people": ["line"]}).people[0, 0]
    assert found.tolist() == [1] * 48 + [3] * 48


def test_server_speed_differences_and_their_effect_are_estimated():
    log = tickets(20, 30, ((9, 4),))
    alike = compare_server_speeds(to_steps(log))
    assert alike.people == 4
    assert alike.slowest_over_quickest < 0.1
    assert alike.wait_by_day < 0.1
    # One server takes twice as long as the others and works every other week.
    week = pl.col("date").dt.week() % 2 == 0
    slow = log.with_columns(
        server=pl.when(week, pl.col("server") == "desk 1").then(pl.lit("slow")).otherwise("server")
    )
    longer = pl.when(pl.col("server") == "slow").then(2.0).otherwise(1.0)
    differ = compare_server_speeds(to_steps(slow.with_columns(pl.col("service_s") * longer)))
    assert differ.slowest_over_quickest == pytest.approx(1.0, abs=0.25)
    assert differ.wait_by_day > 0.3
    assert compare_server_speeds(to_steps(log.with_columns(server=pl.lit(None, pl.String)))) is None


@pytest.mark.slow
def test_staffing_is_inferred_without_a_server_column():
    log = tickets(10, 25, ROSTER)
    nameless = fit_branch(log.with_columns(server=pl.lit(None, pl.String)))
    assert np.array_equal(nameless.presence.people, fit_branch(log).presence.people)


@pytest.mark.slow
def test_batching_days_does_not_change_inferred_staffing(monkeypatch):
    """Long logs are processed in batches to limit memory use."""
    log = tickets(7, 25, ROSTER)
    whole = fit_branch(log).presence
    monkeypatch.setattr("journeysim.calibration.estimation.presence._DAYS_PER_BATCH", 4)
    parts = fit_branch(log).presence
    assert parts.dates == whole.dates
    np.testing.assert_array_equal(parts.known, whole.known)
    while_waiting = whole.known == 1
    np.testing.assert_array_equal(parts.people[while_waiting], whole.people[while_waiting])
    assert parts.people.mean() == pytest.approx(whole.people.mean(), rel=0.03)


def test_staffing_is_not_underestimated_on_quiet_days():
    """On days without waits, the number of idle servers is inferred from the other days."""
    found = fit_branch(tickets(6, 10, ((9, 4),), service_min=7)).presence
    assert (found.known == 0).all(axis=(0, 2)).any()
    assert found.people.mean() == pytest.approx(4, abs=0.2)


def test_staffing_without_waits_is_the_peak_number_of_busy_servers():
    log = tickets(5, 8, ((9, 6),))
    assert log["wait_s"].max() == 0
    services = log.select("date", "started", "ended")
    together = services.join(services, on="date").filter(
        pl.col("started_right").is_between("started", "ended")
    )
    most = together.group_by("date", "started_right").len()["len"].max()
    found = fit_branch(log).presence.people
    assert found.max() == most
    assert found.min() > 1


def test_lunch_break_does_not_move_staff_between_groups():
    """Groups that serve different queues each get their own median staffing on the typical day."""
    dates = tuple(date(2027, 3, day) for day in range(1, 21))
    people = np.ones((2, 20, 96))
    people[0], people[0, :, 36:54] = 3, 2  # one teller fewer from 12:00 to 13:30
    people[0, ::5] -= 1  # one teller is off sick every fifth day
    people[1, ::3, 36:54] = 0  # the adviser is away at that time on every third day
    presence = Presence(("cash", "advice"), dates, 9 * 3600, people)
    of_tellers = [3] * 6 + [2] * 3 + [3] * 7
    assert presence.typical(lines=[["cash line"], ["desk"]]).tolist() == [of_tellers, [1] * 16]


def test_employee_who_rotates_between_queues_is_counted():
    dates, people = tuple(date(2027, 3, day) for day in range(1, 22)), np.zeros((3, 21, 96))
    people[np.arange(21) % 3, np.arange(21)] = 1
    lines = [["cash", "desk"], ["cash"], ["desk"]]
    found = Presence(("both", "cash", "desk"), dates, 9 * 3600, people).typical(lines=lines)
    assert found.sum(axis=0).tolist() == [1] * 16


@pytest.mark.slow
def test_staffing_dip_is_recovered_despite_hours_without_waits():
    """An hour without waits gives no information about staffing in the next hour."""
    found = fit_branch(tickets(10, 18, ((9, 4), (12, 2), (14, 4)))).presence.people[0].mean(axis=0)
    assert found[:30].mean() == pytest.approx(4, abs=0.25)
    assert found[42:54].mean() == pytest.approx(2, abs=0.25)
