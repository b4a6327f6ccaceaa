"""The user's matplotlib settings and journeysim's figures leave each other alone."""

from __future__ import annotations

import io
from types import SimpleNamespace
from unittest import mock

import matplotlib as mpl
import pytest
from IPython.core.formatters import DisplayFormatter
from matplotlib import style
from matplotlib.figure import Figure
from matplotlib.image import imread
from tests.support.market.small_town import simulate, town

from journeysim.report import fonts
from journeysim.report.html.notebook import _render_own_png, register_notebook_formatters
from journeysim.report.sheet import open_figure, save_figure
from journeysim.report.style import OwnFigure, use_own_style

ODD_SETTINGS = {
    "figure.autolayout": True,
    "font.style": "italic",
    "pdf.use14corefonts": True,
    "savefig.facecolor": "black",
}


@pytest.fixture(scope="module")
def run():
    return simulate(town({"Today": {}, "Two": {"staff.tellers.count": 2}}, replications=2))


def to_png(figure):
    picture = io.BytesIO()
    figure.savefig(picture, format="png")
    return picture.getvalue()


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["chain", "retention", "map"])
def test_pictures_ignore_the_users_style_and_leave_it_unchanged(run, kind, tmp_path):
    def draw():
        figure = run.scenario.baseline_option.journey.draw() if kind == "map" else run.plot(kind)
        save_figure(figure, tmp_path / "picture.pdf")
        return to_png(figure), (tmp_path / "picture.pdf").read_bytes()

    with style.context(["dark_background", ODD_SETTINGS]):
        before, styled = mpl.rcParams.find_all(r"\."), draw()
        assert mpl.rcParams.find_all(r"\.") == before
    assert styled == draw()


def test_the_users_resolution_applies_when_they_save_a_figure():
    with mpl.rc_context({"savefig.dpi": 30}):
        assert imread(io.BytesIO(to_png(OwnFigure((1, 1))))).shape[:2] == (30, 30)


@pytest.mark.parametrize("theirs", ["image/png", "image/svg+xml", None])
def test_a_notebook_keeps_its_way_of_showing_the_users_figures(theirs):
    display = DisplayFormatter()
    if theirs:
        display.formatters[theirs].for_type(Figure, lambda _: "theirs")
    with mock.patch("IPython.get_ipython", return_value=SimpleNamespace(display_formatter=display)):
        register_notebook_formatters()
    users, ours = (display.format(kind((1, 1)), exclude=["text/plain"])[0] for kind in (Figure, OwnFigure))
    assert ours["image/png"].startswith(b"\x89PNG")
    assert users == ({theirs: "theirs"} if theirs else ours)


@pytest.mark.parametrize(("title", "scans"), [("Café −5 ✓", 0), ("柜台", 1)])
def test_system_fonts_are_scanned_only_for_a_missing_character(title, scans):
    fonts._register_new_fonts.cache_clear()
    with mock.patch("matplotlib.font_manager.findSystemFonts", return_value=[]) as scan:
        with open_figure(title, 1):
            pass
        assert scan.call_count == scans


@pytest.mark.parametrize("render", [to_png, _render_own_png])
def test_the_users_font_applies_only_to_text_that_they_add(render):
    def is_affected():
        with mpl.rc_context({"font.sans-serif": ["DejaVu Serif"]}):
            chosen = render(figure)
        return chosen != render(figure)

    with use_own_style():
        figure = OwnFigure((1, 1))
        figure.suptitle("Ours")
    assert not is_affected()
    figure.text(0, 0, "Theirs")
    assert is_affected()


def test_saving_chooses_no_backend():
    with mock.patch.object(mpl.RcParams, "__getitem__", autospec=True, side_effect=dict.__getitem__) as read:
        to_png(OwnFigure((1, 1)))
    assert "backend" not in {call.args[1] for call in read.call_args_list if call.args[0] is mpl.rcParams}
