"""Detect layout faults in a rendered Matplotlib figure."""

from __future__ import annotations

from matplotlib.artist import Artist
from matplotlib.backends.backend_agg import FigureCanvasAgg, RendererAgg
from matplotlib.figure import Figure
from matplotlib.text import Text
from matplotlib.transforms import Bbox

from journeysim import report

FIGURES = sorted(
    name
    for name in report.__all__
    if getattr(report, name).__annotations__.get("return") == "Figure" and not name.startswith("draw_")
)
"""Functions that draw a figure from tables."""

_SLACK = 1.5
"""Permitted overlap between labels, in pixels."""


def find_layout_faults(figure: Figure) -> list[str]:
    """List labels that overlap or lie outside the figure, and legends that cover the plot.

    Rotated labels are only checked for lying inside the figure, because their bounding boxes are larger than
    their text.
    """
    canvas = FigureCanvasAgg(figure)
    canvas.draw()
    renderer = canvas.get_renderer()
    hidden = _hidden(figure)
    texts = [text for text in _texts(figure) if text not in hidden]
    boxes = [(text, text.get_window_extent(renderer)) for text in texts]
    messages = [
        f"outside: {text.get_text()!r}"
        for text, box in boxes
        if box.x0 < -1 or box.y0 < -1 or box.x1 > figure.bbox.x1 + 1 or box.y1 > figure.bbox.y1 + 1
    ]
    straight = [(text, box) for text, box in boxes if text.get_rotation() in (0, 90)]
    for at, (text, box) in enumerate(straight):
        messages += [
            f"over one another: {text.get_text()!r} and {other.get_text()!r}"
            for other, its_box in straight[:at]
            if _overlap(box, its_box)
        ]
    return messages + _legends(figure, renderer)


def list_texts(figure: Figure) -> list[str]:
    """Return all visible text in a figure."""
    return [text.get_text() for text in _texts(figure)]


def _texts(artist: Artist) -> list[Text]:
    if not artist.get_visible():
        return []
    texts = [artist] if isinstance(artist, Text) and artist.get_text().strip() else []
    return texts + [text for child in artist.get_children() for text in _texts(child)]


def _hidden(figure: Figure) -> set[Text]:
    """Return the tick labels outside the axis limits, which exist but are not drawn."""
    labels: set[Text] = set()
    for axes in figure.axes:
        for axis in (axes.xaxis, axes.yaxis):
            low, high = sorted(axis.get_view_interval())
            for tick in [*axis.get_major_ticks(), *axis.get_minor_ticks()]:
                if not low - 1e-9 <= tick.get_loc() <= high + 1e-9:
                    labels |= {tick.label1, tick.label2}
    return labels


def _legends(figure: Figure, renderer: RendererAgg) -> list[str]:
    messages = []
    for legend in figure.legends:
        box = legend.get_window_extent(renderer)
        if box.x0 < -1 or box.y0 < -1 or box.x1 > figure.bbox.x1 + 1:
            messages.append("the legend is cut off")
        if any(_overlap(box, axes.get_tightbbox(renderer)) for axes in figure.axes):
            messages.append("the legend covers the plot")
    return messages


def _overlap(one: Bbox, other: Bbox) -> bool:
    width = min(one.x1, other.x1) - max(one.x0, other.x0)
    height = min(one.y1, other.y1) - max(one.y0, other.y0)
    return width > _SLACK and height > _SLACK
