"""The first part of the report's causal chain: a persona map of the customers whom the answer is about."""

from __future__ import annotations

import base64
import io
from dataclasses import dataclass

from matplotlib.figure import Figure

from journeysim.answer import DataTable, Run, Scorecard, recommend_option
from journeysim.errors import InputError
from journeysim.language import _, join_sentences
from journeysim.report.drawing import build_persona_map, can_draw_persona, render_persona_map
from journeysim.report.drawing.steps import describe_replay


@dataclass(frozen=True)
class JourneyPicture:
    """A picture of one customer type's journey, with a text version for narrow screens."""

    sentence: str
    source: str  # the image as a data URI
    alt: str
    steps: DataTable
    basis: tuple[str, ...]  # what the numbers are based on, for the appendix
    warning: str  # that the picture may disagree with the run; can be empty


def render_journey_picture(run: Run) -> JourneyPicture | None:
    """Render the report's diagram of a typical customer journey.

    It shows the baseline's most common customer type, among those with the need that the answer names, if
    any. The result is None if the run has no visits to follow.
    """
    if not can_draw_persona(run):
        return None
    need = _find_changed_need(run)
    try:
        content = build_persona_map(run, default_need=need)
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
    if need is not None:
        sentence = _("The journey that would change, before the change ({persona}): {headline}.")
    elif run.scenario.baseline_option.branches > 1:
        sentence = _("The most common type of customer at the largest branch ({persona}): {headline}.")
    warning = "".join(describe_replay(run))
    return JourneyPicture(
        sentence=sentence.format(persona=content.persona, headline=content.headline),
        source=_encode_figure(render_persona_map(content, with_heading=False)),
        alt=join_sentences([_(". ").join([content.context, *cells]) + _("."), *pains]),
        steps=DataTable(content.context, head, rows, pains),
        basis=tuple(note for note in content.notes if note and note != warning),
        warning=warning,
    )


def _find_changed_need(run: Run) -> str | None:
    """Return the need that the answer singles out, for its subject or else for any other option."""
    card, subject = Scorecard(run), recommend_option(run, "page").subject
    options = [option for option in card.others if subject in (None, option.name)]
    effects = (effect for option in options for effect in card.list_key_effects(option))
    return next((each.key.name for each in effects if each.key.scope == "need" and each.is_significant), None)


def _encode_figure(figure: Figure) -> str:
    """Convert a figure to an SVG data URI, leaving out the date so that output is reproducible."""
    buffer = io.BytesIO()
    figure.savefig(buffer, format="svg", metadata={"Date": None, "Creator": None})
    return f"data:image/svg+xml;base64,{base64.b64encode(buffer.getvalue()).decode('ascii')}"
