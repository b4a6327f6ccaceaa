"""The first part of the report's causal chain: the picture of the journey that the answer is about."""

from __future__ import annotations

from dataclasses import dataclass

from journeysim.answer.decision.decide import decide, find_pictured_option
from journeysim.answer.metric_columns import add_full_stop
from journeysim.answer.run_result import Run
from journeysim.errors import InputError
from journeysim.language import _, capitalise, translate_name
from journeysim.report.drawing.counting.sample import describe_replay
from journeysim.report.drawing.paint import paint_drawing
from journeysim.report.drawing.slide import SlideContent, build_slide, can_draw_slide, lay_out_slide
from journeysim.report.sheet import encode_svg
from journeysim.utils.text_tables import DataTable


@dataclass(frozen=True)
class JourneyPicture:
    """A picture of one need's journey, with a text version for narrow screens."""

    sentence: str
    pages: tuple[tuple[str, str], ...]  # each image as a data URI, with its alternative text
    steps: DataTable
    basis: tuple[str, ...]  # what the numbers are based on, for the appendix
    warning: str  # that the picture may disagree with the run; can be empty


def render_journey_picture(run: Run) -> JourneyPicture | None:
    """Render the journey of the need that the answer names, or else of the commonest.

    The option that the answer is about is compared with the baseline. The result is None if the run has no
    cases to follow.
    """
    if not can_draw_slide(run) or (content := build_answer_slide(run)) is None:
        return None
    sentence = capitalise(content.summary)
    if len(content.bands) > 1 and content.worst_point:
        text = _("{summary}; before the change, the worst point is {point}.")
        sentence = text.format(summary=sentence.removesuffix(_(".")), point=content.worst_point)
    if content.money and decide(run).option != find_pictured_option(run):  # its ticks are no recommendation
        sentence = add_full_stop(_("; ").join([sentence.removesuffix(_(".")), content.money]))
    table = _tabulate_steps(content)
    cells = (
        _("{subject}: {text}").format(
            subject=title, text=_(", ").join(map(" ".join, zip(table.head[1:], values, strict=True)))
        )
        for title, *values in table.rows
    )
    notes = (
        _("{subject}: {text}").format(subject=each.title, text=_("; ").join(filter(None, each.notes)))
        for each in content.columns
        if any(each.notes)
    )
    option = translate_name(content.bands[-1].title or run.scenario.baseline)
    subject = _("{subject}: {text}").format(subject=option, text=content.context)
    alts = [_(". ").join(texts) + _(".") for texts in ([subject, *cells], [subject, *notes])]
    sheets = lay_out_slide(content, with_heading=False).split_into_sheets()
    warning = "".join(describe_replay(run))
    return JourneyPicture(
        sentence=sentence,
        pages=tuple((encode_svg(paint_drawing(each)), alts[n > 0]) for n, each in enumerate(sheets)),
        steps=table,
        basis=tuple(note for note in (*content.notes, *content.explain_times()) if note != warning),
        warning=warning,
    )


def build_answer_slide(run: Run) -> SlideContent | None:
    """Collect the slide of the option that the answer is about, or return None if no case ends."""
    subject = find_pictured_option(run)
    others = {each.name for each in run.scenario.options} - {run.scenario.baseline}
    for compare in dict.fromkeys((subject if subject in others else None, None)):
        try:
            return build_slide(run, compare=compare)
        except InputError:
            continue  # no such case ends, because the run is too short or the option removes the need
    return None


def _tabulate_steps(content: SlideContent) -> DataTable:
    """Return the picture's figures, without the queues that are too short for a stripe."""
    stretches = [
        each for stop in content.stops for each in stop.stretches if each is stop.main or stop.shows_queue
    ]
    rows = [
        (
            capitalise(each.column.name) if each.column.is_wait else each.column.title,
            " + ".join(str(time) for time in (each.cells[-1].duration_min, each.cells[-1].queue_min) if time),
            " → ".join(dict.fromkeys(f"{100 * level:.0f}" for level in each.levels)),
            _(", ").join(f"{way.share} {way.label}" for way in each.cells[-1].exits) or "–",
        )
        for each in stretches
    ]
    satisfied = " → ".join(map(str, dict.fromkeys(content.satisfied)))
    end = content.columns[-1].title, str(content.bands[-1].cells[-1].duration_min), satisfied, "–"
    head = (_("step"), _("time"), _("satisfied so far, of 100"), _("lost, of 100"))
    return DataTable(
        content.context, head, (*rows, end), (capitalise(content.money),) if content.money else ()
    )
