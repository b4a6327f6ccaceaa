"""Steps with known working times keep them in a log in which they pause overnight."""

from __future__ import annotations

import numpy as np
import polars as pl
import pytest

from journeysim.calibration import read_step_log

DAY_MIN = 540


def to_time(minutes, opens_h):
    """Convert working minutes to timestamps, in an office that closes at weekends and on one holiday."""
    day = np.busday_offset("2028-04-03", (minutes // DAY_MIN).astype(int), holidays=["2028-04-19"])
    return day + (60_000 * (60 * opens_h + minutes % DAY_MIN)).astype("timedelta64[ms]")


def list_steps(activity, start, work, opens_h=8, resource="Mei"):
    times = {"start": to_time(start, opens_h), "end": to_time(start + work, opens_h)}
    return pl.DataFrame({"case": range(start.size), "activity": activity, "resource": resource, **times})


def read(folder, *tables):
    pl.concat(tables, how="vertical_relaxed").write_parquet(folder / "steps.parquet")
    log = read_step_log([folder / "steps.parquet"])
    means = dict(log.rows.group_by("activity").agg(pl.col("service_s").mean() / 60).iter_rows())
    return means, [finding.rule for finding in log.findings]


def draw(mean_min, size=400):
    rng = np.random.default_rng(1)
    return rng.uniform(0, 30 * DAY_MIN, size), rng.gamma(6, mean_min / 6, size)


@pytest.mark.parametrize(("mean_min", "size"), [(50, 400), (200, 400), (200, 50), (2500, 400)])
def test_nights_weekends_and_holidays_are_not_work(tmp_path, mean_min, size):
    start, work = draw(mean_min, size)
    means, rules = read(tmp_path, list_steps("审批", start, work))
    assert means["审批"] == pytest.approx(work.mean(), rel=0.05)
    assert rules == ["work that paused overnight"]


def test_each_team_has_its_own_hours(tmp_path):
    start, work = draw(150)
    means, _ = read(tmp_path, list_steps("early", start, work, 5), list_steps("late", start, work, 14))
    assert [*means.values()] == pytest.approx([work.mean()] * 2, rel=0.02)


def test_fixed_starts_need_not_reveal_the_closing_time(tmp_path):
    start = np.add.outer(DAY_MIN * np.arange(20), [60, 270, 480]).ravel()
    assert read(tmp_path, list_steps("audit", start, 180))[0] == {"audit": pytest.approx(180)}


def test_time_that_passes_at_night_still_counts(tmp_path):
    def last_for(steps, hours):
        return steps.with_columns(end=pl.col("start") + pl.duration(hours=hours))

    start, work = draw(5)
    desk = list_steps("desk", start - start % 60, work)
    post = last_for(list_steps("post", start, 0, resource=None), 48)
    batch = last_for(list_steps("batch", DAY_MIN * np.arange(30), 0, 19), 11)
    ward = last_for(list_steps("ward", start, 0, np.arange(400) % 24), 10)
    means, rules = read(tmp_path, desk, post, batch)
    assert (means["post"], means["batch"], rules) == (48 * 60, 11 * 60, [])
    assert read(tmp_path, ward) == ({"ward": 600}, [])
