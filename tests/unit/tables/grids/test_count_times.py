"""Count tables whose times have a zone or fractions of a second, or have gaps."""

from __future__ import annotations

from datetime import UTC, date, datetime
from zoneinfo import ZoneInfo

import polars as pl
import pytest

from journeysim.tables.faults import DataFileError
from journeysim.tables.grids.count_tables import find_count_grid
from journeysim.tables.spreadsheets import read_sheets
from journeysim.tables.timestamps import UTC_NOTE, parse_times

DAYS = date(2027, 3, 15), date(2027, 3, 16)
COUNTS = {DAYS[0]: {480: 31.0, 540: 47.0, 600: 38.0}, DAYS[1]: {480: 29.0, 540: 52.0, 600: 44.0}}
ROWS = [(day, minute // 60, count) for day, counts in COUNTS.items() for minute, count in counts.items()]
ENDINGS = (
    "Z", ".000Z", " UTC", "+00:00", "+08:00", "+0530", "+01", " +01:00", "-05:00", "-0500", "-03",
    ".000", ",000", ".0000000", ".000-05:00", ".000 AM +01:00", " CET",
)  # fmt: skip


def read(*rows):
    return find_count_grid({"a": [*map(list, rows)]}, 0)


def is_utc(grid):
    return any("UTC" in note for note, _ in grid.doubts)


@pytest.mark.parametrize("ending", ENDINGS)
def test_timestamps_mean_what_they_do_in_a_log(ending):
    rows = [(f"{day}T{hour:02}:00:00{ending}", count) for day, hour, count in ROWS]
    grid, log = read(("time", "visits"), *rows), parse_times(pl.Series([stamp for stamp, _ in rows]))
    assert grid.counts == COUNTS
    assert log.local.dt.hour().to_list() == [hour for _, hour, _ in ROWS]
    assert is_utc(grid) == (UTC_NOTE in log.description) == (ending in ENDINGS[:4])


def test_a_range_is_no_zone():
    grid = read(("time", "visits"), *((f"{day} {at:02}:00-{at + 1:02}:00", n) for day, at, n in ROWS))
    assert (grid.counts, grid.doubts) == (COUNTS, ())


@pytest.mark.parametrize("midnight", ["T00:00:00Z", " 00:00:00+01:00", " 00:00:00.000-05:00"])
@pytest.mark.parametrize("ending", [":00.000", ":00Z"])
def test_dates_and_times_in_separate_cells(midnight, ending):
    long = [("date", "time", "visits"), *((f"{d}{midnight}", f"{at}:00{ending}", n) for d, at, n in ROWS)]
    wide = [("time", *(f"{day}{midnight}" for day in DAYS))]
    wide += [(f"{at}:00{ending}", *(COUNTS[day][at * 60] for day in DAYS)) for at in (8, 9, 10)]
    for rows in (long, wide, zip(*wide, strict=True)):
        grid = read(*rows)
        assert (grid.counts, is_utc(grid)) == (COUNTS, ending.endswith("Z"))


@pytest.mark.parametrize("zone", [UTC, ZoneInfo("America/Chicago")])
def test_zones_in_parquet(tmp_path, zone):
    rows = [(datetime(day.year, day.month, day.day, hour, tzinfo=zone), count) for day, hour, count in ROWS]
    schema = {"time": pl.Datetime("us", str(zone)), "visits": pl.Float64}
    pl.DataFrame(rows, schema, orient="row").write_parquet(tmp_path / "t.parquet")
    grid = find_count_grid(read_sheets(tmp_path / "t.parquet"), 0)
    assert (grid.counts, is_utc(grid)) == (COUNTS, zone is UTC)


def test_the_hour_that_repeats_in_autumn_counts_once():
    clocks = "01:00+02:00", "02:00+02:00", "02:00+01:00", "03:00+01:00"
    grid = read(("time", "calls"), *((f"2027-10-31 {clock}", 40.0 + n) for n, clock in enumerate(clocks)))
    assert grid.counts == {date(2027, 10, 31): {60: 40, 120: 41, 180: 43}}
    assert grid.left_out == ("2027-10-31 02:00+01:00 42",)


def test_branches_in_two_zones_are_refused():
    rows = [(f"{day} {hour}:00{zone}", count) for day, hour, count in ROWS for zone in ("+01:00", "+02:00")]
    with pytest.raises(DataFileError, match="same day and time"):
        read(("time", "visits"), *rows)


def test_rows_that_are_missing_from_any_sheet_are_listed():
    sheets = {
        str(day): [["date", "time", "visits"], *([day, f"{at}:00", 30.0] for at in (8, 10, 11))]
        for day in DAYS
    }
    assert find_count_grid(sheets, 0).filled == ((DAYS[0], 540), (DAYS[1], 540))
    assert not find_count_grid(sheets).doubts  # in a roster, a count holds until the next row


def test_a_time_that_a_wide_table_skips_is_unknown():
    rows = [["time", *DAYS], *([f"{hour}:00", 30.0, 40.0] for hour in (8, 10, 11))]
    assert read(*rows).unknown == ((DAYS[0], 540), (DAYS[1], 540))
    assert not find_count_grid({"a": rows}).unknown


@pytest.mark.parametrize("blank", [None, "n/a"])
def test_unknown_first_counts_do_not_hide_the_headings(blank):
    rows = [(f"{day} {hour}:00", blank, blank) for day, hour, _ in ROWS[:3]]
    rows += [(f"{day} {hour}:00", count, 3.0 + hour % 2) for day, hour, count in ROWS[3:]]
    assert read(("time", "visits", "staff"), *rows).counts[DAYS[1]] == COUNTS[DAYS[1]]
