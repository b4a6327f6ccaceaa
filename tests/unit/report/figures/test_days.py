"""Time-of-day figures agree with the steps table."""

from __future__ import annotations

import numpy as np
import polars as pl
import pytest
from tests.support.branch.days import BUSY, make_journey
from tests.support.pages.figure_tables import TWO, simulate_steps

from journeysim import Run, run
from journeysim.report import queue_lengths_by_time, utilisation_by_hour, wait_by_time, waits_by_hour


@pytest.fixture(scope="module")
def two() -> pl.DataFrame:
    """Steps of two options, three replications each."""
    return pl.concat(
        [
            simulate_steps(option, r, tellers)
            for option, tellers in zip(TWO, (2, 3), strict=True)
            for r in range(3)
        ]
    )


@pytest.fixture(scope="module")
def busy() -> Run:
    """Run a map with several staff groups, a varying roster and no wrap-up or held servers."""
    return run(make_journey(BUSY), replications=2, jobs=1)


@pytest.mark.slow
def test_figure_accepts_pandas_tables(two: pl.DataFrame) -> None:
    lines = [wait_by_time(table, "counter").axes[0].get_lines() for table in (two, two.to_pandas())]
    for of_polars, of_pandas in zip(*lines, strict=True):
        np.testing.assert_array_equal(of_polars.get_xydata(), of_pandas.get_xydata())


def test_lines_show_the_mean_wait_per_slot(two: pl.DataFrame) -> None:
    figure = wait_by_time(two, "counter", slot_min=60)
    today, more = figure.axes[0].get_lines()
    assert [line.get_label() for line in (today, more)] == ["Today", "More"]
    first_hour = two.filter((pl.col("option") == "Today") & (pl.col("joined_min") < 600))
    by_replication = first_hour.group_by("replication").agg(
        (pl.col("started_min") - pl.col("joined_min")).mean().alias("wait")
    )
    assert np.asarray(today.get_ydata())[0] == pytest.approx(by_replication["wait"].mean())
    assert np.asarray(today.get_xdata())[0] == 570


@pytest.mark.slow
def test_time_until_a_callback_is_not_plotted_as_waiting(two: pl.DataFrame) -> None:
    called_back = two.with_columns(callback_wait_min=(pl.col("started_min") - pl.col("joined_min")) / 2)
    whole, halved = (wait_by_time(table, "counter").axes[0].get_lines()[0] for table in (two, called_back))
    assert np.asarray(halved.get_ydata()) == pytest.approx(np.asarray(whole.get_ydata()) / 2)


def test_one_replication_has_no_band() -> None:
    figure = wait_by_time(simulate_steps("Today", 0), "counter")
    (line,), (band,) = figure.axes[0].get_lines(), figure.axes[0].collections
    corners = {tuple(corner) for corner in band.get_paths()[0].vertices.tolist()}
    assert corners == set(zip(line.get_xdata().tolist(), line.get_ydata().tolist(), strict=True))


def test_touchpoint_without_waits_is_rejected() -> None:
    with pytest.raises(ValueError, match="counter_2"):
        wait_by_time(simulate_steps("Today", 0), "counter_2")


def test_hourly_waits_show_mean_and_90th_percentile(two: pl.DataFrame) -> None:
    marks = waits_by_hour(two).axes[0].get_lines()
    high, mean = marks[2], marks[3]
    assert mean.get_label() == "More"
    second = two.filter((pl.col("option") == "More") & pl.col("joined_min").is_between(600, 659.999))
    waits = (second["started_min"] - second["joined_min"]).to_numpy()
    assert mean.get_ydata()[1] == pytest.approx(waits.mean())
    assert high.get_ydata()[1] == pytest.approx(np.quantile(waits, 0.9))
    assert 600 < mean.get_xdata()[1] < 660


@pytest.mark.slow
def test_queue_length_quantiles_cover_all_days(two: pl.DataFrame) -> None:
    """Recount the queue directly at one instant on each day of one option."""
    figure = queue_lengths_by_time(two, "line", every_min=10)
    assert [axes.get_title(loc="left") for axes in figure.axes] == list(TWO)
    (median,) = figure.axes[0].get_lines()
    outer, inner = (band.get_paths()[0].vertices for band in figure.axes[0].collections)
    moment = 640.0
    today = two.filter(pl.col("option") == "Today")
    lengths = [
        sum(joined <= moment < started for joined, started in day.select("joined_min", "started_min").rows())
        for _, day in today.group_by("replication", "day", maintain_order=True)
    ]
    assert len(lengths) == 15
    assert max(lengths) > 0
    at = list(median.get_xdata()).index(moment)
    assert median.get_ydata()[at] == np.median(lengths)
    for band, ends in ((outer, (0.05, 0.95)), (inner, (0.25, 0.75))):
        edge = band[band[:, 0] == moment, 1]
        assert (edge.min(), edge.max()) == pytest.approx(tuple(np.quantile(lengths, ends)))


def test_customer_is_not_counted_at_the_instant_of_leaving(two: pl.DataFrame) -> None:
    """One customer waits from 09:05 to 09:10, and another is served immediately at 09:20."""
    rows = two.head(2).with_columns(
        joined_min=pl.Series([545.0, 560.0]), started_min=pl.Series([550.0, 560.0])
    )
    (line,) = queue_lengths_by_time(rows, "line", every_min=5).axes[0].get_lines()
    assert dict(zip(line.get_xdata(), line.get_ydata(), strict=True)) == {
        540.0: 0, 545.0: 1, 550.0: 0, 555.0: 0, 560.0: 0
    }  # fmt: skip


@pytest.mark.slow
def test_queue_carries_over_midnight(two: pl.DataFrame) -> None:
    """Customers arrive at 23:50 and at 00:05 the next day, and both wait until 00:20."""
    rows = two.head(2).with_columns(
        day=pl.Series([0, 1], dtype=two.schema["day"]),
        joined_min=pl.Series([1430.0, 5.0]),
        started_min=pl.Series([1460.0, 20.0]),
        ended_min=pl.Series([1465.0, 25.0]),
    )
    figure = queue_lengths_by_time(rows, "line", every_min=5)
    outer = figure.axes[0].collections[0].get_paths()[0].vertices
    most = {moment: outer[outer[:, 0] == moment, 1].max() for moment in (0.0, 10.0, 20.0)}
    assert most == pytest.approx({0.0: 0.95, 10.0: 1.9, 20.0: 0.0})
    assert figure.axes[0].get_lines()[0].get_xdata().max() == 1440


@pytest.mark.slow
def test_days_with_an_empty_queue_are_included(two: pl.DataFrame) -> None:
    """The second queue is empty on most days, so its median length is 0."""
    today = two.filter(pl.col("option") == "Today")
    busy_days = today.filter(pl.col("day") == 0).with_columns(queue=pl.lit("second"))
    figure = queue_lengths_by_time(pl.concat([today, busy_days]), "second")
    (median,) = figure.axes[0].get_lines()
    assert not median.get_ydata().any()
    assert figure.axes[0].collections[0].get_paths()[0].vertices[:, 1].any()


@pytest.mark.slow
def test_heatmap_matches_the_utilisation_metric(busy: Run) -> None:
    """Compare the last column with the metric computed by the engine."""
    figure = utilisation_by_hour(busy.steps, busy.rosters)
    (axes,) = figure.axes
    shown = np.asarray(axes.images[0].get_array()) / 100
    groups = [label.get_text() for label in axes.get_yticklabels()]
    assert groups == list(BUSY["staff"])
    of_run = busy.options[0].by("staff")
    assert shown[:, -1] == pytest.approx([of_run[group]["utilisation"].mean for group in groups], rel=1e-6)
    assert [label.get_text() for label in axes.get_xticklabels()] == ["09", "10", "11", "all day"]
    # With constant staffing, daily utilisation is the mean of the three hours.
    assert shown[0, :3].mean() == pytest.approx(shown[0, 3])
    assert f"{shown[0, 0] * 100:.0f}" in {text.get_text() for text in axes.texts}


def test_rosters_list_every_staffing_change(busy: Run) -> None:
    tellers = busy.rosters.filter(pl.col("staff_group") == "tellers")
    assert tellers["date"].n_unique() == 28
    assert tellers.head(3).select("from_min", "until_min", "count").rows() == [
        (540.0, 585.0, 2), (585.0, 660.0, 3), (660.0, 720.0, 2)
    ]  # fmt: skip
    assert set(busy.rosters.filter(pl.col("kind") == "machine")["staff_group"]) == {"machines"}


def test_several_branches_are_rejected(two: pl.DataFrame) -> None:
    names = pl.when(pl.col("day") == 0).then(pl.lit("North")).otherwise(pl.lit("South"))
    with pytest.raises(ValueError, match="North, South"):
        queue_lengths_by_time(two.with_columns(branch=names), "line")


def test_option_without_a_roster_is_rejected(busy: Run) -> None:
    with pytest.raises(ValueError, match="there is none for Other"):
        utilisation_by_hour(busy.steps.with_columns(option=pl.lit("Other")), busy.rosters)


def test_missing_column_or_queue_is_rejected(two: pl.DataFrame) -> None:
    with pytest.raises(ValueError, match="outcome not found"):
        waits_by_hour(two.drop("outcome"))
    with pytest.raises(ValueError, match="the queues are line"):
        queue_lengths_by_time(two, "lines")
