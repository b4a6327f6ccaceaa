"""The matplotlib style of all figures, kept apart from the user's own settings."""

from __future__ import annotations

import re
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import matplotlib as mpl
from matplotlib import style
from matplotlib.figure import Figure
from matplotlib.rcsetup import cycler

from journeysim.report.fonts import list_font_families

# Palette from Okabe & Ito (2008), Color universal design.
COLOURS = ("#0072B2", "#D55E00", "#009E73", "#CC79A7", "#56B4E9", "#E69F00", "#000000")

_FILE_SETTINGS = r"^(savefig\.(?!.*color)|svg\.|pgf\.|(pdf|ps)\.fonttype|text\.hinting$)"
"""The settings that concern a saved file, such as its resolution, rather than the picture in it."""
_GENERIC_FONTS = r"^font\.(sans-serif|serif|monospace|cursive|fantasy)$"
"""The fonts of text that the user adds, which matplotlib looks up on saving. Our own text names its fonts."""


def _read_settings(pattern: str) -> dict[Any, Any]:
    # `rcParams.find_all` would also read the backend, which imports pyplot and a window toolkit.
    return {key: mpl.rcParams[key] for key in mpl.rcParams if re.match(pattern, key)}


def _build_settings() -> dict[Any, Any]:
    return {
        "font.family": list_font_families(),
        "font.size": 10,
        "axes.spines.top": False,
        "axes.spines.right": False,
        "axes.grid": True,
        "axes.grid.axis": "y",
        "grid.color": "#DDDDDD",
        "axes.axisbelow": True,
        "axes.prop_cycle": cycler(color=COLOURS),
        "legend.frameon": False,
        "svg.hashsalt": "journeysim",
        "svg.fonttype": "path",
        # Do not treat text between two dollar signs in a name as a formula.
        "text.parse_math": False,
        "text.usetex": False,
    }


@contextmanager
def quiet_style() -> Iterator[None]:
    """Apply journeysim's minimal, colour-blind-safe matplotlib style within a ``with`` block."""
    with mpl.rc_context(_build_settings()), warnings.catch_warnings():
        # `describe_missing_fonts` reports missing glyphs once and says which font to install.
        warnings.filterwarnings("ignore", "Glyph")
        yield


@contextmanager
def use_default_style() -> Iterator[None]:
    """Apply matplotlib's defaults, except to the fonts of text that the user has added to a figure."""
    with style.context(["default", _read_settings(_GENERIC_FONTS)]):
        yield


@contextmanager
def use_own_style() -> Iterator[None]:
    """Apply `quiet_style` on top of matplotlib's defaults instead of the user's settings."""
    with use_default_style(), quiet_style():
        yield


class OwnFigure(Figure):
    """A figure that journeysim has created, and that keeps its look when it is saved under another style."""

    def savefig(self, *args: Any, **kwargs: Any) -> None:
        """Save the figure, taking only settings for the file and for added text from the current style."""
        settings = _build_settings() | _read_settings(_FILE_SETTINGS)
        with use_default_style(), mpl.rc_context(settings):
            super().savefig(*args, **kwargs)
