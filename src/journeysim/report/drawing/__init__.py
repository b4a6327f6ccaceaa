"""Two drawings of a journey: the `blueprint` of the whole map, and the `slide` of one need.

Both take their figures from `counting`, or without a run from the `planned` flows. They also share the
emotion `curve`, and the `changes` between two options.

Both layouts consist of `shapes`, which are plain data measured in inches. Only `paint` draws with matplotlib,
so tests can check a layout for overlaps directly. Graphviz is not used, because it needs a separate
installation and does not support lanes. `pictures` holds the entry points.
"""

from journeysim.report.drawing.blueprint.content import build_drawing_content
from journeysim.report.drawing.blueprint.golden import SavedGoldenPoint, read_golden_point
from journeysim.report.drawing.changes import choose_options
from journeysim.report.drawing.counting.sample import select_largest_branch
from journeysim.report.drawing.pictures import draw_journey, draw_persona, save_drawing
from journeysim.report.drawing.slide import build_slide, parse_persona

__all__ = [
    "SavedGoldenPoint",
    "build_drawing_content",
    "build_slide",
    "choose_options",
    "draw_journey",
    "draw_persona",
    "parse_persona",
    "read_golden_point",
    "save_drawing",
    "select_largest_branch",
]
