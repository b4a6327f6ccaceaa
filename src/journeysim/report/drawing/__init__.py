"""The drawing of a journey: a map as planned, with the results of a run beside it.

`content` is what is drawn: the map as `planned`, the results, and a visit that was lost. `rows`, `lanes`
and `layout` give everything its place (pure data, in inches, made of `shapes`), and only `paint` draws with
matplotlib. So tests can hold that nothing overlaps. Graphviz is a program to install, and knows no
lanes.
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
