"""Every public figure takes a run, and draws on the caller's axes."""

from __future__ import annotations

import inspect

import pytest
from matplotlib.figure import Figure
from tests.support.market.small_town import BRANCH, simulate, town

from journeysim import report, search

pytestmark = pytest.mark.rough_npv

FIGURES = [
    name for name in report.__all__ if inspect.signature(getattr(report, name)).return_annotation == "Figure"
]
QUICK = ("wait_by_time", "told_by_month", "option_differences", "retention_curve", "emotion_curve")
OPTIONS = {"Today": {}, "两个柜员 $2 or $3": {"staff.tellers.count": 2}}


@pytest.fixture(scope="module")
def run():
    settings = {"set": {"staff.tellers.cost_per_hour": 9, "currency": "CNY"}}
    return simulate(town(OPTIONS, replications=2, settings=settings), steps=True)


@pytest.fixture
def source(name, run):
    if name == "tornado":
        return search.sensitivity(BRANCH, "wait_mean_min", vary=["arrivals.volume_factor"], replications=2)
    return run


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=() if name in QUICK else pytest.mark.slow) for name in FIGURES]
)
def test_figure_draws_only_on_the_given_axes(name, source):
    figure = Figure(figsize=(12, 5))
    left, right = figure.subplots(1, 2)
    assert getattr(report, name)(source, ax=right) is figure
    assert right.has_data()
    assert not left.has_data()
    assert all(axes.get_position().x0 > 0.5 for axes in figure.axes if axes is not left)
    assert (tuple(figure.get_size_inches()), figure.legends, figure.get_suptitle()) == ((12, 5), [], "")


@pytest.mark.slow
@pytest.mark.parametrize("name", FIGURES)
def test_figure_is_created_if_no_axes_are_given(name, source):
    assert getattr(report, name)(source).axes[0].has_data()


def test_run_and_its_table_give_the_same_lines(run):
    of_run, of_table = (
        report.wait_by_time(each, ax=Figure().subplots()).axes[0] for each in (run, run.steps)
    )
    assert [line.get_xydata().tolist() for line in of_run.lines] == [
        line.get_xydata().tolist() for line in of_table.lines
    ]
    assert len(of_run.get_legend().get_texts()) == len(of_run.lines) == 2


@pytest.mark.slow
def test_run_supplies_currency_and_baseline():
    run = simulate(town(OPTIONS, settings={"baseline": [*OPTIONS][1], "set": {"currency": "CNY"}}))
    (axes,) = report.gains_by_world(run, ax=Figure().subplots()).axes
    assert "CNY" in axes.get_xlabel()
    assert [label.get_text() for label in axes.get_yticklabels()] == ["Today"]


def test_names_on_given_axes_are_not_parsed_as_maths(run):
    (axes,) = report.option_differences(run, ["wait_mean_min"], ax=Figure().subplots()).axes
    (label,) = axes.get_yticklabels()
    assert "$" in label.get_text()
    assert not label.get_parse_math()


def test_each_panel_takes_one_axes(run):
    grid = Figure().subplots(2, 1, sharex=True)
    assert report.told_by_month(run, ax=grid).axes == list(grid)
    assert all(len(axes.lines) == 2 for axes in grid)
    with pytest.raises(ValueError, match="one subplot or 2 axes are required, found 3"):
        report.told_by_month(run, ax=Figure().subplots(3))


def test_wrong_argument_types_are_reported(run):
    with pytest.raises(TypeError, match="ax: matplotlib axes are required, found Figure"):
        report.wait_by_time(run, ax=Figure())
    with pytest.raises(TypeError, match="steps: a run or its table is required, found Scenario"):
        report.wait_by_time(run.scenario)
    with pytest.raises(TypeError, match=r"search\.sensitivity"):
        report.tornado(run, "wait_mean_min")
