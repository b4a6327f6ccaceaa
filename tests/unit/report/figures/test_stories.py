"""The maps of a spreading story, and the curves of reputation and retention."""

from __future__ import annotations

import networkx as nx
import numpy as np
import polars as pl
import pytest
from matplotlib.figure import Figure
from tests.support.market.small_town import BRANCH, VIDEO, simulate, town
from tests.support.pages.figure_layout import list_texts

import journeysim
from journeysim import report
from journeysim.report.figures.town_layout import order_by_ties, place_on_disc


@pytest.fixture(scope="module")
def run():
    return simulate(town({"Today": {}, "Viral": VIDEO}, replications=3))


@pytest.mark.slow
def test_spread_maps_count_all_recipients(run):
    figure = report.story_spread(run)
    assert figure.get_suptitle() == "How the story “Video” spreads (Viral)"
    first = run.stories.filter(event="Video").group_by("recipient").agg(pl.col("month").min())["month"]
    assert first.max() == 3
    for month, axes in enumerate(figure.axes[:3], 1):
        everybody, earlier, *_, now = (len(drawn.get_offsets()) for drawn in axes.collections)
        assert (everybody, earlier, now) == (400, (first < month).sum(), (first == month).sum())
        assert f"{(first <= month).sum()} have heard" in axes.get_title()


@pytest.mark.slow
def test_people_are_drawn_at_the_given_positions():
    graph = nx.grid_2d_graph(20, 20)
    run = simulate(town({"Viral": VIDEO}, network=graph, months=1))
    figure = report.story_spread(run, positions={node: node for node in graph}, language="zh")
    drawn = {str((int(x), int(y))) for x, y in figure.axes[0].collections[-1].get_offsets()}
    assert drawn == set(run.stories.filter(event="Video")["recipient"])
    assert "本月听说" in list_texts(figure)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"story": "Vidoe"}, "did you mean Video"),
        ({"option": "Virla"}, "did you mean Viral"),
        ({"story": 10**9}, "nobody hears"),
        ({"months": [0]}, "from 1 to 3"),
        ({"positions": {"x": (0, 0)}}, "none of the keys is a person's id"),
    ],
)
def test_wrong_arguments_are_explained(run, arguments, message):
    with pytest.raises(ValueError, match=message):
        report.story_spread(run, **arguments)


def test_layout_keeps_communities_together():
    graph = nx.random_partition_graph([100] * 4, 0.1, 0.001, seed=1)
    source, target = np.random.default_rng(1).permutation(450)[np.array(graph.edges)].T
    points = place_on_disc(order_by_ties(450, source, target))
    assert len(np.unique(points, axis=0)) == 450
    # Two random points of the unit disc are 0.905 apart on average.
    assert np.linalg.norm(points[source] - points[target], axis=1).mean() < 0.65


@pytest.mark.slow
def test_retention_curves_run_from_one_to_the_retained_fraction(run):
    stored = run.summary.filter(metric="retained_fraction", month=0)
    for axes, name in zip(report.retention_curve(run).axes, ["", "young", "old"], strict=True):
        for line in axes.lines:
            mean = stored.filter(option=line.get_label(), name=name)["mean"].item()
            assert line.get_ydata()[[0, -1]] == pytest.approx([1, mean])
    for axes, name in zip(report.retention_curve(run.metrics).axes, ["", "young", "old"], strict=True):
        for line, band in zip(axes.lines, axes.collections, strict=True):
            low = stored.filter(option=line.get_label(), name=name)["low"].item()
            corners = band.get_paths()[0].vertices
            assert corners[corners[:, 0] == 3, 1].min() == pytest.approx(low)


def test_curves_are_drawn_on_the_callers_axes(run):
    figure = Figure()
    left, middle, right = figure.subplots(1, 3)
    assert report.retention_curve(run.metrics.filter(option="Today"), ax=left) is figure
    assert [line.get_label() for line in left.lines] == ["all customers", "young", "old"]
    report.reputation_by_month(run, ax=middle, language="zh")
    stored = run.summary.filter(pl.col("month") > 0, option="Viral", metric="heard_mean")["mean"]
    assert middle.lines[1].get_ydata().tolist() == stored.to_list()
    assert middle.get_title() == "本行口碑"
    report.reputation_by_month(run.differences, ax=right)
    assert right.lines[0].get_ydata() == pytest.approx(stored.to_numpy() - middle.lines[0].get_ydata())


def test_curves_need_a_market_and_a_known_segment(run):
    without = simulate(journeysim.load_journey(BRANCH), replications=1)
    for draw in (report.retention_curve, report.reputation_by_month):
        with pytest.raises(ValueError, match="no market"):
            draw(without)
    with pytest.raises(ValueError, match="did you mean young"):
        report.retention_curve(run, segment="yuong")
