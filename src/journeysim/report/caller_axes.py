"""Drawing a figure on the caller's axes: the argument ``ax`` of the public figures.

`sheet` enters `use_target_axes`, and its helpers for panels and legends then use `get_target_axes`. The code of a
figure is therefore the same for a new figure and for the caller's axes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any

import matplotlib as mpl
import numpy as np
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.gridspec import SubplotSpec
from matplotlib.text import Text
from numpy.typing import NDArray

AxesLike = Axes | Sequence[Axes] | NDArray[np.object_]
"""One set of axes, or one for each panel as `matplotlib.pyplot.subplots` returns them."""

_TARGET: ContextVar[TargetAxes | None] = ContextVar("target", default=None)


@dataclass
class TargetAxes:
    """The caller's axes while a figure is drawn on them."""

    axes: list[Axes]
    style: Any = field(default_factory=mpl.rcParams.copy)  # the caller's, for the panels that are added

    @property
    def figure(self) -> Figure:
        """The figure of the axes, also if they lie in a subfigure."""
        assert self.axes[0].figure is not None
        figure: Figure = self.axes[0].figure.figure
        return figure

    def allocate_panels(
        self, count: int, divide: Callable[[SubplotSpec], Sequence[SubplotSpec]]
    ) -> list[Axes]:
        """Return ``count`` panels: the given axes, or parts of the place of a single one.

        A single one shrinks to the first of the cells that ``divide`` makes of its place.

        Raises
        ------
        ValueError
            Several axes were given but not ``count``, or the single one is no subplot.
        """
        if len(self.axes) == count:
            return self.axes
        first, place = self.axes[0], self.axes[0].get_subplotspec()
        if len(self.axes) > 1 or place is None:
            raise ValueError(f"ax: one subplot or {count} axes are required, found {len(self.axes)} axes")
        assert first.figure is not None
        cells = divide(place)
        first.set_subplotspec(cells[0])
        with mpl.rc_context(self.style):
            self.axes += [first.figure.add_subplot(cell) for cell in cells[1:count]]
        return self.axes

    def add_legend(self, handles: Sequence[Artist], labels: Sequence[str]) -> None:
        """Put a legend inside the last panel."""
        size = 9 if len(self.axes) == 1 else 7
        legend = self.axes[-1].legend(handles, labels, fontsize=size, frameon=True, edgecolor="none")
        legend.set_in_layout(False)

    def apply_title_and_fonts(self, title: str, fonts: list[str]) -> None:
        """Write the title above the first panel, and use fonts that have the letters of all names."""
        first = self.axes[0]
        if len(self.axes) == 1:
            first.set_title(title, loc="center", fontsize=10)
        else:
            below = first.get_title("left") or "\n" * first.get_title("center").count("\n")
            first.set_title(f"{title}\n{below}" if below or first.get_title("center") else title, loc="left")
        for axes in self.axes:
            axes.tick_params(labelfontfamily=fonts)
            for text in axes.findobj(Text):
                text.set(fontfamily=fonts)
                # Dollar signs in a name are no formula, unlike those in the ticks of a logarithmic axis.
                if "$" in text.get_text() and "mathdefault" not in text.get_text():
                    text.set_parse_math(False)


def parse_target_axes(ax: AxesLike) -> TargetAxes:
    """Return the target that the argument ``ax`` means.

    Raises
    ------
    TypeError
        It holds something other than axes.
    """
    axes = list(np.asarray(ax, dtype=object).ravel())
    if not axes or not all(isinstance(each, Axes) for each in axes):
        raise TypeError(f"ax: matplotlib axes are required, found {type(ax).__name__}")
    return TargetAxes(axes)


@contextmanager
def use_target_axes(target: TargetAxes) -> Iterator[None]:
    """Make a target the `get_target_axes` within the block."""
    token = _TARGET.set(target)
    try:
        yield
    finally:
        _TARGET.reset(token)


def get_target_axes() -> TargetAxes | None:
    """Return the caller's axes that are being drawn on; None while a figure of our own is drawn."""
    return _TARGET.get()
