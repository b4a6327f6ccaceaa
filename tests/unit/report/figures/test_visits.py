"""Visit figures agree with the steps, visits and scores."""

from __future__ import annotations

import numpy as np
import polars as pl
import pytest
from matplotlib.patches import Rectangle
from tests.support.branch.days import BUSY, make_journey
from tests.support.pages.figure_layout import list_texts
from tests.support.pages.figure_tables import POINTS, TWO, WALK, make_summary, renamed

from journeysim import Run, run
from journeysim.report import emotion_curve, outcome_flows, wait_against_score


@pytest.fixture(scope="module")
def busy() -> Run:
    """Run a map with service failures, balking, reneging and rejection."""
    return run(make_journey(BUSY), replications=2, jobs=1)


def test_emotion_curve_joins_consecutive_touchpoints() -> None:
    figure = emotion_curve(make_summary(), WALK)
    assert figure.get_suptitle() == "Score of each step"
    (axes,) = figure.axes
    today, more, zero = axes.get_lines()
    summary = make_summary().filter(pl.col("metric") == "score_mean")
    for line, option in ((today, "Today"), (more, "More")):
        means = summary.filter(pl.col("option") == option)["mean"].to_numpy()
        shown = np.asarray(line.get_ydata())
        assert np.flatnonzero(np.isnan(shown)).tolist() == [3]
        assert np.allclose(shown[~np.isnan(shown)], means)
    assert not any(zero.get_ydata())
    assert [label.get_text().replace("\n", " ") for label in axes.get_xticklabels()] == list(POINTS)
    spans = axes.collections[0].get_segments()
    first = summary.row(0, named=True)
    assert spans[0][:, 1].tolist() == pytest.approx([first["low"], first["high"]])


def test_touchpoint_without_a_score_is_omitted() -> None:
    known = pl.col("name") != POINTS[2]
    summary = make_summary().with_columns(mean=pl.when(known).then("mean"))
    (axes,) = emotion_curve(summary, WALK).axes
    assert len(axes.get_xticks()) == len(POINTS) - 1
    with pytest.raises(ValueError, match="score_mean in the scope touchpoint"):
        emotion_curve(summary.with_columns(mean=pl.lit(None, dtype=pl.Float64)), WALK)


@pytest.mark.slow
def test_scores_are_averaged_by_wait_bin(busy: Run) -> None:
    figure = wait_against_score(busy.visits)
    line = figure.axes[0].get_lines()[0]
    at, score = line.get_xdata(), line.get_ydata()
    assert len(at) == 11
    none, some = (busy.visits.filter(pl.col("wait_min") == 0), busy.visits.filter(pl.col("wait_min") > 0))
    assert at[0] == 0.0
    assert score[0] == pytest.approx(none["score"].mean())
    longest = some.sort("wait_min").tail(some.height // 10)
    assert at[-1] == pytest.approx(longest["wait_min"].mean(), rel=0.01)
    assert score[-1] == pytest.approx(longest["score"].mean(), abs=0.01)
    assert score[-1] < score[0] - 0.3


def test_visits_without_waits_give_a_single_point(busy: Run) -> None:
    line = wait_against_score(busy.visits.filter(pl.col("wait_min") == 0)).axes[0].get_lines()[0]
    assert line.get_xdata().tolist() == [0.0]
    with pytest.raises(ValueError, match="score"):
        wait_against_score(busy.visits.with_columns(score=pl.lit(float("nan"))))


@pytest.mark.slow
def test_boxes_show_the_share_of_visits_at_each_step(busy: Run) -> None:
    figure = outcome_flows(busy.steps)
    visits = busy.visits.height
    second = busy.steps.filter(pl.col("step") == 2)
    machine = second.filter(pl.col("touchpoint") == "machine").height / visits
    boxes = {(round(box.get_x(), 6), round(box.get_height(), 9)) for box in _rectangles(figure)}
    assert (1.0, round(machine, 9)) in boxes
    assert (0.0, 1.0) in boxes
    assert f"machine {machine:.0%}" in list_texts(figure)


@pytest.mark.slow
def test_exit_stubs_sum_to_all_visits(busy: Run) -> None:
    """Every visit exits once, either with an outcome or beyond the steps shown."""
    stubs = [box for box in _rectangles(outcome_flows(busy.steps)) if box.get_x() % 1 > 0.5]
    assert sum(box.get_height() for box in stubs) == pytest.approx(1.0)
    gave_up = busy.visits.filter(pl.col("outcome") == "reneged").height / busy.visits.height
    hatched = [box for box in stubs if box.get_hatch() == "\\\\\\"]
    late = busy.visits.filter((pl.col("outcome") == "reneged") & (pl.col("steps") > 6)).height
    assert sum(box.get_height() for box in hatched) == pytest.approx(gave_up - late / busy.visits.height)


@pytest.mark.slow
def test_flows_show_the_selected_option(busy: Run) -> None:
    both = renamed(busy.steps, TWO)
    assert "Routes through a visit: More" in list_texts(outcome_flows(both, "More"))
    with pytest.raises(ValueError, match="the options are Today, More"):
        outcome_flows(both, "Most")


def test_rare_touchpoints_are_grouped() -> None:
    """Two of 300 visits each continue to a different, rarely used room."""
    rows = [("Today", 1, "desk", "served")] * 298
    for room in ("one", "two"):
        rows += [("Today", 1, "desk", "served"), ("Today", 2, room, "served")]
    steps = pl.DataFrame(rows, orient="row", schema=["option", "step", "touchpoint", "outcome"])
    texts = list_texts(outcome_flows(steps))
    assert "others <1%" in texts
    assert not [text for text in texts if text.startswith(("one", "two"))]


def _rectangles(figure) -> list[Rectangle]:
    return [patch for patch in figure.axes[0].patches if isinstance(patch, Rectangle)]
