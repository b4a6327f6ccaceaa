"""The picture of one need's journey on a 16:9 slide, which the report and the animation also show.

`content` turns the figures of a run into columns and bands, whose whole numbers come from `flow`, and
`wording` states the finding. `columns`, `band`, `notes` and `layout` position them as outlines and texts,
with the help of `labels`.
"""

from journeysim.report.drawing.slide.band import lay_out_band
from journeysim.report.drawing.slide.columns import lay_out_columns, lay_out_headings, shade_waits
from journeysim.report.drawing.slide.content import Band, Cell, Column, SlideContent
from journeysim.report.drawing.slide.layout import lay_out_slide
from journeysim.report.drawing.slide.persona import build_slide, can_draw_slide, parse_persona

__all__ = [
    "Band",
    "Cell",
    "Column",
    "SlideContent",
    "build_slide",
    "can_draw_slide",
    "lay_out_band",
    "lay_out_columns",
    "lay_out_headings",
    "lay_out_slide",
    "parse_persona",
    "shade_waits",
]
