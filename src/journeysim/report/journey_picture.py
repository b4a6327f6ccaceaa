"""The first part of the report's causal chain: a persona map of the most common type of customer."""

from __future__ import annotations

import base64
import io
from dataclasses import dataclass

from matplotlib.figure import Figure

from journeysim.answer import DataTable, Run
from journeysim.errors import InputError
from journeysim.language import _, join_sentences
from journeysim.report.drawing import build_persona_map, can_draw_persona, render_persona_map
from journeysim.report.sheet import quiet_style


@dataclass(frozen=True)
class JourneyPicture:
    """A picture of one customer type's journey, with a text version for narrow screens."""

    sentence: str
    source: str  # the image as a data URI
    alt: str
    steps: DataTable
    basis: tuple[str, ...]  # what the numbers are based on, for the appendix


def render_journey_picture(run: Run) -> JourneyPicture | None:
    """Render the report's diagram of a typical customer journey.

    It shows the most common customer type in the baseline. The result is None if the run has no visits to
    follow.
    """
    if not can_draw_persona(run):
        return None
    try:
        content = build_persona_map(run)
    except InputError:
        return None  # the run is too short for any case to end
    head = (_("step"), _("wait"), _("dissatisfied"), _("lost, of 100"))
    rows = tuple((step.title, step.wait.text, step.unhappy.text, step.lost.text) for step in content.steps)
    pains = tuple(point.sentence for point in content.pain_points)
    cells = (
        _("{subject}: {text}").format(
            subject=title, text=_(", ").join(map(" ".join, zip(head[1:], values, strict=True)))
        )
        for title, *values in rows
    )
    sentence = _("The most common type of customer ({persona}): {headline}.")
    if run.scenario.baseline_option.branches > 1:
        sentence = _("The most common type of customer at the largest branch ({persona}): {headline}.")
    return JourneyPicture(
        sentence=sentence.format(persona=content.persona, headline=content.headline),
        source=_encode_figure(render_persona_map(content, with_heading=False)),
        alt=join_sentences([_(". ").join([content.context, *cells]) + _("."), *pains]),
        steps=DataTable(content.context, head, rows, pains),
        basis=tuple(filter(None, content.notes)),
    )


def _encode_figure(figure: Figure) -> str:
    """Convert a figure to an SVG data URI, leaving out the date so that output is reproducible."""
    figure.set_facecolor("white")
    buffer = io.BytesIO()
    with quiet_style():
        figure.savefig(buffer, format="svg", metadata={"Date": None, "Creator": None})
    return f"data:image/svg+xml;base64,{base64.b64encode(buffer.getvalue()).decode('ascii')}"
