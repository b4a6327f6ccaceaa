"""Labels in figures are not clipped or overlapping, and each option has a distinct style."""

from __future__ import annotations

import inspect
import warnings
from collections.abc import Callable, Sequence
from functools import cache

import polars as pl
import pytest
from matplotlib import font_manager, rc_context
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.text import Text
from tests.support.branch.days import BUSY, make_journey
from tests.support.market.small_town import VIDEO, simulate, town
from tests.support.pages.figure_layout import FIGURES, find_layout_faults, list_texts
from tests.support.pages.figure_tables import (
    LONG,
    WALK,
    make_differences,
    make_metrics,
    make_sensitivity,
    make_summary,
    renamed,
    simulate_steps,
)

from journeysim import Run, report, run
from journeysim.catalogue.metric_table import METRICS
from journeysim.report import fonts, sheet
from journeysim.report.figures.options import build_metric_label
from journeysim.report.sheet import wrap_label
from journeysim.utils.text_tables import measure_display_width

pytestmark = pytest.mark.rough_npv

Names = Sequence[str]
Draw = Callable[[Names, float | None, Run], Figure]


@cache
def small_market(names: Names, half: float | None) -> Run:
    return simulate(town(dict.fromkeys(names, VIDEO), replications=2 if half else 1))


DRAWN: dict[str, Draw] = {
    "bank_flows": lambda names, half, _: report.bank_flows(make_summary(names, half)),
    "churn_by_reason": lambda names, half, _: report.churn_by_reason(make_summary(names, half)),
    "customers_by_rung": lambda names, half, _: report.customers_by_rung(make_summary(names, half)),
    "emotion_curve": lambda names, half, _: report.emotion_curve(make_summary(names, half), WALK),
    "gains_by_world": lambda names, half, _: report.gains_by_world(
        make_metrics(("baseline", *names), 16 if half else 1), currency="元"
    ),
    "option_differences": lambda names, half, _: report.option_differences(
        make_differences(("baseline", *names), half), currency="元"
    ),
    "outcome_flows": lambda names, _, busy: report.outcome_flows(renamed(busy.steps, names), names[-1]),
    "queue_lengths_by_time": lambda names, _, busy: report.queue_lengths_by_time(
        renamed(busy.steps, names), "counter_line"
    ),
    "reputation_by_month": lambda names, half, _: report.reputation_by_month(small_market(names, half)),
    "retention_curve": lambda names, half, _: report.retention_curve(small_market(names, half)),
    "story_spread": lambda names, half, _: report.story_spread(small_market(names, half), option=names[-1]),
    "retention_against_staffing": lambda names, half, _: report.retention_against_staffing(
        make_summary(names, half), currency="CNY"
    ),
    "told_by_month": lambda names, half, _: report.told_by_month(make_summary(names, half)),
    "tornado": lambda names, *_: report.tornado(make_sensitivity(names), "net_value_per_year", title=LONG[1]),
    "utilisation_by_hour": lambda names, _, busy: report.utilisation_by_hour(
        renamed(busy.steps, names), renamed(busy.rosters, names)
    ),
    "wait_against_score": lambda names, _, busy: report.wait_against_score(renamed(busy.visits, names)),
    "wait_by_time": lambda names, _, busy: report.wait_by_time(
        renamed(busy.steps, names), title=f"{LONG[1]}. {LONG[1]}"
    ),
    "waits_by_hour": lambda names, _, busy: report.waits_by_hour(renamed(busy.steps, names)),
}


@pytest.fixture(scope="module")
def busy() -> Run:
    return run(make_journey(BUSY), replications=1, jobs=1)


def test_every_public_figure_has_a_layout_test() -> None:
    assert sorted(DRAWN) == FIGURES


@pytest.mark.slow
@pytest.mark.parametrize("name", list(DRAWN))
@pytest.mark.parametrize("names", [LONG, LONG[1:3], LONG[:1]], ids=["seven", "two", "one"])
def test_labels_fit_in_every_figure(name: str, names: Names, busy: Run) -> None:
    assert not find_layout_faults(DRAWN[name](names, 0.05, busy))


@pytest.mark.slow
@pytest.mark.parametrize("name", list(DRAWN))
def test_one_replication_is_drawn_without_intervals(name: str, busy: Run) -> None:
    figure = DRAWN[name](LONG[:2], None, busy)
    assert not find_layout_faults(figure)
    assert not [text for text in list_texts(figure) if "nan" in text or "None" in text]


@pytest.mark.slow
def test_dollar_signs_are_not_parsed_as_maths() -> None:
    figure = report.churn_by_reason(make_summary((LONG[3], "Today")))
    assert not find_layout_faults(figure)
    (legend,) = figure.legends
    text = legend.get_texts()[0]
    assert (text.get_text(), text.get_parse_math()) == (LONG[3], False)


@pytest.mark.slow
@pytest.mark.parametrize("has_own_axes", [False, True])
def test_names_are_never_sent_to_latex(has_own_axes: bool) -> None:
    with rc_context({"text.usetex": True}):
        axes = Figure().subplots() if has_own_axes else None
        figure = report.churn_by_reason(make_summary(("Q&A desk", "Today")), ax=axes)
        figure.draw_without_rendering()
        assert not [text for text in figure.findobj(Text) if text.get_text() and text.get_usetex()]


@pytest.mark.slow
def test_layout_check_detects_faults() -> None:
    """Test the check itself with one overlapping label and one outside the figure."""
    figure = report.churn_by_reason(make_summary())
    assert not find_layout_faults(figure)
    (axes,) = figure.axes
    label = axes.get_yticklabels()[0].get_text()
    axes.annotate("across", (-0.08, 0.92), xycoords="axes fraction")
    axes.annotate("beyond", (3.0, 0.5), xycoords="axes fraction", in_layout=False, annotation_clip=False)
    messages = find_layout_faults(figure)
    assert any("over one another" in fault and label in fault for fault in messages)
    assert "outside: 'beyond'" in messages


def test_styles_are_distinct_for_up_to_49_options() -> None:
    for looks in (sheet.make_line_styles(49), sheet.make_dot_styles(49)):
        assert len({tuple(map(str, look.values())) for look in looks}) == 49


@pytest.mark.parametrize("name", LONG)
@pytest.mark.parametrize("width", [1, 2, 7, 30])
def test_wrapped_lines_fit(name: str, width: int) -> None:
    lines = wrap_label(name, width, lines=3).split("\n")
    assert len(lines) <= 3
    assert max(measure_display_width(line) for line in lines) <= max(width, 2)
    unbroken = wrap_label(name, width, lines=1000)
    assert unbroken.replace("\n", "").replace(" ", "") == name.replace(" ", "")


def test_figure_docstrings_have_standard_sections() -> None:
    for name in FIGURES:
        text = inspect.getdoc(getattr(report, name))
        for part in ("Parameters", "Returns", "Raises"):
            assert f"{part}\n-----" in text, name


def test_empty_summary_is_rejected() -> None:
    """An empty summary raises an error instead of producing an empty figure."""
    with pytest.raises(ValueError, match="no rows for score_mean"):
        report.emotion_curve(make_summary().filter(pl.lit(value=False)), WALK)


@pytest.mark.slow
@pytest.mark.parametrize("known", [True, False], ids=["known", "installed since"])
def test_chinese_names_have_glyphs(chinese_font, monkeypatch: pytest.MonkeyPatch, known: bool) -> None:
    """Glyphs are found even if the font was installed after Matplotlib cached its font list."""
    assert chinese_font
    if not known:
        latin = [font for font in font_manager.fontManager.ttflist if font.name.startswith("DejaVu")]
        monkeypatch.setattr(font_manager.fontManager, "ttflist", latin)
        fonts._register_new_fonts.cache_clear()
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        figure = report.wait_by_time(simulate_steps("午间增开一个窗口", 0), "counter", title="柜台等候时间")
        FigureCanvasAgg(figure).draw()


@pytest.mark.parametrize("metric", [name for name in METRICS if name.endswith("_mean") and "days" in name])
def test_an_axis_of_days_names_its_unit(metric):
    assert "days" in build_metric_label(metric).format_for_difference()
