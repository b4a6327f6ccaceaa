"""A time of 00:00:00 that stands for "never" is recognised at any hour, and a real midnight is kept."""

from __future__ import annotations

import pytest

from journeysim.calibration import read_log

SERVED = [f"{hour}:00:00,{hour}:01:00,{hour}:05:00,00:00:00" for hour in range(10, 20)]
NEVER_QUEUED = [f"00:00:00,{hour}:21:00,{hour}:25:00,00:00:00" for hour in range(10, 20)]
ABANDONED = [f"{hour}:40:00,00:00:00,00:00:00,{hour}:42:00" for hour in range(10, 20)]


def read_tickets(folder, rows):
    path = folder / "log.csv"
    lines = ["date,arrived,started,ended,left", *(f"2027-03-01,{row}" for row in rows)]
    path.write_text("\n".join(lines), encoding="utf-8")
    return read_log([path]).tickets.sort("arrived")


@pytest.mark.slow
@pytest.mark.parametrize("others", [SERVED, SERVED + NEVER_QUEUED])
def test_late_call_that_never_queued_arrives_when_it_is_answered(tmp_path, others):
    tickets = read_tickets(tmp_path, [*others, "00:00:00,23:50:00,23:54:00,00:00:00"])
    assert (str(tickets["arrived"][-1]), tickets["wait_s"][-1]) == ("2027-03-01 23:50:00", 0)


def test_late_abandoned_call_is_not_served_at_midnight(tmp_path):
    tickets = read_tickets(tmp_path, [*SERVED, *ABANDONED, "23:50:00,00:00:00,00:00:00,23:52:00"])
    assert tickets.select("served", "wait_s").row(-1) == (False, 120)


def test_midnights_are_real_in_columns_without_placeholders(tmp_path):
    rows = [*SERVED, "00:00:00,00:03:00,00:05:00,00:00:00", "23:50:00,23:55:00,00:00:00,00:00:00"]
    tickets = read_tickets(tmp_path, rows)
    assert (tickets["wait_s"][0], tickets["service_s"][-1]) == (180, 300)
