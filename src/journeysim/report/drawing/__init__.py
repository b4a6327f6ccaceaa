"""Diagram of a journey map, optionally annotated with the results of a run.

`content` collects what to show: the expected flows from `planned`, the simulated results, and an example of
a lost visit. `rows`, `lanes` and `layout` position everything as `shapes`, which are plain data measured in
inches. Only `paint` draws with matplotlib, so tests can check the layout for overlaps directly. Graphviz is
not used, because it needs a separate installation and does not support lanes.
"""

from journeysim.report.drawing.content import SavedGoldenPoint, build_drawing_content, read_golden_point
from journeysim.report.drawing.paint import draw_journey, render_sheets, save_drawing

__all__ = [
    "SavedGoldenPoint",
    "build_drawing_content",
    "draw_journey",
    "read_golden_point",
    "render_sheets",
    "save_drawing",
]
