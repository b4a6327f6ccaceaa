"""Two drawings of a journey: the diagram of the whole map (the blueprint), and the `slide` of one need.

Both take their `figures` from the run's record of cases: `sample` obtains it, and `tally` counts it. They
also share the emotion `curve`. `departures` makes the diagram's counts add up.

For the diagram, `content` collects what to show: the expected flows from `planned`, the simulated `results`
and the `changes` between two options, and the `levels` of the curve. `setbacks` words the routes of those who
fail or go unserved. `rows`, `lanes`, `emotion` and `layout` position everything.

Both layouts consist of `shapes`, which are plain data measured in inches. Only `paint` draws with matplotlib,
so tests can check a layout for overlaps directly. Graphviz is not used, because it needs a separate
installation and does not support lanes. `pictures` holds the entry points.
"""

from journeysim.report.drawing.changes import choose_options
from journeysim.report.drawing.content import build_drawing_content
from journeysim.report.drawing.golden import SavedGoldenPoint, read_golden_point
from journeysim.report.drawing.pictures import draw_journey, draw_persona, save_drawing
from journeysim.report.drawing.sample import select_largest_branch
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
