"""The commands that read a table of counts say what they made of its gaps and its time zone."""

import pytest
from tests.support.commands import journeysim as command

MAP = """\
journey: Kiosk
hours: {mon: 08:00-11:00, tue: 08:00-10:00}
arrivals: {counts: {file: counts.csv}}
staff: {clerks: 2}
touchpoints:
  desk: {served_by: clerks, service_time: 3 min}
"""
HOURS = {1: (8, 10), 2: (8, 9), 8: (8, 9, 10)}


@pytest.mark.slow
@pytest.mark.parametrize(
    "words", ["arrivals map.yaml counts.csv", "check map.yaml", "new shop --from counts.csv"]
)
def test_gaps_within_the_opening_hours_and_utc_are_mentioned(tmp_path, words):
    rows = (f"2027-03-{day:02}T{hour:02}:00:00Z,24\n" for day, hours in HOURS.items() for hour in hours)
    (tmp_path / "counts.csv").write_text("time,visits\n" + "".join(rows), "utf-8")
    (tmp_path / "map.yaml").write_text(MAP, "utf-8")
    done = command(*words.split(), folder=tmp_path)
    assert done.returncode == 0, done.stderr
    said = " ".join(done.stderr.split())
    assert "counted as 0 (2027-03-01 09:00); to mark a time as unknown" in said
    assert "the times are in UTC" in said
