"""The figures of a market's months state the answer's result, in colours that stay apart."""

from itertools import combinations

import numpy as np
import polars as pl
import pytest
from matplotlib.colors import to_rgb
from matplotlib.figure import Figure
from tests.support.market.small_town import simulate, town

from journeysim import report
from journeysim.report.sheet import make_line_styles
from journeysim.utils.tones import BASELINE_COLOUR, OPTION_COLOUR, SEVERAL_OPTION_COLOURS

pytestmark = pytest.mark.rough_npv

OPTION = "Slow counter"
OPTIONS = {"Today": {}, OPTION: {"touchpoints.counter.service_time": "30 min"}}


@pytest.fixture(scope="module")
def run():
    return simulate(town(OPTIONS, replications=6))


@pytest.fixture(scope="module")
def retention(run):
    return run.plot("retention")


@pytest.fixture(scope="module")
def stories(run):
    return run.plot("word_of_mouth")


def read_title(figure):
    return " ".join(figure.get_suptitle().split())


def read_cells(run, metric):
    row = next(row for row in run.recommendation["rows"] if (row["metric"], row["scope"]) == (metric, "all"))
    return {cell["option"]: cell["text"] for cell in row["cells"]}


def measure_last_band(axes, number):
    corners = axes.collections[number].get_paths()[0].vertices
    last = corners[corners[:, 0] == corners[:, 0].max(), 1]
    return last.min(), last.max()


@pytest.mark.slow
def test_retention_has_the_numbers_of_the_answer(run, retention):
    shares, kept = read_cells(run, "retained_fraction"), read_cells(run, "customers_kept")[OPTION]
    lost = kept.split()[0].removeprefix("−")
    assert read_title(retention) == (
        f"{shares['Today']} of the initial customers remain at the end of month 3; "
        f"“{OPTION}” loses {lost} more of them"
    )
    assert [text.get_text() for text in retention.axes[0].texts] == [shares["Today"], shares[OPTION]]


@pytest.mark.slow
def test_stories_have_the_numbers_of_the_answer_and_one_scale(run, stories):
    bad = read_cells(run, "told_bad")
    assert read_title(stories).startswith(f"People hear {bad['Today']} bad and ")
    assert f"with “{OPTION}”, they hear {bad[OPTION]} bad" in read_title(stories)
    assert len({axes.get_ylim() for axes in stories.axes}) == 1
    for axes in stories.axes:
        assert {text.get_text() for text in axes.texts} == {
            f"{each.get_ydata()[-1]:,.0f}" for each in axes.lines
        }


@pytest.mark.slow
def test_one_simulation_claims_no_clear_effect():
    once = simulate(town(OPTIONS, replications=1))
    figure = report.retention_curve(once, ax=Figure().subplots())
    assert " ".join(figure.axes[0].get_title().split()).endswith("which may be random variation")
    assert "may be chance" in figure.axes[0].texts[-1].get_text()
    assert read_title(report.told_by_month(once)).endswith("makes no clear difference")


@pytest.mark.slow
def test_the_only_band_is_that_of_the_paired_difference(run, retention, stories):
    for axes, metric, month in (
        (retention.axes[0], "retained_fraction", 0),
        (stories.axes[1], "told_bad", 3),
    ):
        paired = run.differences.filter(scope="all", metric=metric, month=month)
        today = axes.lines[0].get_ydata()[-1]
        assert measure_last_band(axes, 0) == (today, today)
        assert measure_last_band(axes, 1) == pytest.approx(today + np.array(paired["low", "high"].row(0)))


@pytest.mark.slow
def test_churn_has_the_intervals_of_the_differences(run):
    (axes,) = report.churn_by_reason(run, ax=Figure().subplots()).axes
    today, option = ([right[0] - left[0] for left, right in bars.get_segments()] for bars in axes.collections)
    paired = run.differences.filter(scope="reason", metric="lost", month=0)
    assert not any(today)
    assert max(option) == pytest.approx(paired.select(pl.col("high") - pl.col("low")).max().item())


@pytest.mark.slow
def test_a_given_title_and_shared_axes_are_kept(run):
    grid = Figure().subplots(2, 2, sharey="col")
    report.told_by_month(run, ax=grid[1], title="Mine")
    assert grid[1, 0].get_title("left").startswith("Mine\n")
    assert grid[1, 0].get_ylim() == grid[1, 1].get_ylim()


@pytest.mark.slow
def test_only_the_baseline_is_grey(run):
    assert BASELINE_COLOUR not in [style["color"] for style in make_line_styles(20)[1:]]
    two = pl.concat([run.differences, run.differences.with_columns(option=pl.lit("Copy"))])
    (axes,) = report.reputation_by_month(two, ax=Figure().subplots()).axes
    assert BASELINE_COLOUR not in [line.get_color() for line in axes.lines]


def see_without_green(colour):
    """Return the CIELAB colour that a deuteranope sees (Machado, Oliveira & Fernandes, 2009)."""
    deuteranopia = [[0.3673, 0.8606, -0.2280], [0.2801, 0.6725, 0.0474], [-0.0118, 0.0429, 0.9689]]
    to_xyz = [[0.4339, 0.3762, 0.1899], [0.2126, 0.7152, 0.0722], [0.0177, 0.1095, 0.8728]]
    x, y, z = np.cbrt(to_xyz @ np.clip(deuteranopia @ np.array(to_rgb(colour)) ** 2.2, 0, 1))
    return np.array([116 * y - 16, 500 * (x - y), 200 * (y - z)])


def test_colours_stay_apart_for_a_colour_blind_reader():
    seen = {
        each: see_without_green(each) for each in (BASELINE_COLOUR, OPTION_COLOUR, *SEVERAL_OPTION_COLOURS)
    }
    for one, other in combinations(seen, 2):
        assert np.linalg.norm(seen[one] - seen[other]) > (35 if one == BASELINE_COLOUR else 20), (one, other)
